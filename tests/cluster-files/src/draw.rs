//! Draws intents that a healthy cluster can fulfil.

use crate::call::{Action, RELOADABLE};
use crate::intent::{Agent, CloneOptions, Intent, Operation, Role, Service, Unit, id_of_resource};
use crate::setting::{CONTAINER, META, PROPERTIES};
use fastrand::Rng;
use std::collections::BTreeMap;

/// Names of drawn parameters.
const PARAMETERS: [&str; 3] = ["colour", RELOADABLE, "OPTIONS"];

/// Reactions to failed monitors, apart from a restart.
const ON_FAIL: [&str; 6] = ["ban", "block", "fence", "ignore", "standby", "stop"];

/// Tickets that the site holds.
pub const TICKET: &str = "site";

impl Intent {
    /// Draws an intent for a cluster with these nodes and kinds of agents.
    #[must_use]
    pub fn draw(nodes: &[&str], agents: &[Agent], rng: &mut Rng) -> Intent {
        let mut intent = Intent { node_count: nodes.len(), agents: agents.to_vec(), ..Intent::default() };
        if rng.u32(0..3) == 0 {
            intent.timeout_ms = Some(rng.u64(15..40) * 1_000);
        }
        for option in draw_some(&PROPERTIES, 6, rng) {
            intent.properties.insert(option.name, option.draw(rng));
        }
        for _ in 0..rng.usize(1..5) {
            intent.add_unit(nodes, rng);
        }
        // Options that all services set can be written as defaults.
        for option in draw_some(&META, 8, rng) {
            for service in intent.units.iter_mut().flat_map(|unit| &mut unit.services) {
                service.meta.entry(option.name).or_insert_with(|| option.draw(rng));
            }
        }
        intent
    }

    pub(crate) fn next_name(&mut self, letter: char) -> String {
        self.names += 1;
        format!("{letter}{}", self.names)
    }

    /// Adds a random unit that may depend on the others. Returns its name.
    pub(crate) fn add_unit(&mut self, nodes: &[&str], rng: &mut Rng) -> String {
        let clone = (rng.u32(0..3) == 0).then(|| draw_clone(nodes.len(), rng));
        let only_ocf = clone.as_ref().is_some_and(|clone| clone.node_max > 1 || clone.promoted_max.is_some());
        let is_group = !only_ocf && rng.u32(0..3) == 0;
        let count = if is_group { rng.usize(1..4) } else { 1 };
        let services: Vec<Service> = (0..count).map(|_| self.draw_service(clone.is_some(), only_ocf, rng)).collect();
        let name = match (&clone, is_group) {
            (Some(_), _) => self.next_name('c'),
            (None, true) => self.next_name('g'),
            (None, false) => services[0].name.clone(),
        };
        let mut unit = Unit { name: name.clone(), services, is_group, clone, ..Unit::default() };
        // Options that all members set can be written in the group or clone.
        for option in draw_some(&META, 6, rng) {
            for service in &mut unit.services {
                service.meta.insert(option.name, option.draw(rng));
            }
        }
        for parameter in draw_some(&PARAMETERS, 3, rng) {
            for service in unit.services.iter_mut().filter(|service| service.agent.has_params()) {
                service.params.insert(parameter.to_owned(), draw_value(rng));
            }
        }
        if unit.is_promotable() {
            draw_promoted_monitors(&mut unit.services[0], rng);
        }
        unit.disabled = rng.u32(0..12) == 0;
        unit.ticket = (rng.u32(0..8) == 0).then(|| TICKET.to_owned());
        for other in &self.units {
            let role = if other.is_promotable() && rng.bool() { Role::Promoted } else { Role::Started };
            if rng.u32(0..4) == 0 {
                unit.after.insert(other.name.clone(), role);
            }
            if rng.u32(0..8) < (if role == Role::Promoted { 5 } else { 1 }) && unit.with.is_empty() {
                unit.with.insert(other.name.clone(), role);
            }
            if rng.u32(0..8) == 0 {
                unit.loosely_after.insert(other.name.clone(), ["optional", "serialize"][rng.usize(..2)]);
            }
            if rng.u32(0..8) == 0 {
                unit.near.insert(other.name.clone(), [-500, -1, 5, 500][rng.usize(..4)]);
            }
        }
        if rng.u32(0..4) == 0 {
            unit.prefer.insert(nodes[rng.usize(..nodes.len())].to_owned(), rng.u32(1..100));
        }
        if unit.with.is_empty() && nodes.len() > 2 && rng.u32(0..5) == 0 {
            unit.avoid.insert(nodes[rng.usize(..nodes.len())].to_owned());
        }
        self.units.push(unit);
        name
    }

    pub(crate) fn draw_service(&mut self, is_cloned: bool, only_ocf: bool, rng: &mut Rng) -> Service {
        let name = self.next_name('s');
        let agent = match rng.u32(0..12) {
            _ if only_ocf => Agent::Ocf,
            0..=2 => Agent::Commands,
            3 => Agent::Program,
            4 => Agent::Container,
            5 => Agent::Unit,
            // An address cannot be on several nodes.
            6 if !is_cloned => Agent::Address,
            _ => Agent::Ocf,
        };
        let agent = if self.agents.contains(&agent) { agent } else { Agent::Ocf };
        let mut service = Service {
            id: id_of_resource(&name),
            name,
            agent,
            params: BTreeMap::new(),
            definition: BTreeMap::new(),
            meta: BTreeMap::new(),
            operations: draw_operations(agent, rng),
        };
        if agent == Agent::Container {
            let options = draw_some(&CONTAINER, 3, rng);
            service.definition = options.iter().map(|option| (option.name, option.draw(rng))).collect();
        }
        if !matches!(agent, Agent::Unit | Agent::Address) {
            for parameter in draw_some(&PARAMETERS, 4, rng) {
                service.params.insert(parameter.to_owned(), draw_value(rng));
            }
        }
        for option in draw_some(&META, 8, rng) {
            service.meta.insert(option.name, option.draw(rng));
        }
        service
    }
}

/// Draws a selection that contains each item with the probability of one in `number`.
pub(crate) fn draw_some<T: Copy>(items: &[T], number: u32, rng: &mut Rng) -> Vec<T> {
    items.iter().copied().filter(|_| rng.u32(0..number) == 0).collect()
}

/// Draws the value of a parameter.
pub(crate) fn draw_value(rng: &mut Rng) -> String {
    ["1", "true", "a value", "x=y;z", "/srv/data"][rng.usize(..5)].to_owned()
}

/// Draws the operations of a service.
pub(crate) fn draw_operations(agent: Agent, rng: &mut Rng) -> Vec<Operation> {
    let mut operations = Vec::new();
    for action in [Action::Start, Action::Stop] {
        if rng.u32(0..3) == 0 {
            operations.push(Operation { timeout_ms: Some(draw_timeout(rng)), ..Operation::new(action) });
        }
    }
    if rng.u32(0..3) > 0 {
        operations.push(draw_monitor(rng));
        if rng.u32(0..4) == 0 {
            let other = Operation { interval_ms: Some(3_500), ..draw_monitor(rng) };
            operations.push(other);
        }
    }
    if rng.u32(0..3) == 0 {
        let on_fail = rng.choice(ON_FAIL);
        operations.iter_mut().filter(|it| it.action == Action::Monitor).for_each(|it| it.on_fail = on_fail);
    }
    if agent.has_params() {
        // Other parameters of the start would restart the service.
        for operation in operations.iter_mut().filter(|it| it.action != Action::Start) {
            if rng.u32(0..4) == 0 {
                operation.params.insert("depth".to_owned(), draw_value(rng));
            }
        }
    }
    operations
}

fn draw_monitor(rng: &mut Rng) -> Operation {
    let timeout_ms = rng.bool().then(|| draw_timeout(rng));
    Operation { interval_ms: Some(rng.u64(1..6) * 500), timeout_ms, ..Operation::new(Action::Monitor) }
}

/// Gives each role a monitor of its own, or leaves the monitors without roles.
fn draw_promoted_monitors(service: &mut Service, rng: &mut Rng) {
    if rng.bool() {
        service.operations.retain(|operation| operation.action != Action::Monitor);
        for (role, interval) in [(Role::Promoted, 2_000), (Role::Started, 3_000)] {
            let monitor = Operation { interval_ms: Some(interval), role: Some(role), ..draw_monitor(rng) };
            service.operations.push(monitor);
        }
    }
}

fn draw_timeout(rng: &mut Rng) -> u64 {
    rng.u64(10..60) * 1_000
}

pub(crate) fn draw_clone(nodes: usize, rng: &mut Rng) -> CloneOptions {
    let promotable = rng.u32(0..3) == 0;
    let mut options = BTreeMap::new();
    for name in ["ordered", "notify"] {
        if rng.u32(0..4) == 0 {
            options.insert(name, rng.bool().to_string());
        }
    }
    if rng.u32(0..4) == 0 {
        options.insert("clone-min", "1".to_owned());
    }
    if rng.u32(0..4) == 0 {
        options.insert("max-unavailable", rng.u32(1..3).to_string());
    }
    if rng.u32(0..3) == 0 {
        options.insert("spread", "\"rack\"".to_owned());
    }
    // With the default, a step would take minutes.
    options.insert("min-healthy-time", format!("\"{}ms\"", 500 * options.len()));
    CloneOptions {
        max: (rng.u32(0..4) == 0).then(|| rng.usize(1..=nodes)),
        node_max: if !promotable && rng.u32(0..5) == 0 { 2 } else { 1 },
        promoted_max: promotable.then(|| if rng.u32(0..4) == 0 { 2 } else { 1 }),
        interleave: rng.u32(0..3) == 0,
        options,
    }
}
