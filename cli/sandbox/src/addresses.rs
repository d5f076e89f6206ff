//! Removes addresses that services of a sandbox have added to this host. A real node loses such addresses in a power
//! failure, but the host of a sandbox would keep them.

use client::sandbox::{Layout, SandboxDescription};
use config::{AgentRef, Service};
use nix::ifaddrs::getifaddrs;
use std::collections::BTreeMap;
use std::fs;
use std::net::IpAddr;
use std::process::Command;

/// Agents that add the address in their parameter `ip`.
const ADDRESS_AGENTS: [&str; 3] = ["IPaddr2", "IPaddr", "IPv6addr"];

/// Returns the addresses of this host, each with its network interface and prefix length.
fn interface_addresses() -> BTreeMap<IpAddr, (String, u32)> {
    let mut found = BTreeMap::new();
    for interface in getifaddrs().into_iter().flatten() {
        let (Some(address), Some(mask)) = (interface.address, interface.netmask) else { continue };
        let four = |of: &nix::sys::socket::SockaddrStorage| of.as_sockaddr_in().map(|of| of.ip());
        let six = |of: &nix::sys::socket::SockaddrStorage| of.as_sockaddr_in6().map(|of| of.ip());
        if let (Some(address), Some(mask)) = (four(&address), four(&mask)) {
            found.insert(address.into(), (interface.interface_name, u32::from(mask).count_ones()));
        } else if let (Some(address), Some(mask)) = (six(&address), six(&mask)) {
            found.insert(address.into(), (interface.interface_name, u128::from(mask).count_ones()));
        }
    }
    found
}

/// Returns the addresses of this host, to be stored before a sandbox is started.
pub(crate) fn host_addresses() -> Vec<IpAddr> {
    interface_addresses().into_keys().collect()
}

/// Removes addresses that services of a stopped sandbox may have added, unless the host had them before.
pub(crate) fn remove(layout: &Layout, description: &SandboxDescription) {
    let Some(before) = &description.addresses else { return };
    let stored = |seat| fs::read_to_string(layout.node_dir(seat).join("state/cib.json")).ok();
    let durable = description.seats.iter().filter_map(|seat| stored(&seat.name));
    let files = durable.filter_map(|text| serde_json::from_str::<serde_json::Value>(&text).ok());
    let configs = files.filter_map(|stored| config::parse_stored(stored["durable"]["text"].as_str()?).config);
    let mut here = interface_addresses();
    for config in configs {
        for (name, agent) in &config.resources {
            let address = match agent {
                AgentRef::Service(Service::Address(address)) => Some(address.ip),
                AgentRef::Ocf { kind, .. } if ADDRESS_AGENTS.contains(&kind.as_str()) => {
                    let chain = config.written.chain(name.as_str()).unwrap_or_default();
                    let mut values = chain.iter().rev().flat_map(|it| &it.params).flat_map(|set| &set.values);
                    let ip = values.find(|value| value.name == "ip").and_then(|ip| ip.value.as_deref());
                    ip.and_then(|ip| ip.split('/').next()?.parse::<IpAddr>().ok())
                }
                _ => None,
            };
            let Some(address) = address.filter(|address| !before.contains(address)) else { continue };
            if let Some((interface, prefix)) = here.remove(&address) {
                let with_prefix = format!("{address}/{prefix}");
                // If this is not permitted, no service could have added the address.
                let _ = Command::new("ip").args(["address", "del", &with_prefix, "dev", &interface]).output();
            }
        }
    }
}
