//! Authorities of a cluster, and the last certificate of each node. Lists are merged, in any order.

use crate::Report;
use config::{Config, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Maximum number of authorities in a list. Each adds two certificates to every handshake.
pub const MAX_AUTHORITIES: usize = 5;

/// Serial number of a certificate: microseconds since 1970 at its creation, but above those of its predecessors.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Serial(pub u64);

impl Serial {
    /// Returns the serial number for a successor that is created at this time, in milliseconds since 1970.
    #[must_use]
    pub fn next(self, wall_ms: u64) -> Serial {
        Serial(self.0.saturating_add(1).max(wall_ms.saturating_mul(1000)))
    }
}

/// Role of a node, as its certificate states it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// Node of the ring. Only members can send introductions, and vouch for guests and authorities.
    Member,
    /// Remote node or guest.
    Remote,
}

impl Role {
    /// Returns the role that a node has in a cluster file.
    #[must_use]
    pub fn in_config(config: &Config, node: &NodeId) -> Role {
        if config.ring_nodes().any(|it| it.name == *node) { Role::Member } else { Role::Remote }
    }
}

/// Details of a node's certificate whose signature was verified. The later one of two is the greater one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Certificate {
    /// Serial number of the authority to which the signatures lead.
    pub authority: Serial,
    /// Serial number of this certificate.
    pub serial: Serial,
    /// Owner of the key.
    pub node: NodeId,
    /// Role of the owner.
    pub role: Role,
    /// `sha256:` and 64 digits.
    pub fingerprint: String,
    /// End of the validity period, in milliseconds since 1970.
    pub expires_ms: u64,
}

/// Certificate authority. The later one of two is the greater one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct AuthorityRecord {
    /// Serial number of the certificate.
    pub serial: Serial,
    /// Self-signed certificate, in PEM.
    pub pem: String,
    /// Proof for hosts that know only earlier authorities; `None` for the first one.
    pub endorsement: Option<Endorsement>,
}

/// Statement of a member that an authority belongs to its cluster.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Endorsement {
    /// Certificate of the member at that time, in PEM.
    pub member: String,
    /// Certificate for the key of the authority, signed by the member, in PEM.
    pub authority: String,
}

/// Certificates of one node. Each field only grows, and stays after the removal of the node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct NodeRecord {
    /// Last certificate that the node has stored.
    current: Option<Certificate>,
    /// Highest serial number that was issued.
    issued: Serial,
    /// Certificates below this serial number must be renewed.
    renew_below: Serial,
    /// Certificates below this serial number are from before the node left the ring, and cannot endorse an authority.
    left_below: Serial,
    /// Certificates below this serial number are revoked.
    revoked_below: Serial,
    /// Last authority whose key the node has reported, and the certificate of the node at that time.
    signer_of: Option<(Serial, Serial)>,
}

/// Reason to refuse a certificate with a valid signature.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Objection {
    /// An operator has revoked the certificate. Only this also ends open connections.
    Revoked,
    /// The certificate has expired, and its node has a later one.
    Expired,
    /// The authority was replaced.
    RetiredAuthority,
}

impl Objection {
    /// Returns the text that both ends of a refused connection log.
    #[must_use]
    pub fn describe(self, of: &Certificate) -> String {
        let what = match self {
            Objection::Revoked => "was revoked",
            Objection::Expired => "was replaced and has expired",
            Objection::RetiredAuthority => "is signed by an authority that was replaced",
        };
        format!("the certificate {} of {} {what}; the node needs new keys", of.fingerprint, of.node)
    }
}

/// Knowledge of a host about the certificates of its cluster. It contains no secret.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TrustList {
    /// Authority that signs new certificates.
    authority: AuthorityRecord,
    /// Earlier authorities, oldest first.
    earlier: Vec<AuthorityRecord>,
    /// Authorities below this serial number are no longer trusted.
    retired_below: Serial,
    nodes: BTreeMap<NodeId, NodeRecord>,
}

impl TrustList {
    /// Creates a list with only this authority.
    #[must_use]
    pub fn new(authority: AuthorityRecord) -> TrustList {
        TrustList { authority, earlier: Vec::new(), retired_below: Serial(0), nodes: BTreeMap::new() }
    }

    /// Returns the authority that signs new certificates.
    #[must_use]
    pub fn authority(&self) -> &AuthorityRecord {
        &self.authority
    }

    /// Returns the known authorities, including retired ones, oldest first.
    pub fn authorities(&self) -> impl DoubleEndedIterator<Item = &AuthorityRecord> {
        self.earlier.iter().chain([&self.authority])
    }

    /// Returns the authorities that are not retired: more than one during a replacement.
    pub fn trusted_authorities(&self) -> impl Iterator<Item = &AuthorityRecord> {
        self.authorities().filter(|it| !self.is_retired(it.serial))
    }

    /// Returns `true` if the authority with this serial number is no longer trusted.
    #[must_use]
    pub fn is_retired(&self, authority: Serial) -> bool {
        authority < self.retired_below
    }

    /// Returns the last certificate that a node is known to have stored.
    #[must_use]
    pub fn certificate(&self, node: &NodeId) -> Option<&Certificate> {
        self.nodes.get(node)?.current.as_ref()
    }

    /// Returns the nodes that have had the key of the present authority, each with its last certificate at that time.
    pub fn signers(&self) -> impl Iterator<Item = (&NodeId, Serial)> {
        let all = self.nodes.iter().filter_map(|(node, it)| Some((node, it.signer_of?)));
        all.filter_map(|(node, (authority, serial))| (authority == self.authority.serial).then_some((node, serial)))
    }

    /// Returns the reason to refuse a certificate at this time, in milliseconds since 1970.
    #[must_use]
    pub fn objection(&self, certificate: &Certificate, wall_ms: u64) -> Option<Objection> {
        if self.is_revoked(&certificate.node, certificate.serial) {
            Some(Objection::Revoked)
        } else if self.is_retired(certificate.authority) {
            Some(Objection::RetiredAuthority)
        } else {
            (certificate.expires_ms < wall_ms && self.is_replaced(certificate)).then_some(Objection::Expired)
        }
    }

    /// Returns `true` if all certificates of a node up to this one are revoked.
    #[must_use]
    pub fn is_revoked(&self, node: &NodeId, serial: Serial) -> bool {
        self.nodes.get(node).is_some_and(|it| serial < it.revoked_below)
    }

    /// Returns `true` if an invitation has revoked the last known certificate of a node, which got a valid one.
    #[must_use]
    pub fn is_invited_again(&self, node: &NodeId) -> bool {
        let is_revoked = |serial| self.is_revoked(node, serial);
        self.certificate(node).is_some_and(|it| is_revoked(it.serial) && !is_revoked(self.nodes[node].issued))
    }

    /// Returns `true` if the key of this certificate can vouch for a new authority.
    #[must_use]
    pub fn may_endorse(&self, certificate: &Certificate) -> bool {
        let has_left = self.nodes.get(&certificate.node).is_some_and(|it| certificate.serial < it.left_below);
        certificate.role == Role::Member
            && !has_left
            && !self.is_replaced(certificate)
            && self.objection(certificate, 0).is_none()
    }

    /// Returns the serial number for a certificate of this node that is created at this time.
    #[must_use]
    pub fn next_serial(&self, node: &NodeId, wall_ms: u64) -> Serial {
        let highest = self.nodes.get(node).map(|it| it.issued.max(it.renew_below).max(it.revoked_below));
        highest.unwrap_or_default().next(wall_ms)
    }

    /// Adds the knowledge of another host of the same cluster.
    pub fn merge(&mut self, other: TrustList) {
        self.retired_below = self.retired_below.max(other.retired_below);
        let mut all: Vec<_> = self.authorities().chain(other.authorities()).cloned().collect();
        // Of two records of one authority, the one with the endorsement stays.
        all.sort_by(|one, other| other.cmp(one));
        all.dedup_by(|one, other| one.serial == other.serial);
        all.truncate(MAX_AUTHORITIES.max(all.iter().filter(|it| !self.is_retired(it.serial)).count()));
        all.reverse();
        self.authority = all.pop().expect("each list has an authority");
        self.earlier = all;
        for (node, theirs) in other.nodes {
            let own = self.nodes.entry(node).or_default();
            own.current = own.current.take().max(theirs.current);
            own.issued = own.issued.max(theirs.issued);
            own.renew_below = own.renew_below.max(theirs.renew_below);
            own.left_below = own.left_below.max(theirs.left_below);
            own.revoked_below = own.revoked_below.max(theirs.revoked_below);
            own.signer_of = own.signer_of.max(theirs.signer_of);
        }
    }

    /// Records that a node has stored a certificate.
    pub fn record(&mut self, certificate: &Certificate) {
        let record = self.record_of(&certificate.node);
        record.issued = record.issued.max(certificate.serial);
        if record.current.as_ref() < Some(certificate) {
            record.current = Some(certificate.clone());
        }
    }

    /// Revokes the certificates of a node below this serial number.
    pub fn revoke(&mut self, node: &NodeId, below: Serial) {
        let record = self.record_of(node);
        record.revoked_below = record.revoked_below.max(below);
    }

    /// Stops trusting all authorities but the last one.
    pub fn retire_earlier(&mut self) {
        self.retired_below = self.authority.serial;
    }

    /// Returns the part for remote nodes and arbiters, which meet only members. It includes former members.
    #[must_use]
    pub fn of_members(&self) -> TrustList {
        let is_remote = |node: &NodeId| self.certificate(node).is_some_and(|it| it.role == Role::Remote);
        self.excerpt(|node| !is_remote(node) || self.nodes[node].left_below > Serial(0))
    }

    /// Records the certificate of a node, and that it has the key of the authority. Remote nodes could only claim that.
    pub(crate) fn record_report(&mut self, Report { certificate, authority, .. }: &Report) {
        self.record(certificate);
        if certificate.role == Role::Member && *authority == Some(self.authority.serial) {
            let record = self.record_of(&certificate.node);
            record.signer_of = record.signer_of.max(authority.zip(Some(certificate.serial)));
        }
    }

    /// Records the certificate of an invitation, and revokes the earlier ones.
    pub(crate) fn record_invitation(&mut self, node: &NodeId, serial: Serial) {
        let record = self.record_of(node);
        (record.issued, record.revoked_below) = (record.issued.max(serial), record.revoked_below.max(serial));
    }

    /// Returns `true` if a certificate must be renewed, whatever its time is.
    pub(crate) fn is_outdated(&self, certificate: &Certificate) -> bool {
        self.is_replaced(certificate) || certificate.serial < self.renew_below(&certificate.node)
    }

    pub(crate) fn renew_below(&self, node: &NodeId) -> Serial {
        self.nodes.get(node).map(|it| it.renew_below).unwrap_or_default()
    }

    pub(crate) fn request_renewal(&mut self, node: &NodeId, wall_ms: u64) {
        self.record_of(node).renew_below = self.next_serial(node, wall_ms);
    }

    pub(crate) fn take_serial(&mut self, node: &NodeId, wall_ms: u64) -> Serial {
        let serial = self.next_serial(node, wall_ms);
        self.record_of(node).issued = serial;
        serial
    }

    /// Outdates the certificates of members that have left the ring, so that they cannot endorse an authority. Revokes
    /// them when the node has one of a remote node.
    pub(crate) fn outdate_former_members(&mut self, is_member: impl Fn(&NodeId) -> bool) {
        for (_, record) in self.nodes.iter_mut().filter(|(node, _)| !is_member(node)) {
            if let Some(current) = record.current.as_ref().filter(|it| it.role == Role::Member) {
                record.left_below = record.left_below.max(current.serial.next(0));
                record.renew_below = record.renew_below.max(record.left_below);
            } else {
                record.revoked_below = record.revoked_below.max(record.left_below);
            }
        }
    }

    /// Returns the list with only some nodes.
    pub(crate) fn excerpt(&self, keeps: impl Fn(&NodeId) -> bool) -> TrustList {
        let nodes = self.nodes.iter().filter(|(node, _)| keeps(node)).map(|(node, it)| (node.clone(), it.clone()));
        TrustList {
            authority: self.authority.clone(),
            earlier: self.earlier.clone(),
            retired_below: self.retired_below,
            nodes: nodes.collect(),
        }
    }

    fn is_replaced(&self, certificate: &Certificate) -> bool {
        self.certificate(&certificate.node).is_some_and(|current| current > certificate)
    }

    fn record_of(&mut self, node: &NodeId) -> &mut NodeRecord {
        self.nodes.entry(node.clone()).or_default()
    }
}
