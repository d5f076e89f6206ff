//! Commands that change fence devices and levels in the cluster file: `paceline fencing create|update|delete|level`,
//! `enable` and `disable`.

use super::super::Context;
use super::super::edit::{EditOptions, ShowOptions, edit_config};
use client::Failure;
use config_edit::{FileChange, FilePart};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum DeviceCommand {
    /// Create a fence device in the cluster file
    ///
    /// paceline fencing create alpha-bmc ipmi ip=10.9.0.1 username=fence password='${secret:bmc}' nodes=alpha
    Create {
        /// Name, agent, parameters, and the nodes that the device can fence: nodes=alpha,beta, or nodes=alpha:1,beta:2
        /// with the device's names for them
        #[arg(required = true, num_args = 1.., value_names = ["NAME", "AGENT"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Change parameters and nodes; NAME= without a value deletes a parameter
    Update {
        /// Name of the device, and the changes
        #[arg(required = true, num_args = 1.., value_names = ["DEVICE", "NAME=VALUE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Delete fence devices
    #[command(visible_alias = "remove")]
    Delete {
        /// Names of the devices
        #[arg(required = true, value_name = "DEVICE")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Stop checking and using fence devices, for example during their maintenance
    Disable {
        /// Names of the devices
        #[arg(required = true, value_name = "DEVICE")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Use disabled fence devices again
    Enable {
        /// Names of the devices
        #[arg(required = true, value_name = "DEVICE")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Manage fencing levels: which devices are tried first, and which together
    #[command(subcommand)]
    Level(LevelCommand),
    /// Show the fence devices in the cluster file
    Config(ShowOptions),
}

#[derive(clap::Subcommand, Debug)]
pub(crate) enum LevelCommand {
    /// Add a level: paceline fencing level add 2 alpha pdu-a pdu-b
    Add {
        /// Number, node, and the devices that must all succeed
        #[arg(required = true, num_args = 1.., value_names = ["LEVEL", "NODE", "DEVICE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Delete a level
    #[command(visible_alias = "remove")]
    Delete {
        /// Number, node and devices of the level; without a node, the level is deleted for all nodes
        #[arg(required = true, num_args = 1.., value_names = ["LEVEL", "NODE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Delete all levels; the devices of a node are then tried in the order of the file
    Clear {
        /// Delete only the levels of this node, or with this device
        #[arg(value_name = "NODE|DEVICE")]
        name: Option<String>,
        #[command(flatten)]
        how: EditOptions,
    },
}

pub(crate) fn run(command: DeviceCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        DeviceCommand::Create { words, how } => edit_config(FileChange::CreateDevice, words, &how, context),
        DeviceCommand::Update { words, how } => edit_config(FileChange::UpdateDevice, words, &how, context),
        DeviceCommand::Delete { names, how } => edit_config(FileChange::DeleteDevices, names, &how, context),
        DeviceCommand::Disable { names, how } => {
            edit_config(|it| FileChange::EnableDevices(it, false), names, &how, context)
        }
        DeviceCommand::Enable { names, how } => {
            edit_config(|it| FileChange::EnableDevices(it, true), names, &how, context)
        }
        DeviceCommand::Level(LevelCommand::Add { words, how }) => {
            edit_config(FileChange::AddLevel, words, &how, context)
        }
        DeviceCommand::Level(LevelCommand::Delete { words, how }) => {
            edit_config(FileChange::DeleteLevel, words, &how, context)
        }
        DeviceCommand::Level(LevelCommand::Clear { name, how }) => {
            let words = name.clone().into_iter().collect();
            edit_config(|_| FileChange::ClearLevels(name), words, &how, context)
        }
        DeviceCommand::Config(look) => look.show(FilePart::Fencing, context),
    }
}
