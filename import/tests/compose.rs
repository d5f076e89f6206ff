//! Compares the import of random compose projects with the real `docker compose config`. Each value must be equal, or a
//! note must name its line. The same holds for the import of that program's output.
#![expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "the test runs Compose on files")]
#![expect(clippy::unwrap_used, clippy::print_stdout, reason = "these are parts of a test")]

mod generate;
mod values;

use generate::{PASSWORD, Project};
use import::{ComposeInput, ConvertedCompose};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;
use values::{Values, entries, items, text};

/// The program, which `cargo xtask setup` installs.
const COMPOSE: &str = "/var/cache/paceline-e2e/compose/bin/docker-compose";

#[derive(Debug, Default)]
struct Counts {
    projects: usize,
    refused_by_compose: usize,
    equal_values: usize,
    named_values: usize,
}

#[test]
#[ignore = "needs Docker Compose"]
fn random_projects_are_read_as_compose_reads_them() {
    let (mut counts, mut failures) = (Counts::default(), Vec::new());
    let top = std::env::temp_dir().join(format!("paceline-compose-{}", std::process::id()));
    for seed in (0..60).chain(test_depth::new_seeds(2000)) {
        let (project, directory) = (generate::generate(seed), top.join("_My.App"));
        fs::create_dir_all(directory.join("sub")).unwrap();
        project.files.iter().for_each(|(path, text)| fs::write(directory.join(path), text).unwrap());
        if let Err(why) = check(&project, &directory, &mut counts) {
            if failures.len() < 5 {
                project.files.iter().for_each(|(path, text)| println!("--- seed {seed}: {path}\n{text}"));
            }
            println!("seed {seed}: {why}");
            failures.push(seed);
        }
        fs::remove_dir_all(&top).unwrap();
    }
    println!("{counts:?}");
    assert!(failures.is_empty(), "{} projects differ, with the seeds {failures:?}", failures.len());
    assert!(counts.refused_by_compose * 5 < counts.projects && counts.named_values * 10 < counts.equal_values);
}

fn check(project: &Project, directory: &Path, counts: &mut Counts) -> Result<(), String> {
    let output = Command::new(COMPOSE).arg("config").current_dir(directory).env_clear().envs(&project.env).output();
    let output = output.expect("`cargo xtask setup` has installed Compose");
    counts.projects += 1;
    if !output.status.success() {
        println!("Compose refuses: {}", String::from_utf8_lossy(&output.stderr).lines().last().unwrap_or_default());
        counts.refused_by_compose += 1;
        return Ok(());
    }
    let printed = String::from_utf8(output.stdout).unwrap();
    let options = serde_saphyr::options! { strict_booleans: true };
    let expected: Value = serde_saphyr::from_str_with_options(&printed.replace("$$", "$"), options).unwrap();
    fs::write(directory.join("printed.yaml"), printed).unwrap();
    for file in [&project.main, "printed.yaml"].map(Path::new) {
        let (read, env) = (|path: &Path| fs::read_to_string(path), project.env.clone());
        let input = ComposeInput { directory, file, name: None, engine: config::Engine::Docker, env, read: &read };
        let file = directory.join(file);
        let converted = import::convert_compose(&read(&file).unwrap(), &input).map_err(|it| it.to_string());
        converted
            .and_then(|it| compare(&it, &file, &expected, counts))
            .map_err(|why| format!("{}: {why}", file.display()))?;
    }
    Ok(())
}

fn compare(converted: &ConvertedCompose, file: &Path, expected: &Value, counts: &mut Counts) -> Result<(), String> {
    let secrets = find_secrets(converted, expected);
    if let Some(password) = secrets.values().find(|it| it.starts_with(PASSWORD) && converted.text.contains(*it)) {
        return Err(format!("{password} is a secret, and also in clear"));
    }
    let named = BTreeSet::from_iter(converted.left_out.iter().map(|it| find_setting(it, file)));
    let document: toml_edit::DocumentMut = converted.text.parse().unwrap();
    let tables =
        document.get("resources").map(|it| to_json(&it.clone().into_value().unwrap(), &secrets)).unwrap_or_default();
    let prefix = format!("{}-", text(&expected["name"]));
    let names = Vec::from_iter(entries(&expected["services"]).map(|it| format!("{prefix}{}", it.0)));
    if !entries(&tables).map(|it| it.0).eq(&names) {
        return Err(format!("expected the resources {names:?}"));
    }
    for (service, _) in entries(&expected["services"]) {
        let table = &tables[format!("{prefix}{service}")];
        let (wanted, found) = (Values::of_compose(service, expected).0, Values::of_import(table, &prefix).0);
        for key in BTreeSet::from_iter(wanted.keys().chain(found.keys())) {
            let (wanted, found) = (wanted.get(key), found.get(key));
            let has_password = |it: &&BTreeSet<String>| it.iter().any(|it| it.contains(PASSWORD));
            if key == "healthcheck.test" && wanted.filter(has_password).is_some() && found.is_some() {
                // The password can come from another service, whose variables a tag has changed.
                let has_tags = converted.left_out.iter().any(|it| it.contains("`<<`"));
                if run_check(wanted, table) != run_check(found, table) && !has_tags {
                    return Err(format!("the check of {service} does something else: {found:?}"));
                }
            } else if wanted == found || wanted.is_none() && key.starts_with("environment.SECRET_") {
                counts.equal_values += 1;
            } else if [service, "common"].iter().any(|it| named.contains(*it) || named.contains(&format!("{it}.{key}")))
            {
                counts.named_values += 1;
            } else {
                return Err(format!("{key} of {service}: Compose has {wanted:?}, the import {found:?}"));
            }
        }
    }
    Ok(())
}

/// Returns the values that an operator stores who follows the notes, by their references. A file has its path.
fn find_secrets(converted: &ConvertedCompose, expected: &Value) -> BTreeMap<String, String> {
    let steps = converted.to_do.iter().filter_map(|it| it.strip_prefix("store ")?.split_once(": paceline secret set "));
    let find = |origin: &str| match Vec::from_iter(origin.split(' '))[..] {
        ["the", "value", "of", name, "in", service] => text(&expected["services"][service]["environment"][name]),
        ["the", "password", "of", name, "in", service] => {
            config::secrets_in_line(&text(&expected["services"][service]["environment"][name])).concat()
        }
        _ => origin.to_owned(),
    };
    steps.map(|(origin, name)| (format!("${{secret:{name}}}"), find(origin))).collect()
}

/// Returns the setting in the line that a note names, as `web.ports` or `web.healthcheck.test`.
fn find_setting(note: &str, file: &Path) -> String {
    let place = note.strip_prefix("line ").and_then(|it| it.split_once(": ")).map_or("0", |it| it.0);
    let (line, file) = place.split_once(" of ").map_or((place, file), |it| (it.0, it.1.as_ref()));
    let mut path = Vec::new();
    for line in fs::read_to_string(file).unwrap().lines().take(line.parse().unwrap()).filter(|it| !it.is_empty()) {
        path.truncate((line.len() - line.trim_start().len()) / 2);
        path.push(line.trim().split(':').next().unwrap().to_owned());
    }
    let has_parts = path.get(2).is_some_and(|it| it == "healthcheck" || it == "environment");
    let length = match note {
        // This part of the value has no effect, and the rest must be equal.
        _ if note.contains("Compose ignores") => 0,
        // These can change other settings of the service, such as the variables from an `env_file`.
        _ if note.contains("`<<`") || note.contains("a date") => 1,
        _ if path.len() < 3 => 0,
        _ => 2 + usize::from(has_parts),
    };
    Vec::from_iter(path.into_iter().skip(1).take(length))
        .join(".")
        .replace(".secrets", ".volumes")
        .replace(".configs", ".volumes")
}

/// Returns what a check prints with the variables of a container.
fn run_check(check: Option<&BTreeSet<String>>, table: &Value) -> Vec<u8> {
    let words = Vec::from_iter(items(&serde_json::from_str(check.unwrap().first().unwrap()).unwrap()).iter().map(text));
    let env = entries(&table["env"]).map(|(name, it)| (name, text(it)));
    Command::new(&words[0]).args(&words[1..]).envs(env).output().unwrap().stdout
}

/// Converts a value, and replaces the references to secrets in it.
fn to_json(value: &toml_edit::Value, secrets: &BTreeMap<String, String>) -> Value {
    match value {
        toml_edit::Value::Array(items) => items.iter().map(|it| to_json(it, secrets)).collect(),
        toml_edit::Value::InlineTable(table) => table.iter().map(|(key, it)| (key, to_json(it, secrets))).collect(),
        toml_edit::Value::String(it) => {
            secrets.iter().fold(it.value().clone(), |text, it| text.replace(it.0, it.1)).into()
        }
        other => other.as_integer().into(),
    }
}
