//! Resources that were removed from the cluster file and may still run. They are added to the new configuration as
//! disabled resources, so that they stop as the old file says: after their dependents, with their timeouts and options.
//! Unmanaged resources stay unmanaged, and therefore keep running.
//!
//! A resource also counts as removed if its instances get other names: when a clone becomes globally unique, or when a
//! clone becomes a single resource. The new form is left out until the old one has stopped.

use crate::cluster::Config;
use crate::constraint::{Colocation, Constraints, OrderConstraint, OrderKind, ResourceSet};
use crate::id::ResourceId;
use crate::meta::MetaAttributes;
use crate::operation::{Operation, OperationName};
use crate::role::Role;
use crate::score::Score;
use crate::written::{AttributeSet, Configuration, Resource, ResourceKind};
use std::collections::{BTreeMap, BTreeSet};

/// Operations with which a running resource is stopped.
const STOPPING: [OperationName; 3] = [OperationName::Stop, OperationName::Demote, OperationName::Notify];

/// Form of a primitive, which determines the names of its instances.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Form {
    Single,
    /// In a clone whose instances are identical.
    Cloned,
    /// In a clone whose instances have numbers.
    Numbered,
}

impl Form {
    /// Returns the form of all parts of an outermost resource.
    fn of(top: &Resource) -> Form {
        if !matches!(top.kind, ResourceKind::Clone(_)) {
            return Form::Single;
        }
        let set = |found: fn(&MetaAttributes) -> bool| top.meta.iter().any(|set| found(&set.values));
        let numbered = set(|meta| meta.globally_unique == Some(true))
            || set(|meta| meta.clone_node_max.is_some_and(|most| most > 1))
                && !set(|meta| meta.globally_unique == Some(false));
        if numbered && top.knows_instances() { Form::Numbered } else { Form::Cloned }
    }
}

/// Returns the form of each part of these outermost resources, by its name.
pub(crate) fn forms(tops: &[Resource]) -> BTreeMap<&str, Form> {
    let tops = tops.iter().map(|top| (top.with_contents(), Form::of(top)));
    tops.flat_map(|(parts, form)| parts.into_iter().map(move |part| (part.id.as_str(), form))).collect()
}

/// Configuration with the outermost resource around each name, for searches that many removed resources repeat.
struct Indexed<'c> {
    written: &'c Configuration,
    tops: BTreeMap<&'c str, &'c Resource>,
}

impl Config {
    /// Returns this configuration with the primitives `names` of an earlier one, disabled.
    #[must_use]
    pub fn with_removed(&self, before: &Config, names: &BTreeSet<ResourceId>) -> Config {
        let mut whole = self.clone();
        // The constraints of the earlier configuration use the old names of resources that were renamed since.
        let mut renames = crate::FileChange::between(before, self).renames;
        if names.iter().any(|removed| renames.contains_key(removed)) {
            renames.clear();
        }
        let before = &before.with_names(&renames);
        let indexed = Indexed::new(&before.written);
        let names = indexed.with_replaced(&self.written, names.iter().map(ResourceId::as_str).collect());
        let removed = before.resources.iter().filter(|(name, _)| names.contains(name.as_str()));
        whole.resources.extend(removed.map(|(name, resource)| (name.clone(), resource.clone())));
        whole.written.add_removed(&indexed, &names);
        let bans = crate::given_nodes::bans_of_removed(&before.written, &whole.written, &names);
        whole.written.constraints.locations.extend(bans);
        whole
    }
}

impl Configuration {
    fn add_removed(&mut self, before: &Indexed<'_>, names: &BTreeSet<&str>) {
        self.resources.retain(|top| !top.primitives().iter().any(|part| names.contains(part.id.as_str())));
        // An unmanaged resource keeps running, and so must those that it needs.
        let mut unmanaged: BTreeSet<&str> = names.iter().copied().filter(|name| before.is_unmanaged(name)).collect();
        let mut open: Vec<&str> = unmanaged.iter().copied().collect();
        while let Some(name) = open.pop() {
            let needed = before.needed_by(name).into_iter().filter_map(|needed| names.get(needed).copied());
            open.extend(needed.filter(|needed| unmanaged.insert(needed)));
        }
        let names: BTreeSet<&str> = names.difference(&unmanaged).copied().collect();
        let others = self.templates.iter().map(|it| &it.id).chain(self.tags.iter().map(|it| &it.id));
        let mut used = BTreeMap::from_iter(others.map(|name| (name.clone(), None)));
        for (at, top) in self.resources.iter().enumerate().rev() {
            used.extend(top.with_contents().into_iter().map(|part| (part.id.clone(), Some(at))));
        }
        let mut merge = Merge { whole: self, used, before, names: &names, containers: BTreeMap::new() };
        for top in &before.written.resources {
            if let Some(part) = top.reduced_to(&names) {
                merge.add_resource(part);
            }
        }
        merge.add_constraints();
        // Nothing depends on an unmanaged resource any more, because it does not stop.
        for mut part in before.written.resources.iter().filter_map(|top| top.reduced_to(&unmanaged)) {
            merge.complete(&mut part, true, false);
            merge.add_top(part);
        }
    }
}

impl<'c> Indexed<'c> {
    fn new(written: &'c Configuration) -> Indexed<'c> {
        let tops = written.resources.iter().rev();
        let parts = tops.flat_map(|top| top.with_contents().into_iter().map(move |part| (part.id.as_str(), top)));
        Indexed { written, tops: parts.collect() }
    }

    /// Returns the resources from the outermost one down to `name`; none for an unknown name.
    fn chain(&self, name: &str) -> Vec<&'c Resource> {
        self.tops.get(name).and_then(|top| top.chain(name)).unwrap_or_default()
    }

    /// Extends `names` by the primitives whose new definitions are in the same resource of `next` as one of `names`.
    /// That resource is left out as a whole.
    fn with_replaced<'n>(&self, next: &'n Configuration, mut names: BTreeSet<&'n str>) -> BTreeSet<&'n str> {
        for resource in &next.resources {
            let parts = || resource.primitives().into_iter().map(|part| part.id.as_str());
            if parts().any(|part| names.contains(part)) {
                names.extend(parts().filter(|part| self.tops.contains_key(part)));
            }
        }
        names
    }

    /// Returns the primitives that must start before this one: earlier members of its group, and those of orders.
    fn needed_by(&self, name: &str) -> Vec<&'c str> {
        let chain = self.chain(name);
        let groups = chain.iter().filter(|it| matches!(it.kind, ResourceKind::Group(_)));
        let groups = groups.map(|group| group.parts().into_iter().map(|member| member.id.as_str()).collect());
        let orders =
            self.written.constraints.orders.iter().filter(|order| order.kind == OrderKind::Mandatory).map(|order| {
                let pair = [&order.first, &order.then].into_iter();
                pair.chain(order.sets.iter().flat_map(|set| &set.members)).map(String::as_str).collect::<Vec<_>>()
            });
        let earlier = groups.chain(orders).flat_map(|mut sequence: Vec<&str>| {
            sequence.truncate(sequence.iter().position(|it| chain.iter().any(|own| own.id == *it)).unwrap_or(0));
            sequence
        });
        earlier.filter_map(|it| self.chain(it).pop()).flat_map(Resource::primitives).map(|it| it.id.as_str()).collect()
    }

    /// Returns `true` if a resource is unmanaged at all times.
    fn is_unmanaged(&self, name: &str) -> bool {
        let chain = self.chain(name);
        let template = chain.last().and_then(|own| own.template.as_ref());
        let template = self.written.templates.iter().filter(|it| Some(&it.id) == template);
        let own = chain.iter().rev().copied().take(1).chain(template);
        let sets = own.chain(chain.iter().rev().copied().skip(1)).flat_map(|part| &part.meta);
        let sets: Vec<_> = sets.chain(&self.written.resource_defaults).filter(|set| set.rule.is_none()).collect();
        sets.iter().find_map(|set| set.values.managed) == Some(false)
            || sets.iter().find_map(|set| set.values.maintenance) == Some(true)
    }
}

impl Resource {
    pub(crate) fn primitives(&self) -> Vec<&Resource> {
        self.with_contents().into_iter().filter(|part| matches!(part.kind, ResourceKind::Primitive(_))).collect()
    }

    /// Returns the resource with only these primitives, if it has any of them.
    fn reduced_to(&self, names: &BTreeSet<&str>) -> Option<Resource> {
        let kind = match &self.kind {
            ResourceKind::Primitive(_) => return names.contains(self.id.as_str()).then(|| self.clone()),
            ResourceKind::Group(members) => {
                let members: Vec<_> = members.iter().filter_map(|member| member.reduced_to(names)).collect();
                ResourceKind::Group(Some(members).filter(|members| !members.is_empty())?)
            }
            ResourceKind::Clone(child) => ResourceKind::Clone(Box::new(child.reduced_to(names)?)),
        };
        Some(Resource { kind, ..self.clone() })
    }

    fn members_mut(&mut self, group: &str) -> Option<&mut Vec<Resource>> {
        if self.id == group && matches!(self.kind, ResourceKind::Group(_)) {
            return match &mut self.kind {
                ResourceKind::Group(members) => Some(members),
                _ => None,
            };
        }
        self.parts_mut().into_iter().find_map(|part| part.members_mut(group))
    }
}

/// Resources that a name of the old configuration stands for.
#[derive(Default)]
struct StandIns {
    removed: Vec<String>,
    kept: Vec<String>,
}

impl StandIns {
    fn all(&self) -> Vec<String> {
        self.removed.iter().chain(&self.kept).cloned().collect()
    }
}

struct Merge<'m> {
    whole: &'m mut Configuration,
    /// Names in `whole`, each with the position of its outermost resource; `None` for templates and tags.
    used: BTreeMap<String, Option<usize>>,
    before: &'m Indexed<'m>,
    names: &'m BTreeSet<&'m str>,
    /// New names of the groups and clones that were added, by their old names.
    containers: BTreeMap<String, String>,
}

impl Merge<'_> {
    /// Adds a removed resource: to its group, if that still exists, or else at the top level.
    fn add_resource(&mut self, mut top: Resource) {
        self.complete(&mut top, true, true);
        if let Some(group) = top.with_contents().into_iter().find(|part| matches!(part.kind, ResourceKind::Group(_)))
            && let chain = self.before.chain(&group.id)
            && let Some(old) = chain.last().map(|group| group.parts())
            && let id = self.successor(&chain).unwrap_or(&group.id).to_owned()
            && let Some(&Some(at)) = self.used.get(&id)
            && let Some(present) = self.whole.resources[at].members_mut(&id)
        {
            for mut member in group.parts().into_iter().cloned() {
                member.inherits_no_params = true;
                for parent in chain.iter().rev() {
                    member.params.splice(0..0, AttributeSet::weakest(&parent.params));
                }
                // Before the members that followed it, and after those that are new there: they do not depend on it.
                let later = old.iter().skip_while(|it| it.id != member.id).skip(1).map(|it| &it.id);
                let place = later.filter_map(|name| present.iter().position(|it| it.id == *name)).min();
                self.used.insert(member.id.clone(), Some(at));
                present.insert(place.unwrap_or(present.len()), member);
            }
            return;
        }
        self.add_top(top);
    }

    fn add_top(&mut self, mut top: Resource) {
        self.rename_containers(&mut top);
        let at = Some(self.whole.resources.len());
        self.used.extend(top.with_contents().into_iter().map(|part| (part.id.clone(), at)));
        self.whole.resources.push(top);
    }

    /// Returns the resources of `whole` from the outermost one down to `name`.
    fn present_chain(&self, name: &str) -> Option<Vec<&Resource>> {
        self.whole.resources[(*self.used.get(name)?)?].chain(name)
    }

    /// Returns the name of the cloned group that has got members of the group at the end of `chain`. Constraints cannot
    /// put a resource between two members of a clone.
    fn successor(&self, chain: &[&Resource]) -> Option<&String> {
        chain.last()?.parts().into_iter().find_map(|member| match self.present_chain(&member.id)?[..] {
            [_clone, group, _member] => Some(&group.id),
            _ => None,
        })
    }

    /// Completes a resource with the defaults of the old configuration, and disables it.
    fn complete(&self, resource: &mut Resource, outermost: bool, managed: bool) {
        // The new configuration may have another template of this name.
        resource.template = None;
        if outermost {
            resource.meta.splice(0..0, AttributeSet::weakest(&self.before.written.resource_defaults));
        }
        let values = MetaAttributes {
            target_role: Some(Role::Stopped),
            managed: Some(managed),
            maintenance: Some(false),
            ..MetaAttributes::default()
        };
        let id = format!("{}.removed", resource.id);
        resource.meta.push(AttributeSet { id, score: Score::MANDATORY, rule: None, values });
        if matches!(resource.kind, ResourceKind::Primitive(_)) && !self.before.written.operation_defaults.is_empty() {
            for name in STOPPING.map(OperationName::as_str) {
                if !resource.operations.iter().any(|it| it.name == name) {
                    let id = format!("{}.{name}.removed", resource.id);
                    resource.operations.push(Operation { id, name: name.to_owned(), ..Operation::default() });
                }
            }
            for operation in &mut resource.operations {
                operation.meta.splice(0..0, AttributeSet::weakest(&self.before.written.operation_defaults));
            }
        }
        resource.parts_mut().into_iter().for_each(|part| self.complete(part, false, managed));
    }

    /// Gives groups and clones another name if the new configuration uses theirs.
    fn rename_containers(&mut self, resource: &mut Resource) {
        if !matches!(resource.kind, ResourceKind::Primitive(_)) {
            let old = resource.id.clone();
            while self.used.contains_key(&resource.id) {
                resource.id.push_str("-removed");
            }
            self.containers.insert(old, resource.id.clone());
        }
        resource.parts_mut().into_iter().for_each(|part| self.rename_containers(part));
    }

    /// Adds the orders and colocations of removed resources, also those that follow from a group that was dissolved.
    fn add_constraints(&mut self) {
        let before = self.before.written;
        let orders: Vec<_> = before.constraints.orders.iter().filter_map(|order| self.order(order)).collect();
        let colocations = before.constraints.colocations.iter().filter_map(|it| self.colocation(it));
        let colocations: Vec<_> = colocations.collect();
        let mut of_groups = Constraints::default();
        for group in before.resources.iter().flat_map(Resource::with_contents) {
            let ResourceKind::Group(members) = &group.kind else { continue };
            let members: Vec<String> = members.iter().map(|member| member.id.clone()).collect();
            let is_removed = |name: &String| self.names.contains(name.as_str());
            if self.containers.contains_key(&group.id) && !members.iter().all(is_removed) {
                let id = format!("{}.removed", group.id);
                let sets = vec![ResourceSet { id: id.clone(), members, ..ResourceSet::default() }];
                let order = OrderConstraint { id: id.clone(), sets: sets.clone(), ..OrderConstraint::default() };
                let colocation = Colocation { id, score: Score::MANDATORY, sets, ..Colocation::default() };
                of_groups.orders.push(order);
                of_groups.colocations.push(colocation);
            }
        }
        crate::replace_parts(&mut of_groups, &self.whole.resources);
        self.whole.constraints.orders.extend(orders.into_iter().chain(of_groups.orders));
        self.whole.constraints.colocations.extend(colocations.into_iter().chain(of_groups.colocations));
    }

    fn order(&self, old: &OrderConstraint) -> Option<OrderConstraint> {
        if !old.sets.is_empty() {
            return Some(OrderConstraint { sets: self.sets(&old.sets)?, ..old.clone() });
        }
        let (first, then) = self.pair(&old.first, &old.then)?;
        if let ([first], [then]) = (&first[..], &then[..]) {
            return Some(OrderConstraint { first: first.clone(), then: then.clone(), ..old.clone() });
        }
        let set = |members, action| ResourceSet { action: Some(action), ..unordered(&old.id, members) };
        let sets = vec![set(first, old.first_action), set(then, old.then_action)];
        Some(OrderConstraint { sets, first: String::new(), then: String::new(), ..old.clone() })
    }

    fn colocation(&self, old: &Colocation) -> Option<Colocation> {
        if !old.sets.is_empty() {
            return Some(Colocation { sets: self.sets(&old.sets)?, ..old.clone() });
        }
        let (dependent, primary) = self.pair(&old.dependent, &old.primary)?;
        if let ([dependent], [primary]) = (&dependent[..], &primary[..]) {
            return Some(Colocation { dependent: dependent.clone(), primary: primary.clone(), ..old.clone() });
        }
        let set = |members, role| ResourceSet { role, ..unordered(&old.id, members) };
        let sets = vec![set(dependent, old.dependent_role), set(primary, old.primary_role)];
        Some(Colocation { sets, dependent: String::new(), primary: String::new(), ..old.clone() })
    }

    /// Returns the resources on both sides of a constraint; `None` if it does not concern a removed one. Between two
    /// resources that stay, the new configuration decides.
    fn pair(&self, one: &str, other: &str) -> Option<(Vec<String>, Vec<String>)> {
        let (one, other) = (self.stand_ins(one), self.stand_ins(other));
        let (one, other) = match (one.removed.is_empty(), other.removed.is_empty()) {
            (true, true) => return None,
            (false, true) => (one.removed, other.kept),
            (true, false) => (one.kept, other.removed),
            (false, false) => (one.all(), other.all()),
        };
        (!one.is_empty() && !other.is_empty()).then_some((one, other))
    }

    fn sets(&self, old: &[ResourceSet]) -> Option<Vec<ResourceSet>> {
        let names = || old.iter().flat_map(|set| &set.members);
        names().any(|name| !self.stand_ins(name).removed.is_empty()).then(|| {
            let members = |set: &ResourceSet| set.members.iter().flat_map(|name| self.stand_ins(name).all()).collect();
            old.iter().map(|set| ResourceSet { members: members(set), ..set.clone() }).collect()
        })
    }

    /// Returns the resources that `name` stands for: itself, its parts, or those with this tag or template.
    fn stand_ins(&self, name: &str) -> StandIns {
        let mut found = StandIns::default();
        let Some(resource) = self.before.chain(name).pop() else {
            let tags = self.before.written.tags.iter().filter(|tag| tag.id == name);
            let tagged = tags.flat_map(|tag| &tag.members);
            let all = self.before.written.resources.iter().flat_map(Resource::with_contents);
            let made = all.filter(|it| it.template.as_deref() == Some(name)).map(|it| &it.id);
            for inner in tagged.chain(made).filter(|inner| *inner != name).map(|inner| self.stand_ins(inner)) {
                found.removed.extend(inner.removed);
                found.kept.extend(inner.kept);
            }
            return found;
        };
        let ids = resource.primitives().into_iter().map(|part| part.id.clone());
        let (removed, kept): (Vec<String>, Vec<String>) = ids.partition(|id| self.names.contains(id.as_str()));
        if let Some(container) = self.containers.get(name).filter(|_| kept.is_empty()) {
            found.removed.push(container.clone());
        } else if removed.is_empty() && self.present_chain(name).is_some() {
            found.kept.push(name.to_owned());
        } else {
            (found.removed, found.kept) = (removed, kept);
        }
        found
    }
}

fn unordered(id: &str, members: Vec<String>) -> ResourceSet {
    ResourceSet { id: id.to_owned(), members, sequential: false, ..ResourceSet::default() }
}
