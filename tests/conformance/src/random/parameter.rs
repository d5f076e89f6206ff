//! Parameters of agents: changed since the start, different on some nodes, or read by a rule.

use super::feature::{find_resource, parse_element, random_top, section};
use super::{Cluster, chance, random_item};
use crate::element::Element;
use fastrand::Rng;

/// Gives a primitive a parameter, or gives one of its histories another agent.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    let top = random_top(rng, cluster);
    let id = &top.primitives[rng.usize(..top.primitives.len())].id;
    let histories = cib.paths(|it| it.name == "lrm_resource" && it.get("id") == id);
    if chance(rng, 20) {
        if let Some(path) = rng.choice(histories) {
            cib.at_mut(&path).set("type", "Earlier");
        }
        return;
    }
    let Some(resource) = find_resource(cib, id) else { return };
    resource.children.push(parse_element(
        r#"<instance_attributes id="zone" score="1"><nvpair id="zone-value" name="zone" value="a"/></instance_attributes>"#,
    ));
    if chance(rng, 40) {
        resource.children.push(parse_element(
            r##"<instance_attributes id="other-zone" score="10"><rule id="other-zone-rule" score="0">
            <expression id="other-zone-node" attribute="#uname" operation="eq" value="node2"/></rule>
            <nvpair id="other-zone-value" name="zone" value="b"/></instance_attributes>"##,
        ));
    }
    if chance(rng, 40) {
        let (source, value) = random_item(rng, &[("param", "zone"), ("meta", "priority"), ("literal", "a")]);
        section(cib, "constraints").children.push(parse_element(&format!(
            r#"<rsc_location id="in-zone" rsc="{id}"><rule id="in-zone-rule" score="100"><expression id="in-zone-rack"
            attribute="rack" operation="eq" value="{value}" value-source="{source}"/></rule></rsc_location>"#
        )));
    }
    // A history without digests gets those of the current parameters. In the others, the parameter has changed.
    for path in histories.iter().filter(|_| chance(rng, 70)) {
        cib.at_mut(path).children.iter_mut().for_each(|entry| entry.set("op-digest", ""));
    }
}
