//! Selects the node and the fencing level for each attempt. The result depends only on data that all members share, so
//! that exactly one node acts.
//!
//! One node tries the target's levels in order, then the next node does, since it may reach a device that the first one
//! cannot. After each round over all nodes there is a pause, which doubles up to a limit.

use crate::request::{FencingRequest, RequestId};
use config::{Config, DeviceId, Level, NodeId};
use std::time::Duration;

/// Pause after the first round of failed attempts.
const FIRST_PAUSE: Duration = Duration::from_secs(1);

/// Maximum pause between two rounds of failed attempts.
const LONGEST_PAUSE: Duration = Duration::from_secs(30);

/// Node, fencing level and pause of one attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedAttempt<'a> {
    /// Node that makes the fencing attempt.
    pub by: &'a NodeId,
    /// Fencing level; `None` if no device covers the target.
    pub level: Option<&'a Level>,
    /// Pause between the previous failed attempt and this one.
    pub pause: Duration,
}

/// Plans the current attempt of a request. `candidates` are the members that may act, the DC first. Returns `None` if
/// there is no candidate other than the target.
#[must_use]
pub fn next_attempt<'a>(
    config: &'a Config,
    candidates: &'a [NodeId],
    request: &FencingRequest,
) -> Option<PlannedAttempt<'a>> {
    let nodes: Vec<&NodeId> = candidates.iter().filter(|candidate| **candidate != request.target).collect();
    let levels = config.levels.get(&request.target).map_or(&[][..], Vec::as_slice);
    let number = usize::try_from(request.failed_attempts).unwrap_or(usize::MAX);
    let turn = number.checked_div(levels.len()).unwrap_or(0);
    let by = nodes.get(turn % nodes.len().max(1))?;
    let level = number.checked_rem(levels.len()).map(|at| &levels[(at + request.first_level) % levels.len()]);
    let round = attempts_per_round(config, candidates, &request.target);
    let pause = if number > 0 && number.is_multiple_of(round) { pause_after(number / round) } else { Duration::ZERO };
    Some(PlannedAttempt { by, level, pause })
}

/// Returns the number of attempts in which each candidate tries each level once. If no device covers the target, the
/// first candidate reports this after each pause. The others could only repeat it.
#[must_use]
pub fn attempts_per_round(config: &Config, candidates: &[NodeId], target: &NodeId) -> usize {
    let others = candidates.iter().filter(|candidate| *candidate != target).count();
    (config.levels.get(target).map_or(0, Vec::len) * others).max(1)
}

/// Returns `true` if the current attempt for request `id` may start now. The `call-limit` of a device applies to all
/// nodes together: requests with fewer failed attempts come first. Calls beyond the limit are allowed here only if a
/// single node makes all of them, because that node enforces the limit itself.
#[must_use]
pub fn may_start_attempt(config: &Config, candidates: &[NodeId], open: &[&FencingRequest], id: RequestId) -> bool {
    let place = |request: &FencingRequest| (request.failed_attempts, request.id);
    let turn = |request: &FencingRequest| next_attempt(config, candidates, request);
    let Some(request) = open.iter().find(|request| request.id == id) else { return false };
    let Some(PlannedAttempt { by, level: Some(level), .. }) = turn(request) else { return true };
    let has_room = |device: &DeviceId| {
        let earlier = open.iter().filter(|other| place(other) < place(request)).filter_map(|other| turn(other));
        let at_it = earlier.filter(|other| other.level.is_some_and(|level| level.devices.contains(device)));
        let by: Vec<bool> = at_it.map(|other| other.by == by).collect();
        let limit = config.devices.get(device).map_or(1, |device| device.call_limit);
        by.iter().all(|same| *same) || u32::try_from(by.len()).is_ok_and(|earlier| earlier < limit)
    };
    level.devices.iter().all(has_room)
}

/// Returns the pause after this number of failed rounds, at least one.
pub(crate) fn pause_after(rounds: usize) -> Duration {
    let doubled = u32::try_from(rounds - 1).ok().and_then(|power| 2_u32.checked_pow(power));
    doubled.and_then(|times| FIRST_PAUSE.checked_mul(times)).unwrap_or(LONGEST_PAUSE).min(LONGEST_PAUSE)
}
