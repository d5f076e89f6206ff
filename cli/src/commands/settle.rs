//! Checks the result of a change for `--wait`: waits until the cluster is idle, checks the status, and
//! observes the services that have started.

use super::{Context, WAIT_TIMEOUT};
pub(super) use api::ExpectedResult;
use api::control::EventQuery;
use api::summary::{ClusterActivity, InstanceSummary, ResourceCondition, ResourceSummary, Summary};
use client::{Client, Failure, running_situation, wall_ms};
use config::ResourceId;
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// Timeout for the local node to join the cluster.
const JOIN_TIMEOUT: Duration = Duration::from_secs(15);

/// Interval between checks if the local node has joined.
const JOIN_INTERVAL: Duration = Duration::from_millis(100);

/// Interval at which the progress of planned work is shown.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

/// Time after the start of its instances in which a clone must be promoted.
const PROMOTION_TIMEOUT: Duration = Duration::from_secs(60);

/// Interval between checks of the services that have started.
const OBSERVATION_INTERVAL: Duration = Duration::from_millis(250);

/// Maximum number of problems to report.
const MAX_PROBLEMS: usize = 10;

/// Returns the status before a change that the client waits for. After a restart of its daemon, the node first has to
/// join the cluster. If it does not join in time, the change itself fails with the reason.
pub(super) fn request_status_once_joined(client: &mut Client) -> Result<Summary, Failure> {
    let until = Instant::now() + JOIN_TIMEOUT;
    loop {
        let summary = client.request_status()?;
        if summary.dc.is_some() && summary.quorum.quorate || Instant::now() >= until || !client.is_live() {
            return Ok(summary);
        }
        std::thread::sleep(JOIN_INTERVAL);
    }
}

/// Waits until the cluster is idle and the starts have succeeded. `before` is the status before the change.
///
/// # Errors
/// Also fails if the result is not as expected, with one cause for each problem.
pub(super) fn wait_and_check(
    client: &mut Client,
    context: &Context<'_>,
    expected: &ExpectedResult,
    before: &Summary,
) -> Result<(), Failure> {
    client.reply_timeout = client::BUSY_REPLY_TIMEOUT;
    let began = Instant::now();
    let complaints = loop {
        follow_procedures(client, context)?;
        let after = await_promotions(client, context, |after| expected.differences(before, after).is_empty())?;
        let mut complaints = expected.differences(before, &after);
        if let ExpectedResult::Unused(ticket) = expected {
            complaints.extend(super::ticket::remaining_users(&running_situation(client)?, &after, ticket));
        }
        if !complaints.is_empty() {
            break complaints;
        }
        if observe_starts(
            client,
            context,
            (&after, &expected.observed(before, &after)),
            (before, began),
            Duration::MAX,
        )? {
            let has_replicas = after.resources.iter().flat_map(|it| &it.instances).any(|it| it.replication.is_some());
            let blocked = if has_replicas { expected.blocked_primaries(&client.request_status()?) } else { Vec::new() };
            if !blocked.is_empty() {
                break blocked;
            }
            context.output.line("the cluster is idle");
            return Ok(());
        }
    };
    let more = complaints.len().saturating_sub(MAX_PROBLEMS);
    let shown = complaints.into_iter().take(MAX_PROBLEMS);
    let failure = Failure::refused("the cluster is idle, but the result is not as requested");
    let failure = shown.fold(failure, |failure, complaint| failure.because(complaint));
    let failure = if more > 0 { failure.because(format!("{more} more")) } else { failure };
    Err(failure.hint("see: paceline status; for the reasons: paceline explain RESOURCE"))
}

/// Waits until the cluster is idle, and the running services have stayed healthy.
pub(super) fn await_rest(client: &mut Client, context: &Context<'_>, timeout: Duration) -> Result<(), Failure> {
    let began = Instant::now();
    loop {
        client.wait_idle(timeout.saturating_sub(began.elapsed()))?;
        let idle = client.request_status()?;
        let is_new = |it: &&ResourceSummary| it.instances.iter().any(|it| it.unproven_ms(wall_ms()) > 0);
        let new = Vec::from_iter(idle.resources.iter().filter(is_new));
        if new.is_empty() || observe_starts(client, context, (&idle, &new), (&idle, began), timeout)? {
            return Ok(());
        }
    }
}

/// Waits until the starts of `resources` in the status `idle` have succeeded. Returns `false` if an instance has
/// changed without a failure, as with the loss of its node. `before` is the status at the time `began`, from which
/// `timeout` counts.
///
/// # Errors
/// Fails as soon as one of them has a new failure.
fn observe_starts(
    client: &mut Client,
    context: &Context<'_>,
    (idle, resources): (&Summary, &[&ResourceSummary]),
    (before, began): (&Summary, Instant),
    timeout: Duration,
) -> Result<bool, Failure> {
    let has = |status: &Summary, name: &ResourceId, one: &InstanceSummary| {
        let mut all = status.resources.iter().filter(|it| it.name == *name).flat_map(|it| &it.instances);
        all.any(|it| (&it.node, it.since_ms) == (&one.node, one.since_ms))
    };
    let (waited, mut starts) = (began.elapsed(), Vec::new());
    for (name, one) in resources.iter().flat_map(|it| it.instances.iter().map(|one| (&it.name, one))) {
        // A new instance is not older than the command, even if the clock of its node is behind.
        let latest_ms = one.since_ms.filter(|_| !has(before, name, one)).map(|it| it + config::to_millis(waited));
        let left = Duration::from_millis(one.unproven_ms(wall_ms().min(latest_ms.unwrap_or(u64::MAX))));
        starts.extend((!left.is_zero()).then_some((name, one, left)));
    }
    let left = starts.iter().map(|it| it.2).max().unwrap_or_default();
    let names = api::join_names(BTreeSet::from_iter(starts.iter().map(|it| it.0)));
    if !starts.is_empty() {
        context
            .output
            .note(&format!("observing {names} for {} s (`min-healthy-time`)", left.as_millis().div_ceil(1000)));
    }
    let (mut elapsed, mut now) = (waited, Cow::Borrowed(idle));
    loop {
        let is_observed = |name: &ResourceId| resources.iter().any(|it| it.name.as_str() == name.base_name());
        if let Some(it) = now.failures_since(before).find(|it| is_observed(&it.resource)) {
            let hint = format!("see: {}", it.log_command.as_deref().unwrap_or("paceline status"));
            return Err(Failure::refused(format!("{} did not stay healthy", it.resource)).because(it).hint(hint));
        }
        let is_unchanged = starts.iter().all(|(name, one, _)| has(&now, name, one));
        if !is_unchanged || elapsed >= waited + left {
            return Ok(is_unchanged);
        }
        if elapsed >= timeout {
            return Err(Failure::refused(format!("timeout while observing {names}")).hint("use a longer --timeout"));
        }
        std::thread::sleep(OBSERVATION_INTERVAL);
        (elapsed, now) = (began.elapsed(), Cow::Owned(client.request_status()?));
    }
}

/// Returns the status of the idle cluster. Some agents set their first promotion score only in a later monitor, so this
/// waits for a promotion while the instances are new, unless the status `is_enough`.
fn await_promotions(
    client: &mut Client,
    context: &Context<'_>,
    is_enough: impl Fn(&Summary) -> bool,
) -> Result<Summary, Failure> {
    let mut waiting: Option<(Client, Instant)> = None;
    let began = Instant::now();
    loop {
        client.wait_idle(WAIT_TIMEOUT)?;
        let status = client.request_status()?;
        // A score can arrive between these two requests.
        let is_promoting = |it: &ResourceSummary| it.wanted.promoted > 0 && status.activity != ClusterActivity::Idle;
        if status.resources.iter().any(is_promoting) && !is_enough(&status) && began.elapsed() < WAIT_TIMEOUT {
            continue;
        }
        let is_new = |it: &&ResourceSummary| {
            it.since_ms.is_some_and(|since| wall_ms() < since + config::to_millis(PROMOTION_TIMEOUT))
        };
        let has_failed = |it: &&ResourceSummary| {
            status.failures.iter().any(|one| !one.is_over && one.resource.base_name() == it.name.as_str())
        };
        let Some(it) = status
            .resources
            .iter()
            .find(|it| it.lacks_promoted && is_new(it) && !has_failed(it) && !is_enough(&status))
        else {
            return Ok(status);
        };
        let Some((events, until)) = &mut waiting else {
            context
                .output
                .note(&format!("waiting up to {PROMOTION_TIMEOUT:?} for the agent of {} to offer promotion", it.name));
            let mut events = context.place.settle(client).connect(context.output)?;
            events.subscribe(EventQuery::default())?;
            waiting = Some((events, Instant::now() + PROMOTION_TIMEOUT));
            // The status may have changed before the subscription.
            continue;
        };
        let Some(left) = until.checked_duration_since(Instant::now()) else { return Ok(status) };
        let age = Duration::from_millis(wall_ms().saturating_sub(it.since_ms.unwrap_or_default()));
        events.next_event(left.min(PROMOTION_TIMEOUT.saturating_sub(age)))?;
    }
}

/// Shows the progress of planned work while the cluster is busy with it. A roll-out may wait for a job for hours.
fn follow_procedures(client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
    let mut shown = Vec::new();
    while client.wait_idle(PROGRESS_INTERVAL).is_err() {
        let Summary { procedures, quorum, resources, .. } = request_status_once_joined(client)?;
        let is_stopping = resources.iter().any(|it| it.state == ResourceCondition::Stopping);
        if procedures.is_empty() && !is_stopping || !quorum.quorate {
            break;
        }
        procedures.iter().filter(|text| !shown.contains(*text)).for_each(|text| context.output.note(text));
        shown = procedures;
    }
    Ok(())
}
