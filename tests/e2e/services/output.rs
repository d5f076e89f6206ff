//! Output of services in the status and in `paceline logs`, on hosts with a journal.

use crate::harness::hosts::{FAR, Hosts, NODES};
use crate::harness::programs;
use crate::harness::sandbox::poll_until;
use crate::nodes::remote_hosts::{NODE, POWER};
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
    ("program", 6, "run = 'echo no disk $A; sleep 0.3'\ncheck = 'false'\nenv.A = '${secret:key}'"),
    (
        "container",
        3,
        "image = 'localhost/base:1'\nengine-options = ['--network=host']\n\
        run = 'echo no disk $PASSWORD >&2'\ncheck = 'false'\nenv.PASSWORD = 'hunter2'",
    ),
];

/// Fails unless a command prints all these texts, and not the password.
fn expect(hosts: &Hosts, node: &str, line: &str, texts: &[&str]) -> Result<String, String> {
    let socket = hosts.directory.join("bundle").join(node).join("control.sock");
    let out = hosts.run(node, &["sh", "-c", &format!("export PACELINE_SOCKET={}; {line}", socket.display())])?;
    let words = Vec::from_iter(out.split_whitespace()).join(" ");
    let is_right = texts.iter().all(|text| words.contains(text)) && !out.contains("hunter2");
    if is_right { Ok(out) } else { Err(format!("`{line}` on {node} must print {texts:?} and no password:\n{out}")) }
}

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
    expect(&hosts, "alpha", "paceline secret set key --from-file /etc/key", &[])?;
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
            expect(&hosts, "beta", command, &[&format!(" {node} "), "no disk ***"])?;
        }
        for words in [&["status", "--full"][..], &["explain", name]] {
            let text = hosts.paceline("gamma", words)?;
            if !text.contains("| no disk ***") || !text.contains(&format!("paceline logs {name} --node beta")) {
                return Err(format!("{words:?} lacks the output:\n{text}"));
            }
        }
    }
    Ok(())
}

/// A program that prints several pages at its start and a line at its stop, an agent with `ocf_log`, and a job.
const TALKERS: &str = r#"
[resources.shop]
run = 'trap "echo bye; exit" TERM; seq 1500; echo key $A; sleep 1d & wait'
env.A = '${file:/etc/key}'
prefer = { far = 100 }
[resources.agent]
agent = 'ocf:test:Talker'
params.word = '${file:/etc/key}'
[groups.site]
members = ['shop', 'agent']
[jobs.backup]
run = 'echo saved'
schedule = '0 0 29 2 *'
with = 'shop'
"#;

const TALKER: &str = r#"#!/bin/sh
. /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
case $1 in
start) ocf_log info "logged $OCF_RESKEY_word"; echo printed; touch /run/talker ;;
stop) rm -f /run/talker ;;
monitor) test -e /run/talker || exit 7 ;;
esac
"#;

/// `paceline logs` shows each line once, also across pages and a move. The status has the error of a real nginx.
pub fn of_all_nodes() -> Result<(), String> {
    let hosts = &Hosts::with_systemd("logs", &format!("{NODE}{POWER}{TALKERS}"), |machine| {
        machine.remove("etc/systemd/system/multi-user.target.wants/nginx.service")?;
        machine.share(&programs::directory(), &programs::directory());
        machine.write("etc/nginx/conf.d/typo.conf", "server { lisen 81; }\n")?;
        machine.write("etc/key", "hunter2")?;
        machine.write("etc/agent", TALKER)?;
        machine
            .add_start_script("agent", "chmod 600 /etc/key; install -D /etc/agent /usr/lib/ocf/resource.d/test/Talker")
    })?;
    hosts.wait_until_idle("alpha", NODES.len() + 1)?;
    expect(hosts, "alpha", "paceline wait site started on far && paceline job run backup --wait", &[])?;
    expect(hosts, "beta", "paceline logs backup", &["far backup: saved"])?;
    let all = expect(
        hosts,
        "beta",
        "paceline logs site --since 10m",
        &["far shop: key ***", "far Talker(agent): INFO: logged ***", "far agent: printed"],
    )?;
    expect_all_lines(&all, FAR)?;
    expect(hosts, "beta", "paceline logs site --until 10m 2>&1", &["no output of site on alpha, beta, far, gamma"])?;

    let path = hosts.directory.join("followed");
    let followed = || std::fs::read_to_string(&path).unwrap_or_default();
    expect(hosts, FAR, &format!("paceline logs shop -f -n 1 >{} 2>&1 &", path.display()), &[])?;
    poll_until(|| Ok(followed().contains("far shop: key ***")), followed)?;
    hosts.paceline("alpha", &["resource", "move", "site", "gamma", "--keep", "--yes", "--wait"])?;
    poll_until(|| Ok(["far shop: bye", "gamma shop: key ***"].iter().all(|it| followed().contains(it))), followed)?;
    expect_all_lines(&followed(), "gamma")?;

    expect(hosts, "alpha", "paceline resource create web systemd:nginx --yes && paceline wait", &[])?;
    for line in ["paceline status --full || true", "paceline explain web"] {
        println!("{}", expect(hosts, "beta", line, &["(exit-code); first error: ", "unknown directive \"lisen\""])?);
    }
    let report =
        "cd /run; paceline report --since 10m --out report.tar.gz && tar -xzvOf report.tar.gz --wildcards '*.log' 2>&1";
    expect(hosts, "beta", report, &["web@gamma.log", "lisen", "starts as a remote node", "request of root: run-job"])
        .map(drop)
}

/// Services without the rights of root. `forger` writes under the names of the others, in every way.
const WITH_USERS: &str = r#"
[resources.shop]
run = """
trap 'echo again; (echo by-syslog; sleep 1d) | logger -t shop &' HUP
/bin/echo brief; head -c 49149 /dev/zero | tr '\\0' x >/tmp/pad; echo "$(cat /tmp/pad)$A"; echo key $A
echo $$ >/tmp/shop.pid; while :; do sleep 1; done"""
user = 'nobody'
env.A = '${secret:key}'
prefer = { alpha = 100 }
[resources.forger]
run = 'sh /etc/forge; echo other-value ter2; sleep 1d'
user = 'nobody'
prefer = { alpha = 100 }
[resources.unit]
agent = 'systemd:forger.service'
prefer = { alpha = 100 }
[resources.box]
image = 'localhost/base:1'
engine-options = ['--network=host', '--user=65534']
run = 'echo boxed; trap exit TERM; while :; do sleep 1; done'
prefer = { alpha = 100 }
[resources.crash]
run = 'echo fatal: no disk; exit 1'
user = 'nobody'
prefer = { alpha = 100 }
"#;

const FORGE: &str = r#"for tag in pacelined shop crash; do
    logger -t $tag forged
    (echo forged; sleep 0.3) | systemd-cat -t $tag
    printf '%s\npaceline-output-%s.scope\n6\n0\n0\n0\n0\nforged\n' $tag $tag |
        perl -MIO::Socket::UNIX -e 'print { IO::Socket::UNIX->new("/run/systemd/journal/stdout") } <>'
done
for field in UNIT=pacelined.service UNIT=forger.service CONTAINER_NAME=paceline-box; do
    printf 'MESSAGE=forged\n%s\n' $field | logger --journald
done
"#;

/// Logs have the lines of services with a user, and none that a service or a local user has written under their names.
pub fn not_forged() -> Result<(), String> {
    let hosts = &Hosts::with_systemd("forged", "", |machine| {
        machine.install_podman("localhost/base:1", "true")?;
        machine.write("etc/forge", FORGE)?;
        let unit = "[Service]\nUser=games\nSyslogIdentifier=pacelined\nExecStart=sh -c 'echo of-unit; sleep 1d'\n";
        machine.write("etc/systemd/system/forger.service", unit)
    })?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let run = |line: &str, texts: &[&str]| expect(hosts, "alpha", &format!("set -e; cd /run; {line}"), texts);
    let services = hosts.directory.join("services.toml");
    std::fs::write(&services, WITH_USERS).map_err(|it| it.to_string())?;
    run("echo hunter2 | paceline secret set key; echo other-value | paceline secret set other", &[])?;
    run(
        &format!("paceline config show | cat - {} >next.toml; paceline apply next.toml --force", services.display()),
        &[],
    )?;
    run("paceline wait; setpriv --reuid=games --regid=games --clear-groups sh /etc/forge", &[])?;
    run("paceline status || true", &["first error: fatal: no disk"])?;
    run("systemctl restart systemd-journald; paceline cluster restart alpha; paceline wait", &[])?;
    run("kill -HUP $(cat /tmp/shop.pid)", &[])?;
    for (name, texts) in [
        ("shop", &["shop: brief", "shop: again", "shop: by-syslog", "more than 4 KiB]", "shop: key ***"][..]),
        ("unit", &["forger.service: of-unit", "systemd: Started"]),
        ("box", &["paceline-box: boxed"]),
        ("crash", &["crash: fatal: no disk"]),
        ("forger", &["forger: other-value ter2"]),
    ] {
        let read = || run(&format!("paceline logs {name} --node alpha"), texts);
        poll_until(|| Ok(read().is_ok()), || format!("{:?}", read()))?;
        let log = read()?;
        if log.contains("forged") || name == "shop" && log.contains("ter2") {
            return Err(format!("the log of {name} has a forged line or a part of a secret:\n{log}"));
        }
    }
    let report = "--out report.tar.gz; tar -xzOf report.tar.gz --exclude '*@*' --wildcards '*.log'; rm report.tar.gz";
    let state = "$(dirname $(find $(dirname $PACELINE_SOCKET) -name cib.json))";
    for options in [String::new(), format!("--socket /run/none --state-directory {state}")] {
        let log =
            run(&format!("paceline report {options} {report}"), &["request of root: apply", "Started pacelined"])?;
        if log.lines().any(|line| line.ends_with(": forged") || line.ends_with("of-unit")) {
            return Err(format!("the log of the daemon has a forged line:\n{log}"));
        }
    }
    Ok(())
}

fn expect_all_lines(log: &str, node: &str) -> Result<(), String> {
    let numbers = log.lines().filter_map(|line| line.split_once(&format!("{node} shop: "))?.1.parse::<u32>().ok());
    if numbers.eq(1..=1500) { Ok(()) } else { Err(format!("lines of {node} are missing or repeated:\n{log}")) }
}
