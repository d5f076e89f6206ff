//! Commands that the monitor and the console offer. Each is a command line of `paceline`, which the user sees and can
//! repeat.

use api::summary::{NodeCondition, NodeSummary, ResourceSummary, Summary};
use config::{NodeId, ResourceId};

/// Command line that is offered to the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Command {
    /// Words after `paceline`, without options for consent.
    words: Vec<String>,
    /// Consent that the command needs.
    pub(crate) consent: Consent,
}

/// Consent of the user to a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Consent {
    /// The command changes nothing, so it runs at once.
    NotNeeded,
    /// The user has read the effects of the command.
    Preview,
    /// The user has also typed the name of the node that loses its power or is declared off.
    Name(NodeId),
}

impl Consent {
    /// Returns `true` if the user has typed what is necessary.
    pub(crate) fn is_given(&self, typed: &str) -> bool {
        match self {
            Consent::NotNeeded | Consent::Preview => true,
            Consent::Name(node) => node.as_str() == typed,
        }
    }
}

impl Command {
    fn new(line: &str, consent: Consent) -> Command {
        Command { words: line.split_whitespace().map(str::to_owned).collect(), consent }
    }

    /// Returns the command line as the user would type it.
    pub(crate) fn line(&self) -> String {
        format!("paceline {}", self.words.join(" "))
    }

    /// Returns the name that the user must type, if any.
    pub(crate) fn typed_name(&self) -> Option<&NodeId> {
        if let Consent::Name(node) = &self.consent { Some(node) } else { None }
    }

    /// Returns the arguments that show the effects of the command.
    pub(crate) fn preview_words(&self) -> Vec<String> {
        self.with_option("--dry-run")
    }

    /// Returns the arguments that run the command. The user has already agreed.
    pub(crate) fn words(&self) -> Vec<String> {
        if matches!(self.consent, Consent::Name(_)) { self.with_option("--yes") } else { self.words.clone() }
    }

    fn with_option(&self, option: &str) -> Vec<String> {
        self.words.iter().cloned().chain([option.to_owned()]).collect()
    }
}

/// Returns the commands that show something about the whole cluster, each with its key in the monitor and its title.
pub(crate) fn general_commands() -> impl Iterator<Item = (char, &'static str, Command)> {
    let commands = [
        ('s', "Status", "status"),
        ('i', "Incident", "incident last"),
        ('f', "Fencing", "fencing status"),
        ('l', "Links", "link status"),
        ('c', "Changes", "config log"),
    ];
    commands.into_iter().map(|(key, title, line)| (key, title, Command::new(line, Consent::NotNeeded)))
}

/// Returns the command that ends an override, such as "paceline node online beta".
pub(super) fn undo_command(undo: &str) -> Option<Command> {
    undo.strip_prefix("paceline ").map(|line| Command::new(line, Consent::Preview))
}

/// Returns the commands for a partition without quorum.
pub(super) fn quorum_commands() -> Vec<Command> {
    ["quorum status", "link status"].map(|line| Command::new(line, Consent::NotNeeded)).into()
}

/// Returns the commands for a node. Without quorum, an unclean node is probably healthy, so it is not declared off.
pub(super) fn node_commands(node: &NodeSummary, quorate: bool) -> Vec<Command> {
    let name = &node.name;
    let mut commands = vec![
        Command::new(&format!("events {name}"), Consent::NotNeeded),
        Command::new("fencing status", Consent::NotNeeded),
    ];
    let change = |line: &str| Command::new(&format!("{line} {name}"), Consent::Preview);
    match node.state {
        NodeCondition::Online => commands.extend([change("node standby"), change("node maintenance")]),
        NodeCondition::Standby | NodeCondition::Maintenance => commands.push(change("node online")),
        NodeCondition::Unclean if quorate => {
            commands.push(Command::new(&format!("fencing confirm {name}"), Consent::Name(name.clone())));
        }
        NodeCondition::Unclean
        | NodeCondition::Arbiter
        | NodeCondition::Leaving
        | NodeCondition::Offline
        | NodeCondition::NotSeen
        | NodeCondition::Unknown => {}
    }
    if node.state.is_member() {
        commands.push(Command::new(&format!("fencing fence {name}"), Consent::Name(name.clone())));
    }
    commands
}

/// Returns the commands for a resource, group or clone with these primitives.
pub(super) fn resource_commands(name: &ResourceId, parts: &[&ResourceSummary], summary: &Summary) -> Vec<Command> {
    let mut commands = vec![
        Command::new(&format!("explain {name}"), Consent::NotNeeded),
        Command::new(&format!("events {name}"), Consent::NotNeeded),
    ];
    let change = |line: String| Command::new(&line, Consent::Preview);
    if parts.iter().all(|part| part.disabled) {
        commands.push(change(format!("resource enable {name}")));
        return commands;
    }
    if parts.iter().any(|part| part.state.is_up() && part.managed) {
        commands.push(change(format!("resource restart {name}")));
    }
    let places = |part: &ResourceSummary| if part.clone.is_some() { part.promoted.clone() } else { part.nodes.clone() };
    let current: Vec<NodeId> = parts.iter().flat_map(|part| places(part)).collect();
    if !current.is_empty() {
        let targets = summary.nodes.iter().filter(|node| node.state == NodeCondition::Online);
        let others = targets.filter(|node| !current.contains(&node.name));
        commands.extend(others.map(|node| change(format!("resource move {name} {}", node.name))));
    }
    commands.push(change(format!("resource cleanup {name}")));
    commands.push(change(format!("resource disable {name}")));
    commands
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_running_resource_can_restart() {
        let summary: Summary =
            serde_json::from_str(include_str!("../../../crm/api/src/summary/examples/failover.json")).unwrap();
        for (name, expected) in [("db", true), ("broken", false)] {
            let part = summary.resources.iter().find(|it| it.name.as_str() == name).unwrap();
            let commands = resource_commands(&part.name, &[part], &summary);
            assert_eq!(commands.iter().any(|it| it.line().contains("restart")), expected, "{name}");
        }
    }
}
