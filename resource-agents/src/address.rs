//! Selects the network interface and the prefix length for a service address, and recognises addresses of the host.

use config::ServiceAddress;
use std::collections::BTreeSet;
use std::net::IpAddr;

/// A network interface of this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interface {
    /// Name, such as `eth0`.
    pub name: String,
    /// Number of the interface in the kernel.
    pub index: u32,
    /// Way in which neighbours find an address.
    pub link_layer: LinkLayer,
    /// `true` if the interface is switched on.
    pub is_up: bool,
    /// `true` if the interface can send: it has a carrier.
    pub has_link: bool,
    /// `true` for the loopback interface.
    pub is_loopback: bool,
    /// Addresses with their prefix lengths, in the order of the kernel.
    pub addresses: Vec<(IpAddr, u8)>,
}

/// Way in which the neighbours on a link find an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkLayer {
    /// With ARP or neighbour discovery, in Ethernet frames from this MAC address.
    Ethernet([u8; 6]),
    /// Without any announcement, as in a tunnel.
    Direct,
    /// With other frames, as those of InfiniBand.
    Unsupported,
}

impl Interface {
    /// Returns the prefix length of the smallest network that contains `ip`, and another address of this interface.
    fn network_of(&self, ip: IpAddr) -> Option<u8> {
        let others = self.addresses.iter().filter(|(other, prefix)| *other != ip && same_network(ip, *other, *prefix));
        others.map(|(_, prefix)| *prefix).max()
    }

    /// Returns `true` if the host has an address in the network of `ip` that the cluster has not `added`.
    #[must_use]
    pub fn has_own_address(&self, ip: IpAddr, added: &BTreeSet<IpAddr>) -> bool {
        self.addresses.iter().any(|(it, prefix)| *it != ip && !added.contains(it) && same_network(ip, *it, *prefix))
    }

    /// Returns `true` if the host has an address of its own whose network is larger than that of `ip`, and contains it.
    #[must_use]
    pub fn has_wider_network(&self, ip: IpAddr, prefix: u8, added: &BTreeSet<IpAddr>) -> bool {
        self.addresses.iter().any(|(it, own)| *own < prefix && !added.contains(it) && same_network(ip, *it, *own))
    }

    /// Returns `true` if new IPv4 connections come from `ip` instead of the host's own address. The kernel uses the
    /// oldest address with the same network and prefix length.
    #[must_use]
    pub fn hides_own_address(&self, ip: IpAddr, prefix: u8, added: &BTreeSet<IpAddr>) -> bool {
        let mut alike = self.addresses.iter().filter(|it| it.1 == prefix && same_network(ip, it.0, prefix));
        ip.is_ipv4() && alike.next().is_some_and(|it| it.0 == ip) && alike.any(|it| !added.contains(&it.0))
    }
}

/// Interface and prefix length for an address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddressLocation {
    /// Name of the interface.
    pub interface: String,
    /// Prefix length in bits.
    pub prefix: u8,
}

/// Returns the configured interface of an address, otherwise the best one in its network. It may have no link.
#[must_use]
pub fn choose_interface<'i>(address: &ServiceAddress, interfaces: &'i [Interface]) -> Option<&'i Interface> {
    if let Some(name) = &address.interface {
        return interfaces.iter().find(|it| it.name == *name);
    }
    let near = interfaces.iter().filter(|it| !it.is_loopback && it.network_of(address.ip).is_some());
    near.max_by_key(|it| (it.is_up, it.network_of(address.ip), it.has_link))
}

/// Returns the interface and prefix length for an address: the configured ones, otherwise those of another address in
/// the same network.
///
/// # Errors
/// Returns the reason if no interface is suitable now. A network manager may take an address on an interface without
/// a link for a foreign configuration, and never restore its own.
pub fn locate_address(address: &ServiceAddress, interfaces: &[Interface]) -> Result<AddressLocation, String> {
    let ip = address.ip;
    let interface = choose_interface(address, interfaces).ok_or_else(|| match &address.interface {
        Some(name) => format!("this node has no interface {name}"),
        None => format!("no interface of this node has an address in the network of {ip}"),
    })?;
    if !interface.is_up {
        return Err(format!("interface {} is down", interface.name));
    }
    if !interface.has_link {
        return Err(format!("{} has no link", interface.name));
    }
    let prefix =
        address.prefix.or(interface.network_of(ip)).or(interface.is_loopback.then(|| single_address_prefix(ip)));
    let prefix = prefix.ok_or_else(|| format!("{} has no address in the network of {ip}", interface.name))?;
    Ok(AddressLocation { interface: interface.name.clone(), prefix })
}

/// Returns `true` if an address belongs to this host: the host would lose its network with the address. Addresses that
/// the cluster has `added` never do.
#[must_use]
pub fn is_host_address(ip: IpAddr, interfaces: &[Interface], added: &BTreeSet<IpAddr>) -> bool {
    // An address without a network of its own connects the host to no other host.
    let has_network = |ip: IpAddr, prefix: u8| prefix < single_address_prefix(ip);
    let is_last_of_network = |interface: &Interface| {
        let Some(&(_, prefix)) = interface.addresses.iter().find(|(it, _)| *it == ip) else { return false };
        let others = interface.addresses.iter().filter(|(it, _)| *it != ip && !added.contains(it));
        let mut others = others.filter(|(other, length)| has_network(*other, *length));
        has_network(ip, prefix) && !others.any(|(other, _)| same_network(ip, *other, prefix))
    };
    !added.contains(&ip) && interfaces.iter().any(is_last_of_network)
}

/// Returns the prefix length of a network that consists of this address.
fn single_address_prefix(ip: IpAddr) -> u8 {
    if ip.is_ipv4() { 32 } else { 128 }
}

fn same_network(a: IpAddr, b: IpAddr, prefix: u8) -> bool {
    // Shifts IPv4 addresses to the upper end, so that the prefix starts at the same bit for both families.
    let bits = |ip: IpAddr| match ip {
        IpAddr::V4(ip) => u128::from(u32::from(ip)) << 96,
        IpAddr::V6(ip) => u128::from(ip),
    };
    let differ = bits(a) ^ bits(b);
    a.is_ipv4() == b.is_ipv4() && differ.leading_zeros() >= u32::from(prefix)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn interface(name: &str, addresses: &[&str]) -> Interface {
        let pair = |text: &&str| {
            let (ip, prefix) = text.split_once('/').unwrap();
            (ip.parse().unwrap(), prefix.parse().unwrap())
        };
        let addresses = addresses.iter().map(pair).collect();
        let (name, is_loopback, link_layer) = (name.to_owned(), name == "lo", LinkLayer::Direct);
        Interface { name, index: 1, link_layer, is_up: true, has_link: true, is_loopback, addresses }
    }

    fn find(ip: &str, prefix: Option<u8>, nic: Option<&str>, interfaces: &[Interface]) -> String {
        let address = ServiceAddress { ip: ip.parse().unwrap(), prefix, interface: nic.map(str::to_owned) };
        locate_address(&address, interfaces)
            .map_or_else(|why| why, |place| format!("{} /{}", place.interface, place.prefix))
    }

    #[test]
    fn an_address_goes_where_its_network_is() {
        let here = [
            interface("lo", &["127.0.0.1/8", "::1/128"]),
            interface("eth0", &["10.0.0.1/16", "2001:db8::1/64", "fe80::1/64"]),
            interface("eth1", &["10.0.7.1/24"]),
        ];
        for (ip, place) in [
            ("10.0.0.50", "eth0 /16"),
            ("10.0.7.50", "eth1 /24"),
            ("2001:db8::50", "eth0 /64"),
            ("192.0.2.1", "no interface of this node has an address in the network of 192.0.2.1"),
            ("127.0.0.2", "no interface of this node has an address in the network of 127.0.0.2"),
        ] {
            assert_eq!(find(ip, None, None, &here), place, "{ip}");
        }
        assert_eq!(find("10.0.7.50", Some(32), None, &here), "eth1 /32");
        assert_eq!(find("192.0.2.1", None, Some("eth0"), &here), "eth0 has no address in the network of 192.0.2.1");
        assert_eq!(find("192.0.2.1", Some(24), Some("eth0"), &here), "eth0 /24");
        assert_eq!(find("10.0.7.50", None, Some("eth0"), &here), "eth0 /16");
        assert_eq!(find("10.0.7.50", None, Some("eth9"), &here), "this node has no interface eth9");
    }

    #[test]
    fn an_address_left_behind_names_no_network() {
        let here = [interface("eth0", &["10.0.0.50/24"])];
        assert!(find("10.0.0.50", None, None, &here).starts_with("no interface"));
    }

    #[test]
    fn a_host_keeps_the_address_that_connects_it() {
        let here = [
            interface("lo", &["127.0.0.1/8", "::1/128"]),
            interface("eth0", &["10.0.0.1/24", "10.0.0.50/24", "10.0.0.51/24", "10.0.0.52/32", "2001:db8::1/64"]),
            interface("eth1", &["192.0.2.50/24"]),
        ];
        let added = ["10.0.0.50", "10.0.0.51", "192.0.2.50"].map(|ip| ip.parse().unwrap()).into();
        for (ip, belongs) in [
            ("10.0.0.1", true),
            ("127.0.0.1", true),
            ("2001:db8::1", true),
            ("10.0.0.50", false),
            // The cluster has added the only address of this network.
            ("192.0.2.50", false),
            // Left behind by another cluster manager.
            ("10.0.0.52", false),
            ("10.0.0.99", false),
        ] {
            assert_eq!(is_host_address(ip.parse().unwrap(), &here, &added), belongs, "{ip}");
        }
    }

    #[test]
    fn an_interface_that_is_down_has_no_address() {
        let down = [Interface { is_up: false, ..interface("eth0", &["10.0.0.1/24"]) }];
        assert_eq!(find("10.0.0.50", None, Some("eth0"), &down), "interface eth0 is down");
        assert_eq!(find("10.0.0.50", None, None, &down), "interface eth0 is down");
    }
}
