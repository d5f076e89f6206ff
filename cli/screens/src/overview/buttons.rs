//! Buttons for resources, nodes and jobs, and the reasons why an action is not possible now.

use super::{Action, Overview, Place};
use api::health::is_down;
use api::summary::{NodeCondition, NodeSummary, ResourceSummary, Summary};
use config::{AccessRole, NodeId, ResourceId};

/// Button, or entry of a menu.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Button {
    pub(crate) text: String,
    pub(crate) offer: Offer,
    /// Reason why the button is disabled.
    pub(crate) refusal: Option<String>,
    /// `true` for the button that the user most likely needs.
    pub(crate) is_main: bool,
}

/// Effect of a button.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Offer {
    /// Shows the effects of an action, and asks for confirmation.
    Action(Action),
    Page(Place),
}

impl Button {
    pub(crate) fn page(text: impl Into<String>, place: Place) -> Button {
        Button { text: text.into(), offer: Offer::Page(place), refusal: None, is_main: false }
    }

    pub(crate) fn is_dangerous(&self) -> bool {
        matches!(&self.offer, Offer::Action(action) if action.is_dangerous())
    }
}

/// Returns the nodes to which a resource, group or clone can be asked to move. A clone moves its promoted role.
pub(crate) fn move_targets<'s>(summary: &'s Summary, name: &ResourceId) -> Vec<&'s NodeId> {
    let parts = summary.resources.iter().filter(|it| it.has_name(name));
    let current = Vec::from_iter(parts.flat_map(|it| if it.clone.is_some() { &it.promoted } else { &it.nodes }));
    let online = summary.nodes.iter().filter(|it| it.state == NodeCondition::Online).map(|it| &it.name);
    online.filter(|node| !current.is_empty() && !current.contains(node)).collect()
}

impl Overview {
    /// Returns the button for an action, or `None` if the user may not change anything.
    pub(crate) fn button(&self, action: Action) -> Option<Button> {
        let role = self.role.filter(|role| *role > AccessRole::Viewer && !self.read_only)?;
        let summary = self.summary.as_deref()?;
        let required = action.request(None).required_right().role();
        let refusal = if self.silent.is_some() {
            Some("The daemon does not reply.".to_owned())
        } else if summary.nodes.iter().any(|it| it.name == summary.node && it.is_remote) {
            Some("A remote node cannot change the cluster.".to_owned())
        } else if role < required {
            Some(format!("This requires the role {}.", required.as_str()))
        } else if summary.quorum.quorate {
            find_obstacle(&action, summary).map(str::to_owned)
        } else if let Action::Confirm(node) = &action {
            // Without quorum, an unclean node is probably healthy. But one of two nodes has no other way to get quorum.
            summary.quorum.opponent.as_ref().filter(|it| *it == node)?;
            None
        } else {
            // One of two nodes accepts a file that repairs its fence device.
            (!matches!(action, Action::Apply(_))).then(|| "This partition has no quorum.".to_owned())
        };
        Some(Button { text: format!("{}…", action.verb()), offer: Offer::Action(action), refusal, is_main: false })
    }

    /// Returns the buttons for a resource, group or clone. The one that moves it names the first possible node.
    pub(crate) fn resource_buttons(&self, summary: &Summary, name: &ResourceId) -> Vec<Button> {
        let parts = Vec::from_iter(summary.resources.iter().filter(|it| it.has_name(name)));
        let main = |action, is_main| Some(Button { is_main, ..self.button(action)? });
        if parts.iter().all(|it| it.disabled) {
            // The operator may have disabled its group or clone.
            let undoes = summary.overrides.iter().filter_map(|it| Action::parse(&it.undo, ""));
            let mut enables =
                undoes.filter(|it| matches!(it, Action::Enable(it) if parts.iter().all(|part| part.has_name(it))));
            return main(enables.next().unwrap_or_else(|| Action::Enable(name.clone())), true).into_iter().collect();
        }
        let commands =
            summary.problems.iter().filter_map(|it| Action::parse(it.remedy.as_ref()?.command.as_ref()?, ""));
        let needs_cleanup =
            |it: &&ResourceSummary| is_down(it) && commands.clone().any(|one| one == Action::Cleanup(it.name.clone()));
        let target = move_targets(summary, name).first().map_or(&summary.node, |it| it).clone();
        let moves = self.button(Action::Move(name.clone(), target));
        let group = parts[0].group.clone().filter(|group| parts[0].name == *name && group != name);
        let buttons = [
            main(Action::Cleanup(name.clone()), parts.iter().any(needs_cleanup)),
            self.button(Action::Restart(name.clone())),
            moves.map(|it| Button { text: format!("Move {name}…"), ..it }),
            self.button(Action::Disable(name.clone())),
            group.and_then(|group| self.button(Action::Disable(group))),
        ];
        buttons.into_iter().flatten().collect()
    }

    /// Returns the buttons for a node.
    pub(crate) fn node_buttons(&self, node: &NodeSummary) -> Vec<Button> {
        let actions: &[fn(NodeId) -> Action] = match node.state {
            NodeCondition::Online => &[Action::Standby, Action::Maintenance, Action::Fence],
            NodeCondition::Standby | NodeCondition::Maintenance => &[Action::Online, Action::Fence],
            NodeCondition::VoteOnly | NodeCondition::Leaving => &[Action::Fence],
            NodeCondition::Unclean => &[Action::Confirm],
            NodeCondition::Offline => &[Action::SwitchOn],
            NodeCondition::NotSeen | NodeCondition::Unknown => &[],
        };
        actions.iter().filter_map(|action| self.button(action(node.name.clone()))).collect()
    }
}

/// Returns the reason why the cluster would refuse an action, as far as the status shows it.
fn find_obstacle(action: &Action, summary: &Summary) -> Option<&'static str> {
    if let Action::Confirm(node) = action {
        let is_online = summary.nodes.iter().any(|it| it.name == *node && it.state.is_member());
        return is_online.then_some("The node is still online. Switch its host off first.");
    }
    if let Action::Online(node) = action {
        let is_held = summary.nodes.iter().any(|it| it.name == *node && it.is_held_by_failure());
        return is_held.then_some("A failure keeps the node in standby. Clean up the failed resource.");
    }
    let (Action::Restart(name) | Action::Move(name, _)) = action else { return None };
    let mut running = summary.resources.iter().filter(|it| it.has_name(name) && it.state.is_up()).peekable();
    match running.peek().copied() {
        None if !summary.resources.iter().any(|it| it.has_name(name)) => Some("The resource was renamed or removed."),
        None => Some("Restart and Move need a resource that runs."),
        _ if running.all(|it| !it.managed) => Some("Restart and Move need a resource that is managed."),
        _ if matches!(action, Action::Restart(_)) || !move_targets(summary, name).is_empty() => None,
        Some(it) if it.clone.is_some() && it.promoted.is_empty() => Some("Only the promoted role of a clone can move."),
        Some(_) => Some("Move needs another node that is online."),
    }
}
