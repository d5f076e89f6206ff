//! Files of the operator in the data directory, which a rewind or a copy replaces with those of the primary.

use super::cannot;
use super::directory::{self, names_in};
use super::settings::Settings;
use super::{Result, server};
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

/// Directory of the agent with one directory of files for each repair.
const SAVED: &str = "replaced-files";

/// Maximum number of repairs whose files are kept.
const MAX_SAVED: usize = 10;

/// Maximum size of a saved file in bytes, and maximum number of them.
const LIMITS: (u64, usize) = (1 << 20, 200);

/// Returns the paths of the small files and the links in a directory, and in those in it. Skips PostgreSQL's own.
fn list(root: &Path, inner: &Path) -> Vec<PathBuf> {
    let found = names_in(&root.join(inner)).into_iter().map(|name| inner.join(name)).flat_map(|path| {
        let name = path.to_str().unwrap_or_default();
        let is_own = ["base", "global", "log"].contains(&name) || name.starts_with("pg_") && !name.contains('.');
        match root.join(&path).symlink_metadata() {
            Ok(it) if !is_own && it.is_dir() && path.iter().count() < 4 => list(root, &path),
            Ok(it) if !is_own && (it.is_symlink() || it.is_file() && it.len() <= LIMITS.0) => vec![path],
            _ => Vec::new(),
        }
    });
    found.take(LIMITS.1).collect()
}

fn copy(from: &Path, to: &Path) -> Result {
    let _ = fs::remove_file(to);
    fs::create_dir_all(to.with_file_name("")).map_err(cannot("create", to))?;
    match fs::read_link(from) {
        Ok(target) => symlink(target, to).map_err(cannot("create", to)),
        Err(_) => fs::copy(from, to).map_err(cannot("write", to)).and_then(|_| directory::sync(to)),
    }
}

/// Saves the files before a repair, unless an interrupted one has already changed them.
pub(super) fn save(settings: &Settings) -> Result {
    let (all, files) = (settings.work.join(SAVED), list(&settings.data, Path::new("")));
    if files.is_empty() || settings.work.join(directory::REWINDING).exists() {
        return Ok(());
    }
    let (draft, last) = (settings.work.join("saving"), names_in(&all).pop());
    directory::delete(&draft)?;
    files.iter().try_for_each(|it| copy(&settings.data.join(it), &draft.join(it)))?;
    names_in(&all).iter().rev().skip(MAX_SAVED - 1).try_for_each(|it| directory::delete(&all.join(it)))?;
    let saved = all.join(format!("{:06}", last.and_then(|it| it.parse::<u32>().ok()).unwrap_or(0) + 1));
    fs::create_dir_all(&all).and_then(|()| fs::rename(&draft, &saved)).map_err(cannot("create", &saved))?;
    server::log(settings, &format!("the configuration files of this host are kept in {}", saved.display()));
    directory::sync(&saved)
}

/// Deletes the saved links. `pg_rewind` refuses them, because it takes those of the primary for files.
pub(super) fn delete_links(settings: &Settings) -> Result {
    let paths = list(&settings.data, Path::new("")).into_iter().map(|it| settings.data.join(it));
    paths.filter(|it| it.is_symlink()).try_for_each(|it| directory::delete(&it))
}

/// Puts the links and the TLS files of this host back, from the last saved files.
pub(super) fn restore(settings: &Settings) -> Result {
    let all = settings.work.join(SAVED);
    let Some(saved) = names_in(&all).pop().map(|name| all.join(name)) else { return Ok(()) };
    let (links, files): (Vec<_>, _) =
        list(&saved, Path::new("")).into_iter().partition(|it| saved.join(it).is_symlink());
    links.iter().try_for_each(|it| copy(&saved.join(it), &settings.data.join(it)))?;
    let tls = ["ssl_cert_file", "ssl_key_file"]
        .map(|name| server::show(settings, name).ok().map(|it| settings.data.join(it)));
    let mut own = files.iter().filter(|it| tls.contains(&Some(settings.data.join(it))));
    own.try_for_each(|it| copy(&saved.join(it), &settings.data.join(it)))
}
