//! Values for the tests of several modules.

use cib::{Cib, Durable, NodeStatus};
use config::{AgentRef, NodeId, OperationName, ResourceId};
use membership::Incarnation;
use resource_agents::{Operation, Outcome};
use std::collections::BTreeMap;
use std::time::Duration;

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

pub(crate) fn web() -> ResourceId {
    ResourceId::new("web").unwrap()
}

pub(crate) fn start(place: &str) -> Operation {
    Operation {
        resource: web(),
        agent: AgentRef::Command(config::CommandLines::default()),
        name: OperationName::Start,
        interval: None,
        timeout: Duration::from_secs(20),
        params: BTreeMap::new(),
        node: node(place),
        expect: Outcome::Ok,
        is_recovery: false,
        last_seen: Default::default(),
        stop_policy: Default::default(),
        tolerated_failures: None,
        check: None,
        extra_run: None,
        meta: BTreeMap::new(),
    }
}

/// Returns a CIB with alpha in incarnation 1, beta in incarnation 2, and one service.
pub(crate) fn cib() -> Cib {
    let text = "[cluster]\nname = \"test\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[nodes.beta]\n\
                addresses = [\"10.0.0.2\"]\n[fencing.pdu]\nagent = \"fence_pdu\"\nnodes = \"all\"\n\
                [resources.web]\nagent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"\n";
    let mut cib = Cib::new(Durable::first(text.to_owned())).unwrap();
    let members = BTreeMap::from([(node("alpha"), Incarnation(1)), (node("beta"), Incarnation(2))]);
    cib.begin_view(&members, &members.keys().map(|name| (name.clone(), NodeStatus::default())).collect());
    cib.status.joining.clear();
    cib
}
