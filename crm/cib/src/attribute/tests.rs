//! Tests of attributes: lifetime, quorum and invalid names.

use super::*;
use crate::tests::{MINORITY, QUORATE, begin, cib, from, node};
use crate::{Applied, CibChange};
use api::{MAX_ATTRIBUTE_VALUE, MAX_ATTRIBUTES};
use std::collections::BTreeMap;

fn incarnation(place: &str, name: &str, value: Option<&str>) -> Attribute {
    let subject = AttributeTarget::Transient { node: node(place) };
    Attribute { subject, name: name.to_owned(), value: value.map(str::to_owned) }
}

fn cluster(name: &str, value: Option<&str>) -> Attribute {
    Attribute { subject: AttributeTarget::Cluster, name: name.to_owned(), value: value.map(str::to_owned) }
}

/// Builds the change as sent in the first incarnation of the node.
fn note(attribute: &Attribute) -> CibChange {
    let incarnation = matches!(attribute.subject, AttributeTarget::Transient { .. }).then_some(Incarnation(1));
    CibChange::Note { attribute: attribute.clone(), incarnation }
}

#[test]
fn an_attribute_of_a_former_incarnation_does_not_count_for_the_new_one() {
    let mut cib = cib();
    let late = incarnation("alpha", "master-db", Some("10"));
    begin(&mut cib, &[("alpha", 2), ("beta", 2)]);
    let applied = cib.apply(&from(1), &note(&late), QUORATE);
    assert!(matches!(&applied, Applied::Refused(RefusedChange { kind: Refusal::Conflict, .. })), "{applied:?}");
    assert_eq!(cib.attribute(&late.subject, "master-db"), None);
    let now =
        CibChange::Note { incarnation: cib.status.nodes.attribute_incarnation(&late.subject), attribute: late.clone() };
    assert!(matches!(cib.apply(&from(2), &now, QUORATE), Applied::Changed(_)));
    assert_eq!(cib.attribute(&late.subject, "master-db"), Some("10"));
}

#[test]
fn a_temporary_attribute_needs_no_quorum_and_ends_with_the_incarnation() {
    let mut cib = cib();
    let score = incarnation("alpha", "master-db", Some("10"));
    let noted = cib.apply(&from(1), &note(&score), MINORITY);
    assert_eq!(noted, Applied::Changed(ChangeNews::Noted(score.clone())));
    assert_eq!(cib.apply(&from(2), &note(&score), MINORITY), Applied::Unchanged, "no news");
    assert_eq!(cib.attribute(&score.subject, "master-db"), Some("10"));
    let own = cib.status.nodes.clone();
    begin(&mut cib, &[("beta", 2)]);
    assert_eq!(cib.attribute(&score.subject, "master-db"), None, "a lost node is not promoted");
    let refused = cib.apply(&from(3), &note(&score), QUORATE);
    assert!(matches!(refused, Applied::Refused(RefusedChange { kind: Refusal::Unavailable, .. })));
    let members = [(node("alpha"), Incarnation(1)), (node("beta"), Incarnation(2))];
    cib.begin_view(&members.clone().into(), &own);
    assert_eq!(cib.attribute(&score.subject, "master-db"), Some("10"), "the incarnation keeps its attributes");
    cib.begin_view(&members.into(), &BTreeMap::new());
    assert_eq!(cib.attribute(&score.subject, "master-db"), None);
}

#[test]
fn a_note_for_good_needs_quorum_and_makes_a_version() {
    let mut cib = cib();
    let before = (cib.durable.generation, cib.durable.digest());
    let status = incarnation("alpha", "db-status", Some("LATEST"));
    let lasting = Attribute { subject: AttributeTarget::Node { node: node("alpha") }, ..status };
    let refused = cib.apply(&from(1), &note(&lasting), MINORITY);
    assert!(matches!(refused, Applied::Refused(RefusedChange { kind: Refusal::NotQuorate, .. })));
    assert!(matches!(cib.apply(&from(2), &note(&lasting), QUORATE), Applied::Changed(_)));
    assert!(matches!(cib.apply(&from(3), &note(&cluster("info", Some("x"))), QUORATE), Applied::Changed(_)));
    assert_ne!((cib.durable.generation, cib.durable.digest()), before);
    begin(&mut cib, &[("beta", 2)]);
    assert_eq!(cib.attribute(&lasting.subject, "db-status"), Some("LATEST"), "it outlives the incarnation");
    assert_eq!(cib.attribute(&AttributeTarget::Cluster, "info"), Some("x"));
    let removed = Attribute { value: None, ..lasting };
    assert!(matches!(cib.apply(&from(4), &note(&removed), QUORATE), Applied::Changed(_)));
    assert_eq!(cib.apply(&from(5), &note(&removed), QUORATE), Applied::Unchanged);
    assert!(cib.durable.attributes.nodes.is_empty(), "no empty entry is left");
}

#[test]
fn what_could_not_be_shown_or_would_grow_for_ever_is_refused() {
    let mut cib = cib();
    let long = "x".repeat(MAX_ATTRIBUTE_VALUE + 1);
    for (name, value) in [("", "1"), ("a b", "1"), ("a=b", "1"), ("a\"", "1"), ("a", "two\nlines"), ("a", &long)] {
        let refused = cib.apply(&from(1), &note(&cluster(name, Some(value))), QUORATE);
        assert!(matches!(refused, Applied::Refused(_) | Applied::Repeated), "{name} {value}");
        assert!(cib.cluster().check_attribute(&cluster(name, Some(value))).is_err(), "{name} {value}");
    }
    assert!(cib.cluster().check_attribute(&incarnation("nowhere", "a", Some("1"))).is_err());
    for (count, counter) in (2..).take(MAX_ATTRIBUTES + 1).enumerate() {
        let applied = cib.apply(&from(counter), &note(&incarnation("alpha", &format!("a{count}"), Some("1"))), QUORATE);
        assert_eq!(matches!(applied, Applied::Changed(_)), count < MAX_ATTRIBUTES, "{count}");
    }
    let again = cib.apply(&from(9999), &note(&incarnation("alpha", "a7", Some("2"))), QUORATE);
    assert!(matches!(again, Applied::Changed(_)), "an existing attribute may change");
}

#[test]
fn what_the_cluster_says_of_nodes_itself_cannot_be_noted() {
    let cib = cib();
    for name in
        ["shutdown", "terminate", "standby", "maintenance", "fail-count-web#start_0", "last-failure-web#start_0"]
    {
        assert!(cib.cluster().check_attribute(&incarnation("alpha", name, Some("1"))).is_err(), "{name}");
        assert!(cib.cluster().check_attribute(&incarnation("alpha", name, None)).is_ok(), "{name} may be deleted");
    }
}
