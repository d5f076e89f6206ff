//! Control socket of the service, for status requests and for reloading the clusters. A request is one word. The reply
//! is JSON, or a line that begins with `error: `.

use crate::service::ArbiterService;
use anyhow::{Context, Result, bail};
use arbiter::{KnownNodeStatus, VoteGrant};
use config::NodeId;
use serde::Serialize;
use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{UnixListener, UnixStream};
use tokio::time::timeout;

/// Timeout for a request on the control socket and its reply.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum length of a request in bytes.
const MAX_REQUEST: u64 = 64;

/// Status of the arbiter's service.
#[derive(Clone, Debug, Serialize)]
pub struct ArbiterStatus {
    /// Version of `paceline-arbiter`.
    pub version: String,
    /// Address that the service listens on.
    pub listening: String,
    /// Fingerprint of the arbiter's certificate.
    pub fingerprint: String,
    /// Number of open connections to nodes.
    pub connections: usize,
    /// Number of connections refused since the service was started, except those above a limit.
    pub refused: u64,
    /// Status of each cluster, by name.
    pub clusters: BTreeMap<String, ClusterStatus>,
}

/// Status of one cluster that the arbiter serves.
#[derive(Clone, Debug, Serialize)]
pub struct ClusterStatus {
    /// Last grant of the arbiter's votes, if any.
    pub grant: Option<VoteGrant>,
    /// Number of revoked certificates of the cluster's nodes.
    pub revoked: usize,
    /// State of every node that the arbiter knows in this cluster.
    pub nodes: BTreeMap<NodeId, KnownNodeStatus>,
    /// Addresses of the connected nodes.
    pub addresses: BTreeMap<NodeId, String>,
    /// Error that prevents grants of the arbiter's votes, if any.
    pub trouble: Option<String>,
}

/// Listens on `path`, for the owner only. Replaces the socket that a failed process left behind.
pub(crate) fn bind_socket(path: &Path) -> Result<UnixListener> {
    let shown = path.display();
    if let Some(directory) = path.parent() {
        std::fs::create_dir_all(directory).with_context(|| format!("cannot create {}", directory.display()))?;
    }
    if std::os::unix::net::UnixStream::connect(path).is_ok() {
        bail!("another paceline-arbiter uses {shown}; stop it, or set other paths with --socket and --state");
    }
    membership_io::ignore_missing(std::fs::remove_file(path))
        .with_context(|| format!("cannot replace the old socket {shown}"))?;
    let listener = UnixListener::bind(path).with_context(|| format!("cannot listen on {shown}"))?;
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o600))
        .with_context(|| format!("cannot restrict {shown} to its owner"))?;
    Ok(listener)
}

/// Serves the clients of the control socket, one after the other.
pub(crate) async fn serve_clients(listener: UnixListener, service: Arc<ArbiterService>) {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => {
                // A client that disconnects or does not read gets no reply.
                let _ = timeout(REQUEST_TIMEOUT, handle_request(stream, &service)).await;
            }
            Err(error) => {
                tracing::warn!("cannot accept a connection on the control socket: {error}");
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
    }
}

async fn handle_request(mut stream: UnixStream, service: &ArbiterService) -> std::io::Result<()> {
    let mut word = String::new();
    BufReader::new((&mut stream).take(MAX_REQUEST)).read_line(&mut word).await?;
    let answer = match word.trim() {
        "status" => serde_json::to_string(&service.status().await).unwrap_or_else(|error| format!("error: {error}")),
        "reload" => match service.reload_clusters().await {
            Ok(()) => "{}".to_owned(),
            Err(error) => format!("error: {error}"),
        },
        other => format!("error: unknown request {other:?}, expected `status` or `reload`"),
    };
    stream.write_all(answer.as_bytes()).await
}

/// Sends a request to the service that listens on `path`. Returns `None` if there is no service.
///
/// # Errors
/// Fails if the service does not reply, or replies with an error or without valid JSON.
pub fn send_request(path: &Path, word: &str) -> Result<Option<serde_json::Value>> {
    use std::io::ErrorKind::{ConnectionRefused, NotFound};
    let shown = path.display();
    let mut stream = match std::os::unix::net::UnixStream::connect(path) {
        Ok(stream) => stream,
        Err(error) if matches!(error.kind(), NotFound | ConnectionRefused) => return Ok(None),
        Err(error) => return Err(error).with_context(|| format!("cannot connect to the service at {shown}")),
    };
    stream
        .set_read_timeout(Some(REQUEST_TIMEOUT))
        .with_context(|| format!("cannot connect to the service at {shown}"))?;
    let mut answer = String::new();
    stream
        .write_all(format!("{word}\n").as_bytes())
        .and_then(|()| stream.read_to_string(&mut answer))
        .with_context(|| format!("no reply from the service at {shown}"))?;
    if let Some(reason) = answer.strip_prefix("error: ") {
        bail!("request refused by the service at {shown}: {reason}");
    }
    serde_json::from_str(&answer).with_context(|| format!("invalid reply from the service at {shown}")).map(Some)
}
