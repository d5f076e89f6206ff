//! Subjects of risks and problems.

use super::ProblemKind;
use config::{JobId, NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::fmt;

/// Object of a risk or problem. Its printed form is a part of the keys of alerts, and must not change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Topic {
    /// The whole cluster.
    Cluster,
    /// The next failure of a node, which would cost quorum.
    NextFailure,
    /// A node.
    Node(NodeId),
    /// A resource, clone or instance.
    Resource(ResourceId),
    /// A job.
    Job(JobId),
    /// A resource or instance on one node.
    Instance(ResourceId, NodeId),
    /// The power supply of a node.
    Power(NodeId),
    /// A node that has no vote any more.
    Absent(Absence, NodeId),
    /// The fence devices with these names, for one node.
    Devices(String, NodeId),
    /// Another object, such as a link, a ticket or a file. No other problem explains its risks.
    Label(String),
}

/// Reason why a node has no vote any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Absence {
    /// Quorum was forced without the node.
    GivenUp,
    /// Only a dropped version of the cluster file had the node.
    Stray,
    /// The node was removed from the cluster.
    Removed,
}

impl Absence {
    fn as_str(self) -> &'static str {
        match self {
            Absence::GivenUp => "given up",
            Absence::Stray => "stray",
            Absence::Removed => "removed",
        }
    }
}

impl Topic {
    /// Returns the topic of an object that has no variant of its own.
    pub fn label(label: impl fmt::Display) -> Topic {
        Topic::Label(label.to_string())
    }

    /// Reads the printed form, which messages and JSON have. Only the kind tells a node from a resource or job.
    fn read(kind: ProblemKind, key: &str) -> Option<Topic> {
        use ProblemKind::{Fencing, Job, Quorum, Removed, Replication, Resource, RollOut, RunsTwice, Service, Ticket};
        let node = |name: &str| NodeId::new(name).ok();
        let resource = |name: &str| ResourceId::try_from(name.to_owned()).ok();
        Some(match (kind, key.rsplit_once(' ')) {
            _ if key.is_empty() => Topic::Cluster,
            (Quorum, None) if key == Topic::NextFailure.to_string() => Topic::NextFailure,
            (Quorum | Ticket, None) => return None,
            (Job, None) => Topic::Job(JobId::new(key).ok()?),
            (Resource | RollOut | RunsTwice | Service, None) => Topic::Resource(resource(key)?),
            (_, None) => Topic::Node(node(key)?),
            (Quorum, Some((words, name))) => {
                let mut all = [Absence::GivenUp, Absence::Stray, Absence::Removed].into_iter();
                Topic::Absent(all.find(|it| it.as_str() == words)?, node(name)?)
            }
            (Fencing, Some(("power of", name))) => Topic::Power(node(name)?),
            (Fencing, Some((words, name))) => Topic::Devices(words.strip_suffix(" for")?.to_owned(), node(name)?),
            (Removed | Replication | Resource | RunsTwice, Some((words, name))) => {
                Topic::Instance(resource(words.strip_suffix(" on")?)?, node(name)?)
            }
            (_, Some(_)) => return None,
        })
    }
}

impl fmt::Display for Topic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Topic::Cluster => Ok(()),
            Topic::NextFailure => f.write_str("next-failure"),
            Topic::Node(node) => node.fmt(f),
            Topic::Resource(resource) => resource.fmt(f),
            Topic::Job(job) => job.fmt(f),
            Topic::Instance(resource, node) => write!(f, "{resource} on {node}"),
            Topic::Power(node) => write!(f, "power of {node}"),
            Topic::Absent(absence, node) => write!(f, "{} {node}", absence.as_str()),
            Topic::Devices(devices, node) => write!(f, "{devices} for {node}"),
            Topic::Label(label) => f.write_str(label),
        }
    }
}

impl From<&NodeId> for Topic {
    fn from(node: &NodeId) -> Topic {
        Topic::Node(node.clone())
    }
}

impl From<&ResourceId> for Topic {
    fn from(resource: &ResourceId) -> Topic {
        Topic::Resource(resource.clone())
    }
}

impl From<(&ResourceId, &NodeId)> for Topic {
    fn from((resource, node): (&ResourceId, &NodeId)) -> Topic {
        Topic::Instance(resource.clone(), node.clone())
    }
}

/// A [`Topic`] with its printed form, by which subjects are compared, sorted and sent.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub struct Subject {
    key: String,
    topic: Topic,
}

impl Subject {
    /// Creates the subject with this topic.
    pub fn new(topic: impl Into<Topic>) -> Subject {
        let topic = topic.into();
        Subject { key: topic.to_string(), topic }
    }

    /// Returns the subject that a risk or problem of this kind was sent with.
    #[must_use]
    pub(crate) fn received_with(self, kind: ProblemKind) -> Subject {
        Subject { topic: Topic::read(kind, &self.key).unwrap_or(self.topic), key: self.key }
    }

    /// Returns the topic.
    #[must_use]
    pub fn topic(&self) -> &Topic {
        &self.topic
    }

    /// Returns the printed form.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.key
    }

    /// Returns the node, if the subject is a node as a whole.
    #[must_use]
    pub fn node(&self) -> Option<&NodeId> {
        if let Topic::Node(node) = &self.topic { Some(node) } else { None }
    }

    /// Returns the resource, if the subject is one, as a whole or on one node.
    #[must_use]
    pub fn resource(&self) -> Option<&ResourceId> {
        if let Topic::Resource(name) | Topic::Instance(name, _) = &self.topic { Some(name) } else { None }
    }

    /// Returns the parts of the printed form, for a search by the name of a node or resource.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.key.split([' ', ':']).filter(|it| !it.is_empty())
    }
}

impl From<String> for Subject {
    fn from(key: String) -> Subject {
        Subject::new(Topic::Label(key))
    }
}

impl From<Subject> for String {
    fn from(subject: Subject) -> String {
        subject.key
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.key)
    }
}

impl PartialEq for Subject {
    fn eq(&self, other: &Subject) -> bool {
        self.key == other.key
    }
}

impl Eq for Subject {}

impl PartialOrd for Subject {
    fn partial_cmp(&self, other: &Subject) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Subject {
    fn cmp(&self, other: &Subject) -> Ordering {
        self.key.cmp(&other.key)
    }
}

/// Implements serde for a type with `#[serde(remote = "Self")]`, whose `subject` is read according to its `kind`.
macro_rules! serde_with_subject {
    ($type:ident) => {
        impl Serialize for $type {
            fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                $type::serialize(self, to)
            }
        }

        impl<'de> Deserialize<'de> for $type {
            fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                $type::deserialize(from).map(|it| $type { subject: it.subject.received_with(it.kind), ..it })
            }
        }
    };
}
pub(crate) use serde_with_subject;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::risk::Risk;

    #[test]
    fn each_topic_keeps_its_key_and_arrives_as_it_was_sent() {
        let (node, db) = (NodeId::new("beta").unwrap(), ResourceId::try_from("db:1".to_owned()).unwrap());
        for (kind, topic, key) in [
            (ProblemKind::Fencing, Topic::Cluster, ""),
            (ProblemKind::Quorum, Topic::NextFailure, "next-failure"),
            (ProblemKind::Disk, Topic::from(&node), "beta"),
            (ProblemKind::RunsTwice, Topic::from(&db), "db:1"),
            (ProblemKind::Job, Topic::Job(JobId::new("beta").unwrap()), "beta"),
            (ProblemKind::Replication, Topic::from((&db, &node)), "db:1 on beta"),
            (ProblemKind::Fencing, Topic::Power(node.clone()), "power of beta"),
            (ProblemKind::Quorum, Topic::Absent(Absence::GivenUp, node.clone()), "given up beta"),
            (ProblemKind::Quorum, Topic::Absent(Absence::Stray, node.clone()), "stray beta"),
            (ProblemKind::Quorum, Topic::Absent(Absence::Removed, node.clone()), "removed beta"),
            (ProblemKind::Fencing, Topic::Devices("a and b".to_owned(), node.clone()), "a and b for beta"),
            (ProblemKind::Ticket, Topic::label("beta"), "beta"),
            (ProblemKind::Disk, Topic::label("var on beta"), "var on beta"),
        ] {
            let sent = serde_json::json!(Risk::new(kind, topic.clone(), "text"));
            assert_eq!(sent["subject"], key);
            assert_eq!(*serde_json::from_value::<Risk>(sent).unwrap().subject.topic(), topic);
        }
    }
}
