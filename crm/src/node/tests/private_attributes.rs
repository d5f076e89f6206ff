//! Private attributes, which agents set while a transition runs.

use super::THREE;
use super::cluster::{Cluster, node};
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use api::{Attribute, AttributeTarget};
use std::time::Duration;

/// Sets a private attribute of the node `of` through the daemon of `name`.
fn set_private(cluster: &mut Cluster, name: &str, of: &str, value: Option<&str>) {
    let request =
        ControlRequest::SetPrivateAttribute { node: node(of), name: "lsn".to_owned(), value: value.map(str::to_owned) };
    cluster.change(name, request);
}

/// Returns the private attribute of each node, as known to `name`.
fn known_to(cluster: &mut Cluster, name: &str) -> Vec<(String, String)> {
    let ControlResponse::Attributes { private, transient, .. } =
        cluster.ask(name, ControlRequest::Attributes { service: None })
    else {
        panic!("no attributes")
    };
    assert!(transient.values().all(|notes| !notes.contains_key("lsn")), "{transient:?}");
    private.into_iter().map(|(node, values)| (node.to_string(), values["lsn"].clone())).collect()
}

fn pairs(list: &[(&str, &str)]) -> Vec<(String, String)> {
    list.iter().map(|(node, value)| ((*node).to_owned(), (*value).to_owned())).collect()
}

#[test]
fn a_private_attribute_set_in_each_notification_does_not_end_the_transition() {
    let clone = "[resources.many]\nagent = \"ocf:test:Stateful\"\nmonitor = \"10s\"\n\
                 [clones.all]\nresource = \"many\"\npromotable = true\nnotify = true\n";
    let mut cluster = Cluster::idle(THREE, clone);
    let status = |cluster: &Cluster| cluster.nodes[&node("alpha")].cib().status.digest();
    let before = status(&cluster);
    set_private(&mut cluster, "alpha", "alpha", Some("0"));
    cluster.settle();
    assert_eq!(status(&cluster), before, "private attributes are not part of the CIB");
    let subject = AttributeTarget::Transient { node: node("beta") };
    let attribute = Attribute { subject, name: "master-many".to_owned(), value: Some("10".to_owned()) };
    cluster.request("beta", ControlRequest::SetAttribute { attribute });
    let mut notified = cluster.notified.len();
    let aborted = cluster.logged("alpha", EventKind::Aborted).len();
    for _ in 0..400 {
        if cluster.notified.len() > notified {
            notified = cluster.notified.len();
            for name in THREE {
                set_private(&mut cluster, name, name, Some(&notified.to_string()));
            }
        }
        if !(cluster.deliver() || cluster.write() || cluster.work()) {
            cluster.advance(Duration::from_millis(10));
        }
    }
    assert_eq!(cluster.promoted.len(), 1, "{}", cluster.last_events(30));
    assert_eq!(cluster.logged("alpha", EventKind::Aborted).len(), aborted, "{}", cluster.last_events(30));
}

#[test]
fn all_members_read_private_attributes_and_a_new_view_keeps_them() {
    let mut cluster = Cluster::started(THREE, "");
    set_private(&mut cluster, "gamma", "gamma", Some("0"));
    cluster.settle();
    set_private(&mut cluster, "alpha", "alpha", Some("1"));
    set_private(&mut cluster, "beta", "beta", Some("2"));
    set_private(&mut cluster, "beta", "gamma", Some("3"));
    // The view ends before any of these messages is delivered.
    cluster.join(&[THREE]);
    cluster.settle();
    let all = pairs(&[("alpha", "1"), ("beta", "2"), ("gamma", "3")]);
    for name in THREE {
        assert_eq!(known_to(&mut cluster, name), all, "{name}");
    }
    cluster.join(&[&["alpha", "beta"], &["gamma"]]);
    cluster.settle();
    assert_eq!(known_to(&mut cluster, "alpha"), all[..2]);
    cluster.join(&[THREE]);
    cluster.settle();
    assert_eq!(known_to(&mut cluster, "alpha"), all);
    set_private(&mut cluster, "gamma", "alpha", None);
    cluster.settle();
    assert_eq!(known_to(&mut cluster, "beta")[0], ("alpha".to_owned(), String::new()));
}

#[test]
fn private_attributes_end_with_the_daemon() {
    let mut cluster = Cluster::started(THREE, "");
    set_private(&mut cluster, "alpha", "alpha", Some("1"));
    set_private(&mut cluster, "gamma", "gamma", Some("3"));
    cluster.settle();
    cluster.kill_daemon("gamma");
    cluster.rejoin("gamma");
    cluster.settle();
    for name in THREE {
        assert_eq!(known_to(&mut cluster, name), pairs(&[("alpha", "1")]), "{name}");
    }
}

#[test]
fn the_first_setting_decides_if_an_attribute_is_private() {
    let mut cluster = Cluster::started(THREE, "");
    let note = |value: Option<&str>| {
        let subject = AttributeTarget::Transient { node: node("beta") };
        ControlRequest::SetAttribute {
            attribute: Attribute { subject, name: "lsn".to_owned(), value: value.map(str::to_owned) },
        }
    };
    set_private(&mut cluster, "alpha", "beta", Some("2"));
    // `mariadb` deletes its private attributes without `--private`.
    cluster.ask("gamma", note(None));
    cluster.settle();
    assert_eq!(known_to(&mut cluster, "alpha"), pairs(&[("beta", "")]));
    cluster.ask("gamma", note(Some("3")));
    cluster.settle();
    assert_eq!(known_to(&mut cluster, "alpha"), pairs(&[("beta", "3")]));
}
