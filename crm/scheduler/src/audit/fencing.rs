//! Audit rule: nodes are fenced only if fencing is enabled, allowed and justified.

use super::case::{Case, Fence};
use super::violation::{AuditRule, Violation};
use crate::situation::{LossPolicy, OperationStatus};

pub(super) fn check(case: &Case<'_>, found: &mut Vec<Violation>) {
    for fence in &case.fences {
        let node = &case.nodes[fence.node];
        if !case.options.fencing {
            found.push(case.fence_violation(AuditRule::Fencing, fence, "is planned although fencing is disabled"));
        }
        let ours = node.status.is_some_and(|status| status.presence.is_member());
        if !case.situation.quorate && !ours {
            found.push(case.fence_violation(
                AuditRule::Fencing,
                fence,
                "is planned without quorum, and the node is not in \
             this partition",
            ));
        }
        if !has_fencing_reason(case, fence) {
            found.push(case.fence_violation(AuditRule::Fencing, fence, "is planned although the node is healthy"));
        }
    }
}

/// Returns `true` if the situation gives any reason to fence the node. Whether the reason is sufficient is not checked.
fn has_fencing_reason(case: &Case<'_>, fence: &Fence) -> bool {
    let node = &case.nodes[fence.node];
    !(node.present || node.leaving) || node.terminate || has_failure(case, fence.node) || ticket_lost(case)
}

/// Returns `true` if an operation on the node failed or has no result yet.
fn has_failure(case: &Case<'_>, node: usize) -> bool {
    let Some(status) = case.nodes[node].status else { return false };
    let operations = status.resources.iter().flat_map(|history| &history.operations);
    operations.into_iter().any(|it| {
        it.status != OperationStatus::Done && it.status != OperationStatus::Cancelled
            || (it.exit_code != it.expected_exit_code && it.expected_exit_code >= 0)
            || !matches!(it.exit_code, 0 | 7 | 8 | 190 | 191)
    })
}

/// Returns `true` if a ticket whose loss requires fencing is in standby or not granted.
fn ticket_lost(case: &Case<'_>) -> bool {
    let granted = |name: &str| case.situation.tickets.iter().any(|it| it.id == name && it.granted && !it.standby);
    let constraints = &case.situation.configuration.constraints.tickets;
    constraints.iter().any(|it| it.loss_policy == Some(LossPolicy::Fence) && !granted(&it.ticket))
}
