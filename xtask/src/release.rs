//! `cargo xtask release`: sets the version, and builds the packages, a list of dependencies (SBOM) and checksums. It
//! publishes nothing.

use crate::package::{self, PackageOptions};
use crate::workspace::{PROGRAM_PACKAGES, cargo, root, run_tool, version};
use anyhow::{Context, Result, ensure};
use clap::Args;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

#[derive(Args)]
pub struct ReleaseOptions {
    /// Version, such as 0.2.0. `CHANGELOG.md` must have a section for it
    version: String,
    #[command(flatten)]
    package: PackageOptions,
}

/// Prepares a release. After an error, it can be repeated.
pub fn run(options: &ReleaseOptions) -> Result<bool> {
    let version = &options.version;
    let key = options.package.key.as_deref().context("a release must be signed: add --key KEY")?;
    let git = |words: &[&str]| run_tool(Command::new("git").current_dir(root()).args(words));
    let changes = || git(&["status", "--porcelain"]);
    ensure!(changes()?.is_empty(), "commit these changes first, or undo them:\n{}", changes()?);
    let tag = format!("v{version}");
    ensure!(git(&["tag", "--list", &tag])?.is_empty(), "the tag {tag} exists: choose another version");
    set_version(version)?;
    if !changes()?.is_empty() {
        git(&["commit", "--all", "--message", &format!("release: version {version}")])?;
    }
    package::run(&options.package)?;
    let out = options.package.out()?;
    fs::write(out.join(format!("paceline-{version}.cdx.json")), list_dependencies(version)?)?;
    run_tool(Command::new("sh").current_dir(&out).args(["-c", "sha256sum paceline[-_]* >SHA256SUMS"]))?;
    package::gpg(&out, key, &["--output", "SHA256SUMS.asc", "--detach-sign", "SHA256SUMS"])?;
    git(&["tag", "--annotate", &tag, "--message", &format!("paceline {version}")])?;
    println!("to publish {tag}, copy {} to a web server, and run: git push origin HEAD {tag}", out.display());
    Ok(true)
}

/// Writes the version to all files that contain it.
fn set_version(new: &str) -> Result<()> {
    let old = version()?;
    let edit = |file: &str, change: &dyn Fn(&str) -> Result<String>| -> Result<()> {
        let text = fs::read_to_string(root().join(file)).with_context(|| format!("cannot read {file}"))?;
        fs::write(root().join(file), change(&text)?).with_context(|| format!("cannot write {file}"))
    };
    let today = run_tool(Command::new("date").arg("+%F"))?;
    edit("CHANGELOG.md", &|text| date_section(text, new, today.trim()))?;
    for page in ["docs/install.md", "docs/postgresql.md", "docs/operations/upgrade.md"] {
        edit(page, &|text| Ok(text.replace(&format!("paceline_{old}_"), &format!("paceline_{new}_"))))?;
    }
    let line = |version: &str| format!("\nversion = \"{version}\"\n");
    edit("Cargo.toml", &|text| Ok(text.replacen(&line(&old), &line(new), 1)))?;
    run_tool(&mut cargo(&["update", "--workspace", "--offline"])).map(drop)
}

/// Replaces `unreleased` by the date in the heading of a version in the changelog.
fn date_section(changelog: &str, version: &str, date: &str) -> Result<String> {
    let heading = format!("\n## {version} (");
    let section = changelog.split_once(&heading).map_or("", |(_, after)| after.split("\n## ").next().unwrap_or(after));
    ensure!(
        section.contains("\n- "),
        "CHANGELOG.md has no changes for {version}: list them under `## {version} (unreleased)`"
    );
    Ok(changelog.replacen(&format!("{heading}unreleased)"), &format!("{heading}{date})"), 1))
}

/// Returns the crates that the programs contain, in the format of CycloneDX.
fn list_dependencies(version: &str) -> Result<String> {
    let mut tree = cargo(&["tree", "--edges=normal,no-proc-macro", "--prefix=none", "--format={p} |{l}"]);
    let tree = run_tool(tree.args(PROGRAM_PACKAGES))?;
    // Packages of this workspace have a path after their version.
    let crates: BTreeSet<_> = tree.lines().filter_map(|line| line.trim_end_matches(" (*)").split_once(" |")).collect();
    let components = crates.iter().filter_map(|(package, license)| {
        let (name, version) = package.split_once(" v").filter(|(_, version)| !version.contains(' '))?;
        let license = license.replace('/', " OR ");
        Some(json!({
            "type": "library", "name": name, "version": version, "purl": format!("pkg:cargo/{name}@{version}"),
            "licenses": [{ "expression": license }],
        }))
    });
    let list = json!({
        "bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1,
        "metadata": { "component": { "type": "application", "name": "paceline", "version": version } },
        "components": components.collect::<Vec<Value>>(),
    });
    serde_json::to_string_pretty(&list).context("cannot write the list of dependencies")
}

#[cfg(test)]
mod tests {
    use super::date_section;

    #[test]
    fn a_release_needs_changes() {
        let changelog = "# Changelog\n\n## 0.2.0 (unreleased)\n\n- New.\n\n## 0.1.0 (2026-12-23)\n\n- First.\n";
        let dated = date_section(changelog, "0.2.0", "2027-02-01").expect("the section has changes");
        assert_eq!(dated, changelog.replace("unreleased", "2027-02-01"));
        assert_eq!(date_section(&dated, "0.2.0", "2027-02-02").expect("a release can be repeated"), dated);
        assert!(date_section(changelog, "0.3.0", "2027-02-01").is_err());
        assert!(date_section(&changelog.replace("- New.\n", ""), "0.2.0", "2027-02-01").is_err());
    }
}
