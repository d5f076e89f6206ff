//! Part of the durable state that a backup keeps, and that a restored cluster starts with.

use crate::{Cib, Durable, JobState};
use api::replication::REPLICATION;
use api::volume::RECORD;
use api::{ClusterMemory, LOST_RECORD};
use config::Overrides;

impl Cib {
    /// Returns the memory for a backup.
    #[must_use]
    pub fn memory(&self) -> ClusterMemory {
        let Durable { overrides, attributes, service_names, jobs, author, .. } = &self.durable;
        let mut attributes = attributes.clone();
        let is_read = |name: &String| self.definitions.written.used_attributes().contains(name.as_str());
        attributes.nodes.values_mut().for_each(|all| all.retain(|name, _| is_read(name)));
        attributes.cluster.retain(|name, _| name.starts_with(REPLICATION) || name.starts_with(RECORD));
        attributes.cluster.values_mut().for_each(|it| LOST_RECORD.clone_into(it));
        let mut overrides = Overrides { tickets: [].into(), rebalance: Vec::new(), ..overrides.clone() };
        for passing in std::mem::take(&mut overrides.passing_moves) {
            overrides.moves.remove(&passing);
        }
        let suspended_jobs = jobs.iter().filter(|(_, it)| it.suspended).map(|(name, _)| name.clone()).collect();
        let (service_names, author) = (service_names.0.clone(), author.clone());
        ClusterMemory { overrides, attributes, service_names, suspended_jobs, author }
    }
}

impl Durable {
    /// Returns the first state of a restored cluster with the memory of its backup.
    #[must_use]
    pub fn with_memory(mut self, memory: ClusterMemory) -> Durable {
        let ClusterMemory { overrides, attributes, service_names, suspended_jobs, author } = memory;
        self.author = author;
        (self.overrides, self.attributes, self.service_names.0) = (overrides, attributes, service_names);
        self.jobs
            .extend(suspended_jobs.into_iter().map(|it| (it, JobState { suspended: true, ..JobState::default() })));
        self
    }
}

#[cfg(test)]
mod tests {
    use crate::Durable;
    use crate::tests::cib;
    use config::TargetRole;

    #[test]
    fn a_backup_keeps_decisions_and_no_record() {
        let mut cib = cib();
        cib.durable.overrides.target_roles.insert("web".parse().unwrap(), TargetRole::Stopped);
        let name = format!("{}db", api::replication::REPLICATION);
        cib.durable.attributes.cluster =
            [(name.clone(), "{}".to_owned()), ("primary".to_owned(), "beta".to_owned())].into();
        let restored = Durable::first(cib.durable.text.clone()).with_memory(cib.memory());
        assert_eq!(restored.overrides, cib.durable.overrides);
        assert_eq!(restored.attributes.cluster, [(name, api::LOST_RECORD.to_owned())].into());
    }
}
