//! Certificates of the nodes: the reply to [`ControlRequest::Keys`](super::ControlRequest::Keys), and their changes.

use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Certificates that a node knows. A remote node knows its own one and the authority.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct KeysReport {
    /// Id of the cluster in all certificates.
    pub cluster: Option<String>,
    /// Certificate of the authority that signs new certificates.
    pub authority: CertificateReport,
    /// Online member that has the key of this authority, if any.
    pub signer: Option<NodeId>,
    /// `true` while an earlier authority is still trusted.
    pub is_replacing: bool,
    /// Nodes for which the replacement waits.
    pub awaited: Vec<NodeId>,
    /// Keys of each node.
    pub nodes: BTreeMap<NodeId, NodeKeys>,
}

/// Keys of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct NodeKeys {
    /// Last certificate of the node; absent if it has never reported one.
    pub certificate: Option<CertificateReport>,
    /// `true` if this certificate was revoked.
    pub is_revoked: bool,
    /// `true` if the node can receive a certificate now.
    pub is_online: bool,
    /// Reason why the node could not store its last new certificate.
    pub problem: Option<String>,
}

/// Certificate of a node or an authority.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct CertificateReport {
    /// Fingerprint: `sha256:` and 64 digits.
    pub fingerprint: String,
    /// Time of expiry in seconds since 1970.
    pub expires_s: u64,
}

/// Change of certificates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum KeyChange {
    /// Gives this online node a new key and certificate.
    Renew(NodeId),
    /// Revokes the certificates of this node below the serial number of the one that it gets by invitation.
    Invited(NodeId, u64),
    /// Creates an authority on this member, unless it has that of a replacement in progress.
    ReplaceAuthority,
}
