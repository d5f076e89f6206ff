//! State of the nodes according to their reports. In doubt a node counts as unavailable.

use super::options::AuditOptions;
use super::setting;
use crate::rule::RuleContext;
use crate::situation::{self, NodeStatus, Presence, Situation};
use std::collections::BTreeMap;

/// Configuration and reported state of a node.
#[derive(Debug, Default)]
pub(super) struct Node<'a> {
    /// Name of the node.
    pub(super) name: &'a str,
    /// Entry in the configuration, if any.
    pub(super) written: Option<&'a situation::Node>,
    /// Reported status, if any.
    pub(super) status: Option<&'a NodeStatus>,
    /// `true` if the node is in the ring and its resource manager has joined the cluster.
    pub(super) present: bool,
    /// `true` if the node is offline and counts as stopped, for example after a clean shutdown or without fencing.
    pub(super) gone: bool,
    /// `true` if the node is in the ring or its resource manager is connected, but it has not joined yet.
    pub(super) joining: bool,
    /// `true` if the node is in standby.
    pub(super) standby: bool,
    /// `true` if the node is in maintenance mode.
    pub(super) maintenance: bool,
    /// `true` if the node requested a clean shutdown.
    pub(super) leaving: bool,
    /// `true` if fencing of the node was requested.
    pub(super) terminate: bool,
}

impl<'a> Node<'a> {
    /// Creates a node of which only the name is known.
    pub(super) fn with_name(name: &'a str) -> Node<'a> {
        Node { name, ..Node::default() }
    }

    /// Returns `true` if the node is a member that can stop resources.
    pub(super) fn can_stop_resources(&self) -> bool {
        let manager = self.status.is_some_and(|status| status.presence == Presence::Online);
        self.present || (self.leaving && manager)
    }

    /// Returns the reason why no resource may start on the node, if any. The rule `managed` checks maintenance mode.
    pub(super) fn start_obstacle(&self) -> Option<&'static str> {
        if !self.present {
            Some("is offline")
        } else if self.leaving {
            Some("is shutting down")
        } else if self.standby {
            Some("is in standby")
        } else {
            None
        }
    }

    /// Returns the node attributes that rules can use.
    pub(super) fn attributes(&self, situation: &Situation) -> BTreeMap<String, String> {
        let context = RuleContext { now_ms: situation.now_ms, ..RuleContext::default() };
        let reported =
            self.status.into_iter().flat_map(|status| setting::effective_values(&status.attributes, &context));
        let written = self.written.into_iter().flat_map(|node| setting::effective_values(&node.attributes, &context));
        let written: Vec<_> = written.collect();
        let kind = written.iter().find(|(name, _)| *name == "#kind").map_or("cluster", |(_, kind)| kind);
        let mut all = BTreeMap::new();
        for (name, value) in reported.chain(written.iter().copied()) {
            all.entry(name.to_owned()).or_insert_with(|| value.to_owned());
        }
        let id = self.written.map_or(self.name, |node| &node.id);
        let dc = situation.dc.as_deref().is_some_and(|dc| dc == id || dc == self.name);
        for (name, value) in
            [("#uname", self.name), ("#id", id), ("#kind", kind), ("#is_dc", if dc { "true" } else { "false" })]
        {
            all.insert(name.to_owned(), value.to_owned());
        }
        all
    }

    /// Reads the reported status of the node.
    pub(super) fn read_status(&mut self, status: &'a NodeStatus, options: &AuditOptions, now_ms: i64) {
        self.status = Some(status);
        let (mut standby, mut maintenance) = (None, None);
        let context = RuleContext { now_ms, ..RuleContext::default() };
        let reported = setting::effective_values(&status.attributes, &context);
        let written = self.written.into_iter().flat_map(|node| setting::effective_values(&node.attributes, &context));
        for (name, value) in reported.chain(written) {
            let place = match name {
                "standby" => &mut standby,
                "maintenance" => &mut maintenance,
                _ => continue,
            };
            place.get_or_insert(value);
        }
        self.standby = setting::parse_boolean(standby) == Some(true);
        self.maintenance = setting::parse_boolean(maintenance) == Some(true);
        (self.leaving, self.terminate) = (status.shutdown, status.terminate);
        self.present = status.presence == Presence::Online && !(self.terminate && options.fencing);
        self.joining = status.presence.is_member() && !self.present;
        self.gone =
            status.presence == Presence::Offline || !status.presence.is_member() && (self.leaving || !options.fencing);
    }
}

/// All nodes, with indexes by name and by id.
#[derive(Debug, Default)]
pub(super) struct Nodes<'a> {
    pub(super) all: Vec<Node<'a>>,
    by_name: BTreeMap<&'a str, usize>,
    by_id: BTreeMap<&'a str, usize>,
    last: usize,
}

impl<'a> Nodes<'a> {
    /// Reads all nodes that are configured or have a status.
    pub(super) fn of(situation: &'a Situation, options: &AuditOptions) -> Nodes<'a> {
        let mut nodes = Nodes::default();
        for written in &situation.configuration.nodes {
            let at = nodes.add(&written.name);
            nodes.by_id.insert(&written.id, at);
            let node = &mut nodes.all[at];
            node.written = Some(written);
            node.gone = !options.fencing || !options.startup_fencing;
            let flag = |name| {
                setting::parse_boolean(setting::effective_value(&written.attributes, name, situation.now_ms))
                    == Some(true)
            };
            (node.standby, node.maintenance) = (flag("standby"), flag("maintenance"));
        }
        for status in &situation.status {
            let known = nodes.by_id.get(status.id.as_str()).copied();
            let at = known.unwrap_or_else(|| nodes.add(&status.name));
            nodes.all[at].read_status(status, options, situation.now_ms);
        }
        nodes
    }

    /// Returns the index of a node. A new node is added.
    pub(super) fn add(&mut self, name: &'a str) -> usize {
        let next = self.all.len();
        let at = *self.by_name.entry(name).or_insert(next);
        if at == next {
            self.all.push(Node::with_name(name));
        }
        at
    }

    /// Returns the index of the node with this name. Tries the last result first, since names in lists repeat.
    pub(super) fn find(&mut self, name: &str) -> Option<usize> {
        if self.all.get(self.last).is_some_and(|node| node.name == name) {
            return Some(self.last);
        }
        let at = self.by_name.get(name).copied()?;
        self.last = at;
        Some(at)
    }

    /// Returns the index of the node that a status belongs to.
    pub(super) fn of_status(&mut self, status: &NodeStatus) -> Option<usize> {
        let known = self.by_id.get(status.id.as_str()).copied();
        known.or_else(|| self.find(&status.name))
    }
}
