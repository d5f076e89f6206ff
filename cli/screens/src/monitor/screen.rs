//! Draws the monitor: the headline, the overview or a page above it, and the keys.

use super::menu::{COMMAND_KEYS, Menu};
use super::pen::{Pen, indent};
use super::sections::{Painter, share_height};
use super::{Monitor, OutputPage, Page};
use crate::overview::{Action, ActionResult, Effects, Label, Mark};
use crate::render::text::{cell, clean, max_width, wrap_to};
use crate::render::time::Clock;
use client::Style;
use ratatui::Frame;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Modifier;
use ratatui::text::{Line, Span, Text};
use unicode_width::UnicodeWidthStr;

/// Minimum width for the pane that explains the selected row, and for all keys in the last line.
const WIDE: usize = 120;

/// Width for which a narrower screen is drawn; it is then cut.
const MIN_WIDTH: usize = 40;

/// Maximum number of lines below the headline.
const DETAIL_LINES: usize = 2;

/// Meanings of the marks.
const MARKS: [(Mark, &str); 9] = [
    (Mark::Good, "started, or online"),
    (Mark::Promoted, "promoted"),
    (Mark::Busy, "in progress"),
    (Mark::Planned, "planned"),
    (Mark::Unclean, "unclean: the node is lost, and not confirmed off"),
    (Mark::Bad, "down, or failed"),
    (Mark::Warn, "risk, or waiting"),
    (Mark::Off, "stopped, or offline"),
    (Mark::Done, "ok"),
];

/// Draws the visible page at the time of `clock`.
pub(crate) fn draw(monitor: &Monitor, clock: &Clock, pen: Pen, frame: &mut Frame<'_>) {
    let screen = Screen { monitor, clock, pen, width: usize::from(frame.area().width).max(MIN_WIDTH) };
    let head = screen.head();
    let heights =
        [Constraint::Length(u16::try_from(head.len()).unwrap_or(1)), Constraint::Fill(1), Constraint::Length(2)];
    let [top, middle, bottom] = Layout::vertical(heights).areas(frame.area());
    frame.render_widget(Text::from(head), top);
    let mut show = |lines: Vec<Line<'static>>, first: usize| {
        let hidden = first.min(lines.len().saturating_sub(middle.height.into()));
        frame.render_widget(Text::from_iter(lines.into_iter().skip(hidden)), middle);
    };
    let (prompt, keys) = match monitor.pages.last() {
        None => screen.overview(frame, middle),
        Some(Page::Menu(menu)) => {
            let lines = screen.menu(menu);
            let selected = lines.len() - menu.choices.len() + menu.selected;
            show(lines, selected.saturating_sub(usize::from(middle.height) / 2));
            (Line::default(), "↑↓ select  enter open  esc back".to_owned())
        }
        Some(Page::Output(page)) => {
            show(screen.output(page), page.scroll);
            (screen.prompt(page), "↑↓ scroll  esc back".to_owned())
        }
        Some(Page::Help) => {
            show(screen.help(), 0);
            (Line::default(), "esc back".to_owned())
        }
    };
    frame.render_widget(Text::from(vec![prompt, Line::from(pen.span(Style::Dim, &format!(" {keys}")))]), bottom);
    for cell in &mut frame.buffer_mut().content {
        if let Some(symbol) = pen.replacement(cell.symbol()) {
            cell.set_symbol(symbol);
        }
    }
}

/// Content and format of the screen.
struct Screen<'a> {
    monitor: &'a Monitor,
    clock: &'a Clock,
    pen: Pen,
    /// Width in columns.
    width: usize,
}

impl Screen<'_> {
    /// Returns a text as lines next to the column for the selection.
    fn paragraph(&self, mark: Option<Mark>, text: &str) -> Vec<Line<'static>> {
        self.pen.paragraph(mark, text, self.width - 1).into_iter().map(|it| indent(it, false, self.width)).collect()
    }

    /// Returns the line with the facts, the headline, and its detail.
    fn head(&self) -> Vec<Line<'static>> {
        let overview = &self.monitor.overview;
        let facts = overview.summary.as_deref().map_or_else(Line::default, |summary| {
            let mut spans = vec![self.pen.span(Style::Head, &format!(" {}", summary.cluster))];
            let facts = overview.facts().into_iter().take(if self.width < WIDE { 1 } else { usize::MAX });
            spans.extend(facts.map(|(name, it)| Span::raw(format!("  {}: {}", name.to_lowercase(), it.text))));
            spans.extend(summary.dc.iter().map(|dc| Span::raw(format!("  DC {dc}"))));
            let source = match (&overview.silent, overview.role) {
                (Some(_), _) => "OLD, from",
                (None, None) => "report of",
                (None, Some(_)) => "live from",
            };
            let source = format!("{source} {}  {}", summary.node, self.clock.moment(overview.replied_ms));
            // Every screen names the node that reports.
            while spans.iter().map(Span::width).sum::<usize>() + source.width() + 2 > self.width
                && spans.pop().is_some()
            {}
            self.pen.spread(spans, &source, self.width)
        });
        let headline = overview.headline(self.clock);
        let style = if headline.mark == Mark::Bad { Modifier::BOLD | Modifier::REVERSED } else { Modifier::BOLD };
        let mut lines = vec![facts];
        lines.extend(
            self.paragraph(Some(headline.mark), &headline.text)
                .into_iter()
                .take(DETAIL_LINES)
                .map(|it| it.patch_style(style)),
        );
        lines.extend(self.paragraph(None, &headline.detail).into_iter().take(DETAIL_LINES));
        lines
    }

    /// Draws the sections. Returns the effect of Enter, and the keys.
    fn overview(&self, frame: &mut Frame<'_>, area: Rect) -> (Line<'static>, String) {
        let Monitor { overview, filter, is_typing, .. } = self.monitor;
        let (rows, pen) = (self.monitor.rows(self.clock), self.pen);
        let subjects = rows.subjects();
        let selected = subjects.get(self.monitor.position(&subjects));
        let painter = Painter { overview, rows: &rows, selected, clock: &overview.known_time(self.clock), pen };
        let pane = if self.width < WIDE { 0 } else { self.width * 2 / 5 };
        let left = self.width - pane;
        let mut sections =
            [painter.needs(self.width), painter.matrix(self.width), painter.work(left), painter.events(left)];
        share_height(&mut sections, area.height.into());
        let [needs, matrix, work, events] = &sections;
        let upper = [needs.lines(pen, self.width), matrix.lines(pen, self.width)].concat();
        let [above, below] =
            Layout::vertical([Constraint::Length(u16::try_from(upper.len()).unwrap_or(u16::MAX)), Constraint::Fill(1)])
                .areas(area);
        let [lists, side] =
            Layout::horizontal([Constraint::Fill(1), Constraint::Length(u16::try_from(pane).unwrap_or(0))])
                .areas(below);
        if overview.summary.is_some() {
            frame.render_widget(Text::from(upper), above);
            frame.render_widget(Text::from([work.lines(pen, left), events.lines(pen, left)].concat()), lists);
        }
        if overview.summary.is_some() && pane > 0 {
            let lines =
                painter.pane(pane - 1).into_iter().chain(std::iter::repeat(Line::default())).take(side.height.into());
            frame.render_widget(
                Text::from_iter(lines.map(|it| Line::from([vec![pen.span(Style::Dim, "│")], it.spans].concat()))),
                side,
            );
        }
        let choice = selected.and_then(|it| rows.choice(it));
        let prompt =
            choice.map(|it| pen.spread(vec![Span::raw(format!(" enter: {}", it.text))], &it.line(), self.width));
        let commands = COMMAND_KEYS.iter().take(if self.width < WIDE { 3 } else { usize::MAX });
        let commands = String::from_iter(commands.map(|(key, name, _)| format!("{key} {name}  ")));
        let keys = match (is_typing, filter.is_empty()) {
            (true, _) => format!("find: {filter}_   enter keep  esc show all"),
            (false, false) => format!("only rows with \"{filter}\"   esc show all"),
            (false, true) => format!("↑↓ select  enter open  / find  {commands}? help  q quit"),
        };
        (prompt.unwrap_or_default(), keys)
    }

    /// Returns the lines of a menu. The last ones are its choices.
    fn menu(&self, menu: &Menu) -> Vec<Line<'static>> {
        let mut lines = vec![self.pen.rule("Menu", (0, 0), self.width)];
        lines.extend(self.paragraph(None, &menu.title).into_iter().map(|it| it.patch_style(Modifier::BOLD)));
        lines.extend(self.paragraph(None, &menu.detail).into_iter().chain([Line::default()]));
        let width = max_width(menu.choices.iter().map(|it| it.text.as_str()), 0, self.width / 2);
        lines.extend(menu.choices.iter().enumerate().map(|(number, it)| {
            let remark = self.pen.span(Style::Dim, &it.refusal.clone().unwrap_or_else(|| it.line()));
            indent(
                Line::from(vec![Span::raw(format!("  {}  ", cell(&it.text, width))), remark]),
                number == menu.selected,
                self.width,
            )
        }));
        lines
    }

    fn output(&self, page: &OutputPage) -> Vec<Line<'static>> {
        let title = match (&page.action, &page.result) {
            (Some(action), _) => action.verb(),
            // Only the lines above the page are live.
            (None, Some(_)) => format!("{}, as of {}", page.line, self.clock.moment(page.result_ms)),
            (None, None) => page.line.clone(),
        };
        let mut lines = vec![self.pen.rule(&title, (0, 0), self.width)];
        match (&page.result, &page.action) {
            (Some(ActionResult::Done(text) | ActionResult::Failed(text)), _) => {
                // A line is wrapped only if the screen is too narrow: it may belong to a table.
                let fit = |line: &str| {
                    if line.width() <= self.width { clean(line) + "\n" } else { wrap_to("", line, self.width) }
                };
                lines.extend(String::from_iter(text.lines().map(fit)).lines().map(|it| Line::raw(it.to_owned())));
            }
            (Some(ActionResult::Preview(effects)), Some(action)) => lines.extend(self.confirmation(action, effects)),
            (Some(ActionResult::Outdated(effects)), Some(action)) => {
                lines.extend(
                    self.paragraph(Some(Mark::Warn), "Nothing was changed, because the effects are now different."),
                );
                lines.extend(self.confirmation(action, effects));
            }
            (Some(ActionResult::Unknown), _) => lines.extend(self.paragraph(Some(Mark::Warn), ActionResult::UNKNOWN)),
            _ => lines.extend(self.paragraph(Some(Mark::Busy), "Waiting for the cluster")),
        }
        lines
    }

    /// Returns the effects of an action. The outage comes first, so that a long list of steps does not hide it.
    fn confirmation(&self, action: &Action, effects: &Effects) -> Vec<Line<'static>> {
        let heading = |text: &str| vec![Line::from(self.pen.span(Style::Head, &format!(" {text}")))];
        let label = |it: &Label| self.paragraph(it.mark, &format!("{} {}", it.text, it.note));
        let steps = effects.steps.iter().zip(1..).map(|(text, number)| format!("{number}. {text}"));
        let none = effects.steps.is_empty().then(|| "Nothing is started, stopped or moved at once.".to_owned());
        let parts = [
            action.warning().iter().flat_map(label).collect(),
            heading("Outage"),
            effects.outages.iter().flat_map(label).collect(),
            heading("Effect"),
            steps.chain(none).chain(effects.notes.iter().cloned()).flat_map(|it| self.paragraph(None, &it)).collect(),
            heading("Same as this command"),
            self.paragraph(None, &action.line()),
        ];
        parts.concat()
    }

    /// Returns the line that asks for the confirmation, once the effects are known.
    fn prompt(&self, page: &OutputPage) -> Line<'static> {
        let text = page.previewed().map(|(action, _)| match action.typed_name() {
            Some(node) => format!(" To confirm, type {node} and press enter: {}_", page.typed),
            None => format!(" y: {}   enter: Cancel", action.verb()),
        });
        Line::from(self.pen.span(Style::Head, &text.unwrap_or_default()))
    }

    fn help(&self) -> Vec<Line<'static>> {
        let keys = [
            "↑↓ j k select a row; tab: the next section; / find resources, or those of a node".to_owned(),
            "enter opens the row. An action first shows its effect, outage and command.".to_owned(),
        ];
        let commands = COMMAND_KEYS.iter().map(|(key, _, line)| format!("{key}: {line}"));
        let mut lines = vec![self.pen.rule("Keys", (0, 0), self.width)];
        lines.extend(keys.into_iter().chain([api::join_names(commands)]).flat_map(|it| self.paragraph(None, &it)));
        lines.push(self.pen.rule("Marks", (0, 0), self.width));
        lines.extend(MARKS.iter().flat_map(|(mark, text)| self.paragraph(Some(*mark), text)));
        lines
    }
}
