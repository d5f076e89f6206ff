//! Calls that agents must get for a service: parameters, timeouts and monitors.

use crate::call::{Action, Call, RELOADABLE};
use crate::intent::{Agent, Intent, Operation, Role, Service, Unit};
use std::collections::BTreeMap;

/// Timeout of operations that neither the file nor the agent sets, in milliseconds.
const DEFAULT_TIMEOUT: u64 = 20_000;

/// Timeouts and monitor interval in [`crate::METADATA`], in milliseconds.
const ADVISED: [(Action, u64); 5] = [
    (Action::Start, 25_000),
    (Action::Stop, 26_000),
    (Action::MigrateTo, 27_000),
    (Action::MigrateFrom, 28_000),
    (Action::Reload, 29_000),
];
const ADVISED_INTERVAL: u64 = 3_000;

/// Timeout for operations of systemd units, in milliseconds.
const UNIT_TIMEOUT: u64 = 100_000;

/// Monitor interval of services without an agent, in milliseconds.
const SERVICE_INTERVAL: u64 = 10_000;

impl Service {
    /// Returns all parameters that the agent must receive for an operation.
    #[must_use]
    pub fn expected_params(&self, action: Action, interval_ms: u64) -> BTreeMap<String, String> {
        if matches!(self.agent, Agent::Unit | Agent::Address) {
            return BTreeMap::new();
        }
        let mut params = self.params.clone();
        params.insert("id".to_owned(), self.id.clone());
        if self.agent.has_params() {
            params.extend(self.operation(action, interval_ms).into_iter().flat_map(|it| it.params.clone()));
        }
        params
    }

    /// Returns all parameters that the agent must receive in a call, which may be for a running instance.
    #[must_use]
    pub fn params_of_call(&self, call: &Call, interval_ms: u64) -> BTreeMap<String, String> {
        let of_file = self.expected_params(call.action, interval_ms);
        let Some(found) = &call.found else { return of_file };
        let mut params = found.params.clone();
        match call.action {
            Action::Start | Action::MigrateFrom | Action::Reload => return of_file,
            Action::Stop | Action::Demote | Action::MigrateTo => {}
            // A check by the daemon does not use the environment of the service.
            _ if !self.agent.has_params() => return call.params.clone(),
            // These may run before or after a reload.
            Action::Monitor | Action::Promote | Action::Notify
                if call.params.get(RELOADABLE) == of_file.get(RELOADABLE) =>
            {
                params.remove(RELOADABLE);
                params.extend(of_file.get_key_value(RELOADABLE).map(|(name, value)| (name.clone(), value.clone())));
            }
            Action::Monitor | Action::Promote | Action::Notify => {}
        }
        let own = self.operation(call.action, interval_ms).filter(|_| self.agent.has_params());
        params.extend(own.into_iter().flat_map(|it| it.params.clone()));
        params
    }

    fn operation(&self, action: Action, interval_ms: u64) -> Option<&Operation> {
        // The monitor for promoted instances that the cluster adds is 1 ms longer.
        let same = |it: &&Operation| {
            let interval = it.interval_ms.unwrap_or_default();
            it.action == action && (interval == interval_ms || (interval > 0 && interval + 1 == interval_ms))
        };
        self.operations.iter().find(same)
    }

    /// Returns the timeout of an operation in milliseconds.
    #[must_use]
    pub fn timeout_ms(&self, intent: &Intent, action: Action, interval_ms: u64) -> u64 {
        // Probes have the timeout of the most frequent monitor.
        let monitors = self.operations.iter().filter(|operation| operation.interval_ms.is_some());
        let probed = (action == Action::Monitor && interval_ms == 0).then(|| monitors.min_by_key(|it| it.interval_ms));
        let own = self.operation(action, interval_ms).or(probed.flatten()).and_then(|operation| operation.timeout_ms);
        let advised = match self.agent {
            Agent::Ocf => ADVISED.iter().find(|(of, _)| *of == action).map(|(_, timeout)| *timeout),
            Agent::Unit => Some(UNIT_TIMEOUT),
            _ => None,
        };
        own.or(intent.timeout_ms).or(advised).unwrap_or(DEFAULT_TIMEOUT)
    }

    /// Returns the intervals of the monitors in this role, in milliseconds.
    #[must_use]
    pub fn monitor_intervals(&self, unit: &Unit, role: Role) -> Vec<u64> {
        let own = self.operations.iter().filter_map(|operation| Some((operation.interval_ms?, operation.role)));
        let mut monitors: Vec<(u64, Option<Role>)> = own.collect();
        if monitors.is_empty() {
            monitors.extend(match self.agent {
                Agent::Ocf => Some((ADVISED_INTERVAL, None)),
                Agent::Commands => None,
                _ => Some((SERVICE_INTERVAL, None)),
            });
        }
        if !unit.is_promotable() {
            return monitors.into_iter().map(|(interval, _)| interval).collect();
        }
        // Monitors without a role apply to unpromoted instances. If none has a role, the most frequent one also applies
        // to promoted instances, with an interval that is 1 ms longer.
        if let Some(shortest) = monitors.iter().map(|(interval, _)| *interval).min()
            && monitors.iter().all(|(_, role)| role.is_none())
        {
            monitors.push((shortest + 1, Some(Role::Promoted)));
        }
        let of_role = monitors.into_iter().filter(|(_, of)| of.unwrap_or(Role::Started) == role);
        of_role.map(|(interval, _)| interval).collect()
    }
}
