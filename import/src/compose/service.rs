//! Converts one service of a compose file to the table of a container.

use super::yaml::{Node, Value};
use super::{Project, Result, dotted, read_variables, refuse_other_files};
use config::{Engine, Mount, OPERATION_TIMEOUT, SecretSource, format_duration, parse_duration};
use std::collections::BTreeMap;
use std::time::Duration;
use toml_edit::{Array, InlineTable, Table, value};

/// Keys with a value or a list, for which both engines have an option. Its name follows `=`, unless it is the key.
const ENGINE_OPTIONS: &str = "user working_dir=workdir hostname shm_size mem_limit=memory mem_reservation=memory-reservation \
    memswap_limit=memory-swap cpus cpu_shares cpuset=cpuset-cpus pids_limit oom_score_adj stop_signal userns_mode=userns \
    privileged read_only init tty stdin_open=interactive cap_add cap_drop devices=device dns dns_search dns_opt=dns-option \
    tmpfs security_opt group_add";

/// Keys with a mapping, with their options and the separator of a name and its value.
const PAIR_OPTIONS: [(&str, &str, char); 4] = [
    ("labels", "label", '='),
    ("sysctls", "sysctl", '='),
    ("ulimits", "ulimit", '='),
    ("extra_hosts", "add-host", ':'),
];

/// Shortest timeout for a start. Compose has none, and a first start often prepares a database.
const START_TIMEOUT: Duration = Duration::from_secs(300);

/// Container that is being converted.
#[derive(Default)]
struct Draft {
    service: String,
    table: Table,
    env: BTreeMap<String, String>,
    mounts: Vec<String>,
    options: Vec<String>,
    operations: Array,
}

impl Draft {
    fn set_list(&mut self, option: &str, texts: Vec<String>) {
        if !texts.is_empty() {
            let mut list = Array::from_iter(&texts);
            if list.to_string().len() > 100 {
                list.iter_mut().for_each(|it| it.decor_mut().set_prefix("\n    "));
                list.set_trailing(",\n");
            }
            self.table[option] = value(list);
        }
    }

    fn add_operation(&mut self, name: &str, times: &[(&str, Duration)]) {
        let times = times.iter().map(|(key, time)| (*key, format_duration(*time)));
        self.operations.push(InlineTable::from_iter([("name", name.to_owned())].into_iter().chain(times)));
    }
}

/// Returns the number of containers of a service.
pub(super) fn count_replicas(node: &Node) -> Result<u32> {
    let own = node.clone().take("deploy").take("replicas");
    read_number(&if own.is_null() { node.clone().take("scale") } else { own }, 1)
}

fn read_number(node: &Node, default: u32) -> Result<u32> {
    if node.is_null() { Ok(default) } else { node.text()?.parse().map_err(|_| node.error("expected a whole number")) }
}

fn read_duration(node: Node, default: Duration) -> Result<Duration> {
    let parse = |text: String| parse_duration(&text).map_err(|why| node.error(format!("cannot read {text:?}: {why}")));
    if node.is_null() { Ok(default) } else { parse(node.text()?) }
}

/// Returns the words of a command. A text is split as by a shell.
fn read_words(node: Node) -> Result<Vec<String>> {
    let Value::Text(line) = &node.value else { return node.texts() };
    shlex::split(line).ok_or_else(|| node.error("a quote is not closed"))
}

/// Adds the registry that docker assumes, because podman assumes none.
fn qualify_image(image: &str) -> String {
    match image.split_once('/') {
        None => format!("docker.io/library/{image}"),
        Some((host, _)) if host.contains(['.', ':']) || host == "localhost" => image.to_owned(),
        Some(_) => format!("docker.io/{image}"),
    }
}

impl Project<'_> {
    pub(super) fn convert_service(&mut self, service: &str, mut node: Node) -> Result<Table> {
        refuse_other_files(&mut node, "extends")?;
        let mut it = Draft { service: service.to_owned(), ..Draft::default() };
        let (image, build) = (node.take_text("image")?, node.take("build"));
        let built = (!build.is_null()).then(|| format!("localhost/{}-{service}", self.name));
        let image = image.as_deref().map(qualify_image).or(built);
        let image = image.ok_or_else(|| node.error(format!("the service {service} has no `image`")))?;
        if !build.is_null() {
            self.leave_out(&build, format!("`build` of {service}: {image} must be in a registry, or on each node"));
        }
        it.table["image"] = value(image);
        if self.input.engine != Engine::default() {
            it.table["engine"] = value(self.input.engine.as_str());
        }
        let entry_point = node.take("entrypoint");
        let has_entry_point = !entry_point.is_null();
        let mut args = read_words(entry_point)?.into_iter();
        it.options.extend(has_entry_point.then(|| format!("--entrypoint={}", args.next().unwrap_or_default())));
        it.set_list("args", args.chain(read_words(node.take("command"))?).collect());
        self.read_replicas(&mut it, &mut node)?;
        self.read_network(&mut it, &mut node)?;
        self.read_environment(&mut it, &mut node)?;
        node.take("volumes").items().into_iter().try_for_each(|volume| self.read_volume(&mut it, volume))?;
        for section in ["secrets", "configs"] {
            node.take(section).items().into_iter().try_for_each(|file| self.read_file(&mut it, section, file))?;
        }
        self.read_lifecycle(&mut it, &mut node)?;
        read_engine_options(&mut it, &mut node)?;
        self.leave_out_rest(service, node);

        let (mounts, options) = (std::mem::take(&mut it.mounts), std::mem::take(&mut it.options));
        let data = mounts.iter().map(|it| Mount::parse(it)).filter(|it| it.has_data());
        self.data.extend(data.map(|it| it.source.unwrap_or(it.target).to_owned()));
        it.set_list("mounts", mounts);
        it.set_list("engine-options", options);
        it.table["operations"] = value(it.operations);
        let env = Vec::from_iter(it.env.iter().map(|(name, text)| (name, self.hide_password(service, name, text))));
        let args = it.table.get("args").map(ToString::to_string).unwrap_or_default();
        if self.passwords.keys().map(String::as_str).chain(["pass"]).any(|it| args.contains(it)) {
            self.to_do.push(format!("`args` of {service} may have a password, which all users of a node can read"));
        }
        it.table["env"] = dotted(env);
        Ok(it.table)
    }

    fn read_replicas(&mut self, it: &mut Draft, node: &mut Node) -> Result<()> {
        match count_replicas(node)? {
            0 => it.table["target-role"] = value("stopped"),
            1 => {}
            count => {
                it.table["replicas"] = value(i64::from(count));
                let step = "run on different nodes, outside the network of the group: use addresses instead of names";
                self.to_do.push(format!("the replicas of {} {step}", it.service));
            }
        }
        let mut deploy = node.take("deploy");
        let (mut resources, ..) = (deploy.take("resources"), deploy.take("replicas"), node.take("scale"));
        let mut limits = resources.take("limits");
        for (key, option) in [("cpus", "cpus"), ("memory", "memory"), ("pids", "pids-limit")] {
            it.options.extend(limits.take_text(key)?.map(|limit| format!("--{option}={limit}")));
        }
        [deploy, resources, limits].into_iter().for_each(|rest| self.leave_out_rest(&it.service, rest));
        Ok(())
    }

    fn read_network(&mut self, it: &mut Draft, node: &mut Node) -> Result<()> {
        let mut ports = Vec::new();
        for mut port in node.take("ports").items() {
            let Some(target) = port.take_text("target")? else {
                ports.push(port.text()?.trim_start_matches(':').to_owned());
                continue;
            };
            let outer = port.take_text("published")?;
            let outer = match port.take_text("host_ip")? {
                Some(ip) if ip.contains(':') => Some(format!("[{ip}]:{}", outer.unwrap_or_default())),
                Some(ip) => Some(format!("{ip}:{}", outer.unwrap_or_default())),
                None => outer,
            };
            let protocol = port.take_text("protocol")?.map(|it| format!("/{it}")).unwrap_or_default();
            ports.push(format!("{}{target}{protocol}", outer.map(|it| it + ":").unwrap_or_default()));
            self.leave_out_rest(&format!("a port of {}", it.service), port);
        }
        it.set_list("ports", ports);
        let mut aliases = Vec::from_iter([it.service.clone()].into_iter().chain(node.take_text("container_name")?));
        for (name, mut network) in node.take("networks").entries()? {
            aliases.extend(network.take("aliases").texts()?);
            self.leave_out_rest(&format!("{} in the network {name}", it.service), network);
        }
        aliases.dedup();
        for (key, option) in [("network_mode", "network"), ("pid", "pid"), ("ipc", "ipc")] {
            let mode = node.take(key);
            match mode.text() {
                Ok(text) if text.contains(':') => self.leave_out(&mode, format!("`{key}: {text}` of {}", it.service)),
                text => it.options.extend(text.ok().map(|text| format!("--{option}={text}"))),
            }
        }
        if !it.table.contains_key("replicas") && !it.options.iter().any(|it| it.starts_with("--network=")) {
            it.set_list("aliases", aliases);
        }
        // It is only documentation.
        node.take("expose");
        Ok(())
    }

    fn read_environment(&mut self, it: &mut Draft, node: &mut Node) -> Result<()> {
        let mut variables = self.variables.clone();
        for mut file in node.take("env_file").items() {
            let path = self.resolve_path(&file.take_text("path")?.map_or_else(|| file.text(), Ok)?);
            let is_required = file.take_text("required")?.is_none_or(|it| it != "false");
            it.env.extend(read_variables(self.input, &path, is_required.then_some(&file), &mut variables)?);
            self.leave_out_rest(&format!("an `env_file` of {}", it.service), file);
        }
        self.variables.missing = variables.missing;
        for (name, entry) in node.take("environment").entries()? {
            match if entry.is_null() { self.variables.values.get(&name).cloned() } else { Some(entry.text()?) } {
                Some(text) => it.env.insert(name, text),
                None => it.env.remove(&name),
            };
        }
        match it.env.iter().find(|(_, text)| !SecretSource::find_all(text).is_empty()) {
            Some((name, _)) => Err(node.error(format!("the cluster would read a secret for the value of {name}"))),
            None => Ok(()),
        }
    }

    fn read_volume(&mut self, it: &mut Draft, mut volume: Node) -> Result<()> {
        let (source, target, options) = if let Some(target) = volume.take_text("target")? {
            let (kind, mut bind) = (volume.take_text("type")?, volume.take("bind"));
            let read_only = volume.take_text("read_only")?.filter(|it| it == "true").map(|_| "ro".to_owned());
            let options = [read_only, bind.take_text("selinux")?, bind.take_text("propagation")?];
            let options = Vec::from_iter(options.into_iter().flatten()).join(",");
            let source = volume.take_text("source")?;
            let source = source.map(|it| {
                if kind.as_deref() == Some("bind") { self.resolve_path(&it).display().to_string() } else { it }
            });
            [volume.clone(), bind]
                .into_iter()
                .for_each(|rest| self.leave_out_rest(&format!("the volume {target}"), rest));
            if kind.as_deref() == Some("tmpfs") {
                it.options.push(format!("--tmpfs={target}"));
                return Ok(());
            }
            (source, target, options)
        } else {
            let text = volume.text()?;
            let Mount { source, target, options } = Mount::parse(&text);
            (source.map(str::to_owned), target.to_owned(), options.to_owned())
        };
        let source = match source {
            Some(path) if path.starts_with(['.', '/', '~']) => self.resolve_path(&path).display().to_string(),
            Some(name) => {
                let mut definition = self.find_definition("volumes", &name, &volume)?;
                let is_external = definition.take("external").text().is_ok_and(|it| it == "true");
                let own = definition.take_text("name")?;
                if definition.clone().take_text("driver")?.is_some_and(|it| it == "local") {
                    definition.take("driver");
                }
                self.leave_out_rest(&format!("the volume {name}"), definition);
                own.unwrap_or(if is_external { name } else { format!("{}_{name}", self.name) })
            }
            None => String::new(),
        };
        it.mounts.push([source, target, options].join(":").trim_matches(':').to_owned());
        Ok(())
    }

    fn find_definition(&self, section: &'static str, name: &str, user: &Node) -> Result<Node> {
        let found = self.definitions.get(&(section, name.to_owned())).cloned();
        found.ok_or_else(|| user.error(format!("the top-level `{section}` have no entry {name:?}")))
    }

    /// Reads an entry of `secrets` or `configs`.
    fn read_file(&mut self, it: &mut Draft, section: &'static str, mut entry: Node) -> Result<()> {
        let name = entry.take_text("source")?.map_or_else(|| entry.text(), Ok)?;
        let mut definition = self.find_definition(section, &name, &entry)?;
        let file = definition.take_text("file")?.map(|it| self.resolve_path(&it).display().to_string());
        let parent = std::path::Path::new(if section == "secrets" { "/run/secrets" } else { "/" });
        let target = parent.join(entry.take_text("target")?.unwrap_or(name.clone())).display().to_string();
        match (section, file) {
            ("secrets", file) => {
                let variable = definition.take_text("environment")?.map(|it| format!("the variable {it}"));
                let origin = file.or(variable).unwrap_or_else(|| format!("the external secret {name}"));
                it.mounts.push(format!("{}:{target}", self.refer_to_secret(&name, &origin)));
            }
            (_, Some(file)) => it.mounts.push(format!("{file}:{target}:ro")),
            (_, None) => self.leave_out(&entry, format!("the config {name} of {}, which is not a file", it.service)),
        }
        self.leave_out_rest(&format!("{name} in `{section}` of {}", it.service), entry);
        Ok(())
    }

    /// Reads the dependencies, the health check and the times.
    fn read_lifecycle(&mut self, it: &mut Draft, node: &mut Node) -> Result<()> {
        let (mut after, mut wait_for) = (Vec::new(), Vec::new());
        for (name, mut how) in node.take("depends_on").entries()? {
            let resource = self.resources.get(&name).ok_or_else(|| how.error(format!("there is no service {name}")))?;
            let list =
                if how.take_text("restart")?.is_some_and(|it| it == "true") { &mut after } else { &mut wait_for };
            list.extend((!resource.is_empty()).then(|| resource.clone()));
        }
        it.set_list("after", after);
        it.set_list("wait-for", wait_for);
        if node.take_text("restart")?.is_some_and(|it| it == "no" || it.starts_with("on-failure")) {
            self.to_do.push(format!("the cluster restarts {} whenever it ends: remove it if it runs once", it.service));
        }
        let mut health = node.take("healthcheck");
        let test = health.take("test");
        let test = if let Value::Text(line) = test.value { vec!["CMD-SHELL".to_owned(), line] } else { test.texts()? };
        let interval = read_duration(health.take("interval"), Duration::from_secs(30))?;
        let timeout = read_duration(health.take("timeout"), OPERATION_TIMEOUT)?.max(OPERATION_TIMEOUT);
        let retries = read_number(&health.take("retries"), 3)?.clamp(1, 100);
        let start = read_duration(health.take("start_period"), Duration::ZERO)?;
        it.add_operation(
            "start",
            &[("timeout", start.saturating_add(interval.saturating_mul(retries)).max(START_TIMEOUT))],
        );
        let check = match (test.first().map(String::as_str), health.take_text("disable")?.as_deref()) {
            (Some("NONE"), _) | (_, Some("true")) => {
                it.options.push("--no-healthcheck".to_owned());
                None
            }
            (Some("CMD-SHELL"), _) => Some(test[1..].join(" ")),
            (Some("CMD"), _) => Some(serde_json::Value::from(&test[1..]).to_string()),
            (Some(_), _) => return Err(health.error("the list in `test` must begin with CMD, CMD-SHELL or NONE")),
            (None, _) => None,
        };
        if let Some(check) = check {
            it.table["check"] = value(check);
            it.table["tolerated-failures"] = value(i64::from(retries - 1));
            it.add_operation("monitor", &[("interval", interval), ("timeout", timeout)]);
        }
        // A container gets half of the timeout to end.
        match read_duration(node.take("stop_grace_period"), Duration::ZERO)?.saturating_mul(2) {
            timeout if timeout > OPERATION_TIMEOUT => it.add_operation("stop", &[("timeout", timeout)]),
            _ => {}
        }
        self.leave_out_rest(&format!("the health check of {}", it.service), health);
        Ok(())
    }
}

fn read_engine_options(it: &mut Draft, node: &mut Node) -> Result<()> {
    for entry in ENGINE_OPTIONS.split(' ') {
        let (key, option) = entry.split_once('=').unwrap_or((entry, entry));
        it.options.extend(node.take(key).texts()?.iter().map(|text| format!("--{}={text}", option.replace('_', "-"))));
    }
    for (key, option, separator) in PAIR_OPTIONS {
        for (name, mut entry) in node.take(key).entries()? {
            let text = match entry.take_text("soft")?.zip(entry.take_text("hard")?) {
                Some((soft, hard)) => format!("{separator}{soft}:{hard}"),
                None if entry.is_null() => String::new(),
                None => format!("{separator}{}", entry.text()?),
            };
            it.options.push(format!("--{option}={name}{text}"));
        }
    }
    Ok(())
}
