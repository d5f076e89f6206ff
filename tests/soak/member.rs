//! One node in its own process: runs a ring thread and prints every event as a line on standard output.
//!
//! ```text
//! TIME view NUMBER alpha,beta,gamma      TIME is in nanoseconds of the wall clock, the same for all processes
//! TIME said a notice, a link event, a warning
//! TIME status counters
//! ```
//!
//! Commands on standard input: `leave`, `status`, and `long` (send a long message). When standard input is closed, the
//! process exits without notifying its peers, like a power failure.

use bytes::Bytes;
use config::{LinkMode, NodeId};
use membership::Incarnation;
use membership_io::{Identity, PeerStatus, RingEvent, RingHandle, RingThread, RingThreadOptions, SocketSource};
use std::collections::BTreeMap;
use std::io::{BufRead, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Returns the time in nanoseconds of the wall clock, which all processes on this host share.
pub fn wall_clock_nanos() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_nanos()).unwrap_or(u64::MAX)
}

fn print_line(text: &str) {
    let mut out = std::io::stdout().lock();
    // Fails if the parent has ended. Then standard input is closed too, which ends this process.
    let _ = writeln!(out, "{} {text}", wall_clock_nanos());
    let _ = out.flush();
}

/// Size in bytes of a message that needs many packets.
const LONG_MESSAGE: usize = 100_000;

/// Runs `member HOME NODE TOKEN_MS CHATTER_MS MTU`. If MTU is 0, the links determine it. The addresses of all nodes are
/// in the file `nodes` next to HOME.
pub fn main(arguments: &[String]) -> Result<(), String> {
    let [home, node, token, chatter, mtu] = arguments else {
        return Err("usage: member HOME NODE TOKEN_MS CHATTER_MS MTU".to_owned());
    };
    let mtu: u16 = mtu.parse().map_err(|_| format!("{mtu:?} is not a number"))?;
    let home = PathBuf::from(home);
    let time = |text: &str| text.parse().map(Duration::from_millis).map_err(|_| format!("{text:?} is not a number"));
    let (token, chatter) = (time(token)?, time(chatter)?);
    let heard = Arc::new(AtomicU64::new(0));
    let options = options(&home, node, token, Some(mtu).filter(|mtu| *mtu > 0))?;
    let counter = Arc::clone(&heard);
    let ring = RingThread::spawn(options, Box::new(move |event| on_event(event, &counter)))
        .map_err(|error| error.to_string())?;
    let ring = Arc::new(ring);
    let talker = Arc::clone(&ring);
    std::thread::spawn(move || {
        loop {
            std::thread::sleep(chatter);
            // Errors are expected while a ring is forming, since it accepts only a limited number of messages.
            let _ = talker.multicast(Bytes::from_static(&[b'x'; 200]));
        }
    });
    for line in std::io::stdin().lock().lines() {
        match line.map_err(|error| error.to_string())?.as_str() {
            "leave" => ring.leave(),
            "long" => ring.multicast(Bytes::from(vec![b'y'; LONG_MESSAGE])).map_err(|error| error.to_string())?,
            "status" => print_line(&status(&ring, &heard)),
            other => print_line(&format!("said unknown command {other:?}")),
        }
    }
    // Exit without notifying the peers, like a power failure.
    std::process::exit(0);
}

fn options(home: &Path, node: &str, token: Duration, mtu: Option<u16>) -> Result<RingThreadOptions, String> {
    let name = |text: &str| NodeId::new(text).map_err(|error| error.to_string());
    let table = home.parent().unwrap_or(home).join("nodes");
    let text = std::fs::read_to_string(&table).map_err(|error| format!("{}: {error}", table.display()))?;
    let mut nodes = BTreeMap::new();
    for line in text.lines() {
        let (node, addresses) = line.split_once(' ').ok_or("a line of the table has no addresses")?;
        nodes.insert(name(node)?, addresses.split(',').map(str::to_owned).collect());
    }
    Ok(RingThreadOptions {
        cluster: "soak".to_owned(),
        settings: membership_io::RingSettings {
            nodes,
            port: 5405,
            token,
            mtu,
            versions: membership::VERSIONS,
            accelerated_window: config::ACCELERATED_WINDOW,
            link_mode: LinkMode::Passive,
            revoked: std::collections::BTreeSet::new(),
        },
        me: name(node)?,
        incarnation: Incarnation(wall_clock_nanos()),
        seed: wall_clock_nanos(),
        identity: Identity::load(&home.join("keys")).map_err(|error| error.to_string())?,
        bind: SocketSource::Configured,
        state_dir: home.join("state"),
        last_view: 0,
        realtime: true,
    })
}

fn on_event(event: RingEvent, heard: &AtomicU64) {
    match event {
        RingEvent::View(view) => {
            let members: Vec<&str> = view.members.keys().map(NodeId::as_str).collect();
            print_line(&format!("view {} {}", view.ring.number, members.join(",")));
        }
        RingEvent::Deliver(delivery) => {
            heard.fetch_add(1, Ordering::Relaxed);
            if delivery.payload.len() == LONG_MESSAGE {
                print_line(&format!("long {}", delivery.from));
            }
        }
        RingEvent::Notice(notice) => print_line(&format!("said {notice:?}")),
        RingEvent::Link(event) => print_line(&format!("said {event:?}")),
        RingEvent::Warning(text) => print_line(&format!("said {text}")),
        RingEvent::Introduction { .. } | RingEvent::Dismissal { .. } => {}
        RingEvent::Left => {
            print_line("left");
            std::process::exit(0);
        }
        RingEvent::Failed(reason) => {
            print_line(&format!("failed {reason}"));
            std::process::exit(1);
        }
    }
}

fn status(ring: &RingHandle, heard: &AtomicU64) -> String {
    let Some(status) = ring.status() else { return "status none".to_owned() };
    let heard = heard.load(Ordering::Relaxed);
    let size = |(name, peer): (&NodeId, &PeerStatus)| Some(format!("{name}={}", peer.links.first()?.packet?));
    let sizes: Vec<String> = status.peers.iter().filter_map(size).collect();
    let sizes = sizes.join(",");
    format!("status scheduling={} delivered={heard} packets={sizes} {:?}", status.scheduling, status.ring)
}

/// Keeps a CPU busy until standard input is closed.
pub fn burn() {
    std::thread::spawn(|| {
        let mut rest = String::new();
        // Exit on any input, and when it is closed.
        let _ = std::io::stdin().read_line(&mut rest);
        std::process::exit(0);
    });
    let mut number = 1u64;
    loop {
        number = std::hint::black_box(number.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1));
    }
}
