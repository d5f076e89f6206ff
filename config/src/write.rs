//! Writes a configuration as a readable cluster file, and lists the parts that the file cannot express.
//!
//! Values that fit an option are written under its name, others as text under `meta` or `options`. To be sure
//! that a file for an imported configuration is complete, parse it again ([`crate::parse`]) and compare.

mod access;
mod alert;
mod constraint;
mod device;
mod resource;
mod table;

use crate::access::Access;
use crate::alert::Alert;
use crate::device::Confirm;
use crate::id::NodeId;
use crate::option::{DEFAULTS_OPERATION, DEFAULTS_RESOURCE, Options, PROPERTIES};
use crate::pacemaker_value::parse_boolean;
use crate::property::PropertyOptions;
use crate::score::Score;
use crate::written::{AttributeSet, Configuration, FencingTarget, Node, NodeKind, Value, strongest_first};
pub(crate) use constraint::set_options;
pub use device::FencingSettings;
use std::collections::{BTreeMap, BTreeSet};
pub(crate) use table::format_value;
use table::{Table, format_array, format_score, quote};

/// A cluster file, and the parts of the configuration that it does not contain.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WrittenFile {
    /// Text of the cluster file.
    pub text: String,
    /// Parts that were left out or need a check, one phrase each.
    pub left_out: Vec<String>,
}

/// Settings of a cluster file that the scheduler does not read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DaemonSettings {
    /// Fence devices and levels. The configuration contains only the names of devices.
    pub fencing: FencingSettings,
    /// Programs that are called on events.
    pub alerts: Vec<Alert>,
    /// Users and groups that may use the daemon, by role.
    pub access: Access,
    /// `two-node` of `[quorum]`: one of two nodes is enough for quorum.
    pub two_node: bool,
    /// Remote nodes by name. The configuration has them as members.
    pub remote_nodes: BTreeMap<String, RemoteNodeSettings>,
}

/// Options that only remote nodes have.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RemoteNodeSettings {
    /// Address or host name of the node.
    pub address: String,
    /// Resource that runs the node, if it is a guest.
    pub guest_of: Option<String>,
}

/// Writes a configuration. `name` is the name of the cluster if the configuration has none.
#[must_use]
pub fn write(
    configuration: &Configuration,
    DaemonSettings { fencing, alerts, access, two_node, remote_nodes }: &DaemonSettings,
    name: &str,
) -> WrittenFile {
    let fences = fencing_enabled(configuration);
    let mut writer = Writer { fencing: fences, devices: fencing.clone(), ..Writer::default() };
    writer.remote_nodes.clone_from(remote_nodes);
    writer.nodes = configuration.node_names();
    writer.names = configuration.resource_names().map(str::to_owned).collect();
    writer.write_cluster(configuration, name);
    if *two_node {
        let mut table = Table::with_name("quorum");
        table.push_line("two-node", "true");
        writer.push_table(table);
    }
    writer.write_nodes(configuration);
    for device in &fencing.devices {
        writer.write_device(device);
    }
    for template in &configuration.templates {
        writer.write_template(template);
    }
    for resource in &configuration.resources {
        writer.write_resource(resource);
    }
    writer.write_constraints(&configuration.constraints);
    writer.write_tags(configuration);
    writer.write_fencing_levels(configuration);
    alerts.iter().for_each(|alert| writer.write_alert(alert));
    writer.write_access(access);
    writer.write_properties(configuration);
    writer.write_defaults(configuration);
    WrittenFile { text: writer.text, left_out: writer.left_out }
}

/// Cluster file that is being written.
#[derive(Default)]
struct Writer {
    text: String,
    left_out: Vec<String>,
    /// `true` if fencing is enabled.
    fencing: bool,
    /// Fence devices and levels.
    devices: FencingSettings,
    /// Names of everything that constraints can use as a resource.
    names: BTreeSet<String>,
    /// Names of the nodes.
    nodes: BTreeSet<String>,
    remote_nodes: BTreeMap<String, RemoteNodeSettings>,
}

impl Writer {
    fn leave_out(&mut self, what: impl Into<String>) {
        self.left_out.push(what.into());
    }

    fn push_table(&mut self, table: Table) {
        if !self.text.is_empty() {
            self.text.push('\n');
        }
        self.text.push_str(&table.finish());
    }

    fn write_cluster(&mut self, configuration: &Configuration, name: &str) {
        let known = configuration.properties.iter().find_map(|set| set.values.cluster_name.as_deref());
        let name = known.filter(|known| NodeId::new(known).is_ok()).unwrap_or(name);
        let mut table = Table::with_name("cluster");
        table.push_line("name", &quote(name));
        self.push_table(table);
    }

    fn write_nodes(&mut self, configuration: &Configuration) {
        let members = configuration.nodes.iter().filter(|node| node.kind == NodeKind::Member);
        if members.clone().next().is_some() {
            self.leave_out("the addresses of nodes: the file contains their names instead; check `addresses`");
        }
        for node in &configuration.nodes {
            if let Err(error) = NodeId::new(&node.name) {
                self.leave_out(format!("the node {:?}, whose name is invalid: {error}", node.name));
                continue;
            }
            match node.kind {
                NodeKind::Member => self.write_node(node),
                NodeKind::Ping => self.leave_out(format!("the ping node {}, which runs no resources", node.name)),
            }
        }
    }

    fn write_node(&mut self, node: &Node) {
        let mut table = Table::new(&format!("[nodes.{}]", table::format_key(&node.name)));
        let remote = self.remote_nodes.get(&node.name);
        table.push_line("addresses", &format_array([quote(remote.map_or(&node.name, |it| &it.address))]));
        if let Some(RemoteNodeSettings { guest_of, .. }) = remote {
            table.push_line("role", &quote("remote"));
            table.push_optional("guest-of", guest_of.as_ref());
            // Pacemaker places every resource on remote nodes too.
            table.push_line(crate::given_nodes::ALL_RESOURCES, "true");
        }
        if let Some(levels) = self.devices.levels_text(&node.name) {
            table.push_line("fencing", &levels);
        }
        if node.score != Score::ZERO {
            table.push_line("score", &format_score(node.score));
        }
        let (mut own, more) = split_sets(&node.attributes);
        for flag in ["standby", "maintenance"] {
            if let Some(at) = own.iter().position(|value| value.name == flag)
                && let Some(yes) = own[at].value.as_deref().and_then(parse_boolean)
            {
                own.remove(at);
                if yes {
                    table.push_line(flag, "true");
                }
            }
        }
        table.push_values("attributes", &own, &mut self.left_out);
        table.push_sets("attributes", more, &mut self.left_out);
        let (own, more) = split_sets(&node.utilization);
        table.push_numbers("utilization", &own, &mut self.left_out);
        table.push_sets("utilization", more, &mut self.left_out);
        self.push_table(table);
    }

    fn write_tags(&mut self, configuration: &Configuration) {
        if configuration.tags.is_empty() {
            return;
        }
        let mut table = Table::with_name("tags");
        for tag in &configuration.tags {
            let members = tag.members.iter().filter(|member| self.names.contains(*member));
            table.push_line(&table::format_key(&tag.id), &format_array(members.map(|member| quote(member))));
        }
        self.push_table(table);
    }

    fn write_fencing_levels(&mut self, configuration: &Configuration) {
        for level in &configuration.fencing_levels {
            let mut table = Table::new("[[fencing-level]]");
            match &level.target {
                FencingTarget::Node(node) => table.push_line("node", &quote(node)),
                FencingTarget::Pattern(pattern) => table.push_line("pattern", &quote(pattern)),
                FencingTarget::Attribute(name, value) => {
                    table.push_line("attribute", &quote(name));
                    table.push_line("value", &quote(value));
                }
            }
            table.push_line("index", &level.index.to_string());
            table.push_line("devices", &format_array(level.devices.iter().map(|device| quote(device))));
            if level.confirm != Confirm::All {
                table.push_line("confirm", &quote(level.confirm.as_str()));
            }
            self.push_table(table);
        }
    }

    fn write_properties(&mut self, configuration: &Configuration) {
        let mut table = Table::with_name("properties");
        table.push_line("pacemaker-defaults", "true");
        let mut options = PropertyOptions::default();
        strongest_first(&configuration.properties).for_each(|set| options.fill(&set.values));
        options.cluster_name = None;
        let others = table.push_options(PROPERTIES.options, options.texts(), "the cluster", &mut self.left_out);
        self.left_out.extend(others.iter().map(|it| format!("the property {}, which paceline does not have", it.name)));
        self.push_table(table);
    }

    fn write_defaults(&mut self, configuration: &Configuration) {
        let (resource, more_resource) = split_sets(&configuration.resource_defaults);
        let (operation, more_operation) = split_sets(&configuration.operation_defaults);
        if !resource.is_empty() {
            let mut table = Table::with_name("defaults.resource");
            let others = table.push_options(DEFAULTS_RESOURCE.options, resource, "all resources", &mut self.left_out);
            table.push_values("meta", &others, &mut self.left_out);
            self.push_table(table);
        }
        if !operation.is_empty() {
            let mut table = Table::with_name("defaults.operation");
            let others =
                table.push_options(DEFAULTS_OPERATION.options, operation, "all operations", &mut self.left_out);
            table.push_values("options", &others, &mut self.left_out);
            self.push_table(table);
        }
        self.write_default_sets("resource", more_resource);
        self.write_default_sets("operation", more_operation);
    }

    fn write_default_sets<T: Options>(&mut self, of: &str, sets: &[AttributeSet<T>]) {
        for set in sets {
            let mut table = Table::new("[[defaults.sets]]");
            table.push_line("of", &quote(of));
            if set.score != Score::ZERO {
                table.push_line("score", &format_score(set.score));
            }
            match set.rule.as_ref().map(|rule| rule.text()) {
                None => {}
                Some(Some(rule)) => table.push_line("rule", &quote(&rule)),
                Some(None) => {
                    self.leave_out(format!("the defaults {}: their rule cannot be written as text", set.id));
                    continue;
                }
            }
            table.push_all_values("values", &set.values.texts(), &mut self.left_out);
            self.push_table(table);
        }
    }
}

fn fencing_enabled(configuration: &Configuration) -> bool {
    configuration.properties.iter().find_map(|set| set.values.fencing_enabled).unwrap_or(true)
}

/// Splits sets into the options of the table itself, and the sets that need an entry in `sets`. The first set becomes
/// the options if it has no rule, and either has score 0 or is the only set.
fn split_sets<T: Options>(sets: &[AttributeSet<T>]) -> (Vec<Value>, &[AttributeSet<T>]) {
    match sets.split_first() {
        Some((first, rest)) if first.rule.is_none() && (rest.is_empty() || first.score == Score::ZERO) => {
            (first.values.texts(), rest)
        }
        _ => (Vec::new(), sets),
    }
}
