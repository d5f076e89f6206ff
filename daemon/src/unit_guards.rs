//! Thread that writes the guards of managed units. A disk or systemd may delay it.

use anyhow::{Context, Result};
use membership_io::durable;
use resource_agents::UnitGuards;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::Duration;

/// Time after which an update is repeated. It may have failed, or `systemctl revert` may have deleted a guard.
const REPEAT_PAUSE: Duration = Duration::from_secs(60);

/// Starts the thread, and returns its queue.
pub(crate) fn start_writer() -> Result<Sender<UnitGuards>> {
    let (sender, queue) = channel();
    let run = move || {
        let mut next = queue.recv().ok();
        while let Some(guards) = queue.try_iter().last().or(next) {
            if let Err(error) =
                resource_agents_io::update_guards(&guards, durable::write_public, |change| tracing::info!("{change}"))
            {
                tracing::warn!("cannot update the guards in /etc/systemd/system, which apply at boot: {error}");
            }
            next = match queue.recv_timeout(REPEAT_PAUSE) {
                Err(RecvTimeoutError::Timeout) => Some(guards),
                received => received.ok(),
            };
        }
    };
    std::thread::Builder::new().name("unit-guards".into()).spawn(run).context("cannot start a thread")?;
    Ok(sender)
}
