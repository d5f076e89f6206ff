//! Collects the errors and warnings of one text, up to a limit, and converts byte positions to lines and columns.

use crate::problem::{Problem, Severity};
use std::collections::BTreeSet;
use std::ops::Range;

/// Maximum number of problems shown for one text. Further ones are counted.
pub(crate) const MAX_SHOWN: usize = 100;

/// Maximum number of errors, and of warnings, kept while reading: a hostile text must not exhaust memory.
const MAX_KEPT: usize = 400;

/// Maximum length of a message or hint, in characters.
const MAX_MESSAGE: usize = 400;

/// Line starts of a text, for the conversion of byte positions.
#[derive(Debug)]
pub(crate) struct Lines<'t> {
    text: &'t str,
    starts: Vec<usize>,
}

impl<'t> Lines<'t> {
    pub(crate) fn new(text: &'t str) -> Self {
        let starts = std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1)).collect();
        Lines { text, starts }
    }

    /// Returns the line of a byte, counted from 1.
    pub(crate) fn line(&self, byte: usize) -> u32 {
        u32::try_from(self.starts.partition_point(|start| *start <= byte)).unwrap_or(u32::MAX)
    }

    /// Returns the column of a byte in characters, counted from 1.
    fn column(&self, byte: usize) -> u32 {
        let start = self.starts[self.starts.partition_point(|start| *start <= byte).saturating_sub(1)];
        let before = self.text.get(start..byte).map_or(0, |text| text.chars().count());
        u32::try_from(before + 1).unwrap_or(u32::MAX)
    }
}

struct Finding {
    severity: Severity,
    span: Range<usize>,
    message: String,
    hint: Option<String>,
}

/// Problems found so far in one text.
pub(crate) struct Report<'t> {
    lines: Lines<'t>,
    errors: Vec<Finding>,
    warnings: Vec<Finding>,
    uncounted: usize,
    broken_lines: BTreeSet<u32>,
    /// Set if a cluster already uses the text.
    is_stored: bool,
    /// Messages and hints of the warnings that would be errors in a new file.
    pub(crate) tolerated: Vec<(String, Option<String>)>,
}

impl<'t> Report<'t> {
    pub(crate) fn new(text: &'t str, is_stored: bool) -> Self {
        Report {
            is_stored,
            tolerated: Vec::new(),
            lines: Lines::new(text),
            errors: Vec::new(),
            warnings: Vec::new(),
            uncounted: 0,
            broken_lines: BTreeSet::new(),
        }
    }

    pub(crate) fn line(&self, byte: usize) -> u32 {
        self.lines.line(byte)
    }

    /// Returns `true` if further errors are only counted, so that expensive hints can be skipped.
    pub(crate) fn is_full(&self) -> bool {
        self.errors.len() >= MAX_KEPT
    }

    pub(crate) fn has_errors(&self) -> bool {
        !self.errors.is_empty()
    }

    /// Reports a line that is not TOML. Other errors in this line are suppressed.
    pub(crate) fn syntax_error(&mut self, span: Range<usize>, message: String, hint: Option<String>) {
        let line = self.line(span.start);
        if !self.broken_lines.contains(&line) {
            self.error(span, message, hint);
            self.broken_lines.insert(line);
        }
    }

    pub(crate) fn has_broken_lines(&self) -> bool {
        !self.broken_lines.is_empty()
    }

    pub(crate) fn error(&mut self, span: Range<usize>, message: String, hint: Option<String>) {
        if self.broken_lines.contains(&self.line(span.start)) {
            return;
        }
        if self.errors.iter().any(|old| old.span == span && old.message == message) {
            return;
        }
        if self.is_full() {
            self.uncounted += 1;
        } else {
            self.errors.push(Finding { severity: Severity::Error, span, message, hint });
        }
    }

    /// Reports what new files must not contain. Earlier versions accepted it, so it is only a warning for a stored
    /// file: an update must not keep a cluster from starting.
    pub(crate) fn reject_new(&mut self, span: Range<usize>, message: String, hint: Option<String>) {
        if !self.is_stored {
            return self.error(span, message, hint);
        }
        self.tolerated.push((sanitize(message.clone()), hint.clone().map(sanitize)));
        self.warning(span, message, hint);
    }

    /// Reports something missing, unless the text has syntax errors: then it may be in the part that was not read.
    pub(crate) fn missing(&mut self, span: Range<usize>, message: String, hint: Option<String>) {
        if !self.has_broken_lines() {
            self.error(span, message, hint);
        }
    }

    /// Reports a warning, unless the text has syntax errors: the warning could be wrong then.
    pub(crate) fn warning(&mut self, span: Range<usize>, message: String, hint: Option<String>) {
        if self.has_broken_lines() {
            return;
        }
        if self.warnings.len() >= MAX_KEPT {
            self.uncounted += 1;
        } else {
            self.warnings.push(Finding { severity: Severity::Warning, span, message, hint });
        }
    }

    /// Returns the problems in the order of the text. If there are too many, errors take precedence over warnings.
    pub(crate) fn finish(mut self) -> Vec<Problem> {
        let mut shown = self.errors;
        shown.sort_by_key(|finding| finding.span.start);
        self.warnings.sort_by_key(|finding| finding.span.start);
        let total = shown.len() + self.warnings.len() + self.uncounted;
        let last_severity = if shown.len() > MAX_SHOWN { Severity::Error } else { Severity::Warning };
        shown.truncate(MAX_SHOWN);
        shown.extend(self.warnings.into_iter().take(MAX_SHOWN - shown.len()));
        shown.sort_by_key(|finding| finding.span.start);
        let hidden = total - shown.len();
        if hidden > 0 {
            let end = shown.last().map_or(0..0, |finding| finding.span.clone());
            let message = format!("and {hidden} more");
            let hint = Some("correct the problems above and check again".to_owned());
            shown.push(Finding { severity: last_severity, span: end, message, hint });
        }
        let lines = &self.lines;
        shown.into_iter().map(|finding| finding.into_problem(lines)).collect()
    }
}

/// Shortens a message and replaces control characters: it may contain text of the file, and goes to a terminal.
fn sanitize(text: String) -> String {
    let cut = text.char_indices().nth(MAX_MESSAGE).map_or(text.len(), |(at, _)| at);
    if cut == text.len() && !text.contains(char::is_control) {
        return text;
    }
    let mut tame: String = text[..cut].chars().map(|c| if c.is_control() { '\u{fffd}' } else { c }).collect();
    if cut < text.len() {
        tame.push_str(" ...");
    }
    tame
}

impl Finding {
    fn into_problem(self, lines: &Lines<'_>) -> Problem {
        Problem {
            severity: self.severity,
            line: lines.line(self.span.start),
            column: lines.column(self.span.start),
            message: sanitize(self.message),
            span: self.span,
            hint: self.hint.map(sanitize),
        }
    }
}
