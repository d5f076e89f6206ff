//! Option tables: name, type, default, description, and the name in Pacemaker or Corosync. New options are added here.

use super::access::ACCESS;
use super::constraint::{COLOCATION, FENCING_LEVEL, LOCATION, ORDER, RESOURCE_SET, TICKET};
use super::fencing::{FENCING_ACTION, MAX_DELAY};
use super::resource::{CLONE, GROUP, META, META_ONLY, OPERATION, RESOURCE, SET, TEMPLATE};
use super::volume::VOLUME;
use super::{Opt, OptionDefault, ReferenceKind, Section, ValueKind};
use crate::cluster::{ACCELERATED_WINDOW, FAST_TOKEN};
use crate::device::MAX_CALLS;
use crate::property::{FencingAction, FencingReaction, HealthStrategy, NoQuorumPolicy, PlacementStrategy};
use crate::score::Score;
use std::time::Duration;

pub(super) const DAY: Duration = Duration::from_secs(86_400);
pub(super) const YEAR: Duration = Duration::from_secs(365 * 86_400);

const fn seconds(seconds: u64) -> OptionDefault {
    OptionDefault::Duration(Duration::from_secs(seconds))
}

pub(super) const fn duration_between(min_millis: u64, max: Duration) -> ValueKind {
    ValueKind::Duration { min: Duration::from_millis(min_millis), max }
}

const fn table_option(name: &'static str, kind: ValueKind, meaning: &'static str) -> Opt {
    Opt::new(name, kind, OptionDefault::Unset("none"), meaning)
}

/// Tables of the cluster file, in the order of `docs/reference.md`.
pub(crate) const SECTIONS: [&Section; 28] = [
    &CLUSTER,
    &QUORUM,
    &ARBITER,
    &NODE,
    &RESOURCE,
    &META_ONLY,
    &OPERATION,
    &SET,
    &GROUP,
    &CLONE,
    &TEMPLATE,
    &VOLUME,
    &LOCATION,
    &COLOCATION,
    &ORDER,
    &TICKET,
    &RESOURCE_SET,
    &FENCING,
    &FENCING_ACTION,
    &FENCING_LEVEL,
    &ALERT,
    &JOB,
    &ACCESS,
    &PROPERTIES,
    &DEFAULTS,
    &DEFAULTS_RESOURCE,
    &DEFAULTS_OPERATION,
    &TAGS,
];

/// Top level of the cluster file.
pub(crate) static FILE: Section = Section {
    header: "the cluster file",
    meaning: "",
    options: &[
        table_option("cluster", ValueKind::Table(&CLUSTER), ""),
        table_option("quorum", ValueKind::Table(&QUORUM), ""),
        table_option("nodes", ValueKind::Named(&NODE), "").also_tried(&["node", "nodelist", "members"]),
        table_option("resources", ValueKind::Named(&RESOURCE), "").also_tried(&["resource", "primitive", "primitives"]),
        table_option("groups", ValueKind::Named(&GROUP), "").also_tried(&["group"]),
        table_option("clones", ValueKind::Named(&CLONE), "").also_tried(&["clone"]),
        table_option("templates", ValueKind::Named(&TEMPLATE), "").also_tried(&["template"]),
        table_option("volumes", ValueKind::Named(&VOLUME), "").also_tried(&["volume"]),
        table_option("tags", ValueKind::Lists, "").also_tried(&["tag"]),
        table_option("location", ValueKind::Tables(&LOCATION), "").also_tried(&["locations", "rsc_location"]),
        table_option("colocation", ValueKind::Tables(&COLOCATION), "").also_tried(&["colocations", "rsc_colocation"]),
        table_option("order", ValueKind::Tables(&ORDER), "").also_tried(&["orders", "ordering", "rsc_order"]),
        table_option("ticket", ValueKind::Tables(&TICKET), "").also_tried(&["tickets", "rsc_ticket"]),
        table_option("fencing-level", ValueKind::Tables(&FENCING_LEVEL), "")
            .also_tried(&["fencing-levels", "fencing-topology"]),
        table_option("fencing", ValueKind::Named(&FENCING), "").also_tried(&["stonith", "devices", "fence"]),
        table_option("alerts", ValueKind::Named(&ALERT), "").also_tried(&["alert", "notifications"]),
        table_option("jobs", ValueKind::Named(&JOB), "").also_tried(&["job", "cron", "timers"]),
        table_option("access", ValueKind::Table(&ACCESS), "").also_tried(&["acls", "acl"]),
        table_option("properties", ValueKind::Table(&PROPERTIES), "").also_tried(&["property"]),
        table_option("defaults", ValueKind::Table(&DEFAULTS), "").also_tried(&[
            "default",
            "rsc_defaults",
            "op_defaults",
        ]),
    ],
    shared: &[],
    later: &[
        ("bundles", "bundles: add [resources.NAME] with `image` and `replicas`"),
        ("remote-nodes", "connections to remote nodes: add [nodes.NAME] with role = \"remote\""),
    ],
};

pub(crate) static CLUSTER: Section = Section {
    header: "[cluster]",
    meaning: "The cluster as a whole.",
    options: &[
        Opt::new(
            "name",
            ValueKind::Text,
            OptionDefault::Required,
            "Name of the cluster: letters, digits, `.`, `_`, `-`. Clusters with different names never merge, so give \
             each cluster on a network its own name.",
        )
        .peer("cluster_name"),
        Opt::new(
            "token",
            ValueKind::Tempo { min: Duration::from_millis(100), max: Duration::from_secs(600), fast: FAST_TOKEN },
            seconds(1),
            "Token timeout: a node that is silent for this long is lost. Shorter values detect failures faster, \
             longer ones tolerate longer pauses of a busy network or host. `\"fast\"` (300ms) is for fast networks \
             and hosts; lower values cause a warning. All other timeouts of the ring and its links are derived from \
             this one; `paceline ring status` shows them.",
        ),
        Opt::new(
            "accelerated-window",
            ValueKind::Integer { min: 0, max: 128 },
            OptionDefault::Integer(ACCELERATED_WINDOW as i64),
            "Maximum number of packets that a node sends after passing on the token, while the next node already sends \
             (accelerated ring). No more than 128 packets can be sent in this time. With 0, the token is sent last, \
             as in the original protocol; try this if a switch with small buffers drops packets under load.",
        ),
        Opt::new(
            "port",
            ValueKind::Integer { min: 1, max: 65_535 },
            OptionDefault::Integer(5405),
            "Default UDP port of node addresses.",
        )
        .peer("mcastport"),
        Opt::new(
            "mtu",
            ValueKind::Integer { min: 1_200, max: 65_000 },
            OptionDefault::Unset("detected for each link"),
            "Maximum UDP payload in bytes that all links carry unfragmented. Usually not needed: links start with the \
             size that the network interface supports, up to 8952, and fall back to 1452 and 1200 if larger packets \
             are lost. If set, the value applies to all links, and a link that does not carry it is down.",
        )
        .peer("netmtu"),
        Opt::new(
            "link-mode",
            ValueKind::Choice(&["passive", "active", "round-robin"]),
            OptionDefault::Choice("passive"),
            "Use of several links between the nodes. `\"passive\"`: messages use the first working link, in the order \
             of the nodes' addresses. `\"active\"`: they use all links. `\"round-robin\"`: they use the working links \
             in turn. A link works if full packets pass in both directions; its loss is reported, but does not change \
             the view. To prefer another link, list its addresses first on all nodes; this does not change the view \
             either.",
        )
        .peer("link_mode, knet_link_priority"),
        Opt::new(
            "certificate-validity",
            duration_between(20_000, YEAR.saturating_mul(10)),
            seconds(crate::CERTIFICATE_VALIDITY.as_secs()),
            "Validity of the certificates of nodes. Each node gets a new key and certificate when half of this time \
             has passed. A disk snapshot that is older than this half may no longer be able to join.",
        ),
    ],
    shared: &[],
    later: &[("secret", "shared secrets: nodes authenticate with certificates, see `paceline cluster init`")],
};

pub(crate) static QUORUM: Section = Section {
    header: "[quorum]",
    meaning: "Conditions for quorum. By default a partition needs more than half of all votes.",
    options: &[
        Opt::new(
            "two-node",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "With exactly two nodes, one node has quorum once it has fenced the other one, or the other one has left. After \
             a full stop, only a node that was the last one starts alone.",
        )
        .peer("two_node"),
        Opt::new(
            "wait-for-all",
            ValueKind::Bool,
            OptionDefault::Unset("false"),
            "After a full stop, the cluster becomes quorate only once all nodes have been online together, so that a \
             node that boots alone does not fence the others.",
        )
        .peer("wait_for_all"),
        Opt::new(
            "auto-tie-breaker",
            ValueKind::Text,
            OptionDefault::Unset("none: neither half is quorate"),
            "Node whose partition stays quorate when the cluster splits into two halves with equal votes: `\"lowest\"` \
             (the first node with a vote, by name), `\"highest\"` (the last one), or the name of a node. If that node \
             itself is lost with its half, the other half has no quorum.",
        )
        .peer("auto_tie_breaker, auto_tie_breaker_node")
        .also_tried(&["tie-breaker"]),
        Opt::new(
            "last-man-standing",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "After a loss, count only the votes of the remaining nodes, so that the cluster can lose one node after \
             another and stay quorate. Returning nodes are counted again. Requires `wait-for-all`. The last step, from \
             two nodes to one, requires `auto-tie-breaker`.",
        )
        .peer("last_man_standing"),
        Opt::new(
            "last-man-standing-window",
            duration_between(0, Duration::from_secs(600)),
            seconds(10),
            "Time after which lost nodes are no longer counted. Nodes that are lost within one window must have less \
             than half of the counted votes.",
        )
        .peer("last_man_standing_window"),
        Opt::new(
            "arbiter",
            ValueKind::Table(&ARBITER),
            OptionDefault::Unset("none"),
            "Service outside the cluster that has its own votes.",
        )
        .also_tried(&["device", "qdevice"]),
    ],
    shared: &[],
    later: &[("expected-votes", "number of expected votes: it is the sum of the nodes' `votes`")],
};

pub(crate) static ARBITER: Section = Section {
    header: "[quorum.arbiter]",
    meaning: "A service on a host outside the cluster (`paceline-arbiter`) that makes one partition quorate when the \
              cluster splits. Its votes count like those of an additional node. A partition keeps them as long as its \
              members stay together. Cannot be combined with `two-node`, `auto-tie-breaker` or `last-man-standing`. \
              Setup: `docs/arbiter.md`.",
    options: &[
        Opt::new(
            "address",
            ValueKind::Text,
            OptionDefault::Required,
            "Address of the arbiter: `\"arbiter.example.net\"`, `\"10.0.9.9\"` or `\"10.0.9.9:5403\"`. The default UDP \
             port is 5403.",
        )
        .peer("host")
        .also_tried(&["addr", "ip"]),
        Opt::new(
            "fingerprint",
            ValueKind::Text,
            OptionDefault::Required,
            "Fingerprint of the arbiter's certificate, `\"sha256:...\"`, as shown by `paceline-arbiter init` and \
             `paceline-arbiter status`. Nodes reject all other certificates.",
        ),
        Opt::new(
            "algorithm",
            ValueKind::Choice(&["split", "last-man-standing"]),
            OptionDefault::Choice("split"),
            "`\"split\"`: the arbiter has one vote, which makes one of two halves quorate. For clusters with an even \
             number of votes. `\"last-man-standing\"`: the arbiter has one vote less than all nodes together, so that \
             a single node that reaches it is quorate.",
        )
        .peer("algorithm: ffsplit, lms"),
        Opt::new(
            "tie-breaker",
            ValueKind::Text,
            OptionDefault::Unset("lowest"),
            "Node that decides between two equal partitions: `\"lowest\"` by name, `\"highest\"`, or the name of a \
             node.",
        )
        .peer("tie_breaker"),
        Opt::new(
            "heuristics",
            ValueKind::Texts { max: 8 },
            OptionDefault::Unset("none"),
            "Commands that each node runs when the cluster splits, such as `\"ping -c 1 -W 1 10.0.0.254\"`. Of two \
             partitions of the same size, the arbiter prefers the one in which more commands succeed.",
        )
        .peer("heuristics"),
        Opt::new(
            "heuristics-timeout",
            duration_between(100, Duration::from_secs(60)),
            seconds(2),
            "Timeout of one command.",
        )
        .peer("timeout"),
    ],
    shared: &[],
    later: &[],
};

pub(crate) static NODE: Section = Section {
    header: "[nodes.NAME]",
    meaning: "A cluster node. NAME is also the subject of its certificate.",
    options: &[
        Opt::new(
            "addresses",
            ValueKind::Texts { max: 8 },
            OptionDefault::Required,
            "One to eight addresses, one per link: `\"10.0.0.1\"`, `\"alpha.example.net\"`, `\"10.0.0.1:5405\"`, \
             `\"[fd00::1]:5405\"`. All nodes except remote ones have the same number of links, and the first addresses \
             form the first link.",
        )
        .peer("ring0_addr, ring1_addr, ...")
        .also_tried(&["address", "addr", "ip", "ring0_addr", "ring0-addr", "host"]),
        Opt::new(
            "votes",
            ValueKind::Integer { min: 0, max: 255 },
            OptionDefault::Integer(1),
            "Votes in quorum decisions; 0 makes the node an observer.",
        )
        .peer("quorum_votes"),
        Opt::new(
            "role",
            ValueKind::Choice(&["member", "vote-only", "remote"]),
            OptionDefault::Choice("member"),
            "`\"vote-only\"`: for example a small host with the third vote. It runs no resources and is \
             not probed, and it needs no agents and no fence device. It becomes DC only if no other node can. If it is \
             lost, it is not fenced, since it runs nothing that could become active twice. `\"remote\"`: a node that \
             runs resources but does not vote. It connects to every member, and a cluster can have hundreds of them.",
        ),
        Opt::new(
            "guest-of",
            ValueKind::Name(ReferenceKind::Resource),
            OptionDefault::Unset("none"),
            "For a remote node: the resource that runs it, a virtual machine or a system container. The services of \
             the node stop before this resource does. To fence the node, the cluster stops this resource.",
        ),
        Opt::new(
            crate::given_nodes::ALL_RESOURCES,
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "For a remote node: it may run every resource, as a member does, and gets all their secrets. Otherwise it \
             has only the resources that `prefer` or a location gives to it.",
        ),
        Opt::new(
            "attributes",
            ValueKind::Values,
            OptionDefault::Unset("none"),
            "Node attributes for rules, such as `{ rack = \"a\" }`.",
        ),
        Opt::new(
            "standby",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "The node runs no resources but keeps its vote. `paceline node standby` does the same without editing the \
             file.",
        ),
        Opt::new(
            "maintenance",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Maintenance mode: resources on the node are neither started, stopped nor monitored.",
        ),
        Opt::new(
            "fencing",
            ValueKind::Levels,
            OptionDefault::Unset("one level per device that lists the node, in the order of the file"),
            "Fencing levels of the node: a list of levels, each a list of devices, such as `[[\"bmc\"], [\"pdu-a\", \
             \"pdu-b\"]]`. All devices of a level must succeed; otherwise the next level is tried.",
        )
        .peer("fencing-topology"),
    ],
    shared: &[CAPACITY, NODE_SCORE, NODE_SETS],
    later: &[],
};

const CAPACITY: Opt = Opt::new(
    "utilization",
    ValueKind::Values,
    OptionDefault::Unset("none"),
    "Capacity of the node, `{ cpu = 16, memory = 65536 }`. Used with a `placement-strategy`.",
)
.also_tried(&["capacity"]);

const NODE_SCORE: Opt = Opt::new(
    "score",
    ValueKind::Score,
    OptionDefault::Unset("none"),
    "Score of the node for all resources, in addition to constraints.",
);

const NODE_SETS: Opt = Opt::new(
    "sets",
    ValueKind::Tables(&SET),
    OptionDefault::Unset("none"),
    "Attributes or capacity that apply only while a rule holds.",
);

pub(crate) static TAGS: Section = Section {
    header: "[tags]",
    meaning: "Names for lists of resources. Constraints accept a tag instead of a resource: `storage = [\"disk\", \
              \"export\"]`.",
    options: &[],
    shared: &[],
    later: &[],
};

pub(crate) static FENCING: Section = Section {
    header: "[fencing.NAME]",
    meaning: "A device that can fence nodes: a management board, a switched power strip, a hypervisor.",
    options: &[
        Opt::new(
            "agent",
            ValueKind::Text,
            OptionDefault::Required,
            "Fence agent: `\"ipmi\"`, `\"redfish\"`, `\"sbd\"` and `\"watchdog\"` are built in; others, such as \
             `\"fence_apc\"`, are programs in the fence-agent directories.",
        )
        .also_tried(&["type"]),
        Opt::new(
            "params",
            ValueKind::Values,
            OptionDefault::Unset("none"),
            "Parameters of the fence agent, as in its manual page. Switches that are `false` are not passed to the \
             agent: many agents treat any value as true.",
        )
        .also_tried(&["parameters", "options"]),
        Opt::new(
            "nodes",
            ValueKind::Plugs,
            OptionDefault::Required,
            "Nodes that the device can fence: `[\"alpha\"]`, or with the device's names for them: `{ alpha = \
             \"outlet-3\" }`. `\"all\"` selects all nodes of the file, each by its own name.",
        )
        .peer("pcmk_host_list, pcmk_host_map, pcmk_host_check")
        .also_tried(&["node", "hosts"]),
        Opt::new(
            "enabled",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Whether the device is checked and used to fence nodes. It still unfences them, and watchdogs stay armed.",
        )
        .peer("target-role"),
        Opt::new(
            crate::ACCEPT_LOCK_OUT_ONLY,
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Whether services fail over when this device has only locked their node out of a disk or a port, as \
             `fence_scsi` does. They then run twice until that node stops them.",
        ),
        Opt::new(
            crate::ACCEPT_VISIBLE_SECRETS,
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Whether an agent gets secrets although it shows them in the process list, as `fence_ipmilan` and agents \
             for SNMP do.",
        ),
        Opt::new(
            "plug-parameter",
            ValueKind::Text,
            OptionDefault::Unset("`plug`, or `port` if the agent supports only that"),
            "Agent parameter that selects the node; `\"none\"` if the agent has no such parameter.",
        )
        .peer("pcmk_host_argument"),
        Opt::new(
            "timeout",
            duration_between(100, DAY),
            seconds(60),
            "Timeout of one agent call. The agent's own time limits are disabled.",
        )
        .peer("pcmk_reboot_timeout"),
        Opt::new(
            "delay",
            ValueKind::PerNode(&duration_between(0, MAX_DELAY)),
            seconds(0),
            "Delay before fencing, so that of two nodes that fence each other one is faster. With `{ alpha = \"5s\" }`, \
             only alpha is fenced 5 s later, which gives it time to fence the other node first.",
        )
        .peer("pcmk_delay_base")
        .also_tried(&["node-delay"]),
        Opt::new("random-delay", duration_between(0, MAX_DELAY), seconds(0), "Maximum of an additional random delay.")
            .peer("pcmk_delay_max"),
        Opt::new(
            "call-limit",
            ValueKind::Integer { min: 1, max: MAX_CALLS as i64 },
            OptionDefault::Integer(1),
            "Maximum number of simultaneous agent calls for fencing, on all nodes together. Many devices accept only \
             one session at a time. Regular checks by different nodes can overlap.",
        )
        .peer("pcmk_action_limit"),
        Opt::new(
            "actions",
            ValueKind::Tables(&FENCING_ACTION),
            OptionDefault::Unset("none"),
            "Options of single actions: another name, another timeout, retries.",
        )
        .also_tried(&[
            "pcmk_reboot_action",
            "pcmk_off_action",
            "pcmk_on_action",
            "pcmk_status_action",
            "pcmk_monitor_action",
            "pcmk_off_timeout",
            "pcmk_on_timeout",
            "pcmk_status_timeout",
            "pcmk_monitor_timeout",
            "pcmk_reboot_retries",
            "pcmk_off_retries",
            "pcmk_on_retries",
            "pcmk_status_retries",
            "pcmk_monitor_retries",
        ]),
    ],
    shared: &[],
    later: &[],
};

pub(crate) static ALERT: Section = Section {
    header: "[alerts.NAME]",
    meaning: "A program that is called on cluster events, for example to send a mail, open a ticket or write a log. It \
              receives the event in the variables `CRM_alert_*`, so alert agents of Pacemaker work unmodified.",
    options: &[
        Opt::new(
            "run",
            ValueKind::Text,
            OptionDefault::Required,
            "Absolute path of the program. It must be on every node, since the node of the event calls it. \
             `\"webhook\"` sends JSON to the URLs in `recipients`.",
        )
        .peer("path")
        .also_tried(&["program", "script", "command"]),
        Opt::new(
            "recipients",
            ValueKind::Texts { max: 64 },
            OptionDefault::Unset("one call without a recipient"),
            "Recipients: addresses, files or channels. The program is called once for each, with the recipient in \
             `CRM_alert_recipient`.",
        )
        .also_tried(&["recipient", "to"]),
        Opt::new(
            "on",
            ValueKind::Texts { max: 5 },
            OptionDefault::Unset("`[\"problem\"]`; for the agents that come with Pacemaker, its three kinds"),
            "Reasons for a call: `\"problem\"` for the beginning and the end of each problem, and `\"node\"`, \
             `\"fencing\"`, `\"resource\"` or `\"attribute\"` for each single event of that kind.",
        )
        .peer("select")
        .also_tried(&["events", "kinds"]),
        Opt::new(
            "attributes",
            ValueKind::Texts { max: 64 },
            OptionDefault::Unset("all, if `on` contains `\"attribute\"`"),
            "Node attributes that trigger the alert.",
        ),
        Opt::new(
            "env",
            ValueKind::Values,
            OptionDefault::Unset("none"),
            "Settings of the program, as environment variables.",
        )
        .peer("instance_attributes")
        .also_tried(&["params", "options", "environment"]),
        Opt::new(
            "timeout",
            duration_between(100, DAY),
            seconds(30),
            "Timeout of one call. A webhook is retried for this time.",
        ),
        Opt::new("enabled", ValueKind::Bool, OptionDefault::Bool(true), "Whether events call the program."),
    ],
    shared: &[],
    later: &[],
};

pub(crate) static JOB: Section = Section {
    header: "[jobs.NAME]",
    meaning: "A command that runs at scheduled times on the node where a resource runs, for example a backup. No \
              scheduled time has two runs, also after a failover. See [jobs](jobs.md).",
    options: &[
        Opt::new(
            "run",
            ValueKind::Text,
            OptionDefault::Required,
            "Command line for `/bin/sh -c`. It fails if it does not exit with 0. The variables `PACELINE_JOB` and \
             `PACELINE_NODE` have the names of the job and its node.",
        )
        .also_tried(&["command"]),
        Opt::new(
            "schedule",
            ValueKind::Text,
            OptionDefault::Required,
            "Time of day, such as `\"02:30\"`, or a cron pattern: `\"30 2 * * 1-5\"` is 02:30 from Monday to Friday. \
             With six fields, the first one has the seconds.",
        )
        .also_tried(&["cron", "at", "on-calendar"]),
        Opt::new(
            "with",
            ValueKind::Name(ReferenceKind::Resource),
            OptionDefault::Required,
            "Resource, group or clone that must run on the node of the command, and be promoted there if it is a \
             promotable clone. If the resource stops, the command is killed.",
        ),
        Opt::new(
            "snapshot",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Whether the command sees a [snapshot](volumes/backups.md) of the volume that `with` names, at its usual \
             directory. It then runs on the node with the second copy, if that is complete.",
        ),
        Opt::new(
            "time-zone",
            ValueKind::Text,
            OptionDefault::Unset("`\"UTC\"`"),
            "Time zone of `schedule`, such as `\"Europe/Berlin\"`. The time zone of the hosts does not matter.",
        )
        .also_tried(&["timezone"]),
        Opt::new(
            "user",
            ValueKind::Text,
            OptionDefault::Unset("the user of the daemon, usually `root`"),
            "User that runs the command.",
        ),
        Opt::new(
            "env",
            ValueKind::Values,
            OptionDefault::Unset("none"),
            "Environment variables of the command, such as `{ RESTIC_PASSWORD = \"${secret:backup}\" }`.",
        )
        .also_tried(&["environment"]),
        Opt::new(
            "timeout",
            duration_between(1_000, YEAR),
            OptionDefault::Duration(DAY),
            "Time after which the command is killed, and has failed.",
        ),
    ],
    shared: &[],
    later: &[],
};

pub(crate) static PROPERTIES: Section = Section {
    header: "[properties]",
    meaning: "Options of the whole cluster.",
    options: &[
        Opt::new(
            "fencing-enabled",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Whether lost nodes are fenced. If false, resources start on another node while the lost node may still \
             run them, which can destroy data.",
        )
        .peer("stonith-enabled"),
        Opt::new(
            "fencing-action",
            ValueKind::Choice(FencingAction::WORDS),
            OptionDefault::Choice("reboot"),
            "Action to fence a node. `off` is used if the agent cannot reboot.",
        )
        .peer("stonith-action"),
        Opt::new(
            "fencing-reaction",
            ValueKind::Choice(FencingReaction::WORDS),
            OptionDefault::Choice("stop"),
            "Reaction of a node that was fenced according to the cluster, but still runs: its fence device reported a \
             false success, or only disconnected its disks or network. `stop`: the node joins again, and the cluster \
             stops resources that are active twice. `panic`: the host is reset immediately.",
        )
        .peer("fence-reaction"),
        Opt::new(
            "fencing-limit",
            ValueKind::Integer { min: 1, max: 100 },
            OptionDefault::Integer(2),
            "Maximum number of nodes that are fenced within `fencing-limit-window` because the same resource failed \
             there. After that, the resource is blocked until `paceline resource cleanup NAME`. Lost nodes are always \
             fenced.",
        ),
        Opt::new(
            "fencing-limit-window",
            duration_between(1000, YEAR),
            seconds(3600),
            "Time window of `fencing-limit`.",
        ),
        Opt::new(
            "unstable-node-delay",
            duration_between(0, YEAR),
            seconds(60),
            "Time for which a node is the last choice for services, after its third loss in a row. It doubles with each \
             further loss, up to five times. `\"0s\"` disables this.",
        ),
        Opt::new(
            "fencing-test-interval",
            duration_between(0, YEAR),
            seconds(0),
            "Reports a node as a risk if it was not fenced successfully for this time. To test its devices: `paceline \
             fencing test NODE`. `0s`: no reminder.",
        ),
        Opt::new(
            "startup-fencing",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Whether nodes that were never online since the cluster started are fenced before their resources start \
             elsewhere.",
        ),
        Opt::new(
            "dc-deadtime",
            duration_between(0, Duration::from_secs(3600)),
            seconds(20),
            "Time for which the cluster waits for missing nodes after a full stop.",
        ),
        Opt::new(
            "no-quorum-policy",
            ValueKind::Choice(NoQuorumPolicy::WORDS),
            OptionDefault::Choice("stop"),
            "Policy for resources in a partition without quorum. `stop`: stop all. `freeze`: keep running resources, \
             and start none. `demote`: demote promoted resources, and stop all others.",
        ),
        Opt::new(
            "symmetric-cluster",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Whether resources may run on any node by default. If false, they run only where a location constraint \
             allows it.",
        ),
        Opt::new(
            "maintenance-mode",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Maintenance mode for the whole cluster: no resource is started, stopped or monitored.",
        ),
        Opt::new(
            "override-reminder",
            duration_between(0, YEAR),
            seconds(86_400),
            "Reports as a risk what an operator may have forgotten: standby and maintenance mode of nodes, disabled \
             resources, moves and bans that were set longer ago. `0s`: no reminder. Settings in the cluster file are \
             permanent and never reported.",
        ),
        Opt::new(
            "stop-all-resources",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Whether all resources are stopped.",
        ),
        Opt::new(
            "start-failure-is-fatal",
            ValueKind::Bool,
            OptionDefault::Unset("the resource moves, and the start is repeated when no other node is left"),
            "If true, one failed start bans the resource from the node until the failure is cleared. If false, failed \
             starts count like other failures.",
        ),
        Opt::new(
            "batch-limit",
            ValueKind::Integer { min: 0, max: 100_000 },
            OptionDefault::Integer(0),
            "Maximum number of simultaneous actions in the whole cluster; 0 for no limit.",
        ),
        Opt::new(
            "node-action-limit",
            ValueKind::Integer { min: 0, max: 64 },
            OptionDefault::Integer(0),
            "Maximum number of simultaneous actions on each node; 0 for 16 of each transition. Recurring monitors count \
             only in their first run. A recovery may have to wait for slow actions of other resources.",
        ),
        Opt::new(
            "placement-strategy",
            ValueKind::Choice(PlacementStrategy::WORDS),
            OptionDefault::Choice("default"),
            "Use of capacity for placement. `default`: none. `utilization`: only nodes with enough free capacity are \
             used. `balanced`: in addition, nodes with more free capacity are preferred. `minimal`: as few nodes as \
             possible are used.",
        ),
        Opt::new(
            "priority-fencing-delay",
            duration_between(0, DAY),
            seconds(0),
            "When two nodes lose contact and both survive, the node with the less important resources waits this long \
             before it fences the other one. `0s`: long enough for the other node to fence first.",
        ),
        Opt::new(
            "node-health-strategy",
            ValueKind::Choice(HealthStrategy::WORDS),
            OptionDefault::Choice("none"),
            "Effect of the node attributes `#health-...`.",
        ),
        Opt::new(
            "node-health-base",
            ValueKind::Score,
            OptionDefault::Score(Score::ZERO),
            "With `progressive`: initial health score of every node.",
        ),
        Opt::new(
            "node-health-green",
            ValueKind::Score,
            OptionDefault::Score(Score::ZERO),
            "Score for the value `green`.",
        ),
        Opt::new(
            "node-health-yellow",
            ValueKind::Score,
            OptionDefault::Score(Score::ZERO),
            "Score for the value `yellow`.",
        ),
        Opt::new("node-health-red", ValueKind::Score, OptionDefault::Score(Score::NEVER), "Score for the value `red`."),
        Opt::new(
            "pacemaker-defaults",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Use Pacemaker's defaults for unset options where they differ: `stickiness` is 0, or 1 for clones, \
             `multiple-active` is `stop-start`, `interleave` is false, there are no default monitors, a crash loop stays \
             on its node, and a failed start is not repeated.",
        )
        .also_tried(&["peer-defaults"]),
    ],
    shared: &[],
    later: &[
        ("cluster-recheck-interval", "periodic recheck: the cluster reacts to every timer when it expires"),
        ("fencing-timeout", "common timeout of fence devices: set `timeout` in [fencing.NAME]"),
        ("fencing-watchdog-timeout", "such property: add [fencing.NAME] with agent = \"watchdog\""),
        ("shutdown-lock", "shutdown locks: disable the resources before the shutdown"),
        ("stop-removed-resources", "such property: a removed resource keeps running if it was unmanaged"),
    ],
};

const DEFAULT_SETS: Opt = Opt::new(
    "sets",
    ValueKind::Tables(&SET),
    OptionDefault::Unset("none"),
    "Defaults that apply only while a rule holds. The rule can select agents (`resource`) or operations (`op`).",
);

pub(crate) static DEFAULTS: Section = Section {
    header: "[defaults]",
    meaning: "Defaults of resources and operations. `[defaults.resource]` and `[defaults.operation]` are tables of \
              their own.",
    options: &[
        table_option("resource", ValueKind::Table(&DEFAULTS_RESOURCE), "Defaults for all resources.")
            .also_tried(&["resources", "meta"]),
        table_option("operation", ValueKind::Table(&DEFAULTS_OPERATION), "Defaults for all operations.")
            .also_tried(&["operations", "op"]),
        DEFAULT_SETS,
    ],
    shared: &[],
    later: &[],
};

pub(crate) static DEFAULTS_RESOURCE: Section = Section {
    header: "[defaults.resource]",
    meaning: "Default meta attributes of all resources: the options of the table *Meta attributes*.",
    options: META,
    shared: &[],
    later: &[],
};

pub(crate) static DEFAULTS_OPERATION: Section = Section {
    header: "[defaults.operation]",
    meaning: "Default options of all operations.",
    options: &[
        Opt::new(
            "timeout",
            duration_between(10, DAY),
            OptionDefault::Unset("20s, or the agent's advice if that is longer"),
            "Timeout of an operation.",
        ),
        Opt::new(
            "options",
            ValueKind::Values,
            OptionDefault::Unset("none"),
            "Further options, by their names in Pacemaker, as text.",
        ),
    ],
    shared: &[],
    later: &[],
};
