//! The commands that change resources in the cluster file: `paceline resource create|update|delete|clone|group ...`

use super::super::Context;
use super::super::edit::{EditOptions, ShowOptions, edit_config};
use crate::installed;
use client::Failure;
use config::nearest_name;
use config_edit::{DefaultsKind, FileChange, FilePart};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum ResourceEditCommand {
    /// Create a resource in the cluster file
    ///
    /// paceline resource create vip ocf:heartbeat:IPaddr2 ip=10.0.0.50 op monitor interval=10s --group web
    /// paceline resource create job run="/usr/bin/job --all"
    #[command(verbatim_doc_comment)]
    Create {
        /// Name, agent, parameters; then `op OPERATION NAME=VALUE ...`, `meta NAME=VALUE ...`,
        /// `clone [NAME=VALUE ...]`, `promotable [NAME=VALUE ...]`
        #[arg(required = true, num_args = 1.., value_names = ["NAME", "AGENT"])]
        words: Vec<String>,
        /// Add the resource to this group, which is created if it does not exist
        #[arg(long, value_name = "GROUP")]
        group: Option<String>,
        /// Position in the group: before this member
        #[arg(long, value_name = "RESOURCE", requires = "group", conflicts_with = "after")]
        before: Option<String>,
        /// Position in the group: after this member
        #[arg(long, value_name = "RESOURCE", requires = "group")]
        after: Option<String>,
        /// Create the resource disabled
        #[arg(long)]
        disabled: bool,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Change parameters, operations and meta attributes; NAME= without a value deletes the option
    Update {
        /// Name of the resource, and the changes, as with `create`
        #[arg(required = true, num_args = 1.., value_names = ["RESOURCE", "NAME=VALUE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Delete resources, groups or clones, with their constraints
    #[command(visible_alias = "remove")]
    Delete {
        /// Names to delete; a group is deleted with its members
        #[arg(required = true, value_name = "RESOURCE")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Rename a resource, group or clone, with all references to it; its service keeps running
    Rename {
        /// Current name
        #[arg(value_name = "OLD")]
        old: String,
        /// New name
        #[arg(value_name = "NEW")]
        new: String,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Change meta attributes: paceline resource meta vip priority=10
    Meta {
        /// Resource, group or clone, and its attributes
        #[arg(required = true, num_args = 1.., value_names = ["RESOURCE", "NAME=VALUE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Set the capacities that a resource requires: paceline resource utilization db cpu=2
    Utilization {
        /// Resource, and its capacities
        #[arg(required = true, num_args = 1.., value_names = ["RESOURCE", "NAME=VALUE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Let the cluster start and stop resources again
    Manage {
        /// Names of the resources
        #[arg(required = true, value_name = "RESOURCE")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Make resources unmanaged: the cluster monitors them, but does not start or stop them
    Unmanage {
        /// Names of the resources
        #[arg(required = true, value_name = "RESOURCE")]
        names: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Manage operations and their defaults
    #[command(subcommand)]
    Op(OperationCommand),
    /// Show or change the defaults of all resources: paceline resource defaults update stickiness=100
    Defaults {
        /// `update NAME=VALUE ...`, `set create meta NAME=VALUE ... rule RULE`, `set delete NUMBER`; the defaults are
        /// shown if omitted
        words: Vec<String>,
        /// Show the defaults as JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Add resources to groups, or remove them
    #[command(subcommand)]
    Group(GroupCommand),
    /// Dissolve a group, or remove resources from it
    #[command(hide = true)]
    Ungroup {
        /// Group, and the resources; all members if omitted
        #[arg(required = true, value_names = ["GROUP", "RESOURCE"], num_args = 1..)]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Run instances of a resource or group on several nodes
    Clone {
        /// Resource or group, name of the clone, and its options
        #[arg(required = true, num_args = 1.., value_names = ["RESOURCE", "NAME=VALUE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Run instances on several nodes, some of which can be promoted
    Promotable {
        /// Resource or group, name of the clone, and its options
        #[arg(required = true, num_args = 1.., value_names = ["RESOURCE", "NAME=VALUE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Dissolve a clone, so that a single instance runs
    Unclone {
        /// Clone, or its resource or group
        #[arg(value_name = "RESOURCE")]
        resource: String,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Show the resources, groups and clones in the cluster file
    Config(ShowOptions),
    /// Show the constraints of a resource, its group and its clone
    Relations(ShowOptions),
}

#[derive(clap::Subcommand, Debug)]
pub(crate) enum OperationCommand {
    /// Add an operation: paceline resource op add db monitor interval=30s timeout=1m
    Add {
        /// Resource, operation and its options
        #[arg(required = true, num_args = 1.., value_names = ["RESOURCE", "OPERATION"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Delete the operations of a resource that have this name and these options
    #[command(visible_alias = "remove")]
    Delete {
        /// Resource, operation and its options
        #[arg(required = true, num_args = 1.., value_names = ["RESOURCE", "OPERATION"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Show or change the defaults of all operations: paceline resource op defaults update timeout=1m
    Defaults {
        /// `update NAME=VALUE ...`, `set create meta NAME=VALUE ... rule RULE`, `set delete NUMBER`; the defaults are
        /// shown if omitted
        words: Vec<String>,
        /// Show the defaults as JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        how: EditOptions,
    },
}

#[derive(clap::Subcommand, Debug)]
pub(crate) enum GroupCommand {
    /// Add resources to a group, which is created if it does not exist
    Add {
        /// Group, and the resources in start order
        #[arg(required = true, num_args = 1.., value_names = ["GROUP", "RESOURCE"])]
        words: Vec<String>,
        /// Position: before this member
        #[arg(long, value_name = "RESOURCE", conflicts_with = "after")]
        before: Option<String>,
        /// Position: after this member
        #[arg(long, value_name = "RESOURCE")]
        after: Option<String>,
        #[command(flatten)]
        how: EditOptions,
    },
    /// Remove resources from a group, or dissolve it
    #[command(visible_alias = "remove")]
    Delete {
        /// Group, and the resources; all members if omitted
        #[arg(required = true, num_args = 1.., value_names = ["GROUP", "RESOURCE"])]
        words: Vec<String>,
        #[command(flatten)]
        how: EditOptions,
    },
}

/// Converts the options `--before` and `--after` to words of the change.
fn position_words(before: Option<String>, after: Option<String>) -> Vec<String> {
    let word = |word: &str, name: Option<String>| name.map(|name| vec![word.to_owned(), name]);
    word("before", before).or_else(|| word("after", after)).unwrap_or_default()
}

pub(crate) fn run(command: ResourceEditCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        ResourceEditCommand::Create { mut words, group, before, after, disabled, how } => {
            if let Some(agent) = words.get_mut(1) {
                *agent = find_agent(agent, how.is_forced(), context)?;
            }
            if disabled {
                words.extend(["meta", "target-role=stopped"].map(str::to_owned));
            }
            if let Some(group) = group {
                words.extend(["group".to_owned(), group]);
                words.extend(position_words(before, after));
            }
            edit_config(FileChange::CreateResource, words, &how, context)
        }
        ResourceEditCommand::Update { words, how } => edit_config(FileChange::UpdateResource, words, &how, context),
        ResourceEditCommand::Delete { names, how } => edit_config(FileChange::DeleteResources, names, &how, context),
        ResourceEditCommand::Rename { old, new, how } => {
            edit_config(FileChange::RenameResource, vec![old, new], &how, context)
        }
        ResourceEditCommand::Meta { words, how } => edit_config(FileChange::SetMeta, words, &how, context),
        ResourceEditCommand::Utilization { words, how } => {
            edit_config(FileChange::SetUtilization, words, &how, context)
        }
        ResourceEditCommand::Manage { names, how } => edit_config(FileChange::Manage, names, &how, context),
        ResourceEditCommand::Unmanage { names, how } => edit_config(FileChange::Unmanage, names, &how, context),
        ResourceEditCommand::Op(OperationCommand::Add { words, how }) => {
            edit_config(FileChange::AddOperation, words, &how, context)
        }
        ResourceEditCommand::Op(OperationCommand::Delete { words, how }) => {
            edit_config(FileChange::DeleteOperation, words, &how, context)
        }
        ResourceEditCommand::Op(OperationCommand::Defaults { words, json, how }) => {
            change_defaults(DefaultsKind::Operations, words, json, &how, context)
        }
        ResourceEditCommand::Defaults { words, json, how } => {
            change_defaults(DefaultsKind::Resources, words, json, &how, context)
        }
        ResourceEditCommand::Group(GroupCommand::Add { mut words, before, after, how }) => {
            words.extend(position_words(before, after));
            edit_config(FileChange::AddToGroup, words, &how, context)
        }
        ResourceEditCommand::Group(GroupCommand::Delete { words, how })
        | ResourceEditCommand::Ungroup { words, how } => edit_config(FileChange::RemoveFromGroup, words, &how, context),
        ResourceEditCommand::Clone { words, how } => edit_config(FileChange::Clone, words, &how, context),
        ResourceEditCommand::Promotable { words, how } => edit_config(FileChange::MakePromotable, words, &how, context),
        ResourceEditCommand::Unclone { resource, how } => {
            edit_config(|words| FileChange::Unclone(words.concat()), vec![resource], &how, context)
        }
        ResourceEditCommand::Config(look) => look.show(FilePart::Resources, context),
        ResourceEditCommand::Relations(look) => look.show_constraints(context),
    }
}

/// Shows the defaults (no words, or `config`), changes them (`update`), or changes those with a rule (`set`).
fn change_defaults(
    of: DefaultsKind,
    mut words: Vec<String>,
    json: bool,
    how: &EditOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let update = match of {
        DefaultsKind::Resources => FileChange::SetResourceDefaults,
        DefaultsKind::Operations => FileChange::SetOperationDefaults,
    };
    match words.first().map(String::as_str) {
        None | Some("config") => return how.show_options(json).show(FilePart::Defaults, context),
        Some(_) if json => {
            return Err(Failure::usage("--json only shows the defaults, and cannot be used for a change"));
        }
        Some("set") => {
            words.remove(0);
            return edit_config(|words| FileChange::ChangeDefaultSet(of, words), words, how, context);
        }
        Some("update") => drop(words.remove(0)),
        Some(_) => {}
    }
    edit_config(update, words, how, context)
}

/// Returns the full name of an agent that was given without its provider. Refuses an agent that is not installed here
/// if its name looks like a typing mistake.
fn find_agent(agent: &str, forced: bool, context: &Context<'_>) -> Result<String, Failure> {
    let is_short = !agent.contains([':', '=']) && agent != "address" && config::BuiltIn::named(agent).is_none();
    if !is_short && (forced || !agent.starts_with("ocf:")) {
        return Ok(agent.to_owned());
    }
    let installed =
        installed::installed_agents().ok().and_then(|mut list| list.remove("resources")).unwrap_or_default();
    let is_it = |name: &&String| name.rsplit(':').next().is_some_and(|kind| kind.eq_ignore_ascii_case(agent));
    let found: Vec<&String> = if is_short { installed.iter().filter(is_it).collect() } else { Vec::new() };
    match found[..] {
        [name] => {
            context.output.note(&format!("using {name} for {agent}"));
            return Ok(name.clone());
        }
        [_, _, ..] => {
            let names = found.iter().map(|name| name.as_str()).collect::<Vec<_>>().join(", ");
            return Err(Failure::refused(format!("several agents have the name {agent}"))
                .hint(format!("specify one of {names}")));
        }
        [] if forced || installed.is_empty() || installed.iter().any(|name| name == agent) => {
            return Ok(agent.to_owned());
        }
        [] => {}
    }
    let kinds =
        installed.iter().filter_map(|name| if is_short { name.rsplit(':').next() } else { Some(name.as_str()) });
    match nearest_name(agent, kinds) {
        Some(meant) => Err(Failure::refused(format!("there is no agent {agent} on this host"))
            .hint(format!("did you mean {meant}? If the nodes have it, add --force"))),
        None => {
            context.output.note(&format!("the agent {agent} is not installed on this host"));
            Ok(agent.to_owned())
        }
    }
}
