//! Files and directories that commands create.

use super::question::Subject;
use super::run_options::RunOptions;
use client::{Client, Failure};
use membership_io::durable;
use nix::unistd::{AccessFlags, access};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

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

/// Creates a file that only its owner can read, because it can contain passwords. Fails if the file exists.
pub(super) fn create_file(path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
    if path.symlink_metadata().is_ok() {
        return Err(nix::errno::Errno::EEXIST.into());
    }
    durable::write(path, 0o600, content)
}

/// Writes a file that only its owner can read. An old file is not reused: another user can have it open.
pub(super) fn write_private_file(path: &Path, content: impl AsRef<[u8]>) -> Result<(), Failure> {
    if path.symlink_metadata().is_ok_and(|old| !old.is_file()) {
        return Err(Failure::cannot("replace", path, "it is not a regular file"));
    }
    durable::write(path, 0o600, content).map_err(|error| Failure::cannot("write", path, error))
}

/// Returns `true` for a file of another user in a directory that all users can write to, such as `/tmp`.
pub(super) fn is_planted(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|it| it.uid() != nix::unistd::geteuid().as_raw())
        && path.with_file_name(".").metadata().is_ok_and(|it| it.mode() & 0o002 != 0)
}

/// Creates a directory that only its owner can use. Accepts an old one if other users cannot write to it.
pub(super) fn create_private_dir(dir: &Path) -> Result<(), Failure> {
    durable::create_directory(dir, 0o700).map_err(|error| Failure::cannot("create the directory", dir, error))?;
    if !client::sandbox::is_trusted(dir) {
        return Err(Failure::cannot("use", dir, "other users can write to it").hint("name a new directory"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;
    use std::os::unix::fs::{PermissionsExt, symlink};

    #[test]
    fn files_and_directories_that_others_have_prepared_get_no_secrets() {
        let home = tempfile::tempdir().unwrap();
        let [old, link, shared] = ["old", "link", "shared"].map(|name| home.path().join(name));
        fs::write(&old, "").unwrap();
        let reader = fs::File::open(&old).unwrap();
        symlink(&old, &link).unwrap();
        assert!(write_private_file(&link, "secret").is_err());
        assert!(create_file(&old, "secret").is_err());
        write_private_file(&old, "secret").unwrap();
        assert_eq!((io::read_to_string(reader).unwrap().as_str(), old.metadata().unwrap().mode() & 0o777), ("", 0o600));
        create_private_dir(&shared).unwrap();
        fs::set_permissions(&shared, PermissionsExt::from_mode(0o1777)).unwrap();
        assert!(create_private_dir(&shared).unwrap_err().to_string().contains("other users"));
    }
}
