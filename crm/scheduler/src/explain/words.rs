//! Descriptions of the causes that changed the score of a node.

use super::Explainer;
use crate::assign::ledger::{ScoreCause, ScoreChange};
use crate::assign::score::NEVER;
use crate::constraint::Colocation;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::{describe_constraint, describe_location};
use crate::role::Role;
use crate::rule::date;
use crate::situation::LocationSubject;

impl Explainer<'_, '_> {
    /// Describes the cause of a score change.
    pub(super) fn describe_entry(&self, entry: &ScoreChange) -> String {
        self.describe_entry_for(entry, "this node")
    }

    /// Like [`Explainer::describe_entry`], with `whom` instead of "this node".
    pub(super) fn describe_entry_for(&self, entry: &ScoreChange, whom: &str) -> String {
        let node = &self.facts[entry.node].name;
        match &entry.cause {
            ScoreCause::Listed => "the node's default score for all resources".to_string(),
            ScoreCause::Claim(resource, node) => {
                format!(
                    "{} is placed on {} first, or it could not run",
                    self.facts[*resource].id, self.facts[*node].name
                )
            }
            ScoreCause::Location(at) => self.describe_location(*at, entry, whom),
            ScoreCause::Health if entry.after <= NEVER => {
                format!("{node} is not healthy enough (`node-health-strategy`)")
            }
            ScoreCause::Health => format!("the health of {node}"),
            ScoreCause::Stickiness if self.assignment.outlook[entry.node.at()].unclean => {
                "it ran here according to the last report (stickiness)".to_string()
            }
            ScoreCause::Stickiness if self.stays_for_job(entry.resource) => {
                "it stays here until a running job has ended".to_string()
            }
            ScoreCause::Stickiness => "it runs here (stickiness)".to_string(),
            ScoreCause::Unmanaged => "it runs here and is unmanaged".to_string(),
            ScoreCause::Failures(count, threshold) => {
                self.describe_failures(entry.resource, entry.node, *count, *threshold)
            }
            ScoreCause::Ban(reason) => reason.to_string(),
            ScoreCause::Ticket(at) => self.describe_ticket(*at),
            ScoreCause::NotOpened => "its constraints allow only other nodes (`discovery = \"exclusive\"`)".to_string(),
            ScoreCause::TargetRole => "it is disabled (`target-role`)".to_string(),
            ScoreCause::Removed => "it is not configured any more".to_string(),
            ScoreCause::Follows(at, place) => self.describe_colocation(*at, *place, entry),
            ScoreCause::Influence(at) => self.describe_influence(*at, entry),
            ScoreCause::PromotionScore => format!("the promotion score that its agent set on {node}"),
            ScoreCause::Capacity(name, need, left) => {
                format!("{left} of {name} left, {need} needed: short by {}", need.saturating_sub(*left))
            }
            ScoreCause::Spread(attribute, count, fewest) => {
                let value = self.facts[entry.node].attributes.get(attribute).map_or("(not set)", String::as_str);
                format!(
                    "{attribute} {value} has {count} of the other instances, and another {attribute} has {fewest} (`spread`)"
                )
            }
            ScoreCause::NoRoom => format!("{whom} has enough instances of it"),
            ScoreCause::EnoughInstances => "there are enough instances of it already".to_string(),
            ScoreCause::NotOffered => format!("its agent does not offer it for promotion on {node}"),
            ScoreCause::EnoughPromoted => {
                "the maximum number of instances is promoted already (`promoted-max`)".to_string()
            }
        }
    }

    /// Returns `true` if a running job has replaced the stickiness of a resource.
    fn stays_for_job(&self, resource: ResourceIx) -> bool {
        let name = self.facts[resource].base.split(':').next().unwrap_or_default();
        let around = self.facts.situation.configuration.chain(name).unwrap_or_default();
        around.iter().flat_map(|it| &it.meta).any(|set| set.id == config::Addition::Job.as_str())
    }

    /// Returns the tag that a location constraint applies to, if any.
    fn tag_of(&self, id: &config::LocationId) -> Option<&str> {
        let configuration = &self.facts.situation.configuration;
        let written = configuration.constraints.locations.iter().find(|location| location.id == *id)?;
        let LocationSubject::Resource(named) = &written.subject else { return None };
        configuration.tags.iter().find(|tag| tag.id == *named).map(|tag| tag.id.as_str())
    }

    fn describe_location(&self, at: usize, entry: &ScoreChange, whom: &str) -> String {
        let location = &self.constraints.locations[at];
        let verb = match entry {
            entry if entry.after <= NEVER => "forbids",
            entry if entry.after < entry.before => "lowers the score of",
            _ => "raises the score of",
        };
        let whole = if location.resource == entry.resource {
            String::new()
        } else {
            format!(" for all of {}", self.facts[location.resource].id)
        };
        let role = location.role.map(|role| format!(" in the {role} role")).unwrap_or_default();
        let tag = self.tag_of(&location.id).map(|tag| format!(", which names the tag {tag},")).unwrap_or_default();
        format!("{}{tag} {verb} {whom}{whole}{role}", describe_location(&location.id))
    }

    fn describe_failures(&self, resource: ResourceIx, node: NodeIx, count: i64, threshold: i64) -> String {
        let endless = |number: i64| number >= i64::from(crate::assign::score::MANDATORY);
        let times = match count {
            count if endless(count) => "in a way that excludes the node".to_string(),
            1 => "once".to_string(),
            count => format!("{count} times"),
        };
        let limit = if endless(threshold) { String::new() } else { format!(" (`migration-threshold` {threshold})") };
        let until = match self.failure_expiry(resource, node) {
            Some(seconds) if endless(count) => format!("the failure expires at {}", format_time(seconds)),
            Some(seconds) => format!("expires at {}", format_time(seconds)),
            None => "kept until `paceline resource cleanup`".to_string(),
        };
        format!("it failed here {times}{limit}; {until}")
    }

    /// Returns the time at which the failures on a node expire, in seconds since 1970. `None` if they do not expire.
    pub(super) fn failure_expiry(&self, resource: ResourceIx, node: NodeIx) -> Option<i64> {
        let timeout = self.facts[resource].meta.failure_timeout_ms;
        let last = self.facts.failures.get(resource, node)?.last?;
        (timeout > 0).then(|| last.saturating_add(timeout / 1000))
    }

    fn describe_ticket(&self, at: usize) -> String {
        let rule = &self.constraints.tickets[at];
        let state = match self.facts.tickets.get(&rule.ticket) {
            Some(ticket) if ticket.granted && ticket.standby => "in standby",
            _ => "not granted",
        };
        format!("it needs ticket {}, which is {state} ({})", rule.ticket, describe_constraint("constraint", &rule.id))
    }

    fn describe_colocation(&self, at: u32, place: Option<NodeIx>, entry: &ScoreChange) -> String {
        let of = &self.constraints.colocations[at as usize];
        let primary = &self.facts[of.primary].id;
        let role = match of.primary_role {
            Some(Role::Promoted) => " promoted",
            Some(Role::Unpromoted) => " unpromoted",
            _ => "",
        };
        let apart = of.score.value() < 0;
        let verb = match (of.score.is_mandatory() || of.score.is_never(), apart) {
            (true, false) => "must run with",
            (true, true) => "must not run with",
            (false, false) => "should run with",
            (false, true) => "avoids",
        };
        let name = if of.implied { format!("of {}", of.id) } else { describe_constraint("colocation", &of.id) };
        let place = match place {
            _ if of.primary_role == Some(Role::Unpromoted) && !apart => match self.unpromoted_on(of.primary).as_slice()
            {
                [] => ", and none is unpromoted".to_string(),
                nodes => format!(", which is unpromoted on {}", self.join_node_names(nodes)),
            },
            _ if !role.is_empty() && !apart => match self.promoted_on(of.primary).as_slice() {
                [] => ", and none is promoted".to_string(),
                nodes => format!(", which is promoted on {}", self.join_node_names(nodes)),
            },
            _ if self.facts[of.primary].is_clone() => String::new(),
            Some(place) if place == entry.node => ", which is placed here".to_string(),
            Some(place) => format!(", which is placed on {}", self.node_name(place)),
            None => ", which is placed nowhere".to_string(),
        };
        format!("it {verb}{role} {primary}{}{place} ({name})", self.attribute_suffix(of))
    }

    fn describe_influence(&self, at: u32, entry: &ScoreChange) -> String {
        let of = &self.constraints.colocations[at as usize];
        let dependent = &self.facts[of.dependent].id;
        let verb = if entry.after > entry.before { "raises the score of" } else { "lowers the score of" };
        let bond = if of.score.value() < 0 { "avoids it" } else { "runs with it" };
        let name = if of.implied { format!("of {}", of.id) } else { describe_constraint("colocation", &of.id) };
        format!("{dependent}, which {bond}, {verb} this node ({name})")
    }

    fn attribute_suffix(&self, of: &Colocation) -> String {
        of.node_attribute.as_ref().map(|name| format!(" on a node with the same {name}")).unwrap_or_default()
    }
}

/// Formats seconds since 1970 as a UTC time.
pub(super) fn format_time(seconds: i64) -> String {
    date::to_calendar(seconds).strftime("%F %T UTC").to_string()
}
