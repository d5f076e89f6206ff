//! Nodes that meet with different histories: after partitions, reboots, forced quorum and wrong clocks.

use super::daemon_restart::restart_daemon;
use crate::harness::sandbox::{NODES, PAIR, Sandbox, service, with, with_daemon, with_nodes};
use crate::harness::{programs, watch};
use serde_json::Value;
use std::fs;
use std::time::Duration;

/// Makes the last node vote-only.
const VOTE_ONLY: &str = "role = \"vote-only\"\n";
const TWO_NODE: &str = "[quorum]\ntwo-node = true\n";
const FAR: &str = "[nodes.far]\naddresses = [\"127.0.0.9\"]\nrole = \"remote\"\nall-resources = true\n";

/// Program that comes with the library for wrong clocks.
pub const FAKETIME: &str = "/usr/bin/faketime";

/// Runs `paceline sandbox` for each line, such as "kill alpha".
pub fn steps(sandbox: &Sandbox, lines: &[&str]) -> Result<(), String> {
    lines.iter().filter_map(|line| line.split_once(' ')).try_for_each(|(what, node)| sandbox.sandbox(what, node))
}

/// Waits until a node has synchronised a view with this number of votes.
pub fn wait_for_votes(sandbox: &Sandbox, node: &str, votes: u64, quorate: bool) -> Result<(), String> {
    let is_it =
        |it: &Value| it["dc"].is_string() && it["quorum"]["votes"] == votes && it["quorum"]["quorate"] == quorate;
    sandbox.wait_for_status(node, &format!("{votes} votes, quorate: {quorate}"), is_it).map(drop)
}

/// Waits until `db` runs on `place` alone, as `witness` sees too.
fn wait_for_db(sandbox: &Sandbox, witness: &str, place: &str) -> Result<(), String> {
    let runs = |it: &Value| watch::resource(it, "db")["state"] == "started" && sandbox.running_nodes("db") == [place];
    sandbox.wait_for_status(witness, &format!("db on {place}"), runs)?;
    sandbox.check_single_instances()
}

fn wait_for_state(sandbox: &Sandbox, witness: &str, node: &str, state: &str) -> Result<(), String> {
    sandbox.wait_for_status(witness, &format!("{node} {state}"), |it| watch::node_state(it, node) == state).map(drop)
}

/// A vote-only node has been isolated since beta was off. A node that has booted must not believe it.
pub fn old_status() -> Result<(), String> {
    let rest = format!(
        "{VOTE_ONLY}{}[properties]\ndc-deadtime = \"2s\"\n",
        service("db", "prefer = { beta = \"mandatory\" }")
    );
    with(&rest, |sandbox| {
        sandbox.paceline("beta", &["cluster", "stop"])?;
        wait_for_state(sandbox, "gamma", "beta", "offline")?;
        steps(sandbox, &["cut gamma"])?;
        wait_for_votes(sandbox, "gamma", 1, false)?;
        steps(sandbox, &["start beta"])?;
        wait_for_db(sandbox, "beta", "beta")?;
        // beta does not stop db when it loses quorum.
        sandbox.shell("beta", &format!("kill -STOP {}", sandbox.daemon_pid("beta")?))?.expect_output(0, &[])?;
        let mark = watch::now_ms();
        steps(sandbox, &["cut beta", "kill alpha", "heal gamma", "start alpha"])?;
        sandbox.wait_for_event("alpha", mark, &["beta is confirmed off"])?;
        wait_for_db(sandbox, "alpha", "alpha")
    })
}

/// Forced quorum switches off the other nodes, the vote-only one too, and they stay off.
pub fn force_switches_off() -> Result<(), String> {
    with(&format!("{VOTE_ONLY}{}", service("db", "prefer = { beta = 100 }")), |sandbox| {
        steps(sandbox, &["cut alpha"])?;
        wait_for_state(sandbox, "beta", "alpha", "offline")?;
        wait_for_votes(sandbox, "alpha", 1, false)?;
        sandbox.paceline("alpha", &["quorum", "force", "--fence-the-others"])?;
        wait_for_db(sandbox, "alpha", "alpha")?;
        std::thread::sleep(Duration::from_secs(2));
        if let Some(node) = NODES[1..].iter().find(|node| sandbox.daemon_pid(node).is_ok()) {
            return Err(format!("{node} is on"));
        }
        steps(sandbox, &["heal alpha", "start beta", "start gamma"])?;
        wait_for_votes(sandbox, "beta", 3, true)?;
        sandbox.check_cluster(&NODES)
    })
}

/// A repaired node joins the one that was forced meanwhile. It reports the change that only it has.
pub fn forced_node_wins() -> Result<(), String> {
    with_nodes(&PAIR, &(service("db", "") + TWO_NODE), |sandbox| {
        steps(sandbox, &["kill beta"])?;
        wait_for_votes(sandbox, "alpha", 1, true)?;
        sandbox.apply_mark("alpha")?.0.expect_output(0, &["stored on this node only"])?;
        steps(sandbox, &["kill alpha", "start beta"])?;
        wait_for_votes(sandbox, "beta", 1, false)?;
        sandbox.paceline("beta", &["quorum", "force", "--yes-the-others-are-off"])?;
        wait_for_db(sandbox, "beta", "beta")?;
        let (process, (_, mark)) = (watch::service_processes(&sandbox.dir, "db"), sandbox.apply_mark("beta")?);
        steps(sandbox, &["start alpha"])?;
        wait_for_votes(sandbox, "alpha", 2, true)?;
        let is_reported =
            |it: &Value| it["risks"].to_string().contains("alpha had changes that the cluster does not have");
        sandbox.wait_for_status("beta", "the dropped change", is_reported)?;
        sandbox
            .shell("alpha", "cat box/alpha/state/dropped/*.toml")?
            .expect_output(0, &["# dropped: ", "[cluster]"])?;
        let is_kept = sandbox.has_mark("alpha", mark)? && watch::service_processes(&sandbox.dir, "db") == process;
        is_kept.then_some(()).ok_or_else(|| "beta has lost its change, or db was restarted".to_owned())
    })
}

/// The last node of two keeps its service when its daemon is restarted or crashes, and leaves the other node alone.
pub fn last_of_two_restarts() -> Result<(), String> {
    with_nodes(&PAIR, &(service("db", "prefer = { alpha = 100 }") + TWO_NODE), |sandbox| {
        let process = watch::service_processes(&sandbox.dir, "db");
        sandbox.paceline("alpha", &["cluster", "stop", "beta"])?;
        wait_for_votes(sandbox, "alpha", 1, true)?;
        sandbox.paceline("alpha", &["cluster", "restart"])?;
        restart_daemon(sandbox, "alpha")?;
        wait_for_state(sandbox, "alpha", "beta", "offline")?;
        sandbox.wait_for_agreement(&["alpha"])?;
        (watch::service_processes(&sandbox.dir, "db") == process)
            .then_some(())
            .ok_or_else(|| "db was restarted".to_owned())
    })
}

/// A ticket ends when all nodes are off, whichever boots first.
pub fn ticket_ends() -> Result<(), String> {
    let rest =
        service("db", "") + "[[ticket]]\nticket = \"site\"\nresource = \"db\"\n[properties]\ndc-deadtime = \"1s\"\n";
    with(&rest, |sandbox| {
        steps(sandbox, &["kill alpha", "kill beta", "kill gamma", "start alpha"])?;
        wait_for_votes(sandbox, "alpha", 1, false)?;
        steps(sandbox, &["start beta"])?;
        wait_for_votes(sandbox, "alpha", 2, true)?;
        sandbox.paceline("alpha", &["ticket", "grant", "site", "--yes"])?;
        steps(sandbox, &["kill alpha", "kill beta", "kill gamma", "start gamma"])?;
        wait_for_votes(sandbox, "gamma", 1, false)?;
        steps(sandbox, &["start alpha", "start beta"])?;
        wait_for_votes(sandbox, "alpha", 3, true)?;
        sandbox.wait_for_agreement(&NODES)?;
        sandbox.expect_status_text("alpha", &["db is down", "has lost ticket site"])?;
        sandbox.run_on("alpha", &["ticket", "list"])?.expect_output(0, &["site: not granted"])
    })
}

/// A remote node obeys a forced partition, although the ring numbers of the others were higher.
pub fn remote_follows_force() -> Result<(), String> {
    with(&format!("{FAR}{}", service("db", "avoid = [\"alpha\", \"beta\", \"gamma\"]")), |sandbox| {
        steps(sandbox, &["cut gamma"])?;
        wait_for_state(sandbox, "alpha", "gamma", "offline")?;
        wait_for_votes(sandbox, "gamma", 1, false)?;
        for node in ["alpha", "beta", "alpha"] {
            restart_daemon(sandbox, node)?;
            wait_for_votes(sandbox, node, 2, true)?;
        }
        steps(sandbox, &["kill alpha", "kill beta"])?;
        wait_for_votes(sandbox, "gamma", 1, false)?;
        let daemon = sandbox.daemon_pid("far")?;
        sandbox.paceline("gamma", &["quorum", "force", "--yes-the-others-are-off"])?;
        wait_for_db(sandbox, "gamma", "far")?;
        sandbox.paceline("gamma", &["resource", "disable", "db"])?;
        sandbox.wait_for_status("gamma", "db stopped", |_| sandbox.running_nodes("db").is_empty())?;
        (sandbox.daemon_pid("far")? == daemon).then_some(()).ok_or_else(|| "far was fenced".to_owned())
    })
}

/// Two members that have lost contact cannot command a remote node, until one has fenced the other.
pub fn remote_obeys_one() -> Result<(), String> {
    with_nodes(&PAIR, &format!("{FAR}{}{TWO_NODE}", service("db", "avoid = [\"alpha\", \"beta\"]")), |sandbox| {
        wait_for_db(sandbox, "alpha", "far")?;
        let process = watch::service_processes(&sandbox.dir, "db");
        steps(sandbox, &["cut beta"])?;
        PAIR.iter().try_for_each(|node| sandbox.break_fencing(node))?;
        PAIR.iter().try_for_each(|node| wait_for_votes(sandbox, node, 1, false))?;
        sandbox.run_on("beta", &["resource", "disable", "db"])?.expect_output(4, &["not quorate until alpha"])?;
        sandbox.repair_fencing("beta")?;
        wait_for_votes(sandbox, "alpha", 1, true)?;
        wait_for_db(sandbox, "alpha", "far")?;
        (watch::service_processes(&sandbox.dir, "db") == process)
            .then_some(())
            .ok_or_else(|| "db was restarted".to_owned())
    })
}

/// A node that returns gets a roll-back, although nothing else has changed.
pub fn roll_back_is_copied() -> Result<(), String> {
    let web = |version: &str| {
        format!(
            "[resources.web]\nparams = {{ RUN = \"@DIRECTORY@\", V = \"{version}\" }}\n\
             start = 'while [ $V = bad ]; do [ ! -e $RUN/go ] || exit 1; sleep 0.1; done; touch $RUN/$PACELINE_NODE/run/web'\n\
             stop = 'rm -f $RUN/$PACELINE_NODE/run/web'\ncheck = 'test -e $RUN/$PACELINE_NODE/run/web'\n\
             [clones.webs]\nresource = \"web\"\navoid = [\"gamma\"]\non-roll-out-failure = \"roll-back\"\n"
        )
    };
    with(&web("good"), |sandbox| {
        let is_rolled_back = |status: &Value| status["risks"].to_string().contains("was rolled back");
        sandbox.apply_services("alpha", &web("bad"))?;
        sandbox.paceline("gamma", &["cluster", "stop"])?;
        wait_for_state(sandbox, "alpha", "gamma", "offline")?;
        fs::write(sandbox.dir.join("go"), "").map_err(|error| error.to_string())?;
        sandbox.wait_for_status("alpha", "the roll-back", is_rolled_back)?;
        steps(sandbox, &["start gamma"])?;
        sandbox.wait_for_status("gamma", "the roll-back", is_rolled_back).map(drop)
    })
}

/// A daily job runs once, although the clock of the DC goes back by a year and returns.
pub fn job_and_wrong_clock() -> Result<(), String> {
    let base = std::env::temp_dir().join(format!("paceline-clock-{}", std::process::id()));
    let (wrapper, runs) = (base.join("pacelined"), base.join("runs"));
    let script = format!(
        "#!/bin/sh\nexport LD_PRELOAD=$(ls /usr/lib/*/faketime/libfaketimeMT.so.1) FAKETIME_NO_CACHE=1 \
         FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_TIMESTAMP_FILE={}/${{PACELINE_SANDBOX_MACHINE##*/}}\nexec {} \"$@\"\n",
        base.display(),
        programs::directory().join("pacelined").display()
    );
    let set_clock = |node: &str, offset: &str| fs::write(base.join(node), offset).map_err(|error| error.to_string());
    fs::create_dir_all(&base).and_then(|()| fs::write(&wrapper, script)).map_err(|error| error.to_string())?;
    programs::run("chmod", &["+x", &wrapper.to_string_lossy()])?;
    NODES.iter().try_for_each(|node| set_clock(node, "+0"))?;
    let result = with_daemon(&wrapper, &service("db", ""), |sandbox| {
        let time = programs::run("date", &["-u", "-d", "+4 seconds", "+%-S %-M %-H * * *"])?;
        let job =
            format!("[jobs.invoice]\nrun = 'echo >> {}'\nschedule = '{}'\nwith = 'db'\n", runs.display(), time.trim());
        sandbox.apply_services("alpha", &(service("db", "") + &job))?;
        let status = sandbox.wait_for_status("beta", "the run", |_| runs.exists())?;
        for offset in ["-365d", "+0"] {
            set_clock(status["dc"].as_str().unwrap_or_default(), offset)?;
            // A change makes the DC read its clock.
            sandbox.apply_mark("beta")?;
            std::thread::sleep(Duration::from_secs(2));
        }
        let count = fs::read_to_string(&runs).unwrap_or_default().len();
        (count == 1).then_some(()).ok_or_else(|| format!("the job ran {count} times"))
    });
    // The directory is temporary, so a failure does no harm.
    let _ = fs::remove_dir_all(&base);
    result
}
