//! Bugs for the simulation of the agent for volumes. Each switches off one of its rules.

use super::{Mutant, mutant};

/// All mutants. Their files are relative to `agents/volume/src`.
pub(super) const MUTANTS: &[Mutant] = &[
    mutant(
        "a copy outside `current` is promoted",
        "instance.rs",
        "record.current.contains(&self.options.node) && (record.formatted",
        "(record.formatted",
    ),
    mutant(
        "a copy needs no proof",
        "instance.rs",
        "record.is_exact || self.attachment.is_proven",
        "true || self.attachment.is_proven",
    ),
    mutant(
        "a peer without a disk is a proof",
        "device.rs",
        "self.is_connected() && self.peer_disk == Disk::Inconsistent",
        "self.is_connected()",
    ),
    mutant("a promotion is not stored", "steps.rs", "if has_claim {", "if true {"),
    mutant("a proof ends with each stop", "steps.rs", "self.attachment.is_proven && is_apart }", "false }"),
    mutant(
        "`fence-peer` stores nothing",
        "handler.rs",
        "it.current = [me.clone()].into();",
        "if self != Handler::FencePeer { it.current = [me.clone()].into(); }",
    ),
    mutant(
        "`fence-peer` consents on any node",
        "handler.rs",
        "record.primary.as_ref() == Some(me) && record.current.contains(me),",
        "true,",
    ),
    mutant(
        "`before-resync-source` stores nothing",
        "handler.rs",
        "it.current = [me.clone()].into();",
        "if self == Handler::FencePeer { it.current = [me.clone()].into(); }",
    ),
    mutant("any copy may overwrite the other one", "handler.rs", "!record.is_exact && record.holder", "record.holder")
        .by("handler::tests::no_copy_overwrites_the_one_that_an_operator_has_chosen"),
    mutant("the record stays exact during a resync", "handler.rs", "it.primary.is_none();", "true;"),
    mutant(
        "a peer that has left stays in `current`",
        "record.rs",
        "if has_excluded_peer => (it.current, it.is_exact) = (own(), true),",
        "if has_excluded_peer => it.is_exact = true,",
    ),
    mutant("a peer that has caught up stays outside `current`", "record.rs", "= (both(), false),", "= (own(), false),"),
    mutant(
        "a copy without a disk stays up",
        "steps.rs",
        "|| device.disk == Disk::Diskless || is_foreign",
        "|| is_foreign",
    ),
    mutant(
        "no copy gives way after a split brain",
        "steps.rs",
        "discards: !record.current.contains(me) &&",
        "discards: false &&",
    ),
    mutant(
        "the current copy gives way after a split brain",
        "steps.rs",
        "discards: !record.current",
        "discards: record.current",
    ),
    mutant("writes are resumed while their users live", "steps.rs", "if self.attachment.has_no_users {", "if true {"),
    mutant("a primary waits for ever for its handler", "steps.rs", "} else if is_stuck {", "} else if false {"),
    mutant(
        "a file system grows before the other copy has",
        "steps.rs",
        "stored.is_some_and(|it| it.size >= record.size)",
        "true",
    ),
];
