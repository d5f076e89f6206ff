//! `cargo xtask bench`: measures speed with real processes on this host.

mod corosync;
mod member;
mod paceline;
mod sandbox;
mod scale;
pub mod scheduler;
mod table;
mod watch;

use crate::forward::Forwarded;
use anyhow::{Context, Result, bail};
use clap::{Args, Subcommand};
use member::Member;
use std::time::{Duration, Instant};
use table::{Figures, Load, Table};
use test_network::Network;

/// Maximum number of bytes in flight from one sender at the highest rate, for paceline and corosync.
const WINDOW: u64 = 4 * 1024 * 1024;
/// Messages per second when measuring latency at low load.
const LOW_RATE: u64 = 200;
/// Time limit for members to form a view.
const VIEW_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Args)]
pub struct BenchOptions {
    #[command(subcommand)]
    what: Benchmark,
}

#[derive(Subcommand)]
enum Benchmark {
    /// Measure the failover of an address after a power cut (as root), and compare with keepalived
    Address(Forwarded),
    /// Measure the outage of the README's example, with fence_virsh (as root), and compare with Pacemaker
    Example(Forwarded),
    /// Measure the write outages of PostgreSQL (as root), and compare with Patroni
    Postgresql(Forwarded),
    /// Measure outages and writes of a volume (as root), and compare with DRBD by hand under Pacemaker
    Volumes(Forwarded),
    /// Measure many remote nodes under three members (as root), and compare with Pacemaker
    #[command(after_help = "[NODES[xRESOURCES]]... [--token=SECONDS] [--no-peer]")]
    Remote(Forwarded),
    /// Measure the ring in network namespaces (as root), and corosync with encryption if it is installed
    Ring(RingOptions),
    /// Measure the CPU time of small events and the memory of three daemons with up to thousands of resources
    Scale(scale::ScaleOptions),
    /// Count the instructions of the scheduler with valgrind and compare them with the recorded figures
    Scheduler(scheduler::SchedulerOptions),
    /// Measure how fast services start, fail over and recover on three hosts with systemd (as root), and compare with
    /// Pacemaker if it is installed
    #[command(after_help = "[--agents N,N] [--programs N] [--no-peer]")]
    Services(Forwarded),
    /// Measure outages and lost writes of the stacks in docs/stacks.md (as root), and compare with Pacemaker
    #[command(after_help = "[haproxy|redis|galera|paf|guest|nfs|drbd]... [--no-peer|--only-peer] [--all-steps]")]
    Stacks(Forwarded),
    /// Measure how fast `paceline status` shows a hundred resources on three hosts with systemd (as root), and compare
    /// with `crm_mon` and `pcs status` if they are installed
    #[command(after_help = "[--resources N] [--times N]")]
    Status(Forwarded),
    /// Measure how much clients slow down a cluster that starts hundreds of resources in a sandbox
    Watch(watch::WatchOptions),
}

#[derive(Args)]
struct RingOptions {
    /// Numbers of nodes
    #[arg(long, value_delimiter = ',', default_value = "2,3,5")]
    nodes: Vec<usize>,
    /// Message sizes in bytes
    #[arg(long, value_delimiter = ',', default_value = "64,1024,8192,61440,307200")]
    sizes: Vec<u64>,
    /// Seconds per measurement
    #[arg(long, default_value_t = 2.0)]
    seconds: f64,
    /// MTU of the network
    #[arg(long, default_value_t = 1500)]
    mtu: u16,
    /// Do not measure corosync
    #[arg(long)]
    no_peer: bool,
    /// Measure only corosync
    #[arg(long)]
    only_peer: bool,
}

/// A system under test: paceline or corosync.
trait System {
    /// Returns the system's name for the table of results.
    fn name(&self) -> &'static str;
    /// Starts a node on each host.
    fn start(&self, network: &Network) -> Result<Vec<Member>>;
    /// Returns `true` if the system supports messages of this size.
    fn supports_size(&self, size: u64) -> bool;
}

/// Runs a benchmark. Returns `true` if all measurements succeeded and no limit was exceeded.
pub fn run(options: &BenchOptions) -> Result<bool> {
    match &options.what {
        Benchmark::Address(words) => words.bench("address"),
        Benchmark::Example(words) => words.bench("example"),
        Benchmark::Postgresql(words) => words.bench("postgresql"),
        Benchmark::Remote(words) => words.bench("remote"),
        Benchmark::Ring(options) => bench_ring(options),
        Benchmark::Scale(options) => scale::run(options),
        Benchmark::Scheduler(options) => scheduler::run(options),
        Benchmark::Services(words) => words.bench("speed"),
        Benchmark::Stacks(words) => words.bench("stacks"),
        Benchmark::Status(words) => words.bench("status"),
        Benchmark::Volumes(words) => words.bench("volumes"),
        Benchmark::Watch(options) => watch::run(options),
    }
}

fn bench_ring(options: &RingOptions) -> Result<bool> {
    if !nix::unistd::geteuid().is_root() {
        bail!("network namespaces need root; run `cargo xtask bench ring` as root");
    }
    let mut systems: Vec<Box<dyn System>> = Vec::new();
    if !options.only_peer {
        systems.push(Box::new(paceline::Paceline::build(options.mtu)?));
    }
    if !options.no_peer {
        match corosync::Corosync::find()? {
            Ok(peer) => systems.push(Box::new(peer)),
            Err(reason) => println!("without corosync: {reason}"),
        }
    }
    let mut table = Table::default();
    for &count in &options.nodes {
        for system in &systems {
            measure(system.as_ref(), options, count, &mut table)?;
        }
    }
    println!("\n{table}");
    Ok(true)
}

fn create_network(count: usize, mtu: u16) -> Result<Network, String> {
    let network = Network::create(&(1..=count).map(|number| format!("n{number}")).collect::<Vec<_>>(), 1)?;
    for host in &network.hosts {
        network.ip(host, &format!("link set eth0 mtu {mtu}"))?;
        network.limit_packet_size(host, 0, mtu.into())?;
    }
    Ok(network)
}

fn measure(system: &dyn System, options: &RingOptions, count: usize, table: &mut Table) -> Result<()> {
    println!("{}: {count} nodes", system.name());
    let network = create_network(count, options.mtu).map_err(anyhow::Error::msg)?;
    let begin = Instant::now();
    let mut members = system.start(&network)?;
    let end = begin + VIEW_TIMEOUT;
    for member in &mut members {
        member.wait_for_view(count, end).with_context(|| format!("{} does not form a ring", system.name()))?;
    }
    println!("  in one view after {:.1} s", begin.elapsed().as_secs_f64());
    std::thread::sleep(Duration::from_secs(1));
    let millis = (options.seconds * 1000.0).round();
    measure_idle(&mut members, system, table)?;
    for &size in options.sizes.iter().filter(|size| system.supports_size(**size)) {
        for load in Load::ALL {
            let order = match load {
                Load::Low => format!("rate {size} {LOW_RATE} {millis}"),
                Load::One | Load::All => format!("flood {size} {millis} {WINDOW}"),
            };
            let senders = if load == Load::All { count } else { 1 };
            let figures = run_round(&mut members, &order, senders, size)
                .with_context(|| format!("{}, {count} nodes, {size} bytes, {load}", system.name()))?;
            println!("  {}", table.add(system.name(), count, size, load, figures));
        }
    }
    Ok(())
}

/// Measures the CPU time of idle nodes.
fn measure_idle(members: &mut [Member], system: &dyn System, table: &mut Table) -> Result<()> {
    let time = Duration::from_secs(5);
    let before = cpu_time(members)?;
    std::thread::sleep(time);
    let share = (cpu_time(members)? - before).as_secs_f64() / time.as_secs_f64();
    println!("  {}", table.add_idle(system.name(), members.len(), share));
    Ok(())
}

fn cpu_time(members: &[Member]) -> Result<Duration> {
    members.iter().map(Member::cpu_time).sum()
}

/// Sends an order to the first `senders` members and returns the worst figures of all members.
fn run_round(members: &mut [Member], order: &str, senders: usize, size: u64) -> Result<Figures> {
    for member in members.iter_mut() {
        member.send_order("reset")?;
        member.read_reply("ok")?;
    }
    let (begin, before) = (Instant::now(), cpu_time(members)?);
    for member in &mut members[..senders] {
        member.send_order(order)?;
    }
    let mut sent = 0;
    for member in &mut members[..senders] {
        sent += member.read_reply("sent")?[0];
    }
    let load = (cpu_time(members)? - before).as_secs_f64() / begin.elapsed().as_secs_f64();
    let mut worst = Figures::with_load(load);
    for member in members.iter_mut() {
        let mut got = Vec::new();
        // The last messages may still be on their way to the client.
        for _ in 0..500 {
            member.send_order("report")?;
            got = member.read_reply("got")?;
            if got[0] >= sent {
                break;
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        let [count, nanos, p50, p99, p999] = got[..] else { bail!("unexpected report of {}: {got:?}", member.name) };
        if count != sent {
            bail!("{} received {count} of {sent} messages", member.name);
        }
        worst.merge(&Figures::new(count, nanos, [p50, p99, p999], size));
    }
    if members.iter_mut().any(Member::view_changed) {
        bail!("the view changed during the measurement");
    }
    Ok(worst)
}
