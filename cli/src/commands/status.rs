//! `paceline status`

use super::Context;
use super::wait::{STATES_HINT, find_parts, is_state};
use api::health::is_down;
use api::summary::Summary;
use client::{DaemonOptions, Failure, News, follow_cluster};
use screens::render::status::{StatusSection, format_brief_status, format_status};
use screens::render::time::Clock;
use screens::state_label;

/// Exit status if a named node or resource is down.
const DOWN: u8 = 5;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Show only these nodes with their resources, or these resources, groups or clones. The exit status is 5 if a
    /// named node is not online, or a named resource is down, or neither started nor degraded
    #[arg(value_name = "NODE|RESOURCE")]
    names: Vec<String>,
    /// Show only nodes and resources in one of these states, such as `down,unclean`
    #[arg(long, value_name = "STATES", value_delimiter = ',', value_parser = state)]
    state: Vec<String>,
    /// Show only these sections
    #[arg(long, value_name = "SECTIONS", value_delimiter = ',', value_enum, conflicts_with = "json")]
    section: Vec<StatusSection>,
    /// Also show all notes and failures, and what follows from each problem. A name, --state or --section does so, too
    #[arg(long)]
    full: bool,
    /// Show the status again after each change
    #[arg(long, short)]
    watch: bool,
    /// Print JSON; with --watch, one object per line
    #[arg(long)]
    json: bool,
}

/// States that the text shows in addition to those of the JSON.
const SHOWN_STATES: [&str; 4] = ["down", "may-be-down", "runs-twice", "disabled"];

fn state(text: &str) -> Result<String, String> {
    if is_state(text) || SHOWN_STATES.contains(&text) {
        Ok(text.to_owned())
    } else {
        Err(format!("unknown state; {STATES_HINT}, and also: {}", SHOWN_STATES.join(", ")))
    }
}

/// Shows the status. Returns the exit status.
pub(super) fn run(args: &Args, context: &Context<'_>) -> Result<u8, Failure> {
    let mut client = context.connect()?;
    let is_up = if args.watch {
        args.follow(&context.place.settle(&client), context)?
    } else {
        let mut summary = client.request_status()?;
        let is_up = args.select(&mut summary)?;
        if args.json {
            context.output.json(&summary);
        } else {
            args.print(&summary, context);
        }
        is_up
    };
    Ok(if is_up { 0 } else { DOWN })
}

impl Args {
    /// Shows the status after each change. Returns only if it fails, or at the end of a report.
    fn follow(&self, place: &DaemonOptions, context: &Context<'_>) -> Result<bool, Failure> {
        let mut result = Ok(true);
        let mut shown: Option<Summary> = None;
        let mut is_outdated = false;
        follow_cluster(place, |news| {
            match news {
                News::Status(mut summary) => {
                    result = self.select(&mut summary);
                    if result.is_ok() && (is_outdated || shown.as_ref() != Some(&*summary)) {
                        self.print_again(&summary, context);
                    }
                    (shown, is_outdated) = (Some(*summary), false);
                }
                News::Role(_) | News::Event(_) | News::Missed => {}
                News::Silent(reason) => {
                    if !std::mem::replace(&mut is_outdated, true) {
                        context.output.note(&format!("this status is outdated: {reason}"));
                    }
                }
            }
            result.is_ok()
        });
        result
    }

    fn print(&self, summary: &Summary, context: &Context<'_>) {
        if !self.full && self.section.is_empty() && self.names.is_empty() && self.state.is_empty() {
            return context.output.print(&format_brief_status(summary, &Clock::system(), context.output.paint));
        }
        let mut sections = self.section.clone();
        if sections.is_empty() {
            sections.extend(StatusSection::ALL);
        }
        // Without a filter, the section says how to add resources.
        if !self.names.is_empty() || !self.state.is_empty() {
            let is_empty = |section: &StatusSection| match section {
                StatusSection::Nodes => summary.nodes.is_empty(),
                StatusSection::Resources => summary.resources.is_empty(),
                _ => false,
            };
            sections.retain(|section| !is_empty(section));
        }
        context.output.print(&format_status(summary, &sections, &Clock::system(), context.output.paint));
    }

    fn print_again(&self, summary: &Summary, context: &Context<'_>) {
        if self.json {
            context.output.line(&serde_json::to_string(summary).expect("a summary can be written as JSON"));
            return;
        }
        context.output.clear();
        self.print(summary, context);
    }

    /// Removes everything that the user did not ask for. Returns `false` if a named node or resource is down.
    fn select(&self, summary: &mut Summary) -> Result<bool, Failure> {
        if self.names.is_empty() && self.state.is_empty() {
            return Ok(true);
        }
        let mut is_up = true;
        for name in &self.names {
            is_up &= match summary.nodes.iter().find(|node| node.name.as_str() == name) {
                Some(node) => node.state.is_member(),
                // `pcs status` takes the name of a section.
                None if matches!(name.as_str(), "nodes" | "resources") && find_parts(summary, name).is_err() => {
                    let failure = Failure::usage(format!("there is no node or resource {name}"));
                    return Err(failure.hint(format!("to show only this section, write: --section {name}")));
                }
                None => find_parts(summary, name)?.iter().all(|part| part.state.is_up() && !is_down(part)),
            };
        }
        let has_state = |state: &str| self.state.is_empty() || self.state.iter().any(|it| it == state);
        let is_named = |name: &str| self.names.is_empty() || self.names.iter().any(|it| it == name);
        let (mut resources, clock) = (std::mem::take(&mut summary.resources), Clock::system());
        resources.retain(|resource| {
            let names = [Some(&resource.name), resource.group.as_ref(), resource.clone.as_ref()].into_iter().flatten();
            let is_named = names.into_iter().any(|name| is_named(name.as_str()))
                || resource.nodes.iter().any(|node| is_named(node.as_str()));
            let shown = state_label(summary, resource, &clock).text.replace(' ', "-");
            is_named && (has_state(resource.state.as_str()) || has_state(&shown))
        });
        summary.resources = resources;
        summary.nodes.retain(|node| {
            // The text about a resource depends on the lost nodes on which it ran.
            let explains = !node.state.is_member() && summary.resources.iter().any(|it| it.nodes.contains(&node.name));
            (explains && !self.json) || (is_named(node.name.as_str()) && has_state(node.state.as_str()))
        });
        let nodes = summary.nodes.iter().map(|node| node.name.to_string());
        let shown: Vec<String> = nodes.chain(summary.resources.iter().map(|it| it.name.to_string())).collect();
        let is_shown = |name: &str| shown.iter().any(|it| it == name);
        summary.jobs.retain(|job| summary.resources.iter().any(|it| it.has_name(&job.with)));
        summary.fencing.retain(|fencing| is_shown(fencing.node.as_str()));
        summary.failures.retain(|it| is_shown(it.resource.base_name()) || is_shown(it.node.as_str()));
        summary.risks.retain(|risk| risk.subject.names().any(is_shown));
        summary.problems.retain(|it| it.names().any(is_shown) || it.kind == api::problem::ProblemKind::NoQuorum);
        summary.overrides.retain(|set| set.what.split(' ').take(1).chain(set.undo.split(' ')).any(is_shown));
        Ok(is_up)
    }
}

#[cfg(test)]
#[path = "../../screens/src/overview/examples/statuses.rs"]
#[expect(dead_code, reason = "the tests of the screens use the other statuses")]
mod statuses;

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(names: &[&str], states: &[&str]) -> (bool, String) {
        let example = include_str!("../../../crm/api/src/summary/examples/failover.json");
        let mut summary: Summary = serde_json::from_str(example).expect("a summary");
        let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect();
        let (names, state) = (owned(names), owned(states));
        let args = Args { names, state, section: Vec::new(), full: false, watch: false, json: false };
        let is_up = args.select(&mut summary).expect("known names");
        let nodes = summary.nodes.iter().map(|node| node.name.as_str());
        let all: Vec<&str> = nodes.chain(summary.resources.iter().map(|it| it.name.as_str())).collect();
        (is_up, all.join(" "))
    }

    #[test]
    fn a_state_selects_the_rows_that_show_it() {
        use statuses::{fencing_fails, no_quorum};
        for (status, down) in [(fencing_fails(), 3), (no_quorum(), 0)] {
            let mut summary: Summary = serde_json::from_value(status).expect("a summary");
            let state = vec!["down".to_owned()];
            let args = Args { names: Vec::new(), state, section: Vec::new(), full: false, watch: false, json: false };
            args.select(&mut summary).expect("no names");
            assert_eq!(summary.resources.len(), down);
        }
    }

    #[test]
    fn a_clone_without_its_primary_is_down_since_an_unknown_time() {
        let mut summary: Summary = serde_json::from_value(statuses::healthy()).expect("a summary");
        let db = summary.resources.iter_mut().find(|it| it.wanted.promoted > 0).expect("a promotable clone");
        (db.promoted, db.lacks_promoted) = (Vec::new(), true);
        db.instances.iter_mut().for_each(|it| it.promoted = false);
        let names = vec![db.name.to_string()];
        let args = Args { names, state: Vec::new(), section: Vec::new(), full: false, watch: false, json: false };
        assert!(!args.select(&mut summary).expect("a known name"));
        let clock = Clock::system().at(statuses::NOW);
        let text = format_status(&summary, &[StatusSection::Resources], &clock, client::Paint(false));
        assert!(text.contains("DOWN") && !text.contains(" for "), "{text}");
    }

    #[test]
    fn names_and_states_select_nodes_and_resources() {
        assert_eq!(selected(&["web"], &[]), (true, "data site".to_owned()));
        assert_eq!(selected(&["dbs"], &[]), (true, "gamma db".to_owned()));
        assert_eq!(selected(&["alpha", "broken"], &[]), (false, "alpha gamma data site broken db".to_owned()));
        assert_eq!(selected(&["gamma"], &["blocked"]), (false, "gamma backup".to_owned()));
        assert_eq!(selected(&[], &["failed", "unclean"]), (true, "gamma broken".to_owned()));
    }
}
