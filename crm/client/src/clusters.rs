//! Clusters of which this host is no member. A file of the user names their hosts, and ssh connects to one of them.

use super::connection::Connection;
use crate::failure::Failure;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::process::{Child, Command};

/// Example for messages.
const EXAMPLE: &str = "for example: shop = [\"alpha.example.com\", \"root@beta.example.com\"]";

/// Hosts of each cluster. The first one that replies is used.
#[derive(Deserialize)]
struct Clusters {
    clusters: BTreeMap<String, Vec<String>>,
}

/// Returns the path of the file with the clusters.
fn file() -> PathBuf {
    let directory = std::env::var_os("XDG_CONFIG_HOME").filter(|path| !path.is_empty()).map(PathBuf::from);
    let home = || PathBuf::from(std::env::var_os("HOME").unwrap_or_default()).join(".config");
    directory.unwrap_or_else(home).join("paceline/clusters.toml")
}

/// Returns the hosts of a cluster.
pub(super) fn hosts(name: &str) -> Result<Vec<String>, Failure> {
    let path = file();
    let failed = |cause: String| {
        let failure = Failure::refused(format!("cannot find the hosts of the cluster {name} in {}", path.display()));
        failure.because(cause).hint(format!("add the cluster to [clusters] in this file, {EXAMPLE}"))
    };
    let text = std::fs::read_to_string(&path).map_err(|error| failed(error.to_string()))?;
    let mut known: Clusters = toml::from_str(&text).map_err(|error| failed(error.to_string()))?;
    let hosts = known.clusters.remove(name).filter(|hosts| !hosts.is_empty());
    hosts.ok_or_else(|| {
        let names: Vec<String> = known.clusters.into_keys().collect();
        failed(format!("the file has these clusters: {}", names.join(", ")))
    })
}

/// Process of `ssh`, which is killed when this is dropped. It would not notice that if its host hangs.
pub(super) struct Tunnel(Child);

impl Drop for Tunnel {
    fn drop(&mut self) {
        // Its exit status adds nothing to what it printed.
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Connects to the daemon of a host, as the user with whom ssh logs in there.
pub(super) fn connect(host: &str) -> io::Result<(Connection, Tunnel)> {
    let (stream, remote) = UnixStream::pair()?;
    let mut command = Command::new("ssh");
    command.args(["-o", "ConnectTimeout=5", "-o", "ServerAliveInterval=5", "-T", "--", host, "paceline", "api"]);
    let tunnel = Tunnel(command.stdin(OwnedFd::from(remote.try_clone()?)).stdout(OwnedFd::from(remote)).spawn()?);
    Ok((Connection::new(stream)?, tunnel))
}
