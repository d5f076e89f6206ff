//! Alerts about problems: one message when a problem lasts, gets worse or needs an operator, and one at its end.
//!
//! The DC compares the problems with the open alerts in the CIB. It changes these only after a recipient has got its
//! message. So the next DC sends what is still due, and nothing else. Without quorum, the CIB cannot change: the DC of
//! such a partition keeps its open alerts, and adds them when quorum returns.

use super::alerts::Alerts;
use crate::node::Member;
use crate::shell::Moment;
use api::alert::{OpenAlert, Variables};
use api::incident::{Incident, incidents};
use api::problem::{Handling, Problem, ProblemKind, Severity, Subject, Topic};
use cib::CibChange;
use config::{Alert, AlertKind};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Time for which a failure must need an operator before its message, and be absent before "resolved".
const SHORT_HOLD: Duration = Duration::from_secs(3);

/// Delay for risks, which often pass by themselves, and for failures that the cluster is still handling.
const LONG_HOLD: Duration = Duration::from_secs(30);

/// Time for which planned work may keep a node offline, or a service down.
const PLANNED_HOLD: Duration = Duration::from_secs(300);

/// Pause before a message that has failed is sent again.
const RETRY_PAUSE: Duration = Duration::from_secs(60);

/// Number of problems, worst first, that get a message. The others follow when these have ended.
const MAX_PROBLEMS: usize = 20;

/// Problem that exists now.
#[derive(Debug)]
struct Present {
    problem: Problem,
    /// Time since which it is no planned work, or since which it is.
    began: Instant,
    /// Time since which it has this severity and handling.
    changed: Instant,
    /// Wall clock of its beginning, milliseconds since 1970.
    since_ms: u64,
}

/// Recipient, and key of a problem.
type Message = (u32, String);

/// State of the messages about problems.
#[derive(Debug, Default)]
pub(crate) struct ProblemAlerts {
    present: BTreeMap<String, Present>,
    /// Times since which the problems of open alerts are absent.
    ended: BTreeMap<String, Instant>,
    /// Failed messages, with the time of their next attempt; `None` for those that are being sent or recorded.
    paused: BTreeMap<Message, Option<Instant>>,
    /// Time of the last message about a failure, or else of the start of this daemon. Milliseconds since 1970.
    told_ms: u64,
    /// Alerts that were opened without quorum.
    own: Vec<OpenAlert>,
    /// Time at which a message may become due without any change.
    due: Option<Instant>,
}

/// Returns the recipients of messages about problems, each with its number in open alerts.
fn recipients(config: &config::Config) -> impl Iterator<Item = (u32, &Alert, &str)> {
    let alerts = config.alerts.values().filter(|it| it.is_on(AlertKind::Problem));
    alerts.flat_map(|alert| {
        alert.called_for().map(move |to| (api::text_checksum(&format!("{} {to}", alert.name)), alert, to))
    })
}

fn hold(kind: ProblemKind) -> Duration {
    use ProblemKind::{Job, NoQuorum, Node, Reboot, RollOut, RunsTwice, Service};
    if matches!(kind, Job | NoQuorum | Node | Reboot | RollOut | RunsTwice | Service) { SHORT_HOLD } else { LONG_HOLD }
}

impl Present {
    /// Returns the time of the next message to a recipient that has this alert open; `None` if it knows enough.
    fn message_time(&self, open: Option<&OpenAlert>) -> Option<Instant> {
        let Problem { kind, severity, handling, .. } = self.problem;
        let is_news =
            |it: &OpenAlert| severity > it.severity || handling == Handling::Operator && it.handling < handling;
        match (handling, open) {
            (_, Some(open)) if !is_news(open) => None,
            (Handling::Planned, _) => {
                (severity == Severity::Critical || kind == ProblemKind::Node).then_some(self.changed + PLANNED_HOLD)
            }
            (Handling::Operator, Some(_)) => Some(self.changed + hold(kind)),
            (Handling::Cluster, Some(_)) => Some(self.changed + LONG_HOLD),
            (Handling::Operator, None) => Some((self.changed + hold(kind)).min(self.began + LONG_HOLD)),
            (Handling::Cluster, None) => Some(self.began + LONG_HOLD),
        }
    }

    fn to_alert(&self, recipient: u32, open: Option<&OpenAlert>) -> OpenAlert {
        let Problem { key, kind, subject, severity, handling, .. } = self.problem.clone();
        let new = OpenAlert { recipient, key, kind, subject, severity, handling, since_ms: self.since_ms };
        let Some(open) = open else { return new };
        OpenAlert {
            severity: severity.max(open.severity),
            handling: handling.max(open.handling),
            since_ms: open.since_ms,
            ..new
        }
    }
}

impl ProblemAlerts {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.due
    }

    /// Returns `true` if this node needs the present problems: after a change, or because a message may be due.
    pub(crate) fn needs_problems(&mut self, member: &mut Member, now: Moment, has_changed: bool) -> bool {
        if self.told_ms == 0 {
            self.told_ms = now.wall_ms;
        }
        if member.is_quorate() {
            for alert in std::mem::take(&mut self.own) {
                self.record(member, alert, true);
            }
        }
        let is_due = self.due.take_if(|it| *it <= now.at).is_some() || has_changed;
        if member.is_synced() && !member.is_dc() {
            (self.present, self.ended) = Default::default();
        }
        let cib = member.cib();
        is_due && member.is_dc() && (recipients(&cib.config).next().is_some() || !cib.durable.alerts.is_empty())
    }

    /// Sends the messages that are due. `problems` may change by themselves after the time `steady_for`.
    pub(crate) fn on_problems(
        &mut self,
        member: &mut Member,
        now: Moment,
        alerts: &mut Alerts,
        (mut problems, steady_for): (Vec<Problem>, Option<Duration>),
    ) {
        if !member.is_dc() {
            return;
        }
        let (config, is_quorate) = (std::sync::Arc::clone(&member.cib().config), member.is_quorate());
        // An alert about a failing alert would fail, too, and cause the next one.
        problems.retain(|it| {
            if is_quorate {
                it.kind != ProblemKind::Alert
            } else {
                matches!(it.kind, ProblemKind::NoQuorum | ProblemKind::Node)
            }
        });
        let open = if is_quorate { member.cib().durable.alerts.clone() } else { self.own.clone() };
        let find = |to: u32, key: &str| open.iter().find(|it| it.recipient == to && it.key == key);
        // A problem that has become a part of another one, or that only a missing node knows, has not ended.
        let is_hidden = |subject: &Subject| {
            let causes = problems.iter().filter(|it| it.kind == ProblemKind::Node || !it.resources.is_empty());
            causes.flat_map(Problem::names).any(|name| subject.names().any(|it| it == name))
        };
        self.due = steady_for.map(|time| now.at + time);
        self.observe(&problems, now);
        if let Some(incident) = self.find_untold_incident(member, now, &open).filter(|_| is_quorate) {
            let text =
                format!("incident {} has ended: {}. {}", incident.id, incident.cause, incident.describe_outages());
            let Incident { id, wall_ms: since_ms, .. } = incident;
            for (to, alert, recipient) in recipients(&config) {
                let (key, subject, kind) =
                    (format!("incident/{id}"), Subject::new(Topic::Cluster), ProblemKind::Service);
                let (severity, handling) = (Severity::Warning, Handling::Cluster);
                let end = OpenAlert { recipient: to, key, kind, subject, severity, handling, since_ms };
                if self.begin_message(&end, now.at, now) {
                    let variables = end.variables(&config.cluster.name, "resolved", text.clone());
                    alerts.send_message(member, now, alert, recipient, variables, (end, false));
                }
            }
        }
        for (to, alert, recipient) in recipients(&config) {
            for problem in problems.iter().take(MAX_PROBLEMS) {
                let (present, open) = (&self.present[&problem.key], find(to, &problem.key));
                let (next, time) = (present.to_alert(to, open), present.message_time(open));
                if time.is_some_and(|time| self.begin_message(&next, time, now)) {
                    let variables = describe_problem(member, now, problem, &next);
                    alerts.send_message(member, now, alert, recipient, variables, (next, true));
                }
            }
        }
        let is_over =
            |it: &&OpenAlert| is_quorate && !problems.iter().any(|one| one.key == it.key) && !is_hidden(&it.subject);
        self.ended.retain(|key, _| open.iter().filter(is_over).any(|it| it.key == *key));
        for sent in open.iter().filter(is_over) {
            let ended = *self.ended.entry(sent.key.clone()).or_insert(now.at);
            if self.begin_message(sent, ended + hold(sent.kind), now) {
                match recipients(&config).find(|(to, ..)| *to == sent.recipient) {
                    Some((_, alert, recipient)) => {
                        let variables = describe_end(
                            member,
                            now.wall_ms - config::to_millis(now.at - ended).min(now.wall_ms),
                            sent,
                        );
                        alerts.send_message(member, now, alert, recipient, variables, (sent.clone(), false));
                    }
                    None => self.record(member, sent.clone(), false),
                }
            }
        }
    }

    /// Returns the last incident if it has ended before any message, and no problem is left of it. An example is a
    /// power failure of all nodes.
    fn find_untold_incident(&self, member: &Member, now: Moment, open: &[OpenAlert]) -> Option<Incident> {
        let since = self.told_ms.max(now.wall_ms.saturating_sub(config::to_millis(PLANNED_HOLD)));
        let events = member.journal.events_since(since).filter(|_| member.is_cluster_idle())?;
        events.clone().rev().take_while(|it| it.wall_ms > since).find(|it| it.incident.is_some())?;
        let incident = incidents(events.cloned()).into_iter().rfind(|it| {
            !it.outages.is_empty() || it.steps.iter().any(|it| it.event.kind == api::event::EventKind::Lost)
        })?;
        let present = self.present.values().filter(|it| it.problem.handling != Handling::Planned);
        let is_left =
            present.map(|it| it.to_alert(0, None)).chain(open.iter().cloned()).any(|it| concerns(&incident, &it));
        (!is_left && !incident.is_open && incident.wall_ms + incident.took_ms > since).then_some(incident)
    }

    /// Records the present problems.
    fn observe(&mut self, problems: &[Problem], now: Moment) {
        let mut before = std::mem::take(&mut self.present);
        for problem in problems {
            let since_ms = problem.since_ms.unwrap_or(now.wall_ms);
            let mut new = Present { problem: problem.clone(), began: now.at, changed: now.at, since_ms };
            if let Some(old) = before.remove(&problem.key) {
                let is_planned = |it: &Problem| it.handling == Handling::Planned;
                new.since_ms = since_ms.min(old.since_ms);
                if is_planned(&old.problem) == is_planned(problem) {
                    new.began = old.began;
                }
                if (old.problem.severity, old.problem.handling) == (problem.severity, problem.handling) {
                    new.changed = old.changed;
                }
            }
            self.present.insert(problem.key.clone(), new);
        }
        self.paused.retain(|_, until| until.is_none_or(|it| it > now.at));
    }

    /// Returns `true` if a message that is due at `time` must be sent now. Otherwise sets the deadline for it.
    fn begin_message(&mut self, alert: &OpenAlert, time: Instant, now: Moment) -> bool {
        let message = (alert.recipient, alert.key.clone());
        let Some(time) = self.paused.get(&message).map_or(Some(time), |until| until.map(|it| it.max(time))) else {
            return false;
        };
        if time > now.at {
            self.due = Some(self.due.map_or(time, |due| due.min(time)));
            return false;
        }
        self.paused.insert(message, None);
        true
    }

    /// Handles the end of the call that has sent a message.
    pub(crate) fn on_sent(
        &mut self,
        member: &mut Member,
        now: Moment,
        (alert, is_open): (OpenAlert, bool),
        has_arrived: bool,
    ) {
        if has_arrived {
            self.record(member, alert, is_open);
        } else {
            self.paused.insert((alert.recipient, alert.key), Some(now.at + RETRY_PAUSE));
        }
    }

    fn record(&mut self, member: &mut Member, alert: OpenAlert, is_open: bool) {
        if member.is_synced() && !member.is_quorate() {
            self.paused.remove(&(alert.recipient, alert.key.clone()));
            api::alert::record_alert(&mut self.own, &alert, is_open);
        } else {
            self.paused.insert((alert.recipient, alert.key.clone()), None);
            member.controller.submit_change(CibChange::Alerted { alert, is_open });
        }
    }

    /// Keeps an open alert until there is quorum.
    pub(crate) fn keep(&mut self, alert: &OpenAlert) {
        api::alert::record_alert(&mut self.own, alert, true);
    }

    /// Handles the delivery of a change of the open alerts.
    pub(crate) fn on_recorded(&mut self, now: Moment, alert: &OpenAlert) {
        if hold(alert.kind) == SHORT_HOLD {
            self.told_ms = now.wall_ms;
        }
        self.paused.remove(&(alert.recipient, alert.key.clone()));
    }
}

/// Returns `true` if an incident is about the node or service of a problem, and has not ended before that began.
fn concerns(incident: &Incident, alert: &OpenAlert) -> bool {
    let is_subject = |name: &str| name.split(':').next() == Some(alert.subject.as_str());
    let is_about = incident.steps.iter().any(|it| it.event.subject.as_deref().is_some_and(is_subject));
    let is_failure = is_about && matches!(alert.kind, ProblemKind::Node | ProblemKind::Service);
    // A paused roll-out, and a node without quorum, are not the subject of the failures.
    (is_failure || matches!(alert.kind, ProblemKind::NoQuorum | ProblemKind::RollOut))
        && incident.wall_ms + incident.took_ms + 1000 >= alert.since_ms
}

/// Describes the outages that a problem has caused, if they have ended and this node still has their events.
fn describe_outages(member: &Member, alert: &OpenAlert) -> Option<String> {
    let all = incidents(member.journal.events_since(alert.since_ms)?.cloned());
    let incident = all.iter().find(|it| !it.outages.is_empty() && concerns(it, alert))?;
    incident.longest_outage()?.down_ms.map(|_| incident.describe_outages())
}

fn describe_problem(member: &Member, now: Moment, problem: &Problem, alert: &OpenAlert) -> Variables {
    let safe = api::problem::Remedy::new("To see what you can do", "paceline status");
    let remedy = problem.remedy.as_ref().map(|it| if it.can_lose_data { &safe } else { it });
    let outages = describe_outages(member, alert).filter(|_| problem.severity < Severity::Critical);
    let mut text = problem.describe(now.wall_ms) + ".";
    let parts = [outages.map(|it| it + "."), Some(problem.reaction.clone()), remedy.map(ToString::to_string)];
    text.extend(parts.into_iter().flatten().filter(|it| !it.is_empty()).map(|it| format!(" {it}")));
    let mut variables = alert.variables(&member.cib().config.cluster.name, "open", text);
    variables.extend(remedy.and_then(|it| it.command.clone()).map(|it| ("command", it)));
    variables
}

fn describe_end(member: &Member, ended_ms: u64, alert: &OpenAlert) -> Variables {
    let span = api::format_long_span(Duration::from_millis(ended_ms.saturating_sub(alert.since_ms)));
    let OpenAlert { kind, subject, .. } = alert;
    let end = match kind {
        ProblemKind::NoQuorum => format!("{subject} has quorum again"),
        ProblemKind::Node if member.cib().config.nodes.contains_key(subject.as_str()) => format!("{subject} is back"),
        ProblemKind::Service => format!("{subject} has no more problem"),
        ProblemKind::Database => format!("the problem with the {subject} has ended"),
        _ if subject.as_str().is_empty() => format!("the {} problem has ended", kind.as_str()),
        _ => format!("the {} problem of {subject} has ended", kind.as_str()),
    };
    let outages = describe_outages(member, alert).map(|it| format!(". {it}")).unwrap_or_default();
    alert.variables(&member.cib().config.cluster.name, "resolved", format!("{end}, after {span}{outages}"))
}
