//! Confirmations, which show the effect, the outage and the command of an action. And the editor of the cluster file.

use super::ShownCluster;
use super::page::{Content, View, render};
use super::path::Fields;
use crate::overview::{
    Action, ActionResult, Effects, Headline, Label, Mark, move_targets, preview_action, run_action, run_paceline,
};
use askama::Template;
use client::Failure;
use config::{AccessRole, Severity};

/// Maximum number of problems of a cluster file that are shown.
const MAX_PROBLEMS: usize = 20;

#[derive(Template)]
#[template(path = "dialog.html")]
pub(super) struct Confirmation<'a> {
    pub(super) action: &'a Action,
    pub(super) effects: &'a Effects,
    /// `true` if the effects differ from those that the user has confirmed.
    pub(super) is_outdated: bool,
    /// Moves to all possible nodes, if the action is a move: names of the nodes, and command lines.
    pub(super) choices: Vec<(String, String)>,
}

/// Dialog for a move that is refused. The user can choose another node.
#[derive(Template)]
#[template(path = "refused-move.html")]
struct RefusedMove<'a> {
    action: &'a Action,
    text: &'a str,
    choices: Vec<(String, String)>,
}

/// Dialog with a result.
#[derive(Template)]
#[template(path = "message.html")]
struct Message<'a> {
    title: Label,
    text: &'a str,
    /// `true` if the page must be loaded again afterwards.
    reloads: bool,
}

/// Returns the content of a dialog that refuses a request.
pub(super) fn refusal(text: &str) -> String {
    render(&Message { title: Label::new(Mark::Bad, "Not possible"), text, reloads: false })
}

/// Returns the content of the dialog for the command in the field `line`. It runs only with the field `harm`, which
/// comes from an earlier dialog, and with the name in `typed` if the action needs one.
pub(super) fn answer(cluster: &ShownCluster, fields: &Fields) -> String {
    let overview = cluster.overview();
    let action = Action::parse(fields.text("line"), fields.text("text"));
    let Some((button, action)) = action.and_then(|it| Some((overview.button(it.clone())?, it))) else {
        return refusal("This is not offered now. The cluster or your role may have changed.");
    };
    let result = match (button.refusal, fields.value("harm")) {
        (Some(why), _) => return refusal(&why),
        (None, Some(harm)) if action.accepts(fields.text("typed")) => run_action(&cluster.daemon, &action, harm),
        (None, _) => preview_action(&cluster.daemon, &action),
    };
    let choices = match (&action, &overview.summary) {
        (Action::Move(name, _), Some(summary)) => {
            let targets = move_targets(summary, name).into_iter();
            targets.map(|node| (node.to_string(), Action::Move(name.clone(), node.clone()).line())).collect()
        }
        _ => Vec::new(),
    };
    let title = |mark, result: &str| Label::new(mark, format!("{}: {result}", action.verb()));
    match &result {
        ActionResult::Preview(effects) | ActionResult::Outdated(effects) => {
            let is_outdated = matches!(result, ActionResult::Outdated(_));
            render(&Confirmation { action: &action, effects, is_outdated, choices })
        }
        ActionResult::Done(text) => {
            render(&Message { title: title(Mark::Done, "accepted"), text, reloads: matches!(action, Action::Apply(_)) })
        }
        ActionResult::Unknown => {
            render(&Message { title: title(Mark::Warn, "result unknown"), text: ActionResult::UNKNOWN, reloads: false })
        }
        ActionResult::Failed(text) if choices.len() > 1 => render(&RefusedMove { action: &action, text, choices }),
        ActionResult::Failed(text) => render(&Message { title: title(Mark::Bad, "failed"), text, reloads: false }),
    }
}

#[derive(Template)]
#[template(path = "file.html")]
pub(super) struct Editor<'a> {
    pub(super) text: &'a str,
    /// Line to select.
    pub(super) line: Option<u32>,
    pub(super) may_apply: bool,
}

/// Requests the cluster file. Only an admin gets it with its passwords, and can apply it.
pub(super) fn load_editor(cluster: &ShownCluster, line: Option<u32>) -> Result<View, Failure> {
    let is_admin = cluster.overview().role == Some(AccessRole::Admin);
    let command = if is_admin { "paceline config draft -" } else { "paceline config show" };
    let text = run_paceline(&cluster.daemon, command, "").into_result().map_err(Failure::refused)?;
    Ok(Box::new(move |now| {
        let may_apply = is_admin && now.overview.button(Action::Apply(String::new())).is_some();
        let detail = if may_apply {
            "Nothing changes until you apply it."
        } else {
            "You can preview changes, but not apply them."
        };
        let headline = Headline::new(Mark::Plain, "Cluster file", detail);
        Content::new(headline, render(&Editor { text: &text, line, may_apply }))
    }))
}

#[derive(Template)]
#[template(path = "plan.html")]
struct Plan {
    problems: Vec<Label>,
    effects: Option<Effects>,
}

/// Returns the problems of the cluster file in the field `text`, and the effects of applying it.
pub(super) fn plan(cluster: &ShownCluster, fields: &Fields) -> String {
    // Only the cluster knows whether it still accepts what an earlier release did.
    let parsed = config::parse_stored(fields.text("text"));
    let label = |it: &config::Problem| {
        let mark = if it.severity == Severity::Error { Mark::Bad } else { Mark::Warn };
        Label::new(mark, format!("Line {}: {}", it.line, it.message)).with_note(it.hint.as_deref().unwrap_or_default())
    };
    let mut plan = Plan { problems: parsed.problems.iter().take(MAX_PROBLEMS).map(label).collect(), effects: None };
    match parsed.config.map(|_| preview_action(&cluster.daemon, &Action::Apply(fields.text("text").to_owned()))) {
        Some(ActionResult::Preview(effects)) => plan.effects = Some(effects),
        Some(ActionResult::Failed(why)) => {
            plan.problems.push(Label::new(Mark::Bad, "The file would be refused.").with_note(why))
        }
        _ => {}
    }
    render(&plan)
}
