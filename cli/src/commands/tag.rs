//! `paceline tag`: names for lists of resources.

use super::Context;
use super::edit::{EditOptions, ShowOptions, edit_config};
use client::Failure;
use config_edit::{FileChange, FilePart};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum TagCommand {
    /// Create a tag, which is a name for a list of resources, for use in constraints
    Create {
        /// Tag and its resources
        #[arg(required = true, num_args = 1.., value_names = ["TAG", "RESOURCE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Add resources to a tag, or remove some: paceline tag update TAG add db remove web
    Update {
        /// Tag and changes
        #[arg(required = true, num_args = 1.., value_names = ["TAG", "add|remove", "RESOURCE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Delete tags and the constraints that use them, but not their resources
    #[command(visible_alias = "remove")]
    Delete {
        /// Tags to delete
        #[arg(required = true, value_name = "TAG")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Show tags
    Config(ShowOptions),
}

pub(crate) fn run(command: TagCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        TagCommand::Create { words, how } => edit_config(FileChange::CreateTag, words, &how, context),
        TagCommand::Update { words, how } => edit_config(FileChange::UpdateTag, words, &how, context),
        TagCommand::Delete { names, how } => edit_config(FileChange::DeleteTags, names, &how, context),
        TagCommand::Config(look) => look.show(FilePart::Tags, context),
    }
}
