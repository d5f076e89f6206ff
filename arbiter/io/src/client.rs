//! Client for the arbiter: a task that connects, reports the node's view, and passes on the arbiter's decisions.
//!
//! ```text
//!   connect --fails--> pause (doubles up to 5 s; a new report ends it) --> connect
//!     |
//!     +--> hello, report --> report after every change and on request; decisions come as events
//! ```

use crate::{tls, wire};
use arbiter::{FromArbiter, FromNode, NodeHello, ViewReport, VoteDecision};
use config::{Arbiter, NodeId};
use membership::{Incarnation, RingId};
use membership_io::Identity;
use membership_io::tls::strip_error_prefix;
use quinn::{Connection, Endpoint, RecvStream, VarInt};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;
use tokio::net::lookup_host;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

/// Timeout for resolving the arbiter's host name, and for connecting to one of its addresses.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// First and longest pause between two attempts to connect to the arbiter.
const RETRY_PAUSES: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(5));

/// Maximum number of addresses that are tried for the arbiter's host name.
const MAX_ADDRESSES: usize = 4;

/// Options of an [`ArbiterConnection`].
#[derive(Clone, Debug)]
pub struct ArbiterOptions {
    /// Name of the cluster that this node belongs to.
    pub cluster: String,
    /// Name of this node.
    pub node: NodeId,
    /// Incarnation of this node's daemon.
    pub incarnation: Incarnation,
    /// Present keys of the node.
    pub identity: watch::Receiver<Identity>,
    /// The arbiter, as configured in the cluster file.
    pub arbiter: Arbiter,
}

/// Events of an [`ArbiterConnection`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ArbiterEvent {
    /// The arbiter at this address has accepted the node.
    Up(SocketAddr),
    /// Reason why there is no connection to the arbiter. Not repeated while the reason stays the same.
    Down(String),
    /// Decision whether the view of this ring gets the arbiter's votes.
    Answer(RingId, VoteDecision),
}

/// Handle of the client's task. Dropping it ends the task.
#[derive(Debug)]
pub struct ArbiterConnection {
    report: watch::Sender<Option<ViewReport>>,
    task: JoinHandle<()>,
}

impl Drop for ArbiterConnection {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl ArbiterConnection {
    /// Starts the task on the current tokio runtime.
    #[must_use]
    pub fn start(options: ArbiterOptions, events: mpsc::UnboundedSender<ArbiterEvent>) -> ArbiterConnection {
        let (report, reports) = watch::channel(None);
        let task = tokio::spawn(ConnectionTask { options, reports, events, logged: None }.run());
        ArbiterConnection { report, task }
    }

    /// Sends this report to the arbiter, and again after each reconnect until a newer report replaces it.
    pub fn send_report(&self, report: ViewReport) {
        self.report.send_replace(Some(report));
    }
}

struct ConnectionTask {
    options: ArbiterOptions,
    reports: watch::Receiver<Option<ViewReport>>,
    events: mpsc::UnboundedSender<ArbiterEvent>,
    /// Last connection error that was sent as an event; `None` once the arbiter has accepted the node.
    logged: Option<String>,
}

impl ConnectionTask {
    async fn run(mut self) {
        let mut pause = RETRY_PAUSES.0;
        loop {
            let ended = match self.connect().await {
                Ok((endpoint, address, connection)) => {
                    let ended = self.run_connection(address, &connection).await;
                    // An arbiter that refuses this node will not change its mind within a moment.
                    if self.logged.is_none() {
                        pause = RETRY_PAUSES.0;
                    }
                    connection.close(VarInt::from_u32(0), b"");
                    // Gives the close message a moment to be sent.
                    let _ = timeout(Duration::from_millis(100), endpoint.wait_idle()).await;
                    ended
                }
                Err(reason) => reason,
            };
            self.report_error(ended);
            tokio::select! {
                () = sleep(pause) => pause = (2 * pause).min(RETRY_PAUSES.1),
                // A new report triggers an attempt at once. The channel closes when the client is dropped.
                changed = self.reports.changed() => if changed.is_err() { return },
            }
        }
    }

    fn send_event(&self, event: ArbiterEvent) {
        // Sending fails only while the daemon is shutting down.
        let _ = self.events.send(event);
    }

    fn report_error(&mut self, reason: String) {
        if self.logged.as_ref() != Some(&reason) {
            self.logged = Some(reason.clone());
            self.send_event(ArbiterEvent::Down(reason));
        }
    }

    async fn connect(&self) -> Result<(Endpoint, SocketAddr, Connection), String> {
        let arbiter = &self.options.arbiter;
        let place = arbiter.parsed_address();
        let identity = self.options.identity.borrow().clone();
        let config = tls::client_config(&identity, arbiter.fingerprint)?;
        let port = place.port.unwrap_or(Arbiter::PORT);
        let found = timeout(CONNECT_TIMEOUT, lookup_host((place.host.as_str(), port))).await;
        let addresses: Vec<SocketAddr> = match found {
            Ok(Ok(addresses)) => addresses.take(MAX_ADDRESSES).collect(),
            Ok(Err(error)) => return Err(format!("cannot resolve {}: {error}", place.host)),
            Err(_) => return Err(format!("cannot resolve {}: timeout", place.host)),
        };
        let mut reason = format!("cannot resolve {}: no address found", place.host);
        for address in addresses {
            let any: SocketAddr = match address {
                SocketAddr::V4(_) => (Ipv4Addr::UNSPECIFIED, 0).into(),
                SocketAddr::V6(_) => (Ipv6Addr::UNSPECIFIED, 0).into(),
            };
            let endpoint = Endpoint::client(any).map_err(|error| format!("cannot create a socket: {error}"))?;
            let connecting = endpoint
                .connect_with(config.clone(), address, "arbiter.paceline")
                .map_err(|error| format!("cannot connect to {address}: {error}"))?;
            match timeout(CONNECT_TIMEOUT, connecting).await {
                Ok(Ok(connection)) => return Ok((endpoint, address, connection)),
                Ok(Err(error)) => reason = format!("{address}: {}", strip_error_prefix(&error.to_string())),
                Err(_) => reason = format!("no reply from {address}"),
            }
        }
        Err(reason)
    }

    /// Exchanges messages until the connection ends, and returns the reason.
    async fn run_connection(&mut self, address: SocketAddr, connection: &Connection) -> String {
        let talk = async {
            let (mut send, receive) = connection.open_bi().await.map_err(|error| error.to_string())?;
            let hello = NodeHello {
                cluster: self.options.cluster.clone(),
                node: self.options.node.clone(),
                incarnation: self.options.incarnation,
            };
            wire::send(&mut send, &FromNode::Hello(hello)).await?;
            let (heard, mut inbox) = mpsc::channel(16);
            let reader = tokio::spawn(read_messages(receive, heard));
            let ended = self.exchange_messages(address, &mut send, &mut inbox).await;
            reader.abort();
            ended
        };
        match talk.await {
            Err(reason) => match connection.close_reason() {
                Some(closed) => format!("{address}: {}", describe_close(&closed)),
                None => format!("{address}: {reason}"),
            },
            Ok(()) => String::new(),
        }
    }

    async fn exchange_messages(
        &mut self,
        address: SocketAddr,
        send: &mut quinn::SendStream,
        inbox: &mut mpsc::Receiver<Result<FromArbiter, String>>,
    ) -> Result<(), String> {
        let mut up = false;
        self.options.identity.mark_changed();
        loop {
            let report = self.reports.borrow_and_update().clone();
            if let Some(report) = report {
                wire::send(send, &FromNode::Report(Box::new(report))).await?;
            }
            loop {
                let heard = tokio::select! {
                    changed = self.reports.changed() => {
                        changed.map_err(|_| "the client was stopped".to_owned())?;
                        break;
                    }
                    Ok(()) = self.options.identity.changed() => {
                        let list = self.options.identity.borrow().trust_list().of_members();
                        let json = serde_json::to_string(&list).expect("lists can be written as JSON");
                        wire::send(send, &FromNode::TrustList(json)).await?;
                        continue;
                    }
                    heard = inbox.recv() => heard.ok_or("connection closed")??,
                };
                // The handshake completes before the arbiter has checked the node. Only a message from the arbiter
                // shows that it accepts the node.
                if !std::mem::replace(&mut up, true) {
                    self.logged = None;
                    self.send_event(ArbiterEvent::Up(address));
                }
                match heard {
                    FromArbiter::Answer(ring, answer) => self.send_event(ArbiterEvent::Answer(ring, answer)),
                    FromArbiter::Ask => break,
                }
            }
        }
    }
}

/// Reads the arbiter's messages until the connection ends.
async fn read_messages(mut receive: RecvStream, heard: mpsc::Sender<Result<FromArbiter, String>>) {
    loop {
        let next = match wire::receive(&mut receive).await {
            Ok(Some(message)) => Ok(message),
            Ok(None) => Err("connection closed".to_owned()),
            Err(reason) => Err(reason),
        };
        let last = next.is_err();
        if heard.send(next).await.is_err() || last {
            return;
        }
        // A hostile arbiter must not keep the node busy, or fill its memory.
        sleep(Duration::from_millis(5)).await;
    }
}

/// Describes why the connection to the arbiter ended.
fn describe_close(closed: &quinn::ConnectionError) -> String {
    match closed {
        quinn::ConnectionError::ApplicationClosed(close) if close.reason.is_empty() => "connection closed".to_owned(),
        quinn::ConnectionError::ApplicationClosed(close) => {
            format!("closed by the arbiter: {}", String::from_utf8_lossy(&close.reason))
        }
        quinn::ConnectionError::ConnectionClosed(close) if !close.reason.is_empty() => {
            format!("refused by the arbiter: {}", strip_error_prefix(&String::from_utf8_lossy(&close.reason)))
        }
        quinn::ConnectionError::TimedOut => "connection timed out".to_owned(),
        quinn::ConnectionError::Reset => "the arbiter was restarted".to_owned(),
        other => other.to_string(),
    }
}
