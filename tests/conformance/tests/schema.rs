//! Checks that random clusters have every element, attribute and value of Pacemaker's schema, unless a list has a
//! reason.

use conformance::element::Element;
use conformance::random;
use std::collections::BTreeSet;

const SCHEMAS: &str = "/usr/share/pacemaker";

/// Parts of the schema that no random cluster has, by reason. A part is `element/attribute/value`, or the beginning of
/// it. `*` stands for any name.
const NEVER_WRITTEN: [(&str, &str); 7] = [
    (
        "they do not affect any plan",
        "acls acl_group acl_permission acl_role acl_target role alerts alert recipient select select_attributes \
         select_fencing select_nodes select_resources attribute cib */description node/score fencing-level",
    ),
    (
        "the import converts bundles, and has tests for that",
        "bundle storage storage-mapping port-mapping network docker podman rkt",
    ),
    ("the scheduler treats these classes as it treats `ocf`", "primitive/class template/class"),
    (
        "the import replaces them by other words, and has tests for that",
        "master */id-ref operations/id */*/Master */*/Slave */*/+INFINITY rsc_order/score node/type",
    ),
    ("Pacemaker has deprecated them", "lifetime date_spec/moon"),
    (
        "they are rare, and the generator cannot write them yet",
        "duration date_spec/yearsdays meta_attributes/score instance_attributes/score resource_set/score utilization/score rsc_order/then-action/promote \
         resource_set/action/demote resource_set/role rsc_ticket/rsc-role",
    ),
    (
        "constraints for the role Stopped have no documented meaning",
        "rsc_colocation/*/Stopped rsc_location/role/Stopped",
    ),
];

/// Elements, attributes and values of a RELAX NG schema.
#[derive(Default)]
struct Schema {
    parts: BTreeSet<String>,
    /// References that were followed, each with its file and the part that has it.
    followed: BTreeSet<[String; 3]>,
}

impl Schema {
    fn read_file(&mut self, file: &str, above: &str) {
        let text = std::fs::read_to_string(format!("{SCHEMAS}/{file}")).expect("a schema names an installed file");
        let document = roxmltree::Document::parse(&text).expect("schemas are well-formed");
        self.read(document.root_element(), file, above);
    }

    fn read(&mut self, node: roxmltree::Node<'_, '_>, file: &str, above: &str) {
        let name = node.attribute("name").or(node.attribute("href")).unwrap_or_default();
        let mut is_new = || self.followed.insert([file, name, above].map(str::to_owned));
        let part = match node.tag_name().name() {
            "element" | "attribute" if name.is_empty() => return,
            "element" => name.to_owned(),
            "attribute" => format!("{above}/{name}"),
            "value" => format!("{above}/{}", node.text().unwrap_or_default()),
            "externalRef" if is_new() => return self.read_file(name, above),
            "ref" if is_new() => {
                let is_meant =
                    |it: &roxmltree::Node<'_, '_>| it.has_tag_name("define") && it.attribute("name") == Some(name);
                return node.document().descendants().filter(is_meant).for_each(|it| self.read(it, file, above));
            }
            _ => above.to_owned(),
        };
        node.children().filter(|it| !it.has_tag_name("define")).for_each(|it| self.read(it, file, &part));
        self.parts.insert(part);
    }
}

fn add_parts(element: &Element, parts: &mut BTreeSet<String>) {
    parts.insert(element.name.clone());
    for (name, value) in &element.attributes {
        parts.extend([format!("{}/{name}", element.name), format!("{}/{name}/{value}", element.name)]);
    }
    element.children.iter().filter(|it| it.name != "status").for_each(|child| add_parts(child, parts));
}

fn is_covered_by(part: &str, pattern: &str) -> bool {
    let mut names = part.split('/');
    pattern.split('/').all(|wanted| names.next().is_some_and(|name| wanted == "*" || wanted == name))
}

#[test]
#[ignore = "slow, and needs the schemas of Pacemaker"]
fn nightly_random_clusters_have_every_part_of_the_schema() {
    let mut schema = Schema::default();
    schema.read_file("pacemaker-3.8.rng", "");
    let mut written = BTreeSet::from([String::new(), "status".to_owned()]);
    let seeds = (0..400).flat_map(|seed| ["+rule", "+set", "+parameter"].map(|feature| (seed, feature)));
    for (seed, feature) in seeds.chain((400..4_000).map(|seed| (seed, "+variation"))) {
        add_parts(
            &Element::read(&random::cib_with_features(seed, Some(feature))).expect("the generator writes XML"),
            &mut written,
        );
    }
    let patterns = || NEVER_WRITTEN.iter().flat_map(|(_, patterns)| patterns.split_whitespace());
    let missing = || schema.parts.difference(&written);
    let unexplained: Vec<_> = missing().filter(|part| !patterns().any(|it| is_covered_by(part, it))).collect();
    assert!(unexplained.is_empty(), "add these to the generator, or give a reason: {unexplained:?}");
    let needless: Vec<_> = patterns().filter(|it| !missing().any(|part| is_covered_by(part, it))).collect();
    assert!(needless.is_empty(), "the generator writes these, so they need no reason: {needless:?}");
}
