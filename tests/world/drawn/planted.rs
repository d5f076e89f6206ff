//! Injected bugs in worlds with random cluster files. The simulated agents behave as if the cluster had treated them
//! wrongly, and a law must detect it.

use crate::mutation::Mutation;
use cluster_files::{Action, Call, Instance};

/// Changes a call as the injected bug requires.
pub(super) fn distort_call(mutation: Option<Mutation>, call: &mut Call) {
    match (mutation, call.action) {
        (Some(Mutation::DropsParameter), Action::Stop) => drop(call.params.remove("colour")),
        (Some(Mutation::ForgetsTimeout), Action::Stop) => call.timeout_ms = Some(20_000),
        (Some(Mutation::ForgetsMonitor), Action::Monitor) if call.interval_ms == Some(3_000) => {
            call.action = Action::Notify;
        }
        (Some(Mutation::IgnoresOrder), Action::Start) => call.others = Some(Vec::new()),
        (Some(Mutation::ForgetsInstance), Action::Stop) if call.place.number > 0 => {
            call.place.number = 0;
            call.found = None;
        }
        _ => {}
    }
}

/// Returns the restart of a service without a cause, in calls of its agent.
pub(super) fn needless_restart(instance: &Instance, now_ms: u64) -> [Call; 2] {
    let call = |action, found| Call {
        place: instance.place.clone(),
        resource: instance.place.service.clone(),
        action,
        interval_ms: None,
        timeout_ms: None,
        params: instance.params.clone(),
        source: None,
        began_ms: now_ms,
        ended_ms: Some(now_ms),
        found,
        others: None,
    };
    [call(Action::Stop, Some(instance.clone())), call(Action::Start, None)]
}
