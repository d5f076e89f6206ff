//! Produces risks, and measures the time until every node shows them. Then applies the remedy that the text names.

use crate::harness::hosts::Hosts;
use crate::harness::sandbox::{NODES, POLL_INTERVAL, Sandbox, service, with};
use crate::harness::systemd_host;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::time::{Duration, Instant};

/// Maximum time until every node shows a risk, and until it disappears after the remedy.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Alert program that fails while there is a file `broken` in its directory.
const ALERT: &str = "#!/bin/sh\n! test -e \"$(dirname \"$0\")/broken\"\n";

type Step = fn(&Sandbox) -> Result<(), String>;

/// A risk that can be produced.
struct Scenario {
    kind: &'static str,
    /// Part of the description.
    words: &'static str,
    produce: Step,
    /// Remedy; `None` if the text ends with a command.
    end: Option<Step>,
}

fn paceline(sandbox: &Sandbox, words: &str) -> Result<(), String> {
    sandbox.paceline("alpha", &words.split(' ').collect::<Vec<_>>()).map(drop)
}

fn change_file(
    sandbox: &Sandbox,
    change: impl Fn(&std::path::Path) -> std::io::Result<()>,
    name: &str,
) -> Result<(), String> {
    change(&sandbox.base.join(name)).map_err(|error| format!("{name}: {error}"))
}

const SCENARIOS: &[Scenario] = &[
    Scenario {
        kind: "override",
        words: "beta is in standby",
        produce: |sandbox| paceline(sandbox, "node standby beta"),
        end: None,
    },
    Scenario {
        kind: "override",
        words: "web is unmanaged",
        produce: |sandbox| paceline(sandbox, "resource unmanage web"),
        end: None,
    },
    Scenario {
        kind: "override",
        words: "the cluster is in maintenance mode",
        produce: |sandbox| paceline(sandbox, "property set maintenance-mode=true"),
        end: None,
    },
    Scenario {
        kind: "fencing",
        words: "fencing is disabled",
        produce: |sandbox| paceline(sandbox, "property set fencing-enabled=false"),
        end: None,
    },
    Scenario {
        kind: "fencing",
        words: "gamma cannot be fenced now",
        produce: |sandbox| sandbox.break_fencing("gamma"),
        end: Some(|sandbox| sandbox.repair_fencing("gamma")),
    },
    Scenario {
        kind: "disk",
        words: "beta cannot write its state",
        produce: |sandbox| {
            change_file(
                sandbox,
                |path| fs::remove_file(path).and_then(|()| fs::create_dir(path)),
                "box/beta/state/cib.json.new",
            )?;
            sandbox.apply_mark("alpha").map(drop)
        },
        end: Some(|sandbox| change_file(sandbox, |path| fs::remove_dir(path), "box/beta/state/cib.json.new")),
    },
    Scenario {
        kind: "alert",
        words: "alert page fails",
        produce: |sandbox| {
            change_file(sandbox, |path| fs::write(path, ""), "broken")?;
            paceline(sandbox, "resource restart web")
        },
        // The risk ends with the next event.
        end: Some(|sandbox| {
            change_file(sandbox, |path| fs::remove_file(path), "broken")?;
            paceline(sandbox, "resource restart web")
        }),
    },
    Scenario {
        kind: "configuration",
        words: "would move endlessly",
        produce: |sandbox| {
            let pair = "[resources.c]\nrun = 'sleep 1d'\nstickiness = 0\n[resources.d]\nrun = 'sleep 1d'\nstickiness = 50\n\
                        [[location]]\nresource = 'd'\nrule = 'defined #uname'\nscore = -50\n\
                        [[colocation]]\ndependent = 'd'\nprimary = 'c'\nscore = 100\n";
            let file = sandbox.write("pair.toml", &(sandbox.paceline("alpha", &["config", "show"])? + pair))?;
            paceline(sandbox, &format!("apply {}", file.display()))
        },
        end: Some(|sandbox| paceline(sandbox, "resource delete c d --yes --wait")),
    },
    Scenario {
        kind: "quorum",
        words: "the cluster loses quorum",
        produce: |sandbox| sandbox.sandbox("kill", "gamma"),
        end: Some(|sandbox| sandbox.sandbox("start", "gamma")),
    },
];

/// Waits until every running node shows a risk, or none does. Returns the duration and the last text. `status` returns
/// the status as a node shows it.
fn wait_for_risk(
    status: impl Fn(&str) -> Result<Value, String>,
    (kind, words): (&str, &str),
    is_shown: bool,
) -> Result<(Duration, String), String> {
    let begun = Instant::now();
    let mut last = String::new();
    while begun.elapsed() < TIMEOUT {
        let running = NODES.iter().filter_map(|node| status(node).ok()).collect::<Vec<_>>();
        let texts = running.iter().map(|status| {
            let risks: Vec<api::risk::Risk> = serde_json::from_value(status["risks"].clone()).unwrap_or_default();
            let mut texts = risks.iter().filter(|risk| risk.kind.as_str() == kind).map(ToString::to_string);
            texts.find(|text| text.contains(words))
        });
        let texts: Vec<Option<String>> = texts.collect();
        if let Some(text) = texts.iter().flatten().next() {
            last.clone_from(text);
        }
        if texts.len() > 1 && texts.iter().all(|text| text.is_some() == is_shown) {
            return Ok((begun.elapsed(), last));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    let what = if is_shown { "is not shown by every node" } else { "does not end" };
    Err(format!("the risk {kind} ({words}) {what}: {last}"))
}

/// Prints a line of the table of risks.
fn print_times(kind: &str, words: &str, shown: Duration, remedy: &str, ended: Duration) {
    println!("{kind:13} {words:38} {:4.1} s  {remedy:46} {:4.1} s", shown.as_secs_f32(), ended.as_secs_f32());
}

impl Scenario {
    fn wait(&self, sandbox: &Sandbox, is_shown: bool) -> Result<(Duration, String), String> {
        wait_for_risk(|node| sandbox.status(node), (self.kind, self.words), is_shown)
    }

    fn run(&self, sandbox: &Sandbox) -> Result<(), String> {
        (self.produce)(sandbox)?;
        let (shown, text) = self.wait(sandbox, true)?;
        let remedy = match self.end {
            Some(end) => end(sandbox).map(|()| "as described"),
            None => {
                let command = text.rsplit_once("paceline ").ok_or(format!("no command in: {text}"))?.1;
                paceline(sandbox, command).map(|()| command)
            }
        }?;
        let (ended, _) = self.wait(sandbox, false)?;
        print_times(self.kind, self.words, shown, remedy, ended);
        Ok(())
    }
}

pub fn produced_and_removed() -> Result<(), String> {
    let rest =
        "[alerts.page]\nrun = \"@DIRECTORY@/../page\"\non = [\"resource\"]\n[properties]\noverride-reminder = \"1s\"\n";
    let order = "[[order]]\nfirst = \"web\"\nthen = \"db\"\n";
    with(&(service("web", "") + &service("db", "") + order + rest), |sandbox| {
        let program = sandbox.write("page", ALERT)?;
        fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
        SCENARIOS.iter().try_for_each(|scenario| scenario.run(sandbox))
    })
}

/// Files that [`on_hosts`] requires.
pub const HOST_FILES: &[&str] =
    &[systemd_host::NSPAWN, "/usr/sbin/nft", "/usr/bin/podman", "/usr/sbin/runc", "/bin/busybox"];

/// Services of [`on_hosts`]. `stuck` does not stop while `/run/hold` exists.
const SERVICES: &str = r#"
[resources.site]
agent  = "systemd:site"
prefer = { alpha = 100 }
[resources.shop]
image          = "localhost/shop:1"
engine-options = ["--network=none"]
prefer         = { alpha = 100 }
[resources.stuck]
start      = "touch /run/stuck"
stop       = "test ! -e /run/hold && rm -f /run/stuck"
check      = "test -e /run/stuck"
prefer     = { gamma = 100 }
operations = [{ name = "stop", on-fail = "block" }]
"#;

/// Produces a risk on a host with the first command, and ends it with the second one.
fn produce_on_host(
    hosts: &Hosts,
    node: &str,
    risk: (&str, &str),
    produce: &str,
    remedy: impl FnOnce(&str) -> Result<String, String>,
) -> Result<(), String> {
    let status = |node: &str| {
        let text = hosts.paceline(node, &["status", "--json"])?;
        serde_json::from_str(&text).map_err(|error| error.to_string())
    };
    let socket = hosts.directory.join("bundle").join(node).join("control.sock");
    let run =
        |line: &str| hosts.run(node, &["sh", "-c", &format!("export PACELINE_SOCKET={}; {line}", socket.display())]);
    run(produce)?;
    let (shown, text) = wait_for_risk(status, risk, true).map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    let remedy = remedy(&text)?;
    run(&remedy)?;
    let (ended, _) = wait_for_risk(status, risk, false).map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    print_times(risk.0, risk.1, shown, &remedy, ended);
    Ok(())
}

/// Risks that need real hosts: a unit started by hand, a missing image, and a node that cannot leave.
pub fn on_hosts() -> Result<(), String> {
    let hosts = Hosts::with_systemd("risks", SERVICES, |machine| {
        machine.write("etc/systemd/system/site.service", "[Service]\nExecStart=/bin/sleep infinity\n")?;
        machine.install_podman("localhost/shop:1", "trap exit TERM; sleep 654321 & wait")
    })?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let last_part = |separator: &'static str| {
        move |text: &str| Ok(text.rsplit_once(separator).ok_or(format!("no remedy in: {text}"))?.1.to_owned())
    };
    let twice = ("runs-twice", "site.service was started on beta");
    let start =
        "rm /etc/systemd/system/site.service.d/paceline-guard.conf; systemctl daemon-reload; systemctl start site";
    produce_on_host(&hosts, "beta", twice, start, last_part("run on beta: "))?;
    let missing = ("resource", "localhost/shop:1 is missing");
    let remove = "podman save --quiet --output /run/shop localhost/shop:1 && podman rmi localhost/shop:1";
    produce_on_host(&hosts, "beta", missing, remove, |text| {
        // The saved image stands for another node.
        let load = text.contains("ssh NODE podman save localhost/shop:1 >image.tar && podman load");
        let cleanup = last_part("then: ")(text)?;
        load.then(|| format!("podman load --input /run/shop && {cleanup}")).ok_or(format!("no remedy in: {text}"))
    })?;
    let leaving = ("leaving", "gamma cannot leave yet");
    hosts.run("gamma", &["sh", "-c", "touch /run/hold; systemctl stop --no-block pacelined"])?;
    // A leaving node accepts no changes.
    produce_on_host(&hosts, "alpha", leaving, "true", |text| {
        let explain = last_part("see: paceline ")(text)?;
        let explain = explain.split_once(". In ").map_or(explain.as_str(), |(command, _)| command);
        let explained = hosts.paceline("gamma", &explain.split(' ').collect::<Vec<_>>())?;
        let remedy = explained.lines().map(str::trim).find(|line| line.starts_with("paceline resource cleanup"));
        hosts.run("gamma", &["rm", "/run/hold"])?;
        remedy.map(str::to_owned).ok_or(format!("no remedy in: {explained}"))
    })
}
