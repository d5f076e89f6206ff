//! The short forms `replicas` and `address`, of containers and of built-in kinds. `replicas` becomes a clone around the
//! resource. `address` becomes a resource, except for a container, which has the address itself.

use super::built_in::{build, text};
use super::fields::Fields;
use crate::built_in::{BuiltIn, Shape};
use crate::meta::{MetaAttributes, RollOutFailure};
use crate::replica::port_range;
use crate::report::Report;
use crate::written::{AttributeSet, Resource, ResourceKind};
use std::net::Ipv4Addr;
use toml::Spanned;
use toml::de::DeValue;

/// Returns the name of the clone that contains the replicas of a resource.
pub(super) fn clone_name(resource: &str) -> String {
    format!("{resource}-replicas")
}

/// Returns `true` if a resource may have `replicas`.
pub(super) fn is_supported(fields: &Fields<'_>) -> bool {
    fields.has("image") || find_kind(fields).is_some_and(|kind| kind.shape.has_replicas())
}

fn find_kind(fields: &Fields<'_>) -> Option<&'static BuiltIn> {
    BuiltIn::named(fields.text("agent")?.value)
}

/// Returns the name and the table of the resource for the `address` of a built-in kind.
pub(super) fn address_table<'a>(owner: &str, shape: Shape, ip: Spanned<DeValue<'a>>) -> (String, Spanned<DeValue<'a>>) {
    let span = ip.span();
    let params = DeValue::Table(build([("ip", ip.into_inner())], &span));
    let relations: &[&str] = if shape == Shape::OnePrimary { &["with-promoted"] } else { &["with", "after"] };
    let options = [("agent", text("address")), ("params", params)].into_iter();
    let table = build(options.chain(relations.iter().map(|relation| (*relation, text(owner)))), &span);
    (format!("{owner}-address"), Spanned::new(span, DeValue::Table(table)))
}

/// Returns the clone for a resource with `replicas`, and reports options that cannot work.
pub(super) fn read(mut resource: Resource, fields: &Fields<'_>, report: &mut Report<'_>) -> Resource {
    let given = MetaAttributes {
        clone_max: Some(fields.integer("replicas")),
        clone_node_max: fields.given_integer("replicas-per-node"),
        promoted_max: fields.given_integer("promoted-max"),
        max_unavailable: fields.given_integer("max-unavailable"),
        min_healthy_time: fields.given_duration("min-healthy-time"),
        on_roll_out_failure: fields.given_choice("on-roll-out-failure").and_then(RollOutFailure::parse),
        spread: fields.string("spread"),
        ..MetaAttributes::default()
    };
    let Some(kind) = find_kind(fields) else {
        check_container(fields, report);
        let (clone_node_max, max_unavailable) = (given.clone_node_max.or(Some(1)), given.max_unavailable.or(Some(1)));
        let promoted_max = given.promoted_max.filter(|most| *most > 0);
        return replicated(resource, MetaAttributes { clone_node_max, max_unavailable, promoted_max, ..given });
    };
    let has_primary = kind.shape == Shape::OnePrimary;
    if fields.has("promoted-max") && !has_primary {
        let message = format!("{} has `promoted-max`, but {} has no primary", fields.subject, kind.name);
        report.error(fields.span_of("promoted-max"), message, None);
    }
    resource.meta[0].values.min_healthy_time = None;
    // No default replaces an invalid number, because the checks would report that one.
    let clone_max = fields.given_integer("replicas");
    enclose(resource, MetaAttributes { clone_max, promotable: has_primary.then_some(true), ..given })
}

/// Returns the clone of a container's replicas, which have numbers. `instances` are its options, such as their number.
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
    enclose(container, values)
}

fn enclose(resource: Resource, values: MetaAttributes) -> Resource {
    let id = clone_name(&resource.id);
    let meta = vec![AttributeSet { id: format!("{id}.meta"), values, ..AttributeSet::default() }];
    Resource { id, kind: ResourceKind::Clone(Box::new(resource)), meta, ..Resource::default() }
}

/// Reports ports and addresses that are too few for the replicas of a container.
fn check_container(fields: &Fields<'_>, report: &mut Report<'_>) {
    let (replicas, per_node): (u32, u32) = (fields.integer("replicas"), fields.integer("replicas-per-node"));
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
}

/// Returns `true` if addresses that begin with an IPv4 `ADDRESS/PREFIX` reach the broadcast address.
fn leaves_network(first: &str, count: u32) -> Option<bool> {
    let (ip, prefix) = first.split_once('/')?;
    let hosts = u32::MAX >> prefix.parse::<u32>().ok().filter(|prefix| *prefix < 31)?;
    Some(count > hosts - (ip.parse::<Ipv4Addr>().ok()?.to_bits() & hosts))
}
