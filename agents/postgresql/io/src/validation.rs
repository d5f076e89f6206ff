//! Checks settings and rules of the cluster file with PostgreSQL itself, in an empty database.

use super::cannot;
use super::settings::{Settings, describe_refusal};
use super::{Error, Result};
use std::fs;
use std::path::Path;

/// Query that fails with the first error in the rules.
const CHECK_RULES: &str = "DO $$DECLARE it record; BEGIN FOR it IN SELECT * FROM pg_hba_file_rules WHERE error IS NOT NULL \
    LOOP RAISE 'rule %: %', it.line_number, it.error; END LOOP; END$$";

pub(super) fn check(settings: &Settings) -> Result {
    let (lines, rules) = (settings.cluster_settings(), &settings.reloadable.hba);
    if lines.trim().is_empty() && rules.is_empty() {
        return Ok(());
    }
    let parent = std::env::temp_dir();
    let directory = tempfile::tempdir_in(&parent).map_err(cannot("write", &parent))?;
    let (data, query) = (directory.path().join("data"), directory.path().join("query"));
    let write = |path: &Path, text: &str| fs::write(path, text).map_err(cannot("write", path));
    settings.run_on(&data, "initdb", &["--no-sync", "--auth=reject", "--wal-segsize=1"])?;
    let run = |option, arguments: &[&str]| {
        let mut command = settings.command("postgres");
        command.args(arguments).env("PGDATA", &data).stdin(fs::File::open(&query).map_err(cannot("read", &query))?);
        describe_refusal(&mut command)
            .map_err(|why| Error::Refused(option, why.replace(&format!("{}/", data.display()), "")))
    };
    write(&query, CHECK_RULES).and_then(|()| write(&data.join("pg_hba.conf"), rules))?;
    run("hba", &["--single", "--ssl=on", "--exit-on-error=on", "--log-min-messages=fatal", "postgres"])?;
    write(&data.join("postgresql.conf"), &lines)?;
    // For this value, the server also loads its libraries and compares its limits. It has no certificate here.
    run("settings", &["-C", "shared_memory_size", "--ssl=off"])
}
