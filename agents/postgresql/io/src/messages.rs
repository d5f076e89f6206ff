//! Messages of the server. They explain a failure to the operator, and decide nothing.

use super::settings::{Settings, error_in};
use super::{directory, server};
use std::io::{BufRead, BufReader, Read, Seek, SeekFrom};
use std::time::Duration;

/// Maximum length of a message, in bytes.
const MAX_LINE: u64 = 8192;

/// Number of bytes at the end of a log file that can have the reason for the end of the server.
const TAIL: u64 = 2048;

/// Time in which the collector writes the last messages of a server that has ended.
const COLLECTOR_TIME: Duration = Duration::from_millis(100);

/// Passes messages on to the log of the host. Returns the last error.
pub(super) fn forward(settings: &Settings, messages: impl Read) -> Option<String> {
    let (mut messages, mut error, mut is_port_used, mut bytes) = (BufReader::new(messages), None, false, Vec::new());
    while messages.by_ref().take(MAX_LINE).read_until(b'\n', &mut bytes).is_ok_and(|length| length > 0) {
        let line = String::from_utf8_lossy(&bytes);
        server::log(settings, line.trim_end());
        // The server refuses clients with such messages while it starts or stops.
        error = error_in(&line).filter(|it| !it.starts_with("the database system is")).map(str::to_owned).or(error);
        // The fatal error that follows does not name the port.
        is_port_used |= line.contains("Address already in use");
        bytes.clear();
    }
    is_port_used.then(|| format!("another server uses the port {}", settings.port)).or(error)
}

/// Passes on the end of the file that `logging_collector` has last written. Returns its last error.
pub(super) fn read_collected(settings: &Settings) -> Option<String> {
    let list = directory::read(&settings.data.join("current_logfiles")).ok()?;
    let mut file = directory::open(&settings.data.join(list.lines().next()?.split_once(' ')?.1)).ok()?;
    std::thread::sleep(COLLECTOR_TIME);
    file.seek(SeekFrom::Start(file.metadata().ok()?.len().saturating_sub(TAIL))).ok()?;
    forward(settings, file.take(TAIL))
}
