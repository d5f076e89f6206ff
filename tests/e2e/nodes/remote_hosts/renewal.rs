//! Three members and a remote node with short-lived certificates: renewals and new authorities, with absent nodes and
//! power cuts.

use super::{FAR, NODE, NODES, POWER, Site};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::time::{Duration, Instant};

const REPLACE: [&str; 3] = ["cluster", "keys", "replace-authority"];

pub fn seconds() -> Result<(), String> {
    run(Duration::from_secs(20))
}

pub fn minutes() -> Result<(), String> {
    run(Duration::from_secs(120))
}

impl Site {
    fn json(&self, node: &str, command: &[&str]) -> Value {
        let text = self.0.paceline(node, &[command, &["--json"]].concat());
        serde_json::from_str(&text.unwrap_or_default()).unwrap_or_default()
    }

    fn key_file(&self, node: &str, name: &str) -> String {
        fs::read_to_string(self.0.directory.join(format!("bundle/{node}/keys/{name}"))).unwrap_or_default()
    }

    /// Waits until each of these nodes has replaced its key twice.
    fn wait_for_renewals(&self, nodes: &[&str], validity: Duration) -> Result<(), String> {
        let (began, mut keys) = (Instant::now(), vec![BTreeSet::new(); nodes.len()]);
        while keys.iter().any(|it| it.len() < 3) || began.elapsed() < validity {
            self.expect(began.elapsed() < 2 * validity, "keys were not renewed")?;
            nodes.iter().zip(&mut keys).for_each(|(node, seen)| seen.extend([self.key_file(node, "node.key")]));
            std::thread::sleep(Duration::from_millis(500));
        }
        self.expect(keys.iter().all(|it| it.len() < 6), "keys were renewed too often")
    }

    /// Waits until all nodes are online, and trust only the authority that `signer` has.
    fn wait_for_authority(&self, signer: &str) -> Result<(), String> {
        self.0.wait_until_idle(signer, 4)?;
        let authority = || fs::read_to_string(self.0.directory.join(format!("bundle/{signer}/ca/ca.pem"))).ok();
        let is_done = || NODES.iter().chain([&FAR]).all(|node| Some(self.key_file(node, "ca.pem")) == authority());
        self.wait_for("the end of the replacement", is_done).map(drop)
    }
}

fn run(validity: Duration) -> Result<(), String> {
    let mut site = Site::start("renewal", &format!("{NODE}{POWER}"), FAR)?;
    let file = site.0.directory.join("short.toml");
    // Other tests run at the same time, and must cause no view either.
    let options = format!("[cluster]\ntoken = '3s'\ncertificate-validity = '{}s'\n", validity.as_secs());
    let text = site.0.paceline("alpha", &["config", "show"])?.replace("[cluster]\n", &options);
    fs::write(&file, text).map_err(|error| error.to_string())?;
    site.0.paceline("alpha", &["apply", &file.to_string_lossy(), "--yes", "--wait"])?;
    let (starts, view) = (site.starts(), |site: &Site| site.json("beta", &["ring", "status"])["view"].clone());

    // Gamma misses the renewals, a new authority, and the expiry of its own certificate.
    site.0.paceline("alpha", &["cluster", "keys", "renew", "gamma"])?;
    site.0.run("gamma", &["systemctl", "stop", "pacelined"])?;
    site.0.wait_until_idle("alpha", 3)?;
    let before = view(&site);
    site.0.paceline("beta", &REPLACE)?;
    site.expect(site.0.paceline("beta", &REPLACE)?.contains("is in progress"), "a second authority")?;
    site.wait_for_renewals(&["alpha", "beta", FAR], validity)?;
    site.expect(before.is_string() && view(&site) == before, "new keys caused a view")?;
    let risks = site.json("alpha", &["status"])["risks"].to_string();
    site.expect(risks.contains("have new certificates: gamma"), "the incomplete replacement is no risk")?;

    // The host with the new authority loses power in the middle of the replacement.
    site.0.cut_power("beta")?;
    site.0.run("gamma", &["systemctl", "start", "pacelined"])?;
    site.wait_for("the fencing", || {
        site.0.paceline("alpha", &["fencing", "history"]).is_ok_and(|it| it.contains("of beta"))
    })?;
    site.0.wait_until_idle("gamma", 3)?;
    site.0.paceline("gamma", &REPLACE)?;
    site.0.boot("beta")?;
    site.wait_for_authority("gamma")?;
    let before = view(&site);
    site.0.paceline("alpha", &REPLACE)?;
    site.wait_for_authority("alpha")?;
    site.wait_for_renewals(&["alpha", "beta", "gamma", FAR], validity)?;
    site.expect(view(&site) == before, "new keys caused a view")?;

    // The next daemons connect in time with keys that their predecessors did not start with.
    for node in ["gamma", FAR] {
        site.0.run(node, &["systemctl", "kill", "--kill-whom=main", "--signal=KILL", "pacelined"])?;
        std::thread::sleep(Duration::from_secs(4));
        site.0.wait_until_idle("alpha", 4)?;
    }
    let history = site.0.paceline("alpha", &["fencing", "history"])?;
    println!("{history}{}", site.0.paceline("alpha", &["cluster", "keys", "show"])?);
    site.expect(["alpha", "gamma", FAR].iter().all(|it| !history.contains(&format!("of {it}"))), "a node was fenced")?;
    site.expect_undisturbed(&starts, "new keys")
}
