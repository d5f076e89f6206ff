//! Keeps the output of services on a host without a journal: the last lines of each, in files that only the user of the
//! daemon can open. As in the journal, the lines are masked when they are read.
//!
//! A service writes to a pipe. A process of its own reads the pipe, so that neither the end of the daemon nor a full
//! disk disturbs the service. That process ends when the last writer has closed the pipe.

use crate::journal::{MAX_LINE, RawEntry, TOO_LONG};
use crate::service::ServiceOptions;
use resource_agents::{LogLine, LogSource, LogWriter};
use std::fs::{self, DirBuilder, File};
use std::io::{self, BufRead, Read, Write};
use std::ops::Range;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

/// Internal command of `paceline` that runs [`store_input`].
pub const COMMAND: &str = "store-output";

/// Size in bytes at which a file replaces its predecessor.
const MAX_FILE: u64 = 256 * 1024;

/// Returns the file for the output of a service or job.
#[must_use]
pub fn path(services: &ServiceOptions, name: &str) -> PathBuf {
    services.directory.with_file_name("output").join(name)
}

/// Returns the file with the older lines. No name of a resource has this ending.
fn older(path: &Path) -> PathBuf {
    path.with_added_extension("~")
}

/// Appends a line. A record begins with a line break, so that one that a full disk has cut does not spoil the next.
///
/// # Errors
/// Fails if the file cannot be written.
pub fn append(path: &Path, priority: u8, text: &str) -> io::Result<()> {
    // The directory usually exists.
    let _ = DirBuilder::new().mode(0o700).create(path.parent().unwrap_or(path));
    if fs::metadata(path).is_ok_and(|it| it.len() >= MAX_FILE) {
        fs::rename(path, older(path))?;
    }
    let record = serde_json::to_string(&(UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos(), priority, text))?;
    File::options().create(true).append(true).open(path)?.write_all(format!("\n{record}").as_bytes())
}

/// Stores standard input until it is closed. Signals are blocked: without a reader, SIGPIPE would end the service.
pub fn store_input(path: &Path) {
    let _ = nix::sys::signal::SigSet::all().thread_block();
    store(io::stdin().lock(), path);
}

fn store(mut input: impl BufRead, path: &Path) {
    let mut line = Vec::new();
    while let Ok(1..) = input.by_ref().take(MAX_LINE as u64).read_until(b'\n', &mut line) {
        // A part of a line could end within a secret, which then would not be masked.
        let is_cut = line.len() == MAX_LINE && !line.ends_with(b"\n") && input.skip_until(b'\n').is_ok();
        let text = if is_cut { TOO_LONG.into() } else { String::from_utf8_lossy(&line) };
        let (priority, text) = LogLine::split_priority(text.trim_end(), 6);
        // On a full disk, the line is lost.
        let _ = (!text.is_empty()).then(|| append(path, priority, text));
        line.clear();
    }
}

/// Returns the entries of a source in a period, oldest first, and advances its start. Times are in nanoseconds.
pub fn read(source: &LogSource, services: &ServiceOptions, period: &mut Range<u64>) -> Vec<RawEntry> {
    let mut all: Vec<(u64, RawEntry)> = Vec::new();
    for writer in &source.writers {
        let tag = match writer {
            LogWriter::Program(name) => name.as_str(),
            LogWriter::Calls(tag) => tag,
            // The source of a container also has its calls, with the same name.
            LogWriter::Daemon | LogWriter::Unit(_) | LogWriter::Container(_) => continue,
        };
        let file = path(services, tag);
        let bytes = [older(&file), file].map(|it| fs::read(it).unwrap_or_default()).concat();
        let records = bytes.split(|it| *it == b'\n').filter_map(|it| serde_json::from_slice::<(u64, _, _)>(it).ok());
        for (time, priority, text) in records.filter(|(time, ..)| period.contains(time)) {
            let (cursor, wall_ms) = (format!("{time}"), time / 1_000_000);
            all.push((time, RawEntry { cursor, wall_ms, tag: tag.to_owned(), priority, text }));
        }
    }
    all.sort_by_key(|(time, _)| *time);
    period.start = all.last().map_or(period.start, |(time, _)| time + 1);
    all.into_iter().map(|(_, entry)| entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt;

    /// Runs a test with the file of a program, and a function that reads its lines.
    fn with_file(name: &str, test: impl FnOnce(&Path, &dyn Fn() -> Vec<(u8, String)>)) {
        let base = std::env::temp_dir().join(format!("paceline-output-{name}-{}", std::process::id()));
        fs::create_dir_all(&base).unwrap();
        let runner = crate::RunnerOptions::default();
        let services =
            ServiceOptions { directory: base.join("services"), scripts: base.clone(), prefix: String::new(), runner };
        let source = LogSource { writers: [LogWriter::Calls("web".to_owned())].into(), ..LogSource::default() };
        let lines = || read(&source, &services, &mut (0..u64::MAX)).into_iter().map(|it| (it.priority, it.text));
        test(&path(&services, "web"), &|| lines().collect());
        fs::remove_dir_all(base).unwrap();
    }

    #[test]
    fn only_whole_lines_are_kept_and_only_for_the_owner() {
        with_file("whole", |file, lines| {
            store(format!("<3>bad\n\n{}secret\n[1,0,\"x\"]\ncut", "x".repeat(MAX_LINE - 3)).as_bytes(), file);
            File::options().write(true).open(file).unwrap().set_len(fs::metadata(file).unwrap().len() - 3).unwrap();
            store(&b"last"[..], file);
            let expected = [(3, "bad"), (6, TOO_LONG), (6, "[1,0,\"x\"]"), (6, "last")];
            assert_eq!(lines(), expected.map(|(priority, text)| (priority, text.to_owned())));
            assert_eq!(fs::metadata(file.parent().unwrap()).unwrap().permissions().mode() & 0o777, 0o700);
        });
    }

    #[test]
    fn endless_output_needs_bounded_space() {
        with_file("bounded", |file, lines| {
            store(String::from_iter((0..3000).map(|it| format!("{it:>999}\n"))).as_bytes(), file);
            let files = fs::read_dir(file.parent().unwrap()).unwrap();
            assert!(files.map(|it| it.unwrap().metadata().unwrap().len()).sum::<u64>() < 2 * MAX_FILE + 4096);
            assert!(lines().len() > 250 && lines().last().unwrap().1.ends_with(" 2999"));
        });
    }

    #[test]
    fn all_input_is_read_although_nothing_can_be_written() {
        let mut input = &b"one\ntwo\n"[..];
        store(&mut input, Path::new("/dev/full"));
        assert!(input.is_empty());
    }
}
