//! Tests for jobs that follow a resource. The test cluster checks at every start that it is the only one for its
//! scheduled time, and that the job runs nowhere else.

use super::THREE;
use super::cluster::{Cluster, file, node, node_mode, refusal, resource, service, target_role};
use crate::message::Message;
use crate::node::Input;
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use api::problem::ProblemKind;
use api::summary::JobSummary;
use api::{JobRun, OverrideEdit};
use cib::{CibChange, JobChange, JobState, NextTime};
use config::{JobId, TargetRole};
use std::time::Duration;

const MINUTE: Duration = Duration::from_secs(60);

/// First scheduled time of [`daily`]: 00:20 on the first day. The clock of the test cluster starts at 00:16:40.
const DUE: u64 = 20 * 60_000;

const DAY: u64 = 24 * 3_600_000;

fn backup(schedule: &str) -> String {
    format!("{}[jobs.backup]\nrun = \"save\"\nschedule = \"{schedule}\"\nwith = \"db\"\n", service("db"))
}

/// Returns a cluster with `db` and a job that runs daily at 00:20, at that time less `before`.
fn daily(before: Duration) -> Cluster {
    let mut cluster = Cluster::started(THREE, &backup("00:20"));
    let left = DUE - cluster.now.wall_ms;
    cluster.pass(Duration::from_millis(left) - before);
    assert!(cluster.job_runs.is_empty());
    cluster
}

fn job(cluster: &mut Cluster, name: &str) -> JobSummary {
    cluster.summary(name).jobs.remove(0)
}

fn failure(run: &JobRun) -> Option<&str> {
    run.end.as_ref().expect("the run has ended").failure.as_deref()
}

fn risks(cluster: &mut Cluster) -> Vec<String> {
    let risks = cluster.summary("beta").risks.into_iter();
    risks.filter(|risk| risk.kind == ProblemKind::Job).map(|risk| risk.to_string()).collect()
}

fn run_now() -> ControlRequest {
    ControlRequest::RunJob { job: JobId::new("backup").unwrap() }
}

#[test]
fn a_job_runs_once_at_its_time_where_its_resource_runs() {
    let mut cluster = daily(Duration::from_secs(1));
    assert_eq!(job(&mut cluster, "gamma").next_ms, Some(DUE));
    cluster.pass(5 * MINUTE);
    let place = cluster.place("db").unwrap();
    let found = job(&mut cluster, "gamma");
    assert_eq!((found.next_ms, found.runs.len(), cluster.job_runs.len()), (Some(DUE + DAY), 1, 1));
    let run = &found.runs[0];
    assert_eq!((run.due_ms, run.started_ms, run.node.as_str(), failure(run)), (Some(DUE), DUE, place.as_str(), None));
    assert_eq!(cluster.logged("gamma", EventKind::Result).last(), Some(&format!("job backup on {place}: ok, 0 ms")));
    assert!(risks(&mut cluster).is_empty());
}

/// The DC, on which the resource runs, is lost after any number of messages, some of which only it has received. If the
/// others know that the run was to begin, they cannot know if it has, and do not repeat it.
#[test]
#[ignore = "slow"]
fn no_time_has_two_runs_if_the_dc_is_lost_at_that_time() {
    let mut without_run = 0;
    for (heard, alone) in (0..12).flat_map(|heard| (0..4).map(move |alone| (heard, alone))) {
        let mut cluster = daily(Duration::from_secs(1));
        assert_eq!((cluster.dc().as_str(), cluster.place("db").as_deref()), ("alpha", Some("alpha")));
        cluster.hanging.insert("run backup".to_owned());
        cluster.advance(Duration::from_secs(1));
        for _ in 0..heard {
            cluster.deliver();
            cluster.write();
        }
        for _ in 0..alone {
            cluster.deliver_to(&|name| name.as_str() == "alpha");
            cluster.write();
        }
        without_run += u32::from(cluster.job_runs.is_empty());
        cluster.join(&[&["alpha"], &["beta", "gamma"]]);
        cluster.hanging.clear();
        cluster.pass(2 * MINUTE);
        assert!(cluster.fenced == [node("alpha")] && cluster.place("db").is_some_and(|place| place != "alpha"));
        let last = job(&mut cluster, "beta").runs.pop().expect("a recorded run");
        assert_eq!(failure(&last).is_some(), last.node == node("alpha"), "{last:?}");
        assert!(cluster.job_runs.len() == 1 || last.node == node("alpha"), "after {heard} and {alone} messages");
    }
    assert!((5..43).contains(&without_run), "{without_run} of 48 clusters lost the DC before the run");
}

#[test]
fn with_two_nodes_a_run_waits_until_the_other_node_is_fenced() {
    let mut cluster = Cluster::started(&["alpha", "beta"], &(backup("00:20") + "[quorum]\ntwo-node = true\n"));
    // The DC has requested the run, but not yet received its own message.
    cluster.pass(Duration::from_millis(DUE - cluster.now.wall_ms - 1_000));
    cluster.advance(Duration::from_secs(1));
    cluster.fencing_fails = 1_000;
    cluster.join(&[&["alpha"], &["beta"]]);
    cluster.pass(5 * MINUTE);
    assert!(cluster.now.wall_ms > DUE && cluster.job_runs.is_empty());
    cluster.power_off("beta");
    cluster.fencing_fails = 0;
    cluster.pass(5 * MINUTE);
    assert_eq!(cluster.job_runs.len(), 1);
}

#[test]
fn a_run_is_not_repeated_if_only_its_node_has_recorded_its_end() {
    let mut cluster = daily(Duration::from_secs(1));
    cluster.hanging.insert("run backup".to_owned());
    cluster.pass(MINUTE);
    cluster.hanging.clear();
    while cluster.work() {}
    while cluster.deliver_to(&|name| name.as_str() == "alpha") {}
    assert!(cluster.nodes[&node("alpha")].cib().durable.jobs.values().all(|it| it.current_run().is_none()));
    cluster.fencing_fails = 1_000;
    cluster.hanging.insert("stop db".to_owned());
    cluster.join(&[&["beta", "gamma"]]);
    cluster.settle();
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.job_runs.len(), 1, "{}", cluster.last_events(30));
    assert_eq!(failure(&job(&mut cluster, "beta").runs[0]), None);
}

#[test]
fn a_run_that_forced_quorum_has_dropped_ends_before_the_next_one() {
    let mut cluster = Cluster::started(THREE, &backup("12:00"));
    let begin_run = |cluster: &mut Cluster| {
        cluster.hanging.insert("run backup".to_owned());
        cluster.ask("alpha", run_now());
        cluster.settle();
    };
    begin_run(&mut cluster);
    cluster.fencing_fails = u32::MAX;
    cluster.join(&[&["alpha", "beta"], &["gamma"]]);
    cluster.hanging.clear();
    cluster.settle();
    begin_run(&mut cluster);
    assert_eq!(cluster.job_runs.len(), 2);
    // gamma knows only the first run, and not its end.
    cluster.ask("gamma", super::quorum::force(&["alpha", "beta"], true));
    cluster.join(&[THREE]);
    cluster.settle();
    begin_run(&mut cluster);
    assert_eq!(cluster.job_runs.len(), 3);
}

#[test]
fn an_interrupted_run_is_a_risk_and_is_not_repeated() {
    let mut cluster = daily(Duration::from_secs(1));
    cluster.hanging.insert("run backup".to_owned());
    cluster.pass(MINUTE);
    cluster.lose("alpha");
    cluster.pass(MINUTE);
    let found = risks(&mut cluster);
    assert!(found.len() == 1 && found[0].contains("the daemon of alpha ended during the run"), "{found:?}");
    assert!(found[0].contains("paceline job status backup"), "{found:?}");
    assert_eq!(cluster.job_runs.len(), 1);
    cluster.hanging.clear();
    assert!(cluster.change("gamma", run_now()));
    cluster.pass(MINUTE);
    assert!(risks(&mut cluster).is_empty() && job(&mut cluster, "beta").next_ms == Some(DUE + DAY));
}

#[test]
fn a_planned_stop_waits_for_the_end_of_a_job_and_a_failover_does_not() {
    for failed in [None, Some("db"), Some("web")] {
        let mut cluster = Cluster::started(THREE, &format!("{}{}after = \"db\"\n", backup("12:00"), service("web")));
        cluster.hanging.extend(["run backup".to_owned(), "SIGTERM".to_owned()]);
        cluster.ask("beta", run_now());
        cluster.ask("beta", ControlRequest::Restart { resource: resource("db").into() });
        assert_eq!(cluster.ordered("beta", "stop "), 0, "{}", cluster.last_events(30));
        assert_eq!(cluster.summary("beta").activity.to_string(), "waiting for job backup to end");
        if let Some(name) = failed {
            cluster.failing.insert(format!("check {name}"));
        } else {
            cluster.hanging.clear();
        }
        cluster.pass(Duration::from_secs(11));
        let expected = if failed.is_some() { "killed because db stopped" } else { "terminated because db had to stop" };
        assert_eq!(failure(&job(&mut cluster, "beta").runs[0]), Some(expected));
        assert!(cluster.ordered("beta", "stop db") > 0);
    }
}

#[test]
fn no_job_starts_in_maintenance_mode_or_for_an_unmanaged_resource() {
    let rest = backup("00:20");
    let with = |line: &str| super::cluster::apply(&file(THREE, &rest.replace("[jobs", &format!("{line}\n[jobs"))));
    for (begin, end, why) in [
        (node_mode("alpha", Some(config::NodeMode::Maintenance)), node_mode("alpha", None), "in maintenance mode"),
        (with("[properties]\nmaintenance-mode = true"), with(""), "in maintenance mode"),
        (with("maintenance = true"), with(""), "db is unmanaged"),
    ] {
        let mut cluster = daily(MINUTE);
        assert!(cluster.change("beta", begin));
        cluster.pass(5 * MINUTE);
        assert!(refusal(cluster.ask("beta", run_now())).contains(why) && risks(&mut cluster)[0].contains(why));
        assert!(cluster.job_runs.is_empty() && cluster.change("beta", end));
        cluster.pass(MINUTE);
        assert_eq!(cluster.job_runs.len(), 1);
    }
}

#[test]
fn a_suspended_job_skips_its_times() {
    let mut cluster = daily(MINUTE);
    for (suspended, next_ms) in [(true, None), (false, Some(DUE + DAY))] {
        assert!(cluster.change("beta", ControlRequest::SuspendJob { job: JobId::new("backup").unwrap(), suspended }));
        cluster.pass(5 * MINUTE);
        assert!(cluster.job_runs.is_empty() && risks(&mut cluster).is_empty());
        assert_eq!(job(&mut cluster, "beta").next_ms, next_ms);
    }
}

#[test]
fn a_job_ends_before_its_resource_stops_and_runs_late_if_that_was_stopped() {
    let mut cluster = Cluster::started(THREE, &backup("* * * * *"));
    cluster.hanging.insert("run backup".to_owned());
    cluster.pass(2 * MINUTE);
    assert_eq!(cluster.job_runs.len(), 1, "a job that takes long has only one run");
    let to = node("gamma");
    cluster.ask("beta", ControlRequest::Override { edit: OverrideEdit::MoveOnce { resource: resource("db"), to } });
    let found = job(&mut cluster, "beta");
    assert_eq!(failure(&found.runs[0]), Some("terminated because db had to stop"));
    cluster.hanging.clear();
    cluster.pass(MINUTE);
    assert_eq!(cluster.job_runs.last().unwrap().node, node("gamma"));

    cluster.ask("beta", target_role("db", TargetRole::Stopped));
    let before = cluster.job_runs.len();
    cluster.pass(10 * MINUTE);
    let found = risks(&mut cluster);
    assert!(found.len() == 1 && found[0].contains("db is not running"), "{found:?}");
    let ControlResponse::Refused { message, .. } = cluster.ask("beta", run_now()) else { panic!("db is stopped") };
    assert_eq!(message, "backup was not started: db is not running");
    assert_eq!(cluster.job_runs.len(), before);
    cluster.ask("beta", target_role("db", TargetRole::Started));
    assert!(cluster.job_runs.len() == before + 1 && risks(&mut cluster).is_empty());
}

#[test]
fn a_time_at_which_all_nodes_were_off_has_one_run_afterwards() {
    let mut cluster = daily(Duration::from_secs(1));
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.advance(Duration::from_millis(2 * DAY) + MINUTE);
    cluster.boot_all();
    cluster.pass(5 * MINUTE);
    let runs: Vec<_> = cluster.job_runs.iter().map(|run| run.due_ms).collect();
    assert_eq!((runs, job(&mut cluster, "beta").next_ms), (vec![Some(DUE)], Some(DUE + 3 * DAY)));
}

/// Lets every node do its regular check, in which it notices that its clock was set.
fn look_at_clocks(cluster: &mut Cluster) {
    THREE.iter().for_each(|name| cluster.step(&node(name), Input::RingRisks(Vec::new())));
    cluster.settle();
}

/// Error of all clocks in [`after_one_run`], which lets tests set them back.
const AHEAD: u64 = 400 * DAY;

/// Sets the clocks of these nodes, relative to that of the test.
fn set_clocks(cluster: &mut Cluster, names: &[&str], ahead: u64) {
    cluster.clocks_ahead.extend(names.iter().map(|name| (node(name), ahead)));
    look_at_clocks(cluster);
    cluster.pass(Duration::from_secs(5));
}

/// Returns a cluster whose daily job has just run for the first time, at `AHEAD + DUE`.
fn after_one_run() -> Cluster {
    let mut cluster = Cluster::started(THREE, &service("db"));
    set_clocks(&mut cluster, THREE, AHEAD);
    cluster.ask("beta", ControlRequest::apply(file(THREE, &backup("00:20")), None));
    cluster.pass(5 * MINUTE);
    assert_eq!(due_times(&cluster), [AHEAD + DUE]);
    cluster
}

fn due_times(cluster: &Cluster) -> Vec<u64> {
    cluster.job_runs.iter().filter_map(|run| run.due_ms).collect()
}

#[test]
fn the_clock_of_the_dc_alone_changes_nothing() {
    let mut cluster = after_one_run();
    let dc = cluster.dc();
    for ahead in [0, AHEAD, 2 * AHEAD, AHEAD] {
        set_clocks(&mut cluster, &[dc.as_str()], ahead);
        assert_eq!((cluster.job_runs.len(), job(&mut cluster, "beta").next_ms), (1, Some(AHEAD + DUE + DAY)));
    }
    // In a new view, the DC waits for the other clocks.
    set_clocks(&mut cluster, &[dc.as_str()], 2 * AHEAD);
    cluster.join(&[THREE]);
    cluster.pass(MINUTE);
    assert_eq!(cluster.job_runs.len(), 1);
}

#[test]
fn no_time_is_repeated_if_all_clocks_go_back_and_return() {
    let mut cluster = after_one_run();
    for ahead in [0, AHEAD, AHEAD - 600_000] {
        set_clocks(&mut cluster, THREE, ahead);
        cluster.pass(15 * MINUTE);
        assert_eq!((cluster.job_runs.len(), job(&mut cluster, "beta").next_ms), (1, Some(AHEAD + DUE + DAY)));
    }
    // A new schedule has no time before the last run either.
    set_clocks(&mut cluster, THREE, 0);
    cluster.ask("beta", ControlRequest::apply(file(THREE, &backup("00:10")), None));
    assert_eq!(job(&mut cluster, "beta").next_ms, Some(AHEAD + DUE + DAY - 600_000));
}

#[test]
fn no_time_is_repeated_by_a_job_that_was_removed_while_the_clocks_went_back() {
    let mut cluster = after_one_run();
    cluster.ask("beta", ControlRequest::apply(file(THREE, &service("db")), None));
    set_clocks(&mut cluster, THREE, AHEAD - 600_000);
    cluster.ask("beta", ControlRequest::apply(file(THREE, &backup("00:20")), None));
    cluster.pass(15 * MINUTE);
    assert_eq!(due_times(&cluster), [AHEAD + DUE]);
    let job = job(&mut cluster, "beta");
    assert_eq!((job.runs.len(), job.next_ms), (0, Some(AHEAD + DUE + DAY)));
}

#[test]
fn a_job_that_is_added_again_waits_for_its_run_on_a_lost_node() {
    let mut cluster = daily(Duration::from_secs(1));
    cluster.hanging.extend(["run backup".to_owned(), "fence".to_owned()]);
    cluster.pass(Duration::from_secs(2));
    cluster.request("beta", ControlRequest::apply(file(THREE, &service("db")), None));
    while cluster.nodes[&node("beta")].cib().config.jobs.len() == 1 && (cluster.think() || cluster.deliver()) {}
    cluster.join(&[&["beta", "gamma"]]);
    cluster.settle();
    cluster.change_file("beta", &backup("00:20"));
    assert!(refusal(cluster.ask("beta", run_now())).contains("already running on alpha"));
}

#[test]
fn of_many_removed_jobs_those_that_ran_last_are_remembered() {
    let mut cluster = Cluster::started(&["alpha"], &backup("00:20"));
    cluster.power_off("alpha");
    let ran =
        |at| (JobId::new(&format!("job{at}")).unwrap(), JobState { last_due_ms: Some(at), ..JobState::default() });
    cluster.disks.get_mut(&node("alpha")).unwrap().jobs = (1..=150).map(ran).collect();
    cluster.boot("alpha");
    cluster.join(&[&["alpha"]]);
    cluster.run();
    cluster.ask("alpha", ControlRequest::apply(file(&["alpha"], &service("db")), None));
    assert_eq!(cluster.disks[&node("alpha")].jobs, (51..=150).map(ran).collect());
}

#[test]
fn no_time_is_repeated_if_all_clocks_go_ahead_and_return() {
    let mut cluster = after_one_run();
    set_clocks(&mut cluster, THREE, 2 * AHEAD);
    set_clocks(&mut cluster, THREE, AHEAD);
    assert_eq!(due_times(&cluster), [AHEAD + DUE, AHEAD + DUE + DAY]);
    assert_eq!(job(&mut cluster, "beta").next_ms, Some(AHEAD + DUE + 2 * DAY));
}

#[test]
fn of_two_clocks_the_earlier_one_counts() {
    for name in ["alpha", "beta"] {
        let mut cluster = daily(MINUTE);
        cluster.lose("gamma");
        cluster.settle();
        cluster.clocks_ahead.insert(node(name), AHEAD);
        cluster.step(&node(name), Input::RingRisks(Vec::new()));
        cluster.pass(MINUTE / 2);
        assert!(cluster.job_runs.is_empty(), "{name}");
        cluster.pass(MINUTE);
        assert_eq!((due_times(&cluster), job(&mut cluster, "beta").next_ms), (vec![DUE], Some(DUE + DAY)));
    }
}

#[test]
fn a_run_in_the_future_is_a_risk_until_the_job_is_reset() {
    let mut cluster = after_one_run();
    set_clocks(&mut cluster, THREE, 0);
    let found = risks(&mut cluster);
    assert!(found.len() == 1 && found[0].ends_with("paceline job reset backup"), "{found:?}");
    let reset = |name| ControlRequest::ResetJob { job: JobId::new(name).unwrap() };
    assert!(matches!(cluster.ask("gamma", reset("bakcup")), ControlResponse::Refused { .. }));
    assert!(cluster.change("gamma", reset("backup")));
    assert_eq!((risks(&mut cluster), job(&mut cluster, "beta").next_ms), (Vec::new(), Some(DUE + DAY)));
    assert!(matches!(cluster.ask("gamma", reset("backup")), ControlResponse::Done { changed: false, .. }));
}

#[test]
fn a_request_for_the_time_of_the_last_run_is_ignored() {
    let mut cluster = after_one_run();
    let alpha = &cluster.nodes[&node("alpha")];
    let (ring, name) = (alpha.view().unwrap().ring.clone(), JobId::new("backup").unwrap());
    let next = alpha.cib().durable.jobs[&name].next.clone().unwrap();
    let change = JobChange::Schedule(NextTime { after_ms: 0, due_ms: Some(AHEAD + DUE), ..next });
    let message =
        Message::Change { ring, counter: 1_000_000, change: CibChange::Job { job: name, change }, user: None };
    cluster.say("beta", &message.encode().unwrap());
    cluster.settle();
    assert_eq!((cluster.job_runs.len(), job(&mut cluster, "beta").next_ms), (1, Some(AHEAD + DUE + DAY)));
}

#[test]
fn a_run_on_an_unseen_node_ends_only_when_the_node_is_fenced() {
    let mut cluster = daily(Duration::from_secs(1));
    cluster.hanging.insert("run backup".to_owned());
    cluster.pass(MINUTE);
    assert_eq!(cluster.job_runs[0].node, node("alpha"));
    // After their restart, the others cannot know if alpha is off.
    THREE.iter().for_each(|name| cluster.power_off(name));
    ["beta", "gamma"].iter().for_each(|name| cluster.boot(name));
    cluster.fencing_fails = 1_000;
    cluster.join(&[&["beta", "gamma"]]);
    cluster.pass(2 * MINUTE);
    assert_eq!(job(&mut cluster, "beta").runs[0].end, None);
    cluster.fencing_fails = 0;
    cluster.pass(10 * MINUTE);
    assert!(cluster.fenced == [node("alpha")] && failure(&job(&mut cluster, "beta").runs[0]).is_some());
}

/// A request of an earlier DC can arrive after the schedule has changed.
#[test]
fn a_run_for_another_time_than_the_next_one_is_ignored() {
    for (due, runs) in [(DUE - 1, 0), (DUE, 1)] {
        let mut cluster = daily(Duration::from_secs(1));
        let alpha = &cluster.nodes[&node("alpha")];
        let (ring, incarnation) = (alpha.view().unwrap().ring.clone(), cluster.incarnations()[&node("alpha")]);
        let (node, due_ms, started_ms) = (node("alpha"), Some(due), cluster.now.wall_ms);
        let run = Box::new(JobRun { number: 1, due_ms, author: None, node, incarnation, started_ms, end: None });
        let (job, change) = (JobId::new("backup").unwrap(), JobChange::Begin { run, next: None });
        let message = Message::Change { ring, counter: 1_000_000, change: CibChange::Job { job, change }, user: None };
        cluster.say("alpha", &message.encode().unwrap());
        cluster.settle();
        assert_eq!(cluster.job_runs.len(), runs);
    }
}

#[test]
fn a_run_is_refused_while_the_job_runs_and_a_misspelled_name_gets_a_hint() {
    let mut cluster = Cluster::started(THREE, &backup("00:20"));
    cluster.hanging.insert("run backup".to_owned());
    assert!(cluster.change("gamma", run_now()));
    let ControlResponse::Refused { message, .. } = cluster.ask("beta", run_now()) else { panic!("it runs") };
    assert_eq!(message, "backup was not started: it is already running on alpha");
    let job = JobId::new("bakcup").unwrap();
    let ControlResponse::Refused { hint, .. } = cluster.ask("beta", ControlRequest::RunJob { job }) else { panic!() };
    assert_eq!(hint.as_deref(), Some("did you mean backup?"));
    // A changed state of the job does not outdate a plan of the operator.
    let (generation, base) = (cluster.nodes[&node("beta")].generation(), cluster.disks[&node("beta")].base());
    cluster.hanging.clear();
    cluster.settle();
    assert!(cluster.nodes[&node("beta")].generation() > generation);
    let text = file(THREE, &backup("00:30"));
    assert!(cluster.change("beta", ControlRequest::apply(text, Some(base))));
}

#[test]
fn a_resource_moves_to_a_better_node_after_the_run() {
    let mut cluster = Cluster::started(THREE, &backup("12:00"));
    cluster.hanging.insert("run backup".to_owned());
    cluster.ask("beta", run_now());
    cluster.change_file("beta", &(backup("12:00") + "[[location]]\nresource = \"db\"\nnode = \"beta\"\nscore = 500\n"));
    for (expected, note) in [("alpha", Some("will run on beta when the running jobs have ended")), ("beta", None)] {
        cluster.run();
        assert_eq!(cluster.summary("gamma").resources[0].note.as_deref(), note);
        let ControlResponse::Situation { situation } = cluster.ask("alpha", ControlRequest::Situation) else {
            panic!()
        };
        let explained = scheduler::explain::explain(&serde_json::from_value(situation).unwrap(), "db", None).unwrap();
        assert_eq!(format!("{explained:?}").contains("until a running job has ended"), note.is_some());
        assert_eq!(cluster.place("db").as_deref(), Some(expected));
        cluster.hanging.clear();
    }
    assert_eq!(failure(&job(&mut cluster, "beta").runs[0]), None);
}

#[test]
fn a_removed_job_gets_sigterm() {
    let mut cluster = Cluster::started(THREE, &backup("12:00"));
    cluster.hanging.extend(["run backup".to_owned(), "SIGTERM".to_owned()]);
    cluster.ask("beta", run_now());
    cluster.change_file("beta", "");
    assert_eq!((cluster.invocations.len(), cluster.running.len()), (1, 1), "the stop waits for its end");
    cluster.hanging.clear();
    cluster.run();
    assert!(cluster.running.is_empty(), "{}", cluster.last_events(30));
}

#[test]
fn a_failed_resource_does_not_stay_for_its_job() {
    let mut cluster = Cluster::started(THREE, &backup("12:00"));
    cluster.hanging.insert("run backup".to_owned());
    cluster.ask("beta", run_now());
    cluster.change_file("beta", &(backup("12:00") + "[[location]]\nresource = \"db\"\nnode = \"beta\"\nscore = 500\n"));
    cluster.events.clear();
    cluster.running.remove(&(node("alpha"), "db".to_owned()));
    cluster.pass(MINUTE);
    assert_eq!((cluster.place("db").as_deref(), cluster.ordered("beta", "start db")), (Some("beta"), 1));
}

#[test]
fn the_restart_of_a_daemon_waits_for_one_run_and_all_nodes_show_it() {
    for is_cancelled in [false, true] {
        let mut cluster = Cluster::started(THREE, &backup("* * * * *"));
        cluster.hanging.insert("run backup".to_owned());
        cluster.pass(MINUTE);
        cluster.request("beta", ControlRequest::RestartDaemon { node: node("alpha"), wait: true });
        cluster.pass(2 * MINUTE);
        let shown = cluster.summary("gamma").procedures;
        assert_eq!(shown, ["the daemon of alpha restarts next, but waits: job backup is running"]);
        if is_cancelled {
            cluster.lose("beta");
        }
        cluster.hanging.clear();
        cluster.pass(Duration::from_secs(5));
        assert_eq!(cluster.stops.contains_key(&node("alpha")), !is_cancelled);
        assert_eq!(cluster.job_runs.len(), if is_cancelled { 2 } else { 1 });
    }
}

#[test]
fn the_problem_of_a_failed_job_ends_only_with_a_successful_run() {
    let mut cluster = Cluster::started(THREE, &backup("12:00"));
    let has_problem = |cluster: &mut Cluster| cluster.summary("beta").problems.iter().any(|it| it.key == "job/backup");
    cluster.failing.insert("run backup".to_owned());
    cluster.ask("beta", run_now());
    cluster.settle();
    cluster.failing.clear();
    cluster.hanging.extend(["run backup", "start db"].map(str::to_owned));
    cluster.ask("beta", run_now());
    assert!(job(&mut cluster, "beta").runs[1].end.is_none() && has_problem(&mut cluster), "during the next run");
    cluster.lose("alpha");
    cluster.pass(Duration::from_secs(5));
    assert!(has_problem(&mut cluster), "while its service is down");
    cluster.hanging.clear();
    cluster.pass(MINUTE);
    cluster.ask("beta", run_now());
    cluster.settle();
    assert!(!has_problem(&mut cluster));
}
