//! Cluster files in which another resource may get the service that a clone gives up.
//!
//! Usually, that resource just waits for the stop. But a roll-out stops the service in many transitions, may itself
//! wait for that resource, or may be rolled back. So such a file is refused while the service runs, and so is a
//! command that enables that resource.

use super::definitions::Definitions;
use crate::{Cib, Definition};
use api::RefusedChange;
use api::control::Refusal;
use config::written::{AttributeSet, ResourceKind, strongest_first};
use config::{AgentRef, Config, Renames, ResourceId, Role};
use scheduler::rule::final_result;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Agent of a service, and the values that its parameters can have.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Service<'d> {
    agent: &'d AgentRef,
    values: BTreeSet<(&'d str, &'d str)>,
    /// Parameters that are set regardless of rules.
    names: BTreeSet<&'d str>,
}

impl Service<'_> {
    fn of(started: &Definition) -> Service<'_> {
        let values = started.params.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        Service { agent: &started.agent, values, names: started.params.keys().map(String::as_str).collect() }
    }
}

/// The active cluster file and the one that is about to replace it.
pub(crate) struct FileChange<'r> {
    pub(crate) now: Definitions,
    pub(crate) next: Definitions,
    renames: &'r Renames,
    /// Primitives that a command enables.
    enabled: Vec<ResourceId>,
    wall_ms: u64,
}

impl<'r> FileChange<'r> {
    pub(crate) fn new(now: &Arc<Config>, next: &Arc<Config>, renames: &'r Renames, wall_ms: u64) -> Self {
        FileChange {
            now: Definitions::new(Arc::clone(now)),
            next: Definitions::new(Arc::clone(next)),
            renames,
            enabled: Vec::new(),
            wall_ms,
        }
    }

    /// Reads the parameters of a primitive, followed by those that it inherits.
    pub(crate) fn service<'d>(
        &self,
        agent: &'d AgentRef,
        params: impl Iterator<Item = &'d Vec<AttributeSet>>,
    ) -> Service<'d> {
        let (mut values, mut names) = (BTreeSet::new(), BTreeSet::new());
        for set in params.flat_map(strongest_first) {
            let applies = set.rule.as_ref().map_or(Some(true), |rule| final_result(rule, self.wall_ms.cast_signed()));
            let given = set.values.iter().filter_map(|it| Some((it.name.as_str(), it.value.as_deref()?)));
            values.extend(given.clone().filter(|(name, _)| applies != Some(false) && !names.contains(name)));
            names.extend(given.filter(|_| applies == Some(true)).map(|(name, _)| name));
        }
        Service { agent, values, names }
    }

    fn service_in<'d>(&self, file: &'d Definitions, name: &str) -> Option<Service<'d>> {
        let around = file.enclosing_chain(name);
        let starts = around.last()?.operations.iter().filter(|it| it.name == "start").map(|it| &it.params);
        Some(self.service(file.resources.get(name)?, starts.chain(around.iter().rev().map(|it| &it.params))))
    }

    /// Returns another resource that gets what the resource `name` of the next file has given up of its `old` service:
    /// the agent, the value of a parameter, or its default. The name of that option follows.
    pub(crate) fn successor(&self, name: &str, old: &Service<'_>) -> Option<(&ResourceId, String)> {
        let own = self.service_in(&self.next, name)?;
        let given_up: Vec<_> = old.values.difference(&own.values).collect();
        let added: Vec<_> = own.names.difference(&old.names).collect();
        if own.agent == old.agent && given_up.is_empty() && added.is_empty() {
            return None;
        }
        let others = self.next.resources.iter().filter(|(id, agent)| id.as_str() != name && agent.is_same(old.agent));
        others.map(|(id, _)| id).find_map(|id| {
            let (new, former) = (self.service_in(&self.next, id.as_str())?, former_name(self.renames, id));
            // A resource that is being enabled may have been prepared for the takeover.
            let is_enabled = roles(&self.now, former).iter().all(|it| *it == Some(Role::Stopped))
                && !roles(&self.next, id).contains(&Some(Role::Stopped))
                || self.enabled.contains(id);
            let before =
                self.service_in(&self.now, former.as_str()).filter(|it| it.agent.is_same(old.agent) && !is_enabled);
            let gets = |has: &dyn Fn(&Service<'_>) -> bool| has(&new) && !before.as_ref().is_some_and(has);
            let lacks = |it: &Service<'_>, name: &str| it.agent == old.agent && it.values.iter().all(|it| it.0 != name);
            let value = given_up.iter().find(|value| gets(&|it| it.values.contains(value))).map(|it| it.0);
            let default = || added.iter().map(|name| **name).find(|name| gets(&|it| lacks(it, name)));
            let gets_agent = own.agent != old.agent && new.agent == old.agent && before.as_ref() != Some(&new);
            Some((id, value.or_else(default).or(gets_agent.then_some("agent"))?.to_owned()))
        })
    }
}

/// Returns the time of the last change of the file. All members must evaluate rules for the same time.
fn file_time(cib: &Cib) -> u64 {
    cib.durable.author.as_ref().map_or(0, |it| it.wall_ms)
}

/// Returns the target roles that a resource can have.
fn roles(file: &Definitions, name: &ResourceId) -> Vec<Option<Role>> {
    file.possible_values(&file.enclosing_chain(name.as_str()), |meta| meta.target_role)
}

/// Returns the name that a resource had before these renames.
pub(crate) fn former_name<'n>(renames: &'n Renames, name: &'n ResourceId) -> &'n ResourceId {
    renames.iter().find(|(_, new)| *new == name).map_or(name, |(former, _)| former)
}

/// Refuses a file in which another resource may get a service that an instance of a clone still runs. Rules are
/// evaluated for `wall_ms` (milliseconds since 1970).
pub fn check_takeovers(cib: &Cib, next: &Arc<Config>, wall_ms: u64) -> Result<(), RefusedChange> {
    if !next.written.resources.iter().any(|it| matches!(it.kind, ResourceKind::Clone(_))) {
        return Ok(());
    }
    check(cib, &FileChange::new(&cib.config, next, &cib.renamed_by(next), wall_ms))
}

/// Refuses to enable a stopped resource that may get a service which an instance of a clone still runs.
pub(crate) fn check_enabling(cib: &Cib, resource: &ResourceId) -> Result<(), RefusedChange> {
    let primitives = cib.definitions.primitives(resource).into_iter();
    let enabled = primitives.filter(|it| cib.status.nodes.active_nodes(it).is_empty()).collect();
    check(cib, &FileChange { enabled, ..FileChange::new(&cib.config, &cib.config, &Renames::new(), file_time(cib)) })
}

fn check(cib: &Cib, change: &FileChange<'_>) -> Result<(), RefusedChange> {
    let clones = change.next.clones();
    let online = cib.status.nodes.online();
    let running = online.flat_map(|(_, it)| &it.resources).filter_map(|(id, history)| {
        let name = change.renames.get(id.base_name()).map_or(id.base_name(), ResourceId::as_str);
        let started = history.running_definition().filter(|_| clones.contains_key(name))?;
        Some((name, Service::of(started)))
    });
    for (name, old) in running.collect::<BTreeSet<_>>() {
        if let Some((other, option)) = change.successor(name, &old) {
            let clone = &clones[name].id;
            let message = format!(
                "{other} gets the former `{option}` of {name}, with which {clone} still runs, so the same \
                 service could run twice"
            );
            let hint =
                format!("first change or disable only {clone}; when no instance has the former definition, try again");
            return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
        }
    }
    Ok(())
}
