//! Records of running programs and containers for the next incarnation of the daemon: one file per service.

use super::Verdict;
use super::cgroup::ServiceGroup;
use super::escaped::EscapedProcesses;
use super::process_identity::ProcessIdentity;
use config::ResourceId;
use resource_agents::Outcome;
use std::fs;
use std::io;
use std::path::PathBuf;

/// Record of a service that was started and not stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ServiceRecord {
    /// Main process of the service; `None` during its start.
    pub(super) main: Option<ProcessIdentity>,
    /// All processes of the service; `None` for a container, whose processes only its engine knows.
    pub(super) group: Option<ServiceGroup>,
}

/// Directory of the records.
#[derive(Clone, Debug)]
pub(super) struct ServiceRecords {
    directory: PathBuf,
}

impl ServiceRecords {
    pub(super) fn new(directory: PathBuf) -> ServiceRecords {
        ServiceRecords { directory }
    }

    fn path(&self, resource: &ResourceId) -> PathBuf {
        self.directory.join(resource.as_str())
    }

    pub(super) fn escaped(&self, resource: &ResourceId) -> EscapedProcesses {
        EscapedProcesses::new(&self.directory, resource)
    }

    /// Writes a record atomically.
    pub(super) fn write(&self, resource: &ResourceId, note: &ServiceRecord) -> io::Result<()> {
        let mut text = String::new();
        if let Some(ProcessIdentity { pid, started }) = note.main {
            text += &format!("main {pid} {started}\n");
        }
        if let Some(ServiceGroup { mark, directory, .. }) = &note.group {
            let directory = directory.as_ref().map(|path| path.display().to_string()).unwrap_or_default();
            text += &format!("group {mark} {directory}\n");
        }
        fs::create_dir_all(&self.directory)?;
        let (path, draft) = (self.path(resource), self.directory.join(format!(".{resource}")));
        fs::write(&draft, text)?;
        fs::rename(draft, path)
    }

    /// Returns the record of a service; `None` if the service was stopped, or not started since boot.
    ///
    /// # Errors
    /// Returns the verdict to report if the record cannot be read, because the service may be running.
    pub(super) fn read(&self, resource: &ResourceId) -> Result<Option<ServiceRecord>, Verdict> {
        let text = match fs::read_to_string(self.path(resource)) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err((Outcome::Error, format!("cannot read the record of {resource}: {error}"))),
        };
        let mut note = ServiceRecord { main: None, group: None };
        for line in text.lines() {
            match line.splitn(3, ' ').collect::<Vec<_>>().as_slice() {
                ["main", pid, started] => {
                    note.main = pid
                        .parse()
                        .ok()
                        .zip(started.parse().ok())
                        .map(|(pid, started)| ProcessIdentity { pid, started });
                }
                ["group", mark, directory] => {
                    let directory = (!directory.is_empty()).then(|| PathBuf::from(directory));
                    note.group =
                        Some(ServiceGroup { mark: (*mark).to_owned(), directory, escaped: self.escaped(resource) });
                }
                _ => {}
            }
        }
        Ok(Some(note))
    }

    /// Deletes the record of a service that has stopped.
    pub(super) fn delete(&self, resource: &ResourceId) {
        match fs::remove_file(self.path(resource)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                tracing::warn!(%error, "cannot delete the record of {resource}");
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_is_read_as_it_was_written() {
        let directory = std::env::temp_dir().join(format!("paceline-service-notes-{}", std::process::id()));
        let notes = ServiceRecords::new(directory.clone());
        let web = ResourceId::new("web").unwrap();
        assert_eq!(notes.read(&web), Ok(None));
        let main = Some(ProcessIdentity { pid: 7, started: 99 });
        for directory in [None, Some(PathBuf::from("/sys/fs/cgroup/a b/c"))] {
            let note = ServiceRecord {
                main,
                group: Some(ServiceGroup { mark: "ab".to_owned(), directory, escaped: notes.escaped(&web) }),
            };
            notes.write(&web, &note).unwrap();
            assert_eq!(notes.read(&web), Ok(Some(note)));
        }
        // Bytes of release 0.1.0: a later daemon finds the running service by them.
        assert_eq!(fs::read_to_string(directory.join("web")).unwrap(), "main 7 99\ngroup ab /sys/fs/cgroup/a b/c\n");
        notes.delete(&web);
        assert_eq!(notes.read(&web), Ok(None));
        fs::remove_dir_all(directory).unwrap();
    }
}
