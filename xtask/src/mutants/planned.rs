//! Mutants that worlds with planned work must detect.

use super::{Mutant, mutant};

const ROLL_OUT: &str = "planning/prepare/roll_out.rs";

/// All mutants. Their files are relative to `crm/src`.
pub(super) const MUTANTS: &[Mutant] = &[
    mutant(
        "a reboot waits for no job and no replica",
        "preview/command.rs",
        "preview.avoidable_harm().join(\", \")",
        "String::new()",
    ),
    mutant("a preview omits the moves after a replica has caught up", "preview/trial.rs", "has_changed |=", "_ ="),
    mutant(
        "a roll-out does not wait for replicas",
        ROLL_OUT,
        "!self.situation.cib.offers_promotion(self.name, &it.node)",
        "it.is_promoted && false",
    ),
    mutant("a roll-out does not wait for jobs", ROLL_OUT, "match jobs.first().cloned()", "match None"),
    mutant("a roll-out does not move dependents", "planning/prepare/instances.rs", "it.is_local &&", "false &&"),
    mutant("a roll-out does not observe", ROLL_OUT, "self.clone.min_healthy_ms", "0"),
];
