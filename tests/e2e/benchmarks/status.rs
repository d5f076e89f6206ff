//! Measures how long `paceline status` takes from start to end on a host of a running cluster. Then measures the
//! equivalent commands of Pacemaker on the same hosts in the same run, if they are installed.
//!
//! ```text
//! e2e status [--resources N] [--times N]
//! ```

use super::speed::{agents, apply, pacemaker_resources, wait_for};
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::pacemaker::{self, PacemakerCluster};
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

/// Equivalent commands of Pacemaker: command, program, and minimum factor by which `paceline status` is faster.
const THEIRS: [(&str, &str, f64); 2] =
    [("crm_mon -1", "/usr/sbin/crm_mon", 5.0), ("pcs status", "/usr/sbin/pcs", 50.0)];

/// Time limit for repeating a slow command.
const WAIT_TIMEOUT: Duration = Duration::from_secs(60);

struct StatusOptions {
    resources: usize,
    times: usize,
}

impl StatusOptions {
    fn read(mut words: impl Iterator<Item = String>) -> Result<StatusOptions, String> {
        let mut options = StatusOptions { resources: 100, times: 30 };
        while let Some(word) = words.next() {
            let number = words.next().and_then(|number| number.parse().ok()).filter(|number| *number > 0);
            let number = number.ok_or_else(|| format!("{word} requires a number"))?;
            match word.as_str() {
                "--resources" => options.resources = number,
                "--times" => options.times = number,
                other => return Err(format!("unknown option {other:?}")),
            }
        }
        Ok(options)
    }
}

/// Runs `e2e status`. Fails if `paceline status` is not faster by the required factors.
pub fn run(words: impl Iterator<Item = String>) -> ExitCode {
    match StatusOptions::read(words).and_then(|options| measure(&options)) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("status: {error}");
            ExitCode::FAILURE
        }
    }
}

fn measure(options: &StatusOptions) -> Result<bool, String> {
    let &StatusOptions { resources, times } = options;
    let hosts = Hosts::with_systemd("status", "", |machine| pacemaker::install_config(machine))?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    println!("{resources} resources on {} nodes; complete commands, one second apart", NODES.len());
    apply(&hosts, &agents(resources))?;
    wait_for(&hosts, resources)?;
    let socket = hosts.directory.join("bundle/alpha/control.sock");
    let command = format!("paceline --socket {} status", socket.display());
    let ours = median_duration(&hosts, "paceline status", &command, "r0 ", times)?;

    let peer = match PacemakerCluster::start(&hosts)? {
        Ok(peer) => peer,
        Err(reason) => {
            println!("not compared with Pacemaker: {reason}");
            return Ok(true);
        }
    };
    peer.replace_resources(&pacemaker_resources(resources))?;
    peer.wait_until_idle()?;
    let mut good = true;
    for (command, program, wanted) in THEIRS {
        if !Path::new(program).exists() {
            println!("not compared with {command}: {program} is not installed");
            continue;
        }
        let theirs = median_duration(&hosts, command, command, "r0\t", times)?;
        let ratio = theirs.as_secs_f64() / ours.as_secs_f64();
        println!("paceline status is {ratio:.1} times faster than {command} (at least {wanted:.0})");
        good &= ratio >= wanted;
    }
    Ok(good)
}

/// Returns the median duration of a command on the first host, measured by a shell there, with a second between the
/// runs: a daemon delays clients that connect without pauses. The output must contain `word`.
fn median_duration(hosts: &Hosts, name: &str, command: &str, word: &str, times: usize) -> Result<Duration, String> {
    let shown = hosts.run("alpha", &["sh", "-c", command])?;
    if !shown.contains(word) {
        return Err(format!("{name} does not show the resources:\n{shown}"));
    }
    let time_limit = WAIT_TIMEOUT.as_micros();
    let script = format!(
        "began=${{EPOCHREALTIME/./}}\nfor ((i = 0; i < {times}; i++)); do\n  a=${{EPOCHREALTIME/./}}\n  \
         {command} >/dev/null 2>&1 || exit 1\n  b=${{EPOCHREALTIME/./}}\n  echo $((b - a))\n  \
         sleep 1\n  ((b - began < {time_limit})) || break\ndone"
    );
    let output = hosts.run("alpha", &["env", "LC_ALL=C.UTF-8", "bash", "-c", &script])?;
    let mut micros: Vec<u64> = output.lines().filter_map(|line| line.parse().ok()).collect();
    micros.sort_unstable();
    let [Some(least), Some(most)] = [micros.first(), micros.last()] else { return Err(format!("{name}: {output}")) };
    let middle = micros[micros.len() / 2];
    let [least, shown, most] = [*least, middle, *most].map(|micros| micros as f64 / 1e3);
    println!("{name}: {shown:.1} ms ({least:.1} to {most:.1}, {} times)", micros.len());
    Ok(Duration::from_micros(middle))
}
