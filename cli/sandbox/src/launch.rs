//! Starts and stops a sandbox.

use crate::adapt::ClusterText;
use crate::{addresses, fence, machine, processes, switch};
use api::FoundingMark;
use api::control::{ControlRequest, ControlResponse, EventQuery};
use api::event::EventKind;
use api::summary::Summary;
use certificates::Role;
use client::sandbox::{DIRECTORY_VARIABLE, Layout, MACHINE_VARIABLE, SandboxDescription, SandboxNode};
use client::{Client, FIRST_START_FILE, Failure, NOT_RUNNING};
use config::NodeId;
use membership_io::Authority;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs::{self, OpenOptions};
use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// Timeout for a process to listen on its socket.
const START_TIMEOUT: Duration = Duration::from_secs(20);
/// Timeout for the nodes to form a cluster.
const FORM_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between checks of a condition that has no event.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// Number of log lines shown with an error.
const LOG_TAIL: usize = 8;

/// Options for starting a sandbox.
pub struct StartOptions {
    /// Cluster file for the sandbox.
    pub text: ClusterText,
    /// Program of the daemon; `None` to search for it.
    pub pacelined: Option<PathBuf>,
    /// Set to stop everything when standard input is closed.
    pub guarded: bool,
    /// Set to wait until the nodes have formed a cluster.
    pub wait: bool,
    /// Set to only check that the sandbox can start.
    pub dry_run: bool,
}

/// Sandbox that has been started.
pub struct StartedSandbox {
    /// Description of the sandbox.
    pub description: SandboxDescription,
    /// Notes about changes to the cluster file.
    pub notes: Vec<String>,
    /// Status of the cluster according to its first node, if `up` waited for it.
    pub summary: Option<Summary>,
}

/// Starts a sandbox if `check` accepts the adapted file. If the start fails, all processes are stopped; files and logs
/// are kept.
pub fn up(
    layout: &Layout,
    start_options: StartOptions,
    check: impl FnOnce(&str) -> Result<(), Failure>,
) -> Result<StartedSandbox, Failure> {
    if layout.exists() {
        if is_running(layout) {
            return Err(Failure::refused(format!("a sandbox is already up in {}", layout.dir().display()))
                .hint("to show it: paceline sandbox status; to stop it: paceline sandbox down"));
        }
        if !start_options.dry_run {
            down(layout)?;
        }
    }
    let names = start_options.text.nodes()?;
    layout.check_path_lengths(&names)?;
    let pacelined = find_pacelined(start_options.pacelined)?;
    let addresses = Some(addresses::host_addresses());
    let description = SandboxDescription {
        cluster: start_options.text.cluster_name(),
        pacelined,
        seats: choose_addresses(&names)?,
        addresses,
    };
    let (text, notes) = start_options.text.adapt_to(layout, &description.seats)?;
    config::parse_stored(&text).config.iter().try_for_each(client::expect_no_secrets)?;
    check(&text)?;
    layout.expect_no_real_service(&text)?;
    if start_options.dry_run {
        return Ok(StartedSandbox { description, notes, summary: None });
    }
    layout.create_dir()?;
    write_files(layout, &description, &text)?;
    let started = start_all(layout, &description, start_options.guarded).and_then(|()| {
        if start_options.wait { wait_until_formed(layout, &description.seats).map(Some) } else { Ok(None) }
    });
    match started {
        Ok(summary) => Ok(StartedSandbox { description, notes, summary }),
        Err(failure) => {
            let left = stop_processes(layout, &description);
            Err(if left.is_empty() { failure } else { failure.because(left.join("; ")) })
        }
    }
}

/// Stops a sandbox, whatever its state, and deletes its directory.
pub fn down(layout: &Layout) -> Result<(), Failure> {
    let description = layout.description().or_else(|failure| {
        // Without the description, the nodes are found by the sockets of their power supplies.
        if layout.exists() { Ok(guess_description(layout)) } else { Err(failure) }
    })?;
    let left = stop_processes(layout, &description);
    if !left.is_empty() {
        return Err(Failure::refused("cannot stop the sandbox")
            .because(left.join("; "))
            .hint(format!("kill the remaining processes, then delete {}", layout.dir().display())));
    }
    fs::remove_dir_all(layout.dir()).map_err(|error| Failure::cannot("remove", layout.dir(), error))
}

/// Stops the power supplies and all processes of their nodes. Returns an error for each node that could not be stopped.
pub(crate) fn stop_machines(layout: &Layout, description: &SandboxDescription) -> Vec<String> {
    let mut left = Vec::new();
    for seat in &description.seats {
        match machine::MachineRequest::End.send(layout, &seat.name) {
            Ok(machine::MachineReply { error: Some(error), .. }) => left.push(format!("{}: {error}", seat.name)),
            // The power supply hangs, so processes of the node may still be running.
            Err(error) if error.kind() == ErrorKind::TimedOut => left.push(format!("{}: {error}", seat.name)),
            // The power supply has stopped, or was not running.
            Ok(_) | Err(_) => {}
        }
    }
    left
}

fn stop_processes(layout: &Layout, description: &SandboxDescription) -> Vec<String> {
    let left = stop_machines(layout, description);
    let _ = switch::SwitchRequest::End.send(layout);
    kill_orphans(layout);
    addresses::remove(layout, description);
    left
}

/// Kills the processes that a crashed power supply has left: those with its variable in their environment, and their
/// descendants. (A service that was started without this environment and has lost its parents cannot be found.)
fn kill_orphans(layout: &Layout) {
    let mut mark = format!("{MACHINE_VARIABLE}=").into_bytes();
    mark.extend_from_slice(layout.dir().as_os_str().as_bytes());
    mark.push(b'/');
    let me = Pid::this();
    for pid in processes::all_processes() {
        let Ok(environment) = fs::read(format!("/proc/{pid}/environ")) else { continue };
        if pid != me && environment.split(|byte| *byte == 0).any(|variable| variable.starts_with(&mark)) {
            for orphan in processes::descendants(pid).into_iter().chain([pid]).filter(|orphan| *orphan != me) {
                let _ = kill(orphan, Signal::SIGKILL);
            }
        }
    }
}

fn guess_description(layout: &Layout) -> SandboxDescription {
    let names = fs::read_dir(layout.dir()).into_iter().flatten().flatten();
    let nodes = names.filter_map(|entry| NodeId::new(entry.file_name().to_str()?).ok());
    let nowhere = SocketAddr::from(([127, 0, 0, 1], 0));
    let seats = nodes
        .filter(|node| layout.machine_socket(node).exists())
        .map(|name| SandboxNode { name, public: nowhere, real: nowhere })
        .collect();
    SandboxDescription { cluster: String::new(), pacelined: PathBuf::new(), seats, addresses: None }
}

/// Returns `true` if any process of the sandbox replies.
fn is_running(layout: &Layout) -> bool {
    let Ok(description) = layout.description() else { return false };
    let switch = switch::SwitchRequest::Status.send(layout).is_ok();
    switch || description.seats.iter().any(|seat| machine::MachineRequest::Status.send(layout, &seat.name).is_ok())
}

/// Returns the program of the daemon: the given one, else the one next to this program, else the one in `PATH`.
fn find_pacelined(given: Option<PathBuf>) -> Result<PathBuf, Failure> {
    if let Some(path) = given {
        return std::path::absolute(&path).map_err(|error| Failure::cannot("find", &path, error));
    }
    let beside = own_program()?.with_file_name("pacelined");
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::iter::once(beside.clone())
        .chain(std::env::split_paths(&path).map(|dir| dir.join("pacelined")))
        .find(|candidate| candidate.is_file())
        .ok_or_else(|| {
            Failure::refused(format!("pacelined is neither at {} nor in PATH", beside.display()))
                .hint("install paceline, or build it with `cargo build`")
        })
}

fn own_program() -> Result<PathBuf, Failure> {
    std::env::current_exe().map_err(|error| Failure::refused("cannot find the path of this program").because(error))
}

/// Returns addresses for the nodes: a loopback address that no other sandbox uses, or free ports on 127.0.0.1.
fn choose_addresses(names: &[NodeId]) -> Result<Vec<SandboxNode>, Failure> {
    const TRIES: usize = 50;
    let mut random = fastrand::Rng::new();
    for _ in 0..TRIES {
        let host = Ipv4Addr::new(127, random.u8(64..127), random.u8(1..255), random.u8(1..255));
        let seat = |(place, name): (u16, &NodeId)| SandboxNode {
            name: name.clone(),
            public: SocketAddr::from((host, 5401 + place)),
            real: SocketAddr::from((host, 6401 + place)),
        };
        let seats: Vec<SandboxNode> = (0_u16..).zip(names).map(seat).collect();
        let free = |seat: &SandboxNode| UdpSocket::bind(seat.public).is_ok() && UdpSocket::bind(seat.real).is_ok();
        if seats.iter().all(free) {
            return Ok(seats);
        }
    }
    let mut held = Vec::new();
    let mut port = || {
        let socket = UdpSocket::bind((IpAddr::from(Ipv4Addr::LOCALHOST), 0))?;
        let address = socket.local_addr()?;
        // Kept open until all ports are found, so that none is returned twice.
        held.push(socket);
        Ok::<SocketAddr, std::io::Error>(address)
    };
    let both = |name: &NodeId| Ok(SandboxNode { name: name.clone(), public: port()?, real: port()? });
    let seats: std::io::Result<Vec<SandboxNode>> = names.iter().map(both).collect();
    seats.map_err(|error| Failure::refused("cannot find free UDP ports on loopback").because(error))
}

fn write_files(layout: &Layout, description: &SandboxDescription, text: &str) -> Result<(), Failure> {
    let write =
        |path: PathBuf, text: &str| fs::write(&path, text).map_err(|error| Failure::cannot("write", &path, error));
    let make = |path: &Path| fs::create_dir_all(path).map_err(|error| Failure::cannot("create", path, error));
    description.save(layout)?;
    make(&layout.agents_dir())?;
    std::os::unix::fs::symlink(own_program()?, layout.agents_dir().join(fence::AGENT_NAME))
        .map_err(|error| Failure::refused("cannot install the fence agent").because(error))?;
    write(layout.cluster_file(), text)?;
    let keys = |error| Failure::refused("cannot create the keys of the sandbox").because(error);
    let authority = Authority::create(&description.cluster).map_err(keys)?;
    authority.save(&layout.authority_dir()).map_err(keys)?;
    let config = config::parse_stored(text).config;
    if let Some(first) = config.iter().flat_map(|it| it.ring_nodes()).next() {
        authority.save(&layout.node_dir(&first.name).join("ca")).map_err(keys)?;
    }
    for seat in &description.seats {
        let (name, real) = (&seat.name, seat.real);
        let node = layout.node_dir(name);
        make(&node.join("state"))?;
        let is_remote = config.as_ref().is_some_and(|config| config.is_remote(name));
        let role = if is_remote { Role::Remote } else { Role::Member };
        authority.issue_as(name, role).and_then(|issued| issued.save(&node.join("keys"))).map_err(keys)?;
        if !is_remote {
            write(node.join("keys").join(FoundingMark::FILE), &FoundingMark::default().to_json())?;
        }
        write(node.join(FIRST_START_FILE), text)?;
        write(
            layout.local_file(&seat.name),
            &format!(
                "# Created by `paceline sandbox up`.\nnode = \"{name}\"\ncluster-file = \"{FIRST_START_FILE}\"\n\
                 state-directory = \"state\"\nkeys-directory = \"keys\"\ncontrol-socket = \"control.sock\"\n\
                 container-prefix = \"paceline-{name}-\"\nbind = \"{real}\"\n\
                 fence-agent-directories = [\"../agents\"]\n",
            ),
        )?;
    }
    Ok(())
}

fn start_all(layout: &Layout, description: &SandboxDescription, guarded: bool) -> Result<(), Failure> {
    spawn(layout, &["switch"], &layout.switch_log(), guarded)?;
    for seat in &description.seats {
        spawn(layout, &["machine", seat.name.as_str()], &layout.machine_log(&seat.name), guarded)?;
    }
    wait_until(&layout.switch_log(), "the switch", || switch::SwitchRequest::Status.send(layout).is_ok())?;
    for seat in &description.seats {
        let log = layout.machine_log(&seat.name);
        wait_until(&log, &format!("the power supply of {}", seat.name), || {
            machine::MachineRequest::Status.send(layout, &seat.name).is_ok()
        })?;
        request_power(layout, &seat.name, machine::MachineRequest::Start)?;
    }
    Ok(())
}

/// Sends a request to the power supply of a node.
pub fn request_power(
    layout: &Layout,
    node: &NodeId,
    request: machine::MachineRequest,
) -> Result<machine::MachineReply, Failure> {
    let answer = request.send(layout, node).map_err(|error| {
        Failure::no_reply(format!("no reply from the power supply of {node}"))
            .because(error)
            .hint("to start a new sandbox: paceline sandbox down, then paceline sandbox up")
    })?;
    match answer.error {
        Some(error) => Err(Failure::refused(format!("the power supply of {node} reports an error")).because(error)),
        None => Ok(answer),
    }
}

/// Sends a request to the switch.
pub fn request_network(layout: &Layout, request: &switch::SwitchRequest) -> Result<switch::SwitchReply, Failure> {
    let answer = request.send(layout).map_err(|error| {
        Failure::no_reply("no reply from the switch of the sandbox")
            .because(error)
            .hint("to start a new sandbox: paceline sandbox down, then paceline sandbox up")
    })?;
    match answer.error {
        Some(error) => Err(Failure::refused("the switch reports an error").because(error)),
        None => Ok(answer),
    }
}

/// Starts a process of the sandbox, which continues to run after this one ends.
fn spawn(layout: &Layout, what: &[&str], log: &Path, guarded: bool) -> Result<(), Failure> {
    let failed = |error| Failure::refused(format!("cannot start sandbox {}", what.join(" "))).because(error);
    let file = OpenOptions::new().create(true).append(true).open(log).map_err(failed)?;
    let mut command = Command::new(own_program()?);
    command.arg("sandbox").args(what).arg("--dir").arg(layout.dir());
    if guarded {
        command.arg("--guard").stdin(Stdio::inherit());
    } else {
        command.stdin(Stdio::null());
    }
    command.env(DIRECTORY_VARIABLE, layout.dir()).current_dir("/").stdout(Stdio::null()).stderr(file);
    command.spawn().map(drop).map_err(failed)
}

/// Waits until `there` returns `true`, for conditions that have no event.
fn wait_until(log: &Path, what: &str, mut there: impl FnMut() -> bool) -> Result<(), Failure> {
    let started = Instant::now();
    while !there() {
        if started.elapsed() > START_TIMEOUT {
            return Err(Failure::refused(format!("{what} did not start within {} s", START_TIMEOUT.as_secs()))
                .because(tail(log)));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Waits until a started node is in one view with all other nodes that have a running daemon and a network.
pub fn wait_until_joined(layout: &Layout, node: &NodeId) -> Result<(), Failure> {
    let cut = request_network(layout, &switch::SwitchRequest::Status)?.cut;
    if cut.contains(node) {
        return Ok(());
    }
    let works = |name: &NodeId| {
        let status = request_power(layout, name, machine::MachineRequest::Status);
        !cut.contains(name) && status.is_ok_and(|answer| answer.daemon.is_some())
    };
    let mut seats = layout.description()?.seats;
    seats.retain(|seat| seat.name == *node || works(&seat.name));
    // The started node is queried first: the others may not have noticed yet that it was lost.
    seats.sort_by_key(|seat| seat.name != *node);
    let started = Instant::now();
    loop {
        match wait_until_formed(layout, &seats) {
            Ok(_) => return Ok(()),
            // The others may still fence the node because of its previous incarnation. It then starts again.
            Err(_) if started.elapsed() < FORM_TIMEOUT => std::thread::sleep(POLL_INTERVAL),
            Err(failure) => return Err(failure),
        }
    }
}

/// Waits until these nodes are in one view with a DC, according to the first of them.
fn wait_until_formed(layout: &Layout, seats: &[SandboxNode]) -> Result<Summary, Failure> {
    let started = Instant::now();
    for seat in seats {
        let log = layout.daemon_log(&seat.name);
        let mut ended = None;
        wait_until(&log, &format!("pacelined of {}", seat.name), || {
            ended =
                request_power(layout, &seat.name, machine::MachineRequest::Status).ok().and_then(|answer| answer.ended);
            ended.is_some() || Client::connect(&layout.control_socket(&seat.name), NOT_RUNNING).is_ok()
        })?;
        if let Some(how) = ended {
            return Err(Failure::refused(format!("pacelined of {} ended: {how}", seat.name)).because(tail(&log)));
        }
    }
    let first = &seats.first().expect("a cluster file has nodes").name;
    let socket = layout.control_socket(first);
    // Subscribe before the first request, so that no event is missed.
    let mut events = Client::connect(&socket, NOT_RUNNING)?;
    events.subscribe(EventQuery::default())?;
    loop {
        let summary = match Client::connect(&socket, NOT_RUNNING)?.request(&ControlRequest::Status, START_TIMEOUT)? {
            ControlResponse::Summary(summary) => summary,
            other => return Err(Failure::unexpected(&other)),
        };
        let online = summary.nodes.iter().filter(|node| node.state.is_member());
        // If only some of the nodes run, they may form a view without quorum.
        let quorate = summary.quorum.quorate || seats.len() < summary.nodes.len();
        if quorate && summary.dc.is_some() && online.count() >= seats.len() {
            return Ok(*summary);
        }
        let left = FORM_TIMEOUT.saturating_sub(started.elapsed());
        if left.is_zero() {
            return Err(Failure::refused(format!(
                "the nodes did not form a cluster within {} s",
                FORM_TIMEOUT.as_secs()
            ))
            .because(format!(
                "{first} is in view {} with {} of {} votes",
                summary.view, summary.quorum.votes, summary.quorum.expected
            ))
            .because(tail(&layout.daemon_log(first)))
            .hint(format!("the logs are in {}", layout.dir().display())));
        }
        wait_for_membership(&mut events, left)?;
    }
}

/// Waits for an event about members, quorum or the DC, up to `longest`.
fn wait_for_membership(events: &mut Client, longest: Duration) -> Result<(), Failure> {
    let started = Instant::now();
    loop {
        let left = longest.saturating_sub(started.elapsed());
        match events.next_event(left)? {
            Some(event)
                if matches!(event.kind, EventKind::View | EventKind::Synced | EventKind::Quorum | EventKind::Dc) =>
            {
                return Ok(());
            }
            None => return Ok(()),
            Some(_) => {}
        }
    }
}

/// Returns the last lines of a log.
fn tail(log: &Path) -> String {
    let text = match fs::read(log) {
        Ok(bytes) => String::from_utf8_lossy(&bytes[bytes.len().saturating_sub(16 * 1024)..]).into_owned(),
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        Err(error) => return format!("cannot read {}: {error}", log.display()),
    };
    let lines: Vec<&str> = text.lines().collect();
    let last = &lines[lines.len().saturating_sub(LOG_TAIL)..];
    if last.is_empty() {
        format!("{} is empty", log.display())
    } else {
        format!("{} ends with\n{}", log.display(), last.join("\n"))
    }
}
