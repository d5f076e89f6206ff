//! Changes of files that survive a power cut. Each function returns when its change is on the disk.

use crate::ignore_missing;
use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::Path;

/// Creates or replaces a file in an existing directory. At any time, it has the old content or the new one.
///
/// # Errors
/// Fails if the new file may not be on the disk.
pub fn write(path: &Path, mode: u32, content: impl AsRef<[u8]>) -> io::Result<()> {
    write_with(path, mode, |file| file.write_all(content.as_ref()))
}

/// Like [`write()`], but `fill` prepares the new file, which has the name `.NAME.new` until it is complete.
///
/// # Errors
/// As for [`write()`]. If `fill` fails, the old file is unchanged.
pub fn write_with(path: &Path, mode: u32, fill: impl FnOnce(&mut File) -> io::Result<()>) -> io::Result<()> {
    let new = path.with_file_name(format!(".{}.new", path.file_name().unwrap_or_default().display()));
    // The file of an interrupted attempt is not reused: another user can have it open.
    ignore_missing(fs::remove_file(&new))?;
    let mut file = File::options().write(true).create_new(true).mode(mode).open(&new)?;
    let written = fill(&mut file).and_then(|()| file.sync_all()).and_then(|()| rename(&new, path));
    written.inspect_err(|_| drop(fs::remove_file(&new)))
}

/// Renames a file or a directory within its directory.
///
/// # Errors
/// Fails if the new name may not be on the disk.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to).and_then(|()| sync_name(to))
}

/// Creates a directory and its parents with this mode, unless they exist.
///
/// # Errors
/// Fails if a new directory may not be on the disk.
pub fn create_directory(path: &Path, mode: u32) -> io::Result<()> {
    let new = Vec::from_iter(path.ancestors().take_while(|it| it.parent().is_some() && !it.exists()));
    DirBuilder::new().recursive(true).mode(mode).create(path)?;
    new.into_iter().try_for_each(sync_name)
}

/// Deletes a file, or a directory with its content, if it exists.
///
/// # Errors
/// Fails if it may still be on the disk.
pub fn remove(path: &Path) -> io::Result<()> {
    let remove = |old: fs::Metadata| if old.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
    ignore_missing(path.symlink_metadata().and_then(remove).and_then(|()| sync_name(path)))
}

/// Syncs the links that `systemctl enable` and `disable` have changed for a service. systemd does not do this.
///
/// # Errors
/// Fails if the change may not be on the disk.
pub fn sync_enabled_units() -> io::Result<()> {
    let link = Path::new("/etc/systemd/system/multi-user.target.wants/UNIT");
    link.ancestors().take(2).try_for_each(|it| ignore_missing(sync_name(it)))
}

/// Writes a file that all users can read, and creates its directory.
///
/// # Errors
/// Fails if the file may not be on the disk.
pub fn write_public(path: &Path, text: &str) -> io::Result<()> {
    create_directory(path.parent().unwrap_or(path), 0o755).and_then(|()| write(path, 0o644, text))
}

/// Syncs the directory that contains `path`.
fn sync_name(path: &Path) -> io::Result<()> {
    let synced = File::open(path.with_file_name("."))?.sync_all();
    // Some network file systems cannot sync a directory.
    synced.or_else(|error| if error.kind() == ErrorKind::InvalidInput { Ok(()) } else { Err(error) })
}
