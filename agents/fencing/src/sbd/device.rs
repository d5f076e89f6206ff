//! Reads and writes message slots on shared disks, in whole sectors and without the page cache.

use fencing::sbd::{DiskHeader, DiskMessage, DiskTimeouts, SECTORS, SlotSearch, find_slot, is_same_name, used_slots};
use nix::fcntl::OFlag;
use nix::sys::stat::{major, minor};
use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::{FileExt, FileTypeExt, MetadataExt, OpenOptionsExt};
use std::path::Path;

/// Maximum size of a sector, in bytes. Buffers for disks are aligned to it.
const MAX_SECTOR: usize = 4096;

/// Maximum attempts to allocate a slot while other nodes do the same.
const MAX_ATTEMPTS: usize = 10;

/// A disk with message slots.
pub struct Device {
    file: File,
    /// Header of the disk, with its timeouts.
    pub header: DiskHeader,
}

/// Content of a disk, checked before the disk is prepared for messages.
#[derive(Debug, PartialEq, Eq)]
pub enum Content {
    /// Only zeros in the area of the slots.
    Nothing,
    /// Message slots of these nodes.
    Slots(Vec<String>),
    /// Other data than message slots.
    Other,
}

impl Device {
    /// Opens a disk with message slots.
    pub fn open(path: &Path) -> Result<Device, String> {
        let file = open(path, OFlag::empty())?;
        let first = read(&file, 0, MAX_SECTOR).map_err(read_error)?;
        let header = DiskHeader::read(&first).map_err(|error| error.to_string())?;
        Ok(Device { file, header })
    }

    /// Returns the number and name of each slot in use.
    pub fn slots(&self) -> Result<Vec<(u8, String)>, String> {
        Ok(used_slots(&self.header, &self.table()?).collect())
    }

    /// Returns the number of the slot with this name.
    pub(crate) fn find_slot_number(&self, name: &str) -> Result<u8, String> {
        match find_slot(&self.header, &self.table()?, name) {
            SlotSearch::Own(slot) => Ok(slot),
            SlotSearch::Free(_) | SlotSearch::Full => {
                Err(format!("no slot for {name}: that node has never read this disk"))
            }
        }
    }

    /// Returns the number of the slot with this name. Allocates a free slot if there is none.
    pub(crate) fn allocate(&self, name: &str) -> Result<u8, String> {
        for _ in 0..MAX_ATTEMPTS {
            match find_slot(&self.header, &self.table()?, name) {
                SlotSearch::Own(slot) => return Ok(slot),
                SlotSearch::Full => return Err(format!("all {} slots are in use", self.header.slots)),
                SlotSearch::Free(slot) => {
                    write(&self.file, self.header.name_offset(slot), &self.header.encode_name(name))?;
                    // Another node may have taken the same slot. The last writer keeps it; the others try again.
                    std::thread::sleep(self.header.timeouts.allocate);
                }
            }
        }
        Err("cannot allocate a slot: other nodes took each free one".to_owned())
    }

    /// Returns the message in the slot with this number and name, or `None` for an unknown kind of message.
    pub fn message(&self, slot: u8, name: &str) -> Result<Option<DiskMessage>, String> {
        let sector = self.header.sector;
        let both = read(&self.file, self.header.name_offset(slot), 2 * sector).map_err(read_error)?;
        // The disk may have been prepared again, and another node may use the slot now.
        let is_own = used_slots(&self.header, &both).next().is_some_and(|(_, taken)| is_same_name(&taken, name));
        if is_own {
            Ok(DiskMessage::read(&both[sector..]))
        } else {
            Err(format!("the slot of {name} no longer exists"))
        }
    }

    /// Writes a message into a slot.
    pub(crate) fn write_message(&self, slot: u8, message: &DiskMessage) -> Result<(), String> {
        write(&self.file, self.header.message_offset(slot), &self.header.encode_message(message))
    }

    fn table(&self) -> Result<Vec<u8>, String> {
        let sector = self.header.sector;
        read(&self.file, sector as u64, 2 * usize::from(self.header.slots) * sector).map_err(read_error)
    }
}

/// Returns the content of the area for the slots.
pub fn read_content(path: &Path) -> Result<Content, String> {
    if let Ok(device) = Device::open(path) {
        return Ok(Content::Slots(device.slots()?.into_iter().map(|(_, name)| name).collect()));
    }
    let file = open(path, OFlag::empty())?;
    let bytes = read(&file, 0, SECTORS * sector_size(&file)?)
        .map_err(|error| format!("too small, or cannot be read: {error}"))?;
    Ok(if bytes.iter().all(|byte| *byte == 0) { Content::Nothing } else { Content::Other })
}

/// Prepares a disk: writes a header and empty slots. Existing data is lost.
pub fn prepare_disk(path: &Path, timeouts: DiskTimeouts) -> Result<(), String> {
    // With this flag, the kernel refuses a disk that is mounted or belongs to a volume.
    let file = open(path, OFlag::O_EXCL)?;
    let sector = sector_size(&file)?;
    let mut id = fastrand::u128(..).to_be_bytes();
    // Version and variant of a random UUID.
    (id[6], id[8]) = (id[6] & 0x0f | 0x40, id[8] & 0x3f | 0x80);
    let header = DiskHeader::new(sector, timeouts, id);
    // The header is written last, so that other nodes do not read a half-prepared disk.
    write(&file, 0, &vec![0; SECTORS * sector])?;
    write(&file, 0, &header.encode())
}

fn open(path: &Path, more: OFlag) -> Result<File, String> {
    let flags = OFlag::O_DIRECT | OFlag::O_DSYNC | more;
    let file = OpenOptions::new().read(true).write(true).custom_flags(flags.bits()).open(path);
    let file = file.map_err(|error| match error.kind() {
        io::ErrorKind::ResourceBusy => "in use: mounted, or part of a volume".to_owned(),
        _ => format!("cannot be opened: {error}"),
    })?;
    let is_disk = file.metadata().is_ok_and(|known| known.file_type().is_block_device());
    is_disk.then_some(file).ok_or_else(|| "not a block device".to_owned())
}

/// Returns the sector size of a disk, or of the disk that contains a partition.
fn sector_size(file: &File) -> Result<usize, String> {
    let number = file.metadata().map_err(read_error)?.rdev();
    let place = format!("/sys/dev/block/{}:{}", major(number), minor(number));
    let known = ["queue", "../queue"].into_iter().find_map(|queue| {
        let text = std::fs::read_to_string(format!("{place}/{queue}/logical_block_size")).ok()?;
        text.trim().parse().ok()
    });
    known.ok_or_else(|| format!("cannot read the sector size from {place}"))
}

fn read_error(error: io::Error) -> String {
    format!("cannot be read: {error}")
}

/// Allocates an aligned buffer for `length` bytes. Returns the memory and the offset of the buffer in it.
fn aligned_buffer(length: usize) -> (Vec<u8>, usize) {
    let memory = vec![0_u8; length + MAX_SECTOR];
    let start = memory.as_ptr().align_offset(MAX_SECTOR);
    (memory, start)
}

fn read(file: &File, at: u64, length: usize) -> io::Result<Vec<u8>> {
    let (mut memory, start) = aligned_buffer(length);
    file.read_exact_at(&mut memory[start..start + length], at)?;
    memory.truncate(start + length);
    Ok(memory.split_off(start))
}

fn write(file: &File, at: u64, bytes: &[u8]) -> Result<(), String> {
    let (mut memory, start) = aligned_buffer(bytes.len());
    memory[start..start + bytes.len()].copy_from_slice(bytes);
    let written = file.write_all_at(&memory[start..start + bytes.len()], at);
    written.map_err(|error| format!("cannot be written: {error}"))
}
