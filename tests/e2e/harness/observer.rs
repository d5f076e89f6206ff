//! Observes which hosts have the service address: the kernels of all hosts report changes, and a client on the switch
//! reports which host announces the address.

use super::hosts::{Hosts, NODES, SERVICE};
use super::programs::KilledOnDrop;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

#[derive(Clone, Debug)]
struct Observation {
    at_us: u128,
    what: AddressEvent,
}

#[derive(Clone, Debug, PartialEq)]
enum AddressEvent {
    /// The address was added to this host.
    Taken(&'static str),
    /// The address was removed from this host.
    Given(&'static str),
    /// The address was announced on the network from this hardware address.
    Announced(String),
}

/// A running observer. Dropping the value stops it.
pub struct Observer {
    seen: Arc<Mutex<Vec<Observation>>>,
    watchers: Vec<KilledOnDrop>,
    hardware: Vec<(String, &'static str)>,
}

fn now_us() -> u128 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_micros())
}

impl Observer {
    /// Starts watching all hosts and the switch.
    pub fn start(hosts: &Hosts) -> Result<Observer, String> {
        let seen = Arc::new(Mutex::new(Vec::new()));
        let mut observer = Observer { seen, watchers: Vec::new(), hardware: Vec::new() };
        for node in NODES {
            let namespace = hosts.network_of(node);
            let link = super::programs::run("ip", &["-n", &namespace, "-o", "link", "show", "dev", "eth0"])?;
            let hardware = link.split_whitespace().skip_while(|w| *w != "link/ether").nth(1).unwrap_or_default();
            observer.hardware.push((hardware.to_owned(), node));
            let mut monitor = Command::new("ip");
            monitor.args(["-n", &namespace, "-o", "monitor", "address"]);
            observer.watch(monitor, move |line| {
                if !line.contains(&format!(" {SERVICE}/")) {
                    return None;
                }
                Some(if line.starts_with("Deleted") { AddressEvent::Given(node) } else { AddressEvent::Taken(node) })
            })?;
        }
        let mut neighbours = Command::new("nsenter");
        neighbours.arg(format!("--net=/run/netns/{}", hosts.network_of("client")));
        neighbours.args(["ip", "-o", "monitor", "neigh"]);
        observer.watch(neighbours, |line| {
            let mut words = line.split_whitespace();
            if words.next() != Some(SERVICE) {
                return None;
            }
            words
                .skip_while(|word| *word != "lladdr")
                .nth(1)
                .map(|hardware| AddressEvent::Announced(hardware.to_owned()))
        })?;
        for node in hosts.address_holders() {
            observer.record(AddressEvent::Taken(node));
        }
        Ok(observer)
    }

    fn record(&self, what: AddressEvent) {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner).push(Observation { at_us: now_us(), what });
    }

    fn watch(
        &mut self,
        mut command: Command,
        read: impl Fn(&str) -> Option<AddressEvent> + Send + 'static,
    ) -> Result<(), String> {
        let shown = format!("{command:?}");
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(|error| format!("cannot run {shown}: {error}"))?;
        let output = child.stdout.take().ok_or("stdout was piped above")?;
        self.watchers.push(KilledOnDrop(child));
        let seen = self.seen.clone();
        std::thread::spawn(move || {
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                if let Some(what) = read(&line) {
                    seen.lock().unwrap_or_else(PoisonError::into_inner).push(Observation { at_us: now_us(), what });
                }
            }
        });
        Ok(())
    }

    /// Records that a host has lost power, and with it the address, whatever its kernel reported last.
    pub fn power_lost(&self, node: &'static str) {
        self.record(AddressEvent::Given(node));
    }

    /// Fails if two hosts had the address at the same time, or if a host announced the address without having it.
    pub fn check_holders(&self) -> Result<String, String> {
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner).clone();
        seen.sort_by_key(|observation| observation.at_us);
        let mut holders: Vec<&str> = Vec::new();
        let mut scenario = Vec::new();
        let start = seen.first().map_or(0, |first| first.at_us);
        let mut changes = 0;
        for observation in &seen {
            scenario.push(format!("{:>9} us {:?}", observation.at_us - start, observation.what));
            match &observation.what {
                AddressEvent::Taken(node) => {
                    if !holders.contains(node) {
                        holders.push(node);
                    }
                    changes += 1;
                }
                AddressEvent::Given(node) => holders.retain(|holder| holder != node),
                AddressEvent::Announced(hardware) => {
                    let Some((_, node)) = self.hardware.iter().find(|(known, _)| known == hardware) else { continue };
                    // The two kinds of events come from different sockets, so the kernel's event may arrive later.
                    let holds_soon = seen.iter().any(|other| other.what == AddressEvent::Taken(node));
                    if !holds_soon {
                        return Err(format!(
                            "{node} announced the address without having it:\n{}",
                            scenario.join("\n")
                        ));
                    }
                }
            }
            if holders.len() > 1 {
                return Err(format!(
                    "{} have the address at the same time:\n{}",
                    holders.join(" and "),
                    scenario.join("\n")
                ));
            }
        }
        if changes < 2 {
            return Err(format!("the observer saw no failover:\n{}", scenario.join("\n")));
        }
        Ok(scenario.join("\n"))
    }
}
