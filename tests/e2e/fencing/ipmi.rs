//! The agent `ipmi` against two implementations on loopback: the simulator of OpenIPMI, and pyghmi.

use super::redfish::run_agent;
use crate::harness::boards::{DEVICES, LAN};
use crate::harness::programs::{KilledOnDrop, directory};
use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{fs, thread};
use tempfile::TempDir;

/// Files that the tests require.
pub const FILES: &[&str] = &["/usr/bin/ipmi_sim", "/usr/bin/python3", "/usr/lib/python3/dist-packages/pyghmi"];

/// Program through which `ipmi_sim` controls a host whose power state is a file.
const CHASSIS: &str = r#"#!/bin/sh
case $* in
*"get power"*) echo "power:$(cat "${0%/*}/power")" ;;
*"set power "[01]) eval "printf %s \${$#}" >"${0%/*}/power" ;;
esac
"#;

/// Maximum time until a board replies after its start.
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// Time without a datagram after which a thread of a relay ends.
const RELAY_TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Clone, Copy, Debug)]
enum Implementation {
    OpenIpmi,
    Pyghmi,
}

/// Running BMC, whose host is on at first.
struct Board {
    _process: KilledOnDrop,
    directory: TempDir,
    address: SocketAddr,
}

fn bind() -> UdpSocket {
    let socket = UdpSocket::bind("127.0.0.1:0").expect("loopback has free ports");
    socket.set_read_timeout(Some(RELAY_TIMEOUT)).expect("the timeout is not zero");
    socket
}

impl Board {
    fn start(implementation: Implementation) -> Result<Board, String> {
        // A port that the kernel has assigned could be assigned again before the board binds it.
        let address = SocketAddr::from(([127, fastrand::u8(1..), fastrand::u8(..), fastrand::u8(1..255)], 6230));
        let directory = TempDir::new().map_err(|error| error.to_string())?;
        let (place, ip, port) =
            (directory.path().display().to_string(), address.ip().to_string(), address.port().to_string());
        let lan = LAN.replace("@ADDRESS@ 623", &format!("{ip} {port}")).replace("@DIRECTORY@", &place);
        let (lan, script) = (lan.replace("@NODE@", "alpha"), include_str!("pyghmi-board.py"));
        for (name, text) in
            [("lan", &*lan), ("devices", DEVICES), ("chassis", CHASSIS), ("bmc.py", script), ("power", "1")]
        {
            let file = directory.path().join(name);
            let written =
                fs::write(&file, text).and_then(|()| fs::set_permissions(&file, fs::Permissions::from_mode(0o755)));
            written.map_err(|error| format!("{name}: {error}"))?;
        }
        let words = match implementation {
            Implementation::OpenIpmi => vec![FILES[0], "-n", "-c", "lan", "-f", "devices", "-s", "."],
            Implementation::Pyghmi => vec![FILES[1], "bmc.py", ".", &port, &ip],
        };
        let mut command = Command::new(words[0]);
        command.args(&words[1..]).current_dir(&place).stdin(Stdio::null()).stdout(Stdio::null());
        let process = command.spawn().map_err(|error| format!("{command:?}: {error}"))?;
        let (board, began) = (Board { _process: KilledOnDrop(process), directory, address }, Instant::now());
        while let Err(why) = board.expect(address, "status", "", Ok(true)) {
            if began.elapsed() > START_TIMEOUT {
                return Err(format!("{implementation:?} does not start: {why}"));
            }
        }
        Ok(board)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.directory.path().join(name)).unwrap_or_default()
    }

    fn write(&self, name: &str, text: &str) -> Result<(), String> {
        fs::write(self.directory.path().join(name), text).map_err(|error| format!("{name}: {error}"))
    }

    /// Calls the agent at `address`, with `more` parameters. `expected` is whether the host has power afterwards, or
    /// a part of the error, after which it must still have power.
    fn expect(
        &self,
        address: SocketAddr,
        action: &str,
        more: &str,
        expected: Result<bool, &str>,
    ) -> Result<(), String> {
        let mut agent = Command::new(directory().join("paceline"));
        let parameters = format!("action={action}\nip={address}\nusername=admin\npassword=secret\n{more}\n");
        let (status, output, time) = run_agent(agent.args(["fence-agent", "ipmi"]), &parameters)?;
        let is_on = self.read("power") == "1";
        let is_right = match expected {
            Ok(on) => is_on == on && status == if action == "status" && !on { 2 } else { 0 },
            Err(words) => is_on && status == 1 && output.contains(words),
        };
        is_right.then_some(()).ok_or(format!("{action} {more:?}: {status} after {time:?}, on: {is_on}, {output:?}"))
    }
}

/// Each parameter and fault has the expected result with both implementations.
pub fn faults() -> Result<(), String> {
    for implementation in [Implementation::OpenIpmi, Implementation::Pyghmi] {
        let board = Board::start(implementation)?;
        for (more, expected) in [
            ("", Ok(false)),
            ("cipher=3\nlanplus=1", Ok(false)),
            ("password=wrong\npasswd_script=echo secret", Ok(false)),
            ("password=wrong", Err("login failed: incorrect password for this user")),
            ("cipher=17", Err("the BMC does not support this cipher suite")),
            ("target=0x82", Err("the parameter target is not supported")),
        ] {
            board.write("power", "1")?;
            board.expect(board.address, "off", more, expected).map_err(|why| format!("{implementation:?}: {why}"))?;
        }
    }
    let board = Board::start(Implementation::OpenIpmi)?;
    board.expect(repeat_user_name(board.address), "off", "", Ok(false))?;
    let board = Board::start(Implementation::Pyghmi)?;
    // The slow order takes longer than the timeout for a reply.
    for (fault, orders) in [("busy", 4), ("slow", 1)] {
        [(fault, "3"), ("power", "1"), ("orders", "")].iter().try_for_each(|(name, text)| board.write(name, text))?;
        board.expect(board.address, "off", "shell_timeout=2", Ok(false))?;
        if board.read("orders").lines().count() != orders {
            return Err(format!("a {fault} BMC got these orders instead of {orders}: {:?}", board.read("orders")));
        }
    }
    Ok(())
}

/// Starts a relay to `board` that repeats the user name (RAKP message 1) before the second request of the session.
fn repeat_user_name(board: SocketAddr) -> SocketAddr {
    let relay = bind();
    let address = relay.local_addr().expect("it is bound");
    thread::spawn(move || {
        let (mut buffer, mut login, mut client, mut requests) = ([0; 1500], Vec::new(), board, 0);
        while let Ok((length, from)) = relay.recv_from(&mut buffer) {
            if from != board {
                client = from;
                requests += u32::from(is_in_session(&buffer));
                match requests {
                    0 if buffer[5] == 0x12 => login = buffer[..length].to_vec(),
                    2 => drop(relay.send_to(&login, board)),
                    _ => {}
                }
            }
            let _ = relay.send_to(&buffer[..length], if from == board { client } else { board });
        }
    });
    address
}

/// Returns `true` if a datagram is encrypted, as all are after the login.
fn is_in_session(datagram: &[u8]) -> bool {
    datagram[5] & 0x80 != 0
}

/// Starts a relay to `board`, and returns its address. It delays each reply by up to `most`, which also changes their
/// order, and sends every third one twice. Requests of the login are delayed too. A late order would be no fault of the
/// agent.
fn start_relay(board: SocketAddr, most: Duration) -> SocketAddr {
    let front = Arc::new(bind());
    let address = front.local_addr().expect("it is bound");
    let relay_replies = move |back: Arc<UdpSocket>, front: Arc<UdpSocket>, client: SocketAddr| {
        let mut buffer = [0; 1500];
        while let Ok(length) = back.recv(&mut buffer) {
            for _ in 0..=u8::from(fastrand::u8(0..3) == 0) {
                let (front, reply) = (Arc::clone(&front), buffer[..length].to_vec());
                thread::spawn(move || {
                    thread::sleep(most.mul_f64(fastrand::f64()));
                    front.send_to(&reply, client)
                });
            }
        }
    };
    thread::spawn(move || {
        let (mut buffer, mut backs) = ([0; 1500], BTreeMap::<SocketAddr, std::sync::Weak<UdpSocket>>::new());
        while let Ok((length, client)) = front.recv_from(&mut buffer) {
            let back = backs.get(&client).and_then(std::sync::Weak::upgrade).unwrap_or_else(|| {
                let (back, front) = (Arc::new(bind()), Arc::clone(&front));
                backs.insert(client, Arc::downgrade(&back));
                let kept = Arc::clone(&back);
                thread::spawn(move || relay_replies(kept, front, client));
                back
            });
            let request = buffer[..length].to_vec();
            thread::spawn(move || {
                thread::sleep(if is_in_session(&request) { Duration::ZERO } else { most.mul_f64(fastrand::f64()) });
                back.send_to(&request, board)
            });
        }
    });
    address
}

/// All calls have the right result although replies are late, repeated and out of order. With all tests, each
/// implementation gets 200 calls, with delays of up to 2 s.
pub fn late_replies() -> Result<(), String> {
    let (boards, calls, most) = if test_depth::is_nightly() { (20, 10, 2000) } else { (1, 4, 600) };
    let call_board = |implementation: Implementation| {
        let board = Board::start(implementation)?;
        let relay = start_relay(board.address, Duration::from_millis(most));
        let round = [("off", false), ("status", false), ("on", true), ("status", true)];
        let mut results = round.iter().cycle().take(calls).map(|(action, on)| board.expect(relay, action, "", Ok(*on)));
        results.try_for_each(|result| result).map_err(|why| format!("{implementation:?}: {why}"))
    };
    thread::scope(|scope| {
        let implementations = [Implementation::OpenIpmi, Implementation::Pyghmi].repeat(boards);
        let threads: Vec<_> = implementations.into_iter().map(|it| scope.spawn(move || call_board(it))).collect();
        threads.into_iter().try_for_each(|thread| thread.join().expect("the thread does not panic"))
    })?;
    println!("{} calls of each implementation, with delays of up to {most} ms", boards * calls);
    Ok(())
}
