//! Archive of changes that this node had stored, and that the cluster does not have: for example those of a partition
//! that continued while quorum was forced elsewhere. Each is a risk until an operator moves its file away.

use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use cib::Durable;
use config::NodeId;
use membership_io::durable;
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};

/// Prefix of the lines at the top of a file that describe a dropped change.
const PREFIX: &str = "# dropped: ";

/// Maximum number of changes in the text of a risk.
const MAX_SHOWN: usize = 5;

/// Directory of the archive.
#[derive(Clone, Debug)]
pub struct DroppedChanges(PathBuf);

impl DroppedChanges {
    /// Returns the archive in this state directory.
    pub fn new(state: &Path) -> DroppedChanges {
        DroppedChanges(state.join("dropped"))
    }

    /// Keeps `last` if it has changes that `next` lacks: its cluster file as `NAME.toml`, and all of it as `NAME.json`.
    /// Values of stored secrets are not kept.
    ///
    /// # Errors
    /// Fails if the files are not on the disk. `last` must not be replaced then.
    pub fn archive(&self, last: &Durable, next: &Durable) -> std::io::Result<()> {
        let changes = last.changes_missing_in(next);
        if changes.is_empty() {
            return Ok(());
        }
        let last = last.clone().without_secret_values();
        let head: String = changes.iter().map(|it| format!("{PREFIX}{}\n", resource_agents::single_line(it))).collect();
        durable::create_directory(&self.0, 0o777)?;
        for (extension, content) in [("json", last.to_json()), ("toml", head + &last.text)] {
            let path = self.0.join(format!("revision-{}-{:016x}.{extension}", last.revision, last.digest()));
            // The files contain passwords.
            durable::write(&path, 0o600, content)?;
        }
        Ok(())
    }

    /// Returns the archived cluster files.
    pub fn files(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.0).into_iter().flatten().flatten().map(|entry| entry.path());
        entries.filter(|path| path.extension().is_some_and(|it| it == "toml")).collect()
    }

    /// Returns a risk for each archived file.
    pub fn risks(&self, me: &NodeId) -> Vec<Risk> {
        let describe = |path: PathBuf| {
            let lines = BufReader::new(File::open(&path).ok()?).lines().map_while(Result::ok);
            let mut changes: Vec<String> =
                lines.map_while(|line| Some(line.strip_prefix(PREFIX)?.to_owned())).collect();
            if changes.len() > MAX_SHOWN {
                let more = changes.drain(MAX_SHOWN..).count();
                changes.push(format!("and {more} more"));
            }
            let (changes, path) = (changes.join("; "), path.display());
            let text = format!(
                "{me} had changes that the cluster does not have, and has dropped them: {changes}. Its cluster file is \
                 kept there as {path}"
            );
            Some(
                Risk::new(ProblemKind::Configuration, Topic::Label(format!("{path} on {me}")), text)
                    .with_advice("Make the changes again if you need them, then delete this file"),
            )
        };
        self.files().into_iter().filter_map(describe).collect()
    }
}
