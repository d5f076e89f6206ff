//! Secrets that the cluster stores. They belong to the durable part, so they are replicated like the cluster file. The
//! CIB has their values in memory, and the daemon encrypts them for its disk.

use crate::apply::{ChangeNews, ViewContext, require_quorum};
use crate::{Cib, Definition, Durable, NodeState};
use api::control::Refusal;
use api::{RefusedChange, SecretReport, join_names};
use config::{
    AgentRef, Config, MAX_SECRET, SecretId, SecretUser, SecretValue, Service, secrets_in_sets, secrets_named,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum size of all names and values, in bytes. Each write of the state contains them.
const MAX_TOTAL: usize = 256 * 1024;

impl Durable {
    /// Returns this content with the names of the secrets, but without their values.
    #[must_use]
    pub fn without_secret_values(self) -> Durable {
        let secrets = self.secrets.keys().map(|name| (name.clone(), SecretValue::default())).collect();
        Durable { secrets: Arc::new(secrets), ..self }
    }
}

impl Definition {
    /// Returns the stored secrets to which this definition refers.
    pub fn secrets(&self) -> impl Iterator<Item = SecretId> {
        secrets_named(self.params.values()).chain(self.agent.secrets())
    }
}

/// Returns the users of secrets, including services that may run with another definition.
fn secret_uses(cib: &Cib) -> BTreeSet<(SecretId, SecretUser)> {
    let mut uses = cib.config.secret_uses();
    uses.extend(cib.definitions.secret_uses());
    for (id, old) in cib.durable.roll_outs.values().flat_map(|it| &it.old) {
        let names = secrets_in_sets(old.params.iter().flatten()).chain(old.agent.secrets());
        uses.extend(names.map(|name| (name, SecretUser::Resource(id.clone()))));
    }
    for (id, history) in cib.status.nodes.values().flat_map(|node| &node.resources).filter(|(_, it)| it.may_run()) {
        let names = history.started.iter().flat_map(Definition::secrets);
        uses.extend(names.filter_map(|name| Some((name, SecretUser::Resource(id.base_name().parse().ok()?)))));
    }
    uses
}

/// Returns the secrets that are stored or in use.
#[must_use]
pub fn secret_reports(cib: &Cib) -> Vec<SecretReport> {
    let stored = &cib.durable.secrets;
    let mut all: BTreeMap<_, _> = stored.keys().map(|name| (name.clone(), Vec::new())).collect();
    secret_uses(cib).into_iter().for_each(|(name, user)| all.entry(name).or_default().push(user));
    all.into_iter().map(|(name, users)| SecretReport { is_set: stored.contains_key(&name), name, users }).collect()
}

/// Refuses a file with a new reference to a secret that does not exist. Old ones must not prevent a repair.
pub(crate) fn check_references(cib: &Cib, next: &Config) -> Result<(), RefusedChange> {
    let (new, old) = (next.secret_uses(), cib.config.secret_uses());
    let Some((name, user)) = new.difference(&old).find(|(name, _)| !cib.durable.secrets.contains_key(name)) else {
        return Ok(());
    };
    let message = format!("the {user} refers to the secret {name}, which does not exist");
    Err(RefusedChange::new(Refusal::Invalid, message, Some(&format!("first run: paceline secret set {name}"))))
}

/// Checks a new value of a secret, or with `None` its deletion. Returns `true` if this is a change.
///
/// # Errors
/// Refuses an invalid value, and the deletion of a secret that is unknown or in use.
pub fn check_secret(cib: &Cib, name: &SecretId, value: Option<&SecretValue>) -> Result<bool, RefusedChange> {
    let stored = &cib.durable.secrets;
    let Some(text) = value.map(SecretValue::expose) else { return check_deletion(cib, name).map(|()| true) };
    let others = stored.iter().filter(|(other, _)| *other != name).map(|(name, value)| (name, value.expose()));
    let total: usize = others.chain([(name, text)]).map(|(name, text)| name.as_str().len() + text.len()).sum();
    let is_of_device = || cib.config.devices.values().any(|it| secrets_named(it.params.values()).any(|it| it == *name));
    let why = if text.is_empty() {
        "the value is empty".to_owned()
    } else if text.len() > MAX_SECRET {
        format!("the value is longer than {} KiB", MAX_SECRET / 1024)
    } else if text.contains(|it: char| it.is_control() && !it.is_ascii_whitespace()) {
        "the value contains control characters".to_owned()
    } else if text.contains(['\n', '\r']) && is_of_device() {
        "the value has several lines, but a fence agent reads only one".to_owned()
    } else if total > MAX_TOTAL {
        format!("all secrets together would exceed {} KiB", MAX_TOTAL / 1024)
    } else {
        return Ok(stored.get(name) != value);
    };
    Err(RefusedChange::new(Refusal::Invalid, format!("the secret {name} was not set: {why}"), None))
}

/// Checks that a new value of a secret cannot hide a service from its agent.
///
/// # Errors
/// Refuses it if a resource has the secret as a parameter. Programs and containers are found by their names.
pub fn check_replacement(cib: &Cib, name: &SecretId, value: &SecretValue) -> Result<(), RefusedChange> {
    let may_hide = |user: &&SecretUser| {
        let SecretUser::Resource(id) = user else { return false };
        let histories = cib.status.nodes.histories_of(id.as_str()).filter(|(.., it)| it.may_run());
        let started = histories.flat_map(|(.., it)| &it.started);
        let mut agents = started.map(|it| Some(&it.agent)).chain([cib.definitions.resources.get(id)]);
        !agents.all(|it| matches!(it, Some(AgentRef::Service(Service::Program(_) | Service::Container(_)))))
    };
    if cib.durable.secrets.get(name).is_none_or(|old| old == value) {
        return Ok(());
    }
    let known = users_of(cib, name);
    let users = Vec::from_iter(known.iter().filter(may_hide));
    if users.is_empty() {
        return if known.is_empty() { check_unseen_users(cib, name) } else { Ok(()) };
    }
    let message = format!(
        "the secret {name} was not set: it is a parameter of {}. With a new value, an agent may miss its running \
         service, which would then run twice",
        join_names(&users)
    );
    let hint = "set a secret with another name, and refer to that in the cluster file. Or add --force if the service \
                is stopped, or its agent finds and stops it with both values";
    Err(RefusedChange::new(Refusal::Conflict, message, Some(hint)))
}

fn users_of(cib: &Cib, name: &SecretId) -> Vec<SecretUser> {
    secret_uses(cib).into_iter().filter(|(it, _)| it == name).map(|(_, user)| user).collect()
}

/// Refuses a change while a node may run services whose definitions only this node knows.
fn check_unseen_users(cib: &Cib, name: &SecretId) -> Result<(), RefusedChange> {
    let unseen =
        cib.status.nodes.iter().filter(|(node, it)| it.state == NodeState::Unseen && !cib.cluster().is_vote_only(node));
    let Some(node) = unseen.map(|(node, _)| node).chain(&cib.durable.inventory_due).next() else { return Ok(()) };
    let message = format!("the secret {name} was not changed: a service on {node} may still use it");
    let hint = format!("wait until {node} has joined the cluster, or fence it");
    Err(RefusedChange::new(Refusal::Conflict, message, Some(&hint)))
}

fn check_deletion(cib: &Cib, name: &SecretId) -> Result<(), RefusedChange> {
    if !cib.durable.secrets.contains_key(name) {
        let hint = Some("see: paceline secret list");
        return Err(RefusedChange::new(Refusal::NotFound, format!("there is no secret {name}"), hint));
    }
    let users = users_of(cib, name);
    if users.is_empty() {
        return check_unseen_users(cib, name);
    }
    let message = format!("the secret {name} was not deleted: it is in use by {}", join_names(&users));
    let hint = "remove the references from the cluster file, and wait until the services have stopped or restarted";
    Err(RefusedChange::new(Refusal::Conflict, message, Some(hint)))
}

/// Sets a secret, or with `None` deletes it.
pub(crate) fn change_secret(
    cib: &mut Cib,
    name: &SecretId,
    value: Option<&SecretValue>,
    context: ViewContext,
) -> Result<Option<ChangeNews>, RefusedChange> {
    require_quorum(context, &format!("the secret {name} was not changed"))?;
    if !check_secret(cib, name, value)? {
        return Ok(None);
    }
    let stored = Arc::make_mut(&mut cib.durable.secrets);
    match value {
        Some(value) => stored.insert(name.clone(), value.clone()),
        None => stored.remove(name),
    };
    cib.create_version(context);
    Ok(Some(ChangeNews::Secret(name.clone())))
}

impl Cib {
    /// Removes the secrets from what jobs have printed while these were values of the cluster file.
    pub(crate) fn mask_job_output(&mut self) {
        let runs = self.durable.jobs.values_mut().flat_map(|it| &mut it.runs);
        let mut ends = runs.filter_map(|it| it.end.as_mut()).peekable();
        if self.durable.protocol < membership::ONE_COPY_PROTOCOL || ends.peek().is_none() {
            return;
        }
        let mask = resource_agents::Mask::new(self.durable.secrets.values().map(SecretValue::expose));
        for text in ends.flat_map(|it| it.failure.iter_mut().chain([&mut it.output])) {
            *text = mask.apply(text);
        }
    }
}
