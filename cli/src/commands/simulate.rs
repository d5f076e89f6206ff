//! `paceline simulate`: shows what a cluster would do.

use super::Context;
use super::new_file::write_private_file;
use super::source::SituationSource;
use client::Failure;
use scheduler::audit::audit;
use scheduler::report::{dot, json, text};
use scheduler::simulate::simulate;
use scheduler::situation::Situation;
use screens::render::text::wrap_hanging;
use std::path::{Path, PathBuf};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Output format; `dot` is for Graphviz
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    /// Print JSON
    #[arg(long, conflicts_with = "format")]
    json: bool,
    /// Save the situation to a file for --state, with all injected changes
    #[arg(long, value_name = "FILE")]
    save: Option<PathBuf>,
    #[command(flatten)]
    source: SituationSource,
}

/// Output format.
#[derive(clap::ValueEnum, Clone, Copy, Debug)]
enum Format {
    Text,
    Json,
    Dot,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let situation = args.source.situation(context)?;
    if let Some(path) = &args.save {
        save_situation(path, &situation)?;
    }
    let simulation = simulate(&situation);
    let shown = match if args.json { Format::Json } else { args.format } {
        Format::Text => text::write(&simulation).lines().map(wrap_hanging).collect(),
        Format::Json => json::write(&simulation, situation.now_ms),
        Format::Dot => dot::write(&simulation.schedule),
    };
    context.output.print(&shown);
    if let others @ 1.. = situation.status.iter().filter_map(|it| it.other_resources).sum::<u32>() {
        let others = api::format_count(others as usize, "resource");
        context.output.note(&format!("not shown: {others} that the event could not affect"));
    }
    if args.source.is_running_cluster() {
        for it in context.connect()?.request_status()?.resources {
            let Some(why) = it.wait_reason else { continue };
            context.output.note(&format!("unlike in this simulation, {} must wait: {why}", it.name));
        }
    }
    let violations = audit(&situation, &simulation.schedule);
    if violations.is_empty() {
        return Ok(());
    }
    let failure = Failure::bug("the schedule breaks the scheduler's own rules, and must not be run");
    let failure = violations.into_iter().fold(failure, Failure::because);
    Err(failure.hint("please report this, with the file that --save FILE writes"))
}

fn save_situation(path: &Path, situation: &Situation) -> Result<(), Failure> {
    // The situation contains passwords.
    write_private_file(path, serde_json::to_string(situation).map_err(|error| Failure::cannot("write", path, error))?)
}
