//! The cluster file as the scheduler reads it: nodes, resources and constraints, with Pacemaker's option names
//! ([`crate::written`]).

mod resource;
mod values;

use super::fields::Fields;
use super::implied_bans::GUEST_OF;
use super::setting;
use super::value::Located;
use crate::given_nodes::{ALL_RESOURCES, RESTRICTED};
use crate::meta::MetaAttributes;
use crate::option::{DEFAULTS, DEFAULTS_OPERATION, DEFAULTS_RESOURCE, NODE, PROPERTIES, Section};
use crate::position::Positions;
use crate::property::PropertyOptions;
use crate::report::Report;
use crate::score::Score;
use crate::written::{AttributeSet, Configuration, Node, NodeKind, Tag, Value};
pub(super) use values::{origin_id, parse_rule};

/// Id of the set with the defaults that differ from those of Pacemaker.
pub(super) const BUILT_IN: &str = "built-in";

/// Reads everything except constraints and fencing levels.
pub(super) fn read(file: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Configuration {
    let (resources, templates) = resource::read(file, spots, report);
    let mut configuration = Configuration {
        nodes: read_nodes(file, report),
        resources,
        templates,
        tags: read_tags(file),
        fence_devices: file.named_tables("fencing").iter().map(|(name, _)| name.value.to_owned()).collect(),
        ..Configuration::default()
    };
    read_properties(file, &mut configuration, spots, report);
    read_defaults(file, &mut configuration, report);
    configuration.apply_templates(configuration.properties[0].values.pacemaker_defaults == Some(true));
    configuration.resources.iter_mut().for_each(resource::add_default_monitor);
    configuration.resources.iter_mut().for_each(super::container::connect_groups);
    super::volume::mark_directories(&mut configuration.resources);
    resource::report_alike_instances(file, &configuration.resources, report);
    configuration
}

/// Returns the table `name`, if the file has it.
fn read_single<'a>(
    file: &Fields<'a>,
    name: &str,
    section: &'static Section,
    report: &mut Report<'_>,
) -> Option<Fields<'a>> {
    let table = file.tables(name).first()?;
    // Another parser may have reported the same errors. The report keeps them only once.
    Some(Fields::read(section, "", table.span.clone(), table.value, report))
}

fn read_properties(
    file: &Fields<'_>,
    configuration: &mut Configuration,
    spots: &mut Positions,
    report: &mut Report<'_>,
) {
    let fields = setting::read_single(file, "properties", &PROPERTIES, spots, report);
    let mut own = AttributeSet::<PropertyOptions> { id: "properties".to_owned(), ..AttributeSet::default() };
    values::read_given(&fields, |_| true, &mut own.values);
    let pacemaker_defaults = own.values.pacemaker_defaults == Some(true);
    configuration.properties = vec![own];
    configuration.counts_running = !pacemaker_defaults;
    if !pacemaker_defaults {
        // The lowest score: every configured value takes precedence.
        configuration.resource_defaults.push(AttributeSet {
            id: BUILT_IN.to_owned(),
            score: Score::NEVER,
            rule: None,
            values: MetaAttributes {
                stickiness: Some(Score::DEFAULT_STICKINESS),
                max_unavailable: Some(1),
                interleave: Some(true),
                ..MetaAttributes::default()
            },
        });
    }
}

fn read_defaults(file: &Fields<'_>, configuration: &mut Configuration, report: &mut Report<'_>) {
    let Some(fields) = read_single(file, "defaults", &DEFAULTS, report) else { return };
    values::check_set_kinds(&fields, &["resource", "operation"], report);
    let mut resource = values::read_sets(&fields, "resource", report);
    let mut operation = values::read_sets(&fields, "operation", report);
    if let Some(table) = read_single(&fields, "resource", &DEFAULTS_RESOURCE, report) {
        resource::report_unsupported_meta(&table, "meta", report);
        resource.insert(0, values::read_meta(&table, "defaults.resource", report));
    }
    if let Some(table) = read_single(&fields, "operation", &DEFAULTS_OPERATION, report) {
        let mut own = AttributeSet { id: "defaults.operation".to_owned(), ..AttributeSet::default() };
        values::read_given(&table, |_| true, &mut own.values);
        values::read_pairs(table.pairs("options"), &mut own.values, report);
        operation.insert(0, own);
    }
    configuration.resource_defaults.splice(0..0, resource);
    configuration.operation_defaults = operation;
}

fn read_nodes(file: &Fields<'_>, report: &mut Report<'_>) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (name, table) in file.named_tables("nodes") {
        let fields = Fields::read(&NODE, name.value, name.span.clone(), table, report);
        let kind = if fields.choice("role") == "vote-only" { NodeKind::Ping } else { NodeKind::Member };
        nodes.push(read_node(name, &fields, kind, report));
    }
    nodes
}

fn read_node(name: &Located<&str>, fields: &Fields<'_>, kind: NodeKind, report: &mut Report<'_>) -> Node {
    let mut own = AttributeSet::<Vec<Value>> { id: format!("{}.attributes", name.value), ..AttributeSet::default() };
    values::read_pairs(fields.pairs("attributes"), &mut own.values, report);
    for flag in ["standby", "maintenance"].into_iter().filter(|flag| fields.bool(flag)) {
        own.values.push(Value::new(flag, "true"));
    }
    if let Some(resource) = fields.text(GUEST_OF) {
        own.values.insert(0, Value::new(GUEST_OF, resource.value));
    }
    if fields.choice("role") == "remote" {
        own.values.insert(0, Value::new("#kind", if fields.has(GUEST_OF) { "container" } else { "remote" }));
        own.values.extend((!fields.bool(ALL_RESOURCES)).then(|| Value::new(RESTRICTED, "true")));
    }
    values::check_set_kinds(fields, &["attributes", "utilization"], report);
    let attributes = std::iter::once(own).chain(values::read_sets(fields, "attributes", report)).collect();
    let mut capacity = AttributeSet { id: format!("{}.utilization", name.value), ..AttributeSet::default() };
    values::read_pairs(fields.pairs("utilization"), &mut capacity.values, report);
    let utilization = std::iter::once(capacity).chain(values::read_sets(fields, "utilization", report)).collect();
    let score = match kind {
        NodeKind::Member => fields.given_score("score").unwrap_or_default(),
        NodeKind::Ping => Score::ZERO,
    };
    Node { id: name.value.to_owned(), name: name.value.to_owned(), kind, attributes, utilization, score }
}

fn read_tags(file: &Fields<'_>) -> Vec<Tag> {
    let lists = file.lists("tags");
    lists
        .iter()
        .map(|(name, members)| Tag {
            id: name.value.to_owned(),
            members: members.iter().map(|member| member.value.to_owned()).collect(),
        })
        .collect()
}
