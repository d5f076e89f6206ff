//! Measures how fast services start and are restarted on three hosts with systemd. Then measures Pacemaker on the same
//! hosts in the same run, if it is installed.
//!
//! ```text
//! e2e speed [--agents N,N] [--programs N] [--no-peer]
//! ```

use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::pacemaker::{self, PacemakerCluster};
use crate::harness::systemd_host::SystemdHost;
use crate::harness::watch::now_ms;
use nix::sched::{CloneFlags, setns};
use std::fmt::Write as _;
use std::io::ErrorKind;
use std::net::{SocketAddr, TcpStream};
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Time limit for the start of all services.
const WAIT_TIMEOUT: Duration = Duration::from_secs(900);

/// Polling interval for the number of running services.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Number of measurements of each short time.
const TIMES: usize = 9;

/// One service of each kind whose failure is detected at once. Its main process is killed by name.
const VICTIMS: &str = r#"[resources.unit]
agent = "systemd:victim"

[resources.program]
run = "exec sleep 222222"

[resources.container]
image          = "localhost/victim:1"
engine-options = ["--network=none"]
"#;

/// Name of each of these services, with the pattern that finds its main process.
const KILLED: [(&str, &str); 3] =
    [("unit", "sleep 111111"), ("program", "^sleep 222222"), ("container", "while :; do sleep 333333")];

struct SpeedOptions {
    agents: Vec<usize>,
    programs: usize,
    peer: bool,
}

impl SpeedOptions {
    fn read(mut words: impl Iterator<Item = String>) -> Result<SpeedOptions, String> {
        let mut options = SpeedOptions { agents: vec![100], programs: 100, peer: true };
        while let Some(word) = words.next() {
            let mut numbers = || {
                let list = words.next().unwrap_or_default();
                let numbers: Result<Vec<usize>, _> = list.split(',').map(str::parse).collect();
                numbers.map_err(|_| format!("{word} requires numbers, not {list:?}"))
            };
            match word.as_str() {
                "--agents" => options.agents = numbers()?,
                "--programs" => options.programs = numbers()?[0],
                "--no-peer" => options.peer = false,
                other => return Err(format!("unknown option {other:?}")),
            }
        }
        Ok(options)
    }
}

/// Runs `e2e speed`.
pub fn run(words: impl Iterator<Item = String>) -> ExitCode {
    match SpeedOptions::read(words).and_then(|options| measure(&options)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("speed: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Times for the start of all services.
#[derive(Clone, Copy)]
struct StartTimes {
    took: Duration,
    /// Processor time of the daemons on all hosts.
    daemons: Duration,
}

fn measure(options: &SpeedOptions) -> Result<(), String> {
    let hosts = Hosts::with_systemd("speed", "", furnish)?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let call = time_of_a_call(&hosts)?;
    println!("one agent call: {:.1} ms with both cores busy", millis(call));
    let mut ours = Vec::new();
    for &count in &options.agents {
        let start = start_all(&hosts, &agents(count), count)?;
        // Each service needs a probe on each node and a start. Most first monitors run in the same period.
        let floor = |calls| (call * u32::try_from(calls * count).unwrap_or(u32::MAX)).as_secs_f64();
        let [least, most] = [1, 2].map(|more| floor(NODES.len() + more));
        println!("{count} shell agents: {start}; the agents alone need {least:.2} s, with first monitors {most:.2} s");
        ours.push(start);
    }
    let count = options.programs;
    let shell = start_all(&hosts, &agents(count), count)?;
    let programs = start_all(&hosts, &programs(count), count)?;
    let part = programs.took.as_secs_f64() / shell.took.as_secs_f64();
    println!("{count} shell agents: {shell}; {count} programs: {programs}, {:.0} % of the agents' time", part * 100.0);

    apply(&hosts, VICTIMS)?;
    for (name, process) in KILLED {
        let times = (0..TIMES).map(|_| measure_restart(&hosts, name, process)).collect::<Result<Vec<_>, _>>()?;
        println!("a killed {name}, until its restart begins: {}", Spread(times));
    }
    for agent in ["ocf:heartbeat:IPaddr2", "address"] {
        let params = format!("params = {{ ip = \"{SERVICE}\", cidr_netmask = 24, nic = \"eth0\" }}");
        apply(&hosts, &format!("[resources.vip]\nagent = \"{agent}\"\n{params}\ntarget-role = \"stopped\"\n"))?;
        let times = (0..TIMES).map(|_| reach_address(&hosts)).collect::<Result<Vec<_>, _>>()?;
        println!("{agent}, from the start to the client's first reply: {}", Spread(times));
    }

    if !options.peer {
        return Ok(());
    }
    let peer = match PacemakerCluster::start(&hosts)? {
        Ok(peer) => peer,
        Err(reason) => {
            println!("not compared with Pacemaker: {reason}");
            return Ok(());
        }
    };
    for (&count, ours) in options.agents.iter().zip(ours) {
        if count_running(&hosts) > 0 {
            peer.replace_resources("<resources/>")?;
            wait_for(&hosts, 0)?;
        }
        let theirs = start_all_of_peer(&hosts, &peer, count)?;
        let [took, daemons] = [(theirs.took, ours.took), (theirs.daemons, ours.daemons)]
            .map(|(theirs, ours)| theirs.as_secs_f64() / ours.as_secs_f64());
        println!(
            "{count} shell agents with Pacemaker: {theirs}: {took:.1} times the time, {daemons:.1} times the CPU time"
        );
    }
    Ok(())
}

impl std::fmt::Display for StartTimes {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:.2} s, the daemons {:.1} s", self.took.as_secs_f64(), self.daemons.as_secs_f64())
    }
}

fn millis(time: Duration) -> f64 {
    time.as_secs_f64() * 1000.0
}

/// Times that are printed as median, shortest and longest.
struct Spread(Vec<Duration>);

impl std::fmt::Display for Spread {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut times = self.0.clone();
        times.sort();
        let [least, middle, most] = [0, times.len() / 2, times.len() - 1].map(|at| millis(times[at]));
        write!(f, "{middle:.0} ms ({least:.0} to {most:.0})")
    }
}

fn furnish(machine: &mut SystemdHost) -> Result<(), String> {
    machine.write("etc/systemd/system/victim.service", "[Service]\nExecStart=/bin/sleep 111111\n")?;
    machine.install_podman("localhost/victim:1", "while :; do sleep 333333; done")?;
    pacemaker::install_config(machine)
}

/// Returns services that use the same agent as [`pacemaker_resources`]. Its state is a file in the host's `/run`.
pub fn agents(count: usize) -> String {
    (0..count).fold(String::new(), |mut text, number| {
        let _ = writeln!(text, "[resources.r{number}]\nagent = \"ocf:pacemaker:Dummy\"\nmonitor = \"10s\"");
        text
    })
}

fn programs(count: usize) -> String {
    (0..count).fold(String::new(), |mut text, number| {
        let _ = writeln!(text, "[resources.r{number}]\nrun = \": >/run/Dummy-r{number}.state; exec sleep infinity\"");
        text
    })
}

/// Returns the number of running services, according to their state files.
fn count_running(hosts: &Hosts) -> usize {
    let on = |node: &str| {
        let run = hosts.root_of(node).map(|root| root.join("run"));
        let files = run.and_then(|run| std::fs::read_dir(run).map_err(|error| error.to_string()));
        let named = |file: &std::fs::DirEntry| file.file_name().to_string_lossy().ends_with(".state");
        files.map_or(0, |files| files.flatten().filter(named).count())
    };
    NODES.iter().map(|node| on(node)).sum()
}

/// Waits until `count` services run.
pub fn wait_for(hosts: &Hosts, count: usize) -> Result<(), String> {
    let began = Instant::now();
    while count_running(hosts) != count {
        if began.elapsed() > WAIT_TIMEOUT {
            return Err(format!("{} of {count} services run after {WAIT_TIMEOUT:?}", count_running(hosts)));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Returns the processor time of all processes on all hosts whose names start with one of `names`.
fn processor_time(hosts: &Hosts, names: &[&str]) -> Result<Duration, String> {
    let mut ticks = 0_u64;
    for node in NODES {
        for line in hosts.run(node, &["sh", "-c", "cat /proc/[0-9]*/stat 2>/dev/null || :"])?.lines() {
            let Some((name, rest)) = line.split_once('(').and_then(|(_, rest)| rest.rsplit_once(')')) else { continue };
            if names.iter().any(|wanted| name.starts_with(wanted)) {
                let times = rest.split_whitespace().skip(11).take(2);
                ticks += times.filter_map(|time| time.parse::<u64>().ok()).sum::<u64>();
            }
        }
    }
    // The kernel always reports this in hundredths of a second.
    Ok(Duration::from_millis(ticks * 10))
}

/// Applies these services and waits until the cluster is idle.
pub fn apply(hosts: &Hosts, services: &str) -> Result<(), String> {
    let base = std::fs::read_to_string(hosts.directory.join("cluster.toml")).map_err(|error| error.to_string())?;
    let file = hosts.directory.join("next.toml");
    std::fs::write(&file, base + services).map_err(|error| error.to_string())?;
    hosts.paceline("alpha", &["apply", "--force", "--yes", &file.display().to_string()])?;
    hosts.paceline("alpha", &["wait", "--timeout", "15m"]).map(drop)
}

/// Measures the time from `apply` until all services run, then removes the services.
fn start_all(hosts: &Hosts, services: &str, count: usize) -> Result<StartTimes, String> {
    let before = processor_time(hosts, &["pacelined"])?;
    let began = Instant::now();
    std::thread::scope(|scope| {
        let applied = scope.spawn(|| apply(hosts, services));
        let counted = wait_for(hosts, count);
        let took = began.elapsed();
        applied.join().map_err(|_| "apply panicked".to_owned())??;
        counted?;
        let daemons = processor_time(hosts, &["pacelined"])?.saturating_sub(before);
        apply(hosts, "")?;
        // The programs do not delete their state files.
        for node in NODES {
            hosts.run(node, &["sh", "-c", "rm -f /run/Dummy-*.state"])?;
        }
        Ok(StartTimes { took, daemons })
    })
}

/// Returns the same services as [`agents`], for Pacemaker.
pub fn pacemaker_resources(count: usize) -> String {
    let resources = (0..count).fold(String::new(), |mut text, number| {
        let _ = writeln!(
            text,
            "<primitive id=\"r{number}\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><operations>\
             <op id=\"r{number}-m\" name=\"monitor\" interval=\"10s\"/></operations></primitive>"
        );
        text
    });
    format!("<resources>{resources}</resources>")
}

/// Like [`start_all`], with Pacemaker. The services keep running, because stopping hundreds of them takes minutes.
fn start_all_of_peer(hosts: &Hosts, peer: &PacemakerCluster<'_>, count: usize) -> Result<StartTimes, String> {
    let before = processor_time(hosts, &pacemaker::DAEMONS)?;
    let began = Instant::now();
    peer.replace_resources(&pacemaker_resources(count))?;
    wait_for(hosts, count)?;
    Ok(StartTimes {
        took: began.elapsed(),
        daemons: processor_time(hosts, &pacemaker::DAEMONS)?.saturating_sub(before),
    })
}

/// Returns the time for one agent call on a host with both cores busy.
fn time_of_a_call(hosts: &Hosts) -> Result<Duration, String> {
    const CALLS: u32 = 200;
    let call = "OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=x /usr/lib/ocf/resource.d/pacemaker/Dummy monitor";
    let all = format!("seq {CALLS} | xargs -P 2 -I N sh -c '{call} >/dev/null 2>&1; :'");
    let began = Instant::now();
    hosts.run("alpha", &["sh", "-c", &all])?;
    Ok(began.elapsed() / CALLS)
}

/// Returns the time of an event since `since` whose text starts with `words`.
fn event_time(hosts: &Hosts, since: u64, words: &str) -> Result<u64, String> {
    let began = Instant::now();
    loop {
        for line in hosts.paceline("alpha", &["events", "--json"])?.lines() {
            let event: serde_json::Value = serde_json::from_str(line).map_err(|error| error.to_string())?;
            let at = event["wall_ms"].as_u64().unwrap_or_default();
            if at >= since && event["text"].as_str().is_some_and(|text| text.starts_with(words)) {
                return Ok(at);
            }
        }
        if began.elapsed() > Duration::from_secs(30) {
            return Err(format!("no event starts with {words:?}\n{}", hosts.logs()));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Kills the main process of a service. Returns the time until its restart begins.
fn measure_restart(hosts: &Hosts, name: &str, process: &str) -> Result<Duration, String> {
    hosts.paceline("alpha", &["wait"])?;
    // Without earlier failures the restart is not delayed, and the service does not move.
    hosts.paceline("alpha", &["resource", "cleanup", name, "--wait"])?;
    let find = |node| Some((node, hosts.run(node, &["pgrep", "-f", process]).ok()?.trim().to_owned()));
    let (node, pid) = NODES.into_iter().find_map(find).ok_or(format!("{name} does not run"))?;
    let since = now_ms();
    hosts.run(node, &["kill", "-KILL", &pid])?;
    let began = event_time(hosts, since, &format!("start {name} on"))?;
    Ok(Duration::from_millis(began - since))
}

/// Returns the time from the start of the address until a client gets a reply from it.
fn reach_address(hosts: &Hosts) -> Result<Duration, String> {
    let client =
        std::fs::File::open(format!("/run/netns/{}", hosts.network_of("client"))).map_err(|e| e.to_string())?;
    let since = now_ms();
    let asking = std::thread::spawn(move || {
        // The network namespace is that of this thread only.
        setns(client, CloneFlags::CLONE_NEWNET).map_err(|error| error.to_string())?;
        let address: SocketAddr = format!("{SERVICE}:9").parse().expect("a literal address");
        let began = Instant::now();
        while began.elapsed() < Duration::from_secs(30) {
            // No program uses this port: a refused connection shows that the address works.
            match TcpStream::connect_timeout(&address, Duration::from_millis(5)) {
                Err(error) if error.kind() == ErrorKind::ConnectionRefused => return Ok(now_ms()),
                _ => {}
            }
        }
        Err(format!("{SERVICE} does not reply"))
    });
    hosts.paceline("alpha", &["resource", "enable", "vip"])?;
    let answered = asking.join().map_err(|_| "the client panicked".to_owned())??;
    let ordered = event_time(hosts, since, "start vip on")?;
    hosts.paceline("alpha", &["resource", "disable", "vip", "--wait"])?;
    Ok(Duration::from_millis(answered.saturating_sub(ordered)))
}
