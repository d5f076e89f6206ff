//! Running resources get other names: a client that sends a request every 20 ms notices nothing.

use crate::harness::echo::{self, EchoClient};
use crate::harness::sandbox::{Sandbox, with};
use std::time::Duration;

/// Files that the test requires.
pub const FILES: &[&str] = &[echo::PYTHON, "/usr/lib/ocf/resource.d/heartbeat/Dummy"];

/// Time in which each service is monitored at least twice.
const MONITORED: Duration = Duration::from_millis(900);

/// Returns a group of a server and an OCF service. The agent names its state file after the resource.
fn services(group: &str, server: &str, agent: &str) -> String {
    let service = echo::server(server, "monitor = \"300ms\"");
    format!(
        r#"{service}
[resources.{agent}]
agent = "ocf:heartbeat:Dummy"
monitor = "300ms"

[groups.{group}]
members = ["{server}", "{agent}"]
"#
    )
}

/// Waits until the services were monitored, and fails unless they run on this node.
fn expect_running(sandbox: &Sandbox, names: [&str; 2], node: &str) -> Result<(), String> {
    std::thread::sleep(MONITORED);
    let status = sandbox.status("beta")?;
    let runs = |name: &str| {
        let mut resources = status["resources"].as_array().into_iter().flatten();
        resources.any(|it| it["name"] == name && it["state"] == "started" && it["nodes"] == serde_json::json!([node]))
    };
    if names.into_iter().all(runs) { Ok(()) } else { Err(format!("{names:?} should run on {node}: {status:#}")) }
}

/// Renames a program, an OCF service and their group, with a command and in the file.
pub fn unnoticed() -> Result<(), String> {
    let [agent, other] = ["mark", "sign"].map(|name| format!("{name}-{}", std::process::id()));
    with(&services("site", "web", &agent), |sandbox| {
        sandbox.paceline("alpha", &["wait"])?;
        let node = sandbox.status("alpha")?["resources"][0]["nodes"][0].as_str().unwrap_or_default().to_owned();
        let state = |name: &str| sandbox.dir.join(format!("{node}/run/resource-agents/Dummy-{name}.state"));
        let client = EchoClient::start(sandbox);
        let output = sandbox.paceline("gamma", &["resource", "rename", "web", "shop", "--wait"])?;
        if !output.contains("web is now called shop; it keeps running") {
            return Err(format!("unexpected output: {output}"));
        }
        expect_running(sandbox, ["shop", &agent], &node)?;
        sandbox.apply_services("alpha", &services("page", "shop", &other))?;
        expect_running(sandbox, ["shop", &other], &node)?;
        let count = client.expect_no_interruption()?;
        println!("{count} requests were answered while three resources got other names");
        if !state(&agent).exists() {
            return Err("the agent was called with another name".to_owned());
        }
        // After a restart, the agent knows the new name.
        sandbox.paceline("alpha", &["resource", "restart", &other, "--wait"])?;
        expect_running(sandbox, ["shop", &other], &node)?;
        if state(&agent).exists() {
            return Err("the service was not stopped under its former name".to_owned());
        }
        sandbox.paceline("alpha", &["resource", "disable", "page", "--force", "--wait"]).map(drop)
    })
}
