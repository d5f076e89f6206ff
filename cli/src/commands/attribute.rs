//! `paceline node attribute [NODE [NAME [VALUE]]]`, and `NODE NAME=VALUE ...`, which changes the cluster file.

use super::Context;
use super::edit::{EditOptions, edit_config};
use super::settle::ExpectedResult;
use api::control::ControlRequest;
use api::{Attribute, AttributeTarget, Attributes};
use client::{Failure, TemporaryAttributes};
use config::NodeId;
use config_edit::FileChange;
use serde_json::json;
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
    /// Show the attributes as JSON
    #[arg(long, conflicts_with_all = ["value", "delete"])]
    json: bool,
    #[command(flatten)]
    how: EditOptions,
}

pub(crate) fn run(args: Args, context: &Context<'_>) -> Result<(), Failure> {
    let is_written = args.attribute.as_ref().is_some_and(|name| name.contains('='));
    if let Some(node) = args.target.as_ref().filter(|_| is_written) {
        if args.delete || args.forever || args.json {
            return Err(Failure::usage("--delete, --forever and --json cannot be used with NAME=VALUE")
                .hint("to delete an attribute from the cluster file, write NAME="));
        }
        let words = std::iter::once(node.to_string()).chain(args.attribute).chain(args.value).chain(args.more);
        return edit_config(FileChange::SetNodeAttributes, words.collect(), &args.how, context);
    }
    if !args.more.is_empty() || args.how.is_about_file() {
        return Err(Failure::usage("these options apply only to attributes in the cluster file")
            .hint("to set an attribute in the cluster file, write NAME=VALUE"));
    }
    let mut client = context.connect()?;
    let (Some(node), Some(name)) = (&args.target, &args.attribute) else {
        let (transient, lasting) = client.request_attributes()?;
        let all = list_attributes(&args, &transient, &lasting);
        context.output.json_or_text(args.json, &all, || {
            if all.is_empty() { "no attributes are set\n".to_owned() } else { format_attributes(&all) }
        });
        return Ok(());
    };
    if args.value.is_none() && !args.delete {
        let (transient, lasting) = client.request_attributes()?;
        let incarnation = transient.get(node).filter(|_| !args.forever).and_then(|notes| notes.get(name));
        let value = incarnation.or_else(|| lasting.nodes.get(node)?.get(name));
        let missing = || Failure::refused(format!("{node} has no attribute {name}"));
        let value = value.ok_or_else(missing)?;
        let shown = json!({ "owner": node, "name": name, "value": value, "permanent": incarnation.is_none() });
        context.output.json_or_text(args.json, &shown, || format!("{value}\n"));
        return Ok(());
    }
    let node = node.clone();
    let subject = if args.forever { AttributeTarget::Node { node } } else { AttributeTarget::Transient { node } };
    let attribute = Attribute { subject, name: name.clone(), value: args.value };
    let done = attribute.to_string();
    args.how.run.request_or_preview(
        &mut client,
        &ControlRequest::SetAttribute { attribute },
        &done,
        ExpectedResult::Well,
        context,
    )
}

/// Attribute in a list.
#[derive(serde::Serialize)]
struct ShownAttribute {
    /// Name of the node or resource; `None` for the cluster.
    owner: Option<String>,
    name: String,
    value: String,
    permanent: bool,
    utilization: bool,
}

fn format_attributes(all: &[ShownAttribute]) -> String {
    let line = |ShownAttribute { owner, name, value, permanent, utilization }: &ShownAttribute| {
        let kind = match (utilization, permanent) {
            (true, _) => " (utilization, permanent)",
            (false, true) => " (permanent)",
            (false, false) => "",
        };
        format!("{}: {name} = {value}{kind}\n", owner.as_deref().unwrap_or("cluster"))
    };
    all.iter().map(line).collect()
}

fn list_attributes(args: &Args, transient: &TemporaryAttributes, lasting: &Attributes) -> Vec<ShownAttribute> {
    let mut lines = Vec::new();
    let mut add = |owner: Option<&str>, notes: &BTreeMap<String, String>, permanent, utilization| {
        for (name, value) in notes.clone() {
            lines.push(ShownAttribute { owner: owner.map(str::to_owned), name, value, permanent, utilization });
        }
    };
    let shown = |node: &&NodeId| !args.cluster_wide && args.target.as_ref().is_none_or(|target| target == *node);
    for node in transient.keys().filter(shown) {
        add(Some(node.as_str()), &transient[node], false, false);
        if let Some(notes) = lasting.nodes.get(node) {
            add(Some(node.as_str()), notes, true, false);
        }
    }
    for (node, notes) in lasting.node_utilization.iter().filter(|(node, _)| shown(node)) {
        add(Some(node.as_str()), notes, true, true);
    }
    if args.target.is_none() {
        for (resource, notes) in lasting.resource_utilization.iter().filter(|_| !args.cluster_wide) {
            add(Some(resource.as_str()), notes, true, true);
        }
        add(None, &lasting.cluster, true, false);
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
            json: false,
            how: EditOptions::default(),
        };
        let all = "alpha: rack = 1\nbeta: rack = 2 (permanent)\ncluster: rack = 3 (permanent)\n";
        assert_eq!(format_attributes(&list_attributes(&args, &transient, &lasting)), all);
        args.target = Some(node("beta"));
        assert_eq!(format_attributes(&list_attributes(&args, &transient, &lasting)), "beta: rack = 2 (permanent)\n");
        args = Args { target: None, cluster_wide: true, ..args };
        assert_eq!(format_attributes(&list_attributes(&args, &transient, &lasting)), "cluster: rack = 3 (permanent)\n");
    }
}
