//! `agent = "redfish"`: controls the power of a host through its management board, over HTTPS. Accepts the parameters
//! of `fence_redfish`.

use super::power::{Board, Parameters, Protocol, parse_switch, unsupported};
use super::{first_value, parse_seconds};
use crate::tls::{Tls, Trust, Untrusted};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use fencing::redfish::{
    self, Authentication, BoardCredentials, BoardRequest, BoardTimeouts, Client, DEFAULT_ROOT, Input, Method, Output,
    RequestFailure, SystemAddress,
};
use fencing::{Power, PowerRequest};
use std::time::{Duration, Instant};
use ureq::http::{self, HeaderMap};
use ureq::unversioned::resolver::DefaultResolver;
use ureq::unversioned::transport::{Connector, TcpConnector};
use ureq::{Agent, AsSendBody, Timeout};

/// Maximum size of a reply, in bytes. The description of a system has about ten kilobytes.
const MAX_REPLY: u64 = 1024 * 1024;

/// Address of the system, timeouts and trusted certificates.
pub(super) struct Redfish {
    place: SystemAddress,
    timeouts: BoardTimeouts,
    pinned: Option<Trust>,
    ca_file: Option<String>,
    is_insecure: bool,
}

impl Protocol for Redfish {
    const PUBLIC_AGENT: &'static str = "fence_redfish";
    const PORT: u16 = 443;

    const METADATA_START: &'static str = r#"<?xml version="1.0" ?>
<resource-agent name="redfish" shortdesc="Power control over Redfish">
  <longdesc>Switches a host off and on through its management board (iDRAC, iLO, XClarity, OpenBMC and others), over HTTPS, and reports success only after the board confirms the new power state. The parameters have the names of those of fence_redfish.</longdesc>
  <parameters>"#;

    const PARAMETERS: &'static str = r#"
    <parameter name="ipport"><content type="integer" default="443"/><shortdesc lang="en">TCP port of the board</shortdesc></parameter>
    <parameter name="fingerprint"><content type="string"/><shortdesc lang="en">SHA-256 fingerprint of the board's certificate (sha256:...); all others are rejected</shortdesc></parameter>
    <parameter name="ca_file"><content type="string"/><shortdesc lang="en">File with trusted CA certificates (PEM); by default those of the operating system</shortdesc></parameter>
    <parameter name="ssl_insecure"><content type="boolean"/><shortdesc lang="en">Accept any certificate. This is insecure: any host at this address receives the password, and can report that the node is off</shortdesc></parameter>
    <parameter name="ssl_secure"><content type="boolean"/><shortdesc lang="en">Verify the certificate, as without ssl_insecure</shortdesc></parameter>
    <parameter name="ssl"><content type="boolean" default="1"/><shortdesc lang="en">Use HTTPS; must be true</shortdesc></parameter>
    <parameter name="plug"><content type="string"/><shortdesc lang="en">System to control, if the board has several</shortdesc></parameter>
    <parameter name="systems_uri"><content type="string"/><shortdesc lang="en">Path of this system, such as /redfish/v1/Systems/System.Embedded.1; saves two requests</shortdesc></parameter>
    <parameter name="redfish_uri"><content type="string" default="/redfish/v1/"/><shortdesc lang="en">Path of the service</shortdesc></parameter>
    <parameter name="login_timeout"><content type="second" default="5"/><shortdesc lang="en">Timeout for the connection</shortdesc></parameter>
    <parameter name="shell_timeout"><content type="second" default="15"/><shortdesc lang="en">Timeout for each reply, including repeated requests</shortdesc></parameter>"#;

    fn read(given: &Parameters<'_>, board: &Board) -> Result<Redfish, String> {
        let text = |name: &str| first_value(given, &[name]).map(str::to_owned);
        let is_insecure = parse_switch(given, "ssl-insecure")? == Some(true);
        if parse_switch(given, "ssl")? == Some(false) {
            return Err(unsupported::<Redfish>("ssl = false"));
        }
        if is_insecure && parse_switch(given, "ssl-secure")? == Some(true) {
            return Err("ssl_secure and ssl_insecure contradict each other: remove one".to_owned());
        }
        if text("fingerprint").is_some() && text("ca-file").is_some() {
            return Err("fingerprint and ca_file contradict each other: remove one".to_owned());
        }
        if let Some((plug, uri)) = board.plug.as_ref().zip(text("systems-uri"))
            && !(uri == *plug || uri.trim_end_matches('/').ends_with(&format!("/{plug}")))
        {
            return Err(format!("the plug {plug:?} and systems_uri name different systems: remove one"));
        }
        if board.username.is_empty() {
            return Err("the parameter username is missing".to_owned());
        }
        Ok(Redfish {
            place: SystemAddress {
                host: board.host.clone(),
                root: text("redfish-uri").unwrap_or_else(|| DEFAULT_ROOT.to_owned()),
                system: text("systems-uri").or_else(|| board.plug.clone()),
                node: text("nodename"),
            },
            timeouts: BoardTimeouts {
                connect: parse_seconds(given, "login-timeout", 5)?,
                answer: parse_seconds(given, "shell-timeout", 15)?,
                power: board.power_timeout,
            },
            pinned: text("fingerprint").as_deref().map(Trust::pinned).transpose()?,
            ca_file: text("ca-file"),
            is_insecure,
        })
    }

    fn run_session(&self, board: &Board, password: &str, power_request: PowerRequest) -> Result<Power, String> {
        let trust = match (&self.pinned, &self.ca_file) {
            (Some(pinned), _) => pinned.clone(),
            (None, Some(file)) => Trust::signed_by(file)?,
            (None, None) if self.is_insecure => Trust::Anybody,
            (None, None) => Trust::system()?,
        };
        let access = BoardCredentials { username: board.username.clone(), password: password.to_owned() };
        let client = Client::new(access.clone(), self.place.clone(), power_request, self.timeouts);
        Connection::new(board, access, trust, self.timeouts.connect)?.run_client(client)
    }
}

/// Connection to the board, reused for all requests if the board keeps it open.
struct Connection<'b> {
    board: &'b Board,
    access: BoardCredentials,
    agent: Agent,
}

impl<'b> Connection<'b> {
    fn new(board: &'b Board, access: BoardCredentials, trust: Trust, timeout: Duration) -> Result<Self, String> {
        let tls = Tls::new(trust)?;
        let config = Agent::config_builder()
            .http_status_as_error(false)
            .https_only(true)
            .max_redirects(0)
            .max_redirects_will_error(false)
            // A proxy from the environment is meant for the internet, not for the board.
            .proxy(None)
            .user_agent("paceline")
            .accept("application/json")
            .timeout_resolve(Some(timeout))
            .timeout_connect(Some(timeout))
            .build();
        let connector = ().chain(TcpConnector::default()).chain(tls);
        Ok(Connection { board, access, agent: Agent::with_parts(config, connector, DefaultResolver::default()) })
    }

    fn run_client(&self, mut client: Client) -> Result<Power, String> {
        let mut input = Input::Wake;
        loop {
            let mut request = None;
            for output in client.step(Instant::now(), input) {
                match output {
                    Output::Send(next) => request = Some(next),
                    Output::Done(result) => return result,
                }
            }
            let deadline = client.deadline().ok_or("the session ended without a result")?;
            let left = deadline.saturating_duration_since(Instant::now());
            input = match request {
                Some(request) => match self.send_request(&request, left.max(Duration::from_millis(1))) {
                    Ok(answer) => Input::Answer(answer),
                    Err(error) => Input::Failure(convert_error(error)),
                },
                None => {
                    std::thread::sleep(left);
                    Input::Wake
                }
            };
        }
    }

    fn send_request(&self, request: &BoardRequest, limit: Duration) -> Result<redfish::BoardReply, ureq::Error> {
        let (Board { host, port, .. }, access) = (self.board, &self.access);
        let host = if host.contains(':') { format!("[{host}]") } else { host.clone() };
        let method = match request.method {
            Method::Get => http::Method::GET,
            Method::Post => http::Method::POST,
            Method::Delete => http::Method::DELETE,
        };
        let uri = format!("https://{host}:{port}{}", request.path);
        let mut builder = http::Request::builder().method(method).uri(uri).header("OData-Version", "4.0");
        builder = match &request.login {
            Authentication::Password => {
                let login = BASE64_STANDARD.encode(format!("{}:{}", access.username, access.password));
                builder.header("Authorization", format!("Basic {login}"))
            }
            Authentication::Session { token, .. } => builder.header("X-Auth-Token", token),
        };
        if let Some(etag) = &request.etag {
            builder = builder.header("If-Match", etag);
        }
        match &request.body {
            Some(body) => self.execute_request(builder.header("Content-Type", "application/json").body(body)?, limit),
            None => self.execute_request(builder.body(())?, limit),
        }
    }

    fn execute_request(
        &self,
        request: http::Request<impl AsSendBody>,
        limit: Duration,
    ) -> Result<redfish::BoardReply, ureq::Error> {
        let request = self.agent.configure_request(request).timeout_global(Some(limit)).build();
        let (head, body) = self.agent.run(request)?.into_parts();
        let text = |name: &str| header(&head.headers, name);
        Ok(redfish::BoardReply {
            status: head.status.as_u16(),
            location: text("Location"),
            token: text("X-Auth-Token"),
            etag: text("ETag"),
            body: body.into_with_config().limit(MAX_REPLY).read_to_vec()?,
        })
    }
}

fn header(headers: &HeaderMap, name: &str) -> Option<String> {
    headers.get(name)?.to_str().ok().map(str::to_owned)
}

fn convert_error(error: ureq::Error) -> RequestFailure {
    match error {
        ureq::Error::Timeout(Timeout::Connect | Timeout::Resolve) => RequestFailure::Unreachable,
        ureq::Error::Timeout(_) => RequestFailure::Silent,
        ureq::Error::HostNotFound => RequestFailure::Final("no address found for this name".to_owned()),
        ureq::Error::Other(other) if other.is::<Untrusted>() => RequestFailure::Final(other.to_string()),
        ureq::Error::Io(error) => RequestFailure::Broken(error.to_string()),
        other => RequestFailure::Broken(other.to_string()),
    }
}
