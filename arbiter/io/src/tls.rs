//! TLS 1.3 with authentication of both sides: the node's certificate is signed by its cluster's CA, and the arbiter's
//! certificate has the fingerprint in the cluster file. Sessions are not resumed, so every connection is checked.

use crate::registry::ServedClusters;
use membership_io::tls::{config_with_verifier, crypto_provider};
use membership_io::{Identity, PinnedServer};
use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn::{EndpointConfig, IdleTimeout, TransportConfig, VarInt};
use rustls::client::Resumption;
use std::sync::Arc;
use std::time::Duration;

/// Application protocol that both sides must support.
const ALPN: &[u8] = b"paceline-arbiter/1";

/// Timeout for a connection without received packets. Decisions about the votes do not wait for it.
const IDLE_TIMEOUT: Duration = Duration::from_secs(5);

/// Interval of a node's keep-alive packets.
const KEEP_ALIVE: Duration = Duration::from_millis(1500);

/// Flow-control window in bytes: two messages of maximum length.
const FLOW_WINDOW: u32 = 128 * 1024;

fn transport_config(keep_alive: Option<Duration>) -> Arc<TransportConfig> {
    let mut transport = TransportConfig::default();
    transport
        .max_idle_timeout(Some(IdleTimeout::try_from(IDLE_TIMEOUT).expect("a valid timeout")))
        .keep_alive_interval(keep_alive)
        // The node opens the only stream.
        .max_concurrent_bidi_streams(VarInt::from_u32(1))
        .max_concurrent_uni_streams(VarInt::from_u32(0))
        .stream_receive_window(VarInt::from_u32(FLOW_WINDOW))
        .receive_window(VarInt::from_u32(FLOW_WINDOW))
        .send_window(u64::from(FLOW_WINDOW))
        .datagram_receive_buffer_size(None)
        // With the default of 333 ms, a lost first packet would be sent again much later.
        .initial_rtt(Duration::from_millis(50));
    Arc::new(transport)
}

/// Returns the configuration of the service, which uses `identity` and accepts nodes of the clusters in `members`.
///
/// # Errors
/// Fails with the reason if rustls rejects the key or the certificate.
pub(crate) fn server_config(identity: &Identity, members: ServedClusters) -> Result<quinn::ServerConfig, String> {
    let tls = config_with_verifier(identity, ALPN, move |chain| members.verify(chain).map(|(_, peer)| peer))?;
    let crypto = QuicServerConfig::try_from(tls).map_err(|error| error.to_string())?;
    let mut server = quinn::ServerConfig::with_crypto(Arc::new(crypto));
    server.transport_config(transport_config(None));
    server.migration(false);
    Ok(server)
}

/// Returns the endpoint configuration. Its keys for resets and connection ids are derived from the service's private
/// key, so a restarted service can reset old connections. The nodes then reconnect at once.
pub(crate) fn endpoint_config(identity: &Identity) -> EndpointConfig {
    membership_io::restartable_endpoint(identity, "paceline arbiter")
}

/// Returns the configuration of a node, which uses `identity` and accepts only an arbiter with this fingerprint.
///
/// # Errors
/// Fails with the reason if rustls rejects the key or the certificate.
pub(crate) fn client_config(identity: &Identity, fingerprint: [u8; 32]) -> Result<quinn::ClientConfig, String> {
    let mut tls = rustls::ClientConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(|error| error.to_string())?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(PinnedServer::new(fingerprint, "the cluster file")))
        .with_client_auth_cert(identity.chain(), identity.key().clone_key())
        .map_err(|error| error.to_string())?;
    tls.alpn_protocols = vec![ALPN.to_vec()];
    tls.resumption = Resumption::disabled();
    let crypto = QuicClientConfig::try_from(tls).map_err(|error| error.to_string())?;
    let mut client = quinn::ClientConfig::new(Arc::new(crypto));
    client.transport_config(transport_config(Some(KEEP_ALIVE)));
    Ok(client)
}
