//! Runs every command in the table of `docs/access.md` as a user of each role and compares the results with the table.

use crate::harness::programs;
use crate::harness::sandbox::{Sandbox, service, with};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;

const TABLE: &str = include_str!("../../../docs/access.md");

/// Users that exist on every Debian system, with their roles in the cluster file. The role `nobody` stands for none.
const USERS: [(&str, &str); 4] = [("bin", "nobody"), ("nobody", "viewer"), ("games", "operator"), ("daemon", "admin")];

const ACCESS: &str = "[access]\nviewers = [\"nobody\", \"games\"]\noperators = [\"%games\"]\nadmins = [\"daemon\"]\n";

/// Part of the error for users without the required role.
const REFUSED: &str = "but the request requires the role";

/// Returns each command in the table of `docs/access.md`, with the lowest role that may run it.
fn rows() -> Vec<(Vec<&'static str>, &'static str)> {
    let cells =
        TABLE.lines().filter_map(|line| line.strip_prefix("| `paceline ")?.strip_suffix(" |")?.split_once("` | "));
    cells.map(|(command, role)| (command.split(' ').collect(), role)).collect()
}

/// Returns `true` if the daemon refuses the command because of the user's role.
fn is_refused(sandbox: &Sandbox, program: &std::path::Path, user: &str, words: &[&str]) -> Result<bool, String> {
    let known = nix::unistd::User::from_name(user).ok().flatten().ok_or(format!("there is no user {user}"))?;
    let mut command = std::process::Command::new(program);
    command.arg("--socket").arg(sandbox.node_file("alpha", "control.sock")).args(words).env("NO_COLOR", "1");
    command.env_remove("PACELINE_SOCKET").current_dir("/").stdin(std::process::Stdio::null());
    let output = command.uid(known.uid.as_raw()).gid(known.gid.as_raw()).output().map_err(|e| e.to_string())?;
    // Commands for monitoring systems print errors to standard output.
    let errors = [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned()).concat();
    if errors.contains("cannot connect") || errors.contains("Permission denied") {
        return Err(format!("{user} cannot reach the daemon: {errors}"));
    }
    Ok(errors.contains(REFUSED))
}

pub fn every_role() -> Result<(), String> {
    let rows = rows();
    if rows.len() < 25 {
        return Err(format!("docs/access.md lists only {} commands", rows.len()));
    }
    with(&(service("web", "") + ACCESS), |sandbox| {
        // Other users may not have access to the build directory.
        let program = sandbox.write("paceline", "")?;
        std::fs::copy(programs::directory().join("paceline"), &program).map_err(|error| error.to_string())?;
        std::fs::set_permissions(&program, std::fs::Permissions::from_mode(0o755)).map_err(|e| e.to_string())?;
        // The socket of an installed daemon is in /run, to which all users have access.
        for place in [sandbox.node_file("alpha", ".."), sandbox.node_file("alpha", "")] {
            std::fs::set_permissions(&place, std::fs::Permissions::from_mode(0o755)).map_err(|e| e.to_string())?;
        }
        let rank = |role: &str| USERS.iter().position(|(_, has)| *has == role);
        let mut wrong = Vec::new();
        for (words, least) in rows {
            for (user, role) in USERS {
                let refused = is_refused(sandbox, &program, user, &words)?;
                if refused != (rank(role) < rank(least)) {
                    let what = if refused { "may not" } else { "may" };
                    wrong.push(format!("{role} {what} run `paceline {}`, which requires {least}", words.join(" ")));
                }
            }
        }
        let shown = sandbox.paceline("alpha", &["config", "log"])?;
        if !shown.contains("daemon on alpha") {
            wrong.push(format!("`config log` does not show the author of a change:\n{shown}"));
        }
        if wrong.is_empty() { Ok(()) } else { Err(wrong.join("\n")) }
    })
}
