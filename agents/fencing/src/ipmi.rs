//! `agent = "ipmi"`: power control through a management controller (BMC), with the parameters of `fence_ipmilan`.

use super::power::{Board, Parameters, Protocol, parse_switch, unsupported};
use super::{first_value, parse_seconds};
use fencing::ipmi::{
    BmcCredentials, BmcTimeouts, Client, Input, MAX_NAME_LENGTH, MAX_PASSWORD_LENGTH, Output, PORT, Privilege,
};
use fencing::{Power, PowerRequest};
use std::io::{ErrorKind, Read};
use std::net::{SocketAddr, ToSocketAddrs, UdpSocket};
use std::time::{Duration, Instant};

/// Maximum size of a datagram from a BMC, in bytes.
const MAX_DATAGRAM: usize = 1500;

/// Credentials without the password, and timeouts.
pub(super) struct Ipmi {
    access: BmcCredentials,
    timeouts: BmcTimeouts,
}

impl Protocol for Ipmi {
    const PUBLIC_AGENT: &'static str = "fence_ipmilan";
    const PORT: u16 = PORT;

    const METADATA_START: &'static str = r#"<?xml version="1.0" ?>
<resource-agent name="ipmi" shortdesc="Power control over IPMI 2.0">
  <longdesc>Switches a host off and on through its management controller (BMC), and reports success only after the BMC confirms the new power state. The parameters have the names of those of fence_ipmilan.</longdesc>
  <parameters>"#;

    const PARAMETERS: &'static str = r#"
    <parameter name="ipport"><content type="integer" default="623"/><shortdesc lang="en">UDP port of the BMC</shortdesc></parameter>
    <parameter name="cipher"><content type="select"><option value="17"/><option value="3"/></content><shortdesc lang="en">Cipher suite; by default the strongest that the BMC supports</shortdesc></parameter>
    <parameter name="hexadecimal_kg"><content type="string"/><shortdesc lang="en">K_g key of the BMC in hexadecimal digits, if it has one</shortdesc></parameter>
    <parameter name="privlvl"><content type="select" default="administrator"><option value="operator"/><option value="administrator"/></content><shortdesc lang="en">Privilege of the session</shortdesc></parameter>
    <parameter name="lanplus"><content type="boolean" default="1"/><shortdesc lang="en">Use IPMI 2.0; must be true</shortdesc></parameter>
    <parameter name="login_timeout"><content type="second" default="5"/><shortdesc lang="en">Timeout for each reply during the login</shortdesc></parameter>
    <parameter name="shell_timeout"><content type="second" default="5"/><shortdesc lang="en">Timeout for each later reply</shortdesc></parameter>"#;

    fn read(given: &Parameters<'_>, board: &Board) -> Result<Ipmi, String> {
        let text = |name: &str| first_value(given, &[name]);
        if parse_switch(given, "lanplus")? == Some(false) {
            return Err(unsupported::<Ipmi>("lanplus = false (IPMI 1.5)"));
        }
        if let Some(plug) = &board.plug {
            return Err(unsupported::<Ipmi>(&format!("the plug {plug:?}")));
        }
        if board.username.len() > MAX_NAME_LENGTH {
            return Err(format!("IPMI limits user names to {MAX_NAME_LENGTH} bytes"));
        }
        let privilege = match text("privlvl").map(str::to_ascii_lowercase).as_deref() {
            None | Some("administrator") => Privilege::Administrator,
            Some("operator") => Privilege::Operator,
            Some("user") => Privilege::User,
            Some(other) => return Err(format!("privlvl is {other:?}: write operator or administrator")),
        };
        let suite = text("cipher").map(str::parse).transpose().map_err(|error| format!("cipher: {error}"))?;
        let bmc_key = text("hexadecimal-kg").map(parse_hex).transpose()?.unwrap_or_default();
        Ok(Ipmi {
            access: BmcCredentials {
                username: board.username.clone(),
                password: Vec::new(),
                bmc_key,
                suite,
                privilege,
            },
            timeouts: BmcTimeouts {
                login: parse_seconds(given, "login-timeout", 5)?,
                answer: parse_seconds(given, "shell-timeout", 5)?,
                power: board.power_timeout,
            },
        })
    }

    fn run_session(&self, board: &Board, password: &str, power_request: PowerRequest) -> Result<Power, String> {
        if password.len() > MAX_PASSWORD_LENGTH {
            return Err(format!("IPMI limits passwords to {MAX_PASSWORD_LENGTH} bytes"));
        }
        let mut entropy = [0; 32];
        let random = std::fs::File::open("/dev/urandom").and_then(|mut file| file.read_exact(&mut entropy));
        random.map_err(|error| format!("cannot read /dev/urandom: {error}"))?;
        let addresses = (board.host.as_str(), board.port).to_socket_addrs();
        let mut addresses = addresses.map_err(|error| format!("unknown address: {error}"))?;
        let address = addresses.next().ok_or("no address found for this name")?;
        let access = BmcCredentials { password: password.into(), ..self.access.clone() };
        run_client(Client::new(access, power_request, self.timeouts, entropy), address)
    }
}

fn parse_hex(text: &str) -> Result<Vec<u8>, String> {
    let digits = text.strip_prefix("0x").unwrap_or(text);
    let pairs = (0..digits.len()).step_by(2).map(|at| digits.get(at..at + 2));
    let bytes: Option<Vec<u8>> = pairs.map(|pair| u8::from_str_radix(pair?, 16).ok()).collect();
    bytes.ok_or_else(|| "hexadecimal_kg is not an even number of hexadecimal digits".to_owned())
}

fn connect(address: SocketAddr) -> Result<UdpSocket, String> {
    let own = if address.is_ipv4() { "0.0.0.0:0" } else { "[::]:0" };
    let socket = UdpSocket::bind(own).and_then(|socket| socket.connect(address).map(|()| socket));
    socket.map_err(|error| format!("cannot connect: {error}"))
}

/// Exchanges the datagrams of a client with the BMC, and returns its result.
fn run_client(mut client: Client, address: SocketAddr) -> Result<Power, String> {
    // Earlier sockets stay open, so that no port is used twice.
    let mut sockets = Vec::new();
    let mut datagram = [0; MAX_DATAGRAM];
    let mut received = None;
    loop {
        let input = received.map_or(Input::Wake, |length: usize| Input::Datagram(&datagram[..length]));
        for output in client.step(Instant::now(), input) {
            match output {
                Output::Connect => sockets.push(connect(address)?),
                // An error is treated as a lost datagram.
                Output::Send(datagram) => drop(sockets.last().map(|socket| socket.send(&datagram))),
                Output::Done(result) => return result,
            }
        }
        let (socket, deadline) = sockets.last().zip(client.deadline()).ok_or("the session ended without a result")?;
        let time_limit = deadline.saturating_duration_since(Instant::now()).max(Duration::from_micros(1));
        socket.set_read_timeout(Some(time_limit)).map_err(|error| error.to_string())?;
        received = match socket.recv(&mut datagram) {
            Ok(length) => Some(length),
            Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => None,
            // The port is closed, perhaps only while the BMC restarts.
            Err(error) if error.kind() == ErrorKind::ConnectionRefused => {
                std::thread::sleep(time_limit.min(Duration::from_millis(100)));
                None
            }
            Err(error) => return Err(error.to_string()),
        };
    }
}
