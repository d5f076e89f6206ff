//! Finds the files of a project as Compose does, and merges them.

use super::variables::Variables;
use super::yaml::{Node, Place, Value};
use super::{ComposeInput, Result};
use std::io;
use std::path::{Path, PathBuf};

/// Names of the file that Compose reads without options.
const FILES: [&str; 4] = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

/// Names of its override file. Only the first one that exists counts.
const OVERRIDES: [&str; 4] =
    ["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"];

/// Returns the files of a project in the order of merging, and its variables. `file` is always one of them.
pub(super) fn find_files(file: &Path, input: &ComposeInput<'_>) -> Result<(Vec<PathBuf>, Variables)> {
    let (directory, mut variables) = (file.parent().unwrap_or(file), Variables::default());
    // Compose may have been called in either directory.
    for start in [input.directory, directory] {
        variables = Variables { values: input.env.clone(), ..Variables::default() };
        // It reads its own settings first, so that earlier lines can use them.
        let mut own = variables.clone();
        read_dot_env(input, start, &mut own)?;
        variables.values.extend(own.values.into_iter().filter(|it| it.0.starts_with("COMPOSE_")));
        read_dot_env(input, start, &mut variables)?;
        let list = variables.get("COMPOSE_FILE").unwrap_or_default();
        let names = list.split(variables.get("COMPOSE_PATH_SEPARATOR").unwrap_or(":"));
        let files = Vec::from_iter(names.map(|it| clean(&start.join(it))));
        if files.iter().any(|it| it == file) {
            read_dot_env(input, files[0].parent().unwrap_or(start), &mut variables)?;
            return Ok((files, variables));
        }
    }
    let is_default = FILES.iter().any(|it| file.ends_with(it)) && variables.get("COMPOSE_FILE").is_none();
    let exists = |path: &PathBuf| !(input.read)(path).is_err_and(|it| it.kind() == io::ErrorKind::NotFound);
    let other = OVERRIDES.iter().map(|it| directory.join(it)).find(|it| is_default && exists(it));
    Ok(([file.to_owned()].into_iter().chain(other).collect(), variables))
}

/// Adds the variables of `.env` that are not set yet, or those of the files that replace it.
fn read_dot_env(input: &ComposeInput<'_>, directory: &Path, variables: &mut Variables) -> Result<()> {
    let is_disabled = input.env.get("COMPOSE_DISABLE_ENV_FILE").is_some_and(|it| it.starts_with(['1', 't', 'T']));
    if let Some(names) = input.env.get("COMPOSE_ENV_FILES").filter(|it| !it.is_empty()) {
        names.split(',').try_for_each(|it| read_variables(input, &input.directory.join(it), true, false, variables))?;
    } else if !is_disabled {
        read_variables(input, &directory.join(".env"), false, false, variables)?;
    }
    variables.values = std::mem::take(&mut variables.read).into_iter().chain(variables.values.clone()).collect();
    Ok(())
}

/// Reads a file with variables. The values of a raw one have no quotes, comments or variables.
pub(super) fn read_variables(
    input: &ComposeInput<'_>,
    path: &Path,
    is_required: bool,
    is_raw: bool,
    variables: &mut Variables,
) -> Result<()> {
    let place = |line| Place { file: Some(path.into()), line };
    match (input.read)(path) {
        Ok(text) => variables.read_file(&text, is_raw).map_err(|(line, what)| place(line).error(what)),
        Err(error) if !is_required && error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(place(0).error(error.to_string())),
    }
}

/// Returns a path without `.`, `..` and repeated or final slashes.
pub(super) fn clean(path: &Path) -> PathBuf {
    let mut cleaned = PathBuf::new();
    for part in path.components() {
        if part == std::path::Component::ParentDir { _ = cleaned.pop() } else { cleaned.push(part) }
    }
    cleaned
}

/// Merges a document into the earlier ones.
pub(super) fn add_document(root: &mut Node, mut document: Node) -> Result<()> {
    apply_tags(root, &mut document);
    let services = document.children().filter(|it| it.0 == "services").flat_map(|it| it.1.children());
    for (key, node) in services.flat_map(|it| it.1.children()) {
        if matches!((key, &node.value), ("depends_on" | "networks", Value::List(_))) {
            let started = node.with(Value::Text("service_started".into()));
            let how = if key == "networks" { Value::Null } else { Value::Map(vec![("condition".into(), started)]) };
            node.value =
                Value::Map(node.clone().entries()?.into_iter().map(|it| (it.0, it.1.with(how.clone()))).collect());
        }
    }
    merge(root, document, &[])
}

/// Removes what has the tag `!reset` from both trees, and what has the tag `!override` from the earlier one.
fn apply_tags(earlier: &mut Node, later: &mut Node) {
    for (key, node) in later.children() {
        if node.has_tag("!reset") || node.has_tag("!override") {
            earlier.take(key);
        }
        apply_tags(earlier.children().find(|it| it.0 == key).map_or(&mut Node::default(), |it| it.1), node);
    }
    match &mut later.value {
        Value::Map(entries) => entries.retain(|(_, it)| !it.has_tag("!reset")),
        Value::List(items) => items.retain(|it| !it.has_tag("!reset")),
        _ => {}
    }
}

/// Merges mappings, appends lists, and replaces the rest. The readers of lists drop the items that later ones replace.
fn merge(earlier: &mut Node, later: Node, path: &[&str]) -> Result<()> {
    match (path.strip_prefix(&["services"]).and_then(|it| it.get(1..)).unwrap_or_default(), &mut earlier.value) {
        (["command" | "entrypoint"] | ["healthcheck", "test"] | ["ulimits", _], _) => *earlier = later,
        _ if later.is_null() => {}
        (["environment" | "labels" | "sysctls" | "extra_hosts"], _) => {
            earlier.value = Value::List([earlier.clone().assignments()?, later.assignments()?].concat());
        }
        (["env_file" | "dns" | "dns_search" | "tmpfs"], _) | (_, Value::List(_)) => {
            earlier.value = Value::List([earlier.clone().items(), later.items()].concat());
        }
        (_, Value::Map(entries)) if later.is_map() => {
            for (key, node) in later.entries()? {
                match entries.iter_mut().find(|it| it.0 == key) {
                    Some((_, known)) => merge(known, node, &[path, &[&key]].concat())?,
                    None => entries.push((key, node)),
                }
            }
        }
        _ => *earlier = later,
    }
    Ok(())
}
