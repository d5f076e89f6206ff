//! Parses a cluster file into a [`Config`] and reports all errors at once, each with its position and a hint.
//!
//! The text is read in three passes: TOML syntax, where parsing continues after errors; the tables, by the option table
//! ([`fields`]); and checks of the whole file ([`crate::check`]). A line that is not TOML is reported once and not
//! checked further.

mod access;
mod agent;
mod alert;
mod built_in;
mod clone_constraint;
mod constraint;
mod container;
mod device;
mod fields;
mod implied_bans;
mod interleave;
mod job;
mod level;
mod lossy;
mod names;
mod node;
mod parameter;
mod password;
mod replicas;
mod resource;
mod setting;
mod syntax;
#[cfg(test)]
mod tests;
mod value;
mod volume;
mod written;

use crate::check;
use crate::cluster::Config;
use crate::id::NameError;
use crate::option::FILE;
use crate::position::{Parameter, Positions};
use crate::problem::Problem;
use crate::property::Properties;
use crate::report::Report;
use crate::stored::{Leftovers, OldChoice};
use std::collections::BTreeMap;
use toml::de::DeTable;
use value::Located;

pub use clone_constraint::replace_parts;
pub(crate) use fields::Fields;
pub use replicas::replicated;
pub(crate) use value::join_choices;

/// Maximum size of a cluster file, in bytes.
pub const MAX_FILE: usize = 1 << 20;

/// Result of parsing a cluster file with [`parse`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParsedFile {
    /// Configuration; `None` if there are errors.
    pub config: Option<Config>,
    /// Errors and warnings in the order of the text: at most 100, and one more that counts the rest.
    pub problems: Vec<Problem>,
    /// Parameters of agents, with their positions in the text.
    pub parameters: Vec<Parameter>,
}

/// Parses and checks a cluster file.
#[must_use]
pub fn parse(text: &str) -> ParsedFile {
    parse_and_check(text, false)
}

/// Parses a cluster file that a cluster already uses. Some errors are only warnings there, because earlier versions
/// accepted the file. If it has an earlier format, use [`crate::stored::parse_format`].
#[must_use]
pub fn parse_stored(text: &str) -> ParsedFile {
    parse_and_check(text, true)
}

fn parse_and_check(text: &str, is_stored: bool) -> ParsedFile {
    let mut report = Report::new(text, is_stored);
    if text.len() > MAX_FILE {
        let message = format!("the file has {} bytes; the limit is {MAX_FILE}", text.len());
        report.error(0..0, message, None);
        return ParsedFile { config: None, problems: report.finish(), parameters: Vec::new() };
    }
    let (root, errors) = DeTable::parse_recoverable(text);
    let mended = errors.first().map(|_| syntax::remove_invalid(text, &mut report));
    let mut root = mended.as_ref().map_or(root, |it| DeTable::parse_recoverable(it).0);
    password::report_written(root.get_ref(), &mut report);
    volume::expand(root.get_mut(), &mut report);
    built_in::expand(root.get_mut(), &mut report);
    let draft = ConfigDraft::read(root.get_ref(), &mut report);
    password::report_references(&[], root.get_ref(), &draft.config, &mut report);
    check::check(&draft.config, &draft.spots, &mut report);
    let choices = text.lines().filter_map(OldChoice::from_comment).collect();
    let leftovers = Leftovers { choices, problems: std::mem::take(&mut report.tolerated) };
    let config = (!report.has_errors()).then_some(Config { leftovers, ..draft.config });
    ParsedFile { config, problems: report.finish(), parameters: draft.spots.parameters }
}

/// Configuration before the checks, with positions in the text. References in it may be invalid.
struct ConfigDraft {
    config: Config,
    spots: Positions,
}

impl ConfigDraft {
    fn read<'a>(root: &'a DeTable<'a>, report: &mut Report<'_>) -> ConfigDraft {
        let file = Fields::read(&FILE, "", 0..0, root, report);
        let mut spots = Positions::default();
        let cluster = setting::read_cluster(&file, &mut spots, report);
        let quorum = setting::read_quorum(&file, &mut spots, report);
        let (nodes, levels) = node::read(&file, &mut spots, report);
        let (devices, device_order) = device::read(&file, &nodes, &cluster, &mut spots, report);
        let shared = level::read_shared(&file, report);
        let levels = level::levels_by_node(levels, &shared, &nodes, (&devices, &device_order), &mut spots, report);
        let alerts = alert::read(&file, report);
        let jobs = job::read(&file, report);
        let access = access::read(&file, report);
        let lines = resource::read_names(&file, &mut spots, report);
        names::collect_references(&FILE, root, &mut spots.used);
        spots.parameters = parameter::collect_parameters(root);
        spots.defined = names::resource_names(&file);
        let mut written = written::read(&file, &mut spots, report);
        spots.defined.extend(written.resources.iter().map(|it| it.id.clone()));
        written.constraints = constraint::read(&file, &mut spots, report);
        replace_parts(&mut written.constraints, &written.resources);
        written.constraints.locations.extend(implied_bans::for_guests(&nodes));
        written.constraints.locations.extend(implied_bans::for_built_in(&nodes, &written.resources));
        // Clones that all run on the members alone have the same nodes.
        let (mut withheld, is_any_given) = crate::given_nodes::ban_others(&written, &nodes);
        written.constraints.locations.extend(withheld.drain(..if is_any_given { withheld.len() } else { 0 }));
        interleave::limit_default(&mut written, &nodes);
        written.constraints.locations.extend(withheld);
        lossy::report_agents(&file, &written.resources, report);
        written.fencing_levels = shared.into_iter().map(|level| level.value).collect();
        let config = Config {
            cluster,
            quorum,
            nodes,
            resources: written.agents(),
            devices,
            levels,
            alerts,
            jobs,
            access,
            properties: Properties::from(&written.properties[0].values),
            resource_order: lines.iter().map(|(name, _)| name.clone()).collect(),
            resource_lines: lines.into_iter().collect(),
            written,
            leftovers: Leftovers::default(),
        };
        ConfigDraft { config, spots }
    }
}

/// Creates a name, or reports why it is invalid. `what` is the kind of object.
fn parse_name<T>(
    text: &Located<&str>,
    what: &str,
    new: impl Fn(&str) -> Result<T, NameError>,
    report: &mut Report<'_>,
) -> Option<Located<T>> {
    match new(text.value) {
        Ok(id) => Some(Located::new(id, text.span.clone())),
        Err(error) => {
            report.error(text.span.clone(), format!("{:?} is not a valid {what} name: {error}", text.value), None);
            None
        }
    }
}

/// Converts pairs to a map.
fn to_map(pairs: &[(Located<&str>, Located<String>)]) -> BTreeMap<String, String> {
    pairs.iter().map(|(name, value)| (name.value.to_owned(), value.value.clone())).collect()
}
