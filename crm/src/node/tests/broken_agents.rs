//! Random histories of a service whose agent is deleted, cannot be executed, or has a check that fails while it runs.
//! The test cluster panics if the service starts on a second node.

use super::THREE;
use super::chaos::seeds;
use super::cluster::{Cluster, apply, file, node, node_mode, resource, target_role};
use super::maintenance::confirm_stopped;
use super::remote::far;
use crate::remote::RemoteInput;
use api::control::ControlRequest;
use api::{ExpectedResult, OverrideEdit};
use config::{NodeMode, TargetRole};
use std::time::Duration;

const HOSTS: [&str; 4] = ["alpha", "beta", "gamma", "far"];

/// Names of the resource, one after the other. All control the service `web`.
const NAMES: [&str; 2] = ["web", "site"];

/// Exit codes of the shell.
const NOT_EXECUTABLE: i32 = 126;
const NOT_FOUND: i32 = 127;

/// Action of an operator, or fault of a host.
#[derive(Clone, Copy, Debug)]
enum Step {
    /// All three commands end with this code.
    Break(&'static str, i32),
    /// The check reports that the service runs, but is not healthy.
    FailCheck(&'static str),
    Repair(&'static str),
    /// An operator stops the service where it runs.
    StopByHand,
    /// An operator starts the service on this host, if it runs nowhere.
    StartByHand(&'static str),
    Maintenance(&'static str, bool),
    Ban(&'static str, bool),
    Manage(bool),
    RemoveOption,
    ChangeParameter,
    Rename,
    /// One file makes the resource managed and renames it.
    ManageAndRename,
    /// The next change of the file adds the resource again.
    Delete,
    Cleanup,
    CleanupOn(&'static str),
    KillDaemon(&'static str),
    RestartMembers,
    /// The daemon leaves the cluster for a while.
    StopDaemon(&'static str),
    /// The daemon leaves the cluster, and does not return.
    Leave(&'static str),
    /// The host loses power for a while.
    PowerOff(&'static str),
    /// The host loses power. An operator starts the service on gamma, and has the host fenced.
    Fence(&'static str),
}

struct Scenario {
    cluster: Cluster,
    tolerates_failures: bool,
    is_managed: bool,
    name: &'static str,
    parameter: u32,
    /// Hosts whose check fails until the service has stopped there.
    unhealthy_hosts: Vec<&'static str>,
    /// Host whose daemon has left permanently.
    absent: Option<&'static str>,
}

impl Scenario {
    /// Returns a cluster in which the service runs on `place`.
    fn new(place: &'static str, tolerates_failures: bool) -> Scenario {
        let cluster = Cluster::new(THREE, &file(THREE, &far()));
        let mut scenario = Scenario {
            cluster,
            tolerates_failures,
            is_managed: true,
            name: NAMES[0],
            parameter: 0,
            unhealthy_hosts: vec![],
            absent: None,
        };
        scenario.cluster.same.insert(NAMES[1].to_owned(), NAMES[0].to_owned());
        scenario.cluster.boot_remote("far");
        scenario.cluster.join(&[THREE]);
        scenario.cluster.pass(Duration::from_secs(30));
        scenario.apply_file(&format!("prefer = {{ {place} = 50 }}"));
        scenario.cluster.run();
        scenario.apply_file("prefer = { beta = 50 }");
        assert_eq!(scenario.cluster.place("web").as_deref(), Some(place));
        scenario
    }

    fn apply_file(&mut self, rest: &str) {
        let Scenario { name, parameter, is_managed, .. } = self;
        let option = if self.tolerates_failures { "tolerated-failures = 3" } else { "" };
        let tables = format!(
            "{}[resources.{name}]\nstart = 'up'\nstop = 'down'\ncheck = 'check'\nparams = {{ p = '{parameter}' }}\n\
             stickiness = 100\nmanaged = {is_managed}\n{option}\n{rest}\n",
            far()
        );
        self.request(apply(&file(THREE, &tables)));
    }

    /// Sends a request, which may be refused.
    fn request(&mut self, request: ControlRequest) {
        self.cluster.request("beta", request);
        self.cluster.settle();
    }

    fn set_answers(&mut self, host: &str, actions: &[&str], code: Option<i32>) {
        for call in NAMES.iter().flat_map(|name| actions.iter().map(move |it| format!("{it} {name} on {host}"))) {
            match code {
                Some(code) => self.cluster.answers.insert(call, code),
                None => self.cluster.answers.remove(&call),
            };
        }
    }

    fn runs_on(&self, host: &str) -> bool {
        self.cluster.running.contains(&(node(host), "web".to_owned()))
    }

    fn take(&mut self, step: Step) {
        let all = ["start", "stop", "check"];
        match step {
            Step::Break(host, code) => self.set_answers(host, &all, Some(code)),
            Step::FailCheck(host) if self.runs_on(host) => {
                self.set_answers(host, &["check"], Some(config::UNHEALTHY_EXIT_CODE));
                self.unhealthy_hosts.push(host);
            }
            Step::FailCheck(_) => {}
            Step::Repair(host) => self.set_answers(host, &all, None),
            Step::StopByHand => self.cluster.running.clear(),
            Step::StartByHand(host) if self.cluster.running.is_empty() => {
                self.cluster.running.insert((node(host), "web".to_owned()));
            }
            Step::StartByHand(_) => {}
            Step::Maintenance(host, on) => self.request(node_mode(host, on.then_some(NodeMode::Maintenance))),
            Step::Ban(host, banned) => {
                let edit = OverrideEdit::Ban { resource: resource(self.name), node: node(host), banned };
                self.request(ControlRequest::Override { edit });
            }
            Step::Manage(is_managed) => self.change(|it| it.is_managed = is_managed),
            Step::RemoveOption => self.change(|it| it.tolerates_failures = false),
            Step::ChangeParameter => self.change(|it| it.parameter += 1),
            Step::Rename => self.change(|it| it.name = NAMES[1]),
            Step::ManageAndRename => self.change(|it| (it.is_managed, it.name) = (true, NAMES[1])),
            Step::Delete => self.request(apply(&file(THREE, &far()))),
            Step::Cleanup => self.request(ControlRequest::Cleanup { resource: None, node: None }),
            Step::CleanupOn(host) => self.request(ControlRequest::Cleanup { resource: None, node: Some(node(host)) }),
            Step::KillDaemon("far") => self.cluster.kill_remote("far", false),
            Step::KillDaemon(host) => self.cluster.kill_daemon(host),
            Step::StopDaemon(host) => {
                if host == "far" {
                    self.cluster.step_remote(&node(host), RemoteInput::Shutdown);
                } else {
                    self.cluster.request(host, ControlRequest::Shutdown);
                }
                self.cluster.pass_with_losses(Duration::from_secs(20));
            }
            Step::Leave(host) => {
                self.absent = Some(host);
                self.take(Step::StopDaemon(host));
            }
            Step::PowerOff(host) => {
                self.cluster.power_off(host);
                self.cluster.pass_with_losses(Duration::from_secs(20));
            }
            Step::Fence(host) => {
                self.cluster.power_off(host);
                self.cluster.pass_with_losses(Duration::from_secs(20));
                self.cluster.running.insert((node("gamma"), "web".to_owned()));
                self.request(ControlRequest::Fence { node: node(host), purpose: Default::default() });
                self.cluster.pass_with_losses(Duration::from_secs(20));
            }
            Step::RestartMembers => THREE.iter().for_each(|name| self.cluster.kill_daemon(name)),
        }
        self.start_daemons();
    }

    fn change(&mut self, edit: impl FnOnce(&mut Scenario)) {
        edit(self);
        self.apply_file("prefer = { beta = 50 }");
    }

    /// Lets time pass. Fenced hosts boot again.
    fn wait(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.cluster.pass_with_losses(Duration::from_secs(1));
            for host in std::mem::take(&mut self.unhealthy_hosts) {
                if self.runs_on(host) {
                    self.unhealthy_hosts.push(host);
                } else {
                    self.set_answers(host, &["check"], None);
                }
            }
        }
        self.start_daemons();
    }

    fn start_daemons(&mut self) {
        let members = Vec::from_iter(THREE.iter().copied().filter(|it| self.absent != Some(it)));
        let ended: Vec<_> = members.iter().filter(|it| !self.cluster.nodes.contains_key(**it)).collect();
        if !ended.is_empty() {
            ended.into_iter().for_each(|it| self.cluster.boot(it));
            self.cluster.join(&[&members]);
        }
        if self.absent != Some("far") && !self.cluster.remote.is_on(&node("far")) {
            self.cluster.boot_remote("far");
        }
        self.cluster.settle();
    }

    /// Takes the steps, each followed by its seconds, and then asks the cluster to move the service away from `place`.
    fn run(place: &'static str, tolerates_failures: bool, steps: &[(Step, u64)]) -> Result<(), String> {
        let mut scenario = Scenario::new(place, tolerates_failures);
        let release = [Step::Ban(place, true), Step::Manage(true), Step::Maintenance(place, false)].map(|it| (it, 15));
        let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
            for (step, seconds) in steps.iter().chain(&release) {
                scenario.take(*step);
                scenario.wait(*seconds);
            }
        }));
        result.map_err(|_| format!("{place}, {tolerates_failures}, {steps:?}\n{}", scenario.cluster.last_events(60)))
    }
}

fn random_step(random: &mut fastrand::Rng, place: &'static str) -> Step {
    let host = if random.u8(..5) > 0 { place } else { HOSTS[random.usize(..HOSTS.len())] };
    match random.u8(..20) {
        0 | 1 => Step::Break(host, NOT_FOUND),
        2 | 3 => Step::Break(host, NOT_EXECUTABLE),
        4 | 5 => Step::FailCheck(host),
        6 => Step::Repair(host),
        7 => Step::Maintenance(host, random.bool()),
        8 => Step::Ban(host, random.bool()),
        9 => Step::Manage(random.bool()),
        10 => Step::RemoveOption,
        11 => Step::ChangeParameter,
        12 => Step::Rename,
        13..=15 => Step::Cleanup,
        16 | 17 => Step::KillDaemon(host),
        _ => Step::RestartMembers,
    }
}

#[test]
#[ignore = "slow"]
fn no_history_of_a_broken_agent_starts_a_second_copy() {
    let mut failures = Vec::new();
    for seed in seeds(60) {
        let mut random = fastrand::Rng::with_seed(seed);
        let place = ["alpha", "gamma", "far"][random.usize(..3)];
        let first = [Step::Maintenance(place, true), Step::Manage(false), Step::Cleanup][random.usize(..3)];
        let mut steps = vec![(first, 1)];
        for _ in 0..random.usize(2..9) {
            steps.push((random_step(&mut random, place), [0, 1, 12, 45][random.usize(..4)]));
        }
        let result = Scenario::run(place, random.bool(), &steps);
        failures.extend(result.err().map(|text| format!("to repeat it: SEED={seed}: {text}")));
    }
    assert!(failures.is_empty(), "{} scenarios failed\n{}", failures.len(), failures.join("\n"));
}

#[test]
fn a_restarted_daemon_knows_that_a_failed_service_was_started() {
    for place in ["alpha", "far"] {
        let steps = [
            Step::Maintenance(place, true),
            Step::Break(place, NOT_EXECUTABLE),
            Step::Cleanup,
            Step::Break(place, NOT_FOUND),
            Step::KillDaemon(place),
        ];
        Scenario::run(place, false, &steps.map(|it| (it, 2))).unwrap();
    }
}

#[test]
fn a_remote_node_knows_what_it_has_started_after_all_daemons_have_restarted() {
    for fault in [NOT_EXECUTABLE, NOT_FOUND].map(|code| Step::Break("far", code)) {
        let steps = [Step::Maintenance("far", true), fault, Step::KillDaemon("far"), Step::RestartMembers];
        Scenario::run("far", false, &steps.map(|it| (it, 12))).unwrap();
    }
}

#[test]
#[ignore = "slow"]
fn no_second_copy_follows_a_start_by_hand_where_the_agent_is_broken() {
    use Step::*;
    let mut failures = Vec::new();
    for seed in seeds(60) {
        let mut random = fastrand::Rng::with_seed(seed);
        let (place, host) = (["alpha", "far"][random.usize(..2)], HOSTS[random.usize(..HOSTS.len())]);
        let (resource, nodes) = ([Manage(false)], [Maintenance(place, true), Maintenance(host, true)]);
        let begin = [&resource[..], &nodes, &[&resource[..], &nodes].concat()][random.usize(..3)].to_vec();
        let (is_unmanaged, broken) =
            (matches!(begin[0], Manage(_)), Break(host, [NOT_FOUND, NOT_EXECUTABLE][random.usize(..2)]));
        let after = if random.bool() { broken } else { Repair(host) };
        let is_unhealthy = random.u8(..3) == 0;
        let after = if is_unhealthy { FailCheck(host) } else { after };
        let mut steps: Vec<_> = begin.into_iter().map(|it| (it, 1)).collect();
        let restarts = [KillDaemon(host), KillDaemon(place), RestartMembers];
        let others = [Cleanup, CleanupOn(host), Rename, ChangeParameter];
        let ends = [Manage(true), ManageAndRename, Maintenance(host, false)];
        let losses = [Maintenance(place, false), StopDaemon(place), Ban(place, true), StopDaemon(host)];
        // Only an unmanaged resource stays stopped for certain until the operator starts it.
        let mut noise = if is_unmanaged { [&restarts[..], &others].concat() } else { Vec::new() };
        for step in [StopByHand, StartByHand(host), after] {
            steps.push((step, 0));
            for _ in 0..random.usize(..3) {
                steps.extend(random.choice(&noise).map(|it| (*it, [1, 12][random.usize(..2)])));
            }
        }
        noise = [&restarts[..], &others, &ends, &losses].concat();
        for _ in 0..random.usize(..7) {
            steps.extend(random.choice(&noise).map(|it| (*it, [0, 1, 12][random.usize(..3)])));
        }
        // Requests go to beta.
        steps.extend((host != "beta" && random.bool()).then_some((Leave(host), 1)));
        let result = Scenario::run(place, is_unhealthy, &steps);
        failures.extend(result.err().map(|text| format!("to repeat it: SEED={seed}: {text}")));
    }
    assert!(failures.is_empty(), "{} scenarios failed\n{}", failures.len(), failures.join("\n"));
}

#[test]
fn a_probe_that_fails_after_each_stop_does_not_repeat_it() {
    use Step::*;
    let steps = [Manage(false), StopByHand, StartByHand("beta"), FailCheck("beta"), KillDaemon("alpha"), Manage(true)];
    Scenario::run("alpha", true, &steps.map(|it| (it, 2))).unwrap();
}

impl Scenario {
    /// Returns a cluster after these steps, and the note of the resource.
    fn after(steps: &[Step]) -> (Scenario, String) {
        let mut scenario = Scenario::new("alpha", false);
        for step in steps {
            scenario.take(*step);
            scenario.wait(20);
        }
        let mut resources = scenario.cluster.summary("beta").resources.into_iter();
        let note = resources.find(|it| it.name.as_str() == scenario.name).and_then(|it| it.note);
        (scenario, note.unwrap_or_default())
    }
}

#[test]
#[ignore = "slow"]
fn a_start_waits_for_the_operator_if_the_agent_was_lost_in_maintenance() {
    use Step::{Break, Cleanup, KillDaemon, Manage, ManageAndRename, RestartMembers, StopByHand, StopDaemon};
    for host in ["gamma", "far"] {
        let lost = [Manage(false), StopByHand, Break(host, NOT_FOUND), Manage(true), RestartMembers, Cleanup];
        let later = [KillDaemon(host), StopDaemon(host), ManageAndRename, RestartMembers];
        let (mut scenario, note) = Scenario::after(&[&lost[..], &later].concat());
        assert!(
            note.ends_with(&format!("then run: paceline resource cleanup site --on {host} --confirm-stopped")),
            "{note}"
        );
        assert_eq!(scenario.cluster.summary("beta").resources[0].state.as_str(), "blocked");
        let cleanups = [(Some("site"), None), (None, Some(host)), (Some("site"), Some(host))]
            .map(|(name, on)| (ControlRequest::Cleanup { resource: name.map(resource), node: on.map(node) }, 0));
        for (request, copies) in
            cleanups.into_iter().chain(["site", "web"].map(|name| (confirm_stopped(name, host), 1)))
        {
            scenario.request(request);
            scenario.wait(20);
            assert_eq!(scenario.cluster.running.len(), copies, "{}", scenario.cluster.last_events(40));
        }
        assert!(scenario.cluster.disks.values().all(|it| it.unverified.is_empty()));
    }
}

#[test]
fn a_disabled_service_that_cannot_be_checked_is_not_shown_as_stopped() {
    use Step::{Break, Manage, StopByHand};
    let (mut scenario, _) = Scenario::after(&[Manage(false), StopByHand, Break("gamma", NOT_FOUND), Manage(true)]);
    scenario.cluster.change("beta", target_role("web", TargetRole::Stopped));
    for (on, state) in [("alpha", "unknown"), ("gamma", "stopped")] {
        scenario.request(confirm_stopped("web", on));
        scenario.wait(20);
        let status = scenario.cluster.summary("beta");
        let differences = ExpectedResult::Stopped(resource("web")).differences(&status, &status);
        let problem = status.problems.iter().find(|it| it.names().any(|name| name == "web"));
        assert_eq!(status.resources[0].state.as_str(), state);
        assert_eq!([differences.is_empty(), problem.is_none()], [state == "stopped"; 2], "{differences:?} {problem:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_probe_that_fails_in_maintenance_outlasts_its_node_and_its_name() {
    use Step::*;
    for host in ["gamma", "far"] {
        let moved = [Manage(false), StopByHand, StartByHand(host), Break(host, NOT_FOUND), Cleanup];
        let ends: [&[Step]; 2] = [&[Leave(host)], &[RestartMembers, ManageAndRename]];
        for end in ends {
            let (scenario, note) = Scenario::after(&[&moved, end, &[Manage(true)]].concat());
            assert!(
                note.ends_with(&format!("--on {host} --confirm-stopped")) && scenario.runs_on(host),
                "{end:?}: {note}\n{}",
                scenario.cluster.last_events(90)
            );
        }
    }
}

#[test]
fn a_clone_gets_no_further_instance_or_primary_than_it_may_have() {
    let cases =
        [("replicas = 2", (0, 0)), ("globally-unique = true", (0, 0)), ("", (2, 0)), ("promotable = true", (2, 1))];
    for (options, (started, promoted)) in cases {
        let text = |managed| {
            let many = format!("[resources.many]\nagent = 'ocf:test:Stateful'\nmanaged = {managed}");
            file(THREE, &format!("{many}\n[clones.all]\nresource = 'many'\n{options}\n"))
        };
        let mut cluster = Cluster::new(THREE, &text(false));
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(30));
        cluster.set_attribute("alpha", "master-many", Some("10"));
        cluster.answers.extend(["", ":0", ":1", ":2"].map(|it| (format!("check many{it} on gamma"), 5)));
        cluster.request("beta", apply(&text(true)));
        cluster.pass(Duration::from_secs(30));
        assert_eq!((cluster.running.len(), cluster.promoted.len()), (started, 0), "{options}");
        cluster.request("beta", confirm_stopped("all", "gamma"));
        cluster.pass(Duration::from_secs(30));
        assert_eq!((cluster.running.len(), cluster.promoted.len()), (2, promoted), "{options}");
    }
}

#[test]
fn a_node_with_an_unverified_service_is_removed_only_when_it_is_off() {
    use Step::*;
    let (mut scenario, _) =
        Scenario::after(&[Manage(false), StopByHand, Break("far", NOT_FOUND), Manage(true), Leave("far")]);
    let refusal = format!("{:?}", scenario.cluster.ask("beta", apply(&file(THREE, ""))));
    assert!(refusal.contains("paceline fencing confirm far"), "{refusal}");
    scenario.request(ControlRequest::ConfirmFenced { node: node("far") });
    scenario.wait(20);
    assert!(scenario.runs_on("beta"));
}

#[test]
fn a_confirmation_counts_for_a_node_in_maintenance() {
    use Step::*;
    let (mut scenario, _) =
        Scenario::after(&[Maintenance("gamma", true), Manage(false), StopByHand, Break("gamma", NOT_FOUND), Cleanup]);
    scenario.take(Manage(true));
    for copies in [0, 1] {
        scenario.wait(20);
        assert_eq!(scenario.cluster.running.len(), copies);
        scenario.request(confirm_stopped("web", "gamma"));
    }
}

#[test]
fn a_result_from_before_the_end_of_maintenance_does_not_end_the_wait() {
    let (mut scenario, _) = Scenario::after(&[Step::Manage(false)]);
    for step in [Step::StopByHand, Step::StartByHand("gamma"), Step::Break("gamma", NOT_FOUND), Step::Manage(true)] {
        scenario.take(step);
    }
    scenario.wait(30);
    assert!(scenario.runs_on("gamma") && scenario.cluster.running.len() == 1);
}

#[test]
fn a_start_waits_if_the_members_restart_before_the_first_probe_after_maintenance() {
    let (mut scenario, _) = Scenario::after(&[Step::Manage(false), Step::StopByHand]);
    scenario.take(Step::StartByHand("gamma"));
    scenario.cluster.hanging.insert("check web on gamma".to_owned());
    scenario.take(Step::Manage(true));
    scenario.set_answers("gamma", &["check"], Some(NOT_FOUND));
    scenario.cluster.hanging.clear();
    scenario.take(Step::RestartMembers);
    scenario.wait(30);
    assert!(scenario.runs_on("gamma") && scenario.cluster.running.len() == 1);
}

#[test]
fn a_start_waits_if_maintenance_ends_before_a_restarted_daemon_has_reported() {
    let moved = [Step::StopByHand, Step::StartByHand("far"), Step::Break("far", NOT_FOUND)];
    let (mut scenario, _) = Scenario::after(&[&[Step::Manage(false)], &moved[..]].concat());
    scenario.cluster.kill_remote("far", false);
    THREE.iter().for_each(|name| scenario.cluster.kill_daemon(name));
    THREE.iter().for_each(|name| scenario.cluster.boot(name));
    scenario.cluster.join(&[THREE]);
    scenario.cluster.settle();
    scenario.take(Step::Manage(true));
    scenario.wait(30);
    assert!(scenario.runs_on("far") && scenario.cluster.running.len() == 1, "{}", scenario.cluster.last_events(40));
}

#[test]
fn a_service_that_was_started_by_hand_is_found_if_one_file_renames_and_manages_it() {
    let steps = [Step::Manage(false), Step::StopByHand, Step::Cleanup, Step::StartByHand("gamma")];
    let (scenario, _) = Scenario::after(&[&steps[..], &[Step::ManageAndRename]].concat());
    assert!(scenario.runs_on("gamma"));
}

#[test]
#[ignore = "slow"]
fn a_node_without_the_agent_delays_no_other_start() {
    use Step::{Ban, Break, Cleanup, Maintenance, Manage, StopByHand};
    let lose = Break("gamma", NOT_FOUND);
    let cases: [&[Step]; 9] = [
        &[Step::Delete, Maintenance("gamma", true), lose, Manage(true)],
        &[lose, Cleanup, Maintenance("gamma", true), Step::Leave("gamma"), Ban("alpha", true)],
        &[lose, Cleanup, Maintenance("gamma", true), Step::PowerOff("alpha")],
        &[Manage(false), lose, Cleanup, Step::Leave("gamma"), Manage(true), Ban("alpha", true)],
        &[Manage(false), StopByHand, lose, Manage(true), Step::PowerOff("gamma")],
        &[
            Maintenance("alpha", true),
            Maintenance("gamma", true),
            lose,
            Maintenance("gamma", false),
            Maintenance("alpha", false),
            Ban("alpha", true),
        ],
        &[Manage(false), lose, Manage(true), Ban("alpha", true)],
        &[Maintenance("gamma", true), lose, Maintenance("gamma", false), Ban("alpha", true)],
        &[Manage(false), StopByHand, lose, Manage(true), Step::Repair("gamma"), Cleanup],
    ];
    for steps in cases {
        let (scenario, note) = Scenario::after(steps);
        assert!(scenario.runs_on("beta"), "{steps:?}: {note}\n{}", scenario.cluster.last_events(40));
    }
}

#[test]
#[ignore = "slow"]
fn a_service_that_was_moved_to_a_node_in_maintenance_starts_nowhere_else() {
    use Step::{Break, Cleanup, CleanupOn, KillDaemon, Maintenance, Manage, StartByHand, StopByHand, StopDaemon};
    for (place, host) in [("alpha", "gamma"), ("alpha", "far"), ("far", "gamma")] {
        let (both, moved) = ([Maintenance(place, true), Maintenance(host, true)], [StopByHand, StartByHand(host)]);
        let unmanaged = [Manage(false), Maintenance(host, true), StopByHand, Cleanup, StartByHand(host)];
        let mut cases = vec![unmanaged.to_vec()];
        for end in [
            Maintenance(place, false),
            CleanupOn(place),
            KillDaemon(place),
            StopDaemon(place),
            Step::PowerOff(place),
            Cleanup,
        ] {
            cases.push([&both[..], &moved, &[end]].concat());
            cases.push([&both[..], &moved, &[Break(host, NOT_EXECUTABLE), end]].concat());
            cases.push(
                [&both[..], &moved, &[Break(host, NOT_FOUND), Step::RestartMembers, end, Step::RestartMembers]]
                    .concat(),
            );
        }

        cases.extend((host == "gamma").then(|| [&both[..], &[Step::Fence(place)]].concat()));
        for steps in cases {
            Scenario::run(place, false, &steps.into_iter().map(|it| (it, 2)).collect::<Vec<_>>()).unwrap();
        }
    }
}

#[test]
fn a_failover_does_not_wait_for_a_node_in_maintenance() {
    let (mut scenario, _) = Scenario::after(&[Step::Maintenance("gamma", true), Step::Maintenance("far", true)]);
    scenario.cluster.hanging.extend(["gamma", "far"].map(|it| format!("check web on {it}")));
    scenario.take(Step::Leave("far"));
    scenario.cluster.power_off("alpha");
    scenario.cluster.pass_with_losses(Duration::from_secs(10));
    assert!(scenario.runs_on("beta"), "{}", scenario.cluster.last_events(40));
}

#[test]
fn a_node_is_probed_before_it_leaves() {
    use Step::*;
    for (host, last) in [("gamma", StartByHand("gamma")), ("far", StartByHand("far")), ("gamma", StopByHand)] {
        let moved = [Manage(false), Maintenance("alpha", true), StopByHand, last, Leave(host)];
        let (mut scenario, note) = Scenario::after(&moved);
        let is_left = scenario.runs_on(host);
        assert_eq!(note.starts_with("was left running"), is_left, "{note}");
        assert_eq!(scenario.cluster.summary("beta").resources[0].nodes, Vec::from_iter(is_left.then(|| node(host))));
        [Manage(true), Maintenance("alpha", false)].into_iter().for_each(|it| scenario.take(it));
        scenario.wait(20);
        assert_eq!((scenario.cluster.running.len(), scenario.cluster.fenced.len()), (1, usize::from(is_left)));
    }
}

#[test]
fn a_node_that_lacked_the_agent_before_an_unmanaged_period_needs_no_confirmation() {
    use Step::*;
    let (lose, gamma) = (Break("gamma", NOT_FOUND), |on| Maintenance("gamma", on));
    let cases: [(&[Step], &[Step]); 5] = [
        (&[lose, Cleanup, Manage(false)], &[]),
        // The last probe had found the agent.
        (&[lose, Manage(false)], &[RestartMembers]),
        (&[lose, gamma(true), Manage(false)], &[Cleanup]),
        (&[Delete, gamma(true), lose, Manage(true), Manage(false)], &[]),
        (&[lose, Manage(false)], &[Leave("gamma")]),
    ];
    for (before, after) in cases {
        let (scenario, note) = Scenario::after(&[before, &[StopByHand], after, &[Manage(true)]].concat());
        assert!(scenario.runs_on("beta"), "{before:?}: {note}\n{}", scenario.cluster.last_events(40));
    }
}

#[test]
fn an_agent_that_was_missing_for_a_while_is_probed_when_it_is_managed_again() {
    use Step::*;
    let reinstalled =
        [Manage(false), StopByHand, Break("alpha", NOT_FOUND), Maintenance("alpha", true), Repair("alpha")];
    for last in [StopByHand, StartByHand("beta")] {
        let ends = [last, Maintenance("alpha", false), Manage(true)];
        let (scenario, note) = Scenario::after(&[&reinstalled[..], &ends].concat());
        let is_disturbed = scenario.cluster.calls.contains_key("stop web on beta");
        assert!(scenario.cluster.running.len() == 1 && !is_disturbed, "{note}\n{}", scenario.cluster.last_events(40));
    }
}

#[test]
fn mistyped_commands_get_no_node_fenced() {
    let web = |path: &str| format!("[resources.web]\nstart = '{path}'\nstop = '{path}'\ncheck = '{path}'\n");
    let mut cluster = Cluster::idle(THREE, &web("ctl"));
    cluster.answers.extend(["check web", "start web"].map(|it| (it.to_owned(), NOT_FOUND)));
    cluster.request("beta", apply(&file(THREE, &web("clt"))));
    cluster.pass_with_losses(Duration::from_secs(5));
    assert!(cluster.fenced.is_empty() && cluster.running.is_empty(), "{}", cluster.last_events(40));
    assert_eq!(cluster.ordered("beta", "stop"), 1, "{}", cluster.last_events(40));
    cluster.answers.clear();
    cluster.change_file("beta", &web("ctl"));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.running.len(), 1, "{}", cluster.last_events(40));
}

#[test]
fn a_service_that_has_failed_everywhere_is_probed_on_nodes_in_maintenance() {
    for is_started in [true, false] {
        let (mut scenario, _) = Scenario::after(&[Step::Maintenance("gamma", true)]);
        HOSTS.iter().for_each(|it| scenario.set_answers(it, &["start"], Some(1)));
        scenario.take(Step::StopByHand);
        scenario.wait(60);
        scenario.take(if is_started { Step::StartByHand("gamma") } else { Step::StopByHand });
        [Step::Repair("beta"), Step::CleanupOn("beta")].into_iter().for_each(|it| scenario.take(it));
        scenario.wait(20);
        assert_eq!([scenario.runs_on("gamma"), scenario.runs_on("beta")], [is_started, !is_started]);
    }
}

#[test]
fn nodes_in_maintenance_are_probed_when_an_operator_confirms_a_node_as_off() {
    let (mut scenario, _) = Scenario::after(&[Step::Maintenance("far", true)]);
    scenario.cluster.fencing_fails = u32::MAX;
    scenario.absent = Some("alpha");
    [Step::PowerOff("alpha"), Step::StartByHand("far")].into_iter().for_each(|it| scenario.take(it));
    scenario.request(ControlRequest::ConfirmFenced { node: node("alpha") });
    scenario.wait(20);
    assert_eq!(scenario.cluster.summary("beta").resources[0].nodes, [node("far")]);
}

#[test]
fn the_end_of_a_maintenance_window_finds_a_service_that_was_moved_by_hand() {
    // The simulated clock starts in minute 17.
    let rule = "rule = 'date gt 1970-01-01T00:19:00Z and date lt 1970-01-01T00:21:00Z'";
    let set = |of: &str, value: &str| format!("sets = [{{ of = '{of}', {rule}, values = {{ {value} }} }}]\n");
    let plain = file(THREE, &(super::cluster::service("web") + "prefer = { alpha = 50 }\nstickiness = 100\n"));
    let texts = [
        plain.clone() + &set("meta", "is-managed = false"),
        plain.clone() + &set("meta", "maintenance = true"),
        plain.replace("addresses", &(set("attributes", "maintenance = 'on'") + "addresses")),
    ];
    for (text, is_broken) in texts.iter().flat_map(|it| [(it, false), (it, true)]) {
        let mut cluster = Cluster::new(THREE, text);
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(180));
        cluster.running = [(node("gamma"), "web".to_owned())].into();
        cluster.answers.extend(is_broken.then(|| ("check web on gamma".to_owned(), NOT_FOUND)));
        cluster.pass(Duration::from_secs(180));
        let state = cluster.summary("beta").resources[0].state.as_str();
        assert_eq!((cluster.running.len(), state == "started"), (1, !is_broken), "{text}{}", cluster.last_events(40));
    }
}

#[test]
fn an_instance_that_was_started_by_hand_counts_against_the_limit_of_its_clone() {
    let text = "[resources.many]\nagent = 'ocf:test:Dummy'\n[clones.all]\nresource = 'many'\nreplicas = 2\n";
    let mut cluster = Cluster::idle(THREE, text);
    cluster.change("beta", target_role("all", TargetRole::Stopped));
    cluster.pass(Duration::from_secs(10));
    cluster.change("beta", node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.pass(Duration::from_secs(10));
    cluster.running.insert((node("gamma"), "many".to_owned()));
    cluster.change("beta", target_role("all", TargetRole::Started));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.running.len(), 2, "{}", cluster.last_events(40));
}

#[test]
fn a_cleanup_keeps_a_failed_service_on_a_node_that_has_left() {
    use Step::*;
    for host in ["gamma", "far"] {
        let moved = [Maintenance("alpha", true), Maintenance(host, true), StopByHand, StartByHand(host)];
        let (mut scenario, _) = Scenario::after(&moved);
        scenario.cluster.hanging.insert(format!("check web on {host}"));
        for step in [Leave(host), Maintenance("alpha", false), Cleanup, Maintenance(host, false)] {
            assert!(scenario.runs_on(host));
            scenario.take(step);
            scenario.wait(120);
        }
        assert!(scenario.runs_on("beta") && scenario.cluster.fenced == [node(host)]);
    }
}

#[test]
fn a_service_that_was_stopped_by_hand_is_not_left_running() {
    use Step::*;
    let (scenario, _) =
        Scenario::after(&[Maintenance("alpha", true), StopByHand, Leave("alpha"), Maintenance("alpha", false)]);
    assert!(scenario.runs_on("beta") && scenario.cluster.fenced.is_empty());
}

#[test]
fn a_service_is_not_shown_as_stopped_until_its_node_was_seen_after_maintenance() {
    let (mut scenario, _) = Scenario::after(&[Step::Manage(false), Step::Leave("alpha")]);
    ["beta", "gamma"].iter().for_each(|it| scenario.cluster.power_off(it));
    scenario.start_daemons();
    scenario.take(Step::Manage(true));
    assert!(scenario.runs_on("alpha"));
    assert_eq!(scenario.cluster.summary("beta").resources[0].state.as_str(), "unknown");
}

#[test]
fn a_node_is_probed_if_a_view_change_announces_its_leave() {
    let (mut scenario, _) = Scenario::after(&[Step::Manage(false), Step::StopByHand, Step::StartByHand("gamma")]);
    scenario.cluster.request("gamma", ControlRequest::Shutdown);
    scenario.cluster.join(&[THREE]);
    scenario.cluster.pass_with_losses(Duration::from_secs(10));
    assert!(scenario.cluster.stops[&node("gamma")].ends_with("web (unmanaged)"));
}
