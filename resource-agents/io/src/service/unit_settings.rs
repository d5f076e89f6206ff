//! Settings of managed units: systemd does not restart them. When the host shuts down, systemd stops them only after
//! this daemon, which stops them in the cluster's order.
//!
//! The drop-in is in `/run`. At boot, its order could form a cycle with that of the unit.

use super::unit::{OWN_UNIT, RUNTIME_UNITS};
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// End of the drop-in's name, in this release and in earlier ones.
pub(super) const SETTINGS_SUFFIX: &str = "-paceline.conf";

/// Result of writing the settings of a unit.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SettingsChange {
    There,
    New,
    Changed,
}

/// Returns the path of the drop-in. systemd reads drop-ins in the order of their names, and the last one wins.
pub(super) fn settings_path(id: &str) -> PathBuf {
    Path::new(RUNTIME_UNITS).join(format!("{id}.d/zz{SETTINGS_SUFFIX}"))
}

/// Writes the settings of the unit that is defined in `file`.
pub(super) fn write_settings(id: &str, file: &Path) -> io::Result<SettingsChange> {
    let restart = if id.ends_with(".service") { "[Service]\nRestart=no\nRestartForceExitStatus=\n" } else { "" };
    // Not for all units: the users of an SSH server need their sessions.
    let uses_su = id.ends_with(".service") && fs::read_to_string(file).is_ok_and(|it| may_use_su(&it));
    let sessions = if uses_su { "Environment=XDG_SESSION_CLASS=none\n" } else { "" };
    let text = format!("# made by pacelined, which manages this unit\n[Unit]\nBefore={OWN_UNIT}\n{restart}{sessions}");
    let path = settings_path(id);
    let written = fs::read_to_string(&path).ok();
    if written.as_ref() == Some(&text) {
        return Ok(SettingsChange::There);
    }
    fs::create_dir_all(path.parent().unwrap_or(&path))?;
    fs::write(path, text)?;
    Ok(if written.is_some() { SettingsChange::Changed } else { SettingsChange::New })
}

/// Returns `true` if a unit file may start its service in a login session, which is outside the unit: with `su`, or
/// with a script.
fn may_use_su(file: &str) -> bool {
    let is_script = |path: &str| {
        let mut start = [0; 2];
        fs::metadata(path).is_ok_and(|it| it.is_file())
            && fs::File::open(path).and_then(|mut it| it.read_exact(&mut start)).is_ok()
            && start == *b"#!"
    };
    let commands = file.lines().filter_map(|line| line.trim().strip_prefix("ExecStart="));
    let mut words = commands.flat_map(|line| line.trim_start_matches(['-', '@', '+', '!']).split([' ', '"', '\'']));
    words.any(|word| matches!(word.rsplit('/').next(), Some("su" | "runuser" | "sh" | "bash")) || is_script(word))
}
