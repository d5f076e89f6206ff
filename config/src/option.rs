//! Option tables: a description of every option that the cluster file supports.
//!
//! The parser reads files by these tables, and `docs/reference.md` is generated from them, so both always have the same
//! options. The tables are in the directory `option`.

mod access;
mod constraint;
mod fencing;
mod resource;
mod table;
mod value;
mod volume;

use crate::score::Score;
use std::time::Duration;
pub use value::Options;
pub(crate) use value::{OptionValue, options, read_into};

pub(crate) use access::ACCESS;
pub(crate) use constraint::{COLOCATION, FENCING_LEVEL, LOCATION, ORDER, RESOURCE_SET, TICKET};
pub(crate) use fencing::{FENCING_ACTION, MAX_DELAY};
pub(crate) use resource::{CLONE, GROUP, META, META_ONLY, OPERATION, RESOURCE, SET, TEMPLATE};
pub(crate) use table::{
    ALERT, ARBITER, CLUSTER, DEFAULTS, DEFAULTS_OPERATION, DEFAULTS_RESOURCE, FENCING, FILE, JOB, NODE, PROPERTIES,
    QUORUM, SECTIONS,
};
pub(crate) use volume::VOLUME;

/// Kind of object that a name refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReferenceKind {
    Node,
    Resource,
}

/// Type of an option's value.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ValueKind {
    /// `true` or `false`.
    Bool,
    /// A whole number from `min` to `max`.
    Integer { min: i64, max: i64 },
    /// A string of at least one character.
    Text,
    /// A duration such as `"10s"`, from `min` to `max`.
    Duration { min: Duration, max: Duration },
    /// A duration from `min` to `max`, or `"fast"`.
    Tempo { min: Duration, max: Duration, fast: Duration },
    /// One value of this type for all nodes, or a table of node names and such values.
    PerNode(&'static ValueKind),
    /// A whole number, `"mandatory"` or `"never"`.
    Score,
    /// One of these names.
    Choice(&'static [&'static str]),
    /// Name of another object in the file.
    Name(ReferenceKind),
    /// Names of other objects in the file. A single name needs no brackets.
    Names(ReferenceKind),
    /// A list of 1 to `max` strings.
    Texts { max: usize },
    /// A table of strings, numbers and booleans with any keys.
    Values,
    /// A list of strings, which may be empty.
    Words,
    /// A table of node names and scores.
    Scores,
    /// A table of lists of names, with any keys.
    Lists,
    /// A list of lists of device names.
    Levels,
    /// A list of node names, or a table of node names and strings.
    Plugs,
    /// A list of tables of the given section.
    Tables(&'static Section),
    /// A table of the given section.
    Table(&'static Section),
    /// A table of tables of the given section, with any keys.
    Named(&'static Section),
}

/// Default of an option.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum OptionDefault {
    /// No default: the option is required.
    Required,
    /// No default value. The text describes what happens without the option.
    Unset(&'static str),
    Bool(bool),
    Integer(i64),
    Duration(Duration),
    Score(Score),
    Choice(&'static str),
}

/// Description of an option in the cluster file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Opt {
    pub(crate) name: &'static str,
    pub(crate) kind: ValueKind,
    pub(crate) standard: OptionDefault,
    /// Description in `docs/reference.md`.
    pub(crate) meaning: &'static str,
    /// Name in Pacemaker or Corosync, if different.
    pub(crate) peer: Option<&'static str>,
    /// Other names that users try. They are rejected with a hint to this option.
    pub(crate) also_tried: &'static [&'static str],
}

impl Opt {
    pub(crate) const fn new(
        name: &'static str,
        kind: ValueKind,
        standard: OptionDefault,
        meaning: &'static str,
    ) -> Opt {
        Opt { name, kind, standard, meaning, peer: None, also_tried: &[] }
    }

    pub(crate) const fn peer(mut self, name: &'static str) -> Opt {
        self.peer = Some(name);
        self
    }

    pub(crate) const fn also_tried(mut self, names: &'static [&'static str]) -> Opt {
        self.also_tried = names;
        self
    }
}

/// Description of a table in the cluster file.
#[derive(Debug)]
pub(crate) struct Section {
    /// Header of the table, such as `[nodes.NAME]`. NAME stands for any key.
    pub(crate) header: &'static str,
    /// Documentation for operators, in one paragraph.
    pub(crate) meaning: &'static str,
    pub(crate) options: &'static [Opt],
    /// Options shared with other tables, such as the meta attributes of a resource.
    pub(crate) shared: &'static [Opt],
    /// Options that users may expect but this version does not support, each with the text of the error.
    pub(crate) later: &'static [(&'static str, &'static str)],
}

/// Returns the options of `[properties]`: the name in a cluster file, and Pacemaker's name, which [`crate::written`]
/// uses.
pub fn cluster_options() -> impl Iterator<Item = (&'static str, &'static str)> + Clone {
    PROPERTIES.options.iter().map(|option| (option.name, option.peer.unwrap_or(option.name)))
}

impl Section {
    /// Returns all options of the table.
    pub(crate) fn all(&self) -> impl Iterator<Item = &'static Opt> {
        self.own().chain(self.shared)
    }

    /// Returns the options that the table does not share. In a resource, those of built-in kinds follow `address`.
    pub(crate) fn own(&self) -> impl Iterator<Item = &'static Opt> {
        let kinds = if std::ptr::eq(self, &RESOURCE) { crate::BUILT_IN } else { &[] };
        let address = kinds.first().and_then(|_| self.options.iter().position(|it| it.name == "address"));
        let (before, after) = self.options.split_at(address.map_or(0, |at| at + 1));
        before.iter().chain(kinds.iter().flat_map(|kind| kind.options)).chain(after)
    }

    /// Returns `true` if the table contains only other tables.
    pub(crate) fn has_only_tables(&self) -> bool {
        self.all().all(|option| {
            matches!(option.kind, ValueKind::Table(_) | ValueKind::Tables(_) | ValueKind::Named(_) | ValueKind::Lists)
        })
    }

    /// Returns the option with this name.
    pub(crate) fn option(&self, name: &str) -> Option<&'static Opt> {
        self.all().find(|option| option.name == name)
    }
}
