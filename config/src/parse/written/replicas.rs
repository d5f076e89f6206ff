//! `replicas` of a container: a clone around it, whose instances have numbers.

use super::super::fields::Fields;
use crate::meta::{MetaAttributes, RollOutFailure};
use crate::replica::port_range;
use crate::report::Report;
use crate::written::{AttributeSet, Resource, ResourceKind};
use std::net::Ipv4Addr;

/// Returns the name of the clone that contains the replicas of a container.
pub(in crate::parse) fn clone_name(container: &str) -> String {
    format!("{container}-replicas")
}

/// Returns the clone of a container's replicas. `instances` are its options, such as their number.
#[must_use]
pub fn replicated(container: Resource, instances: MetaAttributes) -> Resource {
    let mut values = MetaAttributes { globally_unique: Some(true), ..instances };
    values.promotable = values.promoted_max.map(|most| most > 0);
    // These are written under `meta` of the container, but the scheduler reads them from the clone.
    for own in container.meta.iter().filter(|set| set.rule.is_none()).map(|set| &set.values) {
        values.notify = values.notify.or(own.notify);
        values.ordered = values.ordered.or(own.ordered);
        values.interleave = values.interleave.or(own.interleave);
    }
    let id = clone_name(&container.id);
    let meta = vec![AttributeSet { id: format!("{id}.meta"), values, ..AttributeSet::default() }];
    Resource { id, kind: ResourceKind::Clone(Box::new(container)), meta, ..Resource::default() }
}

/// Reads the options of the replicas, and reports those that cannot work.
pub(super) fn read(fields: &Fields<'_>, report: &mut Report<'_>) -> MetaAttributes {
    let (replicas, per_node): (u32, u32) = (fields.integer("replicas"), fields.integer("replicas-per-node"));
    let promoted: u32 = fields.integer("promoted-max");
    for port in fields.texts("ports") {
        let (message, hint) = match port_range(port.value) {
            Some((_, range, _)) if range.clone().count() < replicas as usize => {
                (format!("{:?} has too few ports for {replicas} replicas", port.value), "make the range larger")
            }
            None if per_node > 1 && port.value.matches(':').count() > usize::from(fields.has("address")) => (
                format!("replicas on the same node cannot share the port {:?}", port.value),
                "write a range such as \"8080-8089:80\", or set `address`",
            ),
            _ => continue,
        };
        report.error(port.span.clone(), message, Some(hint.to_owned()));
    }
    if let Some(address) = fields.text("address").filter(|it| leaves_network(it.value, replicas) == Some(true)) {
        let message =
            format!("the network of {} has too few addresses after it for {replicas} replicas", address.value);
        report.error(address.span, message, Some("begin with a lower address".to_owned()));
    }
    MetaAttributes {
        clone_max: Some(replicas.into()),
        clone_node_max: Some(per_node.into()),
        promoted_max: (promoted > 0).then_some(promoted.into()),
        max_unavailable: Some(fields.given_integer("max-unavailable").unwrap_or(1)),
        min_healthy_time: fields.given_duration("min-healthy-time"),
        on_roll_out_failure: fields.given_choice("on-roll-out-failure").and_then(RollOutFailure::parse),
        spread: fields.text("spread").map(|it| it.value.to_owned()),
        ..MetaAttributes::default()
    }
}

/// Returns `true` if addresses that begin with an IPv4 `ADDRESS/PREFIX` reach the broadcast address.
fn leaves_network(first: &str, count: u32) -> Option<bool> {
    let (ip, prefix) = first.split_once('/')?;
    let hosts = u32::MAX >> prefix.parse::<u32>().ok().filter(|prefix| *prefix < 31)?;
    Some(count > hosts - (ip.parse::<Ipv4Addr>().ok()?.to_bits() & hosts))
}
