//! Vote counting of a remote node: it follows the highest term that members with enough votes report, and runs a
//! command only if such members have sent it.

use super::{RemoteCommand, ViewNotice};
use config::NodeId;
use membership::Term;
use resource_agents::OrderId;
use std::collections::{BTreeMap, BTreeSet};

/// Command, and the members that have sent it.
#[derive(Clone, Debug)]
struct ReceivedCommand {
    command: RemoteCommand,
    from: BTreeSet<NodeId>,
}

/// Reports and commands of the connected members.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ballot {
    /// Connected members with their last notice.
    pub(crate) members: BTreeMap<NodeId, Option<ViewNotice>>,
    /// Highest term of a quorate view that members with enough votes have reported.
    pub(crate) term: Term,
    /// Commands that have not run, by term and position.
    commands: BTreeMap<(Term, u64), ReceivedCommand>,
    /// Term and position of the last command that ran.
    last_run: (Term, u64),
}

impl Ballot {
    /// Records a member's notice. If enough members have reported a higher term, commands of earlier ones never run.
    pub(crate) fn record_notice(&mut self, member: NodeId, notice: ViewNotice) {
        self.members.insert(member, Some(notice));
        let terms = self.members.values().flatten().map(|notice| notice.term);
        self.term = terms.filter(|term| self.count(*term, |_, _| true)).fold(self.term, Term::max);
        self.commands.retain(|(term, _), _| *term >= self.term);
    }

    /// Records a command that a member has passed on.
    pub(crate) fn record_command(&mut self, member: NodeId, term: Term, position: u64, command: RemoteCommand) {
        let key = (term, position);
        if term >= self.term && (key > self.last_run || self.commands.contains_key(&key)) {
            self.commands.entry(key).or_insert(ReceivedCommand { command, from: BTreeSet::new() }).from.insert(member);
        }
    }

    /// Removes a member whose connection has ended.
    pub(crate) fn remove_member(&mut self, member: &NodeId) {
        self.members.remove(member);
        if self.members.is_empty() {
            // A restored cluster has a lower term if its clocks are behind.
            *self = Ballot::default();
        }
    }

    /// Returns `true` if the members in `by` have enough votes in the present term.
    pub(crate) fn have_enough_votes(&self, by: impl Fn(&NodeId, &ViewNotice) -> bool) -> bool {
        self.count(self.term, by)
    }

    fn count(&self, term: Term, by: impl Fn(&NodeId, &ViewNotice) -> bool) -> bool {
        let notices = self.members.iter().filter_map(|(name, notice)| Some((name, notice.as_ref()?)));
        let notices: Vec<_> = notices.filter(|(_, notice)| notice.term == term && notice.quorate).collect();
        let needed = notices.iter().map(|(_, notice)| notice.needed).max();
        let votes: u32 = notices.iter().filter(|(name, notice)| by(name, notice)).map(|(_, notice)| notice.votes).sum();
        needed.is_some_and(|needed| votes >= needed)
    }

    /// Returns the notice of a member, unless it is from an earlier term.
    pub(crate) fn current_notice(&self, member: &NodeId) -> Option<&ViewNotice> {
        self.members.get(member)?.as_ref().filter(|notice| notice.term >= self.term)
    }

    /// Removes and returns the commands that enough members have sent. A member that connected later confirms an order
    /// by listing it as pending.
    pub(crate) fn take_confirmed(&mut self) -> Vec<RemoteCommand> {
        let is_confirmed = |received: &ReceivedCommand| {
            self.have_enough_votes(|name, notice| {
                received.from.contains(name) || received.command.order().is_some_and(|it| notice.pending.contains(&it))
            })
        };
        let ready = self.commands.iter().filter(|((term, _), received)| *term == self.term && is_confirmed(received));
        let ready: Vec<(Term, u64)> = ready.map(|(key, _)| *key).collect();
        self.last_run = ready.iter().copied().fold(self.last_run, Ord::max);
        ready.iter().filter_map(|key| self.commands.remove(key)).map(|received| received.command).collect()
    }

    /// Returns the orders that too few members have sent so far.
    pub(crate) fn waiting_orders(&self) -> BTreeSet<OrderId> {
        self.commands.values().filter_map(|received| received.command.order()).collect()
    }
}
