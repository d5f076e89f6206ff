//! Risks that follow from the CIB, in addition to those that the nodes report of their hosts.

use super::derive::describe_override;
use super::suspects::{duplicates, find_suspects};
use crate::schedule::Wait;
use api::image::{describe_difference, missing_image};
use api::join_names;
use api::problem::{Absence, ProblemKind, Topic};
use api::risk::Risk;
use api::summary::OverrideSummary;
use cib::{Activity, Cib, History, NodeState, NodeStatus};
use config::{NodeId, OnFail, OperationName, ResourceId, format_duration};
use membership::Quorum;
use resource_agents::Outcome;
use std::collections::BTreeSet;

/// Returns all risks of the cluster. `own` are those of this host, which the CIB may not have yet.
pub(crate) fn cluster_risks(cib: &Cib, quorum: Option<&Quorum>, mut own: Vec<Risk>, wall_ms: u64) -> Vec<Risk> {
    let mut risks = Vec::new();
    if let Some(forced) = &cib.durable.forced {
        let forced = api::describe_forced_quorum(forced);
        let text = format!("{forced}; this ends when a majority of all nodes is back");
        risks.push(Risk::new(ProblemKind::Quorum, Topic::label("forced"), text));
    }
    for node in cib.votes().voters_to_switch_off().filter(|node| !cib.cluster().can_switch_off(node)) {
        let text =
            format!("nothing is started: quorum was forced without {node}, and the cluster cannot switch it off");
        risks.push(
            Risk::new(ProblemKind::Quorum, Topic::Absent(Absence::GivenUp, node.clone()), text)
                .with_remedy(format!("Switch {node} off, then run"), format!("paceline fencing confirm {node}")),
        );
    }
    for node in cib.durable.inventory_due.iter().filter(|node| cib.cluster().awaits_inventory(node)) {
        let risk = |text| Risk::new(ProblemKind::Configuration, node, format!("nothing starts until {text}"));
        risks.push(match cib.cluster().unknown_services(node).next() {
            Some(service) => risk(format!("{service}, which is not in the cluster file, has stopped on {node}"))
                .with_remedy("To end maintenance mode there", format!("paceline node online {node}")),
            None => risk(format!("{node} has listed its services"))
                .with_remedy("If it is off", format!("paceline fencing confirm {node}")),
        });
    }
    for node in &cib.status.strays {
        let text = format!(
            "nothing is started: {node} is not in the cluster file, but was in a version that the cluster dropped. \
             It may still run services"
        );
        risks.push(
            Risk::new(ProblemKind::Quorum, Topic::Absent(Absence::Stray, node.clone()), text)
                .with_remedy(format!("Switch {node} off, then run"), format!("paceline fencing confirm {node}")),
        );
    }
    let online = cib.status.nodes.online();
    let reported: Vec<Risk> = online.flat_map(|(_, status)| &status.risks).cloned().collect();
    own.retain(|risk| !reported.contains(risk));
    own.extend(reported);
    // Two nodes report the same risk of the link between them.
    own.sort();
    own.dedup_by(|one, other| one.is_same(other));
    if quorum.is_some_and(|quorum| quorum.quorate) {
        let arbiter = !own.iter().any(|risk| risk.kind == ProblemKind::Arbiter);
        risks.extend(next_failure_risk(cib, arbiter));
    }
    risks.append(&mut own);
    let suspects = find_suspects(cib);
    add_node_risks(cib, &suspects, &mut risks);
    risks.extend(cib.ticket_risks());
    risks.extend(crate::planning::unverified_ticket_risks(cib));
    risks.extend(cib.fencing().unstable_risks());
    add_fencing_risks(cib, &mut risks);
    add_agent_risks(cib, &suspects, &mut risks);
    add_notification_risks(cib, &mut risks);
    add_image_risks(cib, &mut risks);
    risks.extend(super::replication::replication_risks(cib).chain(super::replication::reported_risks(cib)));
    risks.extend(super::drbd::copy_risks(cib).chain(super::volume::volume_risks(cib)));
    for (name, nodes) in suspects.iter().filter_map(|id| Some((id, duplicates(cib, id)?))) {
        let text = format!("{name} runs on {}, but may only run once", join_names(nodes));
        risks.push(Risk::new(ProblemKind::RunsTwice, name, text).with_remedy(
            "If the cluster does not stop it, stop it on all nodes except one; then",
            format!("paceline resource cleanup {}", name.base_name()),
        ));
    }
    add_promotion_risks(cib, &mut risks);
    risks.extend(cib.durable.reboots.risk(wall_ms));
    risks.extend(cib.jobs().job_risks(wall_ms, || crate::planning::unmanaged_at(cib, wall_ms)));
    risks.extend(cib.durable.roll_outs.iter().filter_map(|(clone, it)| it.risk(clone)));
    add_reminders(cib, wall_ms, &mut risks);
    risks.extend(super::leftovers::leftover_risks(cib));
    risks
}

/// Adds the clones with more promoted instances than `promoted-max` allows, as after a promotion by hand.
fn add_promotion_risks(cib: &Cib, risks: &mut Vec<Risk>) {
    for name in cib.definitions.clones().into_keys().filter_map(|it| ResourceId::new(it).ok()) {
        let known = cib.status.nodes.histories_of(name.as_str()).filter(|(node, _, it)| {
            let last = it.records.iter().max_by_key(|it| it.call).map(|it| it.report.outcome);
            let runs = it.activity() == Activity::Active || last == Some(Outcome::FailedPromoted);
            let is_known = runs && !it.ran_when_last_known();
            it.is_promoted() && is_known && cib.online_incarnation(node).is_some()
        });
        let nodes = Vec::from_iter(known.map(|(node, ..)| node));
        if nodes.len() > 1
            && let most = cib.definitions.promoted_max(&name)
            && nodes.len() > most
            // The cluster demotes managed ones at once, for example after `promoted-max` was lowered.
            && nodes.iter().any(|node| !cib.cluster().is_managed(node, &name))
        {
            let text = format!("{name} is promoted on {}, but `promoted-max` is {most}", join_names(nodes));
            let remedy = format!("paceline resource cleanup {name}");
            risks.push(
                Risk::new(ProblemKind::RunsTwice, Topic::Label(format!("promoted {name}")), text)
                    .with_remedy("If the cluster does not demote it, demote it by hand; then", remedy),
            );
        }
    }
}

/// Adds the resources whose version depends on the node, or would change with the next start.
fn add_image_risks(cib: &Cib, risks: &mut Vec<Risk>) {
    let hosts = Vec::from_iter(cib.status.nodes.online().filter(|(_, status)| !status.images.is_empty()));
    for (resource, agent) in cib.config.resources.iter().take_while(|_| !hosts.is_empty()) {
        let may_run = |node: &NodeId| !cib.cluster().is_vote_only(node) && !cib.cluster().is_banned(resource, node);
        let nodes = hosts.iter().copied().filter(|(node, _)| may_run(node));
        // Members report this themselves, with their other problems.
        for (node, status) in nodes.clone().filter(|(node, _)| cib.config.is_remote(node)) {
            risks.extend(missing_image(agent, &status.images).map(|image| {
                let text = format!("{resource} cannot start on {node}: the image {image} is missing");
                Risk::new(ProblemKind::Resource, (resource, node), text).with_advice("Get it there")
            }));
        }
        let images = nodes.clone().flat_map(|(_, status)| &status.images);
        if let Some(container) = agent.container()
            && let Some(volume) = container
                .unmounted_volumes(images.filter(|it| it.name == container.image).flat_map(|it| &it.volumes))
                .next()
        {
            let text = format!(
                "{resource} leaves what it writes to {volume} behind when it moves: its image has a volume there"
            );
            let advice =
                format!("Copy the data, and mount a directory at {volume}. To list older volumes, run on each node");
            risks.push(
                Risk::new(ProblemKind::Resource, Topic::Label(format!("{volume} of {resource}")), text)
                    .with_remedy(advice, "paceline doctor"),
            );
        }
        if let Some(difference) = describe_difference(agent, nodes.map(|(node, status)| (node, &status.images))) {
            let text = format!("{resource} can run in different versions, because {difference}");
            risks.push(Risk::new(ProblemKind::Resource, resource, text).with_remedy(
                "Get the same image on all nodes; if another one still runs",
                format!("paceline resource restart {resource}"),
            ));
        }
    }
}

/// Adds failed notifications. Agents of databases point their replicas to a new primary in these calls.
fn add_notification_risks(cib: &Cib, risks: &mut Vec<Risk>) {
    for (node, status) in cib.status.nodes.online() {
        for (id, reason) in
            status.resources.eventful().filter_map(|(id, it)| Some((id, it.notification_error.as_ref()?)))
        {
            let text = format!(
                "the last notification of {id} failed on {node} ({reason}), so this instance may not work with the \
                 others"
            );
            risks.push(
                Risk::new(ProblemKind::Resource, Topic::Label(format!("notification of {id} on {node}")), text)
                    .with_remedy("After a repair", format!("paceline resource cleanup {}", id.base_name())),
            );
        }
    }
}

/// Adds what an operator may have forgotten: old overrides, and tests of fence devices.
fn add_reminders(cib: &Cib, wall_ms: u64, risks: &mut Vec<Risk>) {
    let properties = &cib.config.properties;
    let limit = format_duration(properties.override_reminder);
    for OverrideSummary { what, undo, .. } in
        cib.forgotten_overrides(wall_ms).into_iter().map(|it| describe_override(cib, it))
    {
        let text = format!("{what}. This was set more than {limit} ago");
        risks.push(
            Risk::new(ProblemKind::Override, Topic::label(what), text).with_remedy("If it is no longer needed", undo),
        );
    }
    let interval = config::to_millis(properties.fencing_test_interval);
    if interval == 0 || !properties.fencing_enabled {
        return;
    }
    for node in cib.config.levels.keys() {
        if cib.fencing().last_fencing(node).is_none_or(|entry| wall_ms.saturating_sub(entry.wall_ms) > interval) {
            let text = format!(
                "{node} was not fenced successfully for {}, so its fence devices may not work",
                format_duration(properties.fencing_test_interval)
            );
            risks.push(
                Risk::new(ProblemKind::Fencing, Topic::Label(format!("test of {node}")), text).with_remedy(
                    "To test them, which interrupts its services",
                    format!("paceline fencing test {node}"),
                ),
            );
        }
    }
}

/// Returns a risk if the loss of one more node would cost quorum. `arbiter` is `true` if all members reach the arbiter.
fn next_failure_risk(cib: &Cib, arbiter: bool) -> Option<Risk> {
    let votes = |node: &&NodeId| cib.config.nodes.get(*node).is_some_and(|node| node.votes > 0);
    let voters: Vec<&NodeId> = cib.config.nodes.keys().filter(votes).collect();
    let is_online = |node: &NodeId| cib.online_incarnation(node).is_some();
    let (online, offline): (Vec<&NodeId>, Vec<&NodeId>) = voters.iter().copied().partition(|node| is_online(node));
    if voters.len() < 2 {
        return None;
    }
    let critical: Vec<&NodeId> =
        online.into_iter().filter(|node| !cib.votes().keeps_quorum_without(|it| it == *node, arbiter)).collect();
    if critical.is_empty() {
        return None;
    }
    let critical = critical.iter().map(|node| node.as_str()).collect::<Vec<_>>().join(" or ");
    let text = format!("if {critical} fails, the cluster loses quorum, and all services stop");
    let risk = Risk::new(ProblemKind::Quorum, Topic::NextFailure, text);
    Some(match (offline.is_empty(), arbiter, voters.len()) {
        // The problem of the missing node has the remedy.
        (false, ..) => risk,
        (true, false, _) => risk.with_advice("Restore the connection to the arbiter"),
        (true, true, 2) if cib.config.quorum.two_node => {
            risk.with_advice("Check that both nodes can write their state")
        }
        (true, true, 2) => risk.with_advice("Set `two-node = true` in [quorum], or add an arbiter (docs/arbiter.md)"),
        (true, true, _) => risk.with_advice("Add an arbiter (docs/arbiter.md) or another node"),
    })
}

fn add_node_risks(cib: &Cib, suspects: &BTreeSet<ResourceId>, risks: &mut Vec<Risk>) {
    for (node, status) in &cib.status.nodes {
        if cib.online_incarnation(node).is_some() && !cib.votes().takes_orders(node) {
            let text = format!(
                "the remote node {node} is connected only to {}, which do not have enough votes. Its services continue \
                 to run, but are not managed. Check its network, and the log of pacelined there",
                join_names(&status.connected_to)
            );
            risks.push(Risk::new(ProblemKind::Link, node, text));
        }
        if matches!(status.state, NodeState::Lost { .. })
            && !status.leaving
            && status.resources.values().any(|history| history.activity() != Activity::Inactive)
            && cib.status.fencing.open.values().all(|it| it.target != *node)
            && cib.cluster().is_in_maintenance(node)
        {
            let way_out = super::derive::end_maintenance(cib, node);
            let text = format!(
                "{node} was lost in maintenance mode: it is not fenced, and its resources are not started elsewhere"
            );
            risks.push(Risk::new(ProblemKind::Maintenance, node, text).with_remedy("To recover them", way_out));
        }
        let is_stopping = |id: &ResourceId, history: &History| {
            let is_stuck = history.last_failure.as_ref().is_some_and(|it| {
                it.report.name == OperationName::Stop
                    || cib.cluster().reported_options(id, &it.report).on_fail == Some(OnFail::Block)
            });
            cib.is_stopping(id)
                && cib.cluster().is_managed(node, id)
                && !is_stuck
                && cib.mark(id, node) != Some(cib::Mark::Failed)
        };
        let running = suspects.iter().filter_map(|id| Some((id, status.resources.get(id)?))).filter(|(id, history)| {
            matches!(history.activity(), Activity::Active | Activity::Doubtful)
                && !cib.config.resources.contains_key(id.base_name())
                && !is_stopping(id, history)
        });
        for (id, history) in running {
            let by_hand = match Wait::describe_confirmation(cib, id) {
                Some(doubt) => format!("; {doubt}"),
                None if cib.cluster().is_managed(node, id) => String::new(),
                None if cib.cluster().has_own_maintenance(node) => {
                    "; it stops when the maintenance mode ends".to_owned()
                }
                None => "; it is unmanaged, so stop it manually".to_owned(),
            };
            let runs = if history.activity() == Activity::Active { "still runs" } else { "may still run" };
            let text = format!("{id} {runs} on {node}, but is no longer in the cluster file{by_hand}");
            risks.push(Risk::new(ProblemKind::Removed, (id, node), text));
        }
        risks.extend(lock_out_risk(cib, node, status).filter(|_| cib.config.nodes.contains_key(node)));
    }
}

/// Returns the risk of a node that has no access to a disk or port, and does not simply get it next.
fn lock_out_risk(cib: &Cib, node: &NodeId, status: &NodeStatus) -> Option<Risk> {
    let fencing = cib.fencing();
    if status.state == NodeState::Offline && status.was_fenced && fencing.was_locked_out(node) {
        let text = format!("{node} is locked out, but its host may still run services");
        let risk = Risk::new(ProblemKind::Fencing, node, text);
        let advice = format!("Reboot {node}. If its services can still stop, it is enough to run there");
        return Some(risk.with_remedy(advice, "paceline cluster start"));
    }
    let is_stuck = |id: &ResourceId| {
        let failure = cib.history(node, id).and_then(|it| it.last_failure.as_ref());
        failure.is_some_and(|it| it.report.name == OperationName::Stop)
    };
    let text = match fencing.unfencing_error(node) {
        Some(why) => format!("unfencing of {node} failed, so it cannot run resources: {why}"),
        None if !fencing.is_unfenced(node) && fencing.possible_writers(node).any(is_stuck) => {
            format!("{node} is not unfenced, so it cannot run resources")
        }
        None => return None,
    };
    let risk = Risk::new(ProblemKind::Fencing, Topic::Label(format!("unfencing of {node}")), text);
    Some(match fencing.possible_writers(node).next() {
        Some(id) => risk.with_advice(format!(
            "It gets no access while {id} may run there. If the cluster cannot stop that, reboot {node}"
        )),
        None => risk.with_remedy("The cluster tries again. To check the device", "paceline fencing status"),
    })
}

fn add_fencing_risks(cib: &Cib, risks: &mut Vec<Risk>) {
    if !cib.config.properties.fencing_enabled {
        let text = "fencing is disabled: resources of a lost node are started elsewhere at once, and may run twice";
        risks.push(
            Risk::new(ProblemKind::Fencing, Topic::Cluster, text)
                .with_remedy("When there are fence devices", "paceline property set fencing-enabled=true"),
        );
        return;
    }
    let runs = cib.config.nodes.values().filter(|node| node.needs_fence_device()).map(|node| &node.name);
    let without = join_names(runs.filter(|node| cib.config.levels.get(*node).is_none_or(Vec::is_empty)));
    if !without.is_empty() {
        let text = format!("no fence device for {without}: without fencing, resources do not fail over");
        risks.push(Risk::new(ProblemKind::Fencing, Topic::Cluster, text));
    }
    for (guest, resource) in cib.config.guests() {
        if cib.status.nodes.active_nodes(resource).iter().any(|node| !cib.cluster().is_managed(node, resource)) {
            let text = format!("{guest} cannot be fenced now: {resource}, which runs this guest, is unmanaged");
            risks.push(Risk::new(ProblemKind::Fencing, guest, text));
        }
    }
    for (node, device) in cib.config.levels.keys().filter_map(|node| Some((node, cib.fencing().pause_risk(node)?))) {
        let (why, advice) = config::describe_pause_risk(node, device);
        let risk = Risk::new(
            ProblemKind::Fencing,
            Topic::Label(format!("pause of {node}")),
            format!("no service starts on {node}. {why}"),
        );
        risks.push(risk.with_advice(format!("To use it, {advice}")));
    }
    if !cib.config.properties.startup_fencing {
        let text = "`startup-fencing` is off: services of a node that is missing at a cold start may run twice";
        let risk = Risk::new(ProblemKind::Fencing, Topic::label("startup-fencing"), text);
        risks.push(risk.with_remedy("When all nodes have joined", "paceline property unset startup-fencing"));
    }
    for report in cib.fencing().wrong_reports() {
        let (devices, node) = (report.device_names(), &report.target);
        let text = format!(
            "{}. {node} is not fenced with {devices} until you correct the device",
            report.describe_error(&cib.config)
        );
        risks.push(
            Risk::new(ProblemKind::Fencing, Topic::Devices(devices, node.clone()), text)
                .with_remedy("Or test it", format!("paceline fencing test {node}")),
        );
    }
    for (node, why) in
        cib.status.fencing.power_on.iter().filter_map(|(node, it)| Some((node, it.last_failure.as_ref()?)))
    {
        let what = if cib.online_incarnation(node).is_some() { "a power supply of" } else { "the host of" };
        let text = format!("{what} {node} may still be off: {why}");
        risks.push(
            Risk::new(ProblemKind::Fencing, Topic::Power(node.clone()), text)
                .with_remedy("To try again", format!("paceline fencing on {node}")),
        );
    }
    for node in cib.config.levels.keys().filter(|node| cib.online_incarnation(node).is_some()) {
        if let Some(missing) = cib.fencing().missing_to_fence(node) {
            let text = format!("{node} cannot be fenced now: {missing}");
            risks.push(Risk::new(ProblemKind::Fencing, node, text).with_remedy("See", "paceline fencing status"));
            continue;
        }
        if let Some(why) = cib.status.nodes.get(node).and_then(|it| it.watchdog.as_ref()?.problem.as_ref()) {
            risks.push(Risk::new(ProblemKind::Fencing, node, format!("no service starts on {node}: {why}")));
        }
        for device in cib.status.fencing.failed_calls.iter().filter(|it| it.target == *node).map(|it| &it.device) {
            let text =
                cib.fencing().device_problem(node, device).map(|why| format!("{device} could not fence {node}: {why}"));
            risks.extend(text.map(|text| {
                Risk::new(ProblemKind::Fencing, Topic::Label(format!("call of {device} for {node}")), text)
            }));
        }
    }
}

/// Adds the running resources that cannot fail over to a node, because their agent does not work there. A node may have
/// reported the cause itself.
fn add_agent_risks(cib: &Cib, suspects: &BTreeSet<ResourceId>, risks: &mut Vec<Risk>) {
    if !cib.config.properties.symmetric_cluster {
        return;
    }
    let runs = |id: &ResourceId| {
        cib.status.nodes.histories_of(id.base_name()).any(|(.., it)| it.activity() == Activity::Active)
    };
    for (node, status) in cib.status.nodes.online() {
        let unable = suspects.iter().filter_map(|id| Some((id, super::agent_error(status.resources.get(id)?)?)));
        // If the resource runs nowhere, its own line has the reason.
        for (id, why) in unable.filter(|(id, _)| runs(id) && !cib.cluster().is_banned(id, node)) {
            let text = format!("{id} cannot fail over to {node}: {why}");
            let risk = Risk::new(ProblemKind::Resource, (id, node), text);
            let risk = match cib.history(node, id).is_some_and(History::lacks_link) {
                true => risk.with_advice(format!("Check the cable of {node}, and its switch")),
                false => {
                    risk.with_remedy("When this is fixed", format!("paceline resource cleanup {}", id.base_name()))
                }
            };
            if !risks.iter().any(|known| known.is_same(&risk)) {
                risks.push(risk);
            }
        }
    }
}
