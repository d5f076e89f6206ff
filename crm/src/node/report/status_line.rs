//! Status line of this node, which systemd shows for the daemon.

use crate::event_text;
use crate::node::Member;
use crate::node::shutdown::leave::LeaveProgress;
use crate::node::shutdown::stalled_shutdown::describe_running;
use api::join_names;

/// Returns the status of this node in one line.
pub(crate) fn status_line(
    member: &Member,
    leave: &LeaveProgress,
    stall: Option<&str>,
    missing_addresses: &[String],
) -> String {
    let missing = join_names(missing_addresses);
    let without = if missing.is_empty() { missing } else { format!("; without its address {missing}") };
    match (leave, member.view(), member.controller.synced()) {
        (LeaveProgress::Goodbye { .. }, ..) => "leaving the ring".to_owned(),
        (LeaveProgress::Emptying { is_held: true, .. }, ..) => "leaving: a client checks the services".to_owned(),
        (LeaveProgress::Emptying { .. }, ..) => stall.map_or_else(|| describe_running(member), str::to_owned),
        (LeaveProgress::No, None, _) => format!("looking for the other nodes{without}"),
        (LeaveProgress::No, Some(_), None) => {
            format!("synchronising, waiting for {}{without}", join_names(member.controller.awaited_members()))
        }
        (LeaveProgress::No, Some(view), Some(synced)) => {
            let (members, quorum) = (join_names(view.members.keys()), event_text::describe_quorum(&synced.quorum));
            format!("member of {members}; DC is {}; {quorum}{without}", synced.dc)
        }
    }
}
