//! Runs a `check` that is a URL. The daemon starts this command like a command line: as the user of the check, and with
//! its timeout. The exit codes are those of a command line too.

use config::{CheckUrl, UNHEALTHY_EXIT_CODE};
use std::io::{self, Write};
use std::net::{TcpStream, ToSocketAddrs};
use ureq::http::uri::Scheme;

/// Exit code for a service that is not running.
const NOT_RUNNING: i32 = 1;

/// Checks the URL on standard input, and returns the exit code. The message omits the URL, which may contain secrets.
pub(crate) fn run() -> i32 {
    let text = io::read_to_string(io::stdin()).unwrap_or_default();
    let Some(Ok(url)) = CheckUrl::parse(&text) else { return UNHEALTHY_EXIT_CODE };
    let (code, why) = match request(&url) {
        Ok(()) => return 0,
        Err(ureq::Error::Io(_)) if is_refused(&url) => (NOT_RUNNING, "connection refused".to_owned()),
        Err(error) => (UNHEALTHY_EXIT_CODE, error.to_string()),
    };
    // The advice after an error of TLS is for fence devices.
    let _ = writeln!(io::stderr(), "port {} of {}: {}", url.port, url.host, why.split("; ").next().unwrap_or_default());
    code
}

/// Connects, and requests the page. A status below 400 is a success. The body is not read, and `ureq` limits the head.
fn request(url: &CheckUrl) -> Result<(), ureq::Error> {
    let Some(page) = &url.page else { return Ok(TcpStream::connect((url.host.as_str(), url.port)).map(drop)?) };
    let config = ureq::Agent::config_builder().proxy(None).max_redirects(0).user_agent("paceline").build();
    let agent = fencing_agents::tls::system_agent(config, page.scheme() == Some(&Scheme::HTTPS));
    agent.map_err(io::Error::other)?.get(page).call().map(drop)
}

/// Returns `true` if nothing listens on the port. The error of a request is that of the last address, which may be
/// `::1` on a host without IPv6.
fn is_refused(url: &CheckUrl) -> bool {
    let addresses = (url.host.as_str(), url.port).to_socket_addrs().unwrap_or_default();
    let errors: Option<Vec<_>> = addresses.map(|it| TcpStream::connect(it).err()).collect();
    errors.is_some_and(|all| all.iter().any(|it| it.kind() == io::ErrorKind::ConnectionRefused))
}
