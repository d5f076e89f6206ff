//! Detection of a stalled shutdown. The node reports the cause as a risk, which all nodes show.

use super::leave::LeaveProgress;
use crate::node::Member;
use crate::node::dc::DcState;
use crate::node::plan_cache::{PlanCache, request_reasons};
use crate::schedule::Schedule;
use crate::shell::Moment;
use api::join_names;
use cib::Activity;
use std::time::{Duration, Instant};

/// Time without running operations after which a shutdown counts as stalled.
const STALL_DELAY: Duration = Duration::from_secs(5);

/// Progress of the detection.
#[derive(Debug, Default)]
pub(crate) enum ShutdownStall {
    /// The node stays, or an operation is running.
    #[default]
    No,
    /// No operation is running. If this does not change, it is reported at the given time.
    Perhaps(Instant),
    /// The scheduler is determining the cause.
    Asked,
    /// The cause was reported, with this text.
    Reported(String),
}

impl ShutdownStall {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        match self {
            ShutdownStall::Perhaps(at) => Some(*at),
            ShutdownStall::No | ShutdownStall::Asked | ShutdownStall::Reported(_) => None,
        }
    }

    /// Returns what keeps this node from leaving, once it was reported.
    pub(crate) fn reason(&self) -> Option<&str> {
        match self {
            ShutdownStall::Reported(reason) => Some(reason),
            ShutdownStall::No | ShutdownStall::Perhaps(_) | ShutdownStall::Asked => None,
        }
    }

    /// Reports what keeps this node from leaving, once per stall.
    pub(crate) fn report(
        &mut self,
        member: &mut Member,
        now: Moment,
        leave: &LeaveProgress,
        plans: &PlanCache,
        dc_state: Option<&DcState>,
    ) {
        let at_work = || member.cib().status.nodes.get(&member.me).is_some_and(cib::NodeStatus::is_busy);
        let Some(deadline) = leave.emptying_deadline().filter(|_| !at_work() && !member.stopped) else {
            *self = ShutdownStall::No;
            return;
        };
        let due = match *self {
            ShutdownStall::No => {
                *self = ShutdownStall::Perhaps(now.at + STALL_DELAY);
                false
            }
            ShutdownStall::Perhaps(at) => at <= now.at,
            ShutdownStall::Asked => !member.questions.awaits_summary_plan,
            ShutdownStall::Reported(_) => false,
        };
        if !due {
            return;
        }
        if matches!(*self, ShutdownStall::Perhaps(_)) && member.is_synced() && !plans.is_current(member, dc_state) {
            *self = ShutdownStall::Asked;
            return request_reasons(member, now, dc_state);
        }
        let reasons = leave_blockers(member, plans.plan().map(|it| &*it.schedule));
        let left = deadline.saturating_duration_since(now.at).as_secs();
        let is_empty = member.is_synced() && member.cib().cluster().runs_nothing_except(&member.me, &[].into());
        let danger = if is_empty { "" } else { " and may be fenced" };
        let text = format!("{reasons}. In {left} s, {} leaves anyway{danger}", member.me);
        if !member.is_synced() {
            // Risks are announced only in a synchronised view.
            member.record_alert(now, text.clone());
        }
        *self = ShutdownStall::Reported(text);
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

/// Maximum number of resources named in the status line.
const MAX_NAMED: usize = 5;

/// Returns the resources that a leaving node waits for, as text.
pub(crate) fn describe_running(member: &Member) -> String {
    let here = member.cib().status.nodes.get(&member.me).map(|node| &node.resources);
    let running = here.into_iter().flatten().filter(|(_, history)| history.activity() != Activity::Inactive);
    let running: Vec<_> = running.map(|(name, _)| name).collect();
    if running.is_empty() && member.cib().needs_leaving_members() && member.cib().fencing().is_rebooting_a_node() {
        return "leaving: waits until a fenced node is switched on again".to_owned();
    } else if running.is_empty() {
        return "leaving: waits until the cluster has stored this".to_owned();
    }
    let more = running.len().saturating_sub(MAX_NAMED);
    let more = if more == 0 { String::new() } else { format!(" and {more} more") };
    format!("leaving: waits for {}{more} to stop", join_names(running.into_iter().take(MAX_NAMED)))
}
