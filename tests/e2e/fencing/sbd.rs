//! Hosts that are reset through shared disks, by paceline and by the real `sbd`. The disks are loop devices. One of
//! them is in a file system whose server can be stopped: processes that read it then hang in the kernel, as with a disk
//! behind a dead network. The watchdog of each host is a file that is checked from outside.

use super::watchdogs::{BOUND, POLL_INTERVAL, Watchdogs};
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs::{self, KilledOnDrop, output, run};
use std::fs;
use std::io::Write;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// Files that the tests require.
pub const FILES: &[&str] = &["/usr/sbin/nft", "/usr/sbin/sbd", "/dev/loop-control"];

/// Files that are required for a disk that hangs.
pub const FAULTS: &[&str] = &["/usr/sbin/nft", "/dev/loop-control", "/usr/bin/bindfs"];

/// Time after which the sender assumes that a message was obeyed, unless the disk specifies another one.
const MSGWAIT: Duration = Duration::from_secs(10);

/// Signal that ends the first process of a PID namespace at a reboot.
const SIGHUP: i32 = 1;

/// Time limit for obeying a message. A node reads its slot once a second.
const OBEYED: Duration = Duration::from_secs(4);

/// Time for the real `sbd` to clear its slot when it starts. It does not report when this is done.
const BEGINNING: Duration = Duration::from_secs(3);

/// Runs the daemon of the real `sbd` as a host. The kernel is that of the real host, so the files that could reset it
/// are hidden.
const PEER: &str = "for key in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do\n\
                    [ ! -e $key ] || mount --bind /dev/null $key || exit 1\ndone\n\
                    mount -t tmpfs none /run\nexport SBD_SYNC_RESOURCE_STARTUP=no\n\
                    sbd -d \"$1\" -n delta -W -W -P -P -S 0 -p /run/sbd.pid watch &\nsleep 60\n";

/// Shared disks, and the files that simulate watchdogs.
struct Disks {
    directory: PathBuf,
    paths: Vec<String>,
    /// Server of the file system with the last disk, if that disk can hang.
    server: Option<Child>,
}

impl Disks {
    fn new(test: &str, number: usize) -> Result<Disks, String> {
        let directory = std::env::temp_dir().join(format!("paceline-e2e-{test}-disks-{}", std::process::id()));
        let _ = fs::remove_dir_all(&directory);
        fs::create_dir_all(&directory).map_err(|error| error.to_string())?;
        let mut disks = Disks { directory, paths: Vec::new(), server: None };
        for disk in 0..number {
            disks.add(&disks.directory.join(format!("disk{disk}")))?;
        }
        for node in NODES {
            fs::write(disks.directory.join(format!("{node}.dog")), "").map_err(|error| error.to_string())?;
        }
        Ok(disks)
    }

    fn add(&mut self, image: &Path) -> Result<(), String> {
        let made = fs::File::create(image).and_then(|file| file.set_len(4 << 20));
        made.map_err(|error| error.to_string())?;
        self.paths.push(run("losetup", &["-f", "--show", &image.to_string_lossy()])?.trim().to_owned());
        Ok(())
    }

    /// Adds a disk that can hang.
    fn add_hanging(&mut self) -> Result<(), String> {
        let [behind, seen] = ["behind", "seen"].map(|name| self.directory.join(name));
        for directory in [&behind, &seen] {
            fs::create_dir_all(directory).map_err(|error| error.to_string())?;
        }
        let mut server = Command::new("bindfs");
        server.args(["-f", "-o", "direct_io"]).arg(&behind).arg(&seen);
        self.server = Some(server.spawn().map_err(|error| format!("bindfs: {error}"))?);
        let is_mounted = || run("mountpoint", &["-q", &seen.to_string_lossy()]).is_ok();
        until("the file system of bindfs is mounted", BOUND, is_mounted)?;
        self.add(&seen.join("disk"))
    }

    /// Makes the disk that can hang do so (`-STOP`), or resumes it (`-CONT`).
    fn hang(&self, signal: &str) -> Result<(), String> {
        let server = self.server.as_ref().ok_or("no disk can hang")?;
        run("kill", &[signal, &server.id().to_string()]).map(drop)
    }

    /// Returns a fence device for each host, because each has its own watchdog, and a service.
    fn cluster(&self) -> String {
        let (paths, directory) = (self.paths.join(","), self.directory.display());
        let device = |node: &str| {
            format!(
                "[fencing.{node}-disks]\nagent = \"sbd\"\nnodes = [\"{node}\"]\n\
                 params = {{ devices = \"{paths}\", watchdog = \"{directory}/{node}.dog\", timeout = 5 }}\n"
            )
        };
        // On gamma the service takes long to stop. Otherwise gamma would stop it in time, and would not be reset.
        let web = "[resources.web]\nstart = \"touch /run/web\"\n\
                   stop = \"[ $PACELINE_NODE != gamma ] || sleep 30; rm -f /run/web\"\n\
                   check = \"test -e /run/web\"\nmonitor = \"1s\"\nprefer = { gamma = 100 }\nstickiness = 0\n";
        NODES.map(device).concat() + web
    }

    /// Returns a command of the real `sbd` for all disks.
    fn sbd(&self, words: &[&str]) -> Command {
        let mut command = Command::new("sbd");
        command.args(self.paths.iter().flat_map(|path| ["-d", path])).args(words);
        command
    }

    /// Makes a disk return errors.
    fn break_disk(&self, disk: usize) -> Result<(), String> {
        let image = fs::File::options().write(true).open(self.directory.join(format!("disk{disk}")));
        image.and_then(|file| file.set_len(0)).map_err(|error| error.to_string())?;
        run("losetup", &["-c", &self.paths[disk]]).map(drop)
    }
}

impl Drop for Disks {
    fn drop(&mut self) {
        if self.server.is_some() {
            let _ = self.hang("-CONT");
        }
        for path in &self.paths {
            let _ = run("losetup", &["-d", path]);
        }
        if let Some(mut server) = self.server.take() {
            // The server ends when its file system is unmounted.
            let _ = run("umount", &["-l", &self.directory.join("seen").to_string_lossy()]);
            let _ = server.wait();
        }
        let _ = fs::remove_dir_all(&self.directory);
    }
}

fn until(what: &str, limit: Duration, mut is_so: impl FnMut() -> bool) -> Result<Duration, String> {
    let began = Instant::now();
    while !is_so() {
        if began.elapsed() > limit {
            return Err(format!("timed out after {limit:?} waiting until {what}"));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(began.elapsed())
}

/// Waits until every host reads its disks and has armed its watchdog.
fn all_ready(hosts: &Hosts, disks: &Disks) -> Result<(), String> {
    let log = |node: &str| fs::read_to_string(hosts.directory.join(format!("{node}.log"))).unwrap_or_default();
    let reads = |node: &str| log(node).matches("reading messages for this node").count() >= disks.paths.len();
    let are_armed = || {
        let text = hosts.paceline("alpha", &["fencing", "status", "--json"]).unwrap_or_default();
        let nodes: serde_json::Value = serde_json::from_str(&text).unwrap_or_default();
        let armed = |nodes: &Vec<serde_json::Value>| nodes.iter().filter(|node| !node["armed"].is_null()).count();
        nodes.as_array().is_some_and(|nodes| armed(nodes) == NODES.len())
    };
    let is_ready = || NODES.into_iter().all(reads) && are_armed();
    until("all hosts read their disks and have armed their watchdogs", 4 * BOUND, is_ready)
        .map(drop)
        .map_err(|error| format!("{error}\n{}", hosts.logs()))
}

/// The real `sbd` writes messages, and a paceline node obeys them.
pub fn from_peer() -> Result<(), String> {
    let disks = Disks::new("sbd-from", 3)?;
    output(&mut disks.sbd(&["create"]))?;
    let hosts = Hosts::with("sbd-from", &[], &disks.cluster())?;
    let _dogs = Watchdogs::start(hosts.directory.clone(), disks.directory.clone());
    hosts.wait_until_idle("alpha", NODES.len())?;
    all_ready(&hosts, &disks)?;

    let log = |hosts: &Hosts| fs::read_to_string(hosts.directory.join("gamma.log")).unwrap_or_default();
    let _test = KilledOnDrop(disks.sbd(&["message", "GAMMA", "test"]).spawn().map_err(|error| error.to_string())?);
    until("gamma logs the test message", OBEYED, || log(&hosts).contains("test message from"))?;
    let slots = || run("sbd", &["-d", &disks.paths[0], "list"]).unwrap_or_default();
    until("the message is cleared", OBEYED, || slots().lines().all(|line| line.contains("clear")))?;

    let _reset = KilledOnDrop(disks.sbd(&["message", "gamma", "reset"]).spawn().map_err(|error| error.to_string())?);
    let off = until("gamma obeys", OBEYED, || !hosts.is_on("gamma")).map_err(|error| error + &hosts.logs())?;
    println!("off {} ms after the real sbd sent the message", off.as_millis());

    let refused = hosts.paceline("alpha", &["fencing", "disk", "create", &disks.paths[0]]).err().unwrap_or_default();
    if !refused.contains("has messages for") || !slots().contains("gamma") {
        return Err(format!("a disk in use was cleared without confirmation: {refused}"));
    }
    Ok(())
}

/// paceline writes a message, and the daemon of the real `sbd` obeys it.
pub fn to_peer() -> Result<(), String> {
    let disks = Disks::new("sbd-to", 1)?;
    let disk = &disks.paths[0];
    let paceline = programs::directory().join("paceline");
    output(Command::new(&paceline).args(["fencing", "disk", "create", disk]))?;
    let mut host = Command::new("unshare");
    host.args(["--pid", "--mount", "--fork", "--kill-child", "--mount-proc", "sh", "-c", PEER, "host", disk]);
    let mut host = KilledOnDrop(host.stdout(Stdio::null()).spawn().map_err(|error| error.to_string())?);
    let slots = || output(Command::new(&paceline).args(["fencing", "disk", "show", disk])).unwrap_or_default();
    until("the real sbd takes a slot", BOUND, || slots().contains("delta  clear"))?;
    std::thread::sleep(BEGINNING);

    let began = Instant::now();
    let mut agent = Command::new(&paceline);
    agent.args(["fence-agent", "sbd"]).stdin(Stdio::piped()).stderr(Stdio::piped());
    let mut agent = agent.spawn().map_err(|error| error.to_string())?;
    let asked = format!("action=reboot\nplug=delta\ndevices={disk}\nsbd_daemon=1\n");
    let mut input = agent.stdin.take().ok_or("the agent takes no parameters")?;
    input.write_all(asked.as_bytes()).map_err(|error| error.to_string())?;
    drop(input);
    // A reboot inside a PID namespace ends its first process with this signal.
    let is_reset = || matches!(host.0.try_wait(), Ok(Some(end)) if end.signal() == Some(SIGHUP));
    let off = until("the host with the real sbd reboots", OBEYED, is_reset);
    let answered = agent.wait_with_output().map_err(|error| error.to_string())?;
    let (off, waited) = (off?, began.elapsed());
    if !answered.status.success() || waited < MSGWAIT {
        return Err(format!("the agent did not wait for msgwait, or failed: {waited:?}, {answered:?}"));
    }
    println!("the real sbd obeyed after {} ms, the agent waited {} ms", off.as_millis(), waited.as_millis());
    Ok(())
}

/// Disconnects gamma. Its service may only start on another node after gamma is off. Returns the time until it was.
fn disconnect_gamma(hosts: &Hosts, what: &str) -> Result<Duration, String> {
    let runs_elsewhere = || {
        let status = hosts.paceline("alpha", &["status"]).unwrap_or_default();
        status.lines().any(|line| {
            let words: Vec<&str> = line.split_whitespace().take(3).collect();
            words.starts_with(&["web", "started"]) && words.get(2) != Some(&"gamma")
        })
    };
    if runs_elsewhere() {
        return Err(format!("{what}: web is not on gamma\n{}", hosts.logs()));
    }
    let (switch, cable) = (hosts.network_of("sw"), hosts.network_of("gamma"));
    run("ip", &["-n", &switch, "link", "set", &cable, "down"])?;
    let off = until("gamma is off", 2 * BOUND, || !hosts.is_on("gamma") || runs_elsewhere())?;
    if hosts.is_on("gamma") {
        return Err(format!("{what}: web was started on another node before gamma was off\n{}", hosts.logs()));
    }
    let again = until("web runs on another node", 4 * BOUND, runs_elsewhere).map_err(|error| error + &hosts.logs())?;
    println!(
        "{what}: off after {} ms, its service runs on another node after {} ms",
        off.as_millis(),
        (off + again).as_millis()
    );
    Ok(off)
}

/// Stops the processes that read gamma's disks, as if the disks hung.
fn hang_disks(hosts: &Hosts) -> Result<(), String> {
    let of_disk = |pid: &&str| {
        let words = fs::read_to_string(Path::new("/proc").join(pid).join("cmdline")).unwrap_or_default();
        words.contains("sbd-disk")
    };
    let all = run("ip", &["netns", "pids", &hosts.network_of("gamma")])?;
    let readers: Vec<&str> = all.split_whitespace().filter(of_disk).collect();
    if readers.len() < 2 {
        return Err(format!("gamma reads {} disks", readers.len()));
    }
    run("kill", &[["-STOP"].as_slice(), &readers].concat()).map(drop)
}

/// One of three disks hangs, then another one fails. At last all disks hang for one host, which keeps running while it
/// has quorum and is reset when it loses quorum.
pub fn faults() -> Result<(), String> {
    let mut disks = Disks::new("sbd-faults", 2)?;
    disks.add_hanging()?;
    let paceline = programs::directory().join("paceline");
    output(Command::new(paceline).args(["fencing", "disk", "create"]).args(&disks.paths))?;
    let mut hosts = Hosts::with("sbd-faults", &[], &disks.cluster())?;
    let dogs = Watchdogs::start(hosts.directory.clone(), disks.directory.clone());
    hosts.wait_until_idle("alpha", NODES.len())?;
    all_ready(&hosts, &disks)?;
    disks.hang("-STOP")?;
    let cut = disconnect_gamma(&hosts, "one of three disks hangs");
    // Processes that read the disk cannot end before this.
    disks.hang("-CONT")?;
    // Its watchdog needs longer.
    if cut? > OBEYED {
        return Err(format!("gamma did not obey the message on its disks within {OBEYED:?}"));
    }

    hosts.cut_power("gamma")?;
    fs::write(disks.directory.join("gamma.dog"), "").map_err(|error| error.to_string())?;
    hosts.boot("gamma")?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    all_ready(&hosts, &disks)?;
    // The simulated watchdog also expires on a host that is off.
    dogs.reset("gamma");
    disks.break_disk(1)?;
    hang_disks(&hosts)?;
    // Without quorum, gamma would be off after this time.
    std::thread::sleep(BOUND);
    if !hosts.is_on("gamma") {
        return Err(format!("gamma was reset although it had quorum\n{}", hosts.logs()));
    }
    disconnect_gamma(&hosts, "one of three disks dead, the others hang for the host")?;
    dogs.reset("gamma").map(drop).ok_or_else(|| "gamma was not reset by its watchdog".to_owned())
}
