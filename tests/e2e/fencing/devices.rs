//! Fence devices with wrong wiring, the operators' commands for devices, and fencings that must not happen.

use crate::harness::sandbox::{NODES, Sandbox, service, with};
use crate::harness::watch::is_online;
use serde_json::json;

/// Files that [`wrong_wiring`] requires.
pub const FILES: &[&str] = &["/usr/bin/curl"];

/// Wraps the agent of the sandbox. While the file `wrong` exists, the plug of gamma is that of a host which is off.
/// While `slow` exists, `on` takes longer than a change of the view. While `idle` exists, calls for gamma
/// succeed without an effect.
const WRAP_AGENT: &str = r#"mv box/agents/fence_sandbox . && cat >agent <<END && chmod +x agent && mv agent box/agents/fence_sandbox
#!/bin/sh
input=\$(cat)
has() { echo "\$input" | grep -qx "\$1"; }
if [ -e $PWD/wrong ] && has plug=gamma; then has action=status && exit 2; exit 0; fi
if [ -e $PWD/idle ] && has plug=gamma; then exit 0; fi
if [ -e $PWD/slow ] && has action=on; then sleep 3; fi
echo "\$input" | $PWD/fence_sandbox
END"#;

/// Runs a shell command for alpha, and checks its exit status and its output, in which lines are joined.
fn expect(sandbox: &Sandbox, line: &str, code: i32, words: &str) -> Result<(), String> {
    let mut result = sandbox.shell("alpha", line)?;
    result.out = [&result.out, &result.err].iter().flat_map(|it| it.split_whitespace()).collect::<Vec<_>>().join(" ");
    result.expect_output(code, &[words])
}

fn wait_for(sandbox: &Sandbox, words: &str) -> Result<(), String> {
    sandbox.wait_for_status("alpha", words, |status| status.to_string().contains(words)).map(drop)
}

fn wait_for_gamma(sandbox: &Sandbox) -> Result<(), String> {
    sandbox.wait_for_status("alpha", "the return of gamma", |status| is_online(status, "gamma"))?;
    sandbox.check_cluster(&NODES)
}

/// Sends a cluster file to the API. Unlike `paceline apply`, this keeps its devices in a sandbox.
fn apply_by_api(sandbox: &Sandbox, text: &str, force: bool, words: &str) -> Result<(), String> {
    sandbox.write("request", &json!({ "text": text, "force": force }).to_string())?;
    expect(sandbox, "curl -s --unix-socket $PACELINE_SOCKET http://localhost/apply -d @request", 0, words)
}

/// A device that calls a running node off is refused. If it is forced, it confirms nothing until a test has succeeded.
pub fn wrong_wiring() -> Result<(), String> {
    with(&service("web", "prefer = { gamma = 100 }"), |sandbox| {
        let (file, error) = (sandbox.paceline("alpha", &["config", "show"])?, "power reports that gamma is off");
        expect(sandbox, "paceline fencing disable power && paceline health", 1, "power is disabled")?;
        expect(sandbox, WRAP_AGENT, 0, "")?;
        expect(sandbox, "touch wrong; paceline fencing enable power", 1, error)?;
        apply_by_api(sandbox, &file, false, error)?;
        apply_by_api(sandbox, &file, true, "\"changed\":true")?;
        wait_for(sandbox, error)?;
        expect(sandbox, "paceline metrics", 0, "paceline_node_fenceable{node=\"gamma\"} 0")?;

        let daemon = sandbox.daemon_pid("gamma")?;
        expect(sandbox, &format!("kill -STOP {daemon}"), 0, "")?;
        sandbox.wait_for_event("alpha", 0, &["fencing of gamma by beta", error])?;
        expect(sandbox, &format!("rm wrong; touch slow; kill -CONT {daemon}"), 0, "")?;
        wait_for_gamma(sandbox)?;
        expect(sandbox, "paceline health", 1, error)?;

        expect(sandbox, "paceline fencing test gamma --dry-run", 1, "could start its services twice")?;
        expect(sandbox, "paceline node standby gamma --wait && paceline fencing test gamma --yes", 0, "confirmed off")?;
        expect(sandbox, "paceline node online gamma", 0, "")?;
        wait_for_gamma(sandbox)?;
        expect(sandbox, "paceline health", 0, "OK")?;

        let dog = "\n[fencing.dog]\nagent = \"watchdog\"\nnodes = [\"beta\"]\nparams = { device = \"/dev/none\" }\n";
        let file = format!("{file}{dog}[resources.new]\nrun = \"sleep 1d\"\nprefer = {{ beta = 100 }}\n");
        apply_by_api(sandbox, &file, false, "beta has no watchdog /dev/none")?;
        apply_by_api(sandbox, &file, true, "\"changed\":true")?;
        expect(sandbox, "paceline wait; paceline status", 0, "new started alpha")?;
        wait_for(sandbox, "no service starts on beta: the watchdog /dev/none is not usable: it does not exist")?;
        sandbox.check_single_instances()
    })
}

/// `fencing fence` continues to wait if a device confirms, but the node stays connected.
pub fn false_confirmation() -> Result<(), String> {
    with("", |sandbox| {
        expect(sandbox, WRAP_AGENT, 0, "")?;
        expect(
            sandbox,
            "touch idle; timeout 15 paceline fencing fence gamma --yes --wait",
            124,
            "fencing of gamma by",
        )?;
        sandbox.check_daemon("gamma")
    })
}

/// Commands switch a node off only after a question, and never because of its keys.
pub fn commands() -> Result<(), String> {
    let ticket = "[[ticket]]\nticket = \"site\"\nresource = \"web\"\nloss-policy = \"fence\"\n";
    with(&(service("web", "prefer = { beta = 100 }") + ticket), |sandbox| {
        expect(sandbox, "paceline ticket grant site --yes --wait && paceline ticket revoke site", 2, "fence beta")?;
        expect(sandbox, "cp box/gamma/keys/node.* box/beta/keys; paceline cluster restart beta", 1, "belong to gamma")?;
        wait_for(sandbox, "beta could not join again")?;
        expect(sandbox, "paceline fencing off gamma", 2, "gamma will lose its power")?;
        expect(sandbox, "paceline fencing history", 0, "No node was fenced yet")?;

        expect(sandbox, "paceline fencing off gamma --yes && paceline fencing history", 0, "off of gamma")?;
        expect(sandbox, "paceline fencing on gamma", 0, "gamma was switched on")?;
        wait_for_gamma(sandbox)?;

        expect(sandbox, "paceline node maintenance beta --wait", 0, "")?;
        sandbox.sandbox("kill", "beta")?;
        sandbox.wait_for_status("alpha", "the loss of beta", |status| status.to_string().contains("unclean"))?;
        expect(sandbox, "paceline node online beta", 2, "fence beta")?;
        expect(sandbox, "paceline node online beta --yes", 0, "")?;

        // An empty file is a mock of a watchdog that never resets its host.
        let test = "paceline fencing watchdog test dog --timeout 1";
        expect(sandbox, &format!("touch dog; {test}"), 2, "will reset this host")?;
        expect(sandbox, &format!("{test} --yes"), 1, "has not reset this host within 2 s")?;
        expect(sandbox, "cat dog", 0, ".V")?;
        expect(sandbox, "paceline fencing watchdog list", 0, "watchdog")
    })
}

/// A remote node reports a missing watchdog and wrong keys, as members do.
pub fn remote_node() -> Result<(), String> {
    with(crate::nodes::remote::NODE, |sandbox| {
        sandbox.wait_for_status("alpha", "web1", |status| is_online(status, "web1"))?;
        expect(sandbox, "cp -a box/web1/keys own && cp box/gamma/keys/node.* box/web1/keys", 0, "")?;
        wait_for(sandbox, "web1 could not join again")?;
        expect(sandbox, "cp own/* box/web1/keys", 0, "")?;
        sandbox.wait_for_status("alpha", "right keys", |status| !status.to_string().contains("could not join"))?;

        let dog = "\n[fencing.dog]\nagent = \"watchdog\"\nnodes = [\"web1\"]\nparams = { device = \"/dev/none\" }\n";
        let file = sandbox.paceline("alpha", &["config", "show"])? + dog;
        apply_by_api(sandbox, &file, false, "web1 has no watchdog /dev/none")?;
        apply_by_api(sandbox, &file.replace("/dev/none", "/dev/null"), false, "\"changed\":true")?;
        wait_for(sandbox, "no service starts on web1: the watchdog /dev/null is not usable: its timeout cannot be set")
    })
}
