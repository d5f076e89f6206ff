//! Work that is left to do, as known to every member. The DC reports it after each plan, and members count started
//! actions from there. So any member can report whether the cluster is idle without making a plan.
//!
//! A report that the cluster is idle is valid until the next message is applied. Then members wait for the DC's next
//! report.

use super::{Controller, ControllerOutput, ControllerPhase, SyncedView};
use crate::message::{Message, Outlook};
use cib::Cib;
use config::NodeId;

/// Work that the DC has left to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WorkLeft {
    /// No work: the cluster is idle.
    Nothing,
    /// Number of planned actions that have not started; others may be running.
    Actions(usize),
    /// The DC has not considered the latest changes yet.
    Unknown,
}

/// Progress reports of the DC.
#[derive(Clone, Debug, Default)]
pub(super) struct DcReport {
    /// Last report delivered.
    heard: Option<Outlook>,
    /// Number of actions started since that report.
    begun: u32,
    /// Last report that this node sent as DC; it may not be delivered yet.
    announced: Option<Outlook>,
}

impl SyncedView {
    /// Returns what a change of the CIB needs to know about this view.
    pub(crate) fn context(&self) -> cib::ViewContext {
        cib::ViewContext { view: self.view.ring.number, quorate: self.quorum.quorate }
    }

    /// Counts a delivered order or cancellation as a started action.
    pub(super) fn count_started_action(&mut self) {
        self.dc_report.begun = self.dc_report.begun.saturating_add(1);
    }

    /// Ends the incidents if the cluster was idle until now and is quorate. Must be called before a message is applied:
    /// at that point all members have received the same reports, so they agree.
    pub(super) fn end_incidents(&self, cib: &mut Cib) {
        if self.quorum.quorate && self.work_left() == WorkLeft::Nothing {
            cib.status.incidents.close_all();
        }
    }

    /// Returns the work that the DC has left to do.
    pub(crate) fn work_left(&self) -> WorkLeft {
        match self.dc_report.heard {
            Some(outlook) if outlook.idle && outlook.applied == self.applied => WorkLeft::Nothing,
            Some(outlook) if !outlook.idle => {
                WorkLeft::Actions(outlook.actions.saturating_sub(self.dc_report.begun) as usize)
            }
            Some(_) | None => WorkLeft::Unknown,
        }
    }

    /// Returns the number of the last plan that the DC reported, or 0.
    pub(crate) fn plan_number(&self) -> u64 {
        self.dc_report.heard.map_or(0, |outlook| outlook.plan)
    }
}

impl Controller {
    /// Returns the number of messages applied in this view.
    pub(crate) fn applied_count(&self) -> u64 {
        self.synced().map_or(0, |synced| synced.applied)
    }

    /// Sends the DC's progress to the members: after each plan, and after each applied message while the cluster is
    /// still idle.
    pub(crate) fn send_outlook(&mut self, plan: u64, actions: usize, idle: bool) {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        let actions = u32::try_from(actions).unwrap_or(u32::MAX);
        let outlook = Outlook { plan, applied: synced.applied, actions, idle };
        let known = synced.dc_report.announced.is_some_and(|announced| {
            announced.plan == plan && announced.idle == idle && (!idle || announced.applied == outlook.applied)
        });
        if known {
            return;
        }
        synced.dc_report.announced = Some(outlook);
        let ring = synced.view.ring.clone();
        self.multicast(&Message::Planned { ring, outlook });
    }

    pub(super) fn on_planned(&mut self, from: &NodeId, outlook: Outlook) {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        if synced.dc == *from {
            synced.dc_report.heard = Some(outlook);
            synced.dc_report.begun = 0;
            self.outputs.push(ControllerOutput::Planned);
        }
    }
}
