//! Status that this daemon keeps for its next incarnation, so that a restart moves no service.

use crate::node::{Effect, Member};
use api::{Attribute, AttributeTarget};
use cib::{ChangeNews, LastKnown, NodeStatus};

/// Status in the last [`Effect::Remember`].
#[derive(Debug)]
pub(crate) struct Remembered(pub(crate) LastKnown);

impl Remembered {
    /// Updates what the next incarnation of this daemon needs to know, after a change that may concern its node.
    pub(crate) fn remember_change(&mut self, member: &mut Member, news: &ChangeNews) {
        let is_concerned = match news {
            ChangeNews::Recorded { node, .. } | ChangeNews::Forgotten { node, .. } | ChangeNews::Leaving(node) => {
                *node == member.me
            }
            ChangeNews::Noted(Attribute { subject: AttributeTarget::Transient { node }, .. }) => *node == member.me,
            ChangeNews::Cleaned { .. } | ChangeNews::Fenced { .. } | ChangeNews::Remote { .. } => true,
            _ => false,
        };
        if is_concerned {
            self.remember_status(member);
        }
    }

    /// Like [`Remembered::remember_status`], if the dampened values of this node have changed.
    pub(crate) fn remember_dampened(&mut self, member: &mut Member) {
        if member.cib().status.nodes.get(&member.me).is_some_and(|own| own.dampened != self.0.node.dampened) {
            self.remember_status(member);
        }
    }

    /// Keeps what the next incarnation of this daemon needs to know.
    pub(crate) fn remember_status(&mut self, member: &mut Member) {
        let known = member.cib().status.nodes.get(&member.me).map(NodeStatus::last_known).unwrap_or_default();
        let known = LastKnown {
            node: member.cib().durable.service_names.by_service(known),
            evidence: member.controller.evidence(),
        };
        if known != self.0 {
            self.0.clone_from(&known);
            member.effects.push(Effect::Remember(Box::new(known)));
        }
    }
}
