//! Warns if nothing keeps services on their nodes.

use super::Check;
use crate::position::ConfigPart;
use crate::written::Resource;

impl Check<'_, '_, '_> {
    /// Warns if the defaults of Pacemaker apply, with which services move although their nodes are healthy.
    pub(super) fn check_stickiness(&mut self) {
        let written = &self.config.written;
        let parts = written.resources.iter().flat_map(Resource::with_contents).flat_map(|part| &part.meta);
        let is_set = parts.chain(&written.resource_defaults).any(|set| set.values.stickiness.is_some());
        if !self.config.properties.pacemaker_defaults || is_set || written.resources.is_empty() {
            return;
        }
        let message = "nothing keeps services on their nodes: they can move while both nodes are healthy".to_owned();
        let hint = "to keep them in place, write `stickiness = 1` in [defaults.resource]".to_owned();
        let span = self.spots.position(&ConfigPart::Setting("properties", "pacemaker-defaults"));
        self.report.warning(span, message, Some(hint));
    }
}
