//! Checks the installed program before it replaces this daemon (`paceline cluster restart` and `reboot`). After an
//! upgrade, it is another release: `pacelined --check` reads the configuration and state of this node, and changes
//! nothing.

use std::path::PathBuf;
use std::time::Duration;
use tokio::process::Command;

/// Timeout for the check.
const CHECK_TIMEOUT: Duration = Duration::from_secs(8);

/// Variable of the process that starts the daemon of a sandbox again, as a service manager does.
pub const SANDBOX_VARIABLE: &str = "PACELINE_SANDBOX_MACHINE";

/// Returns `true` if a sandbox has started this daemon. Its nodes share the host, which must not reboot.
pub fn is_in_sandbox() -> bool {
    std::env::var_os(SANDBOX_VARIABLE).is_some()
}

/// Returns the reason why this daemon must not be restarted, if there is one.
pub async fn check_installed_program(has_service_manager: bool, key_problem: Option<String>) -> Result<(), String> {
    key_problem.map_or(Ok(()), Err)?;
    if !has_service_manager && !is_in_sandbox() {
        return Err("no service manager would start it again".to_owned());
    }
    let program = std::env::current_exe().map_err(|error| format!("its program cannot be found: {error}"))?;
    // The kernel adds this to the path of a program that was replaced.
    let program =
        program.to_str().and_then(|path| path.strip_suffix(" (deleted)")).map_or(program.clone(), PathBuf::from);
    let check = Command::new(&program).args(std::env::args_os().skip(1)).arg("--check").kill_on_drop(true).output();
    let failed = |why: String| format!("the installed program {} cannot replace it: {why}", program.display());
    match tokio::time::timeout(CHECK_TIMEOUT, check).await {
        Err(_) => Err(failed(format!("no result after {} s", CHECK_TIMEOUT.as_secs()))),
        Ok(Err(error)) => Err(failed(error.to_string())),
        Ok(Ok(output)) if output.status.success() => Ok(()),
        Ok(Ok(output)) => Err(failed(String::from_utf8_lossy(&output.stderr).trim().to_owned())),
    }
}
