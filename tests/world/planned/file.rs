//! Cluster file of a world with planned work: a replicated database and an application, each behind an address, and a
//! job.

use crate::cluster::MACHINES;
use crate::remote;
use fastrand::Rng;

/// Names of the primitives. The first two are cloned, and the others are their addresses.
pub(super) const SERVICES: [&str; 4] = ["data", "app", "data-ip", "app-ip"];
pub(super) const DATA: usize = 0;
pub(super) const APP: usize = 1;

/// Names of the members that operators add to the group of the application.
pub(super) const SIDECARS: [&str; 2] = ["proxy", "exporter"];

/// Returns the address of a cloned service.
pub(super) fn address_of(service: usize) -> usize {
    service + 2
}

/// Returns the name of a host. The remote node follows all possible members.
pub(super) fn host_name(host: usize) -> &'static str {
    MACHINES.get(host).copied().unwrap_or(remote::NAME)
}

/// Returns the tables of a cluster file that describe these hosts and their fence device.
pub(crate) fn site_tables(hosts: &[usize]) -> String {
    let names: Vec<&str> = hosts.iter().map(|host| host_name(*host)).collect();
    let nodes = hosts.iter().map(|&host| {
        let role = if host < MACHINES.len() { "" } else { "role = \"remote\"\nall-resources = true\n" };
        format!("[nodes.{}]\naddresses = [\"10.0.0.{}\"]\n{role}", host_name(host), host + 1)
    });
    let nodes: String = nodes.collect();
    let two_node = hosts.iter().filter(|host| **host < MACHINES.len()).count() == 2;
    format!(
        "[cluster]\nname = \"world\"\ntoken = \"3s\"\n[quorum]\ntwo-node = {two_node}\n{nodes}\
         [fencing.power]\nagent = \"fence_dummy\"\naccept-lock-out-only = true\nnodes = {names:?}\n"
    )
}

/// Version of a service. Its last digit determines its behavior.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Release(pub(super) u32);

impl Release {
    /// Returns a later release.
    pub(super) fn next(self, is_bad: bool, rng: &mut Rng) -> Release {
        Release(self.0 / 10 * 10 + 10 + if is_bad { [1, 6, 9, 9][rng.usize(..4)] } else { 0 })
    }

    pub(super) fn is_bad(self) -> bool {
        !self.0.is_multiple_of(10)
    }

    /// Returns the exit code of its start. A bad release that starts ends soon.
    pub(super) fn start_code(self) -> i32 {
        (self.0 % 10 % 9).cast_signed()
    }
}

#[derive(Clone, Debug)]
pub(super) struct PlannedFile {
    pub(super) hosts: Vec<usize>,
    /// Release of each cloned service.
    pub(super) releases: [Release; 2],
    /// Number of instances of the application.
    pub(super) replicas: usize,
    /// Members of the cloned group of the application; empty if it has no group.
    pub(super) members: Vec<&'static str>,
    pub(super) is_in_maintenance: bool,
    /// `true` in worlds that check answers. They monitor the addresses, and the job has no run.
    pub(super) is_judged: bool,
    /// Service of the job.
    pub(super) job: usize,
    /// Seed of all other options.
    pub(super) style: u64,
}

impl PlannedFile {
    pub(super) fn draw(members: usize, has_remote: bool, rng: &mut Rng) -> PlannedFile {
        let hosts: Vec<usize> = (0..members).chain(has_remote.then_some(MACHINES.len())).collect();
        let replicas = if rng.bool() { hosts.len() } else { rng.usize(2..=hosts.len()) };
        let (job, style) = (rng.usize(..SERVICES.len()), rng.u64(..));
        let members = Vec::from_iter(style.is_multiple_of(3).then_some(SERVICES[APP]));
        PlannedFile {
            hosts,
            releases: Default::default(),
            replicas,
            members,
            is_in_maintenance: false,
            is_judged: false,
            job,
            style,
        }
    }

    /// Perhaps adds a member to the group of the application. Returns `true` if it did.
    pub(super) fn add_sidecar(&mut self, rng: &mut Rng) -> bool {
        let next = self.members.len().checked_sub(1).and_then(|at| SIDECARS.get(at)).filter(|_| rng.bool());
        next.inspect(|name| self.members.insert(rng.usize(..=self.members.len()), name)).is_some()
    }

    /// Returns the name of the resource that `apps` clones, and the tables of the group.
    fn group(&self) -> (&str, String) {
        let Some(count) = self.members.len().checked_sub(1) else { return (SERVICES[APP], String::new()) };
        let tables = SIDECARS[..count].iter().map(|it| format!("[resources.{it}]\nagent = \"ocf:planned:Service\"\n"));
        ("pod", format!("{}[groups.pod]\nmembers = {:?}\n", tables.collect::<String>(), self.members))
    }

    pub(super) fn text(&self) -> String {
        let PlannedFile { hosts, releases: [Release(data), Release(app)], replicas, is_in_maintenance, .. } = self;
        let names: Vec<&str> = hosts.iter().map(|host| host_name(*host)).collect();
        let mut rng = Rng::with_seed(self.style);
        let (one, other) = (names[rng.usize(..names.len())], names[rng.usize(..names.len())]);
        let mut perhaps =
            |lines: &[&str]| lines.iter().filter(|_| rng.u32(..3) == 0).map(|it| format!("{it}\n")).collect::<String>();
        let roll_back = "on-roll-out-failure = \"roll-back\"";
        let of_data = perhaps(&[roll_back, "notify = true"]);
        let limit = if *replicas < hosts.len() { format!("replicas = {replicas}\n") } else { String::new() };
        let of_app = perhaps(&[roll_back, "globally-unique = true"]) + &limit;
        let of_address = perhaps(&["after = \"apps\"", &format!("prefer.{one} = 500")]);
        let promoted =
            format!("[[location]]\nresource = \"datas\"\nrole = \"promoted\"\nnode = \"{other}\"\nscore = -5");
        let (promoted, job) = (perhaps(&[&promoted]), SERVICES[self.job]);
        let (monitor, delay, schedule) = match self.is_judged {
            true => (
                "monitor = \"3s\"\n",
                "unstable-node-delay = \"0s\"\n[alerts.page]\nrun = \"/bin/true\"\n",
                "0 0 1 1 *",
            ),
            false => ("", "", "* * * * *"),
        };
        let ((cloned, group), site) = (self.group(), site_tables(hosts));
        format!(
            r#"{site}[properties]
maintenance-mode = {is_in_maintenance}
{delay}[resources.data]
agent = "ocf:planned:Service"
params.data-release = {data}
operations = [
    {{ name = "monitor", interval = "2s", role = "promoted" }},
    {{ name = "monitor", interval = "3s", role = "unpromoted" }},
]
[clones.datas]
resource = "data"
promotable = true
min-healthy-time = "4s"
{of_data}[resources.app]
agent = "ocf:planned:Service"
params.app-release = {app}
monitor = "3s"
{group}[clones.apps]
resource = "{cloned}"
min-healthy-time = "4s"
{of_app}[resources.data-ip]
agent = "ocf:planned:Service"
{monitor}[[colocation]]
dependent = "data-ip"
primary = "datas"
primary-role = "promoted"
[[order]]
first = "datas"
first-action = "promote"
then = "data-ip"
then-action = "start"
[resources.app-ip]
agent = "ocf:planned:Service"
{monitor}with = "apps"
{of_address}{promoted}[jobs.backup]
run = "save"
schedule = "{schedule}"
with = "{job}"
"#
        )
    }
}
