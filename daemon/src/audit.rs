//! Stores the [requests of operators](api::audit). They have files of their own, so that events do not displace them.

use crate::access::Caller;
use crate::host::current_moment;
use crate::line_files::{LineFiles, LineText};
use crate::local::LocalConfig;
use anyhow::{Context, Result};
use api::audit::{AuditRecord, ClientClaim, merge_records};
use api::control::ControlRequest;
use api::query::{Period, QUERY_TIMEOUT, take_page};
use config::NodeId;
use std::io::{BufRead, BufReader};
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::time::Duration;

/// Maximum size of each of the two files in bytes: about 8,000 requests.
const MAX_FILE_SIZE: u64 = 4 * 1024 * 1024;

/// Maximum number of records queued for the disk.
const QUEUE: usize = 1024;

/// Time without records after which the file is synced. An earlier sync would delay the change itself.
const SYNC_DELAY: Duration = Duration::from_secs(1);

enum AuditTask {
    Keep(Box<AuditRecord>),
    Open(Sender<LineText>),
}

/// Handle to the thread that stores the records.
#[derive(Clone)]
pub(crate) struct AuditStore {
    me: NodeId,
    tasks: SyncSender<AuditTask>,
}

impl AuditStore {
    pub(crate) fn start(local: &LocalConfig) -> Result<AuditStore> {
        let paths = ["audit.previous.jsonl", "audit.jsonl"].map(|name| local.state_directory.join(name));
        let (tasks, queue) = sync_channel(QUEUE);
        let thread = std::thread::Builder::new().name("audit".into());
        thread
            .spawn(move || run_tasks(LineFiles::new(paths, MAX_FILE_SIZE), &queue))
            .context("cannot start the thread that records requests")?;
        Ok(AuditStore { me: local.node.clone(), tasks })
    }

    /// Logs a request to this node and returns its record, unless it needs none.
    pub(crate) fn describe(
        &self,
        caller: &Caller,
        claim: ClientClaim,
        request: &ControlRequest,
    ) -> Option<AuditRecord> {
        let record = AuditRecord {
            request: request.audit_text(&claim)?,
            wall_ms: current_moment().wall_ms,
            node: self.me.clone(),
            id: fastrand::u32(..),
            user: caller.user.clone(),
            login: caller.login.clone(),
            from: claim.from,
            command: claim.command,
            result: None,
        };
        let AuditRecord { user, login, from, command, request, .. } = &record;
        tracing::info!(login, from, command, "request of {user}: {request}");
        Some(record)
    }

    /// Stores a record. A slow disk must not keep an operator from acting, so the record is dropped then.
    pub(crate) fn keep(&self, record: Box<AuditRecord>) {
        if self.tasks.try_send(AuditTask::Keep(record)).is_err() {
            tracing::warn!("the disk is too slow to store the record of a request");
        }
    }

    /// Returns a page with the last records in a period. Blocks.
    pub(crate) fn read(&self, period: Period) -> Result<Vec<AuditRecord>> {
        let (give, text) = channel();
        let text = self.tasks.try_send(AuditTask::Open(give)).ok().and_then(|()| text.recv_timeout(QUERY_TIMEOUT).ok());
        let lines = BufReader::new(text.context("the disk is too slow")?).split(b'\n').map_while(Result::ok);
        let records = lines.filter_map(|line| serde_json::from_slice::<AuditRecord>(&line).ok());
        let mut records = records.filter(|it| period.contains(it.wall_ms)).collect();
        merge_records(&mut records);
        Ok(take_page(records))
    }
}

fn run_tasks(mut files: LineFiles, queue: &Receiver<AuditTask>) {
    while let Ok(first) = queue.recv() {
        for task in std::iter::once(first).chain(std::iter::from_fn(|| queue.recv_timeout(SYNC_DELAY).ok())) {
            match task {
                AuditTask::Keep(record) => {
                    let line = serde_json::to_string(&record).expect("all keys are strings") + "\n";
                    files.append(line.as_bytes(), "requests of operators");
                }
                // Sending fails if the reader has timed out.
                AuditTask::Open(give) => drop(give.send(files.open())),
            }
        }
        if let Err(error) = files.sync() {
            tracing::warn!("cannot sync the records of requests: {error}");
        }
    }
}
