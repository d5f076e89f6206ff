//! Power supplies, switch and fence agent of a sandbox, with a shell script instead of the daemon.

use std::fs;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

/// Daemon that starts services in all ways in which they could escape: in the background, in a session of their own,
/// with a parent that ends immediately, and ignoring SIGTERM.
const DAEMON: &str = r#"#!/bin/sh
home=$(dirname "$2")
sleep 1000 &
echo $! >> "$home/pids"
setsid sh -c 'trap "" TERM HUP; sleep 1000 & echo $! >> "$0/pids"; echo $$ >> "$0/pids"; wait; wait' "$home" &
( setsid sh -c 'sleep 1000 & echo $! >> "$0/pids"' "$home" & )
echo $$ >> "$home/pids"
echo $$ > "$home/daemon.pid"
while [ "$(wc -l < "$home/pids")" -lt 5 ]; do sleep 0.01; done
echo up > "$home/up"
exec sleep 1000
"#;

struct Sandbox {
    /// Parent directory of the sandbox, deleted with it. Its path is short, because it contains sockets.
    home: tempfile::TempDir,
}

impl Sandbox {
    fn up(guard: bool) -> (Sandbox, Option<std::process::Child>) {
        let home = tempfile::Builder::new().prefix("pl").tempdir().unwrap();
        let daemon = home.path().join("daemon.sh");
        fs::write(&daemon, DAEMON).unwrap();
        fs::set_permissions(&daemon, fs::Permissions::from_mode(0o755)).unwrap();
        let sandbox = Sandbox { home };
        let mut command = sandbox.command(&["up", "--no-wait", "--pacelined"]);
        command.arg(&daemon);
        let child = if guard {
            let mut child = command.arg("--guard").stdin(Stdio::piped()).spawn().unwrap();
            // `wait` would close the pipe.
            let stdin = child.stdin.take();
            assert!(child.wait().unwrap().success());
            child.stdin = stdin;
            Some(child)
        } else {
            let output = command.output().unwrap();
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
            None
        };
        for node in ["alpha", "beta", "gamma"] {
            until("the services run", || sandbox.dir().join(node).join("up").exists());
        }
        (sandbox, child)
    }

    fn dir(&self) -> PathBuf {
        self.home.path().join("s")
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_paceline"));
        let (verb, rest) = arguments.split_first().unwrap();
        command.args(["sandbox", verb, "--dir"]).arg(self.dir()).args(rest).stdin(Stdio::null());
        command
    }

    fn say(&self, arguments: &[&str]) -> String {
        let output = self.command(arguments).output().unwrap();
        assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Runs a command in the cluster of the sandbox.
    fn ask(&self, arguments: &[&str]) -> Output {
        let mut command = Command::new(env!("CARGO_BIN_EXE_paceline"));
        command.args(arguments).env("PACELINE_SANDBOX", self.dir()).env_remove("PACELINE_SOCKET").output().unwrap()
    }

    fn pids(&self, node: &str) -> Vec<i32> {
        let text = fs::read_to_string(self.dir().join(node).join("pids")).unwrap();
        text.lines().map(|line| line.parse().unwrap()).collect()
    }

    /// Runs the fence agent.
    fn fence(&self, input: &str) -> Output {
        let mut child = Command::new(self.dir().join("agents/fence_sandbox"))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let text = format!("socket-dir={}\n{input}", self.dir().display());
        child.stdin.take().unwrap().write_all(text.as_bytes()).unwrap();
        child.wait_with_output().unwrap()
    }
}

impl Drop for Sandbox {
    fn drop(&mut self) {
        let _ = self.command(&["down"]).output();
    }
}

fn runs(pid: i32) -> bool {
    // A zombie has ended, even if its parent has not noticed yet.
    fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|stat| !stat.contains(") Z "))
}

/// Waits for a condition in another process that has no event.
fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let started = Instant::now();
    while !holds() {
        assert!(started.elapsed() < Duration::from_secs(30), "not within 30 s: {what}");
        std::thread::sleep(Duration::from_millis(5));
    }
}

fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

#[test]
fn a_power_cut_takes_everything_and_only_of_that_node() {
    let (sandbox, _) = Sandbox::up(false);
    let (alpha, beta) = (sandbox.pids("alpha"), sandbox.pids("beta"));
    assert!(alpha.len() == 5 && alpha.iter().chain(&beta).all(|pid| runs(*pid)));
    assert!(sandbox.say(&["kill", "alpha"]).contains("alpha: power cut, "));
    assert!(alpha.iter().all(|pid| !runs(*pid)), "a service has survived the power cut");
    assert!(beta.iter().all(|pid| runs(*pid)));
    assert!(sandbox.say(&["status"]).contains("power cut"));
    let down = sandbox.say(&["down"]);
    assert!(down.contains("was deleted") && !exists(&sandbox.dir()));
    assert!(beta.iter().all(|pid| !runs(*pid)));
}

#[test]
fn services_outlive_their_daemon_and_start_brings_it_back() {
    let (sandbox, _) = Sandbox::up(false);
    let services = sandbox.pids("beta");
    let daemon = fs::read_to_string(sandbox.dir().join("beta/daemon.pid")).unwrap();
    assert!(Command::new("kill").args(["-KILL", daemon.trim()]).status().unwrap().success());
    until("the status shows the crash", || sandbox.say(&["status"]).contains("DAEMON DOWN (killed by SIGKILL)"));
    assert_eq!(services.iter().filter(|pid| runs(**pid)).count(), 4);
    let started = sandbox.say(&["start", "beta", "--no-wait"]);
    assert!(started.contains("beta: on, pacelined is process") && !started.contains(daemon.trim()));
}

#[test]
fn the_fence_device_confirms_only_what_the_machine_has_confirmed() {
    let (sandbox, _) = Sandbox::up(false);
    let services = sandbox.pids("gamma");
    assert_eq!(sandbox.fence("action=status\nplug=gamma\n").status.code(), Some(0));
    assert_eq!(sandbox.fence("action=off\nplug=gamma\n").status.code(), Some(0));
    assert!(services.iter().all(|pid| !runs(*pid)));
    assert_eq!(sandbox.fence("action=status\nplug=gamma\n").status.code(), Some(2));
    assert_eq!(sandbox.fence("action=on\nplug=gamma\n").status.code(), Some(0));
    assert_eq!(sandbox.fence("action=status\nplug=gamma\n").status.code(), Some(0));
    // A node without a plug stays off after a reboot. This is a success, since fencing only requires that it is off.
    sandbox.say(&["kill", "gamma"]);
    assert_eq!(sandbox.fence("action=reboot\nplug=gamma\n").status.code(), Some(0));
    assert_eq!(sandbox.fence("action=status\nplug=gamma\n").status.code(), Some(2));
    assert_eq!(sandbox.fence("action=on\nplug=gamma\n").status.code(), Some(1));
    let list = sandbox.fence("action=list\n");
    assert_eq!(String::from_utf8_lossy(&list.stdout), "alpha,\nbeta,\ngamma,\n");
    assert_eq!(sandbox.fence("action=monitor\n").status.code(), Some(0));
}

#[test]
fn a_dead_power_supply_is_a_failure_and_down_still_cleans_up() {
    let (sandbox, _) = Sandbox::up(false);
    let alpha = sandbox.pids("alpha");
    let daemon = fs::read_to_string(sandbox.dir().join("alpha/daemon.pid")).unwrap();
    let daemon = daemon.trim();
    let stat = fs::read_to_string(format!("/proc/{daemon}/stat")).unwrap();
    let machine = stat.rsplit_once(')').unwrap().1.split_whitespace().nth(1).unwrap().to_owned();
    assert!(Command::new("kill").args(["-KILL", &machine]).status().unwrap().success());
    until("the process of the machine has ended", || !runs(machine.parse().unwrap()));
    let fenced = sandbox.fence("action=off\nplug=alpha\n");
    assert_eq!(fenced.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&fenced.stderr).contains("no reply from the power supply"));
    assert!(sandbox.say(&["status"]).contains("BROKEN"));
    sandbox.say(&["down"]);
    assert!(!exists(&sandbox.dir()));
    until("all processes that it started have ended", || alpha.iter().all(|pid| !runs(*pid)));
}

#[test]
fn nothing_is_left_when_the_guard_goes() {
    let (sandbox, guard) = Sandbox::up(true);
    let pids: Vec<i32> = ["alpha", "beta", "gamma"].iter().flat_map(|node| sandbox.pids(node)).collect();
    assert!(pids.iter().all(|pid| runs(*pid)));
    drop(guard.unwrap().stdin.take());
    until("all services are gone", || pids.iter().all(|pid| !runs(*pid)));
    until("the directory was deleted", || !exists(&sandbox.dir()));
}

#[test]
fn cut_and_heal_are_seen_and_a_second_sandbox_in_the_same_place_is_refused() {
    let (sandbox, _) = Sandbox::up(false);
    sandbox.say(&["cut", "beta"]);
    assert!(sandbox.say(&["status"]).contains("CUT OFF"));
    sandbox.say(&["heal", "beta"]);
    assert!(!sandbox.say(&["status"]).contains("CUT OFF"));
    let again = sandbox.command(&["up"]).output().unwrap();
    assert_eq!(again.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&again.stderr).contains("already up"));
    let nobody = sandbox.command(&["kill", "omega"]).output().unwrap();
    assert_eq!(nobody.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&nobody.stderr).contains("alpha, beta, gamma"));
}

#[test]
fn explain_asks_the_node_that_is_named_before_it() {
    let (sandbox, _) = Sandbox::up(false);
    let printed = |arguments: &[&str]| String::from_utf8_lossy(&sandbox.ask(arguments).stderr).into_owned();
    let one = printed(&["--node", "beta", "explain", "web", "--node", "gamma"]);
    assert!(one.contains("beta/control.sock"), "{one}");
    let any = printed(&["explain", "web", "--node", "beta"]);
    assert!(any.contains("any node of the sandbox"), "{any}");
}

#[test]
fn a_file_that_is_not_valid_is_not_applied_to_a_sandbox_either() {
    let (sandbox, _) = Sandbox::up(false);
    let file = sandbox.home.path().join("two.toml");
    let nodes = "[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[nodes.beta]\naddresses = [\"10.0.0.2\", \"10.1.0.2\"]\n";
    fs::write(&file, format!("[cluster]\nname = \"two\"\n{nodes}")).unwrap();
    let _daemon = UnixListener::bind(sandbox.dir().join("alpha/control.sock")).unwrap();
    let refused = sandbox.ask(&["--node", "alpha", "apply", file.to_str().unwrap()]);
    let printed = String::from_utf8_lossy(&refused.stderr);
    assert!(refused.status.code() == Some(1) && printed.contains("is not a valid cluster file"), "{printed}");
}
