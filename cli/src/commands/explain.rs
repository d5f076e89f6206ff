//! `paceline explain RESOURCE`: explains where a resource runs and why, or why an action is part of a plan. For a job,
//! it shows the last runs.

use super::Context;
use super::job::show_job;
use super::source::SituationSource;
use client::Failure;
use scheduler::explain::explain;
use scheduler::report::text::describe_action;
use screens::render::explanation::{add_wait, wrap_explanation};
use screens::render::status::format_failures;
use screens::render::time::Clock;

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
        Err(error) if args.source.decision.is_some() => {
            return Err(Failure::refused(error).hint("a decision has only the resources that its event could affect"));
        }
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
