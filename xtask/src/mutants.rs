//! `cargo xtask mutants`: plants bugs in a copy of the project, one at a time, and checks that a simulation detects
//! them. This shows that the simulation is effective, without test code in the product.

mod answers;
mod availability;
mod files;
pub mod later_release;
mod past_faults;
mod planned;
mod postgresql;
mod replication;
mod ring;
mod volumes;

use crate::workspace::{cargo, root, target_directory};
use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

#[derive(Args)]
pub struct MutantsOptions {
    /// Run only mutants whose names contain this text
    name: Option<String>,
    /// Seeds within which each mutant must be detected [default: 400; --files: 1000; --postgresql, --volumes: 2000]
    #[arg(long)]
    seeds: Option<u64>,
    /// Plant bugs for the simulation of random cluster files, instead of that of rings
    #[arg(long)]
    files: bool,
    /// Plant bugs for the simulation of planned work
    #[arg(long, conflicts_with = "files")]
    planned: bool,
    /// Plant bugs for the judge of answers
    #[arg(long, conflicts_with_all = ["files", "planned"])]
    answers: bool,
    /// Plant bugs for the laws of availability
    #[arg(long, conflicts_with_all = ["files", "planned", "answers"])]
    availability: bool,
    /// Plant rare faults that the simulated world once found, for their tests
    #[arg(long, conflicts_with_all = ["files", "planned", "answers", "availability", "seeds", "replication"])]
    past_faults: bool,
    /// Plant bugs for the simulation of the agent for PostgreSQL
    #[arg(long, conflicts_with_all = ["files", "planned", "answers", "availability", "past_faults", "replication"])]
    postgresql: bool,
    /// Switch off each rule of the agent for volumes
    #[arg(long, conflicts_with_all = ["files", "planned", "answers", "availability", "past_faults", "replication", "postgresql"])]
    volumes: bool,
    /// Switch off each rule of replication, for the model checker
    #[arg(long, conflicts_with_all = ["files", "planned", "answers", "availability", "seeds"])]
    replication: bool,
}

/// Bug to plant.
struct Mutant {
    /// Description of the wrong behavior.
    name: &'static str,
    /// File, relative to [`Simulation::sources`].
    file: &'static str,
    /// Original code. It must occur exactly once in the file.
    from: &'static str,
    /// Replacement for the original code.
    to: &'static str,
    /// Test in one of [`Simulation::packages`] that detects the mutant, if the random seeds rarely cover it.
    case: Option<&'static str>,
}

const fn mutant(name: &'static str, file: &'static str, from: &'static str, to: &'static str) -> Mutant {
    Mutant { name, file, from, to, case: None }
}

impl Mutant {
    /// Sets the test that detects the mutant.
    const fn by(mut self, case: &'static str) -> Mutant {
        self.case = Some(case);
        self
    }
}

/// Simulation, and the bugs that it must detect.
struct Simulation {
    mutants: &'static [Mutant],
    /// Directory of the files that the mutants change.
    sources: &'static str,
    /// Arguments of `cargo test` that run it.
    arguments: &'static [&'static str],
    /// Arguments of `cargo test` that select the packages with tests for single mutants.
    packages: &'static [&'static str],
    /// Default number of seeds.
    seeds: u64,
}

/// Rings of four nodes are fast and enough for every mutant.
const RINGS: Simulation = Simulation {
    mutants: ring::MUTANTS,
    sources: "membership/src",
    arguments: &["--package", "paceline-ring-tests", "--test", "rings", "--", "--nodes", "4"],
    packages: &["--package=paceline-membership", "--package=paceline-ring-tests"],
    seeds: 400,
};

const FILES: Simulation = Simulation {
    mutants: files::MUTANTS,
    sources: "",
    arguments: &["--package", "paceline-world", "--test", "sim", "--", "--files"],
    packages: &["--package=paceline-crm"],
    seeds: 1_000,
};

const PLANNED: Simulation = Simulation {
    mutants: planned::MUTANTS,
    sources: "crm/src",
    arguments: &["--package", "paceline-world", "--test", "sim", "--", "--planned"],
    packages: &[],
    seeds: 400,
};

const ANSWERS: Simulation = Simulation {
    mutants: answers::MUTANTS,
    sources: "crm",
    arguments: &["--package", "paceline-world", "--test", "sim", "--", "--answers"],
    ..PLANNED
};

const AVAILABILITY: Simulation = Simulation {
    mutants: availability::MUTANTS,
    sources: "",
    arguments: &["--package", "paceline-world", "--test", "sim", "--", "--availability"],
    ..PLANNED
};

const PAST_FAULTS: Simulation = Simulation {
    mutants: past_faults::MUTANTS,
    packages: &["--package=paceline-crm", "--package=paceline-api"],
    ..ANSWERS
};

const POSTGRESQL: Simulation = Simulation {
    mutants: postgresql::MUTANTS,
    sources: "agents/postgresql/src",
    arguments: &["--package", "paceline-postgresql-tests", "--test", "databases", "--"],
    packages: &["--package=paceline-postgresql"],
    seeds: 2_000,
};

const VOLUMES: Simulation = Simulation {
    mutants: volumes::MUTANTS,
    sources: "agents/volume/src",
    arguments: &["--package", "paceline-volume-tests", "--test", "volumes", "--"],
    packages: &["--package=paceline-volume"],
    seeds: 2_000,
};

/// Runs the mutants. Returns `true` if each of them was detected.
pub fn run(options: &MutantsOptions) -> Result<bool> {
    if options.replication {
        return replication::run(options.name.as_deref().unwrap_or_default());
    }
    let simulation = if options.files {
        FILES
    } else if options.answers {
        ANSWERS
    } else if options.availability {
        AVAILABILITY
    } else if options.past_faults {
        PAST_FAULTS
    } else if options.postgresql {
        POSTGRESQL
    } else if options.volumes {
        VOLUMES
    } else if options.planned {
        PLANNED
    } else {
        RINGS
    };
    let copy = target_directory().join("mutants/project");
    let wanted = |mutant: &&Mutant| options.name.as_ref().is_none_or(|name| mutant.name.contains(name.as_str()));
    println!("| planted bug | detected by | seed | time |\n|---|---|---|---|");
    let mut good = true;
    for mutant in simulation.mutants.iter().filter(wanted) {
        let began = Instant::now();
        update_copy(root(), &copy)?;
        replace_once(&copy.join(simulation.sources).join(mutant.file), mutant.from, mutant.to)?;
        let noticed = match mutant.case {
            Some(case) => run_case(&copy, simulation.packages, case)?,
            None => {
                let command = test_in_copy(&copy, simulation.arguments);
                run_simulation(command, options.seeds.unwrap_or(simulation.seeds))?
            }
        };
        let after = began.elapsed().as_secs();
        match noticed {
            Some((rule, seed)) => println!("| {} | `{rule}` | {seed} | {after} s |", mutant.name),
            None => {
                good = false;
                println!("| {} | **not detected** | | {after} s |", mutant.name);
            }
        }
    }
    Ok(good)
}

/// Copies a directory without hidden files and build results. Files that are the same are not written, so that cargo
/// does not build them again.
fn update_copy(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to).with_context(|| format!("cannot create {}", to.display()))?;
    for entry in fs::read_dir(from).with_context(|| format!("cannot read {}", from.display()))? {
        let entry = entry.with_context(|| format!("cannot read {}", from.display()))?;
        let (path, name) = (entry.path(), entry.file_name());
        if name.to_string_lossy().starts_with('.') || name == "target" || path == target_directory() {
            continue;
        }
        let target = to.join(name);
        if path.is_dir() {
            update_copy(&path, &target)?;
        } else if fs::read(&path).ok() != fs::read(&target).ok() {
            fs::copy(&path, &target).with_context(|| format!("cannot copy {}", path.display()))?;
        }
    }
    Ok(())
}

fn replace_once(path: &Path, from: &str, to: &str) -> Result<()> {
    let text = fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    ensure!(
        text.matches(from).count() == 1,
        "{from:?} must be in {} exactly once: the code has changed, so adapt the list in xtask/src/mutants",
        path.display()
    );
    fs::write(path, text.replace(from, to)).with_context(|| format!("cannot write {}", path.display()))
}

/// Returns a `cargo test` command that runs in the copy.
fn test_in_copy(copy: &Path, words: &[&str]) -> Command {
    let mut command = cargo(&[&["test", "--quiet", "--profile=ci"], words].concat());
    command.current_dir(copy).env("CARGO_TARGET_DIR", target_directory().join("mutants/target"));
    // A mutant may leave values unused.
    command.env("RUSTFLAGS", "-A warnings");
    command
}

/// Runs a test case. Returns its name if it detected the mutant.
fn run_case(copy: &Path, packages: &[&str], case: &str) -> Result<Option<(String, String)>> {
    let mut command =
        test_in_copy(copy, &[&["--lib"], packages, &["--", "--include-ignored", "--exact", case]].concat());
    let output = command.output().context("cannot run cargo test")?;
    let text = String::from_utf8_lossy(&output.stdout);
    if output.status.success() && text.contains("1 passed") {
        return Ok(None);
    }
    if text.contains("0 passed; 1 failed") {
        let name = case.rsplit("::").next().unwrap_or(case);
        return Ok(Some((name.to_owned(), String::new())));
    }
    bail!("the case {case} did not run:\n{text}\n{}", String::from_utf8_lossy(&output.stderr))
}

/// Runs the simulation. Returns the rule that detected the mutant, and the seed.
fn run_simulation(mut command: Command, seeds: u64) -> Result<Option<(String, String)>> {
    let output = command
        .args(["--stop", "--first", "0", "--seeds", &seeds.to_string()])
        .output()
        .context("cannot run the simulation")?;
    let text = String::from_utf8_lossy(&output.stdout);
    if output.status.success() {
        return Ok(None);
    }
    let reported = text.lines().find_map(|line| {
        let (seed, rest) = line.strip_prefix("seed ")?.split_once(": ")?;
        Some((rest.split_once([' ', ':'])?.0.to_owned(), seed.to_owned()))
    });
    match reported {
        Some(reported) => Ok(Some(reported)),
        None => bail!("the simulation did not run:\n{text}\n{}", String::from_utf8_lossy(&output.stderr)),
    }
}

#[cfg(test)]
mod tests {
    use super::{
        ANSWERS, AVAILABILITY, FILES, PAST_FAULTS, PLANNED, POSTGRESQL, RINGS, VOLUMES, later_release, replication,
        root,
    };

    /// The runs that change this code are too long for CI.
    #[test]
    fn the_code_of_each_planted_bug_exists_once() {
        let lists = [RINGS, FILES, PLANNED, ANSWERS, AVAILABILITY, PAST_FAULTS, POSTGRESQL, VOLUMES]
            .map(|it| (it.sources, it.mutants));
        let mutants = lists.into_iter().chain([("", later_release::CHANGES)]).flat_map(|(sources, mutants)| {
            mutants.iter().map(move |mutant| (root().join(sources).join(mutant.file), mutant.from))
        });
        let rules = replication::RULES.iter().flat_map(|rule| rule.patches).map(|it| (root().join(it.0), it.1));
        let count = |path: &_, code| std::fs::read_to_string(path).unwrap_or_default().matches(code).count();
        let outdated: Vec<_> = mutants.chain(rules).filter(|(path, code)| count(path, *code) != 1).collect();
        assert!(outdated.is_empty(), "adapt the lists in xtask/src/mutants: {outdated:#?}");
    }
}
