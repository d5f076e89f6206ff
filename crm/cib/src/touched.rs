//! Record of the resources that changes of a CIB have touched, so that a plan considers only their components.
//!
//! Histories need no record, because two copies of them show their differences. Of all other changes, only those that
//! [`Cib::record_touched`] names are local. A new kind of change touches all resources.

use crate::file::service_name::SCORE_PREFIX;
use crate::{ChangeNews, Cib, CibChange, RemoteChange, RemoteReport, ResourceMap};
use api::replication::REPLICATION;
use api::volume::RECORD;
use api::{Attribute, AttributeTarget, OverrideEdit};
use config::{ResourceId, Scope};
use std::sync::Arc;

/// Counters of changes. Only the difference between two copies has a meaning.
#[derive(Clone, Debug, Default)]
pub struct Touched {
    /// Identity of the last change that concerned all resources.
    era: Arc<()>,
    /// Number of changes of each name since then.
    counts: ResourceMap<u64>,
}

impl PartialEq for Touched {
    fn eq(&self, _: &Touched) -> bool {
        true
    }
}

impl Eq for Touched {}

impl Touched {
    /// Records a change that may concern all resources.
    pub fn add_all(&mut self) {
        *self = Touched::default();
    }

    /// Records a change of these names; `None` stands for all.
    pub(crate) fn add_names(&mut self, names: Option<impl IntoIterator<Item = impl AsRef<str>>>) {
        let base_name = |name: &str| ResourceId::new(name.split(':').next()?).ok();
        match names.and_then(|names| names.into_iter().map(|it| base_name(it.as_ref())).collect::<Option<Vec<_>>>()) {
            Some(names) => names.iter().for_each(|name| *self.counts.get_or_default(name) += 1),
            None => self.add_all(),
        }
    }

    /// Returns the names that were touched since an earlier copy; `None` for all.
    #[must_use]
    pub fn since(&self, old: &Touched) -> Option<Scope> {
        let names = || self.counts.differences(&old.counts).into_iter().map(ToString::to_string).collect();
        Arc::ptr_eq(&self.era, &old.era).then(names)
    }
}

impl Cib {
    /// Records what an accepted change has touched. If one of its consequences reaches further, that records itself.
    pub(crate) fn record_touched(&mut self, change: &CibChange, news: Option<&ChangeNews>) {
        use OverrideEdit::{Ban, EndMove, Move, MoveOnce, TargetRole, TargetRoles};
        let of = |resources: &[&ResourceId]| Some(Vec::from_iter(resources.iter().map(ToString::to_string)));
        let names = match (change, news) {
            (_, Some(ChangeNews::Recorded { report, .. })) => of(&[&report.resource]),
            (_, Some(ChangeNews::Noted(attribute))) => self.readers_of(attribute),
            (
                CibChange::Override(
                    edit @ (TargetRole { .. }
                    | TargetRoles(_)
                    | Move { .. }
                    | MoveOnce { .. }
                    | EndMove { .. }
                    | Ban { .. }),
                ),
                _,
            ) => of(&edit.resources()),
            (CibChange::Restart(resources), _) => of(&Vec::from_iter(resources.names())),
            (CibChange::Job { job, .. }, _) => self.config.jobs.get(job).and_then(|job| of(&[&job.with])),
            (
                CibChange::Cleanup { resource: Some(resource), .. }
                | CibChange::ClearFailures { resource, .. }
                | CibChange::Forget { resource, .. },
                _,
            ) => of(&[resource]),
            // A new file and a report of risks record themselves. Each plan has all roll-outs.
            (CibChange::Configure { .. } | CibChange::Risks { .. } | CibChange::RollOuts { .. }, _)
            | (CibChange::Alerted { .. } | CibChange::Outage(_) | CibChange::Record { .. }, _)
            | (CibChange::Note { .. } | CibChange::Dampen { .. } | CibChange::Override(_), None) => of(&[]),
            (CibChange::Checked { check, .. }, _) if !check.is_attempt => of(&[]),
            (CibChange::Remote { change: RemoteChange::Report { report, .. }, .. }, None)
                if matches!(report.report, RemoteReport::Result { .. }) =>
            {
                of(&[])
            }
            _ => None,
        };
        self.touched.add_names(names);
    }

    /// Returns the resources whose plans read an attribute; `None` for all.
    fn readers_of(&self, Attribute { subject, name, .. }: &Attribute) -> Option<Vec<String>> {
        match subject {
            AttributeTarget::Node { .. } | AttributeTarget::Transient { .. } => {
                let of_resource = self.durable.service_names.attribute_of_resource(name);
                let scored = Vec::from_iter(of_resource.strip_prefix(SCORE_PREFIX).map(str::to_owned));
                (!self.definitions.all_read_attribute(name)).then_some(scored)
            }
            AttributeTarget::Cluster => [REPLICATION, RECORD].iter().any(|it| name.starts_with(it)).then(Vec::new),
            AttributeTarget::NodeUtilization { .. } | AttributeTarget::ResourceUtilization { .. } => None,
        }
    }
}
