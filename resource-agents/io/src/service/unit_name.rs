//! Real names of units. The cluster file may have an alias, such as `redis`, which `systemctl disable` deletes while
//! the service runs. systemd then reports a missing unit, so each host stores the aliases that it has resolved.

use super::guard::{PLACES, entries};
use super::lock;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::SystemTime;

/// Directory of the units for init scripts. Such a unit can appear under the name of a deleted alias.
const INIT_SCRIPTS: &str = "/run/systemd/generator.late";

/// Directories of unit files, in the order in which systemd searches them.
const DIRECTORIES: [&str; 9] = [
    "/run/systemd/transient",
    "/run/systemd/generator.early",
    PLACES[0],
    PLACES[1],
    "/run/systemd/generator",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
    INIT_SCRIPTS,
];

/// Directory in one of [`PLACES`] with a file for each alias, which contains the real name. `systemctl disable` would
/// delete a link.
pub(super) const ALIASES: &str = "paceline-aliases";

/// Modification times of [`DIRECTORIES`].
type DirectoryTimes = [Option<SystemTime>; DIRECTORIES.len()];

/// Aliases, each with the unit file that lists it.
type AliasOwners = Vec<(String, PathBuf)>;

/// Returns the real name of a unit, or `name` if this host has no such unit.
#[must_use]
pub fn real_unit_name(name: &str) -> String {
    known_unit_name(name).or_else(|| find_owner(name)).unwrap_or_else(|| name.to_owned())
}

/// Returns the real name of a unit, if this host has the name or has stored it.
fn known_unit_name(name: &str) -> Option<String> {
    let stored = || PLACES.iter().find_map(|place| fs::read_to_string(Path::new(place).join(ALIASES).join(name)).ok());
    let Some(file) = unit_file(name) else { return stored() };
    // A link to a file that is no unit by itself is not an alias.
    let is_installed = DIRECTORIES.iter().any(|it| file.parent() == Some(Path::new(it)));
    let real = Some(name_in(&file, name)).filter(|real| is_installed || unit_file(real).as_ref() == Some(&file));
    file.starts_with(INIT_SCRIPTS).then(stored).flatten().or(real).or_else(|| Some(name.to_owned()))
}

/// Returns the stored aliases, each with the real name.
pub(super) fn stored_aliases() -> Vec<(String, String)> {
    let files = PLACES.iter().flat_map(|place| entries(Path::new(place).join(ALIASES)));
    files.filter_map(|file| Some((name_in(&file, ""), fs::read_to_string(&file).ok()?))).collect()
}

/// Returns the file of a unit or of its template, without links.
pub(super) fn unit_file(name: &str) -> Option<PathBuf> {
    let find = |name: &str| DIRECTORIES.iter().map(|it| Path::new(it).join(name)).find(|it| it.is_file());
    find(name).or_else(|| find(&split_instance(name)?.0))?.canonicalize().ok()
}

/// Returns the only unit that would get this alias from `systemctl enable`.
fn find_owner(alias: &str) -> Option<String> {
    // Read again only after a change of a directory, because a host may lack many units of the cluster file.
    static LISTED: Mutex<Option<(DirectoryTimes, AliasOwners)>> = Mutex::new(None);
    let times = DIRECTORIES.map(|it| fs::metadata(it).and_then(|it| it.modified()).ok());
    let mut listed = lock(&LISTED);
    listed.take_if(|(old, _)| *old != times);
    let (_, aliases) =
        listed.get_or_insert_with(|| (times, DIRECTORIES.iter().flat_map(entries).flat_map(read_aliases).collect()));
    let template = split_instance(alias).map(|(template, _)| template);
    let files = aliases.iter().filter(|(it, _)| it == alias || Some(it) == template.as_ref());
    let mut owners: BTreeSet<String> = files.filter_map(|(_, file)| known_unit_name(&name_in(file, alias))).collect();
    owners.pop_first().filter(|_| owners.is_empty())
}

/// Returns the names in the `Alias=` of a unit file, each with this file.
fn read_aliases(file: PathBuf) -> Vec<(String, PathBuf)> {
    let text = fs::read_to_string(&file).unwrap_or_default();
    let lists = text.lines().filter_map(|line| line.trim().strip_prefix("Alias="));
    lists.flat_map(str::split_whitespace).map(|alias| (alias.to_owned(), file.clone())).collect()
}

/// Returns the template and the instance of a name such as `backup@home.service`.
fn split_instance(name: &str) -> Option<(String, &str)> {
    let (prefix, rest) = name.split_once('@')?;
    let (instance, suffix) = rest.rsplit_once('.')?;
    Some((format!("{prefix}@.{suffix}"), instance))
}

/// Returns the name of the unit in a file. A template gets the instance of `alias`.
fn name_in(file: &Path, alias: &str) -> String {
    let instance = split_instance(alias).map_or("", |(_, instance)| instance);
    file.file_name().unwrap_or_default().to_string_lossy().replacen("@.", &format!("@{instance}."), 1)
}
