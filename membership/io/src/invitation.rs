//! Invitations: how a host without keys contacts the cluster that it will join.
//!
//! An operator copies a text from a member to the new host. It contains the member's address, the fingerprint of a
//! certificate that was created for this invitation only, and a secret. The new host can therefore verify the member,
//! and the member can verify that the operator invited the host, even on a hostile network. This module transports one
//! request and one reply, whose content is defined elsewhere.

use crate::pinned::{PinnedServer, fingerprint};
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use rcgen::{CertificateParams, KeyPair, PKCS_ECDSA_P256_SHA256};
use ring::rand::{SecureRandom, SystemRandom};
use rustls::pki_types::{PrivatePkcs8KeyDer, ServerName};
use rustls::{ClientConfig, ClientConnection, ServerConfig, ServerConnection, StreamOwned};
use std::collections::VecDeque;
use std::io::{self, IsTerminal, Read, Write};
use std::net::{IpAddr, Shutdown, SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::net::UnixStream;
use std::str::FromStr;
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

/// Length of an invitation's secret in bytes.
const SECRET_LEN: usize = 16;

/// Length in bytes of the fingerprint and the secret in an invitation.
const PROOF_LEN: usize = 32 + SECRET_LEN;

/// Maximum length of a request or reply in bytes; a reply contains a cluster file.
const MAX_MESSAGE: u32 = 4 * 1024 * 1024;

/// Maximum number of clients that are heard at the same time. With more, the oldest one is disconnected.
const MAX_CALLERS: usize = 64;

/// Timeout for the next bytes from the other side, and for a whole request.
const IO_TIMEOUT: Duration = Duration::from_secs(10);

/// Timeout for the reply to the new host. Before it is sent, all nodes must store that the host is a node.
const REPLY_TIMEOUT: Duration = Duration::from_secs(90);

/// Maximum timeout of one `poll` call: the kernel takes milliseconds as a 32-bit number.
const MAX_POLL_TIMEOUT: Duration = Duration::from_secs(60);

/// Error in the use of an invitation.
#[derive(Debug, thiserror::Error)]
pub enum InvitationError {
    /// The socket, the certificate or the secret could not be created.
    #[error("cannot listen at {address}: {reason}")]
    Open {
        /// Address on which the member should listen.
        address: SocketAddr,
        /// Reason why the invitation cannot be opened.
        reason: String,
    },
    /// The text is not an invitation.
    #[error("this is not an invitation: expected ADDRESS:PORT/CODE")]
    Unreadable,
    /// The text was in a command line.
    #[error("an invitation must not be an argument, because all users of this host can read command lines")]
    Exposed,
    /// The member did not reply, or a different program did.
    #[error("{address} did not accept the invitation: {reason}")]
    Refused {
        /// Address in the invitation.
        address: String,
        /// Reason why there is no valid reply.
        reason: String,
    },
}

/// Open invitation, on the side of the member.
#[derive(Debug)]
pub struct Invitation {
    listener: TcpListener,
    tls: Arc<ServerConfig>,
    secret: [u8; SECRET_LEN],
    ticket: InvitationText,
}

/// Text that the operator copies to the new host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvitationText {
    place: String,
    proof: [u8; PROOF_LEN],
}

impl Invitation {
    /// Opens an invitation: the member listens at `address` for the new host.
    ///
    /// # Errors
    /// [`InvitationError::Open`].
    pub fn open(address: SocketAddr) -> Result<Invitation, InvitationError> {
        let failed = |reason: String| InvitationError::Open { address, reason };
        let listener = TcpListener::bind(address).map_err(|error| failed(error.to_string()))?;
        listener.set_nonblocking(true).map_err(|error| failed(error.to_string()))?;
        let port = listener.local_addr().map_err(|error| failed(error.to_string()))?.port();
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(|error| failed(error.to_string()))?;
        let certificate = CertificateParams::default().self_signed(&key).map_err(|error| failed(error.to_string()))?;
        let der = certificate.der().clone();
        let mut secret = [0; SECRET_LEN];
        SystemRandom::new()
            .fill(&mut secret)
            .map_err(|_| failed("the system cannot provide random data".to_owned()))?;
        let mut proof = [0; PROOF_LEN];
        proof[..32].copy_from_slice(&fingerprint(&der));
        proof[32..].copy_from_slice(&secret);
        let key = PrivatePkcs8KeyDer::from(key.serialize_der()).into();
        let tls = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map(|tls| tls.with_no_client_auth())
            .and_then(|tls| tls.with_single_cert(vec![der], key))
            .map_err(|error| failed(error.to_string()))?;
        let ticket = InvitationText { place: SocketAddr::new(address.ip(), port).to_string(), proof };
        Ok(Invitation { listener, tls: Arc::new(tls), secret, ticket })
    }

    /// Returns the text that the operator copies to the new host.
    #[must_use]
    pub fn text(&self) -> &InvitationText {
        &self.ticket
    }

    /// Waits for a host that has the text of this invitation, and replies to its request. Other clients are
    /// disconnected. Returns the address of the host, or `None` if no invited host connected before `until`.
    ///
    /// # Errors
    /// The socket failed, or the host disconnected before it received the reply.
    pub fn answer_request(&self, until: Instant, answer: impl FnOnce(&[u8]) -> Vec<u8>) -> io::Result<Option<IpAddr>> {
        let (requests, received) = mpsc::channel::<(RequestStream, Vec<u8>, IpAddr)>();
        // Each client has a thread, so that silent ones do not delay the invited host. It wakes this one.
        let (wake, woken) = UnixStream::pair()?;
        let mut callers: VecDeque<(Instant, TcpStream)> = VecDeque::new();
        loop {
            let timeout = callers.front().map_or(until, |(since, _)| until.min(*since + IO_TIMEOUT));
            wait_for_input([self.listener.as_fd(), woken.as_fd()], timeout)?;
            if let Ok((mut stream, question, caller)) = received.try_recv() {
                write_message(&mut stream, &answer(&question))?;
                stream.conn.send_close_notify();
                stream.flush()?;
                return Ok(Some(caller));
            }
            if Instant::now() >= until {
                return Ok(None);
            }
            match self.listener.accept() {
                Ok((stream, caller)) => {
                    callers.push_back((Instant::now(), stream.try_clone()?));
                    let (tls, secret) = (Arc::clone(&self.tls), self.secret);
                    let (requests, mut wake) = (requests.clone(), wake.try_clone()?);
                    std::thread::spawn(move || {
                        // A client that fails the handshake or has another secret was not invited.
                        if let Ok((stream, question)) = receive_request(stream, tls, secret) {
                            // This fails if another host has joined in the meantime.
                            let _ = requests.send((stream, question, caller.ip()));
                            let _ = wake.write_all(&[0]);
                        }
                    });
                }
                // The timeout of a client has expired, or it has disconnected already.
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                Err(error) => return Err(error),
            }
            while callers.len() > MAX_CALLERS || callers.front().is_some_and(|(since, _)| since.elapsed() >= IO_TIMEOUT)
            {
                let oldest = callers.pop_front();
                // The client may have disconnected.
                let _ = oldest.map(|(_, stream)| stream.shutdown(Shutdown::Both));
            }
        }
    }
}

/// Connection of an invited host.
type RequestStream = StreamOwned<ServerConnection, TcpStream>;

/// Waits until one of the sockets can be read, or until the timeout.
fn wait_for_input(sockets: [BorrowedFd<'_>; 2], until: Instant) -> io::Result<()> {
    loop {
        let rest = until.saturating_duration_since(Instant::now());
        let timeout = PollTimeout::try_from(rest.min(MAX_POLL_TIMEOUT)).expect("a minute fits");
        match poll(&mut sockets.map(|socket| PollFd::new(socket, PollFlags::POLLIN)), timeout) {
            Ok(0) if !rest.is_zero() => {}
            Err(Errno::EINTR) => {}
            Ok(_) => return Ok(()),
            Err(error) => return Err(error.into()),
        }
    }
}

/// Receives the request of a client that knows the secret.
fn receive_request(
    stream: TcpStream,
    tls: Arc<ServerConfig>,
    expected: [u8; SECRET_LEN],
) -> io::Result<(RequestStream, Vec<u8>)> {
    stream.set_nonblocking(false)?;
    stream.set_read_timeout(Some(IO_TIMEOUT))?;
    stream.set_write_timeout(Some(IO_TIMEOUT))?;
    let tls = ServerConnection::new(tls).map_err(io::Error::other)?;
    let mut stream = StreamOwned::new(tls, stream);
    let mut secret = [0; SECRET_LEN];
    stream.read_exact(&mut secret)?;
    // A comparison in constant time is not needed: a guess takes milliseconds, and the secret has 128 bits.
    if secret != expected {
        stream.sock.shutdown(Shutdown::Both)?;
        return Err(io::ErrorKind::PermissionDenied.into());
    }
    let question = read_message(&mut stream)?;
    Ok((stream, question))
}

impl InvitationText {
    /// Reads the text from a prompt or standard input. `argument` is that of the command, and may only be `-`.
    ///
    /// # Errors
    /// [`InvitationError::Exposed`] or [`InvitationError::Unreadable`].
    pub fn read(argument: Option<&str>) -> Result<InvitationText, InvitationError> {
        if argument.is_some_and(|it| it != "-") {
            return Err(InvitationError::Exposed);
        } else if io::stdin().is_terminal() {
            // The text can be entered without the prompt.
            let _ = write!(io::stderr(), "Invitation: ");
        }
        io::stdin().lines().next().and_then(Result::ok).unwrap_or_default().parse()
    }

    /// Returns the port of the cluster.
    #[must_use]
    pub fn port(&self) -> u16 {
        self.place.rsplit_once(':').and_then(|(_, port)| port.parse().ok()).unwrap_or_default()
    }

    /// Sends a request to the member that created the invitation, and returns the reply.
    ///
    /// # Errors
    /// [`InvitationError::Refused`].
    pub fn send_request(&self, question: &[u8]) -> Result<Vec<u8>, InvitationError> {
        self.exchange_messages(question).map_err(|error| {
            let reason = match error.kind() {
                io::ErrorKind::UnexpectedEof | io::ErrorKind::ConnectionReset => {
                    "connection closed: the invitation was already used or replaced".to_owned()
                }
                _ => error.to_string(),
            };
            InvitationError::Refused { address: self.place.clone(), reason }
        })
    }

    fn exchange_messages(&self, question: &[u8]) -> io::Result<Vec<u8>> {
        let mut fingerprint = [0; 32];
        fingerprint.copy_from_slice(&self.proof[..32]);
        let tls = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(io::Error::other)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(PinnedServer::new(fingerprint, "the invitation")))
            .with_no_client_auth();
        let place = self.place.to_socket_addrs()?.next().ok_or(io::ErrorKind::NotFound)?;
        let stream = TcpStream::connect_timeout(&place, IO_TIMEOUT)?;
        stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
        stream.set_write_timeout(Some(IO_TIMEOUT))?;
        let name = ServerName::from(place.ip());
        let tls = ClientConnection::new(Arc::new(tls), name).map_err(io::Error::other)?;
        let mut stream = StreamOwned::new(tls, stream);
        stream.write_all(&self.proof[32..])?;
        write_message(&mut stream, question)?;
        read_message(&mut stream)
    }
}

impl std::fmt::Display for InvitationText {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/", self.place)?;
        self.proof.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl FromStr for InvitationText {
    type Err = InvitationError;

    fn from_str(text: &str) -> Result<InvitationText, InvitationError> {
        let (place, code) = text.trim().rsplit_once('/').ok_or(InvitationError::Unreadable)?;
        let digits: Option<Vec<u8>> = code.chars().map(|digit| digit.to_digit(16).map(|digit| digit as u8)).collect();
        let digits = digits.filter(|digits| digits.len() == 2 * PROOF_LEN).ok_or(InvitationError::Unreadable)?;
        let mut proof = [0; PROOF_LEN];
        for (byte, pair) in proof.iter_mut().zip(digits.chunks(2)) {
            *byte = pair[0] << 4 | pair[1];
        }
        Ok(InvitationText { place: place.to_owned(), proof })
    }
}

fn write_message(to: &mut impl Write, message: &[u8]) -> io::Result<()> {
    let length = u32::try_from(message.len()).ok().filter(|length| *length <= MAX_MESSAGE);
    let length = length.ok_or_else(|| io::Error::other("the message is too long"))?;
    to.write_all(&length.to_be_bytes())?;
    to.write_all(message)?;
    to.flush()
}

fn read_message(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    from.read_exact(&mut length)?;
    let length = u32::from_be_bytes(length);
    if length > MAX_MESSAGE {
        return Err(io::Error::other(format!("a message of {length} bytes is too long")));
    }
    // Memory grows only with the data that arrives.
    let mut message = Vec::new();
    from.take(u64::from(length)).read_to_end(&mut message)?;
    if message.len() == length as usize { Ok(message) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open() -> Invitation {
        Invitation::open("127.0.0.1:0".parse().unwrap()).unwrap()
    }

    #[test]
    fn the_invited_machine_gets_its_answer_and_others_are_sent_away() {
        let invitation = open();
        let ticket: InvitationText = invitation.text().to_string().parse().unwrap();
        assert_eq!(ticket, *invitation.text());
        let mut stranger = ticket.clone();
        stranger.proof[PROOF_LEN - 1] ^= 1;
        let asked = std::thread::spawn(move || {
            assert!(matches!(stranger.send_request(b"me?"), Err(InvitationError::Refused { .. })));
            ticket.send_request(b"may I?")
        });
        let until = Instant::now() + Duration::from_secs(20);
        let answered = invitation.answer_request(until, |question| [question, b" yes"].concat()).unwrap();
        assert_eq!(answered, Some(IpAddr::from([127, 0, 0, 1])));
        assert_eq!(asked.join().unwrap().unwrap(), b"may I? yes");
    }

    #[test]
    fn silent_strangers_do_not_delay_the_invited_host() {
        let invitation = open();
        let place = invitation.text().place.clone();
        let silent: Vec<TcpStream> = (0..2 * MAX_CALLERS).map(|_| TcpStream::connect(&place).unwrap()).collect();
        let ticket = invitation.text().clone();
        let asked = std::thread::spawn(move || ticket.send_request(b"may I?"));
        let begun = Instant::now();
        let answered = invitation.answer_request(begun + 3 * IO_TIMEOUT, <[u8]>::to_vec).unwrap();
        assert!(answered.is_some() && begun.elapsed() < IO_TIMEOUT, "took {:?}", begun.elapsed());
        assert_eq!(asked.join().unwrap().unwrap(), b"may I?");
        drop(silent);
    }

    #[test]
    fn a_machine_does_not_speak_to_somebody_else_at_the_same_address() {
        let invitation = open();
        let mut ticket = invitation.text().clone();
        ticket.proof[0] ^= 1;
        let asked = std::thread::spawn(move || ticket.send_request(b"may I?"));
        let nobody =
            invitation.answer_request(Instant::now() + Duration::from_secs(1), |_| unreachable!("no request arrives"));
        assert_eq!(nobody.unwrap(), None);
        let refusal = asked.join().unwrap().unwrap_err().to_string();
        assert!(refusal.contains("as in the invitation"), "{refusal}");
    }

    #[test]
    fn what_is_no_invitation_is_refused() {
        for text in ["", "10.0.0.1:5405", "10.0.0.1:5405/abc", &format!("10.0.0.1:5405/{}", "z".repeat(2 * PROOF_LEN))]
        {
            assert!(matches!(text.parse::<InvitationText>(), Err(InvitationError::Unreadable)), "{text}");
        }
    }
}
