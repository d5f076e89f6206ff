//! Runs the commands of a resource that has no agent, with `/bin/sh`.

use crate::call::NotRunnable;
use crate::invocation::{ExitCodes, Invocation, LeftoverPolicy};
use crate::missing_program::with_message;
use crate::operation::Operation;
use crate::outcome::Outcome;
use config::{CommandLines, OperationName, UNHEALTHY_EXIT_CODE};

/// Exit codes of a successful stop.
const STOPPED: ExitCodes = &[0..=0];

/// Exit codes of a check that finds the service stopped. The others mean that it runs, or that the check cannot run.
pub(crate) const NOT_RUNNING: ExitCodes = &[1..=UNHEALTHY_EXIT_CODE - 1, UNHEALTHY_EXIT_CODE + 1..=125, 128..=255];

/// Returns the invocation that performs `operation` with one of `commands`. Its environment contains the parameters, by
/// the names in the cluster file, and `PACELINE_RESOURCE`, `PACELINE_NODE` and `PACELINE_ACTION`.
///
/// # Errors
/// Fails if a parameter cannot be passed to a program (a name with `=`, or a NUL character), and for actions other than
/// start, stop and monitor.
pub fn invocation(commands: &CommandLines, operation: &Operation) -> Result<Invocation, NotRunnable> {
    let (line, action) = match operation.name {
        OperationName::Start => (commands.start.clone(), "start"),
        OperationName::Stop => (commands.stop.clone(), "stop"),
        OperationName::Monitor => (with_message(&commands.check), "check"),
        other => {
            let why = format!(
                "{} is managed by commands, which support only start, stop and check: {} requires an OCF agent",
                operation.resource,
                other.as_str()
            );
            return Err(NotRunnable { outcome: Outcome::Unimplemented, why });
        }
    };
    let wrong = |why: String| Err(NotRunnable { outcome: Outcome::NotConfigured, why });
    if line.contains('\0') {
        return wrong(format!("the {action} command of {} contains a NUL character", operation.resource));
    }
    let mut env = operation.params.clone();
    if let Some((name, _)) =
        env.iter().find(|(name, value)| name.is_empty() || name.contains(['=', '\0']) || value.contains('\0'))
    {
        return wrong(format!("parameter {name:?} of {} has an invalid name or a NUL character", operation.resource));
    }
    env.insert("PACELINE_RESOURCE".to_owned(), operation.resource.to_string());
    env.insert("PACELINE_NODE".to_owned(), operation.node.to_string());
    env.insert("PACELINE_ACTION".to_owned(), action.to_owned());
    let lasting = match operation.name {
        OperationName::Start => LeftoverPolicy::Kept(operation.resource.clone()),
        OperationName::Stop => LeftoverPolicy::Ended(operation.resource.clone(), STOPPED),
        _ if operation.needs_proof() => LeftoverPolicy::Proven(operation.resource.clone(), NOT_RUNNING),
        _ if operation.interval.is_none() => LeftoverPolicy::Checked(operation.resource.clone(), NOT_RUNNING),
        _ => LeftoverPolicy::Followed(operation.resource.clone(), operation.pid_file()),
    };
    let url = Invocation::check_url(&commands.check, operation.timeout).filter(|_| action == "check");
    Ok(Invocation { env, lasting, ..url.unwrap_or_else(|| Invocation::shell(&line, operation.timeout)) })
}
