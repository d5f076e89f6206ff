//! Paths of the source tree and its programs, cargo commands, and child processes.

use anyhow::{Context, Result, bail, ensure};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output};

/// Returns the root of the source tree.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("xtask is a folder of the workspace")
}

/// Returns the directory of `paceline`, `pacelined`, `paceline-arbiter` and this program.
pub fn programs_directory() -> Result<PathBuf> {
    let me = std::env::current_exe().context("cannot find the path of this program")?;
    me.parent().map(Path::to_owned).context("the path of this program has no directory")
}

/// Returns the target directory of cargo.
pub fn target_directory() -> PathBuf {
    std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root().join("target"), PathBuf::from)
}

/// Returns the version in the manifest of the workspace. A release changes it while this program runs.
pub fn version() -> Result<String> {
    let manifest: toml::Value = toml::from_str(&std::fs::read_to_string(root().join("Cargo.toml"))?)?;
    let version = manifest["workspace"]["package"]["version"].as_str();
    version.map(str::to_owned).context("Cargo.toml sets no version")
}

/// Returns the names of all packages of the workspace.
pub fn package_names() -> Result<Vec<String>> {
    let metadata = run_tool(&mut cargo(&["metadata", "--no-deps", "--format-version=1"]))?;
    let metadata: serde_json::Value = serde_json::from_str(&metadata).context("unreadable output of cargo metadata")?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    Ok(packages.filter_map(|package| package["name"].as_str().map(str::to_owned)).collect())
}

/// Runs a program and returns its output.
pub fn run_tool(command: &mut Command) -> Result<String> {
    let name = command.get_program().display().to_string();
    let output = command.output().with_context(|| format!("cannot run {name}: is it installed?"))?;
    ensure!(output.status.success(), "{name}: {}", String::from_utf8_lossy(&output.stderr).trim());
    String::from_utf8(output.stdout).with_context(|| format!("unreadable output of {name}"))
}

/// Fails with `failure` and the error output unless the program has succeeded.
pub fn check_success(output: &Output, failure: &str) -> Result<()> {
    ensure!(output.status.success(), "{failure}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

/// Child processes that are killed when this value is dropped.
pub struct Children(pub Vec<Child>);

impl Drop for Children {
    fn drop(&mut self) {
        for child in &mut self.0 {
            // The process may have ended already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

/// Returns a cargo command that runs at the root of the source tree.
pub fn cargo(arguments: &[&str]) -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root()).args(arguments);
    // Cargo sets these variables for xtask. Build scripts of other packages that depend on them would run again, and
    // cause rebuilds, whenever cargo is called first by xtask and then by hand.
    let about_me = |name: &str| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_str().is_some_and(about_me)) {
        command.env_remove(name);
    }
    command
}

/// Cargo's options for the packages of `paceline`, `pacelined` and `paceline-arbiter`.
pub const PROGRAM_PACKAGES: [&str; 3] =
    ["--package=paceline-cli", "--package=paceline-daemon", "--package=paceline-arbiter-io"];

/// Builds `paceline`, `pacelined` and `paceline-arbiter`.
pub fn build_programs() -> Result<()> {
    println!("building paceline and pacelined (the first time takes a few minutes) ...");
    // With all packages selected, dependencies get the same features as in the tests.
    run_build(&["--workspace", "--bin=paceline", "--bin=pacelined", "--bin=paceline-arbiter"])
}

/// Builds another program of the workspace, with the profile `ci`. Returns its path.
pub fn build_program(name: &str) -> Result<PathBuf> {
    run_build(&["--quiet", "--profile=ci", "--workspace", "--bin", name])?;
    Ok(target_directory().join("ci").join(name))
}

/// Builds `paceline`, `pacelined` and `paceline-arbiter` as they are released. Returns their directory.
pub fn build_release() -> Result<PathBuf> {
    println!("building for release (the first time takes about 15 minutes on two cores) ...");
    run_build(&[PROGRAM_PACKAGES.as_slice(), &["--release", "--bins"]].concat())?;
    Ok(target_directory().join("release"))
}

/// Returns a command that runs the program of the end-to-end tests with these arguments.
pub fn e2e(arguments: &[&str]) -> Command {
    cargo(&[&["test", "--quiet", "--profile=ci", "--package=paceline-e2e", "--"], arguments].concat())
}

/// Runs `cargo build` with these arguments.
pub fn run_build(what: &[&str]) -> Result<()> {
    let status = cargo(&["build"]).args(what).status().context("cannot run cargo build")?;
    if !status.success() {
        bail!("cargo build failed; see above");
    }
    Ok(())
}
