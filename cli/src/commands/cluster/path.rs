//! Checks the network between two hosts before one of them joins the cluster of the other.
//!
//! A ring replies to a QUIC packet of an unknown version with the versions that it supports (RFC 9000, section 6).
//! This needs no certificate. The joining host has no ring yet, so a [`Responder`] replies at its port. The member asks
//! it to check the other direction, too.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

/// Minimum size of a packet that a ring replies to, in bytes of UDP payload.
pub(crate) const MIN_PACKET: usize = 1200;

/// Timeout for the reply of a ring.
const RING_TIMEOUT: Duration = Duration::from_millis(500);

/// Timeout for the reply of a responder, which waits for a ring in the meantime.
const RESPONDER_TIMEOUT: Duration = Duration::from_secs(3);

/// Number of packets that are sent before the path counts as closed.
const ATTEMPTS: usize = 3;

/// Start of a request to a responder. The address of a ring follows.
const REQUEST: &str = "paceline path ";

/// Interval at which a responder checks if it must end.
const END_INTERVAL: Duration = Duration::from_millis(100);

/// Returns `true` if a ring at this address replies to a packet of this size.
pub(crate) fn is_ring_reachable(ring: SocketAddr, size: usize) -> bool {
    let mut packet = vec![0; size];
    // Long header, a version that is reserved for this purpose, and the lengths of two connection IDs.
    packet[..6].copy_from_slice(&[0xc0, 0x1a, 0x2a, 0x3a, 0x4a, 8]);
    packet[14] = 8;
    let any: IpAddr = if ring.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    exchange(any, ring, &packet, RING_TIMEOUT).is_some()
}

/// Checks both directions between the ring of this host and a host that wants to join.
///
/// # Errors
/// Returns the direction that is closed.
pub(super) fn check_path(own: SocketAddr, new: SocketAddr) -> Result<(), String> {
    let closed = |from: SocketAddr, to: SocketAddr| {
        format!("UDP packets from {} do not reach {to}: allow this port in the firewalls of both hosts", from.ip())
    };
    match exchange(own.ip(), new, format!("{REQUEST}{own}").as_bytes(), RESPONDER_TIMEOUT).as_deref() {
        None => Err(closed(own, new)),
        Some(b"closed") => Err(closed(new, own)),
        Some(_) => Ok(()),
    }
}

/// Sends a packet until there is a reply.
fn exchange(from: IpAddr, to: SocketAddr, packet: &[u8], timeout: Duration) -> Option<Vec<u8>> {
    let socket = UdpSocket::bind((from, 0)).ok()?;
    socket.connect(to).ok()?;
    socket.set_read_timeout(Some(timeout)).ok()?;
    (0..ATTEMPTS).find_map(|_| {
        socket.send(packet).ok()?;
        let mut reply = [0; 1500];
        let length = socket.recv(&mut reply).ok()?;
        Some(reply[..length].to_vec())
    })
}

/// Replies to [`check_path`] while this host joins. Its port is free again when it is dropped.
pub(super) struct Responder {
    ends: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Responder {
    /// Starts to reply at the future address of this host's ring.
    ///
    /// # Errors
    /// The address is not assigned to this host, or its port is in use.
    pub(super) fn start(address: SocketAddr) -> std::io::Result<Responder> {
        let socket = UdpSocket::bind(address)?;
        socket.set_read_timeout(Some(END_INTERVAL))?;
        let ends = Arc::new(AtomicBool::new(false));
        let is_over = Arc::clone(&ends);
        let thread = std::thread::spawn(move || {
            let mut request = [0; 200];
            while !is_over.load(Ordering::Relaxed) {
                let Ok((length, from)) = socket.recv_from(&mut request) else { continue };
                let text = std::str::from_utf8(&request[..length]).ok();
                let ring = text.and_then(|text| text.strip_prefix(REQUEST)?.parse().ok());
                // Strangers can make this host send packets only to themselves.
                if let Some(ring) = ring.filter(|ring: &SocketAddr| ring.ip() == from.ip()) {
                    let reply: &[u8] = if is_ring_reachable(ring, MIN_PACKET) { b"open" } else { b"closed" };
                    let _ = socket.send_to(reply, from);
                }
            }
        });
        Ok(Responder { ends, thread: Some(thread) })
    }
}

impl Drop for Responder {
    fn drop(&mut self) {
        self.ends.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn local(port: u16) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, port).into()
    }

    #[test]
    fn each_closed_direction_is_named() {
        let ring = UdpSocket::bind(local(0)).unwrap();
        let own = ring.local_addr().unwrap();
        let free = UdpSocket::bind(local(0)).unwrap().local_addr().unwrap();
        assert!(check_path(own, free).unwrap_err().ends_with("allow this port in the firewalls of both hosts"));
        let responder = Responder::start(free).unwrap();
        // The ring of this host replies to nothing.
        assert!(check_path(own, free).unwrap_err().contains(&format!("do not reach {own}")));
        std::thread::spawn(move || {
            let mut packet = [0; 1500];
            while let Ok((MIN_PACKET, from)) = ring.recv_from(&mut packet) {
                ring.send_to(b"versions", from).unwrap();
            }
        });
        assert_eq!(check_path(own, free), Ok(()));
        let ends = Arc::clone(&responder.ends);
        drop(responder);
        assert_eq!(Arc::strong_count(&ends), 1, "the thread with the socket has ended");
        // A process that another test is starting has a copy of the socket until it runs its program.
        let mut attempts = (0..50).map(|_| UdpSocket::bind(free).inspect_err(|_| std::thread::sleep(END_INTERVAL)));
        assert!(attempts.any(|bound| bound.is_ok()), "the port is free for the daemon");
    }
}
