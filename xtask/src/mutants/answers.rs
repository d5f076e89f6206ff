//! Mutants that the judge of answers must detect, one for each of its laws.

use super::{Mutant, mutant};

/// All mutants. Their files are relative to `crm`.
pub(super) const MUTANTS: &[Mutant] = &[
    mutant(
        "health ignores missing instances",
        "api/src/problem/service.rs",
        "Some(match describe_shortage(resource)",
        "Some(match None::<String>",
    ),
    mutant(
        "health warns of a failure for ever",
        "api/src/problem/service.rs",
        "!it.is_over && resource",
        "!it.last.is_empty() && resource",
    ),
    mutant(
        "no alert is resolved",
        "src/node/report/problem_alerts.rs",
        "ended + hold(sent.kind)",
        "ended + PLANNED_HOLD",
    ),
    mutant(
        "--wait ignores roll-outs",
        "api/src/expected_result.rs",
        "self.unfinished_roll_outs(before, after)",
        "Vec::new()",
    ),
    mutant("a preview omits later transitions", "src/preview/forecast.rs", "whole.graph != first.graph", "false"),
    mutant(
        "an outage begins when a remote node is declared lost",
        "src/node/report/running_services.rs",
        "*is_silent",
        "false",
    ),
];
