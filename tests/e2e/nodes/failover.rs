//! Failover on real hosts: the host that runs a managed address and a web server fails.

use crate::harness::client::{Client, ClientRequest};
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::observer::Observer;
use crate::harness::programs::run;
use crate::harness::sandbox::poll_until;
use std::time::Duration;

/// Files that the tests require.
pub const FILES: &[&str] = &[
    "/usr/sbin/nft",
    "/usr/sbin/nginx",
    "/usr/lib/ocf/resource.d/heartbeat/IPaddr2",
    "/usr/lib/ocf/resource.d/heartbeat/nginx",
];

/// Maximum outage that a client may see.
const LONGEST: Duration = Duration::from_secs(20);

/// Agents for the address: Debian's and the built-in one.
const OF_ADDRESSES: [&str; 2] = ["ocf:heartbeat:IPaddr2", "address"];

/// Time without a network while the switch restarts, and pause before each further host is connected again.
const SWITCH_RESTART: Duration = Duration::from_secs(3);
const NEXT_PORT: Duration = Duration::from_millis(1300);

fn services(of_addresses: &str) -> String {
    format!(
        r#"[resources.address]
agent   = "{of_addresses}"
params  = {{ ip = "{SERVICE}", cidr_netmask = 24, nic = "eth0" }}
monitor = "5s"

[resources.site]
agent   = "ocf:heartbeat:nginx"
monitor = "5s"

[groups.web]
members = ["address", "site"]
"#
    )
}

struct FailoverTest {
    hosts: Hosts,
    client: Client,
    observer: Observer,
    victim: &'static str,
    survivor: &'static str,
}

fn running(test: &str, of_addresses: &str) -> Result<FailoverTest, String> {
    let hosts = Hosts::start_with_switch(test, &services(of_addresses))?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let holders = hosts.address_holders();
    let [victim] = holders.as_slice() else {
        return Err(format!("expected one holder of the address, found {holders:?}\n{}", hosts.logs()));
    };
    let victim = *victim;
    let survivor = NODES.into_iter().find(|node| *node != victim).expect("three nodes, one victim");
    let client = Client::start(&hosts.network_of("client"), ClientRequest::Page)?;
    client.next_reply(Duration::from_secs(10)).map_err(|e| format!("{e}\n{}", hosts.logs()))?;
    let observer = Observer::start(&hosts)?;
    Ok(FailoverTest { hosts, client, observer, victim, survivor })
}

fn check_failover(scenario: &FailoverTest, what: &str) -> Result<(), String> {
    let outage = scenario
        .client
        .outage(Duration::from_millis(200), LONGEST)
        .map_err(|e| format!("{e}\n{}", scenario.hosts.logs()))?;
    println!("{what} of {}: the client's outage was {} ms", scenario.victim, outage.as_millis());
    scenario.hosts.wait_until_idle(scenario.survivor, NODES.len() - 1)?;
    let holders = scenario.hosts.address_holders();
    if holders.len() != 1 || holders[0] == scenario.victim {
        return Err(format!("after the failover the address is on {holders:?}\n{}", scenario.hosts.logs()));
    }
    let history = scenario.hosts.paceline(scenario.survivor, &["fencing", "history"])?;
    if !history.contains(scenario.victim) {
        return Err(format!("the fencing history does not name {}: {history}", scenario.victim));
    }
    Ok(())
}

/// The host with the address and the web server loses power.
pub fn power_cut() -> Result<(), String> {
    for of_addresses in OF_ADDRESSES {
        let scenario = running("power", of_addresses)?;
        scenario.hosts.cut_power(scenario.victim)?;
        scenario.observer.power_lost(scenario.victim);
        check_failover(&scenario, &format!("{of_addresses}: power cut"))?;
        scenario.observer.check_holders()?;
    }
    Ok(())
}

/// The host with the address and the web server is isolated but keeps running: it must release the address itself or be
/// fenced before another host takes over the address.
pub fn partition() -> Result<(), String> {
    let scenario = running("partition", "address")?;
    scenario.hosts.isolate(scenario.victim)?;
    check_failover(&scenario, "partition")?;
    scenario.observer.check_holders().map(drop)
}

/// The address moves between hosts that have labelled addresses, and whose switch replies to ARP from its cache. A
/// host that cannot announce it has a problem.
pub fn announcements() -> Result<(), String> {
    let FailoverTest { hosts, client, victim, survivor, .. } = &running("announce", "address")?;
    let shell = |name: &str, script: &str| run("ip", &["netns", "exec", &hosts.network_of(name), "sh", "-ec", script]);
    hosts.paceline(victim, &["resource", "update", "address", "nic=", "--yes", "--wait"])?;
    shell(survivor, "ip addr add 10.77.0.99/24 dev eth0 label eth0:1")?;
    let (mac, port) = (shell(victim, "cat /sys/class/net/eth0/address")?, hosts.network_of(victim));
    shell(
        "sw",
        &format!("bridge link set dev {port} neigh_suppress on; ip neigh replace {SERVICE} dev br0 lladdr {mac}"),
    )?;
    client.longest_pause(LONGEST)?;
    hosts.paceline(victim, &["resource", "move", "web", survivor, "--wait"])?;
    let outage = client.longest_pause(LONGEST)?;
    if outage > Duration::from_secs(10) {
        return Err(format!("the client has found the address only after {outage:?}"));
    }

    let chain = format!("chain out {{ type filter hook egress device eth0 priority 0; arp saddr ip {SERVICE} drop; }}");
    shell(victim, &format!("nft 'table netdev quiet {{ {chain}; }}'"))?;
    hosts.paceline(victim, &["resource", "move", "web", victim])?;
    let status = || hosts.paceline(victim, &["status"]).unwrap_or_else(|text| text).replace(['\n', ' '], "");
    poll_until(|| Ok(status().contains("cannotannounce")), || hosts.logs())?;
    shell(victim, "nft flush ruleset")?;
    poll_until(|| Ok(!status().contains("degraded")), || hosts.logs())
}

/// The switch restarts: all hosts lose each other, and return one after the other. None is fenced.
pub fn switch_restart() -> Result<(), String> {
    let scenario = running("switch", "address")?;
    NODES.iter().try_for_each(|node| scenario.hosts.isolate(node))?;
    std::thread::sleep(SWITCH_RESTART);
    for node in NODES {
        scenario.hosts.reconnect(node)?;
        std::thread::sleep(NEXT_PORT);
    }
    scenario.hosts.wait_until_idle("alpha", NODES.len())?;
    println!("switch restart: the client's outage was {} ms", scenario.client.longest_pause(LONGEST)?.as_millis());
    let history = scenario.hosts.paceline("alpha", &["fencing", "history"])?;
    if NODES.into_iter().any(|node| history.contains(node) || !scenario.hosts.is_on(node)) {
        return Err(format!("a host was fenced because the switch restarted: {history}\n{}", scenario.hosts.logs()));
    }
    scenario.observer.check_holders().map(drop)
}
