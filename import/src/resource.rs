//! Reads resources and templates.

use crate::attributes::{read_set, to_typed_sets};
use crate::xml::{Element, Xml};
use crate::{ReadError, legacy::rename_options};
use config::{AgentRef, MetaAttributes, Options, Score};
use scheduler::situation::{AttributeSet, Operation, Resource, ResourceKind};
use scheduler::word;

/// Returns `true` if an element with this name is a primitive, group or clone.
pub(crate) fn is_resource(name: &str) -> bool {
    matches!(name, "primitive" | "group" | "clone" | "master")
}

/// Reads a resource of any kind. Returns `None` for a clone without a resource.
pub(crate) fn read_resource<'a>(xml: &mut Xml<'a>, element: &Element<'a>) -> Result<Option<Resource>, ReadError> {
    let mut it = Resource { id: element.text("id"), ..Resource::default() };
    let mut meta = Vec::new();
    let mut members = Vec::new();
    xml.for_each_child(element, &mut |xml, child| {
        match child.name {
            "meta_attributes" => meta.push(read_set(xml, &child)?),
            "instance_attributes" => it.params.push(read_set(xml, &child)?),
            "utilization" => it.utilization.push(read_set(xml, &child)?),
            "operations" => read_operations(xml, &child, &mut it.operations)?,
            name if is_resource(name) => members.extend(read_resource(xml, &child)?),
            _ => xml.skip(&child)?,
        }
        Ok(())
    })?;
    rename_options(&mut meta);
    it.meta = to_typed_sets(meta);
    it.kind = match element.name {
        "group" => ResourceKind::Group(members),
        "clone" | "master" => {
            let Some(member) = members.into_iter().next() else { return Ok(None) };
            if element.name == "master" {
                it.meta.insert(0, promotable_options(&it.id));
            }
            ResourceKind::Clone(Box::new(member))
        }
        _ => {
            it.template = element.owned("template");
            ResourceKind::Primitive(read_agent(element))
        }
    };
    Ok(Some(it))
}

/// Returns the agent that an element names, if any.
pub(crate) fn read_agent(element: &Element) -> Option<AgentRef> {
    let name = element.owned("type")?;
    Some(AgentRef::new(element.get("class").unwrap_or_default(), element.get("provider"), &name))
}

/// Returns the options that the old element for promotable clones implies.
fn promotable_options(id: &str) -> AttributeSet<MetaAttributes> {
    let values = MetaAttributes { promotable: Some(true), ..MetaAttributes::default() };
    AttributeSet { id: format!("{id}-promotable"), score: Score::MANDATORY, rule: None, values }
}

fn read_operations<'a>(xml: &mut Xml<'a>, element: &Element<'a>, into: &mut Vec<Operation>) -> Result<(), ReadError> {
    xml.for_each_named(element, "op", &mut |xml, child| {
        let mut operation = Operation { id: child.text("id"), name: child.text("name"), ..Operation::default() };
        for (name, value) in &child.attributes {
            match *name {
                "id" | "name" | "description" => {}
                "interval" => operation.interval = word::parse_interval(value).unwrap_or_default(),
                _ => _ = operation.options.read(name, value),
            }
        }
        xml.for_each_child(&child, &mut |xml, inner| {
            match inner.name {
                "meta_attributes" => operation.meta.extend(to_typed_sets(vec![read_set(xml, &inner)?])),
                "instance_attributes" => operation.params.push(read_set(xml, &inner)?),
                _ => xml.skip(&inner)?,
            }
            Ok(())
        })?;
        into.push(operation);
        Ok(())
    })
}

/// Returns the value of a boolean attribute, or `None` if it is missing or invalid.
pub(crate) fn boolean_attribute(element: &Element, name: &str) -> Option<bool> {
    element.get(name).and_then(word::parse_boolean)
}
