//! Commands that remove an obstacle, and conditions under which it ends by itself.

use super::words::format_time;
use super::{Explainer, Explanation, Remedy};
use crate::assign::ledger::{ScoreCause, ScoreChange};
use crate::constraint::Location;
use crate::index::ResourceIx;
use crate::reason::{Reason, describe_constraint, describe_location};
use crate::role::Role;
use config::{Addition, LocationId, Score};

/// Command that applies a changed cluster file whose name is not known yet.
const APPLY_COMMAND: &str = "paceline apply FILE";

impl Explanation {
    /// Inserts the name of the cluster file into the commands.
    pub fn set_file_name(&mut self, file: &str) {
        for part in &mut self.parts {
            let unusable = part.nodes.iter_mut().flat_map(|node| {
                node.unusable
                    .iter_mut()
                    .flat_map(|block| &mut block.remedies)
                    .chain(node.spoke.iter_mut().filter_map(|point| point.remedy.as_mut()))
            });
            let all = part.block.iter_mut().flat_map(|block| &mut block.remedies).chain(unusable);
            for remedy in all.filter(|remedy| remedy.command == APPLY_COMMAND) {
                remedy.command = format!("paceline apply {file}");
            }
        }
    }
}

/// Returns the name of an instance's resource. Commands take no single instances.
fn without_number(instance: &str) -> &str {
    instance.split_once(':').map_or(instance, |(name, _)| name)
}

impl Remedy {
    pub(super) fn new(command: String, effect: impl Into<String>) -> Remedy {
        Remedy { command, effect: effect.into() }
    }

    /// Returns the command that deletes the recorded failures of a resource.
    pub(super) fn cleanup(resource: &str) -> Remedy {
        let command = format!("paceline resource cleanup {}", without_number(resource));
        Remedy::new(command, "deletes its failures and probes it again; fix their cause first")
    }
}

impl Explainer<'_, '_> {
    /// Returns the command that enables a resource, or the group or clone that disables it.
    pub(super) fn enable_resource(&self, resource: ResourceIx) -> Remedy {
        let around = self.facts.ancestors(resource);
        let marked = around.filter(|&it| self.facts[it].meta.target_role == Some(Role::Stopped)).last();
        let name = without_number(&self.facts[marked.unwrap_or(resource)].base);
        Remedy::new(format!("paceline resource enable {name}"), "lets it run again")
    }

    /// Returns the command that lets the cluster manage a resource again.
    pub(super) fn manage_resource(&self, resource: ResourceIx) -> Remedy {
        let name = without_number(&self.facts[resource].base);
        match self.facts.situation.configuration.manage_command(name) {
            Some(command) => Remedy::new(command, "lets the cluster start and stop it"),
            None => self.edit_cluster_file(&format!("{name} has `managed = true` and `maintenance = false`")),
        }
    }

    /// Returns the command that applies a changed cluster file. `what` describes the change in a clause.
    pub(super) fn edit_cluster_file(&self, what: &str) -> Remedy {
        Remedy::new(APPLY_COMMAND.to_string(), format!("first edit the file so that {what}"))
    }

    fn edit_constraint(&self, what: &str, name: &str) -> Remedy {
        self.edit_cluster_file(&format!("{} is changed or removed", describe_constraint(what, name)))
    }

    /// Returns a command that removes the cause of a score change, if there is one.
    pub(super) fn remedy_for(&self, entry: &ScoreChange) -> Option<Remedy> {
        let resource = &self.facts[entry.resource].base;
        let node = &self.facts[entry.node].name;
        match &entry.cause {
            ScoreCause::Failures(..) | ScoreCause::Ban(_) => {
                // A failure on one node can exclude all others.
                let node = match &entry.cause {
                    ScoreCause::Ban(Reason::OperationFailed { node, .. }) => node,
                    _ => node,
                };
                let effect = format!("deletes its failures on {node}, so that it can run there again");
                Some(Remedy::new(format!("paceline resource cleanup {} --on {node}", without_number(resource)), effect))
            }
            ScoreCause::TargetRole => Some(self.enable_resource(entry.resource)),
            ScoreCause::Location(at) => self.remedy_for_location(entry, &self.constraints.locations[*at]),
            ScoreCause::Follows(at, _) => {
                let of = &self.constraints.colocations[*at as usize];
                let with_promoted = of.primary_role == Some(Role::Promoted) && of.score > Score::ZERO;
                // Without the constraint, the dependent would start next to an unpromoted instance.
                (!of.implied && !with_promoted).then(|| self.edit_constraint("colocation", &of.id))
            }
            ScoreCause::Health => {
                let command = format!("paceline node attribute {node}");
                Some(Remedy::new(command, "shows its health attributes (`#health-...`)"))
            }
            ScoreCause::Capacity(name, need, left) => {
                let missing = need.saturating_sub(*left);
                let room = if *left > 0 {
                    format!("{resource} needs no more than {left} of {name}, or ")
                } else {
                    String::new()
                };
                Some(self.edit_cluster_file(&format!("{room}{node} has {missing} more of {name} (`utilization`)")))
            }
            ScoreCause::Ticket(at) => {
                let ticket = &self.constraints.tickets[*at].ticket;
                let held = self.facts.tickets.get(ticket).is_some_and(|ticket| ticket.granted);
                let (verb, effect) = match held {
                    true => ("activate", "ends the standby of the ticket"),
                    false => ("grant", "ONLY if no other site has it: otherwise both write to the same data"),
                };
                Some(Remedy::new(format!("paceline ticket {verb} {ticket}"), effect))
            }
            ScoreCause::Spread(..) => Some(self.edit_cluster_file("`spread` is not set")),
            ScoreCause::NoRoom | ScoreCause::EnoughInstances => {
                let parts = self.facts.primitives(self.facts.top_level(entry.resource));
                let may_share = parts
                    .into_iter()
                    .filter_map(|it| self.facts[it].agent.as_deref())
                    .all(config::AgentRef::knows_instances);
                Some(self.edit_cluster_file(if may_share {
                    "`replicas` or `replicas-per-node` is higher"
                } else {
                    "`replicas` and the number of nodes suffice: each node runs one instance"
                }))
            }
            _ => None,
        }
    }

    fn remedy_for_location(&self, entry: &ScoreChange, location: &Location) -> Option<Remedy> {
        let (resource, node) = (&self.facts[location.resource].base, &self.facts[entry.node].name);
        let edit = || self.edit_cluster_file(&format!("{} is changed or removed", describe_location(&location.id)));
        let LocationId::Added(reason) = location.id else { return Some(edit()) };
        let (command, effect) = match reason {
            Addition::Move | Addition::Ban => {
                (&*format!("paceline resource clear {resource}"), "lets the cluster place it again")
            }
            Addition::OutdatedCopy => ("drbdadm status", "shows the resync, after which it can be promoted"),
            Addition::Unarmed => ("journalctl -u pacelined", "shows on that node why it is not armed"),
            Addition::NoImage => ("paceline status", "shows how that node gets the image"),
            Addition::NoLink => ("ip link", "shows on that node which interface has no link"),
            Addition::RollOut => ("paceline status", "shows what the roll-out waits for"),
            Addition::Rebalance => ("paceline resource rebalance --cancel", "ends the rebalance"),
            Addition::UnstableNode => ("paceline status", "shows the problem of that node, and how to end it"),
            Addition::FailedPrerequisite => ("paceline status", "shows that failure, and how to end it"),
            Addition::NotGiven => (
                &*format!("paceline constraint location {resource} prefers {node}=0"),
                "gives it to that node, with its secrets",
            ),
            Addition::Failing => {
                return self.remedy_for(&ScoreChange { cause: ScoreCause::Ban(Reason::Failed), ..entry.clone() });
            }
            Addition::Job => return None,
        };
        Some(Remedy::new(command.to_owned(), effect))
    }

    /// Returns how long the cause of a score change forbids the node (`until ...`, `while ...`), if known.
    pub(super) fn allowed_when(&self, entry: &ScoreChange) -> Option<String> {
        match &entry.cause {
            ScoreCause::Failures(..) => Some(match self.failure_expiry(entry.resource, entry.node) {
                Some(seconds) => format!("until {}", format_time(seconds)),
                None => "until its failures are cleaned up".to_string(),
            }),
            ScoreCause::Ban(_) => Some("until its failures are cleaned up".to_string()),
            ScoreCause::Ticket(at) => {
                let rule = &self.constraints.tickets[*at];
                let held = self.facts.tickets.get(&rule.ticket).is_some_and(|ticket| ticket.granted);
                let missing = if held { "is active again" } else { "is granted" };
                Some(format!("until ticket {} {missing}", rule.ticket))
            }
            ScoreCause::TargetRole => Some("until it is enabled".to_string()),
            ScoreCause::Follows(at, place) => {
                let of = &self.constraints.colocations[*at as usize];
                let primary = &self.facts[of.primary];
                match place {
                    _ if primary.is_clone() => None,
                    Some(place) if *place == entry.node => Some(format!("while {} is placed here", primary.id)),
                    Some(_) | None => Some(format!("until {} is placed here", primary.id)),
                }
            }
            ScoreCause::Capacity(name, need, left) => {
                Some(format!("until {} more of {name} is free", need.saturating_sub(*left)))
            }
            _ => None,
        }
    }
}
