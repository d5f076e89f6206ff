//! `paceline-arbiter join`: follows the invitation of a cluster. Creates the key and starts the service if necessary.

use crate::{Registry, send_request};
use anyhow::{Context, Result, anyhow, bail, ensure};
use config::Address;
use membership_io::{InvitationText, JoinRequest};
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

/// Timeout for a started service to accept requests.
const START_TIMEOUT: Duration = Duration::from_secs(10);

/// Adds the inviting cluster, and returns its name. `address` is the one at which its nodes reach this host.
///
/// # Errors
/// Fails if the service does not run and cannot be started, or if the cluster does not accept this host.
pub fn join(
    registry: &Registry,
    socket: &Path,
    invitation: &InvitationText,
    address: Option<String>,
) -> Result<String> {
    address.as_deref().map(Address::parse).transpose().context("invalid address")?;
    let fingerprint = registry.fingerprint().or_else(|_| registry.init())?;
    let request = JoinRequest::Arbiter { address, port: start_service(socket)?.port(), fingerprint };
    let reply = invitation.join(&request)?.map_err(|why| anyhow!("the cluster refused this host: {why}"))?;
    registry.add_cluster(&reply.cluster, &reply.trust)?;
    send_request(socket, "reload")?;
    Ok(reply.cluster)
}

/// Starts the service unless it runs, and returns the address that it listens on.
fn start_service(socket: &Path) -> Result<SocketAddr> {
    if send_request(socket, "status")?.is_none() {
        let started = Command::new("systemctl").args(["enable", "--quiet", "--now", "paceline-arbiter"]).status();
        ensure!(started.is_ok_and(|it| it.success()), "cannot start the service; first run: paceline-arbiter serve");
        membership_io::durable::sync_enabled_units().context("cannot enable the service")?;
    }
    let began = Instant::now();
    while began.elapsed() < START_TIMEOUT {
        match send_request(socket, "status")? {
            Some(status) => return Ok(status["listening"].as_str().unwrap_or_default().parse()?),
            None => std::thread::sleep(Duration::from_millis(50)),
        }
    }
    bail!("the service does not reply on {}; see: journalctl -u paceline-arbiter", socket.display())
}
