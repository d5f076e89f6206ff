//! Services that are programs in the foreground. Each has a group of its own for all processes that it starts.
//!
//! The output goes to the journal or to [`output_file`], so that the end of the daemon cannot disturb the program.

use super::cgroup::ServiceGroup;
use super::process_identity::ProcessIdentity;
use super::record::ServiceRecord;
use super::{SharedState, Verdict, lock, ok};
use crate::process::run_in;
use crate::program::{Context, start_program};
use crate::secret::Secrets;
use crate::{journal, output_file};
use config::{Program, ResourceId};
use resource_agents::ocf::OWN_PROGRAM;
use resource_agents::{Exit, Invocation, Outcome, ServiceTask, StartError, check_verdict, packaged_program};
use std::io::{self, Write};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::process::{ExitStatus, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::process::Child;
use tokio::time::sleep;

/// Time after which a running program counts as started. A program that cannot read its configuration ends sooner.
const SETTLE_TIME: Duration = Duration::from_millis(50);

/// Time limit for reading the secrets in a program's environment, see [`Secrets::resolve_env`].
const SECRET_TIMEOUT: Duration = Duration::from_secs(5);

impl SharedState {
    pub(super) async fn start_program(self: &Arc<SharedState>, resource: &ResourceId, program: &Program) -> Verdict {
        let former = match self.notes.read(resource) {
            Ok(former) => former,
            Err(verdict) => return verdict,
        };
        if let Some(note) = former {
            if let Some(main) = note.main.filter(|main| main.is_alive()) {
                self.watch_process(resource, main);
                return ok();
            }
            if let Some(verdict) = self.end_group(resource, &note, Duration::ZERO).await {
                return verdict;
            }
        }
        lock(&self.ends).remove(resource);
        let group = ServiceGroup::named(self.options.group_mark(resource), self.notes.escaped(resource));
        let note = ServiceRecord { main: None, group: Some(group.clone()) };
        // The record is written before the start, so that processes are found even if the daemon is killed now.
        if let Err(error) = self.notes.write(resource, &note) {
            return (Outcome::Error, format!("cannot record that {resource} is running: {error}"));
        }
        let mut invocation = as_program(resource, program, Invocation::shell(&program.run, Duration::MAX));
        if let Err(why) = Secrets::resolve_env(&mut invocation.env, Instant::now() + SECRET_TIMEOUT).await {
            return (Outcome::Error, why);
        }
        let (shared, name, context) = (self.clone(), resource.clone(), group.context(&self.options.runner.env));
        let start = move || start_program(&invocation, &context, Some(shared.open_output(&name)));
        let child = match SharedState::run_blocking(start).await {
            Ok(child) => child,
            Err(error) => {
                self.end_group(resource, &note, Duration::ZERO).await;
                let is_missing = matches!(error, StartError::Missing(_));
                let outcome = if is_missing { Outcome::NotInstalled } else { Outcome::Error };
                return (outcome, Exit::NotStarted(error).to_string());
            }
        };
        let main = child.id().and_then(|pid| i32::try_from(pid).ok()).and_then(ProcessIdentity::find);
        if let Err(error) = self.notes.write(resource, &ServiceRecord { main, ..note.clone() }) {
            self.end_group(resource, &note, Duration::ZERO).await;
            return (Outcome::Error, format!("cannot record that {resource} is running: {error}"));
        }
        self.watch_child(resource, main, child);
        sleep(SETTLE_TIME).await;
        let Some(end) = lock(&self.ends).get(resource).cloned() else { return ok() };
        self.end_group(resource, &note, Duration::ZERO).await;
        (end.outcome, format!("the program ended immediately: {}", end.how))
    }

    /// Waits for the end of a child in the background, and records and reports it.
    fn watch_child(self: &Arc<SharedState>, resource: &ResourceId, main: Option<ProcessIdentity>, mut child: Child) {
        let (shared, resource) = (self.clone(), resource.clone());
        if let Some(main) = main {
            lock(&self.watched).insert(resource.clone(), main);
        }
        tokio::spawn(async move {
            let end = match child.wait().await {
                Ok(status) => ProgramExit::from_status(status),
                Err(error) => ProgramExit { outcome: Outcome::Error, how: format!("cannot wait for its end: {error}") },
            };
            lock(&shared.ends).insert(resource.clone(), end);
            shared.report_process_end(&resource, main);
        });
    }

    pub(super) async fn stop_program(&self, task: &ServiceTask) -> Verdict {
        let note = match self.notes.read(&task.resource) {
            Ok(Some(note)) => note,
            Ok(None) => return ok(),
            Err(verdict) => return verdict,
        };
        // The other half of the timeout is left for killing processes that ignore SIGTERM.
        let extra_time = note.group.as_ref().map(|it| it.usable_time(task.extra_time)).unwrap_or_default();
        self.end_group(&task.resource, &note, task.timeout / 2 + extra_time).await.unwrap_or_else(ok)
    }

    /// Ends all processes of a program. Returns the verdict to report if that fails.
    async fn end_group(&self, resource: &ResourceId, note: &ServiceRecord, time_limit: Duration) -> Option<Verdict> {
        let ended = match &note.group {
            Some(group) => group.end_all(time_limit).await,
            None => Ok(()),
        };
        let Err(left) = ended else {
            self.notes.delete(resource);
            return None;
        };
        let why = format!("cannot kill processes of {resource} ({left}); they may hang in the kernel");
        Some((Outcome::Error, why))
    }

    pub(super) async fn check_program(self: &Arc<SharedState>, task: &ServiceTask, program: &Program) -> Verdict {
        let resource = &task.resource;
        let note = match self.notes.read(resource) {
            Ok(Some(note)) => note,
            Ok(None) => {
                return match packaged_program(&program.run)
                    .filter(|it| task.is_probe && task.is_searched && !it.exists())
                {
                    Some(path) => (Outcome::NotInstalled, format!("{} is not installed", path.display())),
                    None => (Outcome::NotRunning, String::new()),
                };
            }
            Err(verdict) => return verdict,
        };
        if let Some(main) = note.main.filter(|main| main.is_alive()) {
            self.watch_process(resource, main);
            if let Some(why) = main.describe_suspension().await {
                return (Outcome::Error, why);
            }
            let Some(group) = &note.group else { return ok() };
            group.order_scopes().await;
            let Some(check) = &program.check else { return ok() };
            // The check belongs to the service, so that what it leaves running ends with the service.
            let check = as_program(resource, program, Invocation::check(check, task.timeout));
            let finished = run_in(check, &group.context(&self.options.runner.env)).await;
            return check_verdict(&finished, &program.env);
        }
        let how = lock(&self.ends).get(resource).map_or_else(|| "the program ended".to_owned(), |end| end.how.clone());
        match note.group.and_then(|group| group.remaining()) {
            None => (Outcome::NotRunning, how),
            Some(left) => (Outcome::Error, format!("{how}; some of its processes are still running ({left})")),
        }
    }
}

/// End of a program.
#[derive(Clone, Debug)]
pub(super) struct ProgramExit {
    /// Outcome to report for a start if the program ends immediately in this way.
    outcome: Outcome,
    how: String,
}

impl ProgramExit {
    fn from_status(status: ExitStatus) -> ProgramExit {
        let outcome = match status.code() {
            Some(126) => Outcome::InsufficientPrivilege,
            Some(127) => Outcome::NotInstalled,
            _ => Outcome::Error,
        };
        let how = match (status.code(), status.signal()) {
            (Some(127), _) => "exit status 127: this node has no such program".to_owned(),
            (Some(code), _) => format!("exit status {code}"),
            (None, signal) => format!("killed by signal {}", signal.unwrap_or_default()),
        };
        ProgramExit { outcome, how }
    }
}

/// Returns an invocation with the user and the variables of a program.
fn as_program(resource: &ResourceId, program: &Program, invocation: Invocation) -> Invocation {
    let env = program.env.clone().into_iter().chain([("PACELINE_RESOURCE".to_owned(), resource.to_string())]).collect();
    Invocation { env, user: program.user.clone(), ..invocation }
}

impl SharedState {
    /// Returns standard output and standard error for a service. Blocks like the start of a program.
    pub(super) fn open_output(&self, resource: &ResourceId) -> (Stdio, Stdio) {
        let stream = if journal::exists() { connect_journal(resource) } else { self.connect_file(resource) };
        stream.and_then(|it| Ok((it.try_clone()?.into(), it.into()))).unwrap_or_else(|error| {
            tracing::warn!(%error, "cannot store the output of {resource}");
            (Stdio::null(), Stdio::null())
        })
    }

    /// Starts the process that stores the output of a service, see [`output_file`], and returns its input.
    fn connect_file(&self, resource: &ResourceId) -> io::Result<OwnedFd> {
        let file = output_file::path(&self.options, resource.as_str()).display().to_string();
        let mut invocation = Invocation::new(OWN_PROGRAM, vec![output_file::COMMAND.to_owned(), file], Duration::MAX);
        invocation.stdin = Some(String::new());
        let child = start_program(&invocation, &Context::default(), Some((Stdio::null(), Stdio::null())));
        let mut child = child.map_err(|error| io::Error::other(Exit::NotStarted(error).to_string()))?;
        let process = child.id().and_then(|pid| ProcessIdentity::find(pid.cast_signed()));
        lock(&self.output_writers).extend(process.map(|it| (resource.clone(), it)));
        child.stdin.take().ok_or(io::ErrorKind::BrokenPipe)?.into_owned_fd()
    }
}

/// Opens a stream that the journal shows under the name of the resource.
fn connect_journal(resource: &ResourceId) -> io::Result<OwnedFd> {
    let mut stream = UnixStream::connect(journal::SOCKET)?;
    stream.write_all(journal::stream_header(resource.as_str()).as_bytes())?;
    Ok(stream.into())
}
