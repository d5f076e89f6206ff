//! Status line of this node, which systemd shows for the daemon.

use super::leave::LeaveProgress;
use super::{Member, event_text};
use crate::cib::Activity;

/// Maximum number of resources named in the status line.
const MAX_NAMED: usize = 5;

/// Returns the status of this node in one line.
pub(super) fn status_line(
    member: &Member,
    leave: &LeaveProgress,
    stall: Option<&str>,
    missing_addresses: &[String],
) -> String {
    let missing = event_text::join_names(missing_addresses);
    let without = if missing.is_empty() { missing } else { format!("; without its address {missing}") };
    match (leave, member.view(), member.controller.synced()) {
        (LeaveProgress::Goodbye { .. }, ..) => "leaving the ring".to_owned(),
        (LeaveProgress::Emptying { .. }, ..) => stall.map_or_else(|| describe_running(member), str::to_owned),
        (LeaveProgress::No, None, _) => format!("looking for the other nodes{without}"),
        (LeaveProgress::No, Some(_), None) => {
            format!(
                "synchronising, waiting for {}{without}",
                event_text::join_names(member.controller.awaited_members())
            )
        }
        (LeaveProgress::No, Some(view), Some(synced)) => {
            let (members, quorum) =
                (event_text::join_names(view.members.keys()), event_text::describe_quorum(&synced.quorum));
            format!("member of {members}; DC is {}; {quorum}{without}", synced.dc)
        }
    }
}

/// Returns the resources that a leaving node waits for, as text.
pub(super) fn describe_running(member: &Member) -> String {
    let here = member.cib().status.nodes.get(&member.me).map(|node| &node.resources);
    let running = here.into_iter().flatten().filter(|(_, history)| history.activity() != Activity::Inactive);
    let running: Vec<_> = running.map(|(name, _)| name).collect();
    if running.is_empty() {
        return "leaving: waits until the cluster has stored this".to_owned();
    }
    let more = running.len().saturating_sub(MAX_NAMED);
    let more = if more == 0 { String::new() } else { format!(" and {more} more") };
    format!("leaving: waits for {}{more} to stop", event_text::join_names(running.into_iter().take(MAX_NAMED)))
}
