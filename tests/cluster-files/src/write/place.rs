//! Places where a setting can be written, and the ways to write it there.

use crate::setting::as_text;
use crate::table::{Table, inline, quoted};

/// Rule that always holds.
pub(super) const TRUE_RULE: &str = "date gt 2001-01-01";

/// Rule that never holds.
const FALSE_RULE: &str = "date lt 2001-01-01";

/// Table whose settings apply to several services.
pub(super) struct Place {
    /// Header of the table.
    pub(super) header: String,
    /// Positions of the services.
    pub(super) reach: Vec<usize>,
}

/// Meta attribute or parameter.
#[derive(Clone, Copy, Debug)]
pub(super) struct Setting<'s> {
    /// `meta` or `params`.
    pub(super) table: &'static str,
    /// Name as an option of a cluster file.
    pub(super) name: &'s str,
    /// Name in Pacemaker.
    pub(super) peer: &'s str,
}

/// Way to write a setting in a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form {
    /// In a set with a negative score, so that plain settings take precedence.
    WeakSet,
    /// As an option of the table, or in `params`.
    Plain,
    /// In a set with a positive score, which takes precedence over plain settings.
    StrongSet,
    /// In a set whose rule never holds.
    Never,
}

/// Writes a setting to a table.
pub(super) fn write(table: &mut Table, setting: Setting<'_>, form: Form, value: &str) {
    match form {
        Form::Plain if setting.table == "meta" => table.set(setting.name, value),
        Form::Plain => table.set_in(setting.table, setting.peer, as_text(value)),
        _ => table.add("sets", set_entry(setting.table, form, setting.peer, &as_text(value))),
    }
}

/// Returns an entry of `sets` with one value.
pub(super) fn set_entry(of: &str, form: Form, name: &str, value: &str) -> String {
    let values = inline([(name, value.to_owned())].into_iter());
    let (score, rule) = match form {
        Form::WeakSet => (-5, None),
        Form::Plain | Form::StrongSet => (5, Some(TRUE_RULE)),
        Form::Never => (1_000, Some(FALSE_RULE)),
    };
    let mut entry = vec![("of", quoted(of)), ("score", score.to_string()), ("values", values)];
    entry.extend(rule.map(|rule| ("rule", quoted(rule))));
    inline(entry.into_iter())
}
