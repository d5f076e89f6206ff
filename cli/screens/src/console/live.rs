//! Page that follows its cluster: it loads its details again after changes, and sends the parts that differ.

use super::page::{self, Content, Frame, Moment, View};
use super::{ShownCluster, incident, overview, resource, tables};
use crate::overview::{Headline, Mark, Overview, Place};
use crate::render::time::Clock;
use api::sentence;
use client::Failure;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Minimum time between two updates of a page.
const UPDATE_INTERVAL: Duration = Duration::from_millis(50);

/// Maximum time between two updates. Durations grow, and the browser notices a broken stream by its silence.
const TICK: Duration = Duration::from_secs(1);

/// Minimum time between two loads of details, and its ratio to the duration of the last one. Open pages must not slow
/// down a cluster that recovers.
const LOAD_INTERVAL: Duration = Duration::from_secs(1);
const LOAD_PAUSES: u32 = 10;

/// Maximum age of details that change without an event: output, replies of fence devices, and statistics of links.
const MAX_AGE: Duration = Duration::from_secs(10);

/// Page in one browser.
pub(super) struct LivePage {
    /// Cluster of the page, or all clusters for their list.
    clusters: Vec<Arc<ShownCluster>>,
    /// `None` for the list of clusters.
    place: Option<Place>,
    loaded: Option<LoadedView>,
}

struct LoadedView {
    view: Result<View, Failure>,
    /// Value of [`Overview::changes`] before the load.
    changes: u64,
    ended: Instant,
    took: Duration,
}

impl LivePage {
    pub(super) fn new(cluster: &Arc<ShownCluster>, place: Place) -> LivePage {
        LivePage { clusters: vec![Arc::clone(cluster)], place: Some(place), loaded: None }
    }

    pub(super) fn of_clusters(clusters: &[Arc<ShownCluster>]) -> LivePage {
        LivePage { clusters: clusters.to_vec(), place: None, loaded: None }
    }

    /// Returns the whole page. All its paths begin with `root`.
    pub(super) fn document(&mut self, root: &str) -> String {
        let cluster = &self.clusters[0];
        // A console that has just started should not begin with an empty page.
        cluster.wait_for_news(&Overview::default(), TICK);
        let base = self.place.as_ref().map_or_else(|| root.to_owned(), |_| format!("{root}{}/", cluster.path()));
        let path = self.place.as_ref().map_or_else(|| "./".to_owned(), Place::path);
        let overview = cluster.overview();
        self.frame(root, &overview).document(root, &base, &path)
    }

    /// Sends server-sent events with the parts of the page that have changed, until `send` returns `false`.
    pub(super) fn send_updates(&mut self, root: &str, send: impl Fn(String) -> bool) {
        let mut sent = BTreeMap::new();
        loop {
            let overview = self.clusters[0].overview();
            let Frame { title, top, main } = self.frame(root, &overview);
            let mut parts = BTreeMap::from([("title", title), ("top", top), ("main", main)]);
            // An update would erase the changes in the editor.
            parts.retain(|name, _| *name != "main" || !matches!(self.place, Some(Place::File(_))));
            parts.retain(|name, text| sent.get(name) != Some(text));
            if !send(format!("data: {}\n\n", serde_json::json!(parts))) {
                return;
            }
            sent.append(&mut parts);
            std::thread::sleep(UPDATE_INTERVAL);
            self.clusters[0].wait_for_news(&overview, TICK);
        }
    }

    fn frame(&mut self, root: &str, overview: &Overview) -> Frame {
        let (cluster, now) = (&self.clusters[0], Clock::system());
        let Some(place) = &self.place else {
            let all = Vec::from_iter(self.clusters.iter().map(|it| (&*it.name, it.path(), it.overview())));
            return page::frame(root, None, &overview::clusters(&all, &now));
        };
        let Some(summary) = overview.summary.as_deref() else {
            let content = Content::new(overview.headline(&now), String::new());
            return page::frame(root, Some((&cluster.name, overview, place)), &content);
        };
        if self.loaded.as_ref().is_none_or(|it| it.is_outdated(overview, place)) {
            let began = Instant::now();
            let view = load(cluster, overview, place);
            self.loaded =
                Some(LoadedView { view, changes: overview.changes, ended: Instant::now(), took: began.elapsed() });
        }
        let content = match &self.loaded.as_ref().expect("it was loaded above").view {
            Ok(view) => view(&Moment { overview, summary, clock: &overview.known_time(&now) }),
            Err(failure) => {
                let why = sentence(&failure.with_hint_as_text());
                Content::new(Headline::new(Mark::Warn, "This page cannot be shown", why), String::new())
            }
        };
        page::frame(root, Some((&summary.cluster, overview, place)), &content)
    }
}

impl LoadedView {
    fn is_outdated(&self, overview: &Overview, place: &Place) -> bool {
        let age = self.ended.elapsed();
        let ages =
            self.view.is_err() || matches!(place, Place::Resource(..) | Place::Fencing | Place::Links | Place::Quorum);
        overview.silent.is_none()
            && !matches!(place, Place::File(_))
            && age >= LOAD_INTERVAL.max(self.took * LOAD_PAUSES)
            && (self.changes != overview.changes || ages && age >= MAX_AGE)
    }
}

/// Requests the details of a page that the status does not have.
fn load(cluster: &ShownCluster, known: &Overview, place: &Place) -> Result<View, Failure> {
    match place.clone() {
        Place::Overview(all) => Ok(Box::new(move |now| overview::content(now, all))),
        Place::Resource(name, node) => Ok(resource::load(cluster, known, name, node)),
        Place::Node(name) => Ok(Box::new(move |now| overview::node(now, &name))),
        Place::Job(name) => Ok(Box::new(move |now| tables::job(now, &name))),
        Place::Incidents => cluster.read(|client| incident::load(client, None)),
        Place::Incident(id) => cluster.read(|client| incident::load(client, Some(id))),
        Place::Fencing => cluster.read(tables::load_fencing),
        Place::Links | Place::Quorum => cluster.read(tables::load_links),
        Place::Graph => cluster.read(tables::load_graph),
        Place::Changes => cluster.read(tables::load_changes),
        Place::File(line) => super::dialog::load_editor(cluster, line),
        Place::Events(about) => cluster.read(|client| tables::load_events(client, about.clone())),
    }
}
