//! Changes that clients request. Any member checks a change and sends it; its client gets a reply when it is complete.

use crate::node::Member;
use crate::node::member::Answer;
use crate::node::plan::scheduler_request::RequestSubject;
use crate::node::plan::what_if::unsynced_refusal;
use crate::shell::{ClientId, Moment};
use api::control::{ControlResponse, Refusal, Revocation};
use api::{Attribute, AttributeTarget, ConfigBase, ForcedQuorum, OverrideEdit, RefusedChange};
use cib::{CibChange, DeviceChange};
use config::{NodeId, ResourceId};
use fencing::FencingPurpose;
use std::collections::BTreeSet;

/// Makes nodes leave, all at the same time.
pub(crate) fn request_leave(member: &mut Member, now: Moment, client: ClientId, nodes: BTreeSet<NodeId>) -> Answer {
    if member.controller.synced().is_none() {
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    }
    // Members stay for remote nodes, so they must know of these first.
    let (remote, members): (Vec<_>, Vec<_>) = nodes.into_iter().partition(|node| member.cib().config.is_remote(node));
    let mut leaving = remote.into_iter().chain(members).map(|node| CibChange::Leaving { node });
    let Some(last) = leaving.next_back() else {
        return Err(RefusedChange::new(Refusal::Invalid, "no node to leave was given".to_owned(), None));
    };
    for change in leaving {
        member.controller.submit_change(change);
    }
    member.submit(now, client, last)
}

pub(crate) fn force_quorum(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    given_up: BTreeSet<NodeId>,
    fence: bool,
) -> Answer {
    member.check_change_allowed()?;
    if member.controller.is_dismissed() {
        let why = format!("quorum was not forced: {} was removed from the cluster, which may still run", member.me);
        let hint = "to use this host again, run on it: paceline cluster destroy";
        return Err(RefusedChange::new(Refusal::Invalid, why, Some(hint)));
    }
    let Some(synced) = member.controller.synced() else {
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    };
    let context = synced.context();
    let forced = ForcedQuorum {
        view: context.view,
        nodes: synced.view.members.keys().cloned().collect(),
        vouched: if fence { BTreeSet::new() } else { given_up.clone() },
        given_up,
        by: member.me.clone(),
        wall_ms: now.wall_ms,
    };
    member.cib().cluster().check_forced_quorum(&forced, context)?;
    member.submit(now, client, CibChange::ForceQuorum(forced))
}

pub(crate) fn apply(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    text: String,
    base: Option<ConfigBase>,
) -> Answer {
    let opponent = member.quorum().and_then(|quorum| quorum.opponent.clone());
    member.check_fencing_change(opponent.as_ref(), "the cluster file was not changed")?;
    let config = match member.controller.parse_file(&text) {
        Ok(config) => config,
        Err(problems) => return Ok(Some(ControlResponse::Invalid { problems })),
    };
    if config::is_masked(&text) {
        return Err(RefusedChange::new(
            Refusal::Invalid,
            "the cluster file was not changed: its passwords are masked",
            Some("do not use a file from a report; get the cluster file as an admin"),
        ));
    }
    member.cib().durable.check_base(base)?;
    member.cib().check_new_config(&config)?;
    cib::check_takeovers(member.cib(), &config, now.wall_ms)?;
    let author = member.author(now, client);
    if let Some(view) = member.view().filter(|_| opponent.is_some()).map(|view| view.ring.number) {
        member.moved = true;
        let change = CibChange::Configure { view, base, text, author };
        return member.controller.repair_fencing(client, config, change, now.at).map(|()| None);
    }
    member.controller.ask_members(client, text, base, author, now.at);
    Ok(None)
}

pub(crate) fn apply_override(member: &mut Member, now: Moment, client: ClientId, edit: OverrideEdit) -> Answer {
    member.check_quorate_change("nothing was changed")?;
    member.cib().check_override(&edit)?;
    let changes = edit.apply_to(&mut member.cib().durable.overrides.clone());
    if changes && edit.destination().is_some() {
        return member.request_for_client(now, client, RequestSubject::Move(edit));
    }
    member.submit(now, client, CibChange::Override(edit))
}

pub(crate) fn upgrade(member: &mut Member, now: Moment, client: ClientId, dry_run: bool) -> Answer {
    member.check_quorate_change("the cluster was not upgraded")?;
    let version = member.cib().newest_protocol()?;
    if dry_run {
        let changed = version > member.cib().durable.protocol;
        return Ok(Some(ControlResponse::done(member.revision(), changed)));
    }
    member.submit(now, client, CibChange::Upgrade { version })
}

pub(crate) fn revoke(member: &mut Member, now: Moment, client: ClientId, revocation: Revocation) -> Answer {
    member.check_quorate_change("the certificate was not revoked")?;
    member.cib().durable.may_revoke(&revocation)?;
    member.submit(now, client, CibChange::Revoke(revocation))
}

pub(crate) fn set_attribute(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    attribute: Attribute,
    private: bool,
) -> Answer {
    if attribute.is_durable() {
        member.check_quorate_change("the attribute was not set")?;
    } else if !member.is_synced() || member.controller.is_overloaded() {
        // Temporary attributes can be set on a leaving node too: its agents set them while they stop.
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    }
    member.cib().cluster().check_attribute(&attribute)?;
    if let AttributeTarget::Transient { node } = &attribute.subject
        && stays_private(member, &attribute.name, private)
    {
        let value = attribute.value.unwrap_or_default();
        member.controller.set_private_attribute(node.clone(), attribute.name, value)?;
        return Ok(Some(ControlResponse::done(member.revision(), true)));
    }
    let incarnation = member.cib().status.nodes.attribute_incarnation(&attribute.subject);
    member.submit(now, client, CibChange::Note { attribute, incarnation })
}

pub(crate) fn cleanup(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    resource: Option<ResourceId>,
    node: Option<NodeId>,
) -> Answer {
    member.check_change_allowed()?;
    if let Some(resource) = &resource {
        member.cib().cluster().check_cleanup(resource)?;
    }
    if let Some(node) = &node {
        member.cib().cluster().check_node(node)?;
    }
    member.submit(now, client, CibChange::Cleanup { resource, node })
}

pub(crate) fn restart(member: &mut Member, now: Moment, client: ClientId, resource: ResourceId) -> Answer {
    member.check_quorate_change(&format!("{resource} was not restarted"))?;
    member.cib().cluster().check_resource(&resource)?;
    let running = member
        .cib()
        .definitions
        .primitives(&resource)
        .iter()
        .any(|name| !member.cib().status.nodes.active_nodes(name).is_empty());
    if !running {
        let message = format!("{resource} was not restarted: it does not run");
        let hint = format!("see why: paceline explain {resource}");
        return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
    }
    let nodes = member
        .cib()
        .definitions
        .primitives(&resource)
        .into_iter()
        .flat_map(|name| member.cib().status.nodes.active_nodes(&name));
    if let Some(node) = nodes.into_iter().find(|node| member.cib().cluster().is_in_maintenance(node)) {
        let message =
            format!("{resource} was not restarted: {node} is in maintenance mode, so its resources are unmanaged");
        let hint = format!(
            "to end maintenance mode: paceline node online {node}, or change `maintenance-mode` in \
         the cluster file"
        );
        return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
    }
    member.submit(now, client, CibChange::Restart(resource))
}

pub(crate) fn fence(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    target: NodeId,
    purpose: FencingPurpose,
) -> Answer {
    member.check_fencing_change(Some(&target), &format!("{target} was not fenced"))?;
    let incarnation = member.cib().fencing().may_fence(&target, purpose)?;
    let Some(view) = member.controller.synced().map(|synced| synced.view.ring.number) else {
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    };
    let reason = format!("requested by an operator on {}", member.me);
    let (failed, wall_ms) = (BTreeSet::new(), now.wall_ms);
    member.submit(
        now,
        client,
        CibChange::RequestFencing { view, target, incarnation, is_lost: false, purpose, failed, reason, wall_ms },
    )
}

pub(crate) fn switch_on(member: &mut Member, now: Moment, client: ClientId, node: NodeId) -> Answer {
    member.check_quorate_change(&format!("{node} was not switched on"))?;
    member.submit(now, client, CibChange::Device(DeviceChange::SwitchOn(node)))
}

pub(crate) fn confirm_fenced(member: &mut Member, now: Moment, client: ClientId, node: NodeId) -> Answer {
    member.check_fencing_change(Some(&node), &format!("{node} was not confirmed as off"))?;
    member.cib().may_confirm_off(&node)?;
    let view = member.view().map_or(0, |view| view.ring.number);
    member.submit(now, client, CibChange::ConfirmFenced { view, target: node, wall_ms: now.wall_ms })
}

/// Returns `true` if a temporary attribute is private. As in Pacemaker, its first setting decides for all nodes:
/// agents set an attribute with `--private` and delete it without.
fn stays_private(member: &Member, name: &str, wanted: bool) -> bool {
    let is_public = || member.cib().status.nodes.values().any(|node| node.attributes.contains_key(name));
    member.controller.is_private_attribute(name) || wanted && !is_public()
}
