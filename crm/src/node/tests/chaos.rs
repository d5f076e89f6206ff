//! Random scenarios: views that end at any point of the agreed order, power failures, restarts, slow disks, agents that
//! fail or hang, failed fencing, a resource that gets other names, a job that follows it, and a remote node. At no time
//! may a service run twice, or the job for one scheduled time (the test cluster checks this at every start), members of
//! a view disagree, or a client get the reply that the cluster is idle while work is left. At the end all faults are
//! repaired. Then every acknowledged change must be present, and every service must run.

mod migration;

use super::THREE;
use super::cluster::{Cluster, file, node, resource, service};
use super::remote::far;
use crate::node::Input;
use crate::shell::ClientId;
use api::OverrideEdit;
use api::control::{ControlRequest, ControlResponse};
use api::summary::ClusterActivity;
use config::{NodeId, TargetRole};
use std::collections::BTreeSet;
use std::time::Duration;

/// Number of scenarios that are the same in every run, and of new ones.
const KNOWN: u64 = 40;
const MORE: u64 = 20;
const STEPS: u32 = 250;
const CHANGES: u64 = 12;

/// Client that renames the database.
const RENAMER: ClientId = ClientId(CHANGES);

struct Scenario {
    cluster: Cluster,
    random: fastrand::Rng,
    requested: u64,
    granted: BTreeSet<u64>,
}

fn wanted(number: u64) -> String {
    format!("wish{number}")
}

/// Returns the cluster file, in which the database has this name.
fn text(db: &str) -> String {
    // Remote nodes run no jobs.
    let mut rest = far() + &service("edge") + "prefer = { far = 100 }\n" + &service("web") + &service(db);
    rest += "prefer = { far = \"never\" }\n";
    for number in 0..CHANGES {
        rest += &service(&wanted(number));
        rest += "target-role = \"stopped\"\n";
    }
    // A member reports an idle cluster until it learns that a timer of the DC has repeated a failed start. The
    // simulated world tests these repetitions.
    rest += "[properties]\nstart-failure-is-fatal = true\n";
    let job = format!("[jobs.backup]\nrun = \"save\"\nschedule = \"* * * * *\"\nwith = \"{db}\"\n");
    file(THREE, &format!("{rest}{job}[[colocation]]\ndependent = \"web\"\nprimary = \"{db}\"\n"))
}

impl Scenario {
    fn new(seed: u64) -> Scenario {
        let mut cluster = Cluster::new(THREE, &text("db--0"));
        // In every other scenario, plans are so slow that much happens meanwhile.
        cluster.plans_late = seed % 2 == 1;
        cluster.boot_remote("far");
        cluster.join(&[THREE]);
        Scenario { cluster, random: fastrand::Rng::with_seed(seed), requested: 0, granted: BTreeSet::new() }
    }

    /// Runs the steps, and shows the seed and the last events if they fail.
    fn run(&mut self, seed: u64, steps: impl FnOnce(&mut Scenario)) {
        let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| steps(self)));
        assert!(
            result.is_ok(),
            "scenario {seed} failed (to repeat it: SEED={seed}); its last events:\n{}",
            self.cluster.last_events(80)
        );
    }

    fn anybody(&mut self) -> &'static str {
        THREE[self.random.usize(..THREE.len())]
    }

    fn living(&self) -> Vec<&'static str> {
        THREE.iter().copied().filter(|name| self.cluster.nodes.contains_key(&node(name))).collect()
    }

    fn step(&mut self) {
        match self.random.u32(..100) {
            0..4 => self.break_views(),
            4..6 => {
                let name = self.anybody();
                self.cluster.power_off(name);
            }
            6 => {
                let name = self.anybody();
                self.cluster.kill_daemon(name);
            }
            7..13 => {
                let name = self.anybody();
                if !self.cluster.nodes.contains_key(&node(name)) {
                    self.cluster.boot(name);
                    self.break_views();
                }
            }
            13..17 => self.request_change(),
            17 => self.rename(),
            18..20 => {
                let name = node(self.anybody());
                if !self.cluster.slow_disks.remove(&name) {
                    self.cluster.slow_disks.insert(name);
                }
            }
            20..22 => {
                let call = ["start web", "stop web", "start db--0", "stop db--0"][self.random.usize(..4)].to_owned();
                if !self.cluster.failing.remove(&call) {
                    self.cluster.failing.insert(call);
                }
            }
            22..24 => {
                let call = ["start web", "stop web", "check db--0", "run backup"][self.random.usize(..4)].to_owned();
                if !self.cluster.hanging.remove(&call) {
                    self.cluster.hanging.insert(call);
                }
            }
            25 => {
                // A service fails on its own.
                let dead = self.cluster.running.iter().next().cloned();
                dead.map(|dead| self.cluster.running.remove(&dead));
            }
            24 => self.cluster.fencing_fails = self.random.u32(..3),
            26 => self.cluster.kill_remote("far", self.random.bool()),
            27 => self.cluster.power_off("far"),
            28 => self.boot_far(),
            29 => {
                let (member, is_open) = (self.anybody(), self.random.bool());
                self.cluster.set_path("far", member, is_open);
            }
            30..40 => {
                let time = Duration::from_millis(self.random.u64(1..20_000));
                self.cluster.advance(time);
            }
            _ => {
                for _ in 0..self.random.u32(1..80) {
                    self.something_happens();
                }
            }
        }
        self.cluster.connect_remote_nodes();
        self.hear_answers();
    }

    fn boot_far(&mut self) {
        if !self.cluster.remote.is_on(&node("far")) {
            self.cluster.boot_remote("far");
        }
    }

    fn something_happens(&mut self) {
        match self.random.u32(..5) {
            4 => self.cluster.pass_remote_message(),
            0 => self.cluster.write(),
            3 => self.cluster.think(),
            1 => self.cluster.work_any(&mut self.random),
            _ => self.cluster.deliver(),
        };
    }

    /// Delivers more of the last messages of the old views to some nodes than to others, then starts new views.
    fn break_views(&mut self) {
        let mut hearing: Vec<NodeId> = THREE.iter().map(|name| node(name)).collect();
        while !hearing.is_empty() && self.random.bool() {
            let gone = self.random.usize(..hearing.len());
            hearing.remove(gone);
            self.cluster.deliver_to(&|name| hearing.contains(name));
        }
        let mut groups: [Vec<&str>; 2] = [Vec::new(), Vec::new()];
        let whole = self.random.u32(..3) == 0;
        for name in self.living() {
            let side = usize::from(!whole && self.random.bool());
            groups[side].push(name);
        }
        let groups: Vec<&[&str]> = groups.iter().map(Vec::as_slice).filter(|group| !group.is_empty()).collect();
        self.cluster.join(&groups);
    }

    fn rename(&mut self) {
        let name = node(self.anybody());
        let db = ["db--0", "db--1", "db--2"][self.random.usize(..3)];
        let request = ControlRequest::apply(text(db), None);
        self.cluster.step(&name, Input::Request { client: RENAMER, request });
    }

    fn request_change(&mut self) {
        let name = node(self.anybody());
        if self.requested == CHANGES || !self.cluster.nodes.contains_key(&name) {
            return;
        }
        let edit =
            OverrideEdit::TargetRole { resource: resource(&wanted(self.requested)), role: Some(TargetRole::Stopped) };
        let client = ClientId(self.requested);
        self.requested += 1;
        self.cluster.step(&name, Input::Request { client, request: ControlRequest::Override { edit } });
    }

    fn hear_answers(&mut self) {
        for (_, client, response) in self.cluster.replies.drain(..) {
            if matches!(response, ControlResponse::Done { changed: true, .. }) && client != RENAMER {
                self.granted.insert(client.0);
            }
        }
    }

    fn mend(&mut self) {
        let cluster = &mut self.cluster;
        cluster.slow_disks.clear();
        cluster.failing.clear();
        cluster.hanging.clear();
        cluster.fencing_fails = 0;
        // A fencing in progress may still stop a node, which then returns.
        for _ in 0..4 {
            for name in THREE {
                cluster.set_path("far", name, true);
                if !cluster.nodes.contains_key(&node(name)) {
                    cluster.boot(name);
                }
            }
            if !cluster.remote.is_on(&node("far")) {
                cluster.boot_remote("far");
            }
            cluster.join(&[THREE]);
            cluster.pass(Duration::from_secs(100));
        }
        cluster.ask("alpha", ControlRequest::Cleanup { resource: None, node: None });
        cluster.pass(Duration::from_secs(60));
    }

    fn check(&mut self) {
        let summary = self.cluster.summary("beta");
        assert!(self.living() == THREE && self.cluster.nodes.values().all(|node| node.is_quorate()));
        assert_eq!(summary.activity, ClusterActivity::Idle, "{summary:#?}");
        let last = summary.jobs[0].runs.last().expect("the job runs every minute");
        assert!(self.cluster.now.wall_ms - last.started_ms <= 61_000, "{last:?}");
        for number in &self.granted {
            let roles = &self.cluster.nodes[&node("gamma")].cib().durable.overrides.target_roles;
            assert_eq!(
                roles.get(&resource(&wanted(*number))),
                Some(&TargetRole::Stopped),
                "change {number} was \
             acknowledged"
            );
        }
        assert!(self.cluster.place("db").is_some(), "{summary:#?}");
        assert_eq!(self.cluster.place("db"), self.cluster.place("web"), "{summary:#?}");
        assert_eq!(self.cluster.place("edge").as_deref(), Some("far"), "{summary:#?}");
    }
}

/// Returns the seeds of the scenarios: the known ones and `more`. The nightly run adds new ones. `SEED` repeats one.
#[expect(clippy::disallowed_methods, reason = "the environment chooses the scenarios")]
pub(super) fn seeds(more: u64) -> Vec<u64> {
    match std::env::var("SEED") {
        Ok(seed) => vec![seed.parse().expect("SEED is a number")],
        Err(_) => (0..KNOWN + more).chain(test_depth::new_seeds(10 * more)).collect(),
    }
}

#[test]
#[ignore = "slow"]
fn whatever_happens_nothing_runs_twice_and_nothing_acknowledged_is_lost() {
    let (mut granted, mut has_reported_idle) = (0, 0);
    let seeds = seeds(MORE);
    for &seed in &seeds {
        let mut scenario = Scenario::new(seed);
        scenario.run(seed, |scenario| {
            for step in 0..STEPS {
                scenario.step();
                if step % 5 == 0 {
                    scenario.cluster.wait_idle(THREE[step as usize / 5 % THREE.len()], step);
                }
            }
            scenario.mend();
            scenario.check();
        });
        granted += scenario.granted.len();
        has_reported_idle += scenario.cluster.has_reported_idle;
    }
    if seeds.len() == 1 {
        return;
    }
    assert!(granted > 50, "too few changes were acknowledged: {granted}");
    assert!(has_reported_idle > 500, "too few clients got the reply that the cluster is idle: {has_reported_idle}");
}
