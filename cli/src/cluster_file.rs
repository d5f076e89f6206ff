//! Reads a cluster file and reports its problems before it is sent to a daemon.

use crate::draft;
use crate::installed::{self, AgentCheck};
use api::Revision;
use api::control::{ControlRequest, ControlResponse};
use client::sandbox::Layout;
use client::{Client, Failure, Output, REPLY_TIMEOUT, print_error_text};
use config::{Config, MAX_FILE, ParsedFile, Problem, Severity, parse, parse_stored};
use sandbox::adapt::ClusterText;
use screens::render::problems::{count_problems, format_problems};
use std::io::{Read, Write};
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::{Path, PathBuf};

/// Name of the file `-` in messages.
pub(crate) const STANDARD_INPUT: &str = "standard input";

/// Cluster file with its parsed configuration.
pub(crate) struct ClusterFile {
    /// `None` for standard input and for text that did not come from a file.
    path: Option<PathBuf>,
    /// Name of the file in messages.
    pub(crate) shown: String,
    /// Text of the cluster file.
    pub(crate) text: String,
    /// Configuration and problems in the text.
    pub(crate) parsed: ParsedFile,
}

impl ClusterFile {
    /// Reads a file; `-` is standard input.
    pub(crate) fn read(path: &Path) -> Result<ClusterFile, Failure> {
        let shown = if path == Path::new("-") { STANDARD_INPUT.to_owned() } else { path.display().to_string() };
        let limit = MAX_FILE as u64 + 1;
        let mut bytes = Vec::new();
        let read = if path == Path::new("-") {
            std::io::stdin().take(limit).read_to_end(&mut bytes)
        } else {
            std::fs::File::open(path).and_then(|file| file.take(limit).read_to_end(&mut bytes))
        };
        read.map_err(|error| Failure::refused(format!("cannot read the cluster file {shown}")).because(error))?;
        let text = String::from_utf8(bytes).map_err(|error| {
            let at = error.utf8_error().valid_up_to();
            let line = error.as_bytes()[..at].iter().filter(|byte| **byte == b'\n').count() + 1;
            Failure::refused(format!("{shown} is not valid UTF-8: see line {line}"))
        })?;
        let parsed = parse(&text);
        Ok(ClusterFile { path: (path != Path::new("-")).then(|| path.to_owned()), shown, text, parsed })
    }

    /// Checks resources and fence devices with the agents installed on this host, except those that are the same in
    /// `before`. An error makes the file invalid.
    pub(crate) fn check_with_agents(&mut self, before: Option<&Config>, depth: AgentCheck) {
        let Some(config) = &self.parsed.config else { return };
        let found = installed::check_with_agents(&self.text, config, &self.parsed.parameters, before, depth);
        if found.iter().any(|problem| problem.severity == Severity::Error) {
            self.parsed.config = None;
        }
        self.parsed.problems.extend(found);
        self.parsed.problems.sort_by_key(|problem| problem.span.start);
    }

    /// Creates a cluster file from text that did not come from a file.
    pub(crate) fn from_text(shown: &str, text: String) -> ClusterFile {
        let parsed = parse(&text);
        ClusterFile { path: None, shown: shown.to_owned(), text, parsed }
    }

    /// Creates a cluster file from text that a cluster has stored.
    pub(crate) fn from_stored(shown: &str, text: String) -> ClusterFile {
        ClusterFile { path: None, shown: shown.to_owned(), parsed: parse_stored(&text), text }
    }

    /// Lets the cluster judge a file whose only errors are those that an earlier release accepted. They are warnings if
    /// the active file has them too. Without a reply, they stay errors.
    pub(crate) fn accept_leftovers(&mut self, connect: impl FnOnce() -> Result<Client, Failure>) {
        let stored = self.parsed.config.is_none().then(|| parse_stored(&self.text));
        let Some(stored) = stored.filter(|it| it.config.is_some()) else { return };
        let request = ControlRequest::Plan { text: self.text.clone() };
        match connect().and_then(|mut client| client.request(&request, REPLY_TIMEOUT)) {
            Ok(ControlResponse::Invalid { problems }) => self.parsed.problems = problems,
            Ok(_) => self.parsed = stored,
            Err(_) => {}
        }
    }

    /// Updates a draft after its text was applied as `revision`: the draft is then based on that revision.
    pub(crate) fn renew_draft(&self, revision: Revision, text: &str, output: &Output) {
        let Some(path) = self.path.as_ref().filter(|_| draft::read_base(&self.text).is_some()) else { return };
        // The file may have been edited in the meantime.
        let renew = || replace_file(path, &draft::add_base(&std::fs::read_to_string(path)?, revision, text));
        if let Err(error) = renew() {
            output.note(&format!("cannot update {} to configuration {revision}: {error}", self.shown));
        }
    }

    /// Prints the problems to standard error. Fails if one of them is an error.
    pub(crate) fn check(&self, output: &Output) -> Result<&Config, Failure> {
        print_problems(&self.shown, &self.text, &self.parsed.problems, output);
        self.parsed.config.as_ref().ok_or_else(|| self.invalid_failure())
    }

    /// Returns the configuration, and prints problems only if the file is invalid. For commands that only read the
    /// file.
    pub(crate) fn valid_config(&self, output: &Output) -> Result<&Config, Failure> {
        self.parsed.config.as_ref().map_or_else(|| self.check(output), Ok)
    }

    fn invalid_failure(&self) -> Failure {
        Failure::refused(format!(
            "{} is not a valid cluster file: {}",
            self.shown,
            count_problems(&self.parsed.problems)
        ))
    }

    /// Returns the text to send to the daemon, adapted if the daemon runs in a sandbox. The original file must be valid
    /// even if the sandbox replaces the invalid part, so that a sandbox accepts the same files as a cluster.
    pub(crate) fn text_for_daemon(&self, client: &Client, output: &Output) -> Result<String, Failure> {
        self.check(output)?;
        let Some(layout) = Layout::of_socket(client.socket()) else {
            return Ok(draft::remove_base(&self.text));
        };
        let seats = layout.description()?.seats;
        let (text, notes) = ClusterText::parse(&self.text, &self.shown)?.adapt_to(&layout, &seats)?;
        output.note("sandbox: the addresses and fence devices in the file are replaced");
        notes.iter().for_each(|note| output.note(note));
        self.check_adapted(&text, output)?;
        Ok(draft::remove_base(&text))
    }

    /// Checks the text that was adapted for a sandbox. Errors in the file's own addresses and fence devices are ignored
    /// if the adapted text is valid.
    pub(crate) fn check_adapted(&self, adapted: &str, output: &Output) -> Result<(), Failure> {
        if adapted == self.text && self.parsed.config.is_some() {
            return Ok(());
        }
        let parsed = if self.parsed.config.is_some() { parse_stored(adapted) } else { parse(adapted) };
        if parsed.config.is_some() {
            return Ok(());
        }
        if self.parsed.config.is_none() {
            print_problems(&self.shown, &self.text, &self.parsed.problems, output);
            return Err(self.invalid_failure());
        }
        print_problems(&format!("{} (as adapted for the sandbox)", self.shown), adapted, &parsed.problems, output);
        Err(Failure::refused(format!("{} cannot be used in a sandbox", self.shown)))
    }
}

/// Prints problems to standard error.
fn print_problems(shown: &str, text: &str, found: &[Problem], output: &Output) {
    print_error_text(&format_problems(shown, text, found, output.error_paint));
}

/// Replaces a file atomically: readers see either the old or the new text.
pub(crate) fn replace_file(path: &Path, text: &str) -> std::io::Result<()> {
    let path = std::fs::canonicalize(path)?;
    let metadata = std::fs::metadata(&path)?;
    // The file can contain passwords.
    membership_io::durable::write_with(&path, 0o600, |file| {
        fchown(&file, Some(metadata.uid()), Some(metadata.gid()))?;
        file.set_permissions(metadata.permissions())?;
        file.write_all(text.as_bytes())
    })
}
