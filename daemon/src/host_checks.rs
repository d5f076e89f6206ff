//! Finds what resources of the cluster file lack on this host: agents, programs, systemd units and container images.
//! Also finds units that run, and agents that were updated.
//!
//! These can change at any time. A thread regularly compares the times of the directories that contain them. It starts
//! `systemctl` and container engines only after a change.
//!
//! The same checks run for a cluster file that is not applied yet, together with those of its fence devices.

use crate::device_checks::check_devices;
use crate::image_checks::{ImageChecks, find_images};
use crate::installed_program::is_in_sandbox;
use crate::local::LocalConfig;
use crate::parameter_checks::check_parameters;
use crate::power;
use crate::purges::Purges;
use anyhow::{Context, Result};
use api::HostReport;
use api::image::image_names;
use api::risk::{HostFault, HostProblem};
use cib::Cib;
use config::{AgentRef, Config, Container, Engine, NodeId, ResourceId, Service};
use crm::host_check::{HostNeeds, Validation};
use crm::node::Input;
use resource_agents::{Exit, Invocation, InvocationResult, StartError, packaged_program};
use resource_agents_io::{RunnerOptions, lacks_image, real_unit_name};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant, SystemTime};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc::UnboundedSender;

/// Directories of unit files.
const UNIT_DIRECTORIES: [&str; 4] =
    ["/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];

/// Parents of the directories in which podman and docker list their images.
pub const IMAGE_DIRECTORIES: [&str; 2] = ["/var/lib/containers/storage", "/var/lib/docker/image"];

/// Directories of the programs that provide the networks of podman.
const PODMAN_PLUGINS: [&str; 5] =
    ["/usr/lib/podman", "/usr/libexec/podman", "/usr/lib/cni", "/usr/libexec/cni", "/usr/local/libexec/podman"];

/// Directory in which systemd has a link for each active unit.
const ACTIVE_UNITS: &str = "/run/systemd/units";

/// Directory that exists while systemd runs.
const SYSTEMD: &str = "/run/systemd/system";

/// Socket of the message bus.
const MESSAGE_BUS: &str = "/run/dbus/system_bus_socket";

/// Timeout for `systemctl` and container engines. A busy host replies late.
pub const PROGRAM_TIMEOUT: Duration = Duration::from_secs(20);

/// Minimum time between two looks for images to pull.
const PULL_DELAY: Duration = Duration::from_secs(1);

/// Thread that checks this host.
pub struct HostChecks {
    requests: Sender<Arc<Config>>,
    pub images: ImageChecks,
    pub purges: Purges,
    node: NodeId,
    pulls_updated: Instant,
    /// Cluster file whose images are checked.
    config: Option<Arc<Config>>,
    ocf_root: PathBuf,
    fence_directories: Vec<PathBuf>,
    agent_env: BTreeMap<String, String>,
}

impl HostChecks {
    /// Starts the thread. It sends all problems after each check.
    pub fn start(
        local: &LocalConfig,
        agent_env: BTreeMap<String, String>,
        problems: UnboundedSender<Input>,
    ) -> Result<HostChecks> {
        let ocf_root = local.ocf_root.clone();
        let (sender, requests) = channel();
        let inputs = problems.clone();
        let images =
            ImageChecks::start(local.container_prefix.clone(), move |it| drop(inputs.send(Input::Images(it))))?;
        let programs = Programs::new(resource_agents_io::program_directories(), PROGRAM_TIMEOUT)?;
        let run = move || check_requests(&ocf_root, &programs, &requests, &problems);
        std::thread::Builder::new().name("host-checks".into()).spawn(run).context("cannot start a thread")?;
        Ok(HostChecks {
            requests: sender,
            images,
            purges: Purges::new(
                local.node.clone(),
                RunnerOptions { env: agent_env.clone(), ..RunnerOptions::default() },
            ),
            node: local.node.clone(),
            pulls_updated: Instant::now(),
            config: None,
            agent_env,
            ocf_root: local.ocf_root.clone(),
            fence_directories: local.all_fence_directories(),
        })
    }

    /// Checks the images of this cluster file from now on.
    pub fn apply_config(&mut self, config: &Arc<Config>) {
        if self.config.replace(Arc::clone(config)).is_none_or(|old| !Arc::ptr_eq(&old, config)) {
            self.images.set_names(&image_names(config.resources.values()));
        }
    }

    /// Pulls the images that this node has reported as missing. The daemon calls this after each step, so it looks at
    /// most once a second.
    pub fn update_pulls(&mut self, cib: &Cib) {
        if self.pulls_updated.elapsed() >= PULL_DELAY {
            self.pulls_updated = Instant::now();
            self.images.set_pulls(&cib.due_pulls(&self.node));
        }
    }

    /// Requests a check for this cluster file.
    pub fn request(&self, config: &Arc<Config>) {
        // Sending fails only when the daemon ends.
        let _ = self.requests.send(Arc::clone(config));
    }

    /// Checks the needs of a new cluster file in a thread of its own. If there is none, this member stays silent.
    pub fn check_needs(
        &self,
        needs: HostNeeds,
        validation: Option<Box<Validation>>,
        report: impl FnOnce(HostReport) + Send + 'static,
    ) {
        let (ocf_root, directories) = (self.ocf_root.clone(), self.fence_directories.clone());
        let runner = RunnerOptions { env: self.agent_env.clone(), ..RunnerOptions::default() };
        let check = move || {
            let root = ocf_root.clone();
            let validation = validation.map(|it| std::thread::spawn(move || check_parameters(*it, &root, &runner)));
            let Ok(programs) = Programs::new(resource_agents_io::program_directories(), PROGRAM_TIMEOUT) else {
                return;
            };
            let problems = find_problems(&needs.agents, &ocf_root, &programs).into_iter();
            // A second timeout would delay the report too much.
            let hangs = problems.clone().any(|it| matches!(it.kind, HostFault::Hangs(_)));
            let images = if hangs { None } else { find_images(&image_names(needs.agents.values()), &programs) };
            let devices = check_devices(&needs, &directories);
            let alerts = needs.alerts.into_iter().filter(|(_, path)| !Path::new(path).exists());
            let mut validated = validation.map(|it| it.join().expect("a panic ends the program")).unwrap_or_default();
            let wrong = if hangs { Vec::new() } else { wrong_units(&needs.units, &programs) };
            let wrong = wrong.into_iter().filter(|(resource, _)| needs.agents.contains_key(resource));
            validated.rejections.extend(BTreeSet::from_iter(wrong.map(|(_, why)| why)));
            report(HostReport {
                resources: problems.filter_map(|it| Some((it.resource, it.kind.describe_missing()?))).collect(),
                alerts: alerts.map(|(alert, path)| (alert, format!("{path} is not installed"))).collect(),
                devices,
                images: images.into_iter().flatten().filter(|it| !it.id.is_empty()).collect(),
                is_disabled: !is_in_sandbox()
                    && power::is_disabled(programs.run("systemctl", power::IS_ENABLED).stdout.as_bytes()),
                ..validated
            });
        };
        if let Err(error) = std::thread::Builder::new().name("file-check".into()).spawn(check) {
            tracing::warn!(%error, "cannot check a new cluster file");
        }
    }
}

/// Agents of resources.
type Agents = BTreeMap<ResourceId, AgentRef>;

fn check_requests(
    ocf_root: &Path,
    programs: &Programs,
    requests: &Receiver<Arc<Config>>,
    problems: &UnboundedSender<Input>,
) {
    let mut last: Option<(Arc<Config>, Vec<Option<SystemTime>>)> = None;
    let (mut found, mut versions) = (Vec::new(), BTreeSet::new());
    while let Ok(config) = requests.recv() {
        let config = requests.try_iter().last().unwrap_or(config);
        let before = std::mem::replace(&mut versions, agent_versions(&config, ocf_root));
        for (agent, _) in versions.difference(&before) {
            let _ = problems.send(Input::AgentChanged(agent.clone()));
        }
        let times = read_times(&config, ocf_root);
        if last.as_ref().is_none_or(|(before, old)| !Arc::ptr_eq(before, &config) || *old != times) {
            found = find_problems(&config.resources, ocf_root, programs);
            let wrong = wrong_units(&config.resources, programs).into_iter();
            found.extend(wrong.map(|(resource, why)| HostProblem { resource, kind: HostFault::WrongUnit(why) }));
            // An engine can store its images in another directory, so that nothing shows when a missing one arrives.
            // Nor does anything show when a program responds again.
            let may_end = |kind: &_| matches!(kind, HostFault::MissingImage { .. } | HostFault::Hangs(_));
            let is_known = !found.iter().any(|it| may_end(&it.kind));
            last = is_known.then_some((Arc::clone(&config), times));
        }
        let units = active_units(&config, Path::new(ACTIVE_UNITS)).chain(bus_problems(&config));
        let _ = problems.send(Input::HostProblems(found.iter().cloned().chain(units).collect()));
    }
}

/// Returns the installed OCF agents, each with the inode and change time of its file. Package managers set the
/// modification time to that of the package.
fn agent_versions(config: &Config, ocf_root: &Path) -> BTreeSet<(AgentRef, (u64, i64, i64))> {
    let agents: BTreeSet<_> = config.resources.values().filter(|it| matches!(it, AgentRef::Ocf { .. })).collect();
    let version = |agent: &AgentRef| {
        let file = fs::metadata(files(agent, ocf_root).first()?).ok()?;
        Some((agent.clone(), (file.ino(), file.ctime(), file.ctime_nsec())))
    };
    agents.into_iter().filter_map(version).collect()
}

/// Returns the systemd units among these agents.
fn units(agents: &Agents) -> impl Iterator<Item = (&ResourceId, &str)> {
    agents.iter().filter_map(|(resource, agent)| match agent {
        AgentRef::Service(Service::Unit(unit)) => Some((resource, unit.as_str())),
        _ => None,
    })
}

fn wrong_units(agents: &Agents, programs: &Programs) -> Vec<(ResourceId, String)> {
    resource_agents_io::wrong_units(agents, |words| programs.run("systemctl", words).stdout)
}

/// Returns a problem for each unit if nothing listens on the message bus.
fn bus_problems(config: &Config) -> impl Iterator<Item = HostProblem> {
    let is_missing = Path::new(SYSTEMD).exists() && UnixStream::connect(MESSAGE_BUS).is_err();
    let problem =
        |(resource, _): (&ResourceId, _)| HostProblem { resource: resource.clone(), kind: HostFault::NoMessageBus };
    units(&config.resources).filter(move |_| is_missing).map(problem)
}

/// Returns the units of the cluster file that are active.
fn active_units(config: &Config, directory: &Path) -> impl Iterator<Item = HostProblem> {
    units(&config.resources).filter_map(move |(resource, name)| {
        let unit = real_unit_name(name);
        let is_active = directory.join(format!("invocation:{unit}")).is_symlink();
        is_active.then(|| HostProblem { resource: resource.clone(), kind: HostFault::ActiveUnit(unit) })
    })
}

/// Returns the times of all directories whose content matters for these resources.
fn read_times(config: &Config, ocf_root: &Path) -> Vec<Option<SystemTime>> {
    let mut directories: Vec<PathBuf> = Vec::new();
    let agents = || config.resources.values();
    if units(&config.resources).next().is_some() {
        directories.extend(UNIT_DIRECTORIES.map(PathBuf::from));
    }
    if agents().any(|agent| matches!(agent, AgentRef::Service(Service::Container(_)))) {
        directories.extend(with_subdirectories(&IMAGE_DIRECTORIES));
        directories.extend(PODMAN_PLUGINS.map(PathBuf::from));
    }
    directories
        .extend(agents().flat_map(|agent| files(agent, ocf_root)).filter_map(|it| Some(it.parent()?.to_owned())));
    directories.sort();
    directories.dedup();
    modification_times(&directories)
}

pub fn with_subdirectories(parents: &[&str]) -> Vec<PathBuf> {
    let inside = parents.iter().flat_map(|parent| fs::read_dir(parent).into_iter().flatten().flatten());
    let inside = inside.filter(|it| it.file_type().is_ok_and(|kind| kind.is_dir())).map(|it| it.path());
    parents.iter().map(PathBuf::from).chain(inside).collect()
}

pub fn modification_times(directories: &[PathBuf]) -> Vec<Option<SystemTime>> {
    directories.iter().map(|directory| fs::metadata(directory).and_then(|it| it.modified()).ok()).collect()
}

/// Returns the files that must exist for this agent.
fn files(agent: &AgentRef, ocf_root: &Path) -> Vec<PathBuf> {
    match agent {
        AgentRef::Ocf { provider, kind } => Vec::from_iter(resource_agents::ocf::script_path(ocf_root, provider, kind)),
        AgentRef::Command(lines) => {
            [&lines.start, &lines.stop, &lines.check].into_iter().filter_map(|line| program(line)).collect()
        }
        AgentRef::Service(Service::Program(it)) => {
            [Some(&it.run), it.check.as_ref()].into_iter().flatten().filter_map(|line| program(line)).collect()
        }
        AgentRef::Service(Service::Container(it)) => it.env_files.iter().map(PathBuf::from).collect(),
        AgentRef::Service(_) | AgentRef::Fencing(_) | AgentRef::Other { .. } => Vec::new(),
    }
}

fn program(line: &str) -> Option<PathBuf> {
    packaged_program(line).map(Path::to_owned)
}

fn find_problems(agents: &Agents, ocf_root: &Path, programs: &Programs) -> Vec<HostProblem> {
    let mut problems: Vec<HostProblem> = Vec::new();
    let names = Vec::from_iter(units(agents).map(|(resource, unit)| (real_unit_name(unit), resource)));
    let units: BTreeMap<&str, &ResourceId> = names.iter().map(|(unit, resource)| (&**unit, *resource)).collect();
    let resolver = LazyCell::new(|| programs.find_missing_resolver());
    for (resource, agent) in agents {
        // A link may lead to a disk that the cluster mounts.
        let missing = files(agent, ocf_root).into_iter().find(|file| !file.exists() && !file.is_symlink());
        let kind = missing.map(|file| HostFault::MissingFile(file.display().to_string()));
        let kind = kind.or_else(|| match agent {
            AgentRef::Service(Service::Container(container)) => {
                let hangs = HostFault::Hangs(container.engine.as_str().to_owned());
                // An engine that hangs is started only once.
                let needs_resolver = container.network.is_some() && container.engine == Engine::Podman;
                match problems.iter().any(|it| it.kind == hangs) {
                    true => Some(hangs),
                    false => programs.find_image(container).or_else(|| needs_resolver.then(|| resolver.clone())?),
                }
            }
            _ => None,
        });
        problems.extend(kind.map(|kind| HostProblem { resource: resource.clone(), kind }));
    }
    if !units.is_empty() {
        let show = ["show", "--property=LoadState", "--"];
        let shown = programs.run("systemctl", show.into_iter().chain(units.keys().copied()));
        problems.extend(match shown.exit {
            Exit::TimedOut => {
                let kind = HostFault::Hangs("systemctl".to_owned());
                units.into_values().map(|it| HostProblem { resource: it.clone(), kind: kind.clone() }).collect()
            }
            // Without systemd, the probes of the resources fail.
            _ => unit_problems(&units, &shown.stdout),
        });
    }
    problems
}

/// Finds the problems of units in the output of `systemctl show`: a paragraph for each unit, in the same order.
fn unit_problems(units: &BTreeMap<&str, &ResourceId>, shown: &str) -> Vec<HostProblem> {
    let problem = |((unit, resource), state): ((&&str, &&ResourceId), &str)| {
        let has = |line: &str| state.lines().any(|it| it == line);
        let unit = (*unit).to_owned();
        let kind = if has("LoadState=not-found") && !Path::new(UNIT_DIRECTORIES[0]).join(&unit).is_symlink() {
            HostFault::MissingUnit(unit)
        } else if has("LoadState=masked") {
            HostFault::MaskedUnit(unit)
        } else {
            return None;
        };
        Some(HostProblem { resource: (*resource).clone(), kind })
    };
    units.iter().zip(shown.split("\n\n")).filter_map(problem).collect()
}

/// Starts the programs that describe this host. Each of them may hang.
pub struct Programs {
    runtime: Runtime,
    search: Vec<PathBuf>,
    timeout: Duration,
}

impl Programs {
    pub fn new(search: Vec<PathBuf>, timeout: Duration) -> Result<Programs> {
        let runtime = Builder::new_current_thread().enable_all().build().context("cannot start the host checks")?;
        Ok(Programs { runtime, search, timeout })
    }

    pub fn run<'a>(&self, program: &str, args: impl IntoIterator<Item = &'a str>) -> InvocationResult {
        let args = args.into_iter().map(str::to_owned).collect();
        let invocation = Invocation { search: self.search.clone(), ..Invocation::new(program, args, self.timeout) };
        self.runtime.block_on(resource_agents_io::run(invocation, &RunnerOptions::default()))
    }

    /// Returns the program that podman lacks to resolve the names of containers. Without it, they start all the same.
    fn find_missing_resolver(&self) -> Option<HostFault> {
        let (program, package) = match self.run("podman", ["info", "--format={{.Host.NetworkBackend}}"]).stdout.trim() {
            "netavark" => ("aardvark-dns", "aardvark-dns"),
            "cni" => ("dnsname", "the CNI plugin dnsname"),
            _ => return None,
        };
        let is_installed = PODMAN_PLUGINS.iter().any(|it| Path::new(it).join(program).exists());
        (!is_installed).then(|| HostFault::MissingFile(format!("{package}, which resolves the names of containers,")))
    }

    /// Returns the problem of a container's image, if there is one.
    fn find_image(&self, container: &Container) -> Option<HostFault> {
        let engine = container.engine.as_str();
        let finished = self.run(engine, ["image", "inspect", "--format=x", "--", &container.image]);
        match finished.exit {
            _ if lacks_image(&finished) => {
                let command = resource_agents_io::image_command(container);
                Some(HostFault::MissingImage { image: container.image.clone(), command })
            }
            Exit::TimedOut => Some(HostFault::Hangs(engine.to_owned())),
            Exit::NotStarted(StartError::Missing(_)) => Some(HostFault::MissingFile(engine.to_owned())),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt;

    fn id(name: &str) -> ResourceId {
        ResourceId::new(name).expect("a valid name")
    }

    #[test]
    fn units_that_are_missing_or_masked_are_problems() {
        let names = ["db", "shop", "site", "web"].map(id);
        let units = ["a.service", "b.service", "c.service", "d.service"].into_iter().zip(&names).collect();
        let shown = "LoadState=loaded\n\nLoadState=masked\n\nLoadState=loaded\n\nLoadState=not-found\n";
        let found = unit_problems(&units, shown).into_iter().map(|it| (it.resource.to_string(), it.kind));
        assert_eq!(
            found.collect::<Vec<_>>(),
            [
                ("shop".to_owned(), HostFault::MaskedUnit("b.service".to_owned())),
                ("web".to_owned(), HostFault::MissingUnit("d.service".to_owned())),
            ]
        );
    }

    #[test]
    fn programs_outside_of_packages_are_not_expected() {
        for (line, file) in [
            ("exec /usr/bin/redis-server --port 1", Some("/usr/bin/redis-server")),
            ("/srv/db/start", None),
            ("cd /usr/share && exec ./start", None),
            ("/usr/bin/$NAME", None),
            ("", None),
        ] {
            assert_eq!(program(line), file.map(PathBuf::from), "{line}");
        }
    }

    #[test]
    fn an_agent_that_disappears_is_noticed() {
        let root = std::env::temp_dir().join(format!("paceline-host-checks-{}", std::process::id()));
        let agent = root.join("resource.d/heartbeat/db");
        fs::create_dir_all(agent.parent().unwrap()).unwrap();
        fs::write(&agent, "").unwrap();
        let text = "[cluster]\nname = \"a\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n\
                    [resources.db]\nagent = \"ocf:heartbeat:db\"\n";
        let config = config::parse(text).config.expect("a valid file");
        let before = read_times(&config, &root);
        let programs = Programs::new(Vec::new(), PROGRAM_TIMEOUT).unwrap();
        assert_eq!(find_problems(&config.resources, &root, &programs), []);
        fs::remove_file(&agent).unwrap();
        assert_ne!(read_times(&config, &root), before);
        let found = find_problems(&config.resources, &root, &programs);
        assert!(matches!(&found[..], [HostProblem { kind: HostFault::MissingFile(_), .. }]));
        fs::remove_dir_all(&root).unwrap();
    }

    #[test]
    fn programs_that_hang_are_reported() {
        let root = std::env::temp_dir().join(format!("paceline-hanging-programs-{}", std::process::id()));
        fs::create_dir_all(&root).unwrap();
        for name in ["podman", "systemctl"] {
            fs::write(root.join(name), "#!/bin/sh\nsleep 30\n").unwrap();
            fs::set_permissions(root.join(name), fs::Permissions::from_mode(0o755)).unwrap();
        }
        let text = "[cluster]\nname = \"a\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n[resources.db]\nimage = \"db:1\"\n\
                    [resources.shop]\nimage = \"shop:1\"\n[resources.web]\nagent = \"systemd:web\"\n";
        let config = config::parse(text).config.expect("a valid file");
        let programs = Programs::new(vec![root.clone()], Duration::from_millis(300)).unwrap();
        let began = Instant::now();
        let found = find_problems(&config.resources, &root, &programs);
        let found: Vec<_> = found.into_iter().map(|it| (it.resource.to_string(), it.kind)).collect();
        let hangs = |resource: &str, program: &str| (resource.to_owned(), HostFault::Hangs(program.to_owned()));
        assert_eq!(found, [hangs("db", "podman"), hangs("shop", "podman"), hangs("web", "systemctl")]);
        assert!(began.elapsed() < Duration::from_secs(10), "{:?}", began.elapsed());
        fs::remove_dir_all(&root).unwrap();
    }

    #[test]
    fn active_units_are_found() {
        let root = std::env::temp_dir().join(format!("paceline-active-units-{}", std::process::id()));
        fs::create_dir_all(&root).unwrap();
        std::os::unix::fs::symlink("0123", root.join("invocation:web.service")).unwrap();
        let text = "[cluster]\nname = \"a\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n\
                    [resources.db]\nagent = \"systemd:db\"\n[resources.web]\nagent = \"systemd:web\"\n";
        let config = config::parse(text).config.expect("a valid file");
        let unit = HostFault::ActiveUnit("web.service".to_owned());
        assert_eq!(active_units(&config, &root).collect::<Vec<_>>(), [HostProblem { resource: id("web"), kind: unit }]);
        fs::remove_dir_all(&root).unwrap();
    }
}
