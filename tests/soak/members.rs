//! Members of one ring, as processes in a [`Network`], and their output.

use crate::member::wall_clock_nanos;
use config::NodeId;
use membership_io::Authority;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::{Duration, Instant};
use tempfile::TempDir;
use test_network::Network;

/// Timeout for everything that has no time limit of its own.
const TIME_LIMIT: Duration = Duration::from_secs(20);

/// Maximum number of hosts in a test network.
pub const MAX_HOSTS: usize = 32;
/// Names of the hosts in small networks, sorted as in views.
const NAMES: [&str; 8] = ["alpha", "beta", "delta", "epsilon", "eta", "gamma", "theta", "zeta"];

/// Returns `count` host names, sorted as in views.
fn names(count: usize) -> Vec<&'static str> {
    let numbered = |number| &*Box::leak(format!("node{number:02}").into_boxed_str());
    if count <= NAMES.len() { NAMES[..count].to_vec() } else { (1..=count.min(MAX_HOSTS)).map(numbered).collect() }
}

/// Returns the interval between two messages of a member. It grows with the number of members to limit the load.
fn message_interval(members: usize) -> Duration {
    let share = u32::try_from(members.div_ceil(8)).unwrap_or(u32::MAX);
    Duration::from_millis(20) * share * share * share
}

/// Line printed by a member.
#[derive(Clone, Debug)]
pub struct OutputLine {
    pub node: String,
    /// Time of the output, in nanoseconds of the wall clock.
    pub at: u64,
    pub text: String,
}

impl OutputLine {
    /// Returns the number and the members of the view that this line reports, if any.
    pub fn view(&self) -> Option<(u64, Vec<&str>)> {
        let (number, members) = self.text.strip_prefix("view ")?.split_once(' ')?;
        Some((number.parse().ok()?, members.split(',').collect()))
    }
}

/// A running process and its standard input.
struct Process {
    child: Child,
    input: ChildStdin,
}

/// Members of one ring.
pub struct RingMembers {
    pub network: Network,
    pub token: Duration,
    pub names: Vec<&'static str>,
    /// Packet size in bytes, or 0 to let the links determine it.
    pub mtu: u16,
    home: TempDir,
    processes: BTreeMap<&'static str, Process>,
    sender: Sender<OutputLine>,
    lines: Receiver<OutputLine>,
    /// All lines received so far.
    pub printed: Vec<OutputLine>,
}

impl RingMembers {
    /// Creates the network and the keys, but starts no member.
    pub fn new(count: usize, links: usize, token: Duration) -> Result<RingMembers, String> {
        let names = names(count);
        let network = Network::create(&names, links)?;
        let home = tempfile::tempdir().map_err(|error| error.to_string())?;
        let authority = Authority::create("soak").map_err(|error| error.to_string())?;
        let mut table = String::new();
        for name in &names {
            let addresses: Vec<String> = (0..links).map(|link| network.address(name, link)).collect();
            table += &format!("{name} {}\n", addresses.join(","));
            let node = NodeId::new(name).map_err(|error| error.to_string())?;
            let keys = authority.issue(&node).map_err(|error| error.to_string())?;
            let directory = home.path().join(name);
            std::fs::create_dir_all(directory.join("keys")).map_err(|error| error.to_string())?;
            std::fs::create_dir_all(directory.join("state")).map_err(|error| error.to_string())?;
            keys.save(&directory.join("keys")).map_err(|error| error.to_string())?;
        }
        std::fs::write(home.path().join("nodes"), table).map_err(|error| error.to_string())?;
        let (sender, lines) = mpsc::channel();
        Ok(RingMembers {
            network,
            token,
            names,
            mtu: 1452,
            home,
            processes: BTreeMap::new(),
            sender,
            lines,
            printed: Vec::new(),
        })
    }

    /// Starts all members and waits for a common view.
    pub fn with_common_view(count: usize, links: usize, token: Duration) -> Result<RingMembers, String> {
        let mut cluster = RingMembers::new(count, links, token)?;
        for name in cluster.names.clone() {
            cluster.start(name)?;
        }
        let names = cluster.names.clone();
        cluster.wait_for_view(&names, 0)?;
        Ok(cluster)
    }

    /// Starts the process of one member.
    pub fn start(&mut self, name: &'static str) -> Result<(), String> {
        let me = std::env::current_exe().map_err(|error| error.to_string())?;
        let mut child = Command::new("nsenter")
            .arg(format!("--net=/run/netns/{}", self.network.namespace(name)))
            .arg(me)
            .arg("member")
            .arg(self.home.path().join(name))
            .arg(name)
            .arg(self.token.as_millis().to_string())
            .arg(message_interval(self.names.len()).as_millis().to_string())
            .arg(self.mtu.to_string())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(|error| format!("cannot start {name}: {error}"))?;
        let input = child.stdin.take().expect("stdin was piped above");
        let output = child.stdout.take().expect("stdout was piped above");
        let sender = self.sender.clone();
        std::thread::spawn(move || {
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                let Some((at, text)) = line.split_once(' ') else { continue };
                let Ok(at) = at.parse() else { continue };
                // Fails if the scenario has ended.
                let _ = sender.send(OutputLine { node: name.to_owned(), at, text: text.to_owned() });
            }
        });
        self.processes.insert(name, Process { child, input });
        Ok(())
    }

    /// Sends a command to a member.
    pub fn send_command(&mut self, name: &str, word: &str) -> Result<(), String> {
        let process = self.processes.get_mut(name).ok_or_else(|| format!("{name} is not running"))?;
        writeln!(process.input, "{word}").map_err(|error| format!("{name}: {error}"))
    }

    /// Sends a signal by system call: on a busy host, starting a program would take as long as the tested pauses.
    fn signal(&self, name: &str, signal: Signal) -> Result<(), String> {
        let process = self.processes.get(name).ok_or_else(|| format!("{name} is not running"))?;
        let id = i32::try_from(process.child.id()).map_err(|error| error.to_string())?;
        kill(Pid::from_raw(id), signal).map_err(|error| format!("{name}: {error}"))
    }

    /// Stops a member for a while, like a stalled host. Returns the time at which it continued and the actual duration,
    /// which is longer than `time` on a busy host.
    pub fn pause(&self, name: &str, time: Duration) -> Result<(u64, Duration), String> {
        let begin = Instant::now();
        self.signal(name, Signal::SIGSTOP)?;
        std::thread::sleep(time);
        let at = wall_clock_nanos();
        self.signal(name, Signal::SIGCONT)?;
        Ok((at, begin.elapsed()))
    }

    /// Kills a process while its host keeps running. Returns the time.
    pub fn kill(&mut self, name: &str) -> Result<u64, String> {
        let mut process = self.processes.remove(name).ok_or_else(|| format!("{name} is not running"))?;
        let at = wall_clock_nanos();
        process.child.kill().map_err(|error| format!("{name}: {error}"))?;
        let _ = process.child.wait();
        Ok(at)
    }

    /// Cuts the power of a host: unplugs all cables, so that no packet leaves it, and then kills the process. Returns
    /// the times before and after unplugging, because this takes long on a busy host.
    pub fn power_off(&mut self, name: &str, links: usize) -> Result<(u64, u64), String> {
        let before = wall_clock_nanos();
        for link in 0..links {
            self.network.set_cable(name, link, false)?;
        }
        let at = wall_clock_nanos();
        self.kill(name)?;
        Ok((before, at))
    }

    /// Plugs in all cables of a host and starts its member. Returns the start time.
    pub fn power_on(&mut self, name: &'static str, links: usize) -> Result<u64, String> {
        for link in 0..links {
            self.network.set_cable(name, link, true)?;
        }
        // A switch forwards nothing over a newly plugged port for up to a second. This time is not measured.
        self.network.wait_until_forwarding()?;
        self.network.forget_neighbours(name)?;
        let at = wall_clock_nanos();
        self.start(name)?;
        Ok(at)
    }

    /// Collects output until this time.
    pub fn collect_until(&mut self, until: Instant) {
        while let Ok(line) = self.lines.recv_timeout(until.saturating_duration_since(Instant::now())) {
            self.printed.push(line);
        }
    }

    /// Collects output until `enough` returns a value for all lines so far.
    pub fn wait_for<T>(&mut self, what: &str, mut enough: impl FnMut(&[OutputLine]) -> Option<T>) -> Result<T, String> {
        let end = Instant::now() + TIME_LIMIT;
        loop {
            if let Some(found) = enough(&self.printed) {
                return Ok(found);
            }
            match self.lines.recv_timeout(end.saturating_duration_since(Instant::now())) {
                Ok(line) => self.printed.push(line),
                Err(_) => return Err(format!("no {what} within {TIME_LIMIT:?}\n{}", self.tail(60))),
            }
        }
    }

    /// Waits until the newest view of each of `members`, reported after `since`, has exactly these members. Returns the
    /// time of the last report.
    pub fn wait_for_view(&mut self, members: &[&str], since: u64) -> Result<u64, String> {
        let what = format!("view of {}", members.join(","));
        self.wait_for(&what, |printed| {
            let newest =
                |name: &str| printed.iter().rev().find(|l| l.node == name && l.at >= since && l.view().is_some());
            let mut found = Vec::new();
            for member in members {
                let line = newest(member)?;
                let (number, list) = line.view()?;
                if list != members {
                    return None;
                }
                found.push((number, line.at));
            }
            let same = found.iter().all(|(number, _)| *number == found[0].0);
            same.then(|| found.iter().map(|(_, at)| *at).max().unwrap_or(0))
        })
    }

    /// Returns the views reported since `since`.
    pub fn views_since(&self, since: u64) -> Vec<&OutputLine> {
        self.printed.iter().filter(|line| line.at >= since && line.view().is_some()).collect()
    }

    /// Returns the current status line of each running member.
    pub fn statuses(&mut self) -> Result<Vec<OutputLine>, String> {
        let since = wall_clock_nanos();
        let running: Vec<&'static str> = self.processes.keys().copied().collect();
        for name in &running {
            self.send_command(name, "status")?;
        }
        self.wait_for("status", |printed| {
            let answers = printed.iter().filter(|l| l.at >= since && l.text.starts_with("status "));
            let answers: Vec<OutputLine> = answers.cloned().collect();
            (answers.len() >= running.len()).then_some(answers)
        })
    }

    /// Waits until each node sends packets of this size to its peer. The entries are (node, peer, bytes).
    pub fn wait_for_packet_sizes(&mut self, wanted: &[(&str, &str, u16)]) -> Result<(), String> {
        let end = Instant::now() + TIME_LIMIT;
        loop {
            let printed = self.statuses()?;
            let mut open = wanted.iter().filter(|(node, peer, bytes)| {
                let sizes =
                    printed.iter().filter(|line| line.node == *node).flat_map(|line| line.text.split([' ', ',']));
                !sizes.map(|word| word.trim_start_matches("packets=")).any(|word| word == format!("{peer}={bytes}"))
            });
            let Some((node, peer, bytes)) = open.next() else { return Ok(()) };
            if Instant::now() > end {
                return Err(format!("{node} sends {peer} no packets of {bytes} bytes\n{}", self.tail(60)));
            }
            self.collect_until(Instant::now() + Duration::from_millis(100));
        }
    }

    /// Returns the output since `since`, for error messages.
    pub fn tail_since(&self, since: u64) -> String {
        self.tail(self.printed.iter().filter(|line| line.at >= since).count())
    }

    /// Returns the last `count` lines of output, for error messages.
    pub fn tail(&self, count: usize) -> String {
        let first = self.printed.first().map_or(0, |line| line.at);
        let mut sorted: Vec<&OutputLine> = self.printed.iter().collect();
        sorted.sort_by_key(|line| line.at);
        let lines = sorted.iter().skip(sorted.len().saturating_sub(count));
        let show = |line: &&OutputLine| {
            let at = Duration::from_nanos(line.at.saturating_sub(first));
            format!("  {:>10.3} ms {:8} {}", at.as_secs_f64() * 1000.0, line.node, line.text)
        };
        lines.map(show).collect::<Vec<_>>().join("\n")
    }
}

impl Drop for RingMembers {
    fn drop(&mut self) {
        for (_, mut process) in std::mem::take(&mut self.processes) {
            let _ = process.child.kill();
            let _ = process.child.wait();
        }
    }
}

/// Processes that keep all CPUs busy until this value is dropped.
pub struct Burners(Vec<Child>);

impl Burners {
    /// Starts two processes per core.
    pub fn start() -> Result<Burners, String> {
        let me = std::env::current_exe().map_err(|error| error.to_string())?;
        let cores = std::thread::available_parallelism().map_or(2, usize::from);
        let one = |_| Command::new(&me).arg("burn").stdin(Stdio::piped()).spawn();
        let all: Result<Vec<Child>, _> = (0..2 * cores).map(one).collect();
        Ok(Burners(all.map_err(|error| format!("cannot start a process: {error}"))?))
    }
}

impl Drop for Burners {
    fn drop(&mut self) {
        for child in &mut self.0 {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}
