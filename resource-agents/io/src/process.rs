//! Runs invocations as processes: in a process group of their own, with a timeout, and with exactly one result.
//!
//! An invocation ends with its direct child process. A service that the child leaves running may keep the output open.
//! The runner then reads and discards that output, so that the service neither blocks nor is killed when it writes. If
//! a invocation times out, is cancelled or is refused, its whole process group is killed.

use crate::leftover::{InvocationRecords, LeftoverError, MARK, invocation_processes, kill_marked};
use crate::program::{self, Context};
use crate::scan::is_program;
use crate::secret::Secrets;
use crate::service::cgroup::{ServiceGroup, create_group};
use crate::service::{EscapedProcesses, ExitWatcher};
use crate::tail::OutputTail;
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use resource_agents::{Exit, ExitCodes, Invocation, InvocationResult, LeftoverPolicy, Outcome, StartError};
use std::collections::BTreeMap;
use std::fmt;
use std::future::Future;
use std::os::fd::AsFd;
use std::os::unix::process::ExitStatusExt;
use std::pin::Pin;
use std::process::ExitStatus;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWriteExt};
use tokio::process::{Child, ChildStderr, ChildStdin, ChildStdout};
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::time::{Instant, sleep_until, timeout};

/// Timeout for a killed process to exit. A process that takes longer hangs in the kernel, and its invocation ends
/// without it. An invocation that is killed during its start needs this time twice, which must stay below a second.
const KILL_WAIT: Duration = Duration::from_millis(450);

/// Time from SIGTERM to SIGKILL for a job that has exceeded its timeout.
const TIMEOUT_GRACE: Duration = Duration::from_secs(10);

/// Interval between two searches for the processes of an invocation after SIGTERM. Most are not children of this one.
const GRACE_INTERVAL: Duration = Duration::from_millis(50);

/// Maximum number of bytes read from each output after the child has ended.
const FINAL_READ_LIMIT: usize = 1024 * 1024;

/// Maximum number of outputs read for services that outlive their invocations. Further ones are closed.
const LISTENERS: usize = 1024;

/// Size of the buffer for reading, in bytes.
const CHUNK: usize = 16 * 1024;

/// Settings for all processes of a runner.
#[derive(Clone, Debug)]
pub struct RunnerOptions {
    /// Default environment variables for all invocations. They can replace the built-in values of `PATH` (the usual
    /// `sbin` and `bin` directories) and `LANG` (`C.UTF-8`). Agents need `HA_RSCTMP` if `/run/resource-agents` is not
    /// writable.
    pub env: BTreeMap<String, String>,
    /// Maximum number of running invocations. Further ones fail with [`StartError::Other`].
    pub limit: usize,
    /// Records of running invocations, with which a restarted daemon ends those that its predecessor left running.
    pub notes: Option<InvocationRecords>,
    /// Watcher for the processes of monitored resources. It needs `notes`.
    pub exits: Option<ExitWatcher>,
}

impl Default for RunnerOptions {
    fn default() -> RunnerOptions {
        RunnerOptions { env: BTreeMap::new(), limit: 256, notes: None, exits: None }
    }
}

/// Runs invocations. `K` identifies an invocation and is returned with its result.
pub struct Runner<K> {
    options: Arc<RunnerOptions>,
    done: mpsc::UnboundedSender<(K, InvocationResult)>,
    running: Arc<Mutex<BTreeMap<K, InvocationControl>>>,
    runtime: tokio::runtime::Handle,
}

/// Control of a running invocation.
struct InvocationControl {
    /// Sender of a request to end the invocation, which then reports the requested exit.
    end: oneshot::Sender<Ending>,
    /// Mark in the environment of the invocation and of all processes that it starts. `None` until the invocation is
    /// recorded.
    mark: Option<String>,
}

/// Request to end an invocation.
pub(crate) struct Ending {
    exit: Exit,
    grace: Option<GracePeriod>,
}

/// Time that the processes of an invocation get after SIGTERM.
struct GracePeriod {
    until: Instant,
    mark: Option<String>,
    /// Receives a request that ends the period at once.
    cut: oneshot::Receiver<Ending>,
}

impl InvocationControl {
    fn end(&mut self, exit: Exit) {
        // Only the first call has an effect; later ones find the channel closed.
        let _ = std::mem::replace(&mut self.end, oneshot::channel().0).send(Ending { exit, grace: None });
    }
}

impl<K> fmt::Debug for Runner<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Runner").field("options", &self.options).finish_non_exhaustive()
    }
}

impl<K: Ord + Clone + Send + 'static> Runner<K> {
    /// Creates a runner on the current tokio runtime, which needs its time and I/O drivers. `done` receives one result
    /// per invocation.
    ///
    /// # Panics
    /// Outside a tokio runtime.
    #[must_use]
    pub fn new(options: RunnerOptions, done: mpsc::UnboundedSender<(K, InvocationResult)>) -> Runner<K> {
        let running = Arc::new(Mutex::new(BTreeMap::new()));
        Runner { options: Arc::new(options), done, running, runtime: tokio::runtime::Handle::current() }
    }

    /// Starts an invocation and returns immediately. Its result always follows, usually within its timeout plus one
    /// second. The invocation is refused if its key is in use or too many invocations are running.
    pub fn start(&self, key: K, invocation: Invocation) {
        let (end, ended) = oneshot::channel();
        let mut running = lock(&self.running);
        let refused = if running.contains_key(&key) {
            Some("an invocation with this key is already running".to_owned())
        } else if running.len() >= self.options.limit {
            Some(format!("the limit of {} running invocations is reached", running.len()))
        } else {
            running.insert(key.clone(), InvocationControl { end, mark: None });
            None
        };
        drop(running);
        if let Some(why) = refused {
            // Sending fails only if the receiver no longer exists.
            let _ = self.done.send((key, empty_result(Exit::NotStarted(StartError::Other(why)), Instant::now())));
            return;
        }
        let (options, done, running) = (self.options.clone(), self.done.clone(), self.running.clone());
        self.runtime.spawn(async move {
            tracing::debug!(program = %invocation.program.display(), args = ?invocation.args, "invocation starts");
            let (all, name) = (running.clone(), key.clone());
            let marked = move |mark: &str| {
                if let Some(invocation) = lock(&all).get_mut(&name) {
                    invocation.mark = Some(mark.to_owned());
                }
            };
            let finished = run_recorded(invocation, &options, marked, ended).await;
            tracing::debug!(exit = ?finished.exit, elapsed = ?finished.elapsed, "invocation ended");
            lock(&running).remove(&key);
            let _ = done.send((key, finished));
        });
    }

    /// Kills the process group of an invocation. The invocation reports [`Exit::Cancelled`], unless it has just ended
    /// by itself. Does nothing if no invocation with this key is running.
    pub fn kill(&self, key: &K) {
        if let Some(invocation) = lock(&self.running).get_mut(key) {
            invocation.end(Exit::Cancelled);
        }
    }

    /// Like [`Runner::kill`], but the processes first get SIGTERM, and up to `grace` to end.
    pub fn terminate(&self, key: &K, grace: Duration) {
        if let Some(invocation) = lock(&self.running).get_mut(key) {
            let (end, cut) = oneshot::channel();
            let grace = Some(GracePeriod { until: Instant::now() + grace, mark: invocation.mark.clone(), cut });
            // Sending fails if the invocation is being killed already.
            let _ = std::mem::replace(&mut invocation.end, end).send(Ending { exit: Exit::Cancelled, grace });
        }
    }

    /// Kills the process group of the invocation with this mark in its environment. The invocation reports
    /// [`Exit::Refused`] with this reason. Returns `false` if no such invocation is running; then the process with the
    /// mark has outlived its invocation.
    #[must_use]
    pub fn refuse_invocation(&self, mark: &str, reason: &str) -> bool {
        let mut running = lock(&self.running);
        let invocation = running.values_mut().find(|invocation| invocation.mark.as_deref() == Some(mark));
        invocation.map(|invocation| invocation.end(Exit::Refused(reason.to_owned()))).is_some()
    }

    /// Kills the process groups of all running invocations.
    pub fn kill_all(&self) {
        for invocation in lock(&self.running).values_mut() {
            invocation.end(Exit::Cancelled);
        }
    }

    /// Returns the number of running invocations.
    #[must_use]
    pub fn running(&self) -> usize {
        lock(&self.running).len()
    }
}

/// Runs one invocation and waits for its end.
pub async fn run(invocation: Invocation, options: &RunnerOptions) -> InvocationResult {
    let (_keep, never) = oneshot::channel();
    run_recorded(invocation, options, |_| {}, never).await
}

/// Like [`run`], but in this context, and without a record.
pub(crate) async fn run_in(invocation: Invocation, context: &Context) -> InvocationResult {
    let (_keep, never) = oneshot::channel();
    run_with_secrets(invocation, context, never, None).await
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // No change under these locks is left unfinished, so the values are valid even after a panic elsewhere.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn empty_result(exit: Exit, started: Instant) -> InvocationResult {
    InvocationResult { exit, stdout: String::new(), stderr: String::new(), elapsed: started.elapsed() }
}

/// Runs an invocation and, if the options contain records, records it while it runs. `marked` then receives its mark
/// before the start.
async fn run_recorded(
    mut invocation: Invocation,
    options: &RunnerOptions,
    marked: impl FnOnce(&str),
    ended: oneshot::Receiver<Ending>,
) -> InvocationResult {
    let note = match options.notes.as_ref().map(InvocationRecords::record_invocation).transpose() {
        Ok(note) => note,
        // A service can fill the file system of the records. This must not make monitors, stops or fencing fail.
        Err(_) if !matches!(invocation.lasting, LeftoverPolicy::Kept(_) | LeftoverPolicy::KilledWithIt) => None,
        Err(error) => {
            // An unrecorded start or job could continue unnoticed after a restart of the daemon.
            let why = format!("cannot record the running invocation: {error}");
            return empty_result(Exit::NotStarted(StartError::Other(why)), Instant::now());
        }
    };
    let mut context = Context { env: options.env.clone(), group: None };
    if let Some((name, mark)) = note.as_ref().map(|note| note.environment()) {
        context.env.insert(name.to_owned(), mark.to_owned());
        if invocation.lasting == LeftoverPolicy::KilledWithIt {
            context.group = create_group(mark);
        }
        marked(mark);
    }
    invocation.program = program::resolve_own_program(&invocation);
    let (lasting, timeout, extra_time) = (invocation.lasting.clone(), invocation.timeout, invocation.extra_time);
    let identify = |resource| {
        let notes = options.notes.as_ref()?;
        Some((group_mark(notes.directory(), resource), EscapedProcesses::new(notes.directory(), resource)))
    };
    let open = |resource| identify(resource).map(|(mark, escaped)| ServiceGroup::named(mark, escaped));
    let find = |resource| identify(resource).and_then(|(mark, escaped)| ServiceGroup::find(mark, escaped));
    match (&options.exits, &lasting) {
        (Some(exits), LeftoverPolicy::Kept(resource) | LeftoverPolicy::Ended(resource, _)) => exits.forget(resource),
        (Some(exits), LeftoverPolicy::Followed(resource, file)) => {
            exits.watch(resource, file, || open(resource)).await;
            if let Some(why) = exits.describe_suspension(resource).await {
                return empty_result(Exit::Reported(Outcome::Error, why), Instant::now());
            }
        }
        _ => {}
    }
    let group = match &lasting {
        // Without this check, the shell would hide why a program cannot be started.
        LeftoverPolicy::Kept(resource) if is_program(&invocation.program) => match open(resource) {
            Some(group) => return run_start(&invocation, &group, &context, ended).await,
            None => None,
        },
        LeftoverPolicy::Ended(resource, _) => {
            invocation.timeout += extra_time;
            open(resource).inspect(ServiceGroup::release_scopes).inspect(ServiceGroup::resume)
        }
        LeftoverPolicy::Forced(resource) => {
            if let Some(group) = open(resource)
                && let Err(processes) = group.end_all(group.usable_time(extra_time)).await
            {
                return empty_result(cannot_kill(&processes), Instant::now());
            }
            None
        }
        _ => None,
    };
    let mut finished = run_with_secrets(invocation, &context, ended, None).await;
    let is_over =
        |codes: ExitCodes| matches!(finished.exit, Exit::Code(code) if codes.iter().any(|it| it.contains(&code)));
    match &lasting {
        LeftoverPolicy::Ended(_, codes) if is_over(codes) => {
            let time_limit = timeout.saturating_sub(finished.elapsed) / 2;
            let extra_time = extra_time.saturating_sub(finished.elapsed);
            if let Some(left) = group
                && let Err(processes) = left.end_all(time_limit + left.usable_time(extra_time)).await
            {
                finished.exit = cannot_kill(&processes);
            }
        }
        LeftoverPolicy::Checked(resource, codes) | LeftoverPolicy::Proven(resource, codes) if is_over(codes) => {
            let needs_proof = matches!(lasting, LeftoverPolicy::Proven(..));
            let group = if needs_proof { open(resource) } else { find(resource) };
            if let Some(left) = group.as_ref().and_then(ServiceGroup::remaining) {
                let why = format!("the agent does not find the service, but processes of its start still run ({left})");
                finished.exit = Exit::Reported(Outcome::Error, why);
            } else if needs_proof && group.is_some_and(|it| it.has_ended()) {
                finished.exit = Exit::Reported(Outcome::NotRunning, String::new());
            }
        }
        LeftoverPolicy::Checked(resource, _) | LeftoverPolicy::Proven(resource, _) if is_over(&[0..=0]) => {
            find(resource).inspect(ServiceGroup::record_ownership);
        }
        LeftoverPolicy::Followed(resource, _) => {
            if let Some((mark, escaped)) = identify(resource).filter(|(_, escaped)| escaped.exists()) {
                ServiceGroup::named(mark, escaped).order_scopes().await;
            }
        }
        LeftoverPolicy::KilledWithIt => {
            let marks = note.iter().map(|note| note.environment().1.to_owned()).collect();
            if let Ok(Err(LeftoverError::Undead(pids))) = tokio::task::spawn_blocking(move || kill_marked(&marks)).await
            {
                tracing::warn!("cannot kill the processes {pids:?} of a command; they may hang in the kernel");
            }
        }
        _ => {}
    }
    drop(note);
    finished
}

/// Runs an invocation whose remaining processes belong to a resource.
async fn run_start(
    start: &Invocation,
    group: &ServiceGroup,
    context: &Context,
    ended: oneshot::Receiver<Ending>,
) -> InvocationResult {
    let mut finished =
        run_with_secrets(group.wrap_start(start), &group.context(&context.env), ended, Some(group)).await;
    // A shell reports the signal that has killed its child as 128 and the number.
    if let Exit::Code(code @ 129..=159) = finished.exit {
        finished.exit = Exit::Signal(code - 128);
    }
    group.order_scopes().await;
    group.record_ownership();
    finished
}

fn cannot_kill(processes: &str) -> Exit {
    Exit::Refused(format!("cannot kill its remaining processes ({processes}); they may hang in the kernel"))
}

/// Returns the mark of the processes that invocations of a resource leave running. It contains the directory of the
/// records, because other daemons on this host, as in a sandbox, may have a resource with the same name.
pub(crate) fn group_mark(records: &std::path::Path, resource: impl fmt::Display) -> String {
    let place = records.display().to_string();
    format!("{}-{resource}", place.trim_matches('/').replace('/', "-"))
}

/// Runs an invocation after replacing its references to secrets. `group` has the processes that it starts.
async fn run_with_secrets(
    mut invocation: Invocation,
    context: &Context,
    ended: oneshot::Receiver<Ending>,
    group: Option<&ServiceGroup>,
) -> InvocationResult {
    let started = Instant::now();
    let deadline = started + invocation.timeout;
    let mut ended = EndRequest { receiver: Some(ended), grace: None };
    let secrets = tokio::select! {
        secrets = Secrets::resolve_invocation(&mut invocation) => secrets,
        exit = wait_for_abort(deadline, &mut ended) => return empty_result(exit, started),
    };
    match secrets {
        Ok(secrets) => {
            let finished = run_process(invocation, context, started, deadline, ended, group).await;
            let (stdout, stderr) = (secrets.mask_in(finished.stdout), secrets.mask_in(finished.stderr));
            InvocationResult { stdout, stderr, ..finished }
        }
        // Not `Forbidden`, which would mean that the service cannot run here: its state is unknown.
        Err(why) => empty_result(Exit::NotStarted(StartError::Other(why)), started),
    }
}

async fn run_process(
    invocation: Invocation,
    context: &Context,
    started: Instant,
    deadline: Instant,
    mut ended: EndRequest,
    group: Option<&ServiceGroup>,
) -> InvocationResult {
    let stdin = invocation.stdin.clone();
    let job_mark = context.env.get(MARK).filter(|_| invocation.lasting == LeftoverPolicy::KilledWithIt).cloned();
    // Another user could keep thousands of outputs open, and flood them.
    let (context, drains) = (context.clone(), invocation.user.is_none());
    // The start runs on a thread of its own, because a hanging file system may block it.
    let mut spawning = tokio::task::spawn_blocking(move || program::start_program(&invocation, &context, None));
    let mut unwanted = None;
    let spawned = tokio::select! {
        spawned = &mut spawning => Ok(spawned),
        exit = wait_for_abort(deadline, &mut ended) => {
            unwanted = Some(exit);
            timeout(KILL_WAIT, &mut spawning).await
        }
    };
    match (spawned, unwanted) {
        // On a busy host, the program may have worked for a while before its start is reported.
        (Ok(Ok(Ok(child))), unwanted) => {
            WatchedChild::new(child, stdin, drains).watch(started, deadline, ended, unwanted, job_mark, group).await
        }
        (Ok(Ok(Err(why))), None) => empty_result(Exit::NotStarted(why), started),
        (Ok(Err(error)), None) => empty_result(Exit::NotStarted(StartError::Other(error.to_string())), started),
        (Ok(_), Some(exit)) => empty_result(exit, started),
        (Err(_), exit) => {
            tokio::spawn(async move {
                if let Ok(Ok(child)) = spawning.await {
                    kill_and_wait(child).await;
                }
            });
            empty_result(exit.unwrap_or(Exit::TimedOut), started)
        }
    }
}

/// Kills the child's process group and waits for the child. A child that hangs in the kernel is awaited in the
/// background, so that no zombie remains.
async fn kill_and_wait(mut child: Child) {
    kill_group(child.id());
    if timeout(KILL_WAIT, child.wait()).await.is_err() {
        tokio::spawn(async move { child.wait().await });
    }
}

/// Receives at most one request to end an invocation. A dropped sender is not a request.
struct EndRequest {
    receiver: Option<oneshot::Receiver<Ending>>,
    /// Grace period of the request that was received.
    grace: Option<GracePeriod>,
}

impl EndRequest {
    async fn wait_for_request(&mut self) -> Exit {
        let Some(receiver) = &mut self.receiver else { return std::future::pending().await };
        let asked = receiver.await;
        self.receiver = None;
        match asked {
            Ok(Ending { exit, grace }) => {
                self.grace = grace;
                exit
            }
            Err(_) => std::future::pending().await,
        }
    }
}

async fn wait_for_abort(deadline: Instant, ended: &mut EndRequest) -> Exit {
    tokio::select! {
        () = sleep_until(deadline) => Exit::TimedOut,
        exit = ended.wait_for_request() => exit,
    }
}

/// Kills the process group of a child, given the child's PID. This cannot kill another process: the kernel does not
/// reuse the PID before the child has been waited for.
fn kill_group(child: Option<u32>) {
    if let Some(pid) = child.and_then(|id| i32::try_from(id).ok()) {
        // An error means that the group has already ended.
        let _ = killpg(Pid::from_raw(pid), Signal::SIGKILL);
    }
}

/// Kills the process group of a child if the future that waits for it is dropped. Otherwise the child could still act
/// after its caller has given up: a container could start after its stop.
struct KillOnDrop(Option<u32>);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        kill_group(self.0);
    }
}

/// A running child with its input and outputs.
struct WatchedChild {
    child: Child,
    feeding: Option<Pin<Box<dyn Future<Output = ()> + Send>>>,
    stdout: OutputReader<ChildStdout>,
    stderr: OutputReader<ChildStderr>,
    /// Set if outputs that remain open after the end of the child are read further. Otherwise they are closed.
    drains: bool,
}

impl WatchedChild {
    fn new(mut child: Child, stdin: Option<String>, drains: bool) -> WatchedChild {
        let feeding =
            child.stdin.take().zip(stdin).map(|(pipe, text)| Box::pin(write_stdin(pipe, text)) as Pin<Box<_>>);
        let (stdout, stderr) = (OutputReader::new(child.stdout.take()), OutputReader::new(child.stderr.take()));
        WatchedChild { child, feeding, stdout, stderr, drains }
    }

    /// Sends SIGTERM to all processes, and waits for their end. A shell often ends before the program that it runs.
    async fn terminate(&mut self, GracePeriod { until, mark, mut cut }: GracePeriod) {
        let group = self.child.id();
        let find = || {
            let marks = mark.iter().cloned().collect();
            tokio::task::spawn_blocking(move || invocation_processes(group, &marks))
        };
        let ended = async {
            find().await.into_iter().flatten().for_each(|it| it.signal(Signal::SIGTERM));
            while find().await.is_ok_and(|left| !left.is_empty()) {
                tokio::time::sleep(GRACE_INTERVAL).await;
            }
        };
        tokio::pin!(ended);
        loop {
            tokio::select! {
                () = &mut ended => return,
                () = sleep_until(until) => return,
                _ = &mut cut => return,
                () = self.stdout.read_chunk() => {}
                () = self.stderr.read_chunk() => {}
            }
        }
    }

    /// Waits for the end of the child, or ends it. `unwanted` is the result if it was aborted during its start.
    async fn watch(
        mut self,
        started: Instant,
        deadline: Instant,
        mut ended: EndRequest,
        unwanted: Option<Exit>,
        job_mark: Option<String>,
        group: Option<&ServiceGroup>,
    ) -> InvocationResult {
        let mut forsaken = KillOnDrop(self.child.id());
        let status = if let Some(exit) = unwanted {
            Err(exit)
        } else {
            let given_up = wait_for_abort(deadline, &mut ended);
            tokio::pin!(given_up);
            loop {
                tokio::select! {
                    status = self.child.wait() => break Ok(status),
                    exit = &mut given_up => break Err(exit),
                    () = self.stdout.read_chunk() => {}
                    () = self.stderr.read_chunk() => {}
                    () = async { self.feeding.as_mut().expect("guarded").await }, if self.feeding.is_some() => {
                        self.feeding = None;
                    }
                }
            }
        };
        let is_late = status.is_err() && job_mark.is_some();
        let late = ended.receiver.filter(|_| is_late).map(|cut| GracePeriod {
            until: deadline + TIMEOUT_GRACE,
            mark: job_mark,
            cut,
        });
        if let Some(grace) = ended.grace.or(late) {
            self.terminate(grace).await;
        }
        forsaken.0 = None;
        let exit = match status {
            Ok(Ok(status)) => exit_of(status),
            Ok(Err(error)) => {
                kill_group(self.child.id());
                Exit::NotStarted(StartError::Other(format!("cannot wait for its end: {error}")))
            }
            Err(exit) => {
                group.map(ServiceGroup::record_escaped);
                kill_and_wait(self.child).await;
                exit
            }
        };
        let (stdout, stderr) = (self.stdout.read_rest(self.drains), self.stderr.read_rest(self.drains));
        InvocationResult { exit, stdout, stderr, elapsed: started.elapsed() }
    }
}

fn exit_of(status: ExitStatus) -> Exit {
    match (status.code(), status.signal()) {
        (Some(code), _) => Exit::Code(code),
        (None, Some(signal)) => Exit::Signal(signal),
        (None, None) => Exit::Signal(0),
    }
}

/// Writes the text and closes the pipe. A child need not read all of it, so errors are ignored.
async fn write_stdin(mut pipe: ChildStdin, text: String) {
    let _ = pipe.write_all(text.as_bytes()).await;
}

/// Reader of one output of a child.
struct OutputReader<P> {
    pipe: Option<P>,
    tail: OutputTail,
    chunk: Box<[u8]>,
}

impl<P: AsyncRead + AsFd + Unpin + Send + 'static> OutputReader<P> {
    fn new(pipe: Option<P>) -> OutputReader<P> {
        OutputReader { pipe, tail: OutputTail::default(), chunk: vec![0; CHUNK].into_boxed_slice() }
    }

    /// Reads the next chunk. Never returns once the output is closed. No data is lost if the future is dropped.
    async fn read_chunk(&mut self) {
        let Some(pipe) = &mut self.pipe else { return std::future::pending().await };
        match pipe.read(&mut self.chunk).await {
            Ok(0) | Err(_) => self.pipe = None,
            Ok(read) => self.tail.push(&self.chunk[..read]),
        }
    }

    /// Reads what is available without waiting, and returns the end of the whole output. If a process still holds the
    /// output open, `drains` reads and discards later output in the background.
    fn read_rest(mut self, drains: bool) -> String {
        let mut taken = 0;
        while let Some(pipe) = self.pipe.as_ref().filter(|_| taken < FINAL_READ_LIMIT) {
            // Reading does not block, because tokio has made the pipe non-blocking.
            match nix::unistd::read(pipe, &mut self.chunk) {
                Ok(0) => self.pipe = None,
                Ok(read) => {
                    self.tail.push(&self.chunk[..read]);
                    taken += read;
                }
                Err(nix::errno::Errno::EINTR) => {}
                Err(nix::errno::Errno::EAGAIN) => break,
                Err(_) => self.pipe = None,
            }
        }
        if let Some(pipe) = self.pipe.filter(|_| drains) {
            discard_output(pipe, self.chunk);
        }
        self.tail.into_text()
    }
}

/// Reads and discards the output of a service that outlives its invocation, until the service closes it.
fn discard_output<P: AsyncRead + Unpin + Send + 'static>(mut pipe: P, mut chunk: Box<[u8]>) {
    static FREE: Semaphore = Semaphore::const_new(LISTENERS);
    let Ok(permit) = FREE.try_acquire() else {
        tracing::warn!("limit of {LISTENERS} open outputs reached: closing the output of another service");
        return;
    };
    tokio::spawn(async move {
        while let Ok(1..) = pipe.read(&mut chunk).await {}
        drop(permit);
    });
}
