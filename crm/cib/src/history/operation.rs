//! Operation histories for agents (`crm_resource --list-operations`, `cibadmin --xpath`).

use crate::{Activity, Cluster, History, OperationKey};
use api::control::{OperationReport, OperationResult};
use config::{NodeId, ResourceId};

impl Cluster<'_> {
    /// Returns the last results of a resource on a node, followed by the pending operations.
    pub fn operation_reports(self, node: &NodeId, resource: &ResourceId, history: &History) -> Vec<OperationReport> {
        let started = history.started.as_ref().map(|started| started.agent.to_string());
        let written = self.config.resources.get(resource.base_name()).map(ToString::to_string);
        let agent = started.or(written).unwrap_or_default();
        let runs = matches!(history.activity(), Activity::Active | Activity::Doubtful);
        let report = |key: OperationKey, result| OperationReport {
            node: node.clone(),
            resource: resource.clone(),
            agent: agent.clone(),
            name: key.name.as_str().to_owned(),
            interval_ms: key.interval.map_or(0, config::to_millis),
            result,
            runs,
            promoted: runs && history.is_promoted(),
        };
        let mut records: Vec<_> = history.records.iter().collect();
        records.sort_by_key(|record| record.call);
        let ended = records.into_iter().map(|record| {
            let result = OperationResult {
                call: record.call,
                code: record.report.outcome.code(),
                wall_ms: record.wall_ms,
                elapsed_ms: config::to_millis(record.report.elapsed),
            };
            report(record.key(), Some(result))
        });
        let pending = history.pending.values().map(|pending| report(pending.key, None));
        ended.chain(pending).collect()
    }
}
