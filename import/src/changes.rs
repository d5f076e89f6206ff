//! Names the settings of a CIB that the readers pass over, by a second pass over its elements.

use crate::ReadError;
use crate::xml::{Element, References, Xml};
use config::{NodeId, Role};
use scheduler::situation::{Configuration, Discovery, LossPolicy, OrderAction, OrderKind};
use scheduler::word;
use std::collections::BTreeSet;

/// Elements that `resources` and `constraints` can have.
const KNOWN: &str = "primitive template group clone master bundle rsc_location rsc_colocation rsc_order rsc_ticket";

struct Search<'s> {
    /// Resources of the CIB that the cluster file lacks.
    gone: BTreeSet<&'s str>,
    has_fencing: bool,
    left_out: &'s mut Vec<String>,
}

/// Adds the changed settings to `left_out`. The configurations are those before and after the conversion.
pub(crate) fn name_changes(
    text: &str,
    [before, after]: [&Configuration; 2],
    left_out: &mut Vec<String>,
) -> Result<(), ReadError> {
    let gone = &BTreeSet::from_iter(before.resource_names()) - &BTreeSet::from_iter(after.resource_names());
    let has_fencing = after.properties.iter().find_map(|set| set.values.fencing_enabled).unwrap_or(true);
    let (references, mut search) = (References::find(text)?, Search { gone, has_fencing, left_out });
    let mut xml = Xml::new(text, &references);
    let root = xml.root()?;
    xml.for_each_named(&root, "configuration", &mut |xml, part| {
        xml.for_each_child(&part, &mut |xml, section| {
            xml.for_each_child(&section, &mut |xml, item| search.visit(xml, &item, &[&section]))
        })
    })
}

impl Search<'_> {
    /// Checks an element with its contents. `parents` begins with its section.
    fn visit<'a>(&mut self, xml: &mut Xml<'a>, it: &Element<'a>, parents: &[&Element<'a>]) -> Result<(), ReadError> {
        let path = [parents, &[it]].concat();
        let (section, parent) = (parents[0].name, parents[parents.len() - 1]);
        let owner = path.iter().rfind(|it| it.name == "primitive").unwrap_or(&path[1]);
        let (id, is_device) =
            (owner.text("id"), self.gone.contains(&*owner.text("id")) && owner.get("class") == Some("stonith"));
        let pair = it.get("name").zip(it.get("value")).filter(|_| it.name == "nvpair");
        for (name, value) in it.attributes.iter().map(|it| (it.0, &*it.1)).filter(|_| section != "acls") {
            let is_reference = ["rsc", "with-rsc", "first", "then"].contains(&name) || it.name.ends_with("_ref");
            if is_reference && self.gone.contains(value) {
                self.left_out.push(format!("{value} in the {} {id}: it is no resource in the file", owner.name));
            } else if !is_valid(it.name, name, value) {
                self.left_out
                    .push(format!("{name} = {value:?} of {id}, which is invalid: check what the file has instead"));
            }
        }
        let on_fail = it.get("on-fail").or(pair.filter(|it| it.0 == "on-fail").map(|it| it.1));
        self.left_out.push(match (it.name, parent.name, pair) {
            ("operations", ..) if is_device => format!("the operations of the fence device {id}: the cluster monitors it"),
            (_, "meta_attributes", Some((name, _))) if is_device && name != "target-role" && parents.len() < 5 => {
                format!("{name} of the fence device {id}")
            }
            ("rule", set, _) if set != "rule" && (is_device || section == "alerts") => {
                format!("the rule {} of {id}: its values now always apply", it.text("id"))
            }
            ("utilization", "group" | "clone" | "master", _) => format!("the utilization of {}", parent.text("id")),
            (.., Some(("cluster-name", name))) if section == "crm_config" && NodeId::new(name).is_err() => {
                format!("the name {name:?} of the cluster, which is invalid: replaced by that of --name")
            }
            (name, "resources" | "constraints", _) if !KNOWN.split(' ').any(|it| it == name) => format!("{name} {id} in {section}"),
            _ if section == "resources" && !self.has_fencing && on_fail.is_some_and(|it| it.eq_ignore_ascii_case("fence")) => format!(
                "on-fail = \"fence\" of {id}, because fencing is disabled: the resource stays stopped or blocked after \
                 this failure; restore the option when you enable fencing"
            ),
            _ => return xml.for_each_child(it, &mut |xml, child| self.visit(xml, &child, &path)),
        });
        xml.skip(it)
    }
}

/// Returns `false` for a value that a reader replaces by a default, or for which it drops the element.
fn is_valid(element: &str, name: &str, value: &str) -> bool {
    match (element, name) {
        ("op", "interval") => word::parse_interval(value).is_some(),
        ("op", _) => true,
        (_, "score") => word::parse_score(value).is_some(),
        (_, "role" | "rsc-role" | "with-rsc-role") => Role::parse(value).is_some(),
        (_, "action" | "first-action" | "then-action") => OrderAction::parse(value).is_some(),
        (_, "sequential" | "require-all" | "symmetrical" | "influence") => word::parse_boolean(value).is_some(),
        (_, "kind") => OrderKind::parse(value).is_some(),
        (_, "loss-policy") => LossPolicy::parse(value).is_some(),
        (_, "resource-discovery") => Discovery::parse(value).is_some(),
        (_, "index" | "replicas" | "replicas-per-host" | "host-netmask") => value.trim().parse::<u32>().is_ok(),
        (_, "ip-range-start") => value.parse::<std::net::IpAddr>().is_ok(),
        _ => true,
    }
}
