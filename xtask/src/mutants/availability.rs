//! Mutants that the laws of availability must detect.

use super::{Mutant, mutant};

/// All mutants.
pub(super) const MUTANTS: &[Mutant] = &[
    mutant(
        "a failed check shows that a service has ended",
        "resource-agents/src/call.rs",
        "is_plain && operation.needs_proof()",
        "is_plain && operation.needs_proof() && false",
    ),
    mutant(
        "a container may run where no engine works",
        "resource-agents/src/task.rs",
        "_ if has_record",
        "_ if has_record || true",
    ),
    mutant(
        "the maintenance of a node holds nothing",
        "crm/cib/src/history/held.rs",
        "is_touched(id) && self",
        "is_touched(id) && false && self",
    ),
    mutant(
        "a planned stop gets only its timeout",
        "crm/src/planning/call.rs",
        "is_planned.then(",
        "(is_planned && false).then(",
    ),
    mutant(
        "nothing is killed before a fencing",
        "crm/src/planning/call.rs",
        "may_kill: on_fail",
        "may_kill: false && on_fail",
    ),
];
