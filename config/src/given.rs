//! Options from a command line, `NAME=VALUE`, converted to names and TOML values of the cluster file. Names and values
//! of Pacemaker are accepted too (`resource-stickiness=INFINITY`).

use crate::duration::{format_duration, parse_duration};
use crate::nearest::nearest_name;
use crate::option::{
    ALERT, CLONE, CLUSTER, COLOCATION, DEFAULTS_OPERATION, FENCING, LOCATION, META_ONLY, OPERATION, ORDER, Opt,
    PROPERTIES, QUORUM, RESOURCE_SET, Section, TICKET, ValueKind,
};
use crate::reference::describe_kind;
use crate::write::format_value;

/// A table of the cluster file whose options can be set on a command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OptionTable {
    /// The meta attributes of resources, groups and `[defaults.resource]`.
    Meta,
    /// `operations` of a resource.
    Operation,
    /// `[clones.NAME]`, with meta attributes.
    Clone,
    /// Location constraints: `[[location]]`.
    Location,
    /// Colocation constraints: `[[colocation]]`.
    Colocation,
    /// Ordering constraints: `[[order]]`.
    Order,
    /// Ticket constraints: `[[ticket]]`.
    Ticket,
    /// `sets` of a constraint.
    ResourceSet,
    /// Fence devices: `[fencing.NAME]`.
    Device,
    /// Alerts: `[alerts.NAME]`.
    Alert,
    /// Cluster-wide options: `[properties]`.
    Properties,
    /// Defaults of operations: `[defaults.operation]`.
    OperationDefaults,
}

/// An option in the syntax of the cluster file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParsedOption {
    /// Name of the option in the cluster file.
    pub name: &'static str,
    /// Value of the option, as TOML.
    pub value: String,
}

/// Error in the name or value of an option.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct OptionError {
    /// Error message.
    pub message: String,
    /// Suggested correction.
    pub hint: Option<String>,
    /// `true` if the name is unknown, but similar to that of an option.
    pub is_misspelt: bool,
}

impl OptionTable {
    fn section(self) -> &'static Section {
        match self {
            OptionTable::Meta => &META_ONLY,
            OptionTable::Operation => &OPERATION,
            OptionTable::Clone => &CLONE,
            OptionTable::Location => &LOCATION,
            OptionTable::Colocation => &COLOCATION,
            OptionTable::Order => &ORDER,
            OptionTable::Ticket => &TICKET,
            OptionTable::ResourceSet => &RESOURCE_SET,
            OptionTable::Device => &FENCING,
            OptionTable::Alert => &ALERT,
            OptionTable::Properties => &PROPERTIES,
            OptionTable::OperationDefaults => &DEFAULTS_OPERATION,
        }
    }

    /// Returns the term for this table's options in messages, such as "meta attribute".
    fn option_term(self) -> &'static str {
        match self {
            OptionTable::Meta => "meta attribute",
            OptionTable::Operation => "operation option",
            OptionTable::Clone => "clone option",
            OptionTable::Location | OptionTable::Colocation | OptionTable::Order | OptionTable::Ticket => {
                "option for this constraint"
            }
            OptionTable::ResourceSet => "set option",
            OptionTable::Device => "fence device option",
            OptionTable::Alert => "alert option",
            OptionTable::Properties => "property",
            OptionTable::OperationDefaults => "operation default",
        }
    }

    /// Returns the option's name in the cluster file. `name` may also be Pacemaker's name.
    ///
    /// # Errors
    /// Returns an error with the most similar name if the table has no such option.
    pub fn option_name(self, name: &str) -> Result<&'static str, OptionError> {
        self.find_option(name).map(|option| option.name)
    }

    fn find_option(self, name: &str) -> Result<&'static Opt, OptionError> {
        let all = || self.section().all().filter(|option| is_scalar(option.kind));
        let of_peer = |option: &&Opt| option.peer.is_some_and(|peer| peer.split(", ").any(|word| word == name));
        let found = all().find(|option| option.name == name).or_else(|| all().find(of_peer));
        found.ok_or_else(|| {
            let names: Vec<&str> = all().map(|option| option.name).collect();
            let peers = all().filter_map(|option| option.peer);
            let mut others = [&CLUSTER, &QUORUM].into_iter().filter(|_| matches!(self, OptionTable::Properties));
            let header = others.find(|it| it.all().any(|option| option.name == name)).map_or("", |it| it.header);
            let meant = nearest_name(name, names.iter().copied().chain(peers));
            let hint = match meant {
                _ if !header.is_empty() => format!("set it in {header} of the cluster file: paceline config edit"),
                Some(meant) => format!("did you mean {meant}?"),
                None => format!("valid names: {}", names.join(", ")),
            };
            let message = format!("there is no {} {name:?}", self.option_term());
            OptionError { message, hint: Some(hint), is_misspelt: meant.is_some() }
        })
    }

    /// Converts an option to the syntax of the cluster file.
    ///
    /// # Errors
    /// Returns an error if the table has no such option, or if the value is invalid.
    pub fn parse_option(self, name: &str, text: &str) -> Result<ParsedOption, OptionError> {
        let option = self.find_option(name)?;
        let kind = if let ValueKind::PerNode(single) = option.kind { *single } else { option.kind };
        let pacemaker_value = format_value(kind, text).filter(|_| !has_several_units(kind, text));
        match pacemaker_value.or_else(|| convert_file_value(kind, text)) {
            Some(value) => Ok(ParsedOption { name: option.name, value }),
            None => Err(OptionError {
                is_misspelt: false,
                message: format!("invalid value for {name}: {text:?}"),
                hint: Some(match kind {
                    ValueKind::Score => "valid values: a whole number, \"mandatory\" or \"never\"".to_owned(),
                    kind => format!("valid values: {}", describe_kind(kind).replace('`', "")),
                }),
            }),
        }
    }
}

/// Returns `true` if values of this kind are neither lists nor tables.
fn is_scalar(kind: ValueKind) -> bool {
    matches!(
        kind,
        ValueKind::Bool
            | ValueKind::Integer { .. }
            | ValueKind::Text
            | ValueKind::Duration { .. }
            | ValueKind::Tempo { .. }
            | ValueKind::PerNode(_)
            | ValueKind::Score
            | ValueKind::Choice(_)
            | ValueKind::Name(_)
    )
}

/// Returns `true` for a duration such as `1h30m`. Pacemaker's syntax ignores all that follows the first unit.
fn has_several_units(kind: ValueKind, text: &str) -> bool {
    let is_duration = matches!(kind, ValueKind::Duration { .. } | ValueKind::Tempo { .. });
    let numbers = text.split(|c: char| !c.is_ascii_digit()).filter(|it| !it.is_empty());
    // `P` begins a duration of ISO 8601.
    is_duration && !text.starts_with('P') && numbers.count() > 1
}

/// Converts a value in the syntax of cluster files: a duration such as `1m30s`, `mandatory`, `never`, or a name.
fn convert_file_value(kind: ValueKind, text: &str) -> Option<String> {
    match kind {
        ValueKind::Duration { min, max } | ValueKind::Tempo { min, max, .. } => {
            let length = parse_duration(text).ok().filter(|length| (min..=max).contains(length))?;
            format_value(ValueKind::Text, &format_duration(length))
        }
        ValueKind::Score if matches!(text, "mandatory" | "never") => format_value(ValueKind::Text, text),
        ValueKind::Name(_) => format_value(ValueKind::Text, text),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::OptionTable;

    fn read(table: OptionTable, name: &str, text: &str) -> String {
        match table.parse_option(name, text) {
            Ok(given) => format!("{} = {}", given.name, given.value),
            Err(error) => format!("{error}; {}", error.hint.clone().unwrap_or_default()),
        }
    }

    #[test]
    fn options_have_the_words_of_the_cluster_file() {
        for (table, name, text, expected) in [
            (OptionTable::Meta, "resource-stickiness", "INFINITY", "stickiness = \"mandatory\""),
            (OptionTable::Meta, "stickiness", "never", "stickiness = \"never\""),
            (OptionTable::Meta, "is-managed", "0", "managed = false"),
            (OptionTable::Meta, "target-role", "Stopped", "target-role = \"stopped\""),
            (OptionTable::Operation, "timeout", "90", "timeout = \"1m30s\""),
            (OptionTable::Operation, "timeout", "1m30s", "timeout = \"1m30s\""),
            (OptionTable::Operation, "timeout", "1h30m", "timeout = \"1h30m\""),
            (OptionTable::Operation, "interval", "2s500ms", "interval = \"2s500ms\""),
            (OptionTable::Operation, "timeout", "PT1M30S", "timeout = \"1m30s\""),
            (OptionTable::Operation, "on-fail", "standby", "on-fail = \"standby\""),
            (OptionTable::Properties, "stonith-enabled", "false", "fencing-enabled = false"),
            (OptionTable::Clone, "clone-max", "2", "replicas = 2"),
            (OptionTable::Order, "kind", "Optional", "kind = \"optional\""),
        ] {
            assert_eq!(read(table, name, text), expected);
        }
    }

    #[test]
    fn errors_name_the_valid_form() {
        let message = read(OptionTable::Properties, "stonith-enabled", "nope");
        assert_eq!(message, "invalid value for stonith-enabled: \"nope\"; valid values: true or false");
        let message = read(OptionTable::Properties, "no-quorum-polcy", "stop");
        assert_eq!(message, "there is no property \"no-quorum-polcy\"; did you mean no-quorum-policy?");
        let message = read(OptionTable::Meta, "target-role", "up");
        assert!(message.ends_with("\"started\", \"stopped\", \"promoted\" or \"unpromoted\""), "{message}");
        assert!(read(OptionTable::Operation, "timeout", "1h30min").starts_with("invalid value"));
        assert!(read(OptionTable::Clone, "sets", "x").starts_with("there is no clone option"));
    }
}
