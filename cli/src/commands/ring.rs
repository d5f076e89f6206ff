//! `paceline ring status`, `record` and `replay`

use super::Context;
use crate::client::REPLY_TIMEOUT;
use crate::failure::Failure;
use crate::render::text::clean;
use crate::render::time::Clock;
use crate::render::{record, ring};
use api::control::{ControlRequest, ControlResponse};
use membership::{RecordError, Recording, Replay, Timeline, TimelineDetail};
use serde_json::json;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

/// Maximum size of a recording, in bytes.
const MAX_RECORDING_SIZE: u64 = 64 * 1024 * 1024;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum RingCommand {
    /// Show the view, the token time, the last view changes with their reasons, and problems of each peer
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Save a recording of the ring's last minutes, without the content of messages
    ///
    /// Prints the path of the file. The daemon also saves a recording when a node is lost, at most every ten seconds,
    /// and keeps the last eight.
    #[command(hide = true)]
    Record {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Replay a recording of the ring step by step (offline)
    ///
    /// Requires the same release of paceline as the recording.
    #[command(hide = true)]
    Replay {
        /// Recording; the daemon stores them in `ring-records` in its state directory
        file: PathBuf,
        /// Show every step, with its frames
        #[arg(long)]
        steps: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

pub(crate) fn run(command: &RingCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        RingCommand::Status { json } => {
            let report = context.connect()?.request_ring()?;
            context.output.json_or_text(*json, &report, || ring::format_ring(&report));
            Ok(())
        }
        RingCommand::Record { json } => {
            let response = context.connect()?.request(&ControlRequest::RecordRing, REPLY_TIMEOUT)?;
            let ControlResponse::Recorded { file } = &response else { return Err(Failure::unexpected(&response)) };
            context.output.json_or_text(*json, &response, || clean(file) + "\n");
            Ok(())
        }
        RingCommand::Replay { file, steps, json } => {
            replay(file, if *steps { TimelineDetail::Steps } else { TimelineDetail::Events }, *json, context)
        }
    }
}

fn replay(file: &Path, detail: TimelineDetail, json: bool, context: &Context<'_>) -> Result<(), Failure> {
    let shown = file.display();
    let mut bytes = Vec::new();
    File::open(file)
        .and_then(|file| file.take(MAX_RECORDING_SIZE).read_to_end(&mut bytes))
        .map_err(|error| Failure::refused(format!("cannot read {shown}")).because(error))?;
    let broken = |error: RecordError| Failure::refused(format!("cannot replay {shown}")).because(error);
    let recording = Recording::decode(&bytes).map_err(broken)?;
    let text = |error| broken(error).hint(record::replay_hint(&recording));
    let (texts, mut events) = (context.output.for_texts(json), Vec::new());
    texts.print(&record::head(&recording, &Clock::system()));
    let mut replay = Replay::new(&recording).map_err(text)?;
    let mut timeline = Timeline::new(&recording, detail);
    let (mut count, mut end) = (0, recording.began);
    while let Some(step) = replay.next() {
        let step = step.map_err(text)?;
        for line in timeline.describe_step(&step, &replay.status()) {
            if json {
                let at_ms = config::to_millis(step.at - recording.began);
                events.push(json!({ "step": step.number, "at_ms": at_ms, "text": line.trim() }));
            } else {
                texts.line(&clean(&line));
            }
        }
        if !step.same {
            return Err(Failure::refused(format!(
                "step {}, {:.4} s after the start, differs from the recording",
                step.number,
                (step.at - recording.began).as_secs_f64()
            ))
            .hint(record::replay_hint(&recording)));
        }
        (count, end) = (step.number, step.at);
    }
    if let Some(line) = timeline.final_summary() {
        texts.line(&clean(&line));
    }
    let time = (end - recording.began).as_secs_f64();
    texts.line(&format!("replayed {count} steps of {time:.1} s without a difference"));
    if json {
        let about = &recording.about;
        context.output.json(&json!({ "node": about.node, "reason": about.reason, "steps": count, "events": events }));
    }
    Ok(())
}
