//! Requests in a session: reads or switches the power.
//!
//! Only the power state confirms an order. Requests without a reply are repeated, except for the order: a BMC may take
//! seconds to switch, and runs a repeated order again. The order is repeated only if the BMC reports the old state and
//! has not accepted it.

use super::cipher::Keys;
use super::packet::{self, IpmiReply, IpmiRequest};
use super::{BmcTimeouts, MAX_RESEND_PAUSE, Output, Privilege, RESEND_PAUSE, code};
use crate::power::{Power, PowerRequest};
use std::time::{Duration, Instant};

/// Minimum interval between two readings of the power state after an order.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Maximum interval between two readings of the power state.
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Number of times that the privilege is set again. OpenIPMI lowers it if a request of the login arrives again late.
const PRIVILEGE_RETRIES: u8 = 3;

/// Session after a successful login.
#[derive(Debug)]
pub(super) struct Session {
    keys: Keys,
    privilege: Privilege,
    privilege_retries: u8,
    power_request: PowerRequest,
    timeouts: BmcTimeouts,
    /// Number of the last packet. A repeated request gets a new one, since a BMC may ignore numbers that it has seen.
    packet: u32,
    /// Current request, and its number.
    request: (Request, u8),
    /// Time of the last usable reply.
    since: Instant,
    /// Time at which the current request is sent or repeated.
    due: Instant,
    /// Pause after the next datagram.
    pause: Duration,
    /// Refusal of a busy BMC, if there was no usable reply since.
    refusal: Option<String>,
    order: Option<Order>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Request {
    Privilege(Privilege),
    Switch(Power),
    Status,
}

/// Order to switch the power.
#[derive(Debug)]
struct Order {
    /// Time at which it was first sent.
    since: Instant,
    /// Request and number with which it was last sent.
    request: (Request, u8),
    /// `Ok` if the BMC has accepted it, otherwise what to report at the timeout.
    result: Result<(), String>,
}

impl Session {
    /// Sends the first request.
    pub(super) fn begin(
        now: Instant,
        keys: Keys,
        privilege: Privilege,
        power_request: PowerRequest,
        timeouts: BmcTimeouts,
        out: &mut Vec<Output>,
    ) -> Session {
        let (request, pause) = ((Request::Privilege(privilege), 1), RESEND_PAUSE);
        let mut session = Session {
            keys,
            privilege,
            privilege_retries: 0,
            power_request,
            timeouts,
            packet: 0,
            request,
            since: now,
            due: now,
            pause,
            refusal: None,
            order: None,
        };
        session.send(now, out);
        session
    }

    pub(super) fn deadline(&self) -> Instant {
        self.due.min(self.timeout())
    }

    /// Returns the time at which a silent or busy BMC has failed. Some do not reply while they switch.
    fn timeout(&self) -> Instant {
        let usual = self.since + self.timeouts.answer;
        self.order.as_ref().map_or(usual, |order| usual.max(order.since + self.timeouts.power))
    }

    pub(super) fn handle_wake(&mut self, now: Instant, out: &mut Vec<Output>) -> Result<(), String> {
        if now >= self.timeout() {
            let seconds = self.timeout().duration_since(self.since).as_secs();
            return Err(self.refusal.take().unwrap_or_else(|| format!("no reply to a request for {seconds} s")));
        }
        if now >= self.due {
            self.send(now, out);
        }
        Ok(())
    }

    /// Handles a datagram of the BMC. Returns the power state once it is the result.
    pub(super) fn handle_datagram(
        &mut self,
        now: Instant,
        datagram: &[u8],
        out: &mut Vec<Output>,
    ) -> Result<Option<Power>, String> {
        let Some(reply) = self.keys.decrypt(datagram) else { return Ok(None) };
        let is_reply_to = |(request, number): (Request, u8)| reply.is_reply_to(number, request.command());
        if let Some(order) = self.order.as_mut().filter(|order| order.result.is_err() && is_reply_to(order.request)) {
            if reply.code == code::LOW_PRIVILEGE && self.privilege_retries < PRIVILEGE_RETRIES {
                (self.privilege_retries, self.order) = (self.privilege_retries + 1, None);
                self.schedule(Request::Privilege(self.privilege), now);
                self.send(now, out);
                return Ok(None);
            }
            // Some BMCs reject an order for a host that is in this state already.
            order.result = if reply.code == code::WRONG_STATE { Ok(()) } else { order.request.0.check(&reply) };
            if !code::is_busy(reply.code) {
                order.result.clone()?;
            }
            self.due = self.due.min(now + poll_interval(now, order));
        } else if is_reply_to(self.request) {
            return self.handle_reply(now, &reply, out);
        }
        Ok(None)
    }

    fn handle_reply(
        &mut self,
        now: Instant,
        reply: &IpmiReply,
        out: &mut Vec<Output>,
    ) -> Result<Option<Power>, String> {
        let (request, _) = self.request;
        if code::is_busy(reply.code) {
            self.refusal = request.check(reply).err();
            self.schedule(request, now + RESEND_PAUSE);
            return Ok(None);
        }
        request.check(reply)?;
        (self.since, self.refusal) = (now, None);
        if let Request::Privilege(privilege) = request {
            if reply.data.first().is_some_and(|level| *level < privilege as u8) {
                return Err("the user does not have this privilege".to_owned());
            }
            self.schedule(
                if let PowerRequest::Be(power) = self.power_request { Request::Switch(power) } else { Request::Status },
                now,
            );
            self.send(now, out);
            return Ok(None);
        }
        let state = reply.data.first().ok_or("the reply does not contain the power state")?;
        let power = if state & 1 == 1 { Power::On } else { Power::Off };
        let Some(order) = self.order.as_ref().filter(|_| self.power_request != PowerRequest::Be(power)) else {
            return Ok(Some(power));
        };
        if now >= order.since + self.timeouts.power {
            order.result.clone()?;
            let (state, seconds) = (if power == Power::On { "on" } else { "off" }, self.timeouts.power.as_secs_f32());
            return Err(format!("the BMC accepted the request, but the host is still {state} after {seconds} s"));
        }
        let next = if order.result.is_ok() { Request::Status } else { order.request.0 };
        self.schedule(next, now + poll_interval(now, order));
        Ok(None)
    }

    /// Makes `request` the current one, to be sent at `due`. Later replies to the previous one are ignored.
    fn schedule(&mut self, request: Request, due: Instant) {
        (self.request, self.due, self.pause) = ((request, (self.request.1 + 1) % 64), due, RESEND_PAUSE);
    }

    fn send(&mut self, now: Instant, out: &mut Vec<Output>) {
        if matches!(self.request.0, Request::Switch(_)) && self.order.as_ref().is_some_and(|it| it.result.is_ok()) {
            // The reply to the last order has arrived during the pause.
            self.request.0 = Request::Status;
        }
        let (request, number) = self.request;
        let message = IpmiRequest { command: request.command(), request: number, data: request.data() };
        out.push(Output::Send(self.keys.encrypt(&mut self.packet, &message)));
        (self.due, self.pause) = (now + self.pause, (self.pause * 2).min(MAX_RESEND_PAUSE));
        if let Request::Switch(_) = request {
            let silent = || (now, Err("no reply to the request to switch the power".to_owned()));
            let (since, result) = self.order.take().map_or_else(silent, |order| (order.since, order.result));
            self.order = Some(Order { since, request: self.request, result });
            self.schedule(Request::Status, now + MAX_RESEND_PAUSE);
        }
    }

    /// Returns the request that closes the session. A BMC allows few sessions, and keeps an unused one for a minute.
    pub(super) fn close(mut self) -> Vec<u8> {
        self.keys.close_request(&mut self.packet, (self.request.1 + 1) % 64)
    }
}

/// Returns the pause before the next request. It grows with the age of the order, so that a slow BMC gets few requests.
fn poll_interval(now: Instant, order: &Order) -> Duration {
    now.saturating_duration_since(order.since).clamp(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL)
}

impl Request {
    /// Returns the network function and the command.
    fn command(self) -> (u8, u8) {
        match self {
            Request::Privilege(_) => (packet::APPLICATION, 0x3b),
            Request::Switch(_) => (packet::CHASSIS, 0x02),
            Request::Status => (packet::CHASSIS, 0x01),
        }
    }

    fn data(self) -> Vec<u8> {
        match self {
            Request::Privilege(privilege) => vec![privilege as u8],
            Request::Switch(power) => vec![u8::from(power == Power::On)],
            Request::Status => Vec::new(),
        }
    }

    /// Returns the error if the BMC has refused this request.
    fn check(self, reply: &IpmiReply) -> Result<(), String> {
        let what = match self {
            Request::Privilege(_) => "to set the privilege",
            Request::Switch(Power::Off) => "to switch off",
            Request::Switch(Power::On) => "to switch on",
            Request::Status => "to report the power state",
        };
        code::check_completion_code(reply.code, what)
    }
}
