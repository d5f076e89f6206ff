//! Resources that left the cluster file while they may have been running. The CIB keeps the file that defined them
//! until they have stopped, so that they stop as that file says.

use crate::{Activity, Cib, Cluster, Definitions, History, Memo, NodeState, ProposedFile, ViewContext};
use api::RefusedChange;
use api::control::Refusal;
use config::written::Resource;
use config::{Config, FileChange, OperationName, Protection, Renames, ResourceId, TargetRole};
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Removed resources that may still run, and the cluster file that defined them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemovedResources {
    /// Content of the cluster file.
    pub text: String,
    /// Names of the primitives: at least one, and none that another entry has.
    pub names: BTreeSet<ResourceId>,
    /// Protections of the resources that the next file lacked. An unmanaged resource does not stop.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub protections: BTreeSet<Protection>,
    /// `text`, once it is parsed.
    #[serde(skip)]
    pub(crate) parsed: Memo,
}

/// Number of removed resources above which their stops are not followed one by one. Each step reads all resources.
const MAX_SINGLE_ENDS: usize = 32;

impl RemovedResources {
    /// Returns the meaning of the text, which has this format.
    fn config(&self, format: u8) -> Option<Arc<Config>> {
        let parse = || Arc::new(config::stored::parse_format(&self.text, format).config.map(Arc::new));
        Option::clone(&self.parsed.update(|known| known.unwrap_or_else(parse)))
    }
}

impl Cluster<'_> {
    /// Returns `true` unless the resource is known to be stopped on every node.
    pub(crate) fn may_run(self, resource: &ResourceId) -> bool {
        let mut nodes = self.nodes.iter().filter(|(name, _)| !self.is_vote_only(name));
        let somewhere = nodes.any(|(name, node)| {
            let mut known = node.resources.instances(resource.as_str()).peekable();
            let is_known = known.peek().is_some() || !self.definitions.is_probed(resource, name);
            let stopped = |history: &History| history.activity() == Activity::Inactive && history.pending.is_empty();
            node.state != NodeState::Offline && !(is_known && known.all(|(_, history)| stopped(history)))
        });
        somewhere || self.nodes.is_on_its_way(resource)
    }
}

/// Disables the parts of disabled groups and clones that the `next` file dissolves.
fn keep_disabled(roles: &mut BTreeMap<ResourceId, TargetRole>, now: &Config, next: &Config) {
    if roles.is_empty() {
        return;
    }
    for whole in now.written.resources.iter().flat_map(Resource::with_contents) {
        if roles.get(whole.id.as_str()) == Some(&TargetRole::Stopped) && next.written.chain(&whole.id).is_none() {
            for part in whole.parts().into_iter().filter_map(|it| ResourceId::new(&it.id).ok()) {
                roles.entry(part).or_insert(TargetRole::Stopped);
            }
        }
    }
}

impl Cib {
    /// Returns `true` if the resource left the cluster file and may still run.
    #[must_use]
    pub fn is_stopping(&self, resource: &ResourceId) -> bool {
        let name = resource.base_name();
        self.durable.removed.iter().any(|old| old.names.contains(name)) && !self.status.stopped.contains(name)
    }

    fn stopping(&self) -> impl Iterator<Item = &ResourceId> {
        self.durable.removed.iter().flat_map(|old| &old.names).filter(|name| !self.status.stopped.contains(*name))
    }

    /// Replaces the cluster file. Returns the previous definitions with new names for renamed resources, and these.
    pub(crate) fn replace_config(&mut self, file: ProposedFile) -> (Definitions, Renames) {
        let (change, ProposedFile { text, config, .. }) = (file.change_of(self), file);
        self.touched.add_names(change.touched.as_ref());
        self.forget_stopped();
        self.forget_service_names();
        let renames = self.possible_renames(&change);
        self.durable.removed = self.removed_by(&config, &change, &renames);
        self.rename_resources(&renames, &config);
        keep_disabled(&mut self.durable.overrides.target_roles, &self.config, &config);
        self.durable.roll_outs = crate::roll_out::roll_outs_for(self, &config, &change, &renames);
        self.durable.text = text;
        self.config = config;
        let old = self.definitions.clone();
        let before =
            if renames.is_empty() { old.clone() } else { Definitions::new(Arc::new(old.with_names(&renames))) };
        self.update_definitions();
        self.status.nodes.keep_due_probes(&old, &self.definitions, &renames, &self.config);
        self.durable.unprobed = self.cluster().unprobed_services(&BTreeSet::new());
        self.update_new_resources(&change, &renames);
        self.durable.redefined.extend(self.cluster().redefined_services(&before));
        (before, renames)
    }

    /// Refuses a file in which the instances of an unmanaged resource get other names. The old ones must stop first,
    /// and until then their old definition says whether they are managed.
    pub(crate) fn check_new_forms(&self, next: &Arc<Config>, change: &FileChange) -> Result<(), RefusedChange> {
        let later = LazyCell::new(|| Definitions::new(Arc::clone(next)));
        let with_stopping = (!self.durable.removed.is_empty()).then(|| FileChange::between(&self.definitions, next));
        for name in
            with_stopping.as_ref().unwrap_or(change).removed.iter().filter(|it| next.resources.contains_key(*it))
        {
            let (cluster, is_new) = (self.cluster(), !self.config.resources.contains_key(name));
            let mut running = self.status.nodes.histories_of(name.as_str()).filter(|(.., it)| it.may_run());
            let is_unmanaged = running.any(|(node, ..)| cluster.is_unmanaged(node, name))
                || self.config.nodes.keys().all(|node| cluster.is_unmanaged(node, name));
            let hint = if is_unmanaged && is_new {
                format!("add it as it was, or stop it by hand and run: paceline resource cleanup {name}")
            } else if is_unmanaged && change.removed.contains(name) {
                "first manage it, or end maintenance mode".to_owned()
            } else if !later.may_be_managed(name) && cluster.may_run(name) {
                "make it unmanaged when they have stopped".to_owned()
            } else {
                continue;
            };
            let what = format!("the instances of {name} must stop for the change of its clone, but would be unmanaged");
            return Err(RefusedChange::new(Refusal::Invalid, what, Some(&hint)));
        }
        Ok(())
    }

    /// Returns the resources whose old definitions must be kept if `next` replaces the cluster file.
    fn removed_by(&self, next: &Config, change: &FileChange, renames: &Renames) -> Vec<RemovedResources> {
        let mut kept: Vec<RemovedResources> = self.durable.removed.clone();
        for old in &mut kept {
            let since = old.config(self.durable.protocol).map(|it| FileChange::between(&it, next)).unwrap_or_default();
            old.names.retain(|name| since.removed.contains(name) && self.cluster().may_run(name));
        }
        let mut names = BTreeSet::from_iter(change.removed.iter().filter(|it| self.cluster().may_run(it)).cloned());
        names.retain(|name| !renames.contains_key(name) && kept.iter().all(|old| !old.names.contains(name)));
        names.retain(|name| !self.has_only_waited(name));
        let mut protections = self.durable.overrides.protections.clone();
        protections.retain(|it| it.resource().is_some_and(|name| next.written.chain(name.as_str()).is_none()));
        let parsed = Memo::default();
        parsed.update(|_| Arc::new(Some(Arc::clone(&self.config))));
        kept.push(RemovedResources { text: self.durable.text.clone(), protections, names, parsed });
        kept.retain(|old| !old.names.is_empty());
        kept
    }

    /// Returns `true` for a new resource whose first probes still wait for a removed one. They could only find the
    /// service of that one.
    fn has_only_waited(&self, name: &ResourceId) -> bool {
        let nodes = &self.status.nodes;
        let is_known =
            |it| self.online_incarnation(it).is_some() || nodes.is_off(it) || self.cluster().is_vote_only(it);
        self.is_new(name) && !self.durable.removed.is_empty() && !nodes.knows(name) && nodes.keys().all(is_known)
    }

    /// Returns `true` from the file that adds or redefines a primitive until its next start or reload.
    #[must_use]
    pub fn is_new(&self, resource: &ResourceId) -> bool {
        let name = resource.base_name();
        self.durable.new_resources.contains(name) && !self.status.started.contains(name) && !self.is_stopping(resource)
    }

    /// Updates [`crate::Durable::new_resources`] for the file that has become active.
    fn update_new_resources(&mut self, change: &FileChange, renames: &Renames) {
        let started = std::mem::take(&mut self.status.started);
        let waiting = self.durable.new_resources.iter().map(|name| renames.get(name).unwrap_or(name));
        let waiting = waiting.filter(|name| !started.contains(*name) && self.config.resources.contains_key(*name));
        let changed = &change.redefined - &renames.values().cloned().collect();
        self.durable.new_resources = Arc::new(waiting.chain(&changed).cloned().collect());
        // The file may have corrected a path.
        for name in &changed {
            let lacks_agent =
                |it: &History| !it.may_run() && it.last_record().is_some_and(|it| it.report.cannot_check());
            self.select_instances(name, lacks_agent).iter().for_each(|(node, id)| self.probe_again(node, id));
        }
    }

    /// Updates `definitions` after a change of the cluster file or of the removed resources.
    pub(crate) fn update_definitions(&mut self) {
        let config::Overrides { protections, held, .. } = &self.durable.overrides;
        if !protections.is_empty() || !held.is_empty() {
            self.definitions =
                Definitions::new(Arc::new(Config::clone(&self.config).with_protections(protections, held)));
        } else if !Arc::ptr_eq(&self.definitions, &self.config) {
            self.definitions = Definitions::new(Arc::clone(&self.config));
        }
        // The last file first: an older one may order its resources relative to those that the last one removed.
        for old in self.durable.removed.iter().rev() {
            let names: BTreeSet<ResourceId> = old.names.difference(&self.status.stopped).cloned().collect();
            if let Some(config) = old.config(self.durable.protocol).filter(|_| !names.is_empty()) {
                let config = Config::clone(&config).with_protections(&(&old.protections | protections), held);
                self.definitions = Definitions::new(Arc::new(self.definitions.with_removed(&config, &names)));
            }
        }
    }

    /// Ends the use of old definitions and service names whose resources have stopped everywhere. They are dropped from
    /// the durable part at once if this partition may create a new version, or else with the next version.
    pub(crate) fn end_stopped(&mut self, context: ViewContext) {
        if self.durable.removed.is_empty() && self.durable.service_names.is_empty() {
            return;
        }
        let awaits_others = self.awaits_many_stops();
        let candidates = self.stopping().filter(|name| !awaits_others || self.config.resources.contains_key(*name));
        let ended = Vec::from_iter(candidates.filter(|it| !self.cluster().may_run(it)).cloned());
        if ended.iter().any(|name| self.config.resources.contains_key(name)) {
            // Their new form takes over.
            self.touched.add_all();
        }
        if !ended.is_empty() {
            self.status.stopped.extend(ended.iter().cloned());
            self.update_definitions();
            self.drop_removed_histories();
            // All results are of the old definition, and people may have started the new one.
            let known = ended.iter().flat_map(|name| self.status.nodes.histories_of(name.as_str()));
            for (node, id) in Vec::from_iter(known.map(|(node, id, _)| (node.clone(), id.clone()))) {
                self.probe_again(&node, &id);
            }
        }
        if context.quorate && (self.forget_service_names() | !self.status.stopped.is_empty()) {
            self.forget_stopped();
            self.create_version(context);
        }
    }

    /// Returns `true` while many resources are removed, and a stop of one is in progress. They then end together,
    /// except those whose new form waits for this.
    fn awaits_many_stops(&self) -> bool {
        let mut orders = self.status.nodes.online().flat_map(|(_, node)| node.pending());
        self.has_one_copy_rules()
            && self.stopping().nth(MAX_SINGLE_ENDS).is_some()
            && orders.any(|(id, _, order)| order.key.name == OperationName::Stop && self.is_stopping(id))
    }

    /// Drops stopped resources from the durable part, for a version that is created anyway.
    pub(crate) fn forget_stopped(&mut self) {
        let stopped = std::mem::take(&mut self.status.stopped);
        self.durable.removed.iter_mut().for_each(|old| old.names.retain(|name| !stopped.contains(name)));
        self.durable.removed.retain(|old| !old.names.is_empty());
    }

    /// Deletes the histories of resources that are neither configured nor running.
    pub(crate) fn drop_removed_histories(&mut self) {
        let known = Arc::clone(&self.definitions);
        let is_over = |history: &History| history.activity() == Activity::Inactive && history.pending.is_empty();
        for node in self.status.nodes.values_mut() {
            node.resources.retain(|id, history| known.resources.contains_key(id.base_name()) || !is_over(history));
        }
        self.status.fenced_for.0.retain(|resource, _| known.resources.contains_key(resource));
        self.drop_removed_marks();
    }
}
