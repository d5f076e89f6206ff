//! Cluster files in which another resource may get the service that a clone gives up.
//!
//! Usually, that resource just waits for the stop. But a roll-out stops the service in many transitions, may itself
//! wait for that resource, or may be rolled back. So such a file is refused while the service runs.

use super::definitions::Definitions;
use crate::Cib;
use api::RefusedChange;
use api::control::Refusal;
use config::written::AttributeSet;
use config::{AgentRef, Config, Renames, ResourceId};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Agent of a service, and the values that its parameters can have.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Service<'d> {
    agent: &'d AgentRef,
    values: BTreeSet<(&'d str, &'d str)>,
    /// Parameters that are set regardless of rules.
    names: BTreeSet<&'d str>,
}

impl<'d> Service<'d> {
    /// Reads the parameters of a primitive, followed by those that it inherits.
    pub(super) fn new(agent: &'d AgentRef, params: impl IntoIterator<Item = &'d Vec<AttributeSet>>) -> Self {
        let mut sets: Vec<_> =
            params.into_iter().enumerate().flat_map(|(at, it)| it.iter().zip(std::iter::repeat(at))).collect();
        sets.sort_by_key(|(set, at)| (*at, Reverse(set.score)));
        let (mut values, mut names) = (BTreeSet::new(), BTreeSet::new());
        for (set, _) in sets {
            let given = set.values.iter().filter_map(|it| Some((it.name.as_str(), it.value.as_deref()?)));
            values.extend(given.clone().filter(|(name, _)| !names.contains(name)));
            names.extend(given.filter(|_| set.rule.is_none()).map(|(name, _)| name));
        }
        Service { agent, values, names }
    }

    fn of(file: &'d Definitions, name: &str) -> Option<Self> {
        let around = file.enclosing_chain(name);
        let starts = around.last()?.operations.iter().filter(|it| it.name == "start").map(|it| &it.params);
        Some(Service::new(file.resources.get(name)?, starts.chain(around.iter().rev().map(|it| &it.params))))
    }
}

/// The active cluster file and the one that is about to replace it.
pub(super) struct FileChange<'r> {
    now: Definitions,
    next: Definitions,
    renames: &'r Renames,
}

impl<'r> FileChange<'r> {
    pub(super) fn new(now: &Arc<Config>, next: &Arc<Config>, renames: &'r Renames) -> Self {
        FileChange { now: Definitions::new(Arc::clone(now)), next: Definitions::new(Arc::clone(next)), renames }
    }

    /// Returns another resource that gets what the resource `name` of the next file has given up of its `old` service:
    /// the agent, the value of a parameter, or the lack of a parameter.
    pub(super) fn successor(&self, name: &str, old: &Service<'_>) -> Option<&ResourceId> {
        let own = Service::of(&self.next, name)?;
        let given_up: Vec<_> = old.values.difference(&own.values).collect();
        let added: Vec<_> = own.names.difference(&old.names).collect();
        if own.agent == old.agent && given_up.is_empty() && added.is_empty() {
            return None;
        }
        let others = self.next.resources.iter().filter(|(id, agent)| id.as_str() != name && agent.is_same(old.agent));
        others.map(|(id, _)| id).find(|id| {
            let new = Service::of(&self.next, id.as_str());
            let before =
                Service::of(&self.now, former_name(self.renames, id).as_str()).filter(|it| it.agent.is_same(old.agent));
            let gets =
                |has: &dyn Fn(&Service<'_>) -> bool| new.as_ref().is_some_and(has) && !before.as_ref().is_some_and(has);
            given_up.iter().any(|value| gets(&|it| it.values.contains(value)))
                || added.iter().any(|name| gets(&|it| it.agent == old.agent && !it.names.contains(*name)))
                || own.agent != old.agent && gets(&|it| it.agent == old.agent && Some(it) != before.as_ref())
        })
    }
}

/// Returns the name that a resource had before these renames.
pub(super) fn former_name<'n>(renames: &'n Renames, name: &'n ResourceId) -> &'n ResourceId {
    renames.iter().find(|(_, new)| *new == name).map_or(name, |(former, _)| former)
}

/// Refuses a file in which another resource may get a service that an instance of a clone still runs.
pub(crate) fn check_takeovers(cib: &Cib, next: &Arc<Config>, renames: &Renames) -> Result<(), RefusedChange> {
    let change = FileChange::new(&cib.config, next, renames);
    let clones = change.next.clones();
    let online = cib.status.nodes.iter().filter(|(node, _)| cib.online_incarnation(node).is_some());
    let running = online.flat_map(|(_, it)| &it.resources).filter_map(|(id, history)| {
        let name = renames.get(id.base_name()).map_or(id.base_name(), ResourceId::as_str);
        let started = history.running_definition().filter(|_| clones.contains_key(name))?;
        let values = started.params.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        Some((
            name,
            Service { agent: &started.agent, values, names: started.params.keys().map(String::as_str).collect() },
        ))
    });
    for (name, old) in running.collect::<BTreeSet<_>>() {
        if let Some(other) = change.successor(name, &old) {
            let clone = &clones[name].id;
            let message = format!(
                "{other} gets a part of the former definition of {name}, with which {clone} still runs, so the same \
                 service could run twice"
            );
            let hint = format!(
                "first change or disable only {clone}; when no instance has the former definition, apply this file"
            );
            return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
        }
    }
    Ok(())
}
