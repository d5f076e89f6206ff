//! States and risks of replicated volumes. They follow from the records, and from the reports of the agent.

use api::join_names;
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use api::summary::ResourceSummary;
use api::volume::{CopyState, Record, Report, VolumeState, VolumeSummary, find_report};
use cib::{Activity, Cib};
use config::{NodeId, ResourceId, Volume};
use resource_agents::single_line;
use std::collections::BTreeMap;

/// Part of a volume from which it is nearly full, in percent.
const NEARLY_FULL: u8 = 90;

/// The inputs of the summary of one volume.
struct Known<'c> {
    name: &'c ResourceId,
    options: Volume<'c>,
    record: Option<Record>,
    /// `true` if the volume has existed before the cluster was restored from a backup.
    is_restored: bool,
    /// Reports of the members on which the volume runs.
    reports: BTreeMap<&'c NodeId, Report>,
}

impl<'c> Known<'c> {
    fn new(cib: &'c Cib, name: &'c ResourceId, options: Volume<'c>) -> Known<'c> {
        let runs =
            |node| cib.history(node, name).is_some_and(|it| it.activity() != Activity::Inactive || it.is_starting());
        let members = cib.status.nodes.online().filter(|(node, _)| !cib.config.is_remote(node) && runs(node));
        let reports = members.filter_map(|(node, it)| Some((node, find_report(&it.attributes, name)?))).collect();
        let stored = cib.durable.attributes.volume(name);
        Known { name, options, is_restored: stored == Some(None), record: stored.flatten(), reports }
    }

    fn nodes_with(&self, has: impl Fn(&Report) -> bool) -> Vec<&'c NodeId> {
        self.reports.iter().filter(|(_, it)| has(it)).map(|(node, _)| *node).collect()
    }

    fn summarize(&self) -> VolumeSummary {
        let holders = self.record.iter().flat_map(Record::nodes);
        let copies = BTreeMap::from_iter(holders.map(|it| (it.clone(), self.reports.get(it).map(|it| it.state))));
        let current = Vec::from_iter(self.record.iter().flat_map(|it| &it.current));
        let has = |node: &NodeId, is: fn(CopyState) -> bool| copies.get(node).copied().flatten().is_some_and(is);
        let is_connected = |node: &&NodeId| self.reports.get(node).is_some_and(|it| it.is_connected);
        let state = match current.iter().filter(|it| has(it, CopyState::is_complete)).count() {
            _ if self.reports.is_empty() => VolumeState::Stopped,
            0 if self.is_restored
                || !self.nodes_with(|it| !it.stored.is_empty()).is_empty() && self.record.is_none() =>
            {
                VolumeState::Waiting
            }
            _ if self.record.as_ref().is_none_or(|it| it.formatted == 0) => VolumeState::New,
            0 => VolumeState::Waiting,
            2 if current.iter().all(is_connected) => VolumeState::Protected,
            _ if copies.keys().any(|it| has(it, |it| it == CopyState::Copying)) => VolumeState::Copying,
            _ => VolumeState::OneCopy,
        };
        let awaited = current.into_iter().filter(|it| !has(it, |it| it == CopyState::Unconfirmed));
        // After `paceline volume force`, the size of the file system can be unknown.
        let size_bytes =
            self.record.as_ref().map_or(self.options.size, |it| if it.formatted > 1 { it.formatted } else { it.size });
        VolumeSummary {
            state,
            size_bytes,
            wanted_bytes: Some(self.options.size).filter(|it| *it > size_bytes),
            used_percent: self.reports.values().find_map(|it| it.used_percent),
            mount: self.options.mount.to_owned(),
            percent: self.reports.values().filter_map(|it| it.percent).min(),
            awaited: awaited.filter(|_| state == VolumeState::Waiting).cloned().collect(),
            is_imitated: self.reports.values().any(|it| it.is_imitated),
            copies,
        }
    }

    fn risk(&self, node: &NodeId, text: String) -> Risk {
        Risk::new(ProblemKind::Replication, Topic::from((self.name, node)), text)
    }

    /// Returns the risk of a volume that has one complete copy.
    fn exposure(&self, record: &Record, summary: &VolumeSummary) -> Option<Risk> {
        let (name, only) = (self.name, *self.nodes_with(|it| it.state.is_complete()).first()?);
        let risk = |why: String| self.risk(only, format!("only {only} has all writes of the volume {name}: {why}"));
        let Some(other) = record.peer(only).map(|it| &it.node) else {
            return Some(risk("no other node can take a copy".to_owned()));
        };
        Some(match self.reports.get(other) {
            _ if summary.state == VolumeState::Copying => risk(format!("the copy on {other} is catching up")),
            None => risk(format!("the copy on {other} is unavailable. After `replace-after`, a spare node gets one")),
            Some(it) if it.state == CopyState::Failed => risk(format!("the copy on {other} has failed")),
            Some(it) => risk(format!("the copy on {other} is not connected")).with_advice(format!(
                "If this lasts, allow the {} port {} between these nodes",
                if it.key.is_some() { "UDP" } else { "TCP" },
                record.port()
            )),
        })
    }

    /// Returns the risk of a volume that no node may mount.
    fn standstill(&self, summary: &VolumeSummary) -> Option<Risk> {
        let (name, awaited) = (self.name, join_names(&summary.awaited));
        let usable = self.nodes_with(|it| matches!(it.state, CopyState::Unconfirmed | CopyState::Outdated));
        let (node, text, advice) = match (&self.record, usable.first()) {
            (None, _) => {
                let stored = self.nodes_with(|it| !it.stored.is_empty());
                let found = if stored.is_empty() { "no node".to_owned() } else { join_names(&stored) };
                let text = format!("the cluster has no record of the volume {name}, and has found its data on {found}");
                let node = stored.first().or(self.reports.keys().next()).copied()?;
                (
                    node,
                    text,
                    "Choose the node on which it was last mounted. The other copies are overwritten".to_owned(),
                )
            }
            (Some(_), Some(node)) => {
                let (lack, loss) = match self.reports[node].state {
                    CopyState::Outdated => ("lacks writes", "all writes since it was last complete"),
                    _ => ("may lack the last writes", "at most the writes of the last seconds"),
                };
                let text = format!("the volume {name} is {}: the copy on {node} {lack}", summary.describe_state());
                let first =
                    if awaited.is_empty() { "connect both copies".to_owned() } else { format!("bring {awaited} back") };
                (*node, text, format!("If you can, {first}. Continuing on {node} loses {loss}. To continue"))
            }
            (Some(_), None) => {
                let text = format!("the volume {name} is {}: no other node has a whole copy", summary.describe_state());
                return Some(self.risk(self.reports.keys().next()?, text));
            }
        };
        Some(self.risk(node, text).with_remedy(advice, format!("paceline volume force {name} {node}")).losing_data())
    }

    /// Returns the risks of a full volume, of a copy in another pool, and of differences between the copies.
    fn other_risks(&self, record: &Record) -> impl Iterator<Item = Risk> {
        let (name, Volume { pool, .. }) = (self.name, self.options);
        let risk =
            |topic: &str, text| Risk::new(ProblemKind::Replication, Topic::Label(format!("{topic} of {name}")), text);
        let full = self.reports.values().find_map(|it| it.used_percent).filter(|it| *it >= NEARLY_FULL).map(|_| {
            risk("space", format!("the volume {name} is at least {NEARLY_FULL}% full"))
                .with_remedy("Delete files, or increase its `size`", "paceline config edit")
        });
        let misplaced = record.holders.iter().flatten().find(|it| it.pool.as_deref() != pool).map(|it| {
            risk("pool", format!("the copy of {name} on {} is not where `pool` says", it.node))
                .with_remedy("To replace it", format!("paceline volume replace {name} {}", it.node))
        });
        let differed = (record.differed > 0).then(|| {
            let text = format!("the copies of {name} differed in {} kB", record.differed.div_ceil(1000));
            risk("blocks", format!("{text}, so a disk may be failing. Both now have the blocks of the mounted copy"))
                .with_remedy("Check the disks and your files. Then", format!("paceline volume compare {name}"))
        });
        [full, misplaced, differed].into_iter().flatten()
    }
}

/// Adds the states of the volumes to their rows.
pub(super) fn add_volumes(cib: &Cib, rows: &mut [ResourceSummary]) {
    for row in rows {
        let Some((name, _)) = cib.config.resources.get_key_value(&row.name) else { continue };
        row.volume = cib.config.volume(name).map(|options| Known::new(cib, name, options).summarize());
    }
}

/// Returns the risks of all volumes that run.
pub(super) fn volume_risks(cib: &Cib) -> Vec<Risk> {
    let mut risks = Vec::new();
    for (name, options) in cib.config.volumes() {
        let known = Known::new(cib, name, options);
        let summary = known.summarize();
        for (node, problem) in known.reports.iter().filter_map(|(node, it)| Some((node, it.problem.as_ref()?))) {
            risks.push(known.risk(node, format!("the volume {name} on {node} {}", single_line(problem))));
        }
        risks.extend(match (summary.state, &known.record) {
            (VolumeState::Waiting, _) => known.standstill(&summary),
            (VolumeState::Copying | VolumeState::OneCopy, Some(record)) => known.exposure(record, &summary),
            _ => None,
        });
        risks.extend(known.record.iter().flat_map(|record| known.other_risks(record)));
    }
    risks
}
