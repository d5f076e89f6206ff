//! Roll-outs: the instances of a clone get a new definition, or restart, in turns. The state is durable. The DC decides
//! on each step, in `crm/src/planning/prepare/roll_out.rs`.
//!
//! ```text
//!   New --> Waiting --> Emptying ------> Restarting --> Observing --> Waiting ... --> Ended
//!                       dependents and                  min-healthy-time,             a failure still
//!                       the role move                   promotion scores              rolls back
//! ```
//!
//! The cluster file stays as it was applied. Until its turn, an instance has the old definition for all operations.
//! A roll-out changes definitions, never the members of a group.

use crate::{ChangeNews, Cib, Definitions, Generation, ViewContext};
use api::control::Refusal;
use api::problem::ProblemKind;
use api::risk::Risk;
use api::{RefusedChange, Revision, join_names};
use config::written::ResourceKind;
use config::{Config, JobId, NodeId, Renames, ResourceId};
use scheduler::situation::{InstanceId, RollOutProgress, ServiceDefinition};
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

/// Roll-outs by the names of their clones.
pub type RollOuts = BTreeMap<ResourceId, RollOut>;

/// State of the roll-out of one clone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RollOut {
    /// Last definitions with which all instances ran, of the primitives that have another one now.
    pub old: BTreeMap<ResourceId, ServiceDefinition>,
    /// Last cluster file that had these definitions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old_revision: Option<Revision>,
    /// Instances that have had their turn, or restart now.
    pub updated: BTreeSet<InstanceId>,
    /// Instances whose turn it is.
    pub turn: BTreeSet<InstanceId>,
    /// Number of instances that ran before the turn.
    pub instances: usize,
    /// Stage of the turn.
    pub stage: RollOutStage,
    /// DC that measures the time of this stage, and its wall clock at the start, milliseconds since 1970.
    pub since: Option<(NodeId, u64)>,
    /// Reason why the next stage does not begin.
    pub obstacle: Option<RollOutObstacle>,
    /// Dependents that keep away from the nodes of the turn. For a clone, this concerns its promoted role.
    pub bans: BTreeSet<(ResourceId, NodeId)>,
    /// Jobs that must not begin, because the roll-out would end them.
    pub jobs: BTreeSet<JobId>,
    /// Lowest number of instances without a promotion score before a turn. The roll-out waits while there are more.
    pub unpromotable: usize,
    /// Times of failures that do not count, because they preceded the turn. Milliseconds since 1970.
    pub known_failures: BTreeSet<u64>,
    /// Failure after which no instance gets its turn.
    pub paused: Option<String>,
    /// Failure after which all instances return to the old definition.
    pub rolled_back: Option<String>,
}

/// Stage of a [`RollOut`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RollOutStage {
    /// Instances that start anyway get the first turn.
    #[default]
    New,
    /// No instance has its turn.
    Waiting,
    /// Dependents and promoted roles leave the nodes of the turn.
    Emptying,
    /// The instances of the turn restart or reload.
    Restarting,
    /// These instances must stay healthy, and become able to take over.
    Observing,
    /// All instances have had their turn.
    Ended,
}

/// Reason why a [`RollOut`] waits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RollOutObstacle {
    /// The next step would end this job.
    Job(JobId),
    /// Fewer instances offer promotion than at the start; this one does not.
    Promotion(InstanceId),
    /// This node reboots.
    Reboot(NodeId),
    /// This related clone has a turn, or is paused.
    RollOut(ResourceId),
    /// This resource must start, stop or move, but cannot.
    Blocked(ResourceId),
    /// This instance is unmanaged.
    Unmanaged(InstanceId),
    /// This instance is down, and `max-unavailable` allows no other.
    Failed(InstanceId),
    /// This instance no longer runs, and no other one has had its turn.
    Missing(InstanceId),
    /// The last running instances are next, and this node of theirs lacks the new image.
    NoImage(NodeId),
    /// No instance runs.
    Stopped,
}

impl fmt::Display for RollOutObstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RollOutObstacle::Job(job) => write!(f, "job {job} is running"),
            RollOutObstacle::Promotion(id) => write!(f, "{id} cannot be promoted yet"),
            RollOutObstacle::Reboot(node) => {
                write!(f, "{node} has its turn to reboot (to continue without it: paceline cluster reboot --cancel)")
            }
            RollOutObstacle::RollOut(clone) => write!(f, "{clone} comes first"),
            RollOutObstacle::Blocked(name) => write!(f, "{name} is blocked (see: paceline explain {name})"),
            RollOutObstacle::Unmanaged(id) => write!(f, "{id} is unmanaged or in maintenance mode"),
            RollOutObstacle::Failed(id) => write!(f, "{id} has failed (to try it again: paceline resource cleanup)"),
            RollOutObstacle::NoImage(node) => {
                write!(f, "{node} lacks the new image (when it has it: paceline resource cleanup)")
            }
            RollOutObstacle::Missing(id) => {
                write!(f, "{id} is not running (to continue without it: paceline resource cleanup)")
            }
            RollOutObstacle::Stopped => write!(f, "no instance runs"),
        }
    }
}

impl RollOut {
    /// Returns `true` unless the roll-out has ended or is paused.
    #[must_use]
    pub fn is_running(&self) -> bool {
        self.paused.is_none() && self.stage != RollOutStage::Ended
    }

    /// Returns `true` if the roll-out continues by itself. The cluster is not idle then.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        self.is_running()
            && matches!(self.obstacle, None | Some(RollOutObstacle::Job(_) | RollOutObstacle::Promotion(_)))
    }

    /// Returns `true` if an instance has the old definition.
    #[must_use]
    pub fn keeps_old(&self, id: &InstanceId) -> bool {
        self.rolled_back.is_some() || self.stage != RollOutStage::Ended && !self.updated.contains(id)
    }

    /// Returns `true` if the instance with this name on a node has another definition than that of the cluster file.
    #[must_use]
    pub fn is_outdated(&self, id: &ResourceId, node: &NodeId) -> bool {
        self.old.contains_key(id.base_name()) && self.keeps_old(&InstanceId::new(id.as_str(), node.as_str()))
    }

    /// Returns the state in which the instances of the turn have the new definition.
    #[must_use]
    pub fn with_turn_updated(mut self) -> RollOut {
        self.updated.extend(self.turn.iter().cloned());
        self
    }

    /// Returns `true` if the roll-out is paused or rolled back.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.paused.is_some() || self.rolled_back.is_some()
    }

    /// Returns the scheduler's input for a primitive of the clone.
    #[must_use]
    pub fn progress(&self, primitive: &ResourceId) -> RollOutProgress {
        let has_old = self.rolled_back.is_some() || self.stage != RollOutStage::Ended;
        RollOutProgress {
            old: self.old.get(primitive).filter(|_| has_old).cloned(),
            updated: self.updated.iter().filter(|id| !self.keeps_old(id)).cloned().collect(),
            restarting: self.turn.iter().filter(|_| self.stage == RollOutStage::Restarting).cloned().collect(),
        }
    }

    /// Returns the state at the start of a stage.
    #[must_use]
    pub fn with_stage(&self, stage: RollOutStage) -> RollOut {
        RollOut { stage, since: None, obstacle: None, jobs: BTreeSet::new(), ..self.clone() }
    }

    /// Returns the state for another attempt. Instances that have left the old definition do not return to it.
    fn resumed(self) -> RollOut {
        if self.rolled_back.is_some() || self.updated.is_empty() {
            return RollOut { old: self.old, old_revision: self.old_revision, ..RollOut::default() };
        }
        RollOut { paused: None, turn: BTreeSet::new(), ..self.with_stage(RollOutStage::Restarting) }
    }

    /// Describes what the roll-out of this clone does, or waits for.
    #[must_use]
    pub fn describe(&self, clone: &ResourceId) -> String {
        let turn: Vec<String> = self.turn.iter().map(InstanceId::to_string).collect();
        let turn = if turn.is_empty() { "its instances".to_owned() } else { turn.join(" and ") };
        let state = match (&self.paused, &self.obstacle, self.stage) {
            (Some(failure), ..) => format!("is paused: {failure}"),
            (_, Some(obstacle), _) => format!("waits: {obstacle}"),
            (.., RollOutStage::New | RollOutStage::Waiting) => "waits for other actions".to_owned(),
            (.., RollOutStage::Emptying) => format!("moves services away from {turn}"),
            (.., RollOutStage::Restarting) => format!("restarts {turn}"),
            (.., RollOutStage::Observing) => format!("observes {turn} (`min-healthy-time`)"),
            (.., RollOutStage::Ended) => "has reached all instances on online nodes".to_owned(),
        };
        format!("the {} of {clone} {state}", if self.rolled_back.is_some() { "roll-back" } else { "roll-out" })
    }

    /// Returns the risk that this clone does not run as the cluster file says.
    #[must_use]
    pub fn risk(&self, clone: &ResourceId) -> Option<Risk> {
        let state = match (&self.paused, &self.rolled_back) {
            (None, Some(failure)) => format!(
                "{} was rolled back to its previous definition, because the new one failed: {failure}",
                join_names(self.old.keys())
            ),
            (paused, _) => paused.as_ref().map(|_| self.describe(clone))?,
        };
        let risk = Risk::new(ProblemKind::RollOut, clone, state);
        Some(match self.old_revision {
            Some(old) => {
                risk.with_remedy("Correct the cluster file, or go back", format!("paceline config restore {old}"))
            }
            None => risk.with_remedy("Correct the cause, then", format!("paceline resource cleanup {clone}")),
        })
    }
}

fn definition_in(file: &Definitions, name: &ResourceId) -> Option<ServiceDefinition> {
    let params = file.enclosing_chain(name.as_str()).into_iter().rev().map(|it| it.unnamed_params());
    let params = params.filter(|sets| sets.iter().any(|set| !set.values.is_empty())).collect();
    Some(ServiceDefinition { agent: file.resources.get(name)?.clone(), params })
}

fn clone_of(file: &Definitions, name: &ResourceId) -> Option<ResourceId> {
    let top = *file.enclosing_chain(name.as_str()).first()?;
    ResourceId::new(&top.id).ok().filter(|_| matches!(top.kind, ResourceKind::Clone(_)))
}

/// Returns the name that a resource had before these renames.
fn former_name<'n>(renames: &'n Renames, name: &'n ResourceId) -> &'n ResourceId {
    renames.iter().find(|(_, new)| *new == name).map_or(name, |(former, _)| former)
}

/// Returns the roll-outs for a cluster file that is about to replace the active one.
pub(crate) fn roll_outs_for(cib: &Cib, next: &Arc<Config>, change: &config::FileChange, renames: &Renames) -> RollOuts {
    let files = LazyCell::new(|| (Definitions::new(Arc::clone(&cib.config)), Definitions::new(Arc::clone(next))));
    let clones = next.written.resources.iter().filter(|it| matches!(it.kind, ResourceKind::Clone(_)));
    let clones = clones.filter(|it| change.may_touch(&it.id) || !cib.durable.roll_outs.is_empty());
    let of_clone = |clone: ResourceId| {
        let (now, next) = &*files;
        let names = next.primitives(&clone);
        let present = names.iter().find_map(|name| roll_out_of(cib, former_name(renames, name))).map(|(_, it)| it);
        let written = |name| definition_in(now, former_name(renames, name));
        let is_gone = |name: &ResourceId| !names.iter().any(|it| former_name(renames, it) == name);
        let is_changed = names.iter().any(|it| written(it).is_some_and(|old| Some(old) != definition_in(next, it)))
            || present.is_some_and(|it| it.old.keys().any(is_gone));
        let present = present.filter(|it| !is_changed || it.stage != RollOutStage::Ended || it.rolled_back.is_some());
        let runs = || names.iter().any(|name| !cib.status.nodes.active_nodes(name).is_empty());
        let mut roll_out = present.cloned().or_else(|| (is_changed && runs()).then(RollOut::default))?;
        let old = names.iter().filter_map(|name| {
            let old = roll_out.old.get(former_name(renames, name)).cloned().or_else(|| written(name))?;
            // Another agent is another service, whose results the old one cannot use.
            let differs = definition_in(next, name).is_some_and(|it| it != old && it.agent.is_same(&old.agent));
            // The definition of a single service may not allow several instances.
            (differs && clone_of(now, former_name(renames, name)).is_some()).then(|| (name.clone(), old))
        });
        // The CIB already has the revision of the next file.
        let active = Revision(cib.durable.revision.0 - 1);
        let old_revision = roll_out.old_revision.filter(|_| !roll_out.old.is_empty()).unwrap_or(active);
        roll_out.old = old.collect();
        roll_out.old_revision = (!roll_out.old.is_empty()).then_some(old_revision);
        let rename = |(name, node): (ResourceId, NodeId)| (renames.get(&name).cloned().unwrap_or(name), node);
        roll_out.bans = roll_out.bans.into_iter().map(rename).collect();
        // The missing scores may need the new definition on the promoted instance, whose turn is the last one.
        if is_changed && matches!(roll_out.obstacle, Some(RollOutObstacle::Promotion(_))) {
            let nodes = BTreeSet::from_iter(names.iter().flat_map(|name| cib.status.nodes.active_nodes(name)));
            roll_out.unpromotable = nodes.iter().filter(|node| !cib.offers_promotion(&clone, node)).count();
        }
        let resumes = is_changed || roll_out.rolled_back.is_some() && roll_out.old.is_empty();
        if resumes {
            let histories = cib.status.nodes.values().flat_map(|node| node.resources.values());
            roll_out.known_failures = histories.filter_map(|it| Some(it.last_failure.as_ref()?.wall_ms)).collect();
        }
        Some((clone, if resumes { roll_out.resumed() } else { roll_out }))
    };
    clones.filter_map(|clone| of_clone(ResourceId::new(&clone.id).ok()?)).collect()
}

/// Returns the roll-out that a clone or one of its parts has, with the name of the clone.
#[must_use]
pub fn roll_out_of<'c>(cib: &'c Cib, resource: &ResourceId) -> Option<(&'c ResourceId, &'c RollOut)> {
    let roll_outs = Some(&cib.durable.roll_outs).filter(|it| !it.is_empty())?;
    roll_outs.get_key_value(cib.definitions.enclosing_chain(resource.base_name()).first()?.id.as_str())
}

/// Refuses the restart of a resource whose instances would get no turn.
pub(crate) fn check_restart(cib: &Cib, resource: &ResourceId) -> Result<(), RefusedChange> {
    let Some((clone, it)) = roll_out_of(cib, resource).filter(|(_, it)| it.paused.is_some()) else { return Ok(()) };
    let hint = format!("correct the cluster file, or continue: paceline resource cleanup {clone}");
    Err(RefusedChange::new(
        Refusal::Invalid,
        format!("{resource} was not restarted: {}", it.describe(clone)),
        Some(&hint),
    ))
}

/// Tries failed roll-outs again after a cleanup. One of all resources ends no roll-back. Returns `true` for a change.
pub fn resume_roll_outs(cib: &mut Cib, resource: Option<&ResourceId>) -> bool {
    let mut roll_outs = cib.durable.roll_outs.clone();
    let named = resource.and_then(|name| roll_out_of(cib, name)).map(|(clone, _)| clone);
    let adopted = cib.cluster().unmanaged_services(|history| history.may_run() && history.started.is_none());
    for (clone, it) in roll_outs.iter_mut().filter(|(clone, _)| resource.is_none() || named == Some(clone)) {
        if it.rolled_back.as_ref().map_or(it.paused.is_some(), |_| named.is_some()) {
            // The number of promotion scores may be what has failed.
            it.unpromotable += usize::from(matches!(it.obstacle, Some(RollOutObstacle::Promotion(_))));
            *it = it.clone().resumed();
        }
        if matches!(it.obstacle, Some(RollOutObstacle::Missing(_))) {
            it.turn.clear();
        }
        // The probes must look for what an operator has started by hand.
        let own = adopted.iter().filter(|(_, id)| roll_out_of(cib, id).is_some_and(|(name, _)| name == clone));
        it.updated.extend(own.map(|(node, id)| InstanceId::new(id.as_str(), node.as_str())));
    }
    std::mem::replace(&mut cib.durable.roll_outs, roll_outs) != cib.durable.roll_outs
}

/// Takes the next steps of the DC, unless the version `base` on which it has decided is no longer the latest.
pub(crate) fn update_roll_outs(
    cib: &mut Cib,
    base: Generation,
    after: &RollOuts,
    context: ViewContext,
) -> Option<ChangeNews> {
    if !context.quorate || cib.durable.generation != base {
        return None;
    }
    let before = std::mem::replace(&mut cib.durable.roll_outs, after.clone());
    cib.create_version(context);
    Some(ChangeNews::RollOuts(before))
}
