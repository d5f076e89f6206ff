//! Options of constraints and fencing levels. A resource can also be a group, clone, template or tag.

use super::{Opt, OptionDefault, ReferenceKind, Section, ValueKind};
use crate::constraint::{Discovery, LossPolicy, OrderAction, OrderKind};
use crate::role::Role;
use crate::score::Score;

const RESOURCE: ReferenceKind = ReferenceKind::Resource;

const SETS: Opt = Opt::new(
    "sets",
    ValueKind::Tables(&RESOURCE_SET),
    OptionDefault::Unset("none"),
    "Sets of resources, instead of single resources.",
);

const ROLE: ValueKind = ValueKind::Choice(Role::WORDS);

pub(crate) static LOCATION: Section = Section {
    header: "[[location]]",
    meaning: "Preference for nodes: for one `node`, or for all nodes for which a `rule` holds. `prefer` and `avoid` \
              are the short forms.",
    options: &[
        Opt::new(
            "resource",
            ValueKind::Name(RESOURCE),
            OptionDefault::Unset("required, unless `pattern` or `sets` is given"),
            "Resource, group, clone, template or tag.",
        )
        .peer("rsc"),
        Opt::new(
            "pattern",
            ValueKind::Text,
            OptionDefault::Unset("none"),
            "Regular expression. Selects all resources whose names match, or, with a leading `!`, those that do not \
             match.",
        )
        .peer("rsc-pattern"),
        SETS,
        Opt::new(
            "node",
            ValueKind::Name(ReferenceKind::Node),
            OptionDefault::Unset("required, unless `rule` is given"),
            "Node to which the score applies.",
        ),
        Opt::new(
            "score",
            ValueKind::Score,
            OptionDefault::Unset("none"),
            "Score: a number, `\"mandatory\"` or `\"never\"`. Scores of several constraints add up; `\"never\"` takes \
             precedence over all others.",
        ),
        Opt::new(
            "score-attribute",
            ValueKind::Text,
            OptionDefault::Unset("none"),
            "With `rule`, instead of `score`: node attribute that contains the score.",
        ),
        Opt::new("rule", ValueKind::Text, OptionDefault::Unset("none"), "Rule that selects the nodes. See *Rules*."),
        Opt::new("role", ROLE, OptionDefault::Unset("any"), "Role of the instances to which the constraint applies."),
        Opt::new(
            "discovery",
            ValueKind::Choice(Discovery::WORDS),
            OptionDefault::Choice("always"),
            "Probes for running instances. `always`: the node is probed. `never`: it is not. `exclusive`: only nodes \
             with such a constraint are probed.",
        )
        .peer("resource-discovery"),
    ],
    shared: &[],
    later: &[
        ("lifetime", "lifetimes: add the date to `rule`, such as \"#uname eq alpha and date lt 2030-01-01\""),
        ("rules", "lists of rules: add a [[location]] for each `rule`"),
    ],
};

pub(crate) static COLOCATION: Section = Section {
    header: "[[colocation]]",
    meaning: "Placement of one resource relative to another. `with` is the short form.",
    options: &[
        Opt::new(
            "dependent",
            ValueKind::Name(RESOURCE),
            OptionDefault::Unset("required, unless `sets` is given"),
            "Resource that follows the primary.",
        )
        .peer("rsc")
        .also_tried(&["resource"]),
        Opt::new(
            "primary",
            ValueKind::Name(RESOURCE),
            OptionDefault::Unset("required, unless `sets` is given"),
            "Resource that is placed first.",
        )
        .peer("with-rsc")
        .also_tried(&["with"]),
        Opt::new(
            "score",
            ValueKind::Score,
            OptionDefault::Score(Score::MANDATORY),
            "`\"mandatory\"`: on the same node or not at all. `\"never\"`: on another node or not at all. A number: \
             preferably together (above 0) or apart (below 0).",
        ),
        Opt::new(
            "dependent-role",
            ROLE,
            OptionDefault::Unset("any"),
            "Role of the dependent to which the constraint applies. Where the unpromoted role is forbidden, an \
             instance starts only if it has a promotion score before it runs.",
        )
        .peer("rsc-role"),
        Opt::new(
            "primary-role",
            ROLE,
            OptionDefault::Unset("any"),
            "Role of the primary to which the constraint applies.",
        )
        .peer("with-rsc-role"),
        Opt::new(
            "node-attribute",
            ValueKind::Text,
            OptionDefault::Unset("the node's name"),
            "Node attribute that must have the same value for both resources, such as the rack.",
        ),
        Opt::new(
            "influence",
            ValueKind::Bool,
            OptionDefault::Unset("`critical` of the dependent"),
            "Whether preferences of the dependent affect the placement of the primary.",
        ),
        SETS,
    ],
    shared: &[],
    later: &[],
};

const ACTIONS: ValueKind = ValueKind::Choice(OrderAction::WORDS);

pub(crate) static ORDER: Section = Section {
    header: "[[order]]",
    meaning: "Order in which resources act. `after` is the short form. Orders do not affect placement: add a \
              colocation if both resources must run on the same node.",
    options: &[
        Opt::new(
            "first",
            ValueKind::Name(RESOURCE),
            OptionDefault::Unset("required, unless `sets` is given"),
            "Resource that acts first.",
        )
        .also_tried(&["before"]),
        Opt::new("first-action", ACTIONS, OptionDefault::Choice("start"), "Action of `first`."),
        Opt::new(
            "then",
            ValueKind::Name(RESOURCE),
            OptionDefault::Unset("required, unless `sets` is given"),
            "Resource that acts second.",
        )
        .also_tried(&["after"]),
        Opt::new("then-action", ACTIONS, OptionDefault::Unset("the same as `first-action`"), "Action of `then`."),
        Opt::new(
            "kind",
            ValueKind::Choice(OrderKind::WORDS),
            OptionDefault::Choice("mandatory"),
            "`mandatory`: `then` requires `first`, and restarts with it. `optional`: the order applies only if both \
             act in the same transition. `serialize`: the actions never run at the same time.",
        ),
        Opt::new(
            "symmetrical",
            ValueKind::Bool,
            OptionDefault::Unset("true; false with `serialize`, or if one resource starts and the other stops"),
            "Whether the reverse actions run in reverse order.",
        ),
        Opt::new(
            "require-all",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "If `first` is a clone: whether all its instances are required, or only one.",
        ),
        SETS,
    ],
    shared: &[],
    later: &[],
};

pub(crate) static RESOURCE_SET: Section = Section {
    header: "sets = [{ ... }] of constraints",
    meaning: "Set of resources in a location, colocation, order or ticket constraint.",
    options: &[
        Opt::new("members", ValueKind::Names(RESOURCE), OptionDefault::Required, "Resources, in order."),
        Opt::new(
            "sequential",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Whether each member depends on the previous one. If false, the members are independent.",
        ),
        Opt::new(
            "require-all",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Only in order constraints: whether all members are required, or only one.",
        ),
        Opt::new("role", ROLE, OptionDefault::Unset("any"), "Role of the members."),
        Opt::new(
            "action",
            ACTIONS,
            OptionDefault::Choice("start"),
            "Only in order constraints: the action of the members that is ordered.",
        ),
        Opt::new(
            "kind",
            ValueKind::Choice(OrderKind::WORDS),
            OptionDefault::Unset("that of the order"),
            "Only in order constraints: `kind` of the order between the members.",
        ),
        Opt::new(
            "score",
            ValueKind::Score,
            OptionDefault::Unset("that of the constraint"),
            "Only in colocations: score of the colocation between the members.",
        ),
    ],
    shared: &[],
    later: &[],
};

pub(crate) static TICKET: Section = Section {
    header: "[[ticket]]",
    meaning: "Resources that may run only while this site holds a ticket.",
    options: &[
        Opt::new("ticket", ValueKind::Text, OptionDefault::Required, "Name of the ticket."),
        Opt::new(
            "resource",
            ValueKind::Name(RESOURCE),
            OptionDefault::Unset("required, unless `sets` is given"),
            "Resource that requires the ticket.",
        )
        .peer("rsc"),
        Opt::new("role", ROLE, OptionDefault::Unset("any"), "Role that requires the ticket.").peer("rsc-role"),
        Opt::new(
            "loss-policy",
            ValueKind::Choice(LossPolicy::WORDS),
            OptionDefault::Unset("stop; demote for the promoted role"),
            "Policy for running resources when the ticket is lost. `freeze` leaves them running, but unmanaged.",
        ),
        SETS,
    ],
    shared: &[],
    later: &[],
};

pub(crate) static FENCING_LEVEL: Section = Section {
    header: "[[fencing-level]]",
    meaning: "Fencing level for several nodes, as `config import` writes it. Use the option `fencing` of each node instead, unless you need \
              `confirm`. That option takes precedence, then levels by `node`, by `pattern`, and by `attribute`.",
    options: &[
        Opt::new(
            "pattern",
            ValueKind::Text,
            OptionDefault::Unset("none"),
            "Regular expression. Selects the nodes whose names contain a match.",
        ),
        Opt::new("node", ValueKind::Text, OptionDefault::Unset("none"), "Name of the node."),
        Opt::new(
            "attribute",
            ValueKind::Text,
            OptionDefault::Unset("none"),
            "Node attribute. Selects the nodes that have the attribute with this `value` in the file.",
        ),
        Opt::new("value", ValueKind::Text, OptionDefault::Unset("none"), "Value of `attribute`."),
        Opt::new(
            "index",
            ValueKind::Integer { min: 1, max: 9 },
            OptionDefault::Required,
            "Position of the level. Lower levels are tried first.",
        ),
        Opt::new("devices", ValueKind::Texts { max: 64 }, OptionDefault::Required, "Fence devices of the level."),
        Opt::new(
            "confirm",
            ValueKind::Choice(&["all", "any"]),
            OptionDefault::Choice("all"),
            "`all`: the devices are called one after the other, and all must confirm that the node is off. `any`: all \
             devices are called at the same time, and one confirmation is enough.",
        ),
    ],
    shared: &[],
    later: &[],
};
