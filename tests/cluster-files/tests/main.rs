//! Checks that the generator writes every option of the cluster file, unless the list below has a reason.

use cluster_files::{Agent, Scenario, Site, write};
use fastrand::Rng;
use std::collections::BTreeSet;
use toml::{Table, Value};

/// Options that the generator never writes, with the reason. `*` stands for all options of a table.
const NEVER_WRITTEN: [(&str, &str, &str); 42] = [
    ("[cluster]", "*", ENVIRONMENT),
    ("[quorum]", "*", ENVIRONMENT),
    ("[quorum.arbiter]", "*", ENVIRONMENT),
    ("[fencing.NAME]", "*", ENVIRONMENT),
    ("actions = [{ ... }]", "*", ENVIRONMENT),
    ("[[fencing-level]]", "*", ENVIRONMENT),
    ("[nodes.NAME]", "fencing", ENVIRONMENT),
    ("[nodes.NAME]", "guest-of", ENVIRONMENT),
    ("[nodes.NAME]", "all-resources", ENVIRONMENT),
    ("[clones.NAME]", "accept-lost-writes", "it only accepts a risk of two agents"),
    ("[resources.NAME]", "replicas", IMAGE),
    ("[resources.NAME]", "replicas-per-node", IMAGE),
    ("[resources.NAME]", "address", IMAGE),
    ("[resources.NAME]", "promoted-max", IMAGE),
    ("[resources.NAME]", "max-unavailable", IMAGE),
    ("[resources.NAME]", "on-roll-out-failure", IMAGE),
    ("[resources.NAME]", "spread", IMAGE),
    ("[resources.NAME]", "args", IMAGE),
    ("[resources.NAME]", "env-files", IMAGE),
    ("[resources.NAME]", "aliases", IMAGE),
    ("[resources.NAME]", "shared-mounts", IMAGE),
    ("[resources.NAME]", "disposable-mounts", IMAGE),
    ("[resources.NAME]", "accept-secrets-on-disk", IMAGE),
    ("[resources.NAME]", "wait-for", OPTIONAL),
    ("[groups.NAME]", "wait-for", OPTIONAL),
    ("[clones.NAME]", "wait-for", OPTIONAL),
    ("[volumes.NAME]", "*", DRBD),
    ("[resources.NAME]", "volumes", DRBD),
    ("[groups.NAME]", "volumes", DRBD),
    ("[clones.NAME]", "volumes", DRBD),
    ("[resources.NAME]", "settings", "it needs PostgreSQL"),
    ("[resources.NAME]", "hba", "it needs PostgreSQL"),
    (
        "[clones.NAME]",
        "on-roll-out-failure",
        "after a roll-back, the services do not follow the file, which the laws require",
    ),
    ("[properties]", "dc-deadtime", ENVIRONMENT),
    ("[properties]", "unstable-node-delay", ENVIRONMENT),
    ("[jobs.NAME]", "*", "jobs do not affect resources"),
    ("[[colocation]]", "influence", "its effect depends on `critical`"),
    ("[defaults.resource]", "min-healthy-time", OF_CLONES),
    ("Meta attributes", "meta", FOR_AGENTS),
    ("[defaults.resource]", "meta", FOR_AGENTS),
    ("[resources.NAME]", "user", "the user must exist on the host"),
    ("[[location]]", "score-attribute", SCORES),
];

/// Reasons that apply to several options.
const ENVIRONMENT: &str = "the environment sets it, and other simulated worlds vary it";
const FOR_AGENTS: &str = "only agents read these values";
const OPTIONAL: &str = "the laws require nothing of an optional order";
const IMAGE: &str = "needs a container engine and an image";
const DRBD: &str = "a volume needs DRBD, and has a simulation of its own";
const OF_CLONES: &str = "it is drawn for clones: for other resources, only clients wait for it";
const SCORES: &str = "the generator writes scores as numbers";

/// Tables of a cluster file that contain tables by name, and the header of these in the reference.
const NAMED: [(&str, &str); 7] = [
    ("alerts", "[alerts.NAME]"),
    ("nodes", "[nodes.NAME]"),
    ("resources", "[resources.NAME]"),
    ("groups", "[groups.NAME]"),
    ("clones", "[clones.NAME]"),
    ("templates", "[templates.NAME]"),
    ("fencing", "[fencing.NAME]"),
];

/// Returns the options in the reference, each after the header of its table.
fn documented() -> BTreeSet<(String, String)> {
    let reference = config::reference();
    let mut header = String::new();
    let mut options = BTreeSet::new();
    for line in reference.lines() {
        if let Some(title) = line.strip_prefix("## ") {
            header = title.trim_matches('`').to_owned();
        } else if let Some((name, _)) = line.strip_prefix("- **`").and_then(|rest| rest.split_once('`')) {
            options.insert((header.clone(), name.to_owned()));
        }
    }
    options
}

/// Adds the options in a table, and in the tables below it.
fn collect(header: &str, table: &Table, used: &mut BTreeSet<(String, String)>) {
    for (name, value) in table {
        used.insert((header.to_owned(), name.clone()));
        let below = match name.as_str() {
            "sets" if header.starts_with("[[") => "sets = [{ ... }] of constraints",
            "sets" => "sets = [{ ... }]",
            "operations" => "operations = [{ ... }]",
            "actions" => "actions = [{ ... }]",
            _ => continue,
        };
        let entries = value.as_array().into_iter().flatten().filter_map(Value::as_table);
        entries.for_each(|entry| collect(below, entry, used));
    }
}

/// Returns the options that a cluster file contains, each after the header of its table.
fn used_options(text: &str) -> BTreeSet<(String, String)> {
    let mut used = BTreeSet::new();
    for (name, value) in &text.parse::<Table>().expect("the generator writes TOML") {
        let named = NAMED.iter().find(|(table, _)| table == name);
        match (value, named) {
            (Value::Table(tables), Some((_, header))) => {
                tables.values().filter_map(Value::as_table).for_each(|table| collect(header, table, &mut used));
            }
            (Value::Table(table), None) => {
                collect(&format!("[{name}]"), table, &mut used);
                for (below, value) in table {
                    if let Value::Table(table) = value {
                        collect(&format!("[{name}.{below}]"), table, &mut used);
                    }
                }
            }
            (Value::Array(entries), _) => {
                entries
                    .iter()
                    .filter_map(Value::as_table)
                    .for_each(|it| collect(&format!("[[{name}]]"), it, &mut used));
            }
            _ => {}
        }
    }
    used
}

#[test]
fn every_option_is_written() {
    let documented = documented();
    let mut rng = Rng::with_seed(1);
    let mut used = BTreeSet::new();
    let site = Site { nodes: vec![("alpha".to_owned(), "10.0.0.1".to_owned())], ..Site::default() };
    for _ in 0..800 {
        let mut scenario = Scenario::new(&["alpha", "beta", "gamma"], &Agent::ALL, rng.fork());
        for _ in 0..4 {
            let text = write(&scenario.period().intent, &site, &mut rng);
            used.extend(used_options(&text));
            scenario.next_step();
        }
    }
    // Meta attributes are options of several tables.
    let names: BTreeSet<&str> = used.iter().map(|(_, name)| name.as_str()).collect();
    let is_used = |(header, name): &&(String, String)| {
        used.contains(&(header.clone(), name.clone())) || (header == "Meta attributes" && names.contains(name.as_str()))
    };
    let is_listed = |(header, name): &(String, String)| {
        NEVER_WRITTEN.iter().any(|(of, option, _)| of == header && (*option == "*" || option == name))
    };
    let missing: Vec<_> = documented.iter().filter(|it| !is_used(it) && !is_listed(it)).collect();
    assert!(missing.is_empty(), "options that the generator never writes: {missing:#?}");
    let listed = documented.iter().filter(|it| is_used(it) && is_listed(it));
    let listed: Vec<_> = listed.collect();
    assert!(listed.is_empty(), "options in NEVER_WRITTEN that are written: {listed:#?}");
}

#[test]
#[ignore = "slow"]
fn every_file_is_valid() {
    let nodes = ["alpha", "beta", "gamma"];
    let site = Site {
        preamble: format!("[cluster]\nname = \"x\"\n[fencing.power]\nagent = \"fence_x\"\nnodes = {nodes:?}\n"),
        nodes: nodes.iter().zip(1..).map(|(name, at)| ((*name).to_owned(), format!("10.0.0.{at}"))).collect(),
        program: "drawn".to_owned(),
        ..Site::default()
    };
    for seed in 0..300 {
        let mut rng = Rng::with_seed(seed);
        let mut scenario = Scenario::new(&nodes, &Agent::ALL, rng.fork());
        for _ in 0..6 {
            let text = write(&scenario.period().intent, &site, &mut rng);
            let parsed = config::parse(&text);
            assert!(parsed.config.is_some(), "{:#?}\n{text}", parsed.problems);
            scenario.next_step();
        }
    }
}
