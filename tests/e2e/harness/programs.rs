//! Paths of the programs under test, and functions that run commands.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::OnceLock;
pub use test_network::{output, run};

/// Names of the installed programs.
const PROGRAMS: [&str; 3] = ["paceline", "pacelined", "paceline-arbiter"];

/// Returns the directory with `paceline`, `pacelined` and `paceline-arbiter`: `PACELINE_PROGRAMS`, if it is set.
pub fn directory() -> PathBuf {
    std::env::var_os("PACELINE_PROGRAMS").map_or_else(build_directory, PathBuf::from)
}

/// Returns the path of `xtask`, which makes packages of the programs.
pub fn xtask() -> PathBuf {
    build_directory().join("xtask")
}

/// Returns the directory of the programs that were built with this test program.
fn build_directory() -> PathBuf {
    let me = std::env::current_exe().unwrap_or_default();
    me.ancestors().nth(2).map(PathBuf::from).unwrap_or_default()
}

/// Builds the programs with the profile of this test program, once for each process. Cargo builds only the programs of
/// a test's own package, so the tests would otherwise run old programs, or none.
///
/// Fails if they cannot be built, or if `PACELINE_PROGRAMS` lacks one.
pub fn build() -> Result<(), String> {
    static BUILT: OnceLock<Result<(), String>> = OnceLock::new();
    BUILT.get_or_init(run_cargo).clone()?;
    match PROGRAMS.iter().map(|name| directory().join(name)).find(|path| !path.exists()) {
        Some(path) => Err(format!("{} is missing: build it, or unset PACELINE_PROGRAMS", path.display())),
        None => Ok(()),
    }
}

fn run_cargo() -> Result<(), String> {
    println!("building the programs, if they have changed ...");
    let built = build_directory();
    let (target, profile) = built.parent().zip(built.file_name()).ok_or("this program is not in a target directory")?;
    let mut cargo = Command::new(env!("CARGO"));
    // With all packages selected, dependencies get the same features as in the tests.
    cargo.args(["build", "--quiet", "--workspace", "--bin=xtask", "--target-dir"]).arg(target);
    cargo.arg("--profile").arg(if profile == "debug" { "dev".as_ref() } else { profile });
    if directory() == built {
        cargo.args(PROGRAMS.map(|name| format!("--bin={name}")));
    }
    // Cargo sets these variables for this test program. They would make build scripts run again.
    let about_me = |name: &str| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_str().is_some_and(about_me)) {
        cargo.env_remove(name);
    }
    output(cargo.current_dir(env!("CARGO_MANIFEST_DIR"))).map(drop)
}

/// Runs a script that builds a system in a directory, unless an earlier run did so with the same script.
pub fn build_once(directory: &Path, script: &str) -> Result<(), String> {
    let words = |error| format!("{}: {error}", directory.display());
    let lock = fs::create_dir_all(directory).and_then(|()| File::open(directory)).map_err(words)?;
    lock.lock().map_err(words)?;
    let built_with = directory.join("image.sh");
    if !fs::read_to_string(&built_with).is_ok_and(|earlier| earlier == script) {
        println!("building {} (a few minutes) ...", directory.display());
        let _ = fs::remove_file(&built_with);
        output(Command::new("sh").args(["-c", script]).current_dir(directory))?;
        fs::write(&built_with, script).map_err(words)?;
    }
    Ok(())
}

/// A process that is killed when the value is dropped.
pub struct KilledOnDrop(pub Child);

impl Drop for KilledOnDrop {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
