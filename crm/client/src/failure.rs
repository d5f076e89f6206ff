//! Errors of commands: a message, its causes, a hint, and the exit status.

use crate::output::print_error_text;
use api::control::{ControlResponse, Refusal};
use std::fmt;
use std::io::Write;
use std::path::Path;

/// Meaning of each exit status, for `paceline --help`.
pub const EXIT_CODES: &str = "\
Exit status:
   0  done
   1  failed or refused; the error message gives the reason
   2  invalid command line
   3  no reply from the daemon
   4  this partition has no quorum
   5  `status NAME`: the node is not online, or the resource does not run
  70  a bug in paceline";

/// Exit status of a failed command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// The command failed or was refused.
    Refused = 1,
    /// The command line is invalid.
    Usage = 2,
    /// The daemon does not reply.
    NoAnswer = 3,
    /// This partition has no quorum.
    NotQuorate = 4,
    /// Bug in paceline.
    Bug = 70,
}

/// Error of a command.
#[derive(Debug)]
pub struct Failure {
    exit: Exit,
    message: String,
    causes: Vec<String>,
    hint: Option<String>,
}

impl Failure {
    fn new(exit: Exit, message: impl Into<String>) -> Failure {
        Failure { exit, message: message.into(), causes: Vec::new(), hint: None }
    }

    /// Creates an error for a command that failed or was refused.
    pub fn refused(message: impl Into<String>) -> Failure {
        Failure::new(Exit::Refused, message)
    }

    /// Creates an error for an invalid command line.
    pub fn usage(message: impl Into<String>) -> Failure {
        Failure::new(Exit::Usage, message)
    }

    /// Creates an error for a daemon that does not reply.
    pub fn no_reply(message: impl Into<String>) -> Failure {
        Failure::new(Exit::NoAnswer, message)
    }

    /// Creates an error for a partition without quorum.
    pub fn not_quorate(message: impl Into<String>) -> Failure {
        Failure::new(Exit::NotQuorate, message)
    }

    /// Creates an error for a bug in paceline.
    pub fn bug(message: impl Into<String>) -> Failure {
        Failure::new(Exit::Bug, message)
    }

    /// Creates the error "cannot `action` `path`", with its cause.
    pub fn cannot(action: &str, path: &Path, cause: impl fmt::Display) -> Failure {
        Failure::refused(format!("cannot {action} {}", path.display())).because(cause)
    }

    /// Creates an error for an active configuration that cannot be parsed.
    pub fn unreadable_config() -> Failure {
        Failure::refused("this version cannot read the active configuration")
            .hint("paceline and pacelined must have the same version")
    }

    /// Converts a response into an error: a refusal, or a response that does not match the request.
    pub fn unexpected(response: &ControlResponse) -> Failure {
        match response {
            ControlResponse::Refused { kind, message, hint } => {
                let exit = if *kind == Refusal::NotQuorate { Exit::NotQuorate } else { Exit::Refused };
                let hint = hint.clone().or_else(|| default_hint(*kind));
                Failure { exit, message: message.clone(), causes: Vec::new(), hint }
            }
            ControlResponse::Invalid { problems } => {
                let mut failure = Failure::refused("the cluster file is invalid");
                let errors = problems.iter().filter(|it| it.severity == config::Severity::Error);
                failure.causes.extend(errors.map(|p| format!("line {}: {}", p.line, p.message)));
                failure
            }
            other => {
                let mut text = format!("{other:?}");
                text.truncate(text.char_indices().nth(300).map_or(text.len(), |(at, _)| at));
                Failure::new(Exit::Bug, "unexpected reply from the daemon")
                    .because(text)
                    .hint("paceline and pacelined must have the same version")
            }
        }
    }

    /// Adds a cause to the error.
    pub fn because(mut self, cause: impl fmt::Display) -> Failure {
        self.causes.push(cause.to_string());
        self
    }

    /// Sets the hint, such as a command to run.
    pub fn hint(mut self, hint: impl Into<String>) -> Failure {
        self.hint = Some(hint.into());
        self
    }

    /// Returns the exit status of the failed command.
    pub fn exit_status(&self) -> Exit {
        self.exit
    }

    /// Returns the message with its causes, and the hint in a second line.
    pub fn with_hint_as_text(&self) -> String {
        self.hint.as_ref().map_or_else(|| self.to_string(), |hint| format!("{self}\nhint: {hint}"))
    }

    /// Prints the error to standard error.
    pub fn print_error(&self, colour: bool) {
        let (red, cyan, off) = if colour { ("\x1b[1;31m", "\x1b[36m", "\x1b[0m") } else { ("", "", "") };
        let mut text = format!("{red}error:{off} {}\n", self.message);
        for cause in &self.causes {
            text.push_str(&format!("  because: {}\n", cause.trim_end().replace('\n', "\n           ")));
        }
        if let Some(hint) = &self.hint {
            text.push_str(&format!("{cyan}hint:{off} {hint}\n"));
        }
        print_error_text(&text);
    }
}

/// Returns the hint for a refusal that has none.
fn default_hint(kind: Refusal) -> Option<String> {
    let text = match kind {
        Refusal::NotQuorate => "to see the missing nodes: paceline quorum status; or connect to another partition",
        Refusal::Conflict => "to compare with the new state: paceline apply FILE --dry-run; then apply the file again",
        Refusal::NotFound => "to list nodes and resources: paceline status",
        Refusal::Unknown => "the change may still take effect: check with `paceline status` before you try again",
        Refusal::Unavailable => "try again in a moment, or connect to another node",
        Refusal::Invalid | Refusal::Forbidden => return None,
    };
    Some(text.to_owned())
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)?;
        for cause in &self.causes {
            write!(f, ": {cause}")?;
        }
        Ok(())
    }
}

/// Makes the program report each panic as a bug and end with [`Exit::Bug`].
pub fn set_panic_hook() {
    std::panic::set_hook(Box::new(|info| {
        let text = format!("error: bug in paceline: {info}\nhint: please report this with the command line\n");
        let _ = std::io::stderr().write_all(text.as_bytes());
        std::process::exit(Exit::Bug as i32);
    }));
}

/// Refuses the first file of a cluster if it refers to a secret.
pub fn expect_no_secrets(config: &config::Config) -> Result<(), Failure> {
    let Some((name, user)) = config.secret_uses().pop_first() else { return Ok(()) };
    Err(Failure::refused(format!(
        "no cluster was created: the {user} refers to the secret {name}, which does not exist"
    ))
    .hint(format!("start without this reference, and add it after: paceline secret set {name}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_get_their_exit_status_and_always_a_way_on() {
        let refused = |kind| ControlResponse::Refused { kind, message: "no".to_owned(), hint: None };
        assert_eq!(Failure::unexpected(&refused(Refusal::NotQuorate)).exit, Exit::NotQuorate);
        let conflict = Failure::unexpected(&refused(Refusal::Conflict));
        assert_eq!(conflict.exit, Exit::Refused);
        assert!(conflict.hint.unwrap().contains("--dry-run"));
        let odd = Failure::unexpected(&ControlResponse::done(api::Revision(1), true));
        assert_eq!(odd.exit, Exit::Bug);
    }
}
