//! Previews and runs actions. They run as commands, so that they have the same checks and records.

use super::{Action, Effects};
use api::control::{PlannedAction, Preview};
use client::{DaemonOptions, Exit, Output, request_dry_run};
use serde::Deserialize;
use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread;

/// Maximum size of each output of a command, in bytes.
const MAX_OUTPUT: u64 = 8 << 20;

/// State of an action that the user has selected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ActionResult {
    /// Effects that the user can confirm.
    Preview(Effects),
    /// Effects that differ from the confirmed ones. Nothing was changed.
    Outdated(Effects),
    /// Messages of a command that has succeeded.
    Done(String),
    /// Reason why the action is not possible, or has failed.
    Failed(String),
    /// The connection ended before the result.
    Unknown,
}

impl ActionResult {
    /// Explanation of [`ActionResult::Unknown`].
    pub(crate) const UNKNOWN: &str =
        "The connection ended before the result. It may have taken effect: check the cluster before you repeat it.";
}

/// Outputs of a command.
pub(crate) struct CommandOutput {
    /// Exit status; `None` after a signal.
    code: Option<i32>,
    results: String,
    remarks: String,
}

impl CommandOutput {
    /// Returns the standard output, followed by the standard error.
    pub(crate) fn text(self) -> String {
        self.results + &self.remarks
    }

    /// Returns the standard output of a command that has succeeded, or else its error.
    pub(crate) fn into_result(self) -> Result<String, String> {
        if self.code == Some(0) { Ok(self.results) } else { Err(self.remarks) }
    }
}

/// Output of `paceline apply FILE --dry-run --json`.
#[derive(Deserialize)]
struct FilePreview {
    differences: Vec<String>,
    preview: Preview,
    stopped: Vec<PlannedAction>,
}

/// Returns the effects that an action would have, or its refusal.
pub(crate) fn preview_action(place: &DaemonOptions, action: &Action) -> ActionResult {
    request_effects(place, action).map_or_else(ActionResult::Failed, ActionResult::Preview)
}

fn request_effects(place: &DaemonOptions, action: &Action) -> Result<Effects, String> {
    if let Action::Apply(text) = action {
        let json = run_paceline(place, "paceline apply - --dry-run --json", text).into_result()?;
        let FilePreview { differences, preview, stopped } = serde_json::from_str(&json).map_err(|it| it.to_string())?;
        return Ok(Effects::new(&preview, differences, &stopped));
    }
    let preview = place.connect(&Output::new()).and_then(|mut client| {
        let request = action.request(Some(&client.request_config()?));
        let lost = if let Action::Confirm(node) = action { client.request_lost_incarnation(node)? } else { None };
        Ok((request_dry_run(&mut client, &request)?, lost))
    });
    let (mut preview, lost) = preview.map_err(|it| it.with_hint_as_text())?;
    // The failover is planned already, but waits for this confirmation.
    preview.actions.iter_mut().for_each(|it| it.anyway &= !matches!(action, Action::Confirm(_)));
    let effects = Effects::new(&preview, Vec::new(), &[]);
    // The user has seen that the host is off. This does not hold for a later incarnation, whose number is random.
    Ok(Effects { harm: effects.harm ^ lost.map_or(0, |it| it.0 as u32), ..effects })
}

/// Runs an action, unless it would now cause other losses than those with the checksum `harm`.
pub(crate) fn run_action(place: &DaemonOptions, action: &Action, harm: u32) -> ActionResult {
    match request_effects(place, action) {
        Err(why) => ActionResult::Failed(why),
        Ok(effects)
            if effects.harm != harm
                && let Action::Confirm(node) = action =>
        {
            ActionResult::Failed(format!(
                "Nothing was changed: {node} may have been switched on since this dialog was opened. Check its host again."
            ))
        }
        Ok(effects) if effects.harm != harm => ActionResult::Outdated(effects),
        Ok(_) => {
            let input = if let Action::Apply(text) = action { text } else { "" };
            let output = run_paceline(place, &(action.line() + " --yes"), input);
            match output.code {
                Some(0) => ActionResult::Done(output.text()),
                Some(code) if code != Exit::NoAnswer as i32 => ActionResult::Failed(output.text()),
                _ => ActionResult::Unknown,
            }
        }
    }
}

/// Runs a command line of this program, whose words contain no spaces.
pub(crate) fn run_paceline(place: &DaemonOptions, line: &str, input: &str) -> CommandOutput {
    let run = || {
        let mut command = Command::new(std::env::current_exe().unwrap_or_else(|_| PathBuf::from("paceline")));
        command.args(place.arguments()).args(line.split(' ').skip(1));
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
        let (stdin, stdout, stderr) = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let (results, remarks) = thread::scope(|scope| {
            // The command may not read its input.
            scope.spawn(|| stdin.map(|mut it| it.write_all(input.as_bytes())));
            let remarks = scope.spawn(|| read_text(stderr));
            (read_text(stdout), remarks.join().expect("the thread only reads"))
        });
        Ok::<_, io::Error>(CommandOutput { code: child.wait()?.code(), results: results?, remarks: remarks? })
    };
    run().unwrap_or_else(|error| CommandOutput {
        code: Some(Exit::Refused as i32),
        results: String::new(),
        remarks: format!("cannot run paceline: {error}"),
    })
}

fn read_text(pipe: Option<impl Read>) -> io::Result<String> {
    let mut text = Vec::new();
    pipe.map(|it| it.take(MAX_OUTPUT).read_to_end(&mut text)).transpose()?;
    Ok(String::from_utf8_lossy(&text).into_owned())
}
