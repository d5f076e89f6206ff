//! Parameters of an instance, and calls of PostgreSQL's programs as the owner of its data.

use super::{AGENT, Result, directory};
use config::NodeId;
use nix::unistd::{User, geteuid, initgroups, setresgid, setresuid};
use std::ffi::{CString, OsStr};
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// Supported major versions of PostgreSQL.
const VERSIONS: std::ops::RangeInclusive<u32> = 15..=18;

/// Option of libpq 16 and later, with which a server cannot request the password as plain text.
const REQUIRE_SCRAM: &str = "require_auth=scram-sha-256";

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
    pub(super) socket: PathBuf,
    /// `true` if writes do not wait while there is no standby.
    pub(super) continues_alone: bool,
    pub(super) owner: User,
    /// Timeout of the present action.
    pub(super) timeout: Duration,
}

fn parameter(name: &str) -> Option<String> {
    std::env::var(format!("OCF_RESKEY_{name}")).ok().filter(|value| !value.is_empty())
}

fn path_parameter(name: &str) -> Result<Option<PathBuf>> {
    let Some(text) = parameter(name) else { return Ok(None) };
    if !text.starts_with('/') || text.contains(['\'', '\\', '\n']) {
        return Err(format!("`{name}` must be an absolute path without quotes and backslashes"));
    }
    // The target of a link can be missing while a copy replaces it.
    let path = PathBuf::from_iter(Path::new(&text).components());
    let path = fs::read_link(&path).map_or_else(|_| path.clone(), |target| path.with_file_name("").join(target));
    let in_parent = || Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?));
    Ok(Some(path.canonicalize().ok().or_else(in_parent).unwrap_or(path)))
}

impl Settings {
    pub(super) fn from_environment() -> Result<Settings> {
        let data = path_parameter("datadir")?.ok_or("`datadir` is missing")?;
        let user = parameter("user").unwrap_or_else(|| "postgres".to_owned());
        let port = parameter("port").map_or(Some(5432), |text| text.parse().ok().filter(|port| *port > 0));
        let name = std::env::var("OCF_RESOURCE_INSTANCE").unwrap_or_default();
        let node = NodeId::new(&parameter("CRM_meta_on_node").unwrap_or_default())
            .map_err(|_| "only a cluster can call this agent")?;
        let sockets = PathBuf::from(std::env::var_os("PACELINE_SOCKET").unwrap_or_default()).with_file_name(AGENT);
        let passwords = if geteuid().is_root() { Path::new("/run/paceline-postgresql") } else { &sockets };
        Ok(Settings {
            password_file: passwords.join(format!("{node}.{name}.pgpass")),
            authentication: "",
            socket: sockets.join(&name),
            name,
            node,
            config: path_parameter("confdir")?.unwrap_or_else(|| data.clone()),
            work: data.with_added_extension("paceline"),
            data,
            bindir: path_parameter("bindir")?,
            port: port.ok_or("`port` must be a number from 1 to 65535")?,
            password: parameter("password")
                .filter(|it| !it.contains(char::is_control))
                .ok_or("`password` must be one line of text")?,
            continues_alone: match parameter("without_standby").as_deref() {
                None | Some("wait") => false,
                Some("continue") => true,
                Some(_) => return Err("`without_standby` must be \"wait\" or \"continue\"".to_owned()),
            },
            owner: User::from_name(&user)
                .ok()
                .flatten()
                .filter(|it| !it.uid.is_root())
                .ok_or_else(|| format!("there is no unprivileged user {user}; is PostgreSQL installed?"))?,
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
        change().map_err(|error| format!("cannot become the user {name}: {error}"))?;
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
        let version = output(self.command("postgres").arg("--version"));
        let version = version.map_err(|why| format!("{why}; install PostgreSQL, or set `bindir`"))?;
        let major = version.split(|it: char| !it.is_ascii_digit()).find_map(|number| number.parse().ok());
        if major.is_none_or(|major: u32| major < *VERSIONS.start()) {
            return Err(format!("{} is too old: the agent needs version {}", version.trim(), VERSIONS.start()));
        }
        let parent = self.data.parent().unwrap_or(&self.data);
        let around = fs::metadata(parent).map_err(cannot("read", parent))?;
        if around.uid() != self.owner.uid.as_raw() {
            return Err(format!(
                "{} must belong to the user of PostgreSQL: new copies are made there",
                parent.display()
            ));
        }
        if fs::metadata(&self.data).is_ok_and(|it| it.dev() != around.dev()) {
            return Err(format!("{} is a mount point; use a directory inside of it", self.data.display()));
        }
        Ok(())
    }

    /// Returns the path of a program: by default from the package for the version of the data, or the newest one.
    fn program(&self, name: &str) -> PathBuf {
        let own = directory::read(&self.data.join("PG_VERSION")).ok().and_then(|text| text.trim().parse().ok());
        let packages = own.into_iter().chain(VERSIONS.rev());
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
    if ended.status.success() { Ok(out.into_owned()) } else { Err(first_error(&errors)) }
}

/// Returns the first error that a program has printed.
pub(super) fn first_error(text: &str) -> String {
    text.lines().find_map(error_in).or(text.lines().next()).unwrap_or("no reply").to_owned()
}

/// Returns the message of a line that reports the end of a process, without its time.
pub(super) fn error_in(line: &str) -> Option<&str> {
    ["FATAL: ", "PANIC: ", ": error: "].into_iter().find_map(|level| Some(line.split_once(level)?.1.trim()))
}

/// Returns a function that describes a failed access to a file.
pub(super) fn cannot(action: &str, path: &Path) -> impl FnOnce(io::Error) -> String {
    move |error| format!("cannot {action} {}: {error}", path.display())
}
