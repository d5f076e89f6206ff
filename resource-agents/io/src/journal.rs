//! Reads and writes the output of services in the systemd journal.

use crate::secret::Secrets;
use crate::service::container_name;
use config::{SecretSource, secrets_in_line};
use resource_agents::{CallOutput, LogLine, LogSource, LogWriter, Mask};
use serde_json::Value;
use std::io;
use std::path::Path;
use std::process::Stdio;
use std::time::Instant;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Split};
use tokio::net::UnixStream;
use tokio::process::{Child, ChildStdout, Command};

/// Socket through which the journal receives the output of services. `systemd-cat(1)` uses the same protocol.
pub(crate) const SOCKET: &str = "/run/systemd/journal/stdout";

/// Replacement for a message that `journalctl` omits.
pub const TOO_LONG: &str = "[a line of more than 4 KiB]";

/// Returns `true` if this host has a journal.
#[must_use]
pub fn exists() -> bool {
    Path::new(SOCKET).exists()
}

/// Returns the first lines for [`SOCKET`]: tag, unit, priority (6: info), prefixes of lines may set another priority,
/// and no copies to other logs.
pub(crate) fn stream_header(tag: &str) -> String {
    format!("{tag}\n\n6\n1\n0\n0\n0\n")
}

/// Writes the output of a call, with its name as the tag.
///
/// # Errors
/// Fails if the journal does not run.
pub async fn write(output: &CallOutput) -> io::Result<()> {
    let mut text = stream_header(&output.name);
    text.extend(output.lines.iter().map(|line| format!("<{}>{}\n", line.priority, line.text)));
    UnixStream::connect(SOCKET).await?.write_all(text.as_bytes()).await
}

/// Entry of a log. Its text may contain secrets.
pub struct RawEntry {
    /// Position in the log.
    pub cursor: String,
    /// Time in milliseconds since 1970.
    pub wall_ms: u64,
    /// Name of the writer.
    pub tag: String,
    /// Priority as in syslog.
    pub priority: u8,
    /// Message, which can have several lines.
    pub text: String,
}

impl RawEntry {
    fn parse(json: &[u8]) -> Option<RawEntry> {
        let entry: Value = serde_json::from_slice(json).ok()?;
        let text = match entry.get("MESSAGE")? {
            Value::String(text) => text.clone(),
            Value::Null => TOO_LONG.to_owned(),
            // A message with control characters is a list of bytes.
            bytes => String::from_utf8_lossy(&serde_json::from_value::<Vec<u8>>(bytes.clone()).ok()?).into_owned(),
        };
        Some(RawEntry {
            cursor: entry["__CURSOR"].as_str()?.to_owned(),
            wall_ms: entry["__REALTIME_TIMESTAMP"].as_str()?.parse::<u64>().ok()? / 1000,
            tag: entry["CONTAINER_NAME"].as_str().or(entry["SYSLOG_IDENTIFIER"].as_str()).unwrap_or("-").to_owned(),
            priority: entry["PRIORITY"].as_str().and_then(|it| it.parse().ok()).unwrap_or(6),
            text,
        })
    }
}

/// Values of the secrets that a log may contain.
pub struct LogMask {
    all: Mask,
    /// Without the values in the cluster file, whose ends are often common words.
    referenced: Mask,
}

impl LogMask {
    /// Reads the secrets of a source. Returns `None` if one of them is unknown and cannot be read by `end`.
    pub async fn read(source: &LogSource, end: Instant) -> Option<LogMask> {
        let mut all = Secrets::last_used(source.secrets.iter().collect(), end).await?;
        let referenced = Mask::new(all.iter().map(String::as_str));
        all.extend(source.secrets.iter().filter(|it| !SecretSource::is_reference(it)).cloned());
        // An entry may contain only the password of a URL.
        let all = Mask::new(all.iter().flat_map(|it| secrets_in_line(it).into_iter().chain([it.as_str()])));
        Some(LogMask { all, referenced })
    }

    /// Returns a text without secrets and control characters.
    #[must_use]
    pub fn apply(&self, priority: u8, text: &str) -> LogLine {
        LogLine::cleaned(priority, &self.referenced.apply_to_rest(&self.all.apply(text)))
    }
}

/// Running `journalctl`. Dropping it kills the process.
pub struct JournalReader {
    child: Child,
    lines: Split<BufReader<ChildStdout>>,
}

impl JournalReader {
    /// Starts to read the entries of a source. `prefix` is that of container names, and `options` select the position
    /// and the direction.
    ///
    /// # Errors
    /// Fails if `journalctl` cannot be started, or if the source has no writers: that would select all entries.
    pub fn start(source: &LogSource, prefix: &str, options: &[String]) -> io::Result<JournalReader> {
        let about = |unit: &str| vec![format!("UNIT={unit}"), "_PID=1".to_owned()];
        let tagged = |tag: &str| vec![format!("SYSLOG_IDENTIFIER={tag}")];
        let matches = Vec::from_iter(source.writers.iter().flat_map(|writer| match writer {
            // The unit of the daemon also contains programs, whose secrets are not part of this source.
            LogWriter::Daemon => vec![tagged("pacelined"), about("pacelined.service")],
            LogWriter::Unit(unit) => vec![vec![format!("_SYSTEMD_UNIT={unit}")], about(unit)],
            LogWriter::Program(name) => vec![tagged(name.as_str())],
            LogWriter::Container(name) => vec![vec![format!("CONTAINER_NAME={}", container_name(prefix, name))]],
            LogWriter::Calls(tag) => vec![tagged(tag)],
        }));
        if matches.is_empty() {
            return Err(io::ErrorKind::InvalidInput.into());
        }
        let mut command = Command::new("journalctl");
        command.args(["--quiet", "--output=json", "--output-fields=PRIORITY,MESSAGE,SYSLOG_IDENTIFIER,CONTAINER_NAME"]);
        command.args(options).args(matches.join(&"+".to_owned()));
        command.env_clear().env("PATH", crate::program::DEFAULT_PATH);
        let mut child =
            command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true).spawn()?;
        let lines = BufReader::new(child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?).split(b'\n');
        Ok(JournalReader { child, lines })
    }

    /// Returns the next entry, or `None` after the last one.
    ///
    /// # Errors
    /// Fails if `journalctl` does.
    pub async fn next_entry(&mut self) -> io::Result<Option<RawEntry>> {
        while let Some(line) = self.lines.next_segment().await? {
            if let Some(entry) = RawEntry::parse(&line) {
                return Ok(Some(entry));
            }
        }
        let status = self.child.wait().await?;
        if status.success() { Ok(None) } else { Err(io::Error::other(format!("journalctl ended with {status}"))) }
    }
}
