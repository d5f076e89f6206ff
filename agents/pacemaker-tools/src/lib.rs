//! Pacemaker commands that resource agents call: `crm_attribute`, `crm_node`, `cibadmin`, and others. The daemon puts
//! this program under these names first in the `PATH` of its agents.
//!
//! Only what agents use is supported, with Pacemaker's options, output and exit statuses. Operators use other commands,
//! such as `paceline node attribute` and `paceline quorum status`.
//!
//! An unsupported call ends the calling agent ([`refusal`]): many agents call these commands in a pipe, where the exit
//! status is lost, and read empty output as "no other nodes". One of them then deletes its data.

mod attribute;
mod cib;
mod member;
mod mode;
mod overview;
mod path;
mod refusal;
mod resource;
mod transition;

pub use mode::mode_of_attribute;

use api::control::{AGENT_COMMANDS, ControlRequest, ControlResponse, NodeReport, Refusal};
use api::summary::Summary;
use clap::Parser;
use clap::error::ErrorKind;
use client::{Client, DaemonOptions, Failure, Output, REPLY_TIMEOUT};
use config::written::AttributeSet;
use config::{NodeId, Options};
use std::ffi::OsString;
use std::io::{IsTerminal, Write};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Timeout for a change, including the synchronization of the members of a new view.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(12);

/// Pause before a request is repeated.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Exit statuses that agents check, with Pacemaker's numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Status {
    Ok = 0,
    Error = 1,
    Unimplemented = 3,
    Usage = 64,
    /// `attrd_updater`: the attribute was never set.
    NeverSet = 78,
    NotConnected = 102,
    NoSuchObject = 105,
    NoQuorum = 106,
}

/// Output and exit status of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Reply {
    status: Status,
    out: String,
    err: String,
}

impl Reply {
    fn ok(out: impl Into<String>) -> Reply {
        Reply { status: Status::Ok, out: out.into(), err: String::new() }
    }

    fn error(status: Status, err: impl Into<String>) -> Reply {
        Reply { status, out: String::new(), err: err.into() }
    }

    /// Refuses `what`, a feature of Pacemaker that paceline does not support.
    fn unsupported(what: &str) -> Reply {
        Reply::error(Status::Unimplemented, format!("unsupported by paceline: {what}"))
    }
}

/// Returns `true` if this program provides the Pacemaker command `name`.
pub fn is_agent_command(name: &str) -> bool {
    AGENT_COMMANDS.contains(&name)
}

/// Function that formats the status as text, for the web page of `crm_mon`.
pub type FormatStatus = fn(&Summary) -> String;

/// Runs the command `name` and returns the exit status.
pub fn run(name: &str, arguments: Vec<OsString>, format_status: FormatStatus) -> u8 {
    let arguments: Vec<String> = arguments.into_iter().map(|word| word.to_string_lossy().into_owned()).collect();
    let reply = run_command(name, arguments, format_status).unwrap_or_else(|reply| reply);
    if reply.status == Status::Unimplemented {
        refusal::end_agent(&reply.err);
    }
    let _ = std::io::stdout().write_all(reply.out.as_bytes());
    // "Not found" is a normal reply. Text on standard error would be taken for the reason of a later failure.
    let normal = reply.status == Status::NoSuchObject && !std::io::stderr().is_terminal();
    if !reply.err.is_empty() && !normal {
        let _ = writeln!(std::io::stderr(), "{name}: {}", reply.err);
    }
    reply.status as u8
}

fn run_command(name: &str, arguments: Vec<String>, format_status: FormatStatus) -> Result<Reply, Reply> {
    match name {
        "crm_attribute" | "crm_master" | "attrd_updater" => attribute::run(name, arguments),
        "crm_node" => member::run(arguments),
        "crm_mon" => overview::run(arguments, format_status),
        "crm_resource" => resource::run(arguments),
        "crm_simulate" => transition::run(arguments),
        "cibadmin" => cib::run(arguments),
        // Agents use the version to choose between old and new command names.
        "pacemakerd" if arguments.iter().any(|word| word == "-$" || word == "--version") => {
            Ok(Reply::ok(format!("Pacemaker {PEER}\nNot Pacemaker, but paceline {}\n", env!("CARGO_PKG_VERSION"))))
        }
        _ => Err(Reply::unsupported(&format!("`{name}`"))),
    }
}

/// Pacemaker version whose commands are provided.
const PEER: &str = "2.1.5";

/// Output format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
enum OutputFormat {
    #[default]
    Text,
    Xml,
}

impl OutputFormat {
    /// Returns the output of `program`: `text`, or the element `xml` wrapped as Pacemaker does.
    fn format_output(self, program: &str, text: String, xml: &str) -> String {
        match self {
            OutputFormat::Text => text,
            OutputFormat::Xml => format!(
                "<pacemaker-result api-version=\"2.25\" request=\"{program} --output-as=xml\">\n{xml}  <status code=\"0\" \
                 message=\"OK\"/>\n</pacemaker-result>\n"
            ),
        }
    }
}

/// Escapes text for an XML attribute.
fn escape_xml(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

/// Parses the command line of `program`. Unknown options and values are reported as unsupported, other errors as wrong
/// usage.
fn parse_line<L: Parser>(program: &str, arguments: Vec<String>) -> Result<L, Reply> {
    // All of Pacemaker's tools have this option.
    let verbose = clap::Arg::new("verbose").short('V').long("verbose").action(clap::ArgAction::Count);
    let matches = L::command().arg(verbose).try_get_matches_from(std::iter::once(program.to_owned()).chain(arguments));
    matches.and_then(|matches| L::from_arg_matches(&matches)).map_err(|error| {
        if !error.use_stderr() {
            return Reply::ok(error.to_string());
        }
        // Only the first line is used: the daemon would report the usage text after it as the reason.
        let text = error.to_string();
        let line = text.lines().next().unwrap_or_default().trim_start_matches("error: ");
        match error.kind() {
            ErrorKind::UnknownArgument | ErrorKind::InvalidValue => {
                Reply::unsupported(&format!("`{program}` with this option ({line})"))
            }
            _ => Reply::error(Status::Usage, line),
        }
    })
}

/// Returns the name of the local node, which the executor passes to agents.
fn own_node() -> Option<String> {
    std::env::var("OCF_RESKEY_CRM_meta_on_node").ok().filter(|name| !name.is_empty())
}

/// Returns the request for the attributes that the calling agent may rely on.
fn attributes_request() -> ControlRequest {
    ControlRequest::Attributes {
        service: std::env::var("OCF_RESOURCE_INSTANCE").ok().and_then(|it| it.try_into().ok()),
    }
}

fn connect() -> Result<Client, Reply> {
    refusal::end_validation();
    DaemonOptions::default().connect(&Output::new()).map_err(|failure| connection_error(&failure))
}

fn connection_error(failure: &Failure) -> Reply {
    Reply::error(Status::NotConnected, failure.to_string())
}

/// Sends a request and repeats it while the daemon is unavailable, as during the synchronization of a new view.
/// Otherwise, the agent would report its service as failed.
fn send_request(client: &mut Client, request: &ControlRequest) -> Result<ControlResponse, Reply> {
    let begun = Instant::now();
    loop {
        match client.request(request, REPLY_TIMEOUT.max(CHANGE_TIMEOUT)) {
            Ok(ControlResponse::Refused { kind: Refusal::Unavailable, .. }) if begun.elapsed() < CHANGE_TIMEOUT => {
                sleep(RETRY_PAUSE)
            }
            Ok(ControlResponse::Refused { kind, message, .. }) => {
                let status = match kind {
                    Refusal::NotQuorate => Status::NoQuorum,
                    Refusal::NotFound => Status::NoSuchObject,
                    Refusal::Invalid => Status::Usage,
                    Refusal::Conflict | Refusal::Unknown | Refusal::Unavailable | Refusal::Forbidden => Status::Error,
                };
                return Err(Reply::error(status, message));
            }
            Ok(response) => return Ok(response),
            Err(failure) => return Err(connection_error(&failure)),
        }
    }
}

/// Requests a change; the reply has no output.
fn request_change(client: &mut Client, request: &ControlRequest) -> Result<Reply, Reply> {
    match send_request(client, request)? {
        ControlResponse::Done { .. } => Ok(Reply::ok("")),
        other => Err(unexpected_reply(&other)),
    }
}

/// Returns the name of the connected node, and all nodes that can run resources.
fn nodes(client: &mut Client) -> Result<(NodeId, Vec<NodeReport>), Reply> {
    match send_request(client, &ControlRequest::Nodes)? {
        ControlResponse::Nodes { node, nodes } => Ok((node, nodes)),
        other => Err(unexpected_reply(&other)),
    }
}

/// Returns the status of the cluster.
fn summary(client: &mut Client) -> Result<Summary, Reply> {
    match send_request(client, &ControlRequest::Status)? {
        ControlResponse::Summary(summary) => Ok(*summary),
        other => Err(unexpected_reply(&other)),
    }
}

/// Returns the active configuration.
fn active_config(client: &mut Client) -> Result<config::Config, Reply> {
    match send_request(client, &ControlRequest::Config)? {
        ControlResponse::Config { text, .. } => {
            let missing = || Reply::error(Status::Error, "this version cannot read the active configuration");
            config::parse_stored(&text).config.ok_or_else(missing)
        }
        other => Err(unexpected_reply(&other)),
    }
}

/// Returns the value of `name` in attribute sets of the cluster file, highest score first. Sets with a rule are
/// ignored.
pub fn value_in<T: Options>(sets: &[AttributeSet<T>], name: &str) -> Option<String> {
    let mut sets: Vec<&AttributeSet<T>> = sets.iter().filter(|set| set.rule.is_none()).collect();
    sets.sort_by_key(|set| std::cmp::Reverse(set.score));
    sets.into_iter().find_map(|set| set.values.text(name))
}

fn node_id(name: &str) -> Result<NodeId, Reply> {
    NodeId::new(name).map_err(|error| Reply::error(Status::Usage, error.to_string()))
}

fn unexpected_reply(response: &ControlResponse) -> Reply {
    Reply::error(Status::Error, Failure::unexpected(response).to_string())
}

/// Returns a database that runs on alpha, and is promoted on beta.
#[cfg(test)]
fn promoted_database() -> api::summary::ResourceSummary {
    let db = r#"{ "name": "db", "agent": "ocf:heartbeat:pgsql", "state": "started", "nodes": ["alpha", "beta"],
        "promoted": ["beta"] }"#;
    serde_json::from_str(db).expect("a resource")
}
