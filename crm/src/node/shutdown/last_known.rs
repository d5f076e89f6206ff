//! Status that this daemon keeps for its next incarnation, so that a restart moves no service.

use crate::node::{Effect, Member};
use api::{Attribute, AttributeTarget};
use cib::{ChangeNews, History, LastKnown, NodeState, NodeStatus, ResourceMap, ServiceNames};

/// Status in the last [`Effect::Remember`].
#[derive(Debug)]
pub(crate) struct Remembered {
    known: LastKnown,
    /// Histories and names from which its services follow; `None` for the status of the previous incarnation.
    source: Option<(ResourceMap<History>, ServiceNames)>,
}

impl Remembered {
    pub(crate) fn new(known: LastKnown) -> Remembered {
        Remembered { known, source: None }
    }

    /// Updates what the next incarnation of this daemon needs to know, after a change that may concern its node.
    pub(crate) fn remember_change(&mut self, member: &mut Member, news: &ChangeNews) {
        let is_concerned = match news {
            ChangeNews::Recorded { node, .. } | ChangeNews::Forgotten { node, .. } | ChangeNews::Leaving(node) => {
                *node == member.me
            }
            ChangeNews::Noted(attribute) if attribute.is_measurement() => false,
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
        if member.cib().status.nodes.get(&member.me).is_some_and(|own| own.dampened != self.known.node.dampened) {
            self.remember_status(member);
        }
    }

    /// Keeps what the next incarnation of this daemon needs to know.
    pub(crate) fn remember_status(&mut self, member: &mut Member) {
        let (cib, absent) = (member.cib(), NodeStatus::default());
        let own = cib.status.nodes.get(&member.me).unwrap_or(&absent);
        // Its own fencing has emptied the status of this node, but has not stopped its services.
        let is_fenced = own.state == NodeState::Offline && own.was_fenced;
        let node = if is_fenced { self.known.node.clone() } else { self.follow(own, &cib.durable.service_names) };
        let known = LastKnown { node, evidence: member.controller.evidence() };
        if known != self.known {
            self.known.clone_from(&known);
            member.effects.push(Effect::Remember(Box::new(known)));
        }
    }

    /// Returns [`NodeStatus::last_known`] of `own` with the names of services, from the histories that have changed.
    fn follow(&mut self, own: &NodeStatus, names: &ServiceNames) -> NodeStatus {
        let source = self.source.replace((own.resources.clone(), names.clone())).filter(|(_, old)| old == names);
        let (seen, mut services) =
            source.map(|(seen, _)| (seen, self.known.node.resources.clone())).unwrap_or_default();
        for id in own.resources.differences(&seen) {
            let service = names.service_of(id);
            let history = own.resources.get(id).and_then(|it| it.remembered(&service));
            if services.get(&service) != history.as_ref() {
                services.set(&service, history);
            }
        }
        own.last_known_with(services)
    }

    /// Returns `true` if the updates have led to the same services as a new calculation.
    pub(crate) fn is_consistent(&self) -> bool {
        self.source.clone().is_none_or(|(resources, names)| {
            let resources = resources.iter().filter_map(|(id, it)| Some((id.clone(), it.remembered(id)?))).collect();
            names.by_service(NodeStatus { resources, ..NodeStatus::default() }).resources == self.known.node.resources
        })
    }
}
