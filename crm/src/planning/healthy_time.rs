//! Rule for the success of a start: the service has stayed healthy for `min-healthy-time`, and a monitor has run at the
//! end of this time. Roll-outs, `--wait` and `status` use it. Dependent resources and failovers do not wait for it.

use config::Role;
use scheduler::facts::Facts;
use scheduler::facts::timeout::timeout_ms;
use scheduler::index::ResourceIx;
use std::time::Duration;

/// Default of `min-healthy-time`, as in Nomad.
const MIN_HEALTHY_TIME: Duration = Duration::from_secs(10);

/// Time in milliseconds for the result of the last monitor.
const MONITOR_MS: u64 = 1_000;

/// Returns the `min-healthy-time` of a primitive; `None` if it is zero.
pub(super) fn min_healthy_time(facts: &Facts<'_>, part: ResourceIx) -> Option<Duration> {
    Some(facts[part].meta_attributes.min_healthy_time.unwrap_or(MIN_HEALTHY_TIME)).filter(|it| !it.is_zero())
}

/// Returns the time after which a start without a failure has succeeded, for all primitives of a resource.
pub(crate) fn min_healthy_ms(facts: &Facts<'_>, resource: ResourceIx) -> u64 {
    let of_part = |&part: &ResourceIx| {
        let monitors = facts[part].operations.iter().filter(|it| it.is_enabled() && it.is_recurring_monitor());
        let monitors = monitors.filter(|it| !matches!(it.options.role, Some(Role::Stopped | Role::Promoted)));
        // The default also covers tolerated failures, each of which can be a timeout.
        let is_default = facts[part].meta_attributes.min_healthy_time.is_none();
        let tolerated = u64::from(facts[part].meta.tolerated_failures.filter(|_| is_default).unwrap_or(0));
        let delay = |ms: u64| ms.saturating_add(timeout_ms(facts, part, "monitor", ms)).saturating_mul(tolerated);
        let late_ms = monitors.map(|it| delay(it.interval_ms())).min().unwrap_or(0);
        Some(late_ms.saturating_add(config::to_millis(min_healthy_time(facts, part)?) + MONITOR_MS))
    };
    facts.primitives(resource).iter().filter_map(of_part).max().unwrap_or(0)
}
