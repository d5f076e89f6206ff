//! Kind of service that exists only in tests. It shows that a row is all that the cluster file needs.

use super::{BuiltIn, DerivedParameter, Shape};
use crate::option::{Opt, OptionDefault, ValueKind};

pub(super) const ROW: BuiltIn = BuiltIn {
    name: "toy",
    shape: Shape::Replicas,
    needs_member: true,
    options: &[Opt::new("colours", ValueKind::Texts { max: 3 }, OptionDefault::Unset("none"), "Colours of the toy.")],
    check: |fields, report| {
        for colour in fields.texts("colours").iter().filter(|colour| colour.value == "grey") {
            report.error(colour.span.clone(), "a toy cannot be grey".to_owned(), None);
        }
    },
    parameters: |fields| {
        let lines = fields.texts("colours").iter().map(|colour| colour.value.to_uppercase()).collect();
        vec![DerivedParameter { name: "paint", option: "colours", lines }]
    },
    risks: &[],
    measurements: &[],
    promotion_loss: "",
};

fn parse(resource: &str) -> crate::ParsedFile {
    crate::parse(&format!(
        "cluster.name = 't'\nproperties.fencing-enabled = false\nnodes.a.addresses = ['10.0.0.1']\n\
         nodes.b.addresses = ['10.0.0.2']\nnodes.far = {{ addresses = ['10.0.0.3'], role = 'remote', \
         all-resources = true }}\n[resources.ball]\n{resource}"
    ))
}

#[test]
fn the_row_gives_a_kind_its_options_instances_address_and_nodes() {
    let parsed = parse("agent = 'toy'\nreplicas = 2\naddress = '10.0.0.9'\ncolours = ['red', 'blue']");
    let config = parsed.config.unwrap_or_else(|| panic!("{:#?}", parsed.problems));
    let [clone, ball] = config.written.chain("ball").unwrap()[..] else { panic!("it is in a clone") };
    assert_eq!((&*clone.id, clone.meta[0].values.clone_max, clone.is_promotable()), ("ball-replicas", Some(2), false));
    assert_eq!(ball.agent().unwrap().to_string(), "toy");
    assert_eq!(ball.params[0].values, [crate::written::Value::new("paint", "RED\nBLUE")]);
    let constraints = &config.written.constraints;
    assert_eq!(
        [&constraints.colocations[0].dependent, &constraints.colocations[0].primary],
        ["ball-address", &clone.id]
    );
    assert_eq!(constraints.locations[0].id.to_string(), "ball-replicas needs a member");
    assert!(crate::reference().contains("Colours of the toy."));
}

#[test]
fn the_row_gives_a_kind_its_checks() {
    for (resource, expected) in [
        ("agent = 'toy'\ncolours = ['grey']", "a toy cannot be grey"),
        ("agent = 'toy'\nreplicas = 2\npromoted-max = 1", "has `promoted-max`, but toy has no primary"),
        ("agent = 'toy'\nhba = ['x']", "has `hba`, which requires agent = \"postgresql\""),
        ("run = 'ball'\ncolours = ['red']", "has `colours`, which requires agent = \"toy\""),
        ("agent = 'tyo'", "did you mean \"toy\"?"),
    ] {
        let problems = format!("{:?}", parse(resource).problems).replace('\\', "");
        assert!(problems.contains(expected), "{problems}");
    }
}
