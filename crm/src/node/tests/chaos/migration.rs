//! Random scenarios in which one virtual machine is nearly always migrating, and nodes often return without fencing.
//! Its name, agent and parameters change meanwhile. It must never run twice, and must run in the end.

use super::{Cluster, Scenario, THREE, far, file, node, resource, seeds};
use api::OverrideEdit;
use api::control::ControlRequest;
use cib::{Activity, NodeState};
use config::NodeId;
use std::collections::BTreeSet;
use std::time::Duration;

const MACHINE: &str =
    "[resources.vm]\nagent = \"ocf:test:Machine\"\nallow-migrate = true\nmonitor = \"10s\"\nparams.file = 1\n";
const CALLS: [&str; 7] =
    ["migrate_to vm", "migrate_to vm", "migrate_from vm", "start vm", "stop vm", "check vm", "fence"];

fn text(machine: &str) -> String {
    file(THREE, &(far() + machine))
}

impl Scenario {
    fn with_machine(seed: u64) -> Scenario {
        let mut cluster = Cluster::new(THREE, &text(MACHINE));
        cluster.boot_remote("far");
        cluster.join(&[THREE]);
        cluster.run();
        cluster.plans_late = seed % 2 == 1;
        cluster.fencing_fails = if seed % 4 < 2 { u32::MAX } else { 0 };
        cluster.migrations_may_fail = true;
        cluster.hanging.insert(CALLS[0].to_owned());
        Scenario { cluster, random: fastrand::Rng::with_seed(seed), requested: 0, granted: BTreeSet::new() }
    }

    /// An operator who changes an unmanaged service must restart it, so a scenario has only one of these changes.
    fn disturb_migration(&mut self, redefines: bool) {
        let name = self.anybody();
        match self.random.u32(..100) {
            0..12 => self.break_views(),
            12 => self.cluster.power_off(name),
            13..15 => self.cluster.kill_daemon(name),
            15..43 if !self.cluster.nodes.contains_key(&node(name)) => {
                self.cluster.boot(name);
                self.break_views();
            }
            15..35 => {
                let target = if self.random.u32(..3) == 0 { "far" } else { self.anybody() };
                let edit = OverrideEdit::Move { resource: resource("vm"), to: Some(node(target)) };
                self.cluster.request(name, ControlRequest::Override { edit });
            }
            35..42 => {
                let node = self.random.bool().then(|| node(self.anybody()));
                self.cluster.request(name, ControlRequest::Cleanup { resource: None, node });
            }
            42 => self.cluster.request(name, ControlRequest::Restart { resource: resource("vm").into() }),
            43..49 => _ = self.cluster.hanging.insert(CALLS[self.random.usize(..CALLS.len())].to_owned()),
            49..60 => self.cluster.hanging.retain(|_| self.random.bool()),
            60..70 => self.cluster.advance(Duration::from_millis(self.random.u64(1..4_000))),
            70..78 if self.cluster.nodes.contains_key(&node(name)) => {
                let machine = match self.random.u32(..8) {
                    0 => MACHINE.replace("true", "false"),
                    1 if !redefines => format!("{MACHINE}managed = false\n"),
                    2 => String::new(),
                    1 | 3 if redefines => MACHINE.replace("file = 1", "file = 2"),
                    4 if redefines => MACHINE.replace("Machine", "Other"),
                    5 if redefines => MACHINE.replace("Machine", "Third").replace(".vm", ".vm--new"),
                    _ => MACHINE.to_owned(),
                };
                self.cluster.request(name, ControlRequest::apply(text(&machine), None));
            }
            78 => self.cluster.kill_remote("far", false),
            79..85 => self.boot_far(),
            85 | 86 => {
                THREE.iter().for_each(|name| self.cluster.kill_daemon(name));
                self.cluster.boot_all();
            }
            _ => {}
        }
        self.cluster.connect_remote_nodes();

        for _ in 0..self.random.u32(..60) {
            self.something_happens();
            self.check_arrival();
        }
    }

    /// Checks that members with quorum will look for a machine that has arrived unnoticed, with its definition. A
    /// second copy would need several more coincidences, so that few scenarios would show it.
    fn check_arrival(&self) {
        let Some((target, service)) = self.cluster.arrived.as_ref().filter(|it| self.cluster.running.contains(it))
        else {
            return;
        };
        for cib in self.cluster.nodes.values().filter(|it| it.is_quorate()).map(|it| it.cib()) {
            let histories = |name: &NodeId| cib.status.nodes[name].resources.values();
            let is_known = histories(target)
                .filter_map(|it| it.running_definition())
                .any(|it| format!("{}{}", it.agent, it.params["file"]).replace("ocf:test:", "vm--") == *service);
            let is_protected = !cib.cluster().possibly_migrating().is_empty();
            assert!(
                is_known || is_protected,
                "the definition of {service} can change, although it has arrived on {target}"
            );
            let has_trace = cib.status.nodes.iter().any(|(name, it)| {
                matches!(it.state, NodeState::Lost { .. } | NodeState::Unseen)
                    || histories(name).any(|it| {
                        let mut ends = it
                            .records
                            .iter()
                            .map(|it| &it.migration)
                            .chain(it.pending.values().map(|it| &it.migration));
                        ends.any(|it| it.as_ref().is_some_and(|(_, to)| to == target))
                    })
            });
            // A remote node reports the result of a forgotten migration before that of its probe.
            let is_unprobed = [target, &node("far")].iter().any(|name| {
                cib.online_incarnation(name).is_some() && histories(name).all(|it| it.activity() == Activity::Unknown)
            });
            assert!(is_known || has_trace || is_unprobed, "no record shows that {service} has arrived on {target}");
        }
    }

    fn check_machine(&mut self) {
        let cluster = &mut self.cluster;
        cluster.hanging.clear();
        cluster.fencing_fails = 0;
        for _ in 0..20 {
            for name in THREE {
                if !cluster.nodes.contains_key(&node(name)) {
                    cluster.boot(name);
                }
            }
            cluster.join(&[THREE]);
            cluster.run();
            cluster.request("alpha", ControlRequest::apply(text(MACHINE), None));
            cluster.pass(Duration::from_secs(15));
            if cluster.place("vm").is_some() && cluster.nodes.len() == THREE.len() {
                return;
            }
        }
        panic!("the machine does not run: {:?}", cluster.summary("alpha"));
    }
}

#[test]
#[ignore = "slow"]
fn a_migrating_machine_never_runs_twice() {
    // In these scenarios, a new term deleted the record of a migration from the remote node.
    for seed in seeds(100).into_iter().chain([16609884089513021390, 1024412334926831014, 9956479948677183486]) {
        let mut scenario = Scenario::with_machine(seed);
        scenario.run(seed, |scenario| {
            (0..40).for_each(|_| scenario.disturb_migration(seed % 3 > 0));
            scenario.check_machine();
        });
    }
}
