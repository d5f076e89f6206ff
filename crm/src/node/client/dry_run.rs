//! Dry runs: a change passes the checks of the real request, and is then applied to a copy of the CIB. The node is only
//! read until the scheduler gets the request, so nothing can change by mistake.

use super::changes;
use crate::node::Member;
use crate::node::member::Answer;
use crate::node::member::clients::unsynced_refusal;
use crate::node::scheduler_request::ClientQuestion;
use crate::node::shutdown::{daemon_restart, reboot};
use crate::shell::{ClientId, Moment};
use api::RefusedChange;
use api::control::{ControlRequest, ControlResponse, Preview};
use cib::CibChange;

/// Replies with the effects that a request would have, or with its refusal.
pub(crate) fn request(member: &mut Member, now: Moment, client: ClientId, request: ControlRequest) -> Answer {
    if let ControlRequest::RestartDaemon { node, wait } = &request {
        daemon_restart::check_request(member, node)?;
        let runs = member.cib().jobs().running().filter(|(_, run)| run.node == *node);
        let (awaited_jobs, jobs) = runs.map(|(job, _)| (job.name.clone(), node.clone())).partition(|_| *wait);
        return Ok(Some(ControlResponse::Preview(Preview { awaited_jobs, jobs, ..Preview::default() })));
    }
    let subject = find_subject(member, now, client, request)?;
    // A secret changes no plan. It only lets actions begin that have waited for it.
    if let ClientQuestion::Changes(changes, _) = &subject
        && let [CibChange::Secret(name, value)] = &changes[..]
    {
        let changed = cib::check_secret(member.cib(), name, value.as_ref())?;
        return Ok(Some(ControlResponse::done(member.revision(), changed)));
    }
    member.request_for_client(now, client, subject)
}

fn find_subject(
    member: &Member,
    now: Moment,
    client: ClientId,
    request: ControlRequest,
) -> Result<ClientQuestion, RefusedChange> {
    let changes = match request {
        ControlRequest::Apply { text, base, .. } => {
            changes::check_apply(member, &text, base)?;
            return Ok(ClientQuestion::File(text));
        }
        ControlRequest::Leave { nodes, .. } => {
            nodes.iter().try_for_each(|it| member.cib().cluster().check_node(it))?;
            nodes.into_iter().map(|node| CibChange::Leaving { node }).collect()
        }
        ControlRequest::Shutdown => vec![CibChange::Leaving { node: member.me.clone() }],
        ControlRequest::Reboot { action } => {
            let after = Box::new(reboot::requested_state(member, now, client, None, action)?);
            vec![CibChange::Reboots { before: Box::new(member.cib().durable.reboots.clone()), after }]
        }
        request => vec![changes::checked_change(member, now, client, request)?],
    };
    let view = member.view().ok_or_else(|| unsynced_refusal(&member.controller.awaited_members()))?.ring.number;
    Ok(ClientQuestion::Changes(changes, view))
}
