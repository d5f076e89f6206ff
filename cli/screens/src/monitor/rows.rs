//! Rows of the overview that the user can select, and what Enter does with each.

use super::menu::{Choice, MenuKind, Target};
use crate::overview::{Button, Matrix, Need, Overview, Work};
use crate::render::time::Clock;
use config::ResourceId;

/// Parts of the overview, without the rows that do not match the filter.
pub(super) struct Rows {
    pub(super) needs: Vec<Need>,
    pub(super) matrix: Matrix,
    pub(super) work: Vec<Work>,
    has_nodes: bool,
}

/// Object of a row, by which it is found again when the overview changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    /// Entry of "Needs you", by the key of its problem.
    Need(String),
    /// Heading of the matrix.
    Nodes,
    Resource(ResourceId),
    /// Job or planned work, by its name.
    Work(String),
}

impl Rows {
    pub(super) fn new(overview: &Overview, filter: &str, clock: &Clock) -> Rows {
        let mut matrix = overview.summary.as_deref().map(|it| Matrix::new(it, clock)).unwrap_or_default();
        let (mut needs, mut work) = (overview.needs(clock), overview.work(clock));
        let has_nodes = matrix.columns.iter().any(|it| it.name.as_str().contains(filter));
        let nodes = Vec::from_iter(matrix.columns.iter().map(|it| &it.name).filter(|it| it.as_str().contains(filter)));
        matrix.rows.retain(|row| row.path().contains(filter) || nodes.iter().any(|it| !row.cell(it).is_empty()));
        needs.retain(|it| it.title.contains(filter));
        work.retain(|it| it.label.text.contains(filter));
        Rows { needs, matrix, work, has_nodes }
    }

    /// Returns the objects of the rows, from top to bottom.
    pub(super) fn subjects(&self) -> Vec<Subject> {
        let needs = self.needs.iter().map(|it| Subject::Need(it.key.clone()));
        let resources = self.matrix.rows.iter().map(|it| Subject::Resource(it.name.clone()));
        let work = self.work.iter().map(|it| Subject::Work(it.label.text.clone()));
        needs.chain(self.has_nodes.then_some(Subject::Nodes)).chain(resources).chain(work).collect()
    }

    /// Returns the effect of Enter on a row.
    pub(super) fn choice(&self, subject: &Subject) -> Option<Choice> {
        let (title, detail, button) = match subject {
            Subject::Nodes => return Some(Choice::new("Select a node", Target::Menu(MenuKind::Nodes))),
            Subject::Resource(name) => {
                return Some(Choice::new(
                    format!("Explain, restart or move {name}"),
                    Target::Menu(MenuKind::Resource(name.clone())),
                ));
            }
            Subject::Need(key) => {
                self.needs.iter().find(|it| it.key == *key).map(|it| (&it.title, it.text(), it.button.clone()))?
            }
            Subject::Work(name) => {
                let it = self.work.iter().find(|it| it.label.text == *name)?;
                let page = it.label.link.clone().map(|place| Button::page("Show details", place));
                (name, it.detail.clone(), it.button.clone().or(page))
            }
        };
        Some(match button {
            Some(button) if button.refusal.is_none() => Choice::from(button),
            button => Choice::new("Show the whole text", Target::Menu(MenuKind::Text(title.clone(), detail, button))),
        })
    }
}
