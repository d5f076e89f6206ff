//! Metadata of the fence agents in the cluster file. It is read once and in advance: reading it after a node was lost
//! would delay recovery.

use crate::description::Description;
use crate::unfencing::UnfencingMode;
use config::Config;
use resource_agents::{InvocationId, InvocationResult};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

/// Metadata by name of the agent, for the agents in the cluster file.
#[derive(Debug, Default)]
pub(super) struct AgentDescriptions {
    agents: BTreeMap<String, MetadataState>,
}

#[derive(Debug)]
enum MetadataState {
    Reading {
        invocation: InvocationId,
        deadline: Instant,
    },
    Read(Description),
    /// The agent returned no valid metadata.
    Silent,
}

impl AgentDescriptions {
    /// Deletes the entries of unused agents, and of agents without metadata: these may have been installed since.
    pub(super) fn update_agents(&mut self, config: &Config) {
        let used: BTreeSet<&str> = config.devices.values().map(|device| device.agent.as_str()).collect();
        self.agents.retain(|agent, state| used.contains(agent.as_str()) && !matches!(state, MetadataState::Silent));
    }

    /// Returns an agent in this configuration whose metadata was not read yet.
    pub(super) fn next_unread(&self, config: &Config) -> Option<String> {
        let mut agents = config.devices.values().map(|device| &device.agent);
        agents.find(|agent| !self.agents.contains_key(*agent)).cloned()
    }

    /// Records that the metadata of an agent is being read.
    pub(super) fn mark_reading(&mut self, agent: String, invocation: InvocationId, deadline: Instant) {
        self.agents.insert(agent, MetadataState::Reading { invocation, deadline });
    }

    /// Handles the result of an invocation. Returns `false` if the invocation did not read metadata.
    pub(super) fn handle_result(&mut self, answer: InvocationId, finished: &InvocationResult) -> bool {
        let asked = |state: &&mut MetadataState| matches!(state, MetadataState::Reading { invocation: id, .. } if *id == answer);
        let Some(state) = self.agents.values_mut().find(asked) else { return false };
        *state = Description::from_output(finished).map_or(MetadataState::Silent, MetadataState::Read);
        true
    }

    /// Returns the invocations that read metadata and have timed out.
    pub(super) fn expired_invocations(&self, now: Instant) -> Vec<InvocationId> {
        let overdue = self.agents.values().filter_map(|state| match state {
            MetadataState::Reading { invocation, deadline } if *deadline <= now => Some(*invocation),
            MetadataState::Reading { .. } | MetadataState::Read(_) | MetadataState::Silent => None,
        });
        overdue.collect()
    }

    pub(super) fn deadline(&self) -> Option<Instant> {
        let deadlines = self.agents.values().filter_map(|state| match state {
            MetadataState::Reading { deadline, .. } => Some(*deadline),
            MetadataState::Read(_) | MetadataState::Silent => None,
        });
        deadlines.min()
    }

    /// Returns `false` while the metadata of the agent is being read.
    pub(super) fn is_settled(&self, agent: &str) -> bool {
        !matches!(self.agents.get(agent), Some(MetadataState::Reading { .. }))
    }

    pub(super) fn get(&self, agent: &str) -> Option<&Description> {
        match self.agents.get(agent) {
            Some(MetadataState::Read(description)) => Some(description),
            Some(MetadataState::Reading { .. } | MetadataState::Silent) | None => None,
        }
    }

    /// Schedules missing metadata to be read again: its absence may have failed a call, or the agent works only now.
    pub(super) fn retry_missing(&mut self, agent: &str) {
        if matches!(self.agents.get(agent), Some(MetadataState::Silent)) {
            self.agents.remove(agent);
        }
    }

    /// Returns the unfencing mode of each agent, unless its metadata is being read. `None`: not needed, or not known.
    pub(super) fn unfencing_modes(&self) -> impl Iterator<Item = (&str, Option<UnfencingMode>)> {
        self.agents.iter().filter_map(|(agent, state)| match state {
            MetadataState::Reading { .. } => None,
            MetadataState::Read(description) => Some((agent.as_str(), description.automatic_on)),
            MetadataState::Silent => Some((agent.as_str(), None)),
        })
    }
}
