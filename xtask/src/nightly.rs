//! `cargo xtask nightly`: runs the long tests, and the random ones with new seeds. Each part takes less than an hour on
//! two cores, with its build.

use crate::workspace::cargo;
use anyhow::{Context, Result};
use clap::{Args, ValueEnum};
use std::time::{Instant, SystemTime};

#[derive(Args)]
pub struct NightlyOptions {
    /// Part to run [default: all of them, which takes about five hours]
    part: Option<Part>,
    /// First new seed, to repeat an earlier run
    #[arg(long)]
    seed: Option<u64>,
}

/// `.github/workflows/ci.yml` has one job for each part.
#[derive(Clone, Copy, ValueEnum)]
enum Part {
    /// Unit tests with new seeds, the large bound of the model checker, and pcs
    Units,
    /// Simulated clusters
    World,
    /// Bugs that the simulated clusters must detect
    PlantedBugs,
    /// Simulated rings, and rings of real processes
    Rings,
    /// Random clusters for the scheduler, and its instruction counts
    Scheduler,
    /// Random faults on real daemons, fuzzing, and an upgrade
    Chaos,
    /// Long tests on hosts with systemd
    Hosts,
    /// Long tests that compare times, fence devices, and the console
    Timed,
    /// Each kind of service with each fault, judged by clients
    Clients,
    /// Services of docs/stacks.md, except NFS and DRBD
    Stacks,
    /// NFS and DRBD, on emulated machines
    Storage,
    /// Replicated volumes, on emulated machines
    Volumes,
    /// Watchdogs, pauses, full disks and power cuts, on emulated machines
    Machines,
    /// Packages, migration and stacks on Debian 13
    #[value(name = "debian-13")]
    Debian13,
    /// Licenses, sources and known vulnerabilities of dependencies (needs cargo-deny and the internet)
    Dependencies,
}

/// Selection of all packages that have no part of their own.
const OTHER_PACKAGES: &str = "--workspace --exclude=paceline-world --exclude=paceline-ring-tests --exclude=paceline-soak \
    --exclude=paceline-scheduler-tests --exclude=paceline-conformance --exclude=paceline-e2e";

/// Arguments of cargo.
type Step = Vec<&'static str>;

impl Part {
    fn steps(self) -> Vec<Step> {
        let test = |selection: &'static str, filter: &[&'static str]| -> Step {
            let words = ["test", "--profile=ci", "--no-fail-fast"].into_iter().chain(selection.split(' '));
            words.chain(["--", "--include-ignored"]).chain(filter.iter().copied()).collect()
        };
        let e2e = |filter: &[&'static str]| test("-p paceline-e2e", filter);
        let line = |words: &'static str| words.split(' ').collect();
        match self {
            Part::Units => vec![test(OTHER_PACKAGES, &[])],
            Part::World => vec![test("-p paceline-world", &["--skip=is detected by"])],
            Part::PlantedBugs => vec![test("-p paceline-world", &["is detected by"])],
            Part::Rings => vec![test("-p paceline-ring-tests -p paceline-soak", &[])],
            Part::Scheduler => {
                let (packages, bench) =
                    ("-p paceline-scheduler-tests -p paceline-conformance", "xtask bench scheduler");
                if std::env::var_os("PACELINE_CORPUS").is_some() {
                    vec![test(packages, &[]), line(bench), line("xtask conformance")]
                } else {
                    println!("skipped: Pacemaker's regression cases, because PACELINE_CORPUS is not set");
                    vec![test(packages, &["--skip=nightly_recorded_cases"]), line(bench)]
                }
            }
            Part::Chaos => {
                ["xtask chaos --minutes 3", "xtask chaos --minutes 3 --files", "xtask fuzz", "xtask upgrade"]
                    .map(line)
                    .into()
            }
            Part::Hosts => vec![e2e(&["[nightly]", "--skip=Debian 13", "--skip=an upgrade node by node"])],
            Part::Timed => vec![
                e2e(&[
                    "[nightly, alone]",
                    "--skip=Debian 13",
                    "--skip=stacks:",
                    "--skip=clients:",
                    "--skip=volumes:",
                    "--skip=emulated machines:",
                ]),
                // These run in CI too, but without their slow steps.
                e2e(&["IPMI"]),
                e2e(&["Redfish", "--skip=nightly"]),
            ],
            Part::Clients => vec![e2e(&["[nightly, alone] clients:", "--nocapture"])],
            Part::Stacks => vec![e2e(&["[nightly, alone] stacks:", "--skip=NFS", "--skip=DRBD"])],
            Part::Storage => vec![e2e(&["stacks: NFS"]), e2e(&["stacks: PostgreSQL on DRBD"])],
            Part::Volumes => vec![e2e(&["[nightly, alone] volumes:", "--nocapture"])],
            Part::Machines => vec![e2e(&["emulated machines:", "--nocapture"])],
            Part::Debian13 => vec![e2e(&["Debian 13"])],
            Part::Dependencies => vec![line("deny check bans licenses sources"), line("deny check advisories")],
        }
    }

    fn name(self) -> String {
        self.to_possible_value().expect("no part is hidden").get_name().to_owned()
    }
}

/// Runs the parts, also after a failure. Returns `true` if none failed.
pub fn run(options: &NightlyOptions) -> Result<bool> {
    let now = SystemTime::UNIX_EPOCH.elapsed().context("the clock is before 1970")?;
    // No test takes more seeds than this factor, so runs never share one.
    let seed = options.seed.unwrap_or(now.as_secs() * 100_000);
    let (mut summary, mut good) = (String::new(), true);
    for part in options.part.as_ref().map_or(Part::value_variants(), std::slice::from_ref) {
        let (began, mut result) = (Instant::now(), "ok");
        for step in part.steps() {
            println!("--- {}: {}={seed} cargo {}", part.name(), test_depth::NIGHTLY, step.join(" "));
            let status = cargo(&step).env(test_depth::NIGHTLY, seed.to_string()).status();
            if !status.context("cannot run cargo")?.success() {
                (result, good) = ("FAILED", false);
            }
        }
        let seconds = began.elapsed().as_secs();
        summary += &format!("\n{result:>6} {seconds:5} s  cargo xtask nightly {} --seed {seed}", part.name());
    }
    println!("{summary}");
    Ok(good)
}

#[cfg(test)]
mod tests {
    use super::{Part, ValueEnum};

    #[test]
    fn the_workflow_runs_each_part() {
        let workflow = include_str!("../../.github/workflows/ci.yml");
        let listed = workflow.split_once("part: [").unwrap().1.split_once(']').unwrap().0;
        let parts: Vec<String> = Part::value_variants().iter().map(|part| part.name()).collect();
        assert_eq!(listed.split(',').map(str::trim).collect::<Vec<_>>(), parts);
    }
}
