//! `cibadmin --query`: nodes, their attributes and their operation history, in the sections of a CIB that agents read.

use super::path::{Element, Path};
use super::{Reply, Status, connect, escape_xml, nodes, parse_line, refusal, send_request, unexpected_reply};
use api::Attributes;
use api::control::{ControlRequest, ControlResponse, NodeReport, OperationReport};
use clap::Parser;
use client::Client;
use config::{NodeId, ResourceId};
use std::collections::BTreeMap;

type AttributeValues = BTreeMap<String, String>;

#[derive(Parser, Debug)]
#[command(name = "cibadmin", disable_version_flag = true)]
struct Line {
    /// Query the CIB (the only supported operation)
    #[arg(short = 'Q', long)]
    query: bool,
    #[arg(short = 'A', long, value_name = "PATH")]
    xpath: Option<String>,
    #[arg(short = 'l', long)]
    local: bool,
    #[arg(short = 's', long)]
    sync_call: bool,
}

pub(super) fn run(arguments: Vec<String>) -> Result<Reply, Reply> {
    let line: Line = parse_line("cibadmin", arguments)?;
    if !line.query {
        return Err(Reply::unsupported("`cibadmin` without --query"));
    }
    let path = line.xpath.as_deref().map(|text| {
        Path::parse(text).ok_or_else(|| Reply::unsupported(&format!("`cibadmin --query --xpath \"{text}\"`")))
    });
    let path = path.transpose()?;
    let document = refusal::retry_until_timeout(|| request_document(&mut connect()?, path.as_ref()))?;
    let Some(path) = path else { return Ok(Reply::ok(format_element(&document))) };
    match path.find(&document).as_slice() {
        [] => Err(Reply::error(Status::NoSuchObject, "nothing matches")),
        [one] => Ok(Reply::ok(format_element(one))),
        several => {
            let children = several.iter().map(|one| (*one).clone()).collect();
            Ok(Reply::ok(format_element(&Element { name: "xpath-query", attributes: Vec::new(), children })))
        }
    }
}

/// Builds the CIB elements that `path` can match.
fn request_document(client: &mut Client, path: Option<&Path>) -> Result<Element, Reply> {
    let (_, nodes) = nodes(client)?;
    let (transient, lasting) = match send_request(client, &super::attributes_request())? {
        ControlResponse::Attributes { transient, lasting, .. } => (transient, lasting),
        other => return Err(unexpected_reply(&other)),
    };
    // Large clusters have many operations: request only those that the path selects.
    let meant = |element, attribute| path.and_then(|path| path.required_value(element, attribute));
    let node = meant("node_state", "uname").and_then(|name| NodeId::new(name).ok());
    let resource = meant("lrm_resource", "id").and_then(|name| ResourceId::new(name).ok());
    let node = node.filter(|name| nodes.iter().any(|node| node.name == *name));
    let operations = match send_request(client, &ControlRequest::Operations { node, resource })? {
        ControlResponse::Operations { operations } => operations,
        other => return Err(unexpected_reply(&other)),
    };
    Ok(build_document(&nodes, &transient, &lasting, &operations))
}

fn element(name: &'static str, attributes: Vec<(&'static str, String)>, children: Vec<Element>) -> Element {
    Element { name, attributes, children }
}

fn build_document(
    nodes: &[NodeReport],
    transient: &BTreeMap<NodeId, AttributeValues>,
    lasting: &Attributes,
    operations: &[OperationReport],
) -> Element {
    let written = nodes.iter().map(|node| {
        let id = node.number.to_string();
        let sets = [("instance_attributes", &lasting.nodes), ("utilization", &lasting.node_utilization)];
        let sets = sets
            .into_iter()
            .filter_map(|(kind, notes)| Some(attribute_set(kind, &format!("nodes-{id}"), notes.get(&node.name)?)));
        element("node", vec![("id", id.clone()), ("uname", node.name.to_string())], sets.collect())
    });
    let states = nodes.iter().map(|node| {
        let id = node.number.to_string();
        let notes =
            transient.get(&node.name).map(|notes| attribute_set("instance_attributes", &format!("status-{id}"), notes));
        let done: Vec<&OperationReport> = operations.iter().filter(|one| one.node == node.name).collect();
        let attributes = vec![
            ("id", id.clone()),
            ("uname", node.name.to_string()),
            ("in_ccm", node.member.to_string()),
            ("crmd", if node.member { "online" } else { "offline" }.to_owned()),
            ("join", if node.member { "member" } else { "down" }.to_owned()),
        ];
        let lrm =
            element("lrm", vec![("id", id.clone())], vec![element("lrm_resources", Vec::new(), resources(&done))]);
        let noted = element("transient_attributes", vec![("id", id)], notes.into_iter().collect());
        element("node_state", attributes, vec![lrm, noted])
    });
    let configuration = element("configuration", Vec::new(), vec![element("nodes", Vec::new(), written.collect())]);
    element("cib", Vec::new(), vec![configuration, element("status", Vec::new(), states.collect())])
}

fn attribute_set(kind: &'static str, id: &str, notes: &AttributeValues) -> Element {
    let pair = |(name, value): (&String, &String)| {
        element(
            "nvpair",
            vec![("id", format!("{id}-{name}")), ("name", name.clone()), ("value", value.clone())],
            Vec::new(),
        )
    };
    element(kind, vec![("id", id.to_owned())], notes.iter().map(pair).collect())
}

/// Groups the operations of one node by resource.
fn resources(operations: &[&OperationReport]) -> Vec<Element> {
    let mut by_resource: BTreeMap<&ResourceId, Vec<Element>> = BTreeMap::new();
    for operation in operations {
        let OperationReport { node, resource, name, interval_ms, result, .. } = operation;
        let key = format!("{resource}_{name}_{interval_ms}");
        let (call, code, status) = match result {
            Some(result) => (result.call.to_string(), result.code.to_string(), "0"),
            None => ("-1".to_owned(), "193".to_owned(), "-1"),
        };
        let attributes = vec![
            ("id", key.clone()),
            ("operation_key", key),
            ("operation", name.clone()),
            ("interval", interval_ms.to_string()),
            ("on_node", node.to_string()),
            ("call-id", call),
            ("rc-code", code),
            ("op-status", status.to_owned()),
        ];
        by_resource.entry(resource).or_default().push(element("lrm_rsc_op", attributes, Vec::new()));
    }
    let each = by_resource.into_iter();
    each.map(|(resource, done)| element("lrm_resource", vec![("id", resource.to_string())], done)).collect()
}

/// Formats an element with one line for each element: agents read the output with `grep` and `sed`.
fn format_element(element: &Element) -> String {
    fn line(element: &Element, depth: usize, text: &mut String) {
        let indent = "  ".repeat(depth);
        let attributes = element.attributes.iter().map(|(name, value)| format!(" {name}=\"{}\"", escape_xml(value)));
        let name = element.name;
        text.push_str(&format!("{indent}<{name}{}", attributes.collect::<String>()));
        if element.children.is_empty() {
            text.push_str("/>\n");
            return;
        }
        text.push_str(">\n");
        for child in &element.children {
            line(child, depth + 1, text);
        }
        text.push_str(&format!("{indent}</{name}>\n"));
    }
    let mut text = String::new();
    line(element, 0, &mut text);
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use config::NodeMode;

    fn answer(path: &str) -> Vec<String> {
        let node = |name: &str| NodeId::new(name).unwrap();
        let notes = |value: &str| AttributeValues::from([("rmq-node-attr-mq".to_owned(), value.to_owned())]);
        let report =
            |name: &str, number, member| NodeReport { name: node(name), number, member, mode: NodeMode::Online };
        let nodes = [report("a1", 2, true), report("a2", 3, true), report("c3", 1, false)];
        let transient =
            [(node("a1"), notes("rabbit@a1")), (node("a2"), notes("rabbit@a2")), (node("c3"), AttributeValues::new())];
        let lasting = Attributes { nodes: [(node("c3"), notes("rabbit@c3"))].into(), ..Attributes::default() };
        let under_way = OperationReport {
            node: node("a2"),
            resource: ResourceId::new("etcd").unwrap(),
            agent: String::new(),
            name: "start".to_owned(),
            interval_ms: 0,
            result: None,
            runs: false,
            promoted: false,
        };
        let document = build_document(&nodes, &transient.into(), &lasting, &[under_way]);
        Path::parse(path).unwrap().find(&document).into_iter().map(format_element).collect()
    }

    #[test]
    fn agents_find_each_other_and_what_is_under_way() {
        let line = |id: u32, node: &str| {
            format!("<nvpair id=\"status-{id}-rmq-node-attr-mq\" name=\"rmq-node-attr-mq\" value=\"rabbit@{node}\"/>\n")
        };
        let here = answer("//node_state[@crmd='online']//nvpair[@name='rmq-node-attr-mq']");
        assert_eq!(here, [line(2, "a1"), line(3, "a2")]);
        let starts = |node: &str| {
            answer(&format!("//node_state[@uname='{node}']//lrm_resource[@id='etcd']/lrm_rsc_op[@op-status='-1']"))
                .len()
        };
        assert_eq!((starts("a1"), starts("a2")), (0, 1));
        assert_eq!(answer("//nodes/node[@uname='c3']//nvpair").len(), 1);
    }
}
