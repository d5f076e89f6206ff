//! Reports of the end of processes that agents have started.

use crate::scratch::Scratch;
use config::ResourceId;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use resource_agents::{Exit, Invocation, LeftoverPolicy};
use resource_agents_io::{ExitWatcher, InvocationRecords, RunnerOptions, run};
use std::fs;
use std::path::PathBuf;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

const LIMIT: Duration = Duration::from_secs(60);

/// Start of a wrapper that survives its server. It returns when the wrapper has its final form.
const WRAPPED: &str = "rm -f ready; (sh -c 'echo $$ >pid; exec sleep 1000' & exec 3>ready; wait; sleep 1000) & \
                       until [ -e ready ] && [ -s pid ]; do sleep 0.01; done";

/// One resource on a node. Its commands run in the temporary directory.
struct Watched {
    scratch: Scratch,
    options: RunnerOptions,
    changed: mpsc::UnboundedReceiver<ResourceId>,
}

fn name() -> ResourceId {
    ResourceId::new("server").unwrap()
}

impl Watched {
    /// Starts a daemon, which finds what an earlier one has started in this directory.
    fn new(scratch: Scratch) -> Watched {
        let (sender, changed) = mpsc::unbounded_channel();
        let notes = Some(InvocationRecords::open(&scratch.0.join("invocations")).unwrap().0);
        let options = RunnerOptions { notes, exits: Some(ExitWatcher::new(sender)), ..RunnerOptions::default() };
        Watched { scratch, options, changed }
    }

    async fn call(&self, line: &str, lasting: LeftoverPolicy) {
        let call = Invocation::shell(&format!("cd {}; {line}", self.scratch.0.display()), LIMIT);
        assert_eq!(run(Invocation { lasting, ..call }, &self.options).await.exit, Exit::Code(0));
    }

    async fn start(&self, line: &str) {
        self.call(line, LeftoverPolicy::Kept(name())).await;
    }

    /// Runs a monitor that leaves a process of its own for a moment. It is slow, so that a busy host has listed the
    /// processes at its end.
    async fn monitor(&self, pid_file: Option<PathBuf>) {
        self.call("sleep 0.6 & sleep 0.5", LeftoverPolicy::Followed(name(), pid_file)).await;
    }

    async fn stop(&self) {
        self.call("true", LeftoverPolicy::Ended(name(), &[0..=0])).await;
    }

    fn kill_server(&self) {
        let path = self.scratch.0.join("pid");
        kill(Pid::from_raw(fs::read_to_string(&path).unwrap().trim().parse().unwrap()), Signal::SIGKILL).unwrap();
        fs::remove_file(path).unwrap();
    }

    /// Waits for the report of an end, and for its two repetitions.
    async fn expect_end(&mut self) {
        for _ in 0..3 {
            assert_eq!(timeout(LIMIT, self.changed.recv()).await.unwrap(), Some(name()));
        }
    }
}

#[tokio::test]
async fn the_end_of_a_server_under_a_wrapper_is_reported_after_a_start_a_promotion_and_a_new_daemon() {
    let mut node = Watched::new(Scratch::new());
    for has_new_daemon in [false, false, true] {
        node.start(WRAPPED).await;
        if has_new_daemon {
            node = Watched::new(node.scratch);
        }
        node.monitor(None).await;
        assert!(node.changed.is_empty());
        node.kill_server();
        node.expect_end().await;
    }
    node.stop().await;
    sleep(Duration::from_millis(100)).await;
    assert!(node.changed.is_empty(), "a stop ends the processes on purpose");
}

#[tokio::test]
async fn short_processes_of_a_server_and_of_its_monitors_are_not_reported() {
    let mut node = Watched::new(Scratch::new());
    node.start("mkfifo go; sh -c 'echo $$ >pid; read _ <go; while :; do sleep 0.05; done' &").await;
    node.monitor(None).await;
    node.call("echo >go", LeftoverPolicy::Free).await;
    for _ in 0..7 {
        node.monitor(None).await;
    }
    assert!(node.changed.is_empty());
    node.kill_server();
    node.expect_end().await;
    node.stop().await;
}

#[tokio::test]
async fn a_server_that_its_wrapper_starts_late_is_watched() {
    let mut node = Watched::new(Scratch::new());
    node.start("mkfifo go; (read _ <go; for time in 4 8 16; do sleep $time; done; exec sleep 1000) &").await;
    node.monitor(None).await;
    node.call("echo >go", LeftoverPolicy::Free).await;
    node.expect_end().await;
    node.stop().await;
}

#[tokio::test]
async fn a_pid_file_names_a_process_of_another_daemon_and_cannot_block_a_monitor() {
    let mut node = Watched::new(Scratch::new());
    let lines = "sleep 1000 & printf $! >pid; mkfifo pipe; ln -s pid link; ln -s /dev/zero zero; echo -1 >all";
    node.call(lines, LeftoverPolicy::Free).await;
    for file in ["pipe", "link", "zero", "all", "missing", "pid"] {
        node.monitor(Some(node.scratch.0.join(file))).await;
    }
    assert!(node.changed.is_empty());
    node.kill_server();
    node.expect_end().await;
    node.stop().await;
}
