//! Finds the ids of the container images on this host, so that the cluster can compare them between the nodes.

use crate::host_checks::{IMAGE_DIRECTORIES, PROGRAM_TIMEOUT, Programs, modification_times, with_subdirectories};
use crate::keys::CHECK_INTERVAL;
use anyhow::{Context, Result};
use api::image::{FoundImage, FoundImages, ImageNames, limit_images};
use config::Engine;
use resource_agents::Exit;
use std::collections::BTreeSet;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

/// Maximum age of a result. An engine can store its images in a directory whose changes are not noticed.
const MAX_AGE: Duration = Duration::from_secs(60);

/// Number of digits of an id in the lists of the engines.
const ID_LENGTH: usize = 12;

/// Thread that checks the images.
pub struct ImageChecks {
    names: ImageNames,
    requests: Sender<ImageNames>,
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
                    Ok(new) => (names, last) = (received.try_iter().last().unwrap_or(new), None),
                    Err(RecvTimeoutError::Timeout) => {}
                    Err(RecvTimeoutError::Disconnected) => return,
                }
                let times = modification_times(&with_subdirectories(&IMAGE_DIRECTORIES));
                if last.as_ref().is_some_and(|(old, until)| *old == times && Instant::now() < *until) {
                    continue;
                }
                let Some(mut found) = find_images(&names, &programs) else { continue };
                let Some(replaced) = find_replaced(&names, &found, &prefix, &programs) else { continue };
                let missing = names.keys().filter(|name| found.iter().all(|it| it.name != **name));
                let missing =
                    Vec::from_iter(missing.map(|name| FoundImage { name: name.clone(), ..FoundImage::default() }));
                found.extend(replaced.into_iter().chain(missing));
                limit_images(&mut found);
                last = Some((times, Instant::now() + MAX_AGE));
                if found != reported {
                    reported.clone_from(&found);
                    report(found);
                }
            }
        };
        std::thread::Builder::new().name("image-checks".into()).spawn(run).context("cannot start a thread")?;
        Ok(ImageChecks { names: ImageNames::new(), requests })
    }

    /// Sets the images to check.
    pub fn set_names(&mut self, names: &ImageNames) {
        if self.names != *names {
            self.names.clone_from(names);
            // Sending fails only when the daemon ends.
            let _ = self.requests.send(names.clone());
        }
    }
}

/// Returns the output of an engine; `None` if it hangs.
fn run_engine<'a>(engine: Engine, words: impl IntoIterator<Item = &'a str>, programs: &Programs) -> Option<String> {
    Some(programs.run(engine.as_str(), words)).filter(|it| it.exit != Exit::TimedOut).map(|it| it.stdout)
}

fn parse_image(name: &str, id: &str) -> Option<FoundImage> {
    let id = id.trim().trim_start_matches("sha256:").get(..ID_LENGTH)?.to_owned();
    Some(FoundImage {
        name: name.to_owned(),
        id,
        architecture: std::env::consts::ARCH.to_owned(),
        ..FoundImage::default()
    })
}

/// Returns the images that have these names now; `None` if an engine hangs.
pub fn find_images(names: &ImageNames, programs: &Programs) -> Option<FoundImages> {
    let mut found = FoundImages::new();
    for (name, engine) in names {
        let lines = run_engine(*engine, ["image", "inspect", resource_agents_io::IMAGE_FORMAT, "--", name], programs)?;
        let volumes = lines.lines().skip(1).filter(|it| !it.is_empty()).map(str::to_owned).collect();
        found.extend(parse_image(name, &lines).map(|it| FoundImage { volumes, ..it }));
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
            running.extend(
                names.keys().filter(is_short).max_by_key(|name| name.len()).and_then(|name| parse_image(name, id)),
            );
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
