//! Hypothetical changes to a situation, as requested with the options of `paceline simulate`.

mod known;

use crate::facts::failure::INFINITE;
use crate::situation::{
    AttributeSet, FailureRecord, NodeStatus, OperationHistory, Presence, Resource, ResourceHistory, ResourceKind,
    Situation, Ticket, operation_named, sort_operations,
};
use crate::word;
use config::written::BOOTSTRAP_SET;
use config::{Options, Score};
use std::sync::Arc;

/// A change to a situation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Injection {
    /// A node has left the cluster. If resources are still active on it, it is unclean.
    NodeDown(String),
    /// A node was lost.
    NodeFail(String),
    /// A node is online.
    NodeUp(String),
    /// A node is in standby.
    NodeStandby(String),
    /// An operation failed.
    OperationFails {
        /// Name of the resource in histories.
        resource: String,
        /// Name of the operation.
        operation: String,
        /// Interval in milliseconds; `None` for the longest recorded one of the operation, or 0 if there is none.
        interval_ms: Option<u64>,
        /// Exit code of the agent.
        exit_code: i32,
        /// Name of the node.
        node: String,
    },
    /// A ticket is granted.
    TicketGrant(String),
    /// A ticket is revoked.
    TicketRevoke(String),
    /// A ticket is in standby.
    TicketStandby(String),
    /// A ticket is no longer in standby.
    TicketActivate(String),
    /// The partition has quorum, or does not.
    Quorum(bool),
    /// A cluster option is set to this value.
    Property(String, String),
    /// The capacity of a node, or the requirement of a resource, is set to this value.
    Utilization {
        /// Name of the node or resource.
        owner: String,
        /// Name of the capacity.
        name: String,
        /// New value.
        value: String,
    },
}

impl Injection {
    /// Parses an option of the command line, given as its name without dashes and its value.
    ///
    /// # Errors
    ///
    /// Returns a message if the option is unknown or the value is invalid.
    pub fn parse(option: &str, value: &str) -> Result<Injection, String> {
        let name = || value.to_string();
        let pair = |text: &str| {
            let parts = text.split_once('=').map(|(name, value)| (name.to_string(), value.to_string()));
            parts.ok_or_else(|| format!("invalid --{option} {value}: use NAME=VALUE"))
        };
        Ok(match option {
            "node-down" => Injection::NodeDown(name()),
            "node-fail" => Injection::NodeFail(name()),
            "node-up" => Injection::NodeUp(name()),
            "node-standby" => Injection::NodeStandby(name()),
            "ticket-grant" => Injection::TicketGrant(name()),
            "ticket-revoke" => Injection::TicketRevoke(name()),
            "ticket-standby" => Injection::TicketStandby(name()),
            "ticket-activate" => Injection::TicketActivate(name()),
            "quorum" => match word::parse_boolean(value) {
                Some(quorate) => Injection::Quorum(quorate),
                None => return Err(format!("invalid --quorum {value}: use yes or no")),
            },
            "property" => {
                let (name, value) = pair(value)?;
                Injection::Property(name, value)
            }
            "utilization" => {
                let form = || format!("invalid --utilization {value}: use NODE:NAME=VALUE or RESOURCE:NAME=VALUE");
                let (owner, rest) = value.split_once(':').ok_or_else(form)?;
                let (name, value) = pair(rest).map_err(|_| form())?;
                Injection::Utilization { owner: owner.to_string(), name, value }
            }
            "op-fail" => parse_operation_failure(value).ok_or_else(|| {
                format!("invalid --op-fail {value}: use RESOURCE:OPERATION[=INTERVAL]:EXIT-CODE@NODE")
            })?,
            _ => return Err(format!("unknown injection: --{option}")),
        })
    }

    /// Applies the change to `situation`.
    ///
    /// # Errors
    ///
    /// Returns a message if the situation has no node or resource with this name.
    pub fn apply(&self, situation: &mut Situation) -> Result<(), String> {
        match self {
            Injection::NodeDown(name) => status_mut(situation, name).map(|it| it.presence = Presence::Offline),
            Injection::NodeFail(name) => status_mut(situation, name).map(|it| it.presence = Presence::Lost),
            Injection::NodeUp(name) => status_mut(situation, name).map(|it| it.presence = Presence::Online),
            Injection::NodeStandby(name) => {
                let nodes = &mut situation.configuration_mut().nodes;
                let node = nodes.iter_mut().find(|node| node.name == *name).ok_or_else(|| no_node(name))?;
                set_value(&mut node.attributes, "nodes", "standby", "on");
                Ok(())
            }
            Injection::OperationFails { resource, operation, interval_ms, exit_code, node } => {
                record_failure(situation, resource, operation, *interval_ms, *exit_code, node)
            }
            Injection::TicketGrant(id) => {
                let now = situation.now_ms.div_euclid(1000);
                let ticket = ticket_mut(situation, id);
                (ticket.granted, ticket.last_granted) = (true, Some(now));
                Ok(())
            }
            Injection::TicketRevoke(id) => {
                ticket_mut(situation, id).granted = false;
                Ok(())
            }
            Injection::TicketStandby(id) => {
                ticket_mut(situation, id).standby = true;
                Ok(())
            }
            Injection::TicketActivate(id) => {
                ticket_mut(situation, id).standby = false;
                Ok(())
            }
            Injection::Quorum(quorate) => {
                situation.quorate = *quorate;
                Ok(())
            }
            Injection::Property(name, value) => {
                set_value(&mut situation.configuration_mut().properties, BOOTSTRAP_SET, name, value);
                Ok(())
            }
            Injection::Utilization { owner, name, value } => set_utilization(situation, owner, name, value),
        }
    }
}

fn parse_operation_failure(value: &str) -> Option<Injection> {
    let (rest, node) = value.rsplit_once('@')?;
    let (rest, exit_code) = rest.rsplit_once(':')?;
    let (resource, operation) = rest.rsplit_once(':')?;
    let (operation, interval) = operation.split_once('=').map_or((operation, None), |(op, it)| (op, Some(it)));
    let interval_ms = match interval {
        Some(text) => Some(u64::try_from(word::parse_interval_ms(text)?).ok()?),
        None => None,
    };
    Some(Injection::OperationFails {
        resource: resource.to_string(),
        operation: operation.to_string(),
        interval_ms,
        exit_code: exit_code.trim().parse().ok()?,
        node: node.to_string(),
    })
}

fn no_node(name: &str) -> String {
    format!("there is no node {name}")
}

fn status_mut<'s>(situation: &'s mut Situation, name: &str) -> Result<&'s mut NodeStatus, String> {
    let node = situation.configuration.nodes.iter().find(|node| node.name == name);
    let id = node.map_or_else(|| name.to_string(), |node| node.id.clone());
    let at = situation.status.iter().position(|status| status.id == id || status.name == name);
    let at = match (at, node) {
        (Some(at), _) => at,
        (None, None) => return Err(no_node(name)),
        (None, Some(_)) => {
            situation.status.push(NodeStatus { id, name: name.to_string(), ..NodeStatus::default() });
            situation.status.len() - 1
        }
    };
    Ok(&mut situation.status[at])
}

fn ticket_mut<'s>(situation: &'s mut Situation, id: &str) -> &'s mut Ticket {
    let at = situation.tickets.iter().position(|ticket| ticket.id == id).unwrap_or_else(|| {
        situation.tickets.push(Ticket { id: id.to_string(), ..Ticket::default() });
        situation.tickets.len() - 1
    });
    &mut situation.tickets[at]
}

/// Sets a value in the first attribute set, and removes it from all others.
fn set_value<T: Options>(sets: &mut Vec<AttributeSet<T>>, id: &str, name: &str, value: &str) {
    if sets.first().is_none_or(|set| set.rule.is_some()) {
        sets.insert(0, AttributeSet { id: id.to_string(), score: Score::MANDATORY, ..AttributeSet::default() });
    }
    // Some options have several names.
    let mut configured = T::of([(name, value)]);
    let names: Vec<String> = configured.texts().into_iter().map(|value| value.name).collect();
    for set in &mut *sets {
        let texts = set.values.texts();
        let others = texts.iter().filter(|value| !names.contains(&value.name));
        set.values = T::of(others.filter_map(|value| Some((value.name.as_str(), value.value.as_deref()?))));
    }
    configured.fill(&sets[0].values);
    sets[0].values = configured;
}

fn set_utilization(situation: &mut Situation, owner: &str, name: &str, value: &str) -> Result<(), String> {
    let configuration = situation.configuration_mut();
    if let Some(node) = configuration.nodes.iter_mut().find(|node| node.name == owner) {
        set_value(&mut node.utilization, "nodes-utilization", name, value);
        return Ok(());
    }
    match find_mut(&mut configuration.resources, owner) {
        Some(resource) => {
            set_value(&mut resource.utilization, "utilization", name, value);
            Ok(())
        }
        None => Err(format!("there is no node and no resource {owner}")),
    }
}

/// Returns the resource with this name, at any depth.
fn find_mut<'r>(resources: &'r mut [Resource], id: &str) -> Option<&'r mut Resource> {
    resources.iter_mut().find_map(|resource| {
        if resource.id == id {
            return Some(resource);
        }
        match &mut resource.kind {
            ResourceKind::Primitive(_) => None,
            ResourceKind::Group(members) => find_mut(members, id),
            ResourceKind::Clone(member) => find_mut(std::slice::from_mut(member), id),
        }
    })
}

fn start_failure_is_fatal(situation: &Situation) -> bool {
    let mut sets = situation.configuration.properties.iter();
    sets.find_map(|set| set.values.start_failure_is_fatal).unwrap_or(true)
}

fn record_failure(
    situation: &mut Situation,
    resource: &str,
    operation: &str,
    interval_ms: Option<u64>,
    exit_code: i32,
    node: &str,
) -> Result<(), String> {
    let now = situation.now_ms.div_euclid(1000);
    // As in a real cluster, one failed start excludes the node by default (`start-failure-is-fatal`).
    let fatal = operation == "start" && start_failure_is_fatal(situation);
    let others = situation.status.iter().flat_map(|status| &status.resources);
    let agent = others.clone().find(|history| history.id == resource).map(|history| history.agent.clone());
    let call = others.flat_map(|history| &history.operations).map(|operation| operation.call).max().unwrap_or(0);
    let base = resource.split(':').next().unwrap_or(resource);
    let agent = agent.or_else(|| match &mut find_mut(&mut situation.configuration_mut().resources, base)?.kind {
        ResourceKind::Primitive(agent) => agent.clone().map(Arc::new),
        ResourceKind::Group(_) | ResourceKind::Clone(_) => None,
    });
    let agent = agent.ok_or_else(|| format!("there is no resource {resource} with an agent of its own"))?;
    let status = status_mut(situation, node)?;
    let at = status.resources.iter().position(|history| history.id == resource).unwrap_or_else(|| {
        let history = ResourceHistory { id: resource.to_string(), agent, ..ResourceHistory::default() };
        status.resources.push(Arc::new(history));
        status.resources.len() - 1
    });
    let operations = &mut Arc::make_mut(&mut status.resources[at]).operations;
    let name = operation_named(operation);
    let recorded = operations.iter().filter(|it| it.name == name).map(|it| it.interval_ms).max();
    let interval_ms = interval_ms.or(recorded).unwrap_or(0);
    operations.retain(|it| !it.is_last_failure);
    operations.push(OperationHistory {
        name,
        interval_ms,
        is_last_failure: true,
        call: call.max(0) + 1,
        exit_code,
        last_change: Some(now),
        ..OperationHistory::default()
    });
    sort_operations(operations);
    let count = if fatal { INFINITE } else { 1 };
    let operation = Some((name, interval_ms));
    status.failures.push(FailureRecord { resource: resource.to_string(), operation, count, last: Some(now) });
    Ok(())
}
