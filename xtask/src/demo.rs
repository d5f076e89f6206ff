//! `cargo xtask demo`: shows a failover. Three daemons on loopback run a web service, a client uses it, and one node
//! loses power. The demo succeeds only if every step of the recovery was observed.
//!
//! After Ctrl-C, `tests/isolate.sh` removes its processes and files.

mod busy;
mod client;
mod sandbox;
mod timeline;

use crate::workspace::build_programs;
use anyhow::{Context, Result, bail};
use clap::Args;
use client::Client;
use sandbox::Sandbox;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use timeline::Timeline;

/// Maximum outage. A longer one fails the demo.
const LONGEST_OUTAGE: Duration = Duration::from_secs(20);

#[derive(Args)]
pub struct DemoOptions {
    /// Number of runs, each with a new cluster
    #[arg(long, default_value_t = 1)]
    repeat: u32,
    /// Keep every core busy with other processes
    #[arg(long)]
    busy: bool,
}

/// Returns the time in milliseconds since 1970, as in the events of the daemons.
fn wall_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).expect("the clock is past 1970");
    u64::try_from(since.as_millis()).expect("milliseconds fit for half a billion years")
}

/// Runs the demo. Returns `true` if every run succeeded.
pub fn run(options: &DemoOptions) -> Result<bool> {
    build_programs()?;
    let _busy = options.busy.then(busy::start).transpose()?;
    let mut outages = Vec::new();
    let mut failures = 0;
    for number in 1..=options.repeat {
        if options.repeat > 1 {
            println!("\n=== run {number} of {} ===", options.repeat);
        }
        match run_once() {
            Ok(outage) => outages.push(outage),
            Err(error) => {
                failures += 1;
                println!("\nFAILED: {error:#}");
            }
        }
    }
    if options.repeat > 1 {
        outages.sort();
        println!("\n{} succeeded, {failures} failed", outages.len());
        if let (Some(first), Some(last)) = (outages.first(), outages.last()) {
            let median = outages[outages.len() / 2];
            println!("outage: min {first} ms, median {median} ms, max {last} ms");
        }
    }
    Ok(failures == 0)
}

/// Starts a cluster and cuts the power of one node. Returns the outage in milliseconds.
fn run_once() -> Result<u64> {
    let sandbox = Sandbox::start()?;
    let client = Client::start(sandbox.service);
    let victim = client
        .wait_for_reply(Duration::from_secs(30))
        .with_context(|| format!("the web service did not reply; status of the cluster:\n{}", sandbox.status()))?;
    sandbox.wait_idle()?;
    println!("{}", sandbox.status());
    let timeline = Timeline::follow(&sandbox, &victim)?;

    println!("cutting the power of {victim}, which runs the web service\n");
    let cut = wall_ms();
    sandbox.kill(&victim)?;
    timeline.print_line(cut, wall_ms(), &format!("power of {victim} is off: all its processes were killed"));
    let outage = timeline.wait_for_recovery(cut, &client, &victim, LONGEST_OUTAGE);
    let (last, first, node) = match outage {
        Some(outage) => outage,
        None => bail!(
            "the service did not recover within {} s; status of the cluster:\n{}",
            LONGEST_OUTAGE.as_secs(),
            sandbox.status()
        ),
    };
    timeline.verify_steps(cut, first, &victim, &node)?;
    sandbox.wait_idle()?;
    println!("\n{}", sandbox.status());
    let outage = first - last;
    println!("outage seen by the client: {outage} ms (last reply from {victim} to first reply from {node})");
    // The followers must end first: they report an error when a daemon closes the connection.
    drop(timeline);
    sandbox.shut_down()?;
    Ok(outage)
}
