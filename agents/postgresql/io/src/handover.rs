//! State that a primary leaves to its successor: its replication slots, and the state of the archive. Each instance
//! keeps it in a file, because the attributes of a primary end with it.

use super::query::Sessions;
use super::settings::Settings;
use super::{Result, directory};
use postgresql::{Archive, SlotChange, Slots};
use serde::{Deserialize, Serialize};
use serde_json::json;

const FILE: &str = "handover.json";

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Handover {
    /// State of the archive; `None` if the primary has none.
    pub(super) archive: Option<Archive>,
    pub(super) slots: Slots,
}

impl Handover {
    pub(super) fn read(settings: &Settings) -> Handover {
        directory::read(&settings.work.join(FILE))
            .ok()
            .and_then(|it| serde_json::from_str(&it).ok())
            .unwrap_or_default()
    }

    /// Stores it if it has changed. With an older state, the successor only archives more.
    pub(super) fn store(&self, settings: &Settings) {
        let path = settings.work.join(FILE);
        if directory::replace_file(&path, &json!(self).to_string()) == Ok(true) {
            let _ = directory::sync(&path);
        }
    }

    /// Takes the state of the archive from another instance, if that is newer.
    pub(super) fn merge(&mut self, other: Archive) {
        let progress = |it: &Archive| (it.next, it.histories);
        if self.archive.is_none_or(|own| own.system != other.system || progress(&own) < progress(&other)) {
            self.archive = Some(other);
        }
    }
}

/// Changes slots of this server. A failure does not prevent the other changes.
pub(super) fn change_slots(sessions: &mut Sessions, changes: Vec<(String, SlotChange)>) -> Result {
    let results = changes.into_iter().map(|(name, change)| {
        let name = name.replace(|it: char| !it.is_ascii_alphanumeric(), "_");
        sessions.run(&match change {
            SlotChange::Create { keeps_wal } => {
                format!("SELECT pg_create_physical_replication_slot('{name}', {keeps_wal});")
            }
            SlotChange::Advance(lsn) => format!("SELECT pg_replication_slot_advance('{name}', '{lsn}');"),
            SlotChange::Drop => format!("SELECT pg_drop_replication_slot('{name}');"),
        })
    });
    Vec::from_iter(results).into_iter().try_for_each(|it| it.map(drop))
}
