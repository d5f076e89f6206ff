//! Resources that depend on tickets, and those that the loss of a ticket makes unmanaged (`loss-policy = "freeze"`).

use super::settings_at;
use crate::schedule::configured_name;
use cib::{Activity, Cib};
use config::{ResourceId, Role};
use scheduler::situation::{Configuration, LossPolicy, Resource, TicketConstraint};
use std::collections::BTreeSet;

/// Returns the resources that a constraint names directly, by tag or by template, with their contents.
pub(super) fn ticket_dependents<'c>(
    configuration: &'c Configuration,
    constraint: &TicketConstraint,
) -> Vec<&'c Resource> {
    let members = constraint.sets.iter().flat_map(|set| &set.members);
    let mut names: BTreeSet<&String> = members.chain([&constraint.resource]).collect();
    let tags = configuration.tags.iter().filter(|tag| names.contains(&tag.id)).flat_map(|tag| &tag.members);
    names.extend(tags.collect::<Vec<_>>());
    let is_named = |part: &&Resource| {
        names.contains(&part.id) || part.template.as_ref().is_some_and(|template| names.contains(template))
    };
    let named = configuration.resources.iter().flat_map(Resource::with_contents).filter(is_named);
    named.flat_map(Resource::with_contents).collect()
}

/// Returns the resources that a missing ticket can freeze at some time.
pub(crate) fn possibly_frozen(cib: &Cib) -> BTreeSet<ResourceId> {
    let written = &cib.definitions.written;
    let freezing = written.constraints.tickets.iter().filter(|it| it.loss_policy == Some(LossPolicy::Freeze));
    freezing.flat_map(|it| ticket_dependents(written, it)).filter_map(|it| configured_name(&it.id)).collect()
}

/// Returns the primitives that are frozen at this time, in milliseconds since 1970. One that has stopped since stays in
/// the list until its ticket returns, because an operator may be moving it by hand.
pub(crate) fn frozen_at(cib: &Cib, wall_ms: u64) -> BTreeSet<ResourceId> {
    if possibly_frozen(cib).is_empty() {
        return BTreeSet::new();
    }
    let settings = settings_at(cib, wall_ms);
    let facts = settings.facts();
    let mut frozen = BTreeSet::new();
    for rule in scheduler::constraint::resolve(facts).tickets {
        if rule.loss_policy != LossPolicy::Freeze || cib.has_ticket(&rule.ticket).is_some() {
            continue;
        }
        let has_role = |name: &ResourceId| {
            let mut histories = cib.status.nodes.histories_of(name.as_str()).map(|(.., it)| it);
            histories.any(|it| {
                matches!(it.activity(), Activity::Active | Activity::Doubtful)
                    && rule.role.is_none_or(|role| (role == Role::Promoted) == it.is_promoted())
            })
        };
        let names = facts.primitives(rule.resource).into_iter().filter_map(|it| configured_name(&facts[it].id));
        frozen.extend(names.filter(|it| cib.status.by_rules.resources.contains(it) || has_role(it)));
    }
    frozen
}
