//! Compressed tar archives for reports and backups. Only the owner can read them.

use crate::wall_ms;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, Read};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

/// Maximum size of an unpacked archive, in bytes.
pub(crate) const MAX_ARCHIVE_SIZE: u64 = 512 * 1024 * 1024;

/// Archive that is being written.
pub struct Writer {
    archive: tar::Builder<GzEncoder<File>>,
    folder: PathBuf,
}

impl Writer {
    /// Creates an archive in a new file. All its files are in the directory `folder`.
    pub fn create(path: &Path, folder: &str) -> io::Result<Writer> {
        let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
        let archive = tar::Builder::new(GzEncoder::new(file, Compression::default()));
        Ok(Writer { archive, folder: folder.into() })
    }

    /// Adds a file to the archive.
    pub fn add(&mut self, name: &str, content: &[u8]) -> io::Result<()> {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        header.set_mode(0o600);
        header.set_mtime(wall_ms() / 1000);
        self.archive.append_data(&mut header, self.folder.join(name), content)
    }

    /// Completes the archive and flushes it to the disk.
    pub fn finish(self) -> io::Result<()> {
        self.archive.into_inner()?.finish()?.sync_all()
    }
}

/// Returns the files of an archive by name, without their directory.
pub fn unpack(file: File) -> io::Result<BTreeMap<String, Vec<u8>>> {
    let mut archive = tar::Archive::new(GzDecoder::new(file).take(MAX_ARCHIVE_SIZE));
    let mut files = BTreeMap::new();
    for entry in archive.entries()? {
        let mut entry = entry?;
        let name = entry.path()?.file_name().map(|name| name.to_string_lossy().into_owned());
        let mut content = Vec::new();
        entry.read_to_end(&mut content)?;
        files.extend(name.map(|name| (name, content)));
    }
    Ok(files)
}
