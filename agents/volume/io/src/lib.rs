//! The resource agent of replicated volumes. The package `volume` has its state machine, and the argument for its
//! safety.
//!
//! `start` leaves a [`supervisor`] running, and the other actions are requests to it. If it is gone or hangs, `demote`
//! and `stop` run the state machine themselves.

mod cluster;
mod drbd;
mod file_system;
mod firewall;
mod handler;
mod host;
mod imitation;
mod program;
mod purge;
mod requirements;
mod settings;
mod snapshot;
mod storage;
mod supervisor;
mod tunnel;

pub use purge::purge;
pub use requirements::find_missing_software;
use resource_agents::Outcome;
use settings::Settings;
pub use snapshot::run_with_snapshot;
use std::io::{self, Write};
use std::process::Command;
use supervisor::{Reply, Request};
use volume::{Goal, Handler};

/// Name of the agent.
pub const AGENT: &str = "volume";

/// Action that runs the supervisor.
const SUPERVISE: &str = "supervise";

/// Result whose error is the rest of a sentence after "VOLUME on NODE", such as "cannot create ...".
type Result<T = ()> = std::result::Result<T, String>;

/// Runs an OCF action, or a handler for DRBD; returns the exit status.
pub fn run(action: &str) -> u8 {
    if action == "meta-data" {
        return u8::from(io::stdout().write_all(include_bytes!("metadata.xml")).is_err());
    }
    if let Some((handler, _, status)) = Handler::ALL.into_iter().find(|it| it.1 == action) {
        return if handler::run(handler) { status } else { 1 };
    }
    let (outcome, reason) = match Settings::from_environment() {
        Ok(settings) => run_action(action, settings).unwrap_or_else(|why| (Outcome::Error, Some(why))),
        Err(why) => (Outcome::InvalidParameter, Some(why)),
    };
    let _ = reason.map(|reason| writeln!(io::stderr(), "ocf-exit-reason:{reason}"));
    outcome.code() as u8
}

fn run_action(action: &str, settings: Settings) -> Result<Reply> {
    let (timeout, done) = (settings.timeout, |()| (Outcome::Ok, None));
    let send = |request: Request, timeout| match settings.supervisor.send::<Reply>(&request, timeout) {
        Some(reply) => reply.map_err(|_| "its supervisor does not reply".to_owned()),
        None => Err("its supervisor has ended".to_owned()),
    };
    match action {
        "validate-all" => requirements::validate(&settings).map(done),
        SUPERVISE => supervisor::run(settings).map(done),
        "start" => {
            if let Some(missing) = find_missing_software(settings.options.pool.is_some(), settings.is_encrypted) {
                return Ok((Outcome::NotInstalled, Some(missing)));
            }
            let mut command = std::env::current_exe().map(Command::new);
            let _ = command.as_mut().map(|it| it.args([resource_agents::ocf::OWN_COMMAND, AGENT, SUPERVISE]));
            settings.supervisor.spawn(command).and_then(|()| send(Request::Reach(Goal::Unpromoted), timeout))
        }
        "monitor" => send(Request::Monitor, timeout / 2).or_else(|why| {
            Ok(match drbd::read_state(&settings.name)? {
                Some((device, _)) if device.is_primary => (Outcome::FailedPromoted, Some(why)),
                None if settings.supervisor.pid().is_none() => (Outcome::NotRunning, None),
                _ => (Outcome::Error, Some(why)),
            })
        }),
        "reload-agent" => send(Request::Reload(settings.reloadable.clone()), timeout),
        "promote" => send(Request::Reach(Goal::Promoted), timeout),
        "demote" | "stop" => {
            let goal = if action == "stop" { Goal::Stopped } else { Goal::Unpromoted };
            let reply = send(Request::Reach(goal), timeout / 2);
            if goal == Goal::Stopped || reply.is_err() {
                settings.supervisor.kill();
            }
            reply.or_else(|_| supervisor::stop(settings.clone()).map(done))
        }
        _ => Ok((Outcome::Unimplemented, None)),
    }
}
