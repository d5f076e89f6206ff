//! Paths of the pages, relative to the overview of their cluster.

use crate::overview::Place;
use std::collections::BTreeMap;
use std::str::FromStr;

/// Fields of a query or a form.
pub(super) struct Fields(BTreeMap<String, String>);

impl Fields {
    pub(super) fn parse<'t>(texts: impl IntoIterator<Item = &'t [u8]>) -> Fields {
        Fields(texts.into_iter().flat_map(|text| form_urlencoded::parse(text).into_owned()).collect())
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// Returns the text of a field; empty if it is missing.
    pub(super) fn text(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    /// Returns the value of a field, unless it is missing or invalid.
    pub(super) fn value<T: FromStr>(&self, name: &str) -> Option<T> {
        self.0.get(name)?.parse().ok()
    }
}

/// Returns the place for a path and its query, if there is one.
pub(super) fn parse(page: &str, fields: &Fields) -> Option<Place> {
    Some(match page {
        "" => Place::Overview(fields.has("all")),
        "resource" => Place::Resource(fields.value("name")?, fields.value("on")),
        "node" => Place::Node(fields.value("name")?),
        "job" => Place::Job(fields.value("name")?),
        "incidents" => Place::Incidents,
        "incident" => Place::Incident(fields.value("id")?),
        "fencing" => Place::Fencing,
        "links" => Place::Links,
        "quorum" => Place::Quorum,
        "graph" => Place::Graph,
        "changes" => Place::Changes,
        "file" => Place::File(fields.value("line")),
        "events" => Place::Events(fields.value("about")),
        _ => return None,
    })
}

impl Place {
    /// Returns the path with its query.
    pub(super) fn path(&self) -> String {
        fn with<T: ToString>(page: &str, name: &str, value: Option<T>) -> String {
            let Some(value) = value.map(|it| it.to_string()) else { return page.to_owned() };
            let value = String::from_iter(form_urlencoded::byte_serialize(value.as_bytes()));
            format!("{page}{}{name}={value}", if page.contains('?') { '&' } else { '?' })
        }
        match self {
            Place::Overview(all) => with("./", "all", all.then_some("yes")),
            Place::Resource(name, node) => with(&with("resource", "name", Some(name)), "on", node.as_ref()),
            Place::Node(name) => with("node", "name", Some(name)),
            Place::Job(name) => with("job", "name", Some(name)),
            Place::Incidents => "incidents".to_owned(),
            Place::Incident(id) => with("incident", "id", Some(id)),
            Place::Fencing => "fencing".to_owned(),
            Place::Links => "links".to_owned(),
            Place::Quorum => "quorum".to_owned(),
            Place::Graph => "graph".to_owned(),
            Place::Changes => "changes".to_owned(),
            Place::File(line) => with("file", "line", *line),
            Place::Events(about) => with("events", "about", about.as_ref()),
        }
    }
}
