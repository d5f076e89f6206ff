//! `paceline ticket list|grant|revoke|standby|activate`: manages tickets, which decide at which site resources run.

use super::Context;
use super::question::Subject;
use super::run_options::RunOptions;
use super::settle::ExpectedResult;
use api::control::ControlRequest;
use api::problem::ProblemKind;
use api::summary::{ResourceCondition, Summary};
use api::{OverrideEdit, TicketEdit};
use client::{Failure, running_situation};
use config::TicketConstraint;
use config::written::Origin;
use scheduler::role::Role;
use scheduler::situation::{LossPolicy, Situation};
use screens::render::text::{clean, wrap};
use std::collections::{BTreeMap, BTreeSet};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum TicketCommand {
    /// Show the tickets in the cluster file, their state, and the resources that depend on them
    List {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Grant a ticket to this site
    ///
    /// The cluster then runs the resources that depend on the ticket. If two sites hold the same ticket, both write to
    /// the same data. Revoke it at the other site, and check that its resources have stopped there, before you grant it
    /// here.
    Grant(TicketArgs),
    /// Revoke the ticket of this site; dependent resources are handled according to `loss-policy`
    Revoke(TicketArgs),
    /// Put a ticket in standby: dependent resources are stopped or demoted in order, regardless of `loss-policy`
    Standby(TicketArgs),
    /// End the standby of a ticket
    Activate(TicketArgs),
}

#[derive(clap::Args, Debug)]
pub(crate) struct TicketArgs {
    /// Name of the ticket in the cluster file
    ticket: String,
    #[command(flatten)]
    how: RunOptions,
}

pub(crate) fn run(command: TicketCommand, context: &Context<'_>) -> Result<(), Failure> {
    let (TicketArgs { ticket, how }, edit, done) = match command {
        TicketCommand::List { json } => return list(json, context),
        TicketCommand::Grant(ticket) => {
            if !ticket.how.yes && !ticket.how.dry_run {
                confirm_grant(&ticket.ticket, context)?;
            }
            let done =
                format!("ticket {0} is granted to this site; undo with: paceline ticket revoke {0}", ticket.ticket);
            (ticket, TicketEdit::Grant, done)
        }
        TicketCommand::Revoke(ticket) => {
            let done = format!("ticket {} is revoked", ticket.ticket);
            (ticket, TicketEdit::Revoke, done)
        }
        TicketCommand::Standby(ticket) => {
            let done = format!("ticket {0} is in standby; undo with: paceline ticket activate {0}", ticket.ticket);
            (ticket, TicketEdit::Standby, done)
        }
        TicketCommand::Activate(ticket) => {
            let done = format!("ticket {} is active", ticket.ticket);
            (ticket, TicketEdit::Activate, done)
        }
    };
    let mut client = context.connect()?;
    let expected = match edit {
        TicketEdit::Grant | TicketEdit::Activate if how.wait => ExpectedResult::Changed {
            names: dependents(&running_situation(&mut client)?, &ticket),
            stops_others: false,
        },
        TicketEdit::Grant | TicketEdit::Activate => ExpectedResult::Well,
        _ => ExpectedResult::Unused(ticket.clone()),
    };
    let edit = OverrideEdit::Ticket { ticket, edit };
    how.request_or_preview(&mut client, &ControlRequest::Override { edit }, &clean(&done), expected, context)
}

/// Returns the names of the primitives that depend on a ticket.
fn dependents(situation: &Situation, ticket: &str) -> BTreeSet<String> {
    let facts = scheduler::facts::read(situation);
    let rules = scheduler::constraint::resolve(&facts).tickets.into_iter().filter(|rule| rule.ticket == ticket);
    rules.flat_map(|rule| facts.primitives(rule.resource)).map(|at| facts[at].base.to_string()).collect()
}

/// Describes the resources that may still use a ticket, for example in maintenance mode or after a failed stop.
pub(super) fn remaining_users(situation: &Situation, summary: &Summary, ticket: &str) -> BTreeSet<String> {
    // The constraints of deleted resources are no longer known.
    let removed = summary.risks.iter().filter(|it| it.kind == ProblemKind::Removed);
    let mut users = BTreeSet::from_iter(removed.map(|it| format!("it may need the ticket: {}", it.text)));
    let unverified = summary.risks.iter().filter(|it| it.kind == ProblemKind::Ticket && it.subject.as_str() == ticket);
    users.extend(unverified.map(|it| it.text.clone()));
    let facts = scheduler::facts::read(situation);
    let in_maintenance = facts.nodes.iter().find(|it| it.maintenance);
    for rule in scheduler::constraint::resolve(&facts).tickets.iter().filter(|rule| rule.ticket == ticket) {
        let may_run = rule.role == Some(Role::Promoted)
            || rule.loss_policy == LossPolicy::Demote && facts[rule.resource].is_promotable();
        for it in facts.primitives(rule.resource).into_iter().map(|at| &facts[at]) {
            // People can start or promote it at any time, and no monitor would show this.
            if !it.managed {
                users.insert(format!("{} may still use the ticket while it is unmanaged", it.base));
            } else if let Some(node) = in_maintenance {
                users
                    .insert(format!("{} may still use the ticket while {} is in maintenance mode", it.base, node.name));
            }
            for node in it.on.iter().map(|&on| &facts[on].name) {
                if !may_run || it.role == Role::Promoted {
                    users.insert(format!("{} still uses the ticket on {node}", it.base));
                } else if !is_known_unpromoted(summary, &it.base, node) {
                    users.insert(format!("{} may still use the ticket on {node}: its role is not known", it.base));
                }
            }
        }
    }
    users
}

/// Returns `true` if the instances of a resource on a node work, and are not promoted. A failure shows no role.
fn is_known_unpromoted(summary: &Summary, name: &str, node: &str) -> bool {
    let all = summary.resources.iter().filter(|it| it.name.as_str() == name).flat_map(|it| &it.instances);
    let mut here = all.filter(|it| it.node.as_str() == node).peekable();
    here.peek().is_some()
        && here.all(|it| !it.promoted && matches!(it.state, ResourceCondition::Started | ResourceCondition::Degraded))
}

/// Explains the danger and asks the user to type the name of the ticket.
fn confirm_grant(ticket: &str, context: &Context<'_>) -> Result<(), Failure> {
    let danger = format!(
        "You are about to confirm that no other site holds ticket {0}. Resources that depend on it will run here.\n\
         If another site holds it too, both write to the same data and destroy it.\n",
        clean(ticket)
    );
    Subject::of_daemon(&mut context.connect()?)?.confirm_by_text(
        &danger,
        "the name of the ticket",
        ticket,
        "the ticket was not granted",
    )
}

/// Ticket in the output of `list`.
#[derive(Debug, Default, serde::Serialize)]
struct TicketState {
    ticket: String,
    /// `granted`, `standby` or `not granted`.
    state: &'static str,
    /// Resources that depend on the ticket, each with the position of the constraint.
    needed_by: Vec<String>,
}

fn list(json: bool, context: &Context<'_>) -> Result<(), Failure> {
    let elsewhere = "the state of tickets is known only to a running cluster";
    let situation = running_situation(&mut context.connect().map_err(|failure| failure.hint(elsewhere))?)?;
    let mut tickets: BTreeMap<&str, TicketState> = BTreeMap::new();
    for rule in &situation.configuration.constraints.tickets {
        tickets.entry(&rule.ticket).or_default().needed_by.push(describe_constraint(rule));
    }
    for ticket in &situation.tickets {
        let state = if ticket.standby { "standby" } else { "granted" };
        tickets.entry(&ticket.id).or_default().state = state;
    }
    for (name, shown) in &mut tickets {
        shown.ticket = (*name).to_owned();
        if shown.state.is_empty() {
            shown.state = "not granted";
        }
    }
    let shown: Vec<TicketState> = tickets.into_values().collect();
    if json {
        context.output.json(&shown);
    } else if shown.is_empty() {
        context.output.line("no tickets are configured or granted");
    } else {
        let line = |shown: &TicketState| {
            let by = if shown.needed_by.is_empty() { "nothing".to_owned() } else { shown.needed_by.join(", ") };
            wrap(&format!("{}: ", clean(&shown.ticket)), &format!("{}; needed by {by}", shown.state))
        };
        context.output.print(&shown.iter().map(line).collect::<String>());
    }
    Ok(())
}

/// Returns the resources of a constraint and its position, such as "db (`[[ticket]]` in line 40)".
fn describe_constraint(rule: &TicketConstraint) -> String {
    let members = rule.sets.iter().flat_map(|set| &set.members).map(String::as_str);
    let single = Some(rule.resource.as_str()).filter(|name| !name.is_empty());
    let names: Vec<&str> = single.into_iter().chain(members).collect();
    let place = Origin::parse(&rule.id).map_or(rule.id.clone(), |origin| origin.to_string());
    format!("{} ({place})", names.join(" and "))
}
