//! Converts the `pcmk_*` parameters of a fence device, which Pacemaker reads itself, to options of a cluster file.

use crate::fencing::read_timeout;
use config::{ActionOptions, Device, DeviceAction, DeviceId, MAX_CALLS, NodeId};
use std::collections::BTreeMap;
use std::time::Duration;

/// Prefix of these parameters. All others are passed to the agent.
const PCMK_PREFIX: &str = "pcmk_";

/// Options of Pacemaker that old configurations have among the parameters of the agent.
const MISPLACED_OPTIONS: [&str; 3] = ["priority", "stonith-timeout", "timeout"];

/// Agents with a parameter `timeout` of their own.
const HAS_TIMEOUT: [&str; 2] = ["fence_virt", "fence_xvm"];

/// Agents that use a plug for a chassis, and ignore it for the board of one host.
const MAY_IGNORE_PLUG: [&str; 2] = ["fence_drac", "fence_drac5"];

/// Number of attempts that Pacemaker makes by default.
const DEFAULT_ATTEMPTS: u32 = 2;

/// Creates a fence device for those of `nodes` that it covers. `hints` are the nodes that have it in a level, or
/// that it must avoid. Parameters that are lost are added to `left_out`.
pub(crate) fn create_device(
    name: DeviceId,
    agent: &str,
    mut params: BTreeMap<String, String>,
    (nodes, hints): (&[NodeId], &[NodeId]),
    left_out: &mut Vec<String>,
) -> Device {
    let mut take = |name: &str| params.remove(&format!("{PCMK_PREFIX}{name}"));
    let (map, list, check) = (take("host_map"), take("host_list"), take("host_check"));
    let argument = take("host_argument").filter(|name| !matches!(name.as_str(), "plug" | "port"));
    let (base, most) = (take("delay_base"), take("delay_max"));
    let limit = take("action_limit").and_then(|text| text.trim().parse::<i64>().ok());
    let length = |text: Option<String>| text.as_deref().and_then(config::pacemaker_value::parse_interval);
    let mut device = Device { plug_parameter: argument, ..Device::new(name, agent) };
    let mut refused = Vec::new();
    for action in DeviceAction::ALL {
        let options = ActionOptions {
            call: take(&format!("{action}_action")).filter(|call| call != action.as_str()),
            timeout: read_timeout(
                take(&format!("{action}_timeout")).as_deref(),
                &format!("{PCMK_PREFIX}{action}_timeout of the fence device {}", device.name),
                &mut refused,
            ),
            // The number in Pacemaker includes the first attempt.
            retries: take(&format!("{action}_retries"))
                .and_then(|text| text.trim().parse::<u32>().ok())
                .filter(|calls| *calls != DEFAULT_ATTEMPTS)
                .map_or(0, |calls| calls.saturating_sub(1).min(100)),
        };
        let (call, wrong) = match options.call {
            Some(call) if !action.accepts_call(&call) => (None, Some(call)),
            call => (call, None),
        };
        refused.extend(
            wrong.map(|call| format!("{PCMK_PREFIX}{action}_action={call} of the fence device {}", device.name)),
        );
        device.actions.insert(action, ActionOptions { call, ..options });
    }
    left_out.extend(refused);
    share_options(&mut device);

    let named = parse_plugs(map.as_deref(), list.as_deref());
    // Pacemaker ignores the case of node names here.
    let plug_of = |node: &NodeId| named.iter().find(|(name, _)| name.as_str().eq_ignore_ascii_case(node.as_str()));
    device.plugs = nodes.iter().filter_map(|node| Some((node.clone(), plug_of(node)?.1.clone()))).collect();
    if named.is_empty() {
        let has_fixed_host =
            MAY_IGNORE_PLUG.contains(&agent) || Device { params: params.clone(), ..device.clone() }.has_fixed_host();
        let targets = match (has_fixed_host, nodes, hints) {
            (true, [one], _) | (true, _, [one]) => std::slice::from_ref(one),
            (true, ..) => &[],
            (false, ..) => nodes,
        };
        if !has_fixed_host && check.as_deref() != Some("none") {
            left_out.push(format!(
                "the nodes of the fence device {}: Pacemaker requests them from the device; the file lists all nodes, \
                 check `nodes`",
                device.name
            ));
        }
        // A plug in the parameters is the name of a node in many clusters.
        let plug = ["plug", "port"].iter().find_map(|name| params.get(*name));
        let named = nodes.iter().find(|node| plug.is_some_and(|plug| plug.eq_ignore_ascii_case(node.as_str())));
        let targets = named.map_or(targets, std::slice::from_ref);
        device.plugs = targets.iter().map(|node| (node.clone(), node.to_string())).collect();
    }
    let by_node = base.as_deref().filter(|text| text.contains([':', '=']));
    for (node, delay) in by_node.into_iter().flat_map(parse_pairs) {
        let node = device.plugs.keys().find(|known| known.as_str() == node).cloned();
        device.node_delays.extend(node.zip(config::pacemaker_value::parse_interval(&delay)));
    }
    device.delay = length(base.filter(|text| !text.contains([':', '=']))).unwrap_or_default();
    device.random_delay = length(most).unwrap_or_default().saturating_sub(device.delay);
    device.call_limit = match limit {
        Some(limit) if limit < 0 => MAX_CALLS,
        Some(limit) => u32::try_from(limit).unwrap_or(MAX_CALLS).clamp(1, MAX_CALLS),
        None => 1,
    };
    let unread: Vec<&String> = params.keys().filter(|name| name.starts_with(PCMK_PREFIX)).collect();
    if !unread.is_empty() {
        let names = unread.into_iter().cloned().collect::<Vec<_>>().join(", ");
        left_out.push(format!("{names} of the fence device {}", device.name));
    }
    params.retain(|name, value| {
        let is_option =
            MISPLACED_OPTIONS.contains(&name.as_str()) && !(name == "timeout" && HAS_TIMEOUT.contains(&agent));
        if is_option {
            left_out.push(format!(
                "{name} = {value:?} of the fence device {}, which is no parameter of its agent",
                device.name
            ));
        }
        !is_option && !name.starts_with(PCMK_PREFIX)
    });
    device.params = params;
    device
}

/// Applies the options of `reboot` to `off` and `on` as well, because a reboot can consist of these two actions.
/// `status` gets the options of `monitor`, which Pacemaker calls instead.
fn share_options(device: &mut Device) {
    let timeout = |action: DeviceAction| device.actions.get(&action).and_then(|options| options.timeout);
    let longest = timeout(DeviceAction::Reboot).or(timeout(DeviceAction::Off));
    device.timeout = longest.unwrap_or(Duration::from_secs(60));
    let retries = device.retries_of(DeviceAction::Reboot);
    for action in [DeviceAction::Off, DeviceAction::On, DeviceAction::Reboot] {
        if let Some(options) = device.actions.get_mut(&action) {
            options.timeout = options.timeout.filter(|timeout| *timeout != device.timeout);
            options.retries = options.retries.max(retries);
        }
    }
    let monitor = device.actions.get(&DeviceAction::Monitor).cloned().unwrap_or_default();
    if let Some(status) = device.actions.get_mut(&DeviceAction::Status) {
        status.timeout = status.timeout.or(monitor.timeout);
        status.retries = status.retries.max(monitor.retries);
    }
    device.actions.retain(|_, options| *options != ActionOptions::default());
}

/// Returns the plug of each node.
fn parse_plugs(map: Option<&str>, list: Option<&str>) -> BTreeMap<NodeId, String> {
    let named = map.into_iter().flat_map(parse_pairs).filter_map(|(node, plug)| Some((NodeId::new(&node).ok()?, plug)));
    let mut plugs: BTreeMap<NodeId, String> = named.collect();
    let listed = list.into_iter().flat_map(|list| list.split([',', ' ', ';']));
    for node in listed.filter_map(|node| NodeId::new(node).ok()) {
        plugs.entry(node.clone()).or_insert_with(|| node.to_string());
    }
    plugs
}

/// Parses pairs such as `alpha:1;beta:2`, also with `=` and whitespace. A backslash escapes the next character.
fn parse_pairs(text: &str) -> Vec<(String, String)> {
    let mut pairs = vec![(String::new(), None::<String>)];
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        let (name, value) = pairs.last_mut().expect("there is always a last pair");
        match (character, value) {
            (';' | ' ' | '\t' | '\n', _) => pairs.push((String::new(), None)),
            (':' | '=', value @ None) => *value = Some(String::new()),
            ('\\', Some(value)) => value.extend(characters.next()),
            ('\\', None) => name.extend(characters.next()),
            (character, Some(value)) => value.push(character),
            (character, None) => name.push(character),
        }
    }
    pairs.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(params: &[(&str, &str)]) -> (Device, Vec<String>) {
        let nodes = ["alpha", "beta"].map(|name| NodeId::new(name).unwrap());
        let params = params.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        let mut left_out = Vec::new();
        let device = create_device(DeviceId::new("pdu").unwrap(), "fence_apc", params, (&nodes, &[]), &mut left_out);
        (device, left_out)
    }

    #[test]
    fn every_parameter_has_its_place() {
        let (device, left_out) = read(&[
            ("ip", "10.0.0.9"),
            ("pcmk_host_map", "alpha:1,2;beta:rack\\ 3;other:4"),
            ("pcmk_host_check", "static-list"),
            ("pcmk_host_argument", "outlet"),
            ("pcmk_delay_base", "alpha:5s;beta:0"),
            ("pcmk_delay_max", "3"),
            ("pcmk_action_limit", "-1"),
            ("pcmk_reboot_action", "off"),
            ("pcmk_reboot_timeout", "900"),
            ("pcmk_off_retries", "4"),
            ("pcmk_monitor_timeout", "120s"),
        ]);
        assert_eq!(left_out, [""; 0]);
        let [alpha, beta] = ["alpha", "beta"].map(|name| NodeId::new(name).unwrap());
        assert_eq!(device.plugs, [(alpha.clone(), "1,2".to_owned()), (beta.clone(), "rack 3".to_owned())].into());
        assert_eq!(device.plug_parameter.as_deref(), Some("outlet"));
        assert_eq!(device.node_delays, [(alpha, Duration::from_secs(5)), (beta, Duration::ZERO)].into());
        assert_eq!((device.random_delay, device.call_limit), (Duration::from_secs(3), MAX_CALLS));
        assert_eq!(device.agent_action(DeviceAction::Reboot), "off");
        assert_eq!(device.timeout_of(DeviceAction::Off), Duration::from_secs(900));
        assert_eq!(device.timeout_of(DeviceAction::Status), Duration::from_secs(120));
        assert_eq!((device.retries_of(DeviceAction::Off), device.retries_of(DeviceAction::Status)), (3, 0));
        assert_eq!(device.params.keys().collect::<Vec<_>>(), ["ip"]);
    }

    #[test]
    fn useless_and_unknown_settings_are_omitted_and_reported() {
        let (device, left_out) =
            read(&[("pcmk_host_list", "alpha beta"), ("pcmk_off_action", "status"), ("pcmk_new", "1")]);
        assert_eq!(device.agent_action(DeviceAction::Off), "off");
        assert_eq!(left_out, ["pcmk_off_action=status of the fence device pdu", "pcmk_new of the fence device pdu"]);
    }
}
