//! A replicated database: a promotable clone with its own agent. Every node runs an instance, but only one instance may
//! be promoted. Two would destroy data.

use crate::checks::{Verdict, Violation};
use crate::cluster::MACHINES;
use crate::mutation::Mutation;
use crate::services::{CallResult, FailureRates, draw_change_result, draw_read_result};
use crate::trace::note;
use crate::world::World;
use fastrand::Rng;
use resource_agents::{Exit, Invocation};
use std::time::Duration;

/// File name of the agent.
const AGENT: &str = "Store";

/// Returns the configuration of the clone. `prefer` is the preferred node for promotion.
pub(crate) fn store_config(members: impl Iterator<Item = usize>, prefer: Option<usize>) -> String {
    let mut text = "[resources.store]\nagent = \"ocf:world:Store\"\noperations = [\n\
                    { name = \"monitor\", interval = \"2s\", role = \"promoted\" },\n\
                    { name = \"monitor\", interval = \"3s\", role = \"unpromoted\" },\n]\n\
                    [clones.stores]\nresource = \"store\"\npromotable = true\nnotify = true\n"
        .to_owned();
    // Without a location score, no instance is promoted.
    let place = |node: &str, score: u32| {
        format!("[[location]]\nresource = \"stores\"\nrole = \"promoted\"\nnode = \"{node}\"\nscore = {score}\n")
    };
    for number in members {
        let score = if prefer == Some(number) { 50 } else { 10 };
        text.push_str(&place(MACHINES[number], score));
    }
    text
}

/// State of the store's instance on one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Replica {
    /// Not running.
    #[default]
    Down,
    /// Unpromoted.
    Follows,
    /// Promoted: clients write to it.
    Leads,
}

/// Action of the store's agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StoreAction {
    Start,
    Stop,
    Promote,
    Demote,
    Monitor,
    Notify,
}

impl StoreAction {
    /// Parses an invocation. Returns `None` if it does not concern the store.
    pub(crate) fn from_invocation(invocation: &Invocation) -> Option<StoreAction> {
        if invocation.program.file_name()?.to_str()? != AGENT {
            return None;
        }
        Some(match invocation.args.last()?.as_str() {
            "start" => StoreAction::Start,
            "stop" => StoreAction::Stop,
            "promote" => StoreAction::Promote,
            "demote" => StoreAction::Demote,
            "monitor" => StoreAction::Monitor,
            "notify" => StoreAction::Notify,
            _ => return None,
        })
    }

    /// Draws the result of a call of the store's agent.
    pub(crate) fn draw_result(self, rng: &mut Rng, manners: FailureRates, timeout: Duration) -> CallResult {
        match self {
            StoreAction::Start | StoreAction::Promote => draw_change_result(rng, manners, manners.start_fails, timeout),
            StoreAction::Stop | StoreAction::Demote => draw_change_result(rng, manners, manners.stop_fails, timeout),
            StoreAction::Monitor | StoreAction::Notify => draw_read_result(rng, manners, timeout),
        }
    }
}

impl World {
    /// Checks a promotion before it begins: the view must be quorate, and all other instances must be known to be
    /// unpromoted.
    pub(crate) fn check_promotion(&mut self, at: usize) {
        let verdict = self.checks.no_second_promotion(at);
        self.record_violation(verdict);
        let view = self.machines[at].daemon.as_ref().and_then(|daemon| daemon.view.as_ref());
        if !self.checks.is_quorate(view) {
            let text = format!("{} promotes in a view without quorum: {view:?}", MACHINES[at]);
            self.record_violation(Err(Violation::new("minority_changes_nothing", text)));
        }
        self.checks.record_promotion(at);
        if self.mutation == Some(Mutation::PromotesTwice) {
            let verdict = self.checks.no_second_promotion((at + 1) % self.machines.len());
            self.record_violation(verdict);
        }
    }

    /// Applies the effect of a call of the store's agent.
    pub(crate) fn apply_store_action(&mut self, at: usize, verb: StoreAction) {
        let lies = self.mutation == Some(Mutation::DemoteLies) && verb == StoreAction::Demote;
        let machine = &mut self.machines[at];
        if !machine.power || lies {
            return;
        }
        machine.store = match (verb, machine.store) {
            (StoreAction::Start, Replica::Down) | (StoreAction::Demote, Replica::Leads) => Replica::Follows,
            (StoreAction::Promote, Replica::Follows) => Replica::Leads,
            (StoreAction::Stop, _) => Replica::Down,
            (_, copy) => copy,
        };
        note!(self, Some(at), "STORE {:?}", self.machines[at].store);
        self.moved = true;
    }

    /// Returns the exit code of a call of the store's agent that did not fail.
    pub(crate) fn store_exit(&mut self, at: usize, verb: StoreAction) -> Exit {
        let copy = self.machines[at].store;
        match verb {
            StoreAction::Monitor => {
                if copy != Replica::Leads {
                    self.checks.record_unpromoted(at);
                }
                Exit::Code(match copy {
                    Replica::Down => 7,
                    Replica::Follows => 0,
                    Replica::Leads => 8,
                })
            }
            StoreAction::Stop | StoreAction::Demote => {
                self.checks.record_unpromoted(at);
                Exit::Code(0)
            }
            // An instance that does not run cannot be promoted.
            StoreAction::Promote if copy == Replica::Down => Exit::Code(1),
            _ => Exit::Code(0),
        }
    }

    /// Simulates a failure of the store's instance on this node.
    pub(crate) fn kill_store(&mut self, at: usize) {
        if self.machines[at].store != Replica::Down {
            note!(self, Some(at), "STORE dies");
            self.machines[at].store = Replica::Down;
            self.moved = true;
        }
    }

    /// Returns the reasons why the store is not healthy.
    pub(crate) fn store_problems(&self) -> Vec<String> {
        let leading = self.machines.iter().filter(|machine| machine.store == Replica::Leads).count();
        let down = self.operators.file.resource_nodes().filter(|at| self.machines[*at].store == Replica::Down);
        let mut missing: Vec<String> = down.map(|at| format!("the store does not run on {}", MACHINES[at])).collect();
        if leading != 1 {
            missing.push(format!("{leading} instances of the store are promoted"));
        }
        missing
    }
}

/// Checks that at most one instance of the store is promoted.
pub(crate) fn one_promoted_instance(copies: impl Iterator<Item = Replica>) -> Verdict {
    let leading: Vec<&str> =
        copies.enumerate().filter(|(_, copy)| *copy == Replica::Leads).map(|(at, _)| MACHINES[at]).collect();
    match leading.as_slice() {
        [] | [_] => Ok(()),
        several => {
            Err(Violation::new("one_promoted_instance", format!("the store is promoted on {}", several.join(" and "))))
        }
    }
}
