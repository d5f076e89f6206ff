//! Random commands and faults. Numbers are indexes of units and hosts, in this order.

use super::Workload;
use super::agent::Services;
use super::intent::{CLONE, Intent, Setup, UNITS};
use crate::operators::node_id;
use api::OverrideEdit;
use api::control::{ControlRequest, RebootAction};
use config::{NodeMode, Protection, ResourceId, TargetRole};

#[derive(Clone, Copy, Debug)]
pub(super) enum Step {
    Command(Command),
    Fault(Fault),
}

/// Command of an operator. With `false`, it undoes its effect.
#[derive(Clone, Copy, Debug)]
pub(super) enum Command {
    Maintenance(bool),
    Mode(usize, Option<NodeMode>),
    Unmanage(usize, bool),
    Disable(usize, bool),
    Delete(usize, bool),
    Ban(usize, usize, bool),
    Move(usize, usize),
    ChangePort(usize),
    Restart(usize),
    Cleanup(Option<usize>),
    PermitReboot(usize),
    Reboot(usize),
    /// Confirmation for a host that has not returned from its reboot. Without it, roll-outs wait for half an hour.
    ConfirmOff(usize),
}

/// Event of which the cluster is not notified.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fault {
    /// A service crashes, or an operator stops it by habit.
    End(usize),
    /// The check of a service with `tolerated-failures` fails for some seconds.
    Hiccup(usize),
    /// A service fails on all hosts for a while: at its start, or with `false` just after it.
    Break(usize, bool),
    /// A service with commands stops replying, if all hosts are up. Its check and its stop fail.
    Hang(usize),
    /// The container engine of an idle host fails.
    BreakEngine(usize),
    /// The next stop of a unit takes longer than its timeout.
    SlowStop(usize),
    /// The cause of these failures ends on one host, or on all.
    Repair(Option<usize>),
    /// The operator waits until the cluster is at rest.
    Wait,
    StopByHand(usize),
    StartByHand(usize),
    /// A host loses power until its return.
    Lose(usize),
    Return(usize),
    /// An operator reboots a host. With `false`, it does not boot until its return.
    Reboot(usize, bool),
    FailNextBoot(usize),
    CrashDaemon(usize),
    /// Each write to the disk of a host fails, if all hosts are up. With `false`, the disk is repaired.
    BreakDisk(usize, bool),
}

impl Step {
    /// Returns `true` if the step waits for a cluster at rest. An operator looks before work by hand and before a
    /// confirmation. Two nodes have one fault at a time, because one alone gets no quorum after its boot.
    pub(super) fn needs_rest(self, hosts: usize) -> bool {
        match self {
            Step::Fault(Fault::StopByHand(_) | Fault::StartByHand(_)) | Step::Command(Command::ConfirmOff(_)) => true,
            Step::Fault(Fault::Hang(_) | Fault::BreakEngine(_) | Fault::SlowStop(_) | Fault::Wait) => true,
            Step::Fault(Fault::BreakDisk(_, is_broken)) => is_broken,
            Step::Fault(Fault::Return(_) | Fault::Repair(_)) => false,
            Step::Fault(_) | Step::Command(Command::PermitReboot(_) | Command::Reboot(_)) => hosts == 2,
            Step::Command(_) => false,
        }
    }
}

impl Command {
    /// Returns the intent after the command.
    pub(super) fn apply_to(self, mut intent: Intent) -> Intent {
        let units = &mut intent.units;
        match self {
            Command::Maintenance(is_on) => intent.is_in_maintenance = is_on,
            Command::Mode(host, mode) => intent.modes[host] = mode,
            Command::Unmanage(unit, is_on) => units[unit].is_unmanaged = is_on,
            Command::Disable(unit, is_on) => units[unit].is_disabled = is_on,
            Command::Delete(unit, true) => units[unit].delete(),
            Command::Delete(unit, false) => units[unit].is_deleted = false,
            Command::Ban(unit, host, true) => _ = units[unit].banned.insert(host),
            Command::Ban(unit, host, false) | Command::Move(unit, host) => _ = units[unit].banned.remove(&host),
            Command::ChangePort(unit) => units[unit].port += 1,
            Command::PermitReboot(host) | Command::Reboot(host) => _ = intent.rebooted.insert(host),
            Command::ConfirmOff(host) => _ = intent.rebooted.remove(&host),
            Command::Restart(_) | Command::Cleanup(_) => {}
        }
        intent
    }

    /// Returns the request, and the host that must get it. Returns `None` if the command would leave the fault model:
    /// afterwards, neither the last definition of a service nor its present one would find it.
    pub(super) fn request(self, intent: &Intent, services: &Services) -> Option<(Option<usize>, ControlRequest)> {
        let id = |unit: usize| ResourceId::new(UNITS[unit].name).expect("a valid name");
        let edit = |edit| ControlRequest::Override { edit };
        let protect =
            |it, is_on| edit(if is_on { OverrideEdit::Protect(vec![it]) } else { OverrideEdit::Unprotect(vec![it]) });
        let request = match self {
            Command::ChangePort(unit) if intent.units[unit].is_deleted => return None,
            Command::ChangePort(unit) if services.of_unit(unit).any(|(_, it)| it.is_by_hand) => return None,
            Command::Delete(unit, true) if services.is_outdated(unit, intent) => return None,
            Command::Maintenance(is_on) if !intent.protects_by_file => protect(Protection::MaintenanceMode, is_on),
            Command::Unmanage(unit, is_on) if !intent.protects_by_file => {
                protect(Protection::Unmanaged(id(unit)), is_on)
            }
            Command::Maintenance(_) | Command::Unmanage(..) | Command::Delete(..) | Command::ChangePort(_) => {
                ControlRequest::apply(self.apply_to(intent.clone()).text(), None)
            }
            Command::Mode(host, mode) => edit(OverrideEdit::Node { node: node_id(host), mode }),
            Command::Disable(unit, is_on) => {
                edit(OverrideEdit::TargetRole { resource: id(unit), role: is_on.then_some(TargetRole::Stopped) })
            }
            Command::Ban(unit, host, banned) => {
                edit(OverrideEdit::Ban { resource: id(unit), node: node_id(host), banned })
            }
            Command::Move(unit, host) => edit(OverrideEdit::MoveOnce { resource: id(unit), to: node_id(host) }),
            Command::Restart(unit) => ControlRequest::Restart { resource: id(unit).into() },
            Command::Cleanup(unit) => ControlRequest::Cleanup { resource: unit.map(id), node: None },
            Command::ConfirmOff(host) => ControlRequest::ConfirmFenced { node: node_id(host) },
            Command::PermitReboot(host) => {
                return Some((Some(host), ControlRequest::Reboot { action: RebootAction::Permit }));
            }
            Command::Reboot(host) => {
                ControlRequest::Reboot { action: RebootAction::Start { nodes: vec![node_id(host)], command: None } }
            }
        };
        Some((None, request))
    }
}

impl Setup {
    /// Removes the unit from the file, which ends its overrides.
    fn delete(&mut self) {
        (self.is_deleted, self.is_disabled, self.is_unmanaged) = (true, false, false);
        self.banned.clear();
    }
}

impl Workload {
    /// Draws the next steps. After the last ones, the operator undoes everything, except that a host may stay off.
    pub(super) fn draw_steps(&mut self) {
        use {Command as C, Fault as F, Step::Command as Run, Step::Fault as Cause};
        let Some(left) = self.sequences_left.checked_sub(1) else { return self.steps.append(&mut self.undo) };
        self.sequences_left = left;
        let rng = &mut self.rng;
        let (unit, host) = (rng.usize(..UNITS.len()), rng.usize(..self.intent.modes.len()));
        let switch = |command: &dyn Fn(bool) -> Command| (vec![Run(command(true))], Some(Run(command(false))));
        let mode = |mode| switch(&|is_on| C::Mode(host, is_on.then_some(mode)));
        let comes_back = Some(Cause(F::Return(host))).filter(|_| rng.u32(..4) > 0);
        let single = [
            Run(C::ChangePort(unit)),
            Run(C::Cleanup(rng.bool().then_some(unit))),
            Run(C::Restart(unit)),
            Run(C::Move(unit, host)),
            Cause(F::End(unit)),
            Cause(F::Hiccup(unit)),
            Cause(F::Reboot(host, true)),
            Cause(F::CrashDaemon(host)),
        ];
        let (steps, undo) = match rng.u32(..30) {
            0..=4 => {
                let (mut steps, undo) = match rng.u32(..3) {
                    0 => switch(&C::Maintenance),
                    1 => switch(&|is_on| C::Unmanage(unit, is_on)),
                    _ => mode(NodeMode::Maintenance),
                };
                let [stop, start] = [F::StopByHand(unit), F::StartByHand(unit)].map(Cause);
                for step in [single[rng.usize(..2)], stop, single[rng.usize(..single.len())], start] {
                    steps.extend((rng.u32(..3) > 0).then_some(step));
                }
                if rng.u32(..3) > 0 { (steps.into_iter().chain(undo).collect(), None) } else { (steps, undo) }
            }
            5 => switch(&|is_on| C::Disable(unit, is_on)),
            6 => switch(&|is_on| C::Delete(unit, is_on)),
            7 => switch(&|is_on| C::Ban(unit, host, is_on)),
            8 => mode(NodeMode::Standby),
            9..=10 => (vec![Cause(F::Lose(host))], comes_back),
            11 => ([F::Lose(host), F::Return(host)].map(Cause).repeat(3), None),
            12 => {
                let reboot = match rng.bool() {
                    true => [Run(C::PermitReboot(host)), Cause(F::Reboot(host, false))],
                    false => [Cause(F::FailNextBoot(host)), Run(C::Reboot(host))],
                };
                let then = [C::ConfirmOff(host), C::ChangePort(CLONE)].map(Run);
                ([&reboot, &then[..rng.usize(..=2)]].concat(), comes_back)
            }
            13 => (vec![Run(C::Reboot(host))], None),
            14..=16 if let Some(undo) = self.undo.pop_front() => (vec![undo], None),
            17 if self.intent.modes.len() > 2 => {
                let mut steps = vec![F::BreakDisk(host, true)];
                for other in (0..self.intent.modes.len()).filter(|it| *it != host) {
                    let faults = [F::Lose(other), F::Reboot(other, true), F::CrashDaemon(other)];
                    steps.extend([faults[rng.usize(..faults.len())], F::Return(other)]);
                }
                (steps.into_iter().chain([F::BreakDisk(host, false)]).map(Cause).collect(), None)
            }
            18 => {
                let steps = [F::Break(unit, rng.bool()), F::Repair(rng.bool().then_some(host)), F::Repair(None)];
                (steps.map(Cause).to_vec(), None)
            }
            19..=20 => {
                let host = self.services.of_unit(unit).next().map_or(host, |(it, _)| it.host);
                let mode = |mode| Run(C::Mode(host, mode));
                let work = [Cause(F::Reboot(host, true)), Run(C::Cleanup(None)), Cause(F::Lose(host))][rng.usize(..3)];
                let by_hand = [Cause(F::StopByHand(unit)), work, Cause(F::Return(host)), Cause(F::StartByHand(unit))];
                ([&[Cause(F::Wait), mode(Some(NodeMode::Maintenance))], &by_hand[..], &[mode(None)]].concat(), None)
            }
            21..=22 => {
                let probe = [Cause(F::Reboot(host, true)), Run(C::Cleanup(None)), Cause(F::CrashDaemon(host))];
                let then = [Run(C::Move(1, host)), Cause(F::End(1)), Run(C::Restart(1))][rng.usize(..3)];
                (
                    vec![
                        Cause(F::BreakEngine(host)),
                        probe[rng.usize(..3)],
                        then,
                        Cause(F::Wait),
                        Cause(F::Repair(None)),
                    ],
                    None,
                )
            }
            23 => {
                let stop = [C::Move(unit, host), C::Restart(unit), C::ChangePort(unit)][rng.usize(..3)];
                (vec![Cause(F::SlowStop(unit)), Run(stop), Cause(F::Wait), Cause(F::Repair(None))], None)
            }
            // A third fencing would exceed `fencing-limit`.
            24..=25 if !std::mem::replace(&mut self.has_hung, true) => {
                let then = [C::Move(unit, host), C::Cleanup(None)].map(Run);
                (
                    [&[Cause(F::Hang(unit))], &then[rng.usize(..=2)..], &[Cause(F::Wait), Run(C::Cleanup(None))]]
                        .concat(),
                    None,
                )
            }
            _ => (vec![single[rng.usize(..single.len())]], None),
        };
        self.steps.extend(steps);
        self.undo.extend(undo);
    }
}
