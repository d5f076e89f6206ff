//! Roles, lags and problems that the agents of replicated services report.

use api::control::{PlannedAction, PromotionLoss};
use api::problem::{ProblemKind, Topic};
use api::replication::{FORCE_PROMOTION, Lags, REPLICATION, REPLICATION_LAG, Replication, ReplicationState};
use api::risk::Risk;
use api::summary::ResourceSummary;
use cib::{Activity, Cib};
use config::{BuiltIn, NodeId, OperationName, ResourceId};
use resource_agents::single_line;
use serde::de::DeserializeOwned;

/// Returns the values of the attributes with this prefix, for the instances that run.
fn reports<'c, T: DeserializeOwned>(
    cib: &'c Cib,
    prefix: &'c str,
) -> impl Iterator<Item = (ResourceId, &'c NodeId, T)> {
    let all = cib.status.nodes.online().flat_map(|(node, it)| it.attributes.iter().map(move |it| (node, it)));
    all.filter_map(move |(node, (name, value))| {
        let resource = cib.durable.service_names.resource_of(&ResourceId::new(name.strip_prefix(prefix)?).ok()?);
        cib.history(node, &resource).filter(|it| it.activity() == Activity::Active || it.is_starting())?;
        Some((resource, node, serde_json::from_str(value).ok()?))
    })
}

fn find_kind(cib: &Cib, resource: &ResourceId) -> Option<&'static BuiltIn> {
    cib.definitions.resources.get(resource)?.built_in()
}

/// Returns the number of bytes that an instance lags behind its primary, if it is a standby that replicates.
pub(crate) fn standby_lag(cib: &Cib, resource: &ResourceId, node: &NodeId) -> Option<u64> {
    let (.., own) = reports::<Replication>(cib, REPLICATION).find(|it| it.0 == *resource && it.1 == node)?;
    let (.., lags) = reports::<Lags>(cib, REPLICATION_LAG).find(|it| it.0 == *resource)?;
    lags.get(node).copied().filter(|_| own.state == ReplicationState::Standby)
}

/// Adds the reports to the instances.
pub(super) fn add_replication(cib: &Cib, rows: &mut [ResourceSummary]) {
    let lags = Vec::from_iter(reports::<Lags>(cib, REPLICATION_LAG));
    for (resource, node, mut report) in reports::<Replication>(cib, REPLICATION) {
        let measured = lags.iter().find(|it| it.0 == resource && report.state == ReplicationState::Standby);
        report.lag_bytes = measured.and_then(|(.., lags)| lags.get(node).copied());
        let mut instances = rows.iter_mut().filter(|it| it.name == resource).flat_map(|it| &mut it.instances);
        if let Some(instance) = instances.find(|it| it.node == *node) {
            instance.replication = Some(report);
        }
    }
}

/// Returns what the first promotion of each service would lose. Later ones depend on later reports.
pub(crate) fn promotion_losses(cib: &Cib, actions: &[PlannedAction]) -> Vec<PromotionLoss> {
    let promotions =
        actions.iter().flat_map(|it| &it.call).filter(|it| it.operation == OperationName::Promote.as_str());
    let of_instance = |(resource, node, report): (ResourceId, &NodeId, Replication)| {
        let is_next = promotions.clone().find(|it| it.resource == resource).is_some_and(|it| it.node == *node);
        let (node, noun) = (node.clone(), find_kind(cib, &resource).map_or("", |kind| kind.promotion_loss));
        report.promotion_loses.into_iter().filter(move |_| is_next).map(move |(name, is_avoidable)| PromotionLoss {
            resource: resource.clone(),
            node: node.clone(),
            noun: noun.to_owned(),
            name: single_line(&name),
            is_avoidable,
        })
    };
    reports(cib, REPLICATION).flat_map(of_instance).collect()
}

/// Returns the first reported risk of each kind and service, with all nodes that report the same.
pub(super) fn reported_risks(cib: &Cib) -> Vec<Risk> {
    let (all, mut risks) = (Vec::from_iter(reports::<Replication>(cib, REPLICATION)), Vec::<Risk>::new());
    for (resource, reported) in all.iter().flat_map(|(resource, _, it)| it.risks.iter().map(move |it| (resource, it))) {
        let same = all.iter().filter(|it| it.0 == *resource && it.2.risks.contains(reported));
        let texts = find_kind(cib, resource).map_or(&[][..], |kind| kind.risks);
        let risk = reported.to_risk(texts, resource, &Vec::from_iter(same.map(|it| it.1)));
        risks.extend(risks.iter().all(|known| !known.is_same(&risk)).then_some(risk));
    }
    risks
}

/// Returns a risk for each reported problem.
pub(super) fn replication_risks(cib: &Cib) -> impl Iterator<Item = Risk> {
    reports::<Replication>(cib, REPLICATION).filter_map(|(resource, node, report)| {
        let topic = Topic::from((&resource, node));
        let risk =
            Risk::new(ProblemKind::Replication, topic.clone(), format!("{topic} {}", single_line(&report.problem?)));
        // A node that is fenced may return with the missing writes.
        let Some(loss) = report.forcing_loses.filter(|_| cib.status.fencing.open.is_empty()) else { return Some(risk) };
        let service = cib.durable.service_names.service_of(&resource);
        let command = format!("paceline node attribute {node} {FORCE_PROMOTION}{service} true");
        Some(
            risk.with_remedy(
                format!(
                    "If a node with the data is missing, bring it back. Forcing it loses {}. To force it",
                    single_line(&loss)
                ),
                command,
            )
            .losing_data(),
        )
    })
}
