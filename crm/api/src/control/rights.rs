//! Roles of `[access]` that requests require, and the secrets hidden from users without full access.

use super::{ControlRequest, ControlResponse, RebootAction};
use crate::query::Query;
use crate::{Attribute, AttributeTarget, ConfigBase, OverrideEdit};
use config::{AccessRole, NodeId, is_secret, mask_line, mask_secrets};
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
    /// Returns the response with the secrets of agents masked.
    #[must_use]
    pub fn without_secrets(mut self) -> ControlResponse {
        match &mut self {
            // With a checksum, the user could test guesses of a password.
            ControlResponse::Config { text, checksum, .. } => (*text, *checksum) = (mask_secrets(text), None),
            ControlResponse::Plan { base, .. } => *base = ConfigBase::Revision(base.revision()),
            ControlResponse::Situation { situation } => mask_values(situation, false),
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

/// Masks the values of secrets, written as `"password": "x"` or as `"name": "password", "value": "x"`, everything under
/// `env`, and the secrets in other texts. With `all`, masks all texts.
fn mask_values(value: &mut Value, all: bool) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| mask_values(item, all)),
        Value::Object(fields) => {
            let is_named = fields.get("name").and_then(Value::as_str).is_some_and(is_secret);
            for (name, value) in fields.iter_mut() {
                let is_secret = value.is_string() && (is_secret(name) || is_named && name == "value");
                mask_values(value, all || is_secret || name == "env");
            }
        }
        Value::String(text) if all => "*".clone_into(text),
        Value::String(text) => *text = mask_line(text),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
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
