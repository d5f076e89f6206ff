//! The software on each host, and what the operator has requested: a database with its file system, a web server, and
//! a cloned application.

use crate::cluster::MACHINES;
use crate::planned::site_tables;
use config::NodeMode;
use fastrand::Rng;
use std::collections::BTreeSet;

/// Names of the primitives.
pub(super) const SERVICES: [&str; 4] = ["fs", "db", "web", "app"];
pub(super) const FS: usize = 0;
pub(super) const DB: usize = 1;
pub(super) const WEB: usize = 2;
pub(super) const APP: usize = 3;

/// Resource that commands name.
#[derive(Debug)]
pub(super) struct Unit {
    pub(super) name: &'static str,
    /// Services in the order of their starts. The options of [`Setup`] concern the last one.
    pub(super) members: &'static [usize],
}

pub(super) const UNITS: [Unit; 3] = [
    Unit { name: "shop", members: &[FS, DB] },
    Unit { name: "web", members: &[WEB] },
    Unit { name: "apps", members: &[APP] },
];
pub(super) const CLONE: usize = 2;

/// Returns the index of the unit that contains a service.
pub(super) fn unit_of(service: usize) -> usize {
    service.saturating_sub(1)
}

/// Software, options and overrides of a unit.
#[derive(Clone, Debug, Default)]
pub(super) struct Setup {
    /// Hosts without the software.
    pub(super) lacking: BTreeSet<usize>,
    /// Hosts that the file rules out, and those that a command does.
    pub(super) avoided: BTreeSet<usize>,
    pub(super) banned: BTreeSet<usize>,
    preferred: Option<usize>,
    /// `true` for an OCF agent, `false` for commands.
    pub(super) has_agent: bool,
    /// `true` for a container, which has neither.
    pub(super) is_container: bool,
    /// `true` if another daemon runs the service, so that the cluster does not know its processes.
    pub(super) is_delegated: bool,
    pub(super) tolerates_failures: bool,
    /// Parameter that identifies the service: with another value, its agent neither finds nor stops it.
    pub(super) port: u32,
    pub(super) is_deleted: bool,
    pub(super) is_disabled: bool,
    pub(super) is_unmanaged: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Intent {
    pub(super) units: [Setup; 3],
    /// Mode of each node.
    pub(super) modes: Vec<Option<NodeMode>>,
    pub(super) is_in_maintenance: bool,
    /// Hosts that had the turn to reboot, and were not confirmed as off since.
    pub(super) rebooted: BTreeSet<usize>,
    /// `true` if the program of the database is on its file system.
    pub(super) is_program_on_fs: bool,
    /// `true` if the operator edits the file for maintenance mode and `managed`, instead of running commands.
    pub(super) protects_by_file: bool,
}

impl Setup {
    fn draw(hosts: usize, rng: &mut Rng) -> Setup {
        let mut others = Vec::from_iter(0..hosts);
        rng.shuffle(&mut others);
        // Often only two nodes may run it, and sometimes only one.
        others.truncate([0, 1, hosts - 2, hosts - 2][rng.usize(..4)]);
        let (lacks, avoids) = [(true, true), (true, false), (false, true)][rng.usize(..3)];
        Setup {
            lacking: others.iter().copied().filter(|_| lacks).collect(),
            avoided: others.iter().copied().filter(|_| avoids).collect(),
            preferred: Some(rng.usize(..hosts * 2)).filter(|it| *it < hosts && !others.contains(it)),
            has_agent: rng.bool(),
            is_delegated: rng.bool(),
            tolerates_failures: rng.u32(..3) == 0,
            ..Setup::default()
        }
    }

    /// Returns the tables of the unit.
    fn text(&self, unit: usize, protects_by_file: bool) -> String {
        let service = SERVICES[unit + 1];
        let commands =
            "start = \"run\"\nstop = \"halt\"\ncheck = \"look || exit 1; fetch || exit 75\"\nmonitor = \"3s\"";
        let agent = if self.has_agent { "agent = \"ocf:workload:Service\"\nmonitor = \"3s\"" } else { commands };
        let tolerated = if self.tolerates_failures { "tolerated-failures = 2\n" } else { "" };
        let parent = match UNITS[unit].name {
            "shop" => &format!("[resources.fs]\n{commands}\n[groups.shop]\nmembers = [\"fs\", \"db\"]\n"),
            "apps" => "[clones.apps]\nresource = \"app\"\nmin-healthy-time = \"1s\"\n",
            _ => "",
        };
        let avoided = Vec::from_iter(self.avoided.iter().map(|host| MACHINES[*host]));
        let prefer = self.preferred.map(|host| format!("prefer.{} = 50\n", MACHINES[host])).unwrap_or_default();
        let managed = if self.is_unmanaged && protects_by_file { "managed = false\n" } else { "" };
        let port = self.port;
        let (agent, table) =
            if self.is_container { ("image = \"web\"\nmonitor = \"3s\"", "env") } else { (agent, "params") };
        format!(
            "[resources.{service}]\n{agent}\n{table}.{service}_port = \"{port}\"\n{tolerated}{parent}avoid = {avoided:?}\n\
             {prefer}{managed}"
        )
    }
}

impl Intent {
    pub(super) fn draw(hosts: usize, rng: &mut Rng) -> Intent {
        let mut units: [Setup; 3] = std::array::from_fn(|_| Setup::draw(hosts, rng));
        units[unit_of(WEB)].is_container = rng.bool();
        Intent {
            units,
            modes: vec![None; hosts],
            is_program_on_fs: rng.u32(..4) == 0,
            protects_by_file: rng.clone().u32(..3) == 0,
            ..Intent::default()
        }
    }

    /// Returns `true` if the operator has made a unit unmanaged on this host, in any way.
    pub(super) fn is_unmanaged(&self, unit: usize, host: usize) -> bool {
        self.is_in_maintenance || self.units[unit].is_unmanaged || self.modes[host] == Some(NodeMode::Maintenance)
    }

    pub(super) fn text(&self) -> String {
        let units = self.units.iter().enumerate().filter(|(_, it)| !it.is_deleted);
        format!(
            "{}[properties]\nunstable-node-delay = \"10m\"\nmaintenance-mode = {}\n{}",
            site_tables(&Vec::from_iter(0..self.modes.len())),
            self.is_in_maintenance && self.protects_by_file,
            units.map(|(unit, it)| it.text(unit, self.protects_by_file)).collect::<String>()
        )
    }
}
