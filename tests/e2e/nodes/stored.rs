//! Stored data of earlier releases: the present programs start from each archive in `tests/stored`.

use crate::harness::programs;
use serde_json::Value;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, Instant, SystemTime};

const NODES: [&str; 4] = ["alpha", "beta", "witness", "far"];

/// Age from which the authority of an archive has expired, so that no backup with it can be restored.
const AUTHORITY_VALIDITY: Duration = Duration::from_secs(30 * 365 * 24 * 3600 - 3600);

/// Unpacked archive and its daemons.
struct Hosts {
    daemons: Vec<Child>,
    dir: tempfile::TempDir,
}

impl Drop for Hosts {
    fn drop(&mut self) {
        for daemon in &mut self.daemons {
            let _ = daemon.kill().and_then(|()| daemon.wait());
        }
    }
}

impl Hosts {
    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap_or_default()
    }

    /// Runs a shell script in which `paceline` connects to alpha.
    fn run(&self, script: &str) -> Result<String, String> {
        let path = format!("{}:{}", programs::directory().display(), std::env::var("PATH").unwrap_or_default());
        let mut shell = Command::new("sh");
        shell.args(["-ec", script]).current_dir(self.dir.path()).env("PATH", path);
        programs::output(shell.env("PACELINE_SOCKET", self.path("alpha/run/control.sock")))
    }

    fn expect(&self, script: &str, words: &[&str]) -> Result<(), String> {
        let text = self.run(script)?;
        let missing = words.iter().find(|it| !text.contains(**it));
        missing.map_or(Ok(()), |missing| Err(format!("`{script}` does not show {missing:?}:\n{text}")))
    }

    fn start(&mut self) -> Result<(), String> {
        for node in NODES {
            let log = File::create(self.path(&format!("{node}.log"))).map_err(|error| error.to_string())?;
            let mut daemon = Command::new(programs::directory().join("pacelined"));
            daemon.arg("--config").arg(self.path(&format!("{node}/local.toml"))).stderr(log);
            self.daemons.push(daemon.spawn().map_err(|error| error.to_string())?);
        }
        Ok(())
    }

    /// Waits until a script succeeds.
    fn wait_for(&self, script: &str) -> Result<(), String> {
        let end = Instant::now() + Duration::from_secs(60);
        while let Err(error) = self.run(script) {
            if Instant::now() > end {
                return Err(format!("{error}\n{}", self.run("paceline status --full || true; tail -n 8 *.log")?));
            }
            std::thread::sleep(Duration::from_millis(200));
        }
        Ok(())
    }

    /// Waits for the services, and checks that the cluster shows its old choice until an operator confirms it.
    fn check_services(&self) -> Result<(), String> {
        self.wait_for("ls alpha/run/service-cache beta/run/service-cache beta/run/service-mail")?;
        self.wait_for("grep -x hidden */run/service-web")?;
        self.wait_for("paceline status --full | grep 'only locks'")?;
        self.run("paceline resource create app ocf:test:service --force --yes")?;
        self.run("VISUAL='sed -i s/batch-limit.=.7/batch-limit=8/' paceline config edit --force --yes")?;
        self.expect("paceline config show", &["batch-limit=8", "[resources.app]", "# one on each member\nreplicas = 2"])
    }

    fn confirm_choices(&self) -> Result<(), String> {
        self.expect("paceline config show", &["accept-lock-out-only = true", "accept_pause_risk = true"])?;
        self.expect("paceline status --full", &["only locks"])?;
        self.run("VISUAL='sed -i /^#.Unconfirmed/d' paceline config edit --force --yes")?;
        self.wait_for("paceline status --full >status; ! grep -e 'only locks' -e 'no longer exists' status")
    }
}

/// Unpacks each archive, and runs a test on it.
fn for_each_release(test: impl Fn(&mut Hosts) -> Result<(), String>) -> Result<(), String> {
    let data = Path::new(env!("CARGO_MANIFEST_DIR")).join("../stored");
    // All archives have the same addresses.
    let _lock = File::open(&data).and_then(|it| it.lock().map(|()| it)).map_err(|error| error.to_string())?;
    let files = fs::read_dir(&data).map_err(|error| error.to_string())?.flatten().map(|it| it.path());
    let archives = Vec::from_iter(files.filter(|it| it.extension().is_some_and(|it| it == "gz")));
    if archives.len() < 2 {
        return Err(format!("archives are missing in {}", data.display()));
    }
    for archive in archives {
        let dir = tempfile::Builder::new().prefix("pl").tempdir().map_err(|error| error.to_string())?;
        let mut hosts = Hosts { daemons: Vec::new(), dir };
        hosts.run(&format!("tar --no-same-owner -xzf '{}'", archive.display()))?;
        test(&mut hosts).map_err(|error| format!("{}: {error}", archive.display()))?;
    }
    Ok(())
}

/// The cluster returns after a power cut, with its services, overrides, secrets and history.
pub fn states() -> Result<(), String> {
    for_each_release(|hosts| {
        hosts.start()?;
        hosts.wait_for("grep -x hidden alpha/run/service-web")?;
        let parse = |text: &str| serde_json::from_str::<Value>(text).map_err(|error| error.to_string());
        let revisions = hosts.run("paceline config log --json")?;
        if parse(&revisions)? != parse(&hosts.read("revisions.json"))? {
            return Err(format!("the history has changed: {revisions}"));
        }
        hosts.expect("paceline config log", &["params.password", "batch-limit 7 added"])?;
        hosts.expect("paceline events", &["old is disabled"])?;
        hosts.wait_for("paceline status --full | grep 'far.*maintenance'")?;
        hosts.check_services()?;
        hosts.run("test ! -e alpha/run/service-old -a ! -e beta/run/service-old")?;
        // Release 0.1.0 must be able to return, so nothing that it does not know is stored yet.
        hosts.run("! grep accept- */state/cib.json")?;
        hosts.run("paceline config restore 2 --force --yes; paceline cluster upgrade --yes")?;
        hosts.confirm_choices()?;
        hosts.run("paceline config restore 1 --force --yes")?;
        hosts.confirm_choices()?;
        hosts.run("! ls */state/dropped/*").map(drop)
    })
}

/// New hosts become the cluster of a backup.
pub fn backups() -> Result<(), String> {
    for_each_release(|hosts| {
        let created = Duration::from_secs(hosts.read("created").trim().parse().map_err(|_| "the archive has no time")?);
        let restore = |node: &str| {
            let key = if node == "far" { "" } else { "--key backup.key" };
            hosts.run(&format!(
                "mv {node} lost; paceline cluster restore backup.tar.gz --name {node} --directory {node} {key} --no-start --yes
                 mv lost/local.toml lost/agents lost/ocf lost/run {node}; rm -r lost"
            ))
        };
        match NODES.into_iter().try_for_each(|node| restore(node).map(drop)) {
            Err(error) if SystemTime::now() > SystemTime::UNIX_EPOCH + created + AUTHORITY_VALIDITY => {
                return if error.contains("has expired") { Ok(()) } else { Err(error) };
            }
            restored => restored?,
        }
        hosts.start()?;
        hosts.check_services()?;
        hosts.confirm_choices()
    })
}
