//! Compares the imports of each package with the table in ARCHITECTURE.md.

use super::Broken;
use anyhow::{Context, Result};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// External crates that a pure package may use, because they do no I/O.
const PURE_OUTSIDE: [&str; 30] = [
    "aes",
    "aho-corasick",
    "base64",
    "bincode",
    "bytes",
    "cbc",
    "croner",
    "fastrand",
    "form_urlencoded",
    "hmac",
    "http",
    "jiff",
    "md-5",
    "petgraph",
    "quick-xml",
    "regex-lite",
    "roxmltree",
    "schemars",
    "self_cell",
    "serde",
    "serde-saphyr",
    "serde_json",
    "shlex",
    "sha1",
    "sha2",
    "smallvec",
    "strsim",
    "thiserror",
    "toml",
    "toml_edit",
];

/// Directories of the pure packages.
const PURE: [&str; 10] = [
    "config",
    "config/edit",
    "membership",
    "resource-agents",
    "fencing",
    "crm",
    "crm/api",
    "crm/cib",
    "crm/scheduler",
    "import",
];

/// Checks every package of the workspace.
pub fn check(root: &Path, broken: &mut Vec<Broken>) -> Result<()> {
    let document = std::fs::read_to_string(root.join("ARCHITECTURE.md")).context("cannot read ARCHITECTURE.md")?;
    let allowed = parse_table(&document);
    let workspace = read_manifest(&root.join("Cargo.toml"))?;
    let folders: Vec<String> = workspace
        .get("workspace")
        .and_then(|w| w.get("members"))
        .and_then(toml::Value::as_array)
        .map(|members| members.iter().filter_map(|m| m.as_str().map(str::to_owned)).collect())
        .unwrap_or_default();
    let (mut ours, mut imports) = (BTreeMap::new(), BTreeSet::new());
    for folder in &folders {
        let name = short_name(&read_manifest(&root.join(format!("{folder}/Cargo.toml")))?);
        ours.extend(name.map(|name| (name, top_level(folder))));
    }
    for folder in &folders {
        let place = format!("{folder}/Cargo.toml");
        let Some(may) = allowed.get(folder) else {
            broken.push(Broken { place, rule: "not in the import table of ARCHITECTURE.md".into() });
            continue;
        };
        let manifest = read_manifest(&root.join(&place))?;
        let names: Vec<&String> =
            manifest.get("dependencies").and_then(toml::Value::as_table).map_or_else(Vec::new, |t| t.keys().collect());
        for name in names {
            if let Some(&imported) = ours.get(name) {
                let own = top_level(folder);
                if own != imported && imports.insert((own, imported)) && imports.contains(&(imported, own)) {
                    broken
                        .push(Broken { place: place.clone(), rule: format!("{own} and {imported} import each other") });
                }
                if !may.contains(name) {
                    broken.push(Broken {
                        place: place.clone(),
                        rule: format!("imports {name}, which the table in ARCHITECTURE.md does not allow"),
                    });
                }
            } else if PURE.contains(&folder.as_str()) && !PURE_OUTSIDE.contains(&name.as_str()) {
                broken.push(Broken {
                    place: place.clone(),
                    rule: format!("{name} is not known to be pure (xtask/src/tidy/imports.rs)"),
                });
            }
        }
    }
    Ok(())
}

fn top_level(folder: &str) -> &str {
    folder.split('/').next().unwrap_or(folder)
}

/// Returns the name under which other packages import this one.
fn short_name(manifest: &toml::Table) -> Option<String> {
    manifest.get("package")?.get("name")?.as_str()?.strip_prefix("paceline-").map(str::to_owned)
}

fn read_manifest(path: &Path) -> Result<toml::Table> {
    let text = std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    text.parse().with_context(|| format!("cannot parse {}", path.display()))
}

/// Returns the rows of the table: a directory, and the packages that it may import.
fn parse_table(document: &str) -> BTreeMap<String, BTreeSet<String>> {
    let section =
        document.split("## Allowed imports").nth(1).and_then(|rest| rest.split("\n## ").next()).unwrap_or_default();
    section
        .lines()
        .filter(|line| line.starts_with("| ") && !line.starts_with("| package"))
        .filter_map(|line| {
            let mut cells = line.trim_matches('|').split('|').map(str::trim);
            let folder = cells.next()?.to_owned();
            let may = cells.next()?.split(',').map(|name| name.trim().replace('/', "-")).collect();
            Some((folder, may))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::parse_table;

    #[test]
    fn the_table_is_read() {
        let rows = parse_table(
            "## Allowed imports\n\n| package | may import |\n|---|---|\n| membership/io | membership, config |\n\n## X\n| a | b |\n",
        );
        assert_eq!(rows.len(), 1);
        assert!(rows["membership/io"].contains("config"));
    }
}
