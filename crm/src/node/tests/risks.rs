//! Every member shows the risks of all hosts, and announces when they appear and end.

use super::THREE;
use super::cluster::{Cluster, file, node, node_mode, resource, service};
use crate::node::Input;
use crate::remote::RemoteInput;
use api::control::ControlRequest;
use api::event::EventKind;
use api::problem::{ProblemKind, find_problems};
use api::risk::{HostFault, HostProblem, Risk};
use api::summary::Summary;
use api::{OverrideEdit, WatchdogCheck};
use config::NodeMode;
use std::time::Duration;

/// Returns the texts of the risks of this kind that a node shows.
fn shown(cluster: &mut Cluster, name: &str, kind: ProblemKind) -> Vec<String> {
    cluster.summary(name).risks.into_iter().filter(|risk| risk.kind == kind).map(|risk| risk.to_string()).collect()
}

/// Checks that other words in all risks, notes and overrides of a status lead to the same problems. Each test that
/// asks for a status does this.
pub(super) fn assert_wording_decides_nothing(summary: &Summary) {
    let mut reworded = summary.clone();
    let Summary { risks, resources, nodes, overrides, .. } = &mut reworded;
    let of_risks = risks.iter_mut().flat_map(|Risk { text, remedy, .. }| {
        let remedy = remedy.iter_mut().flat_map(|it| it.command.iter_mut().chain([&mut it.advice]));
        remedy.chain([text])
    });
    let notes = resources.iter_mut().flat_map(|it| &mut it.note).chain(nodes.iter_mut().flat_map(|it| &mut it.note));
    let of_overrides = overrides.iter_mut().flat_map(|it| [&mut it.what, &mut it.undo]);
    of_risks.chain(notes).chain(of_overrides).for_each(|text| *text = "other words".to_owned());
    let [grouping, other] = [summary, &reworded].map(|summary| {
        Vec::from_iter(find_problems(summary, 0).into_iter().map(|it| {
            (it.key, it.subject, it.severity, it.handling, it.resources, it.details.len(), it.remedy.is_some())
        }))
    });
    assert_eq!(grouping, other, "{summary:#?}");
}

#[test]
fn a_full_disk_is_shown_by_every_member_until_there_is_room() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.pass(Duration::from_secs(3));
    let generation = cluster.nodes[&node("beta")].generation();
    cluster.step(&node("beta"), Input::StoreFailed { generation, reason: "No space left on device".to_owned() });
    cluster.settle();
    cluster.pass(Duration::from_secs(2));
    for name in THREE {
        let [disk] = &shown(&mut cluster, name, ProblemKind::Disk)[..] else { panic!("{name} does not show one disk") };
        assert!(disk.contains("beta cannot write its state: No space left on device"), "{disk}");
        assert!(cluster.logged(name, EventKind::Alert).iter().any(|text| text == disk), "{name} did not announce it");
    }
    cluster.step(&node("beta"), Input::Stored(generation));
    cluster.settle();
    cluster.pass(Duration::from_secs(2));
    for name in THREE {
        assert_eq!(shown(&mut cluster, name, ProblemKind::Disk), Vec::<String>::new(), "{name}");
        let ended = cluster.logged(name, EventKind::Configuration);
        assert!(ended.iter().any(|text| text.starts_with("resolved: beta cannot write")), "{name}: {ended:?}");
    }
}

#[test]
fn the_loss_of_a_node_does_not_resolve_its_risks() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let generation = cluster.nodes[&node("beta")].generation();
    cluster.step(&node("beta"), Input::StoreFailed { generation, reason: "full".to_owned() });
    cluster.settle();
    cluster.pass(Duration::from_secs(2));
    cluster.power_off("beta");
    cluster.join(&[&["alpha", "gamma"]]);
    cluster.pass(Duration::from_secs(30));
    let ended = cluster.logged("alpha", EventKind::Configuration);
    assert!(!ended.iter().any(|it| it.contains("beta cannot write")), "{ended:?}");
}

#[test]
fn a_cluster_that_would_not_survive_the_next_failure_says_so() {
    let two = ["alpha", "beta"];
    let next = |cluster: &mut Cluster| shown(cluster, "alpha", ProblemKind::Quorum);
    let mut pair = Cluster::new(&two, &file(&two, &service("web")));
    pair.join(&[&two]);
    pair.settle();
    let [risk] = &next(&mut pair)[..] else { panic!("two nodes without `two-node` are at risk") };
    assert!(risk.contains("alpha or beta fails") && risk.contains("two-node = true"), "{risk}");
    let mut pair = Cluster::new(&two, &file(&two, &("[quorum]\ntwo-node = true\n".to_owned() + &service("web"))));
    pair.join(&[&two]);
    pair.settle();
    assert_eq!(next(&mut pair), Vec::<String>::new());

    let mut cluster = Cluster::started(THREE, &service("web"));
    assert_eq!(next(&mut cluster), Vec::<String>::new());
    cluster.power_off("gamma");
    cluster.join(&[&two]);
    cluster.settle();
    let [risk] = &next(&mut cluster)[..] else { panic!("two of three nodes are at risk") };
    let [problem] = &cluster.summary("alpha").problems[..] else { panic!("the risk belongs to the missing node") };
    assert!(problem.is_of_node(&node("gamma")) && problem.reaction.to_lowercase().starts_with(risk), "{problem:?}");
}

#[test]
fn a_wrong_clock_is_shown_by_every_member() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    assert_eq!(shown(&mut cluster, "beta", ProblemKind::Clock), Vec::<String>::new());
    cluster.clocks_ahead.insert(node("gamma"), 3 * 3600 * 1000);
    cluster.step(&node("gamma"), Input::RingRisks(Vec::new()));
    cluster.settle();
    cluster.pass(Duration::from_secs(2));
    for name in THREE {
        let [clock] = &shown(&mut cluster, name, ProblemKind::Clock)[..] else {
            panic!("{name} does not show one clock")
        };
        assert!(clock.contains("the clock of gamma is 3h ahead of that of"), "{clock}");
    }
}

/// Lets time pass, and the daemons of these nodes check their rings.
fn pass_and_check(cluster: &mut Cluster, names: &[&str], time: Duration) {
    cluster.pass(time);
    for name in names {
        cluster.step(&node(name), Input::RingRisks(Vec::new()));
    }
    cluster.settle();
}

#[test]
#[ignore = "slow"]
fn a_forgotten_override_is_a_risk_until_it_ends() {
    let hour = Duration::from_secs(3600);
    let mut cluster =
        Cluster::started(THREE, &("[properties]\noverride-reminder = \"2h\"\n".to_owned() + &service("web")));
    cluster.ask("beta", node_mode("beta", Some(NodeMode::Standby)));
    pass_and_check(&mut cluster, THREE, Duration::from_secs(10));
    pass_and_check(&mut cluster, THREE, hour);
    let ban = |banned| OverrideEdit::Ban { resource: resource("web"), node: node("gamma"), banned };
    cluster.ask("beta", ControlRequest::Override { edit: ban(true) });
    pass_and_check(&mut cluster, THREE, Duration::from_secs(10));
    assert_eq!(shown(&mut cluster, "alpha", ProblemKind::Override), Vec::<String>::new());
    // A new view and a new DC keep the times.
    cluster.lose("alpha");
    pass_and_check(&mut cluster, &["beta", "gamma"], hour);
    for name in ["beta", "gamma"] {
        let [standby] = &shown(&mut cluster, name, ProblemKind::Override)[..] else {
            panic!("{name} shows standby only")
        };
        assert!(
            standby.ends_with("more than 2h ago. If it is no longer needed: paceline node online beta"),
            "{standby}"
        );
    }
    cluster.ask("beta", node_mode("beta", None));
    cluster.ask("beta", ControlRequest::Override { edit: ban(false) });
    pass_and_check(&mut cluster, &["beta", "gamma"], 3 * hour);
    assert_eq!(shown(&mut cluster, "gamma", ProblemKind::Override), Vec::<String>::new());
}

#[test]
#[ignore = "slow"]
fn a_node_whose_fencing_was_not_tested_is_a_risk_if_the_file_says_so() {
    let file = "[properties]\nfencing-test-interval = \"2h\"\n".to_owned() + &service("web");
    let mut cluster = Cluster::started(THREE, &file);
    let due = |cluster: &mut Cluster| {
        let risks = shown(cluster, "beta", ProblemKind::Fencing);
        risks
            .iter()
            .filter_map(|text| text.split_once("paceline fencing test "))
            .map(|it| it.1.to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(due(&mut cluster), THREE);
    cluster.ask("beta", ControlRequest::Fence { node: node("gamma"), purpose: Default::default() });
    cluster.pass_with_losses(Duration::from_secs(60));
    assert_eq!(due(&mut cluster), ["alpha", "beta"]);
    cluster.pass(Duration::from_secs(3 * 3600));
    assert_eq!(due(&mut cluster), THREE);
}

#[test]
fn unmanaged_resources_and_maintenance_mode_are_risks_once_they_may_be_forgotten() {
    let file = "[properties]\noverride-reminder = \"2h\"\nmaintenance-mode = true\n".to_owned() + &service("web");
    let mut cluster = Cluster::started(THREE, &(file + "managed = false\n"));
    pass_and_check(&mut cluster, THREE, Duration::from_secs(10));
    assert_eq!(shown(&mut cluster, "beta", ProblemKind::Override), Vec::<String>::new());
    let undo: Vec<String> = cluster.summary("beta").overrides.into_iter().map(|it| it.undo).collect();
    assert_eq!(undo, ["paceline resource manage web", "paceline property set maintenance-mode=false"]);
    pass_and_check(&mut cluster, THREE, Duration::from_secs(3 * 3600));
    for name in THREE {
        let risks = shown(&mut cluster, name, ProblemKind::Override);
        assert!(undo.iter().all(|undo| risks.iter().any(|risk| risk.ends_with(undo))), "{name}: {risks:?}");
    }
}

#[test]
fn a_unit_that_runs_on_another_node_too_is_a_risk() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let place = cluster.place("web").expect("the cluster has started it");
    let unit = HostProblem { resource: resource("web"), kind: HostFault::ActiveUnit("web.service".to_owned()) };
    for name in THREE {
        cluster.step(&node(name), Input::HostProblems(vec![unit.clone()]));
        cluster.settle();
        for other in THREE {
            let risks = shown(&mut cluster, other, ProblemKind::RunsTwice);
            let remedy = format!("run on {name}: systemctl stop web.service");
            assert_eq!(risks.iter().any(|risk| risk.ends_with(&remedy)), *name != place, "{name}, {other}: {risks:?}");
        }
        cluster.step(&node(name), Input::HostProblems(Vec::new()));
        cluster.settle();
        assert_eq!(shown(&mut cluster, "alpha", ProblemKind::RunsTwice), Vec::<String>::new());
    }
}

#[test]
fn constraints_that_cannot_be_applied_are_a_risk_on_every_member() {
    let constraints = "[[location]]\nresource = 'db'\nrule = 'defined #uname'\nscore = -50\n\
                       [[colocation]]\ndependent = 'db'\nprimary = 'web'\nscore = 100\n";
    let services = service("web") + "stickiness = 0\n" + &service("db") + "stickiness = 50\n";
    let mut cluster = Cluster::started(THREE, &(services + constraints));
    cluster.pass(Duration::from_secs(10));
    for name in THREE {
        let [risk] = &shown(&mut cluster, name, ProblemKind::Configuration)[..] else {
            panic!("{name} shows one risk")
        };
        assert!(risk.contains("would move endlessly"), "{risk}");
        assert!(cluster.logged(name, EventKind::Alert).iter().any(|text| text == risk), "{name} did not announce it");
    }
}

#[test]
fn a_second_copy_is_a_risk_although_earlier_summaries_had_none() {
    let mut cluster = Cluster::idle(THREE, &(service("web") + "multiple-active = 'block'\n"));
    assert_eq!(shown(&mut cluster, "alpha", ProblemKind::RunsTwice).len(), 0);
    cluster.running.extend(THREE.iter().map(|it| (node(it), "web".to_owned())));
    cluster.ask("alpha", ControlRequest::Cleanup { resource: None, node: None });
    cluster.run();
    assert_eq!(shown(&mut cluster, "alpha", ProblemKind::RunsTwice).len(), 1);
}

#[test]
fn the_command_that_manages_a_resource_changes_the_table_with_the_option() {
    for (rest, undo) in [
        ("maintenance = true\n", "paceline resource manage web"),
        ("[groups.all]\nmembers = [\"web\"]\nmanaged = false\n", "paceline resource manage all"),
        ("[defaults.resource]\nmanaged = false\n", "paceline config edit"),
    ] {
        let mut cluster = Cluster::idle(THREE, &service("web"));
        cluster.change_file("beta", &(service("web") + rest));
        let summary = cluster.summary("beta");
        assert_eq!(summary.overrides[0].undo, undo);
        let is_unmonitored = summary.resources[0].note.as_ref().is_some_and(|it| it.ends_with("monitoring is off"));
        assert_eq!(is_unmonitored, rest.contains("maintenance"), "{summary:?}");
    }
}

#[test]
fn no_node_restarts_or_reboots_while_a_member_cannot_write() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let generation = cluster.nodes[&node("beta")].generation();
    cluster.step(&node("beta"), Input::StoreFailed { generation, reason: "read-only".to_owned() });
    cluster.settle();
    let action = api::control::RebootAction::Start { nodes: vec![node("gamma")], command: None };
    for request in
        [ControlRequest::Reboot { action }, ControlRequest::RestartDaemon { node: node("gamma"), wait: false }]
    {
        let why = super::cluster::refusal(cluster.ask("alpha", request));
        assert!(why.contains("beta cannot write its state"), "{why}");
    }
}

#[test]
fn a_member_that_may_forget_the_ring_number_votes_only_if_others_remember_it() {
    let broken = |names: &[&str], rest: &str| {
        let mut cluster = Cluster::idle(names, rest);
        cluster.unreserved.insert(node("alpha"));
        cluster.slow_disks.insert(node("alpha"));
        cluster
    };
    let is_quorate = |cluster: &mut Cluster| {
        cluster.settle();
        cluster.nodes[&node("alpha")].is_quorate()
    };
    let mut cluster = broken(THREE, "");
    cluster.merge(THREE);
    assert!(is_quorate(&mut cluster));
    cluster.power_off("gamma");
    cluster.join(&[&["alpha", "beta"]]);
    assert!(is_quorate(&mut cluster), "gamma skips this number when it meets the next incarnation of alpha");
    cluster.merge(&["alpha", "beta"]);
    assert!(!is_quorate(&mut cluster), "gamma and the next incarnation of alpha could get a lower term");

    let mut cluster = broken(THREE, "");
    cluster.unreserved.insert(node("beta"));
    cluster.merge(THREE);
    assert!(!is_quorate(&mut cluster), "alpha and beta could get a lower term after a power failure");

    let mut pair = broken(&["alpha", "beta"], "[quorum]\ntwo-node = true\n");
    pair.merge(&["alpha", "beta"]);
    assert!(is_quorate(&mut pair), "each later quorum has beta");
}

/// Returns the fencing risks of a cluster with these devices, after beta and the remote node have reported this check.
fn with_watchdog_check(devices: &str, check: &WatchdogCheck) -> Vec<String> {
    let far = "[nodes.far]\naddresses = [\"10.0.0.9\"]\nrole = \"remote\"\nall-resources = true\n";
    let nodes = THREE.iter().zip(1..).map(|(name, host)| format!("[nodes.{name}]\naddresses = [\"10.0.0.{host}\"]\n"));
    let text = format!("[cluster]\nname = \"test\"\n{}{far}{devices}", String::from_iter(nodes));
    let mut cluster = Cluster::new(THREE, &text);
    cluster.boot_remote("far");
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(2));
    cluster.step(&node("beta"), Input::WatchdogChecked(Some(check.clone())));
    cluster.step_remote(&node("far"), RemoteInput::WatchdogChecked(Some(check.clone())));
    cluster.pass(Duration::from_secs(2));
    // No node of this cluster arms its watchdog.
    shown(&mut cluster, "gamma", ProblemKind::Fencing).into_iter().filter(|it| !it.contains("is not armed")).collect()
}

const DOG: &str = "[fencing.dog]\nagent = \"watchdog\"\nnodes = \"all\"\n";

#[test]
fn a_virtual_machine_is_a_risk_if_its_watchdog_confirms_without_a_device_outside() {
    let device = |agent: &str| format!("[fencing.outside]\nagent = \"{agent}\"\nnodes = [\"beta\"]\n");
    let level = |confirm: &str| {
        let level = format!(
            "[[fencing-level]]\npattern = \"beta\"\nindex = 1\ndevices = [\"dog\", \"outside\"]\nconfirm = \"{confirm}\"\n"
        );
        device("fence_virsh") + DOG + &level
    };
    let sbd = "[fencing.disks]\nagent = \"sbd\"\nnodes = [\"beta\"]\nparams = { devices = \"/dev/sdb\" }\n";
    for (devices, expected) in [
        (DOG.to_owned(), "beta, far"),
        (sbd.to_owned(), "beta"),
        (device("fence_virsh") + DOG, "beta, far"),
        (DOG.to_owned() + &device("fence_virsh"), "beta, far"),
        (device("fence_virsh") + "enabled = false\n" + DOG, "beta, far"),
        (device("fence_kdump") + DOG, "beta, far"),
        (level("all"), "far"),
        (level("any"), "beta, far"),
        (format!("{DOG}params = {{ accept_pause_risk = false }}\n"), "beta, far"),
        (format!("{DOG}params = {{ accept_pause_risk = true }}\n"), ""),
    ] {
        let risks = with_watchdog_check(&devices, &WatchdogCheck { is_virtual: true, problem: None });
        let nodes = risks.iter().filter_map(|it| it.strip_prefix("no service starts on ")?.split_once('.'));
        assert_eq!(api::join_names(nodes.map(|it| it.0)), expected, "{devices}");
    }
    assert_eq!(with_watchdog_check(DOG, &WatchdogCheck::default()), [""; 0]);
}

/// Returns a cluster without watchdogs, or with these, whose nodes have armed them. Only beta is a virtual machine.
fn with_virtual_beta(rest: &str) -> Cluster {
    let mut cluster = Cluster::started(THREE, rest);
    cluster.step(&node("beta"), Input::WatchdogChecked(Some(WatchdogCheck { is_virtual: true, problem: None })));
    for name in THREE {
        cluster.step(&node(name), Input::Watchdog { armed: Some(Duration::from_secs(5)) });
    }
    cluster.pass(Duration::from_secs(5));
    cluster
}

const ACCEPTED: &str = "params = { accept_pause_risk = true }\n";

#[test]
fn a_watchdog_for_a_virtual_machine_is_refused_until_the_file_accepts_the_risk() {
    let mut cluster = with_virtual_beta("");
    let text = file(THREE, DOG);
    for request in [ControlRequest::Plan { text: text.clone() }, ControlRequest::apply(text.clone(), None)] {
        let reply = cluster.ask("alpha", request);
        assert!(format!("{reply:?}").contains("nothing was changed: beta is a virtual machine"), "{reply:?}");
    }
    for text in [text.replace("\"all\"", "[\"alpha\"]"), text + ACCEPTED] {
        let reply = cluster.ask("alpha", ControlRequest::apply(text, None));
        assert!(format!("{reply:?}").starts_with("Done"), "{reply:?}");
    }
}

#[test]
fn nothing_starts_on_a_virtual_machine_that_joins_with_a_watchdog() {
    for (params, is_used) in [("", false), (ACCEPTED, true)] {
        let mut cluster = with_virtual_beta(&format!("{}prefer = {{ beta = 100 }}\n{DOG}{params}", service("web")));
        cluster.settle();
        assert_eq!(cluster.place("web").map(|it| it == "beta"), Some(is_used), "{}", cluster.last_events(40));
    }
}

#[test]
fn disabled_startup_fencing_is_a_risk_and_ends_with_maintenance_mode() {
    let mut cluster = Cluster::started(THREE, "[properties]\nmaintenance-mode = true\nstartup-fencing = false\n");
    assert!(shown(&mut cluster, "alpha", ProblemKind::Fencing).concat().contains("`startup-fencing` is off"));
    assert_eq!(cluster.summary("alpha").overrides[0].undo, "paceline property unset maintenance-mode startup-fencing");
}

#[test]
fn maintenance_mode_keeps_unseen_nodes_from_being_fenced() {
    let mut cluster = Cluster::started(THREE, &(service("web") + "[properties]\nmaintenance-mode = true\n"));
    THREE.iter().for_each(|name| cluster.power_off(name));
    ["alpha", "beta"].iter().for_each(|name| cluster.boot(name));
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(120));
    let is_fenced = |cluster: &Cluster| cluster.events.iter().any(|(_, it)| it.text.contains("gamma is confirmed off"));
    assert!(!is_fenced(&cluster), "{}", cluster.last_events(40));
    cluster.request("alpha", ControlRequest::apply(file(THREE, &service("web")), None));
    cluster.pass(Duration::from_secs(60));
    assert!(is_fenced(&cluster), "{}", cluster.last_events(40));
}

#[test]
fn every_member_shows_why_a_watchdog_is_refused() {
    let devices = format!("[fencing.outside]\nagent = \"fence_pdu\"\nnodes = [\"beta\"]\n{DOG}");
    let check = WatchdogCheck { is_virtual: false, problem: Some("no reset".to_owned()) };
    let far = "far cannot be fenced now: no reset. See: paceline fencing status";
    assert_eq!(with_watchdog_check(&devices, &check), ["no service starts on beta: no reset", far]);
}
