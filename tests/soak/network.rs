//! Hosts in network namespaces, with one interface per link. Each link is a switch that can simulate failures. Dropping
//! the [`Network`] removes everything.

use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// nftables rules of the switch: drop packets between blocked ports.
const SWITCH_RULES: &str = "table bridge cut {\n set pairs { type ifname . ifname; }\n set in { type ifname; }\n \
     chain passing { type filter hook forward priority 0; iifname . oifname @pairs drop; iifname @in drop; \
     oifname @in drop; }\n}";

/// Network of hosts and switches.
pub struct Network {
    prefix: String,
    hosts: Vec<String>,
    links: usize,
}

/// Runs a program. Returns its standard output or an error message.
pub fn run(program: &str, arguments: &[&str]) -> Result<String, String> {
    let told = || format!("{program} {}", arguments.join(" "));
    let output = Command::new(program)
        .args(arguments)
        .stdin(Stdio::null())
        .output()
        .map_err(|error| format!("cannot run {}: {error}", told()))?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Err(format!("{}: {}{}", told(), output.status, String::from_utf8_lossy(&output.stderr)))
    }
}

impl Network {
    /// Creates `links` switches and one host per name. `label` distinguishes the networks of one process.
    pub fn create(label: &str, hosts: &[&str], links: usize) -> Result<Network, String> {
        let prefix = format!("rs{}{label}", std::process::id() % 100_000);
        let hosts = hosts.iter().map(|host| (*host).to_owned()).collect();
        let network = Network { prefix, hosts, links };
        let switch = network.switch();
        run("ip", &["netns", "add", &switch])?;
        for host in &network.hosts {
            let space = network.namespace(host);
            run("ip", &["netns", "add", &space])?;
            run("ip", &["-n", &space, "link", "set", "lo", "up"])?;
            // By default, a host reports a closed port to each peer only once a second, after a burst of six. This is
            // enough for occasional crashes, but not for tests in which processes die all the time.
            run("nsenter", &[&format!("--net=/run/netns/{space}"), "sysctl", "-qw", "net.ipv4.icmp_ratelimit=0"])?;
        }
        for link in 0..links {
            let bridge = format!("br{link}");
            let kind = ["link", "add", &bridge, "type", "bridge", "stp_state", "0", "forward_delay", "0"];
            run("ip", &[&["-n", &switch], &kind[..]].concat())?;
            run("ip", &["-n", &switch, "link", "set", &bridge, "up"])?;
            for host in 0..network.hosts.len() {
                network.add_interface(host, link)?;
            }
        }
        run("nsenter", &[&format!("--net=/run/netns/{switch}"), "nft", SWITCH_RULES])?;
        network.wait_until_forwarding()?;
        Ok(network)
    }

    fn add_interface(&self, host: usize, link: usize) -> Result<(), String> {
        let (switch, space) = (self.switch(), self.namespace(&self.hosts[host]));
        let (port, card) = (port(host, link), format!("eth{link}"));
        let veth = ["link", "add", &port, "type", "veth", "peer", "name", &card, "netns", &space];
        run("ip", &[&["-n", &switch], &veth[..]].concat())?;
        run("ip", &["-n", &switch, "link", "set", &port, "master", &format!("br{link}"), "up"])?;
        let address = format!("{}/24", self.address(&self.hosts[host], link));
        run("ip", &["-n", &space, "addr", "add", &address, "dev", &card])?;
        run("ip", &["-n", &space, "link", "set", &card, "up"])?;
        Ok(())
    }

    /// Waits until all ports of the switch forward packets and all hosts have detected their cables. Both take up to a
    /// second after a cable was plugged in.
    pub fn wait_until_forwarding(&self) -> Result<(), String> {
        let end = Instant::now() + Duration::from_secs(10);
        let wanted = self.hosts.len() * self.links;
        loop {
            let mut text = run("ip", &["-n", &self.switch(), "-d", "link", "show"])?;
            let ports = text.matches("state forwarding").count();
            let mut cards = 0;
            for host in &self.hosts {
                let own = run("ip", &["-n", &self.namespace(host), "link", "show"])?;
                cards += own.matches(" state UP ").count();
                text += &own;
            }
            if ports >= wanted && cards >= wanted {
                return Ok(());
            }
            if Instant::now() > end {
                return Err(format!("the network does not come up:\n{text}"));
            }
            std::thread::sleep(Duration::from_millis(10));
        }
    }

    /// Empties the neighbour table of a host, as after a reboot. The kernel retries an address that did not respond
    /// only after a second, and no address responds while the cable is unplugged.
    pub fn forget_neighbours(&self, host: &str) -> Result<(), String> {
        run("ip", &["-n", &self.namespace(host), "neigh", "flush", "nud", "all"])?;
        Ok(())
    }

    fn rank(&self, host: &str) -> usize {
        self.hosts.iter().position(|known| known == host).expect("scenarios use hosts of their own network")
    }

    fn switch(&self) -> String {
        format!("{}-sw", self.prefix)
    }

    /// Returns the network namespace of a host.
    pub fn namespace(&self, host: &str) -> String {
        format!("{}-{host}", self.prefix)
    }

    /// Returns the address of a host on a link.
    pub fn address(&self, host: &str, link: usize) -> String {
        format!("10.79.{link}.{}", self.rank(host) + 1)
    }

    /// Limits packets between a host and the switch of a link to this size, including the IP header. Larger packets are
    /// dropped silently, as in a tunnel whose far end sends no ICMP errors.
    pub fn limit_packet_size(&self, host: &str, link: usize, bytes: u32) -> Result<(), String> {
        let (port, bytes) = (port(self.rank(host), link), bytes.to_string());
        run("ip", &["-n", &self.switch(), "link", "set", &port, "mtu", &bytes])?;
        Ok(())
    }

    /// Makes hosts send packets one by one. The switch runs on the same kernel and would not check the size of packets
    /// that are passed on combined.
    pub fn disable_segmentation(&self) -> Result<(), String> {
        for host in &self.hosts {
            for link in 0..self.links {
                let card = format!("eth{link}");
                run("ip", &["-n", &self.namespace(host), "link", "set", &card, "gso_max_segs", "1"])?;
            }
        }
        Ok(())
    }

    /// Makes every host drop this percentage of incoming packets at random.
    pub fn drop_packets(&self, percent: u32) -> Result<(), String> {
        let rules = format!(
            "add table inet noise\ndelete table inet noise\ntable inet noise {{\n chain in {{ type filter hook input \
             priority 0; iifname \"eth*\" numgen random mod 100 < {percent} drop; }}\n}}"
        );
        for host in &self.hosts {
            run("nsenter", &[&format!("--net=/run/netns/{}", self.namespace(host)), "nft", &rules])?;
        }
        Ok(())
    }

    /// Plugs or unplugs the cable of a host on a link.
    pub fn set_cable(&self, host: &str, link: usize, plugged: bool) -> Result<(), String> {
        let state = if plugged { "up" } else { "down" };
        run("ip", &["-n", &self.switch(), "link", "set", &port(self.rank(host), link), state])?;
        Ok(())
    }

    /// Blocks packets from `from` to `to` on a link. The other direction still works.
    pub fn block(&self, from: &str, to: &str, link: usize) -> Result<(), String> {
        let element = format!("{{ {} . {} }}", port(self.rank(from), link), port(self.rank(to), link));
        self.edit_rules("add", "pairs", &element)
    }

    /// Undoes [`Network::block`].
    pub fn unblock(&self, from: &str, to: &str, link: usize) -> Result<(), String> {
        let element = format!("{{ {} . {} }}", port(self.rank(from), link), port(self.rank(to), link));
        self.edit_rules("delete", "pairs", &element)
    }

    fn edit_rules(&self, verb: &str, set: &str, element: &str) -> Result<(), String> {
        let space = format!("--net=/run/netns/{}", self.switch());
        run("nsenter", &[&space, "nft", verb, "element", "bridge", "cut", set, element])?;
        Ok(())
    }
}

fn port(host: usize, link: usize) -> String {
    format!("h{host}l{link}")
}

impl Drop for Network {
    fn drop(&mut self) {
        let spaces = self.hosts.iter().map(|host| self.namespace(host)).chain([self.switch()]);
        for space in spaces {
            // Fails if the namespace was never created.
            let _ = run("ip", &["netns", "del", &space]);
        }
    }
}
