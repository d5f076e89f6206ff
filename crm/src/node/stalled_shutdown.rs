//! Detection of a stalled shutdown. The node reports the cause as a risk, which all nodes show.

use super::dc::DcState;
use super::leave::LeaveProgress;
use super::plan_cache::{PlanCache, request_reasons};
use super::status_line::describe_running;
use super::{Member, Moment};
use crate::schedule::Schedule;
use std::time::{Duration, Instant};

/// Time without running operations after which a shutdown counts as stalled.
const STALL_DELAY: Duration = Duration::from_secs(5);

/// Progress of the detection.
#[derive(Debug, Default)]
pub(super) enum ShutdownStall {
    /// The node stays, or an operation is running.
    #[default]
    No,
    /// No operation is running. If this does not change, it is reported at the given time.
    Perhaps(Instant),
    /// The scheduler is determining the cause.
    Asked,
    /// The cause was reported, with this text.
    Told(String),
}

impl ShutdownStall {
    pub(super) fn deadline(&self) -> Option<Instant> {
        match self {
            ShutdownStall::Perhaps(at) => Some(*at),
            ShutdownStall::No | ShutdownStall::Asked | ShutdownStall::Told(_) => None,
        }
    }

    /// Returns what keeps this node from leaving, once it was reported.
    pub(super) fn reason(&self) -> Option<&str> {
        match self {
            ShutdownStall::Told(reason) => Some(reason),
            ShutdownStall::No | ShutdownStall::Perhaps(_) | ShutdownStall::Asked => None,
        }
    }

    /// Reports what keeps this node from leaving, once per stall.
    pub(super) fn report(
        &mut self,
        member: &mut Member,
        now: Moment,
        leave: &LeaveProgress,
        plans: &PlanCache,
        dc_state: Option<&DcState>,
    ) {
        let own = member.cib().status.nodes.get(&member.me).map(|node| &node.resources);
        let at_work = own.into_iter().flatten().any(|(_, history)| !history.pending.is_empty());
        let Some(deadline) = leave.emptying_deadline().filter(|_| !at_work && !member.stopped) else {
            *self = ShutdownStall::No;
            return;
        };
        let due = match *self {
            ShutdownStall::No => {
                *self = ShutdownStall::Perhaps(now.at + STALL_DELAY);
                false
            }
            ShutdownStall::Perhaps(at) => at <= now.at,
            ShutdownStall::Asked => !member.questions.has_summary_request(),
            ShutdownStall::Told(_) => false,
        };
        if !due {
            return;
        }
        if matches!(*self, ShutdownStall::Perhaps(_)) && member.is_synced() && !plans.is_current(member, dc_state) {
            *self = ShutdownStall::Asked;
            return request_reasons(member, now, dc_state);
        }
        let reasons = leave_blockers(member, plans.schedule());
        let left = deadline.saturating_duration_since(now.at).as_secs();
        let text = format!("{reasons}. In {left} s, {} leaves anyway and may be fenced", member.me);
        if !member.is_synced() {
            // Risks are announced only in a synchronised view.
            member.record_alert(now, text.clone());
        }
        *self = ShutdownStall::Told(text);
    }
}

/// Returns what keeps this node from leaving, as far as it is known.
fn leave_blockers(member: &Member, schedule: Option<&Schedule>) -> String {
    let all = schedule.map(|schedule| crate::summary::leave_obstacles(member.cib(), schedule)).unwrap_or_default();
    let own: Vec<String> = all.into_iter().filter(|(node, _)| *node == member.me).map(|(_, text)| text).collect();
    if own.is_empty() {
        format!("{} cannot leave yet ({})", member.me, describe_running(member))
    } else {
        own.join("; ")
    }
}
