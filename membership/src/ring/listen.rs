//! The Listen phase: this node was paused, and the others may have continued without it.
//!
//! The node first reads the frames that wait in its sockets, and the next heartbeat of each peer. If it sent first, it
//! could invite the others and then, after reading on, exclude them; peers might act on different Joins. If the others
//! have continued without it, the node does not exclude them because of old frames, but joins like a new node.

use super::core::Core;
use super::gather::{Gather, PreviousView};
use super::machine::{Phase, PhaseEvent};
use super::ring_time::Moment;
use crate::frame::Frame;
use crate::view::Incarnation;
use config::NodeId;

#[derive(Clone, Debug)]
pub(crate) struct Listen {
    past: Option<PreviousView>,
    /// Members of the last ring, or candidates of the last Gather phase.
    members: Vec<(NodeId, Incarnation)>,
    until: Moment,
}

impl Listen {
    pub(crate) fn new(core: &Core, past: Option<PreviousView>, members: &[(NodeId, Incarnation)]) -> Listen {
        // If this node was alone in its view, no other member can have ended the view.
        let past = past.map(|past| PreviousView { estranged: past.estranged || past.log.len() > 1, ..past });
        Listen { past, members: members.to_vec(), until: core.now + core.timers.beat + core.timers.join }
    }

    pub(crate) fn handle_event(mut self, core: &mut Core, event: PhaseEvent) -> Phase {
        match event {
            PhaseEvent::Frame { from, frame: Frame::Data(data), bytes } => {
                if let Some(past) = &mut self.past {
                    past.insert_late_packet(&from, data, bytes);
                }
            }
            PhaseEvent::Tick if core.now >= self.until => {
                core.schedule_heartbeat();
                let gather = if self.was_left_behind(core) {
                    Gather::restart(core, self.past, &[])
                } else {
                    Gather::restart(core, self.past, &self.members)
                };
                return gather.handle_event(core, event);
            }
            PhaseEvent::Frame { .. } | PhaseEvent::Queued | PhaseEvent::Tick => {}
        }
        Phase::Listen(self)
    }

    /// Returns `true` if a member of the previous view last reported a ring without this node. The others may be in it.
    fn was_left_behind(&self, core: &Core) -> bool {
        let view = self.past.iter().flat_map(|past| &past.log.members);
        let others = view.filter(|(node, _)| *node != core.me);
        let peers = others
            .filter_map(|(node, incarnation)| core.peer(node).filter(|peer| peer.incarnation == Some(*incarnation)));
        peers.map(|peer| peer.members.nodes()).any(|with| !with.is_empty() && !with.contains(&core.me))
    }

    /// Restarts the phase after another long pause.
    pub(crate) fn restart(self, core: &Core) -> Listen {
        Listen::new(core, self.past, &self.members)
    }

    pub(crate) fn deadline(&self) -> Moment {
        self.until
    }
}
