//! Thread that reads old incidents for members that missed them. Reading takes too long for the event loop.

use crate::events::EventReader;
use anyhow::{Context, Result};
use api::incident::missed::IncidentRequest;
use crm::node::Input;
use std::sync::mpsc::{SyncSender, sync_channel};
use tokio::sync::mpsc::UnboundedSender;

/// Maximum number of queued requests.
const MAX_REQUESTS: usize = 8;

/// Starts the thread, and returns its queue.
pub(crate) fn start(events: EventReader, replies: UnboundedSender<Input>) -> Result<SyncSender<IncidentRequest>> {
    let (sender, requests) = sync_channel::<IncidentRequest>(MAX_REQUESTS);
    let serve = move || {
        for request in requests {
            // Sending fails only when the daemon ends.
            let _ = replies.send(Input::IncidentsRead(request.reply(events.events())));
        }
    };
    let thread = std::thread::Builder::new().name("incidents".into());
    thread.spawn(serve).context("cannot start the thread that reports incidents")?;
    Ok(sender)
}
