//! `paceline plan FILE`

use super::config::expect_unchanged;
use super::{Context, outage};
use crate::client::REPLY_TIMEOUT;
use crate::cluster_file::ClusterFile;
use crate::draft;
use crate::failure::Failure;
use crate::render;
use crate::render::text::wrap;
use api::control::{ControlRequest, ControlResponse};
use std::path::PathBuf;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Cluster file; `-` for standard input
    file: PathBuf,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let file = ClusterFile::read(&args.file)?;
    if file.parsed.config.is_none() {
        file.check(context.output)?;
    }
    let mut client = context.connect()?;
    let text = file.text_for_daemon(&client, context.output)?;
    let response = client.request(&ControlRequest::Plan { text }, REPLY_TIMEOUT)?;
    let ControlResponse::Plan { base, differences, preview, stopped, .. } = &response else {
        return Err(Failure::unexpected(&response));
    };
    if let Some(expected) = &draft::read_base(&file.text)
        && let Err(stale) = expect_unchanged(&mut client, expected, base.revision(), &file.shown)
    {
        context.output.note(&format!("`paceline apply` would refuse this file: {stale}"));
    }
    if args.json {
        context.output.json(&response);
    } else {
        // Warnings were already shown, with their lines in the original file.
        context.output.print(&render::plan::format_plan(differences, preview, stopped, context.output.paint));
        for way in file.parsed.config.iter().flat_map(|config| outage::avoidance_hints(&preview.outages, config)) {
            context.output.print(&wrap("  ", &way));
        }
    }
    Ok(())
}
