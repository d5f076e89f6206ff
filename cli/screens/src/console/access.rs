//! Access to the console: a link that works once, and a session for the browser that opened it. Pages of other sites
//! get nothing.
//!
//! Browsers send a cookie to all ports of a host, so another user of this computer could receive it. It is therefore
//! limited to paths that begin with the key in the link, which others do not know.

use hyper::header::{COOKIE, HOST, ORIGIN};
use hyper::{HeaderMap, Method, StatusCode};
use std::fs::File;
use std::io::{self, Read};

/// Name of the cookie with the session.
const COOKIE_NAME: &str = "paceline-console";

/// Names of this computer in a browser. Others could be names of another site that now point here.
const LOCAL_NAMES: [&str; 3] = ["127.0.0.1", "localhost", "[::1]"];

/// Access to one console.
#[derive(Debug)]
pub(super) struct ConsoleAccess {
    /// First part of all paths.
    key: String,
    session: String,
    /// `true` once a browser has opened the link.
    is_open: bool,
}

impl ConsoleAccess {
    pub(super) fn new() -> io::Result<ConsoleAccess> {
        Ok(ConsoleAccess { key: random_key()?, session: random_key()?, is_open: false })
    }

    /// Returns the path that opens the console, and with which all other paths begin.
    pub(super) fn root(&self) -> String {
        format!("/{}/", self.key)
    }

    /// Returns the cookie for a browser that opens the link for the first time.
    pub(super) fn open(&mut self, path: &str) -> Option<String> {
        let root = self.root();
        if self.is_open || !is_same(path, &root) {
            return None;
        }
        self.is_open = true;
        Some(format!("{COOKIE_NAME}={}; HttpOnly; SameSite=Strict; Path={root}", self.session))
    }

    /// Returns the path of a request below the root.
    ///
    /// # Errors
    /// Returns the status and the reason if the console must not answer.
    pub(super) fn check_request<'p>(
        &self,
        method: &Method,
        path: &'p str,
        headers: &HeaderMap,
    ) -> Result<&'p str, (StatusCode, &'static str)> {
        let text = |name| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let cookie = format!("{COOKIE_NAME}={}", self.session);
        let root = self.root();
        let inner = path.split_at_checked(root.len()).filter(|(start, _)| is_same(start, &root)).map(|it| it.1);
        let inner = inner.filter(|_| text(COOKIE).split("; ").any(|part| is_same(part, &cookie)));
        if !is_local(text(HOST)) {
            Err((StatusCode::MISDIRECTED_REQUEST, "Use the address 127.0.0.1 or the name localhost."))
        } else if *method != Method::GET && text(ORIGIN) != format!("http://{}", text(HOST)) {
            Err((StatusCode::FORBIDDEN, "This request comes from another site."))
        } else {
            let reason = "Open the link that `paceline console` has printed. It works in one browser.";
            inner.ok_or((StatusCode::UNAUTHORIZED, reason))
        }
    }
}

/// Returns `true` if a `Host` header has a name of this computer, with any port: ssh may forward another one.
pub(super) fn is_local(host: &str) -> bool {
    let name = host.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map_or(host, |(name, _)| name);
    LOCAL_NAMES.contains(&name)
}

/// Compares in constant time, so that the duration does not reveal where the difference is.
fn is_same(one: &str, other: &str) -> bool {
    one.len() == other.len() && one.bytes().zip(other.bytes()).fold(0, |all, (a, b)| all | (a ^ b)) == 0
}

fn random_key() -> io::Result<String> {
    let mut bytes = [0; 16];
    File::open("/dev/urandom")?.read_exact(&mut bytes)?;
    Ok(format!("{:032x}", u128::from_be_bytes(bytes)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_ports_of_this_host_do_not_get_the_cookie() {
        let mut access = ConsoleAccess::new().unwrap();
        let root = access.root();
        assert!(root.len() > 30 && access.open(&root).unwrap().ends_with(&format!("; Path={root}")));
    }

    #[test]
    fn only_the_browser_with_the_link_gets_pages() {
        let mut access = ConsoleAccess::new().unwrap();
        let root = access.root();
        assert!(access.open("/").is_none() && access.open(&format!("{root}x")).is_none());
        let cookie = access.open(&root).unwrap();
        assert!(access.open(&root).is_none(), "the link works once");
        let cookie = cookie.split(';').next().unwrap();
        let status_at = |path: &str, method, headers: &[(&'static str, &str)]| {
            let headers = headers.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()));
            access.check_request(&method, path, &headers.collect()).map_or_else(|(status, _)| status.as_u16(), |_| 200)
        };
        let path = format!("{root}shop/run");
        let status = |method, headers: &[(&'static str, &str)]| status_at(&path, method, headers);
        let (host, other) = (("host", "localhost:9665"), ("host", "evil.example:9665"));
        let (ours, theirs) = (("origin", "http://localhost:9665"), ("origin", "http://localhost:80"));
        assert_eq!(status(Method::GET, &[host]), 401);
        assert_eq!(status(Method::GET, &[host, ("cookie", &format!("a=b; {cookie}"))]), 200);
        assert_eq!(status_at("/shop/run", Method::GET, &[host, ("cookie", cookie)]), 401);
        assert_eq!(status(Method::GET, &[other, ("cookie", cookie)]), 421);
        assert_eq!(status(Method::POST, &[host, ("cookie", cookie)]), 403);
        assert_eq!(status(Method::POST, &[host, ("cookie", cookie), theirs]), 403);
        assert_eq!(status(Method::POST, &[host, ("cookie", cookie), ("origin", "null")]), 403);
        assert_eq!(status(Method::POST, &[host, ("cookie", cookie), ours]), 200);
    }
}
