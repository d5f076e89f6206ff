//! Resources that depend on tickets, and those that the loss of a ticket makes unmanaged (`loss-policy = "freeze"`).

use super::settings_at;
use crate::schedule::{Freeze, Wait, configured_name};
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use cib::{Activity, Cib, History};
use config::{NodeId, ResourceId, Role};
use scheduler::facts::Facts;
use scheduler::schedule::Schedule;
use scheduler::situation::{Configuration, LossPolicy, Resource, TicketConstraint};
use std::collections::{BTreeMap, BTreeSet};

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

/// Returns a risk for each ticket that this site must not use, if a service that needs it cannot be checked.
pub(crate) fn unverified_ticket_risks(cib: &Cib) -> Vec<Risk> {
    let written = &cib.definitions.written;
    let rules = written.constraints.tickets.iter().filter(|_| !cib.status.unverified.is_empty());
    let doubts = rules.filter(|it| !cib.wants_ticket(&it.ticket)).filter_map(|rule| {
        let mut names = ticket_dependents(written, rule).into_iter().filter_map(|it| configured_name(&it.id));
        Some((&rule.ticket, names.find_map(|it| Wait::describe_confirmation(cib, &it))?))
    });
    let risk = |(ticket, doubt)| {
        Risk::new(ProblemKind::Ticket, Topic::label(ticket), format!("ticket {ticket} may be in use: {doubt}"))
    };
    BTreeMap::from_iter(doubts).into_iter().map(risk).collect()
}

/// Returns the resources that a missing ticket can freeze at some time.
pub(crate) fn possibly_frozen(cib: &Cib) -> BTreeSet<ResourceId> {
    let written = &cib.definitions.written;
    let freezing = written.constraints.tickets.iter().filter(|it| it.loss_policy == Some(LossPolicy::Freeze));
    freezing.flat_map(|it| ticket_dependents(written, it)).filter_map(|it| configured_name(&it.id)).collect()
}

/// Returns the primitives that lack a ticket with the policy `freeze` at this time, in milliseconds since 1970. The
/// value is `true` for those that are frozen, because they run in the role that needs the ticket.
pub(crate) fn frozen_at(cib: &Cib, wall_ms: u64) -> BTreeMap<ResourceId, bool> {
    let mut found = BTreeMap::new();
    if possibly_frozen(cib).is_empty() {
        return found;
    }
    let settings = settings_at(cib, wall_ms);
    let facts = settings.facts();
    let rules = scheduler::constraint::resolve(facts).tickets;
    for rule in rules.iter().filter(|it| it.loss_policy == LossPolicy::Freeze && cib.has_ticket(&it.ticket).is_none()) {
        let has_role = |it: &History| {
            // After a failed monitor, the scheduler keeps the service on its node until a stop or a probe.
            let has_failed = it.records.iter().max_by_key(|it| it.call).is_some_and(|it| it.is_failure());
            (it.activity() == Activity::Active || has_failed)
                && rule.role.is_none_or(|role| (role == Role::Promoted) == it.is_promoted())
        };
        for name in facts.primitives(rule.resource).into_iter().filter_map(|it| configured_name(&facts[it].id)) {
            let is_frozen = cib.status.nodes.histories_of(name.as_str()).any(|(.., it)| has_role(it));
            *found.entry(name).or_default() |= is_frozen;
        }
    }
    found
}

/// Returns the primitives that the scheduler has frozen.
pub(super) fn planned_freezes(facts: &Facts<'_>, answer: &Schedule) -> BTreeMap<ResourceId, Freeze> {
    let mut all = BTreeMap::<_, Freeze>::new();
    for (id, reason) in &answer.frozen {
        let (Some(name), Some(at)) = (configured_name(id), facts.resource_named(id)) else { continue };
        let freeze = all.entry(name).or_default();
        freeze.reason = reason.to_string();
        freeze.nodes.extend(facts[at].on.iter().filter_map(|&node| NodeId::new(&facts[node].name).ok()));
    }
    all
}
