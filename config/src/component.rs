//! Connected components of the constraint graph. Resources are in one component if a group, a clone or a constraint
//! joins them. An event in one component causes no action in another, so each can be planned alone.

use crate::entry::Entry;
use crate::written::{Configuration, Tag};
use crate::{Config, Constraints, ResourceId};
use petgraph::unionfind::UnionFind;
use std::collections::{BTreeMap, BTreeSet};

/// Names of resources, groups and clones, and of the tags and templates that constraints use for them.
pub type Scope = BTreeSet<String>;

/// Number of the component of each name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Components(BTreeMap<String, usize>);

impl Components {
    /// Finds the components of a configuration.
    #[must_use]
    pub fn new(written: &Configuration) -> Components {
        let Constraints { locations, colocations, orders, tickets } = &written.constraints;
        let mut links = Vec::from_iter(locations.iter().map(Entry::names).chain(tickets.iter().map(Entry::names)));
        links.extend(colocations.iter().map(Entry::names));
        links.extend(orders.iter().map(Entry::names));
        // A tag or template joins its resources only if a constraint uses it. A tag can have templates.
        let mut used = BTreeSet::from_iter(links.iter().flatten().copied());
        for Tag { id, members } in &written.tags {
            if used.contains(id.as_str()) {
                links.push(members.iter().chain([id]).map(String::as_str).collect());
                used.extend(members.iter().map(String::as_str));
            }
        }
        for top in &written.resources {
            let templates = top.with_contents().into_iter().filter_map(|it| it.template.as_deref());
            links.push(templates.filter(|it| used.contains(it)).chain(top.names()).collect());
        }
        let (mut numbers, mut sets) = (BTreeMap::new(), UnionFind::new(links.len()));
        for (at, names) in links.into_iter().enumerate() {
            for name in names {
                sets.union(at, *numbers.entry(name).or_insert(at));
            }
        }
        Components(numbers.into_iter().map(|(name, at)| (name.to_owned(), sets.find_mut(at))).collect())
    }

    /// Returns `true` if two names are in one component.
    #[must_use]
    pub fn connect(&self, one: &str, other: &str) -> bool {
        one == other || self.0.get(one).is_some_and(|it| self.0.get(other) == Some(it))
    }

    /// Adds all names that share a component with a name in `scope`. Returns `None` if these are most of the cluster:
    /// a plan of all is faster then.
    #[must_use]
    pub fn complete(&self, mut scope: Scope) -> Option<Scope> {
        let numbers = BTreeSet::from_iter(scope.iter().filter_map(|name| self.0.get(name)));
        let names = Vec::from_iter(self.0.iter().filter(|(_, it)| numbers.contains(it)).map(|(name, _)| name));
        (names.len() * 4 < self.0.len() * 3).then(|| {
            scope.extend(names.into_iter().cloned());
            scope
        })
    }
}

impl Config {
    /// Returns the cluster file with only the resources in `scope`, which must have whole components.
    #[must_use]
    pub fn select(&self, scope: &Scope) -> Config {
        fn select<T: Entry>(all: &[T], scope: &Scope) -> Vec<T> {
            all.iter().filter(|it| it.names().first().is_none_or(|name| scope.contains(*name))).cloned().collect()
        }
        fn entries<V: Clone>(all: &BTreeMap<ResourceId, V>, scope: &Scope) -> BTreeMap<ResourceId, V> {
            let found = scope.iter().filter_map(|name| all.get_key_value(name.as_str()));
            found.map(|(name, value)| (name.clone(), value.clone())).collect()
        }
        let (all, Constraints { locations, colocations, orders, tickets }) = (&self.written, &self.written.constraints);
        let jobs = self.jobs.iter().filter(|(_, job)| scope.contains(job.with.as_str()));
        let written = Configuration {
            resources: all.resources.iter().filter(|it| scope.contains(&it.id)).cloned().collect(),
            constraints: Constraints {
                locations: select(locations, scope),
                colocations: select(colocations, scope),
                orders: select(orders, scope),
                tickets: select(tickets, scope),
            },
            tags: all.tags.iter().filter(|it| scope.contains(&it.id)).cloned().collect(),
            properties: all.properties.clone(),
            resource_defaults: all.resource_defaults.clone(),
            operation_defaults: all.operation_defaults.clone(),
            nodes: all.nodes.clone(),
            templates: all.templates.clone(),
            fence_devices: all.fence_devices.clone(),
            fencing_levels: all.fencing_levels.clone(),
            advised_timeouts: all.advised_timeouts.clone(),
            ..*all
        };
        Config {
            written,
            resources: entries(&self.resources, scope),
            resource_lines: entries(&self.resource_lines, scope),
            resource_order: self.resource_order.iter().filter(|it| scope.contains(it.as_str())).cloned().collect(),
            jobs: jobs.map(|(name, job)| (name.clone(), job.clone())).collect(),
            cluster: self.cluster.clone(),
            quorum: self.quorum.clone(),
            nodes: self.nodes.clone(),
            devices: self.devices.clone(),
            levels: self.levels.clone(),
            alerts: self.alerts.clone(),
            access: self.access.clone(),
            leftovers: self.leftovers.clone(),
            properties: self.properties.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "[cluster]\nname = 'c'\n[nodes.n]\naddresses = ['10.0.0.1']\n\
        [properties]\nfencing-enabled = false\n[resources]\n\
        a = { run = 'a' }\nb = { run = 'b', with = 'a' }\nc = { run = 'c', after = 'b' }\n\
        d = { run = 'd' }\ne = { run = 'e' }\nf = { run = 'f', priority = 1 }\ng = { run = 'g' }\n\
        [groups.de]\nmembers = ['d', 'e']\n";

    fn parse(text: &str) -> Config {
        let parsed = crate::parse(text);
        parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems))
    }

    fn scope(names: &str) -> Scope {
        names.split_whitespace().map(str::to_owned).collect()
    }

    #[test]
    fn groups_and_constraints_join_resources() {
        let config = parse(FILE);
        let components = Components::new(&config.written);
        assert_eq!(components.complete(scope("a")), Some(scope("a b c")));
        assert_eq!(components.complete(scope("e f unknown")), Some(scope("d de e f unknown")));
        assert_eq!(components.complete(scope("a d")), None);
        let part = config.select(&scope("d de e"));
        assert_eq!((part.resources.len(), part.written.constraints), (2, Constraints::default()));
    }
}
