//! Finds rules in the firewall that lead the ports of a container to an earlier one. A firewall loads such rules if
//! they were saved while that one ran, and the engines only add theirs behind them.

use serde::Deserialize;
use std::collections::BTreeMap;

/// Beginnings of the rules with which the engines forward ports. Those of CNI may belong to a pod of Kubernetes.
const ENGINE_RULES: [&str; 2] = ["-A DOCKER ", "-A NETAVARK-DN-"];

/// Ports of the host by the port and protocol of the container, as its engine reports them. The engine has bound them,
/// so no other container uses them.
#[derive(Default, Deserialize)]
pub struct BoundPorts(BTreeMap<String, Option<Vec<BoundPort>>>);

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct BoundPort {
    host_ip: String,
    host_port: String,
}

impl BoundPorts {
    /// Returns the input for `iptables-restore` that deletes the stale ones of these rules from `iptables-save`; `None`
    /// if there are none. The right rules contain one of the `targets`.
    #[must_use]
    pub fn delete_stale_rules(&self, rules: &str, targets: &[String]) -> Option<String> {
        let of_engines = rules.lines().filter(|rule| ENGINE_RULES.iter().any(|it| rule.starts_with(it)));
        let stale = of_engines.filter(|rule| self.forwards(rule) && !targets.iter().any(|it| rule.contains(it)));
        let deletions = String::from_iter(stale.map(|rule| rule.replacen("-A", "-D", 1) + "\n"));
        (!deletions.is_empty()).then(|| format!("*nat\n{deletions}COMMIT\n"))
    }

    /// Returns `true` if a rule forwards one of these ports, or a range that begins with one.
    fn forwards(&self, rule: &str) -> bool {
        let value = |option| rule.split(' ').skip_while(|it| *it != option).nth(1)?.split([':', '/']).next();
        let is_bound = |it: &BoundPort| {
            value("--dport") == Some(&it.host_port)
                && value("-d") == Some(it.host_ip.as_str()).filter(|ip| !["", "0.0.0.0"].contains(ip))
        };
        let of_protocol = self.0.iter().filter(|(port, _)| port.rsplit('/').next() == value("-p"));
        value("-j") == Some("DNAT") && of_protocol.flat_map(|(_, bound)| bound.iter().flatten()).any(is_bound)
    }
}

#[cfg(test)]
mod tests {
    use super::BoundPorts;

    #[test]
    fn only_rules_of_an_engine_that_lead_a_bound_port_elsewhere_are_deleted() {
        let bound = r#"{"80/tcp": [{"HostIp": "", "HostPort": "8080"}], "9/tcp": null,
                        "53/udp": [{"HostIp": "10.0.0.5", "HostPort": "53"}]}"#;
        let (bound, targets) = (serde_json::from_str::<BoundPorts>(bound).unwrap(), [" 10.88.0.2:".to_owned()]);
        let stale = "-A DOCKER ! -i docker0 -p tcp -m tcp --dport 8080 -j DNAT --to-destination 10.88.0.22:80
-A NETAVARK-DN-1 -d 10.0.0.5/32 -p udp -m udp --dport 53:54 -j DNAT --to-destination 10.88.0.9:53-54/53
";
        let others = "-A DOCKER -p tcp -m tcp --dport 8080 -j DNAT --to-destination 10.88.0.2:80
-A DOCKER -p udp -m udp --dport 8080 -j DNAT --to-destination 10.88.0.9:80
-A DOCKER -p tcp -m tcp --dport 808 -j DNAT --to-destination 10.88.0.9:80
-A DOCKER -d 10.0.0.6/32 -p udp -m udp --dport 53 -j DNAT --to-destination 10.88.0.9:53
-A NETAVARK-DN-1 -s 127.0.0.1/32 -p tcp -m tcp --dport 8080 -j NETAVARK-HOSTPORT-SETMARK
-A PREROUTING -p tcp -m tcp --dport 8080 -j DNAT --to-destination 192.0.2.1:80
";
        let deletions = format!("*nat\n{}COMMIT\n", stale.replace("-A ", "-D "));
        assert_eq!(bound.delete_stale_rules(&format!("{stale}{others}"), &targets), Some(deletions));
        assert_eq!(bound.delete_stale_rules(others, &targets), None);
    }
}
