//! Rejected certificates: that of a node, which its cluster has revoked, and that of a wrong arbiter. Also tests
//! heuristics that overrule the tie-breaker.

use super::{Arbiter, wait_for_quorum_loss, wait_for_vote, with_vote};
use crate::harness::sandbox::{poll_until, service, with_pair};
use crate::harness::watch;

/// Returns the number of beta's connections that the arbiter has refused.
fn refusals(arbiter: &Arbiter) -> usize {
    arbiter.log().matches("disconnecting beta").count()
}

/// Waits until the arbiter has refused beta `times` times. Polls the log, because there is no event for this.
fn wait_for_refusals(arbiter: &Arbiter, times: usize) -> Result<(), String> {
    poll_until(|| Ok(refusals(arbiter) >= times), || format!("the arbiter has not refused beta {times} times"))
}

/// The arbiter refuses nodes with revoked certificates and reports the reason. Revocations survive its restart.
pub fn revoked() -> Result<(), String> {
    with_vote(&mut Arbiter::new("revoked")?, |arbiter, sandbox| {
        sandbox.break_fencing("beta")?;
        let mark = watch::now_ms();
        sandbox.run_on("alpha", &["cluster", "keys", "revoke", "beta"])?;
        let words = ["no connection to the arbiter", "was revoked; the node needs new keys"];
        sandbox.wait_for_event("beta", mark, &words)?;
        wait_for_vote(sandbox, "alpha")?;
        wait_for_quorum_loss(sandbox, "beta")?;

        // The node tries to connect again and again, also after a restart of the arbiter.
        wait_for_refusals(arbiter, 2)?;
        arbiter.kill();
        arbiter.start()?;
        let before = refusals(arbiter);
        wait_for_refusals(arbiter, before + 1)?;
        let cluster = arbiter.status()?["clusters"]["e2e"].clone();
        if cluster["revoked"] != 1 || cluster["nodes"].get("beta").is_some() {
            return Err(format!("the restarted arbiter accepted beta: {cluster:#}"));
        }
        Ok(())
    })
}

/// An arbiter is rejected until the fingerprint in the cluster file matches its certificate.
pub fn another_fingerprint() -> Result<(), String> {
    let arbiter = Arbiter::new("fingerprint")?;
    let right = service("web", "") + &arbiter.table();
    let stranger = format!("sha256:{}", "5e".repeat(32));
    let wrong = right.replace(&arbiter.fingerprint, &stranger);
    with_pair("e2e", &wrong, |sandbox| {
        arbiter.serve(sandbox, "e2e")?;
        for node in ["alpha", "beta"] {
            let shown = format!("its fingerprint is {}", arbiter.fingerprint);
            sandbox.wait_for_event(node, 0, &["no connection to the arbiter", &shown, &format!("not {stranger}")])?;
        }
        if arbiter.status()?["clusters"]["e2e"]["grant"].is_object() {
            return Err("a node reported its view to an arbiter with the wrong fingerprint".to_owned());
        }
        sandbox.apply_services("alpha", &right)?;
        wait_for_vote(sandbox, "alpha")?;
        wait_for_vote(sandbox, "beta").map(drop)
    })
}

/// If two partitions have equal votes, the one whose heuristics succeed keeps quorum, even against the tie-breaker.
pub fn heuristics() -> Result<(), String> {
    let mut arbiter = Arbiter::new("heuristics")?;
    // Succeeds only on beta: the command line of its daemon contains `/beta/`.
    let command = "heuristics = [\"tr '\\\\0' ' ' </proc/$PPID/cmdline | grep -q /beta/\"]\n";
    let services = service("web", "") + &arbiter.table() + command;
    super::with_vote_and_services(&mut arbiter, &services, |_, sandbox| {
        sandbox.break_fencing("alpha")?;
        sandbox.break_fencing("beta")?;
        sandbox.sandbox("cut", "alpha")?;
        wait_for_vote(sandbox, "beta")?;
        wait_for_quorum_loss(sandbox, "alpha").map(drop)
    })
}
