//! Dependencies between top-level resources.

use super::{Constraints, OrderSymmetry};
use crate::facts::Facts;
use crate::graph::Task;
use crate::index::ResourceIx;
use config::{OrderKind, Role};
use std::collections::BTreeSet;

/// Relation of two top-level resources by a colocation or an order.
#[derive(Clone, Debug)]
pub struct Dependency {
    /// Resource that comes first.
    pub primary: ResourceIx,
    /// Resource that follows it.
    pub dependent: ResourceIx,
    /// `true` if the dependent needs the primary on its node, or restarts with it there, regardless of the role.
    pub is_local: bool,
    /// `true` if the dependent is a running clone, all of which restarts with any instance of the primary.
    pub restarts_all: bool,
    /// `false` for a preference, an optional order, and an anti-colocation.
    pub is_mandatory: bool,
}

/// Returns a dependency for each colocation and order.
#[must_use]
pub fn dependencies(facts: &Facts<'_>, constraints: &Constraints) -> Vec<Dependency> {
    let relate = |primary, dependent, is_local, restarts_all, is_mandatory| Dependency {
        primary: facts.top_level(primary),
        dependent: facts.top_level(dependent),
        is_local,
        restarts_all,
        is_mandatory,
    };
    let colocations = constraints.colocations.iter().map(|it| {
        let is_mandatory = it.score.is_mandatory();
        relate(it.primary, it.dependent, is_mandatory && it.primary_role != Some(Role::Promoted), false, is_mandatory)
    });
    let orders = constraints.orders.iter().filter(|it| it.symmetry != OrderSymmetry::Inverse).map(|it| {
        let restarts = (it.first_task, it.kind, it.symmetry, it.enough)
            == (Task::Start, OrderKind::Mandatory, OrderSymmetry::Symmetric, None);
        let then = &facts[it.then];
        let is_whole = then.is_clone() && !then.meta.interleave && then.role.is_running();
        relate(it.first, it.then, restarts, restarts && is_whole, it.kind == OrderKind::Mandatory)
    });
    let sets = constraints.gatherings.iter().flat_map(|it| it.firsts.iter().map(move |first| (*first, &it.thens)));
    let sets = sets.flat_map(|(first, thens)| thens.iter().map(move |then| relate(first, *then, false, false, true)));
    colocations.chain(orders).chain(sets).collect()
}

/// Returns `top`, and all that depend on it through the selected dependencies.
pub fn reachable(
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

/// Returns the dependencies with their sides swapped, so that [`reachable`] finds what a resource depends on.
#[must_use]
pub fn needs(facts: &Facts<'_>, constraints: &Constraints) -> Vec<Dependency> {
    let swap = |it: Dependency| Dependency { primary: it.dependent, dependent: it.primary, ..it };
    dependencies(facts, constraints).into_iter().map(swap).collect()
}
