//! Resources that an operator keeps stopped or unpromoted, also through those that they depend on.

use crate::schedule::configured_name;
use cib::Cib;
use config::{OrderKind, ResourceId, Role};
use scheduler::constraint::OrderSymmetry;
use scheduler::constraint::dependency::{dependencies, reachable};
use scheduler::facts::Facts;
use scheduler::index::ResourceIx;
use std::collections::BTreeSet;

/// Returns `true` if a resource belongs to the top-level resource of `primary`, or needs it by mandatory constraints.
fn depends_on(facts: &Facts<'_>, resource: ResourceIx, primary: ResourceIx) -> bool {
    let all = dependencies(facts, &scheduler::constraint::resolve(facts));
    reachable(facts.top_level(primary), &all, |it| it.is_mandatory).contains(&facts.top_level(resource))
}

/// Returns `false` if the operator keeps a primitive unpromoted, with its target role or a ticket.
pub(crate) fn wants_promotion(cib: &Cib, facts: &Facts<'_>, at: ResourceIx) -> bool {
    let wants_tickets = || {
        let rules = scheduler::constraint::resolve(facts).tickets;
        rules.iter().filter(|it| depends_on(facts, at, it.resource)).all(|it| cib.wants_ticket(&it.ticket))
    };
    facts[at].meta.target_role != Some(Role::Unpromoted)
        && (cib.config.written.constraints.tickets.is_empty() || wants_tickets())
}

/// Returns the primitives that the operator keeps from serving: they are disabled, lack their ticket, or need such a
/// resource. Unlike [`Schedule::intended`](crate::schedule::Schedule::intended), this needs no plan.
pub(crate) fn unwanted_services(cib: &Cib, wall_ms: u64) -> BTreeSet<ResourceId> {
    // A failover waits for this, and only the DC is sure to have resolved the settings.
    if cib.durable.overrides.target_roles.is_empty() && !cib.definitions.may_disable_resources() {
        return BTreeSet::new();
    }
    let settings = super::settings_at(cib, wall_ms);
    let facts = settings.facts();
    let is_held = |it: &ResourceIx| {
        facts.options.stop_all_resources
            || matches!(facts[*it].meta.target_role, Some(Role::Stopped | Role::Unpromoted))
    };
    let mut next = Vec::from_iter(facts.all_resources().filter(|it| facts[*it].is_primitive()).filter(is_held));
    let constraints = scheduler::constraint::resolve(facts);
    let tickets = constraints.tickets.iter().filter(|it| !cib.wants_ticket(&it.ticket));
    next.extend(tickets.flat_map(|it| facts.primitives(it.resource)));
    let colocations =
        constraints.colocations.iter().filter(|it| it.score.is_mandatory()).map(|it| (it.primary, it.dependent));
    let orders = constraints
        .orders
        .iter()
        .filter(|it| (it.kind, it.symmetry) == (OrderKind::Mandatory, OrderSymmetry::Symmetric));
    let groups = facts.all_resources().filter(|&it| !facts[it].is_clone());
    let members = groups.flat_map(|it| facts[it].children.windows(2)).map(|it| (it[0], it[1]));
    let needs: BTreeSet<_> = colocations.chain(orders.map(|it| (it.first, it.then))).chain(members).collect();
    let mut found = BTreeSet::new();
    while let Some(part) = next.pop() {
        for primary in facts.ancestors(part).filter(|it| found.insert(*it)) {
            let own = needs.range((primary, ResourceIx::new(0))..).take_while(|it| it.0 == primary);
            next.extend(own.flat_map(|it| facts.primitives(it.1)));
        }
    }
    found.into_iter().filter_map(|it| configured_name(&facts[it].id)).collect()
}
