//! Checks that no service address belongs to the cluster itself. The node that runs the service would add the address
//! of another host, and a stop would remove a node's own address.

use super::Check;
use crate::address::Address;
use crate::agent::{AgentRef, Service};
use crate::cluster::Config;
use crate::id::ResourceId;
use crate::written::{Configuration, Resource};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// OCF agents that move an address between nodes, of any provider.
const ADDRESS_AGENTS: [&str; 12] = [
    "IPaddr",
    "IPaddr2",
    "IPv6addr",
    "VIPArip",
    "aliyun-vpc-move-ip",
    "aws-vpc-move-ip",
    "awsvip",
    "gcp-vpc-move-ip",
    "gcp-vpc-move-route",
    "gcp-vpc-move-vip",
    "ocivip",
    "openstack-virtual-ip",
];

/// Parameters of these agents that contain the address.
const ADDRESS_PARAMETERS: [&str; 5] = ["ip", "ipv6addr", "address", "alias_ip", "secondary_private_ip"];

/// Returns the address that an OCF agent adds to its node and removes again; `None` for all other agents.
#[must_use]
pub fn moved_address(agent: &AgentRef, params: &BTreeMap<String, String>) -> Option<IpAddr> {
    let AgentRef::Ocf { kind, .. } = agent else { return None };
    let text = ADDRESS_PARAMETERS.iter().find_map(|name| params.get(*name))?;
    ADDRESS_AGENTS.contains(&kind.as_str()).then(|| canonical_host(text)?.parse().ok()).flatten()
}

/// Parameters of fence agents that contain the address of the device.
const DEVICE_PARAMETERS: [&str; 2] = ["ip", "ipaddr"];

impl Config {
    /// Returns the addresses that resources move between nodes, each with the name of its resource. Ignores rules.
    #[must_use]
    pub fn service_addresses(&self) -> Vec<(IpAddr, &ResourceId)> {
        let mut addresses = Vec::new();
        for (name, agent) in self.resources.iter().filter(|(_, agent)| moves_address(agent)) {
            if let AgentRef::Service(Service::Address(address)) = agent {
                addresses.push((address.ip.to_canonical(), name));
                continue;
            }
            if let AgentRef::Service(Service::Container(container)) = agent {
                addresses.extend(self.container_addresses(name, container).map(|ip| (ip.to_canonical(), name)));
                continue;
            }
            let chain = self.written.chain(name.as_str()).unwrap_or_default();
            let values = chain.into_iter().flat_map(|part| &part.params).flat_map(|set| &set.values);
            let values = values.filter(|it| ADDRESS_PARAMETERS.contains(&it.name.as_str()));
            addresses.extend(values.filter_map(|it| Some((canonical_host(it.value.as_ref()?)?.parse().ok()?, name))));
        }
        addresses
    }

    /// Returns the host names that stand for addresses of nodes, fence devices and the arbiter, each with its owner.
    /// The checks of a file cannot resolve them.
    #[must_use]
    pub fn reserved_names(&self) -> BTreeMap<String, String> {
        let nodes = self
            .nodes
            .values()
            .flat_map(|node| node.addresses.iter().map(move |text| (text, format!("the node {}", node.name))));
        let arbiter = self.quorum.arbiter.iter().map(|it| (&it.address, "the arbiter".to_owned()));
        // Other parameters may be secrets, which must not reach a name server.
        let devices = self.devices.values().flat_map(|device| {
            let texts = DEVICE_PARAMETERS.iter().filter_map(|name| device.params.get(*name));
            texts.map(move |text| (text, format!("the fence device {}", device.name)))
        });
        let hosts =
            nodes.chain(arbiter).chain(devices).filter_map(|(text, owner)| Some((canonical_host(text)?, owner)));
        hosts.filter(|(host, _)| host.parse::<IpAddr>().is_err()).collect()
    }
}

impl Check<'_, '_, '_> {
    /// Reports service addresses that belong to a node, a fence device or the arbiter.
    pub(super) fn check_reserved_addresses(&mut self) {
        let (reserved, owners) = (self.reserved_hosts(), self.address_owners());
        let mut found = Vec::new();
        for parameter in self.spots.parameters.iter().filter(|it| ADDRESS_PARAMETERS.contains(&it.name.as_str())) {
            let Some(host) = canonical_host(&parameter.value) else { continue };
            let Some(owner) = reserved.get(&host) else { continue };
            if owners.contains(parameter.owner.as_str()) {
                found.push((parameter.span.clone(), format!("{host} is the address of {owner}")));
            }
        }
        for (span, message) in found {
            let hint = "use an address that belongs to no host: the cluster moves it between the nodes".to_owned();
            self.report.reject_new(span, message, Some(hint));
        }
    }

    /// Returns the hosts that the cluster itself uses, each with its owner. A node's name counts as its address.
    fn reserved_hosts(&self) -> BTreeMap<String, String> {
        let nodes = self.config.nodes.values().flat_map(|node| {
            let texts = node.addresses.iter().map(String::as_str).chain([node.name.as_str()]);
            texts.map(move |text| (text, format!("the node {}", node.name)))
        });
        // Any parameter can contain the address of the board, and so can the plug.
        let devices = self.config.devices.values().flat_map(|device| {
            let texts = device.params.values().chain(device.plugs.values());
            texts.map(move |text| (text.as_str(), format!("the fence device {}", device.name)))
        });
        let arbiter = self.config.quorum.arbiter.iter().map(|it| (it.address.as_str(), "the arbiter".to_owned()));
        let mut reserved = BTreeMap::new();
        for (text, owner) in nodes.chain(arbiter).chain(devices) {
            if let Some(host) = canonical_host(text) {
                reserved.entry(host).or_insert(owner);
            }
        }
        reserved
    }

    /// Returns the resources, groups, clones and templates whose parameters apply to an agent that moves an address.
    fn address_owners(&self) -> BTreeSet<&str> {
        let Configuration { resources, templates, .. } = &self.config.written;
        let all = resources.iter().flat_map(Resource::with_contents).chain(templates);
        let moving = all.filter(|it| it.with_contents().into_iter().filter_map(Resource::agent).any(moves_address));
        moving.flat_map(|it| std::iter::once(it.id.as_str()).chain(it.template.as_deref())).collect()
    }
}

fn moves_address(agent: &AgentRef) -> bool {
    match agent {
        AgentRef::Ocf { kind, .. } => ADDRESS_AGENTS.contains(&kind.as_str()),
        AgentRef::Service(Service::Address(_)) => true,
        AgentRef::Service(Service::Container(it)) if it.address.is_some() => true,
        _ => false,
    }
}

/// Returns the host in `HOST`, `HOST:PORT` or `HOST/PREFIX`, in the same form for the same address.
fn canonical_host(text: &str) -> Option<String> {
    let host = Address::parse(text.trim().split(['/', '%']).next()?).ok()?.host;
    Some(match host.parse::<IpAddr>() {
        Ok(ip) => ip.to_canonical().to_string(),
        Err(_) if host == "localhost" => "127.0.0.1".to_owned(),
        Err(_) => host.trim_end_matches('.').to_owned(),
    })
}
