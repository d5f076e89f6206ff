//! `paceline agent test`: checks on this host, without a cluster, that an agent works as a cluster requires.

use crate::commands::Context;
use crate::installed::ocf_root;
use client::{Failure, Style};
use config::{AgentRef, NodeId, OperationName, ResourceId, format_duration};
use resource_agents::call::{InvocationOrTask, prepare_operation, verdict};
use resource_agents::{Metadata, Operation, Outcome};
use resource_agents_io::scan;
use std::collections::BTreeMap;
use std::time::Duration;

/// Name of the test resource.
const TEST_RESOURCE: &str = "paceline-test";

/// Operations, with their expected outcome and its description.
const STEPS: [(OperationName, Outcome, &str); 8] = [
    (OperationName::Monitor, Outcome::NotRunning, "the service does not run before its first start"),
    (OperationName::Stop, Outcome::Ok, "stopping a stopped service succeeds"),
    (OperationName::Start, Outcome::Ok, "the service starts"),
    (OperationName::Monitor, Outcome::Ok, "the service runs as soon as the start has succeeded"),
    (OperationName::Start, Outcome::Ok, "starting a running service succeeds"),
    (OperationName::Stop, Outcome::Ok, "the service stops"),
    (OperationName::Monitor, Outcome::NotRunning, "the service does not run once the stop has succeeded"),
    (OperationName::Stop, Outcome::Ok, "a second stop succeeds"),
];

/// Runs all steps with an agent. If a step other than the first one fails, stops the service.
pub(super) fn run(
    agent: &AgentRef,
    metadata: &Metadata,
    params: BTreeMap<String, String>,
    dry_run: bool,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let faults: Vec<String> = metadata.validate(&params).into_iter().map(|fault| fault.message).collect();
    if !faults.is_empty() {
        return Err(Failure::usage(faults.join("\n")).hint(format!("see: paceline agent describe {agent}")));
    }
    let mut failed = None;
    for (at, (name, expect, why)) in STEPS.into_iter().enumerate() {
        let (outcome, reason, elapsed) = run_operation(agent, metadata, &params, name)?;
        let is_good = outcome == expect || name == OperationName::Stop && outcome == Outcome::NotRunning;
        let (style, word) = if is_good { (Style::Good, "ok    ") } else { (Style::Bad, "failed") };
        let time = format_duration(Duration::from_millis(config::to_millis(elapsed)));
        context.output.line(&format!("{}  {:8} {why} ({time})", context.output.paint.text(style, word), name.as_str()));
        // The first step only monitors.
        if is_good && dry_run {
            return context.end_dry_run(&format!("start and stop the service of {agent}"));
        }
        if is_good {
            continue;
        }
        let reason = reason.map(|reason| format!(": {reason}")).unwrap_or_default();
        let message = format!("{} of {agent} returned \"{outcome}\" instead of \"{expect}\"{reason}", name.as_str());
        if at == 0 {
            // A service that was already running must not be stopped.
            return Err(Failure::refused(message).hint("nothing was started or stopped"));
        }
        failed = Some(message);
        break;
    }
    let Some(message) = failed else { return Ok(()) };
    let (outcome, ..) = run_operation(agent, metadata, &params, OperationName::Stop)?;
    let left = if outcome == Outcome::Ok {
        "the service was stopped again"
    } else {
        "the service could not be stopped: stop \
         it by hand"
    };
    Err(Failure::refused(message).hint(left))
}

fn run_operation(
    agent: &AgentRef,
    metadata: &Metadata,
    params: &BTreeMap<String, String>,
    name: OperationName,
) -> Result<(Outcome, Option<String>, Duration), Failure> {
    let bug = |error: &dyn std::fmt::Display| Failure::bug(error.to_string());
    let timeout = metadata.advised_timeout(name.as_str()).unwrap_or_default().max(Duration::from_secs(20));
    let operation = Operation {
        resource: ResourceId::new(TEST_RESOURCE).map_err(|error| bug(&error))?,
        agent: agent.clone(),
        name,
        interval: None,
        timeout,
        params: params.clone(),
        node: NodeId::new("localhost").map_err(|error| bug(&error))?,
        expect: Outcome::Ok,
        is_recovery: false,
        last_seen: Default::default(),
        stop_policy: Default::default(),
        tolerated_failures: None,
        check: None,
        extra_run: None,
        meta: BTreeMap::new(),
    };
    let invocation = match prepare_operation(&ocf_root(), &operation) {
        Ok(InvocationOrTask::Run(invocation)) => invocation,
        Ok(InvocationOrTask::Do(_)) => return Err(Failure::refused(format!("{agent} is not an agent"))),
        Err(no_invocation) => return Err(Failure::refused(no_invocation.why)),
    };
    let finished = scan::run_blocking(invocation).map_err(|error| Failure::refused(error.to_string()))?;
    let (outcome, reason) = verdict(&operation, &finished);
    Ok((outcome, reason, finished.elapsed))
}
