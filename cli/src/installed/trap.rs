//! Recognizes public agents that do not work with the server on this host, or with their options. `docs/stacks.md`
//! describes each case.
//!
//! Versions are recognized by files. No program runs, because its path may come from an untrusted cluster file.

use super::new_warning;
use super::parameter::CheckedResource;
use config::Problem;
use resource_agents::metadata::parse_bool;
use scheduler::facts::Facts;
use std::fs;
use std::path::{Path, PathBuf};

/// Parameters whose defaults in the agent `redis` do not fit Valkey.
const VALKEY_PARAMETERS: [&str; 5] = ["bin", "client_bin", "config", "user", "rundir"];

/// Programs of RabbitMQ's packages. Those in the search path are only wrappers.
const RABBITMQ_DIRECTORY: &str = "/usr/lib/rabbitmq/bin";

/// Returns a warning if the resource has a known problem.
pub(super) fn check(text: &str, facts: &Facts<'_>, resource: &CheckedResource<'_>) -> Option<Problem> {
    let ("heartbeat", kind) = resource.agent.provider_and_name() else { return None };
    let instance = || facts.all_resources().find(|it| facts[*it].base == resource.name.as_str());
    let clone = || Some(&facts[facts.clone_of(instance()?)?]);
    let value = |name: &str| resource.parameter(name).map(|it| it.value.as_str());
    let problem = match kind {
        "mysql" => check_mysql(value, clone().is_some_and(|it| it.is_promotable()))?,
        "pgsqlms" => check_paf(value, clone().is_some_and(|it| !it.meta.notify))?,
        "rabbitmq-cluster" => {
            let packaged = find_program(&format!("{RABBITMQ_DIRECTORY}/rabbitmqctl"));
            find_program("rabbitmqctl").iter().chain(&packaged).find_map(|it| check_rabbitmq(it))?
        }
        "redis" => check_valkey(value)?,
        _ => return None,
    };
    let hint = "see \"Agents and new servers\" in docs/stacks.md";
    Some(new_warning(text, resource.span(), format!("`{}`: {problem}", resource.name), hint))
}

/// Returns the file that an agent would run for this name or path, without links.
fn find_program(name: &str) -> Option<PathBuf> {
    resource_agents_io::program_directories().iter().find_map(|it| it.join(name).canonicalize().ok())
}

fn check_mysql<'v>(value: impl Fn(&str) -> Option<&'v str>, is_promotable: bool) -> Option<&'static str> {
    let server = find_program(value("binary").unwrap_or("mysqld_safe")).or_else(|| find_program("mysqld"))?;
    let has = |name: &str| [".", "../bin"].iter().any(|it| server.with_file_name(it).join(name).exists());
    // MySQL 8.4 has removed this program, together with the statements that the agent uses for replication.
    if is_promotable && !has("mysql_upgrade") && !has("mariadb-upgrade") {
        return Some("with MySQL 8.4 or later, this agent reports success, but does not replicate");
    }
    let creates = value("enable_creation").and_then(parse_bool) == Some(true);
    (creates && !has("mysql_install_db")).then_some("`enable_creation` needs mysql_install_db, which this server lacks")
}

fn check_paf<'v>(value: impl Fn(&str) -> Option<&'v str>, lacks_notify: bool) -> Option<&'static str> {
    if lacks_notify {
        return Some(
            "without `notify = true` in its clone, PAF fails to promote or even to stop, and nodes are fenced",
        );
    }
    let psql = Path::new(value("bindir")?).join("psql").canonicalize().ok()?;
    psql.with_file_name("../conda-meta").exists().then_some("PAF cannot run the psql of conda, and then fails to stop")
}

fn check_rabbitmq(program: &Path) -> Option<&'static str> {
    let major =
        |file: fs::DirEntry| file.file_name().to_str()?.strip_prefix("rabbit-")?.split('.').next()?.parse().ok();
    let major: u32 = fs::read_dir(program.with_file_name("../plugins")).ok()?.flatten().find_map(major)?;
    (major >= 4).then_some("with RabbitMQ 4 or later, this agent deletes all users whenever the first node starts")
}

fn check_valkey<'v>(value: impl Fn(&str) -> Option<&'v str>) -> Option<&'static str> {
    let server =
        find_program(value("bin").unwrap_or("/usr/bin/redis-server")).or_else(|| find_program("valkey-server"))?;
    (server.file_name()?.to_str()?.starts_with("valkey") && VALKEY_PARAMETERS.iter().any(|it| value(it).is_none()))
        .then_some("for Valkey, set `bin`, `client_bin`, `config`, `user` and `rundir`")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_are_recognized_by_their_files() {
        let root = tempfile::tempdir().unwrap();
        let create = |name: &str| {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).and_then(|()| fs::write(&path, "")).unwrap();
            path.display().to_string()
        };
        let server = create("sbin/mysqld");
        let mysql = |creates, promotable| {
            check_mysql(|it| Some(if it == "binary" { &server } else { creates }), promotable).is_some()
        };
        assert_eq!([mysql("0", false), mysql("1", false), mysql("0", true)], [false, true, true]);
        create("bin/mysql_upgrade");
        create("bin/mysql_install_db");
        assert!(!mysql("1", true));

        let directory = create("bin/psql").replace("/psql", "");
        assert_eq!(check_paf(|_| Some(&directory), false), None);
        create("conda-meta/history");
        assert!(check_paf(|_| Some(&directory), false).is_some());

        for (version, warns) in [("3.10.8", false), ("4.0.5", true)] {
            create(&format!("{version}/plugins/rabbit-{version}/ebin"));
            assert_eq!(check_rabbitmq(create(&format!("{version}/sbin/rabbitmqctl")).as_ref()).is_some(), warns);
        }
        for (server, warns) in [(create("bin/redis-server"), false), (create("bin/valkey-server"), true)] {
            assert_eq!(check_valkey(|it| (it == "bin").then_some(&server)).is_some(), warns);
            assert_eq!(check_valkey(|_| Some(&server)), None);
        }
    }
}
