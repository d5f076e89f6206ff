//! Tests of containers on podman and docker.

use config::{Container, Engine, Service};
use nix::fcntl::{FcntlArg, fcntl};
use nix::libc::{F_UNLCK, F_WRLCK};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use resource_agents::{Outcome, ServiceAction};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::node::{Node, name};
use crate::scratch::Scratch;

/// Settings with which podman runs on any host: without systemd, and with low limits.
const PODMAN: &str = "[containers]\ndefault_ulimits = []\npids_limit = 0\n\
                      [engine]\nruntime = \"runc\"\nevents_logger = \"file\"\ncgroup_manager = \"cgroupfs\"\n";

/// Timeout for each step.
const TIME_LIMIT: Duration = Duration::from_secs(20);

/// A container engine and an image with a shell.
struct World {
    scratch: Scratch,
    engine: Engine,
    env: BTreeMap<String, String>,
    image: String,
    daemon: Option<Child>,
}

impl World {
    /// Returns the reason if the engine cannot be used.
    fn new(engine: Engine) -> Result<World, String> {
        if !nix::unistd::geteuid().is_root() {
            return Err("only root may manage containers of the cluster".to_owned());
        }
        let scratch = Scratch::new();
        let path = |name: &str| scratch.0.join(name).display().to_string();
        let image = format!("localhost/paceline-test:{}", std::process::id());
        let (mut env, mut daemon) = (BTreeMap::new(), None);
        match engine {
            Engine::Podman => {
                fs::write(path("containers.conf"), PODMAN).unwrap();
                env.insert("CONTAINERS_CONF".to_owned(), path("containers.conf"));
            }
            Engine::Docker => {
                let socket = format!("unix://{}", path("docker.sock"));
                let mut command = Command::new("dockerd");
                command.args(["--data-root", &path("data"), "--exec-root", &path("exec"), "--pidfile", &path("pid")]);
                // The network of this host must not change.
                command.args(["--bridge=none", "--iptables=false", "--ip6tables=false", "--storage-driver=vfs"]);
                command.args(["--host", &socket]).stdout(Stdio::null()).stderr(Stdio::null());
                daemon = Some(command.spawn().map_err(|error| format!("dockerd: {error}"))?);
                env.insert("DOCKER_HOST".to_owned(), socket);
            }
        }
        let world = World { scratch, engine, env, image, daemon };
        let began = Instant::now();
        while let Err(error) = world.call(&["ps"]) {
            if began.elapsed() > TIME_LIMIT {
                return Err(error);
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        world.make_image()?;
        Ok(world)
    }

    fn make_image(&self) -> Result<(), String> {
        let (busybox, root) = (Path::new("/bin/busybox"), self.scratch.0.join("image"));
        if !busybox.exists() {
            return Err("/bin/busybox is missing (apt install busybox-static)".to_owned());
        }
        fs::create_dir_all(root.join("bin")).map_err(|e| e.to_string())?;
        fs::copy(busybox, root.join("bin/busybox")).map_err(|e| e.to_string())?;
        for name in ["sh", "sleep", "test"] {
            std::os::unix::fs::symlink("busybox", root.join("bin").join(name)).map_err(|e| e.to_string())?;
        }
        let archive = self.scratch.0.join("image.tar").display().to_string();
        let tar = Command::new("tar").args(["-C", &root.display().to_string(), "-cf", &archive, "."]).status();
        assert!(tar.is_ok_and(|tar| tar.success()));
        self.call(&["import", &archive, &self.image]).map(drop)
    }

    /// Runs a command of the engine.
    fn call(&self, args: &[&str]) -> Result<String, String> {
        let program = self.engine.as_str();
        let ended = Command::new(program).args(args).envs(&self.env).output().map_err(|e| format!("{program}: {e}"))?;
        let text = String::from_utf8_lossy(if ended.status.success() { &ended.stdout } else { &ended.stderr });
        let text = text.trim().to_owned();
        if ended.status.success() { Ok(text) } else { Err(format!("{program} {}: {text}", args.join(" "))) }
    }

    fn node(&self) -> Node {
        Node::new(&self.scratch, self.env.clone())
    }

    fn container(&self) -> Container {
        Container {
            engine: self.engine,
            image: self.image.clone(),
            run: Some("trap 'exit 0' TERM; while :; do sleep 0.1; done".to_owned()),
            ports: Vec::new(),
            mounts: vec![format!("{}:/data", self.scratch.0.display())],
            env: [("MODE", "live"), ("API_TOKEN", "hunter2"), ("PATH", "/bin")]
                .map(|(name, value)| (name.to_owned(), value.to_owned()))
                .into(),
            check: Some("test ! -e /data/ill && test \"$MODE $API_TOKEN $PATH\" = 'live hunter2 /bin'".to_owned()),
            options: vec!["--network=none".to_owned()],
            ..Container::default()
        }
    }

    /// Returns the PID of the main process from the node's record.
    fn main(&self) -> i32 {
        let note = fs::read_to_string(self.scratch.0.join("services/worker")).unwrap();
        note.split(' ').nth(1).unwrap().parse().unwrap()
    }
}

impl Drop for World {
    fn drop(&mut self) {
        let _ = self.call(&["rm", "--force", &container_name()]);
        let _ = self.call(&["image", "rm", "--force", &self.image]);
        if let Some(daemon) = &mut self.daemon {
            let _ = kill(Pid::from_raw(i32::try_from(daemon.id()).unwrap()), Signal::SIGTERM);
            let _ = daemon.wait();
        }
    }
}

fn container_name() -> String {
    format!("paceline-test-{}-worker", std::process::id())
}

/// Returns the command lines of running processes that contain the name of the container.
fn named_processes() -> Vec<String> {
    let entries = fs::read_dir("/proc").unwrap().flatten();
    let lines = entries.filter_map(|entry| fs::read(entry.path().join("cmdline")).ok());
    let lines = lines.map(|line| String::from_utf8_lossy(&line).replace('\0', " "));
    lines.filter(|line| line.contains(&container_name())).collect()
}

/// Returns the parent of a process.
fn parent(pid: i32) -> Option<i32> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    stat.rsplit_once(')')?.1.split_whitespace().nth(1)?.parse().ok()
}

/// The engines are tested one after the other, because their containers have the same name.
#[tokio::test]
#[ignore = "needs root, podman and docker"]
async fn containers_are_judged_by_their_processes() {
    for engine in [Engine::Podman, Engine::Docker] {
        let world = World::new(engine).unwrap();
        is_started_watched_and_stopped(&world).await;
        secrets_reach_the_container_but_not_the_engine(&world).await;
        only_disposable_volumes_are_deleted(&world).await;
        a_volume_of_the_image_keeps_its_data_and_hides_none(&world).await;
        whatever_was_left_behind_is_replaced(&world).await;
        what_cannot_run_says_why(&world).await;
        a_broken_engine_only_rules_out_an_idle_node(&world).await;
        only_a_container_that_is_ending_gets_extra_time(&world).await;
        a_start_that_is_cut_short_leaves_nothing(&world).await;
        an_engine_that_hangs_does_not_prevent_a_stop(&world).await;
    }
}

async fn is_started_watched_and_stopped(world: &World) {
    let service = Service::Container(Box::new(world.container()));
    let mut node = world.node();
    assert_eq!(node.ask(&service, ServiceAction::Check).await, (Outcome::NotRunning, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Check).await, (Outcome::Ok, String::new()));
    let main = world.main();
    if world.engine == Engine::Podman {
        // The monitor process is killed first: podman then lists the container as running for ever.
        let _ = kill(Pid::from_raw(parent(main).unwrap()), Signal::SIGKILL);
    }
    let began = Instant::now();
    kill(Pid::from_raw(main), Signal::SIGKILL).unwrap();
    assert_eq!(node.changed.recv().await, Some(name()));
    println!("{}: reported after {:?}", world.engine.as_str(), began.elapsed());
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::NotRunning);
    assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
    assert_eq!(
        node.ask(&service, ServiceAction::Start).await,
        (Outcome::Ok, String::new()),
        "the name can be used again"
    );
    fs::write(world.scratch.0.join("ill"), "").unwrap();
    assert_eq!(node.ask(&service, ServiceAction::Check).await.0, Outcome::Error);
    fs::remove_file(world.scratch.0.join("ill")).unwrap();
    world.call(&["pause", &container_name()]).unwrap();
    assert_eq!(node.ask(&service, ServiceAction::Check).await, (Outcome::Error, "the container is paused".to_owned()));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()), "also while paused");
    assert_eq!(node.ask(&service, ServiceAction::Check).await, (Outcome::NotRunning, String::new()));
}

async fn secrets_reach_the_container_but_not_the_engine(world: &World) {
    // With these two variables, the engine would fail.
    let secrets = [("CONTAINERS_CONF", "/none"), ("DOCKER_HOST", "/none"), ("ODD", " \"a\" #b=$c "), ("LINES", "d\ne")];
    let reference = |(name, value): (&str, &str)| {
        fs::write(world.scratch.0.join(name), value).unwrap();
        (name.to_owned(), format!("${{file:{}/{name}}}", world.scratch.0.display()))
    };
    let check = secrets.map(|(name, value)| format!("test \"${name}\" = '{value}'")).join(" && ");
    let container = Container { env: secrets.map(reference).into(), check: Some(check), ..world.container() };
    let (service, mut node) = (Service::Container(Box::new(container)), world.node());
    assert_eq!(node.ask_within(&service, ServiceAction::Start, TIME_LIMIT).await, (Outcome::Ok, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
}

async fn only_disposable_volumes_are_deleted(world: &World) {
    // The option stands for a `VOLUME` without a mount.
    let (mounts, options) = (vec!["/cache".to_owned()], ["--network=none", "--volume=/lost"].map(str::to_owned).into());
    let service = Service::Container(Box::new(Container { mounts, options, check: None, ..world.container() }));
    let volumes = || Vec::from_iter(world.call(&["volume", "ls", "--quiet"]).unwrap().lines().map(str::to_owned));
    let (before, mut node) = (volumes(), world.node());
    for (action, count) in [(ServiceAction::Start, 2), (ServiceAction::Stop, 1)] {
        assert_eq!(node.ask(&service, action).await, (Outcome::Ok, String::new()));
        assert_eq!(volumes().len(), before.len() + count, "{action:?}");
    }
    let left = volumes().into_iter().find(|it| !before.contains(it)).unwrap();
    assert_eq!(left.len(), 64, "{left}");
    world.call(&["volume", "rm", &left]).unwrap();
}

async fn a_volume_of_the_image_keeps_its_data_and_hides_none(world: &World) {
    let (image, archive) = (format!("{}-volume", world.image), world.scratch.0.join("image.tar"));
    world.call(&["import", "--change=VOLUME /data/db", &archive.display().to_string(), &image]).unwrap();
    let run = "test -e /data/db/row && : >/data/found; : >/data/db/row; trap exit TERM; while :; do sleep 0.1; done";
    let (run, check) = (Some(run.to_owned()), Some("test -e /data/db/row".to_owned()));
    let service = Service::Container(Box::new(Container { image: image.clone(), run, check, ..world.container() }));
    let mut node = world.node();
    for is_found in [false, true] {
        assert_eq!(node.ask_within(&service, ServiceAction::Start, TIME_LIMIT).await, (Outcome::Ok, String::new()));
        assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
        assert_eq!(world.scratch.0.join("found").exists(), is_found);
    }
    fs::write(world.scratch.0.join("db/older"), "").unwrap();
    let (outcome, why) = node.ask(&service, ServiceAction::Start).await;
    assert!(outcome == Outcome::Error && why.contains("would hide"), "{why}");
    world.call(&["volume", "rm", &format!("{}.kept-data-db", container_name())]).unwrap();
    world.call(&["rmi", &image]).unwrap();
}

async fn whatever_was_left_behind_is_replaced(world: &World) {
    let service = Service::Container(Box::new(world.container()));
    let (own, image) = (container_name(), world.image.clone());
    let mut node = world.node();
    // First as after a power failure, then as after a manual stop.
    world.call(&["create", "--name", &own, "--network=none", &image, "/bin/sh", "-c", "exit 0"]).unwrap();
    assert_eq!(node.ask(&service, ServiceAction::Check).await, (Outcome::NotRunning, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    world.call(&["stop", "-t", "5", &own]).unwrap();
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
    // A container that was started manually and ignores SIGTERM is recognized and stopped in time.
    let deaf = "trap '' TERM; while :; do sleep 0.1; done";
    world.call(&["run", "-d", "--name", &own, "--network=none", &image, "/bin/sh", "-c", deaf]).unwrap();
    let plain = Service::Container(Box::new(Container { check: None, ..world.container() }));
    assert_eq!(node.ask(&plain, ServiceAction::Check).await, (Outcome::Ok, String::new()));
    let main = world.main();
    let stopped = node.ask_within(&plain, ServiceAction::Stop, Duration::from_secs(4)).await;
    assert_eq!(stopped, (Outcome::Ok, String::new()));
    assert!(!Path::new(&format!("/proc/{main}")).exists(), "the process must end, too");
}

async fn what_cannot_run_says_why(world: &World) {
    let mut node = world.node();
    let absent =
        Service::Container(Box::new(Container { image: "localhost/nowhere:1".to_owned(), ..world.container() }));
    for action in [ServiceAction::Check, ServiceAction::Start] {
        let (outcome, why) = node.ask(&absent, action).await;
        assert_eq!(outcome, Outcome::NotInstalled, "{why}");
        assert!(why.contains("localhost/nowhere:1 is not on this node"), "{why}");
    }
    let unmounted =
        Service::Container(Box::new(Container { mounts: vec!["/nowhere:/data".to_owned()], ..world.container() }));
    let (_, why) = node.ask(&unmounted, ServiceAction::Start).await;
    assert!(why.contains("/nowhere: it does not exist"), "{why}");
    let brief = Service::Container(Box::new(Container { run: Some("exit 126".to_owned()), ..world.container() }));
    let (outcome, why) = node.ask(&brief, ServiceAction::Start).await;
    assert_eq!(outcome, Outcome::Error, "{why}");
    assert_eq!(node.ask(&brief, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
}

async fn a_broken_engine_only_rules_out_an_idle_node(world: &World) {
    let (service, typo) = (Service::Container(Box::new(world.container())), world.scratch.0.join("typo"));
    fs::write(&typo, "[engine").unwrap();
    let typo = typo.display().to_string();
    let env = [("DOCKER_HOST".to_owned(), format!("unix://{typo}")), ("CONTAINERS_CONF".to_owned(), typo)];
    let mut broken = Node::new(&world.scratch, env.into());
    for (action, expected) in [
        (ServiceAction::Check, Outcome::NotInstalled),
        (ServiceAction::Start, Outcome::NotInstalled),
        (ServiceAction::Stop, Outcome::Ok),
    ] {
        let (outcome, why) = broken.ask(&service, action).await;
        assert!(
            outcome == expected && (outcome == Outcome::Ok || why.starts_with(world.engine.as_str())),
            "{action:?}: {outcome}, {why}"
        );
    }
    // A start that was interrupted leaves this record, and perhaps a container.
    fs::write(world.scratch.0.join("services/worker"), "").unwrap();
    for action in [ServiceAction::Check, ServiceAction::Stop] {
        assert_eq!(broken.ask(&service, action).await.0, Outcome::Error);
    }
    assert_eq!(world.node().ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
}

async fn only_a_container_that_is_ending_gets_extra_time(world: &World) {
    let (mut node, saved) = (world.node(), world.scratch.0.join("saved"));
    node.extra_time = Duration::from_secs(60);
    fs::copy("/usr/bin/tini-static", world.scratch.0.join("tini")).expect("apt install tini");
    let slow = "exec /data/tini -- sh -c \"trap 'sleep 5; : >/data/saved; exit' TERM; while :; do sleep 0.1; done\"";
    // Node.js behaves like this as process 1.
    let deaf = "trap 'trap - TERM' TERM; while :; do sleep 0.1; done";
    for (run, saves) in [(slow, true), (deaf, false)] {
        let service = Service::Container(Box::new(Container { run: Some(run.to_owned()), ..world.container() }));
        assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
        let began = Instant::now();
        assert_eq!(node.ask_within(&service, ServiceAction::Stop, Duration::from_secs(6)).await.0, Outcome::Ok);
        assert_eq!((fs::remove_file(&saved).is_ok(), began.elapsed() < TIME_LIMIT), (saves, true), "{run}");
    }
}

async fn an_engine_that_hangs_does_not_prevent_a_stop(world: &World) {
    let service = Service::Container(Box::new(world.container()));
    let mut node = world.node();
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    let main = world.main();
    let daemon = world.daemon.as_ref().map(|daemon| Pid::from_raw(i32::try_from(daemon.id()).unwrap()));
    // podman has no daemon, but waits for this lock.
    let storage = fs::File::options().write(true).open("/var/lib/containers/storage/storage.lock");
    let storage = storage.ok().filter(|_| daemon.is_none());
    let lock = |kind| {
        let range =
            nix::libc::flock { l_type: i16::try_from(kind).unwrap(), l_whence: 0, l_start: 0, l_len: 0, l_pid: 0 };
        if let Some(file) = &storage {
            fcntl(file, FcntlArg::F_SETLKW(&range)).unwrap();
        }
        if let Some(daemon) = daemon {
            kill(daemon, if kind == F_UNLCK { Signal::SIGCONT } else { Signal::SIGSTOP }).unwrap();
        }
    };
    lock(F_WRLCK);
    let stopped = node.ask_within(&service, ServiceAction::Stop, Duration::from_secs(8)).await;
    lock(F_UNLCK);
    assert_eq!(stopped, (Outcome::Ok, String::new()));
    // Until the engine has collected its exit status, the process is still listed, but without a program.
    assert!(fs::read_link(format!("/proc/{main}/exe")).is_err(), "the process must end, too");
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
}

async fn a_start_that_is_cut_short_leaves_nothing(world: &World) {
    let service = Service::Container(Box::new(world.container()));
    let mut node = world.node();
    for limit in (100..=400).step_by(50) {
        let (outcome, _) = node.ask_within(&service, ServiceAction::Start, Duration::from_millis(limit)).await;
        let stopped = node.ask(&service, ServiceAction::Stop).await;
        assert_eq!(stopped, (Outcome::Ok, String::new()), "after {limit} ms: {outcome:?}");
        assert_eq!(node.ask(&service, ServiceAction::Check).await, (Outcome::NotRunning, String::new()));
    }
    let began = Instant::now();
    while !named_processes().is_empty() {
        assert!(began.elapsed() < TIME_LIMIT, "still running: {:?}", named_processes());
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    assert_eq!(node.ask(&service, ServiceAction::Start).await, (Outcome::Ok, String::new()));
    assert_eq!(node.ask(&service, ServiceAction::Stop).await, (Outcome::Ok, String::new()));
}
