//! Writes events to the systemd journal, with fields for searches such as `journalctl PACELINE_INCIDENT=57`.
//!
//! The format is a datagram of `NAME=value` lines (systemd, "Native Journal Protocol"). It is used only if the daemon's
//! log goes to the journal. Otherwise, events are ordinary lines of the log.

use api::event::{Event, EventKind};
use nix::sys::stat::fstat;
use std::os::unix::net::UnixDatagram;
use tracing::Level;

const SOCKET: &str = "/run/systemd/journal/socket";

/// Destination of events: the journal or the log.
pub struct Journal {
    socket: Option<UnixDatagram>,
}

impl Journal {
    /// Detects whether the daemon's log goes to the journal.
    pub fn detect() -> Journal {
        let socket = || {
            let socket = UnixDatagram::unbound()?;
            // A stalled journal must not block the node.
            socket.set_nonblocking(true)?;
            socket.connect(SOCKET)?;
            std::io::Result::Ok(socket)
        };
        Journal { socket: if is_stderr_journal() { socket().ok() } else { None } }
    }

    /// Writes an event to the journal, or to the log if that is not possible.
    pub fn write_event(&self, event: &Event) {
        let level = event_level(event.kind);
        let sent = self.socket.as_ref().map(|socket| socket.send(format_fields(event, level).as_bytes()));
        if matches!(sent, Some(Ok(_))) {
            return;
        }
        match level {
            Level::WARN => tracing::warn!("{}", event.text),
            Level::INFO => tracing::info!("{}", event.text),
            _ => tracing::debug!("{}", event.text),
        }
    }
}

/// Returns `true` if standard error is the journal: systemd sets `JOURNAL_STREAM` to its device and inode.
fn is_stderr_journal() -> bool {
    let about = fstat(std::io::stderr()).ok().map(|stat| format!("{}:{}", stat.st_dev, stat.st_ino));
    about.is_some() && about == std::env::var("JOURNAL_STREAM").ok()
}

fn event_level(kind: EventKind) -> Level {
    match kind {
        EventKind::Alert
        | EventKind::FencingFailed
        | EventKind::Silence
        | EventKind::LinkFault
        | EventKind::Lost
        | EventKind::Blackout => Level::WARN,
        EventKind::Ordered | EventKind::Result => Level::DEBUG,
        _ => Level::INFO,
    }
}

fn format_fields(event: &Event, level: Level) -> String {
    let priority = match level {
        Level::WARN => 4,
        Level::INFO => 6,
        _ => 7,
    };
    // The protocol requires another encoding for values with line breaks.
    let line = |text: &str| text.replace('\n', " ");
    let mut fields = format!("MESSAGE={}\nPRIORITY={priority}\nSYSLOG_IDENTIFIER=pacelined\n", line(&event.text));
    let kind = serde_json::to_value(event.kind).ok();
    let services = event.services.iter().map(|change| ("PACELINE_SERVICE", change.service.to_string()));
    let about = [
        ("PACELINE_EVENT", kind.as_ref().and_then(|kind| kind.as_str()).map(str::to_owned)),
        ("PACELINE_SUBJECT", event.subject.as_deref().map(line)),
        ("PACELINE_INCIDENT", event.incident.map(|id| id.to_string())),
    ];
    for (name, value) in about.into_iter().filter_map(|(name, value)| Some((name, value?))).chain(services) {
        fields.push_str(&format!("{name}={value}\n"));
    }
    fields
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_is_fields_of_one_line_each() {
        let event = Event {
            details: Default::default(),
            number: 0,
            wall_ms: 0,
            steady_ms: 0,
            kind: EventKind::FencingFailed,
            subject: Some("beta".to_owned()),
            text: "no\nPRIORITY=0".to_owned(),
            incident: "57".parse().ok(),
            services: Vec::new(),
        };
        assert_eq!(
            format_fields(&event, event_level(event.kind)),
            "MESSAGE=no PRIORITY=0\nPRIORITY=4\nSYSLOG_IDENTIFIER=pacelined\nPACELINE_EVENT=fencing-failed\n\
             PACELINE_SUBJECT=beta\nPACELINE_INCIDENT=57\n"
        );
    }
}
