//! Options of primitives, templates, groups and clones, and of their operations.

use super::table::{DAY, YEAR, duration_between};
use super::{Opt, OptionDefault, ReferenceKind, Section, ValueKind};
use crate::meta::{MultipleActive, Requires, RollOutFailure};
use crate::operation::OnFail;
use crate::role::Role;
use crate::score::Score;

/// Meta attributes of a resource, which are also the options of `[defaults.resource]`.
pub(crate) const META: &[Opt] = &[
    Opt::new(
        "target-role",
        ValueKind::Choice(Role::WORDS),
        OptionDefault::Choice("started"),
        "Target role of the resource. `promoted` and `unpromoted` are for promotable clones; `unpromoted` prevents all \
         promotions.",
    ),
    Opt::new(
        "stickiness",
        ValueKind::Score,
        OptionDefault::Score(Score::DEFAULT_STICKINESS),
        "Preference for the current node. With 1, a resource does not move back after a failover, unless a `prefer` \
         outweighs it. With 0, it moves freely.",
    )
    .peer("resource-stickiness"),
    Opt::new(
        "priority",
        ValueKind::Integer { min: -1_000_000, max: 1_000_000 },
        OptionDefault::Integer(0),
        "Resources with a higher priority are placed first. If not all resources can run, they are stopped last.",
    ),
    Opt::new(
        "managed",
        ValueKind::Bool,
        OptionDefault::Bool(true),
        "If false, the cluster monitors the resource, but neither starts nor stops it.",
    )
    .peer("is-managed"),
    Opt::new(
        "maintenance",
        ValueKind::Bool,
        OptionDefault::Bool(false),
        "If true, the cluster neither starts, stops nor monitors the resource.",
    ),
    Opt::new(
        "migration-threshold",
        ValueKind::Integer { min: 0, max: 1_000_000 },
        OptionDefault::Unset("no limit"),
        "Number of failures on a node after which the resource may not run there until they are cleared; 0 for no \
         limit. If unset, a node is only the last choice after three failures in a row, or after a failed start.",
    ),
    Opt::new(
        "failure-timeout",
        duration_between(0, YEAR),
        OptionDefault::Unset("never"),
        "Time without a new failure after which old failures are cleared; `0s` for never.",
    ),
    Opt::new(
        "tolerated-failures",
        ValueKind::Integer { min: 0, max: 100 },
        OptionDefault::Integer(0),
        "Number of recurring monitors in a row that may fail or time out without a recovery. The resource is degraded \
         meanwhile. A `check` command must exit with 75 for this. See [monitors](services/monitors.md#tolerate-failed-monitors).",
    ),
    Opt::new(
        "pid-file",
        ValueKind::Text,
        OptionDefault::Unset("the file that a parameter such as `pid` or `pidfile` names"),
        "Absolute path of the PID file of a service with an OCF agent or with commands. When this process ends, the \
         monitor runs at once. See [monitors](services/monitors.md#when-a-process-ends).",
    ),
    Opt::new(
        "min-healthy-time",
        duration_between(0, YEAR),
        OptionDefault::Unset("10s, plus the time of `tolerated-failures`"),
        "Time for which the service must stay healthy until [its start has succeeded](services/change.md#when-a-start-has-succeeded). \
         Roll-outs and `--wait` wait for this; dependent resources do not.",
    ),
    Opt::new(
        "critical",
        ValueKind::Bool,
        OptionDefault::Bool(true),
        "Whether the resource affects the placement of the resources that it is colocated with. If false, it is \
         stopped rather than moving them.",
    ),
    Opt::new(
        "requires",
        ValueKind::Choice(Requires::WORDS),
        OptionDefault::Unset("fencing; quorum if fencing is disabled; unfencing if a fence device unfences"),
        "Conditions for starting the resource. `nothing`: none. `quorum`: the partition is quorate. `fencing`: in \
         addition, every lost node is fenced. `unfencing`: in addition, the resource's own node is unfenced. With \
         `nothing` or `quorum` the resource may run twice, since it does not wait for fencing. The daemon starts \
         nothing without quorum, even with `nothing`.",
    ),
    Opt::new(
        "multiple-active",
        ValueKind::Choice(MultipleActive::WORDS),
        OptionDefault::Unset(
            "a copy that the cluster has not started is stopped, if its own is healthy; otherwise `stop-start`",
        ),
        "Reaction if the resource is active on several nodes. `stop-start`: stop all instances, and start one. \
         `stop-unexpected`: stop all instances except the expected one. `stop-only`: stop all instances. `block`: \
         change nothing.",
    ),
    Opt::new(
        "allow-migrate",
        ValueKind::Bool,
        OptionDefault::Bool(false),
        "Whether the agent can migrate the running resource to another node. It moves by a stop and a start to a node \
         without probes (`discovery`), and if its parameters have rules whose result can change.",
    ),
    Opt::new(
        "allow-unhealthy-nodes",
        ValueKind::Bool,
        OptionDefault::Bool(false),
        "Whether the resource may run on nodes that other resources must leave because of the node's health.",
    ),
    Opt::new(
        "meta",
        ValueKind::Values,
        OptionDefault::Unset("none"),
        "Further meta attributes for agents, as text. Those that have an option in the same table are rejected here.",
    ),
];

/// Options for the instances of a clone.
const INSTANCES: &[Opt] = &[
    Opt::new("promotable", ValueKind::Bool, OptionDefault::Bool(false), "Whether instances can be promoted."),
    Opt::new(
        "promoted-max",
        ValueKind::Integer { min: 0, max: 10_000 },
        OptionDefault::Unset("1"),
        "Maximum number of promoted instances.",
    )
    .also_tried(&["master-max"]),
    Opt::new(
        "promoted-node-max",
        ValueKind::Integer { min: 0, max: 10_000 },
        OptionDefault::Unset("1"),
        "Maximum number of promoted instances per node.",
    )
    .also_tried(&["master-node-max"]),
    Opt::new(
        "replicas",
        ValueKind::Integer { min: 0, max: 10_000 },
        OptionDefault::Unset("the number of nodes"),
        "Maximum number of instances.",
    )
    .peer("clone-max"),
    Opt::new(
        "replicas-per-node",
        ValueKind::Integer { min: 0, max: 10_000 },
        OptionDefault::Unset("1"),
        "Maximum number of instances per node.",
    )
    .peer("clone-node-max"),
    Opt::new(
        "clone-min",
        ValueKind::Integer { min: 0, max: 10_000 },
        OptionDefault::Unset("all"),
        "Number of instances that must run before resources that are ordered after the clone may start.",
    ),
    Opt::new(
        "max-unavailable",
        ValueKind::Integer { min: 1, max: 10_000 },
        OptionDefault::Unset("1"),
        "Number of instances that may be down at the same time while a change or `resource restart` restarts the clone. \
         The others restart when these run again. Promoted instances restart last. If a clone without `interleave` \
         starts after this one, all instances restart at once.",
    ),
    Opt::new(
        "globally-unique",
        ValueKind::Bool,
        OptionDefault::Bool(false),
        "Whether each instance is a separate service. If false, all instances are identical.",
    ),
    Opt::new(
        "interleave",
        ValueKind::Bool,
        OptionDefault::Unset(
            "true if each instance has a partner on its node: the other clone runs on all nodes, or is named in `with`",
        ),
        "Whether orders and colocations with another clone apply per node, instead of to all instances. Then a \
         failure restarts only the instances on its own node.",
    ),
    Opt::new("ordered", ValueKind::Bool, OptionDefault::Bool(false), "Whether instances start one after the other."),
    Opt::new(
        "notify",
        ValueKind::Bool,
        OptionDefault::Bool(false),
        "Whether agents are notified before and after instances start, stop, are promoted or demoted.",
    ),
];

const SPREAD: Opt = Opt::new(
    "spread",
    ValueKind::Text,
    OptionDefault::Unset("none"),
    "Node attribute, such as `\"rack\"`. An instance starts on a node whose value has the fewest instances. Running \
     instances stay until `resource rebalance`. Each node that may run an instance must have the attribute.",
);

const ON_ROLL_OUT_FAILURE: Opt = Opt::new(
    "on-roll-out-failure",
    ValueKind::Choice(RollOutFailure::WORDS),
    OptionDefault::Choice("pause"),
    "Reaction if an instance fails while a change restarts one after the other. `pause`: the other instances keep the \
     old definition. `roll-back`: all return to it, also within a minute after the end. Both last until the definition \
     changes again or `resource cleanup` is run.",
)
.also_tried(&["on-failure"]);

/// Options of a container with replicas.
const REPLICAS: [Opt; 4] = [
    Opt::new(
        "replicas",
        ValueKind::Integer { min: 1, max: 1_000 },
        OptionDefault::Unset("a single container"),
        "Number of containers of `image`, or of instances of `postgresql`. They are the instances of the clone `NAME-replicas`. In `mounts`, `env`, `run`, \
         `args`, `check` and `engine-options`, `{replica}` stands for the number of the replica, from 0. Of a range of ports, \
         `\"8080-8089:80\"`, each replica has one.",
    )
    .also_tried(&["clone-max"]),
    Opt::new(
        "replicas-per-node",
        ValueKind::Integer { min: 1, max: 1_000 },
        OptionDefault::Integer(1),
        "Maximum number of replicas on one node.",
    )
    .also_tried(&["replicas-per-host", "clone-node-max"]),
    Opt::new(
        "promoted-max",
        ValueKind::Integer { min: 0, max: 1_000 },
        OptionDefault::Integer(0),
        "Number of replicas that the agent in the image promotes.",
    ),
    Opt::new(
        "address",
        ValueKind::Text,
        OptionDefault::Unset("the addresses of the node"),
        "Virtual IP address of the container, `\"10.0.0.60/24\"`, on which its ports are published. Further replicas \
         have the addresses that follow. With `postgresql`: the address of the primary, as the resource `NAME-address`.",
    )
    .also_tried(&["ip-range-start"]),
];

const UTILIZATION: Opt = Opt::new(
    "utilization",
    ValueKind::Values,
    OptionDefault::Unset("none"),
    "Required capacity, `{ cpu = 2, memory = 4096 }`. Used with a `placement-strategy`.",
);

const SETS: Opt = Opt::new(
    "sets",
    ValueKind::Tables(&SET),
    OptionDefault::Unset("none"),
    "Values that apply only while a rule holds, or that take precedence by their score.",
);

pub(crate) static SET: Section = Section {
    header: "sets = [{ ... }]",
    meaning: "Values that apply only while a rule holds. If several sets apply, the one with the higher score takes \
              precedence.",
    options: &[
        Opt::new(
            "of",
            ValueKind::Choice(&["params", "meta", "utilization", "attributes", "resource", "operation"]),
            OptionDefault::Required,
            "Target of the values: `params`, `meta` or `utilization` of a resource, `attributes` or `utilization` of a \
             node, or defaults for every `resource` or `operation`.",
        ),
        Opt::new(
            "values",
            ValueKind::Values,
            OptionDefault::Required,
            "Names and values, by the names that Pacemaker uses.",
        ),
        Opt::new("score", ValueKind::Score, OptionDefault::Score(Score::ZERO), "Precedence of the set."),
        Opt::new("rule", ValueKind::Text, OptionDefault::Unset("always"), "Rule that must hold. See *Rules*."),
    ],
    shared: &[],
    later: &[],
};

const SHORT_FORMS: [Opt; 7] = [
    Opt::new(
        "prefer",
        ValueKind::Scores,
        OptionDefault::Unset("no preference"),
        "Scores of nodes, `{ alpha = 50 }`. Short for `[[location]]`.",
    ),
    Opt::new(
        "avoid",
        ValueKind::Names(ReferenceKind::Node),
        OptionDefault::Unset("none"),
        "Nodes on which the resource never runs, `[\"gamma\"]`. Short for `[[location]]` with the score `\"never\"`.",
    ),
    Opt::new(
        "after",
        ValueKind::Names(ReferenceKind::Resource),
        OptionDefault::Unset("none"),
        "Resources or groups that start before this resource and stop after it. Short for `[[order]]`.",
    ),
    Opt::new(
        "wait-for",
        ValueKind::Names(ReferenceKind::Resource),
        OptionDefault::Unset("none"),
        "Resources or groups that start before this resource if both are about to start. It keeps running when they \
         restart. Short for `[[order]]` with the kind `\"optional\"`.",
    )
    .also_tried(&["depends_on", "depends-on"]),
    Opt::new(
        "with",
        ValueKind::Names(ReferenceKind::Resource),
        OptionDefault::Unset("none"),
        "This resource runs only on the node of these resources or groups. Short for \
         `[[colocation]]`.",
    ),
    Opt::new(
        "with-promoted",
        ValueKind::Names(ReferenceKind::Resource),
        OptionDefault::Unset("none"),
        "This resource runs only with the promoted instance of these clones. It starts after the promotion, and stops \
         before the demotion. Short for a `[[colocation]]` and an `[[order]]`.",
    ),
    Opt::new(
        "volumes",
        ValueKind::Names(ReferenceKind::Resource),
        OptionDefault::Unset("those that `mounts` uses"),
        "[Volumes](volumes.md) that this resource needs. It runs where they are mounted, and after that.",
    ),
];

const AGENT: Opt = Opt::new(
    "agent",
    ValueKind::Text,
    OptionDefault::Unset("none; alternatives are `run`, `image`, or `start` with `stop` and `check`"),
    "Agent of the resource: `\"ocf:PROVIDER:TYPE\"`, such as `\"ocf:heartbeat:pgsql\"`; a systemd unit, \
     `\"systemd:UNIT\"`, such as `\"systemd:nginx\"` or `\"systemd:backup.timer\"`; `\"postgresql\"`, a \
     [replicated database](postgresql.md); or `\"address\"`, a virtual IP \
     address (`params = { ip = \"10.0.0.50\" }`). With `image`: an OCF agent in the image, which runs inside the \
     container.",
)
.peer("class, provider, type")
.also_tried(&["type", "class", "provider"]);

const PARAMS: Opt = Opt::new(
    "params",
    ValueKind::Values,
    OptionDefault::Unset("none"),
    "Parameters of the agent: strings, numbers, `true` or `false`.",
)
.peer("instance attributes")
.also_tried(&["parameters", "attributes", "options"]);

const MONITOR: Opt = Opt::new(
    "monitor",
    duration_between(10, YEAR),
    OptionDefault::Unset(
        "for OCF agents, the interval in the agent's metadata; 10s for other resources. Most state changes of systemd \
         units, addresses, and resources with `run` or `image` are also detected immediately, as is the end of a \
         process",
    ),
    "Monitor interval. Short for `operations = [{ name = \"monitor\", interval = ... }]`.",
)
.also_tried(&["interval"]);

const OPERATIONS: Opt = Opt::new(
    "operations",
    ValueKind::Tables(&OPERATION),
    OptionDefault::Unset("none"),
    "Operations with their own interval, timeout or reaction to failures. All others use the defaults.",
)
.also_tried(&["op", "ops", "operation"]);

/// Options of programs in the foreground and of containers.
const PROGRAM: [Opt; 3] = [
    Opt::new(
        "run",
        ValueKind::Text,
        OptionDefault::Unset("none; with `image`, the command of the image"),
        "Command line, run by `/bin/sh -c`, of a program that stays in the foreground while the service is up. All \
         processes that it starts end with it. `paceline logs` shows its output. With `image`, it runs inside the \
         container: the entry point gets the arguments `/bin/sh -c LINE`.",
    )
    .also_tried(&["command", "exec", "program"]),
    Opt::new(
        "user",
        ValueKind::Text,
        OptionDefault::Unset("the user of the daemon, which is root"),
        "User that runs the program and its `check`.",
    ),
    Opt::new(
        "env",
        ValueKind::Values,
        OptionDefault::Unset("none"),
        "Environment variables of `run` or the container, `{ MODE = \"live\" }`. Those of a container can have \
         secrets within their values.",
    )
    .also_tried(&["environment"]),
];

const CONTAINER: [Opt; 11] = [
    Opt::new(
        "image",
        ValueKind::Text,
        OptionDefault::Unset("none"),
        "Container image, `\"localhost/shop:3\"`. `paceline apply` pulls it on the nodes that lack it. A start never \
         does.",
    ),
    Opt::new(
        "args",
        ValueKind::Words,
        OptionDefault::Unset("the command of the image"),
        "Arguments for the entry point of the image, `[\"--port\", \"80\"]`. No shell reads them.",
    ),
    Opt::new(
        "env-files",
        ValueKind::Texts { max: 64 },
        OptionDefault::Unset("none"),
        "Files on each node with lines `NAME=VALUE`, without quotes. A start reads them. `env` takes precedence.",
    )
    .also_tried(&["env_file"]),
    Opt::new(
        "aliases",
        ValueKind::Texts { max: 64 },
        OptionDefault::Unset("none"),
        "Further names under which the other containers of its group find this one.",
    ),
    Opt::new(
        "ports",
        ValueKind::Texts { max: 64 },
        OptionDefault::Unset("none"),
        "Ports that are published, `[\"8080:80\"]`, in the syntax of `--publish`.",
    ),
    Opt::new(
        "mounts",
        ValueKind::Texts { max: 64 },
        OptionDefault::Unset("none"),
        "Directories or volumes that are mounted, `[\"/srv/shop:/data\"]`, in the syntax of `--volume`. Their \
         [data must move with the container](services/containers.md#data). A secret as the source becomes a file.",
    )
    .also_tried(&["volumes"]),
    Opt::new(
        "shared-mounts",
        ValueKind::Texts { max: 64 },
        OptionDefault::Unset("none"),
        "Directories in `mounts`, or above them, that have the same data on all nodes, such as those on NFS.",
    ),
    Opt::new(
        "disposable-mounts",
        ValueKind::Texts { max: 64 },
        OptionDefault::Unset("none"),
        "Sources in `mounts`, or directories above them, that may be empty or old after a move, such as a cache.",
    ),
    Opt::new(
        "engine",
        ValueKind::Choice(&["podman", "docker"]),
        OptionDefault::Choice("podman"),
        "Program that runs the container.",
    ),
    Opt::new(
        "engine-options",
        ValueKind::Texts { max: 256 },
        OptionDefault::Unset("none"),
        "Further options of `podman run` or `docker run`, one per entry: `[\"--network=host\"]`. `--restart` is \
         rejected, since the engine would restart the container without the cluster.",
    ),
    Opt::new(
        "accept-secrets-on-disk",
        ValueKind::Bool,
        OptionDefault::Bool(false),
        "Accepts that Docker keeps the secrets in `env` on its disk, also after their deletion.",
    ),
];

pub(crate) static RESOURCE: Section = Section {
    header: "[resources.NAME]",
    meaning: "A service that the cluster manages. One of the following defines it: an agent or systemd unit (`agent`, \
              `params`); a program in the foreground (`run`); a container (`image`); three command lines (`start`, \
              `stop`, `check`). The meta attributes of the next table are set directly in this table. Names of \
              resources and groups must be unique.",
    options: &[
        AGENT,
        PARAMS,
        Opt::new(
            "start",
            ValueKind::Text,
            OptionDefault::Unset("none"),
            "Command line, run by `/bin/sh -c`, that starts the service and returns when it is up. Exit code 0 means \
             success.",
        ),
        Opt::new(
            "stop",
            ValueKind::Text,
            OptionDefault::Unset("none"),
            "Command line that stops the service and returns when it is down. Exit code 0 means success, also if the \
             service was not running.",
        ),
        Opt::new(
            "check",
            ValueKind::Text,
            OptionDefault::Unset("none"),
            "URL or command line that checks the service: `http://localhost:8080/health`, `https://...` or \
             `tcp://localhost:5432`. With `start` and `stop`, exit code 0 means running, 75 running but not healthy, \
             126 and 127 an error, any other code not running. Optional for all other services, which have started \
             when it succeeds, and have failed when it fails. With `image`, a command runs inside the container, \
             without a shell if it is a JSON list, and replaces the engine's health check. See \
             [monitors](services/monitors.md#check-that-a-service-replies).",
        )
        .also_tried(&["status"]),
        PROGRAM[0],
        PROGRAM[1],
        PROGRAM[2],
        CONTAINER[0],
        CONTAINER[1],
        CONTAINER[2],
        CONTAINER[3],
        CONTAINER[4],
        CONTAINER[5],
        CONTAINER[6],
        CONTAINER[7],
        CONTAINER[8],
        CONTAINER[9],
        CONTAINER[10],
        REPLICAS[0],
        REPLICAS[1],
        REPLICAS[2],
        REPLICAS[3],
        INSTANCES[6],
        ON_ROLL_OUT_FAILURE,
        SPREAD,
        MONITOR,
        OPERATIONS,
        Opt::new(
            "template",
            ValueKind::Name(ReferenceKind::Resource),
            OptionDefault::Unset("none"),
            "Template for options that are not set here. Operations are also completed: one with only a `timeout` here \
             keeps the other options that it has in the template. With `pacemaker-defaults`, an operation here replaces \
             that of the template.",
        ),
        UTILIZATION,
        SETS,
        SHORT_FORMS[0],
        SHORT_FORMS[1],
        SHORT_FORMS[2],
        SHORT_FORMS[3],
        SHORT_FORMS[4],
        SHORT_FORMS[5],
        SHORT_FORMS[6],
    ],
    shared: META,
    later: &[
        ("clone", "option to clone a resource in its own table: add [clones.NAME] with resource = \"...\""),
        ("promotable", "promotable primitives: add [clones.NAME] with resource = \"...\" and promotable = true"),
        ("remote-node", "connections to guests: add [nodes.NAME] with role = \"remote\" and `guest-of`"),
    ],
};

pub(crate) static TEMPLATE: Section = Section {
    header: "[templates.NAME]",
    meaning: "Common options of the resources that name this table as their `template`. A template has no \
              `run`, `image` or command lines. Options of the resource itself take precedence.",
    options: &[AGENT, PARAMS, MONITOR, OPERATIONS, UTILIZATION, SETS],
    shared: META,
    later: &[],
};

pub(crate) static CLONE: Section = Section {
    header: "[clones.NAME]",
    meaning: "Instances of one resource or group on several nodes. The options apply to all instances. Meta attributes \
              are also allowed.",
    options: &[
        Opt::new(
            "resource",
            ValueKind::Name(ReferenceKind::Resource),
            OptionDefault::Required,
            "Resource or group to clone.",
        ),
        SETS,
        SHORT_FORMS[0],
        SHORT_FORMS[1],
        SHORT_FORMS[2],
        SHORT_FORMS[3],
        SHORT_FORMS[4],
        SHORT_FORMS[5],
        SHORT_FORMS[6],
        INSTANCES[0],
        INSTANCES[1],
        INSTANCES[2],
        INSTANCES[3],
        INSTANCES[4],
        INSTANCES[5],
        INSTANCES[6],
        ON_ROLL_OUT_FAILURE,
        SPREAD,
        INSTANCES[7],
        INSTANCES[8],
        INSTANCES[9],
        INSTANCES[10],
        Opt::new(
            "accept-lost-writes",
            ValueKind::Bool,
            OptionDefault::Bool(false),
            "Accepts that a failover can lose acknowledged writes. A promotable clone of `pgsqlms` or `redis` needs it.",
        ),
    ],
    shared: META,
    later: &[],
};

/// Meta attributes as a section of `docs/reference.md`.
pub(crate) static META_ONLY: Section = Section {
    header: "Meta attributes",
    meaning: "Options that define how the cluster manages a resource. They are set directly in `[resources.NAME]`.",
    options: META,
    shared: &[],
    later: &[],
};

pub(crate) static OPERATION: Section = Section {
    header: "operations = [{ ... }]",
    meaning: "One operation of a resource, inside `[resources.NAME]`. Also written as `[[resources.NAME.operations]]`.",
    options: &[
        Opt::new(
            "name",
            ValueKind::Choice(&[
                "start",
                "stop",
                "monitor",
                "promote",
                "demote",
                "notify",
                "migrate_to",
                "migrate_from",
                "reload-agent",
                "reload",
                "migrate",
            ]),
            OptionDefault::Required,
            "Name of the operation.",
        ),
        Opt::new(
            "interval",
            duration_between(10, YEAR),
            OptionDefault::Unset("once"),
            "Interval, only for `monitor`. Each monitor of a resource needs a different interval. A monitor without an \
             interval is a probe, which runs before any resource is started.",
        ),
        Opt::new(
            "timeout",
            duration_between(10, DAY),
            OptionDefault::Unset("`timeout` of `[defaults.operation]`"),
            "Timeout of the operation, which counts as a failure. A planned stop gets more time.",
        ),
        Opt::new(
            "on-fail",
            ValueKind::Choice(OnFail::WORDS),
            OptionDefault::Unset("restart; for `stop`, fence, or block if fencing is disabled"),
            "Reaction to a failure. `restart`: stop and start again, on the same node or another one. `stop`: stop \
             until the failure is cleared. `block`: change nothing until the failure is cleared. `fence`: fence the \
             node. `ignore`: ignore the failure; not for `stop` and `demote`. `ban`: stop, and start on another node. \
             `demote`: demote, without a full restart. `standby`: move all resources off the node.",
        ),
        Opt::new(
            "role",
            ValueKind::Choice(Role::WORDS),
            OptionDefault::Unset("started, and unpromoted for promotable clones"),
            "Only for monitors: role in which the monitor runs. `stopped` checks the nodes on which the resource \
             should not run.",
        ),
        Opt::new(
            "enabled",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Only for monitors: whether the monitor is repeated.",
        ),
        Opt::new("params", ValueKind::Values, OptionDefault::Unset("none"), "Parameters for this operation only."),
        Opt::new(
            "options",
            ValueKind::Values,
            OptionDefault::Unset("none"),
            "Further options, by their names in Pacemaker, as text.",
        ),
        SETS,
    ],
    shared: &[],
    later: &[],
};

pub(crate) static GROUP: Section = Section {
    header: "[groups.NAME]",
    meaning: "Resources that run together on one node. They start in the order listed and stop in reverse; with \
              `meta.ordered = false`, only by their own orders. Their containers share a network. Options \
              that are set here apply to all members; others can be set by each member. Meta attributes are also \
              allowed.",
    options: &[
        Opt::new(
            "members",
            ValueKind::Names(ReferenceKind::Resource),
            OptionDefault::Required,
            "The resources, in start order.",
        )
        .also_tried(&["resources", "member"]),
        PARAMS,
        SETS,
        SHORT_FORMS[0],
        SHORT_FORMS[1],
        SHORT_FORMS[2],
        SHORT_FORMS[3],
        SHORT_FORMS[4],
        SHORT_FORMS[5],
        SHORT_FORMS[6],
    ],
    shared: META,
    later: &[
        ("clone", "option to clone a group in its own table: add [clones.NAME] with resource = \"...\""),
        ("ordered", "such option for groups: write meta.ordered = false"),
    ],
};
