//! QUIC configuration for the links between nodes. Each setting that differs from quinn-proto's default is explained.
//!
//! - TLS 1.3 with certificates on both sides ([`tls`]).
//! - Frames are QUIC datagrams: the ring retransmits lost frames, so the link must not.
//! - No congestion control and no pacing ([`Unthrottled`]): the ring has its own flow control. Loss-based controllers
//!   halve the ring's speed at 1 % packet loss.
//! - Each connection has a fixed packet size. QUIC's own discovery is off: a silent fallback to 1200 bytes would halve
//!   the payload of a packet, and would happen again and again on a lossy path. If no size is configured, the links
//!   determine one (`link/size`) and report if packets of that size do not pass.
//! - Connections outlive the token timeout by far: only the ring decides that a node is lost.

use crate::identity::Identity;
use crate::tls;
use quinn_proto::congestion::{Controller, ControllerFactory};
use quinn_proto::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn_proto::{
    AckFrequencyConfig, ClientConfig, EndpointConfig, HashedConnectionIdGenerator, RttEstimator, ServerConfig,
    TransportConfig, VarInt,
};
use std::any::Any;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// ALPN protocol name, the same on both sides.
const ALPN: &[u8] = b"paceline/1";
/// ALPN protocol name of connections that only carry an introduction.
pub(crate) const INTRODUCTION_ALPN: &[u8] = b"paceline-introduction/1";
/// Minimum packet size of QUIC, in bytes.
pub(crate) const MIN_MTU: u16 = 1200;
/// Overhead per packet in bytes: short header with an 8-byte connection ID and a 4-byte packet number (13), AEAD tag
/// (16), header of the DATAGRAM frame (9); rounded up.
const PACKET_OVERHEAD: usize = 40;
/// Minimum idle timeout of a connection.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);
/// Size in bytes of a connection's buffers for datagrams: larger than the window of the ring.
const DATAGRAM_BUFFER: usize = 12 * 1024 * 1024;

/// Returns the size in bytes of the largest frame that fits in a packet of `mtu` bytes.
#[must_use]
pub fn frame_limit(mtu: u16) -> usize {
    usize::from(mtu.max(MIN_MTU)) - PACKET_OVERHEAD
}

/// QUIC configurations for the links of this node.
pub(crate) struct QuicConfigs {
    pub(crate) endpoint: Arc<EndpointConfig>,
    pub(crate) server: Arc<ServerConfig>,
    pub(crate) client: ClientConfig,
    /// Configuration for sending an introduction, with the smallest packets.
    pub(crate) introduction: ClientConfig,
    token: Duration,
}

impl QuicConfigs {
    /// Creates the configurations. The keep-alive interval is derived from the token timeout `token`.
    ///
    /// # Errors
    /// Returns the reason if rustls or quinn-proto rejects the identity or a value.
    pub(crate) fn new(identity: &Identity, token: Duration, seed: u64) -> Result<QuicConfigs, String> {
        // Each connection replaces this with a configuration for its own packet size.
        let transport = Arc::new(transport_config(MIN_MTU, token));
        let mut server = ServerConfig::with_crypto(Arc::new(server_crypto(identity)?));
        server.transport_config(Arc::clone(&transport));
        server.migration(false);
        let mut client = ClientConfig::new(Arc::new(client_crypto(identity, ALPN)?));
        client.transport_config(Arc::clone(&transport));
        let mut introduction = ClientConfig::new(Arc::new(client_crypto(identity, INTRODUCTION_ALPN)?));
        introduction.transport_config(transport);
        Ok(QuicConfigs {
            endpoint: Arc::new(endpoint_config(identity, seed)?),
            server: Arc::new(server),
            client,
            introduction,
            token,
        })
    }

    /// Returns the configuration for accepting a connection with packets of `mtu` bytes.
    pub(crate) fn server_config(&self, mtu: u16) -> Arc<ServerConfig> {
        let mut server = ServerConfig::clone(&self.server);
        server.transport_config(Arc::new(transport_config(mtu, self.token)));
        Arc::new(server)
    }

    /// Returns the configuration for dialing with packets of `mtu` bytes.
    pub(crate) fn client_config(&self, mtu: u16) -> ClientConfig {
        let mut client = self.client.clone();
        client.transport_config(Arc::new(transport_config(mtu, self.token)));
        client
    }
}

/// Returns the configuration of an endpoint that can reset its old connections. `name` separates the keys of protocols.
#[must_use]
pub fn restartable_endpoint(identity: &Identity, name: &str) -> EndpointConfig {
    // Both keys are derived from a stored secret. After a restart, the daemon therefore recognizes packets for
    // its previous incarnation and replies with a reset that the peer accepts. The peer then dials again immediately
    // instead of waiting for a timeout.
    let secret = ring::hmac::Key::new(ring::hmac::HMAC_SHA256, identity.reset_secret());
    let reset = ring::hmac::sign(&secret, format!("{name} reset key").as_bytes());
    let label = ring::hmac::sign(&secret, format!("{name} connection ids").as_bytes());
    let label = u64::from_le_bytes(label.as_ref()[..8].try_into().expect("a SHA-256 tag has 32 bytes"));

    let mut config = EndpointConfig::new(Arc::new(ring::hmac::Key::new(ring::hmac::HMAC_SHA256, reset.as_ref())));
    config.cid_generator(move || Box::new(HashedConnectionIdGenerator::from_key(label)));
    config
}

fn endpoint_config(identity: &Identity, seed: u64) -> Result<EndpointConfig, String> {
    let mut config = restartable_endpoint(identity, "paceline");
    // Accept packets of any size, so that the packet size can be changed on one node after the other.
    config.max_udp_payload_size(65_527).map_err(|error| error.to_string())?;
    config.grease_quic_bit(false);
    let mut bytes = [0; 32];
    let mut random = seed;
    for chunk in bytes.chunks_exact_mut(8) {
        random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        chunk.copy_from_slice(&random.to_le_bytes());
    }
    config.rng_seed(Some(bytes));
    Ok(config)
}

fn transport_config(mtu: u16, token: Duration) -> TransportConfig {
    let mut acks = AckFrequencyConfig::default();
    acks.ack_eliciting_threshold(VarInt::from_u32(20));
    acks.max_ack_delay(Some(Duration::from_millis(25)));

    let mut config = TransportConfig::default();
    config
        .max_idle_timeout(Some(IDLE_TIMEOUT.max(4 * token).try_into().expect("a few seconds fit")))
        .keep_alive_interval(Some((token / 3).clamp(Duration::from_millis(30), Duration::from_secs(3))))
        // With the default of 333 ms, loss of the first handshake packet would cost a second.
        .initial_rtt(Duration::from_millis(5))
        .initial_mtu(mtu.max(MIN_MTU))
        .min_mtu(mtu.max(MIN_MTU))
        .mtu_discovery_config(None)
        .ack_frequency_config(Some(acks))
        .congestion_controller_factory(Arc::new(Unthrottled::default()))
        .datagram_receive_buffer_size(Some(DATAGRAM_BUFFER))
        .datagram_send_buffer_size(DATAGRAM_BUFFER)
        .send_fairness(false)
        .enable_segmentation_offload(true)
        .allow_spin(false)
        // Only hellos and introductions use streams: one in each direction.
        .max_concurrent_bidi_streams(VarInt::from_u32(0))
        .max_concurrent_uni_streams(VarInt::from_u32(1))
        .stream_receive_window(VarInt::from_u32(4096))
        .receive_window(VarInt::from_u32(4096));
    config
}

fn server_crypto(identity: &Identity) -> Result<QuicServerConfig, String> {
    let mut tls = tls::server_config(identity, ALPN)?;
    tls.alpn_protocols.push(INTRODUCTION_ALPN.to_vec());
    QuicServerConfig::try_from(tls).map_err(|error| error.to_string())
}

fn client_crypto(identity: &Identity, protocol: &[u8]) -> Result<QuicClientConfig, String> {
    QuicClientConfig::try_from(tls::client_config(identity, protocol)?).map_err(|error| error.to_string())
}

/// Checks that the private key belongs to the certificate.
pub(crate) fn check_key_pair(identity: &Identity) -> Result<(), String> {
    client_crypto(identity, ALPN).map(drop)
}

/// Returns the number of packets sent on this connection that the peer has acknowledged. The mere arrival of
/// acknowledgements proves less: a peer that no longer receives anything keeps repeating its last one.
pub(crate) fn acknowledged_packets(connection: &quinn_proto::Connection) -> u64 {
    let state = connection.congestion_state().clone_box().into_any();
    state.downcast::<Unthrottled>().map_or(0, |state| state.confirmed)
}

/// Congestion controller without a limit. A window above `u32::MAX` also disables quinn-proto's pacer.
#[derive(Clone, Copy, Debug, Default)]
struct Unthrottled {
    confirmed: u64,
}

impl ControllerFactory for Unthrottled {
    fn build(self: Arc<Self>, _now: Instant, _mtu: u16) -> Box<dyn Controller> {
        Box::new(*self)
    }
}

impl Controller for Unthrottled {
    fn on_ack(&mut self, _now: Instant, _sent: Instant, _bytes: u64, _app_limited: bool, _rtt: &RttEstimator) {
        self.confirmed += 1;
    }
    fn on_congestion_event(&mut self, _now: Instant, _sent: Instant, _persistent: bool, _lost: u64) {}
    fn on_mtu_update(&mut self, _mtu: u16) {}
    fn window(&self) -> u64 {
        1 << 40
    }
    fn clone_box(&self) -> Box<dyn Controller> {
        Box::new(*self)
    }
    fn initial_window(&self) -> u64 {
        1 << 40
    }
    fn into_any(self: Box<Self>) -> Box<dyn Any> {
        self
    }
}
