//! Derives a [`Summary`] from the CIB, the view and the last schedule.

use super::wanted::wanted_instances;
use crate::controller::WorkLeft;
use crate::planning::settings_at;
use crate::schedule::Schedule;
use api::join_names;
use api::risk::Risk;
use api::summary::{
    ClusterActivity, FailureSummary, FencingSummary, InstanceSummary, JobSummary, NodeCondition, NodeSummary,
    OverrideSummary, ResourceCondition, ResourceSummary, RollOutSummary, Summary,
};
use cib::{
    ActiveOverride, Activity, BlockedResource, Cib, History, InstanceHistory, NodeState, RECOVERY_TIME, RollOut,
    RollOutStage,
};
use config::{
    AgentRef, Job, NodeId, NodeMode, OnFail, OperationName, ResourceId, Role, RollOutFailure, Service, TargetRole,
    Ticket,
};
use membership::{Quorum, View};
use resource_agents::{ActionReport, Outcome};
use scheduler::facts::{self, Facts};
use scheduler::situation::InstanceId;
use std::collections::BTreeMap;

/// Data for a summary that the CIB does not contain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SummaryContext {
    /// This node.
    pub(crate) me: NodeId,
    /// Current view.
    pub(crate) view: Option<View>,
    /// DC, once synchronised.
    pub(crate) dc: Option<NodeId>,
    /// Quorum state, once synchronised.
    pub(crate) quorum: Option<Quorum>,
    /// Work that the DC has left to do.
    pub(crate) left: WorkLeft,
    /// Time for which a cluster that has just started still waits for nodes not yet seen.
    pub(crate) waiting: Option<std::time::Duration>,
    /// Set while a cluster that has just started listens for nodes with a newer state.
    pub(crate) is_cold_start: bool,
    /// Members that synchronisation is waiting for.
    pub(crate) awaited: Vec<NodeId>,
    /// Wall clock, milliseconds since 1970, for rules.
    pub(crate) wall_ms: u64,
}

/// Returns `true` if the node or the whole cluster is in maintenance mode now.
pub(super) fn is_in_maintenance(now: &Facts<'_>, node: &NodeId) -> bool {
    now.options.maintenance_mode || now.node_named(node.as_str()).is_some_and(|at| now[at].maintenance)
}

/// Returns `true` if the cluster file or an operator keeps the resource stopped now.
pub(crate) fn is_disabled(now: &Facts<'_>, resource: &ResourceId) -> bool {
    now.resource_named(resource.as_str()).is_some_and(|at| now[at].meta.target_role == Some(Role::Stopped))
}

/// Returns `true` if the cluster may start and stop this resource on this node now.
pub(crate) fn is_managed(now: &Facts<'_>, node: &NodeId, resource: &ResourceId) -> bool {
    now.resource_named(resource.as_str()).is_some_and(|at| now[at].managed) && !is_in_maintenance(now, node)
}

/// Returns the resources that run on several nodes although they may run on only one, with these nodes.
pub(crate) fn duplicated_resources(cib: &Cib) -> BTreeMap<ResourceId, Vec<NodeId>> {
    let all = cib.status.nodes.online().flat_map(|(node, it)| it.resources.iter().map(move |(id, it)| (id, node, it)));
    let mut places = Vec::from_iter(all.filter(|(.., history)| history.activity() == Activity::Active));
    places.sort_by_key(|(id, ..)| *id);
    let shared = places.chunk_by(|one, other| one.0 == other.0).filter(|it| it.len() > 1);
    let wrong = shared.filter(|it| !cib.definitions.may_run_everywhere(it[0].0));
    wrong.map(|it| (it[0].0.clone(), it.iter().map(|(_, node, _)| (*node).clone()).collect())).collect()
}

/// Returns `true` if this resource runs on several nodes although it may run on only one.
pub(crate) fn is_duplicated(cib: &Cib, resource: &ResourceId) -> bool {
    let histories = cib.status.nodes.online().filter_map(|(_, it)| it.resources.get(resource));
    histories.filter(|it| it.activity() == Activity::Active).nth(1).is_some()
        && !cib.definitions.may_run_everywhere(resource)
}

/// Returns the summary from the perspective of one node.
pub(crate) fn summarize(cib: &Cib, schedule: Option<&Schedule>, risks: Vec<Risk>, context: &SummaryContext) -> Summary {
    let roll = cib.votes().roll();
    let nobody = roll.settled.tally(|_| false, false);
    let quorate = context.quorum.as_ref().is_some_and(|quorum| quorum.quorate);
    let nobody = || Quorum { expected: nobody.expected, needed: nobody.needed, ..Quorum::default() };
    let blocked = cib.fencing().blocked_by_limit();
    let resources = shown_primitives(&cib.config);
    let (known, clones) = (cib.status.nodes.histories_by_resource(), cib.definitions.clones());
    let settings = settings_at(cib, context.wall_ms);
    let (now, primaries) = (&facts::read(&settings), colocation_primaries(cib));
    let resources: Vec<ResourceSummary> = resources
        .filter_map(|(name, group)| {
            let clone = clones.get(name.as_str()).and_then(|clone| ResourceId::new(&clone.id).ok());
            let known = known.get(name.as_str()).map(Vec::as_slice).unwrap_or_default();
            let mut resource = summarize_resource(cib, now, name, clone, known, &blocked, schedule, quorate)?;
            resource.group = group;
            resource.since_ms = state_since(cib, resource.state, known);
            let names = [Some(name), resource.group.as_ref(), resource.clone.as_ref()];
            resource.with =
                names.iter().flatten().filter_map(|it| primaries.get(it.as_str())).flatten().cloned().collect();
            Some(resource)
        })
        .collect();
    let roll_outs = cib.durable.roll_outs.iter().filter(|(_, it)| it.is_running());
    let shown =
        cib.durable.roll_outs.iter().filter(|(_, it)| it.stage != RollOutStage::Ended || it.rolled_back.is_some());
    Summary {
        roll_outs: shown.map(|(clone, it)| summarize_roll_out(now, &resources, clone, it)).collect(),
        cluster: cib.config.cluster.name.clone(),
        node: context.me.clone(),
        view: context.view.as_ref().map_or_else(|| "none".to_owned(), |view| view.ring.to_string()),
        dc: context.dc.clone(),
        quorum: context.quorum.clone().unwrap_or_else(nobody),
        revision: cib.durable.revision,
        upgradable: cib.can_upgrade(),
        reboots: cib.durable.reboots.clone(),
        procedures: cib::describe_reboots(cib)
            .into_iter()
            .chain(roll_outs.map(|(clone, it)| it.describe(clone)))
            .chain(cib.status.nodes.awaited_restarts().into_iter().map(|node| describe_restart(cib, node, context)))
            .collect(),
        activity: cluster_activity(cib, context),
        nodes: cib.config.nodes.keys().map(|name| summarize_node(cib, now, name, schedule)).collect(),
        resources,
        jobs: cib.config.jobs.values().map(|job| summarize_job(cib, job)).collect(),
        fencing: open_fencing(cib, context),
        overrides: cib.cluster().active_overrides().iter().map(|active| describe_override(cib, active)).collect(),
        failures: failures(cib, now, schedule, context.wall_ms),
        risks,
    }
}

/// Returns the primitives in the order of the file, but the members of each group in their start order. Each has
/// the name of its group.
fn shown_primitives(config: &config::Config) -> impl Iterator<Item = (&ResourceId, Option<ResourceId>)> {
    let primitives = config.resource_order.iter().filter(|name| config.resources.contains_key(*name));
    let lines: BTreeMap<&str, usize> = primitives.map(ResourceId::as_str).zip(0..).collect();
    let mut tops = Vec::from_iter(config.written.resources.iter().map(|top| top.with_contents()));
    tops.sort_by_cached_key(|parts| parts.iter().filter_map(|it| lines.get(it.id.as_str()).copied()).min());
    tops.into_iter().flat_map(move |parts| {
        let group = parts.iter().find(|it| matches!(it.kind, config::written::ResourceKind::Group(_)));
        let group = group.and_then(|it| ResourceId::new(&it.id).ok());
        parts.into_iter().filter_map(move |it| Some((config.resources.get_key_value(it.id.as_str())?.0, group.clone())))
    })
}

/// Describes the restart of a node's daemon, with what it waits for.
fn describe_restart(cib: &Cib, node: &NodeId, context: &SummaryContext) -> String {
    let reason = match cib.jobs().running().find(|(_, run)| run.node == *node) {
        Some((job, _)) => format!("job {} is running", job.name),
        None if cib.online_incarnation(node).is_some() && cluster_activity(cib, context) != ClusterActivity::Idle => {
            "the cluster is not idle".to_owned()
        }
        None => return format!("the daemon of {node} restarts"),
    };
    format!("the daemon of {node} restarts next, but waits: {reason}")
}

fn summarize_job(cib: &Cib, job: &Job) -> JobSummary {
    JobSummary {
        name: job.name.clone(),
        with: job.with.clone(),
        schedule: job.schedule.clone(),
        next_ms: cib.jobs().next_job_time(job),
        suspended: cib.jobs().is_suspended(&job.name),
        runs: cib.durable.jobs.get(&job.name).map(|state| state.runs.clone()).unwrap_or_default(),
    }
}

/// Returns the remaining work of the cluster as text, or that it is idle.
pub(crate) fn cluster_activity(cib: &Cib, context: &SummaryContext) -> ClusterActivity {
    let busy = |words: &str| ClusterActivity::Busy(words.to_owned());
    if context.quorum.is_none() {
        let Some(view) = &context.view else { return busy("looking for the other nodes") };
        let number = view.members.len();
        return ClusterActivity::Busy(format!(
            "synchronising {number} members, waiting for {}",
            join_names(&context.awaited)
        ));
    }
    let pending = cib.status.nodes.online().flat_map(|(_, node)| node.pending()).count();
    let mut parts = Vec::new();
    if let WorkLeft::Actions(actions @ 1..) = context.left {
        parts.push(api::format_count(actions, "action") + " to go");
    }
    if pending > 0 {
        parts.push(format!("waiting for {}", api::format_count(pending, "result")));
    }
    parts.extend(
        cib.durable.roll_outs.iter().filter(|(_, it)| it.is_busy()).map(|(clone, _)| format!("rolling out {clone}")),
    );
    let ending = cib.jobs().running().filter(|(job, _)| cib.jobs().is_terminated(&job.name));
    parts.extend(ending.map(|(job, _)| format!("waiting for job {} to end", job.name)));
    if !cib.status.fencing.open.is_empty() {
        let targets = cib.status.fencing.open.values().map(|request| &request.target);
        parts.push(format!("waiting for {} to be fenced", join_names(targets)));
    }
    match &context.quorum {
        Some(quorum) if quorum.awaits_arbiter() => parts.push("waiting for the arbiter".to_owned()),
        // Reported even if nothing needs to be started: a partition without quorum has old data about the others.
        Some(quorum) if !quorum.quorate => {
            let is_away = |name: &&NodeId| context.view.as_ref().is_none_or(|view| !view.members.contains_key(*name));
            let away = join_names(cib.config.ring_nodes().map(|node| &node.name).filter(is_away));
            parts.push(match away.as_str() {
                "" => "waiting for quorum".to_owned(),
                away => format!("waiting for quorum (missing: {away})"),
            });
        }
        _ => {}
    }
    if let Some(left) = context.waiting.filter(|_| context.left != WorkLeft::Nothing) {
        let unseen = cib.status.nodes.iter().filter(|(_, node)| node.state == NodeState::Unseen);
        let unseen = unseen.filter(|(name, _)| !cib.cluster().is_vote_only(name));
        // Without quorum, the time does not run yet.
        let is_running = context.quorum.as_ref().is_some_and(Quorum::keeps_services);
        let end = if is_running { format!(" ({} s left)", left.as_secs() + 1) } else { String::new() };
        parts.push(format!("waiting for {} to join{end}", join_names(unseen.map(|(name, _)| name))));
    } else if context.is_cold_start && context.left != WorkLeft::Nothing {
        parts.push("listening for nodes with a newer state".to_owned());
    }
    match (parts.is_empty(), context.left) {
        (true, WorkLeft::Nothing) => ClusterActivity::Idle,
        // The next start is delayed by a pause.
        (true, WorkLeft::Actions(0)) => busy("waiting before the next attempt"),
        (true, WorkLeft::Actions(_) | WorkLeft::Unknown) => busy("planning"),
        (false, _) => ClusterActivity::Busy(parts.join(", ")),
    }
}

fn summarize_node(cib: &Cib, now: &Facts<'_>, name: &NodeId, schedule: Option<&Schedule>) -> NodeSummary {
    let status = cib.status.nodes.get(name);
    let summary = |state: NodeCondition, note: Option<&str>| NodeSummary {
        name: name.clone(),
        state,
        is_remote: cib.config.is_remote(name),
        guest_of: cib.config.guest_of(name).cloned(),
        release: status.map(|status| status.release.name.clone()).unwrap_or_default(),
        note: note.map(str::to_owned),
    };
    let settings = now.node_named(name.as_str()).map(|at| &now[at]);
    let (standby, maintenance) = settings.map_or((false, false), |node| (node.standby, node.maintenance));
    let state = match status.map(|status| (status.state, status.leaving)) {
        Some((NodeState::Online { .. }, false)) if cib.cluster().is_vote_only(name) => NodeCondition::Arbiter,
        None | Some((NodeState::Unseen, _)) => NodeCondition::NotSeen,
        // A lost node for which `leaving` is set left cleanly, but resources were left running there.
        Some((NodeState::Offline, _) | (NodeState::Lost { .. }, true)) => NodeCondition::Offline,
        Some((NodeState::Lost { .. }, false)) => NodeCondition::Unclean,
        Some((NodeState::Online { .. }, true)) => NodeCondition::Leaving,
        Some((NodeState::Online { .. }, false)) if maintenance => NodeCondition::Maintenance,
        Some((NodeState::Online { .. }, false)) if standby => NodeCondition::Standby,
        Some((NodeState::Online { .. }, false)) => NodeCondition::Online,
    };
    if state == NodeCondition::Unclean && cib.config.resources.is_empty() {
        return summary(state, Some("lost, and not fenced because the cluster has no resources"));
    }
    let failed = state == NodeCondition::Online && schedule.is_some_and(|schedule| schedule.standby.contains(name));
    if !failed {
        return summary(state, None);
    }
    let note = "in standby because of a failure (`on-fail = \"standby\"`) until the failure is cleared";
    summary(NodeCondition::Standby, Some(note))
}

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
        let activity = if last.is_some() { Activity::Active } else { history.activity() };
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

    /// Returns the last report if it says that the resource is degraded.
    fn degraded_report(&self) -> Option<&'a ActionReport> {
        let last = self.history.records.iter().max_by_key(|record| record.call)?;
        let degraded = matches!(last.report.outcome, Outcome::Degraded | Outcome::DegradedPromoted);
        degraded.then_some(&last.report)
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
    } else if here().any(|place| place.degraded_report().or(place.ignored).is_some()) {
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
    schedule: Option<&Schedule>,
    known: &InstanceHistory<'_>,
    place: &KnownInstance<'_>,
) -> Option<InstanceSummary> {
    let &(node, id, history) = Some(known).filter(|_| place.is_active() || place.history.is_starting())?;
    let state = resource_state(std::slice::from_ref(place));
    Some(InstanceSummary {
        node: node.clone(),
        number: id.instance_number(),
        state,
        promoted: history.is_promoted() && history.pending.values().all(|it| it.key.name != OperationName::Demote),
        since_ms: state_since(cib, state, std::slice::from_ref(known)),
        image: match history.running_definition().map(|it| &it.agent) {
            Some(AgentRef::Service(Service::Container(it))) => Some(it.image.clone()),
            _ => None,
        },
        unmonitored: history.records.iter().all(|it| it.report.interval.is_none())
            && !cib.cluster().is_managed(node, id),
        outdated: cib.durable.roll_outs.values().any(|it| it.is_outdated(id, node))
            || cib.status.is_restart_due(id, history)
            || schedule.is_some_and(|it| it.outdated.contains(&(node.clone(), id.clone()))),
    })
}

fn summarize_roll_out(
    now: &Facts<'_>,
    resources: &[ResourceSummary],
    clone: &ResourceId,
    it: &RollOut,
) -> RollOutSummary {
    let parts = resources.iter().filter(|it| it.has_name(clone));
    let is_done = |one: &&InstanceSummary| {
        let id = one.number.map_or_else(|| InstanceId::Node(one.node.to_string()), InstanceId::Number);
        it.stage == RollOutStage::Ended || one.state.is_up() && it.updated.contains(&id)
    };
    let options = now.resource_named(clone.as_str()).map(|at| &now[at].meta_attributes);
    RollOutSummary {
        clone: clone.clone(),
        done: parts.clone().map(|it| it.instances.iter().filter(is_done).count()).min().unwrap_or(0),
        total: parts.map(|it| it.wanted.instances).max().unwrap_or(0),
        rolls_back: options.is_some_and(|it| it.on_failure == Some(RollOutFailure::RollBack)),
        waits_for: it.obstacle.as_ref().map(ToString::to_string),
        failure: it.paused.clone().or_else(|| it.rolled_back.clone()),
    }
}

/// Returns the primaries of mandatory colocations, by the name of the dependent.
fn colocation_primaries(cib: &Cib) -> BTreeMap<&str, Vec<ResourceId>> {
    let mut all: BTreeMap<&str, Vec<ResourceId>> = BTreeMap::new();
    for it in cib.config.written.constraints.colocations.iter().filter(|it| it.score.is_mandatory()) {
        all.entry(&it.dependent).or_default().extend(ResourceId::new(&it.primary));
    }
    all
}

fn summarize_resource(
    cib: &Cib,
    now: &Facts<'_>,
    name: &ResourceId,
    clone: Option<ResourceId>,
    known: &[InstanceHistory<'_>],
    blocked: &[BlockedResource<'_>],
    schedule: Option<&Schedule>,
    quorate: bool,
) -> Option<ResourceSummary> {
    let agent = cib.config.resources.get(name)?;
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
    let wanted = wanted_instances(cib, now, name, schedule);
    Some(ResourceSummary {
        lacks_promoted: promoted.is_empty()
            && schedule.is_some_and(|it| it.unpromoted.contains_key(name))
            && wanted.promoted > 0,
        instances: known
            .iter()
            .zip(&places)
            .filter_map(|(known, place)| summarize_instance(cib, schedule, known, place))
            .collect(),
        wanted,
        planned: schedule.and_then(|it| it.placement.get(name)).cloned().unwrap_or_default(),
        outage: None,
        address: if let AgentRef::Service(Service::Address(it)) = agent { Some(it.to_string()) } else { None },
        unit: if let AgentRef::Service(Service::Unit(it)) = agent { Some(it.clone()) } else { None },
        with: Vec::new(),
        line: cib.config.resource_lines.get(name).copied(),
        name: name.clone(),
        group: None,
        clone,
        agent: agent.to_string(),
        state: if blocked.is_some() { ResourceCondition::Blocked } else { resource_state(&places) },
        since_ms: None,
        managed: match active.as_slice() {
            [] => cib.config.nodes.keys().any(|node| is_managed(now, node, name)),
            places => places.iter().all(|node| is_managed(now, node, name)),
        },
        disabled: is_disabled(now, name),
        intended: active.is_empty() && schedule.is_some_and(|schedule| schedule.intended.contains(name)),
        note: match blocked {
            Some(blocked) => Some(cib::describe_blocked(blocked)),
            None => left_running_note(cib, &active)
                .or_else(|| not_recovered_note(cib, name, &places))
                .or_else(|| withheld_note(cib, name))
                .or_else(|| placement_note(name, &places, &active, &promoted, schedule, quorate))
                .or_else(|| status_remark(cib, now, &places)),
        },
        nodes: active,
        promoted,
        service: Some(cib.durable.service_names.service_of(name)).filter(|service| service != name),
    })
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
        ResourceCondition::Stopped => histories.filter_map(History::changed_ms).max(),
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

/// Explains why a new member of a cloned group does not run in all instances.
fn withheld_note(cib: &Cib, name: &ResourceId) -> Option<String> {
    let (clone, it) = cib::roll_out_of(cib, name).filter(|_| cib::is_joining(cib, name))?;
    Some(format!("is new, and {}", it.describe(clone)))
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
        if last.report.name == OperationName::Stop && on_fail.is_none() && !cib.config.properties.fencing_enabled {
            return Some(format!(
                "its stop failed on {node} ({outcome}): it may still run there, and fencing is disabled; to retry \
                 after fixing the cause: paceline resource cleanup {name}"
            ));
        }
        is_blocked.then(|| {
            format!(
                "its {operation} failed on {node} ({outcome}); `on-fail = \"block\"` blocks it until: paceline \
                 resource cleanup {name}"
            )
        })
    })
}

/// Explains why a resource is not in its target state.
fn placement_note(
    name: &ResourceId,
    places: &[KnownInstance<'_>],
    active: &[NodeId],
    promoted: &[NodeId],
    schedule: Option<&Schedule>,
    quorate: bool,
) -> Option<String> {
    let wanted = schedule?.placement.get(name)?;
    if wanted.is_empty() || schedule?.intended.contains(name) {
        let mut why = vec![crate::schedule::format_reasons(schedule?, name)];
        let mut unable: Vec<(String, Vec<&NodeId>)> = Vec::new();
        for (node, text) in places.iter().filter_map(|place| Some((place.node, agent_error(place.history)?))) {
            match unable.iter_mut().find(|(known, _)| *known == text) {
                Some((_, nodes)) => nodes.push(node),
                None => unable.push((text, vec![node])),
            }
        }
        why.extend(unable.into_iter().map(|(text, nodes)| format!("on {}: {text}", join_names(nodes))));
        return Some(why.join("; "));
    }
    if let Some(stay) = schedule?.staying.get(name) {
        return Some(stay.because.clone());
    }
    if let Some(pause) = schedule?.pauses.iter().find(|pause| pause.resource.base_name() == name.as_str()) {
        let (node, failures, length) = (&pause.node, pause.failures, config::format_duration(pause.length));
        return Some(format!(
            "failed {failures} times in a row on {node}; next attempt {length} after the last failure"
        ));
    }
    let missing: Vec<&NodeId> = wanted.iter().map(|place| &place.node).filter(|node| !active.contains(node)).collect();
    let too_many = active.iter().any(|node| wanted.iter().all(|place| place.node != *node));
    if !missing.is_empty() || too_many {
        let to = join_names(wanted.iter().map(|place| &place.node));
        let lost = places.iter().find(|place| place.is_lost() && active.contains(place.node));
        return Some(match lost {
            _ if !quorate && !missing.is_empty() => format!("will run on {to} once there is quorum"),
            Some(place) if !missing.is_empty() => {
                format!("starts on {} once {} is confirmed off", join_names(missing), place.node)
            }
            Some(KnownInstance { node, .. }) => {
                format!(
                    "{node} was lost, and it may still run there; when {node} is off: paceline fencing confirm {node}"
                )
            }
            None => schedule?.blocked_starts.get(name).cloned().unwrap_or_else(|| format!("will run on {to}")),
        });
    }
    let to: Vec<&NodeId> = wanted.iter().filter(|place| place.promoted).map(|place| &place.node).collect();
    let differs = to.len() != promoted.len() || to.iter().any(|node| !promoted.contains(node));
    match (differs, to.is_empty()) {
        (true, false) => Some(format!("will be promoted on {}", join_names(to))),
        (true, true) => Some("will be demoted".to_owned()),
        (false, true) => schedule?.unpromoted.get(name).map(|why| format!("not promoted on any node: {why}")),
        (false, false) => None,
    }
}

/// Returns a remark about a resource that is in its target state, for example that it is degraded.
fn status_remark(cib: &Cib, now: &Facts<'_>, places: &[KnownInstance<'_>]) -> Option<String> {
    let text = |report: &ActionReport| report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
    let mut active = places.iter().filter(|place| place.is_active());
    active.find_map(|place| {
        let node = place.node;
        match (place.ignored, place.degraded_report()) {
            _ if place.is_lost() && is_in_maintenance(now, node) => Some(format!(
                "{node} was lost in maintenance mode, so it is not fenced; to recover its resources elsewhere: {}",
                end_maintenance(cib, node)
            )),
            _ if is_in_maintenance(now, node) => Some(format!("{node} is in maintenance mode: monitoring is off")),
            (Some(report), _) => Some(format!(
                "its monitor fails on {node} and is ignored (`on-fail = \"ignore\"`): {}{}",
                report.outcome,
                text(report)
            )),
            (None, Some(report)) => Some(format!("degraded on {node}{}", text(report))),
            (None, None) => None,
        }
    })
}

/// Returns the instruction that ends the maintenance mode of a node.
pub(super) fn end_maintenance(cib: &Cib, node: &NodeId) -> String {
    match cib.config.properties.maintenance_mode {
        true => "paceline property set maintenance-mode=false".to_owned(),
        false => format!("paceline node online {node}"),
    }
}

/// Returns the last error if it means that the agent cannot run on the node at all.
pub(super) fn agent_error(history: &History) -> Option<String> {
    let last = history.records.iter().max_by_key(|record| record.call)?;
    let report = Some(&last.report).filter(|it| it.outcome.is_agent_error())?;
    let reason = report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
    Some(format!("{}{reason}", report.outcome))
}

fn open_fencing(cib: &Cib, context: &SummaryContext) -> Vec<FencingSummary> {
    let view = context.view.as_ref().filter(|_| context.quorum.as_ref().is_some_and(Quorum::keeps_services));
    let members: Vec<NodeId> = view.iter().flat_map(|it| it.members.keys()).cloned().collect();
    let open = cib.status.fencing.open.values().map(|it| (it, fencing::next_attempt(&cib.config, &members, it)));
    let summary = open.map(|(request, next)| FencingSummary {
        devices: next.iter().flat_map(|it| it.level).flat_map(|it| &it.devices).cloned().collect(),
        next_attempt_ms: next.map(|next| match request.failed_attempts {
            0 => request.wall_ms + config::to_millis(request.head_start),
            _ => request.failed_ms + config::to_millis(next.pause),
        }),
        node: request.target.clone(),
        reason: request.reason.clone(),
        failed_attempts: request.failed_attempts,
        last_failure: request.last_failure.as_ref().and_then(|attempt| attempt.result.as_ref().err().cloned()),
    });
    summary.collect()
}

/// Describes an override, with the command that removes it.
pub(super) fn describe_override(cib: &Cib, active: &ActiveOverride) -> OverrideSummary {
    let (what, undo) = match active {
        ActiveOverride::Mode(node, NodeMode::Standby) => {
            (format!("{node} is in standby"), format!("paceline node online {node}"))
        }
        ActiveOverride::Mode(node, NodeMode::Maintenance) => {
            (format!("{node} is in maintenance mode"), format!("paceline node online {node}"))
        }
        ActiveOverride::Mode(node, NodeMode::Online) => {
            let file = cib.config.nodes.get(node);
            let word = if file.is_some_and(|file| file.maintenance) { "maintenance" } else { "standby" };
            (format!("{node} is online, overriding the cluster file"), format!("paceline node {word} {node}"))
        }
        ActiveOverride::TargetRole(resource, TargetRole::Started) => {
            (format!("{resource} is enabled"), format!("paceline resource disable {resource}"))
        }
        ActiveOverride::TargetRole(resource, TargetRole::Stopped) => {
            (format!("{resource} is disabled"), format!("paceline resource enable {resource}"))
        }
        ActiveOverride::Move(resource, node) => {
            let ends = cib.durable.overrides.passing_moves.contains(resource);
            let kept = if ends { "moved to" } else { "moved to, and is kept on," };
            (format!("{resource} was {kept} {node}"), format!("paceline resource clear {resource}"))
        }
        ActiveOverride::Ban(resource, node) => {
            (format!("{resource} is banned from {node}"), format!("paceline resource clear {resource}"))
        }
        ActiveOverride::Ticket(ticket) => match cib.has_ticket(ticket) {
            Some(Ticket { standby: false, .. }) => {
                (format!("this site has ticket {ticket}"), format!("paceline ticket revoke {ticket}"))
            }
            Some(Ticket { standby: true, .. }) => {
                (format!("ticket {ticket} is in standby"), format!("paceline ticket activate {ticket}"))
            }
            None => {
                let what = format!(
                    "ticket {ticket} became invalid when all nodes of this site were stopped; if no other site has it, \
                     grant it again"
                );
                (what, format!("paceline ticket revoke {ticket}"))
            }
        },
        ActiveOverride::Unmanaged(resource) => (
            format!("{resource} is unmanaged: if it fails, it is not restarted"),
            format!("paceline resource manage {resource}"),
        ),
        ActiveOverride::Maintenance => (
            "the cluster is in maintenance mode: it starts, stops and monitors nothing".to_owned(),
            "paceline property set maintenance-mode=false".to_owned(),
        ),
    };
    OverrideSummary { what, undo }
}

/// Returns `true` if failures still keep a resource from running on their node.
fn has_lasting_effect(cib: &Cib, now: &Facts<'_>, resource: &ResourceId, history: &History) -> bool {
    let threshold = now.resource_named(resource.base_name()).and_then(|at| now[at].meta.migration_threshold);
    let is_hard = |report: &ActionReport| {
        report.outcome.is_agent_error()
            || cib.cluster().reported_options(resource, report).on_fail == Some(OnFail::Stop)
    };
    threshold.is_some_and(|it| it > 0 && i64::from(history.failure_count()) >= it)
        || history.failures.iter().any(|it| it.fatal)
        || history.last_failure.as_ref().is_some_and(|it| is_hard(&it.report))
        || history.records.iter().max_by_key(|it| it.call).is_some_and(|it| {
            it.is_failure() && (it.report.interval.is_none() || cib.cluster().ignores_failure(resource, &it.report))
        })
}

fn failures(cib: &Cib, now: &Facts<'_>, schedule: Option<&Schedule>, now_ms: u64) -> Vec<FailureSummary> {
    let mut failures = Vec::new();
    for (node, status) in &cib.status.nodes {
        for (resource, history) in status.resources.eventful().filter(|(_, history)| history.failure_count() > 0) {
            let last = history.last_failure.as_ref().map_or_else(
                || fencing_reason(cib, node, resource).unwrap_or_else(|| "recovered since".to_owned()),
                |record| {
                    let report = &record.report;
                    let reason = report.reason.as_ref().map(|reason| format!(": {reason}")).unwrap_or_default();
                    match report.outcome.is_running() && report.name == OperationName::Monitor {
                        true => format!("monitor found it running in an unexpected role{reason}"),
                        false => format!("{} {}{reason}", report.name.as_str(), report.outcome),
                    }
                },
            );
            let wall_ms = history.failures.iter().map(|failure| failure.last_wall_ms).max().unwrap_or(0);
            let log = history.last_failure.as_ref().map(|it| it.report.log.clone()).unwrap_or_default();
            let service = cib.durable.service_names.service_of(resource);
            let definition = cib.definitions.resources.get(resource.base_name());
            failures.push(FailureSummary {
                log_command: definition.and_then(|it| resource_agents::log_command(&service, it, &log)),
                log,
                resource: resource.clone(),
                node: node.clone(),
                count: history.failure_count(),
                last,
                wall_ms,
                is_over: now_ms.saturating_sub(wall_ms) >= config::to_millis(RECOVERY_TIME)
                    && !has_lasting_effect(cib, now, resource, history)
                    && schedule.is_some_and(|it| !it.standby.contains(node)),
            });
        }
    }
    failures.sort_by_key(|failure| failure.wall_ms);
    failures
}

/// Returns the reason for which a node was fenced if this resource had failed there.
fn fencing_reason(cib: &Cib, node: &NodeId, resource: &ResourceId) -> Option<String> {
    let mut fenced = cib.status.fenced_for.0.get(resource.base_name())?.iter().rev();
    let fenced = fenced.find(|fenced| fenced.node == *node && fenced.failures.contains_key(resource))?;
    Some(format!("{node} was fenced: {}", fenced.reason))
}
