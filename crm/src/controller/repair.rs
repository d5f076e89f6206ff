//! Repair of a fence device while the only member of a `two-node` cluster needs it to get quorum.
//!
//! Without quorum, nothing can be stored. So a file that differs only in its fence devices, or a secret of such a
//! device, is kept in memory, and the fencer uses it. It is submitted as an ordinary change when this node has fenced
//! the other one.

use super::acknowledge::CLIENT_TIMEOUT;
use super::{Controller, ControllerOutput};
use crate::shell::ClientId;
use api::RefusedChange;
use api::control::{ControlResponse, Refusal};
use api::event::EventKind;
use cib::CibChange;
use config::{Config, SecretId, SecretValue, SecretValues};
use std::sync::Arc;
use std::time::Instant;

/// Change that waits for quorum.
#[derive(Clone, Debug)]
pub(super) struct Repair {
    /// Cluster file and secrets after this change and all earlier ones.
    config: Arc<Config>,
    secrets: Arc<SecretValues>,
    change: CibChange,
    /// Client that still waits, and the time of its request.
    client: Option<(ClientId, Instant)>,
}

impl Controller {
    /// Returns the cluster file whose fence devices this node uses.
    pub(crate) fn fencing_config(&self) -> &Arc<Config> {
        self.repairs.last().map_or(&self.cib.config, |repair| &repair.config)
    }

    /// Returns the secrets that the programs of this node get.
    pub(crate) fn provided_secrets(&self) -> &Arc<SecretValues> {
        self.repairs.last().map_or(&self.cib.durable.secrets, |repair| &repair.secrets)
    }

    /// Uses the fence devices of `config`, and submits `change` when there is quorum.
    ///
    /// # Errors
    /// Refuses a file that differs in anything else.
    pub(crate) fn repair_fencing(
        &mut self,
        client: ClientId,
        config: Arc<Config>,
        change: CibChange,
        now: Instant,
    ) -> Result<(), RefusedChange> {
        let active = &self.cib.config;
        let rest = Config { devices: active.devices.clone(), levels: active.levels.clone(), ..Config::clone(&config) };
        if !config::diff(active, &rest).is_empty() {
            let message =
                "the cluster file was not changed: until the other node is fenced, only fence devices can change";
            let hint = "repair its fence device; if the node is off: paceline fencing confirm NODE";
            return Err(RefusedChange::new(Refusal::NotQuorate, message, Some(hint)));
        }
        let secrets = Arc::clone(self.provided_secrets());
        self.add_repair(Repair { config, secrets, change, client: Some((client, now)) });
        Ok(())
    }

    /// Uses this value of a secret that only fence devices have, and submits it when there is quorum.
    pub(crate) fn repair_secret(&mut self, client: ClientId, name: SecretId, value: SecretValue, now: Instant) {
        let (config, mut secrets) = (Arc::clone(self.fencing_config()), Arc::clone(self.provided_secrets()));
        Arc::make_mut(&mut secrets).insert(name.clone(), value.clone());
        let change = CibChange::Secret(name, Some(value));
        self.add_repair(Repair { config, secrets, change, client: Some((client, now)) });
    }

    fn add_repair(&mut self, new: Repair) {
        if let Some(mut old) = self.repairs.extract_if(.., |old| old.subject() == new.subject()).next() {
            self.outputs.extend(old.refuse(Refusal::Conflict, "was not stored: a later one has replaced it"));
        }
        self.repairs.push(new);
    }

    pub(super) fn submit_repairs(&mut self) {
        for Repair { change, client, .. } in std::mem::take(&mut self.repairs) {
            match client {
                Some((client, since)) => self.submit_for(client, None, change, since),
                None => self.submit_change(change),
            }
        }
    }

    /// Drops the changes because their view has ended.
    pub(super) fn drop_repairs(&mut self) {
        for mut repair in std::mem::take(&mut self.repairs) {
            let result = "was not stored: the other node has returned; repeat the command";
            self.outputs.extend(repair.refuse(Refusal::Conflict, result));
            self.push_event(EventKind::Alert, None, format!("{} {result}", repair.subject()));
        }
    }

    pub(super) fn repair_deadline(&self) -> Option<Instant> {
        self.repairs.iter().filter_map(Repair::deadline).min()
    }

    pub(super) fn expire_repairs(&mut self, now: Instant) {
        let result = "is used for fencing, but is not stored until this node has fenced the other one";
        let expired = self.repairs.iter_mut().filter(|it| it.deadline().is_some_and(|deadline| deadline <= now));
        self.outputs.extend(expired.filter_map(|it| it.refuse(Refusal::Unknown, result)));
    }
}

impl Repair {
    fn subject(&self) -> String {
        match &self.change {
            CibChange::Secret(name, _) => format!("the new value of the secret {name}"),
            _ => "the cluster file with the repaired fence device".to_owned(),
        }
    }

    fn deadline(&self) -> Option<Instant> {
        self.client.map(|(_, since)| since + CLIENT_TIMEOUT)
    }

    /// Returns the reply for the client, if it still waits.
    fn refuse(&mut self, kind: Refusal, result: &str) -> Option<ControllerOutput> {
        let (message, hint) = (format!("{} {result}", self.subject()), Some("see: paceline fencing status".to_owned()));
        Some(ControllerOutput::Answer(self.client.take()?.0, ControlResponse::Refused { kind, message, hint }))
    }
}
