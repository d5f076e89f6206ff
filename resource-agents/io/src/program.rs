//! Starts every agent, program, check, command and job: finds the file, joins the control group, changes the user,
//! and only then sets the variables.
//!
//! Small programs do these steps. If the child of the daemon changed its user before `exec`, that user could stop it
//! with a signal while it still has the sockets and locks of the daemon.

use nix::errno::Errno;
use nix::unistd::User;
use resource_agents::ocf::OWN_PROGRAM;
use resource_agents::{Invocation, LeftoverPolicy, StartError};
use std::collections::BTreeMap;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use tokio::process::{Child, Command};

/// Default of `PATH`. Agents need the `sbin` directories.
pub(crate) const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Maximum number of retries for a file that is open for writing, as it may be briefly during an upgrade or a fork.
const BUSY_RETRIES: u32 = 20;
const BUSY_PAUSE: Duration = Duration::from_millis(10);

/// Shell script that joins the control group in `$0`, and executes its arguments.
const JOIN_SCRIPT: &str = r#"echo 0 >"$0/cgroup.procs" || exit 125; exec "$@""#;

/// Environment variable with the commands that set the variables of a user. It has no effect on other programs, and
/// other users cannot read it, as they could read arguments.
const EXPORTS: &str = "PACELINE_EXPORTS";

/// Shell script that runs [`EXPORTS`], and executes its arguments.
const EXPORT_SCRIPT: &str = r#"eval "unset PACELINE_EXPORTS; $PACELINE_EXPORTS"; exec "$@""#;

/// Settings that the daemon adds to an invocation. Unlike the invocation's own, root can trust them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Context {
    /// Environment variables.
    pub(crate) env: BTreeMap<String, String>,
    /// Directory of the control group to join.
    pub(crate) group: Option<PathBuf>,
}

/// Starts the invocation's program in a process group of its own. Blocks as long as the file system and the user
/// database do. A program with its own standard `output` and error is a service, which outlives the returned value.
pub(crate) fn start_program(
    invocation: &Invocation,
    context: &Context,
    output: Option<(Stdio, Stdio)>,
) -> Result<Child, StartError> {
    let path = find_program(&resolve_own_program(invocation), &invocation.search)?;
    let (mut words, mut env) = (Vec::<std::ffi::OsString>::new(), invocation.env.clone());
    if let Some(group) = &context.group {
        words.extend(["/bin/sh".into(), "-c".into(), JOIN_SCRIPT.into(), group.into()]);
    }
    if !invocation.wrapper.is_empty() {
        words.push(resolve_own_program(&Invocation::new(OWN_PROGRAM, Vec::new(), Duration::ZERO)).into());
        words.extend(invocation.wrapper.iter().map(Into::into));
    }
    if let Some(name) = &invocation.user {
        let user = find_user(name)?;
        let (uid, gid) = (format!("--reuid={}", user.uid), format!("--regid={}", user.gid));
        words.extend(["setpriv", &uid, &gid, "--init-groups", "/bin/sh", "-c", EXPORT_SCRIPT, "sh"].map(Into::into));
        env = defer_variables(&user, env);
    }
    words.push(path.into());
    let mut command = Command::new(&words[0]);
    command
        .args(&words[1..])
        .args(&invocation.args)
        .env_clear()
        .env("PATH", DEFAULT_PATH)
        .env("LANG", "C.UTF-8")
        .envs(&context.env)
        .envs(env)
        .current_dir("/")
        // If the caller has stopped waiting for the start, nothing else ends the child.
        .kill_on_drop(output.is_none())
        .stdin(if invocation.stdin.is_some() { Stdio::piped() } else { Stdio::null() });
    let (out, err) = output.unwrap_or_else(|| (Stdio::piped(), Stdio::piped()));
    command.stdout(out).stderr(err);
    let is_subreaper = matches!(invocation.lasting, LeftoverPolicy::Kept(_));
    if is_subreaper || invocation.user.is_some() {
        // SAFETY: runs in the child between fork and exec, and only makes two system calls.
        #[expect(unsafe_code, reason = "std offers no other way to make a child a subreaper, or to begin a session")]
        unsafe {
            // In the session of the daemon, a service could join the process groups of others.
            command
                .pre_exec(move || Ok(nix::unistd::setsid().and(nix::sys::prctl::set_child_subreaper(is_subreaper))?));
        }
    } else {
        command.process_group(0);
    }
    let mut busy = 0;
    loop {
        match command.spawn() {
            Ok(child) => return Ok(child),
            Err(error) if error.raw_os_error() == Some(Errno::ETXTBSY as i32) && busy < BUSY_RETRIES => {
                busy += 1;
                std::thread::sleep(BUSY_PAUSE);
            }
            Err(error) => return Err(start_error(words[0].as_ref(), &error)),
        }
    }
}

fn find_user(name: &str) -> Result<User, StartError> {
    let found =
        User::from_name(name).map_err(|error| StartError::Other(format!("cannot look up user {name}: {error}")));
    found?.ok_or_else(|| StartError::Missing(format!("this node has no user {name}")))
}

/// Moves the variables of a user into [`EXPORTS`]. Names such as `a.b` stay: a shell cannot set them, and ignores them.
fn defer_variables(user: &User, env: BTreeMap<String, String>) -> BTreeMap<String, String> {
    let account = [("HOME", &*user.dir.to_string_lossy()), ("USER", &user.name), ("LOGNAME", &user.name)]
        .map(|(name, value)| (name.to_owned(), value.to_owned()));
    let is_for_shell = |name: &str| {
        name.starts_with(|it: char| !it.is_ascii_digit())
            && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_')
    };
    let (deferred, mut env): (BTreeMap<_, _>, _) = account.into_iter().chain(env).partition(|it| is_for_shell(&it.0));
    // Without `command`, a read-only variable of bash, such as `UID`, would end the shell.
    let exports = deferred.iter().map(|(name, value)| format!("command export {name}={};", quote(value)));
    env.insert(EXPORTS.to_owned(), exports.collect());
    env
}

/// Returns a text as one word for the shell.
pub(crate) fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Returns the path of `paceline`: next to the running program, or else in the usual directories.
#[must_use]
pub fn find_own_program() -> Option<PathBuf> {
    let beside = std::env::current_exe().ok().map(|running| running.with_file_name(OWN_PROGRAM));
    let usual = DEFAULT_PATH.split(':').map(|directory| Path::new(directory).join(OWN_PROGRAM));
    beside.into_iter().chain(usual).find(|path| path.is_file())
}

/// Returns the program of an invocation, with its directory if it is `paceline`.
pub(crate) fn resolve_own_program(invocation: &Invocation) -> PathBuf {
    let is_own = invocation.program == Path::new(OWN_PROGRAM) && invocation.search.is_empty();
    is_own.then(find_own_program).flatten().unwrap_or_else(|| invocation.program.clone())
}

/// Returns `program` itself if it is an absolute path, otherwise the first file with this name in `search`.
fn find_program(program: &Path, search: &[PathBuf]) -> Result<PathBuf, StartError> {
    if program.is_absolute() {
        return Ok(program.to_owned());
    }
    let mut parts = program.components();
    if !matches!((parts.next(), parts.next()), (Some(Component::Normal(_)), None)) {
        return Err(StartError::Other(format!("{} is neither an absolute path nor a file name", program.display())));
    }
    let found = search.iter().map(|directory| directory.join(program)).find(|path| path.exists());
    found.ok_or_else(|| {
        let places: Vec<String> = search.iter().map(|directory| directory.display().to_string()).collect();
        StartError::Missing(format!("no program {} in {}", program.display(), places.join(", ")))
    })
}

fn start_error(path: &Path, error: &io::Error) -> StartError {
    let path_shown = path.display();
    match error.kind() {
        io::ErrorKind::NotFound if path.exists() => {
            StartError::Missing(format!("{path_shown} exists, but the interpreter in its first line does not"))
        }
        io::ErrorKind::NotFound => StartError::Missing(format!("{path_shown} is not installed on this node")),
        io::ErrorKind::PermissionDenied if path.is_dir() => {
            StartError::Forbidden(format!("{path_shown} is a directory, not a program"))
        }
        io::ErrorKind::PermissionDenied => {
            StartError::Forbidden(format!("no permission to run {path_shown} (is it executable?)"))
        }
        _ => StartError::Other(format!("cannot start {path_shown}: {error}")),
    }
}
