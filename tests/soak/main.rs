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

use libtest_mimic::{Arguments, Failed, Trial};
use scenarios::ScenarioOptions;
use std::process::ExitCode;
use std::time::Duration;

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

/// Returns the reason why the scenarios cannot run on this host, if any.
fn skip_reason() -> Option<String> {
    if !nix::unistd::geteuid().is_root() {
        return Some("needs root (network namespaces)".to_owned());
    }
    let programs = ["/usr/sbin/nft", "/usr/bin/nsenter"];
    let absent: Vec<&str> = programs.into_iter().filter(|program| !std::path::Path::new(program).exists()).collect();
    (!absent.is_empty()).then(|| format!("not installed: {}", absent.join(", ")))
}

fn run_scenario(arguments: &[String]) -> Result<(), String> {
    let (mut setting, mut rounds, mut views) = (ScenarioOptions::new(), 5, 10_000);
    let mut words = arguments.iter();
    let name = words.next().ok_or(USAGE)?;
    if let Some(reason) = skip_reason().filter(|_| name != "views") {
        return Err(reason);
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
    let missing = skip_reason();
    if let Some(reason) = &missing {
        println!("skipped: {reason}");
    }
    // By default, only the most frequent failures are tested, to save time.
    let thorough = std::env::var("PACELINE_TESTS").is_ok_and(|tests| tests == "all");
    let usual = ["three nodes: a fifth of all packets is lost", "crashes are noticed in time"];
    if !thorough {
        println!("skipped: {} scenarios (to run them: cargo xtask test --all)", all.len() - usual.len());
    }
    let all = all.iter().filter(|(name, _)| thorough || usual.contains(name));
    let trials = all.map(|&(name, scenario)| {
        let describe = move || {
            print!("{}", scenario().map_err(Failed::from)?);
            Ok(())
        };
        Trial::test(name, describe).with_ignored_flag(missing.is_some())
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
