//! A setting has the same effect wherever the cluster file has it: in the resource, its template, its group or clone,
//! the defaults, or `sets`. Each case runs a cluster from its first start until it is idle. The agents must get the
//! same calls, and every running instance must have a monitor.

use crate::audited_plan;
use crate::facts::ClusterState;
use crate::walk::execute_graph;
use cib::Activity;
use crm::schedule::ActionKind;
use libtest_mimic::{Failed, Trial};
use resource_agents::{Advice, AdvisedMonitor};
use std::collections::BTreeMap;
use std::time::Duration;

/// Tables that can have settings of the resource `x`.
const TABLES: [&str; 5] = ["resources.x", "templates.t", "groups.g", "clones.c", "defaults.resource"];

/// Indices of the tables around the resource, which a single resource does not have.
const AROUND: [usize; 2] = [2, 3];

/// Number of [`TABLES`], from the first one, that can have the options of [`OWN`] and [`SHARED`].
const OWN_TABLES: usize = 2;

/// Definitions of a service, and the number of [`TABLES`] that can have them.
const SERVICES: [(&str, usize); 6] = [
    ("agent = \"ocf:test:Dummy\"", OWN_TABLES),
    ("agent = \"systemd:inst@77\"", OWN_TABLES),
    ("agent = \"address\"\nparams = { ip = \"10.9.0.1\" }", OWN_TABLES),
    ("start = \"up\"\nstop = \"down\"\ncheck = \"look\"", 1),
    ("run = \"exec sleep 100\"", 1),
    ("image = \"localhost/shop:3\"", 1),
];

/// Options of resources and templates. Lines of one entry are different writings of the same setting.
const OWN: [&[&str]; 10] = [
    &["monitor = \"7s\"", "operations = [{ name = \"monitor\", interval = \"7s\" }]"],
    &["operations = [{ name = \"monitor\", interval = \"7s\", role = \"stopped\" }]"],
    &["operations = [{ name = \"monitor\", interval = \"7s\", role = \"started\" }]"],
    &["operations = [{ name = \"monitor\", interval = \"7s\", role = \"unpromoted\" }]"],
    &["operations = [{ name = \"monitor\", interval = \"10s\", role = \"promoted\", timeout = \"9s\" }]"],
    &[
        "operations = [{ name = \"start\", timeout = \"94s\" }]",
        "operations = [{ name = \"start\", options = { timeout = \"94s\" } }]",
        "operations = [{ name = \"start\", sets = [{ of = \"meta\", values = { timeout = \"94s\" } }] }]",
    ],
    &["operations = [{ name = \"start\", params = { flag = \"1\" } }]"],
    &[
        "operations = [{ name = \"monitor\", interval = \"7s\", on-fail = \"block\" }, { name = \"stop\", timeout = \"3m\" }]",
    ],
    &["utilization = { cpu = 2 }", "sets = [{ of = \"utilization\", values = { cpu = 2 } }]"],
    &["sets = [{ of = \"params\", rule = \"#uname eq a\", values = { port = \"81\" } }]"],
];

/// Meta attributes, which all tables can have.
const SHARED: [&[&str]; 10] = [
    &["target-role = \"stopped\""],
    &["managed = false"],
    &["maintenance = true"],
    &["priority = 5"],
    &["stickiness = 50"],
    &["migration-threshold = 3"],
    &["failure-timeout = \"1m\""],
    &["requires = \"quorum\""],
    &["multiple-active = \"block\""],
    &["allow-migrate = true"],
];

pub(crate) fn trials() -> Vec<Trial> {
    let clones = [
        ("a_single_resource", None),
        ("a_clone", Some("replicas = 2")),
        ("a_promotable_clone", Some("promotable = true")),
    ];
    let trial = |(name, clone): (&str, _)| Trial::test(format!("places/{name}"), move || check_all(clone));
    clones.into_iter().map(trial).collect()
}

fn check_all(clone: Option<&str>) -> Result<(), Failed> {
    for (service, places) in SERVICES {
        // A promotable clone needs an agent that can promote.
        if clone.is_some_and(|clone| clone.contains("promotable")) && !service.contains("ocf") {
            continue;
        }
        let own = OWN.iter().map(|writings| (*writings, OWN_TABLES));
        let shared = SHARED.iter().map(|writings| (*writings, TABLES.len()));
        for (writings, tables) in own.chain(shared).chain([(&[""][..], 1)]) {
            let mut expected: Option<(String, String)> = None;
            let tables = (0..tables).filter(|at| clone.is_some() || !AROUND.contains(at));
            for (at, line) in tables.flat_map(|at| writings.iter().map(move |line| (at, *line))) {
                for definition in 0..places {
                    let text = cluster_file(clone, &[(definition, service), (at, line)]);
                    let course = course(&text).map_err(|why| format!("{why}\n{text}"))?;
                    match &expected {
                        None => expected = Some((text, course)),
                        Some((first, calls)) if *calls != course => {
                            return Err(format!("{first}\ngives\n{calls}\nbut\n{text}\ngives\n{course}").into());
                        }
                        Some(_) => {}
                    }
                }
            }
        }
    }
    Ok(())
}

/// Returns a cluster file with these lines, each in the table with its index. `clone` has the options of the clone.
fn cluster_file(clone: Option<&str>, lines: &[(usize, &str)]) -> String {
    let mut text = "[cluster]\nname = \"t\"\n".to_owned();
    for (node, address) in [("a", 1), ("b", 2), ("c", 3)] {
        text += &format!("[nodes.{node}]\naddresses = [\"10.0.0.{address}\"]\nutilization = {{ cpu = 9 }}\n");
    }
    text += "[fencing.power]\nagent = \"fence_test\"\nnodes = [\"a\", \"b\", \"c\"]\n";
    for (at, table) in TABLES.iter().enumerate().filter(|(at, _)| clone.is_some() || !AROUND.contains(at)) {
        text += &format!("[{table}]\n");
        text += match at {
            0 => "template = \"t\"\n",
            2 => "members = [\"x\"]\n",
            3 => "resource = \"g\"\n",
            _ => "",
        };
        let mut own: Vec<&str> = lines.iter().filter(|(place, _)| *place == at).map(|(_, line)| *line).collect();
        own.extend(clone.filter(|_| at == 3));
        text += &(own.join("\n") + "\n");
    }
    text
}

/// Runs a cluster with this file until it is idle. Returns the calls of agents, or an error if an instance is not
/// monitored.
fn course(text: &str) -> Result<String, String> {
    let parsed = config::parse(text);
    let config = parsed.config.ok_or_else(|| format!("{:?}", parsed.problems))?;
    let mut scene = ClusterState::new(text, config);
    let monitors = vec![AdvisedMonitor { interval: Duration::from_secs(20), promoted: None }];
    for advice in scene.cib.status.advice.merged.values_mut() {
        *advice = Some(Advice { monitors: monitors.clone(), ..Advice::default() });
    }
    for node in ["a", "b"] {
        let scores = BTreeMap::from([("master-x".to_owned(), "5".to_owned())]);
        scene.cib.status.nodes.get_mut(node).expect("the node is configured").attributes = scores;
    }
    let mut calls = String::new();
    for _ in 0..8 {
        let plan = audited_plan(&scene.situation());
        if plan.graph.is_empty() {
            return check_monitored(&scene).map(|()| calls);
        }
        let mut round: Vec<String> = Vec::new();
        for action in &plan.graph.actions {
            if let ActionKind::Perform { operation, .. } = &action.kind {
                round.push(format!("{operation:?}\n"));
            }
        }
        round.sort();
        calls += &round.concat();
        scene = execute_graph(&scene, &plan.graph, &mut |_| 0);
    }
    Err("never idle".to_owned())
}

fn check_monitored(scene: &ClusterState) -> Result<(), String> {
    for (node, status) in &scene.cib.status.nodes {
        for (resource, history) in &status.resources {
            let monitored = history.records.iter().any(|record| record.report.interval.is_some());
            if history.activity() == Activity::Active && !monitored {
                return Err(format!("{resource} has no monitor on {node}"));
            }
        }
    }
    Ok(())
}
