//! Format of the packets: RMCP, the session header of IPMI 2.0, and messages (sections 13.6 and 13.8).

/// RMCP header: version 1.0, no acknowledgement, class IPMI.
const RMCP: [u8; 4] = [0x06, 0x00, 0xff, 0x07];

/// Authentication type of RMCP+ packets.
const RMCP_PLUS: u8 = 0x06;

/// Offset of the session header.
pub(super) const SESSION: usize = RMCP.len();

/// Length of the session header.
const HEADER: usize = 12;

/// Network function of chassis commands.
pub(super) const CHASSIS: u8 = 0x00;
/// Network function of application commands.
pub(super) const APPLICATION: u8 = 0x06;

const BMC: u8 = 0x20;
const CONSOLE: u8 = 0x81;

/// Flag in the type of a payload that is encrypted and authenticated.
const SEALED: u8 = 0xc0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PayloadType {
    Message = 0x00,
    OpenSessionRequest = 0x10,
    OpenSessionResponse = 0x11,
    Rakp1 = 0x12,
    Rakp2 = 0x13,
    Rakp3 = 0x14,
    Rakp4 = 0x15,
}

/// Request to the BMC in a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct IpmiRequest {
    /// Network function and command of the request.
    pub(super) command: (u8, u8),
    /// Number of the request, below 64.
    pub(super) request: u8,
    pub(super) data: Vec<u8>,
}

/// Reply of the BMC to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct IpmiReply {
    command: (u8, u8),
    request: u8,
    pub(super) code: u8,
    pub(super) data: Vec<u8>,
}

impl IpmiRequest {
    pub(super) fn encode(&self) -> Vec<u8> {
        let head = [BMC, self.command.0 << 2];
        let mut body = vec![CONSOLE, self.request << 2, self.command.1];
        body.extend(&self.data);
        [&head[..], &[checksum(&head)], &body, &[checksum(&body)]].concat()
    }
}

impl IpmiReply {
    pub(super) fn parse(bytes: &[u8]) -> Option<IpmiReply> {
        let (head, body) = bytes.split_at_checked(3)?;
        if body.len() < 5 || checksum(head) != 0 || checksum(body) != 0 {
            return None;
        }
        let data = body[4..body.len() - 1].to_vec();
        Some(IpmiReply { command: ((head[1] >> 2) & !1, body[2]), request: body[1] >> 2, code: body[3], data })
    }

    pub(super) fn is_reply_to(&self, request: u8, command: (u8, u8)) -> bool {
        (self.request, self.command) == (request, command)
    }
}

/// Returns the checksum. The sum of all bytes and their checksum is zero.
fn checksum(bytes: &[u8]) -> u8 {
    bytes.iter().fold(0_u8, |sum, byte| sum.wrapping_add(*byte)).wrapping_neg()
}

/// Network function and command of Get Channel Authentication Capabilities.
const CAPABILITIES: (u8, u8) = (APPLICATION, 0x38);

/// Session header of IPMI 1.5 outside of a session: no authentication, packet number 0, session 0.
const NO_SESSION: [u8; 9] = [0; 9];

/// Returns the request for the capabilities of the current channel, with those of IPMI 2.0 (section 22.13).
pub(super) fn capabilities_request() -> Vec<u8> {
    let data = vec![0x8e, super::Privilege::Administrator as u8];
    let message = IpmiRequest { command: CAPABILITIES, request: 0, data }.encode();
    [&RMCP[..], &NO_SESSION, &[u8::try_from(message.len()).expect("it has 9 bytes")], &message].concat()
}

/// Returns the reply in a datagram, if it answers [`capabilities_request`].
pub(super) fn capabilities_reply(datagram: &[u8]) -> Option<IpmiReply> {
    let message = plain_payload(datagram, PayloadType::Message).or_else(|| {
        let (length, rest) = datagram.get(SESSION + NO_SESSION.len()..)?.split_first()?;
        rest.get(..usize::from(*length))
    });
    IpmiReply::parse(message?).filter(|reply| reply.is_reply_to(0, CAPABILITIES))
}

/// Returns an IPMI packet outside of a session.
pub(super) fn before_session(kind: PayloadType, payload: &[u8]) -> Vec<u8> {
    build_packet(kind as u8, 0, 0, payload)
}

/// Returns a packet of a session, without its trailer.
pub(super) fn in_session(session: u32, number: u32, payload: &[u8]) -> Vec<u8> {
    build_packet(PayloadType::Message as u8 | SEALED, session, number, payload)
}

fn build_packet(kind: u8, session: u32, number: u32, payload: &[u8]) -> Vec<u8> {
    let length = u16::try_from(payload.len()).expect("payloads are short");
    let mut bytes = RMCP.to_vec();
    bytes.extend([RMCP_PLUS, kind]);
    bytes.extend(session.to_le_bytes());
    bytes.extend(number.to_le_bytes());
    bytes.extend(length.to_le_bytes());
    bytes.extend(payload);
    bytes
}

/// Returns the payload of a packet outside of a session, if it has this type.
pub(super) fn plain_payload(datagram: &[u8], kind: PayloadType) -> Option<&[u8]> {
    let (found, session, payload, _) = split_packet(datagram)?;
    (found == kind as u8 && session == 0).then_some(payload)
}

/// Returns the payload and the trailer of a packet of this session.
pub(super) fn encrypted_payload(datagram: &[u8], session: u32) -> Option<(&[u8], &[u8])> {
    let (kind, found, payload, trailer) = split_packet(datagram)?;
    (kind == PayloadType::Message as u8 | SEALED && found == session).then_some((payload, trailer))
}

/// Returns type, session, payload and trailer of a packet.
fn split_packet(datagram: &[u8]) -> Option<(u8, u32, &[u8], &[u8])> {
    let session = datagram.strip_prefix(&[RMCP[0]]).and(datagram.get(SESSION..))?;
    let (header, rest) = session.split_at_checked(HEADER)?;
    let number = u32::from_le_bytes(header[2..6].try_into().ok()?);
    let length = u16::from_le_bytes(header[10..12].try_into().ok()?);
    let (payload, trailer) = rest.split_at_checked(usize::from(length))?;
    (datagram[3] == RMCP[3] && header[0] == RMCP_PLUS).then_some((header[1], number, payload, trailer))
}
