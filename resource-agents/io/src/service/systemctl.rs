//! Units on a host without a message bus. `systemctl` reaches systemd over its private socket, but cannot report
//! changes, so this is only a fallback for checks and stops. Guards always use it.

use super::{Verdict, ok};
use resource_agents::{Outcome, ServiceAction, UnitState};
use std::io;
use std::time::Duration;
use tokio::process::Command;
use tokio::time::sleep;

/// Pause until a changing unit is checked again.
const CHECK_PAUSE: Duration = Duration::from_millis(200);

/// Checks or stops a unit. Returns `None` for a start, and if `systemctl` fails.
pub(super) async fn run_action(action: ServiceAction, unit: &str, stop_mode: &str) -> Option<Verdict> {
    match action {
        ServiceAction::Start => None,
        ServiceAction::Check => loop {
            let (state, is_empty) = read_state(unit).await?;
            match state.check_outcome() {
                Some((Outcome::NotRunning, _)) if !is_empty => {
                    return Some((Outcome::Error, format!("{unit} is stopped, but some of its processes still run")));
                }
                Some((Outcome::NotRunning, why)) => {
                    return Some(state.load_error().unwrap_or((Outcome::NotRunning, why)));
                }
                Some(verdict) => return Some(verdict),
                None => sleep(CHECK_PAUSE).await,
            }
        },
        ServiceAction::Stop => {
            // systemd leaves the service of a socket or a timer running.
            for unit in with_triggered(unit).await? {
                stop(&unit, stop_mode).await?;
            }
            Some(ok())
        }
    }
}

/// Returns a unit, and the service that it starts if it is a socket or a timer.
pub(super) async fn with_triggered(unit: &str) -> Option<Vec<String>> {
    let triggered = run(&["show", "--property=Triggers", "--value", "--", unit]).await?;
    Some([unit].into_iter().chain(triggered.split_whitespace()).map(str::to_owned).collect())
}

/// Returns `true` if systemd never ends the stop of a unit.
pub(super) async fn lacks_stop_timeout(unit: &str) -> bool {
    run(&["show", "--property=TimeoutStopUSec", "--value", "--", unit]).await.is_some_and(|it| it.trim() == "infinity")
}

/// Kills all processes of a unit.
pub(super) async fn kill(unit: &str) {
    run(&["kill", "--signal=SIGKILL", "--", unit]).await;
}

async fn stop(unit: &str, mode: &str) -> Option<()> {
    // A unit that does not exist cannot be stopped. Its state shows the result in any case.
    run(&["stop", &format!("--job-mode={mode}"), "--", unit]).await?;
    loop {
        match read_state(unit).await? {
            (state, true) if state.is_down() => return Some(()),
            (state, false) if state.is_down() => kill(unit).await,
            _ => {}
        }
        sleep(CHECK_PAUSE).await;
    }
}

/// Returns the state of a unit, and `true` if it has no processes.
async fn read_state(unit: &str) -> Option<(UnitState, bool)> {
    let shown = run(&["show", "--", unit]).await?;
    // systemd removes the control group of a unit with its last process.
    let is_empty = !shown.lines().any(|line| line.strip_prefix("ControlGroup=").is_some_and(|group| !group.is_empty()));
    Some((UnitState::parse(&shown)?, is_empty))
}

/// Returns the output of `systemctl`, or `None` if it cannot be started.
async fn run(args: &[&str]) -> Option<String> {
    let output = Command::new("systemctl").args(args).kill_on_drop(true).output().await.ok()?;
    Some(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Returns the output of `systemctl`, if it succeeds.
pub(super) fn run_blocking(args: &[&str]) -> io::Result<String> {
    let output = std::process::Command::new("systemctl").args(args).output()?;
    let why = || format!("`systemctl {}` has failed: {}", args[0], String::from_utf8_lossy(&output.stderr).trim());
    output
        .status
        .success()
        .then(|| String::from_utf8_lossy(&output.stdout).into())
        .ok_or_else(|| io::Error::other(why()))
}
