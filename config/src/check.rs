//! Checks of the whole file: references, duplicates, loops, contradictions, risks.
//!
//! The checks read a parsed [`Config`] and the positions of its parts. They do not change the configuration.

mod action;
mod address;
mod colocation;
mod container;
mod duplicate;
mod fencing;
mod guest;
mod heuristic;
mod one_primary;
mod operation;
mod order_loop;
mod pair;
mod promotion;
mod quorum;
mod reference;
mod reserved;
mod rule_name;
mod spread;
mod stickiness;
mod together;
mod wiring;

pub use reserved::moved_address;

use crate::cluster::Config;
use crate::position::Positions;
use crate::report::Report;
use std::collections::BTreeSet;

/// Input of all checks; problems are added to `report`.
struct Check<'c, 'r, 't> {
    config: &'c Config,
    spots: &'c Positions,
    report: &'r mut Report<'t>,
    /// Names that constraints may use, including those of invalid entries.
    names: BTreeSet<&'c str>,
    /// Nodes that location constraints may name, including remote and guest nodes.
    nodes: BTreeSet<String>,
}

/// Runs all checks on a parsed cluster file.
pub(crate) fn check(config: &Config, spots: &Positions, report: &mut Report<'_>) {
    let names = spots.defined.iter().map(String::as_str).collect();
    let mut check = Check { config, spots, report, names, nodes: config.written.node_names() };
    check.check_references();
    check.check_rule_names();
    check.check_similar_names();
    check.check_guests();
    check.check_unique_services();
    check.check_claims();
    check.check_group_members();
    check.check_levels();
    check.check_heuristics();
    check.check_duplicate_constraints();
    check.check_addresses();
    check.check_reserved_addresses();
    check.check_operations();
    check.check_actions();
    check.check_quorum();
    check.check_fencing();
    check.check_lock_outs();
    check.check_wiring();
    check.check_certificates();
    check.check_watchdogs();
    check.check_order_loops();
    check.check_promotions();
    check.check_primaries();
    check.check_colocations();
    check.check_placement();
    check.check_container_data();
    check.check_optional_orders();
    check.check_stickiness();
    check.check_spread();
}
