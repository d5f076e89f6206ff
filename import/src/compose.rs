//! Converts a compose file to resources: a container for each service, in one group.

mod files;
mod passwords;
mod service;
mod syntax;
mod variables;
mod yaml;

use config::{Engine, ResourceId};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use toml_edit::{Array, DocumentMut, Item, Table, value};
use variables::Variables;
use yaml::{Node, Place, Value};

type Result<T, E = ComposeError> = std::result::Result<T, E>;

/// Size of the replicated volume. It can grow, but not shrink.
const VOLUME_SIZE: &str = "10G";

/// Error in a compose file, or in a file that it needs.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct ComposeError(String);

/// Surroundings of a compose file.
pub struct ComposeInput<'a> {
    /// Absolute path of the working directory.
    pub directory: &'a Path,
    /// Path of the file from there.
    pub file: &'a Path,
    /// Name of the project and its group; `None` for the name that Compose gives it.
    pub name: Option<&'a str>,
    /// Engine that runs the containers.
    pub engine: Engine,
    /// Variables of the shell, which take precedence over `.env`.
    pub env: BTreeMap<String, String>,
    /// Reads another file of the project.
    pub read: &'a dyn Fn(&Path) -> io::Result<String>,
}

/// Result of [`convert_compose`].
#[derive(Debug, Default)]
pub struct ConvertedCompose {
    /// Tables to append to a cluster file.
    pub text: String,
    /// Other compose files that were merged with the given one.
    pub merged: Vec<PathBuf>,
    /// Settings without an equivalent, each with its line.
    pub left_out: Vec<String>,
    /// Work that remains for the operator.
    pub to_do: Vec<String>,
}

/// State of a conversion.
struct Project<'a> {
    input: &'a ComposeInput<'a>,
    /// Directory at which relative paths begin.
    directory: PathBuf,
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
    /// Names of services, users, hosts and databases. A weak password can be equal to one.
    names: BTreeSet<String>,
    /// Names that the engine has for the named volumes, by their directories in the replicated volume.
    volumes: BTreeMap<String, String>,
    /// Other directories that need a place.
    data: BTreeSet<String>,
    left_out: BTreeSet<(Place, String)>,
    to_do: Vec<String>,
}

/// Converts the text of a compose file, together with the files that Compose merges with it.
///
/// # Errors
/// Fails for invalid YAML, values of a wrong type, and missing files or required variables.
pub fn convert_compose(text: &str, input: &ComposeInput<'_>) -> Result<ConvertedCompose> {
    let file = files::clean(&input.directory.join(input.file));
    let (mut merged, mut variables) = files::find_files(&file, input)?;
    let (directory, mut documents, mut notes) = (merged[0].parent().unwrap_or(&file).to_owned(), vec![], vec![]);
    for path in &merged {
        let whole = Place { file: (*path != file).then(|| path.as_path().into()), line: 0 };
        let text = if *path == file { Ok(text.to_owned()) } else { (input.read)(path) };
        documents.extend(Node::parse(
            &text.map_err(|it| whole.error(it.to_string()))?,
            whole.file.as_ref(),
            &mut notes,
        )?);
    }
    let mut name = directory.file_name().unwrap_or_default().to_string_lossy().into_owned();
    for written in documents.iter_mut().map(|it| it.take("name")).filter(|it| !it.is_null()) {
        let text = variables.interpolate(&written.text()?).map_err(|why| written.error(why))?;
        name = if text.is_empty() { name } else { text };
    }
    let name = name.to_lowercase().replace(|it: char| !it.is_ascii_alphanumeric() && !"-_".contains(it), "");
    let name =
        input.name.or(variables.get("COMPOSE_PROJECT_NAME")).unwrap_or(name.trim_start_matches(['-', '_'])).to_owned();
    let mut root = Node::default();
    ResourceId::new(&name).map_err(|why| root.error(format!("{name:?} cannot name a group: {why}; add --name")))?;
    variables.values.insert("COMPOSE_PROJECT_NAME".to_owned(), name.clone());
    for mut document in documents {
        document.visit(&mut |node| match &mut node.value {
            Value::Text(text) => variables.interpolate(text).map(|it| *text = it).map_err(|why| node.place.error(why)),
            _ => Ok(()),
        })?;
        files::add_document(&mut root, document)?;
    }
    let mut definitions = BTreeMap::new();
    for section in ["volumes", "secrets", "configs"] {
        definitions.extend(root.take(section).entries()?.into_iter().map(|(name, it)| ((section, name), it)));
    }
    let left_out = notes.into_iter().map(|(place, what)| (place, what.to_owned())).collect();
    let is_other =
        |it: &&str| merged.len() == 1 && !file.ends_with(it.trim_start_matches("./")) && !file.ends_with("-");
    let others = variables.get("COMPOSE_FILE").filter(is_other);
    let to_do = Vec::from_iter(others.map(|it| format!("check that this is the right file: COMPOSE_FILE is {it}")));
    let (resources, secrets, passwords, names, volumes, data) = Default::default();
    let project = Project {
        input,
        directory,
        name,
        variables,
        definitions,
        resources,
        secrets,
        passwords,
        names,
        volumes,
        data,
        left_out,
        to_do,
    };
    merged.retain(|it| *it != file);
    Ok(ConvertedCompose { merged, ..project.convert(root)? })
}

impl Project<'_> {
    fn convert(mut self, mut root: Node) -> Result<ConvertedCompose> {
        refuse_other_files(&mut root, "include")?;
        let services = root.take("services");
        if !services.is_map() {
            return Err(services.error("expected `services`, with a mapping of their names"));
        }
        let (mut resources, mut members) = (Table::new(), Array::new());
        let services = self.select_services(services.entries()?)?.into_iter();
        // A service can repeat the password of a later one.
        for draft in services.map(|(name, node)| self.read_service(&name, node)).collect::<Result<Vec<_>>>()? {
            let (name, table) = (format!("{}-{}", self.name, draft.service), self.write_service(draft));
            members.extend((!table.contains_key("replicas")).then_some(&name));
            resources.insert(&name, Item::Table(table));
        }
        if resources.iter().any(|(_, it)| it.get("ports").is_some()) {
            self.to_do
                .push("ports are published on the node: add a resource with an address that moves with them".into());
        }
        let mut file = DocumentMut::new();
        let volume = format!("{}-data", self.name);
        if let Some((directory, in_engine)) = self.volumes.first_key_value() {
            let table = Table::from_iter([("size", VOLUME_SIZE), ("mount", &self.volume_mount())]);
            let mut volumes = Table::from_iter([(&volume, table)]);
            volumes.set_implicit(true);
            file["volumes"] = Item::Table(volumes);
            self.to_do.push(format!(
                "check `size` of {volume}, which has the named volumes. To keep existing data, run for each, such as \
                 {in_engine}: paceline volume import {volume} SOURCE {directory}"
            ));
        }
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
        // `docker compose config` prints the network that each project has.
        let mut networks = root.clone().take("networks");
        let mut default = networks.take("default");
        if default.take_text("name")? == Some(format!("{}_default", self.name))
            && default.is_empty()
            && networks.is_empty()
        {
            root.take("networks");
        }
        let text = format!("\n{file}");
        for (_, reference) in self.passwords.iter().filter(|(password, _)| text.contains(*password)) {
            self.to_do.push(format!("choose another password for {reference}: the result has the same word in clear"));
        }
        self.leave_out_rest("the file", root);
        let data = self
            .data
            .iter()
            .map(|it| format!("decide where {it} lives: in a volume, in `shared-mounts` or in `disposable-mounts`"));
        let missing =
            self.variables.missing.iter().map(|it| format!("the variable {it} is not set, and counts as empty"));
        let secrets = self.secrets.iter().map(|(name, origin)| format!("store {origin}: paceline secret set {name}"));
        Ok(ConvertedCompose {
            text,
            merged: Vec::new(),
            to_do: data.chain(secrets).chain(missing).chain(self.to_do).collect(),
            left_out: self.left_out.into_iter().map(|(place, what)| format!("{place}: {what}")).collect(),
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
            if !profiles.is_empty()
                && !active.split(',').map(str::trim).any(|it| it == "*" || profiles.iter().any(|own| own == it))
            {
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

    /// Returns the directory of the replicated volume.
    fn volume_mount(&self) -> String {
        format!("/srv/{}-data", self.name)
    }

    fn leave_out(&mut self, node: &Node, what: String) {
        self.left_out.insert((node.place.clone(), what));
    }

    /// Lists the entries that remain in a mapping, except extensions.
    fn leave_out_rest(&mut self, owner: &str, node: Node) {
        let Value::Map(entries) = node.value else { return };
        for (key, entry) in entries.into_iter().filter(|(key, it)| !key.starts_with("x-") && !it.is_empty()) {
            let why = if key == "networks" { ": the group has one network" } else { "" };
            self.leave_out(&entry, format!("`{key}` of {owner}{why}"));
        }
    }

    /// Returns the absolute form of a path in the file.
    fn resolve_path(&self, path: &str) -> PathBuf {
        let home = self.input.env.get("HOME").zip(path.strip_prefix('~')).map(|(home, rest)| format!("{home}/{rest}"));
        files::clean(&self.directory.join(home.as_deref().unwrap_or(path)))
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
