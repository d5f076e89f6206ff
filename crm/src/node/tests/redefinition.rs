//! An unmanaged service gets other parameters, with which its agent does not find the old copy.
//! The test cluster panics if a second copy starts.

use super::THREE;
use super::chaos::seeds;
use super::cluster::{Cluster, apply, confirm_stopped, file, node, node_mode, refusal, resource};
use super::remote::far;
use crate::remote::RemoteInput;
use Step::*;
use api::control::ControlRequest;
use api::{Attribute, AttributeTarget};
use std::time::Duration;

const HOSTS: [&str; 4] = ["alpha", "beta", "gamma", "far"];

const MAINTENANCE: &str = "[properties]\nmaintenance-mode = true";

#[derive(Clone, Copy, Debug)]
enum Step {
    StopByHand,
    /// An operator stops the service, and starts it on this host as the cluster file defines it.
    MoveByHand(&'static str),
    /// Like `MoveByHand`, between the probes of the next change and that change.
    MoveDuringChange(&'static str),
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
    Declare,
    /// A rule sets the parameter on this host from now on.
    SetAttribute(&'static str),
    RenameAndChange,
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
    /// Copy of [`MoveDuringChange`], until it runs.
    late_copy: Option<(config::NodeId, String)>,
}

impl Scenario {
    /// Takes these steps after the service has started on alpha and has become unmanaged.
    fn after(uses_maintenance: bool, steps: &[Step]) -> Scenario {
        Scenario::with("web", "", uses_maintenance, steps)
    }

    fn with(name: &'static str, rest: &'static str, uses_maintenance: bool, steps: &[Step]) -> Scenario {
        let mut it = Scenario {
            name,
            rest,
            cluster: Cluster::new(THREE, &file(THREE, &far())),
            parameter: 0,
            uses_maintenance,
            late_copy: None,
        };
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
        let slow = self.late_copy.take().map(|copy| (copy, "check web on beta".to_owned()));
        self.cluster.hanging.extend(slow.clone().map(|(_, call)| call));
        let file = if let ControlRequest::Apply { text, .. } = &request { Some(text.clone()) } else { None };
        self.cluster.request(host, request);
        if let Some((copy, call)) = slow {
            self.cluster.pass_with_losses(Duration::from_secs(1));
            self.cluster.running = [copy].into();
            self.cluster.hanging.remove(&call);
        }
        self.cluster.settle();
        self.cluster.pass_with_losses(Duration::from_secs(6));
        if file.is_some_and(|it| it != self.cluster.disks[&node(host)].text) {
            // The change waits for a probe.
            self.cluster.pass_with_losses(Duration::from_secs(5));
        }
    }

    fn take(&mut self, step: Step) {
        let cleanup = |resource| ControlRequest::Cleanup { resource, node: None };
        match step {
            StopByHand => self.cluster.running.clear(),
            MoveByHand(host) => self.cluster.running = [(node(host), format!("web--web{}", self.parameter))].into(),
            MoveDuringChange(host) => self.late_copy = Some((node(host), format!("web--web{}", self.parameter))),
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
            Declare => self.request("beta", cleanup(Some(resource(self.name)))),
            SetAttribute(host) => {
                let subject = AttributeTarget::Node { node: node(host) };
                let attribute = Attribute { subject, name: "release".to_owned(), value: Some("new".to_owned()) };
                self.request("beta", ControlRequest::SetAttribute { attribute });
            }
            Replace => self.request(
                "beta",
                apply(&file(THREE, &format!("{}{}", far(), if self.uses_maintenance { MAINTENANCE } else { "" }))),
            ),
            RenameAndChange => self.name = "web--new",
            Confirm(host) => self.request("beta", confirm_stopped(self.name, host)),
        }
        if matches!(step, ChangeWithout(_) | ChangeAfterLeave(_)) {
            self.cluster.pass_with_losses(Duration::from_secs(60));
        }
        if matches!(step, Change | RenameAndChange | Replace | ChangeAndManage | ChangeWithout(_) | ChangeAfterLeave(_))
        {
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
        for steps in [&[moved, Change, Change, Manage][..], &[Change, moved, ChangeAndManage]] {
            let it = Scenario::after(uses_maintenance, steps);
            assert_eq!(it.cluster.running.first().unwrap().1, "web--web2", "{steps:?}\n{}", it.cluster.last_events(50));
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_copy_is_found_that_starts_between_a_probe_and_the_change() {
    for (host, uses_maintenance) in ["gamma", "far"].into_iter().flat_map(|it| [(it, false), (it, true)]) {
        for change in [Change, ChangeAndManage, Replace] {
            let it = Scenario::after(uses_maintenance, &[MoveDuringChange(host), change, Manage]);
            assert_eq!(it.copies(), ["web--web1 on alpha"], "{host}, {change:?}\n{}", it.cluster.last_events(60));
        }
        let it = Scenario::after(true, &[MoveDuringChange(host), RenameAndChange, Manage]);
        assert_eq!(it.copies().len(), 1);

        let mut it = Scenario::after(uses_maintenance, &[MoveDuringChange(host)]);
        it.rest =
            format!("[[location]]\nresource = 'web'\nnode = '{host}'\nscore = 'never'\ndiscovery = 'never'").leak();
        it.take(Manage);
        assert_eq!(it.copies(), ["web--web0 on alpha"], "{host}\n{}", it.cluster.last_events(60));

        // The last probe had the definition of the first start.
        for change in [Change, Replace] {
            let it = Scenario::after(uses_maintenance, &[Change, MoveDuringChange("alpha"), change, Manage]);
            assert_eq!(it.copies().len(), 1);
        }
    }
}

#[test]
fn a_start_needs_a_confirmation_if_the_probe_after_a_change_fails_or_is_lost() {
    for fault in [Break("gamma", 1), Break("gamma", 5), RestartMembers] {
        let mut it = Scenario::after(true, &[Hang("beta")]);
        it.parameter = 1;
        it.cluster.request("beta", apply(&it.cluster.disks[&node("beta")].text.replace("file = 0", "file = 1")));
        it.cluster.pass(Duration::from_secs(1));
        it.cluster.hanging = ["check web on gamma".to_owned()].into();
        it.take(StopByHand);
        assert_eq!(it.cluster.summary("beta").resources[0].nodes, [node("alpha")]);
        it.cluster.hanging.clear();
        [fault, Repair, Manage].into_iter().for_each(|step| it.take(step));
        assert!(
            it.copies().is_empty() && !it.cluster.calls.contains_key("stop web on gamma"),
            "{fault:?}\n{}",
            it.cluster.last_events(150)
        );
        it.take(Confirm("gamma"));
        assert_eq!(it.copies(), ["web--web1 on alpha"], "{fault:?}\n{}", it.cluster.last_events(60));
    }
}

#[test]
#[ignore = "slow"]
fn a_start_needs_a_confirmation_if_the_old_definition_could_not_be_probed() {
    let broken = [1, 5, 6].map(|code| [Break("gamma", code), Change]);
    for fault in broken.into_iter().chain([
        [Hang("gamma"), Change],
        [Cleanup, ChangeWithout("gamma")],
        [Break("gamma", 5), RenameAndChange],
    ]) {
        let steps = [&[StopByHand][..], &fault, &[Repair, Manage, RestartMembers, Cleanup]].concat();
        let mut it = Scenario::after(true, &steps);
        let note = it.cluster.summary("beta").resources.remove(0).note.unwrap_or_default();
        assert!(note.contains("unmanaged on gamma, and a change"), "{fault:?}: {note}");
        assert!(it.copies().is_empty() && !it.cluster.calls.contains_key("stop web on gamma"), "{fault:?}");
        it.take(Confirm("gamma"));
        assert_eq!(it.copies(), ["web--web1 on alpha"], "{fault:?}");
    }
}

#[test]
#[ignore = "slow"]
fn no_other_kind_of_change_hides_a_copy() {
    let rule = "sets = [{ of = 'params', values = { file = 'new' }, rule = 'release eq new', score = 9 }]";
    let moved = MoveByHand("gamma");
    for (rest, steps) in [
        ("", &[moved, Change, Declare][..]),
        ("", &[moved, Hang("gamma"), Change, Declare]),
        ("", &[moved, Break("gamma", 1), Cleanup, Change, Repair, Cleanup]),
        ("", &[moved, Break("gamma", 5), RenameAndChange]),
        ("", &[Change, MoveByHand("alpha"), Break("alpha", 1), Change]),
        ("", &[ChangeAfterLeave("alpha"), Declare]),
        ("", &[ChangeAfterLeave("alpha"), MoveByHand("alpha"), Change]),
        ("", &[Hang("alpha"), Declare, Declare, Repair, Change]),
        ("", &[moved, Break("gamma", 5), Cleanup, Replace]),
        (rule, &[moved, SetAttribute("gamma")]),
    ] {
        let mut it = Scenario::with("web", rest, true, &[steps, &[Repair, Manage, Cleanup]].concat());
        if it.cluster.summary("beta").resources[0].wait_reason.is_some() {
            [StopByHand, Confirm("alpha"), Confirm("gamma")].into_iter().for_each(|step| it.take(step));
        }
        assert_eq!(it.copies().len(), 1, "{steps:?}");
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
    let mut it = Scenario::after(true, &[Change, Break("alpha", 5), Change]);
    let web = it.cluster.summary("beta").resources.remove(0);
    assert!(web.note.as_ref().is_some_and(|it| it.ends_with("cleanup web --on alpha --confirm-stopped")), "{web:?}");
}

#[test]
fn an_instance_does_not_move_while_an_unmanaged_one_fills_the_limit() {
    for unmanaged in ["beta", "gamma"] {
        let mut it = Scenario::with("many", "[clones.all]\nresource = 'many'\nreplicas = 1", true, &[]);
        it.cluster.running = ["beta", "gamma"].map(|host| (node(host), "many--web0".to_owned())).into();
        it.request("beta", node_mode(unmanaged, Some(config::NodeMode::Maintenance)));
        [Cleanup, Manage].into_iter().for_each(|step| it.take(step));
        assert_eq!(it.copies(), [format!("many--web0 on {unmanaged}")], "{}", it.cluster.last_events(30));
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
fn a_deleted_service_that_could_not_be_checked_is_a_risk_until_its_stop_is_confirmed() {
    let mut it = Scenario::after(true, &[MoveByHand("gamma"), Break("gamma", 5), Cleanup]);
    assert!(refusal(it.cluster.ask("beta", confirm_stopped("web", "gamma"))).contains("is unmanaged"));
    it.request("beta", apply(&file(THREE, &(far() + MAINTENANCE))));
    for (step, is_risk) in [(RestartMembers, true), (Declare, true), (StopByHand, true), (Confirm("gamma"), false)] {
        it.take(step);
        let risks = it.cluster.summary("beta").risks;
        assert_eq!(risks.iter().any(|it| it.text.contains("may still run on gamma")), is_risk, "{step:?}: {risks:?}");
    }
}

#[test]
fn the_status_shows_which_instances_were_restarted_by_hand() {
    for cleanup in [Cleanup, Declare] {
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
fn a_rule_hides_no_copy_if_its_result_changes_while_no_daemon_runs() {
    let rule = "sets = [{ of = 'params', values = { file = 'new' }, rule = 'release eq new', score = 9 }]";
    let mut it = Scenario::with("web", rule, true, &[MoveByHand("gamma")]);
    THREE.iter().for_each(|host| it.cluster.kill_daemon(host));
    // This has the effect of a date that passes.
    it.rest = rule.replace("release eq new", "#uname eq gamma").leak();
    it.cluster.disks.values_mut().for_each(|disk| disk.text = disk.text.replace(rule, it.rest));
    [Repair, Manage, Cleanup].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web0 on gamma"]);
    assert!(it.cluster.summary("beta").resources[0].wait_reason.is_some());
}

#[test]
#[ignore = "slow"]
fn the_end_of_probes_on_a_node_hides_no_copy() {
    let location = |rest| &*format!("[[location]]\nresource = 'web'\n{rest}").leak();
    let rule = location("rule = 'release eq new'\nscore = 'never'\ndiscovery = 'never'");
    let tag = "[tags]\nall = ['web']\n[[location]]\nresource = 'all'\nscore = 'never'\ndiscovery = 'never'\n";
    let tagged_rule = &*format!("{tag}rule = 'release eq new'").leak();
    for (before, after) in [
        ("", location("node = 'gamma'\nscore = 'never'\ndiscovery = 'never'")),
        ("", location("node = 'alpha'\nscore = 1\ndiscovery = 'exclusive'")),
        ("", rule),
        (rule, rule),
        ("", &*format!("{tag}node = 'gamma'").leak()),
        (tagged_rule, tagged_rule),
    ] {
        let mut it = Scenario::with("web", before, true, &[MoveByHand("gamma")]);
        it.cluster.set_attribute("gamma", "release", Some("new"));
        it.rest = after;
        it.apply_file(false);
        it.take(Manage);
        if before == after {
            assert_eq!(it.copies(), ["web--web0 on gamma"]);
            [StopByHand, Confirm("gamma")].into_iter().for_each(|step| it.take(step));
        }
        assert_eq!(it.copies(), ["web--web0 on alpha"], "{after}\n{}", it.cluster.last_events(40));
    }
}

#[test]
fn a_node_that_becomes_an_arbiter_needs_a_confirmation() {
    let mut it = Scenario::after(true, &[MoveDuringChange("gamma")]);
    let text = it.cluster.disks[&node("beta")].text.replace("[nodes.gamma]", "[nodes.gamma]\nrole = 'vote-only'");
    it.request("beta", apply(&text.replace(MAINTENANCE, "")));
    assert_eq!(it.copies(), ["web--web0 on gamma"]);
    [StopByHand, Confirm("gamma")].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web0 on alpha"], "{}", it.cluster.last_events(60));
}

#[test]
fn a_unique_clone_needs_no_confirmation_after_a_change() {
    let clone = "[clones.all]\nresource = 'many'\nglobally-unique = true";
    let it = Scenario::with("many", clone, true, &[StopByHand, Cleanup, Change]);
    assert_eq!(it.cluster.nodes["beta"].cib().describe_unverified(&resource("many")), None);
}

#[test]
fn a_monitor_that_began_before_a_change_does_not_show_a_stop() {
    let monitor = "operations = [{ name = 'monitor', interval = '1s', timeout = '1m' }]";
    for is_deleted in [false, true] {
        let mut it = Scenario::with("web", monitor, false, &[Hang("alpha")]);
        if is_deleted {
            it.request("beta", apply(&file(THREE, &far())))
        } else {
            it.take(Change)
        }
        let copy = std::mem::take(&mut it.cluster.running);
        it.cluster.hanging.clear();
        assert!(it.cluster.work());
        (it.cluster.running, it.parameter) = (copy, 1);
        [Repair, Manage].into_iter().for_each(|step| it.take(step));
        assert_eq!(it.copies(), ["web--web1 on alpha"], "{is_deleted}\n{}", it.cluster.last_events(60));
    }
}

#[test]
fn no_stop_follows_if_the_old_release_is_uninstalled_just_after_its_last_monitor() {
    let mut it = Scenario::with("web", "monitor = '1s'", false, &[Change, Hang("alpha"), StopByHand]);
    it.cluster.hanging.clear();
    assert!(it.cluster.work());
    [Break("alpha", 5), Repair, Manage].into_iter().for_each(|step| it.take(step));
    assert!(it.copies().is_empty() && !it.cluster.calls.contains_key("stop web"), "{}", it.cluster.last_events(60));
    it.take(Confirm("alpha"));
    assert_eq!(it.copies(), ["web--web1 on alpha"]);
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
fn a_change_waits_for_a_slow_probe() {
    let mut it = Scenario::after(true, &[StopByHand, Hang("gamma")]);
    it.parameter = 1;
    it.cluster.request("beta", apply(&it.cluster.disks[&node("beta")].text.replace("file = 0", "file = 1")));
    it.cluster.pass(Duration::from_secs(9));
    [Repair, Manage].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web1 on alpha"]);
}

#[test]
fn a_lifetime_that_ends_the_probes_hides_no_copy() {
    let ban = "[[location]]\nresource = 'web'\nscore = 'never'\ndiscovery = 'never'";
    let from = |year| &*format!("monitor = '1s'\n{ban}\nrule = '#uname eq gamma and date gt {year}-01-01'").leak();
    let mut it = Scenario::with("web", from(2999), true, &[MoveByHand("gamma")]);
    it.rest = from(1960);
    it.take(Manage);
    assert!(it.cluster.summary("beta").resources[0].wait_reason.is_some(), "{}", it.cluster.last_events(60));
    assert_eq!(it.copies(), ["web--web0 on gamma"]);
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
    let it = Scenario::with("web", "monitor = '1h'", false, &[Change, MoveByHand("alpha"), ChangeAndManage]);
    assert_eq!(it.copies(), ["web--web2 on alpha"]);

    let failed = [Change, Break("alpha", 1), Cleanup, Repair, Manage];
    assert_eq!(Scenario::with("web", "monitor = '1s'", false, &failed).copies(), ["web--web1 on alpha"]);

    // The monitor is running when the cleanup comes.
    let mut it = Scenario::with("web", "monitor = '1s'", false, &[Change, Hang("alpha"), MoveByHand("alpha")]);
    [Declare, Repair, Manage].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web1 on alpha"]);
    assert!(it.cluster.summary("beta").failures.is_empty(), "{}", it.cluster.last_events(60));
}

#[test]
fn a_paused_roll_out_starts_no_instance_next_to_one_that_was_restarted_by_hand() {
    for broken in [None, Some("check many--web0"), Some("check many--web1")] {
        let mut it = Scenario::with("many", "monitor = '1s'\n[clones.all]\nresource = 'many'", true, &[Manage]);
        it.cluster.failing.insert("start many".to_owned());
        it.take(ChangeAndManage);
        it.cluster.failing.clear();
        it.apply_file(false);
        it.cluster.running.retain(|(host, _)| host.as_str() != "gamma");
        it.cluster.running.insert((node("gamma"), "many--web1".to_owned()));
        it.cluster.failing.extend(broken.map(str::to_owned));
        it.take(Manage);
        assert!(it.cluster.disks[&node("beta")].roll_outs.values().any(cib::RollOut::has_failed));
        assert_eq!(it.copies().iter().filter(|it| it.ends_with("gamma")).count(), 1, "{:?}", it.copies());
        let state = it.cluster.nodes[&node("beta")].cib().probe_state(&resource("many"), &node("gamma"));
        assert_eq!(state, broken.map(|_| cib::ProbeState::Unverifiable), "{broken:?}\n{}", it.cluster.last_events(200));
    }
}

#[test]
fn a_deleted_service_is_found_after_a_restart_by_hand() {
    let mut it = Scenario::with("web", "monitor = '1h'", false, &[Change, MoveByHand("alpha")]);
    it.request("beta", apply(&file(THREE, &far())));
    it.take(ChangeAndManage);
    assert_eq!(it.copies(), ["web--web2 on alpha"]);
}

#[test]
fn the_first_crash_after_an_unmanaged_period_is_a_failure() {
    let mut it = Scenario::with("web", "monitor = '1s'", false, &[Manage, StopByHand]);
    assert_eq!(it.cluster.summary("beta").failures.len(), 1);
}

#[test]
#[ignore = "slow"]
fn a_declaration_is_checked_with_both_definitions() {
    for (step, uses_maintenance) in
        [Repair, StopByHand, MoveByHand("alpha")].into_iter().flat_map(|it| [(it, false), (it, true)])
    {
        let mut it = Scenario::after(uses_maintenance, &[Change, step, Declare]);
        assert_eq!(it.cluster.nodes[&node("beta")].cib().describe_unverified(&resource("web")), None, "{step:?}");
        it.take(Manage);
        assert_eq!(it.copies(), ["web--web1 on alpha"], "{step:?}\n{}", it.cluster.last_events(50));
    }
}

#[test]
fn a_declaration_does_not_apply_to_a_probe_with_the_old_definition() {
    let mut it = Scenario::after(true, &[Change, Hang("alpha")]);
    for name in [None, Some(resource("web"))] {
        it.request("beta", ControlRequest::Cleanup { resource: name, node: None });
    }
    [Repair, Manage].into_iter().for_each(|step| it.take(step));
    assert_eq!(it.copies(), ["web--web1 on alpha"]);
}

#[test]
fn an_instance_does_not_start_next_to_a_copy_with_the_old_definition() {
    for clone in ["[clones.all]\nresource = 'many'", "[clones.all]\nresource = 'many'\npromotable = true"] {
        let mut it = Scenario::with("many", clone, true, &[]);
        it.cluster.running.retain(|(host, _)| host.as_str() != "gamma");
        [Cleanup, Break("gamma", 5), Change, Repair].into_iter().for_each(|step| it.take(step));
        it.cluster.promoted.extend(it.cluster.running.first().filter(|_| clone.contains("promotable")).cloned());
        let subject = AttributeTarget::Transient { node: node("alpha") };
        let attribute = Attribute { subject, name: "master-many".to_owned(), value: Some("5".to_owned()) };
        it.request("beta", ControlRequest::SetAttribute { attribute });
        it.take(Manage);
        assert!(it.cluster.running.iter().all(|(host, _)| host.as_str() != "gamma"), "{clone}");
        it.take(Confirm("gamma"));
        assert!(it.cluster.running.iter().any(|(host, _)| host.as_str() == "gamma"), "{clone}");
    }
}

#[test]
fn a_service_that_is_found_running_needs_no_confirmation() {
    let it = Scenario::after(true, &[Break("gamma", 1), Change, Repair, Manage]);
    assert_eq!(it.copies(), ["web--web1 on alpha"], "{}", it.cluster.last_events(50));
}

#[test]
fn a_change_waits_only_until_its_probes_have_ended() {
    let mut it = Scenario::after(true, &[]);
    let text = it.cluster.disks[&node("beta")].text.replace("file = 0", "file = 1");
    it.cluster.request("beta", apply(&text));
    it.cluster.pass(Duration::from_secs(1));
    assert_eq!(it.cluster.disks[&node("beta")].text, text);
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
        for _ in 0..random.usize(2..9) {
            let host = hosts[random.usize(..2)];
            let usual = [MoveByHand(host), MoveByHand(host), Change, Change, Cleanup, Declare, Repair];
            let faults = [Break(host, 1), Break(host, 5), Hang(host), ChangeWithout(host), ChangeAfterLeave(host)];
            let step = random.choice([&usual[..], &usual, &faults, &[RestartMembers, Replace]].concat());
            steps.extend((matches!(step, Some(Change | Replace)) && random.bool()).then_some(MoveDuringChange(host)));
            steps.extend(step);
        }
        steps.extend([Repair, if random.bool() { Manage } else { ChangeAndManage }, Cleanup]);
        let monitor = ["monitor = '1s'", "monitor = '10s'", "monitor = '1h'"][random.usize(..3)];
        let mut it = Scenario::with("web", monitor, uses_maintenance, &[]);
        let run = std::panic::AssertUnwindSafe(|| steps.iter().for_each(|step| it.take(*step)));
        if std::panic::catch_unwind(run).is_err() {
            failures.push(format!("SEED={seed}: {uses_maintenance}, {steps:?}\n{}", it.cluster.last_events(200)));
        }
    }
    assert!(failures.is_empty(), "{} scenarios failed\n{}", failures.len(), failures.join("\n"));
}
