//! Violations found by the audit.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Reason not to run a schedule as planned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// Violated rule.
    pub rule: AuditRule,
    /// Id of the action that violates the rule, if any.
    pub action: Option<u32>,
    /// Affected resource, if any.
    pub resource: Option<String>,
    /// Affected node, if any.
    pub node: Option<String>,
    /// Description, without a full stop.
    pub message: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (rule {}", self.message, self.rule.word())?;
        match self.action {
            Some(id) => write!(f, ", action {id})"),
            None => f.write_str(")"),
        }
    }
}

/// Rules that the audit checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AuditRule {
    /// Ids are unique, and dependencies exist and form no cycle.
    Shape,
    /// No action is planned twice.
    Double,
    /// A resource that must run only once is never planned to run twice.
    Single,
    /// A resource starts only after its probes have finished.
    Probe,
    /// A clone never exceeds its limits for instances and promoted instances.
    Instances,
    /// Actions are planned only on nodes that can run them.
    Place,
    /// Resources of a lost node count as stopped only after its fencing is confirmed, and no start comes before.
    Unclean,
    /// Nodes are fenced only if fencing is enabled, allowed and justified.
    Fencing,
    /// Without quorum, resources start only if the configuration allows it.
    Quorum,
    /// No resource is started or promoted where a location constraint, the node's score or an option forbids it.
    Forbidden,
    /// Unmanaged resources are not changed.
    Managed,
    /// The actions of one resource run in order.
    Steps,
    /// Actions follow the order constraints and the order of groups.
    Order,
    /// No resource stops while another one, which must stop before it, could not be stopped.
    Stuck,
    /// Colocations are satisfied after the transition.
    Together,
    /// A live migration begins on the node that runs the resource, and its actions run in order.
    Migration,
}

impl AuditRule {
    /// All rules.
    pub const ALL: [AuditRule; 16] = [
        AuditRule::Shape,
        AuditRule::Double,
        AuditRule::Single,
        AuditRule::Probe,
        AuditRule::Instances,
        AuditRule::Place,
        AuditRule::Unclean,
        AuditRule::Fencing,
        AuditRule::Quorum,
        AuditRule::Forbidden,
        AuditRule::Managed,
        AuditRule::Steps,
        AuditRule::Order,
        AuditRule::Stuck,
        AuditRule::Together,
        AuditRule::Migration,
    ];

    /// Returns the name of the rule, as used in messages.
    #[must_use]
    pub fn word(self) -> &'static str {
        match self {
            AuditRule::Shape => "shape",
            AuditRule::Double => "double",
            AuditRule::Single => "single",
            AuditRule::Probe => "probe",
            AuditRule::Instances => "instances",
            AuditRule::Place => "place",
            AuditRule::Unclean => "unclean",
            AuditRule::Fencing => "fencing",
            AuditRule::Quorum => "quorum",
            AuditRule::Forbidden => "forbidden",
            AuditRule::Managed => "managed",
            AuditRule::Steps => "steps",
            AuditRule::Order => "order",
            AuditRule::Stuck => "stuck",
            AuditRule::Together => "together",
            AuditRule::Migration => "migration",
        }
    }
}
