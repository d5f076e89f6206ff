//! Checks that no new service address belongs to a host that the cluster file names: a node, a fence device or the
//! arbiter. The checks of the file itself find only addresses that are written as such.

use config::Config;
use std::net::{IpAddr, ToSocketAddrs};

/// Returns the addresses of a host name; none if it is unknown here.
pub(crate) fn resolve(host: &str) -> Vec<IpAddr> {
    (host, 0).to_socket_addrs().into_iter().flatten().map(|address| address.ip().to_canonical()).collect()
}

/// Returns the errors. Resolves names only if the file has new names or service addresses, so that other changes do not
/// wait for a name server.
pub(crate) fn find_conflicts(
    config: &Config,
    before: Option<&Config>,
    resolve: impl Fn(&str) -> Vec<IpAddr>,
) -> Vec<String> {
    let addresses = config.service_addresses();
    let (old_addresses, old_names) = before.map(|it| (it.service_addresses(), it.reserved_names())).unwrap_or_default();
    let has_new_address = addresses.iter().any(|(ip, _)| old_addresses.iter().all(|(old, _)| old != ip));
    let mut conflicts = Vec::new();
    for (host, owner) in config.reserved_names() {
        if !addresses.is_empty() && (has_new_address || !old_names.contains_key(&host)) {
            let found = resolve(&host);
            let same = addresses.iter().filter(|(ip, _)| found.contains(ip));
            conflicts.extend(same.map(|(ip, resource)| format!("{resource}: {ip} is the address of {owner} ({host})")));
        }
    }
    conflicts
}

#[cfg(test)]
mod tests {
    use super::find_conflicts;
    use std::net::IpAddr;

    const FILE: &str = "cluster.name = \"t\"\nnodes.alpha.addresses = [\"alpha.example\"]\n[fencing.board]\n\
                        agent = \"ipmi\"\nnodes = [\"alpha\"]\n\
                        params = { ip = \"board.example\", username = \"admin\", password = \"secret\" }\n";

    fn resolve(host: &str) -> Vec<IpAddr> {
        match host {
            "alpha.example" => vec![[10, 0, 0, 1].into()],
            "board.example" => vec![[10, 0, 0, 101].into()],
            other => panic!("{other} is no host name"),
        }
    }

    fn config(agent: &str, ip: &str) -> config::Config {
        let parsed = config::parse(&format!("{FILE}[resources.vip]\nagent = \"{agent}\"\nparams.ip = \"{ip}\"\n"));
        parsed.config.unwrap_or_else(|| panic!("{:#?}", parsed.problems))
    }

    #[test]
    fn addresses_of_named_hosts_are_reserved() {
        for agent in ["address", "ocf:heartbeat:IPaddr2"] {
            let before = config(agent, "10.0.0.50");
            let conflicts = |ip| find_conflicts(&config(agent, ip), Some(&before), resolve);
            assert_eq!(conflicts("10.0.0.1"), ["vip: 10.0.0.1 is the address of the node alpha (alpha.example)"]);
            assert_eq!(conflicts("10.0.0.101").len(), 1);
            assert!(conflicts("10.0.0.51").is_empty());
        }
    }

    #[test]
    fn other_changes_need_no_name_server() {
        let config = config("address", "10.0.0.50");
        assert!(find_conflicts(&config, Some(&config), |host| panic!("{host} was resolved")).is_empty());
    }
}
