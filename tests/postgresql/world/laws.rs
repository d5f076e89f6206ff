//! Laws that hold in each history.
//!
//! An old disk can be promoted while all other copies of the last writes are away. Nothing can show that in time. These
//! writes must then stay on the other disks, and their instances must call for an operator.

use super::{SECOND, Tick, World};
use crate::model::At;
use crate::model::data::{Data, Entry, PER_SEGMENT};
use api::replication::ReplicationState;
use postgresql::{History, Record};
use std::collections::BTreeMap;

/// Time after which a primary has stored that a write was confirmed.
const NOTICE: Tick = 4 * SECOND;

/// Time after which a primary has changed to a standby at the other site.
const SPREAD: Tick = 10 * SECOND;

/// Law that a history has broken, and the facts.
#[derive(Debug)]
pub struct Violation(pub &'static str, pub String);

#[derive(Default)]
pub(super) struct Laws {
    /// Acknowledged writes with their times. Each one's log contains the earlier ones.
    acknowledged: Vec<(Entry, Tick)>,
    /// Write that an old disk has lacked at its promotion, and that must stay on another one.
    stranded: Option<Entry>,
    /// `true` if a disk was lost since all was well; `true` inside if it was replaced with an old one.
    lost_disk: Option<bool>,
    /// `true` if no instance that has reported could have shown the last record to be wrong.
    is_excusable: bool,
    /// `true` if that record names the same primary as the one before.
    is_same_primary: bool,
    /// Length of each timeline that any server has written.
    written: BTreeMap<u32, usize>,
    /// First segment that each promoted directory could keep.
    inherited_from: usize,
    /// Last time at which no standby at another site than the primary replicated.
    unspread: Tick,
    /// `true` if there was no fault since all was well.
    is_calm: bool,
    /// `true` if the only fault was a stop of all instances.
    keeps_unlogged_rows: bool,
}

impl Laws {
    pub(super) fn note_fault(&mut self, keeps_unlogged_rows: bool) {
        (self.is_calm, self.keeps_unlogged_rows) = (false, keeps_unlogged_rows);
    }

    pub(super) fn note_lost_disk(&mut self, is_old: bool) {
        self.lost_disk = Some(is_old);
    }
}

fn check(holds: bool, law: &'static str, facts: impl FnOnce() -> String) -> Result<(), Violation> {
    if holds { Ok(()) } else { Err(Violation(law, facts())) }
}

impl World {
    fn data(&self, at: At) -> Option<&Data> {
        self.servers.hosts[at].data.as_ref()
    }

    fn has(&self, at: At, entry: Entry) -> bool {
        self.data(at).is_some_and(|it| it.has(entry))
    }

    pub(super) fn is_calm(&self) -> bool {
        self.laws.is_calm
    }

    /// Returns `true` if the database should survive the loss of any one disk.
    pub(super) fn may_lose_disk(&self) -> bool {
        let Some(record) = self.record.as_ref().filter(|_| self.primary().is_some()) else { return false };
        let has_reached = |at: At| self.data(at).is_some_and(|it| it.position(it.log.len()) >= record.reached);
        self.laws.lost_disk.is_none()
            && self.all().any(|at| record.standbys.contains(&self.nodes[at].name) && has_reached(at))
    }

    /// Notes what the author of a record could know.
    pub(super) fn note_record(&mut self, record: &Record) {
        let Some(old) = self.record.as_ref().filter(|_| !self.servers.hosts.iter().any(|it| it.is_primary())) else {
            return;
        };
        let reports = |at: &At| self.nodes[*at].attributes.as_ref().is_some_and(|it| it.report.data.is_some());
        let others = Vec::from_iter(self.all().filter(reports).filter(|at| self.nodes[*at].name != record.primary));
        let lacking =
            self.all().find(|at| self.nodes[*at].name == record.primary).and_then(|at| self.first_lacking(at));
        // A later record cannot know more than the one that has begun its timeline.
        if old.timeline == old.reached.timeline {
            let is_same_primary = old.primary == record.primary;
            self.laws.is_excusable = self.laws.lost_disk == Some(true)
                && others.iter().all(|at| lacking.is_none_or(|it| !self.has(*at, it.0)))
                && (!others.is_empty() || self.continues_alone || !is_same_primary);
            self.laws.is_same_primary = is_same_primary;
        }
    }

    fn first_lacking(&self, at: At) -> Option<(Entry, Tick)> {
        self.laws.acknowledged.get(self.laws.acknowledged.partition_point(|it| self.has(at, it.0))).copied()
    }

    pub(super) fn on_promoted(&mut self, at: At) -> Result<(), Violation> {
        let primaries = self.servers.hosts.iter().filter(|it| it.is_primary()).count();
        check(primaries == 1, "one-primary", || format!("n{at} is a further one"))?;
        if let Some((entry, time)) = self.first_lacking(at) {
            check(self.laws.is_excusable, "no-loss", || format!("n{at} is promoted without {entry:?}"))?;
            let is_known =
                self.laws.is_same_primary || self.laws.acknowledged.last().is_some_and(|it| it.1 > time + NOTICE);
            self.laws.acknowledged.retain(|it| it.0.index < entry.index);
            self.laws.stranded = self.laws.stranded.or(Some(entry).filter(|_| is_known));
            self.counts.unnoticed_disks += 1;
        }
        let data = self.servers.hosts[at].data.as_mut().expect("it runs");
        let is_reused = self.laws.written.get(&data.last().timeline).is_some_and(|it| *it > data.log.len());
        check(!is_reused, "one-writer", || {
            format!("n{at} writes to an earlier part of timeline {}", data.last().timeline)
        })?;
        let has_rows = std::mem::replace(&mut data.has_unlogged_rows, true);
        check(has_rows || !std::mem::take(&mut self.laws.keeps_unlogged_rows), "unlogged", || {
            format!("n{at} has none")
        })?;
        self.laws.inherited_from = self.laws.inherited_from.max(data.first_segment);
        self.counts.promotions += 1;
        // The agent updates its role.
        self.servers.append(at, None);
        Ok(())
    }

    pub(super) fn check_commits(&mut self) -> Result<(), Violation> {
        let primary = self.servers.hosts.iter().position(|it| it.is_primary());
        if let Some(last) = primary.and_then(|at| self.data(at)).map(Data::last) {
            self.laws.written.insert(last.timeline, last.index + 1);
        }
        let distant = || self.all().filter(|at| primary.is_some_and(|it| self.nodes[it].site != self.nodes[*at].site));
        let replicates = |at: At| {
            let host = &self.servers.hosts[at];
            self.is_member(at) && host.is_open() && host.process.as_ref().is_some_and(|it| it.link == primary)
        };
        let is_managed = primary.is_some_and(|at| self.is_member(at) && self.nodes[at].until.disk_full <= self.now);
        let is_spread = is_managed && distant().any(replicates) && self.has_quorum();
        for &entry in self.servers.acknowledged.iter().filter(|_| is_spread && self.now > self.laws.unspread + SPREAD) {
            check(distant().any(|at| self.has(at, entry)), "two-sites", || format!("one site has {entry:?}"))?;
        }
        self.laws.unspread = if is_spread { self.laws.unspread } else { self.now };
        self.counts.writes += self.servers.acknowledged.len();
        self.laws.acknowledged.extend(self.servers.acknowledged.drain(..).map(|entry| (entry, self.now)));
        Ok(())
    }

    pub(super) fn check_repair(&self, repaired: At) -> Result<(), Violation> {
        let mut needed = self.laws.acknowledged.last().map(|it| it.0).into_iter().chain(self.laws.stranded);
        needed.try_for_each(|entry| {
            let is_kept = self.all().any(|at| self.has(at, entry));
            check(is_kept, "no-loss", || format!("the repair of n{repaired} has destroyed {entry:?}"))
        })
    }

    /// Checks that clients can write, and that all standbys replicate and report it.
    pub(super) fn check_health(&self) -> Result<(), String> {
        let primary = self.primary().ok_or("there is no primary")?;
        self.laws.acknowledged.last().filter(|it| it.1 + 2 * SECOND > self.now).ok_or("no write is acknowledged")?;
        for (at, node) in self.nodes.iter().enumerate() {
            let it = node.attributes.as_ref().ok_or_else(|| format!("n{at} does not report"))?;
            let state = if at == primary { ReplicationState::Primary } else { ReplicationState::Standby };
            let replicates =
                at == primary || self.servers.hosts[at].process.as_ref().is_some_and(|it| it.link == Some(primary));
            let replication = &it.report.replication;
            if !replicates || replication.state != state || replication.problem.is_some() || it.score.is_none() {
                return Err(format!("n{at} has {replication:?} and the score {:?}", it.score));
            }
        }
        let waiting = self.data(primary).map(Data::ready).filter(|it| it.len() > 1 && self.servers.archive.is_some());
        waiting.map_or(Ok(()), |files| Err(format!("{files:?} wait for the archive")))
    }

    /// Accepts a cluster that does not recover only if an instance keeps writes that the primary lacks, and reports it.
    pub(super) fn check_need_of_operator(&self, why: String) -> Result<(), Violation> {
        let problems = self.nodes.iter().filter_map(|it| it.attributes.as_ref()?.report.replication.problem.as_ref());
        let is_reported = problems.into_iter().any(|it| it.contains("has writes that the primary has lost"));
        check(self.counts.unnoticed_disks > 0 && is_reported, "recovery", || why)
    }

    /// Checks the archive of a healthy cluster. A new standby lacks earlier segments that the primary has not archived.
    /// If it is promoted, the hole must be reported.
    pub(super) fn check_archive(&mut self) -> Result<(), Violation> {
        (self.laws.is_calm, self.laws.lost_disk) = (true, None);
        let primary = self.primary().expect("the cluster is healthy");
        let (Some(archive), Some(data)) = (&self.servers.archive, self.data(primary)) else { return Ok(()) };
        let risks = &self.nodes[primary].attributes.as_ref().expect("it reports").report.replication.risks;
        let (is_reported, ready) = (risks.iter().any(|it| it.kind == "archive-gap"), data.ready());
        let is_missing = |number: &usize| {
            let name = data.segment_name(*number);
            !ready.contains(&name) && archive.files.get(&name) != Some(&Some(data.log[(number + 1) * PER_SEGMENT - 1]))
        };
        let hole = (0..data.log.len() / PER_SEGMENT).rfind(is_missing);
        let is_excused = hole.is_none_or(|number| is_reported && number < self.laws.inherited_from);
        check(is_excused, "archive", || format!("it lacks segment {hole:?}; reported: {is_reported}"))?;
        let history = (2..=data.last().timeline).map(History::file_name).find(|it| !archive.files.contains_key(it));
        check(history.is_none() || is_reported, "archive", || format!("it lacks {history:?}"))?;
        self.counts.reported_holes = usize::from(hole.is_some() || history.is_some());
        Ok(())
    }
}
