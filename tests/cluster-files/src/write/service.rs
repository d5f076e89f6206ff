//! Agents and operations of services, and their templates.

use super::place::{Form, set_entry};
use super::{Writer, own_table};
use crate::call::Action;
use crate::draw::draw_some;
use crate::intent::{Agent, Operation, Service, address_of_service};
use crate::setting::OPERATION;
use crate::table::{inline, quoted};
use fastrand::Rng;

/// Actions with configured operations.
const ACTIONS: [Action; 3] = [Action::Start, Action::Stop, Action::Monitor];

/// Draws the templates of some services. Services with the same kind of agent can share one.
pub(super) fn draw_templates(services: &[&Service], rng: &mut Rng) -> Vec<Option<String>> {
    let mut templates: Vec<Option<String>> = Vec::new();
    for service in services {
        let can_have_one = matches!(service.agent, Agent::Ocf | Agent::Unit | Agent::Commands);
        let mut known = services.iter().zip(&templates).filter(|(other, _)| other.agent == service.agent);
        let shared = known.find_map(|(_, template)| template.clone()).filter(|_| rng.bool());
        let template = shared.unwrap_or_else(|| format!("t-{}", service.id));
        templates.push((can_have_one && rng.u32(0..3) == 0).then_some(template));
    }
    templates
}

/// Returns the operations of a service with this action.
fn operations(service: &Service, action: Action) -> Vec<&Operation> {
    service.operations.iter().filter(|operation| operation.action == action).collect()
}

/// Returns `true` if a service sets the timeout of this action, which runs once.
fn sets_timeout(service: &Service, action: Action) -> bool {
    operations(service, action).iter().any(|it| it.interval_ms.is_none() && it.timeout_ms.is_some())
}

impl<'w> Writer<'w> {
    /// Returns the services with this template.
    fn users_of(&self, template: &str) -> Vec<&'w Service> {
        let users = self.services.iter().zip(&self.templates);
        users.filter(|(_, of)| of.as_deref() == Some(template)).map(|(service, _)| *service).collect()
    }

    /// Writes agents and operations, to the table of the service or its template.
    pub(super) fn write_services(&mut self) {
        for at in 0..self.services.len() {
            let service = self.services[at];
            let own = own_table(service);
            self.file.table(&own);
            let (mut of_agent, mut of_operations) = (own.clone(), [&own; 3].map(Clone::clone));
            if let Some(template) = self.templates[at].clone() {
                self.file.table(&own).set("template", quoted(&template));
                let header = format!("templates.{template}");
                let is_first = !self.file.has(&header);
                self.file.table(&header);
                let users = self.users_of(&template);
                let is_same = service.agent == Agent::Ocf || (service.agent == Agent::Unit && users.len() == 1);
                if is_same && self.rng.bool() {
                    of_agent.clone_from(&header);
                }
                for (action, place) in ACTIONS.iter().zip(&mut of_operations) {
                    // The operations in a template apply to all of its users.
                    let same = users.iter().all(|user| operations(user, *action) == operations(service, *action));
                    if same && is_first && self.rng.bool() {
                        self.shared.insert((template.clone(), *action));
                    }
                    if self.shared.contains(&(template.clone(), *action)) {
                        *place = if is_first { header.clone() } else { String::new() };
                    } else if is_first && users.iter().all(|user| sets_timeout(user, *action)) && self.rng.bool() {
                        let overridden = Operation { timeout_ms: Some(7_000), ..Operation::new(*action) };
                        self.write_operation(&header, &overridden);
                    }
                }
            }
            self.write_agent(&of_agent, service);
            for (action, header) in ACTIONS.iter().zip(&of_operations).filter(|(_, header)| !header.is_empty()) {
                operations(service, *action).into_iter().for_each(|operation| self.write_operation(header, operation));
            }
        }
    }

    fn write_agent(&mut self, header: &str, service: &Service) {
        let table = self.file.table(header);
        match service.agent {
            Agent::Ocf => table.set("agent", quoted("ocf:drawn:Service")),
            Agent::Unit => table.set("agent", quoted(&format!("systemd:drawn-{}", service.id))),
            Agent::Address => {
                table.set("agent", quoted("address"));
                table.set_in("params", "ip", quoted(&address_of_service(&service.id).to_string()));
            }
            Agent::Commands => {
                for line in ["start", "stop", "check"] {
                    table.set(line, quoted(&format!("{} {line}", self.site.program)));
                }
            }
            Agent::Program => table.set("run", quoted("exec sleep 1000000")),
            Agent::Container => table.set("image", quoted("localhost/drawn")),
        }
        for (name, value) in &service.definition {
            table.set(name, value);
        }
        if matches!(service.agent, Agent::Program | Agent::Container) {
            table.set_in("env", "id", quoted(&service.id));
            for (name, value) in &service.params {
                table.set_in("env", name, quoted(value));
            }
        }
    }

    fn write_operation(&mut self, header: &str, operation: &Operation) {
        let Operation { action, interval_ms, timeout_ms, role, params, on_fail } = operation;
        let is_short = *operation == Operation { interval_ms: *interval_ms, ..Operation::new(*action) };
        let short = is_short && !self.file.table(header).has("monitor") && self.rng.bool();
        if let Some(interval) = interval_ms.filter(|_| short) {
            return self.file.table(header).set("monitor", quoted(&format!("{interval}ms")));
        }
        let mut entry = vec![("name", quoted(action.as_str()))];
        entry.extend(interval_ms.map(|interval| ("interval", quoted(&format!("{interval}ms")))));
        if let Some(timeout) = timeout_ms {
            let timeout = quoted(&format!("{timeout}ms"));
            entry.push(match self.rng.u32(0..3) {
                0 => ("timeout", timeout),
                1 => ("options", inline([("timeout", timeout)].into_iter())),
                _ => ("sets", format!("[{}]", set_entry("meta", Form::StrongSet, "timeout", &timeout))),
            });
        }
        entry.extend(role.map(|role| ("role", quoted(role.of_monitor()))));
        if !params.is_empty() {
            let values = params.iter().map(|(name, value)| (name.as_str(), quoted(value)));
            entry.push(("params", inline(values)));
        }
        entry.extend(on_fail.map(|reaction| ("on-fail", quoted(reaction))));
        let free = draw_some(&OPERATION, 8, self.rng);
        let free = free.into_iter().filter(|option| on_fail.is_none() || option.name != "on-fail");
        // A failed stop must not be ignored, and only monitors can be disabled.
        let free = free.filter(|_| *action == Action::Monitor);
        entry.extend(free.map(|option| (option.name, option.draw(self.rng))));
        self.file.table(header).add("operations", inline(entry.into_iter()));
    }
}
