//! Configured operations, and their options after defaults and rules.

use super::Facts;
use super::resource::Resource;
use super::sets::{self, Texts};
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use crate::rule::RuleContext;
use crate::word;
use config::{Operation, OperationOptions};
use std::borrow::Cow;

pub use config::OnFail;

/// Returns the operation that is configured for this name and interval. A disabled one counts if no other exists: its
/// options still apply to results from before. Both halves of a live migration may be configured as `migrate`.
#[must_use]
pub fn find<'f>(resource: &'f Resource<'_>, name: &str, interval_ms: u64) -> Option<&'f Operation> {
    let named = |name: &str| {
        let alike = resource.operations.iter().filter(|it| it.name == name && it.interval_ms() == interval_ms);
        alike.min_by_key(|it| !it.is_enabled())
    };
    let half = matches!(name, "migrate_to" | "migrate_from");
    named(name).or_else(|| half.then(|| named("migrate"))?).map(AsRef::as_ref)
}

/// Returns the effective options of an operation: its own, then the operation defaults. A probe that is not configured
/// uses the timeout of the monitor with the shortest interval.
#[must_use]
pub fn options(facts: &Facts<'_>, resource: ResourceIx, name: &str, interval_ms: u64) -> OperationOptions {
    let resource = &facts[resource];
    let context = rule_context(facts, resource, name, interval_ms);
    let mut options = match find(resource, name, interval_ms) {
        Some(configured) => own_options(configured, &context),
        None if name == "monitor" && interval_ms == 0 => {
            let timeout = shortest_monitor(resource).and_then(|monitor| own_options(monitor, &context).timeout);
            OperationOptions { timeout, ..OperationOptions::default() }
        }
        None => OperationOptions::default(),
    };
    sets::add_options(&mut options, &facts.situation.configuration.operation_defaults, &context);
    options
}

/// Returns the options that an operation sets itself.
fn own_options(operation: &Operation, context: &RuleContext<'_>) -> OperationOptions {
    let mut options = operation.options.clone();
    sets::add_options(&mut options, &operation.meta, context);
    options
}

fn rule_context<'c>(facts: &Facts<'_>, resource: &'c Resource<'_>, name: &'c str, interval_ms: u64) -> RuleContext<'c> {
    RuleContext {
        now_ms: facts.situation.now_ms,
        agent: resource.agent.as_deref(),
        operation: Some((name, interval_ms)),
        ..RuleContext::default()
    }
}

fn recurring_monitors<'f>(resource: &'f Resource<'_>) -> impl Iterator<Item = &'f Operation> {
    resource.operations.iter().map(AsRef::as_ref).filter(|it| it.is_enabled() && it.is_recurring_monitor())
}

fn shortest_monitor<'f>(resource: &'f Resource<'_>) -> Option<&'f Operation> {
    recurring_monitors(resource).min_by_key(|it| it.interval)
}

/// Returns the reaction to a failed operation, configured or not, and the highest role allowed after it.
#[must_use]
pub fn on_failure(facts: &Facts<'_>, resource: ResourceIx, name: &str, interval_ms: u64) -> (OnFail, Role) {
    let options = options(facts, resource, name, interval_ms);
    let on_fail = on_fail(facts, resource, name, interval_ms, &options);
    (on_fail, fail_role(name, on_fail, &options))
}

/// Returns the reaction to a failure: the configured one if the operation allows it, or else the default.
fn on_fail(
    facts: &Facts<'_>,
    resource: ResourceIx,
    name: &str,
    interval_ms: u64,
    options: &OperationOptions,
) -> OnFail {
    let it = &facts[resource];
    let written = match options.on_fail {
        Some(written) => allowed_reaction(facts, written, name, interval_ms, options),
        None if name == "demote" => on_fail_of_promoted_monitor(facts, it),
        None => None,
    };
    written.unwrap_or(match name {
        "stop" if facts.options.fencing_enabled => OnFail::Fence,
        "stop" => OnFail::Block,
        _ => OnFail::Restart,
    })
}

/// Returns the configured reaction, or a replacement, if the operation allows it.
fn allowed_reaction(
    facts: &Facts<'_>,
    written: OnFail,
    name: &str,
    interval_ms: u64,
    options: &OperationOptions,
) -> Option<OnFail> {
    let promoted_monitor = name == "monitor" && interval_ms > 0 && options.role == Some(Role::Promoted);
    match written {
        OnFail::Fence if !facts.options.fencing_enabled => Some(OnFail::Stop),
        OnFail::Demote if name != "promote" && !promoted_monitor => None,
        OnFail::Stop | OnFail::Standby if name == "stop" => None,
        other => Some(other),
    }
}

/// Returns the reaction to a failed demotion: that of a monitor for the promoted role, unless it is `demote`.
fn on_fail_of_promoted_monitor(facts: &Facts<'_>, resource: &Resource<'_>) -> Option<OnFail> {
    let promoted = recurring_monitors(resource).filter(|it| it.options.role == Some(Role::Promoted));
    let written = |it: &Operation| own_options(it, &rule_context(facts, resource, "monitor", it.interval_ms())).on_fail;
    promoted.filter_map(written).find(|written| *written != OnFail::Demote)
}

fn fail_role(name: &str, on_fail: OnFail, options: &OperationOptions) -> Role {
    if on_fail == OnFail::Stop {
        return Role::Stopped;
    }
    options.role_after_failure.unwrap_or(if name == "promote" { Role::Unpromoted } else { Role::Started })
}

pub(super) fn milliseconds(text: &str) -> Option<u64> {
    word::parse_interval_ms(text).and_then(|value| u64::try_from(value).ok())
}

/// Returns the parameters that an agent receives on a node. Rules may depend on the node's attributes.
#[must_use]
pub fn parameters<'f>(facts: &'f Facts<'_>, resource: ResourceIx, node: Option<NodeIx>) -> Texts<'f> {
    parameters_of(facts, resource, node, node.and_then(|node| facts.old_definition(resource, node)))
}

/// Like [`parameters`], for this `old` definition, or else for that of the configuration.
#[must_use]
pub fn parameters_of<'f>(
    facts: &'f Facts<'_>,
    resource: ResourceIx,
    node: Option<NodeIx>,
    old: Option<&'f crate::situation::ServiceDefinition>,
) -> Texts<'f> {
    let node = node.map(|node| &facts[node].attributes);
    let context = RuleContext { now_ms: facts.situation.now_ms, node, ..RuleContext::default() };
    let mut params = Texts::new();
    if let Some(old) = old {
        old.params.iter().for_each(|sets| sets::fill_table(&mut params, sets, &context));
        return params;
    }
    let mut at = Some(resource);
    while let Some(here) = at {
        let here = &facts[here];
        // Rules may depend on the node.
        if let Some(written) = here.written.filter(|written| written.params.iter().any(|set| set.rule.is_some())) {
            sets::fill_table(&mut params, &written.params, &context);
        } else {
            for (name, value) in here.params.iter() {
                params.insert_if_absent(name, || (Cow::Borrowed(name), Cow::Borrowed(value)));
            }
        }
        at = here.parent.filter(|_| here.written.is_none_or(|it| !it.inherits_no_params));
    }
    params
}

impl Resource<'_> {
    /// Returns `true` if a parameter set of the resource has a rule.
    pub(crate) fn has_rules_in_params(&self) -> bool {
        self.written.is_some_and(|written| written.params.iter().any(|set| set.rule.is_some()))
    }
}
