//! Draws the monitor. Colour never adds information.

use super::{Monitor, OutputPage, Page};
use crate::output::{Paint, Style};
use crate::overview::{Command, Consent};
use crate::render::events::kind_label;
use crate::render::status::describe_quorum;
use crate::render::text::{cell, clean, wrap_to};
use crate::render::time::Clock;
use ratatui::Frame;
use ratatui::layout::{Constraint, Layout};
use ratatui::style::{Color, Modifier, Style as TextStyle};
use ratatui::text::{Line, Span, Text};
use unicode_width::UnicodeWidthStr;

/// Keys of the overview.
const KEYS: &str = "enter act  / find  s status  i incident  f fencing  l links  c changes  q quit";

/// Maximum number of lines of a problem.
const MAX_PROBLEM_LINES: usize = 4;

/// Minimum width of the screen for a column with the kinds of events.
const KIND_WIDTH: usize = 100;

/// Draws the visible page at the time of `clock`.
pub(crate) fn draw(monitor: &Monitor, clock: &Clock, paint: Paint, frame: &mut Frame<'_>) {
    let screen = Screen { monitor, clock, paint, width: frame.area().width.into() };
    let is_overview = monitor.pages.is_empty();
    let events_height = if is_overview { frame.area().height / 4 } else { 0 };
    let heights =
        [Constraint::Length(1), Constraint::Fill(1), Constraint::Length(events_height), Constraint::Length(1)];
    let [top, middle, events, bottom] = Layout::vertical(heights).areas(frame.area());
    let view = match monitor.pages.last() {
        None => screen.overview(),
        Some(Page::Menu { title, commands, selected }) => screen.menu(title, commands, *selected),
        Some(Page::Output(page)) => screen.output(page),
    };
    let hidden = view.hidden_lines(middle.height.into());
    frame.render_widget(screen.headline(), top);
    frame.render_widget(Text::from_iter(view.lines.into_iter().skip(hidden)), middle);
    frame.render_widget(screen.events(events.height.into()), events);
    frame.render_widget(screen.line(Style::Dim, &view.keys), bottom);
}

/// Lines of a page, of which the screen shows a part.
struct View<'a> {
    lines: Vec<Line<'a>>,
    visible: Visible,
    /// Keys that the user can press.
    keys: String,
}

/// Part of the lines that is visible.
enum Visible {
    /// Lines around this one.
    Around(usize),
    /// Lines from this one on.
    From(usize),
}

impl View<'_> {
    /// Returns the number of lines above the visible ones, if `height` lines are visible.
    fn hidden_lines(&self, height: usize) -> usize {
        let first = match self.visible {
            Visible::Around(line) => line.saturating_sub(height / 2),
            Visible::From(line) => line,
        };
        first.min(self.lines.len().saturating_sub(height))
    }
}

/// Content and format of the screen.
struct Screen<'a> {
    monitor: &'a Monitor,
    clock: &'a Clock,
    paint: Paint,
    /// Width in columns.
    width: usize,
}

impl<'a> Screen<'a> {
    /// Returns the colours of a style, the same as in the output of commands.
    fn style(&self, style: Style) -> TextStyle {
        let plain = TextStyle::default();
        match style {
            _ if !self.paint.0 => plain,
            Style::Good => plain.fg(Color::Green),
            Style::Warn => plain.fg(Color::Yellow),
            Style::Bad => plain.fg(Color::Red).add_modifier(Modifier::BOLD),
            Style::Head => plain.add_modifier(Modifier::BOLD),
            Style::Dim => plain.add_modifier(Modifier::DIM),
        }
    }

    fn line(&self, style: Style, text: &str) -> Line<'a> {
        Line::styled(clean(text), self.style(style))
    }

    /// Returns a line of a list. A mark shows which one is selected.
    fn choice(&self, style: Style, text: &str, is_selected: bool) -> Line<'a> {
        let mark = if is_selected { "> " } else { "  " };
        let line = Line::styled(format!("{mark}{}", cell(text, self.width.saturating_sub(3))), self.style(style));
        if is_selected { line.patch_style(Modifier::REVERSED) } else { line }
    }

    fn headline(&self) -> Line<'a> {
        if let Some(reason) = &self.monitor.overview.silent {
            return self.line(Style::Bad, &format!("OUTDATED: {reason}"));
        }
        let Some(summary) = &self.monitor.overview.summary else {
            return self.line(Style::Dim, "waiting for the cluster");
        };
        let dc = summary.dc.as_ref().map_or("none yet", |dc| dc.as_str());
        let quorum_style = if summary.quorum.quorate { Style::Good } else { Style::Bad };
        let mut line = self.line(Style::Head, &format!("{}, seen by {}", summary.cluster, summary.node));
        line.push_span(Span::styled(format!("  {}", describe_quorum(&summary.quorum)), self.style(quorum_style)));
        line.push_span(Span::raw(format!("  DC {dc}")));
        line
    }

    fn overview(&self) -> View<'a> {
        let rows = self.monitor.rows(self.clock);
        let position = self.monitor.position(&rows);
        let mut lines = Vec::new();
        let mut selected = 0;
        let mut section = "";
        for (number, row) in rows.iter().enumerate() {
            if row.section != section {
                section = row.section;
                lines.push(self.line(Style::Head, section));
            }
            if number == position {
                selected = lines.len();
            }
            // The remedy is at the end of a problem.
            let text =
                if row.is_problem() { wrap_to("", &row.text(), self.width.saturating_sub(5)) } else { row.text() };
            let mut parts = text.lines().take(MAX_PROBLEM_LINES);
            lines.push(self.choice(row.style, parts.next().unwrap_or_default(), number == position));
            lines.extend(parts.map(|part| self.choice(row.style, &format!("  {part}"), false)));
        }
        let Monitor { filter, is_typing, .. } = self.monitor;
        let keys = match (is_typing, filter.is_empty()) {
            (true, _) => format!("find: {filter}_   enter keep  esc show all"),
            (false, false) => format!("only rows with \"{filter}\"   esc show all"),
            (false, true) => KEYS.to_owned(),
        };
        View { lines, visible: Visible::Around(selected), keys }
    }

    fn menu(&self, title: &str, commands: &[Command], selected: usize) -> View<'a> {
        let mut lines = self.wrapped(Style::Head, title);
        lines.push(Line::default());
        let first = lines.len();
        let choices = commands.iter().enumerate();
        lines.extend(choices.map(|(number, it)| self.choice(Style::Good, &it.line(), number == selected)));
        let enter = if commands.is_empty() { "" } else { "enter choose  " };
        View { lines, visible: Visible::Around(first + selected), keys: format!("{enter}esc back") }
    }

    fn output(&self, page: &OutputPage) -> View<'a> {
        let mut lines = vec![self.line(Style::Head, &format!("$ {}", page.command.line())), Line::default()];
        match &page.output {
            None => lines.push(self.line(Style::Dim, "running")),
            Some(output) => lines.extend(output.text.lines().flat_map(|line| self.output_lines(line))),
        }
        let agree = match &page.command.consent {
            _ if !page.can_agree() => String::new(),
            Consent::Name(node) => format!("to do it, type {node} and press enter: {}_  ", page.typed),
            Consent::NotNeeded | Consent::Preview => "enter do it  ".to_owned(),
        };
        View { lines, visible: Visible::From(page.scroll), keys: format!("{agree}esc back") }
    }

    fn wrapped(&self, style: Style, text: &str) -> Vec<Line<'a>> {
        wrap_to("", text, self.width).lines().map(|line| self.line(style, line)).collect()
    }

    /// Returns a line of a command's output, which is wrapped only if the screen is too narrow: it may be a table.
    fn output_lines(&self, line: &str) -> Vec<Line<'a>> {
        if line.width() <= self.width {
            vec![Line::raw(clean(line))]
        } else {
            wrap_to("", line, self.width).lines().map(|line| Line::raw(line.to_owned())).collect()
        }
    }

    /// Returns the latest events that fit below a heading.
    fn events(&self, height: usize) -> Text<'a> {
        let events = &self.monitor.overview.events;
        let mut lines = vec![self.line(Style::Head, &self.monitor.overview.events_title(self.clock))];
        for event in events.iter().skip((events.len() + 1).saturating_sub(height)) {
            let (kind, style) = kind_label(event.kind);
            let mut line = self.line(Style::Dim, &self.clock.format_event_time(event.wall_ms));
            let kind = if self.width < KIND_WIDTH { "  ".to_owned() } else { format!("  {kind:<17}  ") };
            line.push_span(Span::styled(kind, self.style(style)));
            line.push_span(Span::raw(cell(&event.text, self.width.saturating_sub(line.width()))));
            lines.push(line);
        }
        Text::from(lines)
    }
}
