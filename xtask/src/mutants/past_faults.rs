//! Rare faults that the simulated world once found, each with the test that detects it.

use super::{Mutant, mutant};

/// All mutants. Their files are relative to `crm`.
pub(super) const MUTANTS: &[Mutant] = &[
    mutant(
        "each lost member counts as the caller of a fence device",
        "cib/src/fence/off_reports.rs",
        "request.lost_member.take_if(|it| *it == attempt.target).is_none()",
        "false",
    )
    .by("node::tests::devices::a_node_that_was_lost_before_a_request_has_not_called_its_device"),
    mutant(
        "the preference of a dependent without a role moves a promotion",
        "scheduler/src/assign/influence.rs",
        "elsewhere.unwrap_or(MANDATORY)",
        "MANDATORY",
    )
    .by("node::tests::roll_outs::a_dependent_without_a_role_moves_no_promotion"),
    mutant(
        "the stickiness of a dependent without a role moves a promotion",
        "scheduler/src/assign/influence.rs",
        "(shares_nodes || elsewhere.is_some())",
        "shares_nodes",
    )
    .by("node::tests::roll_outs::a_dependent_without_a_role_moves_no_promotion"),
    mutant(
        "an instance that has stopped in its turn starts on a spare node",
        "src/planning/prepare/configuration.rs",
        "used.len() < kept.len()",
        "false",
    )
    .by("node::tests::roll_outs::an_instance_restarts_on_its_node_although_the_transition_is_dropped"),
    mutant(
        "orders of aborted transitions do not count for the limit of a node",
        "src/transition/engine.rs",
        "MAX_PER_NODE.saturating_sub(earlier(node)).max(1)",
        "MAX_PER_NODE",
    )
    .by("node::tests::overload::a_failover_passes_the_probes_of_other_resources"),
    mutant(
        "a node that has joined during an outage prefers its own report",
        "api/src/incident/missed.rs",
        "!it.from.is_empty()",
        "true",
    )
    .by("incident::missed::tests::a_node_that_has_joined_during_an_outage_prefers_the_report_that_has_the_stop"),
    mutant(
        "the outage after a withdrawn promotion score is in no incident",
        "src/node/report/running_services.rs",
        "self.withdrawn.contains_key(service)",
        "false",
    )
    .by("node::tests::incidents::a_primary_that_withdraws_its_score_causes_an_incident"),
    mutant(
        "the cancellation of a monitor deletes a failure that the DC has not seen",
        "src/controller.rs",
        "failure.is_none_or(|it| it.call <= known)",
        "true",
    )
    .by("node::tests::cancelled_monitors::a_failure_that_arrives_just_before_the_cancellation_is_recovered"),
    mutant(
        "a move does not end when the start on its target has failed",
        "src/preview/what_if.rs",
        "planning::after_failed_move(situation, resource, at).is_some()",
        "false",
    )
    .by("node::tests::services::a_move_whose_start_fails_is_repeated_only_if_it_is_kept"),
    mutant(
        "a move does not end when the service keeps crashing on its target",
        "src/planning/hold/pause.rs",
        "primitives.iter().find_map(after_crash_loop)",
        "None",
    )
    .by("node::tests::loops::a_crash_loop_leaves_the_node_of_an_earlier_move"),
];
