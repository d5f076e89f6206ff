//! Work by hand on a service whose agent finds only a copy with the same parameters.
//! The test cluster panics if a second copy starts.

use super::THREE;
use super::chaos::seeds;
use super::cluster::{Cluster, apply, file, node, node_mode, refusal, resource};
use super::remote::far;
use crate::remote::RemoteInput;
use Step::*;
use api::control::ControlRequest;
use std::time::Duration;

const HOSTS: [&str; 4] = ["alpha", "beta", "gamma", "far"];

const MAINTENANCE: &str = "[properties]\nmaintenance-mode = true";

#[derive(Clone, Copy, Debug)]
enum Step {
    StopByHand,
    /// An operator stops the service, and starts it on this host as the cluster file defines it.
    MoveByHand(&'static str),
    Change,
    Manage,
    ChangeAndManage,
    /// Checks end with this code.
    Break(&'static str, i32),
    Hang(&'static str),
    /// The daemon crashes, and the file changes before it is back.
    ChangeWithout(&'static str),
    /// The daemon leaves, and the file changes before it is back.
    ChangeAfterLeave(&'static str),
    Repair,
    RestartMembers,
    Cleanup,
    /// A cleanup that names the resource.
    CleanupByName,
    /// The resource is deleted, and added again with other parameters.
    Replace,
    Confirm(&'static str),
}

struct Scenario {
    cluster: Cluster,
    name: &'static str,
    /// Further options of the resource, and tables.
    rest: &'static str,
    parameter: u32,
    /// `true` for maintenance mode, which ends the monitors; `false` for `managed = false`.
    uses_maintenance: bool,
}

impl Scenario {
    /// Takes these steps after the service has started on alpha and has become unmanaged.
    fn after(uses_maintenance: bool, steps: &[Step]) -> Scenario {
        Scenario::with("web", "", uses_maintenance, steps)
    }

    fn with(name: &'static str, rest: &'static str, uses_maintenance: bool, steps: &[Step]) -> Scenario {
        let mut it =
            Scenario { name, rest, cluster: Cluster::new(THREE, &file(THREE, &far())), parameter: 0, uses_maintenance };
        it.cluster.boot_remote("far");
        it.cluster.join(&[THREE]);
        it.cluster.pass(Duration::from_secs(30));
        [true, false].into_iter().for_each(|is_managed| it.apply_file(is_managed));
        assert_eq!(it.copies()[0].replace(":0", ""), format!("{name}--web0 on alpha"));
        steps.iter().for_each(|step| it.take(*step));
        it
    }

    fn copies(&self) -> Vec<String> {
        self.cluster.running.iter().map(|(host, service)| format!("{service} on {host}")).collect()
    }

    fn apply_file(&mut self, is_managed: bool) {
        let mode = if self.uses_maintenance { MAINTENANCE } else { "managed = false" };
        let (Scenario { name, parameter, rest, .. }, mode) = (&self, if is_managed { "" } else { mode });
        let web = format!("[resources.{name}]\nagent = 'ocf:test:web'\nprefer.alpha = 9\nparams.file = {parameter}\n");
        let text = file(THREE, &format!("{}{web}{rest}\n{mode}\n", far()));
        self.request("beta", apply(&text));
        assert_eq!(self.cluster.disks[&node("beta")].text, text);
    }

    fn request(&mut self, host: &str, request: ControlRequest) {
        self.cluster.request(host, request);
        self.cluster.settle();
        self.cluster.pass_with_losses(Duration::from_secs(6));
    }

    fn take(&mut self, step: Step) {
        let cleanup = |resource| ControlRequest::Cleanup { resource, node: None };
        match step {
            StopByHand => self.cluster.running.clear(),
            MoveByHand(host) => self.cluster.running = [(node(host), format!("web--web{}", self.parameter))].into(),
            Change | ChangeAndManage => {}
            Manage => self.apply_file(true),
            Break(host, code) => drop(self.cluster.answers.insert(format!("check {} on {host}", self.name), code)),
            Hang(host) => drop(self.cluster.hanging.insert(format!("check web on {host}"))),
            ChangeWithout("far") => self.cluster.kill_remote("far", false),
            ChangeWithout(host) => self.cluster.kill_daemon(host),
            ChangeAfterLeave("far") => self.cluster.step_remote(&node("far"), RemoteInput::Shutdown),
            ChangeAfterLeave(host) => self.request(host, ControlRequest::Shutdown),
            Repair => (self.cluster.answers, self.cluster.hanging) = Default::default(),
            RestartMembers => THREE.iter().for_each(|it| self.cluster.kill_daemon(it)),
            Cleanup => self.request("beta", cleanup(None)),
            CleanupByName => self.request("beta", cleanup(Some(resource(self.name)))),
            Replace => self.request(
                "beta",
                apply(&file(THREE, &format!("{}{}", far(), if self.uses_maintenance { MAINTENANCE } else { "" }))),
            ),
            Confirm(host) => self.request("beta", confirm_stopped(self.name, host)),
        }
        if matches!(step, ChangeWithout(_) | ChangeAfterLeave(_)) {
            self.cluster.pass_with_losses(Duration::from_secs(60));
        }
        if matches!(step, Change | Replace | ChangeAndManage | ChangeWithout(_) | ChangeAfterLeave(_)) {
            self.parameter += 1;
            self.apply_file(matches!(step, ChangeAndManage));
        }
        self.start_daemons();
    }

    fn start_daemons(&mut self) {
        let ended = Vec::from_iter(THREE.iter().filter(|it| !self.cluster.nodes.contains_key(**it)));
        if !ended.is_empty() {
            ended.into_iter().for_each(|it| self.cluster.boot(it));
            self.cluster.join(&[THREE]);
        }
        if !self.cluster.remote.is_on(&node("far")) {
            self.cluster.boot_remote("far");
        }
        self.cluster.pass_with_losses(Duration::from_secs(3));
    }
}

#[test]
#[ignore = "slow"]
fn a_copy_that_was_started_by_hand_restarts_with_the_last_parameters() {
    for (host, uses_maintenance) in HOSTS.into_iter().flat_map(|it| [(it, false), (it, true)]) {
        let moved = MoveByHand(host);
        for steps in [&[Change, Change, moved, Manage][..], &[moved, Cleanup, Change, ChangeAndManage]] {
            let it = Scenario::after(uses_maintenance, steps);
            assert_eq!(it.cluster.running.first().unwrap().1, "web--web2", "{steps:?}\n{}", it.cluster.last_events(50));
        }
    }
}

#[test]
fn a_probe_that_began_before_the_end_of_maintenance_is_repeated() {
    let mut it = Scenario::after(true, &[StopByHand, Hang("gamma"), Cleanup, Manage]);
    it.cluster.hanging.clear();
    assert!(it.cluster.work());
    it.take(MoveByHand("gamma"));
    assert_eq!(it.copies().len(), 1);
}

#[test]
fn a_failed_service_shows_that_it_waits_for_a_confirmation() {
    let mut it = Scenario::after(true, &[Change, Break("alpha", 5), Cleanup]);
    let web = it.cluster.summary("beta").resources.remove(0);
    assert!(web.note.as_ref().is_some_and(|it| it.ends_with("cleanup web --on alpha --confirm-stopped")), "{web:?}");
}

#[test]
fn an_instance_does_not_move_while_an_unmanaged_one_fills_the_limit() {
    for unmanaged in ["beta", "gamma"] {
        let mut it = Scenario::with("many", "[clones.all]\nresource = 'many'\nreplicas = 2", true, &[]);
        it.cluster.running = ["beta", "gamma", "far"].map(|host| (node(host), "many--web0".to_owned())).into();
        it.request("beta", node_mode(unmanaged, Some(config::NodeMode::Maintenance)));
        [Cleanup, Manage].into_iter().for_each(|step| it.take(step));
        let has_stayed = it.copies().contains(&format!("many--web0 on {unmanaged}"));
        assert_eq!((it.copies().len(), has_stayed), (2, true), "{}", it.cluster.last_events(30));
    }
}

#[test]
fn a_roll_out_does_not_observe_an_instance_that_does_not_run() {
    let mut it = Scenario::with("many", "[clones.all]\nresource = 'many'\nmin-healthy-time = '1m'", true, &[]);
    it.request("beta", node_mode("gamma", Some(config::NodeMode::Standby)));
    it.take(ChangeAndManage);
    let procedures = it.cluster.summary("beta").procedures;
    assert!(procedures[0].contains("observes the instance on alpha"), "{procedures:?}");
}

#[test]
fn a_restart_waits_while_a_probe_has_failed_on_a_node_in_maintenance() {
    let mut it = Scenario::after(false, &[]);
    it.request("beta", node_mode("gamma", Some(config::NodeMode::Maintenance)));
    [Break("gamma", 1), Change, Manage].into_iter().for_each(|step| it.take(step));
    let status = format!("{:?}", it.cluster.summary("beta"));
    assert!(status.contains("cannot start, restart or move") && !status.contains("unsafe"), "{status}");
    assert_eq!(it.copies(), ["web--web0 on alpha"]);
    [Repair, Cleanup].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web1 on alpha"]);
}

#[test]
fn the_status_shows_which_instances_were_restarted_by_hand() {
    for cleanup in [Cleanup, CleanupByName] {
        let mut it =
            Scenario::with("many", "[clones.all]\nresource = 'many'\nmin-healthy-time = '1h'", true, &[Change]);
        it.cluster.running.retain(|(host, _)| host.as_str() != "gamma");
        it.cluster.running.insert((node("gamma"), "many--web1".to_owned()));
        for step in [cleanup, Manage] {
            it.take(step);
            for instance in it.cluster.summary("beta").resources.remove(0).instances {
                let is_old = it.cluster.running.contains(&(instance.node.clone(), "many--web0".to_owned()));
                assert_eq!(instance.outdated, is_old, "{cleanup:?}, {step:?}: {instance:?}");
            }
        }
    }
}

#[test]
fn a_unique_clone_needs_no_confirmation_after_a_change() {
    let clone = "[clones.all]\nresource = 'many'\nglobally-unique = true";
    let it = Scenario::with("many", clone, true, &[StopByHand, Cleanup, Change]);
    assert_eq!(it.cluster.nodes["beta"].cib().failed_marks(&resource("many")).next(), None);
}

#[test]
fn a_monitor_that_began_before_a_change_does_not_show_a_stop() {
    let monitor = "operations = [{ name = 'monitor', interval = '1s', timeout = '1m' }]";
    let mut it = Scenario::with("web", monitor, false, &[Hang("alpha"), Change]);
    let copy = std::mem::take(&mut it.cluster.running);
    it.cluster.hanging.clear();
    assert!(it.cluster.work());
    it.cluster.running = copy;
    [Repair, Manage].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web1 on alpha"], "{}", it.cluster.last_events(60));
}

#[test]
fn an_old_release_may_be_uninstalled_before_or_after_the_change() {
    for (uses_maintenance, is_seen_stopped) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut it = Scenario::with("web", "monitor = '1s'", uses_maintenance, &[StopByHand]);
        it.take(if is_seen_stopped { Cleanup } else { Repair });
        it.cluster.answers.extend(["check", "stop"].map(|action| (format!("{action} web--web0"), 5)));
        [Change, Manage].into_iter().for_each(|step| it.take(step));
        if !is_seen_stopped {
            assert!(it.copies().is_empty(), "{}", it.cluster.last_events(60));
            it.take(Confirm("alpha"));
        }
        assert_eq!(it.copies(), ["web--web1 on alpha"], "{uses_maintenance}\n{}", it.cluster.last_events(60));
        assert!(it.cluster.fenced.is_empty() && it.cluster.ordered("beta", "stop") == 0);
    }
}

#[test]
fn the_preview_of_a_change_says_where_the_service_was_last_seen() {
    for (step, is_named) in [(MoveByHand("gamma"), true), (Manage, false)] {
        let mut it = Scenario::after(true, &[step]);
        let text = it.cluster.disks[&node("beta")].text.replace("file = 0", "file = 1");
        let plan = format!("{:?}", it.cluster.ask("beta", ControlRequest::Plan { text }));
        assert_eq!(plan.contains("last seen on alpha") && plan.contains("cleanup web --wait"), is_named, "{plan}");
    }
}

#[test]
fn a_preview_names_the_restart_that_follows_an_unmanaged_change() {
    for steps in [&[Change][..], &[Break("gamma", 5), Change]] {
        let mut it = Scenario::with("web", "monitor = '1s'", false, steps);
        let text = it.cluster.disks[&node("beta")].text.replace("managed = false", "");
        let plan = format!("{:?}", it.cluster.ask("beta", ControlRequest::Plan { text }));
        assert!(plan.contains("stop web on alpha"), "{steps:?}: {plan}");
    }
}

#[test]
fn a_new_member_and_the_unmanaged_one_that_it_replaces_do_not_wait_for_each_other() {
    let group = |first, rest| {
        format!(
            "[resources.{first}]\nagent = 'ocf:test:app'\n[resources.app]\nagent = 'ocf:test:app'\n\
        [groups.all]\nmembers = ['{first}', 'app']\n{rest}\n"
        )
    };
    let mut cluster = Cluster::idle(THREE, &group("old", "params.x = 1"));
    for text in [group("old", "params.x = 1\nmanaged = false"), group("new", "params.x = 2")] {
        cluster.request("beta", apply(&file(THREE, &text)));
        cluster.pass(Duration::from_secs(20));
    }
    assert!(cluster.place("new").is_some(), "{}", cluster.last_events(60));
}

#[test]
fn an_unmanaged_clone_is_not_dissolved() {
    let mut it = Scenario::with("many", "[clones.all]\nresource = 'many'", false, &[]);
    let single = file(THREE, &format!("{}[resources.many]\nagent = 'ocf:test:web'\n", far()));
    for _ in ["at once", "after its deletion"] {
        assert!(refusal(it.cluster.ask("beta", apply(&single))).contains("unmanaged"));
        it.request("beta", apply(&file(THREE, &far())));
    }
}

#[test]
fn the_new_definition_of_a_dissolved_clone_is_probed() {
    let mut it = Scenario::with("many", "[clones.all]\nresource = 'many'", true, &[]);
    let single = |rest| apply(&file(THREE, &format!("{}[resources.many]\nagent = 'ocf:test:web'\n{rest}\n", far())));
    for rest in [MAINTENANCE, "managed = false"] {
        assert!(refusal(it.cluster.ask("beta", single(rest))).contains("unmanaged"));
        it.take(Manage);
    }
    it.rest = "";
    it.take(Change);
    it.cluster.running = [(node("gamma"), "many--web1".to_owned())].into();
    it.take(Manage);
    assert_eq!(it.copies().len(), 1, "{:?}", it.copies());
}

#[test]
fn a_probe_that_hangs_on_one_node_delays_none_on_the_others() {
    let mut it = Scenario::after(true, &[Hang("gamma"), Change]);
    let before = it.cluster.ordered("beta", "probe web on alpha");
    it.request("beta", ControlRequest::Cleanup { resource: None, node: None });
    assert_eq!(it.cluster.ordered("beta", "probe web on alpha"), before + 1);
}

#[test]
fn a_recurring_monitor_with_the_old_definition_replaces_no_probe() {
    let it = Scenario::with("web", "monitor = '1h'", false, &[Change, MoveByHand("alpha"), Manage]);
    assert_eq!(it.copies(), ["web--web1 on alpha"]);

    let failed = [Change, Break("alpha", 1), Cleanup, Repair, Manage];
    assert_eq!(Scenario::with("web", "monitor = '1s'", false, &failed).copies(), ["web--web1 on alpha"]);

    // The monitor is running when the cleanup comes.
    let mut it = Scenario::with("web", "monitor = '1s'", false, &[Change, Hang("alpha"), MoveByHand("alpha")]);
    [CleanupByName, Repair, Manage].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web1 on alpha"]);
    assert!(it.cluster.summary("beta").failures.is_empty(), "{}", it.cluster.last_events(60));
}

#[test]
fn a_paused_roll_out_starts_no_instance_next_to_one_that_was_restarted_by_hand() {
    let mut it = Scenario::with("many", "monitor = '1s'\n[clones.all]\nresource = 'many'", true, &[Manage]);
    it.cluster.failing.insert("start many".to_owned());
    it.take(ChangeAndManage);
    it.cluster.failing.clear();
    it.apply_file(false);
    it.cluster.running.retain(|(host, _)| host.as_str() != "gamma");
    it.cluster.running.insert((node("gamma"), "many--web1".to_owned()));
    it.take(Manage);
    assert!(it.cluster.disks[&node("beta")].roll_outs.values().any(cib::RollOut::has_failed));
    assert_eq!(it.copies().iter().filter(|it| it.ends_with("gamma")).count(), 1, "{:?}", it.copies());
}

#[test]
fn the_first_crash_after_an_unmanaged_period_is_a_failure() {
    let mut it = Scenario::with("web", "monitor = '1s'", false, &[Manage, StopByHand]);
    assert_eq!(it.cluster.summary("beta").failures.len(), 1);
}

#[test]
#[ignore = "slow"]
fn a_cleanup_after_a_change_hides_no_copy() {
    for (step, uses_maintenance) in
        [Repair, StopByHand, MoveByHand("alpha")].into_iter().flat_map(|it| [(it, false), (it, true)])
    {
        let mut it = Scenario::after(uses_maintenance, &[Change, step, CleanupByName]);
        assert_eq!(it.cluster.nodes[&node("beta")].cib().failed_marks(&resource("web")).next(), None, "{step:?}");
        it.take(Manage);
        assert_eq!(it.copies(), ["web--web1 on alpha"], "{step:?}\n{}", it.cluster.last_events(50));
    }
}

#[test]
fn a_service_that_is_found_running_needs_no_confirmation() {
    let it = Scenario::after(true, &[Break("gamma", 1), Change, Repair, Manage]);
    assert_eq!(it.copies(), ["web--web1 on alpha"], "{}", it.cluster.last_events(50));
}

#[test]
#[ignore = "slow"]
fn no_change_of_parameters_hides_a_copy() {
    let mut failures = Vec::new();
    for seed in seeds(60) {
        let mut random = fastrand::Rng::with_seed(seed);
        let (uses_maintenance, mut steps) = (random.bool(), Vec::new());
        // Requests go to beta.
        let hosts = [(); 2].map(|()| ["alpha", "gamma", "far"][random.usize(..3)]);
        // A copy by hand has the present definition: no change follows its start.
        for is_changing in [true, false] {
            for _ in 0..random.usize(1..5) {
                let host = hosts[random.usize(..2)];
                let changes = [Change, Change, StopByHand, ChangeWithout(host), ChangeAfterLeave(host), Replace];
                let others =
                    [Cleanup, CleanupByName, Repair, RestartMembers, Break(host, 1), Break(host, 5), Hang(host)];
                let own = if is_changing { changes } else { [MoveByHand(host); 6] };
                steps.extend(random.choice([&own[..], &others].concat()));
            }
        }
        steps.extend([Repair, Manage, Cleanup]);
        let monitor = ["monitor = '1s'", "monitor = '10s'", "monitor = '1h'"][random.usize(..3)];
        let mut it = Scenario::with("web", monitor, uses_maintenance, &[]);
        let run = std::panic::AssertUnwindSafe(|| steps.iter().for_each(|step| it.take(*step)));
        if std::panic::catch_unwind(run).is_err() {
            failures.push(format!("SEED={seed}: {uses_maintenance}, {steps:?}\n{}", it.cluster.last_events(200)));
        }
    }
    assert!(failures.is_empty(), "{} scenarios failed\n{}", failures.len(), failures.join("\n"));
}

pub(super) fn confirm_stopped(name: &str, on: &str) -> ControlRequest {
    ControlRequest::ConfirmStopped { resource: resource(name), node: node(on) }
}
