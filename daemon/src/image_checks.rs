//! Finds the ids of the container images on this host, so that the cluster can compare them between the nodes. Pulls
//! those that are missing.

use crate::host_checks::{IMAGE_DIRECTORIES, PROGRAM_TIMEOUT, Programs, modification_times, with_subdirectories};
use crate::image_pulls::{BackgroundPulls, image_format, read_image, with_id};
use crate::keys::CHECK_INTERVAL;
use anyhow::{Context, Result};
use api::image::{FoundImage, FoundImages, ImageNames, ImageQuery, limit_images};
use config::Engine;
use resource_agents::{Exit, InvocationResult, Outcome};
use std::collections::BTreeSet;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

/// Maximum age of a result. An engine can store its images in a directory whose changes are not noticed.
const MAX_AGE: Duration = Duration::from_secs(60);

/// Thread that checks the images.
pub struct ImageChecks {
    names: ImageNames,
    /// Queue for new names. `None` only requests a check.
    requests: Sender<Option<ImageNames>>,
    pulls: BackgroundPulls,
}

impl ImageChecks {
    /// Starts the thread, which reports each change. The names of the cluster's containers begin with `prefix`.
    pub fn start(prefix: String, report: impl Fn(FoundImages) + Send + 'static) -> Result<ImageChecks> {
        let (requests, received) = channel();
        let programs = Programs::new(resource_agents_io::program_directories(), PROGRAM_TIMEOUT)?;
        let run = move || {
            let (mut names, mut reported, mut last) = (ImageNames::new(), FoundImages::new(), None);
            loop {
                match received.recv_timeout(if names.is_empty() { Duration::MAX } else { CHECK_INTERVAL }) {
                    Ok(new) => (names, last) = (received.try_iter().flatten().last().or(new).unwrap_or(names), None),
                    Err(RecvTimeoutError::Timeout) => {}
                    Err(RecvTimeoutError::Disconnected) => return,
                }
                let times = modification_times(&with_subdirectories(&IMAGE_DIRECTORIES));
                if last.as_ref().is_some_and(|(old, until)| *old == times && Instant::now() < *until) {
                    continue;
                }
                let Some(mut found) = find_images(&names, &programs) else { continue };
                let Some(replaced) = find_replaced(&names, &found, &prefix, &programs) else { continue };
                found.extend(replaced);
                limit_images(&mut found);
                last = Some((times, Instant::now() + MAX_AGE));
                if found != reported {
                    reported.clone_from(&found);
                    report(found);
                }
            }
        };
        std::thread::Builder::new().name("image-checks".into()).spawn(run).context("cannot start a thread")?;
        Ok(ImageChecks { names: ImageNames::new(), requests, pulls: BackgroundPulls::default() })
    }

    /// Sets the images to check.
    pub fn set_names(&mut self, names: &ImageNames) {
        if self.names != *names {
            self.names.clone_from(names);
            // Sending fails only when the daemon ends.
            let _ = self.requests.send(Some(names.clone()));
        }
    }

    /// Checks at once if a result shows that an image may be missing.
    pub fn on_result(&self, finished: &InvocationResult) {
        if let Exit::Reported(Outcome::NotInstalled, _) = finished.exit {
            let _ = self.requests.send(None);
        }
    }

    /// Sets the images to pull.
    pub fn set_pulls(&mut self, due: &BTreeSet<ImageQuery>) {
        let requests = self.requests.clone();
        self.pulls.set_due(due, move || drop(requests.send(None)));
    }
}

/// Returns the output of an engine; `None` if it hangs.
fn run_engine<'a>(engine: Engine, words: impl IntoIterator<Item = &'a str>, programs: &Programs) -> Option<String> {
    Some(programs.run(engine.as_str(), words)).filter(|it| it.exit != Exit::TimedOut).map(|it| it.stdout)
}

/// Returns the images that have these names now, or are missing; `None` if an engine hangs. Of an engine that fails,
/// nothing is known.
pub fn find_images(names: &ImageNames, programs: &Programs) -> Option<FoundImages> {
    let mut found = FoundImages::new();
    for (name, engine) in names {
        let finished = programs.run(engine.as_str(), ["image", "inspect", &image_format(*engine), "--", name]);
        found.extend(read_image(name, Some(finished).filter(|it| it.exit != Exit::TimedOut)?).ok());
    }
    Some(found)
}

/// Returns the images of running containers that had these names at their start; `None` if an engine hangs.
fn find_replaced(names: &ImageNames, named: &FoundImages, prefix: &str, programs: &Programs) -> Option<FoundImages> {
    let mut running = Vec::new();
    for engine in BTreeSet::from_iter(names.values().copied()) {
        let all = run_engine(engine, ["ps", "--format={{.Names}}"], programs)?;
        let own: Vec<&str> = all.lines().filter(|name| name.starts_with(prefix)).collect();
        if own.is_empty() {
            continue;
        }
        let words = ["container", "inspect", "--format={{.Config.Image}} {{.Image}}"].into_iter().chain(own);
        for (full, id) in run_engine(engine, words, programs)?.lines().filter_map(|line| line.split_once(' ')) {
            // Podman adds the registry and the default tag.
            let is_short = |name: &&String| {
                ["", ":latest"].iter().any(|tag| format!("/{full}").ends_with(&format!("/{name}{tag}")))
            };
            running.extend(names.keys().filter(is_short).max_by_key(|name| name.len()).map(|name| with_id(name, id)));
        }
    }
    Some(
        running
            .into_iter()
            .filter(|it| named.iter().all(|now| (&now.name, &now.id) != (&it.name, &it.id)))
            .map(|it| FoundImage { is_replaced: true, ..it })
            .collect(),
    )
}
