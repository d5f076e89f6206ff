//! Dependencies between top-level resources.

use config::{OrderKind, Role};
use scheduler::constraint::{Constraints, OrderSymmetry};
use scheduler::facts::Facts;
use scheduler::graph::Task;
use scheduler::index::ResourceIx;
use std::collections::BTreeSet;

/// Relation of two top-level resources by a colocation or an order.
pub(super) struct Dependency {
    pub(super) primary: ResourceIx,
    pub(super) dependent: ResourceIx,
    /// `true` if the dependent needs the primary on its node, or restarts with it there, regardless of the role.
    pub(super) is_local: bool,
    /// `true` if the dependent is a running clone, all of which restarts with any instance of the primary.
    pub(super) restarts_all: bool,
}

pub(super) fn dependencies(facts: &Facts<'_>, constraints: &Constraints) -> Vec<Dependency> {
    let relate = |primary, dependent, is_local, restarts_all| Dependency {
        primary: facts.top_level(primary),
        dependent: facts.top_level(dependent),
        is_local,
        restarts_all,
    };
    let colocations = constraints.colocations.iter().map(|it| {
        relate(it.primary, it.dependent, it.score.is_mandatory() && it.primary_role != Some(Role::Promoted), false)
    });
    let orders = constraints.orders.iter().filter(|it| it.symmetry != OrderSymmetry::Inverse).map(|it| {
        let restarts = (it.first_task, it.kind, it.symmetry, it.enough)
            == (Task::Start, OrderKind::Mandatory, OrderSymmetry::Symmetric, None);
        let then = &facts[it.then];
        let is_whole = then.is_clone() && !then.meta.interleave && then.role.is_running();
        relate(it.first, it.then, restarts, restarts && is_whole)
    });
    let sets = constraints.gatherings.iter().flat_map(|it| it.firsts.iter().map(move |first| (*first, &it.thens)));
    let sets = sets.flat_map(|(first, thens)| thens.iter().map(move |then| relate(first, *then, false, false)));
    colocations.chain(orders).chain(sets).collect()
}

/// Returns `true` if a resource belongs to the top-level resource of `primary`, or depends on it in any way.
pub(crate) fn depends_on(facts: &Facts<'_>, resource: ResourceIx, primary: ResourceIx) -> bool {
    let all = dependencies(facts, &scheduler::constraint::resolve(facts));
    reachable(facts.top_level(primary), &all, |_| true).contains(&facts.top_level(resource))
}

/// Returns `top`, and all that depend on it through the selected dependencies.
pub(super) fn reachable(
    top: ResourceIx,
    all: &[Dependency],
    is_selected: impl Fn(&Dependency) -> bool,
) -> BTreeSet<ResourceIx> {
    let (mut found, mut next) = (BTreeSet::from([top]), vec![top]);
    while let Some(primary) = next.pop() {
        let dependents = all.iter().filter(|it| it.primary == primary && is_selected(it)).map(|it| it.dependent);
        next.extend(dependents.filter(|it| found.insert(*it)));
    }
    found
}
