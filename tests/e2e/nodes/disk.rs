//! Full disks: a node that cannot write its state reports it while the cluster continues, and a change is only
//! acknowledged if a quorum of nodes has stored it.

use crate::harness::programs::run;
use crate::harness::sandbox::{NODES, Sandbox, service, with_disks};
use crate::harness::watch;

/// Name of the file that fills the disk.
const FILLER: &str = "filler";

/// Runs a shell command in the mount namespace of a node's daemon. `$1` is the state directory.
fn run_in_namespace(sandbox: &Sandbox, node: &str, line: &str) -> Result<(), String> {
    let pid = sandbox.daemon_pid(node)?.to_string();
    let state = sandbox.node_file(node, "state");
    run("nsenter", &["--mount", "--target", &pid, "sh", "-c", line, "sh", &state.to_string_lossy()]).map(drop)
}

/// Moves the state directory to a small file system and fills it. Each file gets a second link: otherwise the daemon
/// frees space when it deletes a list that it cannot update. It may write a file between the steps, so they repeat.
fn fill_disk(sandbox: &Sandbox, node: &str) -> Result<(), String> {
    let line = format!(
        r#"cp -a "$1" "$1.copy"; mount -t tmpfs -o size=256k full "$1" && cp -a "$1.copy/." "$1" && cd "$1" || exit
        for round in 1 2 3 4; do
            mkdir .$round; cp -al * .$round; rm -f .$round/{FILLER}; cat /dev/zero >>{FILLER}
        done 2>/dev/null; test -s {FILLER}"#
    );
    run_in_namespace(sandbox, node, &line)
}

fn free_disk(sandbox: &Sandbox, node: &str) -> Result<(), String> {
    run_in_namespace(sandbox, node, &format!("rm \"$1/{FILLER}\""))
}

/// Fills one disk, then a second one, then frees both.
pub fn full() -> Result<(), String> {
    with_disks(&service("web", "prefer = { alpha = 10 }\nmonitor = \"1s\""), |sandbox| {
        let mark = watch::now_ms();
        fill_disk(sandbox, "alpha")?;
        // Two nodes are a quorum: changes succeed through every node, even through the one that cannot write.
        for node in NODES {
            sandbox.apply_mark(node)?.0.expect_output(0, &["stored on a quorum of nodes"])?;
        }
        sandbox.wait_for_event("alpha", mark, &["alpha cannot write its state", "No space left on device"])?;
        sandbox.expect_status_text("alpha", &["alpha cannot write its state", "No space left on device"])?;
        if !sandbox.log("alpha").contains("WARN alpha cannot write its state") {
            return Err("the log of alpha does not report the full disk".to_owned());
        }
        sandbox.wait_for_agreement(&["beta", "gamma", "alpha"]).or_else(|error| {
            // Only alpha's status has the warning, so the comparison may fail because of it.
            if error.contains("cannot write its state") { Ok(()) } else { Err(error) }
        })?;
        // Without a new ring number, the restarted daemon could not join.
        let refused = sandbox.run_on("beta", &["cluster", "restart", "alpha"])?;
        refused.expect_output(1, &["the daemon of alpha was not restarted", "No space left on device"])?;
        let refused = sandbox.run_on("beta", &["cluster", "reboot", "alpha", "--yes"])?;
        refused.expect_output(1, &["alpha does not reboot", "No space left on device"])?;
        sandbox.paceline("beta", &["cluster", "reboot", "--cancel"])?;
        sandbox.paceline("beta", &["wait"])?;
        if sandbox.running_node("web")? != "alpha" {
            return Err("a full disk moved a service".to_owned());
        }

        fill_disk(sandbox, "beta")?;
        let (ended, unknown) = sandbox.apply_mark("gamma")?;
        ended.expect_output(1, &["not enough nodes confirmed", "may or may not be active", "paceline config show"])?;
        sandbox.expect_status_text("beta", &["beta cannot write its state"])?;

        let mark = watch::now_ms();
        free_disk(sandbox, "alpha")?;
        free_disk(sandbox, "beta")?;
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

/// A node loses power while its disk is full. Without storing a new ring number it might reuse an old one, so it does
/// not join and reports the reason. Once there is space it rejoins and gets the changes that it missed.
pub fn restart_on_full() -> Result<(), String> {
    with_disks(&service("web", "prefer = { alpha = 10 }\nmonitor = \"1s\""), |sandbox| {
        fill_disk(sandbox, "alpha")?;
        sandbox.apply_mark("beta")?.0.expect_output(0, &["stored on a quorum of nodes"])?;
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "alpha")?;
        sandbox.wait_for_event("beta", mark, &["start web on", "ok"])?;
        sandbox.wait_for_agreement(&["beta", "gamma"])?;

        let (mark, view) = (watch::now_ms(), sandbox.status("beta")?["view"].clone());
        sandbox.sandbox("start", "alpha")?;
        let words = ["cannot store the ring number", "No space left on device", "make room on the disk"];
        let reported = sandbox.wait_for_event("alpha", mark, &words)?;
        println!("restart on a full disk: alpha reports: {}", reported.text);
        sandbox.expect_status_text("alpha", &["cannot store the ring number", "make room on the disk"])?;
        // The node does not even try to join: the others accept changes, and their view does not change.
        sandbox.check_cluster(&["beta", "gamma"])?;
        if sandbox.status("beta")?["view"] != view {
            return Err("a node that cannot join has changed the view of the others".to_owned());
        }

        free_disk(sandbox, "alpha")?;
        sandbox.wait_for_status("beta", "alpha online again", |status| watch::is_online(status, "alpha"))?;
        sandbox.check_cluster(&NODES)?;
        if sandbox.status("alpha")?["warnings"] != sandbox.status("beta")?["warnings"] {
            return Err("alpha still has a warning although its disk has space".to_owned());
        }
        sandbox.running_node("web").map(drop)
    })
}
