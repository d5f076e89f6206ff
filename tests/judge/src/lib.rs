//! Laws that compare the answers of paceline with what really happened. The simulated world and `cargo xtask chaos`
//! observe their services, and pass both to these functions.

use api::control::Preview;
use api::incident::Incident;
use std::ops::RangeInclusive;

/// Result of a law. The error has its name, and a description.
pub type Verdict = Result<(), (&'static str, String)>;

fn require(holds: bool, law: &'static str, text: impl FnOnce() -> String) -> Verdict {
    if holds { Ok(()) } else { Err((law, text())) }
}

/// Service as it really runs, and as the operator wants it.
#[derive(Clone, Debug, Default)]
pub struct Service {
    /// Name of the primitive.
    pub name: &'static str,
    /// Node of each running instance.
    pub nodes: Vec<&'static str>,
    /// Nodes of the promoted instances; `None` unless the service is promotable.
    pub promoted: Option<Vec<&'static str>>,
    /// Number of instances that should run.
    pub wanted: usize,
    /// `true` if an instance runs with another definition than that of the cluster file.
    pub is_outdated: bool,
    /// `true` if all instances were started after the last command.
    pub is_fresh: bool,
}

impl Service {
    /// Returns the nodes on which clients can use the service.
    #[must_use]
    pub fn serving(&self) -> &[&'static str] {
        self.promoted.as_ref().unwrap_or(&self.nodes)
    }

    /// Returns `true` if clients should be able to use the service, and cannot.
    #[must_use]
    pub fn is_down(&self) -> bool {
        self.wanted > 0 && self.serving().is_empty()
    }

    /// Returns `true` if the service runs in the wanted number and role.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.nodes.len() >= self.wanted && !self.is_down()
    }
}

/// Checks an OK of `health`. `risks` are the texts of the risks in the status.
///
/// # Errors
/// Fails if a service lacks an instance or its role, or a risk is open.
pub fn health_is_ok_only_if_all_runs(services: &[Service], risks: &[&str]) -> Verdict {
    let wrong = services.iter().find(|it| !it.is_complete());
    require(wrong.is_none() && risks.is_empty(), "health_is_ok_only_if_all_runs", || format!("{wrong:?} {risks:?}"))
}

/// Checks the `problems` that `health` reports a minute after everything was repaired.
///
/// # Errors
/// Fails if there are any.
pub fn health_recovers(problems: &[&str]) -> Verdict {
    require(problems.is_empty(), "health_recovers", || problems.join("; "))
}

/// State that a command requests of a service.
#[derive(Clone, Copy, Debug)]
pub enum Request<'a> {
    /// Clients can use the service.
    Runs,
    /// The service runs as the cluster file says, unless it is disabled. With `true`, in the wanted number too.
    AsDefined(bool),
    /// All instances have restarted.
    Restarted,
    /// Clients can use the service on this node.
    On(&'a str),
    /// No instance runs on this node.
    NotOn(&'a str),
    /// No instance runs.
    Stopped,
}

/// Checks a service after `--wait` has returned 0.
///
/// # Errors
/// Fails unless it has the requested state.
pub fn wait_succeeds_only_in_the_requested_state(request: Request<'_>, service: &Service) -> Verdict {
    let is_reached = match request {
        Request::Runs => !service.serving().is_empty(),
        Request::AsDefined(_) if service.wanted == 0 => true,
        Request::AsDefined(is_counted) => {
            !service.is_down() && !service.is_outdated && (service.is_complete() || !is_counted)
        }
        Request::Restarted => service.is_fresh && !service.serving().is_empty(),
        Request::On(node) => service.serving().contains(&node),
        Request::NotOn(node) => !service.nodes.contains(&node),
        Request::Stopped => service.nodes.is_empty(),
    };
    require(is_reached, "wait_succeeds_only_in_the_requested_state", || format!("{request:?}: {service:?}"))
}

/// Call of an agent: operation, primitive and node.
pub type Call = [String; 3];

/// Compares a preview with the calls that have followed its command until the cluster was at rest, without a fault.
/// Monitors and notifications change nothing, and do not count.
///
/// # Errors
/// Fails if they differ for a resource, and the preview does not say that they may.
pub fn a_preview_lists_its_actions(preview: &Preview, calls: &[Call]) -> Verdict {
    let listed = preview.actions.iter().filter_map(|it| it.call.as_ref());
    let listed = listed.map(|it| [&it.operation, it.resource.base_name(), it.node.as_str()].map(str::to_owned));
    let [listed, done] = [listed.collect(), calls.to_vec()].map(|mut all: Vec<Call>| {
        all.retain(|[operation, name, _]| {
            !["monitor", "notify"].contains(&&**operation) && !preview.unscored.contains(&**name)
        });
        all.iter_mut().filter(|_| !preview.unscored.is_empty()).for_each(|[.., node]| node.clear());
        all.sort();
        all.iter().map(|it| it.join(" ")).collect::<Vec<_>>()
    });
    require(listed == done || !preview.unknown.is_empty(), "a_preview_lists_its_actions", || {
        format!("listed {listed:?}, done {done:?}")
    })
}

/// Period in which a service was really down. Times are milliseconds since 1970, with the allowed error.
#[derive(Clone, Debug)]
pub struct Downtime {
    /// Name of the primitive.
    pub service: &'static str,
    /// Start of the period.
    pub begin: RangeInclusive<u64>,
    /// End of the period; `None` while it lasts.
    pub end: Option<RangeInclusive<u64>>,
    /// `true` if a fault has caused or prolonged it. A planned interruption need not be reported.
    pub is_outage: bool,
}

/// Compares the real downtimes with the incidents of a node, from the time `since` on. `metric` returns the number and
/// the milliseconds of all outages of a service in the metrics of that node.
///
/// # Errors
/// Fails if an outage is missing, is invented, or has wrong times.
pub fn each_outage_is_reported(
    real: &[Downtime],
    since: u64,
    incidents: &[Incident],
    metric: impl Fn(&str) -> (u64, u64),
) -> Verdict {
    const LAW: &str = "each_outage_is_reported";
    let all = incidents.iter().flat_map(|incident| {
        incident.outages.iter().map(|it| (it.service.as_str(), incident.wall_ms + it.after_ms, it.down_ms))
    });
    let all: Vec<(&str, u64, Option<u64>)> = all.collect();
    let is_same = |real: &Downtime, &(service, begin, took): &(&str, u64, Option<u64>)| {
        let has_same_end =
            real.end.as_ref().map_or(took.is_none(), |end| took.is_some_and(|it| end.contains(&(begin + it))));
        real.service == service && real.begin.contains(&begin) && has_same_end
    };
    let describe = |what: String, service| {
        let reported = Vec::from_iter(all.iter().filter(|it| it.0 == service && it.1 >= since));
        format!(
            "{what}; reported {reported:?}; real {:?}",
            Vec::from_iter(real.iter().filter(|it| it.service == service))
        )
    };
    for one in real.iter().filter(|it| it.is_outage && *it.begin.start() >= since) {
        // No monitor can find an outage that begins and ends between its runs. The incident must name the period.
        let is_named = incidents.iter().flat_map(Incident::possible_outages).any(|(service, period)| {
            let ends_within = |end: &RangeInclusive<u64>| *end.start() <= period.end && period.start <= *end.end();
            service.as_str() == one.service
                && period.start <= *one.begin.end()
                && one.end.as_ref().is_some_and(ends_within)
        });
        require(is_named || all.iter().any(|it| is_same(one, it)), LAW, || {
            describe(format!("missing {:?}", one.begin), one.service)
        })?;
    }
    for one in all.iter().filter(|it| it.1 >= since) {
        require(real.iter().any(|it| is_same(it, one)), LAW, || describe(format!("invented {}", one.1), one.0))?;
        let ended = all.iter().filter(|it| it.0 == one.0).filter_map(|it| it.2);
        let sum = (ended.clone().count() as u64, ended.sum());
        require(metric(one.0) == sum, LAW, || {
            format!("metrics of {}: {:?}; incidents: {sum:?}", one.0, metric(one.0))
        })?;
    }
    Ok(())
}

/// Message of an alert about a problem.
#[derive(Clone, Debug)]
pub struct Message {
    /// Key of the problem.
    pub key: String,
    /// `false` for the message about its end.
    pub is_open: bool,
    /// Time of the message, milliseconds since 1970.
    pub wall_ms: u64,
}

/// Time after an outage in which its message must come, in milliseconds.
pub const MESSAGE_TIME_MS: u64 = 45_000;

/// Length from which an outage needs a message, in milliseconds.
const LONG_OUTAGE_MS: u64 = 5000;

/// Checks the messages of an alert after everything was repaired. Only outages from the time `since` on count.
///
/// # Errors
/// Fails if a problem is still open, or if none was open during an outage of more than a few seconds or soon after it.
pub fn each_outage_has_a_message_and_each_is_resolved(real: &[Downtime], since: u64, messages: &[Message]) -> Verdict {
    const LAW: &str = "each_outage_has_a_message_and_each_is_resolved";
    // Each message covers the time until its problem is resolved.
    let mut periods = Vec::new();
    for (at, it) in messages.iter().enumerate() {
        let end = messages[at..].iter().find(|end| end.key == it.key && !end.is_open);
        periods.push((it.wall_ms, end.ok_or_else(|| (LAW, format!("{it:?} was not resolved")))?.wall_ms));
    }
    for it in real.iter().filter(|it| it.is_outage && *it.begin.start() >= since) {
        let Some(end) = it.end.as_ref().filter(|end| end.start().saturating_sub(*it.begin.end()) > LONG_OUTAGE_MS)
        else {
            continue;
        };
        let is_covered =
            periods.iter().any(|(from, to)| *from <= end.end() + MESSAGE_TIME_MS && to >= it.begin.start());
        require(is_covered, LAW, || format!("{it:?} has no message: {messages:?}"))?;
    }
    Ok(())
}
