//! One cluster over two sites with 40 ms between them, and an arbiter at a third. Sites are lost under writes.

use super::database::{DATA, sql, wait_for};
use super::writer::{PREPARE, Writer};
use crate::fencing::watchdogs::Watchdogs;
use crate::harness::hosts::{FAR, Hosts, SERVICE};
use crate::harness::programs::{self, KilledOnDrop, output, run};
use std::fs;
use std::process::{Command, Stdio};

/// Hosts of the sites `east` and `west`.
const SITES: [[&str; 2]; 2] = [["alpha", "beta"], ["gamma", FAR]];

/// Lines after those of the first three nodes. The test adds their sites, and the arbiter.
const CLUSTER: &str = r#"[nodes.far]
addresses = ["10.77.0.5"]
[fencing]
alpha-dog = { agent = "watchdog", nodes = ["alpha"], params.device = "@DIRECTORY@/alpha.dog" }
beta-dog = { agent = "watchdog", nodes = ["beta"], params.device = "@DIRECTORY@/beta.dog" }
gamma-dog = { agent = "watchdog", nodes = ["gamma"], params.device = "@DIRECTORY@/gamma.dog" }
far-dog = { agent = "watchdog", nodes = ["far"], params.device = "@DIRECTORY@/far.dog" }
"#;

/// Moves the hosts of the second site to another switch, in the namespace of the first one. The client, which also has
/// the arbiter, gets a cable to each. Frames between the two pass `delay.py`.
const NETWORK: &str = r#"ip link add br1 up type bridge stp_state 0 forward_delay 0
ip link set "$0-gamma" master br1; ip link set "$0-far" master br1; ip link set "$0-client" nomaster
for tap in east west third; do ip tuntap add dev $tap mode tap; ip link set $tap up; done
ip link set "east" master br0; ip link set "west" master br1
ip link add br2 up type bridge stp_state 0 forward_delay 0
ip link set third master br2; ip link set $0-client master br2"#;

struct Sites {
    hosts: Hosts,
    writer: Writer,
    dogs: Watchdogs,
}

pub fn everything() -> Result<(), String> {
    let hosts = Hosts::with_systemd("sites", CLUSTER, |host| {
        host.share(&programs::directory(), &programs::directory());
        host.add_start_script("socket", "install -d -o postgres /run/postgresql")
    })?;
    let directory = hosts.directory.clone();
    SITES
        .as_flattened()
        .iter()
        .try_for_each(|it| fs::write(directory.join(format!("{it}.dog")), ""))
        .map_err(|it| it.to_string())?;
    let dogs = Watchdogs::start(directory.clone(), directory.clone());
    hosts.wait_until_idle("alpha", 4)?;
    let in_network = |name: &str, program: &str| {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &hosts.network_of(name), program]).current_dir(&directory);
        command
    };
    let arbiter = || {
        let mut command = in_network("client", &programs::directory().join("paceline-arbiter").to_string_lossy());
        command.args(["--state", "arbiter", "--socket", "arbiter.sock"]);
        command
    };
    let printed = output(arbiter().arg("init"))?;
    let fingerprint = printed.split_whitespace().find(|it| it.starts_with("sha256:")).ok_or("no fingerprint")?;
    output(arbiter().args(["add", "e2e", "bundle/ca/ca.pem"]))?;
    let spawn =
        |command: &mut Command| command.stderr(Stdio::null()).spawn().map(KilledOnDrop).map_err(|it| it.to_string());
    let _arbiter = spawn(arbiter().args(["serve", "--listen", "10.77.0.4:5403"]))?;

    let mut file =
        hosts.paceline("alpha", &["config", "show"])?.replace("name = \"e2e\"", "name = \"e2e\"\ntoken = \"3s\"");
    for (site, nodes) in ["east", "west"].into_iter().zip(SITES) {
        for node in nodes {
            let options = format!("[nodes.{node}]\nattributes.site = \"{site}\"\nfencing = [[\"{node}-dog\"]]\n");
            file = file.replace(&format!("[nodes.{node}]\n"), &options);
        }
    }
    file += &format!(
        "[quorum.arbiter]\naddress = \"10.77.0.4:5403\"\nfingerprint = \"{fingerprint}\"\n[resources.db]\n\
         agent = \"postgresql\"\nreplicas = 4\nspread = \"site\"\naddress = \"{SERVICE}\"\n\
         params = {{ datadir = \"{DATA}\", password = \"secret\" }}\n\
         settings = {{ wal_keep_size = \"64MB\", min_wal_size = \"32MB\", max_wal_size = \"64MB\" }}\n"
    );
    fs::write(directory.join("next.toml"), file).map_err(|it| it.to_string())?;
    hosts.paceline("alpha", &["apply", "--force", "--yes", &directory.join("next.toml").to_string_lossy()])?;
    let mut sites = Sites { writer: Writer::start(&hosts, SERVICE)?, hosts, dogs };
    sql(&sites.hosts, sites.await_primary()?, PREPARE)?;

    let (switch, prefix) = (sites.hosts.network_of("sw"), sites.hosts.network_of(""));
    run("ip", &["netns", "exec", &switch, "sh", "-ec", NETWORK, prefix.trim_end_matches('-')])?;
    let mut delay = Command::new("ip");
    let _delay = spawn(
        delay.args(["netns", "exec", &switch, "python3", "-c", include_str!("delay.py")]).current_dir(&directory),
    )?;
    sites.lose_each().map_err(|why| format!("{why}\n{}", sites.hosts.logs()))
}

impl Sites {
    /// Returns the primary, when the two standbys at the other site confirm its writes, and the cluster has no risk.
    fn await_primary(&self) -> Result<&'static str, String> {
        let query =
            "SELECT string_agg(application_name, ' ' ORDER BY 1) FROM pg_stat_replication WHERE sync_state = 'quorum'";
        wait_for("a healthy cluster", || {
            let nodes = SITES.iter().zip(SITES.iter().rev()).flat_map(|(own, other)| own.map(|node| (node, other)));
            let (primary, _) = nodes.into_iter().find(|(node, other)| {
                sql(&self.hosts, node, query)
                    .is_ok_and(|it| it.split(' ').count() == 2 && other.iter().all(|node| it.contains(node)))
            })?;
            self.hosts.paceline(primary, &["health"]).ok().map(|_| primary)
        })
    }

    fn await_writes(&self) -> Result<(), String> {
        let count = self.writer.count();
        wait_for("writes", || (self.writer.count() > count + 20).then_some(()))
    }

    /// Sets the pairs of sites between which no frame passes.
    fn cut(&self, links: &str) -> Result<(), String> {
        fs::write(self.hosts.directory.join("cuts"), links).map_err(|it| it.to_string())
    }

    fn lose_each(&mut self) -> Result<(), String> {
        for fault in ["primary's site isolated", "link cut", "other site isolated", "power cut"] {
            let primary = self.await_primary().and_then(|primary| self.await_writes().map(|()| primary))?;
            let own = usize::from(SITES[1].contains(&primary));
            let lost = if matches!(fault, "link cut" | "other site isolated") { 1 - own } else { own };
            let (name, count) = (["east", "west"][lost], self.writer.count());
            let promise = self.hosts.paceline(primary, &["check"])?;
            let promise =
                promise.split("\n\n").find(|it| it.contains(&format!("Without site {name}"))).ok_or("no such loss")?;
            match fault {
                "power cut" => SITES[lost].iter().try_for_each(|node| self.hosts.cut_power(node))?,
                "link cut" => self.cut("east-west")?,
                _ => self.cut(&format!("east-west {name}-third"))?,
            }
            let survivor = SITES[1 - lost][0];
            wait_for("the fencing", || {
                self.hosts.paceline(survivor, &["status"]).ok().filter(|it| it.matches(" offline").count() >= 2)
            })?;
            self.await_writes()?;
            let is_primary =
                |node: &&str| sql(&self.hosts, node, "SELECT pg_is_in_recovery()").is_ok_and(|it| it == "f");
            let next = SITES[1 - lost].into_iter().find(is_primary).ok_or("the remaining site has no primary")?;
            self.writer.check(|| sql(&self.hosts, next, "TABLE t"))?;
            println!(
                "{fault}: {primary} -> {next}, outage {} ms, {count} writes before",
                self.writer.longest_pause(count)
            );
            if promise.contains("db is promoted on") != (next != primary) || (next != primary) != (lost == own) {
                return Err(format!("{fault}: {next} is the primary after {primary}, but `check` said:\n{promise}"));
            }
            self.cut("")?;
            for node in SITES[lost] {
                if self.dogs.reset(node).is_some() || !self.hosts.is_on(node) {
                    fs::write(self.hosts.directory.join(format!("{node}.dog")), "").map_err(|it| it.to_string())?;
                    self.hosts.boot(node)?;
                }
            }
        }
        let primary = self.await_primary()?;
        self.writer.check(|| sql(&self.hosts, primary, "TABLE t"))
    }
}
