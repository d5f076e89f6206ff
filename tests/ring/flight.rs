//! Recordings of rings. One simulation in four records every ring. Each recording must give the same outputs when it is
//! replayed, wherever it starts. Files from real daemons can also be replayed.

use crate::checks::Violation;
use config::NodeId;
use membership::{DEFAULT_RECORD_LIMIT, RecordOrigin, Recorder, Recording, Replay, Timeline, TimelineDetail};
use std::path::{Path, PathBuf};

/// Number of steps that are printed before a step that differs.
const STEPS_BEFORE: usize = 40;
/// Maximum number of recordings that are kept of rings that have ended.
const MAX_ENDED: usize = 16;

/// All recordings of one simulation.
#[derive(Debug, Default)]
pub struct Recordings {
    /// Size limit of each recording, in bytes; `None` if rings are not recorded.
    pub limit: Option<usize>,
    ended: Vec<(NodeId, Recorder)>,
}

impl Recordings {
    /// Selects by the seed whether rings are recorded, and the size limit.
    pub fn for_seed(seed: u64) -> Recordings {
        let limit = [2_000, 20_000, 200_000, DEFAULT_RECORD_LIMIT][usize::try_from(seed / 4 % 4).expect("below 4")];
        Recordings { limit: seed.is_multiple_of(4).then_some(limit), ended: Vec::new() }
    }

    /// Keeps the recording of a ring that has ended.
    pub fn add_ended(&mut self, node: &NodeId, recorder: Recorder) {
        if self.ended.len() == MAX_ENDED {
            self.ended.remove(0);
        }
        self.ended.push((node.clone(), recorder));
    }

    /// Replays all recordings. Fails if a replay differs from its recording.
    pub fn check_replays<'a>(
        &'a self,
        running: impl Iterator<Item = (&'a NodeId, &'a Recorder)>,
    ) -> Result<(), Violation> {
        let ended = self.ended.iter().map(|(node, recorder)| (node, recorder));
        ended.chain(running).try_for_each(|(node, recorder)| {
            // Encodes and decodes the recording, as for a file.
            let bytes = recorder.recording(about(node, "end of a simulation")).encode();
            let again = Recording::decode(&bytes).map_err(|error| error.to_string()).and_then(|recording| {
                let steps = Replay::new(&recording).map_err(|error| error.to_string())?;
                steps.map(|step| step.map_err(|error| error.to_string())).try_for_each(|step| match step? {
                    step if step.same => Ok(()),
                    step => Err(format!("step {} differs: {:?}", step.number, step.input)),
                })
            });
            again.map_err(|why| Violation { rule: "replays_the_same", text: format!("the recording of {node}: {why}") })
        })
    }
}

fn about(node: &NodeId, reason: &str) -> RecordOrigin {
    let release = env!("CARGO_PKG_VERSION").to_owned();
    RecordOrigin { release, node: node.clone(), reason: reason.to_owned(), written_ms: 0 }
}

/// Writes the recording of each running ring to a file, and returns the paths.
pub fn write_files<'a>(
    directory: &Path,
    running: impl Iterator<Item = (&'a NodeId, &'a Recorder)>,
) -> std::io::Result<Vec<PathBuf>> {
    std::fs::create_dir_all(directory)?;
    let file = |(node, recorder): (&NodeId, &Recorder)| {
        let path = directory.join(format!("{node}.record"));
        std::fs::write(&path, recorder.recording(about(node, "simulation")).encode())?;
        Ok(path)
    };
    running.map(file).collect()
}

/// Replays the recording in a file. Returns `true` if all outputs are the same as in the recording.
pub fn replay_file(path: &Path, every_step: bool) -> bool {
    match compare_replay(path, every_step) {
        Ok(text) => {
            println!("{text}");
            true
        }
        Err(why) => {
            println!("rings: {}: {why}", path.display());
            false
        }
    }
}

fn compare_replay(path: &Path, every_step: bool) -> Result<String, String> {
    let bytes = std::fs::read(path).map_err(|error| error.to_string())?;
    let recording = Recording::decode(&bytes).map_err(|error| error.to_string())?;
    let mut replay = Replay::new(&recording).map_err(|error| error.to_string())?;
    let mut timeline =
        Timeline::new(&recording, if every_step { TimelineDetail::Steps } else { TimelineDetail::Events });
    let mut near = std::collections::VecDeque::new();
    let mut count = 0;
    while let Some(step) = replay.next() {
        let step = step.map_err(|error| error.to_string())?;
        count = step.number;
        for line in timeline.describe_step(&step, &replay.status()) {
            println!("{line}");
        }
        if !step.same {
            near.iter().for_each(|step| println!("{step}"));
            return Err(format!("step {count} differs: {:?} gives {:?}", step.input, step.outputs));
        }
        near.push_back(format!("#{count} {:?}", step.input));
        near.drain(..near.len().saturating_sub(STEPS_BEFORE));
    }
    if let Some(line) = timeline.final_summary() {
        println!("{line}");
    }
    Ok(format!("rings: replayed {count} steps of {} without a difference", recording.about.node))
}
