//! Converts a compose file to resources: a container for each service, in one group.

mod service;
mod variables;
mod yaml;

use config::{Engine, ResourceId, SecretSource, is_secret, secrets_in_line};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Component, Path, PathBuf};
use toml_edit::{Array, DocumentMut, Item, Table, value};
use variables::Variables;
use yaml::{Node, Value};

type Result<T, E = ComposeError> = std::result::Result<T, E>;

/// Error in a compose file, or in a file that it needs.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}{}: {what}", file.as_ref().map(|it| format!(" of {}", it.display())).unwrap_or_default())]
pub struct ComposeError {
    file: Option<PathBuf>,
    line: usize,
    what: String,
}

impl ComposeError {
    fn at(line: usize, what: impl Into<String>) -> ComposeError {
        ComposeError { file: None, line, what: what.into() }
    }
}

/// Surroundings of a compose file.
pub struct ComposeInput<'a> {
    /// Absolute path of its directory, at which relative paths begin.
    pub directory: &'a Path,
    /// Name of the group; `None` for that of the project.
    pub name: Option<&'a str>,
    /// Engine that runs the containers.
    pub engine: Engine,
    /// Variables of the shell, which take precedence over `.env`.
    pub env: BTreeMap<String, String>,
    /// Reads a file with variables.
    pub read: &'a dyn Fn(&Path) -> io::Result<String>,
}

/// Result of [`convert_compose`].
#[derive(Debug, Default)]
pub struct ConvertedCompose {
    /// Tables to append to a cluster file.
    pub text: String,
    /// Settings without an equivalent, each with its line.
    pub left_out: Vec<String>,
    /// Work that remains for the operator.
    pub to_do: Vec<String>,
}

/// State of a conversion.
struct Project<'a> {
    input: &'a ComposeInput<'a>,
    name: String,
    variables: Variables,
    /// Top-level definitions, by their section and name.
    definitions: BTreeMap<(&'static str, String), Node>,
    /// Names of the resources or clones, by the names of their services.
    resources: BTreeMap<String, String>,
    /// Origins of the secrets that the operator must store, by their names.
    secrets: BTreeMap<String, String>,
    /// References to the secrets that replace passwords, by these.
    passwords: BTreeMap<String, String>,
    /// Directories and volumes that need a place.
    data: BTreeSet<String>,
    left_out: BTreeSet<(usize, String)>,
    to_do: Vec<String>,
}

/// Converts the text of a compose file.
///
/// # Errors
/// Fails for invalid YAML, values of a wrong type, and missing files or required variables.
pub fn convert_compose(text: &str, input: &ComposeInput<'_>) -> Result<ConvertedCompose> {
    let (mut root, mut variables) =
        (Node::parse(text)?, Variables { values: input.env.clone(), ..Variables::default() });
    read_variables(input, &input.directory.join(".env"), None, &mut variables)?;
    let written = root.take("name");
    let written =
        written.text().ok().map(|it| variables.interpolate(&it).map_err(|why| written.error(why))).transpose()?;
    let directory = input.directory.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let directory = directory.replace(|it: char| !it.is_ascii_alphanumeric() && !"-_".contains(it), "");
    let name = variables.values.entry("COMPOSE_PROJECT_NAME".to_owned()).or_insert(written.unwrap_or(directory));
    let name = input.name.unwrap_or(name).to_owned();
    ResourceId::new(&name).map_err(|why| root.error(format!("{name:?} cannot name a group: {why}; add --name")))?;
    root.fill_texts(&mut |text, line| variables.interpolate(text).map_err(|why| ComposeError::at(line, why)))?;
    let mut definitions = BTreeMap::new();
    for section in ["volumes", "secrets", "configs"] {
        definitions.extend(root.take(section).entries()?.into_iter().map(|(name, it)| ((section, name), it)));
    }
    let (resources, secrets, passwords, data, left_out, to_do) = Default::default();
    Project { input, name, variables, definitions, resources, secrets, passwords, data, left_out, to_do }.convert(root)
}

/// Reads a file with variables. It may be missing, unless a line requires it.
fn read_variables(
    input: &ComposeInput<'_>,
    path: &Path,
    required_by: Option<&Node>,
    variables: &mut Variables,
) -> Result<BTreeMap<String, String>> {
    match ((input.read)(path), required_by) {
        (Ok(text), _) => {
            variables.read_file(&text).map_err(|(line, what)| ComposeError { file: Some(path.into()), line, what })
        }
        (Err(error), None) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeMap::new()),
        (Err(error), _) => Err(ComposeError::at(
            required_by.map_or(1, |it| it.line),
            format!("cannot read {}: {error}", path.display()),
        )),
    }
}

impl Project<'_> {
    fn convert(mut self, mut root: Node) -> Result<ConvertedCompose> {
        refuse_other_files(&mut root, "include")?;
        let services = root.take("services");
        if !services.is_map() {
            return Err(services.error("expected `services`, with a mapping of their names"));
        }
        let (mut resources, mut members) = (Table::new(), Array::new());
        for (service, node) in self.select_services(services.entries()?)? {
            let (name, table) = (format!("{}-{service}", self.name), self.convert_service(&service, node)?);
            members.extend((!table.contains_key("replicas")).then_some(&name));
            resources.insert(&name, Item::Table(table));
        }
        if resources.iter().any(|(_, it)| it.get("ports").is_some()) {
            self.to_do
                .push("ports are published on the node: add a resource with an address that moves with them".into());
        }
        let mut file = DocumentMut::new();
        resources.set_implicit(true);
        file["resources"] = Item::Table(resources);
        if !members.is_empty() {
            let mut group = Table::from_iter([("members", members)]);
            group["meta"] = dotted([("ordered", false)]);
            let mut groups = Table::from_iter([(&self.name, group)]);
            groups.set_implicit(true);
            file["groups"] = Item::Table(groups);
        }
        root.take("version");
        self.leave_out_rest("the file", root);
        let data = self.data.iter().map(|it| {
            format!(
                "decide where {it} lives: on a file system of the cluster, in `shared-mounts` or in `disposable-mounts`"
            )
        });
        let missing =
            self.variables.missing.iter().map(|it| format!("the variable {it} is not set, and counts as empty"));
        let secrets = self.secrets.iter().map(|(name, origin)| format!("store {origin}: paceline secret set {name}"));
        Ok(ConvertedCompose {
            text: format!("\n{file}"),
            to_do: data.chain(secrets).chain(missing).chain(self.to_do).collect(),
            left_out: self.left_out.into_iter().map(|(line, what)| format!("line {line}: {what}")).collect(),
        })
    }

    /// Returns the services that the cluster keeps running, and records the names of their resources.
    fn select_services(&mut self, mut services: Vec<(String, Node)>) -> Result<Vec<(String, Node)>> {
        let mut tasks = BTreeSet::new();
        for (_, node) in &services {
            for (name, mut how) in node.clone().take("depends_on").entries()? {
                let is_task = how.take_text("condition")?.is_some_and(|it| it == "service_completed_successfully");
                tasks.extend(is_task.then_some(name));
            }
        }
        let active = self.variables.values.get("COMPOSE_PROFILES").cloned().unwrap_or_default();
        for (name, node) in &mut services {
            let (profiles, resource) = (node.take("profiles").texts()?, format!("{}-{name}", self.name));
            ResourceId::new(&resource)
                .map_err(|why| node.error(format!("{resource:?} cannot name a resource: {why}")))?;
            if !profiles.is_empty() && !active.split(',').any(|it| it == "*" || profiles.iter().any(|own| own == it)) {
                self.leave_out(node, format!("the service {name}: COMPOSE_PROFILES has none of its profiles"));
            } else if tasks.contains(name) {
                self.leave_out(
                    node,
                    format!("the service {name}, which runs only once: run it by hand before the others"),
                );
            } else {
                let suffix = if service::count_replicas(node)? > 1 { "-replicas" } else { "" };
                self.resources.insert(name.clone(), resource + suffix);
                continue;
            }
            self.resources.insert(name.clone(), String::new());
        }
        services.retain(|(name, _)| !self.resources[name].is_empty());
        // A member of a group stops if an earlier one can run nowhere. So those that serve clients come first.
        services.sort_by_cached_key(|(_, node)| node.clone().take("ports").is_null());
        Ok(services)
    }

    fn leave_out(&mut self, node: &Node, what: String) {
        self.left_out.insert((node.line, what));
    }

    /// Lists the entries that remain in a mapping, except extensions.
    fn leave_out_rest(&mut self, owner: &str, node: Node) {
        let Value::Map(entries) = node.value else { return };
        for (key, entry) in entries.into_iter().filter(|(key, _)| !key.starts_with("x-")) {
            let why = if key == "networks" { ": the group has one network" } else { "" };
            self.leave_out(&entry, format!("`{key}` of {owner}{why}"));
        }
    }

    /// Returns the absolute form of a path in the file.
    fn resolve_path(&self, path: &str) -> PathBuf {
        let home = self.input.env.get("HOME").zip(path.strip_prefix('~')).map(|(home, rest)| format!("{home}{rest}"));
        let mut resolved = PathBuf::new();
        for part in self.input.directory.join(home.as_deref().unwrap_or(path)).components() {
            if part == Component::ParentDir { _ = resolved.pop() } else { resolved.push(part) }
        }
        resolved
    }

    fn secret_name(&self, name: &str) -> String {
        format!("{}-{}", self.name, name.to_lowercase().replace('_', "-"))
    }

    /// Returns the reference to a secret of the project, and tells the operator to store it.
    fn refer_to_secret(&mut self, name: &str, origin: &str) -> String {
        let name = self.secret_name(name);
        let reference = format!("${{secret:{name}}}");
        self.secrets.entry(name).or_insert(origin.to_owned());
        reference
    }

    /// Replaces the password in the value of a variable by a secret. Equal passwords get the same one.
    fn hide_password(&mut self, service: &str, name: &str, value: &str) -> String {
        let is_setting =
            value.len() < 4 || value.parse::<u32>().is_ok() || value.to_lowercase().parse::<bool>().is_ok();
        let is_password = is_secret(name) || ["PASS", "PWD"].iter().any(|it| name.ends_with(it));
        let whole = (is_password && !is_setting && !value.starts_with('/')).then_some(value);
        let part = || secrets_in_line(value).into_iter().find(|it| !it.is_empty());
        let Some(password) = whole.or_else(part).filter(|_| SecretSource::find_all(value).is_empty()) else {
            return value.to_owned();
        };
        if !self.passwords.contains_key(password) {
            let origin = format!("the {} of {name} in {service}", if whole.is_some() { "value" } else { "password" });
            let is_taken = self.secrets.contains_key(&self.secret_name(name));
            let reference =
                self.refer_to_secret(&if is_taken { format!("{service}-{name}") } else { name.into() }, &origin);
            self.passwords.insert(password.to_owned(), reference);
        }
        // The same word can also be the name of the user.
        let at = password.as_ptr().addr() - value.as_ptr().addr();
        format!("{}{}{}", &value[..at], self.passwords[password], &value[at + password.len()..])
    }
}

/// Fails if a mapping has this key, which names other compose files.
fn refuse_other_files(node: &mut Node, key: &str) -> Result<()> {
    match node.take(key) {
        found if found.is_null() => Ok(()),
        found => Err(found.error(format!("`{key}` is not supported; import the output of `docker compose config`"))),
    }
}

/// Returns a table that is written as lines `TABLE.KEY = VALUE`.
fn dotted<V: Into<toml_edit::Value>>(entries: impl IntoIterator<Item = (impl Into<toml_edit::Key>, V)>) -> Item {
    let mut table = Table::from_iter(entries.into_iter().map(|(key, it)| (key, value(it))));
    table.set_dotted(true);
    Item::Table(table)
}

#[cfg(test)]
mod tests;
