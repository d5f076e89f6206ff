//! Parts of a database on other disks: `pg_wal` and the tablespaces. A copy puts each where this host has had it.

use super::directory::{self, delete, names_in, sync};
use super::settings::Settings;
use super::{Error, Result, cannot};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// Directories outside of the data directory, by the path of their link in it.
pub(super) type Links = BTreeMap<String, PathBuf>;

/// File of the agent with the links. It outlasts the data directory.
const FILE: &str = "links.json";

/// Directory in each of them that a copy fills. Their parents often belong to root.
const DRAFT: &str = "paceline-new";

const WAL: &str = "pg_wal";

/// Returns the links of the present data directory.
pub(super) fn read(settings: &Settings) -> Links {
    let tablespaces = names_in(&settings.data.join("pg_tblspc")).into_iter().map(|oid| format!("pg_tblspc/{oid}"));
    let target = |link: String| Some((link.clone(), fs::read_link(settings.data.join(link)).ok()?));
    tablespaces.chain([WAL.to_owned()]).filter_map(target).filter(|(_, it)| it.is_absolute()).collect()
}

/// Stores the present links and the `new` ones. Returns all that this host has had.
pub(super) fn remember(settings: &Settings, new: Links) -> Result<Links> {
    let path = settings.work.join(FILE);
    let mut all: Links = serde_json::from_str(&directory::read(&path).unwrap_or_default()).unwrap_or_default();
    if settings.data.join(WAL).exists() {
        all.remove(WAL);
    }
    all.extend(read(settings).into_iter().chain(new));
    directory::store_file(&path, &serde_json::json!(all).to_string()).map(|()| all)
}

/// Returns the links for a copy of a primary with this major version and these tablespaces, and the options with which
/// `pg_basebackup` fills their drafts.
pub(super) fn plan_copy(settings: &Settings, (version, tablespaces): (u32, Links)) -> Result<(Links, Vec<String>)> {
    let own = remember(settings, Links::new())?;
    let mut links = Links::from_iter(own.get(WAL).map(|it| (WAL.to_owned(), it.clone())));
    let mut options = Vec::from_iter(own.get(WAL).map(|it| format!("--waldir={}", it.join(DRAFT).display())));
    for (link, location) in tablespaces {
        let target = own.get(&link).unwrap_or(&location);
        if target.starts_with(&settings.data) {
            return Err(Error::NestedTablespace(target.clone()));
        }
        let used = names_in(target).into_iter().find(|name| name.starts_with(&format!("PG_{version}_")));
        if let Some(name) = used.filter(|_| !own.values().any(|it| it == target)) {
            return Err(Error::ForeignTablespace(target.join(name)));
        }
        let [from, to] = [&location, &target.join(DRAFT)].map(|it| it.to_string_lossy().replace('=', "\\="));
        options.push(format!("--tablespace-mapping={from}={to}"));
        links.insert(link, target.clone());
    }
    links.values().try_for_each(|it| delete(&it.join(DRAFT)))?;
    Ok((links, options))
}

/// Replaces the files in these directories with those of the drafts, and updates the links in the `new` data directory.
/// The old files are deleted, or moved into a directory with the name `kept`.
pub(super) fn replace_files(links: &Links, new: &Path, kept: Option<&str>) -> Result {
    for (link, target) in links {
        let (draft, path) = (target.join(DRAFT), new.join(link));
        let names = names_in(&draft);
        let is_log = |name: &str| link == WAL && name.get(..8).is_some_and(|it| u32::from_str_radix(it, 16).is_ok());
        let move_file = |from: &Path, to: &Path, name: &str| {
            fs::create_dir_all(to)
                .and_then(|()| fs::rename(from.join(name), to.join(name)))
                .map_err(cannot("write", to))
        };
        for name in names_in(target).iter().filter(|name| names.contains(name) || is_log(name)) {
            kept.map_or_else(|| delete(&target.join(name)), |kept| move_file(target, &target.join(kept), name))?;
        }
        names.iter().try_for_each(|name| move_file(&draft, target, name))?;
        delete(&draft).and_then(|()| delete(&path))?;
        std::os::unix::fs::symlink(target, &path).map_err(cannot("create", &path)).and_then(|()| sync(&path))?;
    }
    Ok(())
}
