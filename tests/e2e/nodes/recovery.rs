//! Nodes that have lost their state or have an old one: they join by themselves, and never start a second cluster.

use super::change::Daemons;
use crate::harness::sandbox::{NODES, Sandbox, service, with};
use crate::harness::watch;

/// Runs a shell command in the directory of the test, where `box` is the sandbox. `paceline` uses this node.
fn shell(sandbox: &Sandbox, node: &str, line: &str) -> Result<(), String> {
    sandbox.shell(node, &format!("set -e; {line}"))?.expect_output(0, &[])
}

/// Cuts the power of a node, and waits until `witness` reports that it was fenced.
fn kill(sandbox: &Sandbox, node: &str, witness: &str) -> Result<(), String> {
    let mark = watch::now_ms();
    sandbox.sandbox("kill", node)?;
    sandbox.wait_for_event(witness, mark, &[&format!("{node} is confirmed off")]).map(drop)
}

/// Gives a node the cluster file that it had before `next` was added, and deletes its history of cluster files.
fn install_old_file(sandbox: &Sandbox, node: &str, next: &str) -> Result<(), String> {
    let cut = format!("sed '/^.nodes.{next}/,$d' box/cluster.toml > box/{node}/first-start.toml");
    shell(sandbox, node, &format!("{cut}; rm -r box/{node}/state/versions; test ! -e box/{node}/keys/founding.json"))
}

fn wait_until_online(sandbox: &Sandbox, witness: &str, nodes: &[&str]) -> Result<(), String> {
    let what = format!("{nodes:?} online");
    sandbox.wait_for_status(witness, &what, |status| nodes.iter().all(|node| watch::is_online(status, node))).map(drop)
}

/// The first node has the file that `cluster init` leaves, and a damaged state. It has no quorum alone, and joins.
pub fn first_node() -> Result<(), String> {
    with(&service("web", ""), |sandbox| {
        kill(sandbox, "alpha", "beta")?;
        install_old_file(sandbox, "alpha", "beta")?;
        shell(sandbox, "alpha", "truncate --size 100 box/alpha/state/cib.json")?;
        let mark = watch::now_ms();
        sandbox.sandbox("cut", "alpha")?;
        sandbox.sandbox("start", "alpha")?;
        let alone = sandbox.wait_for_status("alpha", "a view", |status| status["quorum"]["quorate"].is_boolean())?;
        sandbox.sandbox("heal", "alpha")?;
        sandbox.wait_for_event("alpha", mark, &["the cluster file of this node is out of date"])?;
        wait_until_online(sandbox, "beta", &NODES)?;
        sandbox.check_cluster(&NODES)?;
        if alone["quorum"]["quorate"] == true {
            return Err("alpha has joined, but before that it had quorum alone and without state".to_owned());
        }
        Ok(())
    })
}

/// The second node has a new disk, and the file from before the third node was added.
pub fn second_node() -> Result<(), String> {
    with(&service("web", ""), |sandbox| {
        kill(sandbox, "beta", "alpha")?;
        install_old_file(sandbox, "beta", "gamma")?;
        shell(sandbox, "beta", "rm -r box/beta/state/*")?;
        sandbox.sandbox("start", "beta")?;
        wait_until_online(sandbox, "gamma", &NODES)?;
        sandbox.check_cluster(&NODES)
    })
}

/// A node is removed while another one is off. Both start and form a ring. Only the outdated one joins the cluster.
pub fn removed_node() -> Result<(), String> {
    const ALL: [&str; 5] = ["alpha", "beta", "gamma", "omega", "zeta"];
    let (others, staying, pair) = (&ALL[..3], &ALL[..4], &ALL[3..]);
    // A sandbox cannot remove nodes.
    let mut daemons = Daemons::up("removed", &ALL)?;
    pair.iter().try_for_each(|node| daemons.stop(node))?;
    daemons.wait_for_view(others)?;
    daemons.ask("alpha", &["node", "remove", "zeta"])?;
    others.iter().try_for_each(|node| daemons.stop(node))?;
    pair.iter().try_for_each(|node| daemons.start(node))?;
    let zeta_has = |daemons: &Daemons, members: &[&str]| {
        Ok(daemons.json("zeta", &["ring", "status", "--json"])?["members"] == serde_json::json!(members))
    };
    daemons.until("omega and zeta form a ring", || zeta_has(&daemons, pair))?;
    // Without omega, these two have no quorum.
    ["alpha", "beta"].iter().try_for_each(|node| daemons.start(node))?;
    daemons.wait_for_view(&["alpha", "beta", "omega"])?;
    daemons.start("gamma")?;
    daemons.wait_for_view(staying)?;
    daemons.until("zeta is alone", || zeta_has(&daemons, &["zeta"]))
}

/// A site is lost, and its two nodes are removed. When it returns, they give up their quorum, and never get it again.
pub fn removed_majority() -> Result<(), String> {
    let (mut daemons, lost) = (Daemons::up("majority", &NODES)?, &NODES[1..]);
    lost.iter().try_for_each(|node| daemons.stop(node))?;
    let is_quorate =
        |daemons: &Daemons, node| Ok(daemons.json(node, &["status", "--json"])?["quorum"]["quorate"] == true);
    daemons.until("alpha has no quorum", || is_quorate(&daemons, "alpha").map(|is: bool| !is))?;
    daemons.ask("alpha", &["quorum", "force", "--yes-the-others-are-off"])?;
    lost.iter().try_for_each(|node| daemons.ask("alpha", &["node", "remove", node]).map(drop))?;
    lost.iter().try_for_each(|node| daemons.start(node))?;
    let has_no_state = |node: &&str| {
        let stored = std::fs::read(daemons.home(node).join("state/cib.json")).unwrap_or_default();
        serde_json::from_slice(&stored)
            .is_ok_and(|it: serde_json::Value| it["durable"]["generation"]["term"]["view"] == 0)
    };
    daemons.until("both have given up their state", || Ok(lost.iter().all(has_no_state)))?;
    NODES.iter().try_for_each(|node| daemons.stop(node))?;
    lost.iter().try_for_each(|node| daemons.start(node))?;
    daemons.until("they form a view without quorum", || {
        let status = daemons.json("beta", &["status", "--json"])?;
        Ok(watch::is_online(&status, "gamma") && status["quorum"]["quorate"] == false)
    })
}

/// All nodes are restored from a backup. A certificate that was revoked before it stays revoked.
pub fn revocations() -> Result<(), String> {
    with(&service("web", ""), |sandbox| {
        kill(sandbox, "gamma", "alpha")?;
        shell(sandbox, "alpha", "cp -r box/gamma/keys stolen; paceline cluster keys revoke gamma")?;
        shell(sandbox, "alpha", "paceline cluster backup backup --ca box/ca")?;
        ["alpha", "beta"].iter().try_for_each(|node| sandbox.sandbox("kill", node))?;
        for node in NODES {
            let restore = format!("paceline cluster restore backup --name {node} --directory {node} --no-start --yes");
            let install = format!("cp {node}/keys/* box/{node}/keys; cp {node}/first-start.toml box/{node}");
            shell(sandbox, node, &format!("rm -r box/{node}/state/*; {restore}; {install}"))?;
        }
        NODES.iter().try_for_each(|node| sandbox.sandbox("start", node))?;
        wait_until_online(sandbox, "alpha", &NODES)?;
        sandbox.check_cluster(&NODES)?;
        kill(sandbox, "gamma", "alpha")?;
        shell(sandbox, "alpha", "cp stolen/* box/gamma/keys")?;
        let mark = watch::now_ms();
        sandbox.sandbox("start", "gamma")?;
        sandbox.wait_for_event("alpha", mark, &["refused", "was revoked"])?;
        sandbox.check_cluster(&["alpha", "beta"])
    })
}
