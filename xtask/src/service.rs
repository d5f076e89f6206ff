//! HTTP service of the demo. It replies with the name of the node on which it runs.
//!
//! The cluster file calls `start`, `stop` and `check`. `run` serves in the foreground.

use clap::{Args, ValueEnum};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::time::Duration;

#[derive(Args)]
pub struct ServiceOptions {
    action: ServiceAction,
    /// Address to listen on
    #[arg(long)]
    listen: SocketAddr,
    /// Name of this node, which is the reply to every request
    #[arg(long, env = "PACELINE_NODE")]
    node: String,
    /// Directory of the PID file
    #[arg(long)]
    run_directory: PathBuf,
}

#[derive(Clone, Copy, ValueEnum)]
enum ServiceAction {
    Run,
    Start,
    Stop,
    Check,
}

/// Returns the exit code of an OCF agent: 0 for success or running, 1 for failure, 7 for not running.
pub fn run(options: &ServiceOptions) -> ExitCode {
    let result = match options.action {
        ServiceAction::Run => serve(options),
        ServiceAction::Start => start(options),
        ServiceAction::Stop => stop(options),
        ServiceAction::Check => return if is_healthy(options) { ExitCode::SUCCESS } else { ExitCode::from(7) },
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("demo service on {} ({}): {error}", options.listen, options.node);
            ExitCode::FAILURE
        }
    }
}

fn pid_file(options: &ServiceOptions) -> PathBuf {
    options.run_directory.join(format!("web-{}.pid", options.node))
}

fn running_pid(path: &Path) -> Option<Pid> {
    let pid = Pid::from_raw(fs::read_to_string(path).ok()?.trim().parse().ok()?);
    // The PID may belong to another process by now.
    let line = fs::read_to_string(format!("/proc/{pid}/cmdline")).ok()?;
    line.contains("service\0run").then_some(pid)
}

fn serve(options: &ServiceOptions) -> std::io::Result<()> {
    let listener = TcpListener::bind(options.listen)?;
    fs::write(pid_file(options), format!("{}\n", std::process::id()))?;
    // The `start` command waits for this line: from now on, the service accepts requests.
    println!("ready");
    std::io::stdout().flush()?;
    let answer = format!(
        "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{}\n",
        options.node.len() + 1,
        options.node
    );
    for stream in listener.incoming() {
        let Ok(mut stream) = stream else { continue };
        // A client that sends no request must not block the next one.
        let _ = stream.set_read_timeout(Some(Duration::from_millis(200)));
        let mut request = [0_u8; 1024];
        if stream.read(&mut request).is_ok_and(|n| n > 0) {
            let _ = stream.write_all(answer.as_bytes());
        }
    }
    Ok(())
}

fn start(options: &ServiceOptions) -> std::io::Result<()> {
    if running_pid(&pid_file(options)).is_some() && is_healthy(options) {
        return Ok(());
    }
    let mut child = Command::new(std::env::current_exe()?)
        .args(["service", "run", "--listen", &options.listen.to_string(), "--node", &options.node, "--run-directory"])
        .arg(&options.run_directory)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::inherit())
        // The service outlives this command.
        .process_group(0)
        .spawn()?;
    let mut line = [0_u8; 6];
    child
        .stdout
        .take()
        .expect("stdout was piped above")
        .read_exact(&mut line)
        .map_err(|_| std::io::Error::other("the service ended before it was ready: check that its address is free"))
}

fn stop(options: &ServiceOptions) -> std::io::Result<()> {
    let path = pid_file(options);
    if let Some(pid) = running_pid(&path) {
        // SIGKILL ends the service immediately, and is safe because the service has no state.
        kill(pid, Signal::SIGKILL).map_err(std::io::Error::from)?;
        while running_pid(&path).is_some() {
            std::thread::sleep(Duration::from_millis(1));
        }
    }
    let _ = fs::remove_file(&path);
    Ok(())
}

/// Returns `true` if the service runs and replies with the name of this node.
fn is_healthy(options: &ServiceOptions) -> bool {
    running_pid(&pid_file(options)).is_some()
        && request_node(options.listen, Duration::from_secs(2)).is_some_and(|node| node == options.node)
}

/// Sends one request. Returns the name of the node that replied.
pub fn request_node(address: SocketAddr, time_limit: Duration) -> Option<String> {
    let mut stream = TcpStream::connect_timeout(&address, time_limit).ok()?;
    stream.set_read_timeout(Some(time_limit)).ok()?;
    stream.write_all(b"GET / HTTP/1.1\r\nHost: demo\r\nConnection: close\r\n\r\n").ok()?;
    let mut answer = String::new();
    stream.take(4096).read_to_string(&mut answer).ok()?;
    let (head, body) = answer.split_once("\r\n\r\n")?;
    head.starts_with("HTTP/1.1 200").then(|| body.trim().to_owned())
}
