//! Finds units that the cluster cannot manage as the cluster file names them.

use super::unit_name::{real_unit_name, unit_file};
use config::{AgentRef, ResourceId, Service};
use resource_agents::UnitProperties;
use std::collections::BTreeMap;

/// Returns the resources whose unit only starts others, or is that of another resource, each with a sentence for the
/// operator. `systemctl` runs that program, and returns its output.
pub fn wrong_units<'a>(
    agents: impl IntoIterator<Item = (&'a ResourceId, &'a AgentRef)>,
    systemctl: impl FnOnce(Vec<&str>) -> String,
) -> Vec<(ResourceId, String)> {
    let mut users: BTreeMap<String, Vec<&ResourceId>> = BTreeMap::new();
    for (resource, agent) in agents {
        if let AgentRef::Service(Service::Unit(unit)) = agent {
            users.entry(real_unit_name(unit)).or_default().push(resource);
        }
    }
    let show = UnitProperties::SHOW.into_iter().chain(users.keys().map(String::as_str));
    let shown = if users.is_empty() { String::new() } else { systemctl(show.collect()) };
    let mut found = Vec::new();
    for ((unit, users), properties) in users.iter().zip(UnitProperties::parse_all(&shown)) {
        let parts = properties.only_starts().and_then(|parts| {
            let parts = Vec::from_iter(parts.iter().map(|it| format!("\"{}\"", AgentRef::unit(it))));
            // Instances that do not start at boot are unknown to systemd.
            let template = unit.strip_suffix(".service").filter(|it| unit_file(&format!("{it}@.service")).is_some());
            (!parts.is_empty()).then(|| parts.join(" or ")).or(template.map(|it| format!("\"systemd:{it}@INSTANCE\"")))
        });
        let why = match (parts, &users[..]) {
            (Some(parts), [first, ..]) => format!(
                "{unit} only starts other units, which the cluster would neither monitor nor keep from running twice. \
                 As the agent of {first}, use {parts}"
            ),
            (_, [first, second, ..]) => {
                format!("{first} and {second} manage the same unit, {unit}. Remove one of them")
            }
            _ => continue,
        };
        found.extend(users.iter().map(|&resource| (resource.clone(), why.clone())));
    }
    found
}
