//! Runs the action `validate-all` of OCF agents before a cluster file is applied.

use api::{HostReport, format_count};
use config::{AgentRef, ResourceId};
use crm::host_check::Validation;
use resource_agents::{Exit, Operation, Outcome, call, ocf};
use resource_agents_io::{RunnerOptions, scan};
use std::path::Path;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// Maximum number of agents that run at the same time.
const MAX_PARALLEL: usize = 4;

/// Time after which no further agent is called, so that the report is in time also for a large file.
const TIME_LIMIT: Duration = Duration::from_secs(10);

/// Returns a report with the rejections and warnings.
pub fn check_parameters(validation: Validation, ocf_root: &Path, runner: &RunnerOptions) -> HostReport {
    let (mut report, deadline) = (HostReport::default(), Instant::now() + TIME_LIMIT);
    validation.run(&mut report, |starts, report| {
        // For an action that they do not know, many agents report invalid parameters.
        let mut agents = scan::installed_metadata(ocf_root, starts.iter().map(|it| &it.agent).collect());
        agents.retain(|_, metadata| metadata.actions.iter().any(|action| action.name == ocf::VALIDATE_ALL));
        let starts = starts.iter().filter(|it| agents.contains_key(&it.agent));
        match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => runtime.block_on(validate(starts, ocf_root, runner, deadline, &mut report.warnings)),
            Err(error) => {
                report.warnings.push(format!("no agent has checked its parameters: {error}"));
                Vec::new()
            }
        }
    });
    report
}

/// Returns the resources that their agents reject, with the reasons.
async fn validate(
    mut starts: impl Iterator<Item = &Operation>,
    ocf_root: &Path,
    runner: &RunnerOptions,
    deadline: Instant,
    warnings: &mut Vec<String>,
) -> Vec<(ResourceId, String)> {
    let (mut running, mut rejected) = (JoinSet::new(), Vec::new());
    loop {
        while running.len() < MAX_PARALLEL
            && Instant::now() < deadline
            && let Some(start @ Operation { agent: AgentRef::Ocf { provider, kind }, .. }) = starts.next()
        {
            let (invocation, start, runner) =
                (ocf::validate_invocation(ocf_root, provider, kind, start), start.clone(), runner.clone());
            match invocation {
                Ok(it) => drop(running.spawn(async move { (start, resource_agents_io::run(it, &runner).await) })),
                Err(why) => rejected.push((start.resource, why)),
            }
        }
        let Some(Ok((start, finished))) = running.join_next().await else { break };
        match (&finished.exit, call::verdict(&start, &finished)) {
            (Exit::TimedOut, _) => warnings.push(format!("the agent of {} did not finish its check", start.resource)),
            // A signal ends an agent that needs the cluster for its check.
            (Exit::Signal(_), _) | (_, (Outcome::Ok | Outcome::Unimplemented | Outcome::NotRunning, _)) => {}
            (_, (outcome, why)) => rejected.push((start.resource, why.unwrap_or_else(|| outcome.to_string()))),
        }
    }
    if let left @ 1.. = starts.count() {
        warnings.push(format!("there was no time for the agents to check {}", format_count(left, "resource")));
    }
    rejected
}
