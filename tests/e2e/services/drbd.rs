//! DRBD's handlers, called with the environment that DRBD passes. A fake `drbdadm` reports the states of the copies.

use crate::harness::sandbox::{self, PAIR, service};
use crate::harness::watch;
use std::thread;
use std::time::Duration;

/// Time for which the handler must wait if the cluster cannot confirm that the peer is off.
const UNCONFIRMED: Duration = Duration::from_secs(4);

/// A primary continues alone only after its peer is online or off, and recorded as outdated. The record remains until
/// all copies are up to date.
pub fn handlers() -> Result<(), String> {
    let rest = service("bank", "") + "[quorum]\ntwo-node = true\n[properties]\nfencing-action = \"off\"\n";
    sandbox::with_nodes(&PAIR, &rest, |sandbox| {
        let call = |node: &str, peer: &str, handler: &str| {
            let environment = format!("PATH=\"$PWD:$PATH\" DRBD_RESOURCE=shop DRBD_PEERS={peer}");
            sandbox.shell(node, &format!("{environment} timeout 60 paceline drbd {handler}"))
        };
        let outdated =
            |node: &str| sandbox.status(node).map(|status| status["risks"].to_string().contains("shop on beta"));
        // Every user can hold this lock on a real host.
        let directory = std::fs::File::open(sandbox.node_file("alpha", "")).map_err(|error| error.to_string())?;
        directory.lock().map_err(|error| error.to_string())?;
        call("alpha", "beta", "before-resync-source")?.expect_output(0, &[])?;
        call("beta", "alpha", "before-resync-source")?.expect_output(1, &[])?;
        call("alpha", "beta", "fence-peer")?.expect_output(4, &[])?;
        sandbox.expect_status_text("beta", &["the DRBD resource shop is outdated on beta", "drbdadm status shop"])?;
        call("beta", "alpha", "fence-peer")?.expect_output(6, &[])?;

        sandbox.break_fencing("beta")?;
        let mut handler = sandbox.command();
        handler.args(["drbd", "fence-peer"]).env("PACELINE_SOCKET", sandbox.node_file("alpha", "control.sock"));
        let handler = handler.envs([("DRBD_RESOURCE", "shop"), ("DRBD_PEERS", "beta")]);
        sandbox.request_power("beta", "off")?;
        let mut handler = handler.spawn().map_err(|error| error.to_string())?;
        thread::sleep(UNCONFIRMED);
        let early = handler.try_wait().map_err(|error| error.to_string())?;
        sandbox.repair_fencing("beta")?;
        let status = handler.wait().map_err(|error| error.to_string())?;
        if early.is_some() || status.code() != Some(5) {
            return Err(format!("{status} (expected 5); before beta was confirmed off: {early:?}"));
        }

        sandbox.sandbox("start", "beta")?;
        sandbox.wait_for_status("beta", "alpha online again", |status| watch::is_online(status, "alpha"))?;
        for (states, remains) in [("UpToDate/Inconsistent", true), ("UpToDate/UpToDate", false)] {
            sandbox.shell("alpha", &format!("printf '#!/bin/sh\\necho {states}\\n' >drbdadm; chmod +x drbdadm"))?;
            call("alpha", "beta", "unfence-peer")?.expect_output(0, &[])?;
            if outdated("alpha")? != remains {
                return Err(format!("after the handler with {states}, beta is outdated: {}", !remains));
            }
        }
        sandbox.check_cluster(&PAIR)
    })
}
