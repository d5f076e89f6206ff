//! The cluster file of a simulated cluster and the changes that operators make to it.

use crate::lost_contact::IMPORTANT_RESOURCE;
use crate::remote::RemoteFencing;
use crate::watchdog::WatchdogUse;
use crate::{arbiters, guest, remote, store, ticket};
use fastrand::Rng;
use std::fmt::Write;

/// Names of nodes, in order.
pub(crate) const MACHINES: [&str; 5] = ["alpha", "beta", "gamma", "delta", "epsilon"];

/// Names of resources, in file order.
pub(crate) const RESOURCES: [&str; 5] = ["address", "site", "db", "mail", "cron"];

/// Number of [`RESOURCES`].
pub(crate) const RESOURCE_COUNT: usize = RESOURCES.len();

/// One version of the cluster file.
#[derive(Clone, Debug)]
pub(crate) struct ClusterFile {
    /// Unique number of this version, written to its first line.
    pub(crate) marker: u64,
    /// Nodes that belong to the cluster.
    pub(crate) members: [bool; MACHINES.len()],
    /// Sets `two-node`: a node continues alone after it has fenced the other one.
    two_node: bool,
    /// Votes of the nodes.
    pub(crate) votes: [u32; MACHINES.len()],
    /// Quorum options of worlds in which votes change while the cluster runs; `None` in other worlds.
    pub(crate) counting: Option<VotingOptions>,
    /// Number of the [arbiter](crate::arbiters), in worlds that have one.
    pub(crate) arbiter: Option<usize>,
    /// `true` if the arbiter has enough votes for a single node.
    arbiter_carries_one: bool,
    /// Node that runs no resources.
    pub(crate) vote_only: Option<usize>,
    /// `true` if a resource needs the [ticket](crate::ticket).
    pub(crate) has_ticket: bool,
    /// Nodes that use their second address.
    elsewhere: [bool; MACHINES.len()],
    action_off: bool,
    pub(crate) stickiness: u32,
    monitor_ms: [u32; RESOURCE_COUNT],
    prefer: [Option<usize>; RESOURCE_COUNT],
    /// Preferred node for the promoted instance of the store.
    leader: Option<usize>,
    /// Preferred node of the guest, which migrates there live.
    host: Option<usize>,
    stopped: [bool; RESOURCE_COUNT],
    definition: [u32; RESOURCE_COUNT],
    /// Use of watchdog fencing.
    pub(crate) watchdogs: WatchdogUse,
    /// Node with the [board of another host](crate::wiring).
    pub(crate) miswired: Option<usize>,
    /// Fencing of the [remote node](crate::remote), in worlds that have one.
    pub(crate) remote: Option<RemoteFencing>,
    /// `true` in worlds in which two nodes lose contact.
    pub(crate) duel: bool,
    /// Number of comment lines at the end of the file. With many of them, the file does not fit into one frame.
    comments: usize,
}

/// Quorum options of worlds in which votes change.
#[derive(Clone, Copy, Debug)]
pub(crate) struct VotingOptions {
    last_man: bool,
    tie_breaker: Option<&'static str>,
}

impl VotingOptions {
    /// Options with which the cluster can shrink to one node.
    pub(crate) const LAST_MAN: VotingOptions = VotingOptions { last_man: true, tie_breaker: Some("highest") };
}

impl ClusterFile {
    /// Draws the first version of the cluster file.
    pub(crate) fn generate(machines: usize, rng: &mut Rng) -> ClusterFile {
        let mut file = ClusterFile {
            marker: 0,
            members: std::array::from_fn(|machine| machine < machines),
            two_node: machines == 2,
            votes: [1; MACHINES.len()],
            counting: None,
            arbiter: None,
            arbiter_carries_one: false,
            vote_only: None,
            has_ticket: false,
            elsewhere: [false; MACHINES.len()],
            action_off: rng.u32(0..4) == 0,
            stickiness: rng.u32(0..3) * 50,
            monitor_ms: [0; RESOURCE_COUNT],
            prefer: [None; RESOURCE_COUNT],
            leader: None,
            host: None,
            stopped: [false; RESOURCE_COUNT],
            definition: [0; RESOURCE_COUNT],
            watchdogs: WatchdogUse::None,
            miswired: None,
            remote: None,
            duel: false,
            comments: if rng.u32(0..4) == 0 { rng.usize(0..400) } else { 0 },
        };
        if machines > 2 && rng.u32(0..3) == 0 {
            file.counting = Some(VotingOptions {
                last_man: rng.u32(0..4) > 0,
                tie_breaker: [None, Some("lowest"), Some("highest")][rng.usize(0..3)],
            });
        }
        for resource in 0..RESOURCE_COUNT {
            file.monitor_ms[resource] = rng.u32(1..6) * 1_000;
            file.prefer[resource] = if rng.bool() { Some(rng.usize(0..machines)) } else { None };
        }
        file
    }

    /// Returns a copy with one random change and a new marker.
    pub(crate) fn with_random_change(&self, marker: u64, rng: &mut Rng) -> ClusterFile {
        let mut file = self.clone();
        file.marker = marker;
        let resource = rng.usize(0..RESOURCE_COUNT);
        let members: Vec<usize> = self.members().collect();
        let some = |rng: &mut Rng| members[rng.usize(0..members.len())];
        if self.counting.is_some() && rng.u32(0..3) == 0 {
            let machine = some(rng);
            file.votes[machine] = 3 - file.votes[machine];
            return file;
        }
        match rng.u32(0..9) {
            0 => file.stickiness = rng.u32(0..200),
            1 => file.monitor_ms[resource] = rng.u32(500..6_000),
            2 => file.prefer[resource] = Some(some(rng)),
            3 => file.stopped[resource] = !file.stopped[resource],
            4 => file.definition[resource] += 1,
            5 => file.leader = Some(some(rng)),
            6 | 7 => file.host = Some(some(rng)),
            _ => {
                let machine = some(rng);
                file.elsewhere[machine] = !file.elsewhere[machine];
            }
        }
        file
    }

    /// Returns the nodes that belong to the cluster.
    pub(crate) fn members(&self) -> impl Iterator<Item = usize> + Clone {
        let members = self.members;
        (0..MACHINES.len()).filter(move |machine| members[*machine])
    }

    /// Returns the nodes that belong to the cluster and may run resources.
    pub(crate) fn resource_nodes(&self) -> impl Iterator<Item = usize> {
        self.members().filter(|machine| self.runs_resources(*machine))
    }

    fn runs_resources(&self, machine: usize) -> bool {
        self.members[machine] && self.vote_only != Some(machine)
    }

    /// Adds an arbiter, which replaces the other quorum options. With `carries_one`, a single node can have quorum.
    pub(crate) fn add_arbiter(&mut self, carries_one: bool) {
        (self.arbiter, self.arbiter_carries_one) = (Some(0), carries_one);
        (self.two_node, self.counting) = (false, None);
    }

    /// Returns the file of a cluster that has only the first node so far.
    pub(crate) fn with_only_first_node(&self) -> ClusterFile {
        ClusterFile {
            marker: 0,
            members: std::array::from_fn(|machine| machine == 0),
            two_node: false,
            counting: None,
            arbiter: None,
            vote_only: None,
            watchdogs: WatchdogUse::None,
            miswired: None,
            remote: None,
            ..self.clone()
        }
    }

    /// Returns a copy with one node added or removed.
    pub(crate) fn with_member(&self, marker: u64, machine: usize, belongs: bool) -> ClusterFile {
        let mut file = ClusterFile { marker, ..self.clone() };
        file.members[machine] = belongs;
        file
    }

    /// Returns a copy in which no resource is stopped.
    pub(crate) fn with_all_started(&self, marker: u64) -> ClusterFile {
        ClusterFile { marker, stopped: [false; RESOURCE_COUNT], ..self.clone() }
    }

    /// Returns the file's text.
    pub(crate) fn text(&self) -> String {
        let mut text = format!("# change {}\n[cluster]\nname = \"world\"\ntoken = \"1s\"\n", self.marker);
        if self.two_node {
            text.push_str("[quorum]\ntwo-node = true\n");
        }
        if let Some(VotingOptions { last_man, tie_breaker }) = self.counting {
            append(&mut text, format_args!("[quorum]\nwait-for-all = true\nlast-man-standing = {last_man}\n"));
            text.push_str("last-man-standing-window = \"2s\"\n");
            if let Some(node) = tie_breaker {
                append(&mut text, format_args!("auto-tie-breaker = \"{node}\"\n"));
            }
        }
        if let Some(arbiter) = self.arbiter {
            text.push_str(&arbiters::arbiter_config(arbiter, self.arbiter_carries_one));
        }
        for number in self.members() {
            let (name, votes, net) = (MACHINES[number], self.votes[number], u8::from(self.elsewhere[number]));
            let address = format!("10.0.{net}.{}", number + 1);
            append(&mut text, format_args!("[nodes.{name}]\naddresses = [\"{address}\"]\nvotes = {votes}\n"));
            if self.vote_only == Some(number) {
                text.push_str("role = \"vote-only\"\n");
            }
        }
        let plugs: Vec<String> = self.members().map(|number| format!("\"{}\"", MACHINES[number])).collect();
        let plugs = plugs.join(", ");
        text.extend(self.miswired.map(crate::wiring::board_config));
        if self.watchdogs != WatchdogUse::Alone {
            text.push_str("[fencing.power]\nagent = \"fence_dummy\"\naccept-lock-out-only = true\ntimeout = \"5s\"\n");
            let remote =
                if self.remote == Some(RemoteFencing::Power) { format!(", {:?}", remote::NAME) } else { String::new() };
            append(&mut text, format_args!("nodes = [{plugs}{remote}]\n"));
        }
        text.push_str(&self.watchdogs.fence_device_config(&plugs));
        let action = if self.action_off || self.duel { "off" } else { "reboot" };
        let reaction = if action == "off" { "panic" } else { "stop" };
        append(
            &mut text,
            format_args!(
                "[properties]\ndc-deadtime = \"4s\"\nunstable-node-delay = \"1s\"\n\
                 fencing-action = \"{action}\"\nfencing-reaction = \"{reaction}\"\n"
            ),
        );
        append(&mut text, format_args!("[defaults.operation]\ntimeout = \"4s\"\n"));
        append(&mut text, format_args!("[defaults.resource]\nstickiness = {}\n", self.stickiness));
        for resource in 0..RESOURCE_COUNT {
            self.write_resource(&mut text, resource);
        }
        text.push_str(&store::store_config(self.resource_nodes(), self.leader));
        text.push_str(&guest::guest_config(
            self.host.filter(|host| self.runs_resources(*host)).map(|host| MACHINES[host]),
        ));
        if let Some(fencing) = self.remote {
            text.push_str(&remote::remote_config(fencing, &["web", "db", "mail", "cron", "guest", "stores"]));
        }
        if self.has_ticket {
            let nodes = self.resource_nodes().map(|number| MACHINES[number]);
            text.push_str(&ticket::ticket_config(nodes.chain(self.remote.map(|_| remote::NAME))));
        }
        text.push_str("[jobs.report]\nrun = \"report\"\nschedule = \"*/10 * * * * *\"\nwith = \"db\"\n");
        text.push_str("[groups.web]\nmembers = [\"address\", \"site\"]\n");
        for line in 0..self.comments {
            append(&mut text, format_args!("# padding to enlarge the cluster file {line}\n"));
        }
        text.push_str("[[colocation]]\ndependent = \"cron\"\nprimary = \"mail\"\nscore = -10\n");
        text
    }

    fn write_resource(&self, text: &mut String, resource: usize) {
        let name = RESOURCES[resource];
        let definition = self.definition[resource];
        append(text, format_args!("[resources.{name}]\nstart = \"svc start {name}\"\nstop = \"svc stop {name}\"\n"));
        append(text, format_args!("check = \"svc check {name}\"\nmonitor = \"{}ms\"\n", self.monitor_ms[resource]));
        append(text, format_args!("params = {{ definition = {definition} }}\n"));
        if let Some(node) = self.prefer[resource].filter(|node| self.runs_resources(*node)) {
            append(text, format_args!("prefer = {{ {} = 50 }}\n", MACHINES[node]));
        }
        if self.duel && resource == IMPORTANT_RESOURCE {
            text.push_str("priority = 10\n");
        }
        if self.stopped[resource] {
            text.push_str("target-role = \"stopped\"\n");
        }
        if name == "mail" {
            text.push_str("after = [\"db\"]\nmigration-threshold = 3\nfailure-timeout = \"20s\"\n");
        }
    }
}

fn append(text: &mut String, what: std::fmt::Arguments<'_>) {
    text.write_fmt(what).expect("writing into a String cannot fail");
}

/// Returns the marker of a cluster file, or `None` if the text was not generated here.
pub(crate) fn parse_marker(text: &str) -> Option<u64> {
    text.lines().next()?.strip_prefix("# change ")?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::{ClusterFile, parse_marker};
    use fastrand::Rng;

    #[test]
    fn every_version_is_a_valid_file_with_its_marker() {
        let mut rng = Rng::with_seed(5);
        for machines in 2..=5 {
            let mut file = ClusterFile::generate(machines, &mut rng);
            for number in 1..40 {
                file = file.with_random_change(number, &mut rng);
                let (machine, belongs) = (rng.usize(2..5), rng.bool());
                file = file.with_member(number, machine, belongs && machines > 2);
                let text = file.text();
                assert_eq!(parse_marker(&text), Some(number));
                let parsed = config::parse(&text);
                let config = parsed.config.unwrap_or_else(|| panic!("{:?}\n{text}", parsed.problems));
                assert_eq!(config.nodes.len(), file.members().count());
            }
        }
    }
}
