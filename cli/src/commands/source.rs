//! Reads a situation from the running cluster, a CIB, a saved situation or a cluster file, and injects changes.

use super::Context;
use crate::cluster_file::ClusterFile;
use api::query::DecisionId;
use client::{Client, Failure, running_situation, wall_ms};
use scheduler::check::{with_healthy_agents, with_promotion_offered};
use scheduler::injection::Injection;
use scheduler::loss::simulate_until_idle;
use scheduler::rule::date;
use scheduler::situation::{Configuration, Situation};
use std::io::Read;
use std::path::{Path, PathBuf};

/// Maximum size of a file, in bytes.
const MAX_FILE_SIZE: u64 = 1 << 30;

/// Options that select a situation.
#[derive(clap::Args, Debug)]
pub(super) struct SituationSource {
    /// Use a CIB from Pacemaker, as XML, instead of the running cluster; `-` for standard input
    #[arg(long, value_name = "FILE", conflicts_with = "state")]
    cib: Option<PathBuf>,
    /// Use a saved situation, as JSON; `-` for standard input
    #[arg(long, value_name = "FILE")]
    state: Option<PathBuf>,
    /// Use the situation in which the cluster has made a decision; `paceline decisions` lists them
    #[arg(long, value_name = "ID", conflicts_with_all = ["cib", "state", "config"])]
    pub(super) decision: Option<DecisionId>,
    /// Use a cluster file instead of the configuration in --cib or --state; alone, it describes an idle cluster with
    /// all nodes online
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Time of the simulation, ISO 8601 [default: the time in the file, or now]
    #[arg(long, value_name = "TIME")]
    now: Option<String>,
    #[command(flatten)]
    injections: Injections,
}

/// Options that change the situation.
#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Injected changes")]
struct Injections {
    /// Stop a node; it is fenced only if something was still active there
    #[arg(long, value_name = "NODE")]
    node_down: Vec<String>,
    /// Lose a node; it is fenced
    #[arg(long, value_name = "NODE")]
    node_fail: Vec<String>,
    /// Bring a node online
    #[arg(long, value_name = "NODE")]
    node_up: Vec<String>,
    /// Put a node in standby
    #[arg(long, value_name = "NODE")]
    node_standby: Vec<String>,
    /// Let an operation fail with an exit code: `web:monitor=10s:7@n1`
    #[arg(long, value_name = "RESOURCE:OPERATION[=INTERVAL]:EXIT-CODE@NODE")]
    op_fail: Vec<String>,
    /// Grant a ticket
    #[arg(long, value_name = "TICKET")]
    ticket_grant: Vec<String>,
    /// Revoke a ticket
    #[arg(long, value_name = "TICKET")]
    ticket_revoke: Vec<String>,
    /// Put a ticket in standby
    #[arg(long, value_name = "TICKET")]
    ticket_standby: Vec<String>,
    /// End the standby of a ticket
    #[arg(long, value_name = "TICKET")]
    ticket_activate: Vec<String>,
    /// Set whether the online nodes have quorum
    #[arg(long, value_name = "yes|no")]
    quorum: Option<String>,
    /// Set a cluster option
    #[arg(long, value_name = "NAME=VALUE")]
    property: Vec<String>,
    /// Set a capacity of a node, or the capacity that a resource requires
    #[arg(long, value_name = "NODE|RESOURCE:NAME=VALUE")]
    utilization: Vec<String>,
}

impl Injections {
    fn apply(&self, situation: &mut Situation) -> Result<(), Failure> {
        let quorum: Vec<String> = self.quorum.iter().cloned().collect();
        let all = [
            ("node-down", &self.node_down),
            ("node-fail", &self.node_fail),
            ("node-up", &self.node_up),
            ("node-standby", &self.node_standby),
            ("op-fail", &self.op_fail),
            ("ticket-grant", &self.ticket_grant),
            ("ticket-revoke", &self.ticket_revoke),
            ("ticket-standby", &self.ticket_standby),
            ("ticket-activate", &self.ticket_activate),
            ("quorum", &quorum),
            ("property", &self.property),
            ("utilization", &self.utilization),
        ];
        for (option, value) in all.iter().flat_map(|(option, values)| values.iter().map(move |value| (option, value))) {
            let injection = Injection::parse(option, value).map_err(Failure::usage)?;
            let applied = injection.check_names(situation).and_then(|()| injection.apply(situation));
            applied.map_err(|problem| Failure::refused(format!("--{option} {value}: {problem}")))?;
        }
        Ok(())
    }
}

impl SituationSource {
    /// Returns the situation, with all injected changes.
    pub(super) fn situation(&self, context: &Context<'_>) -> Result<Situation, Failure> {
        let now = match &self.now {
            None => None,
            Some(time) => {
                Some(date::parse_time(time).map(|seconds| seconds.saturating_mul(1000)).ok_or_else(|| {
                    Failure::usage(format!("--now {time}: not a valid time")).hint("for example 2026-07-01T12:00:00Z")
                })?)
            }
        };
        let mut situation = self.read(now, context)?;
        self.injections.apply(&mut situation)?;
        Ok(situation)
    }

    /// Returns `true` if the situation is that of the running cluster.
    pub(super) fn is_running_cluster(&self) -> bool {
        self.cib.is_none() && self.state.is_none() && self.config.is_none() && self.decision.is_none()
    }

    /// Returns the name of the cluster file, if one was given and it is not standard input.
    pub(super) fn cluster_file(&self) -> Option<String> {
        self.config.as_ref().filter(|path| *path != Path::new("-")).map(|path| path.display().to_string())
    }

    fn read(&self, now: Option<i64>, context: &Context<'_>) -> Result<Situation, Failure> {
        let mut situation = match (&self.cib, &self.state, &self.config) {
            (Some(path), _, _) => read_cib(path, context)?,
            (None, Some(path), _) => {
                let problem = |error| {
                    let failure =
                        Failure::refused(format!("{} is not a saved situation of this release", display_name(path)))
                            .because(error);
                    failure.hint("to save one: paceline simulate --save FILE; for a cluster file, use --config")
                };
                serde_json::from_str(&read_text(path)?).map_err(problem)?
            }
            (None, None, Some(path)) => {
                let now = now.unwrap_or_else(now_ms);
                let mut config = ClusterFile::read(path)?.valid_config(context.output)?.clone();
                set_file_name(&mut config.written, path);
                let started =
                    with_healthy_agents(&assume_promotion(&Situation::just_started(config.written, now), context));
                return simulate_until_idle(&started).ok_or_else(|| {
                    Failure::refused(format!(
                        "the cluster of {} never becomes idle in the simulation",
                        display_name(path)
                    ))
                });
            }
            (None, None, None) => {
                let mut client = context.connect().map_err(|failure| failure.hint(OTHER_SOURCES))?;
                match &self.decision {
                    Some(id) => past_situation(&mut client, id, context)?,
                    None => running_situation(&mut client)?,
                }
            }
        };
        if let Some(now) = now {
            situation.now_ms = now;
        } else if situation.now_ms == 0 {
            situation.now_ms = now_ms();
        }
        let Some(path) = &self.config else { return Ok(situation) };
        let file = ClusterFile::read(path)?;
        file.valid_config(context.output)?;
        let mut situation = import::with_cluster_file(&situation, &file.text).map_err(|problems| {
            let failure =
                Failure::refused(format!("{} cannot replace the configuration in --cib or --state", file.shown));
            problems.into_iter().fold(failure, |failure, problem| failure.because(problem))
        })?;
        set_file_name(situation.configuration_mut(), path);
        Ok(assume_promotion(&situation, context))
    }
}

/// Assumes that the agents of stopped resources offer promotion, and prints a note about it.
pub(super) fn assume_promotion(situation: &Situation, context: &Context<'_>) -> Situation {
    let (situation, offered) = with_promotion_offered(situation);
    if !offered.is_empty() {
        let (agent, offers) = if offered.len() == 1 { ("agent", "allows") } else { ("agents", "allow") };
        context.output.note(&format!(
            "assumed that the {agent} of {} {offers} promotion on every node; in a real cluster, agents decide where",
            offered.join(" and ")
        ));
    }
    situation
}

/// Hint if no cluster runs here.
const OTHER_SOURCES: &str = "to use another source: --config FILE, --cib FILE or --state FILE";

/// Returns the situation in which a decision was made, with its secrets if the user may see them.
fn past_situation(client: &mut Client, id: &DecisionId, context: &Context<'_>) -> Result<Situation, Failure> {
    let text = client.decision_input(id, true).or_else(|_| client.decision_input(id, false));
    let text =
        text.map_err(|failure| failure.hint("to list the decisions that can be read now: paceline decisions"))?;
    if text.contains("\"*\"") || text.contains("***") {
        context.output.note("some values are masked, so this shows no restart for a changed parameter");
    }
    serde_json::from_str(&text)
        .map_err(|error| Failure::refused(format!("this release cannot read the input of {id}")).because(error))
}

/// Adds the file name to the line numbers in a configuration, except for standard input.
pub(super) fn set_file_name(written: &mut Configuration, path: &Path) {
    if path != Path::new("-") {
        written.set_file(&path.display().to_string());
    }
}

/// Returns the present time in milliseconds since 1970.
pub(super) fn now_ms() -> i64 {
    i64::try_from(wall_ms()).unwrap_or(i64::MAX)
}

/// Reads a CIB from Pacemaker.
fn read_cib(path: &Path, context: &Context<'_>) -> Result<Situation, Failure> {
    let (situation, notes) = import::read_converted(&read_text(path)?).map_err(|error| cib_failure(path, error))?;
    notes.iter().for_each(|note| context.output.note(note));
    Ok(situation)
}

/// Returns the error for an invalid CIB.
pub(super) fn cib_failure(path: &Path, error: import::ReadError) -> Failure {
    let failure = Failure::refused(format!("{} is not a CIB of Pacemaker", display_name(path))).because(error);
    failure.hint("to create one: cibadmin --query > cib.xml; for a cluster file, use --config")
}

/// Returns the name of a file for messages.
fn display_name(path: &Path) -> String {
    if path == Path::new("-") { "standard input".to_owned() } else { path.display().to_string() }
}

/// Reads the text of a file or of standard input.
pub(super) fn read_text(path: &Path) -> Result<String, Failure> {
    let mut text = String::new();
    let read = if path == Path::new("-") {
        std::io::stdin().take(MAX_FILE_SIZE).read_to_string(&mut text)
    } else {
        std::fs::File::open(path).and_then(|file| file.take(MAX_FILE_SIZE).read_to_string(&mut text))
    };
    match read {
        Ok(length) if (length as u64) < MAX_FILE_SIZE => Ok(text),
        Ok(_) => Err(Failure::refused(format!("{} is larger than {} MiB", display_name(path), MAX_FILE_SIZE >> 20))),
        Err(error) => Err(Failure::refused(format!("cannot read {}", display_name(path))).because(error)),
    }
}
