//! `paceline link status`

use super::Context;
use client::Failure;
use screens::render::ring;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum LinkCommand {
    /// Show each link to each peer: state in both directions, use, and packet loss
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

pub(crate) fn run(command: &LinkCommand, context: &Context<'_>) -> Result<(), Failure> {
    let LinkCommand::Status { json } = command;
    let report = context.connect()?.request_ring()?;
    context.output.json_or_text(*json, &report.peers, || ring::format_links(&report));
    Ok(())
}
