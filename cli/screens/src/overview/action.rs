//! Changes that the monitor and the console offer. Each is a command of `paceline`, which the user sees and can repeat.

use super::{Label, Mark};
use api::OverrideEdit;
use api::control::{ControlRequest, RebootAction};
use client::{enabling_role, online_mode};
use config::{Config, JobId, NodeId, NodeMode, ResourceId, TargetRole};
use fencing::FencingPurpose;

/// Change of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Standby(NodeId),
    Maintenance(NodeId),
    Online(NodeId),
    Fence(NodeId),
    /// Confirmation that a node is off.
    Confirm(NodeId),
    SwitchOn(NodeId),
    Restart(ResourceId),
    Move(ResourceId, NodeId),
    Cleanup(ResourceId),
    Disable(ResourceId),
    Enable(ResourceId),
    /// End of the moves and bans of a resource.
    Clear(ResourceId),
    RunJob(JobId),
    CancelReboots,
    /// New cluster file, as its text.
    Apply(String),
}

impl Action {
    /// Returns the action of a command line, if there is one. `input` is the standard input of the command.
    pub(crate) fn parse(line: &str, input: &str) -> Option<Action> {
        let words = Vec::from_iter(line.strip_prefix("paceline ")?.split(' '));
        Some(match words[..] {
            ["node", "standby", node] => Action::Standby(node.parse().ok()?),
            ["node", "maintenance", node] => Action::Maintenance(node.parse().ok()?),
            ["node", "online", node] => Action::Online(node.parse().ok()?),
            ["fencing", "fence", node] => Action::Fence(node.parse().ok()?),
            ["fencing", "confirm", node] => Action::Confirm(node.parse().ok()?),
            ["fencing", "on", node] => Action::SwitchOn(node.parse().ok()?),
            ["resource", "restart", name] => Action::Restart(name.parse().ok()?),
            ["resource", "move", name, node] => Action::Move(name.parse().ok()?, node.parse().ok()?),
            ["resource", "cleanup", name] => Action::Cleanup(name.parse().ok()?),
            ["resource", "disable", name] => Action::Disable(name.parse().ok()?),
            ["resource", "enable", name] => Action::Enable(name.parse().ok()?),
            ["resource", "clear", name] => Action::Clear(name.parse().ok()?),
            ["job", "run", job] => Action::RunJob(job.parse().ok()?),
            ["cluster", "reboot", "--cancel"] => Action::CancelReboots,
            ["apply", "-"] => Action::Apply(input.to_owned()),
            _ => return None,
        })
    }

    /// Returns the command line as the user would type it.
    pub(crate) fn line(&self) -> String {
        match self {
            Action::Standby(node) => format!("paceline node standby {node}"),
            Action::Maintenance(node) => format!("paceline node maintenance {node}"),
            Action::Online(node) => format!("paceline node online {node}"),
            Action::Fence(node) => format!("paceline fencing fence {node}"),
            Action::Confirm(node) => format!("paceline fencing confirm {node}"),
            Action::SwitchOn(node) => format!("paceline fencing on {node}"),
            Action::Restart(name) => format!("paceline resource restart {name}"),
            Action::Move(name, node) => format!("paceline resource move {name} {node}"),
            Action::Cleanup(name) => format!("paceline resource cleanup {name}"),
            Action::Disable(name) => format!("paceline resource disable {name}"),
            Action::Enable(name) => format!("paceline resource enable {name}"),
            Action::Clear(name) => format!("paceline resource clear {name}"),
            Action::RunJob(job) => format!("paceline job run {job}"),
            Action::CancelReboots => "paceline cluster reboot --cancel".to_owned(),
            Action::Apply(_) => "paceline apply -".to_owned(),
        }
    }

    /// Returns the verb with its object, for a button.
    pub(crate) fn verb(&self) -> String {
        match self {
            Action::Standby(node) => format!("Put {node} in standby"),
            Action::Maintenance(node) => format!("Put {node} in maintenance mode"),
            Action::Online(node) => format!("Put {node} online"),
            Action::Fence(node) => format!("Fence {node}"),
            Action::Confirm(node) => format!("Confirm that {node} is off"),
            Action::SwitchOn(node) => format!("Switch {node} on"),
            Action::Restart(name) => format!("Restart {name}"),
            Action::Move(name, node) => format!("Move {name} to {node}"),
            Action::Cleanup(name) => format!("Clean up {name}"),
            Action::Disable(name) => format!("Disable {name}"),
            Action::Enable(name) => format!("Enable {name}"),
            Action::Clear(name) => format!("End moves and bans of {name}"),
            Action::RunJob(job) => format!("Run {job} now"),
            Action::CancelReboots => "Cancel the reboots".to_owned(),
            Action::Apply(_) => "Apply the cluster file".to_owned(),
        }
    }

    /// Returns the advice that the user must read first, if any.
    pub(crate) fn warning(&self) -> Option<Label> {
        Some(match self {
            Action::Confirm(node) => Label::new(Mark::Bad, "Check the host, or pull its power plug, first.").with_note(
                format!("If {node} still runs, two copies of a service write to the same data and destroy it."),
            ),
            Action::Fence(node) => Label::new(Mark::Bad, format!("{node} loses its power."))
                .with_note("To move its services away first, put it in standby."),
            Action::Disable(name) => {
                Label::new(Mark::Warn, format!("{name} does not start again until you enable it."))
                    .with_note("While it is unmanaged or in maintenance mode, it does not stop.")
            }
            Action::Maintenance(node) => {
                Label::new(Mark::Warn, format!("Services on {node} are not monitored or recovered until it is online."))
            }
            Action::Cleanup(_) => Label::plain("Correct the cause first.").with_note("Otherwise the failure repeats."),
            _ => return None,
        })
    }

    /// Returns `true` if the action stops a service for good, or risks data.
    pub(crate) fn is_dangerous(&self) -> bool {
        matches!(self, Action::Fence(_) | Action::Confirm(_) | Action::Disable(_))
    }

    /// Returns the name that the user must type: that of a node that loses its power, or is declared off.
    pub(crate) fn typed_name(&self) -> Option<&NodeId> {
        if let Action::Fence(node) | Action::Confirm(node) = self { Some(node) } else { None }
    }

    /// Returns `true` if the user has typed what is necessary.
    pub(crate) fn accepts(&self, typed: &str) -> bool {
        self.typed_name().is_none_or(|node| node.as_str() == typed)
    }

    /// Returns the request that the command sends. The required role does not depend on `config`.
    pub(super) fn request(&self, config: Option<&Config>) -> ControlRequest {
        let edit = |edit| ControlRequest::Override { edit };
        match self.clone() {
            Action::Standby(node) => edit(OverrideEdit::Node { node, mode: Some(NodeMode::Standby) }),
            Action::Maintenance(node) => edit(OverrideEdit::Node { node, mode: Some(NodeMode::Maintenance) }),
            Action::Online(node) => {
                edit(OverrideEdit::Node { mode: config.and_then(|it| online_mode(it, &node)), node })
            }
            Action::Fence(node) => ControlRequest::Fence { node, purpose: FencingPurpose::Fence },
            Action::Confirm(node) => ControlRequest::ConfirmFenced { node },
            Action::SwitchOn(node) => ControlRequest::SwitchOn { node },
            Action::Restart(name) => ControlRequest::Restart { resource: api::ResourceList::Several(vec![name]) },
            Action::Move(resource, to) => edit(OverrideEdit::MoveOnce { resource, to }),
            Action::Cleanup(name) => ControlRequest::Cleanup { resource: Some(name), node: None },
            Action::Disable(resource) => edit(OverrideEdit::TargetRole { resource, role: Some(TargetRole::Stopped) }),
            Action::Enable(resource) => {
                let role = config.and_then(|it| enabling_role(it, resource.as_str()));
                edit(OverrideEdit::TargetRole { resource, role })
            }
            Action::Clear(resource) => edit(OverrideEdit::Move { resource, to: None }),
            Action::RunJob(job) => ControlRequest::RunJob { job },
            Action::CancelReboots => ControlRequest::Reboot { action: RebootAction::Cancel },
            Action::Apply(text) => ControlRequest::apply(text, None),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Action;

    #[test]
    fn only_whole_commands_with_valid_names_are_actions() {
        for words in ["node standby a", "resource move web a", "fencing confirm a", "job run j", "apply -"] {
            let line = format!("paceline {words}");
            assert_eq!(Action::parse(&line, "").map(|it| it.line()), Some(line));
        }
        for words in ["node standby", "node standby a --yes", "resource cleanup --help", "cluster destroy", "apply x"] {
            assert_eq!(Action::parse(&format!("paceline {words}"), ""), None, "{words}");
        }
    }
}
