//! Runs the commands of a page on test hosts with systemd and the package. The prompt names the host, as in
//! `alpha# paceline status`. The comment `<!-- new host: alpha, with FILE and FILE -->` replaces a host. The new host
//! gets these files of the old one.

use super::hosts::{Hosts, NODES, SERVICE, WriteFiles};
use super::sandbox::is_idle;
use super::systemd_host::{self, SystemdHost};
use crate::guides::documents::{Step, before_key, normalize};
use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

/// Files that the hosts require.
pub const FILES: &[&str] = &[systemd_host::NSPAWN, "/usr/sbin/nginx"];

/// Working directory of the commands.
pub const HOME: &str = "/srv/page";

/// Network in the pages, and network of the test hosts.
pub const NETWORKS: (&str, &str) = ("10.0.0.", "10.77.0.");

/// Address of the service in `docs/install.md`. Pages that build on this cluster need another one.
const FIRST_SERVICE: &str = "10.0.0.40";

const WAIT_TIMEOUT: Duration = Duration::from_secs(60);

/// Simulated agent for the power strip in the pages. The plugs switch the power of the hosts.
pub const STRIP: &str = r#"#!/bin/sh
input=$(cat)
case $input in
*action=metadata*)
    echo '<resource-agent name="fence_apc"><parameters>'
    for name in ip ssh ssh_options username password plug; do
        echo "<parameter name=\"$name\"><content type=\"string\"/></parameter>"
    done
    echo '</parameters><actions><action name="off"/><action name="on"/><action name="reboot"/><action name="status"/>'
    echo '</actions></resource-agent>' ;;
*) printf '%s\ndirectory=@DIRECTORY@\n' "$input" |
    sed 's/^plug=1$/plug=alpha/; s/^plug=2$/plug=beta/; s/^plug=3$/plug=gamma/' | @DIRECTORY@/agents/fence_hosts ;;
esac
"#;

/// Part of a page.
pub enum Part {
    Command {
        node: &'static str,
        step: Step,
    },
    NewHost {
        node: &'static str,
        file: Option<String>,
    },
    /// Start of a block.
    Block,
}

/// Returns the parts of a page, in order. Commands outside of `console` blocks need a situation that the page only
/// describes, and are not run.
pub fn read_parts(page: &str) -> Vec<Part> {
    let mut parts = Vec::new();
    let (mut is_run, mut is_output) = (false, false);
    for line in page.lines() {
        let of_node = |line: &str, end: &str| {
            NODES.into_iter().find_map(|node| Some((node, line.strip_prefix(node)?.strip_prefix(end)?.to_owned())))
        };
        let new_host = line.strip_prefix("<!-- new host: ").and_then(|line| line.strip_suffix(" -->"));
        if let Some((node, rest)) = new_host.and_then(|text| of_node(text, "")) {
            parts.push(Part::NewHost { node, file: rest.strip_prefix(", with ").map(str::to_owned) });
        } else if let Some((node, command)) = of_node(line, "# ").filter(|_| is_run) {
            parts.push(Part::Command { node, step: Step { command, shown: Vec::new() } });
            is_output = true;
        } else if line == "```console" {
            parts.push(Part::Block);
            is_run = true;
        } else if line == "```" {
            (is_run, is_output) = (false, false);
        } else if let Some(Part::Command { step, .. }) = parts.last_mut()
            && is_output
        {
            step.shown.push(line.to_owned());
        }
    }
    parts
}

/// Repeats the commands with the prompt `each#` for all hosts.
pub fn for_each_host(page: &str, nodes: &[&str]) -> String {
    let lines = page.lines().flat_map(|line| match line.strip_prefix("each# ") {
        Some(command) => nodes.iter().map(|node| format!("{node}# {command}")).collect(),
        None => vec![line.to_owned()],
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Adds the fence agent and the working directory to a host. The cluster starts nginx, so
/// systemd must not do so.
pub fn write_files(machine: &SystemdHost, directory: &str) -> Result<(), String> {
    machine.remove("etc/systemd/system/multi-user.target.wants/nginx.service")?;
    fs::create_dir_all(machine.file(HOME.trim_start_matches('/'))).map_err(|error| error.to_string())?;
    machine.write("usr/sbin/fence_apc", &STRIP.replace("@DIRECTORY@", directory))?;
    let agent = machine.file("usr/sbin/fence_apc");
    fs::set_permissions(agent, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())
}

/// Hosts that run the commands of pages.
pub struct PageHosts {
    pub hosts: Hosts,
    /// Keys in the pages, and the real ones.
    keys: BTreeMap<String, String>,
}

impl PageHosts {
    pub fn start(test: &str) -> Result<PageHosts, String> {
        PageHosts::start_with(test, write_files)
    }

    /// Starts hosts with other files.
    pub fn start_with(test: &str, write_files: WriteFiles) -> Result<PageHosts, String> {
        Ok(PageHosts { hosts: Hosts::with_package(test, write_files)?, keys: BTreeMap::new() })
    }

    /// Runs all commands of a page. Returns their number.
    pub fn run_page(&mut self, page: &str) -> Result<usize, String> {
        let parts = read_parts(page);
        parts.iter().try_for_each(|part| self.run_part(part))?;
        self.wait_until_idle()?;
        Ok(parts.iter().filter(|part| matches!(part, Part::Command { .. })).count())
    }

    /// Runs a command and compares its output with the page, replaces a host, or waits before a block.
    pub fn run_part(&mut self, part: &Part) -> Result<(), String> {
        let (node, step) = match part {
            // The test reaches the next block faster than a reader.
            Part::Block => return self.wait_until_idle(),
            Part::NewHost { node, file } => return self.replace(node, file.as_deref()),
            Part::Command { node, step } => (node, step),
        };
        let command = self.adapt(&step.with_input());
        println!("{node}# {command}");
        let (succeeded, text) = if command.starts_with("paceline cluster invite") {
            (true, self.invite(node, &command)?)
        } else {
            let output = self.hosts.command(node, &["sh", "-c", &format!("cd {HOME} && {command}")])?.output();
            let output = output.map_err(|error| format!("{command}: {error}"))?;
            let text = [output.stdout, output.stderr].concat();
            (output.status.success(), String::from_utf8_lossy(&text).into_owned())
        };
        self.remember_keys(step, &text);
        if succeeded && command == "paceline cluster init shop" {
            let defaults = ["paceline", "resource", "defaults", "update", "min-healthy-time=0s", "--wait"];
            self.hosts.run(node, &defaults)?;
        }
        step.check(succeeded, &text).map_err(|difference| format!("{node}# {difference}\n{}", self.hosts.logs()))
    }

    /// Replaces keys, addresses and the package in a command of the page with those of the test.
    pub fn adapt(&self, command: &str) -> String {
        let mut command = command.to_owned();
        for (shown, real) in &self.keys {
            command = command.replace(shown, real);
        }
        command = command.replace(FIRST_SERVICE, SERVICE).replace(NETWORKS.0, NETWORKS.1);
        match command.strip_prefix("apt install ") {
            // The hosts have no package repositories.
            Some(package) => format!(
                "cp {}/package/paceline_*.deb {package} && apt install --yes --reinstall --no-install-recommends {package}",
                self.hosts.directory.display()
            ),
            None => command,
        }
    }

    /// Stores the keys in the output of a command, because later commands of the page use them.
    fn remember_keys(&mut self, step: &Step, text: &str) {
        let mut lines = text.lines();
        for shown in step.shown_lines() {
            let Some(real) = lines.find(|line| normalize(line) == normalize(shown)) else { return };
            let words = shown.split_whitespace().zip(real.split_whitespace());
            let keys = words.filter(|(shown, _)| before_key(shown).is_some());
            self.keys.extend(keys.map(|(shown, real)| (shown.to_owned(), real.to_owned())));
        }
    }

    /// Starts `cluster invite`, which runs until the new nodes have joined. Returns its first output.
    fn invite(&self, node: &str, command: &str) -> Result<String, String> {
        let mut invitation = self.hosts.command(node, &["sh", "-c", &format!("cd {HOME} && {command}")])?;
        let mut child = invitation.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())?;
        let mut lines = BufReader::new(child.stdout.take().ok_or("no standard output")?).lines().map_while(Result::ok);
        let mut text = String::new();
        for line in lines.by_ref() {
            text += &format!("{line}\n");
            if line.starts_with("Waiting") {
                break;
            }
        }
        // The process would end if its output was no longer read.
        std::thread::spawn(move || {
            lines.for_each(drop);
            child.wait()
        });
        Ok(text)
    }

    /// Returns the path of a host's file as seen from outside. Relative paths start at the working directory.
    pub fn file(&self, node: &str, path: &str) -> Result<PathBuf, String> {
        let path = Path::new(HOME).join(path);
        Ok(self.hosts.root_of(node)?.join(path.strip_prefix("/").unwrap_or(&path)))
    }

    /// Replaces a host with a new one, which gets these files of the old one in its home directory.
    fn replace(&mut self, node: &'static str, file: Option<&str>) -> Result<(), String> {
        println!("(new host {node})");
        // The cluster must survive the loss of the old host.
        self.wait_until_idle()?;
        let read = |file: &str| {
            let path = self.file(node, file)?;
            let content = fs::read(&path).map_err(|error| format!("{}: {error}", path.display()))?;
            Ok((file.rsplit('/').next().unwrap_or(file).to_owned(), content))
        };
        let files = file.into_iter().flat_map(|it| it.split(" and ")).map(read).collect::<Result<Vec<_>, String>>()?;
        self.hosts.cut_power(node)?;
        // Otherwise, the cluster would fence the new host.
        self.wait_until_fenced(node)?;
        self.hosts.replace(node, write_files)?;
        files.into_iter().try_for_each(|(name, content)| {
            fs::write(self.file(node, &name)?, content).map_err(|error| format!("{name}: {error}"))
        })
    }

    /// Returns the state of each node, as reported by a node.
    fn states(&self, node: &str) -> Result<BTreeMap<String, String>, String> {
        let status = self.hosts.run(node, &["paceline", "status", "--json"])?;
        let status: serde_json::Value = serde_json::from_str(&status).map_err(|error| error.to_string())?;
        let nodes = status["nodes"].as_array().into_iter().flatten();
        let text = |value: &serde_json::Value| value.as_str().unwrap_or_default().to_owned();
        Ok(nodes.map(|node| (text(&node["name"]), text(&node["state"]))).collect())
    }

    /// Waits until another node reports that a host is off.
    pub fn wait_until_fenced(&self, node: &str) -> Result<(), String> {
        let other = NODES.into_iter().find(|other| *other != node).expect("there are several hosts");
        self.wait_for(&format!("fencing of {node}"), || {
            self.states(other).is_ok_and(|states| states.get(node).is_none_or(|state| state == "offline"))
        })
    }

    /// Waits until all running daemons are members and the cluster is idle.
    pub fn wait_until_idle(&self) -> Result<(), String> {
        let is_active = |node: &&str| self.hosts.run(node, &["systemctl", "is-active", "pacelined"]).is_ok();
        self.wait_for("an idle cluster", || {
            let active: Vec<&str> = NODES.into_iter().filter(is_active).collect();
            let Some(first) = active.first() else { return true };
            let states = self.states(first).unwrap_or_default();
            let members =
                states.values().filter(|state| matches!(state.as_str(), "online" | "standby" | "maintenance"));
            members.count() == active.len()
                && self.hosts.run(first, &["paceline", "status", "--json"]).is_ok_and(|it| is_idle(&it))
        })
    }

    /// Waits until a condition is met.
    pub fn wait_for(&self, name: &str, is_met: impl Fn() -> bool) -> Result<(), String> {
        let began = Instant::now();
        while !is_met() {
            if began.elapsed() > WAIT_TIMEOUT {
                return Err(format!("timed out after {WAIT_TIMEOUT:?}: {name}\n{}", self.hosts.logs()));
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        Ok(())
    }
}
