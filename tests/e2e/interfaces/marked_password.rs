//! Puts a marked password into each place that takes one. Then searches everything that others can read for it.

use super::stored_secrets::{REMOTE_NODE, expect_in_no_file, is_in_remote_daemon, shell};
use crate::harness::hosts::{FAR, Hosts};
use std::fs;

/// Part of all passwords.
const MARK: &str = "Qm8Marked";

/// Output of the services and the job, which needs the right to logs.
const CUSTOMER: &str = "customer-4711";

/// Each `<NAME>` is a password. No name of a parameter shows that. Everything prints what it gets, and most of it
/// fails.
const SERVICES: &str = r#"
[access]
viewers = ["nobody"]
operators = ["daemon"]
[templates.base]
params = { fourth = "<template>" }
[resources.payroll]
template = "base"
start = 'echo "error: $first $third $fourth for customer-$((4700+11))" >&2; false'
check = 'false'
stop = 'true'
params = { first = "<params>" }
operations = [{ name = "stop", params = { second = "<operation>" } }]
sets = [{ of = "params", score = 5, values = { third = "<set>" }, rule = "date gt 2001-01-01" }]
[resources.worker]
run = 'echo "error: $FIFTH for customer-$((4700+11))"; sleep 2; exit 1'
env = { FIFTH = "<program>" }
[resources.box]
image = "localhost/box:1"
run = 'echo "got ${SIXTH#*-}"; trap exit TERM; while :; do sleep 1; done'
engine-options = ["--network=none", "-e", "TENTH=<option>"]
env = { SIXTH = "<container>", URL = "postgres://shop:<url>@db/shop" }
prefer = { alpha = 100 }
[resources.edge]
run = 'sleep infinity'
prefer = { far = 100 }
[jobs.dump]
run = 'echo "$SEVENTH for customer-$((4700+11))" >&2; sleep 1; exit 1'
env = { SEVENTH = "<job>" }
schedule = "02:30"
with = "box"
[alerts.page]
run = "/bin/true"
env = { EIGHTH = "<alert>" }
[alerts.chat]
run = "/bin/true"
recipients = ["<recipient>"]
[fencing.spare]
agent = "fence_dummy"
enabled = false
nodes = ["alpha"]
params = { status_file = "/run/spare", ninth = "<device>" }
"#;

const PLACES: [&str; 11] =
    ["template", "params", "operation", "set", "program", "container", "url", "job", "alert", "recipient", "device"];

/// Shell function that prints what a user can read with commands, and through the API.
const READ_ALL: &str = r#"read_all() {
    for words in status 'status --json' health 'config show' 'config log' 'config diff' 'events' 'incident last' \
        'resource failures' 'explain payroll' 'job status dump' 'secret list' 'fencing status' 'logs payroll' \
        'logs worker' 'logs dump' decisions audit 'apply cluster.toml --dry-run'; do
        timeout 20 $1 paceline $words 2>&1 </dev/null || true
    done
    for path in status config versions situation secrets fencing operations attributes stored-events; do
        $1 curl -s --unix-socket $PACELINE_SOCKET http://x/$path || true
    done
}"#;

fn value(place: &str) -> String {
    if place == "recipient" { format!("https://chat.invalid/{MARK}-{place}") } else { format!("{MARK}-{place}") }
}

pub fn everywhere() -> Result<(), String> {
    let hosts = Hosts::with_systemd("marked-password", REMOTE_NODE, |host| host.install_podman("localhost/box:1", ""))?;
    hosts.wait_until_idle("alpha", 4)?;
    let test = || {
        // The socket of an installed daemon is in /run, to which all users have access.
        shell(&hosts, "alpha", "chmod 755 . bundle bundle/alpha")?;
        apply(&hosts, value)?;
        expect_hidden(&hosts)?;
        for place in PLACES.into_iter().chain(["option"]) {
            shell(&hosts, "alpha", &format!("echo {} | paceline secret set {place}", value(place)))?;
        }
        // A power cut can leave this file empty.
        shell(&hosts, "alpha", "cd /var/lib/containers/storage/secrets; test -s secrets.json; : >secrets.json")?;
        apply(&hosts, |place| format!("${{secret:{place}}}"))?;
        expect_hidden(&hosts)?;
        let gone =
            "rm services.toml next.toml; ! grep -rlsF -D skip Qm8Marked-url /var/lib/containers/storage/overlay-c*";
        shell(
            &hosts,
            "alpha",
            &format!(
                "{gone}\nfor resource in box payroll worker; do paceline resource disable $resource --yes; done; paceline wait"
            ),
        )?;
        let inputs = format!(
            "for file in bundle/*/state/decisions/*; do tail -n +2 $file | zcat -f; done | grep -c {MARK} | grep -x 0"
        );
        shell(&hosts, "alpha", &inputs)?;
        // Journals keep what services have printed before the move.
        let files = format!("! grep -rsaF -D skip --exclude-dir=machines {MARK} . >&2");
        shell(&hosts, "alpha", &files)?;
        expect_in_no_file(&hosts, &[FAR], &format!("{MARK}-url"))
    };
    test().map_err(|error| format!("{error}\n{}", hosts.logs()))
}

/// Applies the services with this text in each place, and waits until all of them have run.
fn apply(hosts: &Hosts, text: fn(&str) -> String) -> Result<(), String> {
    // Options of the engine can have no secret.
    let option = Some(text("option")).filter(|it| it.contains(MARK)).unwrap_or_default();
    let services = PLACES
        .iter()
        .fold(SERVICES.replace("<option>", &option), |file, it| file.replace(&format!("<{it}>"), &text(it)));
    fs::write(hosts.directory.join("services.toml"), services).map_err(|error| error.to_string())?;
    let script =
        "cat cluster.toml services.toml >next.toml; paceline apply next.toml --yes --force; paceline wait box started
        timeout 60 sh -c 'until paceline resource failures worker | grep customer; do sleep 1; done'
        paceline logs box | grep got.container; paceline job run dump --wait | grep -v succeeded || true
        paceline job status dump | grep customer";
    shell(hosts, "alpha", script).map(drop)
}

/// Fails if a password or the output reaches a reader without the right to it.
fn expect_hidden(hosts: &Hosts) -> Result<(), String> {
    let user = |name: &str| format!("{READ_ALL}; read_all 'setpriv --reuid={name} --regid=nogroup --clear-groups'");
    let archives =
        "mkdir out; cd out; paceline report >/dev/null; paceline cluster backup b.gz --ca ../bundle/ca --key key
                    for archive in *gz; do tar -xOf $archive; done; cd ..; rm -r out";
    let readers = [
        ("viewer", "alpha", user("nobody"), "payroll", vec![MARK, CUSTOMER]),
        ("operator", "alpha", user("daemon"), CUSTOMER, vec![MARK]),
        (
            "remote node",
            FAR,
            format!("{READ_ALL}; read_all | grep -v 'may not read\\|payroll.*no resource'"),
            "edge",
            vec![MARK, CUSTOMER, "localhost/box"],
        ),
        ("report or backup", "alpha", archives.to_owned(), "payroll", vec![MARK, "PRIVATE KEY"]),
        ("process list", "alpha", "paceline job run dump; ps -eww -o args".to_owned(), "conmon", vec![MARK]),
    ];
    for (reader, node, script, expected, hidden) in readers {
        let text = shell(hosts, node, &script)?;
        if let Some(line) = text.lines().find(|line| hidden.iter().any(|it| line.contains(it))) {
            return Err(format!("the {reader} has one of {hidden:?}: {line}"));
        }
        text.contains(expected).then_some(()).ok_or(format!("the {reader} lacks {expected}:\n{text}"))?;
    }
    shell(hosts, FAR, "! paceline status --json | grep 'payroll\\|worker' >&2")?;
    (!is_in_remote_daemon(hosts, MARK)?).then_some(()).ok_or("the remote daemon has a password".to_owned())
}
