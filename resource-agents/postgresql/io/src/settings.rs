//! Parameters of an instance, and calls of PostgreSQL's programs as the owner of its data.

use super::Result;
use config::NodeId;
use nix::unistd::{User, getegid, geteuid, setfsgid, setfsuid};
use std::ffi::OsStr;
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// Supported major versions of PostgreSQL.
const VERSIONS: std::ops::RangeInclusive<u32> = 15..=18;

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
        Ok(Settings {
            name: std::env::var("OCF_RESOURCE_INSTANCE").unwrap_or_default(),
            node: NodeId::new(&parameter("CRM_meta_on_node").unwrap_or_default())
                .map_err(|_| "only a cluster can call this agent")?,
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
                .ok_or_else(|| format!("there is no user {user}; is PostgreSQL installed?"))?,
            timeout: Duration::from_millis(
                parameter("CRM_meta_timeout").and_then(|it| it.parse().ok()).unwrap_or(20_000),
            ),
        })
    }

    /// Returns the file from which PostgreSQL reads the password for other instances. It is in memory, except in a
    /// sandbox without `root`.
    pub(super) fn password_file(&self) -> PathBuf {
        let directory = if geteuid().is_root() { Path::new("/run/paceline-postgresql") } else { &self.work };
        directory.join(format!("{}.{}.pgpass", self.node, self.name))
    }

    /// Checks that this host can run the instance.
    pub(super) fn check(&self) -> Result {
        let file = self.config.join("postgresql.conf");
        if self.config != self.data {
            fs::File::open(&file).map_err(cannot("read", &file))?;
        }
        let version = output(self.command("postgres").arg("--version"));
        let version = version.map_err(|why| format!("{why}; install PostgreSQL, or set `bindir`"))?;
        let major = version.split(|it: char| !it.is_ascii_digit()).find_map(|number| number.parse().ok());
        if major.is_none_or(|major: u32| major < *VERSIONS.start()) {
            return Err(format!("{} is too old: the agent needs version {}", version.trim(), VERSIONS.start()));
        }
        let parent = self.data.parent().unwrap_or(&self.data);
        let around = fs::metadata(parent).map_err(cannot("read", parent))?;
        if around.uid() != self.owner.uid.as_raw() || self.owner.uid.is_root() {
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

    /// Limits this thread and later ones to the file permissions of the owner, who can put links in its directories.
    pub(super) fn access_files_as_owner(&self) {
        setfsgid(self.owner.gid);
        setfsuid(self.owner.uid);
    }

    /// Returns the path of a program: by default from the package for the version of the data, or the newest one.
    fn program(&self, name: &str) -> PathBuf {
        let own = fs::read_to_string(self.data.join("PG_VERSION")).ok().and_then(|text| text.trim().parse().ok());
        let packages = own.into_iter().chain(VERSIONS.rev());
        let mut packages = packages.flat_map(|it| {
            [format!("/usr/lib/postgresql/{it}/bin"), format!("/usr/pgsql-{it}/bin")].map(PathBuf::from)
        });
        self.bindir.clone().or_else(|| packages.find(|it| it.join("postgres").exists())).unwrap_or_default().join(name)
    }

    /// Returns a command that runs one of PostgreSQL's programs as the owner, with English messages.
    pub(super) fn command(&self, program: &str) -> Command {
        let mut command = Command::new("setpriv");
        if geteuid() != self.owner.uid {
            // Debian gives access to the TLS key through a group.
            command
                .args([format!("--reuid={}", self.owner.uid), format!("--regid={}", self.owner.gid)])
                .arg("--init-groups");
        }
        command.arg(self.program(program)).env("HOME", &self.owner.dir).env("LANG", "C.UTF-8");
        command.env_remove("OCF_RESKEY_password").stdin(Stdio::null());
        command
    }

    /// Runs a program on a data directory, for as long as it takes.
    pub(super) fn run_on(&self, directory: &Path, program: &str, options: &[impl AsRef<OsStr>]) -> Result<String> {
        output(self.command(program).arg("-D").arg(directory).args(options))
    }
}

/// Calls `access` with the file permissions of the daemon.
pub(super) fn as_daemon<T>(access: impl FnOnce() -> T) -> T {
    let (user, group) = (setfsuid(geteuid()), setfsgid(getegid()));
    let result = access();
    setfsgid(group);
    setfsuid(user);
    result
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
