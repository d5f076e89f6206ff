//! Live migrations: in progress, complete except for the stop on the source, and failed on either side.

use super::feature::find_resource;
use super::history::{histories, is_running};
use super::{Cluster, NOW, ResourceKind, chance, random_item};
use crate::element::{Element, history_entry, set_value};
use fastrand::Rng;

/// Enables live migration for some primitives, and records unfinished migrations for some that run. Two cases are
/// excluded. In maintenance mode the source does not stop the resource, and starts on other nodes do not wait for that.
/// If the target has not replied and the migration is cancelled, neither Pacemaker nor paceline stops the resource
/// there.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    let able = cluster.nodes.iter().filter(|node| super::history::can_run_agents(node.presence));
    let able = able.filter(|node| node.attributes.iter().all(|(it, _)| it != "maintenance"));
    let hosts: Vec<&str> = able.map(|node| node.name.as_str()).collect();
    for top in cluster.tops.iter().filter(|top| matches!(top.kind, ResourceKind::Primitive)) {
        if let Some(it) = find_resource(cib, &top.id).filter(|_| chance(rng, 70)) {
            set_value(it, "meta_attributes", "allow-migrate", "true");
        }
        let source = hosts.iter().find(|host| {
            let here = histories(cib, host);
            here.is_some_and(|it| it.children.iter().any(|it| it.get("id") == top.id && is_running(it)))
        });
        let others: Vec<&str> = hosts.iter().filter(|host| Some(host) != source.as_ref()).copied().collect();
        if let Some(source) = source.filter(|_| !others.is_empty() && chance(rng, 60)) {
            let target = random_item(rng, &others);
            record_migration(rng, cib, &top.id, source, target);
        }
    }
}

/// One side of a migration: `None` if it was not requested, `Some(None)` while it is pending, or its exit code.
type MigrationSide = Option<Option<i32>>;

fn record_migration(rng: &mut Rng, cib: &mut Element, id: &str, source: &str, target: &str) {
    let sides: [(MigrationSide, MigrationSide); 5] = [
        (Some(None), None),
        (Some(Some(0)), None),
        (Some(Some(0)), Some(Some(0))),
        (Some(Some(1)), None),
        (Some(Some(0)), Some(Some(1))),
    ];
    let (to, from) = random_item(rng, &sides);
    for (side, operation, node, ago) in [(to, "migrate_to", source, 60), (from, "migrate_from", target, 30)] {
        let (Some(exit), Some(here)) = (side, histories(cib, node)) else { continue };
        let next =
            here.children.iter().flat_map(|it| &it.children).filter_map(|it| it.get("call-id").parse::<i64>().ok());
        let call = next.max().unwrap_or(0) + 1;
        let Some(history) = here.children.iter_mut().find(|it| it.get("id") == id) else { continue };
        let mut it = match exit {
            Some(exit) => history_entry(id, "last", operation, "0", (0, exit), call, NOW - ago),
            None => {
                let mut it = history_entry(id, "last", operation, "0", (0, 193), -1, NOW - ago);
                it.set("op-status", "-1");
                let magic = format!("-1:193;{}", it.get("transition-key"));
                it.set("transition-magic", &magic);
                it
            }
        };
        it.set("migrate_source", source);
        it.set("migrate_target", target);
        if operation == "migrate_to" {
            let kept = format!("{id}_{operation}_0");
            it.set("id", &kept);
            // Monitors are cancelled before a migration.
            history.children.retain(|known| known.get("operation") != "monitor");
        } else {
            history.children.clear();
        }
        if exit.is_some_and(|exit| exit != 0) {
            let mut failure = it.clone();
            failure.set("id", &format!("{id}_last_failure_0"));
            history.children.push(failure);
        }
        history.children.push(it);
    }
}
