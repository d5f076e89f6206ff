//! Reads a whole CIB into a [`Situation`]: configuration, status, and state of the cluster.

use crate::ReadError;
use crate::attributes::{read_set, to_typed_sets};
use crate::bundle::{Bundle, read_bundle};
use crate::constraint::{read_constraints, read_levels};
use crate::legacy::rename_options;
use crate::resource::{boolean_attribute, is_resource, read_agent, read_resource};
use crate::status::read_status;
use crate::xml::{Element, References, Xml};
use config::written::{BOOTSTRAP_SET, strongest_first};
use scheduler::situation::{AttributeSet, Configuration, Node, NodeKind, Resource, ResourceKind, Situation, Tag};
use scheduler::word;
use std::collections::BTreeSet;

/// Parts of a CIB that a [`Situation`] cannot express, and that must be converted.
#[derive(Default)]
pub(crate) struct PacemakerForms {
    pub(crate) bundles: Vec<Bundle>,
    /// Names of the nodes behind connections. The situation has them as members.
    pub(crate) remote: BTreeSet<String>,
    /// `true` with `no-quorum-policy=ignore`: the partition acts as if it had quorum.
    pub(crate) ignores_quorum: bool,
    /// Settings that have no equal form, one phrase each.
    pub(crate) left_out: Vec<String>,
}

/// Reads a CIB from its XML text.
pub(crate) fn read(text: &str) -> Result<(Situation, PacemakerForms), ReadError> {
    let references = References::find(text)?;
    let mut xml = Xml::new(text, &references);
    let root = xml.root()?;
    if root.name != "cib" {
        return Err(xml.element_error(&root, "not a CIB: the root element must be <cib>"));
    }
    let written_for = root.get("execution-date").and_then(|date| date.trim().parse::<i64>().ok()).unwrap_or(0);
    let mut situation = Situation {
        now_ms: written_for.saturating_mul(1000),
        quorate: boolean_attribute(&root, "have-quorum").unwrap_or(false),
        dc: root.owned("dc-uuid"),
        ..Situation::default()
    };
    let mut forms = PacemakerForms::default();
    let mut configured = false;
    xml.for_each_child(&root, &mut |xml, child| match child.name {
        "configuration" => {
            configured = true;
            read_configuration(xml, &child, situation.configuration_mut(), &mut forms)
        }
        "status" => read_status(xml, &child, &mut situation, &mut forms.remote),
        _ => xml.skip(&child),
    })?;
    xml.expect_end()?;
    if !configured {
        return Err(xml.element_error(&root, "there is no <configuration> in it"));
    }
    crate::fixed::remove_fixed(situation.configuration_mut(), &mut forms.left_out);
    Ok((situation, forms))
}

fn read_configuration<'a>(
    xml: &mut Xml<'a>,
    parent: &Element<'a>,
    into: &mut Configuration,
    forms: &mut PacemakerForms,
) -> Result<(), ReadError> {
    xml.for_each_child(parent, &mut |xml, section| match section.name {
        "crm_config" => {
            let mut properties = Vec::new();
            read_sets(xml, &section, &mut properties)?;
            rename_options(&mut properties);
            properties.sort_by_key(|set| set.id != BOOTSTRAP_SET);
            let values = strongest_first(&properties).filter(|set| set.rule.is_none()).flat_map(|set| &set.values);
            let policy = values.filter(|it| it.name == "no-quorum-policy").find_map(|it| it.value.as_deref());
            forms.ignores_quorum = policy.is_some_and(|it| it.eq_ignore_ascii_case("ignore"));
            into.properties = to_typed_sets(properties);
            Ok(())
        }
        "rsc_defaults" => {
            let mut defaults = Vec::new();
            read_sets(xml, &section, &mut defaults)?;
            rename_options(&mut defaults);
            into.resource_defaults = to_typed_sets(defaults);
            Ok(())
        }
        "op_defaults" => {
            let mut defaults = Vec::new();
            read_sets(xml, &section, &mut defaults)?;
            into.operation_defaults = to_typed_sets(defaults);
            Ok(())
        }
        "nodes" => read_nodes(xml, &section, &mut into.nodes, forms),
        "resources" => read_resources(xml, &section, into, forms),
        "tags" => read_tags(xml, &section, &mut into.tags),
        "constraints" => read_constraints(xml, &section, &mut into.constraints, &mut forms.left_out),
        "fencing-topology" => {
            into.fencing_levels = read_levels(xml, &section)?;
            Ok(())
        }
        _ => xml.skip(&section),
    })
}

fn read_sets<'a>(xml: &mut Xml<'a>, parent: &Element<'a>, into: &mut Vec<AttributeSet>) -> Result<(), ReadError> {
    xml.for_each_child(parent, &mut |xml, child| {
        match child.name {
            "cluster_property_set" | "meta_attributes" | "instance_attributes" => into.push(read_set(xml, &child)?),
            _ => xml.skip(&child)?,
        }
        Ok(())
    })
}

fn read_nodes<'a>(
    xml: &mut Xml<'a>,
    parent: &Element<'a>,
    into: &mut Vec<Node>,
    forms: &mut PacemakerForms,
) -> Result<(), ReadError> {
    xml.for_each_named(parent, "node", &mut |xml, element| {
        let kind = if element.get("type") == Some("ping") { NodeKind::Ping } else { NodeKind::Member };
        let id = element.text("id");
        let mut node = Node {
            name: element.owned("uname").unwrap_or_else(|| id.clone()),
            id,
            kind,
            score: element.get("score").and_then(word::parse_score).unwrap_or_default(),
            ..Node::default()
        };
        xml.for_each_child(&element, &mut |xml, child| {
            match child.name {
                "instance_attributes" => node.attributes.push(read_set(xml, &child)?),
                "utilization" => node.utilization.push(read_set(xml, &child)?),
                _ => xml.skip(&child)?,
            }
            Ok(())
        })?;
        forms.remote.extend((element.get("type") == Some("remote")).then(|| node.name.clone()));
        into.push(node);
        Ok(())
    })
}

fn read_resources<'a>(
    xml: &mut Xml<'a>,
    parent: &Element<'a>,
    into: &mut Configuration,
    forms: &mut PacemakerForms,
) -> Result<(), ReadError> {
    xml.for_each_child(parent, &mut |xml, element| {
        match element.name {
            "template" => into.templates.extend(read_template(xml, &element)?),
            "bundle" => forms.bundles.push(read_bundle(xml, &element, &mut into.resources)?),
            name if is_resource(name) => into.resources.extend(read_resource(xml, &element)?),
            _ => xml.skip(&element)?,
        }
        Ok(())
    })
}

fn read_template<'a>(xml: &mut Xml<'a>, element: &Element<'a>) -> Result<Option<Resource>, ReadError> {
    let template = read_resource(xml, element)?;
    Ok(template.map(|template| Resource { kind: ResourceKind::Primitive(read_agent(element)), ..template }))
}

fn read_tags<'a>(xml: &mut Xml<'a>, parent: &Element<'a>, into: &mut Vec<Tag>) -> Result<(), ReadError> {
    xml.for_each_named(parent, "tag", &mut |xml, element| {
        let members = xml.children(&element)?.into_iter().filter(|it| it.name == "obj_ref");
        into.push(Tag { id: element.text("id"), members: members.map(|it| it.text("id")).collect() });
        Ok(())
    })
}
