//! The screen as text, and what keys do.

use super::pen::Pen;
use super::screen::draw;
use super::{Effect, Input, Monitor, Work};
use crate::overview::examples::{self, clock};
use crate::overview::{Action, ActionResult, Effects, Label, Mark};
use client::{News, Paint};
use config::AccessRole;
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use serde_json::Value;

fn monitor(status: Value) -> Monitor {
    Monitor { overview: examples::overview(status, AccessRole::Admin), ..Monitor::default() }
}

/// Presses keys, each as one character. Returns the effect of the last one.
fn press(monitor: &mut Monitor, keys: &str) -> Option<Effect> {
    let code = |letter| match letter {
        '\n' => KeyCode::Enter,
        '\t' => KeyCode::Tab,
        '<' => KeyCode::Esc,
        letter => KeyCode::Char(letter),
    };
    keys.chars().fold(None, |_, it| monitor.update(Input::Key(KeyEvent::new(code(it), KeyModifiers::NONE)), &clock()))
}

/// Sends the result of the work that runs.
fn reply(monitor: &mut Monitor, result: ActionResult) {
    assert_eq!(monitor.update(Input::Result(monitor.runs, result), &clock()), None);
}

fn effects(harm: u32) -> Effects {
    Effects {
        steps: vec!["Stop site on alpha".to_owned(), "Start site on alpha".to_owned()],
        outages: vec![Label::new(Mark::Warn, "site is interrupted").with_note("about 1.2 s")],
        harm,
        ..Effects::default()
    }
}

fn screen(monitor: &Monitor, width: u16, height: u16) -> String {
    draw_with(monitor, width, height, true)
}

fn draw_with(monitor: &Monitor, width: u16, height: u16, is_unicode: bool) -> String {
    let mut terminal = Terminal::new(TestBackend::new(width, height)).unwrap();
    terminal.draw(|frame| draw(monitor, &clock(), Pen { paint: Paint(false), is_unicode }, frame)).unwrap();
    let rows = terminal.backend().buffer().content().chunks(usize::from(width));
    let text = |row: &[ratatui::buffer::Cell]| row.iter().map(|cell| cell.symbol()).collect::<String>();
    rows.map(|row| format!("{}\n", text(row).trim_end())).collect()
}

fn golden(name: &str, text: &str) {
    crate::render::tests::compare_with_file("src/monitor/golden", &format!("{name}.txt"), text);
}

#[test]
fn each_situation_fits_small_and_large_screens() {
    let mut silent = monitor(examples::healthy());
    silent.update(Input::News(News::Silent("lost the connection to the daemon".to_owned())), &clock());
    let situations = [
        ("healthy", monitor(examples::healthy())),
        ("fencing-fails", monitor(examples::fencing_fails())),
        ("cannot-start", monitor(examples::cannot_start("[emerg] unknown directive \"proxy_pas\" in shop.conf:14"))),
        ("no-quorum", monitor(examples::no_quorum())),
        ("no-reply", silent),
        ("large", monitor(examples::large())),
    ];
    for (name, mut monitor) in situations {
        golden(&format!("{name}-80x24"), &screen(&monitor, 80, 24));
        golden(&format!("{name}-160x50"), &screen(&monitor, 160, 50));
        assert!(draw_with(&monitor, 160, 50, false).is_ascii(), "{name}");
        for keys in ["", "\t", "\t", "G", "\n", "\n", "<<?"] {
            press(&mut monitor, keys);
            [(1, 1), (20, 5), (119, 3), (120, 8)]
                .iter()
                .for_each(|(width, height)| drop(screen(&monitor, *width, *height)));
        }
    }
    assert!(screen(&Monitor::default(), 80, 24).contains("Waiting for the cluster"));
}

#[test]
fn a_gap_between_events_is_named() {
    let mut monitor = monitor(examples::healthy());
    monitor.update(Input::News(News::Missed), &clock());
    assert!(screen(&monitor, 80, 24).contains("Recent events (after 02:10:16, some are missing)"));
}

#[test]
fn a_hidden_resource_can_be_selected() {
    let mut monitor = monitor(examples::large());
    assert!(screen(&monitor, 80, 24).contains(" app480 ") && !screen(&monitor, 80, 24).contains("app499"));
    press(&mut monitor, "G");
    assert!(screen(&monitor, 80, 24).contains(">app499 "));
}

#[test]
fn an_action_first_shows_its_effects_and_enter_does_not_confirm_it() {
    let mut monitor = monitor(examples::healthy());
    assert_eq!(press(&mut monitor, "/site\n\n"), None);
    golden("menu", &screen(&monitor, 80, 24));
    let restart = Action::Restart("site".parse().unwrap());
    assert_eq!(press(&mut monitor, "jjjjj\n"), Some(Effect::Run(1, Work::Preview(restart.clone()))));
    assert_eq!(press(&mut monitor, "y"), None, "the effects are not known yet");
    reply(&mut monitor, ActionResult::Preview(effects(7)));
    golden("confirmation", &screen(&monitor, 80, 24));
    assert_eq!(press(&mut monitor, "\n"), None, "cancelled");
    press(&mut monitor, "\n");
    reply(&mut monitor, ActionResult::Preview(effects(7)));
    assert_eq!(press(&mut monitor, "y"), Some(Effect::Run(3, Work::Act(restart.clone(), 7))));
    assert_eq!(press(&mut monitor, "y"), None, "once is enough");
    reply(&mut monitor, ActionResult::Outdated(effects(8)));
    assert_eq!(press(&mut monitor, "y"), Some(Effect::Run(4, Work::Act(restart, 8))));
    reply(&mut monitor, ActionResult::Failed("error: refused\n".to_owned()));
    assert_eq!(press(&mut monitor, "y"), None);
}

#[test]
fn the_output_of_a_command_shows_its_time() {
    let mut monitor = monitor(examples::healthy());
    press(&mut monitor, "i");
    reply(&mut monitor, ActionResult::Done("incident 58\n".to_owned()));
    let title = format!("paceline incident last, as of {}", clock().moment(clock().now_ms()));
    assert!(screen(&monitor, 80, 24).contains(&title));
}

#[test]
fn a_node_is_declared_off_only_if_its_name_is_typed() {
    let mut monitor = monitor(examples::fencing_fails());
    let confirm = Action::Confirm("alpha".parse().unwrap());
    assert_eq!(press(&mut monitor, "\n"), Some(Effect::Run(1, Work::Preview(confirm.clone()))));
    reply(&mut monitor, ActionResult::Preview(effects(7)));
    assert!(["\n", "y", "\n"].iter().all(|keys| press(&mut monitor, keys).is_none()));
    press(&mut monitor, "<\n");
    reply(&mut monitor, ActionResult::Preview(effects(7)));
    assert_eq!(press(&mut monitor, "alpha\n"), Some(Effect::Run(3, Work::Act(confirm, 7))));
}

#[test]
fn no_keys_lead_a_viewer_to_an_action() {
    let mut read_only = Monitor::new(true);
    examples::news(examples::fencing_fails(), AccessRole::Admin)
        .into_iter()
        .for_each(|it| read_only.overview.update(it, &clock()));
    let viewer =
        Monitor { overview: examples::overview(examples::fencing_fails(), AccessRole::Viewer), ..Monitor::default() };
    for (mut monitor, expected) in [(read_only, false), (viewer, false), (monitor(examples::fencing_fails()), true)] {
        let mut random = fastrand::Rng::with_seed(1);
        let mut effects =
            (0..3000).filter_map(|_| press(&mut monitor, ["\n", "\n", "j", "j", "k", "\t", "<"][random.usize(..7)]));
        assert_eq!(effects.any(|it| matches!(it, Effect::Run(_, Work::Preview(_)))), expected);
    }
}

#[test]
fn the_first_remedy_is_visible_while_another_row_is_selected() {
    let mut monitor = monitor(examples::fencing_fails());
    press(&mut monitor, "G");
    let text = screen(&monitor, 80, 24);
    assert!(text.contains("paceline fencing confirm alpha"), "{text}");
}
