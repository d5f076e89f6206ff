//! Wraps the lines of an explanation and indents their continuations. Commands are not wrapped, so that they can be
//! copied.

use crate::render::WIDTH;
use crate::render::text::{clean, wrap};
use api::summary::ResourceSummary;
use scheduler::explain::PartExplanation;
use unicode_width::UnicodeWidthStr;

/// Columns before a reason for or against a node: indentation, score and gap.
const REASON_INDENT: usize = 17;

/// Maximum width of a name after which continuation lines are aligned, in columns.
const MAX_NAME_WIDTH: usize = 24;

/// Wraps an explanation to [`WIDTH`] columns.
pub fn wrap_explanation(text: &str) -> String {
    text.lines().map(wrap_line).collect()
}

fn wrap_line(line: &str) -> String {
    let line = clean(line);
    if line.width() <= WIDTH || line.trim_start().starts_with("paceline ") {
        return line + "\n";
    }
    let (first, rest) = line.split_at(head_length(&line));
    wrap(first, rest)
}

/// Returns the length of the start of a line, in bytes. Continuation lines are aligned with the text after it.
fn head_length(line: &str) -> usize {
    let indent = line.len() - line.trim_start().len();
    let score = line.get(..REASON_INDENT).filter(|score| score.ends_with("  "));
    if score.is_some() && line.get(REASON_INDENT..).is_some_and(|words| !words.starts_with(' ')) {
        return REASON_INDENT;
    }
    let name = line.split_once(": ").map(|(name, _)| name).filter(|name| name.trim_start().width() <= MAX_NAME_WIDTH);
    name.map_or(indent, |name| name.len() + 2)
}

/// Corrects the decision if the DC holds the start back, or cannot confirm the stop. The scheduler does not know this.
pub fn add_wait(part: &mut PartExplanation, resources: &[ResourceSummary]) {
    let name = part.resource.split(':').next();
    let Some(own) = resources.iter().find(|it| Some(it.name.base_name()) == name) else { return };
    let Some(why) = &own.wait_reason else { return };
    if api::health::has_unconfirmed_stop(own) {
        part.decision = format!("may still run: {why}");
    } else if part.wanted.as_ref().is_some_and(|node| !part.runs_on.contains(node)) {
        part.decision = format!("must wait: {why}");
        part.nodes.iter_mut().for_each(|it| it.held |= it.chosen && !it.runs);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lines_are_wrapped_below_what_they_are_about_and_commands_are_not() {
        let words = "word ".repeat(20);
        let command = format!("    paceline resource cleanup {} --on alpha", "x".repeat(64));
        let text = format!("db: {words}\n    beta: {words}\n      ruled out  {words}\n{command}\n      {words}\n");
        let shown = wrap_explanation(&text);
        let lines: Vec<&str> = shown.lines().collect();
        let begins: Vec<usize> = lines.iter().map(|line| line.len() - line.trim_start().len()).collect();
        assert_eq!(begins, [0, 4, 4, 10, 6, 17, 4, 6, 6], "{shown}");
        assert_eq!(lines[6], command);
        assert!(lines.iter().all(|line| line.len() <= 80 || *line == command), "{shown}");
    }

    #[test]
    fn a_start_that_must_wait_is_not_announced() {
        let mut resources: Vec<ResourceSummary> =
            serde_json::from_value(crate::overview::examples::healthy()["resources"].take()).unwrap();
        resources[0].wait_reason = Some("the secret pw is missing".to_owned());
        for (runs_on, expected) in [(vec![], "must wait: the secret pw is missing"), (vec!["beta"], "starts")] {
            let part = serde_json::json!({
                "resource": resources[0].name, "runs_on": runs_on, "role_now": "Stopped", "wanted": "beta",
                "role": "Started", "decision": "starts on beta", "nodes": [],
            });
            let mut part: PartExplanation = serde_json::from_value(part).unwrap();
            add_wait(&mut part, &resources);
            assert!(part.decision.starts_with(expected), "{}", part.decision);
        }
    }
}
