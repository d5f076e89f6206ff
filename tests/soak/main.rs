//! Tests with rings of real processes in network namespaces: packet loss, busy CPUs, stopped and killed processes. The
//! tests are short; `cargo xtask soak` runs the same scenarios for any length of time.
//!
//! This file contains several programs: `member` runs one node, `burn` keeps a CPU busy, and `run_scenario` runs one
//! scenario with options from the command line. Without these arguments, the tests run. They need root.

// These tests use real clocks, sockets and processes, and print results.
#![allow(clippy::disallowed_methods, clippy::disallowed_types, clippy::print_stdout, clippy::print_stderr)]

mod churn;
mod member;
mod members;
mod network_failures;
mod scenarios;

use libtest_mimic::Arguments;
use scenarios::ScenarioOptions;
use std::process::ExitCode;
use std::time::Duration;
use test_depth::Depth;

const USAGE: &str = "usage: cargo xtask soak loss|pause|crash|oneway|links|hop|views [--nodes N] [--token MS] \
    [--seconds S] [--loss PERCENT] [--saturated] [--rounds N] [--views N]";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let done = match arguments.first().map(String::as_str) {
        Some("member") => member::main(&arguments[1..]),
        Some("burn") => {
            member::burn();
            Ok(())
        }
        Some("play") => run_scenario(&arguments[1..]),
        _ => return run_tests(),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

/// Fails if the scenarios cannot run on this host.
fn check_host() -> Result<(), String> {
    if !nix::unistd::geteuid().is_root() {
        return Err("needs root (network namespaces)".to_owned());
    }
    match ["/usr/sbin/nft", "/usr/bin/nsenter"].iter().find(|program| !std::path::Path::new(program).exists()) {
        Some(program) => Err(format!("not installed: {program}; run `cargo xtask setup`")),
        None => Ok(()),
    }
}

fn run_scenario(arguments: &[String]) -> Result<(), String> {
    let (mut setting, mut rounds, mut views) = (ScenarioOptions::new(), 5, 10_000);
    let mut words = arguments.iter();
    let name = words.next().ok_or(USAGE)?;
    if name != "views" {
        check_host()?;
    }
    while let Some(word) = words.next() {
        if word == "--saturated" {
            setting.saturated = true;
            continue;
        }
        let number: u32 = words.next().and_then(|number| number.parse().ok()).ok_or(USAGE)?;
        match word.as_str() {
            "--nodes" => setting.nodes = (number as usize).clamp(2, members::MAX_HOSTS),
            "--token" => setting.token = Duration::from_millis(number.into()),
            "--seconds" => setting.time = Duration::from_secs(number.into()),
            "--loss" => setting.loss = number,
            "--rounds" => rounds = number as usize,
            "--views" => views = number.into(),
            _ => return Err(USAGE.to_owned()),
        }
    }
    let report = match name.as_str() {
        "loss" => scenarios::stable_view(&setting)?,
        "links" => network_failures::redundant_links(&setting)?,
        "hop" => network_failures::narrow_hop(&setting)?,
        "oneway" => network_failures::one_way_failure(&setting)?,
        "pause" => scenarios::pauses(&setting)?,
        "views" => churn::restart_until(views)?,
        "crash" => scenarios::crash(&setting, rounds)?.report(&setting),
        _ => return Err(USAGE.to_owned()),
    };
    print!("{report}");
    Ok(())
}

fn run_tests() -> ExitCode {
    type Scenario = fn() -> Result<String, String>;
    let all: &[(&str, Scenario)] = &[
        ("three nodes: a fifth of all packets is lost", || packet_loss(3)),
        ("five nodes: a fifth of all packets is lost", || packet_loss(5)),
        ("short token timeout: all CPUs are busy", busy_cpus),
        ("pauses, shorter and longer than the timeout", || {
            scenarios::pauses(&ScenarioOptions { token: Duration::from_millis(500), ..ScenarioOptions::new() })
        }),
        ("crashes are noticed in time", crash_detection),
        ("memory and descriptors do not grow over many views", || churn::restart_until(100)),
        ("one-way failures lead to one view", || {
            network_failures::one_way_failure(&ScenarioOptions {
                token: Duration::from_millis(300),
                ..ScenarioOptions::new()
            })
        }),
        ("a hop that takes smaller packets", || {
            network_failures::narrow_hop(&ScenarioOptions {
                token: Duration::from_millis(300),
                ..ScenarioOptions::new()
            })
        }),
        ("one of two links is enough", || {
            network_failures::redundant_links(&ScenarioOptions {
                token: Duration::from_millis(300),
                ..ScenarioOptions::new()
            })
        }),
    ];
    // CI tests only the most frequent failures, to save time.
    let frequent = ["three nodes: a fifth of all packets is lost", "crashes are noticed in time"];
    let trials = all.iter().map(|&(name, scenario)| {
        let depth = if frequent.contains(&name) { Depth::Ci("needs root") } else { Depth::Nightly("needs root") };
        depth.trial(name, move || {
            check_host()?;
            print!("{}", scenario()?);
            Ok(())
        })
    });
    let mut arguments = Arguments::from_args();
    // Run one test at a time, since each of them keeps the host busy.
    arguments.test_threads = Some(1);
    libtest_mimic::run(&arguments, trials.collect()).exit_code()
}

fn packet_loss(nodes: usize) -> Result<String, String> {
    scenarios::stable_view(&ScenarioOptions { nodes, loss: 20, time: Duration::from_secs(5), ..ScenarioOptions::new() })
}

fn busy_cpus() -> Result<String, String> {
    let token = Duration::from_millis(300);
    scenarios::stable_view(&ScenarioOptions {
        token,
        saturated: true,
        time: Duration::from_secs(5),
        ..ScenarioOptions::new()
    })
}

fn crash_detection() -> Result<String, String> {
    let setting = ScenarioOptions { token: Duration::from_millis(500), ..ScenarioOptions::new() };
    let times = scenarios::crash(&setting, 2)?;
    let worst = times.power_cut.iter().max().copied().unwrap_or_default();
    let report = times.report(&setting);
    let killed = times.killed.iter().max().copied().unwrap_or_default();
    // A killed process is detected before the token timeout if its host keeps running.
    let late = worst > scenarios::detection_limit(setting.token) || u128::from(killed) > (setting.token / 2).as_nanos();
    if late { Err(format!("too slow: {report}")) } else { Ok(report) }
}
