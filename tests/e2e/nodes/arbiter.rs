//! The arbiter as a separate process for clusters of two nodes: partitions, an arbiter that is down, several clusters,
//! and refused clusters.

pub mod changes;
pub mod installation;
pub mod keys;

use crate::harness::programs::{directory, output};
use crate::harness::sandbox::{POLL_INTERVAL, Sandbox, WAIT_TIMEOUT, poll_until, service, with_pair};
use crate::harness::watch;
use serde_json::Value;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Instant;

/// An arbiter process. Dropping the value stops the process and deletes its files.
struct Arbiter {
    directory: PathBuf,
    fingerprint: String,
    /// Address on which the arbiter listens. It stays the same after a restart.
    address: String,
    process: Option<Child>,
}

impl Arbiter {
    fn new(test: &str) -> Result<Arbiter, String> {
        let directory = std::env::temp_dir().join(format!("paceline-arbiter-{test}-{}", std::process::id()));
        // An earlier run with the same process ID may have left files.
        let _ = fs::remove_dir_all(&directory);
        fs::create_dir_all(&directory).map_err(|error| error.to_string())?;
        let (fingerprint, address) = (String::new(), "127.0.0.1:0".to_owned());
        let mut arbiter = Arbiter { directory, fingerprint, address, process: None };
        let output = arbiter.run(&["init"])?;
        let words = output.split_whitespace().find(|word| word.starts_with("sha256:"));
        arbiter.fingerprint = words.ok_or_else(|| format!("`init` prints no fingerprint: {output}"))?.to_owned();
        arbiter.start()?;
        Ok(arbiter)
    }

    fn command(&self) -> Command {
        let mut command = Command::new(directory().join("paceline-arbiter"));
        command.arg("--state").arg(self.directory.join("state")).arg("--socket").arg(self.directory.join("socket"));
        command.stdin(Stdio::null());
        command
    }

    fn run(&self, arguments: &[&str]) -> Result<String, String> {
        output(self.command().args(arguments))
    }

    fn start(&mut self) -> Result<(), String> {
        let log = File::options().create(true).append(true).open(self.directory.join("log"));
        let mut command = self.command();
        command.args(["serve", "--listen", &self.address]).stderr(log.map_err(|error| error.to_string())?);
        self.process = Some(command.spawn().map_err(|error| format!("cannot start paceline-arbiter: {error}"))?);
        let deadline = Instant::now() + WAIT_TIMEOUT;
        // There is no event for the start of the arbiter.
        while let Err(error) = self.status() {
            if Instant::now() > deadline {
                return Err(format!("{error}\n{}", self.log()));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        self.address = self.status()?["listening"].as_str().unwrap_or_default().to_owned();
        Ok(())
    }

    fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            // The arbiter may have exited already. The tests detect that by missing replies.
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    fn status(&self) -> Result<Value, String> {
        serde_json::from_str(&self.run(&["status", "--json"])?).map_err(|error| error.to_string())
    }

    /// Polls the arbiter's status until `right` accepts it.
    fn until(&self, what: &str, right: impl Fn(&Value) -> bool) -> Result<Value, String> {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        loop {
            let status = self.status()?;
            if right(&status) {
                return Ok(status);
            }
            if Instant::now() > deadline {
                return Err(format!("timed out waiting for {what} from the arbiter: {status:#}"));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    fn log(&self) -> String {
        fs::read_to_string(self.directory.join("log")).unwrap_or_default()
    }

    /// Registers the sandbox's cluster with the arbiter.
    fn serve(&self, sandbox: &Sandbox, cluster: &str) -> Result<(), String> {
        let ca = sandbox.dir.join("ca/ca.pem");
        self.run(&["add", cluster, &ca.to_string_lossy()]).map(drop)
    }

    /// Returns the table for the arbiter in a cluster file.
    fn table(&self) -> String {
        let Arbiter { address, fingerprint, .. } = self;
        format!("\n[quorum.arbiter]\naddress = \"{address}\"\nfingerprint = \"{fingerprint}\"\n")
    }
}

impl Drop for Arbiter {
    fn drop(&mut self) {
        self.kill();
        let _ = fs::remove_dir_all(&self.directory);
    }
}

/// Runs `test` on a cluster of two nodes that has the arbiter's vote and a service that prefers beta.
fn with_vote(
    arbiter: &mut Arbiter,
    test: impl FnOnce(&mut Arbiter, &Sandbox) -> Result<(), String>,
) -> Result<(), String> {
    let services = service("web", "prefer = { beta = 10 }\nmonitor = \"1s\"") + &arbiter.table();
    with_vote_and_services(arbiter, &services, test)
}

/// Like [`with_vote`], with other services.
fn with_vote_and_services(
    arbiter: &mut Arbiter,
    services: &str,
    test: impl FnOnce(&mut Arbiter, &Sandbox) -> Result<(), String>,
) -> Result<(), String> {
    with_pair("e2e", services, |sandbox| {
        arbiter.serve(sandbox, "e2e")?;
        for node in ["alpha", "beta"] {
            wait_for_vote(sandbox, node)?;
        }
        let result = test(arbiter, sandbox);
        result.map_err(|error| format!("{error}\n--- arbiter\n{}", arbiter.log()))
    })
}

/// Returns the arbiter's last reply to a node of the cluster `e2e`.
fn last_reply(status: &Value, node: &str) -> String {
    status["clusters"]["e2e"]["nodes"][node]["answer"].to_string()
}

fn wait_for_vote(sandbox: &Sandbox, node: &str) -> Result<Value, String> {
    let shows = |status: &Value| status["quorum"]["external"]["granted"] == true && status["quorum"]["quorate"] == true;
    sandbox.wait_for_status(node, "a view with the arbiter's vote", shows)
}

fn wait_for_quorum_loss(sandbox: &Sandbox, node: &str) -> Result<Value, String> {
    sandbox.wait_for_status(node, "a view without quorum", |status| {
        status["quorum"]["quorate"] == false && status["quorum"]["external"]["granted"] == false
    })
}

/// In a partition both nodes reach the arbiter: the one with the service keeps quorum, although its name is last.
pub fn partition() -> Result<(), String> {
    with_vote(&mut Arbiter::new("partition")?, |arbiter, sandbox| {
        sandbox.wait_for_status("alpha", "web on beta", |_| {
            sandbox.running_node("web").is_ok_and(|holder| holder == "beta")
        })?;
        sandbox.break_fencing("alpha")?;
        let mark = watch::now_ms();
        sandbox.sandbox("cut", "beta")?;
        wait_for_quorum_loss(sandbox, "alpha")?;
        wait_for_vote(sandbox, "beta")?;
        arbiter.until("the reason why alpha has no quorum", |status| {
            last_reply(status, "alpha").contains("denied: the votes belong to ring")
        })?;
        sandbox.repair_fencing("alpha")?;
        sandbox.wait_for_event("beta", mark, &["alpha is confirmed off"])?;
        sandbox.wait_for_status("beta", "web on beta", |_| {
            sandbox.running_node("web").is_ok_and(|holder| holder == "beta")
        })?;
        sandbox.sandbox("heal", "beta")?;
        sandbox.wait_for_status("beta", "both nodes", |status| {
            watch::is_online(status, "alpha") && watch::is_online(status, "beta")
        })?;
        wait_for_vote(sandbox, "beta").map(drop)
    })
}

/// While the arbiter is down, the cluster keeps quorum with the nodes' votes. In a partition both nodes then lose
/// quorum until the arbiter is back and votes for one of them.
pub fn away() -> Result<(), String> {
    with_vote(&mut Arbiter::new("away")?, |arbiter, sandbox| {
        arbiter.kill();
        sandbox.check_cluster(&["alpha", "beta"])?;
        sandbox.break_fencing("alpha")?;
        sandbox.break_fencing("beta")?;
        sandbox.sandbox("cut", "beta")?;
        wait_for_quorum_loss(sandbox, "alpha")?;
        wait_for_quorum_loss(sandbox, "beta")?;
        sandbox.wait_for_status("beta", "web stopped", |_| sandbox.running_nodes("web").is_empty())?;
        arbiter.start()?;
        // Either node may get the vote: the arbiter does not wait forever for the other one's report.
        let one = |status: &Value| match status["clusters"]["e2e"]["grant"]["members"].as_array().map(Vec::as_slice) {
            Some([one]) => one.as_str().map(str::to_owned),
            _ => None,
        };
        let status = arbiter.until("a grant for one node", |status| one(status).is_some())?;
        let alpha = one(&status).is_some_and(|one| one == "alpha");
        let (holder, other) = if alpha { ("alpha", "beta") } else { ("beta", "alpha") };
        wait_for_vote(sandbox, holder)?;
        // The arbiter and the nodes keep the decision when the arbiter restarts.
        arbiter.kill();
        arbiter.start()?;
        arbiter.until("the same votes as before the restart", |status| {
            last_reply(status, holder).contains("granted") && last_reply(status, other).contains("denied")
        })?;
        wait_for_vote(sandbox, holder)?;
        wait_for_quorum_loss(sandbox, other).map(drop)
    })
}

/// Two clusters with the same node names: each loses a different node, and each survivor keeps quorum.
pub fn two_clusters() -> Result<(), String> {
    let mut arbiter = Arbiter::new("two")?;
    let second = service("web", "") + &arbiter.table();
    with_vote(&mut arbiter, |arbiter, first| {
        with_pair("other", &second, |second| {
            arbiter.serve(second, "other")?;
            wait_for_vote(second, "alpha")?;
            let mark = watch::now_ms();
            first.sandbox("kill", "beta")?;
            second.sandbox("kill", "alpha")?;
            for (sandbox, node, lost) in [(first, "alpha", "beta"), (second, "beta", "alpha")] {
                wait_for_vote(sandbox, node)?;
                sandbox.wait_for_event(node, mark, &[lost, "is confirmed off"])?;
                sandbox
                    .wait_for_status(node, "web", |_| sandbox.running_node("web").is_ok_and(|holder| holder == node))?;
            }
            let clusters = &arbiter.status()?["clusters"];
            let holder = |name: &str| clusters[name]["grant"]["members"][0].as_str().unwrap_or_default().to_owned();
            match (holder("e2e").as_str(), holder("other").as_str()) {
                ("alpha", "beta") => Ok(()),
                other => Err(format!("unexpected holders of the votes: {other:?}")),
            }
        })
    })
}

/// Clusters that are not registered, no longer registered, or registered under another name.
pub fn refused() -> Result<(), String> {
    let arbiter = Arbiter::new("refused")?;
    with_pair("e2e", &(service("web", "") + &arbiter.table()), |sandbox| {
        let reported = |words: &str| {
            sandbox.wait_for_event("alpha", 0, &["no connection to the arbiter", words])?;
            poll_until(
                || Ok(arbiter.log().contains(words)),
                || format!("the arbiter does not log {words:?}:\n{}", arbiter.log()),
            )
        };
        reported("the node's CA is not registered")?;
        arbiter.serve(sandbox, "shop")?;
        reported("the CA of its certificate is registered for cluster shop")?;
        arbiter.run(&["remove", "shop"])?;
        arbiter.serve(sandbox, "e2e")?;
        wait_for_vote(sandbox, "alpha")?;
        // The cluster is no longer registered after this.
        let mark = watch::now_ms();
        arbiter.run(&["remove", "e2e"])?;
        sandbox.wait_for_event("alpha", mark, &["no connection to the arbiter"])?;
        sandbox.check_cluster(&["alpha", "beta"])
    })
}
