//! Expiry of failures (`failure-timeout`) and of failure counts.
//!
//! A failure expires when its own timeout has passed and no newer failure of the resource on that node still counts.
//! Valid results of probes never expire, even if another one was expected, because they show the actual state.

use super::outcome::{Outcome, Verdict, classify, code, is_probe};
use crate::facts::failure;
use crate::facts::operation::{self, OnFail};
use crate::facts::{Facts, digest};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::situation::{OperationHistory, OperationStatus, ResourceHistory, Restart};
use config::OperationName;

/// Returns `true` if the failure recorded in `op` has expired. Also marks expired failure counts to be cleared.
pub(super) fn check_expiry(
    facts: &mut Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
    history: &ResourceHistory,
    op: &OperationHistory,
    outcome: Outcome,
) -> bool {
    let failed = matches!(outcome.verdict, Verdict::Failed | Verdict::FailedHere | Verdict::FailedEverywhere);
    // A missing agent is not a temporary failure.
    let forgettable = (outcome.masked || failed) && op.status != OperationStatus::NotInstalled;
    let timeout = timeout_ms(facts, resource, Some(history));
    let changed = op.last_change.filter(|_| timeout > 0);
    let Some(ends) = changed.map(|changed| changed.saturating_mul(1000).saturating_add(timeout)) else { return false };
    let now = facts.situation.now_ms;
    if ends > now {
        if forgettable {
            super::schedule_recheck(facts, ends);
        }
        return false;
    }
    let counted = facts.failures.get(resource, node).filter(|count| count.recorded > 0);
    let counting = counted.map(|count| failure::unexpired_count(count, timeout, now));
    // Any operation older than the timeout causes an expired count to be cleared, whatever its result.
    if counting == Some(0) {
        facts.failures.mark_for_clearing(resource, node, Reason::FailureExpired);
    }
    let answer = matches!(
        op.exit_code,
        code::OK | code::NOT_RUNNING | code::PROMOTED | code::DEGRADED | code::DEGRADED_PROMOTED
    );
    forgettable && counting.unwrap_or(0) == 0 && !(is_probe(op) && answer)
}

/// Marks failure counts to be cleared if the definition or parameters of the resource changed since the failure.
pub(super) fn clear_outdated_counts(facts: &mut Facts<'_>) {
    for resource in facts.all_resources() {
        let mut outdated = Vec::new();
        for &(node, history) in &facts[resource].history {
            let known = |op: &&OperationHistory| op.digest.as_ref().is_some_and(|digest| !digest.is_empty());
            let last_failures = history.operations.iter().filter(|op| op.is_last_failure).filter(known);
            let mut asked =
                last_failures.filter(|op| matches!(op.name, OperationName::Start | OperationName::Monitor)).peekable();
            if asked.peek().is_some()
                && (history.restart == Some(Restart::Changed) || facts[resource].has_other_agent(history))
            {
                outdated.push((node, Reason::DefinitionChanged));
            } else if asked.any(|op| digest::compare(facts, resource, node, op).is_changed()) {
                outdated.push((node, Reason::ParametersChanged));
            }
        }
        for (node, because) in outdated {
            facts.failures.mark_for_clearing(resource, node, because);
        }
    }
}

/// Returns the time after which failures of `resource` expire, in milliseconds; 0 if they never expire.
pub(super) fn timeout_ms(facts: &Facts<'_>, resource: ResourceIx, history: Option<&ResourceHistory>) -> i64 {
    let timeout = facts[resource].meta.failure_timeout_ms;
    let blocked = |history| blocked_by_failure(facts, resource, history);
    if timeout > 0 && history.is_some_and(blocked) { 0 } else { timeout }
}

/// Returns `true` if the history contains a failure that blocks the resource: because of `on-fail = "block"`, or
/// because the node is not fenced for it (`fencing-limit`). Such a failure does not expire.
fn blocked_by_failure(facts: &Facts<'_>, resource: ResourceIx, history: &ResourceHistory) -> bool {
    let failed = |op: &OperationHistory| {
        let verdict = classify(op, facts[resource].managed).verdict;
        matches!(verdict, Verdict::Failed | Verdict::FailedHere | Verdict::FailedEverywhere)
    };
    let blocks = |op: &&OperationHistory| {
        failed(op)
            && operation::find(&facts[resource], op.name.as_str(), op.interval_ms).is_some()
            && operation::options(facts, resource, op.name.as_str(), op.interval_ms).on_fail == Some(OnFail::Block)
    };
    let spares = |op: &&OperationHistory| {
        failed(op) && operation::on_failure(facts, resource, op.name.as_str(), op.interval_ms).0 == OnFail::Fence
    };
    let mut operations = history.operations.iter();
    operations.any(|op| blocks(&op) || history.over_fencing_limit && spares(&op))
}
