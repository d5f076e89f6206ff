//! Formats problems of a cluster file, each with its line and a caret.

use crate::render::WIDTH;
use crate::render::text::wrap_to;
use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use api::format_count;
use client::Paint;
use config::{Problem, Severity, mask_own_file};

/// Columns that the renderer puts before a hint.
const HINT_INDENT: usize = 15;

/// Formats problems like compiler errors.
pub fn format_problems(path: &str, text: &str, problems: &[Problem], paint: Paint) -> String {
    let renderer = if paint.0 { Renderer::styled() } else { Renderer::plain() }.term_width(WIDTH);
    let mut out = String::new();
    // The lines shown may contain passwords.
    let text = mask_own_file(text);
    for problem in problems {
        out.push_str(&renderer.render(&[problem_group(path, &text, problem)]));
        out.push_str("\n\n");
    }
    out
}

fn problem_group<'a>(path: &'a str, text: &'a str, problem: &'a Problem) -> Group<'a> {
    let level = match problem.severity {
        Severity::Error => Level::ERROR,
        Severity::Warning => Level::WARNING,
    };
    let span = limit_span(text, problem);
    let snippet = Snippet::source(text).path(path).annotation(AnnotationKind::Primary.span(span));
    let group = level.primary_title(problem.message.as_str()).element(snippet);
    match &problem.hint {
        // The renderer does not wrap lines.
        Some(hint) => group.element(Level::HELP.message(wrap_to("", hint, WIDTH - HINT_INDENT).trim_end().to_owned())),
        None => group,
    }
}

/// Returns the span, limited to one line and to character boundaries: a span from a daemon may not match the text.
fn limit_span(text: &str, problem: &Problem) -> std::ops::Range<usize> {
    let start = text.floor_char_boundary(problem.span.start);
    let end = text.floor_char_boundary(problem.span.end).max(start);
    let line_end = text[start..end].find('\n').map_or(end, |at| start + at);
    start..line_end
}

/// Returns the number of errors and warnings, such as "2 errors, 1 warning".
pub fn count_problems(problems: &[Problem]) -> String {
    let errors = problems.iter().filter(|problem| problem.severity == Severity::Error).count();
    let warnings = problems.len() - errors;
    match (errors, warnings) {
        (0, 0) => "no problems".to_owned(),
        (0, _) => format_count(warnings, "warning"),
        (_, 0) => format_count(errors, "error"),
        _ => format!("{}, {}", format_count(errors, "error"), format_count(warnings, "warning")),
    }
}
