//! Measures the time for which unstable nodes have stayed online. Each member does, so a new DC does not start again.

use crate::node::Member;
use crate::shell::Moment;
use cib::CibChange;
use config::NodeId;
use std::collections::BTreeMap;
use std::time::Instant;

/// Waits of the unstable nodes that are online.
#[derive(Debug, Default)]
pub(crate) struct UnstableNodes {
    /// Start of each wait, by node and number of its losses; `None` if this member has reported its end.
    since: BTreeMap<(NodeId, u32), Option<Instant>>,
    deadline: Option<Instant>,
}

impl UnstableNodes {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.deadline
    }

    /// Reports the nodes whose wait has ended.
    pub(crate) fn proceed(&mut self, member: &mut Member, now: Moment) {
        let (cib, mut before) = (member.cib(), std::mem::take(self).since);
        let mut ended = Vec::new();
        for (node, losses, time) in
            cib.fencing().unstable_nodes().filter(|(node, ..)| cib.online_incarnation(node).is_some())
        {
            // A member that is isolated cannot know whether the node is stable.
            if member.is_synced() && !member.is_quorate() {
                break;
            }
            let key = (node.clone(), losses);
            let mut since = before.remove(&key).unwrap_or(Some(now.at));
            if since.take_if(|since| *since + time <= now.at).is_some() {
                ended.push(CibChange::Stable { node: node.clone(), losses });
            }
            self.deadline = self.deadline.into_iter().chain(since.map(|since| since + time)).min();
            self.since.insert(key, since);
        }
        for change in ended {
            member.controller.submit_change(change);
        }
    }
}
