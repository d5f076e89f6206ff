//! `paceline-arbiter`: the service and its administration commands.

use anyhow::{Context, Result};
use arbiter_io::{Registry, join, send_request, serve};
use clap::{Parser, Subcommand};
use config::{Address, Arbiter, format_fingerprint};
use serde_json::Value;
use std::io::{IsTerminal, Write};
use std::net::{Ipv6Addr, SocketAddr, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::prelude::*;

/// Arbiter for paceline clusters: when a cluster splits, it votes for one partition
#[derive(Parser)]
#[command(name = "paceline-arbiter", version)]
struct Arguments {
    /// State directory: the arbiter's key, its clusters and their grants
    #[arg(long, global = true, value_name = "DIR", default_value = "/var/lib/paceline-arbiter")]
    state: PathBuf,
    /// Control socket of the service
    #[arg(long, global = true, value_name = "PATH", default_value = "/run/paceline-arbiter/control.sock")]
    socket: PathBuf,
    #[command(subcommand)]
    command: ArbiterCommand,
}

#[derive(Subcommand)]
enum ArbiterCommand {
    /// Become the arbiter of a cluster that has invited this host; creates the key and starts the service
    ///
    /// The invitation from `paceline cluster invite --arbiter` comes from a prompt or standard input.
    Join {
        #[arg(hide = true)]
        invitation: Option<String>,
        /// Address at which the nodes reach this host [default: the one from which it connects to them]
        #[arg(long, value_name = "HOST[:PORT]")]
        address: Option<String>,
    },
    /// Create the arbiter's key and certificate, and print the fingerprint for the cluster files
    Init,
    /// Add a cluster without an invitation, if this host cannot connect to its nodes
    Add {
        /// Name of the cluster, as in its cluster file
        cluster: String,
        /// CA certificate: `/etc/paceline/keys/ca.pem` of a node
        ca: PathBuf,
    },
    /// Remove a cluster and its grant, and disconnect its nodes
    Remove {
        /// Name of the cluster
        cluster: String,
    },
    /// Run the service
    Serve {
        /// UDP address to listen on [default: port 5403 on all addresses]
        #[arg(long, value_name = "HOST:PORT", value_parser = parse_listen_address)]
        listen: Option<SocketAddr>,
    },
    /// Show the clusters, their nodes, and which nodes have the votes
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let wanted = std::env::var("PACELINE_LOG").ok().and_then(|text| text.parse::<Targets>().ok());
    let ansi = std::io::stderr().is_terminal();
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr).with_target(false).with_ansi(ansi);
    let filter = wanted.unwrap_or_else(|| Targets::new().with_default(LevelFilter::INFO));
    tracing_subscriber::registry().with(lines.with_filter(filter)).init();
    let message = match run(arguments) {
        Ok(text) => text,
        Err(error) => {
            // If standard error is closed, the error cannot be shown.
            let _ = writeln!(std::io::stderr(), "paceline-arbiter: {error:#}");
            return ExitCode::FAILURE;
        }
    };
    match std::io::stdout().write_all(message.as_bytes()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::FAILURE,
    }
}

fn run(arguments: Arguments) -> Result<String> {
    let registry = Registry::new(&arguments.state);
    match arguments.command {
        ArbiterCommand::Join { invitation, address } => {
            let invitation = membership_io::InvitationText::read(invitation.as_deref())?;
            let cluster = join(&registry, &arguments.socket, &invitation, address)?;
            Ok(format!("added cluster {cluster}; the inviting host shows when its nodes have the vote\n"))
        }
        ArbiterCommand::Init => {
            let shown = format_fingerprint(&registry.init()?);
            Ok(format!(
                "Fingerprint:\n\n  {shown}\n\nAdd this to the cluster file:\n\n  [quorum.arbiter]\n  address = \
                 \"THIS HOST\"\n  fingerprint = \"{shown}\"\n"
            ))
        }
        ArbiterCommand::Add { cluster, ca } => {
            registry.add_cluster(&cluster, &membership_io::read_trust_list(&ca)?)?;
            Ok(format!("added cluster {cluster}{}\n", reload_service(&arguments.socket)?))
        }
        ArbiterCommand::Remove { cluster } => {
            registry.remove_cluster(&cluster)?;
            Ok(format!("removed cluster {cluster}{}\n", reload_service(&arguments.socket)?))
        }
        ArbiterCommand::Serve { listen } => {
            let listen = listen.unwrap_or_else(|| (Ipv6Addr::UNSPECIFIED, Arbiter::PORT).into());
            let runtime = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()
                .context("cannot start the event loop")?;
            runtime.block_on(serve(registry, listen, &arguments.socket))?;
            Ok(String::new())
        }
        ArbiterCommand::Status { json } => {
            let shown = arguments.socket.display();
            let status = send_request(&arguments.socket, "status")?
                .with_context(|| format!("no service on {shown}; to start it: systemctl start paceline-arbiter"))?;
            Ok(if json { format!("{status:#}\n") } else { format_status(&status) })
        }
    }
}

/// Parses an address of this host in the format of cluster files. In addition, port 0 selects any free port.
fn parse_listen_address(text: &str) -> Result<SocketAddr, String> {
    if let Ok(place) = text.parse() {
        return Ok(place);
    }
    let place = Address::parse(text).map_err(|error| error.to_string())?;
    let found = (place.host.as_str(), place.port.unwrap_or(Arbiter::PORT)).to_socket_addrs();
    found.map_err(|error| error.to_string())?.next().ok_or_else(|| "the host name has no address".to_owned())
}

fn reload_service(socket: &Path) -> Result<&'static str> {
    Ok(match send_request(socket, "reload")? {
        Some(_) => "",
        None => "; the service is not running and will load its new list of clusters when it starts",
    })
}

fn format_status(status: &Value) -> String {
    let text = |value: &Value| value.as_str().unwrap_or("-").to_owned();
    let mut out = format!(
        "listens on  {}\nfingerprint {}\nconnections {}, refused {}\n",
        text(&status["listening"]),
        text(&status["fingerprint"]),
        status["connections"],
        status["refused"]
    );
    let none = serde_json::Map::new();
    let table = |value: &'_ Value| value.as_object().cloned().unwrap_or_else(|| none.clone());
    let clusters = table(&status["clusters"]);
    if clusters.is_empty() {
        out.push_str("\nno clusters; to add one, run there: paceline cluster invite --arbiter\n");
    }
    for (name, cluster) in clusters {
        out.push_str(&format!("\n{name}: {}\n", describe_grant(&cluster)));
        if let Some(revoked) = cluster["revoked"].as_u64().filter(|revoked| *revoked > 0) {
            out.push_str(&format!("  revoked certificates: {revoked}\n"));
        }
        for (node, standing) in table(&cluster["nodes"]) {
            let place = if standing["connected"] == true {
                text(&cluster["addresses"][&node])
            } else {
                "not connected".to_owned()
            };
            let ring =
                standing["ring"].as_str().map_or_else(|| "no report yet".to_owned(), |ring| format!("ring {ring}"));
            let answer = standing["answer"].as_str().unwrap_or("-");
            out.push_str(&format!("  {node:16} {place:22} {ring:16} {answer}\n"));
        }
    }
    out
}

/// Describes which nodes have the arbiter's votes.
fn describe_grant(cluster: &Value) -> String {
    if let Some(trouble) = cluster["trouble"].as_str() {
        return format!("cannot grant votes: {trouble}");
    }
    let grant = &cluster["grant"];
    let Some(members) = grant["members"].as_array() else {
        return "no votes granted yet; the first grant requires a view of all nodes".to_owned();
    };
    let members: Vec<&str> = members.iter().filter_map(Value::as_str).collect();
    let ring = &grant["ring"];
    let representative = ring["representative"].as_str().unwrap_or("-");
    format!("votes granted to {} (ring {}/{representative})", members.join(", "), ring["number"])
}

#[cfg(test)]
mod tests {
    use super::parse_listen_address;

    #[test]
    fn the_service_listens_where_a_cluster_file_may_look_for_it() {
        for (written, meant) in [
            ("10.0.9.9", "10.0.9.9:5403"),
            ("10.0.9.9:7", "10.0.9.9:7"),
            ("127.0.0.1:0", "127.0.0.1:0"),
            ("fd00::9", "[fd00::9]:5403"),
            ("[fd00::9]:7", "[fd00::9]:7"),
        ] {
            assert_eq!(parse_listen_address(written), Ok(meant.parse().unwrap()), "{written}");
        }
        assert!(parse_listen_address("localhost:7").unwrap().ip().is_loopback());
        assert!(parse_listen_address("no.such.host.invalid").is_err());
    }
}
