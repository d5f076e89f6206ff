//! Parameters of an instance, and calls of PostgreSQL's programs as the owner of its data.

use super::cannot;
use super::{AGENT, Error, Result, directory};
use client::supervisor::Supervisor;
use config::NodeId;
use nix::unistd::{User, geteuid, initgroups, setresgid, setresuid};
use serde::{Deserialize, Serialize};
use std::ffi::{CString, OsStr};
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// Supported major versions of PostgreSQL.
const VERSIONS: std::ops::RangeInclusive<u32> = 15..=18;

/// Option of libpq 16 and later, with which a server cannot request the password as plain text.
const REQUIRE_SCRAM: &str = "require_auth=scram-sha-256";

/// Parameters that change without a restart.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Reloadable {
    /// Lines of `postgresql.conf`.
    pub(super) settings: String,
    /// Lines of `pg_hba.conf`.
    pub(super) hba: String,
    /// Names of settings that are not compared with those of the primary.
    pub(super) may_differ: String,
}

/// Parameters of an instance.
#[derive(Clone)]
pub(super) struct Settings {
    /// Name of the service.
    pub(super) name: String,
    pub(super) node: NodeId,
    /// Data directory, without symbolic links.
    pub(super) data: PathBuf,
    /// Directory of `postgresql.conf`.
    pub(super) config: PathBuf,
    /// Directory of the agent's own files, next to the data. A rewind would overwrite them inside.
    pub(super) work: PathBuf,
    bindir: Option<PathBuf>,
    pub(super) port: u16,
    pub(super) password: String,
    /// File from which PostgreSQL reads the password for other instances.
    pub(super) password_file: PathBuf,
    /// [`REQUIRE_SCRAM`], or empty if libpq does not have it.
    pub(super) authentication: &'static str,
    /// Socket of the supervisor, next to that of the daemon.
    pub(super) supervisor: Supervisor,
    /// `true` if writes do not wait while there is no standby.
    pub(super) continues_alone: bool,
    /// Lines of `postgresql.conf` that need a restart.
    pub(super) startup_settings: String,
    pub(super) reloadable: Reloadable,
    /// Certificates of the authorities that must have signed those of the other instances.
    pub(super) ca_file: Option<PathBuf>,
    pub(super) owner: User,
    /// Timeout of the present action.
    pub(super) timeout: Duration,
}

fn parameter(name: &str) -> Option<String> {
    std::env::var(format!("OCF_RESKEY_{name}")).ok().filter(|value| !value.is_empty())
}

fn path_parameter(name: &'static str) -> Result<Option<PathBuf>> {
    let Some(text) = parameter(name) else { return Ok(None) };
    if !text.starts_with('/') || text.contains(['\'', '\\', '\n']) {
        return Err(Error::Parameter(name, "an absolute path without quotes and backslashes"));
    }
    // The target of a link can be missing while a copy replaces it.
    let path = PathBuf::from_iter(Path::new(&text).components());
    let path = fs::read_link(&path).map_or_else(|_| path.clone(), |target| path.with_file_name("").join(target));
    let in_parent = || Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?));
    Ok(Some(path.canonicalize().ok().or_else(in_parent).unwrap_or(path)))
}

impl Settings {
    pub(super) fn from_environment() -> Result<Settings> {
        let data = path_parameter("datadir")?.ok_or(Error::Parameter("datadir", "set"))?;
        let user = parameter("user").unwrap_or_else(|| "postgres".to_owned());
        let port = parameter("port").map_or(Some(5432), |text| text.parse().ok().filter(|port| *port > 0));
        let name = std::env::var("OCF_RESOURCE_INSTANCE").unwrap_or_default();
        let node = NodeId::new(&parameter("CRM_meta_on_node").unwrap_or_default()).map_err(|_| Error::NoCluster)?;
        let supervisor = Supervisor::new(AGENT, &name);
        let sockets = supervisor.path().with_file_name("");
        let passwords = if geteuid().is_root() { Path::new("/run/paceline-postgresql") } else { &sockets };
        Ok(Settings {
            password_file: passwords.join(format!("{node}.{name}.pgpass")),
            authentication: "",
            supervisor,
            name,
            node,
            config: path_parameter("confdir")?.unwrap_or_else(|| data.clone()),
            work: data.with_added_extension("paceline"),
            data,
            bindir: path_parameter("bindir")?,
            port: port.ok_or(Error::Parameter("port", "a number from 1 to 65535"))?,
            password: parameter("password")
                .filter(|it| !it.contains(char::is_control))
                .ok_or(Error::Parameter("password", "one line of text"))?,
            continues_alone: match parameter("without_standby").as_deref() {
                None | Some("wait") => false,
                Some("continue") => true,
                Some(_) => return Err(Error::Parameter("without_standby", "\"wait\" or \"continue\"")),
            },
            startup_settings: parameter("startup_settings").unwrap_or_default(),
            reloadable: Reloadable {
                settings: parameter("settings").unwrap_or_default(),
                hba: parameter("hba").unwrap_or_default(),
                may_differ: parameter("may_differ").unwrap_or_default(),
            },
            ca_file: path_parameter("ca_file")?,
            owner: User::from_name(&user).ok().flatten().filter(|it| !it.uid.is_root()).ok_or(Error::NoUser(user))?,
            timeout: Duration::from_millis(
                parameter("CRM_meta_timeout").and_then(|it| it.parse().ok()).unwrap_or(20_000),
            ),
        })
    }

    /// Turns this process into one of the owner, for good. The owner can signal it, but not read its memory or take its
    /// sockets. Returns the settings with the paths that the owner sees.
    pub(super) fn become_owner(self) -> Result<Settings> {
        let User { name, uid, gid, .. } = self.owner;
        let change = || {
            if geteuid() != uid {
                // Debian gives access to the TLS key through a group.
                initgroups(&CString::new(name.as_str())?, gid)?;
                setresgid(gid, gid, gid).and_then(|()| setresuid(uid, uid, uid))?;
            }
            nix::sys::prctl::set_dumpable(false)?;
            std::env::set_current_dir("/")
        };
        change().map_err(cannot("become the user", name.as_ref()))?;
        Ok(Settings { password_file: self.password_file, ..Settings::from_environment()? })
    }

    /// Finds out if the libpq of the present version has [`REQUIRE_SCRAM`].
    pub(super) fn detect_authentication(&mut self) {
        let status = self.command("pg_isready").arg(format!("--dbname=host=/dev/null {REQUIRE_SCRAM}")).output();
        // 3 means an invalid option.
        self.authentication = if status.is_ok_and(|it| it.status.code() == Some(3)) { "" } else { REQUIRE_SCRAM };
    }

    /// Checks that this host can run the instance.
    pub(super) fn check(&self) -> Result {
        let file = self.config.join("postgresql.conf");
        if self.config != self.data {
            directory::open(&file).map_err(cannot("read", &file))?;
        }
        self.ca_file.iter().try_for_each(|it| directory::open(it).map(drop).map_err(cannot("read", it)))?;
        let version =
            output(self.command("postgres").arg("--version")).map_err(|why| Error::NotInstalled(why.into()))?;
        let major = version.split(|it: char| !it.is_ascii_digit()).find_map(|number| number.parse().ok());
        if major.is_none_or(|major: u32| major < *VERSIONS.start()) {
            return Err(Error::TooOld(version.trim().to_owned(), *VERSIONS.start()));
        }
        let parent = self.data.parent().unwrap_or(&self.data);
        let around = fs::metadata(parent).map_err(cannot("read", parent))?;
        if around.uid() != self.owner.uid.as_raw() {
            return Err(Error::ForeignParent(parent.to_owned()));
        }
        if fs::metadata(&self.data).is_ok_and(|it| it.dev() != around.dev()) {
            return Err(Error::MountPoint(self.data.clone()));
        }
        Ok(())
    }

    /// Returns the settings of the cluster file, as lines of `postgresql.conf`.
    pub(super) fn cluster_settings(&self) -> String {
        format!("{}\n{}\n", self.startup_settings, self.reloadable.settings)
    }

    /// Returns the major version of the data, if there is any.
    pub(super) fn version(&self) -> Option<u32> {
        directory::read(&self.data.join("PG_VERSION")).ok()?.trim().parse().ok()
    }

    /// Returns the path of a program: by default from the package for the version of the data, or the newest one.
    fn program(&self, name: &str) -> PathBuf {
        let packages = self.version().into_iter().chain(VERSIONS.rev());
        let mut packages = packages.flat_map(|it| {
            [format!("/usr/lib/postgresql/{it}/bin"), format!("/usr/pgsql-{it}/bin")].map(PathBuf::from)
        });
        self.bindir.clone().or_else(|| packages.find(|it| it.join("postgres").exists())).unwrap_or_default().join(name)
    }

    /// Returns a command that runs one of PostgreSQL's programs, with English messages.
    pub(super) fn command(&self, program: &str) -> Command {
        assert!(!geteuid().is_root(), "only the owner runs its programs");
        let mut command = Command::new(self.program(program));
        command.env("HOME", &self.owner.dir).env("LANG", "C.UTF-8");
        command.env_remove("OCF_RESKEY_password").stdin(Stdio::null());
        command
    }

    /// Runs a program on a data directory, for as long as it takes.
    pub(super) fn run_on(&self, directory: &Path, program: &str, options: &[impl AsRef<OsStr>]) -> Result<String> {
        output(self.command(program).arg("-D").arg(directory).args(options))
    }
}

/// Runs a command, and returns its output.
pub(super) fn output(command: &mut Command) -> Result<String> {
    let ended = command.output().map_err(cannot("run", command.get_program().as_ref()))?;
    let [out, errors] = [&ended.stdout, &ended.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    if ended.status.success() { Ok(out.into_owned()) } else { Err(Error::Program(first_error(&errors))) }
}

/// Runs `postgres` as a check of its configuration. The reason of a refusal can precede the fatal error.
pub(super) fn describe_refusal(command: &mut Command) -> std::result::Result<(), String> {
    let ended = command.output().map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(&ended.stderr);
    let reason = text.lines().find_map(|line| Some(line.split_once("LOG: ")?.1.trim()));
    match reason {
        _ if ended.status.success() => Ok(()),
        Some(reason) if reason.contains(" in file ") => Err(reason.to_owned()),
        Some(reason) => Err(format!("{}: {reason}", first_error(&text))),
        None => Err(first_error(&text)),
    }
}

/// Returns the first error that a program has printed.
pub(super) fn first_error(text: &str) -> String {
    text.lines().find_map(error_in).or(text.lines().next()).unwrap_or("no reply").to_owned()
}

/// Returns the message of a line that reports the end of a process, without its time.
pub(super) fn error_in(line: &str) -> Option<&str> {
    ["FATAL: ", "PANIC: ", ": error: "].into_iter().find_map(|level| Some(line.split_once(level)?.1.trim()))
}
