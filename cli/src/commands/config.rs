//! `paceline config`: the active configuration, earlier ones, and conversion of the files of other tools.

mod editor;
mod history;
mod import;

pub(super) use history::{expect_unchanged, overwritten_by};

use super::Context;
use super::new_file::{confirm_path, write_private_file};
use super::run_options::{RunOptions, always_waits};
use crate::draft;
use api::Revision;
use api::control::{ControlRequest, ControlResponse};
use client::{Client, Failure, REPLY_TIMEOUT};
use std::path::{Path, PathBuf};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum ConfigCommand {
    /// Print the active configuration, as it was applied
    Show {
        /// Print this revision from `paceline config log` instead
        #[arg(long, value_name = "REVISION")]
        revision: Option<Revision>,
        /// Print JSON, including the revision
        #[arg(long)]
        json: bool,
    },
    /// Edit the active configuration in `$VISUAL` or `$EDITOR`, see the plan, and apply it
    ///
    /// An edit that is not applied stays in a file, for `paceline apply`.
    Edit(super::apply::ApplyOptions),
    /// Write the active configuration to a file, to be edited and applied
    ///
    /// The file contains its revision: `paceline apply` refuses it if the cluster file was changed in the meantime, and
    /// lists the changes.
    #[command(mut_args(always_waits))]
    Draft {
        /// File to write; `-` for standard output. Replacing a file needs a confirmation
        file: PathBuf,
        #[command(flatten)]
        how: RunOptions,
    },
    /// List present and earlier cluster files, with their time, author and changes
    Log(history::Log),
    /// Show the differences between two revisions of the cluster file
    Diff(history::Diff),
    /// Apply an earlier revision of the cluster file
    Restore(history::Restore),
    /// Convert a compose file to resources, or a CIB from Pacemaker (`cibadmin --query > cib.xml`) to a cluster file
    ///
    /// The result is written to standard output or to --out. Standard error lists the omitted settings, and the
    /// remaining decisions.
    Import(import::Args),
}

pub(crate) fn run(command: &ConfigCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        ConfigCommand::Show { json, revision } => show_config(*revision, *json, context),
        ConfigCommand::Draft { file, how } => write_draft(file, *how, context),
        ConfigCommand::Edit(how) => editor::run(*how, context),
        ConfigCommand::Log(args) => history::show_log(args, context),
        ConfigCommand::Diff(args) => history::show_diff(args, context),
        ConfigCommand::Restore(args) => history::restore_version(args, context),
        ConfigCommand::Import(args) => import::run(args, context),
    }
}

fn show_config(revision: Option<Revision>, json: bool, context: &Context<'_>) -> Result<(), Failure> {
    let request = revision.map_or(ControlRequest::Config, |revision| ControlRequest::Version { revision });
    let response = context.connect()?.request(&request, REPLY_TIMEOUT)?;
    let ControlResponse::Config { text, revision, .. } = &response else { return Err(Failure::unexpected(&response)) };
    let is_copy = !std::io::IsTerminal::is_terminal(&std::io::stdout());
    context
        .output
        .json_or_text(json, &response, || if is_copy { draft::mark_copy(text, *revision) } else { text.clone() });
    Ok(())
}

/// Returns the active configuration as a draft, and its revision.
fn request_draft(client: &mut Client) -> Result<(String, Revision), Failure> {
    let (text, base) = client.request_config_text()?;
    let revision = base.revision();
    if ::config::is_masked(&text) {
        return Err(Failure::refused("no draft was written: its passwords would be masked")
            .hint("connect to the cluster as an admin, not to a report"));
    }
    Ok((draft::add_base(&text, revision, &text), revision))
}

fn write_draft(path: &Path, how: RunOptions, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let (text, revision) = request_draft(&mut client)?;
    if path == Path::new("-") {
        context.output.print(&text);
        return Ok(());
    }
    confirm_path(path, how, &mut client)?;
    if how.dry_run {
        return context.end_dry_run(&format!("write configuration {revision} to {}", path.display()));
    }
    write_private_file(path, &text)?;
    context.output.line(&format!(
        "wrote {0} from configuration {revision}; edit it, by hand or with --file {0}; then: paceline apply {0} --dry-run, \
         paceline apply {0}",
        path.display()
    ));
    Ok(())
}
