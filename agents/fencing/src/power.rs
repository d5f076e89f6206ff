//! Parameters and actions common to the agents that control the power of a host through its board (IPMI and Redfish).
//!
//! A parameter that an agent does not support is an error. If `target` of `fence_ipmilan` were ignored, for example,
//! the wrong host would lose its power.

use super::{AgentResult, first_value, parse_seconds};
use fencing::{Power, PowerRequest};
use resource_agents::Metadata;
use resource_agents::metadata::{AgentParameter, parse_bool};
use std::collections::BTreeMap;
use std::process::{Command, Stdio};
use std::time::Duration;

/// Parameters that the cluster passes to every agent.
const CLUSTER_PARAMETERS: [&str; 4] = ["action", "nodename", "plug", "port"];

/// Metadata of the parameters for the login.
const LOGIN_PARAMETERS: &str = r#"
    <parameter name="ip" required="1" obsoletes="ipaddr"><content type="string"/><shortdesc lang="en">Address or name of the board</shortdesc></parameter>
    <parameter name="username" required="1" obsoletes="login"><content type="string"/><shortdesc lang="en">User who may switch the power</shortdesc></parameter>
    <parameter name="password" obsoletes="passwd"><content type="string"/><shortdesc lang="en">Password</shortdesc></parameter>
    <parameter name="password_script" obsoletes="passwd_script"><content type="string"/><shortdesc lang="en">Command that prints the password</shortdesc></parameter>"#;

/// Metadata of the other common parameters.
const OTHER_PARAMETERS: &str = r#"
    <parameter name="port_as_ip"><content type="boolean"/><shortdesc lang="en">Use the plug as the address of the board</shortdesc></parameter>
    <parameter name="power_timeout"><content type="second" default="20"/><shortdesc lang="en">Timeout for the power to switch off or on</shortdesc></parameter>
    <parameter name="power_wait"><content type="second" default="0"/><shortdesc lang="en">Time after which the new power state is confirmed a second time</shortdesc></parameter>
    <parameter name="delay"><content type="second" default="0"/><shortdesc lang="en">Delay before the power is switched off</shortdesc></parameter>
    <parameter name="method"><content type="select" default="onoff"><option value="onoff"/></content><shortdesc lang="en">A reboot switches the power off, checks that it is off, and switches it on</shortdesc></parameter>"#;

/// Parameters of one call, with `-` instead of `_` in their names.
pub(super) type Parameters<'i> = BTreeMap<String, &'i str>;

/// Protocol of a board, with its own parameters.
pub(super) trait Protocol: Sized {
    /// Public agent with the same parameters.
    const PUBLIC_AGENT: &'static str;
    /// Start of the metadata, up to and including `<parameters>`.
    const METADATA_START: &'static str;
    /// Metadata of the parameters that only this protocol has.
    const PARAMETERS: &'static str;
    /// Port of the board, unless `ipport` is set.
    const PORT: u16;

    /// Reads the parameters of the protocol, without any I/O.
    fn read(given: &Parameters<'_>, board: &Board) -> Result<Self, String>;

    /// Reads or switches the power. Returns the resulting state.
    fn run_session(&self, board: &Board, password: &str, power_request: PowerRequest) -> Result<Power, String>;
}

/// Parameters that all boards have.
pub(super) struct Board {
    pub(super) host: String,
    pub(super) port: u16,
    pub(super) username: String,
    /// Plug that the cluster file sets for the node, unless it is the address.
    pub(super) plug: Option<String>,
    pub(super) power_timeout: Duration,
    power_wait: Duration,
    delay: Duration,
}

/// Runs one call of an agent.
pub(super) fn run_action<P: Protocol>(given: &Parameters<'_>) -> Result<AgentResult, String> {
    let parameters = [P::METADATA_START, LOGIN_PARAMETERS, P::PARAMETERS, OTHER_PARAMETERS].concat();
    let metadata =
        super::with_actions(&parameters, &["on", "off", "reboot", "status", "monitor", "metadata", "validate-all"]);
    let action = given.get("action").copied().unwrap_or("reboot");
    let settings = check_names::<P>(given, &metadata).and_then(|()| Board::read::<P>(given));
    let settings = settings.and_then(|board| Ok((P::read(given, &board)?, board)));
    match (action, settings) {
        ("metadata", _) => Ok((0, metadata, String::new())),
        // `apply` finds errors by this word, which the public agents use.
        ("validate-all", settings) => settings.map(|_| AgentResult::default()).map_err(|why| format!("Failed: {why}")),
        (_, settings) => settings.and_then(|(protocol, board)| {
            let password = read_password(given)?;
            let result =
                board.run_action(action, |power_request| protocol.run_session(&board, &password, power_request));
            result.map_err(|why| format!("{}: {why}", board.host))
        }),
    }
}

/// Checks that the agent supports all given parameters, and that none has another value under its old name.
fn check_names<P: Protocol>(given: &Parameters<'_>, metadata: &str) -> Result<(), String> {
    let metadata = Metadata::parse(metadata).expect("the tests parse the metadata");
    let is_known = |name: &String| {
        let has_name = |known: &AgentParameter| known.name == *name || known.obsoletes.as_ref() == Some(name);
        CLUSTER_PARAMETERS.contains(&name.as_str()) || metadata.parameters.iter().any(has_name)
    };
    let renamed = metadata.parameters.iter().filter_map(|it| Some((it.name.as_str(), it.obsoletes.as_deref()?)));
    for (new, old) in renamed.chain([("plug", "port")]) {
        let value = |name: &str| first_value(given, &[&name.replace('_', "-")]);
        if value(new).zip(value(old)).is_some_and(|(new, old)| new != old) {
            return Err(format!("{new} and {old} contradict each other: remove {old}"));
        }
    }
    match given.keys().map(|name| name.replace('-', "_")).find(|name| !is_known(name)) {
        Some(name) => Err(unsupported::<P>(&format!("the parameter {name}"))),
        None => Ok(()),
    }
}

/// Returns the error for a parameter or value that only the public agent may support.
pub(super) fn unsupported<P: Protocol>(what: &str) -> String {
    format!("{what} is not supported: remove it, or use agent = \"{}\"", P::PUBLIC_AGENT)
}

/// Returns the value of a boolean parameter, if it is set.
pub(super) fn parse_switch(given: &Parameters<'_>, name: &str) -> Result<Option<bool>, String> {
    let parse =
        |value| parse_bool(value).ok_or_else(|| format!("{} is neither true nor false", name.replace('-', "_")));
    first_value(given, &[name]).map(parse).transpose()
}

fn read_password(given: &Parameters<'_>) -> Result<String, String> {
    let Some(script) = first_value(given, &["password-script", "passwd-script"]) else {
        return Ok(first_value(given, &["password", "passwd"]).unwrap_or_default().to_owned());
    };
    let output = Command::new("/bin/sh").args(["-c", script]).stdin(Stdio::null()).stderr(Stdio::null()).output();
    let output = output.map_err(|error| format!("password_script: /bin/sh: {error}"))?;
    let password = String::from_utf8(output.stdout).ok().map(|text| text.trim_end().to_owned());
    password
        .filter(|password| output.status.success() && !password.is_empty())
        .ok_or_else(|| format!("password_script: {script:?} prints no password ({})", output.status))
}

impl Board {
    fn read<P: Protocol>(given: &Parameters<'_>) -> Result<Board, String> {
        if let Some(method) = first_value(given, &["method"]).filter(|method| !method.eq_ignore_ascii_case("onoff")) {
            return Err(unsupported::<P>(&format!("method = {method:?}")));
        }
        let mut plug = first_value(given, &["plug", "port"]);
        let plug_is_address = parse_switch(given, "port-as-ip")? == Some(true);
        let ip = if plug_is_address { plug.take() } else { first_value(given, &["ip", "ipaddr"]) };
        let ip = ip.ok_or("the parameter ip is missing: the address of the board")?;
        // `fence_redfish` accepts `host:port`, and IPv6 addresses in brackets.
        let (host, port) = match ip.split_once(':') {
            Some((host, port)) if !port.contains(':') => (host, Some(port)),
            _ => (ip.trim_matches(['[', ']']), first_value(given, &["ipport"])),
        };
        Ok(Board {
            host: host.to_owned(),
            port: port.map_or(Ok(P::PORT), |port| port.parse().map_err(|_| format!("{port:?} is not a port")))?,
            username: first_value(given, &["username", "login"]).unwrap_or_default().to_owned(),
            // Without a configured plug, the cluster passes the name of the node, which the board does not know.
            plug: plug.filter(|plug| Some(*plug) != first_value(given, &["nodename"])).map(str::to_owned),
            power_timeout: parse_seconds(given, "power-timeout", 20)?,
            power_wait: parse_seconds(given, "power-wait", 0)?,
            delay: parse_seconds(given, "delay", 0)?,
        })
    }

    /// Runs `action`. `session` reads or switches the power, and returns the resulting state.
    fn run_action(
        &self,
        action: &str,
        session: impl Fn(PowerRequest) -> Result<Power, String>,
    ) -> Result<AgentResult, String> {
        let switch = |power: Power| {
            std::thread::sleep(if power == Power::Off { self.delay } else { Duration::ZERO });
            session(PowerRequest::Be(power))?;
            std::thread::sleep(self.power_wait);
            if !self.power_wait.is_zero() && session(PowerRequest::Look)? != power {
                return Err("the power state has changed back during power_wait".to_owned());
            }
            Ok(AgentResult::default())
        };
        match action {
            "monitor" => session(PowerRequest::Look).map(|_| AgentResult::default()),
            "status" => session(PowerRequest::Look).map(|power| match power {
                Power::On => (0, "Status: ON\n".to_owned(), String::new()),
                Power::Off => (2, "Status: OFF\n".to_owned(), String::new()),
            }),
            "on" => switch(Power::On),
            "off" => switch(Power::Off),
            // Once the node is off, fencing has succeeded even if it cannot be switched on again.
            "reboot" => switch(Power::Off).map(|_| (0, String::new(), switch(Power::On).err().unwrap_or_default())),
            other => Err(format!("unknown action {other:?}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{call_agent, ipmi::Ipmi, parameters, redfish::Redfish};
    use super::*;

    fn validate<P: Protocol>(lines: &str) -> String {
        call_agent(run_action::<P>, &format!("action=validate-all\nnodename=n1\nplug=n1\n{lines}")).2
    }

    #[test]
    fn parameters_of_the_public_agents_are_supported_or_refused() {
        let old = "ipaddr=10.9.0.1\nlogin=admin\npasswd_script=false\ndelay=3\npower_wait=4\nmethod=onoff\n";
        assert_eq!(validate::<Ipmi>(&format!("{old}lanplus=1\nshell_timeout=9")), "");
        assert_eq!(validate::<Redfish>(&format!("{old}ssl=1\nssl_secure=1")), "");
        for (line, what) in [
            ("target=0x82", "the parameter target"),
            ("auth=md5", "the parameter auth"),
            ("lanplus=0", "lanplus = false (IPMI 1.5)"),
            ("method=cycle", "method = \"cycle\""),
            ("plug=3", "the plug \"3\""),
        ] {
            let expected = format!("Failed: {what} is not supported: remove it, or use agent = \"fence_ipmilan\"");
            assert_eq!(validate::<Ipmi>(&format!("{old}{line}")), expected);
        }
        let two_systems = "plug=2\nsystems_uri=/redfish/v1/Systems/12";
        assert_eq!(validate::<Redfish>(&format!("{old}{two_systems}\nplug=12")), "");
        for line in [
            two_systems,
            "ip=10.9.0.2",
            "port=2",
            "delay=18446744073709551615",
            "notls=1",
            "ssl=0",
            "ssl_secure=1\nssl_insecure=1",
            "ssl_insecure=maybe",
        ] {
            assert_ne!(validate::<Redfish>(&format!("{old}{line}")), "", "{line}");
        }
    }

    #[test]
    fn power_wait_detects_a_host_that_starts_again() {
        let mut board = Board::read::<Ipmi>(&parameters("ip=10.9.0.1")).unwrap();
        let restarts = |power_request| Ok(if power_request == PowerRequest::Look { Power::On } else { Power::Off });
        assert!(board.run_action("off", restarts).is_ok());
        board.power_wait = Duration::from_millis(1);
        assert!(board.run_action("off", restarts).is_err());
    }
}
