//! `cargo xtask bench watch`: measures how much clients slow down a cluster. Three daemons of a sandbox start hundreds
//! of resources at once, first without clients, then with clients that wait or request the summary without a pause.

use crate::workspace::{build_programs, check_success, programs_directory};
use anyhow::{Context, Result, bail};
use clap::{Args, ValueEnum};
use std::fmt::Write as _;
use std::io::{BufRead, BufReader, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

const NODES: [&str; 3] = ["alpha", "beta", "gamma"];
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

/// OCF agent of a service that consists of a file.
const AGENT: &str = r#"#!/bin/sh
case $1 in
start) : >"$OCF_RESKEY_state" ;;
stop) rm -f "$OCF_RESKEY_state" ;;
monitor) [ -e "$OCF_RESKEY_state" ] || exit 7 ;;
meta-data)
    cat <<END
<?xml version="1.0"?>
<resource-agent name="service">
<version>1.0</version>
<longdesc lang="en">A file</longdesc>
<shortdesc lang="en">A file</shortdesc>
<parameters>
<parameter name="state" required="1">
<longdesc lang="en">The file</longdesc>
<shortdesc lang="en">The file</shortdesc>
<content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="20s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
    ;;
*) exit 3 ;;
esac
"#;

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
        None => {
            build_programs()?;
            programs_directory()?
        }
    };
    println!("{} resources ({:?}) on {} nodes", options.resources, options.kind, NODES.len());
    let mut times = [Duration::MAX; 2];
    let mut views = 0;
    for _ in 0..options.rounds {
        for (place, clients) in [0, options.clients].into_iter().enumerate() {
            let round = SandboxCluster::start(&programs, options)?.start_all(options, clients)?;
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

/// Sandbox in its own directory. It is shut down when this value is dropped.
struct SandboxCluster {
    programs: PathBuf,
    base: PathBuf,
}

impl SandboxCluster {
    fn start(programs: &Path, options: &WatchOptions) -> Result<SandboxCluster> {
        let base = std::env::temp_dir().join(format!("paceline-bench-watch-{}", std::process::id()));
        let cluster = SandboxCluster { programs: programs.to_owned(), base };
        std::fs::create_dir_all(cluster.services_directory())
            .context("cannot create the directory of the benchmark")?;
        if options.kind == ServiceKind::Agent {
            cluster.write_agent()?;
        }
        std::fs::write(cluster.base.join("empty.toml"), cluster.cluster_file(0, options.kind))?;
        std::fs::write(cluster.base.join("full.toml"), cluster.cluster_file(options.resources, options.kind))?;
        cluster.run_paceline(&["sandbox", "up", "empty.toml"])?;
        cluster.run_paceline(&["wait"])?;
        Ok(cluster)
    }

    /// Returns the directory that contains a file for each running service.
    fn services_directory(&self) -> PathBuf {
        self.base.join("services")
    }

    fn agent_path(&self) -> PathBuf {
        Path::new("/usr/lib/ocf/resource.d/paceline-bench").join("service")
    }

    fn write_agent(&self) -> Result<()> {
        let agent = self.agent_path();
        let folder = agent.parent().context("the agent has a directory")?;
        std::fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
        std::fs::write(&agent, AGENT).with_context(|| format!("cannot write {}", agent.display()))?;
        let mode = std::os::unix::fs::PermissionsExt::from_mode(0o755);
        std::fs::set_permissions(&agent, mode).with_context(|| format!("cannot set the mode of {}", agent.display()))
    }

    fn cluster_file(&self, resources: usize, kind: ServiceKind) -> String {
        let mut text = "[cluster]\nname = \"bench\"\n".to_owned();
        for (number, node) in NODES.iter().enumerate() {
            writeln!(text, "[nodes.{node}]\naddresses = [\"127.0.0.{}\"]", number + 1).expect("string writes succeed");
        }
        let services = self.services_directory();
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

    fn paceline_command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(self.programs.join("paceline"));
        command.args(arguments).current_dir(&self.base).env("PACELINE_SANDBOX", self.base.join("sandbox"));
        command.stdin(Stdio::null());
        command
    }

    fn run_paceline(&self, arguments: &[&str]) -> Result<String> {
        let output = self.paceline_command(arguments).output().context("cannot run paceline")?;
        check_success(&output, &format!("paceline {} failed", arguments.join(" ")))?;
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Returns the total number of views that the rings of all nodes have had.
    fn count_views(&self) -> Result<u64> {
        let count = |node: &&str| {
            let report = self.run_paceline(&["--node", node, "ring", "status", "--json"])?;
            let report: serde_json::Value = serde_json::from_str(&report).context("`ring status` printed no JSON")?;
            report["views"].as_u64().context("`ring status` printed no number of views")
        };
        NODES.iter().map(count).sum()
    }

    /// Starts all resources and measures the time until they run.
    fn start_all(&self, options: &WatchOptions, clients: usize) -> Result<Round> {
        let before = self.count_views()?;
        let begin = Instant::now();
        self.run_paceline(&["apply", "full.toml"])?;
        let crowd = Clients::connect(&self.base.join("sandbox"), clients)?;
        while std::fs::read_dir(self.services_directory())?.count() < options.resources {
            if begin.elapsed() > START_TIMEOUT {
                bail!("not all services run after {} s:\n{}", START_TIMEOUT.as_secs(), self.run_paceline(&["status"])?);
            }
            std::thread::sleep(CHECK_INTERVAL);
        }
        let took = begin.elapsed();
        let answers = crowd.disconnect();
        Ok(Round { took, answers, views: self.count_views()?.saturating_sub(before) })
    }
}

impl Drop for SandboxCluster {
    fn drop(&mut self) {
        if let Err(error) = self.run_paceline(&["sandbox", "down"]) {
            println!("{error:#}");
        }
        // If this fails, only temporary files remain.
        let _ = std::fs::remove_dir_all(&self.base);
        let _ = self.agent_path().parent().map(std::fs::remove_dir_all);
    }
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
