//! Styled texts for the terminal. Colour never adds information.

use crate::overview::{Label, Mark};
use crate::render::text::{cell, clean, wrap_to};
use client::{Paint, Style};
use ratatui::style::{Color, Modifier, Style as TextStyle};
use ratatui::text::{Line, Span};
use unicode_width::UnicodeWidthStr;

/// Characters that are not ASCII, and their replacements.
const ASCII: [(&str, &str); 12] = [
    ("●", "o"),
    ("★", "*"),
    ("◐", "~"),
    ("→", ">"),
    ("✕", "X"),
    ("✓", "+"),
    ("·", "."),
    ("─", "-"),
    ("│", "|"),
    ("…", "."),
    ("↑", "^"),
    ("↓", "v"),
];

/// Abilities of the terminal.
#[derive(Clone, Copy)]
pub(crate) struct Pen {
    pub(crate) paint: Paint,
    /// `false` if the locale has another encoding than UTF-8.
    pub(crate) is_unicode: bool,
}

impl Pen {
    /// Returns the replacement for a character that the terminal cannot show.
    pub(super) fn replacement(self, symbol: &str) -> Option<&'static str> {
        let known = || ASCII.iter().find(|it| it.0 == symbol).map_or("?", |it| it.1);
        (!self.is_unicode && !symbol.is_ascii()).then(known)
    }

    /// Returns a text in the colours that commands use for this style.
    pub(super) fn span(self, style: Style, text: &str) -> Span<'static> {
        let plain = TextStyle::default();
        let style = match style {
            Style::Head => plain.add_modifier(Modifier::BOLD),
            _ if !self.paint.0 => plain,
            Style::Good => plain.fg(Color::Green),
            Style::Warn => plain.fg(Color::Yellow),
            Style::Bad => plain.fg(Color::Red).add_modifier(Modifier::BOLD),
            Style::Dim => plain.add_modifier(Modifier::DIM),
        };
        Span::styled(clean(text), style)
    }

    /// Returns a mark, followed by a space.
    pub(super) fn mark(self, mark: Mark) -> Span<'static> {
        self.span(mark.style(), &format!("{} ", mark.symbol()))
    }

    /// Returns a state in exactly `width` columns. Its note is left out if it does not fit.
    pub(super) fn state(self, label: &Label, width: usize) -> Span<'static> {
        let mark = label.mark.unwrap_or(Mark::Plain);
        let short = format!("{} {}", mark.symbol(), label.text);
        let long = format!("{short} {}", label.note);
        self.span(mark.style(), &cell(if long.width() <= width { &long } else { &short }, width))
    }

    /// Returns a label as one line.
    pub(super) fn label(self, label: &Label) -> Vec<Span<'static>> {
        let note = (!label.note.is_empty()).then(|| self.span(Style::Dim, &format!(" ({})", label.note)));
        label.mark.map(|it| self.mark(it)).into_iter().chain([Span::raw(clean(&label.text))]).chain(note).collect()
    }

    /// Returns a text in lines of `width` columns. The first begins with `mark`, and the others are aligned with it.
    pub(super) fn paragraph(self, mark: Option<Mark>, text: &str, width: usize) -> Vec<Line<'static>> {
        let mut first = mark.map(|it| self.mark(it));
        let line =
            |text: &str| Line::from(vec![first.take().unwrap_or_else(|| Span::raw("  ")), Span::raw(text.to_owned())]);
        wrap_to("", text, width.saturating_sub(2)).lines().filter(|it| !it.is_empty()).map(line).collect()
    }

    /// Returns the rule above a section. It counts the rows if only `shown` of `all` are visible.
    pub(super) fn rule(self, title: &str, (shown, all): (usize, usize), width: usize) -> Line<'static> {
        let count = if shown < all { format!(" {shown} of {all} ─") } else { String::new() };
        let rest = "─".repeat(width.saturating_sub(title.width() + count.width() + 3));
        Line::from(vec![
            self.span(Style::Dim, "─ "),
            self.span(Style::Head, title),
            self.span(Style::Dim, &format!(" {rest}{count}")),
        ])
    }

    /// Returns a line with texts at both ends. The right one is left out if they do not fit.
    pub(super) fn spread(self, left: Vec<Span<'static>>, right: &str, width: usize) -> Line<'static> {
        let mut line = Line::from(left);
        if let Some(gap @ 1..) = width.checked_sub(line.width() + right.width() + 1) {
            line.push_span(self.span(Style::Dim, &(" ".repeat(gap) + right)));
        }
        line
    }
}

/// Puts the column for the selection before a line, and ends the line with an ellipsis if it is too long.
pub(super) fn indent(line: Line<'static>, is_selected: bool, width: usize) -> Line<'static> {
    let mut room = width.saturating_sub(1);
    let mut spans = vec![Span::raw(if is_selected { ">" } else { " " })];
    for span in line.spans {
        let taken = span.width().min(room);
        spans.extend((taken > 0).then(|| Span::styled(cell(&span.content, taken), span.style)));
        room -= taken;
    }
    let line = Line::from(spans).style(line.style);
    if is_selected { line.patch_style(Modifier::REVERSED) } else { line }
}
