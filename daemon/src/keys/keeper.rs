//! Thread that runs the [`Renewal`] of this node: it signs, verifies and stores keys, and so may wait for a disk.

use super::status::{KeyStatus, NO_SIGNER, REPLACE_COMMAND};
use super::{KeyEvent, decode_fingerprints};
use crate::control::ClientReply;
use api::Revision;
use api::control::{ControlResponse, KeyChange, Preview, Refusal};
use certificates::{Cluster, Input, MAX_AUTHORITIES, Message, Output, Renewal, Report, Serial, TrustList};
use config::NodeId;
use membership_io::{Authority, Identity, IdentityError, PrivateKey, decode_pem, save_trust_list, wall_ms};
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, watch};

/// Maximum number of tasks between two writes of the trust list.
const MAX_BATCH: usize = 256;

/// Maximum length of the message of a remote node, in bytes.
const MAX_FROM_REMOTE: usize = 64 * 1024;

/// Work for the thread.
pub(super) enum Task {
    Step(Input),
    /// Message of this node, as JSON.
    Receive(NodeId, String),
    Change {
        change: KeyChange,
        is_dry_run: bool,
        revision: Revision,
        replies: mpsc::Sender<ClientReply>,
    },
}

/// Kind, message and hint of a refusal.
type Refused = (Refusal, String, String);

pub(super) struct Keeper {
    directory: PathBuf,
    renewal: Renewal,
    identity: watch::Sender<Identity>,
    /// Key for the next certificate. It is stored only together with that.
    next_key: PrivateKey,
    /// Present authority of the cluster, or the reason why its files on this host cannot be used.
    authority: Result<Option<Authority>, String>,
    /// List of the last attempt to write it.
    stored: TrustList,
    status: watch::Sender<KeyStatus>,
    events: mpsc::UnboundedSender<KeyEvent>,
}

impl Keeper {
    pub(super) fn new(
        directory: PathBuf,
        identity: Identity,
        events: mpsc::UnboundedSender<KeyEvent>,
    ) -> Result<Keeper, IdentityError> {
        let (next_key, stored) = (PrivateKey::generate()?, identity.trust_list().clone());
        let renewal = Renewal::new(report_of(&identity, &next_key), stored.clone());
        let status = watch::Sender::new(KeyStatus::default().next(&renewal, Instant::now()));
        let identity = watch::Sender::new(identity);
        Ok(Keeper { directory, renewal, identity, next_key, authority: Ok(None), stored, status, events })
    }

    pub(super) fn subscribe(&self) -> (watch::Receiver<Identity>, watch::Receiver<KeyStatus>) {
        (self.identity.subscribe(), self.status.subscribe())
    }

    /// Runs the tasks until their sender is dropped.
    pub(super) fn run(mut self, queue: &Receiver<Task>) {
        self.load_authority();
        loop {
            let deadline = self.renewal.deadline().into_iter().chain(self.status.borrow().deadline).min();
            match queue.recv_timeout(deadline.map_or(Duration::MAX, |it| it.saturating_duration_since(Instant::now())))
            {
                Ok(first) => {
                    std::iter::once(first).chain(queue.try_iter()).take(MAX_BATCH).for_each(|it| self.run_task(it))
                }
                Err(RecvTimeoutError::Timeout) => {
                    self.load_authority();
                    self.step(Input::Wake);
                }
                Err(RecvTimeoutError::Disconnected) => return,
            }
            let has_other_authorities =
                !self.stored.trusted_authorities().eq(self.renewal.list().trusted_authorities());
            if let Err(error) = self.publish_and_store() {
                tracing::warn!("the next daemon starts with an older list of certificates: {error}");
            }
            if has_other_authorities {
                self.load_authority();
            }
        }
    }

    fn run_task(&mut self, task: Task) {
        match task {
            Task::Step(input) => self.step(input),
            Task::Receive(from, json) => match self.parse_message(&from, &json) {
                Ok(message) => self.step(Input::Received(from, message)),
                Err(reason) => tracing::debug!("ignored a message of {from} about certificates: {reason}"),
            },
            Task::Change { change, is_dry_run, revision, replies } => {
                self.load_authority();
                let result = self.check_change(&change).and_then(|is_needed| match (is_dry_run, is_needed) {
                    (true, _) => Ok(ControlResponse::Preview(Preview::default())),
                    (false, false) => Ok(ControlResponse::done(revision, false)),
                    (false, true) => {
                        self.apply_change(change).map(|()| ControlResponse::done(revision, true)).map_err(|error| {
                            (Refusal::Unavailable, error.to_string(), "run this on another member".to_owned())
                        })
                    }
                });
                let refuse = |(kind, message, hint)| ControlResponse::Refused { kind, message, hint: Some(hint) };
                // The reply is dropped if the client's queue is full.
                let _ = replies.try_send(result.unwrap_or_else(refuse).into());
            }
        }
    }

    /// Parses a message. A remote node is not trusted, so its certificate is verified.
    fn parse_message(&self, from: &NodeId, json: &str) -> Result<Message, String> {
        let parse = || serde_json::from_str(json).map_err(|error| error.to_string());
        let Some(cluster) = self.renewal.cluster().filter(|it| !it.members.contains(from)) else { return parse() };
        let Some(Message::Report(report, list, sum)) = (json.len() <= MAX_FROM_REMOTE).then(parse).transpose()? else {
            return Err("it is not a short report".to_owned());
        };
        let verifier = self.present_identity().with_revoked(decode_fingerprints(cluster.revoked.iter()));
        let certificate = verifier.check_peer(&decode_pem(&report.pem))?.certificate;
        let problem = report.problem.as_deref().map(resource_agents::single_line);
        Ok(Message::Report(Report { certificate, problem, ..report }, list, sum))
    }

    fn step(&mut self, input: Input) {
        let json = |message| serde_json::to_string(&message).expect("messages can be written as JSON");
        for output in self.renewal.step(Instant::now(), wall_ms(), input) {
            match output {
                Output::Multicast(message) => self.notify(KeyEvent::Multicast(json(message))),
                Output::Send(node, message) => self.notify(KeyEvent::Send(node, json(message))),
                Output::Sign(order) => match self.authority.iter().flatten().next().map(|it| it.sign(&order)) {
                    Some(Ok(pem)) => self.step(Input::Signed(order.node, pem)),
                    Some(Err(error)) => tracing::warn!("{error}"),
                    None => {}
                },
                Output::Install(pem) => self.install(pem),
            }
        }
    }

    fn install(&mut self, pem: String) {
        let last = self.own_report().clone();
        let renew = |key| Ok((self.present_identity().renew(&self.directory, &self.next_key, pem)?, key));
        match PrivateKey::generate().and_then(renew) {
            Ok((None, _)) => {}
            Ok((Some(identity), key)) => {
                tracing::info!(
                    "this node has a new key and certificate: {}",
                    identity.certificate_details().fingerprint
                );
                let report = Report { authority: last.authority, ..report_of(&identity, &key) };
                self.next_key = key;
                self.identity.send_replace(identity);
                self.notify(KeyEvent::Identity);
                self.notify(KeyEvent::Risks);
                self.step(Input::Keys(report));
            }
            Err(error) if last.problem == Some(error.to_string()) => {}
            Err(error) => {
                tracing::error!("cannot renew the certificate, so the present one stays in use: {error}");
                self.step(Input::Keys(Report { problem: Some(error.to_string()), ..last }));
            }
        }
    }

    /// Returns `false` if the change is in progress already.
    fn check_change(&self, change: &KeyChange) -> Result<bool, Refused> {
        let refuse = |kind, why: &str, hint: &str| Err((kind, format!("nothing was changed: {why}"), hint.to_owned()));
        let is_allowed = |it: &&Cluster| matches!(change, KeyChange::Invited(..)) || it.is_quorate && it.view.is_some();
        let Some(cluster) = self.renewal.cluster().filter(is_allowed) else {
            return refuse(Refusal::NotQuorate, "this partition has no quorum", "see: paceline quorum status");
        };
        let (list, has_signer) = (self.renewal.list(), self.renewal.signer().is_some());
        let mut absent = self.renewal.awaited_nodes();
        absent.retain(|node| !self.renewal.reports().contains_key(node));
        match change {
            KeyChange::Renew(node) if !cluster.nodes.contains_key(node) => {
                refuse(Refusal::NotFound, &format!("the cluster has no node {node}"), "see: paceline cluster keys show")
            }
            KeyChange::Renew(node) if !self.renewal.reports().contains_key(node) => {
                let hint = format!("start it; if its certificate is refused: paceline cluster invite {node}");
                refuse(Refusal::Unavailable, &format!("{node} is offline"), &hint)
            }
            KeyChange::Renew(_) if !has_signer => {
                let hint = format!("to create a new authority on this node: {REPLACE_COMMAND}");
                refuse(Refusal::Unavailable, self.authority.as_ref().err().map_or(NO_SIGNER, String::as_str), &hint)
            }
            KeyChange::Renew(_) | KeyChange::Invited(..) => Ok(true),
            KeyChange::ReplaceAuthority if self.renewal.is_replacing() && self.own_report().authority.is_some() => {
                Ok(false)
            }
            KeyChange::ReplaceAuthority
                if list.trusted_authorities().count() >= MAX_AUTHORITIES && !absent.is_empty() =>
            {
                let hint = format!("first start or remove {}", api::join_names(absent));
                refuse(Refusal::Unavailable, "too many earlier replacements are incomplete", &hint)
            }
            KeyChange::ReplaceAuthority
                if cluster.nodes.len() > 1 && !list.may_endorse(&self.own_report().certificate) =>
            {
                refuse(Refusal::Unavailable, "the certificate of this node is outdated", "run this on another member")
            }
            KeyChange::ReplaceAuthority => Ok(true),
        }
    }

    fn apply_change(&mut self, change: KeyChange) -> Result<(), IdentityError> {
        match change {
            KeyChange::Renew(node) => self.step(Input::Renew(node)),
            KeyChange::Invited(node, serial) => self.step(Input::Invited(node, Serial(serial))),
            KeyChange::ReplaceAuthority => {
                let authority = Authority::create_successor(&self.present_identity())?;
                authority.save(&self.directory.with_file_name("ca.new"))?;
                // After a power failure, this write decides which of the two authorities stays.
                save_trust_list(&self.directory, authority.trust_list())?;
                tracing::info!("created a new certificate authority on this node");
                self.step(Input::Authority(authority.trust_list().authority().clone()));
                self.load_authority();
            }
        }
        self.publish_and_store()
    }

    /// Reads the authority next to the key directory, and reports whether this node can sign.
    fn load_authority(&mut self) {
        let loaded = self.read_authority().map_err(|error| error.to_string());
        if let Some(error) = loaded.as_ref().err().filter(|it| self.authority.as_ref().err() != Some(it)) {
            tracing::warn!("this node cannot renew certificates: {error}");
        }
        self.authority = loaded;
        let authority = self.authority.iter().flatten().next().map(|it| it.trust_list().authority().serial);
        if authority != self.own_report().authority {
            self.step(Input::Keys(Report { authority, ..self.own_report().clone() }));
        }
    }

    /// Returns the present authority. Moves a new one into place, and deletes a retired one.
    fn read_authority(&self) -> Result<Option<Authority>, IdentityError> {
        let [place, staged] = ["ca", "ca.new"].map(|name| self.directory.with_file_name(name));
        let list = self.renewal.list();
        if let Some(authority) = Authority::load(&staged).ok().and_then(|it| it.with_trust_list(list.clone())) {
            authority.save(&place)?;
            Authority::delete(&staged)?;
        }
        let authority = match Authority::load(&place) {
            Err(IdentityError::Missing { .. }) => return Ok(None),
            loaded => loaded?,
        };
        if list.authorities().any(|it| it.pem == authority.trust_list().authority().pem && list.is_retired(it.serial)) {
            Authority::delete(&place)?;
        }
        Ok(authority.with_trust_list(list.clone()))
    }

    /// Passes changes on to the connections and clients first, because the disk may hang.
    fn publish_and_store(&mut self) -> Result<(), IdentityError> {
        if self.identity.borrow().trust_list() != self.renewal.list() {
            self.identity.send_replace(self.present_identity());
            self.notify(KeyEvent::Identity);
        }
        let status = self.status.borrow().next(&self.renewal, Instant::now());
        if self.status.send_replace(status).risks != self.status.borrow().risks {
            self.notify(KeyEvent::Risks);
        }
        if self.stored == *self.renewal.list() {
            return Ok(());
        }
        self.stored = self.renewal.list().clone();
        save_trust_list(&self.directory, &self.stored)
    }

    fn present_identity(&self) -> Identity {
        self.identity.borrow().clone().with_trust_list(self.renewal.list().clone())
    }

    fn own_report(&self) -> &Report {
        &self.renewal.reports()[self.identity.borrow().node()]
    }

    fn notify(&self, event: KeyEvent) {
        // Sending fails only when the daemon ends.
        let _ = self.events.send(event);
    }
}

fn report_of(identity: &Identity, next_key: &PrivateKey) -> Report {
    let (certificate, pem) = (identity.certificate_details().clone(), identity.chain_pem());
    Report { certificate, pem, next_key: next_key.public_pem(), authority: None, problem: None }
}
