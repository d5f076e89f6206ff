//! A `check` that is a URL instead of a command line.

use http::Uri;
use std::net::IpAddr;

/// Port or page that shows whether a service is healthy. There is no `Debug`, because it may contain a password.
pub struct CheckUrl {
    /// Name or address of the host, without brackets.
    pub host: String,
    /// Port, also if it is the default of the scheme.
    pub port: u16,
    /// Page to request; `None` with `tcp://`.
    pub page: Option<Uri>,
}

impl CheckUrl {
    /// Parses a `check`. Returns `None` for a command line, and the cause for an invalid URL.
    #[must_use]
    pub fn parse(check: &str) -> Option<Result<CheckUrl, &'static str>> {
        let (scheme, _) = check.trim().split_once("://").filter(|(it, _)| it.chars().all(char::is_alphanumeric))?;
        let Some(uri) = check.trim().parse::<Uri>().ok().filter(|_| !check.contains('$')) else {
            return Some(Err("it has a character that is not allowed, such as a blank or `$`"));
        };
        let default_port = match scheme.to_ascii_lowercase().as_str() {
            "http" => Some(80),
            "https" => Some(443),
            "tcp" if uri.path_and_query().is_none_or(|it| it == "/") => None,
            _ => return Some(Err("only http://, https:// and tcp://HOST:PORT are supported")),
        };
        let (host, authority) = (uri.host().unwrap_or_default(), uri.authority().map_or("", |it| it.as_str()));
        let port = if authority.ends_with(host) { uri.port_u16().or(default_port) } else { uri.port_u16() };
        let (host, page) = (host.trim_matches(['[', ']']).to_owned(), default_port.map(|_| uri.clone()));
        let port = port.filter(|it| *it > 0 && !host.is_empty()).ok_or("it needs a host, and a port from 1 to 65535");
        Some(port.map(|port| CheckUrl { host, port, page }))
    }

    /// Returns `true` if each node reaches only itself with this URL.
    pub(crate) fn is_local(&self) -> bool {
        self.host.eq_ignore_ascii_case("localhost") || self.host.parse::<IpAddr>().is_ok_and(|it| it.is_loopback())
    }
}
