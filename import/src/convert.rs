//! Converts a CIB to a cluster file that a running cluster accepts. Data about the Pacemaker cluster itself is dropped,
//! resources that fence become fence devices, and other losses are listed.

use crate::xml::{References, Xml};
use crate::{ReadError, access, alert, bundle, cluster_file, fencing, ids, merge, remote, repair, secret, unsupported};
use config::{
    Access, AgentRef, Alert, DaemonSettings, OperationOptions, WATCHDOG, WrittenFile, cluster_options, format_duration,
    write,
};
use scheduler::situation::{Configuration, NodeKind, Resource, ResourceKind, Value};
use std::time::Duration;

/// Cluster options in which Pacemaker stores data about itself.
const INTERNAL_OPTIONS: [&str; 5] =
    ["dc-version", "cluster-infrastructure", "have-watchdog", "last-lrm-refresh", "cib-last-written"];

/// Cluster options that only tune the daemons of Pacemaker.
pub const TUNING_OPTIONS: [&str; 13] = [
    "cluster-delay",
    "cluster-ipc-limit",
    "cluster-recheck-interval",
    "election-timeout",
    "join-finalization-timeout",
    "join-integration-timeout",
    "load-threshold",
    "pe-error-series-max",
    "pe-input-series-max",
    "pe-warn-series-max",
    "remove-after-stop",
    "shutdown-escalation",
    "transition-delay",
];

/// Cluster option that enables access control. In paceline, any entry in `[access]` enables it.
const ACCESS_SWITCH: &str = "enable-acl";

/// Longest timeout of an operation in a cluster file.
const MAX_TIMEOUT: Duration = Duration::from_secs(24 * 3600);

/// Converts a CIB, given as XML, to a cluster file for a running cluster. `name` is the name of the cluster if the CIB
/// has none.
///
/// # Errors
/// Returns the same errors as [`crate::read`].
pub fn convert_cib(text: &str, name: &str) -> Result<WrittenFile, ReadError> {
    convert_cib_with_sbd(text, name, "")
}

/// Like [`convert_cib`]. `sbd_settings` is the text of `/etc/sysconfig/sbd`, which has the disks if the CIB does not.
///
/// # Errors
/// Returns the same errors as [`crate::read`].
pub fn convert_cib_with_sbd(text: &str, name: &str, sbd_settings: &str) -> Result<WrittenFile, ReadError> {
    let (situation, forms) = crate::situation::read(text)?;
    let mut configuration = Configuration::clone(&situation.configuration);
    let mut left_out = forms.left_out;
    left_out.extend(ids::replace_node_ids(&mut configuration));
    // Merged sets have no invalid values.
    let resources = configuration.resources.iter_mut().chain(&mut configuration.templates);
    resources.for_each(|it| prepare_resource(it, &mut left_out));
    for set in &mut configuration.operation_defaults {
        replace_invalid(&mut set.values, "all operations", &mut left_out);
    }
    configuration.properties.iter().for_each(|set| name_invalid(&set.values.refused, "the cluster", &mut left_out));
    for set in &configuration.resource_defaults {
        name_invalid(&set.values.refused, "all resources", &mut left_out);
    }
    inline_templates(&mut configuration, &forms.bundles);
    merge::merge_sets(&mut configuration);
    let mut entries = configuration.nodes.extract_if(.., |node| forms.remote.contains(&node.name)).collect();
    let members = configuration.nodes.iter().filter(|node| node.kind == NodeKind::Member).count();
    let mut remote_nodes = remote::convert_connections(&mut configuration, &mut entries, &mut left_out);
    let mut fencing = fencing::extract_fencing(&mut configuration, sbd_settings, &mut left_out);
    fencing::keep_keys(&situation.configuration, name, &mut fencing.devices);
    // Guests have no fence devices.
    remote_nodes.extend(remote::convert_guests(&mut configuration, &mut entries, &mut left_out));
    left_out
        .extend(entries.iter().map(|it| format!("the remote node {}, to which the CIB has no connection", it.name)));
    bundle::convert_bundles(&mut configuration, &forms.bundles, &mut left_out);
    remote::convert_contents(&mut configuration, &mut left_out);
    let has_access_control = filter_properties(&mut configuration, &mut left_out);
    unsupported::remove_unsupported(&mut configuration, &mut left_out);
    remove_order_loops(&mut configuration, &mut left_out);
    crate::changes::name_changes(text, [&situation.configuration, &configuration], &mut left_out)?;
    let watched = fencing.devices.iter().any(|device| device.agent == WATCHDOG);
    let two_node = members == 2 && !watched;
    if two_node {
        left_out.push("the option two_node of corosync.conf, which is not part of a CIB; check `two-node`".into());
    }
    let (alerts, mut access) = read_other_sections(text, &mut left_out)?;
    if !has_access_control && access != Access::default() {
        left_out.push(format!("the access control, which was disabled ({ACCESS_SWITCH})"));
        access = Access::default();
    }
    let mut written = write(&configuration, &DaemonSettings { fencing, alerts, access, two_node, remote_nodes }, name);
    written.left_out.extend(left_out);
    repair::remove_refused(&mut written);
    cluster_file::add_errors(&mut written);
    Ok(written)
}

/// Copies their templates into connections and into the primitives of bundles, because these are converted.
fn inline_templates(configuration: &mut Configuration, bundles: &[bundle::Bundle]) {
    let mut applied = configuration.clone();
    applied.apply_templates(true);
    let is_connection = |it: &Resource| it.agent().is_some_and(remote::is_connection);
    for (top, mut applied) in configuration.resources.iter_mut().zip(applied.resources) {
        if applied.with_contents().into_iter().any(is_connection) || bundles.iter().any(|it| it.inner == top.id) {
            applied.parts_mut().into_iter().for_each(|part| part.template = None);
            *top = Resource { template: None, ..applied };
        }
    }
    let gone = configuration.templates.extract_if(.., |it| is_connection(it)).map(|it| it.id).collect();
    crate::references::remove_references(configuration, &gone);
}

/// Returns `true` for a property that is no option of a cluster manager. Agents keep their state in such properties.
#[must_use]
pub fn is_agent_property(name: &str) -> bool {
    let converted = [ACCESS_SWITCH, "cluster-name", "fencing-timeout", "fencing-watchdog-timeout"];
    !cluster_options().any(|(own, peer)| own == name || peer == name)
        && !INTERNAL_OPTIONS.iter().chain(&TUNING_OPTIONS).chain(&converted).any(|it| *it == name)
}

/// Removes cluster options that paceline does not have, and those in which Pacemaker stores data about itself. Returns
/// `true` if access control was enabled.
fn filter_properties(configuration: &mut Configuration, left_out: &mut Vec<String>) -> bool {
    let mut has_access_control = false;
    for Value { name, value } in configuration.properties.iter_mut().flat_map(|set| set.values.others.drain(..)) {
        let text = value.unwrap_or_default();
        if name == ACCESS_SWITCH {
            has_access_control |= config::pacemaker_value::parse_boolean(&text) == Some(true);
        } else if !INTERNAL_OPTIONS.contains(&name.as_str()) {
            let later = if is_agent_property(&name) { "; --replace-pacemaker keeps it for agents" } else { "" };
            left_out.push(format!("the property {name} = {text:?}, which paceline does not have{later}"));
        }
    }
    has_access_control
}

/// Removes one ordering constraint of each loop, because a cluster refuses loops. An order such as "start A, then stop
/// B" loses its reverse, because each resource would wait for the other.
fn remove_order_loops(configuration: &mut Configuration, left_out: &mut Vec<String>) {
    for order in configuration.constraints.orders.iter_mut().filter(|order| order.sets.is_empty()) {
        if order.symmetrical && order.first_action.brings_up() != order.then_action.brings_up() {
            order.symmetrical = false;
            left_out.push(format!("the reverse of the order {}: each side would wait for the other", order.id));
        }
    }
    let dropped = configuration.dropped_orders();
    for it in &dropped {
        let id = &configuration.constraints.orders[it.order].id;
        left_out.push(format!("the order {id}: {} would wait for each other", it.would_close.path()));
    }
    let mut at = 0;
    configuration.constraints.orders.retain(|_| {
        at += 1;
        !dropped.iter().any(|it| it.order + 1 == at)
    });
}

/// Limits the timeouts of a resource and its members, and replaces placeholders for secrets.
fn prepare_resource(resource: &mut Resource, left_out: &mut Vec<String>) {
    let id = resource.id.clone();
    resource.meta.iter().for_each(|set| name_invalid(&set.values.refused, &id, left_out));
    // A clone in a cluster file has no parameters. Of two sets with the same score, the later one takes precedence.
    if let ResourceKind::Clone(child) = &mut resource.kind {
        child.params.splice(..0, resource.params.drain(..));
    }
    for operation in &mut resource.operations {
        let of = format!("{} of {id}", operation.name);
        replace_invalid(&mut operation.options, &of, left_out);
        operation.meta.iter_mut().for_each(|set| replace_invalid(&mut set.values, &of, left_out));
    }
    let is_device = resource.agent().is_some_and(AgentRef::is_fencing);
    let values = resource.params.iter_mut().flat_map(|set| &mut set.values);
    let params = values.filter_map(|value| Some((value.name.as_str(), value.value.as_mut()?)));
    // The secrets of fence devices are replaced together with the device.
    if !is_device {
        secret::replace_placeholders(&id, params, left_out);
    }
    resource.parts_mut().into_iter().for_each(|part| prepare_resource(part, left_out));
}

/// Lists values that their options cannot have, and that get their defaults.
fn name_invalid<'v>(refused: impl IntoIterator<Item = &'v Value>, of: &str, left_out: &mut Vec<String>) {
    for Value { name, value } in refused {
        left_out.extend(value.iter().map(|it| format!("{name} = {it:?} of {of}: this version does not support it")));
    }
}

/// Replaces a timeout that is zero or invalid by the longest possible one. In Pacemaker, zero means no limit. For an
/// invalid timeout it uses its default of 20 s, and fences the node if a stop takes longer. Lists the other
/// invalid values.
fn replace_invalid(options: &mut OperationOptions, of: &str, left_out: &mut Vec<String>) {
    name_invalid(options.refused.iter().filter(|value| value.name != "timeout"), of, left_out);
    let refused = options.refused.iter().find(|value| value.name == "timeout");
    let refused = refused.and_then(|value| value.value.clone());
    let (written, meant) = match (refused, options.timeout) {
        (Some(text), _) => (text, "20s"),
        (None, Some(Duration::ZERO)) => ("0".to_owned(), "no limit"),
        (None, _) => return,
    };
    options.refused.retain(|value| value.name != "timeout");
    options.timeout = Some(MAX_TIMEOUT);
    let now = format_duration(MAX_TIMEOUT);
    left_out.push(format!("the timeout {written:?} of {of}, which Pacemaker treats as {meant}: replaced by {now}"));
}

/// Sections of a configuration that other modules read.
const KNOWN_SECTIONS: [&str; 9] = [
    "crm_config",
    "rsc_defaults",
    "op_defaults",
    "nodes",
    "resources",
    "tags",
    "constraints",
    "fencing-topology",
    "status",
];

/// Reads alerts and access control, and lists the items in all unsupported sections.
fn read_other_sections(text: &str, left_out: &mut Vec<String>) -> Result<(Vec<Alert>, Access), ReadError> {
    let (mut alerts, mut access) = (Vec::new(), Access::default());
    let references = References::find(text)?;
    let mut xml = Xml::new(text, &references);
    let root = xml.root()?;
    xml.for_each_named(&root, "configuration", &mut |xml, part| {
        xml.for_each_child(&part, &mut |xml, section| {
            if section.name == "alerts" {
                alerts.extend(alert::read_alerts(xml, &section, left_out)?);
                return Ok(());
            }
            if section.name == "acls" {
                access = access::read_access(xml, &section, left_out)?;
                return Ok(());
            }
            if KNOWN_SECTIONS.contains(&section.name) {
                return xml.skip(&section);
            }
            let name = section.name.to_owned();
            xml.for_each_child(&section, &mut |xml, item| {
                let id = item.get("id").or_else(|| item.get("name")).unwrap_or("without a name");
                left_out.push(format!("{} {id} in {name}", item.name));
                xml.skip(&item)
            })
        })
    })?;
    Ok((alerts, access))
}
