//! All questions for confirmation. Each names the host and the cluster, because operators have several terminals open.

use client::{Client, Failure, print_error_text};
use std::io::{IsTerminal, stdin};
use std::path::Path;

const NO_TERMINAL: &str = "cannot ask for confirmation: stdin is not a terminal";

/// Directory of an installed node's files.
pub(super) const NODE_DIRECTORY: &str = "/etc/paceline";

/// Returns the name of this host.
pub(super) fn host_name() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_owned()
}

/// Returns `true` if the user agrees to a step that changes nothing; `false` without a terminal.
pub(super) fn wants_to(question: &str) -> bool {
    stdin().is_terminal() && {
        print_error_text(&format!("{question} [Y/n] "));
        let answer = stdin().lines().next().and_then(Result::ok);
        answer.is_some_and(|it| matches!(it.trim().to_ascii_lowercase().as_str(), "" | "y" | "yes"))
    }
}

/// Host and cluster that a question is about.
pub(super) struct Subject {
    pub(super) host: String,
    pub(super) cluster: Option<String>,
}

impl Subject {
    /// Returns the connected node and its cluster.
    pub(super) fn of_daemon(client: &mut Client) -> Result<Subject, Failure> {
        let summary = client.request_status()?;
        Ok(Subject { host: summary.node.to_string(), cluster: Some(summary.cluster) })
    }

    /// Returns this host, and the cluster whose files it has in `directory`.
    pub(super) fn of_host(directory: impl AsRef<Path>) -> Subject {
        let file = std::fs::read_to_string(directory.as_ref().join(client::FIRST_START_FILE)).unwrap_or_default();
        Subject { host: host_name(), cluster: config::parse_stored(&file).config.map(|it| it.cluster.name) }
    }

    /// Prints the effects of a command, and fails unless the user confirms them. `otherwise` describes the unchanged
    /// state.
    pub(super) fn confirm(&self, effects: &str, otherwise: &str) -> Result<(), Failure> {
        match self.prompt(effects, "Continue? [y/N] ") {
            Some(answer) if matches!(answer.to_ascii_lowercase().as_str(), "y" | "yes") => Ok(()),
            Some(_) => Err(Failure::refused(otherwise)),
            None => Err(Failure::usage(format!("{otherwise}: {NO_TERMINAL}"))
                .hint("to confirm, add --yes; to see all actions, add --dry-run")),
        }
    }

    /// Prints a warning, and fails unless the user types `expected`, which `what` describes.
    pub(super) fn confirm_by_text(
        &self,
        danger: &str,
        what: &str,
        expected: &str,
        otherwise: &str,
    ) -> Result<(), Failure> {
        match self.prompt(danger, &format!("Type {what} to confirm: ")) {
            Some(answer) if answer == expected => Ok(()),
            Some(_) => Err(Failure::refused(format!("not confirmed: {otherwise}"))),
            None => Err(Failure::usage(NO_TERMINAL).hint("if you are certain, add --yes")),
        }
    }

    /// Returns the line that the user types, which is empty after a read error; `None` without a terminal.
    fn prompt(&self, effects: &str, question: &str) -> Option<String> {
        let cluster = self.cluster.as_ref().map_or("no known cluster".to_owned(), |name| format!("cluster {name}"));
        print_error_text(&format!("{effects}You are working on host {}, {cluster}.\n", self.host));
        stdin().is_terminal().then(|| {
            print_error_text(question);
            stdin().lines().next().and_then(Result::ok).unwrap_or_default().trim().to_owned()
        })
    }
}
