//! Risks that an instance reports. The row of this kind of service has their texts.

use api::replication::ReportedRisk;
use serde::Serialize;
use std::collections::BTreeSet;

/// Maximum number of names in a risk.
const MAX_NAMES: usize = 6;

/// Condition of an instance that costs data or service later. Lists of names are complete up to a limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case", tag = "kind")]
pub enum DatabaseRisk {
    /// The archiver fails, or makes no progress.
    ArchiverFails,
    /// The archive may lack segments from after the last backup.
    ArchiveGap,
    /// A disk is almost full.
    LowSpace {
        /// Directory of the instance on that disk.
        directory: String,
    },
    /// A configuration file has an error.
    InvalidFile {
        /// Message with the file and the line.
        error: String,
    },
    /// Settings differ from those of the primary.
    Differs {
        /// Names of the settings, or `pg_hba.conf`.
        names: Vec<String>,
    },
    /// `ALTER SYSTEM` has replaced settings of the cluster file.
    Overridden {
        /// Names of the settings.
        names: Vec<String>,
    },
    /// Changed settings need a restart.
    PendingRestart {
        /// Names of the settings.
        names: Vec<String>,
    },
    /// The agent cannot create, advance or share slots.
    SlotsFail {
        /// Message of the server or the cluster.
        error: String,
    },
    /// A standby has had no copy of failover slots for a long time.
    SlotsNotCopied {
        /// Names of the slots.
        names: Vec<String>,
    },
    /// The primary lacks slots of the previous one.
    SlotsLost {
        /// Names of the slots.
        names: Vec<String>,
    },
    /// Only standbys at the site of the primary confirm writes.
    OneSite {
        /// Attribute in `spread`, and its value.
        site: String,
    },
}

impl From<DatabaseRisk> for ReportedRisk {
    fn from(risk: DatabaseRisk) -> ReportedRisk {
        serde_json::from_value(serde_json::json!(risk)).expect("each risk has a kind")
    }
}

/// Returns the first names for a risk, if there are any.
pub fn list_names<'n>(names: impl IntoIterator<Item = &'n String>) -> Option<Vec<String>> {
    Some(Vec::from_iter(BTreeSet::from_iter(names).into_iter().take(MAX_NAMES).cloned())).filter(|it| !it.is_empty())
}

#[cfg(test)]
mod tests {
    use super::DatabaseRisk::*;
    use super::ReportedRisk;

    #[test]
    fn the_row_has_a_text_for_each_risk_with_its_values() {
        let (value, names) = (|| "VALUE".to_owned(), || vec!["VALUE".to_owned()]);
        let all = [
            ArchiverFails,
            ArchiveGap,
            LowSpace { directory: value() },
            InvalidFile { error: value() },
            Differs { names: names() },
            Overridden { names: names() },
            PendingRestart { names: names() },
            OneSite { site: value() },
            SlotsFail { error: value() },
            SlotsNotCopied { names: names() },
            SlotsLost { names: names() },
        ];
        let row = config::BuiltIn::named("postgresql").unwrap();
        let reports = all.map(ReportedRisk::from);
        assert!(reports.iter().map(|it| &it.kind).eq(row.risks.iter().map(|it| it.kind)));
        for report in reports {
            let text = report.to_risk(row.risks, &"db".parse().unwrap(), &[&"alpha".parse().unwrap()]).to_string();
            assert!(!text.contains('{') && text.contains("VALUE") != report.values.is_empty(), "{text}");
        }
    }
}
