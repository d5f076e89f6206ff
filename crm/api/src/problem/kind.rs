//! Kinds of problems.

use serde::{Deserialize, Serialize};

/// Kind of a problem: a label of the metric `paceline_problem`, and a section of `docs/problems.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ProblemKind {
    /// This partition has no quorum.
    NoQuorum,
    /// A node is lost or offline, or must be fenced.
    Node,
    /// A service has failed, is down, or lacks instances.
    Service,
    /// An address of a node is missing on its host.
    Address,
    /// Calls of an alert program fail, so that its recipients miss events.
    Alert,
    /// The arbiter cannot be reached or does not accept a node.
    Arbiter,
    /// A certificate is not renewed, or the keys on a disk are wrong.
    Certificate,
    /// The clock of a node differs from the others.
    Clock,
    /// A part of the configuration cannot be applied.
    Configuration,
    /// The archive, the slots, the settings or the disk of a database are at risk.
    Database,
    /// A node cannot store changes of the configuration.
    Disk,
    /// A node cannot be fenced, or fencing is disabled.
    Fencing,
    /// The last run of a job failed, or its resource was not running at the scheduled time.
    Job,
    /// A leaving node waits for a resource that does not stop.
    Leaving,
    /// A link between two members is down, or a node is heard by only some members.
    Link,
    /// Services are not monitored because of maintenance, or a node was lost in maintenance mode.
    Maintenance,
    /// A setting that an operator may have forgotten, such as an unmanaged resource.
    Override,
    /// A host reboots, or the reboots have stopped.
    Reboot,
    /// A roll-out is paused or was rolled back.
    RollOut,
    /// A resource that was removed from the cluster file still runs.
    Removed,
    /// Quorum was forced, or one more lost node would cost it.
    Quorum,
    /// A resource cannot run on a node, for example because its agent is missing there.
    Resource,
    /// A resource runs more often than allowed.
    RunsTwice,
    /// A standby of a database or a copy of a volume does not replicate, or none can be promoted.
    Replication,
    /// This site has lost a ticket that no operator has revoked, or may use one that it does not hold.
    Ticket,
    /// A kind that was added in a later release.
    #[serde(other)]
    Other,
}

impl ProblemKind {
    /// All kinds that this release knows, each with its name and the title of a problem that has no better one.
    pub const ALL: [(ProblemKind, &'static str, &'static str); 25] = [
        (ProblemKind::NoQuorum, "no-quorum", "there is no quorum"),
        (ProblemKind::Node, "node", "a node is missing"),
        (ProblemKind::Service, "service", "a service has a problem"),
        (ProblemKind::Address, "address", "a node lacks an address"),
        (ProblemKind::Alert, "alert", "an alert fails"),
        (ProblemKind::Arbiter, "arbiter", "the arbiter does not vote"),
        (ProblemKind::Certificate, "certificate", "keys need attention"),
        (ProblemKind::Clock, "clock", "a clock is wrong"),
        (ProblemKind::Configuration, "configuration", "the configuration needs attention"),
        (ProblemKind::Database, "database", "a database needs attention"),
        (ProblemKind::Disk, "disk", "a disk has a problem"),
        (ProblemKind::Fencing, "fencing", "fencing is at risk"),
        (ProblemKind::Job, "job", "a job has a problem"),
        (ProblemKind::Leaving, "leaving", "a node cannot leave"),
        (ProblemKind::Link, "link", "the network has a problem"),
        (ProblemKind::Maintenance, "maintenance", "maintenance prevents a recovery"),
        (ProblemKind::Override, "override", "a setting may be forgotten"),
        (ProblemKind::Reboot, "reboot", "the reboots do not continue"),
        (ProblemKind::RollOut, "roll-out", "a roll-out has failed"),
        (ProblemKind::Removed, "removed", "a removed resource may still run"),
        (ProblemKind::Quorum, "quorum", "quorum is at risk"),
        (ProblemKind::Resource, "resource", "a resource has a problem on a node"),
        (ProblemKind::RunsTwice, "runs-twice", "a service runs twice"),
        (ProblemKind::Replication, "replication", "replication has a problem"),
        (ProblemKind::Ticket, "ticket", "a ticket needs attention"),
    ];

    /// Returns the name of the kind in metrics and documents.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        ProblemKind::ALL.iter().find(|it| it.0 == self).map_or("other", |it| it.1)
    }

    pub(super) fn title(self) -> &'static str {
        ProblemKind::ALL.iter().find(|it| it.0 == self).map_or("there is a problem", |it| it.2)
    }

    /// Returns the key of the problem of this kind with a subject.
    pub fn key(self, subject: impl std::fmt::Display) -> String {
        format!("{}/{subject}", self.as_str())
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_kind_has_the_same_name_everywhere_and_is_explained() {
        let page = include_str!("../../../../docs/problems.md");
        for (kind, name, _) in super::ProblemKind::ALL {
            assert_eq!(serde_json::json!(kind), name);
            assert!(page.contains(&format!("\n## `{name}`\n")), "docs/problems.md does not explain {kind:?}");
        }
    }
}
