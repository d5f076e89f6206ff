//! Thread with its own runtime, for tasks that must neither delay the event loop nor wait for it.

use membership_io::{HEARTBEAT_NICE, set_nice};
use std::convert::Infallible;
use std::io;
use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;
use tokio::task::AbortHandle;

/// Running thread. It ends with all its tasks when this value is dropped.
#[derive(Debug)]
pub struct TaskThread {
    runtime: Handle,
    _alive: oneshot::Sender<Infallible>,
}

impl TaskThread {
    /// Starts the thread for the connections between members and remote nodes. It has a high priority, so that
    /// heartbeats continue while the node or its host is busy. Otherwise a healthy remote node would be fenced.
    pub fn for_connections() -> io::Result<TaskThread> {
        TaskThread::start("connections", HEARTBEAT_NICE)
    }

    /// Starts a thread with this priority.
    pub fn start(name: &str, nice: i32) -> io::Result<TaskThread> {
        let runtime = Builder::new_current_thread().enable_all().build()?;
        let (alive, dropped) = oneshot::channel();
        let thread = TaskThread { runtime: runtime.handle().clone(), _alive: alive };
        std::thread::Builder::new().name(name.to_owned()).spawn(move || {
            // Without the permission, the thread keeps its normal priority.
            let _ = set_nice(nice);
            runtime.block_on(dropped)
        })?;
        Ok(thread)
    }

    /// Runs a task on the thread.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) -> AbortHandle {
        self.runtime.spawn(task).abort_handle()
    }
}
