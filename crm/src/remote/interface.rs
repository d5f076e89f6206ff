//! Inputs and effects of a remote node.

use super::{FromRemote, ServiceDefinitions, ToRemote};
use crate::host_check::CheckId;
use crate::query::{AddressedMessage, QueryTask};
use crate::shell::{ClientId, StopKind};
use api::control::{ControlRequest, ControlResponse};
use api::image::FoundImages;
use config::{NodeId, ResourceId, SecretValues};
use fencing::watchdog::Watchdog;
use resource_agents::{CallOutput, Invocation, InvocationId, InvocationResult, ServiceTask};
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::path::PathBuf;

/// Input of a remote node.
#[derive(Clone, Debug)]
pub enum RemoteInput {
    /// A member accepted the connection of this node.
    Connected(NodeId),
    /// The connection to a member ended.
    Disconnected(NodeId),
    /// A member sent a message.
    Received(NodeId, ToRemote),
    /// An invocation ended.
    InvocationDone(InvocationId, InvocationResult),
    /// The state of a service without an agent may have changed: it is checked at once.
    ServiceChanged(ResourceId),
    /// The host is short of resources: fewer invocations start at once for this time.
    Strained(std::time::Duration),
    /// The addresses of this host. No agent may remove them.
    Addresses(BTreeSet<IpAddr>),
    /// This watchdog was armed; `None` if it was disarmed.
    Watchdog(Option<Watchdog>),
    /// The members would refuse the keys on the disk for this reason; `None` if they are right.
    KeyProblem(Option<String>),
    /// The container images of this host have changed.
    Images(FoundImages),
    /// The check of the watchdog has a new result; `None` if the node needs no watchdog.
    WatchdogChecked(Option<api::WatchdogCheck>),
    /// Last [`RemoteEffect::Secrets`] of the previous daemon.
    Secrets(SecretValues),
    /// Reply to [`RemoteEffect::Query`].
    QueryRead(AddressedMessage),
    /// A local client sent a request.
    Request(ClientId, ControlRequest),
    /// A local client disconnected.
    ClientGone(ClientId),
    /// The installed program can replace this daemon, or cannot for this reason.
    ProgramChecked(Result<(), String>),
    /// The host cannot reboot, for this reason.
    RebootFailed(String),
    /// The daemon must stop: the cluster moves the services away first.
    Shutdown,
    /// A deadline passed.
    Wake,
}

/// Action requested by a remote node.
#[derive(Clone, Debug)]
pub enum RemoteEffect {
    /// Write the output of an agent or job to the journal.
    Log(CallOutput),
    /// Send this message to a member.
    Send(NodeId, FromRemote),
    /// Run an invocation, and reply with [`RemoteInput::InvocationDone`].
    Start(InvocationId, Invocation),
    /// Run a task on a service that needs no agent, and reply with [`RemoteInput::InvocationDone`].
    Do(InvocationId, ServiceTask),
    /// Kill an invocation or abandon a task. [`RemoteInput::InvocationDone`] still follows.
    Kill(InvocationId),
    /// Send SIGTERM to the processes of an invocation, and kill it if they have not ended after this time.
    Terminate(InvocationId, std::time::Duration),
    /// Read the data for a query, and reply with [`RemoteInput::QueryRead`].
    Query(Box<QueryTask>),
    /// Reply to a local client.
    Reply(ClientId, ControlResponse),
    /// Store and apply this part of the cluster file.
    File(String),
    /// Keep these definitions for the next daemon, until the host boots.
    Remember(ServiceDefinitions),
    /// Give these secrets to later invocations, and keep them for the next daemon, until the host boots.
    Secrets(SecretValues),
    /// Check the installed program, and reply with [`RemoteInput::ProgramChecked`].
    CheckProgram,
    /// Check that this watchdog exists, and send the member [`FromRemote::WatchdogChecked`].
    CheckWatchdog(NodeId, CheckId, PathBuf),
    /// Reboot the host in order, or reply with [`RemoteInput::RebootFailed`].
    Reboot,
    /// Stop the daemon, for this reason.
    Stop(String, StopKind),
    /// Disarm the watchdog before the daemon stops: nothing runs here any more.
    Disarm,
}
