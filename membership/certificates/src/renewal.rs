//! State machine that renews certificates, and spreads the trust list. Each member and remote node has one.
//!
//! ```text
//! node                                                member with the key of the authority
//!   Report: certificate, public half of the next key --->
//!                                      <--- Issued ------  when half of the validity has passed
//!   stores key and certificate
//!   Report ---------------------------------------------> all members record the certificate
//! ```
//!
//! Any message can be lost when a view or a connection ends. Reports and lists are repeated in the next one.

use crate::{AuthorityRecord, Certificate, Role, Serial, TrustList};
use config::{NodeId, to_millis};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, Instant};

/// Delay of the list for each member before this one. Usually only the first one must send it.
const LIST_DELAY: Duration = Duration::from_millis(100);

/// Time after which a certificate that was not stored is issued again.
const RETRY_INTERVAL: Duration = Duration::from_secs(3);

/// Maximum interval between two comparisons with the wall clock, which can jump.
const MAX_CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// State of the cluster, as a member sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    /// Ring number of the view; `None` until its members are synchronised.
    pub view: Option<u64>,
    /// Members of the view.
    pub members: BTreeSet<NodeId>,
    /// `true` if the view has quorum. Otherwise the nodes and revocations may be outdated.
    pub is_quorate: bool,
    /// Nodes of the active configuration.
    pub nodes: BTreeMap<NodeId, Role>,
    /// Guests that are off. They get new keys when they start.
    pub stopped_guests: BTreeSet<NodeId>,
    /// Fingerprints of single revoked certificates.
    pub revoked: BTreeSet<String>,
    /// Serial number below which the certificates of each node are revoked.
    pub revoked_below: BTreeMap<NodeId, u64>,
    /// Validity of new certificates.
    pub validity: Duration,
}

/// State of the keys of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// Certificate on the disk of the node.
    pub certificate: Certificate,
    /// Chain of this certificate in PEM, with which the shell verifies the report of a remote node.
    pub pem: String,
    /// Public key for the next certificate, in PEM.
    pub next_key: String,
    /// Authority whose key the node can use, if any.
    pub authority: Option<Serial>,
    /// Reason why the node could not store its last certificate.
    pub problem: Option<String>,
}

/// Message between the nodes, in JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Message {
    /// Report of the sender, its authorities, and the checksum of its whole list. Members accept nothing but the report
    /// from a remote node.
    Report(Report, TrustList, u64),
    /// List of a member.
    List(TrustList),
    /// New certificate of this node in PEM, and the part of the list that concerns it.
    Issued(NodeId, String, TrustList),
}

/// Event for a [`Renewal`].
#[derive(Clone, Debug)]
pub enum Input {
    /// The state of the cluster has changed. Only members get this.
    Cluster(Cluster),
    /// A connection between a member and a remote node has opened. The name is that of the other end.
    Connected(NodeId),
    /// Such a connection has ended.
    Disconnected(NodeId),
    /// This node has sent a message.
    Received(NodeId, Message),
    /// The own keys have changed, or could not be changed.
    Keys(Report),
    /// Reply to [`Output::Sign`]: the certificate of this node, in PEM.
    Signed(NodeId, String),
    /// An operator requests a new certificate for this node.
    Renew(NodeId),
    /// A host gets a certificate for this node with this serial number. Quorum may depend on it, so the earlier ones
    /// are revoked in the list, not in the CIB.
    Invited(NodeId, Serial),
    /// This node has created an authority, and stored its key.
    Authority(AuthorityRecord),
    /// The deadline has passed.
    Wake,
}

/// Content of a new certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SigningOrder {
    /// Owner of the key.
    pub node: NodeId,
    /// Role of the owner.
    pub role: Role,
    /// Public key, in PEM.
    pub key: String,
    /// Serial number.
    pub serial: Serial,
    /// Time until the certificate expires.
    pub validity: Duration,
}

/// Action for the shell. It also stores [`Renewal::list`] if that has changed, at the latest before an installation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Send a message to all members, including this one.
    Multicast(Message),
    /// Send a message over the connection to this node.
    Send(NodeId, Message),
    /// Sign a certificate, and reply with [`Input::Signed`].
    Sign(SigningOrder),
    /// If this certificate is for the next key: store and use both, and reply with [`Input::Keys`].
    Install(String),
}

/// Certificate that was issued, and not reported yet.
#[derive(Debug)]
struct Attempt {
    /// Certificate of the node, authority and requested renewal at that time.
    cause: (String, Serial, Serial),
    retry_at: Instant,
}

/// Renewal of certificates on one node.
#[derive(Debug)]
pub struct Renewal {
    me: NodeId,
    list: TrustList,
    cluster: Option<Cluster>,
    /// Last reports of this node, and of the nodes that it reaches.
    reports: BTreeMap<NodeId, Report>,
    /// Nodes with a connection, and the checksum of the last list that each was sent.
    connected: BTreeMap<NodeId, u64>,
    attempts: BTreeMap<NodeId, Attempt>,
    /// Time at which the list is sent to the members, unless one of them sends the same before.
    multicast_at: Option<Instant>,
    /// Time at which the list is sent to the remote nodes.
    send_at: Option<Instant>,
    check_at: Option<Instant>,
    outputs: Vec<Output>,
}

impl Renewal {
    /// Creates the state machine of the node with these stored keys.
    #[must_use]
    pub fn new(own: Report, list: TrustList) -> Renewal {
        Renewal {
            me: own.certificate.node.clone(),
            list,
            cluster: None,
            reports: [(own.certificate.node.clone(), own)].into(),
            connected: BTreeMap::new(),
            attempts: BTreeMap::new(),
            multicast_at: None,
            send_at: None,
            check_at: None,
            outputs: Vec::new(),
        }
    }

    /// Returns the present list.
    #[must_use]
    pub fn list(&self) -> &TrustList {
        &self.list
    }

    /// Returns the state of the cluster; `None` on a remote node.
    #[must_use]
    pub fn cluster(&self) -> Option<&Cluster> {
        self.cluster.as_ref()
    }

    /// Returns the last reports of this node, and of the nodes that it reaches.
    #[must_use]
    pub fn reports(&self) -> &BTreeMap<NodeId, Report> {
        &self.reports
    }

    /// Returns the member of the view that signs certificates, if one has the key of the authority.
    #[must_use]
    pub fn signer(&self) -> Option<&NodeId> {
        let has_key = |it: &Report| it.authority == Some(self.list.authority().serial);
        self.cluster.as_ref()?.members.iter().find(|node| self.reports.get(*node).is_some_and(has_key))
    }

    /// Returns the nodes for which an earlier authority is still trusted.
    #[must_use]
    pub fn awaited_nodes(&self) -> Vec<NodeId> {
        let Some(cluster) = self.cluster.as_ref().filter(|_| self.is_replacing()) else { return Vec::new() };
        let is_done = |node: &NodeId| {
            let certificate = self.reports.get(node).map(|it| &it.certificate).or(self.list.certificate(node));
            cluster.stopped_guests.contains(node)
                || certificate.is_some_and(|it| {
                    it.authority == self.list.authority().serial || self.list.is_revoked(node, it.serial)
                })
        };
        cluster.nodes.keys().filter(|node| !is_done(node)).cloned().collect()
    }

    /// Returns the nodes whose hosts have had the key of the authority, and are no longer members.
    pub fn former_signers(&self) -> impl Iterator<Item = &NodeId> {
        let is_member = |node| self.cluster().is_none_or(|it| it.nodes.get(node) == Some(&Role::Member));
        let signers = self.list.signers();
        signers.filter(move |(node, at)| !is_member(*node) || self.list.is_revoked(node, *at)).map(|(node, _)| node)
    }

    /// Returns `true` while more than one authority is trusted.
    #[must_use]
    pub fn is_replacing(&self) -> bool {
        self.list.trusted_authorities().count() > 1
    }

    /// Returns the latest time for [`Input::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        let retries = self.attempts.values().map(|it| it.retry_at);
        [self.multicast_at, self.send_at, self.check_at].into_iter().flatten().chain(retries).min()
    }

    /// Handles an event. `wall_ms` is the wall clock, in milliseconds since 1970.
    pub fn step(&mut self, now: Instant, wall_ms: u64, input: Input) -> Vec<Output> {
        let before = checksum(&self.list);
        let of_peer = match &input {
            Input::Received(_, Message::List(list)) => Some(checksum(list)),
            Input::Received(from, Message::Report(.., sum)) if !self.connected.contains_key(from) => Some(*sum),
            _ => None,
        };
        let is_list = matches!(input, Input::Received(_, Message::List(_)));
        self.handle_input(now, wall_ms, input);
        self.reports.values().for_each(|it| self.list.record_report(it));
        let Some(cluster) = self.cluster.clone() else { return std::mem::take(&mut self.outputs) };
        self.attempts.retain(|_, it| it.retry_at > now);
        if cluster.is_quorate && cluster.view.is_some() {
            self.list.outdate_former_members(|node| cluster.nodes.get(node) == Some(&Role::Member));
            if self.is_replacing() && self.awaited_nodes().is_empty() {
                self.list.retire_earlier();
            }
            if self.signer() == Some(&self.me) {
                self.sign_due(now, wall_ms, &cluster);
            }
        }
        self.check_at = Some(now + check_interval(&cluster));
        let after = checksum(&self.list);
        if after != before {
            self.send_at.get_or_insert(now + LIST_DELAY);
        }
        if is_list && of_peer == Some(after) {
            self.multicast_at = None;
        } else if after != before || of_peer.is_some_and(|sum| sum != after) {
            let rank = cluster.members.range(..=self.me.clone()).map(|_| LIST_DELAY);
            self.multicast_at.get_or_insert(now + rank.sum::<Duration>());
        }
        self.send_lists(now);
        std::mem::take(&mut self.outputs)
    }

    fn handle_input(&mut self, now: Instant, wall_ms: u64, input: Input) {
        match input {
            Input::Cluster(cluster) => {
                let is_new_view = cluster.view.is_some() && self.cluster().is_none_or(|it| it.view != cluster.view);
                self.reports.retain(|node, _| {
                    *node == self.me || cluster.members.contains(node) || self.connected.contains_key(node)
                });
                self.copy_revocations(&cluster);
                self.cluster = Some(cluster);
                if is_new_view {
                    self.send_report();
                }
            }
            Input::Connected(node) => {
                self.connected.insert(node.clone(), 0);
                match self.cluster {
                    Some(_) => self.send_at = Some(self.send_at.unwrap_or(now + LIST_DELAY)),
                    None => self.outputs.push(Output::Send(node, self.own_report())),
                }
            }
            Input::Disconnected(node) => {
                self.connected.remove(&node);
                self.reports.remove(&node);
            }
            Input::Received(from, message) => self.on_message(from, message),
            Input::Keys(own) => {
                self.reports.insert(self.me.clone(), own);
                self.send_report();
            }
            Input::Signed(node, pem) => {
                let message = Message::Issued(node.clone(), pem, self.list.excerpt(|it| *it == node));
                let is_remote = self.connected.contains_key(&node);
                self.outputs.push(if is_remote { Output::Send(node, message) } else { Output::Multicast(message) });
            }
            Input::Renew(node) => self.list.request_renewal(&node, wall_ms),
            Input::Invited(node, serial) => self.list.record_invitation(&node, serial),
            Input::Authority(record) => self.list.merge(TrustList::new(record)),
            Input::Wake => {}
        }
    }

    fn copy_revocations(&mut self, cluster: &Cluster) {
        let before = self.cluster.as_ref().filter(|it| it.view.is_some() && it.view == cluster.view);
        for (node, below) in &cluster.revoked_below {
            // A certificate may have been issued since the request. In a new view, it may be from a later invitation.
            if before.is_some_and(|it| it.revoked_below.get(node) != Some(below)) {
                self.list.revoke(node, self.list.next_serial(node, 0));
            }
            self.list.revoke(node, Serial(*below));
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message) {
        let is_from_remote = self.cluster().is_some_and(|it| !it.members.contains(&from));
        match message {
            Message::Report(report, authorities, _) => {
                // Rule 3: the authorities that a member has endorsed arrive with its later certificates.
                if !is_from_remote {
                    self.list.merge(authorities);
                }
                if from != self.me && report.certificate.node == from {
                    self.reports.insert(from, report);
                }
            }
            _ if is_from_remote => {}
            Message::List(list) => self.list.merge(list),
            Message::Issued(node, pem, list) => {
                let authority = list.authority().serial;
                self.list.merge(list);
                // A late certificate of an earlier authority would violate the rules 2 and 3.
                if node == self.me && authority == self.list.authority().serial {
                    self.outputs.push(Output::Install(pem));
                }
            }
        }
    }

    fn own_report(&self) -> Message {
        Message::Report(self.reports[&self.me].clone(), self.list.excerpt(|_| false), checksum(&self.list))
    }

    fn send_report(&mut self) {
        let report = self.own_report();
        match self.cluster {
            Some(_) => self.outputs.push(Output::Multicast(report)),
            None => self.outputs.extend(self.connected.keys().map(|it| Output::Send(it.clone(), report.clone()))),
        }
    }

    /// Signs the certificates that are due. Only this clock counts, so that a wrong one elsewhere causes no loop.
    fn sign_due(&mut self, now: Instant, wall_ms: u64, cluster: &Cluster) {
        let (authority, validity_ms) = (self.list.authority().serial, to_millis(cluster.validity));
        // A certificate lasts too long if the validity was reduced, or if the clock was ahead.
        let usual = validity_ms / 2..=validity_ms + validity_ms / 4;
        for (node, Report { certificate, next_key, problem, .. }) in &self.reports {
            let Some(role) = cluster.nodes.get(node).copied() else { continue };
            let is_due = (certificate.authority, certificate.role) != (authority, role)
                || !usual.contains(&certificate.expires_ms.saturating_sub(wall_ms))
                || self.list.is_outdated(certificate);
            let is_revoked =
                cluster.revoked.contains(&certificate.fingerprint) || self.list.is_revoked(node, certificate.serial);
            let cause = (certificate.fingerprint.clone(), authority, self.list.renew_below(node));
            if is_due && !is_revoked && self.attempts.get(node).is_none_or(|it| it.cause != cause) {
                let pause = if problem.is_some() { check_interval(cluster) } else { RETRY_INTERVAL };
                self.attempts.insert(node.clone(), Attempt { cause, retry_at: now + pause });
                let (key, serial) = (next_key.clone(), self.list.take_serial(node, wall_ms));
                let order = SigningOrder { node: node.clone(), role, key, serial, validity: cluster.validity };
                self.outputs.push(Output::Sign(order));
            }
        }
    }

    fn send_lists(&mut self, now: Instant) {
        if self.multicast_at.take_if(|at| *at <= now).is_some() {
            self.outputs.push(Output::Multicast(Message::List(self.list.clone())));
        }
        if self.send_at.take_if(|at| *at <= now).is_some() {
            let list = self.list.of_members();
            let sum = checksum(&list);
            for (node, sent) in self.connected.iter_mut().filter(|(_, sent)| **sent != sum) {
                *sent = sum;
                self.outputs.push(Output::Send(node.clone(), Message::List(list.clone())));
            }
        }
    }
}

fn check_interval(cluster: &Cluster) -> Duration {
    (cluster.validity / 20).min(MAX_CHECK_INTERVAL)
}

/// Returns the checksum of a list. If another release computes it differently, this only costs a message.
fn checksum(list: &TrustList) -> u64 {
    let mut hasher = DefaultHasher::new();
    list.hash(&mut hasher);
    hasher.finish()
}
