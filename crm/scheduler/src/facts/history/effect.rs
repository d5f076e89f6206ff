//! Applies the result of a replayed history: the role of the resource, and the reaction to its failure.

use super::{fencing, owner, running};
use crate::facts::Facts;
use crate::facts::failure::is_bundle_part;
use crate::facts::meta::MultipleActive;
use crate::facts::node::NodeKind;
use crate::facts::operation::OnFail;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use std::collections::BTreeSet;

/// Results of replays that are applied after all histories were read.
#[derive(Debug, Default)]
pub(super) struct DeferredResults {
    /// Containers of bundles that must stop wherever they run because a resource inside failed. The connection into a
    /// container may run on another node.
    pub containers: BTreeSet<ResourceIx>,
    /// Resources that may still run on an unreachable node after their failure expired.
    pub unanswered: Vec<(ResourceIx, NodeIx)>,
    /// Results that are based only on a failed probe or stop. They depend on whether the resource runs elsewhere.
    pub guessed: Vec<(ResourceIx, NodeIx, ReplayResult)>,
}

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
pub(super) fn apply(
    facts: &mut Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
    result: ReplayResult,
    later: &mut DeferredResults,
) {
    if result.role != Role::Unknown && !result.unconfirmed {
        mark_state_known(facts, resource, node);
    }
    if result.role.is_running() && !facts[node].online && !facts[node].maintenance && facts[resource].managed {
        handle_lost_node(facts, resource, node);
    }
    let on_fail = if facts[node].unclean { OnFail::Ignore } else { result.on_fail };
    apply_reaction(facts, resource, node, on_fail, &result, later);
    if facts[resource].failed
        && let Some(remote) = facts[resource].connects.filter(|&remote| facts[remote].unclean)
    {
        facts.nodes[remote.at()].unseen = false;
    }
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

/// Applies a result that is based only on a failed probe or stop. If the resource runs well elsewhere, it may continue:
/// it is stopped on `node` as a precaution, or the node is fenced. Otherwise the result is applied as usual.
pub(super) fn apply_guess(
    facts: &mut Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
    guess: ReplayResult,
    later: &mut DeferredResults,
) {
    let here = &facts[resource];
    let well = matches!(here.on[..], [on] if facts[on].online && !facts[on].unclean) && !here.failed;
    let may_go_on = matches!(here.meta.multiple_active, MultipleActive::StopStart | MultipleActive::StopUnexpected);
    let goes_on = well && may_go_on && here.managed && here.must_stop_on.is_empty();
    let because = guess.because.clone().unwrap_or(Reason::Failed);
    match guess.on_fail {
        // The pending fencing of this node also stops the resource there.
        _ if goes_on && facts[node].unclean => {}
        OnFail::Restart if goes_on && facts[node].online => mark_state_known(facts, resource, node),
        OnFail::Fence if goes_on && facts[node].online => fencing::require_fencing(facts, node, because.clone()),
        _ => return apply(facts, resource, node, guess, later),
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
    match facts[node].kind {
        NodeKind::Guest { .. } => {
            let it = &mut facts.resources[resource.at()];
            it.failed = true;
            it.recover.get_or_insert_with(|| because.clone().into());
            fencing::require_fencing(facts, node, because);
        }
        NodeKind::Remote if facts.options.fencing_enabled => {
            if !facts[node].connection.is_some_and(|connection| facts[connection].failed) {
                // If the connection can be established again from another node, fencing is not necessary.
                facts.nodes[node.at()].unseen = true;
            }
            fencing::require_fencing(facts, node, because);
        }
        NodeKind::Member if facts.options.fencing_enabled => fencing::require_fencing(facts, node, because),
        NodeKind::Member | NodeKind::Remote => {}
    }
}

fn apply_reaction(
    facts: &mut Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
    on_fail: OnFail,
    result: &ReplayResult,
    later: &mut DeferredResults,
) {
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
        OnFail::Fence => fencing::require_fencing(facts, node, because),
        OnFail::RestartContainer => {
            it.failed = true;
            it.recover.get_or_insert_with(|| because.clone().into());
            match facts[resource].container {
                Some(container) if is_bundle_part(facts, resource) => {
                    later.containers.insert(container);
                }
                Some(container) => {
                    facts.resources[container.at()].must_stop_on.push((node, Reason::ContentFailed));
                }
                None if result.role.is_running() => facts.resources[resource.at()].must_stop_on.push((node, because)),
                None => {}
            }
        }
        OnFail::ResetRemote => reset_remote(facts, resource, node, result.role, because),
    }
}

/// Handles a lost connection to a remote node, whose state is now unknown.
fn reset_remote(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx, role: Role, because: Reason) {
    let it = &mut facts.resources[resource.at()];
    it.failed = true;
    it.recover.get_or_insert_with(|| because.clone().into());
    let connects = it.connects;
    if facts.options.fencing_enabled
        && let Some(remote) = connects.filter(|&remote| facts[remote].kind == NodeKind::Remote)
        && !facts[remote].remote_fenced
    {
        let because = Reason::NodeUnclean {
            node: facts[remote].name.clone(),
            because: "its connection cannot be restored".to_string(),
        };
        fencing::require_fencing(facts, remote, because);
    }
    if role.is_running() {
        facts.resources[resource.at()].must_stop_on.push((node, because));
    }
    if super::reconnect_interval_ms(facts, resource) > 0 {
        facts.resources[resource.at()].next_role = Some((Role::Stopped, Reason::ConnectionRetried.into()));
    }
}
