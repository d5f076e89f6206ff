//! Runs OCF agents: their path, their argument, and the environment that OCF 1.1 and the scripts of the resource-agents
//! collection expect.

use crate::invocation::{ExitCodes, Invocation, LeftoverPolicy};
use crate::operation::Operation;
use crate::reason::EXIT_REASON_PREFIX;
use config::OperationName;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Feature set of Pacemaker, which scripts check with `ocf_version_cmp`. The environment follows this version.
const FEATURE_SET: &str = "3.19.0";

/// Prefix for values from the cluster, after `OCF_RESKEY_`.
const META_PREFIX: &str = "CRM_meta_";

/// Name of the parameter and of the environment variable for the depth of a monitor (OCF levels 0, 10, 20).
const CHECK_LEVEL: &str = "OCF_CHECK_LEVEL";

/// Exit codes of a successful stop: success, and "not running".
const STOPPED: ExitCodes = &[0..=0, 7..=7];

/// Exit code of a monitor that finds the service stopped.
pub(crate) const NOT_RUNNING: ExitCodes = &[7..=7];

/// Timeout for printing metadata.
const META_DATA_TIMEOUT: Duration = Duration::from_secs(30);

/// Action with which an agent checks its parameters.
pub const VALIDATE_ALL: &str = "validate-all";

/// Timeout for [`VALIDATE_ALL`]. An operator waits for it.
const VALIDATE_TIMEOUT: Duration = Duration::from_secs(15);

/// Program that contains the agents of the [built-in kinds](config::BUILT_IN).
pub const OWN_PROGRAM: &str = "paceline";

/// First argument of that program for these agents. Their name and the action follow.
pub const OWN_COMMAND: &str = "resource-agent";

/// First argument of that program for a job with a snapshot. The volume and the command follow.
pub const SNAPSHOT_COMMAND: &str = "with-snapshot";

/// First argument of that program to delete the copies of a volume on this host. Its name follows.
pub const PURGE_COMMAND: &str = "purge-volume";

/// Returns the path of an OCF agent; `None` if it is part of [`OWN_PROGRAM`].
#[must_use]
pub fn script_path(ocf_root: &Path, provider: &str, kind: &str) -> Option<PathBuf> {
    config::BuiltIn::of_ocf(provider, kind).is_none().then(|| ocf_root.join("resource.d").join(provider).join(kind))
}

/// Returns the invocation that performs `operation` with the agent `ocf:PROVIDER:KIND`.
///
/// # Errors
/// Fails if the agent's name would lead out of its directory, or if a parameter cannot be passed to a program (a name
/// with `=`, or a NUL character).
pub fn invocation(ocf_root: &Path, provider: &str, kind: &str, operation: &Operation) -> Result<Invocation, String> {
    if [provider, kind].iter().any(|part| part.is_empty() || part.starts_with('.') || part.contains(['/', '\0'])) {
        return Err(format!("ocf:{provider}:{kind} is not a valid agent name"));
    }
    let mut env = base_environment(ocf_root, provider, kind, operation.resource.as_str());
    for (name, value) in operation.params.iter().chain(&operation.meta) {
        if name.is_empty() || name.contains(['=', '\0']) || value.contains('\0') {
            return Err(format!("parameter {name:?} of {} has an invalid name or a NUL character", operation.resource));
        }
    }
    // Parameters cannot override values from the cluster.
    let own = operation.params.iter().filter(|(name, _)| !name.starts_with(META_PREFIX) && *name != CHECK_LEVEL);
    env.extend(own.map(|(name, value)| (format!("OCF_RESKEY_{name}"), value.clone())));
    let passed = operation.meta.iter();
    env.extend(
        passed.map(|(name, value)| (format!("OCF_RESKEY_{META_PREFIX}{}", name.replace('-', "_")), value.clone())),
    );
    let interval = operation.interval.unwrap_or_default();
    let node = operation.node.as_str();
    for (name, value) in [
        ("OCF_RESKEY_crm_feature_set", FEATURE_SET.to_owned()),
        ("OCF_RESKEY_CRM_meta_name", operation.name.as_str().to_owned()),
        ("OCF_RESKEY_CRM_meta_timeout", operation.timeout.as_millis().to_string()),
        ("OCF_RESKEY_CRM_meta_interval", interval.as_millis().to_string()),
        ("OCF_RESKEY_CRM_meta_on_node", node.to_owned()),
        ("OCF_RESKEY_CRM_meta_on_node_uuid", node.to_owned()),
    ] {
        env.insert(name.to_owned(), value);
    }
    if operation.name == OperationName::Monitor {
        let level = operation.params.get(CHECK_LEVEL).map_or("0", String::as_str);
        env.insert(CHECK_LEVEL.to_owned(), level.to_owned());
    }
    let invocation = agent_invocation((ocf_root, provider, kind), operation.name.as_str(), env, operation.timeout);
    Ok(Invocation { lasting: leftover_policy(operation), ..invocation })
}

/// Returns the invocation with which an agent checks the parameters of `start`, and what they need on this host.
///
/// # Errors
/// The same as for [`invocation`].
pub fn validate_invocation(
    ocf_root: &Path,
    provider: &str,
    kind: &str,
    start: &Operation,
) -> Result<Invocation, String> {
    let Invocation { mut env, .. } = invocation(ocf_root, provider, kind, start)?;
    env.insert("OCF_RESKEY_CRM_meta_name".to_owned(), VALIDATE_ALL.to_owned());
    // In OCF 1.1, this level includes the checks of the host.
    env.insert(CHECK_LEVEL.to_owned(), "10".to_owned());
    Ok(agent_invocation((ocf_root, provider, kind), VALIDATE_ALL, env, VALIDATE_TIMEOUT))
}

/// Returns the policy for processes that an agent leaves running. Some agents start their server only when they promote
/// it, or restart it when they demote it.
fn leftover_policy(operation: &Operation) -> LeftoverPolicy {
    match operation.name {
        OperationName::Start
        | OperationName::MigrateFrom
        | OperationName::Promote
        | OperationName::Demote
        | OperationName::Reload => LeftoverPolicy::Kept(operation.resource.clone()),
        OperationName::Stop => LeftoverPolicy::Ended(operation.resource.clone(), STOPPED),
        // A stop follows a failed recurring monitor anyway.
        OperationName::Monitor if operation.interval.is_none() => {
            LeftoverPolicy::Checked(operation.resource.clone(), NOT_RUNNING)
        }
        OperationName::Monitor => LeftoverPolicy::Followed(operation.resource.clone(), operation.pid_file()),
        OperationName::Notify | OperationName::MigrateTo => LeftoverPolicy::Free,
    }
}

/// Returns the invocation that prints the metadata of an agent, for [`crate::Metadata::parse`].
#[must_use]
pub fn meta_data_invocation(ocf_root: &Path, provider: &str, kind: &str) -> Invocation {
    agent_invocation(
        (ocf_root, provider, kind),
        "meta-data",
        base_environment(ocf_root, provider, kind, "meta-data"),
        META_DATA_TIMEOUT,
    )
}

fn agent_invocation(
    (ocf_root, provider, kind): (&Path, &str, &str),
    action: &str,
    env: BTreeMap<String, String>,
    timeout: Duration,
) -> Invocation {
    let (program, arguments) = match script_path(ocf_root, provider, kind) {
        Some(script) => (script, vec![action]),
        None => (OWN_PROGRAM.into(), vec![OWN_COMMAND, kind, action]),
    };
    Invocation { env, ..Invocation::new(program, arguments.into_iter().map(str::to_owned).collect(), timeout) }
}

fn base_environment(ocf_root: &Path, provider: &str, kind: &str, instance: &str) -> BTreeMap<String, String> {
    [
        ("OCF_ROOT", ocf_root.to_string_lossy().into_owned()),
        ("OCF_RA_VERSION_MAJOR", "1".to_owned()),
        ("OCF_RA_VERSION_MINOR", "1".to_owned()),
        ("OCF_RESOURCE_INSTANCE", instance.to_owned()),
        ("OCF_RESOURCE_TYPE", kind.to_owned()),
        ("OCF_RESOURCE_PROVIDER", provider.to_owned()),
        ("OCF_EXIT_REASON_PREFIX", EXIT_REASON_PREFIX.to_owned()),
        // Facility for log messages of scripts, and the switch for their debug messages.
        ("HA_LOGFACILITY", "daemon".to_owned()),
        ("HA_logfacility", "daemon".to_owned()),
        ("HA_debug", "0".to_owned()),
    ]
    .map(|(name, value)| (name.to_owned(), value))
    .into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Outcome;
    use config::{AgentRef, NodeId, ResourceId};

    fn operation(name: OperationName, interval: Option<Duration>, params: &[(&str, &str)]) -> Operation {
        Operation {
            resource: ResourceId::new("address").unwrap(),
            agent: AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "IPaddr2".to_owned() },
            name,
            interval,
            timeout: Duration::from_secs(20),
            params: params.iter().map(|(n, v)| ((*n).to_owned(), (*v).to_owned())).collect(),
            node: NodeId::new("alpha").unwrap(),
            expect: Outcome::Ok,
            is_recovery: false,
            last_seen: Default::default(),
            stop_policy: Default::default(),
            tolerated_failures: None,
            check: None,
            extra_run: None,
            meta: BTreeMap::new(),
        }
    }

    #[test]
    fn the_environment_is_the_contract() {
        let monitor = operation(OperationName::Monitor, Some(Duration::from_millis(1500)), &[("ip", "10.0.0.1")]);
        let invocation = invocation(Path::new("/usr/lib/ocf"), "heartbeat", "IPaddr2", &monitor).unwrap();
        assert_eq!(invocation.program, Path::new("/usr/lib/ocf/resource.d/heartbeat/IPaddr2"));
        assert_eq!(invocation.args, ["monitor"]);
        for (name, value) in [
            ("OCF_ROOT", "/usr/lib/ocf"),
            ("OCF_RA_VERSION_MAJOR", "1"),
            ("OCF_RA_VERSION_MINOR", "1"),
            ("OCF_RESOURCE_INSTANCE", "address"),
            ("OCF_RESOURCE_TYPE", "IPaddr2"),
            ("OCF_RESOURCE_PROVIDER", "heartbeat"),
            ("OCF_EXIT_REASON_PREFIX", "ocf-exit-reason:"),
            ("OCF_CHECK_LEVEL", "0"),
            ("OCF_RESKEY_ip", "10.0.0.1"),
            ("OCF_RESKEY_CRM_meta_timeout", "20000"),
            ("OCF_RESKEY_CRM_meta_interval", "1500"),
            ("OCF_RESKEY_CRM_meta_name", "monitor"),
            ("OCF_RESKEY_CRM_meta_on_node", "alpha"),
        ] {
            assert_eq!(invocation.env.get(name).map(String::as_str), Some(value), "{name}");
        }
    }

    #[test]
    fn a_parameter_cannot_pretend_to_be_the_cluster() {
        let params =
            [("CRM_meta_on_node", "elsewhere"), ("CRM_meta_clone_max", "9"), ("CRM_meta_globally_unique", "1")];
        let mut start = operation(OperationName::Start, None, &params);
        start.meta = [("clone-max", "3"), ("timeout", "1"), ("on_node", "nowhere")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .into();
        let invocation = invocation(Path::new("/o"), "p", "t", &start).unwrap();
        for (name, value) in [("on_node", Some("alpha")), ("timeout", Some("20000")), ("clone_max", Some("3"))] {
            assert_eq!(invocation.env.get(&format!("OCF_RESKEY_CRM_meta_{name}")).map(String::as_str), value, "{name}");
        }
        assert!(!invocation.env.contains_key("OCF_RESKEY_CRM_meta_globally_unique"), "the cluster does not set it");
        assert!(!invocation.env.contains_key("OCF_CHECK_LEVEL"));
    }

    #[test]
    fn how_deep_a_monitor_looks_is_no_parameter_of_the_agent() {
        let deep = operation(OperationName::Monitor, None, &[("ip", "10.0.0.1"), ("OCF_CHECK_LEVEL", "20")]);
        let invocation = invocation(Path::new("/o"), "p", "t", &deep).unwrap();
        assert_eq!(invocation.env["OCF_CHECK_LEVEL"], "20");
        assert!(!invocation.env.contains_key("OCF_RESKEY_OCF_CHECK_LEVEL"));
    }

    #[test]
    fn what_no_program_can_receive_is_refused() {
        for bad in [("a=b", "v"), ("", "v"), ("a", "v\0w")] {
            let start = operation(OperationName::Start, None, &[bad]);
            assert!(invocation(Path::new("/o"), "p", "t", &start).is_err(), "{bad:?}");
        }
        let start = operation(OperationName::Start, None, &[]);
        for (provider, kind) in [("..", "sh"), ("p", "../../../bin/sh"), ("p", ""), ("p", ".ocf-shellfuncs")] {
            assert!(invocation(Path::new("/o"), provider, kind, &start).is_err(), "{provider}:{kind}");
        }
    }
}
