//! Recognizes a `check` that has failed because a program is missing. Its exit code often hides this: `sh /path/script`
//! ends with 2, and `status | grep up` with 1, as if the service had stopped. The error message shows it.

/// Parts of the messages with which shells, interpreters and launchers say that they cannot find or load a program.
const MESSAGES: [&str; 12] = [
    ": command not found",
    ": 0: cannot open ",
    ": .: cannot open ",
    ": can't open file '",
    ": No module named ",
    "Can't open perl script ",
    " (LoadError)",
    "Error: Cannot find module ",
    "Error: Unable to access jarfile ",
    ": failed to execute ",
    ": failed to run command ",
    ": error while loading shared libraries: ",
];

/// Programs whose first operand is a script, without version numbers.
const INTERPRETERS: [&str; 10] = ["sh", "bash", "dash", "ksh", "zsh", "python", "perl", "ruby", "node", "php"];

/// Commands that run the rest of their line.
const LAUNCHERS: [&str; 7] = ["!", "exec", "env", "nice", "runuser", "sudo", "timeout"];

/// Returns the line of standard error that says that a program is missing or cannot be executed.
pub(crate) fn find_message(stderr: &str) -> Option<&str> {
    stderr.lines().find(|line| {
        let is_number = |it: &str| it.parse::<u32>().is_ok();
        let is_from_shell = match line.split(": ").collect::<Vec<_>>()[..] {
            [_, number, _, "not found" | "Permission denied"] if is_number(number) => true,
            [shell, _, "No such file or directory"] => shell.ends_with("bash"),
            // Bash says the same about a file that it cannot read, such as the PID file of a stopped service.
            [_, place, path, "No such file or directory" | "Permission denied"] => {
                place.strip_prefix("line ").is_some_and(is_number) && (path.contains("bin/") || path.ends_with(".sh"))
            }
            _ => false,
        };
        is_from_shell || MESSAGES.iter().any(|it| line.contains(it))
    })
}

/// Returns the command line to run for `check`. If `check` redirects its errors, a test of its first program comes
/// before it, which prints the message instead. The exit code stays the same.
pub(crate) fn with_message(check: &str) -> String {
    match first_program(check).filter(|_| check.contains("2>") || check.contains("&>")) {
        Some((test, path)) => format!("test {test} \"{path}\" || echo \"sh: 1: {path}: not found\" >&2; {check}"),
        None => check.to_owned(),
    }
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
