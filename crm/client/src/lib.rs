//! The connection to a daemon: finds the socket and sends requests, always with a timeout. A file from `paceline
//! report` can replace the daemon.
//!
//! Commands, screens and built-in agents use this package. It also has their errors ([`Failure`]) and their [`Output`].

pub mod archive;
mod clusters;
mod connection;
mod failure;
mod find;
mod follow;
mod output;
mod own_cluster;
mod query;
pub mod report;
mod requests;
pub mod sandbox;
pub mod supervisor;

pub use connection::declare_operator;
pub use failure::{EXIT_CODES, Exit, Failure, expect_no_secrets, set_panic_hook};
pub use find::DaemonOptions;
pub use follow::{News, follow_cluster};
pub use output::{Output, Paint, Style, print_error_text};
pub use own_cluster::OwnCluster;
pub use query::{Collected, NodeLog};
pub use requests::*;

use crate::report::Report;
use api::control::{ControlRequest, ControlResponse, EventQuery, KeysReport, RingReport};
use api::event::Event;
use api::summary::Summary;
use api::{Attributes, ConfigBase};
use config::{Config, NodeId};
use connection::Connection;
use nix::sys::socket::{AddressFamily, SockFlag, SockType, UnixAddr, connect, getsockopt, setsockopt, socket, sockopt};
use nix::sys::time::{TimeVal, TimeValLike};
use nix::unistd::geteuid;
use rustix::process::{Pid, PidfdFlags, pidfd_open};
use std::collections::{BTreeMap, VecDeque};
use std::io::{self, ErrorKind};
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Name of the cluster file with which a new node starts. It is not `cluster.toml`, because an edit has no effect.
pub const FIRST_START_FILE: &str = "first-start.toml";

/// Timeout for requests that the daemon handles without the other nodes.
pub const REPLY_TIMEOUT: Duration = Duration::from_secs(5);
/// Replaces [`REPLY_TIMEOUT`] while a command waits for its result: the actions may overload the host.
pub const BUSY_REPLY_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for changes: the cluster acknowledges or refuses a change within ten seconds.
pub const CHANGE_TIMEOUT: Duration = Duration::from_secs(15);

/// Timeout for the first reply over ssh, which may ask for a password.
const REMOTE_TIMEOUT: Duration = Duration::from_secs(30);

/// Hint if no daemon listens on the socket.
pub const NOT_RUNNING: &str = "check the daemon: systemctl status pacelined; to use another socket: --socket PATH";
/// Hint if the user may not connect to the daemon.
const NO_ROLE: &str = "use sudo, or have an admin add you to [access] in the cluster file";

/// Temporary attributes by node and name.
pub type TemporaryAttributes = BTreeMap<NodeId, BTreeMap<String, String>>;

/// Connection to a daemon or a report.
pub struct Client {
    peer: ReplySource,
    /// Path of the socket or report.
    socket: PathBuf,
    /// Timeout for requests that only read.
    pub reply_timeout: Duration,
    _tunnel: Option<clusters::Tunnel>,
}

/// Source of the replies to requests: a daemon or a report.
enum ReplySource {
    Daemon(Box<Connection>),
    /// A report, and its unread replies to the last request.
    Report(Report, VecDeque<ControlResponse>),
}

impl Client {
    /// Connects to the socket at `path`. `otherwise` is the hint if no daemon listens there.
    ///
    /// # Errors
    /// Fails with exit status 3 and a hint.
    pub fn connect(path: &Path, otherwise: &str) -> Result<Client, Failure> {
        let connection = connect_socket(path).and_then(Connection::new).map_err(|error| {
            let failure = Failure::no_reply(format!("cannot reach the daemon at {}", path.display())).because(&error);
            failure.hint(match error.kind() {
                ErrorKind::PermissionDenied => NO_ROLE,
                _ => otherwise,
            })
        })?;
        Ok(Client {
            peer: ReplySource::Daemon(Box::new(connection)),
            socket: path.to_owned(),
            reply_timeout: REPLY_TIMEOUT,
            _tunnel: None,
        })
    }

    /// Connects to the first host of a cluster whose daemon replies.
    ///
    /// # Errors
    /// Fails with exit status 3 and a hint.
    pub(crate) fn connect_remotely(cluster: &str) -> Result<Client, Failure> {
        for host in clusters::hosts(cluster)? {
            let Ok((connection, tunnel)) = clusters::connect(&host) else { continue };
            let mut client = Client {
                peer: ReplySource::Daemon(Box::new(connection)),
                socket: PathBuf::from(cluster),
                reply_timeout: REPLY_TIMEOUT,
                _tunnel: Some(tunnel),
            };
            // Only a reply shows that the host can be reached, and runs a daemon.
            if client.request(&ControlRequest::Nodes, REMOTE_TIMEOUT).is_ok() {
                return Ok(client);
            }
        }
        Err(Failure::no_reply(format!("cannot reach any host of the cluster {cluster}"))
            .hint("ssh must log in without a password, and the host needs the command `paceline`"))
    }

    /// Opens a report that replaces the daemon.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is not a report.
    pub(crate) fn read_report(path: &Path) -> Result<Client, Failure> {
        let report = Report::read(path)?;
        Ok(Client {
            peer: ReplySource::Report(report, VecDeque::new()),
            socket: path.to_owned(),
            reply_timeout: REPLY_TIMEOUT,
            _tunnel: None,
        })
    }

    /// Returns `true` for a daemon, which can send more events later, and `false` for a report.
    pub fn is_live(&self) -> bool {
        !matches!(self.peer, ReplySource::Report(..))
    }

    /// Returns the role of the user, as the last reply states it; `None` for a report.
    pub fn role(&self) -> Option<config::AccessRole> {
        if let ReplySource::Daemon(connection) = &self.peer { connection.role() } else { None }
    }

    /// Returns a descriptor that becomes readable when the daemon has ended; `None` unless it runs on this host.
    pub fn watch_process(&self) -> Option<OwnedFd> {
        let pid = getsockopt(&connect_socket(&self.socket).ok()?, sockopt::PeerCredentials).ok()?.pid();
        pidfd_open(Pid::from_raw(pid)?, PidfdFlags::empty()).ok()
    }

    /// Returns the path of the socket or report.
    pub fn socket(&self) -> &Path {
        &self.socket
    }

    /// Sends a request and waits up to `time_limit` for the reply.
    pub fn request(&mut self, request: &ControlRequest, time_limit: Duration) -> Result<ControlResponse, Failure> {
        self.send(request)?;
        self.receive(time_limit)?.ok_or_else(|| self.timeout_failure(time_limit))
    }

    /// Returns the status of the cluster.
    pub fn request_status(&mut self) -> Result<Summary, Failure> {
        match self.request(&ControlRequest::Status, self.reply_timeout)? {
            ControlResponse::Summary(summary) => Ok(*summary),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the text of the active configuration, and the base for a change of it.
    pub fn request_config_text(&mut self) -> Result<(String, ConfigBase), Failure> {
        match self.request(&ControlRequest::Config, self.reply_timeout)? {
            ControlResponse::Config { text, revision, checksum } => Ok((text, ConfigBase::new(revision, checksum))),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the active configuration.
    pub fn request_config(&mut self) -> Result<Config, Failure> {
        config::parse_stored(&self.request_config_text()?.0).config.ok_or_else(Failure::unreadable_config)
    }

    /// Returns the name of the connected node.
    pub fn request_node_name(&mut self) -> Result<NodeId, Failure> {
        match self.request(&ControlRequest::Nodes, self.reply_timeout)? {
            ControlResponse::Nodes { node, .. } => Ok(node),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the state of the ring.
    pub fn request_ring(&mut self) -> Result<Box<RingReport>, Failure> {
        match self.request(&ControlRequest::Ring, self.reply_timeout)? {
            ControlResponse::Ring(report) => Ok(report),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the temporary and the permanent attributes.
    pub fn request_attributes(&mut self) -> Result<(TemporaryAttributes, Attributes), Failure> {
        match self.request(&ControlRequest::Attributes { service: None }, self.reply_timeout)? {
            ControlResponse::Attributes { transient, lasting, .. } => Ok((transient, lasting)),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the certificates of the cluster, and the trust list for a new host.
    pub fn request_keys(&mut self) -> Result<(KeysReport, certificates::TrustList), Failure> {
        let unreadable = |error| Failure::refused("this version cannot read the list of certificates").because(error);
        match self.request(&ControlRequest::Keys, REPLY_TIMEOUT)? {
            ControlResponse::Keys { keys, trust_list } => {
                Ok((keys, serde_json::from_str(&trust_list).map_err(unreadable)?))
            }
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Sends a request for a change and waits for the result.
    pub fn request_change(&mut self, request: &ControlRequest) -> Result<ChangeResult, Failure> {
        match self.request(request, CHANGE_TIMEOUT)? {
            ControlResponse::Done { revision, changed, only_copy } => Ok(ChangeResult { revision, changed, only_copy }),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Waits until the cluster is idle.
    pub fn wait_idle(&mut self, timeout: Duration) -> Result<(), Failure> {
        let timeout_ms = config::to_millis(timeout);
        match self.request(&ControlRequest::WaitIdle { timeout_ms }, timeout + self.reply_timeout)? {
            ControlResponse::Done { .. } => Ok(()),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Sends a request whose replies are read with [`Client::receive`].
    pub fn send(&mut self, request: &ControlRequest) -> Result<(), Failure> {
        if let ControlRequest::Plan { text } | ControlRequest::Apply { text, .. } = request
            && let Some(sandbox) = sandbox::Layout::of_socket(self.socket())
        {
            sandbox.expect_no_real_service(text)?;
        }
        let sent = match &mut self.peer {
            ReplySource::Daemon(connection) => connection.send(request),
            ReplySource::Report(report, answers) => {
                *answers = report.replies(request)?;
                Ok(())
            }
        };
        sent.map_err(|error| self.connection_failure(&error))
    }

    /// Returns the next reply, or `None` if there was none within `time_limit`.
    pub fn receive(&mut self, time_limit: Duration) -> Result<Option<ControlResponse>, Failure> {
        let received = match &mut self.peer {
            ReplySource::Daemon(connection) => connection.receive(time_limit),
            ReplySource::Report(_, answers) => return Ok(answers.pop_front()),
        };
        let read = received.map(|text| text.map(serde_json::from_slice).transpose());
        read.map_err(|error| self.connection_failure(&error))?.map_err(|error| {
            Failure::no_reply(format!("unexpected reply from the daemon at {}", self.socket.display()))
                .because(error)
                .hint("paceline and pacelined must have the same version")
        })
    }

    /// Subscribes to events, which are read with [`Client::next_event`]. Returns when the daemon has confirmed it: no
    /// later event is missed. The result is `true` if the daemon no longer has all events since `query.since`.
    pub fn subscribe(&mut self, query: EventQuery) -> Result<bool, Failure> {
        match self.request(&ControlRequest::Events(query), self.reply_timeout)? {
            ControlResponse::EventsBegin { missed } => Ok(missed),
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the next event, or `None` if there was none within `time_limit`.
    pub fn next_event(&mut self, time_limit: Duration) -> Result<Option<Event>, Failure> {
        match self.receive(time_limit)? {
            None => Ok(None),
            Some(ControlResponse::Event(event)) => Ok(Some(event)),
            Some(other) => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the incarnation of a node, if it is lost.
    pub fn request_lost_incarnation(&mut self, node: &NodeId) -> Result<Option<membership::Incarnation>, Failure> {
        Ok(self.request_status()?.nodes.iter().find(|it| it.name == *node).and_then(|it| it.lost_incarnation))
    }

    /// Returns all events that the node stores, oldest first, including those from earlier incarnations of its daemon.
    pub fn stored_events(&mut self) -> Result<Vec<Event>, Failure> {
        self.send(&ControlRequest::StoredEvents)?;
        let mut events = Vec::new();
        loop {
            match self.receive(self.reply_timeout)? {
                Some(ControlResponse::Event(event)) => events.push(event),
                Some(ControlResponse::EventsEnd) => return Ok(events),
                Some(other) => return Err(Failure::unexpected(&other)),
                None => return Err(self.timeout_failure(self.reply_timeout)),
            }
        }
    }

    fn timeout_failure(&self, time_limit: Duration) -> Failure {
        Failure::no_reply(format!(
            "no reply from the daemon at {} within {} s",
            self.socket.display(),
            time_limit.as_secs_f32().round()
        ))
        .hint("the daemon may be suspended or overloaded: check its log, or connect to another node")
    }

    fn connection_failure(&self, error: &io::Error) -> Failure {
        Failure::no_reply(format!("lost the connection to the daemon at {}", self.socket.display()))
            .because(error)
            .hint("check the log of pacelined, then try again")
    }
}

/// Result of a change that the cluster has acknowledged.
#[derive(Clone, Copy, Debug)]
pub struct ChangeResult {
    /// Revision of the cluster file after the change.
    pub revision: api::Revision,
    /// `false` if the configuration was already like this.
    pub changed: bool,
    /// `true` if only one node has stored the change.
    pub only_copy: bool,
}

impl ChangeResult {
    /// Describes where the change is stored.
    pub fn describe_storage(self) -> &'static str {
        if self.only_copy {
            "stored on this node only, until another one returns"
        } else {
            "stored on a quorum of nodes"
        }
    }
}

/// Connects to the daemon with this control socket, through its socket for root if possible.
///
/// # Errors
/// Returns the error of the control socket.
pub fn connect_socket(path: &Path) -> io::Result<UnixStream> {
    connect_checked(&api::control::root_socket(path)).or_else(|_| connect_checked(path))
}

/// Connects with a timeout, because a suspended daemon accepts no connections. Refuses a daemon of another user except
/// root: its replies could make this user run commands.
fn connect_checked(path: &Path) -> io::Result<UnixStream> {
    let fd = socket(AddressFamily::Unix, SockType::Stream, SockFlag::SOCK_CLOEXEC, None)?;
    let seconds = i64::try_from(REPLY_TIMEOUT.as_secs()).expect("a few seconds");
    setsockopt(&fd, sockopt::SendTimeout, &TimeVal::seconds(seconds))?;
    connect(fd.as_raw_fd(), &UnixAddr::new(path)?)?;
    let owner = getsockopt(&fd, sockopt::PeerCredentials)?.uid();
    if owner != 0 && owner != geteuid().as_raw() {
        return Err(io::Error::other(format!("the socket belongs to the user {owner}, not to root or this user")));
    }
    Ok(UnixStream::from(fd))
}

/// Returns the current time in milliseconds since 1970.
pub fn wall_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    config::to_millis(since)
}

/// Returns the current time for a log line.
pub fn log_timestamp() -> String {
    jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%S%.3fZ").to_string()
}
