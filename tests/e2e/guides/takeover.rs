//! Runs the commands in `docs/pacemaker.md` that replace Pacemaker, and those that return to it. In the meantime, a
//! client uses the cluster's database.

use crate::harness::client::{Client, ClientRequest};
use crate::harness::debian_13;
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::pacemaker::{self, PacemakerCluster};
use crate::harness::page::{self, PageHosts, Part, read_parts};
use crate::harness::systemd_host::{CONTAINERS, slow_shutdown};
use crate::services::database::{self, Database};
use std::time::Duration;

/// Files that the test requires.
pub const FILES: &[&str] = &[
    "/usr/bin/systemd-nspawn",
    "/usr/sbin/corosync",
    "/usr/sbin/pacemakerd",
    "/usr/lib/postgresql/15/bin/postgres",
    "/usr/lib/ocf/resource.d/heartbeat/pgsql",
    "/usr/lib/ocf/resource.d/heartbeat/IPaddr2",
];

const GUIDE: &str = include_str!("../../../docs/pacemaker.md");

/// Commands that convert the configuration, with the names in the guide.
const CONVERT: &str = "```console
alpha# cibadmin --query >cib.xml
alpha# paceline config import cib.xml --name shop --out shop.toml
```";

/// Waits until Pacemaker is idle.
const WAIT: [&str; 3] = ["crm_resource", "--wait", "--timeout=60"];

/// Timeout for a reply of the database. Nothing interrupts it, but this host is busy.
const REPLY_TIMEOUT: Duration = Duration::from_secs(2);

fn resources(data: &str) -> String {
    let parameters = |of: &str, all: &[(&str, &str)]| -> String {
        let pairs =
            all.iter().map(|(name, value)| format!(r#"<nvpair id="{of}-{name}" name="{name}" value="{value}"/>"#));
        format!(r#"<instance_attributes id="{of}-params">{}</instance_attributes>"#, pairs.collect::<String>())
    };
    let monitor = |of: &str| {
        format!(r#"<operations><op id="{of}-monitor" name="monitor" interval="5s" timeout="60s"/></operations>"#)
    };
    let control = debian_13::adapt(&format!("{}/pg_ctl", database::POSTGRES));
    format!(
        r#"<resources><group id="shop">
        <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">{}{}</primitive>
        <primitive id="db" class="ocf" provider="heartbeat" type="pgsql">{}{}</primitive>
        </group></resources>"#,
        parameters("address", &[("ip", SERVICE), ("cidr_netmask", "24"), ("nic", "eth0")]),
        monitor("address"),
        parameters("db", &[("pgctl", &control), ("pgdata", data), ("socketdir", "/run/postgresql")]),
        monitor("db"),
    )
}

/// Replaces Pacemaker and returns to it. The database keeps its process, and replies to every request.
pub fn there_and_back() -> Result<(), String> {
    let mut page = PageHosts::start_with("takeover", |machine, directory| {
        page::write_files(machine, directory)?;
        pacemaker::install_config(machine)
    })?;
    // All hosts see the PID file, so they need different PIDs: a probe of `pgsql` fails if its own shell has that one.
    for (node, pid) in NODES.iter().zip([10_000, 20_000, 30_000]) {
        page.hosts.run(node, &["unshare", "--mount-proc", "sysctl", &format!("kernel.ns_last_pid={pid}")])?;
    }
    let database = Database::new(page.hosts.directory.join("database"), |command| page.hosts.run("alpha", command))?;
    let peer = PacemakerCluster::start(&page.hosts)??;
    peer.replace_resources(&resources(&database.data()))?;
    peer.wait_until_idle()?;

    let client = Client::start_with_timeout(&page.hosts.network_of("client"), ClientRequest::Session, REPLY_TIMEOUT)?;
    client.next_reply(REPLY_TIMEOUT)?;
    let failed = client.failures();
    let state = |hosts: &Hosts| -> Result<(&str, String), String> {
        let holder = hosts.address_holders().first().copied().ok_or("no host has the address")?;
        Ok((holder, hosts.run(holder, &["pgrep", "--oldest", "--exact", "postgres"])?))
    };
    let before = state(&page.hosts)?;
    for part in read_parts(&format!("{CONVERT}\n{}", GUIDE)) {
        if let Part::Command { step, .. } = &part
            && step.command.starts_with("crm_attribute")
        {
            pacemaker::wait_until_online(&page.hosts)?;
            page.hosts.run("alpha", &WAIT)?;
        }
        page.run_part(&part)?;
        let (after, failures) = (state(&page.hosts)?, client.failures() - failed);
        if after != before || failures > 0 {
            return Err(format!("{failures} requests failed; the database moved from {before:?} to {after:?}"));
        }
    }
    page.hosts.run("alpha", &WAIT)?;
    let status = page.hosts.run("alpha", &["crm_mon", "-1"])?;
    let pause = client.longest_pause(REPLY_TIMEOUT)?;
    println!("the longest pause between two replies was {} ms", pause.as_millis());
    if state(&page.hosts)? != before || client.failures() > failed || status.contains("unmanaged") {
        return Err(format!("Pacemaker does not manage the same services as before:\n{status}"));
    }
    Ok(())
}

/// Files that [`with_state`] requires.
pub const STATE_FILES: &[&str] = &[
    "/usr/bin/systemd-nspawn",
    "/usr/sbin/corosync",
    "/usr/sbin/pacemakerd",
    "/usr/bin/podman",
    "/usr/sbin/runc",
    "/bin/busybox",
    "/usr/bin/redis-server",
    "/usr/lib/ocf/resource.d/heartbeat/redis",
];

/// Agent of a replicated database, which logs its actions. Monitors set no score, and read the role from attributes.
const STORE: &str = r#"#!/bin/sh
case $1 in start | stop | promote | demote) echo $1 >>/run/store.log ;; esac
case $1 in
meta-data) echo '<resource-agent name="Store"><version>1.1</version><parameters/><actions>
    <action name="promote" timeout="20s"/><action name="demote" timeout="20s"/></actions></resource-agent>' ;;
start) systemd-run --unit store sleep 1d && crm_master -l reboot -v $(test $(uname -n) = beta && echo 9 || echo 5) ;;
promote) crm_attribute -t crm_config -s notes -n primary -v $(uname -n) && attrd_updater -n writes -U yes ;;
demote) attrd_updater -n writes -D ;;
stop) systemctl stop store || true ;;
monitor)
    systemctl is-active store || exit 7
    test "$(crm_attribute -t crm_config -n primary -Gq)" = $(uname -n) || exit 0
    attrd_updater -n writes -N $(uname -n) -Q | grep -q yes && exit 8 || exit 0 ;;
*) exit 3 ;;
esac
"#;

const STATE_RESOURCES: &str = r#"<resources>
<clone id="stores"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
<primitive id="store" class="ocf" provider="test" type="Store"><operations><op id="o1" name="monitor" interval="10s"/>
<op id="o2" name="monitor" interval="9s" role="Promoted"/></operations></primitive></clone>
<clone id="cache"><meta_attributes id="c"><nvpair id="c1" name="promotable" value="true"/>
<nvpair id="c2" name="notify" value="true"/></meta_attributes>
<primitive id="redis" class="ocf" provider="heartbeat" type="redis"><operations>
<op id="r1" name="monitor" interval="6s" timeout="60s"/><op id="r2" name="start" interval="0" timeout="120s"/>
<op id="r3" name="monitor" interval="5s" timeout="60s" role="Promoted"/>
<op id="r4" name="promote" interval="0" timeout="120s"/><op id="r5" name="notify" interval="0" timeout="90s"/>
</operations></primitive></clone>
<bundle id="writer"><podman image="localhost/writer:1" network="none" run-command="/bin/sh /write"/></bundle>
</resources>"#;

/// Prepares podman, which cannot store images on the overlay of a host, and builds the image of the bundle.
const IMAGE: &str = r#"mkdir -p /var/lib/containers image/bin
mount -t tmpfs images /var/lib/containers
printf '[storage]\ndriver="vfs"\ngraphroot="/var/lib/containers/s"\nrunroot="/run/s"' >/etc/containers/storage.conf
for tool in sh sleep true; do cp /bin/busybox image/bin/$tool; done
echo 'trap exit TERM; sleep 1d & wait' >image/write
tar -C image -c . | podman import - localhost/writer:1"#;

/// Lets the instances of Redis connect to each other.
const REDIS: &str = r": >/etc/resolv.conf
printf '127.0.0.1 localhost\n10.77.0.1 alpha\n10.77.0.2 beta\n10.77.0.3 gamma\n' >/etc/hosts
printf 'bind *\nprotected-mode no\nrepl-diskless-sync-delay 0\n' >>/etc/redis/redis.conf";

/// Prints the processes and roles of both databases. Each promotion of Redis changes its replication ID.
const DATABASES: &str = "systemctl show --property MainPID store; cat /run/store.log
! pgrep --exact redis-server || redis-cli info replication | grep -E '^(role|master_replid|master_link_status):'";

/// Lets the databases depend on a ticket.
const TICKET: &str = r#"crm_ticket --ticket site --grant --force &&
cibadmin --create --scope constraints --xml-text '<rsc_ticket id="t" ticket="site" rsc="stores"/>' &&
cibadmin --create --scope constraints --xml-text '<rsc_ticket id="u" ticket="site" rsc="cache"/>'"#;

fn shell(page: &PageHosts, node: &str, script: &str) -> Result<String, String> {
    page.hosts.run(node, &["sh", "-ec", &format!("cd {}; {script}", page::HOME)])
}

/// Runs a script on all hosts, and returns their output.
fn on_all(page: &PageHosts, script: &str) -> Result<Vec<String>, String> {
    NODES.iter().map(|node| shell(page, node, script)).collect()
}

/// Checks that the first step with this cluster file is refused for this reason, and changes nothing.
fn expect_refusal(page: &PageHosts, file: &str, reason: &str) -> Result<(), String> {
    let text = shell(page, "alpha", &format!("! paceline cluster init {file} --replace-pacemaker 2>&1"))?;
    println!("{text}");
    shell(
        page,
        "alpha",
        "test ! -e /etc/paceline/local.toml; cibadmin --query >now.xml; ! grep maintenance-mode now.xml",
    )?;
    text.contains(reason).then_some(()).ok_or(format!("the refusal lacks {reason:?}: {text}"))
}

/// Replaces a Pacemaker with two promoted databases that need a ticket: Redis and [`STORE`]. They keep their processes
/// and their roles. The container of a bundle never runs twice.
pub fn with_state() -> Result<(), String> {
    let mut page = PageHosts::start_with("state", |machine, directory| {
        page::write_files(machine, directory)?;
        machine.write("usr/lib/ocf/resource.d/test/Store", STORE)?;
        machine.write("etc/containers/containers.conf", CONTAINERS)?;
        pacemaker::install_config(machine)
    })?;
    on_all(&page, "chmod +x /usr/lib/ocf/resource.d/test/Store")?;
    on_all(&page, IMAGE)?;
    on_all(&page, REDIS)?;
    PacemakerCluster::start(&page.hosts)??.replace_resources(STATE_RESOURCES)?;
    shell(&page, "alpha", TICKET)?;
    page.wait_for("the promotion", || shell(&page, "beta", "grep promote /run/store.log").is_ok())?;
    shell(&page, "gamma", "crm_attribute --node gamma --lifetime reboot --name standby --update on")?;
    page.wait_for("the standby", || shell(&page, "gamma", "grep stop /run/store.log").is_ok())?;
    page.hosts.run("alpha", &WAIT)?;
    page.wait_for("a replica", || on_all(&page, DATABASES).is_ok_and(|it| it.concat().contains("link_status:up")))?;
    let before = on_all(&page, DATABASES)?;
    // An administrator has called an agent in a session that also has another process.
    shell(&page, "alpha", "systemd-run su -c 'OCF_RESOURCE_INSTANCE=redis setsid -f sleep 1d; sleep 5555'")?;
    page.run_page(CONVERT)?;

    expect_containers(&page, "writer-podman-0")?;
    expect_refusal(&page, "shop.toml", "the bundle writer runs")?;
    let stop = GUIDE.lines().find(|line| line.contains("-v Stopped")).ok_or("the guide stops no bundle")?;
    shell(&page, "alpha", &stop.replace("NAME", "writer"))?;
    expect_containers(&page, "")?;
    expect_refusal(&page, "shop.toml", "can lose acknowledged writes")?;
    shell(&page, "alpha", "sed -i '/^.clones.cache/a accept-lost-writes = true' shop.toml")?;

    shell(&page, "alpha", r#"printf '[resources.dlm]\nagent = "ocf:pacemaker:controld"' | cat shop.toml - >dlm.toml"#)?;
    expect_refusal(&page, "dlm.toml", "DLM needs Corosync")?;

    page.run_page(GUIDE.split_once("### Return to Pacemaker").ok_or("the guide has no way back")?.0)?;
    // Each monitor runs again in this time, and can change a score.
    std::thread::sleep(Duration::from_secs(10));
    page.wait_until_idle()?;
    let (after, status) = (on_all(&page, DATABASES)?, shell(&page, "alpha", "paceline status --full")?);
    println!("{status}");
    if after != before || status.contains("Failures") {
        return Err(format!("the databases were {before:?}, and are now {after:?}\n{}", page.hosts.logs()));
    }
    expect_containers(&page, "paceline-writer.0")?;

    // Pacemaker has started Redis in a login session.
    let old = shell(&page, "alpha", "cat /run/redis/redis-server.pid; rm /run/redis/redis-server.pid")?;
    page.wait_for("the end of Redis", || page.hosts.run("alpha", &["kill", "-0", old.trim()]).is_err())?;
    page.wait_until_idle()?;
    shell(&page, "alpha", "pgrep -fx 'sleep 5555'")?;
    shell(&page, "beta", &slow_shutdown(&format!("redis-cli ping >{}/reply", page.hosts.directory.display())))?;
    page.wait_for("the shutdown", || !page.hosts.is_on("beta"))?;
    let reply = std::fs::read_to_string(page.hosts.directory.join("reply")).unwrap_or_default();
    reply.contains("PONG").then_some(()).ok_or("Redis has ended before the daemon began to stop".to_owned())
}

/// Checks the names of the running containers on all hosts.
fn expect_containers(page: &PageHosts, expected: &str) -> Result<(), String> {
    let names = on_all(page, "podman ps --format {{.Names}}")?.join(" ");
    (names.trim() == expected).then_some(()).ok_or(format!("the containers are {names:?}, not {expected:?}"))
}
