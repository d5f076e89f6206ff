//! Operators force quorum when too few nodes are left. Most of them first switch off the other nodes. The rest let the
//! cluster fence those nodes, so two partitions may be quorate for a while. Even then, nothing may run twice, each
//! history must keep its acknowledged changes, and no history may silently replace another. When the partitions meet,
//! the higher epoch wins, and the other nodes join it by themselves.

use crate::cluster::MACHINES;
use crate::operators::RequestKind;
use crate::trace::note;
use crate::world::World;
use api::control::ControlRequest;
use config::NodeId;
use std::collections::BTreeSet;

/// Maximum number of times that quorum is forced in one world.
pub(crate) const MAX_FORCED_QUORUM: u32 = 3;

impl World {
    /// Draws a request to force quorum, if the node lacks quorum.
    pub(crate) fn draw_forced_quorum(&mut self, at: usize) -> Option<(RequestKind, ControlRequest)> {
        if self.operators.forces == 0 || !self.lacks_quorum(at) || self.rng.bool() {
            return None;
        }
        let daemon = self.machines[at].daemon.as_ref()?;
        let given_up: BTreeSet<NodeId> = daemon.node.cib().cluster().nodes_to_give_up();
        self.operators.forces -= 1;
        let looks = self.rng.u32(0..3) > 0;
        self.checks.jobs.is_forced = true;
        note!(self, Some(at), "QUORUM forced without {given_up:?}, {}", if looks { "all off" } else { "unconfirmed" });
        if looks {
            let off: Vec<usize> = (0..self.machines.len()).filter(|it| given_up.contains(MACHINES[*it])).collect();
            for machine in off {
                self.power_off_for_long(machine);
                self.checks.record_off(machine);
            }
        }
        Some((RequestKind::Force, ControlRequest::ForceQuorum { given_up, fence: !looks }))
    }

    /// Returns a request to force quorum if no other way is left: a removal was interrupted, so the removed node has a
    /// vote but cannot join. All other nodes are in the view, and one of them has lost its disk.
    pub(crate) fn force_without_removed_node(&mut self, at: usize) -> Option<ControlRequest> {
        let daemon = self.machines[at].daemon.as_ref()?;
        let (quorum, view) = (daemon.node.quorum()?, daemon.view.as_ref()?);
        let all_are_online = quorum.next.as_ref()?.voters.keys().all(|node| view.contains(node));
        if quorum.quorate || quorum.blank.is_empty() || !all_are_online {
            return None;
        }
        let given_up = daemon.node.cib().cluster().nodes_to_give_up();
        self.checks.jobs.is_forced = true;
        note!(self, Some(at), "QUORUM forced without {given_up:?}, which were removed");
        Some(ControlRequest::ForceQuorum { given_up, fence: false })
    }

    /// Returns `true` if the node lacks quorum and belongs to the cluster, as far as operators know. Quorum is never
    /// forced on removed nodes, because the others do not fence them, or on a node whose file has only itself.
    fn lacks_quorum(&self, at: usize) -> bool {
        let node = self.machines[at].daemon.as_ref().map(|daemon| &daemon.node);
        let quorum = node.filter(|node| node.cib().config.nodes.len() > 1).and_then(|node| node.quorum());
        self.operators.roster.is_confirmed_member(at, &self.operators.file)
            && quorum.is_some_and(|quorum| !quorum.quorate)
    }

    /// In worlds with forced quorum, returns a node without quorum in about half of the calls.
    pub(crate) fn draw_node_without_quorum(&mut self) -> Option<usize> {
        if self.operators.forces == 0 || self.rng.bool() {
            return None;
        }
        let lacking: Vec<usize> = (0..self.machines.len()).filter(|at| self.lacks_quorum(*at)).collect();
        (!lacking.is_empty()).then(|| lacking[self.rng.usize(0..lacking.len())])
    }

    /// Returns `true` if a partition has forced quorum without this node.
    pub(crate) fn is_given_up(&self, at: usize) -> bool {
        let daemons = self.machines.iter().flat_map(|machine| &machine.daemon);
        daemons.flat_map(|daemon| &daemon.node.cib().durable.forced).any(|it| it.given_up.contains(MACHINES[at]))
    }
}
