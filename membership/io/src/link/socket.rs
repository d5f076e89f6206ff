//! UDP socket of a link: receives and sends packets in batches, and never blocks the ring thread for long.

use super::{ID_END, PortError};
use bytes::BytesMut;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::socket::{ControlMessageOwned, MsgFlags, SockaddrStorage, getsockopt, recvmsg, setsockopt, sockopt};
use quinn_udp::{BATCH_SIZE, RecvMeta, Transmit, UdpSocketState};
use std::io::{self, IoSliceMut};
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::{AsFd, AsRawFd, BorrowedFd};
use std::sync::{Arc, Weak};

/// Requested size of both buffers of the socket, in bytes.
const BUFFER: usize = 8 * 1024 * 1024;
/// Buffer size below which a warning is logged, because packets are lost at full speed.
const BUFFER_WORTH_A_WARNING: usize = 256 * 1024;
/// Maximum time to wait for space in the send buffer. After that, the packet is dropped (the ring or QUIC repeats it).
const SEND_TIMEOUT_MS: u16 = 20;
/// Maximum size of a UDP packet, or of a batch of packets that the kernel returns at once.
const SLOT_BYTES: usize = 65_536;
/// Number of packets or batches that the kernel may return in one call.
const SLOTS: usize = if BATCH_SIZE < 16 { BATCH_SIZE } else { 16 };

/// Maximum number of ICMP errors read at once.
const MAX_ICMP_ERRORS: usize = 64;
/// Size of the IP and UDP headers in bytes. Calculated for IPv6, which another link between the hosts may use.
const HEADERS: u16 = 48;
/// Buffer size for the kernel's description of an ICMP error.
const ICMP_BUFFER: usize = 256;

/// One received UDP packet.
pub(crate) struct Packet {
    pub(crate) remote: SocketAddr,
    pub(crate) local: Option<std::net::IpAddr>,
    pub(crate) ecn: Option<quinn_proto::EcnCodepoint>,
    pub(crate) bytes: BytesMut,
}

/// UDP socket on one of this node's addresses.
pub(crate) struct Socket {
    udp: UdpSocket,
    state: UdpSocketState,
    address: SocketAddr,
    /// Index of the socket's link; `None` once this node has given up its address.
    link: Option<usize>,
    /// Dropped with the socket, so that other threads can check whether it is still open.
    open: Arc<()>,
}

/// Buffers for one batch of received packets.
pub(crate) struct Batch {
    memory: Vec<BytesMut>,
    meta: [RecvMeta; SLOTS],
    count: usize,
}

impl Batch {
    pub(crate) fn new() -> Batch {
        Batch {
            memory: (0..SLOTS).map(|_| BytesMut::zeroed(SLOT_BYTES)).collect(),
            meta: [RecvMeta::default(); SLOTS],
            count: 0,
        }
    }

    /// Returns a batch without buffers, which replaces one that is in use.
    pub(crate) fn empty() -> Batch {
        Batch { memory: Vec::new(), meta: [RecvMeta::default(); SLOTS], count: 0 }
    }

    /// Returns the packets of the batch in order of arrival.
    pub(crate) fn packets(&mut self) -> impl Iterator<Item = Packet> {
        self.meta[..self.count].iter().zip(&mut self.memory).flat_map(|(meta, slot)| {
            let ecn = meta.ecn.and_then(|ecn| quinn_proto::EcnCodepoint::from_bits(ecn as u8));
            let mut bytes = take_contents(slot, meta.len.min(SLOT_BYTES));
            std::iter::from_fn(move || {
                let packet = bytes.split_to(bytes.len().min(meta.stride.max(1)));
                (!packet.is_empty()).then_some(Packet { remote: meta.addr, local: meta.dst_ip, ecn, bytes: packet })
            })
        })
    }
}

/// Returns the first `len` bytes of a slot. They take over the slot's memory if they fill at least half of it.
/// Otherwise they are copied, so that a frame that is kept for long does not occupy a whole slot.
fn take_contents(slot: &mut BytesMut, len: usize) -> BytesMut {
    if len < SLOT_BYTES / 2 {
        return BytesMut::from(&slot[..len]);
    }
    let mut full = std::mem::replace(slot, BytesMut::zeroed(SLOT_BYTES));
    full.truncate(len);
    full
}

impl Socket {
    /// Prepares `udp` for this link. Also returns a warning if the kernel grants too small a buffer.
    pub(crate) fn new(udp: UdpSocket, link: usize) -> io::Result<(Socket, Option<String>)> {
        let state = UdpSocketState::new((&udp).into())?;
        // The kernel limits the size silently (net.core.rmem_max), so the result is read back. The limit does not apply
        // with CAP_NET_ADMIN.
        if setsockopt(&udp, sockopt::RcvBufForce, &BUFFER).is_err() {
            let _ = state.set_recv_buffer_size((&udp).into(), BUFFER);
        }
        if setsockopt(&udp, sockopt::SndBufForce, &BUFFER).is_err() {
            let _ = state.set_send_buffer_size((&udp).into(), BUFFER);
        }
        let granted = state.recv_buffer_size((&udp).into())?.min(state.send_buffer_size((&udp).into())?);
        let warning = (granted < BUFFER_WORTH_A_WARNING).then(|| {
            format!(
                "the kernel limits the buffers of the ring's socket to {} KiB; bursts may lose packets. \
                 Raise it with `sysctl net.core.rmem_max={BUFFER} net.core.wmem_max={BUFFER}`",
                granted / 1024
            )
        });
        let address = udp.local_addr()?;
        // Without this option, ICMP errors are not noticed; a lost peer is then detected later, by its silence.
        let _ = match address {
            SocketAddr::V4(_) => setsockopt(&udp, sockopt::Ipv4RecvErr, &true),
            SocketAddr::V6(_) => setsockopt(&udp, sockopt::Ipv6RecvErr, &true),
        };
        Ok((Socket { udp, state, address, link: Some(link), open: Arc::default() }, warning))
    }

    /// Returns a reference that can be upgraded while the socket is open.
    pub(crate) fn open_guard(&self) -> Weak<()> {
        Arc::downgrade(&self.open)
    }

    /// Returns the local address of the socket.
    pub(crate) fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns the maximum UDP payload towards an address in bytes, as far as this host knows it. Only works for IPv4.
    pub(crate) fn max_payload(&self, remote: &SocketAddr) -> Option<u16> {
        if !(self.address.is_ipv4() && remote.is_ipv4()) {
            return None;
        }
        let asked = UdpSocket::bind((self.address.ip(), 0)).ok()?;
        asked.connect(remote).ok()?;
        let whole = getsockopt(&asked, sockopt::IpMtu).ok()?;
        Some(u16::try_from(whole).unwrap_or(u16::MAX).saturating_sub(HEADERS))
    }

    /// Returns the index of the socket's link, from 0; `None` once this node has given up its address.
    pub(crate) fn link(&self) -> Option<usize> {
        self.link
    }

    /// Assigns the socket to another link, or to none.
    pub(crate) fn set_link(&mut self, link: Option<usize>) {
        self.link = link;
    }

    /// Returns the maximum number of packets in one send.
    pub(crate) fn max_segments(&self) -> usize {
        self.state.max_gso_segments()
    }

    /// Receives one batch from the kernel. Returns `false` if no more packets are waiting.
    pub(crate) fn receive(&self, batch: &mut Batch) -> io::Result<bool> {
        batch.count = 0;
        let mut memory = batch.memory.iter_mut().map(|slot| IoSliceMut::new(slot));
        let mut slots: [IoSliceMut<'_>; SLOTS] =
            std::array::from_fn(|_| memory.next().expect("as many as were allocated"));
        match self.state.recv((&self.udp).into(), &mut slots, &mut batch.meta) {
            // A batch that is not full was the last one: later packets wake this thread again.
            Ok(count) => {
                batch.count = count;
                return Ok(count == SLOTS);
            }
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(false),
            // A signal, or an ICMP error about an earlier packet. The error is in a separate queue.
            Err(error) if error.kind() == io::ErrorKind::Interrupted || is_icmp_error(&error) => {}
            Err(error) => return Err(error),
        }
        Ok(true)
    }

    /// Returns the ICMP errors that report a closed port. Errors about unreachable networks and hosts are dropped:
    /// silence shows the same. If there are too many, the rest is read in the next call.
    pub(crate) fn read_port_errors(&self) -> Vec<PortError> {
        let mut words = nix::cmsg_space!([u8; ICMP_BUFFER]);
        let mut found = Vec::new();
        for _ in 0..MAX_ICMP_ERRORS {
            let mut head = [0; ID_END];
            let mut room = [IoSliceMut::new(&mut head)];
            let flags = MsgFlags::MSG_ERRQUEUE | MsgFlags::MSG_DONTWAIT;
            let Ok(read) = recvmsg::<SockaddrStorage>(self.udp.as_raw_fd(), &mut room, Some(&mut words), flags) else {
                break;
            };
            let refused = read.cmsgs().is_ok_and(|mut messages| messages.any(|message| is_port_unreachable(&message)));
            let to = read.address.as_ref().and_then(to_socket_addr).filter(|_| refused);
            found.extend(to.map(|to| PortError { to, head }));
        }
        found
    }

    /// Sends packets. If the send buffer is full, waits briefly.
    pub(crate) fn send(&self, transmit: &quinn_proto::Transmit, bytes: &[u8]) -> io::Result<()> {
        let out = Transmit {
            destination: transmit.destination,
            ecn: transmit.ecn.and_then(|ecn| quinn_udp::EcnCodepoint::from_bits(ecn as u8)),
            contents: &bytes[..transmit.size],
            segment_size: transmit.segment_size,
            src_ip: transmit.src_ip,
        };
        match self.state.try_send((&self.udp).into(), &out) {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                let mut wait = [PollFd::new(self.udp.as_fd(), PollFlags::POLLOUT)];
                poll(&mut wait, PollTimeout::from(SEND_TIMEOUT_MS))?;
                self.state.try_send((&self.udp).into(), &out)
            }
            // An ICMP error about an earlier packet, usually to another peer. It is reported once, so a retry works.
            Err(error) if is_icmp_error(&error) => self.state.try_send((&self.udp).into(), &out),
            done => done,
        }
    }
}

fn to_socket_addr(address: &SockaddrStorage) -> Option<SocketAddr> {
    let four = address.as_sockaddr_in().map(|v4| SocketAddr::from((v4.ip(), v4.port())));
    four.or_else(|| address.as_sockaddr_in6().map(|v6| SocketAddr::from((v6.ip(), v6.port()))))
}

/// Returns `true` for an ICMP error about an earlier packet, which does not concern this call.
fn is_icmp_error(error: &io::Error) -> bool {
    matches!(
        error.raw_os_error(),
        Some(
            libc::ECONNREFUSED
                | libc::EHOSTUNREACH
                | libc::ENETUNREACH
                | libc::EHOSTDOWN
                | libc::ENONET
                | libc::ENOPROTOOPT
                | libc::EPROTO
                | libc::EACCES
                | libc::EOPNOTSUPP
        )
    )
}

/// Returns `true` for the ICMP error that no process listens on a port.
fn is_port_unreachable(message: &ControlMessageOwned) -> bool {
    let kind_of = |error: &libc::sock_extended_err| (error.ee_origin, error.ee_type, error.ee_code);
    match message {
        ControlMessageOwned::Ipv4RecvErr(error, _) => kind_of(error) == (libc::SO_EE_ORIGIN_ICMP, 3, 3),
        ControlMessageOwned::Ipv6RecvErr(error, _) => kind_of(error) == (libc::SO_EE_ORIGIN_ICMP6, 1, 4),
        _ => false,
    }
}

impl AsFd for Socket {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.udp.as_fd()
    }
}
