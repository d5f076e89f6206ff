//! Rules that let only the peer's kernel reach DRBD. DRBD accepts connections from any address, and every local user
//! can see its secret in the arguments of `drbdsetup`.

use crate::Result;
use crate::program::run_with_input;
use std::net::SocketAddr;

/// Returns commands that delete the table of a volume, also if it is missing.
fn deletion(number: u8) -> String {
    format!("add table inet paceline_v{number}\ndelete table inet paceline_v{number}\n")
}

/// Protects the addresses of this node and of the peer. `interface` is that of the tunnel, if there is one.
pub(crate) fn protect(number: u8, [own, other]: [SocketAddr; 2], interface: Option<&str>) -> Result {
    let (family, port, own, other) = (if own.is_ipv4() { "ip" } else { "ip6" }, own.port(), own.ip(), other.ip());
    let stranger = interface.map_or(format!("{family} saddr != {other}"), |it| format!("iifname != \"{it}\""));
    let chains = [
        ("input", format!("{family} daddr {own} tcp dport {port} {stranger}")),
        // Sockets of the kernel have no user.
        ("output", format!("{family} daddr {{ {own}, {other} }} tcp dport {port} meta skuid > 0")),
        ("forward", format!("{family} daddr {other} tcp dport {port}")),
    ];
    let chains =
        chains.map(|(hook, rule)| format!("chain {hook} {{ type filter hook {hook} priority 0; {rule} drop; }}\n"));
    let rules = format!("{}table inet paceline_v{number} {{\n{}}}\n", deletion(number), chains.concat());
    run_with_input(&["nft", "--file", "-"], &rules).map(drop)
}

pub(crate) fn remove(number: u8) {
    // The rules do no harm.
    let _ = run_with_input(&["nft", "--file", "-"], &deletion(number));
}
