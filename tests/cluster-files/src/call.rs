//! Recorded calls of agents, and the services that really run.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Action of an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Action {
    /// Starts the service.
    Start,
    /// Stops the service.
    Stop,
    /// Checks the service.
    Monitor,
    /// Promotes the instance.
    Promote,
    /// Demotes the instance.
    Demote,
    /// Notifies the instance of changes to others.
    Notify,
    /// Prepares a live migration on the node that runs the service.
    MigrateTo,
    /// Takes over the running service from another node.
    MigrateFrom,
    /// Passes new parameters to the running service.
    Reload,
}

impl Action {
    /// All actions.
    const ALL: [Action; 9] = [
        Action::Start,
        Action::Stop,
        Action::Monitor,
        Action::Promote,
        Action::Demote,
        Action::Notify,
        Action::MigrateTo,
        Action::MigrateFrom,
        Action::Reload,
    ];

    /// Returns the name of the operation in a cluster file.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Action::Start => "start",
            Action::Stop => "stop",
            Action::Monitor => "monitor",
            Action::Promote => "promote",
            Action::Demote => "demote",
            Action::Notify => "notify",
            Action::MigrateTo => "migrate_to",
            Action::MigrateFrom => "migrate_from",
            Action::Reload => "reload-agent",
        }
    }

    /// Returns the action with this name.
    #[must_use]
    pub fn parse(name: &str) -> Option<Action> {
        Action::ALL.into_iter().find(|action| action.as_str() == name)
    }
}

/// Call of an agent, as the agent saw it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Call {
    /// Service and node.
    pub place: Place,
    /// Name of the resource that the agent received.
    pub resource: String,
    /// Action that the agent performs.
    pub action: Action,
    /// Interval in milliseconds; 0 for a single call, `None` if the agent does not get it.
    pub interval_ms: Option<u64>,
    /// Timeout in milliseconds; `None` if it is not known.
    pub timeout_ms: Option<u64>,
    /// Parameters of the agent.
    pub params: BTreeMap<String, String>,
    /// Node from which the service migrates, for [`Action::MigrateFrom`].
    pub source: Option<String>,
    /// Start of the call, in milliseconds.
    pub began_ms: u64,
    /// End of the call, in milliseconds; `None` if it runs or if its end is not known.
    pub ended_ms: Option<u64>,
    /// The running instance, if there was one when the call began.
    pub found: Option<Instance>,
    /// All other running instances at that time; `None` if they are not known.
    pub others: Option<Vec<Instance>>,
}

/// Instance of a service on a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place {
    /// Id of the service ([`crate::Service::id`]).
    pub service: String,
    /// Number of a globally unique instance; 0 for others.
    pub number: u32,
    /// Name of the node.
    pub node: String,
}

/// Service that really runs on a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Instance {
    /// Service and node.
    pub place: Place,
    /// Parameters with which the service was started or reloaded.
    pub params: BTreeMap<String, String>,
    /// `true` if the instance is promoted.
    pub promoted: bool,
}

/// Parameter that [`Action::Reload`] can change.
pub(crate) const RELOADABLE: &str = "size";

/// Prefix of a parameter's environment variable, and of values from the cluster.
const PARAMETER: &str = "OCF_RESKEY_";
const FROM_CLUSTER: &str = "CRM_meta_";

/// Variables that the daemon and shells set for every program.
const USUAL: [&str; 8] = ["HA_SBIN_DIR", "LANG", "OLDPWD", "PATH", "PWD", "SHLVL", "XDG_SESSION_CLASS", "_"];

impl Call {
    /// Reads a call from the last argument and the environment of an agent. Returns `None` if the call is for another
    /// agent.
    #[must_use]
    pub fn read(argument: &str, env: &BTreeMap<String, String>, began_ms: u64) -> Option<Call> {
        let from_cluster = |name: &str| env.get(&format!("{PARAMETER}{FROM_CLUSTER}{name}"));
        let of_script = env.get("OCF_RESOURCE_INSTANCE");
        let own = |name: &String| match (&of_script, name.strip_prefix(PARAMETER)) {
            (Some(_), name) => {
                name.filter(|name| !name.starts_with(FROM_CLUSTER) && *name != "crm_feature_set").map(str::to_owned)
            }
            (None, _) if name.starts_with("PACELINE_") || USUAL.contains(&name.as_str()) => None,
            (None, _) => Some(name.clone()),
        };
        let params: BTreeMap<String, String> =
            env.iter().filter_map(|(name, value)| Some((own(name)?, value.clone()))).collect();
        let number = from_cluster("clone").filter(|_| from_cluster("globally_unique").is_some_and(|it| it == "true"));
        let place = Place {
            service: params.get("id").cloned().unwrap_or_default(),
            number: number.and_then(|number| number.parse().ok()).unwrap_or_default(),
            node: from_cluster("on_node").or_else(|| env.get("PACELINE_NODE"))?.clone(),
        };
        let milliseconds = |name| from_cluster(name).and_then(|value| value.parse().ok());
        Some(Call {
            place,
            resource: of_script.or_else(|| env.get("PACELINE_RESOURCE"))?.clone(),
            action: if argument == "check" { Action::Monitor } else { Action::parse(argument)? },
            interval_ms: milliseconds("interval"),
            timeout_ms: milliseconds("timeout"),
            params,
            source: from_cluster("migrate_source").cloned(),
            began_ms,
            ended_ms: None,
            found: None,
            others: None,
        })
    }

    /// Adds the services that run when the call begins.
    pub fn find(&mut self, running: &[Instance]) {
        let (found, others): (Vec<Instance>, _) = running.iter().cloned().partition(|it| it.place == self.place);
        (self.found, self.others) = (found.into_iter().next(), Some(others));
    }

    /// Returns `true` if the call stops, starts, promotes, demotes or migrates a service. A stop where nothing runs
    /// does not.
    #[must_use]
    pub fn is_change(&self) -> bool {
        let promoted = self.found.as_ref().is_some_and(|instance| instance.promoted);
        match self.action {
            Action::Start | Action::MigrateFrom => self.found.is_none(),
            Action::Stop | Action::MigrateTo => self.found.is_some(),
            Action::Promote => !promoted,
            Action::Demote => promoted,
            Action::Monitor | Action::Notify | Action::Reload => false,
        }
    }

    /// Returns a description for messages, such as `start of web on alpha`.
    #[must_use]
    pub fn describe(&self) -> String {
        let interval = self.interval_ms.filter(|interval| *interval > 0);
        let interval = interval.map(|interval| format!(" ({interval} ms)")).unwrap_or_default();
        format!("{}{interval} of {} on {}", self.action.as_str(), self.resource, self.place.node)
    }
}

/// Applies the effect of a finished call to the services that run.
pub fn apply(call: &Call, running: &mut Vec<Instance>) {
    let at = running.iter().position(|instance| instance.place == call.place);
    match (call.action, at) {
        (Action::Start, None) => {
            running.push(Instance { place: call.place.clone(), params: call.params.clone(), promoted: false });
        }
        (Action::Stop, Some(at)) => drop(running.remove(at)),
        (Action::MigrateFrom, None) => {
            let source = call.source.iter().map(|node| Place { node: node.clone(), ..call.place.clone() }).next();
            let instance = running.iter_mut().find(|instance| Some(&instance.place) == source.as_ref());
            instance.into_iter().for_each(|instance| instance.place = call.place.clone());
        }
        (Action::Promote, Some(at)) => running[at].promoted = true,
        (Action::Demote, Some(at)) => running[at].promoted = false,
        (Action::Reload, Some(at)) => {
            running[at].params.remove(RELOADABLE);
            running[at].params.extend(call.params.get(RELOADABLE).map(|value| (RELOADABLE.to_owned(), value.clone())));
        }
        _ => {}
    }
}

/// Returns the OCF exit code of a call that did not fail.
#[must_use]
pub fn exit_code(call: &Call, running: &[Instance]) -> i32 {
    match (call.action, running.iter().find(|instance| instance.place == call.place)) {
        (Action::Monitor, None) => 7,
        (Action::Monitor, Some(instance)) if instance.promoted => 8,
        (Action::Promote | Action::MigrateTo | Action::MigrateFrom | Action::Reload, None) => 1,
        _ => 0,
    }
}
