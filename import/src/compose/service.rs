//! Converts one service of a compose file to the table of a container.

use super::files::{clean, read_variables};
use super::passwords::read_from_variables;
use super::syntax::{read_device, read_duration, read_number, read_port, split_words, unique};
use super::yaml::{Node, Value};
use super::{Project, Result, dotted, refuse_other_files};
use config::{Engine, Mount, OPERATION_TIMEOUT, SecretSource, format_duration};
use std::collections::BTreeMap;
use std::time::Duration;
use toml_edit::{Array, InlineTable, Table, value};

/// Keys with a value or a list, for which both engines have an option. Its name follows `=`, unless it is the key.
const ENGINE_OPTIONS: &str = "user working_dir=workdir hostname shm_size mem_limit=memory mem_reservation=memory-reservation \
    memswap_limit=memory-swap cpus cpu_shares cpuset=cpuset-cpus pids_limit oom_score_adj stop_signal userns_mode=userns \
    cap_add cap_drop dns dns_search dns_opt=dns-option security_opt group_add";

/// Keys with a boolean, in the same form.
const ENGINE_FLAGS: &str = "privileged read_only init tty stdin_open=interactive";

/// Options of a volume that Compose passes on.
const MOUNT_OPTIONS: [&str; 11] =
    ["ro", "rw", "z", "Z", "nocopy", "shared", "slave", "private", "rshared", "rslave", "rprivate"];

/// Default interval and timeout of a health check in docker.
const CHECK_TIME: Duration = Duration::from_secs(30);

/// Shortest timeout for a start. Compose has none, and a first start often prepares a database.
const START_TIMEOUT: Duration = Duration::from_secs(300);

/// Container that is being converted.
#[derive(Default)]
pub(super) struct Draft {
    pub(super) service: String,
    /// Settings of the service as they were written.
    written: Node,
    table: Table,
    args: Vec<String>,
    /// `test` of the health check.
    check: Vec<String>,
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

/// Adds the registry that docker assumes, because podman assumes none.
fn qualify_image(image: &str) -> String {
    match image.split_once('/') {
        None => format!("docker.io/library/{image}"),
        Some((host, _)) if host.contains(['.', ':']) || host == "localhost" => image.to_owned(),
        Some(_) => format!("docker.io/{image}"),
    }
}

impl Project<'_> {
    pub(super) fn read_service(&mut self, service: &str, mut node: Node) -> Result<Draft> {
        refuse_other_files(&mut node, "extends")?;
        let mut it = Draft { service: service.to_owned(), written: node.clone(), ..Draft::default() };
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
        let mut args = self.read_words(service, entry_point)?.into_iter();
        it.options.extend(has_entry_point.then(|| format!("--entrypoint={}", args.next().unwrap_or_default())));
        it.args = args.chain(self.read_words(service, node.take("command"))?).collect();
        it.set_list("args", it.args.clone());
        self.read_replicas(&mut it, &mut node)?;
        self.read_network(&mut it, &mut node)?;
        self.read_environment(&mut it, &mut node)?;
        for section in ["volumes", "secrets", "configs"] {
            let find_target = |item: &Node| match (item.clone().take_text("target"), section) {
                (Ok(Some(target)), _) => clean(target.as_ref()),
                (_, "volumes") => clean(Mount::parse(&item.text().unwrap_or_default()).target.as_ref()),
                _ => {
                    file_directory(section).join(item.clone().take("source").text().or(item.text()).unwrap_or_default())
                }
            };
            for item in self.select_items(service, node.take(section), find_target) {
                if section == "volumes" {
                    self.read_volume(&mut it, item)
                } else {
                    self.read_file(&mut it, section, item)
                }?;
            }
        }
        self.read_lifecycle(&mut it, &mut node)?;
        let find_target = |it: &Node| read_device(it.clone()).ok()?.split(':').take(2).last().map(str::to_owned);
        for device in self.select_items(service, node.take("devices"), find_target) {
            it.options.push(format!("--device={}", read_device(device)?));
        }
        read_engine_options(&mut it, &mut node)?;
        if self.input.engine == Engine::Podman && it.options.iter().any(|it| it.ends_with(":host-gateway")) {
            let step = "before version 4.7, podman knows the host only as host.containers.internal";
            self.to_do.push(format!("check `host-gateway` of {service}: {step}"));
        }
        self.leave_out_rest(service, node);
        self.names.insert(service.to_owned());
        it.env.iter().for_each(|(name, text)| self.find_passwords(service, name, text));
        Ok(it)
    }

    /// Returns the table of a container, without the passwords that have become secrets.
    pub(super) fn write_service(&mut self, mut it: Draft) -> Table {
        let service = it.service.clone();
        let mut env =
            BTreeMap::from_iter(it.env.iter().map(|(name, text)| (name.clone(), self.hide_in_variable(name, text))));
        let (args, options, check) = (self.hide(&it.args), self.hide(&it.options), self.hide(&it.check));
        if args != it.args || options != it.options {
            let (place, step) =
                (it.written.take(if args == it.args { "labels" } else { "command" }), "pass it in `env` or in a file");
            self.leave_out(
                &place,
                format!("a password in the command line of {service}: `apply` refuses its secret there; {step}"),
            );
        } else if args.concat().contains("pass") {
            self.to_do.push(format!("`args` of {service} may have a password, which all users of a node can read"));
        }
        if check != it.check {
            let place = it.written.take("healthcheck").take("test");
            self.leave_out(
                &place,
                format!("the password in the health check of {service}: /bin/sh reads it from `env`"),
            );
        }
        match check.split_first() {
            None => {}
            Some((kind, [line])) if kind == "CMD-SHELL" => {
                it.table["check"] = value(read_from_variables(line, &mut env))
            }
            Some((_, words)) if check == it.check => {
                it.table["check"] = value(serde_json::Value::from(words).to_string())
            }
            Some((_, words)) => {
                let line = Vec::from_iter(words.iter().map(|it| format!("'{}'", it.replace('\'', "'\\''")))).join(" ");
                it.table["check"] = value(read_from_variables(&line, &mut env));
            }
        }
        let mounts = std::mem::take(&mut it.mounts);
        let data = mounts.iter().map(|it| Mount::parse(it)).filter(|it| it.has_data());
        let sources = data.map(|it| it.source.unwrap_or(it.target).to_owned());
        self.data.extend(sources.filter(|it| !self.volumes.contains_key(it)));
        it.set_list("args", args);
        it.set_list("mounts", mounts);
        it.set_list("engine-options", unique(options, String::clone));
        it.table["operations"] = value(it.operations);
        it.table["env"] = dotted(env);
        it.table
    }

    /// Returns the last item for each target. Within one file, Compose can choose another, so those are named.
    fn select_items<K: PartialEq>(&mut self, service: &str, list: Node, find: impl Fn(&Node) -> K) -> Vec<Node> {
        let items = list.items();
        let keys = Vec::from_iter(items.iter().map(|it| (find(it), &it.place.file)));
        for at in (0..keys.len()).filter(|at| keys[at + 1..].contains(&keys[*at])) {
            self.leave_out(&items[at], format!("an item of {service}: a later one has the same target"));
        }
        unique(items, find)
    }

    /// Returns the words of a command.
    fn read_words(&mut self, service: &str, node: Node) -> Result<Vec<String>> {
        let Value::Text(line) = &node.value else { return node.texts() };
        let (words, end) = split_words(line).map_err(|why| node.error(why))?;
        if let Some(end) = end {
            self.leave_out(&node, format!("the command of {service} from `{end}` on, which Compose ignores too"));
        }
        Ok(words)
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
            let (text, is_range_for_one) = read_port(&mut port)?;
            if is_range_for_one && self.input.engine == Engine::Podman {
                self.to_do.push(format!("choose one port of the node for {text}: podman refuses a range there"));
            }
            ports.push(text);
            self.leave_out_rest(&format!("a port of {}", it.service), port);
        }
        it.set_list("ports", unique(ports, |it| it.trim_start_matches("0.0.0.0:").trim_start_matches(':').to_owned()));
        let mut aliases = Vec::from_iter([it.service.clone()].into_iter().chain(node.take_text("container_name")?));
        for (name, mut network) in node.take("networks").entries()? {
            aliases.extend(network.take("aliases").texts()?);
            self.leave_out_rest(&format!("{} in the network {name}", it.service), network);
        }
        for (key, option) in [("network_mode", "network"), ("pid", "pid"), ("ipc", "ipc")] {
            let mode = node.take(key);
            match mode.text() {
                Ok(text) if text.contains(':') => self.leave_out(&mode, format!("`{key}: {text}` of {}", it.service)),
                text => {
                    it.options.extend(text.ok().filter(|it| !it.is_empty()).map(|text| format!("--{option}={text}")))
                }
            }
        }
        if !it.table.contains_key("replicas") && !it.options.iter().any(|it| it.starts_with("--network=")) {
            it.set_list("aliases", unique(aliases, String::clone));
        }
        // It is only documentation.
        node.take("expose");
        Ok(())
    }

    fn read_environment(&mut self, it: &mut Draft, node: &mut Node) -> Result<()> {
        let mut own = BTreeMap::new();
        for (name, entry) in node.take("environment").entries()? {
            let text = if entry.is_null() { self.variables.values.get(&name).cloned() } else { Some(entry.text()?) };
            own.insert(name, text);
        }
        // A file can use the variables of `environment`, unless the project has them too.
        let mut variables = self.variables.clone();
        let known = own.iter().filter(|it| !self.variables.values.contains_key(it.0));
        variables.values.extend(known.filter_map(|(name, text)| Some((name.clone(), text.clone()?))));
        let find_path = |file: &Node| file.clone().take("path").text().or(file.text());
        for mut file in unique(node.take("env_file").items(), find_path) {
            let (path, _) = (self.resolve_path(&find_path(&file)?), file.take("path"));
            let (is_required, is_raw) =
                (file.take_flag("required")? != Some(false), file.take_text("format")?.is_some());
            read_variables(self.input, &path, is_required, is_raw, &mut variables).map_err(|why| file.error(why.0))?;
        }
        self.variables.missing = variables.missing;
        it.env.extend(variables.read.into_iter().filter(|(name, _)| !own.contains_key(name)));
        it.env.extend(own.into_iter().filter_map(|(name, text)| Some((name, text?))));
        match it.env.iter().find(|(_, text)| !SecretSource::find_all(text).is_empty()) {
            Some((name, _)) => Err(node.error(format!("the cluster would read a secret for the value of {name}"))),
            None => Ok(()),
        }
    }

    fn read_volume(&mut self, it: &mut Draft, mut volume: Node) -> Result<()> {
        let (source, target, mut options) = if let Some(target) = volume.take_text("target")? {
            let (kind, mut bind, mut named) = (volume.take_text("type")?, volume.take("bind"), volume.take("volume"));
            let read_only = volume.take_flag("read_only")?.filter(|it| *it).map(|_| "ro".to_owned());
            let no_copy = named.take_flag("nocopy")?.filter(|it| *it).map(|_| "nocopy".to_owned());
            let options = [read_only, bind.take_text("selinux")?, bind.take_text("propagation")?, no_copy];
            let options = Vec::from_iter(options.into_iter().flatten()).join(",");
            if bind.clone().take_flag("create_host_path")? == Some(true) {
                // It is the default of the short form.
                bind.take("create_host_path");
            }
            let source = volume.take_text("source")?;
            let source = source.map(|it| {
                if kind.as_deref() == Some("bind") { self.resolve_path(&it).display().to_string() } else { it }
            });
            [volume.clone(), bind, named]
                .into_iter()
                .for_each(|rest| self.leave_out_rest(&format!("the volume {target}"), rest));
            if kind.as_deref() == Some("tmpfs") {
                it.options.push(format!("--tmpfs={target}:{options}").trim_end_matches(':').to_owned());
                return Ok(());
            }
            (source, target, options)
        } else {
            let text = volume.text()?;
            let Mount { source, target, options } = Mount::parse(&text);
            let (known, others): (Vec<_>, Vec<_>) =
                options.split_terminator(',').partition(|it| MOUNT_OPTIONS.contains(it));
            if !others.is_empty() {
                self.leave_out(
                    &volume,
                    format!("`{}` of the volume {target}, which Compose ignores too", others.join(",")),
                );
            }
            (source.map(str::to_owned), target.to_owned(), known.join(","))
        };
        let source = match source {
            Some(path) if path.starts_with(['.', '/', '~']) => self.resolve_path(&path).display().to_string(),
            Some(name) => {
                let mut definition = self.find_definition("volumes", &name, &volume)?;
                // Older files have the name within `external`.
                let mut external = definition.clone().take("external");
                let is_external =
                    definition.take_flag("external").or_else(|it| external.is_map().then_some(Some(true)).ok_or(it))?
                        == Some(true);
                let own = definition.take_text("name")?.or(external.take_text("name")?);
                if definition.clone().take_text("driver")?.is_some_and(|it| it == "local") {
                    definition.take("driver");
                }
                self.leave_out_rest(&format!("the volume {name}"), definition);
                if options.contains("nocopy") {
                    self.leave_out(
                        &volume,
                        format!("`nocopy` of the volume {name}: it begins with the files of the image"),
                    );
                    options = Vec::from_iter(options.split(',').filter(|it| *it != "nocopy")).join(",");
                }
                let directory = format!("{}/{name}", self.volume_mount());
                let in_engine = own.unwrap_or(if is_external { name } else { format!("{}_{name}", self.name) });
                self.volumes.insert(directory.clone(), in_engine);
                directory
            }
            None => String::new(),
        };
        it.mounts.push(
            [source, clean(target.as_ref()).display().to_string(), options].join(":").trim_matches(':').to_owned(),
        );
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
        let target =
            file_directory(section).join(entry.take_text("target")?.unwrap_or(name.clone())).display().to_string();
        match (section, file) {
            ("secrets", file) => {
                let variable = definition.take_text("environment")?.map(|it| format!("the variable {it}"));
                let origin = file.or(variable).unwrap_or_else(|| format!("the external secret {name}"));
                let known = self.secrets.iter().find(|it| *it.1 == origin).map(|it| format!("${{secret:{}}}", it.0));
                it.mounts.push(format!("{}:{target}", known.unwrap_or_else(|| self.add_secret(&name, origin))));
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
            let list = if how.take_flag("restart")? == Some(true) { &mut after } else { &mut wait_for };
            list.extend((!resource.is_empty()).then(|| resource.clone()));
        }
        it.set_list("after", after);
        it.set_list("wait-for", wait_for);
        if node.take_text("restart")?.is_some_and(|it| it == "no" || it.starts_with("on-failure")) {
            self.to_do.push(format!("the cluster restarts {} whenever it ends: remove it if it runs once", it.service));
        }
        self.read_health_check(it, node.take("healthcheck"))?;
        // A container gets half of the timeout to end.
        match self.read_timeout(it, node, "stop_grace_period", OPERATION_TIMEOUT / 2)?.map(|it| it.saturating_mul(2)) {
            Some(timeout) if timeout > OPERATION_TIMEOUT => it.add_operation("stop", &[("timeout", timeout)]),
            _ => {}
        }
        Ok(())
    }

    /// Reads a time that must leave room for the calls of the engine.
    fn read_timeout(&mut self, it: &Draft, node: &mut Node, key: &str, least: Duration) -> Result<Option<Duration>> {
        let node = node.take(key);
        let time = read_duration(&node)?;
        if time.is_some_and(|it| it < least) {
            self.leave_out(&node, format!("`{key}` of {}: raised to {}", it.service, format_duration(least)));
        }
        Ok(time.map(|it| it.max(least)))
    }

    fn read_health_check(&mut self, it: &mut Draft, mut health: Node) -> Result<()> {
        let (test, retries) = (health.take("test"), health.take("retries"));
        it.check = if let Value::Text(line) = test.value { vec!["CMD-SHELL".to_owned(), line] } else { test.texts()? };
        if it.check.iter().any(|it| !SecretSource::find_all(it).is_empty()) {
            return Err(health.error("the cluster would take a part of `test` for a secret"));
        }
        // For docker, zero selects the default.
        let interval = read_duration(&health.take("interval"))?.filter(|it| !it.is_zero());
        let timeout = self.read_timeout(it, &mut health, "timeout", OPERATION_TIMEOUT)?;
        let count = Some(read_number(&retries, 0)?).filter(|it| *it > 0).unwrap_or(3);
        let start = read_duration(&health.take("start_period"))?.unwrap_or_default();
        let start = start.saturating_add(interval.unwrap_or(CHECK_TIME).saturating_mul(count.min(100)));
        it.add_operation("start", &[("timeout", start.max(START_TIMEOUT))]);
        match (it.check.first().map(String::as_str), health.take_flag("disable")?) {
            (Some("NONE"), _) | (_, Some(true)) => {
                it.check.clear();
                it.options.push("--no-healthcheck".to_owned());
                return Ok(());
            }
            // The shell runs only the first word, and gets the others as its arguments.
            (Some("CMD-SHELL"), _) if it.check.len() > 2 => {
                _ = it.check.splice(..1, ["CMD", "/bin/sh", "-c"].map(String::from))
            }
            (Some("CMD" | "CMD-SHELL") | None, _) => {}
            (Some(_), _) => return Err(health.error("the list in `test` must begin with CMD, CMD-SHELL or NONE")),
        }
        if !it.check.is_empty() {
            it.table["check"] = value("");
            it.table["tolerated-failures"] = value(i64::from(count.min(100) - 1));
        }
        if count > 100 || it.check.is_empty() && !retries.is_null() {
            let why = if it.check.is_empty() { "the check of the image keeps its own" } else { "lowered to 100" };
            self.leave_out(&retries, format!("`retries` of {}: {why}", it.service));
        }
        if !it.check.is_empty() || interval.or(timeout).is_some() {
            let times = [("interval", interval), ("timeout", timeout)];
            it.add_operation("monitor", &times.map(|(key, time)| (key, time.unwrap_or(CHECK_TIME))));
        }
        self.leave_out_rest(&format!("the health check of {}", it.service), health);
        Ok(())
    }
}

/// Returns the directory in a container for the entries of `secrets` or `configs`.
fn file_directory(section: &str) -> &'static std::path::Path {
    if section == "secrets" { "/run/secrets" } else { "/" }.as_ref()
}

fn read_engine_options(it: &mut Draft, node: &mut Node) -> Result<()> {
    let mut add = |option: &str, texts: Vec<String>| {
        it.options
            .extend(texts.iter().filter(|it| !it.is_empty()).map(|it| format!("--{}={it}", option.replace('_', "-"))));
    };
    let rows = |table: &'static str| table.split(' ').map(|it| it.split_once('=').unwrap_or((it, it)));
    for (key, option) in rows(ENGINE_OPTIONS) {
        add(option, node.take(key).texts()?);
    }
    for (key, option) in rows(ENGINE_FLAGS) {
        add(option, node.take_flag(key)?.iter().map(bool::to_string).collect());
    }
    let before = |end: char| move |it: &String| it.split(end).next().map(str::to_owned);
    add("tmpfs", unique(node.take("tmpfs").texts()?, before(':')));
    let mut take_pairs = |key| node.take(key).assignments()?.iter().map(Node::text).collect::<Result<Vec<_>>>();
    add("label", unique(take_pairs("labels")?, before('=')));
    add("sysctl", unique(take_pairs("sysctls")?, before('=')));
    add(
        "add-host",
        take_pairs("extra_hosts")?.iter().map(|it| it.replacen('=', ":", 1).replace(['[', ']'], "")).collect(),
    );
    for (name, mut limit) in node.take("ulimits").entries()? {
        let both = limit.take_text("soft")?.zip(limit.take_text("hard")?).map(|(soft, hard)| format!("{soft}:{hard}"));
        add("ulimit", vec![format!("{name}={}", both.map_or_else(|| limit.text(), Ok)?)]);
    }
    Ok(())
}
