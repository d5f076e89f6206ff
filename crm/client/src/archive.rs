//! Compressed tar archives for reports and backups.

use crate::wall_ms;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// Maximum size of an unpacked archive, in bytes.
pub(crate) const MAX_ARCHIVE_SIZE: u64 = 512 * 1024 * 1024;

/// Returns an archive that has these files, by name, in the directory `folder`.
pub fn pack(folder: &str, files: &[(impl AsRef<Path>, Vec<u8>)]) -> io::Result<Vec<u8>> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
    for (name, content) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        header.set_mode(0o600);
        header.set_mtime(wall_ms() / 1000);
        archive.append_data(&mut header, Path::new(folder).join(name), content.as_slice())?;
    }
    archive.into_inner()?.finish()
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
