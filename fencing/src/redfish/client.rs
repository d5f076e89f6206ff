//! Client for a board: selects the next request, repeats failed requests, and evaluates the replies.

use super::pending::{PendingRequest, RequestPurpose, ResetFailure, ResetRequest};
use super::system::{System, link_target};
use super::{
    Authentication, BoardCredentials, BoardReply, BoardRequest, BoardTimeouts, Input, Method, Output, RequestFailure,
    SystemAddress,
};
use crate::power::{LOGIN_FAILED, Power, PowerRequest};
use serde_json::json;
use std::time::{Duration, Instant};

/// Path for new sessions, relative to the path of the service.
const SESSIONS: &str = "SessionService/Sessions";

/// Pause before a request is repeated for the first time. It doubles with each attempt.
const FIRST_RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Maximum pause before a request is repeated.
const MAX_RETRY_PAUSE: Duration = Duration::from_secs(2);

/// Minimum interval between two readings of the power state after a reset request.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Maximum interval between two readings of the power state.
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Maximum number of redirects that the client follows for one request.
const MAX_REDIRECTS: u8 = 4;

/// Value of `If-Match` that accepts every version.
const ANY_VERSION: &str = "*";

/// Advice if a reset request has no effect.
const NO_EFFECT_ADVICE: &str = "restart the board, or switch the power by hand";

/// Advice if the board replies with an error or invalid data.
const BAD_REPLY_ADVICE: &str = "the board may be starting; if the error persists, restart the board";

/// Timeout for ending a session. The client returns its result only afterwards.
const LOGOUT_TIMEOUT: Duration = Duration::from_secs(1);

/// Client that reads or switches the power of one system.
#[derive(Debug)]
pub struct Client {
    access: BoardCredentials,
    place: SystemAddress,
    power_request: PowerRequest,
    time_limit: BoardTimeouts,
    login: Authentication,
    phase: Phase,
    has_answered: bool,
    /// Set once the board has listed its systems.
    listed: bool,
    order: Option<ResetRequest>,
}

#[derive(Debug)]
enum Phase {
    Begun,
    /// Waits for the reply of the board.
    Asking(PendingRequest),
    /// Waits until this time, then sends the request.
    Pausing(PendingRequest, Instant),
    /// Waits until the session has ended, or until this time.
    Leaving(Result<Power, String>, Instant),
    Over,
}

impl Client {
    /// Returns a Redfish client that has not started yet.
    #[must_use]
    pub fn new(
        access: BoardCredentials,
        place: SystemAddress,
        power_request: PowerRequest,
        time_limit: BoardTimeouts,
    ) -> Client {
        let (login, phase) = (Authentication::Password, Phase::Begun);
        Client {
            access,
            place,
            power_request,
            time_limit,
            login,
            phase,
            has_answered: false,
            listed: false,
            order: None,
        }
    }

    /// Handles an input and returns the resulting actions.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        let mut out = Vec::new();
        let result = match (std::mem::replace(&mut self.phase, Phase::Over), input) {
            (Phase::Begun, _) => {
                let (question, path) = match &self.place.system {
                    Some(path) if path.starts_with('/') => (RequestPurpose::System, path.clone()),
                    _ => (RequestPurpose::Root, self.place.root.clone()),
                };
                self.send_request(self.new_request(now, question, path), &mut out);
                Ok(())
            }
            (Phase::Asking(asked), Input::Answer(answer)) => self.handle_reply(now, asked, &answer, &mut out),
            (Phase::Asking(asked), Input::Failure(failure)) => self.handle_failure(now, asked, failure, &mut out),
            (Phase::Asking(asked), Input::Wake) if asked.until <= now => {
                self.handle_failure(now, asked, RequestFailure::Silent, &mut out)
            }
            (Phase::Pausing(asked, until), _) if until <= now => {
                self.send_request(asked, &mut out);
                Ok(())
            }
            (Phase::Leaving(result, until), input) if until <= now || !matches!(input, Input::Wake) => {
                out.push(Output::Done(result));
                Ok(())
            }
            (phase, _) => {
                self.phase = phase;
                Ok(())
            }
        };
        if let Err(why) = result {
            self.finish(now, Err(why), &mut out);
        }
        out
    }

    /// Returns the latest time for the next [`Input::Wake`]. `None` before the start and after the end.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        match &self.phase {
            Phase::Begun | Phase::Over => None,
            Phase::Asking(asked) => Some(asked.until),
            Phase::Pausing(_, until) | Phase::Leaving(_, until) => Some(*until),
        }
    }

    fn new_request(&self, now: Instant, question: RequestPurpose, path: String) -> PendingRequest {
        let until = now + self.time_limit.answer;
        PendingRequest { question, path, etag: None, first: now, until, pause: FIRST_RETRY_PAUSE, redirections: 0 }
    }

    fn send_request(&mut self, asked: PendingRequest, out: &mut Vec<Output>) {
        let (method, body) = match &asked.question {
            RequestPurpose::Reset(system, wanted) => (Method::Post, json!({ "ResetType": system.reset_type(*wanted) })),
            RequestPurpose::Session(_) => {
                let BoardCredentials { username, password } = &self.access;
                (Method::Post, json!({ "UserName": username, "Password": password }))
            }
            RequestPurpose::Root | RequestPurpose::Systems | RequestPurpose::System => (Method::Get, json!(null)),
        };
        let body = Some(body).filter(|body| !body.is_null()).map(|body| body.to_string());
        let (path, login, etag) = (asked.path.clone(), self.login.clone(), asked.etag.clone());
        out.push(Output::Send(BoardRequest { method, path, login, etag, body }));
        self.phase = Phase::Asking(asked);
    }

    /// Schedules the next request if there is no usable reply. After a reset request, the client reads the power state
    /// until [`BoardTimeouts::power`] has passed. Otherwise it repeats the failed request until its deadline.
    fn schedule_retry(
        &mut self,
        now: Instant,
        mut asked: PendingRequest,
        why: &str,
        advice: &str,
    ) -> Result<(), String> {
        if let (Some(order), Some(system)) = (&self.order, &self.place.system) {
            let since = now.saturating_duration_since(order.answered);
            if since >= self.time_limit.power {
                return Err(format!("{why} after {} s: {NO_EFFECT_ADVICE}", self.time_limit.power.as_secs_f32()));
            }
            // The pause is as long as the time since the reset request, so that a slow board gets few requests.
            let until = now + since.clamp(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL);
            self.phase = Phase::Pausing(self.new_request(until, RequestPurpose::System, system.clone()), until);
            return Ok(());
        }
        let until = now + asked.pause;
        if until >= asked.until {
            let seconds = asked.until.saturating_duration_since(asked.first).as_secs_f32();
            return Err(format!("{why}, repeated for {seconds} s: {advice}"));
        }
        asked.pause = (asked.pause * 2).min(MAX_RETRY_PAUSE);
        self.phase = Phase::Pausing(asked, until);
        Ok(())
    }

    fn handle_failure(
        &mut self,
        now: Instant,
        asked: PendingRequest,
        failure: RequestFailure,
        out: &mut Vec<Output>,
    ) -> Result<(), String> {
        let BoardTimeouts { connect, answer, .. } = self.time_limit;
        let broken = matches!(failure, RequestFailure::Broken(_));
        let why = match failure {
            RequestFailure::Final(why) => return Err(why),
            RequestFailure::Broken(why) => format!("cannot connect ({why})"),
            RequestFailure::Unreachable => format!("no reply within {} s", connect.as_secs_f32()),
            RequestFailure::Silent => format!("no reply to {asked} within {} s", answer.as_secs_f32()),
        };
        if let RequestPurpose::Reset(system, _) = &asked.question {
            // The reset request may have reached the board.
            let refusal = ResetFailure { why, may_pass: true };
            self.handle_refusal(now, asked.first, system.path.clone(), refusal, out);
            return Ok(());
        }
        // A board that has replied before may lose its network for a moment: boards that share a port with their host
        // do so when the power is switched. A board that has never replied gets less time.
        if broken || self.has_answered {
            let until = if self.has_answered { asked.until } else { asked.until.min(asked.first + connect) };
            return self.schedule_retry(now, PendingRequest { until, ..asked }, &why, "check the address and the port");
        }
        Err(format!("{why}: check the address, and whether the board works"))
    }

    fn handle_reply(
        &mut self,
        now: Instant,
        mut asked: PendingRequest,
        answer: &BoardReply,
        out: &mut Vec<Output>,
    ) -> Result<(), String> {
        self.has_answered = true;
        let text = || format!("{asked} failed with {}", answer.describe_error());
        let user = &self.access.username;
        match (answer.status, &asked.question) {
            (303, RequestPurpose::Reset(..)) => return self.handle_success(now, asked, answer, out),
            (301..=303 | 307 | 308, _) => {
                asked.path = self.place.local_path(answer.location.as_deref().unwrap_or_default())?;
                asked.redirections += 1;
                if asked.redirections > MAX_REDIRECTS {
                    return Err(format!("too many redirects: {asked}"));
                }
                self.send_request(asked, out);
            }
            _ if answer.has_message("PasswordChangeRequired") => {
                return Err(format!("the password of the user {user} has expired: log in to the board and change it"));
            }
            (_, RequestPurpose::Session(_)) => return self.handle_login(now, asked, answer, out),
            (200..=299, _) => return self.handle_success(now, asked, answer, out),
            (400 | 403, _) if answer.has_message("UnauthorizedLoginAttempt") => {
                return Err(format!("{LOGIN_FAILED} for the user {user}: check the password"));
            }
            (401, _) if !answer.has_message("InsufficientPrivilege") => {
                if self.login != Authentication::Password {
                    return Err(format!("the board ended the session before {asked}"));
                }
                // Some boards do not allow HTTP Basic, and reply as if the password were wrong.
                let path = format!("{}/{SESSIONS}", self.place.root.trim_end_matches('/'));
                self.send_request(self.new_request(now, RequestPurpose::Session(Box::new(asked)), path), out);
            }
            // Such as a missing licence.
            (403, _) if answer.has_words() && !answer.has_message("InsufficientPrivilege") => return Err(text()),
            (401 | 403, question) => {
                let what = if let RequestPurpose::Reset(..) = question { "switch the power" } else { "read its state" };
                return Err(format!("the user {user} may not {what}: it needs the role Operator on the board"));
            }
            // `If-Match` is only sent if the board requires it: other boards reject a reset request with this header.
            (412 | 428, RequestPurpose::Reset(system, _)) if asked.etag.as_deref() != Some(ANY_VERSION) => {
                let version = system.etag.clone().filter(|_| asked.etag.is_none());
                asked.etag = Some(version.unwrap_or_else(|| ANY_VERSION.to_owned()));
                self.send_request(asked, out);
            }
            (status, RequestPurpose::Reset(system, _)) => {
                // The board may have rejected the request because of an outdated power state.
                let may_pass = answer.is_busy() || status == 409 || answer.has_message("SystemState");
                self.handle_refusal(now, asked.first, system.path.clone(), ResetFailure { why: text(), may_pass }, out);
            }
            _ if answer.is_busy() || self.order.is_some() => {
                let why = text();
                return self.schedule_retry(now, asked, &why, BAD_REPLY_ADVICE);
            }
            (404, RequestPurpose::System) if !self.listed => {
                self.send_request(self.new_request(now, RequestPurpose::Root, self.place.root.clone()), out);
            }
            (404, RequestPurpose::Root) => {
                let path = &asked.path;
                return Err(format!(
                    "no Redfish service at {path}: enable it in the settings of the board, or use agent = \"ipmi\""
                ));
            }
            // iDRAC 9 rejects a `Host` header that is not its own name.
            (400, _) if self.place.host.parse::<std::net::IpAddr>().is_err() => {
                return Err(format!("{}: try the address of the board instead of its name", text()));
            }
            _ => return Err(text()),
        }
        Ok(())
    }

    /// Handles the reply to a login. Errors do not quote the reply, since it may contain the password.
    fn handle_login(
        &mut self,
        now: Instant,
        asked: PendingRequest,
        answer: &BoardReply,
        out: &mut Vec<Output>,
    ) -> Result<(), String> {
        let user = &self.access.username;
        if answer.is_busy() {
            let why = format!("the board has no free session for the user {user}");
            return self.schedule_retry(now, asked, &why, "end other sessions, or restart the board");
        }
        let (RequestPurpose::Session(before), Some(token)) = (asked.question, &answer.token) else {
            return Err(format!(
                "{LOGIN_FAILED} for the user {user}: check the password, and whether the board has locked the user"
            ));
        };
        let path = answer.location.as_ref().and_then(|path| self.place.local_path(path).ok());
        self.login = Authentication::Session { token: token.clone(), path };
        self.send_request(PendingRequest { until: now + self.time_limit.answer, ..*before }, out);
        Ok(())
    }

    fn handle_success(
        &mut self,
        now: Instant,
        asked: PendingRequest,
        answer: &BoardReply,
        out: &mut Vec<Output>,
    ) -> Result<(), String> {
        if let RequestPurpose::Reset(..) = asked.question {
            self.order = Some(ResetRequest { first: asked.first, answered: now, refusal: None });
            return self.schedule_retry(now, asked, "", "");
        }
        let Some(document) = answer.json_body() else {
            // Some boards return no data for a moment while the power is switched.
            let why = format!("the reply to {asked} is not JSON");
            return self.schedule_retry(now, asked, &why, BAD_REPLY_ADVICE);
        };
        let (question, path) = match asked.question {
            RequestPurpose::Root => {
                let systems =
                    link_target(&document["Systems"]).ok_or("no systems found: check the address of the board")?;
                (RequestPurpose::Systems, self.place.local_path(systems)?)
            }
            RequestPurpose::Systems => {
                self.listed = true;
                if !document["Members@odata.nextLink"].is_null() {
                    return Err("the board lists its systems on several pages: set systems_uri".to_owned());
                }
                let members = document["Members"].as_array().map(Vec::as_slice).unwrap_or_default();
                let systems: Vec<String> = members.iter().filter_map(|it| link_target(it).map(str::to_owned)).collect();
                (RequestPurpose::System, self.place.local_path(&self.place.select_system(&systems)?)?)
            }
            _ => {
                let system = System::from_json(&asked.path, &document, answer, &self.place)?;
                return self.handle_system(now, asked, system, out);
            }
        };
        self.send_request(self.new_request(now, question, path), out);
        Ok(())
    }

    /// Handles a reset request that failed. The power state, which is read next, decides whether that matters.
    fn handle_refusal(
        &mut self,
        now: Instant,
        first: Instant,
        system: String,
        refusal: ResetFailure,
        out: &mut Vec<Output>,
    ) {
        self.order = Some(ResetRequest { first, answered: now, refusal: Some(refusal) });
        self.send_request(self.new_request(now, RequestPurpose::System, system), out);
    }

    /// Selects the next request, or the result, by the power state of the system.
    fn handle_system(
        &mut self,
        now: Instant,
        asked: PendingRequest,
        system: System,
        out: &mut Vec<Output>,
    ) -> Result<(), String> {
        self.place.system = Some(system.path.clone());
        let Some(power) = system.power else {
            return self.schedule_retry(now, asked, "the board does not report the power state", BAD_REPLY_ADVICE);
        };
        let PowerRequest::Be(wanted) = self.power_request else {
            self.finish(now, Ok(power), out);
            return Ok(());
        };
        let path = system.reset.clone();
        match &self.order {
            None => self.send_request(self.new_request(now, RequestPurpose::Reset(system, wanted), path), out),
            Some(_) if power == wanted => self.finish(now, Ok(power), out),
            Some(ResetRequest { refusal: None, .. }) => {
                let kept = if power == Power::On { "is still on" } else { "is still off" };
                return self.schedule_retry(
                    now,
                    asked,
                    &format!("the board accepted the request, but the host {kept}"),
                    NO_EFFECT_ADVICE,
                );
            }
            Some(ResetRequest { first, refusal: Some(ResetFailure { why, may_pass }), .. }) => {
                let again = now + MAX_POLL_INTERVAL;
                let reset = self.new_request(*first, RequestPurpose::Reset(system.clone(), wanted), path);
                if !may_pass || again >= reset.until {
                    return Err(match system.other_reset_types(wanted) {
                        Some(offered) => format!("{why}; the board supports only {offered}: use agent = \"ipmi\""),
                        None => format!("{why}: {NO_EFFECT_ADVICE}"),
                    });
                }
                self.phase = Phase::Pausing(reset, again);
            }
        }
        Ok(())
    }

    /// Ends the session, if any, and returns the result. Boards allow few sessions.
    fn finish(&mut self, now: Instant, result: Result<Power, String>, out: &mut Vec<Output>) {
        let login = self.login.clone();
        if let Authentication::Session { path: Some(path), .. } = &login {
            out.push(Output::Send(BoardRequest {
                method: Method::Delete,
                path: path.clone(),
                login,
                etag: None,
                body: None,
            }));
            self.phase = Phase::Leaving(result, now + LOGOUT_TIMEOUT);
        } else {
            self.phase = Phase::Over;
            out.push(Output::Done(result));
        }
    }
}
