//! The parent process: runs one child process per target, two at a time, and reports the results. If a child dies or
//! hangs, its last input is in a file.

use crate::args::Arguments;
use crate::hunt::print_failure;
use crate::targets::{self, Target};
use std::fs::{self, File, OpenOptions};
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::process::{Child, Command, ExitCode};
use std::time::{Duration, Instant};
use test_depth::Depth;

/// Maximum number of children at the same time.
const WORKERS: usize = 2;
/// Time per target in a normal test run.
const TEST_TIME: Duration = Duration::from_secs(1);
/// Timeout for one input, after which the child counts as hung.
const HANG_TIMEOUT: Duration = Duration::from_secs(20);

/// File with the current input of a child, which the parent reads.
pub struct CurrentInput {
    file: Option<File>,
    count: u64,
}

impl CurrentInput {
    /// Creates the file at the path that the parent expects. Without it, an input that kills the process is lost.
    pub fn create(target: &Target) -> CurrentInput {
        let file = OpenOptions::new()
            .create(true)
            .truncate(false)
            .write(true)
            .open(input_path(target, std::os::unix::process::parent_id()));
        CurrentInput { file: file.ok(), count: 0 }
    }

    /// Writes the next input to the file.
    pub fn write(&mut self, input: &[u8]) {
        let Some(file) = &self.file else { return };
        self.count += 1;
        let head = [self.count.to_le_bytes(), (input.len() as u64).to_le_bytes()].concat();
        // Best effort: fuzzing also works without the file.
        let _ = file.write_all_at(&head, 0).and_then(|()| file.write_all_at(input, 16));
    }

    fn read(target: &Target) -> Option<(u64, Vec<u8>)> {
        let bytes = fs::read(input_path(target, std::process::id())).ok()?;
        let (count, rest) = bytes.split_first_chunk::<8>()?;
        let (len, rest) = rest.split_first_chunk::<8>()?;
        let len = usize::try_from(u64::from_le_bytes(*len)).ok()?;
        Some((u64::from_le_bytes(*count), rest.get(..len)?.to_vec()))
    }
}

fn input_path(target: &Target, parent: u32) -> PathBuf {
    std::env::temp_dir().join(format!("paceline-fuzz-{parent}-{}.current", target.name))
}

/// Fuzzes the selected targets, each as a test. `harness` has the options of `cargo test`.
pub fn fuzz_all(arguments: Arguments, harness: libtest_mimic::Arguments, depth: Depth) -> ExitCode {
    let chosen: Vec<Target> = match &arguments.target {
        Some(target) => vec![target.clone()],
        None => targets::all(),
    };
    let share = u32::try_from(chosen.len().div_ceil(WORKERS)).unwrap_or(u32::MAX);
    let time = arguments.time.map_or(TEST_TIME, |all| all / share);
    let tests = chosen.into_iter().map(|target| {
        let arguments = arguments.clone();
        depth.trial(target.name, move || {
            if fuzz_one(&target, time, &arguments) { Ok(()) } else { Err("an input failed; see above".into()) }
        })
    });
    let harness = libtest_mimic::Arguments { test_threads: Some(WORKERS), ..harness };
    libtest_mimic::run(&harness, tests.collect()).exit_code()
}

fn fuzz_one(target: &Target, time: Duration, arguments: &Arguments) -> bool {
    let good = match start_child(target, time, arguments) {
        Ok(child) => wait_for_child(target, child),
        Err(error) => {
            println!("{}: FAILED: cannot start: {error}", target.name);
            false
        }
    };
    // The file may not exist.
    let _ = fs::remove_file(input_path(target, std::process::id()));
    good
}

fn start_child(target: &Target, time: Duration, arguments: &Arguments) -> std::io::Result<Child> {
    let mut command = Command::new(std::env::current_exe()?);
    command.args(["--target", target.name, "--child", &time.as_secs_f64().to_string()]);
    if let Some(seed) = arguments.seed {
        command.args(["--seed", &seed.to_string()]);
    }
    if arguments.keep {
        command.arg("--keep");
    }
    command.spawn()
}

fn wait_for_child(target: &Target, mut child: Child) -> bool {
    let mut last = (0, Instant::now());
    loop {
        match child.try_wait() {
            // The child has printed its result.
            Ok(Some(status)) if status.code().is_some() => return status.success(),
            Ok(Some(status)) => {
                println!("{}: FAILED: the process died ({status})", target.name);
                break;
            }
            Ok(None) => {}
            Err(error) => {
                println!("{}: FAILED: cannot wait for the process: {error}", target.name);
                return false;
            }
        }
        std::thread::sleep(Duration::from_millis(20));
        let count = CurrentInput::read(target).map_or(0, |(count, _)| count);
        if count != last.0 {
            last = (count, Instant::now());
        } else if last.1.elapsed() > HANG_TIMEOUT {
            println!("{}: FAILED: one input takes longer than {HANG_TIMEOUT:?}", target.name);
            // The child may have ended in the meantime.
            let _ = child.kill();
            let _ = child.wait();
            break;
        }
    }
    if let Some((_, input)) = CurrentInput::read(target) {
        print_failure(target, &input);
    }
    false
}
