//! First process of a test host (PID 1 of its PID namespace): starts the daemon and reaps processes that have ended.
//!
//! When it is killed, the kernel also kills all other processes in the namespace. This simulates a power cut.

use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use std::path::Path;
use std::process::{Command, ExitCode};

/// Environment variable with the directory of a host's additional files: `sbin`, programs that are added to
/// `/usr/sbin`, and `lib`, directories that are mounted below `/var/lib` and survive a power cut.
pub const HOST_FILES: &str = "PACELINE_HOST_FURNITURE";

/// Mounts these files over those of the real host, for this test host only.
fn mount_files(furniture: &Path) -> Result<(), String> {
    let mount = |arguments: &[&str]| super::programs::run("mount", arguments).map(drop);
    for (own, place) in [("sbin", "/usr/sbin"), ("lib", "/var/lib")] {
        let layers = format!("lowerdir={}:{place}", furniture.join(own).display());
        mount(&["-t", "overlay", "-o", &layers, "host", place])?;
    }
    for directory in std::fs::read_dir(furniture.join("lib")).map_err(|error| error.to_string())?.flatten() {
        let place = Path::new("/var/lib").join(directory.file_name());
        mount(&["--bind", &directory.path().to_string_lossy(), &place.to_string_lossy()])?;
    }
    Ok(())
}

/// Runs `host-init COMMAND ARGS...`: starts the command and waits for the end of the host.
pub fn run(command: Vec<String>) -> ExitCode {
    let Some((program, arguments)) = command.split_first() else { return ExitCode::FAILURE };
    // The test host has its own `/run` and nginx directories, and shares everything else with the real host.
    for directory in ["/run", "/var/log/nginx", "/var/lib/nginx"] {
        let mounted =
            Command::new("mount").args(["-t", "tmpfs", "host", directory]).status().is_ok_and(|s| s.success());
        if !mounted && directory == "/run" {
            eprintln!("host-init: cannot mount {directory}");
            return ExitCode::FAILURE;
        }
    }
    // The kernel is shared: a test host that resets itself must not reset the real host.
    let key = "/proc/sysrq-trigger";
    if Path::new(key).exists() && super::programs::run("mount", &["--bind", "/dev/null", key]).is_err() {
        eprintln!("host-init: cannot hide {key}");
        return ExitCode::FAILURE;
    }
    if let Some(furniture) = std::env::var_os(HOST_FILES)
        && let Err(error) = mount_files(Path::new(&furniture))
    {
        eprintln!("host-init: {error}");
        return ExitCode::FAILURE;
    }
    // Required by the scripts of Debian's resource-agents.
    let _ = std::fs::create_dir_all("/run/resource-agents");
    let daemon = match Command::new(program).args(arguments).spawn() {
        Ok(child) => child,
        Err(error) => {
            eprintln!("host-init: cannot start {program}: {error}");
            return ExitCode::FAILURE;
        }
    };
    loop {
        match waitpid(None, Some(WaitPidFlag::empty())) {
            Ok(WaitStatus::Exited(pid, code)) if pid.as_raw().unsigned_abs() == daemon.id() => {
                // Services keep running without the daemon, as on a real host.
                eprintln!("host-init: the daemon ended with {code}");
            }
            Ok(_) => {}
            // No child is left, but only a power cut ends a host.
            Err(_) => std::thread::sleep(std::time::Duration::from_secs(1)),
        }
    }
}
