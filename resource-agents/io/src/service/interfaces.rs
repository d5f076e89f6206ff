//! Network interfaces of this host, and the links of those that service addresses use.

use crate::process::lock;
use config::{ResourceId, ServiceAddress};
use nix::ifaddrs::{InterfaceAddress, getifaddrs};
use nix::net::if_::{InterfaceFlags, if_nametoindex};
use nix::sys::socket::SockaddrStorage;
use resource_agents::{AddressLocation, Interface, LinkLayer, choose_interface, locate_address};
use std::collections::BTreeMap;
use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::Instant;

/// Time for which a link must be lost, or back, before an address moves for it. The ports of a switch that restarts
/// change at about the same time, and the other nodes report theirs meanwhile.
pub(super) const LINK_DELAY: Duration = Duration::from_secs(2);

/// Returns all interfaces. The kernel lists an address with a label, such as `eth0:1`, under that label.
pub(super) fn list_interfaces() -> Vec<Interface> {
    let mut all: Vec<Interface> = Vec::new();
    for entry in getifaddrs().into_iter().flatten() {
        let name = entry.interface_name.split(':').next().unwrap_or_default();
        let at = all.iter().position(|it| it.name == name).unwrap_or(all.len());
        all.extend((at == all.len()).then(|| read_interface(name, &entry)));
        let [ip, mask] = [entry.address, entry.netmask].map(|it| read_ip(&it?));
        let prefix = mask.map(|mask| match mask {
            IpAddr::V4(mask) => mask.to_bits().count_ones(),
            IpAddr::V6(mask) => mask.to_bits().count_ones(),
        });
        all[at].addresses.extend(ip.zip(prefix.and_then(|it| u8::try_from(it).ok())));
    }
    all
}

fn read_ip(address: &SockaddrStorage) -> Option<IpAddr> {
    address.as_sockaddr_in().map(|it| it.ip().into()).or_else(|| address.as_sockaddr_in6().map(|it| it.ip().into()))
}

/// Reads the first entry of an interface. A label that is not named after its interface has no index, and is not used.
fn read_interface(name: &str, entry: &InterfaceAddress) -> Interface {
    let link = entry.address.as_ref().and_then(SockaddrStorage::as_link_addr);
    let index = link.and_then(|it| u32::try_from(it.ifindex()).ok()).or_else(|| if_nametoindex(name).ok());
    let has = |flag| entry.flags.contains(flag);
    let link_layer = match link.map(|it| (it.halen(), it.addr())) {
        Some((6, Some(mac))) if mac != [0; 6] => LinkLayer::Ethernet(mac),
        _ if has(InterfaceFlags::IFF_BROADCAST) && !has(InterfaceFlags::IFF_NOARP) => LinkLayer::Unsupported,
        _ => LinkLayer::Direct,
    };
    let (is_up, is_loopback) = (has(InterfaceFlags::IFF_UP) && index.is_some(), has(InterfaceFlags::IFF_LOOPBACK));
    let has_link = is_loopback || has(InterfaceFlags::IFF_UP | InterfaceFlags::IFF_LOWER_UP) && !lacks_uplink(name);
    let (name, index) = (name.to_owned(), index.unwrap_or_default());
    Interface { name, index, link_layer, is_up, has_link, is_loopback, addresses: Vec::new() }
}

/// Returns `true` for a bridge that has only the links of its guests left. Their ports have no device, lower interface
/// or type.
fn lacks_uplink(bridge: &str) -> bool {
    let (root, read) = (Path::new("/sys/class/net"), |path| fs::read_to_string(path).unwrap_or_default());
    let names = |path| fs::read_dir(path).into_iter().flatten().flatten().map(|it| it.file_name());
    let leads_out = |port: &PathBuf| {
        names(port.clone()).any(|it| it == "device" || it.as_encoded_bytes().starts_with(b"lower_"))
            || read(port.join("uevent")).contains("DEVTYPE=")
    };
    let uplinks = Vec::from_iter(names(root.join(bridge).join("brif")).map(|it| root.join(it)).filter(leads_out));
    !uplinks.is_empty() && uplinks.iter().all(|it| read(it.join("carrier")).trim() != "1")
}

/// Returns the interface that has an address.
pub(super) fn find_interface(ip: IpAddr) -> Option<Interface> {
    list_interfaces().into_iter().find(|interface| interface.addresses.iter().any(|it| it.0 == ip))
}

/// Returns the interface and the prefix length with which an address can be added now, or the reason against it.
pub(super) fn find_location(address: &ServiceAddress) -> Result<(Interface, u8), String> {
    let interfaces = list_interfaces();
    let AddressLocation { interface, prefix } = locate_address(address, &interfaces)?;
    Ok((interfaces.into_iter().find(|it| it.name == interface).expect("it was chosen from these"), prefix))
}

/// Links that resources use on this node, or would use.
#[derive(Default)]
pub(super) struct Links {
    /// Last known interface of each resource. A network manager may remove all addresses of one without a link.
    interfaces: Mutex<BTreeMap<ResourceId, String>>,
    lost_since: Mutex<BTreeMap<String, Instant>>,
}

impl Links {
    /// Returns `true` if the interface for an address is known, and has no link.
    pub(super) fn is_lost(&self, resource: &ResourceId, address: &ServiceAddress) -> bool {
        let (all, mut known) = (list_interfaces(), lock(&self.interfaces));
        let holder = all.iter().find(|interface| interface.addresses.iter().any(|it| it.0 == address.ip));
        known.extend(holder.or_else(|| choose_interface(address, &all)).map(|it| (resource.clone(), it.name.clone())));
        all.iter().any(|it| !it.has_link && known.get(resource) == Some(&it.name))
    }

    /// Returns the time from which the loss of a link counts.
    pub(super) fn end_of_delay(&self, interface: &str) -> Instant {
        *lock(&self.lost_since).entry(interface.to_owned()).or_insert_with(Instant::now) + LINK_DELAY
    }

    /// Handles a message of the kernel about an interface. Returns its resources.
    pub(super) fn on_change(&self, interface: &str, has_link: bool) -> Vec<ResourceId> {
        lock(&self.lost_since).retain(|name, _| !has_link || name != interface);
        lock(&self.interfaces).iter().filter(|it| it.1 == interface).map(|it| it.0.clone()).collect()
    }
}
