//! `cargo xtask`: tasks for developers and CI.

// A command-line tool must print to its terminal.
#![allow(clippy::print_stdout, clippy::print_stderr)]

mod bench;
mod chaos;
mod conformance;
mod demo;
mod fuzz;
mod mutants;
mod package;
mod packages;
mod release;
mod service;
mod sim;
mod soak;
mod test;
mod tidy;
mod workspace;

use clap::{Parser, Subcommand};
use std::process::ExitCode;

#[derive(Parser)]
#[command(name = "cargo xtask", about = "Tasks for developers and CI")]
struct Arguments {
    #[command(subcommand)]
    command: XtaskCommand,
}

#[derive(Subcommand)]
enum XtaskCommand {
    /// Show a failover: a node loses power, and another node takes over its service
    Demo(demo::DemoOptions),
    /// Compare the scheduler with recorded results of Pacemaker
    Conformance(conformance::ConformanceOptions),
    /// Measure speed with real processes
    Bench(bench::BenchOptions),
    /// Run all tests; the last line is "N passed, N failed, N skipped"
    Test(test::TestOptions),
    /// Simulate clusters of whole nodes with random faults
    Sim(sim::SimOptions),
    /// Test rings of real processes under faults, in network namespaces (as root)
    Soak(soak::SoakOptions),
    /// Cause random failures and run operator commands in a cluster of real daemons
    Chaos(chaos::ChaosOptions),
    /// Test every decoder with mutated input
    Fuzz(fuzz::FuzzOptions),
    /// Plant bugs in the code and check that a simulation detects them
    Mutants(mutants::MutantsOptions),
    /// Build a later release, and upgrade a sandbox to it and back
    Upgrade,
    /// Build a Debian package, an RPM, and a signed apt repository
    Package(package::PackageOptions),
    /// Prepare a release: version, changelog, packages, checksums and a list of dependencies
    Release(release::ReleaseOptions),
    /// Check the project rules
    Tidy,
    /// Run the HTTP service of the demo
    #[command(hide = true)]
    Service(service::ServiceOptions),
}

fn main() -> ExitCode {
    let result = match Arguments::parse().command {
        XtaskCommand::Bench(options) => bench::run(&options),
        XtaskCommand::Chaos(options) => chaos::run(&options),
        XtaskCommand::Conformance(options) => conformance::run(&options),
        XtaskCommand::Demo(options) => demo::run(&options),
        XtaskCommand::Test(options) => test::run(&options),
        XtaskCommand::Sim(options) => sim::run(&options),
        XtaskCommand::Soak(options) => soak::run(&options),
        XtaskCommand::Fuzz(options) => fuzz::run(&options),
        XtaskCommand::Mutants(options) => mutants::run(&options),
        XtaskCommand::Upgrade => mutants::later_release::run(),
        XtaskCommand::Package(options) => package::run(&options),
        XtaskCommand::Release(options) => release::run(&options),
        XtaskCommand::Tidy => tidy::run(),
        XtaskCommand::Service(options) => return service::run(&options),
    };
    match result {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("xtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}
