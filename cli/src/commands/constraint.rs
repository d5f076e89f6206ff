//! `paceline constraint`: constraints in the cluster file.

use super::Context;
use super::edit::{EditOptions, ShowOptions, edit_config};
use client::Failure;
use config_edit::FileChange;
use std::ffi::OsString;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum ConstraintCommand {
    /// Manage location constraints: on which nodes resources run
    ///
    /// paceline constraint location web prefers alpha=50
    /// paceline constraint location web avoids gamma
    /// paceline constraint location web rule score=50 rack eq b
    #[command(verbatim_doc_comment)]
    Location(ConstraintArgs),
    /// Manage colocation constraints: which resources run together or apart
    ///
    /// paceline constraint colocation add web with db
    /// paceline constraint colocation add web with Promoted db-clone -100
    /// paceline constraint colocation set web vip set db
    /// paceline constraint colocation delete web db
    #[command(verbatim_doc_comment)]
    Colocation(ConstraintArgs),
    /// Manage ordering constraints
    ///
    /// paceline constraint order db then web
    /// paceline constraint order promote db-clone then start web kind=Optional
    /// paceline constraint order set db cache sequential=false set web
    /// paceline constraint order delete db web
    #[command(verbatim_doc_comment)]
    Order(ConstraintArgs),
    /// Manage ticket constraints: which resources run only while this site has a ticket
    ///
    /// paceline constraint ticket add accounts db loss-policy=fence
    /// paceline constraint ticket delete accounts db
    #[command(verbatim_doc_comment)]
    Ticket(ConstraintArgs),
    /// Delete constraints by the ids that `config` shows
    #[command(visible_alias = "remove")]
    Delete {
        /// Ids of the constraints
        #[arg(required = true, value_name = "CONSTRAINT")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Show all constraints, or those for some resources and nodes
    #[command(visible_alias = "ref")]
    Config(ShowOptions),
}

/// Arguments of the commands for constraints.
#[derive(clap::Args, Debug)]
pub(crate) struct ConstraintArgs {
    /// Constraint, as in the examples
    #[arg(required = true, allow_negative_numbers = true, value_name = "WORD")]
    words: Vec<String>,
    /// Replace a constraint for the same resources
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    how: EditOptions,
}

/// Changes the word `-INFINITY`, the score of a colocation, so that it is not parsed as an option.
pub(crate) fn escape_infinity(word: OsString) -> OsString {
    if word.eq_ignore_ascii_case("-infinity") { "score=-INFINITY".into() } else { word }
}

/// Function that creates a change from the words of a constraint and the option `--replace`.
type MakeChange = fn(Vec<String>, bool) -> FileChange;

pub(crate) fn run(command: ConstraintCommand, context: &Context<'_>) -> Result<(), Failure> {
    let (make, words): (MakeChange, ConstraintArgs) = match command {
        ConstraintCommand::Location(words) => (FileChange::Location, words),
        ConstraintCommand::Colocation(words) => (FileChange::Colocation, words),
        ConstraintCommand::Order(words) => (FileChange::Order, words),
        ConstraintCommand::Ticket(words) => (FileChange::Ticket, words),
        ConstraintCommand::Delete { names, how } => {
            return edit_config(FileChange::DeleteConstraints, names, &how, context);
        }
        ConstraintCommand::Config(look) => return look.show_constraints(context),
    };
    let ConstraintArgs { words, replace, how } = words;
    edit_config(|words| make(words, replace), words, &how, context)
}
