//! Dismissals: the cluster tells a removed node that it was removed, and the node gives up its state.
//!
//! A node is removed while it is off, so its disk says that it is a member. Together with other such nodes, or with an
//! old disk, it has quorum. It introduces itself to the nodes that it misses, and they answer with the version that
//! removed it. A node without state has no vote.

use crate::node::{Effect, Member};
use crate::shell::Moment;
use api::event::EventKind;
use api::problem::{Absence, ProblemKind, Topic};
use api::risk::Risk;
use cib::Generation;
use config::NodeId;
use std::collections::BTreeMap;

/// Removed nodes that the links dismiss, each with the version that removed it.
#[derive(Debug, Default)]
pub(crate) struct Dismissals(BTreeMap<NodeId, Generation>);

impl Dismissals {
    /// Tells the links if the removed nodes have changed.
    pub(crate) fn update(&mut self, member: &mut Member) {
        let cib = member.controller.cib();
        if !cib.secured_removals().eq(&self.0) {
            self.0 = cib.secured_removals().map(|(node, removal)| (node.clone(), *removal)).collect();
            let encode = |removal| serde_json::to_string(removal).expect("a version can be written as JSON");
            let dismissals = self.0.iter().map(|(node, removal)| (node.clone(), encode(removal))).collect();
            member.effects.push(Effect::Dismissals(dismissals));
        }
    }
}

/// Handles the answer of `from` to an introduction.
pub(crate) fn on_dismissal(member: &mut Member, now: Moment, from: &NodeId, bytes: &[u8]) {
    if let Ok(removal) = serde_json::from_slice(bytes) {
        obey(member, now, from, removal);
    }
}

/// Gives up the state of this node, unless it was added again after the version `removal`.
pub(crate) fn obey(member: &mut Member, now: Moment, from: &NodeId, removal: Generation) {
    if member.cib().durable.is_unknown_removal(&member.me, removal) && member.controller.drop_state(Some(removal)) {
        let text = format!("{} was removed from the cluster, as {from} reports", member.me);
        member.record_event(now, EventKind::Alert, Some(member.me.to_string()), text);
        member.moved = true;
    }
}

/// Returns the risk that this node was dismissed.
pub(crate) fn dismissal_risk(member: &Member) -> Option<Risk> {
    let me = &member.me;
    member.controller.is_dismissed().then(|| {
        let text = format!(
            "{me} was removed from the cluster: do not restore a backup here. If quorum was forced \
             without {me}, the cluster may lack the last changes in `paceline config log`"
        );
        Risk::new(ProblemKind::Quorum, Topic::Absent(Absence::Removed, me.clone()), text)
            .with_remedy(format!("Save what you need, then run on {me}"), "paceline cluster destroy")
            .losing_data()
    })
}
