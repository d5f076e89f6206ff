//! Address of a node: `HOST` or `HOST:PORT`, where HOST is a name, an IPv4 address or an IPv6 address.

use std::net::Ipv6Addr;

/// Host and port of a parsed address.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Address {
    /// Host name or IP address, without brackets.
    pub host: String,
    /// UDP port; `None` for the cluster's default [`port`](crate::Cluster::port).
    pub port: Option<u16>,
}

/// Error in the syntax of an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// The address has no host.
    #[error("the host is missing")]
    NoHost,
    /// The host has an invalid character or is longer than 253 bytes.
    #[error("the host is neither a name nor an IP address")]
    BadHost,
    /// The text has brackets or several colons but is not an IPv6 address.
    #[error("invalid IPv6 address")]
    BadIpv6,
    /// The port is not a number from 1 to 65535.
    #[error("the port must be a number from 1 to 65535")]
    BadPort,
}

impl Address {
    /// Parses `10.0.0.1`, `alpha.example.net:5405`, `fd00::1` or `[fd00::1]:5405`.
    ///
    /// # Errors
    /// Returns an [`AddressError`] that names the invalid part. Names are not resolved.
    pub fn parse(text: &str) -> Result<Address, AddressError> {
        if let Some(rest) = text.strip_prefix('[') {
            let (host, rest) = rest.split_once(']').ok_or(AddressError::BadIpv6)?;
            let port = match rest {
                "" => None,
                _ => Some(parse_port(rest.strip_prefix(':').ok_or(AddressError::BadPort)?)?),
            };
            return Ok(Address { host: parse_ipv6(host)?, port });
        }
        if text.matches(':').count() > 1 {
            return Ok(Address { host: parse_ipv6(text)?, port: None });
        }
        let (host, port) = match text.split_once(':') {
            Some((host, digits)) => (host, Some(parse_port(digits)?)),
            None => (text, None),
        };
        if host.is_empty() {
            return Err(AddressError::NoHost);
        }
        let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
        if host.len() > 253 || !host.chars().all(plain) || !host.starts_with(|c: char| c.is_ascii_alphanumeric()) {
            return Err(AddressError::BadHost);
        }
        Ok(Address { host: host.to_ascii_lowercase(), port })
    }
}

fn parse_ipv6(text: &str) -> Result<String, AddressError> {
    let address: Ipv6Addr = text.parse().map_err(|_| AddressError::BadIpv6)?;
    Ok(address.to_string())
}

fn parse_port(digits: &str) -> Result<u16, AddressError> {
    match digits.parse() {
        Ok(0) | Err(_) => Err(AddressError::BadPort),
        Ok(port) => Ok(port),
    }
}

#[cfg(test)]
mod tests {
    use super::{Address, AddressError};

    #[test]
    fn takes_addresses_apart() {
        for (text, host, port) in [
            ("10.0.0.1", "10.0.0.1", None),
            ("Alpha.example.net:5405", "alpha.example.net", Some(5405)),
            ("fd00::1", "fd00::1", None),
            ("[FD00:0::1]:7", "fd00::1", Some(7)),
            ("[::1]", "::1", None),
        ] {
            assert_eq!(Address::parse(text), Ok(Address { host: host.to_owned(), port }), "{text}");
        }
    }

    #[test]
    fn says_which_part_is_wrong() {
        for (text, error) in [
            ("", AddressError::NoHost),
            (":5405", AddressError::NoHost),
            ("alpha beta", AddressError::BadHost),
            ("-alpha", AddressError::BadHost),
            ("alpha:0", AddressError::BadPort),
            ("alpha:65536", AddressError::BadPort),
            ("alpha:", AddressError::BadPort),
            ("[::1]5405", AddressError::BadPort),
            ("1:2:3", AddressError::BadIpv6),
            ("[alpha]:1", AddressError::BadIpv6),
        ] {
            assert_eq!(Address::parse(text), Err(error), "{text}");
        }
    }
}
