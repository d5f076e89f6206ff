//! Returns units to systemd when their resource is deleted, or this host leaves its cluster. The service may still run
//! on another node, so the next boot must not start it here.
//!
//! The unit is disabled, with its sockets and timers. If another unit still wants it, as `postgresql` wants its
//! instances, it also gets a *hold*: a drop-in that skips its start until it is enabled again, or has a permit.

use super::guard::{LIFTED, PERMITS, PLACES, UNMANAGED, WriteFile, entries, permit};
use super::systemctl::run_blocking as systemctl;
use resource_agents::UnitProperties;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

pub(super) fn hold_path(unit: &str) -> PathBuf {
    Path::new(PLACES[0]).join(format!("{unit}.d/paceline-hold.conf"))
}

fn show(unit: &str) -> io::Result<UnitProperties> {
    systemctl(&[&UnitProperties::SHOW[..], &[unit]].concat()).map(UnitProperties)
}

/// Keeps these units from starting at boot, and stops none of them. Reports each change. Sockets, timers and instances
/// are included, unless they are `guarded`.
pub(super) fn release_units(
    units: &[String],
    guarded: impl Fn(&str) -> bool,
    write: WriteFile,
    report: &mut impl FnMut(String),
) -> io::Result<()> {
    let mut was_enabled = BTreeMap::new();
    for unit in units {
        let shown = show(unit)?;
        let triggers = Vec::from_iter(shown.list(&["TriggeredBy"]).filter(|it| !guarded(it)));
        let is_idle =
            matches!(shown.value("ActiveState"), "inactive" | "failed") && !Path::new(UNMANAGED).join(unit).exists();
        if is_idle {
            // Without the guard, they would start the unit before the next boot.
            triggers.iter().try_for_each(|it| systemctl(&["stop", "--no-block", "--", it]).map(drop))?;
        }
        let others: &[&str] = if shown.only_starts().is_some() { &["ConsistsOf"] } else { &["Triggers"] };
        for name in shown.list(others).filter(|it| !guarded(it)).chain(triggers).chain([unit.clone()]) {
            was_enabled.insert(name.clone(), show(&name)?.value("UnitFileState") == "enabled");
        }
    }
    was_enabled.keys().try_for_each(|unit| disable(unit))?;
    systemctl(&["daemon-reload"])?;
    for (unit, was_enabled) in was_enabled {
        let (shown, hold) = (show(&unit)?, hold_path(&unit));
        let mut command = format!("systemctl enable --now {unit}");
        if shown.is_wanted() {
            let name = unit.replace('\\', r"\\");
            let places = format!("/{{{}/*.*/{name},{}/{name}/*}}", &PLACES[0][1..], &PERMITS[1..]);
            if matches!(shown.value("UnitFileState"), "static" | "generated") {
                command = format!("rm '{}' && systemctl daemon-reload", hold.display());
            }
            permit(&unit, LIFTED);
            let comment = "# pacelined has managed this unit, and its cluster may run it elsewhere. To use it here";
            write(&hold, &format!("{comment}: {command}\n[Unit]\nConditionPathExistsGlob={places}\n"))?;
        } else if !was_enabled {
            continue;
        }
        report(format!("{unit} no longer starts at boot; to use it without the cluster: {command}"));
    }
    // The guards must not be deleted before the links.
    Ok(nix::unistd::syncfs(File::open(PLACES[0])?)?)
}

fn disable(unit: &str) -> io::Result<()> {
    // `systemctl disable` would uninstall a unit whose file is only linked.
    if !Path::new(PLACES[0]).join(unit).is_symlink() {
        // This fails for a unit that is not installed. Its links count as "enabled again".
        let _ = systemctl(&["disable", "--no-reload", "--", unit]);
    }
    let links = entries(PLACES[0]).filter(|it| it.extension().is_some()).map(|it| it.join(unit));
    links.filter(|it| it.is_symlink()).try_for_each(fs::remove_file)
}
