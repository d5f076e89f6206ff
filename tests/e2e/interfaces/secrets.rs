//! Uses a fence device with a known password and an agent that fails and prints its input. Then searches files,
//! processes and the output of commands for the password.

use crate::harness::hosts::{Hosts, NODES};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

/// Parts that identify the password `Zq7Planted&9`: as plain text, and after `fence:` in base64.
const PLANTED: [&str; 2] = ["Zq7Planted", "UGxhbnRlZC"];

/// Fence agent that prints all its parameters and fails.
const AGENT: &str = r#"#!/bin/sh
given=$(cat)
case "$given" in *action=metadata*)
    echo '<resource-agent name="fence_chatty"><parameters/><actions><action name="off"/><action name="on"/>
        <action name="reboot"/><action name="status"/></actions></resource-agent>'
    exit ;;
esac
sleep 0.2
echo "$given"
password=$(echo "$given" | sed -n 's/^password=//p')
echo "$given" >&2
printf 'Authorization: Basic %s was refused for %s at https://fence:%s@10.9.9.9/ ' \
    "$(printf 'fence:%s' "$password" | base64)" "$(echo "$password" | sed 's/&/%26/')" "$password" >&2
echo "$given" | tr '\n' ' ' >&2
exit 1
"#;

const CLUSTER: &str = r#"[fencing.chatty]
agent = "fence_chatty"
nodes = ["alpha", "beta", "gamma"]
params = { ip = "10.9.9.9", username = "fence", password = "Zq7Planted&9" }

[fencing.switch]
agent = "fence_hosts"
nodes = ["alpha", "beta", "gamma"]
params = { directory = "@DIRECTORY@" }

[properties]
fencing-action = "off"

[resources.web]
start = "touch /run/web"
stop = "rm -f /run/web"
check = "test -e /run/web"
prefer = { gamma = 100 }
"#;

/// Resource with a password. It never runs, so no process has the password.
const RESOURCE: &str = r#"
[resources.db]
start = "true"
stop = "true"
check = "exit 7"
target-role = "stopped"
params = { password = "Zq7Planted&9" }
"#;

/// Files that contain the cluster file. Only their owner may read them.
const CLUSTER_FILES: [&str; 4] = ["cluster.toml", "first-start.toml", "cib.json", "cib.json.new"];

/// Directory with the previous cluster files.
const VERSIONS: &str = "versions";

fn contains_password(text: &[u8]) -> bool {
    PLANTED.iter().any(|planted| text.windows(planted.len()).any(|piece| piece == planted.as_bytes()))
}

/// Collects files that must not contain the password but do. `written` is `true` if the cluster file contains it.
fn leaking_files(directory: &Path, written: bool, found: &mut Vec<String>) -> std::io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let read = |about: fs::Metadata| Ok((if about.is_file() { fs::read(&path)? } else { Vec::new() }, about));
        let (content, about) = match fs::symlink_metadata(&path).and_then(read) {
            // The daemons rename and delete their temporary files.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
            other => other?,
        };
        if about.is_dir() {
            leaking_files(&path, written, found)?;
        } else if contains_password(&content) {
            let mode = about.permissions().mode() & 0o777;
            let is_version = path.parent().is_some_and(|directory| directory.ends_with(VERSIONS));
            let is_known = is_version || CLUSTER_FILES.iter().any(|name| path.ends_with(name));
            if !written || !is_known || mode != 0o600 {
                found.push(format!("{} with mode {mode:o}", path.display()));
            }
        }
    }
    Ok(())
}

/// Returns a process that shows the password in its arguments or its environment.
fn leaking_process() -> Option<String> {
    let processes = fs::read_dir("/proc").ok()?.flatten().map(|entry| entry.path());
    let shown = |path: &Path| {
        let arguments = fs::read(path.join("cmdline")).unwrap_or_default();
        // The process may end in the meantime.
        (contains_password(&arguments) || contains_password(&fs::read(path.join("environ")).unwrap_or_default()))
            .then(|| String::from_utf8_lossy(&arguments).replace('\0', " "))
    };
    processes.filter_map(|path| shown(&path)).next()
}

/// Returns the output of a command, or its error.
fn output_or_error(hosts: &Hosts, arguments: &[&str]) -> String {
    hosts.paceline("alpha", arguments).unwrap_or_else(|error| error)
}

/// Checks that a report contains the cluster file and the events, but not the password.
fn check_report(hosts: &Hosts, file: &str) -> Result<(), String> {
    hosts.paceline("alpha", &["apply", "--force", file])?;
    let report = hosts.directory.join("report.tar.gz").display().to_string();
    hosts.paceline("alpha", &["report", "--out", &report])?;
    let unpacked = Command::new("tar").args(["-xzOf", &report]).output().map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(&unpacked.stdout);
    if contains_password(&unpacked.stdout) {
        let line = text.lines().find(|line| contains_password(line.as_bytes())).unwrap_or_default();
        return Err(format!("the report has the password: {line}"));
    }
    for part in ["fence_chatty", "password = \"***\"", "gamma is confirmed off"] {
        if !text.contains(part) {
            return Err(format!("the report does not contain {part:?}, so this test proves nothing"));
        }
    }
    Ok(())
}

/// Fences a host and checks that the password does not appear in the process list.
fn fenced(name: &str, cluster: &str) -> Result<Hosts, String> {
    let hosts = Hosts::with(name, &[("fence_chatty", AGENT)], cluster)?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    hosts.cut_power("gamma")?;
    let began = Instant::now();
    while !output_or_error(&hosts, &["fencing", "history"]).contains("confirmed") {
        if let Some(process) = leaking_process() {
            return Err(format!("the process list shows the password: {process}"));
        }
        if began.elapsed() > Duration::from_secs(60) {
            return Err(format!("gamma was not fenced\n{}", hosts.logs()));
        }
    }
    let history = output_or_error(&hosts, &["fencing", "history"]);
    if !history.contains("chatty") || !history.contains("***") {
        return Err(format!("the agent's output is missing, so this test proves nothing:\n{history}"));
    }
    Ok(hosts)
}

/// The cluster file only specifies how each node gets the password: no file contains it.
pub fn referred() -> Result<(), String> {
    let asked = "password = \"${command:printf Zq7Plan; printf 'ted&9'}\"";
    let hosts = fenced("referred", &CLUSTER.replace("password = \"Zq7Planted&9\"", asked))?;
    let mut leaks = Vec::new();
    leaking_files(&hosts.directory, false, &mut leaks).map_err(|error| error.to_string())?;
    if leaks.is_empty() { Ok(()) } else { Err(format!("the password is in {}", leaks.join(", "))) }
}

/// The password is only in the cluster file and in the state of each node, which only their owner can read.
pub fn kept() -> Result<(), String> {
    let hosts = fenced("secrets", CLUSTER)?;

    // A file with another password, and one with an error next to the password.
    let text = fs::read_to_string(hosts.directory.join("cluster.toml")).map_err(|error| error.to_string())?;
    let file = |name: &str, text: String| {
        let path = hosts.directory.join("bundle").join(name).join("cluster.toml");
        let written = fs::create_dir_all(path.parent().unwrap_or(&path)).and_then(|()| fs::write(&path, text));
        let private = written.and_then(|()| fs::set_permissions(&path, fs::Permissions::from_mode(0o600)));
        private.map(|()| path.display().to_string()).map_err(|error| error.to_string())
    };
    let other = file("other", text.replace("Planted&9", "Planted&8"))?;
    let wrong = file("wrong", text.replace("username = \"fence\"", "username = fence"))?;
    let commands: [&[&str]; 14] = [
        &["status"],
        &["status", "--json"],
        &["events"],
        &["events", "--json"],
        &["fencing", "status"],
        &["fencing", "status", "--json"],
        &["fencing", "history"],
        &["fencing", "history", "--json"],
        &["plan", &other],
        &["check", &other],
        &["validate", &wrong],
        &["validate", "--json", &wrong],
        &["apply", &wrong],
        &["apply", &other],
    ];
    for command in commands {
        let shown = output_or_error(&hosts, command);
        if contains_password(shown.as_bytes()) {
            return Err(format!("`paceline {}` shows the password:\n{shown}", command.join(" ")));
        }
    }
    let forced = output_or_error(&hosts, &["apply", "--force", &other]);
    if contains_password(forced.as_bytes()) || !forced.contains("params.password changed") {
        return Err(format!("the changed password is not reported, or is shown:\n{forced}"));
    }
    // The cluster state in a report contains the parameters of resources.
    check_report(&hosts, &file("more", text + RESOURCE)?)?;

    fs::remove_file(hosts.directory.join("cluster.toml")).map_err(|error| error.to_string())?;
    let mut leaks = Vec::new();
    leaking_files(&hosts.directory, true, &mut leaks).map_err(|error| error.to_string())?;
    if leaks.is_empty() { Ok(()) } else { Err(format!("the password is in {}", leaks.join(", "))) }
}
