//! Sections of the monitor's overview, and how they share the height of the screen.

use super::pen::{Pen, indent};
use super::rows::{Rows, Subject};
use crate::overview::{Label, Mark, Matrix, MatrixRow, Overview, describe_resource};
use crate::render::text::{cell, max_width, name_cell};
use crate::render::time::Clock;
use api::join_some;
use api::problem::failures_of;
use client::Style;
use ratatui::text::{Line, Span};
use std::collections::BTreeMap;

/// Widths of the state of a resource, and the minimum and maximum for a node, in columns.
const STATE_WIDTH: usize = 17;
const NODE_WIDTHS: (usize, usize) = (12, 26);

/// Maximum number of lines of an entry in "Needs you", unless it is the first or the selected one.
const NEED_LINES: usize = 3;

/// Number of events that stay if the resources do not fit.
const MIN_EVENTS: usize = 3;

/// Part of the overview below a rule.
pub(super) struct Section {
    title: String,
    /// Lines that are always shown.
    head: Vec<Line<'static>>,
    entries: Vec<Entry>,
    /// Number of lines for the entries.
    room: usize,
}

struct Entry {
    lines: Vec<Line<'static>>,
    is_selected: bool,
    /// `true` if the entry is among the first that are hidden.
    is_healthy: bool,
}

impl Section {
    fn new(title: impl Into<String>, head: Vec<Line<'static>>, entries: Vec<Entry>) -> Section {
        Section { title: title.into(), head, entries, room: 0 }
    }

    /// Returns the number of lines of the first entries.
    fn height_of(&self, entries: usize) -> usize {
        self.entries.iter().take(entries).map(|it| it.lines.len()).sum()
    }

    /// Returns the rule and the lines. If entries must be hidden, the selected one stays, and then the unhealthy ones.
    pub(super) fn lines(&self, pen: Pen, width: usize) -> Vec<Line<'static>> {
        let selected = self.entries.iter().position(|it| it.is_selected);
        let mut order = Vec::from_iter(0..self.entries.len());
        order.sort_by_key(|at| {
            (Some(*at) != selected, self.entries[*at].is_healthy, at.abs_diff(selected.unwrap_or(0)))
        });
        let (mut room, mut shown) = (self.room, BTreeMap::new());
        for at in order {
            let lines = &self.entries[at].lines;
            if room == 0 {
                break;
            }
            shown.insert(at, &lines[..lines.len().min(room)]);
            room = room.saturating_sub(lines.len());
        }
        let rule = pen.rule(&self.title, (shown.len(), self.entries.len()), width);
        [rule].into_iter().chain(self.head.iter().chain(shown.into_values().flatten()).cloned()).collect()
    }
}

/// Gives each section its share of `height` lines. Events shrink first, then work, then healthy resources.
pub(super) fn share_height(sections: &mut [Section; 4], height: usize) {
    let [needs, matrix, work, events] = &*sections;
    let unhealthy = matrix.entries.iter().filter(|it| !it.is_healthy).count();
    let first_need = needs.entries.iter().find(|it| it.is_selected).map_or(needs.height_of(1), |it| it.lines.len());
    let all = usize::MAX;
    let wishes = [
        (0, first_need),
        (1, unhealthy.clamp(1, height / 4 + 1)),
        (2, 1),
        (3, 1),
        (0, needs.height_of(2)),
        (1, unhealthy),
        (3, MIN_EVENTS.min(events.entries.len())),
        (0, height / 3),
        (1, all),
        (2, work.height_of(height / 6 + 1)),
        (0, all),
        (2, all),
        (3, all),
    ];
    let mut left = height.saturating_sub(sections.iter().map(|it| it.head.len() + 1).sum());
    for (index, wish) in wishes {
        let section = &mut sections[index];
        let more = wish.min(section.height_of(all)).saturating_sub(section.room).min(left);
        (section.room, left) = (section.room + more, left - more);
    }
}

/// State and format of the overview.
pub(super) struct Painter<'a> {
    pub(super) overview: &'a Overview,
    pub(super) rows: &'a Rows,
    pub(super) selected: Option<&'a Subject>,
    pub(super) clock: &'a Clock,
    pub(super) pen: Pen,
}

impl Painter<'_> {
    fn entry(&self, subject: Option<Subject>, lines: Vec<Line<'static>>, is_healthy: bool, width: usize) -> Entry {
        let is_selected = subject.is_some() && subject.as_ref() == self.selected;
        let lines = lines.into_iter().enumerate().map(|(number, line)| indent(line, is_selected && number == 0, width));
        Entry { lines: lines.collect(), is_selected, is_healthy }
    }

    pub(super) fn needs(&self, width: usize) -> Section {
        if self.overview.needs(self.clock).is_empty() {
            let mut checks = self.overview.checks(self.clock);
            // Each has a mark before it, and a gap after it.
            while checks.len() > 1 && checks.iter().map(|it| it.text.len() + 5).sum::<usize>() > width + 2 {
                checks.pop();
            }
            let spans = checks
                .iter()
                .flat_map(|it| [self.pen.mark(it.mark.unwrap_or(Mark::Plain)), Span::raw(it.text.clone() + "   ")]);
            return Section::new(
                self.overview.needs_title(),
                vec![indent(Line::from_iter(spans), false, width + 3)],
                Vec::new(),
            );
        }
        let entries = self.rows.needs.iter().enumerate().map(|(index, it)| {
            let subject = Subject::Need(it.key.clone());
            let mut lines = self.pen.paragraph(Some(it.mark), &it.title, width - 1);
            // A command has its own line, so that it can be copied.
            let texts = [&it.detail].into_iter().chain(&it.command).filter(|it| !it.is_empty());
            lines.extend(texts.flat_map(|text| self.pen.paragraph(None, text, width - 1)));
            if index > 0 && lines.len() > NEED_LINES && self.selected != Some(&subject) {
                lines.truncate(NEED_LINES);
                lines[NEED_LINES - 1].push_span("…");
            }
            self.entry(Some(subject), lines, false, width)
        });
        Section::new(self.overview.needs_title(), Vec::new(), entries.collect())
    }

    pub(super) fn matrix(&self, width: usize) -> Section {
        let (Matrix { columns, rows }, pen) = (&self.rows.matrix, self.pen);
        let name = |row: &MatrixRow| if width < 120 { row.path() } else { format!("{}  {}", row.path(), row.note) };
        let names = Vec::from_iter(rows.iter().map(name));
        let name_width = max_width(names.iter().map(String::as_str), 8, width / 2);
        let state_width = if width < 120 { STATE_WIDTH - 5 } else { STATE_WIDTH + 3 };
        let left = name_width + 1 + state_width + 1;
        let node_width = (width.saturating_sub(left) / columns.len().max(1)).saturating_sub(1).min(NODE_WIDTHS.1);
        let has_columns = node_width >= NODE_WIDTHS.0;
        let across = |first: Vec<Span<'static>>, cell: &dyn Fn(&crate::overview::Column) -> Span<'static>| {
            Line::from_iter(first.into_iter().chain(columns.iter().flat_map(|it| [cell(it), Span::raw(" ")])))
        };
        let entries = rows.iter().zip(&names).map(|(row, name)| {
            let first =
                vec![Span::raw(name_cell(name, name_width) + " "), pen.state(&row.state, state_width), Span::raw(" ")];
            let line = match has_columns {
                true => across(first, &|column| match row.cell(&column.name) {
                    [] => pen.span(Style::Dim, &cell("·", node_width)),
                    [one] => pen.state(&shorten(one, node_width), node_width),
                    all => pen.state(
                        &Label {
                            mark: all.iter().map(|it| it.mark).max().flatten(),
                            ..Label::plain(format!("{} here", all.len()))
                        },
                        node_width,
                    ),
                }),
                false => {
                    let places = row.places().into_iter().flat_map(|it| {
                        let state = if it.text == row.state.text { String::new() } else { it.text + " " };
                        let room = width.saturating_sub(left + state.len() + 3).max(8).min(it.note.len());
                        [pen.mark(it.mark.unwrap_or(Mark::Plain)), Span::raw(state + &name_cell(&it.note, room) + "  ")]
                    });
                    Line::from_iter(first.into_iter().chain(places))
                }
            };
            self.entry(Some(Subject::Resource(row.name.clone())), vec![line], row.is_healthy(), width)
        });
        let head = if has_columns {
            let title = |it: &crate::overview::Column| {
                pen.span(Style::Head, &cell(&format!("{} {}", it.name, it.tag), node_width))
            };
            let gap = |text: &str| vec![pen.span(Style::Dim, &cell(text, left))];
            vec![across(gap("Nodes"), &title), across(gap(""), &|it| pen.state(&it.state, node_width))]
        } else {
            let mut states: BTreeMap<_, Vec<_>> = BTreeMap::new();
            columns.iter().for_each(|it| states.entry((it.state.mark, &it.state.text)).or_default().push(&it.name));
            let states = states.into_iter().rev().flat_map(|((mark, state), nodes)| {
                let label =
                    Label { mark, ..Label::plain(format!("{} {state}", nodes.len())) }.with_note(join_some(nodes));
                [pen.label(&label), vec![Span::raw("  ")]].concat()
            });
            vec![Line::from_iter([pen.span(Style::Dim, "Nodes  ")].into_iter().chain(states))]
        };
        Section::new("Resources", self.entry(Some(Subject::Nodes), head, false, width).lines, entries.collect())
    }

    pub(super) fn work(&self, width: usize) -> Section {
        let entries = self.rows.work.iter().map(|it| {
            let line = Line::from(
                [self.pen.label(&it.label), vec![self.pen.span(Style::Dim, &format!("  {}", it.detail))]].concat(),
            );
            self.entry(Some(Subject::Work(it.label.text.clone())), vec![line], it.label.mark <= Some(Mark::Off), width)
        });
        let title = if self.rows.work.is_empty() { "No jobs or planned work" } else { "Jobs and planned work" };
        Section::new(title, Vec::new(), entries.collect())
    }

    pub(super) fn events(&self, width: usize) -> Section {
        let entries = self.overview.events.rows().map(|row| {
            let time = self.pen.span(Style::Dim, &format!("{} ", self.clock.moment(row.event.wall_ms)));
            self.entry(None, vec![Line::from([vec![time], self.pen.label(&row.label())].concat())], true, width)
        });
        Section::new(self.overview.events.title(self.clock), Vec::new(), entries.collect())
    }

    /// Returns the pane that explains the selected row.
    pub(super) fn pane(&self, width: usize) -> Vec<Line<'static>> {
        let (title, labels) = self.describe_selection().unwrap_or_default();
        let lines =
            labels.iter().flat_map(|it| self.pen.paragraph(it.mark, &format!("{} {}", it.text, it.note), width - 1));
        [self.pen.rule(&title, (0, 0), width)].into_iter().chain(lines.map(|it| indent(it, false, width))).collect()
    }

    fn describe_selection(&self) -> Option<(String, Vec<Label>)> {
        let summary = self.overview.summary.as_deref()?;
        Some(match self.selected? {
            Subject::Need(title) => {
                let it = self.rows.needs.iter().find(|it| it.title == *title)?;
                let warning = match &self.rows.choice(self.selected?)?.target {
                    super::menu::Target::Action(action) => action.warning(),
                    _ => None,
                };
                let lines = [Label::new(it.mark, title), Label::plain(&it.detail)].into_iter().chain(warning);
                ("Problem".to_owned(), lines.chain(it.command.iter().map(Label::plain)).collect())
            }
            Subject::Work(name) => {
                let it = self.rows.work.iter().find(|it| it.label.text == *name)?;
                ("Work".to_owned(), vec![it.label.clone(), Label::plain(&it.detail)])
            }
            Subject::Nodes => {
                let nodes = self.rows.matrix.columns.iter();
                (
                    "Nodes".to_owned(),
                    nodes
                        .map(|it| {
                            Label { text: format!("{}: {}", it.name, it.state.text), ..it.state.clone() }
                                .with_note(it.tag)
                        })
                        .collect(),
                )
            }
            Subject::Resource(name) => {
                let (resource, headline) = (
                    summary.resources.iter().find(|it| it.name == *name)?,
                    describe_resource(summary, name, self.clock)?,
                );
                let mut lines = vec![Label::new(headline.mark, headline.text), Label::plain(headline.detail)];
                lines.push(Label::plain("Agent:").with_note(&resource.agent));
                lines.extend(resource.line.map(|it| Label::plain("Line in the cluster file:").with_note(it)));
                let row = self.rows.matrix.rows.iter().find(|it| it.name == *name)?;
                let cells = self
                    .rows
                    .matrix
                    .columns
                    .iter()
                    .flat_map(|column| row.cell(&column.name).iter().map(move |it| (column, it)));
                lines.extend(
                    cells.map(|(column, it)| Label { text: format!("{}: {}", column.name, it.text), ..it.clone() }),
                );
                lines.extend(failures_of(summary, resource).rev().map(|it| {
                    Label::new(Mark::Bad, format!("{} on {}:", self.clock.moment(it.wall_ms), it.node))
                        .with_note(it.last.clone())
                }));
                (name.to_string(), lines)
            }
        })
    }
}

/// Shortens the texts of a cell that are too long for a narrow column.
fn shorten(label: &Label, width: usize) -> Label {
    let text = match label.text.as_str() {
        text if text.len() + 2 <= width => text,
        "will be promoted" => "promote",
        "was promoted" => "promoted",
        "not monitored" => "no monitor",
        text => text.trim_end_matches(" here"),
    };
    Label { text: text.to_owned(), ..label.clone() }
}
