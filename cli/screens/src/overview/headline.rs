//! Headline that states the worst thing about a cluster or resource.

use super::{Label, Mark, Overview};
use crate::render::time::Clock;
use api::event::{EventKind, IncidentId};
use api::health::{describe_shortage, has_unconfirmed_stop, is_down, is_present};
use api::problem::{Handling, Problem, ProblemKind, Severity};
use api::sentence;
use api::summary::{ClusterActivity, ResourceCondition, Summary};
use api::{join_some, list_services};
use config::ResourceId;

/// Statement at the top of a page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Headline {
    pub(crate) mark: Mark,
    pub(crate) text: String,
    /// Cause, and what the cluster does next; may be empty.
    pub(crate) detail: String,
    pub(crate) incident: Option<IncidentId>,
}

impl Headline {
    pub(crate) fn new(mark: Mark, text: impl Into<String>, detail: impl Into<String>) -> Headline {
        Headline { mark, text: text.into(), detail: detail.into(), incident: None }
    }
}

impl Overview {
    /// Returns the headline of the cluster.
    pub(crate) fn headline(&self, clock: &Clock) -> Headline {
        let summary = match (&self.silent, self.summary.as_deref()) {
            (Some(why), Some(summary)) => {
                let text = format!("No reply from {} since {}", summary.node, clock.moment(self.replied_ms));
                return Headline::new(Mark::Bad, text, format!("What you see is old. {}", sentence(why)));
            }
            (Some(why), None) => return Headline::new(Mark::Bad, "No reply from the cluster", sentence(why)),
            (None, None) => return Headline::new(Mark::Busy, "Waiting for the cluster", ""),
            (None, Some(summary)) => summary,
        };
        if let Some(worst) = summary.problems.first() {
            return self.describe_problem(summary, worst, clock);
        }
        let stopped = Vec::from_iter(summary.resources.iter().filter(|it| it.wanted.instances == 0).map(|it| &it.name));
        let work = summary.procedures.first().map_or_else(|| describe_activity(summary), |it| sentence(it));
        match stopped.len() {
            _ if summary.resources.is_empty() => {
                Headline::new(Mark::Plain, "The cluster has no resources", "To add some: paceline config edit")
            }
            0 => Headline::new(Mark::Done, "All services run", work),
            all if all == summary.resources.len() => {
                Headline::new(Mark::Off, "All services are stopped on purpose", work)
            }
            _ => {
                let detail = format!("Stopped on purpose: {}. {work}", list_services(&stopped));
                Headline::new(Mark::Done, "All wanted services run", detail.trim_end())
            }
        }
    }

    /// Describes the effect of a problem. Its cause is in "Needs you".
    fn describe_problem(&self, summary: &Summary, problem: &Problem, clock: &Clock) -> Headline {
        let fenced = self.last_fencing(problem.subject.as_str()).filter(|_| problem.kind == ProblemKind::Node);
        let past = self.events.last_incident().filter(|it| fenced.is_some_and(|event| event.incident == Some(it.id)));
        let is_calm = summary.problems.iter().all(|it| it.severity == Severity::Warning);
        let parts = [
            problem.since_ms.filter(|_| problem.down.is_empty()).map(|it| format!("Since {}", clock.moment(it))),
            past.as_ref().filter(|_| is_calm).map(api::incident::Incident::describe_outages),
            Some(problem.reaction.clone()).filter(|it| !it.is_empty()),
        ];
        let detail = Vec::from_iter(parts.iter().flatten().map(|it| summary.sentence(it))).join(" ");
        let text = summary.sentence(&problem.headline(clock.now_ms()));
        let headline = Headline::new(problem_mark(problem), text.trim_end_matches('.'), detail);
        Headline { incident: problem.incident.or(past.map(|it| it.id)), ..headline }
    }

    /// Returns the fencing of a node, unless the node has been a member since then.
    pub(super) fn last_fencing(&self, node: &str) -> Option<&api::event::Event> {
        let fenced = self.events.last(EventKind::Fenced, Some(node))?;
        self.events.last(EventKind::View, Some(node)).is_none_or(|it| it.number < fenced.number).then_some(fenced)
    }

    /// Returns the facts next to the headline, each with its name.
    pub(crate) fn facts(&self) -> Vec<(&'static str, Label)> {
        let Some(summary) = self.summary.as_deref() else { return Vec::new() };
        let quorum = &summary.quorum;
        let votes = Label::plain(format!("{} of {} votes", quorum.votes, quorum.expected));
        let online = summary.nodes.iter().filter(|it| is_present(it.state)).count();
        vec![
            match quorum.quorate {
                true => ("Quorate", Label { mark: (quorum.votes < quorum.expected).then_some(Mark::Warn), ..votes }),
                false => ("No quorum", Label { mark: Some(Mark::Bad), ..votes }),
            },
            ("Nodes", Label::plain(format!("{online} of {} online", summary.nodes.len()))),
            ("Configuration", Label::plain(summary.revision)),
        ]
    }
}

/// Describes the remaining work of the cluster as a sentence; empty if it is idle.
fn describe_activity(summary: &Summary) -> String {
    match &summary.activity {
        ClusterActivity::Idle => String::new(),
        ClusterActivity::Busy(words) => format!("In progress: {words}."),
    }
}

pub(super) fn problem_mark(problem: &Problem) -> Mark {
    match (problem.severity, problem.handling) {
        (Severity::Critical, _) => Mark::Bad,
        (Severity::Warning, Handling::Planned) => Mark::Busy,
        (Severity::Warning, _) => Mark::Warn,
    }
}

/// Returns the headline of a resource, group or clone, if it exists.
pub(crate) fn describe_resource(summary: &Summary, name: &ResourceId, clock: &Clock) -> Option<Headline> {
    let parts = Vec::from_iter(summary.resources.iter().filter(|it| it.has_name(name)));
    let part = *parts.iter().max_by_key(|it| super::matrix::state_label(summary, it, clock).mark)?;
    if !summary.quorum.quorate && !part.is_serving() {
        let detail = "There is no quorum here. It may run on nodes that this one cannot reach.";
        return Some(Headline::new(Mark::Unclean, format!("{name} does not run in this partition"), detail));
    }
    let problem = summary.problems.iter().find(|it| it.resources.contains(&part.name));
    let own = if parts.len() == 1 || part.state == ResourceCondition::Started { name } else { &part.name };
    let running = part.instances.iter().filter(|it| it.state.is_up());
    let (mark, state) = match (describe_shortage(part), part.state) {
        _ if is_down(part) => {
            let label = super::matrix::state_label(summary, part, clock);
            let text = match (label.text.as_str(), label.note.as_str()) {
                ("down", "") | ("blocked", _) => format!("is {}", label.text),
                ("down", span) => format!("has been down for {span}"),
                ("failed", _) => "has failed".to_owned(),
                (text, _) => text.to_owned(),
            };
            (Mark::Bad, text)
        }
        (_, ResourceCondition::Starting | ResourceCondition::Stopping) => (Mark::Busy, format!("is {}", part.state)),
        (Some(shortage), _) => (Mark::Warn, shortage),
        (None, ResourceCondition::Degraded) => (Mark::Warn, "is degraded".to_owned()),
        _ if has_unconfirmed_stop(part) => (Mark::Warn, "may still run".to_owned()),
        _ if part.instances.iter().any(|it| it.unmonitored) => (Mark::Warn, "is not monitored".to_owned()),
        _ if !part.managed => (Mark::Warn, "is unmanaged".to_owned()),
        (None, ResourceCondition::Started) if part.promoted.is_empty() => {
            (Mark::Done, format!("runs on {}", join_some(running.map(|it| &it.node))))
        }
        (None, ResourceCondition::Started) => (Mark::Done, format!("is promoted on {}", join_some(&part.promoted))),
        _ if part.disabled => (Mark::Off, "is disabled".to_owned()),
        (None, state) => (Mark::Off, format!("is {state}")),
    };
    let parts = match (problem, &part.note, part.since_ms) {
        (Some(it), ..) if it.cause.is_empty() => vec![it.title.clone(), it.reaction.clone()],
        (Some(it), ..) => vec![it.cause.clone(), it.reaction.clone()],
        (_, Some(note), _) => vec![format!("{}: {note}", part.name)],
        (.., since) => Vec::from_iter(since.map(|it| format!("Since {}", clock.moment(it)))),
    };
    let detail = Vec::from_iter(parts.iter().map(|it| summary.sentence(it))).join(" ");
    let headline = Headline::new(mark, format!("{own} {state}"), detail.trim_end());
    Some(Headline { incident: problem.and_then(|it| it.incident), ..headline })
}
