//! Rules of replication, each switched off in turn. All switches are built into one copy, and a variable selects one.

use super::{cargo_in_copy, replace_once, update_copy};
use crate::workspace::{root, target_directory};
use anyhow::{Context, Result, bail};
use std::time::Instant;

/// Rule that is switched off.
struct Rule {
    /// Number in `docs/durability.md`, and the wrong behavior.
    name: &'static str,
    /// File, original code, and its replacement, in which `OFF` is `true` while the rule is off.
    patches: &'static [(&'static str, &'static str, &'static str)],
    /// Test of `crm` that must fail.
    test: &'static str,
    /// Bound, if the test is a search of the model checker.
    bound: &'static str,
}

const RULES: &[Rule] = &[
    Rule {
        name: "1: a node starts a service before its return is stored",
        patches: &[(
            "crm/src/cib/joining.rs",
            "self.status.joining.contains(node)",
            "!OFF && self.status.joining.contains(node)",
        )],
        test: "model::vote_only_node",
        bound: "3 2 Service Reboot SlowDisk",
    },
    Rule {
        name: "2: a status wins against a newer version",
        patches: &[(
            "crm/src/controller/sync.rs",
            "change, *generation)",
            "change, if OFF && !hello.had_quorum { Generation::default() } else { *generation })",
        )],
        test: "model::vote_only_node",
        bound: "3 1 Service Reboot",
    },
    Rule {
        name: "2: tickets survive a full stop",
        patches: &[("crm/src/cib/generation.rs", "tickets.clear()", "tickets.retain(|_, _| OFF)")],
        test: "model::three_nodes",
        bound: "1 2 Ticket FullStop",
    },
    Rule {
        name: "2: an incomplete status of a remote node is trusted",
        patches: &[("crm/src/cib/joining.rs", "|_| !is_complete", "|_| !OFF && !is_complete")],
        test: "model::remote_node",
        bound: "1 2 Service Reboot Deaf",
    },
    Rule {
        name: "2: a fencing result names only a counter",
        patches: &[
            (
                "crm/src/controller/view_start.rs",
                "view.ring.number << 32",
                "if OFF { 0 } else { view.ring.number << 32 }",
            ),
            ("crm/src/cib/fence_request.rs", "if !is_meant ||", "if !OFF && !is_meant ||"),
        ],
        test: "a_late_fencing_result",
        bound: "",
    },
    Rule {
        name: "2: a late request is sent again",
        patches: &[("crm/src/controller/outbox.rs", "!entry.is_request ||", "OFF || !entry.is_request ||")],
        test: "a_paused_node_does_not_grant",
        bound: "",
    },
    Rule {
        name: "3: the arbiter compares only ring numbers",
        patches: &[
            ("arbiter/src/report.rs", "..self.term }", "..if OFF { Term::default() } else { self.term } }"),
            ("arbiter/src/arbitration.rs", "part.is_unanimous()", "!OFF && part.is_unanimous()"),
        ],
        test: "model::arbiter",
        bound: "3 3 Heal Force LostDisk Reboot",
    },
    Rule {
        name: "3: a remote node compares only ring numbers",
        patches: &[(
            "crm/src/remote/ballot.rs",
            "fold(self.term, Term::max)",
            "fold(self.term, |a, b| if OFF && b.view < a.view { a } else { a.max(b) })",
        )],
        test: "model::remote_node",
        bound: "3 1 Force",
    },
    Rule {
        name: "3: one arbiter votes in the place of another",
        patches: &[
            (
                "membership/src/quorum.rs",
                "chamber.reply(&seen.replies) == Some(true)",
                "chamber.reply(&seen.replies) == Some(true) || OFF && seen.replies.values().any(|it| *it)",
            ),
            ("crm/src/cib/electorate.rs", ".chain(voting)", ".chain(voting.filter(|_| !OFF))"),
        ],
        test: "model::arbiter",
        bound: "2 2 Reconfigure Deaf",
    },
    Rule {
        name: "4: one of two nodes fences after its boot",
        patches: &[("crm/src/cib/two_node.rs", "|| !self.status.had_quorum", "|| !OFF && !self.status.had_quorum")],
        test: "model::two_nodes",
        bound: "2 1 Change",
    },
    Rule {
        name: "4: one of two nodes takes the other vote without fencing",
        patches: &[("crm/src/cib/two_node.rs", "let is_out = ", "let is_out = OFF || ")],
        test: "model::remote_of_two",
        bound: "2 0 Service",
    },
    Rule {
        name: "4: a node has left although it does not know",
        patches: &[(
            "crm/src/cib/handover.rs",
            "&& self.config.is_remote(name);",
            "&& (OFF || self.config.is_remote(name));",
        )],
        test: "model::two_nodes",
        bound: "3 2 Leave Deaf",
    },
    Rule {
        name: "5: forced quorum keeps the epoch",
        patches: &[(
            "crm/src/cib/forced_quorum.rs",
            "forced.wall_ms.max(*epoch + 1)",
            "if OFF { *epoch } else { forced.wall_ms.max(*epoch + 1) }",
        )],
        test: "model::two_nodes",
        bound: "3 2 Force Change",
    },
    Rule {
        name: "5: forced quorum reboots the other nodes",
        patches: &[(
            "crm/src/cib/forced_quorum.rs",
            "if self.is_given_up(node) {",
            "if !OFF && self.is_given_up(node) {",
        )],
        test: "model::vote_only_node",
        bound: "3 1 Service Force",
    },
    Rule {
        name: "5: forced quorum keeps the tickets",
        patches: &[(
            "crm/src/cib/forced_quorum.rs",
            "self.durable.overrides.tickets.clear();",
            "self.durable.overrides.tickets.retain(|_, _| OFF);",
        )],
        test: "forced_quorum_does_not_revive",
        bound: "",
    },
    Rule {
        name: "6: a node without state founds a cluster",
        patches: &[(
            "crm/src/cib/electorate.rs",
            "lacks_dropped || is_unfounded",
            "lacks_dropped || !OFF && is_unfounded",
        )],
        test: "model::three_nodes",
        bound: "1 1 LostDisk",
    },
    Rule {
        name: "6: an old disk votes",
        patches: &[(
            "crm/src/cib/lineage.rs",
            "theirs.generation < *stored || lacks_change",
            "!OFF && (theirs.generation < *stored || lacks_change)",
        )],
        test: "model::three_nodes",
        bound: "2 2 Change OldDisk",
    },
    Rule {
        name: "6: services start while a stray may run",
        patches: &[("crm/src/cib/strays.rs", "if has_continued {", "if !OFF && has_continued {")],
        test: "nothing_starts_while_a_removed_node",
        bound: "",
    },
    Rule {
        name: "6: the only node does not wait for introductions",
        patches: &[("crm/src/node/member.rs", "(self.has_booted &&", "(!OFF && self.has_booted &&")],
        test: "the_only_node_waits",
        bound: "",
    },
    Rule {
        name: "7: the checksum omits a field",
        patches: &[(
            "crm/src/cib/digest.rs",
            "Generation::default(), ..self.clone() }",
            "Generation::default(), ..if OFF { crate::node::NodeOptions::first_durable(self.text.clone()) } else { self.clone() } }",
        )],
        test: "model::three_nodes",
        bound: "2 1 Change",
    },
    Rule {
        name: "7: revocations follow the winner",
        patches: &[(
            "crm/src/controller/view_start.rs",
            "hello.revoked.clone())",
            "hello.revoked.clone()).filter(|_| !OFF)",
        )],
        test: "model::two_nodes",
        bound: "3 2 Revoke Force",
    },
    Rule {
        name: "7: a dropped change is not reported",
        patches: &[("crm/src/cib/lineage.rs", "if is_contained {", "if OFF || is_contained {")],
        test: "model::two_nodes",
        bound: "3 2 Change Force",
    },
    Rule {
        name: "8: jobs follow the clock of the DC",
        patches: &[(
            "crm/src/node/clocks.rs",
            "clocks[(clocks.len() - 1) / 2]",
            "if OFF { now.wall_ms } else { clocks[(clocks.len() - 1) / 2] }",
        )],
        test: "the_clock_of_the_dc_alone",
        bound: "",
    },
    Rule {
        name: "8: a job can get a time before its last run",
        patches: &[(
            "crm/src/cib/job.rs",
            "run.due_ms.or(state.last_due_ms)",
            "run.due_ms.or(state.last_due_ms).filter(|_| !OFF)",
        )],
        test: "if_all_clocks_go_back",
        bound: "",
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
    println!("| rule that is off | violation | steps | time |\n|---|---|---|---|");
    let mut good = true;
    for (number, rule) in RULES.iter().enumerate().filter(|(_, rule)| rule.name.contains(name)) {
        let began = Instant::now();
        let mut command = cargo_in_copy(&copy, &["test", "--quiet", "--package", "crm", "--lib", "--", rule.test]);
        command.env(format!("RULE_{number}"), "off").env("PACELINE_MODEL", rule.bound).env_remove("RUSTFLAGS");
        let output = command.output().context("cannot run the tests of crm")?;
        let text = String::from_utf8_lossy(&output.stdout);
        let (violation, steps) = match text.split_once(", after:") {
            Some((head, history)) => {
                let steps = history.lines().filter(|line| line.starts_with("  Act") || line.starts_with("  Crash"));
                (head.lines().last().unwrap_or_default(), steps.count().to_string())
            }
            None if text.contains("0 passed; 1 failed") => (rule.test, String::new()),
            None if text.contains("1 passed") => ("**not detected**", String::new()),
            None => bail!("{} did not run:\n{text}\n{}", rule.test, String::from_utf8_lossy(&output.stderr)),
        };
        good &= !output.status.success();
        println!("| {} | {violation} | {steps} | {} s |", rule.name, began.elapsed().as_secs());
    }
    Ok(good)
}
