//! Adds service addresses to network interfaces and removes them, with netlink.
//!
//! A check accepts any prefix length, because it may have changed since the start. A stop removes the address from
//! every interface: a remaining one would conflict with the node that runs the service next.

use super::neighbours::Neighbours;
use super::{SharedState, Verdict, lock, ok};
use config::{Address, Config, ResourceId, ServiceAddress};
use futures_util::future::join_all;
use futures_util::{StreamExt, TryStreamExt};
use pnet_datalink::NetworkInterface;
use resource_agents::{AddressLocation, Interface, Outcome, ServiceAction, is_host_address, locate_address};
use rtnetlink::packet_core::{NetlinkMessage, NetlinkPayload};
use rtnetlink::packet_route::RouteNetlinkMessage;
use rtnetlink::packet_route::address::{AddressAttribute, AddressHeaderFlags, AddressMessage};
use rtnetlink::packet_route::link::LinkAttribute;
use rtnetlink::{Handle, MulticastGroup, new_multicast_connection};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::net::lookup_host;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

/// Pauses before the announcements of an address. The first announcement may get lost, and a switch may not forward
/// anything before it has learnt about the port.
const ANNOUNCEMENT_PAUSES: [Duration; 4] =
    [Duration::ZERO, Duration::from_millis(200), Duration::from_secs(1), Duration::from_secs(3)];

/// Time limit for resolving the name of a node.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// Resource and interface of an address that is active on this node.
#[derive(Clone, Debug, PartialEq, Eq)]
struct ActiveAddress {
    resource: ResourceId,
    interface: String,
}

/// Records of the addresses that the cluster has added to this host: one empty file per address. The directory outlives
/// the daemon, but not a reboot, like the addresses.
struct AddedAddresses {
    directory: PathBuf,
}

impl AddedAddresses {
    fn add(&self, ip: IpAddr) -> io::Result<()> {
        fs::create_dir_all(&self.directory)?;
        fs::write(self.directory.join(ip.to_string()), "")
    }

    fn remove(&self, ip: IpAddr) {
        match fs::remove_file(self.directory.join(ip.to_string())) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                tracing::warn!("cannot delete the record of {ip}: {error}");
            }
            _ => {}
        }
    }

    fn read(&self) -> BTreeSet<IpAddr> {
        let entries = fs::read_dir(&self.directory).into_iter().flatten().flatten();
        entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect()
    }
}

type WatchedAddresses = Arc<Mutex<BTreeMap<IpAddr, ActiveAddress>>>;

/// Service addresses of this node.
pub(super) struct Addresses {
    watched: WatchedAddresses,
    changed: mpsc::UnboundedSender<ResourceId>,
    link: tokio::sync::Mutex<Option<Handle>>,
    added: AddedAddresses,
    /// Active configuration, for the addresses of the nodes.
    config: Mutex<Option<Arc<Config>>>,
}

impl Addresses {
    /// `directory` is for the records of added addresses.
    pub(super) fn new(changed: mpsc::UnboundedSender<ResourceId>, directory: PathBuf) -> Addresses {
        Addresses {
            watched: Arc::default(),
            changed,
            link: tokio::sync::Mutex::default(),
            added: AddedAddresses { directory },
            config: Mutex::default(),
        }
    }

    pub(super) fn apply_config(&self, config: &Arc<Config>) {
        let mut active = lock(&self.config);
        if active.as_ref().is_none_or(|active| !Arc::ptr_eq(active, config)) {
            *active = Some(Arc::clone(config));
        }
    }

    /// Returns `true` if an active address belongs to this host. The cluster file cannot contain such an address, but
    /// it may have the name of a node instead of its address, and hosts have other addresses too.
    async fn belongs_to_host(&self, ip: IpAddr) -> bool {
        let interfaces = pnet_datalink::interfaces();
        if find_interface(&interfaces, ip).is_none() {
            return false;
        }
        let added = self.added.read();
        is_host_address(ip, &convert_interfaces(&interfaces), &added)
            || !added.contains(&ip) && self.node_addresses().await.contains(&ip)
    }

    /// Returns the addresses of all nodes. Names that cannot be resolved in time are missing.
    async fn node_addresses(&self) -> Vec<IpAddr> {
        let Some(config) = lock(&self.config).clone() else { return Vec::new() };
        let written = config.nodes.values().flat_map(|node| &node.addresses);
        let hosts: Vec<String> = written.filter_map(|text| Some(Address::parse(text).ok()?.host)).collect();
        let lookups = hosts.iter().map(|host| timeout(LOOKUP_TIMEOUT, lookup_host((host.as_str(), 0))));
        let found = join_all(lookups).await;
        found.into_iter().flatten().flatten().flatten().map(|address| address.ip().to_canonical()).collect()
    }

    pub(super) async fn run_action(
        &self,
        action: ServiceAction,
        resource: &ResourceId,
        address: &ServiceAddress,
    ) -> Verdict {
        if self.belongs_to_host(address.ip).await {
            let why = format!("{} belongs to this host: use another address for {resource}", address.ip);
            return match action {
                ServiceAction::Start => (Outcome::NotConfigured, why),
                ServiceAction::Check => (Outcome::NotRunning, why),
                ServiceAction::Stop => {
                    tracing::warn!("{why}");
                    ok()
                }
            };
        }
        let answered = match self.netlink_handle().await {
            Ok(link) => match action {
                ServiceAction::Start => self.start(&link, resource, address).await,
                ServiceAction::Stop => self.stop(&link, address.ip).await,
                ServiceAction::Check => Ok(self.check(resource, address.ip)),
            },
            Err(error) => return (Outcome::Error, format!("cannot open a netlink connection: {error}")),
        };
        match answered {
            Ok(verdict) => verdict,
            Err(error) => {
                *self.link.lock().await = None;
                (Outcome::Error, format!("{}: {error}", address.ip))
            }
        }
    }

    /// Returns the shared netlink connection, which is opened when it is first needed.
    async fn netlink_handle(&self) -> io::Result<Handle> {
        let mut link = self.link.lock().await;
        if let Some(link) = &*link {
            return Ok(link.clone());
        }
        let groups = [MulticastGroup::Link, MulticastGroup::Ipv4Ifaddr, MulticastGroup::Ipv6Ifaddr];
        let (connection, new, mut messages) = new_multicast_connection(&groups)?;
        tokio::spawn(connection);
        let (watched, changed) = (self.watched.clone(), self.changed.clone());
        tokio::spawn(async move {
            while let Some((message, _)) = messages.next().await {
                for resource in affected_resources(&lock(&watched), &message) {
                    // Sending fails only while the daemon is shutting down.
                    let _ = changed.send(resource);
                }
            }
        });
        *link = Some(new.clone());
        Ok(new)
    }

    async fn start(
        &self,
        link: &Handle,
        resource: &ResourceId,
        address: &ServiceAddress,
    ) -> Result<Verdict, rtnetlink::Error> {
        let ip = address.ip;
        let interfaces = pnet_datalink::interfaces();
        if find_interface(&interfaces, ip).is_some() {
            return Ok(self.check(resource, ip));
        }
        let AddressLocation { interface: name, prefix } =
            match locate_address(address, &convert_interfaces(&interfaces)) {
                Ok(place) => place,
                Err(why) => return Ok((Outcome::NotInstalled, why)),
            };
        let Some(interface) = interfaces.into_iter().find(|interface| interface.name == name) else {
            return Ok((Outcome::NotInstalled, format!("this node has no interface {name}")));
        };
        let index = interface.index;
        let asked = SharedState::run_blocking(move || {
            let mut neighbours = Neighbours::open(&interface)?;
            let holder = neighbours.as_mut().map(|neighbours| neighbours.find_holder(ip)).transpose()?.flatten();
            io::Result::Ok((neighbours, holder))
        });
        let neighbours = match asked.await {
            Ok((_, Some(holder))) => {
                return Ok((Outcome::Error, format!("{ip} is in use by {holder} on {name}")));
            }
            Ok((neighbours, None)) => neighbours,
            Err(error) => {
                tracing::warn!("cannot check whether {ip} is in use on {name}, nor announce it: {error}");
                None
            }
        };
        // Otherwise, the kernel removes all addresses of a network together with the one that was added first.
        let setting = format!("/proc/sys/net/ipv4/conf/{name}/promote_secondaries");
        if ip.is_ipv4()
            && let Err(error) = fs::write(&setting, "1")
        {
            tracing::warn!("removing {ip} may remove other addresses of its network: cannot write {setting}: {error}");
        }
        let mut add = link.address().add(index, ip, prefix);
        if ip.is_ipv6() {
            // The search above replaces the kernel's check for duplicates, which would take more than a second.
            add.message_mut().header.flags = AddressHeaderFlags::Nodad;
        }
        let used = ActiveAddress { resource: resource.clone(), interface: name };
        // The record is written first, so that the address can be removed even if the daemon is killed now.
        if let Err(error) = self.added.add(ip) {
            return Ok((Outcome::Error, format!("cannot record that {ip} is a service address: {error}")));
        }
        lock(&self.watched).insert(ip, used.clone());
        add.execute().await?;
        if let Some(neighbours) = neighbours {
            tokio::spawn(announce(self.watched.clone(), used, neighbours, ip));
        }
        Ok(ok())
    }

    async fn stop(&self, link: &Handle, ip: IpAddr) -> Result<Verdict, rtnetlink::Error> {
        lock(&self.watched).remove(&ip);
        let here: Vec<AddressMessage> = link.address().get().set_address_filter(ip).execute().try_collect().await?;
        for message in here {
            link.address().del(message).execute().await?;
        }
        Ok(match find_interface(&pnet_datalink::interfaces(), ip) {
            None => {
                self.added.remove(ip);
                ok()
            }
            Some(interface) => (Outcome::Error, format!("{ip} is still active on {}", interface.name)),
        })
    }

    fn check(&self, resource: &ResourceId, ip: IpAddr) -> Verdict {
        let interfaces = pnet_datalink::interfaces();
        let Some(interface) = find_interface(&interfaces, ip) else { return (Outcome::NotRunning, String::new()) };
        let name = interface.name.clone();
        let connected = interface.is_loopback() || interface.is_up() && interface.is_running();
        lock(&self.watched).insert(ip, ActiveAddress { resource: resource.clone(), interface: name.clone() });
        if connected { ok() } else { (Outcome::Degraded, format!("{name} has no link, so {ip} is unreachable")) }
    }
}

/// Returns the interface that has an address.
fn find_interface(interfaces: &[NetworkInterface], ip: IpAddr) -> Option<&NetworkInterface> {
    interfaces.iter().find(|interface| interface.ips.iter().any(|network| network.ip() == ip))
}

fn convert_interfaces(interfaces: &[NetworkInterface]) -> Vec<Interface> {
    let interface = |it: &NetworkInterface| Interface {
        name: it.name.clone(),
        is_up: it.is_up(),
        is_loopback: it.is_loopback(),
        addresses: it.ips.iter().map(|network| (network.ip(), network.prefix())).collect(),
    };
    interfaces.iter().map(interface).collect()
}

/// Returns the resources that a message from the kernel may affect.
fn affected_resources(
    watched: &BTreeMap<IpAddr, ActiveAddress>,
    message: &NetlinkMessage<RouteNetlinkMessage>,
) -> Vec<ResourceId> {
    let NetlinkPayload::InnerMessage(message) = &message.payload else { return Vec::new() };
    let gone = |ip: &IpAddr, used: &ActiveAddress| match message {
        RouteNetlinkMessage::DelAddress(address) => {
            let is = |it: &AddressAttribute| matches!(it, AddressAttribute::Local(it) | AddressAttribute::Address(it) if it == ip);
            address.attributes.iter().any(is)
        }
        RouteNetlinkMessage::NewLink(link) | RouteNetlinkMessage::DelLink(link) => {
            let is = |it: &LinkAttribute| matches!(it, LinkAttribute::IfName(name) if *name == used.interface);
            link.attributes.iter().any(is)
        }
        _ => false,
    };
    watched.iter().filter(|(ip, used)| gone(ip, used)).map(|(_, used)| used.resource.clone()).collect()
}

/// Announces an address to the neighbours, as long as it is active on this node.
async fn announce(watched: WatchedAddresses, used: ActiveAddress, mut neighbours: Neighbours, ip: IpAddr) {
    for pause in ANNOUNCEMENT_PAUSES {
        sleep(pause).await;
        if lock(&watched).get(&ip) != Some(&used) {
            break;
        }
        let announced;
        (neighbours, announced) = SharedState::run_blocking(move || {
            let announced = neighbours.announce(ip);
            (neighbours, announced)
        })
        .await;
        if let Err(error) = announced {
            tracing::warn!("cannot announce {ip} on {}: {error}", used.interface);
            break;
        }
    }
    SharedState::run_blocking(move || drop(neighbours)).await;
}
