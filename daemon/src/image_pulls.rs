//! Pulls container images: in the background, and for `paceline apply`. A pull takes longer than a query may, so the
//! client repeats its query.

use crate::host_checks::PROGRAM_TIMEOUT;
use anyhow::{Context, Result, bail, ensure};
use api::image::{FoundImage, ImageQuery, ImageState};
use config::Engine;
use resource_agents::{Exit, Invocation, InvocationResult, reason_of};
use resource_agents_io::{RunnerOptions, lacks_image, program_directories, run};
use serde::de::IgnoredAny;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

const PULL_TIMEOUT: Duration = Duration::from_secs(3600);

/// Time for which a query waits for the end of its pull.
const WAIT: Duration = Duration::from_secs(1);

/// First and longest pause between two pulls of an image in the background.
const PAUSES: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(300));

/// Number of digits of an id in the lists of the engines.
const ID_LENGTH: usize = 12;

/// Pulls of the images that this host lacks. Dropping a task ends it.
#[derive(Default)]
pub(crate) struct BackgroundPulls(BTreeMap<ImageQuery, JoinSet<()>>);

impl BackgroundPulls {
    /// Repeats each of these pulls until it is no longer due. `on_pulled` is called after each that succeeds.
    pub(crate) fn set_due(&mut self, due: &BTreeSet<ImageQuery>, on_pulled: impl Fn() + Clone + Send + 'static) {
        self.0.retain(|query, _| due.contains(query));
        for query in due {
            let Entry::Vacant(entry) = self.0.entry(query.clone()) else { continue };
            let (query, on_pulled) = (query.clone(), on_pulled.clone());
            entry.insert(JoinSet::new()).spawn(async move {
                tracing::info!("pulling the missing image {}", query.name);
                let mut pause = PAUSES.0;
                loop {
                    match pull(&query).await {
                        Ok(()) => on_pulled(),
                        Err(why) => {
                            tracing::warn!("cannot pull {}; the next attempt is in {pause:?}: {why}", query.name)
                        }
                    }
                    sleep(pause).await;
                    pause = PAUSES.1.min(pause * 2);
                }
            });
        }
    }
}

/// Pulls for clients that are in progress. Each sends its error, if it has one, and then closes its channel.
#[derive(Default)]
pub(crate) struct ImagePulls(Mutex<BTreeMap<ImageQuery, watch::Receiver<Option<String>>>>);

impl ImagePulls {
    pub(crate) async fn answer(&self, query: ImageQuery) -> Result<ImageState> {
        let pulls = || self.0.lock().expect("a panic ends the program");
        if !pulls().contains_key(&query) {
            let state = inspect(&query).await?;
            if state != ImageState::Missing || !query.pull {
                return Ok(state);
            }
        }
        let mut result = pulls().entry(query.clone()).or_insert_with(|| start_pull(query.clone())).clone();
        if timeout(WAIT, result.changed()).await.is_err() {
            return Ok(ImageState::Pulling);
        }
        pulls().remove(&query);
        let error = result.borrow().clone();
        match error {
            Some(error) => bail!(error),
            None => inspect(&query).await,
        }
    }
}

fn start_pull(query: ImageQuery) -> watch::Receiver<Option<String>> {
    let (sender, result) = watch::channel(None);
    tokio::spawn(async move {
        tracing::info!("pulling the image {}", query.name);
        if let Err(error) = pull(&query).await {
            sender.send_replace(Some(error.to_string()));
        }
    });
    result
}

async fn pull(query: &ImageQuery) -> Result<()> {
    let name = query.name.as_str();
    let Some(digest) = query.digest.as_ref().filter(|_| !name.contains('@')) else {
        return output(call(query, &["pull", "--quiet", "--", name], PULL_TIMEOUT).await).map(drop);
    };
    // A colon before the last slash precedes the port of the registry.
    let repository = name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).map_or(name, |(it, _)| it);
    let pinned = format!("{repository}@{digest}");
    output(call(query, &["pull", "--quiet", "--", &pinned], PULL_TIMEOUT).await)?;
    output(call(query, &["tag", "--", &pinned, name], PROGRAM_TIMEOUT).await).map(drop)
}

async fn inspect(query: &ImageQuery) -> Result<ImageState> {
    let words = ["image", "inspect", &image_format(query.engine), "--", &query.name];
    Ok(match read_image(&query.name, call(query, &words, PROGRAM_TIMEOUT).await)? {
        FoundImage { id, .. } if id.is_empty() => ImageState::Missing,
        FoundImage { digest, volumes, .. } => ImageState::Present { digest, volumes: volumes.into_iter().collect() },
    })
}

/// Returns the option of `image inspect` for [`read_image`].
pub(crate) fn image_format(engine: Engine) -> String {
    // Podman lists several digests, in no fixed order.
    let own = if engine == Engine::Podman { "{{json .Digest}}" } else { "null" };
    format!("--format=[{{{{json .ID}}}}, {own}, {{{{json .RepoDigests}}}}, {{{{json .Config.Volumes}}}}]")
}

/// Reads the result of `image inspect`. An image that is missing has no id.
pub(crate) fn read_image(name: &str, finished: InvocationResult) -> Result<FoundImage> {
    type Image = (String, Option<String>, Option<Vec<String>>, Option<BTreeMap<String, IgnoredAny>>);
    if lacks_image(&finished) {
        return Ok(with_id(name, ""));
    }
    let (id, own, all, volumes): Image =
        serde_json::from_str(&output(finished)?).context("cannot read the image's data")?;
    let digest = own.or_else(|| Some(all?.first()?.split_once('@')?.1.to_owned()));
    Ok(FoundImage {
        digest,
        volumes: volumes.into_iter().flat_map(BTreeMap::into_keys).collect(),
        ..with_id(name, &id)
    })
}

/// Returns an image of this host, of which only the id is known.
pub(crate) fn with_id(name: &str, id: &str) -> FoundImage {
    let id = id.trim().trim_start_matches("sha256:").chars().take(ID_LENGTH).collect();
    FoundImage { name: name.to_owned(), id, architecture: std::env::consts::ARCH.to_owned(), ..FoundImage::default() }
}

async fn call(query: &ImageQuery, args: &[&str], limit: Duration) -> InvocationResult {
    let engine = Invocation::new(query.engine.as_str(), args.iter().map(|it| (*it).to_owned()).collect(), limit);
    run(Invocation { search: program_directories(), ..engine }, &RunnerOptions::default()).await
}

fn output(finished: InvocationResult) -> Result<String> {
    ensure!(finished.exit == Exit::Code(0), reason_of(&finished.stderr).unwrap_or_else(|| finished.exit.to_string()));
    Ok(finished.stdout)
}
