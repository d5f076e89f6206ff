//! Runs the programs of the host.

use crate::Result;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Directories of these programs. A handler gets only some of them from the kernel.
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

pub(crate) fn is_installed(program: &str) -> bool {
    PATH.split(':').any(|it| PathBuf::from(it).join(program).exists())
}

pub(crate) fn command(words: &[&str]) -> Command {
    let mut command = Command::new(words[0]);
    command.args(&words[1..]).envs([("PATH", PATH), ("LC_ALL", "C"), ("LVM_SUPPRESS_FD_WARNINGS", "1")]);
    command
}

/// Runs a program, and returns its output.
pub(crate) fn run(words: &[&str]) -> Result<String> {
    run_with_input(words, "")
}

pub(crate) fn run_with_input(words: &[&str], input: &str) -> Result<String> {
    let child = command(words).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let output = child.and_then(|mut child| {
        // The program may not read it.
        let _ = child.stdin.take().map(|mut pipe| pipe.write_all(input.as_bytes()));
        child.wait_with_output()
    });
    let output = output.map_err(|error| format!("cannot run {}: {error}", words[0]))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned());
    }
    // `drbdadm` adds the command that has failed, which can have the password.
    let errors = String::from_utf8_lossy(&output.stderr);
    let errors = errors.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with("Command '"));
    let cause = Vec::from_iter(errors.take(3)).join("; ");
    Err(format!("has an error of {}: {}", words[0], if cause.is_empty() { output.status.to_string() } else { cause }))
}

/// Returns a function that converts a failed access to a file.
pub(crate) fn cannot(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> String {
    move |error| format!("cannot {action} {}: {error}", path.display())
}
