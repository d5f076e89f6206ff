//! Files and directories that commands create.

use super::question::Subject;
use super::run_options::RunOptions;
use client::{Client, Failure};
use nix::unistd::{AccessFlags, access};
use std::path::Path;
use std::{fs, io};

/// Fails unless this user can create files in a directory, which may still have to be created.
pub(super) fn expect_writable(directory: &Path) -> Result<(), Failure> {
    expect_access(directory.ancestors().find(|it| it.exists()), directory)
}

fn expect_access(directory: Option<&Path>, shown: &Path) -> Result<(), Failure> {
    // With the dot, this also fails for a file.
    access(&directory.unwrap_or(Path::new("")).join("."), AccessFlags::W_OK)
        .map_err(|error| Failure::cannot("write", shown, io::Error::from(error)))
}

/// Fails unless a file can be written. To replace one, the user must confirm it, except in a dry run.
pub(super) fn confirm_path(path: &Path, how: RunOptions, client: &mut Client) -> Result<(), Failure> {
    expect_access(path.parent(), path)?;
    match path.symlink_metadata() {
        Ok(old) if !old.is_file() => Err(Failure::cannot("replace", path, "it is not a regular file")),
        Ok(_) if !how.yes && !how.dry_run => Subject::of_daemon(client)?
            .confirm(&format!("This replaces the file {}.\n", path.display()), "nothing was written"),
        _ => Ok(()),
    }
}

/// Lets `create` write a new file, which gets this path once it is complete. After an error, an old file is unchanged.
pub(super) fn write_atomically(path: &Path, create: impl FnOnce(&Path) -> io::Result<()>) -> Result<(), Failure> {
    let new = path.with_extension(format!("{}.new", std::process::id()));
    create(&new).and_then(|()| fs::rename(&new, path)).map_err(|error| {
        // The file may not exist yet.
        let _ = fs::remove_file(&new);
        Failure::cannot("write", path, error)
    })
}
