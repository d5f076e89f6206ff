//! Adapts a cluster file for a sandbox: replaces addresses and fence devices, and keeps everything else.

use crate::fence;
use client::Failure;
use client::sandbox::{Layout, SandboxNode};
use config::NodeId;
use toml_edit::{Array, DocumentMut, Item, Table, TableLike, Value};

/// Returns the cluster file for a sandbox that is started without one.
pub fn example_file(layout: &Layout) -> String {
    include_str!("example.toml").replace("@DIRECTORY@", &layout.dir().to_string_lossy())
}

/// Name of the sandbox's fence device in the cluster file.
const DEVICE_NAME: &str = "power";

/// Cluster file that can be adapted for a sandbox.
pub struct ClusterText {
    document: DocumentMut,
    shown: String,
}

impl ClusterText {
    /// Parses `text`; `shown` is its name in messages.
    pub fn parse(text: &str, shown: &str) -> Result<ClusterText, Failure> {
        let document = text.parse().map_err(|error| {
            Failure::refused(format!("{shown} is not valid TOML"))
                .because(error)
                .hint(format!("run `paceline validate {shown}`"))
        })?;
        Ok(ClusterText { document, shown: shown.to_owned() })
    }

    /// Returns the name of the cluster.
    pub fn cluster_name(&self) -> String {
        let name = self.document.get("cluster").and_then(|cluster| cluster.get("name")).and_then(Item::as_str);
        name.unwrap_or("sandbox").to_owned()
    }

    /// Returns the nodes that need a machine, in the order of the file. Guests are started by their resources.
    pub fn nodes(&self) -> Result<Vec<NodeId>, Failure> {
        let nodes = self.document.get("nodes").and_then(Item::as_table_like);
        let names: Result<Vec<NodeId>, _> = nodes
            .into_iter()
            .flat_map(TableLike::iter)
            .filter(|(_, node)| node.get("guest-of").is_none())
            .map(|(name, _)| {
                NodeId::new(name).map_err(|error| {
                    Failure::refused(format!("{}: invalid node name {name:?}", self.shown)).because(error)
                })
            })
            .collect();
        match names? {
            names if names.is_empty() => {
                Err(Failure::refused(format!("{} has no nodes", self.shown))
                    .hint("add a table [nodes.NAME] for each node"))
            }
            names => Ok(names),
        }
    }

    /// Returns the file with the addresses of `seats` and the sandbox's fence device, and notes about unused devices.
    pub fn adapt_to(mut self, layout: &Layout, seats: &[SandboxNode]) -> Result<(String, Vec<String>), Failure> {
        let mut notes = Vec::new();
        let mut ours: Vec<NodeId> = seats.iter().map(|seat| seat.name.clone()).collect();
        let mut theirs = self.nodes()?;
        ours.sort();
        theirs.sort();
        if ours != theirs {
            return Err(Failure::refused(format!(
                "{} has the nodes {}, the sandbox has {}",
                self.shown,
                api::join_names(&theirs),
                api::join_names(&ours)
            ))
            .hint(format!(
                "to start the sandbox again with this file: paceline sandbox down && paceline sandbox up {}",
                self.shown
            )));
        }
        let mut fenced = Array::new();
        let nodes = self.document.get_mut("nodes").and_then(Item::as_table_like_mut);
        for (name, node) in nodes.into_iter().flat_map(TableLike::iter_mut) {
            let Some(seat) = seats.iter().find(|seat| seat.name.as_str() == name.get()) else { continue };
            let Some(node) = node.as_table_like_mut() else {
                return Err(Failure::refused(format!("{}: nodes.{} is not a table", self.shown, name.get())));
            };
            node.insert("addresses", Item::Value(Value::Array(Array::from_iter([seat.public.to_string()]))));
            node.remove("fencing");
            fenced.push(seat.name.as_str());
        }
        self.document.remove("fencing-level");
        let removed = self.document.remove("fencing");
        let devices: Vec<&str> = removed
            .as_ref()
            .and_then(Item::as_table_like)
            .into_iter()
            .flat_map(TableLike::iter)
            .filter(|(_, device)| device.get("agent").and_then(Item::as_str) != Some(fence::AGENT_NAME))
            .map(|(name, _)| name)
            .collect();
        if !devices.is_empty() {
            notes.push(format!("the sandbox has its own fence device; not used: {}", devices.join(", ")));
        }
        let enabled = removed.as_ref().and_then(|devices| devices.get(DEVICE_NAME)?.get("enabled")).cloned();
        self.document.insert("fencing", fencing_table(layout, fenced, enabled));
        Ok((self.document.to_string(), notes))
    }
}

fn fencing_table(layout: &Layout, nodes: Array, enabled: Option<Item>) -> Item {
    let mut params = toml_edit::InlineTable::new();
    params.insert("socket-dir", layout.dir().to_string_lossy().into_owned().into());
    let mut power = Table::new();
    power.insert("agent", toml_edit::value(fence::AGENT_NAME));
    power.insert("params", toml_edit::value(params));
    power.insert("nodes", toml_edit::value(nodes));
    if let Some(enabled) = enabled {
        power.insert("enabled", enabled);
    }
    let mut fencing = Table::new();
    fencing.set_implicit(true);
    fencing.insert(DEVICE_NAME, Item::Table(power));
    Item::Table(fencing)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn seats(names: &[&str]) -> Vec<SandboxNode> {
        let seat = |(place, name): (usize, &&str)| SandboxNode {
            name: NodeId::new(name).unwrap(),
            public: format!("127.0.0.1:{}", 7001 + place).parse().unwrap(),
            real: format!("127.0.0.1:{}", 8001 + place).parse().unwrap(),
        };
        names.iter().enumerate().map(seat).collect()
    }

    const FILE: &str = r#"
# our shop
[cluster]
name = "shop"

[nodes.alpha]
addresses = ["10.0.0.1", "10.1.0.1"] # two links
fencing = [["bmc"]]

[nodes]
beta = { addresses = ["10.0.0.2", "10.1.0.2"] }

[fencing.bmc]
agent = "fence_ipmilan"
nodes = ["alpha", "beta"]

[[fencing-level]]
pattern = "be.*"
index = 1
devices = ["bmc"]

[resources.web] # keep me
agent = "ocf:heartbeat:nginx"
"#;

    #[test]
    fn addresses_and_fencing_are_replaced_and_the_rest_is_kept() {
        let layout = Layout::find(Some(Path::new("/run/box")));
        let text = ClusterText::parse(FILE, "shop.toml").unwrap();
        assert_eq!(text.cluster_name(), "shop");
        let (adapted, notes) = text.adapt_to(&layout, &seats(&["alpha", "beta"])).unwrap();
        assert!(!adapted.contains("10.0.0.") && !adapted.contains("bmc") && !adapted.contains("ipmilan"), "{adapted}");
        for kept in ["127.0.0.1:7001", "127.0.0.1:7002", "# our shop", "# keep me", "fence_sandbox", "\"/run/box\""] {
            assert!(adapted.contains(kept), "{kept} is missing in\n{adapted}");
        }
        assert_eq!(notes, ["the sandbox has its own fence device; not used: bmc"]);
        // Adapting the file again does not change it.
        let again = ClusterText::parse(&adapted, "x").unwrap().adapt_to(&layout, &seats(&["alpha", "beta"])).unwrap();
        assert_eq!(again, (adapted, Vec::new()));
    }

    #[test]
    fn a_file_with_other_nodes_is_refused() {
        let layout = Layout::find(Some(Path::new("/run/box")));
        let text = ClusterText::parse(FILE, "shop.toml").unwrap();
        let failure = text.adapt_to(&layout, &seats(&["alpha", "gamma"])).unwrap_err().to_string();
        assert!(failure.contains("alpha, beta") && failure.contains("alpha, gamma"), "{failure}");
    }

    #[test]
    fn the_example_has_three_nodes_and_is_adaptable() {
        let layout = Layout::find(Some(Path::new("/run/box")));
        let text = ClusterText::parse(&example_file(&layout), "example").unwrap();
        assert_eq!(text.nodes().unwrap().len(), 3);
        let adapted = text.adapt_to(&layout, &seats(&["alpha", "beta", "gamma"])).unwrap().0;
        assert!(!adapted.contains('@') && adapted.contains("RUN = \"/run/box\""), "{adapted}");
    }
}
