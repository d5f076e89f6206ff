//! Checks of guests: remote nodes that a resource runs.

use super::Check;
use crate::constraint::{Location, LocationPreference, LocationSubject};
use crate::id::{NodeId, ResourceId};
use crate::position::ConfigPart;
use crate::score::Score;
use crate::written::ResourceKind;
use std::collections::BTreeMap;

impl Check<'_, '_, '_> {
    /// Reports guests that the cluster could not start or fence.
    pub(super) fn check_guests(&mut self) {
        let mut guests: BTreeMap<&ResourceId, &NodeId> = BTreeMap::new();
        for (guest, resource) in self.config.guests() {
            let other = guests.insert(resource, guest).map(|other| {
                (format!("`{resource}` runs two guests, `{other}` and `{guest}`"), "add a resource for each guest")
            });
            if let Some((message, hint)) = other.or_else(|| self.guest_error(guest, resource)) {
                let span = self.spots.position(&ConfigPart::Node(guest.clone()));
                self.report.error(span, message, Some(hint.to_owned()));
            }
        }
    }

    /// Returns the first error of a guest, and a hint.
    fn guest_error(&self, guest: &NodeId, resource: &ResourceId) -> Option<(String, &'static str)> {
        let config = self.config;
        // An unknown name is reported as a reference.
        let around = config.written.chain(resource.as_str())?;
        let is_cloned = around.iter().any(|it| matches!(it.kind, ResourceKind::Clone(_)));
        let is_inside = |location: &Location| match (&location.subject, &location.preference) {
            (LocationSubject::Resource(name), LocationPreference::Node(to)) => {
                to.node == guest.as_str() && to.score > Score::ZERO && around.iter().any(|it| it.id == *name)
            }
            _ => false,
        };
        Some(if !config.is_remote(guest) {
            (format!("the guest `{guest}` cannot be a member: its own resource would stop it"), "add role = \"remote\"")
        } else if is_cloned || !config.resources.contains_key(resource) {
            (
                format!("`{resource}` cannot run the guest `{guest}`"),
                "name a resource, not a group or a part of a clone",
            )
        } else if config.written.constraints.locations.iter().any(is_inside) {
            (format!("`{resource}` runs the guest `{guest}`, so it cannot run inside it"), "remove this preference")
        } else if config.levels.contains_key(guest) {
            (format!("the guest `{guest}` is fenced by a stop of `{resource}`"), "remove it from all fence devices")
        } else {
            return None;
        })
    }
}
