//! Tests of the runner with real programs that behave badly.

use crate::scratch::Scratch;
use config::ResourceId;
use resource_agents::{Exit, Invocation, InvocationResult, LeftoverPolicy, StartError};
use resource_agents_io::{InvocationRecords, Runner, RunnerOptions, run, watch_pressure};
use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

fn file(scratch: &Scratch, name: &str, text: &str, mode: u32) -> PathBuf {
    let path = scratch.0.join(name);
    fs::write(&path, text).unwrap();
    fs::set_permissions(&path, fs::Permissions::from_mode(mode)).unwrap();
    path
}

const LONG: Duration = Duration::from_secs(60);

fn invocation(program: &Path, timeout: Duration) -> Invocation {
    Invocation::new(program, Vec::new(), timeout)
}

fn shell(line: &str, timeout: Duration) -> Invocation {
    Invocation::shell(line, timeout)
}

async fn ended(invocation: Invocation) -> InvocationResult {
    run(invocation, &RunnerOptions::default()).await
}

fn is_alive(pid: &str) -> bool {
    // A zombie is dead, but its parent has not waited for it yet.
    fs::read_to_string(format!("/proc/{}/stat", pid.trim())).is_ok_and(|stat| !stat.contains(") Z "))
}

/// Waits until a condition is true.
async fn until(what: &str, condition: impl Fn() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < Duration::from_secs(10), "timeout while waiting for {what}");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// Runs an endless shell command until it times out. The speed of the host decides how far the command gets, so the
/// timeout grows until `reached` returns `true`.
async fn run_until_timeout(line: &str, reached: impl Fn(&InvocationResult) -> bool) -> (Duration, InvocationResult) {
    let mut limit = Duration::from_millis(300);
    loop {
        let finished = ended(shell(line, limit)).await;
        assert_eq!(finished.exit, Exit::TimedOut);
        assert!(finished.elapsed >= limit, "{:?} of {limit:?}", finished.elapsed);
        if reached(&finished) {
            return (limit, finished);
        }
        limit *= 4;
        assert!(limit < LONG, "the command never reached its goal: {finished:?}");
    }
}

#[tokio::test]
async fn an_agent_that_closes_its_output_is_waited_for() {
    assert_eq!(ended(shell("exec >&- 2>&-; sleep 0.2; exit 7", LONG)).await.exit, Exit::Code(7));
}

#[tokio::test]
async fn an_agent_that_takes_exactly_its_timeout_has_ended_or_not() {
    let exit = ended(shell("sleep 0.2", Duration::from_millis(200))).await.exit;
    assert!(matches!(exit, Exit::Code(0) | Exit::TimedOut), "{exit:?}");
}

#[tokio::test]
async fn exit_codes_and_both_outputs_come_back() {
    let finished = ended(shell("echo out; echo err >&2; exit 255", LONG)).await;
    assert_eq!(finished.exit, Exit::Code(255));
    assert_eq!((finished.stdout.as_str(), finished.stderr.as_str()), ("out\n", "err\n"));
    assert_eq!(ended(shell("kill -TERM $$", LONG)).await.exit, Exit::Signal(15));
}

#[tokio::test]
async fn ten_megabytes_on_both_outputs_neither_block_nor_grow() {
    let line = "i=0; while [ $i -lt 160 ]; do head -c 65536 /dev/zero | tr '\\0' x; \
                head -c 65536 /dev/zero | tr '\\0' y >&2; i=$((i+1)); done; printf '\\nEND'; printf '\\nFIN' >&2";
    let finished = ended(shell(line, LONG)).await;
    assert_eq!(finished.exit, Exit::Code(0));
    assert_eq!((finished.stdout.as_str(), finished.stderr.as_str()), ("END", "FIN"));
}

#[tokio::test]
async fn endless_output_ends_with_the_timeout() {
    let (_, finished) = run_until_timeout("yes; yes >&2", |finished| !finished.stdout.is_empty()).await;
    assert!(finished.stdout.ends_with("y\ny\n") || finished.stdout.ends_with("y\ny"));
}

#[tokio::test]
async fn a_hanging_agent_and_its_children_die_at_the_timeout_also_when_they_ignore_signals() {
    let scratch = Scratch::new();
    let pids = scratch.0.join("pids");
    let line = format!(
        "rm -f {0}; trap '' TERM HUP INT; (trap '' TERM; echo $(exec sh -c 'echo $PPID') >> {0}; while :; do sleep 60; \
         done) & echo $$ >> {0}; wait; sleep 60",
        pids.display()
    );
    let noted = || fs::read_to_string(&pids).unwrap_or_default();
    let (limit, finished) = run_until_timeout(&line, |_| noted().lines().count() == 2).await;
    // The child keeps the output open for ever, but the runner does not wait for it.
    assert!(finished.elapsed < limit + LONG / 2, "{:?}", finished.elapsed);
    let pids = noted();
    until("the end of all processes", || !pids.lines().any(is_alive)).await;
}

#[tokio::test]
async fn a_service_left_behind_with_open_output_is_not_waited_for_and_not_disturbed() {
    let scratch = Scratch::new();
    let (go, done) = (scratch.0.join("go"), scratch.0.join("done"));
    // The service waits for the file `go`, prints more than a pipe can hold, and creates the file `done`.
    let line = format!(
        "(while [ ! -e {0} ]; do sleep 0.02; done; head -c 300000 /dev/zero && echo end && touch {1}) & echo started",
        go.display(),
        done.display()
    );
    // If the runner waited for the service, the invocation would time out, because `go` is created later.
    let finished = ended(shell(&line, LONG)).await;
    assert_eq!((finished.exit, finished.stdout.as_str()), (Exit::Code(0), "started\n"));
    fs::write(&go, "").unwrap();
    until("the service's end", || done.exists()).await;
}

#[tokio::test]
async fn what_cannot_be_started_says_why() {
    let scratch = Scratch::new();
    let reason = async |invocation: Invocation| match ended(invocation).await.exit {
        Exit::NotStarted(why) => why,
        other => panic!("{other:?}"),
    };
    let missing = reason(invocation(&scratch.0.join("nothing"), LONG)).await;
    assert!(matches!(&missing, StartError::Missing(why) if why.contains("nothing is not installed")), "{missing:?}");
    let plain = file(&scratch, "plain", "#!/bin/sh\n", 0o644);
    let forbidden = reason(invocation(&plain, LONG)).await;
    assert!(matches!(&forbidden, StartError::Forbidden(why) if why.contains("executable")), "{forbidden:?}");
    let directory = reason(invocation(&scratch.0, LONG)).await;
    assert!(matches!(&directory, StartError::Forbidden(why) if why.contains("directory")), "{directory:?}");
    let orphan = file(&scratch, "orphan", "#!/no/such/interpreter\n", 0o755);
    let orphan = reason(invocation(&orphan, LONG)).await;
    assert!(matches!(&orphan, StartError::Missing(why) if why.contains("interpreter")), "{orphan:?}");
    let garbage = file(&scratch, "garbage", "\u{1}\u{2}\u{3}", 0o755);
    assert!(matches!(reason(invocation(&garbage, LONG)).await, StartError::Other(_)));
    let nul = Invocation { env: [("A".to_owned(), "b\0c".to_owned())].into(), ..shell("true", LONG) };
    assert!(matches!(reason(nul).await, StartError::Other(_)));
}

#[tokio::test]
async fn programs_are_searched_by_name_only() {
    let (first, second) = (Scratch::new(), Scratch::new());
    file(&first, "fence_b", "#!/bin/sh\necho first\n", 0o755);
    file(&second, "fence_a", "#!/bin/sh\necho second\n", 0o755);
    file(&second, "fence_b", "#!/bin/sh\necho second\n", 0o755);
    let named = |name: &str| Invocation {
        search: vec![first.0.clone(), second.0.clone()],
        ..invocation(Path::new(name), LONG)
    };
    assert_eq!(ended(named("fence_a")).await.stdout, "second\n");
    assert_eq!(ended(named("fence_b")).await.stdout, "first\n");
    let missing = ended(named("fence_c")).await.exit;
    let Exit::NotStarted(StartError::Missing(why)) = missing else { panic!("{missing:?}") };
    assert!(why.contains(&first.0.display().to_string()) && why.contains(&second.0.display().to_string()));
    for sly in ["../fence_b", "./fence_b", "a/b", ""] {
        assert!(matches!(ended(named(sly)).await.exit, Exit::NotStarted(StartError::Other(_))), "{sly}");
    }
}

#[tokio::test]
async fn the_environment_is_what_the_invocation_says_and_no_more() {
    let value = "a 'quoted' \"value\"\nwith $HOME, ünïcödé and \\ in it";
    let options = RunnerOptions { env: [("HA_RSCTMP".to_owned(), "/x".to_owned())].into(), ..RunnerOptions::default() };
    let asked = Invocation {
        program: "/usr/bin/env".into(),
        args: vec!["-0".to_owned()],
        env: [("OCF_RESKEY_text".to_owned(), value.to_owned())].into(),
        ..shell("", LONG)
    };
    let finished = run(asked, &options).await;
    let env: BTreeMap<&str, &str> =
        finished.stdout.split_terminator('\0').map(|e| e.split_once('=').unwrap()).collect();
    assert_eq!(env["OCF_RESKEY_text"], value);
    assert_eq!(env["HA_RSCTMP"], "/x");
    assert!(env["PATH"].contains("/usr/sbin") && env.contains_key("LANG"));
    assert_eq!(env.len(), 4, "{env:?}");
}

#[tokio::test]
async fn standard_input_arrives_whole_or_is_empty() {
    let text = "line\n".repeat(100_000);
    let counted = Invocation { stdin: Some(text.clone()), ..shell("wc -c", LONG) };
    assert_eq!(ended(counted).await.stdout.trim(), text.len().to_string());
    let ignored = Invocation { stdin: Some(text), ..shell("exit 3", LONG) };
    assert_eq!(ended(ignored).await.exit, Exit::Code(3));
    assert_eq!(ended(shell("cat; echo eof", LONG)).await.stdout, "eof\n");
}

#[tokio::test]
async fn a_killed_invocation_answers_once_and_leaves_nothing() {
    let (sender, mut answers) = mpsc::unbounded_channel();
    let runner = Runner::new(RunnerOptions::default(), sender);
    let scratch = Scratch::new();
    let pid = scratch.0.join("pid");
    runner.start(1, shell(&format!("echo $$ > {}; sleep 60 & wait", pid.display()), LONG));
    until("the start", || fs::read_to_string(&pid).is_ok_and(|text| text.ends_with('\n'))).await;
    runner.kill(&1);
    runner.kill(&1);
    runner.kill(&2);
    let (key, finished) = answers.recv().await.unwrap();
    assert_eq!((key, finished.exit), (1, Exit::Cancelled));
    assert_eq!(runner.running(), 0);
    let pid = fs::read_to_string(&pid).unwrap();
    assert!(!Path::new(&format!("/proc/{}", pid.trim())).exists(), "no zombie may remain");
    assert!(answers.try_recv().is_err());
}

#[tokio::test]
async fn too_many_invocations_and_used_names_are_refused_not_queued() {
    let (sender, mut answers) = mpsc::unbounded_channel();
    let runner = Runner::new(RunnerOptions { limit: 2, ..RunnerOptions::default() }, sender);
    let mark = format!("killed-at-once-{}", std::process::id());
    for key in [1, 2, 3, 1] {
        runner.start(key, shell(&format!("sleep 60; echo {mark}"), LONG));
    }
    for expected in [3, 1] {
        let (key, finished) = answers.recv().await.unwrap();
        assert_eq!(key, expected);
        assert!(matches!(finished.exit, Exit::NotStarted(StartError::Other(_))));
    }
    runner.kill_all();
    for _ in 0..2 {
        assert_eq!(answers.recv().await.unwrap().1.exit, Exit::Cancelled);
    }
    // A result means that the first process of the invocation has ended. A child that it was just creating was killed
    // with it, but its command line may remain visible for a moment.
    let is_left = || {
        let processes = fs::read_dir("/proc").unwrap();
        let mut lines = processes.filter_map(|entry| fs::read(entry.unwrap().path().join("cmdline")).ok());
        lines.any(|line| line.windows(mark.len()).any(|window| window == mark.as_bytes()))
    };
    until("the end of invocations that were killed while they were started", || !is_left()).await;
}

#[tokio::test]
async fn many_invocations_at_once_all_answer() {
    let (sender, mut answers) = mpsc::unbounded_channel();
    let runner = Runner::new(RunnerOptions::default(), sender);
    for key in 0..100 {
        runner.start(key, shell(&format!("echo {key}; exit {}", key % 7), LONG));
    }
    for _ in 0..100 {
        let (key, finished) = answers.recv().await.unwrap();
        assert_eq!((finished.exit, finished.stdout), (Exit::Code(key % 7), format!("{key}\n")));
    }
    assert_eq!(runner.running(), 0);
}

#[tokio::test]
async fn what_a_start_line_leaves_running_ends_with_its_stop_line() {
    let scratch = Scratch::new();
    let (notes, _) = InvocationRecords::open(&scratch.0.join("invocations")).unwrap();
    let options = RunnerOptions { notes: Some(notes), ..RunnerOptions::default() };
    let resource = ResourceId::new("tunnel").unwrap();
    let line = |line: &str, lasting: LeftoverPolicy| Invocation { lasting, ..shell(line, LONG) };
    let background = "setsid sleep 1000 >/dev/null 2>&1 & echo $!";
    let kept = run(line(background, LeftoverPolicy::Kept(resource.clone())), &options).await;
    assert_eq!(kept.exit, Exit::Code(0), "{}", kept.stderr);
    let pid = kept.stdout.trim();
    assert_eq!(
        run(line("exit 1", LeftoverPolicy::Ended(resource.clone(), &[0..=0])), &options).await.exit,
        Exit::Code(1)
    );
    assert!(is_alive(pid), "a failed stop must not kill anything");
    assert_eq!(run(line("true", LeftoverPolicy::Ended(resource, &[0..=0])), &options).await.exit, Exit::Code(0));
    assert!(!is_alive(pid));
}

#[tokio::test]
async fn orphans_outside_the_control_group_end_with_the_stop_also_after_a_timeout() {
    let scratch = Scratch::new();
    let (notes, _) = InvocationRecords::open(&scratch.0.join("invocations")).unwrap();
    let options = RunnerOptions { notes: Some(notes), ..RunnerOptions::default() };
    let resource = ResourceId::new("server").unwrap();
    // Without the right to use control groups, the process stays where it is.
    let escape =
        "(setsid sleep 1000 >/dev/null 2>&1 & echo $!; echo $! >$(findmnt -fnt cgroup2 -o TARGET)/cgroup.procs)";
    for (rest, exit) in [("true", Exit::Code(0)), ("kill -9 $$", Exit::Signal(9)), ("sleep 60", Exit::TimedOut)] {
        let start = shell(&format!("{escape}; {rest}"), Duration::from_secs(3));
        let started = run(Invocation { lasting: LeftoverPolicy::Kept(resource.clone()), ..start }, &options).await;
        let is_running = || fs::read(format!("/proc/{}/cmdline", started.stdout.trim())).is_ok_and(|it| !it.is_empty());
        assert_eq!(started.exit, exit);
        until("the server", is_running).await;
        let lasting = LeftoverPolicy::Ended(resource.clone(), &[0..=0]);
        assert_eq!(run(Invocation { lasting, ..shell("true", LONG) }, &options).await.exit, Exit::Code(0));
        assert!(!is_running(), "{rest}");
    }
}

#[tokio::test]
async fn the_commands_of_a_signal_handler_may_finish() {
    let scratch = Scratch::new();
    let (notes, _) = InvocationRecords::open(&scratch.0.join("invocations")).unwrap();
    let options = RunnerOptions { notes: Some(notes), ..RunnerOptions::default() };
    let resource = ResourceId::new("server").unwrap();
    let server = |time| {
        format!("(trap 'trap : TERM; sh -c \"sleep {time}; : >done{time}\"' TERM; sleep 60 & : >ready{time}; wait) &")
    };
    let start = shell(&format!("cd {}; {} {} sleep 0.5", scratch.0.display(), server(1), server(2)), LONG);
    run(Invocation { lasting: LeftoverPolicy::Kept(resource.clone()), ..start }, &options).await;
    until("the handlers", || ["ready1", "ready2"].iter().all(|it| scratch.0.join(it).exists())).await;
    run(Invocation { lasting: LeftoverPolicy::Ended(resource, &[0..=0]), ..shell("true", LONG) }, &options).await;
    assert!(scratch.0.join("done1").exists() && scratch.0.join("done2").exists());
}

#[tokio::test]
async fn a_job_is_killed_with_the_processes_that_have_left_its_group() {
    let scratch = Scratch::new();
    let (notes, _) = InvocationRecords::open(&scratch.0.join("invocations")).unwrap();
    let options = RunnerOptions { notes: Some(notes), ..RunnerOptions::default() };
    let line = shell("timeout 60 sh -c 'echo $$; exec sleep 60'; true", Duration::from_secs(3));
    let pid = run(Invocation { lasting: LeftoverPolicy::KilledWithIt, ..line }, &options).await.stdout;
    let command = fs::read(format!("/proc/{}/cmdline", pid.trim().parse::<u32>().unwrap()));
    assert_eq!(command.unwrap_or_default(), b"");
}

#[tokio::test]
async fn a_job_gets_sigterm_at_its_timeout() {
    let scratch = Scratch::new();
    let (notes, _) = InvocationRecords::open(&scratch.0.join("invocations")).unwrap();
    let options = RunnerOptions { notes: Some(notes), ..RunnerOptions::default() };
    let line = shell("trap 'sleep 0.3; echo cleaned' TERM; sleep 60", Duration::from_secs(3));
    let finished = run(Invocation { lasting: LeftoverPolicy::KilledWithIt, ..line }, &options).await;
    assert_eq!((finished.exit, finished.stdout.trim()), (Exit::TimedOut, "cleaned"));
}

#[tokio::test]
async fn a_program_outlasts_its_shell_after_sigterm_until_the_grace_period_ends() {
    let (short, endless) = ("sleep 0.3; echo cleaned; exit", "sleep 60");
    for (handler, grace, is_cut) in [(short, LONG, false), (endless, LONG, true), (endless, LONG / 100, false)] {
        let (scratch, (done, mut results)) = (Scratch::new(), mpsc::unbounded_channel());
        let (runner, ready) = (Runner::new(RunnerOptions::default(), done), scratch.0.join("ready"));
        let program = format!("trap '{handler}' TERM; touch {}; while :; do sleep 0.1; done", ready.display());
        runner.start((), shell(&format!("sh -c \"{program}\"; true"), LONG));
        until("the handler", || ready.exists()).await;
        runner.terminate(&(), grace);
        if is_cut {
            runner.kill(&());
        }
        let ((), result) = results.recv().await.unwrap();
        assert!(result.exit == Exit::Cancelled && result.elapsed < LONG / 2, "{result:?}");
        assert_eq!(result.stdout.contains("cleaned"), handler == short, "{result:?}");
    }
}

#[tokio::test]
async fn a_program_gets_its_grace_period_before_its_start_is_reported() {
    // The runner finds the start and the request at the same time, and takes them in random order.
    for _ in 0..12 {
        let (scratch, (done, mut results)) = (Scratch::new(), mpsc::unbounded_channel());
        let (runner, ready) = (Runner::new(RunnerOptions::default(), done), scratch.0.join("ready"));
        let program = format!("trap 'echo cleaned; exit' TERM; touch {}; while :; do sleep 0.1; done", ready.display());
        runner.start((), shell(&program, LONG));
        let deadline = Instant::now() + LONG;
        while !ready.exists() {
            assert!(Instant::now() < deadline, "the program did not start");
            tokio::task::yield_now().await;
            // This blocks the runner, as a busy host would.
            std::thread::sleep(Duration::from_millis(100));
        }
        runner.terminate(&(), LONG);
        let ((), result) = results.recv().await.unwrap();
        assert_eq!((result.exit, result.stdout.trim()), (Exit::Cancelled, "cleaned"));
    }
}

#[tokio::test]
async fn an_invocation_that_nobody_waits_for_any_more_does_nothing_behind_their_back() {
    let scratch = Scratch::new();
    let late = scratch.0.join("late");
    let invocation = shell(&format!("sleep 0.2; touch {}; sleep 1000", late.display()), LONG);
    let given_up = tokio::time::timeout(Duration::from_millis(100), run(invocation, &RunnerOptions::default())).await;
    assert!(given_up.is_err());
    tokio::time::sleep(Duration::from_millis(400)).await;
    assert!(!late.exists());
}

#[tokio::test]
#[ignore = "needs root, and a kernel that reports pressure"]
async fn a_machine_without_time_left_says_so() {
    let (strained, mut receiver) = mpsc::unbounded_channel();
    watch_pressure(&strained);
    // The test program may end before the runner has killed the loops.
    let busy = "for i in $(seq $((4 * $(nproc)))); do timeout --foreground 10 sh -c 'while :; do :; done' & done; wait";
    let busy = tokio::spawn(async move { run(shell(busy, Duration::from_secs(10)), &RunnerOptions::default()).await });
    assert_eq!(tokio::time::timeout(Duration::from_secs(9), receiver.recv()).await, Ok(Some(Duration::from_secs(3))));
    busy.abort();
}

#[tokio::test]
async fn starting_a_program_costs_milliseconds() {
    // About one millisecond on an idle host. On a busy host, some starts may take longer, but not all.
    let mut fastest = Duration::MAX;
    for _ in 0..1000 {
        let finished = ended(invocation(Path::new("/bin/true"), LONG)).await;
        assert_eq!(finished.exit, Exit::Code(0));
        fastest = fastest.min(finished.elapsed);
        if fastest < Duration::from_millis(50) {
            return println!("/bin/true took {fastest:?}");
        }
    }
    panic!("the fastest of 1000 starts took {fastest:?}");
}

#[tokio::test]
async fn a_program_gets_the_secrets_that_its_invocation_refers_to_and_nobody_reads_them_in_its_output() {
    let scratch = Scratch::new();
    let kept = file(&scratch, "bmc", "hunter 22 \n", 0o600);
    let reference = format!("${{file:{}}}", kept.display());
    let asking = || Invocation {
        env: [("WORD".to_owned(), "${command:echo from-the-safe}".to_owned())].into(),
        stdin: Some(format!("ip=10.0.0.1\npassword={reference}\nplain=${{HOME}}\n")),
        ..shell("cat; echo $WORD; [ \"$WORD\" = from-the-safe ] && echo known", LONG)
    };
    let finished = ended(asking()).await;
    assert_eq!(finished.stdout, "ip=10.0.0.1\npassword=\"***\"\nplain=${HOME}\n***\nknown\n");
    // If a secret is missing, its last known value is used: a fence device must work even then.
    fs::remove_file(&kept).unwrap();
    assert_eq!(ended(asking()).await.stdout, finished.stdout);
    // A read that hangs, as on a dead file server, uses at most a quarter of the timeout, and no time at the next
    // attempt.
    assert!(std::process::Command::new("mkfifo").arg(&kept).status().unwrap().success());
    let hanging = Invocation { timeout: Duration::from_secs(2), ..asking() };
    for most in [1500, 400] {
        let again = ended(hanging.clone()).await;
        assert_eq!(again.stdout, finished.stdout);
        assert!(again.elapsed < Duration::from_millis(most), "{:?}", again.elapsed);
    }
    // Writing to the pipe ends the read that hangs.
    fs::write(&kept, "").unwrap();
    let never_read = Invocation { stdin: Some("a=${file:/nowhere/at/all}\n".to_owned()), ..shell("cat", LONG) };
    // `Forbidden` would mean that a service cannot run here.
    let Exit::NotStarted(StartError::Other(why)) = ended(never_read).await.exit else {
        panic!("the invocation was started")
    };
    assert!(why.starts_with("cannot read the secret ${file:/nowhere/at/all}: No such file"), "{why}");
}
