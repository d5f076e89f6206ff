//! Service addresses on an interface that a network manager configures. The ring uses another one.

use crate::benchmarks::speed::apply;
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs::{KilledOnDrop, run};
use crate::harness::sandbox::poll_until;
use crate::harness::systemd_host;
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Files that the tests require.
pub const FILES: &[&str] = &[systemd_host::NSPAWN, "/bin/busybox", "/usr/bin/curl", "/usr/bin/apt-get"];

const SERVICES: &str = r#"[resources.vip]
agent = "address"
params = { ip = "10.78.0.50" }
operations = [{ name = "start", timeout = "4s" }]
[resources.named]
agent = "address"
params = { ip = "10.78.0.51", nic = "eth1" }
[resources.six]
agent = "address"
params = { ip = "fd78::50" }
[resources.site]
run = "exec busybox httpd -f"
[groups.web]
members = ["vip", "named", "six", "site"]
prefer = { alpha = "mandatory" }
"#;

/// Commands of a manager for eth1. `$N` is the number of the host.
pub struct Manager {
    name: &'static str,
    /// Package that is installed in the hosts only, because it would take over the network of the real one.
    package: Option<&'static str>,
    setup: &'static str,
    /// Everyday commands. The first one removes the service addresses.
    commands: &'static [&'static str],
    /// Command that changes to DHCP.
    dhcp: Option<&'static str>,
}

/// Addresses that are set by hand.
pub const NONE: Manager = Manager {
    name: "",
    package: None,
    setup: "ip link set eth1 up; ip addr add 10.78.0.$N/24 dev eth1; ip addr add fd78::$N/64 dev eth1",
    commands: &["ip addr flush eth1 scope global; ip addr add 10.78.0.1/24 dev eth1; ip addr add fd78::1/64 dev eth1"],
    dhcp: None,
};

/// systemd-networkd.
pub const NETWORKD: Manager = Manager {
    name: "systemd-networkd",
    package: None,
    setup: r#"printf "[Match]\nName=eth1\n[Network]\nAddress=10.78.0.$N/24\nAddress=fd78::$N/64\n" >/etc/systemd/network/lan.network
        networkctl reload"#,
    commands: &["networkctl reconfigure eth1", "systemctl restart systemd-networkd"],
    dhcp: Some("sed -i 's/Address=10.*/DHCP=ipv4/' /etc/systemd/network/lan.network; networkctl reload"),
};

/// NetworkManager.
pub const NETWORK_MANAGER: Manager = Manager {
    name: "NetworkManager",
    package: Some("network-manager"),
    setup: r#"mkdir -p /etc/NetworkManager/conf.d
        printf '[main]\nno-auto-default=*\n[keyfile]\nunmanaged-devices=interface-name:eth0\n' >/etc/NetworkManager/conf.d/ring.conf
        [ -e /usr/bin/nmcli ] || dpkg --install --no-triggers $PACKAGES/*.deb
        systemctl reload dbus; systemctl daemon-reload; systemctl restart NetworkManager
        nmcli connection add type ethernet con-name lan ifname eth1 ip4 10.78.0.$N/24 ip6 fd78::$N/64
        nmcli connection up lan"#,
    commands: &["nmcli connection up lan", "nmcli device reapply eth1", "systemctl restart NetworkManager"],
    dhcp: Some("nmcli connection modify lan ipv4.method auto ipv4.addresses ''; nmcli connection up lan"),
};

/// Server that gives the first host its usual address for 30 seconds.
const DHCP_SERVER: &str = r#"cd $0; : >leases
printf 'interface lan\nstart 10.78.0.1\nend 10.78.0.1\nlease_file leases\npidfile pid\nmin_lease 30\nopt lease 30\nopt subnet 255.255.255.0\n' >udhcpd.conf
exec busybox udhcpd -f udhcpd.conf 2>dhcp.log"#;

/// Disturbs the network in several ways. Prints the time from the end of each until all is as before.
pub fn survive(manager: &Manager) -> Result<(), String> {
    let hosts = Hosts::with_systemd("managers", "", |_| Ok(()))?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    connect(&hosts, manager).and_then(|()| disturb(&hosts, manager)).map_err(|it| format!("{it}\n{}", hosts.logs()))
}

fn on_client(hosts: &Hosts, script: &str) -> Result<String, String> {
    run("ip", &["netns", "exec", &hosts.network_of("client"), "sh", "-ec", script])
}

/// Connects all hosts to a second switch, which is in the client.
fn connect(hosts: &Hosts, manager: &Manager) -> Result<(), String> {
    let packages = hosts.directory.display();
    if let Some(package) = manager.package {
        let place = format!("-oDir::Cache::archives={packages}");
        run("apt-get", &["install", "--download-only", "--yes", "--no-install-recommends", &place, package])?;
    }
    on_client(hosts, "ip link add lan address 02:00:00:00:00:09 up type bridge mcast_snooping 0")?;
    on_client(hosts, "ip addr add 10.78.0.9/24 dev lan; ip addr add fd78::9/64 dev lan nodad")?;
    for (number, node) in (1..).zip(NODES) {
        let host = hosts.network_of(node);
        on_client(hosts, &format!("ip link add name {node} up master lan type veth peer eth1 netns {host}"))?;
        hosts.run(node, &["sh", "-ec", &format!("N={number} PACKAGES={packages}; {}", manager.setup)])?;
    }
    apply(hosts, SERVICES)
}

fn disturb(hosts: &Hosts, manager: &Manager) -> Result<(), String> {
    let shell = |script: &str| hosts.run("alpha", &["sh", "-ec", script]);
    let switch =
        |state| on_client(hosts, &format!("for it in {}; do ip link set dev $it {state}; done", NODES.join(" ")));
    let state = || {
        on_client(
            hosts,
            "for it in 10.78.0.1 10.78.0.50 10.78.0.51 [fd78::50]; do curl -sSgm1 --noproxy '*' $it; done",
        )?;
        shell("ip route get 10.78.0.9 | grep -q 'src 10.78.0.1 '; ip route get fd78::9 | grep -q 'src fd78::1 '")?;
        hosts.paceline("alpha", &["health"]).or_else(|it| if it.contains("degraded") { Err(it) } else { Ok(it) })?;
        shell("ip addr show eth1 | grep -q 10.78.0.51/24; pgrep -f '^busybox httpd' --oldest")
    };
    let recover = |what: &str| {
        let began = Instant::now();
        poll_until(|| Ok(state().is_ok()), || format!("{what}: {:?} {:?}", state(), shell("ip -br addr")))?;
        println!("| {what} | {} ms |", began.elapsed().as_millis());
        // A manager may act after its command has ended.
        sleep(Duration::from_secs(2));
        poll_until(|| Ok(state().is_ok()), || format!("after {what}: {:?}", state())).and_then(|()| state())
    };
    let server = recover("start")?;
    let keep = |what: &str| if recover(what)? == server { Ok(()) } else { Err(format!("{what} restarts the server")) };
    for seconds in [1, 10] {
        switch("down")?;
        sleep(Duration::from_secs(seconds));
        switch("up")?;
        keep(&format!("no carrier for {seconds} s"))?;
    }
    manager.commands.iter().try_for_each(|it| shell(it).and_then(|_| keep(it)))?;
    let socket = hosts.directory.join("bundle/alpha/control.sock");
    let doctor = shell(&format!("PACELINE_SOCKET={} paceline doctor || true", socket.display()))?;
    let events = hosts.paceline("alpha", &["events"])?;
    if !events.contains("by another program") || !events.contains(manager.name) || !doctor.contains(manager.name) {
        return Err(format!("the cause is not named:\n{events}{doctor}"));
    }
    let mut dhcp = Command::new("ip");
    dhcp.args(["netns", "exec", &hosts.network_of("client"), "sh", "-c", DHCP_SERVER]).arg(&hosts.directory);
    let _dhcp = KilledOnDrop(dhcp.stdout(Stdio::null()).spawn().map_err(|error| error.to_string())?);
    if let Some(command) = manager.dhcp {
        shell(command).and_then(|_| keep("change to DHCP"))?;
        sleep(Duration::from_secs(35));
        keep("DHCP renewal")?;
    }
    switch("down")?;
    hosts
        .paceline("alpha", &["resource", "restart", "web", "--yes", "--wait"])
        .err()
        .ok_or("started without a link")?;
    switch("up")?;
    recover("start fails on all nodes without carrier")?;
    hosts.paceline("alpha", &["resource", "unmanage", "web", "--yes", "--wait"])?;
    shell("ip addr del 10.78.0.51/24 dev eth1; sleep 2; ! ip addr | grep 10.78.0.51").map(drop)
}
