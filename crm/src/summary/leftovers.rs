//! Risks from what the cluster file has only because an earlier release accepted it.

use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use cib::Cib;
use config::stored::OldChoice;
use config::{ACCEPT_LOCK_OUT_ONLY, ACCEPT_PAUSE_RISK, Config, Device, NodeId, describe_pause_risk};

/// Returns a risk for each problem that a new file is refused for, and for each unconfirmed choice that matters.
pub(super) fn leftover_risks(cib: &Cib) -> impl Iterator<Item = Risk> {
    let (leftovers, edit) = (&cib.config.leftovers, "paceline config edit");
    let problems = leftovers.problems.iter().map(move |(message, hint)| {
        let text = format!("{message}. Only an earlier release accepted this");
        let advice = hint.as_ref().map_or("Correct it".to_owned(), |hint| format!("To correct it, {hint}"));
        Risk::new(ProblemKind::Configuration, Topic::label(message), text).with_remedy(advice, edit)
    });
    let choices = leftovers.choices.iter().filter_map(move |choice| {
        let (kind, (text, change)) = describe(cib, choice)?;
        // Until `paceline cluster upgrade`, the stored text lacks the choice and its comment.
        let advice = if cib.durable.text.contains(&choice.to_comment()) {
            "The upgrade has decided this. Change it, or confirm it by deleting its comment at the end of the file"
                .to_owned()
        } else {
            format!("The earlier release accepted this; {change}")
        };
        Some(Risk::new(kind, Topic::label(choice), text).with_remedy(advice, edit))
    });
    problems.chain(choices)
}

/// Returns the danger of a choice and its remedy. `None` if it has been changed, or nothing relies on it.
fn describe(cib: &Cib, choice: &OldChoice) -> Option<(ProblemKind, (String, String))> {
    let config = &cib.config;
    let found = match choice {
        OldChoice::Removed(setting) => {
            let text = format!("{setting} was removed from the cluster file, because this option no longer exists");
            return Some((ProblemKind::Configuration, (text, String::new())));
        }
        OldChoice::AllResources(name) => {
            config.nodes.get(name).filter(|it| it.has_all_resources)?;
            let text = format!("the remote node {name} may run every resource, and gets their secrets");
            let change =
                "after `paceline cluster upgrade`, give it its resources with `prefer`, and remove `all-resources`";
            return Some((ProblemKind::Configuration, (text, change.to_owned())));
        }
        OldChoice::PauseRisk(name) => {
            let device = config.devices.get(name).filter(|it| it.parameter(&[ACCEPT_PAUSE_RISK]) == Some("true"))?;
            let check = |node: &NodeId| cib.status.nodes.get(node)?.watchdog.as_ref();
            let nodes = Vec::from_iter(device.plugs.keys().filter(|it| check(it).is_some_and(|it| it.is_virtual)));
            let mut strict = nodes.first().map(|_| Config::clone(config))?;
            strict.devices.get_mut(name)?.params.retain(|key, _| key.replace('-', "_") != ACCEPT_PAUSE_RISK);
            let node =
                nodes.into_iter().find(|it| strict.unaccepted_watchdog(it).is_some_and(|it| it.name == *name))?;
            describe_pause_risk(node, device)
        }
        OldChoice::LockOutOnly(name) => {
            let unfences = |it: &Device| cib.status.fencing.agents.get(&it.agent).is_some_and(Option::is_some);
            let locks_out = |it: &Device| it.only_locks_out() || unfences(it);
            let device = config.devices.get(name).filter(|it| it.accepts_lock_out_only && locks_out(it))?;
            let mut strict = Config::clone(config);
            strict.devices.get_mut(name)?.accepts_lock_out_only = false;
            let (node, (_, resource)) = device.plugs.keys().find_map(|node| {
                Some((node, strict.unaccepted_lock_outs(node, locks_out).into_iter().find(|it| it.0.name == *name)?))
            })?;
            (
                format!("{name} only locks {node} out, so {resource} would keep running there, and run twice"),
                format!("add a power switch to its level, or set {ACCEPT_LOCK_OUT_ONLY} = true in [fencing.{name}]"),
            )
        }
    };
    Some((ProblemKind::Fencing, found))
}
