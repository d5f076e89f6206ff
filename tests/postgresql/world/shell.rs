//! Runs the outputs of an instance on the model. Other hosts and faults can act between any two.

use super::{SECOND, Tick, Violation, World};
use crate::model::data::{Data, SEGMENT};
use crate::model::{At, Condition, Settings};
use postgresql::{
    Chore, Endpoint, Error, Input, Instance, LastRole, Mark, Options, Output, Publication, Remains, Repair,
    Replicating, Result, SlotChange,
};
use std::collections::VecDeque;

pub(super) struct Agent {
    instance: Instance,
    outputs: VecDeque<Output>,
    results: VecDeque<Input>,
    /// Inputs that wait until all results are handled.
    pub(super) events: VecDeque<Input>,
    /// Running repair, and the time of its end.
    repair: Option<(Repair, Tick)>,
    /// Checkpoints that were requested.
    checkpoints: Vec<u64>,
    /// Version of the attributes that it knows of.
    version: u64,
    /// `true` while a server that it has started as a standby has not been seen to end.
    pub(super) has_server: bool,
    /// Last upstream that it has chosen.
    pub(super) upstream: Option<At>,
    /// Result of its monitor.
    pub(super) has_failed: bool,
}

impl Agent {
    pub(super) fn new(world: &World, at: At) -> Agent {
        let node = &world.nodes[at];
        let (name, data, continues_alone) = ("db".to_owned(), "data".into(), world.continues_alone);
        let options = Options { name, node: node.name.clone(), data, port: at as u16, continues_alone };
        Agent {
            instance: Instance::new(world.instant(), options, node.files.handover.clone()),
            outputs: VecDeque::new(),
            results: VecDeque::new(),
            events: VecDeque::new(),
            repair: None,
            checkpoints: Vec::new(),
            version: 0,
            has_server: false,
            upstream: None,
            has_failed: false,
        }
    }
}

/// Returns the host of a server. Its port is its index.
pub(super) fn host_of(endpoint: &Endpoint) -> At {
    endpoint.port.into()
}

pub(super) fn failure(text: &str) -> Error {
    Error::Program(text.to_owned())
}

impl World {
    pub(super) fn agent(&mut self, at: At) -> &mut Agent {
        self.nodes[at].agent.as_mut().expect("it runs")
    }

    pub(super) fn run_agent(&mut self, at: At) -> std::result::Result<(), Violation> {
        if self.nodes[at].agent.is_none() {
            return Ok(());
        }
        self.finish_background_work(at)?;
        while self.rng.u8(..10) > 0 {
            if let Some(output) = self.agent(at).outputs.pop_front() {
                if matches!(output, Output::Promote { .. }) && self.is_replaying(at) {
                    self.agent(at).outputs.push_front(output);
                    break;
                }
                let result = self.run_output(at, output)?;
                self.agent(at).results.extend(result);
                continue;
            }
            let (now, version) = (self.instant(), self.version);
            let agent = self.agent(at);
            let input = match agent.results.pop_front().or_else(|| agent.events.pop_front()) {
                Some(input) => input,
                None if std::mem::replace(&mut agent.version, version) != version => Input::Wake,
                None if agent.instance.deadline().is_some_and(|due| due <= now) => Input::Wake,
                None => break,
            };
            agent.outputs.extend(agent.instance.step(now, input));
        }
        Ok(())
    }

    fn is_replaying(&mut self, at: At) -> bool {
        let running = self.servers.hosts[at].running().filter(|it| it.0.condition != Condition::Hung);
        running.is_some_and(|(it, data)| it.replayed < data.log.len() && data.find_gap(it.replayed).is_none())
    }

    fn run_output(&mut self, at: At, output: Output) -> std::result::Result<Option<Input>, Violation> {
        let is_writable = self.servers.hosts[at].is_primary() && self.servers.hosts[at].is_open();
        let result = match output {
            Output::ReadCluster => Input::Cluster(self.has_daemon(at).then(|| self.snapshot(at))),
            Output::ReadManaged => Input::Managed(self.has_daemon(at)),
            Output::Observe(look) => Input::Observed(self.observe(at, &look)),
            Output::Configure(replicating) => {
                return Ok(self.configure(at, &replicating).err().map(|why| Input::Failed(Chore::Configuration, why)));
            }
            Output::Start { .. } => Input::Started(self.start_standby(at)),
            Output::Store(record) => {
                self.trace(|| format!("n{at} stores {record:?}"));
                let is_stored = self.is_member(at) && self.has_quorum();
                // The reply can be lost.
                if is_stored || self.is_member(at) && self.rng.bool() {
                    self.note_record(&record);
                    (self.record, self.version) = (Some(record), self.version + 1);
                }
                Input::Stored(is_stored.then_some(()).ok_or(failure("no quorum")))
            }
            Output::Promote { replicating, skipped, .. } => {
                let configured = self.configure(at, &replicating);
                let standby = self.servers.hosts[at].running().filter(|(it, data)| {
                    it.replayed == data.log.len() && data.last_role == LastRole::Standby && configured.is_ok()
                });
                let Some((_, data)) = standby else { return Ok(Some(Input::Promoted(Err(failure("no standby"))))) };
                data.histories.extend(skipped);
                let history = self.servers.promote(at);
                self.on_promoted(at).map(|()| Input::Promoted(Ok(history)))?
            }
            Output::Resume(replicating, end) => match self.configure(at, &replicating) {
                Ok(()) => {
                    self.servers.start(at, true);
                    let history = self.servers.hosts[at].data.as_ref().expect("it runs").history(end);
                    self.on_promoted(at).map(|()| Input::Promoted(Ok(history)))?
                }
                Err(why) => Input::Promoted(Err(why)),
            },
            Output::ShutDown => {
                self.servers.stop(at);
                let data = self.servers.hosts[at].data.as_ref();
                let remains = data.map(|it| Remains {
                    slots: None,
                    checkpoint: it.position(it.last().index).lsn,
                    ready: it.ready(),
                });
                Input::ShutDown(Ok(()), remains.unwrap_or_default())
            }
            Output::Publish(publication) => Input::Published(self.publish(at, publication)),
            other => {
                self.run_without_result(at, other, is_writable);
                return Ok(None);
            }
        };
        Ok(Some(result))
    }

    fn run_without_result(&mut self, at: At, output: Output, is_writable: bool) {
        match (output, self.servers.hosts[at].data.as_mut()) {
            (Output::ChangeSlots(changes), Some(data)) => {
                for (name, change) in changes {
                    match change {
                        SlotChange::Create { .. } => data.create_slot(name),
                        SlotChange::Advance(lsn) => drop(data.slots.insert(name, (lsn.0 / SEGMENT) as usize)),
                        SlotChange::Drop => drop(data.slots.remove(&name)),
                    }
                }
            }
            (Output::Mark(marks), Some(data)) => {
                for (name, mark) in marks {
                    data.marks.remove(&name);
                    data.marks.extend((mark != Mark::None).then_some((name, mark == Mark::Ready)));
                }
            }
            (Output::SwitchSegment, _) if is_writable => self.servers.switch_segment(at),
            (Output::Checkpoint(number), _) => self.agent(at).checkpoints.push(number),
            (Output::Repair(repair), _) => {
                self.servers.stop(at);
                self.nodes[at].files.is_damaged |= matches!(repair, Repair::Rewind(..));
                self.agent(at).repair = Some((repair, self.now + self.rng.u32(..3 * SECOND)));
            }
            (Output::Keep(handover), _) if self.nodes[at].until.disk_full <= self.now => {
                self.nodes[at].files.handover = handover
            }
            (Output::Reply(_, result), _) => {
                self.trace(|| format!("n{at} replies {result:?}"));
                self.on_reply(at, result.is_ok());
            }
            (Output::Log(line), _) => self.trace(|| format!("n{at}: {line}")),
            _ => {}
        }
    }

    fn configure(&mut self, at: At, replicating: &Replicating) -> Result {
        let settings = match replicating {
            Replicating::From(upstream, _) => {
                Settings { upstream: upstream.as_ref().map(host_of), standbys: [at].into() }
            }
            Replicating::To(standbys, _) => Settings {
                upstream: None,
                standbys: self.all().filter(|it| standbys.contains(&self.nodes[*it].name)).collect(),
            },
        };
        self.agent(at).upstream = settings.upstream;
        if settings != self.servers.hosts[at].settings && self.nodes[at].until.disk_full > self.now {
            return Err(failure("the disk is full"));
        }
        self.servers.hosts[at].settings = settings;
        Ok(())
    }

    fn start_standby(&mut self, at: At) -> Result<bool> {
        let data = self.servers.hosts[at].data.as_mut().ok_or(failure("no data"))?;
        let (timeline, may_lack_snapshot) = (data.last().timeline, data.last_role != LastRole::StoppedPrimary);
        data.histories.retain(|it| *it <= timeline);
        self.trace(|| format!("n{at} starts its server"));
        self.servers.start(at, false);
        self.servers.hosts[at].process.as_mut().expect("it runs").lacks_snapshot =
            may_lack_snapshot && self.now < self.busy_until && self.rng.u8(..4) == 0 && self.primary().is_some();
        self.agent(at).has_server = true;
        Ok(false)
    }

    fn publish(&mut self, at: At, publication: Publication) -> bool {
        self.agent(at).has_failed = publication.failure.is_some();
        if !self.is_member(at) {
            return false;
        }
        let old = self.nodes[at].attributes.as_ref();
        if old.is_none_or(|old| (&old.report, old.score) != (&publication.report, publication.score)) {
            let (report, score) = (&publication.report, publication.score);
            let (state, problem) = (report.replication.state, &report.replication.problem);
            self.trace(|| format!("n{at} reports {state:?} {score:?} {:?} {problem:?}", report.data));
            self.version += 1;
        }
        self.nodes[at].attributes = Some(publication);
        true
    }

    fn finish_background_work(&mut self, at: At) -> std::result::Result<(), Violation> {
        if !self.agent(at).checkpoints.is_empty() && self.rng.u8(..) < 30 {
            let is_written = self.primary() == Some(at);
            if is_written {
                self.servers.checkpoint(at);
            }
            let (agent, result) = (self.agent(at), is_written.then_some(()).ok_or(failure("no primary")));
            agent.events.extend(agent.checkpoints.drain(..).map(|it| Input::Checkpointed(it, result.clone())));
        }
        let now = self.now;
        if let Some((repair, _)) = self.agent(at).repair.take_if(|it| it.1 <= now) {
            let result = self.repair(at, &repair).map(|()| None);
            self.agent(at).events.push_back(Input::Repaired(result));
            self.check_repair(at)?;
        }
        Ok(())
    }

    fn repair(&mut self, at: At, repair: &Repair) -> Result {
        let data = match repair {
            Repair::Create => Data::new(self.rng.u64(..)),
            Repair::Trim(end) => {
                let own = self.servers.hosts[at].data.clone().filter(|it| it.position(it.log.len()) == *end);
                Data { has_part: false, ..own.ok_or(failure("the log is longer"))? }
            }
            Repair::Restart | Repair::Restore => unreachable!("the model has no cause for {repair:?}"),
            Repair::Fetch(history, (from, to)) => {
                let mut numbers = from.0 / SEGMENT..to.0 / SEGMENT;
                let is_fetched =
                    numbers.all(|it| self.servers.fetch(at, &history.segment_name(it, SEGMENT), it as usize));
                return is_fetched.then_some(()).ok_or(failure("the archive lacks a segment"));
            }
            Repair::Rewind(source, _) | Repair::Copy(source, _) => {
                let from = host_of(source);
                let is_usable = self.primary() == Some(from) && self.servers.reaches(at, from);
                if !is_usable || self.nodes[at].until.disk_full > self.now {
                    // A rewind may have changed files.
                    self.nodes[at].files.is_damaged &= matches!(repair, Repair::Copy(..)) || self.rng.bool();
                    return Err(failure("the connection has failed"));
                }
                self.servers.checkpoint(from);
                let source = self.servers.hosts[from].data.as_ref().expect("it runs");
                match (repair, &self.servers.hosts[at].data) {
                    (Repair::Rewind(..), Some(own)) => {
                        (self.counts.rewinds, self.nodes[at].files.is_damaged) = (self.counts.rewinds + 1, false);
                        own.rewind(source).ok_or(failure("a segment is missing"))?
                    }
                    _ => {
                        self.counts.copies += 1;
                        source.copy()
                    }
                }
            }
        };
        (self.servers.hosts[at].data, self.nodes[at].files.is_damaged) = (Some(data), false);
        Ok(())
    }
}
