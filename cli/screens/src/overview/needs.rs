//! "Needs you": the problems of `paceline health` that an operator must solve, without those that follow from others.

use super::headline::{cannot_start, describe_activity, describe_next_step};
use super::{Action, Button, Label, Mark, Overview, Place, join_some, sentence};
use crate::render::time::{Clock, format_long_span};
use api::health::{Health, Problem, ProblemSource, is_down, left_running_on, sorted_problems};
use api::risk::{Risk, RiskKind};
use api::summary::{
    FailureSummary, FencingSummary, NodeCondition, NodeSummary, ResourceCondition, ResourceSummary, Summary,
};
use api::{format_count, join_names};
use resource_agents::first_error;
use std::collections::BTreeSet;

/// Subject of the risk that the next failure of a node costs quorum.
const NEXT_FAILURE: &str = "next-failure";

/// Problem that needs an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Need {
    pub(crate) mark: Mark,
    /// Sentence that states what has failed.
    pub(crate) title: String,
    /// Cause, and what the cluster does next; may be empty.
    pub(crate) detail: String,
    /// Command that helps, unless `detail` contains it.
    pub(crate) command: Option<String>,
    pub(crate) button: Option<Button>,
}

impl Need {
    fn new(mark: Mark, title: String, detail: String) -> Need {
        Need { mark, title, detail, command: None, button: None }
    }

    /// Returns the detail, followed by the command.
    pub(crate) fn text(&self) -> String {
        let command = self.command.as_ref().map(|it| format!(" `{it}`")).unwrap_or_default();
        self.detail.clone() + &command
    }
}

impl Overview {
    /// Returns the problems that need an operator, the worst first.
    pub(crate) fn needs(&self, clock: &Clock) -> Vec<Need> {
        let Some(summary) = self.summary.as_deref() else { return Vec::new() };
        let mut resources = BTreeSet::new();
        let need = |problem: Problem| match problem.source {
            // With two nodes, quorum only waits for this fencing.
            ProblemSource::Quorum
                if summary
                    .fencing
                    .iter()
                    .any(|it| it.failed_attempts > 0 && Some(&it.node) == summary.quorum.opponent.as_ref()) =>
            {
                None
            }
            ProblemSource::Quorum => summary.dc.as_ref().map(|_| quorum_need(summary, &problem)),
            ProblemSource::Fencing(index) => self.fencing_need(&summary.fencing[index], clock),
            ProblemSource::Risk(index) => Some(self.risk_need(summary, &summary.risks[index], problem.health)),
            ProblemSource::PlannedWork => None,
            // Without quorum, nodes and resources only show its effects.
            _ if !summary.quorum.quorate => None,
            ProblemSource::Node(index) => self.node_need(summary, &summary.nodes[index]),
            ProblemSource::Resource(index) => {
                let resource = &summary.resources[index];
                resource_need(summary, resource, &problem).filter(|_| resources.insert(resource.name.as_str()))
            }
            ProblemSource::Failure(index) => {
                let name = summary.failures[index].resource.base_name();
                let resource = summary.resources.iter().find(|it| it.name.as_str() == name)?;
                resources.insert(name).then(|| failure_need(summary, resource, Mark::Warn))?
            }
        };
        // A risk about a service that is down, or about its node, is the cause, and has the remedy.
        let down = Vec::from_iter(summary.resources.iter().filter(|it| is_down(it)));
        let holds_service = |node: &str| down.iter().flat_map(|it| &it.nodes).any(|it| it.as_str() == node);
        let mut problems = sorted_problems(summary);
        problems.sort_by_key(|it| match it.source {
            ProblemSource::Quorum | ProblemSource::Fencing(_) => 0,
            ProblemSource::Risk(_) if it.health == Health::Critical || holds_service(&it.about) => 1,
            ProblemSource::Risk(index) if summary.risks[index].kind == RiskKind::Ticket => 1,
            _ => 2,
        });
        problems.into_iter().filter_map(need).collect()
    }

    fn fencing_need(&self, fencing: &FencingSummary, clock: &Clock) -> Option<Need> {
        let FencingSummary { node, failed_attempts, last_failure, next_attempt_ms, .. } = fencing;
        let quorum = &self.summary.as_ref()?.quorum;
        let quorate = quorum.quorate || quorum.opponent.as_ref() == Some(node);
        if *failed_attempts == 0 && (next_attempt_ms.is_some() || !quorate) {
            return None;
        }
        let next = match next_attempt_ms.map(|ms| clock.at(ms).since(clock.now_ms())) {
            None => "no node can try now".to_owned(),
            Some(pause) if pause.as_secs() == 0 => "tries again now".to_owned(),
            Some(pause) => format!("tries again in {}", format_long_span(pause)),
        };
        let why = last_failure.as_deref().unwrap_or("no fence device is usable").trim_end_matches('.');
        let detail =
            format!("{why}. The cluster has tried {}, and {next}.", format_count(*failed_attempts as usize, "time"));
        let title = format!("Fencing of {node} fails. Repair the fence device, or switch the host off and confirm it.");
        let confirm = Action::Confirm(node.clone());
        Some(Need {
            command: quorate.then(|| confirm.line()),
            button: self.button(confirm).or_else(|| Some(Button::page("Show fencing", Place::Fencing))),
            ..Need::new(Mark::Bad, title, detail)
        })
    }

    fn node_need(&self, summary: &Summary, node: &NodeSummary) -> Option<Need> {
        let NodeSummary { name, state, note, .. } = node;
        let has_vote = summary.quorum.voters.get(name).is_some_and(|votes| *votes > 0);
        let detail = match state {
            _ if summary.fencing.iter().any(|it| it.node == *name) || summary.reboots.takes_down(name) => return None,
            NodeCondition::Leaving => return None,
            NodeCondition::Unclean => {
                note.clone().unwrap_or_else(|| "it was lost, and may still run services".to_owned())
            }
            // That risk names the node, with the same remedy.
            _ if has_vote && summary.risks.iter().any(|it| it.subject == NEXT_FAILURE) => return None,
            _ if let Some(resource) = &node.guest_of => format!("it is a guest of the resource {resource}"),
            _ => "switch the host on, or run there: paceline cluster start".to_owned(),
        };
        let button = Some(Button::page(format!("Show {name}"), Place::Node(name.clone())));
        Some(Need { button, ..Need::new(Mark::Warn, format!("{name} is {state}."), sentence(&detail)) })
    }

    fn risk_need(&self, summary: &Summary, risk: &Risk, health: Health) -> Need {
        let (title, mut detail) = split_risk(summary, &risk.text);
        // Its remedy is to start the node that must first be confirmed off.
        if risk.subject == NEXT_FAILURE && !summary.fencing.is_empty() {
            detail.clear();
        }
        let action = risk.remedy.as_ref().and_then(|line| Action::parse(line, ""));
        let button = action.and_then(|it| self.button(it)).or_else(|| match risk.kind {
            RiskKind::Fencing => Some(Button::page("Show fencing", Place::Fencing)),
            RiskKind::Quorum | RiskKind::Arbiter => Some(Button::page("Show quorum", Place::Quorum)),
            RiskKind::Link | RiskKind::Address => Some(Button::page("Show links", Place::Links)),
            _ => None,
        });
        Need { button, ..Need::new(if health == Health::Critical { Mark::Bad } else { Mark::Warn }, title, detail) }
    }

    /// Returns the heading of [`Overview::checks`].
    pub(crate) fn checks_title(&self) -> &'static str {
        if self.silent.is_some() { "Nothing needed you at the last reply" } else { "Nothing needs you" }
    }

    /// Returns what was checked, for an overview on which nothing needs an operator.
    pub(crate) fn checks(&self, clock: &Clock) -> Vec<Label> {
        let Some(summary) = self.summary.as_deref() else { return Vec::new() };
        if sorted_problems(summary).iter().any(|it| it.health > Health::Ok) {
            return vec![match describe_activity(summary) {
                work if work.is_empty() => Label::new(Mark::Warn, "Planned work is not complete"),
                work => Label::new(Mark::Busy, "The cluster continues by itself").with_note(work),
            }];
        }
        let (quorum, mut checks) = (&summary.quorum, Vec::new());
        if quorum.voters.values().filter(|votes| **votes > 0).count() > 1 {
            let services = "For the services, run: paceline check";
            checks.push(Label::new(Mark::Done, "Quorum survives a loss").with_note(services));
            checks.push(Label::new(Mark::Done, "No link is down").with_note("As the members report"));
        }
        checks.push(Label::new(Mark::Done, "No fencing problem").with_note("As the last checks show"));
        checks.extend(self.events.last_incident().map(|it| {
            let label = Label::new(Mark::Plain, format!("Incident {}, {}", it.id, clock.ago(it.wall_ms)));
            label.with_note(super::describe_outages(&it)).linked(Place::Incident(it.id))
        }));
        checks
    }
}

fn quorum_need(summary: &Summary, problem: &Problem) -> Need {
    let away = join_some(summary.nodes.iter().filter(|it| !it.state.is_member() && !it.is_remote).map(|it| &it.name));
    let title = match away.as_str() {
        "" => "This partition has no quorum.".to_owned(),
        away => format!("Check {away}, and the network between the nodes."),
    };
    Need {
        command: (!problem.text.contains(": paceline")).then(|| "paceline quorum status".to_owned()),
        button: Some(Button::page("Show quorum", Place::Quorum)),
        ..Need::new(Mark::Bad, title, sentence(&problem.text))
    }
}

fn resource_need(summary: &Summary, resource: &ResourceSummary, problem: &Problem) -> Option<Need> {
    let mark = if problem.health == Health::Critical { Mark::Bad } else { Mark::Warn };
    let has_failed = |it: &ResourceSummary| has_failed(summary, it);
    let is_primary = |it: &&ResourceSummary| {
        it.group.is_some() && it.group == resource.group || resource.with.iter().any(|name| it.has_name(name))
    };
    if has_failed(resource) {
        return failure_need(summary, resource, mark);
    }
    // The lost node has its own entry.
    let is_lost = !resource.managed
        && summary.nodes.iter().any(|it| it.state == NodeCondition::Unclean && resource.nodes.contains(&it.name));
    let is_planned = resource.missing() > 0
        && resource.planned.len() >= resource.wanted.instances
        && summary.activity != api::summary::ClusterActivity::Idle
        && resource.state != ResourceCondition::Blocked
        && resource.wait_reason.is_none();
    // It has a node, so it can only wait for another resource.
    let waits = resource.planned.len() > resource.instances.len()
        && summary.resources.iter().any(|it| is_down(it) && has_failed(it));
    // The overrides show maintenance as planned work.
    let is_maintained = mark == Mark::Warn && resource.instances.iter().any(|it| it.unmonitored && !it.outdated);
    if is_planned
        || waits
        || is_lost
        || is_maintained
        || summary.fencing.iter().any(|it| resource.nodes.contains(&it.node))
        || summary.resources.iter().filter(is_primary).any(|it| is_down(it) && has_failed(it))
    {
        return None;
    }
    let name = &resource.name;
    let (detail, command) = match left_running_on(summary, resource) {
        Some(node) => (format!("If the host is on, run on {node}:"), Some("paceline cluster start".to_owned())),
        None => (String::new(), unmanaged_remedy(summary, resource)),
    };
    Some(Need {
        command: Some(command.unwrap_or_else(|| format!("paceline explain {name}"))),
        button: Some(Button::page(format!("Show {name}"), Place::Resource(name.clone(), None))),
        ..Need::new(mark, problem.text.clone(), detail)
    })
}

/// Returns the command without which the cluster does not start a resource that is down and unmanaged.
fn unmanaged_remedy(summary: &Summary, resource: &ResourceSummary) -> Option<String> {
    let names = [Some(&resource.name), resource.group.as_ref(), resource.clone.as_ref()].into_iter().flatten();
    let undo = names
        .map(|it| format!("paceline resource manage {it}"))
        .find(|line| summary.overrides.iter().any(|it| it.undo == *line));
    (!resource.managed && is_down(resource))
        .then(|| undo.unwrap_or_else(|| format!("paceline explain {}", resource.name)))
}

fn failure_need(summary: &Summary, resource: &ResourceSummary, mark: Mark) -> Option<Need> {
    let (name, last) = (&resource.name, failures_of(summary, resource).next_back()?);
    let nodes =
        join_some(BTreeSet::from_iter(failures_of(summary, resource).filter(|it| !it.is_over).map(|it| &it.node)));
    let title = if cannot_start(summary, resource) {
        format!("{name} cannot start on any node. Correct the cause, then clean up.")
    } else if resource.missing() == 0 && resource.is_serving() {
        format!("{name} failed on {nodes}, and runs on {} now.", join_names(&resource.nodes))
    } else {
        format!("{name} failed on {nodes}. {}", describe_next_step(summary, resource))
    };
    Some(Need {
        command: Some(unmanaged_remedy(summary, resource).unwrap_or_else(|| Action::Cleanup(name.clone()).line())),
        button: Some(Button::page(format!("Show {name}"), Place::Resource(name.clone(), None))),
        ..Need::new(mark, title.trim_end().to_owned(), format!("{}: {}", last.node, describe_failure(last)))
    })
}

/// Returns `true` if failures may be the reason for the state of a primitive.
pub(super) fn has_failed(summary: &Summary, resource: &ResourceSummary) -> bool {
    resource.state != ResourceCondition::Stopped && failures_of(summary, resource).any(|it| !it.is_over)
}

/// Returns the failures of all instances of a primitive, newest last.
pub(crate) fn failures_of<'s>(
    summary: &'s Summary,
    resource: &'s ResourceSummary,
) -> impl DoubleEndedIterator<Item = &'s FailureSummary> {
    summary.failures.iter().filter(|it| it.resource.base_name() == resource.name.as_str())
}

/// Describes a failure, with the first error that the service has printed.
pub(crate) fn describe_failure(failure: &FailureSummary) -> String {
    match first_error(&failure.log).filter(|line| !failure.last.contains(&line.text)) {
        Some(line) => format!("{}: {}", failure.last, line.text),
        None => failure.last.clone(),
    }
}

/// Returns the first sentence of a risk, and the rest. A name at the start keeps its case.
pub(super) fn split_risk(summary: &Summary, text: &str) -> (String, String) {
    let end = [". ", "; "].iter().filter_map(|it| text.find(it)).min();
    let (first, rest) = end.map_or((text, ""), |end| (&text[..end], &text[end + 2..]));
    let cased = |text: &str| {
        let word = text.split([' ', ':', ',']).next().unwrap_or_default();
        let is_name = summary.nodes.iter().any(|it| it.name.as_str() == word)
            || word.parse().is_ok_and(|name| summary.resources.iter().any(|it| it.has_name(&name)))
            || !word.chars().all(|it| it.is_ascii_alphabetic());
        if is_name { text.to_owned() } else { crate::render::text::capitalize(text) }
    };
    (cased(first) + if end.is_some() { "." } else { "" }, cased(rest))
}
