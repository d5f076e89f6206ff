//! Thread that derives and encodes the status summary, so that clients cannot delay the node. All that wait get the
//! same summary, of the latest state. The thread has the usual priority: agents wait for it too.

use crate::control::{ClientReply, encode};
use anyhow::{Context, Result};
use bytes::Bytes;
use crm::node::SummarySource;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::oneshot;

/// Latest state, and the clients that wait for its summary.
type Request = (Box<SummarySource>, Vec<oneshot::Sender<Bytes>>);

/// Handle to the thread, which ends when this is dropped.
pub struct SummaryThread {
    next: Arc<Mutex<Option<Request>>>,
    wake: SyncSender<()>,
}

impl SummaryThread {
    /// Starts the thread.
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
    pub fn start() -> Result<SummaryThread> {
        let (wake, woken) = sync_channel(1);
        let handle = SummaryThread { next: Arc::default(), wake };
        let next = Arc::clone(&handle.next);
        let run = move || {
            let take = |()| next.lock().unwrap_or_else(PoisonError::into_inner).take();
            for (source, clients) in woken.into_iter().filter_map(take) {
                let line = encode(&source.to_response()).expect("a summary can be written as JSON");
                // A client may have left.
                clients.into_iter().for_each(|client| drop(client.send(line.clone())));
            }
        };
        std::thread::Builder::new()
            .name("summaries".into())
            .spawn(run)
            .context("cannot start the thread for summaries")?;
        Ok(handle)
    }

    /// Returns a reply that will have the summary of this state, or of a later one.
    pub fn request(&self, source: Box<SummarySource>) -> ClientReply {
        let (client, line) = oneshot::channel();
        let mut next = self.next.lock().unwrap_or_else(PoisonError::into_inner);
        let others = next.take().into_iter().flat_map(|(_, clients)| clients).filter(|it| !it.is_closed());
        *next = Some((source, others.chain([client]).collect()));
        // If the channel is full, the thread wakes up anyway.
        let _ = self.wake.try_send(());
        ClientReply::Later(line)
    }
}
