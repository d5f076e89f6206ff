//! Selects the watchdog device of this host, and refuses those that may not reset it. No device is opened here.

use nix::sys::statfs::{FUSE_SUPER_MAGIC, statfs};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicBool, Ordering};

/// Set by [`simulate_devices`].
static IS_SIMULATED: AtomicBool = AtomicBool::new(false);

/// Name of the kernel's software watchdog in the cluster file, and of its module.
const SOFTDOG: &str = "softdog";

/// Name that its driver reports.
pub const SOFTDOG_IDENTITY: &str = "Software Watchdog";

/// Remedy for a host without a usable watchdog.
const USE_SOFTDOG: &str = r#"set device = "softdog" in `params` (for sbd: watchdog = "softdog")"#;

/// Watchdog of this host, as the kernel describes it.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Description {
    /// Path of the device.
    pub path: PathBuf,
    /// Name that its driver reports; `None` if the kernel does not show it.
    pub identity: Option<String>,
    /// `true` if a program has armed it.
    pub is_armed: bool,
    /// `true` if the kernel never disarms it.
    pub has_nowayout: bool,
}

/// Facts of a host that decide which watchdogs are usable.
#[derive(Debug)]
pub struct WatchdogHost {
    /// Parent of `dev` and `sys`.
    root: PathBuf,
    is_virtual: bool,
    /// `true` if a plain file may stand for a device.
    is_simulated: bool,
    /// Watchdog settings of systemd, as `NAME=VALUE` lines.
    systemd: String,
}

impl WatchdogHost {
    /// Reads the facts of this host. Blocks while systemd does not reply.
    #[must_use]
    pub fn read() -> WatchdogHost {
        let shown = Command::new("systemctl").args(["show", "--property=RuntimeWatchdogUSec,WatchdogDevice"]).output();
        let systemd = shown.map(|it| String::from_utf8_lossy(&it.stdout).into_owned()).unwrap_or_default();
        WatchdogHost {
            root: PathBuf::from("/"),
            is_virtual: is_virtual_machine(),
            is_simulated: is_simulated(),
            systemd,
        }
    }

    /// Returns the watchdogs of the host.
    #[must_use]
    pub fn list(&self) -> Vec<Description> {
        let describe = |entry: fs::DirEntry| {
            let read = |name: &str| fs::read_to_string(entry.path().join(name)).ok().map(|text| text.trim().to_owned());
            Description {
                path: self.root.join("dev").join(entry.file_name()),
                identity: read("identity"),
                is_armed: read("state").as_deref() == Some("active"),
                has_nowayout: read("nowayout").as_deref() == Some("1"),
            }
        };
        let entries = fs::read_dir(self.root.join("sys/class/watchdog"));
        let mut found: Vec<Description> = entries.into_iter().flatten().flatten().map(describe).collect();
        found.sort();
        found
    }

    /// Returns the device for a name in the cluster file. The numbers of devices can change with each boot, so
    /// `softdog` is found by its identity, and `/dev/watchdog` skips a device that never resets. Loads `softdog` if it
    /// is named.
    ///
    /// # Errors
    /// Returns the reason why other nodes could not rely on the device, with the remedy.
    pub fn find(&self, name: &Path) -> Result<PathBuf, String> {
        let softdog = || self.list().into_iter().find(|it| it.identity.as_deref() == Some(SOFTDOG_IDENTITY));
        let path = if name == Path::new(SOFTDOG) {
            let load = || Command::new("modprobe").args([SOFTDOG, "nowayout=0"]).output().ok().and_then(|_| softdog());
            let found = softdog().or_else(load);
            found.ok_or("its kernel module cannot be loaded: to see why, run `modprobe softdog`")?.path
        } else {
            let list = self.list();
            let skips = name == self.root.join("dev/watchdog") && list.first().is_some_and(|it| self.never_resets(it));
            list.into_iter().find(|it| skips && !self.never_resets(it)).map_or_else(|| name.to_owned(), |it| it.path)
        };
        self.problem(&path).map_or(Ok(path), Err)
    }

    /// Returns the reason why other nodes could not rely on the device at this path, with the remedy.
    #[must_use]
    pub fn problem(&self, path: &Path) -> Option<String> {
        let device = self.real_path(path);
        let known = self.list().into_iter().find(|it| it.path == device);
        if !path.exists() || path.is_dir() {
            Some(format!("it does not exist: load the kernel module of the hardware, or {USE_SOFTDOG}"))
        } else if !self.is_simulated && is_plain_file(path) {
            Some(format!("it is a plain file, which cannot reset this host: name a device, or {USE_SOFTDOG}"))
        } else if known.as_ref().is_some_and(|it| self.never_resets(it)) {
            Some(format!("iTCO_wdt may never reset a virtual machine: add an i6300esb to it, or {USE_SOFTDOG}"))
        } else if known.is_some_and(|it| it.has_nowayout) {
            Some("it would reset this host when the daemon stops: load its kernel module with nowayout=0".to_owned())
        } else {
            let why = "systemd would feed it when the daemon dies: remove RuntimeWatchdogSec= from \
                       /etc/systemd/system.conf and system.conf.d, and run `systemctl daemon-reload`";
            self.is_wanted_by_systemd(&device).then(|| why.to_owned())
        }
    }

    /// Returns `true` for the watchdog of QEMU's q35. It resets only with certain machine types and options of the
    /// hypervisor, and a guest cannot see all of these.
    fn never_resets(&self, device: &Description) -> bool {
        self.is_virtual && device.identity.as_deref() == Some("iTCO_wdt")
    }

    /// Returns `true` if systemd holds the device, or opens it as soon as it is free.
    fn is_wanted_by_systemd(&self, device: &Path) -> bool {
        let setting = |name: &str| self.systemd.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('='));
        let path = |name: &str| self.real_path(&self.root.join(if name.is_empty() { "dev/watchdog" } else { name }));
        // Old versions do not show their device.
        setting("RuntimeWatchdogUSec").is_some_and(|timeout| timeout != "0")
            && setting("WatchdogDevice").is_none_or(|name| path(name) == device)
    }

    /// Resolves links, and the second name of the first device.
    fn real_path(&self, path: &Path) -> PathBuf {
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        if path == self.root.join("dev/watchdog") { path.with_file_name("watchdog0") } else { path }
    }
}

/// Lets plain files stand for watchdogs in this process. A test then plays the hardware, which is never paused.
pub fn simulate_devices() {
    IS_SIMULATED.store(true, Ordering::Relaxed);
}

pub(super) fn is_simulated() -> bool {
    IS_SIMULATED.load(Ordering::Relaxed)
}

/// Returns `true` for a file without a driver. With FUSE, a program can be its driver.
fn is_plain_file(path: &Path) -> bool {
    path.is_file() && !statfs(path).is_ok_and(|it| it.filesystem_type() == FUSE_SUPER_MAGIC)
}

/// Returns `true` if this host is a virtual machine, or a container in one.
#[must_use]
pub fn is_virtual_machine() -> bool {
    static IS_VIRTUAL: LazyLock<bool> =
        LazyLock::new(|| Command::new("systemd-detect-virt").arg("--vm").output().is_ok_and(|it| it.status.success()));
    !is_simulated() && *IS_VIRTUAL
}

#[cfg(test)]
mod tests {
    use super::*;

    const ITCO: &str = "iTCO_wdt";
    const ESB: &str = "i6300ESB timer";
    const SOFT: &str = "Software Watchdog";

    /// Virtual machine with these watchdogs, in a temporary directory.
    struct Machine(WatchdogHost);

    impl Machine {
        fn with(test: &str, identities: &[&str]) -> Machine {
            let root = std::env::temp_dir().canonicalize().unwrap();
            let root = root.join(format!("paceline-watchdogs-{test}-{}", std::process::id()));
            fs::create_dir_all(root.join("dev")).unwrap();
            for (number, identity) in identities.iter().enumerate() {
                let class = root.join(format!("sys/class/watchdog/watchdog{number}"));
                fs::create_dir_all(&class).unwrap();
                fs::write(class.join("identity"), format!("{identity}\n")).unwrap();
                fs::write(root.join(format!("dev/watchdog{number}")), "").unwrap();
                fs::write(root.join("dev/watchdog"), "").unwrap();
            }
            let systemd = "RuntimeWatchdogUSec=0\nWatchdogDevice=\n".to_owned();
            Machine(WatchdogHost { root, is_virtual: true, is_simulated: true, systemd })
        }

        /// Returns the file name of the selected device, or the refusal.
        fn find(&self, name: &str) -> String {
            let name = if name == SOFTDOG { PathBuf::from(name) } else { self.0.root.join("dev").join(name) };
            self.0.find(&name).map_or_else(|why| why, |path| path.file_name().unwrap().display().to_string())
        }
    }

    impl Drop for Machine {
        fn drop(&mut self) {
            fs::remove_dir_all(&self.0.root).unwrap();
        }
    }

    #[test]
    fn itco_is_refused_under_all_names_but_only_in_a_virtual_machine() {
        let mut machine = Machine::with("itco", &[ITCO]);
        std::os::unix::fs::symlink("watchdog", machine.0.root.join("dev/link")).unwrap();
        for name in ["watchdog", "watchdog0", "link"] {
            let refusal = machine.find(name);
            assert!(refusal.starts_with("iTCO_wdt may never reset") && refusal.ends_with(USE_SOFTDOG), "{refusal}");
        }
        machine.0.is_virtual = false;
        assert_eq!(machine.find("watchdog"), "watchdog");
    }

    #[test]
    fn a_plain_file_is_no_watchdog() {
        let mut machine = Machine::with("plain", &[ESB]);
        machine.0.is_simulated = false;
        assert!(machine.find("watchdog").starts_with("it is a plain file"));
    }

    #[test]
    fn devices_are_found_in_any_order() {
        for (identities, default, softdog) in [
            (&[SOFT][..], "watchdog", "watchdog0"),
            (&[ITCO, SOFT], "watchdog1", "watchdog1"),
            (&[ITCO, ESB, SOFT], "watchdog1", "watchdog2"),
            (&[ESB, ITCO, SOFT], "watchdog", "watchdog2"),
        ] {
            let machine = Machine::with("order", identities);
            assert_eq!([machine.find("watchdog"), machine.find(SOFTDOG)], [default, softdog], "{identities:?}");
        }
        assert!(Machine::with("order", &[ITCO, ESB]).find("watchdog0").starts_with(ITCO), "a number is not replaced");
        assert!(Machine::with("order", &[]).find("watchdog").ends_with(USE_SOFTDOG));
    }

    #[test]
    fn the_device_of_systemd_is_refused_even_if_it_is_free() {
        let mut machine = Machine::with("systemd", &[ESB, SOFT]);
        let second = format!("RuntimeWatchdogUSec=30s\nWatchdogDevice={}/dev/watchdog1\n", machine.0.root.display());
        for (shown, refused) in [
            ("", [false, false, false]),
            ("RuntimeWatchdogUSec=0\nWatchdogDevice=\n", [false, false, false]),
            ("RuntimeWatchdogUSec=30s\nWatchdogDevice=\n", [true, true, false]),
            ("WatchdogDevice=\nRuntimeWatchdogUSec=infinity\n", [true, true, false]),
            (&second, [false, false, true]),
            ("RuntimeWatchdogUSec=30s\n", [true, true, true]),
        ] {
            machine.0.systemd = shown.to_owned();
            let found =
                ["watchdog", "watchdog0", SOFTDOG].map(|name| machine.find(name).contains("RuntimeWatchdogSec"));
            assert_eq!(found, refused, "{shown}");
        }
    }

    #[test]
    fn a_device_that_the_kernel_never_disarms_is_known_by_both_names() {
        let machine = Machine::with("nowayout", &[ESB, SOFT]);
        fs::write(machine.0.root.join("sys/class/watchdog/watchdog0/nowayout"), "1\n").unwrap();
        fs::write(machine.0.root.join("sys/class/watchdog/watchdog1/nowayout"), "0\n").unwrap();
        let refused = ["watchdog", "watchdog0", "watchdog1"].map(|name| machine.find(name).contains("nowayout=0"));
        assert_eq!(refused, [true, true, false]);
    }
}
