//! Configuration files of the operator. PostgreSQL ignores all settings while one file has an error, even those of the
//! agent. So the agent keeps a copy of the last valid settings, and the server uses that meanwhile.

use super::query::Sessions;
use super::settings::{Settings, describe_refusal};
use super::{Result, access, directory, server};
use postgresql::{DatabaseRisk, Digests, list_names};
use serde::Deserialize;
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;

/// File of the agent with the last valid settings.
const LAST_VALID: &str = "last-valid.conf";

/// File of the agent with the last valid rules for clients, and the link through which a server starts with them.
const LAST_RULES: (&str, &str) = ("last-valid-hba.conf", "pg_hba.conf");

/// Name of the rules for clients among the [`Digests`].
const RULES: &str = "pg_hba.conf";

/// Starts of the names of settings that belong to one host, or that the agent replaces.
const LOCAL: &str = "cluster_name data_directory external_pid_file hba_file ident_file listen_addresses port primary_ \
    recovery_target restore_command ssl_cert_file ssl_key_file synchronous_standby_names unix_socket_directories";

/// Result of `files.sql`.
#[derive(Clone, Default, PartialEq, Deserialize)]
struct Seen {
    /// Name, value and file of each setting, in the order in which the server reads them.
    entries: Vec<(String, String, PathBuf)>,
    /// Files that the server cannot read completely.
    unreadable: Vec<String>,
    pending_restart: Vec<String>,
    rules_file: PathBuf,
    /// Verifier of the agent's role. All instances have the same one, with a random salt.
    key: String,
}

#[derive(Default)]
pub(super) struct Files {
    seen: Seen,
    /// Errors in the settings, and in the rules for clients.
    errors: [Option<String>; 2],
    pub(super) digests: Digests,
}

impl Files {
    /// Returns the file with the operator's settings that the server includes.
    pub(super) fn included(&self, settings: &Settings) -> PathBuf {
        let copy = Some(settings.work.join(LAST_VALID)).filter(|it| self.errors[0].is_some() && it.exists());
        copy.unwrap_or_else(|| settings.config.join("postgresql.conf"))
    }

    /// Returns the path of `pg_hba.conf`.
    pub(super) fn rules_file(&self, settings: &Settings) -> PathBuf {
        Some(self.seen.rules_file.clone()).filter(|it| it.is_absolute()).unwrap_or_else(|| settings.config.join(RULES))
    }

    /// Lets PostgreSQL check the settings.
    pub(super) fn check(&mut self, settings: &Settings) {
        let mut command = server::plain_command(settings, &["-C", "work_mem"], &settings.config);
        let error = describe_refusal(&mut command).err();
        // Processes that were signalled during an error have different settings.
        if std::mem::replace(&mut self.errors[0], error).is_some() && self.errors[0].is_none() {
            server::reload(settings);
        }
    }

    /// Reads the files through the running server.
    pub(super) fn inspect(&mut self, settings: &Settings, sessions: &mut Sessions) -> Result {
        let seen: Seen = sessions.read_json(include_str!("files.sql"))?;
        let is_own = |file: &PathBuf| *file == settings.work.join("postgresql.conf");
        let of_operator = |it: &Seen| Vec::from_iter(it.entries.iter().filter(|it| !is_own(&it.2)).cloned());
        let (entries, was_valid) = (of_operator(&seen), self.errors[0].is_none());
        if !was_valid || !seen.unreadable.is_empty() || entries != of_operator(&self.seen) {
            self.check(settings);
        }
        if was_valid && self.errors[0].is_none() {
            let lines = entries.iter().filter(|it| !is_altered(&it.2)).map(|it| server::format_setting(&it.0, &it.1));
            let _ = directory::replace_file(&settings.work.join(LAST_VALID), &String::from_iter(lines));
        }
        self.seen = seen;
        let rules = directory::read(&self.rules_file(settings)).unwrap_or_default();
        let error = "SELECT format('line %s of pg_hba.conf: %s', line_number, error) FROM pg_hba_file_rules \
                     WHERE error IS NOT NULL LIMIT 1;";
        self.errors[1] = sessions.run(error).map_or_else(|why| Some(why.to_string()), |mut rows| rows.pop());
        if self.errors[1].is_none() && !rules.is_empty() {
            let _ = directory::replace_file(&settings.work.join(LAST_RULES.0), &rules);
        }
        let rules = access::normalize(&rules);
        let shared = entries.iter().filter(|it| !LOCAL.split(' ').any(|start| it.0.starts_with(start)));
        let digest = |(name, value): (&str, &str)| {
            let hash = Sha256::digest([&self.seen.key, name, value].join("\0"));
            (name.to_owned(), u16::from_be_bytes([hash[0], hash[1]]))
        };
        self.digests = shared.map(|it| (&*it.0, &*it.1)).chain([(RULES, &*rules), ("", "")]).map(digest).collect();
        Ok(())
    }

    pub(super) fn risks(&self, settings: &Settings, primary: Option<&Digests>) -> Vec<DatabaseRisk> {
        if let Some(error) = self.errors.iter().flatten().next() {
            return vec![DatabaseRisk::InvalidFile { error: error.clone() }];
        }
        let lines = settings.startup_settings.lines().chain(settings.reloadable.settings.lines());
        let in_cluster_file =
            BTreeSet::from_iter(lines.filter_map(|it| Some(it.split_once('=')?.0.trim().to_lowercase())));
        let altered = self.seen.entries.iter().filter(|it| is_altered(&it.2)).map(|it| &it.0);
        // Backup tools set `restore_command` there.
        let overridden = altered.filter(|name| in_cluster_file.contains(*name) && *name != "restore_command");
        let differing = primary.filter(|it| it.get("") == self.digests.get("")).into_iter().flat_map(|primary| {
            primary.keys().chain(self.digests.keys()).filter(|name| primary.get(*name) != self.digests.get(*name))
        });
        let may_differ =
            |name: &String| settings.reloadable.may_differ.split([' ', ',']).any(|it| it.eq_ignore_ascii_case(name));
        let differing = differing.filter(|name| !in_cluster_file.contains(*name) && !may_differ(name));
        let risks = [
            list_names(overridden).map(|names| DatabaseRisk::Overridden { names }),
            list_names(differing).map(|names| DatabaseRisk::Differs { names }),
            list_names(&self.seen.pending_restart).map(|names| DatabaseRisk::PendingRestart { names }),
        ];
        risks.into_iter().flatten().collect()
    }
}

/// Returns the option with which a server starts with the last valid rules, if the present ones differ. It cannot
/// change their path later, so this is a link.
pub(super) fn use_last_rules(settings: &Settings) -> Option<String> {
    let [copy, link] = [LAST_RULES.0, LAST_RULES.1].map(|name| settings.work.join(name));
    let (last, own) = (directory::read(&copy).ok()?, server::show(settings, "hba_file").ok()?);
    let _ = fs::remove_file(&link);
    let differs = directory::read(own.as_ref()).ok() != Some(last);
    (differs && symlink(copy, &link).is_ok()).then(|| format!("--hba-file={}", link.display()))
}

/// Makes a server that has started with [`use_last_rules`] use the operator's file as soon as that is valid.
pub(super) fn use_own_rules(settings: &Settings) {
    let link = settings.work.join(LAST_RULES.1);
    if fs::read_link(&link).is_ok_and(|it| it.ends_with(LAST_RULES.0))
        && let Ok(own) = server::show(settings, "hba_file")
    {
        let _ = fs::remove_file(&link).and_then(|()| symlink(own, link));
        server::reload(settings);
    }
}

/// Returns `true` for the file of `ALTER SYSTEM`.
fn is_altered(file: &std::path::Path) -> bool {
    file.ends_with("postgresql.auto.conf")
}
