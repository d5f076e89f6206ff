//! Detects whether another host uses an address, and announces the addresses of this node: with ARP for IPv4 (RFC 826,
//! RFC 5227), and neighbour discovery for IPv6 (RFC 4861).

use pnet_datalink::{Channel, Config, DataLinkReceiver, DataLinkSender, MacAddr, NetworkInterface};
use pnet_packet::Packet;
use pnet_packet::arp::{ArpHardwareTypes, ArpOperation, ArpOperations, ArpPacket, MutableArpPacket};
use pnet_packet::ethernet::{EtherTypes, EthernetPacket, MutableEthernetPacket};
use pnet_packet::icmpv6::ndp::{
    MutableNeighborAdvertPacket, MutableNeighborSolicitPacket, NdpOption, NdpOptionTypes, NeighborAdvertFlags,
    NeighborAdvertPacket,
};
use pnet_packet::icmpv6::{Icmpv6Packet, Icmpv6Types, MutableIcmpv6Packet, checksum};
use pnet_packet::ip::IpNextHeaderProtocols;
use pnet_packet::ipv4::Ipv4Packet;
use pnet_packet::ipv6::{Ipv6Packet, MutableIpv6Packet};
use pnet_packet::tcp::{self, MutableTcpPacket, TcpFlags, TcpPacket};
use resource_agents::{Interface, LinkLayer};
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::time::{Duration, Instant};

/// Time to wait for a neighbour that uses an address. In a local network, replies take less than a millisecond.
const REPLY_TIMEOUT: Duration = Duration::from_millis(20);

/// Time for which a host waits for the next holder of an address that it has given up.
const HANDOVER_TIME: Duration = Duration::from_secs(3);

/// Maximum number of connection requests that it keeps meanwhile.
const MAX_REQUESTS: usize = 1000;

/// Multicast address of all hosts on a link.
const ALL_NODES: Ipv6Addr = Ipv6Addr::new(0xff02, 0, 0, 0, 0, 0, 0, 1);

/// Raw connection to the hosts on the link of an interface. Using it blocks, and so does dropping it.
pub(super) struct Neighbours {
    /// MAC address of the interface.
    mac: MacAddr,
    sender: Box<dyn DataLinkSender>,
    receiver: Box<dyn DataLinkReceiver>,
}

impl Neighbours {
    /// Opens a connection. Returns `None` for links without address resolution, such as tunnels.
    ///
    /// # Errors
    /// Fails if this process may not send raw packets, or if the link needs other ones.
    pub(super) fn open(interface: &Interface) -> io::Result<Option<Neighbours>> {
        let mac = match interface.link_layer {
            LinkLayer::Ethernet(mac) => MacAddr::from(mac),
            LinkLayer::Direct => return Ok(None),
            LinkLayer::Unsupported => return Err(io::Error::other("it is not Ethernet; use ocf:heartbeat:IPaddr2")),
        };
        let (name, index, description, ips) = (interface.name.clone(), interface.index, String::new(), Vec::new());
        let interface = &NetworkInterface { name, index, description, ips, mac: Some(mac), flags: 0 };
        let config = Config { read_timeout: Some(REPLY_TIMEOUT / 4), promiscuous: false, ..Config::default() };
        Ok(match pnet_datalink::channel(interface, config)? {
            Channel::Ethernet(sender, receiver) => Some(Neighbours { mac, sender, receiver }),
            _ => None,
        })
    }

    /// Returns the MAC address of another host that uses the address `ip`; `None` if no host replies.
    ///
    /// # Errors
    /// Fails if the network cannot be used.
    pub(super) fn find_holder(&mut self, ip: IpAddr) -> io::Result<Option<MacAddr>> {
        // A switch may reply from its cache, but passes on a request for one host (RFC 9161).
        self.probe(ip, None)?.map_or(Ok(None), |claimed| self.probe(ip, Some(claimed)))
    }

    /// Sends a request for an address to one host or to all. It reads all replies, so that none is left for the next.
    fn probe(&mut self, ip: IpAddr, host: Option<MacAddr>) -> io::Result<Option<MacAddr>> {
        let mut frame = match ip {
            // Without a sender address, the request does not change the ARP tables of other hosts.
            IpAddr::V4(ip) => arp_frame(self.mac, ArpOperations::Request, Ipv4Addr::UNSPECIFIED, ip),
            IpAddr::V6(ip) => solicitation_frame(self.mac, ip),
        };
        host.into_iter().for_each(|it| MutableEthernetPacket::new(&mut frame).expect(BUFFER_FITS).set_destination(it));
        self.send(frame)?;
        let (until, mut holder) = (Instant::now() + REPLY_TIMEOUT, None);
        while Instant::now() < until {
            match self.receiver.next() {
                Ok(frame) => holder = claiming_host(frame, ip).filter(|it| *it != self.mac).or(holder),
                // The end of any agent can interrupt the wait with a signal.
                Err(error) if matches!(error.kind(), io::ErrorKind::TimedOut | io::ErrorKind::Interrupted) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(holder)
    }

    /// Announces that this node uses the address.
    ///
    /// # Errors
    /// Fails if the network cannot be used.
    pub(super) fn announce(&mut self, ip: IpAddr) -> io::Result<()> {
        self.announce_holder(self.mac, ip)
    }

    /// Announces the other host that uses an address, if there is one.
    ///
    /// # Errors
    /// Fails if the network cannot be used.
    pub(super) fn refer_to_holder(&mut self, ip: IpAddr) -> io::Result<()> {
        self.find_holder(ip)?.map_or(Ok(()), |holder| self.announce_holder(holder, ip))
    }

    /// Keeps the requests for new TCP connections to an address that this host gives up, and passes them to the next
    /// host that announces it. Their clients would repeat them only after a second.
    ///
    /// # Errors
    /// Fails if the network cannot be used.
    pub(super) fn hand_over(mut self, ip: IpAddr) -> io::Result<()> {
        let (mut until, mut kept, mut holder) = (Instant::now() + HANDOVER_TIME, Vec::new(), None);
        while Instant::now() < until {
            let frame = match self.receiver.next() {
                Err(error) if matches!(error.kind(), io::ErrorKind::TimedOut | io::ErrorKind::Interrupted) => continue,
                frame => frame?,
            };
            if let Some(next) = claiming_host(frame, ip).filter(|it| *it != self.mac && holder.is_none()) {
                (holder, until) = (Some(next), Instant::now() + REPLY_TIMEOUT);
            }
            kept.extend(copy_request(frame, self.mac, ip).filter(|_| kept.len() < MAX_REQUESTS));
            let Some(holder) = holder else { continue };
            for mut frame in kept.drain(..) {
                MutableEthernetPacket::new(&mut frame).expect(BUFFER_FITS).set_destination(holder);
                self.send(frame)?;
            }
        }
        Ok(())
    }

    fn announce_holder(&mut self, holder: MacAddr, ip: IpAddr) -> io::Result<()> {
        match ip {
            IpAddr::V4(ip) => {
                // Some hosts accept only requests, others only replies.
                self.send(arp_frame(holder, ArpOperations::Request, ip, ip))?;
                self.send(arp_frame(holder, ArpOperations::Reply, ip, ip))
            }
            IpAddr::V6(ip) => self.send(advertisement_frame(holder, ip)),
        }
    }

    fn send(&mut self, mut frame: Vec<u8>) -> io::Result<()> {
        // With the source address of another host, switches would send its frames to this port.
        MutableEthernetPacket::new(&mut frame).expect(BUFFER_FITS).set_source(self.mac);
        self.sender.send_to(&frame, None).unwrap_or_else(|| Err(io::ErrorKind::WriteZero.into()))
    }
}

/// Returns the sender of a frame that proves that the sender uses `ip`.
fn claiming_host(frame: &[u8], ip: IpAddr) -> Option<MacAddr> {
    let frame = EthernetPacket::new(frame)?;
    let announces = match ip {
        IpAddr::V4(ip) => {
            frame.get_ethertype() == EtherTypes::Arp
                && ArpPacket::new(frame.payload()).is_some_and(|arp| arp.get_sender_proto_addr() == ip)
        }
        IpAddr::V6(ip) => {
            let packet = Some(frame.payload()).filter(|_| frame.get_ethertype() == EtherTypes::Ipv6);
            let packet = packet.and_then(Ipv6Packet::new);
            let packet = packet.filter(|packet| packet.get_next_header() == IpNextHeaderProtocols::Icmpv6);
            packet.is_some_and(|packet| {
                let advert = NeighborAdvertPacket::new(packet.payload());
                advert.is_some_and(|advert| {
                    advert.get_icmpv6_type() == Icmpv6Types::NeighborAdvert && advert.get_target_addr() == ip
                })
            })
        }
    };
    announces.then(|| frame.get_source())
}

/// Returns a copy of a frame for this host, if it requests a TCP connection to `ip`. A virtual machine on the same host
/// leaves the checksum to the hardware, so it is calculated again.
fn copy_request(bytes: &[u8], mac: MacAddr, ip: IpAddr) -> Option<Vec<u8>> {
    let frame = EthernetPacket::new(bytes).filter(|it| it.get_destination() == mac)?;
    let is_request = |it: &TcpPacket| it.get_flags() & (TcpFlags::SYN | TcpFlags::ACK) == TcpFlags::SYN;
    let (header, sum) = match (ip, frame.get_ethertype()) {
        (IpAddr::V4(ip), EtherTypes::Ipv4) => {
            let is_meant = |it: &Ipv4Packet| {
                (it.get_destination(), it.get_next_level_protocol()) == (ip, IpNextHeaderProtocols::Tcp)
            };
            let packet = Ipv4Packet::new(frame.payload()).filter(is_meant)?;
            let request = TcpPacket::new(packet.payload()).filter(is_request)?;
            (usize::from(packet.get_header_length()) * 4, tcp::ipv4_checksum(&request, &packet.get_source(), &ip))
        }
        (IpAddr::V6(ip), EtherTypes::Ipv6) => {
            let is_meant =
                |it: &Ipv6Packet| (it.get_destination(), it.get_next_header()) == (ip, IpNextHeaderProtocols::Tcp);
            let packet = Ipv6Packet::new(frame.payload()).filter(is_meant)?;
            let request = TcpPacket::new(packet.payload()).filter(is_request)?;
            (Ipv6Packet::minimum_packet_size(), tcp::ipv6_checksum(&request, &packet.get_source(), &ip))
        }
        _ => return None,
    };
    let mut copy = bytes.to_vec();
    MutableTcpPacket::new(copy.get_mut(EthernetPacket::minimum_packet_size() + header..)?)?.set_checksum(sum);
    Some(copy)
}

const BUFFER_FITS: &str = "the buffer has the size of the packet";

fn ethernet_frame(from: MacAddr, to: MacAddr, kind: pnet_packet::ethernet::EtherType, payload: &[u8]) -> Vec<u8> {
    let mut bytes = vec![0; EthernetPacket::minimum_packet_size() + payload.len()];
    let mut frame = MutableEthernetPacket::new(&mut bytes).expect(BUFFER_FITS);
    frame.set_source(from);
    frame.set_destination(to);
    frame.set_ethertype(kind);
    frame.set_payload(payload);
    bytes
}

fn arp_frame(mac: MacAddr, operation: ArpOperation, sender: Ipv4Addr, target: Ipv4Addr) -> Vec<u8> {
    let mut bytes = vec![0; ArpPacket::minimum_packet_size()];
    let mut packet = MutableArpPacket::new(&mut bytes).expect(BUFFER_FITS);
    packet.set_hardware_type(ArpHardwareTypes::Ethernet);
    packet.set_protocol_type(EtherTypes::Ipv4);
    packet.set_hw_addr_len(6);
    packet.set_proto_addr_len(4);
    packet.set_operation(operation);
    packet.set_sender_hw_addr(mac);
    packet.set_sender_proto_addr(sender);
    packet.set_target_hw_addr(if operation == ArpOperations::Reply { mac } else { MacAddr::zero() });
    packet.set_target_proto_addr(target);
    ethernet_frame(mac, MacAddr::broadcast(), EtherTypes::Arp, &bytes)
}

fn solicitation_frame(mac: MacAddr, ip: Ipv6Addr) -> Vec<u8> {
    let mut bytes = vec![0; 24];
    let mut packet = MutableNeighborSolicitPacket::new(&mut bytes).expect(BUFFER_FITS);
    packet.set_icmpv6_type(Icmpv6Types::NeighborSolicit);
    packet.set_target_addr(ip);
    // Multicast group of all addresses with the same last 24 bits.
    let [.., high, low] = ip.segments();
    let group = Ipv6Addr::new(0xff02, 0, 0, 0, 0, 1, 0xff00 | high & 0xff, low);
    icmpv6_frame(mac, Ipv6Addr::UNSPECIFIED, group, bytes)
}

fn advertisement_frame(mac: MacAddr, ip: Ipv6Addr) -> Vec<u8> {
    let mut bytes = vec![0; 32];
    let mut packet = MutableNeighborAdvertPacket::new(&mut bytes).expect(BUFFER_FITS);
    packet.set_icmpv6_type(Icmpv6Types::NeighborAdvert);
    packet.set_flags(NeighborAdvertFlags::Override);
    packet.set_target_addr(ip);
    let data = mac.octets().to_vec();
    packet.set_options(&[NdpOption { option_type: NdpOptionTypes::TargetLLAddr, length: 1, data }]);
    icmpv6_frame(mac, ip, ALL_NODES, bytes)
}

fn icmpv6_frame(mac: MacAddr, from: Ipv6Addr, to: Ipv6Addr, mut message: Vec<u8>) -> Vec<u8> {
    let sum = checksum(&Icmpv6Packet::new(&message).expect(BUFFER_FITS), &from, &to);
    MutableIcmpv6Packet::new(&mut message).expect(BUFFER_FITS).set_checksum(sum);
    let mut bytes = vec![0; Ipv6Packet::minimum_packet_size() + message.len()];
    let mut packet = MutableIpv6Packet::new(&mut bytes).expect(BUFFER_FITS);
    packet.set_version(6);
    packet.set_payload_length(u16::try_from(message.len()).expect("the message is short"));
    packet.set_next_header(IpNextHeaderProtocols::Icmpv6);
    // Hosts ignore neighbour discovery with any other hop limit, because a router may have forwarded it.
    packet.set_hop_limit(255);
    packet.set_source(from);
    packet.set_destination(to);
    packet.set_payload(&message);
    let [.., a, b, c, d] = to.octets();
    ethernet_frame(mac, MacAddr::new(0x33, 0x33, a, b, c, d), EtherTypes::Ipv6, &bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MAC: MacAddr = MacAddr(2, 0, 0, 0, 0, 9);

    #[test]
    fn an_answer_is_recognised_and_a_question_is_none() {
        let (old, new): (Ipv4Addr, Ipv6Addr) = ("10.0.0.50".parse().unwrap(), "2001:db8::50".parse().unwrap());
        let answer = arp_frame(MAC, ArpOperations::Reply, old, old);
        assert_eq!(claiming_host(&answer, old.into()), Some(MAC));
        assert_eq!(claiming_host(&answer, "10.0.0.51".parse().unwrap()), None);
        assert_eq!(
            claiming_host(&arp_frame(MAC, ArpOperations::Request, Ipv4Addr::UNSPECIFIED, old), old.into()),
            None
        );
        assert_eq!(claiming_host(&advertisement_frame(MAC, new), new.into()), Some(MAC));
        assert_eq!(claiming_host(&solicitation_frame(MAC, new), new.into()), None);
        for cut in 0..answer.len() {
            claiming_host(&answer[..cut], old.into());
        }
    }

    #[test]
    fn an_advertisement_has_the_right_checksum() {
        let frame = advertisement_frame(MAC, "fe80::1".parse().unwrap());
        let packet = Ipv6Packet::new(&frame[14..]).unwrap();
        let message = Icmpv6Packet::new(packet.payload()).unwrap();
        assert_eq!(checksum(&message, &packet.get_source(), &packet.get_destination()), message.get_checksum());
        assert_eq!(frame[..6], [0x33, 0x33, 0, 0, 0, 1]);
    }
}
