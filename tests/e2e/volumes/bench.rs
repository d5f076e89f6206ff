//! Compares a volume with DRBD that was set up by hand, on emulated machines: the outages under Pacemaker with LINBIT's
//! agent, and the speed of writes. Both managers have the same token timeout and the same fence device.

use super::client::Client;
use super::site::{Site, THREE, TOKEN};
use crate::guides::stacks::manager::{Manager, edit_cib};
use crate::guides::stacks::testbed::Testbed;
use crate::harness::machines::TIME_LIMIT;
use std::time::Instant;

/// Number of measurements of each kind.
const RUNS: usize = 3;

/// Resource as in LINBIT's guide. `@HANDLERS@` are those for Pacemaker, or none.
const BY_HAND: &str = "resource hand {
    device /dev/drbd0; disk /dev/vg0/hand; meta-disk internal;
    @HANDLERS@
    on alpha { address 10.77.0.1:7789; }
    on beta { address 10.77.0.2:7789; }
}";

const HANDLERS: &str = r#"disk { fencing resource-and-stonith; c-min-rate 20M; }
    handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.sh"; unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh"; }"#;

const PCS: &str = "pcs property set load-threshold=0% --force
    pcs resource defaults update resource-stickiness=1
    pcs resource create drbd ocf:linbit:drbd drbd_resource=hand --force \
        op monitor interval=29s role=Promoted monitor interval=31s role=Unpromoted
    pcs resource promotable drbd mirror notify=true clone-max=2
    pcs constraint location mirror avoids gamma
    pcs resource create disk ocf:heartbeat:Filesystem device=/dev/drbd0 directory=/srv/hand fstype=ext4 --force --group app
    pcs resource create server systemd:server --force --group app
    pcs constraint location add only-holders app gamma -INFINITY resource-discovery=never
    pcs constraint colocation add app with Promoted mirror
    pcs constraint order promote mirror then start app";

const UNIT: &str = "[Service]\nExecStart=/usr/local/bin/server.py /srv/hand";

/// Options of `fio`, and the field of its terse output: small synced writes per second, and kB per second.
const LOADS: [(&str, &str, u8); 2] = [
    ("synced writes of 4 kB, per second", "--rw=randwrite --bs=4k --fdatasync=1", 49),
    ("direct writes of 1 MB, in kB/s", "--rw=write --bs=1M --direct=1", 48),
];

/// Volumes for `fio`, with their options.
const VOLUMES: [(&str, &str); 3] =
    [("plain", "pool = 'vg0'\nencrypted = false"), ("encrypted", "pool = 'vg0'"), ("file", "encrypted = false")];

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

pub fn run() -> Result<(), String> {
    let mut outages = Vec::new();
    for manager in [Manager::Paceline, Manager::Pacemaker] {
        let site = Site::start(&THREE, manager, TOKEN)?;
        outages.push(measure_outages(&site).map_err(|error| site.explain(error))?);
    }
    for (at, fault) in ["the mounted copy", "the other copy"].iter().enumerate() {
        let [ours, theirs] = [outages[0][at], outages[1][at]];
        println!("power cut of {fault}: paceline {ours:.1} s, Pacemaker {theirs:.1} s, ratio {:.2}", ours / theirs);
    }
    let site = Site::start(&THREE, Manager::Paceline, 10 * TOKEN)?;
    measure_writes(&site).map_err(|error| site.explain(error))
}

fn create_by_hand(site: &Site, handlers: &str) -> Result<(), String> {
    for node in ["alpha", "beta"] {
        site.machines.write(node, "/etc/drbd.d/hand.res", &BY_HAND.replace("@HANDLERS@", handlers))?;
        site.on(
            node,
            "mkdir /srv/hand; lvcreate -yL 96M -n hand vg0 && drbdadm create-md hand && drbdadm up hand && sync",
        )?;
    }
    site.wait_for("a connection", || {
        site.on("alpha", "drbdadm new-current-uuid --clear-bitmap hand && drbdadm primary hand")
    })?;
    site.on("alpha", "mkfs.ext4 -qT default /dev/drbd0").map(drop)
}

/// Returns the medians of the pauses after a power cut of the primary, and of the secondary, in seconds.
fn measure_outages(site: &Site) -> Result<[f64; 2], String> {
    site.machines
        .model
        .nodes
        .iter()
        .try_for_each(|it| site.machines.write(it, "/etc/systemd/system/server.service", UNIT))?;
    site.machines.shell_on_each("systemctl daemon-reload; sync")?;
    if site.manager == Manager::Paceline {
        site.apply(
            "[volumes.hand]\nsize = '96M'\nmount = '/srv/hand'\npool = 'vg0'\navoid = 'gamma'\n\
             [resources.server]\nagent = 'systemd:server'\nvolumes = ['hand']",
        )?;
    } else {
        create_by_hand(site, HANDLERS)?;
        ["alpha", "beta"].iter().try_for_each(|it| site.on(it, "drbdadm down hand").map(drop))?;
        edit_cib(&site.machines, PCS)?;
    }
    let (client, mut pauses) = (Client::start(&site.machines)?, [Vec::new(), Vec::new()]);
    for target in [0, 1].repeat(RUNS) {
        let has_role = |node: &&str, role: &str| {
            site.on(node, &format!("grep 'ro:{role}/.* ds:UpToDate/UpToDate' /proc/drbd")).is_ok()
        };
        let role = ["Primary", "Secondary"][target];
        client.check(TIME_LIMIT)?;
        let node = site.wait_for("two copies", || {
            ["alpha", "beta"].into_iter().find(|it| has_role(it, role)).ok_or(String::new())
        })?;
        // Either manager gets time to notice that the copies are equal.
        std::thread::sleep(12 * TOKEN);
        site.wait_until_idle()?;
        let began = Instant::now();
        site.machines.cut_power(node)?;
        client.check(TIME_LIMIT)?;
        site.wait_until_idle()?;
        let pause = client.longest_pause(began);
        println!("{}: {role} {node}: {pause:.1?}", site.manager.name());
        pauses[target].push(pause.as_secs_f64());
        site.bring_back()?;
    }
    Ok(pauses.map(median))
}

/// Prints the speed of each kind of volume next to DRBD by hand. The runs take turns.
fn measure_writes(site: &Site) -> Result<(), String> {
    create_by_hand(site, "")?;
    site.on("alpha", "mount /dev/drbd0 /srv/hand")?;
    for (name, options) in VOLUMES {
        site.apply(&format!("[volumes.{name}]\nsize = '96M'\nmount = '/srv/{name}'\navoid = 'gamma'\n{options}"))?;
        if site.wait_until_protected(name)?[0] != "alpha" {
            site.run(&format!("paceline volume move {name} alpha"))?;
        }
    }
    let names = Vec::from_iter(["hand"].into_iter().chain(VOLUMES.map(|it| it.0)));
    for (title, options, field) in LOADS {
        let mut results = vec![Vec::new(); names.len()];
        for (at, name) in names.iter().enumerate().cycle().take(names.len() * (RUNS + 2)) {
            let fio = format!(
                "fio --name=x --directory=/srv/{name} --size=48M --overwrite=1 --time_based --runtime=5 {options}"
            );
            let text = site.on("alpha", &format!("{fio} --minimal | grep '^3;' | cut -d';' -f{field}"))?;
            results[at].push(text.trim().parse().map_err(|_| text.clone())?);
        }
        let medians = Vec::from_iter(results.into_iter().map(median));
        let cells = names.iter().zip(&medians).map(|(name, it)| format!("{name} {it:.0} ({:.2})", it / medians[0]));
        println!("{title}: {}", Vec::from_iter(cells).join(", "));
    }
    Ok(())
}
