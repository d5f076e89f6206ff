//! Worlds with planned work: an operator previews random commands and runs them, often before the last one has ended.
//! The only faults are bad releases. In the end, the operator undoes everything, and all services must be well.

mod agent;
mod answers;
mod command;
mod fault;
mod file;
mod law;

pub(crate) use agent::PlannedCall;
pub(crate) use fault::TOKEN;
pub(crate) use file::site_tables;

use crate::checks::Violation;
use crate::clock::SECOND;
use crate::operators::RequestKind;
use crate::trace::note;
use crate::world::World;
use agent::Services;
use api::control::{ControlRequest, ControlResponse, Preview};
use api::summary::{ClusterActivity, NodeCondition, Summary};
use command::Command;
use crm::shell::ClientId;
use fastrand::Rng;
use file::PlannedFile;
use law::Announced;
use std::collections::VecDeque;

/// Number of random commands in one world.
const COMMANDS: u32 = 8;

/// Time after a command within which the cluster must come to rest.
const REST_TIMEOUT: u64 = 600 * SECOND;

/// State of a world with planned work.
#[derive(Debug)]
pub(crate) struct PlannedWork {
    rng: Rng,
    file: PlannedFile,
    services: Services,
    announced: Announced,
    /// Record for the judge, in worlds that check [`answers`] instead of the announcements.
    truth: Option<answers::Truth>,
    commands_left: u32,
    /// Commands that undo the random ones.
    undo: VecDeque<Command>,
    /// Present command, and the replies to its previews.
    command: Option<(Command, Vec<Preview>)>,
    client: Option<ClientId>,
    /// Time of the last command, and from which the next may follow although the cluster is not at rest.
    last: u64,
    next: Option<u64>,
    /// Number of status queries in a row that have shown a cluster at rest.
    rests: u32,
}

impl PlannedWork {
    /// Draws a cluster with this number of members.
    pub(crate) fn new(members: usize, has_remote: bool, is_judged: bool, mut rng: Rng) -> PlannedWork {
        PlannedWork {
            file: PlannedFile { is_judged, ..PlannedFile::draw(members, has_remote, &mut rng) },
            truth: is_judged.then(Default::default),
            rng,
            services: Services::default(),
            announced: Announced::default(),
            commands_left: COMMANDS,
            undo: VecDeque::new(),
            command: None,
            client: None,
            last: 0,
            next: None,
            rests: 0,
        }
    }

    pub(crate) fn text(&self) -> String {
        self.file.text()
    }
}

impl World {
    /// Returns the first member that has quorum and does not leave, with its last status.
    pub(crate) fn operator_status(&self) -> Option<(usize, &Summary)> {
        self.machines.iter().enumerate().find_map(|(at, machine)| {
            let daemon = machine.daemon.as_ref().filter(|it| it.node.is_quorate())?;
            let stays = !daemon.node.cib().status.nodes[&machine.name].leaving;
            Some((at, &**daemon.summary.as_ref().filter(|it| it.quorum.quorate && stays)?))
        })
    }

    /// Lets replicas catch up, and begins the next command when it is due.
    pub(crate) fn continue_planned_work(&mut self) {
        self.publish_scores();
        self.end_judged_fault();
        let (now, status) = (self.clock.now(), self.operator_status().map(|(_, it)| it.clone()));
        let Some(work) = &mut self.planned else { return };
        if self.fenced > 0 && work.truth.is_none() {
            return self.record_violation(Err(Violation::new(law::NAME, "a node was fenced".to_owned())));
        }
        if now > work.last + REST_TIMEOUT {
            let text = format!("{:?}", status.map(|it| (it.activity, it.procedures)));
            return self.record_violation(Err(Violation::new("the_cluster_comes_to_rest", text)));
        }
        let Some(status) = status.filter(|_| work.client.is_none_or(|it| !self.operators.is_pending(it))) else {
            return;
        };
        // The status may be from before the last command.
        let is_complete = now > work.last + SECOND
            && status.nodes.iter().all(|it| it.state.is_member() && it.state != NodeCondition::Leaving);
        let is_quiet = status.activity == ClusterActivity::Idle && is_complete && !work.services.is_changing(now);
        // A reboot may wait for a replica that only the operator can bring back.
        let is_stuck = status.reboots.problem.is_some() || now > work.last + REST_TIMEOUT / 2;
        work.rests = if is_quiet && status.reboots.is_complete() { work.rests + 1 } else { 0 };
        let is_at_rest = work.rests >= 3;
        // In maintenance mode, no monitor runs.
        let is_monitored =
            !work.file.is_in_maintenance && status.nodes.iter().all(|it| it.state != NodeCondition::Maintenance);
        if is_at_rest && (!self.judge_round(&status) || self.cause_judged_fault(is_monitored)) {
            return;
        }
        let Some(work) = &mut self.planned else { return };
        if is_at_rest && work.truth.is_none() {
            work.announced.rest(&work.file, &status);
        }
        let command = if is_stuck && !status.reboots.is_complete() && is_quiet {
            Command::cancel_reboots()
        } else if work.commands_left > 0 && (is_at_rest || work.next.is_some_and(|next| now >= next)) {
            work.commands_left -= 1;
            work.draw_command(is_at_rest, is_complete && status.reboots.is_complete())
        } else if !is_at_rest {
            return;
        } else if let Some(command) = work.draw_repair().or_else(|| work.undo.pop_front()) {
            command
        } else {
            let verdict = law::planned_work_is_completed(&work.file, &work.services, &status);
            self.done = self.judge_recovery(&status);
            return self.record_violation(if self.done { verdict } else { Ok(()) });
        };
        (work.command, work.last, work.rests) = (Some((command, Vec::new())), now, 0);
        work.next = (work.truth.is_none() && work.rng.bool()).then(|| now + work.rng.u64(0..12 * SECOND));
        self.continue_command();
    }

    /// Requests the next preview of the present command, or runs it.
    fn continue_command(&mut self) {
        let Some((through, _)) = self.operator_status() else { return };
        let Some(work) = &mut self.planned else { return };
        let Some((command, previews)) = &work.command else { return };
        let (at, kind, request) = match command.previews.get(previews.len()) {
            Some(request) => (through, RequestKind::Planned, request.clone()),
            None if previews.iter().any(|it| it.loses_quorum || it.actions.iter().any(|it| it.fences.is_some())) => {
                return;
            }
            None => {
                if work.truth.is_none() {
                    work.announced.add(command, previews, &work.services);
                }
                let is_stop = command.request == ControlRequest::Shutdown;
                let kind = if is_stop { RequestKind::Leave } else { RequestKind::Planned };
                (command.host.unwrap_or(through), kind, command.request.clone())
            }
        };
        let client = self.send_request(at, kind, request);
        if self.operators.is_pending(client) {
            self.planned.iter_mut().for_each(|work| work.client = Some(client));
        }
    }

    /// Handles the reply to a preview or a command. After a refusal, the operator does something else.
    pub(crate) fn handle_planned_reply(&mut self, at: usize, response: &ControlResponse) {
        let Some(PlannedWork { command: Some((command, previews)), file, .. }) = &mut self.planned else {
            return;
        };
        match response {
            ControlResponse::Preview(preview) | ControlResponse::Plan { preview, .. } => {
                previews.push(preview.clone());
                let stops: Vec<&str> =
                    preview.actions.iter().filter(|it| it.interrupts.is_some()).map(|it| &*it.what).collect();
                note!(self, None, "PREVIEW {stops:?} {:?} {:?}", preview.outages, preview.jobs);
                self.continue_command();
            }
            ControlResponse::Done { .. } => {
                if let Some(new) = command.file.take() {
                    *file = new;
                }
                let line = format!("{file:?}");
                note!(self, None, "FILE {line}");
                self.wait_for_result(at);
            }
            ControlResponse::Invalid { problems } => {
                self.record_violation(Err(Violation::new("world", format!("{problems:?}"))))
            }
            _ => {}
        }
    }
}
