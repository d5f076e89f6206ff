//! Constraints that follow from guests: their resources never run inside a guest.

use crate::constraint::{Discovery, Location, LocationPreference, LocationRule, LocationSubject, RuleScore};
use crate::id::NodeId;
use crate::node::Node;
use crate::score::Score;
use crate::written::Rule;
use std::collections::BTreeMap;

/// Name of the option, and of the node attribute, with the resource that runs a guest.
pub(super) const GUEST_OF: &str = "guest-of";

/// Returns a constraint for the resource of each guest, which bans it from all guests.
pub(super) fn bans(nodes: &BTreeMap<NodeId, Node>) -> impl Iterator<Item = Location> {
    nodes.values().filter_map(|node| {
        let resource = node.guest_of.as_ref()?.to_string();
        let rule = Rule::parse(&format!("defined {GUEST_OF}")).expect("the text is a rule");
        let rule = LocationRule { rule, score: RuleScore::Score(Score::NEVER), role: None };
        Some(Location {
            id: format!("{GUEST_OF} of {}", node.name),
            subject: LocationSubject::Resource(resource),
            role: None,
            discovery: Discovery::Never,
            preference: LocationPreference::Rules(vec![rule]),
            lifetime: None,
        })
    })
}
