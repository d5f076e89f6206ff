//! Hosts whose watchdogs are their only fence devices: a host that is isolated or hangs is reset, and the others wait
//! for that. The watchdogs are files that are checked from outside, because this kernel has none.

use crate::harness::hosts::{self, Hosts, NODES};
use crate::harness::programs::run;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Files that the test requires.
pub const FILES: &[&str] = &["/usr/sbin/nft"];

/// Time without a heartbeat after which a watchdog resets its host.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum time until an isolated or hung host is off. A host sends its last heartbeat when it detects the failure.
pub const BOUND: Duration = Duration::from_secs(8);

/// Polling interval for conditions without an event.
pub const POLL_INTERVAL: Duration = Duration::from_millis(20);

fn cluster() -> String {
    let device = |node: &str| {
        format!(
            "[fencing.{node}-dog]\nagent = \"watchdog\"\nnodes = [\"{node}\"]\n\
             params = {{ device = \"@DIRECTORY@/{node}.dog\", timeout = 5 }}\n"
        )
    };
    // Each host has its own /run. On gamma the service takes long to stop. Otherwise gamma would stop it in time, and
    // would not be reset.
    let web = "[resources.web]\nstart = \"touch /run/web\"\nstop = \"[ $PACELINE_NODE != gamma ] || sleep 15; rm -f /run/web\"\n\
               check = \"test -e /run/web\"\nmonitor = \"1s\"\nprefer = { gamma = 100 }\nstickiness = 0\n";
    NODES.map(device).concat() + web
}

/// Resets hosts whose watchdogs get no heartbeats.
pub struct Watchdogs {
    ended: Arc<AtomicBool>,
    resets: Arc<Mutex<BTreeMap<&'static str, Instant>>>,
    thread: Option<JoinHandle<()>>,
}

impl Watchdogs {
    /// Starts to check the watchdogs. `hosts` is the directory of the hosts, `devices` that of the watchdog files.
    pub fn start(hosts: PathBuf, devices: PathBuf) -> Watchdogs {
        let (ended, resets) = (Arc::new(AtomicBool::new(false)), Arc::default());
        let (over, noted): (_, Arc<Mutex<BTreeMap<&str, Instant>>>) = (ended.clone(), Arc::clone(&resets));
        let thread = std::thread::spawn(move || {
            while !over.load(Ordering::Relaxed) {
                for node in
                    NODES.into_iter().chain([hosts::FAR]).filter(|node| is_silent(&devices.join(format!("{node}.dog"))))
                {
                    let _ = hosts::power_off(&hosts, node);
                    let _ = fs::write(devices.join(format!("{node}.dog")), "");
                    noted.lock().expect("no thread panics while it holds the lock").insert(node, Instant::now());
                }
                std::thread::sleep(POLL_INTERVAL);
            }
        });
        Watchdogs { ended, resets, thread: Some(thread) }
    }

    /// Returns the time at which a host was reset, if it was since the last call.
    pub fn reset(&self, node: &str) -> Option<Instant> {
        self.resets.lock().expect("no thread panics while it holds the lock").remove(node)
    }
}

impl Drop for Watchdogs {
    fn drop(&mut self) {
        self.ended.store(true, Ordering::Relaxed);
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

/// Returns `true` if a watchdog is armed and got no heartbeat within its timeout.
fn is_silent(device: &Path) -> bool {
    let heard = fs::metadata(device).and_then(|known| known.modified()).ok().and_then(|at| at.elapsed().ok());
    let reported = fs::read(device).unwrap_or_default();
    reported.last().is_some_and(|last| *last != b'V') && heard.is_some_and(|since| since > TIMEOUT)
}

/// Waits until all nodes can be fenced, and for the moves that follow: a node gets services only after that.
fn wait_until_armed(hosts: &Hosts) -> Result<(), String> {
    hosts.wait_until_idle("alpha", NODES.len())?;
    let began = Instant::now();
    while hosts.paceline("alpha", &["fencing", "status"])?.matches("can be fenced now").count() != NODES.len() {
        if began.elapsed() > 4 * BOUND {
            return Err(format!("not all watchdogs are armed\n{}", hosts.paceline("alpha", &["fencing", "status"])?));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    hosts.wait_until_idle("alpha", NODES.len())
}

/// Makes gamma fail through `lose`: it must be reset in time, and only then may its service start on another node.
fn check_reset(
    hosts: &mut Hosts,
    dogs: &Watchdogs,
    what: &str,
    lose: impl Fn(&Hosts) -> Result<(), String>,
) -> Result<(), String> {
    let runs_on = |hosts: &Hosts, node: &str| {
        let status = hosts.paceline("alpha", &["status"]).unwrap_or_default();
        status.lines().any(|line| line.split_whitespace().take(3).eq(["web", "started", node]))
    };
    wait_until_armed(hosts)?;
    if !runs_on(hosts, "gamma") {
        return Err(format!("web is not on gamma\n{}", hosts.logs()));
    }
    let began = Instant::now();
    lose(hosts)?;
    let off = loop {
        if let Some(off) = dogs.reset("gamma") {
            break off;
        }
        if runs_on(hosts, "alpha") || runs_on(hosts, "beta") {
            return Err(format!("{what}: web was started on another node before gamma was off"));
        }
        if began.elapsed() > BOUND {
            return Err(format!("{what}: gamma is still on after {BOUND:?}\n{}", hosts.logs()));
        }
        std::thread::sleep(POLL_INTERVAL);
    };
    while !runs_on(hosts, "alpha") && !runs_on(hosts, "beta") {
        if began.elapsed() > 4 * BOUND {
            return Err(format!("{what}: web is not started on another node\n{}", hosts.logs()));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    let (off, again) = ((off - began).as_millis(), began.elapsed().as_millis());
    println!("{what}: off after {off} ms, its service runs on another node after {again} ms");
    Ok(())
}

/// Sends a signal to the daemon of a node, but not to its parent processes.
fn signal(hosts: &Hosts, node: &str, signal: &str) -> Result<(), String> {
    let daemon = format!("^[^ ]*pacelined --config {}/bundle/{node}", hosts.directory.display());
    run("pkill", &[signal, "-f", &daemon]).map(drop)
}

/// Tests an isolated host, one with a hung daemon, and one that leaves cleanly.
pub fn everything() -> Result<(), String> {
    let mut hosts = Hosts::with("watchdogs", &[], &cluster())?;
    for node in NODES {
        fs::write(hosts.directory.join(format!("{node}.dog")), "").map_err(|error| error.to_string())?;
    }
    let dogs = Watchdogs::start(hosts.directory.clone(), hosts.directory.clone());
    wait_until_armed(&hosts)?;
    let status = hosts.paceline("alpha", &["fencing", "status"])?;
    if status.contains("works") || !status.contains("armed, reset not checked") {
        return Err(format!("a check claims that a watchdog resets its host\n{status}"));
    }

    let cable = |hosts: &Hosts, state: &str| {
        let (switch, cable) = (hosts.network_of("sw"), hosts.network_of("gamma"));
        run("ip", &["-n", &switch, "link", "set", &cable, state]).map(drop)
    };
    check_reset(&mut hosts, &dogs, "isolated", |hosts| cable(hosts, "down"))?;
    hosts.boot("gamma")?;
    check_reset(&mut hosts, &dogs, "hung daemon", |hosts| signal(hosts, "gamma", "-STOP"))?;
    hosts.boot("gamma")?;
    wait_until_armed(&hosts)?;

    signal(&hosts, "beta", "-TERM")?;
    hosts.wait_until_idle("alpha", 2)?;
    std::thread::sleep(TIMEOUT + Duration::from_secs(1));
    match dogs.reset("beta") {
        Some(_) => Err("a node that had left cleanly was reset".to_owned()),
        None => Ok(()),
    }
}
