//! Runs the scheduler without blocking the event loop: in a thread for plans that the cluster waits for, in another one
//! for previews of admins, and in a process for each request of other users. Whatever they request, it cannot end the
//! daemon or use up its memory, and it ends when they leave.

use crate::client_work::run_for_user;
use crate::control::{Client, ClientReply};
use anyhow::{Context, Result};
use crm::node::{SchedulerRequest, SchedulerResult};
use crm::shell::ClientId;
use nix::sys::resource::{Resource, setrlimit};
use std::io::{self, Read};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};
use tokio::io::AsyncWriteExt;
use tokio::process::Command;
use tokio::sync::Semaphore;
use tokio::sync::mpsc::{UnboundedSender, WeakSender};

/// Maximum memory of a process, in bytes. A plan for 3,000 resources needs 200 MB.
const MAX_MEMORY: u64 = 256 << 20;

/// Maximum CPU time of a process, in seconds.
const MAX_CPU_TIME: u64 = 60;

/// Time from which a request has used much memory.
const LARGE_REQUEST: Duration = Duration::from_millis(20);

/// Time without further requests after which this memory is released.
const QUIET_TIME: Duration = Duration::from_secs(5);

/// Request to the scheduler, and the queue for replies to the client that waits for it.
type Question = (SchedulerRequest, Option<WeakSender<ClientReply>>);

/// Threads and processes that run the scheduler. The threads end when it is dropped.
#[derive(Debug)]
pub struct SchedulerThreads {
    urgent: Sender<Question>,
    previews: Sender<Question>,
    answers: UnboundedSender<SchedulerResult>,
    /// Permission to run a process. The others wait.
    turn: Arc<Semaphore>,
}

impl SchedulerThreads {
    /// Starts the threads. They send their results to `answers`.
    ///
    /// # Errors
    /// Fails if a thread cannot be started.
    pub fn start(answers: &UnboundedSender<SchedulerResult>) -> Result<SchedulerThreads> {
        let start = |name: &str| {
            let (sender, questions) = channel();
            let answers = answers.clone();
            let thread = std::thread::Builder::new().name(name.to_owned());
            thread
                .spawn(move || run_requests(&questions, &answers))
                .context("cannot start a thread for the scheduler")?;
            anyhow::Ok(sender)
        };
        Ok(SchedulerThreads {
            urgent: start("scheduler")?,
            previews: start("previews")?,
            answers: answers.clone(),
            turn: Arc::new(Semaphore::new(1)),
        })
    }

    /// Sends a request to the scheduler. If a client waits for the result, it is given as well.
    ///
    /// # Errors
    /// Fails if the thread has ended, which is a bug in the scheduler.
    pub fn send_request(&self, question: SchedulerRequest, client: Option<&Client>) -> Result<()> {
        let thread = match question.client().zip(client) {
            Some((id, client)) if !client.is_admin => {
                self.start_process(question.without_secret_attributes(), id, client);
                return Ok(());
            }
            _ if question.is_urgent() => &self.urgent,
            _ => &self.previews,
        };
        let waiting = client.map(|client| client.answers.downgrade());
        thread.send((question, waiting)).ok().context("the thread of the scheduler has ended")
    }

    fn start_process(&self, question: SchedulerRequest, id: ClientId, client: &Client) {
        let (answers, client, turn) = (self.answers.clone(), client.answers.clone(), Arc::clone(&self.turn));
        tokio::spawn(async move {
            let result = async {
                let _turn = turn.acquire().await;
                let refusal = question.refuse(id,
                    format!(
                        "this takes more than {} MiB of memory or {MAX_CPU_TIME} s, the limits for users without the role \
                         admin",
                        MAX_MEMORY >> 20
                    ),
                    "to see the effects of a file without the daemon: paceline simulate --config FILE",
                );
                run_process(question).await.unwrap_or(refusal)
            };
            tokio::select! {
                // The client has left. This kills the process.
                () = client.closed() => {}
                // Sending fails only when the daemon ends.
                result = result => drop(answers.send(result)),
            }
        });
    }
}

fn run_requests(questions: &Receiver<Question>, answers: &UnboundedSender<SchedulerResult>) {
    let mut was_large = false;
    loop {
        let next = questions.recv_timeout(QUIET_TIME).or_else(|_| {
            std::mem::take(&mut was_large).then(membership_io::release_free_memory);
            questions.recv()
        });
        let (Ok((question, client)), began) = (next, Instant::now()) else { return };
        // The client may have left.
        if client.is_none_or(|client| client.upgrade().is_some()) && answers.send(question.process()).is_err() {
            return;
        }
        was_large |= began.elapsed() >= LARGE_REQUEST;
    }
}

/// Processes a request in another process, which runs this program with `--scheduler`. Fails if it exceeds its limits.
async fn run_process(question: SchedulerRequest) -> Result<SchedulerResult> {
    let question = run_for_user(move || serde_json::to_vec(&question)).await?;
    // The path remains valid if an upgrade replaces the program.
    let mut command = Command::new("/proc/self/exe");
    command.arg("--scheduler").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true);
    let mut process = command.spawn()?;
    let mut input = process.stdin.take().context("the process has no standard input")?;
    input.write_all(&question).await?;
    drop((input, question));
    let output = process.wait_with_output().await?;
    Ok(run_for_user(move || serde_json::from_slice(&output.stdout)).await?)
}

/// Processes the request on standard input, and prints the result.
///
/// # Errors
/// Fails if the request is invalid, or the limits of this process cannot be set.
pub fn answer_request() -> Result<()> {
    for (resource, limit) in
        [(Resource::RLIMIT_DATA, MAX_MEMORY), (Resource::RLIMIT_CPU, MAX_CPU_TIME), (Resource::RLIMIT_CORE, 0)]
    {
        setrlimit(resource, limit, limit)?;
    }
    let mut question = Vec::new();
    io::stdin().read_to_end(&mut question)?;
    let question: SchedulerRequest = serde_json::from_slice(&question)?;
    Ok(serde_json::to_writer(io::stdout().lock(), &question.process())?)
}
