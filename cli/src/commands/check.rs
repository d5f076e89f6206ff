//! `paceline check [FILE]`: shows where resources run in the running cluster or with a cluster file, and the effect of
//! losing each node, and all nodes of each site or rack.

mod fencing;
mod one_primary;

use super::Context;
use super::source::{assume_promotion, now_ms, set_file_name};
use crate::cluster_file::ClusterFile;
use api::format_count;
use api::health::has_failed_instance;
use api::problem::{ProblemKind, Topic};
use api::summary::{ResourceSummary, Summary};
use client::{Failure, Style, running_situation};
use config::{Config, NodeId};
use membership::Electorate;
use scheduler::check::{Finding, findings, missing_resources, with_ideal_attributes};
use scheduler::facts;
use scheduler::loss::{EffectKind, Loss, simulate_loss, simulate_losses, simulate_until_idle};
use scheduler::outcome::{Outcome, ResourceOutcome};
use scheduler::role::Role;
use scheduler::situation::Situation;
use screens::render::text::wrap;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Cluster file, `-` for standard input; the running cluster if omitted
    file: Option<PathBuf>,
    /// Simulate the loss of up to this many nodes at once
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(0..=3))]
    losses: u8,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

/// Cluster to check.
struct CheckedCluster {
    config: Config,
    /// Situation when the cluster is idle.
    rest: Situation,
    /// Heading for this situation.
    title: &'static str,
    /// Resources that should run now but do not. Empty for a cluster file, where the findings include them.
    missing: Vec<Finding>,
    /// `true` if the DC holds resources back, or would after a loss. The simulation does not know this.
    waits: bool,
    /// Vote-only nodes that are online. The scheduler does not know their state.
    voters: BTreeSet<NodeId>,
    /// Status of the running cluster.
    status: Option<Summary>,
}

/// Returns the exit status: 1 if the output marks a problem.
pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<u8, Failure> {
    let CheckedCluster { config, rest, title, missing, voters, waits, status } = match &args.file {
        Some(file) => cluster_of_file(file, context)?,
        None => running_cluster(context)?,
    };
    let mut found = findings(&Situation::just_started(config.written.clone(), rest.now_ms));
    // `missing` already lists the resources that do not run now, with the present reason.
    found.retain(|finding| finding.absent.is_none() || args.file.is_some());
    let words = |found: Vec<Finding>| -> Vec<String> { found.into_iter().map(|finding| finding.words).collect() };
    let (missing, mut found) = (words(missing), words(found));
    found.extend(import::find_stack_clients(&config.written).into_iter().map(|(_, reason)| reason));
    found.extend(status.iter().flat_map(find_unable_nodes));
    let electorate = Electorate::from_config(&config);
    // An arbiter votes for the remaining nodes.
    let may_act = |left: &BTreeSet<&str>| {
        electorate.can_continue(|node| left.contains(node.as_str()) || voters.contains(node), true)
    };
    let mut lost = Vec::new();
    let losses = if waits { 0 } else { args.losses };
    for size in 1..=usize::from(losses) {
        lost.extend(simulate_losses(&rest, size, &may_act));
    }
    if losses > 0 {
        lost.extend(simulate_domain_losses(&config, &rest, &voters));
    }
    one_primary::correct_losses(&config, &rest, status.as_ref(), &mut lost);
    for loss in &mut lost {
        loss.obstacles.extend(fencing::find_lost_devices(&config, loss));
    }
    if args.json {
        context.output.json(&serde_json::json!({ "missing": missing, "findings": found, "losses": lost }));
    } else {
        let mut text: String = missing.iter().map(|sentence| wrap("! ", sentence)).collect();
        if !missing.is_empty() {
            text.push('\n');
        }
        text.push_str(&format_heading(title, context));
        text.push_str(&placement(&facts::read(&rest)));
        for finding in &found {
            text.push_str(&wrap("  ! ", finding));
        }
        for loss in &lost {
            text.push_str(&format_loss(loss, context));
        }
        if waits {
            text.push_str("\nno losses are simulated until this is corrected\n");
        } else {
            text.push_str(&format_verdict(missing.len() + found.len(), &lost));
        }
        context.output.print(&text);
    }
    let stops = lost.iter().any(Loss::is_severe);
    Ok(u8::from(stops || !missing.is_empty() || !found.is_empty()))
}

/// Simulates the loss of all nodes that have the same `site`, `rack`, or value of an attribute which `spread` names.
fn simulate_domain_losses(config: &Config, rest: &Situation, voters: &BTreeSet<NodeId>) -> Vec<Loss> {
    let (written, facts) = (&config.written, facts::read(rest));
    let online = facts.nodes.iter().filter(|it| it.online).map(|it| (it.name.as_str(), &it.attributes));
    let online = BTreeMap::from_iter(online.chain(voters.iter().map(|it| (it.as_str(), &config.nodes[it].attributes))));
    let mut domains: BTreeMap<(String, String), Vec<&str>> = BTreeMap::new();
    let spread = written.resources.iter().flat_map(|it| written.spread_attributes(it));
    let differs = |name: &String| BTreeSet::from_iter(online.values().filter_map(|it| it.get(name))).len() > 1;
    for name in BTreeSet::from_iter(spread.chain(["site", "rack"].map(str::to_owned).into_iter().filter(differs))) {
        for (node, value) in online.iter().filter_map(|(node, attributes)| Some((node, attributes.get(&name)?))) {
            domains.entry((name.clone(), value.clone())).or_default().push(node);
        }
    }
    let (before, electorate) = (Outcome::without_failed(&facts), Electorate::from_config(config));
    let simulate = |(domain, lost): (_, Vec<&str>)| {
        let is_left = |node: &NodeId| online.contains_key(node.as_str()) && !lost.contains(&node.as_str());
        let quorate = rest.quorate && electorate.can_continue(is_left, true);
        Loss { domain: Some(domain), ..simulate_loss(rest, &before, &lost, quorate) }
    };
    domains.into_iter().map(simulate).collect()
}

/// Returns the cluster that a file describes, with all nodes online.
fn cluster_of_file(file: &Path, context: &Context<'_>) -> Result<CheckedCluster, Failure> {
    let mut config = ClusterFile::read(file)?.check(context.output)?.clone();
    set_file_name(&mut config.written, file);
    let now = now_ms();
    let started =
        with_ideal_attributes(&assume_promotion(&Situation::just_started(config.written.clone(), now), context));
    let rest = simulate_until_idle(&started).ok_or_else(|| never_idle_failure("the cluster of this file"))?;
    let voters = vote_only_nodes(&config);
    Ok(CheckedCluster {
        config,
        rest,
        voters,
        title: "With all nodes",
        missing: Vec::new(),
        waits: false,
        status: None,
    })
}

/// Returns the running cluster as the connected daemon sees it: offline nodes stay offline.
fn running_cluster(context: &Context<'_>) -> Result<CheckedCluster, Failure> {
    let elsewhere = "to check a cluster file: paceline check cluster.toml";
    let mut client = context.connect().map_err(|failure| failure.hint(elsewhere))?;
    let (situation, status) = (running_situation(&mut client)?, client.request_status()?);
    let config = client.request_config()?;
    let mut voters = vote_only_nodes(&config);
    voters.retain(|name| status.nodes.iter().any(|it| it.name == *name && it.state.is_member()));
    let missing = waiting_resources(&status);
    if !missing.is_empty() {
        return Ok(CheckedCluster {
            config,
            rest: situation,
            voters,
            title: "Present nodes",
            missing,
            waits: true,
            status: None,
        });
    }
    let rest = simulate_until_idle(&assume_promotion(&situation, context))
        .ok_or_else(|| never_idle_failure("the running cluster"))?;
    let (title, missing) = ("Present nodes, when the cluster is idle", missing_resources(&rest));
    Ok(CheckedCluster { config, rest, voters, title, missing, waits: false, status: Some(status) })
}

/// Returns a finding for each resource that the DC holds back, or for which it would hold back others.
fn waiting_resources(status: &Summary) -> Vec<Finding> {
    let finding = |it: &ResourceSummary| {
        let words = match &it.wait_reason {
            Some(why) if !it.planned.is_empty() => format!("{} must wait: {why}", it.name),
            _ if !it.managed && has_failed_instance(it) => format!("{} has failed, and is unmanaged", it.name),
            _ => return None,
        };
        Some(Finding { absent: Some(it.name.to_string()), behind: None, words })
    };
    status.resources.iter().filter_map(finding).collect()
}

/// Describes the nodes that have reported that they cannot run a resource.
fn find_unable_nodes(status: &Summary) -> impl Iterator<Item = String> {
    let risks = status.risks.iter().filter(|it| it.kind == ProblemKind::Resource);
    risks.filter(|it| matches!(it.subject.topic(), Topic::Instance(..))).map(|it| it.text.clone())
}

fn vote_only_nodes(config: &Config) -> BTreeSet<NodeId> {
    config.nodes.values().filter(|it| it.is_vote_only()).map(|it| it.name.clone()).collect()
}

fn never_idle_failure(what: &str) -> Failure {
    Failure::refused(format!("{what} never becomes idle in the simulation: each transition leads to another"))
}

fn format_heading(title: &str, context: &Context<'_>) -> String {
    format!("{}\n", context.output.paint.text(Style::Head, title))
}

/// Lists the resources on each node.
fn placement(facts: &facts::Facts<'_>) -> String {
    let (outcome, healthy) = (Outcome::from_facts(facts), Outcome::without_failed(facts).resources);
    let mut text = String::new();
    for node in &outcome.nodes {
        let here = outcome.resources.iter().filter(|resource| resource.node == node.name);
        let name = |resource: &ResourceOutcome| match resource.role {
            _ if !healthy.contains(resource) => format!("{} (failed)", resource.resource),
            Role::Promoted => format!("{} (promoted)", resource.resource),
            _ => resource.resource.clone(),
        };
        let names: Vec<String> = here.map(name).collect();
        let names = if names.is_empty() { "nothing".to_owned() } else { names.join(", ") };
        let state = if node.online { "" } else { " (offline)" };
        text.push_str(&wrap(&format!("  {}{state}: ", node.name), &names));
    }
    text
}

fn format_loss(loss: &Loss, context: &Context<'_>) -> String {
    let lost = match &loss.domain {
        Some((name, value)) => format!("{name} {value} ({})", loss.nodes.join(", ")),
        None => loss.nodes.join(" and "),
    };
    let mut text = format!("\n{}", format_heading(&format!("Without {lost}"), context));
    if !loss.quorate {
        text.push_str("  the remaining nodes have no quorum\n");
    }
    text.extend(loss.obstacles.iter().map(|it| wrap("  ! ", it)));
    if loss.effects.is_empty() {
        text.push_str("  nothing changes\n");
    }
    for effect in &loss.effects {
        let name = &effect.resource;
        let what = match &effect.kind {
            EffectKind::Stops { from } => format!("{name} stops (ran on {})", from.join(", ")),
            EffectKind::NotPromoted { from } => {
                format!("{name} is not promoted on any node (was on {})", from.join(", "))
            }
            EffectKind::Disturbed { on, to } if on == to => format!("{name} restarts on {on}, which is not affected"),
            EffectKind::Disturbed { on, to } => format!("{name} moves from {on}, which is not affected, to {to}"),
            EffectKind::Moves { from, to } => format!("{name} moves from {from} to {to}"),
            EffectKind::Promotes { on } => format!("{name} is promoted on {on}"),
            EffectKind::Fewer { before, after } => format!("{name} runs on {after} nodes instead of {before}"),
        };
        let why = if effect.because.is_empty() { String::new() } else { format!(": {}", effect.because.join("; ")) };
        let mark = if effect.kind.is_severe() { "  ! " } else { "    " };
        text.push_str(&wrap(mark, &format!("{what}{why}")));
    }
    text
}

fn format_verdict(findings: usize, losses: &[Loss]) -> String {
    let grave = losses.iter().filter(|loss| loss.is_severe()).count();
    let of = format_count(losses.len(), "loss").replace("losss", "losses");
    let is_interrupted = |loss: &&Loss| loss.effects.iter().any(|it| matches!(it.kind, EffectKind::Disturbed { .. }));
    let interrupted = losses.iter().filter(is_interrupted).count();
    if interrupted > 0 && grave == 0 && findings == 0 {
        return format!(
            "\n{interrupted} of {of} would interrupt services on nodes that are not affected; `stickiness` keeps \
             services in place\n"
        );
    }
    match (findings, grave) {
        (0, 0) => format!("\nno problems found: {of} simulated, and every service continues to run\n"),
        (0, _) => format!("\n{grave} of {of} would stop a service\n"),
        (_, 0) => format!(
            "\n{} found; {of} simulated, and every running service continues to run\n",
            format_count(findings, "problem")
        ),
        _ => format!("\n{} found; {grave} of {of} would stop a service\n", format_count(findings, "problem")),
    }
}
