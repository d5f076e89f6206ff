//! The command line: one file for each noun.

mod agent;
mod alert;
mod api;
mod apply;
mod attribute;
mod check;
mod cluster;
mod config;
mod console;
mod constraint;
mod doctor;
#[cfg(test)]
mod documents;
mod edit;
mod events;
mod explain;
mod fencing;
mod generate;
mod graph;
mod health;
mod help;
#[cfg(test)]
mod hints;
mod incident;
mod job;
mod link;
mod logs;
mod metrics;
mod monitor;
mod new_file;
mod node;
mod outage;
mod pcs;
mod period;
mod pointer;
mod property;
mod protection;
mod question;
mod quorum;
mod records;
mod report;
mod resource;
mod ring;
mod run_options;
mod sandbox;
mod scope;
mod secret;
mod settle;
mod simulate;
mod source;
mod status;
mod tag;
mod ticket;
mod validate;
mod volume;
mod wait;

use ::api::control::ControlRequest;
use clap::error::{ContextKind, ErrorKind};
use clap::{CommandFactory, FromArgMatches};
use client::{Client, DaemonOptions, EXIT_CODES, Failure, Output};
use settle::ExpectedResult;
use std::time::Duration;

/// Timeout of `--wait`.
const WAIT_TIMEOUT: Duration = Duration::from_secs(300);

/// Manage a high-availability cluster
#[derive(clap::Parser, Debug)]
#[command(name = "paceline", version, after_help = EXIT_CODES, max_term_width = 80)]
pub(crate) struct CommandLine {
    #[command(flatten)]
    place: DaemonOptions,
    #[command(subcommand)]
    command: Command,
}

impl CommandLine {
    /// Parses the command line. Ends the program if its syntax is wrong, and fails if an option would have no effect.
    pub(crate) fn read() -> Result<CommandLine, Failure> {
        let words = pcs::translate_options(std::env::args_os().map(constraint::escape_infinity).collect());
        let words = pointer::replace_synonym(words);
        let matches = help::add_sections(CommandLine::command()).try_get_matches_from(&words).map_err(|error| {
            let is_word = error.get(ContextKind::InvalidArg).is_none_or(|it| !it.to_string().starts_with('-'));
            let is_unknown =
                is_word && matches!(error.kind(), ErrorKind::InvalidSubcommand | ErrorKind::UnknownArgument);
            if error.use_stderr() && words.get(1).is_some_and(|it| it == "health") {
                // For monitoring systems, the usual exit status 2 means a critical problem.
                let _ = error.print();
                std::process::exit(health::UNKNOWN.into());
            }
            pointer::find_pointer(&words).filter(|_| is_unknown).unwrap_or_else(|| error.exit())
        })?;
        let line = CommandLine::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
        scope::check_options(&matches, &line.place)?;
        Ok(line)
    }
}

#[derive(clap::Subcommand, Debug)]
enum Command {
    /// Show nodes, resources and problems
    Status(status::Args),
    /// Watch and operate the cluster on the whole terminal
    Monitor(monitor::Args),
    /// Watch and operate the cluster in a web browser
    ///
    /// The pages offer the same commands as `paceline monitor`, with the rights of this user.
    Console(console::Args),
    /// Print one line and an exit status for monitoring systems
    ///
    /// Exit status: 0 ok, 1 warning, 2 critical, 3 unknown.
    Health {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Examine this host (clock, disk, network) and its cluster
    ///
    /// Prints a line for each check. Exit status 0: there is no problem.
    Doctor(doctor::Args),
    /// Print metrics for Prometheus, or serve them over HTTP
    Metrics(metrics::Args),
    /// Find errors in a cluster file, without a cluster
    ///
    /// If agents are installed on this host, they also check their parameters.
    Validate(validate::Args),
    /// Check that all services survive the loss of any node
    ///
    /// Without FILE, offline nodes stay offline, and failures, moves and bans count. With FILE, all nodes are online,
    /// and no daemon is needed. Exit status 1: a resource cannot run, or a loss would stop it.
    Check(check::Args),
    /// Apply a cluster file; to see the plan first, add --dry-run
    ///
    /// Returns when a quorum of nodes has stored the file. Changes of nodes, addresses and ring timeouts apply to all
    /// members or to none.
    Apply(apply::Args),
    /// Show how the cluster would react to a certain failure
    Simulate(simulate::Args),
    /// Explain why a resource runs on a node, or does not run
    Explain(explain::Args),
    /// Draw the resources, their nodes and their dependencies
    Graph(graph::Args),
    /// Put a node in standby or maintenance mode, or remove it
    #[command(subcommand)]
    Node(node::NodeCommand),
    /// List, describe or test the agents on this host
    #[command(subcommand)]
    Agent(agent::AgentCommand),
    /// Start, stop, restart, move, clean up or create resources
    #[command(subcommand)]
    Resource(resource::ResourceCommand),
    /// Set where resources run, with which others, and in which order
    #[command(subcommand)]
    Constraint(constraint::ConstraintCommand),
    /// Set options of the whole cluster, such as maintenance mode
    #[command(subcommand)]
    Property(property::PropertyCommand),
    /// Run a program when something fails or moves
    #[command(subcommand)]
    Alert(alert::AlertCommand),
    /// Show scheduled jobs and their last runs, or run one now
    #[command(subcommand)]
    Job(job::JobCommand),
    /// Show, move, fill or delete replicated volumes
    #[command(subcommand)]
    Volume(volume::VolumeCommand),
    /// Store passwords and keys in the cluster, encrypted
    #[command(subcommand)]
    Secret(secret::SecretCommand),
    /// Give a name to a list of resources
    #[command(subcommand)]
    Tag(tag::TagCommand),
    /// Choose the site at which resources run
    #[command(subcommand)]
    Ticket(ticket::TicketCommand),
    /// Set up and test fence devices, or confirm that a node is off
    #[command(subcommand, visible_alias = "stonith")]
    Fencing(fencing::FencingCommand),
    /// Show votes and quorum, or force quorum after a disaster
    #[command(subcommand)]
    Quorum(quorum::QuorumCommand),
    /// Show the timing of the membership protocol, and its last views
    #[command(subcommand)]
    Ring(ring::RingCommand),
    /// Show the network links to other nodes
    #[command(subcommand)]
    Link(link::LinkCommand),
    /// Show the output of a service or job, from any node
    ///
    /// With --since or --until, or if the resource runs nowhere, all nodes are read. Secrets are masked.
    Logs(logs::Args),
    /// Show the commands of operators, with time, user and result
    Audit(records::Args),
    /// List the last decisions, for `explain --decision`
    Decisions(records::Args),
    /// Show all events: starts, stops, failures, fencing
    Events(events::Args),
    /// Show past failures, and how long each service was down
    ///
    /// Incidents are numbered from 1, and have the same number on all nodes.
    Incident(incident::Args),
    /// Collect data for support in one file, without passwords
    ///
    /// The file contains names and addresses of hosts, the logs of all daemons and of failed resources, the requests of
    /// operators, and the last decisions. Without --since, it covers 24 hours.
    Report(report::Args),
    /// Show or edit the cluster file, undo a change, import a compose file or CIB
    #[command(subcommand)]
    Config(config::ConfigCommand),
    /// Wait until the cluster is idle, or something has a state
    ///
    /// A failure that the cluster has not detected yet does not count.
    Wait(wait::Args),
    /// Connect standard input and output to the daemon's HTTP interface; `--cluster` uses this command over ssh
    #[command(hide = true)]
    Api,
    /// Create a cluster, add nodes, reboot, upgrade, back up, renew keys
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    /// Generate shell completions or manual pages
    #[command(subcommand, hide = true)]
    Generate(generate::GenerateCommand),
    /// Run a test cluster on this computer
    #[command(subcommand)]
    Sandbox(sandbox::SandboxCommand),
}

/// Options and output that all commands share.
struct Context<'a> {
    place: DaemonOptions,
    output: &'a Output,
}

impl Context<'_> {
    fn connect(&self) -> Result<Client, Failure> {
        self.place.connect(self.output)
    }

    /// Reports the action that a dry run omits, such as "write the file".
    fn end_dry_run(&self, action: &str) -> Result<(), Failure> {
        self.output.line(&format!("This would {action}. Nothing was changed."));
        Ok(())
    }

    /// Requests a change and reports it. If an expected result is given, waits until the cluster is idle, and fails if
    /// the result differs.
    fn request_change(
        &self,
        request: &ControlRequest,
        done: &str,
        expected: Option<ExpectedResult>,
    ) -> Result<(), Failure> {
        self.request_change_with(&mut self.connect()?, request, done, expected)
    }

    /// Like [`Context::request_change`], with an existing connection.
    fn request_change_with(
        &self,
        client: &mut Client,
        request: &ControlRequest,
        done: &str,
        expected: Option<ExpectedResult>,
    ) -> Result<(), Failure> {
        let expected =
            expected.map(|expected| Ok((expected, settle::request_status_once_joined(client)?))).transpose()?;
        let answer = client.request_change(request)?;
        // A view change can announce a leave before its request does.
        let is_news = answer.changed || matches!(request, ControlRequest::Leave { .. });
        self.output.line(if is_news { done } else { "nothing changed: already up to date" });
        expected.map_or(Ok(()), |(expected, before)| settle::wait_and_check(client, self, &expected, &before))
    }
}

/// Runs a command. Returns the exit status if it succeeded.
pub(crate) fn run(line: CommandLine, output: &Output) -> Result<u8, Failure> {
    let context = Context { place: line.place, output };
    let done = match line.command {
        Command::Health { json } => return Ok(health::run(json, &context)),
        Command::Status(args) => return status::run(&args, &context),
        Command::Doctor(args) => doctor::run(&args, &context),
        Command::Monitor(args) => monitor::run(&args, &context),
        Command::Console(args) => console::run(&args, &context),
        Command::Metrics(args) => metrics::run(&args, &context),
        Command::Validate(args) => validate::run(&args, &context),
        Command::Check(args) => return check::run(&args, &context),
        Command::Apply(args) => apply::run(&args, &context),
        Command::Simulate(args) => simulate::run(&args, &context),
        Command::Explain(args) => explain::run(&args, &context),
        Command::Graph(args) => graph::run(&args, &context),
        Command::Node(command) => node::run(command, &context),
        Command::Agent(command) => agent::run(&command, &context),
        Command::Resource(command) => resource::run(command, &context),
        Command::Constraint(command) => constraint::run(command, &context),
        Command::Property(command) => property::run(command, &context),
        Command::Alert(command) => alert::run(command, &context),
        Command::Job(command) => job::run(command, &context),
        Command::Volume(command) => volume::run(command, &context),
        Command::Secret(command) => secret::run(command, &context),
        Command::Tag(command) => tag::run(command, &context),
        Command::Ticket(command) => ticket::run(command, &context),
        Command::Fencing(command) => fencing::run(command, &context),
        Command::Quorum(command) => quorum::run(&command, &context),
        Command::Ring(command) => ring::run(&command, &context),
        Command::Link(command) => link::run(&command, &context),
        Command::Logs(args) => logs::run(&args, &context),
        Command::Audit(args) => records::run_audit(&args, &context),
        Command::Decisions(args) => records::run_decisions(&args, &context),
        Command::Events(args) => events::run(&args, &context),
        Command::Incident(args) => incident::run(&args, &context),
        Command::Report(args) => report::run(&args, &context),
        Command::Config(command) => config::run(&command, &context),
        Command::Wait(args) => wait::run(&args, &context),
        Command::Api => api::run(&context),
        Command::Cluster(command) => cluster::run(command, &context),
        Command::Generate(command) => generate::run(&command, &context),
        Command::Sandbox(command) => sandbox::run(command, &context),
    };
    done.map(|()| 0)
}
