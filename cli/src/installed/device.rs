//! Checks the fence devices of a cluster file with their agents, without connecting to any device.

use super::{AgentCheck, Source, fence_directories, new_warning};
use config::{Config, Device, NodeId, Problem, Severity, WATCHDOG, nearest_name};
use fencing::{Description, agent};
use resource_agents::metadata::AgentParameter;
use resource_agents::{Invocation, Metadata};
use resource_agents_io::scan;
use std::collections::BTreeMap;
use std::ops::Range;
use std::thread;
use toml_edit::TableLike;

/// Maximum number of devices checked at the same time.
const MAX_PARALLEL: usize = 8;

/// Parameters that the cluster itself passes to each agent.
const CLUSTER_PARAMETERS: [&str; 4] = ["action", "nodename", "plug", "port"];

/// Problem of a fence device in the cluster file.
struct DeviceFault {
    /// Parameter with the problem, if it is about a single one.
    parameter: Option<String>,
    severity: Severity,
    message: String,
    hint: String,
}

/// Returns all problems. Devices that are the same in `before` are not checked.
pub(super) fn check_devices(
    source: &Source,
    config: &Config,
    before: Option<&Config>,
    depth: AgentCheck,
) -> Vec<Problem> {
    let installed = scan::fence_agents(&fence_directories()).unwrap_or_default();
    let is_known = |device: &Device| before.and_then(|old| old.devices.get(&device.name)) == Some(device);
    let is_asked = |device: &&Device| {
        ![WATCHDOG, sandbox::fence::AGENT_NAME].contains(&device.agent.as_str()) && !is_known(device)
    };
    let devices: Vec<&Device> = config.devices.values().filter(is_asked).collect();
    let mut found = Vec::new();
    for some in devices.chunks(MAX_PARALLEL) {
        let answers = thread::scope(|scope| {
            let asked: Vec<_> =
                some.iter().map(|device| scope.spawn(|| find_faults(device, config, &installed, depth))).collect();
            asked.into_iter().map(|asked| asked.join().expect("a panic ends the program")).collect::<Vec<_>>()
        });
        for (device, faults) in some.iter().zip(answers) {
            found.extend(faults.into_iter().filter_map(|fault| to_problem(source, device, fault)));
        }
    }
    found
}

fn to_problem(source: &Source, device: &Device, fault: DeviceFault) -> Option<Problem> {
    let table = source.table("fencing", device.name.as_str())?;
    let span = fault
        .parameter
        .as_deref()
        .and_then(|name| parameter_span(table, name))
        .or_else(|| table.get("agent")?.span())?;
    let problem = new_warning(&source.text, span, format!("`{}`: {}", device.name, fault.message), &fault.hint);
    Some(Problem { severity: fault.severity, ..problem })
}

fn parameter_span(table: &dyn TableLike, parameter: &str) -> Option<Range<usize>> {
    table.get("params")?.as_table_like()?.get_key_value(parameter)?.0.span()
}

fn find_faults(device: &Device, config: &Config, installed: &[String], depth: AgentCheck) -> Vec<DeviceFault> {
    let name = &device.agent;
    let directories = fence_directories();
    if !agent::BUILTIN_AGENTS.contains(&name.as_str()) && !installed.contains(name) {
        // The agent may be installed on other nodes only. Warn only if the name looks like a typing error.
        let near = nearest_name(name, installed.iter().map(String::as_str));
        let fault = near.map(|near| DeviceFault {
            parameter: None,
            severity: Severity::Warning,
            message: format!("fence agent {name} is not installed on this host"),
            hint: format!("did you mean \"{near}\"?"),
        });
        return fault.into_iter().collect();
    }
    let Ok(metadata) = scan::read_metadata_blocking(agent::metadata_invocation(name, &directories)) else {
        return Vec::new();
    };
    let hint = format!("see: paceline agent describe {name}; to skip this check when you apply it, add --force");
    let fault = |severity, message: String| DeviceFault { parameter: None, severity, message, hint: hint.clone() };
    let mut faults = invalid_parameters(device, &metadata, &hint);
    let description = Description::from_metadata(&metadata);
    let unfences = |it: &Device| it.agent == *name && description.automatic_on.is_some();
    let lock_out = device.plugs.keys().find_map(|node| config.lock_out_problem(node, &device.name, unfences));
    faults.extend(
        lock_out.map(|why| DeviceFault {
            hint: "see docs/stacks/shared-disk.md".to_owned(),
            ..fault(Severity::Error, why)
        }),
    );
    let Some(node) = device.plugs.keys().next().filter(|_| description.can_validate) else {
        faults.extend(missing_parameters(device, &metadata).map(|message| fault(Severity::Error, message)));
        return faults;
    };
    let objections = match depth {
        // Only the members have these values. They test the device before a file is applied.
        _ if config::secrets_named(device.params.values()).next().is_some() => Vec::new(),
        // The agent would repeat an error that its metadata shows.
        AgentCheck::Parameters if faults.iter().all(|fault| fault.severity != Severity::Error) => {
            validation_errors(device, &description, node)
        }
        AgentCheck::Parameters | AgentCheck::Descriptions => Vec::new(),
    };
    if objections.is_empty() {
        // Some agents work without parameters that they call required; others do not check them.
        faults.extend(missing_parameters(device, &metadata).map(|message| fault(Severity::Warning, message)));
    }
    if !objections.is_empty() {
        faults.push(fault(Severity::Error, objections.join("; ")));
    }
    faults
}

/// Returns the errors that the agent reports when it validates the parameters.
fn validation_errors(device: &Device, description: &Description, node: &NodeId) -> Vec<String> {
    let run = |invocation: Invocation| scan::run_blocking(invocation).map_err(|error| error.to_string());
    let finished = agent::validate_invocation(device, description, node, &fence_directories()).and_then(run);
    finished.map_or_else(|why| vec![why], |finished| agent::parameter_errors(device, &finished))
}

/// Returns the parameters that are unknown to the agent, deprecated or invalid.
fn invalid_parameters(device: &Device, metadata: &Metadata, hint: &str) -> Vec<DeviceFault> {
    let same = |one: &str, other: &str| one.replace('-', "_") == other.replace('-', "_");
    let known = |name: &str| {
        let parameters = &metadata.parameters;
        metadata.parameter(name).or_else(|| parameters.iter().find(|parameter| same(&parameter.name, name)))
    };
    let newer = |name: &str| {
        let replaces = |newer: &&AgentParameter| newer.deprecated.is_none() && newer.obsoletes.as_deref() == Some(name);
        metadata.parameters.iter().find(replaces)
    };
    let mut faults = Vec::new();
    let mut params = BTreeMap::new();
    for (name, value) in device.params.iter().filter(|(name, _)| !CLUSTER_PARAMETERS.contains(&name.as_str())) {
        let parameter = known(name);
        // The built-in agents accept old names, so that only the name of the agent has to change.
        let is_old = parameter.is_none_or(|parameter| parameter.deprecated.is_some())
            && !agent::BUILTIN_AGENTS.contains(&device.agent.as_str());
        if let Some(newer) = newer(name).filter(|_| is_old) {
            faults.push(DeviceFault {
                parameter: Some(name.clone()),
                severity: Severity::Warning,
                message: format!("`{name}` is deprecated"),
                hint: format!("write `{}`", newer.name),
            });
        } else {
            params.insert(parameter.map_or(name, |parameter| &parameter.name).clone(), value.clone());
        }
    }
    let wrong = metadata.validate(&params).into_iter().filter(|fault| params.contains_key(&fault.parameter));
    faults.extend(wrong.map(|fault| DeviceFault {
        parameter: device.params.keys().find(|name| same(name, &fault.parameter)).cloned(),
        severity: Severity::Error,
        message: fault.message,
        hint: hint.to_owned(),
    }));
    faults
}

/// Returns an error message for each missing parameter that the agent calls required.
fn missing_parameters(device: &Device, metadata: &Metadata) -> impl Iterator<Item = String> {
    let is_missing = |name: &str| !device.params.contains_key(name) && !CLUSTER_PARAMETERS.contains(&name);
    let missing = metadata.validate(&device.params).into_iter().filter(|fault| is_missing(&fault.parameter));
    missing.map(|fault| fault.message).collect::<Vec<_>>().into_iter()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problems_of(params: &str) -> Vec<String> {
        problems(params, AgentCheck::Parameters)
    }

    fn problems(params: &str, depth: AgentCheck) -> Vec<String> {
        let text = format!(
            "cluster.name = \"t\"\nnodes.a.addresses = [\"h\"]\n[fencing.bmc]\nagent = \"fence_ipmilan\"\nnodes = [\"a\"]\n\
             params = {params}\n"
        );
        let config = config::parse_stored(&text).config.unwrap();
        let found = check_devices(&Source::new(&text), &config, None, depth);
        found.iter().map(|it| format!("{}:{} {}", it.line, it.column, it.message)).collect()
    }

    #[test]
    fn a_check_of_a_file_runs_nothing_from_it() {
        let dir = tempfile::tempdir().unwrap();
        let mark = dir.path().join("ran");
        let password = format!("${{command:touch {}; echo x}}", mark.display());
        let params = format!("{{ ip = \"10.9.9.9\", username = \"fence\", password = \"{password}\" }}");
        problems(&params, AgentCheck::Descriptions);
        assert!(!mark.exists());
        problems(&params, AgentCheck::Parameters);
        let is_installed = std::path::Path::new("/usr/sbin/fence_ipmilan").exists();
        assert_eq!(mark.exists(), is_installed, "`apply` needs the password, so the file above could have run");
    }

    #[test]
    fn a_fence_agent_is_asked_about_its_parameters() {
        if !std::path::Path::new("/usr/sbin/fence_ipmilan").exists() {
            return;
        }
        assert_eq!(problems_of("{ ip = \"10.9.9.9\", username = \"fence\", password = \"x\" }"), [""; 0]);
        assert_eq!(
            problems_of("{ username = \"fence\", password = \"x\" }"),
            ["4:9 `bmc`: You have to enter fence address"]
        );
        let wrong = problems_of("{ ip = \"10.9.9.9\", username = \"fence\", pasword = \"x\", power-wait = \"soon\" }");
        assert!(wrong[0].contains("fence_ipmilan has no parameter \"pasword\"; did you mean"), "{wrong:?}");
        assert!(wrong[1].contains("\"power_wait\" is \"soon\", but must be a duration"), "{wrong:?}");
        assert_eq!(
            problems_of("{ ipaddr = \"10.9.9.9\", username = \"fence\" }"),
            ["6:12 `bmc`: `ipaddr` is deprecated"]
        );
    }
}
