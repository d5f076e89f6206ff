//! Faults of the table. Unless its name says otherwise, a fault hits only the host that runs all services.

use super::services::Service;
use super::site::Site;
use crate::harness::hosts::NODES;
use crate::harness::registry::Registry;
use crate::postgresql::database::{others, wait_for};
use api::risk::Risk;
use serde_json::Value;

/// Resources with the nodes on which paceline has said that they will serve; `None` for nowhere.
pub type Promises = Vec<(String, Option<String>)>;

pub struct Fault {
    pub name: &'static str,
    /// Returns the promises for this fault, and prepares it. Clients must not notice this.
    pub prepare: fn(&mut Site) -> Result<Promises, String>,
    pub strike: fn(&Site) -> Result<(), String>,
    pub repair: fn(&mut Site) -> Result<(), String>,
    /// Returns `true` if a node can serve before the repair.
    pub has_way_out: fn(&Service) -> bool,
    /// `true` if processes remain, but do not reply.
    pub hangs: bool,
    /// `true` if the victim must be fenced.
    pub is_fenced: bool,
}

const fn fault(name: &'static str, strike: fn(&Site) -> Result<(), String>) -> Fault {
    let (hangs, is_fenced) = (false, false);
    Fault { name, prepare: |_| Ok(Vec::new()), strike, repair: |_| Ok(()), has_way_out: |_| true, hangs, is_fenced }
}

const POWER_CUT: Fault = Fault {
    prepare: |it| promises_of_check(it),
    repair: Site::boot_victim,
    is_fenced: true,
    ..fault("power-cut", |it| it.hosts.cut_power(it.victim))
};

pub const ALL: &[Fault] = &[
    fault("SIGKILL", |it| signal(it, "KILL")),
    fault("SIGTERM", |it| signal(it, "TERM")),
    Fault { hangs: true, ..fault("SIGSTOP", |it| signal(it, "STOP")) },
    fault("own-shutdown", |it| it.for_each(it.victim, |it| it.server.shut_down.to_owned())),
    // Test hosts have no memory limits, so this sends the signal of the kernel itself.
    fault("OOM-kill", |it| it.for_each(it.victim, |it| format!("kill -KILL $({})", it.server.largest))),
    Fault {
        repair: |it| restore_files(it, &[it.victim]),
        ..fault("broken-file", |it| break_files(it, &[it.victim]).and_then(|()| signal(it, "KILL")))
    },
    Fault {
        repair: |it| restore_files(it, &NODES).and_then(|()| it.paceline("resource cleanup")).map(drop),
        has_way_out: |_| false,
        ..fault("broken-file-everywhere", |it| break_files(it, &NODES).and_then(|()| signal(it, "KILL")))
    },
    Fault {
        repair: |it| restore_files(it, &[it.victim]),
        // The server starts, and refuses all requests. Only a `check` shows that, and the compose file has none.
        ..fault("wrong-file", |it| {
            let is_checked = |it: &Service| it.server.protocol == "app" && it.name != "compose";
            let change = |it: &Service| format!("echo refuse >>{}; kill -KILL $({})", it.server.file, it.server.main);
            it.for_each(it.victim, |it| if is_checked(it) { change(it) } else { String::new() })
        })
    },
    Fault { repair: |it| set_links(it, &[it.victim], "up"), ..fault("link", |it| set_links(it, &[it.victim], "down")) },
    Fault {
        repair: |it| set_links(it, &NODES, "up"),
        has_way_out: |_| false,
        ..fault("link-everywhere", |it| set_links(it, &NODES, "down"))
    },
    fault("firewall", |it| on_victim(it, "nft flush ruleset")),
    fault("saved-firewall", |it| on_victim(it, SAVED_FIREWALL)),
    Fault {
        repair: |it| on_victim(it, "nft delete table inet strict"),
        ..fault("strict-firewall", |it| on_victim(it, STRICT_FIREWALL))
    },
    // Unlike Docker, podman writes no exception from this policy.
    fault("filter-flush", |it| {
        on_victim(it, "iptables -F; iptables -P FORWARD DROP; iptables -A FORWARD -o podman+ -j ACCEPT")
    }),
    fault("firewall-everywhere-SIGKILL", |it| {
        NODES.iter().try_for_each(|node| it.shell(node, "nft flush ruleset").map(drop))?;
        signal(it, "KILL")
    }),
    fault("engine", |it| on_victim(it, "systemctl try-restart containerd docker")),
    fault("D-Bus", |it| on_victim(it, "systemctl restart dbus")),
    fault("network-manager", |it| on_victim(it, "systemctl restart systemd-networkd; networkctl reconfigure eth1")),
    Fault { repair: |it| on_victim(it, "rm /filler"), ..fault("full-disk", |it| on_victim(it, FILL)) },
    Fault {
        repair: |it| on_victim(it, "rm /filler"),
        ..fault("full-disk-SIGKILL", |it| on_victim(it, FILL).and_then(|()| signal(it, "KILL")))
    },
    Fault {
        prepare: |it| {
            let each = it.services.iter().map(|(service, _)| promises_of(it, &move_away(it, service)));
            each.collect::<Result<Vec<_>, _>>().map(|all| all.concat())
        },
        ..fault("move", |it| {
            it.services.iter().try_for_each(|(service, _)| it.paceline(&(move_away(it, service) + " --yes")).map(drop))
        })
    },
    Fault {
        prepare: |it| promises_of(it, &format!("node standby {}", it.victim)),
        repair: |it| it.paceline(&format!("node online {}", it.victim)).map(drop),
        ..fault("standby", |it| it.paceline(&format!("node standby {} --yes", it.victim)).map(drop))
    },
    Fault { repair: Site::boot_victim, ..fault("reboot", |it| on_victim(it, "systemctl reboot --no-block")) },
    POWER_CUT,
    Fault { name: "pruned-images-power-cut", prepare: |it| prune(it).map(|()| Vec::new()), ..POWER_CUT },
    Fault {
        name: "pruned-images-no-registry",
        prepare: |it| {
            it.registry = None;
            prune(it)?;
            for (service, _) in it.services.iter().filter(|it| it.0.has_image) {
                for node in others(it.victim) {
                    let is_meant = |it: &Risk| it.text.starts_with(service.name) && it.text.contains(node);
                    wait_for("a risk", || it.status().ok().filter(|it| it.risks.iter().any(is_meant)))?;
                }
            }
            it.hosts.wait_until_idle(it.witness(), NODES.len())?;
            promises_of_check(it)
        },
        repair: |it| {
            it.registry = Some(Registry::start(&it.hosts)?);
            it.boot_victim()
        },
        has_way_out: |it| !it.has_image,
        ..POWER_CUT
    },
];

/// Faults that no cluster survives, each with the law that must notice it for the service `program`.
pub const PLANTED: &[(char, Fault)] = &[
    ('c', fault("second-copy", |it| it.shell(it.witness(), SECOND_COPY).map(drop))),
    ('c', fault("lost-writes", |it| on_victim(it, ": >/srv/app/program"))),
    ('d', fault("needless-fencing", |it| it.paceline(&format!("fencing fence {} --yes", it.victim)).map(drop))),
];

const SECOND_COPY: &str = "systemd-run /usr/bin/python3 /etc/app/server.py program";

/// Replaces all rules with some that have no exception for the ports of the containers: the engines need none.
const STRICT_FIREWALL: &str = "nft 'flush ruleset; table inet strict { chain in {
    type filter hook input priority 0; policy drop; iifname != eth1 accept; th dport != 8005-8007 accept; }; }'";

/// Loads rules as they were saved when the containers had other addresses.
const SAVED_FIREWALL: &str =
    r"iptables-save | sed -E 's/(to-destination [0-9.]+)[.][0-9]+:/\1.222:/' | iptables-restore";

const FILL: &str = "! cat /dev/zero >/filler 2>/dev/null";

fn on_victim(site: &Site, script: &str) -> Result<(), String> {
    site.shell(site.victim, script).map(drop)
}

fn signal(site: &Site, name: &str) -> Result<(), String> {
    site.for_each(site.victim, |it| format!("kill -{name} $({})", it.server.main))
}

fn break_files(site: &Site, nodes: &[&str]) -> Result<(), String> {
    nodes.iter().try_for_each(|node| site.for_each(node, |it| format!("sed -i '1i ?broken' {}", it.server.file)))
}

fn restore_files(site: &Site, nodes: &[&str]) -> Result<(), String> {
    let restore = |it: &Service| format!("sed -i '/^?broken$/d; /^refuse$/d' {}", it.server.file);
    nodes.iter().try_for_each(|node| site.for_each(node, restore))
}

fn set_links(site: &Site, nodes: &[&str], state: &str) -> Result<(), String> {
    site.on_switch(&format!("for it in {}; do ip link set dev $it {state}; done", nodes.join(" ")))
}

fn prune(site: &Site) -> Result<(), String> {
    let script = "podman system prune -af; ! systemctl is-active docker || docker system prune -af";
    others(site.victim).iter().try_for_each(|node| site.shell(node, script).map(drop))
}

fn move_away(site: &Site, service: &Service) -> String {
    format!("resource move {} {}", service.name, site.witness())
}

/// Returns the starts and promotions in the dry run of a command.
fn promises_of(site: &Site, command: &str) -> Result<Promises, String> {
    let text = site.paceline(&format!("{command} --dry-run"))?;
    let promises =
        Vec::from_iter(text.lines().filter_map(|it| match Vec::from_iter(it.trim().split([' ', ',']))[..] {
            [_, "start" | "promote", resource, "on", node, ..] => Some((resource.to_owned(), Some(node.to_owned()))),
            _ => None,
        }));
    if promises.is_empty() { Err(format!("{command} promises nothing: {text}")) } else { Ok(promises) }
}

/// Returns the effects that `check` expects of the loss of the victim.
fn promises_of_check(site: &Site) -> Result<Promises, String> {
    let text = site.shell(site.witness(), "paceline check --json || true")?;
    let check: Value = serde_json::from_str(&text).map_err(|error| error.to_string())?;
    let loss = check["losses"].as_array().into_iter().flatten().find(|it| it["nodes"][0] == site.victim);
    let effects = loss.and_then(|it| it["effects"].as_array()).ok_or(format!("no loss is simulated: {text}"))?;
    let promise = |effect: &Value| {
        let (kind, resource) = (&effect["kind"], effect["resource"].as_str()?.to_owned());
        let node = kind["moves"]["to"].as_str().or(kind["promotes"]["on"].as_str());
        (node.is_some() || kind["stops"].is_object()).then(|| (resource, node.map(str::to_owned)))
    };
    Ok(effects.iter().filter_map(promise).collect())
}
