//! Nodes check whether their ring can apply a new cluster file. Some cannot, for example because an address is in use,
//! and some reply late. Every member of the view in which the file becomes active must have confirmed it.

use crate::checks::{Verdict, Violation};
use crate::clock::{MS, SECOND};
use crate::cluster::MACHINES;
use crate::event::WorldEvent;
use crate::machine::Daemon;
use crate::mutation::Mutation;
use crate::trace::note;
use crate::world::World;
use config::{Config, NodeId};
use crm::node::Input;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Active and reserved configuration of a node's ring.
#[derive(Debug)]
pub(crate) struct RingConfig {
    /// Active configuration.
    pub(crate) config: Arc<Config>,
    /// Answer to the introductions of each removed node.
    pub(crate) dismissals: BTreeMap<NodeId, String>,
    /// Id of the last check. Replies to earlier checks are ignored.
    question: u64,
    ready: Option<Arc<Config>>,
}

impl RingConfig {
    pub(crate) fn new(config: Arc<Config>) -> RingConfig {
        RingConfig { config, dismissals: BTreeMap::new(), question: 0, ready: None }
    }
}

impl World {
    /// Checks whether the ring can apply this file. The reply follows later.
    pub(crate) fn start_ring_check(&mut self, at: usize, config: Arc<Config>) {
        let slow = self.settling.is_none() && self.rng.u32(0..12) == 0;
        let time = if slow { self.rng.u64(3 * SECOND..8 * SECOND) } else { self.rng.u64(MS..80 * MS) };
        let question = self.next_id();
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        (daemon.ring_settings.question, daemon.ring_settings.ready) = (question, None);
        let run_id = daemon.run_id;
        self.clock.schedule_after(time, WorldEvent::RingAnswers { at, run_id, question, config });
    }

    pub(crate) fn finish_ring_check(&mut self, at: usize, run_id: u64, question: u64, config: Arc<Config>) {
        let able = self.settling.is_some() || self.rng.u32(0..8) > 0;
        let asked = |daemon: &&mut Daemon| daemon.run_id == run_id && daemon.ring_settings.question == question;
        let Some(daemon) = self.machines[at].daemon.as_mut().filter(asked) else { return };
        daemon.ring_settings.ready = able.then_some(config);
        note!(self, Some(at), "can apply another cluster file: {able}");
        let claims = able || self.mutation == Some(Mutation::ClaimsReady);
        self.step_node(at, Input::Reserved(if claims { Ok(()) } else { Err("no route".to_owned()) }));
    }

    /// Activates this file for the ring.
    pub(crate) fn activate_ring_config(&mut self, at: usize, config: &Arc<Config>, keeps_reservation: bool) {
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let verdict = every_member_is_ready(at, daemon, config);
        daemon.ring_settings.config = Arc::clone(config);
        if !keeps_reservation {
            (daemon.ring_settings.question, daemon.ring_settings.ready) = (0, None);
        }
        self.record_violation(verdict);
    }
}

/// Checks that this node confirmed a change of the ring's configuration within a view. Nodes that join later apply the
/// active file without this, and so do nodes that get an introduction.
fn every_member_is_ready(at: usize, daemon: &Daemon, config: &Arc<Config>) -> Verdict {
    let version = daemon.node.generation();
    let inside = version.index > 0 && daemon.view.as_ref().is_some_and(|view| view.ring.number == version.term.view);
    let is_introduced = *config != daemon.node.cib().config;
    if !inside
        || is_introduced
        || config.has_same_ring(&daemon.ring_settings.config)
        || daemon.ring_settings.ready.as_ref() == Some(config)
    {
        return Ok(());
    }
    let text = format!("{} must apply version {version} without having confirmed it", MACHINES[at]);
    Err(Violation::new("every_member_is_ready", text))
}
