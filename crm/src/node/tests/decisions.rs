//! Decisions that were once wrong in a running cluster, each from the cluster file to the calls of the agents.

use super::THREE;
use super::cluster::{Cluster, file, node, service};
use api::control::ControlRequest;
use std::time::Duration;

const STOP_ORDER: &str =
    "[[order]]\nfirst = \"db\"\nfirst-action = \"stop\"\nthen = \"disk\"\nthen-action = \"stop\"\n";
const DISABLED: &str = "target-role = \"stopped\"\n";
const NO_FENCING: &str = "[properties]\nfencing-enabled = false\n";

/// Applies a cluster file, and forgets the earlier calls of agents.
fn change(cluster: &mut Cluster, rest: &str) {
    cluster.calls.clear();
    cluster.ask("alpha", ControlRequest::apply(file(THREE, rest), None));
    cluster.rest("alpha");
}

fn disk_and_db(of_db: &str) -> String {
    format!("{NO_FENCING}{}{}with = [\"disk\"]\n{of_db}{STOP_ORDER}", service("disk"), service("db"))
}

#[test]
fn a_disk_stays_below_a_database_that_cannot_stop() {
    let mut cluster = Cluster::started(THREE, &disk_and_db(""));
    cluster.failing.insert("stop db".to_owned());
    change(&mut cluster, &disk_and_db(DISABLED));
    assert!(cluster.calls.contains_key("stop db") && !cluster.calls.contains_key("stop disk"));
}

#[test]
fn the_start_of_a_database_does_not_restart_its_disk() {
    let mut cluster = Cluster::started(THREE, &disk_and_db(DISABLED));
    change(&mut cluster, &disk_and_db(""));
    assert!(cluster.place("db").is_some() && !cluster.calls.contains_key("stop disk"));
}

#[test]
fn a_group_fails_over_with_what_a_member_needs() {
    let (address, volume, shop) = (service("address"), service("volume"), service("shop"));
    let group = "[groups.front]\nmembers = [\"volume\", \"shop\"]\n";
    let rest = format!("{address}{volume}migration-threshold = 1\n{shop}with = [\"address\"]\n{group}");
    let mut cluster = Cluster::started(THREE, &rest);
    let first = cluster.place("volume").expect("the volume runs");
    cluster.failing.insert(format!("check volume on {first}"));
    cluster.rest("alpha");
    let second = cluster.place("shop").filter(|it| *it != first);
    assert!(second.is_some() && second == cluster.place("volume") && second == cluster.place("address"));
}

#[test]
fn a_new_member_waits_for_an_unmanaged_one_after_it() {
    let (disk, uploads, app) = (service("disk"), service("uploads"), service("app"));
    let mut cluster = Cluster::started(THREE, &format!("{disk}{app}[groups.shop]\nmembers = [\"disk\", \"app\"]\n"));
    let group = "[groups.shop]\nmembers = [\"disk\", \"uploads\", \"app\"]\n";
    change(&mut cluster, &format!("{disk}{uploads}{app}managed = false\n{group}"));
    assert!(cluster.calls.contains_key("check uploads") && cluster.place("uploads").is_none());
    let waiting = cluster.summary("alpha").resources.into_iter().find(|it| it.name.as_str() == "uploads");
    let note = waiting.and_then(|it| it.note).unwrap_or_default();
    assert!(note.ends_with("app cannot stop: app is unmanaged"), "{note}");
}

#[test]
fn a_rule_reads_the_parameter_of_each_node() {
    let rest = "[resources.app]\nagent = \"ocf:test:Dummy\"\nparams = { home = \"none\" }\n\
                sets = [{ of = \"params\", rule = \"#uname eq gamma\", score = 10, values = { home = \"gamma\" } }]\n\
                [[location]]\nresource = \"app\"\nrule = \"#uname eq param:home\"\nscore = \"mandatory\"\n";
    assert_eq!(Cluster::started(THREE, rest).place("app").as_deref(), Some("gamma"));
}

#[test]
fn disabling_a_monitor_whose_failures_are_ignored_restarts_nothing() {
    let report = |more: &str| {
        let monitor = format!("{{ name = \"monitor\", interval = \"1s\", on-fail = \"ignore\"{more} }}");
        format!("[resources.report]\nagent = \"ocf:test:Dummy\"\noperations = [{monitor}]\n")
    };
    let mut cluster = Cluster::started(THREE, &report(""));
    cluster.failing.insert("check report".to_owned());
    cluster.pass(Duration::from_secs(3));
    change(&mut cluster, &report(", enabled = false"));
    assert!(cluster.place("report").is_some() && !cluster.calls.contains_key("stop report"));
}

#[test]
fn several_instances_are_promoted_on_one_site() {
    let clone = |name: &str| {
        format!(
            "[resources.{name}]\nagent = \"ocf:test:Stateful\"\n[clones.all-{name}]\nresource = \"{name}\"\npromotable = true\n"
        )
    };
    let colocation = "[[colocation]]\ndependent = \"all-many-promoted\"\ndependent-role = \"promoted\"\n\
                      primary = \"all-many\"\nprimary-role = \"promoted\"\nnode-attribute = \"site\"\n";
    let mut text = file(THREE, &format!("{}{}promoted-max = 2\n{colocation}", clone("many"), clone("many-promoted")));
    for (name, site) in [("alpha", "berlin"), ("beta", "berlin"), ("gamma", "paris")] {
        let attributes = format!("attributes = {{ site = {site:?}, master-many = 5, master-many-promoted = 5 }}");
        text = text.replace(&format!("[nodes.{name}]\n"), &format!("[nodes.{name}]\n{attributes}\n"));
    }
    let mut cluster = Cluster::new(THREE, &text);
    cluster.join(&[THREE]);
    cluster.rest("alpha");
    let promoted = cluster.promoted.iter().filter(|(_, name)| name == "many-promoted").map(|(on, _)| on.clone());
    assert_eq!(promoted.collect::<Vec<_>>(), [node("alpha"), node("beta")]);
}
