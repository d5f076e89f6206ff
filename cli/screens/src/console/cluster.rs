//! Cluster that the console shows: its latest state, and a connection for the details of pages.

use crate::overview::Overview;
use crate::render::time::Clock;
use client::{Client, DaemonOptions, Exit, Failure, Output, follow_cluster};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// Cluster of the console.
pub struct ShownCluster {
    /// Name under which the user has asked for the cluster.
    pub(super) name: String,
    pub(super) daemon: DaemonOptions,
    overview: Mutex<Overview>,
    has_news: Condvar,
    /// Connection that all pages share: over ssh, a new one takes long.
    client: Mutex<Option<Client>>,
}

impl ShownCluster {
    /// Begins to follow a cluster. If `read_only`, its pages offer no actions.
    pub fn follow(name: String, daemon: DaemonOptions, read_only: bool) -> Arc<ShownCluster> {
        let overview = Mutex::new(Overview::new(read_only));
        let cluster =
            Arc::new(ShownCluster { name, daemon, overview, has_news: Condvar::new(), client: Mutex::new(None) });
        let followed = Arc::clone(&cluster);
        std::thread::spawn(move || {
            follow_cluster(&followed.daemon, |news| {
                followed.lock().update(news, &Clock::system());
                followed.has_news.notify_all();
                true
            });
        });
        cluster
    }

    fn lock(&self) -> MutexGuard<'_, Overview> {
        self.overview.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the name as a part of a path.
    pub(super) fn path(&self) -> String {
        form_urlencoded::byte_serialize(self.name.as_bytes()).collect()
    }

    /// Returns a copy of the present state.
    pub(super) fn overview(&self) -> Overview {
        self.lock().clone()
    }

    /// Waits until the state is newer than `known`, or until the timeout.
    pub(super) fn wait_for_news(&self, known: &Overview, timeout: Duration) {
        let is_known = |now: &mut Overview| {
            (now.changes, now.replied_ms, &now.silent) == (known.changes, known.replied_ms, &known.silent)
        };
        drop(self.has_news.wait_timeout_while(self.lock(), timeout, is_known));
    }

    /// Reads from the daemon. If an old connection fails, it tries again with a new one.
    pub(super) fn read<T>(&self, read: impl Fn(&mut Client) -> Result<T, Failure>) -> Result<T, Failure> {
        let mut kept = self.client.lock().unwrap_or_else(PoisonError::into_inner);
        loop {
            let is_new = kept.is_none();
            let mut client = kept.take().map_or_else(|| self.daemon.connect(&Output::new()), Ok)?;
            match read(&mut client) {
                Err(failure) if failure.exit_status() == Exit::NoAnswer && is_new => return Err(failure),
                Err(failure) if failure.exit_status() == Exit::NoAnswer => {}
                result => {
                    *kept = Some(client);
                    return result;
                }
            }
        }
    }
}
