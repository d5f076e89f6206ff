//! Test hosts with their own network, PID and mount namespaces, on a switch that can simulate failures.

use super::programs::{self, output, run};
use super::sandbox::NO_OBSERVATION;
use super::systemd_host::{SystemdHost, command_inside, first_process, run_inside};
use super::{fence, init};
use nix::errno::Errno;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use test_network::Network;

/// Names of the hosts in every test.
pub const NODES: [&str; 3] = ["alpha", "beta", "gamma"];

/// Name of a fourth host, which exists if the cluster file has this node, with the address 10.77.0.5.
pub const FAR: &str = "far";

/// Network namespaces on the switch, in the order of their addresses.
const PLUGGED: [&str; 5] = ["alpha", "beta", "gamma", "client", FAR];

/// Power switch of the hosts for a cluster file. `@DIRECTORY@` stands for the directory of the hosts.
const POWER_SWITCH: &str = r#"[fencing.switch]
agent = "fence_hosts"
nodes = ["alpha", "beta", "gamma"]
params = { directory = "@DIRECTORY@" }

[properties]
fencing-action = "off"
unstable-node-delay = "0s"
"#;

/// Address that the cluster manages.
pub const SERVICE: &str = "10.77.0.50";

/// Function that adds files to a host before it boots. The second argument is the directory of the hosts.
pub type WriteFiles = fn(&SystemdHost, &str) -> Result<(), String>;

/// Three hosts and a client on a switch. Dropping the value removes everything.
pub struct Hosts {
    /// State, keys and logs of the hosts.
    pub directory: PathBuf,
    network: Network,
    names: Vec<&'static str>,
    /// Hosts that run only a script.
    light: Vec<String>,
    /// Threads that wait for the end of a host.
    supervisors: BTreeMap<String, JoinHandle<()>>,
    /// Hosts that run systemd.
    machines: BTreeMap<&'static str, SystemdHost>,
}

fn namespace(prefix: &str, name: &str) -> String {
    format!("{prefix}-{name}")
}

fn address(host: &str) -> String {
    format!("10.77.0.{}", PLUGGED.iter().position(|name| *name == host).map_or(0, |at| at + 1))
}

/// Returns `true` if a process in a host's network belongs to the host. Processes that only watch from outside have a
/// single PID, those of a host have another one in its PID namespace.
fn belongs_to_host(pid: &str) -> bool {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
    status.lines().any(|line| line.starts_with("NSpid:") && line.split_whitespace().count() > 2)
}

/// Returns the processes of a host, given the name of its network namespace.
fn processes(host: &str) -> Result<Vec<String>, String> {
    let all = run("ip", &["netns", "pids", host])?;
    Ok(all.split_whitespace().filter(|pid| belongs_to_host(pid)).map(str::to_owned).collect())
}

/// Returns `true` if a process has not ended. A process leaves its network namespace before it releases file locks.
fn is_alive(pid: &String) -> bool {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
    status.lines().any(|line| line.starts_with("State:") && !line.contains("zombie") && !line.contains("dead"))
}

/// Locks the power switch of a host until the result is dropped. Fence agents use it from other processes.
fn lock_power(directory: &Path, node: &str) -> Result<fs::File, String> {
    let file = fs::File::create(directory.join(format!("{node}.lock")));
    file.and_then(|it| it.lock().map(|()| it)).map_err(|e| format!("cannot lock the power switch of {node}: {e}"))
}

/// Cuts a host's power: disconnects it, so that no last message gets out, and then kills all its processes.
pub fn power_off(directory: &Path, node: &str) -> Result<(), String> {
    let read = |name: &str| {
        fs::read_to_string(directory.join(name)).map(|t| t.trim().to_owned()).map_err(|e| format!("{name}: {e}"))
    };
    let _lock = lock_power(directory, node)?;
    let prefix = read("prefix")?;
    let switch = namespace(&prefix, "sw");
    run("ip", &["-n", &switch, "link", "set", &namespace(&prefix, node), "down"])?;
    let host = namespace(&prefix, node);
    let supervisor = read(&format!("{node}.pid"))?;
    let (mut before, began) = (processes(&host)?, Instant::now());
    // A host that was just switched on has no process yet. It must not boot after the power cut.
    while before.is_empty() && is_alive(&supervisor) && began.elapsed() < Duration::from_secs(5) {
        std::thread::sleep(Duration::from_millis(10));
        before = processes(&host)?;
    }
    let path = format!("/proc/{supervisor}/task/{supervisor}/children");
    let children = fs::read_to_string(path).unwrap_or_default();
    for child in children.split_whitespace() {
        // The process may have ended already. The result is checked below.
        let _ = run("kill", &["-KILL", child]);
    }
    let deadline = Instant::now() + Duration::from_secs(5);
    loop {
        let mut alive = processes(&host)?;
        alive.extend(before.iter().filter(|pid| is_alive(pid)).cloned());
        if alive.is_empty() {
            break;
        }
        if Instant::now() > deadline {
            return Err(format!("processes still exist: {}", alive.join(" ")));
        }
        std::thread::sleep(Duration::from_millis(1));
    }
    // The kernel would still reply for the addresses of the host.
    run("ip", &["-n", &host, "addr", "flush", "scope", "global"])?;
    run("ip", &["-n", &host, "addr", "flush", "dev", "eth0"]).map(drop)
}

impl Hosts {
    /// Builds the switch, the client and the hosts, and starts the daemons.
    pub fn start_with_switch(test: &str, cluster_rest: &str) -> Result<Hosts, String> {
        Hosts::with_files(test, cluster_rest, &[], &[])
    }

    /// Like [`Hosts::start_with_switch`], with additional programs in `/usr/sbin` (name and script; `@DIRECTORY@`
    /// stands for the directory of the hosts) and separate directories in `/var/lib`.
    pub fn with_files(
        test: &str,
        cluster_rest: &str,
        programs: &[(&str, &str)],
        disks: &[&str],
    ) -> Result<Hosts, String> {
        Hosts::build(test, &format!("{POWER_SWITCH}\n{cluster_rest}"), &[], programs, disks)
    }

    /// Builds hosts with systemd, which starts the daemon. `furnish` adds files to each host.
    pub fn with_systemd(
        test: &str,
        cluster_rest: &str,
        furnish: impl Fn(&mut SystemdHost) -> Result<(), String>,
    ) -> Result<Hosts, String> {
        let mut hosts = Hosts::build_network(test, &format!("{POWER_SWITCH}\n{cluster_rest}"), &[])?;
        let directory = hosts.directory.display().to_string();
        for node in hosts.names.clone() {
            let mut machine = hosts.create_machine(node, "")?;
            if super::debian_13::root().is_some() {
                machine.share(&programs::directory(), &programs::directory());
            }
            machine.install_daemon()?;
            let settings = format!("{directory}/bundle/{node}/local.toml");
            let start = format!("[Service]\nExecStart=\nExecStart=/usr/sbin/pacelined --config {settings}\n");
            machine.write("etc/systemd/system/pacelined.service.d/files.conf", &start)?;
            machine.start_at_boot("pacelined.service")?;
            furnish(&mut machine)?;
            hosts.machines.insert(node, machine);
        }
        for node in hosts.names.clone() {
            hosts.start(node)?;
        }
        Ok(hosts)
    }

    /// Builds hosts with systemd and only the paceline package. `write_files` adds files to each host and gets the
    /// directory of the hosts.
    pub fn with_package(test: &str, write_files: WriteFiles) -> Result<Hosts, String> {
        let mut hosts = Hosts::build_network(test, POWER_SWITCH, &[])?;
        let programs = programs::directory().display().to_string();
        let package = hosts.directory.join("package").display().to_string();
        output(Command::new(programs::xtask()).args(["package", "--programs", &programs, "--out", &package]))?;
        for node in NODES {
            hosts.start_new(node, write_files)?;
        }
        for node in NODES {
            hosts.install_package(node)?;
        }
        Ok(hosts)
    }

    /// Creates the disk of a host with systemd. `routes` has further settings for its network manager.
    fn create_machine(&self, node: &str, routes: &str) -> Result<SystemdHost, String> {
        let network = format!("--network-namespace-path=/run/netns/{}", self.network.namespace(node));
        let mut machine = SystemdHost::new(self.directory.join("machines").join(node), node, &network)?;
        machine.manage_network(&format!("Address={}/24\n{routes}", address(node)))?;
        // The power switch, and the node's files.
        machine.share(&self.directory, &self.directory);
        Ok(machine)
    }

    /// Starts a host with systemd and an empty disk.
    fn start_new(&mut self, node: &'static str, write_files: WriteFiles) -> Result<(), String> {
        let machine = self.create_machine(node, "Gateway=10.77.0.254")?;
        machine.write("etc/hostname", node)?;
        // Installing the package would update the database of manual pages for several seconds.
        machine.remove("var/lib/man-db/auto-update")?;
        write_files(&machine, &self.directory.display().to_string())?;
        self.machines.insert(node, machine);
        self.start(node)
    }

    /// Waits until a host has booted, and installs the package.
    fn install_package(&self, node: &str) -> Result<(), String> {
        let began = Instant::now();
        while let Err(error) = self.run(node, &["systemctl", "is-active", "bus.target"]) {
            if began.elapsed() > Duration::from_secs(30) {
                return Err(format!("{node} does not boot: {error}"));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        let package = self.directory.join("package").display().to_string();
        self.run(node, &["sh", "-c", &format!("dpkg --install {package}/paceline_*.deb")]).map(drop)
    }

    /// Replaces a host that is off with a new one, which has the same address, and installs the package.
    pub fn replace(&mut self, node: &'static str, write_files: WriteFiles) -> Result<(), String> {
        if let Some(supervisor) = self.supervisors.remove(node) {
            // The thread ends with its host.
            let _ = supervisor.join();
        }
        // Deletes the disk.
        self.machines.remove(node);
        self.connect(node)?;
        self.start_new(node, write_files)?;
        self.install_package(node)
    }

    /// Builds hosts with the test's own fence agents (name and script) and devices, and without the power switch.
    pub fn with(test: &str, agents: &[(&str, &str)], cluster_rest: &str) -> Result<Hosts, String> {
        Hosts::build(test, cluster_rest, agents, &[], &[])
    }

    fn build(
        test: &str,
        cluster_rest: &str,
        agents: &[(&str, &str)],
        programs: &[(&str, &str)],
        disks: &[&str],
    ) -> Result<Hosts, String> {
        let mut hosts = Hosts::build_network(test, cluster_rest, agents)?;
        hosts.write_files(programs, disks).map_err(|error| format!("cannot prepare the hosts: {error}"))?;
        for node in NODES {
            hosts.start(node)?;
        }
        Ok(hosts)
    }

    /// Builds the switch, the hosts' keys and their agents, but does not start the hosts.
    fn build_network(test: &str, cluster_rest: &str, agents: &[(&str, &str)]) -> Result<Hosts, String> {
        let network = Network::without_hosts(1)?;
        let directory = std::env::temp_dir().join(format!("paceline-e2e-{test}-{}", std::process::id()));
        // An earlier run with the same process ID may have left files.
        let _ = fs::remove_dir_all(&directory);
        fs::create_dir_all(directory.join("agents")).map_err(|e| e.to_string())?;
        fs::write(directory.join("prefix"), &network.prefix).map_err(|e| e.to_string())?;
        let has_far = cluster_rest.contains(&format!("[nodes.{FAR}]"));
        let names = NODES.into_iter().chain(has_far.then_some(FAR)).collect();
        let mut hosts = Hosts {
            directory,
            network,
            names,
            light: Vec::new(),
            supervisors: BTreeMap::new(),
            machines: BTreeMap::new(),
        };
        for (name, script) in agents {
            let agent = hosts.directory.join("agents").join(name);
            fs::write(&agent, hosts.fill_directory(script)).map_err(|e| e.to_string())?;
            fs::set_permissions(&agent, fs::Permissions::from_mode(0o755)).map_err(|e| e.to_string())?;
        }
        for name in hosts.names.clone().into_iter().chain(["client"]) {
            hosts.network.add_host(name)?;
            hosts.connect(name)?;
        }
        hosts.install(cluster_rest)?;
        fence::serve(&hosts.directory)?;
        Ok(hosts)
    }

    fn write_files(&self, programs: &[(&str, &str)], disks: &[&str]) -> std::io::Result<()> {
        if programs.is_empty() && disks.is_empty() {
            return Ok(());
        }
        for node in NODES {
            let sbin = self.files_directory(node).join("sbin");
            fs::create_dir_all(&sbin)?;
            for (name, script) in programs {
                let path = sbin.join(name);
                fs::write(&path, script.replace("@DIRECTORY@", &self.directory.to_string_lossy()))?;
                fs::set_permissions(&path, fs::Permissions::from_mode(0o755))?;
            }
            for disk in disks {
                fs::create_dir_all(self.data_directory(node, disk))?;
            }
        }
        Ok(())
    }

    fn files_directory(&self, node: &str) -> PathBuf {
        self.directory.join("furniture").join(node)
    }

    /// Returns the directory that a host has at `/var/lib/NAME`, if it was built with one.
    pub fn data_directory(&self, node: &str, name: &str) -> PathBuf {
        self.files_directory(node).join("lib").join(name)
    }

    /// Replaces `@DIRECTORY@` in a text with the directory of the hosts.
    fn fill_directory(&self, text: &str) -> String {
        text.replace("@DIRECTORY@", &self.directory.display().to_string())
    }

    /// Adds a host without systemd that runs a shell script, with its own `/run`. It has power until it is cut.
    pub fn add_light_host(&mut self, name: &str, address: &str, script: &str) -> Result<(), String> {
        self.light.push(name.to_owned());
        self.network.add_host(name)?;
        self.network.connect(name, 0, address)?;
        let host = self.network.namespace(name);
        let log = fs::File::create(self.directory.join(format!("{name}.log"))).map_err(|e| e.to_string())?;
        let child = Command::new("nsenter")
            .arg(format!("--net=/run/netns/{host}"))
            .args(["unshare", "--pid", "--mount", "--ipc", "--fork", "--kill-child", "--mount-proc", "sh", "-ec"])
            .arg(format!("mount -t tmpfs none /run; {}", self.fill_directory(script)))
            .stdin(Stdio::null())
            .stdout(log.try_clone().map_err(|e| e.to_string())?)
            .stderr(log)
            .spawn();
        self.supervise(name, child.map_err(|e| format!("cannot start host {name}: {e}"))?)
    }

    /// Returns the processes of a host.
    pub fn processes(&self, node: &str) -> Result<Vec<String>, String> {
        processes(&self.network.namespace(node))
    }

    fn install(&self, cluster_rest: &str) -> Result<(), String> {
        let me = std::env::current_exe().map_err(|e| e.to_string())?;
        std::os::unix::fs::symlink(me, self.directory.join("agents/fence_hosts")).map_err(|e| e.to_string())?;
        let nodes: String = NODES
            .iter()
            .enumerate()
            .map(|(number, node)| format!("[nodes.{node}]\naddresses = [\"10.77.0.{}\"]\n\n", number + 1))
            .collect();
        let file = self.directory.join("cluster.toml");
        let text = format!("{NO_OBSERVATION}[cluster]\nname = \"e2e\"\n{nodes}{}", self.fill_directory(cluster_rest));
        fs::write(&file, text).map_err(|e| e.to_string())?;
        let bundle = self.directory.join("bundle");
        let paceline = programs::directory().join("paceline");
        output(Command::new(paceline).args(["cluster", "init"]).arg(&file).arg("--out").arg(&bundle))?;
        let homes = fs::read_dir(&bundle).map_err(|e| e.to_string())?.flatten().map(|entry| entry.path());
        for home in homes.filter(|home| home.join("local.toml").exists()) {
            let node = home.file_name().unwrap_or_default().display();
            let local = format!(
                "node = \"{node}\"\nstate-directory = \"state\"\ncontrol-socket = \"control.sock\"\n\
                 fence-agent-directories = [{:?}]\n{}",
                self.directory.join("agents").display().to_string(),
                if cluster_rest.contains(".dog") { "simulated-watchdog = true\n" } else { "" }
            );
            fs::write(home.join("local.toml"), local).map_err(|e| e.to_string())?;
        }
        Ok(())
    }

    fn start(&mut self, node: &str) -> Result<(), String> {
        let child = match self.machines.get(node) {
            Some(machine) => {
                // The network manager adds the address.
                self.network.ip(node, "addr flush dev eth0")?;
                machine.boot()?
            }
            None => self.start_daemon(node)?,
        };
        self.supervise(node, child)
    }

    fn supervise(&mut self, node: &str, mut child: Child) -> Result<(), String> {
        fs::write(self.directory.join(format!("{node}.pid")), child.id().to_string()).map_err(|e| e.to_string())?;
        // Reaps the process at once, so that a dead host leaves no zombie.
        let supervisor = std::thread::spawn(move || {
            let _ = child.wait();
        });
        self.supervisors.insert(node.to_owned(), supervisor);
        Ok(())
    }

    /// Starts a host that runs only the daemon.
    fn start_daemon(&self, node: &str) -> Result<Child, String> {
        let log = fs::File::create(self.directory.join(format!("{node}.log"))).map_err(|e| e.to_string())?;
        let errors = log.try_clone().map_err(|e| e.to_string())?;
        let me = std::env::current_exe().map_err(|e| e.to_string())?;
        let furniture = Some(self.files_directory(node)).filter(|path| path.exists());
        Command::new("nsenter")
            .envs(furniture.map(|path| (init::HOST_FILES, path)))
            .arg(format!("--net=/run/netns/{}", self.network.namespace(node)))
            .args(["unshare", "--pid", "--mount", "--fork", "--kill-child", "--mount-proc", "--"])
            .arg(me)
            .arg("host-init")
            .arg(programs::directory().join("pacelined"))
            .arg("--config")
            .arg(self.directory.join("bundle").join(node).join("local.toml"))
            .stdin(Stdio::null())
            .stdout(log)
            .stderr(errors)
            .spawn()
            .map_err(|e| format!("cannot start host {node}: {e}"))
    }

    fn supervisor(&self, node: &str) -> Result<u32, String> {
        let written = fs::read_to_string(self.directory.join(format!("{node}.pid"))).unwrap_or_default();
        written.trim().parse().map_err(|_| format!("{node} was never started"))
    }

    /// Returns `true` if a host runs. A process that hangs in the kernel can delay the end of a host. Its first process
    /// then still exists, but with an empty command line.
    pub fn is_on(&self, node: &str) -> bool {
        let first = self.supervisor(node).ok().and_then(first_process);
        first.is_some_and(|first| fs::read(format!("/proc/{first}/cmdline")).is_ok_and(|words| !words.is_empty()))
    }

    /// Runs a command inside a host with systemd.
    pub fn run(&self, node: &str, command: &[&str]) -> Result<String, String> {
        run_inside(self.supervisor(node)?, command)
    }

    /// Returns a command that runs inside a host with systemd.
    pub fn command(&self, node: &str, command: &[&str]) -> Result<Command, String> {
        command_inside(self.supervisor(node)?, command)
    }

    /// Returns the root directory of a host with systemd, as seen from outside.
    pub fn root_of(&self, node: &str) -> Result<PathBuf, String> {
        let first = first_process(self.supervisor(node)?).ok_or_else(|| format!("{node} is off"))?;
        Ok(Path::new("/proc").join(first).join("root"))
    }

    /// Runs a `paceline` command against a node.
    pub fn paceline(&self, node: &str, arguments: &[&str]) -> Result<String, String> {
        let socket = self.directory.join("bundle").join(node).join("control.sock");
        output(
            Command::new(programs::directory().join("paceline"))
                .args(arguments)
                .env("PACELINE_SOCKET", socket)
                .env("NO_COLOR", "1"),
        )
    }

    /// Waits until `node` reports that `online` nodes are online and the cluster is idle.
    pub fn wait_until_idle(&self, node: &str, online: usize) -> Result<(), String> {
        let deadline = Instant::now() + Duration::from_secs(60);
        let mut last = String::new();
        while Instant::now() < deadline {
            match self.paceline(node, &["status", "--json"]) {
                Ok(text) => {
                    let value: serde_json::Value = serde_json::from_str(&text).map_err(|e| e.to_string())?;
                    let here = value["nodes"]
                        .as_array()
                        .map_or(0, |nodes| nodes.iter().filter(|n| n["state"] == "online").count());
                    if here == online && self.paceline(node, &["wait", "--timeout", "20s"]).is_ok() {
                        return Ok(());
                    }
                    last = text;
                }
                Err(error) => last = error,
            }
            // The daemon may not have created its socket yet, so `wait` cannot be used.
            std::thread::sleep(Duration::from_millis(50));
        }
        Err(format!("timed out waiting for an idle cluster; {node} reports: {last}\n{}", self.logs()))
    }

    /// Returns the hosts whose kernels have the managed address.
    pub fn address_holders(&self) -> Vec<&'static str> {
        let holds = |node: &str| {
            run("ip", &["-n", &self.network.namespace(node), "-o", "addr", "show", "dev", "eth0"])
                .is_ok_and(|text| text.contains(&format!(" {SERVICE}/")))
        };
        NODES.into_iter().filter(|node| holds(node)).collect()
    }

    /// Cuts a host's power.
    pub fn cut_power(&self, node: &str) -> Result<(), String> {
        power_off(&self.directory, node)
    }

    /// Stops all processes of a host, as if it hung.
    pub fn freeze(&self, node: &str) -> Result<(), String> {
        self.signal(node, Signal::SIGSTOP)
    }

    /// Resumes a host that hangs.
    pub fn resume(&self, node: &str) -> Result<(), String> {
        self.signal(node, Signal::SIGCONT)
    }

    /// Sends a signal to all processes of a host, except those that have ended.
    fn signal(&self, node: &str, signal: Signal) -> Result<(), String> {
        for pid in processes(&self.network.namespace(node))? {
            let pid = pid.parse().map(Pid::from_raw).map_err(|error| format!("{pid}: {error}"))?;
            match kill(pid, signal) {
                Ok(()) | Err(Errno::ESRCH) => {}
                Err(error) => return Err(format!("cannot send {signal} to {pid} of {node}: {error}")),
            }
        }
        Ok(())
    }

    /// Restores a host's power and boots it.
    pub fn boot(&mut self, node: &str) -> Result<(), String> {
        let _lock = lock_power(&self.directory, node)?;
        // A real host has this count of crashes in `/run`.
        let _ = fs::remove_file(self.directory.join("bundle").join(node).join("failed-lives"));
        self.connect(node)?;
        self.start(node)
    }

    /// Returns `true` if a host is off, and not about to boot.
    pub fn has_ended(&self, node: &str) -> bool {
        self.supervisors.get(node).is_some_and(JoinHandle::is_finished)
    }

    /// Boots a host again that has shut down for a reboot. Returns `false` if it still runs.
    pub fn finish_reboot(&mut self, node: &str) -> Result<bool, String> {
        let has_ended = self.has_ended(node);
        if has_ended {
            self.start(node)?;
        }
        Ok(has_ended)
    }

    /// Connects a host that was off to the network.
    fn connect(&self, node: &str) -> Result<(), String> {
        self.network.connect(node, 0, &address(node))
    }

    /// Drops every frame from and to a host.
    pub fn isolate(&self, node: &str) -> Result<(), String> {
        self.network.set_isolated(node, true)
    }

    /// Ends [`Hosts::isolate`].
    pub fn reconnect(&self, node: &str) -> Result<(), String> {
        self.network.set_isolated(node, false)
    }

    /// Returns the network namespace of a host, of the client (`client`) or of the switch (`sw`).
    pub fn network_of(&self, name: &str) -> String {
        self.network.namespace(name)
    }

    /// Returns the cluster status and the last lines of every host's log.
    pub fn logs(&self) -> String {
        let status =
            |node: &&str| self.paceline(node, &["status"]).or_else(|_| self.run(node, &["paceline", "status"]));
        let status = NODES.iter().find_map(|node| status(node).ok());
        let mut all = status.unwrap_or_default();
        for &node in &self.names {
            let text = if self.machines.contains_key(node) {
                self.run(node, &["journalctl", "--no-pager", "-t", "pacelined", "-n", "25"])
                    .unwrap_or_else(|error| error)
            } else {
                fs::read_to_string(self.directory.join(format!("{node}.log"))).unwrap_or_default()
            };
            let lines: Vec<&str> = text.lines().collect();
            let tail = &lines[lines.len().saturating_sub(25)..];
            all += &format!("--- {node}\n{}\n", tail.join("\n"));
        }
        all
    }
}

impl Drop for Hosts {
    fn drop(&mut self) {
        let names: Vec<&str> = self.names.iter().copied().chain(self.light.iter().map(String::as_str)).collect();
        for node in &names {
            // The host may be off already.
            let _ = power_off(&self.directory, node);
        }
        for supervisor in std::mem::take(&mut self.supervisors).into_values() {
            // The thread ends with its host.
            let _ = supervisor.join();
        }
        self.machines.clear();
        if !std::thread::panicking() {
            let _ = fs::remove_dir_all(&self.directory);
        }
    }
}
