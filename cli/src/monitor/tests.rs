//! The screen as text, and what keys do.

use super::{Effect, Input, Monitor, draw};
use crate::client::News;
use crate::output::Paint;
use crate::render::time::Clock;
use api::event::{Event, EventKind, ServiceChange};
use api::summary::Summary;
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

/// Time of the screen, shortly after the failures in the example.
const NOW: u64 = 1_797_909_016_000;

/// A monitor of a cluster that waits for the fencing of gamma.
fn monitor(read_only: bool) -> Monitor {
    let mut monitor = Monitor::new(read_only);
    let mut summary: Summary =
        serde_json::from_str(include_str!("../../../crm/api/src/summary/examples/failover.json")).unwrap();
    for (resource, age_ms) in summary.resources.iter_mut().zip([3 * 86_400_000, 3_600_000, 2750]) {
        resource.since_ms = Some(NOW - age_ms);
    }
    let backup = summary.resources.iter_mut().find(|it| it.name.as_str() == "backup").unwrap();
    backup.outage = Some(api::summary::OpenOutage { down_since_ms: NOW - 2750, incident: "1026".parse().unwrap() });
    let event = |before_ms, kind, text: &str, services| Event {
        details: Default::default(),
        number: 0,
        wall_ms: NOW - before_ms,
        steady_ms: NOW - before_ms,
        kind,
        subject: None,
        text: text.to_owned(),
        incident: Some("1026".parse().unwrap()),
        services,
    };
    let service = "backup".parse().unwrap();
    let down =
        ServiceChange { service, runs: false, nodes: vec!["gamma".parse().unwrap()], before_ms: 750, unnoticed_ms: 0 };
    for input in [
        Input::News(News::Event(event(2000, EventKind::Lost, "gamma is lost", vec![down]))),
        Input::News(News::Event(event(
            1990,
            EventKind::FencingRequested,
            "fencing of gamma requested: it is lost",
            Vec::new(),
        ))),
        Input::News(News::Status(Box::new(summary))),
    ] {
        assert_eq!(monitor.update(input, &Clock::fixed(NOW)), None);
    }
    monitor
}

/// Presses keys, each as one character. Returns the effect of the last one.
fn press(monitor: &mut Monitor, keys: &str) -> Option<Effect> {
    let mut effect = None;
    for letter in keys.chars() {
        let code = match letter {
            '\n' => KeyCode::Enter,
            '<' => KeyCode::Esc,
            letter => KeyCode::Char(letter),
        };
        effect = monitor.update(Input::Key(KeyEvent::new(code, KeyModifiers::NONE)), &Clock::fixed(NOW));
    }
    effect
}

/// Sends the output of the command that runs.
fn reply(monitor: &mut Monitor, succeeded: bool, text: &str) {
    let output = Input::Output { run: monitor.runs, succeeded, text: text.to_owned() };
    assert_eq!(monitor.update(output, &Clock::fixed(NOW)), None);
}

fn screen(monitor: &Monitor, width: u16, height: u16) -> String {
    let mut terminal = Terminal::new(TestBackend::new(width, height)).unwrap();
    terminal.draw(|frame| draw(monitor, &Clock::fixed(NOW), Paint(false), frame)).unwrap();
    let buffer = terminal.backend().buffer();
    let rows = buffer.content().chunks(usize::from(width));
    let text = |row: &[ratatui::buffer::Cell]| row.iter().map(|cell| cell.symbol()).collect::<String>();
    rows.map(|row| format!("{}\n", text(row).trim_end())).collect()
}

fn golden(name: &str, text: &str) {
    crate::render::tests::compare_with_file("src/monitor/golden", name, text);
}

#[test]
fn problems_are_first_on_any_screen() {
    let mut monitor = monitor(false);
    golden("overview-80.txt", &screen(&monitor, 80, 24));
    golden("overview-160.txt", &screen(&monitor, 160, 48));
    monitor.update(Input::News(News::Missed), &Clock::fixed(NOW));
    assert!(screen(&monitor, 80, 24).contains("Events (after 03:10:14, some are missing"));
    monitor.update(Input::News(News::Silent("lost the connection to the daemon".to_owned())), &Clock::fixed(NOW));
    assert!(screen(&monitor, 80, 24).starts_with("OUTDATED: lost the connection to the daemon"));
    assert!(!screen(&monitor, 1, 1).is_empty(), "the smallest terminal");
}

#[test]
fn the_first_screen_has_the_error_of_a_fencing_and_its_remedy() {
    let mut monitor = monitor(false);
    let mut summary = monitor.overview.summary.clone().unwrap();
    (summary.fencing[0].failed_attempts, summary.fencing[0].last_failure) = (8, Some("no route to host".to_owned()));
    monitor.update(Input::News(News::Status(summary)), &Clock::fixed(NOW));
    golden("fencing-fails.txt", &screen(&monitor, 80, 24));
}

#[test]
fn a_node_without_quorum_does_not_claim_that_services_are_down() {
    let mut monitor = monitor(false);
    let mut summary = monitor.overview.summary.clone().unwrap();
    (summary.quorum.quorate, summary.quorum.votes) = (false, 1);
    summary.fencing.clear();
    monitor.update(Input::News(News::Status(summary)), &Clock::fixed(NOW));
    golden("no-quorum.txt", &screen(&monitor, 80, 24));
    let offered = |name| monitor.overview.commands_for(name, false).iter().map(|it| it.line()).collect::<String>();
    assert!(offered("").contains("quorum status") && !offered("gamma").contains("confirm"));
}

#[test]
fn a_change_first_shows_its_effects() {
    let mut monitor = monitor(false);
    assert_eq!(press(&mut monitor, "/site\n\n"), None);
    golden("menu.txt", &screen(&monitor, 80, 24));
    let words = |words: &str| words.split(' ').map(str::to_owned).collect::<Vec<String>>();
    let preview = press(&mut monitor, "jj\n");
    assert_eq!(preview, Some(Effect::Run { run: 1, words: words("resource restart site --dry-run") }));
    assert_eq!(press(&mut monitor, "\n"), None, "the effects are not known yet");
    reply(&mut monitor, true, "stop site on alpha\nstart site on alpha\n");
    golden("preview.txt", &screen(&monitor, 80, 24));
    assert_eq!(press(&mut monitor, "\n"), Some(Effect::Run { run: 2, words: words("resource restart site") }));
    assert_eq!(press(&mut monitor, "\n"), None, "once is enough");
}

#[test]
fn a_refused_preview_offers_no_change() {
    let mut monitor = monitor(false);
    press(&mut monitor, "/site\n\njj\n");
    reply(&mut monitor, false, "error: mallory is viewer, and this needs the role operator\n");
    assert!(!screen(&monitor, 80, 24).contains("enter do it"));
    assert_eq!(press(&mut monitor, "\n"), None);
}

#[test]
fn a_node_loses_its_power_only_if_its_name_is_typed() {
    let mut monitor = monitor(false);
    press(&mut monitor, "/beta  \n\nG\n");
    reply(&mut monitor, true, "beta loses its power\n");
    assert!(screen(&monitor, 80, 24).contains("type beta"));
    assert_eq!(press(&mut monitor, "alpha\n"), None);
    press(&mut monitor, "<<");
    press(&mut monitor, "\nG\n");
    reply(&mut monitor, true, "beta loses its power\n");
    let Some(Effect::Run { words, .. }) = press(&mut monitor, "beta\n") else { panic!("nothing runs") };
    assert_eq!(words, ["fencing", "fence", "beta", "--yes"]);
}

#[test]
fn a_reader_sees_no_command_that_changes_something() {
    let mut monitor = monitor(true);
    for _ in 0..monitor.rows(&Clock::fixed(NOW)).len() {
        press(&mut monitor, "\n");
        let menu = screen(&monitor, 80, 24);
        for word in ["restart", "standby", "confirm", "cleanup", "move"] {
            assert!(!menu.contains(&format!("paceline resource {word}")), "{menu}");
            assert!(!menu.contains(&format!("paceline node {word}")), "{menu}");
        }
        press(&mut monitor, "<j");
    }
}
