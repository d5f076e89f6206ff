//! Converts fence devices, which are resources in Pacemaker, to devices of a cluster file. Constraints on them are
//! dropped, because every node can use every device. But a device that must avoid one node is the device of this node.

use crate::{plugin, secret};
use config::{Device, DeviceId, FencingSettings, Level, NodeId, WATCHDOG};
use scheduler::situation::{Configuration, FencingTarget, NodeKind, Resource, ResourceKind};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Moves the fence devices out of the resources and drops all constraints on them. Settings that are lost are added to
/// `left_out`.
pub(crate) fn extract_fencing(
    configuration: &mut Configuration,
    sbd_settings: &str,
    left_out: &mut Vec<String>,
) -> FencingSettings {
    let members = configuration.nodes.iter().filter(|node| node.kind == NodeKind::Member);
    let nodes: Vec<NodeId> = members.filter_map(|node| NodeId::new(&node.name).ok()).collect();
    let timeout = read_timeout(
        take_property(configuration, "fencing-timeout").as_deref(),
        "the property stonith-timeout",
        left_out,
    );
    let mut fencing = FencingSettings::default();
    let mut gone: BTreeSet<String> = BTreeSet::new();
    let templates = configuration.templates.clone();
    let (locations, levels) = (configuration.constraints.locations.clone(), configuration.fencing_levels.clone());
    let level_targets: Vec<Vec<NodeId>> =
        levels.iter().map(|it| target_nodes(configuration, &nodes, &it.target)).collect();
    let mut take = |resource: &Resource| {
        let Some(agent) = fence_agent(resource, &templates) else { return false };
        let in_levels = levels.iter().zip(&level_targets).filter(|(level, _)| level.devices.contains(&resource.id));
        let mut hints: BTreeSet<&NodeId> = in_levels.flat_map(|(_, targets)| targets).collect();
        let scores = || locations.iter().filter_map(|it| it.unconditional_score());
        let bans = || scores().filter(|(name, on)| *name == resource.id && on.score.value() < 0);
        let banned: Vec<&NodeId> = nodes.iter().filter(|node| bans().any(|(_, on)| node.as_str() == on.node)).collect();
        // Pacemaker calls a device only from nodes on which its resource may run.
        let is_usable = banned.len() < nodes.len();
        if hints.is_empty() {
            hints.extend(banned);
        }
        let hints: Vec<NodeId> = hints.into_iter().cloned().collect();
        match convert_device(resource, &templates, agent, (&nodes, &hints), timeout, sbd_settings, left_out) {
            // A node has only one watchdog, even if the CIB has several devices for it.
            Ok(device) if device.agent == WATCHDOG && has_watchdog(&fencing) => {
                left_out.push(format!("the fence device {}: check `nodes` of the other watchdog device", device.name));
            }
            Ok(device) => {
                left_out.extend(
                    (!is_usable).then(|| format!("the bans of {} from all nodes: it is disabled", device.name)),
                );
                fencing.devices.push(Device { enabled: device.enabled && is_usable, ..device });
            }
            Err(why) => left_out.push(format!("the fence device {}: {why}", resource.id)),
        }
        gone.insert(resource.id.clone());
        true
    };
    let mut wholes = Vec::new();
    configuration.resources.retain_mut(|top| !extract_devices(top, &mut take, &mut wholes));
    gone.extend(wholes);
    configuration.templates.retain(|template| fence_agent(template, &[]).is_none());
    crate::references::remove_references(configuration, &gone);
    convert_levels(configuration, &nodes, &mut fencing, left_out);
    add_watchdog(configuration, &nodes, &mut fencing, left_out);
    fencing
}

/// Removes fence devices from a resource. Returns `true` if nothing remains. Adds emptied groups and clones to
/// `wholes`.
fn extract_devices(
    resource: &mut Resource,
    take: &mut impl FnMut(&Resource) -> bool,
    wholes: &mut Vec<String>,
) -> bool {
    let gone = match &mut resource.kind {
        ResourceKind::Primitive(_) => return take(resource),
        ResourceKind::Group(members) => {
            members.retain_mut(|member| !extract_devices(member, take, wholes));
            members.is_empty()
        }
        ResourceKind::Clone(child) => extract_devices(child, take, wholes),
    };
    if gone {
        wholes.push(resource.id.clone());
    }
    gone
}

fn has_watchdog(fencing: &FencingSettings) -> bool {
    fencing.devices.iter().any(|device| device.agent == WATCHDOG)
}

/// Removes a property that only Pacemaker has from the merged sets, and returns its value.
fn take_property(configuration: &mut Configuration, name: &str) -> Option<String> {
    let values = &mut configuration.properties.first_mut()?.values.others;
    values.extract_if(.., |it| it.name == name).next()?.value
}

/// Returns a timeout of fencing. For an invalid one, Pacemaker uses its default.
pub(crate) fn read_timeout(text: Option<&str>, of: &str, left_out: &mut Vec<String>) -> Option<Duration> {
    let text = text?;
    let timeout = config::pacemaker_value::parse_interval(text);
    if timeout.is_none() {
        left_out.push(format!("{of} = {text:?}, which is no time: Pacemaker uses its default, as the file does"));
    }
    timeout
}

/// Returns `true` if Pacemaker has recorded that all nodes have a watchdog.
pub(crate) fn has_watchdogs(configuration: &Configuration) -> bool {
    let mut values = configuration.properties.iter().filter_map(|set| set.values.other("have-watchdog"));
    values.any(|it| config::pacemaker_value::parse_boolean(it) == Some(true))
}

/// Adds a watchdog device if the cluster options enable watchdog fencing and there is no device for it.
fn add_watchdog(
    configuration: &mut Configuration,
    nodes: &[NodeId],
    fencing: &mut FencingSettings,
    left_out: &mut Vec<String>,
) {
    let waits = take_property(configuration, "fencing-watchdog-timeout").is_some_and(|timeout| timeout != "0");
    let disks = fencing.devices.iter().find(|device| device.agent == config::SBD);
    left_out.extend(waits.then(|| match disks {
        Some(device) => format!("stonith-watchdog-timeout: nodes are fenced through the disks of {}", device.name),
        None => "the time in stonith-watchdog-timeout: a watchdog device has its own".to_owned(),
    }));
    if !has_watchdogs(configuration) || !waits || has_watchdog(fencing) || disks.is_some() {
        return;
    }
    match (DeviceId::new(WATCHDOG), plugin::check_watchdogs(nodes.len())) {
        (Ok(name), Ok(())) if fencing.devices.iter().all(|device| device.name != name) => {
            let plugs = nodes.iter().map(|node| (node.clone(), node.to_string())).collect();
            fencing.devices.push(Device { plugs, ..Device::new(name, WATCHDOG) });
        }
        (_, Err(why)) => left_out.push(format!("the watchdog (sbd): {why}")),
        _ => {}
    }
}

/// Returns the fence agent of a resource, or `None` if the resource is not a fence device.
fn fence_agent(resource: &Resource, templates: &[Resource]) -> Option<String> {
    match &resource.kind {
        ResourceKind::Primitive(Some(agent)) => agent.is_fencing().then(|| agent.provider_and_name().1.to_owned()),
        ResourceKind::Primitive(None) => {
            let template = templates.iter().find(|template| Some(&template.id) == resource.template.as_ref())?;
            fence_agent(template, &[])
        }
        _ => None,
    }
}

fn convert_device(
    resource: &Resource,
    templates: &[Resource],
    agent: String,
    (nodes, hints): (&[NodeId], &[NodeId]),
    usual: Option<Duration>,
    sbd_settings: &str,
    left_out: &mut Vec<String>,
) -> Result<Device, String> {
    let name = DeviceId::new(&resource.id).map_err(|error| format!("invalid name: {error}"))?;
    let template = templates.iter().find(|template| Some(&template.id) == resource.template.as_ref());
    let sets = template.into_iter().chain([resource]).flat_map(|it| it.params.iter().rev());
    let mut params: BTreeMap<String, String> = BTreeMap::new();
    for value in sets.flat_map(|set| set.values.iter().rev()) {
        if let Some(text) = &value.value {
            params.insert(value.name.clone(), text.clone());
        }
    }
    secret::replace_placeholders(&resource.id, params.iter_mut().map(|(name, text)| (name.as_str(), text)), left_out);
    if let Some(disks) = plugin::add_disks(&agent, &mut params, sbd_settings) {
        left_out.push(format!("the disks of {name}, which the CIB lacks: the file has those of this host ({disks})"));
    }
    let (earlier, names) = (agent, Vec::from_iter(params.keys().cloned()));
    let agent = plugin::replace_plugin(&earlier, &mut params, nodes.len())?;
    if agent != earlier {
        let lost = String::from_iter(names.iter().filter(|it| !params.contains_key(*it)).map(|it| format!(", {it}")));
        left_out.push(format!("{earlier}{lost} of the fence device {name}: replaced by {agent}; check `params`"));
    }
    let says_time = ["pcmk_reboot_timeout", "pcmk_off_timeout"].iter().any(|name| params.contains_key(*name));
    let mut device = crate::device::create_device(name, &agent, params, (nodes, hints), left_out);
    // If this device were used to fence another node, it would switch off the wrong host and report success.
    if device.plugs.is_empty() {
        return Err("the CIB does not show which node of this file it fences; create it with: paceline \
                    fencing create NAME AGENT nodes=NODE"
            .to_owned());
    }
    device.enabled = !resource.meta.iter().any(|set| set.values.target_role == Some(config::Role::Stopped));
    device.timeout = usual.filter(|_| !says_time).unwrap_or(device.timeout);
    Ok(device)
}

/// Writes the keys that `fence_scsi` has derived from the order of the nodes in Corosync, which is usually that of
/// their ids. `name` is that of the cluster, if the CIB has none.
pub(crate) fn keep_keys(configuration: &Configuration, name: &str, devices: &mut [Device]) {
    let name = configuration.properties.iter().find_map(|set| set.values.cluster_name.as_deref()).unwrap_or(name);
    let mut members = Vec::from_iter(configuration.nodes.iter().filter(|node| node.kind == NodeKind::Member));
    members.sort_by_key(|node| node.id.parse::<u32>().ok());
    let uses_positions = |it: &&mut Device| {
        it.agent == config::FENCE_SCSI
            && it.parameter(&["key"]).is_none()
            && it.parameter(&["key_value"]) != Some("hash")
    };
    for device in devices.iter_mut().filter(uses_positions).filter(|it| it.plug_parameter.is_none()) {
        for (node, plug) in &mut device.plugs {
            let position = members.iter().position(|it| it.name == node.as_str());
            *plug = position.map_or(plug.clone(), |position| config::corosync_key(name, position));
        }
    }
}

/// Converts fencing levels. Those for single nodes move to `fencing`; those for a pattern or an attribute stay.
fn convert_levels(
    configuration: &mut Configuration,
    nodes: &[NodeId],
    fencing: &mut FencingSettings,
    left_out: &mut Vec<String>,
) {
    let mut all = std::mem::take(&mut configuration.fencing_levels);
    all.sort_by_key(|level| level.index);
    for level in all {
        let devices: Vec<DeviceId> = level.devices.iter().filter_map(|name| DeviceId::new(name).ok()).collect();
        let known = devices.iter().all(|name| fencing.devices.iter().any(|device| device.name == *name));
        let targets = target_nodes(configuration, nodes, &level.target);
        if targets.is_empty() || !known || devices.is_empty() {
            left_out.push(format!("the fencing level {}: unknown node or device; check `fencing` of nodes", level.id));
            continue;
        }
        for node in &targets {
            for device in fencing.devices.iter_mut().filter(|device| devices.contains(&device.name)) {
                device.plugs.entry(node.clone()).or_insert_with(|| node.to_string());
            }
        }
        if !matches!(level.target, FencingTarget::Node(_)) {
            configuration.fencing_levels.push(level);
            continue;
        }
        for node in targets {
            let level = Level { node: node.clone(), devices: devices.clone(), confirm: level.confirm };
            fencing.levels.entry(node).or_default().push(level);
        }
    }
}

/// Returns the nodes that a level applies to, using the node attributes in the configuration.
fn target_nodes(configuration: &Configuration, nodes: &[NodeId], target: &FencingTarget) -> Vec<NodeId> {
    let Ok(test) = target.matcher() else { return Vec::new() };
    let is_meant = |node: &&NodeId| {
        let written = configuration.nodes.iter().find(|it| it.name == node.as_str());
        let values = written.into_iter().flat_map(|it| &it.attributes).flat_map(|set| &set.values);
        let attributes = values.filter_map(|it| Some((it.name.clone(), it.value.clone()?))).collect();
        test(node.as_str(), &attributes)
    };
    nodes.iter().filter(is_meant).cloned().collect()
}
