//! Three emulated machines with the package, their own kernel, ext4 and real watchdogs. The service sends the name of
//! its node to a client outside, which records who holds it.

use crate::harness::machines::{self, Machines, Model, SWITCH, wait_for};
use std::net::UdpSocket;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

pub const FILES: &[&str] = &[machines::QEMU, machines::QEMU_IMG, machines::MMDEBSTRAP];

const NODES: [&str; 3] = ["alpha", "beta", "gamma"];

/// Every q35 machine has a watchdog that never resets it. gamma has no other one.
static MODEL: Model = Model {
    name: "generic-machines",
    nodes: &NODES,
    packages: "linux-image-amd64",
    boot_options: "systemd.unit=multi-user.target systemd.wants=shell.service",
    arguments: |node| if node == "gamma" { &["-M", "q35"] } else { &["-M", "q35", "-device", "i6300esb"] },
};

/// Service that reports five times a second, without starting a process.
const HOLDER: &str = r#"#!/bin/bash
exec 3<> <(:)
while :; do printf %s "$PACELINE_NODE" >/dev/udp/10.77.0.254/7000; read -rt 0.2 -u 3; done"#;

/// Start of the cluster file. The token timeout is long, because all machines share the processors of this host.
const CLUSTER: &str = r#"[cluster]
name = "shop"
token = "5s"
[nodes]
alpha.addresses = ["10.77.0.1"]
beta.addresses = ["10.77.0.2"]
gamma.addresses = ["10.77.0.3"]
[resources.site]
run = "/usr/local/bin/holder"
"#;

const WATCHDOGS: &str = r#"[fencing]
card = { agent = "watchdog", nodes = ["alpha", "beta"], params = { accept_pause_risk = true } }
soft = { agent = "watchdog", nodes = ["gamma"], params = { device = "softdog", accept_pause_risk = true } }
"#;

const POWER_SWITCH: &str = r#"[fencing.strip]
agent = "fence_apc"
nodes = ["alpha", "beta", "gamma"]
params = { ip = "10.77.0.254" }
"#;

/// Longest time without a report of a service that keeps running.
const UNDISTURBED: Duration = Duration::from_secs(4);

/// Longest time for which a machine runs its copy after a pause that only a watchdog has covered.
const AFTER_PAUSE: Duration = Duration::from_secs(20);

/// Time in which a node has sent reports without a gap.
#[derive(Clone, Debug)]
struct Run {
    node: String,
    first: Duration,
    last: Duration,
}

struct Scenario {
    machines: Machines,
    began: Instant,
    /// Runs since the start of the present step, in the order of their first report.
    runs: Arc<Mutex<Vec<Run>>>,
}

pub fn everything() -> Result<(), String> {
    let scenario = Scenario::start()?;
    type Step = fn(&Scenario) -> Result<(), String>;
    let steps: [(&str, Step); 7] = [
        ("power cuts after init and join", Scenario::create_cluster),
        ("a power cut after apply", Scenario::apply_before_power_cut),
        ("a cold start with one dead host", Scenario::cold_start),
        ("a hung daemon, with each watchdog", Scenario::hung_daemons),
        ("a pause with a watchdog", Scenario::pause_with_watchdog),
        ("a pause with a power switch", Scenario::pause_with_power_switch),
        ("a full disk, and reboots", Scenario::full_disk),
    ];
    for (name, step) in steps {
        let result = step(&scenario);
        let runs = std::mem::take(&mut *scenario.runs.lock().expect("the client does not panic"));
        let show = |run: &Run| format!("{} {:.1}..{:.1}", run.node, run.first.as_secs_f32(), run.last.as_secs_f32());
        let (runs, seconds) = (Vec::from_iter(runs.iter().map(show)).join(", "), scenario.began.elapsed().as_secs());
        println!("{seconds:5} s  {name}; holders: {runs}");
        result.map_err(|error| format!("{name}: {error}\n{}", scenario.logs()))?;
    }
    Ok(())
}

fn ensure(holds: bool, problem: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(problem.into()) }
}

fn others(node: &str) -> Vec<&'static str> {
    NODES.into_iter().filter(|it| *it != node).collect()
}

impl Scenario {
    fn start() -> Result<Scenario, String> {
        let scenario = Scenario { machines: Machines::start(&MODEL)?, began: Instant::now(), runs: Arc::default() };
        for node in NODES {
            scenario.machines.install(node, "/usr/local/bin/holder", HOLDER)?;
            scenario.shell(node, "tar -C /tmp -xf /dev/vde && dpkg -i /tmp/paceline.deb && sync")?;
        }
        let socket = scenario.machines.in_network(|| UdpSocket::bind((SWITCH, 7000))).map_err(|it| it.to_string())?;
        let (runs, began, mut buffer) = (scenario.runs.clone(), scenario.began, [0; 64]);
        std::thread::spawn(move || {
            while let Ok(length) = socket.recv(&mut buffer) {
                let (node, now) = (String::from_utf8_lossy(&buffer[..length]).into_owned(), began.elapsed());
                let mut runs = runs.lock().expect("the test does not panic with this lock");
                match runs.iter_mut().find(|run| run.node == node && now - run.last < UNDISTURBED) {
                    Some(run) => run.last = now,
                    None => runs.push(Run { node, first: now, last: now }),
                }
            }
        });
        Ok(scenario)
    }

    fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        self.machines.shell(node, script)
    }

    fn logs(&self) -> String {
        let script = "paceline status; journalctl -u pacelined -n 40 -o short-monotonic; true";
        NODES.map(|node| format!("--- {node}\n{}", self.shell(node, script).unwrap_or_else(|error| error))).join("\n")
    }

    fn runs(&self) -> Vec<Run> {
        self.runs.lock().expect("the client does not panic").clone()
    }

    /// Waits until one of these nodes runs the service, and returns it.
    fn await_holder(&self, nodes: &[&'static str]) -> Result<&'static str, String> {
        let since = self.began.elapsed();
        let holds = |node: &&str| self.runs().iter().any(|run| run.node == *node && run.last > since);
        wait_for("the service", || nodes.iter().copied().find(holds).ok_or_else(|| format!("not on {nodes:?}")))
    }

    /// Fails if two nodes have reported in turns during this step.
    fn ran_once(&self) -> Result<(), String> {
        ensure(self.runs().windows(2).all(|pair| pair[0].last < pair[1].first), "the service ran twice")
    }

    /// Waits until the output of a command has this text three times.
    fn await_three(&self, node: &str, command: &str, text: &str) -> Result<(), String> {
        wait_for(text, || self.shell(node, command).and_then(|shown| ensure(shown.matches(text).count() >= 3, shown)))
    }

    fn await_watchdogs(&self) -> Result<(), String> {
        self.await_three("alpha", "paceline fencing status; true", "watchdog: armed")
    }

    fn await_nodes(&self) -> Result<(), String> {
        self.await_three("alpha", "paceline status | grep -E '^ +[a-z]+ +online'", " online")
    }

    fn boot_id(&self, node: &str) -> Result<String, String> {
        self.shell(node, "cat /proc/sys/kernel/random/boot_id")
    }

    fn apply(&self, fencing: &str, more: &str) -> Result<String, String> {
        let file = format!("cat >/run/shop.toml <<'END'\n{CLUSTER}{more}\n{fencing}END");
        self.shell("alpha", &format!("{file}\npaceline apply /run/shop.toml --yes"))
    }

    /// Cuts the power of nodes, and boots the first `returning` ones. On a busy host, some program has always just
    /// synced another file, so that new files exist, but are empty.
    fn cut_power(&self, nodes: &[&'static str], returning: usize) -> Result<(), String> {
        nodes.iter().try_for_each(|node| self.shell(node, "date >/other && sync /other").map(drop))?;
        nodes.iter().try_for_each(|node| self.machines.cut_power(node))?;
        nodes[..returning].iter().try_for_each(|node| self.machines.boot(node))?;
        let is_up =
            |node: &&str| wait_for("the daemon", || self.shell(node, "systemctl is-active pacelined")).map(drop);
        nodes[..returning].iter().try_for_each(is_up)
    }

    fn create_cluster(&self) -> Result<(), String> {
        self.shell("alpha", "paceline cluster init shop --address 10.77.0.1")?;
        self.cut_power(&["alpha"], 1)?;
        let token = r#"paceline config show | sed 's/^.cluster.$/&\ntoken = "5s"/' >/run/file && paceline apply /run/file --yes"#;
        self.shell("alpha", &format!("paceline wait && {token}"))?;
        self.shell("alpha", "paceline cluster invite --nodes 2 >/run/invitation 2>&1 &")?;
        let invitation =
            wait_for("the invitation", || self.shell("alpha", "grep -o '10.77.0.1:5405/.*' /run/invitation"))?;
        for (node, number) in [("beta", 2), ("gamma", 3)] {
            self.shell(
                node,
                &format!("echo {} | paceline cluster join --address 10.77.0.{number}", invitation.trim()),
            )?;
        }
        self.cut_power(&["gamma"], 1)?;
        self.await_nodes()
    }

    fn apply_before_power_cut(&self) -> Result<(), String> {
        self.apply(WATCHDOGS, "")?;
        self.cut_power(&NODES, 3)?;
        self.await_holder(&NODES)?;
        for node in NODES {
            self.shell(node, "paceline config show | grep holder && ! find /etc/paceline /var/lib/paceline/versions -type f -empty | grep .")?;
        }
        self.await_watchdogs()?;
        // Without `softdog`, gamma has only the watchdog of q35. Its number depends on which module was loaded first.
        let find = "cd /sys/class/watchdog && dirname $(grep -l iTCO */identity)";
        let q35 = wait_for("the watchdog of q35", || self.shell("gamma", find))?;
        let refused = self.apply(&WATCHDOGS.replace("softdog", &format!("/dev/{}", q35.trim())), "");
        ensure(
            refused.as_ref().is_err_and(|text| text.contains("softdog")),
            format!("the watchdog of q35: {refused:?}"),
        )?;
        let refused = self.apply(&WATCHDOGS.replace("risk = true", "risk = false"), "");
        ensure(refused.as_ref().is_err_and(|it| it.contains("virtual machine")), format!("no refusal: {refused:?}"))?;
        self.ran_once()
    }

    fn cold_start(&self) -> Result<(), String> {
        let dead = self.await_holder(&NODES)?;
        self.cut_power(&[others(dead), vec![dead]].concat(), 2)?;
        self.await_holder(&others(dead))?;
        self.machines.boot(dead)?;
        self.await_watchdogs()?;
        self.ran_once()
    }

    fn hung_daemons(&self) -> Result<(), String> {
        for node in ["beta", "gamma"] {
            self.shell("alpha", &format!("paceline resource move site {node} --yes --wait"))?;
            self.await_holder(&[node])?;
            let boot = self.boot_id(node)?;
            self.shell(node, "pkill -STOP -x pacelined")?;
            self.await_holder(&others(node))?;
            let is_reset = wait_for("the boot", || self.boot_id(node))? != boot;
            ensure(is_reset, format!("the watchdog has not reset {node}"))?;
            self.await_watchdogs()?;
        }
        self.ran_once()
    }

    /// No watchdog can cover a pause. The copy that wakes up must end, and the other one must not notice it.
    /// A test then ends the doubt in the watchdog.
    fn pause_with_watchdog(&self) -> Result<(), String> {
        let paused = self.await_holder(&NODES)?;
        self.machines.set_paused(paused, true)?;
        let healthy = self.await_holder(&others(paused))?;
        self.machines.set_paused(paused, false)?;
        let resumed = self.began.elapsed();
        wait_for("the doubt", || self.shell(healthy, "paceline status | grep snapshot"))?;
        std::thread::sleep(AFTER_PAUSE * 2);
        let (old, new): (Vec<_>, Vec<_>) = self.runs().into_iter().partition(|run| run.node == paused);
        ensure(old.iter().all(|run| run.last < resumed + AFTER_PAUSE), "the old copy runs for too long")?;
        ensure(new.len() == 1 && new[0].last + UNDISTURBED > self.began.elapsed(), "the healthy copy was interrupted")?;
        self.await_nodes()?;
        self.shell(healthy, &format!("paceline fencing test {paused} --yes"))?;
        wait_for("the end of the doubt", || {
            self.shell(healthy, "paceline status >/run/shown; ! grep snapshot /run/shown")
        })?;
        self.await_watchdogs()
    }

    fn pause_with_power_switch(&self) -> Result<(), String> {
        self.await_nodes()?;
        self.apply(POWER_SWITCH, "")?;
        let paused = self.await_holder(&NODES)?;
        self.machines.set_paused(paused, true)?;
        self.await_holder(&others(paused))?;
        ensure(!self.machines.is_on(paused), format!("{paused} was not switched off"))?;
        self.machines.boot(paused)?;
        self.await_nodes()?;
        self.ran_once()
    }

    fn full_disk(&self) -> Result<(), String> {
        let full = self.await_holder(&NODES)?;
        let fencings = || self.shell(full, "paceline fencing history --json | grep -o '\"target\"' | wc -l");
        let before = fencings()?;
        self.shell(
            full,
            "for size in 256M 16M 1M 64K 4K; do while fallocate -l $size /filler.$((n += 1)); do :; done; done",
        )?;
        wait_for("the warning", || self.shell(full, "paceline status | grep 'almost full'"))?;
        let boots = NODES.map(|node| self.boot_id(node));
        self.shell(others(full)[0], "paceline cluster reboot --yes >/dev/null 2>&1 &")?;
        for (node, boot) in NODES.into_iter().zip(boots) {
            let has_booted = || ensure(self.boot_id(node)? != boot.clone()?, "it has not rebooted");
            machines::repeat_check(node, machines::TIME_LIMIT * 3, machines::POLL_INTERVAL, has_booted)?;
        }
        self.await_nodes()?;
        self.await_holder(&NODES)?;
        ensure(fencings()? == before, "a node was fenced")?;
        self.ran_once()
    }
}
