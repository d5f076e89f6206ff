//! Events of the surviving nodes. They are printed as they happen, and checked afterwards.

use super::client::Client;
use super::sandbox::Sandbox;
use super::wall_ms;
use crate::workspace::Children;
use anyhow::{Context, Result, bail};
use serde_json::Value;
use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

/// An event of a node.
#[derive(Clone, Debug)]
struct NodeEvent {
    wall_ms: u64,
    node: String,
    kind: String,
    subject: String,
    text: String,
}

/// Events of all surviving nodes.
pub struct Timeline {
    _followers: Children,
    events: Receiver<NodeEvent>,
    seen: Mutex<Vec<NodeEvent>>,
}

impl Timeline {
    /// Follows new events of all nodes except `victim`.
    pub fn follow(sandbox: &Sandbox, victim: &str) -> Result<Timeline> {
        let (sender, events) = channel();
        let mut followers = Vec::new();
        for node in Sandbox::NODES.iter().filter(|node| **node != victim) {
            let mut child = sandbox.follow_events(node)?;
            let output = child.stdout.take().context("the output of `paceline events` was not piped")?;
            let (sender, node) = (sender.clone(), (*node).to_owned());
            std::thread::spawn(move || {
                for line in BufReader::new(output).lines().map_while(Result::ok) {
                    let Some(event) = parse_event(&node, &line) else { continue };
                    if sender.send(event).is_err() {
                        return;
                    }
                }
            });
            followers.push(child);
        }
        Ok(Timeline { events, _followers: Children(followers), seen: Mutex::new(Vec::new()) })
    }

    /// Prints one line of the timeline.
    #[allow(clippy::unused_self, reason = "reads better as a method")]
    pub fn print_line(&self, cut: u64, wall_ms: u64, text: &str) {
        println!("  {:>+6} ms  {text}", i64::try_from(wall_ms).unwrap_or(0) - i64::try_from(cut).unwrap_or(0));
    }

    /// Prints events until another node replies to the client. Returns the times of the last reply before and the first
    /// reply after the outage, and the node.
    pub fn wait_for_recovery(
        &self,
        cut: u64,
        client: &Client,
        victim: &str,
        time_limit: Duration,
    ) -> Option<(u64, u64, String)> {
        let deadline = cut + u64::try_from(time_limit.as_millis()).ok()?;
        let mut shown = BTreeSet::new();
        let mut recovery = None;
        // Continues for a short time after the recovery, to print the last events too.
        let mut until = deadline;
        while wall_ms() < until {
            match self.events.recv_timeout(Duration::from_millis(10)) {
                Ok(event) => {
                    // Events from before the power cut are not printed.
                    let new = event.wall_ms >= cut && shown.insert((event.kind.clone(), event.text.clone()));
                    if new {
                        self.print_line(cut, event.wall_ms, &format!("{:<6} {}", event.node, event.text));
                    }
                    self.seen.lock().unwrap_or_else(PoisonError::into_inner).push(event);
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => std::thread::sleep(Duration::from_millis(10)),
            }
            if recovery.is_none() {
                recovery = client.recovery(victim);
                if let Some((_, first, node)) = &recovery {
                    self.print_line(cut, *first, &format!("client: the web service replies again, from {node}"));
                    until = deadline.min(wall_ms() + 500);
                }
            }
        }
        recovery
    }

    /// Returns an error unless every step of the recovery was reported in the correct order.
    pub fn verify_steps(&self, cut: u64, answered: u64, victim: &str, node: &str) -> Result<()> {
        let seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let first = |what: &str, holds: &dyn Fn(&NodeEvent) -> bool| -> Result<u64> {
            let found =
                seen.iter().filter(|event| event.wall_ms >= cut && holds(event)).map(|event| event.wall_ms).min();
            found.with_context(|| format!("no surviving node reported: {what}"))
        };
        let steps = [
            ("loss of contact", first("loss of contact", &|e| e.kind == "silence")?),
            (
                "a view without the lost node",
                first("a view without the lost node", &|e| {
                    e.kind == "view" && e.text.ends_with(&format!("without {victim}"))
                })?,
            ),
            (
                "fencing requested",
                first("fencing requested", &|e| e.kind == "fencing-requested" && e.subject == victim)?,
            ),
            ("fencing confirmed", first("fencing confirmed", &|e| e.kind == "fenced" && e.subject == victim)?),
            (
                "the order to start the service",
                first("the order to start the service", &|e| e.kind == "ordered" && e.text.contains("start web"))?,
            ),
            ("the first reply of the service", answered),
        ];
        for pair in steps.windows(2) {
            if pair[0].1 > pair[1].1 {
                bail!("out of order: {} came {} ms after {}", pair[0].0, pair[0].1 - pair[1].1, pair[1].0);
            }
        }
        first("a plan", &|e| e.kind == "plan")?;
        if node == victim {
            bail!("the service replies from {victim}, which has no power");
        }
        Ok(())
    }
}

fn parse_event(node: &str, line: &str) -> Option<NodeEvent> {
    let value: Value = serde_json::from_str(line).ok()?;
    let text = |key: &str| value.get(key).and_then(Value::as_str).unwrap_or_default().to_owned();
    Some(NodeEvent {
        wall_ms: value.get("wall_ms")?.as_u64()?,
        node: node.to_owned(),
        kind: text("kind"),
        subject: text("subject"),
        text: text("text"),
    })
}
