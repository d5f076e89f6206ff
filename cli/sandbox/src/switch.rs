//! Simulated network of a sandbox: owns a public address for each node, and forwards or drops datagrams between them.
//!
//! A datagram from node i to the public address of node j arrives at j's real address, with i's public address as its
//! source, so both know only public addresses. A disconnected node neither sends nor receives.

use crate::protocol;
use client::Failure;
use client::sandbox::{Layout, SandboxDescription};
use config::NodeId;
use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use serde::{Deserialize, Serialize};
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::AsFd;
use std::time::Duration;

/// Timeout for a reply from the switch.
const SWITCH_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum number of datagrams read from one socket before the others are served.
const MAX_BURST: usize = 64;
/// Maximum size of a datagram, in bytes.
const MAX_DATAGRAM: usize = 65_536;
/// Size of the receive buffer for each node, in bytes.
const QUEUE_BYTES: usize = 4 * 1024 * 1024;

/// Request to the switch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "request", rename_all = "kebab-case")]
pub enum SwitchRequest {
    /// Disconnect a node.
    Cut {
        /// Name of the node.
        node: NodeId,
    },
    /// Reconnect a node.
    Heal {
        /// Name of the node.
        node: NodeId,
    },
    /// Drop a part of all datagrams.
    Loss {
        /// Percentage, from 0 to 100.
        percent: u8,
    },
    /// Only report the state.
    Status,
    /// End this process.
    End,
}

impl SwitchRequest {
    /// Sends this request to the switch, and returns the reply.
    pub(crate) fn send(&self, layout: &Layout) -> io::Result<SwitchReply> {
        protocol::send_request(&layout.switch_socket(), self, SWITCH_TIMEOUT)
    }
}

/// State of the switch after a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SwitchReply {
    /// Error message; `None` if the request succeeded.
    pub error: Option<String>,
    /// Disconnected nodes.
    pub cut: Vec<NodeId>,
    /// Percentage of datagrams that are dropped on request.
    pub loss_percent: u8,
    /// Number of forwarded datagrams.
    pub carried: u64,
    /// Number of dropped datagrams: node disconnected, loss requested, or receive buffer full.
    pub dropped: u64,
    /// Number of datagrams from unknown addresses.
    pub(crate) strangers: u64,
}

struct Port {
    node: NodeId,
    real: SocketAddr,
    socket: UdpSocket,
    cut: bool,
}

#[derive(Default)]
struct Switch {
    ports: Vec<Port>,
    loss_percent: u8,
    random: fastrand::Rng,
    carried: u64,
    dropped: u64,
    strangers: u64,
    finished: bool,
}

const REQUESTS: u64 = u64::MAX;
const GUARD: u64 = u64::MAX - 1;

/// Runs the process `paceline sandbox switch`. If it is `guarded`, it deletes the sandbox and ends when standard input
/// is closed.
///
/// # Errors
/// Fails if the process cannot be set up.
pub fn run_switch(layout: &Layout, description: &SandboxDescription, guarded: bool) -> Result<(), Failure> {
    let failed = |what: &str, error: io::Error| Failure::refused(format!("switch: cannot {what}")).because(error);
    let _ = nix::unistd::setsid();
    let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC).map_err(|errno| failed("wait for events", errno.into()))?;
    let watch = |fd: std::os::fd::BorrowedFd<'_>, data: u64| {
        epoll
            .add(fd, EpollEvent::new(EpollFlags::EPOLLIN, data))
            .map_err(|errno| failed("wait for events", errno.into()))
    };
    let mut switch = Switch::default();
    for (place, seat) in description.seats.iter().enumerate() {
        let port = Port::open(seat.name.clone(), seat.public, seat.real)
            .map_err(|error| failed(&format!("use the address {} for {}", seat.public, seat.name), error))?;
        watch(port.socket.as_fd(), place as u64)?;
        switch.ports.push(port);
    }
    if guarded {
        watch(io::stdin().as_fd(), GUARD)?;
    }
    let mut server = protocol::LineServer::listen(&layout.switch_socket(), &epoll, REQUESTS)
        .map_err(|error| failed("listen on its socket", error))?;
    let mut buffer = vec![0; MAX_DATAGRAM];
    let mut events = [EpollEvent::empty(); 32];
    while !switch.finished {
        let count = epoll.wait(&mut events, EpollTimeout::NONE).unwrap_or(0);
        for event in &events[..count] {
            match event.data() {
                REQUESTS => server.serve(&epoll, REQUESTS, |line| switch.handle_line(line)),
                GUARD => {
                    // The power supplies end for the same reason. This stops those that have not ended yet.
                    crate::launch::stop_machines(layout, description);
                    let _ = std::fs::remove_dir_all(layout.dir());
                    return Ok(());
                }
                place => switch.forward_datagrams(place as usize, &mut buffer),
            }
        }
    }
    let _ = std::fs::remove_file(layout.switch_socket());
    Ok(())
}

impl Port {
    fn open(node: NodeId, public: SocketAddr, real: SocketAddr) -> io::Result<Port> {
        let socket = UdpSocket::bind(public)?;
        socket.set_nonblocking(true)?;
        // Best effort: the system's limit may be lower, and then a burst loses datagrams as a real switch would.
        let _ = nix::sys::socket::setsockopt(&socket, nix::sys::socket::sockopt::RcvBuf, &QUEUE_BYTES);
        Ok(Port { node, real, socket, cut: false })
    }
}

impl Switch {
    /// Forwards the datagrams that have arrived at the public address of a node.
    fn forward_datagrams(&mut self, to: usize, buffer: &mut [u8]) {
        for _ in 0..MAX_BURST {
            // Any error ends the loop, including one caused by an earlier datagram.
            let Ok((length, source)) = self.ports[to].socket.recv_from(buffer) else { return };
            let Some(from) = self.ports.iter().find(|port| port.real == source) else {
                self.strangers += 1;
                continue;
            };
            let target = &self.ports[to];
            let lost = self.loss_percent > 0 && self.random.u8(0..100) < self.loss_percent;
            if from.cut || target.cut || lost || from.socket.send_to(&buffer[..length], target.real).is_err() {
                self.dropped += 1;
            } else {
                self.carried += 1;
            }
        }
    }

    fn handle_line(&mut self, line: &str) -> String {
        let result = match serde_json::from_str::<SwitchRequest>(line) {
            Err(error) => Err(format!("invalid request: {error}")),
            Ok(SwitchRequest::Cut { node }) => self.set_cut(&node, true),
            Ok(SwitchRequest::Heal { node }) => self.set_cut(&node, false),
            Ok(SwitchRequest::Loss { percent }) => {
                self.loss_percent = percent.min(100);
                Ok(())
            }
            Ok(SwitchRequest::Status) => Ok(()),
            Ok(SwitchRequest::End) => {
                self.finished = true;
                Ok(())
            }
        };
        let answer = SwitchReply {
            error: result.err(),
            cut: self.ports.iter().filter(|port| port.cut).map(|port| port.node.clone()).collect(),
            loss_percent: self.loss_percent,
            carried: self.carried,
            dropped: self.dropped,
            strangers: self.strangers,
        };
        serde_json::to_string(&answer).expect("a reply can be written as JSON")
    }

    fn set_cut(&mut self, node: &NodeId, cut: bool) -> Result<(), String> {
        let port =
            self.ports.iter_mut().find(|port| port.node == *node).ok_or_else(|| format!("unknown node {node}"))?;
        port.cut = cut;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a switch with two nodes, the sockets of their daemons, and their public addresses.
    fn two_nodes() -> (Switch, Vec<UdpSocket>, Vec<SocketAddr>) {
        let mut switch = Switch::default();
        let mut daemons = Vec::new();
        for name in ["alpha", "beta"] {
            let daemon = UdpSocket::bind("127.0.0.1:0").unwrap();
            daemon.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
            let real = daemon.local_addr().unwrap();
            let port = Port::open(NodeId::new(name).unwrap(), "127.0.0.1:0".parse().unwrap(), real).unwrap();
            port.socket.set_nonblocking(false).unwrap();
            port.socket.set_read_timeout(Some(Duration::from_millis(200))).unwrap();
            switch.ports.push(port);
            daemons.push(daemon);
        }
        let publics = switch.ports.iter().map(|port| port.socket.local_addr().unwrap()).collect();
        (switch, daemons, publics)
    }

    #[test]
    fn datagrams_arrive_from_the_public_address_of_their_sender() {
        let (mut switch, daemons, publics) = two_nodes();
        let mut buffer = [0; 100];
        daemons[0].send_to(b"hello", publics[1]).unwrap();
        switch.forward_datagrams(1, &mut buffer);
        let (length, source) = daemons[1].recv_from(&mut buffer).unwrap();
        assert_eq!((&buffer[..length], source), (&b"hello"[..], publics[0]));
        assert_eq!((switch.carried, switch.dropped, switch.strangers), (1, 0, 0));
    }

    #[test]
    fn a_cut_node_neither_sends_nor_receives_until_healed() {
        let (mut switch, daemons, publics) = two_nodes();
        let mut buffer = [0; 100];
        assert!(switch.handle_line(r#"{"request":"cut","node":"alpha"}"#).contains(r#""cut":["alpha"]"#));
        daemons[0].send_to(b"out", publics[1]).unwrap();
        switch.forward_datagrams(1, &mut buffer);
        daemons[1].send_to(b"in", publics[0]).unwrap();
        switch.forward_datagrams(0, &mut buffer);
        assert_eq!((switch.carried, switch.dropped), (0, 2));
        switch.handle_line(r#"{"request":"heal","node":"alpha"}"#);
        daemons[1].send_to(b"in", publics[0]).unwrap();
        switch.forward_datagrams(0, &mut buffer);
        assert_eq!(daemons[0].recv_from(&mut buffer).unwrap().1, publics[1]);
    }

    #[test]
    fn strangers_and_loss_are_dropped_and_unknown_nodes_are_named() {
        let (mut switch, daemons, publics) = two_nodes();
        let mut buffer = [0; 100];
        UdpSocket::bind("127.0.0.1:0").unwrap().send_to(b"x", publics[0]).unwrap();
        switch.forward_datagrams(0, &mut buffer);
        switch.handle_line(r#"{"request":"loss","percent":100}"#);
        daemons[0].send_to(b"y", publics[1]).unwrap();
        switch.forward_datagrams(1, &mut buffer);
        assert_eq!((switch.strangers, switch.dropped, switch.carried), (1, 1, 0));
        assert!(switch.handle_line(r#"{"request":"cut","node":"omega"}"#).contains("unknown node omega"));
        assert!(switch.handle_line("rubbish").contains("invalid request"));
    }
}
