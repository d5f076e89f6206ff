//! Two emulated machines with Debian's kernel, for stacks that need device mapper, an NFS server or DRBD. They use
//! software emulation, because many test hosts are virtual machines without a working KVM.
//!
//! Disks: `vda` is the system, both machines share `vdb`, `vdc` is empty, and `vdd` has the files of the package.

use super::cluster::wait_for;
use super::testbed::{Platform, Testbed};
use crate::harness::page;
use crate::harness::programs::{self, output, run};
use nix::sched::{CloneFlags, setns};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use tempfile::TempDir;

pub const QEMU: &str = "/usr/bin/qemu-system-x86_64";
pub const QEMU_IMG: &str = "/usr/bin/qemu-img";
pub const MMDEBSTRAP: &str = "/usr/bin/mmdebstrap";

const NODES: [&str; 2] = ["alpha", "beta"];

/// Script that builds the system's disk.
const IMAGE: &str = include_str!("image.sh");

/// Port of the shell on each machine (see `image.sh`), and of the power switch.
const PORT: u16 = 999;

/// Creates the switch in the namespace `$0`, and the disks from the image in `$1` and the programs in `$2`. `$3` is
/// xtask.
const CREATE: &str = r#"
ip netns add $0
ip -n $0 link add br0 up type bridge
ip -n $0 address add 10.77.0.254/24 dev br0
for node in alpha beta; do
    ip -n $0 tuntap add dev $node mode tap
    ip -n $0 link set "$node" master br0 up
    qemu-img create -q -f qcow2 -F raw -b "$1/root.img" $node.qcow2
    truncate -s 200M $node.img
done
truncate -s 200M shared.img
"$3" package --programs "$2" --out package
dpkg-deb --fsys-tarfile package/paceline_*.deb >package.tar"#;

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
    fn serve(&self, mut stream: &TcpStream) -> io::Result<()> {
        let mut node = String::new();
        BufReader::new(stream).read_line(&mut node)?;
        if NODES.contains(&node.trim()) {
            self.cut(node.trim())?;
            writeln!(stream, "off")?;
        }
        Ok(())
    }
}

/// Two machines on a switch. The client uses the network namespace of the switch.
pub struct Machines {
    directory: TempDir,
    image: PathBuf,
    network: String,
    power: Power,
}

/// Builds the image, unless an earlier run did so with the same script. Returns its directory.
fn build_image() -> Result<PathBuf, String> {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("machines");
    programs::build_once(&directory, IMAGE)?;
    Ok(directory)
}

/// Returns the last number of a machine's addresses.
fn number(node: &str) -> u8 {
    if node == NODES[0] { 1 } else { 2 }
}

impl Machines {
    /// Boots both machines, and installs the package and the fence agent.
    pub fn start() -> Result<Machines, String> {
        let mut machines = Machines {
            image: build_image()?,
            directory: TempDir::with_prefix("paceline-e2e-machines-").map_err(|error| error.to_string())?,
            network: format!("pl{}-machines", std::process::id() % 100_000),
            power: Power::default(),
        };
        let mut create = Command::new("sh");
        create
            .args(["-ec", CREATE, &machines.network])
            .arg(&machines.image)
            .arg(programs::directory())
            .arg(programs::xtask());
        output(create.current_dir(machines.directory()))?;

        let listener = machines.in_network(|| TcpListener::bind(("10.77.0.254", PORT)));
        let (listener, power) = (listener.map_err(|error| format!("power switch: {error}"))?, machines.power.clone());
        // Without a reply, the agent fails.
        std::thread::spawn(move || listener.incoming().flatten().for_each(|stream| drop(power.serve(&stream))));

        NODES.into_iter().try_for_each(|node| machines.boot(node))?;
        for node in NODES {
            let directories = format!("mkdir -p {} /usr/local/agents", page::HOME);
            wait_for(Platform::Emulated, &format!("the start of {node}"), || machines.shell(node, &directories))?;
            machines.write(node, "/usr/sbin/fence_apc", &page::STRIP.replace("@DIRECTORY@", "/usr/local"))?;
            machines.write(node, "/usr/local/agents/fence_hosts", POWER_AGENT)?;
        }
        machines.shell_on_each("chmod +x /usr/sbin/fence_apc /usr/local/agents/fence_hosts")?;
        // With this script, `systemctl disable postgresql` takes a minute.
        machines.shell_on_each("rm /etc/init.d/postgresql")?;
        machines.shell_on_each("tar -C / -xf /dev/vdd && systemd-sysusers paceline.conf")?;
        Ok(machines)
    }

    /// Opens a socket in the network namespace of the switch.
    fn in_network<T: Send>(&self, open: impl FnOnce() -> io::Result<T> + Send) -> io::Result<T> {
        let namespace = File::open(format!("/run/netns/{}", self.network))?;
        // The network namespace is that of this thread only.
        let enter = || setns(namespace, CloneFlags::CLONE_NEWNET).map_err(io::Error::from).and_then(|()| open());
        std::thread::scope(|scope| scope.spawn(enter).join().expect("opening a socket does not panic"))
    }

    /// Sends a script to the shell of a machine, and returns the reply.
    fn request(&self, node: &str, script: &str) -> io::Result<String> {
        let timing = Platform::Emulated.timing();
        let address = SocketAddr::from(([10, 77, 0, number(node)], PORT));
        let mut stream = self.in_network(|| TcpStream::connect_timeout(&address, timing.request))?;
        stream.write_all(script.as_bytes())?;
        stream.shutdown(Shutdown::Write)?;
        // A machine that loses power does not close the connection.
        stream.set_read_timeout(Some(Duration::from_secs(1)))?;
        let (began, mut reply) = (Instant::now(), Vec::new());
        while let Err(error) = stream.read_to_end(&mut reply) {
            if error.kind() != ErrorKind::WouldBlock || !self.is_on(node) || began.elapsed() > timing.wait {
                return Err(error);
            }
        }
        Ok(String::from_utf8_lossy(&reply).into_owned())
    }
}

impl Testbed for Machines {
    fn nodes(&self) -> &'static [&'static str] {
        &NODES
    }

    fn directory(&self) -> &Path {
        self.directory.path()
    }

    fn client_network(&self) -> String {
        self.network.clone()
    }

    fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        let reply = self.request(node, script).map_err(|error| format!("{node}: {script}: {error}"))?;
        match reply.strip_prefix("0\n").and_then(|rest| rest.split_once('\0')) {
            Some((text, _errors)) => Ok(text.to_owned()),
            None => Err(format!("{node}: {script}: exit status {}", reply.replace('\0', ""))),
        }
    }

    fn is_on(&self, node: &str) -> bool {
        self.power.emulators().get_mut(node).is_some_and(|emulator| matches!(emulator.try_wait(), Ok(None)))
    }

    fn cut_power(&self, node: &str) -> Result<(), String> {
        self.power.cut(node).map_err(|error| format!("cannot switch {node} off: {error}"))
    }

    fn boot(&mut self, node: &'static str) -> Result<(), String> {
        let number = number(node);
        // Writes that reached the emulator survive its end in the cache of this host, so it need not flush them.
        let disks = [
            format!("{node}.qcow2"),
            "shared.img,format=raw,file.locking=off".to_owned(),
            format!("{node}.img,format=raw"),
            "package.tar,format=raw,readonly=on".to_owned(),
        ];
        // With random addresses, the emulator would translate the libraries again for each process. The next
        // options also save processor time.
        let options = format!(
            "root=/dev/vda rw quiet norandmaps mitigations=off init_on_alloc=0 audit=0 apparmor=0 \
             cryptomgr.notests cgroup_disable=memory net.ifnames=0 systemd.unit=shell.service systemd.wants=rpcbind.service \
             systemd.hostname={node} systemd.setenv=ADDRESS=10.77.0.{number}/24"
        );
        let emulator = Command::new("ip")
            .args(["netns", "exec", &self.network, "setpriv", "--pdeathsig=KILL", QEMU])
            .args([
                "-accel",
                "tcg",
                "-cpu",
                "qemu64,-svm",
                "-m",
                "640",
                "-nodefaults",
                "-display",
                "none",
                "-no-reboot",
            ])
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
        for node in NODES {
            let _ = self.power.cut(node);
        }
        let _ = run("ip", &["netns", "del", &self.network]);
    }
}
