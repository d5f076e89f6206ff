//! Tests of the executor and the fencer with the real runner.

use crate::scratch::Scratch;
use config::{AgentRef, CommandLines, FencingAction, NodeId, OperationName, ResourceId};
use fencing::{Fencer, FencerOptions, FencingAttempt, FencingRequest, RequestId};
use resource_agents::{
    ActionReport, Executor, ExecutorOptions, Input, InvocationId, InvocationResult, LastSeen, Operation, OrderId,
    Outcome, Output,
};
use resource_agents_io::{InvocationRecords, Runner, RunnerOptions};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

const OPEN_END: Duration = Duration::from_secs(3600);

/// An executor and a runner, connected as in the daemon.
struct Node {
    executor: Executor,
    runner: Runner<InvocationId>,
    answers: mpsc::UnboundedReceiver<(InvocationId, InvocationResult)>,
    reports: Vec<ActionReport>,
}

impl Node {
    fn new() -> Node {
        Node::with(RunnerOptions::default())
    }

    fn with(runner: RunnerOptions) -> Node {
        Node::with_agents(Path::new("/usr/lib/ocf"), runner)
    }

    fn with_agents(ocf_root: &Path, runner: RunnerOptions) -> Node {
        let (sender, answers) = mpsc::unbounded_channel();
        let options = ExecutorOptions { ocf_root: ocf_root.to_owned(), parallel_invocations: 4 };
        let (executor, runner) = (Executor::new(options), Runner::new(runner, sender));
        Node { executor, runner, answers, reports: Vec::new() }
    }

    fn step(&mut self, input: Input) {
        for output in self.executor.step(Instant::now(), input) {
            match output {
                Output::Start { id, invocation } => self.runner.start(id, invocation),
                Output::Do { task, .. } => panic!("unexpected task: {task:?}"),
                Output::Kill(id) => self.runner.kill(&id),
                Output::Log(_) => {}
                Output::Report(report) => self.reports.push(report),
            }
        }
    }

    fn perform(&mut self, order: u64, operation: &Operation) {
        self.step(Input::Perform { order: OrderId(order.into()), operation: operation.clone() });
    }

    /// Runs until the next report.
    async fn report(&mut self) -> ActionReport {
        while self.reports.is_empty() {
            let wake = self.executor.deadline().unwrap_or_else(|| Instant::now() + OPEN_END);
            tokio::select! {
                answer = self.answers.recv() => {
                    let (invocation, finished) = answer.unwrap();
                    self.step(Input::InvocationDone { invocation, finished });
                }
                () = tokio::time::sleep_until(wake.into()) => self.step(Input::Wake),
            }
        }
        self.reports.remove(0)
    }
}

fn service(name: OperationName, check: &str, pid: &Path) -> Operation {
    let pid = pid.display();
    Operation {
        is_recovery: false,
        last_seen: Default::default(),
        stop_policy: Default::default(),
        tolerated_failures: None,
        check: None,
        extra_run: None,
        resource: ResourceId::new("service").unwrap(),
        agent: AgentRef::Command(CommandLines {
            // The service runs in the background and keeps the output of the start command open.
            start: "sleep 1000 & echo $! > \"$PIDFILE\"".to_owned(),
            stop: "kill $(cat \"$PIDFILE\") && rm \"$PIDFILE\" || true".to_owned(),
            check: check.to_owned(),
        }),
        name,
        interval: None,
        timeout: Duration::from_secs(30),
        params: [("PIDFILE".to_owned(), pid.to_string())].into(),
        node: NodeId::new("alpha").unwrap(),
        expect: Outcome::Ok,
        meta: [].into(),
    }
}

/// Pacemaker's example of a promotable agent. A fake `crm_attribute` records its arguments.
#[tokio::test]
#[ignore = "needs the package pacemaker-resource-agents"]
async fn an_instance_is_promoted_monitored_demoted_and_notified() {
    use OperationName::{Demote, Monitor, Notify, Promote, Reload, Start, Stop};
    let scratch = Scratch::new();
    let path = |name: &str| scratch.0.join(name).display().to_string();
    let tool = format!("#!/bin/sh\necho \"$OCF_RESOURCE_INSTANCE: $*\" >>{}\n", path("scores"));
    fs::write(path("crm_attribute"), tool).unwrap();
    fs::set_permissions(path("crm_attribute"), fs::Permissions::from_mode(0o755)).unwrap();
    let env = [("HA_SBIN_DIR", path("")), ("HA_RSCTMP", path(""))].map(|(name, value)| (name.to_owned(), value)).into();
    let mut node = Node::with(RunnerOptions { env, ..RunnerOptions::default() });
    let operation = |name| Operation {
        resource: ResourceId::new("db").unwrap(),
        agent: AgentRef::Ocf { provider: "pacemaker".to_owned(), kind: "Stateful".to_owned() },
        params: [("state".to_owned(), path("state")), ("envfile".to_owned(), path("env"))].into(),
        meta: [("notify_type".to_owned(), "pre".to_owned()), ("clone-max".to_owned(), "2".to_owned())].into(),
        ..service(name, "", Path::new(""))
    };
    let watch = |expect| Operation { interval: Some(Duration::from_millis(40)), expect, ..operation(Monitor) };
    let mut order = 0;
    for (wanted, expected) in [
        (operation(Monitor), Outcome::NotRunning),
        (operation(Start), Outcome::Ok),
        (watch(Outcome::Ok), Outcome::Ok),
        (operation(Notify), Outcome::Ok),
        (operation(Promote), Outcome::Ok),
        (watch(Outcome::Promoted), Outcome::Promoted),
        (operation(Reload), Outcome::Ok),
        (operation(Demote), Outcome::Ok),
        (operation(Monitor), Outcome::Ok),
        (operation(Stop), Outcome::Ok),
    ] {
        order += 1;
        node.perform(order, &wanted);
        let report = node.report().await;
        assert_eq!((report.order, report.outcome), (Some(OrderId(order.into())), expected), "{wanted:?}: {report:?}");
    }
    assert_eq!(node.executor.running_monitors(), []);
    let scores = fs::read_to_string(path("scores")).unwrap();
    let wanted = ["-v 5", "-v 10", "-v 5", "-v 5", "-D"].map(|score| format!("db: --promotion {score}"));
    assert_eq!(scores.lines().collect::<Vec<_>>(), wanted);
    let env = fs::read_to_string(path("env")).unwrap();
    for line in ["OCF_RESKEY_CRM_meta_notify_type=pre", "OCF_RESKEY_CRM_meta_clone_max=2", "### notify @"] {
        assert!(env.contains(line), "{line} is not in {env}");
    }
}

#[tokio::test]
async fn a_service_is_started_watched_found_dead_and_stopped() {
    let scratch = Scratch::new();
    let pid = scratch.0.join("pid");
    let check = "test -e \"$PIDFILE\" && kill -0 $(cat \"$PIDFILE\")";
    let operation = |name| service(name, check, &pid);
    let monitor = Operation { interval: Some(Duration::from_millis(20)), ..operation(OperationName::Monitor) };
    let mut node = Node::new();
    node.perform(1, &operation(OperationName::Monitor));
    assert_eq!(node.report().await.outcome, Outcome::NotRunning);
    node.perform(2, &operation(OperationName::Start));
    assert_eq!(node.report().await.outcome, Outcome::Ok);
    node.perform(3, &monitor);
    let first = node.report().await;
    assert_eq!((first.order, first.outcome), (Some(OrderId(3)), Outcome::Ok));
    let victim: i32 = fs::read_to_string(&pid).unwrap().trim().parse().unwrap();
    nix::sys::signal::kill(nix::unistd::Pid::from_raw(victim), nix::sys::signal::Signal::SIGKILL).unwrap();
    let change = node.report().await;
    assert_eq!((change.order, change.outcome, change.interval), (None, Outcome::NotRunning, monitor.interval));
    node.perform(4, &operation(OperationName::Stop));
    assert_eq!(node.report().await.outcome, Outcome::Ok);
    assert!(node.executor.running_monitors().is_empty());
    assert_eq!(node.runner.running(), 0);
}

/// Server with a PID file, like most agents have. With the parameter `dies`, the agent is killed while it stops.
const SERVER: &str = r#"#!/bin/sh
alive() { [ -s "$OCF_RESKEY_pid" ] && kill -0 "$(cat "$OCF_RESKEY_pid")"; }
case $1 in
start) setsid sleep 1000 >/dev/null 2>&1 & echo $! >"$OCF_RESKEY_pid";;
stop) [ -z "$OCF_RESKEY_dies" ] || kill -9 $$; alive && kill "$(cat "$OCF_RESKEY_pid")"; rm -f "$OCF_RESKEY_pid";;
monitor) alive || exit 7;;
esac
"#;

#[tokio::test]
async fn what_an_agent_has_started_is_over_when_it_reports_a_stop() {
    let scratch = Scratch::new();
    let script = scratch.0.join("resource.d/test/server");
    fs::create_dir_all(script.parent().unwrap()).unwrap();
    fs::write(&script, SERVER).unwrap();
    fs::set_permissions(&script, fs::Permissions::from_mode(0o755)).unwrap();
    let (notes, _) = InvocationRecords::open(&scratch.0.join("invocations")).unwrap();
    let options = RunnerOptions { notes: Some(notes), ..RunnerOptions::default() };
    let mut node = Node::with_agents(&scratch.0, options);
    let pid = scratch.0.join("pid");
    for (order, dies) in [(1, ""), (3, "yes")] {
        let operation = |name| Operation {
            agent: AgentRef::Ocf { provider: "test".to_owned(), kind: "server".to_owned() },
            params: [("pid", pid.to_str().unwrap()), ("dies", dies)]
                .map(|(name, value)| (name.to_owned(), value.to_owned()))
                .into(),
            ..service(name, "", &pid)
        };
        node.perform(order, &operation(OperationName::Start));
        assert_eq!(node.report().await.outcome, Outcome::Ok);
        let server = fs::read_to_string(&pid).unwrap();
        let is_alive = || Path::new("/proc").join(server.trim()).join("exe").read_link().is_ok();
        assert!(is_alive());
        fs::remove_file(&pid).unwrap();
        // Without the right to create control groups, a probe believes the agent.
        let groups = fs::read_to_string(Path::new("/proc").join(server.trim()).join("cgroup")).unwrap();
        node.perform(order + 10, &operation(OperationName::Monitor));
        let expected = if groups.contains("/paceline-") { Outcome::Error } else { Outcome::NotRunning };
        assert_eq!(node.report().await.outcome, expected, "a stop must follow before the next start");
        node.perform(order + 1, &operation(OperationName::Stop));
        let report = node.report().await;
        assert_eq!(report.outcome, Outcome::Ok, "{report:?}");
        assert!(!is_alive(), "the server still runs after the stop");
    }
}

#[tokio::test]
async fn a_stop_does_not_wait_for_a_check_that_hangs() {
    let scratch = Scratch::new();
    let (pid, hanging) = (scratch.0.join("pid"), scratch.0.join("hanging"));
    let check = format!("touch {}; trap '' TERM; while :; do sleep 100; done", hanging.display());
    let monitor = Operation {
        interval: Some(Duration::from_millis(20)),
        timeout: OPEN_END,
        ..service(OperationName::Monitor, &check, &pid)
    };
    let mut node = Node::new();
    node.perform(1, &monitor);
    while !hanging.exists() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    node.perform(2, &service(OperationName::Stop, &check, &pid));
    let stopped = tokio::time::timeout(Duration::from_secs(60), node.report());
    let report = stopped.await.expect("the stop waits for the hanging check");
    assert_eq!((report.order, report.outcome), (Some(OrderId(2)), Outcome::Ok));
}

#[tokio::test]
async fn an_agent_out_of_time_is_reported_with_its_last_words() {
    let scratch = Scratch::new();
    let (pid, spoken) = (scratch.0.join("pid"), scratch.0.join("spoken"));
    let mut start = service(OperationName::Start, "", &pid);
    let line = format!("echo waiting for the disk >&2; touch {}; sleep 100", spoken.display());
    let AgentRef::Command(lines) = &mut start.agent else { panic!("{start:?}") };
    lines.start = line;
    // On a busy host, the agent may not print its message within the first of these timeouts.
    for limit in [300, 3000, 30_000].map(Duration::from_millis) {
        start.timeout = limit;
        let mut node = Node::new();
        node.perform(1, &start);
        let report = node.report().await;
        assert_eq!(report.outcome, Outcome::TimedOut);
        if spoken.exists() {
            let words = format!("did not finish within {limit:?} and was killed; last output: waiting for the disk");
            return assert_eq!(report.reason.unwrap(), words);
        }
    }
    panic!("the agent never printed its message");
}

/// Runner for the invocations of a fencer, and their results.
struct Invocations {
    runner: Runner<InvocationId>,
    answers: mpsc::UnboundedReceiver<(InvocationId, InvocationResult)>,
}

/// Runs a fencer until it reports an attempt.
async fn attempt(
    fencer: &mut Fencer,
    invocations: &mut Invocations,
    first: fencing::Input,
    limit: Duration,
) -> FencingAttempt {
    let Invocations { runner, answers } = invocations;
    let mut input = first;
    let end = Instant::now() + limit;
    loop {
        for output in fencer.step(Instant::now(), input) {
            match output {
                fencing::Output::Start { id, invocation } => runner.start(id, invocation),
                fencing::Output::Kill(id) => runner.kill(&id),
                fencing::Output::Attempted(attempt) => return attempt,
                fencing::Output::Checked(_) | fencing::Output::LockedOut(_) => {}
                other @ (fencing::Output::SwitchedOn(_) | fencing::Output::CalledOff(_)) => {
                    panic!("unexpected: {other:?}")
                }
            }
        }
        let wake = fencer.deadline().expect("a running attempt has a deadline").min(end);
        input = tokio::select! {
            answer = answers.recv() => {
                let (invocation, finished) = answer.unwrap();
                fencing::Input::InvocationDone { invocation, finished }
            }
            () = tokio::time::sleep_until(wake.into()) => fencing::Input::Wake,
        };
        assert!(Instant::now() < end, "no attempt was reported");
    }
}

#[tokio::test]
#[ignore = "needs the package fence-agents"]
async fn a_node_is_fenced_by_the_second_level_after_the_first_failed() {
    let scratch = Scratch::new();
    let power = scratch.0.join("power");
    fs::write(&power, "on").unwrap();
    let file = format!(
        "[cluster]\nname = \"t\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n[nodes.b]\naddresses = [\"10.0.0.2\"]\n\
         fencing = [[\"absent\"], [\"toy\"]]\n\
         [fencing.absent]\nagent = \"fence_that_nobody_has\"\nnodes = [\"b\"]\n\
         [fencing.toy]\nagent = \"fence_dummy\"\nnodes = [\"b\"]\n[fencing.toy.params]\nstatus_file = {:?}\n",
        power.display().to_string()
    );
    let parsed = config::parse(&file);
    let config = parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems));
    let a = NodeId::new("a").unwrap();
    let options = FencerOptions { me: a.clone(), agent_directories: vec!["/usr/sbin".into()] };
    let mut fencer = Fencer::new(options, 1);
    let (sender, answers) = mpsc::unbounded_channel();
    let mut invocations = Invocations { runner: Runner::new(RunnerOptions::default(), sender), answers };
    for output in fencer.step(Instant::now(), fencing::Input::Configured(Arc::new(config))) {
        let fencing::Output::Start { id, invocation } = output else { panic!("only metadata is expected: {output:?}") };
        invocations.runner.start(id, invocation);
    }
    let request = FencingRequest::new(RequestId(1), NodeId::new("b").unwrap(), None, FencingAction::Off);
    let situation = |failed_attempts| {
        let open = vec![FencingRequest { failed_attempts, ..request.clone() }];
        fencing::Input::Situation(fencing::Situation { open, candidates: vec![a.clone()], ..Default::default() })
    };
    let first = attempt(&mut fencer, &mut invocations, situation(0), Duration::from_secs(30)).await;
    let why = first.result.unwrap_err();
    assert_eq!(why, "absent off: fence agent fence_that_nobody_has is not installed on this node; searched /usr/sbin");
    assert_eq!(fs::read_to_string(&power).unwrap(), "on");
    let second = attempt(&mut fencer, &mut invocations, situation(1), Duration::from_secs(60)).await;
    assert_eq!((second.number, second.result), (1, Ok(())));
    assert_eq!(fs::read_to_string(&power).unwrap(), "off");
}

#[tokio::test]
async fn invocations_of_two_machines_share_one_runner() {
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
    enum Key {
        Executor(InvocationId),
        Fencer(InvocationId),
    }
    let (sender, mut answers) = mpsc::unbounded_channel();
    let runner = Runner::new(RunnerOptions::default(), sender);
    let invocation = |line: &str| resource_agents::Invocation::shell(line, Duration::from_secs(60));
    runner.start(Key::Executor(InvocationId(1)), invocation("sleep 100"));
    runner.start(Key::Fencer(InvocationId(1)), invocation("exit 4"));
    let (key, finished) = answers.recv().await.unwrap();
    assert_eq!((key, finished.exit), (Key::Fencer(InvocationId(1)), resource_agents::Exit::Code(4)));
    runner.kill(&Key::Executor(InvocationId(1)));
    assert_eq!(answers.recv().await.unwrap().0, Key::Executor(InvocationId(1)));
}

/// Returns the result of a probe with this `check`. `$DIR` is a directory with the script `stopped.sh`.
async fn probe_with(check: &str) -> ActionReport {
    let scratch = Scratch::new();
    fs::write(scratch.0.join("stopped.sh"), "exit 1\n").unwrap();
    let mut probe = service(OperationName::Monitor, check, &scratch.0.join("pid"));
    probe.params.insert("DIR".to_owned(), scratch.0.display().to_string());
    let mut node = Node::new();
    node.perform(1, &probe);
    node.report().await
}

#[tokio::test]
async fn a_check_whose_program_is_missing_does_not_report_a_stop() {
    // An interpreter that is not installed gives the same outcome.
    let launchers = ["", "sh", "bash -e", "python3", "perl", "ruby", "node", "timeout 5 sh", "env A=1 /bin/sh -u"];
    let ends = ["", ">/dev/null 2>&1", "| grep -q up", "2>/dev/null | grep -q up", "2>/dev/null || exit 3"];
    let mut checks: Vec<_> = launchers.iter().flat_map(|it| ends.map(|end| format!("{it} $DIR/gone {end}"))).collect();
    checks.extend(
        [
            "sh \"${DIR}/gone\" 2>&1",
            "cd $DIR && sh gone",
            ". $DIR/gone",
            "no-such-program status | grep -q up",
            "bash -c 'no-such-program || exit 1'",
            "bash -c '$DIR/gone | grep -q up'",
            "bash -c '/opt/rapid/block/ctl | grep -q up'",
            "bash -c '/run/media/disk/dev/pidof | grep -q up'",
            "python3 -c \"import subprocess; subprocess.run('/opt/clock.d/ctl')\"",
            "bash -c '$DIR/$(printf %0200d/%0200d 0 0) | grep -q up'",
            "bash -c 'source $DIR/gone'",
            "bash -c 'cd $DIR/gone && ./status'",
            "cd $DIR/gone && ./status",
            "nice $DIR/gone | grep -q up",
            "python3 -c \"import subprocess; subprocess.run('$DIR/gone')\"",
            "perl -MNo::Such::Module -e 1",
            "awk -f $DIR/gone",
            "$DIR/stopped.sh | grep -q up",
            "$DIR/stopped.sh 2>/dev/null | grep -q up",
            "python3 -m no_such_module",
            "java -jar $DIR/gone",
            "runuser -u daemon -- $DIR/gone 2>/dev/null",
        ]
        .map(str::to_owned),
    );
    for check in checks {
        let report = probe_with(&check).await;
        assert_eq!(report.strict_outcome(), Outcome::NotInstalled, "{check}: {:?}", report.reason);
    }
}

#[tokio::test]
async fn other_missing_files_show_that_the_service_has_stopped() {
    let checks = [
        "kill -0 $(cat $PIDFILE)",
        "kill -0 $(cat $PIDFILE) 2>/dev/null",
        "read pid <$PIDFILE",
        "bash -c 'read pid <$PIDFILE'",
        "bash -c 'read pid <$DIR/web.pid'",
        "bash -c 'read name </proc/0/comm'",
        "python3 -c \"open('$DIR/web.lock')\"",
        "/bin/ls $DIR/gone 2>/dev/null",
        "cat $DIR/gone",
        "sh $DIR/stopped.sh 2>/dev/null",
        "sh -c '/bin/ls /gone' 2>/dev/null",
        "test -e $DIR/gone && $DIR/gone/status 2>/dev/null",
        "false exec web sh /gone 2>/dev/null",
        "echo 'ctr: container web: not found' >&2; exit 1",
    ];
    for check in checks {
        let report = probe_with(check).await;
        assert_eq!(report.strict_outcome(), Outcome::NotRunning, "{check}: {:?}", report.reason);
    }
    assert_eq!(probe_with("$DIR/gone 2>/dev/null || true").await.outcome, Outcome::Ok);
}

#[tokio::test]
async fn a_missing_script_excuses_a_failed_stop_only_if_the_service_has_not_run() {
    let line = "sh /no/such/script".to_owned();
    let agent = AgentRef::Command(CommandLines { start: line.clone(), stop: line.clone(), check: line });
    for (last_seen, probed, stopped) in
        [(LastSeen::Stopped, Outcome::NotRunning, Outcome::Ok), (LastSeen::Running, Outcome::Error, Outcome::Error)]
    {
        let operation = |name| Operation { agent: agent.clone(), last_seen, ..service(name, "", Path::new("")) };
        let mut node = Node::new();
        node.perform(1, &operation(OperationName::Monitor));
        let mut report = node.report().await;
        { last_seen }.record_result(&mut report);
        assert_eq!(report.outcome, probed);
        node.perform(2, &operation(OperationName::Stop));
        assert_eq!(node.report().await.outcome, stopped);
    }
}
