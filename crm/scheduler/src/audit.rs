//! Independent safety check of a schedule.
//!
//! The audit shares no code with the stages that made the schedule. It reads the situation again, in a simpler and more
//! cautious way, and judges the schedule only by its actions and edges. Each rule has its own file, which lists the
//! exceptions that it allows, with reasons. Only what reads the configuration is shared: [`crate::rule`], options,
//! numbers, and which orders are dropped from cycles.
//!
//! ```text
//! Situation -> options, nodes, tree, subjects, histories \
//!                                                         Case -> one check for each rule -> violations
//! Schedule  -> graph, steps of each subject, fences      /
//! ```
//!
//! The audit passes once over both, and searches the edges once for each action that must wait for others.

mod case;
mod double;
mod fencing;
mod forbidden;
mod graph;
mod history;
mod instances;
mod managed;
mod migration;
mod names;
mod node;
mod options;
mod order;
mod place;
mod probe;
mod quorum;
mod scope;
mod setting;
mod single;
mod steps;
mod subject;
#[cfg(test)]
mod tests;
mod together;
mod tree;
mod unclean;
mod violation;

pub use violation::{AuditRule, Violation};

use crate::schedule::Schedule;
use crate::situation::Situation;
use case::Case;
use graph::{Graph, PrecedenceSearch};
use scope::ConstraintNames;

/// Returns all violations that make `schedule` unsafe in `situation`. A violation is a bug in the scheduler, so every
/// member would compute the same wrong schedule. [`crate::cut`] removes the violating actions.
#[must_use]
pub fn audit(situation: &Situation, schedule: &Schedule) -> Vec<Violation> {
    let graph = match Graph::from_schedule(schedule) {
        Ok(graph) => graph,
        // All other checks need the graph.
        Err(found) => return found,
    };
    let case = Case::new(situation, schedule, graph);
    let mut before = PrecedenceSearch::new(&case.graph);
    let scope = ConstraintNames::of(&case);
    let mut found = Vec::new();
    double::check(&case, &mut found);
    place::check(&case, &mut found);
    quorum::check(&case, &mut found);
    fencing::check(&case, &mut found);
    unclean::check(&case, &mut found);
    managed::check(&case, &mut found);
    forbidden::check(&case, &scope, &mut found);
    single::check(&case, &mut before, &mut found);
    probe::check(&case, &mut before, &mut found);
    instances::check(&case, &mut before, &mut found);
    steps::check(&case, &mut before, &mut found);
    order::check(&case, &scope, &mut before, &mut found);
    together::check(&case, &scope, &mut found);
    migration::check(&case, &mut before, &mut found);
    found
}
