//! Runs the tests: first the short and then the long untimed ones in parallel, then the timed ones alone.
//!
//! Each test has its own process. It can therefore name its directories, namespaces and control groups after the
//! process ID, and its output is not mixed with that of other tests.

use super::{debian_13, programs};
use libtest_mimic::{Arguments, Failed, Trial};
use nix::unistd::geteuid;
use std::io::{Read, Seek};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use test_depth::Depth;

/// First argument with which this program runs one test in its own process.
pub const RUN_ONE: &str = "run-one";

/// Label of the tests that run while no other test does.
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
    /// No requirements: `cargo test` runs the test, as any user.
    Nothing,
    /// Only time: the test takes several seconds, or needs optimised programs.
    Time,
    /// Files from installed packages.
    Files(&'static [&'static str]),
    /// Root, namespaces and these files.
    Root(&'static [&'static str]),
    /// Like `Root`, but the test takes more than 15 seconds. It runs at night.
    Long(&'static [&'static str]),
    /// Like `Long`, but the hosts run Debian 13.
    Debian13(&'static [&'static str]),
    /// The programs of a later release.
    LaterRelease,
}

impl Needs {
    fn depth(self) -> Depth {
        match self {
            Needs::Nothing => Depth::Always,
            Needs::Time => Depth::Ci("slow"),
            Needs::Files(_) => Depth::Ci("needs Debian packages"),
            Needs::Root(_) => Depth::Ci("needs root"),
            Needs::Long(_) | Needs::Debian13(_) => Depth::Nightly("slow, and needs root"),
            Needs::LaterRelease => Depth::Nightly("needs a second build"),
        }
    }

    /// Fails unless this host meets the requirements.
    fn check(self) -> Result<(), String> {
        let files = match self {
            Needs::Nothing | Needs::Time => &[],
            Needs::Files(files) => files,
            Needs::Root(files) | Needs::Long(files) | Needs::Debian13(files) if geteuid().is_root() => files,
            Needs::Root(_) | Needs::Long(_) | Needs::Debian13(_) => return Err("needs root".into()),
            Needs::LaterRelease if std::env::var_os(crate::nodes::releases::LATER).is_some() => &[],
            Needs::LaterRelease => return Err("needs a second build: run `cargo xtask upgrade`".into()),
        };
        let absent: Vec<_> = files.iter().copied().filter(|file| !Path::new(file).exists()).collect();
        let option = if matches!(self.depth(), Depth::Nightly(_)) { " --nightly" } else { "" };
        if absent.is_empty() {
            return Ok(());
        }
        Err(format!("not installed: {}; run `cargo xtask setup{option}`", absent.join(", ")))
    }
}

/// Runs the tests that the command line selects.
pub fn run_all(untimed: &[Test], timed: &[Test]) -> ExitCode {
    let arguments = Arguments::from_args();
    let (long, short): (Vec<&Test>, _) =
        untimed.iter().partition(|(_, needs, _)| matches!(needs.depth(), Depth::Nightly(_)));
    // The tests mostly wait for timeouts of the cluster.
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = arguments.test_threads.unwrap_or((cores * 3 / 2).min(MAX_PARALLEL));
    let alone = timed.iter().map(trial).map(|trial| {
        let kind = if trial.kind().is_empty() { ALONE.to_owned() } else { format!("{}, {ALONE}", trial.kind()) };
        trial.with_kind(kind)
    });
    let mut groups: Vec<(Vec<Trial>, usize)> = vec![
        (short.into_iter().map(trial).collect(), threads),
        (long.into_iter().map(trial).collect(), threads.min(MAX_PARALLEL_LONG)),
        (alone.collect(), 1),
    ];
    groups.retain(|(trials, _)| trials.iter().any(|trial| !arguments.is_filtered_out(trial)));
    if groups.is_empty() && test_depth::is_nightly() {
        return exit_code(Err("no test matches: correct the filter in xtask/src/nightly.rs".into()));
    }
    let failed = groups.into_iter().filter_map(|(trials, threads)| {
        let arguments = Arguments { test_threads: Some(threads), ..arguments.clone() };
        libtest_mimic::run(&arguments, trials).has_failed().then_some(())
    });
    if failed.count() == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn trial(&(name, needs, _): &Test) -> Trial {
    needs.depth().trial(name, move || {
        needs.check()?;
        programs::build()?;
        spawn(name)
    })
}

/// Runs a test in a new process. Prints its output, or returns it as the error.
fn spawn(name: &str) -> Result<(), Failed> {
    // A pipe would stay open as long as any process that the test has left behind.
    let mut log = tempfile::tempfile()?;
    let mut command = Command::new(std::env::current_exe()?);
    command.args([RUN_ONE, name]).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log.try_clone()?);
    // Ctrl-C must not reach a running test: it removes its hosts and namespaces only at its end. For the tests
    // of `cargo test`, which have none, `tests/isolate.sh` ends the processes.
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
        [(_, Needs::Debian13(_), test)] => debian_13::select().and_then(|()| test()),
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
