//! corosync under test: the packaged version with encrypted links, driven by a small client of its library.

use super::System;
use super::member::Member;
use crate::workspace::root;
use anyhow::{Context, Result, bail};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use test_network::Network;

/// Longest message to send. The limit of corosync's library is 1 MiB less its headers.
const MAX_MESSAGE: u64 = 1_000_000;

pub struct Corosync {
    directory: PathBuf,
}

impl Corosync {
    /// Builds the client. The inner error is the reason why corosync cannot be measured on this host.
    pub fn find() -> Result<Result<Corosync, String>> {
        let missing: Vec<&str> =
            [("/usr/sbin/corosync", "corosync"), ("/usr/include/corosync/cpg.h", "libcpg-dev"), ("/usr/bin/cc", "gcc")]
                .into_iter()
                .filter(|(file, _)| !Path::new(file).exists())
                .map(|(_, package)| package)
                .collect();
        if !missing.is_empty() {
            return Ok(Err(format!("not installed: {} (apt-get install)", missing.join(", "))));
        }
        let directory = std::env::temp_dir().join(format!("paceline-bench-peer-{}", std::process::id()));
        fs::create_dir_all(&directory).with_context(|| format!("cannot create {}", directory.display()))?;
        let peer = Corosync { directory };
        let source = root().join("xtask/bench/peer/cpg_client.c");
        let built = Command::new("cc").args(["-O2", "-o"]).arg(peer.client_path()).arg(&source).arg("-lcpg").status();
        if !built.context("cannot run cc")?.success() {
            bail!("{} does not compile", source.display());
        }
        Ok(Ok(peer))
    }

    fn client_path(&self) -> PathBuf {
        self.directory.join("cpg_client")
    }

    /// Writes the configuration of the nodes, with a shared key. Returns its directory.
    fn write_configuration(&self, network: &Network) -> Result<PathBuf> {
        let etc = self.directory.join("etc");
        fs::create_dir_all(&etc).with_context(|| format!("cannot create {}", etc.display()))?;
        let mut key = vec![0; 256];
        std::io::Read::read_exact(&mut fs::File::open("/dev/urandom")?, &mut key)
            .context("cannot read /dev/urandom")?;
        fs::write(etc.join("authkey"), key)?;
        let nodes: String = (0..network.hosts.len())
            .map(|node| {
                let id = node + 1;
                format!(
                    "  node {{\n    nodeid: {id}\n    name: n{id}\n    ring0_addr: {}\n  }}\n",
                    network.address(&network.hosts[node], 0)
                )
            })
            .collect();
        let text = format!(
            "totem {{\n  version: 2\n  cluster_name: bench\n  transport: knet\n  crypto_cipher: aes256\n  \
             crypto_hash: sha256\n}}\nnodelist {{\n{nodes}}}\nquorum {{\n  provider: corosync_votequorum\n}}\n\
             logging {{\n  to_stderr: no\n  to_syslog: no\n  to_logfile: yes\n  logfile: /run/corosync.log\n}}\n"
        );
        fs::write(etc.join("corosync.conf"), text)?;
        Ok(etc)
    }
}

impl System for Corosync {
    fn name(&self) -> &'static str {
        "corosync"
    }

    fn start(&self, network: &Network) -> Result<Vec<Member>> {
        let etc = self.write_configuration(network)?;
        let mut members = Vec::new();
        for name in &network.hosts {
            // Each node has its own state and lock files.
            let script = format!(
                "mount --bind {} /etc/corosync && mount -t tmpfs none /var/lib/corosync && mount -t tmpfs none /run \
                 && exec corosync -f",
                etc.display()
            );
            let daemon = network
                .command(name, "sh")
                .args(["-c", &script])
                .stdin(Stdio::null())
                .stdout(Stdio::null())
                .spawn()
                .context("cannot start corosync")?;
            let client = self.client_path().display().to_string();
            members.push(Member::start(name, &mut network.command(name, &client), vec![daemon])?);
        }
        Ok(members)
    }

    fn supports_size(&self, size: u64) -> bool {
        size <= MAX_MESSAGE
    }
}

impl Drop for Corosync {
    fn drop(&mut self) {
        // If this fails, only temporary files remain.
        let _ = fs::remove_dir_all(&self.directory);
    }
}
