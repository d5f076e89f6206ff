//! Input of a summary. It shares the state of the node, so that another thread can do the work.

use super::derive::summarize;
use super::{SummaryContext, cluster_risks};
use crate::schedule::Schedule;
use api::control::ControlResponse;
use api::risk::Risk;
use api::summary::OpenOutage;
use cib::Cib;
use config::ResourceId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Complete input of a summary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SummarySource {
    pub(crate) context: SummaryContext,
    pub(crate) own_risks: Vec<Risk>,
    pub(crate) outages: BTreeMap<ResourceId, OpenOutage>,
    pub(crate) cib: Cib,
    pub(crate) schedule: Option<Arc<Schedule>>,
}

impl SummarySource {
    /// Returns the summary.
    #[must_use]
    pub fn to_response(&self) -> ControlResponse {
        let SummarySource { context, own_risks, outages, cib, schedule } = self;
        let risks = cluster_risks(cib, context.quorum.as_ref(), own_risks.clone(), context.wall_ms);
        let mut summary = summarize(cib, schedule.as_ref(), risks, context);
        summary.resources.iter_mut().for_each(|it| it.outage = outages.get(&it.name).cloned());
        ControlResponse::Summary(Box::new(summary))
    }

    /// Returns `true` if `later` has the same state, in the same second. Rules know no shorter times.
    #[must_use]
    pub fn is_valid_for(&self, later: &SummarySource) -> bool {
        let mut same = self.clone();
        same.context.wall_ms = later.context.wall_ms;
        self.context.wall_ms / 1000 == later.context.wall_ms / 1000 && same == *later
    }
}
