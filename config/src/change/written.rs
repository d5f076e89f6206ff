//! Differences of options that are name-value pairs: of nodes, resources and the cluster.

use super::{Facts, Fields, SubjectKind, join_items};
use crate::duration::format_duration;
use crate::operation::{Operation, OperationOptions};
use crate::option::{CLONE, META, OPERATION, Opt, Options, PROPERTIES};
use crate::score::Score;
use crate::write::format_value;
use crate::written::{
    AttributeSet, Configuration, FencingLevel, FencingTarget, Node, Resource, ResourceKind, Tag, Value,
};

pub(super) fn add_written(written: &Configuration, facts: &mut Facts) {
    let Configuration {
        properties,
        resource_defaults,
        operation_defaults,
        nodes,
        resources,
        templates,
        tags,
        constraints: _,
        // The module `setting` reports them with their parameters.
        fence_devices: _,
        // The daemon determines it at run time.
        unfencing: _,
        counts_running: _,
        fencing_levels,
        // Supplied by the agents, not by the cluster file.
        advised_timeouts: _,
    } = written;
    for of in nodes {
        facts.add_subject(SubjectKind::Node, format!("node {}", of.name), node_fields(of));
    }
    for of in templates {
        facts.add_subject(SubjectKind::Template, format!("template {}", of.id), resource_fields(of));
    }
    for of in resources.iter().flat_map(Resource::with_contents) {
        let (section, kind) = match &of.kind {
            ResourceKind::Primitive(_) => (SubjectKind::Resource, "resource"),
            ResourceKind::Group(_) => (SubjectKind::Group, "group"),
            ResourceKind::Clone(_) => (SubjectKind::Clone, "clone"),
        };
        facts.add_subject(section, format!("{kind} {}", of.id), resource_fields(of));
    }
    for Tag { id, members } in tags {
        let mut fields = Fields::default();
        fields.set("members", join_items(members, ", "));
        facts.add_subject(SubjectKind::Tag, format!("tag {id}"), fields);
    }
    for of in fencing_levels {
        add_level(of, facts);
    }
    let mut common = [Fields::default(), Fields::default(), Fields::default()];
    set_options("", PROPERTIES.options, properties, &mut common[0]);
    set_options("", META, resource_defaults, &mut common[1]);
    set_options("", OPERATION.options, operation_defaults, &mut common[2]);
    let [properties, resource, operation] = common;
    facts.add_subject(SubjectKind::Properties, "properties", properties);
    facts.add_subject(SubjectKind::Defaults, "resource defaults", resource);
    facts.add_subject(SubjectKind::Defaults, "operation defaults", operation);
}

fn add_level(of: &FencingLevel, facts: &mut Facts) {
    let FencingLevel { id: _, target, index, devices, confirm } = of;
    let target = match target {
        FencingTarget::Node(node) => node.clone(),
        FencingTarget::Pattern(pattern) => format!("nodes matching {pattern}"),
        FencingTarget::Attribute(name, value) => format!("nodes with {name} = {value}"),
    };
    let mut fields = Fields::default();
    fields.set("devices", join_items(devices, " and "));
    fields.set("confirm", confirm.as_str());
    facts.add_subject(SubjectKind::Level, format!("fencing level {index} of {target}"), fields);
}

fn node_fields(of: &Node) -> Fields {
    // The subject contains the name and kind. For vote-only nodes, `setting` reports the role.
    let Node { id: _, name: _, kind: _, score, attributes, utilization } = of;
    let mut fields = Fields::default();
    fields.set_some("score", Some(score).filter(|score| **score != Score::ZERO));
    set_options("attributes.", &[], attributes, &mut fields);
    for flag in ["standby", "maintenance"] {
        // The cluster file has separate options for standby and maintenance mode.
        if let Some(value) = fields.0.remove(&format!("attributes.{flag}")) {
            fields.set(flag, value);
        }
    }
    if fields.0.remove(&format!("attributes.{}", crate::given_nodes::RESTRICTED)).is_some() {
        fields.set(crate::given_nodes::ALL_RESOURCES, false);
    }
    set_options("utilization.", &[], utilization, &mut fields);
    fields
}

fn resource_fields(of: &Resource) -> Fields {
    let Resource { id: _, kind, template, meta, params, inherits_no_params: _, utilization, check, operations } = of;
    let mut fields = Fields::default();
    let mut options = META;
    let all: Vec<Opt>;
    match kind {
        ResourceKind::Primitive(agent) => {
            fields.set_some("agent", agent.as_ref());
        }
        ResourceKind::Group(members) => {
            fields.set("members", join_items(members.iter().map(|member| &member.id), ", "))
        }
        ResourceKind::Clone(child) => {
            all = CLONE.all().copied().collect();
            options = &all;
            fields.set("resource", &child.id);
        }
    }
    fields.set_some("template", template.as_ref());
    fields.set_some("check", check.as_ref());
    set_options("", options, meta, &mut fields);
    set_options("params.", &[], params, &mut fields);
    set_options("utilization.", &[], utilization, &mut fields);
    for of in operations {
        set_operation(of, &mut fields);
    }
    fields
}

fn set_operation(of: &Operation, fields: &mut Fields) {
    let Operation { id: _, name, interval, options, meta, params } = of;
    let every = Some(format!(" every {}", format_duration(*interval))).filter(|_| !interval.is_zero());
    let role = options.role.map(|role| format!(" as {}", role.as_str())).unwrap_or_default();
    let title = format!("{name}{}{role}", every.unwrap_or_default());
    if *options == OperationOptions::default() && meta.is_empty() && params.is_empty() {
        fields.set(&title, "with default options");
    }
    let own = AttributeSet { values: options.clone(), ..AttributeSet::default() };
    set_options(&format!("{title}: "), OPERATION.options, &[own], fields);
    set_options(&format!("{title}: "), OPERATION.options, meta, fields);
    set_options(&format!("{title}: params."), &[], params, fields);
}

/// Adds the options in these attribute sets, named as in the cluster file.
fn set_options<T: Options>(prefix: &str, options: &[Opt], sets: &[AttributeSet<T>], fields: &mut Fields) {
    // Of sets with the same score, the last one takes precedence.
    for AttributeSet { id: _, score, rule, values } in sets.iter().rev() {
        let mut when =
            rule.as_ref().map_or_else(String::new, |rule| format!(" where {}", super::constraint::rule_text(rule)));
        if *score != Score::ZERO {
            when.push_str(&format!(" (score {score})"));
        }
        for Value { name, value } in &values.texts() {
            let option = options.iter().find(|option| option.peer.unwrap_or(option.name) == name);
            let word = option.map_or(name.as_str(), |option| option.name);
            let value = value.as_deref().map_or_else(String::new, |value| display_value(option, value));
            // The first of several values with the same name applies.
            fields.0.entry(format!("{prefix}{word}{when}")).or_insert(value);
        }
    }
}

/// Formats the value of an option as in the cluster file, without quotes.
fn display_value(option: Option<&Opt>, value: &str) -> String {
    let written = option.and_then(|option| format_value(option.kind, value));
    written.map_or_else(|| value.to_owned(), |text| text.trim_matches('"').to_owned())
}
