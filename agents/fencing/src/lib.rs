//! `paceline fence-agent NAME`: the built-in fence agents. Each call runs as a process, like those of other fence
//! agents, so that a crash or hang does not affect the daemon.

mod ipmi;
mod power;
mod redfish;
pub mod sbd;
pub mod tls;
mod watchdog;

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::time::Duration;

/// Maximum size of the parameters, in bytes.
const MAX_INPUT: u64 = 64 * 1024;

/// Result of an agent: exit status, standard output, standard error.
pub type AgentResult = (u8, String, String);

/// Runs the agent `name` with the parameters on standard input; returns the exit status.
pub fn run(name: &str) -> u8 {
    match name {
        "ipmi" => serve(power::run_action::<ipmi::Ipmi>),
        "redfish" => serve(power::run_action::<redfish::Redfish>),
        "sbd" => serve(sbd::run_action),
        fencing::sbd::disk::PROGRAM => sbd::disk::run_disk_process(),
        "watchdog" => serve(watchdog::run_action),
        other => serve(|_| Err(format!("unknown fence agent {other:?}"))),
    }
}

/// Reads parameters from standard input, calls `answer` and prints its output; returns the exit status.
pub fn serve(answer: impl FnOnce(&BTreeMap<String, &str>) -> Result<AgentResult, String>) -> u8 {
    let mut input = String::new();
    let _ = std::io::stdin().take(MAX_INPUT).read_to_string(&mut input);
    let (status, out, err) = call_agent(answer, &input);
    let _ = std::io::stdout().write_all(out.as_bytes());
    if !err.is_empty() {
        let _ = writeln!(std::io::stderr(), "{err}");
    }
    status
}

/// Calls `answer` with the parameters in `input`. An error becomes exit status 1.
pub fn call_agent(
    answer: impl FnOnce(&BTreeMap<String, &str>) -> Result<AgentResult, String>,
    input: &str,
) -> AgentResult {
    answer(&parameters(input)).unwrap_or_else(|why| (1, String::new(), why))
}

/// Parses `name=value` lines. `_` and `-` are the same in names, and the last of several equal names applies. Quotation
/// marks around a value keep its spaces.
pub(crate) fn parameters(input: &str) -> BTreeMap<String, &str> {
    let lines = input.lines().map(str::trim).filter(|line| !line.starts_with('#'));
    let pairs = lines.filter_map(|line| line.split_once('='));
    pairs
        .map(|(name, value)| {
            let value = value.trim();
            let quoted = value.strip_prefix('"').and_then(|value| value.strip_suffix('"'));
            (name.trim().replace('_', "-"), quoted.unwrap_or(value))
        })
        .collect()
}

/// Returns the first of these parameters that has a value.
fn first_value<'i>(given: &BTreeMap<String, &'i str>, names: &[&str]) -> Option<&'i str> {
    names.iter().filter_map(|name| given.get(*name)).copied().find(|value| !value.is_empty())
}

/// Returns a parameter in seconds, or `standard` if it is not set.
fn parse_seconds(given: &BTreeMap<String, &str>, name: &str, standard: u32) -> Result<Duration, String> {
    let seconds = first_value(given, &[name]).map_or(Ok(standard), str::parse);
    seconds
        .map(u64::from)
        .map(Duration::from_secs)
        .map_err(|_| format!("{} is not a number of seconds", name.replace('-', "_")))
}

/// Completes metadata that ends with its last parameter. These agents need no `on` when a node joins.
pub fn with_actions(start: &str, actions: &[&str]) -> String {
    let automatic = |name: &str| if name == "on" { " automatic=\"0\"" } else { "" };
    let actions: String =
        actions.iter().map(|it| ["    <action name=\"", it, "\"", automatic(it), "/>\n"].concat()).collect();
    format!("{start}\n  </parameters>\n  <actions>\n{actions}  </actions>\n</resource-agent>\n")
}

#[cfg(test)]
mod tests {
    use super::parameters;

    #[test]
    fn reads_parameters_as_fence_agents_do() {
        let given =
            parameters("# comment\naction=off\n plug = alpha \nsocket_dir=/x=y\nrubbish\npassword=\" a \"\nq=\"\n");
        assert_eq!(given["action"], "off");
        assert_eq!(given["plug"], "alpha");
        assert_eq!(given["socket-dir"], "/x=y");
        assert_eq!(given["password"], " a ");
        assert_eq!(given["q"], "\"");
        assert_eq!(given.len(), 5);
    }
}
