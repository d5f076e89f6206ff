//! The options `--dry-run`, `--wait` and `--yes`, which every command has that changes something.

use super::settle::{ExpectedResult, wait_and_check};
use super::{Context, WAIT_TIMEOUT, outage};
use api::control::ControlRequest;
use api::summary::Summary;
use clap::Arg;
use client::{Client, Exit, Failure};
use config::NodeId;
use std::time::{Duration, Instant};

/// Interval between requests for the status.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Options of commands that change something.
#[derive(clap::Args, Clone, Copy, Debug, Default)]
pub(crate) struct RunOptions {
    /// Only show what would be done; fail if it would be refused
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Wait until the cluster is idle, and new services have stayed healthy
    #[arg(long)]
    pub(super) wait: bool,
    /// Do not ask for confirmation
    #[arg(long)]
    pub(super) yes: bool,
}

/// Changes the help of `--yes` for a command without a question.
pub(super) fn never_asks(option: Arg) -> Arg {
    if option.get_id() == "yes" { option.help("Not needed: this command never asks for confirmation") } else { option }
}

/// Changes the help of `--wait` for a command that returns only when it is complete.
pub(super) fn always_waits(option: Arg) -> Arg {
    if option.get_id() == "wait" { option.help("Not needed: this command always waits for its result") } else { option }
}

impl RunOptions {
    /// Sends a request after which the services of lost nodes start, or shows its effects. There may be no quorum yet.
    pub(super) fn request_recovery(
        self,
        client: &mut Client,
        request: &ControlRequest,
        done: &str,
        context: &Context<'_>,
    ) -> Result<(), Failure> {
        if self.dry_run {
            return outage::show_preview(client, request, context);
        }
        let before = self.status_before_recovery(client)?;
        context.request_change_with(client, request, done, None)?;
        before.map_or(Ok(()), |before| wait_and_check(client, context, &ExpectedResult::Well, &before))
    }

    /// Returns the status for `--wait`, with only those resources that may stay stopped.
    pub(super) fn status_before_recovery(self, client: &mut Client) -> Result<Option<Summary>, Failure> {
        let mut before = self.wait.then(|| client.request_status()).transpose()?;
        if let Some(Summary { resources, quorum, .. }) = &mut before {
            resources.retain(|it| it.nodes.is_empty() && (quorum.quorate || it.intended));
        }
        Ok(before)
    }
}

/// Repeats a check until it has a result. `what` describes the awaited state.
pub(super) fn poll<T>(what: &str, mut check: impl FnMut() -> Result<Option<T>, Failure>) -> Result<T, Failure> {
    let began = Instant::now();
    while began.elapsed() < WAIT_TIMEOUT {
        if let Some(result) = check()? {
            return Ok(result);
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Err(Failure::refused(format!("timeout while waiting until {what}")).hint("see: paceline status"))
}

/// Waits until a node is online, by default the connected one, and the cluster is idle.
pub(super) fn wait_for_node(client: &mut Client, node: Option<&NodeId>, context: &Context<'_>) -> Result<(), Failure> {
    let is_online = |now: &Summary| {
        now.quorum.quorate && now.nodes.iter().any(|it| it.name == *node.unwrap_or(&now.node) && it.state.is_member())
    };
    let joined = poll("the node is online, with quorum", || match client.request_status() {
        // A daemon refuses requests until it has its addresses, or a connection to a member.
        Err(failure) if failure.exit_status() == Exit::Refused => Ok(None),
        status => Ok(Some(status?).filter(is_online)),
    })?;
    // The daemon of a remote node cannot wait for the cluster.
    if joined.nodes.iter().any(|it| it.name == joined.node && it.is_remote) {
        return Ok(());
    }
    wait_and_check(client, context, &ExpectedResult::Well, &joined)
}
