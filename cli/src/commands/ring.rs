//! `paceline ring status`

use super::Context;
use client::Failure;
use screens::render::ring;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum RingCommand {
    /// Show the view, the token time, the last view changes with their reasons, and problems of each peer
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

pub(crate) fn run(command: &RingCommand, context: &Context<'_>) -> Result<(), Failure> {
    let RingCommand::Status { json } = command;
    let report = context.connect()?.request_ring()?;
    context.output.json_or_text(*json, &report, || ring::format_ring(&report));
    Ok(())
}
