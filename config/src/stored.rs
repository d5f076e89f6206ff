//! Migrations from each stored format to the next. All other code knows only the present meaning of stored data.
//!
//! The format of a cluster file is the protocol version that is active in its cluster. Until `paceline cluster
//! upgrade`, nodes of the earlier release read the same text, so it stays, and [`parse_format`] migrates a copy. The
//! upgrade then stores what [`migrate`] returns. Every member runs it, so a released step never changes.

mod early_names;
mod fencing_risks;
mod remote_nodes;
#[cfg(test)]
mod tests;

use crate::{Config, DeviceId, NodeId, ParsedFile, Severity, parse, parse_stored};
use serde::{Deserialize, Serialize};
use std::fmt;
use toml_edit::{DocumentMut, Item, TableLike, value};

/// Changes a cluster file so that it keeps its meaning, and returns what an operator should know about.
type Step = fn(&mut DocumentMut) -> Vec<OldChoice>;

/// Steps in their order, each with the format that it reads and the one that it writes.
const STEPS: [(u8, u8, Step); 3] =
    [(7, 7, early_names::migrate_file), (7, 8, fencing_risks::migrate_file), (7, 8, remote_nodes::migrate_file)];

/// Target of a migration that runs all steps.
pub const PRESENT: u8 = u8::MAX;

/// Text before and after an [`OldChoice`] in its comment.
const COMMENT: (&str, &str) = ("# Unconfirmed since the upgrade: ", ". To confirm, delete this line.");

/// Decision that a migration has made for the operator. It is a comment at the end of the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OldChoice {
    /// A device has got `accept_pause_risk = true`.
    PauseRisk(DeviceId),
    /// A device has got `accept-lock-out-only = true`.
    LockOutOnly(DeviceId),
    /// A remote node has got `all-resources = true`.
    AllResources(NodeId),
    /// A setting that no longer exists was removed, with its description.
    Removed(String),
}

impl fmt::Display for OldChoice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            OldChoice::PauseRisk(device) => write!(f, "accept_pause_risk {device}"),
            OldChoice::LockOutOnly(device) => write!(f, "accept-lock-out-only {device}"),
            OldChoice::AllResources(node) => write!(f, "all-resources {node}"),
            OldChoice::Removed(setting) => write!(f, "removed {setting}"),
        }
    }
}

impl OldChoice {
    /// Returns the comment for this choice.
    #[must_use]
    pub fn to_comment(&self) -> String {
        format!("{}{self}{}", COMMENT.0, COMMENT.1)
    }

    /// Returns the choice that a line of a cluster file has as its comment.
    pub(crate) fn from_comment(line: &str) -> Option<OldChoice> {
        match line.strip_prefix(COMMENT.0)?.strip_suffix(COMMENT.1)?.split_once(' ')? {
            ("accept_pause_risk", device) => device.parse().ok().map(OldChoice::PauseRisk),
            ("accept-lock-out-only", device) => device.parse().ok().map(OldChoice::LockOutOnly),
            ("all-resources", node) => node.parse().ok().map(OldChoice::AllResources),
            ("removed", setting) => Some(OldChoice::Removed(setting.to_owned())),
            _ => None,
        }
    }
}

/// Parts of a cluster file that only an earlier release accepted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leftovers {
    /// Choices of migrations that no operator has confirmed.
    pub choices: Vec<OldChoice>,
    /// Problems for which a new file is refused: each message with its hint.
    pub problems: Vec<(String, Option<String>)>,
}

/// Converts a cluster file from one format to another. It keeps its comments, and all its bytes if no step applies.
#[must_use]
pub fn migrate(text: &str, from: u8, to: u8) -> String {
    let mut steps = STEPS.iter().filter(|(reads, writes, _)| from <= *reads && *writes <= to).peekable();
    let Some(mut file) = steps.peek().and_then(|_| text.parse::<DocumentMut>().ok()) else { return text.to_owned() };
    let before = file.to_string();
    let choices = Vec::from_iter(steps.flat_map(|(.., step)| step(&mut file)));
    let comments = String::from_iter(choices.iter().map(|it| format!("\n{}\n", it.to_comment())));
    Some(file.to_string() + &comments).filter(|after| *after != before).unwrap_or_else(|| text.to_owned())
}

/// Returns a file in which the remote nodes have `all-resources` whose old choice `is_kept`; `None` if it lacks none.
pub fn repeat_choices(text: &str, is_kept: impl Fn(&OldChoice) -> bool) -> Option<String> {
    let mut file = text.parse::<DocumentMut>().ok()?;
    let choices = remote_nodes::open_nodes(&mut file, is_kept);
    let comments = choices.iter().map(OldChoice::to_comment).filter(|it| !text.contains(it));
    (!choices.is_empty()).then(|| file.to_string() + &String::from_iter(comments.map(|it| format!("\n{it}\n"))))
}

/// Converts the JSON of a stored CIB to what all releases with its format read.
pub fn migrate_state(state: &mut serde_json::Value, format: u8) {
    if format == 7 {
        early_names::migrate_state(state);
    }
}

/// Parses a stored cluster file of this format.
#[must_use]
pub fn parse_format(text: &str, format: u8) -> ParsedFile {
    parse_stored(&migrate(text, format, PRESENT))
}

/// Parses a file that shall replace the `active` one in a cluster with this format. A problem that the active file has
/// too is only a warning: it must not prevent other changes.
#[must_use]
pub fn parse_change(text: &str, active: &Config, format: u8) -> ParsedFile {
    let mut parsed = parse_stored(text);
    let Some(written) = parsed.config.take() else { return parse(text) };
    let migrated = Some(migrate(text, format, PRESENT)).filter(|it| it != text).and_then(|it| parse_stored(&it).config);
    // A new device gets no old choice as an excuse.
    let is_known = |it: &&Config| it.leftovers.choices.iter().all(|it| active.leftovers.choices.contains(it));
    let problems = migrated.as_ref().filter(is_known).unwrap_or(&written).leftovers.problems.iter();
    let new = Vec::from_iter(problems.filter(|it| !active.leftovers.problems.contains(it)).map(|it| &it.0));
    parsed.problems.iter_mut().filter(|it| new.contains(&&it.message)).for_each(|it| it.severity = Severity::Error);
    ParsedFile { config: new.is_empty().then(|| migrated.unwrap_or(written)), ..parsed }
}

/// Returns the tables `[SECTION.NAME]` with their names.
fn named_tables<'f>(file: &'f mut DocumentMut, section: &str) -> Vec<(String, &'f mut dyn TableLike)> {
    let all = file.as_table_mut().get_mut(section).and_then(Item::as_table_like_mut).into_iter();
    all.flat_map(TableLike::iter_mut)
        .filter_map(|(name, it)| Some((name.to_owned(), it.as_table_like_mut()?)))
        .collect()
}

/// Sets an option to `true`.
fn accept(table: &mut dyn TableLike, key: &str) {
    // In an inline table, the space before the brace belongs to the last value.
    if let Some(last) = table.iter_mut().last().and_then(|(_, it)| it.as_value_mut())
        && last.decor().suffix().and_then(|it| it.as_str()) == Some(" ")
    {
        last.decor_mut().set_suffix("");
    }
    table.insert(key, value(true));
}

/// Returns a value without its quotes and comments.
fn to_text(item: &Item) -> String {
    let plain = || item.as_value().map(|it| it.clone().decorated("", "").to_string());
    item.as_str().map(str::to_owned).or_else(plain).unwrap_or_default()
}
