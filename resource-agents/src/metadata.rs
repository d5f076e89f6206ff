//! Metadata of an agent: its parameters and actions, read from the XML that the `meta-data` action prints. OCF resource
//! agents and fence agents use the same format.

mod validate;

use config::OperationName;
use roxmltree::{Document, Node, ParsingOptions};
use std::time::Duration;
use thiserror::Error;

pub use validate::ParameterFault;

/// Maximum size of metadata in bytes. Known agents print about 10 kB.
pub const METADATA_LIMIT: usize = 1024 * 1024;

/// Maximum number of XML nodes in metadata.
const NODES_LIMIT: u32 = 100_000;

/// Maximum number of bytes kept of a single text.
const TEXT_LIMIT: usize = 16 * 1024;

/// Metadata of an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Metadata {
    /// Name that the agent reports.
    pub name: String,
    /// Short description.
    pub short: String,
    /// Long description.
    pub long: String,
    /// Parameters in the agent's order.
    pub parameters: Vec<AgentParameter>,
    /// Actions in the agent's order.
    pub actions: Vec<AgentAction>,
}

/// Parameter of an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentParameter {
    /// Name to use in the cluster file.
    pub name: String,
    /// Short description.
    pub short: String,
    /// Long description.
    pub long: String,
    /// Type of the value.
    pub kind: ParameterKind,
    /// Default value.
    pub default: Option<String>,
    /// `true` if the parameter must be set.
    pub required: bool,
    /// Group of parameters whose combination of values must be unique among the resources of this agent (OCF 1.1
    /// `unique-group`). A parameter marked as `unique` (OCF 1.0) forms a group of its own.
    pub unique_group: Option<String>,
    /// `true` if the value can change without a restart of the service (`reloadable`).
    pub reloadable: bool,
    /// Replacement for a deprecated parameter, or an empty text; `None` if the parameter is not deprecated.
    pub deprecated: Option<String>,
    /// Name of the older parameter that this one replaces (`obsoletes`).
    pub obsoletes: Option<String>,
}

/// Type of a parameter's value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ParameterKind {
    /// Any text. Also used for unknown types, and for a type that does not match the default value.
    Text,
    /// Integer.
    Integer,
    /// `true`, `false` or a synonym.
    Boolean,
    /// Duration: a number, with or without a unit.
    Time,
    /// One of these values.
    Choice(Vec<String>),
}

/// Action that an agent supports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentAction {
    /// Name, such as `start` or `monitor`.
    pub name: String,
    /// Recommended timeout.
    pub timeout: Option<Duration>,
    /// Recommended interval of a monitor.
    pub interval: Option<Duration>,
    /// Depth of a monitor (`OCF_CHECK_LEVEL`); 0 for the basic check.
    pub depth: u32,
    /// Role to which a monitor applies.
    pub role: Option<String>,
    /// `true` if a fence agent's action must run automatically for every joining node (`on`: unfencing).
    pub automatic: bool,
    /// `true` if a fence agent's action works only on the target node itself.
    pub on_target: bool,
}

/// Reason why metadata could not be read.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum MetadataError {
    /// The text is longer than [`METADATA_LIMIT`].
    #[error("metadata is too long: {0} bytes, the maximum is {METADATA_LIMIT}")]
    TooLong(usize),
    /// The text is not XML.
    #[error("metadata is not XML: {0}")]
    NotXml(String),
    /// The XML is not the metadata of an agent.
    #[error("metadata begins with <{0}> instead of <resource-agent>")]
    NotAnAgent(String),
}

impl Metadata {
    /// Parses the output of an agent.
    ///
    /// # Errors
    /// [`MetadataError`] if the text is too long, not XML, or not the metadata of an agent.
    pub fn parse(text: &str) -> Result<Metadata, MetadataError> {
        if text.len() > METADATA_LIMIT {
            return Err(MetadataError::TooLong(text.len()));
        }
        // Agents print a DOCTYPE line. The parser limits the size to which its entities can expand.
        let options = ParsingOptions { allow_dtd: true, nodes_limit: NODES_LIMIT, ..ParsingOptions::default() };
        let document = Document::parse_with_options(text.trim_start(), options)
            .map_err(|error| MetadataError::NotXml(error.to_string()))?;
        let root = document.root_element();
        if !root.has_tag_name("resource-agent") {
            return Err(MetadataError::NotAnAgent(crate::single_line(root.tag_name().name())));
        }
        let of = |list: &str, item: &'static str| {
            let lists = root.children().filter(|child| child.has_tag_name(list)).collect::<Vec<_>>();
            lists.into_iter().flat_map(move |list| list.children().filter(move |child| child.has_tag_name(item)))
        };
        Ok(Metadata {
            name: attribute(root, "name").unwrap_or_default(),
            short: description(root, "shortdesc"),
            long: description(root, "longdesc"),
            parameters: of("parameters", "parameter").filter_map(parse_parameter).collect(),
            actions: of("actions", "action").filter_map(parse_action).collect(),
        })
    }

    /// Returns the parameter with this name.
    #[must_use]
    pub fn parameter(&self, name: &str) -> Option<&AgentParameter> {
        self.parameters.iter().find(|parameter| parameter.name == name)
    }

    /// Returns the parameters that can change without a restart: those marked as reloadable, if the agent has the
    /// action for it (`reload-agent`, OCF 1.1). The older `reload` action is for the service's own files.
    #[must_use]
    pub fn reloadable_parameters(&self) -> Vec<&str> {
        let reload = OperationName::Reload.as_str();
        if !self.actions.iter().any(|action| action.name == reload) {
            return Vec::new();
        }
        let parameters = self.parameters.iter().filter(|parameter| parameter.reloadable);
        parameters.map(|parameter| parameter.name.as_str()).collect()
    }

    /// Returns the recommended timeout of an action.
    #[must_use]
    pub fn advised_timeout(&self, action: &str) -> Option<Duration> {
        self.actions.iter().filter(|known| known.name == action).filter_map(|known| known.timeout).max()
    }
}

fn parse_parameter(node: Node<'_, '_>) -> Option<AgentParameter> {
    let name = attribute(node, "name").filter(|name| !name.is_empty())?;
    let content = node.children().find(|child| child.has_tag_name("content"));
    let unique = is_true(node, "unique");
    // The agents of resource-agents 4.12 state this only in the description.
    let deprecated =
        is_true(node, "deprecated") || description(node, "shortdesc").to_lowercase().contains("deprecated");
    let deprecation = node.children().find(|child| child.has_tag_name("deprecated"));
    let default = content.and_then(|content| attribute(content, "default"));
    // Some agents declare a wrong type: `dampen` of `ping` is an integer with the default "5s".
    let errs = |kind: &ParameterKind| default.as_deref().is_some_and(|value| !value.is_empty() && !kind.accepts(value));
    Some(AgentParameter {
        short: description(node, "shortdesc"),
        long: description(node, "longdesc"),
        kind: content.map(parse_kind).filter(|kind| !errs(kind)).unwrap_or(ParameterKind::Text),
        required: is_true(node, "required"),
        unique_group: attribute(node, "unique-group").or_else(|| unique.then(|| name.clone())),
        reloadable: is_true(node, "reloadable"),
        deprecated: (deprecated || deprecation.is_some()).then(|| deprecation.map_or_else(String::new, replacement)),
        obsoletes: attribute(node, "obsoletes"),
        default,
        name,
    })
}

fn replacement(deprecation: Node<'_, '_>) -> String {
    let named = deprecation.children().find(|child| child.has_tag_name("replaced-with"));
    named.and_then(|named| attribute(named, "name")).unwrap_or_default()
}

fn parse_kind(content: Node<'_, '_>) -> ParameterKind {
    match content.attribute("type").map(str::to_ascii_lowercase).as_deref() {
        Some("integer" | "int" | "numeric") => ParameterKind::Integer,
        Some("boolean" | "bool") => ParameterKind::Boolean,
        Some("second" | "seconds" | "time" | "duration" | "timeout") => ParameterKind::Time,
        Some("select" | "enum") => {
            let choices = content.children().filter(|child| child.has_tag_name("option"));
            ParameterKind::Choice(choices.filter_map(|choice| attribute(choice, "value")).collect())
        }
        _ => ParameterKind::Text,
    }
}

fn parse_action(node: Node<'_, '_>) -> Option<AgentAction> {
    Some(AgentAction {
        name: attribute(node, "name").filter(|name| !name.is_empty())?,
        timeout: attribute(node, "timeout").and_then(|text| parse_duration(&text)),
        interval: attribute(node, "interval")
            .and_then(|text| parse_duration(&text))
            .filter(|interval| !interval.is_zero()),
        depth: attribute(node, "depth").and_then(|depth| depth.parse().ok()).unwrap_or(0),
        role: attribute(node, "role"),
        automatic: is_true(node, "automatic"),
        on_target: is_true(node, "on_target"),
    })
}

fn is_true(node: Node<'_, '_>, name: &str) -> bool {
    attribute(node, name).is_some_and(|value| parse_bool(&value) == Some(true))
}

fn attribute(node: Node<'_, '_>, name: &str) -> Option<String> {
    node.attribute(name).map(|value| truncate(value.trim()))
}

/// Returns the text of the first child element `name`, in English if there are several languages.
fn description(node: Node<'_, '_>, name: &'static str) -> String {
    let texts = || node.children().filter(move |child| child.has_tag_name(name));
    let english = texts().find(|child| child.attribute("lang").is_none_or(|lang| lang.starts_with("en")));
    let text: Option<String> = english
        .or_else(|| texts().next())
        .map(|node| node.descendants().filter(Node::is_text).filter_map(|node| node.text()).collect());
    truncate(text.unwrap_or_default().trim())
}

fn truncate(text: &str) -> String {
    text[..text.floor_char_boundary(TEXT_LIMIT)].to_owned()
}

/// Parses a boolean as agents write it. Returns `None` for other texts.
#[must_use]
pub fn parse_bool(text: &str) -> Option<bool> {
    match text.trim().to_ascii_lowercase().as_str() {
        "1" | "true" | "yes" | "on" | "y" | "ja" => Some(true),
        "0" | "false" | "no" | "off" | "n" | "nein" | "" => Some(false),
        _ => None,
    }
}

/// Parses a duration as agents write it: `20`, `20s`, `500ms`, `2min`, `1h`.
#[must_use]
pub fn parse_duration(text: &str) -> Option<Duration> {
    let text = text.trim();
    let split = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let number: u64 = text[..split].parse().ok()?;
    let milliseconds = match text[split..].trim().to_ascii_lowercase().as_str() {
        "" | "s" | "sec" | "second" | "seconds" => number.checked_mul(1000),
        "ms" | "msec" => Some(number),
        "us" | "usec" => Some(number / 1000),
        "m" | "min" | "minute" | "minutes" => number.checked_mul(60_000),
        "h" | "hr" | "hour" | "hours" => number.checked_mul(3_600_000),
        _ => None,
    };
    milliseconds.map(Duration::from_millis)
}

#[cfg(test)]
mod tests;
