//! Worlds with random cluster files: operators change the file and the cluster while services run, and the laws of
//! `cluster_files` must hold. There are no other faults.

mod agent;
mod planted;

use crate::checks::{Verdict, Violation};
use crate::clock::{MS, SECOND};
use crate::cluster::MACHINES;
use crate::event::WorldEvent;
use crate::faults::FaultEnd;
use crate::mutation::Mutation;
use crate::operators::{RequestKind, node_id};
use crate::trace::note;
use crate::world::World;
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::summary::ClusterActivity;
use api::{OverrideEdit, TicketEdit};
use cluster_files::{Action, Agent, Broken, Call, Instance, Mode, Observation, Progress, Site, Step, TICKET, Trial};
use config::{NodeMode, ResourceId, TargetRole};
use crm::shell::ClientId;
use fastrand::Rng;
use std::collections::{BTreeSet, VecDeque};

/// Maximum delay of a monitor.
const MONITOR_DELAY_MS: u64 = 1_500;

/// State of a world with random cluster files.
#[derive(Debug)]
pub(crate) struct DrawnFiles {
    trial: Trial,
    /// Calls of agents since the world began.
    calls: Vec<Call>,
    /// Services that run.
    running: Vec<Instance>,
    /// Parts of the present step that are not complete yet, in order.
    parts: VecDeque<StepPart>,
    /// Node to which requests are sent.
    through: usize,
    client: Option<ClientId>,
    /// Resources whose interruption the previews of the present step have named; `None` if it is a fault.
    announced: Option<BTreeSet<String>>,
}

impl DrawnFiles {
    /// Draws a scenario for these nodes.
    pub(crate) fn new(nodes: &[&str], rng: Rng) -> DrawnFiles {
        DrawnFiles {
            trial: Trial::new(0, nodes, &Agent::ALL, site(nodes), rng),
            calls: Vec::new(),
            running: Vec::new(),
            parts: VecDeque::new(),
            through: 0,
            client: None,
            announced: None,
        }
    }

    /// Writes a new cluster file with the present intent.
    pub(crate) fn write_file(&mut self) -> String {
        self.trial.write_file().to_owned()
    }

    /// Returns `true` if the file has nodes fenced because of the present step.
    pub(crate) fn fences(&self) -> bool {
        self.trial.period().fences
    }

    /// Returns `true` until the cluster has come to rest after a step.
    pub(crate) fn is_settling(&self) -> bool {
        self.trial.is_settling()
    }

    /// Checks that a call interrupts only a service that a preview has named, unless there was a fault.
    fn only_announced_interruptions(&self, call: &Call) -> Verdict {
        let period = self.trial.period();
        let Some(announced) = self.announced.as_ref().filter(|_| period.failed.is_empty() && !period.fences) else {
            return Ok(());
        };
        let mut names = [&period.before, &period.intent].into_iter().filter_map(|it| it.service(&call.place.service));
        let interrupts = call.is_change() && matches!(call.action, Action::Stop | Action::Demote);
        match interrupts && !names.any(|(_, service)| announced.contains(&service.name)) {
            true => Err(Violation::new(
                "only_announced_interruptions",
                format!("{} (after: {})", call.describe(), period.what),
            )),
            false => Ok(()),
        }
    }

    /// Returns the text of the last file.
    pub(crate) fn text(&self) -> &str {
        self.trial.text()
    }
}

/// Part of a step.
#[derive(Clone, Debug)]
enum StepPart {
    /// Request of an operator.
    Request(ControlRequest),
    /// Stop of the daemon of this node. The service manager starts it again.
    StopDaemon { at: usize },
    /// Wait until a daemon has replaced the one with this id, and the cluster is idle.
    AwaitDaemon { at: usize, run_id: u64 },
}

fn preview_of(request: &ControlRequest) -> Option<ControlRequest> {
    use ControlRequest::{Apply, Cleanup, Override, Restart};
    match request {
        Apply { text, .. } => Some(ControlRequest::Plan { text: text.clone() }),
        Override { .. } | Restart { .. } | Cleanup { .. } => Some(request.clone().into_dry_run()),
        _ => None,
    }
}

fn can_be_refused(part: Option<&StepPart>) -> bool {
    use ControlRequest::{DryRun, Override, Restart};
    let Some(StepPart::Request(request)) = part else { return false };
    let request = if let DryRun { of } = request { of } else { request };
    matches!(request, Restart { .. } | Override { edit: OverrideEdit::MoveOnce { .. } })
}

fn site(nodes: &[&str]) -> Site {
    let device = format!(
        "[fencing.power]\nagent = \"fence_dummy\"\naccept-lock-out-only = true\ntimeout = \"5s\"\nnodes = {nodes:?}\n"
    );
    let quorum = if nodes.len() == 2 { "[quorum]\ntwo-node = true\n" } else { "" };
    let address = |(number, name): (usize, &&str)| ((*name).to_owned(), format!("10.0.0.{}", number + 1));
    Site {
        preamble: format!("[cluster]\nname = \"world\"\ntoken = \"1s\"\n{quorum}{device}"),
        nodes: nodes.iter().enumerate().map(address).collect(),
        properties: vec![("dc-deadtime", "\"4s\"".to_owned()), ("unstable-node-delay", "\"0s\"".to_owned())],
        program: "drawn".to_owned(),
    }
}

impl World {
    /// Continues the scenario: checks whether the cluster has come to rest, and begins the next step.
    pub(crate) fn continue_scenario(&mut self) {
        let busy = self.busy_with();
        let now_ms = self.clock.now() / MS;
        let Some(DrawnFiles { trial, running, calls, .. }) = &mut self.drawn else { return };
        match trial.observe(Observation { now_ms, busy: busy.as_deref(), running, calls, delay_ms: MONITOR_DELAY_MS }) {
            Ok(Progress::Settling) => self.continue_step(),
            Ok(Progress::AtRest) => {
                note!(self, None, "SCENARIO: the cluster is at rest");
                if self.mutation == Some(Mutation::RestartsAlways) {
                    self.restart_services();
                }
            }
            Ok(Progress::Watching) => {}
            Ok(Progress::Passed) => self.begin_next_step(),
            Err(broken) => self.record_broken(broken),
        }
    }

    /// Returns the reason why the cluster is not at rest, apart from services that do not run.
    fn busy_with(&self) -> Option<String> {
        let drawn = self.drawn.as_ref()?;
        if let Some(part) = drawn.parts.front() {
            return Some(format!("{part:?} is not complete"));
        }
        self.busy_machine()
    }

    /// Returns the reason why the nodes do not report an idle cluster.
    fn busy_machine(&self) -> Option<String> {
        for (at, machine) in self.machines.iter().enumerate() {
            let summary = machine.daemon.as_ref().and_then(|daemon| daemon.summary.as_ref());
            match summary.map(|summary| &summary.activity) {
                Some(ClusterActivity::Idle) => {}
                activity => return Some(format!("{}: {activity:?}", MACHINES[at])),
            }
        }
        let call = self.drawn.as_ref()?.calls.iter().find(|call| call.is_change() && call.ended_ms.is_none())?;
        Some(format!("{} is running", call.describe()))
    }

    fn record_broken(&mut self, Broken { law, text }: Broken) {
        self.record_violation(Err(Violation::new(law, text)));
    }

    fn begin_next_step(&mut self) {
        let now_ms = self.clock.now() / MS;
        let Some(drawn) = &mut self.drawn else { return };
        let Some(step) = drawn.trial.next_step(now_ms, &drawn.calls) else {
            self.done = true;
            return;
        };
        let restarts = match step {
            Step::Apply => self.mutation == Some(Mutation::RestartsOthers),
            Step::Crash(_) => self.mutation == Some(Mutation::RestartsAfterCrash),
            _ => false,
        };
        let what = drawn.trial.period().what.clone();
        if restarts {
            self.restart_services();
        }
        note!(self, None, "SCENARIO: {what}");
        self.perform(step);
    }

    /// Restarts all services, as an injected bug.
    fn restart_services(&mut self) {
        let now_ms = self.clock.now() / MS;
        if let Some(drawn) = &mut self.drawn {
            let restarts = drawn.running.iter().flat_map(|instance| planted::needless_restart(instance, now_ms));
            drawn.calls.extend(restarts);
        }
    }

    fn perform(&mut self, step: Step) {
        let resource = |name: &str| ResourceId::new(name).expect("drawn names are valid");
        let at = |name: &str| MACHINES.iter().position(|known| *known == name).expect("the node exists");
        let request =
            |request| Vec::from_iter(preview_of(&request).into_iter().chain([request]).map(StepPart::Request));
        let change = |edit: OverrideEdit| request(ControlRequest::Override { edit });
        let set_mode = |node: &str, mode| {
            let mode = match mode {
                Mode::Online => None,
                Mode::Standby => Some(NodeMode::Standby),
                Mode::Maintenance => Some(NodeMode::Maintenance),
            };
            change(OverrideEdit::Node { node: node_id(at(node)), mode })
        };
        let parts = match step {
            Step::Apply => {
                let text = self.drawn.as_mut().map(DrawnFiles::write_file).unwrap_or_default();
                note!(self, None, "FILE\n{text}");
                request(ControlRequest::apply(text, None))
            }
            Step::ApplyAgain => {
                let text = self.drawn.as_ref().map(|drawn| drawn.text().to_owned()).unwrap_or_default();
                request(ControlRequest::apply(text, None))
            }
            Step::Restart(name) => request(ControlRequest::Restart { resource: resource(&name).into() }),
            Step::Disable(name, disables) => {
                let role = disables.then_some(TargetRole::Stopped);
                change(OverrideEdit::TargetRole { resource: resource(&name), role })
            }
            Step::Move(name, node) => {
                change(OverrideEdit::MoveOnce { resource: resource(&name), to: node_id(at(&node)) })
            }
            Step::Ban(name, Some(node)) => {
                change(OverrideEdit::Ban { resource: resource(&name), node: node_id(at(&node)), banned: true })
            }
            Step::Ban(name, None) => change(OverrideEdit::Move { resource: resource(&name), to: None }),
            Step::Mode(node, mode) => set_mode(&node, mode),
            Step::Maintenance(ref node) | Step::Update(ref node) => {
                let before = self.drawn.as_ref().map_or(Mode::Online, |it| it.trial.period().usual_mode(node));
                let mut parts = set_mode(node, Mode::Maintenance);
                parts.extend(matches!(step, Step::Update(_)).then(|| StepPart::StopDaemon { at: at(node) }));
                parts.extend(set_mode(node, before));
                parts
            }
            Step::Ticket(grants) => {
                let edit = if grants { TicketEdit::Grant } else { TicketEdit::Revoke };
                change(OverrideEdit::Ticket { ticket: TICKET.to_owned(), edit })
            }
            Step::Cleanup(name) => {
                request(ControlRequest::Cleanup { resource: name.map(|name| resource(&name)), node: None })
            }
            Step::Kill(service) => {
                let running = self.drawn.iter_mut().map(|drawn| &mut drawn.running);
                running.for_each(|running| running.retain(|instance| instance.place.service != service));
                Vec::new()
            }
            Step::Crash(node) => {
                let at = at(&node);
                self.crash_daemon(at);
                let boots = self.machines[at].boots;
                self.clock.schedule_after(200 * MS, WorldEvent::DaemonStarts { at, boots });
                Vec::new()
            }
            Step::PowerCut(node) => {
                let at = at(&node);
                self.fail_mains(at);
                let boots = self.machines[at].boots;
                self.clock.schedule_after(8 * SECOND, WorldEvent::PowerOn { at, boots });
                Vec::new()
            }
            Step::Isolate(node) => {
                self.isolate_node(at(&node));
                self.clock.schedule_after(8 * SECOND, WorldEvent::Undo(FaultEnd::Heal));
                Vec::new()
            }
        };
        let through = self.rng.usize(..self.machines.len());
        if let Some(drawn) = &mut self.drawn {
            drawn.announced = parts.first().map(|_| BTreeSet::new());
            (drawn.parts, drawn.through) = (parts.into(), through);
        }
        self.continue_step();
    }

    /// Begins the next part of the present step, unless the previous one is not complete.
    fn continue_step(&mut self) {
        let Some(drawn) = &self.drawn else { return };
        let through = drawn.through;
        let run_id = |at: usize| self.machines[at].daemon.as_ref().map(|daemon| daemon.run_id);
        match drawn.parts.front().cloned() {
            Some(StepPart::Request(request)) if drawn.client.is_none() && run_id(through).is_some() => {
                let client = self.send_request(through, RequestKind::Override, request);
                // The reply may have come already.
                let waits = self.operators.is_pending(client);
                self.drawn.iter_mut().for_each(|drawn| drawn.client = waits.then_some(client));
            }
            Some(StepPart::StopDaemon { at }) => {
                let Some(run_id) = run_id(at) else { return };
                let next = StepPart::AwaitDaemon { at, run_id };
                self.drawn.iter_mut().for_each(|drawn| drawn.parts[0] = next.clone());
                self.send_request(at, RequestKind::Leave, ControlRequest::Shutdown);
            }
            Some(StepPart::AwaitDaemon { at, run_id: old }) => {
                if run_id(at).is_some_and(|run_id| run_id != old) && self.busy_machine().is_none() {
                    self.drawn.iter_mut().for_each(|drawn| drop(drawn.parts.pop_front()));
                    self.continue_step();
                }
            }
            Some(StepPart::Request(_)) | None => {}
        }
    }

    /// Handles the reply to the request of the present step.
    pub(crate) fn handle_scenario_reply(&mut self, response: &ControlResponse) {
        let Some(drawn) = &mut self.drawn else { return };
        drawn.client = None;
        match response {
            ControlResponse::Done { .. } => {
                drawn.parts.pop_front();
                // A status from before the change does not show that the cluster is at rest.
                self.machines.iter_mut().flat_map(|it| &mut it.daemon).for_each(|it| it.summary = None);
            }
            ControlResponse::Preview(preview) | ControlResponse::Plan { preview, .. } => {
                let names =
                    preview.actions.iter().filter_map(|it| Some(it.interrupts.as_ref()?.base_name().to_owned()));
                drawn.announced.get_or_insert_default().extend(names);
                drawn.parts.pop_front();
            }
            // Resources that do not run cannot be restarted, and some cannot move to every node.
            ControlResponse::Refused { kind: Refusal::Invalid, .. } if can_be_refused(drawn.parts.front()) => {
                drawn.parts.clear();
            }
            ControlResponse::Refused {
                kind: Refusal::NotQuorate | Refusal::Conflict | Refusal::Unavailable, ..
            } => {}
            other => {
                let text = format!("{other:?}");
                self.record_broken(Broken { law: "a_drawn_request_is_valid", text });
            }
        }
    }
}
