//! Checks for constraints and monitors that expect a promoted role from resources that are not promotable.

use super::Check;
use super::pair::{Aliases, collect_aliases, resolve_members, resolve_name, resolve_subject};
use crate::constraint::{OrderConstraint, ResourceSet};
use crate::operation::Operation;
use crate::position::ConfigPart;
use crate::role::Role;
use crate::written::{Configuration, Resource, ResourceKind};
use std::collections::BTreeMap;
use std::ops::Range;

impl<'c> Check<'c, '_, '_> {
    /// Warns of constraints and monitors for roles that their resources never have.
    pub(super) fn check_promotions(&mut self) {
        let written = &self.config.written;
        if promotable_by_default(written) {
            return;
        }
        let mut known = BTreeMap::new();
        written.resources.iter().for_each(|resource| collect_unpromotable(resource, None, &mut known));
        let mut asked = PromotedNames { several: collect_aliases(written), found: Vec::new() };
        self.collect_promoted(&mut asked);
        self.check_role_monitors(&known);
        // `with-promoted` stands for two constraints.
        asked.found.sort_by_key(|(_, span)| span.start);
        asked.found.dedup();
        for (name, span) in asked.found {
            let Some(clone) = known.get(name) else { continue };
            let follows = |order: &OrderConstraint| order.then == name && order.then_action.needs_promotable();
            let hint = match clone {
                Some(clone) => format!("set `promotable = true` in [clones.{clone}]"),
                None if written.constraints.orders.iter().any(follows) => {
                    "set `then-action = \"start\"`: the default is the value of `first-action`".to_owned()
                }
                None => {
                    format!("a clone is required: add [clones.NAME] with resource = \"{name}\" and promotable = true")
                }
            };
            self.report.warning(span, format!("`{name}` is never promoted: it is not promotable"), Some(hint));
        }
    }

    /// Warns of monitors for the promoted or unpromoted role of resources that are not promotable.
    fn check_role_monitors(&mut self, known: &UnpromotableResources<'c>) {
        let resources = self.config.written.resources.iter().flat_map(Resource::with_contents);
        for resource in resources.filter(|resource| known.contains_key(resource.id.as_str())) {
            let is_special = |role: &Role| matches!(role, Role::Promoted | Role::Unpromoted);
            let role = |operation: &Operation| operation.options.role.filter(is_special);
            for (operation, role) in resource.operations.iter().filter_map(|it| Some((it, role(it)?))) {
                let span = self.spots.position(&ConfigPart::Operation(operation.id.clone()));
                let (name, role) = (&resource.id, role.as_str());
                let message = format!("this monitor never runs: `{name}` is never {role}, since it is not promotable");
                let hint = match known[name.as_str()] {
                    Some(clone) => format!("set `promotable = true` in [clones.{clone}], or remove `role`"),
                    None => "remove `role`".to_owned(),
                };
                self.report.warning(span, message, Some(hint));
            }
        }
    }

    fn collect_promoted(&self, asked: &mut PromotedNames<'c>) {
        let constraints = &self.config.written.constraints;
        let promoted = |role: Option<Role>| role == Some(Role::Promoted);
        for (it, span) in constraints.locations.iter().zip(&self.spots.locations) {
            if promoted(it.role) {
                let names = resolve_subject(&it.subject, &asked.several);
                asked.add_all(&names, span);
            }
        }
        for (it, span) in constraints.colocations.iter().zip(&self.spots.colocations) {
            asked.add_name(&it.dependent, promoted(it.dependent_role), span);
            asked.add_name(&it.primary, promoted(it.primary_role), span);
            it.sets.iter().for_each(|set| asked.add_set(set, promoted(set.role), span));
        }
        for (it, span) in constraints.orders.iter().zip(&self.spots.orders) {
            asked.add_name(&it.first, it.first_action.needs_promotable(), span);
            asked.add_name(&it.then, it.then_action.needs_promotable(), span);
            let action = |set: &ResourceSet| set.action.unwrap_or(it.first_action);
            it.sets.iter().for_each(|set| asked.add_set(set, action(set).needs_promotable(), span));
        }
        for (it, span) in constraints.tickets.iter().zip(&self.spots.tickets) {
            asked.add_name(&it.resource, promoted(it.role), span);
            it.sets.iter().for_each(|set| asked.add_set(set, promoted(set.role.or(it.role)), span));
        }
    }
}

/// Resources that must be promotable, each with the position of the constraint that requires it.
struct PromotedNames<'c> {
    several: Aliases<'c>,
    found: Vec<(&'c str, Range<usize>)>,
}

impl<'c> PromotedNames<'c> {
    fn add_all(&mut self, names: &[&'c str], span: &Range<usize>) {
        self.found.extend(names.iter().map(|name| (*name, span.clone())));
    }

    fn add_name(&mut self, name: &'c str, is_asked: bool, span: &Range<usize>) {
        if is_asked {
            self.add_all(&resolve_name(name, &self.several), span);
        }
    }

    fn add_set(&mut self, set: &'c ResourceSet, is_asked: bool, span: &Range<usize>) {
        if is_asked {
            self.add_all(&resolve_members(set, &self.several), span);
        }
    }
}

/// Resources that are not promotable, each with the clone that contains it, if any.
type UnpromotableResources<'c> = BTreeMap<&'c str, Option<&'c str>>;

fn collect_unpromotable<'c>(resource: &'c Resource, around: Option<&'c str>, known: &mut UnpromotableResources<'c>) {
    if may_be_promotable(resource) {
        return;
    }
    let clone = if matches!(resource.kind, ResourceKind::Clone(_)) { Some(resource.id.as_str()) } else { around };
    known.insert(&resource.id, clone);
    resource.parts().into_iter().for_each(|part| collect_unpromotable(part, clone, known));
}

/// Returns `true` if the resource is promotable, possibly only while a rule holds.
fn may_be_promotable(whole: &Resource) -> bool {
    matches!(whole.kind, ResourceKind::Clone(_)) && whole.is_promotable()
}

/// Returns `true` if the defaults make clones promotable.
fn promotable_by_default(written: &Configuration) -> bool {
    written.resource_defaults.iter().any(|set| set.values.promotable == Some(true))
}
