//! The search: which steps are possible in a state, and which states are new.
//!
//! States share their hosts, and the result of an action is computed once for each state of its members.

use super::cluster::{Cluster, Members, Variant};
use super::host::{Host, Outside};
use super::laws::{self, Verdict};
use super::partition::{Effects, Partition};
use super::step::{Action, Fault, Hitch, Step};
use crate::examples::web;
use cib::{Activity, Durable, History, NodeNumbers};
use membership::Term;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Deref;
use std::rc::Rc;

/// Limits of a search. Fencings and starts have none.
#[derive(Clone, Debug)]
pub(super) struct Bound {
    /// Maximum number of new views.
    views: u8,
    /// Maximum number of faults.
    most: u8,
    /// `true` if the cluster starts the service, and fences for it.
    has_service: bool,
    /// Of this number of states, one is healed to check that the cluster recovers.
    heal_interval: usize,
    /// Kinds of faults that can happen.
    faults: Vec<Fault>,
}

impl Bound {
    /// Reads a bound such as `3 2 Service Reboot SlowDisk`: three views, and two faults of these kinds. With
    /// `Heal`, the recovery is checked from every state.
    pub(super) fn parse(text: &str) -> Bound {
        let words: Vec<&str> = text.split_whitespace().collect();
        let fault = |word: &&str| *Fault::ALL.iter().find(|it| format!("{it:?}") == *word).expect("a kind of fault");
        let faults = words[2..].iter().filter(|word| !["Service", "Heal"].contains(*word)).map(fault).collect();
        let (views, most) = (words[0].parse().expect("a number"), words[1].parse().expect("a number"));
        let heal_interval = if words.contains(&"Heal") { 1 } else { 32 };
        Bound { views, most, heal_interval, has_service: words.contains(&"Service"), faults }
    }
}

/// Shared value with its key.
pub(super) struct Keyed<T>(u64, Rc<T>);

impl<T> Clone for Keyed<T> {
    fn clone(&self) -> Keyed<T> {
        Keyed(self.0, Rc::clone(&self.1))
    }
}

impl<T> Deref for Keyed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.1
    }
}

/// Past events of a history, as far as bound and laws need it.
#[derive(Clone, Default, Hash)]
pub(super) struct Facts {
    views: u8,
    faults: u8,
    changes: usize,
    forces: u64,
    /// Set once a disk was replaced. A cluster need not survive this twice.
    has_replaced_disk: bool,
    has_granted: bool,
    pub(super) is_ticket_void: bool,
    /// Changes that were acknowledged, each with the term of the view.
    pub(super) acknowledged: BTreeSet<(usize, Term)>,
    /// Highest epoch on any disk before the cluster was healed.
    pub(super) stored_epoch: u64,
}

/// State of the cluster.
#[derive(Clone)]
pub(super) struct World {
    hosts: Vec<Keyed<Host>>,
    pub(super) outside: Keyed<Outside>,
    pub(super) facts: Facts,
    /// Numbers of the nodes in the real cluster.
    pub(super) numbers: NodeNumbers,
}

impl World {
    pub(super) fn hosts(&self) -> impl Iterator<Item = &Host> {
        self.hosts.iter().map(Deref::deref)
    }

    pub(super) fn first(&self, members: Members) -> &Host {
        &self.hosts[members.iter().next().expect("a partition has members")]
    }

    /// Returns the sets of hosts that get the same messages.
    pub(super) fn partitions(&self) -> Vec<Members> {
        let ring = |at: usize| self.hosts[at].controller.view().filter(|_| !self.hosts[at].is_deaf).map(|it| &it.ring);
        let all = || 0..self.hosts.len();
        let firsts = all().filter(|at| ring(*at).is_some() && (0..*at).all(|other| ring(other) != ring(*at)));
        firsts.map(|first| all().filter(|at| ring(*at) == ring(first)).collect()).collect()
    }

    /// Returns `true` if these are all members of their view.
    pub(super) fn is_whole(&self, members: Members) -> bool {
        self.first(members).controller.view().is_some_and(|view| view.members.len() == members.iter().count())
    }

    fn key(&self) -> u64 {
        hash(&(self.hosts.iter().map(|host| host.0).collect::<Vec<_>>(), self.outside.0, &self.facts))
    }
}

fn hash(value: &impl std::hash::Hash) -> u64 {
    use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value)
}

/// Result of an action.
#[derive(Clone)]
struct Outcome {
    hosts: Vec<(usize, Keyed<Host>)>,
    outside: Keyed<Outside>,
    effects: Effects,
}

struct Search {
    cluster: Cluster,
    bound: Bound,
    /// Disks at the beginning, for [`Fault::OldDisk`].
    snapshots: Vec<Durable>,
    hosts: BTreeMap<u64, Keyed<Host>>,
    outcomes: BTreeMap<u64, Rc<Outcome>>,
    crashes: BTreeMap<u64, Keyed<Host>>,
}

/// Examines every history within the bound, and prints its size.
///
/// # Errors
/// The first violation, with a shortest history that leads to it.
#[expect(clippy::print_stdout, reason = "the size of a search is its result")]
pub(super) fn search(variant: Variant, limits: &str) -> Verdict {
    let bound = Bound::parse(limits);
    let (hosts, outcomes, crashes) = Default::default();
    let mut search = Search { cluster: Cluster::new(variant), bound, snapshots: Vec::new(), hosts, outcomes, crashes };
    let first = search.found_cluster()?;
    // For each state: the one before it, and the step between them.
    let mut parents: BTreeMap<u64, Option<(u64, Step)>> = [(first.key(), None)].into();
    let history = |parents: &BTreeMap<u64, Option<(u64, Step)>>, last: u64| {
        let steps = std::iter::successors(parents[&last], |(before, _)| parents[before]);
        steps.map(|(_, step)| format!("\n  {step:?}")).collect::<Vec<_>>().into_iter().rev().collect::<Vec<_>>()
    };
    let (mut queue, mut depth) = (VecDeque::from([(first, 0)]), 0);
    while let Some((world, steps)) = queue.pop_front() {
        let key = world.key();
        depth = steps;
        for step in search.steps(&world) {
            let mut next = world.clone();
            let mut verdict = search.apply(&mut next, step);
            if verdict.is_ok() && parents.contains_key(&next.key()) {
                continue;
            }
            verdict = verdict.and_then(|()| laws::check(&search.cluster, &next));
            if parents.len().is_multiple_of(search.bound.heal_interval) {
                verdict = verdict.and_then(|()| search.heal(next.clone()));
            }
            verdict.map_err(|why| format!("{why}, after:{}\n  {step:?}", history(&parents, key).concat()))?;
            parents.insert(next.key(), Some((key, step)));
            queue.push_back((next, steps + 1));
        }
    }
    println!(
        "{variant:?}: {limits}: {} states, depth {depth}, {} actions, {:.1} s",
        parents.len(),
        search.outcomes.len(),
        Cluster::new(variant).start.duration_since(search.cluster.start).as_secs_f64()
    );
    Ok(())
}

impl Search {
    fn share(&mut self, host: Host) -> Keyed<Host> {
        let key = hash(&(host.key(), host.controller.progress.quorate));
        self.hosts.entry(key).or_insert_with(|| Keyed(key, Rc::new(host))).clone()
    }

    /// Returns the first state: all nodes are in one view, and the service does not run.
    fn found_cluster(&mut self) -> Result<World, String> {
        let (all, disk) = (self.cluster.all(), self.cluster.files[0].durable.clone());
        let hosts = all.iter().map(|at| self.share(Host::boot(&self.cluster, at, disk.clone(), 0, 0))).collect();
        let outside = Keyed(0, Rc::default());
        let mut world = World { hosts, outside, facts: Facts::default(), numbers: disk.numbers };
        self.apply(&mut world, Step::Act(all, Action::FormView, Hitch::None))?;
        self.snapshots = world.hosts().map(|host| host.disk.clone()).collect();
        // After two more views, every disk shows that the others have stored more than their snapshots.
        for _ in 0..2 {
            self.apply(&mut world, Step::Act(all, Action::FormView, Hitch::None))?;
        }
        Ok(World { facts: Facts::default(), ..world })
    }

    /// Returns the steps that are possible in a state, within the bound.
    fn steps(&self, world: &World) -> Vec<Step> {
        let (all, facts) = (self.cluster.all(), &world.facts);
        let mut actions: Vec<(Members, Action)> = Vec::new();
        // While a forced partition switches off the other hosts, they are switched on only to join it.
        let is_forced = |at: usize| !world.hosts[at].is_off && world.hosts[at].disk.generation.term.epoch > 0;
        let is_switching_off =
            world.hosts().any(|host| host.controller.cib.votes().voters_to_switch_off().next().is_some());
        let can_form = |members: &Members| {
            !is_switching_off || !members.iter().any(|at| world.hosts[at].is_off) || members.iter().any(is_forced)
        };
        actions.extend(
            all.subsets().filter(can_form).filter(|_| facts.views < self.bound.views).map(|it| (it, Action::FormView)),
        );
        for members in world.partitions() {
            actions.extend(self.actions(world, members).into_iter().map(|action| (members, action)));
        }
        let mut steps = Vec::new();
        for (members, action) in actions {
            if !world.is_whole(members) && !matches!(action, Action::FormView | Action::CatchUp) {
                steps.push(Step::Act(members, action, Hitch::EndedView));
                continue;
            }
            let mut hitches = vec![Hitch::None];
            if !matches!(action, Action::CatchUp | Action::Start(_)) {
                hitches
                    .extend(members.subsets().filter(|it| *it == members || it.0.is_power_of_two()).map(Hitch::Slow));
            }
            hitches.extend(members.subsets().filter(|deaf| *deaf != members).map(Hitch::Deaf));
            let has_arbiter =
                !world.first(members).controller.cib.votes().arbiters().is_empty() || action == Action::Reconfigure;
            hitches.extend((has_arbiter && members.0 < 4).then_some(Hitch::NoArbiter));
            hitches.extend(matches!(action, Action::Fence(_)).then_some(Hitch::LateResult));
            steps.extend(hitches.into_iter().map(|hitch| Step::Act(members, action, hitch)));
        }
        for one in all.iter().filter(|at| !world.hosts[*at].is_off).map(Members::one) {
            steps.extend([Fault::Reboot, Fault::Restart].map(|fault| Step::Crash(one, fault)));
            if !facts.has_replaced_disk && !self.has_only_copy(world, one) {
                steps.extend([Fault::LostDisk, Fault::OldDisk].map(|fault| Step::Crash(one, fault)));
            }
        }
        steps.push(Step::Crash(all, Fault::FullStop));
        steps.retain(|step| {
            // After the last view, a fault can only prevent something. The decisions of an operator still matter.
            let views = facts.views + u8::from(matches!(step, Step::Act(_, Action::FormView, _)));
            views < self.bound.views
                || matches!(step, Step::Act(_, Action::Start(_) | Action::Fence(_), Hitch::EndedView))
                || step.faults().all(|fault| matches!(fault, Fault::Force | Fault::Change))
        });
        steps.retain(|step| {
            step.faults().all(|fault| self.bound.faults.contains(&fault))
                && usize::from(facts.faults) + step.faults().count() <= usize::from(self.bound.most)
        });
        steps
    }

    /// Returns `true` if a host has acknowledged a change that no other disk has. Nothing protects such a change.
    fn has_only_copy(&self, world: &World, host: Members) -> bool {
        let others = || world.hosts().enumerate().filter(|(at, _)| !host.has(*at));
        let has_copy =
            |change: usize| others().any(|(_, it)| it.disk.overrides.nodes.contains_key(&self.cluster.names[change]));
        world.facts.acknowledged.iter().any(|(change, _)| !has_copy(*change))
    }

    /// Returns what the members of a partition can do.
    fn actions(&self, world: &World, members: Members) -> Vec<Action> {
        let (controller, facts) = (&world.first(members).controller, &world.facts);
        let Some(synced) = controller.synced() else { return Vec::new() };
        let (cib, quorum) = (&controller.cib, &synced.quorum);
        let nodes = || self.cluster.names.iter().chain(&self.cluster.remote).enumerate();
        let has_dc = members.iter().any(|at| self.cluster.names[at] == synced.dc);
        let is_behind = members.iter().any(|at| world.hosts[at].is_slow || world.hosts[at].result.is_some());
        let mut doubtful = cib.cluster().nodes_in_doubt();
        doubtful.extend(cib.votes().voters_to_switch_off().cloned());
        let mut possible = vec![
            (Action::CatchUp, is_behind || !cib.votes().arbiters().is_empty()),
            (Action::Connect, world.outside.remote.is_booting),
            (Action::Shrink, has_dc && controller.wanted_electorate().is_some_and(|(_, grows)| !grows)),
            (Action::Change(facts.changes), quorum.quorate && facts.changes < 2),
            (Action::Reconfigure, quorum.quorate && cib.durable.text != self.cluster.other_file.text),
            (Action::Revoke, quorum.quorate && cib.durable.revoked.is_empty()),
            (Action::GrantTicket, quorum.quorate && !facts.has_granted),
        ];
        let may_force = !quorum.quorate && world.is_whole(members);
        possible.extend([false, true].map(|fence| (Action::Force(facts.forces + 1, fence), may_force)));
        let is_stopped = |history: &History| history.activity() == Activity::Inactive && history.pending.is_empty();
        let is_free = |node| {
            cib.online_incarnation(node).is_none()
                || cib.cluster().is_vote_only(node)
                || cib.history(node, &web()).is_some_and(is_stopped)
        };
        let may_start = self.bound.has_service
            && has_dc
            && quorum.quorate
            && doubtful.is_empty()
            && nodes().all(|(_, node)| is_free(node));
        for (at, node) in nodes() {
            let (is_remote, is_target) = (cib.config.is_remote(node), doubtful.contains(node));
            possible.push((Action::FenceRemote, is_remote && has_dc && quorum.quorate && !is_target));
            let may_fence = quorum.quorate && self.bound.has_service || quorum.opponent.as_ref() == Some(node);
            let is_new = members.iter().all(|at| world.hosts[at].result.is_none());
            possible.push((Action::Fence(at), has_dc && is_target && may_fence && is_new));
            let can_run = (members.has(at) || is_remote)
                && cib.online_incarnation(node).is_some()
                && !cib.cluster().is_vote_only(node);
            possible.push((Action::Start(at), may_start && can_run && !cib.status.nodes[node].leaving));
            possible.extend(members.iter().map(|by| (Action::Leave(at, by), members.has(at) && is_free(node))));
        }
        possible.into_iter().filter_map(|(action, is_possible)| is_possible.then_some(action)).collect()
    }

    fn apply(&mut self, world: &mut World, step: Step) -> Verdict {
        let facts = &mut world.facts;
        facts.faults += u8::try_from(step.faults().count()).expect("at most two");
        match step {
            Step::Crash(hosts, fault) => {
                facts.has_replaced_disk |= matches!(fault, Fault::LostDisk | Fault::OldDisk);
                facts.is_ticket_void |= fault == Fault::FullStop && facts.has_granted;
                hosts.iter().for_each(|at| self.crash(world, at, fault, false));
                Ok(())
            }
            Step::Act(members, action, hitch) => {
                facts.views += u8::from(action == Action::FormView);
                facts.changes += usize::from(matches!(action, Action::Change(_)));
                facts.forces += u64::from(matches!(action, Action::Force(..)));
                facts.has_granted |= action == Action::GrantTicket;
                let outcome = self.act(world, members, action, hitch);
                let Outcome { hosts, outside, effects } = &*outcome;
                hosts.iter().for_each(|(at, host)| world.hosts[*at] = host.clone());
                world.outside = outside.clone();
                world.facts.acknowledged.extend(&effects.acknowledged);
                effects.rebooted.iter().for_each(|at| self.crash(world, at, Fault::Reboot, world.hosts[at].is_off));
                effects.switched_off.iter().for_each(|at| self.crash(world, at, Fault::Reboot, true));
                effects.violation.clone().map_or(Ok(()), Err)
            }
        }
    }

    fn act(&mut self, world: &World, members: Members, action: Action, hitch: Hitch) -> Rc<Outcome> {
        let key =
            hash(&(members.iter().map(|at| world.hosts[at].0).collect::<Vec<_>>(), world.outside.0, action, hitch));
        if let Some(known) = self.outcomes.get(&key) {
            return Rc::clone(known);
        }
        let hosts = members.iter().map(|at| (at, Host::clone(&world.hosts[at]))).collect();
        let mut partition = Partition::new(&self.cluster, hosts, Outside::clone(&world.outside));
        partition.run(action, hitch);
        let Partition { hosts, outside, effects, .. } = partition;
        // Otherwise, each refused order would lead to a new state, which has counted one more message.
        let has_changed =
            outside.key() != world.outside.0 || hosts.iter().any(|(at, host)| host.key() != world.hosts[*at].key());
        let hosts = hosts.into_iter().filter(|_| has_changed).map(|(at, host)| (at, self.share(host))).collect();
        let outcome = Rc::new(Outcome { hosts, outside: Keyed(outside.key(), Rc::new(outside)), effects });
        self.outcomes.insert(key, Rc::clone(&outcome));
        outcome
    }

    fn crash(&mut self, world: &mut World, at: usize, fault: Fault, is_off: bool) {
        let (cluster, host) = (&self.cluster, &world.hosts[at]);
        let key = hash(&(host.0, fault as u8, is_off));
        if !self.crashes.contains_key(&key) {
            let with_disk = |disk: &Durable, number| {
                Host::boot(cluster, at, disk.clone(), number, host.controller.incarnation.0 + 1)
            };
            let host = match fault {
                Fault::Restart => host.restart(cluster, at),
                Fault::LostDisk => with_disk(&cluster.files[if at == 0 { 2 } else { 0 }].durable, 0),
                Fault::OldDisk => with_disk(&self.snapshots[at], self.snapshots[at].generation.term.view + 3),
                _ => Host { is_off, ..host.reboot(cluster, at) },
            };
            let host = self.share(host);
            self.crashes.insert(key, host);
        }
        world.hosts[at] = self.crashes[&key].clone();
        if world.outside.remote.ballot.members.contains_key(&self.cluster.names[at]) {
            let mut outside = Outside::clone(&world.outside);
            outside.remote.ballot.remove_member(&self.cluster.names[at]);
            world.outside = Keyed(outside.key(), Rc::new(outside));
        }
    }

    /// Ends all faults. All nodes must then join, and the cluster must survive the loss of one node.
    fn heal(&mut self, mut world: World) -> Verdict {
        let all = self.cluster.all();
        world.facts.stored_epoch = world.hosts().map(|host| host.disk.generation.term.epoch).max().unwrap_or(0);
        // A node that leaves returns with a new daemon.
        let leaves = |at: &usize| {
            world.hosts().any(|it| {
                it.controller.cib.status.nodes.get(&self.cluster.names[*at]).is_some_and(|it| it.leaving)
                    || it.controller.is_leaving
            })
        };
        for at in all.iter().filter(leaves).collect::<Vec<_>>() {
            self.crash(&mut world, at, Fault::Reboot, false);
        }
        let after = |why| format!("{why} when all faults have ended");
        for action in [Action::FormView, Action::CatchUp, Action::Connect] {
            self.apply(&mut world, Step::Act(all, action, Hitch::None)).map_err(after)?;
        }
        laws::check(&self.cluster, &world).and_then(|()| laws::all_nodes_join(&self.cluster, &world)).map_err(after)?;
        // The first node never has most of the votes.
        let rest = all.without(0);
        self.apply(&mut world, Step::Act(rest, Action::FormView, Hitch::None)).map_err(after)?;
        let continues = world.first(rest).controller.synced().is_some_and(|synced| synced.quorum.keeps_services());
        if continues { Ok(()) } else { Err(after("the cluster does not survive the loss of a node".to_owned())) }
    }
}
