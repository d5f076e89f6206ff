//! History of the cluster file in the state directory: one file per revision, of which the oldest are deleted. It is
//! for users, and for the start of a node that has lost its state. The cluster does not depend on it.

use anyhow::{Context, Result};
use api::control::{ControlResponse, Refusal, VersionReport};
use api::{Author, Revision};
use cib::{Durable, Generation};
use config::NodeId;
use config::stored::migrate;
use membership::FIRST_PROTOCOL;
use membership_io::durable;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// Name of the directory within the state directory.
const DIRECTORY: &str = "versions";

/// Maximum number of versions that are kept.
const MAX_VERSIONS: usize = 100;

/// Maximum total size in bytes of the versions. The newest one is always kept.
const MAX_TOTAL_SIZE: u64 = 32 << 20;

/// Version of the cluster file, as stored on disk.
#[derive(Serialize, Deserialize)]
struct Version {
    revision: Revision,
    author: Option<Author>,
    text: String,
    /// Format of the text; `None` in files of release 0.1.0.
    format: Option<u8>,
    /// Removed nodes. If quorum is forced with this version, they must not pass for a cluster that still runs.
    #[serde(default)]
    removals: BTreeMap<NodeId, Generation>,
}

/// Versions of the cluster file that this node has stored.
#[derive(Clone, Debug)]
pub struct ConfigHistory(PathBuf);

impl ConfigHistory {
    /// Returns the history in this state directory.
    pub fn new(state: &Path) -> ConfigHistory {
        ConfigHistory(state.join(DIRECTORY))
    }

    /// Stores the active cluster file, and deletes the revisions that it replaces. A number is used again after a
    /// forced quorum, or if no quorum had stored it.
    ///
    /// # Errors
    /// Fails if a file cannot be written or deleted.
    pub fn add_version(&self, durable: &Durable) -> Result<()> {
        durable::create_directory(&self.0, 0o700).with_context(|| format!("cannot create {}", self.0.display()))?;
        let Durable { revision, author, text, .. } = durable;
        let version = Version {
            revision: *revision,
            author: author.clone(),
            text: text.clone(),
            format: Some(durable.protocol),
            removals: durable.removals.clone(),
        };
        let path = self.path(*revision);
        for replaced in self.files().into_iter().filter(|file| *file > path) {
            fs::remove_file(&replaced).with_context(|| format!("cannot delete {}", replaced.display()))?;
        }
        // The file contains passwords of fence devices.
        let written = durable::write(&path, 0o600, serde_json::to_vec(&version)?);
        written.with_context(|| format!("cannot write {}", path.display()))?;
        self.delete_oldest();
        Ok(())
    }

    /// Returns `true` if the file of this revision can be read.
    pub fn has_version(&self, revision: Revision) -> bool {
        read_version(&self.path(revision)).is_ok()
    }

    /// Returns the path of a revision. File names sort from oldest to newest.
    fn path(&self, revision: Revision) -> PathBuf {
        self.0.join(format!("{:020}.json", revision.0))
    }

    fn delete_oldest(&self) {
        let (mut kept, mut size) = (0, 0);
        for file in self.files().into_iter().rev() {
            size += fs::metadata(&file).map_or(0, |known| known.len());
            if kept > 0 && (kept >= MAX_VERSIONS || size > MAX_TOTAL_SIZE) {
                // If this fails, the file is deleted the next time.
                let _ = fs::remove_file(file);
            } else {
                kept += 1;
            }
        }
    }

    /// Returns the files, oldest first.
    fn files(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.0).into_iter().flatten().flatten().map(|entry| entry.path());
        let mut files: Vec<PathBuf> = entries.filter(|path| path.extension().is_some_and(|it| it == "json")).collect();
        files.sort();
        files
    }

    /// Returns the list of versions, without their text. Files that cannot be read are skipped. The last version is
    /// `active`, even if the disk lacks it.
    pub fn list_versions(&self, active: VersionReport) -> ControlResponse {
        let all = self.files().into_iter().filter_map(|file| read_version(&file).ok());
        let all = all.map(|Version { revision, author, .. }| VersionReport { revision, author });
        let now = active.revision;
        ControlResponse::Versions { versions: all.filter(|it| it.revision < now).chain([active]).collect() }
    }

    /// Returns the newest version that can be read, as a state that has only a cluster file and its removals.
    pub fn newest(&self) -> Option<Durable> {
        let Version { revision, author, text, format, removals } =
            self.files().iter().rev().find_map(|file| read_version(file).ok())?;
        let protocol = format.unwrap_or(FIRST_PROTOCOL);
        let first = Durable::first(migrate(&text, protocol, protocol));
        Some(Durable { revision, author, protocol, ..first.with_removals(removals) })
    }

    /// Returns the text of one version, in the format of the `active` protocol version.
    pub fn show_version(&self, wanted: Revision, active: u8) -> ControlResponse {
        let mut all = self.files().into_iter().rev().filter_map(|file| read_version(&file).ok());
        match all.find(|version| version.revision == wanted) {
            Some(Version { revision, text, format, .. }) => {
                ControlResponse::config(migrate(&text, format.unwrap_or(FIRST_PROTOCOL), active), revision)
            }
            None => ControlResponse::Refused {
                kind: Refusal::NotFound,
                message: format!("this node has no configuration {wanted}"),
                hint: Some("`paceline config log` lists the available ones; other nodes may have more".to_owned()),
            },
        }
    }
}

fn read_version(file: &Path) -> Result<Version> {
    Ok(serde_json::from_slice(&fs::read(file)?)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn durable(revision: u64, text: &str) -> Durable {
        let first = Durable::first(text.to_owned());
        Durable { revision: Revision(revision), ..first }
    }

    #[test]
    fn replaced_revisions_and_the_oldest_ones_are_deleted() {
        let state = std::env::temp_dir().join(format!("paceline-versions-{}", std::process::id()));
        let _ = fs::remove_dir_all(&state);
        let history = ConfigHistory::new(&state);
        let add = |revision, text: &str| history.add_version(&durable(revision, text)).unwrap();
        let revisions = |active| match history.list_versions(VersionReport { revision: Revision(active), author: None })
        {
            ControlResponse::Versions { versions } => versions.iter().map(|it| it.revision.0).collect::<Vec<_>>(),
            other => panic!("{other:?}"),
        };
        for (revision, text) in [(8, "a"), (8, "a"), (9, "b"), (10, "a")] {
            add(revision, text);
        }
        assert_eq!(revisions(10), [8, 9, 10]);
        assert_eq!(revisions(9), [8, 9], "the disk still has a replaced revision");
        add(9, "c");
        assert_eq!(revisions(12), [8, 9, 12], "the disk lacks the active revision");
        assert_eq!(history.show_version(Revision(9), 7), ControlResponse::config("c".to_owned(), Revision(9)));
        assert!(matches!(history.show_version(Revision(10), 7), ControlResponse::Refused { .. }));
        for revision in 10..10 + MAX_VERSIONS as u64 {
            add(revision, &revision.to_string());
        }
        let kept = revisions(9 + MAX_VERSIONS as u64);
        assert_eq!((kept.len(), kept[0]), (MAX_VERSIONS, 10));
        let mut last = durable(999, "[cluster]\nname = \"c\"\n[nodes.again]\naddresses = [\"10.0.0.1\"]\n");
        last.removals = ["again", "gone"].map(|name| (NodeId::new(name).unwrap(), Generation::new(1, 1))).into();
        history.add_version(&last).unwrap();
        assert_eq!(Vec::from_iter(history.newest().unwrap().removals.keys().map(NodeId::as_str)), ["gone"]);
        fs::remove_dir_all(&state).unwrap();
    }
}
