//! Menus of the monitor: the pages of the console as commands, and its buttons as actions.

use crate::overview::{
    Action, Button, Offer, Overview, Place, describe_node, describe_resource, move_targets, node_label,
};
use crate::render::time::Clock;
use config::{NodeId, ResourceId};

/// Keys that show the output of a command: key, name and command line.
pub(super) const COMMAND_KEYS: [(char, &str, &str); 6] = [
    ('i', "incident", "paceline incident last"),
    ('f', "fencing", "paceline fencing status"),
    ('e', "events", "paceline events"),
    ('s', "status", "paceline status"),
    ('l', "links", "paceline link status"),
    ('c', "changes", "paceline config log"),
];

/// List from which the user selects.
pub(super) struct Menu {
    pub(super) title: String,
    pub(super) detail: String,
    pub(super) choices: Vec<Choice>,
    pub(super) selected: usize,
}

/// Entry of a menu, or effect of a row of the overview.
#[derive(Clone)]
pub(super) struct Choice {
    pub(super) text: String,
    pub(super) target: Target,
    /// Reason why the entry cannot be selected.
    pub(super) refusal: Option<String>,
}

/// Page that a choice opens.
#[derive(Clone)]
pub(super) enum Target {
    /// Output of a command line that changes nothing.
    Command(String),
    Action(Action),
    Menu(MenuKind),
}

/// Object of a menu.
#[derive(Clone)]
pub(super) enum MenuKind {
    Resource(ResourceId),
    /// Nodes to which a resource can move.
    Move(ResourceId),
    Nodes,
    Node(NodeId),
    /// Title and text of an entry of the overview, and its button.
    Text(String, String, Option<Button>),
}

impl Choice {
    pub(super) fn new(text: impl Into<String>, target: Target) -> Choice {
        Choice { text: text.into(), target, refusal: None }
    }

    /// Returns the command line that does the same; empty for a menu.
    pub(super) fn line(&self) -> String {
        match &self.target {
            Target::Command(line) => line.clone(),
            Target::Action(action) => action.line(),
            Target::Menu(_) => String::new(),
        }
    }
}

impl From<Button> for Choice {
    fn from(Button { text, offer, refusal, .. }: Button) -> Choice {
        let target = match offer {
            Offer::Action(action) => Target::Action(action),
            Offer::Page(Place::Resource(name, _)) => Target::Menu(MenuKind::Resource(name)),
            Offer::Page(Place::Node(name)) => Target::Menu(MenuKind::Node(name)),
            Offer::Page(Place::Job(name)) => Target::Command(format!("paceline job status {name}")),
            Offer::Page(Place::Fencing) => Target::Command("paceline fencing status".to_owned()),
            Offer::Page(Place::Links) => Target::Command("paceline link status".to_owned()),
            Offer::Page(Place::Quorum) => Target::Command("paceline quorum status".to_owned()),
            Offer::Page(_) => Target::Command("paceline status".to_owned()),
        };
        Choice { text, target, refusal }
    }
}

impl Menu {
    /// Creates a menu, unless its object no longer exists.
    pub(super) fn new(kind: MenuKind, overview: &Overview, clock: &Clock) -> Option<Menu> {
        let summary = overview.summary.as_deref()?;
        let command = |text: &str, line: String| Choice::new(text, Target::Command(line));
        let (title, detail, choices) = match kind {
            MenuKind::Resource(name) => {
                let headline = describe_resource(summary, &name, clock)?;
                let mut choices = vec![
                    command("Explain its place", format!("paceline explain {name}")),
                    command("Show its output", format!("paceline logs {name}")),
                    command("Show its events", format!("paceline events {name}")),
                ];
                let group = summary.resources.iter().find(|it| it.name == name).and_then(|it| it.group.clone());
                choices.extend(
                    group.map(|it| Choice::new(format!("Show the group {it}"), Target::Menu(MenuKind::Resource(it)))),
                );
                choices.extend(overview.resource_buttons(summary, &name).into_iter().map(|it| {
                    match Choice::from(it) {
                        it @ Choice { target: Target::Action(Action::Move(..)), .. } => {
                            Choice { target: Target::Menu(MenuKind::Move(name.clone())), ..it }
                        }
                        other => other,
                    }
                }));
                (headline.text, headline.detail, choices)
            }
            MenuKind::Move(name) => {
                let moves =
                    move_targets(summary, &name).into_iter().map(|node| Action::Move(name.clone(), node.clone()));
                (
                    format!("Move {name}"),
                    String::new(),
                    moves.filter_map(|it| overview.button(it)).map(Choice::from).collect(),
                )
            }
            MenuKind::Nodes => {
                let nodes = summary.nodes.iter().map(|it| {
                    Choice::new(
                        format!("{}: {}", it.name, node_label(it).text),
                        Target::Menu(MenuKind::Node(it.name.clone())),
                    )
                });
                ("Nodes".to_owned(), String::new(), nodes.collect())
            }
            MenuKind::Node(name) => {
                let node = summary.nodes.iter().find(|it| it.name == name)?;
                let mut choices = vec![command("Show its events", format!("paceline events {name}"))];
                choices.extend(overview.node_buttons(node).into_iter().map(Choice::from));
                (describe_node(node), node.note.clone().unwrap_or_default(), choices)
            }
            MenuKind::Text(title, detail, button) => (title, detail, button.into_iter().map(Choice::from).collect()),
        };
        Some(Menu { title, detail, choices, selected: 0 })
    }
}
