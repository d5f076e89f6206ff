//! Summary of one resource: its state, its instances, and the reason if it is not as it should be.

use super::derive::{end_maintenance, has_lasting_effect, is_disabled, is_in_maintenance, is_managed};
use super::wanted::wanted_instances;
use crate::schedule::{Freeze, Schedule, TargetPlace, Wait};
use api::join_names;
use api::summary::{InstanceSummary, ResourceCondition, ResourceSummary};
use cib::{Activity, BlockedResource, Cib, History, InstanceHistory, NodeState};
use config::{AgentRef, NodeId, OnFail, OperationName, ResourceId, Service};
use resource_agents::ActionReport;
use scheduler::facts::Facts;
use scheduler::reason::Reason;
use std::collections::BTreeSet;

/// State of a resource, or of one of its instances, on one node.
struct KnownInstance<'a> {
    node: &'a NodeId,
    state: NodeState,
    history: &'a History,
    activity: Activity,
    /// Last report, if it is a failed monitor with `on-fail = "ignore"`.
    ignored: Option<&'a ActionReport>,
}

impl<'a> KnownInstance<'a> {
    fn new(
        cib: &Cib,
        name: &ResourceId,
        node: &'a NodeId,
        state: NodeState,
        history: &'a History,
    ) -> KnownInstance<'a> {
        let last = history.records.iter().max_by_key(|record| record.call).filter(|record| {
            let report = &record.report;
            report.interval.is_some() && record.is_failure() && cib.cluster().ignores_failure(name, report)
        });
        // The cluster treats the resource as running, and so does the summary.
        let activity = match last {
            Some(_) => Activity::Active,
            None if history.was_left_failing => Activity::Doubtful,
            None => history.activity(),
        };
        KnownInstance { node, state, history, activity, ignored: last.map(|record| &record.report) }
    }

    fn is_online(&self) -> bool {
        matches!(self.state, NodeState::Online { .. })
    }

    fn is_lost(&self) -> bool {
        matches!(self.state, NodeState::Lost { .. })
    }

    /// Returns `true` if the resource runs on the node, or may run there.
    fn is_active(&self) -> bool {
        matches!(self.activity, Activity::Active | Activity::Doubtful) || self.is_being_probed()
    }

    /// Returns `true` if the resource may run on the node, and a new probe is due.
    fn is_being_probed(&self) -> bool {
        self.history.ran_when_last_known()
    }
}

/// Remark about a resource.
struct Note {
    text: String,
    /// `true` if the text ends with the command that helps.
    has_remedy: bool,
}

impl Note {
    fn with_remedy(text: String) -> Note {
        Note { text, has_remedy: true }
    }

    fn of_obstacle(why: &Wait) -> Note {
        Note { text: format!("must wait: {why}"), has_remedy: why.has_remedy() }
    }
}

impl From<String> for Note {
    fn from(text: String) -> Note {
        Note { text, has_remedy: false }
    }
}

/// Returns the state of a resource on all nodes together.
fn resource_state(places: &[KnownInstance<'_>]) -> ResourceCondition {
    let here = || places.iter().filter(|place| place.is_online());
    let pending = |name| here().any(|place| place.history.pending.values().any(|order| order.key.name == name));
    let starting = here().any(|place| place.history.is_starting());
    let is = |activity| here().any(|place| place.activity == activity);
    let lost = places.iter().any(|place| place.is_lost() && place.is_active());
    if starting {
        ResourceCondition::Starting
    } else if pending(OperationName::Stop) {
        ResourceCondition::Stopping
    } else if here().any(|place| place.history.degraded_report().or(place.ignored).is_some()) {
        ResourceCondition::Degraded
    } else if is(Activity::Active) {
        ResourceCondition::Started
    } else if is(Activity::Doubtful) {
        ResourceCondition::Failed
    } else if lost {
        ResourceCondition::Blocked
    } else if !is(Activity::Inactive) || here().any(KnownInstance::is_being_probed) {
        ResourceCondition::Unknown
    } else if here().any(|place| place.history.failure_count() > 0) {
        ResourceCondition::Failed
    } else {
        ResourceCondition::Stopped
    }
}

fn summarize_instance(
    cib: &Cib,
    now: &Facts<'_>,
    schedule: Option<&Schedule>,
    known: &InstanceHistory<'_>,
    place: &KnownInstance<'_>,
) -> Option<InstanceSummary> {
    let &(node, id, history) = Some(known).filter(|_| place.is_active() || place.history.is_starting())?;
    let state = resource_state(std::slice::from_ref(place));
    Some(InstanceSummary {
        node: node.clone(),
        unreachable: history.lacks_link(),
        replication: None,
        number: id.instance_number(),
        state,
        promoted: history.is_promoted() && history.pending.values().all(|it| it.key.name != OperationName::Demote),
        since_ms: state_since(cib, state, std::slice::from_ref(known)),
        min_healthy_ms: now.resource_named(id.base_name()).map_or(0, |at| crate::planning::min_healthy_ms(now, at)),
        image: match history.running_definition().map(|it| &it.agent) {
            Some(AgentRef::Service(Service::Container(it))) => Some(it.image.clone()),
            _ => None,
        },
        unmonitored: history.records.iter().all(|it| it.report.interval.is_none())
            && (!cib.cluster().is_managed(node, id)
                || schedule.and_then(|it| it.frozen.get(id.base_name())).is_some_and(|it| it.nodes.contains(node))),
        outdated: cib.status.is_restart_due(id, history)
            || schedule
                .and_then(|it| it.details.outdated.get(&(node.clone(), id.clone())).copied())
                .unwrap_or_else(|| cib.durable.roll_outs.values().any(|it| it.is_outdated(id, node))),
    })
}

/// Returns `true` if a resource that runs has `multiple-active = "block"`, and has failed on another node.
fn is_blocked_by_failed_copy(cib: &Cib, now: &Facts<'_>, name: &ResourceId, known: &[InstanceHistory<'_>]) -> bool {
    let blocks = |at: scheduler::index::ResourceIx| now[at].meta.multiple_active == config::MultipleActive::Block;
    known.iter().any(|(node, id, it)| it.activity() == Activity::Doubtful && cib.cluster().is_managed(node, id))
        && known.iter().any(|(.., it)| it.activity() == Activity::Active)
        && now.resource_named(name.as_str()).is_some_and(|at| blocks(at) && now.clone_of(at).is_none())
}

/// Returns the summary of a primitive, without its relations to others. `known` are all its histories.
pub(super) fn summarize_resource(
    cib: &Cib,
    now: &Facts<'_>,
    name: &ResourceId,
    known: &[InstanceHistory<'_>],
    blocked: &[BlockedResource<'_>],
    schedule: Option<&Schedule>,
    quorate: bool,
) -> ResourceSummary {
    let agent = &cib.config.resources[name];
    let places: Vec<KnownInstance<'_>> = known
        .iter()
        .map(|&(node, _, history)| KnownInstance::new(cib, name, node, cib.status.nodes[node].state, history))
        .collect();
    let mut active: Vec<NodeId> =
        places.iter().filter(|place| place.is_active()).map(|place| place.node.clone()).collect();
    active.dedup();
    let is_promoted = |place: &&KnownInstance<'_>| place.history.is_promoted() && place.activity != Activity::Inactive;
    let mut promoted: Vec<NodeId> = places.iter().filter(is_promoted).map(|place| place.node.clone()).collect();
    promoted.dedup();
    let blocked = blocked.iter().find(|blocked| blocked.resource.base_name() == name.as_str());
    let disabled = is_disabled(now, name);
    let intended = active.is_empty() && schedule.is_some_and(|schedule| schedule.intended.contains(name));
    let has_other_obstacle = |plan: &Schedule| {
        let mut failed = known.iter().filter(|(.., it)| it.failure_count() > 0);
        plan.placement.get(name).is_some_and(Vec::is_empty)
            && !failed.any(|(node, id, it)| plan.standby.contains(*node) || has_lasting_effect(cib, now, id, it))
    };
    let state = match resource_state(&places) {
        // Other instances of a clone still provide the service.
        state
            if state.is_up()
                && blocked.is_some_and(|it| {
                    places.iter().any(|one| one.activity == Activity::Active && one.node != it.node)
                }) =>
        {
            state
        }
        _ if blocked.is_some() => ResourceCondition::Blocked,
        // No monitor would notice the end of the copy that runs.
        state if state.is_up() && is_blocked_by_failed_copy(cib, now, name, known) => ResourceCondition::Blocked,
        ResourceCondition::Stopped
            if !(disabled || intended)
                && cib.failed_marks(name).next().is_some()
                && cib.definitions.instance_limit(name).is_some() =>
        {
            ResourceCondition::Blocked
        }
        // Its failures are not the reason why it is stopped.
        ResourceCondition::Failed if intended || disabled && active.is_empty() => ResourceCondition::Stopped,
        ResourceCondition::Failed if active.is_empty() && schedule.is_some_and(has_other_obstacle) => {
            ResourceCondition::Stopped
        }
        state => state,
    };
    let hidden = (state == ResourceCondition::Stopped).then(|| find_hidden_place(cib, now, name)).flatten();
    let seems_stopped = state == ResourceCondition::Stopped && (disabled || intended);
    let unverified = Wait::describe_confirmation(cib, name).filter(|_| {
        seems_stopped || state == ResourceCondition::Blocked && active.is_empty() || state == ResourceCondition::Failed
    });
    let state =
        if hidden.is_some() || seems_stopped && unverified.is_some() { ResourceCondition::Unknown } else { state };
    let unstoppable = unstoppable_note(cib, name, &places);
    let wanted = wanted_instances(cib, now, name, schedule);
    let frozen = schedule.and_then(|it| it.frozen.get(name));
    let obstacle = schedule.and_then(|it| it.waits.obstacle(name));
    let instances =
        known.iter().zip(&places).filter_map(|(known, it)| summarize_instance(cib, now, schedule, known, it));
    let instances = Vec::from_iter(instances);
    let note = (blocked.map(|it| Note::with_remedy(cib::describe_blocked(it))))
        .or_else(|| {
            let verb = if is_managed(now, hidden?, name) { "was" } else { "is" };
            Some(format!("may run on {}, where it {verb} unmanaged and was not probed", hidden?).into())
        })
        .or_else(|| {
            let left = || left_running_note(cib, &active).or_else(|| not_recovered_note(cib, name, &places));
            unverified.clone().or_else(left).map(Note::with_remedy)
        })
        .or_else(|| {
            let is_replaced = cib.is_stopping(name) && schedule?.details.unpromoted.contains_key(name);
            is_replaced.then(|| "not promoted until all instances of its old definition have stopped".to_owned().into())
        })
        .or_else(|| unstoppable.clone().map(Note::with_remedy))
        .or_else(|| frozen.map(|it| freeze_note(it, &instances).into()))
        .or_else(|| placement_note(now, name, &places, &active, &promoted, schedule, quorate))
        .or_else(|| obstacle.map(Note::of_obstacle))
        .or_else(|| status_remark(cib, now, name, &places))
        .or_else(|| Some(job_note(schedule?.details.after_jobs.get(name)?, &promoted).into()));
    ResourceSummary {
        lacks_promoted: promoted.is_empty()
            && schedule.is_some_and(|it| it.details.unpromoted.contains_key(name) || obstacle.is_some())
            && wanted.promoted > 0,
        is_waiting: state == ResourceCondition::Stopped
            && quorate
            && schedule.filter(|it| !intended && it.waits.find(name, |it| !it.is_turn()).is_none()).is_some_and(
                |plan| plan.placement.get(name).into_iter().flatten().any(|it| is_managed(now, &it.node, name)),
            ),
        instances,
        wanted,
        planned: schedule.and_then(|it| it.placement.get(name)).cloned().unwrap_or_default(),
        wait_reason: obstacle.map(ToString::to_string).or(unverified).or(unstoppable),
        outage: None,
        address: if let AgentRef::Service(Service::Address(it)) = agent { Some(it.to_string()) } else { None },
        unit: if let AgentRef::Service(Service::Unit(it)) = agent { Some(it.clone()) } else { None },
        volume: None,
        with: Vec::new(),
        line: None,
        name: name.clone(),
        group: None,
        clone: None,
        agent: agent.to_string(),
        state,
        since_ms: state_since(cib, state, known),
        managed: match active.as_slice() {
            _ if frozen.is_some() => false,
            [] => {
                hidden.is_none_or(|it| is_managed(now, it, name))
                    && cib.config.nodes.keys().any(|node| is_managed(now, node, name))
            }
            places => places.iter().all(|node| is_managed(now, node, name)),
        },
        disabled,
        intended,
        note_has_remedy: note.as_ref().is_some_and(|it| it.has_remedy),
        note: note.map(|it| it.text),
        nodes: active,
        promoted,
        service: Some(cib.durable.service_names.service_of(name)).filter(|service| service != name),
    }
}

fn freeze_note(freeze: &Freeze, instances: &[InstanceSummary]) -> String {
    let mut note = "is left as it is".to_owned();
    if !freeze.nodes.is_empty() && instances.iter().any(|it| !freeze.nodes.contains(&it.node)) {
        note += &format!(" on {}", join_names(&freeze.nodes));
    }
    note += &format!(": {}", freeze.reason);
    let unmonitored = BTreeSet::from_iter(instances.iter().filter(|it| it.unmonitored).map(|it| &it.node));
    if !unmonitored.is_empty() {
        note += &format!("; monitoring is off on {}", join_names(unmonitored));
    }
    note
}

/// Returns a node on which a resource may run unmanaged, although no result shows it: the node was not seen yet, or it
/// is the target of a live migration.
fn find_hidden_place<'c>(cib: &'c Cib, now: &Facts<'_>, name: &ResourceId) -> Option<&'c NodeId> {
    let mut unmanaged = cib.status.nodes.iter().filter(|(node, status)| {
        !is_managed(now, node, name) || status.state == NodeState::Unseen && cib.mark(name, node).is_some()
    });
    let found = unmanaged.find(|(node, status)| match status.state {
        NodeState::Unseen => !cib.cluster().is_vote_only(node) && cib.definitions.is_probed(name, node),
        _ => cib.status.nodes.was_sent_to(name, node),
    });
    found.map(|(node, _)| node)
}

/// Returns the time since which a resource has this state, in milliseconds since 1970. `None` if the CIB does not have
/// it: after a restart of the daemon, a probe has replaced the result of the start.
fn state_since(cib: &Cib, state: ResourceCondition, known: &[InstanceHistory<'_>]) -> Option<u64> {
    let online = known.iter().filter(|(node, ..)| cib.online_incarnation(node).is_some());
    let histories = online.map(|(.., history)| *history);
    match state {
        ResourceCondition::Started | ResourceCondition::Degraded => {
            histories.filter(|history| history.activity() == Activity::Active).filter_map(History::changed_ms).max()
        }
        ResourceCondition::Stopped => {
            // The service may have run later on a node that has lost its history since.
            let since = histories.clone().filter_map(History::changed_ms).max()?;
            let is_new = |it: &History| it.changed_ms().is_none() && it.records.iter().all(|it| it.wall_ms > since);
            let is_complete = cib.config.nodes.keys().all(|it| cib.online_incarnation(it).is_some());
            (is_complete && !histories.clone().any(is_new)).then_some(since)
        }
        ResourceCondition::Failed => histories.filter_map(|it| Some(it.last_failure.as_ref()?.wall_ms)).max(),
        ResourceCondition::Blocked => {
            let lost =
                known.iter().filter(|(node, ..)| matches!(cib.status.nodes[*node].state, NodeState::Lost { .. }));
            let lost: Vec<&NodeId> = lost.map(|(node, ..)| *node).collect();
            let requests = cib.status.fencing.open.values().filter(|request| lost.contains(&&request.target));
            requests.map(|request| request.wall_ms).max()
        }
        ResourceCondition::Starting | ResourceCondition::Stopping | ResourceCondition::Unknown => None,
    }
}

/// Explains that a resource was left running on a node that left cleanly, and what to do if that node is off.
fn left_running_note(cib: &Cib, active: &[NodeId]) -> Option<String> {
    let left = |node: &&NodeId| {
        let status = cib.status.nodes.get(*node);
        status.is_some_and(|status| status.leaving && matches!(status.state, NodeState::Lost { .. }))
    };
    let node = active.iter().find(left)?;
    Some(format!(
        "was left running when {node} left, and is not started elsewhere; if {node} is off: paceline fencing confirm \
         {node}"
    ))
}

/// Explains why a failure is not recovered: `on-fail = "block"`, or a failed stop while fencing is disabled.
fn not_recovered_note(cib: &Cib, name: &ResourceId, places: &[KnownInstance<'_>]) -> Option<String> {
    places.iter().filter(|place| place.is_online()).find_map(|place| {
        let last =
            place.history.records.iter().filter(|record| record.is_failure()).max_by_key(|record| record.call)?;
        let on_fail = cib.cluster().reported_options(name, &last.report).on_fail;
        let is_blocked = on_fail == Some(OnFail::Block);
        let (operation, node, outcome) = (last.report.name.as_str(), place.node, last.report.outcome);
        let outcome = if outcome.is_running() { "unexpected role" } else { outcome.as_str() };
        if last.report.name == OperationName::Stop && on_fail.is_none() && !cib.config.properties.fencing_enabled {
            return Some(format!(
                "its stop failed on {node} ({outcome}): it may still run there, and fencing is disabled; to retry \
                 after fixing the cause: paceline resource cleanup {name}"
            ));
        }
        // A probe follows the end of an unmanaged period, and replaces the result of a monitor.
        let may_end = last.report.interval.is_some() && !cib.cluster().is_managed(node, name);
        let end = if may_end { "after a repair" } else { "`on-fail = \"block\"` blocks it until" };
        is_blocked
            .then(|| format!("its {operation} failed on {node} ({outcome}); {end}: paceline resource cleanup {name}"))
    })
}

/// Explains why a failed probe on a node in maintenance mode prevents all starts of a resource.
fn unstoppable_note(cib: &Cib, name: &ResourceId, places: &[KnownInstance<'_>]) -> Option<String> {
    let mut failed = places
        .iter()
        .filter(|it| it.is_online() && it.history.activity() == Activity::Doubtful && it.history.runs_since == 0);
    let node = failed.find(|it| cib.cluster().manages_nothing(it.node))?.node;
    let reason = Reason::FailedInMaintenance { resource: name.to_string(), node: node.to_string() };
    let is_single = !cib.definitions.may_run_everywhere(name) || cib.definitions.instance_limit(name) == Some(1);
    is_single.then(|| format!("cannot start, restart or move: {reason}"))
}

/// Explains why a resource is not in its target state.
fn placement_note(
    now: &Facts<'_>,
    name: &ResourceId,
    places: &[KnownInstance<'_>],
    active: &[NodeId],
    promoted: &[NodeId],
    schedule: Option<&Schedule>,
    quorate: bool,
) -> Option<Note> {
    let wanted = schedule?.placement.get(name)?;
    if wanted.is_empty() || schedule?.intended.contains(name) {
        let (plan, pause) = (schedule?, schedule?.waits.pause(name).map(ToString::to_string));
        let pause = pause.filter(|_| !plan.intended.contains(name));
        let mut why = vec![pause.unwrap_or_else(|| crate::schedule::format_reasons(plan, name))];
        let mut unable: Vec<(String, Vec<&NodeId>)> = Vec::new();
        for (node, text) in places.iter().filter_map(|place| Some((place.node, agent_error(place.history)?))) {
            match unable.iter_mut().find(|(known, _)| *known == text) {
                Some((_, nodes)) => nodes.push(node),
                None => unable.push((text, vec![node])),
            }
        }
        why.extend(unable.into_iter().map(|(text, nodes)| format!("on {}: {text}", join_names(nodes))));
        return Some(why.join("; ").into());
    }
    if let Some(stay) = schedule?.details.staying.get(name) {
        return Some(stay.because.clone().into());
    }
    let waits = &schedule?.waits;
    if let Some(pause) = waits.pause(name) {
        return Some(pause.to_string().into());
    }
    // Nothing starts, stops or changes its role where it is unmanaged.
    let can_change = |node: &&NodeId| is_managed(now, node, name);
    let targets = wanted.iter().map(|place| &place.node);
    let missing: Vec<&NodeId> = targets.filter(|node| !active.contains(node)).filter(can_change).collect();
    let too_many = active.iter().filter(can_change).any(|node| wanted.iter().all(|place| place.node != *node));
    if !missing.is_empty() || too_many {
        let to = join_names(wanted.iter().map(|place| &place.node));
        let lost = places.iter().find(|place| place.is_lost() && active.contains(place.node));
        let text = match lost {
            Some(KnownInstance { node, .. }) if !quorate && !missing.is_empty() => {
                format!("may still run on {node}; otherwise it will run on {to} once there is quorum")
            }
            _ if !quorate && !missing.is_empty() => {
                "may run in another partition, and starts only with quorum".to_owned()
            }
            Some(place) if !missing.is_empty() => {
                format!("starts on {} once {} is confirmed off", join_names(missing), place.node)
            }
            Some(KnownInstance { node, .. }) => {
                return Some(Note::with_remedy(format!(
                    "{node} was lost, and it may still run there; when {node} is off: paceline fencing confirm {node}"
                )));
            }
            None if let Some(why) = waits.find(name, |it| matches!(it, Wait::Blocked(..) | Wait::BlockedBySet)) => {
                return Some(Note { text: why.to_string(), has_remedy: why.has_remedy() });
            }
            None if let Some(why) = waits.obstacle(name) => return Some(Note::of_obstacle(why)),
            None => format!("will run on {to}"),
        };
        return Some(text.into());
    }
    let to: Vec<&NodeId> = wanted.iter().filter(|place| place.promoted).map(|place| &place.node).collect();
    let differs =
        to.iter().copied().chain(promoted).filter(can_change).any(|it| to.contains(&it) != promoted.contains(it));
    let text = match (differs, to.is_empty()) {
        (true, false) if let Some(why) = waits.obstacle(name) => return Some(Note::of_obstacle(why)),
        (true, false) => Some(format!("will be promoted on {}", join_names(to))),
        (true, true) => Some("will be demoted".to_owned()),
        (false, true) => schedule?.details.unpromoted.get(name).map(|why| format!("not promoted on any node: {why}")),
        (false, false) => None,
    };
    text.map(Note::from)
}

/// Describes the move to `later` that waits for a job.
fn job_note(later: &[TargetPlace], promoted: &[NodeId]) -> String {
    let primaries = Vec::from_iter(later.iter().filter(|it| it.promoted).map(|it| &it.node));
    let change = match later {
        [] => "stop".to_owned(),
        _ if primaries.iter().any(|it| !promoted.contains(it)) => format!("be promoted on {}", join_names(primaries)),
        _ => format!("run on {}", join_names(later.iter().map(|it| &it.node))),
    };
    format!("will {change} when the running jobs have ended")
}

/// Returns a remark about a resource that is in its target state, for example that it is degraded.
fn status_remark(cib: &Cib, now: &Facts<'_>, name: &ResourceId, places: &[KnownInstance<'_>]) -> Option<Note> {
    let in_maintenance = now.resource_named(name.as_str()).is_some_and(|at| now[at].meta.maintenance);
    let text = |report: &ActionReport| report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
    let mut active = places.iter().filter(|place| place.is_active());
    active.find_map(|place| {
        let node = place.node;
        let has_remedy = place.is_lost() && is_in_maintenance(now, node);
        let text = match (place.ignored, place.history.degraded_report()) {
            _ if has_remedy => Some(format!(
                "{node} was lost in maintenance mode, so it is not fenced; to recover its resources elsewhere: {}",
                end_maintenance(cib, node)
            )),
            _ if now.options.maintenance_mode => {
                Some("the cluster is in maintenance mode: monitoring is off".to_owned())
            }
            _ if is_in_maintenance(now, node) => Some(format!("{node} is in maintenance mode: monitoring is off")),
            _ if in_maintenance => Some("it is in maintenance mode: monitoring is off".to_owned()),
            (Some(report), _) => Some(format!(
                "its monitor fails on {node} and is ignored (`on-fail = \"ignore\"`): {}{}",
                report.outcome,
                text(report)
            )),
            (None, Some(report)) => Some(format!("degraded on {node}{}", text(report))),
            (None, None) => None,
        };
        Some(Note { text: text?, has_remedy })
    })
}

/// Returns the last error if it means that the agent cannot run on the node at all.
pub(super) fn agent_error(history: &History) -> Option<String> {
    if history.lacks_link() && history.activity() == Activity::Inactive {
        return Some("the interface for its address has no link".to_owned());
    }
    let last = history.records.iter().max_by_key(|record| record.call)?;
    let report = Some(&last.report).filter(|it| it.outcome.is_agent_error())?;
    let reason = report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
    Some(format!("{}{reason}", report.outcome))
}
