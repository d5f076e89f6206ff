//! Parser of `[[location]]`, `[[colocation]]`, `[[order]]`, `[[ticket]]`, and of their short forms, such as `after`.

use super::fields::Fields;
use super::value::Located;
use super::written::{origin_id, parse_rule};
use crate::constraint::{
    Colocation, Constraints, Discovery, Location, LocationPreference, LocationRule, LocationScore, LocationSubject,
    LossPolicy, OrderAction, OrderConstraint, OrderKind, ResourceSet, RuleScore, TicketConstraint,
};
use crate::option::{CLONE, COLOCATION, GROUP, LOCATION, ORDER, RESOURCE, RESOURCE_SET, TICKET};
use crate::position::Positions;
use crate::report::Report;
use crate::role::Role;
use crate::score::Score;
use std::ops::Range;
use toml::de::DeTable;

/// A TOML table and its byte range in the file.
type Table<'a> = Located<&'a DeTable<'a>>;

/// Constraints with their positions.
#[derive(Default)]
struct Drafts {
    locations: Vec<(Range<usize>, Location)>,
    colocations: Vec<(Range<usize>, Colocation)>,
    orders: Vec<(Range<usize>, OrderConstraint)>,
}

/// Sorts constraints of one kind by position, and stores the positions in `spots`.
fn sort_by_position<T>(mut drafts: Vec<(Range<usize>, T)>, spots: &mut Vec<Range<usize>>) -> Vec<T> {
    drafts.sort_by_key(|(place, _)| place.start);
    let (places, constraints) = drafts.into_iter().unzip();
    *spots = places;
    constraints
}

/// Reads all constraints in the cluster file.
pub(super) fn read(file: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Constraints {
    let mut drafts = Drafts::default();
    for (table, section) in [("resources", &RESOURCE), ("groups", &GROUP), ("clones", &CLONE)] {
        for (name, table) in file.named_tables(table) {
            let fields = Fields::read(section, name.value, name.span.clone(), table, report);
            drafts.add_short_forms(name.value, &fields, report);
        }
    }
    for table in file.tables("location") {
        if let Some(location) = read_location(table, report) {
            drafts.locations.push((table.span.clone(), location));
        }
    }
    for table in file.tables("colocation") {
        if let Some(colocation) = read_colocation(table, report) {
            drafts.colocations.push((table.span.clone(), colocation));
        }
    }
    for table in file.tables("order") {
        if let Some(order) = read_order(table, report) {
            drafts.orders.push((table.span.clone(), order));
        }
    }
    spots.tickets = file.tables("ticket").iter().map(|table| table.span.clone()).collect();
    Constraints {
        locations: sort_by_position(drafts.locations, &mut spots.locations),
        colocations: sort_by_position(drafts.colocations, &mut spots.colocations),
        orders: sort_by_position(drafts.orders, &mut spots.orders),
        tickets: file.tables("ticket").iter().map(|table| read_ticket(table, report)).collect(),
    }
}

impl Drafts {
    fn add_short_forms(&mut self, of: &str, fields: &Fields<'_>, report: &Report<'_>) {
        let scores = fields.scores("prefer").iter().map(|(node, score)| ("prefer", node, score.value));
        let never = fields.texts("avoid").iter().map(|node| ("avoid", node, Score::NEVER));
        for (word, node, score) in scores.chain(never) {
            let location = Location {
                id: origin_id(word, node, report).into(),
                subject: LocationSubject::Resource(of.to_owned()),
                role: None,
                discovery: Discovery::Always,
                preference: LocationPreference::Node(LocationScore { node: node.value.to_owned(), score }),
            };
            self.locations.push((node.span.clone(), location));
        }
        for (word, primary_role) in [("with", None), ("with-promoted", Some(Role::Promoted))] {
            for other in fields.texts(word) {
                let colocation = Colocation {
                    id: origin_id(word, other, report),
                    score: Score::MANDATORY,
                    dependent: of.to_owned(),
                    primary: other.value.to_owned(),
                    primary_role,
                    ..Colocation::default()
                };
                self.colocations.push((other.span.clone(), colocation));
            }
        }
        for (word, first_action, kind) in [
            ("after", OrderAction::Start, OrderKind::Mandatory),
            ("wait-for", OrderAction::Start, OrderKind::Optional),
            ("with-promoted", OrderAction::Promote, OrderKind::Mandatory),
        ] {
            for other in fields.texts(word) {
                let order = OrderConstraint {
                    id: origin_id(word, other, report),
                    first: other.value.to_owned(),
                    first_action,
                    kind,
                    then: of.to_owned(),
                    ..OrderConstraint::default()
                };
                self.orders.push((other.span.clone(), order));
            }
        }
    }
}

fn role(fields: &Fields<'_>, name: &str) -> Option<Role> {
    fields.given_choice(name).and_then(Role::parse)
}

fn action(fields: &Fields<'_>, name: &str) -> Option<OrderAction> {
    fields.given_choice(name).and_then(OrderAction::parse)
}

fn read_sets(fields: &Fields<'_>, report: &mut Report<'_>) -> Vec<ResourceSet> {
    let mut sets = Vec::new();
    for table in fields.tables("sets") {
        let subject = format!("a set of {}", fields.subject);
        let of = Fields::read_as(&RESOURCE_SET, subject, table.span.clone(), table.value, report);
        sets.push(ResourceSet {
            id: origin_id("sets", table, report),
            members: of.texts("members").iter().map(|member| member.value.to_owned()).collect(),
            sequential: of.bool("sequential"),
            require_all: of.bool("require-all"),
            role: role(&of, "role"),
            action: action(&of, "action"),
            kind: of.given_choice("kind").and_then(OrderKind::parse),
            score: of.given_score("score"),
        });
    }
    sets
}

/// Checks that a constraint names either two resources or sets. Returns `false` after reporting an error.
fn check_resources(fields: &Fields<'_>, names: [&str; 2], table: &Table<'_>, report: &mut Report<'_>) -> bool {
    let both = names.iter().all(|name| fields.has(name));
    let some = names.iter().any(|name| fields.has(name));
    if both != fields.has("sets") && both == some {
        return true;
    }
    let message = format!("{} needs both `{}` and `{}`, or `sets` instead", fields.subject, names[0], names[1]);
    report.missing(table.span.clone(), message, None);
    false
}

fn read_location(table: &Table<'_>, report: &mut Report<'_>) -> Option<Location> {
    let fields = Fields::read(&LOCATION, "", table.span.clone(), table.value, report);
    let subject = match (fields.string("resource"), fields.string("pattern"), fields.has("sets")) {
        (Some(resource), None, false) => LocationSubject::Resource(resource),
        (None, Some(pattern), false) => match pattern.strip_prefix('!') {
            Some(rest) => LocationSubject::Pattern { expression: rest.to_owned(), negated: true },
            None => LocationSubject::Pattern { expression: pattern, negated: false },
        },
        (None, None, true) => LocationSubject::Sets(read_sets(&fields, report)),
        _ => {
            let message = "a [[location]] needs one of `resource`, `pattern` and `sets`".to_owned();
            report.missing(table.span.clone(), message, None);
            return None;
        }
    };
    if let LocationSubject::Pattern { expression, .. } = &subject
        && let Err(error) = regex_lite::Regex::new(expression)
    {
        let message = format!("{expression:?} is not a regular expression: {error}");
        report.reject_new(fields.span_of("pattern"), message, None);
    }
    let preference = read_preference(&fields, table, report)?;
    Some(Location {
        id: origin_id("[[location]]", table, report).into(),
        subject,
        role: role(&fields, "role"),
        discovery: Discovery::parse(fields.choice("discovery")).unwrap_or_default(),
        preference,
    })
}

fn read_preference(fields: &Fields<'_>, table: &Table<'_>, report: &mut Report<'_>) -> Option<LocationPreference> {
    let message = match (fields.has("node"), fields.has("rule")) {
        (true, false) => match fields.given_score("score") {
            Some(score) => {
                return Some(LocationPreference::Node(LocationScore { node: fields.string("node")?, score }));
            }
            None if fields.has("score") => return None,
            None => "a [[location]] with a `node` needs a `score`",
        },
        (false, true) => return read_location_rule(fields, table, report).map(LocationPreference::Rule),
        _ => "a [[location]] needs either `node` or `rule`",
    };
    report.missing(table.span.clone(), message.to_owned(), None);
    None
}

fn read_location_rule(fields: &Fields<'_>, table: &Table<'_>, report: &mut Report<'_>) -> Option<LocationRule> {
    let rule = parse_rule(&fields.text("rule")?, report)?;
    let score = match (fields.given_score("score"), fields.string("score-attribute")) {
        (Some(score), None) => RuleScore::Score(score),
        (None, Some(attribute)) => RuleScore::Attribute(attribute),
        _ => {
            let message = "a rule needs one of `score` and `score-attribute`".to_owned();
            report.missing(table.span.clone(), message, None);
            return None;
        }
    };
    Some(LocationRule { rule, score })
}

fn read_colocation(table: &Table<'_>, report: &mut Report<'_>) -> Option<Colocation> {
    let fields = Fields::read(&COLOCATION, "", table.span.clone(), table.value, report);
    check_resources(&fields, ["dependent", "primary"], table, report).then(|| Colocation {
        id: origin_id("[[colocation]]", table, report),
        score: fields.score("score"),
        dependent: fields.string("dependent").unwrap_or_default(),
        dependent_role: role(&fields, "dependent-role"),
        primary: fields.string("primary").unwrap_or_default(),
        primary_role: role(&fields, "primary-role"),
        node_attribute: fields.string("node-attribute"),
        influence: fields.given_bool("influence"),
        sets: read_sets(&fields, report),
    })
}

fn read_order(table: &Table<'_>, report: &mut Report<'_>) -> Option<OrderConstraint> {
    let fields = Fields::read(&ORDER, "", table.span.clone(), table.value, report);
    let kind = OrderKind::parse(fields.choice("kind")).unwrap_or_default();
    let first_action = action(&fields, "first-action").unwrap_or(OrderAction::Start);
    let then_action = action(&fields, "then-action").unwrap_or(first_action);
    let sets = read_sets(&fields, report);
    // "Start A, then stop B" has no valid reverse: when both move, each would wait for the other.
    let mut actions: Vec<OrderAction> = sets.iter().map(|set| set.action.unwrap_or(first_action)).collect();
    if sets.is_empty() {
        actions.extend([first_action, then_action]);
    }
    let has_reverse = actions.iter().all(|action| action.brings_up() == actions[0].brings_up());
    let symmetrical = fields.given_bool("symmetrical");
    if symmetrical == Some(true) && !has_reverse {
        let message = "an order between a start and a stop cannot be symmetrical: when both resources move, each \
         would wait for the other";
        report.error(fields.span_of("symmetrical"), message.to_owned(), Some("remove `symmetrical`".to_owned()));
    }
    check_resources(&fields, ["first", "then"], table, report).then(|| OrderConstraint {
        id: origin_id("[[order]]", table, report),
        kind,
        symmetrical: kind != OrderKind::Serialize && symmetrical.unwrap_or(has_reverse),
        require_all: fields.bool("require-all"),
        first: fields.string("first").unwrap_or_default(),
        first_action,
        then: fields.string("then").unwrap_or_default(),
        then_action,
        sets,
    })
}

fn read_ticket(table: &Table<'_>, report: &mut Report<'_>) -> TicketConstraint {
    let fields = Fields::read(&TICKET, "", table.span.clone(), table.value, report);
    if fields.has("resource") == fields.has("sets") {
        let message = "a [[ticket]] needs either `resource` or `sets`".to_owned();
        report.missing(table.span.clone(), message, None);
    }
    TicketConstraint {
        id: origin_id("[[ticket]]", table, report),
        ticket: fields.string("ticket").unwrap_or_default(),
        loss_policy: fields.given_choice("loss-policy").and_then(LossPolicy::parse),
        resource: fields.string("resource").unwrap_or_default(),
        role: role(&fields, "role"),
        sets: read_sets(&fields, report),
    }
}
