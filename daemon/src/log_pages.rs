//! Reads a page of a log, and masks its secrets. Logs are in the journal, or on a host without one in
//! [`output_file`]. The daemons of a sandbox share the journal, so each writes its log and its calls to files.

use anyhow::{Context, Result};
use api::query::{FOLLOW_TIME, LogEntry, LogPage, LogQuery, PAGE_BYTES, encoded_size};
use nix::sys::stat::{SFlag, fstat};
use resource_agents::{CallOutput, LogSource, LogWriter, single_line};
use resource_agents_io::journal::{self, JournalReader, LogMask, MAX_LINE, RawEntry, TOO_LONG};
use resource_agents_io::{ServiceOptions, output_file};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::mem::take;
use std::ops::Range;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout_at};

/// Time for which a page waits for further new entries after the first one.
const GATHER_TIME: Duration = Duration::from_millis(200);

/// Timeout for reading the secrets.
const SECRET_TIMEOUT: Duration = Duration::from_secs(5);

/// Number of bytes that are read from the end of a file.
const FILE_BYTES: u64 = 4 * 1024 * 1024;

fn logs_to_file() -> bool {
    fstat(io::stderr()).is_ok_and(|it| it.st_mode & SFlag::S_IFMT.bits() == SFlag::S_IFREG.bits())
}

/// Writes the output of an agent or job where [`read_page`] finds it.
pub(crate) async fn write_output(output: &CallOutput, services: &ServiceOptions) {
    if journal::write(output).await.is_err() || logs_to_file() {
        let file = output_file::path(services, &output.name);
        // On a full disk, the lines are lost.
        let _ = output.lines.iter().try_for_each(|line| output_file::append(&file, line.priority, &line.text));
    }
}

/// Reads a page.
pub(crate) async fn read_page(source: &LogSource, query: &LogQuery, services: &ServiceOptions) -> Result<LogPage> {
    let mut reader = Reader::start(source, query, services)?;
    // The client has the entry at its cursor. With a cursor of its own making, this could be the rest of a split line.
    let mut is_known = query.follow && query.cursor.is_some() && matches!(reader, Reader::Journal(_));
    let (mut page, mut size, mut known_mask) = (LogPage::default(), 0, None);
    let mut end = Instant::now() + FOLLOW_TIME;
    while !page.is_full {
        let entry = match timeout_at(end, reader.next_entry(source, query, services)).await {
            Err(_) if query.follow => None,
            read => read.ok().context("the journal is too slow")?.context("cannot read the log")?,
        };
        let Some(entry) = entry.filter(|it| query.follow || Some(it.wall_ms) >= query.period.since_ms) else { break };
        if take(&mut is_known) || !query.period.contains(entry.wall_ms) || query.cursor.as_ref() == Some(&entry.cursor)
        {
            continue;
        }
        // A node that has never run the service may lack its secrets.
        if known_mask.is_none() {
            known_mask = LogMask::read(source, (Instant::now() + SECRET_TIMEOUT).into_std()).await;
            end = if query.follow { Instant::now() + GATHER_TIME } else { end };
        }
        let mask = known_mask.as_ref().context("the log is not shown: a secret that it may contain cannot be read")?;
        let RawEntry { cursor, wall_ms, tag, priority, text } = entry;
        let entry = LogEntry { wall_ms, tag: single_line(&tag), priority, text: mask.apply(priority, &text).text };
        size += encoded_size(&entry);
        page.entries.push(entry);
        page.first.get_or_insert_with(|| cursor.clone());
        (page.last, page.is_full) = (Some(cursor), size >= PAGE_BYTES);
    }
    Ok(page)
}

enum Reader {
    Journal(JournalReader),
    /// Entries of the file that were read, the next one last, and the positions that are left to read.
    File(Vec<RawEntry>, Range<u64>),
    Empty,
}

impl Reader {
    fn start(source: &LogSource, query: &LogQuery, services: &ServiceOptions) -> Result<Reader> {
        let is_in_file = |it: &LogWriter| matches!(it, LogWriter::Daemon | LogWriter::Calls(_));
        if source.writers.is_empty() {
            return Ok(Reader::Empty);
        }
        let has_daemon = source.writers.contains(&LogWriter::Daemon);
        if logs_to_file() && source.writers.iter().all(is_in_file) || !journal::exists() && !has_daemon {
            let cursor = query.cursor.as_deref().map(str::parse).transpose().context("invalid cursor")?;
            let mut left = if query.follow { cursor.unwrap_or(0)..u64::MAX } else { 0..cursor.unwrap_or(u64::MAX) };
            let entries = if query.follow { Vec::new() } else { read_file(source, services, &mut left)? };
            return Ok(Reader::File(entries, left));
        }
        anyhow::ensure!(journal::exists(), "the log is not kept, because the host has no systemd journal");
        // With a filter, `--after-cursor` of some releases skips an entry.
        let position = match (&query.cursor, query.follow) {
            (Some(cursor), _) => Some(format!("--cursor={cursor}")),
            // One second earlier, for the first part of a split line.
            (None, true) => query.period.since_ms.map(|it| format!("--since=@{}", it.saturating_sub(1000) / 1000)),
            (None, false) => query.period.until_ms.map(|it| format!("--until=@{}", it / 1000 + 1)),
        };
        let direction = if query.follow { "--follow" } else { "--reverse" };
        let options = Vec::from_iter([direction, "--no-tail"].map(str::to_owned).into_iter().chain(position));
        Ok(Reader::Journal(JournalReader::start(source, services, &options).context("cannot run journalctl")?))
    }

    async fn next_entry(
        &mut self,
        source: &LogSource,
        query: &LogQuery,
        services: &ServiceOptions,
    ) -> io::Result<Option<RawEntry>> {
        match self {
            Reader::Journal(journal) => journal.next_entry().await,
            Reader::File(entries, left) => {
                while entries.is_empty() && query.follow {
                    sleep(GATHER_TIME).await;
                    entries.extend(read_file(source, services, left)?.into_iter().rev());
                }
                Ok(entries.pop())
            }
            Reader::Empty if query.follow => std::future::pending().await,
            Reader::Empty => Ok(None),
        }
    }
}

/// Returns the last entries at the positions that are `left`, and advances them. The daemon's file has byte offsets.
fn read_file(source: &LogSource, services: &ServiceOptions, left: &mut Range<u64>) -> io::Result<Vec<RawEntry>> {
    if !source.writers.contains(&LogWriter::Daemon) {
        return Ok(output_file::read(source, services, left));
    }
    let mut file = File::open("/proc/self/fd/2")?;
    let size = file.metadata()?.len();
    left.start = file.seek(SeekFrom::Start(size.saturating_sub(FILE_BYTES).max(left.start)))?;
    let mut reader = BufReader::new(file.take(left.end.min(size).saturating_sub(left.start)));
    let (mut entries, mut line) = (Vec::new(), Vec::new());
    while reader.read_until(b'\n', &mut line)? > 0 && line.ends_with(b"\n") {
        entries.extend(parse_line(left.start, &String::from_utf8_lossy(&line)));
        left.start += line.len() as u64;
        line.clear();
    }
    Ok(entries)
}

/// Parses a line of the daemon with time, level and text.
fn parse_line(offset: u64, line: &str) -> Option<RawEntry> {
    let (time, rest) = line.split_once(' ')?;
    let (level, text) = rest.trim_start().split_once(' ')?;
    Some(RawEntry {
        cursor: offset.to_string(),
        wall_ms: time.parse::<jiff::Timestamp>().ok()?.as_millisecond().try_into().ok()?,
        tag: "pacelined".to_owned(),
        priority: match level {
            "ERROR" => 3,
            "WARN" => 4,
            _ => 6,
        },
        text: if text.len() <= MAX_LINE { text } else { TOO_LONG }.to_owned(),
    })
}
