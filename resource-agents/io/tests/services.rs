//! Tests of programs and addresses without an agent.

use config::{Program, Service, ServiceAddress};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use resource_agents::{Outcome, ServiceAction};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};
use tokio::signal::unix::{SignalKind, signal};

use crate::node::{Node, name};
use crate::scratch::Scratch;

fn program(run: &str) -> Service {
    Service::Program(Program { run: run.to_owned(), ..Program::default() })
}

fn incarnations(pid: &str) -> bool {
    let stat = fs::read_to_string(format!("/proc/{}/stat", pid.trim())).unwrap_or_default();
    !stat.is_empty() && !stat.contains(") Z ")
}

async fn read(path: &Path) -> String {
    loop {
        match fs::read_to_string(path) {
            Ok(text) if text.ends_with('\n') => return text.trim().to_owned(),
            _ => tokio::time::sleep(Duration::from_millis(5)).await,
        }
    }
}

#[tokio::test]
async fn a_program_is_started_watched_and_ended_with_all_that_it_started() {
    let scratch = Scratch::new();
    let child = scratch.0.join("child");
    // The child has a session of its own and ignores SIGTERM.
    let run = format!(
        "setsid sh -c 'trap \"\" TERM; echo $$ >{}; while :; do sleep 1; done' & exec sleep 1000",
        child.display()
    );
    let service = program(&run);
    let mut node = Node::new(&scratch, BTreeMap::new());
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);
    assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
    assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok, "the program is already running");
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::Ok);
    let child = read(&child).await;
    assert!(incarnations(&child));
    let stopped = node.ask_within(&service, ServiceAction::Stop, Duration::from_secs(4)).await;
    assert_eq!(stopped, (Outcome::Ok, String::new()));
    assert!(!incarnations(&child), "it is killed despite ignoring SIGTERM and its own session");
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);
    assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok, "there is nothing to stop");
}

#[tokio::test]
async fn the_end_of_a_program_is_reported_within_milliseconds_and_with_its_reason() {
    let scratch = Scratch::new();
    let pid = scratch.0.join("pid");
    let service = program(&format!("echo $$ >{}; exec sleep 1000", pid.display()));
    let mut node = Node::new(&scratch, BTreeMap::new());
    assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
    let main = read(&pid).await;
    let began = Instant::now();
    kill(Pid::from_raw(main.parse().unwrap()), Signal::SIGKILL).unwrap();
    assert_eq!(node.changed.recv().await, Some(name()));
    println!("reported after {:?}", began.elapsed());
    let (outcome, why) = node.ask(&service, ServiceAction::Check).await;
    assert_eq!((outcome, why.as_str()), (Outcome::NotRunning, "killed by signal 9"));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
}

#[tokio::test]
async fn the_next_incarnation_of_a_daemon_knows_its_programs_again() {
    let scratch = Scratch::new();
    let pid = scratch.0.join("pid");
    let service = program(&format!("echo $$ >{}; exec sleep 1000", pid.display()));
    let mut node = Node::new(&scratch, BTreeMap::new());
    assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
    let main = read(&pid).await;
    drop(node);
    let mut node = Node::new(&scratch, BTreeMap::new());
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::Ok);
    assert!(incarnations(&main), "the process was not restarted");
    kill(Pid::from_raw(main.parse().unwrap()), Signal::SIGKILL).unwrap();
    assert_eq!(node.changed.recv().await, Some(name()));
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);
    assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
    assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
}

#[tokio::test]
async fn what_cannot_be_looked_at_is_not_taken_for_stopped() {
    let scratch = Scratch::new();
    // A directory in place of the record cannot be read.
    fs::create_dir_all(scratch.0.join("services/worker")).unwrap();
    let mut node = Node::new(&scratch, BTreeMap::new());
    for action in [ServiceAction::Check, ServiceAction::Stop] {
        let (outcome, why) = node.ask(&program("sleep 1000"), action).await;
        assert_eq!(outcome, Outcome::Error, "{action:?}: {why}");
    }
}

#[tokio::test]
async fn a_program_that_cannot_run_says_why() {
    let scratch = Scratch::new();
    let mut node = Node::new(&scratch, BTreeMap::new());
    let (outcome, why) = node.ask(&program("/no/such/program --now"), ServiceAction::Start).await;
    assert_eq!(outcome, Outcome::NotInstalled, "{why}");
    let (outcome, why) = node.ask(&program("exit 3"), ServiceAction::Start).await;
    assert_eq!(outcome, Outcome::Error);
    assert!(why.contains("exit status 3"), "{why}");
    let stranger = Program { run: "sleep 9".to_owned(), user: Some("nobody-here".to_owned()), ..Program::default() };
    let (outcome, why) = node.ask(&Service::Program(stranger), ServiceAction::Start).await;
    assert_eq!((outcome, why.as_str()), (Outcome::NotInstalled, "this node has no user nobody-here"));
    assert_eq!(node.ask(&program("exit 3"), ServiceAction::Check).await.0, Outcome::NotRunning, "no state remains");
}

#[tokio::test]
#[ignore = "needs root"]
async fn a_program_has_its_user_its_environment_and_its_check() {
    let scratch = Scratch::new();
    let reported = scratch.0.join("told");
    fs::write(&reported, "").unwrap();
    nix::unistd::chown(&reported, Some(65534.into()), None).unwrap();
    fs::set_permissions(&scratch.0, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    let run = format!("echo $(id -un) $MODE $PACELINE_RESOURCE >{}; exec sleep 1000", reported.display());
    let check = format!("test ! -e {}", scratch.0.join("ill").display());
    let service = Service::Program(Program {
        run,
        user: Some("nobody".to_owned()),
        env: [("MODE".to_owned(), "live".to_owned())].into(),
        check: Some(check),
    });
    let mut node = Node::new(&scratch, BTreeMap::new());
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    assert_eq!(read(&reported).await, "nobody live worker");
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::Ok);
    fs::write(scratch.0.join("ill"), "").unwrap();
    let (outcome, why) = node.ask(&service, ServiceAction::Check).await;
    assert_eq!(outcome, Outcome::Error);
    assert!(why.contains("check failed (exit code 1)"), "{why}");
    assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
}

#[tokio::test]
async fn a_program_has_started_when_its_check_succeeds() {
    let scratch = Scratch::new();
    let (ready, pid) = (scratch.0.join("ready"), scratch.0.join("pid"));
    let with_check = |run: String| {
        let check = Some(format!("test -e {}", ready.display()));
        Service::Program(Program { run, check, ..Program::default() })
    };
    let mut node = Node::new(&scratch, BTreeMap::new());
    let slow = with_check(format!("sleep 0.5; touch {}; exec sleep 1000", ready.display()));
    assert_eq!(node.ask(&slow, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    assert!(ready.exists(), "the start waits for the check");
    assert_eq!(node.ask(&slow, ServiceAction::Stop).await.0, Outcome::Ok);

    fs::remove_file(&ready).unwrap();
    let never = with_check(format!("echo $$ >{}; exec sleep 1000", pid.display()));
    let (outcome, why) = node.ask_within(&never, ServiceAction::Start, Duration::from_secs(1)).await;
    assert_eq!(outcome, Outcome::TimedOut);
    assert!(why.contains("not ready within 1s") && why.contains("exit code 1"), "{why}");
    assert_eq!(node.ask(&never, ServiceAction::Stop).await.0, Outcome::Ok);
    assert!(!incarnations(&read(&pid).await), "a stop ends the program that was never ready");

    // The start times out during the second check.
    let check = Some(format!("mkdir {} || sleep 10; exit 4", ready.display()));
    let late = Service::Program(Program { run: "sleep 1000".to_owned(), check, ..Program::default() });
    let (_, why) = node.ask_within(&late, ServiceAction::Start, Duration::from_secs(4)).await;
    assert!(why.contains("exit code 4") && why.contains("last check timed out"), "{why}");
    assert_eq!(node.ask(&late, ServiceAction::Stop).await.0, Outcome::Ok);

    // The program ends while its check runs.
    let (run, check) = ("sleep 0.4; exit 3".to_owned(), Some("sleep 0.8; false".to_owned()));
    let ends = Service::Program(Program { run, check, ..Program::default() });
    let (outcome, why) = node.ask(&ends, ServiceAction::Start).await;
    assert_eq!((outcome, why.as_str()), (Outcome::Error, "ended before its check succeeded: exit status 3"));
}

/// A network link from this host to another one, which is a network namespace.
struct Cable {
    peer: String,
    here: String,
}

impl Cable {
    fn new() -> Cable {
        let cable = Cable { peer: format!("plt{}", std::process::id()), here: format!("plt{}", std::process::id()) };
        let Cable { peer, here } = &cable;
        ip(&format!("netns add {peer}"));
        ip(&format!("link add {here} type veth peer name eth0 netns {peer}"));
        for address in ["198.51.100.1/24", "2001:db8:51::1/64"] {
            ip(&format!("addr add {address} dev {here} nodad"));
        }
        ip(&format!("link set {here} up"));
        for address in ["198.51.100.2/24", "2001:db8:51::2/64"] {
            ip(&format!("-n {peer} addr add {address} dev eth0 nodad"));
        }
        ip(&format!("-n {peer} link set eth0 up"));
        cable
    }

    /// Returns `true` if the host with this address replies. Nothing listens on the port, so it refuses the connection.
    fn reaches(&self, address: &str) -> bool {
        let connect = format!("exec 3<>/dev/tcp/{address}/9");
        let tried = ["netns", "exec", &self.peer, "timeout", "1", "bash", "-c", &connect];
        let output = Command::new("ip").args(tried).output().unwrap();
        String::from_utf8_lossy(&output.stderr).contains("refused")
    }
}

impl Drop for Cable {
    fn drop(&mut self) {
        ip(&format!("netns delete {}", self.peer));
    }
}

/// A third host on a [`Cable`], which has an address of this one.
struct Successor(String);

impl Successor {
    const MAC: &str = "02:00:00:00:00:51";

    fn new(Cable { peer, .. }: &Cable, address: &str) -> Successor {
        let host = format!("{peer}s");
        ip(&format!("netns add {host}"));
        ip(&format!("-n {peer} link add link eth0 name third address {} netns {host} type macvlan", Successor::MAC));
        ip(&format!("-n {host} link set third up"));
        ip(&format!("-n {host} addr add {address}/{} dev third nodad", if address.contains(':') { 64 } else { 24 }));
        Successor(host)
    }
}

impl Drop for Successor {
    fn drop(&mut self) {
        ip(&format!("-n {} link delete third", self.0));
        ip(&format!("netns delete {}", self.0));
    }
}

fn ip(arguments: &str) -> String {
    let output = Command::new("ip").args(arguments.split_whitespace()).output().unwrap();
    assert!(output.status.success(), "ip {arguments}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Returns a runtime whose blocking threads get SIGCHLD every millisecond, as in a daemon whose agents end.
fn interrupted_runtime() -> tokio::runtime::Runtime {
    let interrupt = || {
        let id = nix::unistd::gettid();
        // The kernel prefers the thread whose ID is given.
        std::thread::spawn(move || {
            while kill(id, Signal::SIGCHLD).is_ok() {
                std::thread::sleep(Duration::from_millis(1));
            }
        });
    };
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().on_thread_start(interrupt).build().unwrap();
    // Without a handler, the signal interrupts nothing.
    runtime.block_on(async { drop(signal(SignalKind::child()).unwrap()) });
    runtime
}

#[test]
#[ignore = "needs root"]
fn an_address_is_reached_at_once_and_gone_after_a_stop() {
    interrupted_runtime().block_on(start_and_stop_addresses());
}

async fn start_and_stop_addresses() {
    let (scratch, cable) = (Scratch::new(), Cable::new());
    let mut node = Node::new(&scratch, BTreeMap::new());
    let address =
        |text: &str| Service::Address(ServiceAddress { ip: text.parse().unwrap(), prefix: None, interface: None });
    for (own, taken) in [("198.51.100.50", "198.51.100.2"), ("2001:db8:51::50", "2001:db8:51::2")] {
        let service = address(own);
        assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);
        // The neighbour remembers the host that had the address before.
        ip(&format!("-n {} neigh replace {own} lladdr 02:00:00:00:00:99 dev eth0 nud reachable", cable.peer));
        let began = Instant::now();
        assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
        let took = began.elapsed();
        // The announcement is a task of this thread.
        tokio::time::sleep(Duration::from_millis(300)).await;
        assert!(cable.reaches(own), "{own} was not announced");
        println!("{own}: started after {took:?}");
        assert!(took < Duration::from_secs(1), "{took:?}");
        assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::Ok);

        let (outcome, why) = node.ask(&address(taken), ServiceAction::Start).await;
        assert!(outcome == Outcome::Error && why.contains("is in use"), "{outcome:?} {why}");

        // An operator removes the address.
        while node.changed.try_recv().is_ok() {}
        let length = if own.contains(':') { 64 } else { 24 };
        ip(&format!("addr del {own}/{length} dev {}", cable.here));
        let reported = tokio::time::timeout(Duration::from_secs(5), node.changed.recv()).await;
        assert_eq!(reported.unwrap(), Some(name()));
        let (outcome, why) = node.ask(&service, ServiceAction::Check).await;
        assert!(outcome == Outcome::Degraded && why.contains("added again") && cable.reaches(own), "{why}");

        // An operator moves it to another host.
        ip(&format!("addr del {own}/{length} dev {}", cable.here));
        ip(&format!("-n {} addr add {own}/{length} dev eth0 nodad", cable.peer));
        assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);
        ip(&format!("-n {} addr del {own}/{length} dev eth0", cable.peer));
        assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);

        // The address has another prefix length, and can still be stopped.
        let length = if own.contains(':') { 128 } else { 32 };
        ip(&format!("addr add {own}/{length} dev {}", cable.here));
        assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
        assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
        assert!(!cable.reaches(own), "{own} is gone");

        // A client waits for a reply.
        assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
        let server = tokio::net::TcpListener::bind((own, 0)).await.unwrap();
        let read = format!("cat </dev/tcp/{own}/{}", server.local_addr().unwrap().port());
        let mut client = Command::new("ip");
        client.args(["netns", "exec", &cable.peer, "timeout", "5", "bash", "-c", &read]);
        let (client, _connection) = (std::thread::spawn(move || client.output()), server.accept().await);
        assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
        assert!(String::from_utf8_lossy(&client.join().unwrap().unwrap().stderr).contains("reset"), "{own}");

        // Another host has taken over the address while this one was paused.
        assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
        assert!(cable.reaches(own), "the neighbour learns this host");
        let successor = Successor::new(&cable, own);
        assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
        let deadline = Instant::now() + Duration::from_secs(3);
        while !ip(&format!("-n {} neigh show {own}", cable.peer)).contains(Successor::MAC) {
            assert!(Instant::now() < deadline, "the neighbour does not learn the successor of {own}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        drop(successor);
    }

    // A typing mistake: these addresses connect the host.
    for own in ["198.51.100.1", "2001:db8:51::1"] {
        let service = address(own);
        assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);
        let (outcome, why) = node.ask(&service, ServiceAction::Start).await;
        assert!(outcome == Outcome::NotConfigured && why.contains("belongs to this host"), "{outcome:?} {why}");
        assert_eq!(node.ask(&service, ServiceAction::Stop).await.0, Outcome::Ok);
        assert!(cable.reaches(own), "{own} stays");
    }

    let service = address("198.51.100.50");
    assert_eq!(node.ask(&service, ServiceAction::Start).await.0, Outcome::Ok);
    ip(&format!("-n {} link set eth0 down", cable.peer));
    // The kernel may take a second to change the state of an interface.
    let deadline = Instant::now() + Duration::from_secs(3);
    while node.ask(&service, ServiceAction::Check).await.0 == Outcome::Ok && Instant::now() < deadline {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let (outcome, why) = node.ask(&service, ServiceAction::Check).await;
    assert!(outcome == Outcome::Degraded && why.contains("has no link"), "{outcome:?} {why}");
    let elsewhere =
        ServiceAddress { ip: "192.0.2.1".parse().unwrap(), prefix: None, interface: Some("none".to_owned()) };
    let (outcome, why) =
        node.ask_within(&Service::Address(elsewhere), ServiceAction::Start, Duration::from_secs(2)).await;
    assert!(outcome == Outcome::Error && why.contains("this node has no interface none"), "{outcome:?} {why}");
}
