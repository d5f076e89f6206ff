//! Exhaustive test of [`compare`] and [`Synchronous`] together, with a model of PostgreSQL.

use crate::comparison::compare;
use crate::synchronous::{Progress, Synchronous};
use crate::{Comparison, Data, History, Lsn, Nodes, Position, Record};
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// Timeline of each entry of a log. The first entry of a timeline is the promotion, and the others are writes.
type Log = Vec<u8>;

type Compare = fn(Option<&Record>, &BTreeMap<NodeId, Data>, &Nodes) -> Comparison;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct World {
    /// Log on the disk of each node.
    logs: BTreeMap<NodeId, Log>,
    stored: Record,
    /// Agent of the running primary, and the standbys that its server uses.
    primary: Option<(Synchronous, Nodes)>,
    /// Log up to the last acknowledged write.
    acknowledged: Log,
    writes_left: u8,
    promotions_left: u8,
}

fn end(log: &Log) -> Position {
    Position { timeline: log.last().copied().unwrap_or(0).into(), lsn: Lsn(log.len() as u64) }
}

fn history(log: &Log) -> History {
    let switches = (1..log.len()).filter(|at| log[at - 1] != log[*at]);
    History::parse(&String::from_iter(switches.map(|at| format!("{} 0/{at:X}\n", log[at - 1]))), end(log))
}

fn subsets<T: Clone>(all: &[T]) -> impl Iterator<Item = Vec<T>> {
    (0..1 << all.len()).map(|mask| (0..all.len()).filter(|at| mask >> at & 1 == 1).map(|at| all[at].clone()).collect())
}

impl World {
    fn with(&self, change: impl FnOnce(&mut World)) -> World {
        let mut next = self.clone();
        change(&mut next);
        next
    }

    fn with_log(&self, node: &NodeId, log: &[u8]) -> World {
        self.with(|it| drop(it.logs.insert(node.clone(), log.to_vec())))
    }

    fn steps_with_primary(&self, agent: &Synchronous, used: &Nodes) -> Vec<World> {
        let (me, timeline) = (&agent.record.primary, agent.record.timeline);
        let log = &self.logs[me];
        let mut next = vec![
            self.with(|it| it.primary = None),
            self.with(|it| it.stored = agent.record.clone()),
            self.with(|it| it.primary = Some((agent.clone(), agent.configured.clone()))),
        ];
        if self.writes_left > 0 {
            next.push(self.with_log(me, &[log, &[timeline as u8][..]].concat()).with(|it| it.writes_left -= 1));
        }
        // A standby receives an entry, after a rewind if necessary.
        for (node, own) in &self.logs {
            let common = own.iter().zip(log).take_while(|(one, other)| one == other).count();
            next.push(self.with_log(node, &log[..log.len().min(common + 1)]));
        }
        let streaming = Vec::from_iter(self.logs.iter().filter(|it| it.0 != me && end(it.1).timeline == timeline));
        for streaming in subsets(&streaming).filter(|_| self.stored == agent.record) {
            let streaming = streaming.into_iter().map(|(node, log)| (node.clone(), end(log).lsn)).collect();
            let mut agent = agent.clone();
            agent.next_step(&Progress { is_applied: *used == agent.configured, end: end(log).lsn, streaming }, true);
            next.push(self.with(|it| it.primary = Some((agent, used.clone()))));
        }
        next
    }

    /// Returns an error if a standby would refuse a rewind, although no disk has lost anything.
    fn check_closed_timelines(&self) -> Result<(), String> {
        let Some((agent, _)) = &self.primary else { return Ok(()) };
        let history = history(&self.logs[&agent.record.primary]);
        let refuting = self.logs.iter().find(|(_, log)| agent.record.is_refuted_by(end(log), None, &history));
        refuting.map_or(Ok(()), |(node, _)| Err(format!("{node} refuses its rewind in {self:?}")))
    }

    /// Acknowledges all writes that the server may acknowledge.
    fn acknowledge(&mut self) {
        let Some((agent, used)) = &self.primary else { return };
        let confirming = self.logs.iter().filter(|it| used.is_empty() || used.contains(it.0)).map(|it| it.1);
        let logs = confirming.filter(|log| end(log).timeline == agent.record.timeline).chain([&self.acknowledged]);
        self.acknowledged = logs.max_by_key(|log| end(log)).unwrap().clone();
    }

    /// Compares each set of instances. Returns an error if a promotion would lose a write, or waits without need.
    fn steps_without_primary(&self, compare: Compare) -> Result<Vec<World>, String> {
        let (mut next, all) = (Vec::new(), Nodes::from_iter(self.logs.keys().cloned()));
        for present in subsets(&Vec::from_iter(&self.logs)) {
            let known = present.iter().map(|it| (it.0.clone(), Data::Log { system: 1, end: end(it.1) })).collect();
            let Comparison::Complete(source, needed, proof) = compare(Some(&self.stored), &known, &all) else {
                let Record { primary, standbys, .. } = &self.stored;
                if known.contains_key(primary)
                    || !standbys.is_empty() && standbys.iter().all(|it| known.contains_key(it))
                {
                    return Err(format!("{present:?} wait without need in {self:?}"));
                }
                continue;
            };
            for &(node, log) in &present {
                if !end(log).contains(needed) {
                    next.extend(self.logs[&source].starts_with(log).then(|| self.with_log(node, &self.logs[&source])));
                } else if !log.starts_with(&self.acknowledged) {
                    return Err(format!("{node} loses a write among {present:?} in {self:?}"));
                } else if self.promotions_left > 0 {
                    next.extend(self.promotions(node, self.stored.closed_after(proof, needed)));
                }
            }
        }
        Ok(next)
    }

    /// Returns the worlds in which a promotion ends after its record, and in which it succeeds.
    fn promotions(&self, node: &NodeId, closed: BTreeSet<u32>) -> [World; 2] {
        let (log, timeline) = (&self.logs[node], self.stored.timeline + 1);
        let others = Nodes::from_iter(self.logs.keys().filter(|it| *it != node).cloned());
        let agent =
            Synchronous::new(Record { timeline, closed, ..Record::first(1, node.clone(), end(log)) }, others.clone());
        let recorded = self.with(|it| (it.stored, it.promotions_left) = (agent.record.clone(), it.promotions_left - 1));
        [
            recorded
                .with_log(node, &[log, &[timeline as u8][..]].concat())
                .with(|it| it.primary = Some((agent, others))),
            recorded,
        ]
    }
}

/// Visits all states, and returns their number.
fn explore(nodes: usize, writes_left: u8, promotions_left: u8, compare: Compare) -> Result<usize, String> {
    let name = |at| NodeId::new(&format!("n{at}")).unwrap();
    let logs = (0..nodes).map(|at| (name(at), vec![1])).collect();
    let stored = Record::first(1, name(0), end(&vec![1]));
    let start = World { logs, stored, primary: None, acknowledged: vec![1], writes_left, promotions_left };
    // At first, all nodes are alike.
    let (mut seen, mut next) = (BTreeSet::new(), Vec::from(start.promotions(&name(0), BTreeSet::new())));
    while let Some(mut world) = next.pop() {
        world.acknowledge();
        if seen.insert(world.clone()) {
            world.check_closed_timelines()?;
            next.extend(match &world.primary {
                Some((agent, used)) => world.steps_with_primary(agent, used),
                None => world.steps_without_primary(compare)?,
            });
        }
    }
    Ok(seen.len())
}

#[test]
#[expect(clippy::print_stdout, reason = "shows the size of the search")]
#[ignore = "slow"]
fn no_promotion_loses_an_acknowledged_write() {
    for (nodes, writes, promotions) in [(2, 3, 4), (3, 2, 2), (3, 1, 3), (4, 2, 1)] {
        println!("{nodes} nodes: {} states", explore(nodes, writes, promotions, compare).unwrap());
    }
}

#[test]
fn the_longest_of_the_present_logs_is_not_enough() {
    let longest: Compare = |_, known, _| compare(None, known, &known.keys().cloned().collect());
    assert!(explore(3, 1, 1, longest).unwrap_err().contains("loses a write"));
}
