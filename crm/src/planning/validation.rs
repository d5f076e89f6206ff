//! Prepares the action `validate-all` of OCF agents for a new cluster file, and judges its failures.
//!
//! An agent also fails if a directory or an address is missing that another resource will provide, and with the same
//! exit codes as for a wrong value. A failure therefore refuses the file only on a node that would run the resource,
//! and that already runs everything that the resource depends on.

use super::call::CallBuilder;
use super::{Situation, placement};
use crate::preview::trial::Trial;
use api::{HostReport, join_names};
use cib::{Cib, ProposedFile};
use config::{AgentRef, Config, FileChange, NodeId, OperationName, ResourceId};
use membership::Quorum;
use resource_agents::Operation;
use scheduler::constraint::dependency::{needs, reachable};
use std::collections::{BTreeMap, BTreeSet};

/// Returns `true` if a change to this file gives an OCF agent new parameters.
pub(crate) fn needs_validation(new: &Config, change: &FileChange) -> bool {
    change.redefined.iter().any(|name| matches!(new.resources.get(name), Some(AgentRef::Ocf { .. })))
}

/// New cluster file that the agents of one member check. It holds all its data, so that another thread can process it.
#[derive(Clone, Debug)]
pub struct Validation {
    me: NodeId,
    file: ProposedFile,
    cib: Cib,
    members: BTreeSet<NodeId>,
    quorum: Quorum,
    wall_ms: u64,
}

impl Validation {
    pub(crate) fn new(me: NodeId, file: ProposedFile, now: &Situation<'_>) -> Validation {
        let (cib, members, quorum) = (now.cib.clone(), now.members.clone(), now.quorum.clone());
        Validation { me, file, cib, members, quorum, wall_ms: now.wall_ms }
    }

    /// Passes the starts of new and changed OCF resources on this node to `validate`, which returns the reasons of
    /// those that their agents reject. Adds these to the report, as the module describes.
    pub fn run(
        self,
        report: &mut HostReport,
        validate: impl FnOnce(&[Operation], &mut HostReport) -> Vec<(ResourceId, String)>,
    ) {
        let real = Situation {
            cib: &self.cib,
            members: &self.members,
            dc: None,
            quorum: &self.quorum,
            wall_ms: self.wall_ms,
            waiting_for_nodes: false,
            is_cold_start: false,
            others: None,
            targets: None,
        };
        let mut trial = Trial::new(&real);
        // The real change reports the refusal.
        let Ok(()) = trial.apply_file(&self.file) else { return };
        let (situation, cib, config) = (trial.situation(), &trial.cib, &trial.cib.config);
        let changed = &self.file.change_of(&self.cib).redefined;
        let (mut input, _) = scheduler::check::with_promotion_offered(&situation.for_scheduler());
        // In a roll-out, running instances would have their old parameters.
        input.roll_outs.clear();
        let facts = scheduler::facts::read(&input);
        let name_of = |at: scheduler::index::ResourceIx| {
            config.resources.get_key_value(facts[at].base.split(':').next()?).map(|(name, _)| name)
        };
        let mut instances = BTreeMap::new();
        for (name, at) in facts.all_resources().filter_map(|at| Some((name_of(at)?, at))) {
            instances.entry(name).or_insert(at);
        }
        let calls = CallBuilder::new(&situation, &facts, &Default::default());
        let start = |name| calls.build_single(*instances.get(name)?, OperationName::Start, &self.me).ok();
        let ocf = changed.iter().filter(|name| matches!(config.resources[*name], AgentRef::Ocf { .. }));
        let starts: Vec<Operation> = ocf.filter_map(|name| Some(start(name)?.0)).collect();
        let rejected = validate(&starts, report);
        if rejected.is_empty() {
            return;
        }
        let places = placement(&scheduler::plan_facts(&facts));
        let needs = needs(&facts, &scheduler::constraint::resolve(&facts));
        for (resource, why) in rejected {
            let Some((name, _)) = config.resources.get_key_value(resource.base_name()) else { continue };
            let at = instances[name];
            let (top, tops) = (facts.top_level(at), reachable(facts.top_level(at), &needs, |_| true));
            let is_needed = |it| if facts.top_level(it) == top { it < at } else { tops.contains(&facts.top_level(it)) };
            let is_ready = |it| {
                !changed.contains(it)
                    && cib.history(&self.me, it).is_some_and(|it| it.activity() == cib::Activity::Active)
            };
            let awaited = instances.iter().filter(|(name, it)| is_needed(**it) && !is_ready(**name));
            let awaited = join_names(awaited.map(|(name, _)| name));
            let is_placed = places.get(name).is_some_and(|places| places.iter().any(|it| it.node == self.me));
            let text = format!("the agent of {name} rejects it: {why}");
            match (is_placed, awaited.as_str()) {
                (true, "") => report.rejections.push(text),
                (true, _) => report.warnings.push(format!("{text} (this may change with the start of {awaited})")),
                (false, "") => report.warnings.push(text),
                (false, _) => {}
            }
        }
    }
}
