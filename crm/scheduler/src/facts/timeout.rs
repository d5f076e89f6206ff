//! Timeouts of agent operations, configured or not.

use super::Facts;
use super::operation::{milliseconds, options};
use super::resource::Resource;
use crate::index::ResourceIx;

/// Returns the timeout of an operation, configured or not. Fence devices have their own parameter for the timeout of
/// starts and monitors.
#[must_use]
pub fn timeout_ms(facts: &Facts<'_>, resource: ResourceIx, name: &str, interval_ms: u64) -> u64 {
    let options = options(facts, resource, name, interval_ms);
    let resource = &facts[resource];
    let device = resource.fence_device && matches!(name, "start" | "monitor");
    let own = if device { resource.params.get("pcmk_monitor_timeout") } else { None };
    let written = || options.timeout.and_then(|timeout| u64::try_from(timeout.as_millis()).ok());
    let timeout = own.map_or_else(written, |own| milliseconds(own));
    timeout
        .unwrap_or_else(|| config::to_millis(config::OPERATION_TIMEOUT).max(advised_timeout_ms(facts, resource, name)))
}

fn advised_timeout_ms(facts: &Facts<'_>, resource: &Resource<'_>, name: &str) -> u64 {
    let all = &facts.situation.configuration.advised_timeouts;
    let found = resource.agent.as_deref().and_then(|agent| all.binary_search_by(|it| it.agent.cmp(agent)).ok());
    found.and_then(|at| all[at].timeouts.get(name)).copied().unwrap_or(0)
}
