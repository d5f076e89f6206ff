//! Overview of a cluster for `paceline monitor` and `paceline console`: what is known of the cluster, what a user sees
//! first, and the commands for each row.

mod command;
mod rows;

pub(crate) use command::{Command, Consent, general_commands};
pub(crate) use rows::{NODES, Row, Subject};

use crate::client::{DaemonOptions, News};
use crate::render::time::Clock;
use api::event::{Event, EventKind};
use api::summary::Summary;
use std::collections::VecDeque;
use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::process::Stdio;

/// Number of events to keep: more than a screen shows.
const MAX_EVENTS: usize = 100;

/// Maximum size of a command's output, in bytes.
const MAX_OUTPUT: u64 = 1 << 20;

/// State of a cluster, as far as it is known.
#[derive(Default)]
pub(crate) struct Overview {
    pub(crate) summary: Option<Box<Summary>>,
    /// Reason why `summary` is outdated.
    pub(crate) silent: Option<String>,
    /// Latest events that are not routine, oldest first.
    pub(crate) events: VecDeque<Event>,
    /// Time of the last event before missed ones, in milliseconds since 1970.
    gap_ms: Option<u64>,
}

impl Overview {
    pub(crate) fn update(&mut self, news: News) {
        match news {
            News::Status(summary) => {
                self.silent = None;
                self.summary = Some(summary);
            }
            News::Event(event) => {
                if is_routine(&event) {
                    return;
                }
                if event.kind == EventKind::FencingFailed {
                    self.events.retain(|old| (old.kind, &old.subject) != (event.kind, &event.subject));
                }
                self.events.push_back(event);
                if self.events.len() > MAX_EVENTS {
                    self.events.pop_front();
                }
            }
            News::Missed => {
                self.gap_ms = self.events.back().map(|event| event.wall_ms);
            }
            News::Silent(reason) => self.silent = Some(reason),
        }
    }

    /// Returns the heading of the events. It names a gap between them.
    pub(crate) fn events_title(&self, clock: &Clock) -> String {
        let gap = self.gap_ms.filter(|gap| self.events.front().is_some_and(|event| event.wall_ms <= *gap));
        gap.map_or_else(
            || "Events".to_owned(),
            |gap| format!("Events (after {}, some are missing; see: paceline incident)", clock.moment(gap)),
        )
    }

    /// Returns the time at which a node was fenced, if that is the last event about it.
    fn fenced_at(&self, node: &str) -> Option<u64> {
        let is_about = |event: &&Event| event.subject.as_deref() == Some(node) && event.kind != EventKind::Alert;
        let last = self.events.iter().filter(is_about).rfind(|event| event.kind != EventKind::Configuration)?;
        (last.kind == EventKind::Fenced).then_some(last.wall_ms)
    }

    /// Returns `true` if a visible duration grows, so that the overview changes without news.
    pub(crate) fn is_counting(&self) -> bool {
        self.silent.is_some() || self.summary.iter().flat_map(|it| &it.resources).any(|it| it.outage.is_some())
    }

    /// Returns the commands for the node, resource, group or clone with this name.
    pub(crate) fn commands_for(&self, name: &str, read_only: bool) -> Vec<Command> {
        let mut commands = self.summary.as_ref().map_or_else(Vec::new, |summary| rows::commands_for(name, summary));
        commands.retain(|command| !read_only || command.consent == Consent::NotNeeded);
        commands
    }

    /// Returns the command with this text, if it is offered at present.
    pub(crate) fn find_command(&self, line: &str, read_only: bool, clock: &Clock) -> Option<Command> {
        let rows = self.rows(clock);
        let offered = rows.iter().flat_map(|row| self.commands(row, read_only));
        general_commands().map(|(_, _, command)| command).chain(offered).find(|command| command.line() == line)
    }

    /// Returns the commands for the object of a row.
    pub(crate) fn commands(&self, row: &Row, read_only: bool) -> Vec<Command> {
        match &row.subject {
            Subject::Override { undo } if !read_only => command::undo_command(undo).into_iter().collect(),
            subject => self.commands_for(subject.name(), read_only),
        }
    }

    /// Returns the rows, most important first.
    pub(crate) fn rows(&self, clock: &Clock) -> Vec<Row> {
        self.summary.as_ref().map_or_else(Vec::new, |summary| rows::overview(summary, self, clock))
    }
}

/// Returns `true` for steps that would push the important events off the screen. `paceline events` shows them.
fn is_routine(event: &Event) -> bool {
    use EventKind::{Aborted, Attribute, Dc, Idle, Link, Ordered, Plan, Silence, Synced};
    let is_check = ["monitor ", "probe ", "notify "].iter().any(|operation| event.text.starts_with(operation));
    let is_step = matches!(event.kind, Aborted | Attribute | Dc | Idle | Link | Ordered | Plan | Silence | Synced);
    event.services.is_empty() && (is_step || event.kind == EventKind::Result && is_check)
}

/// Runs this program with other arguments. Returns `true` if it succeeded, and everything that it printed, in the order
/// in which it did.
pub(crate) fn run_paceline(place: &DaemonOptions, words: &[String], input: &str) -> (bool, String) {
    let run = || {
        let (mut output, writer) = io::pipe()?;
        let program = std::env::current_exe().unwrap_or_else(|_| PathBuf::from("paceline"));
        let mut command = std::process::Command::new(program);
        command.args(place.arguments()).args(words).stdin(Stdio::piped());
        let mut child = command.stdout(writer.try_clone()?).stderr(writer).spawn()?;
        // Closes this program's ends of the pipe.
        drop(command);
        // The command may not read its input.
        let _ = child.stdin.take().map(|mut stdin| stdin.write_all(input.as_bytes()));
        let mut text = Vec::new();
        Read::by_ref(&mut output).take(MAX_OUTPUT).read_to_end(&mut text)?;
        drop(output);
        Ok::<_, io::Error>((child.wait()?.success(), String::from_utf8_lossy(&text).into_owned()))
    };
    run().unwrap_or_else(|error| (false, format!("cannot run paceline: {error}")))
}
