//! `paceline check` without a file: shows how each loss would affect the running cluster. The daemon is replaced by a
//! thread that sends two replies.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixListener;
use std::path::Path;
use std::process::{Command, Output};

/// Three nodes, any of which can run both services.
const FILE: &str = "[cluster]\nname = \"shop\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[nodes.beta]\naddresses = [\"10.0.0.2\"]\n\
                    [nodes.gamma]\naddresses = [\"10.0.0.3\"]\n[fencing.power]\nagent = \"fence_test\"\nnodes = [\"alpha\", \"beta\", \"gamma\"]\n\
                    [resources.web]\nagent = \"ocf:heartbeat:Dummy\"\nprefer = { alpha = 10 }\n\
                    [resources.db]\nagent = \"ocf:heartbeat:Dummy\"\nprefer = { beta = 10 }\n";

fn paceline(home: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_paceline"));
    command.args(arguments).current_dir(home).env("PACELINE_SOCKET", "daemon.sock").output().unwrap()
}

fn text(output: &Output) -> String {
    let has_problem = String::from_utf8_lossy(&output.stdout).contains("! ");
    assert_eq!(output.status.code(), Some(i32::from(has_problem)), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Replies to the requests of one command: the situation after `what_if`, any status, and the cluster file.
fn daemon(home: &Path, file: &str, what_if: &[&str]) -> std::thread::JoinHandle<()> {
    let file = file.to_owned();
    std::fs::write(home.join("shop.toml"), &file).unwrap();
    text(&paceline(home, &[&["simulate", "--config", "shop.toml", "--save", "state.json"][..], what_if].concat()));
    let state: serde_json::Value =
        serde_json::from_str(&std::fs::read_to_string(home.join("state.json")).unwrap()).unwrap();
    let listener = UnixListener::bind(home.join("daemon.sock")).unwrap();
    std::thread::spawn(move || {
        let (stream, _) = listener.accept().unwrap();
        let requests = BufReader::new(&stream).lines().map(Result::unwrap).filter(|line| line.contains("POST"));
        for request in requests.take(3) {
            let answer = match request.split(' ').nth(1).unwrap() {
                "/situation" => serde_json::json!({ "response": "situation", "situation": state }),
                "/config" => {
                    serde_json::json!({ "response": "config", "text": file, "revision": 1 })
                }
                "/status" => {
                    let status = serde_json::from_str(include_str!("../../crm/api/src/summary/examples/failover.json"));
                    serde_json::json!(api::control::ControlResponse::Summary(status.unwrap()))
                }
                other => panic!("unexpected request {other}"),
            };
            let text = format!("{answer}\n");
            write!(&stream, "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{text}", text.len()).unwrap();
        }
    })
}

#[test]
fn the_running_cluster_is_checked_as_it_is() {
    let home = tempfile::tempdir().unwrap();
    let daemon = daemon(home.path(), FILE, &["--node-standby", "beta"]);
    let printed = text(&paceline(home.path(), &["check", "--losses", "2"]));
    daemon.join().unwrap();
    let expected = "\
Present nodes, when the cluster is idle
  alpha: web
  beta: nothing
  gamma: db

Without alpha
    web moves from alpha to gamma

Without beta
  nothing changes

Without gamma
    db moves from gamma to alpha
";
    assert!(printed.starts_with(expected), "{printed}");
    assert!(printed.contains("\nWithout alpha and gamma\n  the remaining nodes have no quorum\n"), "{printed}");
}

/// Returns the output before "Present nodes", and the last line, for a cluster with this file after `what_if`.
fn first_and_last(file: &str, what_if: &[&str]) -> (String, String) {
    let home = tempfile::tempdir().unwrap();
    let daemon = daemon(home.path(), file, what_if);
    let printed = text(&paceline(home.path(), &["check"]));
    daemon.join().unwrap();
    let first = printed.split("Present nodes").next().unwrap().to_owned();
    (first, printed.lines().last().unwrap().to_owned())
}

#[test]
fn missing_resources_are_reported_first() {
    let disabled = format!("{FILE}target-role = \"stopped\"\n[[order]]\nfirst = \"db\"\nthen = \"web\"\n");
    let (first, last) = first_and_last(&disabled, &[]);
    assert!(first.starts_with("! web should run and does not: it starts after db (`[[order]]` at"), "{first}");
    assert!(first.contains("db: it is disabled"), "{first}");
    assert!(last.starts_with("1 problem found"), "{last}");

    let (first, last) = first_and_last(FILE, &["--quorum", "no"]);
    assert!(first.starts_with("! there is no quorum") && first.contains("! web should run and does not"), "{first}");
    assert!(last.starts_with("3 problems found"), "{last}");

    let failed = ["alpha", "beta", "gamma"].map(|node| format!("web:start:1@{node}"));
    let what_if: Vec<&str> = failed.iter().flat_map(|failure| ["--op-fail", failure]).collect();
    let (first, _) = first_and_last(FILE, &what_if);
    assert!(first.starts_with("! web should run and does not: "), "{first}");
}

#[test]
fn the_loss_of_a_site_promises_only_what_the_database_and_the_fence_devices_allow() {
    let home = tempfile::tempdir().unwrap();
    let without_site = |agent: &str, options: &str| {
        let node = |(name, site)| format!("{name} = {{ addresses = ['{name}'], attributes.site = '{site}' }}\n");
        let nodes: String = [("a1", "a"), ("a2", "a"), ("b1", "b"), ("b2", "b")].map(node).concat();
        let file = format!(
            "cluster.name = 'shop'\n[nodes]\n{nodes}c = {{ addresses = ['c'], role = 'vote-only' }}\n\
             [fencing.one]\nagent = '{agent}'\nnodes = 'all'\n[resources.db]\nagent = 'postgresql'\n\
             params = {{ datadir = '/db', password = 'secret' }}\n{options}"
        );
        std::fs::write(home.path().join("shop.toml"), file).unwrap();
        let shown = text(&paceline(home.path(), &["check", "shop.toml"]));
        let part = shown.split("\n\n").find(|it| it.starts_with("Without site a")).unwrap();
        Vec::from_iter(part.split_whitespace()).join(" ")
    };
    let spread = "replicas = 4\nspread = 'site'";
    let right = without_site("watchdog", spread);
    assert!(right.contains("db is promoted on b") && !right.contains('!'), "{right}");
    for (agent, options, words) in [
        ("watchdog", "replicas = 4", "! db is not promoted on any node (was on a1): some acknowledged writes"),
        ("watchdog", "replicas = 3\nspread = 'site'\navoid = ['b2']", "! db has no standby left"),
        ("fence_strip", spread, "! the fence devices of a1, a2 may fail with site a"),
    ] {
        let shown = without_site(agent, options);
        assert!(shown.contains(words), "{shown}");
    }
}
