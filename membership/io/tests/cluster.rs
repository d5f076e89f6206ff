//! Test clusters, and their members as seen by a test.

use bytes::Bytes;
use config::{LinkMode, NodeId};
use membership::{Delivery, Incarnation, VERSIONS, View};
use membership_io::{
    Authority, Identity, RingEvent, RingHandle, RingThread, RingThreadOptions, SocketSource, SpawnError,
};
use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};
use std::sync::mpsc::{self, Receiver};
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// Token timeout, long enough for threads on a busy host.
pub(crate) const TOKEN: Duration = Duration::from_secs(2);
/// Time limit for detecting a new or lost member, shorter than any other timeout.
pub(crate) const DETECTION_LIMIT: Duration = Duration::from_secs(9);
/// Timeout for everything else, even on a very busy host.
pub(crate) const TIME_LIMIT: Duration = Duration::from_secs(30);

pub(crate) fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

/// Resources of a test cluster: reserved ports, keys, state directories.
pub(crate) struct TestCluster {
    pub(crate) authority: Authority,
    pub(crate) ports: BTreeMap<NodeId, UdpSocket>,
    pub(crate) states: TempDir,
}

pub(crate) struct Member {
    pub(crate) name: NodeId,
    pub(crate) handle: Option<RingHandle>,
    pub(crate) events: Receiver<RingEvent>,
    pub(crate) seen: Vec<RingEvent>,
}

impl TestCluster {
    pub(crate) fn new(names: &[&str]) -> TestCluster {
        let ports = names.iter().map(|name| (node(name), UdpSocket::bind("127.0.0.1:0").unwrap())).collect();
        TestCluster { authority: Authority::create("test").unwrap(), ports, states: tempfile::tempdir().unwrap() }
    }

    pub(crate) fn address(&self, name: &str) -> SocketAddr {
        self.ports[&node(name)].local_addr().unwrap()
    }

    pub(crate) fn identity(&self, name: &str) -> Identity {
        self.authority.issue(&node(name)).unwrap().identity()
    }

    pub(crate) fn options(&self, name: &str, incarnation: u64) -> RingThreadOptions {
        let address = |port: &UdpSocket| vec![port.local_addr().unwrap().to_string()];
        RingThreadOptions {
            cluster: "test".to_owned(),
            settings: membership_io::RingSettings {
                nodes: self.ports.iter().map(|(node, port)| (node.clone(), address(port))).collect(),
                port: 5405,
                token: TOKEN,
                mtu: Some(1452),
                versions: VERSIONS,
                accelerated_window: config::ACCELERATED_WINDOW,
                link_mode: LinkMode::Passive,
                revoked: std::collections::BTreeSet::new(),
            },
            me: node(name),
            incarnation: Incarnation(incarnation),
            seed: incarnation,
            identity: self.identity(name),
            bind: SocketSource::Socket(self.ports[&node(name)].try_clone().unwrap()),
            state_dir: self.states.path().join(name),
            last_view: 0,
            realtime: false,
        }
    }

    /// Returns [`Self::options`] with other settings.
    pub(crate) fn changed(
        &self,
        name: &str,
        incarnation: u64,
        change: impl FnOnce(&mut membership_io::RingSettings),
    ) -> RingThreadOptions {
        let mut options = self.options(name, incarnation);
        change(&mut options.settings);
        options
    }

    pub(crate) fn start(&self, name: &str, incarnation: u64) -> Member {
        Member::start(self.options(name, incarnation)).unwrap()
    }

    /// Starts all nodes and waits for a common view.
    pub(crate) fn start_all(&self) -> Vec<Member> {
        let mut members: Vec<Member> =
            self.ports.keys().zip(1..).map(|(name, incarnation)| self.start(name.as_str(), incarnation)).collect();
        for member in &mut members {
            member.wait_for_view(self.ports.len());
        }
        members
    }
}

impl Member {
    pub(crate) fn start(options: RingThreadOptions) -> Result<Member, SpawnError> {
        let name = options.me.clone();
        let (sender, events) = mpsc::channel();
        let on_event = Box::new(move |event| {
            // Fails if the test has ended.
            let _ = sender.send(event);
        });
        let handle = Some(RingThread::spawn(options, on_event)?);
        Ok(Member { name, handle, events, seen: Vec::new() })
    }

    /// Waits for the next event for which `pick` returns a value.
    pub(crate) fn wait_for<T>(&mut self, what: &str, mut pick: impl FnMut(&RingEvent) -> Option<T>) -> T {
        let end = Instant::now() + TIME_LIMIT;
        loop {
            let left = end.saturating_duration_since(Instant::now());
            let Ok(event) = self.events.recv_timeout(left) else {
                panic!("{}: no {what} in {TIME_LIMIT:?}; seen: {:#?}", self.name, self.seen)
            };
            if let RingEvent::Failed(text) = &event {
                panic!("{}: {text}", self.name);
            }
            let picked = pick(&event);
            if !matches!(event, RingEvent::Deliver(_)) {
                self.seen.push(event);
            }
            if let Some(picked) = picked {
                return picked;
            }
        }
    }

    pub(crate) fn wait_for_view(&mut self, size: usize) -> View {
        self.wait_for(&format!("view of {size}"), |event| match event {
            RingEvent::View(view) if view.members.len() == size => Some(view.clone()),
            _ => None,
        })
    }

    pub(crate) fn wait_for_delivery(&mut self) -> Delivery {
        self.wait_for("delivery", |event| match event {
            RingEvent::Deliver(delivery) => Some(delivery.clone()),
            _ => None,
        })
    }

    pub(crate) fn multicast(&self, text: String) {
        let handle = self.handle.as_ref().unwrap();
        let message = Bytes::from(text);
        while handle.multicast(message.clone()).is_err() {
            std::thread::yield_now();
        }
    }

    /// Stops the node without notifying its peers, like a power failure.
    pub(crate) fn kill(&mut self) {
        self.handle = None;
    }
}
