//! `cargo xtask bench watch`: measures how much clients slow down a cluster. Three daemons of a sandbox start hundreds
//! of resources at once, first without clients, then with clients that wait or request the summary without a pause.

use super::sandbox::{NODES, SandboxCluster};
use crate::workspace::build_release;
use anyhow::{Context, Result, bail};
use clap::{Args, ValueEnum};
use std::fmt::Write as _;
use std::io::{BufRead, BufReader, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Part by which clients may slow down the cluster.
const TOLERANCE: f64 = 0.10;
/// Time limit for starting all resources.
const START_TIMEOUT: Duration = Duration::from_secs(900);
/// Interval between checks of the number of running services.
const CHECK_INTERVAL: Duration = Duration::from_millis(50);

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum ServiceKind {
    /// OCF agent in a shell script
    Agent,
    /// Commands in the cluster file
    Inline,
}

#[derive(Args)]
pub struct WatchOptions {
    /// Number of resources
    #[arg(long, default_value_t = 500)]
    resources: usize,
    /// Type of the resources
    #[arg(long, value_enum, default_value = "agent")]
    kind: ServiceKind,
    /// Number of clients that wait, and of clients that request the summary
    #[arg(long, default_value_t = 10)]
    clients: usize,
    /// Number of measurements, each without and with clients
    #[arg(long, default_value_t = 1)]
    rounds: u32,
    /// Directory of the programs to measure, to compare with another build [default: those of this source tree]
    #[arg(long)]
    programs: Option<PathBuf>,
}

/// Results of starting all resources once.
struct Round {
    took: Duration,
    /// Total number of summaries that clients received.
    answers: u64,
    /// Number of new views during the measurement.
    views: u64,
}

/// Runs the benchmark. Returns `true` if clients cause almost no delay and no new view.
pub fn run(options: &WatchOptions) -> Result<bool> {
    let programs = match &options.programs {
        Some(directory) => directory.clone(),
        None => build_release()?,
    };
    println!("{} resources ({:?}) on {} nodes", options.resources, options.kind, NODES.len());
    let mut times = [Duration::MAX; 2];
    let mut views = 0;
    for _ in 0..options.rounds {
        for (place, clients) in [0, options.clients].into_iter().enumerate() {
            let round = start_all(&programs, options, clients)?;
            let Round { took, answers, views: changes } = &round;
            println!("  {clients:>3} clients: {:>7.2} s, {answers} summaries, {changes} new views", took.as_secs_f64());
            times[place] = times[place].min(*took);
            views += changes;
        }
    }
    let slower = times[1].as_secs_f64() / times[0].as_secs_f64() - 1.0;
    println!("with clients: {:+.1} % (limit {:+.0} %), {views} new views (limit 0)", slower * 100.0, TOLERANCE * 100.0);
    Ok(slower <= TOLERANCE && views == 0)
}

fn resources(cluster: &SandboxCluster, resources: usize, kind: ServiceKind) -> String {
    let mut text = String::new();
    let services = cluster.services_directory();
    let services = services.display();
    for number in 0..resources {
        let body = match kind {
            ServiceKind::Agent => {
                format!("agent = \"ocf:paceline-bench:service\"\nparams = {{ state = \"{services}/s{number}\" }}\n")
            }
            ServiceKind::Inline => format!(
                "start = ': > {services}/s{number}'\nstop = 'rm -f {services}/s{number}'\n\
                     check = '[ -e {services}/s{number} ]'\n"
            ),
        };
        writeln!(text, "[resources.s{number}]\n{body}monitor = \"60s\"").expect("string writes succeed");
    }
    text
}

/// Starts all resources and measures the time until they run.
fn start_all(programs: &Path, options: &WatchOptions, clients: usize) -> Result<Round> {
    let cluster = SandboxCluster::start(programs, "1s", options.kind == ServiceKind::Agent)?;
    let text = resources(&cluster, options.resources, options.kind);
    let before = cluster.count_views()?;
    let begin = Instant::now();
    cluster.apply(&text)?;
    let crowd = Clients::connect(&cluster.directory(), clients)?;
    while std::fs::read_dir(cluster.services_directory())?.count() < options.resources {
        if begin.elapsed() > START_TIMEOUT {
            bail!("not all services run after {} s:\n{}", START_TIMEOUT.as_secs(), cluster.run_paceline(&["status"])?);
        }
        std::thread::sleep(CHECK_INTERVAL);
    }
    let took = begin.elapsed();
    let answers = crowd.disconnect();
    Ok(Round { took, answers, views: cluster.count_views()?.saturating_sub(before) })
}

/// Clients that wait until the cluster is idle, and clients that request the summary in a loop.
struct Clients {
    streams: Vec<UnixStream>,
    threads: Vec<JoinHandle<()>>,
    over: Arc<AtomicBool>,
    answers: Arc<AtomicU64>,
}

impl Clients {
    /// Starts this number of clients of each kind, spread over the nodes.
    fn connect(sandbox: &Path, clients: usize) -> Result<Clients> {
        let (over, answers) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicU64::new(0)));
        let mut crowd = Clients { streams: Vec::new(), threads: Vec::new(), over, answers };
        for client in 0..clients {
            let socket = sandbox.join(NODES[client % NODES.len()]).join("control.sock");
            for request in ["/wait-idle?timeout_ms=3600000", "/status"] {
                let stream = UnixStream::connect(&socket);
                let stream = stream.with_context(|| format!("cannot connect to {}", socket.display()))?;
                crowd.streams.push(stream.try_clone().context("cannot share a connection")?);
                let (over, answers) = (Arc::clone(&crowd.over), Arc::clone(&crowd.answers));
                crowd.threads.push(std::thread::spawn(move || {
                    // The connection is closed at the end of the measurement.
                    let _ = send_requests(stream, request, &over, &answers);
                }));
            }
        }
        Ok(crowd)
    }

    /// Disconnects all clients. Returns the number of summaries that they received.
    fn disconnect(self) -> u64 {
        self.over.store(true, Ordering::Relaxed);
        for stream in &self.streams {
            // The connection may be closed already.
            let _ = stream.shutdown(std::net::Shutdown::Both);
        }
        for thread in self.threads {
            thread.join().expect("a client does not panic");
        }
        self.answers.load(Ordering::Relaxed)
    }
}

fn send_requests(mut stream: UnixStream, path: &str, over: &AtomicBool, answers: &AtomicU64) -> std::io::Result<()> {
    let mut reader = BufReader::new(stream.try_clone()?);
    let mut line = Vec::new();
    while !over.load(Ordering::Relaxed) {
        write!(stream, "GET {path} HTTP/1.1\r\nHost: localhost\r\n\r\n")?;
        // The line after the headers is the reply.
        while !line.starts_with(b"{") {
            line.clear();
            if reader.read_until(b'\n', &mut line)? == 0 {
                return Ok(());
            }
        }
        answers.fetch_add(u64::from(line.starts_with(br#"{"response":"summary""#)), Ordering::Relaxed);
        line.clear();
    }
    Ok(())
}
