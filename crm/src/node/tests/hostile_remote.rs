//! Requests and claims of a remote node with a modified daemon.

use super::cluster::{Cluster, node, resource, service};
use super::remote::{far, with_far};
use crate::remote::RemoteInput;
use crate::shell::ClientId;
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::query::{LogQuery, Query};
use api::{Attribute, AttributeTarget};
use std::time::Duration;

/// Constraints that keep the resource `vault` from the node `far`.
const BANS: [&str; 5] = [
    "node = 'far'\nscore = 'never'\ndiscovery = 'never'",
    "node = 'far'\nscore = 'never'",
    "rule = '#kind ne cluster'\nscore = 'never'\ndiscovery = 'never'",
    "rule = 'zone ne inner'\nscore = 'never'",
    "node = 'beta'\nscore = 1\ndiscovery = 'exclusive'",
];

fn with_ban(ban: &str) -> Cluster {
    let mut cluster = with_far();
    let zone = AttributeTarget::Node { node: node("beta") };
    cluster.change("alpha", set(zone, "zone", "inner"));
    let rules = "[[location]]\nresource = 'web'\nrule = 'pingd eq 0 or defined drain'\nscore = 'never'\n";
    let vault = format!("{}params.password = 'hunter2'\n[[location]]\nresource = 'vault'\n{ban}\n", service("vault"));
    cluster.change_file("alpha", &format!("{}{}{}{rules}{vault}", far(), service("db"), service("web")));
    cluster
}

fn set(subject: AttributeTarget, name: &str, value: &str) -> ControlRequest {
    ControlRequest::SetAttribute {
        attribute: Attribute { subject, name: name.to_owned(), value: Some(value.to_owned()) },
    }
}

/// Returns the requests for a temporary, a private, a dampened and a permanent attribute.
fn all_ways(of: &str, name: &str, value: &str) -> [ControlRequest; 4] {
    let (text, new) = (name.to_owned(), Some(value.to_owned()));
    [
        set(AttributeTarget::Transient { node: node(of) }, name, value),
        ControlRequest::SetPrivateAttribute { node: node(of), name: text.clone(), value: new.clone() },
        ControlRequest::SetDampenedAttribute { node: node(of), name: text, value: new, delay_ms: 100_000 },
        set(AttributeTarget::Node { node: node(of) }, name, value),
    ]
}

fn is_forbidden(cluster: &mut Cluster, request: ControlRequest) -> bool {
    cluster.replies.clear();
    cluster.step_remote(&node("far"), RemoteInput::Request(ClientId(3), request));
    cluster.pass(Duration::from_millis(100));
    cluster.replies.iter().any(|it| matches!(it.2, ControlResponse::Refused { kind: Refusal::Forbidden, .. }))
}

fn log_of(name: &str, on: &str) -> ControlRequest {
    let query: LogQuery = LogQuery { resource: Some(resource(name)), ..LogQuery::default() };
    ControlRequest::Query { node: node(on), query: Query::Log(query) }
}

#[test]
fn a_remote_node_cannot_set_the_attributes_of_a_banned_resource() {
    for ban in BANS {
        let mut cluster = with_ban(ban);
        for (name, value) in [("master-", "5"), ("replication:", "{\"state\":\"standby\"}"), ("replication-lag:", "{}")]
        {
            for (service, is_banned) in [("vault", true), ("vault:1", true), ("web", false)] {
                for request in all_ways("far", &format!("{name}{service}"), value) {
                    assert_eq!(is_forbidden(&mut cluster, request), is_banned, "{name}{service} with {ban}");
                }
            }
        }
    }
}

#[test]
fn a_remote_node_cannot_change_the_attributes_that_rules_rely_on() {
    let mut cluster = with_ban(BANS[3]);
    let (never, temporary, always) = ([true; 4], [false, false, false, true], [false; 4]);
    for (of, name, value, expected) in [
        ("far", "zone", "inner", never),
        ("far", "#uname", "beta", never),
        ("far", "#kind", "cluster", never),
        ("beta", "master-web", "5", never),
        ("far", "pingd", "1000", temporary),
        ("far", "drbd-outdated-r0", "1", temporary),
        ("far", "#health-cpu", "green", always),
        ("far", "web-position", "1#0/3A,rabbit@far", always),
        ("far", "web-position", "$(touch x)", never),
        ("far", "web-position", "1\" host=\"beta", never),
        ("far", "master-web", "`id`", never),
        ("far", "a;id", "1", never),
    ] {
        assert_eq!(all_ways(of, name, value).map(|it| is_forbidden(&mut cluster, it)), expected, "{name} = {value}");
    }
    assert!(is_forbidden(&mut cluster, set(AttributeTarget::Cluster, "replication:web", "1")));
}

#[test]
fn an_agent_sees_no_attribute_of_a_remote_node_that_may_not_run_its_resource() {
    for ban in BANS {
        let mut cluster = with_ban(ban);
        for at in 0..4 {
            assert!(!is_forbidden(&mut cluster, all_ways("far", &format!("claim{at}"), "1")[at].clone()));
        }
        for (service, expected) in [(Some("vault"), 0), (Some("web"), 4), (None, 4)] {
            let shown = cluster.ask("beta", ControlRequest::Attributes { service: service.map(resource) });
            assert_eq!(format!("{shown:?}").matches("claim").count(), expected, "{service:?} with {ban}");
        }
    }
}

#[test]
fn postgresql_does_not_start_on_a_remote_node() {
    let mut cluster = with_far();
    let database = "[resources.pg]\nagent = 'postgresql'\nparams.without_standby = 'wait'\n\
                    [clones.pgs]\nresource = 'pg'\npromotable = true\n";
    let text = super::cluster::file(super::THREE, &format!("{}{database}", far()));
    let plan = format!("{:?}", cluster.ask("beta", ControlRequest::Plan { text }));
    let starts = |name: &str| plan.contains(&format!("start pg on {name}"));
    assert!(starts("beta") && !starts("far"), "{plan}");
}

#[test]
fn a_remote_node_gets_neither_the_log_nor_the_masks_of_a_banned_resource() {
    for ban in BANS {
        let mut cluster = with_ban(ban);
        assert!(is_forbidden(&mut cluster, log_of("vault", "beta")), "{ban}");
        assert!(!is_forbidden(&mut cluster, log_of("web", "beta")), "{ban}");
    }
    // The reply of the test host contains the masks that it has received.
    let mut cluster = with_ban(BANS[2]);
    cluster.request("alpha", log_of("vault", "far"));
    cluster.pass(Duration::from_secs(1));
    let reply = format!("{:?}", cluster.answer());
    assert!(reply.contains("far: ") && !reply.contains("hunter2"), "{reply}");
}
