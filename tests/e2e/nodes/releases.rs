//! Nodes of two releases in one cluster. The later one is this source tree with a new option, a new field in the status
//! and a message of the next protocol version. `cargo xtask upgrade` builds it.

use crate::harness::echo::{self, EchoClient};
use crate::harness::sandbox::{self, NODES, PAIR, Sandbox, service};
use crate::harness::{programs, watch};
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};

/// Variable with the directory of the later release.
pub const LATER: &str = "PACELINE_LATER";

/// Event that the later release logs for its new message.
const LATER_MESSAGE: &str = "a message of the later release";

/// Directory in which each node has its own `pacelined`, which can be replaced while it runs.
struct Programs(tempfile::TempDir);

impl Programs {
    /// Installs a release for all nodes.
    fn new(release: &Path) -> Result<Programs, String> {
        let programs = Programs(tempfile::tempdir().map_err(|error| error.to_string())?);
        let (nodes, directory) = (NODES.join(" "), programs.0.path().display());
        let script =
            format!("for node in {nodes}; do case \"$*\" in */$node/*) exec {directory}/$node \"$@\";; esac; done");
        programs.write_script("pacelined", &script)?;
        // Agents use the `paceline` next to their daemon.
        symlink(release.join("paceline"), programs.0.path().join("paceline")).map_err(|error| error.to_string())?;
        NODES.iter().try_for_each(|node| programs.install(node, release))?;
        Ok(programs)
    }

    fn install(&self, node: &str, release: &Path) -> Result<(), String> {
        self.replace(node, |new| fs::copy(release.join("pacelined"), new).map(drop))
    }

    fn write_script(&self, name: &str, script: &str) -> Result<(), String> {
        self.replace(name, |new| fs::write(new, format!("#!/bin/sh\n{script}\n")))
    }

    /// Replaces a program as a package manager does: a running daemon keeps the old file.
    fn replace(&self, name: &str, write: impl FnOnce(&Path) -> std::io::Result<()>) -> Result<(), String> {
        let (path, new) = (self.0.path().join(name), self.0.path().join("new"));
        write(&new)
            .and_then(|()| fs::set_permissions(&new, fs::Permissions::from_mode(0o755)))
            .and_then(|()| fs::rename(&new, &path))
            .map_err(|error| format!("{}: {error}", path.display()))
    }
}

/// Returns the processes of a service, which must not change.
fn processes(directory: &Path) -> Vec<(String, i32)> {
    watch::service_processes(directory, "web")
}

/// Waits until all nodes are online and idle. Their statuses may differ, because their releases do.
fn wait_until_idle(sandbox: &Sandbox) -> Result<(), String> {
    for asked in NODES {
        sandbox.wait_for_status(asked, "all nodes online", |it| NODES.iter().all(|node| watch::is_online(it, node)))?;
    }
    sandbox.paceline("alpha", &["wait"]).map(drop)
}

/// Runs a step of an upgrade, which must not cost a request. Then these nodes lose power, which must not cost an
/// acknowledged change.
fn run_step(sandbox: &Sandbox, step: &[&str], victims: &[&str]) -> Result<(), String> {
    let client = EchoClient::start(sandbox);
    let output = sandbox.paceline("alpha", step)?;
    wait_until_idle(sandbox)?;
    let (applied, mark) = sandbox.apply_mark("beta")?;
    applied.expect_output(0, &["stored on a quorum of nodes"])?;
    println!("{output}{} requests, none lost; power cut of {victims:?}", client.expect_no_interruption()?);
    victims.iter().try_for_each(|node| sandbox.sandbox("kill", node))?;
    victims.iter().try_for_each(|node| sandbox.sandbox("start", node))?;
    wait_until_idle(sandbox)?;
    match NODES.into_iter().find(|node| sandbox.has_mark(node, mark) != Ok(true)) {
        Some(node) => Err(format!("{node} does not have the last change")),
        None => Ok(()),
    }
}

/// Upgrades node after node, returns to the earlier release, upgrades again, and activates the new protocol version.
pub fn upgraded_and_back() -> Result<(), String> {
    let (earlier, later) = (programs::directory(), PathBuf::from(std::env::var_os(LATER).unwrap_or_default()));
    let programs = Programs::new(&earlier)?;
    sandbox::with_daemon(&programs.0.path().join("pacelined"), &echo::server("web", ""), |sandbox| {
        let change = |node: &str, release: &Path, victims: &[&str]| {
            programs.install(node, release)?;
            run_step(sandbox, &["cluster", "restart", node], victims)
        };
        let refuse = |words: &[&str], expected: &[&str]| sandbox.run_on("alpha", words)?.expect_output(1, expected);
        let set_option = |value: &str| {
            sandbox.shell("alpha", &format!("{}/paceline property set later-option={value}", later.display()))
        };
        change("alpha", &later, &["alpha"])?;
        change("beta", &later, &NODES)?;
        if sandbox.paceline("alpha", &["status"]).is_err() || sandbox.shell("alpha", STATUS_FIELD)?.code != 0 {
            return Err("the earlier client cannot read the status with the new field".to_owned());
        }
        set_option("7")?.expect_output(1, &["not changed on any node", "gamma: release", "later-option"])?;
        refuse(&["cluster", "upgrade"], &["gamma runs the older release"])?;
        programs.write_script("gamma", "echo 'a library is missing' >&2; exit 127")?;
        refuse(&["cluster", "restart", "gamma"], &["gamma was not restarted", "a library is missing"])?;
        change("gamma", &later, &["gamma"])?;

        // The way back is open once the option is removed.
        set_option("7")?.expect_output(0, &[])?;
        programs.install("gamma", &earlier)?;
        refuse(&["cluster", "restart", "gamma"], &["gamma was not restarted", "later-option"])?;
        set_option("")?.expect_output(0, &[])?;
        NODES.iter().rev().try_for_each(|node| change(node, &earlier, &[node]))?;
        NODES.iter().try_for_each(|node| change(node, &later, &[node]))?;

        if NODES.iter().any(|node| sandbox.log(node).contains(LATER_MESSAGE)) {
            return Err("the new message was sent before its protocol version was active".to_owned());
        }
        let mark = watch::now_ms();
        run_step(sandbox, &["cluster", "upgrade"], &NODES)?;
        sandbox.wait_for_event("gamma", mark, &[LATER_MESSAGE])?;
        refuse_earlier_release(sandbox, &programs, &earlier)
    })
}

/// Command that fails unless the daemon sends the new field of the status.
const STATUS_FIELD: &str = "curl -s --unix-socket $PACELINE_SOCKET http://localhost/status | grep -q later_field";

/// After the upgrade, the earlier release neither replaces a daemon, nor reads its state, nor joins without a state.
fn refuse_earlier_release(sandbox: &Sandbox, programs: &Programs, earlier: &Path) -> Result<(), String> {
    programs.install("gamma", earlier)?;
    let refused = sandbox.run_on("alpha", &["cluster", "restart", "gamma"])?;
    refused.expect_output(1, &["gamma was not restarted", "install the release that wrote the file"])?;
    sandbox.sandbox("kill", "gamma")?;
    fs::remove_file(sandbox.node_file("gamma", "state/cib.json")).map_err(|error| error.to_string())?;
    let mark = watch::now_ms();
    sandbox.sandbox("start", "gamma")?;
    for node in ["alpha", "gamma"] {
        println!("{node}: {}", sandbox.wait_for_event(node, mark, &["protocol"])?.text);
    }
    sandbox.check_cluster(&PAIR)
}

/// Restarts all daemons, one of which is off in a cluster of three, and both of a cluster of two.
pub fn restarted() -> Result<(), String> {
    let unchanged = |sandbox: &Sandbox, nodes: &[&str]| {
        let running = processes(&sandbox.dir);
        let before: Vec<i32> = nodes.iter().map(|node| sandbox.daemon_pid(node)).collect::<Result<_, _>>()?;
        let mark = watch::now_ms();
        println!("{}", sandbox.paceline(nodes[0], &["cluster", "restart"])?);
        println!("{} ms in total", watch::now_ms() - mark);
        for (node, old) in nodes.iter().zip(before) {
            if sandbox.daemon_pid(node)? == old {
                return Err(format!("the daemon of {node} was not restarted"));
            }
        }
        sandbox.wait_for_agreement(nodes)?;
        match processes(&sandbox.dir) {
            now if now == running && !now.is_empty() => Ok(()),
            now => Err(format!("the service ran as {running:?}, and now as {now:?}")),
        }
    };
    sandbox::with_pair("pair", &service("web", ""), |sandbox| unchanged(sandbox, &PAIR))?;
    sandbox::with(&service("web", "prefer = { alpha = 100 }"), |sandbox| {
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_agreement(&PAIR)?;
        unchanged(sandbox, &PAIR)
    })
}
