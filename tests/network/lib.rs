//! Hosts in network namespaces, with one interface per link. Each link is a switch that can simulate failures. Dropping
//! the [`Network`] removes everything.

#![expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "this runs programs and waits for them")]

use std::process::Command;
use std::time::{Duration, Instant};

/// Name of the switches among the hosts.
const SWITCH: &str = "sw";
/// nftables rules of the switch: drop frames of isolated ports, and between blocked pairs.
const SWITCH_RULES: &str = "table bridge cut {
    set pairs { type ifname . ifname; }
    set isolated { type ifname; }
    chain in { type filter hook prerouting priority 0; iifname @isolated drop; }
    chain passing { type filter hook forward priority 0; iifname . oifname @pairs drop; }
    chain out { type filter hook postrouting priority 0; oifname @isolated drop; }
}";

/// Network of hosts and switches. It needs root. Errors contain the command that failed, and its output.
pub struct Network {
    /// Start of the names of all namespaces. A process can have one network at a time.
    pub prefix: String,
    /// Names of the hosts, with at most seven characters.
    pub hosts: Vec<String>,
    links: usize,
}

/// Runs a command and returns its standard output.
pub fn output(command: &mut Command) -> Result<String, String> {
    let shown = format!("{command:?}");
    let output = command.output().map_err(|error| format!("cannot run {shown}: {error}"))?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    if output.status.success() {
        Ok(text)
    } else {
        Err(format!("{shown}: {}\n{text}{}", output.status, String::from_utf8_lossy(&output.stderr)))
    }
}

/// Runs a program with arguments and returns its standard output.
pub fn run(program: &str, arguments: &[&str]) -> Result<String, String> {
    output(Command::new(program).args(arguments))
}

impl Network {
    /// Creates a switch for each link, in the namespace `sw`.
    pub fn without_hosts(links: usize) -> Result<Network, String> {
        let network = Network { prefix: format!("pl{}", std::process::id() % 100_000), hosts: Vec::new(), links };
        run("ip", &["netns", "add", &network.namespace(SWITCH)])?;
        for link in 0..links {
            network.ip(SWITCH, &format!("link add br{link} up type bridge stp_state 0 forward_delay 0"))?;
            network.ip(SWITCH, &format!("addr add 10.77.{link}.254/24 dev br{link}"))?;
        }
        output(network.command(SWITCH, "nft").arg(SWITCH_RULES))?;
        Ok(network)
    }

    /// Creates the switches and connects these hosts, each with its [`Network::address`].
    pub fn create(hosts: &[impl AsRef<str>], links: usize) -> Result<Network, String> {
        let mut network = Network::without_hosts(links)?;
        for host in hosts.iter().map(AsRef::as_ref) {
            network.add_host(host)?;
            // By default, a host reports a closed port to each peer only once a second, after a burst of six. This is
            // enough for occasional crashes, but not for tests in which processes die all the time.
            output(network.command(host, "sysctl").args(["-qw", "net.ipv4.icmp_ratelimit=0"]))?;
            (0..links).try_for_each(|link| network.connect(host, link, &network.address(host, link)))?;
        }
        network.wait_until_forwarding()?;
        Ok(network)
    }

    /// Adds a host that has no address, and whose cables are unplugged.
    pub fn add_host(&mut self, host: &str) -> Result<(), String> {
        let space = self.namespace(host);
        self.hosts.push(host.to_owned());
        run("ip", &["netns", "add", &space])?;
        for link in 0..self.links {
            let port = self.port(host, link);
            self.ip(SWITCH, &format!("link add {port} master br{link} type veth peer name eth{link} netns {space}"))?;
            self.ip(host, &format!("link set eth{link} up"))?;
        }
        self.ip(host, "link set lo up")
    }

    /// Gives a host an address on a link, and plugs in the cable.
    pub fn connect(&self, host: &str, link: usize, address: &str) -> Result<(), String> {
        self.ip(host, &format!("addr add {address}/24 dev eth{link}"))?;
        self.set_cable(host, link, true)
    }

    /// Returns a command that runs in a host's network with its own mounts. It is killed when this thread ends.
    pub fn command(&self, host: &str, program: &str) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &self.namespace(host), "setpriv", "--pdeathsig", "KILL", program]);
        command
    }

    /// Runs `ip` in a host's network.
    pub fn ip(&self, host: &str, arguments: &str) -> Result<(), String> {
        output(Command::new("ip").args(["-n", &self.namespace(host)]).args(arguments.split(' '))).map(drop)
    }

    /// Waits until all ports of the switch forward packets and all hosts have detected their cables. Both take up to a
    /// second after a cable was plugged in.
    pub fn wait_until_forwarding(&self) -> Result<(), String> {
        let end = Instant::now() + Duration::from_secs(10);
        let wanted = self.hosts.len() * self.links;
        loop {
            let mut text = run("ip", &["-n", &self.namespace(SWITCH), "-d", "link", "show"])?;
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
        self.ip(host, "neigh flush nud all")
    }

    /// Returns the network namespace of a host.
    pub fn namespace(&self, host: &str) -> String {
        format!("{}-{host}", self.prefix)
    }

    /// Returns the address of a host on a link.
    pub fn address(&self, host: &str, link: usize) -> String {
        let rank = self.hosts.iter().position(|known| known == host).expect("a host of this network");
        format!("10.77.{link}.{}", rank + 1)
    }

    /// Limits packets between a host and the switch of a link to this size, including the IP header. Larger packets are
    /// dropped silently, as in a tunnel whose far end sends no ICMP errors.
    pub fn limit_packet_size(&self, host: &str, link: usize, bytes: u32) -> Result<(), String> {
        self.ip(SWITCH, &format!("link set {} mtu {bytes}", self.port(host, link)))
    }

    /// Makes hosts send packets one by one. The switch runs on the same kernel and would not check the size of packets
    /// that are passed on combined.
    pub fn disable_segmentation(&self) -> Result<(), String> {
        for host in &self.hosts {
            (0..self.links).try_for_each(|link| self.ip(host, &format!("link set eth{link} gso_max_segs 1")))?;
        }
        Ok(())
    }

    /// Makes every host drop this percentage of incoming packets at random.
    pub fn drop_packets(&self, percent: u32) -> Result<(), String> {
        let rules = format!(
            "add table inet noise\ndelete table inet noise\ntable inet noise {{\n chain in {{ type filter hook input \
             priority 0; iifname \"eth*\" numgen random mod 100 < {percent} drop; }}\n}}"
        );
        self.hosts.iter().try_for_each(|host| output(self.command(host, "nft").arg(&rules)).map(drop))
    }

    /// Plugs or unplugs the cable of a host on a link.
    pub fn set_cable(&self, host: &str, link: usize, plugged: bool) -> Result<(), String> {
        self.ip(SWITCH, &format!("link set {} {}", self.port(host, link), if plugged { "up" } else { "down" }))
    }

    /// Blocks or permits packets from `from` to `to` on a link. The other direction stays as it is.
    pub fn set_blocked(&self, from: &str, to: &str, link: usize, blocked: bool) -> Result<(), String> {
        self.edit_set("pairs", &format!("{} . {}", self.port(from, link), self.port(to, link)), blocked)
    }

    /// Blocks or permits every frame from and to a host on the first link. Its cable stays plugged in.
    pub fn set_isolated(&self, host: &str, isolated: bool) -> Result<(), String> {
        self.edit_set("isolated", &self.port(host, 0), isolated)
    }

    fn edit_set(&self, set: &str, element: &str, adds: bool) -> Result<(), String> {
        let verb = if adds { "add" } else { "delete" };
        output(self.command(SWITCH, "nft").arg(format!("{verb} element bridge cut {set} {{ {element} }}"))).map(drop)
    }

    /// Returns the interface of the switch that leads to a host.
    fn port(&self, host: &str, link: usize) -> String {
        if link == 0 { self.namespace(host) } else { format!("{host}-{link}") }
    }
}

impl Drop for Network {
    fn drop(&mut self) {
        let spaces = self.hosts.iter().map(|host| self.namespace(host)).chain([self.namespace(SWITCH)]);
        for space in spaces {
            // Fails if the namespace was never created.
            let _ = run("ip", &["netns", "del", &space]);
        }
    }
}
