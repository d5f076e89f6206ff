//! Runs the programs of `[alerts.*]` on events, with the variables that Pacemaker passes to its alert agents (its
//! documentation, "Alerts"; checked against 2.1.5).
//!
//! Each event is reported by one node only: operations of a resource by the node that ran them, everything else by the
//! DC.

use crate::node::{Effect, InvocationKey, Member};
use crate::shell::Moment;
use api::AttributeTarget;
use api::alert::{self, PACEMAKER_VERSION, Variables};
use api::event::EventKind;
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use cib::{ChangeNews, MemberChange};
use config::{Alert, AlertId, AlertKind, NodeId};
use fencing::HistoryEntry;
use resource_agents::{ActionReport, Exit, Invocation, InvocationId, InvocationResult, Outcome};
use std::collections::{BTreeMap, VecDeque};
use std::path::PathBuf;
use std::time::Duration;

/// Maximum number of running calls of each alert. A webhook that is retried must not delay other alerts.
const MAX_RUNNING: usize = 8;

/// Maximum number of queued calls of each alert. Further calls are dropped, which is reported as an event.
const MAX_QUEUED: usize = 500;

/// Value of `CRM_alert_task` for fencing.
const FENCING_TASK: &str = "st_notify_fence";

/// Message about a problem: the alert, and `false` if the message closes it.
pub(super) type ProblemMessage = (alert::OpenAlert, bool);

/// Call of an alert program.
#[derive(Debug)]
struct AlertCall {
    alert: Alert,
    /// Empty if the alert has no recipients.
    recipient: String,
    message: Option<ProblemMessage>,
}

/// Calls of alert programs on this node.
#[derive(Debug, Default)]
pub(crate) struct Alerts {
    waiting: VecDeque<(AlertCall, Invocation)>,
    running: BTreeMap<InvocationId, AlertCall>,
    last_invocation: u64,
    /// Number of events that this node has reported to alert programs. These can sort events by it.
    sequence: u64,
    /// Set while calls are dropped; this is reported once.
    dropping: bool,
    /// Reasons why the last call has failed, by alert and recipient.
    failing: BTreeMap<AlertId, BTreeMap<String, String>>,
    /// Directories to search for the `paceline` program.
    directories: Vec<PathBuf>,
}

impl Alerts {
    pub(crate) fn new(directories: Vec<PathBuf>) -> Alerts {
        Alerts { directories, ..Alerts::default() }
    }

    /// Calls alert programs for nodes that joined or left with the new view, if this node is DC.
    pub(crate) fn on_member_changes(&mut self, member: &mut Member, now: Moment, turns: &[MemberChange]) {
        if member.cib().config.alerts.is_empty() || !member.is_dc() {
            return;
        }
        for turn in turns {
            let (node, state) = match turn {
                MemberChange::Joined(node) => (node, "member"),
                MemberChange::Lost(node)
                | MemberChange::Left(node)
                | MemberChange::Away(node)
                | MemberChange::Ended(node) => (node, "lost"),
                MemberChange::NoLongerFenced(..) | MemberChange::Tested(_) | MemberChange::Doubted(_) => continue,
            };
            let id = node_number(member, node);
            self.queue_alerts(member, now, AlertKind::Node, node, vec![("desc", state.to_owned()), ("nodeid", id)]);
        }
    }

    /// Calls alert programs for an applied change of the CIB, if this node must report it.
    pub(crate) fn on_change(&mut self, member: &mut Member, now: Moment, news: &ChangeNews) {
        if member.cib().config.alerts.is_empty() {
            return;
        }
        match news {
            ChangeNews::Recorded { node, report } if *node == member.me && should_report(report) => {
                self.queue_alerts(member, now, AlertKind::Resource, node, describe_operation(report));
            }
            ChangeNews::Fenced { entry, .. } if member.is_dc() => {
                self.queue_alerts(member, now, AlertKind::Fencing, &entry.target, describe_fencing(entry));
            }
            ChangeNews::FencingFailed { target, attempt, .. } if member.is_dc() => {
                let why = attempt.result.as_ref().err().map_or("", String::as_str);
                let desc = format!("Operation of {target} by {}: {why}", attempt.by);
                let about = vec![("desc", desc), ("rc", "1".to_owned()), ("task", FENCING_TASK.to_owned())];
                self.queue_alerts(member, now, AlertKind::Fencing, target, about);
            }
            ChangeNews::Noted(attribute) if member.is_dc() && !attribute.is_measurement() => {
                let (AttributeTarget::Transient { node } | AttributeTarget::Node { node }) = &attribute.subject else {
                    return;
                };
                let value = attribute.value.clone().unwrap_or_default();
                let id = node_number(member, node);
                let about =
                    vec![("attribute_name", attribute.name.clone()), ("attribute_value", value), ("nodeid", id)];
                self.queue_alerts(member, now, AlertKind::Attribute, node, about);
            }
            ChangeNews::Remote { turns, .. } => self.on_member_changes(member, now, turns),
            // All variants are listed on purpose: a new one may need an alert.
            ChangeNews::Recorded { .. }
            | ChangeNews::Fenced { .. }
            | ChangeNews::FencingFailed { .. }
            | ChangeNews::Noted(_)
            | ChangeNews::Configured(_)
            | ChangeNews::Overridden(_)
            | ChangeNews::Cleaned { .. }
            | ChangeNews::Doubted { .. }
            | ChangeNews::Restart(_)
            | ChangeNews::Unmanaged(_)
            | ChangeNews::FencingRequested(_)
            | ChangeNews::Leaving(_)
            | ChangeNews::FailuresCleared { .. }
            | ChangeNews::Granted(_)
            | ChangeNews::Counting(_)
            | ChangeNews::Forced(_)
            | ChangeNews::Secret(_)
            | ChangeNews::Revoked(_)
            | ChangeNews::Upgraded(_)
            | ChangeNews::Reboots
            | ChangeNews::RollOuts(_)
            | ChangeNews::Job(..)
            | ChangeNews::Described { .. }
            | ChangeNews::Advised(_)
            | ChangeNews::DeviceWrong(_)
            | ChangeNews::SwitchedOn(_)
            | ChangeNews::Stable(_)
            | ChangeNews::Outage(_)
            | ChangeNews::Blackout(_)
            | ChangeNews::Unfencing(_)
            | ChangeNews::Unfenced { .. }
            | ChangeNews::Armed { .. }
            | ChangeNews::Forgotten { .. } => {}
        }
    }

    /// Queues a message about a problem. [`Alerts::on_done`] returns `message` at the end of the call.
    pub(super) fn send_message(
        &mut self,
        member: &mut Member,
        now: Moment,
        alert: &Alert,
        recipient: &str,
        about: Variables,
        message: ProblemMessage,
    ) {
        let variables = self.complete_variables(now, AlertKind::Problem, &member.me, about);
        let invocation = alert::alert_invocation(alert, recipient, &variables, &self.directories);
        let call = AlertCall { alert: alert.clone(), recipient: recipient.to_owned(), message: Some(message) };
        self.waiting.push_front((call, invocation));
        self.start_alerts(member);
    }

    /// Queues a call of every alert program that is configured for this event.
    fn queue_alerts(&mut self, member: &mut Member, now: Moment, kind: AlertKind, node: &NodeId, about: Variables) {
        let config = std::sync::Arc::clone(&member.cib().config);
        let attribute = about.iter().find(|(name, _)| *name == "attribute_name").map(|(_, value)| value.clone());
        let is_wanted = |alert: &&Alert| {
            let is_named =
                attribute.as_ref().is_none_or(|name| alert.attributes.is_empty() || alert.attributes.contains(name));
            alert.is_on(kind) && is_named
        };
        let variables = self.complete_variables(now, kind, node, about);
        for alert in config.alerts.values().filter(is_wanted) {
            for recipient in alert.called_for() {
                if self.waiting.iter().filter(|(it, _)| it.alert.name == alert.name).count() >= MAX_QUEUED {
                    self.drop_alert(member, now, alert);
                    continue;
                }
                let invocation = alert::alert_invocation(alert, recipient, &variables, &self.directories);
                let call = AlertCall { alert: alert.clone(), recipient: recipient.to_owned(), message: None };
                self.waiting.push_back((call, invocation));
            }
        }
        self.start_alerts(member);
    }

    /// Adds the variables that each call has.
    fn complete_variables(&mut self, now: Moment, kind: AlertKind, node: &NodeId, mut about: Variables) -> Variables {
        self.sequence += 1;
        about.extend([
            ("kind", kind.as_str().to_owned()),
            ("node", node.to_string()),
            ("node_sequence", self.sequence.to_string()),
            ("timestamp", format_timestamp(now.wall_ms)),
            ("timestamp_epoch", (now.wall_ms / 1_000).to_string()),
            ("timestamp_usec", (now.wall_ms % 1_000 * 1_000).to_string()),
            ("version", PACEMAKER_VERSION.to_owned()),
        ]);
        about
    }

    fn drop_alert(&mut self, member: &mut Member, now: Moment, alert: &Alert) {
        if !std::mem::replace(&mut self.dropping, true) {
            let text = format!(
                "{MAX_QUEUED} calls of alert programs are queued; new calls of {} are dropped. Check if it is slow: \
                 its timeout is {} s",
                alert.name,
                alert.timeout.as_secs()
            );
            member.record_event(now, EventKind::Alert, None, text);
        }
    }

    fn start_alerts(&mut self, member: &mut Member) {
        for (call, invocation) in std::mem::take(&mut self.waiting) {
            if self.running.values().filter(|it| it.alert.name == call.alert.name).count() >= MAX_RUNNING {
                self.waiting.push_back((call, invocation));
                continue;
            }
            self.last_invocation += 1;
            let id = InvocationId(self.last_invocation);
            self.running.insert(id, call);
            member.effects.push(Effect::Start { key: InvocationKey::Alert(id), invocation });
        }
        if self.waiting.is_empty() {
            self.dropping = false;
        }
    }

    /// Returns a risk for each alert whose last call on this node has failed for one of its present recipients.
    pub(crate) fn risks(&self, member: &Member) -> Vec<Risk> {
        let me = &member.me;
        let describe = |(name, why): (&AlertId, &String)| {
            let text = format!("alert {name} fails on {me}, so its recipients miss events: {why}");
            Risk::new(ProblemKind::Alert, Topic::Label(format!("{name} on {me}")), text)
                .with_remedy("To test it there", format!("paceline alert test {name}"))
        };
        let failures = self.failing.iter().filter_map(|(name, reasons)| {
            let recipients = &member.cib().config.alerts.get(name)?.recipients;
            let why =
                if recipients.is_empty() { reasons.get("") } else { recipients.iter().find_map(|it| reasons.get(it)) };
            Some((name, why?))
        });
        failures.map(describe).collect()
    }

    /// Handles the end of an alert program. Returns its message about a problem, and `true` if that has arrived.
    pub(crate) fn on_done(
        &mut self,
        member: &mut Member,
        now: Moment,
        invocation: InvocationId,
        finished: &InvocationResult,
    ) -> Option<(ProblemMessage, bool)> {
        let AlertCall { alert, recipient, message } = self.running.remove(&invocation)?;
        let why = (finished.exit != Exit::Code(0)).then(|| {
            let words = alert::alert_error(&alert, finished).map(|words| format!(": {words}"));
            format!("{}{}", finished.exit, words.unwrap_or_default())
        });
        let reasons = self.failing.entry(alert.name.clone()).or_default();
        reasons.retain(|it, _| *it != recipient && alert.recipients.contains(it));
        if let Some(why) = why {
            member.record_event(now, EventKind::Alert, None, format!("alert {} failed: {why}", alert.name));
            reasons.insert(recipient, why);
        }
        member.moved = true;
        self.start_alerts(member);
        Some((message?, finished.exit == Exit::Code(0)))
    }
}

fn node_number(member: &Member, node: &NodeId) -> String {
    member.cib().durable.numbers.number_of(node).map(|number| number.to_string()).unwrap_or_default()
}

/// Returns `false` for probes with the expected result, for which no alert program is called.
fn should_report(report: &ActionReport) -> bool {
    !(report.is_probe() && report.outcome.meets(report.expect))
}

fn describe_operation(report: &ActionReport) -> Variables {
    let millis = |duration: Duration| duration.as_millis().to_string();
    // Pacemaker's status of the call itself: 0 for done, 2 for timed out.
    let status = if report.outcome == Outcome::TimedOut { "2" } else { "0" };
    vec![
        ("desc", report.outcome.to_string()),
        ("exec_time", millis(report.elapsed)),
        ("interval", millis(report.interval.unwrap_or_default())),
        ("rc", report.outcome.code().to_string()),
        ("rsc", report.resource.to_string()),
        ("status", status.to_owned()),
        ("target_rc", report.expect.code().to_string()),
        ("task", report.name.as_str().to_owned()),
    ]
}

fn describe_fencing(entry: &HistoryEntry) -> Variables {
    let by = entry.by.as_ref().map_or_else(|| "an operator".to_owned(), NodeId::to_string);
    let action = entry.action.as_str();
    let desc = format!("Operation {action} of {} by {by}: OK ({})", entry.target, entry.reason);
    vec![("desc", desc), ("rc", "0".to_owned()), ("task", FENCING_TASK.to_owned())]
}

/// Formats a time in UTC, regardless of the host's time zone.
fn format_timestamp(wall_ms: u64) -> String {
    let time = i64::try_from(wall_ms).ok().and_then(|wall_ms| jiff::Timestamp::from_millisecond(wall_ms).ok());
    time.map(|time| time.to_string()).unwrap_or_default()
}
