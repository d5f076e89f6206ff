//! Output of failed services in the status, on hosts with a journal.

use crate::harness::hosts::{Hosts, NODES};
use api::summary::Summary;

const UNIT: &str = "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo \"<4>no disk ***\"; sleep 0.3; exit 1'\n";

const AGENT: &str = r#"#!/bin/sh
case $1 in
start) echo "no disk $OCF_RESKEY_password" >&2; exit 1 ;;
monitor) exit 7 ;;
esac
"#;

/// Each resource, the priority of its message, and its definition.
const RESOURCES: [(&str, u8, &str); 4] = [
    ("unit", 4, "agent = 'systemd:broken.service'"),
    ("agent", 3, "agent = 'ocf:test:Broken'\nparams.password = 'hunter2'"),
    ("program", 6, "run = 'echo no disk $A; sleep 0.3'\ncheck = 'false'\nenv.A = '${file:/etc/key}'"),
    (
        "container",
        3,
        "image = 'localhost/base:1'\nengine-options = ['--network=host']\n\
        run = 'echo no disk $A >&2'\ncheck = 'false'\nenv.A = 'hunter2'",
    ),
];

/// Each node reports the output without secrets, and the printed command finds it after the recovery.
pub fn of_failures() -> Result<(), String> {
    let hosts = Hosts::with_systemd("output", "", |machine| {
        machine.install_podman("localhost/base:1", "true")?;
        machine.write("etc/systemd/system/broken.service", UNIT)?;
        machine.write("etc/key", "hunter2")?;
        machine.write("etc/agent", AGENT)?;
        machine
            .add_start_script("agent", "chmod 600 /etc/key; install -D /etc/agent /usr/lib/ocf/resource.d/test/Broken")
    })?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let (base, path) = (hosts.paceline("alpha", &["config", "show"])?, hosts.directory.join("broken.toml"));
    for (name, priority, definition) in RESOURCES {
        std::fs::write(&path, format!("{base}\n[resources.{name}]\n{definition}\n")).map_err(|it| it.to_string())?;
        hosts.paceline("alpha", &["apply", &path.to_string_lossy(), "--force", "--yes"])?;
        hosts.paceline("alpha", &["wait"])?;
        let json = hosts.paceline("beta", &["status", "--json"])?;
        let Summary { failures, .. } = serde_json::from_str(&json).map_err(|it| it.to_string())?;
        for node in NODES {
            let mut own = failures.iter().filter(|it| it.resource.as_str() == name && it.node.as_str() == node);
            let failure = own.find(|it| it.log.iter().any(|it| (it.priority, &*it.text) == (priority, "no disk ***")));
            let command = failure.and_then(|it| it.log_command.as_ref());
            let command = command.ok_or_else(|| format!("no output of {name} on {node}: {failures:#?}"))?;
            hosts.run(node, &["sh", "-c", &format!("{command} | grep 'no disk'")])?;
        }
        for words in [&["status"][..], &["explain", name]] {
            let text = hosts.paceline("gamma", words)?;
            if !text.contains("| no disk ***") || !text.contains("log on beta: journalctl") {
                return Err(format!("{words:?} lacks the output:\n{text}"));
            }
        }
    }
    Ok(())
}
