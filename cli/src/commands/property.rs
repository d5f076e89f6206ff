//! `paceline property`: options of the whole cluster.

use super::Context;
use super::edit::{EditOptions, ShowOptions, edit_config};
use client::Failure;
use config_edit::{FileChange, FilePart};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum PropertyCommand {
    /// Set options: paceline property set maintenance-mode=true
    Set {
        /// Options; NAME= without a value restores the default
        #[arg(required = true, value_name = "NAME=VALUE")]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Reset options to their defaults
    Unset {
        /// Names of the options
        #[arg(required = true, value_name = "NAME")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Show the options that are set; docs/reference.md lists all options and their defaults
    Config(ShowOptions),
}

pub(crate) fn run(command: PropertyCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        PropertyCommand::Set { words, how } => edit_config(FileChange::SetProperties, words, &how, context),
        PropertyCommand::Unset { names, how } => edit_config(FileChange::UnsetProperties, names, &how, context),
        PropertyCommand::Config(look) => look.show(FilePart::Properties, context),
    }
}
