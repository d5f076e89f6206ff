//! Private attributes of nodes, which agents set with `attrd_updater --private`. They are not part of the CIB: no plan
//! depends on them, so they never end a transition.
//!
//! Each member keeps the private attributes of all members in memory. Only the node itself sends its attributes to the
//! others, so all members agree without a version. At the start of a view it sends all of them again: new members do
//! not have them, and messages of the last view may be lost.

use super::{Controller, ControllerPhase};
use crate::message::Message;
use api::control::Refusal;
use api::{MAX_ATTRIBUTES, RefusedChange};
use config::NodeId;
use membership::{Incarnation, View};
use std::collections::{BTreeMap, VecDeque};

/// Values by name. A deleted attribute has an empty value, as in Pacemaker.
type Values = BTreeMap<String, String>;

/// Private attributes of the members of the view.
#[derive(Clone, Debug, Default)]
pub(super) struct PrivateAttributes {
    nodes: BTreeMap<NodeId, (Incarnation, Values)>,
    /// Requests to other nodes to set their attributes, until they are delivered.
    requests: VecDeque<(NodeId, Incarnation, Values)>,
}

impl PrivateAttributes {
    fn set(&mut self, node: &NodeId, incarnation: Incarnation, values: Values) {
        self.nodes.entry(node.clone()).or_insert_with(|| (incarnation, Values::new())).1.extend(values);
    }

    /// Removes the attributes of nodes that left or restarted, and requests to them.
    fn keep_members(&mut self, view: &View) {
        self.nodes.retain(|node, (incarnation, _)| view.members.get(node) == Some(incarnation));
        self.requests.retain(|(node, incarnation, _)| view.members.get(node) == Some(incarnation));
    }
}

impl Controller {
    /// Returns the private attributes of all members.
    pub(crate) fn private_attributes(&self) -> BTreeMap<NodeId, Values> {
        self.private.nodes.iter().map(|(node, (_, values))| (node.clone(), values.clone())).collect()
    }

    /// Returns `true` if this attribute is private on any node.
    pub(crate) fn is_private_attribute(&self, name: &str) -> bool {
        self.private.nodes.values().any(|(_, values)| values.contains_key(name))
    }

    /// Sets a private attribute of a member. Requires a synchronised view.
    ///
    /// # Errors
    /// [`RefusedChange`] if the node has too many private attributes.
    pub(crate) fn set_private_attribute(
        &mut self,
        node: NodeId,
        name: String,
        value: String,
    ) -> Result<(), RefusedChange> {
        let known = self.private.nodes.get(&node);
        if known.is_some_and(|(_, values)| values.len() >= MAX_ATTRIBUTES && !values.contains_key(&name)) {
            let message = format!("cannot set {name}: {node} has {MAX_ATTRIBUTES} private attributes, the maximum");
            return Err(RefusedChange::new(Refusal::Invalid, message, None));
        }
        let Some(incarnation) = self.member_incarnation(&node) else { return Ok(()) };
        let values = Values::from([(name, value)]);
        if node == self.me {
            self.private.set(&node, incarnation, values.clone());
        } else {
            self.private.requests.push_back((node.clone(), incarnation, values.clone()));
        }
        self.send_private_attributes(node, values);
        Ok(())
    }

    /// Handles private attributes that a node sent, or a request to set those of another node.
    pub(super) fn on_private_attributes(&mut self, from: &NodeId, node: NodeId, values: Values) {
        let Some(incarnation) = self.member_incarnation(&node) else { return };
        if *from == self.me && node != self.me {
            self.private.requests.pop_front();
        } else if *from != self.me && (*from == node || node == self.me) {
            self.private.set(&node, incarnation, values.clone());
            if node == self.me {
                self.send_private_attributes(node, values);
            }
        }
    }

    /// Sends what the members of a new view may not have.
    pub(super) fn resend_private_attributes(&mut self) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        self.private.keep_members(&synced.view);
        let own = self.private.nodes.get(&self.me).map(|(_, values)| (self.me.clone(), values.clone()));
        let requests = self.private.requests.iter().map(|(node, _, values)| (node.clone(), values.clone()));
        for (node, values) in own.into_iter().chain(requests).collect::<Vec<_>>() {
            self.send_private_attributes(node, values);
        }
    }

    fn member_incarnation(&self, node: &NodeId) -> Option<Incarnation> {
        self.synced()?.view.members.get(node).copied()
    }

    fn send_private_attributes(&mut self, node: NodeId, values: Values) {
        if let Some(ring) = self.ring() {
            self.multicast(&Message::PrivateAttributes { ring, node, values });
        }
    }
}
