//! Cluster-wide options: `[properties]`. The option table describes them.

use crate::choice::choice;
use crate::option::options;
use crate::score::Score;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Defines each property once: its type, its default, and its Pacemaker names, the current one first.
macro_rules! properties {
    ($($(#[$doc:meta])* $field:ident: $type:ty = $default:expr, $word:literal $(| $older:literal)*;)+) => {
        options! {
            /// Cluster properties from one set. Properties that are not set are `None`.
            PropertyOptions { $($(#[$doc])* $field: $type = $word $(| $older)*,)+ }
        }

        /// Cluster properties. Those that are not set have their defaults.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub struct Properties { $($(#[$doc])* pub $field: $type,)+ }

        impl From<&PropertyOptions> for Properties {
            fn from(options: &PropertyOptions) -> Properties {
                Properties { $($field: options.$field.clone().unwrap_or($default),)+ }
            }
        }
    };
}

properties! {
    /// `cluster-name`: name of the cluster in a CIB; empty if it has none.
    cluster_name: String = String::new(), "cluster-name";
    /// `fencing-enabled`: fence lost nodes. If `false`, resources may run twice, which can destroy data.
    fencing_enabled: bool = true, "fencing-enabled" | "stonith-enabled";
    /// `fencing-action`: whether nodes are rebooted or switched off.
    fencing_action: FencingAction = FencingAction::Reboot, "fencing-action" | "stonith-action";
    /// `fencing-reaction`: reaction of a node that was fenced but still runs.
    fencing_reaction: FencingReaction = FencingReaction::Stop, "fencing-reaction" | "fence-reaction";
    /// `fencing-limit`: maximum number of nodes fenced within the window because the same resource failed there.
    fencing_limit: u32 = 2, "fencing-limit";
    /// `fencing-limit-window`: period for `fencing-limit`.
    fencing_limit_window: Duration = Duration::from_secs(3600), "fencing-limit-window";
    /// `fencing-test-interval`: maximum age of the last successful fencing of each node; zero: any.
    fencing_test_interval: Duration = Duration::ZERO, "fencing-test-interval";
    /// `unstable-node-delay`: time for which a node that was lost repeatedly is the last choice; zero: none.
    unstable_node_delay: Duration = Duration::from_secs(60), "unstable-node-delay";
    /// `startup-fencing`: fence nodes that have not been seen since the cluster started.
    startup_fencing: bool = true, "startup-fencing";
    /// `priority-fencing-delay`: when two nodes lose contact, the one with the less important services waits this long
    /// before it fences the other. Zero: long enough for the other node's fence device to act first.
    priority_fencing_delay: Duration = Duration::ZERO, "priority-fencing-delay";
    /// `dc-deadtime`: time to wait after a full stop for nodes that have not been seen yet.
    dc_deadtime: Duration = Duration::from_secs(20), "dc-deadtime";
    /// `no-quorum-policy`: policy for the resources of a partition without quorum.
    no_quorum_policy: NoQuorumPolicy = NoQuorumPolicy::Stop, "no-quorum-policy";
    /// `symmetric-cluster`: resources may run on any node unless forbidden.
    symmetric_cluster: bool = true, "symmetric-cluster";
    /// `maintenance-mode`: resources are neither started, stopped nor monitored.
    maintenance_mode: bool = false, "maintenance-mode";
    /// `override-reminder`: time after which an override counts as forgotten; zero: never.
    override_reminder: Duration = Duration::from_secs(86_400), "override-reminder";
    /// `stop-all-resources`: keep all resources stopped.
    stop_all_resources: bool = false, "stop-all-resources";
    /// `start-failure-is-fatal`: a single failed start bans the resource from the node.
    start_failure_is_fatal: bool = true, "start-failure-is-fatal";
    /// `batch-limit`: maximum number of actions in flight in the cluster; zero: no limit.
    batch_limit: u32 = 0, "batch-limit";
    /// `node-action-limit`: maximum number of actions in flight on each node; zero: the default.
    node_action_limit: u32 = 0, "node-action-limit";
    /// `node-health-strategy`: effect of the health attributes of nodes.
    node_health_strategy: HealthStrategy = HealthStrategy::None, "node-health-strategy";
    /// `node-health-base`: initial score of every node with `progressive`.
    node_health_base: Score = Score::ZERO, "node-health-base";
    /// `node-health-green`: score of a green health attribute.
    node_health_green: Score = Score::ZERO, "node-health-green";
    /// `node-health-yellow`: score of a yellow health attribute.
    node_health_yellow: Score = Score::ZERO, "node-health-yellow";
    /// `node-health-red`: score of a red health attribute.
    node_health_red: Score = Score::NEVER, "node-health-red";
    /// `placement-strategy`: use of capacities when nodes are chosen.
    placement_strategy: PlacementStrategy = PlacementStrategy::Default, "placement-strategy";
    /// `pacemaker-defaults`: use Pacemaker's defaults for options that are not set.
    pacemaker_defaults: bool = false, "pacemaker-defaults";
}

choice! {
    /// Policy for the resources of a partition without quorum.
    NoQuorumPolicy {
        /// Stop all resources.
        Stop = "stop",
        /// Keep running resources, start none.
        Freeze = "freeze",
        /// Demote promoted instances, stop all other resources.
        Demote = "demote",
    }
}

choice! {
    /// Way in which nodes are fenced.
    FencingAction {
        /// Power off, then on.
        Reboot = "reboot",
        /// Power off.
        Off = "off" | "poweroff",
    }
}

choice! {
    /// Reaction of a node that was fenced but still runs.
    FencingReaction {
        /// Rejoin the cluster, which stops resources that run twice.
        Stop = "stop",
        /// Reset the host at once.
        Panic = "panic",
    }
}

choice! {
    /// Use of capacities when nodes are chosen.
    PlacementStrategy {
        /// Ignore capacities.
        Default = "default",
        /// Use only nodes with enough free capacity.
        Utilization = "utilization",
        /// Like `Utilization`, and prefer the nodes with the most free capacity.
        Balanced = "balanced",
        /// Like `Utilization`, and use as few nodes as possible.
        Minimal = "minimal",
    }
}

choice! {
    /// Effect of the health attributes of nodes.
    HealthStrategy {
        /// Ignore the health attributes.
        None = "none",
        /// Move resources away from red nodes.
        MigrateOnRed = "migrate-on-red",
        /// Move resources away from yellow and red nodes.
        OnlyGreen = "only-green",
        /// Add up the scores of the attributes, starting at `node-health-base`.
        Progressive = "progressive",
        /// Add up the scores of the attributes, starting at zero.
        Custom = "custom",
    }
}
