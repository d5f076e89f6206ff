//! The contract with OCF agents beyond start and stop: validation, dampening, updates, and a limit of actions.

use crate::harness::sandbox::{CommandResult, NODES, Sandbox, poll_until, service, with};
use crate::harness::watch;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::thread::sleep;
use std::time::Duration;

/// Agent that logs its starts, and reports the content of the file `ping` as a dampened attribute.
const AGENT: &str = r#"#!/bin/sh
cd "$(dirname "$0")/../.."
state="state-$OCF_RESOURCE_INSTANCE-$OCF_RESKEY_CRM_meta_on_node"
case $1 in
meta-data) echo '<resource-agent name="Agent"><parameters><parameter name="mode"/></parameters><actions>
    <action name="start" timeout="47s"/><action name="validate-all"/></actions></resource-agent>' ;;
validate-all)
    touch validated
    case $OCF_RESKEY_mode in
    wrong) echo 'ocf-exit-reason:no such mode' >&2; exit 6 ;;
    cluster) attrd_updater -n touched -U 1; exit 5 ;;
    esac ;;
start)
    echo "begin $OCF_RESKEY_CRM_meta_timeout" >>starts
    if [ "$OCF_RESKEY_mode" = slow ]; then attrd_updater -n last -U "$state"; sleep 0.5; fi
    if [ "$OCF_RESKEY_mode" = ping ]; then attrd_updater -n ping -B 1 -d 1h; fi
    touch "$state"; echo end >>starts ;;
stop) rm -f "$state" ;;
monitor)
    [ -e "$state" ] || exit 7
    if mv ping sent 2>/dev/null; then attrd_updater -n ping -v "$(cat sent)" -d 5s; attrd_updater -n ping -Q >read; fi ;;
esac
"#;

fn with_agent(test: impl FnOnce(&Sandbox) -> Result<(), String>) -> Result<(), String> {
    with(&service("web", ""), |sandbox| {
        fs::create_dir_all(sandbox.dir.join("resource.d/test")).map_err(|error| error.to_string())?;
        let agent = sandbox.dir.join("resource.d/test/Agent");
        fs::write(&agent, AGENT).map_err(|error| error.to_string())?;
        fs::set_permissions(agent, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
        sandbox.set_agents(&NODES, &sandbox.dir)?;
        sandbox.wait_for_agreement(&NODES)?;
        test(sandbox)
    })
}

fn resource(name: &str, mode: &str) -> String {
    format!(
        "[resources.{name}]\nagent = 'ocf:test:Agent'\nparams.mode = '{mode}'\nprefer.alpha = 100\nmonitor = '200ms'\n"
    )
}

/// Adds tables to the active configuration.
fn add(sandbox: &Sandbox, tables: &str, option: &str) -> Result<CommandResult, String> {
    let file = sandbox.write("added.toml", &(sandbox.paceline("beta", &["config", "show"])? + tables))?;
    sandbox.run_on("beta", &["apply", &file.to_string_lossy(), option])
}

fn read(sandbox: &Sandbox, name: &str) -> String {
    fs::read_to_string(sandbox.dir.join(name)).unwrap_or_default()
}

/// `validate-all` refuses a file only if the start would certainly fail, and changes nothing.
pub fn validation() -> Result<(), String> {
    with_agent(|sandbox| {
        add(sandbox, &resource("db", "wrong"), "--dry-run")?.expect_output(0, &["only when the change is made"])?;
        if sandbox.dir.join("validated").exists() {
            return Err("a dry run has passed parameters to the agent".to_owned());
        }
        let refused = ["nothing was changed", "on alpha, the agent of db rejects it: no such mode"];
        add(sandbox, &resource("db", "wrong"), "--wait")?.expect_output(1, &refused)?;
        add(sandbox, &resource("db", "cluster"), "--wait")?.expect_output(0, &[])?;
        sandbox.run_on("beta", &["node", "attribute"])?.expect_output(0, &["no attributes"])?;
        sandbox.run_on("beta", &["resource", "update", "db", "mode=wrong"])?.expect_output(1, &refused)?;
        let disabled = resource("off", "wrong") + "target-role = 'stopped'\n";
        add(sandbox, &disabled, "--wait")?.expect_output(0, &["warning: on alpha, beta, gamma, the agent of off"])?;
        let group =
            |first, then| resource("disk", first) + &resource("app", then) + "[groups.g]\nmembers = ['disk', 'app']\n";
        add(sandbox, &group("wrong", "plain"), "--wait")?.expect_output(1, &["agent of disk"])?;
        add(sandbox, &group("plain", "wrong"), "--wait")?.expect_output(0, &["start of disk"])?;
        let after_running = resource("late", "wrong") + "[[order]]\nfirst = 'g'\nthen = 'late'\n";
        add(sandbox, &after_running, "--wait")?.expect_output(1, &["agent of late"])?;
        add(sandbox, &after_running, "--force")?.expect_output(0, &[])
    })
}

/// A value that returns within the delay stops nothing, and one that lasts does.
pub fn dampening() -> Result<(), String> {
    with_agent(|sandbox| {
        let rule = "[[location]]\nresource = 'db'\nrule = 'ping eq 0'\nscore = 'never'\n";
        add(sandbox, &(resource("db", "ping") + rule), "--wait")?.expect_output(0, &[])?;
        sandbox.run_on("beta", &["node", "attribute"])?.expect_output(0, &["ping"])?;
        let report = |value: &str| {
            fs::rename(sandbox.write("next", value)?, sandbox.dir.join("ping")).map_err(|error| error.to_string())?;
            poll_until(|| Ok(read(sandbox, "read").contains(value)), || "the agent does not read its value".to_owned())
        };
        report("0")?;
        report("1")?;
        sleep(Duration::from_secs(6));
        if read(sandbox, "starts").matches("begin").count() != 1 {
            return Err("a short change has moved the service".to_owned());
        }
        let mark = watch::now_ms();
        report("0")?;
        sandbox.wait_for_event("beta", mark, &["stop db on alpha"]).map(drop)
    })
}

/// The timeout that an updated agent advises applies, also if it is shorter.
pub fn updated_agent() -> Result<(), String> {
    with_agent(|sandbox| {
        add(sandbox, &resource("db", "plain"), "--wait")?.expect_output(0, &[])?;
        sandbox.shell("alpha", &format!("sed -i s/47s/21s/ {}/resource.d/test/Agent", sandbox.dir.display()))?;
        let has_new_timeout = || {
            sleep(Duration::from_secs(2));
            sandbox.paceline("beta", &["resource", "restart", "db", "--wait"])?;
            Ok(read(sandbox, "starts").contains("begin 47000\nend\nbegin 21000"))
        };
        poll_until(has_new_timeout, || format!("wrong timeouts: {}", read(sandbox, "starts")))
    })
}

/// `node-action-limit` holds although each start aborts the transition.
pub fn action_limit() -> Result<(), String> {
    with_agent(|sandbox| {
        sandbox.paceline("beta", &["property", "set", "node-action-limit=2"])?;
        let resources: String = (0..8).map(|it| resource(&format!("r{it}"), "slow")).collect();
        add(sandbox, &resources, "--wait")?.expect_output(0, &[])?;
        let starts = read(sandbox, "starts");
        let count = |running: &mut i32, line| {
            *running += if line == "end" { -1 } else { 1 };
            Some(*running)
        };
        match starts.lines().scan(0, count).max() {
            Some(2) => Ok(()),
            most => Err(format!("{most:?} starts ran at the same time instead of 2")),
        }
    })
}
