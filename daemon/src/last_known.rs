//! File for the next incarnation of this daemon: the temporary attributes of its node and the last known state of its
//! services. It is next to the control socket, and counts only until the host boots.

use crate::boot::boot_id;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fs::{self, OpenOptions};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

/// The file.
pub struct LastKnownFile(PathBuf);

impl LastKnownFile {
    /// Returns the file next to this control socket.
    pub fn new(control_socket: &Path) -> LastKnownFile {
        LastKnownFile(control_socket.with_file_name("last-known.json"))
    }

    /// Returns what the previous incarnation knew. Without a readable file, the services are probed as after a boot.
    pub fn read<T: DeserializeOwned + Default>(&self) -> T {
        let text = match fs::read(&self.0) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return T::default(),
            Err(error) => {
                tracing::warn!("cannot read {}: {error}", self.0.display());
                return T::default();
            }
        };
        match serde_json::from_slice(&text) {
            Ok((boot, known)) if boot == boot_id() => known,
            // The services of an earlier boot no longer run.
            Ok::<(String, T), _>(_) => T::default(),
            Err(error) => {
                tracing::warn!("{} is ignored: {error}", self.0.display());
                T::default()
            }
        }
    }

    /// Replaces the content. It has to survive the daemon, not the host, so nothing is synced to a disk.
    ///
    /// # Errors
    /// Returns an error if the old content stays. The daemon must then end at once, while that content is true: it may
    /// allow the next daemon to fence a node that has continued alone.
    pub fn write(&self, known: &impl Serialize) -> anyhow::Result<()> {
        let temporary = self.0.with_extension("new");
        let attempt = || -> std::io::Result<()> {
            // Definitions of services may contain passwords.
            let mut file = OpenOptions::new().create(true).truncate(true).write(true).mode(0o600).open(&temporary)?;
            file.write_all(&serde_json::to_vec(&(boot_id(), known)).map_err(std::io::Error::other)?)?;
            fs::rename(&temporary, &self.0)
        };
        let Err(error) = attempt() else { return Ok(()) };
        tracing::warn!("cannot write {}: {error}", self.0.display());
        match fs::remove_file(&self.0) {
            Err(error) if self.0.exists() => {
                anyhow::bail!("cannot replace or delete {}: {error}; make its directory writable", self.0.display())
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use cib::LastKnown;

    #[test]
    fn the_next_incarnation_reads_what_was_written_last() {
        let directory = std::env::temp_dir().join(format!("paceline-last-known-{}", std::process::id()));
        fs::create_dir_all(&directory).unwrap();
        let file = LastKnownFile::new(&directory.join("control.sock"));
        assert_eq!(file.read::<LastKnown>(), LastKnown::default());
        let mut known = LastKnown::default();
        for value in ["100", "50"] {
            known.node.attributes.insert("master-db".to_owned(), value.to_owned());
            file.write(&known).unwrap();
            assert_eq!(file.read::<LastKnown>(), known);
        }
        let earlier = serde_json::to_string(&("earlier boot", &known)).unwrap();
        fs::write(directory.join("last-known.json"), earlier).unwrap();
        assert_eq!(file.read::<LastKnown>(), LastKnown::default());
        fs::write(directory.join("last-known.json"), "{").unwrap();
        assert_eq!(file.read::<LastKnown>(), LastKnown::default());
        fs::remove_dir_all(&directory).unwrap();
    }

    #[test]
    fn outdated_content_is_deleted_or_an_error() {
        let directory = std::env::temp_dir().join(format!("paceline-last-known-stuck-{}", std::process::id()));
        // A directory in the place of a file can be neither written nor deleted as one, even by root.
        fs::create_dir_all(directory.join("last-known.new")).unwrap();
        let file = LastKnownFile::new(&directory.join("control.sock"));
        fs::write(&file.0, "outdated").unwrap();
        file.write(&LastKnown::default()).unwrap();
        assert!(!file.0.exists());
        file.write(&LastKnown::default()).unwrap();
        fs::create_dir(&file.0).unwrap();
        assert!(file.write(&LastKnown::default()).is_err());
        fs::remove_dir_all(&directory).unwrap();
    }
}
