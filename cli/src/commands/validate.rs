//! `paceline validate FILE`

use super::Context;
use crate::cluster_file::ClusterFile;
use crate::installed::AgentCheck;
use api::format_count;
use client::Failure;
use config::written::ResourceKind;
use screens::render::problems::count_problems;
use std::path::PathBuf;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Cluster file; `-` for standard input
    file: PathBuf,
    /// Print the problems as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let mut file = ClusterFile::read(&args.file)?;
    file.check_with_agents(None, AgentCheck::Descriptions);
    if args.json {
        context.output.json(&file.parsed.problems);
        return match &file.parsed.config {
            Some(_) => Ok(()),
            None => Err(Failure::refused(format!("{} is not a valid cluster file", file.shown))),
        };
    }
    let config = file.check(context.output)?;
    let groups = config.written.resources.iter().flat_map(|it| it.with_contents());
    let groups = groups.filter(|it| matches!(it.kind, ResourceKind::Group(_)));
    let words = [
        format_count(config.nodes.len(), "node"),
        format_count(config.resources.len(), "resource"),
        format_count(groups.count(), "group"),
        format_count(config.devices.len(), "fence device"),
    ];
    let problems = match file.parsed.problems.len() {
        0 => String::new(),
        _ => format!(" ({})", count_problems(&file.parsed.problems)),
    };
    context.output.line(&format!("{} is valid{problems}: {}", file.shown, words.join(", ")));
    Ok(())
}
