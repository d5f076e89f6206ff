//! Generates small random clusters as Pacemaker CIBs: a few nodes, a few resources of each kind, constraints, and a
//! plausible status. Equal seeds give equal text.

mod attribute;
mod configuration;
mod digest;
mod feature;
mod health;
mod history;
mod maintenance;
mod member;
mod migration;
mod parameter;
mod rule;
mod set;
mod status;
mod stop;
mod template;
mod ticket;
mod topology;
mod utilization;
mod variation;

pub use feature::feature_names;

use fastrand::Rng;

/// Time at which the clusters are scheduled, in seconds since 1970.
pub const NOW: i64 = 1_767_225_600;

/// State of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeState {
    /// Online.
    Online,
    /// Offline after a clean shutdown.
    Offline,
    /// Lost.
    Lost,
    /// Joining.
    Pending,
    /// Online, with a pending shutdown request.
    Leaving,
    /// Member of the ring without a resource manager.
    Mute,
    /// Unknown, without a status entry.
    Unseen,
}

/// Node of a random cluster.
#[derive(Clone, Debug)]
pub struct Node {
    /// Name of the node. Its ID is its position in the list, starting at 1.
    pub name: String,
    /// State of the node.
    pub presence: NodeState,
    /// Permanent node attributes.
    pub attributes: Vec<(String, String)>,
}

/// Kind of a top-level resource.
#[derive(Clone, Debug)]
pub enum ResourceKind {
    /// Single primitive.
    Primitive,
    /// Group of primitives.
    Group,
    /// Clone of a primitive or group.
    Clone {
        /// Maximum number of instances.
        max: usize,
        /// Maximum number of instances per node.
        node_max: usize,
        /// `true` for a promotable clone.
        promotable: bool,
        /// `true` for a globally unique clone.
        unique: bool,
        /// `true` for a cloned group.
        group: bool,
    },
}

/// Primitive resource.
#[derive(Clone, Debug)]
pub struct Primitive {
    /// Name of the resource.
    pub id: String,
    /// Monitor interval in seconds; 0 for no monitor.
    pub monitor: u64,
    /// Value of `on-fail` for the monitor, if configured.
    pub on_fail: Option<&'static str>,
}

/// Top-level resource.
#[derive(Clone, Debug)]
pub struct TopResource {
    /// Name of the resource.
    pub id: String,
    /// Kind of the resource.
    pub kind: ResourceKind,
    /// Primitives in the resource.
    pub primitives: Vec<Primitive>,
    /// Configured meta attributes.
    pub meta: Vec<(&'static str, String)>,
}

impl TopResource {
    /// Returns `true` for a promotable clone.
    pub(crate) fn is_promotable(&self) -> bool {
        matches!(self.kind, ResourceKind::Clone { promotable: true, .. })
    }

    /// Returns `true` for a cloned group.
    pub(crate) fn is_cloned_group(&self) -> bool {
        matches!(self.kind, ResourceKind::Clone { group: true, .. })
    }
}

/// Random cluster.
#[derive(Clone, Debug)]
pub struct Cluster {
    /// Nodes of the cluster.
    pub nodes: Vec<Node>,
    /// Top-level resources.
    pub tops: Vec<TopResource>,
    /// `true` if fencing is enabled and a fence device is configured.
    pub fencing: bool,
    /// `true` if the partition has quorum.
    pub quorate: bool,
    /// Cluster options.
    pub options: Vec<(&'static str, String)>,
}

/// Returns the CIB of the cluster with this seed.
#[must_use]
pub fn cib(seed: u64) -> String {
    cib_with_features(seed, None)
}

/// Returns the CIB with the features that the seed selects. With `only`, it has just the feature with this name (see
/// [`feature_names`]) or, after a `+`, that feature in addition. With any other word, it has none.
#[must_use]
pub fn cib_with_features(seed: u64, only: Option<&str>) -> String {
    let mut rng = Rng::with_seed(seed);
    let cluster = random_cluster(&mut rng);
    let mut text = format!(
        "<cib crm_feature_set=\"3.17.0\" validate-with=\"pacemaker-3.8\" epoch=\"1\" num_updates=\"0\" admin_epoch=\"0\" \
         have-quorum=\"{}\" dc-uuid=\"1\">\n",
        u8::from(cluster.quorate)
    );
    configuration::write(&mut rng, &cluster, &mut text);
    status::write(&mut rng, &cluster, &mut text);
    text.push_str("</cib>\n");
    feature::add_features(seed, only, &cluster, text)
}

fn random_cluster(rng: &mut Rng) -> Cluster {
    let fencing = chance(rng, 65);
    let mut nodes: Vec<Node> = (1..=rng.usize(2..=4)).map(|at| random_node(rng, at)).collect();
    nodes[0].presence = NodeState::Online;
    let tops = (0..rng.usize(2..=6)).map(|at| random_top(rng, at, nodes.len())).collect();
    Cluster { nodes, tops, fencing, quorate: chance(rng, 92), options: random_options(rng, fencing) }
}

fn random_node(rng: &mut Rng, at: usize) -> Node {
    let presence = match rng.u32(0..100) {
        0..72 => NodeState::Online,
        72..80 => NodeState::Offline,
        80..88 => NodeState::Lost,
        88..91 => NodeState::Pending,
        91..96 => NodeState::Leaving,
        96..98 => NodeState::Mute,
        _ => NodeState::Unseen,
    };
    let mut attributes = Vec::new();
    for (name, value, percent) in
        [("standby", "on", 8), ("maintenance", "true", 3), ("rack", "a", 40), ("rack", "b", 40)]
    {
        if chance(rng, percent) && attributes.iter().all(|(known, _): &(String, String)| known != name) {
            attributes.push((name.to_string(), value.to_string()));
        }
    }
    Node { name: format!("node{at}"), presence, attributes }
}

fn random_options(rng: &mut Rng, fencing: bool) -> Vec<(&'static str, String)> {
    let mut options = vec![("stonith-enabled", fencing.to_string())];
    let rare: [(&str, &[&str], u32); 8] = [
        ("no-quorum-policy", &["stop", "ignore", "freeze", "demote"], 40),
        ("symmetric-cluster", &["false"], 8),
        ("start-failure-is-fatal", &["false"], 20),
        ("maintenance-mode", &["true"], 3),
        ("batch-limit", &["30"], 5),
        ("stop-all-resources", &["true"], 2),
        ("startup-fencing", &["false"], 10),
        ("placement-strategy", &["utilization", "balanced", "minimal"], 25),
    ];
    for (name, values, percent) in rare {
        if chance(rng, percent) {
            options.push((name, random_item(rng, values).to_string()));
        }
    }
    options
}

fn random_top(rng: &mut Rng, at: usize, nodes: usize) -> TopResource {
    let letter = char::from(b'a' + u8::try_from(at % 26).unwrap_or(0));
    let (kind, count, id) = match rng.u32(0..100) {
        0..50 => (ResourceKind::Primitive, 1, format!("{letter}")),
        50..68 => (ResourceKind::Group, rng.usize(2..=3), format!("{letter}-group")),
        _ => {
            let promotable = chance(rng, 45);
            let unique = chance(rng, 15);
            let group = !unique && chance(rng, 25);
            let max = if chance(rng, 70) { nodes } else { rng.usize(1..=nodes + 1) };
            let node_max = if unique { rng.usize(1..=2) } else { 1 };
            let count = if group { 2 } else { 1 };
            (ResourceKind::Clone { max, node_max, promotable, unique, group }, count, format!("{letter}-clone"))
        }
    };
    let primitives = (1..=count)
        .map(|number| Primitive {
            id: if count == 1 { format!("{letter}") } else { format!("{letter}{number}") },
            monitor: random_item(rng, &[0, 10, 10, 10, 30]),
            on_fail: chance(rng, 20)
                .then(|| random_item(rng, &["ignore", "block", "stop", "standby", "fence", "restart"])),
        })
        .collect();
    let id = if matches!(kind, ResourceKind::Primitive) { format!("{letter}") } else { id };
    let meta = random_meta(rng, &kind);
    TopResource { id, kind, primitives, meta }
}

fn random_meta(rng: &mut Rng, kind: &ResourceKind) -> Vec<(&'static str, String)> {
    let mut meta = Vec::new();
    let rare: [(&'static str, &[&str], u32); 10] = [
        ("priority", &["1", "5", "10"], 15),
        ("resource-stickiness", &["0", "1", "100", "INFINITY"], 35),
        ("target-role", &["Stopped", "Started", "Stopped"], 12),
        ("is-managed", &["false"], 5),
        ("multiple-active", &["stop_only", "block", "stop_unexpected"], 8),
        ("migration-threshold", &["1", "2", "5"], 20),
        ("failure-timeout", &["30s", "10min"], 10),
        ("allow-migrate", &["true"], 15),
        ("requires", &["nothing", "quorum"], 8),
        ("critical", &["false"], 5),
    ];
    for (name, values, percent) in rare {
        if chance(rng, percent) {
            meta.push((name, random_item(rng, values).to_string()));
        }
    }
    if let ResourceKind::Clone { max, node_max, promotable, unique, .. } = kind {
        meta.push(("clone-max", max.to_string()));
        meta.push(("clone-node-max", node_max.to_string()));
        meta.push(("globally-unique", unique.to_string()));
        for (name, percent) in [("interleave", 40), ("ordered", 20), ("notify", 20)] {
            if chance(rng, percent) {
                meta.push((name, "true".to_string()));
            }
        }
        if *promotable {
            meta.push(("promotable", "true".to_string()));
            if chance(rng, 20) {
                meta.push(("promoted-max", "2".to_string()));
            }
        } else if chance(rng, 10) {
            meta.push(("clone-min", "2".to_string()));
        }
    }
    meta
}

/// Returns `true` with a probability of `percent` %.
fn chance(rng: &mut Rng, percent: u32) -> bool {
    rng.u32(0..100) < percent
}

/// Returns a random item.
pub(crate) fn random_item<T: Copy>(rng: &mut Rng, from: &[T]) -> T {
    from[rng.usize(0..from.len())]
}
