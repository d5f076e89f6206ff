//! Repair of a fence device while the only member of a `two-node` cluster needs it to get quorum.
//!
//! Without quorum, the cluster file cannot change. So a file that differs only in its fence devices is kept in memory,
//! and the fencer uses its devices. It is submitted as an ordinary change when this node has fenced the other one.

use super::acknowledge::CLIENT_TIMEOUT;
use super::{Controller, ControllerOutput};
use crate::shell::ClientId;
use api::RefusedChange;
use api::control::{ControlResponse, Refusal};
use api::event::EventKind;
use cib::CibChange;
use config::Config;
use std::sync::Arc;
use std::time::Instant;

/// Cluster file that waits for quorum.
#[derive(Clone, Debug)]
pub(super) struct Repair {
    config: Arc<Config>,
    change: CibChange,
    /// Client that still waits, and the time of its request.
    client: Option<(ClientId, Instant)>,
}

impl Controller {
    /// Returns the cluster file whose fence devices this node uses.
    pub(crate) fn fencing_config(&self) -> &Arc<Config> {
        self.repair.as_ref().map_or(&self.cib.config, |repair| &repair.config)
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
        self.end_wait_for_repair(Refusal::Conflict, "the cluster file was not changed: another file has replaced it");
        self.repair = Some(Repair { config, change, client: Some((client, now)) });
        Ok(())
    }

    pub(super) fn submit_repair(&mut self) {
        match self.repair.take() {
            Some(Repair { change, client: Some((client, since)), .. }) => self.submit_for(client, None, change, since),
            Some(Repair { change, .. }) => self.submit_change(change),
            None => {}
        }
    }

    /// Drops the file because its view has ended.
    pub(super) fn drop_repair(&mut self) {
        let text = "the cluster file with the repaired fence device was not applied: the other node has returned";
        self.end_wait_for_repair(Refusal::Conflict, text);
        if self.repair.take().is_some() {
            self.push_event(EventKind::Alert, None, format!("{text}; apply it again"));
        }
    }

    pub(super) fn repair_deadline(&self) -> Option<Instant> {
        self.repair.as_ref()?.client.map(|(_, since)| since + CLIENT_TIMEOUT)
    }

    pub(super) fn expire_repair(&mut self, now: Instant) {
        if self.repair_deadline().is_some_and(|deadline| deadline <= now) {
            let text = "this node uses the new fence devices, but has not fenced the other node yet; the file becomes \
                        active when it has";
            self.end_wait_for_repair(Refusal::Unknown, text);
        }
    }

    fn end_wait_for_repair(&mut self, kind: Refusal, message: &str) {
        if let Some((client, _)) = self.repair.as_mut().and_then(|repair| repair.client.take()) {
            let (message, hint) = (message.to_owned(), Some("see: paceline fencing status".to_owned()));
            self.outputs.push(ControllerOutput::Answer(client, ControlResponse::Refused { kind, message, hint }));
        }
    }
}
