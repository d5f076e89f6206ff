//! Sets up the host on which `cluster init NAME`, `cluster join` or `cluster restore` runs.

use crate::commands::cluster::unit::{STATE, expect_unit, systemctl};
use crate::commands::cluster::{create_private_dir, local_file, pacemaker, write_private_file};
use crate::commands::new_file::expect_writable;
use crate::commands::question::host_name;
use crate::commands::run_options::{RunOptions, wait_for_node};
use crate::commands::{Context, doctor};
use api::FoundingMark;
use client::{Client, Failure};
use config::{Config, NodeId};
use membership_io::{KeyFiles, durable};
use std::net::{IpAddr, UdpSocket};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Address that is reserved for documentation. The route to it determines the address of this host.
const PROBE_ADDRESS: &str = "192.0.2.1:9";

/// Timeout for a started daemon to accept connections, and for its first probes.
pub(super) const START_TIMEOUT: Duration = Duration::from_secs(30);

/// Pause between attempts to connect to the daemon.
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Options for this host as a node.
#[derive(clap::Args, Debug)]
pub(crate) struct HostOptions {
    /// Node name of this host (default: its host name)
    #[arg(long = "name", value_name = "NAME")]
    node_name: Option<String>,
    /// Address at which the other nodes reach this host (default: the one of its default route)
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    /// Directory for the files of the node
    #[arg(long, value_name = "DIR", default_value = "/etc/paceline")]
    pub(super) directory: PathBuf,
    /// Only write the files; do not enable and start pacelined
    #[arg(long, conflicts_with = "wait")]
    pub(super) no_start: bool,
    /// Stop and disable Pacemaker on this host, while its services keep running
    #[arg(long, conflicts_with = "no_start")]
    pub(super) replace_pacemaker: bool,
    #[command(flatten)]
    pub(super) how: RunOptions,
}

impl HostOptions {
    pub(super) fn name(&self) -> Result<NodeId, Failure> {
        let short = || host_name().split('.').next().unwrap_or_default().to_owned();
        let name = self.node_name.clone().unwrap_or_else(short);
        NodeId::new(&name).map_err(|error| {
            Failure::refused(format!("{name:?} is not a valid node name: {error}")).hint("specify one with --name")
        })
    }

    /// Returns `true` if an address was given that is none of these, which may have ports.
    pub(super) fn has_other_address(&self, known: &[String]) -> bool {
        let ip = |it: &String| it.parse().ok().or_else(|| Some(it.parse::<std::net::SocketAddr>().ok()?.ip()));
        self.address.is_some() && known.iter().all(|it| ip(it) != self.address)
    }

    pub(super) fn address(&self) -> Result<IpAddr, Failure> {
        let own = || {
            let socket = UdpSocket::bind("0.0.0.0:0").ok()?;
            socket.connect(PROBE_ADDRESS).ok()?;
            Some(socket.local_addr().ok()?.ip()).filter(|address| !address.is_loopback())
        };
        self.address.or_else(own).ok_or_else(|| {
            Failure::refused("cannot determine the address of this host: it has no default route")
                .hint("specify the address with --address; to list addresses: ip -brief address")
        })
    }

    /// Refuses a host that already belongs to a cluster: its keys and its configuration would be lost.
    pub(super) fn expect_fresh(&self) -> Result<(), Failure> {
        let local = self.directory.join("local.toml");
        if !local.exists() {
            return Ok(());
        }
        Err(Failure::refused(format!("this host already belongs to a cluster: {} exists", local.display())).hint(
            "if its setup was interrupted: systemctl enable --now pacelined; to leave that cluster for good, or to \
             begin again: paceline cluster destroy",
        ))
    }

    /// Runs the checks of `paceline doctor` for this host, and prints the problems. Refuses a host on which the daemon
    /// could not run, unless the operator starts it later.
    pub(super) fn check_host(&self, port: u16, context: &Context<'_>) -> Result<(), Failure> {
        if self.how.wait && !self.starts_daemon() {
            return Err(Failure::usage("cannot use --wait: without systemd, you must start pacelined yourself"));
        }
        // The checks would report the Pacemaker that will be stopped.
        if self.replace_pacemaker {
            return pacemaker::expect_replaceable(None);
        }
        for check in doctor::check_new_host(Path::new(STATE), port) {
            let Some(problem) = check.problem else { continue };
            if check.is_required && !self.no_start {
                return Err(Failure::refused(problem).hint("to run all checks: paceline doctor"));
            }
            context.output.note(&problem);
        }
        Ok(())
    }

    /// Writes the keys, the cluster file and the local settings of the node. With `mark`, it may start a new cluster.
    pub(super) fn write_node_files(
        &self,
        node: &NodeId,
        keys: &KeyFiles,
        cluster: &str,
        mark: Option<&FoundingMark>,
    ) -> Result<(), Failure> {
        create_private_dir(&self.directory)?;
        let kept = |error| Failure::refused("cannot write the keys").because(error);
        keys.save(&self.directory.join("keys")).map_err(kept)?;
        let path = self.directory.join("keys").join(FoundingMark::FILE);
        match mark {
            Some(mark) => write_private_file(&path, mark.to_json())?,
            // An interrupted `cluster init` may have left one.
            None => durable::remove(&path).map_err(|error| Failure::cannot("delete", &path, error))?,
        }
        write_private_file(&self.directory.join(client::FIRST_START_FILE), cluster)?;
        // Written last: with this file, the host belongs to the cluster.
        write_private_file(&self.directory.join("local.toml"), local_file(node.as_str()))
    }

    fn starts_daemon(&self) -> bool {
        !self.no_start && Path::new("/run/systemd/system").exists()
    }

    /// Checks that the files could be written and the daemon started, and reports the action.
    pub(super) fn end_dry_run(&self, action: &str, context: &Context<'_>) -> Result<(), Failure> {
        expect_writable(&self.directory)?;
        let start = match (self.starts_daemon(), self.replace_pacemaker) {
            (false, _) => "",
            (true, false) => ", start pacelined",
            (true, true) => ", replace Pacemaker",
        };
        if self.starts_daemon() {
            expect_unit()?;
        }
        context.end_dry_run(&format!("write the files in {}{start}, and {action}", self.directory.display()))
    }

    /// Stops Pacemaker if the daemon replaces it.
    pub(super) fn stop_pacemaker(&self, context: &Context<'_>) -> Result<Option<pacemaker::LastState>, Failure> {
        (self.replace_pacemaker && self.starts_daemon()).then(|| pacemaker::stop(&self.directory, context)).transpose()
    }

    /// Starts the daemon and waits until it accepts connections. Returns `false` if the operator has to start it.
    pub(super) fn start_daemon(&self, context: &Context<'_>) -> Result<bool, Failure> {
        if !self.starts_daemon() {
            context.output.note("pacelined was not started; to start it: systemctl enable --now pacelined");
            return Ok(false);
        }
        systemctl(&["enable", "--now"])?;
        connect_after_start(context).map(|_| true)
    }

    /// Waits for the started node, if `--wait` is set.
    pub(super) fn wait(&self, context: &Context<'_>) -> Result<(), Failure> {
        if self.how.wait { wait_for_node(&mut context.connect()?, None, context) } else { Ok(()) }
    }
}

/// Refuses a watchdog or SBD for a node that is a virtual machine, unless the cluster file accepts the risk.
pub(super) fn expect_accepted_pause(config: &Config, node: &NodeId) -> Result<(), Failure> {
    let risk = config.unaccepted_watchdog(node).map(|device| config::describe_pause_risk(node, device));
    risk.map_or(Ok(()), |(why, remedy)| Err(Failure::refused(format!("{why}; {remedy}"))))
}

/// Connects to a daemon that was just started.
pub(super) fn connect_after_start(context: &Context<'_>) -> Result<Client, Failure> {
    let began = Instant::now();
    loop {
        match context.connect() {
            Err(_) if began.elapsed() < START_TIMEOUT => std::thread::sleep(RETRY_PAUSE),
            done => return done,
        }
    }
}
