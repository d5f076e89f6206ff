//! An arbiter that is replaced, and one that sees the ring numbers of its cluster go back.

use super::Arbiter;
use crate::harness::sandbox::{PAIR, Sandbox, service, with_nodes};
use crate::nodes::terms::{steps, wait_for_votes};

/// Applies a cluster file with this arbiter, and waits until its vote counts.
fn add(sandbox: &Sandbox, arbiter: &Arbiter) -> Result<(), String> {
    arbiter.serve(sandbox, crate::harness::sandbox::CLUSTER)?;
    sandbox.apply_services("alpha", &(service("db", "") + &arbiter.table()))?;
    wait_for_votes(sandbox, "alpha", 3, true)
}

/// Only one node stores the new arbiter. The other one must not get the vote of the old arbiter.
pub fn replaced() -> Result<(), String> {
    let (old, new) = (Arbiter::new("old")?, Arbiter::new("new")?);
    with_nodes(&PAIR, &service("db", ""), |sandbox| {
        add(sandbox, &old)?;
        // The last write of beta must end first.
        sandbox
            .shell("beta", "sleep 1; rm box/beta/state/cib.json.new && mkdir box/beta/state/cib.json.new")?
            .expect_output(0, &[])?;
        add(sandbox, &new).err().ok_or("the change was acknowledged, although beta has not stored it")?;
        steps(sandbox, &["cut beta", "kill beta"])?;
        sandbox.shell("alpha", "rmdir box/beta/state/cib.json.new")?.expect_output(0, &[])?;
        wait_for_votes(sandbox, "alpha", 2, true)?;
        steps(sandbox, &["start beta"])?;
        let is_decided = |status: &serde_json::Value| status["quorum"]["external"]["granted"].is_boolean();
        let status = sandbox.wait_for_status("beta", "the reply of the arbiter", is_decided)?;
        (status["quorum"]["quorate"] == false).then_some(()).ok_or_else(|| "both nodes have quorum".to_owned())
    })
}

/// The node with the vote fails for good, and is replaced after forced quorum. The arbiter votes again.
pub fn after_forced_quorum() -> Result<(), String> {
    let arbiter = Arbiter::new("forced")?;
    with_nodes(&PAIR, &service("db", ""), |sandbox| {
        add(sandbox, &arbiter)?;
        steps(sandbox, &["kill alpha"])?;
        for _ in 0..2 {
            wait_for_votes(sandbox, "beta", 2, true)?;
            steps(sandbox, &["kill beta", "start beta"])?;
        }
        wait_for_votes(sandbox, "beta", 2, true)?;
        steps(sandbox, &["kill beta", "start alpha"])?;
        wait_for_votes(sandbox, "alpha", 1, false)?;
        sandbox.paceline("alpha", &["quorum", "force", "--yes-the-others-are-off"])?;
        sandbox.shell("alpha", "rm -r box/beta/state/*")?.expect_output(0, &[])?;
        steps(sandbox, &["start beta"])?;
        wait_for_votes(sandbox, "alpha", 3, true)?;
        steps(sandbox, &["kill beta"])?;
        wait_for_votes(sandbox, "alpha", 2, true)
    })
}
