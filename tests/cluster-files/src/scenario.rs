//! Steps that an operator or a fault causes while services run, and what they may interrupt.

mod edit;

use crate::intent::{Agent, Intent, Role, Unit};
use edit::{Edit, edit, edit_any_parameter};
use fastrand::Rng;
use std::collections::{BTreeMap, BTreeSet};

/// Step of a scenario. The environment performs it, and then waits until the cluster has come to rest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Apply a file with the intent of the new period.
    Apply,
    /// Apply the active file again.
    ApplyAgain,
    /// Restart the resource with this name.
    Restart(String),
    /// Set (`true`) or remove the target role `stopped` of the resource with this name, as an operator.
    Disable(String, bool),
    /// Move the resource with this name to this node. The move ends when the resource has arrived.
    Move(String, String),
    /// Ban the resource with this name from this node, or clear its bans.
    Ban(String, Option<String>),
    /// Set the mode of this node.
    Mode(String, Mode),
    /// Set the maintenance mode of this node, and end it.
    Maintenance(String),
    /// Restart the daemon of this node in maintenance mode, as for an update.
    Update(String),
    /// Grant (`true`) or revoke the [ticket](crate::TICKET).
    Ticket(bool),
    /// Delete the failures and results of all resources, or of the one with this name.
    Cleanup(Option<String>),
    /// End the services with this id on all nodes, as a crash does.
    Kill(String),
    /// Crash the daemon of this node. Its services keep running, and the daemon is started again.
    Crash(String),
    /// Cut the power of this node for some seconds.
    PowerCut(String),
    /// Cut the network of this node for some seconds.
    Isolate(String),
}

/// Mode of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// The node runs services.
    Online,
    /// The node runs no services.
    Standby,
    /// The services of the node are unmanaged.
    Maintenance,
}

/// Time between two steps, with everything that must hold then.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Period {
    /// Description of the step that began the period.
    pub what: String,
    /// Intent of the file that was active before.
    pub before: Intent,
    /// Intent of the active file.
    pub intent: Intent,
    /// Names of the units that the step may stop, start or move.
    pub interrupts: BTreeSet<String>,
    /// Nodes that an operator put in standby.
    pub standby: BTreeSet<String>,
    /// Node that an operator put in maintenance mode.
    pub maintenance: Option<String>,
    /// Units that an operator disabled.
    pub disabled: BTreeSet<String>,
    /// Nodes from which an operator banned units, by unit.
    pub banned: BTreeMap<String, String>,
    /// Units whose parameters changed in maintenance mode. They restart when it ends.
    pub deferred: BTreeSet<String>,
    /// `true` if parameters and limits must stay in their places in the file, because a move into or out of a rule
    /// changes them. The cluster recognises a renamed resource by its parameters.
    pub keeps_style: bool,
    /// `true` while the site holds the ticket.
    pub has_ticket: bool,
    /// Units that a failure may have stopped until the next cleanup, with all related ones.
    pub failed: BTreeSet<String>,
    /// `true` if the file has nodes fenced because of the step.
    pub fences: bool,
    /// Node that the step disconnects from the network.
    pub isolated: Option<String>,
    /// Id of the service that the step moves without a stop.
    pub migrates: Option<String>,
    /// Name of the clone whose instances the step restarts one after the other.
    pub rolls_out: Option<String>,
}

impl Period {
    /// Returns the mode of a node outside of its maintenance.
    #[must_use]
    pub fn usual_mode(&self, node: &str) -> Mode {
        if self.standby.contains(node) { Mode::Standby } else { Mode::Online }
    }
}

/// Part of the cluster that an operator has excluded from its control.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Pause {
    /// All resources, with `maintenance-mode`.
    Cluster,
    /// One unit, with `managed` or `maintenance`.
    Unit(String, &'static str),
    /// One node.
    Node(String),
}

/// Random sequence of steps.
#[derive(Debug)]
pub struct Scenario {
    nodes: Vec<String>,
    rng: Rng,
    period: Period,
    /// Units that were moved. They may move back later.
    moved: BTreeSet<String>,
    /// Present pause. During a pause, no step stops, starts or moves anything.
    pause: Option<Pause>,
    /// Number of failures for which a node was fenced.
    fencings: u32,
}

impl Scenario {
    /// Draws the first intent for a cluster with these nodes and kinds of agents.
    #[must_use]
    pub fn new(nodes: &[&str], agents: &[Agent], mut rng: Rng) -> Scenario {
        let intent = Intent::draw(nodes, agents, &mut rng);
        let all = all_units(&intent).into_iter().collect();
        let period = Period { what: "the cluster starts".to_owned(), intent, interrupts: all, ..Period::default() };
        let nodes = nodes.iter().map(|node| (*node).to_owned()).collect();
        Scenario { nodes, rng, period, moved: BTreeSet::new(), pause: None, fencings: 0 }
    }

    /// Returns the present period.
    #[must_use]
    pub fn period(&self) -> &Period {
        &self.period
    }

    /// Returns the nodes of the cluster.
    #[must_use]
    pub fn nodes(&self) -> BTreeSet<String> {
        self.nodes.iter().cloned().collect()
    }

    /// Returns `true` if an agent starts and stops this service, and not the cluster itself.
    #[must_use]
    pub fn has_agent(&self, id: &str) -> bool {
        let found = [&self.period.intent, &self.period.before].into_iter().find_map(|intent| intent.service(id));
        found.is_none_or(|(_, service)| service.agent.has_params())
    }

    /// Draws the next step and begins its period.
    pub fn next_step(&mut self) -> Step {
        let before = self.period.intent.clone();
        self.period.before = before.clone();
        (self.period.migrates, self.period.isolated, self.period.fences) = (None, None, false);
        self.period.keeps_style = false;
        let failed = std::mem::take(&mut self.period.failed);
        let (what, step, touched) = if !failed.is_empty() {
            ("cleanup after a failure".to_owned(), Step::Cleanup(None), failed.into_iter().collect())
        } else if self.pause.is_some() || self.rng.u32(0..12) == 0 {
            let (what, step) = self.begin_or_end_pause();
            let due = if self.pause.is_none() { std::mem::take(&mut self.period.deferred) } else { BTreeSet::new() };
            (what, step, due.into_iter().collect())
        } else if self.rng.bool() || before.units.is_empty() {
            let (what, touched) = self.edit_intent();
            (what, Step::Apply, touched)
        } else {
            let unit = self.rng.choice(&before.units).expect("there is a unit").clone();
            let (step, touched) = self.draw_step(&unit);
            (format!("{step:?}"), step, touched)
        };
        if let Step::Move(name, _) = &step {
            self.moved.insert(name.clone());
        }
        let only = touched.first().filter(|_| matches!(step, Step::Apply | Step::Restart(_)) && touched.len() == 1);
        self.period.rolls_out = only.filter(|name| rolls_out(&before, &self.period.intent, name)).cloned();
        let touched: Vec<String> = touched.into_iter().chain(self.moved.iter().cloned()).collect();
        self.period.what = what;
        self.period.interrupts = before.with_related(touched.clone());
        self.period.interrupts.extend(self.period.intent.with_related(touched));
        step
    }

    /// Changes one thing in the intent. Returns its description and the units that it may interrupt.
    fn edit_intent(&mut self) -> (String, Vec<String>) {
        let Period { intent, disabled, banned, keeps_style, .. } = &mut self.period;
        let overridden = disabled.iter().chain(banned.keys()).chain(&self.moved).cloned().collect();
        let Edit { what, touched, renamed } = edit(intent, &self.nodes, &overridden, &mut self.rng);
        if let Some((old, new)) = renamed {
            *keeps_style = true;
            for names in [disabled, &mut self.moved] {
                let renamed = names.take(&old).map(|_| new.clone());
                names.extend(renamed);
            }
            let renamed = banned.remove(&old).map(|node| (new, node));
            banned.extend(renamed);
        }
        (what, touched)
    }

    /// Excludes something from the control of the cluster, or ends this. Between the two, there may be other steps.
    fn begin_or_end_pause(&mut self) -> (String, Step) {
        let begins = self.pause.is_none();
        if !begins && self.rng.bool() {
            let node = self.nodes[self.rng.usize(..self.nodes.len())].clone();
            let steps = [Step::Apply, Step::ApplyAgain, Step::Cleanup(None), Step::Crash(node)];
            let step = steps[self.rng.usize(..steps.len())].clone();
            if matches!(step, Step::Apply) && self.pause == Some(Pause::Cluster) {
                self.period.deferred.extend(edit_any_parameter(&mut self.period.intent, &mut self.rng));
            }
            return (format!("{step:?} during {:?}", self.pause), step);
        }
        let unit = self.rng.choice(&self.period.intent.units).map(|unit| unit.name.clone());
        let option = ["managed", "maintenance"][self.rng.usize(..2)];
        let drawn = match (self.rng.u32(0..4), unit) {
            (0 | 1, Some(unit)) => Pause::Unit(unit, option),
            (2, _) => Pause::Node(self.nodes[self.rng.usize(..self.nodes.len())].clone()),
            _ => Pause::Cluster,
        };
        let pause = self.pause.take().unwrap_or(drawn);
        let mut step = Step::Apply;
        match &pause {
            Pause::Cluster => drop(self.period.intent.properties.insert("maintenance-mode", begins.to_string())),
            Pause::Unit(name, option) => {
                let unit = self.period.intent.units.iter_mut().find(|unit| unit.name == *name);
                let value = (begins == (*option == "maintenance")).to_string();
                for service in unit.into_iter().flat_map(|unit| &mut unit.services) {
                    service.meta.insert(option, value.clone());
                }
            }
            Pause::Node(node) => {
                self.period.maintenance = begins.then(|| node.clone());
                step = Step::Mode(node.clone(), if begins { Mode::Maintenance } else { self.period.usual_mode(node) });
            }
        }
        let what = format!("{pause:?} {}", if begins { "begins" } else { "ends" });
        self.pause = begins.then_some(pause);
        (what, step)
    }

    /// Draws a step that does not change the intent. Returns also the units that it interrupts.
    fn draw_step(&mut self, unit: &Unit) -> (Step, Vec<String>) {
        let node = self.nodes[self.rng.usize(..self.nodes.len())].clone();
        let (name, of_unit) = (unit.name.clone(), vec![unit.name.clone()]);
        let all = all_units(&self.period.intent);
        match self.rng.u32(0..18) {
            0 | 1 => (Step::Apply, Vec::new()),
            2 => (Step::ApplyAgain, Vec::new()),
            // `paceline resource enable` would override the file.
            4 if unit.disabled => (Step::ApplyAgain, Vec::new()),
            3 => (Step::Restart(name), of_unit),
            4 => {
                let disables = toggle(&mut self.period.disabled, &name);
                (Step::Disable(name, disables), of_unit)
            }
            5 => {
                toggle(&mut self.period.standby, &node);
                let mode = self.period.usual_mode(&node);
                (Step::Mode(node, mode), all)
            }
            6 => (Step::Maintenance(node), Vec::new()),
            7 => (Step::Cleanup(self.rng.bool().then_some(name)), Vec::new()),
            8 => {
                let with_ticket = self.period.intent.units.iter().filter(|unit| unit.ticket.is_some());
                let with_ticket: Vec<String> = with_ticket.map(|unit| unit.name.clone()).collect();
                if with_ticket.is_empty() {
                    return (Step::ApplyAgain, Vec::new());
                }
                self.period.has_ticket = !self.period.has_ticket;
                (Step::Ticket(self.period.has_ticket), with_ticket)
            }
            9 | 10 => {
                let monitored = unit.services.iter().filter(|it| !it.monitor_intervals(unit, Role::Started).is_empty());
                match self.rng.choice(monitored.collect::<Vec<_>>()) {
                    // `fencing-limit` prevents a third fencing, and all instances of a clone fail.
                    Some(service)
                        if (unit.clone.is_some() || self.fencings >= 2)
                            && service.operations.iter().any(|it| it.on_fail == Some("fence")) =>
                    {
                        (Step::ApplyAgain, Vec::new())
                    }
                    Some(service) => {
                        let on_fail = service.operations.iter().find_map(|operation| operation.on_fail);
                        let touched = if matches!(on_fail, Some("fence" | "standby")) { all } else { of_unit };
                        self.period.fences = on_fail == Some("fence");
                        self.fencings += u32::from(self.period.fences);
                        if on_fail.is_some() && !self.period.fences {
                            self.period.failed = self.period.intent.with_related(touched.clone());
                        }
                        (Step::Kill(service.id.clone()), touched)
                    }
                    None => (Step::Cleanup(None), Vec::new()),
                }
            }
            11 => (Step::Crash(node), Vec::new()),
            12 => (Step::PowerCut(node), all),
            13 => {
                self.period.isolated = Some(node.clone());
                (Step::Isolate(node), all)
            }
            14 => (Step::Update(node), Vec::new()),
            15 | 16 => {
                let node = self.period.banned.remove(&name).is_none().then_some(node);
                self.period.banned.extend(node.clone().map(|node| (name.clone(), node)));
                (Step::Ban(name, node), of_unit)
            }
            // The move would lift the ban.
            _ if self.period.banned.get(&name) == Some(&node) => (Step::ApplyAgain, Vec::new()),
            _ => {
                self.period.migrates = can_migrate(&self.period.intent, unit).then(|| unit.services[0].id.clone());
                (Step::Move(name, node), of_unit)
            }
        }
    }
}

/// Returns `true` if the only service of a unit moves without a stop.
fn can_migrate(intent: &Intent, unit: &Unit) -> bool {
    let service = &unit.services[0];
    let is_alone = unit.needs().next().is_none() && intent.units.iter().all(|it| it.needs().all(|of| *of != unit.name));
    let allowed = service.agent == Agent::Ocf && service.meta.get("allow-migrate").is_some_and(|value| value == "true");
    allowed && is_alone && unit.clone.is_none() && !unit.is_group
}

/// Returns `true` if a restart of this unit stops its instances one after the other: it is a clone of which only the
/// services changed, but not their names, and no other unit depends on it or must run before it.
fn rolls_out(before: &Intent, after: &Intent, name: &str) -> bool {
    let (Some(old), Some(new)) = (before.unit(name), after.unit(name)) else { return false };
    let same = Unit { services: Vec::new(), ..old.clone() } == Unit { services: Vec::new(), ..new.clone() };
    let members = |unit: &Unit| unit.services.iter().map(|it| (it.id.clone(), it.name.clone())).collect::<Vec<_>>();
    same && new.clone.is_some()
        && members(old) == members(new)
        && new.needs().next().is_none()
        && after.units.iter().all(|it| it.needs().all(|of| of != name))
}

/// Adds or removes a name. Returns `true` if it was added.
fn toggle(names: &mut BTreeSet<String>, name: &str) -> bool {
    !names.remove(name) && names.insert(name.to_owned())
}

fn all_units(intent: &Intent) -> Vec<String> {
    intent.units.iter().map(|unit| unit.name.clone()).collect()
}
