//! Runs the tests: first the short and then the long untimed ones in parallel, then the timed ones alone.
//!
//! Each test has its own process. It can therefore name its directories, namespaces and control groups after the
//! process ID, and its output is not mixed with that of other tests.

use super::{debian_13, programs};
use libtest_mimic::{Arguments, Failed, Trial};
use std::io::{Read, Seek};
use std::os::unix::process::CommandExt;
use std::process::{Command, ExitCode, Stdio};

/// First argument with which this program runs one test in its own process.
pub const RUN_ONE: &str = "run-one";

/// Kind of the tests that run while no other test does. The filter `[alone]` selects them.
const ALONE: &str = "alone";

/// Maximum number of tests at the same time. Each one has several daemons, which use limited resources of the kernel.
const MAX_PARALLEL: usize = 8;

/// Maximum number of long tests at the same time. Most of them boot three hosts.
const MAX_PARALLEL_LONG: usize = 3;

/// Name, requirements and code of a test.
pub type Test = (&'static str, Needs, fn() -> Result<(), String>);

/// Requirements of a test in addition to the built programs.
#[derive(Clone, Copy)]
pub enum Needs {
    /// No requirements: runs anywhere as any user.
    Nothing,
    /// Files from installed packages.
    Files(&'static [&'static str]),
    /// Root, namespaces and these files.
    Root(&'static [&'static str]),
    /// Like `Root`, but the test takes more than 15 seconds. It only runs with all tests.
    Long(&'static [&'static str]),
    /// Like `Long`, but the hosts run Debian 13.
    Debian13(&'static [&'static str]),
    /// The programs of a later release.
    LaterRelease,
}

impl Needs {
    /// Returns the reason why the requirements are not met here.
    fn missing(&self) -> Option<String> {
        match self {
            Needs::Nothing => None,
            Needs::Files(files) => absent(files),
            Needs::LaterRelease => std::env::var_os(crate::nodes::releases::LATER)
                .is_none()
                .then(|| "needs a second build (cargo xtask upgrade)".into()),
            Needs::Long(_) if std::env::var("PACELINE_TESTS").is_ok_and(|tests| tests == "usual") => {
                Some("takes long (cargo xtask test --all)".into())
            }
            Needs::Root(_) | Needs::Long(_) if !nix::unistd::geteuid().is_root() => {
                Some("needs root (network namespaces)".into())
            }
            Needs::Root(files) | Needs::Long(files) => absent(files),
            Needs::Debian13(files) => Needs::Long(files).missing().or_else(debian_13::missing),
        }
    }
}

/// Returns a message that lists the missing files, if there are any.
fn absent(files: &[&str]) -> Option<String> {
    let absent: Vec<_> = files.iter().copied().filter(|file| !std::path::Path::new(file).exists()).collect();
    (!absent.is_empty()).then(|| format!("not installed: {}", absent.join(", ")))
}

/// Runs the tests that the command line selects.
pub fn run_all(untimed: &[Test], timed: &[Test]) -> ExitCode {
    let arguments = Arguments::from_args();
    let (long, short): (Vec<&Test>, _) =
        untimed.iter().partition(|(_, needs, _)| matches!(needs, Needs::Long(_) | Needs::Debian13(_)));
    // The tests mostly wait for timeouts of the cluster.
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = arguments.test_threads.unwrap_or((cores * 3 / 2).min(MAX_PARALLEL));
    let parallel = run_kind(&arguments, short, "", threads);
    let long = run_kind(&arguments, long, "long", threads.min(MAX_PARALLEL_LONG));
    let alone = run_kind(&arguments, timed.iter().collect(), ALONE, 1);
    if parallel && long && alone { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Runs tests of one kind, `threads` at a time. Returns `true` if none failed.
fn run_kind(arguments: &Arguments, tests: Vec<&Test>, kind: &str, threads: usize) -> bool {
    let mut trials = Vec::new();
    for &(name, needs, _) in tests {
        let trial = || Trial::test(name, move || spawn(name)).with_kind(kind);
        // The check of the requirements can take minutes. The flag keeps the test for `--ignored`.
        if !arguments.is_filtered_out(&trial().with_ignored_flag(true)) {
            let missing = if arguments.list { None } else { needs.missing().or_else(programs::missing) };
            trials.push(trial().with_ignored_flag(missing.is_some()));
            missing.inspect(|reason| println!("skipped: {name}: {reason}"));
        }
    }
    let arguments = Arguments { test_threads: Some(threads), ..arguments.clone() };
    trials.is_empty() || !libtest_mimic::run(&arguments, trials).has_failed()
}

/// Runs a test in a new process. Prints its output, or returns it as the error.
fn spawn(name: &str) -> Result<(), Failed> {
    // A pipe would stay open as long as any process that the test has left behind.
    let mut log = tempfile::tempfile()?;
    let mut command = Command::new(std::env::current_exe()?);
    command.args([RUN_ONE, name]).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log.try_clone()?);
    // Ctrl-C must not reach a running test: it removes its hosts and namespaces only at its end.
    let status = command.process_group(0).status()?;
    let mut output = Vec::new();
    log.rewind()?;
    log.read_to_end(&mut output)?;
    let output = String::from_utf8_lossy(&output);
    if !status.success() {
        return Err(format!("{output}{status}").into());
    }
    print!("{output}");
    Ok(())
}

/// Runs the test with this name in this process.
pub fn run_one(tests: &[Test], name: &str) -> ExitCode {
    let result = match tests.iter().filter(|(known, _, _)| *known == name).collect::<Vec<_>>()[..] {
        [(_, Needs::Debian13(_), test)] => {
            debian_13::select();
            test()
        }
        [(_, _, test)] => test(),
        ref found => Err(format!("{} tests have the name {name:?} instead of one", found.len())),
    };
    exit_code(result)
}

/// Prints the error of a test, and returns the exit code for its result.
pub fn exit_code(result: Result<(), String>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            println!("{error}");
            ExitCode::FAILURE
        }
    }
}
