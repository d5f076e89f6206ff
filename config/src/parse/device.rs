//! Parser of `[fencing.NAME]`.

use super::fields::Fields;
use crate::cluster::Cluster;
use crate::device::{ActionOptions, Device, DeviceAction, MAX_CALLS, SBD, WATCHDOG};
use crate::duration::parse_duration;
use crate::id::{DeviceId, NodeId};
use crate::nearest::nearest_name;
use crate::node::Node;
use crate::option::{FENCING, FENCING_ACTION, MAX_DELAY};
use crate::position::{ConfigPart, Positions};
use crate::report::Report;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Names after `fence_` of the agents that pass passwords to a program as arguments, each with the alternative.
const REVEALING_AGENTS: [(&str, &str); 2] = [
    ("ipmilan ipmilanplus idrac imm ilo3 ilo4 ilo5", "use agent = \"ipmi\""),
    (
        "apc_snmp cisco_mds eaton_snmp emerson ibmblade ifmib intelmodular ipdu lindypdu tripplite_snmp vmware",
        "use an agent that logs in with SSH or HTTPS",
    ),
];

/// Minimum watchdog timeout assumed here: nodes replace short timeouts by longer ones, depending on `token`.
const MIN_WATCHDOG_TIMEOUT: Duration = Duration::from_secs(60);

/// Largest expected `msgwait` of an SBD disk. The actual value is stored on the disk.
const MAX_MSGWAIT: Duration = Duration::from_secs(600);

/// Reads all devices. Returns them and their names in the order of the file.
pub(super) fn read(
    file: &Fields<'_>,
    nodes: &BTreeMap<NodeId, Node>,
    cluster: &Cluster,
    spots: &mut Positions,
    report: &mut Report<'_>,
) -> (BTreeMap<DeviceId, Device>, Vec<DeviceId>) {
    let mut devices = BTreeMap::new();
    let mut order = Vec::new();
    for (name, table) in file.named_tables("fencing") {
        let id = super::parse_name(name, "fence device", DeviceId::new, report);
        let fields = Fields::read(&FENCING, name.value, name.span.clone(), table, report);
        let Some(id) = id.map(|id| id.value) else { continue };
        spots.set(ConfigPart::Device(id.clone()), name.span.clone());
        let plugs = read_plugs(&id, &fields, nodes, spots, report);
        let device = Device {
            params: super::to_map(fields.pairs("params")),
            node_delays: read_node_delays(&fields, &plugs, report),
            plugs,
            plug_parameter: fields.text("plug-parameter").map(|name| name.value.to_owned()),
            timeout: fields.duration("timeout"),
            delay: fields.duration("delay"),
            random_delay: fields.duration("random-delay"),
            enabled: fields.bool("enabled"),
            accepts_lock_out_only: fields.bool(crate::ACCEPT_LOCK_OUT_ONLY),
            accepts_visible_secrets: fields.bool(crate::ACCEPT_VISIBLE_SECRETS),
            call_limit: fields.integer("call-limit"),
            actions: read_actions(&fields, report),
            ..Device::new(id.clone(), &read_agent(&fields, report))
        };
        let mut device = raise_timeouts(device, cluster.token);
        device.assign_keys(&cluster.name);
        let keys = BTreeSet::from_iter(device.plugs.values().filter(|key| !key.is_empty()));
        if device.uses_reservations() && keys.len() < device.plugs.len() {
            let message = format!("each node of {} needs a key of its own, other than 0", fields.subject);
            let hint = "write hexadecimal keys: nodes = { alpha = \"1\", beta = \"2\" }".to_owned();
            report.reject_new(fields.span_of("nodes"), message, Some(hint));
        }
        check_visible_secrets(&device, &fields, report);
        check_line_breaks(&fields, report);
        check_self_reset(&device, &fields, report);
        order.push(id.clone());
        devices.insert(id, device);
    }
    (devices, order)
}

fn check_visible_secrets(device: &Device, fields: &Fields<'_>, report: &mut Report<'_>) {
    let is_agent = |name| device.agent.strip_prefix("fence_") == Some(name);
    let Some((_, instead)) = REVEALING_AGENTS.iter().find(|it| it.0.split(' ').any(is_agent)) else { return };
    if !device.accepts_visible_secrets && device.params.values().any(|it| crate::SecretSource::is_reference(it)) {
        let message = format!("{} shows its secret to all users in the process list", device.agent);
        let hint = format!("{instead}; or accept the risk: {} = true", crate::ACCEPT_VISIBLE_SECRETS);
        report.reject_new(fields.span_of("agent"), message, Some(hint));
    }
}

/// Raises the timeouts and the call limit of a device whose nodes reset themselves: its agent waits until they have
/// done so, possibly for many nodes at once.
fn raise_timeouts(mut device: Device, token: Duration) -> Device {
    if !device.needs_watchdog() {
        return device;
    }
    let timeout = device.watchdog_timeout().unwrap_or_default().max(MIN_WATCHDOG_TIMEOUT).max(token * 5);
    let own = if device.agent == SBD { MAX_MSGWAIT } else { Duration::ZERO };
    let wait = (timeout * 2 + Duration::from_secs(10)).max(own);
    device.timeout = device.timeout.max(wait);
    for action in [DeviceAction::Off, DeviceAction::Reboot] {
        if let Some(written) = device.actions.get_mut(&action).and_then(|options| options.timeout.as_mut()) {
            *written = (*written).max(wait);
        }
    }
    device.call_limit = MAX_CALLS;
    device
}

/// Reports invalid parameters of a device whose nodes reset themselves.
fn check_self_reset(device: &Device, fields: &Fields<'_>, report: &mut Report<'_>) {
    let mut refuse = |name: &str, must: &str| {
        let written = fields.pairs("params").iter().find(|(key, _)| key.value == name);
        let span = written.map_or_else(|| fields.span.clone(), |(_, value)| value.span.clone());
        report.error(span, format!("`{name}` in `params` of {} {must}", fields.subject), None);
    };
    if device.needs_watchdog()
        && let Err(must) = device.watchdog_timeout()
    {
        refuse("timeout", must);
    }
    if device.agent == SBD
        && let Err(must) = device.disks()
    {
        refuse("devices", must);
    }
}

fn read_agent(fields: &Fields<'_>, report: &mut Report<'_>) -> String {
    let Some(agent) = fields.text("agent") else {
        return String::new();
    };
    let text = agent.value;
    if let Some(bare) = text.strip_prefix("stonith:") {
        let bare = if bare.starts_with("fence_") { bare } else { "ipmi" };
        let message = format!("{text:?} is Pacemaker syntax");
        report.error(agent.span, message, Some(format!("use the fence agent \"{bare}\"")));
    } else if text == "fence_watchdog" {
        let hint = format!("use \"{WATCHDOG}\": see docs/fencing.md");
        report.error(agent.span, format!("{text:?} works only in Pacemaker"), Some(hint));
    } else if text == "fence_sbd" {
        let message = format!("{text:?} relies on a watchdog that the cluster cannot check");
        report.reject_new(agent.span, message, Some(format!("use \"{SBD}\": see docs/fencing/sbd.md")));
    } else if text.starts_with("ocf:") || text.starts_with("systemd:") {
        let hint = "a fence agent is a program such as \"fence_ipmilan\"".to_owned();
        report.error(agent.span, format!("{text:?} is a resource agent, not a fence agent"), Some(hint));
    } else if !text.starts_with(|c: char| c.is_ascii_alphanumeric())
        || !text.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.'))
    {
        let hint = "write the name of a program such as \"fence_ipmilan\", without a path".to_owned();
        report.error(agent.span, format!("{text:?} is not a valid name of a fence agent"), Some(hint));
    }
    text.to_owned()
}

fn read_plugs(
    id: &DeviceId,
    fields: &Fields<'_>,
    nodes: &BTreeMap<NodeId, Node>,
    spots: &mut Positions,
    report: &mut Report<'_>,
) -> BTreeMap<NodeId, String> {
    if fields.text("nodes").is_some() {
        // `nodes = "all"`
        let nodes = nodes.values().filter(|node| node.needs_fence_device());
        return nodes.map(|node| (node.name.clone(), node.name.to_string())).collect();
    }
    let mut plugs = BTreeMap::new();
    for (node, plug) in fields.pairs("nodes") {
        let Some(node) = super::parse_name(node, "node", NodeId::new, report) else { continue };
        spots.set(ConfigPart::Covered(id.clone(), node.value.clone()), node.span.clone());
        if plugs.insert(node.value.clone(), plug.value.clone()).is_some() {
            let message = format!("{} lists the node `{}` twice", fields.subject, node.value);
            report.error(node.span, message, None);
        }
    }
    plugs
}

/// Reports line breaks. Fence agents read one parameter per line, so the second line would become another parameter.
fn check_line_breaks(fields: &Fields<'_>, report: &mut Report<'_>) {
    for (name, value) in fields.pairs("params").iter().chain(fields.pairs("nodes")) {
        if value.value.contains(['\n', '\r']) {
            let message = format!("`{}` of {} has a line break in its value", name.value, fields.subject);
            report.error(value.span.clone(), message, Some("fence agents read one parameter per line".to_owned()));
        }
    }
}

fn read_node_delays(
    fields: &Fields<'_>,
    plugs: &BTreeMap<NodeId, String>,
    report: &mut Report<'_>,
) -> BTreeMap<NodeId, Duration> {
    let mut delays = BTreeMap::new();
    for (node, delay) in fields.pairs("delay") {
        let Some((known, _)) = plugs.iter().find(|(known, _)| known.as_str() == node.value) else {
            let hint = nearest_name(node.value, plugs.keys().map(NodeId::as_str));
            let message = format!("`delay` of {} names {:?}, which is not in `nodes`", fields.subject, node.value);
            report.error(node.span.clone(), message, hint.map(|name| format!("did you mean `{name}`?")));
            continue;
        };
        match parse_duration(&delay.value) {
            Ok(delay) if delay <= MAX_DELAY => drop(delays.insert(known.clone(), delay)),
            _ => {
                let message = format!("invalid `delay` of {}: {:?} for `{known}`", fields.subject, delay.value);
                let hint = "write a duration such as \"5s\", at most \"10m\"".to_owned();
                report.error(delay.span.clone(), message, Some(hint));
            }
        }
    }
    delays
}

fn read_actions(fields: &Fields<'_>, report: &mut Report<'_>) -> BTreeMap<DeviceAction, ActionOptions> {
    let mut actions = BTreeMap::new();
    for table in fields.tables("actions") {
        let subject = format!("actions of {}", fields.subject);
        let of = Fields::read_as(&FENCING_ACTION, subject, table.span.clone(), table.value, report);
        let named = of.given_choice("name");
        let Some(action) = DeviceAction::ALL.into_iter().find(|action| Some(action.as_str()) == named) else {
            continue;
        };
        let call = of.text("call");
        if let Some(call) = call.as_ref().filter(|call| !action.accepts_call(call.value)) {
            let message = format!("`{action}` of {} cannot call {:?}", fields.subject, call.value);
            let hint = match action {
                DeviceAction::Off | DeviceAction::Reboot => "success of this call does not prove that the node is off",
                DeviceAction::On => "this call does not switch the node on",
                DeviceAction::Status | DeviceAction::Monitor => {
                    "this action runs regularly and must only read the \
                 state"
                }
            };
            report.error(call.span.clone(), message, Some(hint.to_owned()));
        }
        let options = ActionOptions {
            call: call.map(|call| call.value.to_owned()),
            timeout: of.given_duration("timeout"),
            retries: of.integer("retries"),
        };
        if actions.insert(action, options).is_some() {
            let message = format!("{} names the action \"{action}\" twice", fields.subject);
            report.error(table.span.clone(), message, None);
        }
    }
    actions
}
