//! Migrates from format 7 to 8. In release 0.1.0, a remote node could run every resource.

use super::{OldChoice, accept, named_tables, to_text};
use crate::NodeId;
use crate::given_nodes::ALL_RESOURCES;
use toml_edit::DocumentMut;

pub(super) fn migrate_file(file: &mut DocumentMut) -> Vec<OldChoice> {
    open_nodes(file, |_| true)
}

/// Gives all resources to the remote nodes that lack the option, if this choice `is_wanted`.
pub(super) fn open_nodes(file: &mut DocumentMut, is_wanted: impl Fn(&OldChoice) -> bool) -> Vec<OldChoice> {
    let mut choices = Vec::new();
    for (name, node) in named_tables(file, "nodes") {
        let Some(choice) = NodeId::new(&name).map(OldChoice::AllResources).ok().filter(&is_wanted) else { continue };
        if node.get("role").is_some_and(|it| to_text(it) == "remote") && !node.contains_key(ALL_RESOURCES) {
            accept(node, ALL_RESOURCES);
            choices.push(choice);
        }
    }
    choices
}
