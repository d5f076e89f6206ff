//! Typical services on three hosts with systemd: an address, a file system, PostgreSQL, a unit, a container, a program
//! and a promotable service, in order and on one node. Each of them is killed or removed, and the daemon is killed.
//! Then they are moved, their host loses power, and their next host shuts down. Another test changes names, nodes and
//! other resources, which must not interrupt any of them.

use crate::harness::client::{self, Client, ClientRequest};
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::observer::Observer;
use crate::harness::programs::{output, run};
use crate::harness::systemd_host::{self, SystemdHost};
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

const POSTGRES: &str = "/usr/lib/postgresql/15/bin";

/// Files that the test requires.
pub const FILES: &[&str] = &[
    systemd_host::NSPAWN,
    "/usr/lib/postgresql/15/bin/postgres",
    "/usr/lib/ocf/resource.d/heartbeat/pgsql",
    "/usr/lib/ocf/resource.d/pacemaker/Stateful",
    "/usr/sbin/nginx",
    "/usr/bin/podman",
    "/usr/sbin/runc",
    "/usr/bin/fuser",
    "/usr/sbin/modprobe",
    "/bin/busybox",
    "/dev/loop-control",
];

/// Additional file for [`ordinary_changes`].
pub const PING: &str = "/usr/bin/ping";

/// Timeout for each wait.
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);

/// Timeout of a request while no service may be interrupted. A busy host replies late.
const BUSY: Duration = Duration::from_millis(900);

/// Maximum additional outage of a shutdown, compared with a planned move. The PostgreSQL agent checks once a second
/// whether the database has started or stopped, and two cores run three hosts.
const TOLERANCE: Duration = Duration::from_millis(2500);

fn services(device: &str) -> String {
    format!(
        r#"[resources.disk]
agent   = "ocf:heartbeat:Filesystem"
params  = {{ device = "{device}", directory = "/srv/db", fstype = "ext4" }}
monitor = "1s"

[resources.db]
agent   = "ocf:heartbeat:pgsql"
params  = {{ pgctl = "{POSTGRES}/pg_ctl", psql = "/usr/bin/psql", pgdata = "/srv/db/data", config = "/srv/db/data/postgresql.conf" }}
monitor = "1s"

[resources.shop]
image          = "localhost/shop:1"
engine-options = ["--network=none"]

[resources.worker]
run = "exec sleep 123456"

[resources.address]
agent  = "address"
params = {{ ip = "{SERVICE}" }}

[resources.site]
agent = "systemd:nginx"

[groups.web]
members = ["disk", "db", "shop", "worker", "address", "site"]

[resources.state]
agent   = "ocf:pacemaker:Stateful"
monitor = "2s"

[clones.states]
resource   = "state"
promotable = true

[[colocation]]
dependent    = "web"
primary      = "states"
primary-role = "promoted"
"#
    )
}

/// A disk that all hosts share, with an empty database.
struct Disk {
    directory: PathBuf,
    device: String,
}

impl Disk {
    fn new() -> Result<Disk, String> {
        let directory = std::env::temp_dir().join(format!("paceline-e2e-disk-{}", std::process::id()));
        let [image, place] = ["image", "place"].map(|name| directory.join(name).display().to_string());
        std::fs::create_dir_all(&place).map_err(|e| e.to_string())?;
        run("truncate", &["--size=256M", &image])?;
        run("mkfs.ext4", &["-q", &image])?;
        let device = run("losetup", &["--find", "--show", &image])?.trim().to_owned();
        let disk = Disk { directory, device };
        run("mount", &[&disk.device, &place])?;
        let data = format!("{place}/data");
        let made = run("install", &["--directory", "--owner=postgres", "--mode=700", &data]).and_then(|_| {
            let initdb = format!("{POSTGRES}/initdb");
            output(
                Command::new("runuser")
                    .args(["-u", "postgres", "--", &initdb, "--no-sync", "-D", &data])
                    .current_dir("/"),
            )
        });
        run("umount", &[&place])?;
        made.map(|_| disk)
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        let _ = run("losetup", &["--detach", &self.device]);
        let _ = std::fs::remove_dir_all(&self.directory);
    }
}

/// Prepares what a host needs before its node starts: the disk, and the image of the container.
fn furnish(machine: &mut SystemdHost, device: &str) -> Result<(), String> {
    // Like `systemctl disable nginx`.
    machine.remove("etc/systemd/system/multi-user.target.wants/nginx.service")?;
    machine.install_podman("localhost/shop:1", "trap exit TERM; sleep 654321 & wait")?;
    let number = device.trim_start_matches("/dev/loop");
    let disk = format!(
        "test -e {device} || mknod -m 600 {device} b 7 {number}\n\
         mkdir -p /srv/db\n\
         install --directory --owner=postgres /run/postgresql\n"
    );
    machine.add_start_script("disk", &disk)
}

struct Site {
    hosts: Hosts,
    client: Client,
    observer: Observer,
    rows: u32,
}

impl Site {
    /// Starts the services, with additional tables in the cluster file, and a client that waits for replies until
    /// `timeout`.
    fn start(disk: &Disk, tables: &str, timeout: Duration) -> Result<Site, String> {
        let services = services(&disk.device) + tables;
        let hosts = Hosts::with_systemd("site", &services, |machine| furnish(machine, &disk.device))?;
        hosts.wait_until_idle("alpha", NODES.len())?;
        let client = Client::start_with_timeout(&hosts.network_of("client"), ClientRequest::Page, timeout)?;
        client.next_reply(WAIT_TIMEOUT).map_err(|e| format!("{e}\n{}", hosts.logs()))?;
        let observer = Observer::start(&hosts)?;
        Ok(Site { hosts, client, observer, rows: 0 })
    }

    /// Returns the node that has both the address and the disk.
    fn holder(&self) -> Result<&'static str, String> {
        let holders = self.hosts.address_holders();
        let mounted = |node: &&&'static str| self.hosts.run(node, &["mountpoint", "-q", "/srv/db"]).is_ok();
        let mounted: Vec<_> = NODES.iter().filter(mounted).copied().collect();
        match (holders.as_slice(), mounted.as_slice()) {
            ([address], [disk]) if address == disk => Ok(address),
            _ => Err(format!("the address is on {holders:?}, the disk on {mounted:?}\n{}", self.hosts.logs())),
        }
    }

    fn ask_database(&self, node: &str, question: &str) -> Result<String, String> {
        self.hosts.run(node, &["runuser", "-u", "postgres", "--", "psql", "-h", "/run/postgresql", "-tAc", question])
    }

    /// Waits until `node` reports an idle cluster. Then checks that all services run on one node and that the database
    /// has lost no rows, and returns that node.
    fn check_services(&mut self, node: &str, online: usize) -> Result<&'static str, String> {
        self.hosts.wait_until_idle(node, online)?;
        let holder = self.holder()?;
        let rows = self.ask_database(holder, "insert into story default values; select count(*) from story")?;
        self.rows += 1;
        if rows.lines().last() != Some(&self.rows.to_string()) {
            return Err(format!("the database on {holder} has lost rows: {rows} instead of {}", self.rows));
        }
        Ok(holder)
    }

    /// Waits until the services have left `from`. Returns the outage that the client saw, and the new node.
    fn outage(&mut self, what: &str, from: &str, online: usize) -> Result<(Duration, &'static str), String> {
        let survivor = NODES.into_iter().find(|node| *node != from).ok_or("there is no other node")?;
        let began = Instant::now();
        while self.hosts.address_holders().iter().all(|holder| *holder == from) {
            if began.elapsed() > WAIT_TIMEOUT {
                return Err(format!("{what}: no other node takes over\n{}", self.hosts.logs()));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        let holder = self.check_services(survivor, online)?;
        let outage = self.client.longest_pause(WAIT_TIMEOUT)?;
        println!("{what}: the client's outage was {} ms", outage.as_millis());
        Ok((outage, holder))
    }

    /// Returns the PID of a service's main process.
    fn main_pid(&self, node: &str, service: &str) -> String {
        let find = MAIN.iter().find(|(name, _)| *name == service).map_or("", |(_, find)| find);
        self.hosts.run(node, &["sh", "-c", find]).map(|pid| pid.trim().to_owned()).unwrap_or_default()
    }

    /// Replaces the running daemon with a newer one, as in `docs/operations/upgrade.md`. No service is interrupted.
    fn upgrade(&mut self, node: &str) -> Result<(), String> {
        let running = MAIN.map(|(service, _)| self.main_pid(node, service));
        self.hosts.paceline(node, &["node", "maintenance", node])?;
        // Replaces the link with a file, as a package would.
        self.hosts.run(
            node,
            &["sh", "-c", "cp -L /usr/sbin/pacelined /usr/sbin/new && mv /usr/sbin/new /usr/sbin/pacelined"],
        )?;
        self.hosts.run(node, &["systemctl", "restart", "pacelined"])?;
        self.hosts.paceline(node, &["wait"])?;
        self.hosts.paceline(node, &["node", "online", node, "--wait"])?;
        let after = MAIN.map(|(service, _)| self.main_pid(node, service));
        if after == running {
            Ok(())
        } else {
            Err(format!("an upgrade of {node} restarted services: {running:?} before, {after:?} after"))
        }
    }

    /// Kills the daemon of a node. systemd restarts it before the node is fenced, and no service is interrupted.
    fn kill_daemon(&mut self, node: &str) -> Result<(), String> {
        let daemon = || self.hosts.run(node, &["systemctl", "show", "--value", "-p", "MainPID", "pacelined"]);
        let mains = || MAIN.map(|(service, _)| self.main_pid(node, service));
        let (before, running) = (daemon()?, mains());
        self.hosts.run(node, &["kill", "-KILL", before.trim()])?;
        let began = Instant::now();
        while daemon().is_ok_and(|pid| pid == before || pid.trim() == "0") {
            if began.elapsed() > WAIT_TIMEOUT {
                return Err(format!("the daemon of {node} is not restarted\n{}", self.hosts.logs()));
            }
        }
        println!("the daemon was killed and runs again after {} ms", began.elapsed().as_millis());
        self.hosts.wait_until_idle(node, NODES.len())?;
        let after = mains();
        let fenced = self.hosts.paceline(node, &["fencing", "history"])?;
        if after == running && !fenced.contains(node) {
            return Ok(());
        }
        Err(format!("the daemon of {node} was killed: PIDs {running:?} before, {after:?} after; fenced: {fenced}"))
    }

    /// Runs `paceline` on the node of the services. Fails if the change interrupts one of them.
    fn change(&self, node: &str, command: &str) -> Result<(), String> {
        let state = || (MAIN.map(|(service, _)| self.main_pid(node, service)), self.hosts.run(node, &ROLE_CHANGED));
        let (before, failures) = (state(), self.client.failures());
        self.hosts.paceline(node, &command.split(' ').collect::<Vec<_>>())?;
        self.hosts.wait_until_idle(node, NODES.len())?;
        let (after, failures) = (state(), self.client.failures() - failures);
        let pause = self.client.longest_pause(WAIT_TIMEOUT)?;
        println!("{command}: {failures} requests failed, the longest pause was {} ms", pause.as_millis());
        if failures == 0 && after == before {
            return Ok(());
        }
        Err(format!("{command}: {failures} requests failed; {before:?} before, {after:?} after\n{}", self.hosts.logs()))
    }

    /// Removes a service that is not a process and waits until it is restored. Returns the node of all services.
    fn remove_service(
        &mut self,
        node: &str,
        (what, how, is_there): (&str, &str, &str),
    ) -> Result<&'static str, String> {
        let run = |node: &str, line: &str| self.hosts.run(node, &["sh", "-c", &line.replace("$SERVICE", SERVICE)]);
        run(node, how)?;
        // If the database fails before its file system is missed, its restart fails too, and the group moves.
        let places = if what == "the file system" { &NODES[..] } else { &[node] };
        let began = Instant::now();
        while places.iter().all(|node| run(node, is_there).is_err()) {
            if began.elapsed() > WAIT_TIMEOUT {
                return Err(format!("{what} was removed and is not restored\n{}", self.hosts.logs()));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        println!("{what} was removed and is restored after {} ms", began.elapsed().as_millis());
        self.check_services(node, NODES.len())
    }

    /// Kills a service, and waits until it runs again.
    fn kill(&self, node: &str, service: &str) -> Result<(), String> {
        let main = || self.main_pid(node, service);
        let before = main();
        self.hosts.run(node, &["kill", "-KILL", &before]).map_err(|error| format!("{service}: {error}"))?;
        let began = Instant::now();
        while matches!(main().as_str(), "" | "0") || main() == before {
            if began.elapsed() > WAIT_TIMEOUT {
                return Err(format!("{service} is not restarted\n{}", self.hosts.logs()));
            }
        }
        println!("{service} was killed and runs again after {} ms", began.elapsed().as_millis());
        Ok(())
    }
}

/// Services that are not processes: name, command that removes the service, and command that checks it.
const TAKE_AWAY: [(&str, &str, &str); 3] = [
    (
        "the address",
        "set -- $(ip -o -4 addr show to $SERVICE); ip addr del $4 dev $2",
        "ip -o -4 addr show to $SERVICE | grep -q .",
    ),
    // A file system cannot be unmounted while it is in use.
    (
        "the file system",
        "until fuser -k -M -m /srv/db; umount /srv/db; do sleep 0.1; done",
        "mountpoint -q /srv/db && test -e /srv/db/data/postmaster.pid",
    ),
    ("the promoted service", "rm /run/Stateful-state.state", "test -e /run/Stateful-state.state"),
];

/// Commands that print the PID of each service's main process.
const MAIN: [(&str, &str); 4] = [
    ("db", "head -1 /srv/db/data/postmaster.pid"),
    ("shop", "podman inspect --format '{{.State.Pid}}' paceline-shop"),
    ("worker", "pgrep -f '^sleep 123456'"),
    ("site", "systemctl show --value -p MainPID nginx"),
];

/// Prints when the promoted service last changed its role.
const ROLE_CHANGED: [&str; 4] = ["stat", "--format", "%y", "/run/Stateful-state.state"];

/// The services run only where the network can be reached, according to an attribute that an agent sets.
const CONNECTED: &str = r#"
[resources.gateway]
agent  = "ocf:pacemaker:ping"
params = { host_list = "127.0.0.1" }

[clones.gateways]
resource = "gateway"

[[location]]
resource = "web"
rule     = "not_defined pingd or pingd lt 1"
score    = "never"
"#;

/// Changes before the daemons are restarted, and changes afterwards. They include new names for all services.
const CHANGES: [&[&str]; 2] = [
    &[
        "resource rename disk volume",
        "resource rename db orders",
        "resource rename shop store",
        "resource rename worker helper",
        "resource rename address vip",
        "resource rename site pages",
        "resource rename web front",
        "resource rename state role",
        "resource rename states roles",
    ],
    &[
        "property set maintenance-mode=true",
        "property set maintenance-mode=false",
        "resource cleanup",
        "resource cleanup front",
        "resource create other ocf:pacemaker:Dummy",
        "resource update other op monitor interval=5s",
        "resource update other fake=1",
        "resource delete other --yes",
        "resource meta front priority=5",
    ],
];

/// Ordinary changes interrupt no service: other names, restarts of all daemons, maintenance mode, a cleanup, and
/// changes of another resource.
pub fn ordinary_changes() -> Result<(), String> {
    let disk = Disk::new()?;
    let mut site = Site::start(&disk, CONNECTED, BUSY)?;
    let holder = site.holder()?;
    let [first, second] = CHANGES;
    first.iter().try_for_each(|change| site.change(holder, change))?;
    for node in NODES {
        site.kill_daemon(node)?;
        site.upgrade(node)?;
    }
    second.iter().try_for_each(|change| site.change(holder, change))?;
    match (site.client.failures(), site.holder()?) {
        (0, node) if node == holder => Ok(()),
        (failures, node) => Err(format!("{failures} requests failed; the services were on {holder}, now on {node}")),
    }
}

pub fn everything() -> Result<(), String> {
    let disk = Disk::new()?;
    let mut site = Site::start(&disk, "", client::REPLY_TIMEOUT)?;
    site.ask_database(site.holder()?, "create table story (number serial)")?;

    let holder = site.check_services("alpha", 3)?;
    for (service, _) in MAIN {
        site.kill(holder, service)?;
        if site.check_services("alpha", 3)? != holder {
            return Err(format!("all services moved after {service} was killed once"));
        }
    }
    site.kill_daemon(holder)?;
    site.upgrade(holder)?;
    let mut holder = holder;
    for service in TAKE_AWAY {
        holder = site.remove_service(holder, service)?;
    }
    // If the group has moved, the failed start forbids its first node.
    site.hosts.paceline(holder, &["resource", "cleanup", "db"])?;
    let holder = site.check_services(holder, NODES.len())?;
    site.client.longest_pause(WAIT_TIMEOUT)?;

    let target = NODES.into_iter().find(|node| *node != holder).ok_or("there is no other node")?;
    site.hosts.paceline(holder, &["resource", "move", "web", target])?;
    let (planned, holder) = site.outage("planned move", holder, 3)?;
    if holder != target {
        return Err(format!("the services are on {holder}, not on {target}"));
    }

    site.hosts.cut_power(holder)?;
    site.observer.power_lost(holder);
    let (_, next) = site.outage("power cut", holder, 2)?;
    site.hosts.boot(holder)?;

    let holder = site.check_services(next, 3)?;
    site.client.longest_pause(WAIT_TIMEOUT)?;
    site.hosts.run(holder, &["systemctl", "poweroff"])?;
    let (orderly, _) = site.outage("clean shutdown", holder, 2)?;
    if orderly > planned + TOLERANCE {
        return Err(format!(
            "the outage was {} ms for a shutdown, but {} ms for a planned move",
            orderly.as_millis(),
            planned.as_millis()
        ));
    }
    site.observer.check_holders().map(drop)
}
