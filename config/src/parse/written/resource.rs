//! Primitives, templates, groups and clones for the scheduler.

use super::super::fields::Fields;
use super::super::value::{Located, ParsedValue};
use super::super::{agent, container, replicas};
use super::values;
use crate::agent::AgentRef;
use crate::meta::MetaAttributes;
use crate::operation::{Operation, OperationOptions};
use crate::option::{CLONE, GROUP, OPERATION, Opt, RESOURCE, Section, TEMPLATE};
use crate::parse::lossy::ACCEPT_LOST_WRITES;
use crate::position::{ConfigPart, Positions};
use crate::report::Report;
use crate::role::Role;
use crate::written::{AttributeSet, Resource, ResourceKind, Value};
use std::collections::BTreeMap;

type MetaSets = Vec<AttributeSet<MetaAttributes>>;

/// A resource and the names of its parts.
struct ResourceDraft {
    place: usize,
    resource: Resource,
    parts: Vec<String>,
    shape: DraftKind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum DraftKind {
    Primitive,
    Group,
    Clone,
    /// Clone of a resource with `replicas`, which already has its part.
    Replicas,
}

/// Returns the resources in the order of the file, each inside the one that contains it, and the templates.
pub(super) fn read(
    file: &Fields<'_>,
    spots: &mut Positions,
    report: &mut Report<'_>,
) -> (Vec<Resource>, Vec<Resource>) {
    let mut drafts: BTreeMap<String, ResourceDraft> = BTreeMap::new();
    for (name, table) in file.named_tables("resources") {
        let fields = Fields::read(&RESOURCE, name.value, name.span.clone(), table, report);
        let resource = read_primitive(name.value, &fields, file, &RESOURCE, spots, report);
        container::record_data(name.value, &fields, spots, report);
        if fields.has("replicas") && replicas::is_supported(&fields) {
            let clone = replicas::read(resource, &fields, report);
            let id = clone.id.clone();
            spots.set(ConfigPart::Meta(format!("{id}.meta"), "promotable"), fields.span_of("promoted-max"));
            add_draft(
                &mut drafts,
                &Located::new(&id, name.span.clone()),
                clone,
                Vec::new(),
                DraftKind::Replicas,
                report,
            );
        } else {
            add_draft(&mut drafts, name, resource, Vec::new(), DraftKind::Primitive, report);
        }
    }
    for (name, table) in file.named_tables("groups") {
        let fields = Fields::read(&GROUP, name.value, name.span.clone(), table, report);
        let parts = fields.texts("members").iter().map(|member| member.value.to_owned()).collect();
        let group = read_collective(name.value, &fields, spots, report);
        add_draft(&mut drafts, name, group, parts, DraftKind::Group, report);
    }
    for (name, table) in file.named_tables("clones") {
        let fields = Fields::read(&CLONE, name.value, name.span.clone(), table, report);
        let mut resource = read_collective(name.value, &fields, spots, report);
        if let Some(meta) = resource.meta.first_mut() {
            let of_instances =
                |option: &Opt| !["resource", ACCEPT_LOST_WRITES].contains(&option.name) && !fields.is_meta(option);
            values::read_given(&fields, of_instances, &mut meta.values);
        }
        let parts = fields.text("resource").map(|text| text.value.to_owned()).into_iter().collect();
        add_draft(&mut drafts, name, resource, parts, DraftKind::Clone, report);
    }
    let is_replicated =
        |name: &str| drafts.get(&replicas::clone_name(name)).is_some_and(|it| it.shape == DraftKind::Replicas);
    let collectives = ["groups", "clones"].into_iter().flat_map(|table| file.named_tables(table));
    let names = collectives.map(|(name, _)| name).chain(file.lists("tags").iter().map(|(name, _)| name));
    names.filter(|name| is_replicated(name.value)).for_each(|name| report_second_name(name, report));
    for (name, _) in file.lists("tags").iter().filter(|(name, _)| drafts.contains_key(name.value)) {
        report_second_name(name, report);
    }
    let mut templates = Vec::new();
    for (name, table) in file.named_tables("templates") {
        let fields = Fields::read(&TEMPLATE, name.value, name.span.clone(), table, report);
        templates.push(read_primitive(name.value, &fields, file, &TEMPLATE, spots, report));
    }
    (assemble(drafts, file, report), templates)
}

/// Warns about clones that need numbered instances, although their agents cannot distinguish them.
pub(super) fn report_alike_instances(file: &Fields<'_>, resources: &[Resource], report: &mut Report<'_>) {
    let has_several = |it: &&Resource| it.meta.iter().any(|set| set.values.clone_node_max.is_some_and(|most| most > 1));
    for clone in resources.iter().filter(has_several).filter(|it| !it.knows_instances()) {
        let Some((name, _)) = file.named_tables("clones").iter().find(|(name, _)| name.value == clone.id) else {
            continue;
        };
        let message = format!("`replicas-per-node` has no effect: `{}` runs only once on each node", clone.id);
        let hint = "only OCF agents, and containers with `replicas`, can run several instances on one node";
        report.warning(name.span.clone(), message, Some(hint.to_owned()));
    }
}

fn add_draft(
    drafts: &mut BTreeMap<String, ResourceDraft>,
    name: &Located<&str>,
    resource: Resource,
    parts: Vec<String>,
    shape: DraftKind,
    report: &mut Report<'_>,
) {
    let draft = ResourceDraft { place: name.span.start, resource, parts, shape };
    if drafts.insert(name.value.to_owned(), draft).is_some() {
        report_second_name(name, report);
    }
}

fn report_second_name(name: &Located<&str>, report: &mut Report<'_>) {
    let hint = "names of resources, groups, clones and tags must be unique; rename one".to_owned();
    report.error(name.span.clone(), format!("the name `{}` is used twice", name.value), Some(hint));
}

/// Moves parts into the resources that contain them.
fn assemble(mut drafts: BTreeMap<String, ResourceDraft>, file: &Fields<'_>, report: &mut Report<'_>) -> Vec<Resource> {
    let mut shapes: Vec<(String, DraftKind)> = drafts.iter().map(|(name, draft)| (name.clone(), draft.shape)).collect();
    // Inner resources first: a group before the clone that contains it.
    shapes.sort_by_key(|(_, shape)| *shape == DraftKind::Clone);
    for (name, shape) in shapes {
        if matches!(shape, DraftKind::Primitive | DraftKind::Replicas) {
            continue;
        }
        let Some(mut whole) = drafts.remove(&name) else { continue };
        let mut parts = Vec::new();
        let mut unknown = false;
        for part in std::mem::take(&mut whole.parts) {
            let fits = drafts.get(&part).is_some_and(|found| {
                found.shape == DraftKind::Primitive || (shape == DraftKind::Clone && found.shape == DraftKind::Group)
            });
            match drafts.remove(&part) {
                Some(found) if fits => parts.push(found.resource),
                Some(found) => {
                    drafts.insert(part, found);
                }
                None if drafts.get(&replicas::clone_name(&part)).is_some_and(|it| it.shape == DraftKind::Replicas) => {
                    unknown = true;
                    let message = format!("`{name}` cannot contain `{part}`, which has replicas");
                    let hint = "relate them with `after` and `with`".to_owned();
                    report.error(whole.place..whole.place + name.len(), message, Some(hint));
                }
                // The checks report unknown names.
                None if shape == DraftKind::Clone && !has_resource(file, &part) => unknown = true,
                None => {}
            }
        }
        match shape {
            DraftKind::Group => whole.resource.kind = ResourceKind::Group(parts),
            DraftKind::Clone => match parts.pop() {
                Some(child) => whole.resource.kind = ResourceKind::Clone(Box::new(child)),
                None => {
                    if !unknown {
                        report_nothing_to_clone(file, "clones", &name, report);
                    }
                    continue;
                }
            },
            DraftKind::Primitive | DraftKind::Replicas => {}
        }
        drafts.insert(name, whole);
    }
    let mut tops: Vec<ResourceDraft> = drafts.into_values().collect();
    tops.sort_by_key(|draft| draft.place);
    tops.into_iter().map(|draft| draft.resource).collect()
}

fn has_resource(file: &Fields<'_>, name: &str) -> bool {
    ["resources", "groups", "clones"]
        .iter()
        .any(|table| file.named_tables(table).iter().any(|(at, _)| at.value == name))
}

fn report_nothing_to_clone(file: &Fields<'_>, table: &str, name: &str, report: &mut Report<'_>) {
    let span = file.named_tables(table).iter().find(|(at, _)| at.value == name).map_or(0..0, |(at, _)| at.span.clone());
    let message =
        format!("`{name}` clones nothing: `resource` must be a resource or group outside of other groups and clones");
    report.error(span, message, None);
}

/// Returns the values in the option `of` of a table, then those in its `sets`.
fn read_sets(id: &str, of: &str, fields: &Fields<'_>, report: &mut Report<'_>) -> Vec<AttributeSet> {
    let mut own = AttributeSet::<Vec<Value>> { id: format!("{id}.{of}"), ..AttributeSet::default() };
    values::read_pairs(fields.pairs(of), &mut own.values, report);
    std::iter::once(own).chain(values::read_sets(fields, of, report)).filter(|set| !set.values.is_empty()).collect()
}

fn read_meta(id: &str, fields: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> MetaSets {
    let own = values::read_meta(fields, &format!("{id}.meta"), report);
    for option in fields.given_options().filter(|(_, it)| matches!(it, ParsedValue::Bool(true))).map(|it| it.0.name) {
        spots.set(ConfigPart::Meta(own.id.clone(), option), fields.span_of(option));
    }
    std::iter::once(own).chain(values::read_sets(fields, "meta", report)).collect()
}

fn read_collective(id: &str, fields: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Resource {
    report_unsupported_meta(fields, "meta", report);
    values::check_set_kinds(fields, if fields.supports("params") { &["params", "meta"] } else { &["meta"] }, report);
    let params = if fields.supports("params") { read_sets(id, "params", fields, report) } else { Vec::new() };
    Resource { id: id.to_owned(), meta: read_meta(id, fields, spots, report), params, ..Resource::default() }
}

/// Refuses the meta attributes of Pacemaker that have another form here.
pub(super) fn report_unsupported_meta(fields: &Fields<'_>, key: &str, report: &mut Report<'_>) {
    for (name, _) in fields.supports(key).then(|| fields.pairs(key)).into_iter().flatten() {
        let hint = match name.value {
            "remote-node" => "add [nodes.NAME] with role = \"remote\" and `guest-of`",
            "container" => "relate the two resources with `after` and `with`",
            "restart-type" => "use a mandatory order: `after`",
            _ => continue,
        };
        let message = format!("the meta attribute `{}` is not supported", name.value);
        report.error(name.span.clone(), message, Some(hint.to_owned()));
    }
}

fn read_primitive(
    id: &str,
    fields: &Fields<'_>,
    file: &Fields<'_>,
    section: &'static Section,
    spots: &mut Positions,
    report: &mut Report<'_>,
) -> Resource {
    report_unsupported_meta(fields, "meta", report);
    values::check_set_kinds(fields, &["params", "meta", "utilization"], report);
    let (template, agent) = match std::ptr::eq(section, &TEMPLATE) {
        true => (None, agent::read_template(fields, report)),
        false => (fields.text("template"), Some(agent::read(id, fields, file, report))),
    };
    let has_check = fields.supports("check") && agent.as_ref().is_some_and(|it| it.has_separate_check());
    Resource {
        id: id.to_owned(),
        check: has_check.then(|| fields.string("check")).flatten(),
        kind: ResourceKind::Primitive(agent),
        template: template.map(|text| text.value.to_owned()),
        meta: read_meta(id, fields, spots, report),
        params: read_sets(id, "params", fields, report),
        inherits_no_params: false,
        utilization: read_sets(id, "utilization", fields, report),
        operations: read_operations(id, fields, spots, report),
    }
}

/// Adds a monitor to each service without one that the daemon manages without an agent.
pub(super) fn add_default_monitor(resource: &mut Resource) {
    let interval = resource.agent().and_then(AgentRef::default_monitor);
    if let Some(interval) = interval.filter(|_| !resource.operations.iter().any(|it| it.monitors(Role::Started))) {
        resource.operations.reserve_exact(1);
        resource.operations.push(Operation::monitor(format!("{}.monitor", resource.id), interval));
    }
    resource.parts_mut().into_iter().for_each(add_default_monitor);
}

fn read_operations(id: &str, fields: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Vec<Operation> {
    let mut operations = Vec::new();
    if let Some(interval) = fields.given_duration("monitor") {
        let operation = Operation::monitor(format!("{id}.monitor"), interval);
        spots.set(ConfigPart::Operation(operation.id.clone()), fields.span_of("monitor"));
        operations.push(operation);
    }
    for (at, table) in fields.tables("operations").iter().enumerate() {
        let of = Fields::read_as(
            &OPERATION,
            format!("operations of {}", fields.subject),
            table.span.clone(),
            table.value,
            report,
        );
        let Some(name) = of.given_choice("name") else { continue };
        if let ("stop" | "demote", Some("ignore")) = (name, of.given_choice("on-fail")) {
            let message = format!("a failure of `{name}` cannot be ignored: the resource could then run twice");
            report.error(of.span_of("on-fail"), message, Some("remove `on-fail`, or use \"block\"".to_owned()));
        }
        values::check_set_kinds(&of, &["params", "meta"], report);
        let mut options = OperationOptions::default();
        values::read_given(&of, |option| !matches!(option.name, "name" | "interval"), &mut options);
        values::read_pairs(of.pairs("options"), &mut options, report);
        let operation = format!("{id}.operations[{at}]");
        spots.set(ConfigPart::Operation(operation.clone()), table.span.clone());
        operations.push(Operation {
            name: name.to_owned(),
            interval: of.given_duration("interval").unwrap_or_default(),
            options,
            meta: values::read_sets(&of, "meta", report),
            params: read_sets(&operation, "params", &of, report),
            id: operation,
        });
    }
    operations
}
