//! Random faults, one at a time, on emulated machines with a volume. A client must get its writes acknowledged during
//! each fault, and none may be lost. After the repair, the volume must become protected again.
//!
//! ```text
//! chaos --volumes [--two-nodes] [--pool] [--pressure] [--faults=N] [--seed=S] [--token=SECONDS] [--only=FAULT]
//! ```

use super::client::Client;
use super::site::{Site, THREE, TOKEN, TWO};
use crate::guides::stacks::manager::Manager;
use crate::guides::stacks::testbed::Testbed;
use crate::harness::machines::TIME_LIMIT;
use std::time::{Duration, Instant};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    PowerCut,
    Pause,
    DiskError,
    /// Only the traffic of the volume is dropped.
    LinkCut,
    /// The link returns, and fails again while the copy catches up.
    FlappingLink,
    Isolation,
    /// The disks of both copies fail, as in a full thin pool.
    FullPool,
    Blackout,
    Standby,
    AgentKilled,
    /// All hosts lose power when the copies have grown, but DRBD has not moved its metadata to their new ends.
    InterruptedGrowth,
}

/// Faults in the order of their first occurrence. Those that cost a boot are rarer.
const FAULTS: [Fault; 16] = {
    use Fault::*;
    [
        PowerCut,
        DiskError,
        LinkCut,
        Pause,
        Blackout,
        FullPool,
        FlappingLink,
        Standby,
        AgentKilled,
        Isolation,
        InterruptedGrowth,
        PowerCut,
        DiskError,
        DiskError,
        LinkCut,
        Standby,
    ]
};

/// Makes all requests to the copy fail. A request reaches DRBD also on an idle secondary, because the client writes.
const BREAK_DISK: &str = "dmsetup table paceline.paper >/run/table && cut -d' ' -f1,2 /run/table | sed 's/$/ error/' |
    dmsetup load paceline.paper && dmsetup suspend --nolockfs --noflush paceline.paper && dmsetup resume paceline.paper";

/// Drops the packets that match `$1`.
const DROP: &str = "drop() { nft \"add table ip cut; add chain ip cut in { type filter hook input priority 0; };
    add rule ip cut in $1 drop; add chain ip cut out { type filter hook output priority 0; }; add rule ip cut out $1 drop\"; }";

/// Keeps DRBD from growing until the next boot.
const BLOCK_GROWTH: &str = r#"printf '#!/bin/sh\ncase "$*" in *" resize "*) exit 1; esac\nexec /usr/sbin/drbdadm "$@"\n' >/dev/shm/drbdadm
    chmod +x /dev/shm/drbdadm && ln -sf /dev/shm/drbdadm /usr/local/sbin"#;

const GROW: &str = r#"paceline config draft next.toml --yes && size=$(sed -n "s/^size = '\(.*\)M'/\1/p" next.toml) &&
    sed -i "s/'${size}M'/'$((size + 8))M'/" next.toml && paceline apply next.toml --yes"#;

const HEAL: &str = "nft delete table ip cut";

/// Program that takes all but 25 MB of the memory, and keeps dirty pages in the rest, also on the volume.
const PRESSURE: &str = r#"#!/usr/bin/python3
import os, time
def available():
    return int(next(it for it in open("/proc/meminfo") if "Available" in it).split()[1])
open("/proc/self/oom_score_adj", "w").write("1000")
taken = []
while True:
    while available() > 25_000:
        taken.append(bytearray(b"x") * 2**21)
    del taken[: 2 * (available() < 12_000)]
    for directory in ["/var/tmp"] + ["/srv/paper"] * os.path.ismount("/srv/paper"):
        os.system(f"dd if=/dev/zero of={directory}/dirt bs=1M count=8 conv=notrunc 2>/dev/null")
    time.sleep(5)
"#;

pub struct Plan {
    pub has_two_nodes: bool,
    pub has_pool: bool,
    pub has_pressure: bool,
    pub faults: usize,
    pub seed: u64,
    pub token: Duration,
    pub only: Option<String>,
}

/// Runs the mode `chaos --volumes`.
pub fn run(arguments: &[String]) -> Result<(), String> {
    let has = |flag: &str| arguments.iter().any(|it| it == flag);
    let value = |name: &str| arguments.iter().find_map(|it| it.strip_prefix(name)?.strip_prefix('='));
    let number = |name: &str, default: u64| {
        value(name).map_or(Ok(default), |it| it.parse().map_err(|_| format!("{name} needs a number")))
    };
    play(&Plan {
        has_two_nodes: has("--two-nodes"),
        has_pool: has("--pool"),
        has_pressure: has("--pressure"),
        faults: number("--faults", 100)? as usize,
        seed: number("--seed", 0)?,
        token: Duration::from_secs(number("--token", TOKEN.as_secs())?),
        only: value("--only").map(str::to_owned),
    })
}

/// Runs each fault once, on three machines with files or on two with a pool.
pub fn nightly(has_two_nodes: bool) -> Result<(), String> {
    let (seed, token) = (test_depth::new_seeds(1).next().unwrap_or_default(), 2 * TOKEN);
    play(&Plan { has_two_nodes, has_pool: has_two_nodes, has_pressure: false, faults: 11, seed, token, only: None })
}

fn play(plan: &Plan) -> Result<(), String> {
    let site = Site::start(if plan.has_two_nodes { &TWO } else { &THREE }, Manager::Paceline, plan.token)?;
    play_on(&site, plan).map_err(|error| site.explain(format!("seed {}: {error}", plan.seed)))
}

fn play_on(site: &Site, plan: &Plan) -> Result<(), String> {
    let pool = if plan.has_pool { "pool = 'vg0'" } else { "" };
    site.apply(&format!(
        "[volumes.paper]\nsize = '96M'\nmount = '/srv/paper'\n{pool}\n\
         [resources.server]\nrun = 'exec server.py /srv/paper'\nvolumes = ['paper']"
    ))?;
    site.machines
        .model
        .nodes
        .iter()
        .try_for_each(|it| site.machines.install(it, "/usr/local/bin/pressure", PRESSURE))?;
    let start = "systemctl is-active pressure || systemd-run -u pressure -p Restart=always pressure";
    let press = || if plan.has_pressure { site.machines.shell_on_each(start) } else { Ok(()) };
    site.machines.shell_on_each("sync").and_then(|()| press())?;
    let (client, began, mut random) =
        (Client::start(&site.machines)?, Instant::now(), fastrand::Rng::with_seed(plan.seed));
    let faults =
        Vec::from_iter(FAULTS.iter().filter(|it| plan.only.as_ref().is_none_or(|only| *only == format!("{it:?}"))));
    for round in 0..plan.faults {
        let holders = site.wait_until_protected("paper")?;
        client.check(TIME_LIMIT)?;
        std::thread::sleep(Duration::from_millis(random.u64(..if plan.has_pressure { 300_000 } else { 2_000 })));
        let fault = **faults.get(round).or(random.choice(&faults)).ok_or("there is no such fault")?;
        let (target, injected) = (random.usize(..2), Instant::now());
        let place = ["the mounted copy", "the other copy"][target];
        inject(site, &client, fault, holders[target], holders)
            .map_err(|error| format!("{fault:?} of {place}: {error}"))?;
        site.bring_back().and_then(|()| press())?;
        site.wait_until_protected("paper").map_err(|error| format!("after {fault:?} of {place}: {error}"))?;
        let (pause, minutes) = (client.longest_pause(injected), began.elapsed().as_secs() / 60);
        println!(
            "{:3} {fault:?} of {place}: no write for {pause:.1?}; {} writes in {minutes} min",
            round + 1,
            client.count()
        );
    }
    site.wait_until_idle()?;
    client.check(TIME_LIMIT)?;
    site.run("paceline volume compare paper --wait")?;
    // A job sees a snapshot of the other copy, whose journal the mount has replayed.
    site.apply("[jobs.fsck]\nwith = 'paper'\nsnapshot = true\nschedule = '0 0 31 2 *'\nrun = 'e2fsck -fn /dev/mapper/paceline-snapshot.paper'")?;
    println!("{}", site.run("paceline job run fsck --wait")?);
    println!("{} faults, {} acknowledged writes, none lost", plan.faults, client.count());
    Ok(())
}

/// Causes a fault, waits for a write, and repairs everything but the power.
fn inject(
    site: &Site,
    client: &Client,
    fault: Fault,
    node: &'static str,
    holders: [&'static str; 2],
) -> Result<(), String> {
    let machines = &site.machines;
    // With two nodes, either can be fenced.
    let heal = || site.on(node, HEAL).map(drop).or_else(|error| if machines.is_on(node) { Err(error) } else { Ok(()) });
    let cut_link = || site.on(node, &format!("{DROP}; drop 'udp dport 17700'"));
    match fault {
        Fault::PowerCut => machines.cut_power(node)?,
        Fault::Pause => machines.set_paused(node, true)?,
        Fault::DiskError => drop(site.on(node, BREAK_DISK)?),
        Fault::LinkCut => drop(cut_link()?),
        Fault::FlappingLink => {
            cut_link()?;
            client.check(TIME_LIMIT)?;
            site.on(node, &format!("{HEAL}; timeout 30 sh -c 'until grep -q cs:Sync /proc/drbd; do :; done'; {DROP}; drop 'udp dport 17700'"))?;
        }
        Fault::Isolation => drop(site.on(node, &format!("{DROP}; drop 'meta l4proto udp'"))?),
        Fault::FullPool => holders.iter().try_for_each(|it| site.on(it, BREAK_DISK).map(drop))?,
        Fault::Blackout | Fault::InterruptedGrowth => {
            if fault == Fault::InterruptedGrowth {
                site.on(holders[0], &format!("{BLOCK_GROWTH} && {GROW}"))?;
                site.wait_for("a failed growth", || site.run("paceline status | grep 'error of drbdadm'"))?;
            }
            machines.model.nodes.iter().try_for_each(|it| machines.cut_power(it))?;
            site.bring_back()?;
        }
        Fault::Standby => drop(site.run(&format!("paceline node standby {node} --wait"))?),
        Fault::AgentKilled => drop(site.on(node, "pkill -KILL -f '^[^ ]*paceline resource-agent volume supervise'")?),
    }
    client.check(TIME_LIMIT)?;
    match fault {
        Fault::LinkCut | Fault::FlappingLink => heal(),
        Fault::Standby => site.run(&format!("paceline node online {node}")).map(drop),
        Fault::PowerCut | Fault::Pause | Fault::Isolation => site.wait_for("a fencing", || {
            let is_fenced = machines.model.nodes.iter().any(|it| !machines.is_on(it));
            is_fenced.then_some(()).ok_or("all machines are on")?;
            site.manager.check_idle(machines).and_then(|()| if fault == Fault::Isolation { heal() } else { Ok(()) })
        }),
        // The agent opens the copy again, which ends the errors of its disk.
        _ => site.wait_for("the end of the fault", || {
            let is_over =
                "! dmsetup table | grep -q error && pgrep -f '^[^ ]*paceline resource-agent volume supervise'";
            holders.iter().try_for_each(|it| site.on(it, is_over).map(drop))
        }),
    }
}
