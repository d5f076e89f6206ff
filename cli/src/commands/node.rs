//! `paceline node standby|online|maintenance|remove|rename|attribute|utilization NODE`

use super::cluster::keys;
use super::edit::{EditOptions, edit_config};
use super::run_options::RunOptions;
use super::settle::ExpectedResult;
use super::{Context, attribute, outage};
use api::OverrideEdit;
use api::control::ControlRequest;
use client::{Failure, online_mode};
use config::{NodeId, NodeMode};
use config_edit::FileChange;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum NodeCommand {
    /// Put a node in standby: its resources move away, and it keeps its vote
    Standby(Args),
    /// End standby, maintenance mode, or the wait of a node that was lost repeatedly
    Online(Args),
    /// Put a node in maintenance mode: its resources are not started, stopped or monitored
    Maintenance(Args),
    /// Remove a node that is off from the cluster file, with its fence devices and constraints
    ///
    /// If it had the certificate authority, this node creates a new one. To add a node, use `paceline cluster invite`.
    Remove(Remove),
    /// Rename a node that is off, everywhere in the cluster file
    ///
    /// Its host then needs keys for the new name: run `paceline cluster destroy` there, and `paceline cluster invite
    /// NEW` here.
    Rename {
        /// Present name
        old: String,
        /// New name
        new: String,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Show or set the attributes of a node
    ///
    /// NAME=VALUE is written to the cluster file, for use in constraints: paceline node attribute alpha rack=a
    Attribute(attribute::Args),
    /// Set the capacities of a node in the cluster file: paceline node utilization alpha cpu=8
    Utilization {
        /// Node, and its capacities; NAME= without a value deletes one
        #[arg(required = true, num_args = 1.., value_names = ["NODE", "NAME=VALUE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
}

#[derive(clap::Args, Debug)]
pub(crate) struct Remove {
    /// Node to remove; it must be off
    name: String,
    #[command(flatten)]
    how: EditOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Name of the node
    #[arg(value_name = "NODE")]
    target: NodeId,
    #[command(flatten)]
    how: RunOptions,
}

pub(crate) fn run(command: NodeCommand, context: &Context<'_>) -> Result<(), Failure> {
    let (args, mode, done) = match command {
        NodeCommand::Remove(Remove { name, how }) => {
            edit_config(|words| FileChange::RemoveNode(words.concat()), vec![name.clone()], &how, context)?;
            if how.is_cluster_change() {
                keys::revoke_removed(&name, context)?;
                context.output.line(&format!("next, on {name} if its host still exists: paceline cluster destroy"));
            }
            return Ok(());
        }
        NodeCommand::Rename { old, new, how } => {
            edit_config(FileChange::RenameNode, vec![old.clone(), new.clone()], &how, context)?;
            if how.is_cluster_change() {
                keys::revoke_removed(&old, context)?;
                context.output.line(&format!(
                    "next, for its new keys: `paceline cluster destroy` on its host, `paceline cluster invite {new}` \
                     here, and there\n    paceline cluster join --name {new}"
                ));
            }
            return Ok(());
        }
        NodeCommand::Attribute(args) => return attribute::run(args, context),
        NodeCommand::Utilization { words, how } => {
            return edit_config(FileChange::SetNodeUtilization, words, &how, context);
        }
        NodeCommand::Standby(args) => (args, Some(NodeMode::Standby), "is in standby: its resources move away"),
        NodeCommand::Maintenance(args) => {
            (args, Some(NodeMode::Maintenance), "is in maintenance mode: its resources are unmanaged")
        }
        NodeCommand::Online(args) => {
            let (mut client, node) = (context.connect()?, &args.target);
            if client.request_status()?.nodes.iter().any(|it| it.name == *node && it.is_held_by_failure()) {
                return Err(Failure::refused(format!("a failure keeps {node} in standby (`on-fail = \"standby\"`)"))
                    .hint(format!("correct its cause, then run: paceline resource cleanup --on {node}")));
            }
            let mode = online_mode(&client.request_config()?, node);
            (args, mode, "can run resources")
        }
    };
    let node = args.target;
    let expected = match mode {
        Some(NodeMode::Standby) => ExpectedResult::Empty(node.clone()),
        _ => ExpectedResult::Well,
    };
    let done = format!("node {node} {done}");
    let request = ControlRequest::Override { edit: OverrideEdit::Node { node, mode } };
    let mut client = context.connect()?;
    if args.how.dry_run {
        return outage::show_preview(&mut client, &request, context);
    }
    let preview = outage::confirm_command(&mut client, &request, args.how.yes, context)?;
    if mode == Some(NodeMode::Standby) {
        outage::report_outages(&preview.outages, context);
    }
    context.request_change_with(&mut client, &request, &done, args.how.wait.then_some(expected))
}
