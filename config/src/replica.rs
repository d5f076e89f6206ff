//! Replicas of a container: each has its own address, ports and directories.

use crate::agent::{Container, ServiceAddress};
use crate::cluster::Config;
use crate::id::ResourceId;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::ops::RangeInclusive;

/// Placeholder for the number of a replica, which starts at 0.
pub const REPLICA: &str = "{replica}";

impl Container {
    /// Returns the container of the replica with this number.
    #[must_use]
    pub fn replica(&self, number: u32) -> Container {
        let fill = |text: &String| text.replace(REPLICA, &number.to_string());
        let port = |text: &String| match port_range(text) {
            Some((before, range, inner)) => format!("{before}{}:{inner}", range.start().saturating_add(number)),
            None => text.clone(),
        };
        Container {
            run: self.run.as_ref().map(fill),
            args: self.args.iter().map(fill).collect(),
            ports: self.ports.iter().map(port).collect(),
            mounts: self.mounts.iter().map(fill).collect(),
            env: self.env.iter().map(|(name, value)| (name.clone(), fill(value))).collect(),
            check: self.check.as_ref().map(fill),
            options: self.options.iter().map(fill).collect(),
            address: self
                .address
                .as_ref()
                .map(|first| ServiceAddress { ip: later_address(first.ip, number), ..first.clone() }),
            ..self.clone()
        }
    }

    /// Returns the values for `--publish`. Ports without an address of their own get that of the container.
    pub fn published_ports(&self) -> impl Iterator<Item = String> {
        self.ports.iter().map(|port| match self.address.as_ref().filter(|_| port.matches(':').count() == 1) {
            Some(ServiceAddress { ip: IpAddr::V4(ip), .. }) => format!("{ip}:{port}"),
            Some(ServiceAddress { ip: IpAddr::V6(ip), .. }) => format!("[{ip}]:{port}"),
            None => port.clone(),
        })
    }
}

impl Config {
    /// Returns the number of replicas of a container that has `replicas`.
    pub(crate) fn replicas_of(&self, name: &ResourceId) -> u32 {
        let chain = self.written.chain(name.as_str()).unwrap_or_default();
        let replicas = chain.iter().flat_map(|part| &part.meta).find_map(|set| set.values.clone_max);
        replicas.and_then(|it| u32::try_from(it).ok()).unwrap_or(1)
    }

    /// Returns the addresses of a container, or of all its replicas.
    pub(crate) fn container_addresses(
        &self,
        name: &ResourceId,
        it: &Container,
    ) -> impl Iterator<Item = IpAddr> + use<> {
        let count = if it.is_replicated { self.replicas_of(name) } else { 1 };
        let first = it.address.as_ref().map(|first| first.ip);
        (0..count).filter_map(move |number| Some(later_address(first?, number)))
    }
}

/// Splits `[ADDRESS:]FIRST-LAST:PORT`, in which each replica has one port of the range, into its three parts.
pub(crate) fn port_range(text: &str) -> Option<(&str, RangeInclusive<u32>, &str)> {
    let (outer, inner) = text.rsplit_once(':').filter(|(_, inner)| !inner.contains('-'))?;
    let (before, range) = outer.split_at(outer.rfind(':').map_or(0, |at| at + 1));
    let (first, last) = range.split_once('-')?;
    Some((before, first.parse::<u16>().ok()?.into()..=last.parse::<u16>().ok()?.into(), inner))
}

/// Returns the address that is `steps` after `first`.
fn later_address(first: IpAddr, steps: u32) -> IpAddr {
    match first {
        IpAddr::V4(ip) => Ipv4Addr::from_bits(ip.to_bits().saturating_add(steps)).into(),
        IpAddr::V6(ip) => Ipv6Addr::from_bits(ip.to_bits().saturating_add(steps.into())).into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_replica_has_its_own_address_port_and_directory() {
        let container = Container {
            ports: ["8080-8089:80", "443:443", "[::1]:90-99:9/udp", "10-12:10-12"].map(str::to_owned).into(),
            mounts: vec!["/srv/shop/{replica}:/data".to_owned()],
            address: Some(ServiceAddress { ip: [10, 0, 0, 254].into(), prefix: None, interface: None }),
            ..Container::default()
        };
        let third = container.replica(2);
        let ports: Vec<String> = third.published_ports().collect();
        assert_eq!(ports, ["10.0.1.0:8082:80", "10.0.1.0:443:443", "[::1]:92:9/udp", "10.0.1.0:10-12:10-12"]);
        assert_eq!(third.mounts, ["/srv/shop/2:/data"]);
    }
}
