//! Keeps `paceline agent test` away from the services of a cluster. It would start a second copy, and stop it again.

use crate::commands::Context;
use client::{Failure, OwnCluster};
use config::{AgentRef, Claim, Config, ResourceId, Service};
use resource_agents::Metadata;
use std::collections::BTreeMap;

/// Service that a test would start.
pub(super) struct TestedService<'t> {
    pub(super) kind: &'t str,
    pub(super) metadata: &'t Metadata,
    pub(super) params: &'t BTreeMap<String, String>,
}

impl TestedService<'_> {
    /// Fails if the cluster of this host, or the selected one, may manage the service.
    pub(super) fn expect_unmanaged(&self, context: &Context<'_>) -> Result<(), Failure> {
        for cluster in [OwnCluster::find(), context.connect().map_or(OwnCluster::None, OwnCluster::of_daemon)] {
            let why = match &cluster {
                OwnCluster::None => None,
                OwnCluster::Unknown => {
                    Some("this host is a node, and its daemon does not list the services".to_owned())
                }
                OwnCluster::Known(config) => {
                    let found = config.resources.keys().find(|name| self.may_be(config, name));
                    found.map(|name| format!("it may be the service of the resource {name}"))
                }
            };
            if let Some(why) = why {
                let failure = Failure::refused("nothing was tested: the service could run twice").because(why);
                return Err(failure.hint("run the test on a host outside the cluster, with data of its own"));
            }
        }
        Ok(())
    }

    /// Returns `true` unless the parameters show that a resource is another service.
    fn may_be(&self, config: &Config, resource: &ResourceId) -> bool {
        let claims = Claim::of_agent(self.kind, |name| Vec::from_iter(self.params.get(name).map(String::as_str)));
        let is_claimed = config.claims(resource).iter().any(|it| claims.iter().any(|own| own.object == it.object));
        let values =
            |name: &str| config.parameter_values(resource, name).into_iter().map(|it| it.trim_end_matches('/'));
        let has = |name: &str, value: &str| values(name).any(|it| it == value.trim_end_matches('/'));
        let shares_path = self.params.iter().any(|(name, value)| value.starts_with('/') && has(name, value));
        is_claimed
            || match &config.resources[resource] {
                AgentRef::Service(Service::Unit(unit)) => unit.starts_with(&self.kind.to_lowercase()),
                AgentRef::Ocf { kind, .. } if kind == self.kind && claims.is_empty() => {
                    // Unique parameters identify a service. An agent without them often requires those that do.
                    let all = &self.metadata.parameters;
                    let has_unique = all.iter().any(|it| it.unique_group.is_some());
                    let keys = all.iter().filter(|it| if has_unique { it.unique_group.is_some() } else { it.required });
                    let is_same = |key: &&resource_agents::metadata::AgentParameter| {
                        let own = self.params.get(&key.name).or(key.default.as_ref());
                        own.is_some_and(|own| has(&key.name, own))
                            || values(&key.name).next().is_none() && own == key.default.as_ref()
                    };
                    let is_shared = |name| self.params.get(name).is_some_and(|own| has(name, own));
                    keys.clone().all(|it| is_same(&it)) || has_unique && keys.into_iter().any(|it| is_shared(&it.name))
                }
                _ => shares_path,
            }
    }
}
