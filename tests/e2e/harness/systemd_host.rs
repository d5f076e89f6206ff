//! Test hosts with systemd as their first process. They use the files of the real host, or those of Debian 13. Their
//! own changes are stored separately and survive a power cut.

use super::debian_13;
use super::programs::{self, output, run};
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

/// Program that boots the hosts.
pub const NSPAWN: &str = "/usr/bin/systemd-nspawn";

/// Units that a host without hardware does not need.
const MASKED: [&str; 7] = [
    "systemd-udevd",
    "systemd-udev-trigger",
    "systemd-resolved",
    "systemd-timesyncd",
    "systemd-tmpfiles-setup",
    "systemd-tmpfiles-clean",
    "networking",
];

/// Podman settings for a host without cgroup controllers, with low limits.
pub const CONTAINERS: &str = "[containers]\ndefault_ulimits = []\npids_limit = 0\n\
                          [engine]\nruntime = \"runc\"\nevents_logger = \"file\"\n";

/// A test host with systemd, on or off.
pub struct SystemdHost {
    name: String,
    directory: PathBuf,
    cgroup: PathBuf,
    /// Options of nspawn for the network and for shared directories.
    options: Vec<String>,
}

impl SystemdHost {
    /// Changes the size of the disk, which is 1 GB at first.
    pub fn resize_disk(&self, size: &str) -> Result<(), String> {
        run("mount", &["-o", &format!("remount,size={size}"), &self.directory.display().to_string()]).map(drop)
    }

    /// Creates a host with its disk in `directory`. `network` is the network option of nspawn.
    pub fn new(directory: PathBuf, name: &str, network: &str) -> Result<SystemdHost, String> {
        let words = |e: std::io::Error| format!("{}: {e}", directory.display());
        fs::create_dir_all(&directory).map_err(words)?;
        // The upper layer of an overlay must not be inside the lower one.
        run("mount", &["-t", "tmpfs", "-o", "size=1g,mode=755", "paceline-e2e", &directory.display().to_string()])?;
        // Each host has its own control group, so that concurrent hosts do not end each other's processes.
        let hybrid = Path::new("/sys/fs/cgroup/unified");
        let group = format!("paceline-e2e-{}-{name}", std::process::id());
        let cgroup = if hybrid.exists() { hybrid } else { Path::new("/sys/fs/cgroup") }.join(group);
        let mut machine = SystemdHost { name: name.to_owned(), directory, cgroup, options: vec![network.to_owned()] };
        for part in ["work", "root", "upper/etc/systemd/system", "upper/usr/sbin"] {
            fs::create_dir_all(machine.directory.join(part)).map_err(|e| e.to_string())?;
        }
        machine.write("etc/fstab", "")?;
        machine.write(
            "etc/systemd/system/bus.target",
            "[Unit]\nRequires=dbus.service\nWants=systemd-logind.service\nAfter=dbus.service\n",
        )?;
        machine.link("bus.target", "etc/systemd/system/default.target")?;
        for unit in MASKED {
            machine.link("/dev/null", &format!("etc/systemd/system/{unit}.service"))?;
        }
        // A file system at /tmp would hide the shared directories.
        machine.link("/dev/null", "etc/systemd/system/tmp.mount")?;
        if debian_13::root().is_some() {
            // This program is the fence agent.
            let me = std::env::current_exe().map_err(|e| e.to_string())?;
            machine.share(&me, &me);
        }
        Ok(machine)
    }

    /// Returns the path of a file on the host's disk, for use before it boots.
    pub fn file(&self, path: &str) -> PathBuf {
        self.directory.join("upper").join(path)
    }

    /// Writes a file to the host's disk before it boots.
    pub fn write(&self, path: &str, text: &str) -> Result<(), String> {
        let file = self.file(path);
        let directory = file.parent().unwrap_or(&file);
        fs::create_dir_all(directory).and_then(|()| fs::write(&file, text)).map_err(|e| format!("{path}: {e}"))
    }

    /// Hides a file of the real host from this host before it boots.
    pub fn remove(&self, path: &str) -> Result<(), String> {
        let file = self.file(path);
        fs::create_dir_all(file.parent().unwrap_or(&file)).map_err(|e| format!("{path}: {e}"))?;
        // An overlay marks deleted files by this device number.
        run("mknod", &[&file.display().to_string(), "c", "0", "0"]).map(drop)
    }

    /// Creates a symbolic link on the host's disk before it boots.
    pub fn link(&self, target: impl AsRef<Path>, path: &str) -> Result<(), String> {
        symlink(target, self.file(path)).map_err(|e| format!("{path}: {e}"))
    }

    /// Shares a directory of the real host at `place`, without the file systems that are mounted below it.
    pub fn share(&mut self, directory: &Path, place: &Path) {
        self.options.push(format!("--bind={}:{}:norbind", directory.display(), place.display()));
    }

    /// Gives the host a directory at `place` that is not on its overlay, as container engines require.
    pub fn add_volume(&mut self, place: &Path) -> Result<(), String> {
        let directory = self.directory.join("apart").join(place.strip_prefix("/").unwrap_or(place));
        fs::create_dir_all(&directory).map_err(|e| e.to_string())?;
        self.share(&directory, place);
        Ok(())
    }

    /// Enables a unit, so that it starts at boot.
    pub fn start_at_boot(&self, unit: &str) -> Result<(), String> {
        fs::create_dir_all(self.file("etc/systemd/system/bus.target.wants")).map_err(|e| e.to_string())?;
        self.link(format!("../{unit}"), &format!("etc/systemd/system/bus.target.wants/{unit}"))
    }

    /// Lets systemd-networkd configure eth0 with these lines of `[Network]`. The boot waits for it.
    pub fn manage_network(&self, settings: &str) -> Result<(), String> {
        // The check of a link-local address would delay each boot by up to two seconds.
        let file = format!("[Match]\nName=eth0\n[Network]\nLinkLocalAddressing=no\n{settings}\n");
        self.write("etc/systemd/network/00-eth0.network", &file)?;
        let unit = "[Unit]\nWants=systemd-networkd-wait-online.service\nAfter=systemd-networkd-wait-online.service\n";
        self.write("etc/systemd/system/bus.target.d/network.conf", unit)
    }

    /// Adds a script that runs before each start of the daemon.
    pub fn add_start_script(&self, name: &str, script: &str) -> Result<(), String> {
        self.write(&format!("etc/prepare/{name}"), &format!("set -e\n{script}"))?;
        let unit = format!("[Service]\nExecStartPre=/bin/sh /etc/prepare/{name}\n");
        self.write(&format!("etc/systemd/system/pacelined.service.d/{name}.conf"), &unit)
    }

    /// Prepares podman and an image that runs `run` in the shell of busybox.
    pub fn install_podman(&mut self, image: &str, run: &str) -> Result<(), String> {
        self.add_volume(Path::new("/var/lib/containers"))?;
        self.write("etc/containers/containers.conf", CONTAINERS)?;
        let script = format!(
            "podman image exists {image} && exit\n\
             mkdir -p /tmp/image/bin\n\
             cp /bin/busybox /tmp/image/bin/sh\n\
             tar -C /tmp/image -c . | podman import --change 'CMD [\"/bin/sh\", \"-c\", \"{run}\"]' - {image}\n"
        );
        self.add_start_script("image", &script)
    }

    /// Installs the daemon and its unit where the package would.
    pub fn install_daemon(&self) -> Result<(), String> {
        for program in ["pacelined", "paceline"] {
            self.link(programs::directory().join(program), &format!("usr/sbin/{program}"))?;
        }
        self.write("etc/systemd/system/pacelined.service", include_str!("../../../packaging/pacelined.service"))
    }

    /// Builds the Debian package in the directory `/package` of the host.
    pub fn add_package(&self) -> Result<(), String> {
        let (programs, out) = (programs::directory(), self.file("package"));
        output(Command::new(programs::xtask()).arg("package").arg("--programs").arg(&programs).arg("--out").arg(out))
            .map(drop)
    }

    /// Boots the host. The returned process ends with the host, and its only child is the host's first process.
    pub fn boot(&self) -> Result<Child, String> {
        let words = |e: std::io::Error| e.to_string();
        let root = self.directory.join("root").display().to_string();
        // The previous boot may have left mounts and a control group.
        let _ = run("umount", &["--recursive", &root]);
        self.drop_cgroup();
        let [upper, work] = ["upper", "work"].map(|part| self.directory.join(part).display().to_string());
        let lower = debian_13::root().unwrap_or_else(|| "/".into());
        let layers = format!("lowerdir={},upperdir={upper},workdir={work}", lower.display());
        run("mount", &["-t", "overlay", "paceline-e2e", "-o", &layers, &root])?;
        fs::create_dir(&self.cgroup).map_err(words)?;
        let console = fs::File::create(self.console()).map_err(words)?;
        Command::new("sh")
            .args(["-c", "echo $$ >\"$0/cgroup.procs\"; exec \"$@\""])
            .arg(&self.cgroup)
            .args([NSPAWN, "--quiet", "--register=no", "--keep-unit", "--capability=all", "--console=pipe"])
            .args(["--link-journal=no", "--resolv-conf=off", "--timezone=off", "--system-call-filter=@keyring bpf"])
            // nspawn names directories of the real host after the machine, so concurrent tests need different names.
            .arg(format!("--machine={}-{}", self.name, std::process::id()))
            .arg(format!("--hostname={}", self.name))
            .arg(format!("--directory={root}"))
            .args(&self.options)
            .arg("--boot")
            .env("SYSTEMD_NSPAWN_UNIFIED_HIERARCHY", "1")
            .env("SYSTEMD_NSPAWN_API_VFS_WRITABLE", "network")
            .env("SYSTEMD_NSPAWN_TMPFS_TMP", "0")
            .stdin(Stdio::null())
            .stdout(console.try_clone().map_err(words)?)
            .stderr(console)
            .spawn()
            .map_err(words)
    }

    /// Returns the path of the file with the console output.
    pub fn console(&self) -> PathBuf {
        self.directory.join("console.log")
    }

    fn drop_cgroup(&self) {
        if self.cgroup.exists() {
            let _ = run("find", &[&self.cgroup.display().to_string(), "-depth", "-type", "d", "-delete"]);
        }
    }
}

impl Drop for SystemdHost {
    fn drop(&mut self) {
        let _ = run("umount", &["--recursive", &self.directory.display().to_string()]);
        let _ = fs::remove_dir_all(&self.directory);
        self.drop_cgroup();
    }
}

/// Returns a script that shuts a host down, and runs `command` just before the daemon stops. Until then, systemd has
/// six seconds to end all processes that do not wait for the daemon.
pub fn slow_shutdown(command: &str) -> String {
    let unit = format!("-p After=pacelined.service -p 'ExecStop=sh -c \"sleep 6; {command}\"'");
    format!("systemd-run --remain-after-exit {unit} true && systemctl poweroff --no-block")
}

/// Returns the PID of a host's first process, given the PID of the process that [`SystemdHost::boot`] returned.
pub fn first_process(supervisor: u32) -> Option<String> {
    let path = format!("/proc/{supervisor}/task/{supervisor}/children");
    fs::read_to_string(path).ok()?.split_whitespace().next().map(str::to_owned)
}

/// Returns a command that runs inside a host.
pub fn command_inside(supervisor: u32, command: &[&str]) -> Result<Command, String> {
    let first = first_process(supervisor).ok_or("the host is off")?;
    let mut inside = Command::new("nsenter");
    inside.args(["-t", &first, "-a", "--"]).args(command);
    Ok(inside)
}

/// Runs a command inside a host.
pub fn run_inside(supervisor: u32, command: &[&str]) -> Result<String, String> {
    output(&mut command_inside(supervisor, command)?)
}
