//! Encoding of node names in certificates.
//!
//! TLS ignores the case of DNS names and does not allow `_` in them, but node names may differ in case and contain `_`.
//! The name is therefore encoded as hexadecimal labels: node `db_1` is `64625f31.node.paceline`. A label holds at most
//! 63 characters, or 31 bytes of the name: at most three labels for the 64 bytes that a name may have.

use config::NodeId;
use rustls::pki_types::CertificateDer;
use std::fmt::Write;

/// Suffix of encoded node names.
const NODE_SUFFIX: &str = ".node.paceline";
/// Suffix of encoded cluster ids.
const CLUSTER_SUFFIX: &str = ".cluster.paceline";
/// DNS name that only the certificates of members have, in addition to the name of the node.
pub(super) const MEMBER_NAME: &str = "member.role.paceline";
/// DNS name that only endorsements of authorities have.
pub(super) const AUTHORITY_NAME: &str = "authority.role.paceline";
/// Maximum number of bytes of the name in one label.
const LABEL_BYTES: usize = 31;

/// Returns the DNS name that encodes `node`.
pub(crate) fn encode(node: &NodeId) -> String {
    let mut text = String::with_capacity(2 * node.as_str().len() + NODE_SUFFIX.len() + 2);
    for (place, label) in node.as_str().as_bytes().chunks(LABEL_BYTES).enumerate() {
        if place > 0 {
            text.push('.');
        }
        for byte in label {
            write!(text, "{byte:02x}").expect("writing to a string works");
        }
    }
    text.push_str(NODE_SUFFIX);
    text
}

/// Returns the node that a DNS name encodes.
fn decode(text: &str) -> Option<NodeId> {
    let digits: String = text.strip_suffix(NODE_SUFFIX)?.split('.').collect();
    if !digits.is_ascii() || !digits.len().is_multiple_of(2) {
        return None;
    }
    let bytes: Option<Vec<u8>> =
        (0..digits.len()).step_by(2).map(|at| u8::from_str_radix(&digits[at..at + 2], 16).ok()).collect();
    let node = NodeId::new(std::str::from_utf8(&bytes?).ok()?).ok()?;
    // Each name has exactly one valid encoding.
    (encode(&node) == text).then_some(node)
}

/// Returns the node that a certificate was issued for; `None` if it names no node or several.
pub(crate) fn certificate_node(certificate: &CertificateDer<'_>) -> Option<NodeId> {
    let parsed = webpki::EndEntityCert::try_from(certificate).ok()?;
    let mut names = parsed.valid_dns_names().filter(|name| !name.ends_with(CLUSTER_SUFFIX) && *name != MEMBER_NAME);
    let only = names.next()?;
    if names.next().is_some() {
        return None;
    }
    decode(only)
}

/// Returns `true` if a certificate was issued for a member, and not for a remote node or a guest.
pub(crate) fn is_of_member(certificate: &CertificateDer<'_>) -> bool {
    has_name(certificate, MEMBER_NAME)
}

/// Returns `true` if a certificate was issued for the key of an authority.
pub(super) fn is_endorsement(certificate: &CertificateDer<'_>) -> bool {
    has_name(certificate, AUTHORITY_NAME)
}

fn has_name(certificate: &CertificateDer<'_>, wanted: &str) -> bool {
    let parsed = webpki::EndEntityCert::try_from(certificate);
    parsed.is_ok_and(|parsed| parsed.valid_dns_names().any(|name| name == wanted))
}

/// Returns the DNS name that encodes a cluster id.
pub(super) fn encode_cluster_id(id: &str) -> String {
    format!("{id}{CLUSTER_SUFFIX}")
}

/// Returns the cluster id in a certificate.
pub(super) fn certificate_cluster_id(certificate: &CertificateDer<'_>) -> Option<String> {
    let parsed = webpki::EndEntityCert::try_from(certificate).ok()?;
    let mut ids = parsed.valid_dns_names().filter_map(|name| name.strip_suffix(CLUSTER_SUFFIX));
    ids.next().filter(|id| id.bytes().all(|byte| byte.is_ascii_hexdigit())).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_survives_and_is_a_dns_name() {
        let long = "x".repeat(config::MAX_NAME);
        for name in ["alpha", "a", "db_1", "n.example.org", "A-b_C.d", &long] {
            let node = NodeId::new(name).unwrap();
            let dns = encode(&node);
            assert!(rustls::pki_types::ServerName::try_from(dns.clone()).is_ok(), "{dns}");
            assert_eq!(decode(&dns), Some(node));
        }
    }

    #[test]
    fn names_that_differ_in_case_differ() {
        assert_ne!(encode(&NodeId::new("Alpha").unwrap()), encode(&NodeId::new("alpha").unwrap()));
    }

    #[test]
    fn other_names_are_no_nodes() {
        for text in [
            "",
            ".node.paceline",
            "alpha",
            "6.node.paceline",
            "zz.node.paceline",
            "2d.node.paceline",
            "éé.node.paceline",
        ] {
            assert_eq!(decode(text), None, "{text}");
        }
        assert_eq!(decode("61.62.node.paceline"), None, "a second encoding of 'ab'");
    }
}
