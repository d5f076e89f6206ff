//! Runs a handler for DRBD, which waits for it.

use crate::cluster::Cluster;
use crate::{Result, drbd};
use client::supervisor::log;
use config::ResourceId;
use std::time::Duration;
use volume::Handler;

/// Variable with the name of the volume.
pub(crate) const VOLUME: &str = "PACELINE_VOLUME";

/// Pause between two attempts.
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Returns `true` if DRBD may continue. Waits for the daemon and for quorum.
pub(crate) fn run(handler: Handler) -> bool {
    let Ok(name) = ResourceId::new(&std::env::var(VOLUME).unwrap_or_default()) else { return false };
    let mut cluster = Cluster::new(&name);
    let mut attempt = || -> Result<bool> {
        let attributes = cluster.read_attributes();
        let Some((device, _)) = drbd::read_state(&name)?.filter(|it| handler.is_awaited(&it.0)) else {
            return Ok(false);
        };
        let (me, attributes) = attributes?;
        let next = attributes.volume(&name).flatten().and_then(|record| handler.decide(&me, &record, &device));
        let Some(next) = next else {
            log(name.as_str(), "DRBD may not continue, because this copy may lack writes");
            return Ok(false);
        };
        cluster.store(&next).map(|()| true)
    };
    loop {
        match attempt() {
            Ok(may_continue) => return may_continue,
            Err(_) => std::thread::sleep(RETRY_PAUSE),
        }
    }
}
