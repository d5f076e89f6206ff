//! Creates a cluster of three hosts from scratch: the first one invites the others. No file is copied by hand.

use crate::harness::programs::{self, output, run};
use crate::harness::sandbox::{POLL_INTERVAL, WAIT_TIMEOUT};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Instant;

/// Loopback addresses that no other test uses.
const ADDRESSES: [(&str, &str); 3] = [("alpha", "127.9.0.1"), ("beta", "127.9.0.2"), ("gamma", "127.9.0.3")];

/// Address of the remote node.
const WEB: &str = "127.9.0.5";

/// Running `cluster invite`.
struct Invitation {
    text: String,
    printed: Box<dyn Iterator<Item = String>>,
}

impl Invitation {
    fn expect_line(&mut self, line: &str) -> Result<(), String> {
        self.printed.find(|it| it == line).map(drop).ok_or(format!("`invite` did not print: {line}"))
    }
}

fn expect_refusal(result: Result<String, String>, words: &str) -> Result<(), String> {
    if result.as_ref().is_err_and(|it| it.contains(words)) { Ok(()) } else { Err(format!("not {words:?}: {result:?}")) }
}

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
        if !text.contains("realtime") {
            let written = fs::write(&file, text + "realtime = false\n");
            written.and_then(|()| fs::File::open(&file)?.sync_all()).map_err(|error| error.to_string())?;
        }
        let log = fs::File::create(home.join("log")).map_err(|error| error.to_string())?;
        let mut daemon = Command::new(programs::directory().join("pacelined"));
        daemon.arg("--config").arg(&file).stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        self.children.push((node.to_owned(), daemon.spawn().map_err(|error| error.to_string())?));
        self.until(node, "a reply", |_| true)
    }

    fn invite(&mut self, node: &str, words: &[&str]) -> Result<Invitation, String> {
        let mut invite = Command::new(&self.paceline);
        invite.arg("--socket").arg(self.home(node).join("run/control.sock")).args(["cluster", "invite"]).args(words);
        invite.arg("--ca").arg(self.home(node).join("ca")).stdout(Stdio::piped());
        let mut invite = invite.spawn().map_err(|error| error.to_string())?;
        let lines = BufReader::new(invite.stdout.take().ok_or("no standard output")?).lines();
        self.children.push(("invitation".to_owned(), invite));
        let mut printed = Box::new(lines.map_while(Result::ok));
        let text = printed.find(|line| line.contains(":5405/")).ok_or("`invite` printed no invitation")?;
        Ok(Invitation { text, printed })
    }

    /// Lets a host join as the node `name`.
    fn join(&self, invitation: &Invitation, host: &str, name: &str, address: &str) -> Result<String, String> {
        let (input, mut writer) = std::io::pipe().map_err(|error| error.to_string())?;
        writeln!(writer, "{}", invitation.text).map_err(|error| error.to_string())?;
        let words = ["cluster", "join", "--name", name, "--address", address, "--no-start", "--directory"];
        output(Command::new(&self.paceline).args(words).arg(self.home(host)).stdin(input))
    }

    /// Stops the daemon of a host, and waits until `witness` reports that.
    fn stop(&self, node: &str, witness: &str) -> Result<(), String> {
        self.ask(node, &["cluster", "stop", "--yes"])?;
        self.ask(witness, &["wait", node, "offline"]).map(drop)
    }

    fn kill(&mut self, owner: &str) {
        for (_, child) in self.children.iter_mut().filter(|(name, _)| name == owner) {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Kills the processes of a host and deletes all its files.
    fn lose(&mut self, node: &str) -> Result<(), String> {
        self.kill(node);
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
    let [(first, address), others @ ..] = ADDRESSES;
    let home = machines.home(first).display().to_string();
    let options = ["--directory", &home, "--name", first, "--address", address, "--no-start"];
    run(&paceline, &[&["cluster", "init", "born"][..], &options].concat())?;
    machines.start(first)?;

    let mut invitation = machines.invite(first, &["--nodes", "2"])?;
    expect_refusal(run(&paceline, &["cluster", "join", invitation.text.trim()]), "must not be an argument")?;
    for (name, address) in others {
        machines.join(&invitation, name, name, address)?;
        machines.start(name)?;
        invitation.expect_line(&format!("{name} is a member"))?;
    }
    machines.until("gamma", "three votes", |status| status.contains("Quorate: 3 of 3 votes"))?;
    expect_refusal(machines.join(&invitation, "delta", "delta", "127.9.0.4"), "did not accept the invitation")?;
    add_remote_node(&mut machines)?;
    from_backup(&mut machines)?;
    remove_authority(&mut machines)
}

/// ext4 on a loop device, mounted at this directory. Its image is next to it.
struct Disk(PathBuf);

impl Disk {
    /// Sends `EXT4_IOC_SHUTDOWN` without a flush, which discards all that was not synced. With a second argument, it
    /// first syncs another file: then new names are on the disk, but not their content.
    const CUT: &str = "import fcntl, os, struct, sys
file = os.open(sys.argv[1] + '/other', os.O_CREAT | os.O_WRONLY)
if sys.argv[2:]: os.write(file, b'x'); os.fsync(file)
fcntl.ioctl(file, 0x8004587D, struct.pack('I', 2))";

    fn shell(&self, script: &str) -> Result<String, String> {
        run("sh", &["-ec", script, &self.0.display().to_string(), Disk::CUT])
    }

    /// Cuts the power, and checks that all files are unchanged except those that a daemon does not report as written.
    fn cut_power(&self, after: &str, is_busy: bool) -> Result<(), String> {
        let list = r#"cd "$0"; find . -type f ! -name other ! -name log ! -path '*/run/*' \
            \( ! -path '*/state/*' -o -name cib.json -o -path '*/versions/*' \) ! -name '*.new' \
            -printf '%m ' -exec cksum {} ';' | sort -k4"#;
        let before = self.shell(list)?;
        let busy = if is_busy { "busy" } else { "" };
        self.shell(&format!(r#"python3 -c "$1" "$0" {busy}; umount "$0""#))?;
        // A mount namespace of another test may keep the dead file system. `mount` would return it for this image.
        self.shell(r#"cp "$0.image" "$0.copy"; mv "$0.copy" "$0.image"; mount -o loop "$0.image" "$0""#)?;
        let left = self.shell(list)?;
        if left == before { Ok(()) } else { Err(format!("a power cut after {after} changed\n{before}to\n{left}")) }
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        let _ = self.shell(r#"umount --lazy "$0"; rm -r "$0" "$0.image""#);
    }
}

/// Programs that [`power_cuts`] needs.
pub const DISK_FILES: &[&str] = &["/usr/sbin/mkfs.ext4", "/usr/bin/python3"];

/// Cuts the power after each command that reports files as written, on an idle host and on a busy one.
pub fn power_cuts() -> Result<(), String> {
    for is_busy in [true, false] {
        let disk = Disk(std::env::temp_dir().join(format!("paceline-power-{}", std::process::id())));
        disk.shell(
            r#"truncate -s 256M "$0.image"; mkfs.ext4 -q "$0.image"; mkdir "$0"; mount -o loop "$0.image" "$0""#,
        )?;
        let paceline = programs::directory().join("paceline").display().to_string();
        let mut machines = Machines { directory: disk.0.join("etc"), paceline: paceline.clone(), children: Vec::new() };
        let start = |machines: &mut Machines| {
            machines.start("alpha")?;
            machines.until("alpha", "quorum", |status| status.contains("Quorate"))
        };
        let cut = |machines: &mut Machines, after: &str| {
            machines.kill("invitation");
            machines.kill("alpha");
            disk.cut_power(after, is_busy)
        };
        let [home, ca, backup, key, file, new] = ["alpha", "alpha/ca", "backup", "key", "file.toml", "new"]
            .map(|name| machines.home(name).display().to_string());
        let host = |directory| ["--directory", directory, "--name", "alpha", "--no-start"];
        run(&paceline, &[&["cluster", "init", "born", "--address", "127.9.1.1"][..], &host(&home)].concat())?;
        cut(&mut machines, "init")?;

        start(&mut machines)?;
        let invitation = machines.invite("alpha", &[])?;
        machines.join(&invitation, "beta", "beta", "127.9.1.2")?;
        cut(&mut machines, "join")?;

        start(&mut machines)?;
        machines.ask("alpha", &["config", "draft", &file])?;
        machines.ask("alpha", &["property", "set", "fencing-enabled=false", "--file", &file])?;
        machines.ask("alpha", &["apply", &file, "--yes"])?;
        cut(&mut machines, "apply")?;

        start(&mut machines)?;
        machines.ask("alpha", &["secret", "set", "text", "--from-file", &file])?;
        machines.ask("alpha", &["cluster", "backup", &backup, "--ca", &ca, "--key", &key])?;
        cut(&mut machines, "backup")?;

        run(&paceline, &[&["cluster", "restore", &backup, "--key", &key, "--yes"][..], &host(&new)].concat())?;
        cut(&mut machines, "restore")?;
    }
    Ok(())
}

/// Invites a remote node. Another host gets its name only while it is offline, and if the invitation has this name.
fn add_remote_node(machines: &mut Machines) -> Result<(), String> {
    let mut invitation = machines.invite("alpha", &["--remote", "--nodes", "2"])?;
    machines.join(&invitation, "web1", "web1", WEB)?;
    machines.start("web1")?;
    invitation.expect_line("web1 is a remote node")?;
    machines.until("web1", "its own status", |status| status.contains("remote, this node"))?;
    expect_refusal(machines.join(&invitation, "next", "web1", WEB), "web1 is online")?;
    expect_refusal(machines.join(&invitation, "next", "WEB1", "127.9.0.6"), "upper and lower case")?;
    machines.stop("web1", "alpha")?;
    expect_refusal(machines.join(&invitation, "next", "web1", WEB), "paceline cluster invite web1")?;
    machines.kill("invitation");

    let trust = machines.home("beta").join("keys/trust.json");
    let revoked_below = || {
        let list: serde_json::Value = serde_json::from_slice(&fs::read(&trust).ok()?).ok()?;
        list["nodes"]["web1"]["revoked_below"].as_u64()
    };
    let before = revoked_below();
    let mut invitation = machines.invite("alpha", &["web1"])?;
    expect_refusal(machines.join(&invitation, "next", "web2", WEB), "not for web2")?;
    machines.join(&invitation, "next", "web1", WEB)?;
    // The new host has a valid certificate, so the node is only offline.
    machines
        .until("beta", "the revocation", |status| revoked_below() > before && !status.contains("web1 cannot join"))?;
    machines.lose("web1")?;
    machines.start("next")?;
    invitation.expect_line("web1 is a remote node")?;
    machines.ask("next", &["cluster", "stop"])?;
    machines.lose("next")
}

/// The node with the authority is removed by a command, and the next one with a cluster file.
fn remove_authority(machines: &mut Machines) -> Result<(), String> {
    machines.ask("alpha", &["fencing", "confirm", "web1", "--yes"])?;
    if machines.ask("alpha", &["node", "remove", "web1", "--yes"])?.contains("authority") {
        return Err("the authority was replaced for a node that never had it".to_owned());
    }
    machines.ask("gamma", &["cluster", "keys", "replace-authority"])?;
    machines.stop("gamma", "beta")?;
    let printed = machines.ask("beta", &["node", "remove", "gamma", "--yes"])?;
    if !printed.contains("the old authority is no longer trusted") {
        return Err(format!("the removed host can still sign certificates:\n{printed}"));
    }
    let mut invitation = machines.invite("beta", &[])?;
    machines.join(&invitation, "delta", "delta", "127.9.0.4")?;
    machines.start("delta")?;
    invitation.expect_line("delta is a member")?;
    machines.stop("beta", "alpha")?;
    let file = machines.home("cluster.toml").display().to_string();
    fs::write(&file, machines.ask("alpha", &["config", "show"])?).map_err(|error| error.to_string())?;
    machines.ask("alpha", &["node", "remove", "beta", "--file", &file])?;
    let printed = machines.ask("alpha", &["apply", &file, "--yes"])?;
    let is_replaced = printed.contains("the old authority is no longer trusted");
    is_replaced.then_some(()).ok_or(format!("the host that the file lacks can still sign certificates:\n{printed}"))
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
