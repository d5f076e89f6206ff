//! Remote nodes: a killed daemon, a restart and a reboot on request, a power failure, and an orderly shutdown.

use super::daemon_restart::restart_daemon;
use crate::harness::sandbox::{self, Sandbox, service};
use crate::harness::watch::{self, node_state};
use serde_json::Value;
use std::time::Instant;

pub const NODE: &str = "[nodes.web1]\naddresses = [\"127.0.0.9\"]\nrole = \"remote\"\n";

fn wait_for_place(sandbox: &Sandbox, place: &str) -> Result<(), String> {
    let runs = |status: &Value| node_state(status, "web1") == "online" && sandbox.running_nodes("shop") == [place];
    sandbox.wait_for_status("alpha", &format!("shop on {place}"), runs).map(drop)
}

pub fn services() -> Result<(), String> {
    sandbox::with(&format!("{NODE}{}", service("shop", "prefer = { web1 = 100 }")), |sandbox| {
        wait_for_place(sandbox, "web1")?;
        sandbox.run_on("web1", &["status"])?.expect_output(0, &["web1      online       remote, this node"])?;
        sandbox.run_on("web1", &["node", "standby", "alpha"])?.expect_output(1, &["may only read the status"])?;
        sandbox.run_on("web1", &["metrics"])?.expect_output(0, &["paceline_up 1"])?;
        sandbox.run_on("web1", &["cluster", "stop", "--dry-run"])?.expect_output(0, &["stop shop on web1"])?;
        let restore = "paceline cluster backup backup --ca box/ca && \
                       paceline cluster restore backup --name web1 --directory new --no-start --with-authority --yes";
        sandbox.expect_steps("alpha", &[(restore, 2, &["the authority"]), ("test -e new", 1, &[])])?;
        let process = watch::service_processes(&sandbox.dir, "shop");

        let mark = watch::now_ms();
        restart_daemon(sandbox, "web1")?;
        sandbox.wait_for_event("alpha", mark, &["monitor shop on web1", "ok"])?;
        if watch::service_processes(&sandbox.dir, "shop") != process {
            return Err("the service was restarted with the daemon".to_owned());
        }
        sandbox.sandbox("kill", "alpha")?;
        sandbox.wait_for_status("beta", "alpha off", |status| node_state(status, "alpha") == "offline")?;
        sandbox.sandbox("start", "alpha")?;
        sandbox.wait_for_status("beta", "alpha online", |status| node_state(status, "alpha") == "online")?;
        if watch::service_processes(&sandbox.dir, "shop") != process {
            return Err("the service was restarted with the DC".to_owned());
        }

        sandbox.run_on("beta", &["cluster", "restart", "web1"])?.expect_output(0, &["web1: daemon restarted"])?;
        let revoke = sandbox.run_on("beta", &["cluster", "keys", "revoke", "web1"])?;
        revoke.expect_output(1, &["web1 uses this certificate"])?;
        // The revocation of the previous key ends the connections, which then use the new one.
        sandbox
            .shell("beta", "paceline cluster keys renew web1 | tail -n 1 | sh -e")?
            .expect_output(0, &["no member"])?;
        wait_for_place(sandbox, "web1")?;
        if watch::service_processes(&sandbox.dir, "shop") != process {
            return Err("the service was restarted on request of a new daemon or new keys".to_owned());
        }
        let reboot = |command| sandbox.run_on("beta", &["cluster", "reboot", "web1", "--yes", "--run", command]);
        reboot("echo no mirror; false")?.expect_output(1, &["failed on web1", "no mirror"])?;
        sandbox.paceline("beta", &["cluster", "reboot", "--cancel"])?;
        reboot("true")?.expect_output(0, &["all reboots are complete"])?;
        wait_for_place(sandbox, "web1")?;

        sandbox.run_on("web1", &["cluster", "reboot", "--permission"])?.expect_output(0, &["web1 may reboot now"])?;
        sandbox.expect_status_text("beta", &["Planned work: web1 has the permission to reboot"])?;
        let began = Instant::now();
        sandbox.sandbox("kill", "web1")?;
        sandbox.wait_for_status("beta", "shop elsewhere", |_| !sandbox.running_nodes("shop").is_empty())?;
        println!("outage after a power failure of a remote node: {} ms", began.elapsed().as_millis());
        sandbox.sandbox("start", "web1")?;
        sandbox.wait_for_status("beta", "the end of the permission", |status| status["reboots"].is_null())?;
        wait_for_place(sandbox, "web1")?;

        let mark = watch::now_ms();
        sandbox.paceline("web1", &["cluster", "stop"])?;
        sandbox.wait_for_status("beta", "web1 off", |status| node_state(status, "web1") == "offline")?;
        sandbox.wait_for_status("beta", "shop elsewhere", |_| !sandbox.running_nodes("shop").is_empty())?;
        sandbox.running_node("shop")?;
        let events = sandbox.paceline("beta", &["events"])?;
        let is_fenced = |line: &str| line.contains("fencing of web1 requested");
        if events.lines().filter(|line| is_fenced(line)).count() > 1 {
            return Err(format!("web1 was fenced although it had left (since {mark}):\n{events}"));
        }
        Ok(())
    })
}
