//! Meta attributes: options that define how the cluster manages a resource. The option table describes them.

use crate::choice::choice;
use crate::option::options;
use crate::role::Role;
use crate::score::Score;
use std::time::Duration;

options! {
    /// Meta attributes from one set, for resources of any kind. Attributes that are not set are `None`.
    MetaAttributes {
        /// `target-role`: role that the resource should have.
        target_role: Role = "target-role",
        /// `stickiness`: preference for the current node.
        stickiness: Score = "resource-stickiness" | "stickiness",
        /// `priority`: resources with a higher priority are placed first.
        priority: Score = "priority",
        /// `managed`: `false` if the cluster neither starts nor stops the resource.
        managed: bool = "is-managed" | "managed",
        /// `maintenance`: `true` if the cluster neither starts, stops nor monitors the resource.
        maintenance: bool = "maintenance",
        /// `migration-threshold`: number of failures that bans the resource from a node; zero and infinity: no limit.
        migration_threshold: Score = "migration-threshold",
        /// `failure-timeout`: time after which old failures are cleared; zero: never.
        failure_timeout: Duration = "failure-timeout",
        /// `tolerated-failures`: number of monitors in a row that may fail without a recovery.
        tolerated_failures: i64 = "tolerated-failures",
        /// `pid-file`: file with the ID of a process whose end causes a monitor.
        pid_file: String = "pid-file",
        /// `critical`: `false` if the resource must not move the resources that it is colocated with.
        critical: bool = "critical",
        /// `requires`: conditions for starting the resource.
        requires: Requires = "requires",
        /// `multiple-active`: reaction if the resource is active on several nodes.
        multiple_active: MultipleActive = "multiple-active",
        /// `allow-migrate`: `true` if the agent can migrate the running resource.
        allow_migrate: bool = "allow-migrate",
        /// `allow-unhealthy-nodes`: `true` if the resource may run on unhealthy nodes.
        allow_unhealthy_nodes: bool = "allow-unhealthy-nodes",
        /// `promotable`: `true` if the instances of the clone can be promoted.
        promotable: bool = "promotable",
        /// `promoted-max`: maximum number of promoted instances.
        promoted_max: i64 = "promoted-max" | "master-max",
        /// `promoted-node-max`: maximum number of promoted instances per node.
        promoted_node_max: i64 = "promoted-node-max" | "master-node-max",
        /// `replicas`: maximum number of instances.
        clone_max: i64 = "clone-max" | "replicas",
        /// `replicas-per-node`: maximum number of instances per node.
        clone_node_max: i64 = "clone-node-max" | "replicas-per-node",
        /// `clone-min`: number of instances that must run before resources that are ordered after the clone may start.
        clone_min: i64 = "clone-min",
        /// `max-unavailable`: number of instances that may be down at the same time while a change restarts the clone.
        max_unavailable: i64 = "max-unavailable",
        /// `min-healthy-time`: time for which the service must stay healthy until its start has succeeded.
        min_healthy_time: Duration = "min-healthy-time",
        /// `on-roll-out-failure`: reaction if an instance fails while a change restarts the clone.
        on_roll_out_failure: RollOutFailure = "on-roll-out-failure",
        /// `spread`: node attribute over whose values the instances are distributed.
        spread: String = "spread",
        /// `globally-unique`: `true` if each instance of the clone is a separate service.
        globally_unique: bool = "globally-unique",
        /// `interleave`: `true` if orders and colocations with another clone apply per node.
        interleave: bool = "interleave",
        /// `ordered`: `true` if the instances of the clone start one after the other. Groups of a CIB have it too.
        ordered: bool = "ordered",
        /// `collocated`, of groups in a CIB: keeps the members on one node.
        collocated: bool = "collocated",
        /// `notify`: `true` if agents are notified before and after actions of the clone's instances.
        notify: bool = "notify",
    }
}

choice! {
    /// Conditions for starting a resource.
    Requires {
        /// No condition.
        Nothing = "nothing",
        /// The partition must be quorate.
        Quorum = "quorum",
        /// The partition must be quorate, and all unclean nodes must be fenced.
        Fencing = "fencing",
        /// As `Fencing`, and the node that starts the resource must be unfenced.
        Unfencing = "unfencing",
    }
}

choice! {
    /// Reaction if a resource is active on several nodes.
    #[derive(Default)]
    MultipleActive {
        /// Stop all instances, and start one.
        #[default]
        StopStart = "stop-start",
        /// Stop all instances except the expected one.
        StopUnexpected = "stop-unexpected",
        /// Stop all instances, and start none.
        StopOnly = "stop-only",
        /// Block the resource: neither start nor stop any instance.
        Block = "block",
    }
}

choice! {
    /// Reaction if an instance of a clone fails with a new definition.
    RollOutFailure {
        /// The other instances keep their old definition.
        Pause = "pause",
        /// All instances return to the old definition.
        RollBack = "roll-back",
    }
}
