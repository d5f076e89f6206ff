//! Paths of the programs under test, and functions that run commands.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
pub use test_network::{output, run};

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

/// Returns the reason why the programs cannot be used, if there is one.
pub fn missing() -> Option<String> {
    ["paceline", "pacelined", "paceline-arbiter"]
        .iter()
        .find(|name| !directory().join(name).exists())
        .map(|name| format!("{name} is not built (cargo xtask test builds it)"))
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
