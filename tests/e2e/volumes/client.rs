//! Client on the switch. It sends numbers to each machine that accepts them, and records those that are acknowledged.

use crate::harness::machines::Machines;
use nix::sched::{CloneFlags, setns};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

/// Port of `server.py`.
const PORT: u16 = 7000;

/// Pause between two writes, which leaves processor time for the machines.
const PAUSE: Duration = Duration::from_millis(150);

/// Timeouts for a connection, and for a reply.
const TIMEOUTS: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(90)];

#[derive(Default)]
struct Shared {
    next: AtomicU64,
    /// Acknowledged numbers with their times.
    acknowledged: Mutex<Vec<(u64, Instant)>>,
    /// Faults that a check has found.
    faults: Mutex<Vec<String>>,
    /// Number of checks that have passed.
    checks: AtomicU64,
    wants_check: AtomicBool,
    has_ended: AtomicBool,
}

pub struct Client(Arc<Shared>);

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("no thread panics with this lock")
}

impl Shared {
    /// Writes to one server until that fails. Each connection begins with a check of all earlier writes.
    fn write_to(&self, address: SocketAddr) -> io::Result<()> {
        let mut stream = TcpStream::connect_timeout(&address, TIMEOUTS[0])?;
        stream.set_read_timeout(Some(TIMEOUTS[1]))?;
        let (mut replies, mut is_new) = (BufReader::new(stream.try_clone()?).lines(), true);
        let mut send = |line: String| {
            stream.write_all(line.as_bytes()).and_then(|()| replies.next().ok_or(io::ErrorKind::UnexpectedEof)?)
        };
        while !self.has_ended.load(Ordering::Relaxed) {
            let number = self.next.fetch_add(1, Ordering::Relaxed);
            if send(format!("{number}\n"))? == number.to_string() {
                lock(&self.acknowledged).push((number, Instant::now()));
            }
            if std::mem::take(&mut is_new) || self.wants_check.swap(false, Ordering::Relaxed) {
                let expected = Vec::from_iter(lock(&self.acknowledged).iter().map(|it| it.0));
                let reply = send("?\n".to_owned())?;
                let stored = BTreeSet::from_iter(reply.split(' ').filter_map(|it| it.parse::<u64>().ok()));
                let lost = Vec::from_iter(expected.into_iter().filter(|it| !stored.contains(it)));
                if !lost.is_empty() || !reply.starts_with("ok") {
                    lock(&self.faults).push(format!("{address} has lost {lost:?}; integrity: {reply:.40}"));
                }
                self.checks.fetch_add(1, Ordering::Relaxed);
            }
            std::thread::sleep(PAUSE);
        }
        Ok(())
    }
}

impl Client {
    pub fn start(machines: &Machines) -> Result<Client, String> {
        let shared = Arc::new(Shared::default());
        for number in (1..).take(machines.model.nodes.len()) {
            let namespace =
                File::open(format!("/run/netns/{}", machines.network)).map_err(|error| error.to_string())?;
            let shared = Arc::clone(&shared);
            std::thread::spawn(move || {
                setns(namespace, CloneFlags::CLONE_NEWNET).expect("the test runs as root");
                while shared.write_to(([10, 77, 0, number], PORT).into()).is_err()
                    && !shared.has_ended.load(Ordering::Relaxed)
                {
                    std::thread::sleep(PAUSE);
                }
            });
        }
        Ok(Client(shared))
    }

    pub fn count(&self) -> usize {
        lock(&self.0.acknowledged).len()
    }

    /// Returns the longest time without an acknowledged write since `began`.
    pub fn longest_pause(&self, began: Instant) -> Duration {
        let times = Vec::from_iter(lock(&self.0.acknowledged).iter().map(|it| it.1).chain([Instant::now()]));
        times.windows(2).filter(|it| it[1] > began).map(|it| it[1] - it[0]).max().unwrap_or_default()
    }

    /// Waits until a server has acknowledged a new write, and has shown its data. Fails if it lacks any earlier write.
    pub fn check(&self, limit: Duration) -> Result<(), String> {
        let (began, before) = (Instant::now(), self.0.checks.load(Ordering::Relaxed));
        // A check that is under way may be older than the fault.
        while self.0.checks.load(Ordering::Relaxed) < before + 2 {
            if began.elapsed() > limit {
                return Err(format!("no write was acknowledged for {limit:?}"));
            }
            self.0.wants_check.store(true, Ordering::Relaxed);
            std::thread::sleep(PAUSE);
        }
        lock(&self.0.faults).first().cloned().map_or(Ok(()), Err)
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        self.0.has_ended.store(true, Ordering::Relaxed);
    }
}
