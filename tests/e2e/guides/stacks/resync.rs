//! DRBD loses its link at the end of a resync. The target is then up to date in its own view, and the primary continues
//! without calling `fence-peer`.

use super::catalog::DRBD;
use super::manager::Manager;
use super::scenario::{Outcome, Scenario};

/// Adds a handler that keeps the target from reporting the end of the resync.
const HOLD: &str = r#"sed -i '/handlers {/ a after-resync-target "exec sleep 600";' /etc/drbd.d/shop.res"#;

/// The primary then loses power. No acknowledged write may be lost.
pub fn late_loss_of_link() -> Result<(), String> {
    let mut scenario = Scenario::start(&DRBD, Manager::Paceline)?;
    let outcome = run(&mut scenario).map_err(|error| format!("{error}\n{}", scenario.logs()))?;
    if outcome.has_faults() { Err(format!("{outcome}\n{}", scenario.logs())) } else { Ok(()) }
}

fn run(scenario: &mut Scenario) -> Result<Outcome, String> {
    let (primary, mut outcome) = (scenario.cluster.active_node()?, Outcome::default());
    let target = if primary == "alpha" { "beta" } else { "alpha" };
    let await_text = |scenario: &Scenario, node, command: &str, text: &str| {
        let script = format!("{command} | tr -s ' \\n' ' ' | grep -F '{text}'");
        scenario.cluster.wait_for(text, || scenario.cluster.shell(node, &script)).map(drop)
    };
    scenario.cluster.shell(target, "drbdadm detach shop")?;
    await_text(scenario, primary, "paceline status", &format!("shop has no complete copy on {target}"))?;
    scenario.cluster.shell(target, &format!("{HOLD} && drbdadm attach shop"))?;
    await_text(scenario, target, "drbdadm dstate shop", "UpToDate/UpToDate")?;
    await_text(scenario, primary, "drbdadm dstate shop", "UpToDate/Inconsistent")?;
    scenario.cluster.shell(primary, "drbdadm disconnect --force shop")?;
    scenario.cluster.shell(target, "sed -i /after-resync-target/d /etc/drbd.d/shop.res; pkill -x sleep; sync")?;
    await_text(scenario, target, "drbdadm dstate shop", "UpToDate/DUnknown")?;
    (0..2).try_for_each(|_| scenario.observe(&mut outcome))?;

    scenario.cluster.hosts.cut_power(primary)?;
    await_text(scenario, target, "paceline status", &format!("{primary} offline"))?;
    scenario.cluster.wait_until_idle()?;
    scenario.cluster.bring_back(primary, true)?;
    scenario.observe(&mut outcome)?;
    if outcome.has_faults() {
        return Ok(outcome);
    }
    scenario.cluster.wait_until_ready()?;
    scenario
        .cluster
        .wait_for("the end of the problem", || scenario.cluster.shell(primary, "! paceline status | grep DRBD"))?;
    Ok(outcome)
}
