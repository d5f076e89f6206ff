//! Connects the [checks of hosts](crate::host_check) to clients and to the ring.

use super::member::Answer;
use super::{ClientId, Effect, Member, Moment};
use crate::control::ControlResponse;
use crate::host_check::{CheckId, CheckStep, HostNeeds, OpenChecks};
use config::NodeId;

/// Requests the reports of all members for a cluster file. The client gets its reply when they have arrived.
pub(super) fn request(
    member: &mut Member,
    checks: &mut OpenChecks,
    now: Moment,
    client: ClientId,
    text: &str,
) -> Answer {
    member.check_change_allowed()?;
    let config = match member.controller.parse_file(text) {
        Ok(config) => config,
        Err(problems) => return Ok(Some(ControlResponse::Invalid { problems })),
    };
    let needs = HostNeeds::added_by(&config, &member.cib().config);
    let members = member.view().into_iter().flat_map(|view| view.members.keys().cloned()).collect();
    let id = checks.begin(now.at, &member.me, client, members);
    member.controller.send_host_check(id, CheckStep::Request(needs));
    Ok(None)
}

/// Handles a message of a check.
pub(super) fn on_step(
    member: &mut Member,
    checks: &mut OpenChecks,
    now: Moment,
    from: NodeId,
    id: CheckId,
    step: CheckStep,
) {
    match step {
        CheckStep::Request(needs) => {
            let others = member.view().into_iter().flat_map(|view| view.members.keys());
            let needs = needs.checked_by(&member.me, std::iter::once(&id.node).chain(others));
            member.effects.push(Effect::CheckHost(id, Box::new(needs)));
        }
        CheckStep::Report(report) => {
            checks.record_report(&id, from, report);
            reply_to_clients(member, checks, now);
        }
    }
}

/// Replies to the clients whose checks have ended.
pub(super) fn reply_to_clients(member: &mut Member, checks: &mut OpenChecks, now: Moment) {
    for (client, response) in checks.take_replies(now.at) {
        member.reply(client, response);
    }
}
