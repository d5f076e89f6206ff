//! Keeps systemd from starting a managed unit where the cluster has not started it.
//!
//! The *guard* is a drop-in in `/etc`, which lets the unit start only with a *permit*: a file in `/run`. A boot thus
//! ends all permits, and a failover needs no reload. systemd checks conditions and assertions before it runs any
//! command of the unit, and they leave it inactive. `ExecCondition=` would run `ExecStopPost=`, a failing requirement
//! would start `OnFailure=`, and `RefuseManualStart=` applies neither to the boot nor only to people.

use super::systemctl;
use super::unit::RUNTIME_UNITS;
use super::unit_name::{ALIASES, real_unit_name, unit_file};
use super::unit_release::{hold_path, release_units};
use super::unit_settings::{SETTINGS_SUFFIX, SettingsChange, settings_path, write_settings};
use resource_agents::{GuardedUnit, UnitGuards};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// Directories for guards. The second one is used if the first one cannot be written.
pub(super) const PLACES: [&str; 2] = ["/etc/systemd/system", RUNTIME_UNITS];

/// Name of a guard. It sorts after `override.conf`, which may reset the conditions of the unit.
const GUARD: &str = "paceline-guard.conf";

/// Unit that runs before a start without a permit. It permits the start of an unmanaged unit, or logs the refusal.
const EXPLAINER: (&str, &str) = ("paceline-guard@.service", include_str!("paceline-guard@.service"));

/// Shell command that succeeds while dpkg runs as root. Anybody can name a process `dpkg`.
const HAS_DPKG: &str = "(for it in /proc/[0-9]*; do test -O $$it -a $$it/exe -ef /usr/bin/dpkg && exit; done)";

/// Parent of one directory of permits for each unit. A permit is named after the unit whose start needs it.
pub(super) const PERMITS: &str = "/run/paceline/units";

/// Directory with one file for each unit that people may start. The explainer then creates the permit. The unit of the
/// daemon deletes it, because a stopped daemon would not learn that the cluster manages a unit again.
pub(super) const UNMANAGED: &str = "/run/paceline/unmanaged";

/// Name of the permit for a start by people.
pub(super) const LIFTED: &str = "unmanaged";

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

pub(super) fn entries(directory: impl AsRef<Path>) -> impl Iterator<Item = PathBuf> {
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

/// Returns `true` if this host has the guard of a unit.
#[must_use]
pub fn has_guard(unit: &str) -> bool {
    let names = [unit.to_owned(), real_unit_name(unit)];
    PLACES.iter().any(|place| names.iter().any(|it| Path::new(place).join(format!("{it}.d/{GUARD}")).exists()))
}

/// Makes these guards the only ones on this host. Units that lose their guard no longer start at boot; `report` gets a
/// sentence about each.
///
/// # Errors
/// Returns the last error. The other guards are updated nevertheless.
pub fn update_guards(guards: &UnitGuards, write: WriteFile, mut report: impl FnMut(String)) -> io::Result<()> {
    let (mut result, mut has_changed) = (Ok(()), false);
    let explainer = || (EXPLAINER.0.into(), EXPLAINER.1.replace("HAS_DPKG", HAS_DPKG));
    let mut files = Vec::from_iter((!guards.units.is_empty()).then(explainer));
    let mut units = BTreeMap::new();
    for (name, guarded) in &guards.units {
        let unit = real_unit_name(name);
        files.extend((unit != *name).then(|| (format!("{ALIASES}/{name}"), unit.clone())));
        units.insert(unit, guarded);
    }
    for (unit, guarded) in &units {
        let mark = Path::new(UNMANAGED).join(unit);
        if guards.is_lifted || !guarded.is_managed {
            result = fs::create_dir_all(UNMANAGED).and_then(|()| fs::write(mark, "")).and(result);
        } else {
            let _ = fs::remove_file(mark);
            let _ = fs::remove_file(permit_path(unit, LIFTED));
            // On all nodes, so that a unit that already runs has them, and a failover needs no reload.
            let written = write_settings(unit, &unit_file(unit).unwrap_or_default());
            result = written.map(|it| has_changed |= it != SettingsChange::There).and(result);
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
    units.keys().for_each(|unit| has_changed |= fs::remove_file(hold_path(unit)).is_ok());
    result = remove_guards(|unit| units.contains_key(unit), write, &mut report, &mut has_changed).and(result);
    if units.is_empty() && result.is_ok() {
        PLACES.iter().for_each(|place| drop(fs::remove_file(Path::new(place).join(EXPLAINER.0))));
    }
    if has_changed {
        systemctl::run_blocking(&["daemon-reload"])?;
    }
    result
}

/// Deletes the guards of all other units, and those under an alias.
fn remove_guards(
    guarded: impl Fn(&str) -> bool,
    write: WriteFile,
    report: &mut impl FnMut(String),
    has_changed: &mut bool,
) -> io::Result<()> {
    let name_of = |directory: &Path| directory.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let old = PLACES.into_iter().flat_map(entries).filter(|it| it.join(GUARD).exists() && !guarded(&name_of(it)));
    let old = Vec::from_iter(old);
    // This works at once, and with a read-only disk.
    old.iter().for_each(|directory| permit(&name_of(directory), LIFTED));
    let released = Vec::from_iter(old.iter().map(|it| real_unit_name(&name_of(it))).filter(|it| !guarded(it)));
    if !released.is_empty() {
        release_units(&released, &guarded, write, report)?;
    }
    let settings = released.iter().flat_map(|unit| entries(settings_path(unit).with_file_name("")));
    let settings = settings.filter(|it| it.to_string_lossy().ends_with(SETTINGS_SUFFIX));
    for file in settings.chain(old.iter().map(|directory| directory.join(GUARD))) {
        fs::remove_file(&file)?;
        *has_changed = true;
        // The directory may have other files.
        let _ = fs::remove_dir(file.with_file_name(""));
    }
    Ok(())
}
