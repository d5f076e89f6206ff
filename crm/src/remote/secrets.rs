//! Secrets on a remote node. It cannot request any: each member sends those that the node may have.

use cib::Generation;
use config::{SecretId, SecretSource, SecretValue, SecretValues};
use std::collections::BTreeMap;

/// Names of all secrets of the cluster, with the values that one remote node may have.
pub type SecretOffer = BTreeMap<SecretId, Option<SecretValue>>;

/// Values for agents, each with the version of the CIB that it is from.
///
/// A value stays when the node loses its access: the service must still stop. For a secret that the node never
/// received, agents get the reference, so that the node can probe a resource that it must not run.
#[derive(Debug, Default)]
pub(super) struct RemoteSecrets(BTreeMap<SecretId, (Generation, SecretValue)>);

impl RemoteSecrets {
    /// Records the offer of a member, which may lag behind the others. Returns all values if they have changed.
    pub(super) fn record(&mut self, generation: Generation, offer: SecretOffer) -> Option<SecretValues> {
        let before = self.values();
        self.0.retain(|name, (known, _)| offer.contains_key(name) || *known > generation);
        for (name, value) in offer {
            let reference = SecretValue::new(SecretSource::Stored(name.clone()).to_string());
            let known = self.0.entry(name).or_insert((generation, reference.clone()));
            if let Some(value) = value.filter(|_| known.0 <= generation || known.1 == reference) {
                *known = (generation, value);
            }
        }
        Some(self.values()).filter(|now| *now != before)
    }

    /// Accepts any version from now on: a restored cluster can have a lower one.
    pub(super) fn reset_versions(&mut self) {
        self.0.values_mut().for_each(|(known, _)| *known = Generation::default());
    }

    fn values(&self) -> SecretValues {
        self.0.iter().map(|(name, (_, value))| (name.clone(), value.clone())).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_member_does_not_bring_back_an_old_value() {
        let (mut secrets, name) = (RemoteSecrets::default(), SecretId::new("db").unwrap());
        for (index, offered, used) in
            [(2, None, "${secret:db}"), (1, Some("a"), "a"), (4, Some("b"), "b"), (3, Some("a"), "b"), (5, None, "b")]
        {
            secrets.record(Generation::new(1, index), [(name.clone(), offered.map(SecretValue::new))].into());
            assert_eq!(secrets.values()[&name].expose(), used);
        }
        assert_eq!(secrets.record(Generation::new(1, 3), SecretOffer::new()), None);
        assert_eq!(secrets.record(Generation::new(1, 6), SecretOffer::new()), Some(SecretValues::new()));
    }
}
