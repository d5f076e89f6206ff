//! Simulated power supply of one sandbox node: a process that starts the node's `pacelined`. Like a power failure, it
//! can kill everything that the daemon and its services have started.
//!
//! ```text
//!   off --On/Start--> on --Off/Unplug--> off          Unplug also pulls the plug: On and Reboot leave the node off,
//!                     |                               until Start plugs it in again
//!                     '-- the daemon ends by itself: its services continue, as on a real host; Start starts it again,
//!                         and so does this process after `paceline cluster restart`. After `paceline cluster
//!                         reboot`, it switches the power off and on first
//! ```

use crate::{processes, protocol};
use api::control::{REBOOT_STATUS, RESTART_STATUS};
use client::Failure;
use client::sandbox::{BOOT_VARIABLE, Layout, MACHINE_VARIABLE};
use config::NodeId;
use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::sys::wait::WaitStatus;
use nix::unistd::Pid;
use serde::{Deserialize, Serialize};
use std::io::Write;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

/// Timeout for a reply, longer than a simulated power failure takes.
const MACHINE_TIMEOUT: Duration = Duration::from_secs(20);

/// Request to a power supply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "request", rename_all = "kebab-case")]
pub enum MachineRequest {
    /// Switch the power on, unless the plug is pulled. Fence devices use this.
    On,
    /// Switch the power off.
    Off,
    /// Switch the power off, then on unless the plug is pulled.
    Reboot,
    /// Pull the plug: the power is off until [`MachineRequest::Start`].
    Unplug,
    /// Plug in, switch the power on, and start the daemon if it has ended.
    Start,
    /// Only report the state.
    Status,
    /// Switch the power off and end this process.
    End,
}

impl MachineRequest {
    /// Sends this request to the power supply of a node, and returns the reply.
    pub(crate) fn send(&self, layout: &Layout, node: &NodeId) -> std::io::Result<MachineReply> {
        protocol::send_request(&layout.machine_socket(node), self, MACHINE_TIMEOUT)
    }
}

/// State of a sandbox node after a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MachineReply {
    /// Error message; `None` if the request succeeded.
    pub error: Option<String>,
    /// `true` if the power is on.
    pub on: bool,
    /// `true` if the plug is in.
    pub plugged: bool,
    /// Process ID of the daemon, if it is running.
    pub daemon: Option<i32>,
    /// Exit status or signal of the daemon, if it ended by itself.
    pub ended: Option<String>,
    /// Number of processes on the node.
    pub processes: usize,
    /// Number of processes that this request killed.
    pub killed: usize,
}

/// Time from a reboot by a fence agent to the start of the daemon. As with a real host, the fencing is confirmed
/// first. That can need a new view, so this is longer than the default token timeout.
const BOOT_TIME: Duration = Duration::from_millis(1_500);

const SIGNALS: u64 = 0;
const REQUESTS: u64 = 1;
const GUARD: u64 = 2;

struct Machine {
    layout: Layout,
    node: NodeId,
    pacelined: std::path::PathBuf,
    signals: SignalFd,
    on: bool,
    /// Identity of the present boot.
    boot: String,
    plugged: bool,
    daemon: Option<Pid>,
    ended: Option<String>,
    finished: bool,
}

/// Runs the process `paceline sandbox machine`. If it is `guarded`, it switches the power off and ends when standard
/// input is closed.
///
/// # Errors
/// Fails if the process cannot be set up. Later errors are sent as replies.
pub fn run_machine(layout: Layout, node: NodeId, pacelined: &Path, guarded: bool) -> Result<(), Failure> {
    let failed = |what: &str, error: std::io::Error| {
        Failure::refused(format!("power supply of {node}: cannot {what}")).because(error)
    };
    // Fails only for the leader of a process group, which cannot be detached any further.
    let _ = nix::unistd::setsid();
    nix::sys::prctl::set_child_subreaper(true).map_err(|errno| failed("become a subreaper", errno.into()))?;
    let mask = SigSet::from_iter([Signal::SIGCHLD, Signal::SIGTERM, Signal::SIGINT, Signal::SIGHUP]);
    mask.thread_block().map_err(|errno| failed("block signals", errno.into()))?;
    let signals = SignalFd::with_flags(&mask, SfdFlags::SFD_NONBLOCK | SfdFlags::SFD_CLOEXEC)
        .map_err(|errno| failed("receive signals", errno.into()))?;
    let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC).map_err(|errno| failed("wait for events", errno.into()))?;
    let watch = |fd: std::os::fd::BorrowedFd<'_>, data| epoll.add(fd, EpollEvent::new(EpollFlags::EPOLLIN, data));
    watch(std::os::fd::AsFd::as_fd(&signals), SIGNALS).map_err(|errno| failed("wait for signals", errno.into()))?;
    if guarded {
        watch(std::os::fd::AsFd::as_fd(&std::io::stdin()), GUARD)
            .map_err(|errno| failed("watch its standard input", errno.into()))?;
    }
    let mut server = protocol::LineServer::listen(&layout.machine_socket(&node), &epoll, REQUESTS)
        .map_err(|error| failed("listen on its socket", error))?;
    let mut machine = Machine {
        layout,
        node,
        pacelined: pacelined.to_owned(),
        signals,
        on: false,
        boot: String::new(),
        plugged: true,
        daemon: None,
        ended: None,
        finished: false,
    };
    while !machine.finished {
        let mut events = [EpollEvent::empty(); 8];
        // If a signal interrupts this call, the signal descriptor reports it.
        let count = epoll.wait(&mut events, EpollTimeout::NONE).unwrap_or(0);
        for event in &events[..count] {
            match event.data() {
                SIGNALS => machine.handle_signals(),
                REQUESTS => server.serve(&epoll, REQUESTS, |line| machine.handle_line(line)),
                _ => machine.shut_down("standard input was closed"),
            }
        }
    }
    let _ = std::fs::remove_file(machine.layout.machine_socket(&machine.node));
    Ok(())
}

impl Machine {
    fn handle_signals(&mut self) {
        let mut asked_to_end = false;
        while let Ok(Some(signal)) = self.signals.read_signal() {
            asked_to_end |= signal.ssi_signo != Signal::SIGCHLD as u32;
        }
        self.reap();
        if asked_to_end {
            self.shut_down("requested by a signal");
        }
    }

    fn handle_line(&mut self, line: &str) -> String {
        let mut killed = 0;
        let result = match serde_json::from_str::<MachineRequest>(line) {
            Err(error) => Err(format!("invalid request: {error}")),
            Ok(request) => self.handle_request(request, &mut killed),
        };
        let answer = MachineReply {
            error: result.err(),
            on: self.on,
            plugged: self.plugged,
            daemon: self.daemon.map(Pid::as_raw),
            ended: self.ended.clone(),
            processes: processes::descendants(Pid::this()).len(),
            killed,
        };
        serde_json::to_string(&answer).expect("a reply can be written as JSON")
    }

    fn handle_request(&mut self, request: MachineRequest, killed: &mut usize) -> Result<(), String> {
        match request {
            MachineRequest::Status => {
                self.reap();
                Ok(())
            }
            MachineRequest::On => self.power_on(),
            MachineRequest::Off => self.power_off("requested", killed),
            MachineRequest::Reboot => {
                self.power_off("reboot", killed)?;
                // Fencing only requires that the node is off, so it is not an error if the pulled plug keeps it off.
                if self.plugged { self.boot_after(BOOT_TIME) } else { Ok(()) }
            }
            MachineRequest::Unplug => {
                self.plugged = false;
                self.power_off("power cut", killed)
            }
            MachineRequest::Start => {
                self.plugged = true;
                self.reap();
                self.power_on()
            }
            MachineRequest::End => {
                self.finished = true;
                self.power_off("the sandbox is stopped", killed)
            }
        }
    }

    fn power_on(&mut self) -> Result<(), String> {
        self.boot_after(Duration::ZERO)
    }

    /// Switches the power on, and starts the daemon after this time.
    fn boot_after(&mut self, boot_time: Duration) -> Result<(), String> {
        if !self.plugged {
            return Err("the plug is pulled".to_owned());
        }
        if !self.on {
            // Files in memory do not survive a power failure.
            let run = self.layout.run_dir(&self.node);
            let emptied =
                membership_io::ignore_missing(std::fs::remove_dir_all(&run)).and_then(|()| std::fs::create_dir(&run));
            emptied.map_err(|error| format!("cannot empty {}: {error}", run.display()))?;
            self.boot = format!(" {:016x}", fastrand::u64(..));
            self.on = true;
        }
        if self.daemon.is_some() {
            return Ok(());
        }
        let log = self.layout.daemon_log(&self.node);
        let open = || std::fs::OpenOptions::new().create(true).append(true).open(&log);
        let (out, err) = match (open(), open()) {
            (Ok(out), Ok(err)) => (out, err),
            (Err(error), _) | (_, Err(error)) => return Err(format!("cannot write {}: {error}", log.display())),
        };
        let mut command =
            Command::new(if boot_time.is_zero() { self.pacelined.as_path() } else { Path::new("/bin/sh") });
        if !boot_time.is_zero() {
            let boot = format!("sleep {}; exec \"$0\" \"$@\"", boot_time.as_secs_f32());
            command.args(["-c", &boot]).arg(&self.pacelined);
        }
        command.arg("--config").arg(self.layout.local_file(&self.node));
        command.current_dir(self.layout.node_dir(&self.node)).env(MACHINE_VARIABLE, self.layout.node_dir(&self.node));
        command.env(BOOT_VARIABLE, &self.boot);
        command.stdin(Stdio::null()).stdout(out).stderr(err);
        // SAFETY: runs in the child between fork and exec, and only calls sigprocmask, which is async-signal-safe. The
        // daemon must not inherit the signals that this process has blocked for its own descriptor.
        #[expect(unsafe_code, reason = "std offers no other way to unblock signals in a child")]
        unsafe {
            command.pre_exec(|| Ok(SigSet::empty().thread_set_mask()?));
        }
        match command.spawn() {
            Ok(child) => {
                self.daemon = i32::try_from(child.id()).ok().map(Pid::from_raw);
                self.ended = None;
                self.log(&format!("power on, pacelined is process {}", child.id()));
                Ok(())
            }
            Err(error) => Err(format!("cannot start {}: {error}", self.pacelined.display())),
        }
    }

    fn power_off(&mut self, why: &str, killed: &mut usize) -> Result<(), String> {
        let (daemon, signals) = (&mut self.daemon, &self.signals);
        let result = processes::kill_descendants(
            |pid, _| {
                if *daemon == Some(pid) {
                    *daemon = None;
                }
            },
            |longest| {
                let mut polled =
                    [nix::poll::PollFd::new(std::os::fd::AsFd::as_fd(signals), nix::poll::PollFlags::POLLIN)];
                let milliseconds = u16::try_from(longest.as_millis()).unwrap_or(u16::MAX);
                if nix::poll::poll(&mut polled, milliseconds) == Ok(1) {
                    let _ = signals.read_signal();
                }
            },
        );
        match result {
            Ok(count) => {
                *killed = count;
                self.on = false;
                self.ended = None;
                self.log(&format!("power off ({why}), {count} processes killed"));
                Ok(())
            }
            Err(reason) => {
                self.log(&format!("power off failed ({why}): {reason}"));
                Err(reason)
            }
        }
    }

    fn reap(&mut self) {
        let (mut gone, mut code) = (None, None);
        processes::reap(|pid, status| {
            if self.daemon == Some(pid) {
                code = if let WaitStatus::Exited(_, code) = status { u8::try_from(code).ok() } else { None };
                gone = Some(match status {
                    WaitStatus::Exited(_, code) => format!("exit status {code}"),
                    WaitStatus::Signaled(_, signal, _) => format!("killed by {signal}"),
                    other => format!("{other:?}"),
                });
            }
        });
        if let Some(how) = gone {
            self.log(&format!("pacelined ended by itself: {how}"));
            self.daemon = None;
            self.ended = Some(how);
        }
        let next = match code {
            Some(RESTART_STATUS) => self.power_on(),
            Some(REBOOT_STATUS) => self.power_off("reboot", &mut 0).and_then(|()| self.power_on()),
            _ => Ok(()),
        };
        if let Err(reason) = next {
            self.log(&reason);
        }
    }

    fn shut_down(&mut self, why: &str) {
        // Processes that cannot be killed now could not be killed later either. The log contains their names.
        let _ = self.power_off(why, &mut 0);
        self.finished = true;
    }

    /// Writes to standard error, which is the log file of the power supply.
    fn log(&self, text: &str) {
        let _ = writeln!(std::io::stderr(), "{} {}: {text}", client::log_timestamp(), self.node);
    }
}
