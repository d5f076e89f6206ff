//! Derives a [`Summary`] from the CIB, the view and the last schedule.

use crate::controller::WorkLeft;
use crate::planning::settings_at;
use crate::schedule::Schedule;
use api::join_names;
use api::risk::Risk;
use api::summary::{
    ClusterActivity, FailureSummary, FencingSummary, InstanceSummary, JobSummary, NodeCondition, NodeSummary,
    OverrideSummary, ResourceSummary, RollOutSummary, Summary,
};
use cib::{ActiveOverride, Cib, History, NodeState, RECOVERY_TIME, RECOVERY_TIME_ELSEWHERE, RollOut, RollOutStage};
use config::{Job, NodeId, NodeMode, OnFail, OperationName, ResourceId, Role, RollOutFailure, TargetRole, Ticket};
use membership::{Quorum, View};
use resource_agents::{ActionReport, FIRST_ERROR, first_error};
use scheduler::facts::Facts;
use scheduler::situation::InstanceId;
use std::collections::BTreeSet;
use std::time::Duration;

/// Data for a summary that the CIB does not contain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SummaryContext {
    /// This node.
    pub(crate) me: NodeId,
    /// Current view.
    pub(crate) view: Option<View>,
    /// Orders that have had no result for some time, with this time, the oldest first.
    pub(crate) slow_orders: Vec<(String, Duration)>,
    /// Descriptions of the planned stops that take long.
    pub(crate) slow_stops: Vec<String>,
    /// DC, once synchronised.
    pub(crate) dc: Option<NodeId>,
    /// Quorum state, once synchronised.
    pub(crate) quorum: Option<Quorum>,
    /// Work that the DC has left to do.
    pub(crate) left: WorkLeft,
    /// Time for which a cluster that has just started still waits for nodes not yet seen.
    pub(crate) waiting: Option<Duration>,
    /// Set while a cluster that has just started listens for nodes with a newer state.
    pub(crate) is_cold_start: bool,
    /// Members for which the DC slows down.
    pub(crate) behind: Vec<NodeId>,
    /// Members that synchronisation is waiting for.
    pub(crate) awaited: Vec<NodeId>,
    /// Nodes whose daemon an operator restarts, and that may still return.
    pub(crate) restarting: Vec<NodeId>,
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

/// Returns the summary from the perspective of one node.
pub(crate) fn summarize(
    cib: &Cib,
    schedule: Option<&Schedule>,
    mut resources: Vec<ResourceSummary>,
    risks: Vec<Risk>,
    context: &SummaryContext,
) -> Summary {
    let roll = cib.votes().roll();
    let nobody = roll.settled.tally(|_| false, false);
    let nobody = || Quorum { expected: nobody.expected, needed: nobody.needed, ..Quorum::default() };
    let settings = settings_at(cib, context.wall_ms);
    let now = settings.facts();
    super::replication::add_replication(cib, &mut resources);
    super::volume::add_volumes(cib, &mut resources);
    let failures = failures(cib, now, schedule, &resources, context.wall_ms);
    note_unproven_recoveries(&mut resources, &failures, context.wall_ms);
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
            .chain(cib.durable.overrides.rebalance.split_first().map(|(first, rest)| {
                format!("a rebalance moves {first}; {} after that", api::format_count(rest.len(), "move"))
            }))
            .chain(cib.status.nodes.awaited_restarts().into_iter().map(|node| describe_restart(cib, node, context)))
            .chain(context.slow_stops.clone())
            .collect(),
        activity: cluster_activity(cib, context),
        nodes: cib.config.nodes.keys().map(|name| summarize_node(cib, now, name, schedule, context)).collect(),
        resources,
        jobs: cib.config.jobs.values().map(|job| summarize_job(cib, job)).collect(),
        fencing: open_fencing(cib, context),
        overrides: cib.cluster().active_overrides().iter().map(|active| describe_override(cib, active)).collect(),
        protections: cib.durable.overrides.protections.iter().cloned().collect(),
        failures,
        risks,
        problems: Vec::new(),
    }
}

/// Adds a note to the resources that were started again after a failure, until this start has succeeded.
fn note_unproven_recoveries(resources: &mut [ResourceSummary], failures: &[FailureSummary], wall_ms: u64) {
    let failed = BTreeSet::from_iter(failures.iter().filter(|it| !it.is_over).map(|it| it.resource.base_name()));
    for it in resources.iter_mut().filter(|it| it.note.is_none() && failed.contains(it.name.as_str())) {
        let nodes = join_names(it.instances.iter().filter(|it| it.unproven_ms(wall_ms) > 0).map(|it| &it.node));
        let note = format!("it has failed, and has not yet been healthy on {nodes} for `min-healthy-time`");
        it.note = (!nodes.is_empty()).then_some(note);
    }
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
        parts.extend(
            context.behind.first().map(|_| format!("slowed down by the load on {}", join_names(&context.behind))),
        );
    }
    if pending > 0 {
        let slow = context.slow_orders.iter().map(|(what, time)| format!("{what}: {} s", time.as_secs()));
        let slow = Some(Vec::from_iter(slow).join("; ")).filter(|it| !it.is_empty()).map(|it| format!(" ({it})"));
        parts.push(format!("waiting for {}{}", api::format_count(pending, "result"), slow.unwrap_or_default()));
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

fn summarize_node(
    cib: &Cib,
    now: &Facts<'_>,
    name: &NodeId,
    schedule: Option<&Schedule>,
    context: &SummaryContext,
) -> NodeSummary {
    let status = cib.status.nodes.get(name);
    let summary = |state: NodeCondition, note: Option<&str>| NodeSummary {
        name: name.clone(),
        state,
        is_remote: cib.config.is_remote(name),
        guest_of: cib.config.guest_of(name).cloned(),
        release: status.map(|status| status.release.name.clone()).unwrap_or_default(),
        lost_incarnation: status
            .and_then(|it| if let NodeState::Lost { incarnation } = it.state { Some(incarnation) } else { None }),
        fenced_ms: None,
        is_restarting: state == NodeCondition::Unclean && context.restarting.contains(name),
        note: note.map(str::to_owned),
    };
    if status.is_some_and(|it| it.state == NodeState::Offline && it.was_fenced)
        && let Some(entry) = cib.fencing().fencings().rfind(|it| it.target == *name && it.result.is_ok())
    {
        let how = if entry.is_proof() {
            format!("fenced, with the reason \"{}\"", entry.reason)
        } else {
            "confirmed as off".to_owned()
        };
        let note = format!("was {how}");
        return NodeSummary { fenced_ms: Some(entry.wall_ms), ..summary(NodeCondition::Offline, Some(&note)) };
    }
    let settings = now.node_named(name.as_str()).map(|at| &now[at]);
    let (standby, maintenance) = settings.map_or((false, false), |node| (node.standby, node.maintenance));
    let state = match status.map(|status| (status.state, status.leaving)) {
        Some((NodeState::Online { .. }, false)) if cib.cluster().is_vote_only(name) => NodeCondition::VoteOnly,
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
        return summary(state, Some("was lost, and is not fenced because the cluster has no resources"));
    }
    let failed = state == NodeCondition::Online && schedule.is_some_and(|schedule| schedule.standby.contains(name));
    if !failed {
        return summary(state, None);
    }
    let note = "in standby because of a failure (`on-fail = \"standby\"`) until the failure is cleared";
    summary(NodeCondition::Standby, Some(note))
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
        rolls_back: options.is_some_and(|it| it.on_roll_out_failure == Some(RollOutFailure::RollBack)),
        waits_for: it.obstacle.as_ref().map(ToString::to_string),
        failure: it.paused.clone().or_else(|| it.rolled_back.clone()),
    }
}

/// Returns the instruction that ends the maintenance mode of a node.
pub(crate) fn end_maintenance(cib: &Cib, node: &NodeId) -> String {
    match cib.definitions.properties.maintenance_mode {
        true => end_cluster_maintenance(cib),
        false => format!("paceline node online {node}"),
    }
}

/// Returns the command that ends the maintenance mode of the cluster. It also ends a disabled `startup-fencing`, which
/// belongs to such work.
fn end_cluster_maintenance(cib: &Cib) -> String {
    match cib.config.properties.startup_fencing {
        true => "paceline property set maintenance-mode=false".to_owned(),
        false => "paceline property unset maintenance-mode startup-fencing".to_owned(),
    }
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
        ActiveOverride::Unmanaged(resource) => {
            (format!("{resource} is unmanaged: if it fails, it is not restarted"), manage_command(cib, resource))
        }
        ActiveOverride::Maintenance => (
            "the cluster is in maintenance mode: it starts, stops and monitors nothing".to_owned(),
            end_cluster_maintenance(cib),
        ),
    };
    let manages = match active {
        ActiveOverride::Unmanaged(resource) => cib.definitions.written.unmanaged_by(resource.base_name()),
        _ => None,
    };
    OverrideSummary { what, undo, manages }
}

/// Returns the command that removes the option by which a resource, its group or its clone is unmanaged.
pub(crate) fn manage_command(cib: &Cib, resource: &ResourceId) -> String {
    cib.definitions.written.manage_command(resource.base_name()).unwrap_or_else(|| "paceline config edit".to_owned())
}

/// Returns `true` if failures still keep a resource from running on their node.
pub(super) fn has_lasting_effect(cib: &Cib, now: &Facts<'_>, resource: &ResourceId, history: &History) -> bool {
    cib.avoided_role(resource, history).is_some() || excludes_node(cib, now, resource, history)
}

/// Returns `true` if failures rule out their node even if no other one is left.
fn excludes_node(cib: &Cib, now: &Facts<'_>, resource: &ResourceId, history: &History) -> bool {
    let threshold = now.resource_named(resource.base_name()).and_then(|at| now[at].meta.migration_threshold);
    let is_hard = |report: &ActionReport| {
        report.outcome.is_agent_error()
            || cib.cluster().reported_options(resource, report).on_fail == Some(OnFail::Stop)
    };
    let is_retried = |name| name == OperationName::Start && history.setbacks.count > 0 && cib.retries_start(resource);
    threshold.is_some_and(|it| it > 0 && i64::from(history.failure_count()) >= it)
        || history.failures.iter().any(|it| it.fatal && !is_retried(it.key.name))
        || history.last_failure.as_ref().is_some_and(|it| is_hard(&it.report) && !is_retried(it.report.name))
        || history.records.iter().max_by_key(|it| it.call).is_some_and(|it| {
            it.is_failure() && (it.report.interval.is_none() || cib.cluster().ignores_failure(resource, &it.report))
        })
}

fn failures(
    cib: &Cib,
    now: &Facts<'_>,
    schedule: Option<&Schedule>,
    rows: &[ResourceSummary],
    now_ms: u64,
) -> Vec<FailureSummary> {
    let mut failures = Vec::new();
    for (node, status) in &cib.status.nodes {
        for (resource, history) in status.resources.eventful().filter(|(_, history)| history.failure_count() > 0) {
            let since = match (history.was_left_failing, cib.cluster().is_managed(node, resource)) {
                (true, _) => "not checked since",
                (false, true) => "recovered since",
                (false, false) => "checked again since",
            };
            let mut last = history.last_failure.as_ref().map_or_else(
                || fencing_reason(cib, node, resource).unwrap_or_else(|| since.to_owned()),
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
            let definition = cib.definitions.resources.get(resource.base_name());
            let is_service =
                matches!(definition, Some(config::AgentRef::Service(it)) if !matches!(it, config::Service::Address(_)));
            // The log of a service may be older than its failure, so the reason has its first error already.
            let is_new = |text: &str| !last.contains(text.trim_start_matches("ocf-exit-reason:"));
            if let Some(line) = first_error(&log).filter(|line| !is_service && is_new(&line.text)) {
                last += &format!("; {FIRST_ERROR}{}", line.text);
            }
            let is_excluded =
                excludes_node(cib, now, resource, history) || schedule.is_some_and(|it| it.standby.contains(node));
            let is_avoided = cib.avoided_role(resource, history).is_some();
            let age = Duration::from_millis(now_ms.saturating_sub(wall_ms));
            let is_complete = |it: &ResourceSummary| it.missing() == 0 && !api::health::is_down(it);
            let has_recovered = || rows.iter().any(|it| it.name.as_str() == resource.base_name() && is_complete(it));
            let is_over =
                if is_avoided { age >= RECOVERY_TIME_ELSEWHERE && has_recovered() } else { age >= RECOVERY_TIME };
            failures.push(FailureSummary {
                is_lasting: is_excluded || is_avoided && !is_over,
                is_retried: history.has_failed_start() && cib.retries_start(resource),
                is_crash_loop: history.setbacks.is_crash_loop(),
                log_command: (is_service || !log.is_empty()).then(|| format!("paceline logs {resource} --node {node}")),
                log,
                resource: resource.clone(),
                node: node.clone(),
                count: history.failure_count(),
                last,
                wall_ms,
                is_over: is_over && !is_excluded && schedule.is_some(),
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
