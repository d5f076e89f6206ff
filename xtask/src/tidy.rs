//! `cargo xtask tidy`: checks the project rules for files, comments, links, modules, imports and features.

mod claims;
mod features;
mod imports;
mod links;
mod modules;
mod style;
mod text;

use crate::workspace::root;
use anyhow::{Context, Result};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Violation of a project rule.
pub struct Broken {
    /// File, with the line if the rule is about one.
    pub place: String,
    /// Description of the rule and of the remedy.
    pub rule: String,
}

/// Text file of the project.
pub struct Source {
    /// Path relative to the root of the source tree.
    pub path: PathBuf,
    /// Contents of the file.
    pub text: String,
}

/// Checks all rules, prints violations, and returns `true` if there are none.
pub fn run() -> Result<bool> {
    let sources = read_sources()?;
    let mut broken = Vec::new();
    text::check(&sources, &mut broken);
    style::check(&sources, &mut broken);
    links::check(&sources, |path| root().join(path).exists(), &mut broken);
    claims::check(&sources, &mut broken);
    modules::check(&sources, &mut broken);
    imports::check(root(), &mut broken)?;
    features::check(&mut broken)?;
    for Broken { place, rule } in &broken {
        println!("{place}: {rule}");
    }
    println!("tidy: {} files, {} broken rules", sources.len(), broken.len());
    Ok(broken.is_empty())
}

/// Reads every text file that git tracks, or that is new and not ignored.
fn read_sources() -> Result<Vec<Source>> {
    let output = Command::new("git")
        .current_dir(root())
        .args(["ls-files", "--cached", "--others", "--exclude-standard"])
        .output()
        .context("cannot run git ls-files")?;
    let mut sources = Vec::new();
    for name in String::from_utf8_lossy(&output.stdout).lines() {
        let path = Path::new(name);
        // Skips files that are not text, and deleted files that are still in the index.
        if let Ok(text) = std::fs::read_to_string(root().join(path)) {
            sources.push(Source { path: path.to_owned(), text });
        }
    }
    Ok(sources)
}
