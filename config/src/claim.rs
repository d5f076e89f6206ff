//! Claims: the address or the disk that a resource takes for itself, however the cluster file spells it.

use crate::agent::{AgentRef, Service};
use crate::cluster::Config;
use crate::id::ResourceId;
use crate::written::strongest_first;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

/// Types of file systems that several nodes may mount, or whose `device` is no disk.
const SHARED_TYPES: [&str; 7] = ["cvfs", "gfs2", "iso9660", "none", "ocfs2", "squashfs", "tmpfs"];

/// Names for a disk in `device`, with their directories below `/dev/disk`.
const DISK_NAMES: [(&str, &str); 5] =
    [("UUID=", "by-uuid"), ("-U", "by-uuid"), ("LABEL=", "by-label"), ("-L", "by-label"), ("PARTUUID=", "by-partuuid")];

/// An address or a disk that only one resource may manage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// Kind and name in one spelling, such as "address, 10.0.0.1".
    pub object: String,
    /// Volume or subvolume. Resources on one node may have different parts of an object.
    pub part: Option<String>,
    /// `true` if the name may stand for another object on each host, as `/dev/sdb` does.
    pub(crate) is_local: bool,
}

impl Claim {
    fn new(kind: &str, name: impl std::fmt::Display) -> Claim {
        Claim { object: format!("{kind}, {name}"), part: None, is_local: kind != "address" }
    }

    /// Returns the claims of an OCF agent. `values` returns the values that a parameter may have.
    pub fn of_agent<'v>(kind: &str, values: impl Fn(&str) -> Vec<&'v str>) -> Vec<Claim> {
        let value = |name: &str| values(name).first().copied().unwrap_or_default();
        let has = |name: &str, words: &[&str]| value(name).split(',').any(|it| words.contains(&it.trim()));
        let all = |names: &[&str]| Vec::from_iter(names.iter().flat_map(|it| values(it))).into_iter();
        match kind {
            // The servers behind a load balancer all have its address on their loopback interface.
            "IPaddr" | "IPaddr2" | "IPv6addr" if value("nic") != "lo" && value("network_namespace").is_empty() => {
                let ip = |text: &str| text.split(['/', '%']).next()?.trim_matches([' ', '[', ']']).parse().ok();
                all(&["ip", "ipv6addr"]).filter_map(ip).map(|ip| Claim::address(ip, value("nic"))).collect()
            }
            "Filesystem" if !has("fstype", &SHARED_TYPES) && !has("options", &["bind", "rbind"]) => {
                let part = has("fstype", &["btrfs"]).then(|| value("directory").trim_end_matches('/').to_owned());
                let claim = |disk: PathBuf| {
                    let is_unique = ["by-id", "by-uuid", "by-partuuid"].map(|it| Path::new("/dev/disk").join(it));
                    let is_local = !is_unique.iter().any(|it| disk.starts_with(it));
                    Claim { part: part.clone(), is_local, ..Claim::new("disk", disk.display()) }
                };
                all(&["device"]).filter_map(disk_path).map(claim).collect()
            }
            // With lvmlockd, the volumes have locks of their own. Otherwise one host owns the whole group.
            "LVM" | "LVM-activate" if value("vg_access_mode") != "lvmlockd" && !has("exclusive", &["false"]) => {
                let part = values("lvname").first().map(|it| (*it).to_owned());
                let claim = |name: &str| Claim::new("volume group", name.trim_start_matches("/dev/").trim_matches('/'));
                all(&["vgname", "volgrpname"]).map(|name| Claim { part: part.clone(), ..claim(name) }).collect()
            }
            "ZFS" => all(&["pool"]).map(|name| Claim::new("pool", name)).collect(),
            _ => Vec::new(),
        }
    }

    fn address(ip: IpAddr, interface: &str) -> Claim {
        match ip.to_canonical() {
            IpAddr::V6(ip) if ip.is_unicast_link_local() => Claim::new("address", format!("{ip}%{interface}")),
            ip => Claim::new("address", ip),
        }
    }
}

/// Returns the path of a disk or an image in one spelling; `None` for the share of a server.
fn disk_path(device: &str) -> Option<PathBuf> {
    let device = device.trim();
    if let Some((name, kind)) = DISK_NAMES.iter().find_map(|(start, kind)| Some((device.strip_prefix(start)?, kind))) {
        return Some(Path::new("/dev/disk").join(kind).join(name.trim_matches([' ', '"'])));
    }
    let path = PathBuf::from_iter(Path::new(device).components());
    // The device mapper joins group and volume with a hyphen, and doubles the hyphens in their names.
    let mapped = path.to_str()?.strip_prefix("/dev/mapper/").map(|name| name.replace("--", "\0"));
    let volume = mapped.filter(|it| it.contains('-')).map(|it| it.replacen('-', "/", 1).replace('\0', "-"));
    (path.is_absolute() && !device.starts_with("//")).then(|| volume.map_or(path, |it| Path::new("/dev").join(it)))
}

impl Config {
    /// Returns the values that a parameter of a resource may have, whatever the results of rules.
    #[must_use]
    pub fn parameter_values(&self, resource: &ResourceId, name: &str) -> Vec<&str> {
        let chain = self.written.chain(resource.as_str()).unwrap_or_default();
        let mut found = Vec::new();
        for set in chain.into_iter().rev().flat_map(|part| strongest_first(&part.params)) {
            let Some(value) = set.values.iter().find(|it| it.name == name) else { continue };
            found.extend(value.value.as_deref());
            if set.rule.is_none() {
                break;
            }
        }
        found
    }

    /// Returns the claims of a resource.
    #[must_use]
    pub fn claims(&self, resource: &ResourceId) -> Vec<Claim> {
        // An invalid address is reported by the parser.
        let claim = |ip: IpAddr, interface: &str| (!ip.is_unspecified()).then(|| Claim::address(ip, interface));
        match self.resources.get(resource) {
            Some(AgentRef::Ocf { kind, .. }) => Claim::of_agent(kind, |name| self.parameter_values(resource, name)),
            Some(AgentRef::Service(Service::Address(it))) => {
                Vec::from_iter(claim(it.ip, it.interface.as_deref().unwrap_or_default()))
            }
            Some(AgentRef::Service(Service::Container(it))) => {
                self.container_addresses(resource, it).filter_map(|ip| claim(ip, "")).collect()
            }
            _ => Vec::new(),
        }
    }
}
