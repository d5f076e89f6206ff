//! A monitor is cancelled before its instance changes the role. Its failure must outlast that.

use super::clones::PROMOTABLE;
use super::cluster::{Cluster, node};
use super::unknown_roles::with_primary;
use api::control::ControlRequest;
use api::summary::ResourceCondition;
use api::{Attribute, AttributeTarget};
use std::time::Duration;

/// Lets the primary's monitor begin, and then gives it the worst score. The DC has not planned the demotion yet.
fn before_the_demotion(text: &str) -> Cluster {
    let mut cluster = with_primary(text);
    cluster.hanging.insert("check many on alpha".to_owned());
    cluster.pass(Duration::from_secs(10));
    cluster.plans_late = true;
    let subject = AttributeTarget::Transient { node: node("alpha") };
    let attribute = Attribute { subject, name: "master-many".to_owned(), value: Some("1".to_owned()) };
    cluster.request("alpha", ControlRequest::SetAttribute { attribute });
    while cluster.deliver() || cluster.write() {}
    cluster.hanging.clear();
    cluster
}

#[test]
fn a_failure_that_arrives_just_before_the_cancellation_is_recovered() {
    let mut cluster = before_the_demotion(PROMOTABLE);
    let instance = (node("alpha"), "many".to_owned());
    assert!(cluster.running.remove(&instance) && cluster.promoted.remove(&instance));
    // The result is on its way while the DC plans.
    assert!(cluster.work() && cluster.think());
    cluster.rest("beta");
    let failures = Vec::from_iter(cluster.summary("beta").failures.iter().map(|it| it.count));
    assert_eq!(failures, [1], "{}", cluster.last_events(40));
    assert!(cluster.running.contains(&instance));
    assert_eq!(cluster.promoted, [(node("beta"), "many".to_owned())].into());
}

#[test]
fn a_failure_counts_until_the_demotion_that_it_causes() {
    let clone = PROMOTABLE.replace("role = \"promoted\"", "role = \"promoted\", on-fail = \"demote\"");
    let mut cluster = before_the_demotion(&clone);
    cluster.answers.insert("check many on alpha".to_owned(), 9);
    cluster.hanging.insert("notify many on gamma".to_owned());
    assert!(cluster.work() && cluster.deliver());
    cluster.answers.clear();
    cluster.run();
    let instances = cluster.summary("beta").resources.into_iter().flat_map(|it| it.instances);
    let failed = Vec::from_iter(instances.filter(|it| it.state == ResourceCondition::Failed).map(|it| it.node));
    assert_eq!(failed, [node("alpha")], "{}", cluster.last_events(40));
    // From now on, the failure is the only reason for a demotion.
    cluster.set_attribute("alpha", "master-many", Some("30"));
    cluster.hanging.clear();
    cluster.rest("beta");
    let count = |words| cluster.ordered("beta", words);
    assert_eq!((count("demote many on alpha"), count("stop many")), (1, 0), "{}", cluster.last_events(40));
    assert_eq!(cluster.promoted.len(), 1);
}
