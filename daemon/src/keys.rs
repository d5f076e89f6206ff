//! Keys of this node: loads them, and connects the thread that renews them to the event loop.

mod keeper;
mod status;

use crate::Misconfigured;
use crate::control::ClientReply;
use crate::local::LocalConfig;
use anyhow::{Context, Result, anyhow, ensure};
use api::control::{ControlRequest, ControlResponse};
use api::risk::Risk;
use certificates::{Cluster, Input, Role};
use cib::Durable;
use config::{Config, NodeId};
use crm::node::Node;
use keeper::{Keeper, Task};
use membership_io::{Identity, cluster_id};
use status::KeyStatus;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};

/// Interval between checks of the keys on the disk.
pub const CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// Loads the keys of the node `me` from `directory`, and the revoked certificates from `durable`.
///
/// # Errors
/// Fails if the keys cannot be read or are invalid. The message says how to fix this.
pub fn load(directory: &Path, me: &NodeId, durable: &Durable) -> Result<Identity> {
    let failed = || Misconfigured(format!("cannot load the keys of this node from {}", directory.display()));
    let identity = Identity::load(directory).with_context(failed)?;
    if identity.node() != me {
        let error = anyhow!("the keys belong to {}, but this node is {me}; install its own keys", identity.node());
        return Err(error).with_context(failed);
    }
    Ok(identity.with_revoked(decode_fingerprints(durable.revoked.keys())))
}

/// Decodes the fingerprints of revoked certificates. They were validated when the certificates were revoked.
pub fn decode_fingerprints<'a>(written: impl Iterator<Item = &'a String>) -> BTreeSet<[u8; 32]> {
    written.filter_map(|text| config::parse_fingerprint(text)).collect()
}

/// Event for the event loop.
pub enum KeyEvent {
    /// Message for all members.
    Multicast(String),
    /// Message for the connection to this node.
    Send(NodeId, String),
    /// The keys or the trust list have changed.
    Identity,
    /// The risks may have changed.
    Risks,
}

/// Handle of the thread that renews the keys.
pub struct Keys {
    directory: PathBuf,
    tasks: std::sync::mpsc::Sender<Task>,
    /// Keys in use.
    pub identity: watch::Receiver<Identity>,
    status: watch::Receiver<KeyStatus>,
    /// Member outside the view that no longer accepts the certificate of this node.
    pub refused_by: Option<NodeId>,
    /// Last state that the thread was sent, and its cluster file.
    sent: Option<(Cluster, Arc<Config>)>,
}

impl Keys {
    /// Loads the keys, and starts the thread.
    ///
    /// # Errors
    /// See [`load`].
    pub fn start(local: &LocalConfig, durable: &Durable) -> Result<(Keys, mpsc::UnboundedReceiver<KeyEvent>)> {
        let directory = local.keys_directory.clone();
        let (sender, events) = mpsc::unbounded_channel();
        let keeper = Keeper::new(directory.clone(), load(&directory, &local.node, durable)?, sender)?;
        let (identity, status) = keeper.subscribe();
        let (tasks, queue) = std::sync::mpsc::channel();
        let thread = std::thread::Builder::new().name("keys".to_owned());
        thread.spawn(move || keeper.run(&queue)).context("cannot start the thread of the keys")?;
        Ok((Keys { directory, tasks, identity, status, refused_by: None, sent: None }, events))
    }

    /// Passes on the state of a member, if it has changed.
    pub fn follow(&mut self, node: &Node) {
        let cib = node.cib();
        let (view, is_quorate) = (node.view().filter(|_| node.is_synced()).map(|it| it.ring.number), node.is_quorate());
        let awaited = self.status.borrow().report.is_replacing.then(|| cib.config.nodes.keys()).into_iter().flatten();
        let stopped_guests = awaited.filter(|it| cib.cluster().is_stopped_guest(it)).cloned().collect();
        if self.sent.as_ref().is_some_and(|(it, config)| {
            Arc::ptr_eq(config, &cib.config)
                && (it.view, it.is_quorate, it.revoked.len()) == (view, is_quorate, cib.durable.revoked.len())
                && it.revoked_below == cib.durable.revoked_below
                && it.stopped_guests == stopped_guests
        }) {
            return;
        }
        let cluster = Cluster {
            view,
            members: node.view().into_iter().flat_map(|it| it.members.keys().cloned()).collect(),
            is_quorate,
            nodes: cib.config.nodes.keys().map(|it| (it.clone(), Role::in_config(&cib.config, it))).collect(),
            stopped_guests,
            revoked: cib.durable.revoked.keys().cloned().collect(),
            revoked_below: cib.durable.revoked_below.clone(),
            validity: cib.config.cluster.certificate_validity,
        };
        self.send(Task::Step(Input::Cluster(cluster.clone())));
        self.sent = Some((cluster, Arc::clone(&cib.config)));
    }

    /// Reports that the connection between a member and a remote node has opened or ended.
    pub fn set_connected(&self, peer: &NodeId, is_connected: bool) {
        let input = if is_connected { Input::Connected } else { Input::Disconnected };
        self.send(Task::Step(input(peer.clone())));
    }

    /// Passes on the message of another node.
    pub fn receive(&self, from: NodeId, json: String) {
        self.send(Task::Receive(from, json));
    }

    /// Returns the response to [`ControlRequest::Keys`].
    pub fn response(&self) -> ControlResponse {
        let trust_list = serde_json::to_string(self.identity.borrow().trust_list()).expect("lists are serializable");
        ControlResponse::Keys { keys: self.status.borrow().report.clone(), trust_list }
    }

    /// Handles a request that changes keys, or its dry run. Returns `false` for other requests.
    pub fn change(&self, request: &ControlRequest, durable: &Durable, replies: &mpsc::Sender<ClientReply>) -> bool {
        let (request, is_dry_run) = match request {
            ControlRequest::DryRun { of } => (&**of, true),
            request => (request, false),
        };
        let ControlRequest::ChangeKeys { change } = request else { return false };
        let (change, revision, replies) = (change.clone(), durable.revision, replies.clone());
        self.send(Task::Change { change, is_dry_run, revision, replies });
        true
    }

    /// Returns the reason why the members would refuse the next daemon of this node, with the keys on its disk.
    pub fn problem(&self, durable: &Durable) -> Option<String> {
        let own = self.identity.borrow().clone().with_revoked(decode_fingerprints(durable.revoked.keys()));
        let check = |stored: Identity| {
            let directory = self.directory.display();
            let is_own = cluster_id(stored.trust_list()) == cluster_id(own.trust_list());
            ensure!(is_own, "the certificate in {directory} belongs to another cluster");
            own.check_peer(&stored.chain()).map_err(|reason| anyhow!("{directory} is outdated: {reason}"))
        };
        load(&self.directory, own.node(), durable).and_then(check).err().map(|error| format!("{error:#}"))
    }

    /// Returns the risks of certificates that the member `me` sees.
    pub fn risks(&self, me: &NodeId, durable: &Durable) -> Vec<Risk> {
        let refusal = self.refused_by.as_ref().map(|peer| status::needs_new_keys(me, &format!("{peer} refuses it")));
        let own = refusal.or_else(|| self.problem(durable).map(|problem| Risk::of_keys(me, &problem)));
        self.status.borrow().risks.iter().cloned().chain(own).collect()
    }

    fn send(&self, task: Task) {
        self.tasks.send(task).expect("the thread of the keys runs until its handle is dropped");
    }
}
