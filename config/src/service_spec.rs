//! Identity of a service: the only definition of "this resource has changed".

use crate::agent::AgentRef;
use crate::cluster::Config;
use crate::written::{AttributeSet, Resource};
use std::collections::BTreeMap;

/// Agent of a primitive, and the parameters of its clone, its group and itself. The name, the position in the file and
/// the options for the cluster are no part of it.
#[derive(Clone, Debug)]
pub struct ServiceSpec<'c> {
    agent: &'c AgentRef,
    params: Vec<&'c AttributeSet>,
}

impl PartialEq for ServiceSpec<'_> {
    fn eq(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|it| it.params.iter().map(|set| (set.score, &set.rule, &set.values)));
        self.agent == other.agent && own.eq(others)
    }
}

impl<'c> ServiceSpec<'c> {
    /// Returns the service at the end of a chain that begins with the outermost resource; `None` without a primitive.
    #[must_use]
    pub fn of(chain: &[&'c Resource]) -> Option<ServiceSpec<'c>> {
        Some(ServiceSpec { agent: chain.last()?.agent()?, params: chain.iter().flat_map(|it| &it.params).collect() })
    }

    /// Adds the parameters of the operations in the same chain.
    #[must_use]
    pub fn with_operations(mut self, chain: &[&'c Resource]) -> ServiceSpec<'c> {
        self.params.extend(chain.iter().flat_map(|it| &it.operations).flat_map(|it| &it.params));
        self
    }

    /// Returns the services in these outermost resources, by name. Groups and clones have none.
    pub(crate) fn all_in(tops: &'c [Resource]) -> BTreeMap<&'c str, Option<ServiceSpec<'c>>> {
        let (mut all, mut open) = (BTreeMap::new(), Vec::from_iter(tops.iter().map(|top| vec![top])));
        while let Some(chain) = open.pop() {
            let resource = chain[chain.len() - 1];
            open.extend(resource.parts().into_iter().map(|part| [&chain[..], &[part]].concat()));
            all.insert(resource.id.as_str(), ServiceSpec::of(&chain));
        }
        all
    }
}

impl Config {
    /// Returns the service of a primitive. Searches all resources.
    #[must_use]
    pub fn find_service(&self, name: &str) -> Option<ServiceSpec<'_>> {
        ServiceSpec::of(&self.written.chain(name)?)
    }
}
