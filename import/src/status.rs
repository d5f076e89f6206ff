//! Reads the status section of a CIB: node states, operation histories and tickets.

use crate::ReadError;
use crate::attributes::read_set;
use crate::resource::{boolean_attribute, read_agent};
use crate::xml::{Element, Xml};
use scheduler::facts::failure::INFINITE;
use scheduler::situation::{
    AttributeSet, Configuration, FailureRecord, NodeStatus, OperationHistory, OperationStatus, Presence,
    ResourceHistory, Situation, Ticket, Value, operation_named, sort_operations,
};
use scheduler::word;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Reads the node states and tickets in the status section of a CIB. Adds the names of remote nodes to `remote`.
pub(crate) fn read_status<'a>(
    xml: &mut Xml<'a>,
    parent: &Element<'a>,
    Situation { configuration, status: nodes, tickets, .. }: &mut Situation,
    remote: &mut BTreeSet<String>,
) -> Result<(), ReadError> {
    xml.for_each_child(parent, &mut |xml, element| {
        match element.name {
            "node_state" => {
                remote.extend(
                    element.owned("uname").filter(|_| boolean_attribute(&element, "remote_node") == Some(true)),
                );
                nodes.push(read_node_state(xml, &element, configuration)?);
            }
            "tickets" => read_tickets(xml, &element, tickets)?,
            _ => xml.skip(&element)?,
        }
        Ok(())
    })
}

fn read_node_state<'a>(
    xml: &mut Xml<'a>,
    element: &Element<'a>,
    configuration: &Configuration,
) -> Result<NodeStatus, ReadError> {
    let mut node = NodeStatus { id: element.text("id"), name: element.text("uname"), ..NodeStatus::default() };
    xml.for_each_child(element, &mut |xml, child| match child.name {
        "transient_attributes" => xml.for_each_child(&child, &mut |xml, inner| {
            match inner.name {
                "instance_attributes" => node.attributes.push(read_set(xml, &inner)?),
                "utilization" => node.utilization.push(read_set(xml, &inner)?),
                _ => xml.skip(&inner)?,
            }
            Ok(())
        }),
        "lrm" => xml.for_each_child(&child, &mut |xml, inner| match inner.name {
            "lrm_resources" => read_histories(xml, &inner, &mut node.resources),
            _ => xml.skip(&inner),
        }),
        _ => xml.skip(&child),
    })?;
    node.failures = read_failures(&node.attributes);
    let permanent = configuration.nodes.iter().filter(|it| it.id == node.id).flat_map(|it| &it.attributes);
    let values = node.attributes.iter().chain(permanent).flat_map(|set| &set.values);
    let value = |name: &str| values.clone().find(|it| it.name == name).and_then(|it| it.value.as_deref());
    node.shutdown = value("shutdown").is_some_and(|since| !since.is_empty() && since != "0");
    // The value is a boolean or a time.
    let is_time = |value: &str| value.starts_with(|first: char| first.is_ascii_digit());
    node.terminate = value("terminate").is_some_and(|it| word::parse_boolean(it).unwrap_or(is_time(it)));
    let fencing = configuration.properties.iter().find_map(|set| set.values.fencing_enabled) != Some(false);
    node.presence = read_presence(element, &node, fencing);
    Ok(node)
}

/// Combines the four attributes in which Pacemaker records the state of a node. It reads them differently with fencing.
fn read_presence(element: &Element<'_>, node: &NodeStatus, fencing: bool) -> Presence {
    let member = parse_state(element.get("in_ccm"), "true");
    let peer = parse_state(element.get("crmd"), "online") == Some(true);
    let join = element.text("join").to_ascii_lowercase();
    let expects_down = element.get("expected").is_none_or(|it| it.eq_ignore_ascii_case("down"));
    let is_unexpected = expects_down && !node.terminate && join != "banned";
    match (member, peer, join.as_str()) {
        (_, true, _) if fencing && node.shutdown => Presence::Online,
        (None, ..) => Presence::Unseen,
        (Some(false), true, _) if is_unexpected => Presence::Joining,
        (Some(false), ..) if is_unexpected => Presence::Offline,
        (Some(false), false, "down") if node.terminate => Presence::Offline,
        (Some(false), ..) => Presence::Lost,
        (_, true, "member") if !(fencing && is_unexpected) => Presence::Online,
        (_, true, "member" | "pending" | "down") => Presence::Joining,
        _ if is_unexpected || !fencing && (peer || expects_down) => Presence::Joining,
        _ => Presence::Unresponsive,
    }
}

/// Returns the failures that node attributes contain. There is a count for each operation (`fail-count-db#start_0`),
/// and the time of the last failure (`last-failure-db#start_0`). Older clusters wrote `fail-count-db`.
fn read_failures(attributes: &[AttributeSet]) -> Vec<FailureRecord> {
    let read = |(name, value): (&str, &str)| {
        let (of, count, last) = match name.strip_prefix("fail-count-") {
            Some(of) => (of, word::parse_score(value).map_or(0, |score| i64::from(score.value())).max(0), None),
            None => (name.strip_prefix("last-failure-")?, 0, word::split_integer(value).map(|(at, _)| at)),
        };
        let (resource, operation) = of.rsplit_once('#').unwrap_or((of, ""));
        let operation =
            operation.rsplit_once('_').and_then(|(name, ms)| Some((operation_named(name), ms.parse().ok()?)));
        Some(FailureRecord { resource: resource.to_owned(), operation, count: count.min(INFINITE), last })
    };
    let values = attributes.iter().flat_map(|set| &set.values);
    values.filter_map(|it| read((&it.name, it.value.as_deref()?))).collect()
}

/// Reads a boolean. Newer versions write the time at which it became true, or 0 for `false`.
fn parse_state(value: Option<&str>, yes: &str) -> Option<bool> {
    let value = value?;
    let is_yes = || value.eq_ignore_ascii_case(yes) || word::parse_boolean(value) == Some(true);
    Some(value.trim().parse::<i64>().map_or_else(|_| is_yes(), |moment| moment > 0))
}

fn read_histories<'a>(
    xml: &mut Xml<'a>,
    parent: &Element<'a>,
    into: &mut Vec<Arc<ResourceHistory>>,
) -> Result<(), ReadError> {
    xml.for_each_named(parent, "lrm_resource", &mut |xml, element| {
        let mut history = ResourceHistory {
            id: element.text("id"),
            agent: Arc::new(read_agent(&element).unwrap_or_default()),
            restart: None,
            over_fencing_limit: false,
            unconfirmed: false,
            is_foreign: false,
            awaits_restart: false,
            operations: Vec::new(),
        };
        xml.for_each_child(&element, &mut |xml, child| {
            if child.name == "lrm_rsc_op" {
                // Most resources have one or two operations. Unused capacity would take most of the memory.
                if history.operations.len() < 4 {
                    history.operations.reserve_exact(1);
                }
                history.operations.extend(read_operation(&child));
            }
            xml.skip(&child)
        })?;
        sort_operations(&mut history.operations);
        into.push(Arc::new(history));
        Ok(())
    })
}

/// Reads the result of an operation. Requests for meta-data do not show the state of the resource.
fn read_operation(element: &Element) -> Option<OperationHistory> {
    let mut it = OperationHistory { call: -1, expected_exit_code: -1, ..OperationHistory::default() };
    let (mut exit_code, mut status, mut key, mut magic) = (None, None, "", "");
    for (name, value) in &element.attributes {
        let value = value.as_ref();
        match *name {
            "id" => it.is_last_failure = value.ends_with("_last_failure_0"),
            "operation" if value == "meta-data" => return None,
            "operation" => it.name = operation_named(value),
            "interval" => it.interval_ms = value.trim().parse().unwrap_or(0),
            "call-id" => it.call = parse_number(value).unwrap_or(-1),
            "rc-code" => exit_code = parse_number(value),
            "op-status" => status = parse_number(value),
            "transition-key" => key = value,
            "transition-magic" => magic = value,
            "last-rc-change" | "last_rc_change" => it.last_change = parse_number(value),
            "op-digest" => it.digest = Some(value.to_string()),
            "op-force-restart" => it.restart_params = Some(value.to_string()),
            "op-restart-digest" => it.restart_digest = Some(value.to_string()),
            "op-secure-params" => it.secure_params = Some(value.to_string()),
            "op-secure-digest" => it.secure_digest = Some(value.to_string()),
            "migrate_source" => it.migrate_source = Some(value.to_string()),
            "migrate_target" => it.migrate_target = Some(value.to_string()),
            _ => {}
        }
    }
    // `transition-magic` is `status:exit code;key`. It replaces missing attributes.
    let (outcome, key_in_magic) = magic.split_once(';').unwrap_or(("", ""));
    let (magic_status, magic_exit_code) = outcome.split_once(':').unwrap_or(("", ""));
    it.exit_code = exit_code.or_else(|| parse_number(magic_exit_code)).unwrap_or(0).try_into().unwrap_or(-1);
    it.status = operation_status(status.or_else(|| parse_number(magic_status)).unwrap_or(0));
    // `transition-key` is `action:transition:expected exit code:coordinator`.
    let mut parts = if key.is_empty() { key_in_magic } else { key }.splitn(4, ':').skip(1);
    let transition = parts.next().and_then(parse_number);
    if let Some(expected) = parts.next().and_then(parse_number) {
        it.expected_exit_code = expected.try_into().unwrap_or(-1);
    }
    it.transition = transition.zip(parts.next().map(str::to_owned));
    // Without a digest, the parameters of the call are unknown and count as changed.
    it.digest.get_or_insert_default();
    // Pacemaker does not compare the parameters of a demotion, so they need not be those of the running service.
    it.digest.take_if(|_| it.name == config::OperationName::Demote);
    Some(it)
}

fn parse_number(text: &str) -> Option<i64> {
    text.trim().parse().ok()
}

fn operation_status(number: i64) -> OperationStatus {
    match number {
        -1 => OperationStatus::Pending,
        0 => OperationStatus::Done,
        1 => OperationStatus::Cancelled,
        2 => OperationStatus::TimedOut,
        3 => OperationStatus::NotSupported,
        4 => OperationStatus::Failed,
        5 => OperationStatus::FailedHard,
        6 => OperationStatus::FailedFatal,
        7 => OperationStatus::NotInstalled,
        8 => OperationStatus::NotConnected,
        9 => OperationStatus::Invalid,
        _ => OperationStatus::Unknown,
    }
}

fn read_tickets<'a>(xml: &mut Xml<'a>, parent: &Element<'a>, into: &mut Vec<Ticket>) -> Result<(), ReadError> {
    xml.for_each_child(parent, &mut |xml, element| {
        match element.name {
            "ticket_state" => {
                let mut ticket = Ticket { id: element.text("id"), ..Ticket::default() };
                for (name, value) in &element.attributes {
                    set_ticket_value(&mut ticket, name, value);
                }
                into.push(ticket);
                xml.skip(&element)
            }
            // Very old CIBs have one pair per value. The name of the pair ends with the name of the ticket.
            "instance_attributes" => {
                for value in read_set(xml, &element)?.values {
                    set_old_ticket_value(into, &value);
                }
                Ok(())
            }
            _ => xml.skip(&element),
        }
    })
}

fn set_ticket_value(ticket: &mut Ticket, name: &str, value: &str) {
    match name {
        "id" => {}
        "granted" => ticket.granted = word::parse_boolean(value).unwrap_or(false),
        "standby" => ticket.standby = word::parse_boolean(value).unwrap_or(false),
        "last-granted" => ticket.last_granted = parse_number(value),
        _ => ticket.attributes.push(Value { name: name.to_string(), value: Some(value.to_string()) }),
    }
}

fn set_old_ticket_value(tickets: &mut Vec<Ticket>, value: &Value) {
    let parts = [("granted-ticket-", "granted"), ("standby-ticket-", "standby"), ("last-granted-", "last-granted")];
    for (prefix, name) in parts {
        let Some(id) = value.name.strip_prefix(prefix) else { continue };
        let at = tickets.iter().position(|ticket| ticket.id == id).unwrap_or_else(|| {
            tickets.push(Ticket { id: id.to_string(), ..Ticket::default() });
            tickets.len() - 1
        });
        set_ticket_value(&mut tickets[at], name, value.value.as_deref().unwrap_or_default());
    }
}
