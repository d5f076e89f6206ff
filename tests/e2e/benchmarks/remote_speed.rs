//! Measures three members with many remote nodes, each with ten resources: cold start, idle cost, loss of a remote
//! node, and loss of the DC. Then measures Pacemaker with the same hosts, agent, fence device and token timeout.
//!
//! ```text
//! e2e remote [--no-peer] [--token=SECONDS] NODES[xRESOURCES]...
//! ```
//!
//! The hosts share the processors of one machine. `4x250` means four remote nodes with 250 resources each.

mod peer;

use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs;
use crate::harness::systemd_host::SystemdHost;
use std::fmt::Write;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Number of remote nodes, and of the resources on each.
#[derive(Clone, Copy)]
struct Size {
    count: usize,
    each: usize,
}

/// Time for which the idle cost is measured.
const IDLE: Duration = Duration::from_secs(10);

/// Timeout for each step.
const TIMEOUT: Duration = Duration::from_secs(300);

/// Agent whose services are files, so that the time of the cluster manager counts.
const AGENT: &str = r#"#!/bin/sh
file=/run/services/$OCF_RESOURCE_INSTANCE
case $1 in
start) : >"$file" ;;
stop) rm -f "$file" ;;
monitor) [ -e "$file" ] || exit 7 ;;
meta-data) echo '<resource-agent name="File"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
*) exit 3 ;;
esac
"#;

/// Path of [`AGENT`] below the root of the OCF agents.
const AGENT_PATH: &str = "resource.d/bench/File";

/// Cluster manager that is measured.
trait Manager {
    /// Starts the hosts of the members, with the configuration but without daemons.
    fn prepare(&self, size: Size) -> Result<Hosts, String>;
    /// Returns the command of the daemon on a remote node.
    fn remote_daemon(&self, node: &str) -> String;
    /// Returns the units of a member.
    fn units(&self) -> &'static str;
    /// Waits until the cluster is idle, and returns its DC.
    fn wait_until_idle(&self, hosts: &Hosts) -> Result<String, String>;
}

/// Steps that are timed.
const STEPS: [&str; 3] = ["cold start", "loss of a remote node", "loss of the DC and a remote node"];

/// Runs `e2e remote`.
pub fn run(words: impl Iterator<Item = String>) -> ExitCode {
    let (mut token, mut peer, mut counts) = (Duration::from_secs(1), true, Vec::new());
    for word in words {
        match word.strip_prefix("--token=").map(str::parse) {
            Some(Ok(seconds)) => token = Duration::from_secs(seconds),
            _ if word == "--no-peer" => peer = false,
            _ => counts.push(word),
        }
    }
    if counts.is_empty() {
        counts = vec!["10".to_owned(), "50".to_owned()];
    }
    let measured = counts.iter().try_for_each(|count| {
        let (nodes, each) = count.split_once('x').unwrap_or((count, "10"));
        let (Ok(count @ 4..=400), Ok(each)) = (nodes.parse(), each.parse()) else {
            return Err(format!("expected 4 to 400 remote nodes, as in 50 or 4x250, not {count}"));
        };
        println!("{count} remote nodes with {} resources, paceline:", count * each);
        let ours = measure(&Paceline { token }, Size { count, each })?;
        if peer {
            println!("{count} remote nodes, Pacemaker:");
            match measure(&peer::Pacemaker { token }, Size { count, each }) {
                Ok(theirs) => (0..STEPS.len()).for_each(|at| {
                    println!("  {}: paceline is {:.1} times as fast", STEPS[at], theirs[at].div_duration_f64(ours[at]));
                }),
                Err(error) => println!("  not completed: {error}"),
            }
        }
        Ok(())
    });
    measured.inspect_err(|error| eprintln!("remote: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

/// Command that makes both networks of [`address`] local.
const ROUTE: &str = "ip route replace 10.77.0.0/16 dev eth0";

fn address(at: usize) -> String {
    format!("10.77.{}.{}", at / 200 * 9, 51 + at % 200)
}

/// Returns the resources, each with its own node and the next one. They are probed only there, and monitored hourly.
fn resources(Size { count, each }: Size) -> impl Iterator<Item = (String, [(usize, u32); 2])> {
    (0..count).flat_map(move |at| {
        (0..each).map(move |number| (format!("s{at}-{number}"), [(at, 100), ((at + 1) % count, 1)]))
    })
}

fn write_program(path: &Path, text: &str) -> Result<(), String> {
    fs::create_dir_all(path.parent().unwrap_or(path))
        .and_then(|()| fs::write(path, text))
        .and_then(|()| fs::set_permissions(path, fs::Permissions::from_mode(0o755)))
        .map_err(|error| format!("{}: {error}", path.display()))
}

/// Installs the agent on a member, and keeps `pacelined` from starting at boot.
fn prepare_member(machine: &SystemdHost) -> Result<(), String> {
    write_program(&machine.file(&format!("usr/lib/ocf/{AGENT_PATH}")), AGENT)?;
    let unit = format!("[Unit]\nConditionPathExists=/run/begun\n[Service]\nExecStartPre=+{ROUTE}\n");
    machine.write("etc/systemd/system/pacelined.service.d/wait.conf", &unit)
}

struct Paceline {
    token: Duration,
}

impl Manager for Paceline {
    fn prepare(&self, size: Size) -> Result<Hosts, String> {
        let names: Vec<String> = (0..size.count).map(|at| format!("r{at}")).collect();
        let mut text =
            format!("[fencing.far]\nagent = 'fence_hosts'\nparams.directory = '@DIRECTORY@'\nnodes = {names:?}\n");
        for (at, name) in names.iter().enumerate() {
            let _ = writeln!(
                text,
                "[nodes.{name}]\naddresses = ['{}']\nrole = 'remote'\nall-resources = true",
                address(at)
            );
        }
        for (name, nodes) in resources(size) {
            let _ = writeln!(text, "[resources.{name}]\nagent = 'ocf:bench:File'\nmonitor = '1h'");
            for (node, score) in nodes {
                let place = format!("node = 'r{node}'\nscore = {score}\ndiscovery = 'exclusive'");
                let _ = writeln!(text, "[[location]]\nresource = '{name}'\n{place}");
            }
        }
        let hosts = Hosts::with_systemd("remote-speed", &text, |machine| prepare_member(machine))?;
        // In this order, the files of the remote nodes equal the one that the members send.
        let name = "name = \"e2e\"\n";
        let options = format!("{name}token = \"{}s\"\n", self.token.as_secs());
        for node in names.iter().map(String::as_str).chain(NODES) {
            let file = hosts.directory.join("bundle").join(node).join("first-start.toml");
            let written = fs::read_to_string(&file).and_then(|text| {
                let text = text.replacen(name, &options, 1);
                fs::write(&file, text)
            });
            written.map_err(|error| error.to_string())?;
        }
        Ok(hosts)
    }

    fn remote_daemon(&self, node: &str) -> String {
        let daemon = programs::directory().join("pacelined");
        format!("{} --config @DIRECTORY@/bundle/{node}/local.toml", daemon.display())
    }

    fn units(&self) -> &'static str {
        "pacelined"
    }

    fn wait_until_idle(&self, hosts: &Hosts) -> Result<String, String> {
        hosts.paceline("alpha", &["wait", "--timeout", "300s"])?;
        let status = serde_json::from_str::<serde_json::Value>(&hosts.paceline("alpha", &["status", "--json"])?);
        Ok(status.map_err(|error| error.to_string())?["dc"].as_str().unwrap_or_default().to_owned())
    }
}

/// Waits until the resources of the remote node `home` run on the remote node `at`.
fn wait_for_resources(hosts: &Hosts, began: Instant, each: usize, home: usize, at: usize) -> Result<(), String> {
    for number in 0..each {
        while !hosts.directory.join(format!("services/r{at}/s{home}-{number}")).exists() {
            if !hosts.is_on(&format!("r{at}")) {
                return Err(format!("r{at} was fenced although it was healthy"));
            }
            if began.elapsed() > TIMEOUT {
                return Err(format!("s{home}-{number} does not run on r{at} after {} s", TIMEOUT.as_secs()));
            }
            std::thread::sleep(Duration::from_millis(5));
        }
    }
    Ok(())
}

/// Returns the processor time of the cluster manager's processes on a host, and their private memory in KiB.
fn usage(hosts: &Hosts, node: &str) -> Result<(Duration, u64), String> {
    let number = |text: &str| text.split_whitespace().next().and_then(|word| word.parse::<u64>().ok());
    let (mut nanos, mut private) = (0, 0);
    for process in hosts.processes(node)?.iter().map(|pid| Path::new("/proc").join(pid)) {
        let read = |name: &str| fs::read_to_string(process.join(name)).unwrap_or_default();
        if !["pacelined", "pacemaker", "corosync"].iter().any(|name| read("comm").starts_with(name)) {
            continue;
        }
        let tasks = fs::read_dir(process.join("task")).into_iter().flatten().flatten();
        nanos += tasks.filter_map(|task| number(&fs::read_to_string(task.path().join("schedstat")).ok()?)).sum::<u64>();
        let memory = read("smaps_rollup");
        let lines = memory.lines().filter(|line| line.starts_with("Private_"));
        private += lines.filter_map(|line| number(line.split_once(':')?.1)).sum::<u64>();
    }
    Ok((Duration::from_nanos(nanos), private))
}

fn print_idle_cost(hosts: &Hosts, member: &str, count: usize) -> Result<(), String> {
    let before = [usage(hosts, "r0")?.0, usage(hosts, member)?.0];
    std::thread::sleep(IDLE);
    let [(remote, memory), (member, _)] = [usage(hosts, "r0")?, usage(hosts, member)?];
    let percent = |used: Duration| 100.0 * used.div_duration_f64(IDLE);
    let (remote, member) = (percent(remote.saturating_sub(before[0])), percent(member.saturating_sub(before[1])));
    let each = member / count as f64;
    println!(
        "  idle: a remote node {memory} KiB and {remote:.3} % of a core; a member {member:.3} %, {each:.4} % for each"
    );
    Ok(())
}

/// Returns the time of each of the [`STEPS`].
fn measure(manager: &dyn Manager, size @ Size { count, each }: Size) -> Result<[Duration; 3], String> {
    let mut hosts = manager.prepare(size)?;
    write_program(&hosts.directory.join("ocf").join(AGENT_PATH), AGENT)?;
    for (at, node) in (0..count).map(|at| (at, format!("r{at}"))) {
        let script = format!(
            "{ROUTE}; mkdir -p @DIRECTORY@/services/{node}; ln -s @DIRECTORY@/services/{node} /run/services\n\
             mount --bind @DIRECTORY@/ocf /usr/lib/ocf; mount -t tmpfs none /dev/shm\n{} & wait",
            manager.remote_daemon(&node)
        );
        hosts.add_light_host(&node, &address(at), &script)?;
    }
    let timed = |step: usize, run: &dyn Fn(Instant) -> Result<(), String>| {
        let began = Instant::now();
        run(began)?;
        println!("  {}: {} ms", STEPS[step], began.elapsed().as_millis());
        Ok::<_, String>(began.elapsed())
    };
    NODES.iter().try_for_each(|node| hosts.run(node, &["touch", "/run/begun"]).map(drop))?;
    // The hosts may still be booting.
    let start =
        format!("for try in $(seq 50); do systemctl start --no-block {} && break; sleep 0.1; done", manager.units());
    let cold = timed(0, &|began| {
        NODES.iter().try_for_each(|node| hosts.run(node, &["sh", "-c", &start]).map(drop))?;
        (0..count).try_for_each(|at| wait_for_resources(&hosts, began, each, at, at))
    })?;
    let dc = manager.wait_until_idle(&hosts)?;
    print_idle_cost(&hosts, NODES.into_iter().find(|node| *node != dc).unwrap_or_default(), count)?;
    println!("  memory of the DC: {} MiB", usage(&hosts, &dc)?.1 / 1024);
    if let Some(fenced) =
        (0..count).map(|at| format!("r{at}")).chain(NODES.map(str::to_owned)).find(|it| !hosts.is_on(it))
    {
        return Err(format!("{fenced} was fenced although it was healthy"));
    }
    // The time since the last heartbeat differs from loss to loss.
    let mut losses = Vec::new();
    for at in [0, 4, 6, 8].into_iter().filter(|at| at + 1 < count) {
        let cut = || hosts.cut_power(&format!("r{at}"));
        losses.push(timed(1, &|began| cut().and_then(|()| wait_for_resources(&hosts, began, each, at, at + 1)))?);
        manager.wait_until_idle(&hosts)?;
    }
    let (one, dc) = (losses.iter().sum::<Duration>().div_f64(losses.len() as f64), manager.wait_until_idle(&hosts)?);
    let both = timed(2, &|began| {
        [dc.as_str(), "r2"].iter().try_for_each(|node| hosts.cut_power(node))?;
        wait_for_resources(&hosts, began, each, 2, 3)
    })?;
    Ok([cold, one, both])
}
