//! `paceline node attribute [NODE [NAME [VALUE]]]`, and `NODE NAME=VALUE ...`, which changes the cluster file.

use super::Context;
use super::edit::{EditOptions, edit_config};
use crate::client::TemporaryAttributes;
use crate::failure::Failure;
use api::control::ControlRequest;
use api::{Attribute, AttributeTarget, Attributes};
use config::NodeId;
use config_edit::FileChange;
use std::collections::BTreeMap;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Node; all nodes and the cluster if omitted
    #[arg(value_name = "NODE")]
    target: Option<NodeId>,
    /// Attribute; all attributes of the node if omitted
    #[arg(value_name = "NAME|NAME=VALUE", conflicts_with = "cluster_wide")]
    attribute: Option<String>,
    /// New value
    #[arg(allow_hyphen_values = true, conflicts_with_all = ["delete", "cluster_wide"])]
    value: Option<String>,
    /// Further NAME=VALUE
    #[arg(hide = true)]
    more: Vec<String>,
    /// Delete the attribute
    #[arg(long, requires = "attribute")]
    delete: bool,
    /// Keep the value when the node leaves the cluster
    #[arg(long, requires = "attribute")]
    forever: bool,
    /// Show only attributes of the cluster as a whole
    #[arg(long, conflicts_with = "target")]
    cluster_wide: bool,
    #[command(flatten)]
    how: EditOptions,
}

pub(crate) fn run(args: Args, context: &Context<'_>) -> Result<(), Failure> {
    let is_written = args.attribute.as_ref().is_some_and(|name| name.contains('='));
    if let Some(node) = args.target.as_ref().filter(|_| is_written) {
        let words = std::iter::once(node.to_string()).chain(args.attribute).chain(args.value).chain(args.more);
        return edit_config(FileChange::SetNodeAttributes, words.collect(), &args.how, context);
    }
    if !args.more.is_empty() || args.how.is_given() {
        return Err(Failure::usage("these options apply only to attributes in the cluster file")
            .hint("to set an attribute in the cluster file, write NAME=VALUE"));
    }
    let mut client = context.connect()?;
    let (Some(node), Some(name)) = (&args.target, &args.attribute) else {
        let (transient, lasting) = client.request_attributes()?;
        let lines = format_attributes(&args, &transient, &lasting);
        context.output.print(&if lines.is_empty() { "no attributes are set\n".to_owned() } else { lines });
        return Ok(());
    };
    if args.value.is_none() && !args.delete {
        let (transient, lasting) = client.request_attributes()?;
        let incarnation = transient.get(node).filter(|_| !args.forever).and_then(|notes| notes.get(name));
        let value = incarnation.or_else(|| lasting.nodes.get(node)?.get(name));
        let missing = || Failure::refused(format!("{node} has no attribute {name}"));
        context.output.line(value.ok_or_else(missing)?);
        return Ok(());
    }
    let node = node.clone();
    let subject = if args.forever { AttributeTarget::Node { node } } else { AttributeTarget::Transient { node } };
    let attribute = Attribute { subject, name: name.clone(), value: args.value };
    let done = attribute.to_string();
    context.request_change_with(&mut client, &ControlRequest::SetAttribute { attribute }, &done, None)
}

/// Writes one line for each attribute, with its owner and whether it is permanent.
fn format_attributes(args: &Args, transient: &TemporaryAttributes, lasting: &Attributes) -> String {
    let mut lines = String::new();
    let mut add = |whose: &str, notes: &BTreeMap<String, String>, stays: &str| {
        for (name, value) in notes {
            lines.push_str(&format!("{whose}: {name} = {value}{stays}\n"));
        }
    };
    let shown = |node: &&NodeId| !args.cluster_wide && args.target.as_ref().is_none_or(|target| target == *node);
    for node in transient.keys().filter(shown) {
        add(node.as_str(), &transient[node], "");
        if let Some(notes) = lasting.nodes.get(node) {
            add(node.as_str(), notes, " (permanent)");
        }
    }
    for (node, notes) in lasting.node_utilization.iter().filter(|(node, _)| shown(node)) {
        add(node.as_str(), notes, " (utilization, permanent)");
    }
    if args.target.is_none() {
        for (resource, notes) in lasting.resource_utilization.iter().filter(|_| !args.cluster_wide) {
            add(resource.as_str(), notes, " (utilization, permanent)");
        }
        add("cluster", &lasting.cluster, " (permanent)");
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_attribute_is_a_line_that_says_whose_it_is() {
        let node = |name: &str| NodeId::new(name).unwrap();
        let notes = |value: &str| BTreeMap::from([("rack".to_owned(), value.to_owned())]);
        let transient = BTreeMap::from([(node("alpha"), notes("1")), (node("beta"), BTreeMap::new())]);
        let lasting =
            Attributes { nodes: [(node("beta"), notes("2"))].into(), cluster: notes("3"), ..Attributes::default() };
        let mut args = Args {
            target: None,
            attribute: None,
            value: None,
            more: Vec::new(),
            delete: false,
            forever: false,
            cluster_wide: false,
            how: EditOptions::default(),
        };
        let all = "alpha: rack = 1\nbeta: rack = 2 (permanent)\ncluster: rack = 3 (permanent)\n";
        assert_eq!(format_attributes(&args, &transient, &lasting), all);
        args.target = Some(node("beta"));
        assert_eq!(format_attributes(&args, &transient, &lasting), "beta: rack = 2 (permanent)\n");
        args = Args { target: None, cluster_wide: true, ..args };
        assert_eq!(format_attributes(&args, &transient, &lasting), "cluster: rack = 3 (permanent)\n");
    }
}
