//! `paceline cluster reboot`: in a sandbox, where a reboot switches the power off and on, and on hosts with systemd.
//! These also lose power during `paceline cluster restart`.

use crate::harness::client::{Client, ClientRequest};
use crate::harness::echo::{self, EchoClient};
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::sandbox::{self, Sandbox, service};
use crate::harness::{programs, systemd_host, watch};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// Files that the test with systemd requires.
pub const FILES: &[&str] = &[systemd_host::NSPAWN, "/usr/sbin/nginx"];

/// Timeout for a reply of the web server while it moves.
const REPLY_TIMEOUT: Duration = Duration::from_secs(10);

/// Timeout for a reply after a power cut. The other nodes first wait 15 seconds for the daemon to restart.
const FAILOVER_TIMEOUT: Duration = Duration::from_secs(30);

/// Command that fails while a file with this name exists, and otherwise records that it ran.
const UPGRADE: &str = "test ! -e broken && echo >>upgrades";

fn upgrades(sandbox: &Sandbox) -> usize {
    std::fs::read_to_string(sandbox.base.join("upgrades")).unwrap_or_default().lines().count()
}

/// The command fails on the first node. After the repair, all nodes reboot, and the service always has a node.
pub fn one_after_the_other() -> Result<(), String> {
    sandbox::with(&service("web", "prefer = { beta = 100 }"), |sandbox| {
        let daemons = || NODES.iter().map(|node| sandbox.daemon_pid(node)).collect::<Result<Vec<_>, _>>();
        let before = daemons()?;
        sandbox.write("broken", "")?;
        let command = format!("cd {} && {UPGRADE}", sandbox.base.display());
        let began = Instant::now();
        let failed = sandbox.run_on("alpha", &["cluster", "reboot", "--yes", "--run", &command])?;
        failed.expect_output(1, &["beta: web", "failed on beta, exit status 1", "--continue"])?;
        if sandbox.running_node("web")? == "beta" || daemons()? != before {
            return Err("after the failed command, beta must not run web, and no node may reboot".to_owned());
        }
        sandbox.expect_status_text(
            "gamma",
            &["the reboots have stopped", "--cancel", "paceline cluster reboot --continue"],
        )?;
        sandbox.run_on("gamma", &["cluster", "reboot", "--permission"])?.expect_output(1, &["only one node"])?;

        std::fs::remove_file(sandbox.base.join("broken")).map_err(|error| error.to_string())?;
        let output = sandbox.paceline("alpha", &["cluster", "reboot", "--continue"])?;
        println!("{output}{} ms in total", began.elapsed().as_millis());
        let after = daemons()?;
        if upgrades(sandbox) != NODES.len() || before.iter().zip(&after).any(|(old, new)| old == new) {
            return Err(format!("{} upgrades; the daemons were {before:?}, and are {after:?}", upgrades(sandbox)));
        }
        sandbox.wait_for_agreement(&NODES)?;
        let fenced = sandbox.paceline("alpha", &["fencing", "history"])?;
        match sandbox.running_node("web")?.as_str() {
            "beta" if !NODES.iter().any(|node| fenced.contains(node)) => Ok(()),
            node => Err(format!("web runs on {node}; fencing history: {fenced}")),
        }
    })
}

/// Planned commands name a running job. If an operator insists, it gets SIGTERM and time for its handler.
pub fn running_job() -> Result<(), String> {
    sandbox::with(&service("web", "prefer = { beta = 100 }"), |sandbox| {
        let ready = sandbox.base.join("ready");
        let run =
            format!("trap 'sleep 1; echo cleaned; exit' TERM; mkdir {} && while sleep 1; do :; done", ready.display());
        let file = sandbox.paceline("alpha", &["config", "show"])?;
        sandbox.write(
            "job.toml",
            &format!("{file}[jobs.backup]\nrun = {run:?}\nschedule = \"0 0 29 2 *\"\nwith = \"web\"\n"),
        )?;
        sandbox.paceline("alpha", &["apply", &sandbox.base.join("job.toml").display().to_string(), "--wait"])?;
        sandbox.paceline("alpha", &["job", "run", "backup"])?;
        let check = |line: &str, status, text| {
            sandbox.run_on("beta", &line.split(' ').collect::<Vec<_>>())?.expect_output(status, &[text]).map(drop)
        };
        for line in ["node standby beta", "cluster stop beta", "resource restart web", "resource disable web"] {
            check(line, 2, "job backup is running on beta")?;
        }
        check("cluster reboot --permission", 1, "job backup is running on beta")?;
        check("cluster reboot --dry-run", 0, "waits: job backup")?;
        check("resource move web gamma --dry-run", 0, "job backup on beta ends early")?;
        sandbox.wait_for_status("beta", "the handler of the job", |_| ready.exists())?;
        check("node standby beta --yes --wait", 0, "job backup")?;
        check("job status backup", 0, "cleaned")?;
        check("job run backup --wait", 1, "exit status 1")
    })
}

/// Two nodes reboot with outages like that of a planned move. Two of three do not reboot, because that costs quorum.
pub fn two_nodes() -> Result<(), String> {
    let (server, reboot) = (echo::server("web", "prefer = { alpha = 100 }"), ["cluster", "reboot", "--yes"]);
    sandbox::with_pair("pair", &format!("{server}[quorum]\ntwo-node = true\n"), |sandbox| {
        let measure = |words: &[&str]| {
            let client = EchoClient::start(sandbox);
            sandbox.paceline("alpha", words)?;
            sandbox.wait_for_agreement(&sandbox::PAIR)?;
            client.longest_pause()
        };
        let planned = measure(&["resource", "move", "web", "beta"])?;
        let (restart, longest) = (measure(&["cluster", "restart"])?, measure(&reboot)?);
        println!("longest pause of a planned move: {planned:?}; of restarts: {restart:?}; of reboots: {longest:?}");
        let is_short = restart.max(longest) <= planned * 2 + Duration::from_millis(500);
        is_short.then_some(()).ok_or_else(|| "the outage was too long".to_owned())
    })?;
    sandbox::with(&server, |sandbox| {
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_agreement(&sandbox::PAIR)?;
        let client = EchoClient::start(sandbox);
        sandbox.paceline("alpha", &["cluster", "restart"])?;
        sandbox.run_on("alpha", &[&reboot[..], &sandbox::PAIR].concat())?.expect_output(1, &["quorum"])?;
        println!("with one node off: {} requests, none lost", client.expect_no_interruption()?);
        Ok(())
    })
}

/// Stages of the reboot of beta, as reported by events.
const STAGES: [&str; 4] =
    ["beta reboots next: its resources move", "beta reboots next: it runs", "beta reboots;", "beta has rebooted"];

/// A node loses power at each stage of the reboots: the one that reboots, or the one on which they were started. At the
/// latest when an operator continues, all nodes reboot.
pub fn power_cuts() -> Result<(), String> {
    let tables = service("web", "prefer = { beta = 100 }") + "[properties]\nunstable-node-delay = \"0s\"\n";
    sandbox::with(&tables, |sandbox| {
        for (stage, victim) in STAGES.into_iter().flat_map(|stage| [(stage, "beta"), (stage, "alpha")]) {
            let before = NODES.map(|node| sandbox.daemon_pid(node));
            let mark = watch::now_ms();
            let mut reboots = sandbox.command();
            reboots.args(["--node", "alpha", "cluster", "reboot", "--yes", "--run", "sleep 0.5"]);
            let mut reboots =
                reboots.stdout(Stdio::null()).stderr(Stdio::null()).spawn().map_err(|error| error.to_string())?;
            sandbox.wait_for_event("gamma", mark, &[stage])?;
            sandbox.sandbox("kill", victim)?;
            std::thread::sleep(Duration::from_secs(2));
            sandbox.sandbox("start", victim)?;
            let followed = reboots.wait().map_err(|error| error.to_string())?.success();

            let all = |status: &serde_json::Value| NODES.iter().all(|node| watch::is_online(status, node));
            let status = sandbox.wait_for_status("gamma", "all nodes online", all)?;
            println!("{victim} lost power at {stage:?}; followed: {followed}; {}", status["reboots"]);
            sandbox.paceline("gamma", &["cluster", "reboot", "--continue"])?;
            sandbox.wait_for_agreement(&NODES)?;
            let after = NODES.map(|node| sandbox.daemon_pid(node));
            if before.iter().zip(&after).any(|(old, new)| old == new) || sandbox.running_node("web")? != "beta" {
                return Err(format!("{victim} lost power at {stage:?}: {before:?}, {after:?}"));
            }
        }
        Ok(())
    })
}

/// Starts three hosts with systemd, a web server with an address, and a client that uses it.
fn start_site(test: &str) -> Result<(Hosts, Client), String> {
    let services = format!(
        "[resources.address]\nagent = \"address\"\nparams = {{ ip = \"{SERVICE}\" }}\n\
         [resources.site]\nagent = \"systemd:nginx\"\n[groups.web]\nmembers = [\"address\", \"site\"]\n"
    );
    let hosts = Hosts::with_systemd(test, &services, |_| Ok(()))?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let client = Client::start(&hosts.network_of("client"), ClientRequest::Page)?;
    client.next_reply(REPLY_TIMEOUT).map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    Ok((hosts, client))
}

/// Returns a `paceline` command that uses a node.
pub fn paceline(hosts: &Hosts, node: &str, arguments: &[&str]) -> Command {
    let mut command = Command::new(programs::directory().join("paceline"));
    command.env("PACELINE_SOCKET", hosts.directory.join("bundle").join(node).join("control.sock"));
    command.args(arguments).env("NO_COLOR", "1").stdin(Stdio::null());
    command
}

/// Hosts reboot through systemd, while a client uses the service. Each outage is as short as that of a planned move.
pub fn hosts() -> Result<(), String> {
    let (mut hosts, client) = start_site("reboot")?;
    let holder = hosts.address_holders().first().copied().ok_or("no host has the address")?;
    let other = NODES.into_iter().find(|node| *node != holder).expect("three nodes");
    hosts.paceline("alpha", &["resource", "move", "web", other, "--wait"])?;
    let planned = client.longest_pause(REPLY_TIMEOUT)?;

    let upgrade = "systemctl is-active nginx && exit 1; touch /upgraded";
    let mut reboots = paceline(&hosts, "alpha", &["cluster", "reboot", "--yes", "--run", upgrade]);
    let mut reboots = reboots.spawn().map_err(|error| error.to_string())?;
    let (mut rebooted, mut longest) = (Vec::new(), Duration::ZERO);
    let status = loop {
        for node in NODES {
            if hosts.finish_reboot(node)? {
                rebooted.push(node);
            }
        }
        longest = longest.max(client.longest_pause(REPLY_TIMEOUT).map_err(|e| format!("{e}\n{}", hosts.logs()))?);
        if let Some(status) = reboots.try_wait().map_err(|error| error.to_string())? {
            break status;
        }
        std::thread::sleep(Duration::from_millis(20));
    };
    println!("planned move: {} ms; longest outage: {} ms", planned.as_millis(), longest.as_millis());
    rebooted.sort_unstable();
    if !status.success() || rebooted != NODES || longest > planned * 2 + Duration::from_millis(500) {
        return Err(format!("{status}; these hosts have rebooted: {rebooted:?}\n{}", hosts.logs()));
    }
    Ok(())
}

/// Each host loses power while `paceline cluster restart` restarts its daemon. The service fails over if it ran there,
/// and the command can be repeated.
pub fn power_cuts_during_restart() -> Result<(), String> {
    let (mut hosts, client) = start_site("restart")?;
    for victim in NODES {
        let other = NODES.into_iter().find(|node| *node != victim).expect("three nodes");
        let had_service = hosts.address_holders() == [victim];
        let mark = watch::now_ms();
        let mut restart = paceline(&hosts, other, &["cluster", "restart", victim]);
        let mut restart = restart.stderr(Stdio::null()).spawn().map_err(|error| error.to_string())?;
        let events = paceline(&hosts, other, &["events", "--follow", "--json"]);
        let restarts = format!("{victim} restarts its daemon");
        watch::wait_for_event(events, mark, REPLY_TIMEOUT, |event| event.text.contains(&restarts))?;
        hosts.cut_power(victim)?;
        restart.wait().map_err(|error| error.to_string())?;
        hosts.wait_until_idle(other, NODES.len() - 1)?;
        let failover = client.longest_pause(FAILOVER_TIMEOUT)?;
        println!("{victim} lost power: the client's longest pause was {} ms", failover.as_millis());
        if !had_service && failover > REPLY_TIMEOUT {
            return Err(format!("the service did not run on {victim}, but was interrupted\n{}", hosts.logs()));
        }
        hosts.boot(victim)?;
        hosts.wait_until_idle(other, NODES.len())?;
        hosts.paceline(other, &["cluster", "restart"])?;
        let pause = client.longest_pause(REPLY_TIMEOUT)?;
        if pause > Duration::from_millis(500) {
            return Err(format!("the repeated restart interrupted the service for {} ms", pause.as_millis()));
        }
    }
    Ok(())
}
