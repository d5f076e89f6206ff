//! Fencing against emulators from PyPI: the example for AWS against moto, and `redfish` against sushy-tools.

use super::redfish::run_agent;
use crate::harness::boards::FencingTest;
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs::{KilledOnDrop, directory, output, run};
use std::io::{BufRead, BufReader};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// Files that the tests require.
pub const FILES: &[&str] = &[
    "/usr/share/doc/python3-venv",
    "/usr/lib/python3/dist-packages/boto3",
    "/usr/sbin/fence_aws",
    "/usr/sbin/nft",
    "/usr/bin/openssl",
];

const PACKAGES: [&str; 4] = ["moto[ec2]==5.2.7", "sushy-tools==2.2.0", "flask==3.1.3", "flask-cors==6.0.5"];

/// Timeout for each step.
const TIMEOUT: Duration = Duration::from_secs(120);

/// Runs the public agent with the emulator as its cloud. Older releases of boto3 cannot use another endpoint.
const AWS_AGENT: &str = r#"#!/bin/sh
ip route replace 169.254.169.254 dev eth0
export AWS_CA_BUNDLE=@DIRECTORY@/aws.pem AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test
exec unshare --mount sh -c 'mount --bind @DIRECTORY@/names /etc/hosts; exec /usr/sbin/fence_aws'
"#;

/// Installs the emulators next to the built programs. Returns the directory of their programs.
fn install() -> Result<PathBuf, String> {
    let environment = directory().join("emulators");
    output(Command::new("/usr/bin/python3").args(["-m", "venv"]).arg(&environment))?;
    output(Command::new(environment.join("bin/pip")).args(["install", "--quiet"]).args(PACKAGES))?;
    Ok(environment.join("bin"))
}

/// Writes `NAME.pem` and `NAME.key` for a subject such as `IP:127.0.0.1`.
fn create_certificate(directory: &Path, name: &str, subject: &str) -> Result<(), String> {
    let words = format!(
        "req -x509 -nodes -newkey rsa:2048 -subj /CN={name} -addext subjectAltName={subject} -keyout {name}.key -out \
         {name}.pem"
    );
    output(Command::new("/usr/bin/openssl").args(words.split(' ')).current_dir(directory)).map(drop)
}

fn wait_for(what: &str, is_done: impl Fn() -> bool) -> Result<Instant, String> {
    let began = Instant::now();
    while !is_done() {
        if began.elapsed() > TIMEOUT {
            return Err(format!("timed out waiting for {what}"));
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    Ok(Instant::now())
}

/// The failover starts when the instance has stopped, although the cloud refuses to start it again.
pub fn aws() -> Result<(), String> {
    let python = install()?.join("python");
    let mut blocks = include_str!("../../../docs/fencing/aws.md").split("```").filter_map(|it| it.strip_prefix("toml"));
    let example = blocks.find(|block| block.contains("fence_aws")).ok_or("the page has no example for AWS")?;
    let hosts = Hosts::with("aws", &[("fence_aws", AWS_AGENT)], "")?;
    let (switch, endpoint) = (hosts.network_of("sw"), "ec2.us-east-1.amazonaws.com");
    for address in ["10.77.0.101/24", "169.254.169.254/32"] {
        run("ip", &["-n", &switch, "addr", "add", address, "dev", "br0"])?;
    }
    std::fs::write(hosts.directory.join("names"), format!("10.77.0.101 {endpoint}\n")).map_err(|it| it.to_string())?;
    create_certificate(&hosts.directory, "aws", &format!("DNS:{endpoint}"))?;
    let mut command = Command::new("nsenter");
    command.arg(format!("--net=/run/netns/{switch}")).arg(python).args(["-c", include_str!("aws.py")]);
    command.arg(&hosts.directory).args(example.split('"').filter(|word| word.starts_with("i-")));
    let mut cloud = KilledOnDrop(command.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())?);
    let mut lines = BufReader::new(cloud.0.stdout.take().expect("it is a pipe")).lines();
    lines.next().and_then(Result::ok).ok_or("moto does not start")?;

    let test = FencingTest { hosts };
    let hosts = &test.hosts;
    hosts.wait_until_idle("alpha", NODES.len())?;
    test.apply(
        "aws.toml",
        &format!("{example}[resources.web]\nrun = \"sleep 1d\"\nprefer = {{ gamma = 9, alpha = 5 }}"),
    )?;
    let wait_for_status = |words: &str| {
        let status = || hosts.paceline("alpha", &["status"]).unwrap_or_default();
        wait_for(words, || status().split_whitespace().collect::<Vec<_>>().join(" ").contains(words))
            .map_err(|why| format!("{why}\n{}", hosts.logs()))
    };
    wait_for_status("web started gamma")?;
    hosts.isolate("gamma")?;
    let (lost, started) = (Instant::now(), wait_for_status("web started alpha")?);
    if hosts.is_on("gamma") {
        return Err("web was started before the instance had stopped".to_owned());
    }
    let failed = wait_for_status("the host of gamma may still be off")?;
    println!("web ran again after {:.1?}; `on` failed after {:.1?}", started - lost, failed - lost);
    (failed > started + Duration::from_secs(5)).then_some(()).ok_or("the failover has waited for `on`".to_owned())
}

/// `redfish` waits for a board whose power changes seconds after the request.
pub fn sushy() -> Result<(), String> {
    let place = tempfile::tempdir().map_err(|error| error.to_string())?;
    let address = TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).map_err(|it| it.to_string())?;
    create_certificate(place.path(), "board", "IP:127.0.0.1")?;
    let mut command = Command::new(install()?.join("sushy-emulator"));
    let words = format!("--fake -i 127.0.0.1 -p {} --ssl-certificate board.pem --ssl-key board.key", address.port());
    command.args(words.split(' ')).current_dir(&place).env("TMPDIR", place.path());
    let _board =
        KilledOnDrop(command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().map_err(|it| it.to_string())?);
    wait_for("sushy-emulator", || TcpStream::connect(address).is_ok())?;
    for (action, expected) in [("on", 0), ("status", 0), ("off", 0), ("status", 2), ("off", 0)] {
        let parameters = format!("action={action}\nip={address}\nusername=admin\npassword=secret\nca_file=board.pem\n");
        let mut agent = Command::new(directory().join("paceline"));
        let (status, output, time) =
            run_agent(agent.args(["fence-agent", "redfish"]).current_dir(&place), &parameters)?;
        if status != expected {
            return Err(format!("{action}: {status} after {time:?}, {output:?}"));
        }
    }
    Ok(())
}
