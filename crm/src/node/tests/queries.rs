//! Queries to other nodes: their pace, their end, and what remote nodes get.

use super::THREE;
use super::cluster::{Cluster, node, refusal, resource, service};
use super::remote::{far, with_tables};
use crate::node::Input;
use crate::remote::RemoteInput;
use crate::shell::ClientId;
use api::control::{ControlRequest, ControlResponse};
use api::query::{LogQuery, QUERY_TIMEOUT, Query};
use std::time::Duration;

const SECOND: Duration = Duration::from_secs(1);

fn log(name: Option<&str>, on: &str) -> ControlRequest {
    ControlRequest::Query {
        node: node(on),
        query: Query::Log(LogQuery { resource: name.map(resource), ..LogQuery::default() }),
    }
}

#[test]
fn many_clients_get_at_most_fifty_pages_in_a_second() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.replies.clear();
    for client in (100..200).map(ClientId) {
        cluster.step(&node("alpha"), Input::Request { client, request: log(Some("web"), "beta") });
    }
    cluster.pass(SECOND);
    assert!(cluster.replies.len() <= 51, "{}", cluster.replies.len());
    cluster.pass(2 * SECOND);
    assert_eq!(cluster.replies.iter().filter(|it| matches!(it.2, ControlResponse::Page { .. })).count(), 100);
}

#[test]
fn a_query_times_out_or_is_repeated_in_the_next_view() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.unable.insert(node("beta"), None);
    cluster.request("alpha", log(None, "beta"));
    cluster.pass(QUERY_TIMEOUT + SECOND);
    assert!(refusal(cluster.answer()).starts_with("beta did not reply within 20 s"));
    cluster.request("alpha", log(None, "beta"));
    cluster.pass(SECOND);
    cluster.unable.clear();
    cluster.lose("gamma");
    cluster.pass(SECOND);
    assert!(matches!(cluster.answer(), ControlResponse::Page { .. }));
    assert!(refusal(cluster.ask("alpha", log(None, "gamma"))).starts_with("gamma is offline"));
}

#[test]
fn a_remote_node_gets_neither_logs_nor_secrets_of_hidden_resources() {
    let both = ["open", "hidden"].map(|name| service(name) + "params.password = 'hunter2'\n").concat();
    let hiding = "[[location]]\nresource = 'hidden'\nnode = 'far'\nscore = 'never'\ndiscovery = 'never'\n";
    let mut cluster = with_tables(&format!("{}{both}{hiding}", far()));
    for (name, is_known) in [(Some("open"), true), (Some("hidden"), false), (None, false)] {
        cluster.request("alpha", log(name, "far"));
        cluster.pass(SECOND);
        assert_eq!(refusal(cluster.answer()).contains("hunter2"), is_known, "{name:?}");
        cluster.step_remote(&node("far"), RemoteInput::Request(ClientId(7), log(name, "beta")));
        cluster.pass(SECOND);
        assert_eq!(matches!(cluster.answer(), ControlResponse::Page { .. }), is_known, "{name:?}");
    }
}
