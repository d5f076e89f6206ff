//! `paceline monitor`

use super::Context;
use client::Failure;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Offer no commands that change something
    #[arg(long)]
    read_only: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    screens::monitor::run(&context.place, context.output, args.read_only)
}
