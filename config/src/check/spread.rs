//! Checks that nodes have the attributes over which clones are spread.

use super::Check;
use crate::nearest::nearest_name;
use crate::position::ConfigPart;
use crate::written::{NodeKind, certainly_applies};
use crate::{Location, LocationPreference, NodeId};

impl Check<'_, '_, '_> {
    /// Reports each node that may run an instance of a clone, and lacks its `spread` attribute.
    pub(super) fn check_spread(&mut self) {
        let written = &self.config.written;
        let all = written
            .resources
            .iter()
            .flat_map(|it| written.spread_attributes(it).into_iter().map(move |name| (it, name)));
        for (clone, attribute) in all {
            let around: Vec<_> = [clone].into_iter().chain(clone.parts()).collect();
            for node in written.nodes.iter().filter(|it| it.kind == NodeKind::Member) {
                let names = || node.attributes.iter().flat_map(|set| &set.values).map(|it| it.name.as_str());
                let bans = |it: &Location| {
                    matches!(&it.preference, LocationPreference::Node(on) if on.node == node.name && on.score.is_never())
                        && it.role.is_none()
                        && certainly_applies(&it.subject, &around)
                };
                if names().any(|it| it == attribute) || written.constraints.locations.iter().any(bans) {
                    continue;
                }
                let (name, clone) = (&node.name, &clone.id);
                let hint = match nearest_name(&attribute, names()) {
                    Some(meant) => format!("did you mean `{meant}`?"),
                    None => format!("write attributes = {{ {attribute} = \"...\" }} in [nodes.{name}]"),
                };
                let span = NodeId::new(name).ok().and_then(|it| self.spots.find_position(&ConfigPart::Node(it)));
                let message =
                    format!("node `{name}` has no attribute `{attribute}`, which `spread` of `{clone}` needs");
                self.report.error(span.unwrap_or(0..0), message, Some(hint));
            }
        }
    }
}
