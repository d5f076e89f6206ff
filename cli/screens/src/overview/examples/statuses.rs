//! Statuses of the clusters, as JSON. The tests of `paceline status` include this file too.

use serde_json::{Value, json};

/// Time of all screens: 2026-12-22 03:10:16 UTC.
pub(crate) const NOW: u64 = 1_797_909_016_000;

fn resource(name: &str, nodes: &[&str], more: Value) -> Value {
    let instances = Vec::from_iter(
        nodes.iter().map(|node| json!({ "node": node, "state": "started", "promoted": false, "outdated": false })),
    );
    let mut resource = json!({
        "name": name, "group": null, "agent": "program", "state": "started", "since_ms": NOW - 12 * 86_400_000,
        "nodes": nodes, "note": null, "instances": instances, "wanted": { "instances": nodes.len(), "promoted": 0 },
        "planned": Vec::from_iter(nodes.iter().map(|node| json!({ "node": node, "promoted": false }))),
    });
    merge(&mut resource, more);
    resource
}

fn merge(object: &mut Value, more: Value) {
    object.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
}

/// Returns the status of a cluster without problems.
pub(crate) fn healthy() -> Value {
    let mut pg = resource("pg", &["alpha", "beta", "gamma"], json!({ "clone": "pgs", "promoted": ["alpha"] }));
    (pg["wanted"]["promoted"], pg["instances"][0]["promoted"], pg["planned"][0]["promoted"]) =
        (json!(1), json!(true), json!(true));
    let mut store = resource("store", &["alpha", "gamma", "delta"], json!({ "clone": "stores" }));
    for number in 0..3 {
        merge(&mut store["instances"][number], json!({ "number": number, "image": "localhost/store:2.4" }));
    }
    let node = |name: &str| json!({ "name": name, "state": "online", "is_remote": name == "delta" });
    json!({
        "cluster": "shop", "node": "beta", "view": "7/alpha", "dc": "beta", "revision": 57, "activity": "idle",
        "quorum": {
            "quorate": true, "votes": 3, "expected": 3, "needed": 2, "awaited": [],
            "voters": { "alpha": 1, "beta": 1, "gamma": 1 },
        },
        "nodes": (["alpha", "beta", "gamma", "delta"].map(node)),
        "resources": [
            resource("address", &["alpha"], json!({ "group": "web", "address": "10.0.0.50" })),
            resource("site", &["alpha"], json!({ "group": "web", "agent": "systemd:nginx", "unit": "nginx" })),
            pg,
            store,
        ],
        "jobs": [{
            "name": "backup", "with": "pgs", "schedule": { "times": "04:30", "time_zone": "UTC" },
            "next_ms": NOW + 4_784_000, "runs": [],
        }],
        "fencing": [], "overrides": [], "failures": [], "risks": [],
    })
}

/// Returns the status of a cluster that has lost alpha, and cannot fence it.
pub(crate) fn fencing_fails() -> Value {
    let mut status = healthy();
    (status["nodes"][0]["state"], status["quorum"]["votes"]) = (json!("unclean"), json!(2));
    for (index, resource) in status["resources"].as_array_mut().unwrap().iter_mut().enumerate() {
        resource["instances"][0]["state"] = json!("blocked");
        resource["planned"][0]["node"] = json!("beta");
        if index < 3 {
            resource["outage"] = json!({ "down_since_ms": NOW - 124_000, "incident": 58 });
        }
        if index < 2 {
            resource["state"] = json!("blocked");
        }
    }
    status["resources"][2]["planned"] =
        json!([{ "node": "beta", "promoted": false }, { "node": "gamma", "promoted": true }]);
    let risk = "if beta or gamma fails, the cluster loses quorum, and all services stop";
    let more = json!({
        "activity": "5 actions to go, waiting for alpha to be fenced",
        "fencing": [{
            "node": "alpha", "reason": "alpha is unclean", "failed_attempts": 7, "next_attempt_ms": NOW + 5000,
            "last_failure": "alpha-bmc: no reply from 10.0.1.1 within 5 s",
        }],
        "risks": [{ "kind": "quorum", "subject": "next-failure", "text": risk }],
    });
    merge(&mut status, more);
    status
}

/// Returns the status of a cluster in which `site` has failed on all members, with this line of output.
pub(crate) fn cannot_start(error: &str) -> Value {
    let mut status = healthy();
    let more = json!({
        "state": "failed", "nodes": [], "instances": [], "planned": [], "note": "it failed on all nodes",
        "outage": { "down_since_ms": NOW - 252_000, "incident": 60 },
    });
    merge(&mut status["resources"][1], more);
    let failure = |node| {
        json!({
            "resource": "site", "node": node, "count": 1,
            "last": format!("start error: nginx.service failed (exit-code); first error: {error}"),
            "wall_ms": NOW - 250_000, "log_command": format!("paceline logs site --node {node}"),
            "log": [{ "priority": 6, "text": "Starting nginx.service..." }, { "priority": 3, "text": error }],
        })
    };
    status["failures"] = json!(["alpha", "beta", "gamma"].map(failure));
    status
}

/// Returns the status of a member that has lost both others.
pub(crate) fn no_quorum() -> Value {
    let mut status = fencing_fails();
    merge(&mut status["quorum"], json!({ "quorate": false, "votes": 1 }));
    status["nodes"][2]["state"] = json!("unclean");
    merge(&mut status, json!({ "fencing": [], "risks": [], "activity": "waiting for quorum (missing: alpha, gamma)" }));
    status
}

/// Returns the status of a cluster with 500 resources on 50 nodes. One of the last resources is down.
pub(crate) fn large() -> Value {
    let mut status = healthy();
    let node = |number| format!("node{:02}", number % 50);
    status["nodes"] = (0..50).map(|it| json!({ "name": node(it), "state": "online" })).collect();
    status["resources"] = (0..500).map(|it| resource(&format!("app{it:03}"), &[&node(it)], json!({}))).collect();
    let stopped =
        json!({ "state": "stopped", "nodes": [], "instances": [], "planned": [], "note": "no node is allowed" });
    merge(&mut status["resources"][480], stopped);
    merge(&mut status, json!({ "node": "node00", "dc": "node00", "jobs": [] }));
    status
}
