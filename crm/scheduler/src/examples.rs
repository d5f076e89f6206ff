//! Small clusters for the tests of this package.

use crate::situation::{AttributeSet, Configuration, Node, Situation};
use config::{AgentRef, Options};

/// Returns a cluster file with these nodes, one device that fences them all, and `rest`.
pub(crate) fn file(nodes: &[&str], rest: &str) -> String {
    let table = |(at, name): (usize, &&str)| format!("[nodes.{name}]\naddresses = [\"10.0.0.{}\"]\n", at + 1);
    let tables: String = nodes.iter().enumerate().map(table).collect();
    format!("[cluster]\nname = \"test\"\n{tables}[fencing.pdu]\nagent = \"fence_test\"\nnodes = {nodes:?}\n{rest}")
}

/// Returns a cluster with this file, whose nodes have just started.
pub(crate) fn started(text: &str) -> Situation {
    let parsed = config::parse(text);
    let config = parsed.config.unwrap_or_else(|| panic!("{text}: {:?}", parsed.problems));
    Situation::just_started(config.written, 1_800_000_000_000)
}

/// Returns a configuration with these nodes and cluster properties, and nothing else.
pub(crate) fn configuration(nodes: &[&str], properties: &[(&str, &str)]) -> Configuration {
    let node = |name: &&str| Node { id: (*name).into(), name: (*name).into(), ..Node::default() };
    Configuration { nodes: nodes.iter().map(node).collect(), properties: set(properties), ..Configuration::default() }
}

pub(crate) fn set<T: Options>(pairs: &[(&str, &str)]) -> Vec<AttributeSet<T>> {
    vec![AttributeSet { id: "set".into(), values: T::of(pairs.iter().copied()), ..AttributeSet::default() }]
}

pub(crate) fn agent(class: &str, name: &str) -> AgentRef {
    AgentRef::new(class, Some("pacemaker"), name)
}
