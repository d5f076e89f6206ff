//! Input of a summary. It shares the state of the node, so that another thread can do the work.

use super::derive::summarize;
use super::{SummaryContext, cluster_risks};
use crate::schedule::Schedule;
use api::control::ControlResponse;
use api::problem::{Problem, find_problems};
use api::risk::Risk;
use api::summary::{OpenOutage, Summary};
use cib::{Cib, RECOVERY_TIME};
use config::ResourceId;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// Complete input of a summary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SummarySource {
    pub(crate) context: SummaryContext,
    pub(crate) own_risks: Vec<Risk>,
    pub(crate) outages: BTreeMap<ResourceId, OpenOutage>,
    /// Times at which this node has first noticed risks and missing nodes, by their keys. Milliseconds since 1970.
    pub(crate) began_ms: BTreeMap<String, u64>,
    pub(crate) cib: Cib,
    pub(crate) schedule: Option<Arc<Schedule>>,
}

impl SummarySource {
    /// Returns the summary, as a reply to a client.
    #[must_use]
    pub fn to_response(&self) -> ControlResponse {
        ControlResponse::Summary(Box::new(self.to_summary()))
    }

    fn to_summary(&self) -> Summary {
        let SummarySource { context, own_risks, outages, began_ms, cib, schedule } = self;
        let risks = cluster_risks(cib, context.quorum.as_ref(), own_risks.clone(), context.wall_ms);
        let mut summary = summarize(cib, schedule.as_ref(), risks, context);
        summary.resources.iter_mut().for_each(|it| it.outage = outages.get(&it.name).cloned());
        summary.problems = find_problems(&summary, context.wall_ms);
        for it in summary.problems.iter_mut().filter(|it| it.down.is_empty()) {
            it.since_ms = it.since_ms.into_iter().chain(began_ms.get(&it.kind.key(&it.subject)).copied()).min();
        }
        summary
    }

    /// Returns the problems, and the time after which a failure ends without any event.
    pub(crate) fn to_problems(&self) -> (Vec<Problem>, Option<Duration>) {
        let summary = self.to_summary();
        let ages =
            summary.failures.iter().map(|it| Duration::from_millis(self.context.wall_ms.saturating_sub(it.wall_ms)));
        (summary.problems, ages.filter(|age| *age < RECOVERY_TIME).map(|age| RECOVERY_TIME - age).min())
    }

    /// Returns `true` if `later` has the same state, in the same second. Rules know no shorter times.
    #[must_use]
    pub fn is_valid_for(&self, later: &SummarySource) -> bool {
        let mut same = self.clone();
        same.context.wall_ms = later.context.wall_ms;
        self.context.wall_ms / 1000 == later.context.wall_ms / 1000 && same == *later
    }
}
