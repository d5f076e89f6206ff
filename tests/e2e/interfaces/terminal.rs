//! `paceline monitor` in a real terminal: a failure appears at once, and keys restart a service after a preview.

use crate::harness::programs;
use crate::harness::sandbox::{self, Sandbox, service};
use crate::harness::watch::now_ms;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Terminal emulator.
pub const TMUX: &str = "/usr/bin/tmux";

/// Time limit for each change of the screen.
const TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum time from the event of a failure until the screen shows the outage. It is far shorter on an idle host.
const MAX_DELAY_MS: u64 = 1000;

/// Terminal with a running monitor. It ends when dropped.
struct Terminal<'a>(&'a Sandbox);

impl Drop for Terminal<'_> {
    fn drop(&mut self) {
        let _ = self.run(&["kill-server"]);
    }
}

impl Terminal<'_> {
    fn run(&self, arguments: &[&str]) -> Result<String, String> {
        programs::output(Command::new(TMUX).arg("-S").arg(self.0.node_file("alpha", "tmux")).args(arguments))
    }

    /// Waits until the screen contains all of these texts.
    fn wait_for(&self, texts: &[&str]) -> Result<(), String> {
        let started = Instant::now();
        loop {
            let screen = self.run(&["capture-pane", "-p"])?;
            if texts.iter().all(|text| screen.contains(text)) {
                return Ok(());
            }
            if started.elapsed() > TIMEOUT {
                return Err(format!("the screen does not show {texts:?}:\n{screen}"));
            }
            sleep(Duration::from_millis(5));
        }
    }

    fn press(&self, keys: &[&str]) -> Result<(), String> {
        self.run(&[["send-keys"].as_slice(), keys].concat()).map(drop)
    }
}

/// Test: a lost node, and a restart that the user requests on the screen.
pub fn monitor() -> Result<(), String> {
    // Without the pause, the outage could end between two looks at the screen.
    let db = service("db", "prefer = { beta = 100 }").replace("set -e", "set -e; [ $PACELINE_NODE = beta ] || sleep 1");
    let services = db + &service("site", "prefer = { alpha = 100 }");
    sandbox::with(&services, |cluster| {
        let terminal = Terminal(cluster);
        let (program, socket) = (programs::directory().join("paceline"), cluster.node_file("alpha", "control.sock"));
        let command = format!("LC_ALL=C exec '{}' --socket '{}' monitor", program.display(), socket.display());
        terminal.run(&["new-session", "-d", "-x", "80", "-y", "24", &command])?;
        terminal.wait_for(&["quorate: 3 of 3 votes", "+ All services run", "o started"])?;

        let mark = now_ms();
        cluster.sandbox("kill", "beta")?;
        terminal.wait_for(&["db has been down for"])?;
        let shown = now_ms();
        let lost = cluster.wait_for_event("alpha", mark, &["beta is lost"])?;
        let delay = shown.saturating_sub(lost.wall_ms);
        println!("the screen shows the outage {delay} ms after the event");
        if delay > MAX_DELAY_MS {
            return Err(format!("the screen showed the outage {delay} ms after the event, limit {MAX_DELAY_MS} ms"));
        }
        terminal.wait_for(&["beta is offline"])?;

        let before = cluster.paceline("alpha", &["events", "site", "--json"])?.lines().count();
        terminal.press(&["/", "site", "Enter", "Enter"])?;
        terminal.wait_for(&["paceline explain site"])?;
        terminal.press(&["Down", "Down", "Down", "Down", "Enter"])?;
        terminal.wait_for(&["paceline resource restart site", "site is interrupted", "y: Restart site"])?;
        if cluster.paceline("alpha", &["events", "site", "--json"])?.lines().count() != before {
            return Err("the preview changed something".to_owned());
        }
        terminal.press(&["y"])?;
        terminal.wait_for(&["site is marked for a restart"])?;
        cluster.wait_for_event("alpha", mark, &["stop site on alpha: ok"])?;

        // The daemon returns without the events that the monitor knows.
        cluster.sandbox("kill", "alpha")?;
        std::fs::remove_file(cluster.node_file("alpha", "state/events.jsonl")).map_err(|error| error.to_string())?;
        cluster.sandbox("start", "alpha")?;
        terminal.press(&["Escape"])?;
        terminal.wait_for(&["Explain its place"])?;
        terminal.press(&["Escape"])?;
        terminal.wait_for(&["some are missing"])
    })
}

/// Test: the monitor and the command each ask whether a host is off. The answers come after it has returned and was
/// lost again, so they do not count.
pub fn old_confirmation() -> Result<(), String> {
    sandbox::with(&service("db", "prefer = { beta = 100 }"), |cluster| {
        let (terminal, program) = (Terminal(cluster), programs::directory().join("paceline"));
        let socket = cluster.node_file("alpha", "control.sock");
        let line = |words| format!("'{}' --socket '{}' {words}; read end", program.display(), socket.display());
        let lose = || {
            let mark = now_ms();
            cluster.break_fencing("beta")?;
            cluster.request_power("beta", "unplug")?;
            cluster.wait_for_event("alpha", mark, &["fencing of beta by", "failed"])
        };
        lose()?;
        terminal.run(&["new-session", "-d", "-x", "110", "-y", "24", &line("monitor")])?;
        terminal.wait_for(&["enter: Confirm that beta is off"])?;
        terminal.press(&["Enter"])?;
        terminal.wait_for(&["type beta"])?;
        terminal.run(&["new-window", &line("fencing confirm beta")])?;
        terminal.wait_for(&["Type the name"])?;

        cluster.paceline("alpha", &["fencing", "confirm", "beta", "--yes"])?;
        cluster.expect_status_text("alpha", &["offline      for", "was confirmed as off"])?;
        cluster.repair_fencing("beta")?;
        cluster.sandbox("start", "beta")?;
        cluster.wait_for_agreement(&sandbox::NODES)?;
        lose()?;
        for refusal in ["it was online after the question", "may have been switched on"] {
            terminal.press(&["beta", "Enter"])?;
            terminal.wait_for(&[refusal])?;
            terminal.run(&["next-window"])?;
        }
        cluster.expect_status_text("alpha", &["UNCLEAN", "keeps trying", "paceline fencing confirm beta"])?;
        cluster.repair_fencing("beta")
    })
}
