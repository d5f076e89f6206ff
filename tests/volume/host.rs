//! Hosts, with the shell of the agent and its handlers. Each takes one small step at a time, so that anything can
//! happen between a read of the record, a read of the device, and the action.

use crate::drbd::{Copy, Drbd, Resync};
use crate::world::World;
use api::volume::Record;
use config::NodeId;
use std::collections::VecDeque;
use volume::{
    Action, Connection, Disk, Goal, Handler, Input, Instance, Mount, Observation, Output, Publication, Snapshot,
};

/// Process of a handler.
pub struct Call {
    handler: Handler,
    /// Connection for which DRBD has called it.
    session: u32,
    stage: Stage,
}

enum Stage {
    Begun,
    Read(Option<Record>),
    Decided(Record),
    Exits(bool),
}

/// Supervisor of the agent.
pub struct Agent {
    pub instance: Instance,
    pub inputs: VecDeque<Input>,
    outputs: VecDeque<Output>,
    /// State of the cluster, if the host is read next.
    snapshot: Option<Option<Snapshot>>,
    /// `true` while a promotion waits for its handler.
    awaits_handler: bool,
    pub publication: Publication,
    pub reply: Option<Result<(), String>>,
}

pub struct Host {
    pub name: NodeId,
    pub is_on: bool,
    /// Copies that are not attached.
    pub copies: Vec<Copy>,
    pub is_disk_broken: bool,
    proven: Option<u64>,
    pub drbd: Option<Drbd>,
    pub mount: Mount,
    /// `true` while a service writes.
    pub has_writer: bool,
    pub agent: Option<Agent>,
    pub calls: Vec<Call>,
}

impl Agent {
    pub fn new(instance: Instance) -> Agent {
        let (inputs, outputs, publication) = Default::default();
        Agent { instance, inputs, outputs, snapshot: None, awaits_handler: false, publication, reply: None }
    }
}

impl Host {
    pub fn new(name: NodeId) -> Host {
        let (copies, calls, mount) = Default::default();
        Host {
            name,
            is_on: true,
            copies,
            is_disk_broken: false,
            proven: None,
            drbd: None,
            mount,
            has_writer: false,
            agent: None,
            calls,
        }
    }

    pub fn cut_power(&mut self) {
        self.copies.extend(self.drbd.take().map(|it| it.copy));
        (self.is_on, self.agent, self.mount, self.has_writer) = (false, None, Mount::Absent, false);
        self.calls.clear();
        self.proven = None;
    }

    pub fn all_copies(&self) -> impl Iterator<Item = &Copy> {
        self.copies.iter().chain(self.drbd.iter().map(|it| &it.copy))
    }
}

impl World {
    /// Takes one step of an agent.
    pub fn run_agent(&mut self, at: usize) -> Result<(), String> {
        let Some(mut agent) = self.hosts[at].agent.take() else { return Ok(()) };
        let result = self.step_agent(at, &mut agent);
        self.hosts[at].agent = Some(agent);
        result
    }

    fn step_agent(&mut self, at: usize, agent: &mut Agent) -> Result<(), String> {
        if let Some(cluster) = agent.snapshot.take() {
            let host = &self.hosts[at];
            let (device, stored) =
                (host.drbd.as_ref().map(|it| it.state), host.all_copies().map(|it| it.name.clone()).collect());
            let obstacle = host.is_disk_broken.then(|| "has no disk".to_owned());
            let seen = Observation {
                cluster,
                device,
                mount: host.mount,
                proven: host.proven,
                stored,
                obstacle,
                wall_ms: 1 + self.tick * 100,
            };
            agent.outputs.extend(agent.instance.step(self.now(), Input::Observed(Box::new(seen))));
            return Ok(());
        }
        match agent.outputs.pop_front() {
            Some(Output::Observe) => agent.snapshot = Some(self.snapshot(at)),
            Some(Output::Publish(publication)) => {
                self.publish(at, &publication);
                agent.publication = publication;
            }
            Some(Output::Reply(result)) => agent.reply = Some(result),
            Some(Output::Run(action)) => match self.run_action(at, agent, &action)? {
                Some(result) => {
                    if !matches!(action, Action::Store(_)) || result.is_err() {
                        self.trace(at, || format!("{action}: {result:?}"));
                    }
                    agent.outputs.extend(agent.instance.step(self.now(), Input::Done(result)));
                }
                None => agent.outputs.push_front(Output::Run(action)),
            },
            None => {
                let is_due = agent.instance.deadline().is_some_and(|it| it <= self.now()) || self.random.u8(..40) == 0;
                let input = agent.inputs.pop_front().or(is_due.then_some(Input::Wake));
                agent.outputs.extend(input.into_iter().flat_map(|it| agent.instance.step(self.now(), it)));
            }
        }
        Ok(())
    }

    /// Returns the result of an action; `None` while it blocks.
    fn run_action(
        &mut self,
        at: usize,
        agent: &mut Agent,
        action: &Action,
    ) -> Result<Option<Result<(), String>>, String> {
        let host = &mut self.hosts[at];
        match action {
            Action::Store(record) => return Ok(Some(self.store(at, record))),
            Action::Create(_) | Action::Attach(_) | Action::Extend(_) if host.is_disk_broken => {
                return Ok(Some(Err("has an error of its disk".to_owned())));
            }
            Action::Create(name) => host.copies.push(Copy::new(name.clone())),
            Action::Delete(name) => host.copies.retain(|it| it.name != *name),
            Action::Attach(_) if host.drbd.is_some() => {
                return Err("a disk is attached to an existing device".to_owned());
            }
            Action::Attach(name) => {
                let Some(found) = host.copies.iter().position(|it| it.name == *name) else {
                    return Ok(Some(Err("cannot find its copy".to_owned())));
                };
                (host.drbd, host.proven) = (Some(Drbd::attach(host.copies.remove(found))), None);
            }
            _ => {
                let Some(mut drbd) = host.drbd.take() else { return Err(format!("without a device, it {action}")) };
                let result = self.change_device(at, agent, &mut drbd, action);
                match action {
                    Action::Down { keeps_proof } => {
                        self.hosts[at].proven = keeps_proof.then_some(drbd.copy.name.copy);
                        self.hosts[at].copies.push(drbd.copy);
                    }
                    _ => self.hosts[at].drbd = Some(drbd),
                }
                return result;
            }
        }
        Ok(Some(Ok(())))
    }

    fn change_device(
        &mut self,
        at: usize,
        agent: &mut Agent,
        drbd: &mut Drbd,
        action: &Action,
    ) -> Result<Option<Result<(), String>>, String> {
        let other = self.find_peer(at, drbd);
        let mut peer = other.and_then(|it| self.hosts[it].drbd.take());
        let result = self.change_pair(at, agent, drbd, peer.as_mut(), action);
        other.into_iter().for_each(|it| self.hosts[it].drbd = peer.take());
        result
    }

    fn change_pair(
        &mut self,
        at: usize,
        agent: &mut Agent,
        drbd: &mut Drbd,
        mut peer: Option<&mut Drbd>,
        action: &Action,
    ) -> Result<Option<Result<(), String>>, String> {
        let (host, numbers) = (&mut self.hosts[at], &mut self.numbers);
        let is_blocked = drbd.state.is_suspended || drbd.state.is_connected() && peer.is_none();
        let is_readable = drbd.state.disk == Disk::UpToDate || drbd.state.has_equal_peer();
        match action {
            Action::Format | Action::Mount | Action::Grow | Action::Unmount if is_blocked => return Ok(None),
            Action::Format | Action::Mount | Action::Grow if !is_readable => {
                return Ok(Some(Err("has an I/O error".to_owned())));
            }
            Action::Extend(name) => drbd.copy.name = name.clone(),
            Action::Down { .. } => self.acknowledged.extend(peer.and_then(|it| drbd.leave(it, numbers))),
            Action::Connect(link) => {
                let mut copies = [(&host.name, drbd.copy.name.copy), (&link.peer.node, link.peer.copy)];
                copies.sort();
                (drbd.secret, drbd.discards) = (format!("{copies:?}"), link.discards);
                drbd.state.connection = Connection::Connecting;
                self.targets[at] = Some(link.peer.node.clone());
            }
            Action::Disconnect => self.acknowledged.extend(drbd.lose_peer(Connection::StandAlone, numbers)),
            Action::SkipFirstCopy => match peer.filter(|it| it.has_disk() && drbd.has_disk()) {
                Some(peer) => drbd.skip_first_copy(peer, numbers),
                None => return Ok(Some(Err("is not connected".to_owned()))),
            },
            Action::Promote { is_forced } => {
                if drbd.needs_handler() && !is_forced && !std::mem::replace(&mut agent.awaits_handler, true) {
                    drbd.calls.push((Handler::FencePeer, 0));
                }
                if agent.awaits_handler && !(host.calls.is_empty() && drbd.calls.is_empty()) || is_blocked {
                    return Ok(None);
                } else if std::mem::take(&mut agent.awaits_handler) && drbd.needs_handler() {
                    return Ok(Some(Err("is refused by its handler".to_owned())));
                }
                return Ok(Some(drbd.promote(peer, *is_forced, numbers)));
            }
            Action::Demote => drbd.demote(peer),
            Action::Format | Action::Grow => {
                let size = peer.iter().map(|it| it.copy.name.size).fold(drbd.copy.name.size, u64::min);
                for it in [Some(drbd), peer.take()].into_iter().flatten().filter(|it| it.has_disk()) {
                    it.copy.file_system = size;
                    it.copy.writes.retain(|_| *action == Action::Grow);
                }
            }
            Action::Mount => {
                let seen = if drbd.has_disk() { &drbd.copy } else { peer.map_or(&drbd.copy, |it| &it.copy) };
                if seen.file_system == 0 || !self.acknowledged.is_subset(&seen.writes) {
                    let lost = Vec::from_iter(self.acknowledged.difference(&seen.writes));
                    return Err(format!("{} has mounted a copy without the acknowledged writes {lost:?}", host.name));
                }
                host.mount = Mount::Writable;
                self.count("mounts");
            }
            Action::Unmount => (host.mount, host.has_writer) = (Mount::Absent, false),
            Action::Detach => {
                (host.has_writer, drbd.in_flight) = (false, None);
                drbd.lose_disk(peer, numbers);
                self.count("evictions");
            }
            Action::Resume => {
                (drbd.state.is_suspended, host.mount) =
                    (false, if host.mount == Mount::Absent { host.mount } else { Mount::Unusable });
                self.acknowledged.extend(drbd.in_flight.take());
            }
            Action::Compare if drbd.state.is_mirrored() => drbd.state.connection = Connection::Comparing,
            _ => return Ok(Some(Err("is refused by DRBD".to_owned()))),
        }
        Ok(Some(Ok(())))
    }

    /// Starts the handlers that DRBD has called, and takes one step of one of them.
    pub fn run_handlers(&mut self, at: usize) {
        let host = &mut self.hosts[at];
        let called = host.drbd.iter_mut().flat_map(|it| it.calls.drain(..));
        host.calls.extend(called.map(|(handler, session)| Call { handler, session, stage: Stage::Begun }));
        if host.calls.is_empty() {
            return;
        }
        let mut call = host.calls.swap_remove(self.random.usize(..host.calls.len()));
        let device = host.drbd.as_ref().map(|it| it.state).filter(|it| call.handler.is_awaited(it));
        call.stage = match (call.stage, device) {
            (Stage::Begun, _) => Stage::Read(self.snapshot(at).and_then(|it| it.record)),
            (Stage::Read(_), None) => Stage::Exits(false),
            (Stage::Read(None), _) => Stage::Begun,
            (Stage::Read(Some(record)), Some(device)) => {
                call.handler.decide(&host.name, &record, &device).map_or(Stage::Exits(false), Stage::Decided)
            }
            (Stage::Decided(record), _) => self.store(at, &record).map_or(Stage::Begun, |()| Stage::Exits(true)),
            (Stage::Exits(consents), _) => {
                return self.end_handler(at, &Call { stage: Stage::Begun, ..call }, consents);
            }
        };
        self.hosts[at].calls.push(call);
    }

    fn end_handler(&mut self, at: usize, call: &Call, consents: bool) {
        self.trace(at, || format!("{:?} consents: {consents}", call.handler));
        self.with_pair(at, |world, drbd, peer| match (call.handler, peer) {
            // DRBD ignores the result if it has connected meanwhile.
            (Handler::FencePeer, _) if consents => world.acknowledged.extend(drbd.exclude_peer(&mut world.numbers)),
            (Handler::FencePeer, _) => {}
            _ if drbd.session != call.session || drbd.resync != Some(Resync::AwaitsHandler) => {}
            (_, Some(peer)) if consents => drbd.continue_resync(peer),
            _ => world.acknowledged.extend(drbd.lose_peer(Connection::StandAlone, &mut world.numbers)),
        });
    }

    /// Starts a supervisor, which gets a request.
    pub fn start_agent(&mut self, at: usize, goal: Goal) {
        let mut agent = Agent::new(Instance::new(self.now(), self.options(at)));
        agent.inputs.push_back(Input::Request(goal));
        self.hosts[at].agent = Some(agent);
    }
}
