//! Fence devices that are lost together with the site or rack of their nodes.

use config::{Config, Confirm, Device, Level, NodeId};
use scheduler::loss::Loss;

/// Starts of the names of agents for clouds, whose interfaces work without the zone of a machine.
const CLOUD_AGENTS: [&str; 6] =
    ["fence_aliyun", "fence_aws", "fence_azure_arm", "fence_gce", "fence_ibm_", "fence_openstack"];

/// Returns `true` if a device confirms a fencing without anything at the site of the node. Boards, power strips and
/// hypervisors do not.
fn survives_site(device: &Device) -> bool {
    let is_cloud = CLOUD_AGENTS.iter().any(|it| device.agent.starts_with(it));
    device.enabled
        && (device.needs_watchdog()
            || device.uses_reservations()
            || is_cloud
            || device.agent == sandbox::fence::AGENT_NAME)
}

/// Returns an obstacle if the nodes of a lost site could not be fenced, so that nothing would fail over.
pub(super) fn find_lost_devices(config: &Config, loss: &Loss) -> Option<String> {
    let (name, value) = loss
        .domain
        .as_ref()
        .filter(|_| config.properties.fencing_enabled && loss.quorate && !loss.effects.is_empty())?;
    let survives = |level: &Level| {
        let mut devices = level.devices.iter().map(|it| survives_site(&config.devices[it]));
        if level.confirm == Confirm::All { devices.all(|it| it) } else { devices.any(|it| it) }
    };
    let is_exposed = |(node, levels): &(&NodeId, &Vec<Level>)| {
        loss.nodes.iter().any(|it| it == node.as_str()) && !levels.is_empty() && !levels.iter().any(survives)
    };
    let nodes = Vec::from_iter(config.levels.iter().filter(is_exposed).map(|(node, _)| node));
    nodes.first()?;
    Some(format!(
        "the fence devices of {} may fail with {name} {value}; nothing would then fail over until `paceline fencing \
         confirm`. Add a watchdog as their last level",
        api::join_names(nodes)
    ))
}
