//! `paceline fencing watchdog`: lists and tests the watchdogs of this host.

use super::{Context, confirm_by_name};
use crate::failure::Failure;
use fencing::watchdog::time_until_off;
use resource_agents_io::watchdog::{self, Description, Device};
use std::path::{Path, PathBuf};
use std::time::Duration;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum WatchdogCommand {
    /// List the watchdogs of this host
    List,
    /// Let a watchdog reset this host, to show that it works
    ///
    /// For a watchdog that the cluster uses already, run `paceline fencing test NODE`.
    Test {
        /// Watchdog to test
        #[arg(default_value = "/dev/watchdog")]
        device: PathBuf,
        /// Timeout of the watchdog, in seconds
        #[arg(long, default_value_t = 5, value_name = "SECONDS", value_parser = clap::value_parser!(u16).range(1..))]
        timeout: u16,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

pub(super) fn run(command: WatchdogCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        WatchdogCommand::List => list(context),
        WatchdogCommand::Test { device, timeout, yes } => {
            test(&device, Duration::from_secs(timeout.into()), yes, context)
        }
    }
}

fn list(context: &Context<'_>) -> Result<(), Failure> {
    let found = watchdog::list();
    if found.is_empty() {
        context.output.line("this host has no watchdog; load the module of its hardware, or run: modprobe softdog");
    }
    for Description { path, identity, is_armed, has_nowayout } in found {
        let armed = if is_armed { "; armed" } else { "" };
        let problem = if has_nowayout { "; not usable: load its module with nowayout=0" } else { "" };
        let identity = identity.as_deref().unwrap_or("unknown driver");
        context.output.line(&format!("{}  {identity}{armed}{problem}", path.display()));
    }
    Ok(())
}

/// Arms a watchdog and sends no heartbeat. Returns only if the test has failed.
fn test(path: &Path, timeout: Duration, yes: bool, context: &Context<'_>) -> Result<(), Failure> {
    let name = path.display().to_string();
    // A heartbeat would overwrite the first byte of a file.
    if path.metadata().is_ok_and(|file| file.len() > 0) {
        return Err(Failure::refused(format!("{name} is no watchdog")).hint("see: paceline fencing watchdog list"));
    }
    if !yes {
        let danger = format!("{name} will reset this host without a shutdown. All its services are interrupted.\n");
        confirm_by_name(&danger, "watchdog", &name, &format!("{name} was not tested"))?;
    }
    nix::unistd::sync();
    let device = Device::arm(path, timeout).map_err(|why| {
        Failure::refused(format!("cannot arm {name}")).because(why).hint("see: paceline fencing watchdog list")
    })?;
    context.output.line(&format!("{name} is armed, and must reset this host in {} s", timeout.as_secs()));
    let limit = time_until_off(timeout);
    std::thread::sleep(limit);
    let failure = Failure::refused(format!("{name} has not reset this host within {} s", limit.as_secs()));
    Err(match device.disarm() {
        Ok(()) => failure.hint("do not use it for fencing; see: paceline fencing watchdog list"),
        Err(error) => failure.because(format!("it is still armed: {error}")),
    })
}
