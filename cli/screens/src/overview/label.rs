//! States as a shape and words, and the pages that they link to.

use api::event::IncidentId;
use client::Style;
use config::{JobId, NodeId, ResourceId};
use std::fmt::Display;

/// Shape of a state. Its colour only repeats it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mark {
    /// Check that has passed, or work that has succeeded.
    Done,
    /// Running, or online.
    Good,
    Promoted,
    /// Neither good nor bad, as an unpromoted instance.
    Plain,
    /// Stopped on purpose, or offline.
    Off,
    Planned,
    /// In progress.
    Busy,
    /// Risk, or waiting.
    Warn,
    /// Not known, because a node is unclean.
    Unclean,
    /// Down, or failed.
    Bad,
}

impl Mark {
    /// Returns the classes in the style sheet.
    pub(crate) fn class(self) -> &'static str {
        self.forms().0
    }

    /// Returns the character for a terminal, or for the tab of a browser.
    pub(crate) fn symbol(self) -> char {
        self.forms().1
    }

    /// Returns the colour on a terminal.
    pub(crate) fn style(self) -> Style {
        self.forms().2
    }

    fn forms(self) -> (&'static str, char, Style) {
        match self {
            Mark::Done => ("good done", '✓', Style::Good),
            Mark::Good => ("good", '●', Style::Good),
            Mark::Promoted => ("promoted", '★', Style::Good),
            Mark::Plain => ("plain", '●', Style::Dim),
            Mark::Off => ("off", '-', Style::Dim),
            Mark::Planned => ("next", '→', Style::Head),
            Mark::Busy => ("busy", '◐', Style::Head),
            Mark::Warn => ("warn", '!', Style::Warn),
            Mark::Unclean => ("unclean", '?', Style::Bad),
            Mark::Bad => ("bad", '✕', Style::Bad),
        }
    }
}

/// Page of the console. The monitor shows a menu or the output of a command instead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// Overview; with `true`, healthy resources are not folded.
    Overview(bool),
    /// Resource, group or clone, and the node whose output is shown.
    Resource(ResourceId, Option<NodeId>),
    Node(NodeId),
    Job(JobId),
    Incidents,
    Incident(IncidentId),
    Fencing,
    Links,
    /// Votes, which the console shows above the links.
    Quorum,
    Graph,
    Changes,
    /// Cluster file, with a line to select.
    File(Option<u32>),
    /// All events, or those about a node or resource.
    Events(Option<String>),
}

/// Short text, with its state and its page if it has them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Label {
    pub(crate) mark: Option<Mark>,
    /// Words of the label.
    pub text: String,
    /// Less important addition; may be empty.
    pub(crate) note: String,
    pub(crate) link: Option<Place>,
}

impl Label {
    pub(crate) fn new(mark: Mark, text: impl Display) -> Label {
        Label { mark: Some(mark), ..Label::plain(text) }
    }

    /// Creates a label without a state.
    pub(crate) fn plain(text: impl Display) -> Label {
        Label { text: text.to_string(), ..Label::default() }
    }

    /// Creates a link to the page of a resource, group or clone.
    pub(crate) fn resource(name: &ResourceId) -> Label {
        Label::plain(name).linked(Place::Resource(name.clone(), None))
    }

    /// Creates a link to the page of a node.
    pub(crate) fn node(name: &NodeId) -> Label {
        Label::plain(name).linked(Place::Node(name.clone()))
    }

    pub(crate) fn with_note(self, note: impl Display) -> Label {
        Label { note: note.to_string(), ..self }
    }

    pub(crate) fn linked(self, place: Place) -> Label {
        Label { link: Some(place), ..self }
    }
}
