//! `paceline explain RESOURCE`: explains where a resource runs and why, or why an action is part of a plan. For a job,
//! it shows the last runs.

use super::Context;
use super::job::show_job;
use super::source::SituationSource;
use crate::failure::Failure;
use crate::render::explanation::wrap_explanation;
use crate::render::status::format_failures;
use crate::render::time::Clock;
use api::summary::ResourceSummary;
use scheduler::explain::{PartExplanation, explain};
use scheduler::report::text::describe_action;

#[derive(clap::Args, Debug)]
#[command(arg = asked())]
pub(crate) struct Args {
    /// Resource, group, clone, tag or job
    #[arg(required_unless_present = "action")]
    resource: Option<String>,
    /// Explain only this node (before `explain`, `--node` selects the node of the sandbox to connect to)
    #[arg(long, value_name = "NODE")]
    node: Option<String>,
    /// Explain an action of the transition instead, by its id from `simulate --format json`
    #[arg(long, value_name = "ID", conflicts_with = "resource")]
    action: Option<u32>,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    source: SituationSource,
}

/// Returns a hidden option with the id of the global `--node`, which selects a daemon. Without it, clap would add the
/// global option here, next to the `--node` that selects the node to explain.
pub(super) fn asked() -> clap::Arg {
    clap::Arg::new("sandbox_node").long("sandbox-node").value_name("NAME").hide(true)
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let situation = args.source.situation(context)?;
    if let Some(id) = args.action {
        let schedule = scheduler::schedule(&situation);
        let Some(action) = schedule.actions.iter().find(|action| action.id == id) else {
            return Err(Failure::refused(format!("the transition has no action {id}"))
                .hint("to list the actions with their ids: paceline simulate --format json"));
        };
        context.output.json_or_text(args.json, action, || {
            wrap_explanation(&format!("{}: {}", describe_action(action), action.cause))
        });
        return Ok(());
    }
    let resource = args.resource.as_deref().unwrap_or_default();
    let mut explained = match explain(&situation, resource, args.node.as_deref()) {
        Err(_) if args.source.is_running_cluster() && show_job(resource, args.json, context)? => return Ok(()),
        explained => explained.map_err(Failure::refused)?,
    };
    if let Some(file) = args.source.cluster_file() {
        explained.set_file_name(&file);
    }
    let mut status = args.source.is_running_cluster().then(|| context.connect()?.request_status()).transpose()?;
    if let Some(status) = &status {
        explained.parts.iter_mut().for_each(|part| add_wait(part, &status.resources));
    }
    context.output.json_or_text(args.json, &explained, || wrap_explanation(&explained.to_string()));
    if let Some(status) = status.as_mut().filter(|_| !args.json) {
        let parts = super::wait::find_parts(status, resource).unwrap_or_default();
        let names = Vec::from_iter(parts.iter().map(|it| it.name.to_string()));
        status.failures.retain(|it| {
            it.log_command.is_some()
                && names.iter().any(|name| name == it.resource.base_name())
                && args.node.as_ref().is_none_or(|node| node == it.node.as_str())
        });
        context.output.print(&format_failures(status, &Clock::system(), context.output.paint));
    }
    Ok(())
}

/// Corrects the decision if the DC holds the start back, or cannot confirm the stop. The scheduler does not know this.
pub(crate) fn add_wait(part: &mut PartExplanation, resources: &[ResourceSummary]) {
    let name = part.resource.split(':').next();
    let Some(own) = resources.iter().find(|it| Some(it.name.base_name()) == name) else { return };
    let Some(why) = &own.wait_reason else { return };
    if api::health::has_unconfirmed_stop(own) {
        part.decision = format!("may still run: {why}");
    } else if part.wanted.as_ref().is_some_and(|node| !part.runs_on.contains(node)) {
        part.decision = format!("must wait: {why}");
        part.nodes.iter_mut().for_each(|it| it.held |= it.chosen && !it.runs);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_that_must_wait_is_not_announced() {
        let mut resources: Vec<ResourceSummary> =
            serde_json::from_value(crate::overview::examples::healthy()["resources"].take()).unwrap();
        resources[0].wait_reason = Some("the secret pw is missing".to_owned());
        for (runs_on, expected) in [(vec![], "must wait: the secret pw is missing"), (vec!["beta"], "starts")] {
            let part = serde_json::json!({
                "resource": resources[0].name, "runs_on": runs_on, "role_now": "Stopped", "wanted": "beta",
                "role": "Started", "decision": "starts on beta", "nodes": [],
            });
            let mut part: PartExplanation = serde_json::from_value(part).unwrap();
            add_wait(&mut part, &resources);
            assert!(part.decision.starts_with(expected), "{}", part.decision);
        }
    }
}
