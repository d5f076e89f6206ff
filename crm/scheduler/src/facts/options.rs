//! Cluster options: the configured properties, adjusted to the situation.

use super::sets;
use crate::rule::RuleContext;
use crate::situation::Situation;
pub(crate) use config::{HealthStrategy, NoQuorumPolicy, PlacementStrategy};
use config::{Properties, PropertyOptions, Score};
use std::ops::Deref;

/// Cluster options. Those in [`Properties`] can be read directly.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    /// Configured values, with defaults. Health scores are set as the strategy requires.
    properties: Properties,
    /// `true` if fencing is enabled, and a fence device is available.
    pub fencing_possible: bool,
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
        apply_health_strategy(&mut properties);
        ClusterOptions { fencing_possible: properties.fencing_enabled, quorate: situation.quorate, properties }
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
