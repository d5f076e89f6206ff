//! Power control over IPMI 2.0 (RMCP+): a pure state machine for a session with a management controller (BMC).
//!
//! ```text
//!  console                                     BMC
//!    | Get Channel Authentication Capabilities  |      login.rs
//!    | Open Session: cipher suite               |
//!    | RAKP 1: user and random number      -->  |
//!    | RAKP 2: random number and proof     <--  |      detects a wrong password
//!    | RAKP 3: proof of the console        -->  |
//!    | Set Session Privilege Level              |      session.rs, encrypted from here on
//!    | Chassis Control, Get Chassis Status...   |      until the power state is as requested
//!    | Close Session                            |
//! ```
//!
//! Requests without a reply are repeated. But a BMC answers a repeated Open Session with another session, and a
//! repeated RAKP 1 with another random number. If the first request was only late, this looks like a wrong password, or
//! ends the session. So a login with repeated requests proves nothing by failing. The client then logs in once more,
//! from another port, and repeats nothing.
//!
//! Section numbers in this module refer to the IPMI specification 2.0, revision 1.1.

mod cipher;
mod code;
mod login;
mod packet;
mod session;
#[cfg(test)]
mod tests;

use crate::power::{Power, PowerRequest};
use cipher::Handshake;
pub use cipher::{Suite, UnknownSuite};
use login::Login;
use session::Session;
use std::fmt;
use std::time::{Duration, Instant};

/// UDP port of RMCP.
pub const PORT: u16 = 623;

/// Maximum length of a user name in IPMI, in bytes.
pub const MAX_NAME_LENGTH: usize = 16;
/// Maximum length of a password in IPMI, in bytes.
pub const MAX_PASSWORD_LENGTH: usize = 20;

/// Time without a reply after which a datagram is sent again. It doubles with each attempt.
const RESEND_PAUSE: Duration = Duration::from_millis(250);

/// Maximum time without a reply after which a datagram is sent again.
const MAX_RESEND_PAUSE: Duration = Duration::from_secs(1);

/// Credentials for the BMC, and privilege of the session.
#[derive(Clone)]
pub struct BmcCredentials {
    /// User name, at most [`MAX_NAME_LENGTH`] bytes.
    pub username: String,
    /// Password, at most [`MAX_PASSWORD_LENGTH`] bytes.
    pub password: Vec<u8>,
    /// K_g key of the BMC; empty or zero if it has none.
    pub bmc_key: Vec<u8>,
    /// Cipher suite; `None` selects the strongest that the BMC supports.
    pub suite: Option<Suite>,
    /// Privilege level that the client requests for the session.
    pub privilege: Privilege,
}

impl fmt::Debug for BmcCredentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Access").field("username", &self.username).finish_non_exhaustive()
    }
}

/// Privilege level of an IPMI session (table 22-19).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Privilege {
    /// Can read the power state.
    User = 2,
    /// Can also switch the power.
    Operator = 3,
    /// Can run all IPMI commands.
    Administrator = 4,
}

/// Timeouts for replies and actions of the BMC.
#[derive(Clone, Copy, Debug)]
pub struct BmcTimeouts {
    /// Timeout for each reply during the login.
    pub login: Duration,
    /// Timeout for each later reply.
    pub answer: Duration,
    /// Timeout for the power state to change after a request.
    pub power: Duration,
}

/// Input event of the IPMI client.
#[derive(Clone, Copy, Debug)]
pub enum Input<'d> {
    /// A datagram from the BMC was received.
    Datagram(&'d [u8]),
    /// A deadline passed, or the client must start.
    Wake,
}

/// Action requested by the IPMI client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Use a new local port from now on, and ignore what arrives at earlier ones.
    Connect,
    /// Send a datagram to the BMC.
    Send(Vec<u8>),
    /// The client has finished: power state or error message.
    Done(Result<Power, String>),
}

/// Client that reads or switches the power of one host.
#[derive(Debug)]
pub struct Client {
    access: BmcCredentials,
    power_request: PowerRequest,
    timeouts: BmcTimeouts,
    phase: Phase,
    /// Handshake for one more login, if a request of this one was repeated.
    second_login: Option<Handshake>,
}

#[derive(Debug)]
enum Phase {
    New(Handshake),
    Login(Login),
    Session(Session),
    Over,
}

impl Client {
    /// Returns a client that has not started yet. `entropy` must never be reused, since the session keys depend on it.
    #[must_use]
    pub fn new(
        access: BmcCredentials,
        power_request: PowerRequest,
        timeouts: BmcTimeouts,
        entropy: [u8; 32],
    ) -> Client {
        let handshake = Handshake::new(access.suite.unwrap_or(Suite::Sha256), entropy);
        Client { access, power_request, timeouts, phase: Phase::New(handshake), second_login: None }
    }

    /// Handles an input and returns the resulting actions.
    pub fn step(&mut self, now: Instant, input: Input<'_>) -> Vec<Output> {
        let mut out = Vec::new();
        if let Some(result) = self.advance(now, input, &mut out).transpose() {
            self.close_session(&mut out);
            out.push(Output::Done(result));
        }
        out
    }

    /// Returns the latest time for the next [`Input::Wake`]. `None` before the start and after the end.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        match &self.phase {
            Phase::Login(login) => Some(login.deadline()),
            Phase::Session(session) => Some(session.deadline()),
            Phase::New(_) | Phase::Over => None,
        }
    }

    /// Passes an input to the current phase. Returns the power state once it is the result.
    fn advance(&mut self, now: Instant, input: Input<'_>, out: &mut Vec<Output>) -> Result<Option<Power>, String> {
        let result = match (&mut self.phase, input) {
            (Phase::New(handshake), _) => {
                self.phase = Phase::Login(Login::begin(now, handshake.clone(), self.timeouts.login, true, out));
                Ok(())
            }
            (Phase::Login(login), input) => {
                let result = match input {
                    Input::Wake => login.handle_wake(now, out).map(|()| None),
                    Input::Datagram(datagram) => login.handle_datagram(now, datagram, &self.access, out),
                };
                self.second_login = login.second_handshake();
                result.map(|keys| {
                    let Some(keys) = keys else { return };
                    let session =
                        Session::begin(now, keys, self.access.privilege, self.power_request, self.timeouts, out);
                    self.phase = Phase::Session(session);
                })
            }
            (Phase::Session(session), Input::Wake) => session.handle_wake(now, out),
            (Phase::Session(session), Input::Datagram(datagram)) => return session.handle_datagram(now, datagram, out),
            (Phase::Over, _) => Ok(()),
        };
        if let Err(why) = result {
            let handshake = self.second_login.take().ok_or(why)?;
            self.close_session(out);
            self.phase = Phase::Login(Login::begin(now, handshake, self.timeouts.login, false, out));
        }
        Ok(None)
    }

    fn close_session(&mut self, out: &mut Vec<Output>) {
        if let Phase::Session(session) = std::mem::replace(&mut self.phase, Phase::Over) {
            out.push(Output::Send(session.close()));
        }
    }
}
