//! Tests for `spread` and `paceline resource rebalance`.

use super::THREE;
use super::cluster::{Cluster, apply, file, node_mode, refusal, service};
use api::OverrideEdit;
use api::control::{ControlRequest, ControlResponse, Preview, PreviewCommand};
use api::summary::ClusterActivity;
use config::NodeMode;
use std::time::Duration;

/// Nodes whose first letter is their rack.
const RACKS: &[&str] = &["a1", "a2", "a3", "b1", "b2", "c1"];

const CLONE: &str = "[resources.many]\nagent = 'ocf:test:Dummy'\n[clones.all]\nresource = 'many'\nspread = 'rack'\n\
                     min-healthy-time = '0s'\n";

const PREVIEW: ControlRequest = ControlRequest::Preview { command: PreviewCommand::Rebalance };

fn with_racks(rest: &str) -> Cluster {
    let racks: String = RACKS.iter().map(|it| format!("[nodes.{it}.attributes]\nrack = '{}'\n", &it[..1])).collect();
    Cluster::idle(RACKS, &format!("{rest}\n{racks}"))
}

/// Returns the first letters of the nodes on which services with this prefix really run.
fn places(cluster: &Cluster, prefix: &str) -> String {
    cluster.running.iter().filter(|(_, it)| it.starts_with(prefix)).map(|(node, _)| &node.as_str()[..1]).collect()
}

/// Empties nodes, and lets them return.
fn repair(cluster: &mut Cluster, names: &[&str]) {
    for mode in [Some(NodeMode::Standby), None] {
        for name in names {
            cluster.change(name, node_mode(name, mode));
            cluster.run();
        }
    }
}

fn preview(cluster: &mut Cluster) -> Preview {
    match cluster.ask(cluster.dc().as_str(), PREVIEW) {
        ControlResponse::Preview(preview) => preview,
        other => panic!("{other:?}"),
    }
}

fn request(preview: &Preview) -> ControlRequest {
    ControlRequest::Override { edit: OverrideEdit::Rebalance(preview.moves.clone()) }
}

/// Runs a rebalance, checks what holds for each, and returns the number of its moves.
#[track_caller]
fn rebalance(cluster: &mut Cluster) -> usize {
    let (shown, dc, count) = (preview(cluster), cluster.dc().to_string(), places(cluster, "many").len());
    let services = cluster.running.len();
    cluster.events.clear();
    cluster.request(&dc, request(&shown));
    while cluster.think() || cluster.deliver() || cluster.write() || cluster.work() {
        assert!(places(cluster, "many").len() + 1 >= count, "too few instances: {:?}", cluster.running);
    }
    cluster.rest(&dc);
    let actions = Vec::from_iter(shown.actions.iter().map(|it| it.what.as_str()).filter(|it| it.starts_with("st")));
    for what in actions.iter().chain(&["start ", "stop "]) {
        let planned = actions.iter().filter(|it| it.starts_with(what)).count();
        assert_eq!(cluster.ordered(&dc, what), planned, "{what} of {actions:?}\n{}", cluster.last_events(60));
    }
    assert_eq!(cluster.running.len(), services);
    assert!(cluster.disks.values().all(|it| it.overrides == config::Overrides::default()));
    assert_eq!(preview(cluster).moves, []);
    shown.moves.len()
}

/// Returns three services that all run on gamma.
fn crowded(rest: &str) -> Cluster {
    let mut cluster = Cluster::idle(THREE, &(["one", "two", "three"].map(service).concat() + rest));
    repair(&mut cluster, &["alpha", "beta"]);
    cluster
}

#[test]
#[ignore = "slow"]
fn instances_are_spread_and_return_only_on_request() {
    let storage = "with = 'disks'\ninterleave = true\n[resources.many-disk]\nagent = 'ocf:test:Disk'\n[clones.disks]\nresource = 'many-disk'";
    for (options, even, crowded, moves) in [
        ("replicas = 3", "abc", "aaa", 2),
        ("replicas = 6\nreplicas-per-node = 2\nglobally-unique = true", "aabbcc", "aaaaaa", 4),
    ] {
        let mut cluster = with_racks(&format!("{CLONE}{options}"));
        assert_eq!(places(&cluster, "many"), even);
        repair(&mut cluster, &["b1", "b2", "c1"]);
        assert_eq!(places(&cluster, "many"), crowded);
        assert_eq!((rebalance(&mut cluster), &*places(&cluster, "many")), (moves, even));
    }
    for options in ["prefer = { a1 = 50, a2 = 50, a3 = 50 }", "stickiness = 0", storage] {
        let mut cluster = with_racks(&format!("{CLONE}replicas = 3\n{options}"));
        cluster.rest("a1");
        assert_eq!(cluster.ordered("a1", "stop"), 0);
        cluster.running.retain(|(_, it)| it == "many");
        assert_eq!(places(&cluster, "many"), "abc", "{options}");
    }
}

#[test]
fn a_moved_instance_is_observed_before_the_next_one_moves() {
    for (crashes, left) in [(false, 1), (true, 2)] {
        let clone = CLONE.replace("'0s'", "'1m'").replace("[clones", "monitor = '2s'\n[clones");
        let mut cluster = with_racks(&format!("{clone}replicas = 3"));
        repair(&mut cluster, &["b1", "b2", "c1"]);
        let shown = preview(&mut cluster);
        cluster.change("a1", request(&shown));
        cluster.run();
        assert_eq!(places(&cluster, "many").matches('a').count(), 2);
        cluster.running.retain(|(node, _)| !crashes || *node != shown.moves[0].to);
        for _ in 0..30 {
            cluster.pass(Duration::from_secs(5));
            cluster.run();
        }
        assert_eq!(places(&cluster, "many").matches('a').count(), left, "{}", cluster.last_events(60));
        assert!(cluster.disks["a1"].overrides.rebalance.is_empty());
    }
}

#[test]
fn instances_with_a_mandatory_stickiness_stay() {
    let mut cluster = with_racks(&format!("{CLONE}replicas = 3\nstickiness = 'mandatory'"));
    repair(&mut cluster, &["b1", "b2", "c1"]);
    assert_eq!((rebalance(&mut cluster), &*places(&cluster, "many")), (0, "aaa"));
}

#[test]
fn one_unpromoted_instance_moves_in_each_rebalance() {
    let promoted = "[[location]]\nresource = 'all'\nrole = 'promoted'\nnode = 'a1'\nscore = 10";
    let mut cluster = with_racks(&format!("{CLONE}replicas = 3\npromotable = true\n{promoted}"));
    repair(&mut cluster, &["b1", "b2", "c1"]);
    let shown = preview(&mut cluster);
    cluster.change("a1", request(&shown));
    cluster.run();
    assert_eq!((shown.moves.len(), rebalance(&mut cluster), &*places(&cluster, "many")), (1, 1, "abc"));
    assert!(cluster.promoted.len() == 1 && !cluster.calls.contains_key("demote many"));
}

#[test]
fn preferences_count_before_the_load() {
    for (rest, expected) in [
        ("", "abg"),
        ("with = 'two'\n", "agg"),
        ("[defaults.resource]\nstickiness = 'mandatory'\n", "ggg"),
        ("[defaults.resource]\nstickiness = 100\n[[location]]\npattern = '.'\nnode = 'beta'\nscore = 5\n", "bbb"),
        ("[properties]\nplacement-strategy = 'minimal'\n", "ggg"),
    ] {
        let mut cluster = crowded(rest);
        rebalance(&mut cluster);
        assert_eq!(places(&cluster, ""), expected, "{rest}");
    }
}

#[test]
fn a_failed_move_ends_the_rebalance_and_its_service_runs() {
    let mut cluster = crowded("");
    let shown = preview(&mut cluster);
    cluster.failing.insert("start one on alpha".to_owned());
    cluster.change("beta", request(&shown));
    cluster.rest("beta");
    assert_eq!((places(&cluster, "one").len(), &*places(&cluster, "t")), (1, "gg"));
    assert!(cluster.last_events(50).contains("the rebalance ends early"));
    assert!(refusal(cluster.ask("beta", request(&shown))).contains("cannot move one"));
}

#[test]
fn an_instance_that_has_returned_from_a_closed_target_keeps_running() {
    for is_ban in [false, true] {
        let mut cluster = with_racks(&format!("{CLONE}replicas = 3"));
        repair(&mut cluster, &["a3", "c1"]);
        let shown = preview(&mut cluster);
        let config::PlannedMove { resource, to, .. } = shown.moves[0].clone();
        cluster.events.clear();
        cluster.hanging.insert("start many".to_owned());
        cluster.change("a1", request(&shown));
        cluster.pass(Duration::from_secs(1));
        let ban = ControlRequest::Override { edit: OverrideEdit::Ban { resource, node: to.clone(), banned: true } };
        cluster.change("a1", if is_ban { ban } else { node_mode(to.as_str(), Some(NodeMode::Standby)) });
        cluster.hanging.clear();
        cluster.rest("a1");
        let stops = cluster.ordered("a1", "stop") - cluster.ordered("a1", &format!("stop many on {to}"));
        assert_eq!((stops, places(&cluster, "many").len()), (1, 3), "{}", cluster.last_events(60));
    }
}

#[test]
fn a_rebalance_outlasts_a_new_view_but_no_new_file() {
    for has_new_file in [false, true] {
        let mut cluster = crowded("");
        let shown = preview(&mut cluster);
        cluster.hanging.insert("start one".to_owned());
        cluster.change("beta", request(&shown));
        let status = cluster.summary("gamma");
        assert!(status.activity != ClusterActivity::Idle && status.procedures[0].contains("one from gamma to alpha"));
        assert!(refusal(cluster.ask("beta", PREVIEW)).contains("in progress"));
        match has_new_file {
            true => drop(cluster.change("beta", apply(&(cluster.disks["beta"].text.clone() + "# new\n")))),
            false => cluster.join(&[THREE]),
        }
        cluster.hanging.clear();
        cluster.rest("beta");
        assert_eq!(places(&cluster, ""), if has_new_file { "agg" } else { "abg" });
    }
}

#[test]
#[ignore = "slow"]
fn random_constraints_reach_a_stable_placement() {
    for seed in 0..25 {
        let mut rng = fastrand::Rng::with_seed(seed);
        let mut text = format!("{CLONE}replicas = {}\n", rng.u32(2..5));
        for number in 0..6 {
            let (node, other) =
                (RACKS[rng.usize(..6)], if number == 0 { "all".to_owned() } else { format!("s{}", rng.u32(..number)) });
            let options = [
                format!("prefer.{node} = 50"),
                format!("avoid = ['{node}']"),
                format!("with = '{other}'"),
                format!("after = '{other}'"),
                format!(
                    "[[colocation]]\ndependent = 's{number}'\nprimary = '{other}'\nscore = {}",
                    rng.i32(-60..60) | 1
                ),
            ];
            text += &format!(
                "{}stickiness = {}\n{}\n",
                service(&format!("s{number}")),
                [1, 100][rng.usize(..2)],
                options[rng.usize(..5)]
            );
        }
        let mut cluster = with_racks(&text);
        repair(&mut cluster, &RACKS[rng.usize(2..5)..]);
        rebalance(&mut cluster);
    }
}

#[test]
fn each_possible_node_needs_the_attribute() {
    let parse =
        |rest: &str| config::parse(&file(&["a1", "b1"], &format!("{rest}\n[nodes.a1.attributes]\nrack = 'a'\n")));
    for text in [CLONE, "[resources.web]\nimage = 'web:1'\nreplicas = 2\nspread = 'rack'\n"] {
        assert!(parse(text).problems.iter().any(|it| it.message.contains("`b1` has no attribute `rack`")));
        assert!(parse(text).config.is_none() && parse(&format!("{text}avoid = ['b1']")).config.is_some());
    }
}
