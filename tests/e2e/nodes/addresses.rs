//! Hosts that lack addresses of their node when the daemon starts: the daemon uses the available addresses, reports the
//! missing ones, and uses them as soon as they are assigned.

use crate::harness::programs::{self, output, run};
use serde_json::Value;
use std::fs;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// Names of the hosts. Each host has an address in both networks.
const NODES: [&str; 2] = ["alpha", "beta"];

/// Timeout for each wait.
const WAIT_TIMEOUT: Duration = Duration::from_secs(20);

/// Polling interval for conditions without an event.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Two hosts that are connected by two networks.
struct Pair {
    directory: PathBuf,
    prefix: String,
    daemons: Vec<Child>,
}

/// Returns the address of a host in a network.
fn address(node: &str, network: usize) -> String {
    let number = NODES.iter().position(|name| *name == node).map_or(0, |at| at + 1);
    format!("10.78.{network}.{number}")
}

impl Pair {
    fn new() -> Result<Pair, String> {
        let directory = std::env::temp_dir().join(format!("paceline-e2e-addresses-{}", std::process::id()));
        // An earlier run with the same process ID may have left files.
        let _ = fs::remove_dir_all(&directory);
        fs::create_dir_all(&directory).map_err(|e| e.to_string())?;
        let pair = Pair { directory, prefix: format!("pa{}", std::process::id() % 100_000), daemons: Vec::new() };
        for node in NODES {
            run("ip", &["netns", "add", &pair.host(node)])?;
            run("ip", &["-n", &pair.host(node), "link", "set", "lo", "up"])?;
        }
        let (alpha, beta) = (pair.host("alpha"), pair.host("beta"));
        for (network, card) in [(1, "eth1"), (2, "eth2")] {
            let cable = ["link", "add", card, "type", "veth", "peer", "name", card, "netns", &beta];
            run("ip", &[&["-n", &alpha], cable.as_slice()].concat())?;
            for node in NODES {
                pair.assign_address(node, network)?;
                run("ip", &["-n", &pair.host(node), "link", "set", card, "up"])?;
            }
        }
        let nodes = NODES
            .map(|node| format!("[nodes.{node}]\naddresses = [\"{}\", \"{}\"]\n", address(node, 1), address(node, 2)));
        let file = pair.directory.join("cluster.toml");
        let text = format!("[cluster]\nname = \"pair\"\n{}[properties]\nfencing-enabled = false\n", nodes.concat());
        fs::write(&file, text).map_err(|e| e.to_string())?;
        let paceline = programs::directory().join("paceline");
        output(Command::new(paceline).args(["cluster", "init"]).arg(&file).arg("--out").arg(pair.bundle()))?;
        for node in NODES {
            let local = format!("node = \"{node}\"\nstate-directory = \"state\"\ncontrol-socket = \"control.sock\"\n");
            fs::write(pair.bundle().join(node).join("local.toml"), local).map_err(|e| e.to_string())?;
        }
        Ok(pair)
    }

    fn host(&self, node: &str) -> String {
        format!("{}-{node}", self.prefix)
    }

    fn bundle(&self) -> PathBuf {
        self.directory.join("bundle")
    }

    /// Assigns a host its address in a network.
    fn assign_address(&self, node: &str, network: usize) -> Result<(), String> {
        let (address, card) = (format!("{}/24", address(node, network)), format!("eth{network}"));
        run("ip", &["-n", &self.host(node), "addr", "add", &address, "dev", &card]).map(drop)
    }

    fn remove_address(&self, node: &str, network: usize) -> Result<(), String> {
        run("ip", &["-n", &self.host(node), "addr", "flush", "dev", &format!("eth{network}")]).map(drop)
    }

    fn start(&mut self, node: &str) -> Result<(), String> {
        let log = fs::File::create(self.directory.join(format!("{node}.log"))).map_err(|e| e.to_string())?;
        let daemon = Command::new("nsenter")
            .arg(format!("--net=/run/netns/{}", self.host(node)))
            .arg(programs::directory().join("pacelined"))
            .arg("--config")
            .arg(self.bundle().join(node).join("local.toml"))
            .stdin(Stdio::null())
            .stdout(log.try_clone().map_err(|e| e.to_string())?)
            .stderr(log)
            .spawn();
        self.daemons.push(daemon.map_err(|e| format!("cannot start the daemon of {node}: {e}"))?);
        Ok(())
    }

    fn ask(&self, node: &str, arguments: &[&str]) -> Result<String, String> {
        let socket = self.bundle().join(node).join("control.sock");
        let paceline = programs::directory().join("paceline");
        output(Command::new(paceline).args(arguments).env("PACELINE_SOCKET", socket).env("NO_COLOR", "1"))
    }

    /// Repeats a command until `right` accepts the output or error. Returns the time that this took.
    fn until(
        &self,
        node: &str,
        arguments: &[&str],
        right: impl Fn(&Result<String, String>) -> bool,
    ) -> Result<Duration, String> {
        let began = Instant::now();
        loop {
            let answer = self.ask(node, arguments);
            if right(&answer) {
                return Ok(began.elapsed());
            }
            if began.elapsed() > WAIT_TIMEOUT {
                let log = fs::read_to_string(self.directory.join(format!("{node}.log"))).unwrap_or_default();
                return Err(format!("{node}: {arguments:?} still returns {answer:?}\n{log}"));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}

/// Returns the state of each link to the other node from the output of `link status --json`.
fn link_states(answer: &Result<String, String>) -> Vec<bool> {
    let peers: Value = answer.as_ref().ok().and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
    let links = |peer: &Value| peer["links"].as_array().cloned().unwrap_or_default();
    let peer = peers.as_object().and_then(|peers| peers.values().next().map(links)).unwrap_or_default();
    peer.iter().map(|link| link["up"] == true).collect()
}

fn shows(answer: &Result<String, String>, words: &str) -> bool {
    let (Ok(text) | Err(text)) = answer;
    // `paceline` wraps long lines.
    text.split_whitespace().collect::<Vec<_>>().join(" ").contains(words)
}

/// Starts a node without its preferred address, then without any address.
pub fn missing() -> Result<(), String> {
    let mut pair = Pair::new()?;
    pair.remove_address("alpha", 1)?;
    pair.start("alpha")?;
    pair.start("beta")?;
    let links = ["link", "status", "--json"];
    pair.until("alpha", &links, |answer| link_states(answer) == [false, true])?;
    pair.until("alpha", &["status"], |answer| shows(answer, "alpha: address 10.78.1.1 is not assigned"))?;
    pair.until("alpha", &["ring", "status"], |answer| shows(answer, "This host does not have the address 10.78.1.1"))?;
    pair.assign_address("alpha", 1)?;
    let took = pair.until("alpha", &links, |answer| link_states(answer) == [true, true])?;
    println!("a link is up {} ms after its address was assigned", took.as_millis());
    pair.until("alpha", &["status"], |answer| !shows(answer, "is not assigned"))?;

    let mut alpha = pair.daemons.remove(0);
    alpha.kill().and_then(|()| alpha.wait()).map_err(|e| e.to_string())?;
    pair.remove_address("alpha", 1)?;
    pair.remove_address("alpha", 2)?;
    pair.start("alpha")?;
    let waits = "alpha cannot join yet: its host has none of the node's addresses: 10.78.1.1, 10.78.2.1";
    pair.until("alpha", &["status"], |answer| answer.is_err() && shows(answer, waits))?;
    pair.assign_address("alpha", 2)?;
    let took = pair.until("alpha", &links, |answer| link_states(answer) == [false, true])?;
    println!("a node without addresses joined {} ms after one was assigned", took.as_millis());
    Ok(())
}

/// Moves both hosts to other networks while their daemons are off. The nodes form a cluster again after an operator has
/// corrected the addresses on each of them.
pub fn moved() -> Result<(), String> {
    let mut pair = Pair::new()?;
    NODES.iter().try_for_each(|node| pair.start(node))?;
    let links = ["link", "status", "--json"];
    pair.until("alpha", &links, |answer| link_states(answer) == [true, true])?;
    for mut daemon in pair.daemons.drain(..) {
        daemon.kill().and_then(|()| daemon.wait()).map_err(|e| e.to_string())?;
    }
    for node in NODES {
        for network in [1, 2] {
            pair.remove_address(node, network)?;
            let (new, card) = (address(node, network).replace("10.78.", "10.79.") + "/24", format!("eth{network}"));
            run("ip", &["-n", &pair.host(node), "addr", "add", &new, "dev", &card])?;
        }
        pair.start(node)?;
    }
    let file = pair.directory.join("moved.toml");
    let path = file.display().to_string();
    for node in NODES {
        pair.until(node, &["status"], |answer| shows(answer, "paceline apply --offline FILE"))?;
        let text = pair.ask(node, &["config", "show"])?;
        fs::write(
            &file,
            text.replace("10.78.", "10.79.") + "[nodes.gamma]\naddresses = [\"10.79.1.3\", \"10.79.2.3\"]\n",
        )
        .map_err(|e| e.to_string())?;
        let refused = pair.ask(node, &["apply", "--offline", &path]);
        if refused.is_ok() || !shows(&refused, "node gamma: added") {
            return Err(format!("a node without quorum must not accept other changes: {refused:?}"));
        }
        fs::write(&file, text.replace("10.78.", "10.79.")).map_err(|e| e.to_string())?;
        pair.ask(node, &["apply", "--offline", &path])?;
    }
    let took = pair.until("alpha", &links, |answer| link_states(answer) == [true, true])?;
    println!("the nodes met again {} ms after the last one had its new addresses", took.as_millis());
    pair.until("beta", &["status"], |answer| answer.is_ok() && !shows(answer, "NO QUORUM"))?;
    let again = pair.ask("alpha", &["apply", "--offline", &path]);
    if again.is_ok() || !shows(&again, "not waiting for an address") {
        return Err(format!("a member must not change its file alone: {again:?}"));
    }
    Ok(())
}

impl Drop for Pair {
    fn drop(&mut self) {
        for daemon in &mut self.daemons {
            // The daemon may have exited already.
            let _ = daemon.kill();
            let _ = daemon.wait();
        }
        for node in NODES {
            let _ = run("ip", &["netns", "del", &self.host(node)]);
        }
        let _ = fs::remove_dir_all(&self.directory);
    }
}
