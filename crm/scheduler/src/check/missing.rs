//! Finds resources that should run in the present cluster but do not.

use super::{Finding, is_disabled, unpromoted_clones};
use crate::explain::first_obstacles;
use crate::facts::{self, Facts};
use crate::index::ResourceIx;
use crate::situation::Situation;
use crate::word::without_instance_number as base;
use std::collections::BTreeSet;

/// Returns the enabled primitives that do not run and the promotable clones without a promoted instance, in a cluster
/// without pending actions. Missing quorum is reported first.
#[must_use]
pub fn missing_resources(rest: &Situation) -> Vec<Finding> {
    let facts = facts::read(rest);
    let written = |it: &ResourceIx| facts[*it].is_primitive() && !facts[*it].removed;
    let primitives = || facts.all_resources().filter(written);
    let works = |name: &str| primitives().any(|it| base(&facts[it].id) == name && runs_online(&facts, it));
    let mut seen = BTreeSet::new();
    let idle = primitives()
        .map(|it| (it, base(&facts[it].id)))
        .filter(|&(it, name)| seen.insert(name) && !is_disabled(&facts, it) && !works(name));
    let names: Vec<&str> = idle.map(|(_, name)| name).collect();
    let quorum = "there is no quorum: nothing can be started".to_owned();
    let mut found: Vec<Finding> = Vec::new();
    found.extend((!rest.quorate).then_some(Finding { absent: None, behind: None, words: quorum }));
    let unpromoted = unpromoted_clones(rest);
    let listed: Vec<&str> = unpromoted.iter().map(|(name, _)| name.as_str()).chain(names.iter().copied()).collect();
    found.extend(unpromoted.iter().map(|(name, why)| {
        let words = format!("{name} should be promoted and is not: {why}");
        Finding { absent: Some(name.clone()), behind: None, words }
    }));
    found.extend(names.iter().zip(first_obstacles(rest, &names)).map(|(name, block)| {
        let why = block.as_ref().map(|block| format!(": {}", block.short_line(&listed))).unwrap_or_default();
        let may_run = primitives().any(|it| base(&facts[it].id) == *name && !facts[it].failed_on.is_empty());
        let words = format!("{name} {}{why}", if may_run { "has failed" } else { "should run and does not" });
        Finding { absent: Some((*name).to_owned()), behind: block.and_then(|block| block.behind), words }
    }));
    for failed in primitives().map(|it| &facts[it]).filter(|it| !names.contains(&base(&it.id))) {
        found.extend(failed.failed_on.iter().map(|&node| {
            let words = format!("{} has failed on {}, and is not recovered", base(&failed.id), facts[node].name);
            Finding { absent: None, behind: None, words }
        }));
    }
    found
}

/// Returns `true` if the resource runs without a failure on an online node.
fn runs_online(facts: &Facts<'_>, resource: ResourceIx) -> bool {
    let here = &facts[resource];
    let has_failed = |node| if here.failed_on.is_empty() { here.failed } else { here.failed_on.contains(node) };
    here.role.is_running() && here.on.iter().any(|node| facts[*node].online && !has_failed(node))
}
