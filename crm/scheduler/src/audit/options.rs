//! Cluster options that the audit needs.

use super::setting;
use crate::rule::RuleContext;
use crate::situation::Situation;
use config::{NoQuorumPolicy, Options as _, Properties, PropertyOptions};

#[derive(Clone, Copy, Debug)]
pub(super) struct AuditOptions {
    /// `true` if fencing is enabled.
    pub(super) fencing: bool,
    /// `true` if nodes without a status count as unclean.
    pub(super) startup_fencing: bool,
    /// Policy for a partition without quorum.
    pub(super) policy: NoQuorumPolicy,
    /// `true` if the whole cluster is in maintenance mode.
    pub(super) maintenance: bool,
    /// `true` if all resources must be stopped.
    pub(super) stop_all: bool,
}

impl AuditOptions {
    pub(super) fn from_situation(situation: &Situation) -> AuditOptions {
        let context = RuleContext { now_ms: situation.now_ms, ..RuleContext::default() };
        let mut configured = PropertyOptions::default();
        let sets = setting::active_sets(&situation.configuration.properties, &context);
        sets.into_iter().for_each(|set| configured.fill(&set.values));
        let properties = Properties::from(&configured);
        AuditOptions {
            fencing: properties.fencing_enabled,
            startup_fencing: properties.startup_fencing,
            policy: properties.no_quorum_policy,
            maintenance: properties.maintenance_mode,
            stop_all: properties.stop_all_resources,
        }
    }
}
