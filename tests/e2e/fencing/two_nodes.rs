//! Two running nodes lose contact: only the one with the more important service survives.

use crate::harness::sandbox::{self, PAIR, POLL_INTERVAL, Sandbox, WAIT_TIMEOUT, service};
use crate::harness::watch;
use std::time::{Duration, Instant};

/// Number of partitions. The nodes' race to fence each other differs each time.
const TIMES: usize = 4;

/// Waits until just one node is on, and returns it.
fn survivor(sandbox: &Sandbox) -> Result<&'static str, String> {
    let began = Instant::now();
    loop {
        let on = |node: &&'static str| sandbox.daemon_pid(node).is_ok();
        let on: Vec<&str> = PAIR.into_iter().filter(on).collect();
        match on[..] {
            [] => return Err("both nodes are off".to_owned()),
            [one] => return Ok(one),
            _ if began.elapsed() > WAIT_TIMEOUT => return Err("both nodes are still on".to_owned()),
            _ => std::thread::sleep(POLL_INTERVAL),
        }
    }
}

/// Disconnects the nodes repeatedly. The service `bank` has the higher priority, so its node must survive.
pub fn right_one_is_left() -> Result<(), String> {
    let rest = service("bank", "priority = 10\nprefer = { beta = 10 }") + &service("blog", "prefer = { alpha = 10 }");
    let rest =
        rest + "\n[quorum]\ntwo-node = true\n[properties]\nfencing-action = \"off\"\nunstable-node-delay = \"0s\"\n";
    sandbox::with_nodes(&PAIR, &rest, |sandbox| {
        let revoke = sandbox.run_on("beta", &["cluster", "keys", "revoke", "alpha"])?;
        revoke.expect_output(1, &["quorum needs its vote"])?;
        for round in 0..TIMES {
            sandbox.sandbox("cut", "alpha")?;
            let left = survivor(sandbox)?;
            if left != "beta" {
                return Err(format!("round {round}: {left} survived, but the bank was on beta"));
            }
            std::thread::sleep(Duration::from_secs(2));
            if survivor(sandbox)? != "beta" {
                return Err(format!("round {round}: beta did not survive"));
            }
            sandbox.wait_for_status("beta", "both services", |status| {
                ["bank", "blog"].iter().all(|name| watch::resource(status, name)["state"] == "started")
            })?;
            sandbox.sandbox("heal", "alpha")?;
            sandbox.sandbox("start", "alpha")?;
            sandbox.wait_for_status("beta", "alpha online again", |status| watch::is_online(status, "alpha"))?;
            sandbox.paceline("beta", &["wait"])?;
        }
        Ok(())
    })
}
