//! Makes the kernel forget the UDP flows to the published ports of a container.
//!
//! Only the first packet of a flow passes the rules that forward a port. A steady sender keeps its flow alive, so it
//! would stay with an earlier container for ever, or with none.

use crate::service::SharedState;
use crate::service::interfaces::list_interfaces;
use config::Container;
use netlink_packet_netfilter::conntrack::{ConntrackAttribute, ConntrackMessage, IPTuple, ProtoTuple, Protocol, Tuple};
use netlink_packet_netfilter::{NetfilterHeader, NetfilterMessage, NetfilterMessageInner, NetfilterProtoFamily};
use rtnetlink::packet_core::{NLM_F_DUMP, NLM_F_REQUEST, NetlinkBuffer, NetlinkMessage, NetlinkPayload};
use rtnetlink::sys::{Socket, protocols::NETLINK_NETFILTER};
use std::io;
use std::net::IpAddr;
use std::ops::RangeInclusive;

/// Deletes the flows of a container whose ports have new rules. Without root, the engine forwards them in a process.
pub(super) async fn forget_flows(container: &Container) {
    let ports = resource_agents::udp_ports(container);
    if !ports.is_empty()
        && nix::unistd::geteuid().is_root()
        && let Err(error) = SharedState::run_blocking(move || delete_flows(&ports)).await
    {
        tracing::warn!("steady UDP senders may not reach {}: cannot delete their flows: {error}", container.image);
    }
}

fn delete_flows(ports: &[RangeInclusive<u16>]) -> io::Result<()> {
    let own = Vec::from_iter(list_interfaces().into_iter().flat_map(|it| it.addresses).map(|it| it.0));
    let (dump, deletions) = (Socket::new(NETLINK_NETFILTER)?, Socket::new(NETLINK_NETFILTER)?);
    let all = NetfilterHeader::new(NetfilterProtoFamily::Unspec, 0, 0);
    send(&dump, NLM_F_DUMP, NetfilterMessage::new(all, ConntrackMessage::Get(Vec::new())))?;
    loop {
        let (bytes, mut at) = (dump.recv_from_full()?.0, 0);
        while let Ok(buffer) = NetlinkBuffer::new_checked(&bytes[at..]) {
            let message = NetlinkMessage::<NetfilterMessage>::deserialize(&bytes[at..]);
            at = bytes.len().min(at + (buffer.length() as usize).next_multiple_of(4));
            match message.map(|it| it.payload) {
                Ok(NetlinkPayload::Done(_)) => return Ok(()),
                Ok(NetlinkPayload::Error(error)) => return Err(error.into()),
                Ok(NetlinkPayload::InnerMessage(flow)) => {
                    if let NetfilterMessageInner::Conntrack(ConntrackMessage::New(attributes)) = &flow.inner
                        && let Some(key) = key_if_published(attributes, ports, &own)
                    {
                        send(&deletions, 0, NetfilterMessage::new(flow.header, ConntrackMessage::Delete(vec![key])))?;
                    }
                }
                // The library does not know all states of other protocols.
                _ => {}
            }
        }
    }
}

/// Returns the key of a UDP flow that leads to one of these ports of this host. Its address may have moved away since.
fn key_if_published(
    flow: &[ConntrackAttribute],
    ports: &[RangeInclusive<u16>],
    own: &[IpAddr],
) -> Option<ConntrackAttribute> {
    let [ConntrackAttribute::CtaTupleOrig(request), ConntrackAttribute::CtaTupleReply(reply), ..] = flow else {
        return None;
    };
    let ([Tuple::Ip(ends), Tuple::Proto(protocol), ..], [Tuple::Ip(reply_ends), ..]) = (&request[..], &reply[..])
    else {
        return None;
    };
    let to = ends.iter().find_map(|it| if let IPTuple::DestinationAddress(ip) = it { Some(*ip) } else { None })?;
    let is_port = |it: &_| matches!(it, ProtoTuple::DestinationPort(port) if ports.iter().any(|it| it.contains(port)));
    let is_here = own.contains(&to) || !reply_ends.contains(&IPTuple::SourceAddress(to));
    let is_meant = is_here && protocol.contains(&ProtoTuple::Protocol(Protocol::Udp)) && protocol.iter().any(is_port);
    is_meant.then(|| flow[0].clone())
}

fn send(socket: &Socket, flags: u16, message: NetfilterMessage) -> io::Result<()> {
    let mut packet = NetlinkMessage::from(message);
    packet.header.flags = NLM_F_REQUEST | flags;
    packet.finalize();
    let mut bytes = vec![0; packet.buffer_len()];
    packet.serialize(&mut bytes);
    socket.send(&bytes, 0).map(drop)
}
