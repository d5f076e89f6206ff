//! Observes a cluster from outside: its events, and the processes of its services in `/proc`.

use serde::Deserialize;
use serde_json::Value;
use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// One line of `paceline events --json`.
#[derive(Clone, Debug, Deserialize)]
pub struct Event {
    /// Wall-clock time in milliseconds since 1970.
    pub wall_ms: u64,
    /// Kind of event.
    pub kind: String,
    /// Text of the event.
    pub text: String,
}

/// Returns the current time as in [`Event::wall_ms`].
pub fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| u64::try_from(since.as_millis()).unwrap_or(0))
}

/// Error of [`wait_for_event`] when the program that prints the events has ended.
pub const ENDED: &str = "the events ended";

/// Reads the events that `command` prints until `wanted` accepts one since `mark`.
pub fn wait_for_event(
    mut command: Command,
    mark: u64,
    time_limit: Duration,
    wanted: impl Fn(&Event) -> bool,
) -> Result<Event, String> {
    let mut child = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .map_err(|error| format!("cannot follow the events: {error}"))?;
    let output = child.stdout.take().ok_or("stdout was piped above")?;
    let (sender, lines) = channel();
    let reader = std::thread::spawn(move || {
        // Ends when the receiver is dropped or the program exits.
        let _ = BufReader::new(output).lines().map_while(Result::ok).try_for_each(|line| sender.send(line));
    });
    let deadline = Instant::now() + time_limit;
    let mut last = Vec::new();
    let result = loop {
        match lines.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
            Ok(line) => match serde_json::from_str::<Event>(&line) {
                Ok(event) if event.wall_ms < mark => {}
                Ok(event) if wanted(&event) => break Ok(event),
                Ok(event) => last.push(format!("  {}: {}", event.kind, event.text)),
                Err(error) => break Err(format!("{line} is not an event: {error}")),
            },
            Err(RecvTimeoutError::Timeout) => {
                let tail = &last[last.len().saturating_sub(20)..];
                break Err(format!("none within {} s; last events:\n{}", time_limit.as_secs_f32(), tail.join("\n")));
            }
            Err(RecvTimeoutError::Disconnected) => break Err(ENDED.to_owned()),
        }
    };
    // The program may have exited already.
    let _ = child.kill();
    let _ = child.wait();
    drop(lines);
    let _ = reader.join();
    result
}

/// Returns the processes of a service of the sandbox in `dir`, each with its node.
pub fn service_processes(dir: &Path, name: &str) -> Vec<(String, i32)> {
    let mut run = b"RUN=".to_vec();
    run.extend_from_slice(dir.as_os_str().as_bytes());
    let resource = format!("PACELINE_RESOURCE={name}");
    let mut found = Vec::new();
    for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
        let Some(pid) = entry.file_name().to_str().and_then(|name| name.parse().ok()) else { continue };
        // Both files are missing if the process has ended.
        let program = fs::read_to_string(entry.path().join("comm")).unwrap_or_default();
        if program.trim() != "sleep" {
            continue;
        }
        let environment = fs::read(entry.path().join("environ")).unwrap_or_default();
        let variables: Vec<&[u8]> = environment.split(|byte| *byte == 0).collect();
        if variables.contains(&run.as_slice()) && variables.contains(&resource.as_bytes()) {
            let node = variables.iter().find_map(|variable| variable.strip_prefix(b"PACELINE_NODE="));
            found.push((String::from_utf8_lossy(node.unwrap_or_default()).into_owned(), pid));
        }
    }
    found.sort();
    found
}

/// Returns the state of a node from a status.
pub fn node_state<'a>(status: &'a Value, node: &str) -> &'a str {
    let nodes = status["nodes"].as_array().map(Vec::as_slice).unwrap_or_default();
    nodes.iter().find(|one| one["name"] == node).and_then(|one| one["state"].as_str()).unwrap_or("absent")
}

/// Returns `true` if a node is online, and not in standby or maintenance mode.
pub fn is_online(status: &Value, node: &str) -> bool {
    node_state(status, node) == "online"
}

/// Returns `true` if a node is a member, even in standby or maintenance mode.
pub fn is_member(status: &Value, node: &str) -> bool {
    matches!(node_state(status, node), "online" | "standby" | "maintenance")
}

/// Returns a resource from a status.
pub fn resource<'a>(status: &'a Value, name: &str) -> &'a Value {
    let resources = status["resources"].as_array().map(Vec::as_slice).unwrap_or_default();
    resources.iter().find(|one| one["name"] == name).unwrap_or(&Value::Null)
}
