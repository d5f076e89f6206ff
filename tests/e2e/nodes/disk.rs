//! Full and read-only disks stop no service and get no node fenced. A change is only acknowledged if a quorum of nodes
//! has stored it.

use crate::harness::programs::run;
use crate::harness::sandbox::{NODES, Sandbox, poll_until, service, with_disks};
use crate::harness::watch;

/// Service that shows whether a disk has moved it.
fn web() -> String {
    service("web", "prefer = { alpha = 10 }\nmonitor = \"1s\"")
}

/// Runs a shell command in the mount namespace of a node's daemon. `$1` is the state directory.
fn run_in_namespace(sandbox: &Sandbox, node: &str, line: &str) -> Result<(), String> {
    let pid = sandbox.daemon_pid(node)?.to_string();
    let state = sandbox.node_file(node, "state");
    run("nsenter", &["--mount", "--target", &pid, "sh", "-c", line, "sh", &state.to_string_lossy()]).map(drop)
}

/// Moves the state directory to a small file system, and uses up its blocks and inodes. Each file gets a second link,
/// so that the daemon frees nothing when it deletes one. It may write a file between the steps, so they repeat.
fn fill_disk(sandbox: &Sandbox, node: &str) -> Result<(), String> {
    let line = r#"cp -a "$1" "$1.copy"; mount -t tmpfs -o size=1m full "$1" && cp -a "$1.copy/." "$1" && cd "$1" || exit
        for round in 1 2 3 4; do
            mkdir .$round; cp -al * .$round; rm -f .$round/filler; cat /dev/zero >>filler
        done 2>/dev/null
        mount -o remount,nr_inodes=$(($(stat -f -c '%c - %d + 5' .))) "$1"; touch 1 2 3 4 5 6 7 8 9; ! touch last"#;
    run_in_namespace(sandbox, node, line)
}

fn break_disk(sandbox: &Sandbox, node: &str) -> Result<(), String> {
    run_in_namespace(sandbox, node, r#"mount --bind -o ro "$1" "$1""#)
}

fn repair_disk(sandbox: &Sandbox, node: &str) -> Result<(), String> {
    run_in_namespace(sandbox, node, r#"umount -l "$1""#)
}

/// Cuts the power of each other node in turn, and checks that the daemon of alpha and its service continue.
fn alpha_survives_the_others(sandbox: &Sandbox) -> Result<(), String> {
    let processes = || Ok::<_, String>((sandbox.daemon_pid("alpha")?, watch::service_processes(&sandbox.dir, "web")));
    let before = processes()?;
    for node in ["gamma", "beta"] {
        let mark = watch::now_ms();
        sandbox.sandbox("kill", node)?;
        sandbox.wait_for_event("alpha", mark, &["confirmed", node])?;
        sandbox.sandbox("start", node)?;
        sandbox.wait_for_status("alpha", "all nodes", |status| NODES.iter().all(|it| watch::is_online(status, it)))?;
        sandbox.paceline("alpha", &["wait"])?;
    }
    (processes()? == before).then_some(()).ok_or_else(|| "the daemon of alpha or its service has ended".to_owned())
}

/// With three full disks, the cluster warns, stores changes, and survives restarts and a power failure.
pub fn full() -> Result<(), String> {
    with_disks(&web(), |sandbox| {
        let mark = watch::now_ms();
        NODES.iter().try_for_each(|node| fill_disk(sandbox, node))?;
        sandbox.wait_for_event("beta", mark, &["on alpha is almost full"])?;
        sandbox.apply_mark("alpha")?.0.expect_output(0, &["stored on a quorum of nodes"])?;
        let (ended, stored) = sandbox.apply_mark("alpha")?;
        ended.expect_output(0, &["stored on a quorum of nodes"])?;
        sandbox.run_on("alpha", &["config", "log"])?.expect_output(0, &["this node lacks the revisions between"])?;
        sandbox.run_on("alpha", &["config", "diff"])?.expect_output(1, &["this node has no configuration"])?;
        alpha_survives_the_others(sandbox)?;
        sandbox.paceline("beta", &["cluster", "restart", "alpha"])?;

        NODES.iter().try_for_each(|node| sandbox.sandbox("kill", node))?;
        NODES.iter().try_for_each(|node| sandbox.sandbox("start", node))?;
        poll_until(|| Ok(sandbox.running_node("web").is_ok()), || "web does not start".to_owned())?;
        sandbox.has_mark("gamma", stored)?.then_some(()).ok_or_else(|| "the change is lost".to_owned())
    })
}

/// Makes one disk read-only, then a second one, then repairs both.
pub fn read_only() -> Result<(), String> {
    with_disks(&web(), |sandbox| {
        let mark = watch::now_ms();
        break_disk(sandbox, "alpha")?;
        // Two nodes are a quorum: changes succeed through every node, even through the one that cannot write.
        for node in NODES {
            sandbox.apply_mark(node)?.0.expect_output(0, &["stored on a quorum of nodes"])?;
        }
        sandbox.wait_for_event("alpha", mark, &["alpha cannot write its state", "Read-only file system"])?;
        sandbox.expect_status_text("alpha", &["alpha cannot write its state", "Read-only file system"])?;
        if !sandbox.log("alpha").contains("WARN alpha cannot write its state") {
            return Err("the log of alpha does not report the disk".to_owned());
        }
        sandbox.wait_for_agreement(&["beta", "gamma", "alpha"]).or_else(|error| {
            // Only alpha's status has the warning, so the comparison may fail because of it.
            if error.contains("cannot write its state") { Ok(()) } else { Err(error) }
        })?;
        let refused = sandbox.run_on("beta", &["cluster", "restart", "gamma"])?;
        refused.expect_output(1, &["the daemon of gamma was not restarted", "alpha cannot write"])?;
        let refused = sandbox.run_on("beta", &["cluster", "reboot", "gamma", "--yes"])?;
        refused.expect_output(1, &["gamma was not rebooted", "alpha cannot write"])?;
        alpha_survives_the_others(sandbox)?;
        if sandbox.running_node("web")? != "alpha" {
            return Err("a read-only disk moved a service".to_owned());
        }

        break_disk(sandbox, "beta")?;
        let (ended, unknown) = sandbox.apply_mark("gamma")?;
        ended.expect_output(1, &["not enough nodes confirmed", "may or may not be active", "paceline config show"])?;
        sandbox.expect_status_text("beta", &["beta cannot write its state"])?;

        let mark = watch::now_ms();
        repair_disk(sandbox, "alpha")?;
        repair_disk(sandbox, "beta")?;
        for node in ["alpha", "beta"] {
            sandbox.wait_for_event(node, mark, &[&format!("resolved: {node} cannot write its state")])?;
        }
        for node in NODES {
            if !sandbox.has_mark(node, unknown)? {
                return Err(format!("{node} does not have the unacknowledged change"));
            }
            let stored = format!("grep -q 'mark = {unknown} ' \"$1/cib.json\"");
            run_in_namespace(sandbox, node, &stored)
                .map_err(|error| format!("{node} has not stored the latest change: {error}"))?;
        }
        sandbox.check_cluster(&NODES)
    })
}

/// Restarts a daemon with a read-only disk in order, as `systemctl restart` does. Its service moves, and its node stays
/// out without being fenced, even by another DC. `cluster restart` would leave the service there, so it is refused.
pub fn orderly_restart_on_read_only() -> Result<(), String> {
    with_disks(&web(), |sandbox| {
        break_disk(sandbox, "alpha")?;
        sandbox.run_on("beta", &["cluster", "restart", "alpha"])?.expect_output(1, &["cannot write"])?;
        // The second daemon has never joined.
        for _ in 0..2 {
            let (mark, pid) = (watch::now_ms(), sandbox.daemon_pid("alpha")?);
            run("kill", &[&pid.to_string()])?;
            poll_until(|| Ok(sandbox.daemon_pid("alpha").is_err()), || "the daemon does not end".to_owned())?;
            sandbox.sandbox("start", "alpha")?;
            sandbox.wait_for_event("alpha", mark, &["cannot store the ring number"])?;
        }
        sandbox.check_cluster(&["beta", "gamma"])?;
        sandbox.running_node("web")?;
        sandbox.sandbox("kill", "beta")?;
        sandbox.sandbox("start", "beta")?;
        sandbox.check_cluster(&["gamma", "beta"])?;
        let history = sandbox.paceline("gamma", &["fencing", "history"])?;
        if history.contains("of alpha") {
            return Err(format!("alpha was fenced:\n{history}"));
        }
        repair_disk(sandbox, "alpha")?;
        sandbox.wait_for_status("beta", "alpha online again", |status| watch::is_online(status, "alpha"))?;
        sandbox.check_cluster(&NODES)
    })
}

/// A node loses power while its disk is read-only. Without storing a new ring number it might reuse an old one, so it
/// does not join and reports the reason. After the repair, it rejoins and gets the changes that it missed.
pub fn restart_on_read_only() -> Result<(), String> {
    with_disks(&web(), |sandbox| {
        break_disk(sandbox, "alpha")?;
        sandbox.apply_mark("beta")?.0.expect_output(0, &["stored on a quorum of nodes"])?;
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "alpha")?;
        sandbox.wait_for_event("beta", mark, &["start web on", "ok"])?;
        sandbox.wait_for_agreement(&["beta", "gamma"])?;

        let (mark, view) = (watch::now_ms(), sandbox.status("beta")?["view"].clone());
        sandbox.sandbox("start", "alpha")?;
        let words = ["cannot store the ring number", "Read-only file system", "repair the disk"];
        let reported = sandbox.wait_for_event("alpha", mark, &words)?;
        println!("restart on a read-only disk: alpha reports: {}", reported.text);
        sandbox.expect_status_text("alpha", &["cannot store the ring number", "repair the disk"])?;
        // A risk of a link is reported when two checks have found it.
        let is_named = || Ok(sandbox.status_text("beta")?.replace(char::is_whitespace, "").contains("diskofalphais"));
        let wait = || poll_until(is_named, || "beta does not name the disk of alpha".to_owned());
        wait().or_else(|_| wait())?;
        // The node does not even try to join: the others accept changes, and their view does not change.
        sandbox.check_cluster(&["beta", "gamma"])?;
        if sandbox.status("beta")?["view"] != view {
            return Err("a node that cannot join has changed the view of the others".to_owned());
        }

        repair_disk(sandbox, "alpha")?;
        sandbox.wait_for_status("beta", "alpha online again", |status| watch::is_online(status, "alpha"))?;
        sandbox.check_cluster(&NODES)?;
        if sandbox.status("alpha")?["warnings"] != sandbox.status("beta")?["warnings"] {
            return Err("alpha still has a warning although its disk works".to_owned());
        }
        sandbox.running_node("web").map(drop)
    })
}
