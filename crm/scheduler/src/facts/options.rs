//! Cluster options: the configured properties, adjusted to the situation.

use super::sets;
use crate::rule::RuleContext;
use crate::situation::Situation;
use crate::word;
pub(crate) use config::{HealthStrategy, NoQuorumPolicy, PlacementStrategy};
use config::{OPERATION_TIMEOUT, Properties, PropertyOptions, Score};
use std::ops::Deref;

/// Cluster options. Those in [`Properties`] can be read directly.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    /// Configured values, with defaults. `no_quorum_policy` is `Stop` instead of `Fence` if fencing is disabled or
    /// there never was quorum, and health scores are set as the strategy requires.
    properties: Properties,
    /// `true` if fencing is enabled, and a fence device or watchdog is available.
    pub fencing_possible: bool,
    /// Default timeout of an operation, in milliseconds.
    pub action_timeout_ms: u64,
    /// `default-resource-stickiness`, from configurations of older versions.
    pub default_stickiness: Option<Score>,
    /// `true` if the partition is quorate.
    pub quorate: bool,
}

impl Deref for ClusterOptions {
    type Target = Properties;
    fn deref(&self) -> &Properties {
        &self.properties
    }
}

impl ClusterOptions {
    /// Reads the options of a configuration. `fencing_possible` only shows whether fencing is enabled, until the
    /// resources are known and can be checked for devices.
    #[must_use]
    pub(crate) fn read(situation: &Situation, warnings: &mut Vec<String>) -> ClusterOptions {
        let context = RuleContext { now_ms: situation.now_ms, ..RuleContext::default() };
        let sets = &situation.configuration.properties;
        let mut options = PropertyOptions::default();
        sets::add_options(&mut options, sets, &context);
        for value in sets.iter().flat_map(|set| &set.values.refused) {
            warnings.push(format!(
                "cluster option {} has the invalid value {:?}: using the default",
                value.name,
                value.value.as_deref().unwrap_or_default()
            ));
        }
        let mut properties = Properties::from(&options);
        if properties.no_quorum_policy == NoQuorumPolicy::Fence {
            if !properties.fencing_enabled {
                warnings
                    .push("no-quorum-policy is fence, but fencing is disabled: resources are stopped instead".into());
            }
            // A partition that never had quorum cannot have lost it.
            if !properties.fencing_enabled || situation.never_quorate {
                properties.no_quorum_policy = NoQuorumPolicy::Stop;
            }
        }
        apply_health_strategy(&mut properties);
        let timeout =
            options.other("default-action-timeout").and_then(word::parse_interval).unwrap_or(OPERATION_TIMEOUT);
        ClusterOptions {
            fencing_possible: properties.fencing_enabled,
            action_timeout_ms: config::to_millis(timeout),
            default_stickiness: options.other("default-resource-stickiness").and_then(word::parse_score),
            quorate: situation.quorate,
            properties,
        }
    }

    /// Returns `true` if nodes with a watchdog can be relied on to reset themselves in time.
    pub(crate) fn trusts_watchdogs(&self) -> bool {
        self.have_watchdog && word::parse_interval_ms(&self.fencing_watchdog_timeout) != Some(0)
    }
}

/// Sets the scores of the health colours, unless the strategy leaves them to the configuration.
fn apply_health_strategy(properties: &mut Properties) {
    let fixed = match properties.node_health_strategy {
        HealthStrategy::None | HealthStrategy::MigrateOnRed => Score::ZERO,
        HealthStrategy::OnlyGreen => Score::NEVER,
        HealthStrategy::Progressive | HealthStrategy::Custom => return,
    };
    properties.node_health_green = Score::ZERO;
    properties.node_health_yellow = fixed;
    properties.node_health_red = Score::NEVER;
}
