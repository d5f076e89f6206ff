//! Settings count for the status wherever the cluster file has them: in the resource, its template, its group, the
//! defaults, and there also in a set with a rule.

use super::THREE;
use super::cluster::{Cluster, file, node, service};
use api::summary::{ClusterActivity, NodeCondition};

/// Returns a cluster file in which `place` has this meta attribute, with or without a rule.
fn with_setting(place: &str, rule: bool, name: &str, value: &str) -> String {
    let rule = if rule { "rule = \"date lt 2100-01-01\", " } else { "" };
    let of = if place == "defaults" { "resource" } else { "meta" };
    let sets = format!("sets = [{{ of = {of:?}, {rule}values = {{ {name} = {value:?} }} }}]\n");
    let mut text = service("web") + "template = \"t\"\n[templates.t]\n[groups.g]\nmembers = [\"web\"]\n[defaults]\n";
    let header = format!("[{place}]\n");
    assert!(text.contains(&header), "{place}");
    text = text.replace(&header, &(header.clone() + &sets));
    file(THREE, &text)
}

#[test]
fn the_status_shows_settings_from_every_place() {
    for place in ["resources.web", "templates.t", "groups.g", "defaults"] {
        for rule in [false, true] {
            let status = |name, value| {
                let mut cluster = Cluster::new(THREE, &with_setting(place, rule, name, value));
                cluster.join(&[THREE]);
                cluster.settle();
                let web = cluster.summary("alpha").resources.remove(0);
                (web.disabled, web.managed)
            };
            assert_eq!(status("target-role", "Stopped"), (true, true), "{place} {rule}");
            assert_eq!(status("is-managed", "false"), (false, false), "{place} {rule}");
            assert_eq!(status("maintenance", "true"), (false, false), "{place} {rule}");
            assert_eq!(status("priority", "5"), (false, true), "{place} {rule}");
        }
    }
}

#[test]
fn the_status_of_a_node_follows_its_attributes() {
    let rule = "sets = [{ of = \"attributes\", rule = \"date lt 2100-01-01\", values = { NAME = \"on\" } }]";
    for (name, expected) in [("standby", NodeCondition::Standby), ("maintenance", NodeCondition::Maintenance)] {
        for option in ["NAME = true", "attributes = { NAME = \"on\" }", rule] {
            let text = file(THREE, &service("web"));
            let option = option.replace("NAME", name);
            let text = text.replace("[nodes.gamma]\n", &format!("[nodes.gamma]\n{option}\n"));
            let mut cluster = Cluster::new(THREE, &text);
            cluster.join(&[THREE]);
            cluster.settle();
            let gamma = cluster.summary("alpha").nodes.into_iter().find(|it| it.name == node("gamma")).unwrap();
            assert_eq!(gamma.state, expected, "{option}");
        }
    }
}

#[test]
fn a_clone_whose_agents_know_no_instances_runs_once_on_each_node() {
    let clone = "[clones.all]\nresource = \"many\"\nreplicas = 3\nreplicas-per-node = 2\n";
    let mut cluster = Cluster::idle(THREE, &(service("many") + clone));
    let summary = cluster.summary("alpha");
    assert_eq!((summary.activity, summary.resources[0].nodes.len()), (ClusterActivity::Idle, 3));
}
