//! State with which the node starts: the stored one, or else only a cluster file. A node without state starts a new
//! cluster only if it has the founding mark.

use crate::Misconfigured;
use crate::config_history::ConfigHistory;
use crate::disk::{self, Damaged, StateDirectory};
use crate::local::LocalConfig;
use crate::secrets::HostKey;
use anyhow::{Context, Result};
use api::{Founding, FoundingMark};
use cib::{Durable, Generation};
use membership::FIRST_PROTOCOL;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

/// State with which the node starts.
#[derive(Debug)]
pub struct StartState {
    /// Stored part of the CIB, or one that has only a cluster file.
    pub durable: Durable,
    /// Set if the node may start a new cluster.
    pub founding: Option<Founding>,
}

impl StartState {
    /// Returns the state for a start of the daemon. Renames a damaged file, and deletes a mark that is used up.
    ///
    /// # Errors
    /// Fails if a file cannot be read, or is from another release.
    pub fn load(local: &LocalConfig, state: &StateDirectory) -> Result<StartState> {
        match state.load() {
            Err(error) if error.is::<Damaged>() => {
                // First the mark: after the renaming, this node looks like a new one.
                delete_mark(&local.keys_directory);
                let path = state.rename_damaged()?;
                tracing::warn!(
                    "{error}. It is now {}. This node starts without state, and gets it from the other nodes",
                    path.display()
                );
                StartState::without_state(local)
            }
            stored => {
                let start = StartState::from_stored(local, stored?)?;
                if start.durable.generation != Generation::default() {
                    delete_mark(&local.keys_directory);
                }
                Ok(start)
            }
        }
    }

    /// Returns the same state as [`StartState::load`], but changes nothing.
    ///
    /// # Errors
    /// Fails as [`StartState::load`] does.
    pub fn read(local: &LocalConfig) -> Result<StartState> {
        match disk::read_state(&local.state_directory, &HostKey::new(&local.keys_directory)) {
            Err(error) if error.is::<Damaged>() => StartState::without_state(local),
            stored => StartState::from_stored(local, stored?),
        }
    }

    fn from_stored(local: &LocalConfig, stored: Option<Durable>) -> Result<StartState> {
        if let Some(durable) = stored {
            // `paceline apply --offline` can store a cluster file before the cluster has started.
            let mark =
                if durable.generation == Generation::default() { read_mark(&local.keys_directory)? } else { None };
            return Ok(StartState { durable, founding: mark.map(|mark| mark.founding) });
        }
        let Some(FoundingMark { founding, revoked, removed, secrets, memory, .. }) = read_mark(&local.keys_directory)?
        else {
            return StartState::without_state(local);
        };
        let removals = removed.into_iter().map(|(node, (term, index))| (node, Generation { term, index }));
        let secrets = secrets.map(|sealed| HostKey::new(&local.keys_directory).open(&sealed)).transpose();
        let secrets = secrets.map_err(|error| Misconfigured(format!("{error:#}")))?.unwrap_or_default().into();
        let durable = Durable { revoked, secrets, ..Durable::first(read_cluster_file(local)?).with_removals(removals) };
        Ok(StartState { durable: durable.with_memory(*memory.unwrap_or_default()), founding: Some(founding) })
    }

    /// Returns the state of a node that must wait for its cluster, with the newest cluster file that it has.
    fn without_state(local: &LocalConfig) -> Result<StartState> {
        let has_node =
            |it: &Durable| config::parse_stored(&it.text).config.is_some_and(|it| it.nodes.contains_key(&local.node));
        let durable = match ConfigHistory::new(&local.state_directory).newest().filter(has_node) {
            Some(newest) => newest,
            None => Durable::first(read_cluster_file(local)?),
        };
        Ok(StartState { durable, founding: None })
    }
}

fn read_cluster_file(local: &LocalConfig) -> Result<String> {
    let migrate = |text: String| config::stored::migrate(&text, FIRST_PROTOCOL, FIRST_PROTOCOL);
    fs::read_to_string(&local.cluster_file).map(migrate).with_context(|| {
        Misconfigured(format!(
            "this node has no stored configuration yet, and the initial cluster file {} cannot be read",
            local.cluster_file.display()
        ))
    })
}

fn read_mark(keys_directory: &Path) -> Result<Option<FoundingMark>> {
    let path = keys_directory.join(FoundingMark::FILE);
    let failed = || Misconfigured(format!("cannot read {}", path.display()));
    match fs::read(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        bytes => serde_json::from_slice(&bytes.with_context(failed)?).map(Some).with_context(failed),
    }
}

/// Deletes the founding mark, if there is one. Logs a failure.
pub fn delete_mark(keys_directory: &Path) {
    let path = keys_directory.join(FoundingMark::FILE);
    if let Err(error) = membership_io::durable::remove(&path) {
        tracing::warn!(
            "cannot delete {}: {error}. Delete it by hand: with this file, a node that loses its state may start a \
             second cluster",
            path.display()
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_may_found_only_until_it_has_stored_a_state() {
        let dir = std::env::temp_dir().join(format!("paceline-start-state-{}", std::process::id()));
        let first = "cluster.name = \"t\"\nnodes.alpha.addresses = [\"10.0.0.1\"]\n";
        let later = format!("{first}# later\n");
        fs::create_dir_all(dir.join("keys")).unwrap();
        fs::write(dir.join("cluster.toml"), first).unwrap();
        let local = "node = \"alpha\"\ncluster-file = \"cluster.toml\"\nkeys-directory = \"keys\"\n\
                     state-directory = \"state\"\n";
        fs::write(dir.join("local.toml"), local).unwrap();
        let local = LocalConfig::load(&dir.join("local.toml")).unwrap();
        let state = StateDirectory::open(&local.state_directory, &local.keys_directory).unwrap();
        let load = || StartState::load(&local, &state).unwrap();
        assert!(load().founding.is_none());

        let revoked = [("sha256:00".to_owned(), local.node.clone())].into();
        let removed = [(config::NodeId::new("gone").unwrap(), Default::default())].into();
        let mark = FoundingMark { founding: Founding::Restore, revoked, removed, ..FoundingMark::default() };
        let path = dir.join("keys").join(FoundingMark::FILE);
        fs::write(&path, mark.to_json()).unwrap();
        let StartState { mut durable, founding } = load();
        assert!(founding == Some(Founding::Restore) && durable.revoked == mark.revoked);
        assert!(durable.removals.keys().eq(mark.removed.keys()));
        state.store(&durable).unwrap();
        assert!(load().founding.is_some(), "the cluster has not started yet");
        durable.generation.index += 1;
        state.store(&Durable { text: later.clone(), ..durable.clone() }).unwrap();
        assert!(StartState::read(&local).unwrap().founding.is_none() && path.exists());
        assert!(load().founding.is_none() && !path.exists());

        fs::write(&path, mark.to_json()).unwrap();
        fs::write(dir.join("state/cib.json"), "{").unwrap();
        assert!(StartState::read(&local).unwrap().founding.is_none() && dir.join("state/cib.json").exists());
        for start in [load(), load()] {
            assert!(start.founding.is_none());
            assert_eq!(start.durable, Durable { removals: durable.removals.clone(), ..Durable::first(later.clone()) });
        }
        assert!(dir.join("state/cib.damaged.json").exists());
        fs::remove_dir_all(&dir).unwrap();
    }
}
