//! Tasks that start a test program and pass their arguments on to it. Each returns `true` if the program succeeded.

use crate::workspace::{build_release, cargo, e2e, target_directory};
use anyhow::{Context, Result};
use clap::Args;
use std::process::Command;

/// Number of seeds from which a fully optimised build saves time.
const OPTIMISED_FROM: u64 = 2_000;

#[derive(Args)]
pub struct Forwarded {
    /// Arguments of the test program, as listed below
    #[arg(allow_hyphen_values = true)]
    pub arguments: Vec<String>,
}

impl Forwarded {
    /// Simulates clusters, or with `--ring` only rings.
    pub fn sim(mut self) -> Result<bool> {
        let is_ring = self.arguments.extract_if(.., |word| word == "--ring").count() > 0;
        let [package, test] = if is_ring { ["paceline-ring-tests", "rings"] } else { ["paceline-world", "sim"] };
        let mut command = cargo(&["test", "--quiet", "--package", package, "--test", test]);
        let seeds = self.arguments.iter().skip_while(|word| *word != "--seeds").nth(1);
        let is_long = seeds.and_then(|seeds| seeds.parse().ok()) >= Some(OPTIMISED_FROM);
        command.args(["--profile", if is_long { "sim" } else { "ci" }]);
        self.run(command.args(["--", "--seeds", "200"]))
    }

    /// Runs a scenario with rings of real processes.
    pub fn soak(&self) -> Result<bool> {
        self.run(&mut cargo(&["test", "--quiet", "--profile=ci", "--package", "paceline-soak", "--", "play"]))
    }

    /// Causes random failures in a cluster of real daemons.
    pub fn chaos(&self) -> Result<bool> {
        self.run(&mut e2e(&["chaos", "--minutes", "10"]))
    }

    /// Runs the fuzz targets, guided by code coverage.
    pub fn fuzz(&self) -> Result<bool> {
        let mut command =
            cargo(&["test", "--quiet", "--profile=ci", "--package=paceline-fuzz", "--", "--minutes", "10"]);
        // Coverage counters work with stable Rust. A separate target directory leaves the normal build as it is. The
        // profile that each program would write at its end is not needed.
        command.env("RUSTFLAGS", "-C instrument-coverage --cfg fuzz_coverage");
        self.run(command.env("CARGO_TARGET_DIR", target_directory().join("fuzz")).env("LLVM_PROFILE_FILE", "/dev/null"))
    }

    /// Runs a benchmark on hosts with systemd. It measures the programs in `PACELINE_PROGRAMS`, or a release build.
    pub fn bench(&self, name: &str) -> Result<bool> {
        let given = std::env::var_os("PACELINE_PROGRAMS");
        let programs = given.map_or_else(build_release, |programs| Ok(std::path::absolute(programs)?))?;
        self.run(e2e(&[name]).env("PACELINE_PROGRAMS", programs))
    }

    fn run(&self, command: &mut Command) -> Result<bool> {
        Ok(command.args(&self.arguments).status().context("cannot run cargo test")?.success())
    }
}
