//! `crm_attribute`, `crm_master` and `attrd_updater`: attributes of nodes and of the cluster, for agents.
//!
//! Defaults are Pacemaker's: a query, for the local node. `crm_attribute` without a node, lifetime and type uses the
//! attributes of the cluster.

use super::{
    OutputFormat, Reply, Status, active_config, connect, escape_xml, mode, node_id, own_node, request_change,
    send_request, unexpected_reply, value_in,
};
use api::control::{ControlRequest, ControlResponse};
use api::{Attribute, AttributeTarget, Attributes};
use clap::Parser;
use client::Client;
use config::{Config, NodeId};
use std::collections::BTreeMap;

/// Prefix of attributes that hold promotion scores.
const SCORE: &str = "master-";

/// Request to read or change an attribute, from the command line.
#[derive(Clone, Debug, PartialEq, Eq)]
struct AttributeRequest {
    about: AttributeScope,
    /// Node that has the attribute; `None` for the local node.
    node: Option<String>,
    name: String,
    /// `true` if `name` is a regular expression.
    is_pattern: bool,
    act: AttributeAction,
    shown: QueryOutput,
    form: OutputFormat,
    /// `true` if a new attribute must be private.
    private: bool,
    /// Time for which a new value waits before plans consider it.
    delay_ms: u32,
    /// `true` if the node's first value does not wait. Agents request this when they start.
    is_first_immediate: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AttributeScope {
    Transient,
    Node,
    Cluster,
    /// Capacities of a node.
    Utilization,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum AttributeAction {
    /// Holds the value to print if the attribute is not set.
    Query(Option<String>),
    Update(String),
    Delete,
}

/// Output format of a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum QueryOutput {
    /// Only the attribute's value.
    Value,
    /// Scope, name and value: `scope=status name=... value=...`
    Scope,
    /// `name="..." host="..." value="..."`, for one node or for all. Without `--node`, an agent gets the local node and
    /// any other caller all nodes.
    Host { all: bool },
}

#[derive(Parser, Debug)]
#[command(name = "crm_attribute", disable_version_flag = true)]
struct AttributeLine {
    #[arg(short = 'n', long, alias = "attr-name")]
    name: Option<String>,
    /// Use the promotion score of RESOURCE, by default of the resource that the agent manages
    #[arg(short = 'p', long, num_args = 0..=1, value_name = "RESOURCE")]
    promotion: Option<Option<String>>,
    #[arg(short = 'D', long, alias = "delete-attr", group = "act")]
    delete: bool,
    #[arg(short = 'G', long, alias = "get-value", group = "act")]
    query: bool,
    #[arg(short = 'v', long, alias = "attr-value", group = "act", allow_hyphen_values = true, value_name = "VALUE")]
    update: Option<String>,
    /// Value to print if the attribute is not set
    #[arg(short = 'd', long, allow_hyphen_values = true, value_name = "VALUE")]
    default: Option<String>,
    #[arg(short = 'l', long, value_parser = ["reboot", "forever"])]
    lifetime: Option<String>,
    #[arg(short = 'N', long, short_alias = 'U', alias = "uname", value_name = "NODE")]
    node: Option<String>,
    #[arg(short = 't', long, value_parser = ["crm_config", "nodes", "status"], value_name = "SECTION")]
    r#type: Option<String>,
    /// Use the utilization attributes of the node, such as `cpu`
    #[arg(short = 'z', long, conflicts_with = "promotion")]
    utilization: bool,
    /// Accepted for compatibility and ignored
    #[arg(short = 's', long, value_name = "SET")]
    set_name: Option<String>,
    /// Accepted for compatibility; the command always waits until the change is active on all nodes
    #[arg(short = 'W', long, value_parser = ["no", "local", "cluster"], value_name = "UNTIL")]
    wait: Option<String>,
    #[arg(long, value_enum, default_value_t, value_name = "FORM")]
    output_as: OutputFormat,
    #[arg(short = 'q', long, short_alias = 'Q')]
    quiet: bool,
}

#[derive(Parser, Debug)]
#[command(name = "attrd_updater", disable_version_flag = true)]
struct UpdaterLine {
    #[arg(short = 'n', long, required_unless_present = "pattern")]
    name: Option<String>,
    /// Update or delete all attributes of the node whose names match this regular expression
    #[arg(short = 'P', long, conflicts_with_all = ["name", "query"])]
    pattern: Option<String>,
    #[arg(short = 'U', long, short_alias = 'v', group = "act", allow_hyphen_values = true, value_name = "VALUE")]
    update: Option<String>,
    #[arg(short = 'B', long, group = "act", allow_hyphen_values = true, value_name = "VALUE")]
    update_both: Option<String>,
    #[arg(short = 'Q', long, group = "act")]
    query: bool,
    #[arg(short = 'D', long, group = "act")]
    delete: bool,
    /// Time for which the new value waits before it affects resources
    #[arg(short = 'd', long, value_name = "SECONDS", value_parser = parse_delay, default_value = "0")]
    delay: u32,
    #[arg(short = 's', long, short_alias = 'S', value_name = "SET")]
    set: Option<String>,
    #[arg(short = 'N', long, value_name = "NODE")]
    node: Option<String>,
    #[arg(short = 'A', long)]
    all: bool,
    #[arg(short = 'l', long, value_name = "SECTION")]
    lifetime: Option<String>,
    /// If the attribute is new, keep it out of the cluster state
    #[arg(short = 'p', long)]
    private: bool,
    /// Accepted for compatibility; the command always waits until the change is active on all nodes
    #[arg(short = 'W', long, value_parser = ["no", "local", "cluster"], value_name = "UNTIL")]
    wait: Option<String>,
    #[arg(long, value_enum, default_value_t, value_name = "FORM")]
    output_as: OutputFormat,
    #[arg(short = 'q', long)]
    quiet: bool,
}

pub(super) fn run(program: &str, arguments: Vec<String>) -> Result<Reply, Reply> {
    let instance = std::env::var("OCF_RESOURCE_INSTANCE").ok();
    let mut ask = parse(program, arguments, instance)?;
    if let QueryOutput::Host { all } = &mut ask.shown {
        *all |= ask.node.is_none() && own_node().is_none();
    }
    let reply = run_request(&ask)?;
    // The reply to a query is already formatted.
    let changed = !matches!(ask.act, AttributeAction::Query(_)) && ask.form == OutputFormat::Xml;
    Ok(if changed { Reply::ok(ask.form.format_output(program, String::new(), "")) } else { reply })
}

/// Parses a command line; `instance` is the resource that the agent manages.
fn parse(program: &str, arguments: Vec<String>, instance: Option<String>) -> Result<AttributeRequest, Reply> {
    if program == "attrd_updater" {
        return updater_request(super::parse_line(program, arguments)?);
    }
    let mut line: AttributeLine = super::parse_line(program, arguments)?;
    if program == "crm_master" {
        line.promotion.get_or_insert(None);
    }
    attribute_request(line, instance)
}

/// Returns milliseconds. An agent passes an empty text if its parameter is not set.
fn parse_delay(text: &str) -> Result<u32, &'static str> {
    let delay = resource_agents::metadata::parse_duration(if text.is_empty() { "0" } else { text });
    delay.and_then(|it| it.as_millis().try_into().ok()).ok_or("expected a duration such as 5s, of at most 49 days")
}

fn updater_request(line: UpdaterLine) -> Result<AttributeRequest, Reply> {
    let is_first_immediate = line.update_both.is_some();
    let act = match (line.update.or(line.update_both), line.delete) {
        (Some(value), _) => AttributeAction::Update(value),
        (None, true) => AttributeAction::Delete,
        (None, false) if line.query => AttributeAction::Query(None),
        (None, false) => return Err(Reply::error(Status::Usage, "specify --update VALUE, --delete or --query")),
    };
    let shown = QueryOutput::Host { all: line.all };
    Ok(AttributeRequest {
        about: AttributeScope::Transient,
        node: line.node,
        is_pattern: line.pattern.is_some(),
        name: line.name.or(line.pattern).unwrap_or_default(),
        act,
        shown,
        form: line.output_as,
        private: line.private,
        delay_ms: line.delay,
        is_first_immediate,
    })
}

fn attribute_request(line: AttributeLine, instance: Option<String>) -> Result<AttributeRequest, Reply> {
    let score = line.promotion.is_some();
    let name = match line.promotion {
        Some(resource) => resource.or(instance).map(|resource| format!("{SCORE}{resource}")),
        None => line.name,
    };
    let missing = "specify --name NAME (or --promotion, from an agent)";
    let name = name.ok_or_else(|| Reply::error(Status::Usage, missing))?;
    let about = match (line.r#type.as_deref(), line.lifetime.as_deref()) {
        _ if line.utilization => AttributeScope::Utilization,
        (Some("status"), _) | (_, Some("reboot")) => AttributeScope::Transient,
        (Some("nodes"), _) | (_, Some("forever")) => AttributeScope::Node,
        _ if score => AttributeScope::Transient,
        (None, _) if line.node.is_some() => AttributeScope::Node,
        _ => AttributeScope::Cluster,
    };
    let act = match line.update {
        Some(value) => AttributeAction::Update(value),
        None if line.delete => AttributeAction::Delete,
        None => AttributeAction::Query(line.default),
    };
    let shown = if line.quiet { QueryOutput::Value } else { QueryOutput::Scope };
    Ok(AttributeRequest {
        about,
        node: line.node,
        name,
        is_pattern: false,
        act,
        shown,
        form: line.output_as,
        private: false,
        delay_ms: 0,
        is_first_immediate: false,
    })
}

fn run_request(wanted: &AttributeRequest) -> Result<Reply, Reply> {
    let mut client = connect()?;
    let (node, transient, lasting) = match send_request(&mut client, &super::attributes_request())? {
        ControlResponse::Attributes { node, mut transient, lasting, private } => {
            // Only `attrd_updater` reads private attributes.
            if matches!(wanted.shown, QueryOutput::Host { .. }) {
                private.into_iter().for_each(|(node, values)| transient.entry(node).or_default().extend(values));
            }
            (node, transient, lasting)
        }
        other => return Err(unexpected_reply(&other)),
    };
    let node = match wanted.node.clone().or_else(own_node) {
        Some(name) => node_id(&name)?,
        None => node,
    };
    if wanted.is_pattern {
        let names = transient.get(&node).into_iter().flat_map(BTreeMap::keys);
        for name in names.filter(|name| scheduler::word::matches(&wanted.name, name)) {
            run_request(&AttributeRequest { name: name.clone(), is_pattern: false, ..wanted.clone() })?;
        }
        return Ok(Reply::ok(String::new()));
    }
    let mode = mode::mode_of_attribute(&wanted.name).filter(|_| wanted.about == AttributeScope::Node);
    let value = match (&wanted.act, mode) {
        (AttributeAction::Query(default), Some(mode)) => {
            let here = mode::is_in_mode(&mut client, &node, mode)?;
            return format_value(wanted, here.then_some("on").or(default.as_deref()));
        }
        (act, Some(mode)) => return mode::set_mode(&mut client, node, mode, act),
        (AttributeAction::Query(default), None) => {
            let noted = runtime_value(wanted, &node, &transient, &lasting);
            let written = if noted.is_none() { configured_value(&mut client, wanted, &node)? } else { None };
            let all = matches!(wanted.shown, QueryOutput::Host { .. });
            let value = noted.or(written).or_else(|| default.clone().filter(|_| !all));
            return format_value(wanted, value.as_deref());
        }
        (AttributeAction::Update(value), None) => Some(value.clone()),
        (AttributeAction::Delete, None) => None,
    };
    let name = wanted.name.clone();
    let is_first = wanted.is_first_immediate && transient.get(&node).is_none_or(|it| !it.contains_key(&name));
    let request = if wanted.private {
        ControlRequest::SetPrivateAttribute { node, name, value }
    } else if wanted.delay_ms > 0 && !is_first {
        ControlRequest::SetDampenedAttribute { node, name, value, delay_ms: wanted.delay_ms }
    } else {
        ControlRequest::SetAttribute { attribute: Attribute { subject: subject(wanted.about, node), name, value } }
    };
    request_change(&mut client, &request)
}

/// Returns the value from the cluster file, which applies if none was set at runtime.
fn configured_value(client: &mut Client, wanted: &AttributeRequest, node: &NodeId) -> Result<Option<String>, Reply> {
    match wanted.about {
        AttributeScope::Transient => Ok(None),
        AttributeScope::Cluster
            if wanted.name == "maintenance-mode"
                && crate::summary(client)?.protections.contains(&config::Protection::MaintenanceMode) =>
        {
            Ok(Some("true".to_owned()))
        }
        AttributeScope::Node | AttributeScope::Cluster | AttributeScope::Utilization => {
            Ok(value_in_file(&active_config(client)?, wanted.about, &wanted.name, node))
        }
    }
}

fn value_in_file(file: &Config, about: AttributeScope, name: &str, node: &NodeId) -> Option<String> {
    if about == AttributeScope::Cluster {
        return value_in(&file.written.properties, name);
    }
    let node = file.written.nodes.iter().find(|written| written.name == node.as_str())?;
    value_in(if about == AttributeScope::Utilization { &node.utilization } else { &node.attributes }, name)
}

fn subject(about: AttributeScope, node: NodeId) -> AttributeTarget {
    match about {
        AttributeScope::Transient => AttributeTarget::Transient { node },
        AttributeScope::Node => AttributeTarget::Node { node },
        AttributeScope::Cluster => AttributeTarget::Cluster,
        AttributeScope::Utilization => AttributeTarget::NodeUtilization { node },
    }
}

/// Returns the value set at runtime, or complete lines if the output names nodes.
fn runtime_value(
    wanted: &AttributeRequest,
    node: &NodeId,
    transient: &BTreeMap<NodeId, BTreeMap<String, String>>,
    lasting: &Attributes,
) -> Option<String> {
    let name = &wanted.name;
    if let QueryOutput::Host { all } = wanted.shown {
        let line = |(host, notes): (&NodeId, &BTreeMap<String, String>)| {
            let value = notes.get(name).filter(|_| all || host == node)?;
            Some(match wanted.form {
                OutputFormat::Text => format!("name=\"{name}\" host=\"{host}\" value=\"{value}\"\n"),
                OutputFormat::Xml => {
                    format!("  <attribute name=\"{name}\" value=\"{}\" host=\"{host}\"/>\n", escape_xml(value))
                }
            })
        };
        return Some(transient.iter().filter_map(line).collect()).filter(|lines: &String| !lines.is_empty());
    }
    let notes = match wanted.about {
        AttributeScope::Transient => transient.get(node),
        AttributeScope::Node => lasting.nodes.get(node),
        AttributeScope::Cluster => Some(&lasting.cluster),
        AttributeScope::Utilization => lasting.node_utilization.get(node),
    };
    notes?.get(name).cloned()
}

/// Formats the reply to a query whose result is `value`.
fn format_value(wanted: &AttributeRequest, value: Option<&str>) -> Result<Reply, Reply> {
    let name = &wanted.name;
    let status = if matches!(wanted.shown, QueryOutput::Host { .. }) { Status::NeverSet } else { Status::NoSuchObject };
    let missing = || Reply::error(status, format!("there is no attribute {name}"));
    let value = value.ok_or_else(missing)?;
    let scope = match wanted.about {
        AttributeScope::Transient => "status",
        AttributeScope::Node | AttributeScope::Utilization => "nodes",
        AttributeScope::Cluster => "crm_config",
    };
    let text = match wanted.shown {
        QueryOutput::Value => format!("{value}\n"),
        QueryOutput::Scope => format!("scope={scope}  name={name} value={value}\n"),
        QueryOutput::Host { .. } => {
            return Ok(Reply::ok(wanted.form.format_output("attrd_updater", value.to_owned(), value)));
        }
    };
    let element = format!("  <attribute name=\"{name}\" value=\"{}\" scope=\"{scope}\"/>\n", escape_xml(value));
    Ok(Reply::ok(wanted.form.format_output("crm_attribute", text, &element)))
}

#[cfg(test)]
mod tests;
