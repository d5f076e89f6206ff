//! Protocol version of the cluster. A later release may add messages, rules and stored fields that earlier releases do
//! not know. Its nodes use them only after an operator has activated their protocol version (`paceline cluster
//! upgrade`). Until then, every node can return to its earlier release.

use crate::apply::{ChangeNews, ViewContext, require_quorum};
use crate::{Cib, NodeStatus};
use api::RefusedChange;
use api::Revision;
use api::control::Refusal;
use config::stored::{migrate, parse_format};
use std::sync::Arc;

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
        self.migrate_files(version);
        self.create_version(context);
        Ok(Some(ChangeNews::Upgraded(version)))
    }

    /// Stores the cluster files in the format of this protocol version. Their meaning stays, and so does the revision.
    fn migrate_files(&mut self, version: u8) {
        let from = std::mem::replace(&mut self.durable.protocol, version);
        let removed = self.durable.removed.iter_mut().map(|old| &mut old.text);
        removed.chain([&mut self.durable.text]).for_each(|text| *text = migrate(text, from, version));
    }

    /// Activates the newest protocol version that the online members support, if no node has used this cluster before.
    pub(crate) fn start_with_newest_protocol(&mut self) {
        let members = self.status.nodes.online().filter(|(name, _)| !self.config.is_remote(name));
        let common = members.map(|(_, status)| status.release.protocol.newest).min().unwrap_or_default();
        let version = self.durable.protocol.max(common);
        // Such a file is from the history of a node that has lost its state.
        if self.durable.revision > Revision::default() {
            return self.migrate_files(version);
        }
        // A first file is written for this release, so it gets no old choices.
        self.durable.protocol = version;
        if !self.config.leftovers.choices.is_empty()
            && let Some(config) = parse_format(&self.durable.text, version).config
        {
            self.config = Arc::new(config);
            self.update_definitions();
        }
    }
}
