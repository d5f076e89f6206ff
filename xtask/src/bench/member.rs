//! A node under test: its processes, and a client that reads orders and prints replies, one per line.

use crate::workspace::Children;
use anyhow::{Context, Result, bail};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

/// Timeout for a reply from the client of a node.
const REPLY_TIMEOUT: Duration = Duration::from_secs(120);

/// A node under test. Its processes are killed when this value is dropped.
pub struct Member {
    /// Name of the node.
    pub name: String,
    /// The client, followed by the other processes of the node.
    processes: Children,
    stdin: ChildStdin,
    lines: Receiver<String>,
    /// Sizes of the views since the last check.
    views: Vec<usize>,
}

impl Member {
    /// Starts the client. `daemons` are the other processes of the node.
    pub fn start(name: &str, client: &mut Command, daemons: Vec<Child>) -> Result<Member> {
        let mut child = client
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .with_context(|| format!("cannot start the client of {name}"))?;
        let stdin = child.stdin.take().expect("it was piped above");
        let stdout = child.stdout.take().expect("it was piped above");
        let (sender, lines) = channel();
        std::thread::spawn(move || {
            for line in BufReader::new(stdout).lines().map_while(Result::ok) {
                if sender.send(line).is_err() {
                    return;
                }
            }
        });
        let mut processes = vec![child];
        processes.extend(daemons);
        Ok(Member { name: name.to_owned(), stdin, lines, processes: Children(processes), views: Vec::new() })
    }

    pub fn send_order(&mut self, order: &str) -> Result<()> {
        writeln!(self.stdin, "{order}").with_context(|| format!("the client of {} has ended", self.name))
    }

    /// Returns the numbers in the next reply, which must start with `word`.
    pub fn read_reply(&mut self, word: &str) -> Result<Vec<u64>> {
        let end = Instant::now() + REPLY_TIMEOUT;
        loop {
            let line = self.read_line(end)?;
            if let Some(rest) = line.strip_prefix(word) {
                let numbers: Result<Vec<u64>, _> = rest.split_whitespace().map(str::parse).collect();
                return numbers.with_context(|| format!("unexpected reply of {}: {line:?}", self.name));
            }
            self.record_view(&line)?;
        }
    }

    /// Waits until this node is in a view of `count` members. Later views count as changes.
    pub fn wait_for_view(&mut self, count: usize, end: Instant) -> Result<()> {
        while self.views.last() != Some(&count) {
            let line = self.read_line(end)?;
            self.record_view(&line)?;
        }
        self.views.clear();
        Ok(())
    }

    /// Returns `true` if the view has changed since the last check.
    pub fn view_changed(&mut self) -> bool {
        !std::mem::take(&mut self.views).is_empty()
    }

    fn record_view(&mut self, line: &str) -> Result<()> {
        match line.strip_prefix("view ").and_then(|count| count.parse().ok()) {
            Some(count) => self.views.push(count),
            None => bail!("unexpected output of {}: {line:?}", self.name),
        }
        Ok(())
    }

    fn read_line(&self, end: Instant) -> Result<String> {
        let left = end.saturating_duration_since(Instant::now());
        self.lines.recv_timeout(left).with_context(|| format!("no reply from {}", self.name))
    }

    /// Returns the CPU time of all threads of the node.
    pub fn cpu_time(&self) -> Result<Duration> {
        let mut nanos = 0;
        for process in &self.processes.0 {
            let threads = format!("/proc/{}/task", process.id());
            for thread in fs::read_dir(&threads).with_context(|| format!("{}: cannot read {threads}", self.name))? {
                // `schedstat` counts nanoseconds, `stat` only hundredths of a second.
                let path = thread?.path().join("schedstat");
                // The thread may have ended meanwhile.
                let text = fs::read_to_string(&path).unwrap_or_default();
                nanos += text.split_whitespace().next().and_then(|first| first.parse::<u64>().ok()).unwrap_or(0);
            }
        }
        Ok(Duration::from_nanos(nanos))
    }
}
