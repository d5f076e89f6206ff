//! Bad input from users and from the network: invalid files, garbage on the ring's port, a foreign certificate.

use crate::harness::sandbox::{NODES, Sandbox, WAIT_TIMEOUT, poll_until, service, with};
use crate::harness::{programs, watch};
use std::fs;
use std::io::{Read, Write};
use std::net::UdpSocket;
use std::os::unix::net::UnixStream;
use std::process::Command;

/// Number of packets that are sent to each node.
const GARBAGE: usize = 5000;

/// A file with several errors: each command reports all of them with their positions, and nothing changes.
pub fn malformed_file() -> Result<(), String> {
    with(&service("web", "monitor = \"1s\""), |sandbox| {
        let before = sandbox.status("alpha")?;
        let bad = "[cluster]\nname = \"e2e\"\ntoken = \"soon\"\n\n[nodes.alpha]\naddresses = [\"127.0.0.1\"]\n\n\
                   [nodes.beta]\naddresses = [\"127.0.0.2\"]\nvotse = 2\n\n[nodes.gamma]\naddresses = [\"127.0.0.3\"]\n\n\
                   [resources.web]\nagent = \"ocf:heartbeat:Dummy\"\nwith = \"databsae\"\nmonitor = 5\n\n\
                   [groups.all]\nmembers = [\"web\", \"site\"]\n";
        let file = sandbox.write("bad.toml", bad)?;
        let file = file.to_string_lossy();
        // Line and column of each error, and the affected word.
        let mistakes = ["3:9", "soon", "10:1", "votse", "17:8", "databsae", "18:11", "21:19", "site"];
        for command in ["validate", "plan", "apply"] {
            sandbox.run_on("alpha", &[command, &file])?.expect_output(1, &mistakes)?;
        }
        let torn = sandbox.write("torn.toml", "[cluster]\nname = \"e2e\n[nodes.alpha\n")?;
        for command in ["validate", "plan", "apply"] {
            sandbox.run_on("alpha", &[command, &torn.to_string_lossy()])?.expect_output(1, &["2:"])?;
        }
        // The active configuration must not have changed.
        for node in NODES {
            let status = sandbox.status(node)?;
            if status["revision"] != before["revision"] {
                return Err(format!("the configuration of {node} has changed: {status:#}"));
            }
        }
        sandbox.check_cluster(&NODES)
    })
}

/// Random bytes, truncated handshakes and packets of unknown versions do not disturb the ring.
pub fn garbage() -> Result<(), String> {
    with(&service("web", "monitor = \"1s\""), |sandbox| {
        let before = sandbox.status("alpha")?;
        let memory: Vec<u64> = NODES.iter().map(|node| sandbox.daemon_memory(node)).collect::<Result<_, _>>()?;
        let (mark, targets) = (watch::now_ms(), addresses(sandbox)?);
        let socket = UdpSocket::bind("127.0.0.1:0").map_err(|error| error.to_string())?;
        let mut random = fastrand::Rng::with_seed(7);
        for number in 0..GARBAGE {
            for target in &targets {
                // If the receiver's queue is full, the packet is lost.
                let _ = socket.send_to(&packet(number, &mut random), target);
            }
            // The cluster must still accept changes.
            if number == GARBAGE / 2 {
                sandbox.apply_mark("beta")?.0.expect_output(0, &["stored on a quorum of nodes"])?;
            }
        }
        sandbox.wait_for_agreement(&NODES)?;
        let after = sandbox.status("alpha")?;
        if after["view"] != before["view"] || after["resources"] != before["resources"] || after["dc"] != before["dc"] {
            return Err(format!("garbage changed the cluster status from {before:#} to {after:#}"));
        }
        for (node, before) in NODES.iter().zip(memory) {
            let after = sandbox.daemon_memory(node)?;
            println!("garbage: memory of {node} {before} KiB, then {after} KiB");
            if after > before + 8 * 1024 {
                return Err(format!(
                    "{GARBAGE} packets of garbage increased the memory of {node} from {before} to {after} KiB"
                ));
            }
            let reported = sandbox.paceline(node, &["events", "--json"])?;
            let reported = reported.lines().filter_map(|line| serde_json::from_str::<watch::Event>(line).ok());
            let reported = reported.filter(|event| event.wall_ms >= mark).count();
            if reported > 200 {
                return Err(format!("{node} reports {reported} events about garbage"));
            }
        }
        sandbox.check_cluster(&NODES)
    })
}

/// Returns the addresses on which the daemons listen.
fn addresses(sandbox: &Sandbox) -> Result<Vec<String>, String> {
    let text = fs::read_to_string(sandbox.dir.join("sandbox.json")).map_err(|error| error.to_string())?;
    let description: serde_json::Value = serde_json::from_str(&text).map_err(|error| error.to_string())?;
    let seats = description["seats"].as_array().ok_or("no seats")?;
    Ok(seats.iter().filter_map(|seat| seat["real"].as_str().map(str::to_owned)).collect())
}

/// Returns an invalid datagram.
fn packet(number: usize, random: &mut fastrand::Rng) -> Vec<u8> {
    let mut noise = |length: usize| -> Vec<u8> { (0..length).map(|_| random.u8(..)).collect() };
    // Long QUIC header: type, version and both connection IDs, then random bytes in place of the encrypted part.
    let long = |version: u32, rest: Vec<u8>| {
        let mut bytes = vec![0xc3];
        bytes.extend(version.to_be_bytes());
        bytes.extend([8, 1, 2, 3, 4, 5, 6, 7, 8, 4, 9, 9, 9, 9, 0, 0x44, 0x90]);
        bytes.extend(rest);
        bytes
    };
    match number % 5 {
        0 => noise(number % 1500),
        1 => long(1, noise(1200)),
        2 => long(1, noise(number % 40)),
        3 => long(0x0bad_0bad, noise(1200)),
        _ => {
            // Short QUIC header, as on an established connection.
            let mut bytes = noise(60);
            bytes[0] = 0x40;
            bytes
        }
    }
}

/// A node with keys of another cluster of the same name: it is refused, both sides report the reason, and the cluster
/// is not disturbed. It rejoins with its own keys.
pub fn foreign_certificate() -> Result<(), String> {
    with(&service("web", "prefer = { alpha = 10 }\nmonitor = \"1s\""), |sandbox| {
        let file = sandbox.write("other.toml", &fs::read_to_string(sandbox.dir.join("cluster.toml")).map_err(text)?)?;
        let out = sandbox.base.join("other");
        let paceline = programs::directory().join("paceline");
        programs::output(Command::new(paceline).args(["cluster", "init"]).arg(&file).arg("--out").arg(&out))?;
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_event("alpha", mark, &["gamma is confirmed off"])?;
        sandbox.wait_for_agreement(&["alpha", "beta"])?;
        let view = sandbox.status("alpha")?["view"].clone();
        let (keys, own) = (sandbox.node_file("gamma", "keys"), sandbox.node_file("gamma", "own-keys"));
        fs::rename(&keys, &own).map_err(text)?;
        fs::rename(out.join("gamma/keys"), &keys).map_err(text)?;

        let mark = watch::now_ms();
        sandbox.sandbox("start", "gamma")?;
        let refused = sandbox.wait_for_event("alpha", mark, &["refused", "certificate"])?;
        println!("foreign certificate: alpha reports: {}", refused.text);
        let outside = sandbox.wait_for_event("gamma", mark, &["refused", "certificate"])?;
        println!("foreign certificate: gamma reports: {}", outside.text);
        if sandbox.status("alpha")?["view"] != view {
            return Err("a node with a foreign certificate changed the view".to_owned());
        }
        let alone = sandbox.status("gamma")?;
        if alone["quorum"]["quorate"] == true {
            return Err(format!("a node with a foreign certificate is quorate on its own: {alone:#}"));
        }
        sandbox.check_cluster(&["alpha", "beta"])?;

        sandbox.sandbox("kill", "gamma")?;
        fs::remove_dir_all(&keys).map_err(text)?;
        fs::rename(&own, &keys).map_err(text)?;
        sandbox.sandbox("start", "gamma")?;
        sandbox.wait_for_status("alpha", "gamma online again", |status| watch::is_online(status, "gamma"))?;
        sandbox.check_cluster(&NODES)
    })
}

/// Garbage on the control socket: invalid requests get an error. Endless lines and too many clients do not keep other
/// clients from getting replies.
pub fn control_socket() -> Result<(), String> {
    with(&service("web", "monitor = \"1s\""), |sandbox| {
        let before = sandbox.daemon_memory("alpha")?;
        let socket = sandbox.node_file("alpha", "control.sock");
        let connect = || -> std::io::Result<UnixStream> {
            let stream = UnixStream::connect(&socket)?;
            stream.set_read_timeout(Some(WAIT_TIMEOUT))?;
            stream.set_write_timeout(Some(WAIT_TIMEOUT))?;
            Ok(stream)
        };
        let request = |path: &str, body: &str| {
            let length = body.len();
            format!("POST {path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}")
        };
        for (sent, expected) in [
            ("\u{1}\u{2}\u{fffd}\r\n\r\n".to_owned(), "HTTP/1.1 400"),
            (request("/status", "{"), "invalid request"),
            (request("/status", "[]"), "invalid request"),
            (request("/explode", ""), "HTTP/1.1 404"),
            (request("/apply", "{\"text\":7}"), "invalid request"),
            (request("/shutdown", "").replace("POST", "GET"), "does not allow the method GET"),
        ] {
            let mut stream = connect().map_err(text)?;
            stream.write_all(sent.as_bytes()).map_err(text)?;
            let mut answer = String::new();
            stream.read_to_string(&mut answer).map_err(text)?;
            if !answer.contains(expected) {
                return Err(format!("the daemon replies to {sent:?} with {answer:?}"));
            }
        }
        for head in ["", "POST /plan HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n4000000\r\n"] {
            let mut endless = connect().map_err(text)?;
            endless.write_all(head.as_bytes()).map_err(text)?;
            let chunk = vec![b'x'; 1 << 20];
            // The daemon closes the connection at some point.
            let sent = (0..64).take_while(|_| endless.write_all(&chunk).is_ok()).count();
            if sent == 64 {
                return Err("a request of 64 MB was read to its end".to_owned());
            }
        }
        let crowd: Vec<UnixStream> = (0..400).map_while(|_| connect().ok()).collect();
        drop(crowd);
        sandbox.wait_for_status("alpha", "a reply after too many clients", |_| true)?;
        let after = sandbox.daemon_memory("alpha")?;
        println!("control socket: memory of alpha {before} KiB, then {after} KiB");
        if after > before + 24 * 1024 {
            return Err(format!("garbage increased the memory of alpha from {before} to {after} KiB"));
        }
        sandbox.check_cluster(&NODES)
    })
}

/// With an unknown key in `local.toml`, the daemon does not start and reports the reason, while the other nodes
/// continue. With a truncated stored configuration, it logs a warning and rejoins.
pub fn damaged_files() -> Result<(), String> {
    with(&service("web", "prefer = { alpha = 10 }\nmonitor = \"1s\""), |sandbox| {
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_event("alpha", mark, &["gamma is confirmed off"])?;
        let local = sandbox.node_file("gamma", "local.toml");
        let good = fs::read_to_string(&local).map_err(text)?;
        fs::write(&local, good.replace("state-directory", "state-dir")).map_err(text)?;
        ends_with(sandbox, &["local.toml is not a valid local file", "state-dir"])?;
        // The cluster still tries to switch gamma on.
        sandbox.sandbox("kill", "gamma")?;
        fs::write(&local, good).map_err(text)?;

        let stored = sandbox.node_file("gamma", "state/cib.json");
        let whole = fs::read(&stored).map_err(text)?;
        fs::write(&stored, &whole[..whole.len() / 2]).map_err(text)?;
        sandbox.check_cluster(&["alpha", "beta"])?;

        sandbox.sandbox("start", "gamma")?;
        sandbox.wait_for_status("alpha", "gamma online again", |status| watch::is_online(status, "gamma"))?;
        let kept = fs::read(sandbox.node_file("gamma", "state/cib.damaged.json")).map_err(text)?;
        if kept != whole[..whole.len() / 2] || sandbox.log("gamma").matches("cib.json is damaged").count() != 1 {
            return Err("gamma must keep the damaged file, and log one warning".to_owned());
        }
        sandbox.check_cluster(&NODES)
    })
}

/// Starts gamma, whose daemon must exit with these words in its log.
fn ends_with(sandbox: &Sandbox, words: &[&str]) -> Result<(), String> {
    sandbox.sandbox("start", "gamma")?;
    poll_until(
        || Ok(!sandbox.request_power("gamma", "status")?["ended"].is_null()),
        || format!("the daemon of gamma runs; it should have exited with {words:?}"),
    )?;
    let log = sandbox.log("gamma");
    match words.iter().find(|word| !log.contains(*word)) {
        Some(word) => Err(format!("the log of gamma does not contain {word:?}")),
        None => Ok(()),
    }
}

fn text(error: std::io::Error) -> String {
    error.to_string()
}
