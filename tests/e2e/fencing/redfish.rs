//! Management boards that speak Redfish: a simulated one (`redfish-board.py`) with the faults of real ones, then hosts
//! whose power such boards control. Our agent is compared with `fence_redfish`, if that is installed.

use crate::harness::boards::{FencingTest, REST, address};
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs::{KilledOnDrop, directory, run};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// Files that a board requires.
pub const FILES: &[&str] = &["/usr/bin/python3", "/usr/bin/openssl"];

/// Files that hosts with such boards require.
pub const HOSTS: &[&str] = &["/usr/bin/python3", "/usr/bin/openssl", "/usr/sbin/nft", PUBLIC];

/// Public agent for comparison.
const PUBLIC: &str = "/usr/sbin/fence_redfish";

/// Options of `openssl req` for the certificate of a current board.
const CERTIFICATE: &str = "-newkey rsa:2048 -addext subjectAltName=IP:127.0.0.1";

/// Power control of a simulated host, whose power state is a file.
const PAPER: &str = r#"#!/bin/sh
case $1 in
get) cat "@DIRECTORY@/$2.power" ;;
set) echo "$3" >"@DIRECTORY@/$2.power" ;;
esac
"#;

/// Power control of a test host. The test switches the host on, not the board.
const HOST: &str = r#"#!/bin/sh
case "$1 $3" in
"get ") if kill -0 "$(cat @HOSTS@/$2.pid)" 2>/dev/null; then echo On; else echo Off; fi ;;
"set Off") printf 'action=off\nplug=%s\ndirectory=@HOSTS@\n' "$2" | @HOSTS@/agents/fence_hosts ;;
esac
"#;

/// The simulated boards of some nodes, in one process.
struct RedfishBoards {
    _process: KilledOnDrop,
    directory: PathBuf,
    ports: Vec<String>,
    fingerprint: String,
}

impl RedfishBoards {
    /// Starts a board for each `NODE=ADDRESS:PORT` through `launcher`. `power` is the program that controls the power,
    /// and `certificate` has the options of `openssl req` for the certificate.
    fn start(
        directory: &Path,
        mut launcher: Command,
        power: &str,
        certificate: &str,
        boards: &[String],
    ) -> Result<RedfishBoards, String> {
        fs::create_dir_all(directory).map_err(|error| error.to_string())?;
        let path = |name: &str| directory.join(name).display().to_string();
        let write = |name: &str, text: &str| fs::write(path(name), text).map_err(|error| format!("{name}: {error}"));
        write("power", power)?;
        fs::set_permissions(path("power"), fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
        write("board.py", include_str!("redfish-board.py"))?;
        let new = format!("req -x509 -nodes -days 30 -subj /CN=board {certificate}");
        let files = [path("board.key"), path("board.pem")];
        let made = new.split(' ').chain(["-keyout", &files[0], "-out", &files[1]]).collect::<Vec<_>>();
        run("/usr/bin/openssl", &made)?;
        let shown = run("/usr/bin/openssl", &["x509", "-noout", "-fingerprint", "-sha256", "-in", &files[1]])?;
        let digits = shown.trim().split_once('=').ok_or("openssl shows no fingerprint")?.1;
        let mut process = launcher
            .arg(path("board.py"))
            .arg(directory)
            .args(boards)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(|error| format!("{launcher:?}: {error}"))?;
        let mut ports = String::new();
        let stdout = process.stdout.take().ok_or("the boards have no output")?;
        let read = BufReader::new(stdout).read_line(&mut ports).map_err(|error| error.to_string());
        let ports = ports.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        let fingerprint = format!("sha256:{digits}");
        let boards =
            RedfishBoards { _process: KilledOnDrop(process), directory: directory.to_owned(), ports, fingerprint };
        if read? == 0 { Err("the boards do not start".to_owned()) } else { Ok(boards) }
    }

    /// Sets the fault of a node's board. An empty string clears it.
    fn set_fault(&self, node: &str, fault: &str) -> Result<(), String> {
        fs::write(self.directory.join(format!("{node}.fault")), fault).map_err(|error| error.to_string())
    }
}

/// Runs a fence agent. Returns its exit status, its output and the time that it took.
pub fn run_agent(agent: &mut Command, parameters: &str) -> Result<(i32, String, Duration), String> {
    let began = Instant::now();
    let agent = agent.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = agent.spawn().map_err(|error| format!("{agent:?}: {error}"))?;
    child.stdin.take().ok_or("no input")?.write_all(parameters.as_bytes()).map_err(|error| error.to_string())?;
    let output = child.wait_with_output().map_err(|error| error.to_string())?;
    let printed = [output.stdout, output.stderr].concat();
    Ok((output.status.code().unwrap_or(-1), String::from_utf8_lossy(&printed).trim().to_owned(), began.elapsed()))
}

/// Fault, additional parameters (the last value of a parameter counts), and expected result of `off`.
const FAULTS: [(&str, &str, Result<(), &str>); 19] = [
    ("", "", Ok(())),
    ("slow", "", Ok(())),
    ("starting", "", Ok(())),
    ("sessions only", "", Ok(())),
    ("needs a version", "", Ok(())),
    ("", "systems_uri=/redfish/v1/Systems/1\nredfish_uri=/redfish/v1\n", Ok(())),
    ("two systems", "plug=System.Embedded.1\n", Ok(())),
    ("", "password_script=echo secret\npassword=wrong\n", Ok(())),
    ("", "password=wrong\n", Err("login failed for the user admin: check the password")),
    ("", "username=viewer\n", Err("the user viewer may not switch the power: it needs the role Operator")),
    ("", "plug=7\n", Err("no system 7 found, only System.Embedded.1: set the ID")),
    ("two systems", "", Err("the board has several systems (System.Embedded.1, Node.2)")),
    ("no ForceOff", "", Err("the board supports only On, GracefulShutdown")),
    ("lies", "power_timeout=1\n", Err("the board accepted the request, but the host is still on after 1 s")),
    ("silent", "shell_timeout=1\n", Err("no reply to GET /redfish/v1/ within 1 s")),
    ("busy", "shell_timeout=1\n", Err("with 503 (The service is temporarily unavailable.), repeated for 1 s")),
    ("elsewhere", "", Err("the board redirects to 192.0.2.1, which would receive the password")),
    ("", "ipport=9\nlogin_timeout=1\n", Err("cannot connect")),
    ("", "ip=192.0.2.1\nlogin_timeout=1\n", Err("")),
];

/// Tests a board on loopback: each fault has the expected result, and only a trusted board gets the password.
pub fn faults() -> Result<(), String> {
    let place = std::env::temp_dir().join(format!("paceline-e2e-redfish-{}", std::process::id()));
    let power = PAPER.replace("@DIRECTORY@", &place.display().to_string());
    let alpha = ["alpha=127.0.0.1:0".to_owned()];
    let start = |certificate: &str| RedfishBoards::start(&place, Command::new(FILES[0]), &power, certificate, &alpha);
    let result = start(CERTIFICATE).and_then(|boards| every_fault(&boards).and_then(|()| certificates(&boards)));
    let result = result.and_then(|()| old_certificates(start));
    fs::remove_dir_all(&place).map_err(|error| error.to_string())?;
    result
}

fn parameters(boards: &RedfishBoards, action: &str, trust: &str) -> String {
    let port = &boards.ports[0];
    format!(
        "action={action}\nnodename=alpha\nplug=alpha\nip=127.0.0.1\nipport={port}\nusername=admin\n\
         password=secret\n{trust}\n"
    )
}

fn own_agent() -> Command {
    let mut agent = Command::new(directory().join("paceline"));
    agent.args(["fence-agent", "redfish"]);
    agent
}

fn every_fault(boards: &RedfishBoards) -> Result<(), String> {
    let power = boards.directory.join("alpha.power");
    // Cases with a timeout take a third of the time.
    for (fault, more, expected) in
        FAULTS.into_iter().filter(|(_, more, _)| test_depth::is_nightly() || !more.contains("timeout"))
    {
        boards.set_fault("alpha", fault)?;
        fs::write(&power, "On\n").map_err(|error| error.to_string())?;
        let known = format!("fingerprint={}", boards.fingerprint);
        let (status, printed, time) = run_agent(&mut own_agent(), &(parameters(boards, "off", &known) + more))?;
        let off = fs::read_to_string(&power).is_ok_and(|state| state.trim() == "Off");
        let right = match expected {
            Ok(()) => status == 0 && off,
            Err(words) => status == 1 && !off && printed.contains(words),
        };
        if !right || printed.contains("secret") || printed.contains("wrong") {
            return Err(format!("{fault:?} {more:?}: {status}, off: {off}, {printed:?}"));
        }
        // With a fault the public agent takes half a minute.
        let public = if (fault, more) == ("", "") && Path::new(PUBLIC).exists() {
            fs::write(&power, "On\n").map_err(|error| error.to_string())?;
            let (status, _, time) = run_agent(&mut Command::new(PUBLIC), &parameters(boards, "off", "ssl_insecure=1"))?;
            format!("; fence_redfish: {status} after {} ms", time.as_millis())
        } else {
            String::new()
        };
        println!("{fault:>15} {:>4} ms {status} {printed}{public}", time.as_millis());
    }
    boards.set_fault("alpha", "")
}

fn certificates(boards: &RedfishBoards) -> Result<(), String> {
    let other = format!("fingerprint=sha256:{}", "00".repeat(32));
    let file = format!("ca_file={}", boards.directory.join("board.pem").display());
    let cases = [
        ("", 1, "is not signed by a trusted CA; if this is the board's own certificate, set fingerprint = \"sha256:"),
        (&other, 1, "its certificate does not have the configured fingerprint"),
        (&format!("{other}\nssl_insecure=1"), 1, "its certificate does not have the configured fingerprint"),
        ("ssl_insecure=false", 1, "is not signed by a trusted CA"),
        ("fingerprint=12:34", 1, "write sha256: and 64 hexadecimal digits"),
        ("ca_file=/nowhere", 1, "cannot read ca_file /nowhere"),
        (&file, 0, "Status: ON"),
        ("ssl_insecure=1", 0, "Status: ON"),
    ];
    fs::write(boards.directory.join("alpha.power"), "On\n").map_err(|error| error.to_string())?;
    for (trust, expected, words) in cases {
        let (status, printed, _) = run_agent(&mut own_agent(), &parameters(boards, "status", trust))?;
        if status != expected || !printed.contains(words) {
            return Err(format!("{trust}: {status} {printed:?}"));
        }
    }
    Ok(())
}

/// A certificate of X.509 version 1 works with its fingerprint. For a key that is too short, none is advised.
fn old_certificates(start: impl Fn(&str) -> Result<RedfishBoards, String>) -> Result<(), String> {
    for (bits, unpinned, pinned) in [(2048, "set fingerprint", "Status: ON"), (1024, "too short", "too short")] {
        // Without a configuration, OpenSSL 3.0 adds no extensions, and writes version 1.
        let boards = start(&format!("-config /dev/null -newkey rsa:{bits}"))?;
        for (trust, words) in [(String::new(), unpinned), (format!("fingerprint={}", boards.fingerprint), pinned)] {
            let (_, printed, _) = run_agent(&mut own_agent(), &parameters(&boards, "status", &trust))?;
            if !printed.contains(words) {
                return Err(format!("{bits} bits, {trust:?}: {printed:?}"));
            }
        }
    }
    Ok(())
}

/// Returns a fence device for each node, and the remaining tables of the cluster file.
fn devices(agent: &str, trust: &str, password: &str) -> String {
    let device = |node: &str| {
        let address = address(node);
        format!(
            "[fencing.{node}-board]\nagent = \"{agent}\"\nnodes = [\"{node}\"]\nparams = {{ ip = \"{address}\", username = \
             \"admin\", password = \"{password}\", {trust}, power_timeout = 3 }}\n"
        )
    };
    NODES.map(device).concat() + REST
}

/// Measures how fast a crashed and a hung host are fenced through such boards, also with the public agent.
pub fn hosts() -> Result<(), String> {
    let public = ("fence_redfish", "#!/bin/sh\nexec /usr/sbin/fence_redfish\n");
    let hosts = Hosts::with("redfish", &[public], &devices("redfish", "ssl_insecure = true", "secret"))?;
    let mut switch = Command::new("nsenter");
    switch.arg(format!("--net=/run/netns/{}", hosts.network_of("sw"))).arg(FILES[0]);
    for node in NODES {
        run("ip", &["-n", &hosts.network_of("sw"), "addr", "add", &format!("{}/24", address(node)), "dev", "br0"])?;
    }
    let places = NODES.map(|node| format!("{node}={}:443", address(node)));
    let power = HOST.replace("@HOSTS@", &hosts.directory.display().to_string());
    let boards = RedfishBoards::start(&hosts.directory.join("boards"), switch, &power, CERTIFICATE, &places)?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let mut scenario = FencingTest { hosts };
    println!("all boards were ready after {} ms", scenario.wait_until_ready()?.as_millis());

    let pinned = format!("fingerprint = \"{}\"", boards.fingerprint);
    let refused = scenario.apply("wrong.toml", &devices("redfish", &pinned, "hunter2")).err().unwrap_or_default();
    if !refused.contains("login failed for the user admin") || refused.contains("hunter2") {
        return Err(format!("unexpected error for a wrong password: {refused}"));
    }

    let mut agents = vec![("redfish", pinned.as_str())];
    // This takes another 15 seconds.
    if test_depth::is_nightly() {
        agents.push(("fence_redfish", "ssl_insecure = true"));
    }
    let mut times = Vec::new();
    for (agent, trust) in agents {
        scenario.apply("agent.toml", &devices(agent, trust, "secret"))?;
        // The kernel of a hung host still replies on the network, that of a crashed host does not.
        scenario.hosts.freeze("gamma")?;
        let hung = scenario.wait_for_fencing()?;
        scenario.hosts.freeze("gamma")?;
        let crashed = scenario.disconnect_gamma()?;
        println!(
            "{agent}: a hung host is off after {} ms, a crashed one after {} ms",
            hung.as_millis(),
            crashed.as_millis()
        );
        times.push(hung.max(crashed));
    }
    if !times.is_sorted() {
        return Err(format!("our agent is slower than the public one: {times:?}"));
    }
    Ok(())
}
