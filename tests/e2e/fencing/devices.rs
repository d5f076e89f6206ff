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

        expect(sandbox, "paceline fencing test gamma --yes", 0, "confirmed off")?;
        wait_for_gamma(sandbox)?;
        expect(sandbox, "paceline health", 0, "OK")?;

        let dog = "\n[fencing.dog]\nagent = \"watchdog\"\nnodes = [\"beta\"]\nparams = { device = \"/dev/none\", accept_pause_risk = true }\n";
        let file = format!("{file}{dog}[resources.new]\nrun = \"sleep 1d\"\nprefer = {{ beta = 100 }}\n");
        apply_by_api(sandbox, &file, false, "beta has no watchdog /dev/none")?;
        apply_by_api(
            sandbox,
            &file.replace("/dev/none", &sandbox.node_file("beta", "first-start.toml").to_string_lossy()),
            false,
            "it is a plain file",
        )?;
        apply_by_api(sandbox, &file, true, "\"changed\":true")?;
        expect(sandbox, "paceline wait; paceline status", 0, "new started alpha")?;
        wait_for(sandbox, "no service starts on beta: the watchdog /dev/none is not usable: it does not exist")?;
        sandbox.check_single_instances()
    })
}

/// `fencing test` empties the node first, so that nothing runs twice if the device has no effect and a daemon hangs.
fn first_test() -> Result<(), String> {
    with(&service("web", "prefer = { gamma = 100 }\nstickiness = 0"), |sandbox| {
        expect(sandbox, "paceline resource unmanage web && paceline fencing test gamma --yes", 1, "cannot move away")?;
        expect(sandbox, "paceline resource manage web --wait && paceline health", 0, "OK")?;

        // The command loses its daemon with the node.
        expect(sandbox, "paceline --socket box/gamma/control.sock fencing test gamma --yes; true", 0, "fencing gamma")?;
        sandbox.wait_for_event("alpha", 0, &["gamma is confirmed off"])?;
        wait_for_gamma(sandbox)?;
        expect(sandbox, "paceline wait; paceline status", 0, "web started gamma")?;

        let daemon = sandbox.daemon_pid("gamma")?;
        let hangs =
            WRAP_AGENT.replace("then exit 0; fi", &format!("then has action=off && kill -STOP {daemon}; exit 0; fi"));
        expect(sandbox, &hangs, 0, "")?;
        expect(sandbox, "touch idle; paceline fencing test gamma --yes && paceline wait", 0, "confirmed off")?;
        expect(sandbox, &format!("kill -CONT {daemon}; paceline status | grep standby"), 1, "")?;
        sandbox.check_single_instances()
    })
}

/// `fencing fence` continues to wait if a device confirms, but the node stays connected.
pub fn false_confirmation() -> Result<(), String> {
    first_test()?;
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

/// A sandbox and `agent test` start no service of the cluster. A link hides that this cluster is a sandbox itself.
fn trials() -> Result<(), String> {
    const AGENT: &str = r#"mkdir -p ocf/resource.d/test && cat >ocf/resource.d/test/db <<'END' && chmod +x ocf/resource.d/test/db
#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="db"><parameters><parameter name="data" unique="1"/><parameter name="log"/></parameters></resource-agent>';;
start) touch "$OCF_RESKEY_data";;
stop) rm -f "$OCF_RESKEY_data";;
*) [ -e "$OCF_RESKEY_data" ] || exit 7;;
esac
END"#;
    let rest = "[resources.db]\nagent = \"ocf:test:db\"\nparams.data = \"/none/db\"\ntarget-role = \"stopped\"\n\
                [resources.billing]\nrun = \"sleep 1d\"\n";
    with(rest, |sandbox| {
        let run = |line: &str, code, words| {
            let setting = "export OCF_ROOT=$PWD/ocf PACELINE_SOCKET=$PWD/real.sock PACELINE_SANDBOX=$PWD/second";
            expect(sandbox, &format!("{setting}; {line}"), code, words)
        };
        expect(sandbox, &format!("ln box/alpha/control.sock real.sock && {AGENT}"), 0, "")?;
        run("paceline agent test ocf:test:db data=/none/db/ log=other", 1, "the service of the resource db")?;
        run("paceline agent test ocf:test:db data=$PWD/other", 0, "a second stop succeeds")?;
        run("paceline config show >real.toml; paceline sandbox up real.toml --dry-run", 1, "would really start")?;
        let create = "paceline --node alpha resource create other 'run=sleep 1d'";
        let second = format!("paceline sandbox up && {{ {create}; status=$?; paceline sandbox down; exit $status; }}");
        run(&second, 1, "would really start other")?;
        run(&second.replace("1d", "2d"), 0, "active as configuration")?;
        // The daemon is stopped.
        run("rm real.sock; paceline agent test ocf:test:db data=$PWD/other", 1, "does not list the services")?;
        run(&second.replace("1d", "2d"), 1, "would really start other")
    })
}

/// Commands switch a node off only after a question, and never because of its keys.
pub fn commands() -> Result<(), String> {
    trials()?;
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

        expect(sandbox, "touch dog; paceline fencing watchdog test dog --yes", 1, "it is a plain file")?;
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

        let dog = "\n[fencing.dog]\nagent = \"watchdog\"\nnodes = [\"web1\"]\nparams = { device = \"/dev/none\", accept_pause_risk = true }\n";
        let file = sandbox.paceline("alpha", &["config", "show"])? + dog;
        apply_by_api(sandbox, &file, false, "web1 has no watchdog /dev/none")?;
        apply_by_api(sandbox, &file.replace("/dev/none", "/dev/null"), false, "\"changed\":true")?;
        wait_for(sandbox, "no service starts on web1: the watchdog /dev/null is not usable: its timeout cannot be set")
    })
}
