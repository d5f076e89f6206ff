//! The operator's commands from end to end, checked by the running processes.

use crate::harness::sandbox::{NODES, Sandbox, service, with};
use crate::harness::watch;

fn expect_nodes(sandbox: &Sandbox, name: &str, wanted: &[&str]) -> Result<(), String> {
    let real = sandbox.running_nodes(name);
    if real == wanted { Ok(()) } else { Err(format!("{name} should run on {wanted:?}, but runs on {real:?}")) }
}

/// Tests standby, online, move, clear, disable, enable, restart, maintenance and cleanup.
pub fn commands() -> Result<(), String> {
    with(&service("web", "prefer = { alpha = 10 }\nmonitor = \"500ms\""), |sandbox| {
        expect_nodes(sandbox, "web", &["alpha"])?;
        let say = |arguments: &[&str]| sandbox.paceline("beta", &[arguments, &["--wait"]].concat());

        say(&["node", "standby", "alpha"])?;
        let elsewhere = sandbox.running_node("web")?;
        if elsewhere == "alpha" {
            return Err("web runs on a node in standby".to_owned());
        }
        sandbox.expect_status_text("gamma", &["alpha is in standby", "paceline node online alpha"])?;
        say(&["node", "online", "alpha"])?;
        expect_nodes(sandbox, "web", &["alpha"])?;

        say(&["resource", "move", "web", "gamma"])?;
        expect_nodes(sandbox, "web", &["gamma"])?;
        sandbox.expect_status_text("alpha", &["web was moved to gamma", "paceline resource clear web"])?;
        sandbox.run_on("beta", &["resource", "move", "web", "gamma"])?.expect_output(0, &["nothing changed"])?;
        sandbox.run_on("beta", &["resource", "move", "web", "delta"])?.expect_output(1, &["delta", "hint:"])?;
        sandbox.run_on("beta", &["resource", "move", "wbe", "alpha"])?.expect_output(1, &["wbe", "hint:"])?;
        say(&["resource", "clear", "web"])?;
        expect_nodes(sandbox, "web", &["alpha"])?;

        say(&["resource", "disable", "web"])?;
        expect_nodes(sandbox, "web", &[])?;
        say(&["resource", "enable", "web"])?;
        expect_nodes(sandbox, "web", &["alpha"])?;

        let before = watch::service_processes(&sandbox.dir, "web");
        say(&["resource", "restart", "web"])?;
        let after = watch::service_processes(&sandbox.dir, "web");
        if before == after || after.len() != 1 {
            return Err(format!("unexpected processes after a restart: {after:?}; before: {before:?}"));
        }
        maintenance(sandbox)?;
        sandbox.check_cluster(&NODES)
    })
}

fn kill_web(sandbox: &Sandbox) -> Result<(), String> {
    for (_, pid) in watch::service_processes(&sandbox.dir, "web") {
        nix::sys::signal::kill(nix::unistd::Pid::from_raw(pid), nix::sys::signal::Signal::SIGKILL)
            .map_err(|error| error.to_string())?;
    }
    Ok(())
}

/// In maintenance mode a dead service is ignored. Afterwards it starts again, and has not failed. Without maintenance
/// mode, the failure counts, and `cleanup` deletes it.
fn maintenance(sandbox: &Sandbox) -> Result<(), String> {
    sandbox.paceline("beta", &["node", "maintenance", "alpha", "--wait"])?;
    kill_web(sandbox)?;
    // Longer than the monitor interval, because there is no event for inactivity.
    std::thread::sleep(std::time::Duration::from_millis(1500));
    expect_nodes(sandbox, "web", &[])?;
    let mark = watch::now_ms();
    sandbox.paceline("beta", &["node", "online", "alpha"])?;
    sandbox.wait_for_event("gamma", mark, &["start web on", "ok"])?;
    sandbox.wait_for_agreement(&NODES)?;
    sandbox.running_node("web")?;
    let status = sandbox.paceline("beta", &["status"])?;
    if status.contains("failed") {
        return Err(format!("a stop during maintenance counts as a failure:\n{status}"));
    }
    let mark = watch::now_ms();
    kill_web(sandbox)?;
    sandbox.wait_for_event("gamma", mark, &["start web on", "ok"])?;
    sandbox.wait_for_agreement(&NODES)?;
    sandbox.expect_status_text("beta", &["web on alpha failed 1 time", "paceline resource cleanup web"])?;
    sandbox.paceline("beta", &["resource", "cleanup", "web", "--wait"])?;
    expect_nodes(sandbox, "web", &["alpha"])
}

/// The fencing history shows node, device and reason, and survives a power cut of all nodes.
pub fn history() -> Result<(), String> {
    with(&service("web", "prefer = { gamma = 10 }\nmonitor = \"1s\""), |sandbox| {
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_event("alpha", mark, &["start web on", "ok"])?;
        sandbox.wait_for_agreement(&["alpha", "beta"])?;
        for node in ["alpha", "beta"] {
            sandbox.run_on(node, &["fencing", "history"])?.expect_output(0, &["gamma", "power"])?;
        }
        sandbox.running_node("web")?;
        // Now no member has the history in memory.
        for node in ["alpha", "beta"] {
            sandbox.sandbox("kill", node)?;
        }
        for node in NODES {
            sandbox.sandbox("start", node)?;
        }
        let all = |status: &serde_json::Value| NODES.iter().all(|node| watch::is_online(status, node));
        sandbox.wait_for_status("alpha", "all nodes online", all)?;
        for node in NODES {
            sandbox
                .run_on(node, &["fencing", "history"])?
                .expect_output(0, &["confirmed", "gamma", "power", "because"])?;
        }
        sandbox.check_cluster(&NODES)
    })
}

/// A power cut that includes the management board: no device can confirm it, so recovery waits until an operator does.
pub fn confirmed_by_hand() -> Result<(), String> {
    with(&service("web", "prefer = { beta = 10 }\nmonitor = \"1s\""), |sandbox| {
        sandbox
            .run_on("alpha", &["fencing", "confirm", "beta", "--yes"])?
            .expect_output(1, &["beta was not confirmed as off", "online", "hint:"])?;
        let mark = watch::now_ms();
        sandbox.break_fencing("beta")?;
        sandbox.request_power("beta", "unplug")?;
        sandbox.wait_for_event("alpha", mark, &["fencing of beta by", "failed", "no reply"])?;
        sandbox.run_on("alpha", &["wait", "--timeout", "1s"])?.expect_output(1, &["waiting for beta to be fenced"])?;
        sandbox.expect_status_text("gamma", &["beta", "UNCLEAN", "no reply", "DOWN", "once beta is confirmed off"])?;
        expect_nodes(sandbox, "web", &[])?;

        sandbox.run_on("alpha", &["fencing", "confirm", "beta"])?.expect_output(2, &["destroy", "--yes"])?;
        expect_nodes(sandbox, "web", &[])?;
        sandbox
            .run_on("alpha", &["fencing", "confirm", "beta", "--yes"])?
            .expect_output(0, &["beta is now treated as off"])?;
        sandbox.wait_for_event("gamma", mark, &["beta was confirmed off by an operator"])?;
        sandbox.check_cluster(&["alpha", "gamma"])?;
        sandbox.running_node("web")?;
        sandbox.run_on("gamma", &["fencing", "history"])?.expect_output(0, &["beta", "operator"])?;

        sandbox.repair_fencing("beta")?;
        sandbox.sandbox("start", "beta")?;
        sandbox.wait_for_status("alpha", "beta online again", |status| watch::is_online(status, "beta"))?;
        sandbox.check_cluster(&NODES)
    })
}

/// A program whose check fails is degraded and keeps its process. If that ends, it restarts at once.
pub fn tolerated_failures() -> Result<(), String> {
    let web = "[resources.web]\nrun = 'sh -c \"echo \\$\\$ >>@DIRECTORY@/../pids; exec sleep 1d\"'\n\
               check = 'test ! -e @DIRECTORY@/../bad'\nmonitor = '1s'\ntolerated-failures = 100\n";
    with(web, |sandbox| {
        sandbox.expect_steps(
            "beta",
            &[
                ("touch bad; paceline wait web degraded && paceline health", 1, &["of 100 tolerated"]),
                (
                    "rm bad; paceline wait web started && paceline resource failures && wc -l pids",
                    0,
                    &["no failures", "1 pids"],
                ),
                ("kill $(cat pids); timeout 20 sh -c 'until wc -l pids | grep 2; do sleep 0.1; done'", 0, &[]),
                (
                    "paceline resource cleanup --wait; sleep 2; touch bad; paceline wait web degraded && paceline cluster restart",
                    2,
                    &["degraded services"],
                ),
                (
                    "(until paceline resource failures | grep -q failed; do sleep 0.1; done; rm bad) >/dev/null 2>&1 & \
                     paceline cluster restart --yes",
                    0,
                    &["failed or moved meanwhile: web"],
                ),
            ],
        )
    })
}

/// A service that may have been started by hand waits for the operator, also after a restart of all daemons. No command
/// announces its start meanwhile.
pub fn start_by_hand() -> Result<(), String> {
    let web = "[resources.web]\nstart = 'touch @DIRECTORY@/../up.$PACELINE_NODE'\n\
               stop = 'rm -f @DIRECTORY@/../up.$PACELINE_NODE'\ncheck = 'cd @DIRECTORY@/..; bash check.$PACELINE_NODE'\n";
    with("", |sandbox| {
        for node in NODES {
            sandbox.write(&format!("check.{node}"), &format!("test -e up.{node}"))?;
        }
        sandbox.apply_services("beta", web)?;
        let by_hand = "paceline wait web started && paceline resource unmanage web --wait && rm up.* && touch up.gamma && \
                       echo '/opt/rapid/ctl | grep up' >check.gamma && paceline resource manage web";
        let (remedy, only_gamma) = ("cleanup web --on gamma", "test \"$(ls up.*)\" = up.gamma");
        let waits = |status: &serde_json::Value| status["resources"][0]["wait_reason"].is_string();
        sandbox.expect_steps("beta", &[(by_hand, 0, &[])])?;
        sandbox.wait_for_status("beta", "the wait", waits)?;
        let pids = NODES.iter().map(|node| Ok(format!(" {}", sandbox.daemon_pid(node)?)));
        let pids = pids.collect::<Result<String, String>>()?;
        let kill = format!("kill -9 {pids}; for it in {pids}; do tail --pid $it -f /dev/null; done");
        let start = "for it in alpha beta gamma; do paceline sandbox start $it --no-wait; done";
        sandbox.expect_steps("beta", &[(&kill, 0, &[]), (start, 0, &[])])?;
        sandbox.wait_for_status("beta", "the wait after the restart", waits)?;
        sandbox.expect_steps(
            "beta",
            &[
                ("paceline check --json", 1, &["web must wait", remedy]),
                ("paceline check --losses 0", 1, &["alpha: nothing", "beta: nothing", "gamma: nothing"]),
                ("paceline explain web --json", 0, &["must wait", remedy]),
                ("paceline simulate", 0, &["web must wait"]),
                ("paceline resource disable web --wait", 1, &["web may still run", remedy]),
                ("paceline health", 1, &["web may still run"]),
                ("paceline explain web", 0, &["web: may still run"]),
                ("paceline resource cleanup web --wait", 1, &["web may still run"]),
                ("paceline resource enable web --wait", 1, &[remedy]),
                (&format!("paceline resource {remedy} --wait"), 1, &["--confirm-stopped"]),
                (only_gamma, 0, &[]),
                (&format!("rm up.gamma; paceline resource {remedy} --confirm-stopped --wait && ls up.*"), 0, &[]),
                ("paceline resource disable web --wait && paceline resource cleanup web --wait", 0, &[]),
                ("paceline resource clear web --wait", 0, &[]),
                ("paceline resource enable web && paceline resource move web alpha --wait", 0, &[]),
                ("paceline node maintenance gamma --wait && echo 'kill -9 $PPID $$' >check.gamma", 0, &[]),
                (
                    "paceline resource cleanup && paceline wait; paceline check",
                    1,
                    &["web must wait", "no losses", "alpha: web"],
                ),
            ],
        )
    })
}

/// Probes find a service that was started by hand with its old or its new parameters.
pub fn start_by_hand_with_other_parameters() -> Result<(), String> {
    let gone = "test ! -e @DIRECTORY@/../gone.$F ||";
    let file = "@DIRECTORY@/../up.$F.$PACELINE_NODE";
    let web = format!(
        "[resources.web]\nstart = 'touch {file}'\nstop = '{gone} touch @DIRECTORY@/../stopped; rm -f {file}'\n\
         check = '{gone} exit 127; test -e {file}'\nparams.F = 'zero'\nprefer.alpha = 10\n"
    );
    with("", |sandbox| {
        sandbox.apply_services("beta", &web)?;
        let steps = [
            "paceline resource disable web --wait && paceline resource unmanage web --wait && touch gone.zero",
            "paceline resource update web F=one && paceline resource manage web && paceline wait",
            "test ! -e stopped && paceline resource enable web --wait",
            "paceline resource unmanage web --wait && paceline resource update web F=half && paceline wait",
            "rm up.* && touch gone.one",
            "paceline resource cleanup web && paceline wait && paceline resource manage web && paceline wait",
            "test ! -e stopped && ! ls up.*",
            "paceline resource cleanup web --on alpha --confirm-stopped --wait",
            "rm gone.one && paceline resource update web F=one --wait",
            "paceline resource unmanage web --wait && rm up.* && paceline resource cleanup web --wait",
            "! ls up.* && paceline resource manage web --wait",
            "paceline wait web started && paceline resource unmanage web --wait && mv up.one.alpha up.one.gamma",
            "paceline resource cleanup web --wait && paceline resource update web F=two --wait; paceline resource manage web --wait --yes",
            "paceline resource move web alpha --wait && test \"$(ls up.*)\" = up.two.alpha && paceline resource clear web",
            "paceline node maintenance alpha --wait && paceline resource update web F=three && paceline wait",
            "mv up.two.alpha up.three.alpha && paceline node standby alpha --yes --wait && test ! -e up.three.alpha",
            "paceline node online alpha --wait && paceline resource move web alpha --wait && paceline resource clear web",
            "paceline node maintenance alpha --wait && paceline resource update web F=four && paceline wait",
            "mv up.three.alpha up.four.alpha && paceline cluster stop alpha --yes && paceline wait alpha offline",
            "paceline wait && test \"$(ls up.*)\" = up.four.alpha",
        ];
        steps.iter().try_for_each(|it| sandbox.expect_steps("beta", &[(it, 0, &[])]))?;
        sandbox.expect_steps("beta", &[("paceline node online alpha 2>&1 | cat", 0, &["This switches off nodes"])])
    })
}

/// Commands for a selected sandbox never reach the daemon of the host, which a link to gamma stands for.
pub fn sandbox_next_to_daemon() -> Result<(), String> {
    let on_host = |line: &str| {
        format!(
            "unshare --mount sh -c 'mount -t tmpfs none /run && ln -s $PACELINE_SANDBOX/gamma /run/paceline && \
             unset PACELINE_SOCKET && {line}'"
        )
    };
    with("", |sandbox| {
        sandbox.expect_steps(
            "beta",
            &[
                (&on_host("paceline status"), 0, &["using sandbox node alpha"]),
                (&on_host("PACELINE_SANDBOX=/run/ended paceline status"), 1, &["there is no sandbox"]),
                (&on_host("PACELINE_SANDBOX= paceline status"), 0, &["gamma"]),
            ],
        )
    })
}
