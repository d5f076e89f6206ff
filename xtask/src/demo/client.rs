//! Client of the web service. It sends a request every 20 ms and records when it got a reply, and from which node.

use super::wall_ms;
use crate::service;
use anyhow::{Result, bail};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Interval between requests to the web service.
const REQUEST_INTERVAL: Duration = Duration::from_millis(20);

/// Timeout for a reply.
const REPLY_TIMEOUT: Duration = Duration::from_millis(200);

/// A successful reply from the web service.
#[derive(Clone, Debug)]
struct Reply {
    wall_ms: u64,
    node: String,
}

#[derive(Default)]
struct Replies {
    /// First reply of each series of replies from the same node.
    first_of_node: Vec<Reply>,
    last: Option<Reply>,
    /// Last reply before the newest series began.
    before: Option<Reply>,
}

/// Running client. It stops when this value is dropped.
pub struct Client {
    seen: Arc<(Mutex<Replies>, Condvar)>,
    stop: Arc<AtomicBool>,
    thread: Option<std::thread::JoinHandle<()>>,
}

impl Client {
    /// Starts to send requests to the web service at this address.
    pub fn start(address: SocketAddr) -> Client {
        let seen = Arc::new((Mutex::new(Replies::default()), Condvar::new()));
        let stop = Arc::new(AtomicBool::new(false));
        let thread = std::thread::spawn({
            let (seen, stop) = (seen.clone(), stop.clone());
            move || send_requests(address, &seen, &stop)
        });
        Client { seen, stop, thread: Some(thread) }
    }

    /// Waits for the first reply. Returns the node that sent it.
    pub fn wait_for_reply(&self, time_limit: Duration) -> Result<String> {
        let (lock, changed) = &*self.seen;
        let guard = lock.lock().unwrap_or_else(PoisonError::into_inner);
        let (guard, _) = changed
            .wait_timeout_while(guard, time_limit, |seen| seen.first_of_node.is_empty())
            .unwrap_or_else(PoisonError::into_inner);
        let Some(answer) = guard.first_of_node.first() else { bail!("no reply within {} s", time_limit.as_secs()) };
        Ok(answer.node.clone())
    }

    /// Returns `None` until a node other than `victim` has replied. Then returns the time of the last reply before
    /// that, the time of that node's first reply, and its name.
    pub fn recovery(&self, victim: &str) -> Option<(u64, u64, String)> {
        let seen = self.seen.0.lock().unwrap_or_else(PoisonError::into_inner);
        let first = seen.first_of_node.last().filter(|answer| answer.node != victim)?;
        let before = seen.before.as_ref()?;
        Some((before.wall_ms, first.wall_ms, first.node.clone()))
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            // The thread panics only because of a bug in this program, and the panic was printed.
            let _ = thread.join();
        }
    }
}

fn send_requests(address: SocketAddr, seen: &(Mutex<Replies>, Condvar), stop: &AtomicBool) {
    let mut next = Instant::now();
    while !stop.load(Ordering::Relaxed) {
        if let Some(node) = service::request_node(address, REPLY_TIMEOUT) {
            let answer = Reply { wall_ms: wall_ms(), node };
            let mut seen_now = seen.0.lock().unwrap_or_else(PoisonError::into_inner);
            if seen_now.first_of_node.last().is_none_or(|first| first.node != answer.node) {
                seen_now.before = seen_now.last.take();
                seen_now.first_of_node.push(answer.clone());
                seen.1.notify_all();
            }
            seen_now.last = Some(answer);
        }
        next = (next + REQUEST_INTERVAL).max(Instant::now());
        std::thread::sleep(next - Instant::now().min(next));
    }
}
