//! Steps of a history.

use super::cluster::Members;

/// Kind of step that counts against the bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    Reboot,
    /// A daemon crashes, and starts again.
    Restart,
    /// All hosts lose power.
    FullStop,
    /// A host boots with an empty disk, and the cluster file of its installation.
    LostDisk,
    /// A host boots with the disk that it had at the beginning.
    OldDisk,
    SlowDisk,
    /// Some members, or the arbiter, miss the messages of a step.
    Deaf,
    /// A fence agent has acted, but its node sends the result in a later step.
    LateResult,
    Leave,
    Change,
    /// Other votes, or another arbiter.
    Reconfigure,
    Revoke,
    Ticket,
    Force,
}

impl Fault {
    pub(super) const ALL: [Fault; 14] = {
        use Fault::*;
        [
            Reboot,
            Restart,
            FullStop,
            LostDisk,
            OldDisk,
            SlowDisk,
            Deaf,
            LateResult,
            Leave,
            Change,
            Reconfigure,
            Revoke,
            Ticket,
            Force,
        ]
    };
}

/// Action of the members of a view. All messages that follow from it are delivered in the same step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Action {
    FormView,
    /// Slow disks and arbiters catch up, and late results are sent.
    CatchUp,
    /// The DC fences the node with this index. The remote node follows the members.
    Fence(usize),
    /// An operator fences the remote node while it is online.
    FenceRemote,
    /// The DC starts the service on the node with this index.
    Start(usize),
    /// The remote node has booted, and connects.
    Connect,
    /// The time of `last-man-standing` has passed.
    Shrink,
    /// An operator makes the change with this number.
    Change(usize),
    Reconfigure,
    Revoke,
    GrantTicket,
    /// An operator forces quorum for the nth time. `true` if the cluster must switch off the others.
    Force(u64, bool),
    /// The second member requests that the first one leaves.
    Leave(usize, usize),
}

/// Fault during an [`Action`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Hitch {
    None,
    /// The disks of these members stop until [`Action::CatchUp`].
    Slow(Members),
    /// These members miss the action, or the last hello of a view.
    Deaf(Members),
    /// Other members have left the view already.
    EndedView,
    NoArbiter,
    LateResult,
}

impl Hitch {
    pub(super) fn fault(self) -> Option<Fault> {
        match self {
            Hitch::None => None,
            Hitch::Slow(_) => Some(Fault::SlowDisk),
            Hitch::Deaf(_) | Hitch::EndedView | Hitch::NoArbiter => Some(Fault::Deaf),
            Hitch::LateResult => Some(Fault::LateResult),
        }
    }
}

/// Step of a history.
#[derive(Clone, Copy, Debug)]
pub(super) enum Step {
    /// These members act.
    Act(Members, Action, Hitch),
    /// These hosts start again after this fault.
    Crash(Members, Fault),
}

impl Step {
    /// Returns the faults in this step.
    pub(super) fn faults(self) -> impl Iterator<Item = Fault> + Clone {
        let (action, hitch) = match self {
            Step::Crash(_, fault) => return [Some(fault), None].into_iter().flatten(),
            Step::Act(_, action, hitch) => (action, hitch),
        };
        let fault = match action {
            Action::FormView | Action::CatchUp | Action::Fence(_) | Action::Start(_) => None,
            Action::Connect | Action::Shrink => None,
            Action::Change(_) => Some(Fault::Change),
            Action::Reconfigure => Some(Fault::Reconfigure),
            Action::Revoke => Some(Fault::Revoke),
            Action::GrantTicket => Some(Fault::Ticket),
            Action::Force(..) => Some(Fault::Force),
            Action::Leave(..) | Action::FenceRemote => Some(Fault::Leave),
        };
        [fault, hitch.fault()].into_iter().flatten()
    }
}
