//! Units of systemd that the cluster no longer manages.

use client::{Failure, Output};
use config::{AgentRef, Config, Service};
use membership_io::durable;
use resource_agents::UnitGuards;
use resource_agents_io::{real_unit_name, update_guards};
use std::collections::BTreeSet;

/// Argument with which the package calls [`release_units`] before it is removed.
pub(crate) const RELEASE_COMMAND: &str = "release-units";

/// Deletes all guards of this host, and keeps their units from starting at boot.
pub(crate) fn release_units(output: &Output) -> Result<(), Failure> {
    update_guards(&UnitGuards::default(), durable::write_public, |change| output.line(&change))
        .map_err(|error| Failure::refused("cannot remove the guards of systemd units").because(error))
}

/// Prints a note about each unit that the nodes release because of a new configuration.
pub(crate) fn note_released_units(old: &Config, new: &Config, output: &Output) {
    let units = |config: &Config| {
        BTreeSet::from_iter(config.resources.values().filter_map(|agent| match agent {
            AgentRef::Service(Service::Unit(unit)) => Some(real_unit_name(unit)),
            _ => None,
        }))
    };
    for unit in units(old).difference(&units(new)) {
        output.note(&format!(
            "{unit} starts at boot on no node; to use it without the cluster: systemctl enable --now {unit}"
        ));
    }
}
