//! `paceline monitor`: connects the screen to the terminal, the daemon and other commands.

use super::pen::Pen;
use super::screen::draw;
use crate::monitor::{Effect, Input, Monitor, Work};
use crate::overview::{ActionResult, preview_action, run_action, run_paceline};
use crate::render::time::Clock;
use client::{DaemonOptions, Failure, Output, follow_cluster};
use ratatui::crossterm::event;
use std::io::{self, IsTerminal};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::Duration;

/// Interval at which visible durations are updated.
const COUNTING_INTERVAL: Duration = Duration::from_millis(250);

/// Shows the monitor until the user ends it. If `read_only`, it offers no actions.
pub fn run(place: &DaemonOptions, output: &Output, read_only: bool) -> Result<(), Failure> {
    if !io::stdout().is_terminal() {
        return Err(Failure::usage("`paceline monitor` needs a terminal").hint("for scripts: paceline status --json"));
    }
    // Fails here if there is no daemon, rather than on an empty screen.
    let client = place.connect(output)?;
    let place = place.settle(&client);
    let mut monitor = Monitor::new(read_only);
    let pen = Pen { paint: output.paint, is_unicode: has_unicode_locale() };
    drop(client);
    let (sender, inputs) = channel();
    let (followed, news) = (place.clone(), sender.clone());
    thread::spawn(move || follow_cluster(&followed, |it| news.send(Input::News(it)).is_ok()));
    spawn_keyboard(sender.clone());
    let mut terminal =
        ratatui::try_init().map_err(|error| Failure::refused("cannot use the terminal").because(error))?;
    let result = loop {
        if let Err(error) = terminal.draw(|frame| draw(&monitor, &Clock::system(), pen, frame)) {
            break Err(Failure::refused("cannot write to the terminal").because(error));
        }
        if process_inputs(&mut monitor, &inputs, &place, &sender) {
            break Ok(());
        }
    };
    ratatui::restore();
    result
}

/// Waits for news and processes all that have arrived. Returns `true` if the user ends the program.
fn process_inputs(
    monitor: &mut Monitor,
    inputs: &Receiver<Input>,
    place: &DaemonOptions,
    sender: &Sender<Input>,
) -> bool {
    let first = if monitor.is_counting() {
        match inputs.recv_timeout(COUNTING_INTERVAL) {
            Err(RecvTimeoutError::Timeout) => return false,
            received => received.ok(),
        }
    } else {
        inputs.recv().ok()
    };
    let clock = Clock::system();
    for input in first.into_iter().chain(inputs.try_iter()) {
        match monitor.update(input, &clock) {
            None => {}
            Some(Effect::Quit) => return true,
            Some(Effect::Run(run, work)) => spawn_work(run, work, place.clone(), sender.clone()),
        }
    }
    false
}

/// Sends keys and changes of the terminal's size.
fn spawn_keyboard(sender: Sender<Input>) {
    thread::spawn(move || {
        while let Ok(event) = event::read() {
            let input = match event {
                event::Event::Key(key) => Input::Key(key),
                event::Event::Resize(..) => Input::Resized,
                _ => continue,
            };
            if sender.send(input).is_err() {
                return;
            }
        }
    });
}

/// Does work that needs the daemon, and sends its result.
fn spawn_work(run: u64, work: Work, place: DaemonOptions, sender: Sender<Input>) {
    thread::spawn(move || {
        let result = match work {
            Work::Show(line) => ActionResult::Done(run_paceline(&place, &line, "").text()),
            Work::Preview(action) => preview_action(&place, &action),
            Work::Act(action, harm) => run_action(&place, &action, harm),
        };
        // An error means that the monitor has ended.
        let _ = sender.send(Input::Result(run, result));
    });
}

/// Returns `true` if the locale has the encoding UTF-8.
fn has_unicode_locale() -> bool {
    let mut values = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().filter_map(|name| std::env::var(name).ok());
    values.find(|it| !it.is_empty()).is_some_and(|it| it.to_lowercase().replace('-', "").contains("utf8"))
}
