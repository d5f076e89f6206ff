//! Connects the [checks of hosts](crate::host_check) to clients and to the ring.

use super::changes;
use crate::host_check::{CheckId, CheckStep, CheckedFile, HostNeeds, OpenCheck, OpenChecks};
use crate::node::member::Answer;
use crate::node::peers::remote_nodes::RemoteNodes;
use crate::node::scheduler_request::FileUse;
use crate::node::{Effect, Member};
use crate::planning::{Validation, needs_validation};
use crate::preview::what_if::refusal_response;
use crate::remote::ToRemote;
use crate::shell::{ClientId, Moment};
use api::RefusedChange;
use api::control::{ControlResponse, Refusal};
use config::NodeId;

/// Requests the reports of all members for a cluster file. When they have arrived, the client gets them, or `file` is
/// applied.
pub(crate) fn request(
    member: &mut Member,
    checks: &mut OpenChecks,
    remote: &RemoteNodes,
    now: Moment,
    client: ClientId,
    (text, validate): (&str, bool),
    mut file: Option<CheckedFile>,
) -> Answer {
    member.check_change_allowed()?;
    let proposed = match member.controller.parse_file(text) {
        Ok(proposed) => proposed,
        Err(problems) => return Ok(Some(ControlResponse::Invalid { problems })),
    };
    let (cib, config) = (member.cib(), &proposed.config);
    let change = proposed.change_of(cib);
    let online = config.nodes.keys().filter(|node| cib.online_incarnation(node).is_some()).cloned().collect();
    let validated = (validate && needs_validation(config, &change)).then(|| text.to_owned());
    let mut needs = HostNeeds { online, validated, ..HostNeeds::added_by(config, &cib.config, &change) };
    // The member that reads the metadata of a device does not have the file, so it learns here if a lock-out is enough.
    for (device, node) in &mut needs.devices {
        device.accepts_lock_out_only =
            config.lock_out_problem(node, &device.name, |it| it.agent == device.agent).is_none();
    }
    // Masked passwords would count as failed logins, and the file is refused for them anyway.
    let is_needless =
        needs.devices.is_empty() && needs.watchdogs.is_empty() && needs.validated.is_none() || config::is_masked(text);
    if let Some(CheckedFile { text, base }) = file.take_if(|_| is_needless) {
        return changes::apply(member, now, client, text, base);
    }
    let mut watchdogs = needs.watchdogs.clone();
    watchdogs.retain(|node, _| cib.config.is_remote(node) && needs.online.contains(node));
    let members = member.view().into_iter().flat_map(|view| view.members.keys());
    let id = checks.begin(now.at, &member.me, client, members.chain(watchdogs.keys()).cloned().collect(), file);
    for (node, path) in watchdogs {
        remote.send(member, &node, ToRemote::CheckWatchdog(id.clone(), path));
    }
    member.controller.send_host_check(id, CheckStep::Request(needs));
    Ok(None)
}

/// Handles a message of a check.
pub(crate) fn on_step(
    member: &mut Member,
    checks: &mut OpenChecks,
    now: Moment,
    from: NodeId,
    id: CheckId,
    step: CheckStep,
) {
    match step {
        CheckStep::Request(needs) => match needs.validated.clone().filter(|it| !member.controller.has_parsed(it)) {
            Some(text) => member.parse_file(now, text, FileUse::HostCheck(id, needs)),
            None => check_host(member, now, id, needs),
        },
        CheckStep::Report(report) => {
            checks.record_report(&id, from, report);
            reply_to_clients(member, checks, now);
        }
    }
}

/// Begins the check of this host.
pub(crate) fn check_host(member: &mut Member, now: Moment, id: CheckId, needs: HostNeeds) {
    let others = member.view().into_iter().flat_map(|view| view.members.keys());
    let mut needs = needs.checked_by(&member.me, std::iter::once(&id.node).chain(others));
    let file = needs.validated.take().and_then(|text| member.controller.proposed.clone().filter(|it| it.text == text));
    let validate = |file| member.with_situation(now, |it| Box::new(Validation::new(member.me.clone(), file, it))).ok();
    let validation = file.and_then(validate);
    member.effects.push(Effect::CheckHost(id, Box::new(needs), validation));
}

/// Replies to the clients whose checks have ended.
pub(crate) fn reply_to_clients(member: &mut Member, checks: &mut OpenChecks, now: Moment) {
    for check in checks.take_ended(now.at) {
        let client = check.client;
        if let Some(response) = finish_check(member, now, check).unwrap_or_else(|it| Some(refusal_response(it))) {
            member.reply(client, response);
        }
    }
}

fn finish_check(
    member: &mut Member,
    now: Moment,
    OpenCheck { client, file, reports, silent, .. }: OpenCheck,
) -> Answer {
    let Some(CheckedFile { text, base }) = file else {
        return Ok(Some(ControlResponse::HostsChecked { reports, silent }));
    };
    let devices = reports.values().flat_map(|it| &it.devices).map(|why| format!("a fence device does not work: {why}"));
    let rejections =
        reports.iter().flat_map(|(node, it)| it.rejections.iter().map(move |why| format!("on {node}, {why}")));
    let errors: Vec<String> = devices.chain(rejections).collect();
    let (kind, why) = match (errors.is_empty(), silent.first()) {
        (true, None) => return changes::apply(member, now, client, text, base),
        (true, Some(node)) => (Refusal::Unavailable, format!("{node} did not check the file in time")),
        (false, _) => (Refusal::Invalid, errors.join("; ")),
    };
    Err(RefusedChange::new(
        kind,
        format!("nothing was changed: {why}"),
        Some("to skip this check, set \"force\": true"),
    ))
}
