//! Before release 0.1.0, format 7 had other names and more options. No number tells the two apart, so this step changes
//! only what release 0.1.0 refuses. Its result is therefore stored at once.

use super::{OldChoice, named_tables, to_text};
use crate::option::{CLONE, META, Opt};
use crate::write::format_value;
use toml_edit::{ArrayOfTables, DocumentMut, InlineTable, Item, Key, Table, TableLike, Value, value};

/// Renamed options: section, old name, new name.
const RENAMED: [(&str, &str, &str); 4] = [
    ("clones", "clone-max", "replicas"),
    ("clones", "clone-node-max", "replicas-per-node"),
    ("clones", "on-failure", "on-roll-out-failure"),
    ("resources", "on-failure", "on-roll-out-failure"),
];

/// Removed settings that had an effect.
#[derive(Default)]
struct Removals(Vec<OldChoice>);

impl Removals {
    /// Removes an option of `owner`, and records it unless its value is one of those that are the `same` as now.
    fn remove(&mut self, table: &mut dyn TableLike, key: &str, same: &[&str], owner: &str) {
        if let Some(old) = table.remove(key).map(|it| to_text(&it)).filter(|it| !same.contains(&it.as_str())) {
            self.0.push(OldChoice::Removed(format!("{key} = {old:?} of {}", owner.escape_debug())));
        }
    }
}

pub(super) fn migrate_file(file: &mut DocumentMut) -> Vec<OldChoice> {
    let mut removals = Removals::default();
    for (section, old, new) in RENAMED {
        named_tables(file, section).into_iter().for_each(|(_, table)| rename(table, old, new));
    }
    for (_, node) in named_tables(file, "nodes") {
        node.get_mut("role")
            .and_then(Item::as_value_mut)
            .into_iter()
            .for_each(|it| replace(it, "arbiter", "vote-only"));
    }
    for kinds in named_tables(file, "alerts").into_iter().filter_map(|(_, it)| it.get_mut("on")?.as_array_mut()) {
        kinds.iter_mut().for_each(|it| replace(it, "risk", "problem"));
    }
    if let Some(properties) = file.as_table_mut().get_mut("properties").and_then(Item::as_table_like_mut) {
        rename(properties, "peer-defaults", "pacemaker-defaults");
        for key in ["concurrent-fencing", "stop-removed-resources", "stop-removed-actions"] {
            removals.remove(properties, key, &["true"], "[properties]");
        }
    }
    for section in ["resources", "templates", "groups", "clones", "defaults"] {
        for (name, table) in named_tables(file, section) {
            let own = if section == "clones" { CLONE.options } else { &[] };
            migrate_resource(table, &format!("[{section}.{name}]"), own, &mut removals);
        }
    }
    merge_delays(file);
    split_locations(file);
    for section in ["colocation", "order", "ticket"] {
        for (at, constraint) in tables(file.as_table_mut(), section).into_iter().enumerate() {
            let owner = format!("[[{section}]] number {}", at + 1);
            removals.remove(constraint, "lifetime", &[], &owner);
            let mut sets = tables(constraint, "sets");
            // The first and the last member connect a set to its neighbors, so only a single set can be reversed.
            if let ("colocation", [set]) = (section, &mut sets[..])
                && set.remove("listed").is_some_and(|it| it.as_bool() == Some(true))
                && let Some(members) = set.get_mut("members").and_then(Item::as_array_mut)
            {
                *members = Vec::from_iter(members.iter().filter_map(Value::as_str)).into_iter().rev().collect();
            }
            sets.into_iter().for_each(|set| removals.remove(set, "listed", &["false"], &owner));
        }
    }
    removals.0
}

/// Converts the marks of unmanaged services, and drops the new members of groups from roll-outs.
pub(super) fn migrate_state(state: &mut serde_json::Value) {
    use serde_json::Value as Json;
    fn values<'s>(state: &'s mut Json, field: &str) -> impl Iterator<Item = &'s mut Json> {
        state.get_mut(field).and_then(Json::as_object_mut).into_iter().flat_map(|it| it.values_mut())
    }
    for mark in values(state, "unverified").filter_map(Json::as_object_mut).flat_map(|it| it.values_mut()) {
        match mark.as_str() {
            Some("confirmed" | "former-due") => *mark = "due".into(),
            Some("unverifiable" | "unverifiable-replica") => *mark = "failed".into(),
            _ => {}
        }
    }
    let old = values(state, "roll_outs").filter_map(|it| it.get_mut("old")?.as_object_mut());
    old.for_each(|definitions| definitions.retain(|_, it| !it.is_null()));
    let migrate = |text: &mut Json| *text = text.as_str().map(|it| super::migrate(it, 7, 7)).into();
    state.get_mut("text").into_iter().for_each(migrate);
    let removed = state.get_mut("removed").and_then(Json::as_array_mut).into_iter().flatten();
    removed.filter_map(|it| it.get_mut("text")).for_each(migrate);
}

/// Migrates a table with meta attributes. Those in `meta` that are in [`META`] or `own` become options.
fn migrate_resource(table: &mut dyn TableLike, owner: &str, own: &[Opt], removals: &mut Removals) {
    removals.remove(table, "restart-type", &["ignore"], owner);
    for values in tables(table, "sets").into_iter().filter(|it| text(*it, "of").is_some_and(|of| of == "meta")) {
        let values = values.get_mut("values").and_then(Item::as_table_like_mut);
        values.into_iter().for_each(|it| removals.remove(it, "restart-type", &["ignore"], owner));
    }
    tables(table, "operations").into_iter().for_each(|it| drop(it.remove("record-pending")));
    let Some(meta) = table.get_mut("meta").and_then(Item::as_table_like_mut) else { return };
    removals.remove(meta, "restart-type", &["ignore"], owner);
    let mut moved = Vec::new();
    for option in META.iter().chain(own).filter(|it| it.name != "meta") {
        for &key in [option.name].iter().chain(&option.peer).chain(option.also_tried) {
            // Only the names of Pacemaker had an effect here.
            let counted =
                key == option.peer.unwrap_or(option.name) || key.starts_with("master-") || key == "on-failure";
            match text(meta, key).filter(|_| counted).and_then(|it| format_value(option.kind, &it)?.parse().ok()) {
                Some(new) => moved.extend(meta.remove(key).map(|_| (option.name, Item::Value(new)))),
                None => removals.remove(meta, key, &[], owner),
            }
        }
    }
    moved.into_iter().for_each(|(name, new)| drop(table.insert(name, new)));
}

/// Replaces `node-delay` by a table in `delay`. The other nodes of the device keep the former `delay`.
fn merge_delays(file: &mut DocumentMut) {
    let is_fenced =
        |it: &dyn TableLike| !it.contains_key("guest-of") && text(it, "role").is_none_or(|it| it != "vote-only");
    let all = Vec::from_iter(named_tables(file, "nodes").into_iter().filter(|it| is_fenced(it.1)).map(|it| it.0));
    for (_, device) in named_tables(file, "fencing").into_iter().filter(|it| it.1.contains_key("node-delay")) {
        let nodes = match device.get("nodes").map(|it| (it.as_array(), it.as_table_like())) {
            Some((Some(list), _)) => list.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
            Some((_, Some(plugs))) => plugs.iter().map(|(node, _)| node.to_owned()).collect(),
            _ => all.clone(),
        };
        let common = device.remove("delay").map(|it| to_text(&it));
        rename(device, "node-delay", "delay");
        if let Some((common, delays)) = common.zip(device.get_mut("delay").and_then(Item::as_table_like_mut)) {
            nodes.iter().for_each(|node| _ = delays.entry(node).or_insert(value(&common)));
            delays.fmt();
        }
    }
}

/// Writes a location for each entry of `rules`, and makes a `lifetime` a part of the rule.
fn split_locations(file: &mut DocumentMut) {
    let mut locations = tables(file.as_table_mut(), "location");
    locations.iter_mut().flat_map(|it| tables(*it, "sets")).for_each(|set| drop(set.remove("listed")));
    if !locations.iter().any(|it| it.contains_key("rules") || it.contains_key("lifetime")) {
        return;
    }
    let Some(old) = file.remove("location").and_then(|it| it.into_array_of_tables().ok()) else { return };
    let mut new = ArrayOfTables::new();
    for mut location in old {
        for (mut key, it) in location.iter_mut().filter(|(_, it)| !it.is_value()) {
            key.fmt();
            it.make_value();
        }
        let (lifetime, rules) = (location.remove("lifetime"), location.remove("rules"));
        let rules = rules.and_then(|it| it.into_array_of_tables().ok()).map_or(vec![Table::new()], Vec::from_iter);
        for rule in rules {
            let mut one = location.clone();
            one.extend(rule);
            if let Some(lifetime) = lifetime.as_ref().map(to_text) {
                let node = one.remove("node").map(|it| format!("#uname eq {}", to_text(&it)));
                one["rule"] = value(format!("({}) and ({lifetime})", node.or(text(&one, "rule")).unwrap_or_default()));
            }
            new.push(one);
        }
    }
    file.insert("location", Item::ArrayOfTables(new));
}

/// Returns the tables in a list.
fn tables<'t>(table: &'t mut dyn TableLike, key: &str) -> Vec<&'t mut dyn TableLike> {
    match table.get_mut(key) {
        Some(Item::ArrayOfTables(list)) => list.iter_mut().map(|it| it as _).collect(),
        Some(Item::Value(Value::Array(list))) => {
            list.iter_mut().filter_map(Value::as_inline_table_mut).map(|it: &mut InlineTable| it as _).collect()
        }
        _ => Vec::new(),
    }
}

/// Renames an option. It keeps its place and its comments.
fn rename(table: &mut dyn TableLike, old: &str, new: &str) {
    let later = Vec::from_iter(table.iter().map(|(key, _)| key.to_owned()).skip_while(|key| key != old));
    for name in later {
        let Some((key, item)) = table.key(&name).cloned().zip(table.remove(&name)) else { continue };
        let key = if name == old { Key::new(new).with_leaf_decor(key.leaf_decor().clone()) } else { key };
        table.entry_format(&key).or_insert(item);
    }
}

/// Replaces a word, and keeps its comment.
fn replace(word: &mut Value, old: &str, new: &str) {
    if word.as_str() == Some(old) {
        let decor = word.decor().clone();
        *word = new.into();
        *word.decor_mut() = decor;
    }
}

fn text(table: &dyn TableLike, key: &str) -> Option<String> {
    table.get(key).map(to_text)
}
