//! Comparison of two cluster files. It is made once, with the parse of the new file, and all that follows reads it.

use crate::entry::Entry;
use crate::removed::{Form, forms};
use crate::written::Resource;
use crate::{Config, Constraints, Renames, ResourceId, Scope, ServiceSpec};
use std::collections::BTreeSet;

/// Difference between a cluster file and the next one. Lines that have only moved do not count.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileChange {
    /// Resources, groups and clones that only get another name.
    pub renames: Renames,
    /// Primitives that must stop first, unless they are renamed: the next file lacks them, or their instances have
    /// other names there.
    pub removed: BTreeSet<ResourceId>,
    /// Primitives of the next file whose name is new, or has another [service](ServiceSpec).
    pub redefined: BTreeSet<ResourceId>,
    /// Names in all entries that differ; `None` if a difference concerns all resources. It has all names above.
    pub touched: Option<Scope>,
}

impl FileChange {
    /// Compares two files. Only the resources from the first difference to the last one are examined.
    #[must_use]
    pub fn between(old: &Config, new: &Config) -> FileChange {
        let tops @ [old_tops, new_tops] = differing(&old.written.resources, &new.written.resources);
        let ([old_services, new_services], [old_forms, new_forms]) = (tops.map(ServiceSpec::all_in), tops.map(forms));
        let is_same = |name: &&&str| old_services.get(*name) == new_services.get(*name);
        // A single instance continues as an instance of a clone.
        let continues = |name: &&&str| {
            let (before, after) = (old_forms.get(*name), new_forms.get(*name));
            before == after || (before, after) == (Some(&Form::Single), Some(&Form::Cloned))
        };
        let primitive = |file: &Config, name: &str| Some(file.resources.get_key_value(name)?.0.clone());
        let may_rename = !old_services.keys().all(|it| is_same(&it))
            && new_services.keys().any(|name| !old_services.contains_key(name));
        FileChange {
            renames: if may_rename { old.find_renames(new) } else { Renames::new() },
            removed: old_services.keys().filter(|it| !continues(it)).filter_map(|it| primitive(old, it)).collect(),
            redefined: new_services.keys().filter(|it| !is_same(it)).filter_map(|it| primitive(new, it)).collect(),
            touched: touched_names(old, new, old_tops.iter().chain(new_tops)),
        }
    }

    /// Returns `true` unless the entries that name a resource, and all that holds for each resource, stay the same.
    #[must_use]
    pub fn may_touch(&self, name: &str) -> bool {
        self.touched.as_ref().is_none_or(|names| names.contains(name))
    }
}

/// Returns the entries of both lists from the first difference to the last one, because their order matters.
fn differing<'t, T: Entry>(old: &'t [T], new: &'t [T]) -> [&'t [T]; 2] {
    let is_same = |(old, new): &(&T, &T)| old == new || old.without_position() == new.without_position();
    let head = old.iter().zip(new).take_while(is_same).count();
    let tail = old[head..].iter().rev().zip(new[head..].iter().rev()).take_while(is_same).count();
    [old, new].map(|all| &all[head..all.len() - tail])
}

fn touched_names<'c>(old: &'c Config, new: &'c Config, tops: impl Iterator<Item = &'c Resource>) -> Option<Scope> {
    fn names<'t, T: Entry>(old: &'t [T], new: &'t [T]) -> impl Iterator<Item = &'t str> {
        differing(old, new).into_iter().flatten().flat_map(Entry::names)
    }
    let [old_rest, new_rest] = [old, new].map(|file| {
        let mut rest = file.select(&Scope::new());
        rest.written.clear_positions();
        (rest, &file.jobs, &file.written.tags)
    });
    let (Constraints { locations, colocations, orders, tickets }, next) =
        (&old.written.constraints, &new.written.constraints);
    let all = tops.flat_map(Entry::names).chain(names(locations, &next.locations));
    let all = all.chain(names(colocations, &next.colocations)).chain(names(orders, &next.orders));
    (old_rest == new_rest).then(|| all.chain(names(tickets, &next.tickets)).map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::FileChange;

    const FILE: &str = "[cluster]\nname = 'c'\n[nodes.n]\naddresses = ['10.0.0.1']\n\
        [properties]\nfencing-enabled = false\n[resources]\n\
        a = { run = 'a' }\nb = { run = 'b', with = 'a' }\nc = { run = 'c', after = 'b' }\n\
        d = { agent = 'ocf:t:d', sets = [{ of = 'params', values.x = 1 }] }\nf = { run = 'f', priority = 1 }\n\
        [groups.g]\nmembers = ['d']\n[clones.all]\nresource = 'f'\n";

    /// Returns the renamed, removed, redefined and touched names.
    fn change(from: &str, to: &str) -> String {
        let [old, new] = [FILE, &FILE.replace(from, to)].map(|text| crate::parse(text).config.expect(text));
        let FileChange { renames, removed, redefined, touched } = FileChange::between(&old, &new);
        let list = |names: Vec<&str>| names.join(" ");
        let lists = [renames.into_values().collect(), removed, redefined];
        let lists = lists.each_ref().map(|names| list(names.iter().map(|name| name.as_str()).collect()));
        lists.join("|") + "|" + &touched.map_or("*".to_owned(), |it| list(it.iter().map(String::as_str).collect()))
    }

    #[test]
    fn an_edit_touches_only_what_it_names() {
        assert_eq!(change("[resources]", "\n\n[resources]"), "|||");
        assert_eq!(change("priority = 1", "priority = 2"), "|||all f");
        assert_eq!(change(", after = 'b'", ""), "|||b c");
        assert_eq!(change("[properties]", "[properties]\nstop-all-resources = true"), "|||*");
    }

    #[test]
    fn services_are_added_redefined_renamed_and_removed() {
        assert_eq!(change("[resources]", "[resources]\nnew = { run = 'new' }"), "||new|new");
        assert_eq!(change("members", "params.y = 2\nmembers"), "||d|d g");
        assert_eq!(change("c = { run", "e = { run"), "e|c|e|b c e");
        assert_eq!(change("[clones.all]\nresource = 'f'\n", ""), "|f||all d f g");
    }
}
