//! `paceline sandbox up|kill|cut|heal|start|loss|status|down`

use super::Context;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::output::Style;
use crate::render::text::{cell, max_width};
use crate::sandbox::adapt::{ClusterText, example_file};
use crate::sandbox::launch::{self, StartOptions};
use crate::sandbox::layout::Layout;
use crate::sandbox::{machine, switch};
use api::format_count;
use config::NodeId;
use std::path::PathBuf;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum SandboxCommand {
    /// Start a test cluster on this computer, from any cluster file or a built-in one
    Up {
        /// Cluster file; its addresses and fence devices are replaced
        file: Option<PathBuf>,
        #[command(flatten)]
        place: SandboxOptions,
        /// Do not wait until the nodes have formed a cluster
        #[arg(long)]
        no_wait: bool,
        /// Program of the daemon
        #[arg(long, hide = true)]
        pacelined: Option<PathBuf>,
        /// Stop everything when standard input is closed
        #[arg(long, hide = true, alias = "foreground-guard")]
        guard: bool,
    },
    /// Simulate a power failure of a node, which stays off until `start`
    Kill(SandboxNode),
    /// Start a node, or only its daemon if that has ended, and wait until it has rejoined
    Start {
        #[command(flatten)]
        target: SandboxNode,
        /// Do not wait until the node has rejoined
        #[arg(long)]
        no_wait: bool,
    },
    /// Disconnect a node from the network; its services continue to run
    Cut(SandboxNode),
    /// Reconnect a node to the network
    Heal(SandboxNode),
    /// Drop a percentage of all packets between the nodes
    Loss {
        /// Percentage, from 0 to 100
        #[arg(value_parser = clap::value_parser!(u8).range(0..=100))]
        percent: u8,
        #[command(flatten)]
        place: SandboxOptions,
    },
    /// Show the power and network state of each node (for the state of the cluster: `paceline status`)
    Status {
        #[command(flatten)]
        place: SandboxOptions,
    },
    /// Stop the sandbox and delete its directory
    Down {
        #[command(flatten)]
        place: SandboxOptions,
    },
    /// Simulated power supply of one node
    #[command(hide = true)]
    Machine {
        #[command(flatten)]
        target: SandboxNode,
        #[arg(long, alias = "foreground-guard")]
        guard: bool,
    },
    /// Simulated network between the nodes
    #[command(hide = true)]
    Switch {
        #[command(flatten)]
        place: SandboxOptions,
        #[arg(long, alias = "foreground-guard")]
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

impl SandboxNode {
    fn layout(&self) -> Result<Layout, Failure> {
        let layout = self.place.layout();
        layout.description()?.find_node(self.target.as_str())?;
        Ok(layout)
    }
}

pub(crate) fn run(command: SandboxCommand, context: &Context<'_>) -> Result<(), Failure> {
    let say = |text: String| context.output.line(&text);
    match command {
        SandboxCommand::Up { file, place, no_wait, pacelined, guard } => {
            start_sandbox(file, &place.layout(), no_wait, pacelined, guard, context)?;
        }
        SandboxCommand::Kill(target) => {
            let answer = launch::request_power(&target.layout()?, &target.target, machine::MachineRequest::Unplug)?;
            say(format!("{}: power cut, {}", target.target, format_killed(answer.killed)));
        }
        SandboxCommand::Start { target, no_wait } => {
            let layout = target.layout()?;
            let answer = launch::request_power(&layout, &target.target, machine::MachineRequest::Start)?;
            let daemon = answer.daemon.map_or("no daemon".to_owned(), |pid| format!("pacelined is process {pid}"));
            say(format!("{}: on, {daemon}", target.target));
            if !no_wait {
                launch::wait_until_joined(&layout, &target.target)?;
            }
        }
        SandboxCommand::Cut(target) => {
            launch::request_network(&target.layout()?, &switch::SwitchRequest::Cut { node: target.target.clone() })?;
            say(format!("{}: disconnected from the network", target.target));
        }
        SandboxCommand::Heal(target) => {
            launch::request_network(&target.layout()?, &switch::SwitchRequest::Heal { node: target.target.clone() })?;
            say(format!("{}: reconnected to the network", target.target));
        }
        SandboxCommand::Loss { percent, place } => {
            launch::request_network(&place.layout(), &switch::SwitchRequest::Loss { percent })?;
            say(format!("{percent} % of all datagrams are lost"));
        }
        SandboxCommand::Status { place } => show_status(&place.layout(), context)?,
        SandboxCommand::Down { place } => {
            let layout = place.layout();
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

fn format_killed(number: usize) -> String {
    format!("{} killed", if number == 1 { "1 process".to_owned() } else { format!("{number} processes") })
}

fn start_sandbox(
    file: Option<PathBuf>,
    layout: &Layout,
    no_wait: bool,
    pacelined: Option<PathBuf>,
    guarded: bool,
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
    let start_options = StartOptions { text, pacelined, guarded, wait: !no_wait };
    let check = |adapted: &str| file.check_adapted(adapted, context.output);
    let started = std::time::Instant::now();
    let up = launch::up(layout, start_options, check)?;
    for note in &up.notes {
        context.output.note(note);
    }
    let names: Vec<&str> = up.description.seats.iter().map(|seat| seat.name.as_str()).collect();
    let state = match &up.summary {
        Some(summary) => {
            format!(
                "are one cluster after {}, DC {}",
                crate::render::time::format_span(started.elapsed()),
                dc_name(summary)
            )
        }
        None => "are started".to_owned(),
    };
    context.output.print(&next_steps(layout, &names, &state));
    Ok(())
}

fn dc_name(summary: &api::summary::Summary) -> &str {
    summary.dc.as_ref().map_or("not chosen yet", |node| node.as_str())
}

/// Returns the summary after the start, with commands to copy.
fn next_steps(layout: &Layout, names: &[&str], state: &str) -> String {
    let last = names.last().expect("a cluster file has nodes");
    let elsewhere = Layout::find(None) != *layout;
    let export =
        if elsewhere { format!("  export PACELINE_SANDBOX={}\n", layout.dir().display()) } else { String::new() };
    format!(
        "{} {state}.\nFiles and logs: {}\n\nTry:\n{export}  paceline status\n  paceline events --follow\n  \
         paceline sandbox kill {last}      # power failure; to undo: start {last}\n  \
         paceline sandbox cut {last}       # disconnect its network; to undo: heal {last}\n  \
         paceline --node {last} status     # connect to this node\n  paceline sandbox down\n",
        names.join(", "),
        layout.dir().display()
    )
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
