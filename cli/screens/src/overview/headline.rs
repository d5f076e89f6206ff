//! Headline that states the worst thing about a cluster or resource.

use super::needs::{describe_failure, failures_of, has_failed, split_risk};
use super::{Label, Mark, Overview, join_some, sentence};
use crate::render::status::describe_quorum;
use crate::render::time::{Clock, format_long_span};
use api::event::{EventKind, IncidentId};
use api::format_count;
use api::health::{
    Health, Problem, ProblemSource, describe_shortage, down_resources, has_failed_instance, has_unconfirmed_stop,
    is_down, is_present, left_running_on, sorted_problems,
};
use api::incident::Incident;
use api::summary::{ClusterActivity, NodeCondition, ResourceCondition, ResourceSummary, Summary};
use config::ResourceId;
use std::time::Duration;

/// Maximum time between the starts of outages that are stated with one duration, in milliseconds.
const SAME_TIME_MS: u64 = 2000;

/// Maximum length of the names in a headline, in bytes.
const MAX_NAMES_LENGTH: usize = 60;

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
        if !summary.quorum.quorate {
            return self.describe_lost_quorum(summary, clock);
        }
        let problems = sorted_problems(summary);
        let runs_twice = |it: &&Problem| matches!(it.source, ProblemSource::Risk(_)) && it.health == Health::Critical;
        if let Some(problem) = problems.iter().find(runs_twice) {
            return Headline::new(Mark::Bad, "A service runs twice", split_risk(summary, &problem.text).0);
        }
        let down = down_resources(summary.resources.iter());
        if !down.is_empty() {
            return describe_outage(summary, &down, clock);
        }
        let rank = |it: &&Problem| match it.source {
            ProblemSource::Quorum | ProblemSource::Fencing(_) => 0,
            ProblemSource::Resource(_) => 1,
            ProblemSource::Failure(_) => 2,
            ProblemSource::Node(_) => 3,
            ProblemSource::Risk(_) | ProblemSource::PlannedWork => 4,
        };
        match problems.iter().filter(|it| it.health > Health::Ok).min_by_key(rank) {
            Some(problem) => self.describe_problem(summary, problem, clock),
            None if summary.resources.is_empty() => {
                Headline::new(Mark::Plain, "The cluster has no resources", "To add some: paceline config edit")
            }
            None => {
                let stopped = Vec::from_iter(summary.resources.iter().filter(|it| it.wanted.instances == 0));
                let work = summary.procedures.first().map_or_else(|| describe_activity(summary), |it| sentence(it));
                match &stopped[..] {
                    [] => Headline::new(Mark::Done, "All services run", work),
                    all if all.len() == summary.resources.len() => {
                        Headline::new(Mark::Off, "All services are stopped on purpose", work)
                    }
                    some => {
                        let detail = format!("Stopped on purpose: {}. {work}", join_some(short_names(summary, some)));
                        Headline::new(Mark::Done, "All wanted services run", detail.trim_end())
                    }
                }
            }
        }
    }

    fn describe_lost_quorum(&self, summary: &Summary, clock: &Clock) -> Headline {
        let node = &summary.node;
        if summary.dc.is_none() {
            return Headline::new(Mark::Warn, format!("{node} has no quorum yet"), describe_activity(summary));
        }
        let since = self.events.last(EventKind::Quorum, None).map(|it| format!(" since {}", clock.moment(it.wall_ms)));
        let text = match since {
            Some(since) => format!("{node} has had no quorum{since}"),
            None => format!("{node} has no quorum"),
        };
        let away = Vec::from_iter(summary.nodes.iter().filter(|it| it.state == NodeCondition::Unclean));
        let detail = match &away[..] {
            [] => sentence(&describe_quorum(&summary.quorum)),
            away => format!(
                "It cannot reach {}, which may still run the services. Nothing is started here.",
                join_some(away.iter().map(|it| &it.name))
            ),
        };
        Headline::new(Mark::Bad, text, detail)
    }

    /// Describes a problem while no service is down.
    fn describe_problem(&self, summary: &Summary, problem: &Problem, clock: &Clock) -> Headline {
        let calm = format!("No service is down now. {}", describe_activity(summary));
        let (about, calm) = (&problem.about, calm.trim_end());
        match problem.source {
            ProblemSource::Fencing(_) if problem.health == Health::Critical => {
                Headline::new(Mark::Bad, format!("Fencing of {about} fails"), calm)
            }
            ProblemSource::Fencing(_) => Headline::new(Mark::Warn, format!("{about} is being fenced"), calm),
            ProblemSource::Resource(index) if is_unmonitored(&summary.resources[index]) => {
                let names =
                    short_names(summary, &Vec::from_iter(summary.resources.iter().filter(|it| is_unmonitored(it))));
                let text =
                    format!("{} {} not monitored", list_services(&names), if names.len() == 1 { "is" } else { "are" });
                Headline::new(
                    Mark::Warn,
                    text,
                    "The cluster notices no failure during maintenance, and recovers nothing.",
                )
            }
            ProblemSource::Resource(index) => {
                let resource = &summary.resources[index];
                describe_resource(summary, &resource.name, clock)
                    .unwrap_or_else(|| Headline::new(Mark::Warn, about, ""))
            }
            ProblemSource::Failure(index) => {
                let failure = &summary.failures[index];
                let text = format!("{about} failed on {} at {}", failure.node, clock.moment(failure.wall_ms));
                Headline::new(Mark::Warn, text, calm)
            }
            ProblemSource::Node(index) => {
                let state = summary.nodes[index].state;
                let fenced = self.last_fencing(about).filter(|_| state == NodeCondition::Offline);
                let incident =
                    self.events.last_incident().filter(|it| fenced.is_some_and(|event| event.incident == Some(it.id)));
                let history = incident.map(|it| format!("Cause: {}. {}. ", it.cause, describe_outages(&it)));
                let since = fenced.map(|it| format!("{about} was confirmed off at {}. ", clock.moment(it.wall_ms)));
                let detail = format!("{calm} {}{}", since.unwrap_or_default(), history.unwrap_or_default())
                    .trim_end()
                    .to_owned();
                let headline = Headline::new(Mark::Warn, format!("{about} is {state}"), detail);
                Headline { incident: fenced.and_then(|it| it.incident), ..headline }
            }
            ProblemSource::Quorum | ProblemSource::Risk(_) | ProblemSource::PlannedWork => {
                Headline::new(Mark::Warn, split_risk(summary, &problem.text).0.trim_end_matches('.'), calm)
            }
        }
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
pub(super) fn describe_activity(summary: &Summary) -> String {
    match &summary.activity {
        ClusterActivity::Idle => String::new(),
        ClusterActivity::Busy(words) => format!("In progress: {words}."),
    }
}

/// Returns the names of some primitives. A group replaces its members if all of them are included.
fn short_names<'s>(summary: &'s Summary, some: &[&'s ResourceSummary]) -> Vec<&'s ResourceId> {
    let mut names = Vec::new();
    for resource in some {
        let is_member = |it: &&ResourceSummary| it.group == resource.group;
        let is_whole =
            || some.iter().copied().filter(is_member).count() == summary.resources.iter().filter(is_member).count();
        let name = resource.group.as_ref().filter(|_| is_whole()).unwrap_or(&resource.name);
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

/// Names services in a headline, or counts them if their names would hide the rest of it.
fn list_services(names: &[&ResourceId]) -> String {
    Some(join_some(names))
        .filter(|it| it.len() <= MAX_NAMES_LENGTH || names.len() == 1)
        .unwrap_or_else(|| format_count(names.len(), "service"))
}

fn is_unmonitored(resource: &ResourceSummary) -> bool {
    resource.instances.iter().any(|it| it.unmonitored)
}

/// Describes the outages of an incident, as a sentence without its full stop.
pub(crate) fn describe_outages(incident: &Incident) -> String {
    let down = Vec::from_iter(incident.outages.iter().filter(|it| it.down_ms.is_none()).map(|it| &it.service));
    let all = Vec::from_iter(incident.outages.iter().map(|it| &it.service));
    match incident.longest_outage().map(|it| it.down_ms.map(|ms| format_long_span(Duration::from_millis(ms)))) {
        None if incident.possible_outages().next().is_none() && incident.shortages.is_empty() => {
            "No outage began in this incident".to_owned()
        }
        None => "No outage was measured".to_owned(),
        Some(None) => format!("{} {} still down", list_services(&down), if down.len() == 1 { "is" } else { "are" }),
        Some(Some(span)) if all.len() == 1 => format!("{} was down for {span}", all[0]),
        Some(Some(span)) => format!("{} were down for up to {span}", list_services(&all)),
    }
}

/// Returns the time since which a resource is down, in milliseconds since 1970. A stop by an operator has no outage.
pub(super) fn down_since(resource: &ResourceSummary) -> Option<u64> {
    let stopped = resource.since_ms.filter(|_| resource.state == ResourceCondition::Stopped && is_down(resource));
    resource.outage.as_ref().map(|it| it.down_since_ms).or(stopped)
}

/// Formats the time for which a resource has been down, if it is known.
pub(super) fn format_outage(resource: &ResourceSummary, clock: &Clock) -> Option<String> {
    let over = if resource.outage.as_ref().is_some_and(|it| it.began_earlier) { "over " } else { "" };
    Some(format!("{over}{}", format_long_span(clock.since(down_since(resource)?))))
}

/// Describes services that are down: since when, why, and what happens next.
fn describe_outage(summary: &Summary, down: &[&ResourceSummary], clock: &Clock) -> Headline {
    let (left, certain): (Vec<_>, Vec<_>) = down.iter().copied().partition(|it| left_running_on(summary, it).is_some());
    let down = if certain.is_empty() { &left } else { &certain };
    let names = short_names(summary, down);
    let (are, have) = if names.len() == 1 { ("is", "has") } else { ("are", "have") };
    let (names, times) = (list_services(&names), down.iter().filter_map(|it| Some((down_since(it)?, it))));
    let may_run = |it: &&ResourceSummary| has_failed_instance(it);
    let text =
        match times.clone().min_by_key(|(ms, _)| *ms).and_then(|(ms, it)| Some((ms, it, format_outage(it, clock)?))) {
            _ if certain.is_empty() => format!("{names} may be down"),
            first if down.iter().any(may_run) => {
                let or_down = if down.iter().all(may_run) { String::new() } else { format!(" or {are} down") };
                let since = first.map(|(.., span)| format!(", beginning {span} ago")).unwrap_or_default();
                format!("{names} {have} failed{or_down}{since}")
            }
            None => format!("{names} {are} down"),
            Some((ms, _, span)) if times.filter(|(other, _)| *other <= ms + SAME_TIME_MS).count() == down.len() => {
                format!("{names} {have} been down for {span}")
            }
            Some((_, first, span)) => format!("{names} {are} down, {} for {span}", first.name),
        };
    let first = down.iter().flat_map(|it| &it.outage).min_by_key(|it| it.down_since_ms);
    let awaited =
        summary.fencing.iter().map(|it| &it.node).filter(|node| down.iter().any(|it| it.nodes.contains(node)));
    let failed = down
        .iter()
        .filter(|it| has_failed(summary, it))
        .filter_map(|it| Some((it, failures_of(summary, it).next_back()?)));
    let detail = match (Vec::from_iter(awaited), failed.max_by_key(|(_, failure)| failure.wall_ms)) {
        (nodes, _) if !nodes.is_empty() => {
            let is_lost = |node: &&_| summary.nodes.iter().any(|it| it.name == **node && !it.state.is_member());
            let (was, it_is) = if nodes.len() == 1 { ("was", "it is") } else { ("were", "they are") };
            let cause = if nodes.iter().all(is_lost) { format!("{was} lost") } else { "must be fenced".to_owned() };
            format!("{} {cause}. The failover waits until {it_is} confirmed off.", join_some(nodes))
        }
        (_, Some((resource, failure))) => {
            format!("{} failed on {}. {}", failure.resource, failure.node, describe_next_step(summary, resource))
        }
        (_, None) if down.len() == 1 => describe_next_step(summary, down[0]),
        (_, None) => {
            format!("{}: {}", down[0].name, down[0].note.clone().unwrap_or_else(|| summary.activity.to_string()))
        }
    };
    Headline { mark: Mark::Bad, text, detail, incident: first.map(|it| it.incident) }
}

/// Returns `true` if a primitive has failed, and no node is left for it.
pub(super) fn cannot_start(summary: &Summary, resource: &ResourceSummary) -> bool {
    resource.state == ResourceCondition::Failed
        && resource.managed
        && resource.planned.is_empty()
        && resource.instances.is_empty()
        && failures_of(summary, resource).next().is_some()
}

/// Describes what the cluster does about a primitive that is not as it should be.
pub(super) fn describe_next_step(summary: &Summary, resource: &ResourceSummary) -> String {
    match &resource.note {
        _ if cannot_start(summary, resource) => "No node is left on which the cluster would try again.".to_owned(),
        Some(note) => format!("{}: {note}", resource.name),
        None if resource.planned.len() > resource.running().instances => describe_activity(summary),
        None => describe_shortage(resource).map_or_else(String::new, |it| format!("It {it}, and no start is planned.")),
    }
}

/// Returns the headline of a resource, group or clone, if it exists.
pub(crate) fn describe_resource(summary: &Summary, name: &ResourceId, clock: &Clock) -> Option<Headline> {
    let parts = Vec::from_iter(summary.resources.iter().filter(|it| it.has_name(name)));
    let down = down_resources(parts.iter().copied());
    let part = *parts.iter().max_by_key(|it| super::matrix::state_label(summary, it, clock).mark)?;
    if !summary.quorum.quorate && !part.is_serving() {
        let detail = "There is no quorum here. It may run on nodes that this one cannot reach.";
        return Some(Headline::new(Mark::Unclean, format!("{name} does not run in this partition"), detail));
    }
    if !down.is_empty() {
        return Some(describe_outage(summary, &down, clock));
    }
    let own = if parts.len() == 1 || part.state == ResourceCondition::Started { name } else { &part.name };
    let running = part.instances.iter().filter(|it| it.state.is_up());
    let (mark, state) = match (describe_shortage(part), part.state) {
        (_, ResourceCondition::Starting | ResourceCondition::Stopping) => (Mark::Busy, format!("is {}", part.state)),
        (Some(shortage), _) => (Mark::Warn, shortage),
        (None, ResourceCondition::Degraded) => (Mark::Warn, "is degraded".to_owned()),
        _ if has_unconfirmed_stop(part) => (Mark::Warn, "may still run".to_owned()),
        _ if is_unmonitored(part) => (Mark::Warn, "is not monitored".to_owned()),
        _ if !part.managed => (Mark::Warn, "is unmanaged".to_owned()),
        (None, ResourceCondition::Started) if part.promoted.is_empty() => {
            (Mark::Done, format!("runs on {}", join_some(running.map(|it| &it.node))))
        }
        (None, ResourceCondition::Started) => (Mark::Done, format!("is promoted on {}", join_some(&part.promoted))),
        _ if part.disabled => (Mark::Off, "is disabled".to_owned()),
        (None, state) => (Mark::Off, format!("is {state}")),
    };
    let failures = Vec::from_iter(failures_of(summary, part).filter(|it| !it.is_over));
    let detail = match (&part.note, failures.last(), part.since_ms) {
        (Some(note), ..) => format!("{}: {note}", part.name),
        (_, Some(last), _) => {
            let count = format_count(failures.iter().map(|it| it.count as usize).sum(), "time");
            format!("It failed {count}, last on {}: {}", last.node, describe_failure(last))
        }
        (_, _, Some(since)) => format!("Since {}.", clock.moment(since)),
        _ => String::new(),
    };
    Some(Headline::new(mark, format!("{own} {state}"), detail))
}
