//! Roles of `[access]` that requests require, and the secrets hidden from users without full access.

use super::{ControlRequest, ControlResponse, RebootAction};
use crate::query::Query;
use crate::veil::without_output;
use crate::{Attribute, AttributeTarget, ConfigBase, OverrideEdit};
use config::{AccessRole, NodeId, is_private, is_secret, mask_line, mask_secrets};
use serde_json::Value;

/// Kind of requests that require the same role. `docs/access.md` lists all of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Right {
    /// Read the state and the configuration, without secrets, and preview changes.
    Read,
    /// Change where and when resources run.
    Manage,
    /// Read the logs of services and daemons, which may contain personal data.
    Logs,
    /// Change tickets, which can fence nodes or run a service at two sites.
    Tickets,
    /// Fence nodes, or confirm that they are off.
    Fence,
    /// Continue without the other nodes.
    ForceQuorum,
    /// Stop, restart, reboot and upgrade nodes.
    Leave,
    /// Change the cluster file and its secrets.
    Configure,
    /// Replace or revoke certificates.
    Keys,
    /// Run agents, and set the attributes that agents use. This decides which instances are promoted.
    Agents,
}

impl Right {
    /// All rights, lowest role first.
    pub const ALL: [Right; 10] = [
        Right::Read,
        Right::Manage,
        Right::Logs,
        Right::Tickets,
        Right::Fence,
        Right::ForceQuorum,
        Right::Leave,
        Right::Configure,
        Right::Keys,
        Right::Agents,
    ];

    /// Returns the lowest role that has this right.
    #[must_use]
    pub fn role(self) -> AccessRole {
        match self {
            Right::Read => AccessRole::Viewer,
            Right::Manage | Right::Logs => AccessRole::Operator,
            Right::Tickets
            | Right::Fence
            | Right::ForceQuorum
            | Right::Leave
            | Right::Configure
            | Right::Keys
            | Right::Agents => AccessRole::Admin,
        }
    }

    /// Returns the description for `docs/access.md`.
    #[must_use]
    pub fn description(self) -> &'static str {
        match self {
            Right::Read => "see everything except secrets and logs, and preview changes",
            Right::Manage => {
                "move, restart, enable and disable resources, run jobs, clean up failures, put nodes in standby or maintenance mode"
            }
            Right::Logs => "read the logs of services and daemons",
            Right::Tickets => "grant, revoke, activate and suspend tickets",
            Right::Fence => "fence nodes, and confirm that they are off",
            Right::ForceQuorum => "force quorum",
            Right::Leave => "stop, restart, reboot and upgrade nodes",
            Right::Configure => "change the cluster file, and set, delete and back up secrets",
            Right::Keys => "replace and revoke certificates",
            Right::Agents => "set attributes, and run agents for a test",
        }
    }
}

impl ControlRequest {
    /// Returns the right that this request requires.
    #[must_use]
    pub fn required_right(&self) -> Right {
        match self {
            ControlRequest::DryRun { of } => match of.required_right() {
                Right::Manage | Right::Tickets | Right::Fence | Right::Leave => Right::Read,
                // These could test guesses of secrets, or send large files.
                right => right,
            },
            ControlRequest::Status
            | ControlRequest::Health { .. }
            | ControlRequest::Quorum
            | ControlRequest::Ring
            | ControlRequest::Fencing
            | ControlRequest::Config
            | ControlRequest::Versions
            | ControlRequest::Version { .. }
            | ControlRequest::Situation
            | ControlRequest::Secrets
            | ControlRequest::Plan { .. }
            | ControlRequest::Preview { .. }
            | ControlRequest::Revocations
            | ControlRequest::Keys
            | ControlRequest::Attributes { .. }
            | ControlRequest::Nodes
            | ControlRequest::Operations { .. }
            | ControlRequest::WaitIdle { .. }
            | ControlRequest::Events(_)
            | ControlRequest::StoredEvents
            | ControlRequest::MissedIncidents => Right::Read,
            ControlRequest::Override { edit: OverrideEdit::Ticket { .. } } => Right::Tickets,
            ControlRequest::Override { .. }
            | ControlRequest::Cleanup { .. }
            | ControlRequest::ConfirmStopped { .. }
            | ControlRequest::Restart { .. }
            | ControlRequest::RunJob { .. }
            | ControlRequest::SuspendJob { .. }
            | ControlRequest::ResetJob { .. } => Right::Manage,
            ControlRequest::Query { query, .. } => query.required_right(),
            ControlRequest::RunAgent { .. }
            | ControlRequest::SetAttribute { .. }
            | ControlRequest::SetPrivateAttribute { .. }
            | ControlRequest::SetDampenedAttribute { .. }
            | ControlRequest::MonitorNow { .. }
            | ControlRequest::EndAgent { .. } => Right::Agents,
            ControlRequest::SetSecret { .. }
            | ControlRequest::DeleteSecret { .. }
            | ControlRequest::ExportSecrets { .. } => Right::Configure,
            // A check runs the fence agents of the file.
            ControlRequest::Apply { .. } | ControlRequest::ApplyOffline { .. } | ControlRequest::CheckHosts { .. } => {
                Right::Configure
            }
            ControlRequest::ForceQuorum { .. } => Right::ForceQuorum,
            ControlRequest::Revoke(_) | ControlRequest::ChangeKeys { .. } => Right::Keys,
            ControlRequest::Fence { .. } | ControlRequest::SwitchOn { .. } | ControlRequest::ConfirmFenced { .. } => {
                Right::Fence
            }
            ControlRequest::Leave { .. }
            | ControlRequest::Shutdown
            | ControlRequest::RestartDaemon { .. }
            | ControlRequest::Upgrade { .. }
            | ControlRequest::Reboot { .. } => Right::Leave,
        }
    }
}

impl ControlRequest {
    /// Returns `true` if programs on this remote node may send the request: they can read the status, request the
    /// permission to reboot, and set the attributes of their own node that `may_set` accepts.
    pub fn is_allowed_for_remote(&self, remote: &NodeId, may_set: impl Fn(&Attribute) -> bool) -> bool {
        match self {
            ControlRequest::Status
            | ControlRequest::Health { .. }
            | ControlRequest::Quorum
            | ControlRequest::Fencing
            | ControlRequest::Attributes { .. }
            | ControlRequest::Nodes
            | ControlRequest::Operations { .. }
            | ControlRequest::WaitIdle { .. }
            | ControlRequest::Reboot { action: RebootAction::Permit }
            | ControlRequest::Events(_) => true,
            ControlRequest::SetAttribute { attribute } => matches!(
                &attribute.subject,
                AttributeTarget::Transient { node } | AttributeTarget::Node { node } if node == remote && may_set(attribute)
            ),
            ControlRequest::SetPrivateAttribute { node, name, value }
            | ControlRequest::SetDampenedAttribute { node, name, value, .. } => {
                let subject = AttributeTarget::Transient { node: node.clone() };
                node == remote && may_set(&Attribute { subject, name: name.clone(), value: value.clone() })
            }
            // The member checks that the resource is not hidden from this node.
            ControlRequest::Query { query: Query::Log(log), .. } => log.resource.is_some(),
            // It may leave at any time.
            ControlRequest::DryRun { of } => {
                matches!(&**of, ControlRequest::Leave { nodes, .. } if nodes.iter().eq([remote]))
            }
            _ => false,
        }
    }
}

impl ControlResponse {
    /// Returns `true` for a response with settings in place of messages. A [veil](crate::veil) would damage them.
    #[must_use]
    pub fn has_settings(&self) -> bool {
        matches!(self, Self::Config { .. } | Self::Situation { .. } | Self::Attributes { .. })
    }

    /// Returns the response with the secrets of agents masked.
    #[must_use]
    pub fn without_secrets(mut self) -> ControlResponse {
        match &mut self {
            // With a checksum, the user could test guesses of a password.
            ControlResponse::Config { text, checksum, .. } => (*text, *checksum) = (mask_secrets(text), None),
            ControlResponse::Plan { base, differences, .. } => {
                *base = ConfigBase::Revision(base.revision());
                *differences = differences.iter().map(|it| config::without_values(it)).collect();
            }
            ControlResponse::Situation { situation } => {
                // With a fingerprint, the user could test guesses, and each masked value would count as a change.
                mask_values(situation, false).then(|| remove_fingerprints(situation));
            }
            ControlResponse::Attributes { transient, lasting, private, .. } => {
                let nodes = transient.values_mut().chain(private.values_mut()).chain(lasting.nodes.values_mut());
                let all = nodes.chain([&mut lasting.cluster]).flatten();
                all.filter(|(name, _)| is_secret(name)).for_each(|(_, value)| "*".clone_into(value));
            }
            _ => {}
        }
        self
    }
}

/// Masks passwords, and with `in_params` all private values: written as `"NAME": "x"` or as `"name": "NAME", "value":
/// "x"`. Returns `true` if it has masked anything.
fn mask_values(value: &mut Value, in_params: bool) -> bool {
    let is_hidden = |name: &str, text: &str| if in_params { is_private(name, text) } else { is_secret(name) };
    let mut has_masked = false;
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| has_masked |= mask_values(item, in_params)),
        Value::Object(fields) => {
            let named = fields.get("name").and_then(Value::as_str).map(str::to_owned);
            for (key, value) in fields.iter_mut() {
                let name = named.as_deref().filter(|_| key == "value");
                match value {
                    Value::String(text) if name.map_or(is_secret(key), |name| is_hidden(name, text)) => {
                        (*text, has_masked) = ("*".to_owned(), true);
                    }
                    Value::Object(variables) if key == "env" => {
                        let private =
                            variables.iter_mut().filter(|it| it.1.as_str().is_none_or(|text| is_private(it.0, text)));
                        private.for_each(|(_, value)| (*value, has_masked) = ("*".into(), true));
                    }
                    Value::Array(options) if key == "options" && options.iter().all(Value::is_string) => {
                        for option in options {
                            if option.as_str().and_then(config::private_assignment).is_some() {
                                (*option, has_masked) = ("--env=PRIVATE=*".into(), true);
                            }
                            has_masked |= mask_values(option, in_params);
                        }
                    }
                    _ => has_masked |= mask_values(value, in_params && key != "rule" || key == "params"),
                }
            }
        }
        Value::String(text) => {
            let masked = mask_line(text);
            has_masked = masked != *text;
            *text = without_output(&masked);
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
    has_masked
}

fn remove_fingerprints(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_fingerprints),
        Value::Object(fields) => {
            fields.iter_mut().for_each(|(key, it)| {
                if key.ends_with("digest") { *it = Value::Null } else { remove_fingerprints(it) }
            });
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Attribute, AttributeTarget, Attributes};
    use config::NodeId;
    use std::collections::BTreeMap;

    #[test]
    fn attributes_are_shown_without_secrets() {
        let set: BTreeMap<String, String> =
            [("api-token", "hunter2"), ("rack", "b")].map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        let node = NodeId::new("alpha").unwrap();
        let nodes = BTreeMap::from([(node.clone(), set.clone())]);
        let lasting = Attributes { nodes: nodes.clone(), cluster: set, ..Attributes::default() };
        let all = ControlResponse::Attributes { node: node.clone(), transient: nodes.clone(), lasting, private: nodes };
        let shown = format!("{:?}", all.without_secrets());
        assert!(!shown.contains("hunter2") && shown.matches("\"b\"").count() == 4, "{shown}");
        let (name, value) = ("api-token".to_owned(), Some("hunter2".to_owned()));
        let event = Attribute { subject: AttributeTarget::Node { node }, name, value }.to_string();
        assert_eq!(event, "alpha: api-token has a new value");
    }

    #[test]
    fn a_situation_is_shown_without_secrets() {
        let mut situation = serde_json::json!({
            "params": [{ "name": "password", "value": "hunter2" }, { "name": "ip", "value": "10.0.0.1" }],
            "given": { "api-token": "hunter2", "port": "80" },
            "env": { "A": "hunter2" },
            "url": "https://me:hunter2@db/",
        });
        mask_values(&mut situation, false);
        let shown = situation.to_string();
        assert!(!shown.contains("hunter2") && shown.contains("10.0.0.1") && shown.contains("80"), "{shown}");
    }
}
