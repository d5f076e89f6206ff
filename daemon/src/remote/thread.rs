//! Thread for the connections between members and remote nodes. It has a high priority and does nothing else, so that
//! heartbeats continue while the node or its host is busy. Otherwise a healthy remote node would be fenced.

use membership_io::{HEARTBEAT_NICE, set_nice};
use std::convert::Infallible;
use std::io;
use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;
use tokio::task::AbortHandle;

/// Running thread. It ends with all its tasks when this value is dropped.
#[derive(Debug)]
pub struct ConnectionThread {
    runtime: Handle,
    _alive: oneshot::Sender<Infallible>,
}

impl ConnectionThread {
    /// Starts the thread.
    pub fn start() -> io::Result<ConnectionThread> {
        let runtime = Builder::new_current_thread().enable_all().build()?;
        let (alive, dropped) = oneshot::channel();
        let thread = ConnectionThread { runtime: runtime.handle().clone(), _alive: alive };
        std::thread::Builder::new().name("connections".to_owned()).spawn(move || {
            // Without the permission, the thread keeps its normal priority.
            let _ = set_nice(HEARTBEAT_NICE);
            runtime.block_on(dropped)
        })?;
        Ok(thread)
    }

    /// Runs a task on the thread.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) -> AbortHandle {
        self.runtime.spawn(task).abort_handle()
    }
}
