//! A sandbox with real daemons for one test. Dropping the value stops it. It also stops when the test program is
//! killed, because it watches a pipe that closes then.

use super::programs;
use super::watch::{self, Event};
use serde_json::Value;
use std::cell::{Cell, RefCell};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

/// Default nodes of a sandbox.
pub const NODES: [&str; 3] = ["alpha", "beta", "gamma"];

/// Default name of the cluster.
pub const CLUSTER: &str = "e2e";

/// Nodes of a sandbox with two nodes.
pub const PAIR: [&str; 2] = ["alpha", "beta"];

/// First line of the cluster files of tests, so that roll-outs and `--wait` do not observe each start.
pub const NO_OBSERVATION: &str = "defaults.resource.min-healthy-time = \"0s\"\n";

/// Timeout for each wait.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(20);

/// Socket of a node's power supply, and its name while the fence device is broken.
const SOCKET: &str = "machine.sock";
const HIDDEN: &str = "hidden.sock";

/// Polling interval for conditions without an event.
pub const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Number of lines from each log in an error.
const LOG_TAIL: usize = 25;

/// A cluster on loopback addresses.
pub struct Sandbox {
    /// Directory of this test.
    pub base: PathBuf,
    /// Directory of the sandbox, below `base`.
    pub dir: PathBuf,
    nodes: &'static [&'static str],
    /// Active cluster file. `@MARK@` stands for a number that has no effect.
    text: RefCell<String>,
    marks: Cell<u32>,
    // The sandbox runs as long as this pipe is open.
    _guard: Option<ChildStdin>,
}

/// Result of a command.
pub struct CommandResult {
    /// Exit status.
    pub code: i32,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
    /// Command line, for errors.
    shown: String,
}

impl CommandResult {
    /// Fails unless the command exited with `code` and its output contains all of `words`.
    pub fn expect_output(&self, code: i32, words: &[&str]) -> Result<(), String> {
        let all = format!("{}{}", self.out, self.err);
        let missing: Vec<&str> = words.iter().copied().filter(|word| !all.contains(word)).collect();
        if self.code == code && missing.is_empty() {
            return Ok(());
        }
        Err(format!(
            "`{}` exited with {} (expected {code}); missing in its output: {missing:?}\n{all}",
            self.shown, self.code
        ))
    }
}

/// Exit status of a command that gets no reply from a daemon.
const NO_DAEMON: i32 = 3;

/// Runs a command and returns its result.
fn run_command(command: &mut Command, shown: String) -> Result<CommandResult, String> {
    let output = command.output().map_err(|error| format!("cannot run {shown}: {error}"))?;
    Ok(CommandResult {
        code: output.status.code().unwrap_or(-1),
        out: String::from_utf8_lossy(&output.stdout).into_owned(),
        err: String::from_utf8_lossy(&output.stderr).into_owned(),
        shown,
    })
}

/// Returns a service that is a process and detects when it is started while it still runs on another node. `options`
/// are additional lines of its table.
pub fn service(name: &str, options: &str) -> String {
    format!(
        r#"
[resources.{name}]
params = {{ RUN = "@DIRECTORY@" }}
start = '''
{START}'''
stop = '''
{STOP}'''
check = '{CHECK}'
{options}
"#
    )
}

/// Start command of a [`service`]. Its process holds a lock on the disk that all nodes of a sandbox share. The command
/// returns when the process can be recognized in `/proc`.
pub const START: &str = r#"set -e
cd "$RUN/$PACELINE_NODE/run"
exec 9>>"$RUN/$PACELINE_RESOURCE.lock"
flock -n 9 || { echo "$PACELINE_NODE" >>"$RUN/$PACELINE_RESOURCE.twice"; echo "it runs already" >&2; exit 1; }
setsid sleep infinity </dev/null >/dev/null 2>&1 &
echo $! >"$PACELINE_RESOURCE.pid"
until read -r name </proc/$!/comm && [ "$name" = sleep ]; do :; done
"#;
/// Stop command of a [`service`]. It returns when the process has ended.
pub const STOP: &str = r#"cd "$RUN/$PACELINE_NODE/run" || exit 1
[ -e "$PACELINE_RESOURCE.pid" ] || exit 0
kill "$(cat "$PACELINE_RESOURCE.pid")" 2>/dev/null
rm "$PACELINE_RESOURCE.pid"
flock -w 5 "$RUN/$PACELINE_RESOURCE.lock" true
"#;
/// Check command of a [`service`]. It succeeds if the process exists.
pub const CHECK: &str = r#"kill -0 "$(cat "$RUN/$PACELINE_NODE/run/$PACELINE_RESOURCE.pid")" 2>/dev/null"#;

/// Returns the tables of the cluster and its nodes. The sandbox replaces the addresses.
fn cluster_tables(cluster: &str, nodes: &[&str]) -> String {
    let node = |(number, node): (usize, &&str)| {
        format!("[nodes.{node}]\naddresses = [\"127.0.0.{}\"]\nattributes = {{ mark = @MARK@ }}\n\n", number + 1)
    };
    let nodes: String = nodes.iter().enumerate().map(node).collect();
    format!("{NO_OBSERVATION}[cluster]\nname = \"{cluster}\"\n{nodes}")
}

/// Runs `test` on a sandbox with these services (and other tables). Errors include the last lines of all logs.
pub fn with(services: &str, test: impl FnOnce(&Sandbox) -> Result<(), String>) -> Result<(), String> {
    run(None, false, CLUSTER, &NODES, services, test)
}

/// Like [`with`], in a separate mount namespace, so that disks can be mounted over directories. Requires root.
pub fn with_disks(services: &str, test: impl FnOnce(&Sandbox) -> Result<(), String>) -> Result<(), String> {
    run(None, true, CLUSTER, &NODES, services, test)
}

/// Like [`with`], with other nodes.
pub fn with_nodes(
    nodes: &'static [&'static str],
    services: &str,
    test: impl FnOnce(&Sandbox) -> Result<(), String>,
) -> Result<(), String> {
    run(None, false, CLUSTER, nodes, services, test)
}

/// Like [`with`], with two nodes and another cluster name.
pub fn with_pair(
    cluster: &str,
    services: &str,
    test: impl FnOnce(&Sandbox) -> Result<(), String>,
) -> Result<(), String> {
    run(None, false, cluster, &PAIR, services, test)
}

/// Like [`with`], with another program as `pacelined`.
pub fn with_daemon(
    pacelined: &Path,
    services: &str,
    test: impl FnOnce(&Sandbox) -> Result<(), String>,
) -> Result<(), String> {
    run(Some(pacelined), false, CLUSTER, &NODES, services, test)
}

fn run(
    pacelined: Option<&Path>,
    private: bool,
    cluster: &str,
    nodes: &'static [&'static str],
    services: &str,
    test: impl FnOnce(&Sandbox) -> Result<(), String>,
) -> Result<(), String> {
    let sandbox = Sandbox::up(pacelined, private, cluster, nodes, services)?;
    sandbox.check_cluster(nodes).and_then(|()| test(&sandbox)).map_err(|error| format!("{error}\n{}", sandbox.logs()))
}

impl Sandbox {
    fn up(
        pacelined: Option<&Path>,
        private: bool,
        cluster: &str,
        nodes: &'static [&'static str],
        services: &str,
    ) -> Result<Sandbox, String> {
        static NUMBER: AtomicU32 = AtomicU32::new(0);
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let base = std::env::temp_dir().join(format!("paceline-e2e-{}-{number}", std::process::id()));
        // An earlier run with the same process ID may have left files.
        let _ = fs::remove_dir_all(&base);
        fs::create_dir_all(&base).map_err(|error| format!("{}: {error}", base.display()))?;
        let dir = base.join("box");
        let text =
            format!("{}{services}", cluster_tables(cluster, nodes)).replace("@DIRECTORY@", &dir.to_string_lossy());
        let mut sandbox = Sandbox { base, dir, nodes, text: RefCell::new(text), marks: Cell::new(0), _guard: None };
        let file = sandbox.write("first.toml", &sandbox.cluster_file())?;
        let program = programs::directory().join("paceline");
        let mut command = Command::new(if private { Path::new("unshare") } else { &program });
        if private {
            command.arg("--mount").arg(&program);
        }
        command.args(["sandbox", "up", "--guard", "--dir"]).arg(&sandbox.dir).arg(file).env("NO_COLOR", "1");
        command.args(pacelined.map(|path| ["--pacelined".as_ref(), path.as_os_str()]).into_iter().flatten());
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
        let mut child = command.spawn().map_err(|error| format!("cannot start a sandbox: {error}"))?;
        sandbox._guard = child.stdin.take();
        // The daemons write their errors to logs, so this ends with the command.
        let mut errors = String::new();
        let _ = child.stderr.take().map(|mut pipe| pipe.read_to_string(&mut errors));
        match child.wait() {
            Ok(status) if status.success() => Ok(sandbox),
            _ => Err(format!("the sandbox does not start: {errors}\n{}", sandbox.logs())),
        }
    }

    /// Returns the cluster file as it was last applied.
    pub fn cluster_file(&self) -> String {
        self.text.borrow().replace("@MARK@", &self.marks.get().to_string())
    }

    /// Writes a file to the directory of this test.
    pub fn write(&self, name: &str, text: &str) -> Result<PathBuf, String> {
        let path = self.base.join(name);
        fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
        Ok(path)
    }

    /// Returns the path of a node's file.
    pub fn node_file(&self, node: &str, name: &str) -> PathBuf {
        self.dir.join(node).join(name)
    }

    /// Returns a `paceline` command for this sandbox, still without arguments.
    pub fn command(&self) -> Command {
        let mut command = Command::new(programs::directory().join("paceline"));
        command.env_remove("PACELINE_SOCKET").env("PACELINE_SANDBOX", &self.dir).env("NO_COLOR", "1");
        command.stdin(Stdio::null());
        command
    }

    /// Runs a `paceline` command against a node.
    pub fn run_on(&self, node: &str, arguments: &[&str]) -> Result<CommandResult, String> {
        let mut command = self.command();
        command.arg("--socket").arg(self.node_file(node, "control.sock")).args(arguments);
        let shown = format!("paceline --node {node} {}", arguments.join(" "));
        run_command(&mut command, shown)
    }

    /// Runs a shell command in the directory of this test. `paceline` then uses this node.
    pub fn shell(&self, node: &str, line: &str) -> Result<CommandResult, String> {
        let mut command = Command::new("/bin/sh");
        let path = format!("{}:/usr/sbin:/usr/bin:/sbin:/bin", programs::directory().display());
        command.args(["-c", line]).current_dir(&self.base).env("PATH", path).env("NO_COLOR", "1");
        command.env("PACELINE_SOCKET", self.node_file(node, "control.sock")).env("PACELINE_SANDBOX", &self.dir);
        run_command(command.stdin(Stdio::null()), line.to_owned())
    }

    /// Runs shell commands in turn, and checks the exit status and the output of each.
    pub fn expect_steps(&self, node: &str, steps: &[(&str, i32, &[&str])]) -> Result<(), String> {
        steps.iter().try_for_each(|(line, code, words)| self.shell(node, line)?.expect_output(*code, words))
    }

    /// Runs a `paceline` command against a node and returns its output. Fails unless the command succeeds.
    pub fn paceline(&self, node: &str, arguments: &[&str]) -> Result<String, String> {
        let ended = self.run_on(node, arguments)?;
        ended.expect_output(0, &[])?;
        Ok(ended.out)
    }

    /// Runs `paceline sandbox WHAT NODE`.
    pub fn sandbox(&self, what: &str, node: &str) -> Result<(), String> {
        // Tests wait for their own conditions, and some nodes are started that cannot join.
        let no_wait = (what == "start").then_some("--no-wait");
        programs::output(self.command().args(["sandbox", what, node]).args(no_wait)).map(drop)
    }

    /// Sets the directory with the OCF agents of these nodes, and restarts them: a daemon reads its `local.toml` only
    /// when it starts.
    pub fn set_agents(&self, nodes: &[&str], directory: &Path) -> Result<(), String> {
        let failed = |error: std::io::Error| error.to_string();
        for node in nodes {
            let local = self.node_file(node, "local.toml");
            let text = fs::read_to_string(&local).map_err(failed)?;
            fs::write(&local, format!("{text}ocf-root = \"{}\"\n", directory.display())).map_err(failed)?;
        }
        nodes.iter().try_for_each(|node| self.sandbox("kill", node))?;
        nodes.iter().try_for_each(|node| self.sandbox("start", node))?;
        let all = |status: &Value| nodes.iter().all(|node| watch::is_online(status, node));
        self.wait_for_status(nodes[0], "all nodes online", all).map(drop)
    }

    /// Returns the cluster status that a node reports.
    pub fn status(&self, node: &str) -> Result<Value, String> {
        serde_json::from_str(&self.paceline(node, &["status", "--json"])?).map_err(|error| error.to_string())
    }

    /// Returns the status as text. Fails if it is wider than a terminal.
    pub fn status_text(&self, node: &str) -> Result<String, String> {
        let page = self.paceline(node, &["status", "--full"])?;
        match page.lines().find(|line| line.chars().count() > 80) {
            Some(line) => Err(format!("the status is wider than 80 columns at\n{line}\nin\n{page}")),
            None => Ok(page),
        }
    }

    /// Fails unless the status as text contains all of `words`.
    pub fn expect_status_text(&self, node: &str, words: &[&str]) -> Result<(), String> {
        // Long sentences are wrapped.
        let flat = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let page = self.status_text(node)?;
        match words.iter().find(|word| !flat(&page).contains(&flat(word))) {
            Some(word) => Err(format!("the status of {node} does not contain {word:?}:\n{page}")),
            None => Ok(()),
        }
    }

    /// Sends a request to the power supply of a node, also after [`Sandbox::break_fencing`].
    pub fn request_power(&self, node: &str, request: &str) -> Result<Value, String> {
        let failed = |error: std::io::Error| format!("the power supply of {node}: {error}");
        let hidden = self.node_file(node, HIDDEN);
        let socket = if hidden.exists() { hidden } else { self.node_file(node, SOCKET) };
        let mut stream = UnixStream::connect(socket).map_err(failed)?;
        writeln!(stream, "{{\"request\":\"{request}\"}}").map_err(failed)?;
        let mut line = String::new();
        BufReader::new(stream).read_line(&mut line).map_err(failed)?;
        serde_json::from_str(&line).map_err(|error| error.to_string())
    }

    /// Disconnects the power supply of a node from the fence device.
    pub fn break_fencing(&self, node: &str) -> Result<(), String> {
        fs::rename(self.node_file(node, SOCKET), self.node_file(node, HIDDEN)).map_err(|error| error.to_string())
    }

    /// Reconnects the power supply of a node with the fence device.
    pub fn repair_fencing(&self, node: &str) -> Result<(), String> {
        fs::rename(self.node_file(node, HIDDEN), self.node_file(node, SOCKET)).map_err(|error| error.to_string())
    }

    /// Returns the PID of a node's daemon.
    pub fn daemon_pid(&self, node: &str) -> Result<i32, String> {
        let answer = self.request_power(node, "status")?;
        let pid = answer["daemon"].as_i64().and_then(|pid| i32::try_from(pid).ok());
        pid.ok_or_else(|| format!("{node} has no daemon: {answer}"))
    }

    /// Fails if a daemon of this node has ever aborted.
    pub fn check_daemon(&self, node: &str) -> Result<(), String> {
        let log = fs::read_to_string(self.node_file(node, "machine.log")).unwrap_or_default();
        let aborted = log.contains("killed by SIGABRT");
        if aborted { Err(format!("the daemon of {node} aborted (SIGABRT)")) } else { Ok(()) }
    }

    /// Returns the resident memory of a node's daemon, in KiB.
    pub fn daemon_memory(&self, node: &str) -> Result<u64, String> {
        let path = format!("/proc/{}/status", self.daemon_pid(node)?);
        let text = fs::read_to_string(&path).map_err(|error| format!("{path}: {error}"))?;
        let line = text.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap_or_default();
        line.split_whitespace().next().and_then(|word| word.parse().ok()).ok_or_else(|| format!("{path}: no VmRSS"))
    }

    /// Returns the nodes on which the process of a [`service`] runs.
    pub fn running_nodes(&self, name: &str) -> Vec<String> {
        watch::service_processes(&self.dir, name).into_iter().map(|(node, _)| node).collect()
    }

    /// Returns the node on which a service runs. Fails unless there is exactly one.
    pub fn running_node(&self, name: &str) -> Result<String, String> {
        match self.running_nodes(name).as_slice() {
            [one] => Ok(one.clone()),
            other => Err(format!("{name} should run once, but runs on {other:?}")),
        }
    }

    /// Waits for an event of `node` since `mark` (see [`watch::now_ms`]) that contains all of `words`.
    pub fn wait_for_event(&self, node: &str, mark: u64, words: &[&str]) -> Result<Event, String> {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        loop {
            let left = deadline.saturating_duration_since(Instant::now());
            let output = |event: &Event| words.iter().all(|word| event.text.contains(word));
            match watch::wait_for_event(self.events(node), mark, left, output) {
                // The daemon has not started yet, or has ended.
                Err(error) if error == watch::ENDED && !left.is_zero() => std::thread::sleep(POLL_INTERVAL),
                other => return other.map_err(|error| format!("{node} reports no event with {words:?}: {error}")),
            }
        }
    }

    fn events(&self, node: &str) -> Command {
        let mut command = self.command();
        command.arg("--socket").arg(self.node_file(node, "control.sock")).args(["events", "--follow", "--json"]);
        command
    }

    /// Waits until `right` accepts the status of `node`. Checks again after each event.
    pub fn wait_for_status(&self, node: &str, what: &str, right: impl Fn(&Value) -> bool) -> Result<Value, String> {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        loop {
            let mark = watch::now_ms();
            let status = self.status(node);
            if let Ok(status) = &status
                && right(status)
            {
                return Ok(status.clone());
            }
            let left = deadline.saturating_duration_since(Instant::now());
            match status {
                Ok(status) if left.is_zero() => return Err(format!("timeout for {what} on {node}: {status:#}")),
                Err(error) if left.is_zero() => return Err(format!("timeout for {what} on {node}: {error}")),
                // A missing event is not an error: the deadline above decides.
                Ok(_) => {
                    drop(watch::wait_for_event(self.events(node), mark, left.min(Duration::from_secs(1)), |_| true))
                }
                Err(_) => std::thread::sleep(POLL_INTERVAL),
            }
        }
    }

    /// Changes a number in the cluster file that has no effect, and applies the file. Returns the result and the
    /// number.
    pub fn apply_mark(&self, node: &str) -> Result<(CommandResult, u32), String> {
        let mark = self.marks.get() + 1;
        self.marks.set(mark);
        let file = self.write("marked.toml", &self.cluster_file())?;
        Ok((self.run_on(node, &["apply", "--yes", &file.to_string_lossy()])?, mark))
    }

    /// Replaces the services and applies the cluster file.
    pub fn apply_services(&self, node: &str, services: &str) -> Result<(), String> {
        *self.text.borrow_mut() = format!("{}{services}", cluster_tables(CLUSTER, self.nodes))
            .replace("@DIRECTORY@", &self.dir.to_string_lossy());
        self.apply_mark(node)?.0.expect_output(0, &["stored on a quorum of nodes"])
    }

    /// Returns `true` if the active cluster file at `node` has this mark.
    pub fn has_mark(&self, node: &str, mark: u32) -> Result<bool, String> {
        Ok(self.paceline(node, &["config", "show"])?.contains(&format!("mark = {mark} ")))
    }

    /// Fails unless these nodes form one healthy cluster: idle, quorate, with the same status on all nodes, without
    /// services that ran twice, and with a change that is acknowledged and known to all of them.
    pub fn check_cluster(&self, nodes: &[&str]) -> Result<(), String> {
        self.wait_for_agreement(nodes)?;
        let (ended, mark) = self.apply_mark(nodes[0])?;
        ended.expect_output(0, &["stored on a quorum of nodes"])?;
        self.wait_for_agreement(nodes)?;
        for node in nodes {
            if !self.has_mark(node, mark)? {
                return Err(format!("{node} does not have the last change"));
            }
        }
        Ok(())
    }

    /// Waits until these nodes are idle, quorate and report the same status. Also fails if a service ran twice.
    pub fn wait_for_agreement(&self, nodes: &[&str]) -> Result<(), String> {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        let mut minds = Vec::new();
        while Instant::now() < deadline {
            minds.clear();
            for node in nodes {
                // A node that was fenced may still boot.
                let replies = || Ok(self.run_on(node, &["quorum", "status"])?.code != NO_DAEMON);
                poll_until(replies, || format!("the daemon of {node} does not reply"))?;
                self.paceline(node, &["wait", "--timeout", "20s"])?;
            }
            for node in nodes {
                let mut status = self.status(node)?;
                status["node"].take();
                // Each node measures outages by itself.
                status["resources"].as_array_mut().into_iter().flatten().for_each(|it| _ = it["outage"].take());
                let keys = status["problems"].as_array().into_iter().flatten().map(|it| it["key"].clone());
                status["problems"] = keys.collect();
                minds.push(status);
            }
            let online = minds[0]["nodes"].as_array().map_or(0, |all| {
                all.iter()
                    .filter(|node| !matches!(node["state"].as_str(), Some("offline" | "not seen" | "unclean")))
                    .filter(|node| node["is_remote"] != true)
                    .count()
            });
            if minds.iter().all(|mind| *mind == minds[0])
                && minds[0]["quorum"]["quorate"] == true
                && online == nodes.len()
            {
                return self.check_single_instances();
            }
        }
        Err(format!("{nodes:?} do not report the same status: {minds:#?}"))
    }

    /// Fails if a service was ever started while it still ran on another node.
    pub fn check_single_instances(&self) -> Result<(), String> {
        let entries = fs::read_dir(&self.dir).map_err(|error| error.to_string())?;
        match entries.flatten().find(|entry| entry.path().extension().is_some_and(|end| end == "twice")) {
            Some(entry) => Err(format!("{:?} was started while it still ran", entry.path().file_stem())),
            None => Ok(()),
        }
    }

    /// Returns the log of a node's daemon.
    pub fn log(&self, node: &str) -> String {
        fs::read_to_string(self.node_file(node, "daemon.log")).unwrap_or_default()
    }

    fn logs(&self) -> String {
        let mut all = String::new();
        for node in self.nodes {
            for name in ["daemon.log", "machine.log"] {
                let text = fs::read_to_string(self.node_file(node, name)).unwrap_or_default();
                let lines: Vec<&str> = text.lines().collect();
                all += &format!("--- {node}/{name}\n{}\n", lines[lines.len().saturating_sub(LOG_TAIL)..].join("\n"));
            }
        }
        all
    }
}

impl Drop for Sandbox {
    fn drop(&mut self) {
        // Fails if the sandbox did not start. In any case everything ends when the pipe closes.
        let _ = self.command().args(["sandbox", "down"]).output();
        let _ = fs::remove_dir_all(&self.base);
    }
}

/// Returns `true` if this output of `status --json` shows an idle cluster, even with unproven starts.
pub fn is_idle(status: &str) -> bool {
    serde_json::from_str::<Value>(status).is_ok_and(|it| it["activity"] == "idle")
}

/// Polls until `is_met` returns `true`. After [`WAIT_TIMEOUT`], fails with the text of `problem`.
pub fn poll_until(is_met: impl Fn() -> Result<bool, String>, problem: impl Fn() -> String) -> Result<(), String> {
    let deadline = Instant::now() + WAIT_TIMEOUT;
    while !is_met()? {
        if Instant::now() > deadline {
            return Err(problem());
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}
