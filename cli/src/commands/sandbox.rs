//! `paceline sandbox up|kill|cut|heal|start|loss|status|down`

use super::Context;
use super::new_file::expect_writable;
use super::run_options::{RunOptions, always_waits, never_asks, poll, wait_for_node};
use super::settle::{ExpectedResult, wait_and_check};
use crate::cluster_file::ClusterFile;
use api::format_count;
use client::sandbox::Layout;
use client::{Client, DaemonOptions, Failure, NOT_RUNNING, Style};
use config::NodeId;
use sandbox::adapt::{ClusterText, example_file};
use sandbox::launch::{self, StartOptions};
use sandbox::{machine, switch};
use screens::render::text::{cell, max_width};
use serde_json::json;
use std::path::PathBuf;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum SandboxCommand {
    /// Start a test cluster on this computer, from any cluster file or a built-in one
    #[command(mut_args(never_asks))]
    Up {
        /// Cluster file; its addresses and fence devices are replaced
        file: Option<PathBuf>,
        #[command(flatten)]
        place: SandboxOptions,
        /// Do not wait until the nodes have formed a cluster
        #[arg(long, conflicts_with = "wait")]
        no_wait: bool,
        /// Program of the daemon
        #[arg(long, hide = true)]
        pacelined: Option<PathBuf>,
        /// Stop everything when standard input is closed
        #[arg(long, hide = true)]
        guard: bool,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Simulate a power failure of a node, which stays off until `start`
    #[command(mut_args(never_asks))]
    Kill(NodeChange),
    /// Start a node, or only its daemon if that has ended, and wait until it has rejoined
    #[command(mut_args(never_asks))]
    Start {
        #[command(flatten)]
        target: SandboxNode,
        /// Do not wait until the node has rejoined
        #[arg(long, conflicts_with = "wait")]
        no_wait: bool,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Disconnect a node from the network; its services continue to run
    #[command(mut_args(never_asks))]
    Cut(NodeChange),
    /// Reconnect a node to the network
    #[command(mut_args(never_asks))]
    Heal(NodeChange),
    /// Drop a percentage of all packets between the nodes
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Loss {
        /// Percentage, from 0 to 100
        #[arg(value_parser = clap::value_parser!(u8).range(0..=100))]
        percent: u8,
        #[command(flatten)]
        place: SandboxOptions,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Show the power and network state of each node (for the state of the cluster: `paceline status`)
    Status {
        #[command(flatten)]
        place: SandboxOptions,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Stop the sandbox and delete its directory
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Down {
        #[command(flatten)]
        place: SandboxOptions,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Simulated power supply of one node
    #[command(hide = true)]
    Machine {
        #[command(flatten)]
        target: SandboxNode,
        #[arg(long)]
        guard: bool,
    },
    /// Simulated network between the nodes
    #[command(hide = true)]
    Switch {
        #[command(flatten)]
        place: SandboxOptions,
        #[arg(long)]
        guard: bool,
    },
}

#[derive(clap::Args, Debug)]
pub(crate) struct SandboxOptions {
    /// Directory of the sandbox [default: $PACELINE_SANDBOX, or one for each user]
    #[arg(long)]
    dir: Option<PathBuf>,
}

impl SandboxOptions {
    fn layout(&self) -> Layout {
        Layout::find(self.dir.as_deref())
    }
}

#[derive(clap::Args, Debug)]
pub(crate) struct SandboxNode {
    /// Name of the node
    #[arg(value_name = "NODE")]
    target: NodeId,
    #[command(flatten)]
    place: SandboxOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct NodeChange {
    #[command(flatten)]
    target: SandboxNode,
    #[command(flatten)]
    how: RunOptions,
}

impl SandboxNode {
    /// Checks that the sandbox runs and has this node, and reports the action.
    fn end_dry_run(&self, action: &str, context: &Context<'_>) -> Result<(), Failure> {
        launch::request_power(&self.layout()?, &self.target, machine::MachineRequest::Status)?;
        context.end_dry_run(&format!("{action} {}", self.target))
    }

    fn is_remote(&self) -> Result<bool, Failure> {
        let text = std::fs::read_to_string(self.layout()?.cluster_file()).unwrap_or_default();
        Ok(config::parse_stored(&text).config.is_some_and(|it| it.is_remote(&self.target)))
    }

    /// Connects to another member that has power and network, if there is one.
    fn connect_to_other(&self) -> Result<Option<Client>, Failure> {
        let layout = self.layout()?;
        let cut = launch::request_network(&layout, &switch::SwitchRequest::Status)?.cut;
        let mut others =
            layout.description()?.seats.into_iter().filter(|it| it.name != self.target && !cut.contains(&it.name));
        Ok(others.find_map(|seat| {
            let mut client = connect_to(&layout, &seat.name).ok()?;
            client.request_config().is_ok_and(|it| !it.is_remote(&seat.name)).then_some(client)
        }))
    }

    /// Causes the loss of this node. With `--wait`, returns when the other nodes have recovered its services.
    fn lose(
        &self,
        how: RunOptions,
        context: &Context<'_>,
        cause: impl FnOnce() -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let Some(mut client) = how.wait.then(|| self.connect_to_other()).transpose()?.flatten() else { return cause() };
        let before = client.request_status()?;
        cause()?;
        let is_quorate = poll("the other nodes have noticed the loss", || {
            let now = client.request_status()?;
            let is_member = now.nodes.iter().any(|it| it.name == self.target && it.state.is_member());
            Ok((!is_member && now.dc.is_some() && now.quorum.opponent.is_none()).then_some(now.quorum.quorate))
        })?;
        if !is_quorate {
            return Err(Failure::not_quorate("no service fails over: the other nodes have no quorum"));
        }
        wait_and_check(&mut client, context, &ExpectedResult::Well, &before)
    }

    /// Waits until this node has joined and the cluster is idle.
    fn wait_for_return(&self, context: &Context<'_>) -> Result<(), Failure> {
        let mut client = self.connect_to_other()?.map_or_else(|| connect_to(&self.layout()?, &self.target), Ok)?;
        wait_for_node(&mut client, Some(&self.target), context)
    }

    fn layout(&self) -> Result<Layout, Failure> {
        let layout = self.place.layout();
        layout.description()?.find_node(self.target.as_str())?;
        Ok(layout)
    }
}

pub(crate) fn run(command: SandboxCommand, context: &Context<'_>) -> Result<(), Failure> {
    let say = |text: String| context.output.line(&text);
    match command {
        SandboxCommand::Up { file, place, no_wait, pacelined, guard, how } => {
            start_sandbox(file, &place.layout(), no_wait, pacelined, guard, how, context)?;
        }
        SandboxCommand::Kill(NodeChange { target, how }) if how.dry_run => {
            target.end_dry_run("cut the power of", context)?
        }
        SandboxCommand::Cut(NodeChange { target, .. }) if target.is_remote()? => {
            return Err(Failure::refused("a sandbox cannot disconnect a remote node")
                .hint(format!("to cut its power: paceline sandbox kill {}", target.target)));
        }
        SandboxCommand::Cut(NodeChange { target, how }) if how.dry_run => target.end_dry_run("disconnect", context)?,
        SandboxCommand::Heal(NodeChange { target, how }) if how.dry_run => target.end_dry_run("reconnect", context)?,
        SandboxCommand::Start { target, how, .. } if how.dry_run => target.end_dry_run("start", context)?,
        SandboxCommand::Kill(NodeChange { target, how }) => target.lose(how, context, || {
            let answer = launch::request_power(&target.layout()?, &target.target, machine::MachineRequest::Unplug)?;
            say(format!("{}: power cut, {}", target.target, format_killed(answer.killed)));
            Ok(())
        })?,
        SandboxCommand::Start { target, no_wait, how } => {
            let layout = target.layout()?;
            let answer = launch::request_power(&layout, &target.target, machine::MachineRequest::Start)?;
            let daemon = answer.daemon.map_or("no daemon".to_owned(), |pid| format!("pacelined is process {pid}"));
            say(format!("{}: on, {daemon}", target.target));
            if !no_wait {
                launch::wait_until_joined(&layout, &target.target)?;
            }
            if how.wait {
                target.wait_for_return(context)?;
            }
        }
        SandboxCommand::Cut(NodeChange { target, how }) => target.lose(how, context, || {
            launch::request_network(&target.layout()?, &switch::SwitchRequest::Cut { node: target.target.clone() })?;
            say(format!("{}: disconnected from the network", target.target));
            Ok(())
        })?,
        SandboxCommand::Heal(NodeChange { target, how }) => {
            launch::request_network(&target.layout()?, &switch::SwitchRequest::Heal { node: target.target.clone() })?;
            say(format!("{}: reconnected to the network", target.target));
            if how.wait {
                target.wait_for_return(context)?;
            }
        }
        SandboxCommand::Loss { percent, place, how } => {
            if how.dry_run {
                launch::request_network(&place.layout(), &switch::SwitchRequest::Status)?;
                return context.end_dry_run(&format!("drop {percent} % of all datagrams"));
            }
            launch::request_network(&place.layout(), &switch::SwitchRequest::Loss { percent })?;
            say(format!("{percent} % of all datagrams are lost"));
        }
        SandboxCommand::Status { place, json: true } => print_json(&place.layout(), context)?,
        SandboxCommand::Status { place, json: false } => show_status(&place.layout(), context)?,
        SandboxCommand::Down { place, how } => {
            let layout = place.layout();
            if how.dry_run {
                if !layout.exists() {
                    layout.description()?;
                }
                return context.end_dry_run(&format!("stop the sandbox, and delete {}", layout.dir().display()));
            }
            launch::down(&layout)?;
            say(format!("the sandbox in {} was deleted", layout.dir().display()));
        }
        SandboxCommand::Machine { target, guard } => {
            let layout = target.layout()?;
            let pacelined = layout.description()?.pacelined;
            machine::run_machine(layout, target.target, &pacelined, guard)?;
        }
        SandboxCommand::Switch { place, guard } => {
            let layout = place.layout();
            switch::run_switch(&layout, &layout.description()?, guard)?;
        }
    }
    Ok(())
}

fn connect_to(layout: &Layout, node: &NodeId) -> Result<Client, Failure> {
    Client::connect(&layout.control_socket(node), NOT_RUNNING)
}

fn format_killed(number: usize) -> String {
    format!("{} killed", if number == 1 { "1 process".to_owned() } else { format!("{number} processes") })
}

fn start_sandbox(
    file: Option<PathBuf>,
    layout: &Layout,
    no_wait: bool,
    pacelined: Option<PathBuf>,
    guarded: bool,
    how: RunOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let file = match file {
        Some(path) => ClusterFile::read(&path)?,
        None => ClusterFile::from_text("the built-in example", example_file(layout)),
    };
    let text = ClusterText::parse(&file.text, &file.shown).or_else(|failure| {
        // The check reports the same error with its line, and also finds the others.
        file.check(context.output)?;
        Err(failure)
    })?;
    let start_options = StartOptions { text, pacelined, guarded, wait: !no_wait, dry_run: how.dry_run };
    let check = |adapted: &str| file.check_adapted(adapted, context.output);
    let started = std::time::Instant::now();
    let up = launch::up(layout, start_options, check)?;
    for note in &up.notes {
        context.output.note(note);
    }
    let names: Vec<&str> = up.description.seats.iter().map(|seat| seat.name.as_str()).collect();
    if how.dry_run {
        expect_writable(layout.dir())?;
        return context.end_dry_run(&format!("start {} in {}", names.join(", "), layout.dir().display()));
    }
    let state = match &up.summary {
        Some(summary) => {
            format!("are one cluster after {}, DC {}", api::format_span(started.elapsed()), dc_name(summary))
        }
        None => "are started".to_owned(),
    };
    context.output.print(&next_steps(layout, &names, &state));
    let Some(mut before) = up.summary.filter(|_| how.wait) else { return Ok(()) };
    // No resource may stay stopped, and all failures are new.
    (before.resources, before.failures) = (Vec::new(), Vec::new());
    let mut client = connect_to(layout, before.dc.as_ref().unwrap_or(&before.node))?;
    wait_and_check(&mut client, context, &ExpectedResult::Well, &before)
}

fn dc_name(summary: &api::summary::Summary) -> &str {
    summary.dc.as_ref().map_or("not chosen yet", |node| node.as_str())
}

/// Returns the summary after the start, with commands to copy.
fn next_steps(layout: &Layout, names: &[&str], state: &str) -> String {
    let last = names.last().expect("a cluster file has nodes");
    let export = format!("  export PACELINE_SANDBOX={}", layout.dir().display());
    let export = if DaemonOptions::default().has_socket() {
        format!("{export}    # without this, commands go to the real cluster of this host\n")
    } else if Layout::find(None) == *layout {
        String::new()
    } else {
        format!("{export}\n")
    };
    format!(
        "{} {state}.\nFiles and logs: {}\n\nTry:\n{export}  paceline status\n  paceline events --follow\n  \
         paceline sandbox kill {last}      # power failure; to undo: start {last}\n  \
         paceline sandbox cut {last}       # disconnect its network; to undo: heal {last}\n  \
         paceline --node {last} status     # connect to this node\n  paceline sandbox down\n",
        names.join(", "),
        layout.dir().display()
    )
}

fn print_json(layout: &Layout, context: &Context<'_>) -> Result<(), Failure> {
    let (description, mut nodes) = (layout.description()?, Vec::new());
    let network = launch::request_network(layout, &switch::SwitchRequest::Status)?;
    for name in description.seats.iter().map(|seat| &seat.name) {
        nodes.push(match launch::request_power(layout, name, machine::MachineRequest::Status) {
            Ok(it) => json!({ "name": name, "on": it.on, "daemon_pid": it.daemon, "cut": network.cut.contains(name) }),
            Err(failure) => json!({ "name": name, "error": failure.to_string() }),
        });
    }
    context.output.json(&json!({
        "cluster": description.cluster,
        "directory": layout.dir().display().to_string(),
        "nodes": nodes,
        "loss_percent": network.loss_percent,
    }));
    Ok(())
}

fn show_status(layout: &Layout, context: &Context<'_>) -> Result<(), Failure> {
    let description = layout.description()?;
    let network = launch::request_network(layout, &switch::SwitchRequest::Status);
    let width = max_width(description.seats.iter().map(|seat| seat.name.as_str()), 8, 28);
    let paint = context.output.paint;
    let mut out = format!("sandbox {} in {}\n", description.cluster, layout.dir().display());
    for seat in &description.seats {
        let (style, power, rest) = match launch::request_power(layout, &seat.name, machine::MachineRequest::Status) {
            Err(failure) => (Style::Bad, "BROKEN", failure.to_string()),
            Ok(answer) => match (answer.on, answer.daemon, answer.ended) {
                (true, Some(pid), _) => {
                    let others = format_count(answer.processes.saturating_sub(1), "other process");
                    let others = others.replace("processs", "processes");
                    (Style::Good, "on", format!("pacelined is process {pid}, {others}"))
                }
                (true, None, ended) => {
                    let how = ended.unwrap_or("never started".to_owned());
                    let services = answer.processes;
                    (Style::Warn, "on", format!("DAEMON DOWN ({how}), {services} other processes still run"))
                }
                (false, ..) if answer.plugged => (Style::Dim, "off", String::new()),
                (false, ..) => (Style::Dim, "off", "power cut".to_owned()),
            },
        };
        let cut = network.as_ref().is_ok_and(|answer| answer.cut.contains(&seat.name));
        let cable = if cut { paint.text(Style::Bad, "CUT OFF  ") } else { "connected".to_owned() };
        let line =
            format!("  {}  {}  {cable}  {rest}", cell(seat.name.as_str(), width), paint.text(style, &cell(power, 6)));
        out.push_str(&format!("{}\n", line.trim_end()));
    }
    context.output.print(&out);
    let network = network?;
    let loss = match network.loss_percent {
        0 => String::new(),
        percent => format!(", {percent} % are dropped as requested"),
    };
    context.output.line(&format!("switch: {} datagrams forwarded, {} dropped{loss}", network.carried, network.dropped));
    Ok(())
}
