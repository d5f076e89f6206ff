//! Invocations that call fence agents. All parameters are `name=value` lines on standard input, so that no password
//! appears in the arguments or the environment, where other users could read it.

use crate::description::Description;
use crate::{sbd, watchdog};
use config::{Device, NO_PLUG, NodeId};
use resource_agents::{
    Exit, Invocation, InvocationResult, StartError, quote_stdin_value, reason_of, redact, single_line,
};
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::time::Duration;

pub use config::DeviceAction as Command;

/// Fence agents of this project, run as `paceline fence-agent NAME`.
pub const BUILTIN_AGENTS: [&str; 4] = ["ipmi", "redfish", sbd::AGENT, watchdog::AGENT];

/// Program that contains the fence agents in [`BUILTIN_AGENTS`].
pub const PROGRAM: &str = "paceline";

/// Timeout for the action `metadata`.
const METADATA_TIMEOUT: Duration = Duration::from_secs(10);

/// Timeout for the action `validate-all`.
const VALIDATE_TIMEOUT: Duration = Duration::from_secs(10);

/// Environment variable that disables the built-in timeouts of public fence agents (20 s for power changes, 5 s for
/// logins), so that only the timeout of the device applies.
const NO_AGENT_TIMEOUTS: (&str, &str) = ("PCMK_service", "pacemaker-fenced");

/// Returns the invocation that runs `command` for `target` on `device`. The `description` of the agent, if available,
/// determines which parameters the invocation passes.
///
/// # Errors
/// Returns a message if the device has no plug for the target, or if a parameter does not fit in one line.
pub fn action_invocation(
    device: &Device,
    description: Option<&Description>,
    target: &NodeId,
    command: Command,
    directories: &[PathBuf],
) -> Result<Invocation, String> {
    let name = &device.name;
    let plug = device.plugs.get(target).ok_or_else(|| format!("device {name} does not cover {target}"))?;
    let mut stdin = String::new();
    write_parameter(&mut stdin, name.as_str(), "action", device.agent_action(command))?;
    write_parameter(&mut stdin, name.as_str(), "nodename", target.as_str())?;
    let usual = description.map_or("plug", Description::plug_parameter);
    let parameter = device.plug_parameter.as_deref().unwrap_or(usual);
    // A plug in `params` applies to all nodes.
    let is_given = ["plug", "port", parameter].iter().any(|parameter| device.params.contains_key(*parameter));
    if !is_given && parameter != NO_PLUG {
        write_parameter(&mut stdin, name.as_str(), parameter, plug)?;
    }
    for (key, value) in device.params.iter().filter(|(key, _)| !matches!(key.as_str(), "action" | "nodename")) {
        if let Some(value) = description.map_or(Some(value.as_str()), |agent| agent.parameter_value(key, value)) {
            write_parameter(&mut stdin, name.as_str(), key, value)?;
        }
    }
    Ok(agent_invocation(&device.agent, directories, stdin, device.timeout_of(command)))
}

/// Returns the invocation that checks the parameters of `device` for `target` without contacting the device.
///
/// # Errors
/// See [`action_invocation`].
pub fn validate_invocation(
    device: &Device,
    description: &Description,
    target: &NodeId,
    directories: &[PathBuf],
) -> Result<Invocation, String> {
    let invocation = action_invocation(device, Some(description), target, Command::Monitor, directories)?;
    let asked = format!("action={}\n", device.agent_action(Command::Monitor));
    let stdin = invocation.stdin.map(|stdin| stdin.replacen(&asked, "action=validate-all\n", 1));
    Ok(Invocation { stdin, timeout: VALIDATE_TIMEOUT, ..invocation })
}

/// Returns the invocation that lists the plugs of a device, one on each line.
///
/// # Errors
/// Returns a message if a parameter does not fit in one line.
pub fn list_invocation(device: &Device, directories: &[PathBuf]) -> Result<Invocation, String> {
    let mut stdin = "action=list\n".to_owned();
    device.params.iter().try_for_each(|(key, value)| write_parameter(&mut stdin, device.name.as_str(), key, value))?;
    Ok(agent_invocation(&device.agent, directories, stdin, device.timeout))
}

/// Returns the error messages (`Failed: ...`) that the agent printed in a [`validate_invocation`], without secrets.
/// Empty if it accepted the parameters, or failed without such a message.
#[must_use]
pub fn parameter_errors(device: &Device, finished: &InvocationResult) -> Vec<String> {
    let is_content = !matches!(finished.exit, Exit::Code(code) if code != 0);
    let text = redact(&finished.stderr, &device.params);
    // Agents print each error twice: with and without a timestamp.
    let failures = text.lines().filter_map(|line| line.split_once("Failed: ")).map(|(_, words)| single_line(words));
    let failures: BTreeSet<String> = failures.filter(|_| !is_content).collect();
    failures.into_iter().collect()
}

/// Returns the invocation that prints the metadata of a fence agent, for [`resource_agents::Metadata::parse`].
#[must_use]
pub fn metadata_invocation(agent: &str, directories: &[PathBuf]) -> Invocation {
    agent_invocation(agent, directories, "action=metadata\n".to_owned(), METADATA_TIMEOUT)
}

/// Checks the result of a call: only exit code 0 confirms that the action succeeded.
///
/// # Errors
/// Returns the cause, without the secrets of the device, in at most [`resource_agents::REASON_LIMIT`] bytes.
pub fn action_result(
    device: &Device,
    command: Command,
    finished: &InvocationResult,
    directories: &[PathBuf],
) -> Result<(), String> {
    let why = failure_cause(device, command, finished, directories);
    why.map_or(Ok(()), |why| Err(single_line(&format!("{} {command}: {why}", device.name))))
}

/// Returns the cause that [`action_result`] names after the device and the command; `None` for a success.
#[must_use]
pub fn failure_cause(
    device: &Device,
    command: Command,
    finished: &InvocationResult,
    directories: &[PathBuf],
) -> Option<String> {
    let agent = &device.agent;
    let words = reason_of(&redact(&finished.stderr, &device.params));
    Some(match &finished.exit {
        Exit::Code(0) => return None,
        Exit::Code(code) => words.unwrap_or_else(|| format!("{agent} failed: exit code {code}, no error message")),
        Exit::Signal(signal) => format!("{agent} was killed by signal {signal}"),
        Exit::TimedOut => {
            let words = words.map(|words| format!("; last output: {words}")).unwrap_or_default();
            format!("{agent} did not finish within {:?} and was killed{words}", device.timeout_of(command))
        }
        Exit::Refused(what) | Exit::WithoutLink(_, what) | Exit::Reported(_, what) => format!("{agent}: {what}"),
        Exit::Cancelled => format!("{agent} was killed before it finished"),
        Exit::NotStarted(StartError::Missing(_)) => {
            let places: Vec<String> = directories.iter().map(|directory| directory.display().to_string()).collect();
            format!("fence agent {agent} is not installed on this node; searched {}", places.join(", "))
        }
        Exit::NotStarted(StartError::Forbidden(why) | StartError::Other(why)) => why.clone(),
    })
}

fn agent_invocation(agent: &str, directories: &[PathBuf], stdin: String, timeout: Duration) -> Invocation {
    let (program, args) =
        if BUILTIN_AGENTS.contains(&agent) { (PROGRAM, vec!["fence-agent", agent]) } else { (agent, Vec::new()) };
    Invocation {
        search: directories.to_vec(),
        env: [NO_AGENT_TIMEOUTS].map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        stdin: Some(stdin),
        ..Invocation::new(program, args.into_iter().map(str::to_owned).collect(), timeout)
    }
}

fn write_parameter(stdin: &mut String, device: &str, key: &str, value: &str) -> Result<(), String> {
    let one_line = |text: &str| !text.contains(['\n', '\r', '\0']);
    if key.is_empty() || key.starts_with('#') || key.contains('=') || key.trim() != key || !one_line(key) {
        return Err(format!("device {device}: {key:?} is not a valid parameter name"));
    }
    if !one_line(value) {
        return Err(format!("device {device}: the value of {key:?} has more than one line, which no agent can read"));
    }
    writeln!(stdin, "{key}={}", quote_stdin_value(value)).expect("writing to a String cannot fail");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use config::{ActionOptions, DeviceId};

    fn device(params: &[(&str, &str)]) -> Device {
        let alpha = NodeId::new("alpha").unwrap();
        Device {
            params: params.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect(),
            plugs: [(alpha, "outlet 3".to_owned())].into(),
            ..Device::new(DeviceId::new("bmc").unwrap(), "fence_ipmilan")
        }
    }

    fn stdin(params: &[(&str, &str)]) -> Result<String, String> {
        let alpha = NodeId::new("alpha").unwrap();
        action_invocation(&device(params), None, &alpha, Command::Off, &[]).map(|invocation| invocation.stdin.unwrap())
    }

    fn failure(stderr: &str, exit: Exit) -> String {
        let finished =
            InvocationResult { exit, stdout: String::new(), stderr: stderr.to_owned(), elapsed: Duration::ZERO };
        action_result(&device(&[("passwd", "hunter2")]), Command::Off, &finished, &["/usr/sbin".into()]).unwrap_err()
    }

    #[test]
    fn everything_goes_through_standard_input() {
        let bmc = device(&[("ip", "10.0.0.1"), ("password", "hunter2"), ("action", "monitor")]);
        let invocation =
            action_invocation(&bmc, None, &NodeId::new("alpha").unwrap(), Command::Reboot, &["/usr/sbin".into()])
                .unwrap();
        assert_eq!(
            invocation.stdin.as_deref(),
            Some("action=reboot\nnodename=alpha\nplug=outlet 3\nip=10.0.0.1\npassword=hunter2\n")
        );
        assert!(invocation.args.is_empty());
        assert_eq!(invocation.env, [("PCMK_service".to_owned(), "pacemaker-fenced".to_owned())].into());
        assert_eq!((invocation.program, invocation.search), ("fence_ipmilan".into(), vec!["/usr/sbin".into()]));
    }

    #[test]
    fn an_invocation_can_be_logged_without_its_secrets() {
        let bmc = device(&[("password", "hunter2")]);
        let invocation = action_invocation(&bmc, None, &NodeId::new("alpha").unwrap(), Command::Off, &[]).unwrap();
        assert!(!format!("{invocation:?}").contains("hunter2"));
    }

    #[test]
    fn a_plug_in_the_parameters_is_the_plug() {
        assert_eq!(stdin(&[("port", "7")]).unwrap(), "action=off\nnodename=alpha\nport=7\n");
    }

    #[test]
    fn values_survive_the_agents_way_of_reading() {
        let text = stdin(&[("a", " x "), ("b", "\"y\""), ("c", "p=q#\"r"), ("d", "")]).unwrap();
        assert!(text.ends_with("a=\" x \"\nb=\"\"y\"\"\nc=p=q#\"r\nd=\n"), "{text}");
    }

    #[test]
    fn what_would_be_another_line_is_refused_without_telling_the_value() {
        for (key, value) in [("password", "a\naction=on"), ("password", "a\r"), ("a\nb", ""), ("a=b", ""), ("#a", "")] {
            let refusal = stdin(&[(key, value)]).unwrap_err();
            assert!(refusal.starts_with("device bmc: ") && !refusal.contains("action=on"), "{refusal}");
        }
    }

    #[test]
    fn actions_have_their_own_word_and_time() {
        let call = Some("poweroff".to_owned());
        let off = ActionOptions { call, timeout: Some(Duration::from_secs(300)), retries: 0 };
        let azure = Device { actions: [(Command::Off, off)].into(), ..device(&[]) };
        let ask =
            |command: Command| action_invocation(&azure, None, &NodeId::new("alpha").unwrap(), command, &[]).unwrap();
        assert!(ask(Command::Off).stdin.unwrap().starts_with("action=poweroff\n"));
        assert_eq!(ask(Command::Off).timeout, Duration::from_secs(300));
        assert_eq!(ask(Command::On).timeout, azure.timeout);
    }

    #[test]
    fn the_plug_has_the_name_that_the_agent_knows() {
        let message = |device: &Device, parameters: &str| {
            let text = format!("<resource-agent name=\"x\"><parameters>{parameters}</parameters></resource-agent>");
            let description = Description::from_metadata(&resource_agents::Metadata::parse(&text).unwrap());
            let alpha = NodeId::new("alpha").unwrap();
            action_invocation(device, Some(&description), &alpha, Command::Off, &[]).unwrap().stdin.unwrap()
        };
        let (port, both) = ("<parameter name=\"port\"/>", "<parameter name=\"port\"/><parameter name=\"plug\"/>");
        assert!(message(&device(&[]), port).ends_with("\nport=outlet 3\n"));
        assert!(message(&device(&[]), both).ends_with("\nplug=outlet 3\n"));
        let named = |name: &str| Device { plug_parameter: Some(name.to_owned()), ..device(&[]) };
        assert!(message(&named("domain"), both).ends_with("\ndomain=outlet 3\n"));
        assert!(message(&named(NO_PLUG), both).ends_with("nodename=alpha\n"));
    }

    #[test]
    fn parameters_that_an_agent_rejects_are_reported_once() {
        let stderr = "ERROR:root:Failed: You have to enter fence address\n\n2026-12-22 00:12:28,479 ERROR: Failed: You have \
                      to enter fence address\nERROR:root:validate-all failed\n";
        let finished = |code| InvocationResult {
            exit: Exit::Code(code),
            stdout: String::new(),
            stderr: stderr.to_owned(),
            elapsed: Duration::ZERO,
        };
        assert_eq!(parameter_errors(&device(&[]), &finished(1)), ["You have to enter fence address"]);
        assert_eq!(parameter_errors(&device(&[]), &finished(0)), [""; 0]);
    }

    #[test]
    fn a_node_without_a_plug_is_refused() {
        let beta = NodeId::new("beta").unwrap();
        assert_eq!(
            action_invocation(&device(&[]), None, &beta, Command::Off, &[]).unwrap_err(),
            "device bmc does not cover beta"
        );
    }

    #[test]
    fn failures_are_reported_without_secrets() {
        let words = "WARNING: Parse error: Ignoring unknown option 'passwd=hunter2'\n";
        assert_eq!(
            failure(words, Exit::Code(1)),
            "bmc off: WARNING: Parse error: Ignoring unknown option 'passwd=***'"
        );
        assert_eq!(failure("", Exit::Code(1)), "bmc off: fence_ipmilan failed: exit code 1, no error message");
        assert!(failure("", Exit::TimedOut).contains("did not finish within 60s"));
        let missing = failure("", Exit::NotStarted(StartError::Missing("x".into())));
        assert_eq!(missing, "bmc off: fence agent fence_ipmilan is not installed on this node; searched /usr/sbin");
    }
}
