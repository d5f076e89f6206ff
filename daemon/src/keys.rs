//! Keys of this node: loads them at the start and after an operator replaced them, and warns before they expire.

use crate::Misconfigured;
use anyhow::{Context, Result, anyhow, ensure};
use api::control::{ControlResponse, Preview, Refusal};
use api::risk::{Risk, RiskKind};
use cib::Durable;
use config::NodeId;
use membership_io::{Certificate, Identity, IdentityError, RingThreadStatus};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// A certificate that is valid for fewer days causes a warning.
const WARNING_DAYS: u64 = 60;

/// Interval between certificate expiry checks. It is short because peers may present new certificates at any time.
pub const CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// Loads the keys of the node `me` from `directory`, and the revoked certificates from `durable`.
///
/// # Errors
/// Fails if the keys cannot be read or are invalid. The message says how to fix this.
pub fn load(directory: &Path, me: &NodeId, durable: &Durable) -> Result<Identity> {
    let failed = || format!("cannot load the keys of this node from {}", directory.display());
    let identity = match Identity::load(directory) {
        // The clock may not be set yet.
        Err(early @ IdentityError::NotYetValid(_)) => return Err(early).with_context(failed),
        loaded => loaded.with_context(|| Misconfigured(failed()))?,
    };
    if identity.node() != me {
        let error = anyhow!("the keys belong to {}, but this node is {me}; install its own keys", identity.node());
        return Err(error).with_context(|| Misconfigured(failed()));
    }
    Ok(identity.with_revoked(decode_fingerprints(durable.revoked.keys())))
}

/// Keys on the disk of a running node, which its next daemon will load.
pub struct StoredKeys {
    directory: PathBuf,
    me: NodeId,
    /// Cluster ID in the certificate with which this daemon has started.
    cluster: Option<String>,
}

impl StoredKeys {
    /// Reads the keys at the start of a daemon.
    ///
    /// # Errors
    /// See [`load`].
    pub fn new(directory: &Path, me: &NodeId, durable: &Durable) -> Result<StoredKeys> {
        let cluster = load(directory, me, durable)?.certificate_details().cluster.clone();
        Ok(StoredKeys { directory: directory.to_owned(), me: me.clone(), cluster })
    }

    /// Loads the keys again.
    ///
    /// # Errors
    /// Fails if the keys cannot be loaded, were revoked, or belong to another cluster.
    pub fn load(&self, durable: &Durable) -> Result<Identity> {
        let identity = load(&self.directory, &self.me, durable)?;
        let (stored, directory) = (identity.certificate_details(), self.directory.display());
        let is_revoked = decode_fingerprints(durable.revoked.keys()).contains(&stored.fingerprint);
        ensure!(!is_revoked, "the certificate in {directory} was revoked");
        ensure!(self.cluster == stored.cluster, "the certificate in {directory} belongs to another cluster");
        Ok(identity)
    }

    /// Returns the reason why the members would refuse the next daemon of this node.
    pub fn problem(&self, durable: &Durable) -> Option<String> {
        self.load(durable).err().map(|error| format!("{error:#}"))
    }

    /// Returns the response to the dry run of a reload.
    pub fn preview_reload(&self, durable: &Durable) -> ControlResponse {
        match self.problem(durable) {
            Some(message) => ControlResponse::Refused { kind: Refusal::Invalid, message, hint: None },
            None => ControlResponse::Preview(Preview::default()),
        }
    }

    /// Returns [`StoredKeys::problem`] as a risk.
    pub fn risk(&self, durable: &Durable) -> Option<Risk> {
        Some(Risk::of_keys(&self.me, &self.problem(durable)?))
    }
}

/// Decodes the fingerprints of revoked certificates. They were validated when the certificates were revoked.
pub fn decode_fingerprints<'a>(written: impl Iterator<Item = &'a String>) -> BTreeSet<[u8; 32]> {
    written.filter_map(|text| config::parse_fingerprint(text)).collect()
}

/// Certificates known to a node.
#[derive(Debug)]
pub struct KnownCertificates {
    /// Certificates of this node and, as last presented, of its peers.
    pub nodes: BTreeMap<NodeId, Certificate>,
    /// Certificate of the cluster's certificate authority.
    pub authority: Option<Certificate>,
}

impl KnownCertificates {
    /// Extracts the certificates from the ring status of the node `me`.
    pub fn from_status(me: NodeId, status: RingThreadStatus) -> KnownCertificates {
        let peers = status.peers.into_iter().filter_map(|(name, peer)| Some((name, peer.certificate?)));
        let own = status.certificate.map(|certificate| (me, certificate));
        KnownCertificates { nodes: peers.chain(own).collect(), authority: status.authority }
    }

    /// Returns a risk for each certificate that expires soon.
    pub fn expiry_risks(&self, now: SystemTime) -> Vec<Risk> {
        let soon = |certificate: &Certificate| Some(certificate.days_left(now)).filter(|days| *days < WARNING_DAYS);
        let node = |(node, certificate): (&NodeId, &Certificate)| {
            let when = format_expiry(soon(certificate)?);
            let text = format!(
                "the certificate of {node} {when}. Other nodes refuse an expired certificate. To replace it, run on \
                 the host with the cluster's certificate authority"
            );
            Some(
                Risk::new(RiskKind::Certificate, node, text).with_remedy(format!("paceline cluster keys issue {node}")),
            )
        };
        let authority = self.authority.as_ref().and_then(soon).map(|days| {
            let when = format_expiry(days);
            let text = format!("the cluster's certificate authority {when}. To replace it");
            Risk::new(RiskKind::Certificate, "authority", text).with_remedy("paceline cluster keys roll --out DIR")
        });
        self.nodes.iter().filter_map(node).chain(authority).collect()
    }
}

fn format_expiry(days: u64) -> String {
    match days {
        0 => "has expired or expires within a day".to_owned(),
        1 => "expires in 1 day".to_owned(),
        _ => format!("expires in {days} days"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_certificate_is_warned_of_in_its_last_sixty_days() {
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(1_700_000_000);
        let lasting = |days: u64| Certificate {
            node: None,
            cluster: None,
            fingerprint: [0; 32],
            expires: now + Duration::from_secs(days * 24 * 3600),
        };
        let nodes = [("alpha", 60), ("beta", 59), ("gamma", 0)];
        let nodes = nodes.map(|(name, days)| (NodeId::new(name).unwrap(), lasting(days))).into();
        let checked = KnownCertificates { nodes, authority: Some(lasting(1)) }.expiry_risks(now);
        let checked: Vec<String> = checked.into_iter().map(|risk| risk.text).collect();
        let [beta, gamma, authority] = &checked[..] else { panic!("{checked:#?}") };
        assert!(beta.contains("beta expires in 59 days") && beta.ends_with("keys issue beta"), "{beta}");
        assert!(gamma.contains("gamma has expired"), "{gamma}");
        assert!(authority.contains("expires in 1 day.") && authority.contains("keys roll"), "{authority}");
        let later = KnownCertificates { nodes: BTreeMap::new(), authority: Some(lasting(60)) };
        assert_eq!(later.expiry_risks(now), Vec::new());
    }
}
