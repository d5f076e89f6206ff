//! "Needs you": the problems of the cluster, each with its button.

use super::headline::problem_mark;
use super::{Action, Button, Label, Mark, Overview, Place};
use crate::render::time::Clock;
use api::problem::{Handling, Problem, ProblemKind};
use api::summary::Summary;

/// Entry for a problem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Need {
    /// Key of the problem.
    pub(crate) key: String,
    pub(crate) mark: Mark,
    /// Sentence that states the cause.
    pub(crate) title: String,
    /// Reaction of the cluster unless the headline has it, and the words before the command; may be empty.
    pub(crate) detail: String,
    /// Command that helps.
    pub(crate) command: Option<String>,
    pub(crate) button: Option<Button>,
}

impl Need {
    /// Returns the detail, followed by the command.
    pub(crate) fn text(&self) -> String {
        let command = self.command.as_ref().map(|it| format!(" `{it}`")).unwrap_or_default();
        self.detail.clone() + &command
    }
}

impl Overview {
    /// Returns an entry for each problem, the worst first. The headline has the effect and the reaction of that one.
    pub(crate) fn needs(&self, clock: &Clock) -> Vec<Need> {
        let Some(summary) = self.summary.as_deref() else { return Vec::new() };
        let need = |(index, it): (usize, &Problem)| {
            let is_headline = index == 0 && self.silent.is_none();
            let title =
                if is_headline && !it.cause.is_empty() { it.cause.clone() } else { it.describe(clock.now_ms()) };
            let reaction = if is_headline { String::new() } else { it.reaction.clone() };
            let command = it.remedy.as_ref().and_then(|it| it.command.clone());
            let advice =
                it.remedy.iter().map(|it| format!(" {}{}", it.advice, if command.is_some() { ':' } else { '.' }));
            Need {
                key: it.key.clone(),
                mark: problem_mark(it),
                title: summary.sentence(&title),
                detail: (reaction + &String::from_iter(advice)).trim_start().to_owned(),
                button: self.problem_button(summary, it, command.as_deref()),
                command,
            }
        };
        summary.problems.iter().enumerate().map(need).collect()
    }

    /// Returns the button for the command of a problem, or else for the page with its details.
    fn problem_button(&self, summary: &Summary, problem: &Problem, command: Option<&str>) -> Option<Button> {
        // The output of a service comes before its cleanup.
        let action = command.filter(|_| problem.kind != ProblemKind::Service).and_then(|line| Action::parse(line, ""));
        let show = |place| Button::page(format!("Show {}", problem.subject), place);
        action.and_then(|it| self.button(it)).or_else(|| match problem.kind {
            ProblemKind::Node if summary.fencing.is_empty() => Some(show(Place::Node(problem.subject.node()?.clone()))),
            ProblemKind::Node | ProblemKind::Fencing => Some(Button::page("Show fencing", Place::Fencing)),
            ProblemKind::Service | ProblemKind::RollOut => {
                Some(show(Place::Resource(problem.subject.resource()?.clone(), None)))
            }
            ProblemKind::NoQuorum | ProblemKind::Quorum | ProblemKind::Arbiter => {
                Some(Button::page("Show quorum", Place::Quorum))
            }
            ProblemKind::Link | ProblemKind::Address => Some(Button::page("Show links", Place::Links)),
            _ => None,
        })
    }

    /// Returns the heading of the problems, or without any that of [`Overview::checks`].
    pub(crate) fn needs_title(&self) -> &'static str {
        match self.summary.iter().flat_map(|it| &it.problems).map(|it| it.handling).max() {
            Some(Handling::Operator) => "Needs you",
            Some(Handling::Cluster) => "The cluster continues by itself",
            Some(Handling::Planned) => "Planned work is not complete",
            None if self.silent.is_some() => "Nothing needed you at the last reply",
            None => "Nothing needs you",
        }
    }

    /// Returns what was checked, for an overview without problems.
    pub(crate) fn checks(&self, clock: &Clock) -> Vec<Label> {
        let Some(Summary { quorum, .. }) = self.summary.as_deref() else { return Vec::new() };
        let mut checks = Vec::new();
        if quorum.voters.values().filter(|votes| **votes > 0).count() > 1 {
            let services = "For the services, run: paceline check";
            checks.push(Label::new(Mark::Done, "Quorum survives a loss").with_note(services));
            checks.push(Label::new(Mark::Done, "No link is down").with_note("As the members report"));
        }
        checks.push(Label::new(Mark::Done, "No fencing problem").with_note("As the last checks show"));
        checks.extend(self.events.last_incident().map(|it| {
            let label = Label::new(Mark::Plain, format!("Incident {}, {}", it.id, clock.ago(it.wall_ms)));
            label.with_note(it.describe_outages()).linked(Place::Incident(it.id))
        }));
        checks
    }
}
