//! Emulated machines with Debian's kernel, for tests that need a watchdog, a power cut of a real disk, device mapper,
//! an NFS server or DRBD. They use software emulation, because many test hosts are virtual machines without a working
//! KVM.
//!
//! Disks: `vda` is the system, all machines share `vdb`, `vdc` is empty, and `vdd` has the files of the package. `vde`
//! has an archive with the package itself.

use super::page;
use super::programs::{self, output, run};
use nix::sched::{CloneFlags, setns};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use tempfile::TempDir;

pub const QEMU: &str = "/usr/bin/qemu-system-x86_64";
pub const QEMU_IMG: &str = "/usr/bin/qemu-img";
pub const MMDEBSTRAP: &str = "/usr/bin/mmdebstrap";

/// Address of the switch, on which the tests can listen.
pub const SWITCH: &str = "10.77.0.254";

/// Time limit for a boot, a command or a recovery.
pub const TIME_LIMIT: Duration = Duration::from_secs(300);

/// Interval between two checks of a condition.
pub const POLL_INTERVAL: Duration = Duration::from_secs(4);

/// Timeout for a connection to a machine.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(8);

/// Kind of machines.
pub struct Model {
    /// Name of the directory of its image.
    pub name: &'static str,
    pub nodes: &'static [&'static str],
    /// Debian packages, separated by commas. One must be a kernel.
    pub packages: &'static str,
    /// Further options of the kernel, which name the units to start.
    pub boot_options: &'static str,
    /// Returns further arguments of the emulator for a node.
    pub arguments: fn(&str) -> &'static [&'static str],
}

/// Script that builds the system's disk.
const IMAGE: &str = include_str!("machines.sh");

/// Port of the shell on each machine (see `machines.sh`), and of the power switch.
const PORT: u16 = 999;

/// Creates the switch in the namespace `$0`, and the disks from the image in `$1` and the programs in `$2`. `$3` is
/// xtask, and `$4` has the nodes.
const CREATE: &str = r#"
ip netns add $0
ip -n $0 link add br0 up type bridge
ip -n $0 address add 10.77.0.254/24 dev br0
for node in $4; do
    ip -n $0 tuntap add dev $node mode tap
    ip -n $0 link set "$node" master br0 up
    qemu-img create -q -f qcow2 -F raw -b "$1/root.img" $node.qcow2
    truncate -s 400M $node.img
done
truncate -s 200M shared.img
"$3" package --programs "$2" --out package
dpkg-deb --fsys-tarfile package/paceline_*.deb >package.tar
tar -C package -cf archive.tar --transform="s/.*/paceline.deb/" $(cd package && echo paceline_*.deb)"#;

/// Part of the fence agent that sends the name of a machine to the power switch.
const POWER_AGENT: &str = r#"#!/bin/sh
input=$(cat)
case $input in
*action=off* | *action=reboot*) echo "$input" | sed -n 's/^plug=//p' | socat -t 30 - TCP:10.77.0.254:999 | grep -qx off
esac"#;

/// Emulators of the machines that are on.
#[derive(Clone, Default)]
struct Power(Arc<Mutex<BTreeMap<&'static str, Child>>>);

impl Power {
    fn emulators(&self) -> MutexGuard<'_, BTreeMap<&'static str, Child>> {
        self.0.lock().expect("no thread panics with this lock")
    }

    fn cut(&self, node: &str) -> io::Result<()> {
        // The lock is held until the process has ended.
        let mut emulators = self.emulators();
        let Some(mut emulator) = emulators.remove(node) else { return Ok(()) };
        emulator.kill()?;
        emulator.wait().map(drop)
    }

    /// Serves one request of the fence agent.
    fn serve(&self, mut stream: &TcpStream, nodes: &[&str]) -> io::Result<()> {
        let mut node = String::new();
        BufReader::new(stream).read_line(&mut node)?;
        if nodes.contains(&node.trim()) {
            self.cut(node.trim())?;
            writeln!(stream, "off")?;
        }
        Ok(())
    }
}

/// Machines on a switch. The client uses the network namespace of the switch.
pub struct Machines {
    pub model: &'static Model,
    directory: TempDir,
    image: PathBuf,
    pub network: String,
    power: Power,
}

/// Repeats a check until it succeeds, and returns its result.
pub fn wait_for<T>(name: &str, check: impl Fn() -> Result<T, String>) -> Result<T, String> {
    repeat_check(name, TIME_LIMIT, POLL_INTERVAL, check)
}

/// Like [`wait_for`], with other times.
pub fn repeat_check<T>(
    name: &str,
    limit: Duration,
    pause: Duration,
    check: impl Fn() -> Result<T, String>,
) -> Result<T, String> {
    let began = Instant::now();
    loop {
        match check() {
            Ok(result) => return Ok(result),
            Err(error) if began.elapsed() > limit => {
                return Err(format!("waited {} s for {name}\n{error}", limit.as_secs()));
            }
            Err(_) => std::thread::sleep(pause),
        }
    }
}

impl Machines {
    /// Boots all machines, and installs the fence agent `fence_apc`, which controls their power.
    pub fn start(model: &'static Model) -> Result<Machines, String> {
        let image = Path::new(env!("CARGO_TARGET_TMPDIR")).join(model.name);
        programs::build_once(&image, &format!("PACKAGES={}\n{IMAGE}", model.packages))?;
        let machines = Machines {
            model,
            image,
            directory: TempDir::with_prefix("paceline-e2e-machines-").map_err(|error| error.to_string())?,
            network: format!("pl{}-machines", std::process::id() % 100_000),
            power: Power::default(),
        };
        let mut create = Command::new("sh");
        create
            .args(["-ec", CREATE, &machines.network])
            .arg(&machines.image)
            .arg(programs::directory())
            .arg(programs::xtask())
            .arg(model.nodes.join(" "));
        output(create.current_dir(machines.directory()))?;

        let listener = machines.in_network(|| TcpListener::bind((SWITCH, PORT)));
        let (listener, power) = (listener.map_err(|error| format!("power switch: {error}"))?, machines.power.clone());
        // Without a reply, the agent fails.
        std::thread::spawn(move || {
            listener.incoming().flatten().for_each(|stream| drop(power.serve(&stream, model.nodes)))
        });

        model.nodes.iter().try_for_each(|node| machines.boot(node))?;
        let strip = page::STRIP.replace("@DIRECTORY@", "/usr/local");
        for node in model.nodes {
            let directories = format!("mkdir -p {} /usr/local/agents", page::HOME);
            wait_for(&format!("the start of {node}"), || machines.shell(node, &directories))?;
            machines.install(node, "/usr/sbin/fence_apc", &strip)?;
            machines.install(node, "/usr/local/agents/fence_hosts", POWER_AGENT)?;
        }
        Ok(machines)
    }

    /// Writes a program on a machine.
    pub fn install(&self, node: &str, path: &str, text: &str) -> Result<(), String> {
        self.shell(node, &format!("cat >{path} <<'END_OF_FILE' && chmod +x {path}\n{}\nEND_OF_FILE", text.trim_end()))
            .map(drop)
    }

    /// Returns the last number of a machine's addresses.
    fn number(&self, node: &str) -> u8 {
        (1..).zip(self.model.nodes).find(|(_, name)| **name == node).map_or(0, |(number, _)| number)
    }

    /// Pauses or resumes a machine. During a pause, its clocks and its watchdog stand still.
    pub fn set_paused(&self, node: &str, is_paused: bool) -> Result<(), String> {
        let send = || {
            let mut monitor = UnixStream::connect(self.directory().join(format!("{node}.monitor")))?;
            writeln!(monitor, "{}\ninfo status", if is_paused { "stop" } else { "cont" })?;
            let reply =
                BufReader::new(monitor).split(b'\n').map_while(Result::ok).find(|line| line.starts_with(b"VM status"));
            reply.map(drop).ok_or(io::Error::from(ErrorKind::UnexpectedEof))
        };
        send().map_err(|error| format!("the monitor of {node}: {error}"))
    }

    /// Opens a socket in the network namespace of the switch.
    pub fn in_network<T: Send>(&self, open: impl FnOnce() -> io::Result<T> + Send) -> io::Result<T> {
        let namespace = File::open(format!("/run/netns/{}", self.network))?;
        // The network namespace is that of this thread only.
        let enter = || setns(namespace, CloneFlags::CLONE_NEWNET).map_err(io::Error::from).and_then(|()| open());
        std::thread::scope(|scope| scope.spawn(enter).join().expect("opening a socket does not panic"))
    }

    /// Sends a script to the shell of a machine, and returns the reply.
    fn request(&self, node: &str, script: &str) -> io::Result<String> {
        let address = SocketAddr::from(([10, 77, 0, self.number(node)], PORT));
        let mut stream = self.in_network(|| TcpStream::connect_timeout(&address, CONNECT_TIMEOUT))?;
        stream.write_all(script.as_bytes())?;
        stream.shutdown(Shutdown::Write)?;
        // A machine that loses power does not close the connection.
        stream.set_read_timeout(Some(Duration::from_secs(1)))?;
        let (began, mut reply) = (Instant::now(), Vec::new());
        while let Err(error) = stream.read_to_end(&mut reply) {
            if error.kind() != ErrorKind::WouldBlock || !self.is_on(node) || began.elapsed() > TIME_LIMIT {
                return Err(error);
            }
        }
        Ok(String::from_utf8_lossy(&reply).into_owned())
    }

    /// Returns a temporary directory on this host.
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Runs a shell script on a machine, and returns its standard output.
    pub fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        let reply = self.request(node, script).map_err(|error| format!("{node}: {script}: {error}"))?;
        match reply.strip_prefix("0\n").and_then(|rest| rest.split_once('\0')) {
            Some((text, _errors)) => Ok(text.to_owned()),
            None => Err(format!("{node}: {script}: exit status {}", reply.replace('\0', ""))),
        }
    }

    pub fn is_on(&self, node: &str) -> bool {
        self.power.emulators().get_mut(node).is_some_and(|emulator| matches!(emulator.try_wait(), Ok(None)))
    }

    pub fn cut_power(&self, node: &str) -> Result<(), String> {
        self.power.cut(node).map_err(|error| format!("cannot switch {node} off: {error}"))
    }

    /// Restores a machine's power, without waiting for its start.
    pub fn boot(&self, node: &'static str) -> Result<(), String> {
        let (number, more) = (self.number(node), self.model.boot_options);
        // Writes that reached the emulator survive its end in the cache of this host, so it need not flush them.
        let disks = [
            format!("{node}.qcow2"),
            "shared.img,format=raw,file.locking=off".to_owned(),
            format!("{node}.img,format=raw"),
            "package.tar,format=raw,readonly=on".to_owned(),
            "archive.tar,format=raw,readonly=on".to_owned(),
        ];
        // With random addresses, the emulator would translate the libraries again for each process. The next
        // options also save processor time.
        let options = format!(
            "root=/dev/vda rw quiet norandmaps mitigations=off init_on_alloc=0 audit=0 apparmor=0 \
             cryptomgr.notests cgroup_disable=memory net.ifnames=0 {more} \
             systemd.hostname={node} systemd.setenv=ADDRESS=10.77.0.{number}/24"
        );
        let emulator = Command::new("ip")
            .args(["netns", "exec", &self.network, "setpriv", "--pdeathsig=KILL", QEMU])
            .args(["-accel", "tcg", "-cpu", "qemu64,-svm", "-m", "640", "-nodefaults", "-display", "none"])
            .args((self.model.arguments)(node))
            .args(["-monitor", &format!("unix:{node}.monitor,server,nowait")])
            .args(["-device", "virtio-rng-pci", "-append", &options])
            .args(["-kernel".into(), self.image.join("vmlinuz"), "-initrd".into(), self.image.join("initrd.img")])
            .args(disks.iter().flat_map(|disk| ["-drive".to_owned(), format!("if=virtio,cache=unsafe,file={disk}")]))
            .args(["-netdev", &format!("tap,id=net,ifname={node},script=no,downscript=no")])
            .args(["-device", &format!("virtio-net-pci,netdev=net,romfile=,mac=02:00:00:00:00:0{number}")])
            .current_dir(self.directory())
            .stdin(Stdio::null())
            .spawn();
        self.power.emulators().insert(node, emulator.map_err(|error| format!("cannot start {node}: {error}"))?);
        Ok(())
    }
}

impl Drop for Machines {
    fn drop(&mut self) {
        for node in self.model.nodes {
            let _ = self.power.cut(node);
        }
        let _ = run("ip", &["netns", "del", &self.network]);
    }
}
