//! `paceline console` in a real browser: see `console.js`. Needs the network, for the package that controls the
//! browser.

use super::api;
use crate::harness::programs::{self, KilledOnDrop};
use crate::harness::sandbox::{self, Sandbox, service};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};

pub const FILES: &[&str] = &["/usr/bin/chromium", "/usr/bin/node", "/usr/bin/npm", crate::services::agents::STATEFUL];

pub const COCKPIT: &[&str] =
    &["/usr/bin/chromium", "/usr/bin/node", "/usr/bin/npm", COCKPIT_SERVER, "/usr/bin/cockpit-bridge"];

const COCKPIT_SERVER: &str = "/usr/lib/cockpit/cockpit-ws";

const SCRIPT: &str = include_str!("console.js");

/// Environment variable with a directory for screenshots.
const PICTURES: &str = "PACELINE_SCREENSHOTS";

/// User and group `nobody`.
const NOBODY: u32 = 65534;

/// Resource whose agent reports a hostile text.
const HOSTILE: &str = "
[resources.hostile]
start = 'echo \"<img src=x onerror=alert(1)>\" >&2; exit 1'
stop = 'true'
check = 'exit 7'
";

/// Returns a command for a user, in which `paceline` uses the node alpha and the files of the test.
fn command_as(cluster: &Sandbox, user: u32, program: &str) -> Command {
    let mut command = Command::new(program);
    let path = format!("{}:{}:/usr/bin:/bin", cluster.base.display(), programs::directory().display());
    command.env("PATH", path).env("PACELINE_SOCKET", cluster.node_file("alpha", "control.sock"));
    command.env("XDG_CONFIG_HOME", cluster.base.join("config")).uid(user).gid(user).current_dir(&cluster.base);
    command
}

/// Lets other users reach the node alpha, and installs the package that controls the browser.
fn prepare(cluster: &Sandbox) -> Result<(), String> {
    for place in [cluster.node_file("alpha", ".."), cluster.node_file("alpha", "")] {
        fs::set_permissions(&place, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
    }
    cluster.shell("alpha", "npm install --silent playwright-core@1.64.1 axe-core@4.10.3")?.expect_output(0, &[])
}

/// Starts a console for the cluster of this host, or for the named ones. Returns it with its link.
fn start(cluster: &Sandbox, user: u32, clusters: &[&str]) -> Result<(KilledOnDrop, String), String> {
    let mut command = command_as(cluster, user, "paceline");
    command
        .args(["console", "--port", "0"])
        .args(clusters)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null());
    let mut console = KilledOnDrop(command.spawn().map_err(|error| error.to_string())?);
    let mut link = String::new();
    let output = console.0.stdout.take().ok_or("no output")?;
    BufReader::new(output).read_line(&mut link).map_err(|error| error.to_string())?;
    Ok((console, link.trim().to_owned()))
}

/// Test: a failover, a restart, a refused restart, the editor, attacks, and the end of the console.
pub fn in_browser() -> Result<(), String> {
    // The outage must last long enough for a browser on a busy host.
    let db = service("db", "prefer = { beta = 100 }").replacen("set -e\n", "set -e\nsleep 1\n", 1);
    let services = db + &service("site", "prefer = { alpha = 100 }") + HOSTILE;
    sandbox::with(&(services + "\n[access]\nviewers = [\"nobody\"]\n"), |cluster| {
        prepare(cluster)?;
        cluster.write("console.js", SCRIPT)?;
        let run = format!("#!/bin/sh\nPACELINE_SANDBOX={} exec paceline \"$@\"\n", cluster.dir.display());
        let paceline = cluster.write("run", &run)?;
        fs::set_permissions(&paceline, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
        cluster.shell("alpha", api::SET_UP_SSH)?.expect_output(0, &[])?;
        let (console, link) = start(cluster, 0, &[])?;
        let (_viewer, viewer) = start(cluster, NOBODY, &[])?;
        let (_several, several) = start(cluster, 0, &["shop", "bank"])?;
        let mut command = Command::new("/usr/bin/node");
        command.arg("console.js").args([&link, &viewer, &several]).arg(&paceline);
        let path = format!("{}:/usr/bin:/bin", programs::directory().display());
        let mut script = KilledOnDrop(spawn(command.current_dir(&cluster.base).env("PATH", path))?);
        let mut output = BufReader::new(script.0.stdout.take().ok_or("no output")?);
        let mut text = String::new();
        while !text.ends_with("ready\n") && output.read_line(&mut text).map_err(|error| error.to_string())? > 0 {}
        drop(console);
        output.read_to_string(&mut text).map_err(|error| error.to_string())?;
        println!("{text}");
        if text.ends_with("done\n") { Ok(()) } else { Err(format!("the script failed:\n{text}")) }
    })
}

/// Browser that looks at the pages of a console: see `screens.js`.
struct Browser(KilledOnDrop);

impl Browser {
    fn open(cluster: &Sandbox, link: &str) -> Result<Browser, String> {
        prepare(cluster)?;
        cluster.write("screens.js", include_str!("screens.js"))?;
        let mut command = command_as(cluster, 0, "/usr/bin/node");
        command.args(["screens.js", link]).args(std::env::var(PICTURES)).stdin(Stdio::piped());
        Ok(Browser(KilledOnDrop(spawn(&mut command)?)))
    }

    /// Clicks links and buttons. Fails unless the first screen then has these texts, and is accessible.
    fn expect(&mut self, name: &str, click: &[&str], texts: &[&str]) -> Result<(), String> {
        let (child, mut reply) = (&mut self.0.0, String::new());
        let (input, output) = child.stdin.as_mut().zip(child.stdout.as_mut()).ok_or("no pipes")?;
        let sent = writeln!(input, "{}", serde_json::json!({ "name": name, "click": click, "texts": texts }));
        sent.and_then(|()| BufReader::new(output).read_line(&mut reply)).map_err(|error| error.to_string())?;
        if reply == "ok\n" { Ok(()) } else { Err(format!("the page {name} is not as expected")) }
    }
}

/// Test: in each situation, the first screen shows what is down, since when, why, what happens, and what to type.
pub fn situations() -> Result<(), String> {
    let config = "grep -s emerg \"$RUN/../shop.conf\" >&2 && exit 1\nset -e\n";
    let state =
        |node| format!("{{ of = 'params', rule = '#uname eq {node}', values.state = '@DIRECTORY@/{node}/run/db' }}");
    let services = [
        service("data", "prefer = { gamma = 100 }"),
        service("site", "").replacen("set -e\n", config, 1),
        service("mail", "prefer = { beta = 100 }"),
        format!("[resources.db]\nagent = 'ocf:pacemaker:Stateful'\nsets = [{}]\n", sandbox::NODES.map(state).join(", ")),
        "[clones.dbs]\nresource = 'db'\npromotable = true\n".to_owned(),
        "[groups.web]\nmembers = ['data', 'site']\n[jobs.backup]\nwith = 'data'\nschedule = '30 2 * * *'\nrun = 'true'\n".to_owned(),
    ];
    sandbox::with(&services.concat(), |cluster| {
        let (console, link) = start(cluster, 0, &[])?;
        let mut browser = Browser::open(cluster, &link)?;
        browser.expect("healthy", &[], &["All services run", "Nothing needs you", "Job backup", "Live from alpha"])?;
        browser.expect(
            "move",
            &["web", "Move web…"],
            &["Stop site on gamma", "site is interrupted", "resource move web"],
        )?;
        browser.expect("job", &["Overview", "Job backup"], &["Last runs", "Run backup now"])?;
        browser.expect("graph", &["Graph"], &["Resources and their constraints"])?;
        browser.expect("changes", &["Changes"], &["initial cluster file"])?;
        browser.expect("file", &["Cluster file"], &["Nothing changes until you apply it"])?;

        cluster.write("shop.conf", "[emerg] unknown directive \"proxy_pas\" in shop.conf:14\n")?;
        cluster.paceline("alpha", &["resource", "restart", "site"])?;
        let texts = ["site has been down for", "No node is left", "proxy_pas", "paceline resource cleanup site"];
        browser.expect("cannot-start", &["Overview"], &texts)?;
        browser.expect(
            "resource",
            &["Show site"],
            &["Last output of the service", "proxy_pas", "Why it is placed nowhere"],
        )?;
        cluster.write("shop.conf", "")?;
        cluster.paceline("alpha", &["resource", "cleanup", "site", "--wait"])?;
        cluster.paceline("alpha", &["wait", "site", "started"])?;

        let lost = "gamma";
        cluster.break_fencing(lost)?;
        cluster.sandbox("cut", lost)?;
        let confirm = format!("paceline fencing confirm {lost}");
        browser.expect(
            "fencing-fails",
            &["Overview"],
            &["been down for", "was lost", "keeps trying", &confirm, "will start"],
        )?;
        browser.expect("confirm", &[&format!("Confirm that {lost} is off…")], &["Ends for", "to confirm"])?;
        browser.expect("fencing", &["Fencing"], &["fails", "Fence devices"])?;
        browser.expect("node", &[lost], &["is unclean", "ran here"])?;
        cluster.repair_fencing(lost)?;
        cluster.paceline("alpha", &["wait"])?;
        browser.expect("failed-over", &["Overview"], &["gamma is offline", "was fenced", "were down for up to"])?;
        browser.expect("incidents", &["Incidents"], &["was lost"])?;
        browser.expect("incident", &["Incident 2"], &["down for", "Detection", "Failover", "fencing attempt"])?;

        cluster.sandbox("kill", "beta")?;
        browser.expect("no-quorum", &["Overview"], &["has no quorum", "does not reach", "quorum status"])?;
        browser.expect("links", &["Show quorum"], &["Votes", "Links of alpha"])?;
        cluster.sandbox("kill", "alpha")?;
        browser.expect("no-reply", &["Overview"], &["No reply from alpha since"])?;
        cluster.sandbox("start", "alpha")?;
        browser.expect("returned", &[], &["Live from alpha"])?;
        drop(console);
        browser.expect("broken-stream", &[], &["What you see is old"])
    })
}

/// Test: the page in a real Cockpit, for an operator: a failover, a restart, and the editor.
pub fn in_cockpit() -> Result<(), String> {
    let services = service("db", "prefer = { beta = 100 }") + "[access]\noperators = [\"nobody\"]\n";
    sandbox::with(&services, |cluster| {
        prepare(cluster)?;
        let (programs, base) = (programs::directory(), cluster.base.display());
        let unpack = format!(
            "{} package --programs {} --out . && dpkg-deb -x paceline_*.deb files",
            programs::xtask().display(),
            programs.display()
        );
        cluster.shell("alpha", &unpack)?.expect_output(0, &[])?;
        let free = TcpListener::bind("127.0.0.1:0").and_then(|listener| listener.local_addr());
        let port = free.map_err(|error| error.to_string())?.port().to_string();
        let mut server = command_as(cluster, NOBODY, COCKPIT_SERVER);
        server.args(["--local-session=/usr/bin/cockpit-bridge", "--no-tls", "--address=127.0.0.1", "--port", &port]);
        let _server = KilledOnDrop(spawn(server.env("XDG_DATA_DIRS", format!("{base}/files/usr/share:/usr/share")))?);
        cluster.write("cockpit.js", include_str!("cockpit.js"))?;
        let mut script = command_as(cluster, 0, "/usr/bin/node");
        script.args(["cockpit.js", &port]).args(std::env::var(PICTURES));
        programs::output(script.env("PACELINE_SANDBOX", &cluster.dir)).map(drop)
    })
}

fn spawn(command: &mut Command) -> Result<Child, String> {
    command.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())
}
