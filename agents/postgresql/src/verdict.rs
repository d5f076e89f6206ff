//! Result of the [comparison](compare) for one instance, with what an operator has forced, and its explanation.

use crate::comparison::compare;
use crate::context::Context;
use crate::{Comparison, Data, Error, Nodes, Proof, Report, Result, State};
use api::join_names;
use std::collections::BTreeMap;

/// Returns `false` for a report from before the promotion of this instance.
pub(crate) fn is_fresh(it: &Context, report: &Report) -> bool {
    it.report.promotion.is_none_or(|number| report.seen.contains(&number))
}

/// Compares the reports of all instances. If that has no result, a forced promotion uses the data of this one.
pub(crate) fn compare_reports(it: &Context, is_resting: bool) -> Result<Comparison> {
    let (me, record, none) = (&it.options.node, it.cluster.record.as_ref(), Nodes::new());
    let all = record.map(|_| &none).or(it.cluster.possible.as_ref()).ok_or(Error::NoPlan)?;
    let reports = it.cluster.reports.iter().filter(|(_, other)| is_fresh(it, other)).chain([(me, &it.report)]);
    let known = BTreeMap::from_iter(reports.filter_map(|(node, report)| Some((node.clone(), report.data?))));
    let (restores, standbys) = (restoring_nodes(it), record.map_or(&none, |record| &record.standbys));
    let comparison = match compare(record, &known, all) {
        _ if !restores.is_empty() => Comparison::Conflict(restores),
        Comparison::Create(node) if it.cluster.has_lost_record => Comparison::Wait(vec![[node].into()]),
        // Its writes would wait for a standby anyway. The log of that shows if the disk of the primary is old.
        Comparison::Complete(.., Proof::Primary)
            if known.len() == 1 && !standbys.is_empty() && !is_resting && !it.options.continues_alone =>
        {
            Comparison::Wait(standbys.iter().map(|node| [node.clone()].into()).collect())
        }
        other => other,
    };
    let is_first = it.cluster.reports.values().all(|other| other.data == Some(Data::Empty));
    Ok(match (comparison, it.report.data.filter(|_| it.cluster.is_forced)) {
        (Comparison::Wait(_) | Comparison::Conflict(_), Some(Data::Log { end, .. })) => {
            Comparison::Complete(me.clone(), end, Proof::Operator)
        }
        (Comparison::Wait(_), Some(Data::Empty)) if is_first => Comparison::Create(me.clone()),
        (comparison, _) => comparison,
    })
}

/// Returns the nodes whose data an operator has prepared for a restore.
fn restoring_nodes(it: &Context) -> Nodes {
    let all = it.cluster.reports.iter().chain([(&it.options.node, &it.report)]);
    all.filter(|(_, report)| report.is_restore).map(|(node, _)| node.clone()).collect()
}

/// Says why no instance is promoted, and what forcing would lose. Only the instance with the longest log does so.
pub(crate) fn describe_obstacle(
    it: &Context,
    comparison: &Comparison,
    state: Option<&State>,
) -> Option<(Error, String)> {
    let (me, end) = (&it.options.node, it.report.end());
    let is_better = |(node, other): (_, &Report)| {
        if other.data.is_some() { (other.end(), me) > (end, node) } else { end.is_none() }
    };
    if it.report.data.is_none() || !restoring_nodes(it).is_empty() || it.cluster.reports.iter().any(is_better) {
        return None;
    }
    let cause = match comparison {
        Comparison::Wait(sets)
            if end.is_none()
                && sets.iter().flatten().all(|node| node == me || it.cluster.reports.contains_key(node)) =>
        {
            format!(
                "the cluster has recorded a database with this name, but {} is empty. Check `datadir` and its disk",
                it.options.data.display()
            )
        }
        Comparison::Conflict(nodes) if it.cluster.record.is_none() => {
            format!("{} have different databases. Keep one, and rename the other directories", join_names(nodes))
        }
        Comparison::Wait(sets) => {
            let sets = sets.iter().map(|nodes| join_names(nodes).replace(", ", " and "));
            format!(
                "it waits for the data on {}, which may have more acknowledged writes",
                Vec::from_iter(sets).join(", or on ")
            )
        }
        Comparison::Conflict(nodes) => {
            format!("the data on {} was promoted outside of the cluster", join_names(nodes))
        }
        Comparison::Complete(..) | Comparison::Create(_) => return None,
    };
    let commit =
        state.and_then(|it| it.last_commit.as_ref()).map(|time| format!(" (last commit: {time})")).unwrap_or_default();
    let loss = match (comparison, end) {
        (Comparison::Conflict(_), _) => "all writes that only other nodes have".to_owned(),
        (_, Some(end)) => format!("all writes after {end}{commit}"),
        (_, None) => "everything, and creates an empty database".to_owned(),
    };
    Some((Error::NotPromoted(cause), loss))
}
