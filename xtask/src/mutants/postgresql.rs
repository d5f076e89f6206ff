//! Bugs for the simulation of the agent for PostgreSQL. The first seven are faults that it once had.

use super::{Mutant, mutant};

/// All mutants. Their files are relative to `agents/postgresql/src`.
pub(super) const MUTANTS: &[Mutant] = &[
    mutant(
        "a primary that shuts down has not failed",
        "context.rs",
        "Server::Absent | Server::Ended(_) | Server::Stopping => (Err(Error::Ended), true),",
        "Server::Stopping => (Err(Error::Ended), false), Server::Absent | Server::Ended(_) => (Err(Error::Ended), true),",
    ),
    mutant(
        "a primary that refuses new clients has not failed",
        "context.rs",
        "self.since(self.accepted) > SERVER_TIMEOUT",
        "false",
    ),
    mutant("a primary with an old disk waits for no standby", "verdict.rs", "known.len() == 1", "false"),
    mutant(
        "an instance is rewound although it has writes that the primary has lost",
        "standby/phase.rs",
        "return Err(it.with_remedy(Error::PrimaryLostWrites));",
        "",
    ),
    mutant(
        "a rewound server waits for a segment that the primary has deleted",
        "repair.rs",
        "self.lacks_wal != Some(false)",
        "self.lacks_wal == Some(true)",
    ),
    mutant(
        "each start of a primary is a recovery",
        "standby/phase.rs",
        "own.last_role == LastRole::StoppedPrimary &&",
        "own.applied.end().lsn.0 < 10_000 &&",
    ),
    mutant(
        "a standby at the site of the primary confirms writes",
        "primary.rs",
        "streaming.retain(|node, _| is_distant(node));",
        "",
    ),
    mutant(
        "one recorded standby is enough for a promotion",
        "comparison.rs",
        "!record.standbys.is_empty() && missing.is_empty()",
        "missing.len() < record.standbys.len()",
    ),
    mutant("a stopped primary continues twice from one end", "standby/phase.rs", " && record.reached < end", "")
        .by("standby::phase::tests::a_primary_continues_only_once_from_one_end"),
    mutant(
        "the successor does not archive what its predecessor has left",
        "archive.rs",
        ".map(|name| (name, Mark::Ready))",
        ".map(|name| (name, Mark::Done))",
    ),
];
