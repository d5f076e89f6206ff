//! Reads and writes the output of services in the systemd journal.
//!
//! Every user can write there with any tag. Only the fields that begin with `_` are set by the journal. They describe
//! the process that has written a line, not the one that has connected the stream.

use crate::secret::Secrets;
use crate::service::{ServiceOptions, cgroup, container_name};
use config::{SecretSource, secrets_in_line};
use nix::unistd::Uid;
use resource_agents::{CallOutput, LogLine, LogSource, LogWriter, Mask};
use serde_json::Value;
use std::collections::BTreeSet;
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

/// Size in bytes from which `journalctl` omits a message.
pub const MAX_LINE: usize = 4096;

/// Number of entries by other writers that may be between the parts of a line.
const LOOKAHEAD: usize = 32;

/// Arguments of `journalctl` for the log of the daemon. Its unit also has the output of programs.
pub const DAEMON_MATCH: [&str; 6] = [
    "SYSLOG_IDENTIFIER=pacelined",
    "_UID=0",
    "_SYSTEMD_UNIT=pacelined.service",
    "+",
    "UNIT=pacelined.service",
    "_PID=1",
];

/// Returns `true` if this host has a journal.
#[must_use]
pub fn exists() -> bool {
    Path::new(SOCKET).exists()
}

/// Returns the first lines for [`SOCKET`]: tag, unit, priority (6: info), prefixes of lines may set another priority,
/// and no copies to other logs.
pub(crate) fn stream_header(tag: &str) -> String {
    format!("{tag}\n{}\n6\n1\n0\n0\n0\n", stream_unit(tag))
}

/// Returns the unit that the journal records if the writer to a stream has ended already. Only root can set it.
fn stream_unit(tag: &str) -> String {
    format!("paceline-output-{tag}.scope")
}

/// Returns the arguments of `journalctl` for the entries of a writer. Each claim needs a proof that it comes from the
/// user of the daemon, from systemd, or from the control group of the service.
fn writer_match(writer: &LogWriter, services: &ServiceOptions) -> Vec<String> {
    let own_user = format!("_UID={}", Uid::current());
    let tagged = |tag: &str| {
        let group = cgroup::journal_path(&services.group_mark(tag));
        // Without control groups, the journal cannot distinguish the services of the daemon.
        let group = group
            .map_or("_SYSTEMD_UNIT=pacelined.service".to_owned(), |it| format!("_SYSTEMD_CGROUP={}", it.display()));
        let proofs = [own_user.clone(), group, format!("_SYSTEMD_UNIT={}", stream_unit(tag))];
        proofs.map(|proof| vec![format!("SYSLOG_IDENTIFIER={tag}"), proof]).into()
    };
    let alternatives = match writer {
        LogWriter::Daemon => vec![DAEMON_MATCH.map(str::to_owned).into()],
        LogWriter::Unit(it) => vec![vec![format!("_SYSTEMD_UNIT={it}")], vec![format!("UNIT={it}"), "_PID=1".into()]],
        LogWriter::Program(name) => tagged(name.as_str()),
        LogWriter::Calls(tag) => tagged(tag),
        LogWriter::Container(it) => {
            vec![vec![format!("CONTAINER_NAME={}", container_name(&services.prefix, it)), own_user]]
        }
    };
    alternatives.join(&"+".to_owned())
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

/// Entry that may be a part of a line. The journal and container engines split long lines, also within a secret.
struct LinePart {
    entry: RawEntry,
    stream: String,
    /// `true` if the next entry of the stream continues this one.
    is_cut: bool,
}

impl LinePart {
    fn parse(json: &[u8], writers: &BTreeSet<LogWriter>) -> Option<LinePart> {
        let entry: Value = serde_json::from_slice(json).ok()?;
        let text = match entry.get("MESSAGE")? {
            Value::String(text) => text.clone(),
            Value::Null => TOO_LONG.to_owned(),
            // A message with control characters is a list of bytes.
            bytes => String::from_utf8_lossy(&serde_json::from_value::<Vec<u8>>(bytes.clone()).ok()?).into_owned(),
        };
        let claim = entry["SYSLOG_IDENTIFIER"].as_str();
        // The match of a unit does not check its tags.
        let unit = entry["_SYSTEMD_UNIT"].as_str().filter(|it| writers.contains(&LogWriter::Unit((*it).to_owned())));
        let is_own = entry["_UID"].as_str() == Some(&Uid::current().to_string());
        let tag = if is_own { entry["CONTAINER_NAME"].as_str() } else { unit }.or(claim).unwrap_or("-").to_owned();
        let priority = entry["PRIORITY"].as_str().and_then(|it| it.parse().ok()).unwrap_or(6);
        let wall_ms = entry["__REALTIME_TIMESTAMP"].as_str()?.parse::<u64>().ok()? / 1000;
        // The last field is a hash of the entry, with which a client could test guesses of a masked secret.
        let cursor = entry["__CURSOR"].as_str()?.split(";x=").next()?.to_owned();
        Some(LinePart {
            stream: entry["_STREAM_ID"].as_str().map_or_else(|| format!("{priority} {tag}"), str::to_owned),
            is_cut: entry["_LINE_BREAK"] == "line-max" || is_own && entry["CONTAINER_PARTIAL_MESSAGE"] == "true",
            entry: RawEntry { cursor, wall_ms, tag, priority, text },
        })
    }

    fn prepend(&mut self, earlier: &LinePart) {
        let parts = [earlier.entry.text.as_str(), &self.entry.text];
        let line = Some(parts.concat()).filter(|it| it.len() <= MAX_LINE && !parts.contains(&TOO_LONG));
        self.entry.text = line.unwrap_or_else(|| TOO_LONG.to_owned());
    }
}

/// Values of the secrets that a log may contain.
pub struct LogMask(Mask);

impl LogMask {
    /// Reads the secrets of a source. Returns `None` if one of them is unknown and cannot be read by `end`.
    pub async fn read(source: &LogSource, end: Instant) -> Option<LogMask> {
        let mut all = Secrets::last_used(source, end).await?;
        all.extend(source.secrets.iter().filter(|it| !SecretSource::is_reference(it)).cloned());
        // An entry may contain only the password of a URL.
        Some(LogMask(Mask::new(all.iter().flat_map(|it| secrets_in_line(it).into_iter().chain([it.as_str()])))))
    }

    /// Returns a text without secrets and control characters.
    #[must_use]
    pub fn apply(&self, priority: u8, text: &str) -> LogLine {
        LogLine::cleaned(priority, &self.0.apply(text))
    }
}

/// Running `journalctl`. Dropping it kills the process.
pub struct JournalReader {
    child: Child,
    lines: Split<BufReader<ChildStdout>>,
    joiner: LineJoiner,
}

/// Joins the parts of lines, so that the mask needs no rule for a part of a secret. Such a rule would confirm guesses
/// character by character.
struct LineJoiner {
    writers: BTreeSet<LogWriter>,
    is_reverse: bool,
    held: Vec<LinePart>,
}

impl LineJoiner {
    /// Takes a line of `journalctl`, and returns the next complete entry. It has the cursor of its last part.
    fn push(&mut self, json: &[u8]) -> Option<RawEntry> {
        let mut part = LinePart::parse(json, &self.writers)?;
        match self.held.iter_mut().rfind(|it| it.stream == part.stream) {
            Some(later) if self.is_reverse && part.is_cut => later.prepend(&part),
            Some(earlier) if !self.is_reverse => {
                part.prepend(earlier);
                *earlier = part;
            }
            _ => self.held.push(part),
        }
        let complete = self.held.iter().position(|it| !self.is_reverse && !it.is_cut);
        complete.or((self.held.len() > LOOKAHEAD).then_some(0)).map(|at| self.held.remove(at).entry)
    }
}

impl JournalReader {
    /// Starts to read the entries of a source. `options` select the position and the direction.
    ///
    /// # Errors
    /// Fails if `journalctl` cannot be started, or if the source has no writers: that would select all entries.
    pub fn start(source: &LogSource, services: &ServiceOptions, options: &[String]) -> io::Result<JournalReader> {
        let writers = BTreeSet::from_iter(source.writers.iter().map(|writer| match writer {
            LogWriter::Unit(name) => LogWriter::Unit(crate::real_unit_name(name)),
            other => other.clone(),
        }));
        let matches = Vec::from_iter(writers.iter().map(|it| writer_match(it, services)));
        if matches.is_empty() {
            return Err(io::ErrorKind::InvalidInput.into());
        }
        let mut command = Command::new("journalctl");
        command.args(["--quiet", "--output=json", "--output-fields=PRIORITY,MESSAGE,SYSLOG_IDENTIFIER,CONTAINER_NAME"]);
        command.arg("--output-fields=CONTAINER_PARTIAL_MESSAGE,_LINE_BREAK,_STREAM_ID,_SYSTEMD_UNIT,_UID");
        command.args(options).args(matches.join(&"+".to_owned()));
        command.env_clear().env("PATH", crate::program::DEFAULT_PATH);
        let mut child =
            command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true).spawn()?;
        let lines = BufReader::new(child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?).split(b'\n');
        let is_reverse = options.iter().any(|it| it == "--reverse");
        let joiner = LineJoiner { writers, is_reverse, held: Vec::new() };
        Ok(JournalReader { child, lines, joiner })
    }

    /// Returns the next entry, or `None` after the last one.
    ///
    /// # Errors
    /// Fails if `journalctl` does.
    pub async fn next_entry(&mut self) -> io::Result<Option<RawEntry>> {
        while let Some(line) = self.lines.next_segment().await? {
            if let Some(entry) = self.joiner.push(&line) {
                return Ok(Some(entry));
            }
        }
        if !self.joiner.held.is_empty() {
            return Ok(Some(self.joiner.held.remove(0).entry));
        }
        let status = self.child.wait().await?;
        if status.success() { Ok(None) } else { Err(io::Error::other(format!("journalctl ended with {status}"))) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// Returns the tags and texts that a reader finds in these entries, oldest first.
    fn read(entries: &[Value], is_reverse: bool) -> Vec<String> {
        let writers = [LogWriter::Unit("shop.service".to_owned())].into();
        let mut joiner = LineJoiner { writers, is_reverse, held: Vec::new() };
        let mut entries = entries.to_vec();
        if is_reverse {
            entries.reverse();
        }
        let mut found = Vec::new();
        for mut entry in entries {
            (entry["__CURSOR"], entry["__REALTIME_TIMESTAMP"]) = (json!("c"), json!("1"));
            found.extend(joiner.push(entry.to_string().as_bytes()));
        }
        found.extend(joiner.held.into_iter().map(|it| it.entry));
        if is_reverse {
            found.reverse();
        }
        found.iter().map(|it| format!("{}: {}", it.tag, it.text)).collect()
    }

    #[test]
    fn a_cursor_has_no_hash_of_its_line() {
        let entry = json!({ "MESSAGE": "key", "__CURSOR": "s=1;i=2;b=3;m=4;t=5;x=6", "__REALTIME_TIMESTAMP": "1" });
        let part = LinePart::parse(entry.to_string().as_bytes(), &BTreeSet::new()).unwrap();
        assert_eq!(part.entry.cursor, "s=1;i=2;b=3;m=4;t=5");
    }

    #[test]
    fn no_entry_begins_within_a_line() {
        let own = Uid::current().to_string();
        let entries = [
            json!({ "MESSAGE": null, "_STREAM_ID": "1", "_LINE_BREAK": "line-max" }),
            json!({ "MESSAGE": "key cor", "CONTAINER_NAME": "box", "CONTAINER_PARTIAL_MESSAGE": "true", "_UID": own }),
            json!({ "MESSAGE": "between", "_STREAM_ID": "2" }),
            json!({ "MESSAGE": "rect-horse", "_STREAM_ID": "1" }),
            json!({ "MESSAGE": "rect-horse", "CONTAINER_NAME": "box", "_UID": own }),
            json!({ "MESSAGE": "next", "_STREAM_ID": "1" }),
        ];
        for is_reverse in [false, true] {
            let expected = ["-: between", &format!("-: {TOO_LONG}"), "box: key correct-horse", "-: next"];
            assert_eq!(read(&entries, is_reverse), expected);
        }
    }

    #[test]
    fn a_service_cannot_choose_the_name_of_its_lines() {
        let entries = [
            json!({ "MESSAGE": "a", "SYSLOG_IDENTIFIER": "pacelined", "_SYSTEMD_UNIT": "shop.service", "_UID": "4711" }),
            json!({ "MESSAGE": "b", "SYSLOG_IDENTIFIER": "web", "CONTAINER_NAME": "pacelined", "_UID": "4711" }),
        ];
        assert_eq!(read(&entries, false), ["shop.service: a", "web: b"]);
    }

    #[tokio::test]
    async fn a_mask_confirms_only_a_whole_secret_of_its_own_service() {
        let [own, other, earlier, foreign] =
            ["own-value", "other-value", "was-own", "was-foreign"].map(config::SecretValue::new);
        let stored = [("own".parse().unwrap(), own), ("other".parse().unwrap(), other)].into();
        let id = |name| config::ResourceId::new(name).unwrap();
        crate::provide_secrets(&stored, &[([id("web")].into(), earlier), ([id("db")].into(), foreign)]);
        let source = LogSource {
            writers: [LogWriter::Program(id("web").instance_name(1))].into(),
            secrets: ["${secret:own}".to_owned()].into(),
        };
        let mask = LogMask::read(&source, Instant::now()).await.unwrap();
        assert_eq!(mask.apply(6, "own-value was-own").text, "*** ***");
        for guess in ["n-value", "own-valu", "other-value", "was-foreign"] {
            assert_eq!(mask.apply(6, guess).text, guess);
        }
    }
}
