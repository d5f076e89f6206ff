//! TLS 1.3 between the hosts of a cluster, with certificates of the cluster's authority on both sides. No session
//! resumption: it would skip the check for certificates that have expired since.

use crate::identity::{Identity, Peer, name, verify_chain};
use config::NodeId;
use rustls::client::Resumption;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::NoServerSessionStorage;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{
    ClientConfig, DigitallySignedStruct, DistinguishedName, Error, PeerIncompatible, ServerConfig, SignatureScheme,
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

/// Returns the cryptographic algorithms for all TLS connections.
#[must_use]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// Returns the TLS configuration for accepting connections. The caller must still check the client's certificate with
/// [`Identity::check_peer`]. `protocol` is the ALPN name that both sides use.
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn server_config(identity: &Identity, protocol: &[u8]) -> Result<ServerConfig, String> {
    config_with_verifier(identity, protocol, node_check(identity))
}

/// Like [`server_config`], but also accepts a client that sends the certificate of a node that has signed its own. The
/// caller must check such a client with [`Identity::check_peer`].
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn server_config_with_guests(identity: &Identity, protocol: &[u8]) -> Result<ServerConfig, String> {
    let own = identity.clone();
    config_with_verifier(identity, protocol, move |chain| verify_chain(own.trust_list(), own.revoked(), chain))
}

/// Returns a check of signatures that refuses guests.
fn node_check(identity: &Identity) -> impl Fn(&[CertificateDer<'_>]) -> Result<Peer, String> + use<> {
    let own = identity.clone();
    move |chain| match verify_chain(own.trust_list(), own.revoked(), chain)? {
        Peer { issuer: Some(_), .. } => Err("its certificate is that of a guest".to_owned()),
        peer => Ok(peer),
    }
}

/// Accepts the chains that a function accepts.
struct Verifier<F>(F, Arc<CryptoProvider>);

impl<F> std::fmt::Debug for Verifier<F> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Verifier")
    }
}

/// Defines the methods that the verifiers of clients and servers have in common.
macro_rules! signature_checks {
    () => {
        fn verify_tls12_signature(
            &self,
            _message: &[u8],
            _certificate: &CertificateDer<'_>,
            _signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(PeerIncompatible::Tls12NotOfferedOrEnabled.into())
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            verify_tls13_signature(message, certificate, signature, &self.1.signature_verification_algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            self.1.signature_verification_algorithms.supported_schemes()
        }
    };
}

impl<F: Fn(&[CertificateDer<'_>]) -> Result<Peer, String> + Send + Sync> ClientCertVerifier for Verifier<F> {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        // Hints are unnecessary, because a node has only one certificate.
        &[]
    }

    fn verify_client_cert(
        &self,
        certificate: &CertificateDer<'_>,
        rest: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.0(&[std::slice::from_ref(certificate), rest].concat()).map_err(Error::General)?;
        Ok(ClientCertVerified::assertion())
    }

    signature_checks!();
}

impl<F: Fn(&[CertificateDer<'_>]) -> Result<Peer, String> + Send + Sync> ServerCertVerifier for Verifier<F> {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        rest: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let peer = self.0(&[std::slice::from_ref(certificate), rest].concat()).map_err(Error::General)?;
        if server_name(&peer.certificate.node) != *name {
            return Err(Error::General("its certificate is for another node".to_owned()));
        }
        Ok(ServerCertVerified::assertion())
    }

    signature_checks!();
}

/// Removes the prefixes that the TLS and QUIC layers add to the reason of a refused handshake.
#[must_use]
pub fn strip_error_prefix(reason: &str) -> &str {
    reason.rsplit_once("unexpected error: ").map_or(reason, |(_, reason)| reason)
}

/// Like [`server_config`], but accepts the clients that `verifier` accepts.
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn config_with_verifier(
    identity: &Identity,
    protocol: &[u8],
    verifier: impl Fn(&[CertificateDer<'_>]) -> Result<Peer, String> + Send + Sync + 'static,
) -> Result<ServerConfig, String> {
    let mut tls = ServerConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(|error| error.to_string())?
        .with_client_cert_verifier(Arc::new(Verifier(verifier, crypto_provider())))
        .with_single_cert(identity.chain(), identity.key().clone_key())
        .map_err(|error| error.to_string())?;
    tls.alpn_protocols = vec![protocol.to_vec()];
    tls.session_storage = Arc::new(NoServerSessionStorage {});
    tls.send_tls13_tickets = 0;
    Ok(tls)
}

/// Returns the TLS configuration for connecting to the node [`server_name`]. `protocol` is the ALPN name that both
/// sides use. The caller must still check the server's certificate with [`Identity::check_peer`].
///
/// # Errors
/// Returns the reason if rustls rejects the identity.
pub fn client_config(identity: &Identity, protocol: &[u8]) -> Result<ClientConfig, String> {
    let mut tls = ClientConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(|error| error.to_string())?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(Verifier(node_check(identity), crypto_provider())))
        .with_client_auth_cert(identity.chain(), identity.key().clone_key())
        .map_err(|error| error.to_string())?;
    tls.alpn_protocols = vec![protocol.to_vec()];
    tls.resumption = Resumption::disabled();
    Ok(tls)
}
