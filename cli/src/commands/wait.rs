//! `paceline wait`

use super::Context;
use api::summary::{NodeCondition, ResourceCondition, ResourceSummary, Summary};
use client::{Failure, News, follow_cluster};
use config::{NameError, NodeId, ResourceId, parse_duration};
use std::sync::mpsc::channel;
use std::time::{Duration, Instant};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// State to wait for, as in `status --json`: `db started`, `db promoted on beta`, `beta online` [default: the
    /// cluster is idle, and running services have stayed healthy]
    #[arg(value_name = "CONDITION")]
    condition: Vec<String>,
    /// Maximum time to wait, such as 30s or 5m
    #[arg(long, default_value = "60s", value_parser = parse_duration)]
    timeout: Duration,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    if args.condition.is_empty() {
        super::settle::await_rest(&mut context.connect()?, context, args.timeout)?;
        context.output.line("the cluster is idle");
        return Ok(());
    }
    let condition = Condition::parse(&args.condition.join(" "))?;
    let deadline = Instant::now() + args.timeout;
    // Fails here if there is no daemon.
    let place = context.place.settle(&context.connect()?);
    let (sender, news) = channel();
    std::thread::spawn(move || follow_cluster(&place, |news| sender.send(news).is_ok()));
    let mut last = "the daemon did not reply".to_owned();
    while let Ok(news) = news.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
        match news {
            News::Status(summary) => match condition.check(&summary)? {
                None => {
                    context.output.line(&condition.text);
                    return Ok(());
                }
                Some(state) => last = state,
            },
            News::Role(_) | News::Event(_) | News::Missed => {}
            News::Silent(reason) => last = reason,
        }
    }
    Err(Failure::refused(format!("timeout while waiting for \"{}\"", condition.text)).because(last))
}

/// Hint for an unknown state.
pub(super) const STATES_HINT: &str =
    "the states are those of `paceline status --json`, such as started, failed or unclean";

/// Returns `true` if nodes or resources can have this state.
pub(super) fn is_state(state: &str) -> bool {
    let nodes = NodeCondition::ALL.iter().map(|state| state.as_str());
    nodes.chain(ResourceCondition::ALL.iter().map(|state| state.as_str())).any(|known| known == state)
}

/// Returns the primitive with this name, or those of the group or clone.
pub(super) fn find_parts<'a>(summary: &'a Summary, name: &str) -> Result<Vec<&'a ResourceSummary>, Failure> {
    let name = ResourceId::new(name).map_err(|error| Failure::usage(error.to_string()))?;
    let parts: Vec<&ResourceSummary> = summary.resources.iter().filter(|part| part.has_name(&name)).collect();
    if parts.is_empty() {
        return Err(Failure::refused(format!("there is no node or resource {name}")).hint("paceline status"));
    }
    Ok(parts)
}

/// State of a clone that has a promoted instance.
const PROMOTED: &str = "promoted";

/// Hint for an invalid condition.
const EXAMPLES: &str =
    "for example: paceline wait db started on beta; the states are those of `paceline status --json`";

/// State of a node or resource.
struct Condition {
    text: String,
    name: String,
    state: String,
    /// Node on which the resource must have this state.
    node: Option<NodeId>,
}

impl Condition {
    fn parse(text: &str) -> Result<Condition, Failure> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let invalid = |error: NameError| Failure::usage(error.to_string());
        let (name, state, node) = match words[..] {
            [name, state] => (name, state, None),
            [name, state, "on", node] => (name, state, Some(node.parse::<NodeId>().map_err(invalid)?)),
            _ => return Err(Failure::usage(format!("\"{text}\" is not a condition")).hint(EXAMPLES)),
        };
        let state = if state == "runs" { "started" } else { state }.to_owned();
        if !is_state(&state) && state != PROMOTED {
            return Err(Failure::usage(format!("unknown state \"{state}\"")).hint(EXAMPLES));
        }
        Ok(Condition { text: text.to_owned(), name: name.to_owned(), state, node })
    }

    /// Returns `None` if the condition is met, or the present state.
    fn check(&self, summary: &Summary) -> Result<Option<String>, Failure> {
        if let Some(node) = summary.nodes.iter().find(|node| node.name.as_str() == self.name) {
            let state = node.state.as_str();
            return Ok((state != self.state).then(|| format!("{} is {state}", self.name)));
        }
        let mut parts = find_parts(summary, &self.name)?.into_iter();
        if self.state == PROMOTED {
            let is_wanted = |node: &NodeId| self.node.as_ref().is_none_or(|wanted| wanted == node);
            return Ok(parts.find(|part| !part.promoted.iter().any(is_wanted)).map(|part| match &part.promoted[..] {
                [] => format!("{} is not promoted", part.name),
                nodes => format!("{} is promoted on {}", part.name, api::join_names(nodes)),
            }));
        }
        let is_there = |part: &ResourceSummary| self.node.as_ref().is_none_or(|node| part.nodes.contains(node));
        let differs = |part: &&ResourceSummary| part.state.as_str() != self.state || !is_there(part);
        Ok(parts.find(differs).map(|part| {
            let nodes: Vec<&str> = part.nodes.iter().map(NodeId::as_str).collect();
            let place = if nodes.is_empty() { String::new() } else { format!(" on {}", nodes.join(", ")) };
            format!("{} is {}{place}", part.name, part.state)
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_promoted_instance_counts_as_promoted() {
        let summary: Summary =
            serde_json::from_str(include_str!("../../../crm/api/src/summary/examples/failover.json")).unwrap();
        let is_met = |text: &str| Condition::parse(text).unwrap().check(&summary).unwrap().is_none();
        assert!(is_met("dbs promoted") && !is_met("web promoted"));
        assert_ne!(is_met("db promoted on alpha"), is_met("db promoted on beta"));
    }
}
