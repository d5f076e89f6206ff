//! `paceline resource rebalance`: the cluster gets exactly the moves that the operator has seen.

use crate::commands::Context;
use crate::commands::question::Subject;
use crate::commands::run_options::RunOptions;
use api::control::{ControlRequest, ControlResponse, Preview, PreviewCommand};
use api::summary::{ResourceSummary, Summary};
use api::{ExpectedResult, OverrideEdit};
use client::{BUSY_REPLY_TIMEOUT, Client, Failure};
use config::OperationName;
use screens::render::plan::{format_downtime, format_preview};
use screens::render::text::wrap;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Make no further moves of the rebalance that is in progress
    #[arg(long)]
    cancel: bool,
    #[command(flatten)]
    how: RunOptions,
}

pub(super) fn run(&Args { cancel, how }: &Args, client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
    let request = |moves| ControlRequest::Override { edit: OverrideEdit::Rebalance(moves) };
    if cancel {
        let done = "the rebalance is cancelled";
        return how.request_or_preview(client, &request(Vec::new()), done, ExpectedResult::Well, context);
    }
    let preview =
        match client.request(&ControlRequest::Preview { command: PreviewCommand::Rebalance }, BUSY_REPLY_TIMEOUT)? {
            ControlResponse::Preview(preview) => preview,
            other => return Err(Failure::unexpected(&other)),
        };
    context.output.line(match preview.moves[..] {
        [] => "nothing to move: no move was found that is safe and improves the placement",
        _ => "Moves, one after the other",
    });
    preview.moves.iter().for_each(|it| context.output.print(&wrap("  ", &it.to_string())));
    if how.dry_run && !preview.moves.is_empty() {
        context.output.print(&format!("\n{}", format_preview(&preview, context.output.paint)));
        return Ok(());
    }
    preview.unknown.iter().for_each(|it| context.output.note(it));
    if preview.moves.is_empty() {
        return Ok(());
    }
    for it in &preview.interruptions {
        context.output.line(&format!("expected outage of {}: {}", it.resource, format_downtime(it)));
    }
    let expected = expected_places(&client.request_status()?, &preview);
    if !how.yes {
        Subject::of_daemon(client)?.confirm("", "nothing was moved")?;
    }
    let done = "the rebalance has begun; to end it early: paceline resource rebalance --cancel";
    context.request_change_with(client, &request(preview.moves), done, how.wait.then_some(expected))
}

/// Returns the nodes on which the affected resources run after the actions of a preview.
fn expected_places(now: &Summary, preview: &Preview) -> ExpectedResult {
    let place = |resource: &ResourceSummary| {
        let calls = preview.actions.iter().filter_map(|it| it.call.as_ref());
        let calls = Vec::from_iter(calls.filter(|it| it.resource.base_name() == resource.name.as_str()));
        let mut nodes = Vec::from_iter(resource.instances.iter().map(|it| it.node.clone()));
        for call in &calls {
            match (OperationName::named(&call.operation), nodes.iter().position(|it| *it == call.node)) {
                (Some(OperationName::Stop), Some(at)) => drop(nodes.remove(at)),
                (Some(name), _) if name.brings_up() => nodes.push(call.node.clone()),
                _ => {}
            }
        }
        nodes.sort();
        calls.first().map(|_| ExpectedResult::Placed(resource.name.clone(), nodes))
    };
    ExpectedResult::Each(now.resources.iter().filter_map(place).chain([ExpectedResult::Well]).collect())
}
