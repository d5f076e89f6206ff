//! Adds service addresses to network interfaces and removes them, with netlink.
//!
//! A check accepts any prefix length, because it may have changed since the start. A stop removes the address from
//! every interface: a remaining one would conflict with the node that runs the service next.
//!
//! Network managers share the interface. So a start waits for the network, and a monitor adds an address again that
//! another program has removed. A probe changes nothing.

use super::interfaces::{LINK_DELAY, Links, find_interface, find_location, list_interfaces};
use super::neighbours::Neighbours;
use super::{NetworkManager, ServiceOptions, SharedState, Verdict, lock, ok, program_directories};
use crate::process::{RunnerOptions, run};
use config::{Address, Config, ResourceId, Service, ServiceAddress};
use futures_util::future::join_all;
use futures_util::{StreamExt, TryStreamExt};
use resource_agents::{
    AddressLocation, Exit, Interface, Invocation, Outcome, ServiceAction, ServiceTask, is_host_address,
};
use rtnetlink::packet_core::{NetlinkMessage, NetlinkPayload};
use rtnetlink::packet_route::RouteNetlinkMessage;
use rtnetlink::packet_route::address::{AddressAttribute, AddressFlags, AddressHeaderFlags, AddressMessage, CacheInfo};
use rtnetlink::packet_route::link::{LinkAttribute, LinkFlags, LinkMessage};
use rtnetlink::packet_route::route::{RouteProtocol, RouteScope, RouteType};
use rtnetlink::{Handle, MulticastGroup, RouteMessageBuilder, new_multicast_connection};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::net::lookup_host;
use tokio::sync::{mpsc, watch};
use tokio::task::AbortHandle;
use tokio::time::{Instant, sleep, timeout, timeout_at};

/// Pauses before the announcements of an address. The first announcement may get lost, and a switch may not forward
/// anything before it has learnt about the port.
const ANNOUNCEMENT_PAUSES: [Duration; 4] =
    [Duration::ZERO, Duration::from_millis(200), Duration::from_secs(1), Duration::from_secs(3)];

/// Pause before a further announcement, if the last one has failed.
const ANNOUNCEMENT_RETRY: Duration = Duration::from_secs(3);

/// Time limit for resolving the name of a node.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// Time in which a network manager configures an interface after its link has returned.
const MANAGER_TIME: Duration = Duration::from_secs(3);

/// Time for which a removed address waits for the host's own on a working link. Then another node may do better.
const OWN_ADDRESS_TIMEOUT: Duration = Duration::from_secs(20);

/// Maximum number of times that an address is added again within [`RESTORE_PERIOD`]. After more, it has failed.
const MAX_RESTORES: usize = 10;
const RESTORE_PERIOD: Duration = Duration::from_secs(10);

/// Number of attempts to delete the failure of a start, and the timeout of each.
const CLEANUP_ATTEMPTS: u32 = 20;
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(30);

/// Time limit for resetting the connections of an address.
const RESET_TIMEOUT: Duration = Duration::from_secs(1);

/// Number of the routing table with the addresses of this host.
const LOCAL_TABLE: u32 = 255;

/// Address that should be active on this node, as it was last seen.
#[derive(Clone, Debug)]
struct ActiveAddress {
    resource: ResourceId,
    location: AddressLocation,
    /// `true` if the host has had an address of its own in that network.
    shares_network: bool,
    /// Recent times at which the address was added again.
    restores: Vec<Instant>,
    /// Start of the wait for the host's own address.
    waits_since: Option<Instant>,
    /// Reason why the last announcement has failed.
    unannounced: Option<String>,
}

impl ActiveAddress {
    fn new(resource: &ResourceId, location: AddressLocation) -> ActiveAddress {
        let (shares_network, restores, waits_since, unannounced) = Default::default();
        ActiveAddress { resource: resource.clone(), location, shares_network, restores, waits_since, unannounced }
    }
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
    pub(super) links: Arc<Links>,
    changed: mpsc::UnboundedSender<ResourceId>,
    link: tokio::sync::Mutex<Option<Handle>>,
    /// Reports each change of a link or an address.
    network: watch::Sender<()>,
    /// Tasks that wait for the network of a resource whose start has failed.
    retries: Mutex<BTreeMap<ResourceId, AbortHandle>>,
    runner: RunnerOptions,
    added: AddedAddresses,
    /// Active configuration, for the addresses of the nodes.
    config: Mutex<Option<Arc<Config>>>,
}

impl Addresses {
    pub(super) fn new(changed: mpsc::UnboundedSender<ResourceId>, options: &ServiceOptions) -> Addresses {
        Addresses {
            watched: Arc::default(),
            links: Arc::default(),
            changed,
            link: tokio::sync::Mutex::default(),
            network: watch::Sender::new(()),
            retries: Mutex::default(),
            runner: options.runner.clone(),
            added: AddedAddresses { directory: options.directory.with_file_name("addresses") },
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
        if find_interface(ip).is_none() {
            return false;
        }
        let added = self.added.read();
        is_host_address(ip, &list_interfaces(), &added)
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
        task: &ServiceTask,
        address: &ServiceAddress,
    ) -> Verdict {
        if self.belongs_to_host(address.ip).await {
            let why = format!("{} belongs to this host: use another address for {}", address.ip, task.resource);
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
                ServiceAction::Start => self.start(&link, task, address).await,
                ServiceAction::Stop => self.stop(&link, address.ip).await,
                ServiceAction::Check if task.expect.is_running() => self.monitor(&link, task, address.ip).await,
                ServiceAction::Check => Ok(self
                    .check(&task.resource, address.ip)
                    .unwrap_or_else(|| self.give_up(address.ip, String::new()))),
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
        let (watched, changed, network) = (self.watched.clone(), self.changed.clone(), self.network.clone());
        let links = self.links.clone();
        tokio::spawn(async move {
            while let Some((message, _)) = messages.next().await {
                network.send_replace(());
                if let NetlinkPayload::InnerMessage(RouteNetlinkMessage::NewLink(link)) = &message.payload {
                    report_link(&links, link, &changed);
                }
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
        task: &ServiceTask,
        address: &ServiceAddress,
    ) -> Result<Verdict, rtnetlink::Error> {
        lock(&self.retries).remove(&task.resource).inspect(|it| it.abort());
        if self.check(&task.resource, address.ip).is_some() {
            return Ok(ok());
        }
        // The location below shows whether the wait was successful.
        let _ = timeout(task.timeout * 3 / 4, await_network(self.network.subscribe(), address)).await;
        match find_location(address) {
            Ok((interface, prefix)) => self.add(link, &task.resource, address.ip, interface, prefix).await,
            Err(why) => {
                self.retry_later(task, address);
                Ok((Outcome::Error, format!("{why}. Check the network, or set `nic` and `cidr_netmask`")))
            }
        }
    }

    /// Deletes the failure of a start when its network has arrived, so that this node may be used again.
    fn retry_later(&self, task: &ServiceTask, address: &ServiceAddress) {
        // The cleanup of a container would also repeat a roll-out that has failed.
        let Service::Address(_) = task.service else { return };
        let script = r#"exec crm_resource --cleanup --resource "$0" --node "$PACELINE_NODE""#;
        let args = ["-c", script, task.resource.base_name()].map(str::to_owned).into();
        let mut cleanup = Invocation::new("/bin/sh", args, CLEANUP_TIMEOUT);
        cleanup.env.insert("OCF_RESOURCE_INSTANCE".to_owned(), task.resource.to_string());
        let (network, address, runner) = (self.network.subscribe(), address.clone(), self.runner.clone());
        let retry = tokio::spawn(async move {
            await_network(network, &address).await;
            // The failure may not be recorded yet, and the ring may need the same network.
            for seconds in 1..=CLEANUP_ATTEMPTS {
                sleep(Duration::from_secs(seconds.into())).await;
                if run(cleanup.clone(), &runner).await.exit == Exit::Code(0) {
                    return;
                }
            }
            tracing::warn!("the network of {} is back; run: paceline resource cleanup", address.ip);
        });
        lock(&self.retries).insert(task.resource.clone(), retry.abort_handle());
    }

    /// Adds an address and announces it, unless another host has it.
    async fn add(
        &self,
        link: &Handle,
        resource: &ResourceId,
        ip: IpAddr,
        interface: Interface,
        prefix: u8,
    ) -> Result<Verdict, rtnetlink::Error> {
        let (index, name) = (interface.index, interface.name.clone());
        let has_route = interface.has_wider_network(ip, prefix, &self.added.read());
        let used = interface.clone();
        let asked = SharedState::run_blocking(move || {
            let mut neighbours = Neighbours::open(&used)?;
            let holder = neighbours.as_mut().map_or(Ok(None), |neighbours| neighbours.find_holder(ip));
            io::Result::Ok((neighbours, holder))
        });
        let neighbours = match asked.await {
            Ok((_, Ok(Some(holder)))) => {
                return Ok((Outcome::Error, format!("{ip} is in use by {holder} on {name}")));
            }
            Ok((neighbours, Ok(None))) => neighbours,
            Ok((neighbours, Err(error))) => {
                tracing::warn!("cannot check whether {ip} is in use on {name}: {error}");
                neighbours
            }
            Err(error) => {
                tracing::warn!("cannot check whether {ip} is in use on {name}: {error}");
                None
            }
        };
        keep_secondaries(ip, &name);
        // The record is written first, so that the address can be removed even if the daemon is killed now.
        if let Err(error) = self.added.add(ip) {
            return Ok((Outcome::Error, format!("cannot record that {ip} is a service address: {error}")));
        }
        let location = AddressLocation { interface: name.clone(), prefix };
        lock(&self.watched).entry(ip).or_insert(ActiveAddress::new(resource, location));
        add_address(link, index, ip, prefix, has_route).await?;
        self.check(resource, ip);
        tokio::spawn(announce((self.watched.clone(), self.changed.clone()), interface, neighbours, ip));
        Ok(ok())
    }

    async fn stop(&self, link: &Handle, ip: IpAddr) -> Result<Verdict, rtnetlink::Error> {
        lock(&self.watched).remove(&ip);
        let used = find_interface(ip);
        // Clients connect again as soon as they are reset. Without raw packets, they only wait longer.
        if let Some(Ok(Some(neighbours))) = used.as_ref().map(Neighbours::open) {
            let _ = std::thread::Builder::new().spawn(move || neighbours.hand_over(ip));
        }
        // A client that waits for a reply would not notice the move. The kernel sends an IPv4 reset only from its own
        // address. Without the local route, the address accepts no new connections meanwhile.
        if let (IpAddr::V4(address), Some(_)) = (ip, &used) {
            let route = RouteMessageBuilder::<Ipv4Addr>::new().destination_prefix(address, 32).table_id(LOCAL_TABLE);
            let route = route.kind(RouteType::Local).scope(RouteScope::Host).protocol(RouteProtocol::Kernel);
            let _ = link.route().del(route.build()).execute().await;
            self.reset_connections(ip).await;
        }
        remove_address(link, ip).await?;
        if ip.is_ipv6() && used.is_some() {
            self.reset_connections(ip).await;
        }
        // If another host has the address too, as after a pause of this one, neighbours may have learnt the wrong one.
        tokio::spawn(SharedState::run_blocking(move || Neighbours::open(&used?).ok()??.refer_to_holder(ip).ok()));
        Ok(match find_interface(ip) {
            None => {
                self.added.remove(ip);
                ok()
            }
            Some(interface) => (Outcome::Error, format!("{ip} is still active on {}", interface.name)),
        })
    }

    /// Resets the TCP connections of an address.
    async fn reset_connections(&self, ip: IpAddr) {
        let args = ["--kill", "--tcp", "--numeric", "src", &format!("[{ip}]")].map(str::to_owned).into();
        let call = Invocation { search: program_directories(), ..Invocation::new("ss", args, RESET_TIMEOUT) };
        let exit = run(call, &self.runner).await.exit;
        if exit != Exit::Code(0) {
            tracing::warn!("cannot reset the connections of {ip} with `ss` of iproute2: {exit:?}");
        }
    }

    /// Returns the state of an address if this host has it, and watches it from now on.
    fn check(&self, resource: &ResourceId, ip: IpAddr) -> Option<Verdict> {
        let interface = find_interface(ip)?;
        let &(_, prefix) = interface.addresses.iter().find(|it| it.0 == ip)?;
        let mut watched = lock(&self.watched);
        let location = AddressLocation { interface: interface.name.clone(), prefix };
        let active = watched.entry(ip).or_insert_with(|| ActiveAddress::new(resource, location.clone()));
        active.shares_network |= interface.has_own_address(ip, &self.added.read());
        (active.resource, active.location, active.waits_since) = (resource.clone(), location, None);
        Some(match &active.unannounced {
            _ if !interface.has_link => unreachable(ip, &format!("{} has no link", interface.name)),
            Some(why) => (Outcome::Degraded, why.clone()),
            None => ok(),
        })
    }

    /// Checks an address that should be active, and repairs what other programs have changed.
    async fn monitor(&self, link: &Handle, task: &ServiceTask, ip: IpAddr) -> Result<Verdict, rtnetlink::Error> {
        let resource = &task.resource;
        let found = self.check(resource, ip);
        if task.is_unmanaged {
            return Ok(found.unwrap_or_else(|| self.give_up(ip, format!("{ip} was removed by another program"))));
        }
        let Some(active) = lock(&self.watched).get(&ip).cloned() else {
            return Ok((Outcome::NotRunning, String::new()));
        };
        let (AddressLocation { interface: name, prefix }, added) = (active.location, self.added.read());
        // Without a record, an adopted address would count as the host's own while that one is missing.
        if !added.contains(&ip)
            && let Err(error) = self.added.add(ip)
        {
            tracing::warn!("cannot record that {ip} is a service address: {error}");
        }
        let address = ServiceAddress { ip, prefix: Some(prefix), interface: Some(name.clone()) };
        let mut network = self.network.subscribe();
        let interface = match find_location(&address) {
            Ok((it, _)) => it,
            Err(why) => {
                lock(&self.watched).entry(ip).and_modify(|it| it.waits_since = None);
                let until = self.links.end_of_delay(&name).min(Instant::now() + task.timeout / 2);
                if timeout_at(until, network.wait_for(|()| find_location(&address).is_ok())).await.is_ok() {
                    return Box::pin(self.monitor(link, task, ip)).await;
                }
                return Ok(unreachable(ip, &why));
            }
        };
        if let Some(verdict) = found {
            if added.contains(&ip) && interface.hides_own_address(ip, prefix, &added) && keep_secondaries(ip, &name) {
                tracing::info!(
                    "{ip} has become the source address of {name}, and is added again behind the host's own"
                );
                remove_address(link, ip).await?;
                add_address(link, interface.index, ip, prefix, false).await?;
                // Another service address may be the source now. A connection gets no reports of its own changes.
                lock(&self.watched).values().for_each(|it| _ = self.changed.send(it.resource.clone()));
            }
            return Ok(verdict);
        }
        let manager = NetworkManager::of_address(&address).map(|(_, it)| format!(", probably {}", it.name));
        let cause = format!("{ip} was removed from {name} by another program{}", manager.unwrap_or_default());
        if active.shares_network && !interface.has_own_address(ip, &added) {
            let since = active.waits_since.unwrap_or_else(Instant::now);
            if since.elapsed() >= OWN_ADDRESS_TIMEOUT {
                return Ok(self.give_up(ip, format!("{cause}, and the host's own address does not return")));
            }
            lock(&self.watched).entry(ip).and_modify(|it| it.waits_since = Some(since));
            return Ok((Outcome::Degraded, format!("{cause}; it returns with the host's own address")));
        }
        let restores = Vec::from_iter(
            active.restores.into_iter().filter(|it| it.elapsed() < RESTORE_PERIOD).chain([Instant::now()]),
        );
        if restores.len() > MAX_RESTORES {
            return Ok(self.give_up(ip, format!("{cause}, again and again")));
        }
        lock(&self.watched).entry(ip).and_modify(|it| it.restores = restores);
        // The next monitor ends the degraded state. Sending fails only while the daemon is shutting down.
        let _ = self.changed.send(resource.clone());
        Ok(match self.add(link, resource, ip, interface, prefix).await? {
            (Outcome::Ok, _) => (Outcome::Degraded, format!("{cause}; it was added again")),
            (_, why) => self.give_up(ip, format!("{cause}; {why}")),
        })
    }

    /// Reports a missing address. Only a start adds it again.
    fn give_up(&self, ip: IpAddr, why: String) -> Verdict {
        lock(&self.watched).remove(&ip);
        (Outcome::NotRunning, why)
    }
}

fn unreachable(ip: IpAddr, why: &str) -> Verdict {
    (Outcome::Degraded, format!("{why}, so {ip} is unreachable"))
}

/// Waits until an address can be added. If the link was missing, the network manager may add its addresses first.
async fn await_network(mut network: watch::Receiver<()>, address: &ServiceAddress) {
    // The sender lives as long as the daemon.
    while find_location(address).is_err() && network.wait_for(|()| find_location(address).is_ok()).await.is_ok() {
        let beside_own = ServiceAddress { prefix: None, ..address.clone() };
        let _ = timeout(MANAGER_TIME, network.wait_for(|()| find_location(&beside_own).is_ok())).await;
    }
}

/// Keeps the kernel from removing all addresses of a network together with the oldest. Returns `false` if this fails.
fn keep_secondaries(ip: IpAddr, interface: &str) -> bool {
    let setting = format!("/proc/sys/net/ipv4/conf/{interface}/promote_secondaries");
    let warn = |error: &io::Error| {
        tracing::warn!("removing {ip} may remove other addresses of its network: cannot write {setting}: {error}");
    };
    ip.is_ipv6() || fs::write(&setting, "1").inspect_err(warn).is_ok()
}

async fn add_address(
    link: &Handle,
    index: u32,
    ip: IpAddr,
    prefix: u8,
    has_route: bool,
) -> Result<(), rtnetlink::Error> {
    let mut add = link.address().add(index, ip, prefix);
    if ip.is_ipv6() {
        // The search among the neighbours replaces the kernel's check for duplicates, which takes more than a second.
        add.message_mut().header.flags = AddressHeaderFlags::Nodad;
        // With a preferred lifetime of 0, the address is not the source of new connections.
        let mut lifetimes = CacheInfo::default();
        lifetimes.ifa_valid = u32::MAX;
        add.message_mut().attributes.push(AddressAttribute::CacheInfo(lifetimes));
    } else if has_route {
        // A more specific route would make this address the source for its part of the network.
        add.message_mut().attributes.push(AddressAttribute::Flags(AddressFlags::Noprefixroute));
    }
    add.execute().await
}

async fn remove_address(link: &Handle, ip: IpAddr) -> Result<(), rtnetlink::Error> {
    let here: Vec<AddressMessage> = link.address().get().set_address_filter(ip).execute().try_collect().await?;
    for message in here {
        match link.address().del(message).execute().await {
            // Another program was faster.
            Err(_) if find_interface(ip).is_none() => {}
            result => result?,
        }
    }
    Ok(())
}

/// Returns the resources that a message from the kernel may affect.
fn affected_resources(
    watched: &BTreeMap<IpAddr, ActiveAddress>,
    message: &NetlinkMessage<RouteNetlinkMessage>,
) -> Vec<ResourceId> {
    let NetlinkPayload::InnerMessage(message) = &message.payload else { return Vec::new() };
    let has = |message: &AddressMessage, is_meant: &dyn Fn(&IpAddr) -> bool| {
        message
            .attributes
            .iter()
            .any(|it| matches!(it, AddressAttribute::Local(it) | AddressAttribute::Address(it) if is_meant(it)))
    };
    let is_affected = |ip: &IpAddr, used: &ActiveAddress| match message {
        RouteNetlinkMessage::DelAddress(address) => has(address, &|it| it == ip),
        // It may be the host's own.
        RouteNetlinkMessage::NewAddress(address) => {
            has(address, &|it| it == ip || it.is_ipv4() == ip.is_ipv4() && !watched.contains_key(it))
        }
        RouteNetlinkMessage::NewLink(link) | RouteNetlinkMessage::DelLink(link) => {
            let is = |it: &LinkAttribute| matches!(it, LinkAttribute::IfName(name) if *name == used.location.interface);
            link.attributes.iter().any(is)
        }
        _ => false,
    };
    watched.iter().filter(|(ip, used)| is_affected(ip, used)).map(|(_, used)| used.resource.clone()).collect()
}

/// Reports the resources of an interface that has changed, also those that do not run here.
fn report_link(links: &Links, link: &LinkMessage, changed: &mpsc::UnboundedSender<ResourceId>) {
    let has_link = link.header.flags.contains(LinkFlags::Up | LinkFlags::LowerUp);
    let name =
        link.attributes.iter().find_map(|it| if let LinkAttribute::IfName(name) = it { Some(name) } else { None });
    for resource in name.map(|name| links.on_change(name, has_link)).unwrap_or_default() {
        let changed = changed.clone();
        tokio::spawn(async move {
            sleep(if has_link { LINK_DELAY } else { Duration::ZERO }).await;
            // Sending fails only while the daemon is shutting down.
            let _ = changed.send(resource);
        });
    }
}

/// Announces an address to the neighbours, as long as it is active on this node. After a failure it tries again.
async fn announce(
    (watched, changed): (WatchedAddresses, mpsc::UnboundedSender<ResourceId>),
    interface: Interface,
    mut neighbours: Option<Neighbours>,
    ip: IpAddr,
) {
    let (mut pauses, mut has_failed) = (ANNOUNCEMENT_PAUSES.into_iter(), false);
    while let Some(pause) = pauses.next().or(has_failed.then_some(ANNOUNCEMENT_RETRY)) {
        sleep(pause).await;
        if lock(&watched).get(&ip).is_none_or(|it| it.location.interface != interface.name) {
            break;
        }
        let used = interface.clone();
        let announced;
        (neighbours, announced) = SharedState::run_blocking(move || {
            match neighbours.map_or_else(|| Neighbours::open(&used), |it| Ok(Some(it))) {
                Ok(Some(mut it)) => it.announce(ip).map_or_else(|error| (None, Err(error)), |()| (Some(it), Ok(()))),
                other => (None, other.map(drop)),
            }
        })
        .await;
        let why = announced
            .err()
            .map(|it| format!("clients may not find {ip}, because {} cannot announce it: {it}", interface.name));
        has_failed = why.is_some();
        if let Some(active) = lock(&watched).get_mut(&ip).filter(|it| it.unannounced != why) {
            active.unannounced = why;
            // Sending fails only while the daemon is shutting down.
            let _ = changed.send(active.resource.clone());
        }
    }
    SharedState::run_blocking(move || drop(neighbours)).await;
}
