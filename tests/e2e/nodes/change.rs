//! Changes to a running cluster: timeouts, addresses, nodes and keys. Each daemon runs on its own loopback address and
//! without a sandbox, which would replace the addresses.

use crate::harness::programs::{self, output};
use crate::harness::sandbox::POLL_INTERVAL;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::net::UdpSocket;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// Timeout for each wait.
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);
/// Default port of the ring.
const PORT: u16 = 5405;
/// Token timeouts before and after a change. The first one is so long that the time until a loss is detected shows
/// which one applies, and that a busy host causes no new view.
const BEFORE: (&str, Duration) = ("4s", Duration::from_secs(4));
const AFTER: (&str, Duration) = ("300ms", Duration::from_millis(300));

/// Daemons, each a process. Dropping the value stops them.
pub struct Daemons {
    base: PathBuf,
    /// Address of each node.
    places: BTreeMap<&'static str, String>,
    token: &'static str,
    running: BTreeMap<&'static str, Child>,
}

impl Daemons {
    /// Creates keys for all nodes in `names` and starts their daemons.
    pub fn up(test: &str, names: &[&'static str]) -> Result<Daemons, String> {
        let base = std::env::temp_dir().join(format!("paceline-e2e-{test}-{}", std::process::id()));
        // An earlier run with the same process ID may have left files.
        let _ = fs::remove_dir_all(&base);
        fs::create_dir_all(&base).map_err(|error| format!("{}: {error}", base.display()))?;
        let places = names.iter().zip(1..).map(|(name, number)| (*name, loopback_address(number))).collect();
        let mut daemons = Daemons { base, places, token: BEFORE.0, running: BTreeMap::new() };
        let file = daemons.file()?;
        let out = daemons.base.join("nodes");
        output(paceline().args(["cluster", "init"]).arg(file).arg("--out").arg(&out))?;
        for name in names {
            daemons.start(name)?;
        }
        daemons.wait_for_view(names)?;
        Ok(daemons)
    }

    /// Writes the cluster file with the current settings.
    fn file(&self) -> Result<PathBuf, String> {
        let nodes: String =
            self.places.iter().map(|(name, place)| format!("[nodes.{name}]\naddresses = [\"{place}\"]\n\n")).collect();
        let text = format!(
            "[cluster]\nname = \"change\"\ntoken = \"{}\"\n\n{nodes}[properties]\nfencing-enabled = false\n",
            self.token
        );
        let path = self.base.join("cluster.toml");
        fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
        Ok(path)
    }

    pub fn home(&self, node: &str) -> PathBuf {
        self.base.join("nodes").join(node)
    }

    pub fn start(&mut self, node: &'static str) -> Result<(), String> {
        let home = self.home(node);
        let local = format!(
            "node = \"{node}\"\ncluster-file = {:?}\nkeys-directory = \"keys\"\nstate-directory = \"state\"\n\
             control-socket = \"control.sock\"\nrealtime = false\n",
            self.base.join("cluster.toml").display().to_string()
        );
        fs::write(home.join("local.toml"), local).map_err(|error| error.to_string())?;
        let log = fs::OpenOptions::new().create(true).append(true).open(home.join("log"));
        let log = log.map_err(|error| error.to_string())?;
        let daemon = Command::new(programs::directory().join("pacelined"))
            .arg("--config")
            .arg(home.join("local.toml"))
            .env("NO_COLOR", "1")
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .map_err(|error| format!("cannot start the daemon of {node}: {error}"))?;
        self.running.insert(node, daemon);
        Ok(())
    }

    /// Stops a daemon in order, and waits until it has ended.
    pub fn stop(&mut self, node: &str) -> Result<(), String> {
        let mut daemon = self.running.remove(node).ok_or("the daemon does not run")?;
        output(Command::new("kill").args(["-TERM", &daemon.id().to_string()]))?;
        daemon.wait().map(drop).map_err(|error| error.to_string())
    }

    /// Stops a daemon as a power cut would: other nodes do not even get an error for its closed port.
    fn freeze(&self, node: &str) -> Result<(), String> {
        let daemon = self.running.get(node).ok_or("the daemon does not run")?;
        output(Command::new("kill").args(["-STOP", &daemon.id().to_string()])).map(drop)
    }

    pub fn ask(&self, node: &str, arguments: &[&str]) -> Result<String, String> {
        output(paceline().arg("--socket").arg(self.home(node).join("control.sock")).args(arguments))
    }

    pub fn json(&self, node: &str, arguments: &[&str]) -> Result<Value, String> {
        serde_json::from_str(&self.ask(node, arguments)?).map_err(|error| error.to_string())
    }

    /// Writes the cluster file with the current settings and applies it.
    fn apply(&self, node: &str) -> Result<String, String> {
        let file = self.file()?;
        self.ask(node, &["apply", &file.to_string_lossy()])
    }

    /// Polls until `right` returns `true`. There is no event for most of these conditions.
    pub fn until(&self, what: &str, right: impl Fn() -> Result<bool, String>) -> Result<(), String> {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        let mut last = Ok(false);
        while Instant::now() < deadline {
            last = right();
            if last == Ok(true) {
                return Ok(());
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        Err(format!("timed out waiting until {what} ({last:?})\n{}", self.logs()))
    }

    /// Waits until exactly these nodes form one quorate view.
    pub fn wait_for_view(&self, names: &[&str]) -> Result<(), String> {
        self.until(&format!("{names:?} form a view"), || {
            for name in names {
                let ring = self.json(name, &["ring", "status", "--json"])?;
                let members: Vec<&str> =
                    ring["members"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
                if members != names || ring["phase"] != "operate" {
                    return Ok(false);
                }
                if self.json(name, &["status", "--json"])?["quorum"]["quorate"] != true {
                    return Ok(false);
                }
            }
            Ok(true)
        })
    }

    /// Returns `true` if all links between these nodes are up and use these addresses.
    fn linked(&self, names: &[&str], places: &BTreeMap<&'static str, String>) -> Result<bool, String> {
        for name in names {
            let links = self.json(name, &["link", "status", "--json"])?;
            for (peer, of) in links.as_object().ok_or("no links")? {
                let there = of["links"][0]["address"].as_str().unwrap_or_default();
                if !there.starts_with(&format!("{}:", places[peer.as_str()])) || of["links"][0]["up"] != true {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Returns the number of views that each node has seen.
    fn views(&self, names: &[&str]) -> Result<Vec<u64>, String> {
        let views = |name: &&str| Ok(self.json(name, &["ring", "status", "--json"])?["views"].as_u64().unwrap_or(0));
        names.iter().map(views).collect()
    }

    fn logs(&self) -> String {
        let log = |name: &&str| {
            let text = fs::read_to_string(self.home(name).join("log")).unwrap_or_default();
            let lines: Vec<&str> = text.lines().collect();
            format!("--- {name}\n{}\n", lines[lines.len().saturating_sub(25)..].join("\n"))
        };
        self.running.keys().map(log).collect()
    }
}

impl Drop for Daemons {
    fn drop(&mut self) {
        for daemon in self.running.values_mut() {
            // The daemon may have exited already.
            let _ = daemon.kill();
            let _ = daemon.wait();
        }
        let _ = fs::remove_dir_all(&self.base);
    }
}

/// Returns a loopback address that no concurrent test uses.
fn loopback_address(number: u8) -> String {
    let [a, b] = std::process::id().to_le_bytes()[..2] else { unreachable!("a slice of two") };
    format!("127.{}.{b}.{number}", a | 1)
}

fn paceline() -> Command {
    let mut command = Command::new(programs::directory().join("paceline"));
    command.env_remove("PACELINE_SOCKET").env_remove("PACELINE_SANDBOX").env("NO_COLOR", "1").stdin(Stdio::null());
    command
}

/// The token timeout and two addresses change without a new view. A loss is then detected within the new timeout.
pub fn times_and_addresses() -> Result<(), String> {
    const NAMES: [&str; 3] = ["alpha", "beta", "gamma"];
    let mut daemons = Daemons::up("times", &NAMES)?;
    let before = daemons.views(&NAMES)?;
    daemons.token = AFTER.0;
    daemons.places.insert("alpha", loopback_address(11));
    daemons.places.insert("gamma", loopback_address(13));
    daemons.apply("beta")?;
    daemons.until("the links are at the new addresses", || daemons.linked(&NAMES, &daemons.places))?;
    let shown = daemons.json("gamma", &["ring", "status", "--json"])?;
    if shown["token_timeout_ms"] != serde_json::json!(AFTER.1.as_millis()) {
        return Err(format!("the ring of gamma does not use the new token timeout: {shown:#}"));
    }
    let after = daemons.views(&NAMES)?;
    if before != after {
        return Err(format!("a change caused a new view: {before:?}, {after:?}\n{}", daemons.logs()));
    }
    let start = Instant::now();
    daemons.freeze("gamma")?;
    daemons.wait_for_view(&["alpha", "beta"])?;
    let took = start.elapsed();
    println!("token {} changed to {}; a loss led to a new view within {took:.1?}", BEFORE.0, AFTER.0);
    if took > BEFORE.1 * 3 / 4 {
        return Err(format!("the loss was only detected after {took:?}\n{}", daemons.logs()));
    }
    Ok(())
}

/// If one member cannot use a new address, the change is refused on all members with the node and the reason. The same
/// file is applied once the address is free.
pub fn on_all_or_none() -> Result<(), String> {
    const NAMES: [&str; 3] = ["alpha", "beta", "gamma"];
    let mut daemons = Daemons::up("none", &NAMES)?;
    let (before, places) = (daemons.views(&NAMES)?, daemons.places.clone());
    let file = daemons.ask("alpha", &["config", "show"])?;
    // Another program uses the new address of beta.
    let taken = UdpSocket::bind((loopback_address(22), PORT)).map_err(|error| error.to_string())?;
    let cases = [
        ("beta", loopback_address(22), "beta: cannot use UDP address"),
        ("beta", "192.0.2.22".to_owned(), "beta: cannot use UDP address"),
        ("gamma", "gamma.invalid".to_owned(), "cannot resolve address gamma.invalid:5405 of gamma"),
    ];
    for (node, address, why) in cases {
        daemons.token = AFTER.0;
        daemons.places = places.clone();
        daemons.places.insert("alpha", loopback_address(21));
        daemons.places.insert(node, address.clone());
        let output = daemons.apply("gamma").err().ok_or("a file was applied although a member cannot use it")?;
        println!("{output}");
        if ![why, &address, "was not changed on any node"].iter().all(|word| output.contains(word)) {
            return Err(format!("unexpected error: {output}"));
        }
        for name in NAMES {
            if daemons.ask(name, &["config", "show"])? != file {
                return Err(format!("{name} has changed its cluster file\n{}", daemons.logs()));
            }
            if daemons.json(name, &["ring", "status", "--json"])?["token_timeout_ms"] != BEFORE.1.as_millis() as u64 {
                return Err(format!("{name} has changed its token timeout\n{}", daemons.logs()));
            }
        }
        if !daemons.linked(&NAMES, &places)? {
            return Err(format!("a member has changed its address\n{}", daemons.logs()));
        }
        daemons
            .until("alpha releases its new address", || Ok(UdpSocket::bind((loopback_address(21), PORT)).is_ok()))?;
    }
    drop(taken);
    daemons.places = places;
    daemons.places.extend([("alpha", loopback_address(21)), ("beta", loopback_address(22))]);
    daemons.apply("gamma")?;
    daemons.until("the links are at the new addresses", || daemons.linked(&NAMES, &daemons.places))?;
    let after = daemons.views(&NAMES)?;
    if before != after {
        return Err(format!("a change caused a new view: {before:?}, {after:?}\n{}", daemons.logs()));
    }
    Ok(())
}

/// A node that was removed is refused with a reason. It joins once the file includes it and it has new keys.
pub fn a_fourth_node() -> Result<(), String> {
    const NAMES: [&str; 4] = ["alpha", "beta", "delta", "gamma"];
    let mut daemons = Daemons::up("fourth", &NAMES)?;
    // The fourth node leaves and is removed from the file.
    daemons.ask("delta", &["node", "standby", "delta"])?;
    daemons.stop("delta")?;
    let rest = ["alpha", "beta", "gamma"];
    daemons.wait_for_view(&rest)?;
    let place = daemons.places.remove("delta").ok_or("delta has no address")?;
    daemons.ask("alpha", &["node", "remove", "delta"])?;
    let before = daemons.views(&rest)?;
    daemons.start("delta")?;
    daemons.wait_for_log("beta", "the cluster has no other node of that name")?;
    if daemons.views(&rest)? != before {
        return Err(format!("a removed node caused a new view\n{}", daemons.logs()));
    }
    daemons.places.insert("delta", place);
    daemons.ask("gamma", &["apply", &daemons.file()?.to_string_lossy(), "--yes"])?;
    daemons.wait_for_log("delta", "was revoked; the node needs new keys")?;
    daemons.restore_keys("delta", "alpha")?;
    daemons.wait_for_view(&NAMES)
}

impl Daemons {
    /// Restarts a node with new keys from a backup of the node that has the authority.
    fn restore_keys(&mut self, node: &'static str, signer: &str) -> Result<(), String> {
        let [backup, ca] = [self.base.join("backup"), self.home(signer).join("ca")].map(|it| it.display().to_string());
        self.ask(signer, &["cluster", "backup", &backup, "--ca", &ca])?;
        self.stop(node)?;
        fs::remove_file(self.home(node).join("local.toml")).map_err(|error| error.to_string())?;
        let restore = ["cluster", "restore", &backup, "--name", node, "--no-start", "--yes", "--directory"];
        output(paceline().args(restore).arg(self.home(node)))?;
        self.start(node)
    }

    fn wait_for_log(&self, node: &str, words: &str) -> Result<(), String> {
        let log = || fs::read_to_string(self.home(node).join("log")).unwrap_or_default();
        self.until(&format!("{node} logs {words:?}"), || Ok(log().contains(words)))
    }

    /// Runs a shell command in the directory of a node.
    fn shell(&self, node: &str, line: &str) -> Result<(), String> {
        output(Command::new("sh").args(["-ec", line]).current_dir(self.home(node))).map(drop)
    }
}

/// Keys and the authority are replaced without a new view. A node that cannot store its keys stays, and is reported. A
/// revocation covers the earlier keys of a node, and those of a replaced authority are refused.
pub fn keys() -> Result<(), String> {
    const NAMES: [&str; 3] = ["alpha", "beta", "gamma"];
    let mut daemons = Daemons::up("keys", &NAMES)?;
    let before = daemons.views(&NAMES)?;
    let risks = |daemons: &Daemons| daemons.json("alpha", &["status", "--json"]).map(|it| it["risks"].to_string());
    daemons.shell("gamma", "cp -a keys first; mkdir keys/.next.key.new")?;
    let replaced = daemons.ask("beta", &["cluster", "keys", "replace-authority"]);
    if !replaced.as_ref().is_err_and(|it| it.contains("in use yet on gamma") && it.contains("cannot write")) {
        return Err(format!("the failed write was not reported: {replaced:?}"));
    }
    daemons.until("alpha warns", || Ok(risks(&daemons)?.contains("the certificate of gamma is not renewed")))?;
    daemons.shell("gamma", "rmdir keys/.next.key.new")?;
    daemons.ask("gamma", &["cluster", "keys", "renew"])?;
    daemons.until("the warnings end", || Ok(!risks(&daemons)?.contains("certificate")))?;
    daemons.until("alpha deletes the old authority", || Ok(!daemons.home("alpha").join("ca").exists()))?;
    daemons.shell("gamma", "cp -a keys second")?;
    daemons.ask("alpha", &["cluster", "keys", "renew", "gamma"])?;
    let after = daemons.views(&NAMES)?;
    if before != after {
        return Err(format!("keys caused a new view: {before:?}, {after:?}\n{}", daemons.logs()));
    }

    let expect_refusal = |daemons: &mut Daemons, keys: &str, words: &str| {
        daemons.stop("gamma")?;
        daemons.shell("gamma", &format!("rm -r keys log; mv {keys} keys"))?;
        daemons.start("gamma")?;
        daemons.wait_for_log("gamma", words)?;
        let status = || daemons.ask("gamma", &["status"]).unwrap_or_else(|error| error);
        daemons.until("gamma shows the refusal", || Ok(status().contains("gamma cannot join")))?;
        daemons.wait_for_view(&["alpha", "beta"])
    };
    expect_refusal(&mut daemons, "first", "authority that was replaced")?;
    let keys = daemons.json("alpha", &["cluster", "keys", "show", "--json"])?;
    for (other, words) in
        [(&keys["authority"], "of the authority"), (&keys["nodes"]["beta"]["certificate"], "belongs to beta")]
    {
        let fingerprint = other["fingerprint"].as_str().unwrap_or_default();
        let result = daemons.ask("alpha", &["cluster", "keys", "revoke", "gamma", "--certificate", fingerprint]);
        if !result.as_ref().is_err_and(|it| it.contains(words)) {
            return Err(format!("the revocation of another certificate was not refused: {result:?}"));
        }
    }
    daemons.ask("alpha", &["cluster", "keys", "revoke", "gamma"])?;
    expect_refusal(&mut daemons, "second", "was revoked; the node needs new keys")?;
    daemons.restore_keys("gamma", "beta")?;
    daemons.wait_for_view(&NAMES)
}
