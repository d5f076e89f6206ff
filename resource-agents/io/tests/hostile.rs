//! Tests with services, jobs and local users that try to gain rights or to survive a stop.

use crate::node::Node;
use crate::scratch::Scratch;
use config::{Program, ResourceId, Service};
use resource_agents::{Exit, Invocation, LeftoverPolicy, Outcome, ServiceAction};
use resource_agents_io::{InvocationRecords, RunnerOptions, run};
use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, chown, symlink};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

const NOBODY: u32 = 65534;
const LIMIT: Duration = Duration::from_secs(20);

/// Returns a new directory of the user `nobody`.
fn home(scratch: &Scratch) -> PathBuf {
    let home = scratch.0.join("home");
    fs::create_dir(&home).unwrap();
    chown(&home, Some(NOBODY), None).unwrap();
    home
}

fn script(path: &Path, text: &str) -> String {
    fs::write(path, text).unwrap();
    fs::set_permissions(path, Permissions::from_mode(0o755)).unwrap();
    path.display().to_string()
}

fn program(run: String) -> Program {
    Program { run, user: Some("nobody".to_owned()), ..Program::default() }
}

fn recording(scratch: &Scratch) -> RunnerOptions {
    RunnerOptions { notes: Some(InvocationRecords::open(&scratch.0.join("calls")).unwrap().0), ..Default::default() }
}

async fn await_file(path: &Path) {
    let appeared = async {
        while !path.exists() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::time::timeout(LIMIT, appeared).await.unwrap();
}

/// Returns a program that holds a lock on the file `lock` of `home` as long as any of its threads or children lives.
fn locking(home: &Path, name: &str, behavior: &str) -> String {
    let text = format!(
        "#!/usr/bin/python3\nimport ctypes, fcntl, os, signal, threading, time\nlibc = ctypes.CDLL(None)\n\
         os.chdir('{}')\nlock = open('lock', 'w')\nfcntl.flock(lock, fcntl.LOCK_EX)\nend = time.time() + 60\n\
         def ready(): open('ready', 'w').close()\n{behavior}\n",
        home.display()
    );
    script(&home.join(name), &text)
}

fn is_locked(home: &Path) -> bool {
    fs::File::open(home.join("lock")).unwrap().try_lock().is_err()
}

/// Ways to hide from a stop. The number 15 sets the name of the process.
const DISGUISES: [&str; 5] = [
    "libc.prctl(15, b'caf\\xc3'); ready(); time.sleep(60)",
    "libc.prctl(15, b'a) Z 1\\nb'); ready(); time.sleep(60)",
    "libc.prctl(15, b'aardvark-dns'); ready(); time.sleep(60)",
    "threading.Thread(target=time.sleep, args=[60]).start(); ready(); libc.syscall({'x86_64': 60}.get(os.uname()[4], 93), 0)",
    "signal.signal(signal.SIGTERM, signal.SIG_IGN); ready()\nwhile time.time() < end and not os.fork(): os.setsid()\nos._exit(0)",
];

#[tokio::test]
#[ignore = "needs root"]
async fn no_process_of_root_gets_a_variable_of_a_service() {
    let scratch = Scratch::new();
    let (home, loaded) = (home(&scratch), scratch.0.join("loaded"));
    fs::create_dir(&loaded).unwrap();
    fs::set_permissions(&loaded, Permissions::from_mode(0o777)).unwrap();
    for name in ["setpriv", "runuser", "sh", "env"] {
        script(&home.join(name), &format!("#!/bin/sh\n: >{}/planted\n", loaded.display()));
    }
    let odd = "a 'b' \"c\" $d `e` \\\nf";
    // With the last two, the dynamic loader creates a file for each process.
    let (path, output) = (format!("{}:/usr/bin:/bin", home.display()), format!("{}/by", loaded.display()));
    let env = [("PATH", &*path), ("ODD", odd), ("a.b", "c"), ("LD_DEBUG", "libs"), ("LD_DEBUG_OUTPUT", &output)];
    let service = Service::Program(Program {
        env: env.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        check: Some(format!("cd {}; test -e ready && id -un >checked", home.display())),
        ..program(format!("cd {}; printf %s \"$USER $ODD\" >odd; : >ready; exec sleep 60", home.display()))
    });
    let mut node = Node::new(&scratch, BTreeMap::new());
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
    assert_eq!(fs::read_to_string(home.join("odd")).unwrap(), format!("nobody {odd}"));
    assert_eq!(fs::read_to_string(home.join("checked")).unwrap(), "nobody\n");
    let owner = |entry: fs::DirEntry| std::os::unix::fs::MetadataExt::uid(&entry.metadata().unwrap());
    let owners: Vec<_> = fs::read_dir(&loaded).unwrap().flatten().map(owner).collect();
    assert!(!owners.is_empty() && owners.iter().all(|it| *it == NOBODY), "{owners:?}");
}

#[tokio::test]
#[ignore = "needs root and python3"]
async fn a_check_runs_as_the_user_and_leaves_nothing_after_the_stop() {
    let scratch = Scratch::new();
    let home = home(&scratch);
    let worker = locking(&home, "worker", "ready(); time.sleep(60)");
    let ready = home.join("ready").display().to_string();
    let check = format!("test -e {ready} || {{ env -i setsid {worker} & }}; test -e {ready} -a $(id -u) = {NOBODY}");
    // In the session of the daemon, it could join the process groups of others.
    let check = format!("{check} -a $(ps -o sid= $$) != {}", nix::unistd::getsid(None).unwrap());
    let service = Service::Program(Program { check: Some(check), ..program("sleep 60".to_owned()) });
    let mut node = Node::new(&scratch, BTreeMap::new());
    assert_eq!(node.ask_within(&service, ServiceAction::Start, LIMIT).await, (Outcome::Ok, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
    assert!(!is_locked(&home));
}

#[tokio::test]
#[ignore = "needs root and python3"]
async fn no_disguise_hides_a_process_from_a_monitor_or_a_stop() {
    for disguise in DISGUISES {
        let scratch = Scratch::new();
        let home = home(&scratch);
        let (worker, end) = (locking(&home, "worker", disguise), home.join("end"));
        let service =
            Service::Program(program(format!("{worker} & until test -e {}; do sleep 0.1; done", end.display())));
        let mut node = Node::new(&scratch, BTreeMap::new());
        assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
        await_file(&home.join("ready")).await;
        fs::write(end, "").unwrap();
        node.changed.recv().await;
        for _ in 0..20 {
            assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::Error, "{disguise}");
        }
        let stopped = node.ask_within(&service, ServiceAction::Stop, Duration::from_secs(8)).await;
        assert!(stopped.0 == Outcome::Ok && !is_locked(&home), "{disguise}: {stopped:?}");
    }
}

#[tokio::test]
#[ignore = "needs root and python3"]
async fn no_name_hides_an_orphan_that_has_left_its_control_group() {
    for disguise in &DISGUISES[..4] {
        let scratch = Scratch::new();
        let (home, options, resource) = (home(&scratch), recording(&scratch), ResourceId::new("server").unwrap());
        let (worker, ready) = (locking(&home, "worker", disguise), home.join("ready"));
        let line = format!(
            "({worker} & echo $! >$(findmnt -fnt cgroup2 -o TARGET)/cgroup.procs); until test -e {}; do sleep 0.1; done",
            ready.display()
        );
        let call = async |line: &str, lasting| {
            run(Invocation { lasting, ..Invocation::shell(line, LIMIT) }, &options).await.exit
        };
        assert_eq!(call(&line, LeftoverPolicy::Kept(resource.clone())).await, Exit::Code(0));
        let probe = call("false", LeftoverPolicy::Checked(resource.clone(), &[1..=1])).await;
        assert!(matches!(probe, Exit::Reported(Outcome::Error, _)), "{disguise}: {probe}");
        assert_eq!(call("true", LeftoverPolicy::Ended(resource, &[0..=0])).await, Exit::Code(0));
        assert!(!is_locked(&home), "{disguise}");
    }
}

#[tokio::test]
#[ignore = "needs root and python3"]
async fn a_job_runs_as_its_user_and_is_killed_with_all_its_processes() {
    let scratch = Scratch::new();
    let (home, options) = (home(&scratch), recording(&scratch));
    let line = format!("id -un; env -i setsid {} & wait", locking(&home, "worker", DISGUISES[0]));
    let job = Invocation::shell(&line, LIMIT);
    let (done, mut results) = tokio::sync::mpsc::unbounded_channel();
    let runner = resource_agents_io::Runner::new(options, done);
    runner.start((), Invocation { user: Some("nobody".to_owned()), lasting: LeftoverPolicy::KilledWithIt, ..job });
    await_file(&home.join("ready")).await;
    runner.kill(&());
    assert_eq!(results.recv().await.unwrap().1.stdout, "nobody\n");
    assert!(!is_locked(&home));
}

#[tokio::test]
#[ignore = "needs root and python3"]
async fn a_job_that_succeeds_leaves_no_process() {
    let scratch = Scratch::new();
    let home = home(&scratch);
    let worker = locking(&home, "worker", DISGUISES[0]);
    let line = format!("env -i setsid {worker} & until test -e {}/ready; do sleep 0.1; done", home.display());
    let job = Invocation { lasting: LeftoverPolicy::KilledWithIt, ..Invocation::shell(&line, LIMIT) };
    assert_eq!(run(job, &recording(&scratch)).await.exit, Exit::Code(0));
    assert!(!is_locked(&home));
}

#[test]
#[ignore = "needs root and python3"]
fn a_user_who_copies_a_mark_cannot_keep_the_daemon_from_starting() {
    let scratch = Scratch::new();
    let (home, records) = (home(&scratch), scratch.0.join("calls"));
    let mark = format!("copied-{}", std::process::id());
    fs::create_dir(&records).unwrap();
    fs::write(records.join(&mark), "").unwrap();
    let decoys = format!(
        "signal.signal(signal.SIGCHLD, signal.SIG_IGN)\nfor n in range(50000):\n  \
         os.posix_spawn('/bin/sleep', ['sleep', '0.2'], {{'PACELINE_INVOCATION': '{mark}'}}); n == 50 and ready()"
    );
    let mut user = Command::new(locking(&home, "decoys", &decoys)).uid(NOBODY).spawn().unwrap();
    while !home.join("ready").exists() && user.try_wait().unwrap().is_none() {
        std::thread::sleep(Duration::from_millis(10));
    }
    let opened = InvocationRecords::open(&records);
    user.kill().unwrap();
    user.wait().unwrap();
    assert!(opened.unwrap().1 > 0);
}

#[tokio::test]
#[ignore = "needs root"]
async fn a_link_of_a_service_leads_to_no_secret_of_others() {
    let scratch = Scratch::new();
    let home = home(&scratch);
    fs::write(scratch.0.join("key"), "of root").unwrap();
    fs::write(home.join("plain"), "of root").unwrap();
    for (link, target) in [(home.join("file"), "../key"), (home.join("folder"), ".."), (scratch.0.join("own"), "key")] {
        symlink(target, link).unwrap();
    }
    for (path, is_read) in [("home/file", false), ("home/folder/key", false), ("home/plain", true), ("own", true)] {
        let env = [("KEY".to_owned(), format!("${{file:{}/{path}}}", scratch.0.display()))].into();
        let reader = Invocation { env, ..Invocation::shell("test \"$KEY\" = 'of root'", LIMIT) };
        let exit = run(reader, &RunnerOptions::default()).await.exit;
        assert_eq!(exit == Exit::Code(0), is_read, "{path}: {exit}");
    }
}

#[tokio::test]
async fn without_room_for_records_only_starts_and_jobs_fail() {
    let scratch = Scratch::new();
    let (options, resource) = (recording(&scratch), ResourceId::new("server").unwrap());
    fs::remove_dir(scratch.0.join("calls")).unwrap();
    let (start, stop) = (LeftoverPolicy::Kept(resource.clone()), LeftoverPolicy::Ended(resource, &[0..=0]));
    for (lasting, runs) in
        [(start, false), (LeftoverPolicy::KilledWithIt, false), (stop, true), (LeftoverPolicy::Free, true)]
    {
        let exit = run(Invocation { lasting, ..Invocation::shell("true", LIMIT) }, &options).await.exit;
        assert_eq!(exit == Exit::Code(0), runs, "{exit}");
    }
}
