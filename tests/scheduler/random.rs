//! Random small clusters, with a simulation that knows where each resource really runs.
//!
//! The recorded state is true but incomplete: nodes without probes, pending orders, failures, lost nodes. The plans are
//! executed in a random permitted order, sometimes only in part or with a failure. No resource may start while it runs
//! elsewhere. Once nothing fails any more, the cluster must become idle.

use crate::facts::{self, ClusterState};
use crate::{audited_plan, render, walk};
use cib::{FailureCount, NodeState, NodeStatus, OperationKey};
use config::{NodeId, OperationName, ResourceId};
use crm::schedule::{ActionKind, Schedule};
use fastrand::Rng;
use libtest_mimic::{Failed, Trial};
use resource_agents::Outcome;
use std::collections::BTreeSet;
use std::fmt::Write;
use test_depth::Depth;

/// Number of clusters in a normal run, and at night.
const CLUSTERS: [u64; 2] = [400, 4000];
/// Maximum number of plans until the cluster is idle. Each instance may cause a few unexpected results on each node: it
/// runs, it does not run, or a monitor fails late.
const MAX_PLANS: usize = 100;
/// Number of resources in the small cluster, and the factor for the large one. The test compares the two, because
/// absolute times depend on the computer. `cargo xtask bench scheduler` counts the instructions of a plan.
const SMALL_CLUSTER: usize = 100;
const SIZE_RATIO: usize = 5;
/// Maximum ratio between the CPU times per resource in the large and in the small cluster.
const MAX_COST_RATIO: u64 = 2;
/// Maximum number of measurements. Other programs on the same processor can slow one down for seconds.
const MAX_MEASUREMENTS: usize = 200;
/// Maximum number of transitions without an unexpected result until the cluster is idle. Normally it is one. A second
/// one follows if fencing deletes a failure, or if a preference could not be met while a resource was still elsewhere.
/// A third one follows if a resource has a new agent: its old history is deleted, then it is probed again.
const MAX_EXPECTED: usize = 3;

pub(crate) fn trials() -> Vec<Trial> {
    let batches = 8;
    let clusters = test_depth::choose(CLUSTERS);
    let batch = move |at: u64| {
        Trial::test(format!("random/{at}"), move || {
            let mut used = 0;
            for seed in (0..clusters).filter(|seed| seed % batches == at) {
                used += u64::from(simulate_cluster(seed).map_err(|problem| format!("seed {seed}: {problem}"))?);
            }
            // The parser refuses contradictory cluster files. At least half of the files must be valid.
            if used * 2 < clusters / batches { Err(format!("only {used} were valid").into()) } else { Ok(()) }
        })
    };
    (0..batches).map(batch).collect()
}

/// Returns the tests that measure CPU time. They run alone, and before other tests have used the memory of the process.
pub(crate) fn timed_trials() -> Vec<Trial> {
    vec![Depth::Ci("needs an optimised build").trial("random/large_costs_little_more", check_cost_growth)]
}

struct RandomCluster {
    scene: ClusterState,
    /// Instances that really run.
    runs: BTreeSet<(NodeId, ResourceId)>,
    rng: Rng,
    faults: bool,
}

/// Simulates a random cluster. Returns `false` if its cluster file is invalid.
fn simulate_cluster(seed: u64) -> Result<bool, String> {
    let mut rng = Rng::with_seed(seed);
    let nodes = rng.usize(1..5);
    let resources = rng.usize(1..7);
    let text = random_file(&mut rng, nodes, resources);
    let Some(config) = config::parse(&text).config else { return Ok(false) };
    let mut world = RandomCluster { scene: ClusterState::new(&text, config), runs: BTreeSet::new(), rng, faults: true };
    world.populate();
    let rounds = world.rng.usize(0..4);
    let outcome = world.run_rounds(rounds);
    outcome.map(|()| true).map_err(|problem| format!("{problem}\n{text}"))
}

fn chance(rng: &mut Rng, percent: u32) -> bool {
    rng.u32(0..100) < percent
}

fn score(rng: &mut Rng) -> &'static str {
    ["\"mandatory\"", "\"never\"", "5", "-5", "100", "1"][rng.usize(0..6)]
}

/// Returns a random cluster file.
fn random_file(rng: &mut Rng, nodes: usize, resources: usize) -> String {
    let mut text = String::from("[cluster]\nname = \"random\"\n");
    let names: Vec<String> = (0..nodes).map(|n| format!("n{n}")).collect();
    for (n, name) in names.iter().enumerate() {
        let _ = writeln!(text, "[nodes.{name}]\naddresses = [\"10.0.0.{}\"]\nstandby = {}", n + 1, chance(rng, 10));
    }
    let quoted: Vec<String> = names.iter().map(|name| format!("\"{name}\"")).collect();
    let _ = writeln!(text, "[fencing.power]\nagent = \"fence_test\"\nnodes = [{}]\n[properties]", quoted.join(", "));
    for (name, percent) in
        [("symmetric-cluster", 90), ("startup-fencing", 80), ("start-failure-is-fatal", 70), ("fencing-enabled", 90)]
    {
        let _ = writeln!(text, "{name} = {}", chance(rng, percent));
    }
    if chance(rng, 20) {
        text.push_str("no-quorum-policy = \"freeze\"\n");
    }
    for r in 0..resources {
        write_resource(rng, r, nodes, &mut text);
    }
    if resources > 1 && chance(rng, 50) {
        let split = rng.usize(1..resources);
        let members: Vec<String> = (0..=split).map(|r| format!("\"r{r}\"")).collect();
        let _ = writeln!(text, "[groups.g]\nmembers = [{}]", members.join(", "));
    }
    for _ in 0..rng.usize(0..4) {
        let (one, other) = (rng.usize(0..resources), rng.usize(0..resources));
        match rng.u32(0..3) {
            0 => {
                let (n, score) = (rng.usize(0..nodes), score(rng));
                let _ = writeln!(text, "[[location]]\nresource = \"r{one}\"\nnode = \"n{n}\"\nscore = {score}");
            }
            1 if one != other => {
                let score = score(rng);
                let _ =
                    writeln!(text, "[[colocation]]\ndependent = \"r{one}\"\nprimary = \"r{other}\"\nscore = {score}");
            }
            2 if one < other => {
                // An order of two stops names the later resource first.
                let (first, then, action) = if chance(rng, 30) { (other, one, "stop") } else { (one, other, "start") };
                let _ = writeln!(text, "[[order]]\nfirst = \"r{first}\"\nfirst-action = \"{action}\"");
                let _ = writeln!(text, "then = \"r{then}\"\nthen-action = \"{action}\"");
                let kind = if chance(rng, 70) { "mandatory" } else { "optional" };
                let _ = writeln!(text, "kind = \"{kind}\"\nsymmetrical = {}", chance(rng, 80));
            }
            _ => {}
        }
    }
    text
}

fn write_resource(rng: &mut Rng, r: usize, nodes: usize, text: &mut String) {
    let _ = writeln!(text, "[resources.r{r}]\nagent = \"ocf:test:Dummy\"\nstickiness = {}", rng.u32(0..3) * 10);
    if chance(rng, 60) {
        let on_fail = ["restart", "restart", "stop", "block", "fence", "ignore"][rng.usize(0..6)];
        let _ = writeln!(text, "operations = [{{ name = \"monitor\", interval = \"10s\", on-fail = \"{on_fail}\" }}]");
    }
    if chance(rng, 30) {
        let _ = writeln!(text, "prefer = {{ n{} = {} }}", rng.usize(0..nodes), rng.u32(1..200));
    }
    for (line, percent) in [
        ("target-role = \"stopped\"", 10),
        ("managed = false", 7),
        ("maintenance = true", 5),
        ("migration-threshold = 2", 40),
        ("failure-timeout = \"1m\"", 30),
        ("priority = 5", 20),
    ] {
        if chance(rng, percent) {
            text.push_str(line);
            text.push('\n');
        }
    }
}

impl RandomCluster {
    /// Creates a random state and history.
    fn populate(&mut self) {
        let rng = &mut self.rng;
        let nodes: Vec<NodeId> = self.scene.cib.config.nodes.keys().cloned().collect();
        let resources: Vec<ResourceId> = self.scene.cib.config.resources.keys().cloned().collect();
        self.scene.quorum.quorate = chance(rng, 85);
        self.scene.waiting = chance(rng, 10);
        for (at, node) in nodes.iter().enumerate() {
            let incarnation = membership::Incarnation(at as u64);
            let state = match rng.u32(0..10) {
                0 => NodeState::Unseen,
                1 => NodeState::Lost { incarnation },
                2 => NodeState::Offline,
                _ => NodeState::Online { incarnation },
            };
            // A lost node with this flag has left cleanly, with unmanaged resources only. That is not simulated here.
            let leaving = chance(rng, 7) && !matches!(state, NodeState::Lost { .. });
            let status = NodeStatus { state, leaving, ..NodeStatus::default() };
            self.scene.cib.status.nodes.insert(node.clone(), status);
        }
        // With some properties, the cluster assumes that unseen or lost nodes are off. Operators must then ensure this.
        let properties = self.scene.cib.config.properties.clone();
        let trusted = |state: NodeState| match state {
            NodeState::Offline => true,
            NodeState::Unseen => !properties.startup_fencing || !properties.fencing_enabled,
            NodeState::Lost { .. } => !properties.fencing_enabled,
            NodeState::Online { .. } => false,
        };
        for resource in &resources {
            // Normally there is one instance. Sometimes an operator has started a second one manually.
            for _ in 0..1 + usize::from(chance(&mut self.rng, 10)) {
                let node = nodes[self.rng.usize(0..nodes.len())].clone();
                if chance(&mut self.rng, 70) && !trusted(self.scene.cib.status.nodes[&node].state) {
                    self.runs.insert((node, resource.clone()));
                }
            }
            for node in &nodes {
                self.record_history(node, resource);
            }
        }
        self.scene = self.scene.clone().with_members();
    }

    /// Records a random history of one resource on one node.
    fn record_history(&mut self, node: &NodeId, resource: &ResourceId) {
        let state = self.scene.cib.status.nodes[node].state;
        if matches!(state, NodeState::Offline | NodeState::Unseen) || chance(&mut self.rng, 30) {
            return;
        }
        let runs = self.runs.contains(&(node.clone(), resource.clone()));
        let known = if runs {
            [
                "start ok",
                "start ok, monitor 10s ok",
                "monitor ok",
                "start ok old",
                "start ok, monitor 10s error, failures 1",
            ]
        } else {
            ["monitor not-running", "stop ok", "start ok, stop ok", "start error", "monitor not-installed"]
        };
        let known = known[self.rng.usize(0..known.len())];
        let line = format!("on {node}: {resource} {known}");
        facts::apply_fact(&mut self.scene, &line).expect("the fact is valid");
        if chance(&mut self.rng, 8) {
            let what = ["start", "stop", "monitor"][self.rng.usize(0..3)];
            let line = format!("on {node}: {resource} pending {what}");
            facts::apply_fact(&mut self.scene, &line).expect("the fact is valid");
        }
    }

    fn run_rounds(&mut self, rounds: usize) -> Result<(), String> {
        for _ in 0..rounds {
            let answer = self.plan()?;
            let steps = self.rng.usize(0..=answer.graph.actions.len());
            self.execute_plan(&answer, steps)?;
            self.complete_pending();
        }
        self.faults = false;
        self.run_until_idle()?;
        self.complete_pending();
        self.run_until_idle()
    }

    /// Runs plans without failures. The cluster must become idle soon after the last unexpected result.
    fn run_until_idle(&mut self) -> Result<(), String> {
        let (mut trail, mut calm) = (String::new(), 0);
        for _ in 0..MAX_PLANS {
            let answer = self.plan()?;
            if answer.graph.is_empty() {
                return Ok(());
            }
            if calm == MAX_EXPECTED {
                return Err(format!("the cluster does not become idle:\n{trail}{}", render::render(&answer)));
            }
            let _ = writeln!(trail, "{}then", render::render(&answer));
            calm = if self.execute_plan(&answer, usize::MAX)? { calm + 1 } else { 0 };
        }
        Err(format!("too many unexpected results:\n{trail}"))
    }

    fn plan(&self) -> Result<Schedule, String> {
        let situation = self.scene.situation();
        let answer = crm::planning::schedule(&situation).map_err(|bug| bug.to_string())?;
        let again = crm::planning::schedule(&situation).map_err(|bug| bug.to_string())?;
        if format!("{answer:?}") != format!("{again:?}") {
            return Err("a second run of the scheduler gives a different plan".to_owned());
        }
        Ok(answer)
    }

    /// Executes at most `steps` actions in a random permitted order. Stops after an unexpected result and returns
    /// `false`.
    fn execute_plan(&mut self, answer: &Schedule, steps: usize) -> Result<bool, String> {
        let actions = &answer.graph.actions;
        let mut done = vec![false; actions.len()];
        let mut expected = true;
        for _ in 0..steps.min(actions.len()) {
            let may_begin =
                |at: &usize| !done[*at] && actions[*at].after.iter().all(|earlier| done[earlier.0 as usize]);
            let ready: Vec<usize> = (0..actions.len()).filter(may_begin).collect();
            let at = ready[self.rng.usize(0..ready.len())];
            done[at] = true;
            let describe = |problem| format!("{problem}\n{}", render::render(answer));
            expected = self.execute_action(&actions[at].kind).map_err(describe)?;
            if !expected {
                break;
            }
        }
        self.scene = self.scene.clone().with_members();
        Ok(expected)
    }

    /// Executes one action. Returns `true` if the result was expected.
    fn execute_action(&mut self, kind: &ActionKind) -> Result<bool, String> {
        if let ActionKind::Fence { node, .. } = kind {
            self.runs.retain(|(place, _)| place != node);
        }
        let ActionKind::Perform { node, operation, .. } = kind else {
            walk::execute_action(&mut self.scene, kind, None);
            return Ok(true);
        };
        let key = (node.clone(), operation.resource.clone());
        let fails = self.faults && chance(&mut self.rng, 5);
        let outcome = match operation.name {
            OperationName::Start => {
                if let Some((place, _)) = self.runs.iter().find(|(_, resource)| *resource == operation.resource) {
                    return Err(format!("{} is started on {node} while it runs on {place}", operation.resource));
                }
                self.runs.insert(key);
                if fails { Outcome::Error } else { Outcome::Ok }
            }
            OperationName::Stop if fails => Outcome::Error,
            OperationName::Stop => {
                self.runs.remove(&key);
                Outcome::Ok
            }
            OperationName::Monitor if fails => Outcome::TimedOut,
            OperationName::Monitor if self.runs.contains(&key) => Outcome::Ok,
            OperationName::Monitor => Outcome::NotRunning,
            other => return Err(format!("unexpected operation: {}", other.as_str())),
        };
        walk::execute_action(&mut self.scene, kind, Some(outcome));
        if matches!(outcome, Outcome::Error | Outcome::TimedOut) {
            let fatal = self.scene.cib.config.properties.start_failure_is_fatal;
            let wall = self.scene.wall_ms;
            let fatal = match operation.name {
                OperationName::Start => fatal,
                name => name == OperationName::Stop,
            };
            let key = OperationKey { name: operation.name, interval: operation.interval };
            let failures = &mut self.scene.history(node, &operation.resource).failures;
            let count = 1 + failures.iter().find(|one| one.key == key).map_or(0, |one| one.count);
            failures.retain(|one| one.key != key);
            failures.push(FailureCount { key, count, fatal, last_wall_ms: wall });
        }
        Ok(outcome == operation.expect)
    }

    /// Completes the pending operations of all members.
    fn complete_pending(&mut self) {
        let mut answers = Vec::new();
        for node in &self.scene.members.clone() {
            let status = self.scene.cib.status.nodes.get_mut(node).expect("members have a status");
            for (resource, history) in status.resources.select_mut(|_, _| true) {
                for (_, pending) in std::mem::take(&mut history.pending) {
                    answers.push((node.clone(), resource.clone(), pending.key));
                }
            }
        }
        for (node, resource, key) in answers {
            let runs = match key.name {
                OperationName::Start => true,
                OperationName::Stop => false,
                _ => self.runs.contains(&(node.clone(), resource.clone())),
            };
            let outcome = if runs || key.name == OperationName::Stop { Outcome::Ok } else { Outcome::NotRunning };
            if runs {
                self.runs.insert((node.clone(), resource.clone()));
            } else {
                self.runs.remove(&(node.clone(), resource.clone()));
            }
            facts::record_result(&mut self.scene, &node, &resource, key, outcome, false, 990_000);
        }
    }
}

/// Checks that the CPU time per resource at most doubles in the large cluster. The clusters have groups and a chain of
/// constraints, and the time includes the audit.
fn check_cost_growth() -> Result<(), Failed> {
    let (mut small, mut large) = (cluster_of_size(SMALL_CLUSTER)?, cluster_of_size(SMALL_CLUSTER * SIZE_RATIO)?);
    for round in 0..4 {
        let (mut few, mut many) = (u64::MAX, u64::MAX);
        let may = |few: u64| few * SIZE_RATIO as u64 * MAX_COST_RATIO;
        for _ in 0..MAX_MEASUREMENTS {
            // A repeated plan would reuse the conversion of its input.
            (small.cib.definitions.memo, large.cib.definitions.memo) = Default::default();
            few = few.min(plan_time_us(&small)?);
            many = many.min(plan_time_us(&large)?);
            if many < may(few) {
                break;
            }
        }
        if many >= may(few) {
            return Err(format!(
                "plan {round}: {few} us for {SMALL_CLUSTER}, {many} us for {SIZE_RATIO} times as many"
            )
            .into());
        }
        [small, large] = [small, large].map(|scene| after_plan(scene, round == 1));
    }
    Ok(())
}

/// Returns the cluster after its plan was executed and, if `lost` is set, after a node was lost.
fn after_plan(mut scene: ClusterState, lost: bool) -> ClusterState {
    for action in &audited_plan(&scene.situation()).graph.actions {
        walk::execute_action(&mut scene, &action.kind, None);
    }
    scene = scene.with_members();
    if lost {
        facts::apply_fact(&mut scene, "node n3 lost").expect("the fact is valid");
        scene = scene.with_members();
    }
    scene
}

/// Creates a cluster with 16 nodes. Most resources are in groups of 8, the others in a chain.
fn cluster_of_size(resources: usize) -> Result<ClusterState, Failed> {
    let mut text = String::from("[cluster]\nname = \"large\"\n");
    let names: Vec<String> = (0..16).map(|n| format!("n{n}")).collect();
    for (n, name) in names.iter().enumerate() {
        let _ = writeln!(text, "[nodes.{name}]\naddresses = [\"10.0.0.{}\"]", n + 1);
    }
    let quoted: Vec<String> = names.iter().map(|name| format!("\"{name}\"")).collect();
    let _ = writeln!(text, "[fencing.power]\nagent = \"fence_test\"\nnodes = [{}]", quoted.join(", "));
    for r in 0..resources {
        let _ = writeln!(text, "[resources.r{r}]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"");
    }
    let groups = resources / 10;
    for g in 0..groups {
        let members: Vec<String> = (g * 8..g * 8 + 8).map(|r| format!("\"r{r}\"")).collect();
        let _ = writeln!(text, "[groups.g{g}]\nmembers = [{}]\nprefer = {{ n{} = 10 }}", members.join(", "), g % 16);
    }
    for r in groups * 8 + 1..resources {
        let _ = writeln!(text, "[[colocation]]\ndependent = \"r{r}\"\nprimary = \"r{}\"\nscore = -10", r - 1);
        let _ = writeln!(text, "[[order]]\nfirst = \"r{}\"\nthen = \"r{r}\"", r - 1);
    }
    let parsed = config::parse(&text);
    Ok(ClusterState::new(&text, parsed.config.ok_or_else(|| format!("{:?}", parsed.problems))?))
}

/// Returns the CPU time of a plan in microseconds.
fn plan_time_us(scene: &ClusterState) -> Result<u64, Failed> {
    let begin = thread_cpu_us()?;
    audited_plan(&scene.situation());
    Ok(thread_cpu_us()? - begin)
}

/// Returns the CPU time of this thread in microseconds, so that other programs do not count. /proc would update it only
/// every few milliseconds.
fn thread_cpu_us() -> Result<u64, Failed> {
    let time = nix::time::clock_gettime(nix::time::ClockId::CLOCK_THREAD_CPUTIME_ID)?;
    Ok(u64::try_from(std::time::Duration::from(time).as_micros())?)
}
