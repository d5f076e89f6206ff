//! Sending: frames to the connections of a peer's route, packets to the sockets.

use super::{Arrival, Links, MAX_LINKS, MAX_SEND_BYTES, MAX_UNHEARD_BYTES, port_errors};
use bytes::Bytes;
use config::NodeId;
use quinn_proto::{ConnectionHandle, SendDatagramError, Transmit};
use std::time::Instant;

impl Links {
    /// Queues a frame for one peer. Without a link it is dropped.
    pub(crate) fn send(&mut self, now: Instant, to: &NodeId, frame: Bytes) {
        let mut handles = [ConnectionHandle(0); MAX_LINKS];
        let count = self.peers.get_mut(to).map_or(0, |peer| {
            let taken = peer.route.next_connections();
            let count = taken.len().min(MAX_LINKS);
            handles[..count].copy_from_slice(&taken[..count]);
            count
        });
        if count == 0 {
            self.counters.frames_dropped += 1;
        }
        for handle in &handles[..count] {
            self.queue_frame(now, *handle, frame.clone());
        }
    }

    /// Queues a frame for every peer that has a link.
    pub(crate) fn broadcast(&mut self, now: Instant, frame: &Bytes) {
        let mut taken = std::mem::take(&mut self.taken);
        for peer in self.peers.iter_mut() {
            taken.extend_from_slice(peer.route.next_connections());
        }
        for handle in taken.drain(..) {
            self.queue_frame(now, handle, frame.clone());
        }
        self.taken = taken;
    }

    fn queue_frame(&mut self, now: Instant, handle: ConnectionHandle, frame: Bytes) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        if connection.unheard_bytes > MAX_UNHEARD_BYTES {
            self.counters.frames_dropped += 1;
            return;
        }
        connection.unheard_bytes += frame.len();
        connection.has_sent = true;
        match connection.quic.datagrams().send(frame, false) {
            Ok(()) => self.counters.frames_out += 1,
            Err(SendDatagramError::Blocked(frame)) => {
                // The queue is full: send packets once to make room.
                self.transmit_packets(now, handle);
                let again = self.connections.get_mut(handle).map(|full| full.quic.datagrams().send(frame, false));
                match again {
                    Some(Ok(())) => self.counters.frames_out += 1,
                    _ => self.counters.frames_dropped += 1,
                }
            }
            Err(_) => self.counters.frames_dropped += 1,
        }
        self.connections.mark_unsent(handle);
    }

    /// Passes all queued packets to the kernel, on all links.
    pub(crate) fn flush(&mut self, now: Instant) {
        while let Some(handle) = self.connections.next_unsent() {
            self.transmit_packets(now, handle);
        }
    }

    pub(super) fn transmit_packets(&mut self, now: Instant, handle: ConnectionHandle) {
        loop {
            self.scratch.clear();
            let Some(connection) = self.connections.get_mut(handle) else { return };
            let number = connection.socket;
            let Some(socket) = self.sockets.get(number) else { return };
            // The kernel splits one send into many packets, but accepts no more than the length field of UDP allows.
            let most = MAX_SEND_BYTES / usize::from(connection.quic.current_mtu());
            let segments = socket.max_segments().min(most).max(1);
            let Some(transmit) = connection.quic.poll_transmit(now, segments, &mut self.scratch) else { return };
            connection.label = port_errors::connection_id(&self.scratch).or(connection.label);
            self.send_scratch(number, &transmit);
        }
    }

    /// Sends the packets in the scratch buffer through a socket.
    pub(super) fn send_scratch(&mut self, socket: usize, transmit: &Transmit) {
        let Some(socket) = self.sockets.get(socket) else { return };
        let packets = transmit.segment_size.map_or(1, |size| transmit.size.div_ceil(size));
        match socket.send(transmit, &self.scratch) {
            Ok(()) => self.counters.packets_out += packets as u64,
            Err(error) => {
                self.counters.send_errors += 1;
                if error.raw_os_error() == Some(libc::EMSGSIZE) && !self.logged_too_big {
                    self.logged_too_big = true;
                    self.arrivals.push_back(Arrival::Warning(format!(
                        "packets of {} bytes are too large for the network interface towards {}; \
                         set `mtu` in [cluster] to its MTU minus 48",
                        transmit.segment_size.unwrap_or(transmit.size),
                        transmit.destination
                    )));
                }
            }
        }
    }
}
