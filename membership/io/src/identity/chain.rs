//! Verifies the certificates that a peer presents. They have this order:
//!
//! ```text
//! certificate of the peer
//! for each authority but the first, oldest first: certificate of a member, and its endorsement of the authority
//! only for a guest: certificate of the member that has signed the first one
//! ```

use super::{CertificateDetails, name, wall_ms};
use certificates::{Certificate, MAX_AUTHORITIES, Objection, Role, Serial, TrustList};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, UnixTime};
use std::collections::BTreeSet;
use std::time::Duration;

const UNTRUSTED: &str = "its certificate is not signed by this cluster's authority";

/// Owner of a chain with valid signatures.
#[derive(Clone, Debug)]
pub struct Peer {
    /// Certificate of the peer.
    pub certificate: Certificate,
    /// Certificate of the member that vouches for a guest.
    pub issuer: Option<Certificate>,
}

impl Peer {
    /// Returns the peer unless one of its certificates is no longer accepted.
    pub(super) fn accept(self, trust: &TrustList, revoked: &BTreeSet<[u8; 32]>) -> Result<Peer, String> {
        let reason = |it: &Certificate| Some(objection(trust, revoked, it)?.describe(it));
        let of_issuer =
            self.issuer.as_ref().and_then(|it| Some(format!("{} has started it, and {}", it.node, reason(it)?)));
        of_issuer.or_else(|| reason(&self.certificate)).map_or(Ok(self), Err)
    }
}

pub(super) fn objection(trust: &TrustList, revoked: &BTreeSet<[u8; 32]>, of: &Certificate) -> Option<Objection> {
    let is_revoked = config::parse_fingerprint(&of.fingerprint).is_some_and(|it| revoked.contains(&it));
    is_revoked.then_some(Objection::Revoked).or_else(|| trust.objection(of, wall_ms()))
}

/// Verifies that the signatures of a chain lead to a known authority. `revoked` certificates cannot endorse one.
///
/// # Errors
/// The reason why the chain is not one of this cluster.
pub fn verify_chain(
    trust: &TrustList,
    revoked: &BTreeSet<[u8; 32]>,
    chain: &[CertificateDer<'_>],
) -> Result<Peer, String> {
    let (own, rest) = chain.split_first().ok_or("it presented no certificate")?;
    let (endorsements, issuer) = rest.as_chunks::<2>();
    let known = trust.authorities().flat_map(|it| decode_pem(&it.pem).into_iter().map(|der| (it.serial, der)));
    let mut authorities: Vec<(Serial, CertificateDer<'_>)> = known.collect();
    for [member, endorsement] in endorsements.iter().take(2 * MAX_AUTHORITIES) {
        let serial = CertificateDetails::read(endorsement)?.serial;
        let may_endorse = |it: Certificate| trust.may_endorse(&it) && objection(trust, revoked, &it).is_none();
        // A member also signs the certificates of guests, which must not pass for authorities.
        if authorities.iter().all(|(known, _)| *known != serial)
            && name::is_endorsement(endorsement)
            && verify_node(&authorities, member).is_ok_and(may_endorse)
            && is_signed_by(member, endorsement)
        {
            authorities.push((serial, endorsement.clone()));
        }
    }
    let peer = match issuer.first() {
        None => Peer { certificate: verify_node(&authorities, own)?, issuer: None },
        Some(der) => {
            let issuer = verify_node(&authorities, der)?;
            if issuer.role != Role::Member {
                return Err(format!("{} has signed its certificate, but is not a member", issuer.node));
            }
            let certificate = verify_node(&[(issuer.authority, der.clone())], own)?;
            Peer { certificate: Certificate { role: Role::Remote, ..certificate }, issuer: Some(issuer) }
        }
    };
    let [theirs, ours] = [name::certificate_cluster_id(own), cluster_id(trust)].map(|id| id.unwrap_or("none".into()));
    if theirs != ours {
        return Err(format!(
            "its certificate belongs to another cluster: the cluster id is {theirs} instead of {ours}"
        ));
    }
    Ok(peer)
}

/// Returns the details of a node's certificate that one of these authorities has signed.
fn verify_node(authorities: &[(Serial, CertificateDer<'_>)], der: &CertificateDer<'_>) -> Result<Certificate, String> {
    let CertificateDetails { serial, fingerprint, expires_ms, .. } = CertificateDetails::read(der)?;
    let (authority, _) = authorities.iter().rfind(|(_, authority)| is_signed_by(authority, der)).ok_or(UNTRUSTED)?;
    let node = name::certificate_node(der).ok_or("its certificate does not name a paceline node")?;
    let role = if name::is_of_member(der) { Role::Member } else { Role::Remote };
    Ok(Certificate { authority: *authority, serial, node, role, fingerprint, expires_ms })
}

/// Verifies a certificate at the end of its own validity period: the trust list decides when it expires.
fn is_signed_by(issuer: &CertificateDer<'_>, certificate: &CertificateDer<'_>) -> bool {
    let verify = || {
        let time = Duration::from_millis(CertificateDetails::read(certificate).ok()?.expires_ms);
        let (anchors, time) = ([webpki::anchor_from_trusted_cert(issuer).ok()?], UnixTime::since_unix_epoch(time));
        let (parsed, usage) = (webpki::EndEntityCert::try_from(certificate).ok()?, webpki::KeyUsage::client_auth());
        parsed.verify_for_usage(webpki::ALL_VERIFICATION_ALGS, &anchors, &[], time, usage, None, None).ok().map(drop)
    };
    verify().is_some()
}

/// Returns the id of the cluster, which all its authorities have in common.
#[must_use]
pub fn cluster_id(trust: &TrustList) -> Option<String> {
    name::certificate_cluster_id(decode_pem(&trust.authority().pem).first()?)
}

/// Returns the certificates in a PEM text, up to the first error.
#[must_use]
pub fn decode_pem(text: &str) -> Vec<CertificateDer<'static>> {
    CertificateDer::pem_slice_iter(text.as_bytes()).map_while(Result::ok).collect()
}

pub(super) fn encode_pem(certificate: &CertificateDer<'_>) -> String {
    let style = pem::EncodeConfig::new().set_line_ending(pem::LineEnding::LF);
    pem::encode_config(&pem::Pem::new("CERTIFICATE", certificate.to_vec()), style)
}
