//! Compares the output of wrong commands on a running cluster with `wrong.txt`. `UPDATE=1` rewrites the file: check
//! then that the output would help an operator in an emergency.

use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs;
use crate::harness::sandbox::poll_until;
use std::fmt::Write as _;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};

pub const FILES: &[&str] = &["/usr/sbin/nft", "/usr/sbin/fence_dummy"];

const EXPECTED: &str = "interfaces/wrong.txt";

/// Agent that is also installed on the real host, where commands look for it. This one fences nothing.
const AGENT: (&str, &str) = ("fence_dummy", "#!/bin/sh\ngrep -q 'action=\\(status\\|monitor\\)'\n");

/// Cluster in which gamma has no fence device.
const CLUSTER: &str = r#"[fencing.switch]
agent = "fence_dummy"
nodes = ["alpha", "beta"]

[resources.web]
run = "exec sleep infinity"
prefer = { alpha = 10 }

[resources.mail]
run = "exec sleep infinity"
target-role = "stopped"

[resources.slow]
start = "sleep 300"
stop = "true"
check = "false"
target-role = "stopped"
"#;

/// Commands and their output so far.
struct Transcript<'h> {
    hosts: &'h Hosts,
    text: String,
}

impl Transcript<'_> {
    fn add_heading(&mut self, what: &str) {
        writeln!(self.text, "\n# {what}").expect("writing to a String cannot fail");
    }

    /// Runs a command on a node as root, in the directory of the hosts.
    fn ask(&mut self, node: &str, words: &str) -> Result<(), String> {
        self.run(node, words, None)
    }

    /// Like [`Transcript::ask`], as another user.
    fn run(&mut self, node: &str, words: &str, user: Option<&str>) -> Result<(), String> {
        let directory = &self.hosts.directory;
        let mut command = Command::new(directory.join("paceline"));
        command.args(words.split(' ')).current_dir(directory).stdin(Stdio::null());
        command.env("PACELINE_SOCKET", format!("bundle/{node}/control.sock")).env("NO_COLOR", "1");
        if let Some(name) = user {
            let known = nix::unistd::User::from_name(name).ok().flatten().ok_or(format!("there is no user {name}"))?;
            command.uid(known.uid.as_raw()).gid(known.gid.as_raw());
        }
        let ended = command.output().map_err(|error| format!("cannot run paceline {words}: {error}"))?;
        let prompt = format!("{}@{node}$", user.unwrap_or("root"));
        writeln!(self.text, "{prompt} paceline {words}").expect("writing to a String cannot fail");
        self.text += &String::from_utf8_lossy(&ended.stdout);
        for line in String::from_utf8_lossy(&ended.stderr).lines() {
            writeln!(self.text, "{}", format!("| {line}").trim_end()).expect("writing to a String cannot fail");
        }
        writeln!(self.text, "? {}", ended.status.code().unwrap_or(-1)).expect("writing to a String cannot fail");
        Ok(())
    }
}

/// Runs the commands and compares the output with the expected one.
pub fn answers() -> Result<(), String> {
    let hosts = Hosts::with("wrong", &[AGENT], CLUSTER)?;
    // Other users may not have access to the build directory.
    let program = hosts.directory.join("paceline");
    std::fs::copy(programs::directory().join("paceline"), &program).map_err(|error| error.to_string())?;
    std::fs::set_permissions(&program, std::fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let mut scenario = Transcript { hosts: &hosts, text: String::new() };
    run_commands(&mut scenario).map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(EXPECTED);
    if std::env::var_os("UPDATE").is_some() {
        return std::fs::write(&file, &scenario.text).map_err(|error| format!("{}: {error}", file.display()));
    }
    let expected = std::fs::read_to_string(&file).map_err(|error| format!("{}: {error}", file.display()))?;
    if scenario.text == expected {
        return Ok(());
    }
    let other = scenario.text.lines().zip(expected.lines()).find(|(now, before)| now != before);
    Err(format!("{EXPECTED} differs from the output (UPDATE=1 accepts it), first at {other:?}:\n{}", scenario.text))
}

/// Polls until `is_so` returns `true`. There is no event for most of these conditions.
fn until(what: &str, is_so: impl Fn() -> Result<bool, String>) -> Result<(), String> {
    poll_until(is_so, || format!("timed out waiting until {what}"))
}

fn run_commands(scenario: &mut Transcript<'_>) -> Result<(), String> {
    let hosts = scenario.hosts;
    scenario.add_heading("Names that do not exist, or already exist");
    scenario.ask("alpha", "node standby delta")?;
    scenario.ask("alpha", "resource restart wbe")?;
    scenario.ask("alpha", "resource move web delta")?;
    scenario.ask("alpha", "resource create web systemd:nginx")?;
    scenario.ask("alpha", "resource cleanup web --on delta")?;
    scenario.ask("alpha", "explain wbe")?;
    scenario.ask("alpha", "ticket grant site-b --yes")?;
    scenario.ask("alpha", "config restore 99")?;
    scenario.ask("alpha", "config show --revision 99")?;
    scenario.ask("alpha", "incident 99")?;

    scenario.add_heading("Actions that are not possible at the moment");
    scenario.ask("alpha", "resource restart mail")?;
    scenario.ask("alpha", "resource move mail beta --wait")?;
    scenario.ask("alpha", "resource debug start web")?;
    scenario.ask("alpha", "node remove beta")?;
    scenario.ask("alpha", "fencing confirm beta --yes")?;

    scenario.add_heading("A node without a fence device");
    scenario.ask("alpha", "fencing fence gamma --yes")?;
    scenario.ask("alpha", "fencing test gamma --yes")?;
    scenario.ask("alpha", "fencing fence delta --yes")?;

    scenario.add_heading("A file that was changed by others in the meantime");
    scenario.ask("alpha", "config draft shop.toml")?;
    hosts.paceline("beta", &["property", "set", "maintenance-mode=false"])?;
    scenario.ask("alpha", "plan shop.toml")?;
    scenario.ask("alpha", "apply shop.toml")?;

    scenario.add_heading("A start that takes longer than the timeout of `wait`");
    hosts.paceline("alpha", &["resource", "enable", "slow"])?;
    until("a start is under way", || Ok(hosts.paceline("alpha", &["status"])?.contains("aiting for 1 result")))?;
    scenario.ask("alpha", "wait --timeout 1s")?;
    hosts.paceline("alpha", &["resource", "disable", "slow"])?;

    scenario.add_heading("A user without a role");
    scenario.run("alpha", "status", Some("nobody"))?;
    scenario.run("alpha", "health", Some("nobody"))?;

    let draft = hosts.directory.join("late.toml").display().to_string();
    scenario.add_heading("beta and gamma lose power");
    hosts.cut_power("beta")?;
    hosts.cut_power("gamma")?;
    let socket = hosts.directory.join("bundle/gamma/control.sock");
    until("the daemon of gamma has ended", || Ok(UnixStream::connect(&socket).is_err()))?;
    scenario.ask("gamma", "status")?;
    scenario.ask("gamma", "health")?;
    scenario.ask("gamma", "resource restart web")?;
    until("alpha has stopped everything", || {
        let status = hosts.paceline("alpha", &["status", "--json"])?;
        let status: api::summary::Summary = serde_json::from_str(&status).map_err(|it| it.to_string())?;
        Ok(!status.quorum.quorate && status.resources.iter().all(|it| it.nodes.is_empty()))
    })?;
    scenario.ask("alpha", "health")?;
    hosts.paceline("alpha", &["config", "draft", &draft])?;
    hosts.paceline("alpha", &["property", "set", "batch-limit=7", "--file", &draft])?;
    scenario.ask("alpha", "apply late.toml")?;
    scenario.ask("alpha", "resource create more systemd:nginx")?;
    scenario.ask("alpha", "resource restart web")?;
    scenario.ask("alpha", "node standby alpha")?;
    scenario.ask("alpha", "fencing fence beta --yes")?;
    scenario.ask("alpha", "fencing confirm beta --yes")?;
    scenario.ask("alpha", "wait --timeout 1s")?;
    scenario.ask("alpha", "resource cleanup web")?;
    scenario.ask("alpha", "quorum force")
}
