//! pacelined: runs one node of a cluster.
//!
//! Three main threads work at their own pace: the ring thread (membership-io), the disk thread, and the event loop
//! (`event_loop`). The event loop passes events from these threads, from invocations and from clients of the control
//! socket to the node, and runs the actions that the node requests.

mod access;
mod addresses;
mod arbiter;
mod audit;
mod backlog;
mod before_joining;
mod blackout;
mod boot;
mod client_work;
mod config_history;
mod control;
mod crash_backoff;
mod decisions;
mod device_checks;
mod disk;
mod dropped;
mod event_loop;
mod events;
mod guest_credential;
mod host;
mod host_checks;
mod image_checks;
mod image_pulls;
mod inbox;
mod installed_program;
mod journal;
mod keys;
mod last_known;
mod line_files;
mod local;
mod log;
mod log_pages;
mod manager;
mod moved_passwords;
mod parameter_checks;
mod places;
mod power;
mod purges;
mod queries;
mod remote;
mod report;
mod ring;
mod ring_risks;
mod sbd;
mod scheduler;
mod secrets;
mod start_state;
mod steps;
mod summaries;
mod task_thread;
mod tools;
mod unit_guards;
mod watchdog;

use anyhow::{Context, Result, bail};
use api::Founding;
use api::control::{REBOOT_STATUS, RESTART_STATUS};
use cib::Durable;
use clap::Parser;
use crm::node::{Node, NodeOptions};
use crm::remote::{RemoteNode, RemoteOptions};
use host::RunEnd;
use local::LocalConfig;
use log::Log;
use membership::{Incarnation, Release};
use membership_io::IdentityError;
use start_state::StartState;
use std::io::{IsTerminal, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Runtime;
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::prelude::*;

#[derive(Parser)]
#[command(name = "pacelined", version, about = "The paceline daemon: one node of a high-availability cluster")]
struct Arguments {
    /// Path of the local file, created by `paceline cluster init`
    #[arg(long, default_value = "/etc/paceline/local.toml")]
    config: PathBuf,
    /// Run as a guest, with this file from the member that has started it
    #[arg(long, value_name = "FILE")]
    credential: Option<PathBuf>,
    /// Only check that this program can run the node with its present state
    #[arg(long)]
    check: bool,
    /// Only process a request to the scheduler: the daemon uses this for clients
    #[arg(long, hide = true)]
    scheduler: bool,
}

impl Arguments {
    fn load_local_file(&self) -> Result<LocalConfig> {
        LocalConfig::load(&guest_credential::find_local_file(&self.config, self.credential.as_deref())?)
    }
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    if arguments.scheduler {
        return if scheduler::answer_request().is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE };
    }
    if arguments.check {
        return match check(&arguments) {
            Ok(()) => ExitCode::SUCCESS,
            Err(error) => {
                // Without standard error, the exit status remains.
                let _ = writeln!(std::io::stderr(), "{error:#}");
                ExitCode::from(EXIT_MISCONFIGURED)
            }
        };
    }
    let wanted = std::env::var("PACELINE_LOG").ok().and_then(|text| text.parse::<Targets>().ok());
    let ansi = std::io::stderr().is_terminal();
    let log = match Log::start() {
        Ok(log) => log,
        // Without a log, the error cannot be reported.
        Err(_) => return ExitCode::FAILURE,
    };
    let lines = tracing_subscriber::fmt::layer().with_writer(log.clone()).with_target(false).with_ansi(ansi);
    let filter = wanted.unwrap_or_else(|| Targets::new().with_default(LevelFilter::INFO));
    tracing_subscriber::registry().with(lines.with_filter(filter)).init();
    abort_on_panic();
    let result = run(&arguments);
    if let Err(error) = &result {
        tracing::error!("pacelined ends: {error:#}");
    }
    log.flush();
    match result {
        Ok(RunEnd::Restart) => ExitCode::from(RESTART_STATUS),
        Ok(RunEnd::Reboot) => ExitCode::from(REBOOT_STATUS),
        Ok(_) => ExitCode::SUCCESS,
        Err(error) if error.is::<Misconfigured>() => ExitCode::from(EXIT_MISCONFIGURED),
        Err(error) if error.is::<IdentityError>() => {
            std::thread::sleep(CLOCK_PAUSE);
            ExitCode::FAILURE
        }
        Err(_) => ExitCode::FAILURE,
    }
}

/// Exit status for errors that only an operator can fix (`EX_CONFIG`): systemd does not restart the daemon then.
const EXIT_MISCONFIGURED: u8 = 78;

/// Pause before the next start if the clock of this host is not set yet.
const CLOCK_PAUSE: Duration = Duration::from_secs(5);

/// Error in a file of this host. A restart would not help.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct Misconfigured(String);

/// Makes a panic in any thread abort the process. The other nodes then fence this node and recover its services.
fn abort_on_panic() {
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |information| {
        print(information);
        std::process::abort();
    }));
}

fn run(arguments: &Arguments) -> Result<RunEnd> {
    loop {
        match run_node(arguments)? {
            RunEnd::Reconfigured => {}
            end => return Ok(end),
        }
    }
}

/// Checks that this program can replace the daemon that runs on this node: it can read the node's configuration and
/// state, and supports the protocol of the cluster. Changes nothing.
fn check(arguments: &Arguments) -> Result<()> {
    let local = arguments.load_local_file()?;
    let StartState { durable, founding } = StartState::read(&local)?;
    disk::check_writable(&local.state_directory)?;
    keys::load(&local.keys_directory, &local.node, &durable)?;
    if config::parse_stored(&durable.text).config.is_some_and(|config| config.is_remote(&local.node)) {
        return Ok(());
    }
    create_node(&local, durable, founding, Incarnation(0)).map(drop)
}

fn run_node(arguments: &Arguments) -> Result<RunEnd> {
    let local = arguments.load_local_file()?;
    let mut state = disk::StateDirectory::open(&local.state_directory, &local.keys_directory)?;
    state.first_file = Some(local.cluster_file.clone());
    let StartState { durable, founding } = StartState::load(&local, &state)?;
    let incarnation = Incarnation(fastrand::u64(..));
    if let Some(config) = config::parse_stored(&durable.text).config.filter(|config| config.is_remote(&local.node)) {
        return run_remote_node(&local, state, durable, config, incarnation);
    }
    let node = create_node(&local, durable, founding, incarnation)?;
    tracing::info!(node = %local.node, %incarnation, version = env!("CARGO_PKG_VERSION"), "pacelined starts");
    create_runtime()?.block_on(event_loop::run(node, &local, state, incarnation))
}

fn create_runtime() -> Result<Runtime> {
    tokio::runtime::Builder::new_current_thread().enable_all().build().context("cannot start the event loop")
}

fn run_remote_node(
    local: &LocalConfig,
    state: disk::StateDirectory,
    durable: Durable,
    config: config::Config,
    incarnation: Incarnation,
) -> Result<RunEnd> {
    tracing::info!(node = %local.node, %incarnation, version = env!("CARGO_PKG_VERSION"), "pacelined starts as a remote node");
    if local.start_in_standby {
        let node = &local.node;
        bail!(Misconfigured(format!(
            "only members support `start-in-standby`: remove it, and run on a member: paceline node standby {node}"
        )));
    }
    let services = last_known::LastKnownFile::new(&local.control_socket).read();
    let options =
        RemoteOptions { me: local.node.clone(), executor: executor_options(local), seed: fastrand::u64(..), services };
    let node = RemoteNode::new(options);
    create_runtime()?.block_on(remote::run(node, local, state, durable, Arc::new(config), incarnation))
}

fn executor_options(local: &LocalConfig) -> resource_agents::ExecutorOptions {
    resource_agents::ExecutorOptions {
        ocf_root: local.ocf_root.clone(),
        parallel_invocations: std::thread::available_parallelism()
            .map_or(4, |cores| 2 * usize::from(cores))
            .clamp(4, 128),
    }
}

fn create_node(
    local: &LocalConfig,
    durable: Durable,
    founding: Option<Founding>,
    incarnation: Incarnation,
) -> Result<Node> {
    let events = events::read_last_events(&local.state_directory);
    let options = NodeOptions {
        me: local.node.clone(),
        incarnation,
        release: Release::current(),
        boot: boot::boot_id(),
        durable,
        founding,
        start_in_standby: local.start_in_standby,
        last_known: last_known::LastKnownLog::new(&local.control_socket).read(),
        blackout: blackout::read_blackout(&local.state_directory),
        executor: executor_options(local),
        fencer: fencing::FencerOptions { me: local.node.clone(), agent_directories: local.all_fence_directories() },
        seed: fastrand::u64(..),
        events,
    };
    let node = match Node::new(options) {
        Ok(node) => node,
        Err(problems) => bail!(Misconfigured(format!(
            "the cluster file of this node is invalid (details: `paceline validate`): {}",
            problems.iter().map(|p| format!("line {}: {}", p.line, p.message)).collect::<Vec<_>>().join("; ")
        ))),
    };
    if !node.cib().config.nodes.contains_key(&local.node) {
        bail!(Misconfigured(format!(
            "this node, {}, is not in the cluster file, which has the nodes: {}",
            local.node,
            node.cib().config.nodes.keys().map(ToString::to_string).collect::<Vec<_>>().join(", ")
        )));
    }
    Ok(node)
}
