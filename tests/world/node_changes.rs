//! Operators add and remove nodes while the cluster runs. They start a new node when its cluster file is acknowledged,
//! and they remove only nodes that are off.

use crate::clock::{MS, SECOND};
use crate::cluster::{ClusterFile, MACHINES};
use crate::disk::Disk;
use crate::event::WorldEvent;
use crate::operators::{RequestKind, node_id};
use crate::trace::note;
use crate::world::World;
use api::control::{ControlRequest, ControlResponse, Refusal};
use cib::Generation;
use std::collections::BTreeMap;

/// Minimum number of nodes that operators leave in the cluster file.
const MIN_NODES: usize = 3;

/// Contents of the cluster file, as far as operators know.
#[derive(Debug)]
pub(crate) struct Roster {
    /// `true` if operators add and remove nodes in this world.
    pub(crate) moves: bool,
    /// Last acknowledged file and its version.
    settled: (Generation, ClusterFile),
    /// Files that operators wanted to apply, by marker.
    asked: BTreeMap<u64, ClusterFile>,
    /// Set while the result of adding or removing a node is unknown. Operators repeat the request until it succeeds.
    doubt: bool,
    /// Number of nodes that were added or removed.
    pub(crate) moved: u64,
}

impl Roster {
    pub(crate) fn new(moves: bool, file: ClusterFile) -> Roster {
        Roster { moves, settled: (Generation::default(), file), asked: BTreeMap::new(), doubt: false, moved: 0 }
    }

    /// Returns `true` if the node is in the last acknowledged file and in `file`.
    pub(crate) fn is_confirmed_member(&self, machine: usize, file: &ClusterFile) -> bool {
        self.settled.1.members[machine] && file.members[machine]
    }

    /// Records that the result of applying this file will stay unknown.
    pub(crate) fn record_unknown_result(&mut self, marker: u64) {
        self.doubt |= self.asked.get(&marker).is_some_and(|file| file.members != self.settled.1.members);
    }

    /// Returns the text of the last acknowledged file.
    pub(crate) fn acknowledged_text(&self) -> String {
        self.settled.1.text()
    }
}

impl World {
    /// Draws a request to add or remove a node. Only one such change is requested at a time.
    pub(crate) fn draw_member_change(&mut self, at: usize) -> Option<(RequestKind, ControlRequest)> {
        let file = &self.operators.file;
        if !self.operators.roster.moves
            || self.rng.u32(0..3) > 0
            || file.members != self.operators.roster.settled.1.members
        {
            return None;
        }
        let few = file.members().count() <= MIN_NODES;
        let movable = |at: &usize| if file.members[*at] { !few && !self.machines[*at].power } else { true };
        let movable: Vec<usize> = (0..self.machines.len()).filter(movable).collect();
        if movable.is_empty() {
            return None;
        }
        let machine = movable[self.rng.usize(0..movable.len())];
        let belongs = !self.operators.file.members[machine];
        if !belongs {
            self.checks.record_off(machine);
            self.send_request(at, RequestKind::Other, ControlRequest::ConfirmFenced { node: node_id(machine) });
        }
        let marker = self.operators.next_marker();
        self.operators.file = self.operators.file.with_member(marker, machine, belongs);
        note!(self, None, "NODE {}: {} requested", MACHINES[machine], if belongs { "addition" } else { "removal" });
        Some((RequestKind::File(marker), self.apply_request()))
    }

    /// Returns a request to apply the latest file.
    pub(crate) fn apply_request(&mut self) -> ControlRequest {
        let file = self.operators.file.clone();
        self.operators.roster.asked.insert(file.marker, file.clone());
        ControlRequest::apply(file.text(), None)
    }

    /// Handles the reply to a request to apply a file. `generation` is the version that was acknowledged, if any.
    pub(crate) fn handle_apply_reply(&mut self, marker: u64, response: &ControlResponse, generation: Generation) {
        let Some(file) = self.operators.roster.asked.get(&marker).cloned() else { return };
        match response {
            ControlResponse::Done { .. } if generation >= self.operators.roster.settled.0 => {
                self.operators.roster.doubt = false;
                let before = std::mem::replace(&mut self.operators.roster.settled, (generation, file)).1.members;
                let now = self.operators.roster.settled.1.members;
                for machine in 0..self.machines.len() {
                    // Do not set up a node that operators have decided to remove again since this request.
                    let wanted = now[machine] && self.operators.file.members[machine];
                    if wanted && (!before[machine] || self.machines[machine].file.is_none()) {
                        self.operators.roster.moved += 1;
                        self.install_node(machine, self.operators.roster.acknowledged_text());
                    } else if before[machine] && !now[machine] {
                        self.operators.roster.moved += 1;
                        if self.settling.is_none() && self.rng.u32(0..3) == 0 {
                            self.abandon_node(machine);
                        } else {
                            self.remove_node(machine);
                        }
                    }
                }
            }
            ControlResponse::Refused { kind: Refusal::Unknown, .. } => {
                self.operators.roster.record_unknown_result(marker)
            }
            ControlResponse::Refused { hint: Some(hint), .. }
                if hint.contains("change the arbiter when")
                    && self.settling.is_some()
                    && file.arbiter == self.operators.file.arbiter =>
            {
                self.switch_arbiter();
                self.restart_final_requests();
            }
            ControlResponse::Refused { .. } | ControlResponse::Invalid { .. } => self.handle_refused_file(file),
            _ => {}
        }
    }

    /// Handles a refused file. Operators then no longer add or remove the nodes in question. But if an earlier result
    /// is unknown, they keep the change, and switch off the nodes to remove.
    fn handle_refused_file(&mut self, file: ClusterFile) {
        if self.settling.is_some() || self.operators.file.members != file.members {
            return;
        }
        let settled = self.operators.roster.settled.1.members;
        if !self.operators.roster.doubt {
            self.operators.file.members = settled;
            return;
        }
        for machine in (0..self.machines.len()).filter(|machine| settled[*machine] && !file.members[*machine]) {
            self.fail_mains(machine);
        }
    }

    /// Sets up a node with this cluster file and an empty disk.
    pub(crate) fn install_node(&mut self, machine: usize, file: String) {
        self.power_off(machine);
        self.machines[machine].disk = Disk::default();
        self.checks.deliveries.forget_ring_numbers(machine);
        self.set_up_node(machine, file);
    }

    /// Sets up a node with its old disk. The file is used only if no state is stored there.
    pub(crate) fn set_up_node(&mut self, machine: usize, file: String) {
        note!(self, Some(machine), "NODE is set up");
        let to = &mut self.machines[machine];
        to.file = Some(file);
        to.mains_out = false;
        let boots = to.boots;
        let soon = self.rng.u64(50 * MS..3 * SECOND);
        self.clock.schedule_after(soon, WorldEvent::PowerOn { at: machine, boots });
    }

    /// Removes a node that no longer belongs to the cluster.
    fn remove_node(&mut self, machine: usize) {
        note!(self, Some(machine), "NODE is removed");
        self.power_off(machine);
        self.machines[machine].file = None;
    }

    /// Switches off a removed node, but leaves it in place, so that it is switched on again later.
    fn abandon_node(&mut self, machine: usize) {
        note!(self, Some(machine), "NODE is removed, but will be switched on again");
        self.power_off(machine);
        let boots = self.machines[machine].boots;
        self.clock.schedule_after(self.rng.u64(SECOND..8 * SECOND), WorldEvent::PowerOn { at: machine, boots });
    }

    /// Removes the nodes that are not in both the last acknowledged and the latest file. A new node among them is set
    /// up again when its file is acknowledged.
    pub(crate) fn remove_unconfirmed_nodes(&mut self) {
        for machine in 0..self.machines.len() {
            let file = &self.operators.file;
            let belongs = self.operators.roster.is_confirmed_member(machine, file);
            if !belongs && self.machines[machine].file.is_some() {
                self.remove_node(machine);
                self.checks.record_off(machine);
            }
        }
    }

    /// Returns requests that confirm the removed nodes as fenced.
    pub(crate) fn confirm_removed_nodes(&self) -> Vec<(RequestKind, ControlRequest)> {
        let gone = (0..self.machines.len()).filter(|machine| !self.operators.file.members[*machine]);
        gone.map(|machine| (RequestKind::Other, ControlRequest::ConfirmFenced { node: node_id(machine) })).collect()
    }

    /// Returns the nodes that belong to the cluster and are set up.
    pub(crate) fn installed_nodes(&self) -> impl Iterator<Item = usize> {
        self.operators.file.members().filter(|machine| self.machines[*machine].file.is_some())
    }
}
