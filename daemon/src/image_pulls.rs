//! Pulls container images for `paceline apply`. A pull takes longer than a query may, so the client repeats its query.

use crate::host_checks::PROGRAM_TIMEOUT;
use anyhow::{Context, Result, bail, ensure};
use api::image::{ImageQuery, ImageState};
use config::Engine;
use resource_agents::{Exit, Invocation, InvocationResult, reason_of};
use resource_agents_io::{RunnerOptions, lacks_image, program_directories, run};
use serde::Deserialize;
use serde::de::IgnoredAny;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

const PULL_TIMEOUT: Duration = Duration::from_secs(3600);

/// Time for which a query waits for the end of its pull.
const WAIT: Duration = Duration::from_secs(1);

/// Pulls that are in progress. Each sends its error, if it has one, and then closes its channel.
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
    #[derive(Deserialize)]
    struct Image(Option<String>, Option<Vec<String>>, Option<BTreeMap<String, IgnoredAny>>);
    // Podman also lists the digest for this architecture alone, which other nodes may be unable to run.
    let own = if query.engine == Engine::Podman { "{{json .Digest}}" } else { "null" };
    let format = format!("--format=[{own}, {{{{json .RepoDigests}}}}, {{{{json .Config.Volumes}}}}]");
    let finished = call(query, &["image", "inspect", &format, "--", &query.name], PROGRAM_TIMEOUT).await;
    if lacks_image(&finished) {
        return Ok(ImageState::Missing);
    }
    let Image(own, all, volumes) = serde_json::from_str(&output(finished)?).context("cannot read the image's data")?;
    let digest = own.or_else(|| Some(all?.first()?.split_once('@')?.1.to_owned()));
    Ok(ImageState::Present { digest, volumes: volumes.into_iter().flat_map(BTreeMap::into_keys).collect() })
}

async fn call(query: &ImageQuery, args: &[&str], limit: Duration) -> InvocationResult {
    let engine = Invocation::new(query.engine.as_str(), args.iter().map(|it| (*it).to_owned()).collect(), limit);
    run(Invocation { search: program_directories(), ..engine }, &RunnerOptions::default()).await
}

fn output(finished: InvocationResult) -> Result<String> {
    ensure!(finished.exit == Exit::Code(0), reason_of(&finished.stderr).unwrap_or_else(|| finished.exit.to_string()));
    Ok(finished.stdout)
}
