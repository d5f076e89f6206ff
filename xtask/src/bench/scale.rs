//! `cargo xtask bench scale`: measures how the cost of one small event grows with the number of resources.

use super::sandbox::{NODES, SandboxCluster};
use crate::workspace::build_release;
use anyhow::{Context, Result, ensure};
use clap::Args;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

/// Time after an event that still counts, for the work that follows the reply.
const AFTERMATH: Duration = Duration::from_millis(300);

#[derive(Args)]
pub struct ScaleOptions {
    /// Numbers of resources
    #[arg(long, value_delimiter = ',', default_value = "30,300,3000")]
    sizes: Vec<usize>,
    /// Use OCF agents with clones and colocations (as root), instead of programs in groups
    #[arg(long)]
    agents: bool,
    /// Keep each core busy while all resources start
    #[arg(long)]
    busy: bool,
    /// Token timeout
    #[arg(long, default_value = "1s")]
    token: String,
    /// Directory of the programs to measure [default: a release build of this source tree]
    #[arg(long)]
    programs: Option<PathBuf>,
    /// Directory of the programs of another build, to compare with
    #[arg(long)]
    baseline: Option<PathBuf>,
}

/// Results by their names, which include the unit.
type Figures = Vec<(&'static str, f64)>;

/// Runs the benchmark. Fails if the load changes the view of the ring, as any fencing does.
pub fn run(options: &ScaleOptions) -> Result<bool> {
    let programs = options.programs.clone().map_or_else(build_release, Ok)?;
    for &size in &options.sizes {
        println!("{size} resources on {} nodes (a minute or more for each build) ...", NODES.len());
        let figures = measure(&programs, size, options)?;
        let baseline = options.baseline.as_ref().map(|it| measure(it, size, options)).transpose();
        for (at, (name, value)) in figures.iter().enumerate() {
            let before = baseline.iter().flatten().map(|it| it[at].1).next();
            let ratio = before.map(|it| format!("   baseline {it:>9.1}   ratio {:.2}", value / it));
            println!("  {name:<38}{value:>9.1}{}", ratio.unwrap_or_default());
        }
        baseline.context("cannot measure the baseline")?;
    }
    Ok(true)
}

/// Returns `size` resources, and the program `one` with this priority.
fn resources(cluster: &SandboxCluster, size: usize, agents: bool, priority: usize) -> String {
    let directory = cluster.services_directory().display().to_string();
    let mut text =
        format!("[resources.one]\nrun = 'echo $$ >{directory}/one; exec sleep 7000001'\npriority = {priority}\n");
    for at in 0..size {
        text += &format!("[resources.r{at}]\n");
        if agents {
            text +=
                &format!("agent = 'ocf:paceline-bench:service'\nparams.state = '{directory}/r{at}'\nmonitor = '60s'\n");
            text += &match at % 50 {
                0 => format!("[clones.c{at}]\nresource = 'r{at}'\n"),
                1 => format!("with = 'c{}'\n", at - 1),
                _ if at % 2 == 1 => format!("with = 'r{}'\n", at - 1),
                _ => String::new(),
            };
        } else {
            text += &format!("run = '/bin/sleep {}'\n", 8_000_000 + at);
            let members = |first| [0, 1, 2, 3].map(|it| format!("r{}", first + it));
            text.extend((at % 4 == 3).then(|| format!("[groups.g{at}]\nmembers = {:?}\n", members(at - 3))));
        }
    }
    text
}

fn measure(programs: &Path, size: usize, options: &ScaleOptions) -> Result<Figures> {
    let cluster = SandboxCluster::start(programs, &options.token, options.agents)?;
    let (mut daemons, views) = (Daemons::find(&cluster)?, cluster.count_views()?);
    let run = |words: &str| cluster.run_paceline(&Vec::from_iter(words.split(' '))).map(drop);
    let wait = |()| run("wait --timeout 15m");
    let apply = |priority| cluster.apply(&resources(&cluster, size, options.agents, priority)).and_then(wait);
    let recover = |_| {
        let pid = fs::read_to_string(cluster.services_directory().join("one"))?;
        ensure!(Command::new("kill").args(["-KILL", pid.trim()]).status()?.success(), "cannot kill process {pid}");
        sleep(Duration::from_millis(50));
        wait(()).and_then(|()| run("resource cleanup one")).and_then(wait)
    };
    let idle = |seconds| {
        sleep(Duration::from_secs(seconds));
        Ok(())
    };
    let mut figures = vec![("start all, CPU ms", with_busy_cores(options.busy, || daemons.cpu_ms(1, apply))?)];
    idle(12)?;
    figures.extend([
        ("idle for 20 s, CPU ms", daemons.cpu_ms(1, |_| idle(20))?),
        // Within one second, the daemon would send the same reply again.
        ("status, CPU ms", median((0..5).map(|_| idle(1).and_then(|()| daemons.cpu_ms(1, |_| run("status")))))?),
        (
            "set an attribute, CPU ms",
            daemons.cpu_ms(5, |at| run(&format!("node attribute alpha load {at}")).and_then(wait))?,
        ),
        ("restart one, CPU ms", daemons.cpu_ms(5, |_| run("resource restart one --wait"))?),
        ("edit one line, CPU ms", daemons.cpu_ms(5, |at| apply(at + 1))?),
        ("recover and clean up one, CPU ms", daemons.cpu_ms(3, recover)?),
    ]);
    let mut slowest = Duration::ZERO;
    for _ in 0..10 {
        let began = Instant::now();
        run("status")?;
        slowest = slowest.max(began.elapsed());
    }
    figures.push(("slowest of ten status in a row, ms", slowest.as_secs_f64() * 1e3));
    figures.push(("memory of the largest daemon, MiB", daemons.largest_mib()));
    idle(6)?;
    figures.push(("the same at rest, MiB", daemons.largest_mib()));
    ensure!(cluster.count_views()? == views, "the view has changed with {size} resources");
    Ok(figures)
}

fn with_busy_cores<T>(is_busy: bool, work: impl FnOnce() -> T) -> T {
    let is_busy = AtomicBool::new(is_busy);
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                while is_busy.load(Ordering::Relaxed) {
                    std::hint::spin_loop()
                }
            });
        }
        let result = work();
        is_busy.store(false, Ordering::Relaxed);
        result
    })
}

fn median(values: impl Iterator<Item = Result<f64>>) -> Result<f64> {
    let mut values = values.collect::<Result<Vec<_>>>()?;
    values.sort_by(f64::total_cmp);
    Ok(values[values.len() / 2])
}

/// Processes of the daemons.
struct Daemons {
    /// Directories in `/proc`.
    processes: Vec<PathBuf>,
    /// CPU time of each thread in nanoseconds, also of those that have ended.
    threads: BTreeMap<PathBuf, f64>,
}

impl Daemons {
    fn find(cluster: &SandboxCluster) -> Result<Daemons> {
        let own = cluster.directory().display().to_string();
        let is_own = |it: &PathBuf| read(it, "comm").trim() == "pacelined" && read(it, "cmdline").contains(&own);
        let processes = Vec::from_iter(entries("/proc".into()).filter(is_own));
        ensure!(processes.len() == NODES.len(), "the sandbox has {} daemons", processes.len());
        Ok(Daemons { processes, threads: BTreeMap::new() })
    }

    fn total_ms(&mut self) -> f64 {
        let threads = self.processes.iter().flat_map(|it| entries(it.join("task")));
        self.threads.extend(threads.filter_map(|it| first_number(&read(&it, "schedstat")).map(|time| (it, time))));
        self.threads.values().sum::<f64>() / 1e6
    }

    /// Returns the median CPU time of all daemons for an event, which gets the number of the round.
    fn cpu_ms(&mut self, rounds: usize, event: impl Fn(usize) -> Result<()>) -> Result<f64> {
        median((0..rounds).map(|round| {
            let before = self.total_ms();
            event(round)?;
            sleep(AFTERMATH);
            Ok(self.total_ms() - before)
        }))
    }

    fn largest_mib(&self) -> f64 {
        let kib = self.processes.iter().filter_map(|it| first_number(read(it, "status").split_once("RssAnon:")?.1));
        kib.fold(0.0, f64::max) / 1024.0
    }
}

fn entries(directory: PathBuf) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(directory).into_iter().flatten().flatten().map(|it| it.path())
}

/// Returns the text of a file of a process or thread; empty if that has ended.
fn read(directory: &Path, name: &str) -> String {
    fs::read_to_string(directory.join(name)).unwrap_or_default()
}

fn first_number(text: &str) -> Option<f64> {
    text.split_whitespace().next()?.parse().ok()
}
