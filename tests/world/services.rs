//! The services that really run on a node, and the behaviour of agents. Checks use this state, not the CIB.
//!
//! Resources are inline commands such as `svc start web`. An [`AgentCall`] is such a command after parsing. A
//! [`CallResult`] is its result: when it takes effect, when it ends, and its exit code.

use crate::clock::{MS, SECOND};
use crate::guest::GuestAction;
use crate::remote::RemoteCall;
use crate::store::StoreAction;
use crate::watchdog::WatchdogAction;
use config::DeviceAction;
use fastrand::Rng;
use resource_agents::{Exit, Invocation, LeftoverPolicy, Outcome};
use std::time::Duration;

/// Name of the simulated fence agent.
pub(crate) const FENCE_AGENT: &str = "fence_dummy";

/// Exit code of the fence agent's `status` action for a node that is off.
pub(crate) const EXIT_OFF: i32 = 2;

/// Action of a resource agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServiceAction {
    Start,
    Stop,
    Check,
}

/// Metadata of the simulated resource agents.
pub(crate) const METADATA: &str = "<resource-agent name=\"world\"><actions><action name=\"start\" timeout=\"20s\"/>\
                                   <action name=\"stop\" timeout=\"20s\"/></actions></resource-agent>";

/// An agent call, parsed from an invocation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AgentCall {
    /// Action on the resource with this index.
    Service(ServiceAction, usize),
    /// Action on the [store](crate::store).
    Store(StoreAction),
    /// Action on the [guest](crate::guest).
    Guest(GuestAction),
    /// Recorded call with this number, in worlds with [random cluster files](crate::drawn).
    Drawn(usize),
    /// Call in a world with [planned work](crate::planned).
    Planned(crate::planned::PlannedCall),
    /// Call in a world for the law of [availability](crate::availability).
    Workload(crate::availability::WorkloadCall),
    /// Fence agent: switch this node off.
    Off(usize),
    /// Fence agent: reboot this node.
    Reboot(usize),
    /// Fence agent: switch this node on.
    On(usize),
    /// Fence agent: action of the [board of another host](crate::wiring).
    Board(DeviceAction),
    /// Fence agent: check the device or list its nodes.
    Query,
    /// Fence agent: print its metadata, which needs no device.
    Metadata,
    /// Resource agent: print its metadata.
    Advice,
    /// Program of an alert, which does nothing.
    Alert,
    /// Command of the job, which does nothing.
    Job,
    /// Action of the [watchdog](crate::watchdog) agent.
    Watchdog(WatchdogAction),
    /// Fence agent: report whether this node is on.
    PowerStatus(usize),
    /// Call that concerns the [remote node](crate::remote).
    Remote(RemoteCall),
}

impl AgentCall {
    /// Parses an invocation. Returns `None` if the simulated cluster file cannot cause it.
    pub(crate) fn from_invocation(invocation: &Invocation, resources: &[&str], machines: &[&str]) -> Option<AgentCall> {
        if let Some(call) = RemoteCall::from_invocation(invocation) {
            return Some(AgentCall::Remote(call));
        }
        let program = invocation.program.file_name()?.to_str()?;
        if program == FENCE_AGENT {
            let value = |key: &str| parameter(invocation, key);
            if value("plug") == Some(crate::wiring::BOARD) {
                return DeviceAction::ALL
                    .into_iter()
                    .find(|it| Some(it.as_str()) == value("action"))
                    .map(AgentCall::Board);
            }
            let plug = value("plug").and_then(|plug| machines.iter().position(|name| *name == plug));
            return match (value("action")?, plug) {
                ("off", Some(target)) => Some(AgentCall::Off(target)),
                ("reboot", Some(target)) => Some(AgentCall::Reboot(target)),
                ("on", Some(target)) => Some(AgentCall::On(target)),
                ("status", Some(target)) => Some(AgentCall::PowerStatus(target)),
                ("metadata", _) => Some(AgentCall::Metadata),
                ("monitor" | "list", _) => Some(AgentCall::Query),
                _ => None,
            };
        }
        if invocation.args == ["fence-agent", fencing::watchdog::AGENT] {
            return WatchdogAction::from_invocation(invocation, machines).map(AgentCall::Watchdog);
        }
        if invocation.env.contains_key("PACELINE_JOB") {
            return Some(AgentCall::Job);
        }
        if program == "true" {
            return Some(AgentCall::Alert);
        }
        if invocation.args == ["meta-data"] {
            return Some(AgentCall::Advice);
        }
        if let Some(verb) = StoreAction::from_invocation(invocation) {
            return Some(AgentCall::Store(verb));
        }
        if let Some(verb) = GuestAction::from_invocation(invocation, machines) {
            return Some(AgentCall::Guest(verb));
        }
        let mut words = invocation.args.last()?.split_whitespace();
        if words.next() != Some("svc") {
            return None;
        }
        let verb = match words.next()? {
            "start" => ServiceAction::Start,
            "stop" => ServiceAction::Stop,
            "check" => ServiceAction::Check,
            _ => return None,
        };
        let name = words.next()?;
        resources.iter().position(|resource| *resource == name).map(|resource| AgentCall::Service(verb, resource))
    }
}

/// Returns `true` for a check after which the runner looks at the processes of the service.
pub(crate) fn needs_proof(invocation: &Invocation) -> bool {
    matches!(invocation.lasting, LeftoverPolicy::Proven(..))
}

/// Returns the result of such a check for a service with processes of its own, whose check is never wrong.
pub(crate) fn with_proof(exit: Exit) -> Exit {
    if matches!(exit, Exit::Code(1 | 7)) { Exit::Reported(Outcome::NotRunning, String::new()) } else { exit }
}

/// Returns a parameter of a fence agent call.
pub(crate) fn parameter<'invocation>(invocation: &'invocation Invocation, key: &str) -> Option<&'invocation str> {
    invocation.stdin.as_deref()?.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix('='))
}

/// Failure rates of agents, per thousand calls.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct FailureRates {
    /// Starts that report an error.
    pub(crate) start_fails: u32,
    /// Stops that report an error.
    pub(crate) stop_fails: u32,
    /// Starts that report success although the service does not run.
    pub(crate) starts_lie: u32,
    /// Calls that do not end within their timeout.
    pub(crate) hangs: u32,
}

impl FailureRates {
    /// Draws high failure rates.
    pub(crate) fn high(rng: &mut Rng) -> FailureRates {
        FailureRates {
            start_fails: rng.u32(0..250),
            stop_fails: rng.u32(0..120),
            starts_lie: rng.u32(0..60),
            hangs: rng.u32(0..80),
        }
    }
}

/// Behaviour of the fence device at present.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum DeviceBehaviour {
    /// Does what is requested.
    #[default]
    Obeys,
    /// Reports an error and does nothing.
    Refuses,
    /// Does what is requested, but reports an error.
    Denies,
    /// Times out. The request may or may not take effect.
    Hangs,
    /// Does what is requested, and may take nearly the whole timeout.
    Slow,
    /// Refuses the login.
    Locked,
}

/// Result of a call, drawn when the call begins.
#[derive(Clone, Debug)]
pub(crate) struct CallResult {
    /// Microseconds until the call takes effect; `None` if it never does.
    pub(crate) acts: Option<u64>,
    /// Microseconds until the invocation ends.
    pub(crate) ends: u64,
    /// Exit status. Successful status checks read the real exit code from the node when the invocation ends.
    pub(crate) exit: Exit,
}

fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX / 2)
}

fn chance(rng: &mut Rng, per_thousand: u32) -> bool {
    per_thousand > 0 && rng.u32(0..1_000) < per_thousand
}

/// Draws the result of a resource agent call.
pub(crate) fn draw_service_result(
    rng: &mut Rng,
    verb: ServiceAction,
    manners: FailureRates,
    timeout: Duration,
) -> CallResult {
    match verb {
        ServiceAction::Start => {
            let fate = draw_change_result(rng, manners, manners.start_fails, timeout);
            if chance(rng, manners.starts_lie) { CallResult { acts: None, exit: Exit::Code(0), ..fate } } else { fate }
        }
        ServiceAction::Stop => draw_change_result(rng, manners, manners.stop_fails, timeout),
        ServiceAction::Check => draw_read_result(rng, manners, timeout),
    }
}

/// Draws the result of a call that only reads.
pub(crate) fn draw_read_result(rng: &mut Rng, manners: FailureRates, timeout: Duration) -> CallResult {
    draw_timeout(rng, manners, timeout).unwrap_or_else(|| {
        let ends = rng.u64(5 * MS..60 * MS);
        CallResult { acts: Some(rng.u64(0..ends)), ends, exit: Exit::Code(0) }
    })
}

/// Draws the result of a call that changes something. `fails` is its failure rate per thousand calls.
pub(crate) fn draw_change_result(rng: &mut Rng, manners: FailureRates, fails: u32, timeout: Duration) -> CallResult {
    draw_timeout(rng, manners, timeout).unwrap_or_else(|| {
        // Some calls take so long that many other events happen in between.
        let ends = if rng.u32(0..5) == 0 { rng.u64(SECOND..3 * SECOND) } else { rng.u64(20 * MS..900 * MS) };
        let fails = chance(rng, fails);
        // A quarter of the failed calls take effect nevertheless.
        let acts = if !fails || chance(rng, 250) { Some(rng.u64(0..ends)) } else { None };
        CallResult { acts, ends, exit: Exit::Code(i32::from(fails)) }
    })
}

/// Draws whether a call times out. A call that is killed may or may not take effect.
fn draw_timeout(rng: &mut Rng, manners: FailureRates, timeout: Duration) -> Option<CallResult> {
    chance(rng, manners.hangs).then(|| {
        let limit = micros(timeout);
        let acts = if rng.bool() { Some(rng.u64(0..limit)) } else { None };
        CallResult { acts, ends: limit, exit: Exit::TimedOut }
    })
}

/// Draws the result of a fence agent call.
pub(crate) fn draw_fence_result(rng: &mut Rng, mood: DeviceBehaviour, timeout: Duration) -> CallResult {
    let limit = micros(timeout);
    match mood {
        DeviceBehaviour::Obeys | DeviceBehaviour::Slow => {
            let ends = rng.u64(100 * MS..if mood == DeviceBehaviour::Slow { limit } else { 1_500 * MS });
            CallResult { acts: Some(rng.u64(0..ends)), ends, exit: Exit::Code(0) }
        }
        DeviceBehaviour::Refuses | DeviceBehaviour::Locked => {
            CallResult { acts: None, ends: rng.u64(50 * MS..800 * MS), exit: Exit::Code(1) }
        }
        DeviceBehaviour::Denies => {
            let ends = rng.u64(100 * MS..1_500 * MS);
            CallResult { acts: Some(rng.u64(0..ends)), ends, exit: Exit::Code(1) }
        }
        DeviceBehaviour::Hangs => {
            let acts = if rng.bool() { Some(rng.u64(0..limit)) } else { None };
            CallResult { acts, ends: limit, exit: Exit::TimedOut }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{
        AgentCall, DeviceBehaviour, FENCE_AGENT, FailureRates, ServiceAction, draw_fence_result, draw_service_result,
    };
    use fastrand::Rng;
    use resource_agents::{Exit, Invocation};
    use std::time::Duration;

    fn invocation(program: &str, args: &[&str], stdin: Option<&str>) -> Invocation {
        let args = args.iter().map(|arg| (*arg).to_owned()).collect();
        Invocation { stdin: stdin.map(str::to_owned), ..Invocation::new(program, args, Duration::from_secs(4)) }
    }

    #[test]
    fn reads_the_lines_of_the_cluster_file() {
        let read = |invocation: &Invocation| AgentCall::from_invocation(invocation, &["web", "db"], &["alpha", "beta"]);
        assert_eq!(
            read(&invocation("/bin/sh", &["-c", "svc stop db"], None)),
            Some(AgentCall::Service(ServiceAction::Stop, 1))
        );
        assert_eq!(read(&invocation("/bin/sh", &["-c", "rm -rf db"], None)), None);
        let fence = invocation(FENCE_AGENT, &[], Some("action=reboot\nplug=beta\n"));
        assert_eq!(read(&fence), Some(AgentCall::Reboot(1)));
    }

    #[test]
    fn good_agents_do_what_they_say() {
        let mut rng = Rng::with_seed(3);
        for verb in [ServiceAction::Start, ServiceAction::Stop, ServiceAction::Check] {
            let fate = draw_service_result(&mut rng, verb, FailureRates::default(), Duration::from_secs(4));
            assert_eq!(fate.exit, Exit::Code(0));
            assert!(fate.acts.is_some_and(|acts| acts < fate.ends));
        }
    }

    #[test]
    fn bad_devices_do_not_claim_success() {
        let mut rng = Rng::with_seed(3);
        for mood in [DeviceBehaviour::Refuses, DeviceBehaviour::Denies, DeviceBehaviour::Hangs] {
            assert_ne!(draw_fence_result(&mut rng, mood, Duration::from_secs(4)).exit, Exit::Code(0));
        }
    }
}
