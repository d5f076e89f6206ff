//! Golden files with the output of commands, at most 80 columns wide. `UPDATE=1` writes them again.

use crate::overview::examples;
use crate::render::health;
use crate::render::metrics::{self, Reading};
use crate::render::status::{self, StatusSection};
use crate::render::time::Clock;
use crate::render::{WIDTH, events, fencing, job, plan, problems, quorum};
use ::fencing::{HistoryEntry, RequestId};
use api::control::{
    CertificateReport, Interruption, KeysReport, LinkReport, NodeKeys, PeerLinks, PlannedAction, Preview,
    QuorumSetting, RingReport,
};
use api::event::{Event, EventKind, ServiceChange};
use api::problem::ProblemKind;
use api::risk::Risk;
use api::summary::*;
use api::{Author, ForcedQuorum, JobEnd, JobRun, Revision};
use client::Paint;
use config::{DeviceId, FencingAction, JobId, NodeId, Problem, QuorumOptions, ResourceId, Schedule, Severity};
use membership::{Incarnation, Quorum, Tally};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;
use unicode_width::UnicodeWidthStr;

const NOW: u64 = 1_700_000_000_000;

/// Compares `text` with a golden file, and checks its width.
fn golden(name: &str, text: &str) {
    for line in text.lines() {
        assert!(line.width() <= WIDTH, "{name}: {} columns: {line}", line.width());
        assert_eq!(line, line.trim_end(), "{name}: spaces at the end");
    }
    compare_with_file("src/render/golden", name, text);
}

/// Compares `text` with a file in a directory of this package. `UPDATE=1` writes the file.
pub(crate) fn compare_with_file(directory: &str, name: &str, text: &str) {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(directory).join(name);
    if std::env::var_os("UPDATE").is_some() {
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, text).unwrap();
    }
    let expected = std::fs::read_to_string(&path).unwrap_or_default();
    assert!(text == expected, "{name} differs; run with UPDATE=1 to accept\n{text}");
}

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

fn resource(name: &str, group: Option<&str>, state: ResourceCondition, nodes: &[&str]) -> ResourceSummary {
    ResourceSummary {
        lacks_promoted: false,
        volume: None,
        is_waiting: false,
        name: ResourceId::new(name).unwrap(),
        group: group.map(|group| ResourceId::new(group).unwrap()),
        clone: None,
        agent: "ocf:heartbeat:IPaddr2".to_owned(),
        state,
        since_ms: (!nodes.is_empty()).then_some(NOW - 86_400_000),
        nodes: nodes.iter().map(|name| node(name)).collect(),
        promoted: Vec::new(),
        managed: true,
        disabled: false,
        intended: false,
        note: None,
        note_has_remedy: false,
        wait_reason: None,
        service: None,
        instances: nodes
            .iter()
            .map(|name| InstanceSummary {
                unreachable: false,
                min_healthy_ms: 0,
                replication: None,
                node: node(name),
                number: None,
                state,
                promoted: false,
                since_ms: None,
                image: None,
                outdated: false,
                unmonitored: false,
            })
            .collect(),
        wanted: Default::default(),
        planned: Vec::new(),
        outage: None,
        address: None,
        unit: None,
        with: Vec::new(),
        line: None,
    }
}

fn healthy() -> Summary {
    let online = |name: &str| NodeSummary {
        lost_incarnation: None,
        fenced_ms: None,
        is_restarting: false,
        name: node(name),
        state: NodeCondition::Online,
        is_remote: false,
        guest_of: None,
        release: "0.1.0".to_owned(),
        note: None,
    };
    Summary {
        procedures: Vec::new(),
        roll_outs: Vec::new(),
        cluster: "web".to_owned(),
        node: node("alpha"),
        view: "12/alpha".to_owned(),
        dc: Some(node("beta")),
        quorum: Quorum { quorate: true, votes: 3, expected: 3, needed: 2, ..Quorum::default() },
        revision: Revision(3),
        upgradable: false,
        reboots: api::Reboots::default(),
        activity: ClusterActivity::Idle,
        nodes: vec![online("alpha"), online("beta"), online("gamma")],
        resources: vec![
            resource("data", Some("web"), ResourceCondition::Started, &["alpha"]),
            resource("address", Some("web"), ResourceCondition::Started, &["alpha"]),
            resource("site", Some("web"), ResourceCondition::Started, &["alpha"]),
            resource("backup", None, ResourceCondition::Started, &["gamma"]),
        ],
        jobs: Vec::new(),
        fencing: Vec::new(),
        overrides: Vec::new(),
        protections: Vec::new(),
        failures: Vec::new(),
        risks: Vec::new(),
        problems: Vec::new(),
    }
}

fn shown(summary: &Summary) -> String {
    let summary = examples::with_problems(summary.clone(), NOW);
    status::format_status(&summary, &StatusSection::ALL, &Clock::fixed(NOW), Paint(false))
}

#[test]
fn a_healthy_cluster() {
    golden("healthy.txt", &shown(&healthy()));
}

#[test]
fn a_cluster_in_trouble_says_so_first_and_what_to_do() {
    let mut summary = healthy();
    summary.activity = ClusterActivity::Busy("waiting for the fencing of gamma, 4 actions to go".to_owned());
    summary.nodes[1].state = NodeCondition::Standby;
    summary.nodes[2].state = NodeCondition::Unclean;
    summary.fencing = vec![FencingSummary {
        node: node("gamma"),
        reason: "it dropped out of the cluster without leaving".to_owned(),
        failed_attempts: 3,
        devices: Vec::new(),
        next_attempt_ms: None,
        last_failure: Some(
            "fence_ipmilan: Connection timed out\n\x1b[31mUnable to connect/login to fencing device at 10.9.0.3"
                .to_owned(),
        ),
    }];
    let text = "alpha has no fence device: if it is lost, its resources cannot be started elsewhere";
    summary.risks = vec![Risk::new(ProblemKind::Fencing, &NodeId::new("alpha").unwrap(), text)];
    summary.resources[1].state = ResourceCondition::Failed;
    summary.resources[1].note =
        Some("monitor failed 3 times on alpha (migration-threshold 3), and no other node may run it".to_owned());
    summary.resources[2] = resource("site", Some("web"), ResourceCondition::Stopped, &[]);
    summary.resources[0].managed = false;
    summary.resources[3] = resource("backup", None, ResourceCondition::Blocked, &["alpha", "gamma"]);
    summary.failures = vec![FailureSummary {
        resource: ResourceId::new("address").unwrap(),
        node: node("alpha"),
        count: 3,
        last: "monitor timed out: no answer from the network interface eth0 after 20 s".to_owned(),
        wall_ms: NOW - 63_000,
        is_over: false,
        is_lasting: true,
        is_crash_loop: false,
        is_retried: false,
        log: Vec::new(),
        log_command: None,
    }];
    summary.overrides = vec![OverrideSummary {
        manages: None,
        what: "node beta is in standby".to_owned(),
        undo: "paceline node online beta".to_owned(),
    }];
    golden("trouble.txt", &shown(&summary));
}

#[test]
fn health_is_one_line_with_the_worst_first() {
    let line = |summary: &Summary| health::format_health(&examples::with_problems(summary.clone(), NOW), NOW);
    let mut summary = healthy();
    assert_eq!(line(&summary), "OK web: 3 of 3 nodes online, 4 of 4 resources up | nodes=3;;;0;3 resources=4;;;0;4");
    summary.nodes[2].state = NodeCondition::Offline;
    let warning = "WARNING web: gamma is offline | ";
    assert!(line(&summary).starts_with(warning), "{}", line(&summary));
    summary.resources[3] = resource("backup", None, ResourceCondition::Stopped, &[]);
    assert!(line(&summary).starts_with(warning), "stopped by an operator");
    summary.resources[3].note = Some("no node | may run it".to_owned());
    summary.resources[3].disabled = true;
    assert!(line(&summary).starts_with(warning), "stopped by an operator");
    (summary.resources[3].disabled, summary.resources[3].intended) = (false, true);
    assert!(line(&summary).starts_with(warning), "another site has its ticket");
    summary.resources[3].intended = false;
    let expected = "CRITICAL web: backup is down: no node / may run it (and 1 other problem) | ";
    assert!(line(&summary).starts_with(expected), "{}", line(&summary));
    summary.resources[3].note = Some("long ".repeat(200));
    assert!(line(&summary).len() < 230);
}

#[test]
fn the_brief_status_fits_and_has_each_cause_once() {
    for (status, cause) in [
        (examples::fencing_fails(), "no reply"),
        (examples::cannot_start("bad directive"), "directive"),
        (examples::no_quorum(), "does not reach"),
    ] {
        let summary = examples::with_problems(serde_json::from_value(status).unwrap(), examples::NOW);
        let text = status::format_brief_status(&summary, &examples::clock(), Paint(false));
        let words = Vec::from_iter(text.split_whitespace()).join(" ");
        assert!(
            summary.problems.len() == 1 && text.lines().count() <= 24 && words.matches(cause).count() == 1,
            "{text}"
        );
    }
}

#[test]
fn metrics_stay_when_the_daemon_is_down() {
    let site = ResourceId::new("site").unwrap();
    let change =
        |runs| ServiceChange { service: site.clone(), runs, nodes: vec![node("beta")], before_ms: 0, unnoticed_ms: 0 };
    let mut outages = metrics::EventFigures::counted_since(0);
    let events = [(1_000, false), (2_250, true)].map(|(at_ms, runs)| Event {
        details: Default::default(),
        number: 0,
        wall_ms: NOW + at_ms,
        steady_ms: at_ms,
        kind: EventKind::Result,
        subject: None,
        text: String::new(),
        incident: Some("1".parse().unwrap()),
        services: vec![change(runs)],
    });
    outages.outages.add_incident(&api::incident::incidents(events)[0]);
    let fenced = HistoryEntry {
        request: RequestId(7),
        target: node("gamma"),
        action: FencingAction::Off,
        by: Some(node("alpha")),
        devices: vec![DeviceId::new("pdu").unwrap()],
        result: Ok(()),
        wall_ms: NOW,
        elapsed: Duration::from_secs(1),
        reason: "gamma is unclean".to_owned(),
        user: None,
    };
    let link = LinkReport { up: true, round_trip_us: Some(250), sent: 900, lost: 3, ..LinkReport::default() };
    let authority = CertificateReport { expires_s: 1_800_000_000, ..CertificateReport::default() };
    let nodes = [(node("beta"), NodeKeys { certificate: Some(authority.clone()), ..NodeKeys::default() })].into();
    let beta = PeerLinks { links: vec![link], ..PeerLinks::default() };
    let peers = BTreeMap::from([(node("beta"), beta)]);
    let reading = Reading {
        summary: Box::new(healthy()),
        ring: Some(Box::new(RingReport { views: 4, peers, ..RingReport::default() })),
        keys: KeysReport { authority, nodes, ..KeysReport::default() },
        fenced: vec![fenced],
        readiness: Vec::new(),
    };
    let up = metrics::format_metrics(Some(&reading), &outages, true);
    for line in [
        "paceline_quorate 1",
        "paceline_node_state{node=\"beta\",state=\"online\"} 1",
        "paceline_node_fenced_timestamp_seconds{node=\"alpha\"} 0",
        "paceline_node_fenced_timestamp_seconds{node=\"gamma\"} 1700000000",
        "paceline_resource_instances{resource=\"site\"} 1",
        "paceline_resource_outages_total{resource=\"site\"} 1",
        "paceline_resource_last_outage_seconds{resource=\"site\"} 1.25",
        "paceline_certificate_expiry_timestamp_seconds{node=\"beta\"} 1800000000",
        "paceline_authority_expiry_timestamp_seconds 1800000000",
        "paceline_link_round_trip_seconds{node=\"alpha\",peer=\"beta\",link=\"1\"} 0.00025",
    ] {
        assert!(up.lines().any(|it| it == line), "{line} is not in\n{up}");
    }
    let down = metrics::format_metrics(Some(&reading), &outages, false);
    let (mut kind, mut states) = ("", 0);
    for (before, after) in up.lines().zip(down.lines()) {
        if before.starts_with('#') {
            kind = before;
            assert_eq!(before, after);
            continue;
        }
        let (name, value) = after.rsplit_once(' ').unwrap();
        assert!(before.starts_with(name), "{before} has become {after}");
        // If a counter fell, Prometheus would count everything again.
        let stays = !kind.ends_with("gauge") || name.contains("_timestamp_") || name.contains("_last_");
        assert!(if stays { before == after } else { value == "0" }, "{before} has become {after}");
        states += u32::from(!stays);
    }
    assert_eq!(up.lines().count(), down.lines().count());
    assert!(states > 20, "{down}");
}

#[test]
fn without_quorum_and_with_long_names_it_still_fits() {
    let mut summary = healthy();
    let long = "n".repeat(config::MAX_NAME);
    summary.quorum = Quorum { quorate: false, votes: 1, expected: 3, needed: 2, ..Quorum::default() };
    summary.dc = None;
    summary.nodes[0].name = node(&long);
    summary.nodes[1].state = NodeCondition::NotSeen;
    summary.resources = vec![
        resource(&long, Some(&long), ResourceCondition::Started, &[&long]),
        resource("b", None, ResourceCondition::Stopping, &[&long, "beta"]),
    ];
    golden("long-names.txt", &shown(&summary));
    summary.quorum.awaited = vec![node("beta"), node("gamma")];
    summary.resources.clear();
    golden("waiting.txt", &shown(&summary));
}

#[test]
fn colour_adds_nothing_but_colour() {
    let summary = healthy();
    let painted = status::format_status(&summary, &StatusSection::ALL, &Clock::fixed(NOW), Paint(true));
    let mut plain = String::new();
    let mut rest = painted.as_str();
    while let Some(start) = rest.find('\x1b') {
        plain.push_str(&rest[..start]);
        rest = &rest[start + rest[start..].find('m').unwrap() + 1..];
    }
    plain.push_str(rest);
    let trimmed = |text: &str| text.lines().map(|line| format!("{}\n", line.trim_end())).collect::<String>();
    assert_eq!(trimmed(&plain), trimmed(&shown(&summary)));
    assert_ne!(painted, plain);
}

#[test]
fn plans() {
    let planned = |what: &str, after: Option<Vec<u32>>, why: &str| PlannedAction {
        what: what.to_owned(),
        why: why.to_owned(),
        after,
        call: None,
        anyway: false,
        interrupts: None,
        fences: None,
    };
    golden("plan-nothing.txt", &plan::format_plan(&[], &Preview::default(), &[], Paint(false)));
    let differences =
        ["resource site: params.port 80 -> 8080".to_owned(), "node gamma: standby false -> true".to_owned()];
    let actions = vec![
        planned("stop site on alpha", Some(vec![]), "its parameters change: port"),
        planned(
            "start site on alpha",
            Some(vec![1]),
            "alpha is where the rest of group web runs, and that group has stickiness 100 for it",
        ),
    ];
    let stopped = [planned("backup", None, "it may run on gamma only, and gamma is in standby")];
    let interruption = |name: &str, expected_ms, at_least| Interruption {
        resource: ResourceId::new(name).unwrap(),
        expected_ms,
        at_least,
    };
    let interruptions = vec![interruption("site", 1420, false), interruption("mail", 300, true)];
    let preview = Preview { actions, interruptions, ..Preview::default() };
    golden("plan.txt", &plan::format_plan(&differences, &preview, &stopped, Paint(false)));
}

#[test]
fn fencing_history() {
    let entry = |result, by: Option<&str>| HistoryEntry {
        request: RequestId(1),
        target: node("gamma"),
        action: FencingAction::Reboot,
        by: by.map(node),
        devices: vec![DeviceId::new("gamma-bmc").unwrap()],
        result,
        wall_ms: NOW - 5000,
        elapsed: Duration::from_millis(1400),
        reason: "it dropped out of the cluster without leaving".to_owned(),
        user: None,
    };
    let entries =
        [entry(Err("Unable to connect".to_owned()), Some("alpha")), entry(Ok(()), Some("beta")), entry(Ok(()), None)];
    golden("fencing.txt", &fencing::format_history(&[], &entries, &Clock::fixed(NOW), Paint(false)));
    golden("fencing-none.txt", &fencing::format_history(&[], &[], &Clock::fixed(NOW), Paint(false)));
}

#[test]
fn an_event_is_a_line() {
    let event = Event {
        details: Default::default(),
        number: 0,
        wall_ms: NOW + 42,
        kind: EventKind::FencingRequested,
        subject: Some("gamma".to_owned()),
        text: "gamma must be fenced:\nit was lost".to_owned(),
        steady_ms: NOW,
        incident: None,
        services: Vec::new(),
    };
    let text = events::format_event(&event, &Clock::fixed(NOW), Paint(false));
    assert_eq!(text, "22:13:20.042  fencing-requested  gamma must be fenced: it was lost");
}

#[test]
fn problems_show_line_and_caret_also_when_the_span_does_not_fit() {
    let text = "[cluster]\nnaem = \"ü\"\n";
    let problem = |span, message: &str| Problem {
        severity: Severity::Error,
        message: message.to_owned(),
        span,
        line: 2,
        column: 1,
        hint: Some("did you mean `name`?".to_owned()),
    };
    let found =
        [problem(10..14, "there is no option `naem`"), problem(19..900, "too far"), problem(500..501, "beyond")];
    golden("problems.txt", &problems::format_problems("web.toml", text, &found, Paint(false)));
}

fn votes(names: &str) -> BTreeMap<NodeId, u32> {
    names.split_whitespace().map(|name| (node(name), 1)).collect()
}

fn quorum_shown(quorum: &Quorum, members: &str, setting: &QuorumSetting) -> String {
    let members: Vec<NodeId> = members.split_whitespace().map(node).collect();
    let sight = quorum::QuorumState { quorum, view: "12/alpha", members: &members, setting };
    quorum::format_quorum(&sight, &Clock::fixed(NOW), Paint(false))
}

#[test]
fn quorum_tells_whose_votes_count_and_what_the_options_do() {
    let options = QuorumOptions {
        wait_for_all: Some(true),
        last_man_standing: true,
        last_man_standing_window: Duration::from_secs(10),
        auto_tie_breaker: Some(config::TieBreaker::Lowest),
        ..QuorumOptions::default()
    };
    let mut setting =
        QuorumSetting { options, nodes: votes("alpha beta gamma delta epsilon"), all_seen: true, ..Default::default() };
    setting.nodes.insert(node("zeta"), 0);
    let tally = Tally { votes: 2, expected: 2, needed: 1 };
    let next = Some(membership::PendingVoters { voters: votes("alpha beta"), tally });
    let voters = votes("alpha beta gamma delta");
    let shrinking = Quorum { quorate: true, votes: 2, expected: 4, needed: 2, voters, next, ..Quorum::default() };
    golden("quorum.txt", &quorum_shown(&shrinking, "alpha beta zeta", &setting));
}

#[test]
fn jobs_show_their_last_result_and_the_next_time() {
    const MINUTE: u64 = 60_000;
    let run = |number: u64, author: Option<Author>, end: Option<JobEnd>| {
        let due_ms = author.is_none().then_some(NOW - 90 * MINUTE);
        let started_ms = NOW - (60 - 10 * number) * MINUTE;
        JobRun { number, due_ms, author, node: node("beta"), incarnation: Incarnation(1), started_ms, end }
    };
    let end = |failure: Option<&str>, output: &str| {
        Some(JobEnd { wall_ms: NOW - 35 * MINUTE, failure: failure.map(str::to_owned), output: output.to_owned() })
    };
    let job = |name: &str, runs: Vec<JobRun>| JobSummary {
        suspended: false,
        name: JobId::new(name).unwrap(),
        with: ResourceId::new("web").unwrap(),
        schedule: Schedule::new("02:30", "Europe/Berlin").unwrap(),
        next_ms: Some(NOW + 600 * MINUTE),
        runs,
    };
    let failed = end(Some("exit status 3"), "copying 7 files\nno space\x1b[2J left\n");
    let ada = Author { is_edit: false, user: "ada".to_owned(), node: node("alpha"), wall_ms: NOW };
    let jobs = vec![
        job("backup", vec![run(1, None, end(None, "")), run(2, Some(ada), failed)]),
        job("cleanup", Vec::new()),
        job("report", vec![run(1, None, None)]),
    ];
    let history = job::format_job(&jobs[0], &Clock::fixed(NOW));
    golden("jobs.txt", &(shown(&Summary { jobs, ..healthy() }) + "\n" + &history));
}

#[test]
fn forced_quorum_is_not_overlooked() {
    let forced = ForcedQuorum {
        view: 12,
        nodes: [node("alpha")].into(),
        given_up: [node("beta"), node("gamma")].into(),
        vouched: [node("beta")].into(),
        by: node("alpha"),
        wall_ms: NOW - 63_000,
    };
    let setting = QuorumSetting { nodes: votes("alpha beta gamma"), forced: Some(forced), ..Default::default() };
    let alone = Quorum { quorate: true, votes: 1, expected: 1, needed: 1, voters: votes("alpha"), ..Quorum::default() };
    golden("quorum-forced.txt", &quorum_shown(&alone, "alpha", &setting));
}

#[test]
fn quorum_tells_who_waits_for_what() {
    let two = QuorumOptions { two_node: true, ..QuorumOptions::default() };
    let setting = QuorumSetting { options: two, nodes: votes("alpha beta"), ..Default::default() };
    let voters = votes("alpha beta");
    let waiting = Quorum {
        votes: 1,
        expected: 2,
        needed: 1,
        awaited: vec![node("beta")],
        voters: voters.clone(),
        ..Quorum::default()
    };
    let external = Some(membership::ArbiterVotes { votes: 1, granted: None, decides: true });
    let asked = Quorum { votes: 1, expected: 3, needed: 2, external, voters, ..Quorum::default() };
    let arbiter = config::Arbiter {
        address: "arbiter.example.net".to_owned(),
        fingerprint: [7; 32],
        algorithm: config::Algorithm::Split,
        tie_breaker: config::TieBreaker::Lowest,
        heuristics: vec!["ping -c 1 10.0.0.254".to_owned()],
        heuristics_timeout: Duration::from_secs(2),
    };
    let options = QuorumOptions { arbiter: Some(arbiter), ..QuorumOptions::default() };
    let plain = QuorumSetting { options, ..setting.clone() };
    let three = QuorumSetting { nodes: votes("alpha beta gamma"), ..Default::default() };
    let voters = votes("alpha beta gamma");
    let blank = Quorum { votes: 1, expected: 3, needed: 2, voters, blank: vec![node("beta")], ..Quorum::default() };
    let text = [
        quorum_shown(&waiting, "alpha", &setting),
        quorum_shown(&asked, "alpha", &plain),
        quorum_shown(&blank, "alpha beta", &three),
    ];
    golden("quorum-waiting.txt", &text.join("\n"));
}

#[test]
fn the_status_names_states_like_the_console() {
    let site = |mut status: Value, fields: Value| {
        status["resources"][1].as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        status
    };
    let disabled = json!({ "state": "stopped", "disabled": true, "nodes": [], "instances": [] });
    let failed = json!({ "instances": [{ "node": "alpha", "state": "failed", "promoted": false, "outdated": false }] });
    for (status, expected) in [
        (examples::fencing_fails(), "site DOWN alpha for 2 min"),
        (examples::cannot_start("error"), "site DOWN - for 4 min"),
        (site(examples::cannot_start("error"), failed), "site FAILED"),
        (site(examples::healthy(), disabled), "site disabled"),
        (examples::no_quorum(), "site unknown"),
    ] {
        let summary = serde_json::from_value(status).unwrap();
        let text = status::format_status(&summary, &StatusSection::ALL, &examples::clock(), Paint(false));
        assert!(Vec::from_iter(text.split_whitespace()).join(" ").contains(expected), "{expected}:\n{text}");
    }
}
