//! Login to a BMC (section 13.15), from one local port for each cipher suite.

use super::cipher::{Handshake, Keys, Suite};
use super::packet::{self, PayloadType};
use super::{BmcCredentials, MAX_RESEND_PAUSE, Output, RESEND_PAUSE, code};
use std::time::{Duration, Instant};

/// State of a login.
#[derive(Debug)]
pub(super) struct Login {
    handshake: Handshake,
    request: Vec<u8>,
    /// Type of the reply to `request`; a message for the authentication capabilities.
    awaited: PayloadType,
    /// Time at which `request` was first sent.
    since: Instant,
    timeout: Duration,
    /// Time at which `request` is repeated, and the pause before that; `None` if this login repeats nothing.
    repeat: Option<(Instant, Duration)>,
    has_repeated: bool,
}

impl Login {
    /// Sends the first request. `timeout` applies to each reply.
    pub(super) fn begin(
        now: Instant,
        handshake: Handshake,
        timeout: Duration,
        repeats: bool,
        out: &mut Vec<Output>,
    ) -> Login {
        let (request, repeat) = (packet::capabilities_request(), repeats.then_some((now + RESEND_PAUSE, RESEND_PAUSE)));
        out.extend([Output::Connect, Output::Send(request.clone())]);
        Login { handshake, request, awaited: PayloadType::Message, since: now, timeout, repeat, has_repeated: false }
    }

    pub(super) fn deadline(&self) -> Instant {
        let timeout = self.since + self.timeout;
        self.repeat.map_or(timeout, |(due, _)| due.min(timeout))
    }

    /// Returns the handshake for another login, if the BMC has replied and a request was repeated.
    pub(super) fn second_handshake(&self) -> Option<Handshake> {
        (self.has_repeated && self.awaited != PayloadType::Message).then(|| self.handshake.next(self.handshake.suite))
    }

    pub(super) fn handle_wake(&mut self, now: Instant, out: &mut Vec<Output>) -> Result<(), String> {
        if now >= self.since + self.timeout {
            let seconds = self.timeout.as_secs_f32();
            return Err(match self.awaited {
                PayloadType::Message => {
                    format!("no reply within {seconds} s: check the address, and whether IPMI over LAN is enabled")
                }
                // pyghmi does not reply to a user that it does not know.
                PayloadType::Rakp2 => format!("no reply to the login within {seconds} s: check the user name"),
                _ => format!("no reply to the login within {seconds} s"),
            });
        }
        if let Some((due, pause)) = self.repeat.as_mut().filter(|(due, _)| *due <= now) {
            *pause = (*pause * 2).min(MAX_RESEND_PAUSE);
            (*due, self.has_repeated) = (now + *pause, true);
            out.push(Output::Send(self.request.clone()));
        }
        Ok(())
    }

    /// Handles a datagram of the BMC. Returns the keys of the session when the login has succeeded.
    pub(super) fn handle_datagram(
        &mut self,
        now: Instant,
        datagram: &[u8],
        access: &BmcCredentials,
        out: &mut Vec<Output>,
    ) -> Result<Option<Keys>, String> {
        if self.awaited == PayloadType::Message {
            return self.handle_capabilities(now, datagram, out).map(|()| None);
        }
        let payload = packet::plain_payload(datagram, self.awaited).filter(|it| self.handshake.is_own_reply(it));
        let Some(payload) = payload else { return Ok(None) };
        let may_weaken = access.suite.is_none() && self.handshake.suite == Suite::Sha256;
        if self.awaited == PayloadType::OpenSessionResponse && may_weaken && code::is_suite_unknown(payload[1]) {
            // On this port, a second refusal of suite 17 would look like one of suite 3.
            *self = Login::begin(now, self.handshake.next(Suite::Sha1), self.timeout, self.repeat.is_some(), out);
            return Ok(None);
        }
        code::check_login_status(payload[1])?;
        let (request, reply) = match self.awaited {
            PayloadType::OpenSessionResponse => (self.handshake.user_message(payload, access)?, PayloadType::Rakp2),
            PayloadType::Rakp2 => {
                let proof = self.handshake.proof_message(payload, access);
                (proof.inspect_err(|_| out.push(Output::Send(self.handshake.abort_message())))?, PayloadType::Rakp4)
            }
            _ => return self.handshake.session_keys(payload).map(Some),
        };
        self.send(now, request, reply, out);
        Ok(None)
    }

    fn handle_capabilities(&mut self, now: Instant, datagram: &[u8], out: &mut Vec<Output>) -> Result<(), String> {
        let reply = packet::capabilities_reply(datagram).filter(|reply| !code::is_busy(reply.code));
        let Some(reply) = reply else { return Ok(()) };
        // Table 22-15. A BMC that knows only IPMI 1.5 may also reject the request.
        let has_version_2 =
            matches!(reply.data[..], [_, types, _, versions, ..] if types & 0x80 != 0 && versions & 2 != 0);
        if reply.code != 0 || !has_version_2 {
            return Err("the BMC does not support IPMI 2.0: use agent = \"fence_ipmilan\"".to_owned());
        }
        self.send(now, self.handshake.open_request(), PayloadType::OpenSessionResponse, out);
        Ok(())
    }

    /// Sends a request of the handshake. It is repeated late, and later still to a BMC that was slow.
    fn send(&mut self, now: Instant, request: Vec<u8>, reply: PayloadType, out: &mut Vec<Output>) {
        out.push(Output::Send(request.clone()));
        let pause = (now.saturating_duration_since(self.since) * 2).clamp(MAX_RESEND_PAUSE, MAX_RESEND_PAUSE * 2);
        self.repeat = self.repeat.map(|_| (now + pause, pause));
        (self.request, self.awaited, self.since) = (request, reply, now);
    }
}
