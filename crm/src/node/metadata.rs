//! Metadata of the OCF agents in the cluster file. Each node reads it in advance, and reports the recommended settings
//! to the cluster.

use super::{Effect, InvocationKey, Member};
use cib::{Cib, CibChange};
use config::{AgentRef, Config};
use resource_agents::{Advice, Exit, InvocationId, InvocationResult, Metadata, ocf};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

/// Maximum number of agents queried at once. Most are shell scripts that read several others.
const MAX_QUERIES: usize = 4;

/// Agent metadata known to this node.
#[derive(Debug, Default)]
pub(crate) struct AgentMetadata {
    ocf_root: PathBuf,
    /// Cluster file and view of the last update.
    known: Option<(Arc<Config>, Option<u64>)>,
    /// Agents whose metadata must be read.
    unread: BTreeSet<AgentRef>,
    asked: BTreeMap<InvocationId, AgentRef>,
    read: BTreeMap<AgentRef, Option<Advice>>,
    /// Agents whose metadata may be missing in the CIB.
    unlogged: BTreeSet<AgentRef>,
    last_invocation: u64,
}

impl AgentMetadata {
    pub(crate) fn new(ocf_root: PathBuf) -> AgentMetadata {
        AgentMetadata { ocf_root, ..AgentMetadata::default() }
    }

    /// Updates the list of agents to query. With a new cluster file, agents that returned no metadata are queried
    /// again: they may have been installed since. In a new view, known metadata is compared with the CIB again.
    fn update(&mut self, cib: &Cib, view: Option<u64>) {
        let known = self.known.as_ref();
        let same_file = known.is_some_and(|(config, _)| Arc::ptr_eq(config, &cib.config));
        if same_file && known.is_some_and(|(_, known)| *known == view) {
            return;
        }
        self.known = Some((Arc::clone(&cib.config), view));
        if !same_file {
            self.read.retain(|_, advice| advice.is_some());
            let is_unread =
                |agent: &&AgentRef| !self.read.contains_key(agent) && !self.asked.values().any(|it| it == *agent);
            self.unread.extend(cib.definitions.ocf_agents().into_iter().filter(is_unread).cloned());
        }
        self.unlogged = self.read.keys().cloned().collect();
    }

    /// Queries an agent again whose file may have changed. The result of a running query no longer counts.
    pub(crate) fn on_agent_changed(&mut self, agent: AgentRef) {
        self.asked.retain(|_, asked| *asked != agent);
        self.unread.insert(agent);
    }

    /// Stores the metadata that an agent returned.
    pub(crate) fn record_metadata(&mut self, invocation: InvocationId, finished: &InvocationResult) {
        let Some(agent) = self.asked.remove(&invocation) else { return };
        let printed = Some(&finished.stdout).filter(|_| finished.exit == Exit::Code(0));
        let metadata = printed.and_then(|printed| Metadata::parse(printed).ok());
        self.read.insert(agent.clone(), metadata.map(|metadata| Advice::from_metadata(&metadata)));
        self.unlogged.insert(agent);
    }

    /// Queries agents of the cluster file that were not queried yet, and reports the results to the cluster.
    pub(crate) fn read(&mut self, member: &mut Member) {
        let view = member.controller.synced().map(|synced| synced.view.ring.number);
        self.update(member.controller.cib(), view);
        while self.asked.len() < MAX_QUERIES
            && let Some(agent) = self.unread.pop_first()
        {
            let AgentRef::Ocf { provider, kind } = &agent else { continue };
            let invocation = ocf::meta_data_invocation(&self.ocf_root, provider, kind);
            self.last_invocation += 1;
            let id = InvocationId(self.last_invocation);
            self.asked.insert(id, agent);
            member.effects.push(Effect::Start { key: InvocationKey::Metadata(id), invocation });
        }
        if view.is_none() {
            return;
        }
        for agent in std::mem::take(&mut self.unlogged) {
            let Some(advice) = self.read.get(&agent) else { continue };
            let cib = member.cib();
            if cib.status.advice.is_new(&cib.definitions, &member.me, &agent, advice.as_ref()) {
                member.controller.submit_change(CibChange::Advised { agent, advice: advice.clone() });
            }
        }
    }
}
