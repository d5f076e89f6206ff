//! Attacks by a damaged file, by local users and by other hosts.

use crate::harness::programs::KilledOnDrop;
use crate::harness::sandbox::{NODES, Sandbox, service, with};
use crate::harness::{programs, watch};
use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::{PermissionsExt, chown};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

const PYTHON: &str = "/usr/bin/python3";

pub const FILES: &[&str] = &[PYTHON, "/usr/bin/curl"];

/// User and group `nobody`.
const NOBODY: u32 = 65534;

/// One node has an absurd ring number on its disk. After a power failure of all nodes, the cluster forms again.
pub fn absurd_ring_number() -> Result<(), String> {
    with(&service("web", ""), |sandbox| {
        let file = sandbox.node_file("gamma", "state/ring-number");
        for text in ["ring-number 18446744073709549000\n", "ring-number 1152921504606846000\n", ""] {
            sandbox.sandbox("kill", "gamma")?;
            fs::write(&file, text).map_err(|error| error.to_string())?;
            sandbox.sandbox("start", "gamma")?;
            let all = |status: &serde_json::Value| NODES.iter().all(|node| watch::is_online(status, node));
            sandbox.wait_for_status("alpha", "all nodes online", all)?;
            NODES.iter().try_for_each(|node| sandbox.sandbox("kill", node))?;
            NODES.iter().try_for_each(|node| sandbox.sandbox("start", node))?;
            sandbox.wait_for_status("alpha", "all nodes online after a power failure", all)?;
        }
        let log = sandbox.log("gamma");
        if log.contains("ring-number is missing, damaged or out of date") {
            Ok(())
        } else {
            Err(format!("the log of gamma does not name the damaged file:\n{log}"))
        }
    })
}

/// Root does not wait in the queue of the control socket, which every user can fill. A socket that accepts no
/// connection stands for that queue.
pub fn full_queue() -> Result<(), String> {
    with(&(service("web", "") + "[access]\nviewers = [\"nobody\"]\n"), |sandbox| {
        let socket = sandbox.node_file("alpha", "control.sock");
        let replaced = fs::remove_file(&socket).and_then(|()| std::os::unix::net::UnixListener::bind(&socket));
        let _queue = replaced.map_err(|error| error.to_string())?;
        let command = "stat -c %A ${PACELINE_SOCKET%/*}/root.control && paceline status";
        sandbox.shell("alpha", command)?.expect_output(0, &["srw-------", "web"])
    })
}

/// Starts a Python script as `nobody`, and waits for its first line of output.
fn start_script(script: &str, arguments: &[&Path]) -> Result<KilledOnDrop, String> {
    let mut command = Command::new(PYTHON);
    command.args(["-c", script]).args(arguments).uid(NOBODY).gid(NOBODY).current_dir("/").stdout(Stdio::piped());
    let mut script = KilledOnDrop(command.spawn().map_err(|error| error.to_string())?);
    let mut line = String::new();
    let output = script.0.stdout.take().ok_or("no output")?;
    BufReader::new(output).read_line(&mut line).map_err(|error| error.to_string())?;
    if line.trim() == "ready" { Ok(script) } else { Err(format!("the script failed: {line}")) }
}

/// Opens 300 connections, sends the content of a file on each, and reads nothing.
const CLIENTS: &str = "
import socket, sys, time
clients = []
request = open(sys.argv[2], 'rb').read()
for _ in range(300):
    client = socket.socket(socket.AF_UNIX)
    client.settimeout(0.2)
    clients.append(client)
    try:
        client.connect(sys.argv[1])
        client.sendall(request)
    except OSError:
        pass
print('ready', flush=True)
time.sleep(600)
";

/// Sends a request, and expects that its process exceeds its limits.
const REFUSED_PLAN: &str = "
import socket, sys
client = socket.socket(socket.AF_UNIX)
client.connect(sys.argv[1])
client.sendall(open(sys.argv[2], 'rb').read())
reply = client.recv(4096).decode()
print('ready' if 'the limits for users' in reply else reply[-500:].replace('\\n', ' '), flush=True)
";

/// A viewer with 300 idle clients, 300 clients that read nothing, and 300 clients with expensive requests does not
/// delay root. A preview that needs gigabytes fails without an effect on the daemon.
pub fn many_clients() -> Result<(), String> {
    let access = "[access]\nviewers = [\"nobody\"]\n";
    with(&(service("web", "") + access), |sandbox| {
        for place in [sandbox.node_file("alpha", ".."), sandbox.node_file("alpha", "")] {
            fs::set_permissions(&place, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
        }
        let large = (0..1000).map(|at| format!("[resources.r{at}]\nagent = \"ocf:heartbeat:Dummy\"\n"));
        let plan = serde_json::json!({ "text": sandbox.cluster_file() + &large.collect::<String>() }).to_string();
        let request = |path: &str, body: &str| {
            format!("POST {path} HTTP/1.1\r\nHost: a\r\nContent-Length: {}\r\n\r\n{body}", body.len())
        };
        let usual = time_status(sandbox)?;
        let nested = format!("{{\"text\":[{}0]}}", "{\"a\":[0]},".repeat(400_000));
        for (what, request) in [
            ("idle", String::new()),
            ("unread", request("/config", "").repeat(200)),
            ("expensive", request("/plan", &plan).repeat(200)),
            ("large", request("/plan", &nested).repeat(3)),
        ] {
            let file = sandbox.write(what, &request)?;
            fs::set_permissions(&file, fs::Permissions::from_mode(0o644)).map_err(|error| error.to_string())?;
            let attack = start_script(CLIENTS, &[&sandbox.node_file("alpha", "control.sock"), &file])?;
            let (time, memory) = (time_status(sandbox)?, sandbox.daemon_memory("alpha")? / 1024);
            println!("{what} clients: status takes {time:?} instead of {usual:?}, the daemon uses {memory} MiB");
            if time > 2 * usual + Duration::from_millis(500) || memory > 100 {
                return Err(format!("{what} clients: status takes {time:?}, the daemon uses {memory} MiB"));
            }
            sandbox.paceline("alpha", &["property", "set", "batch-limit=7", "--dry-run"])?;
            drop(attack);
        }
        let members: Vec<String> = (0..1000).map(|at| format!("r{at}")).collect();
        let clone = format!("[groups.g]\nmembers = {members:?}\n[clones.c]\nresource = \"g\"\n");
        let many = "replicas = 1000\nreplicas-per-node = 1000\n";
        let large = members.iter().map(|name| format!("[resources.{name}]\nagent = \"ocf:heartbeat:Dummy\"\n"));
        let text = sandbox.cluster_file() + &large.collect::<String>() + &clone + many;
        let plan = serde_json::json!({ "text": text }).to_string();
        let file = sandbox.write("large", &request("/plan", &plan))?;
        fs::set_permissions(&file, fs::Permissions::from_mode(0o644)).map_err(|error| error.to_string())?;
        start_script(REFUSED_PLAN, &[&sandbox.node_file("alpha", "control.sock"), &file])?;
        let memory = sandbox.daemon_memory("alpha")? / 1024;
        if memory > 100 {
            return Err(format!("after a preview of a million instances, the daemon uses {memory} MiB"));
        }
        guess_secret_attribute(sandbox)?;
        match sandbox.log("alpha").matches("refused a connection of the user").count() {
            0 => Err("the refused connections are not in the log".to_owned()),
            1..10 => Ok(()),
            lines => Err(format!("{lines} lines in the log about refused connections")),
        }
    })
}

/// Fails if a rule in a viewer's preview can read a secret attribute, as it can for root.
fn guess_secret_attribute(sandbox: &Sandbox) -> Result<(), String> {
    // Not NAME=VALUE, which writes the value into the file that the viewer sends.
    sandbox.paceline("alpha", &["node", "attribute", "beta", "db-password", "right"])?;
    let rule = "[resources.guess]\nrun = \"true\"\nprefer = { gamma = 1 }\n[[location]]\nresource = \"guess\"\n\
                rule = \"db-password eq right\"\nscore = 100\n";
    let active = sandbox.paceline("alpha", &["config", "show"])?;
    let plan = sandbox.write("guess.json", &serde_json::json!({ "text": active + rule }).to_string())?;
    fs::set_permissions(&plan, fs::Permissions::from_mode(0o644)).map_err(|error| error.to_string())?;
    let is_revealed = |user: u32| {
        let mut curl = Command::new("curl");
        curl.args(["-s", "http://localhost/plan", "--unix-socket"]).arg(sandbox.node_file("alpha", "control.sock"));
        let plan = programs::output(curl.arg("--data-binary").arg(format!("@{}", plan.display())).uid(user).gid(user))?;
        plan.contains("start guess on").then(|| plan.contains("start guess on beta")).ok_or(plan)
    };
    match (is_revealed(0)?, is_revealed(NOBODY)?) {
        (true, false) => Ok(()),
        found => Err(format!("the rule matches for root and for the viewer: {found:?}")),
    }
}

/// Returns the longest of five durations of `paceline status`.
fn time_status(sandbox: &Sandbox) -> Result<Duration, String> {
    let times = (0..5).map(|_| {
        let begun = Instant::now();
        sandbox.paceline("alpha", &["status"]).map(|_| begun.elapsed())
    });
    Ok(times.collect::<Result<Vec<_>, _>>()?.into_iter().max().unwrap_or_default())
}

/// Listens at a socket like a daemon.
const FALSE_DAEMON: &str = "
import os, socket, sys, time
server = socket.socket(socket.AF_UNIX)
server.bind(sys.argv[1])
os.chmod(sys.argv[1], 0o777)
server.listen()
print('ready', flush=True)
time.sleep(600)
";

/// Root uses neither a socket nor a sandbox of another user.
pub fn false_daemon() -> Result<(), String> {
    let directory = std::env::temp_dir().join(format!("paceline-false-daemon-{}", std::process::id()));
    let node = directory.join("alpha");
    let prepare = || {
        fs::create_dir_all(&node)?;
        let description = r#"{"cluster":"c","pacelined":"/bin/false","seats":[{"name":"alpha","public":"127.0.0.1:1","real":"127.0.0.1:2"}]}"#;
        fs::write(directory.join("sandbox.json"), description)?;
        [&node, &directory].into_iter().try_for_each(|place| chown(place, Some(NOBODY), Some(NOBODY)))
    };
    prepare().map_err(|error| error.to_string())?;
    let socket = node.join("control.sock");
    let daemon = start_script(FALSE_DAEMON, &[&socket])?;
    let run = |arguments: &[&str]| {
        let mut command = Command::new(programs::directory().join("paceline"));
        command.args(arguments).env_remove("PACELINE_SOCKET").env("PACELINE_SANDBOX", &directory);
        let output = command.stdin(Stdio::null()).output().map_err(|error| error.to_string())?;
        Ok::<_, String>(String::from_utf8_lossy(&output.stderr).split_whitespace().collect::<Vec<_>>().join(" "))
    };
    let shown = [run(&["--socket", &socket.display().to_string(), "status"])?, run(&["--node", "alpha", "status"])?];
    drop(daemon);
    fs::remove_dir_all(&directory).map_err(|error| error.to_string())?;
    match shown.iter().find(|text| !text.contains("another user") && !text.contains("not to root or this user")) {
        Some(text) => Err(format!("paceline used the false daemon: {text}")),
        None => Ok(()),
    }
}
