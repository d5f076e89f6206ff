//! The resource agent `postgresql`. The package `postgresql` has its state machine, and the argument for its safety.
//!
//! `start` leaves a [`supervisor`] running, which owns the server. The other actions are requests to it. So no action
//! waits for a rewind or a copy, and the instances need no notifications.
//!
//! The owner of the data is not trusted. Only a process that has become this user opens its files or runs its programs
//! (`Settings::become_owner`). The owner can signal such a process, so `stop` remains `root`, and uses only what the
//! kernel reports ([`processes`]). The supervisor reaches the daemon through a [`relay`].

mod access;
mod archive;
mod directory;
mod files;
mod host_files;
mod limits;
mod links;
mod messages;
mod observer;
mod peers;
mod processes;
mod psql;
mod query;
mod relay;
mod repair;
mod requests;
mod server;
mod settings;
mod shell;
mod supervisor;
mod validation;
mod wal;

use postgresql::{Error, Result};
use requests::{Reply, Request};
use resource_agents::Outcome;
use settings::Settings;
use std::io::{self, Write};
use std::path::Path;
use std::time::Duration;

/// Name of the agent.
pub const AGENT: &str = "postgresql";

/// Action that runs the supervisor.
const SUPERVISE: &str = "supervise";

/// Action that runs the relay.
const RELAY: &str = "relay";

/// Returns a function that converts a failed access to a file.
fn cannot(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Error {
    move |error| Error::File { action, path: path.to_owned(), cause: error.to_string() }
}

/// Runs an OCF action; returns the exit status.
pub fn run(action: &str) -> u8 {
    if action == "meta-data" {
        return u8::from(io::stdout().write_all(include_bytes!("metadata.xml")).is_err());
    }
    let (outcome, reason) = match Settings::from_environment() {
        Ok(settings) => run_action(action, settings),
        // Nothing can have started with these parameters. If it has, the daemon finds its processes.
        Err(_) if matches!(action, "monitor" | "stop") => (Outcome::NotRunning, None),
        Err(why) => (Outcome::InvalidParameter, Some(why.to_string())),
    };
    let _ = reason.map(|reason| writeln!(io::stderr(), "ocf-exit-reason:{reason}"));
    outcome.code() as u8
}

fn run_action(action: &str, settings: Settings) -> Reply {
    let timeout = settings.timeout;
    let reply = match action {
        "validate-all" => settings
            .become_owner()
            .and_then(|it| it.check().and_then(|()| validation::check(&it)))
            .map(|()| (Outcome::Ok, None)),
        SUPERVISE => supervisor::run(settings).map(|()| (Outcome::Ok, None)),
        RELAY => relay::run(&settings).map(|()| (Outcome::Ok, None)),
        "start" => {
            let spawned = settings.supervisor.spawn(requests::own_command(SUPERVISE)).map_err(Error::of_cluster);
            spawned.and_then(|()| requests::send(&settings, Request::Start, timeout))
        }
        "monitor" => {
            requests::send(&settings, Request::Monitor, timeout / 2).or_else(|why| state_without_reply(settings, why))
        }
        "reload-agent" => requests::send(&settings, Request::Reload(settings.reloadable.clone()), timeout),
        "promote" => requests::send(&settings, Request::Promote, timeout),
        "demote" => requests::send(&settings, Request::Demote(timeout / 2), timeout * 2 / 3)
            .or_else(|_| stop(&settings, timeout / 6)),
        "stop" => {
            // The supervisor passes the last messages of the server to the log.
            let _ = requests::send(&settings, Request::Stop(timeout / 2), timeout * 2 / 3);
            stop(&settings, timeout / 6)
        }
        _ => Ok((Outcome::Unimplemented, None)),
    };
    reply.unwrap_or_else(|why| (Outcome::Error, Some(why.to_string())))
}

/// Returns the state of an instance whose supervisor does not reply. One that has crashed counts as stopped.
fn state_without_reply(settings: Settings, why: Error) -> Result<Reply> {
    let why = why.to_string();
    Ok(match (processes::find(&settings).is_empty(), settings.supervisor.kill()) {
        (true, false) => (Outcome::NotRunning, None),
        (false, _) if !settings.become_owner()?.data.join(server::STANDBY_SIGNAL).exists() => {
            (Outcome::FailedPromoted, Some(why))
        }
        _ => (Outcome::Error, Some(why)),
    })
}

/// Ends all processes of the instance, in whatever state they are.
fn stop(settings: &Settings, clean_timeout: Duration) -> Result<Reply> {
    settings.supervisor.kill();
    processes::shut_down(settings, clean_timeout)?;
    // A failed stop would get the node fenced. Promotions do not rely on old reports.
    let _ = peers::Peers::new(settings).withdraw();
    let _ = std::fs::remove_file(&settings.password_file);
    Ok((Outcome::Ok, None))
}
