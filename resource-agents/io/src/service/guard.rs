//! Keeps systemd from starting a managed unit where the cluster has not started it.
//!
//! The *guard* is a drop-in in `/etc`, which lets the unit start only with a *permit*: a file in `/run`. A boot thus
//! ends all permits, and a failover needs no reload. systemd checks conditions and assertions before it runs any
//! command of the unit, and they leave it inactive. `ExecCondition=` would run `ExecStopPost=`, a failing requirement
//! would start `OnFailure=`, and `RefuseManualStart=` applies neither to the boot nor only to people.

use super::unit::RUNTIME_UNITS;
use resource_agents::{GuardedUnit, UnitGuards};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Directories for guards. The second one is used if the first one cannot be written.
const PLACES: [&str; 2] = ["/etc/systemd/system", RUNTIME_UNITS];

/// Name of a guard. It sorts after `override.conf`, which may reset the conditions of the unit.
const GUARD: &str = "paceline-guard.conf";

/// Unit that runs before a start without a permit. It permits the start of an unmanaged unit, or logs the refusal.
const EXPLAINER: (&str, &str) = ("paceline-guard@.service", include_str!("paceline-guard@.service"));

/// Shell command that succeeds while dpkg runs as root. Anybody can name a process `dpkg`.
const HAS_DPKG: &str = "(for it in /proc/[0-9]*; do test -O $$it -a $$it/exe -ef /usr/bin/dpkg && exit; done)";

/// Parent of one directory of permits for each unit. A permit is named after the unit whose start needs it.
const PERMITS: &str = "/run/paceline/units";

/// Directory with one file for each unit that people may start. The explainer then creates the permit. The unit of the
/// daemon deletes it, because a stopped daemon would not learn that the cluster manages a unit again.
const UNMANAGED: &str = "/run/paceline/unmanaged";

/// Name of the permit for a start by people.
const LIFTED: &str = "unmanaged";

/// Function that writes a file and its directory, so that they survive a power failure.
pub type WriteFile = fn(&Path, &str) -> io::Result<()>;

fn permit_path(unit: &str, holder: &str) -> PathBuf {
    Path::new(PERMITS).join(unit).join(holder)
}

/// Lets `unit` start on this host, until the permits of `holder` are revoked.
pub(super) fn permit(unit: &str, holder: &str) {
    let path = permit_path(unit, holder);
    let create = || fs::create_dir_all(Path::new(PERMITS).join(unit)).and_then(|()| File::create(&path));
    // The explainer may delete the directory while it is empty.
    if let Err(error) = create().or_else(|_| create()) {
        tracing::warn!(%error, "cannot create {}, which permits starts of {unit}", path.display());
    }
}

/// Revokes the permits that the start of a unit has needed.
pub(super) fn revoke(holder: &str) {
    if permit_path(holder, holder).exists() {
        entries(PERMITS).for_each(|it| drop(fs::remove_file(it.join(holder))));
    }
}

pub(super) fn is_permitted(unit: &str) -> bool {
    entries(Path::new(PERMITS).join(unit)).next().is_some()
}

fn entries(directory: impl AsRef<Path>) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(directory).into_iter().flatten().flatten().map(|it| it.path())
}

fn guard_text(unit: &str, GuardedUnit { resource, outermost, .. }: &GuardedUnit) -> String {
    let escaped = unit.replace('\\', r"\\");
    // Otherwise an update of its package would start a service that was stopped by hand, and now runs on another node.
    let revoke = format!(
        "[Service]\nExecStopPost=-+/bin/sh -c 'test ! -e \"$$0\" || {HAS_DPKG} || rm -f \"$$1\"/*' \
         {UNMANAGED}/{escaped} {PERMITS}/{escaped}\n"
    );
    let revoke = if unit.ends_with(".service") { &revoke } else { "" };
    format!(
        "# paceline: {unit} was not started: only the cluster starts it. To run it on this node: `paceline resource \
         move {outermost} NODE`. To start it by hand: `paceline resource unmanage {resource}`. If the daemon is \
         stopped: `paceline cluster start`\n\
         [Unit]\nWants=paceline-guard@{unit}.service\nAfter=paceline-guard@{unit}.service\n\
         ConditionPathIsDirectory={PERMITS}/{unit}\nAssertDirectoryNotEmpty={PERMITS}/{unit}\n{revoke}"
    )
}

/// Makes these guards the only ones on this host.
///
/// # Errors
/// Returns the last error. The other guards are updated nevertheless.
pub fn update_guards(guards: &UnitGuards, write: WriteFile) -> io::Result<()> {
    let (mut result, mut has_changed) = (Ok(()), false);
    for directory in PLACES.into_iter().flat_map(entries).filter(|it| it.join(GUARD).exists()) {
        let unit = directory.file_stem().unwrap_or_default().to_string_lossy();
        if !guards.units.contains_key(&*unit) {
            // This works at once, and with a read-only disk.
            permit(&unit, LIFTED);
            result = fs::remove_file(directory.join(GUARD)).map(|()| has_changed = true).and(result);
            // The directory may have other files.
            let _ = fs::remove_dir(&directory);
        }
    }
    let explainer = || (EXPLAINER.0.into(), EXPLAINER.1.replace("HAS_DPKG", HAS_DPKG));
    let mut files = Vec::from_iter((!guards.units.is_empty()).then(explainer));
    for (unit, guarded) in &guards.units {
        let mark = Path::new(UNMANAGED).join(unit);
        if guards.is_lifted || !guarded.is_managed {
            result = fs::create_dir_all(UNMANAGED).and_then(|()| fs::write(mark, "")).and(result);
        } else {
            let _ = fs::remove_file(mark);
            let _ = fs::remove_file(permit_path(unit, LIFTED));
        }
        files.push((format!("{unit}.d/{GUARD}"), guard_text(unit, guarded)));
    }
    for (name, text) in files {
        let mut store = |place: &str| match Path::new(place).join(&name) {
            path if fs::read_to_string(&path).is_ok_and(|old| old == text) => Ok(()),
            path => write(&path, &text).map(|()| has_changed = true),
        };
        result = store(PLACES[0]).or_else(|error| store(PLACES[1]).and(Err(error))).and(result);
    }
    if guards.units.is_empty() {
        PLACES.iter().for_each(|place| drop(fs::remove_file(Path::new(place).join(EXPLAINER.0))));
    }
    if has_changed && !Command::new("systemctl").arg("daemon-reload").status()?.success() {
        return Err(io::Error::other("`systemctl daemon-reload` has failed"));
    }
    result
}
