//! Format of a disk with message slots: a header, then two sectors for each slot, with its name and its message.
//! Numbers are big-endian. `sbd` uses the same format, so both programs can share a disk.

use std::fmt;
use std::time::Duration;

/// First bytes of a disk with message slots.
const MAGIC: &[u8; 8] = b"SBD_SBD_";

/// Version of the disk format.
const VERSION: u8 = 2;
const MINOR_VERSION: u8 = 1;

/// Number of slots on a new disk.
const SLOTS: u8 = 255;

/// Number of sectors on a disk with the maximum number of slots.
pub const SECTORS: usize = 1 + 2 * SLOTS as usize;

/// Maximum length of a name, in bytes. A zero byte follows.
const MAX_NAME: usize = 63;

/// First byte of a slot that belongs to a node.
const IN_USE: u8 = 1;

/// Times that apply to all users of a disk, in whole seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskTimeouts {
    /// Time without a heartbeat after which the watchdog resets a node.
    pub watchdog: Duration,
    /// Time after which a node that has allocated a slot checks that no other node took it as well.
    pub allocate: Duration,
    /// Interval at which a node reads its slot.
    pub read: Duration,
    /// Time after which the receiver of a message counts as off (`msgwait`).
    pub message: Duration,
}

impl Default for DiskTimeouts {
    /// Returns the defaults of `sbd create`.
    fn default() -> DiskTimeouts {
        let [watchdog, allocate, read, message] = [5, 2, 1, 10].map(Duration::from_secs);
        DiskTimeouts { watchdog, allocate, read, message }
    }
}

/// Header of a disk with message slots: its first sector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiskHeader {
    /// Number of message slots on the disk.
    pub slots: u8,
    /// Size of a disk sector, in bytes.
    pub sector: usize,
    /// Times that apply to all users of the disk.
    pub timeouts: DiskTimeouts,
    /// Unique identifier of the disk.
    pub id: [u8; 16],
}

/// Reason why a disk cannot be used for messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LayoutError {
    /// The disk was never prepared, or its header was overwritten.
    #[error("no message slots found; to create them: paceline fencing disk create DISK")]
    NoSlots,
    /// The version of the format is not supported.
    #[error("the message slots have version {0}, but only version 2 is supported")]
    Version(u8),
    /// The header of the disk contains invalid values.
    #[error("the header is damaged")]
    Damaged,
}

impl DiskHeader {
    /// Returns the header of a new disk.
    #[must_use]
    pub fn new(sector: usize, timeouts: DiskTimeouts, id: [u8; 16]) -> DiskHeader {
        DiskHeader { slots: SLOTS, sector, timeouts, id }
    }

    /// Decodes the first sector of a disk.
    ///
    /// # Errors
    /// Returns the reason why the disk cannot be used.
    pub fn read(bytes: &[u8]) -> Result<DiskHeader, LayoutError> {
        if !bytes.starts_with(MAGIC) || bytes.len() < 49 {
            return Err(LayoutError::NoSlots);
        }
        if bytes[8] != VERSION {
            return Err(LayoutError::Version(bytes[8]));
        }
        let number = |at: usize| u32::from_be_bytes([bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]]);
        let seconds = |at| Duration::from_secs(number(at).into());
        let timeouts =
            DiskTimeouts { watchdog: seconds(16), allocate: seconds(20), read: seconds(24), message: seconds(28) };
        let mut id = [0; 16];
        id.copy_from_slice(&bytes[33..49]);
        let sector = number(12) as usize;
        if !matches!(sector, 512 | 1024 | 2048 | 4096) || bytes[9] == 0 {
            return Err(LayoutError::Damaged);
        }
        Ok(DiskHeader { slots: bytes[9], sector, timeouts, id })
    }

    /// Encodes the first sector of a disk.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = vec![0; self.sector];
        bytes[..8].copy_from_slice(MAGIC);
        (bytes[8], bytes[9], bytes[32]) = (VERSION, self.slots, MINOR_VERSION);
        let DiskTimeouts { watchdog, allocate, read, message } = self.timeouts;
        let seconds = [watchdog, allocate, read, message].map(|time| u32::try_from(time.as_secs()).unwrap_or(u32::MAX));
        let sector = u32::try_from(self.sector).expect("a sector has a few thousand bytes");
        for (at, number) in (12..).step_by(4).zip([sector].into_iter().chain(seconds)) {
            bytes[at..at + 4].copy_from_slice(&number.to_be_bytes());
        }
        bytes[33..49].copy_from_slice(&self.id);
        bytes
    }

    /// Returns the position of a slot's name, in bytes from the beginning of the disk.
    #[must_use]
    pub fn name_offset(&self, slot: u8) -> u64 {
        (1 + 2 * u64::from(slot)) * self.sector as u64
    }

    /// Returns the position of a slot's message, in bytes from the beginning of the disk.
    #[must_use]
    pub fn message_offset(&self, slot: u8) -> u64 {
        self.name_offset(slot) + self.sector as u64
    }

    /// Encodes the sector that assigns a slot to a node.
    #[must_use]
    pub fn encode_name(&self, name: &str) -> Vec<u8> {
        encode_sector(self.sector, IN_USE, name)
    }

    /// Encodes the sector that contains a message.
    #[must_use]
    pub fn encode_message(&self, message: &DiskMessage) -> Vec<u8> {
        encode_sector(self.sector, message.kind as u8, &message.from)
    }
}

/// Type of a message: what the node must do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[repr(u8)]
pub enum MessageType {
    /// The slot contains no message.
    Clear = 0,
    /// Log that the message was read.
    Test = 1,
    /// Reset the host immediately.
    Reset = 2,
    /// Switch the host off.
    Off = 3,
    /// Leave the cluster.
    Exit = 4,
    /// Crash with a memory dump, if the kernel supports it.
    CrashDump = 5,
}

impl fmt::Display for MessageType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            MessageType::Clear => "clear",
            MessageType::Test => "test",
            MessageType::Reset => "reset",
            MessageType::Off => "off",
            MessageType::Exit => "exit",
            MessageType::CrashDump => "crashdump",
        })
    }
}

/// Message to a node on a shared disk.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct DiskMessage {
    /// Type of the message.
    pub kind: MessageType,
    /// Name of the host that sent the message.
    pub from: String,
}

impl DiskMessage {
    /// Decodes the sector of a message. Returns `None` if its type is unknown.
    #[must_use]
    pub fn read(bytes: &[u8]) -> Option<DiskMessage> {
        let kinds = [
            MessageType::Clear,
            MessageType::Test,
            MessageType::Reset,
            MessageType::Off,
            MessageType::Exit,
            MessageType::CrashDump,
        ];
        let (first, rest) = bytes.split_first()?;
        Some(DiskMessage { kind: *kinds.get(usize::from(*first))?, from: decode_text(rest) })
    }
}

/// Result of the search for a node's slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SlotSearch {
    /// Slot of the node.
    Own(u8),
    /// Free slot, since the node has none yet.
    Free(u8),
    /// The node has no slot, and all are in use.
    Full,
}

/// Returns the slots in use, with their names. `table` contains all sectors after the header.
pub fn used_slots<'a>(header: &'a DiskHeader, table: &'a [u8]) -> impl Iterator<Item = (u8, String)> + 'a {
    let sectors = (0..header.slots).zip(table.chunks_exact(2 * header.sector));
    sectors
        .filter(|(_, sectors)| sectors[0] == IN_USE)
        .map(|(slot, sectors)| (slot, decode_text(&sectors[1..header.sector])))
}

/// Finds the slot of a node in the sectors after the header.
#[must_use]
pub fn find_slot(header: &DiskHeader, table: &[u8], name: &str) -> SlotSearch {
    let taken: Vec<(u8, String)> = used_slots(header, table).collect();
    if let Some((slot, _)) = taken.iter().find(|(_, other)| is_same_name(other, name)) {
        return SlotSearch::Own(*slot);
    }
    let is_free = |slot: &u8| taken.iter().all(|(other, _)| other != slot);
    (0..header.slots).find(is_free).map_or(SlotSearch::Full, SlotSearch::Free)
}

/// Returns `true` if two names refer to the same slot. Case and bytes beyond the maximum length are ignored.
#[must_use]
pub fn is_same_name(one: &str, other: &str) -> bool {
    let fits = |name: &str| name.as_bytes()[..name.len().min(MAX_NAME)].to_ascii_lowercase();
    fits(one) == fits(other)
}

/// Encodes a sector with a number and a name.
fn encode_sector(sector: usize, number: u8, name: &str) -> Vec<u8> {
    let mut bytes = vec![0; sector];
    bytes[0] = number;
    let length = name.len().min(MAX_NAME);
    bytes[1..=length].copy_from_slice(&name.as_bytes()[..length]);
    bytes
}

/// Returns the text up to the first zero byte.
fn decode_text(bytes: &[u8]) -> String {
    let name = bytes.split(|byte| *byte == 0).next().unwrap_or_default();
    String::from_utf8_lossy(&name[..name.len().min(MAX_NAME)]).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// First bytes of a disk that `create` of Debian's sbd 1.5.2 has prepared.
    const PEER: [u8; 49] = [
        0x53, 0x42, 0x44, 0x5f, 0x53, 0x42, 0x44, 0x5f, 0x02, 0xff, 0, 0, 0, 0, 0x02, 0, 0, 0, 0, 5, 0, 0, 0, 2, 0, 0,
        0, 1, 0, 0, 0, 0x0a, 0x01, 0xce, 0x84, 0x37, 0x86, 0xb5, 0x9a, 0x40, 0x52, 0xbe, 0x86, 0xdf, 0x1f, 0x8d, 0xef,
        0x2b, 0xcb,
    ];

    fn peer() -> DiskHeader {
        let mut sector = PEER.to_vec();
        sector.resize(512, 0);
        let header = DiskHeader::read(&sector).unwrap();
        assert_eq!(header.encode(), sector, "byte for byte");
        header
    }

    #[test]
    fn a_disk_of_the_peer_is_read_and_written_byte_for_byte() {
        let header = peer();
        assert_eq!((header.slots, header.sector, header.timeouts), (255, 512, DiskTimeouts::default()));
        assert_eq!((header.name_offset(0), header.message_offset(0), header.name_offset(1)), (0x200, 0x400, 0x600));
        assert!(header.encode_name("alpha").starts_with(b"\x01alpha\0\0"));
        let message = DiskMessage { kind: MessageType::Exit, from: "vm".to_owned() };
        assert!(header.encode_message(&message).starts_with(b"\x04vm\0\0"));
        assert_eq!(DiskMessage::read(&header.encode_message(&message)), Some(message));
    }

    #[test]
    fn a_disk_that_is_something_else_is_refused() {
        let mut sector = peer().encode();
        assert_eq!(DiskHeader::read(&[0; 512]), Err(LayoutError::NoSlots));
        assert_eq!(DiskHeader::read(&sector[..20]), Err(LayoutError::NoSlots));
        sector[12] = 0xff;
        assert_eq!(DiskHeader::read(&sector), Err(LayoutError::Damaged));
        sector[8] = 3;
        assert_eq!(DiskHeader::read(&sector), Err(LayoutError::Version(3)));
        assert_eq!(DiskMessage::read(&[6, b'x']), None);
        assert_eq!(DiskMessage::read(&[]), None);
    }

    #[test]
    fn a_slot_is_found_by_its_name_without_case() {
        let header = peer();
        let long = "x".repeat(80);
        let sectors = |name: &str| [header.encode_name(name), vec![0; 512]].concat();
        let mut table = [sectors("Alpha"), vec![0; 1024], sectors(&long)].concat();
        table.resize(2 * 255 * 512, 0);
        assert_eq!(find_slot(&header, &table, "aLPHA"), SlotSearch::Own(0));
        assert_eq!(find_slot(&header, &table, "alph"), SlotSearch::Free(1));
        assert_eq!(find_slot(&header, &table, &format!("{}y", &long[..63])), SlotSearch::Own(2), "63 bytes count");
        let full: Vec<u8> = (0..255).flat_map(|slot| sectors(&format!("node{slot}"))).collect();
        assert_eq!(find_slot(&header, &full, "alpha"), SlotSearch::Full);
    }
}
