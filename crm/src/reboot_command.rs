//! Command that prepares the reboot of a host (`paceline cluster reboot --run`), on a member or a remote node.

use config::{NodeId, mask_line};
use resource_agents::{Exit, Invocation, InvocationResult};
use std::time::Duration;

/// Timeout for the command. The upgrade of a distribution can take long.
pub(crate) const COMMAND_TIMEOUT: Duration = Duration::from_secs(2 * 3600);

/// Returns the invocation for the command.
pub(crate) fn preparation_invocation(command: &str) -> Invocation {
    Invocation::shell(command, COMMAND_TIMEOUT)
}

/// Returns the problem if the command has failed.
pub(crate) fn preparation_problem(command: &str, node: &NodeId, finished: &InvocationResult) -> Option<String> {
    let last = [&finished.stderr, &finished.stdout].into_iter().find_map(|text| text.trim().lines().next_back());
    let last = last.map(|line| format!(": {}", mask_line(line))).unwrap_or_default();
    (finished.exit != Exit::Code(0))
        .then(|| format!("`{}` failed on {node}, {}{last}", mask_line(command), finished.exit))
}
