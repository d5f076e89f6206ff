//! Text form of a recording: one line for each event of the ring. At the detail level `Events`, a line between two
//! events sums up tokens and their longest interval, frames from each peer, and messages.

use super::file::Recording;
use super::replay::ReplayedStep;
use crate::frame::Frame;
use crate::ring::{Configuration, Input, Notice, Output, Reconfiguration, RingStatus};
use crate::view::View;
use config::NodeId;
use std::collections::BTreeMap;
use std::time::Duration;

/// Maximum length of the text for one frame, in characters.
const MAX_FRAME_TEXT: usize = 400;

/// Detail level of a [`Timeline`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TimelineDetail {
    /// Notices, changes of links, phase, view and options, and reserved ring numbers.
    #[default]
    Events,
    /// In addition, every step with its frames.
    Steps,
}

/// Formats a replay as text, step by step.
#[derive(Debug)]
pub struct Timeline {
    detail: TimelineDetail,
    /// Age of the ring at the start of the recording.
    began: Duration,
    phase: Option<&'static str>,
    view: Option<View>,
    stretch: StepTotals,
    /// Time of the last frame from each peer.
    heard: BTreeMap<NodeId, Duration>,
    /// Time of the last token visit.
    visited: Option<Duration>,
}

/// Totals of the steps since the last event.
#[derive(Debug, Default)]
struct StepTotals {
    /// Number of frames by peer and kind.
    frames: BTreeMap<NodeId, BTreeMap<&'static str, u64>>,
    tokens: u64,
    longest: Duration,
    sent: u64,
    delivered: u64,
}

impl Timeline {
    /// Creates a timeline for a replay of `recording` from its start.
    #[must_use]
    pub fn new(recording: &Recording, detail: TimelineDetail) -> Timeline {
        let began = recording.began;
        let (heard, stretch) = (BTreeMap::new(), StepTotals::default());
        Timeline { detail, began, phase: None, view: None, stretch, heard, visited: None }
    }

    /// Returns the lines for one step, usually none. `status` is the ring's status after the step.
    pub fn describe_step(&mut self, step: &ReplayedStep, status: &RingStatus) -> Vec<String> {
        let mut events = Vec::new();
        self.record_input(step, &mut events);
        for output in &step.outputs {
            self.record_output(step.at, output, &mut events);
        }
        if self.phase != Some(status.phase) {
            events.push(match self.phase.replace(status.phase) {
                Some(before) => format!("phase {before} -> {}", status.phase),
                None => format!("phase {}", status.phase),
            });
        }
        let time = (step.at - self.began).as_secs_f64();
        let mut lines = Vec::new();
        if !events.is_empty() || self.detail == TimelineDetail::Steps {
            lines.extend(self.stretch.summary().filter(|_| self.detail == TimelineDetail::Events));
            self.stretch = StepTotals::default();
        }
        if self.detail == TimelineDetail::Steps {
            lines.push(format!("#{} {}", step.number, describe_input(&step.input)));
            lines.extend(step.outputs.iter().filter_map(describe_output));
        }
        lines.extend(events);
        lines.into_iter().map(|line| format!("{time:>10.4} s  {line}")).collect()
    }

    /// Returns the summary of the steps after the last event, if any.
    #[must_use]
    pub fn final_summary(self) -> Option<String> {
        self.stretch.summary().map(|line| format!("{:>10}    {line}", ""))
    }

    /// Records an input of the ring.
    fn record_input(&mut self, step: &ReplayedStep, events: &mut Vec<String>) {
        match &step.input {
            Input::Frame { from, bytes } => {
                self.heard.insert(from.clone(), step.at);
                let kind = Frame::decode(bytes).map_or("bad", |seen| seen.kind());
                *self.stretch.frames.entry(from.clone()).or_default().entry(kind).or_default() += 1;
                if kind == "token" {
                    self.stretch.tokens += 1;
                    if let Some(before) = self.visited.replace(step.at) {
                        self.stretch.longest = self.stretch.longest.max(step.at - before);
                    }
                }
            }
            Input::Multicast(_) => self.stretch.sent += 1,
            Input::LinkUp(peer) => events.push(format!("the link to {peer} is up")),
            Input::LinkDown(peer) => events.push(format!("the process of {peer} has ended")),
            Input::RingNumberStored(number) => events.push(format!("reserved ring numbers up to {number}")),
            Input::Reconfigure(to) => events.push(format!("new options: {}", describe_options(to))),
            Input::Leave => events.push("leaving the ring".to_owned()),
            Input::Wake => {}
        }
    }

    /// Records an output of the ring.
    fn record_output(&mut self, at: Duration, output: &Output, events: &mut Vec<String>) {
        match output {
            Output::Send { .. } | Output::Broadcast(_) => {}
            Output::Deliver(_) => self.stretch.delivered += 1,
            Output::View(view) => {
                events.push(self.describe_view(view));
                (self.view, self.visited) = (Some(view.clone()), None);
            }
            Output::StoreRingNumber(number) => events.push(format!("reserving ring numbers up to {number}")),
            Output::Notice(notice) => events.push(self.describe_notice(at, notice)),
            Output::Left => events.push("left".to_owned()),
        }
    }

    fn describe_view(&self, view: &View) -> String {
        let names: Vec<&str> = view.members.keys().map(NodeId::as_str).collect();
        let mut text = format!("view {}: {}", view.ring, names.join(", "));
        if let Some(before) = &self.view {
            let lost = before.members.keys().filter(|node| !view.contains(node)).map(|node| format!(" -{node}"));
            let joined = view.members.keys().filter(|node| !before.contains(node)).map(|node| format!(" +{node}"));
            text.extend(joined.chain(lost));
        }
        text
    }

    fn describe_notice(&self, at: Duration, notice: &Notice) -> String {
        match notice {
            Notice::Quiet { peer, silence } => format!("nothing received from {peer} for {} ms", silence.as_millis()),
            Notice::TokenLost { since, .. } => {
                let heard = self.heard.iter().map(|(peer, last)| format!("{peer} {} ms ago", (at - *last).as_millis()));
                let heard: Vec<String> = heard.collect();
                format!("no token for {} ms; last frames received: {}", since.as_millis(), heard.join(", "))
            }
            Notice::Gathering { reason } => format!("forming a new view: {reason}"),
            Notice::Paused { gap } => format!("this node did not run for {} ms", gap.as_millis()),
            Notice::BadFrame { from, reason } => format!("{from} sent a bad frame: {reason}"),
            Notice::PeerLeft { peer } => format!("{peer} left the ring"),
            Notice::Refused { reason, .. } => format!("message rejected: {reason}"),
        }
    }
}

impl StepTotals {
    /// Returns a one-line summary, `None` if nothing happened.
    fn summary(&self) -> Option<String> {
        let mut parts = Vec::new();
        if self.tokens > 0 {
            parts.push(format!("{} tokens, at most {:.1} ms apart", self.tokens, self.longest.as_secs_f64() * 1000.0));
        }
        for (peer, kinds) in &self.frames {
            let kinds: Vec<String> = kinds.iter().map(|(kind, count)| format!("{kind} {count}")).collect();
            parts.push(format!("from {peer}: {}", kinds.join(" ")));
        }
        if self.sent > 0 || self.delivered > 0 {
            parts.push(format!("{} messages to send, {} delivered", self.sent, self.delivered));
        }
        (!parts.is_empty()).then(|| format!("  ({})", parts.join("; ")))
    }
}

/// Formats an input of the ring as text.
fn describe_input(input: &Input) -> String {
    match input {
        Input::Frame { from, bytes } => format!("from {from}: {}", describe_frame(bytes)),
        Input::Multicast(message) => format!("a message of {} bytes to send", message.len()),
        Input::LinkUp(peer) => format!("link up: {peer}"),
        Input::LinkDown(peer) => format!("link down: {peer}"),
        Input::RingNumberStored(number) => format!("ring numbers stored: {number}"),
        Input::Reconfigure(to) => format!("reconfigure: {}", describe_options(to)),
        Input::Leave => "leave".to_owned(),
        Input::Wake => "wake".to_owned(),
    }
}

/// Formats an output. `None` for outputs that are events, which have their own lines.
fn describe_output(output: &Output) -> Option<String> {
    Some(match output {
        Output::Send { to, bytes } => format!("    to {to}: {}", describe_frame(bytes)),
        Output::Broadcast(bytes) => format!("    to all: {}", describe_frame(bytes)),
        Output::Deliver(delivery) => {
            let how = if delivery.configuration == Configuration::Transitional { " (transitional)" } else { "" };
            format!("    delivers {}{how}: {} bytes from {}", delivery.seq, delivery.payload.len(), delivery.from)
        }
        Output::View(_) | Output::StoreRingNumber(_) | Output::Notice(_) | Output::Left => return None,
    })
}

fn describe_frame(bytes: &bytes::Bytes) -> String {
    match Frame::decode(bytes) {
        Ok(seen) => {
            let text = format!("{seen:?}");
            // The payload is recorded as zeros, so it is omitted.
            let text = text.split(", payload: b\"").next().unwrap_or_default();
            text.chars().take(MAX_FRAME_TEXT).collect()
        }
        Err(why) => format!("{} bytes: {why}", bytes.len()),
    }
}

fn describe_options(of: &Reconfiguration) -> String {
    format!(
        "{} nodes, token timeout {} ms, accelerated window {}, frames up to {} bytes",
        of.nodes.len(),
        of.token.as_millis(),
        of.accelerated_window,
        of.frame_limit
    )
}
