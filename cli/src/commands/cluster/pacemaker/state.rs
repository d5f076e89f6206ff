//! Converts the state that agents and operators keep in a running Pacemaker to requests for the daemon.

use api::control::ControlRequest;
use api::{Attribute, AttributeTarget, OverrideEdit, TicketEdit};
use config::pacemaker_value::parse_boolean;
use config::written::AttributeSet;
use config::{Config, NodeId, NodeMode, Options};
use pacemaker_tools::{mode_of_attribute, value_in};
use scheduler::situation::Situation;
use std::collections::BTreeMap;

/// Node attributes that Pacemaker keeps for itself.
const INTERNAL_NAMES: [&str; 3] = ["shutdown", "terminate", "probe_complete"];

/// Prefixes of further attributes of this kind.
const INTERNAL_PREFIXES: [&str; 5] = ["fail-count-", "last-failure-", "#feature-set", "#node-unfenced", "#digests-"];

/// Name of a value in messages, and the request that sets it.
pub(super) type StateRequest = (String, ControlRequest);

fn values<T: Options>(sets: &[AttributeSet<T>]) -> BTreeMap<String, String> {
    let names = sets.iter().flat_map(|set| set.values.texts()).map(|it| it.name);
    names.filter_map(|name| value_in(sets, &name).map(|value| (name, value))).collect()
}

fn set_attribute(subject: AttributeTarget, (name, value): (String, String)) -> StateRequest {
    (name.clone(), ControlRequest::SetAttribute { attribute: Attribute { subject, name, value: Some(value) } })
}

/// Returns the requests for the properties of agents, and for the granted tickets that the cluster file uses.
pub(super) fn cluster_requests(old: &Situation, config: &Config) -> Vec<StateRequest> {
    let properties = values(&old.configuration.properties).into_iter().filter(|it| import::is_agent_property(&it.0));
    let mut requests: Vec<_> = properties.map(|it| set_attribute(AttributeTarget::Cluster, it)).collect();
    let is_used = |ticket: &str| config.written.constraints.tickets.iter().any(|it| it.ticket == ticket);
    for ticket in old.tickets.iter().filter(|it| it.granted && is_used(&it.id)) {
        let request =
            |edit| ControlRequest::Override { edit: OverrideEdit::Ticket { ticket: ticket.id.clone(), edit } };
        requests.push((format!("ticket {}", ticket.id), request(TicketEdit::Grant)));
        requests.extend(ticket.standby.then(|| (format!("standby of {}", ticket.id), request(TicketEdit::Standby))));
    }
    requests
}

/// Returns the requests for the attributes and the mode of `node`, whose name in Pacemaker is `old_name`. Values of the
/// cluster file are omitted, because they would override its later changes.
pub(super) fn node_requests(old: &Situation, old_name: &str, config: &Config, node: &NodeId) -> Vec<StateRequest> {
    let in_file = config.written.nodes.iter().find(|it| it.name == node.as_str());
    let permanent =
        old.configuration.nodes.iter().filter(|it| it.name == old_name).flat_map(|it| values(&it.attributes));
    let permanent = permanent
        .filter(|(name, value)| in_file.and_then(|it| value_in(&it.attributes, name)).as_ref() != Some(value))
        .map(|it| (AttributeTarget::Node { node: node.clone() }, it));
    let temporary = old.status.iter().filter(|it| it.name == old_name).flat_map(|it| values(&it.attributes));
    let temporary = temporary.map(|it| (AttributeTarget::Transient { node: node.clone() }, it));
    let file_has = |mode| {
        config.nodes.get(node).is_some_and(|it| if mode == NodeMode::Standby { it.standby } else { it.maintenance })
    };
    let (mut requests, mut modes) = (Vec::new(), BTreeMap::new());
    for (subject, (name, value)) in permanent.chain(temporary) {
        if let Some(mode) = mode_of_attribute(&name) {
            modes.extend((parse_boolean(&value) == Some(true) && !file_has(mode)).then_some((name, mode)));
        } else if !INTERNAL_NAMES.contains(&name.as_str()) && !INTERNAL_PREFIXES.iter().any(|it| name.starts_with(it)) {
            requests.push(set_attribute(subject, (name, value)));
        }
    }
    // A node has one mode. Maintenance mode is the first by its name, and stops nothing.
    if let Some((name, mode)) = modes.pop_first() {
        requests.push((
            name,
            ControlRequest::Override { edit: OverrideEdit::Node { node: node.clone(), mode: Some(mode) } },
        ));
    }
    requests
}

#[cfg(test)]
mod tests {
    use super::*;

    const CIB: &str = "<cib><configuration><crm_config><cluster_property_set id='p'>
        <nvpair name='dc-version' value='2'/><nvpair name='cluster-recheck-interval' value='60'/>
        <nvpair name='maintenance-mode' value='false'/><nvpair name='position' value='7'/>
        </cluster_property_set></crm_config><nodes><node id='1' uname='n1'><instance_attributes id='n'>
        <nvpair name='rack' value='a'/><nvpair name='data' value='old'/></instance_attributes></node></nodes>
        <resources><primitive id='db' class='ocf' provider='x' type='D'/></resources><constraints>
        <rsc_ticket id='t' ticket='here' rsc='db'/><rsc_ticket id='u' ticket='revoked' rsc='db'/></constraints>
        </configuration><status><node_state id='1' uname='n1'><transient_attributes><instance_attributes id='s'>
        <nvpair name='score-db' value='10'/><nvpair name='#health-disk' value='red'/>
        <nvpair name='#feature-set' value='3'/><nvpair name='fail-count-db#start_0' value='1'/>
        <nvpair name='standby' value='on'/><nvpair name='maintenance' value='off'/>
        </instance_attributes></transient_attributes></node_state><tickets>
        <ticket_state id='here' granted='true' standby='true'/><ticket_state id='revoked' granted='false'/>
        <ticket_state id='unused' granted='true'/></tickets></status></cib>";

    #[test]
    fn the_state_of_agents_and_operators_is_taken_over() {
        let config = config::parse(&import::convert_cib(CIB, "shop").unwrap().text).config.unwrap();
        let old = import::read(&CIB.replace("'old'", "'new'")).unwrap();
        let names = |requests: Vec<StateRequest>| Vec::from_iter(requests.into_iter().map(|it| it.0));
        assert_eq!(names(cluster_requests(&old, &config)), ["position", "ticket here", "standby of here"]);
        let requests = node_requests(&old, "n1", &config, &NodeId::new("n1").unwrap());
        assert_eq!(names(requests), ["data", "#health-disk", "score-db", "standby"]);
    }
}
