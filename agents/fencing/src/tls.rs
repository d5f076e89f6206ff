//! TLS for `ureq`. [`Trust`] defines the certificates to accept, for which `ureq` has no option.

mod trust;

pub use trust::Trust;

use rustls::pki_types::ServerName;
use rustls::{AlertDescription, ClientConfig, ClientConnection, Error, StreamOwned};
use std::fmt;
use std::io::{Read, Write};
use std::sync::Arc;
use ureq::Agent;
use ureq::unversioned::resolver::{DefaultResolver, ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{
    Buffers, ConnectionDetails, Connector, LazyBuffers, NextTimeout, TcpConnector, Transport, TransportAdapter,
};

/// Adds TLS to connections.
#[derive(Debug)]
pub struct Tls(Arc<ClientConfig>);

/// Reason why there is no secure connection. Another attempt would fail as well.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct Untrusted(String);

impl Tls {
    /// Creates a connector that accepts the certificates of `trust`.
    pub fn new(trust: Trust) -> Result<Tls, String> {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let verifier = trust.verifier(provider.clone())?;
        let config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .map_err(|error| error.to_string())?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier))
            .with_no_client_auth();
        Ok(Tls(Arc::new(config)))
    }
}

impl<In: Transport> Connector<In> for Tls {
    type Out = TlsTransport<In>;

    fn connect(&self, details: &ConnectionDetails, chained: Option<In>) -> Result<Option<Self::Out>, ureq::Error> {
        let Some(transport) = chained else { return Ok(None) };
        let host = details.uri.host().unwrap_or_default().trim_matches(['[', ']']).to_owned();
        let name = ServerName::try_from(host).map_err(|error| untrusted(error.to_string()))?;
        let mut connection =
            ClientConnection::new(self.0.clone(), name).map_err(|error| untrusted(error.to_string()))?;
        let mut socket = TransportAdapter::new(transport, details.current_time.clone());
        socket.set_timeout(details.timeout);
        connection.complete_io(&mut socket).map_err(|error| {
            let fault = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()).map(describe_error);
            fault.map_or_else(|| error.into(), untrusted)
        })?;
        let config = &details.config;
        let buffers = LazyBuffers::new(config.input_buffer_size(), config.output_buffer_size());
        Ok(Some(TlsTransport { buffers, stream: StreamOwned::new(connection, socket) }))
    }
}

/// Tries `::1` last. Any user can listen there, on the port of a service that has only IPv4.
#[derive(Debug)]
struct Ipv4LoopbackFirst;

impl Resolver for Ipv4LoopbackFirst {
    fn resolve(
        &self,
        uri: &ureq::http::Uri,
        config: &ureq::config::Config,
        timeout: NextTimeout,
    ) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let mut addresses = DefaultResolver::default().resolve(uri, config, timeout)?;
        addresses.sort_by_key(|it| it.ip() == std::net::Ipv6Addr::LOCALHOST);
        Ok(addresses)
    }
}

/// Returns a client for HTTP or, with `is_secure`, for HTTPS with the certificates that this host trusts.
pub fn system_agent(config: ureq::config::Config, is_secure: bool) -> Result<Agent, String> {
    let (connector, resolver) = (().chain(TcpConnector::default()), Ipv4LoopbackFirst);
    if !is_secure {
        return Ok(Agent::with_parts(config, connector, resolver));
    }
    Ok(Agent::with_parts(config, connector.chain(Tls::new(Trust::system()?)?), resolver))
}

fn untrusted(why: String) -> ureq::Error {
    ureq::Error::Other(Box::new(Untrusted(why)))
}

/// Describes a TLS error.
fn describe_error(error: &Error) -> String {
    match error {
        Error::General(ours) => ours.clone(),
        Error::InvalidCertificate(rustls::CertificateError::BadSignature) => {
            "the server does not have the key of its certificate: the connection may be intercepted".to_owned()
        }
        Error::InvalidMessage(_) => {
            "the server does not use TLS on this port: check that it is the HTTPS port".to_owned()
        }
        Error::PeerIncompatible(_)
        | Error::AlertReceived(
            AlertDescription::HandshakeFailure
            | AlertDescription::ProtocolVersion
            | AlertDescription::InsufficientSecurity,
        ) => format!(
            "the server supports only insecure encryption ({error}): update its firmware, or use agent = \
             \"fence_redfish\""
        ),
        other => format!("no secure connection: {other}"),
    }
}

/// TLS connection.
pub struct TlsTransport<In: Transport> {
    buffers: LazyBuffers,
    stream: StreamOwned<ClientConnection, TransportAdapter<In>>,
}

impl<In: Transport> fmt::Debug for TlsTransport<In> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TlsTransport")
    }
}

impl<In: Transport> Transport for TlsTransport<In> {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.buffers
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), ureq::Error> {
        self.stream.sock.set_timeout(timeout);
        self.stream.write_all(&self.buffers.output()[..amount])?;
        Ok(())
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, ureq::Error> {
        self.stream.sock.set_timeout(timeout);
        let read = self.stream.read(self.buffers.input_append_buf())?;
        self.buffers.input_appended(read);
        Ok(read > 0)
    }

    fn is_open(&mut self) -> bool {
        self.stream.sock.get_mut().is_open()
    }

    fn is_tls(&self) -> bool {
        true
    }
}
