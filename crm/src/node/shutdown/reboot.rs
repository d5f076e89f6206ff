//! Part of this node in the reboots of hosts. The DC decides which node reboots next, and when it is healthy again. The
//! node itself runs the command and reboots its host.

use crate::node::member::Answer;
use crate::node::scheduler_request::{ClientQuestion, Question};
use crate::node::{Effect, InvocationKey, Member};
use crate::reboot_command::{COMMAND_TIMEOUT, preparation_invocation, preparation_problem};
use crate::shell::{ClientId, Moment};
use api::control::{RebootAction, Refusal};
use api::{RebootStage, RebootTurn, Reboots, RefusedChange};
use cib::{CibChange, Generation, new_turn, problem_after_reboot};
use config::{NodeId, ResourceId, format_duration};
use resource_agents::InvocationResult;
use std::time::{Duration, Instant};

/// Timeout for a host to reboot. Large servers test their memory for many minutes.
const REBOOT_TIMEOUT: Duration = Duration::from_secs(30 * 60);

/// Timeout for the cluster to move resources, and for a node to become healthy after its reboot.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(15 * 60);

/// State of the reboots that is not part of the CIB.
#[derive(Debug, Default)]
pub(crate) struct RebootProgress {
    /// Identity of the host's present boot.
    boot: String,
    /// Last turn for which this node has done its part.
    own: Option<RebootTurn>,
    /// Last state on which this node has acted as DC.
    directed: Option<Reboots>,
    /// Version of the CIB and number of the DC's plan for which it has last checked whether the next node can reboot.
    checked: Option<(Generation, u64)>,
    /// Turn that this node watches as DC, and the time by which the present stage must end.
    watched: Option<(RebootTurn, Option<Instant>)>,
}

impl RebootProgress {
    pub(crate) fn new(boot: String) -> RebootProgress {
        RebootProgress { boot, ..RebootProgress::default() }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.watched.as_ref()?.1
    }

    /// Continues the reboots, as far as this node is responsible. The DC of an idle cluster passes the number of its
    /// last plan.
    pub(crate) fn proceed(&mut self, member: &mut Member, now: Moment, idle_plan: Option<u64>) {
        let reboots = &member.cib().durable.reboots;
        if reboots.is_complete() || reboots.problem.is_some() || !member.is_quorate() || !member.is_dc() {
            (self.directed, self.checked, self.watched) = (None, None, None);
        }
        if reboots.is_complete() || reboots.problem.is_some() || !member.is_quorate() {
            return;
        }
        let reboots = reboots.clone();
        if let Some(turn) = reboots.turn.as_ref().filter(|turn| turn.node == member.me) {
            self.continue_own_reboot(member, &reboots, turn);
        }
        if member.is_dc() {
            self.check_next_node(member, now, &reboots, idle_plan);
            self.direct_reboots(member, now, reboots, idle_plan.is_some());
        }
    }

    /// Does the part of the node that reboots: runs the command, reboots the host, and reports its return.
    fn continue_own_reboot(&mut self, member: &mut Member, reboots: &Reboots, turn: &RebootTurn) {
        if self.own.as_ref() == Some(turn) {
            return;
        }
        let boot = self.boot.clone();
        match &turn.stage {
            RebootStage::Preparing { incarnation } if *incarnation == member.controller.incarnation() => {
                match &reboots.command {
                    Some(command) => {
                        member.effects.push(Effect::Start {
                            key: InvocationKey::Reboot,
                            invocation: preparation_invocation(command),
                        });
                    }
                    None => change_reboots(member, reboots, reboots.with_stage(RebootStage::Rebooting { boot })),
                }
            }
            RebootStage::Rebooting { boot: old } if *old == boot => member.effects.push(Effect::Reboot),
            RebootStage::Rebooting { .. } => change_reboots(member, reboots, reboots.with_stage(RebootStage::Returned)),
            RebootStage::Permitted { boot: old } if *old != boot => {
                change_reboots(member, reboots, reboots.with_stage(RebootStage::Returned));
            }
            _ => return,
        }
        self.own = Some(turn.clone());
    }

    /// Has the scheduler check whether the next node can reboot, and again after each change while it waits.
    fn check_next_node(&mut self, member: &mut Member, now: Moment, reboots: &Reboots, idle_plan: Option<u64>) {
        let state = idle_plan.map(|plan| (member.cib().durable.generation, plan));
        let next = match reboots.turn.as_ref().map(|turn| &turn.stage) {
            _ if state.is_none() || state == self.checked => None,
            None => reboots.with_next_turn(|node| new_turn(member.cib(), node, RebootStage::Emptying, now.wall_ms)),
            Some(RebootStage::Waiting { .. }) => Some(reboots.with_stage(RebootStage::Emptying)),
            Some(_) => None,
        };
        let Some(next) = next else { return };
        let question = Question::NextReboot(Box::new(reboots.clone()), Box::new(next));
        if member.ask_scheduler(now, question).is_ok() {
            (self.directed, self.checked) = (Some(reboots.clone()), state);
        }
    }

    /// Handles the result of that check.
    pub(crate) fn on_checked(&mut self, member: &mut Member, result: Result<CibChange, RefusedChange>) {
        match result {
            Ok(CibChange::Reboots { before, after }) if before == after || *before != member.cib().durable.reboots => {}
            Ok(change) => member.controller.submit_change(change),
            Err(refused) => self.on_refused(member, refused),
        }
    }

    /// Does the part of the DC during a turn: ends its stages, and stops the reboots if there is a problem.
    fn direct_reboots(&mut self, member: &mut Member, now: Moment, reboots: Reboots, is_idle: bool) {
        let Some(turn) = &reboots.turn else {
            self.watched = None;
            return;
        };
        if self.watched.as_ref().is_none_or(|(watched, _)| watched != turn) {
            let deadline = stage_timeout(&turn.stage).map(|timeout| now.at + timeout);
            self.watched = Some((turn.clone(), deadline));
        }
        let is_late = self.deadline().is_some_and(|deadline| deadline <= now.at);
        let after = match next_reboot_state(member, &reboots, turn, is_idle) {
            None if is_late => {
                let timeout = format_duration(stage_timeout(&turn.stage).unwrap_or_default());
                let cause =
                    problem_after_reboot(member.cib(), turn).unwrap_or_else(|| "the cluster is not idle".to_owned());
                reboots.with_problem(format!("{} did not finish its reboot within {timeout}: {cause}", turn.node))
            }
            None => return,
            Some(after) => after,
        };
        if let Some((_, deadline)) = self.watched.as_mut().filter(|_| is_late) {
            *deadline = None;
        }
        if self.directed.as_ref() != Some(&reboots) {
            change_reboots(member, &reboots, after);
            self.directed = Some(reboots);
        }
    }

    /// Handles the end of the command that prepares the reboot of this host.
    pub(crate) fn on_prepared(&mut self, member: &mut Member, finished: &InvocationResult) {
        let reboots = member.cib().durable.reboots.clone();
        let is_own = |turn: &RebootTurn| {
            turn.node == member.me
                && turn.stage == RebootStage::Preparing { incarnation: member.controller.incarnation() }
        };
        if !reboots.turn.as_ref().is_some_and(is_own) {
            return;
        }
        match preparation_problem(reboots.command.as_deref().unwrap_or_default(), &member.me, finished) {
            Some(problem) => stop_reboots(member, problem),
            None => {
                let boot = self.boot.clone();
                change_reboots(member, &reboots, reboots.with_stage(RebootStage::Rebooting { boot }));
            }
        }
    }

    /// Handles the refusal of a change that this node has requested. The turn then has a problem.
    pub(crate) fn on_refused(&mut self, member: &mut Member, refused: RefusedChange) {
        // If the state has changed meanwhile, this node acts on the new one. A client gets the refusal itself.
        let reboots = &member.cib().durable.reboots;
        let is_own = self.own.is_some() && self.own == reboots.turn;
        if refused.kind != Refusal::Conflict && (is_own || self.directed.as_ref() == Some(reboots)) {
            stop_reboots(member, refused.message);
        }
    }
}

/// Returns the timeout of a stage. An operator may use a permission at any time, and a job may run for hours.
fn stage_timeout(stage: &RebootStage) -> Option<Duration> {
    match stage {
        RebootStage::Emptying | RebootStage::Returned => Some(SETTLE_TIMEOUT),
        RebootStage::Preparing { .. } => Some(COMMAND_TIMEOUT + SETTLE_TIMEOUT),
        RebootStage::Rebooting { .. } => Some(REBOOT_TIMEOUT),
        RebootStage::Waiting { .. } | RebootStage::Permitted { .. } => None,
    }
}

/// Handles the request of a client, which may be on a `remote` node.
pub(crate) fn request(
    member: &mut Member,
    now: Moment,
    client: ClientId,
    remote: Option<&NodeId>,
    action: RebootAction,
) -> Answer {
    let begins = matches!(action, RebootAction::Start { .. } | RebootAction::Permit);
    let after = Box::new(requested_state(member, now, client, remote, action)?);
    let before = Box::new(member.cib().durable.reboots.clone());
    if begins {
        member.request_for_client(now, client, ClientQuestion::Reboot(before, after))
    } else {
        member.submit(now, client, CibChange::Reboots { before, after })
    }
}

/// Checks such a request, and returns the state that it asks for.
pub(crate) fn requested_state(
    member: &Member,
    now: Moment,
    client: ClientId,
    remote: Option<&NodeId>,
    action: RebootAction,
) -> Result<Reboots, RefusedChange> {
    member.check_quorate_change("no node was rebooted")?;
    let cib = member.cib();
    let before = &cib.durable.reboots;
    let (command, first, waiting) = match action {
        RebootAction::Continue => return Ok(before.resumed(now.wall_ms)),
        RebootAction::Cancel => return Ok(before.cancelled()),
        RebootAction::Permit => {
            let node = remote.unwrap_or(&member.me);
            let boot = cib.status.nodes.get(node).map(|status| status.boot.clone()).unwrap_or_default();
            (None, new_turn(cib, node, RebootStage::Permitted { boot }, now.wall_ms), Vec::new())
        }
        RebootAction::Start { nodes, command } => {
            let Some((first, waiting)) = nodes.split_first() else {
                return Err(RefusedChange::new(Refusal::Invalid, "no node to reboot was given", None));
            };
            nodes.iter().try_for_each(|node| cib.cluster().check_node(node))?;
            (command, new_turn(cib, first, RebootStage::Emptying, now.wall_ms), waiting.to_vec())
        }
    };
    if !before.is_complete() {
        let why = format!("only one node can reboot at a time, and {before}");
        let hint = "see: paceline status; to end this: paceline cluster reboot --cancel";
        return Err(RefusedChange::new(Refusal::Unavailable, why, Some(hint)));
    }
    let author = Some(member.author(now, client));
    Ok(Reboots { author, turn: Some(first), waiting, command, problem: None })
}

/// Returns `true` if the cluster reboots this host now.
pub(crate) fn is_rebooting(member: &Member) -> bool {
    let Reboots { turn, problem, .. } = &member.cib().durable.reboots;
    let is_own = |turn: &RebootTurn| turn.node == member.me && matches!(turn.stage, RebootStage::Rebooting { .. });
    problem.is_none() && turn.as_ref().is_some_and(is_own)
}

/// Returns the state that follows if the DC has finished its part of the present stage.
fn next_reboot_state(member: &Member, reboots: &Reboots, turn: &RebootTurn, is_idle: bool) -> Option<Reboots> {
    if is_idle
        && turn.stage == RebootStage::Emptying
        && let Some(name) = cib::failed_move(member.cib(), turn)
    {
        return Some(
            reboots.with_problem(format!("{} was not rebooted: {name} has failed on the other nodes", turn.node)),
        );
    }
    let (cib, node) = (member.cib(), &turn.node);
    let online = cib.online_incarnation(node);
    match (&turn.stage, online) {
        (RebootStage::Emptying, None) => Some(reboots.with_problem(format!("{node} is offline"))),
        (RebootStage::Emptying, Some(incarnation)) if is_idle => {
            let running = cib.cluster().possibly_running(node);
            let names: Vec<&str> = running.iter().map(ResourceId::as_str).collect();
            Some(if names.is_empty() {
                reboots.with_stage(RebootStage::Preparing { incarnation })
            } else {
                reboots.with_problem(format!("these resources still run on {node}: {}", names.join(", ")))
            })
        }
        (RebootStage::Preparing { incarnation }, online) if online != Some(*incarnation) => {
            Some(reboots.with_problem(format!("the daemon of {node} ended before the reboot")))
        }
        // A member reports its return itself.
        (RebootStage::Rebooting { boot } | RebootStage::Permitted { boot }, Some(_))
            if cib.config.is_remote(node) && cib.status.nodes.get(node).is_some_and(|status| status.boot != *boot) =>
        {
            Some(reboots.with_stage(RebootStage::Returned))
        }
        (RebootStage::Returned, Some(_)) if is_idle && problem_after_reboot(cib, turn).is_none() => {
            Some(reboots.without_turn())
        }
        _ => None,
    }
}

/// Stops all reboots until an operator has solved the problem.
pub(crate) fn stop_reboots(member: &mut Member, problem: String) {
    let reboots = member.cib().durable.reboots.clone();
    if !reboots.is_complete() && reboots.problem.is_none() {
        change_reboots(member, &reboots, reboots.with_problem(problem));
    }
}

fn change_reboots(member: &mut Member, before: &Reboots, after: Reboots) {
    let before = Box::new(before.clone());
    member.controller.submit_change(CibChange::Reboots { before, after: Box::new(after) });
}
