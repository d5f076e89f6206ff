//! State of replicated volumes: the record that a quorum stores, and the reports of the agent. Both are attributes with
//! JSON. The package `volume` has the rules that change them.

use crate::control::{ControlRequest, Refusal};
use crate::{Attribute, AttributeTarget, Attributes, RefusedChange, join_names};
use config::{Config, NodeId, ResourceId, Volume, format_size};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Prefix of the cluster attribute with a [`Record`]. The name of the volume follows.
pub const RECORD: &str = "volume:";

/// Name of the cluster attribute with the password that copies prove to each other. Only admins can read such a name.
pub const PASSWORD: &str = "volume-password";

/// Prefix of the temporary node attributes with a [`Report`].
pub const REPORT: &str = "volume-copy:";

/// Port of the volume with the number 0: UDP, or TCP without encryption.
pub const FIRST_PORT: u16 = 17700;

/// Decisions about a volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// Number of changes. The cluster accepts only the successor of the record that it has.
    pub epoch: u64,
    /// Number that tells this volume from earlier ones with its name.
    pub id: u64,
    /// Number of its device and its port, which no other volume has.
    pub number: u8,
    /// Copies. Their positions decide their addresses in the tunnel.
    pub holders: [Option<Holder>; 2],
    /// Nodes whose copies have all acknowledged writes, unless their own disk has failed since.
    pub current: BTreeSet<NodeId>,
    /// `true` if no such failure can have made a copy in `current` miss writes.
    pub is_exact: bool,
    /// Node that may write, or that was lost as the primary.
    pub primary: Option<NodeId>,
    /// Directory at which it was last mounted.
    pub mount: String,
    /// Space of each copy, in bytes.
    pub size: u64,
    /// Value of `size` that the file system has; 0 until it is created.
    pub formatted: u64,
    /// Node to which an operator moves the second copy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wanted: Option<NodeId>,
    /// End of the last comparison, milliseconds since 1970; 0 if an operator requests one.
    pub compared_ms: u64,
    /// Bytes that differed in this comparison.
    pub differed: u64,
    /// `true` while the holders delete their copies for an operator.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_deleted: bool,
}

/// Node with a copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    /// Name of the node.
    pub node: NodeId,
    /// Number that tells this copy from earlier ones on the node: the epoch of its creation.
    pub copy: u64,
    /// Volume group of the copy; `None` for a file.
    pub pool: Option<String>,
}

/// File or logical volume on a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredCopy {
    /// [`Record::id`] of its volume.
    pub id: u64,
    /// [`Holder::copy`].
    pub copy: u64,
    /// Volume group; `None` for a file.
    pub pool: Option<String>,
    /// Space that it takes, in bytes.
    pub size: u64,
}

/// State of the agent on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// Role or present work.
    pub state: CopyState,
    /// Part of the copying or comparison that is done, in percent.
    pub percent: Option<u8>,
    /// Part of the file system that is used, in percent, if it is mounted here.
    pub used_percent: Option<u8>,
    /// `true` if the copy is connected to the other one.
    pub is_connected: bool,
    /// All copies of volumes with this name on the host.
    pub stored: Vec<StoredCopy>,
    /// Lasting problem, as the rest of a sentence after "VOLUME on NODE". A spare with one gets no copy.
    pub problem: Option<String>,
    /// Public key for the tunnel; `None` without encryption.
    pub key: Option<String>,
    /// `true` in a sandbox.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_imitated: bool,
}

/// Role or present work of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CopyState {
    /// The volume is mounted here.
    Mounted,
    /// The copy has all writes, and can be mounted.
    Complete,
    /// The copy receives the blocks that it lacks.
    Copying,
    /// The copy lacks writes.
    Outdated,
    /// The copy may lack the last writes. Only the other one knows.
    Unconfirmed,
    /// The copy is new, or has not caught up. It cannot be mounted.
    Partial,
    /// The disk of the copy cannot be used.
    Failed,
    /// The node has no copy.
    #[default]
    Spare,
    /// A state that was added in a later release.
    #[serde(other)]
    Unknown,
}

/// State of a whole volume.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum VolumeState {
    /// Two nodes have all writes.
    Protected,
    /// One node has all writes, and the other one catches up.
    Copying,
    /// One node has all writes.
    OneCopy,
    /// No node that is available is known to have all writes.
    Waiting,
    /// The volume has no data yet.
    New,
    /// The volume runs on no node.
    Stopped,
    /// A state that was added in a later release.
    #[serde(other)]
    Unknown,
}

/// Status of a volume.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct VolumeSummary {
    /// State of the whole volume.
    pub state: VolumeState,
    /// Space of each copy, in bytes.
    pub size_bytes: u64,
    /// Value of `size` while the file system has not grown to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wanted_bytes: Option<u64>,
    /// Part of the file system that is used, in percent, if it is mounted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub used_percent: Option<u8>,
    /// Directory at which it is mounted.
    pub mount: String,
    /// Nodes with a copy, each with its state; `None` if the volume does not run there.
    pub copies: BTreeMap<NodeId, Option<CopyState>>,
    /// Part of the copying that is done, in percent. In a protected volume, that of a comparison.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percent: Option<u8>,
    /// Nodes for which the volume waits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub awaited: Vec<NodeId>,
    /// `true` if a sandbox imitates the volume.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_imitated: bool,
}

impl Record {
    /// Returns the copy of a node.
    #[must_use]
    pub fn holder(&self, node: &NodeId) -> Option<&Holder> {
        self.holders.iter().flatten().find(|it| it.node == *node)
    }

    /// Returns the first copy that is not on this node.
    #[must_use]
    pub fn peer(&self, node: &NodeId) -> Option<&Holder> {
        self.holders.iter().flatten().find(|it| it.node != *node)
    }

    /// Returns the nodes with a copy.
    pub fn nodes(&self) -> impl Iterator<Item = &NodeId> + Clone {
        self.holders.iter().flatten().map(|it| &it.node)
    }

    /// Returns the place of a copy among those of its host.
    #[must_use]
    pub fn find_copy<'s>(&self, holder: &Holder, stored: &'s [StoredCopy]) -> Option<&'s StoredCopy> {
        stored.iter().find(|it| (it.id, it.copy) == (self.id, holder.copy))
    }

    /// Returns the port of the volume.
    #[must_use]
    pub fn port(&self) -> u16 {
        FIRST_PORT + u16::from(self.number)
    }

    /// Returns the next record, with a change.
    #[must_use]
    pub fn then(&self, change: impl FnOnce(&mut Record)) -> Record {
        let mut next = Record { epoch: self.epoch + 1, ..self.clone() };
        change(&mut next);
        next
    }

    /// Returns the request that stores this record.
    #[must_use]
    pub fn request(&self, volume: &ResourceId) -> ControlRequest {
        set_request(format!("{RECORD}{volume}"), Some(serde_json::json!(self).to_string()))
    }
}

/// Returns the request that sets or deletes a cluster attribute.
#[must_use]
pub fn set_request(name: String, value: Option<String>) -> ControlRequest {
    ControlRequest::SetAttribute { attribute: Attribute { subject: AttributeTarget::Cluster, name, value } }
}

impl Attributes {
    /// Returns the volumes that the cluster knows. One from a backup has no record.
    pub fn volumes(&self) -> impl Iterator<Item = (ResourceId, Option<Record>)> {
        let all =
            self.cluster.range(RECORD.to_owned()..).map_while(|(name, it)| Some((name.strip_prefix(RECORD)?, it)));
        all.filter_map(|(name, value)| Some((ResourceId::new(name).ok()?, serde_json::from_str(value).ok())))
    }

    /// Returns the record of a volume: `None` for a new one, `Some(None)` for one from a backup.
    #[must_use]
    pub fn volume(&self, name: &ResourceId) -> Option<Option<Record>> {
        self.cluster.get(&format!("{RECORD}{name}")).map(|value| serde_json::from_str(value).ok())
    }

    /// Returns the lowest number that no volume has.
    #[must_use]
    pub fn free_volume_number(&self) -> Option<u8> {
        let used = BTreeSet::from_iter(self.volumes().filter_map(|(_, record)| Some(record?.number)));
        (0..config::MAX_VOLUMES).find(|it| !used.contains(it))
    }

    /// Checks that a new cluster file neither shrinks a volume, nor puts an empty one in the place of another.
    pub fn check_volumes(&self, config: &Config) -> Result<(), RefusedChange> {
        let refuse = |why: String, hint: String| Err(RefusedChange::new(Refusal::Invalid, why, Some(&hint)));
        let records = self.volumes().filter_map(|(name, it)| Some((name, it?))).filter(|it| !it.1.is_deleted);
        for (name, Record { size, mount, .. }) in records {
            let is_successor = |it: &(&ResourceId, Volume<'_>)| it.1.mount == mount && self.volume(it.0).is_none();
            match (config.volume(&name), config.volumes().find(is_successor)) {
                (Some(volume), _) if volume.size < size => {
                    return refuse(format!("the volume {name} cannot shrink"), format!("it has {}", format_size(size)));
                }
                (None, Some((new, _))) => {
                    let why = format!("the volume {new} would be empty, because the files of {mount} are in {name}");
                    return refuse(why, format!("keep the name {name}, or first run: paceline volume delete {name}"));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Checks a change of a cluster attribute. If it is a record, it must follow the stored one.
    pub fn check_record(&self, Attribute { name, value, .. }: &Attribute) -> Result<(), RefusedChange> {
        let Some(volume) = name.strip_prefix(RECORD).and_then(|it| ResourceId::new(it).ok()) else { return Ok(()) };
        let old = self.volume(&volume).flatten();
        let is_free =
            |number| self.volumes().all(|(name, it)| name == volume || it.is_none_or(|it| it.number != number));
        let follows = match value.as_deref().map(serde_json::from_str::<Record>) {
            Some(Ok(new)) => new.epoch == old.map_or(0, |it| it.epoch) + 1 && is_free(new.number),
            Some(Err(_)) => false,
            None => old.is_none_or(|it| it.is_deleted),
        };
        let message = format!("the record of the volume {volume} was not changed: this is not its successor");
        follows
            .then_some(())
            .ok_or_else(|| RefusedChange::new(Refusal::Conflict, message, Some("see: paceline volume status")))
    }
}

/// Returns the report of a node with these temporary attributes.
#[must_use]
pub fn find_report(attributes: &BTreeMap<String, String>, volume: &ResourceId) -> Option<Report> {
    serde_json::from_str(attributes.get(&format!("{REPORT}{volume}"))?).ok()
}

impl CopyState {
    /// Returns `true` if the copy is known to have all writes.
    #[must_use]
    pub fn is_complete(self) -> bool {
        matches!(self, CopyState::Mounted | CopyState::Complete)
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_deleted {
            return f.write_str("is being deleted");
        }
        write!(f, "has all writes on {}", join_names(&self.current))?;
        self.nodes().filter(|it| !self.current.contains(*it)).try_for_each(|it| write!(f, ", but not on {it}"))?;
        self.primary.iter().try_for_each(|it| write!(f, "; {it} may write"))
    }
}

impl fmt::Display for CopyState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            CopyState::Mounted => "mounted",
            CopyState::Complete => "complete copy",
            CopyState::Copying => "catching up",
            CopyState::Outdated => "outdated copy",
            CopyState::Unconfirmed => "unconfirmed copy",
            CopyState::Partial => "partial copy",
            CopyState::Failed => "failed copy",
            CopyState::Spare => "spare",
            CopyState::Unknown => "unknown",
        })
    }
}

impl VolumeSummary {
    /// Describes the state in a few words, such as "copying, 40%".
    #[must_use]
    pub fn describe_state(&self) -> String {
        match (self.state, self.percent) {
            (VolumeState::Protected, None) => "protected".to_owned(),
            (VolumeState::Protected, Some(percent)) => format!("protected, {percent}% compared"),
            (VolumeState::Copying, percent) => format!("copying, {}%", percent.unwrap_or_default()),
            (VolumeState::OneCopy, _) => "one copy".to_owned(),
            (VolumeState::Waiting, _) if self.awaited.is_empty() => "waiting".to_owned(),
            (VolumeState::Waiting, _) => format!("waiting for {}", join_names(&self.awaited)),
            (VolumeState::New, _) => "new".to_owned(),
            (VolumeState::Stopped, _) => "stopped".to_owned(),
            (VolumeState::Unknown, _) => "unknown".to_owned(),
        }
    }

    /// Describes the nodes with a copy, such as "alpha (mounted), beta (complete copy)".
    #[must_use]
    pub fn describe_copies(&self) -> String {
        let describe = |(node, state): (_, &Option<CopyState>)| match state {
            Some(state) => format!("{node} ({state})"),
            None => format!("{node} (unavailable)"),
        };
        join_names(self.copies.iter().map(describe))
    }
}

impl fmt::Display for VolumeSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.describe_state(), format_size(self.size_bytes))?;
        self.wanted_bytes.iter().try_for_each(|it| write!(f, ", to grow to {},", format_size(*it)))?;
        write!(f, " at {}", self.mount)?;
        self.used_percent.iter().try_for_each(|it| write!(f, ", {it}% used,"))?;
        if self.state == VolumeState::Stopped {
            self.copies.keys().next().iter().try_for_each(|_| write!(f, " on {}", join_names(self.copies.keys())))?;
        } else if !self.copies.is_empty() {
            write!(f, " on {}", self.describe_copies())?;
        }
        if self.is_imitated { f.write_str("; only imitated by the sandbox") } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn store(attributes: &mut Attributes, request: ControlRequest) -> bool {
        let ControlRequest::SetAttribute { attribute } = request else { panic!("{request:?}") };
        attributes.check_record(&attribute).and_then(|()| attribute.set_in(&mut attributes.cluster)).is_ok()
    }

    #[test]
    fn only_one_successor_of_a_record_is_stored() {
        let (mut all, [paper, tin]) = (Attributes::default(), ["paper", "tin"].map(|it| it.parse().unwrap()));
        let first = Record::default().then(|_| {});
        assert!(store(&mut all, first.request(&paper)));
        assert!(!store(&mut all, first.request(&tin)), "its number is taken");
        assert!(store(&mut all, first.then(|it| it.size = 1).request(&paper)));
        assert!(!store(&mut all, first.then(|it| it.size = 2).request(&paper)));
        assert!(!store(&mut all, set_request("volume:paper".to_owned(), Some("beta".to_owned()))));
        assert!(!store(&mut all, set_request("volume:paper".to_owned(), None)));
        assert!(store(&mut all, first.then(|_| {}).then(|it| it.is_deleted = true).request(&paper)));
        assert!(store(&mut all, set_request("volume:paper".to_owned(), None)));
    }

    #[test]
    fn the_stored_form_of_a_record_stays_readable() {
        let stored = r#"{"epoch":7,"id":12,"number":1,"holders":[{"node":"alpha","copy":1,"pool":"vg0"},null],"current":["alpha"],"is_exact":true,"primary":"alpha","mount":"/srv/paper","size":128,"formatted":64,"compared_ms":5,"differed":0}"#;
        assert_eq!(serde_json::to_string(&serde_json::from_str::<Record>(stored).unwrap()).unwrap(), stored);
    }

    #[test]
    fn the_password_is_private_and_reports_cause_no_events() {
        assert!(config::is_secret(PASSWORD));
        assert!(
            Attribute { subject: AttributeTarget::Cluster, name: format!("{REPORT}x"), value: None }.is_measurement()
        );
    }
}
