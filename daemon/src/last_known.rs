//! File for the next incarnation of this daemon: the temporary attributes of its node and the last known state of its
//! services. It is next to the control socket, and counts only until the host boots.

use crate::boot::boot_id;
use cib::{History, LastKnown};
use config::ResourceId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fs::{self, OpenOptions};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

/// Number of services below which a member always replaces the file.
const MIN_FOR_UPDATES: usize = 16;

/// New state without its services, and the services that have changed; `None` for those that have stopped.
type Update = (LastKnown, Vec<(ResourceId, Option<History>)>);

/// File of a member. Updates follow its first value, so that the cost of a change does not grow with the services.
pub struct LastKnownLog {
    file: LastKnownFile,
    /// Content of the file, and the number of updates in it.
    written: Option<(LastKnown, usize)>,
}

impl LastKnownLog {
    /// Returns the file next to this control socket.
    pub fn new(control_socket: &Path) -> LastKnownLog {
        LastKnownLog { file: LastKnownFile::new(control_socket), written: None }
    }

    /// Like [`LastKnownFile::read`], with all updates.
    pub fn read(&self) -> LastKnown {
        self.file.read_with(|known: &mut LastKnown, (rest, changes): Update| {
            known.node.resources = std::mem::replace(known, rest).node.resources;
            changes.into_iter().for_each(|(service, history)| known.node.resources.set(&service, history));
        })
    }

    /// Appends an update, or replaces a file that has as many updates as services.
    ///
    /// # Errors
    /// As for [`LastKnownFile::write`].
    pub fn update(&mut self, known: LastKnown) -> anyhow::Result<()> {
        let count = match self.written.take() {
            Some((old, count))
                if count + MIN_FOR_UPDATES <= known.node.resources.len() && self.append(&old, &known).is_ok() =>
            {
                count + 1
            }
            _ => self.file.write(&known).map(|()| 0)?,
        };
        self.written = Some((known, count));
        Ok(())
    }

    /// Fails if the file is missing, as after a failed write.
    fn append(&self, old: &LastKnown, new: &LastKnown) -> std::io::Result<()> {
        let mut rest = new.clone();
        let services = std::mem::take(&mut rest.node.resources);
        let changed = services.differences(&old.node.resources).into_iter();
        let update: Update = (rest, changed.map(|id| (id.clone(), services.get(id).cloned())).collect());
        OpenOptions::new().append(true).open(&self.file.0)?.write_all(&serde_json::to_vec(&update)?)
    }
}

/// The file.
pub struct LastKnownFile(PathBuf);

impl LastKnownFile {
    /// Returns the file next to this control socket.
    pub fn new(control_socket: &Path) -> LastKnownFile {
        LastKnownFile::named(control_socket, "last-known.json")
    }

    /// Returns another file of this kind.
    pub fn named(control_socket: &Path, name: &str) -> LastKnownFile {
        LastKnownFile(control_socket.with_file_name(name))
    }

    /// Returns what the previous incarnation knew. Without a readable file, the services are probed as after a boot.
    pub fn read<T: DeserializeOwned + Default>(&self) -> T {
        self.read_with(|_, ()| {})
    }

    fn read_with<T: DeserializeOwned + Default, U: DeserializeOwned>(&self, apply: impl Fn(&mut T, U)) -> T {
        let text = match fs::read(&self.0) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return T::default(),
            Err(error) => {
                tracing::warn!("cannot read {}: {error}", self.0.display());
                return T::default();
            }
        };
        let mut values = serde_json::Deserializer::from_slice(&text);
        let read = <(String, T)>::deserialize(&mut values).and_then(|(boot, mut known)| {
            // If the daemon was killed during a write, it has not acted on that update.
            for update in values.into_iter().take_while(|it| !it.as_ref().is_err_and(serde_json::Error::is_eof)) {
                apply(&mut known, update?);
            }
            Ok((boot, known))
        });
        match read {
            Ok((boot, known)) if boot == boot_id() => known,
            // The services of an earlier boot no longer run.
            Ok(_) => T::default(),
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

    #[test]
    fn updates_are_read_back_unless_incomplete_and_the_file_stays_small() {
        let directory = std::env::temp_dir().join(format!("paceline-last-known-log-{}", std::process::id()));
        fs::create_dir_all(&directory).unwrap();
        let (mut log, mut known) = (LastKnownLog::new(&directory.join("control.sock")), LastKnown::default());
        let mut appended = 0;
        for step in 0..400 {
            let (before, old) = (known.clone(), fs::read(&log.file.0).unwrap_or_default());
            let history = (step % 7 > 0).then(|| History { runs_since: step, ..History::default() });
            known.node.resources.set(&ResourceId::new(&format!("r{}", step % 50)).unwrap(), history);
            known.node.attributes.insert("step".to_owned(), step.to_string());
            if step == 200 {
                fs::remove_file(&log.file.0).unwrap();
            }
            log.update(known.clone()).unwrap();
            assert_eq!(log.read(), known);
            let new = fs::read(&log.file.0).unwrap();
            assert!(new.len() < 30_000, "{}", new.len());
            if !old.is_empty() && new.starts_with(&old) {
                appended += 1;
                fs::write(&log.file.0, &new[..old.len() + appended % (new.len() - old.len())]).unwrap();
                assert_eq!(log.read(), before);
                fs::write(&log.file.0, new).unwrap();
            }
        }
        assert!(appended > 300, "{appended}");
        fs::remove_dir_all(&directory).unwrap();
    }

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
