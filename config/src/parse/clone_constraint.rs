//! Constraints on the contents of a clone. They apply to the whole clone: each part has several
//! instances, and a single instance has no name of its own.

use crate::constraint::{Constraints, LocationSubject, ResourceSet};
use crate::written::{Resource, ResourceKind};
use std::collections::{BTreeMap, BTreeSet};

/// Replaces the names of parts in constraints by the clone that contains them. Constraints between two parts
/// of the same clone stay: they apply within each instance.
pub fn replace_parts(constraints: &mut Constraints, resources: &[Resource]) {
    let is_several = |top: &&Resource| matches!(top.kind, ResourceKind::Clone(_));
    let tops = resources.iter().filter(is_several);
    let parts = tops.flat_map(|top| top.with_contents().into_iter().map(|part| (part.id.clone(), top.id.clone())));
    let wholes: BTreeMap<String, String> = parts.collect();
    if wholes.is_empty() {
        return;
    }
    let Constraints { locations, colocations, orders, tickets } = constraints;
    for location in locations {
        match &mut location.subject {
            LocationSubject::Resource(name) => replace_part(name, &wholes),
            LocationSubject::Sets(sets) => sets.iter_mut().for_each(|set| replace_in_set(set, &wholes)),
            LocationSubject::Pattern { .. } => {}
        }
    }
    for it in tickets {
        replace_part(&mut it.resource, &wholes);
        it.sets.iter_mut().for_each(|set| replace_in_set(set, &wholes));
    }
    for it in colocations {
        replace_in_relation(&mut [&mut it.dependent, &mut it.primary], &mut it.sets, &wholes);
    }
    for it in orders {
        replace_in_relation(&mut [&mut it.first, &mut it.then], &mut it.sets, &wholes);
    }
}

fn replace_part(name: &mut String, wholes: &BTreeMap<String, String>) {
    if let Some(whole) = wholes.get(name) {
        name.clone_from(whole);
    }
}

/// Replaces names in a set. Consecutive parts of one clone become a single entry.
fn replace_in_set(set: &mut ResourceSet, wholes: &BTreeMap<String, String>) {
    set.members.iter_mut().for_each(|name| replace_part(name, wholes));
    set.members.dedup();
}

/// Replaces names in a constraint between resources: two names, or members of sets. Parts that depend on another part
/// of the same clone stay, because the constraint applies within each instance.
fn replace_in_relation(alone: &mut [&mut String; 2], sets: &mut [ResourceSet], wholes: &BTreeMap<String, String>) {
    let names = alone.iter().map(|name| vec![&**name]).chain(sets.iter().map(|set| set.members.iter().collect()));
    let sides: Vec<BTreeSet<&String>> = names
        .map(|side| side.into_iter().filter(|name| !name.is_empty()).map(|it| wholes.get(it).unwrap_or(it)).collect())
        .collect();
    let all: BTreeSet<&String> = sides.iter().flatten().copied().collect();
    let once = |whole: &String| sides.iter().filter(|side| side.contains(whole)).count() == 1;
    let named: BTreeMap<String, String> = wholes
        .iter()
        .filter(|(_, whole)| all.len() > 1 && once(whole))
        .map(|(part, whole)| (part.clone(), whole.clone()))
        .collect();
    alone.iter_mut().for_each(|name| replace_part(name, &named));
    sets.iter_mut().for_each(|set| replace_in_set(set, &named));
}
