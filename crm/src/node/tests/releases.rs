//! Tests for nodes of different releases: upgrades of the cluster, and restarts of daemons.

use super::THREE;
use super::cluster::{Cluster, file, node, refusal, service};
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use membership::{FIRST_PROTOCOL, Release, Versions};
use std::time::Duration;

/// Protocol version that only [`newer`] supports.
const NEXT: u8 = FIRST_PROTOCOL + 1;

pub(super) fn newer() -> Release {
    Release { name: "0.2.0".to_owned(), protocol: Versions { oldest: FIRST_PROTOCOL, newest: NEXT } }
}

fn older() -> Release {
    Release { name: "0.1.0".to_owned(), protocol: Versions { oldest: FIRST_PROTOCOL, newest: FIRST_PROTOCOL } }
}

/// Stops a daemon, and starts it with another release.
pub(super) fn reinstall(cluster: &mut Cluster, name: &str, release: Release) {
    cluster.releases.insert(node(name), release);
    cluster.kill_daemon(name);
    cluster.rejoin(name);
    cluster.pass(Duration::from_secs(5));
}

/// Returns a running cluster that the older release has created.
fn of_older_release(text: &str) -> Cluster {
    let mut cluster = Cluster::new(THREE, text);
    for name in THREE {
        cluster.releases.insert(node(name), older());
        cluster.kill_daemon(name);
        cluster.boot(name);
    }
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    cluster
}

fn protocols(cluster: &Cluster) -> Vec<u8> {
    cluster.nodes.values().map(|node| node.cib().durable.protocol).collect()
}

#[track_caller]
#[test]
fn a_cluster_is_upgraded_once_every_node_runs_the_new_release() {
    let mut cluster = of_older_release(&file(THREE, &service("web")));
    reinstall(&mut cluster, "alpha", newer());
    reinstall(&mut cluster, "beta", newer());
    assert_eq!(cluster.dc(), node("gamma"), "the newer members support an older DC");
    let summary = cluster.summary("alpha");
    assert!(!summary.upgradable);
    assert_eq!(summary.nodes.iter().map(|node| &*node.release).collect::<Vec<_>>(), ["0.2.0", "0.2.0", "0.1.0"]);
    let upgrade = |dry_run| ControlRequest::Upgrade { dry_run };
    assert!(refusal(cluster.ask("alpha", upgrade(false))).contains("gamma runs the older release 0.1.0"));

    cluster.lose("gamma");
    cluster.pass(Duration::from_secs(5));
    assert!(refusal(cluster.ask("alpha", upgrade(false))).contains("gamma is offline, its last release is 0.1.0"));
    reinstall(&mut cluster, "gamma", newer());
    assert!(cluster.summary("gamma").upgradable);
    assert_eq!(protocols(&cluster), [FIRST_PROTOCOL; 3]);
    assert!(cluster.change("gamma", upgrade(true)));
    assert_eq!(protocols(&cluster), [FIRST_PROTOCOL; 3]);
    assert!(cluster.change("gamma", upgrade(false)));
    assert_eq!(protocols(&cluster), [NEXT; 3]);
    assert!(cluster.disks.values().filter(|durable| durable.protocol == NEXT).count() >= 2);
    assert!(matches!(cluster.ask("beta", upgrade(false)), ControlResponse::Done { changed: false, .. }));
    assert!(!cluster.summary("gamma").upgradable);
}

#[test]
fn a_new_cluster_begins_with_the_newest_protocol_that_its_members_support() {
    for (of_gamma, expected) in [(newer(), NEXT), (older(), FIRST_PROTOCOL)] {
        let mut cluster = Cluster::new(THREE, &file(THREE, ""));
        cluster.releases = [(node("alpha"), newer()), (node("beta"), newer()), (node("gamma"), of_gamma)].into();
        for name in THREE {
            cluster.kill_daemon(name);
            cluster.boot(name);
        }
        cluster.join(&[THREE]);
        cluster.run();
        assert_eq!(protocols(&cluster), [expected; 3]);
        let has_old_choices = !cluster.nodes[&node("alpha")].cib().config.leftovers.choices.is_empty();
        assert_eq!(has_old_choices, expected == FIRST_PROTOCOL);

        // gamma could not join later if its release was older.
        let mut cluster = Cluster::new(THREE, &file(THREE, ""));
        cluster.releases = [(node("alpha"), newer()), (node("beta"), newer())].into();
        for name in ["alpha", "beta"] {
            cluster.kill_daemon(name);
            cluster.boot(name);
        }
        cluster.join(&[&["alpha", "beta"]]);
        cluster.run();
        assert_eq!(cluster.nodes[&node("alpha")].cib().durable.protocol, FIRST_PROTOCOL);
    }
}

/// The file has a lock-out as its only fence, and two resources for one disk. New files are refused for both.
#[test]
fn what_the_older_release_accepted_is_a_risk_and_prevents_no_change() {
    let disk = |name: &str| {
        format!(
            "[resources.{name}]\nagent = 'ocf:heartbeat:Filesystem'\ntarget-role = 'stopped'\n\
             params = {{ device = '/dev/sdb', directory = '/{name}', fstype = 'xfs' }}\n"
        )
    };
    let old = file(THREE, &(service("web") + &disk("one") + &disk("two"))).replace("fence_pdu", "fence_scsi");
    assert_eq!(config::parse(&old).problems.iter().filter(|it| it.severity == config::Severity::Error).count(), 2);
    let mut cluster = of_older_release(&old);
    let place = cluster.place("web");
    THREE.iter().for_each(|name| reinstall(&mut cluster, name, newer()));
    let risks = |cluster: &mut Cluster| {
        let risks = cluster.summary("alpha").risks;
        ["only locks", "manage the same"].map(|words| risks.iter().any(|it| it.text.contains(words)))
    };
    let text = |cluster: &Cluster| cluster.nodes[&node("beta")].cib().durable.text.clone();
    let apply = |cluster: &mut Cluster, text: String| {
        matches!(cluster.ask("alpha", ControlRequest::apply(text, None)), ControlResponse::Done { .. })
    };
    assert_eq!(risks(&mut cluster), [true; 2]);
    assert!(!apply(&mut cluster, old.clone() + &disk("three")), "this problem is new");
    let changed = old.clone() + &service("app");
    assert!(apply(&mut cluster, changed.clone()));
    assert_eq!(text(&cluster), changed, "the older release must still read the text");

    let before = cluster.nodes[&node("beta")].cib().config.clone();
    assert!(cluster.change("alpha", ControlRequest::Upgrade { dry_run: false }));
    let migrated = text(&cluster);
    assert_eq!(config::parse_stored(&migrated).config.as_ref(), Some(&*before));
    assert_eq!(risks(&mut cluster), [true; 2]);
    assert!(!apply(&mut cluster, changed), "a new file gets no old choice");
    assert!(apply(&mut cluster, migrated.split("# Unconfirmed").next().unwrap().to_owned()));
    assert_eq!(risks(&mut cluster), [false, true]);
    assert!(place.is_some() && cluster.place("web") == place);
}

#[test]
fn a_daemon_restarts_while_its_services_run() {
    for names in [&["alpha", "beta"], THREE] {
        let mut cluster = Cluster::idle(names, &service("web"));
        let place = cluster.place("web").unwrap();
        let other = if place == "alpha" { "beta" } else { "alpha" };
        let rest: Vec<&str> = names.iter().copied().filter(|name| *name != place).collect();
        cluster.request(other, ControlRequest::RestartDaemon { node: node(&place), wait: false });
        cluster.settle();
        assert_eq!(cluster.stops[&node(&place)], "an operator has requested a restart");
        cluster.join(&[&rest]);
        // Longer than the token timeout: a node that has crashed would be fenced now.
        cluster.pass(Duration::from_secs(10));
        assert!(cluster.replies.is_empty() && cluster.fenced.is_empty(), "{:?}", cluster.replies);
        assert!(cluster.logged(rest[0], EventKind::Lost).is_empty(), "a planned restart is not a failure");
        let problems = cluster.summary(other).problems;
        let is_planned = |it: &api::problem::Problem| it.title == format!("the daemon of {place} restarts");
        assert!(names.len() == 2 || problems.len() == 1 && is_planned(&problems[0]), "{problems:#?}");
        let busy = ControlRequest::RestartDaemon { node: node(other), wait: false };
        assert!(refusal(cluster.ask(other, busy)).contains(&format!("the daemon of {place} is restarting")));
        cluster.boot(&place);
        cluster.join(&[names]);
        cluster.pass(Duration::from_secs(30));
        assert!(matches!(cluster.answer(), ControlResponse::Done { changed: true, .. }));
        assert_eq!(cluster.place("web"), Some(place));
        assert!(cluster.fenced.is_empty());
    }
}

#[test]
fn a_daemon_that_does_not_return_is_fenced_and_reported() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.request("alpha", ControlRequest::RestartDaemon { node: node("gamma"), wait: false });
    cluster.settle();
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(60));
    assert!(refusal(cluster.answer()).contains("gamma has not returned in time"));
    assert_eq!(cluster.fenced, [node("gamma")]);
}

/// One or all nodes lose power after each step of an upgrade. If a client got its reply, the upgrade is not lost.
#[test]
#[ignore = "slow"]
fn a_power_cut_does_not_undo_an_upgrade() {
    let upgrade = || ControlRequest::Upgrade { dry_run: false };
    for victims in [&["alpha"], &["beta"], &["gamma"], THREE] {
        for steps in 0.. {
            let mut cluster = of_older_release(&file(THREE, ""));
            THREE.iter().for_each(|name| reinstall(&mut cluster, name, newer()));
            assert_eq!(protocols(&cluster), [FIRST_PROTOCOL; 3]);
            cluster.request("beta", upgrade());
            let works = |cluster: &mut Cluster| cluster.deliver() || cluster.write() || cluster.work();
            let is_over = (0..steps).any(|_| !works(&mut cluster));
            let is_confirmed = !cluster.replies.is_empty();
            victims.iter().for_each(|name| cluster.power_off(name));
            let rest: Vec<&str> = THREE.iter().copied().filter(|name| !victims.contains(name)).collect();
            if !rest.is_empty() {
                cluster.join(&[&rest]);
                cluster.pass(Duration::from_secs(10));
            }
            victims.iter().for_each(|name| cluster.boot(name));
            cluster.join(&[THREE]);
            cluster.pass(Duration::from_secs(10));
            let found = protocols(&cluster);
            let expected = if is_confirmed { NEXT } else { found[0] };
            assert_eq!(found, [expected; 3], "{victims:?} lost power after {steps} steps");
            cluster.change("gamma", upgrade());
            assert_eq!(protocols(&cluster), [NEXT; 3]);
            if is_over {
                assert!(is_confirmed);
                break;
            }
        }
    }
}
