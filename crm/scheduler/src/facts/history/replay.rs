//! Replays the history of a resource on a node, from the oldest operation to the newest. The result is the role and the
//! most severe reaction to a failure.
//!
//! ```text
//! role:    unknown -> (each operation: what its success or failure means) -> role on this node
//! on-fail: ignore  -> (each failure: the worse of both; each success that ends a failure: ignore) -> reaction
//! ```
//!
//! [`super::effect`] applies the final reaction, once.

use super::expiry;
use super::outcome::{self, Outcome, Verdict, code};
use super::{migration, running};
use crate::facts::Facts;
use crate::facts::operation::{self, OnFail};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::{OperationHistory, OperationStatus, ResourceHistory};
use config::OperationName;

/// State while the history of a resource on a node is replayed.
#[derive(Debug)]
pub(super) struct Replay<'f, 'a> {
    /// Facts, which operations change directly if they affect more than this resource on this node.
    pub facts: &'f mut Facts<'a>,
    /// Resource that the history is about.
    pub resource: ResourceIx,
    /// Node that recorded the history.
    pub node: NodeIx,
    /// Recorded operations.
    pub history: &'a ResourceHistory,
    /// Role on this node after the operations so far.
    pub role: Role,
    /// Most severe reaction to the failures so far.
    pub on_fail: OnFail,
    /// Last failed operation that requires a reaction.
    pub failure: Option<&'a OperationHistory>,
    /// `true` if a failure required fencing, but this node is not fenced for this resource (`fencing-limit`).
    pub spared: bool,
    /// `true` if the resource may still run after an expired failure, on a node that cannot be probed.
    pub unanswered: bool,
    /// `true` if only a failed probe or stop indicates that the resource may run.
    pub guessed: bool,
}

/// Replays the history of `resource` on `node`.
pub(super) fn replay<'f, 'a>(
    facts: &'f mut Facts<'a>,
    resource: ResourceIx,
    node: NodeIx,
    history: &'a ResourceHistory,
) -> Replay<'f, 'a> {
    let (role, on_fail) = (Role::Unknown, OnFail::Ignore);
    let (failure, spared, unanswered, guessed) = (None, false, false, false);
    let mut replay = Replay { facts, resource, node, history, role, on_fail, failure, spared, unanswered, guessed };
    history.operations.iter().for_each(|operation| replay.replay_operation(operation));
    replay
}

impl<'a> Replay<'_, 'a> {
    fn replay_operation(&mut self, op: &'a OperationHistory) {
        // Notifications do not show whether the resource runs.
        if op.name == OperationName::Notify {
            return;
        }
        let outcome = outcome::classify(op, self.facts[self.resource].managed);
        let expired = expiry::check_expiry(self.facts, self.resource, self.node, self.history, op, outcome);
        if outcome.masked && !expired {
            self.ban_here(Reason::AgentUnable { operation: op.name });
        }
        if expired {
            // The reaction to an expired failure is dropped, but a promoted role that it proves is kept.
            if outcome.role == Some(Role::Promoted) {
                self.role = Role::Promoted;
            }
            let node = &self.facts[self.node];
            let cannot_be_asked = !node.online || node.unclean;
            self.unanswered |= cannot_be_asked && !outcome.masked && outcome.exit_code != code::NOT_RUNNING;
            if op.interval_ms > 0 && !op.is_last_failure && node.online && !node.unclean {
                let forgotten = (op.interval_ms, self.node, op.call);
                self.facts.resources[self.resource.at()].expired_monitors.push(forgotten);
            }
            return;
        }
        match outcome.verdict {
            Verdict::Void => {}
            Verdict::Pending => self.handle_pending(op),
            Verdict::Fine => {
                self.unanswered = false;
                self.guessed = false;
                self.take_role(outcome);
                if outcome.exit_code == code::NOT_RUNNING {
                    self.drop_reaction();
                }
                self.handle_success(op, outcome.exit_code);
            }
            Verdict::Failed | Verdict::FailedHere | Verdict::FailedEverywhere => {
                self.take_role(outcome);
                let asks = outcome::is_probe(op) || op.name == OperationName::Stop;
                self.guessed = asks && (self.guessed || !self.role.is_running());
                self.handle_failure(op, outcome);
                if op.is_mended {
                    self.drop_reaction();
                }
            }
        }
    }

    fn take_role(&mut self, outcome: Outcome) {
        if let Some(role) = outcome.role {
            self.role = role;
        }
    }

    /// Sets the lowest role in which the resource is active: unpromoted if it is promotable, or else started.
    fn set_active(&mut self) {
        let top = self.facts.top_level(self.resource);
        self.role = if self.facts[top].is_promotable() || self.facts[self.resource].is_promotable() {
            Role::Unpromoted
        } else {
            Role::Started
        };
    }

    fn handle_pending(&mut self, op: &'a OperationHistory) {
        match op.name {
            OperationName::Start => {
                self.facts.resources[self.resource.at()].start_pending = true;
                self.set_active();
            }
            OperationName::Promote => self.role = Role::Promoted,
            OperationName::MigrateTo if self.facts[self.node].unclean => {
                // It is unknown how far the migration got, so the target must be stopped too.
                if let Some(target) = op.migrate_target.as_deref().and_then(|name| self.facts.node_named(name)) {
                    let must_stop = &mut self.facts.resources[self.resource.at()].must_stop_on;
                    must_stop.push((target, Reason::MigrationCutOff));
                }
            }
            _ => {}
        }
        let resource = &mut self.facts.resources[self.resource.at()];
        if resource.pending.is_none() && !outcome::is_probe(op) {
            resource.pending = Some((op.name, self.node));
        }
    }

    /// Handles an operation that counts as successful, with this exit code.
    fn handle_success(&mut self, op: &'a OperationHistory, exit_code: i32) {
        let ends_failures = match op.name {
            _ if exit_code == code::NOT_INSTALLED => {
                self.role = Role::Stopped;
                false
            }
            _ if exit_code == code::NOT_RUNNING => true,
            OperationName::Monitor => {
                self.at_least_active();
                self.failure.is_some_and(|it| (it.name, it.interval_ms) == (op.name, op.interval_ms))
            }
            OperationName::Start | OperationName::MigrateFrom => {
                self.at_least_started(op);
                true
            }
            OperationName::Stop => {
                self.role = Role::Stopped;
                true
            }
            OperationName::Promote => {
                self.role = Role::Promoted;
                true
            }
            OperationName::Demote => {
                self.role = Role::Unpromoted;
                self.on_fail == OnFail::Demote
            }
            OperationName::MigrateTo => {
                migration::migrate_to_succeeded(self, op);
                false
            }
            _ => {
                self.at_least_active();
                false
            }
        };
        if ends_failures {
            self.end_failures();
        }
    }

    /// Drops the reaction to earlier failures if a success ends them.
    fn end_failures(&mut self) {
        if cleared_by_success(self.on_fail) {
            self.drop_reaction();
        }
    }

    /// Drops the reaction to earlier failures, which is complete or no longer necessary.
    fn drop_reaction(&mut self) {
        self.on_fail = OnFail::Ignore;
        self.facts.resources[self.resource.at()].next_role = None;
    }

    fn at_least_active(&mut self) {
        if self.role < Role::Started {
            self.set_active();
        }
    }

    fn at_least_started(&mut self, op: &OperationHistory) {
        if op.name == OperationName::MigrateFrom {
            self.role = Role::Started;
        } else {
            self.set_active();
        }
    }

    fn handle_failure(&mut self, op: &'a OperationHistory, outcome: Outcome) {
        if op.name == OperationName::Stop && outcome.verdict == Verdict::FailedHere && !self.facts.can_fence(self.node)
        {
            // Neither the resource nor its node can be stopped, so the resource is blocked.
            let because = self.failure_reason(op);
            self.facts.resources[self.resource.at()].failed = true;
            running::block_resource(self.facts, self.resource, because);
        }
        let (mut on_fail, mut fail_role) =
            operation::on_failure(self.facts, self.resource, op.name.as_str(), op.interval_ms);
        // Any other reaction would have prevented the start that mended it, so `on-fail` was changed since.
        if op.is_mended && on_fail != OnFail::Ignore {
            (on_fail, fail_role) = (OnFail::Restart, Role::Started);
        }
        if on_fail == OnFail::Ignore && op.status == OperationStatus::NotInstalled {
            // Without its agent, the resource can be neither monitored nor stopped here.
            on_fail = OnFail::Ban;
        }
        if on_fail == OnFail::Fence && self.history.over_fencing_limit {
            on_fail = OnFail::Block;
            self.spared = true;
        }
        if on_fail == OnFail::Ignore {
            self.handle_success(op, op.expected_exit_code.max(code::OK));
            return;
        }
        self.record_failure(op, outcome.exit_code, on_fail, fail_role);
        let because = self.failure_reason(op);
        match outcome.verdict {
            Verdict::FailedHere => self.ban_here(because),
            Verdict::FailedEverywhere => self.ban_everywhere(because),
            Verdict::Pending | Verdict::Fine | Verdict::Void | Verdict::Failed => {}
        }
    }

    fn record_failure(&mut self, op: &'a OperationHistory, exit_code: i32, on_fail: OnFail, fail_role: Role) {
        let earlier = self.failure.replace(op);
        if severity(self.on_fail) < severity(on_fail) {
            self.on_fail = on_fail;
        }
        let because = self.failure_reason(op);
        match op.name {
            OperationName::Stop => {
                let node = self.node;
                self.facts.resources[self.resource.at()].bans.push((node, because.clone()));
                // After a failed demotion, only the stop or fencing ends the promoted role.
                let demotion_failed = earlier.is_some_and(|it| it.name == OperationName::Demote);
                if demotion_failed && self.role.is_running() && on_fail != OnFail::Fence {
                    self.role = Role::Promoted;
                }
            }
            OperationName::MigrateTo => migration::migrate_to_failed(self, op),
            OperationName::MigrateFrom => migration::migrate_from_failed(self, op),
            OperationName::Promote => self.role = Role::Promoted,
            OperationName::Demote if on_fail == OnFail::Block => {
                self.role = Role::Promoted;
                self.facts.resources[self.resource.at()].next_role = Some((Role::Stopped, because.clone().into()));
            }
            OperationName::Demote if exit_code == code::NOT_RUNNING => self.role = Role::Stopped,
            // No stop follows, so the instance may stay promoted.
            OperationName::Demote if self.facts[self.node].maintenance => self.role = Role::Promoted,
            OperationName::Demote => self.role = Role::Unpromoted,
            _ => {}
        }
        if outcome::is_probe(op) && exit_code == code::NOT_INSTALLED {
            self.role = Role::Stopped;
        } else if self.role < Role::Started {
            self.set_active();
        }
        let resource = &mut self.facts.resources[self.resource.at()];
        if fail_role != Role::Started && resource.next_role.as_ref().is_none_or(|(role, _)| *role < fail_role) {
            resource.next_role = Some((fail_role, because.clone().into()));
        }
        if fail_role == Role::Stopped {
            self.ban_everywhere(because);
        }
    }

    /// Returns the resource that a ban applies to: for an instance of an anonymous clone, the whole clone.
    fn ban_target(&self) -> ResourceIx {
        super::owner::anonymous_clone(self.facts, self.resource).unwrap_or(self.resource)
    }

    fn ban_here(&mut self, because: Reason) {
        let (banned, node) = (self.ban_target(), self.node);
        self.facts.resources[banned.at()].bans.push((node, because));
    }

    fn ban_everywhere(&mut self, because: Reason) {
        let banned = self.ban_target();
        for node in self.facts.all_nodes() {
            self.facts.resources[banned.at()].bans.push((node, because.clone()));
        }
    }

    /// Returns the failure that causes the reaction, as a [`Reason`].
    pub(super) fn cause(&self) -> Option<Reason> {
        let failure = self.failure_reason(self.failure?);
        let spared = self.spared && self.on_fail == OnFail::Block;
        Some(if spared { Reason::FencingLimit(Box::new(failure)) } else { failure })
    }

    /// Returns a failed operation as a [`Reason`].
    pub(super) fn failure_reason(&self, op: &OperationHistory) -> Reason {
        Reason::OperationFailed {
            resource: self.facts[self.resource].id.clone(),
            operation: op.name,
            node: self.facts[self.node].name.clone(),
            exit_code: op.exit_code,
        }
    }
}

/// Returns the severity of a reaction. Only the most severe one in a history is applied.
pub(super) fn severity(on_fail: OnFail) -> u8 {
    match on_fail {
        OnFail::Ignore => 0,
        OnFail::Demote => 1,
        OnFail::Restart => 2,
        OnFail::Ban => 3,
        OnFail::Block => 4,
        OnFail::Stop => 5,
        OnFail::Standby => 6,
        OnFail::Fence => 7,
    }
}

/// Returns `true` if a later success ends the reaction to a failure. Other reactions last until the failure expires or
/// its history is deleted.
fn cleared_by_success(on_fail: OnFail) -> bool {
    match on_fail {
        OnFail::Stop | OnFail::Fence | OnFail::Ban | OnFail::Standby => false,
        OnFail::Block | OnFail::Ignore | OnFail::Demote | OnFail::Restart => true,
    }
}
