//! Leak test: one member leaves or crashes, and returns, thousands of times. The process must not grow.
//!
//! All rings are threads of this process, on loopback. Leaks show in its memory and descriptors; separate processes for
//! each incarnation would hide them.

use config::{LinkMode, NodeId};
use membership::Incarnation;
use membership_io::{Authority, Identity, RingEvent, RingHandle, RingThread, RingThreadOptions, SocketSource};
use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// Names of the members. The first one comes and goes, because it also forms the rings.
const NAMES: [&str; 3] = ["alpha", "beta", "gamma"];
const RESTARTED: usize = 0;
const TOKEN: Duration = Duration::from_millis(300);
/// Timeout for each new view.
const TIME_LIMIT: Duration = Duration::from_secs(20);
/// Number of views until all buffers have their final size.
const WARM_UP_VIEWS: u64 = 5000;
/// Number of views between two lines of the report.
const REPORT_INTERVAL: u64 = 1000;
/// Tolerated growth of memory in KiB, since allocators do not return everything.
const MEMORY_TOLERANCE: u64 = 4096;

/// Resources used by this process.
#[derive(Clone, Copy, Debug)]
struct ResourceUsage {
    memory: u64,
    descriptors: usize,
    threads: u64,
}

impl ResourceUsage {
    fn now() -> Result<ResourceUsage, String> {
        let printed = |error: std::io::Error| error.to_string();
        let status = std::fs::read_to_string("/proc/self/status").map_err(printed)?;
        let field = |name: &str| {
            let line = status.lines().find_map(|line| line.strip_prefix(name))?;
            line.split_whitespace().next()?.parse().ok()
        };
        Ok(ResourceUsage {
            memory: field("VmRSS:").ok_or("no VmRSS")?,
            descriptors: std::fs::read_dir("/proc/self/fd").map_err(printed)?.count(),
            threads: field("Threads:").ok_or("no Threads")?,
        })
    }

    /// Returns the resources in use, after waiting for threads of ended members to finish.
    fn after_cleanup(first: ResourceUsage) -> Result<ResourceUsage, String> {
        let end = Instant::now() + TIME_LIMIT;
        loop {
            let holds = ResourceUsage::now()?;
            let more = holds.descriptors > first.descriptors || holds.threads > first.threads;
            if !more || Instant::now() > end {
                return Ok(holds);
            }
            std::thread::sleep(TOKEN / 10);
        }
    }

    fn line(&self, views: u64) -> String {
        let ResourceUsage { memory, descriptors, threads } = self;
        format!("  after {views} views: {memory} KiB resident, {descriptors} descriptors, {threads} threads\n")
    }
}

/// Keys, addresses and state directories of the cluster.
struct TestCluster {
    authority: Authority,
    addresses: Vec<SocketAddr>,
    states: TempDir,
    run_id: u64,
}

/// A running ring and its events.
struct RunningRing {
    ring: RingHandle,
    events: Receiver<RingEvent>,
}

impl TestCluster {
    fn new() -> Result<TestCluster, String> {
        let ports: Result<Vec<UdpSocket>, _> = NAMES.iter().map(|_| UdpSocket::bind("127.0.0.1:0")).collect();
        let ports = ports.map_err(|error| error.to_string())?;
        let addresses = ports.iter().map(UdpSocket::local_addr).collect::<Result<_, _>>();
        Ok(TestCluster {
            authority: Authority::create("churn").map_err(|error| error.to_string())?,
            addresses: addresses.map_err(|error| error.to_string())?,
            states: tempfile::tempdir().map_err(|error| error.to_string())?,
            run_id: 0,
        })
    }

    fn identity(&self, name: &NodeId) -> Result<Identity, String> {
        Ok(self.authority.issue(name).map_err(|error| error.to_string())?.identity())
    }

    fn state(&self, name: &NodeId) -> PathBuf {
        self.states.path().join(name.as_str())
    }

    fn start(&mut self, rank: usize, identity: Identity) -> Result<RunningRing, String> {
        self.run_id += 1;
        let name = |rank: usize| NodeId::new(NAMES[rank]).map_err(|error| error.to_string());
        let mut nodes = BTreeMap::new();
        for (other, address) in self.addresses.iter().enumerate() {
            nodes.insert(name(other)?, vec![address.to_string()]);
        }
        let me = name(rank)?;
        let options = RingThreadOptions {
            cluster: "churn".to_owned(),
            settings: membership_io::RingSettings {
                nodes,
                port: 5405,
                token: TOKEN,
                mtu: Some(1452),
                versions: membership::VERSIONS,
                accelerated_window: config::ACCELERATED_WINDOW,
                link_mode: LinkMode::Passive,
                revoked: std::collections::BTreeSet::new(),
            },
            incarnation: Incarnation(self.run_id),
            seed: self.run_id,
            identity,
            bind: SocketSource::Configured,
            state_dir: self.state(&me),
            last_view: 0,
            realtime: true,
            me,
        };
        let (sender, events) = channel();
        let on_event = move |event| {
            // Fails if the member was dropped.
            let _ = sender.send(event);
        };
        let ring = RingThread::spawn(options, Box::new(on_event)).map_err(|error| error.to_string())?;
        Ok(RunningRing { ring, events })
    }
}

impl RunningRing {
    /// Waits for a view with this many members. Returns the number of views installed until then.
    fn wait_for_view(&self, members: usize) -> Result<u64, String> {
        let (end, mut views) = (Instant::now() + TIME_LIMIT, 0);
        loop {
            let left = end.saturating_duration_since(Instant::now());
            match self.events.recv_timeout(left) {
                Ok(RingEvent::View(view)) => {
                    views += 1;
                    if view.members.len() == members {
                        return Ok(views);
                    }
                }
                Ok(RingEvent::Failed(reason)) => return Err(reason),
                Ok(_) => {}
                Err(_) => return Err(format!("no view of {members} within {TIME_LIMIT:?}")),
            }
        }
    }
}

/// Restarts the first member until the others have seen this many views.
pub fn restart_until(wanted: u64) -> Result<String, String> {
    let mut home = TestCluster::new()?;
    let mut stay = Vec::new();
    let identity = |home: &TestCluster, rank: usize| {
        let name = NodeId::new(NAMES[rank]).map_err(|error| error.to_string())?;
        home.identity(&name)
    };
    for rank in (0..NAMES.len()).filter(|rank| *rank != RESTARTED) {
        let own = identity(&home, rank)?;
        stay.push(home.start(rank, own)?);
    }
    let (mut views, mut orderly) =
        (stay.iter().map(|guest| guest.wait_for_view(2)).next().transpose()?.unwrap_or(0), true);
    let mut first = None;
    let mut report = String::new();
    let (begin, mut reported) = (Instant::now(), 0);
    while views < wanted {
        let own = identity(&home, RESTARTED)?;
        let guest = home.start(RESTARTED, own)?;
        for (at, other) in stay.iter().enumerate() {
            let seen = other.wait_for_view(3)?;
            views += if at == 0 { seen } else { 0 };
        }
        if orderly {
            guest.ring.leave();
            guest.ring.join();
        } else {
            drop(guest);
        }
        orderly = !orderly;
        for (at, other) in stay.iter().enumerate() {
            let seen = other.wait_for_view(2)?;
            views += if at == 0 { seen } else { 0 };
        }
        if first.is_none() && views >= WARM_UP_VIEWS.min(wanted / 2) {
            let holds = ResourceUsage::now()?;
            report += &holds.line(views);
            first = Some(holds);
        }
        if views / REPORT_INTERVAL > reported {
            reported = views / REPORT_INTERVAL;
            print!("{}", ResourceUsage::now()?.line(views));
        }
    }
    let first = first.ok_or("too few views for a result")?;
    let last = ResourceUsage::after_cleanup(first)?;
    report += &last.line(views);
    report += &format!("  {:.0} ms for each view\n", begin.elapsed().as_secs_f64() * 1000.0 / views as f64);
    if last.memory > first.memory + MEMORY_TOLERANCE
        || last.descriptors > first.descriptors
        || last.threads > first.threads
    {
        return Err(format!("memory, descriptors or threads have grown:\n{report}"));
    }
    Ok(report)
}
