//! `crm_resource`: location, operations, utilization, meta attributes, moves and bans of resources, for agents.

use super::{Reply, Status, connect, node_id, parse_line, request_change, send_request, summary, unexpected_reply};
use api::control::{ControlRequest, ControlResponse, OperationReport};
use api::summary::ResourceSummary;
use api::{Attribute, AttributeTarget, OverrideEdit};
use clap::Parser;
use client::Client;
use config::{NodeId, Options, ResourceId};
use scheduler::facts;
use scheduler::situation::Situation;

#[derive(Parser, Debug)]
#[command(name = "crm_resource", disable_version_flag = true)]
struct Line {
    #[arg(short = 'r', long, value_name = "RESOURCE")]
    resource: Option<String>,
    #[arg(short = 'N', long, value_name = "NODE")]
    node: Option<String>,
    /// Print the nodes that run the resource
    #[arg(short = 'W', long, group = "act")]
    locate: bool,
    /// Print the names of all resources
    #[arg(short = 'l', long, group = "act")]
    list_raw: bool,
    /// Print the last operations of running resources, and all pending operations
    #[arg(short = 'O', long, group = "act")]
    list_operations: bool,
    /// Print the last operations of all resources
    #[arg(short = 'o', long, group = "act")]
    list_all_operations: bool,
    /// Ban the resource from a node until --clear
    #[arg(short = 'B', long, group = "act")]
    ban: bool,
    /// Keep the resource on a node until --clear
    #[arg(short = 'M', long, group = "act")]
    r#move: bool,
    /// Remove bans and moves
    #[arg(short = 'U', long, group = "act")]
    clear: bool,
    /// Delete the failure history
    #[arg(short = 'C', long, group = "act")]
    cleanup: bool,
    /// Use the parameter options for utilization attributes
    #[arg(short = 'z', long)]
    utilization: bool,
    /// Use --get-parameter for meta attributes
    #[arg(short = 'm', long, conflicts_with = "utilization")]
    meta: bool,
    #[arg(short = 'g', long, group = "act", value_name = "NAME")]
    get_parameter: Option<String>,
    #[arg(short = 'p', long, group = "act", value_name = "NAME")]
    set_parameter: Option<String>,
    #[arg(short = 'd', long, group = "act", value_name = "NAME")]
    delete_parameter: Option<String>,
    #[arg(short = 'v', long, value_name = "VALUE")]
    parameter_value: Option<String>,
    #[arg(short = 'f', long)]
    force: bool,
    #[arg(short = 'Q', long)]
    quiet: bool,
    #[arg(long, value_parser = ["text"], value_name = "FORM")]
    output_as: Option<String>,
}

pub(super) fn run(arguments: Vec<String>) -> Result<Reply, Reply> {
    let line: Line = parse_line("crm_resource", arguments)?;
    let node = line.node.as_deref().map(node_id).transpose()?;
    let resource = line.resource.as_deref().map(|name| ResourceId::new(without_number(name))).transpose();
    let resource = resource.map_err(|error| Reply::error(Status::Usage, error.to_string()))?;
    let changes_parameter = line.set_parameter.is_some() || line.delete_parameter.is_some();
    let uses_parameter = changes_parameter || line.get_parameter.is_some();
    if uses_parameter && !line.utilization && (changes_parameter || !line.meta) {
        return Err(Reply::unsupported(
            "`crm_resource` to read parameters, and to change parameters or meta attributes (they are in the cluster \
             file)",
        ));
    }
    if let (true, Some(name), Some(resource)) = (line.meta, &line.get_parameter, &resource) {
        let value = match value_of_action(resource, name) {
            Some(value) => Some(value),
            None => {
                let mut client = connect()?;
                let resource = current_name(&mut client, resource.clone())?;
                meta_attribute(&mut client, &resource, name)?
            }
        };
        return Ok(format_parameter(resource, name, value));
    }
    let mut client = connect()?;
    let resource = resource.map(|name| current_name(&mut client, name)).transpose()?;
    if line.list_raw {
        return Ok(Reply::ok(
            summary(&mut client)?.resources.iter().map(|one| format!("{}\n", one.name)).collect::<String>(),
        ));
    }
    if line.list_operations || line.list_all_operations {
        let request = ControlRequest::Operations { node, resource };
        return match send_request(&mut client, &request)? {
            ControlResponse::Operations { operations } => {
                let shown =
                    operations.iter().filter(|one| line.list_all_operations || one.runs || one.result.is_none());
                Ok(Reply::ok(shown.map(format_operation).collect::<String>()))
            }
            other => Err(unexpected_reply(&other)),
        };
    }
    if line.cleanup {
        return request_change(&mut client, &ControlRequest::Cleanup { resource, node });
    }
    let resource = resource.ok_or_else(|| Reply::error(Status::Usage, "specify --resource NAME"))?;
    if uses_parameter {
        return run_utilization(&mut client, &line, resource);
    }
    if line.locate {
        let all = summary(&mut client)?.resources;
        let missing = || Reply::error(Status::NoSuchObject, format!("there is no resource {resource}"));
        let found = all.iter().find(|one| one.name.as_str() == resource.base_name()).ok_or_else(missing)?;
        return Ok(format_location(found, line.quiet));
    }
    let edit = if line.ban {
        let node = match node {
            Some(node) => node,
            None => only_node(&summary(&mut client)?.resources, &resource)?,
        };
        OverrideEdit::Ban { resource, node, banned: true }
    } else if line.clear {
        match node {
            Some(node) => OverrideEdit::Ban { resource, node, banned: false },
            None => OverrideEdit::Move { resource, to: None },
        }
    } else if line.r#move {
        let missing = || Reply::unsupported("`crm_resource --move` without a node");
        OverrideEdit::Move { resource, to: Some(node.ok_or_else(missing)?) }
    } else {
        return Err(Reply::error(Status::Usage, "specify an action, such as --locate or --ban"));
    };
    request_change(&mut client, &ControlRequest::Override { edit })
}

/// Returns the current name of a resource. An agent knows its own resource by the name with which it was started.
fn current_name(client: &mut Client, resource: ResourceId) -> Result<ResourceId, Reply> {
    let own = std::env::var("OCF_RESOURCE_INSTANCE").unwrap_or_default();
    if without_number(&own) != resource.as_str() {
        return Ok(resource);
    }
    let renamed = summary(client)?.resources.into_iter().find(|one| one.service.as_ref() == Some(&resource));
    Ok(renamed.map_or(resource, |one| one.name))
}

/// Returns the name of a resource without the number of an instance: agents of unique clones are called `web:1`.
fn without_number(name: &str) -> &str {
    name.split_once(':').map_or(name, |(name, _)| name)
}

/// Returns the node for a ban without `--node`: the only node that runs the resource, or the only one that promotes it.
fn only_node(all: &[ResourceSummary], resource: &ResourceId) -> Result<NodeId, Reply> {
    let found = all.iter().find(|one| one.name.as_str() == resource.base_name());
    let places = found.map(|one| if one.promoted.is_empty() { &one.nodes } else { &one.promoted });
    match places.map(Vec::as_slice) {
        Some([node]) => Ok(node.clone()),
        _ => Err(Reply::error(
            Status::Usage,
            format!("{resource} does not run on exactly one node; specify --node NODE"),
        )),
    }
}

fn format_location(resource: &ResourceSummary, quiet: bool) -> Reply {
    let name = &resource.name;
    if resource.nodes.is_empty() {
        return Reply { err: format!("resource {name} is NOT running"), ..Reply::ok("") };
    }
    let line = |node: &NodeId| match (quiet, resource.promoted.contains(node)) {
        (true, _) => format!("{node}\n"),
        (false, true) => format!("resource {name} is running on: {node} Promoted\n"),
        (false, false) => format!("resource {name} is running on: {node}\n"),
    };
    Reply::ok(resource.nodes.iter().map(line).collect::<String>())
}

/// Formats an operation as Pacemaker does. Agents read the last word, which is `pending` while the operation runs.
fn format_operation(report: &OperationReport) -> String {
    let OperationReport { node, resource, agent, name, interval_ms, result, .. } = report;
    let role = match (result, name.as_str()) {
        (None, "start") => "Starting",
        (None, "stop") => "Stopping",
        _ if report.promoted => "Promoted",
        _ if report.runs => "Started",
        _ => "Stopped",
    };
    let (call, code, changed, took, end) = match result {
        Some(result) => (result.call.to_string(), result.code, result.wall_ms / 1000, result.elapsed_ms, "complete"),
        None => ("-1".to_owned(), 193, 0, 0, "pending"),
    };
    format!(
        "{resource}\t({agent}):\t {role}: {resource}_{name}_{interval_ms} (node={node}, call={call}, rc={code}, \
         last-rc-change={changed}, exec={took}ms): {end}\n"
    )
}

/// Formats the value of a parameter. If it is not set, Pacemaker reports this on standard error and exits with 0.
fn format_parameter(resource: &ResourceId, name: &str, value: Option<String>) -> Reply {
    let missing = || Reply { err: format!("attribute '{name}' not found for '{resource}'"), ..Reply::ok("") };
    value.map_or_else(missing, |value| Reply::ok(format!("{value}\n")))
}

/// Returns the meta attribute that the calling agent received for its own resource. This works even for a resource that
/// was removed from the cluster file and is now being stopped.
fn value_of_action(resource: &ResourceId, name: &str) -> Option<String> {
    let own = std::env::var("OCF_RESOURCE_INSTANCE").ok()?;
    let variable = format!("OCF_RESKEY_CRM_meta_{}", name.replace('-', "_"));
    std::env::var(variable).ok().filter(|_| without_number(&own) == resource.as_str())
}

/// Returns a meta attribute as the scheduler reads it: from the resource, its template, its parents, or the defaults.
fn meta_attribute(client: &mut Client, resource: &ResourceId, name: &str) -> Result<Option<String>, Reply> {
    let situation = match send_request(client, &ControlRequest::Situation)? {
        ControlResponse::Situation { situation } => serde_json::from_value::<Situation>(situation),
        other => return Err(unexpected_reply(&other)),
    };
    let situation = situation.map_err(|error| Reply::error(Status::Error, error.to_string()))?;
    configured_meta(&situation, resource, name)
}

fn configured_meta(situation: &Situation, resource: &ResourceId, name: &str) -> Result<Option<String>, Reply> {
    let facts = facts::read(situation);
    let missing = || Reply::error(Status::NoSuchObject, format!("there is no resource {resource}"));
    let found = facts.resource_named(resource.as_str()).ok_or_else(missing)?;
    Ok(facts[found].meta_attributes.text(name))
}

/// Reads or changes the utilization of a resource. Values set at runtime override the cluster file.
fn run_utilization(client: &mut Client, line: &Line, resource: ResourceId) -> Result<Reply, Reply> {
    if let Some(name) = &line.get_parameter {
        let noted = match send_request(client, &ControlRequest::Attributes { service: None })? {
            ControlResponse::Attributes { lasting, .. } => lasting.resource_utilization,
            other => return Err(unexpected_reply(&other)),
        };
        let noted = noted.get(&resource).and_then(|notes| notes.get(name)).cloned();
        let value = match noted {
            Some(value) => Some(value),
            None => configured_value(client, &resource, name)?,
        };
        return Ok(format_parameter(&resource, name, value));
    }
    let (name, value) = match (&line.set_parameter, &line.delete_parameter, &line.parameter_value) {
        (Some(name), _, Some(value)) => (name, Some(value.clone())),
        (None, Some(name), _) => (name, None),
        _ => return Err(Reply::error(Status::Usage, "specify --parameter-value VALUE")),
    };
    let subject = AttributeTarget::ResourceUtilization { resource };
    request_change(
        client,
        &ControlRequest::SetAttribute { attribute: Attribute { subject, name: name.clone(), value } },
    )
}

fn configured_value(client: &mut Client, resource: &ResourceId, name: &str) -> Result<Option<String>, Reply> {
    let config = super::active_config(client)?;
    let all = config.written.resources.iter().flat_map(|one| one.with_contents());
    let missing = || Reply::error(Status::NoSuchObject, format!("there is no resource {resource}"));
    let found = all.into_iter().find(|one| one.id == resource.base_name()).ok_or_else(missing)?;
    Ok(super::value_in(&found.utilization, name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::control::OperationResult;

    fn node(name: &str) -> NodeId {
        NodeId::new(name).unwrap()
    }

    #[test]
    fn an_agent_sees_by_the_last_word_what_is_under_way() {
        let mut report = OperationReport {
            node: node("n1"),
            resource: ResourceId::new("ip").unwrap(),
            agent: "ocf:heartbeat:IPaddr2".to_owned(),
            name: "monitor".to_owned(),
            interval_ms: 10_000,
            result: Some(OperationResult { call: 7, code: 0, wall_ms: 1_700_000_000_000, elapsed_ms: 12 }),
            runs: true,
            promoted: false,
        };
        let line = "ip\t(ocf:heartbeat:IPaddr2):\t Started: ip_monitor_10000 (node=n1, call=7, rc=0, \
                    last-rc-change=1700000000, exec=12ms): complete\n";
        assert_eq!(format_operation(&report), line);
        report = OperationReport { name: "stop".to_owned(), interval_ms: 0, result: None, ..report };
        assert!(format_operation(&report).starts_with("ip\t(ocf:heartbeat:IPaddr2):\t Stopping: ip_stop_0 (node=n1"));
        assert_eq!(format_operation(&report).split_whitespace().last(), Some("pending"));
    }

    #[test]
    fn places_and_bans_without_a_node() {
        let mut db = crate::promoted_database();
        let lines = "resource db is running on: alpha\nresource db is running on: beta Promoted\n";
        assert_eq!(format_location(&db, false).out, lines);
        assert_eq!(format_location(&db, true).out, "alpha\nbeta\n");
        let name = db.name.clone();
        assert_eq!(only_node(std::slice::from_ref(&db), &name), Ok(node("beta")));
        db.promoted.clear();
        assert_eq!(only_node(std::slice::from_ref(&db), &name).unwrap_err().status, Status::Usage);
        db.nodes.clear();
        let nowhere = format_location(&db, false);
        assert_eq!((nowhere.status, nowhere.out.as_str()), (Status::Ok, ""));
    }

    #[test]
    fn meta_attributes_are_those_that_the_scheduler_uses() {
        let text = "[cluster]\nname = \"c\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n\
                    [resources.pg]\nagent = \"ocf:heartbeat:pgsqlms\"\ntemplate = \"db\"\n\
                    [templates.db]\npriority = 7\n[clones.pgs]\nresource = \"pg\"\npromotable = true\nnotify = true\n\
                    accept-lost-writes = true\n";
        let parsed = config::parse(text);
        let config = parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems));
        let situation = Situation::just_started(config.written, 0);
        let value = |resource: &str, name| configured_meta(&situation, &ResourceId::new(resource).unwrap(), name);
        assert_eq!(value("pg", "notify"), Ok(Some("true".to_owned())), "from the clone");
        assert_eq!(value("pg", "priority"), Ok(Some("7".to_owned())), "from the template");
        assert_eq!(value("pg", "migration-threshold"), Ok(None));
        assert_eq!(value("pgsql", "notify").unwrap_err().status, Status::NoSuchObject);
    }

    #[test]
    fn what_is_not_offered_is_not_asked_for() {
        for line in ["-r db -F", "-r db -g ip", "-r db --meta -p notify -v true", "--wait"] {
            let words = line.split(' ').map(str::to_owned).collect();
            assert_eq!(run(words).unwrap_err().status, Status::Unimplemented, "{line}");
        }
    }
}
