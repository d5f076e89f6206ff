//! Compares documents with the programs, and the alert rules with their page. Checks the example cluster files.
//!
//! Runs every `console` block of `docs/explain.md` again and compares the output. `<!-- file: NAME -->` gives the next
//! block a file name (`NAME = OTHER +` appends it to another file). `UPDATE=1` rewrites the blocks.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

/// Splits a document at its fenced blocks: text and blocks alternate.
fn parts(document: &str) -> Vec<&str> {
    document.split("```").collect()
}

/// Returns the files in the document.
fn files(parts: &[&str]) -> BTreeMap<String, String> {
    let mut files: BTreeMap<String, String> = BTreeMap::new();
    for pair in parts.windows(2) {
        let Some(mark) = pair[0].trim_end().rsplit_once("<!-- file: ").and_then(|(_, mark)| mark.strip_suffix(" -->"))
        else {
            continue;
        };
        let text = pair[1].split_once('\n').unwrap().1;
        let (name, start) = match mark.split_once(" = ") {
            Some((name, other)) => (name, format!("{}\n", files[other.strip_suffix(" +").unwrap()])),
            None => (mark, String::new()),
        };
        files.insert(name.to_owned(), start + text);
    }
    files
}

/// Runs the commands of a block and returns the block with their output.
fn run(block: &str, home: &Path) -> String {
    let mut now = String::from("console\n");
    for command in block.lines().filter_map(|line| line.strip_prefix("$ ")) {
        let output = Command::new("/bin/sh")
            .args(["-c", command])
            .current_dir(home)
            .env_clear()
            .env("PATH", Path::new(env!("CARGO_BIN_EXE_paceline")).parent().unwrap())
            .output()
            .unwrap();
        assert!(output.status.success(), "{command}: {}", String::from_utf8_lossy(&output.stderr));
        now.push_str(&format!("$ {command}\n{}", String::from_utf8_lossy(&output.stdout)));
    }
    now
}

#[test]
fn the_scenes_of_explain_are_what_it_prints() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/explain.md");
    let document = std::fs::read_to_string(&path).unwrap();
    let home = tempfile::tempdir().unwrap();
    let parts = parts(&document);
    for (name, text) in files(&parts) {
        std::fs::write(home.path().join(name), text).unwrap();
    }
    let again: Vec<String> = parts
        .iter()
        .map(|part| if part.starts_with("console\n") { run(part, home.path()) } else { (*part).to_owned() })
        .collect();
    assert!(again.iter().filter(|part| part.starts_with("console\n")).count() >= 5);
    let now = again.join("```");
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, now).unwrap();
    } else {
        assert!(now == document, "docs/explain.md differs from the output; run with UPDATE=1 to accept. Now:\n{now}");
    }
}

#[test]
fn the_cluster_file_in_the_readme_is_valid_and_starts_its_services() {
    let home = tempfile::tempdir().unwrap();
    let file = &files(&parts(include_str!("../../README.md")))["cluster.toml"];
    assert_eq!(config::parse(file).problems, []);
    std::fs::write(home.path().join("cluster.toml"), file).unwrap();
    let plan = run("$ paceline simulate --config cluster.toml", home.path());
    assert!(plan.contains("alpha (member, online): address (started), site (started)"), "{plan}");
}

#[test]
fn the_devices_for_virtual_machines_are_valid() {
    let readme = &files(&parts(include_str!("../../README.md")))["cluster.toml"];
    let (nodes, _) = readme.split_once("[fencing.").unwrap();
    assert!(config::parse(readme).config.unwrap().devices.values().all(|device| !device.needs_watchdog()));
    let page = include_str!("../../docs/fencing/virtual-machines.md");
    let blocks = page.split("```").filter_map(|block| block.strip_prefix("toml\n"));
    let devices = Vec::from_iter(blocks.filter(|block| block.starts_with("[fencing.")));
    assert!(devices.len() >= 5);
    for device in devices {
        assert_eq!(config::parse(&format!("{nodes}{device}")).problems, [], "{device}");
    }
}

#[test]
fn every_alert_rule_is_explained() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let rules = std::fs::read_to_string(root.join("packaging/prometheus/paceline.rules.yml")).unwrap();
    let page = std::fs::read_to_string(root.join("docs/alert-rules.md")).unwrap();
    let rules: BTreeMap<&str, &str> =
        rules.split("- alert: ").skip(1).map(|rule| rule.split_once('\n').unwrap()).collect();
    let sections = page.split("\n## `").skip(1).map(|section| section.split_once("`\n").unwrap());
    let sections: BTreeMap<&str, &str> = sections.collect();
    assert!(rules.len() >= 5 && rules.keys().eq(sections.keys()), "{:?}\n{:?}", rules.keys(), sections.keys());
    for (name, rule) in rules {
        let link = format!("/docs/alert-rules.md#{}\"", name.to_lowercase());
        assert!(rule.contains(&link), "{name} does not refer to its section");
        assert!(!sections[name].trim().is_empty(), "{name} has no explanation");
    }
}

#[test]
fn every_example_is_valid_and_survives_the_loss_of_a_node() {
    let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples");
    let names: Vec<_> = std::fs::read_dir(&examples).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert!(names.len() >= 4);
    for name in names.iter().map(|name| name.to_str().unwrap()) {
        assert_eq!(config::parse(&std::fs::read_to_string(examples.join(name)).unwrap()).problems, [], "{name}");
        let result = run(&format!("$ paceline check {name}"), &examples);
        assert!(result.contains("no problems found"), "{result}");
    }
}

#[test]
fn a_dump_that_fails_keeps_the_last_one() {
    let example = include_str!("../../examples/postgresql.toml");
    let job = example.lines().find_map(|line| line.strip_prefix("run      = \"")?.strip_suffix('"')).unwrap();
    assert!(include_str!("../../docs/jobs.md").contains(job));
    let home = tempfile::tempdir().unwrap();
    for (dump, succeeds, kept) in [("echo 1", true, "1\n"), ("(echo 2; false)", false, "1\n"), ("echo 3", true, "3\n")]
    {
        let line = job.replace("/var/backups", ".").replace("runuser -u postgres -- pg_dumpall", dump);
        let status = Command::new("/bin/sh").args(["-c", &line]).current_dir(home.path()).status().unwrap();
        assert_eq!(status.success(), succeeds, "{line}");
        assert_eq!(std::fs::read_to_string(home.path().join("shop.sql")).unwrap(), kept, "{line}");
    }
}

/// Returns the names and addresses that the examples of a page add to a cluster.
fn definitions(page: &str) -> Vec<String> {
    let tables = ["[resources.", "[groups.", "[clones.", "[fencing.", "[alerts.", "[jobs."];
    let commands = ["resource create ", "fencing create ", "--group ", "alert create id=", "address add "];
    let addresses = [" ip=", " ip = \"", "address    = \""];
    let blocks = parts(page).into_iter().skip(1).step_by(2).filter(|block| !block.starts_with("text\n"));
    let mut found = Vec::new();
    for block in blocks {
        for mark in tables.iter().chain(&commands).chain(&addresses) {
            let words = block.split(mark).skip(1).filter_map(|rest| rest.split([']', ' ', '"', '/', '\n']).next());
            found.extend(words.map(str::to_owned));
        }
    }
    found
}

#[test]
fn no_two_pages_use_the_same_name_or_address() {
    // These pages have clusters of their own, or show a line of another page.
    let others = [
        "explain.md",
        "reference.md",
        "pacemaker/pcs.md",
        "install/from-file.md",
        "fencing/passwords.md",
        "postgresql/settings.md",
    ];
    let book = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
    let summary = std::fs::read_to_string(book.join("SUMMARY.md")).unwrap();
    let pages = summary.lines().filter_map(|line| line.split_once("](")?.1.strip_suffix(')'));
    let mut owners = BTreeMap::new();
    for page in pages.filter(|page| !others.contains(page)) {
        let text = std::fs::read_to_string(book.join(page)).unwrap();
        // The guide for PostgreSQL repeats the first steps of the tutorial.
        let text = text.split_once("\n## Create the database\n").map_or(text.as_str(), |(_, rest)| rest);
        for name in definitions(text) {
            assert_eq!(*owners.entry(name.clone()).or_insert(page), page, "both pages use {name}");
        }
    }
    assert!(owners.len() > 50, "{owners:?}");
}
