//! Rules of replication, each switched off in turn. All switches are built into one copy, and a variable selects one.

use super::{replace_once, run_simulation, test_in_copy, update_copy};
use crate::workspace::{root, target_directory};
use anyhow::{Context, Result, bail};
use std::path::Path;
use std::time::Instant;

/// Rule that is switched off.
pub(super) struct Rule {
    /// Number in `docs/design/durability.md`, and the wrong behavior.
    name: &'static str,
    /// File, original code, and its replacement, in which `OFF` is `true` while the rule is off.
    pub(super) patches: &'static [(&'static str, &'static str, &'static str)],
    detector: Detector,
}

/// Check that must find a violation.
enum Detector {
    /// Search of the model checker, with its bound.
    Model(&'static str, &'static str),
    /// Simulated worlds, with these options.
    World(&'static [&'static str]),
    /// Test of `crm`, for a history that is too long for both.
    Test(&'static str),
}

/// Maximum number of worlds until a violation.
const MAX_WORLDS: u64 = 300;

pub(super) const RULES: &[Rule] = &[
    Rule {
        name: "1: a node starts a service before its return is stored",
        patches: &[(
            "crm/cib/src/replication/joining.rs",
            "self.joining.contains(node)",
            "!OFF && self.joining.contains(node)",
        )],
        detector: Detector::Model("model::vote_only_node", "3 2 Service Reboot SlowDisk"),
    },
    Rule {
        name: "2: a status wins against a newer version",
        patches: &[(
            "crm/src/controller/sync.rs",
            "change, *generation)",
            "change, if OFF && !hello.had_quorum { Generation::default() } else { *generation })",
        )],
        detector: Detector::Model("model::vote_only_node", "3 1 Service Reboot"),
    },
    Rule {
        name: "2: tickets survive a full stop",
        patches: &[(
            "crm/cib/src/replication/generation.rs",
            "self.lose_tickets();",
            "if !OFF { self.lose_tickets(); }",
        )],
        detector: Detector::Model("model::three_nodes", "1 2 Ticket FullStop"),
    },
    Rule {
        name: "2: an incomplete status of a remote node is trusted",
        patches: &[(
            "crm/cib/src/replication/joining.rs",
            "{\n            if !is_complete",
            "{ if !OFF && !is_complete",
        )],
        detector: Detector::Model("model::remote_node", "1 2 Service Reboot Deaf"),
    },
    Rule {
        name: "2: a fencing result names only a counter",
        patches: &[
            (
                "crm/src/controller/view_start.rs",
                "view.ring.number << 32",
                "if OFF { 0 } else { view.ring.number << 32 }",
            ),
            ("crm/cib/src/fence/request.rs", "if !is_meant ||", "if !OFF && !is_meant ||"),
        ],
        detector: Detector::Test("a_late_fencing_result"),
    },
    Rule {
        name: "2: a node does not repeat a result that only others have applied",
        patches: &[(
            "crm/src/controller/outbox.rs",
            "entry.change.is_status_of(me)",
            "!OFF && entry.change.is_status_of(me)",
        )],
        detector: Detector::Test("that_only_the_other_members_have_applied"),
    },
    Rule {
        name: "2: a change of a member's status needs no receipt",
        patches: &[("crm/src/controller/acknowledge.rs", "retain(|node| cib.", "retain(|node| !OFF && cib.")],
        detector: Detector::Test("is_done_only_with_its_receipt"),
    },
    Rule {
        name: "2: the returning target of a live migration is not probed",
        patches: &[("crm/cib/src/history/migration.rs", "known.filter(|id| ", "known.filter(|id| !OFF && ")],
        detector: Detector::Test("after_the_last_word_of_its_target"),
    },
    Rule {
        name: "2: a cleanup deletes the only trace of a live migration",
        patches: &[("crm/cib/src/history/record.rs", "history.has_sent()", "(!OFF && history.has_sent())")],
        detector: Detector::Test("a_cleanup_does_not_hide_a_migration"),
    },
    Rule {
        name: "2: unprobed services of remote nodes are not stored",
        patches: &[(
            "crm/cib/src/replication/unprobed.rs",
            "&& !self.nodes.is_off(node)",
            "&& !OFF && !self.nodes.is_off(node)",
        )],
        detector: Detector::Test("services_that_they_do_not_probe_for"),
    },
    Rule {
        name: "2: old definitions on remote nodes are forgotten",
        patches: &[("crm/cib/src/replication/joining.rs", "has_quorum();\n        if", "has_quorum(); if !OFF &&")],
        detector: Detector::Test("a_service_that_another_resource_takes_over"),
    },
    Rule {
        name: "5: remote nodes do not list their services",
        patches: &[("crm/src/remote/services.rs", "services.chain(", "services.filter(|_| !OFF).chain(")],
        detector: Detector::Test("that_a_newer_file_has_started"),
    },
    Rule {
        name: "2: a cluster file ends the probes for a migrating resource",
        patches: &[("crm/cib/src/history/migration.rs", "if migrating.is_empty()", "if OFF || migrating.is_empty()")],
        detector: Detector::Test("a_file_that_would_hide_a_migration"),
    },
    Rule {
        name: "2: a late request is sent again",
        patches: &[("crm/src/controller/outbox.rs", "!entry.is_request ||", "OFF || !entry.is_request ||")],
        detector: Detector::Test("a_paused_node_does_not_grant"),
    },
    Rule {
        name: "3: the arbiter compares only ring numbers",
        patches: &[
            ("arbiter/src/report.rs", "..self.term }", "..if OFF { Term::default() } else { self.term } }"),
            ("arbiter/src/arbitration.rs", "part.is_unanimous()", "!OFF && part.is_unanimous()"),
        ],
        detector: Detector::Model("model::arbiter", "3 3 Heal Force LostDisk Reboot"),
    },
    Rule {
        name: "3: a remote node compares only ring numbers",
        patches: &[(
            "crm/src/remote/ballot.rs",
            "fold(self.term, Term::max)",
            "fold(self.term, |a, b| if OFF && b.view < a.view { a } else { a.max(b) })",
        )],
        detector: Detector::Model("model::remote_node", "3 1 Force"),
    },
    Rule {
        name: "3: one arbiter votes in the place of another",
        patches: &[
            (
                "membership/src/quorum.rs",
                "chamber.reply(&seen.replies) == Some(true)",
                "chamber.reply(&seen.replies) == Some(true) || OFF && seen.replies.values().any(|it| *it)",
            ),
            ("crm/cib/src/quorum/electorate.rs", ".chain(voting)", ".chain(voting.filter(|_| !OFF))"),
        ],
        detector: Detector::Model("model::arbiter", "2 2 Reconfigure Deaf"),
    },
    Rule {
        name: "4: one of two nodes fences after its boot",
        patches: &[("crm/cib/src/quorum/two_node.rs", "|| !self.had_quorum", "|| !OFF && !self.had_quorum")],
        detector: Detector::Model("model::two_nodes", "2 1 Change"),
    },
    Rule {
        name: "4: one of two nodes takes the other vote without fencing",
        patches: &[("crm/cib/src/quorum/two_node.rs", "let is_out = ", "let is_out = OFF || ")],
        detector: Detector::Model("model::remote_of_two", "2 0 Service"),
    },
    Rule {
        name: "4: a node has left although it does not know",
        patches: &[(
            "crm/cib/src/members/handover.rs",
            "&& self.config.is_remote(name);",
            "&& (OFF || self.config.is_remote(name));",
        )],
        detector: Detector::Model("model::two_nodes", "3 2 Leave Deaf"),
    },
    Rule {
        name: "5: forced quorum keeps the epoch",
        patches: &[(
            "crm/cib/src/quorum/forced.rs",
            "self.durable.next_epoch(forced)",
            "if OFF { self.durable.generation.term.epoch } else { self.durable.next_epoch(forced) }",
        )],
        detector: Detector::Model("model::two_nodes", "3 2 Force Change"),
    },
    Rule {
        name: "5: forced quorum reboots the other nodes",
        patches: &[(
            "crm/cib/src/quorum/forced.rs",
            "if self.is_given_up(node) ||",
            "if !OFF && self.is_given_up(node) ||",
        )],
        detector: Detector::Model("model::vote_only_node", "3 1 Service Force"),
    },
    Rule {
        name: "5: the evidence of forced quorum survives the return of a node",
        patches: &[("crm/cib/src/quorum/forced.rs", "if !returned.iter()", "if OFF || !returned.iter()")],
        detector: Detector::Model("model::vote_only_node", "3 1 Service Force"),
    },
    Rule {
        name: "5: forced quorum keeps the tickets",
        patches: &[("crm/cib/src/quorum/forced.rs", "self.lose_tickets();", "if !OFF { self.lose_tickets(); }")],
        detector: Detector::Test("forced_quorum_does_not_revive"),
    },
    Rule {
        name: "6: a node without state founds a cluster",
        patches: &[(
            "crm/cib/src/quorum/electorate.rs",
            "lacks_dropped || is_unfounded",
            "lacks_dropped || !OFF && is_unfounded",
        )],
        detector: Detector::Model("model::three_nodes", "1 1 LostDisk"),
    },
    Rule {
        name: "6: an old disk votes",
        patches: &[(
            "crm/cib/src/replication/lineage.rs",
            "theirs.generation < *stored || lacks_change",
            "!OFF && (theirs.generation < *stored || lacks_change)",
        )],
        detector: Detector::Model("model::three_nodes", "2 2 Change OldDisk"),
    },
    Rule {
        name: "6: services start while a stray may run",
        patches: &[("crm/cib/src/replication/strays.rs", "if has_continued {", "if !OFF && has_continued {")],
        detector: Detector::Test("nothing_starts_while_a_removed_node"),
    },
    Rule {
        name: "6: a cold start does not wait for introductions",
        patches: &[("crm/src/node/member.rs", "&& until > now.at)", "&& until > now.at && !OFF)")],
        detector: Detector::Test("after_a_cold_start"),
    },
    Rule {
        name: "6: an old disk with a revoked key keeps its state",
        patches: &[("crm/src/node/peers/introduction.rs", "must_drop || ", "must_drop && !OFF || ")],
        detector: Detector::Test("an_old_disk_whose_key"),
    },
    Rule {
        name: "6: a removed node keeps its state",
        patches: &[("crm/src/controller.rs", "let has_state = ", "let has_state = !OFF && ")],
        detector: Detector::Test("removed_nodes_that_have_quorum"),
    },
    Rule {
        name: "6: a node is dismissed before its removal is secured",
        patches: &[("crm/cib/src/replication/removals.rs", "secured().any(", "OFF || secured().any(")],
        detector: Detector::Test("a_removal_is_reported_only"),
    },
    Rule {
        name: "7: the checksum omits a field",
        patches: &[(
            "crm/cib/src/replication/digest.rs",
            "Generation::default(), ..self.clone() }",
            "Generation::default(), ..if OFF { Self::first(self.text.clone()) } else { self.clone() } }",
        )],
        detector: Detector::Model("model::three_nodes", "2 1 Change"),
    },
    Rule {
        name: "7: revocations follow the winner",
        patches: &[(
            "crm/src/controller/view_start.rs",
            "hello.revoked.clone())",
            "hello.revoked.clone()).filter(|_| !OFF)",
        )],
        detector: Detector::Model("model::two_nodes", "3 2 Revoke Force"),
    },
    Rule {
        name: "7: a dropped change is not reported",
        patches: &[("crm/cib/src/replication/lineage.rs", "if is_contained {", "if OFF || is_contained {")],
        detector: Detector::Model("model::two_nodes", "3 2 Change Force"),
    },
    Rule {
        name: "8: jobs follow the clock of the DC",
        patches: &[(
            "crm/src/node/clocks.rs",
            "clocks[(clocks.len() - 1) / 2]",
            "if OFF { now.wall_ms } else { clocks[(clocks.len() - 1) / 2] }",
        )],
        detector: Detector::World(&["--rare"]),
    },
    Rule {
        name: "8: a job can get a time before its last run",
        patches: &[(
            "crm/cib/src/job.rs",
            "run.due_ms.or(state.last_due_ms)",
            "run.due_ms.or(state.last_due_ms).filter(|_| !OFF)",
        )],
        detector: Detector::World(&["--rare"]),
    },
    Rule {
        name: "takeover: a start does not wait for the old service",
        patches: &[("crm/src/planning/hold/takeover.rs", "|it| waits &&", "|it| !OFF && waits &&")],
        detector: Detector::Test("a_service_stops_before_another"),
    },
    Rule {
        name: "takeover: a clone loses a service that it still runs",
        patches: &[("crm/src/planning/hold/takeover.rs", "(..) => is_equal,", "(..) => !OFF && is_equal,")],
        detector: Detector::Test("the_definition_of_a_clone_passes"),
    },
    Rule {
        name: "working fencing: a device that was wrong confirms",
        patches: &[(
            "fencing/src/fencer.rs",
            "devices, result: Err(why),",
            "devices, result: if OFF { Ok(()) } else { Err(why) },",
        )],
        detector: Detector::World(&[]),
    },
    Rule {
        name: "working fencing: a device that was wrong is called",
        patches: &[(
            "fencing/src/fencer.rs",
            "self.barred_because(&request, name)",
            "self.barred_because(&request, name).filter(|_| !OFF)",
        )],
        detector: Detector::World(&[]),
    },
];

/// Switches off the rules whose names contain `name`. Returns `true` if a violation followed from each.
pub(super) fn run(name: &str) -> Result<bool> {
    let copy = target_directory().join("mutants/project");
    update_copy(root(), &copy)?;
    for (number, rule) in RULES.iter().enumerate() {
        let switch = format!("std::env::var_os(\"RULE_{number}\").is_some()");
        for (file, from, to) in rule.patches {
            replace_once(&copy.join(file), from, &to.replace("OFF", &switch))?;
        }
    }
    println!("| rule that is off | violation | after | time |\n|---|---|---|---|");
    let mut good = true;
    for (number, rule) in RULES.iter().enumerate().filter(|(_, rule)| rule.name.contains(name)) {
        let began = Instant::now();
        let switch = format!("RULE_{number}");
        let found = match rule.detector {
            Detector::Model(test, bound) => run_test(&copy, &switch, test, bound)?,
            Detector::Test(test) => run_test(&copy, &switch, test, "")?,
            Detector::World(options) => {
                let mut command = test_in_copy(&copy, &["-p", "paceline-world", "--test", "sim", "--"]);
                command.args(options).env(&switch, "off").env_remove("RUSTFLAGS");
                run_simulation(command, MAX_WORLDS)?.map(|(law, seed)| (law, format!("seed {seed}")))
            }
        };
        good &= found.is_some();
        let (violation, after) = found.unwrap_or(("**not detected**".to_owned(), String::new()));
        println!("| {} | {violation} | {after} | {} s |", rule.name, began.elapsed().as_secs());
    }
    Ok(good)
}

/// Runs a test of `crm` with one rule off. Returns the violation and the length of its history, if the test fails.
fn run_test(copy: &Path, switch: &str, test: &str, bound: &str) -> Result<Option<(String, String)>> {
    let mut command = test_in_copy(copy, &["--package", "paceline-crm", "--lib", "--", "--include-ignored", test]);
    command.env(switch, "off").env("PACELINE_MODEL", bound).env_remove("RUSTFLAGS");
    let output = command.output().context("cannot run the tests of crm")?;
    let text = String::from_utf8_lossy(&output.stdout);
    Ok(match text.split_once(", after:") {
        Some((head, history)) => {
            let steps = history.lines().filter(|line| line.starts_with("  Act") || line.starts_with("  Crash"));
            Some((head.lines().last().unwrap_or_default().to_owned(), format!("{} steps", steps.count())))
        }
        None if text.contains("FAILED. 0 passed;") => Some((test.to_owned(), String::new())),
        None if text.contains(" passed;") && !text.contains(" 0 passed;") => None,
        None => bail!("{test} did not run:\n{text}\n{}", String::from_utf8_lossy(&output.stderr)),
    })
}
