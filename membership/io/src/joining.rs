//! Request and reply of a host that follows an invitation. Neither contains a private key.

use crate::{InvitationError, InvitationText};
use certificates::TrustList;
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Request of an invited host.
#[derive(Debug, Serialize, Deserialize)]
pub enum JoinRequest {
    /// The host becomes a node.
    Node {
        /// Name of the node.
        node: NodeId,
        /// Address at which the other nodes reach it.
        address: IpAddr,
        /// Public key for its certificate, in PEM.
        key: String,
        /// `true` if Corosync still uses the port on this host, so that the path to it cannot be checked.
        has_corosync: bool,
        /// `true` if this host is a virtual machine.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_virtual: bool,
    },
    /// The host becomes the arbiter.
    Arbiter {
        /// Address for the cluster file; `None` for the one from which the request comes, with `port`.
        address: Option<String>,
        /// Port of the service.
        port: u16,
        /// Fingerprint of its certificate.
        fingerprint: [u8; 32],
    },
}

/// Reply to an invited host.
#[derive(Debug, Serialize, Deserialize)]
pub struct JoinReply {
    /// Name of the cluster.
    pub cluster: String,
    /// Authorities and certificates of the cluster.
    pub trust: TrustList,
    /// Certificate in PEM, and cluster file; `None` for an arbiter.
    pub node: Option<(String, String)>,
}

impl InvitationText {
    /// Sends the request. The inner error is the reason for which the cluster refuses the host.
    ///
    /// # Errors
    /// [`InvitationError::Refused`] if there is no reply.
    pub fn join(&self, request: &JoinRequest) -> Result<Result<JoinReply, String>, InvitationError> {
        let reply = self.send_request(&serde_json::to_vec(request).expect("requests can be written as JSON"))?;
        let unreadable = || "invalid reply: both hosts must have the same version".to_owned();
        Ok(serde_json::from_slice(&reply).unwrap_or_else(|_| Err(unreadable())))
    }
}
