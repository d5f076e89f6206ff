//! Parts of a CIB by topic. Each borrows only the fields that its topic needs, and has its methods in the modules of
//! that topic. [`Cib`] itself has the changes that concern several parts.
//!
//! The fields stay in [`Durable`] and [`Status`], because members compare the checksums of their JSON.

use crate::{AgentAdvice, Cib, Definitions, Durable, FencingCauses, FencingStatus, JobState, Losses, Nodes, Status};
use api::ForcedQuorum;
use config::{Config, JobId, NodeId, Overrides};
use membership::{ArbiterReplies, VoterRoll};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Nodes and resources, with their settings and states. All other parts read them.
#[derive(Clone, Copy, Debug)]
pub struct Cluster<'c> {
    pub(crate) config: &'c Arc<Config>,
    pub(crate) definitions: &'c Definitions,
    pub(crate) overrides: &'c Overrides,
    pub(crate) nodes: &'c Nodes,
    pub(crate) advice: &'c AgentAdvice,
    pub(crate) by_rules: &'c crate::UnmanagedByRules,
}

/// Votes of nodes and arbiters.
#[derive(Clone, Copy, Debug)]
pub struct Votes<'c> {
    pub(crate) cluster: Cluster<'c>,
    pub(crate) roll: &'c Option<VoterRoll>,
    pub(crate) forced: &'c Option<ForcedQuorum>,
    pub(crate) blank: &'c BTreeSet<NodeId>,
    pub(crate) arbiter_replies: &'c ArbiterReplies,
    pub(crate) had_quorum: bool,
}

/// Fencing requests, devices and earlier fencings.
#[derive(Clone, Copy, Debug)]
pub struct Fencing<'c, S = &'c FencingStatus> {
    pub(crate) cluster: Cluster<'c>,
    pub(crate) votes: Votes<'c>,
    pub(crate) status: S,
    pub(crate) stored: &'c fencing::History,
    pub(crate) guarded: &'c BTreeSet<NodeId>,
    pub(crate) fenced_for: &'c FencingCauses,
    pub(crate) losses: &'c BTreeMap<NodeId, Losses>,
}

/// [`Fencing`] that can change its status, and nothing else.
pub(crate) type FencingMut<'c> = Fencing<'c, &'c mut FencingStatus>;

impl FencingMut<'_> {
    pub(crate) fn read(&self) -> Fencing<'_> {
        let Fencing { cluster, votes, stored, guarded, fenced_for, losses, .. } = *self;
        Fencing { cluster, votes, status: &*self.status, stored, guarded, fenced_for, losses }
    }
}

/// Runs of jobs.
#[derive(Clone, Copy, Debug)]
pub struct Jobs<'c> {
    pub(crate) cluster: Cluster<'c>,
    pub(crate) votes: Votes<'c>,
    pub(crate) jobs: &'c BTreeMap<JobId, JobState>,
    pub(crate) reboots: &'c api::Reboots,
    pub(crate) roll_outs: &'c crate::RollOuts,
}

impl Cib {
    /// Returns the nodes and resources.
    #[must_use]
    pub fn cluster(&self) -> Cluster<'_> {
        let Cib { config, definitions, durable, status: Status { nodes, advice, by_rules, .. }, .. } = self;
        Cluster { config, definitions, overrides: &durable.overrides, nodes, advice, by_rules }
    }

    /// Returns the votes.
    #[must_use]
    pub fn votes(&self) -> Votes<'_> {
        let (Durable { roll, forced, .. }, Status { blank, arbiter_replies, .. }) = (&self.durable, &self.status);
        Votes { cluster: self.cluster(), roll, forced, blank, arbiter_replies, had_quorum: self.status.had_quorum }
    }

    /// Returns the state of fencing.
    #[must_use]
    pub fn fencing(&self) -> Fencing<'_> {
        let Status { fencing: status, fenced_for, losses, .. } = &self.status;
        let Durable { fencings: stored, guarded, .. } = &self.durable;
        Fencing { cluster: self.cluster(), votes: self.votes(), status, stored, guarded, fenced_for, losses }
    }

    /// Like [`Cib::fencing`]. It cannot use the methods above, which borrow the whole CIB.
    pub(crate) fn fencing_mut(&mut self) -> FencingMut<'_> {
        let Durable { overrides, roll, forced, fencings: stored, guarded, .. } = &self.durable;
        let Status { nodes, advice, by_rules, blank, arbiter_replies, fenced_for, losses, fencing, had_quorum, .. } =
            &mut self.status;
        let cluster =
            Cluster { config: &self.config, definitions: &self.definitions, overrides, nodes, advice, by_rules };
        let votes = Votes { cluster, roll, forced, blank, arbiter_replies, had_quorum: *had_quorum };
        Fencing { cluster, votes, status: fencing, stored, guarded, fenced_for, losses }
    }

    /// Returns the runs of jobs.
    #[must_use]
    pub fn jobs(&self) -> Jobs<'_> {
        let Durable { jobs, reboots, roll_outs, .. } = &self.durable;
        Jobs { cluster: self.cluster(), votes: self.votes(), jobs, reboots, roll_outs }
    }
}
