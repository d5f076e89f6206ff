//! Creates a cluster of three hosts from scratch: the first one invites the others. No file is copied by hand.

use crate::harness::programs::{self, run};
use crate::harness::sandbox::{POLL_INTERVAL, WAIT_TIMEOUT};
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

/// Loopback addresses that no other test uses.
const ADDRESSES: [(&str, &str); 3] = [("alpha", "127.9.0.1"), ("beta", "127.9.0.2"), ("gamma", "127.9.0.3")];

/// Hosts that start with an empty directory.
struct Machines {
    directory: PathBuf,
    paceline: String,
    /// Daemon of each host, and other processes.
    children: Vec<(String, Child)>,
}

impl Machines {
    fn home(&self, node: &str) -> PathBuf {
        self.directory.join(node)
    }

    /// Starts the daemon as its unit would, with state and socket in the host's directory.
    fn start(&mut self, node: &str) -> Result<(), String> {
        let (home, file) = (self.home(node), self.home(node).join("local.toml"));
        let place = |path: &str| home.join(path).display().to_string();
        let text = fs::read_to_string(&file).map_err(|error| format!("{}: {error}", file.display()))?;
        let text = text.replace("/var/lib/paceline", &place("state")).replace("/run/paceline", &place("run"));
        fs::write(&file, text + "realtime = false\n").map_err(|error| error.to_string())?;
        let log = fs::File::create(home.join("log")).map_err(|error| error.to_string())?;
        let mut daemon = Command::new(programs::directory().join("pacelined"));
        daemon.arg("--config").arg(&file).stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        self.children.push((node.to_owned(), daemon.spawn().map_err(|error| error.to_string())?));
        self.until(node, "a reply", |_| true)
    }

    /// Kills the processes of a host and deletes all its files.
    fn lose(&mut self, node: &str) -> Result<(), String> {
        for (_, child) in self.children.iter_mut().filter(|(name, _)| name == node) {
            let _ = child.kill();
            let _ = child.wait();
        }
        fs::remove_dir_all(self.home(node)).map_err(|error| error.to_string())
    }

    /// Restores a node from a backup on a new host, and starts it.
    fn restore(&mut self, backup: &str, node: &str) -> Result<(), String> {
        let home = self.home(node).display().to_string();
        let options = ["--directory", &home, "--name", node, "--no-start", "--yes"];
        run(&self.paceline, &[&["cluster", "restore", backup][..], &options].concat())?;
        self.start(node)
    }

    fn ask(&self, node: &str, words: &[&str]) -> Result<String, String> {
        let socket = self.home(node).join("run/control.sock").display().to_string();
        run(&self.paceline, &[&["--socket", &socket], words].concat())
    }

    fn until(&self, node: &str, what: &str, is_so: impl Fn(&str) -> bool) -> Result<(), String> {
        let began = Instant::now();
        loop {
            let status = self.ask(node, &["status"]);
            match &status {
                Ok(status) if is_so(status) => return Ok(()),
                _ if began.elapsed() > WAIT_TIMEOUT => return Err(format!("timeout for {what} on {node}: {status:?}")),
                _ => std::thread::sleep(POLL_INTERVAL),
            }
        }
    }
}

impl Drop for Machines {
    fn drop(&mut self) {
        for (_, child) in &mut self.children {
            let _ = child.kill();
            let _ = child.wait();
        }
        let _ = fs::remove_dir_all(&self.directory);
    }
}

/// Runs `cluster init`, `invite` and `join` as an operator would.
pub fn from_nothing() -> Result<(), String> {
    let directory = std::env::temp_dir().join(format!("paceline-joining-{}", std::process::id()));
    fs::create_dir_all(&directory).map_err(|error| error.to_string())?;
    let paceline = programs::directory().join("paceline").display().to_string();
    let mut machines = Machines { directory, paceline: paceline.clone(), children: Vec::new() };
    let settle = |home: &Path, name: &str, address: &str| {
        let home = home.display().to_string();
        ["--directory", &home, "--name", name, "--address", address, "--no-start"].map(str::to_owned)
    };
    let [(first, address), others @ ..] = ADDRESSES;
    let options = settle(&machines.home(first), first, address);
    run(&paceline, &[&["cluster", "init", "born"][..], &options.each_ref().map(String::as_str)].concat())?;
    machines.start(first)?;

    let (socket, ca) = (machines.home(first).join("run/control.sock"), machines.home(first).join("ca"));
    let mut invite = Command::new(&paceline);
    invite.arg("--socket").arg(socket).args(["cluster", "invite", "--nodes", "2", "--ca"]).arg(ca);
    let mut invite = invite.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())?;
    let mut printed = BufReader::new(invite.stdout.take().ok_or("no standard output")?).lines().map_while(Result::ok);
    machines.children.push(("invitation".to_owned(), invite));
    let line = printed.find(|line| line.contains("cluster join")).ok_or("the invitation shows no command")?;
    let ticket = line.split_whitespace().last().unwrap_or_default().to_owned();
    for (name, address) in others {
        let options = settle(&machines.home(name), name, address);
        run(&paceline, &[&["cluster", "join", &ticket][..], &options.each_ref().map(String::as_str)].concat())?;
        machines.start(name)?;
        let member = format!("{name} is a member");
        printed.find(|line| *line == member).ok_or(format!("{name} did not become a member"))?;
    }
    machines.until("gamma", "three votes", |status| status.contains("Quorate: 3 of 3 votes"))?;
    add_remote_node(&mut machines)?;
    // The invitation was for two nodes, which have joined.
    let options = settle(&machines.home("delta"), "delta", "127.9.0.4");
    let late = run(&paceline, &[&["cluster", "join", &ticket][..], &options.each_ref().map(String::as_str)].concat());
    if late.is_ok() || machines.home("delta").exists() {
        return Err("a fourth host joined with an invitation for two".to_owned());
    }
    from_backup(&mut machines)
}

/// Invites a remote node, which shows the status a moment later.
fn add_remote_node(machines: &mut Machines) -> Result<(), String> {
    let (socket, ca) = (machines.home("alpha").join("run/control.sock"), machines.home("alpha").join("ca"));
    let mut invite = Command::new(&machines.paceline);
    invite.arg("--socket").arg(socket).args(["cluster", "invite", "--remote", "--ca"]).arg(ca);
    let mut invite = invite.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())?;
    let mut printed = BufReader::new(invite.stdout.take().ok_or("no standard output")?).lines().map_while(Result::ok);
    machines.children.push(("invitation".to_owned(), invite));
    let line = printed.find(|line| line.contains("cluster join")).ok_or("the invitation shows no command")?;
    let ticket = line.split_whitespace().last().unwrap_or_default();
    let home = machines.home("web1").display().to_string();
    let options = ["--directory", &home, "--name", "web1", "--address", "127.9.0.5", "--no-start"];
    run(&machines.paceline, &[&["cluster", "join", ticket][..], &options].concat())?;
    machines.start("web1")?;
    printed.find(|line| line == "web1 is a remote node").ok_or("web1 did not become a remote node")?;
    machines.until("web1", "its own status", |status| status.contains("remote, this node"))?;
    machines.ask("web1", &["cluster", "stop"])?;
    machines.lose("web1")
}

/// One host is lost, then all are. Each is restored from the same backup.
fn from_backup(machines: &mut Machines) -> Result<(), String> {
    let backup = machines.directory.join("born.backup").display().to_string();
    let ca = machines.home("alpha").join("ca").display().to_string();
    machines.ask("alpha", &["cluster", "backup", &backup, "--ca", &ca])?;
    if machines.ask("alpha", &["cluster", "backup", &backup, "--ca", &ca]).is_ok() {
        return Err("a backup replaced an existing one".to_owned());
    }
    let all_votes = |status: &str| status.contains("Quorate: 3 of 3 votes") && status.matches(" online").count() == 3;
    machines.lose("beta")?;
    machines.restore(&backup, "beta")?;
    machines.until("alpha", "beta online again", all_votes)?;
    let nodes = ADDRESSES.map(|(node, _)| node);
    for node in nodes {
        machines.lose(node)?;
    }
    for node in nodes {
        machines.restore(&backup, node)?;
    }
    machines.until("gamma", "three votes after the restore", all_votes)
}
