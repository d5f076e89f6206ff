//! Alert programs and webhooks receive events. Programs get the variables of Pacemaker's alert agents.

use crate::harness::sandbox::{self, POLL_INTERVAL, WAIT_TIMEOUT, service};
use std::fs;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::sync::mpsc::{Receiver, channel};
use std::time::Instant;

/// Alert program that writes a line to a log for each call.
const PROGRAM: &str =
    "#!/bin/sh\necho \"$CRM_alert_kind $CRM_alert_node $CRM_alert_desc to $CRM_alert_recipient\" >> \"$log\"\n";

/// Starts an HTTP server that acts as a chat service. It refuses each request once. Returns its URL and the
/// accepted requests.
fn chat() -> Result<(String, Receiver<String>), String> {
    let listener = TcpListener::bind("127.0.0.1:0").map_err(|error| error.to_string())?;
    let url = format!("http://{}/hook", listener.local_addr().map_err(|error| error.to_string())?);
    let (tell, heard) = channel();
    std::thread::spawn(move || {
        let mut seen = std::collections::BTreeSet::new();
        for mut stream in listener.incoming().map_while(Result::ok) {
            let (mut request, mut chunk) = (Vec::new(), [0; 4096]);
            while !request.ends_with(b"\"}") {
                match stream.read(&mut chunk) {
                    Ok(length @ 1..) => request.extend(&chunk[..length]),
                    _ => break,
                }
            }
            if seen.insert(request.clone()) {
                let _ = stream.write_all(b"HTTP/1.1 503 Unavailable\r\nConnection: close\r\n\r\n");
                continue;
            }
            let _ = stream.write_all(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");
            if tell.send(String::from_utf8_lossy(&request).into_owned()).is_err() {
                return;
            }
        }
    });
    Ok((url, heard))
}

/// A node loses power: the alert program is called for the loss and the fencing, and the webhook for the problem.
pub fn a_program_is_notified() -> Result<(), String> {
    let directory = std::env::temp_dir().join(format!("paceline-alerts-{}", std::process::id()));
    let (program, log) = (directory.join("page"), directory.join("log"));
    fs::create_dir_all(&directory).map_err(|error| error.to_string())?;
    fs::write(&program, PROGRAM).map_err(|error| error.to_string())?;
    fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
    let (url, chat) = chat()?;
    let rest = format!(
        "{}[alerts.page]\nrun = {program:?}\nrecipients = [\"ops\"]\nenv = {{ log = {log:?} }}\non = [\"node\", \"fencing\", \"resource\"]\n[alerts.chat]\nrun = \
         \"webhook\"\nrecipients = [{url:?}]\n",
        service("web", "")
    );
    let reported = sandbox::with(&rest, |sandbox| {
        sandbox.sandbox("kill", "beta")?;
        let began = Instant::now();
        loop {
            let reported = fs::read_to_string(&log).unwrap_or_default();
            let is_reported =
                |begin: &str| reported.lines().any(|line| line.starts_with(begin) && line.ends_with("to ops"));
            if is_reported("resource ") && is_reported("node beta lost") && is_reported("fencing beta Operation") {
                let mut reported = Vec::new();
                while let Ok(request) = chat.recv_timeout(WAIT_TIMEOUT) {
                    if request.starts_with("POST /hook") && request.contains(r#""key":"e2e/node/beta""#) {
                        return Ok(());
                    }
                    reported.push(request);
                }
                return Err(format!("the webhook received only these requests:\n{}", reported.join("\n")));
            }
            if began.elapsed() > WAIT_TIMEOUT {
                return Err(format!("the alert program received only these events:\n{reported}"));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    });
    let _ = fs::remove_dir_all(&directory);
    reported
}
