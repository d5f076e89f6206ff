//! Changes that clients request. Any member checks a change and sends it; its client gets a reply when it is complete.

use crate::node::Member;
use crate::node::member::Answer;
use crate::node::member::clients::unsynced_refusal;
use crate::node::scheduler_request::ClientQuestion;
use crate::planning::{frozen_at, unmanaged_at};
use crate::preview::what_if::needs_move_check;
use crate::schedule::Wait;
use crate::shell::{ClientId, Moment};
use api::control::{ControlRequest, ControlResponse, Refusal, Revocation};
use api::{Attribute, AttributeTarget, ConfigBase, ForcedQuorum, OverrideEdit, RefusedChange};
use cib::{CibChange, DampenedValue, Dampening, DeviceChange, JobChange};
use config::{JobId, NodeId, ResourceId, SecretId, SecretUser, SecretValue};
use fencing::FencingPurpose;
use std::collections::BTreeSet;

/// Change that has passed the checks of this node, or its refusal.
type Checked = Result<CibChange, RefusedChange>;

/// Checks a request that is a single change of the CIB, and returns this change.
pub(crate) fn checked_change(member: &Member, now: Moment, client: ClientId, request: ControlRequest) -> Checked {
    match request {
        ControlRequest::ForceQuorum { given_up, fence } => force_quorum(member, now, given_up, fence),
        ControlRequest::Override { edit } => check_override(member, &edit).map(|()| CibChange::Override(edit)),
        ControlRequest::SetAttribute { attribute } => note_attribute(member, attribute),
        ControlRequest::Revoke(revocation) => revoke(member, revocation),
        ControlRequest::Cleanup { resource, node } => cleanup(member, resource, node, false),
        ControlRequest::ConfirmStopped { resource, node } => cleanup(member, Some(resource), Some(node), true),
        ControlRequest::Restart { resource } => {
            resource.names().iter().try_for_each(|it| check_restart(member, now, it))?;
            Ok(CibChange::Restart(resource))
        }
        ControlRequest::Fence { node, purpose } => fence(member, now, node, purpose),
        ControlRequest::SwitchOn { node } => switch_on(member, node),
        ControlRequest::ConfirmFenced { node } => confirm_fenced(member, now, node),
        ControlRequest::SetSecret { name, value, force } => {
            let change = change_secret(member, name.clone(), Some(value.clone()))?;
            if force { Ok(change) } else { cib::check_replacement(member.cib(), &name, &value).map(|()| change) }
        }
        ControlRequest::DeleteSecret { name } => change_secret(member, name, None),
        ControlRequest::RunJob { job } => run_job(member, now, client, job),
        ControlRequest::ResetJob { job } => change_job(member, job, JobChange::Reset),
        ControlRequest::SuspendJob { job, suspended } => change_job(member, job, JobChange::Suspend(suspended)),
        _ => Err(RefusedChange::new(
            Refusal::Invalid,
            "this request does not change the state of the cluster, and has no dry run",
            None,
        )),
    }
}

fn change_secret(member: &Member, name: SecretId, value: Option<SecretValue>) -> Checked {
    // Resources and alerts must not get a value that may be dropped.
    let mut users = cib::secret_reports(member.cib()).into_iter().filter(|it| it.name == name).flat_map(|it| it.users);
    let uses = member.controller.fencing_config().secret_uses();
    let is_for_fencing = uses.iter().any(|(it, _)| *it == name) && users.all(|it| matches!(it, SecretUser::Device(_)));
    let target = opponent(member).filter(|_| is_for_fencing && value.is_some());
    member.check_fencing_change(target.as_ref(), &format!("the secret {name} was not changed"))?;
    cib::check_secret(member.cib(), &name, value.as_ref())?;
    Ok(CibChange::Secret(name, value))
}

/// Submits a checked change. A secret that passed the checks without quorum repairs a fence device.
pub(crate) fn submit_checked(member: &mut Member, now: Moment, client: ClientId, change: CibChange) -> Answer {
    match change {
        CibChange::Secret(name, Some(value)) if opponent(member).is_some() => {
            member.moved = true;
            member.controller.repair_secret(client, name, value, now.at);
            Ok(None)
        }
        change => member.submit(now, client, change),
    }
}

/// Returns the node that the last of two nodes must fence to get quorum.
fn opponent(member: &Member) -> Option<NodeId> {
    member.quorum()?.opponent.clone()
}

fn run_job(member: &Member, now: Moment, client: ClientId, job: JobId) -> Checked {
    member.check_quorate_change(&format!("{job} was not started"))?;
    let (cib, author) = (member.cib(), member.author(now, client));
    let run = cib.jobs().requested_run(&job, author, &unmanaged_at(cib, now.wall_ms))?;
    Ok(CibChange::Job { job, change: JobChange::Begin { run: Box::new(run), next: None } })
}

fn change_job(member: &Member, job: JobId, change: JobChange) -> Checked {
    member.check_quorate_change(&format!("{job} was not changed"))?;
    member.cib().cluster().find_job(&job)?;
    Ok(CibChange::Job { job, change })
}

/// Makes nodes leave, all at the same time.
pub(crate) fn request_leave(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    nodes: BTreeSet<NodeId>,
    hold: bool,
) -> Answer {
    if member.controller.synced().is_none() {
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    }
    if hold && nodes.contains(&member.me) {
        member.clients.hold_leave(client, now.at);
    }
    // Members stay for remote nodes, so they must know of these first.
    let (remote, members): (Vec<_>, Vec<_>) = nodes.into_iter().partition(|node| member.cib().config.is_remote(node));
    let mut leaving = remote.into_iter().chain(members).map(|node| CibChange::Leaving { node });
    let Some(last) = leaving.next_back() else {
        return Err(RefusedChange::new(Refusal::Invalid, "no node to leave was given".to_owned(), None));
    };
    for change in leaving {
        member.controller.queue_change(change, member.clients.user_of(client), false);
    }
    member.submit(now, client, last)
}

fn force_quorum(member: &Member, now: Moment, given_up: BTreeSet<NodeId>, fence: bool) -> Checked {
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
    Ok(CibChange::ForceQuorum(forced))
}

/// Checks that a file may replace the active one, whatever its content. Returns the node that must be fenced first.
pub(crate) fn check_apply(
    member: &Member,
    text: &str,
    base: Option<ConfigBase>,
) -> Result<Option<NodeId>, RefusedChange> {
    let opponent = opponent(member);
    member.check_fencing_change(opponent.as_ref(), "the cluster file was not changed")?;
    if config::is_masked(text) {
        return Err(RefusedChange::new(
            Refusal::Invalid,
            "the cluster file was not changed: its passwords are masked",
            Some("do not use a file from a report; get the cluster file as an admin"),
        ));
    }
    member.cib().durable.check_base(base)?;
    Ok(opponent)
}

pub(crate) fn apply(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    text: String,
    base: Option<ConfigBase>,
) -> Answer {
    let opponent = check_apply(member, &text, base)?;
    let file = match member.controller.parse_file(&text) {
        Ok(file) => file,
        Err(problems) => return Ok(Some(ControlResponse::Invalid { problems })),
    };
    member.cib().check_new_config(&file)?;
    member.cib().fencing().check_new_risks(&file.config)?;
    let author = member.author(now, client);
    if let Some(view) = member.view().filter(|_| opponent.is_some()).map(|view| view.ring.number) {
        member.moved = true;
        let change = CibChange::Configure { view, base, text, author };
        return member.controller.repair_fencing(client, file.config, change, now.at).map(|()| None);
    }
    member.controller.ask_members(client, text, base, author, now.at);
    Ok(None)
}

fn check_override(member: &Member, edit: &OverrideEdit) -> Result<(), RefusedChange> {
    member.check_quorate_change("nothing was changed")?;
    member.cib().check_override(edit)
}

pub(crate) fn apply_override(member: &mut Member, now: Moment, client: ClientId, edit: OverrideEdit) -> Answer {
    check_override(member, &edit)?;
    if needs_move_check(member.cib(), &edit) {
        return member.request_for_client(now, client, ClientQuestion::Move(edit));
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

fn revoke(member: &Member, revocation: Revocation) -> Checked {
    member.check_quorate_change("the certificate was not revoked")?;
    member.cib().durable.may_revoke(&revocation)?;
    Ok(CibChange::Revoke(revocation))
}

fn note_attribute(member: &Member, attribute: Attribute) -> Checked {
    if attribute.is_durable() {
        member.check_quorate_change("the attribute was not set")?;
    } else if !member.is_synced() || member.controller.is_overloaded() {
        // Temporary attributes can be set on a leaving node too: its agents set them while they stop.
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    }
    member.cib().cluster().check_attribute(&attribute)?;
    let incarnation = member.cib().status.nodes.attribute_incarnation(&attribute.subject);
    Ok(CibChange::Note { attribute, incarnation })
}

pub(crate) fn set_attribute(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    attribute: Attribute,
    private: bool,
) -> Answer {
    let change = note_attribute(member, attribute.clone())?;
    if let AttributeTarget::Transient { node } = &attribute.subject
        && stays_private(member, &attribute.name, private)
    {
        let value = attribute.value.unwrap_or_default();
        member.controller.set_private_attribute(node.clone(), attribute.name, value)?;
        return Ok(Some(ControlResponse::done(member.revision(), true)));
    }
    member.submit(now, client, change)
}

fn cleanup(member: &Member, resource: Option<ResourceId>, node: Option<NodeId>, is_stopped: bool) -> Checked {
    member.check_change_allowed()?;
    member.cib().check_cleanup(resource.as_ref(), node.as_ref(), is_stopped)?;
    Ok(CibChange::Cleanup { resource, node, is_stopped })
}

fn check_restart(member: &Member, now: Moment, resource: &ResourceId) -> Result<(), RefusedChange> {
    member.check_quorate_change(&format!("{resource} was not restarted"))?;
    member.cib().cluster().check_resource(resource)?;
    let running = member
        .cib()
        .definitions
        .primitives(resource)
        .iter()
        .any(|name| !member.cib().status.nodes.active_nodes(name).is_empty());
    if !running {
        let why = Wait::describe_confirmation(member.cib(), resource).unwrap_or_else(|| "it does not run".to_owned());
        let message = format!("{resource} was not restarted: {why}");
        let hint = format!("see why: paceline explain {resource}");
        return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
    }
    let nodes = member
        .cib()
        .definitions
        .primitives(resource)
        .into_iter()
        .flat_map(|name| member.cib().status.nodes.active_nodes(&name));
    if let Some(node) = nodes.into_iter().find(|node| member.cib().cluster().is_in_maintenance(node)) {
        let message =
            format!("{resource} was not restarted: {node} is in maintenance mode, so its resources are unmanaged");
        let hint = format!("to end maintenance mode: {}", crate::summary::end_maintenance(member.cib(), &node));
        return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
    }
    let unmanaged = unmanaged_at(member.cib(), now.wall_ms);
    if let Some(name) = member.cib().definitions.primitives(resource).into_iter().find(|it| unmanaged.contains(it)) {
        let (message, hint) = (
            format!("nothing was restarted: {name} is unmanaged"),
            crate::summary::manage_command(member.cib(), &name),
        );
        return Err(RefusedChange::new(Refusal::Invalid, message, Some(&format!("first run: {hint}"))));
    }
    let frozen = frozen_at(member.cib(), now.wall_ms);
    if let Some(name) =
        member.cib().definitions.primitives(resource).into_iter().find(|it| frozen.get(it) == Some(&true))
    {
        let message = format!("nothing was restarted: {name} is unmanaged, because its ticket is missing");
        return Err(RefusedChange::new(Refusal::Invalid, message, Some("to see the tickets: paceline ticket list")));
    }
    Ok(())
}

fn fence(member: &Member, now: Moment, target: NodeId, purpose: FencingPurpose) -> Checked {
    member.check_fencing_change(Some(&target), &format!("{target} was not fenced"))?;
    let incarnation = member.cib().fencing().may_fence(&target, purpose)?;
    let is_guarded = member.unseen_nodes().any(|it| *it == target) && member.cib().durable.guarded.contains(&target);
    if let Some(end) = member.unseen_wait_end(now).filter(|_| is_guarded) {
        let message = format!("{target} was not fenced: its watchdog proves nothing until dc-deadtime has passed");
        let seconds = (end - now.at).as_secs() + 1;
        let hint = format!("try again in {seconds} s; if {target} is off, run: paceline fencing confirm {target}");
        return Err(RefusedChange::new(Refusal::Unavailable, message, Some(&hint)));
    }
    let Some(view) = member.controller.synced().map(|synced| synced.view.ring.number) else {
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    };
    let reason = format!("requested by an operator on {}", member.me);
    let (failed, wall_ms) = (BTreeSet::new(), now.wall_ms);
    Ok(CibChange::RequestFencing { view, target, incarnation, is_lost: false, purpose, failed, reason, wall_ms })
}

fn switch_on(member: &Member, node: NodeId) -> Checked {
    member.check_quorate_change(&format!("{node} was not switched on"))?;
    Ok(CibChange::Device(DeviceChange::SwitchOn(node)))
}

fn confirm_fenced(member: &Member, now: Moment, node: NodeId) -> Checked {
    member.check_fencing_change(Some(&node), &format!("{node} was not confirmed as off"))?;
    member.cib().may_confirm_off(&node)?;
    let view = member.view().map_or(0, |view| view.ring.number);
    Ok(CibChange::ConfirmFenced { view, target: node, wall_ms: now.wall_ms })
}

/// Returns `true` if a temporary attribute is private. As in Pacemaker, its first setting decides for all nodes:
/// agents set an attribute with `--private` and delete it without.
fn stays_private(member: &Member, name: &str, wanted: bool) -> bool {
    let is_public = || member.cib().status.nodes.values().any(|node| node.attributes.contains_key(name));
    member.controller.is_private_attribute(name) || wanted && !is_public()
}

/// Sets a temporary attribute after a delay. A private one changes at once, because no plan depends on it.
pub(crate) fn dampen_attribute(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    node: NodeId,
    name: String,
    new: DampenedValue,
) -> Answer {
    let subject = AttributeTarget::Transient { node: node.clone() };
    let attribute = Attribute { subject, name: name.clone(), value: new.value.clone() };
    if stays_private(member, &name, false) {
        return set_attribute(member, now, client, attribute, true);
    }
    note_attribute(member, attribute)?;
    let change = Dampening::Hold(member.cib().online_incarnation(&node), new);
    member.submit(now, client, CibChange::Dampen { node, name, change })
}
