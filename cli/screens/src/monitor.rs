//! `paceline monitor`: what the screen shows, and what each key does. This machine does no I/O: `terminal.rs`
//! follows the daemon, reads keys and runs commands.

mod menu;
mod pen;
mod rows;
mod screen;
mod sections;
mod terminal;
#[cfg(test)]
mod tests;

pub use terminal::run;

use crate::overview::{Action, ActionResult, Overview};
use crate::render::time::Clock;
use client::News;
use menu::{COMMAND_KEYS, Menu, Target};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use rows::{Rows, Subject};

/// Number of rows that page keys skip.
const PAGE: usize = 10;

/// News for the monitor.
pub(crate) enum Input {
    /// News of the cluster.
    News(News),
    /// The terminal has another size.
    Resized,
    /// Key that the user pressed.
    Key(KeyEvent),
    /// Result of the [`Effect::Run`] with this number.
    Result(u64, ActionResult),
}

/// Request of the monitor to its shell.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Do this work, and return its result with this number.
    Run(u64, Work),
    /// End the program.
    Quit,
}

/// Work that needs the daemon.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Work {
    /// Command line that changes nothing.
    Show(String),
    Preview(Action),
    /// Action that the user has confirmed, with the checksum of its losses.
    Act(Action, u32),
}

/// State of the screen.
#[derive(Default)]
pub(crate) struct Monitor {
    overview: Overview,
    /// Position and object of the selected row. The object may have moved or disappeared since then.
    selected: (usize, Option<Subject>),
    filter: String,
    /// `true` while the user types the filter.
    is_typing: bool,
    /// Pages above the overview. The last one is visible.
    pages: Vec<Page>,
    /// Number of the last [`Effect::Run`].
    runs: u64,
}

/// Page above the overview.
enum Page {
    Menu(Menu),
    Output(OutputPage),
    /// Keys and marks.
    Help,
}

/// Output of a command, or confirmation of an action.
struct OutputPage {
    line: String,
    /// Action to confirm; `None` for a command that changes nothing.
    action: Option<Action>,
    run: u64,
    /// Result; `None` while the work runs.
    result: Option<ActionResult>,
    /// Time of the result, in milliseconds since 1970.
    result_ms: u64,
    /// Name that the user has typed to confirm.
    typed: String,
    /// Number of lines above the screen.
    scroll: usize,
}

impl Monitor {
    /// Creates a monitor. If `read_only`, it offers no actions.
    pub(crate) fn new(read_only: bool) -> Monitor {
        Monitor { overview: Overview::new(read_only), ..Monitor::default() }
    }

    /// Returns `true` if a visible duration grows, so that the screen changes without news.
    pub(crate) fn is_counting(&self) -> bool {
        self.overview.is_counting()
    }

    /// Processes news at the time of `clock`.
    pub(crate) fn update(&mut self, input: Input, clock: &Clock) -> Option<Effect> {
        match input {
            Input::News(news) => self.overview.update(news, clock),
            Input::Resized => {}
            Input::Result(run, result) => {
                // The user may have left the page.
                if let Some(Page::Output(page)) = self.pages.last_mut()
                    && page.run == run
                {
                    (page.result, page.result_ms) = (Some(result), clock.now_ms());
                }
            }
            Input::Key(key) => return self.press(key, clock),
        }
        None
    }

    fn press(&mut self, key: KeyEvent, clock: &Clock) -> Option<Effect> {
        if key.code == KeyCode::Char('c') && key.modifiers.contains(KeyModifiers::CONTROL) {
            return Some(Effect::Quit);
        }
        match (self.pages.last_mut(), key.code) {
            (_, key) if self.is_typing => self.type_filter(key),
            (None, key) => return self.press_in_overview(key, clock),
            (Some(Page::Output(page)), key) if page.takes(key) => {
                let (action, harm) = page.confirm(key)?;
                self.runs += 1;
                (page.run, page.result, page.typed, page.scroll) = (self.runs, None, String::new(), 0);
                return Some(Effect::Run(self.runs, Work::Act(action, harm)));
            }
            (Some(Page::Menu(menu)), KeyCode::Enter) => {
                let choice = menu.choices.get(menu.selected).filter(|it| it.refusal.is_none())?.clone();
                return self.open(choice.target, clock);
            }
            (Some(Page::Help), _) | (Some(_), KeyCode::Esc | KeyCode::Enter | KeyCode::Char('q')) => {
                drop(self.pages.pop())
            }
            (Some(Page::Menu(menu)), key) => menu.selected = step(menu.selected, menu.choices.len(), key),
            (Some(Page::Output(page)), key) => page.scroll = step(page.scroll, page.length(), key),
        }
        None
    }

    fn press_in_overview(&mut self, key: KeyCode, clock: &Clock) -> Option<Effect> {
        let rows = self.rows(clock);
        let subjects = rows.subjects();
        let position = self.position(&subjects);
        match key {
            KeyCode::Char('q') => return Some(Effect::Quit),
            KeyCode::Char('/') => self.is_typing = true,
            KeyCode::Char('?') => self.pages.push(Page::Help),
            KeyCode::Esc => self.filter.clear(),
            KeyCode::Enter => return self.open(rows.choice(subjects.get(position)?)?.target, clock),
            KeyCode::Char(key) if let Some((.., line)) = COMMAND_KEYS.iter().find(|it| it.0 == key) => {
                return self.open(Target::Command((*line).to_owned()), clock);
            }
            key => {
                let is_other = |it: &Subject| std::mem::discriminant(it) != std::mem::discriminant(&subjects[position]);
                let position = match key {
                    KeyCode::Tab => subjects.iter().skip(position).position(is_other).map_or(0, |next| position + next),
                    key => step(position, subjects.len(), key),
                };
                self.selected = (position, subjects.get(position).cloned());
            }
        }
        None
    }

    fn type_filter(&mut self, key: KeyCode) {
        match key {
            KeyCode::Enter => self.is_typing = false,
            KeyCode::Esc => {
                self.is_typing = false;
                self.filter.clear();
            }
            KeyCode::Backspace => drop(self.filter.pop()),
            KeyCode::Char(letter) => self.filter.push(letter),
            _ => {}
        }
    }

    /// Opens a menu, the output of a command, or the confirmation of an action.
    fn open(&mut self, target: Target, clock: &Clock) -> Option<Effect> {
        let (line, action, work) = match target {
            Target::Command(line) => (line.clone(), None, Work::Show(line)),
            Target::Action(action) => (action.line(), Some(action.clone()), Work::Preview(action)),
            Target::Menu(kind) => {
                self.pages.push(Page::Menu(Menu::new(kind, &self.overview, clock)?));
                return None;
            }
        };
        self.runs += 1;
        self.pages.push(Page::Output(OutputPage {
            line,
            action,
            run: self.runs,
            result: None,
            result_ms: 0,
            typed: String::new(),
            scroll: 0,
        }));
        Some(Effect::Run(self.runs, work))
    }

    /// Returns the rows of the overview that match the filter.
    fn rows(&self, clock: &Clock) -> Rows {
        Rows::new(&self.overview, &self.filter, &self.overview.known_time(clock))
    }

    /// Returns the position of the selected row, or of the row that took its place.
    fn position(&self, subjects: &[Subject]) -> usize {
        let (position, subject) = &self.selected;
        let found = subjects.iter().position(|it| Some(it) == subject.as_ref());
        found.unwrap_or(*position).min(subjects.len().saturating_sub(1))
    }
}

impl OutputPage {
    /// Returns the action and the checksum of its losses, if the page shows them.
    fn previewed(&self) -> Option<(&Action, u32)> {
        let (ActionResult::Preview(effects) | ActionResult::Outdated(effects)) = self.result.as_ref()? else {
            return None;
        };
        Some((self.action.as_ref()?, effects.harm))
    }

    /// Returns `true` if a key belongs to the confirmation. Enter alone never confirms: it is the key that opens pages.
    fn takes(&self, key: KeyCode) -> bool {
        self.previewed().is_some_and(|(action, _)| match action.typed_name() {
            Some(_) => matches!(key, KeyCode::Char(_) | KeyCode::Backspace | KeyCode::Enter),
            None => key == KeyCode::Char('y'),
        })
    }

    /// Processes a key of the confirmation. Returns the action if it is complete.
    fn confirm(&mut self, key: KeyCode) -> Option<(Action, u32)> {
        let (action, harm) = self.previewed().map(|(action, harm)| (action.clone(), harm))?;
        match key {
            _ if action.typed_name().is_none() => return Some((action, harm)),
            KeyCode::Char(letter) => self.typed.push(letter),
            KeyCode::Backspace => drop(self.typed.pop()),
            _ => return action.accepts(&self.typed).then_some((action, harm)),
        }
        None
    }

    /// Returns an upper limit for scrolling, in lines.
    fn length(&self) -> usize {
        match &self.result {
            Some(ActionResult::Done(text) | ActionResult::Failed(text)) => text.lines().count(),
            Some(ActionResult::Preview(it) | ActionResult::Outdated(it)) => {
                2 * (it.steps.len() + it.outages.len() + it.notes.len())
            }
            Some(ActionResult::Unknown) | None => 0,
        }
    }
}

/// Returns the position after a key, in a list of `length` rows.
fn step(position: usize, length: usize, key: KeyCode) -> usize {
    let moved = match key {
        KeyCode::Up | KeyCode::Char('k') => position.saturating_sub(1),
        KeyCode::Down | KeyCode::Char('j') => position + 1,
        KeyCode::PageUp => position.saturating_sub(PAGE),
        KeyCode::PageDown | KeyCode::Char(' ') => position + PAGE,
        KeyCode::Home | KeyCode::Char('g') => 0,
        KeyCode::End | KeyCode::Char('G') => length,
        _ => position,
    };
    moved.min(length.saturating_sub(1))
}
