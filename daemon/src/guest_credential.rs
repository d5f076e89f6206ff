//! Credential of a guest: one file with its name, new keys and the addresses of the members. A member writes it before
//! each start of the guest's resource, and the daemon in the guest reads it. So the image needs nothing of the cluster.

use crate::Misconfigured;
use crate::local::LocalConfig;
use anyhow::{Context, Result};
use config::NodeId;
use membership_io::{Identity, KeyFiles};
use serde::{Deserialize, Serialize};
use std::fs::{self, DirBuilder};
use std::io::Write;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

/// Paths at which systemd offers the credential, in a virtual machine and in a container.
const FROM_SYSTEMD: [&str; 2] = ["/run/credentials/@system/paceline.guest", "/run/host/credentials/paceline.guest"];

/// Directory in the guest for the content of the credential. It is in memory, so no key remains on the disk.
const UNPACKED: &str = "/run/paceline/guest";

/// Content of the file.
#[derive(Serialize, Deserialize)]
struct GuestCredential {
    node: NodeId,
    keys: KeyFiles,
    /// Part of the cluster file that remote nodes need.
    file: String,
}

/// Writes the credentials of the guests that this member starts.
pub struct GuestCredentials {
    directory: PathBuf,
}

impl GuestCredentials {
    pub fn new(local: &LocalConfig) -> GuestCredentials {
        GuestCredentials { directory: local.control_socket.with_file_name("guests") }
    }

    /// Replaces the credential of a guest. `text` is the cluster file.
    pub fn write(&self, member: &Identity, guest: &NodeId, text: &str) -> Result<()> {
        let keys = member.issue_guest_keys(guest)?;
        let credential = GuestCredential { node: guest.clone(), keys, file: config::file_for_remote_nodes(text) };
        DirBuilder::new().recursive(true).mode(0o700).create(&self.directory)?;
        let beside = self.directory.join(format!(".{guest}.new"));
        let mut file = fs::OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&beside)?;
        file.write_all(&serde_json::to_vec(&credential)?)?;
        Ok(fs::rename(beside, self.directory.join(guest.as_str()))?)
    }
}

/// Returns the path of the local file. That is `config`, unless a credential is `given`, or `config` is missing and
/// systemd has a credential: the credential is then unpacked.
pub fn find_local_file(config: &Path, given: Option<&Path>) -> Result<PathBuf> {
    let from_systemd = || FROM_SYSTEMD.iter().map(Path::new).find(|path| !config.exists() && path.exists());
    let Some(path) = given.or_else(from_systemd) else { return Ok(config.to_owned()) };
    unpack(path).with_context(|| Misconfigured(format!("cannot use the credential {} of this guest", path.display())))
}

fn unpack(path: &Path) -> Result<PathBuf> {
    let GuestCredential { node, keys, file } = serde_json::from_slice(&fs::read(path)?)?;
    let directory = Path::new(UNPACKED);
    fs::create_dir_all(directory)?;
    // An earlier daemon of this boot may have renewed the keys.
    if !Identity::load(&directory.join("keys")).is_ok_and(|stored| keys.precede(&stored)) {
        keys.save(&directory.join("keys"))?;
    }
    fs::write(directory.join("cluster.toml"), file)?;
    let local = directory.join("local.toml");
    fs::write(&local, format!("node = \"{node}\"\nstate-directory = \"state\"\n"))?;
    Ok(local)
}
