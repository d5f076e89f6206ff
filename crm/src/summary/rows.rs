//! Rows of the resources in a summary. The last plan has those of the components that have not changed.

use super::resource::summarize_resource;
use crate::planning::{LastPlan, settings_at};
use crate::schedule::Schedule;
use api::summary::ResourceSummary;
use cib::Cib;
use config::{ResourceId, Scope};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Row of each primitive, in the order of `status`.
pub(crate) type Rows = Vec<Arc<ResourceSummary>>;

/// Returns the rows. `known` is a plan with rows, and the resources for which these may not hold.
pub(crate) fn derive_rows(
    cib: &Cib,
    schedule: Option<&Schedule>,
    (quorate, wall_ms): (bool, u64),
    known: Option<(&LastPlan, &Scope)>,
) -> Rows {
    let (settings, blocked) = (settings_at(cib, wall_ms), cib.fencing().blocked_by_limit());
    let derive = |name: &ResourceId| {
        let known = Vec::from_iter(cib.status.nodes.histories_of(name.as_str()));
        summarize_resource(cib, settings.facts(), name, &known, &blocked, schedule, quorate)
    };
    if let Some((plan, scope)) = known.filter(|(plan, _)| Arc::ptr_eq(&plan.cib.definitions, &cib.definitions)) {
        let update = |old: &ResourceSummary| {
            let ResourceSummary { name, group, clone, with, line, .. } = old.clone();
            Arc::new(ResourceSummary { group, clone, with, line, ..derive(&name) })
        };
        return plan
            .rows
            .iter()
            .map(|it| if scope.contains(it.name.as_str()) { update(it) } else { it.clone() })
            .collect();
    }
    // An edit can change the position of any row.
    let kept = known.iter().flat_map(|(plan, scope)| plan.rows.iter().filter(|it| !scope.contains(it.name.as_str())));
    let kept = BTreeMap::from_iter(kept.map(|it| (&it.name, it)));
    let (clones, primaries) = (cib.definitions.clones(), colocation_primaries(cib));
    let rows = shown_primitives(&cib.config).map(|(name, group)| {
        let clone = clones.get(name.as_str()).and_then(|clone| ResourceId::new(&clone.id).ok());
        let names = [Some(name), group.as_ref(), clone.as_ref()];
        let with = names.iter().flatten().filter_map(|it| primaries.get(it.as_str())).flatten().cloned().collect();
        let row = kept.get(name).map_or_else(|| derive(name), |it| ResourceSummary::clone(it));
        Arc::new(ResourceSummary { group, clone, with, line: cib.config.resource_lines.get(name).copied(), ..row })
    });
    rows.collect()
}

/// Returns the primitives in the order of the file, but the members of each group in their start order. Each has
/// the name of its group.
fn shown_primitives(config: &config::Config) -> impl Iterator<Item = (&ResourceId, Option<ResourceId>)> {
    let primitives = config.resource_order.iter().filter(|name| config.resources.contains_key(*name));
    let lines: BTreeMap<&str, usize> = primitives.map(ResourceId::as_str).zip(0..).collect();
    let mut tops = Vec::from_iter(config.written.resources.iter().map(|top| top.with_contents()));
    tops.sort_by_cached_key(|parts| parts.iter().filter_map(|it| lines.get(it.id.as_str()).copied()).min());
    tops.into_iter().flat_map(move |parts| {
        let group = parts.iter().find(|it| matches!(it.kind, config::written::ResourceKind::Group(_)));
        let group = group.and_then(|it| ResourceId::new(&it.id).ok());
        parts.into_iter().filter_map(move |it| Some((config.resources.get_key_value(it.id.as_str())?.0, group.clone())))
    })
}

/// Returns the primaries of mandatory colocations, by the name of the dependent.
fn colocation_primaries(cib: &Cib) -> BTreeMap<&str, Vec<ResourceId>> {
    let mut all: BTreeMap<&str, Vec<ResourceId>> = BTreeMap::new();
    for it in cib.config.written.constraints.colocations.iter().filter(|it| it.score.is_mandatory()) {
        all.entry(&it.dependent).or_default().extend(ResourceId::new(&it.primary));
    }
    all
}
