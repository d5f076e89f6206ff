//! Builds and runs test programs. They run without cargo, which would wait while clippy uses the target directory.

use super::count::TestCount;
use crate::workspace::cargo;
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Extent of a test run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    /// Tests that every change must pass.
    Usual,
    /// Also the slow tests, and more seeds.
    All,
}

/// A built test program.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct TestProgram {
    /// Name of its package.
    pub package: String,
    /// Name of the library, program or test in the manifest.
    target: String,
    /// Directory of its package.
    directory: PathBuf,
    path: PathBuf,
}

/// Builds the test programs of a selection of packages, such as `--workspace`. Returns them sorted by package.
pub fn build(selection: &str) -> Result<Vec<TestProgram>> {
    let mut build = cargo(&["test", "--no-run", "--message-format=json-render-diagnostics", selection]);
    let output = build.stderr(Stdio::inherit()).output().context("cannot run cargo test")?;
    ensure!(output.status.success(), "the tests cannot be built; see above");
    let mut programs = Vec::new();
    for message in serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>() {
        let message = message.context("unreadable output of cargo test")?;
        if message["profile"]["test"] == true {
            programs.push(TestProgram::read(&message).with_context(|| format!("unknown message of cargo: {message}"))?);
        }
    }
    programs.sort();
    Ok(programs)
}

impl TestProgram {
    /// Reads the message of cargo about a built test program.
    fn read(message: &Value) -> Option<TestProgram> {
        // The ID ends with `/NAME#VERSION`, or with `#NAME@VERSION` if the directory has another name.
        let (place, end) = message["package_id"].as_str()?.rsplit_once('#')?;
        let package = end.split_once('@').map(|(name, _)| name).or_else(|| place.rsplit('/').next())?;
        Some(TestProgram {
            package: package.to_owned(),
            target: message["target"]["name"].as_str()?.to_owned(),
            directory: Path::new(message["manifest_path"].as_str()?).parent()?.to_owned(),
            path: message["executable"].as_str()?.into(),
        })
    }

    /// Runs the program with these arguments, writes its output to `out`, and counts its results.
    pub fn run(&self, arguments: &[&str], depth: Depth, count: &mut TestCount, out: &mut impl Write) -> Result<()> {
        let name = format!("tests of {} ({})", self.package, self.target);
        writeln!(out, "--- {name}")?;
        let mut child = Command::new(&self.path)
            .args(arguments)
            .current_dir(&self.directory)
            .env("PACELINE_TESTS", if depth == Depth::All { "all" } else { "usual" })
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .with_context(|| format!("cannot run the {name}"))?;
        let before = count.failed;
        for line in BufReader::new(child.stdout.take().expect("stdout was piped above")).split(b'\n') {
            let line = line.with_context(|| format!("cannot read the output of the {name}"))?;
            let line = String::from_utf8_lossy(&line);
            count.read_line(&line);
            writeln!(out, "{line}")?;
        }
        let status = child.wait().with_context(|| format!("cannot wait for the {name}"))?;
        if !status.success() && count.failed == before {
            // The program crashed before its summary.
            writeln!(out, "the {name} ended with {status}")?;
            count.failed += 1;
        }
        if count.failed > before {
            count.failures.push(name);
        }
        Ok(())
    }
}
