//! Resources that have another name in a new cluster file. Their services can continue under the new name.

use crate::ServiceSpec;
use crate::change::{Definition, Definitions, definitions};
use crate::cluster::Config;
use crate::constraint::{Constraints, LocationSubject, ResourceSet};
use crate::id::ResourceId;
use crate::removed::forms;
use crate::written::{AttributeSet, Configuration, Resource, ResourceKind};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// New names of resources, groups and clones, by their old names.
pub type Renames = BTreeMap<ResourceId, ResourceId>;

impl Config {
    /// Returns the resources, groups and clones that `next` contains under a new name: with the same agent and
    /// parameters, or the same members. If several missing or new names have these, their other settings must tell them
    /// apart. Otherwise, none of them counts as renamed.
    pub(crate) fn find_renames(&self, next: &Config) -> Renames {
        let (mut before, mut renames) = (Cow::Borrowed(self), Renames::new());
        loop {
            // Groups and clones have the same definition only once the new names of their resources are known.
            let mut found = before.renamed_parts(next, definitions);
            if found.is_empty() {
                found = before.renamed_parts(next, service_definitions);
            }
            if found.is_empty() {
                return renames;
            }
            before = Cow::Owned(before.with_names(&found));
            renames.extend(found);
        }
    }

    fn renamed_parts(&self, next: &Config, define: fn(&Config) -> Definitions) -> Renames {
        let [old, new] = [self, next].map(|it| ServiceSpec::all_in(&it.written.resources));
        // An old name may belong to another service now.
        let is_gone = |name: &str| new.get(name) != old.get(name);
        let is_new = |name: &str| !old.contains_key(name);
        if !old.keys().any(|name| is_gone(name)) || !new.keys().any(|name| is_new(name)) {
            return Renames::new();
        }
        let (gone, added) = (unique_definitions(define(self), is_gone), unique_definitions(define(next), is_new));
        let [old_forms, new_forms] = [self, next].map(|it| forms(&it.written.resources));
        let same = gone.into_iter().filter_map(|(definition, from)| {
            let (from, to) = (from?, added.get(&definition)?.clone()?);
            let is_same = old.get(from.as_str()) == new.get(to.as_str())
                && old_forms.get(from.as_str()) == new_forms.get(to.as_str());
            Some((ResourceId::new(&from).ok()?, ResourceId::new(&to).ok()?)).filter(|_| is_same)
        });
        same.collect()
    }

    /// Returns this configuration with other names of resources, in constraints and tags too.
    #[must_use]
    pub fn with_names(&self, renames: &Renames) -> Config {
        let mut config = self.clone();
        if renames.is_empty() {
            return config;
        }
        let rename = |name: &mut ResourceId| *name = renames.get(name).unwrap_or(name).clone();
        for (mut name, agent) in std::mem::take(&mut config.resources) {
            rename(&mut name);
            config.resources.insert(name, agent);
        }
        config.resource_order.iter_mut().for_each(rename);
        for name in config.written.used_names_mut() {
            if let Some(new) = renames.get(name.as_str()) {
                *name = new.to_string();
            }
        }
        config
    }
}

impl Resource {
    /// Returns the sets of parameters without their identifiers, which depend on the name and on the line in the file.
    #[must_use]
    pub fn unnamed_params(&self) -> Vec<AttributeSet> {
        self.params.iter().map(|set| AttributeSet { id: String::new(), ..set.clone() }).collect()
    }
}

/// Returns the selected resources by their definition; `None` if several have the same.
fn unique_definitions(all: Definitions, is_selected: impl Fn(&str) -> bool) -> BTreeMap<Definition, Option<String>> {
    let mut unique = BTreeMap::new();
    for (name, definition) in all.into_iter().filter(|(name, _)| is_selected(name)) {
        unique.entry(definition).and_modify(|known| *known = None).or_insert(Some(name));
    }
    unique
}

/// Returns the definitions without the settings that can change while a service runs.
fn service_definitions(config: &Config) -> Definitions {
    fn reduce(resource: &mut Resource) {
        (resource.template, resource.meta, resource.utilization, resource.operations) = Default::default();
        resource.parts_mut().into_iter().for_each(reduce);
    }
    let mut config = config.clone();
    config.written.resources.iter_mut().for_each(reduce);
    definitions(&config)
}

impl Configuration {
    /// Returns the names of resources wherever they are used: by the resources themselves, constraints and tags.
    fn used_names_mut(&mut self) -> Vec<&mut String> {
        let Constraints { locations, colocations, orders, tickets } = &mut self.constraints;
        let mut names: Vec<&mut String> = Vec::new();
        for location in locations {
            match &mut location.subject {
                LocationSubject::Resource(name) => names.push(name),
                LocationSubject::Sets(sets) => names.extend(members_mut(sets)),
                LocationSubject::Pattern { .. } => {}
            }
        }
        for it in colocations {
            names.extend([&mut it.dependent, &mut it.primary].into_iter().chain(members_mut(&mut it.sets)));
        }
        for it in orders {
            names.extend([&mut it.first, &mut it.then].into_iter().chain(members_mut(&mut it.sets)));
        }
        for it in tickets {
            names.extend([&mut it.resource].into_iter().chain(members_mut(&mut it.sets)));
        }
        names.extend(self.tags.iter_mut().flat_map(|tag| &mut tag.members));
        self.resources.iter_mut().for_each(|resource| collect_names(resource, &mut names));
        names
    }
}

fn members_mut(sets: &mut [ResourceSet]) -> impl Iterator<Item = &mut String> {
    sets.iter_mut().flat_map(|set| &mut set.members)
}

fn collect_names<'r>(resource: &'r mut Resource, names: &mut Vec<&'r mut String>) {
    names.push(&mut resource.id);
    match &mut resource.kind {
        ResourceKind::Primitive(_) => {}
        ResourceKind::Group(members) => members.iter_mut().for_each(|member| collect_names(member, names)),
        ResourceKind::Clone(child) => collect_names(child, names),
    }
}

#[cfg(test)]
mod tests {
    use crate::{Config, parse};

    const FILE: &str = "[cluster]\nname = \"t\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n\
                        [resources.disk]\nagent = \"ocf:heartbeat:Filesystem\"\nparams = { device = \"disk\" }\n\
                        [resources.db]\nagent = \"ocf:heartbeat:pgsql\"\n[groups.data]\nmembers = [\"disk\", \"db\"]\n\
                        [resources.web]\nagent = \"ocf:heartbeat:nginx\"\nafter = \"data\"\n[clones.webs]\n\
                        resource = \"web\"\n[tags]\nall = [\"db\", \"webs\"]\n";

    fn config(text: &str) -> Config {
        let parsed = parse(text);
        parsed.config.unwrap_or_else(|| panic!("{:#?}\n{text}", parsed.problems))
    }

    fn renamed(old: &str, new: &str) -> Vec<String> {
        let renames = crate::FileChange::between(&config(old), &config(new)).renames;
        renames.iter().map(|(old, new)| format!("{old} -> {new}")).collect()
    }

    /// Replaces a name where the file uses it for a resource, and not in parameters.
    fn rename(text: &str, old: &str, new: &str) -> String {
        let text = text.replace(&format!(".{old}]"), &format!(".{new}]"));
        let text = text.replace(&format!("\"{old}\""), &format!("\"{new}\""));
        text.replace(&format!("device = \"{new}\""), &format!("device = \"{old}\""))
    }

    #[test]
    fn a_new_name_is_recognised_together_with_all_references() {
        for (old, new) in [("disk", "fs"), ("db", "pg"), ("data", "storage"), ("web", "site"), ("webs", "sites")] {
            let text = rename(FILE, old, new);
            assert_eq!(renamed(FILE, &text), [format!("{old} -> {new}")], "{text}");
            let (before, after) = (config(FILE), config(&text));
            assert_eq!(crate::diff(&before, &after), [crate::describe_rename(old, new)]);
        }
        let all = [("disk", "fs"), ("db", "pg"), ("data", "storage"), ("web", "site"), ("webs", "sites")];
        let text = all.iter().fold(FILE.to_owned(), |text, (old, new)| rename(&text, old, new));
        assert_eq!(renamed(FILE, &text).len(), all.len());
    }

    #[test]
    fn a_new_name_is_recognised_together_with_other_settings() {
        let text = rename(FILE, "db", "pg").replace("pgsql\"\n", "pgsql\"\nmonitor = \"1m\"\nstickiness = 5\n");
        assert_eq!(renamed(FILE, &text), ["db -> pg"]);
        let text = rename(&text, "data", "storage").replace("members =", "priority = 3\nmembers =");
        assert_eq!(renamed(FILE, &text), ["data -> storage", "db -> pg"]);
    }

    #[test]
    fn old_names_can_pass_to_other_services() {
        let disks = |disks: &[(&str, u32)]| {
            let table = |(name, device): &(&str, u32)| {
                format!("[resources.{name}]\nagent = \"ocf:heartbeat:Filesystem\"\nparams.device = {device}\n")
            };
            FILE.to_owned() + &disks.iter().map(table).collect::<String>()
        };
        let before = disks(&[("a", 1), ("b", 2)]);
        assert_eq!(renamed(&before, &disks(&[("a", 3), ("b", 2), ("old", 1)])), ["a -> old"]);
        assert_eq!(renamed(&before, &disks(&[("b", 1), ("c", 2)])), ["a -> b", "b -> c"]);
        assert!(renamed(&before, &disks(&[("a", 1), ("b", 2), ("copy", 1)])).is_empty());
        assert!(renamed(&before, &disks(&[("a", 2), ("b", 1)])).is_empty(), "the parameters change");
    }

    #[test]
    fn another_or_an_ambiguous_service_is_not_recognised() {
        let text = rename(FILE, "db", "pg");
        assert!(renamed(FILE, &text.replace("pgsql\"\n", "pgsql\"\nparams = { pgport = 1 }\n")).is_empty());
        assert!(renamed(FILE, &text.replace("members =", "params.pgport = 1\nmembers =")).is_empty());
        let twice = |one: &str, other: &str| {
            format!("{FILE}[resources.{one}]\nagent = \"address\"\n[resources.{other}]\nagent = \"address\"\n")
                .replace("address\"\n", "ocf:heartbeat:Dummy\"\n")
        };
        assert!(renamed(&twice("a", "b"), &twice("c", "d")).is_empty());
        assert_eq!(renamed(&twice("a", "b"), &twice("a", "c")), ["b -> c"]);
        assert!(renamed(&twice("a", "b"), FILE).is_empty());
    }

    #[test]
    fn a_resource_that_is_also_cloned_is_not_recognised() {
        let text = FILE.replace("[clones.webs]\nresource = \"web\"\n", "").replace("\"webs\"", "\"web\"");
        assert!(renamed(FILE, &rename(&text, "web", "site")).is_empty());
    }
}
