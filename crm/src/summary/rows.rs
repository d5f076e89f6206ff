//! Rows of the resources in a summary. Only those whose input has changed are derived again.

use super::resource::summarize_resource;
use crate::planning::Settings;
use crate::schedule::{Details, Schedule};
use api::summary::ResourceSummary;
use cib::{Cib, Durable, InstanceHistory, NodeStatus, Status};
use config::ResourceId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

/// Rows of the last summary, with their input.
struct Rows {
    rows: Vec<Arc<ResourceSummary>>,
    settings: Weak<Settings>,
    durable: Durable,
    status: Status,
    schedule: Option<Arc<Schedule>>,
    quorate: bool,
}

/// Returns a row for each primitive.
pub(super) fn summarize_resources(
    cib: &Cib,
    settings: &Arc<Settings>,
    schedule: Option<&Arc<Schedule>>,
    quorate: bool,
) -> Vec<ResourceSummary> {
    let blocked = cib.fencing().blocked_by_limit();
    let derive = |name: &ResourceId, known: &[InstanceHistory<'_>]| {
        summarize_resource(cib, settings.facts(), name, known, &blocked, schedule.map(|it| &**it), quorate)
    };
    let update = |old: &Arc<ResourceSummary>| {
        let ResourceSummary { name, group, clone, with, .. } = ResourceSummary::clone(old);
        let known = Vec::from_iter(cib.status.nodes.histories_of(name.as_str()));
        Arc::new(ResourceSummary { group, clone, with, ..derive(&name, &known) })
    };
    let new = cib.definitions.memo.update::<Rows>(|last| {
        let (settings, durable, status) = (Arc::downgrade(settings), cib.durable.clone(), cib.status.clone());
        let new = Rows { rows: Vec::new(), settings, durable, status, schedule: schedule.cloned(), quorate };
        let updated = last.and_then(|last| {
            let names = changed_resources(&last, &new)?;
            Some(
                last.rows
                    .iter()
                    .map(|it| if names.contains(it.name.as_str()) { update(it) } else { it.clone() })
                    .collect(),
            )
        });
        Arc::new(Rows { rows: updated.unwrap_or_else(|| derive_all(cib, derive)), ..new })
    });
    new.rows.iter().map(|it| ResourceSummary::clone(it)).collect()
}

/// Returns the resources whose rows may differ; `None` for all.
fn changed_resources<'r>(old: &'r Rows, new: &'r Rows) -> Option<BTreeSet<&'r str>> {
    let common = |it: &'r Rows| {
        (
            it.settings.as_ptr(),
            it.quorate,
            it.schedule.as_ref().map(|it| &it.standby),
            &it.durable,
            common_status(&it.status),
        )
    };
    if common(old) != common(new) {
        return None;
    }
    let mut names = Vec::from_iter(old.status.nodes.differences(&new.status.nodes));
    names.extend(changed_keys(&old.status.restarts, &new.status.restarts));
    names.extend(changed_keys(&old.status.unverified, &new.status.unverified));
    if let Some((old, new)) = old.schedule.as_ref().zip(new.schedule.as_ref()).filter(|it| !Arc::ptr_eq(it.0, it.1)) {
        names.extend(changed_keys(&old.placement, &new.placement).chain(changed_keys(&old.reasons, &new.reasons)));
        names.extend(changed_keys(&old.details.if_managed, &new.details.if_managed));
        names.extend(old.intended.symmetric_difference(&new.intended));
        for it in [old, new] {
            let Details { staying, unpromoted, after_jobs, outdated, .. } = &it.details;
            names.extend(staying.keys().chain(unpromoted.keys()).chain(after_jobs.keys()).chain(it.frozen.keys()));
            names.extend(it.waits.resources().chain(outdated.keys().map(|it| &it.1)));
        }
    }
    Some(names.into_iter().map(ResourceId::base_name).collect())
}

/// Returns the status without what belongs to single resources, and without counters that no row shows.
fn common_status(status: &Status) -> Status {
    let (calls, restarts, unverified, counters, incidents) = Default::default();
    let mut common = Status { calls, restarts, unverified, counters, incidents, ..status.clone() };
    for NodeStatus { resources, attributes, dampened, last_report, .. } in common.nodes.values_mut() {
        (*resources, *attributes, *dampened, *last_report) = Default::default();
    }
    common
}

/// Returns the keys whose values differ.
fn changed_keys<'m, V: PartialEq>(
    old: &'m BTreeMap<ResourceId, V>,
    new: &'m BTreeMap<ResourceId, V>,
) -> impl Iterator<Item = &'m ResourceId> {
    let rest = old.keys().skip(new.len()).chain(new.keys().skip(old.len()));
    let moved = old.iter().zip(new).filter(|(one, other)| one != other).flat_map(|(one, other)| [one.0, other.0]);
    moved.chain(rest).filter(|name| old.get(*name) != new.get(*name))
}

fn derive_all(
    cib: &Cib,
    derive: impl Fn(&ResourceId, &[InstanceHistory<'_>]) -> ResourceSummary,
) -> Vec<Arc<ResourceSummary>> {
    let (known, clones) = (cib.status.nodes.histories_by_resource(), cib.definitions.clones());
    let primaries = colocation_primaries(cib);
    let rows = shown_primitives(&cib.config).map(|(name, group)| {
        let clone = clones.get(name.as_str()).and_then(|clone| ResourceId::new(&clone.id).ok());
        let names = [Some(name), group.as_ref(), clone.as_ref()];
        let with = names.iter().flatten().filter_map(|it| primaries.get(it.as_str())).flatten().cloned().collect();
        let known = known.get(name.as_str()).map(Vec::as_slice).unwrap_or_default();
        Arc::new(ResourceSummary { group, clone, with, ..derive(name, known) })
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
