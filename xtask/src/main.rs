//! `cargo xtask`: tasks for developers and CI.

// A command-line tool must print to its terminal.
#![allow(clippy::print_stdout, clippy::print_stderr)]

mod bench;
mod conformance;
mod demo;
mod forward;
mod mutants;
mod nightly;
mod package;
mod release;
mod service;
mod setup;
mod tidy;
mod workspace;

use clap::{Parser, Subcommand};
use forward::Forwarded;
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
    /// Install the Debian packages that the ignored tests need (as root)
    Setup(setup::SetupOptions),
    /// Run the long tests, and the random ones with new seeds (as root)
    Nightly(nightly::NightlyOptions),
    /// Simulate clusters of whole nodes with random faults
    #[command(after_help = "[--seeds N] [--first S] | --seed S [--trace]\n\
        [--duel|--pause|--files|--planned|--answers|--availability|--releases|--remote|--rare]\n\
        | --ring [--nodes N|--explore N|--sizes]")]
    Sim(Forwarded),
    /// Test rings of real processes under faults, in network namespaces (as root)
    #[command(after_help = "loss|pause|crash|oneway|links|hop|views\n\
        [--nodes N] [--token MS] [--seconds N] [--loss PERCENT] [--saturated] [--rounds N] [--views N]")]
    Soak(Forwarded),
    /// Cause random failures and run operator commands in a cluster of real daemons
    #[command(
        after_help = "[--minutes N] [--nodes 3|5] [--seed S] [--files] | --postgresql [--minutes N] [--seed S] [--version-18]"
    )]
    Chaos(Forwarded),
    /// Test every decoder with mutated input
    #[command(after_help = "[--target NAME] [--minutes N] [--seed S] [--keep] | --target NAME --input FILE")]
    Fuzz(Forwarded),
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
        XtaskCommand::Chaos(words) => words.chaos(),
        XtaskCommand::Conformance(options) => conformance::run(&options),
        XtaskCommand::Demo(options) => demo::run(&options),
        XtaskCommand::Setup(options) => setup::run(&options),
        XtaskCommand::Nightly(options) => nightly::run(&options),
        XtaskCommand::Sim(words) => words.sim(),
        XtaskCommand::Soak(words) => words.soak(),
        XtaskCommand::Fuzz(words) => words.fuzz(),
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
