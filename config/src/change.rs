//! Differences between two configurations as text: "resource web: params.port 80 -> 8080".
//!
//! Both configurations are converted to facts (subject, field, value), which are compared. Structs are destructured
//! without `..`, so that a new field does not compile until it is handled here. Options of resources, clones, nodes and
//! the cluster are name-value pairs already and need no code. Positions in the file do not matter.

mod constraint;
mod setting;
#[cfg(test)]
mod tests;
mod written;

use crate::cluster::Config;
use crate::secret::{is_secret, mask_line};
use crate::secret_source::SecretSource;
use crate::written::Configuration;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

/// Maximum length of a displayed value, in characters.
const MAX_VALUE: usize = 60;

/// Returns one line per difference, in a stable order; empty if the configurations are equivalent.
#[must_use]
pub fn diff(old: &Config, new: &Config) -> Vec<String> {
    let renames = crate::FileChange::between(old, new).renames;
    let mut sentences: Vec<String> =
        renames.iter().map(|(old, new)| describe_rename(old.as_str(), new.as_str())).collect();
    let old = &old.with_names(&renames);
    let (before, after) = (collect_facts(old).0, collect_facts(new).0);
    let subjects: BTreeSet<_> = before.keys().chain(after.keys()).collect();
    for key in subjects {
        let subject = shorten(&key.1, MAX_SUBJECT);
        match (before.get(key), after.get(key)) {
            (None, _) => sentences.push(format!("{subject}: added")),
            (_, None) => sentences.push(format!("{subject}: removed")),
            (Some(before), Some(after)) => diff_fields(&subject, before, after, &mut sentences),
        }
    }
    if shared_order(old, new) != shared_order(new, old) {
        sentences.push("resources: order changed".to_owned());
    }
    if sentences.is_empty() && without_positions(&old.written) != without_positions(&new.written) {
        sentences.push("only the order of other entries changed".to_owned());
    }
    sentences
}

/// Returns the changes from `base` to `active` that `next` would undo or overwrite, as sentences of [`diff`].
/// Without a base, everything counts as a change.
#[must_use]
pub fn overwritten_changes(base: Option<&Config>, active: &Config, next: &Config) -> Vec<String> {
    let [base, active, next] = [base, Some(active), Some(next)].map(|it| it.map(|it| collect_facts(it).0));
    let [base, active, next] = [base, active, next].map(Option::unwrap_or_default);
    let mut sentences = Vec::new();
    for key in BTreeSet::from_iter(base.keys().chain(active.keys())) {
        let subject = shorten(&key.1, MAX_SUBJECT);
        match (base.get(key), active.get(key), next.get(key)) {
            (None, now, later) if now != later => sentences.push(format!("{subject}: added")),
            (Some(_), None, Some(_)) => sentences.push(format!("{subject}: removed")),
            (Some(before), Some(now), later) => {
                let is_lost = |name: &String| later.is_none_or(|it| it.get(name) != now.get(name));
                let [mut before, mut now] = [before.clone(), now.clone()];
                [&mut before, &mut now].into_iter().for_each(|it| it.retain(|name, _| is_lost(name)));
                diff_fields(&subject, &before, &now, &mut sentences);
            }
            _ => {}
        }
    }
    sentences
}

/// Returns a sentence of [`diff`] without the values of a parameter or variable.
#[must_use]
pub fn without_values(sentence: &str) -> String {
    let start = [" params.", " env."].iter().filter_map(|it| sentence.find(it)).min();
    let end = start.and_then(|at| Some(at + 1 + sentence[at + 1..].find(' ')?));
    end.map_or_else(|| sentence.to_owned(), |end| format!("{} changed", &sentence[..end]))
}

/// Returns the sentence of [`diff`] for a resource with a new name.
#[must_use]
pub fn describe_rename(old: &str, new: &str) -> String {
    format!("{old} is now called {new}")
}

/// Definition of a resource, group or clone, without its name.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Definition(SubjectKind, BTreeMap<String, String>);

/// Definitions by name.
pub(crate) type Definitions = BTreeMap<String, Definition>;

/// Returns the definitions of all resources, groups and clones.
pub(crate) fn definitions(config: &Config) -> Definitions {
    let is_resource = |kind| (SubjectKind::Resource..=SubjectKind::Clone).contains(&kind);
    let facts = collect_facts(config).0.into_iter().filter(|((kind, _), _)| is_resource(*kind));
    let name = |subject: &str| subject.split_once(' ').map_or("", |(_, name)| name).to_owned();
    facts.map(|((kind, subject), fields)| (name(&subject), Definition(kind, fields))).collect()
}

/// Maximum length of a displayed subject, in characters.
const MAX_SUBJECT: usize = 300;

/// Returns the names of the resources that both configurations have, in the order of `of`.
fn shared_order<'c>(of: &'c Config, other: &Config) -> Vec<&'c str> {
    let names = |config: &'c Config| {
        config.written.resources.iter().flat_map(|resource| resource.with_contents()).map(|it| it.id.as_str())
    };
    let others: BTreeSet<&str> =
        other.written.resources.iter().flat_map(|it| it.with_contents()).map(|it| it.id.as_str()).collect();
    names(of).filter(|name| others.contains(name)).collect()
}

/// Returns the configuration without positions in the file.
fn without_positions(written: &Configuration) -> Configuration {
    let mut written = written.clone();
    written.clear_positions();
    written
}

fn diff_fields(
    subject: &str,
    before: &BTreeMap<String, String>,
    after: &BTreeMap<String, String>,
    sentences: &mut Vec<String>,
) {
    let names: BTreeSet<_> = before.keys().chain(after.keys()).collect();
    for name in names {
        let what = match (before.get(name), after.get(name)) {
            (Some(old), Some(new)) if old == new => continue,
            (old, new) if is_secret_value(name, old) || is_secret_value(name, new) => "changed".to_owned(),
            (Some(old), Some(new)) => match (mask_line(old), mask_line(new)) {
                (old, new) if old == new => "changed".to_owned(),
                (old, new) => {
                    let (old, new) = without_common_start(&old, &new);
                    format!("{} -> {}", format_value(&old), format_value(&new))
                }
            },
            (None, Some(new)) => format!("{} added", format_value(new)),
            (Some(old), None) => format!("{} removed", format_value(old)),
            (None, None) => continue,
        };
        sentences.push(format!("{subject}: {name} {what}"));
    }
}

/// Returns `true` if the value is a password or other secret in plain text, not a reference to one.
fn is_secret_value(field: &str, value: Option<&String>) -> bool {
    // The fields of tables, such as `params.password` and `attributes.api-token`, have names that the file defines.
    // Meta attributes have no prefix, and `token` is a timeout.
    // An operation may precede the name, and a rule or score may follow it.
    let name = field.split_once("params.").or(field.split_once('.')).map_or(field, |(_, name)| name);
    let is_secret = name.split(' ').any(is_secret) && field != "token";
    is_secret && value.is_some_and(|value| !SecretSource::is_reference(value))
}

/// Removes the common start of two long values, so that the difference is still visible after shortening.
fn without_common_start(old: &str, new: &str) -> (String, String) {
    let common = old.chars().zip(new.chars()).take_while(|(one, other)| one == other).count();
    let kept = common.saturating_sub(MAX_VALUE / 4);
    if old.chars().count().max(new.chars().count()) <= MAX_VALUE || kept == 0 {
        return (old.to_owned(), new.to_owned());
    }
    let rest = |text: &str| format!("...{}", text.chars().skip(kept).collect::<String>());
    (rest(old), rest(new))
}

fn format_value(value: &str) -> String {
    if value.is_empty() { "\"\"".to_owned() } else { shorten(value, MAX_VALUE) }
}

fn shorten(text: &str, most: usize) -> String {
    // Before shortening, because passwords are recognized by the text before them.
    let text = &mask_line(text);
    let clean: String = text.chars().take(most).map(|c| if c.is_control() { ' ' } else { c }).collect();
    let more = if text.chars().count() > most { "..." } else { "" };
    format!("{clean}{more}")
}

fn join_items<T: Display>(items: impl IntoIterator<Item = T>, between: &str) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(between)
}

/// Kinds of subjects, such as nodes and resources, in output order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SubjectKind {
    Cluster,
    Quorum,
    Node,
    Template,
    Resource,
    Group,
    Clone,
    Device,
    Level,
    Location,
    Colocation,
    Order,
    Ticket,
    Tag,
    Alert,
    Job,
    Access,
    Properties,
    Defaults,
}

/// Fields of each subject, such as a node, in output order.
#[derive(Default)]
struct Facts(BTreeMap<(SubjectKind, String), BTreeMap<String, String>>);

impl Facts {
    /// Adds a subject with its fields. Subjects with the same name, such as constraints, are merged by joining their
    /// values.
    fn add_subject(&mut self, section: SubjectKind, subject: impl Into<String>, fields: Fields) {
        let known = self.0.entry((section, subject.into())).or_default();
        for (field, value) in fields.0 {
            let values = known.entry(field).or_default();
            *values = if values.is_empty() { value } else { format!("{values} and {value}") };
        }
    }
}

/// Fields of one subject, by name.
#[derive(Default)]
struct Fields(BTreeMap<String, String>);

impl Fields {
    fn set(&mut self, field: &str, value: impl Display) {
        self.0.insert(field.to_owned(), value.to_string());
    }

    fn set_some(&mut self, field: &str, value: Option<impl Display>) {
        if let Some(value) = value {
            self.set(field, value);
        }
    }

    /// Sets the field `TABLE.NAME` for each entry.
    fn set_table(&mut self, table: &str, entries: impl IntoIterator<Item = (impl Display, impl Display)>) {
        for (name, value) in entries {
            self.set(&format!("{table}.{name}"), value);
        }
    }
}

fn collect_facts(config: &Config) -> Facts {
    let Config {
        cluster,
        quorum,
        nodes,
        resources,
        // `written` has the same information as the next two.
        properties: _,
        resource_order: _,
        // These have no effect.
        resource_lines: _,
        leftovers: _,
        devices,
        levels,
        alerts,
        jobs,
        access,
        written,
    } = config;
    let mut facts = Facts::default();
    facts.add_subject(SubjectKind::Cluster, "cluster", setting::cluster(cluster));
    facts.add_subject(SubjectKind::Quorum, "quorum", setting::quorum(quorum));
    for of in nodes.values() {
        facts.add_subject(SubjectKind::Node, format!("node {}", of.name), setting::node(of, levels.get(&of.name)));
    }
    for of in devices.values() {
        facts.add_subject(SubjectKind::Device, format!("fence device {}", of.name), setting::device(of));
    }
    for of in alerts.values() {
        facts.add_subject(SubjectKind::Alert, format!("alert {}", of.name), setting::alert(of));
    }
    for of in jobs.values() {
        facts.add_subject(SubjectKind::Job, format!("job {}", of.name), setting::job(of));
    }
    facts.add_subject(SubjectKind::Access, "access", setting::access(access));
    for (name, agent) in resources {
        facts.add_subject(SubjectKind::Resource, format!("resource {name}"), setting::service(agent));
    }
    written::add_written(written, &mut facts);
    constraint::add_constraints(&written.constraints, &mut facts);
    facts
}
