//! Requests of the agent's actions to the supervisor.

use super::settings::{Reloadable, Settings};
use super::{AGENT, Error, Result};
use resource_agents::Outcome;
use serde::{Deserialize, Serialize};
use std::io;
use std::process::Command;
use std::time::Duration;

/// Action for the supervisor. Durations are the timeouts of a clean shutdown.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Request {
    Start,
    Monitor,
    Reload(Reloadable),
    Promote,
    Demote(Duration),
    Stop(Duration),
}

/// Outcome of an action, and the reason of a failure.
pub(super) type Reply = (Outcome, Option<String>);

pub(super) fn to_reply(result: Result) -> Reply {
    result.map_or_else(|why| (Outcome::Error, Some(why.to_string())), |()| (Outcome::Ok, None))
}

/// Returns the command for another action of this agent.
pub(super) fn own_command(action: &str) -> io::Result<Command> {
    let mut command = Command::new(std::env::current_exe()?);
    command.args([resource_agents::ocf::OWN_COMMAND, AGENT, action]);
    Ok(command)
}

/// Sends a request, and waits for the reply.
pub(super) fn send(settings: &Settings, request: Request, timeout: Duration) -> Result<Reply> {
    settings.supervisor.send(&request, timeout).ok_or(Error::NoSupervisor)?.map_err(|_| Error::SilentSupervisor)
}
