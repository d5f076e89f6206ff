//! Tests the unit of the daemon, and managed units, with a real systemd.

use crate::harness::programs::{self, output, run};
use crate::harness::systemd_host::{self, SystemdHost, run_inside};
use std::fs;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

/// Files that the tests require.
pub const FILES: &[&str] = &[systemd_host::NSPAWN, "/usr/bin/python3"];

/// Timeout for each wait.
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);

/// Beginning of a cluster file with one node.
pub const ONE_NODE: &str =
    "[cluster]\nname = \"one\"\n[nodes.alpha]\naddresses = [\"127.0.0.1\"]\n[properties]\nfencing-enabled = false\n";

/// Service that takes longer to stop than the unit's `TimeoutStopSec` while `/run/long` exists.
const SLOW: &str = r#"
[resources.slow]
start = "touch /run/slow"
stop  = "test -e /run/long && sleep 5; rm -f /run/slow"
check = "test -e /run/slow"
"#;

/// Shorter timeouts for the unit, to save time.
const SHORTER: &str = "[Service]\nWatchdogSec=4s\nTimeoutStopSec=2s\n";

/// Stops one thread of a process, as if it hung, and exits when that thread ends.
const HANG: &str = r#"
import ctypes, os, sys
process, name = sys.argv[1:]
tasks = f"/proc/{process}/task"
thread = next(int(task) for task in os.listdir(tasks) if open(f"{tasks}/{task}/comm").read().strip() == name)
ptrace = ctypes.CDLL(None).ptrace
ptrace.argtypes = [ctypes.c_long] * 4
SEIZE, INTERRUPT, WALL = 0x4206, 0x4207, 0x40000000
assert ptrace(SEIZE, thread, 0, 0) == 0 and ptrace(INTERRUPT, thread, 0, 0) == 0
while os.WIFSTOPPED(os.waitpid(thread, WALL)[1]):
    pass
"#;

/// A host with systemd that runs one node.
pub struct Host {
    pub machine: SystemdHost,
    supervisor: Child,
}

impl Host {
    /// Boots a host with these resources, the unit of the daemon and these other units (name and text).
    fn boot(resources: &str, others: &[(&str, &str)]) -> Result<Host, String> {
        Host::furnished(|machine| {
            for (unit, text) in others {
                machine.write(&format!("etc/systemd/system/{unit}"), text)?;
            }
            install(machine, &format!("{ONE_NODE}{resources}"))
        })
    }

    /// Boots a host after `furnish` has written to its disk.
    pub fn furnished(furnish: impl Fn(&SystemdHost) -> Result<(), String>) -> Result<Host, String> {
        let directory = std::env::temp_dir().join(format!("paceline-e2e-systemd-{}", std::process::id()));
        let machine = SystemdHost::new(directory, "alpha", "--private-network")?;
        furnish(&machine)?;
        let supervisor = machine.boot()?;
        let host = Host { machine, supervisor };
        host.wait_for_bus()?;
        Ok(host)
    }

    fn wait_for_bus(&self) -> Result<(), String> {
        self.until("the system bus", || self.run(&["systemctl", "is-active", "dbus.service"]).is_ok()).map(drop)
    }

    /// Shuts the host down in order.
    pub fn power_off(&mut self) -> Result<(), String> {
        self.run(&["systemctl", "poweroff"])?;
        self.supervisor.wait().map(drop).map_err(|error| error.to_string())
    }

    pub fn run(&self, command: &[&str]) -> Result<String, String> {
        run_inside(self.supervisor.id(), command)
    }

    fn until(&self, what: &str, done: impl Fn() -> bool) -> Result<Duration, String> {
        let began = Instant::now();
        while !done() {
            if began.elapsed() > WAIT_TIMEOUT {
                let log = self.run(&["journalctl", "--no-pager", "-n", "40"]).unwrap_or_default();
                let console = fs::read_to_string(self.machine.console()).unwrap_or_default();
                return Err(format!("timed out waiting for {what}\n{console}\n{log}"));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        Ok(began.elapsed())
    }

    /// Returns a property of the daemon's unit.
    pub fn unit(&self, property: &str) -> Result<String, String> {
        self.property("pacelined", property)
    }

    pub fn property(&self, unit: &str, property: &str) -> Result<String, String> {
        let shown = self.run(&["systemctl", "show", "--value", "-p", property, unit])?;
        Ok(shown.trim().to_owned())
    }

    fn status(&self) -> Result<String, String> {
        let paceline = programs::directory().join("paceline").display().to_string();
        self.run(&[&paceline, "status"])
    }
}

/// Installs the daemon, its unit and the node's files where a package and an operator would.
fn install(machine: &SystemdHost, cluster: &str) -> Result<(), String> {
    machine.install_daemon()?;
    machine.write("etc/systemd/system/pacelined.service.d/shorter.conf", SHORTER)?;
    machine.write("etc/cluster.toml", cluster)?;
    let (file, bundle) = (machine.file("etc/cluster.toml"), machine.file("bundle"));
    let paceline = programs::directory().join("paceline");
    output(Command::new(paceline).args(["cluster", "init"]).arg(&file).arg("--out").arg(&bundle))?;
    fs::rename(bundle.join("alpha"), machine.file("etc/paceline")).map_err(|e| e.to_string())
}

/// The daemon replies as soon as systemd has started it, also after the sixth restart. A node that takes long to leave
/// is not killed, and a daemon that hangs is restarted.
pub fn unit() -> Result<(), String> {
    let host = Host::boot(SLOW, &[])?;
    let verified = host.run(&["systemd-analyze", "verify", "/etc/systemd/system/pacelined.service"])?;
    if !verified.is_empty() {
        return Err(format!("systemd reports errors in the unit: {verified}"));
    }
    host.run(&["systemctl", "start", "pacelined"])?;
    host.status().map_err(|e| format!("the started daemon does not reply: {e}"))?;
    for _ in 0..6 {
        host.run(&["systemctl", "restart", "pacelined"])?;
        host.status().map_err(|e| format!("the restarted daemon does not reply: {e}"))?;
    }
    host.until("a status line", || host.unit("StatusText").is_ok_and(|text| text.starts_with("member of alpha")))?;

    host.until("the slow service", || host.run(&["test", "-e", "/run/slow"]).is_ok())?;
    host.run(&["touch", "/run/long"])?;
    let began = Instant::now();
    host.run(&["systemctl", "stop", "pacelined"])?;
    let (took, result) = (began.elapsed(), host.unit("Result")?);
    println!("the daemon stopped within {} ms: {result}", took.as_millis());
    if result != "success" || took < Duration::from_secs(5) || host.run(&["test", "-e", "/run/slow"]).is_ok() {
        return Err(format!("the node did not leave cleanly: {result} after {} ms", took.as_millis()));
    }

    host.run(&["rm", "/run/long"])?;
    host.run(&["systemctl", "start", "pacelined"])?;
    for (restarts, thread) in [("1", "ring"), ("2", "pacelined")] {
        let began = Instant::now();
        host.run(&["python3", "-c", HANG, &host.unit("MainPID")?, thread])?;
        let restarted = || host.unit("NRestarts").is_ok_and(|count| count == restarts) && host.status().is_ok();
        host.until("the watchdog", restarted)?;
        println!("after its thread {thread} hung, the daemon replies again within {} ms", began.elapsed().as_millis());
    }
    Ok(())
}

/// Units whose state in systemd is easily misunderstood.
const UNITS: &[(&str, &str)] = &[
    ("web.service", "[Service]\nExecStart=/bin/sleep infinity\nRestart=always\n"),
    // With this, systemd loads the unit before the cluster changes it.
    ("bus.target.d/web.conf", "[Unit]\nAfter=web.service\n"),
    // The stopped unit leaves its process running. No second instance may start next to it.
    (
        "deaf.service",
        "[Service]\nExecStart=/bin/sh -c 'trap \"\" TERM; while :; do sleep 1; done'\n\
         TimeoutStopSec=1s\nSendSIGKILL=no\n",
    ),
    ("unmet.service", "[Unit]\nConditionPathExists=/no/such/file\n[Service]\nExecStart=/bin/sleep infinity\n"),
    ("lost.service", "[Service]\nExecStart=/no/such/program\n"),
    // The start never completes, and continues after systemd's job has timed out.
    (
        "stuck.service",
        "[Unit]\nJobTimeoutSec=1s\n[Service]\nType=notify\nTimeoutStartSec=infinity\nExecStart=/bin/sleep 123321\n",
    ),
    // The unit is enabled, although a managed unit should not be.
    ("eager.service", "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"),
    ("gone.service", "[Service]\nExecStart=/bin/sleep 321123\n"),
    ("once.service", "[Service]\nType=oneshot\nExecStart=/bin/true\n"),
];

const MANAGED: &str = r#"
[resources.site]
agent = "systemd:web"
[resources.deaf]
agent = "systemd:deaf.service"
[resources.unmet]
agent = "systemd:unmet"
[resources.lost]
agent = "systemd:lost"
[resources.once]
agent = "systemd:once"
[resources.closed]
agent = "systemd:closed"
[resources.twin]
agent = "systemd:www"
after = ["site"]
[resources.absent]
agent = "systemd:absent"
[resources.stuck]
agent = "systemd:stuck"
operations = [{ name = "start", timeout = "3s" }]
[resources.eager]
agent = "systemd:eager"
[resources.gone]
agent = "systemd:gone"
[resources.worker]
run = "exec sleep infinity"
"#;

/// Installs a package that stops a unit while its files are replaced. It fails if the cluster starts the unit
/// meanwhile, or does not show the update. `$0` is the path of `paceline`.
const PACKAGE_UPDATE: &str = r#"
mkdir -p /tmp/web/DEBIAN; cd /tmp/web/DEBIAN
printf 'Package: web\nVersion: 2\nArchitecture: all\nMaintainer: none\nDescription: none\n' >control
printf '#!/bin/sh\nsystemctl stop web\n' >preinst
printf '#!/bin/sh -e\nsleep 1\nif systemctl is-active web; then exit 1; fi\n' >postinst
echo "$0 status --json | grep -q 'dpkg updates packages'; systemctl start web" >>postinst
chmod 755 . preinst postinst
dpkg-deb --build /tmp/web /tmp/web.deb
dpkg --no-triggers --install /tmp/web.deb"#;

/// Units are started, monitored and stopped by their real state, not by the results of systemd's jobs. Restarts of
/// systemd and of the daemon do not stop them.
pub fn managed() -> Result<(), String> {
    let host = Host::boot(MANAGED, UNITS)?;
    host.run(&["ln", "-s", "web.service", "/etc/systemd/system/www.service"])?;
    host.run(&["systemctl", "mask", "closed"])?;
    host.run(&["systemctl", "enable", "eager"])?;
    host.run(&["systemctl", "start", "pacelined"])?;
    let paceline = programs::directory().join("paceline").display().to_string();
    let state = |name: &str| {
        let status = host.run(&[&paceline, "status", "--json"]).unwrap_or_default();
        let status: serde_json::Value = serde_json::from_str(&status).unwrap_or_default();
        let found = crate::harness::watch::resource(&status, name).clone();
        (found["state"].as_str().unwrap_or_default().to_owned(), found["note"].as_str().unwrap_or_default().to_owned())
    };
    for name in ["site", "deaf", "eager", "gone", "worker"] {
        host.until(name, || state(name).0 == "started")?;
    }
    let log = host.run(&["journalctl", "--no-pager", "-u", "pacelined"])?;
    let risks = || host.run(&[&paceline, "status", "--json"]).unwrap_or_default();
    let results = ["journalctl", "--no-pager", "-u", "pacelined", "PACELINE_EVENT=result", "PACELINE_SUBJECT=site"];
    let results = host.run(&results)?;
    if !results.contains("start site on") {
        return Err(format!("events are not found in the journal by their fields:\n{results}\n{log}"));
    }

    // systemd then reports that the unit does not exist, although the service runs.
    host.run(&["rm", "/etc/systemd/system/gone.service"])?;
    host.run(&["systemctl", "daemon-reload"])?;
    if host.run(&["pgrep", "-f", "sleep 321123"]).is_err() || state("gone").0 != "started" {
        return Err("a service without a unit file is not reported as started".to_owned());
    }
    host.run(&[&paceline, "resource", "disable", "gone"])?;
    host.until("the end of a service without a unit file", || host.run(&["pgrep", "-f", "sleep 321123"]).is_err())?;

    let is_stuck = || host.run(&["pgrep", "-f", "sleep 123321"]).is_ok();
    let of_stuck = ["journalctl", "--no-pager", "-u", "pacelined", "PACELINE_EVENT=result", "PACELINE_SUBJECT=stuck"];
    host.until("the end of a start that never completes", || {
        host.run(&of_stuck).is_ok_and(|results| results.contains("start stuck on alpha: timed out")) && !is_stuck()
    })?;
    for why in [
        "a condition of unmet.service is not met",
        "lost.service failed (exit-code)",
        "a oneshot service needs RemainAfterExit=yes",
        "closed.service is masked on this node",
        "resource site manages the same unit",
        "no unit absent.service",
    ] {
        host.until(why, || {
            let status = host.run(&[&paceline, "status", "--full"]).unwrap_or_default();
            status.split_whitespace().collect::<Vec<_>>().join(" ").contains(why)
        })?;
    }

    host.until("the reset of a failed unit", || host.property("lost", "ActiveState").is_ok_and(|it| it == "inactive"))?;
    if host.property("web", "Restart")? != "no" {
        return Err("systemd would restart the unit without the cluster".to_owned());
    }

    // systemd refuses the sixth start within ten seconds if the unit has stayed loaded.
    for _ in 0..6 {
        host.run(&[&paceline, "resource", "restart", "site"])?;
        host.run(&[&paceline, "wait"])?;
    }
    if state("site").0 != "started" {
        return Err(format!("after six restarts the web server is {:?}", state("site")));
    }

    let main = || host.property("web", "MainPID");
    let before = main()?;
    host.run(&["systemctl", "daemon-reexec"])?;
    host.run(&["systemctl", "restart", "dbus"])?;
    let daemon = host.unit("MainPID")?;
    host.run(&["kill", "-KILL", &daemon])?;
    host.until("the restart of the daemon", || host.unit("MainPID").is_ok_and(|pid| pid != daemon && pid != "0"))?;
    for name in ["site", "worker"] {
        host.until(name, || state(name).0 == "started")?;
    }
    if main()? != before {
        return Err("the web server was restarted although nothing happened to it".to_owned());
    }

    host.run(&["sh", "-ec", PACKAGE_UPDATE, &paceline])?;
    host.until("the end of the update", || state("site") == ("started".to_owned(), String::new()))?;

    let before = main()?;
    host.run(&["kill", "-KILL", &before])?;
    let took = host.until("another process", || main().is_ok_and(|pid| pid != before && pid != "0"))?;
    println!("a killed unit runs again within {} ms", took.as_millis());
    if host.property("web", "NRestarts")? != "0" {
        return Err("systemd restarted the unit without the cluster".to_owned());
    }

    host.run(&["systemctl", "stop", "dbus.socket", "dbus.service"])?;
    host.until("the risk of a missing message bus", || risks().contains("systemctl start dbus.socket"))?;
    host.run(&[&paceline, "resource", "disable", "worker"])?;
    let took = host.until("a stop without the message bus", || state("worker").0 == "stopped")?;
    println!("without the message bus, a unit stops within {} ms", took.as_millis());
    host.run(&["systemctl", "start", "dbus.socket"])?;
    host.run(&[&paceline, "resource", "enable", "worker"])?;
    host.until("a start after the return of the message bus", || state("worker").0 == "started")?;

    host.run(&[&paceline, "resource", "disable", "deaf"])?;
    host.until("the end of a unit that ignores SIGTERM", || {
        state("deaf").0 == "stopped" && host.run(&["pgrep", "-f", "trap"]).is_err()
    })?;
    let began = Instant::now();
    host.run(&["systemctl", "stop", "pacelined"])?;
    println!("the daemon left within {} ms", began.elapsed().as_millis());
    match (host.unit("Result")?.as_str(), host.property("web", "ActiveState")?.as_str()) {
        ("success", "inactive") => Ok(()),
        (result, active) => Err(format!("the daemon left with {result}, and the web server is {active}")),
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        if let Some(first) = systemd_host::first_process(self.supervisor.id()) {
            let _ = run("kill", &["-KILL", &first]);
        }
        let _ = self.supervisor.wait();
    }
}
