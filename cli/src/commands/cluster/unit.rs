//! `paceline cluster start`, `stop`, `enable`, `disable` and `destroy`: control the daemons of nodes.

use crate::commands::question::{NODE_DIRECTORY, Subject, host_name};
use crate::commands::run_options::{RunOptions, poll};
use crate::commands::settle::{ExpectedResult, wait_and_check};
use crate::commands::{Context, outage};
use crate::units::release_units;
use api::control::ControlRequest;
use api::join_names;
use api::summary::{ClusterActivity, NodeCondition, ResourceCondition, Summary};
use client::{Client, Failure};
use config::NodeId;
use membership_io::durable;
use nix::poll::{PollFd, PollFlags};
use screens::render::plan::NO_QUORUM;
use std::collections::BTreeSet;
use std::os::fd::{AsFd, OwnedFd};
use std::path::{Path, PathBuf};
use std::process::Command as Program;

/// Timeout for the exit of a daemon that has closed its socket.
const EXIT_TIMEOUT_MS: u16 = 5_000;

/// Systemd unit of the daemon.
const UNIT: &str = "pacelined";

/// Units that the daemon replaces.
const REPLACED_UNITS: [&str; 3] = ["pacemaker", "corosync", "sbd"];

/// State directory of an installed daemon.
pub(super) const STATE: &str = "/var/lib/paceline";

#[derive(clap::Args, Debug)]
pub(crate) struct Stop {
    /// Nodes to stop (default: the node of this host)
    #[arg(conflicts_with = "all")]
    nodes: Vec<NodeId>,
    /// Stop all nodes at the same time, without moving services first
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    how: RunOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Destroy {
    /// Directory of the node's files
    #[arg(long, value_name = "DIR", default_value = "/etc/paceline")]
    directory: PathBuf,
    #[command(flatten)]
    how: RunOptions,
}

/// Runs `systemctl` for the daemon's unit.
pub(super) fn systemctl(words: &[&str]) -> Result<(), Failure> {
    let called = Program::new("systemctl").args(words).arg(UNIT).output();
    let called = called.map_err(|error| Failure::refused("cannot run systemctl").because(error))?;
    if matches!(words, ["enable" | "disable", ..]) {
        durable::sync_enabled_units().map_err(|error| Failure::refused("cannot sync the unit").because(error))?;
    }
    if called.status.success() {
        return Ok(());
    }
    let why = String::from_utf8_lossy(&called.stderr).trim().to_owned();
    Err(Failure::refused(format!("systemctl {} {UNIT} failed", words.join(" ")))
        .because(why)
        .hint(format!("see: journalctl --unit {UNIT}")))
}

/// Fails if `systemctl` could not change the daemon's unit.
pub(super) fn expect_unit() -> Result<(), Failure> {
    if ask_systemctl(&["show", "--value", "--property=LoadState", UNIT]) != "loaded" {
        return Err(
            Failure::refused(format!("systemd has not loaded {UNIT}")).hint(format!("see: systemctl status {UNIT}"))
        );
    }
    if nix::unistd::geteuid().is_root() {
        Ok(())
    } else {
        Err(Failure::refused(format!("only root can control {UNIT}")))
    }
}

/// Starts, enables or disables the daemon's unit.
pub(super) fn control_daemon(verb: &str, how: RunOptions, context: &Context<'_>) -> Result<(), Failure> {
    if !how.dry_run {
        return systemctl(&[verb]);
    }
    expect_unit()?;
    if verb == "start" {
        expect_node(Path::new(NODE_DIRECTORY))?;
    }
    context.end_dry_run(&format!("{verb} {UNIT} on {}", host_name()))
}

/// Returns what `systemctl` prints, or nothing if it cannot run.
fn ask_systemctl(words: &[&str]) -> String {
    let called = Program::new("systemctl").args(words).output();
    called.map(|called| String::from_utf8_lossy(&called.stdout).trim().to_owned()).unwrap_or_default()
}

/// Returns `true` if Pacemaker runs on this host.
pub(crate) fn active_pacemaker() -> bool {
    !matches!(&*ask_systemctl(&["show", "--value", "--property=MainPID", "pacemaker"]), "" | "0")
}

/// Returns the units that the daemon replaces and systemd starts at boot.
pub(crate) fn enabled_replacements() -> Vec<&'static str> {
    REPLACED_UNITS.into_iter().filter(|unit| ask_systemctl(&["is-enabled", unit]) == "enabled").collect()
}

/// Refuses to reboot this host if its daemon would not return.
pub(super) fn expect_start_at_boot(node: &NodeId) -> Result<(), Failure> {
    if matches!(&*ask_systemctl(&["is-enabled", UNIT]), "disabled" | "masked" | "enabled-runtime") {
        return Err(Failure::refused(format!("{node} was not rebooted: its daemon would not start at boot"))
            .hint("run: paceline cluster enable; or reboot the host yourself"));
    }
    Ok(())
}

/// Refuses a host on which Pacemaker runs, because both would start services. Prints a note if systemd starts units of
/// Pacemaker at boot: Corosync could use the port of the ring, and sbd the watchdog.
pub(super) fn expect_no_pacemaker(context: &Context<'_>) -> Result<(), Failure> {
    if active_pacemaker() {
        return Err(Failure::refused("Pacemaker is running on this host")
            .hint("to replace it while its services keep running, see docs/pacemaker.md"));
    }
    let enabled = enabled_replacements();
    if !enabled.is_empty() {
        let names = enabled.join(" ");
        context.output.note(&format!("paceline does not need {names}; to disable: systemctl disable {names}"));
    }
    Ok(())
}

pub(super) fn stop_nodes(args: Stop, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let (own, members) = members(&mut client)?;
    let nodes = match (args.all, args.nodes.is_empty()) {
        (true, _) => members.clone(),
        (false, true) => [own.clone()].into(),
        (false, false) => args.nodes.into_iter().collect(),
    };
    if let Some(away) = nodes.difference(&members).next() {
        return Err(Failure::refused(format!("{away} is not a member of the cluster now")).hint("see: paceline status"));
    }
    let hold = args.how.wait && nodes.contains(&own);
    if hold && client.request_status()?.nodes.iter().any(|it| it.name == own && it.is_remote) {
        return Err(Failure::refused(format!("{own} was not stopped: a remote node cannot wait for the cluster"))
            .hint(format!("omit --wait, or run on a member: paceline cluster stop {own} --wait")));
    }
    let request = ControlRequest::Leave { nodes: nodes.clone(), hold: false };
    if args.how.dry_run {
        return outage::show_preview(&mut client, &request, context);
    }
    // A node must be able to leave in any state of the cluster.
    let preview = client::request_dry_run(&mut client, &request).unwrap_or_default();
    if nodes != members {
        outage::report_outages(&preview.outages, context);
        if preview.loses_quorum {
            context.output.note(NO_QUORUM);
        }
    }
    outage::confirm_harm(&mut client, &preview, args.how.yes || nodes == members, context)?;
    if nodes == members && !args.how.yes {
        let danger = "This stops all nodes and every service of the cluster.\n\
                      To start it again: `paceline cluster start` on each host\n";
        let name = client.request_config()?.cluster.name;
        Subject::of_daemon(&mut client)?.confirm_by_text(
            danger,
            "the name of the cluster",
            &name,
            "no node was stopped",
        )?;
    }
    let done = format!("leaving the cluster once their services have moved or stopped: {}", join_names(&nodes));
    let process = client.watch_process();
    let before = args.how.wait.then(|| client.request_status()).transpose()?;
    context.request_change_with(&mut client, &ControlRequest::Leave { nodes: nodes.clone(), hold }, &done, None)?;
    let Some(before) = before else { return Ok(()) };
    if hold {
        if nodes != members && before.quorum.quorate && !preview.loses_quorum {
            wait_and_check(&mut client, context, &ExpectedResult::Empty(before.node.clone()), &before)?;
        }
        poll("the services have stopped", || {
            Ok(have_stopped(&nodes, &before, &client.request_status()?)?.then_some(()))
        })?;
        // The daemon leaves when the first connection is closed.
        client = context.place.settle(&client).connect(context.output)?;
    }
    wait_until_left(client, process, &nodes, &before, context)?;
    if nodes != members && (preview.loses_quorum || !before.quorum.quorate) {
        return Err(Failure::refused("the remaining nodes cannot take over services: they have no quorum")
            .hint("run on a stopped host: paceline cluster start"));
    }
    Ok(())
}

/// Returns `true` if these nodes run no managed service, and all but the connected one have left. Fails if a service
/// has failed, or is blocked.
fn have_stopped(nodes: &BTreeSet<NodeId>, before: &Summary, now: &Summary) -> Result<bool, Failure> {
    let running = now.resources.iter().filter(|it| it.managed && it.nodes.iter().any(|node| nodes.contains(node)));
    let mut others = now.nodes.iter().filter(|it| nodes.contains(&it.name) && it.name != now.node);
    let mut problems = ExpectedResult::Less.differences(before, now);
    let blocked = running.clone().filter(|it| it.state == ResourceCondition::Blocked);
    problems
        .extend(blocked.filter(|_| now.activity == ClusterActivity::Idle).map(|it| format!("{} is blocked", it.name)));
    if !problems.is_empty() {
        return Err(Failure::refused("services may still run")
            .because(problems.join("; "))
            .hint("see: paceline status"));
    }
    Ok(running.count() == 0 && others.all(|it| !it.state.is_member()))
}

/// Waits until these nodes are offline and the others are idle, or until the connected daemon has ended.
fn wait_until_left(
    mut client: Client,
    process: Option<OwnedFd>,
    nodes: &BTreeSet<NodeId>,
    before: &Summary,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let place = context.place.settle(&client);
    let have_left = |now: &Summary| {
        !nodes.contains(&now.node)
            && now.nodes.iter().all(|it| !nodes.contains(&it.name) || it.state == NodeCondition::Offline)
    };
    let after = poll("the nodes have left", || match client.request_status() {
        Ok(now) => Ok(have_left(&now).then_some(Some(now))),
        Err(_) if nodes.contains(&before.node) => {
            let has_ended = place.connect(context.output).map(|new| client = new).is_err();
            Ok(has_ended.then_some(None))
        }
        Err(failure) => Err(failure),
    })?;
    let Some(after) = after else {
        // The daemon closes its socket first. If a tunnel owns the socket, that process does not end.
        if let Some(process) = process {
            let _ = nix::poll::poll(&mut [PollFd::new(process.as_fd(), PollFlags::POLLIN)], EXIT_TIMEOUT_MS);
        }
        context.output.line(&format!("the daemon of {} has ended", before.node));
        return Ok(());
    };
    context.output.line(&format!("left the cluster: {}", join_names(nodes)));
    if after.quorum.quorate { wait_and_check(&mut client, context, &ExpectedResult::Well, before) } else { Ok(()) }
}

/// Returns the name of the connected node, and all members, including vote-only nodes.
fn members(client: &mut Client) -> Result<(NodeId, BTreeSet<NodeId>), Failure> {
    let summary = client.request_status()?;
    let members = summary.nodes.into_iter().filter(|node| node.state.is_member());
    Ok((summary.node, members.map(|node| node.name).collect()))
}

fn expect_node(directory: &Path) -> Result<(), Failure> {
    let local = directory.join("local.toml");
    if !local.exists() {
        return Err(Failure::refused(format!(
            "this host does not belong to a cluster: {} does not exist",
            local.display()
        )));
    }
    Ok(())
}

pub(super) fn destroy_node(args: &Destroy, context: &Context<'_>) -> Result<(), Failure> {
    expect_node(&args.directory)?;
    let subject = Subject::of_host(&args.directory);
    let (host, cluster) = (&subject.host, subject.cluster.as_ref().map(|name| format!(" {name}")).unwrap_or_default());
    if let Ok(status) = context.connect().and_then(|mut client| client.request_status()) {
        for left in status.resources.iter().filter(|it| !it.managed && it.nodes.contains(&status.node)) {
            context.output.note(&format!("{} is unmanaged, so it keeps running on this host", left.name));
        }
    }
    if args.how.dry_run {
        expect_unit()?;
        let directory = args.directory.display();
        return context
            .end_dry_run(&format!("remove {host} from the cluster{cluster}, and delete {directory} and {STATE}"));
    }
    if !args.how.yes {
        let danger = format!(
            "This host, {host}, leaves the cluster{cluster} permanently.\n\
             Its services stop or move, and their units are disabled.\n\
             {} and {STATE} are deleted,\n\
             with the key of the certificate authority, if present. Afterwards, remove the node from the cluster file:\n\
             paceline node remove NAME\n",
            args.directory.display()
        );
        subject.confirm_by_text(&danger, "the name of the host", host, "this host stays in its cluster")?;
    }
    systemctl(&["disable", "--now"])?;
    release_units(context.output)?;
    // The state is deleted first: with its other files, an interrupted command can run again.
    let remove = |directory| durable::remove(directory).map_err(|error| Failure::cannot("remove", directory, error));
    remove(Path::new(STATE)).and(remove(&args.directory))?;
    context.output.line(&format!("{host} no longer belongs to a cluster"));
    Ok(())
}
