//! Identity of the current boot, for files that must not outlive it.

use crate::installed_program::is_in_sandbox;
use procfs_core::{FromRead, process::Stat};
use std::fs;
use std::process::Command;
use std::sync::OnceLock;

/// Variable of a sandbox, whose nodes share a host and boot separately.
const SANDBOX_BOOT: &str = "PACELINE_SANDBOX_BOOT";

/// Identifies the current boot. `systemctl soft-reboot` counts too, because it ends all processes.
pub fn boot_id() -> String {
    static BOOT: OnceLock<String> = OnceLock::new();
    let read = || {
        let show = || Command::new("systemctl").args(["show", "--value", "--property=SoftRebootsCount"]).output().ok();
        let shown = (!is_in_sandbox()).then(show).flatten().map(|it| it.stdout).unwrap_or_default();
        with_soft_reboots(&String::from_utf8_lossy(&shown))
    };
    BOOT.get_or_init(read).clone()
}

/// Adds the number of soft reboots. An upgrade from a systemd that prints none is no boot.
fn with_soft_reboots(count: &str) -> String {
    match count.trim().parse::<u32>() {
        Ok(count @ 1..) => format!("{} +{count}", kernel_boot_id()),
        _ => kernel_boot_id(),
    }
}

/// Identifies the last boot that has also ended addresses and mounts: the kernel's boot ID and, for containers, the
/// start time of the first process.
pub fn kernel_boot_id() -> String {
    let kernel = fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap_or_default();
    let began = Stat::from_file("/proc/1/stat").map(|first| first.starttime.to_string()).unwrap_or_default();
    let of_sandbox = std::env::var(SANDBOX_BOOT).unwrap_or_default();
    format!("{} {began}{of_sandbox}", kernel.trim())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_boot_has_an_identity() {
        let boot = super::boot_id();
        assert!(boot.len() > 30 && boot == super::boot_id(), "{boot}");
        let [unknown, none, one] = ["\n", "0\n", "1\n"].map(super::with_soft_reboots);
        assert!(unknown == none && none != one);
    }
}
