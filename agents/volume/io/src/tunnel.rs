//! WireGuard interface that encrypts the traffic of one volume. Each start of the agent has a new key, which is never
//! on a disk. The cluster distributes the public keys.

use crate::Result;
use crate::program::{run, run_with_input};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;

/// Key pair of this node.
pub(crate) struct Keys {
    private: String,
    pub(crate) public: String,
}

impl Keys {
    pub(crate) fn generate() -> Result<Keys> {
        let private = run(&["wg", "genkey"])?;
        Ok(Keys { public: run_with_input(&["wg", "pubkey"], &private)?, private })
    }
}

pub(crate) fn interface(number: u8) -> String {
    format!("paceline-v{number}")
}

/// Returns the addresses in the tunnel of this node and of its peer. `slot` is its position among the holders.
pub(crate) fn inner_addresses(number: u8, slot: u8) -> [Ipv4Addr; 2] {
    [slot, 1 - slot].map(|it| Ipv4Addr::new(169, 254, 77, 2 * number + it + 2))
}

/// Creates the tunnel to a peer, in place of any earlier one. Both use the port of `endpoint`.
pub(crate) fn open(number: u8, slot: u8, keys: &Keys, peer_key: &str, endpoint: SocketAddr) -> Result {
    let (name, [own, other], port) = (interface(number), inner_addresses(number, slot), endpoint.port());
    close(number)?;
    let commands =
        format!("link add {name} type wireguard\naddress add {own} peer {other} dev {name}\nlink set {name} up\n");
    run_with_input(&["ip", "-batch", "-"], &commands)?;
    let (private, peer_key) = (&keys.private, peer_key.lines().next().unwrap_or_default());
    let settings = format!(
        "[Interface]\nPrivateKey={private}\nListenPort={port}\n\
         [Peer]\nPublicKey={peer_key}\nEndpoint={endpoint}\nAllowedIPs={other}/32\n"
    );
    run_with_input(&["wg", "setconf", &name, "/dev/stdin"], &settings).map(drop)
}

pub(crate) fn close(number: u8) -> Result {
    let name = interface(number);
    if Path::new("/sys/class/net").join(&name).exists() {
        run(&["ip", "link", "delete", &name]).map(drop)
    } else {
        Ok(())
    }
}
