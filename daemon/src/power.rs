//! Reboots this host, or stops it immediately, without a shutdown, so that nothing running here can write any more.

use crate::installed_program::{check_installed_program, is_in_sandbox};
use fencing::sbd::MessageType;
use nix::sys::reboot::{RebootMode, reboot};
use tokio::process::Command;

/// Reboots this host in order: systemd first stops this daemon. Returns the reason if that is impossible, or if the
/// daemon could not start afterwards. A sandbox reboots its node when the daemon has left.
pub(crate) async fn reboot_host(has_service_manager: bool, key_problem: Option<String>) -> Result<(), String> {
    check_installed_program(has_service_manager, key_problem).await?;
    if is_in_sandbox() {
        return Ok(());
    }
    let enabled = Command::new("systemctl").args(IS_ENABLED).output().await;
    if enabled.is_ok_and(|output| is_disabled(&output.stdout)) {
        return Err("its daemon would not start at boot; run there: paceline cluster enable".to_owned());
    }
    match Command::new("systemctl").arg("reboot").output().await {
        Ok(output) if output.status.success() => Ok(()),
        Ok(output) => Err(format!("`systemctl reboot` failed: {}", String::from_utf8_lossy(&output.stderr).trim())),
        Err(error) => Err(format!("cannot run `systemctl reboot`: {error}")),
    }
}

/// Arguments with which `systemctl` prints whether the daemon starts at boot.
pub(crate) const IS_ENABLED: [&str; 2] = ["is-enabled", "pacelined"];

/// Returns `true` if that output says that it does not.
pub(crate) fn is_disabled(output: &[u8]) -> bool {
    matches!(output.trim_ascii(), b"disabled" | b"masked" | b"enabled-runtime")
}

/// Resets the host, switches it off, or crashes it for a memory dump. Returns the reason if the kernel refuses.
pub(crate) fn stop_host(kind: MessageType) -> String {
    let (key, mode) = match kind {
        MessageType::Off => ("o", RebootMode::RB_POWER_OFF),
        MessageType::CrashDump => ("c", RebootMode::RB_AUTOBOOT),
        MessageType::Clear | MessageType::Test | MessageType::Reset | MessageType::Exit => {
            ("b", RebootMode::RB_AUTOBOOT)
        }
    };
    // SysRq involves no drivers, so it cannot hang. Not every kernel has it.
    let first = std::fs::write("/proc/sysrq-trigger", key);
    let Err(second) = reboot(mode);
    match first {
        Ok(()) => second.to_string(),
        Err(first) => format!("{second}; /proc/sysrq-trigger: {first}"),
    }
}
