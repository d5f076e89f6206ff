//! Startup phase in which this node waits until it can join its cluster. The control socket already replies. Clients
//! and the service manager receive the reason for the wait.

use crate::addresses::Addresses;
use crate::control::{Client, ClientEvent};
use crate::crash_backoff::FailureRecord;
use crate::disk::StateDirectory;
use crate::manager::ServiceManager;
use api::RefusedChange;
use api::control::{ControlRequest, ControlResponse, Preview, Refusal};
use cib::Cib;
use config::NodeId;
use crm::shell::ClientId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use tokio::signal::unix::Signal;
use tokio::sync::mpsc;

/// Timeout for clients to receive their last reply.
const DISCONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// Time for which requests wait for the first address check. Only a slow name server makes it take longer.
const FIRST_CHECK_TIMEOUT: Duration = Duration::from_secs(2);

/// Clients of the control socket.
pub type Clients = BTreeMap<ClientId, Client>;

/// Parts of the daemon that are used during this phase.
pub struct StartupPhase<'a> {
    pub me: &'a NodeId,
    pub addresses: &'a mut Addresses,
    pub clients: &'a mut mpsc::Receiver<ClientEvent>,
    pub terminate: &'a mut Signal,
    pub interrupt: &'a mut Signal,
    pub manager: &'a mut ServiceManager,
    pub cib: &'a Cib,
    pub state: &'a StateDirectory,
}

/// End of this phase.
pub enum StartupEnd {
    /// The node can join. These clients are still connected.
    Ready(Clients),
    /// An operator has changed the addresses of the nodes: the daemon must read its configuration again.
    Readdressed,
    /// The daemon must end.
    Stopped,
}

impl StartupPhase<'_> {
    /// Waits until this node can join: its host has one of the node's addresses, and the pause after failures has
    /// ended.
    pub async fn wait_until_ready(self, failures: &FailureRecord) -> StartupEnd {
        let StartupPhase { me, addresses, clients, terminate, interrupt, manager, cib, state } = self;
        let mut waiting = Clients::new();
        let until = Instant::now() + failures.pause();
        let mut logged = String::new();
        let _ = tokio::time::timeout(FIRST_CHECK_TIMEOUT, addresses.wait_for_check()).await;
        loop {
            let paused = Instant::now() < until;
            let reason = match addresses.all_missing() {
                Some(false) if !paused => return StartupEnd::Ready(waiting),
                Some(true) => format!(
                    "{me} cannot join yet: its host has none of the node's addresses: {} (see `ip address`)",
                    addresses.format_missing()
                ),
                _ if paused => format!(
                    "{me} joins its cluster after a pause of {} s, because its daemon failed {} times within 10 \
                     minutes; `systemctl restart pacelined` ends the pause",
                    failures.pause().as_secs(),
                    failures.failure_count()
                ),
                _ => format!("{me} is checking its addresses"),
            };
            // The first address check is not reported: it takes only a moment, unless a name server is slow.
            if reason != logged && (paused || addresses.all_missing().is_some()) {
                tracing::warn!("{reason}");
                manager.report_status(reason.clone());
                manager.report_ready();
                logged.clone_from(&reason);
            }
            let beat = manager.deadline().unwrap_or_else(|| Instant::now() + Duration::from_secs(3600));
            let wake = if paused { beat.min(until) } else { beat };
            tokio::select! {
                            () = addresses.wait_for_check() => {}
                            Some(event) = clients.recv() => match event {
                                ClientEvent::Connected(client, its) => drop(waiting.insert(client, its)),
                                ClientEvent::Gone(client) => drop(waiting.remove(&client)),
                                ClientEvent::Audit(_) => {}
                                ClientEvent::Request(client, request) => {
                                    let is_lost = addresses.all_missing() == Some(true);
                                    let response = match request {
                                        ControlRequest::Config => config_response(cib),
                                        ControlRequest::ApplyOffline { text } if is_lost => set_addresses(cib, state, text),
                                        ControlRequest::DryRun { of } if is_lost => match *of { ControlRequest::ApplyOffline { text } => preview_addresses(cib, text), _ => refuse(&reason, is_lost), },
            _ => refuse(&reason, is_lost),
                                    };
                                    let is_readdressed = matches!(response, ControlResponse::Done { changed: true, .. });
                                    if let Some(Client { answers, .. }) = waiting.get(&client) {
                                        // The reply is dropped if the client's queue is full.
                                        let _ = answers.try_send(response.into());
                                    }
                                    if is_readdressed {
                                        disconnect(waiting, clients).await;
                                        return StartupEnd::Readdressed;
                                    }
                                }
                            },
                            _ = terminate.recv() => return StartupEnd::Stopped,
                            _ = interrupt.recv() => return StartupEnd::Stopped,
                            () = tokio::time::sleep_until(wake.into()) => {
                                if manager.is_heartbeat_due() {
                                    manager.send_heartbeat();
                                }
                            }
                        }
        }
    }
}

fn config_response(cib: &Cib) -> ControlResponse {
    ControlResponse::config(cib.durable.text.clone(), cib.durable.revision)
}

fn preview_addresses(cib: &Cib, text: String) -> ControlResponse {
    match cib.durable.relocate(&cib.config, text) {
        Ok(_) => ControlResponse::Preview(Preview::default()),
        Err(RefusedChange { kind, message, hint }) => ControlResponse::Refused { kind, message, hint },
    }
}

/// Stores the node addresses of a cluster file on this node.
fn set_addresses(cib: &Cib, state: &StateDirectory, text: String) -> ControlResponse {
    let durable = match cib.durable.relocate(&cib.config, text) {
        Ok(durable) => durable,
        Err(RefusedChange { kind, message, hint }) => return ControlResponse::Refused { kind, message, hint },
    };
    let changed = durable.text != cib.durable.text;
    match if changed { state.store(&durable) } else { Ok(()) } {
        Ok(()) => ControlResponse::done(durable.revision, changed),
        Err(error) => {
            let message = format!("the addresses were not changed: {error:#}");
            ControlResponse::Refused { kind: Refusal::Unavailable, message, hint: None }
        }
    }
}

fn refuse(reason: &str, is_lost: bool) -> ControlResponse {
    let hint = if is_lost {
        "the node joins as soon as its host has the address; if the host has another address now: paceline config show > \
         FILE, correct the addresses in it, then paceline apply --offline FILE"
    } else {
        "the node joins automatically once this is resolved"
    };
    ControlResponse::Refused { kind: Refusal::Unavailable, message: reason.to_owned(), hint: Some(hint.to_owned()) }
}

/// Closes the connections of all clients after they have received their replies.
async fn disconnect(waiting: Clients, clients: &mut mpsc::Receiver<ClientEvent>) {
    let mut open: BTreeSet<ClientId> = waiting.into_keys().collect();
    let rest = async {
        while !open.is_empty() {
            match clients.recv().await {
                Some(ClientEvent::Gone(client)) => drop(open.remove(&client)),
                Some(_) => {}
                None => return,
            }
        }
    };
    // A client that does not read its reply is disconnected when the runtime ends.
    let _ = tokio::time::timeout(DISCONNECT_TIMEOUT, rest).await;
}
