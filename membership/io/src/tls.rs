//! TLS 1.3 between the hosts of a cluster, with certificates of the cluster's authority on both sides. No session
//! resumption: it would skip the check for certificates that have expired since.

use crate::identity::{Identity, name, verify_chain};
use config::NodeId;
use rustls::client::Resumption;
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::{
    ClientConfig, DigitallySignedStruct, DistinguishedName, Error, RootCertStore, ServerConfig, SignatureScheme,
};
use std::sync::Arc;

/// Returns the name that the certificate of a node has in TLS.
///
/// # Panics
/// Never: every node name has an encoding that is a valid DNS name.
#[must_use]
pub fn server_name(node: &NodeId) -> ServerName<'static> {
    ServerName::try_from(name::encode(node)).expect("encoded node names are DNS names")
}

fn root_store(identity: &Identity) -> Result<Arc<RootCertStore>, String> {
    let mut roots = RootCertStore::empty();
    for authority in identity.authorities() {
        roots.add(authority.clone()).map_err(|error| error.to_string())?;
    }
    Ok(Arc::new(roots))
}

/// Returns the cryptographic algorithms for all TLS connections.
#[must_use]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// Returns the TLS configuration for accepting connections. The caller must still check the client's certificate with
/// [`Identity::rejection_reason`]. `protocol` is the ALPN name that both sides use.
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn server_config(identity: &Identity, protocol: &[u8]) -> Result<ServerConfig, String> {
    config_with_verifier(identity, protocol, node_verifier(identity)?)
}

/// Like [`server_config`], but also accepts a client that sends the certificate of a node that has signed its own. The
/// caller must check such a client with [`Identity::check_guest`].
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn server_config_with_guests(identity: &Identity, protocol: &[u8]) -> Result<ServerConfig, String> {
    let verifier = GuestVerifier { nodes: node_verifier(identity)?, authorities: identity.authorities().to_vec() };
    config_with_verifier(identity, protocol, Arc::new(verifier))
}

fn node_verifier(identity: &Identity) -> Result<Arc<dyn ClientCertVerifier>, String> {
    let builder = WebPkiClientVerifier::builder_with_provider(root_store(identity)?, crypto_provider());
    builder.build().map_err(|error| error.to_string())
}

/// Accepts the certificates of nodes, and those that a node has signed.
#[derive(Debug)]
struct GuestVerifier {
    nodes: Arc<dyn ClientCertVerifier>,
    authorities: Vec<CertificateDer<'static>>,
}

impl ClientCertVerifier for GuestVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.nodes.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        certificate: &CertificateDer<'_>,
        issuers: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        let Some(issuer) = issuers.first() else { return self.nodes.verify_client_cert(certificate, &[], now) };
        verify_chain(&self.authorities, certificate, Some(issuer)).map_err(Error::General)?;
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.nodes.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.nodes.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.nodes.supported_verify_schemes()
    }
}

/// Like [`server_config`], but accepts the clients that `verifier` accepts.
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn config_with_verifier(
    identity: &Identity,
    protocol: &[u8],
    verifier: Arc<dyn ClientCertVerifier>,
) -> Result<ServerConfig, String> {
    let mut tls = ServerConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(|error| error.to_string())?
        .with_client_cert_verifier(verifier)
        .with_single_cert(vec![identity.certificate().clone()], identity.key().clone_key())
        .map_err(|error| error.to_string())?;
    tls.alpn_protocols = vec![protocol.to_vec()];
    tls.session_storage = Arc::new(NoServerSessionStorage {});
    tls.send_tls13_tickets = 0;
    Ok(tls)
}

/// Returns the TLS configuration for connecting to the node [`server_name`]. `protocol` is the ALPN name that both
/// sides use.
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn client_config(identity: &Identity, protocol: &[u8]) -> Result<ClientConfig, String> {
    let mut tls = ClientConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(|error| error.to_string())?
        .with_root_certificates(root_store(identity)?)
        .with_client_auth_cert(identity.chain(), identity.key().clone_key())
        .map_err(|error| error.to_string())?;
    tls.alpn_protocols = vec![protocol.to_vec()];
    tls.resumption = Resumption::disabled();
    Ok(tls)
}
