//! Second copies, work by hand and slow stops, with real processes and default settings.

use super::unit_guard::{shell, until};
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::sandbox::{self, Sandbox};
use crate::harness::watch;
use std::time::{Duration, Instant};

/// Init script. Its arguments are the action, the node and the service.
const SCRIPT: &str = r#"file=$(dirname "$0")/box/$2/run/$3.pid
case $1 in
start) setsid sleep infinity </dev/null >/dev/null 2>&1 & echo $! >"$file"; sleep 0.2 ;;
stop) [ ! -e "$file" ] || kill "$(cat "$file")"; rm -f "$file" ;;
check) [ -e "$file" ] && kill -0 "$(cat "$file")" ;;
esac
"#;

const NOT_FENCED: (&str, i32, &[&str]) = ("paceline fencing history | grep confirmed", 1, &[]);

/// Runs `test` while these services run on alpha, each with the init script.
fn with_script(names: &[&str], test: impl FnOnce(&Sandbox) -> Result<(), String>) -> Result<(), String> {
    sandbox::with("", |sandbox| {
        let script = sandbox.write("init", SCRIPT)?.display().to_string();
        let table = |name: &&str| {
            let line = |action| format!("{action} = 'sh {script} {action} $PACELINE_NODE {name}'\n");
            format!("[resources.{name}]\n{}prefer.alpha = 50\n", ["start", "stop", "check"].map(line).concat())
        };
        sandbox.write("more.toml", &String::from_iter(names.iter().map(table)))?;
        let apply = "paceline config show | cat - more.toml >all.toml && paceline apply all.toml --wait";
        sandbox.expect_steps("beta", &[(apply, 0, &[])])?;
        let result = test(sandbox);
        // The sandbox does not know processes that were started by hand.
        sandbox.shell("beta", "cat box/*/run/*.pid | xargs -r kill")?;
        result
    })
}

/// Waits until a condition holds, for a little longer than a round of the search.
fn await_search(what: &str, is_met: impl Fn() -> bool) -> Result<(), String> {
    let deadline = Instant::now() + Duration::from_secs(70);
    while !is_met() {
        if Instant::now() > deadline {
            return Err(format!("timed out waiting for {what}"));
        }
        std::thread::sleep(Duration::from_millis(250));
    }
    Ok(())
}

/// Test: the cluster stops a second copy by itself, and shows an unmanaged service that was started by hand.
pub fn search() -> Result<(), String> {
    with_script(&["db", "web"], |sandbox| {
        let by_hand =
            "paceline resource unmanage web --wait && sh init stop alpha web && paceline resource cleanup web --wait";
        sandbox
            .expect_steps("beta", &[(by_hand, 0, &[]), ("sh init start beta db; sh init start gamma web", 0, &[])])?;
        let is_shown = || sandbox.status("beta").is_ok_and(|it| watch::resource(&it, "web")["nodes"][0] == "gamma");
        let only_alpha = [("[ \"$(echo box/*/run/db.pid)\" = box/alpha/run/db.pid ]", 0, &[][..])];
        await_search("one copy of db, and web on gamma", || {
            sandbox.expect_steps("beta", &only_alpha).is_ok() && is_shown()
        })
    })
}

/// Test: a service that was stopped on a node in maintenance mode starts nowhere, also after a reboot of its host.
pub fn maintenance() -> Result<(), String> {
    with_script(&["db"], |sandbox| {
        let work =
            "paceline node maintenance alpha --wait && sh init stop alpha db && paceline resource cleanup db --wait";
        let reboot = "paceline cluster stop alpha --yes; paceline sandbox kill alpha; paceline sandbox start alpha && paceline wait";
        sandbox.expect_steps(
            "beta",
            &[
                (work, 0, &[]),
                (reboot, 0, &[]),
                ("ls box/*/run/db.pid", 2, &[]),
                ("paceline explain db", 0, &["paceline node online alpha"]),
                (
                    "sh init start alpha db && cp box/alpha/run/db.pid first && paceline node online alpha --wait",
                    0,
                    &[],
                ),
                ("cat box/*/run/db.pid | cmp first -", 0, &[]),
            ],
        )
    })
}

/// Test: a planned move waits for services that write their data, and kills one whose stop hangs.
pub fn slow_stops() -> Result<(), String> {
    let slow = r#"trap "sleep 14; touch @DIRECTORY@/$PACELINE_RESOURCE.written; exit" TERM; while sleep 0.2 & wait; do :; done"#;
    let (file, prefer) = ("@DIRECTORY@/$PACELINE_NODE/run/$PACELINE_RESOURCE", "prefer.alpha = 50");
    let commands = |service: &str, timeout| {
        format!(
            "start = '''setsid sh -c '{service}' </dev/null >/dev/null 2>&1 & echo $! >{file}'''\n\
             stop = 'kill $(cat {file}); while kill -0 $(cat {file}); do sleep 0.2; done'\n\
             check = 'kill -0 $(cat {file})'\n{prefer}\noperations = [{{ name = 'stop', timeout = '{timeout}' }}]"
        )
    };
    let resources = format!(
        "[resources.program]\nrun = '{slow}'\n{prefer}\n[resources.db]\n{}\n[resources.stuck]\n{}\n",
        commands(slow, "5s"),
        commands(r#"trap "" TERM; exec sleep infinity"#, "1s"),
    );
    sandbox::with(&resources, |sandbox| {
        sandbox.expect_steps(
            "beta",
            &[
                ("paceline node standby alpha --wait 2>&1", 0, &["db is still stopping on alpha"]),
                ("ls box/db.written box/program.written", 0, &[]),
                ("kill -0 $(cat box/alpha/run/stuck)", 1, &[]),
                ("paceline events stuck", 0, &["processes were killed"]),
                NOT_FENCED,
            ],
        )
    })
}

/// Test: a planned stop of a unit gets the time of the unit. If systemd leaves it running, it is killed.
pub fn slow_units() -> Result<(), String> {
    let resources = "[resources.slow]\nagent = 'systemd:slow'\nprefer.alpha = 50\n\
                     operations = [{ name = 'stop', timeout = '1s' }]\n\
                     [resources.stuck]\nagent = 'systemd:stuck'\nprefer.alpha = 50\n";
    let hosts = &Hosts::with_systemd("slow-units", resources, |it| {
        let slow = "ExecStop=/bin/sh -c 'sleep 14; touch /run/written'\nTimeoutStopSec=5min";
        let stuck = "KillSignal=SIGCONT\nSendSIGKILL=no\nTimeoutStopSec=1s";
        [("slow", slow), ("stuck", stuck)].into_iter().try_for_each(|(name, rest)| {
            it.write(
                &format!("etc/systemd/system/{name}.service"),
                &format!("[Service]\nExecStart=/bin/sleep 1d\n{rest}\n"),
            )
        })
    })?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    until(hosts, "alpha", "systemctl is-active slow && systemctl is-active stuck")?;
    hosts.paceline("beta", &["node", "standby", "alpha", "--wait"])?;
    shell(hosts, "alpha", "test -e /run/written; ! pgrep -xf '/bin/sleep 1d'")
}

/// Test: if the stop and the check of a service fail, its node is fenced, unless its own processes have ended.
pub fn failed_stops() -> Result<(), String> {
    let file = "@DIRECTORY@/$PACELINE_NODE/run/$PACELINE_RESOURCE";
    let resources = format!(
        "[resources.own]\nstart = 'setsid sleep infinity </dev/null >/dev/null 2>&1 & echo $! >{file}'\n\
         stop = 'kill $(cat {file})'\ncheck = 'kill -0 $(cat {file})'\nprefer.alpha = 50\n\
         [resources.delegated]\nstart = 'touch {file}'\nstop = 'test ! -e {file}.hangs && rm -f {file}'\n\
         check = 'test -e {file} -a ! -e {file}.hangs'\nprefer.alpha = 50\n"
    );
    sandbox::with(&resources, |sandbox| {
        let mark = watch::now_ms();
        sandbox.expect_steps("beta", &[("kill $(cat box/alpha/run/own)", 0, &[])])?;
        sandbox.wait_for_event("beta", mark, &["start own", "ok"])?;
        sandbox.expect_steps(
            "beta",
            &[NOT_FENCED, ("touch box/alpha/run/delegated.hangs; paceline resource cleanup", 0, &[])],
        )?;
        sandbox.wait_for_event("beta", mark, &["start delegated", "ok"])?;
        sandbox.expect_steps("beta", &[(NOT_FENCED.0, 0, &["alpha"])])
    })
}
