//! Recognizes a `check` that has failed because a program is missing. Its exit code often hides this: `sh /path/script`
//! ends with 2, and `status | grep up` with 1, as if the service had stopped. The error message shows it.
//!
//! Such a result still means "not running" where the service has not run: the program may be on a disk that is not
//! mounted yet, or the message may be harmless.

use crate::invocation::{Exit, InvocationResult};
use crate::outcome::Outcome;
use std::path::Path;

/// Parts of the messages with which shells, interpreters and launchers say that they cannot find or load a program.
const MESSAGES: [&str; 18] = [
    ": command not found",
    ": cannot execute",
    ": Exec format error",
    ": 0: cannot open ",
    ": .: cannot open ",
    ": cd: can't cd to ",
    ": cannot open source file ",
    ": can't open file '",
    ": No module named ",
    "Can't open perl script ",
    "Can't locate ",
    " (LoadError)",
    "Error: Cannot find module ",
    "Error: Unable to access jarfile ",
    ": failed to execute ",
    ": failed to run command ",
    ": error while loading shared libraries: ",
    "awk: cannot open ",
];

/// Names and extensions of files that are missing because a service has stopped.
const STATE_FILES: [&str; 5] = ["pid", "pidfile", "lock", "sock", "socket"];

/// Programs whose first operand is a script, without version numbers.
const INTERPRETERS: [&str; 10] = ["sh", "bash", "dash", "ksh", "zsh", "python", "perl", "ruby", "node", "php"];

/// Commands that run the rest of their line.
const LAUNCHERS: [&str; 7] = ["!", "exec", "env", "nice", "runuser", "sudo", "timeout"];

/// Returns `true` if a call has this outcome, "not running", together with the message of a missing program.
pub(crate) fn lacks_program(outcome: Outcome, finished: &InvocationResult) -> bool {
    let message = if let Exit::Reported(_, why) = &finished.exit { why } else { &finished.stderr };
    outcome == Outcome::NotRunning && find_message(message).is_some()
}

/// Returns the line of standard error that says that a program is missing or cannot be executed.
pub(crate) fn find_message(stderr: &str) -> Option<&str> {
    stderr.lines().find(|line| {
        let is_number = |it: &str| it.parse::<u32>().is_ok();
        let is_from_launcher = match line.split(": ").collect::<Vec<_>>()[..] {
            [_, number, _, "not found" | "Permission denied"] if is_number(number) => true,
            ["FileNotFoundError" | "PermissionError", _, path] => is_program(path),
            [name, .., path, "No such file or directory" | "Permission denied"] => {
                (line.contains(": line ") || name.ends_with("bash") || LAUNCHERS.contains(&name)) && is_program(path)
            }
            _ => false,
        };
        is_from_launcher || MESSAGES.iter().any(|it| line.contains(it))
    })
}

/// Returns `false` for a file that exists only while a service runs. Bash and Python have the same message for a
/// missing program as for other files. An unknown file counts as a program: this error starts no second copy.
fn is_program(path: &str) -> bool {
    let path = path.trim_matches('\'');
    let is_state = path.rsplit(['/', '.']).next().is_some_and(|end| STATE_FILES.contains(&end));
    !is_state && !path.starts_with("/proc/") && !path.starts_with("/sys/")
}

/// Returns the command line to run for `check`. If `check` redirects its errors, a test of its first program comes
/// before it, which prints the message instead. The exit code stays the same.
pub(crate) fn with_message(check: &str) -> String {
    match first_program(check).filter(|_| check.contains("2>") || check.contains("&>")) {
        Some((test, path)) => format!("test {test} \"{path}\" || echo \"sh: 1: {path}: not found\" >&2; {check}"),
        None => check.to_owned(),
    }
}

/// Returns the program that a command line starts, if it certainly belongs to a package. Others can be on a disk that
/// the cluster mounts.
#[must_use]
pub fn packaged_program(line: &str) -> Option<&Path> {
    let word = line.split_whitespace().find(|word| *word != "exec")?;
    let is_plain = word.chars().all(|it| it.is_ascii_alphanumeric() || "/._+-".contains(it));
    (is_plain && ["/usr/", "/bin/", "/sbin/"].iter().any(|parent| word.starts_with(parent))).then(|| Path::new(word))
}

/// Returns the path of the program or script that a line runs first, after the option of `test` that it must pass.
/// Later commands may depend on conditions, or run in a container. The path may contain variables.
fn first_program(line: &str) -> Option<(&'static str, &str)> {
    let command = line.trim_start().split([';', '|', '&', '<', '>', '\n']).next()?;
    let mut words = command.split_whitespace();
    let mut test = "-x";
    while let Some(word) = words.next() {
        let word = word.strip_prefix('"').and_then(|it| it.strip_suffix('"')).unwrap_or(word);
        let name = word.rsplit('/').next()?.trim_end_matches(|it: char| it.is_ascii_digit() || it == '.');
        if word.contains(['"', '\'', '`', '(', '\\']) {
            return None;
        } else if INTERPRETERS.contains(&name) {
            test = "-e";
        } else if word == "-u" && test == "-x" {
            words.next();
        } else if !(LAUNCHERS.contains(&name) || word.contains('=') || word.starts_with(is_option_or_number)) {
            let is_plain = word.chars().all(|it| it.is_alphanumeric() || "/._-+@${}".contains(it));
            return (is_plain && word.starts_with(['/', '$']) && word.contains('/')).then_some((test, word));
        }
    }
    None
}

fn is_option_or_number(first: char) -> bool {
    first == '-' || first.is_ascii_digit()
}
