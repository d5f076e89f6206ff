//! Queues of all resources. Most only wait for their next monitor. These are sorted by its time, so that the cost of a
//! step does not grow with their number.

use super::queue::Queue;
use config::ResourceId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Queues of resources with running, waiting or recurring operations. Each is in `active` or in `timers`.
#[derive(Debug, Default)]
pub(super) struct Queues {
    all: BTreeMap<ResourceId, Queue>,
    /// Resources with an order or a running invocation, and those that this step may have changed.
    active: BTreeSet<ResourceId>,
    /// The other resources, by the time and the interval of their next monitor.
    timers: BTreeSet<((Instant, Duration), ResourceId)>,
}

impl Queues {
    pub(super) fn all(&self) -> &BTreeMap<ResourceId, Queue> {
        &self.all
    }

    /// Returns the queue of a resource for a change, and creates it if it is missing.
    pub(super) fn open(&mut self, resource: &ResourceId) -> &mut Queue {
        let queue = self.all.entry(resource.clone()).or_default();
        if self.active.insert(resource.clone())
            && let Some(timer) = queue.timer()
        {
            self.timers.remove(&(timer, resource.clone()));
        }
        queue
    }

    /// Returns the queues that may have the next invocation. These include all that have an order.
    pub(super) fn candidates(&self) -> impl Iterator<Item = (&ResourceId, &Queue)> {
        self.active.iter().chain(self.timers.first().map(|(_, name)| name)).map(|name| (name, &self.all[name]))
    }

    /// Removes empty queues, and sets the timers of those that only wait for a monitor.
    pub(super) fn finish_step(&mut self) {
        self.active.retain(|name| {
            let queue = &self.all[name];
            match queue.timer() {
                Some(timer) => _ = self.timers.insert((timer, name.clone())),
                None if queue.is_idle() => _ = self.all.remove(name),
                None => return true,
            }
            false
        });
    }
}
