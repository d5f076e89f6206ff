//! Protocol version of the cluster. A later release may add messages, rules and stored fields that earlier releases do
//! not know. Its nodes use them only after an operator has activated their protocol version (`paceline cluster
//! upgrade`). Until then, every node can return to its earlier release.

use crate::apply::{ChangeNews, ViewContext, require_quorum};
use crate::{Cib, NodeStatus};
use api::RefusedChange;
use api::control::Refusal;
use config::NodeId;

impl Cib {
    /// Returns the protocol version that an upgrade would activate: the newest one that any node supports. It is the
    /// active version if there is nothing to upgrade.
    ///
    /// # Errors
    /// Names a node that does not support it, or that is offline, so that its release may still change.
    pub fn newest_protocol(&self) -> Result<u8, RefusedChange> {
        let refuse = |why: String, hint: &str| Err(RefusedChange::new(Refusal::Unavailable, why, Some(hint)));
        // Remote nodes are not part of the ring.
        let nodes = || self.status.nodes.iter().filter(|(name, _)| !self.config.is_remote(name));
        let newest = |status: &NodeStatus| status.release.protocol.newest;
        let offline = nodes().find(|(name, _)| self.online_incarnation(name).is_none());
        if let Some((name, status)) = offline {
            let release = if status.release.is_unknown() { "unknown" } else { &status.release.name };
            let why = format!("the cluster was not upgraded: {name} is offline, its last release is {release}");
            return refuse(why, "start the node, or remove it from the cluster file");
        }
        let highest = nodes().map(|(_, status)| newest(status)).max().unwrap_or(self.durable.protocol);
        match nodes().find(|(_, status)| newest(status) < highest) {
            Some((name, status)) => refuse(
                format!("the cluster was not upgraded: {name} runs the older release {}", status.release.name),
                "install the new release there, then run: paceline cluster restart",
            ),
            None => Ok(highest.max(self.durable.protocol)),
        }
    }

    /// Returns `true` if `paceline cluster upgrade` would activate a newer protocol version.
    pub fn can_upgrade(&self) -> bool {
        self.newest_protocol().is_ok_and(|newest| newest > self.durable.protocol)
    }

    pub(crate) fn activate_protocol(
        &mut self,
        version: u8,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, "the cluster was not upgraded")?;
        if version > self.newest_protocol()? {
            let why = "the cluster was not upgraded: the release of a node has changed";
            return Err(RefusedChange::new(Refusal::Conflict, why, Some("see: paceline status")));
        }
        if version <= self.durable.protocol {
            return Ok(None);
        }
        self.durable.protocol = version;
        self.create_version(context);
        Ok(Some(ChangeNews::Upgraded(version)))
    }

    /// Activates the newest protocol version that all nodes support, if no node has used this cluster before. All nodes
    /// must be online: one that joins later may have an earlier release.
    pub(crate) fn start_with_newest_protocol(&mut self) {
        let newest = |(name, status): (&NodeId, &NodeStatus)| {
            self.online_incarnation(name).map_or(0, |_| status.release.protocol.newest)
        };
        let common = self.status.nodes.iter().filter(|(name, _)| !self.config.is_remote(name)).map(newest).min();
        self.durable.protocol = self.durable.protocol.max(common.unwrap_or_default());
    }
}
