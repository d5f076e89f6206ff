//! Golden cases for the scheduler, one file per rule. Each contains a cluster file, events, and the expected plan,
//! separated by lines of dashes. `UPDATE=1` rewrites the plans.
//!
//! The cluster is idle before the first event, unless the first line is `fresh`. If a file begins with `nodes: a b`, it
//! has those nodes and a fence device for them. Events are written like options of `paceline simulate`, without the
//! dashes. There are four more: `attribute NODE:NAME=VALUE` sets a node attribute until the node leaves, `rest`
//! executes plans until the cluster is idle, `shutdown NODE` requests one, and `line TEXT` extends the cluster file.
#![allow(clippy::disallowed_methods)] // reads, and with UPDATE=1 rewrites, the case files

use crate::golden::{SEPARATOR, case_trials};
use libtest_mimic::{Failed, Trial};
use scheduler::audit::audit;
use scheduler::execute::simulate_transition;
use scheduler::facts;
use scheduler::graph::Carrier;
use scheduler::injection::Injection;
use scheduler::loss::simulate_until_idle;
use scheduler::outcome::Outcome;
use scheduler::schedule::{Schedule, ScheduledAction};
use scheduler::situation::{AttributeSet, Situation, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;

/// Time at which the cases are planned: 2027-01-15T08:00:00Z, a Friday.
const NOW_MS: i64 = 1_800_000_000_000;

pub(crate) fn trials() -> Vec<Trial> {
    case_trials("what-if", run_case)
}

fn run_case(path: &Path, update: bool) -> Result<(), Failed> {
    let text = std::fs::read_to_string(path)?;
    let mut parts = text.splitn(3, SEPARATOR);
    let (Some(cluster), Some(happens)) = (parts.next(), parts.next()) else {
        return Err("a case needs a cluster file, `---`, events, `---`, and the expected plan".into());
    };
    let happens = happens.strip_suffix("\n---").unwrap_or(happens);
    let expected = parts.next().unwrap_or("");
    let got = plan_for_events(cluster, happens)?;
    if got == expected {
        return Ok(());
    }
    if update {
        std::fs::write(path, format!("{cluster}{SEPARATOR}{happens}{SEPARATOR}{got}"))?;
        return Ok(());
    }
    Err(format!("expected\n{expected}\ngot\n{got}").into())
}

fn plan_for_events(cluster: &str, happens: &str) -> Result<String, Failed> {
    let parsed = config::parse(&with_nodes(cluster));
    let Some(config) = parsed.config else { return Err(format!("invalid cluster file: {:?}", parsed.problems).into()) };
    let started = Situation::just_started(config.written, NOW_MS);
    let mut lines = happens.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')).peekable();
    let mut situation = if lines.next_if_eq(&"fresh").is_some() {
        started
    } else {
        simulate_until_idle(&started).ok_or("the cluster does not become idle before the first event")?
    };
    let mut file = cluster.to_owned();
    for line in lines {
        if let Some(line) = line.strip_prefix("line ") {
            file = format!("{}\n{line}\n", file.trim_end());
            let config = config::parse(&with_nodes(&file)).config.ok_or("the added line is not valid")?;
            situation.configuration = config.written.into();
        } else {
            apply_event(&mut situation, line)?;
        }
    }
    let facts = facts::read(&situation);
    let schedule = scheduler::plan_facts(&facts);
    if schedule != scheduler::schedule(&situation) {
        return Err("a second run of the scheduler gives a different plan".into());
    }
    check_audit(&situation, &schedule)?;
    let after = simulate_transition(&facts, &schedule);
    let mut out = String::new();
    write_actions(&mut out, &schedule);
    let _ = writeln!(out, "afterwards");
    for line in describe_nodes(&Outcome::from_facts(&facts::read(&after))) {
        let _ = writeln!(out, "  {line}");
    }
    let again = scheduler::schedule(&after);
    check_audit(&after, &again)?;
    if !again.is_idle() {
        let _ = writeln!(out, "then");
        write_actions(&mut out, &again);
    }
    Ok(out)
}

/// Checks that a plan is safe to execute.
fn check_audit(situation: &Situation, schedule: &Schedule) -> Result<(), Failed> {
    let wrong = audit(situation, schedule);
    let lines: Vec<String> = wrong.iter().map(ToString::to_string).collect();
    if lines.is_empty() { Ok(()) } else { Err(format!("the audit rejects the plan: {}", lines.join("; ")).into()) }
}

fn apply_event(situation: &mut Situation, line: &str) -> Result<(), Failed> {
    let (word, value) = line.split_once(' ').unwrap_or((line, ""));
    match word {
        "rest" => {
            *situation = simulate_until_idle(situation).ok_or("the cluster does not become idle")?;
            Ok(())
        }
        "shutdown" => {
            situation.status.iter_mut().find(|status| status.name == value).ok_or("no such node")?.shutdown = true;
            Ok(())
        }
        "attribute" => {
            let (node, rest) = value.split_once(':').ok_or("expected attribute NODE:NAME=VALUE")?;
            let (name, value) = rest.split_once('=').ok_or("expected attribute NODE:NAME=VALUE")?;
            let status = situation.status.iter_mut().find(|status| status.name == node).ok_or("no such node")?;
            let value = Value { name: name.to_owned(), value: Some(value.to_owned()) };
            status.attributes.push(AttributeSet { values: vec![value], ..AttributeSet::default() });
            Ok(())
        }
        _ => Ok(Injection::parse(word, value)?.apply(situation)?),
    }
}

fn with_nodes(cluster: &str) -> String {
    let Some((first, rest)) = cluster.split_once('\n').filter(|(first, _)| first.starts_with("nodes: ")) else {
        return cluster.to_owned();
    };
    let names: Vec<&str> = first["nodes: ".len()..].split_whitespace().collect();
    let mut text = "[cluster]\nname = \"test\"\n".to_owned();
    for (at, name) in names.iter().enumerate() {
        let _ = writeln!(text, "[nodes.{name}]\naddresses = [\"10.0.0.{}\"]", at + 1);
    }
    let quoted: Vec<String> = names.iter().map(|name| format!("\"{name}\"")).collect();
    let _ = writeln!(text, "[fencing.power]\nagent = \"fence_test\"\nnodes = [{}]", quoted.join(", "));
    format!("{text}{rest}")
}

/// Writes the actions that have an effect. Each one lists the actions that it waits for.
fn write_actions(out: &mut String, schedule: &Schedule) {
    let numbers: BTreeMap<u32, usize> = schedule
        .actions
        .iter()
        .filter(|action| action.carrier != Carrier::Nobody)
        .enumerate()
        .map(|(number, action)| (action.id, number))
        .collect();
    for action in schedule.actions.iter().filter(|action| action.carrier != Carrier::Nobody) {
        let after: Vec<String> = predecessors(schedule, action, &numbers).iter().map(ToString::to_string).collect();
        let after = if after.is_empty() { String::new() } else { format!(" after {}", after.join(" ")) };
        let _ = writeln!(out, "  {} {}{after}", numbers[&action.id], describe_action(action));
    }
    if numbers.is_empty() {
        let _ = writeln!(out, "  nothing to do");
    }
}

fn describe_action(action: &ScheduledAction) -> String {
    let mut text = match action.operation.notification() {
        Some((when, about)) => format!("notify {when} {about}"),
        None => action.operation.to_string(),
    };
    if action.interval_ms > 0 {
        let _ = write!(text, " {}ms", action.interval_ms);
    }
    for name in [action.resource.as_deref(), action.node.as_deref()].into_iter().flatten() {
        let _ = write!(text, " {name}");
    }
    text
}

/// Returns the numbers of the actions that `action` waits for, directly or through actions without an effect. Omits
/// those that another of these actions waits for.
fn predecessors(schedule: &Schedule, action: &ScheduledAction, numbers: &BTreeMap<u32, usize>) -> BTreeSet<usize> {
    let by_id: BTreeMap<u32, &ScheduledAction> = schedule.actions.iter().map(|action| (action.id, action)).collect();
    let nearest = |of: &ScheduledAction| {
        let (mut found, mut seen, mut open) = (BTreeSet::new(), BTreeSet::new(), of.after.clone());
        while let Some(id) = open.pop() {
            if !seen.insert(id) {
                continue;
            }
            match (numbers.contains_key(&id), by_id.get(&id)) {
                (true, _) => {
                    found.insert(id);
                }
                (false, Some(mark)) => open.extend(&mark.after),
                (false, None) => {}
            }
        }
        found
    };
    let direct = nearest(action);
    let mut implied = BTreeSet::new();
    let mut open: Vec<u32> = direct.iter().filter_map(|id| by_id.get(id)).flat_map(|one| nearest(one)).collect();
    while let Some(id) = open.pop() {
        if implied.insert(id) {
            open.extend(by_id.get(&id).into_iter().flat_map(|one| nearest(one)));
        }
    }
    direct.difference(&implied).filter_map(|id| numbers.get(id).copied()).collect()
}

/// Returns one line for each node: its state and its resources.
fn describe_nodes(outcome: &Outcome) -> Vec<String> {
    let line = |node: &scheduler::outcome::NodeOutcome| {
        let mut flags = vec![if node.online { "online" } else { "offline" }];
        let more = [(node.unclean, "unclean"), (node.standby, "standby"), (node.maintenance, "maintenance")];
        flags.extend(more.into_iter().filter(|(yes, _)| *yes).map(|(_, word)| word));
        let here = outcome.resources.iter().filter(|resource| resource.node == node.name);
        let mut names: Vec<String> =
            here.map(|here| format!("{} {}", here.resource, here.role.to_string().to_lowercase())).collect();
        names.sort();
        format!("{} {}: {}", node.name, flags.join(" "), names.join(", "))
    };
    outcome.nodes.iter().map(line).map(|line| line.trim_end().to_owned()).collect()
}
