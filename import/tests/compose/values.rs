//! Brings a service from `docker compose config` and its imported table into one form.

use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Values by their settings, such as `ports` or `environment.HOST`. Their order has no meaning.
#[derive(Default)]
pub struct Values(pub BTreeMap<String, BTreeSet<String>>);

/// Keys whose option has another name.
const OPTIONS: &str = "working_dir=workdir mem_limit=memory mem_reservation=memory-reservation memswap_limit=memory-swap \
    cpuset=cpuset-cpus userns_mode=userns stdin_open=interactive dns_opt=dns-option devices=device labels=label \
    sysctls=sysctl ulimits=ulimit extra_hosts=add-host";

pub fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| if value.is_null() { String::new() } else { value.to_string() }, str::to_owned)
}

pub fn items(value: &Value) -> Vec<Value> {
    value.as_array().cloned().unwrap_or_else(|| Vec::from_iter((!value.is_null()).then(|| value.clone())))
}

pub fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten().filter(|it| !it.0.starts_with("x-"))
}

fn milliseconds(time: &Value) -> Option<i128> {
    Some(time.as_str()?.parse::<jiff::SignedDuration>().unwrap().as_millis())
}

fn bytes(size: &str) -> String {
    let size = size.to_lowercase();
    let number = size.trim_end_matches(['k', 'm', 'g', 'b']);
    let power = size[number.len()..].chars().next().and_then(|it| "bkmg".find(it)).unwrap_or(0);
    (number.parse::<f64>().unwrap() * 1024_f64.powi(power as i32)).to_string()
}

impl Values {
    fn add(&mut self, key: &str, value: impl ToString) {
        self.0.entry(key.to_owned()).or_default().insert(value.to_string());
    }

    fn add_mount(&mut self, key: &str, source: &str, target: &str, options: impl IntoIterator<Item = String>) {
        let options = BTreeSet::from_iter(options.into_iter().filter(|it| !it.is_empty() && it != "rw"));
        self.add(key, format!("{source} at {target} {options:?}"));
    }

    /// Reads a service in the output of Compose.
    pub fn of_compose(name: &str, project: &Value) -> Values {
        let (service, mut all) = (&project["services"][name], Values::default());
        let words = |key| Vec::from_iter(items(&service[key]).iter().map(text));
        if !service["entrypoint"].is_null() {
            all.add("entrypoint", words("entrypoint").first().cloned().unwrap_or_default());
        }
        all.add(
            "command",
            format!("{:?}", Vec::from_iter(words("entrypoint").into_iter().skip(1).chain(words("command")))),
        );
        let replicas = service["scale"].as_u64().or(service["deploy"]["replicas"].as_u64()).unwrap_or(1);
        all.add("scale", replicas);
        all.add("stop_grace_period", milliseconds(&service["stop_grace_period"]).unwrap_or(10_000));
        if replicas == 1 {
            let aliases = entries(&service["networks"]).flat_map(|it| items(&it.1["aliases"]));
            aliases
                .chain(items(&service["container_name"]))
                .chain([name.into()])
                .for_each(|it| all.add("networks", text(&it)));
        }
        for (key, value) in entries(service) {
            match &**key {
                "command" | "entrypoint" | "scale" | "stop_grace_period" | "networks" | "container_name" => {}
                // These do not change a container.
                "expose" | "profiles" | "restart" => {}
                "image" => all.add(key, text(value).trim_start_matches("library/")),
                "healthcheck" => all.add_health_check(value),
                "deploy" => {
                    for (limit, key) in [("cpus", "cpus"), ("memory", "mem_limit"), ("pids", "pids_limit")] {
                        items(&value["resources"]["limits"][limit]).iter().for_each(|it| all.add(key, text(it)));
                    }
                }
                _ if value.is_object() => entries(value).for_each(|(name, it)| all.add_entry(key, name, it)),
                _ => items(value).iter().for_each(|it| all.add_item(key, it, project)),
            }
        }
        all
    }

    fn add_entry(&mut self, key: &str, name: &str, it: &Value) {
        match key {
            "environment" if it.is_null() => {}
            "environment" => self.add(&format!("{key}.{name}"), text(it)),
            "depends_on" => self.add(key, format!("{name} {}", it["restart"] == true)),
            "ulimits" if it.is_object() => self.add(key, format!("{name}={}:{}", it["soft"], it["hard"])),
            _ => self.add(key, format!("{name}={}", text(it))),
        }
    }

    fn add_item(&mut self, key: &str, it: &Value, project: &Value) {
        let get = |name: &str| it.get(name).map(text).unwrap_or_default();
        let (source, target) = (get("source"), get("target"));
        let flag = |value: &Value, word: &str| if *value == true { word.to_owned() } else { String::new() };
        match key {
            "ports" => {
                let protocol = get("protocol").to_lowercase();
                self.add(key, format!("{} {} {target} {protocol}", get("host_ip"), get("published")));
            }
            "volumes" if it["type"] == "tmpfs" => self.add("tmpfs", target + &flag(&it["read_only"], ":ro")),
            "volumes" => {
                let is_named = it["type"] == "volume" && !source.is_empty();
                let source = &if is_named { format!("/srv/{}-data/{source}", text(&project["name"])) } else { source };
                let flags = [flag(&it["read_only"], "ro"), flag(&it["volume"]["nocopy"], "nocopy")];
                let options = flags.into_iter().chain(["selinux", "propagation"].map(|name| text(&it["bind"][name])));
                self.add_mount(key, source, &target, options);
            }
            "secrets" | "configs" => {
                let parent = std::path::Path::new(if key == "secrets" { "/run/secrets" } else { "/" });
                let target = parent.join(if target.is_empty() { &source } else { &target });
                let options = (key == "configs").then(|| "ro".to_owned());
                self.add_mount("volumes", &text(&project[key][&source]["file"]), target.to_str().unwrap(), options);
            }
            "devices" => self.add(key, format!("{source}:{target}:{}", get("permissions"))),
            "extra_hosts" => self.add(key, text(it).replacen('=', ":", 1)),
            _ if *it == false || *it == "" => {}
            _ => self.add(key, text(it)),
        }
    }

    fn add_health_check(&mut self, check: &Value) {
        let test = Vec::from_iter(items(&check["test"]).iter().map(text));
        if check["disable"] == true || test == ["NONE"] {
            return self.add("healthcheck.disable", true);
        }
        if let Some((kind, words)) = test.split_first() {
            let shell = ["/bin/sh", "-c"].map(String::from).into_iter().filter(|_| kind == "CMD-SHELL");
            self.add("healthcheck.test", Value::from_iter(shell.chain(words.to_vec())));
        }
        let retries = check["retries"].as_u64().filter(|it| *it > 0).or((!test.is_empty()).then_some(3));
        retries.iter().for_each(|it| self.add("healthcheck.retries", it));
        let times = ["interval", "timeout"].map(|key| (key, milliseconds(&check[key])));
        for (key, time) in times.iter().filter(|_| !test.is_empty() || times.iter().any(|it| it.1.is_some())) {
            self.add(&format!("healthcheck.{key}"), time.unwrap_or(30_000));
        }
        items(&check["start_interval"]).iter().for_each(|it| self.add("healthcheck.start_interval", it));
    }

    /// Reads the table of a container, in which the secrets are replaced by their values. `prefix` precedes the names
    /// of services.
    pub fn of_import(table: &Value, prefix: &str) -> Values {
        let (mut all, list) = (Values::default(), |key: &str| Vec::from_iter(items(&table[key]).iter().map(text)));
        all.add("image", text(&table["image"]).trim_start_matches("docker.io/").trim_start_matches("library/"));
        all.add("command", format!("{:?}", list("args")));
        all.add("scale", table["replicas"].as_u64().unwrap_or(1));
        list("aliases").iter().for_each(|it| all.add("networks", it));
        entries(&table["env"]).for_each(|(name, it)| all.add(&format!("environment.{name}"), text(it)));
        for (key, restarts) in [("after", true), ("wait-for", false)] {
            for name in list(key) {
                all.add("depends_on", format!("{} {restarts}", name[prefix.len()..].trim_end_matches("-replicas")));
            }
        }
        for key in ["ports", "mounts", "engine-options"] {
            if BTreeSet::from_iter(list(key)).len() < list(key).len() {
                all.add("repeated items", key);
            }
        }
        list("ports").iter().for_each(|it| all.add_port(it));
        for mount in list("mounts").iter().map(|it| config::Mount::parse(it)) {
            all.add_mount(
                "volumes",
                mount.source.unwrap_or_default(),
                mount.target,
                mount.options.split(',').map(String::from),
            );
        }
        list("engine-options").iter().for_each(|it| all.add_option(it));
        if let Some(check) = table["check"].as_str() {
            let words = serde_json::from_str(check).unwrap_or(Value::from(["/bin/sh", "-c", check]));
            all.add("healthcheck.test", words);
            all.add("healthcheck.retries", table["tolerated-failures"].as_u64().unwrap() + 1);
        }
        let operation =
            |name| items(&table["operations"]).into_iter().find(|it| it["name"] == name).unwrap_or_default();
        all.add("stop_grace_period", milliseconds(&operation("stop")["timeout"]).unwrap_or(20_000) / 2);
        for key in ["interval", "timeout"] {
            milliseconds(&operation("monitor")[key]).iter().for_each(|it| all.add(&format!("healthcheck.{key}"), it));
        }
        all
    }

    fn add_port(&mut self, port: &str) {
        let (port, protocol) = port.split_once('/').unwrap_or((port, "tcp"));
        let (ip, rest) = match port.split_once("]:") {
            Some((ip, rest)) => (&ip[1..], rest),
            None => port.split_once(':').filter(|it| it.1.contains(':')).unwrap_or(("", port)),
        };
        let (outer, inner) = rest.split_once(':').unwrap_or(("", rest));
        let range = |it: &str| it.split_once('-').map(|it| it.0.parse::<u32>().unwrap()..=it.1.parse().unwrap());
        let Some(inner) = range(inner) else { return self.add("ports", format!("{ip} {outer} {inner} {protocol}")) };
        for (at, inner) in (0..).zip(inner) {
            let outer = range(outer).map(|it| (it.start() + at).to_string()).unwrap_or_default();
            self.add("ports", format!("{ip} {outer} {inner} {protocol}"));
        }
    }

    fn add_option(&mut self, option: &str) {
        let Some((name, value)) = option[2..].split_once('=') else {
            return self.add("healthcheck.disable", option == "--no-healthcheck");
        };
        let key = OPTIONS.split(' ').find_map(|it| it.strip_suffix(name)?.strip_suffix('='));
        let key = &key.map_or(name.replace('-', "_"), str::to_owned);
        match &**key {
            "shm_size" | "mem_limit" | "mem_reservation" | "memswap_limit" => self.add(key, bytes(value)),
            "labels" if !value.contains('=') => self.add(key, format!("{value}=")),
            "init" | "tty" | "privileged" | "read_only" | "stdin_open" if value == "false" => {}
            "devices" => match value.matches(':').count() {
                0 => self.add(key, format!("{value}:{value}:rwm")),
                1 => self.add(key, format!("{value}:rwm")),
                _ => self.add(key, value),
            },
            _ => self.add(key, value),
        }
    }
}
