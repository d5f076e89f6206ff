//! Applies the result of a replayed history: the role of the resource, and the reaction to its failure.

use super::{owner, running};
use crate::facts::Facts;
use crate::facts::meta::MultipleActive;
use crate::facts::operation::OnFail;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;

/// Role and reaction that result from the history of a resource on a node.
#[derive(Debug)]
pub(super) struct ReplayResult {
    /// Role of the resource on the node.
    pub role: Role,
    /// Most severe reaction to the failures in the history.
    pub on_fail: OnFail,
    /// Failure that causes the reaction.
    pub because: Option<Reason>,
    /// `true` if a probe must confirm the role.
    pub unconfirmed: bool,
}

/// Applies the replayed `result` for `resource` on `node` to the facts.
pub(super) fn apply(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx, result: ReplayResult) {
    if result.role != Role::Unknown && !result.unconfirmed {
        mark_state_known(facts, resource, node);
    }
    if result.role.is_running() && !facts[node].online && !facts[node].maintenance && facts[resource].managed {
        handle_lost_node(facts, resource, node);
    }
    let on_fail = if facts[node].unclean { OnFail::Ignore } else { result.on_fail };
    apply_reaction(facts, resource, node, on_fail, &result);
    if result.role.is_running() {
        running::record_running(facts, resource, node);
        let it = &mut facts.resources[resource.at()];
        if on_fail != OnFail::Ignore {
            it.failed_on.push(node);
        }
        match on_fail {
            OnFail::Ignore => {}
            OnFail::Demote | OnFail::Block => it.failed = true,
            _ => {
                it.failed = true;
                it.recover.get_or_insert_with(|| result.because.clone().unwrap_or(Reason::Failed).into());
            }
        }
        if it.role < result.role {
            it.role = result.role;
        }
        it.roles_on.push((node, result.role));
    } else if facts[resource].role == Role::Unknown {
        facts.resources[resource.at()].role = result.role;
    }
}

/// Returns `true` if `resource` runs on one usable node, and has not failed.
pub(super) fn runs_well(facts: &Facts<'_>, resource: ResourceIx) -> bool {
    let here = &facts[resource];
    matches!(here.on[..], [on] if facts[on].online && !facts[on].unclean) && !here.failed
}

/// Returns `true` if a foreign copy on `node` may be stopped while another copy continues.
pub(super) fn may_stop_alone(facts: &Facts<'_>, resource: ResourceIx, node: NodeIx) -> bool {
    let is_usable = facts[node].online && !facts[node].maintenance;
    is_usable && facts[resource].meta.keeps_own_copy && facts.clone_of(resource).is_none()
}

/// Applies the result for a foreign copy of a resource that runs well elsewhere. Only this copy is stopped.
pub(super) fn apply_extra_copy(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx, mut result: ReplayResult) {
    if result.on_fail == OnFail::Ignore && facts[resource].managed && facts[resource].must_stop_on.is_empty() {
        (result.on_fail, result.because) = (OnFail::Restart, Some(Reason::SeveralActive));
    }
    apply_guess(facts, resource, node, result);
}

/// Applies a result that is based only on a failed probe or stop. If the resource runs well elsewhere, it may continue:
/// it is stopped on `node` as a precaution, or the node is fenced. Otherwise the result is applied as usual.
pub(super) fn apply_guess(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx, guess: ReplayResult) {
    let here = &facts[resource];
    let may_go_on = matches!(here.meta.multiple_active, MultipleActive::StopStart | MultipleActive::StopUnexpected);
    let goes_on = runs_well(facts, resource) && may_go_on && here.managed && here.must_stop_on.is_empty();
    let because = guess.because.clone().unwrap_or(Reason::Failed);
    match guess.on_fail {
        // The pending fencing of this node also stops the resource there.
        _ if goes_on && facts[node].unclean => {}
        OnFail::Restart if goes_on && facts[node].online => mark_state_known(facts, resource, node),
        OnFail::Fence if goes_on && facts[node].online => require_fencing(facts, node, because.clone()),
        _ => return apply(facts, resource, node, guess),
    }
    facts.resources[resource.at()].left_on.push((node, because));
}

/// Treats `resource` as active on the unreachable `node`, where its failure expired and no probe can run. Otherwise it
/// could start on another node while it still runs there. Does nothing if it is known to run somewhere.
pub(super) fn assume_active(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx) {
    let here = &facts[resource];
    if !here.on.is_empty() || !here.managed || here.removed || owner::anonymous_clone(facts, resource).is_some() {
        return;
    }
    if !facts[node].online && !facts[node].maintenance {
        handle_lost_node(facts, resource, node);
    }
    running::record_running(facts, resource, node);
    let it = &mut facts.resources[resource.at()];
    it.role = it.role.max(Role::Started);
    it.roles_on.push((node, Role::Started));
}

/// Records that the state of `resource` on `node` is known, and for an instance of an anonymous clone, that of the
/// clone.
fn mark_state_known(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx) {
    let mut at = Some(resource);
    let anonymous = owner::anonymous_clone(facts, resource).is_some();
    while let Some(here) = at {
        let it = &mut facts.resources[here.at()];
        if !it.known_on.contains(&node) {
            it.known_on.push(node);
        }
        at = it.parent.filter(|_| anonymous);
    }
}

/// Handles a resource that was active on a node that is down: the node must be fenced, if possible.
fn handle_lost_node(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx) {
    let because = Reason::NodeUnclean {
        node: facts[node].name.clone(),
        because: format!("{} may still run there", facts[resource].id),
    };
    if facts.options.fencing_enabled {
        require_fencing(facts, node, because);
    }
}

fn apply_reaction(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx, on_fail: OnFail, result: &ReplayResult) {
    let because = result.because.clone().unwrap_or(Reason::Failed);
    let it = &mut facts.resources[resource.at()];
    match on_fail {
        OnFail::Ignore => {}
        OnFail::Demote => {
            it.failed = true;
            it.demote_reason = Some(because.into());
        }
        OnFail::Restart => {
            if result.role.is_running() {
                it.failed = true;
                it.recover.get_or_insert(because.into());
            }
        }
        OnFail::Ban => {
            // Another instance of an anonymous clone would fail there too, and the instances would change places.
            let banned = owner::anonymous_clone(facts, resource).unwrap_or(resource);
            facts.resources[banned.at()].bans.push((node, because));
        }
        OnFail::Block => running::block_resource(facts, resource, because),
        OnFail::Stop => {
            it.next_role = Some((Role::Stopped, because.clone().into()));
            it.stop_reason = Some(because.into());
        }
        OnFail::Standby => facts.nodes[node.at()].standby_for.push(resource),
        OnFail::Fence => require_fencing(facts, node, because),
    }
}

fn require_fencing(facts: &mut Facts<'_>, node: NodeIx, because: Reason) {
    let node = &mut facts.nodes[node.at()];
    node.unclean = true;
    node.fence.push(because);
}
