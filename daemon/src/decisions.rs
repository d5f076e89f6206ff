//! Stores the last decisions that this node has made as DC. Each is a file: one line of JSON that describes it, and the
//! input of the scheduler, compressed. A separate thread converts and writes the inputs, and nothing waits for it.

use anyhow::{Context, Result, ensure};
use api::control::ControlResponse;
use api::query::{Decision, DecisionId, PAGE_BYTES, Period, take_page};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use config::{SecretSource, SecretValues};
use crm::node::SchedulerRequest;
use flate2::Compression;
use flate2::bufread::GzDecoder;
use flate2::write::GzEncoder;
use serde::Serialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File};
use std::io::{self, BufRead, BufReader, BufWriter, Read};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Maximum size of all files in bytes.
const BUDGET: u64 = 32 * 1024 * 1024;

/// Size of a block of the disk in bytes.
const BLOCK: u64 = 4096;

/// Maximum number of queued decisions, and of those among them with an input. Each input holds a copy of the CIB.
const QUEUE: usize = 256;
const QUEUED_INPUTS: usize = 8;

/// Time for the conversion of an input from which the thread pauses, to use about a fifth of one core.
const LARGE_INPUT: Duration = Duration::from_millis(20);

/// Handle to the thread that writes decisions.
pub(crate) struct DecisionWriter {
    queue: SyncSender<(Decision, Option<QueuedInput>)>,
    places: Arc<Semaphore>,
    last_number: u64,
}

type QueuedInput = (Box<SchedulerRequest>, OwnedSemaphorePermit);

impl DecisionWriter {
    pub(crate) fn start(state: &Path) -> Result<DecisionWriter> {
        let (files, (queue, queued)) = (DecisionFiles::new(state), sync_channel::<(_, Option<QueuedInput>)>(QUEUE));
        let (mut sizes, mut has_failed) = (files.sizes(), false);
        let last_number = sizes.last_key_value().map_or(0, |(last, _)| *last);
        let write_all = move || {
            for (decision, input) in queued {
                let began = Instant::now();
                let input = input.map_or(Ok(Vec::new()), |(input, _place)| compress(&input.scheduler_input()));
                let pause = 4 * began.elapsed().saturating_sub(LARGE_INPUT);
                let written = input.and_then(|input| files.write(&mut sizes, decision, &input));
                if let (false, Err(error)) = (std::mem::replace(&mut has_failed, written.is_err()), written) {
                    tracing::warn!("decisions are not stored: cannot write to {}: {error}", files.directory.display());
                }
                std::thread::sleep(pause);
            }
        };
        let thread = std::thread::Builder::new().name("decisions".into());
        thread.spawn(write_all).context("cannot start the thread that stores decisions")?;
        Ok(DecisionWriter { queue, places: Arc::new(Semaphore::new(QUEUED_INPUTS)), last_number })
    }

    /// Stores a decision, and returns its id. If the thread is behind, its input is dropped, and then the decision too.
    pub(crate) fn keep(&mut self, mut decision: Decision, input: Box<SchedulerRequest>) -> DecisionId {
        self.last_number += 1;
        decision.id.number = self.last_number;
        let (id, place) = (decision.id.clone(), Arc::clone(&self.places).try_acquire_owned().ok());
        let _ = self.queue.try_send((decision, place.map(|place| (input, place))));
        id
    }
}

fn compress(input: &impl Serialize) -> io::Result<Vec<u8>> {
    let mut writer = BufWriter::new(GzEncoder::new(Vec::new(), Compression::fast()));
    serde_json::to_writer(&mut writer, input)?;
    writer.into_inner()?.finish()
}

/// Files of the decisions. All methods block.
pub(crate) struct DecisionFiles {
    directory: PathBuf,
    /// Number and masked input of the decision that a client is reading page by page.
    masked: Mutex<(u64, Vec<u8>)>,
}

impl DecisionFiles {
    pub(crate) fn new(state: &Path) -> DecisionFiles {
        DecisionFiles { directory: state.join("decisions"), masked: Mutex::default() }
    }

    /// Returns the sizes of the files, by the numbers of their decisions.
    fn sizes(&self) -> BTreeMap<u64, u64> {
        let files = fs::read_dir(&self.directory).into_iter().flatten().flatten();
        files.filter_map(|it| Some((it.file_name().to_str()?.parse().ok()?, it.metadata().ok()?.len()))).collect()
    }

    /// Deletes the oldest decisions until this one fits, and writes it.
    fn write(&self, sizes: &mut BTreeMap<u64, u64>, decision: Decision, input: &[u8]) -> io::Result<()> {
        let input = if input.len() as u64 <= BUDGET / 2 { input } else { &[] };
        let content = [&serde_json::to_vec(&decision)?[..], b"\n", input].concat();
        let mut total: u64 = sizes.values().chain([&(content.len() as u64)]).map(|it| it.next_multiple_of(BLOCK)).sum();
        while total > BUDGET
            && let Some(oldest) = sizes.first_entry()
        {
            membership_io::ignore_missing(fs::remove_file(self.directory.join(oldest.key().to_string())))?;
            total -= oldest.remove().next_multiple_of(BLOCK);
        }
        // The inputs contain the passwords of the cluster file.
        DirBuilder::new().recursive(true).mode(0o700).create(&self.directory)?;
        let new = self.directory.join("new");
        fs::write(&new, &content)?;
        fs::rename(new, self.directory.join(decision.id.number.to_string()))?;
        sizes.insert(decision.id.number, content.len() as u64);
        Ok(())
    }

    /// Replaces the values of secrets in the inputs by their references. This takes long, so a thread does it.
    pub(crate) fn replace_values(self, secrets: SecretValues) {
        let rewrite = move |files: &DecisionFiles, number: u64| -> Option<()> {
            let (decision, file) = files.open(number)?;
            let old = io::read_to_string(GzDecoder::new(file)).ok()?;
            let new = secrets.iter().fold(old.clone(), |text, (name, value)| {
                let (quoted, reference) = (Value::from(value.expose()).to_string(), SecretSource::Stored(name.clone()));
                match value.expose().len() {
                    // A short value may be a part of any other.
                    ..6 => text.replace(&format!("\"value\":{quoted}"), &format!("\"value\":\"{reference}\"")),
                    _ => text.replace(&quoted[1..quoted.len() - 1], &reference.to_string()),
                }
            });
            let input =
                compress(&serde_json::from_str::<Value>(&Some(new).filter(|it| *it != old)?).unwrap_or_default());
            let content = [&serde_json::to_vec(&decision).ok()?[..], b"\n", &input.ok()?].concat();
            membership_io::durable::write(&files.directory.join(number.to_string()), 0o600, content).ok()
        };
        std::thread::spawn(move || self.sizes().into_keys().for_each(|number| _ = rewrite(&self, number)));
    }

    /// Returns a decision and the reader of its input.
    fn open(&self, number: u64) -> Option<(Decision, BufReader<File>)> {
        let (mut file, mut line) =
            (BufReader::new(File::open(self.directory.join(number.to_string())).ok()?), Vec::new());
        file.read_until(b'\n', &mut line).ok()?;
        Some((serde_json::from_slice(&line).ok()?, file))
    }

    /// Returns a page with the last decisions in a period.
    pub(crate) fn list(&self, period: Period) -> Vec<Decision> {
        let all = self.sizes().into_keys().rev().filter_map(|number| Some(self.open(number)?.0));
        take_page(all.filter(|it| period.contains(it.wall_ms)))
    }

    /// Returns a page of the input of a decision.
    pub(crate) fn read_input(&self, number: u64, offset: usize, with_secrets: bool) -> Result<String> {
        const PART: usize = PAGE_BYTES / 4 * 3;
        let (_, mut file) =
            self.open(number).with_context(|| format!("decision {number} does not exist, or was deleted"))?;
        ensure!(!file.fill_buf()?.is_empty(), "the input of decision {number} was not kept: the DC was too busy");
        let mut part = Vec::new();
        if with_secrets {
            file.seek_relative(offset.try_into()?)?;
            file.take(PART as u64).read_to_end(&mut part)?;
        } else {
            let mut masked = self.masked.lock().unwrap_or_else(PoisonError::into_inner);
            if masked.0 != number {
                let situation = serde_json::from_reader(BufReader::new(GzDecoder::new(file)))?;
                let ControlResponse::Situation { situation } =
                    ControlResponse::Situation { situation }.without_secrets()
                else {
                    unreachable!("masking keeps the kind of a response")
                };
                *masked = (number, compress(&situation)?);
            }
            part.extend(masked.1.iter().skip(offset).take(PART));
        }
        Ok(STANDARD.encode(part))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_decisions_are_kept_within_the_budget() {
        let state = std::env::temp_dir().join(format!("paceline-decisions-{}", std::process::id()));
        let (files, id) = (DecisionFiles::new(&state), "alpha-0".parse().unwrap());
        let mut decision = Decision { wall_ms: 1, id, cause: String::new(), actions: Vec::new(), more_actions: 0 };
        for megabytes in [10, 10, 10, 10, 40] {
            decision.id.number += 1;
            files.write(&mut files.sizes(), decision.clone(), &vec![7; megabytes << 20]).unwrap();
            assert!(files.sizes().values().sum::<u64>() <= BUDGET);
        }
        assert!(files.list(Period::default()).iter().map(|it| it.id.number).eq([5, 4, 3, 2]));
        assert_eq!(files.read_input(4, (10 << 20) - 3, true).unwrap(), "BwcH");
        assert!(files.read_input(1, 0, true).is_err() && files.read_input(5, 0, true).is_err());
        fs::remove_dir_all(state).unwrap();
    }
}
