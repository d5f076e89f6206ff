//! Client that records each acknowledged write, and each primary that it sees.

use crate::harness::hosts::Hosts;
use crate::harness::programs::{KilledOnDrop, run};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};

/// Addresses of all hosts.
pub const EACH_HOST: &str = "10.77.0.1 10.77.0.2 10.77.0.3";

/// Creates the role and the table of the client.
pub const PREPARE: &str = "CREATE ROLE app LOGIN PASSWORD 'secret'; ALTER ROLE app SET log_min_messages = fatal;
    CREATE TABLE t (n bigint); GRANT ALL ON t TO app";

#[derive(Default)]
struct Replies {
    /// Acknowledged numbers, with their times in milliseconds.
    writes: Vec<(u64, u64)>,
    /// Period in which each server certainly was a primary: from its first reply to its last request.
    primaries: BTreeMap<u64, (u64, u64)>,
}

pub struct Writer {
    replies: Arc<Mutex<Replies>>,
    process: KilledOnDrop,
}

impl Writer {
    /// Starts to write to each of these addresses. After `new:`, each write has its own connection.
    pub fn start(hosts: &Hosts, addresses: &str) -> Result<Writer, String> {
        let mut command = Command::new("ip");
        command.args([
            "netns",
            "exec",
            &hosts.network_of("client"),
            "/usr/bin/python3",
            "-c",
            include_str!("writer.py"),
            addresses,
            EACH_HOST,
        ]);
        let mut child = command.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())?;
        let lines = BufReader::new(child.stdout.take().ok_or("no output")?).lines().map_while(Result::ok);
        let writer = Writer { replies: Arc::default(), process: KilledOnDrop(child) };
        let replies = Arc::clone(&writer.replies);
        std::thread::spawn(move || {
            for line in lines {
                let mut replies = replies.lock().expect("no thread panics");
                let [number, began, ended, server] = Vec::from_iter(line.split(' ').flat_map(str::parse))[..] else {
                    panic!("{line}")
                };
                replies.writes.extend((number > 0).then_some((number, ended)));
                let period = replies.primaries.entry(server).or_insert((ended, began));
                period.1 = period.1.max(began);
            }
        });
        Ok(writer)
    }

    /// Stops or continues the client.
    pub fn pause(&self, is_paused: bool) -> Result<(), String> {
        run("kill", &[if is_paused { "-STOP" } else { "-CONT" }, &self.process.0.id().to_string()]).map(drop)
    }

    fn replies(&self) -> MutexGuard<'_, Replies> {
        self.replies.lock().expect("no thread panics")
    }

    /// Returns the number of acknowledged writes.
    pub fn count(&self) -> usize {
        self.replies().writes.len()
    }

    /// Returns the longest time between two writes after the first `count`, in milliseconds.
    pub fn longest_pause(&self, count: usize) -> u64 {
        self.replies().writes[count.saturating_sub(1)..]
            .windows(2)
            .map(|it| it[1].1.saturating_sub(it[0].1))
            .max()
            .unwrap_or(0)
    }

    /// Checks that `read` returns every acknowledged number, and that there were never two primaries.
    pub fn check(&self, read: impl FnOnce() -> Result<String, String>) -> Result<(), String> {
        let count = self.count();
        let stored: BTreeSet<u64> = read()?.lines().flat_map(str::parse).collect();
        let replies = self.replies();
        let periods = Vec::from_iter(BTreeSet::from_iter(replies.primaries.values()));
        if let Some(both) = periods.windows(2).find(|it| it[0].1 > it[1].0) {
            return Err(format!("two primaries at the same time: {both:?}"));
        }
        match replies.writes[..count].iter().filter(|it| !stored.contains(&it.0)).count() {
            0 => Ok(()),
            lost => Err(format!("{lost} of {count} acknowledged writes are lost")),
        }
    }
}
