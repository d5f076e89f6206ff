//! Finds the program that configures a network interface. It may remove service addresses.

use config::ServiceAddress;
use std::fs;

/// Program that configures network interfaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NetworkManager {
    /// Name of the program.
    pub name: &'static str,
    /// Settings with which it removes fewer addresses.
    pub settings: &'static str,
    /// Directory with its state: one file for each interface, named after the index.
    directory: &'static str,
    /// Start of a line in the file of an interface that it configures.
    mark: &'static str,
}

const MANAGERS: [NetworkManager; 2] = [
    NetworkManager {
        name: "NetworkManager",
        settings: "ignore-carrier=* in [main] of NetworkManager.conf",
        directory: "/run/NetworkManager/devices",
        mark: "managed=true",
    },
    NetworkManager {
        name: "systemd-networkd",
        settings: "KeepConfiguration=static and IgnoreCarrierLoss=yes in its .network file",
        directory: "/run/systemd/netif/links",
        mark: "NETWORK_FILE=",
    },
];

impl NetworkManager {
    /// Returns the interface that this host would use for an address, and its manager, if it has a known one.
    #[must_use]
    pub fn of_address(address: &ServiceAddress) -> Option<(String, NetworkManager)> {
        let (interface, _) = super::interfaces::find_location(address).ok()?;
        let manages = |it: &NetworkManager| {
            let state = fs::read_to_string(format!("{}/{}", it.directory, interface.index)).unwrap_or_default();
            state.lines().any(|line| line.starts_with(it.mark))
        };
        MANAGERS.into_iter().find(manages).map(|it| (interface.name, it))
    }
}
