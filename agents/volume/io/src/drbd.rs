//! The tools of DRBD, with a configuration file in `/run`. Only what versions 8.4 and 9 have in common is used.

use crate::program::{cannot, command, run};
use crate::{AGENT, Result, handler};
use config::ResourceId;
use std::collections::BTreeMap;
use std::fs::{self, DirBuilder};
use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::LazyLock;
use std::time::Duration;
use volume::{Connection, Device, Disk, Handler};

/// Directory of the configuration files, which only root can read.
const DIRECTORY: &str = "/run/paceline-volumes";

/// Minor number of the volume with the number 0. Devices that were set up by hand usually begin at 0.
const FIRST_MINOR: u32 = 700;

/// Command line that calls this agent. It is determined early, because an upgrade replaces the program.
static OWN_COMMAND: LazyLock<String> = LazyLock::new(|| {
    let (socket, program) = (std::env::var("PACELINE_SOCKET"), std::env::current_exe().unwrap_or_default());
    let (socket, action) = (socket.unwrap_or_default(), resource_agents::ocf::OWN_COMMAND);
    format!("PACELINE_SOCKET='{socket}' exec '{}' {action} {AGENT}", program.display())
});

/// Contents of a configuration file.
pub(crate) struct Configuration<'a> {
    pub(crate) number: u8,
    pub(crate) disk: &'a str,
    /// Addresses of this node and of the peer.
    pub(crate) addresses: [SocketAddr; 2],
    pub(crate) secret: &'a str,
}

fn resource(volume: &ResourceId) -> String {
    format!("paceline-{volume}")
}

/// Returns the configuration file. It exists as long as any device of the volume does.
pub(crate) fn file(volume: &ResourceId) -> PathBuf {
    Path::new(DIRECTORY).join(format!("{volume}.conf"))
}

/// Returns the number of the volume that has this device.
pub(crate) fn number_of(minor: u32) -> Option<u8> {
    u8::try_from(minor.checked_sub(FIRST_MINOR)?).ok()
}

pub(crate) fn device_path(minor: u32) -> String {
    format!("/dev/drbd{minor}")
}

/// Writes the configuration file. DRBD finds its handlers through it.
pub(crate) fn configure(volume: &ResourceId, it: &Configuration<'_>) -> Result {
    let Configuration { number, disk, addresses, secret } = it;
    let host = fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let [own, other] = addresses.map(|it| format!("{} {it}", if it.is_ipv4() { "ipv4" } else { "ipv6" }));
    let call = |(_, name, _)| format!("{name} \"{}={volume} {} {name}\";\n", handler::VOLUME, *OWN_COMMAND);
    let (name, minor, host, handlers) =
        (resource(volume), FIRST_MINOR + u32::from(*number), host.trim(), Handler::ALL.map(call).concat());
    // The only difference between the versions is the section of this option.
    let is_old = fs::read_to_string("/sys/module/drbd/version").is_ok_and(|it| it.starts_with("8."));
    let [in_disk, in_net] = [is_old, !is_old].map(|it| if it { "fencing resource-and-stonith;" } else { "" });
    // With the default rates, a copy catches up at 250 kB/s while a service writes.
    let text = format!(
        "global {{ usage-count no; }}
        resource {name} {{
            device minor {minor}; disk {disk}; meta-disk internal;
            disk {{ {in_disk} on-io-error detach; c-min-rate 20M; c-max-rate 500M; c-fill-target 1M; }}
            net {{
                {in_net} protocol C; verify-alg crc32c; max-buffers 8000;
                cram-hmac-alg sha256; shared-secret \"{secret}\"; connect-int 3; ping-int 3; ping-timeout 30;
            }}
            handlers {{ {handlers} }}
            on {host} {{ address {own}; }}
            on {host}-peer {{ address {other}; }}
        }}\n"
    );
    let (path, new) = (file(volume), file(volume).with_extension("new"));
    let created = DirBuilder::new().recursive(true).mode(0o700).create(DIRECTORY);
    created.and_then(|()| fs::write(&new, text)).and_then(|()| fs::rename(&new, &path)).map_err(cannot("write", &path))
}

/// Runs a command of `drbdadm` for a volume.
pub(crate) fn administer(volume: &ResourceId, words: &[&str]) -> Result {
    run(&[&["drbdadm", "-c", &file(volume).to_string_lossy()], words, &[&resource(volume)]].concat()).map(drop)
}

/// Returns the state and the minor number of the device; `None` if it is down.
pub(crate) fn read_state(volume: &ResourceId) -> Result<Option<(Device, u32)>> {
    if !file(volume).exists() {
        return Ok(None);
    }
    Ok(parse_state(&run(&["drbdsetup", "events2", "--now", "--statistics", &resource(volume)])?))
}

/// Calls `wake` after each change of the device.
pub(crate) fn follow_events(volume: &ResourceId, wake: impl Fn()) -> ! {
    LazyLock::force(&OWN_COMMAND);
    loop {
        let mut events = command(&["drbdsetup", "events2", &resource(volume)]);
        if let Ok(mut child) = events.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn() {
            let lines =
                child.stdout.take().into_iter().flat_map(|it| BufReader::new(it).lines().map_while(|it| it.ok()));
            lines.for_each(|_| wake());
            let _ = child.wait();
        }
        std::thread::sleep(Duration::from_secs(1));
    }
}

fn parse_disk(word: &str) -> Disk {
    match word {
        "Diskless" | "Failed" | "Detaching" => Disk::Diskless,
        "Inconsistent" => Disk::Inconsistent,
        "Outdated" => Disk::Outdated,
        "Consistent" => Disk::Consistent,
        "UpToDate" => Disk::UpToDate,
        _ => Disk::Unknown,
    }
}

/// Parses lines such as `exists device name:x minor:700 disk:UpToDate`.
fn parse_state(text: &str) -> Option<(Device, u32)> {
    let mut fields = BTreeMap::new();
    for mut words in text.lines().map(|it| it.split(' ').skip(1)) {
        let object = words.next().unwrap_or_default();
        fields.extend(words.filter_map(|it| it.split_once(':')).map(|(name, value)| ((object, name), value)));
    }
    let get = |object, name| fields.get(&(object, name)).copied().unwrap_or_default();
    let connection = match (get("connection", "connection"), get("peer-device", "replication")) {
        ("" | "StandAlone", _) => Connection::StandAlone,
        (_, "" | "Off") => Connection::Connecting,
        (_, "Established") => Connection::Established,
        (_, "VerifyS" | "VerifyT") => Connection::Comparing,
        _ => Connection::Resyncing,
    };
    let [size, out_of_sync] = [get("device", "size"), get("peer-device", "out-of-sync")]
        .map(|it| it.parse::<u64>().unwrap_or_default() * 1024);
    let device = Device {
        is_primary: *fields.get(&("resource", "role"))? == "Primary",
        is_suspended: get("resource", "suspended") != "no",
        disk: parse_disk(fields.get(&("device", "disk")).unwrap_or(&"Diskless")),
        connection,
        peer_disk: parse_disk(get("peer-device", "peer-disk")),
        is_peer_primary: get("connection", "role") == "Primary",
        out_of_sync,
        percent: (connection == Connection::Resyncing)
            .then(|| (size.saturating_sub(out_of_sync) * 100 / size.max(1)) as u8),
    };
    Some((device, get("device", "minor").parse().unwrap_or_default()))
}
