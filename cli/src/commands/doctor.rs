//! `paceline doctor`: checks this host before it joins a cluster, and later the whole cluster as well.

use super::Context;
use super::cluster::path::{MIN_PACKET, is_ring_reachable};
use super::cluster::{active_pacemaker, enabled_replacements};
use api::control::{ControlRequest, ControlResponse, RingReport};
use api::format_count;
use api::problem::ProblemKind;
use client::{Failure, REPLY_TIMEOUT, Style};
use config::{Address, AgentRef, Config, Service};
use nix::ifaddrs::getifaddrs;
use nix::sys::socket::SockaddrStorage;
use resource_agents_io::NetworkManager;
use resource_agents_io::watchdog::{Description, WatchdogHost};
use screens::render::text::wrap;
use screens::render::time::Clock;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, ToSocketAddrs, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::Command as Program;
use std::time::{Duration, Instant};

/// Default port of the ring.
pub(super) const DEFAULT_PORT: u16 = 5405;

/// Maximum size of the ring's packets, in bytes of UDP payload: what fits in an Ethernet frame with IPv6.
const FULL_PACKET: u16 = 1452;

/// Start of the ids of the checks for problems of the cluster.
const PROBLEM_PREFIX: &str = "problem-";

/// Number of writes that measure the disk.
const WRITES: u32 = 20;

/// Maximum duration of a write. The cluster confirms a change when a majority of nodes has written it.
const MAX_WRITE: Duration = Duration::from_millis(250);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Nodes of a cluster that this host will join: checks if packets reach them
    #[arg(value_name = "ADDRESS")]
    nodes: Vec<IpAddr>,
    /// Port of the ring
    #[arg(long, default_value_t = DEFAULT_PORT)]
    port: u16,
    /// Directory of the daemon's state
    #[arg(long, value_name = "DIR", default_value = "/var/lib/paceline")]
    state: PathBuf,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

/// Result of one check.
#[derive(Debug, serde::Serialize)]
pub(super) struct Check {
    /// Stable name of the check, for scripts.
    id: String,
    /// Checked condition, as it should be.
    check: String,
    /// Problem and its remedy; absent if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) problem: Option<String>,
    /// `true` if the daemon cannot run with this problem.
    #[serde(skip)]
    pub(super) is_required: bool,
}

impl Check {
    fn new(id: &str, check: &str, problem: Option<String>) -> Check {
        Check { id: id.to_owned(), check: check.to_owned(), problem, is_required: false }
    }

    fn required(id: &str, check: &str, problem: Option<String>) -> Check {
        Check { is_required: true, ..Check::new(id, check, problem) }
    }
}

/// Checks a host that does not belong to a cluster yet.
pub(super) fn check_new_host(state: &Path, port: u16) -> Vec<Check> {
    let mut checks = check_host(state);
    checks.extend([check_watchdog(&WatchdogHost::read().list()), check_port(port)]);
    checks
}

fn check_host(state: &Path) -> Vec<Check> {
    let mut checks = check_other_managers();
    checks.extend([check_clock(), check_disk(state)]);
    checks
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let mut checks = match check_cluster(context) {
        checks if !context.place.is_this_host() => checks?,
        Ok(checks) => check_host(&args.state).into_iter().chain(check_volumes(context)).chain(checks).collect(),
        // The daemon uses the port, but does not reply to this user.
        Err(failure) if context.place.has_socket() && check_port(args.port).problem.is_some() => {
            let mut checks = check_host(&args.state);
            checks.push(Check::new(
                "daemon",
                "the daemon of this host replies",
                Some(format!("{failure}. Run this as root")),
            ));
            checks
        }
        // Without a daemon, this host does not belong to a running cluster yet.
        Err(_) => check_new_host(&args.state, args.port),
    };
    checks.extend(args.nodes.iter().map(|node| check_path(SocketAddr::new(*node, args.port))));
    if args.json {
        context.output.json(&checks);
    } else {
        let is_of_cluster = |check: &Check| check.id.starts_with(PROBLEM_PREFIX);
        let has_cluster = checks.iter().any(is_of_cluster);
        checks.retain(|check| !is_of_cluster(check) || check.problem.is_some());
        if has_cluster && !checks.iter().any(is_of_cluster) {
            checks.push(Check::new("problems", "the cluster has no problems", None));
        }
        let paint = context.output.paint;
        for check in &checks {
            match &check.problem {
                None => context.output.line(&format!("{} {}", paint.text(Style::Good, "ok"), check.check)),
                Some(problem) => {
                    let text = wrap("!  ", problem);
                    context.output.print(&text.replacen('!', &paint.text(Style::Warn, "!"), 1));
                }
            }
        }
    }
    match checks.iter().filter(|check| check.problem.is_some()).count() {
        0 => Ok(()),
        count => Err(Failure::refused(format!("found {}", format_count(count, "problem")))),
    }
}

/// Names the anonymous volumes that no container uses. Release 0.1.0 left one behind at each start of a container that
/// lacked a mount. They may be the only copy of its data, so paceline never deletes them.
fn check_volumes(context: &Context<'_>) -> Option<Check> {
    let config = context.connect().ok()?.request_config().ok()?;
    let engines = BTreeSet::from_iter(api::image::image_names(config.resources.values()).into_values());
    let is_anonymous = |line: &&str| {
        line.split(' ').next().is_some_and(|it| it.len() == 64 && it.chars().all(|it| it.is_ascii_hexdigit()))
    };
    let describe = |engine: &config::Engine| {
        let (engine, words) = (engine.as_str(), ["volume", "ls", "--filter=dangling=true", "--format={{.Name}}"]);
        let names = Vec::from_iter(output_of(engine, &words)?.lines().filter(is_anonymous).map(str::to_owned));
        let advice =
            format!("Save what you need (`{engine} volume inspect NAME`), and delete them with `{engine} volume rm`");
        (!names.is_empty())
            .then(|| format!("containers have left data in these volumes of {engine}: {}. {advice}", names.join(", ")))
    };
    let problem = engines.iter().filter_map(describe).reduce(|one, other| format!("{one}. {other}"));
    (!engines.is_empty()).then(|| Check::new("volumes", "no container has left a volume behind", problem))
}

/// Checks that this host could take a copy of each volume. The status has the space that it lacks.
fn check_replicated_volumes(config: &Config, summary: &api::summary::Summary) -> Option<Check> {
    let is_imitated = summary.resources.iter().flat_map(|it| &it.volume).any(|it| it.is_imitated);
    let is_here = |name: &config::ResourceId| config.allowed_nodes(name.as_str()).contains(&summary.node);
    let volumes = Vec::from_iter(config.volumes().filter(|it| !is_imitated && is_here(it.0)).map(|it| it.1));
    let (has_pool, is_encrypted) =
        (volumes.iter().any(|it| it.pool.is_some()), volumes.iter().any(|it| it.is_encrypted));
    let problem =
        || volume_io::find_missing_software(has_pool, is_encrypted).map(|it| format!("for volumes, this host {it}"));
    (!volumes.is_empty()).then(|| Check::new("replicated-volumes", "this host has the software for volumes", problem()))
}

/// Returns the output of a program, or `None` if it is not installed.
fn output_of(program: &str, words: &[&str]) -> Option<String> {
    let called = Program::new(program).args(words).output().ok()?;
    Some(String::from_utf8_lossy(&called.stdout).trim().to_owned())
}

/// Checks what the daemon of this host knows of the cluster.
fn check_cluster(context: &Context<'_>) -> Result<Vec<Check>, Failure> {
    let mut client = context.connect()?;
    let ControlResponse::Summary(summary) = client.request(&ControlRequest::Status, REPLY_TIMEOUT)? else {
        return Err(Failure::refused("this user has no role in the cluster"));
    };
    let config = client.request_config()?;
    let mut checks = vec![check_names(&config)];
    if context.place.is_this_host() {
        checks.extend(describe_network_managers(&config));
        checks.extend(check_replicated_volumes(&config, &summary));
    }
    if let ControlResponse::Ring(ring) = client.request(&ControlRequest::Ring, REPLY_TIMEOUT)? {
        checks.push(check_packet_sizes(&ring));
    }
    checks.extend(ProblemKind::ALL.map(|(kind, name, _)| {
        let problems = summary.problems.iter().filter(|it| it.kind == kind);
        let remedy = |it: &api::problem::Problem| String::from_iter(it.remedy.iter().map(|it| format!(". {it}")));
        let texts = Vec::from_iter(problems.map(|it| it.describe(Clock::system().now_ms()) + &remedy(it)));
        let problem = (!texts.is_empty()).then(|| texts.join("; "));
        Check::new(
            &format!("{PROBLEM_PREFIX}{name}"),
            &format!("the cluster has no problem of the kind {name}"),
            problem,
        )
    }));
    Ok(checks)
}

/// Names the managers of the interfaces for service addresses. Without the settings, the daemon repairs the addresses.
fn describe_network_managers(config: &Config) -> impl Iterator<Item = Check> {
    let addresses = config.resources.values().filter_map(|it| match it {
        AgentRef::Service(Service::Address(address)) => Some(address),
        AgentRef::Service(Service::Container(container)) => container.address.as_ref(),
        _ => None,
    });
    BTreeSet::from_iter(addresses.filter_map(NetworkManager::of_address)).into_iter().map(|(interface, it)| {
        let text = format!("{} manages {interface}; it removes fewer service addresses with {}", it.name, it.settings);
        Check::new("network-manager", &text, None)
    })
}

fn check_names(config: &Config) -> Check {
    let addresses = config.nodes.values().flat_map(|node| &node.addresses);
    let unknown = addresses.filter(|address| {
        let address = Address::parse(address).ok();
        address.is_some_and(|address| (address.host.as_str(), DEFAULT_PORT).to_socket_addrs().is_err())
    });
    let unknown: Vec<&str> = unknown.map(String::as_str).collect();
    let problem = (!unknown.is_empty()).then(|| {
        format!("this host cannot resolve {}. Add the names to /etc/hosts, which works without DNS", unknown.join(", "))
    });
    Check::new("names", "this host resolves the names of all nodes", problem)
}

/// Compares the packets that arrive with those that the network interface sends.
fn check_packet_sizes(ring: &RingReport) -> Check {
    let links = ring.peers.iter().flat_map(|(peer, links)| links.links.iter().map(move |link| (peer, link)));
    let problem = links.filter(|(_, link)| link.up).find_map(|(peer, link)| {
        let size = link.packet_bytes.filter(|size| *size < FULL_PACKET)?;
        let address: SocketAddr = link.address.as_ref()?.parse().ok()?;
        let (interface, mtu) = interface_to(address)?;
        // After a failure of the network, the ring uses smaller packets for some time.
        (mtu >= 1500 && !is_ring_reachable(address, usize::from(FULL_PACKET))).then(|| {
            format!(
                "{interface} sends packets of {mtu} bytes, but only {size} bytes of data reach {peer}. The ring uses \
                 smaller packets, but other programs can hang. Set the same MTU on all hosts and switches between them"
            )
        })
    });
    Check::new("packet-size", "packets of full size reach the other nodes", problem)
}

/// Returns the network interface that sends to this address, and its MTU.
fn interface_to(remote: SocketAddr) -> Option<(String, u32)> {
    let any: IpAddr = if remote.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0)).ok()?;
    socket.connect(remote).ok()?;
    let own = socket.local_addr().ok()?.ip();
    let is_own = |address: &SockaddrStorage| {
        let v4 = address.as_sockaddr_in().map(|it| IpAddr::from(it.ip()));
        v4.or_else(|| address.as_sockaddr_in6().map(|it| IpAddr::from(it.ip()))) == Some(own)
    };
    let name = getifaddrs().ok()?.find(|it| it.address.as_ref().is_some_and(is_own))?.interface_name;
    let mtu = fs::read_to_string(format!("/sys/class/net/{name}/mtu")).ok()?;
    Some((name, mtu.trim().parse().ok()?))
}

fn check_path(node: SocketAddr) -> Check {
    let problem = if !is_ring_reachable(node, MIN_PACKET) {
        Some(format!(
            "there is no reply from UDP port {} of {}. Start the daemon there, and allow this port in the firewalls of both \
             hosts",
            node.port(),
            node.ip()
        ))
    } else if !is_ring_reachable(node, usize::from(FULL_PACKET)) {
        let text =
            format!("packets of full size do not reach {}. Set the same MTU on all hosts and switches", node.ip());
        Some(text)
    } else {
        None
    };
    Check::new(&format!("path-{}", node.ip()), &format!("packets reach {}", node.ip()), problem)
}

fn check_other_managers() -> Vec<Check> {
    let active = active_pacemaker()
        .then(|| "Pacemaker is running on this host. Run: systemctl disable --now pacemaker corosync".to_owned());
    let enabled = enabled_replacements().join(" ");
    let enabled = (!enabled.is_empty()).then(|| {
        format!(
            "systemd starts {enabled} at boot, which use the port or the watchdog. Run: systemctl disable {enabled}"
        )
    });
    vec![
        Check::required("pacemaker", "Pacemaker does not run on this host", active),
        Check::new("boot-units", "no other cluster manager is started at boot", enabled),
    ]
}

/// Checks the watchdogs without opening them, which would start them.
fn check_watchdog(devices: &[Description]) -> Check {
    let problem = devices.iter().find(|device| device.is_armed).map(|device| {
        format!(
            "another program uses {}, so the cluster cannot. Look for RuntimeWatchdogSec in /etc/systemd/system.conf, and \
             for the services sbd and watchdog",
            device.path.display()
        )
    });
    Check::new("watchdog", "no other program uses the watchdog", problem)
}

fn check_clock() -> Check {
    let synchronised = output_of("timedatectl", &["show", "--property=NTPSynchronized", "--value"]);
    let problem = (synchronised.as_deref() == Some("no")).then(|| {
        "the clock of this host is not synchronised: certificates, failure timeouts and logs depend on it. Install a time \
         service, for example: apt install chrony"
            .to_owned()
    });
    Check::new("clock", "the clock of this host is synchronised", problem)
}

/// Writes to the disk of the daemon's state as the daemon does.
fn check_disk(state: &Path) -> Check {
    let existing = state.ancestors().find(|directory| directory.is_dir()).unwrap_or(Path::new("/"));
    let path = existing.join(format!(".paceline-doctor-{}", std::process::id()));
    let write = || {
        let (mut file, mut slowest) = (File::create_new(&path)?, Duration::ZERO);
        for _ in 0..WRITES {
            let began = Instant::now();
            file.write_all(&[b'x'; 4096])?;
            file.sync_all()?;
            slowest = slowest.max(began.elapsed());
        }
        Ok::<Duration, std::io::Error>(slowest)
    };
    let written = write();
    let _ = fs::remove_file(&path);
    let is_required = written.is_err();
    let problem = match written {
        Ok(slowest) if slowest <= MAX_WRITE => None,
        Ok(slowest) => Some(format!(
            "a write to {} took {} ms: changes of the configuration are slow. Use another disk, or find out what keeps it \
             busy",
            existing.display(),
            slowest.as_millis()
        )),
        Err(error) => Some(format!("cannot write to {}: {error}. Run this command as root", existing.display())),
    };
    Check { is_required, ..Check::new("disk", "the disk stores changes in time", problem) }
}

fn check_port(port: u16) -> Check {
    let free = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, port)).map(drop);
    let free = free.and_then(|()| TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).map(drop));
    let problem = free.err().map(|error| {
        format!("port {port} cannot be used: {error}. Show who uses it: ss --udp --tcp --listening --processes 'sport = :{port}'")
    });
    Check::required("port", &format!("port {port} is free"), problem)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_in_use_is_a_problem() {
        let taken = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).expect("a free port exists");
        let port = taken.local_addr().expect("it is bound").port();
        let problem = check_port(port).problem.expect("the port is in use");
        assert!(problem.contains(&format!("port {port} cannot be used")), "{problem}");
    }

    #[test]
    fn the_disk_is_measured_before_the_state_directory_exists() {
        let state = std::env::temp_dir().join("paceline-doctor-test/state");
        assert_eq!(check_disk(&state).problem.filter(|text| !text.contains(" ms: ")), None);
        assert!(!state.exists(), "the check leaves nothing behind");
    }

    #[test]
    fn a_watchdog_that_is_in_use_is_a_problem() {
        let problem = |is_armed| {
            let path = "/dev/watchdog0".into();
            check_watchdog(&[Description { path, identity: None, is_armed, has_nowayout: false }]).problem
        };
        assert_eq!(problem(false), None);
        assert!(problem(true).is_some_and(|text| text.contains("/dev/watchdog0")));
    }

    #[test]
    fn the_check_of_the_disk_follows_no_link() {
        let home = tempfile::tempdir().unwrap();
        let victim = home.path().join("victim");
        std::os::unix::fs::symlink(&victim, home.path().join(format!(".paceline-doctor-{}", std::process::id())))
            .unwrap();
        check_disk(home.path());
        assert!(!victim.exists());
    }
}
