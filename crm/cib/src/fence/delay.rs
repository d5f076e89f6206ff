//! Fencing delay for clusters of two nodes. When the nodes lose contact, both may fence the other one
//! (`two-node`). The node with the less important services waits, so that it is fenced before it can fence the other
//! one.

use crate::{Activity, Cluster, Fencing, NodeState};
use config::{NodeId, ResourceId};
use std::cmp::Reverse;
use std::time::Duration;

/// Assumed response time of a fence device that has not replied to a check yet.
const ASSUMED_RESPONSE_TIME: Duration = Duration::from_secs(3);

impl Cluster<'_> {
    /// Returns the importance of nodes: the sum of the priorities of their instances, and then their number. A promoted
    /// instance has one point more.
    pub fn work_of<'n>(self, nodes: impl IntoIterator<Item = &'n NodeId>) -> (i64, usize) {
        let histories = nodes.into_iter().filter_map(|node| self.nodes.get(node)).flat_map(|status| &status.resources);
        let running = histories.filter(|(_, history)| history.activity() != Activity::Inactive);
        let priorities: Vec<i64> =
            running.map(|(id, history)| self.priority(id) + i64::from(history.is_promoted())).collect();
        (priorities.iter().sum(), priorities.len())
    }

    /// Returns the priority of the resource, or of the nearest enclosing resource that has one.
    fn priority(self, resource: &ResourceId) -> i64 {
        let configured = self
            .definitions
            .possible_values(&self.definitions.enclosing_chain(resource.base_name()), |meta| meta.priority);
        configured.into_iter().flatten().next().map_or(0, |priority| i64::from(priority.value()))
    }
}

impl Fencing<'_> {
    /// Returns the delay before `target` is fenced. It is zero unless the two nodes lost contact, both may fence
    /// (`two-node`), and `target` is more important.
    pub(crate) fn fencing_delay(self, target: &NodeId) -> Duration {
        let is_lost = matches!(self.cluster.nodes.get(target).map(|it| it.state), Some(NodeState::Lost { .. }));
        let others: Vec<&NodeId> =
            self.cluster.config.ring_nodes().map(|node| &node.name).filter(|node| *node != target).collect();
        let [own] = others[..] else { return Duration::ZERO };
        let rank = |node| (self.cluster.work_of([node]), Reverse(node));
        if !is_lost || !self.cluster.config.quorum.two_node || rank(own) > rank(target) {
            return Duration::ZERO;
        }
        let set = self.cluster.config.properties.priority_fencing_delay;
        if !set.is_zero() {
            return set;
        }
        // The other node may notice the loss half a token timeout later. Then its fence device needs time to respond.
        let checks = self.status.answers.iter().map(|answer| &answer.check);
        let of_other = checks.filter(|check| check.target == *own && check.by == *target && check.result.is_ok());
        let answer = of_other.map(|check| check.elapsed).max();
        self.cluster.config.cluster.token / 2 + answer.map_or(ASSUMED_RESPONSE_TIME, |answer| answer * 2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Cib;
    use crate::tests::{QUORATE, cib_of, start};
    use membership::Incarnation;

    #[test]
    fn the_node_with_the_more_important_services_goes_first() {
        let file = |quorum: &str| {
            "cluster = { name = \"test\", token = \"1s\" }\nnodes.alpha.addresses = [\"10.0.0.1\"]\n\
             nodes.beta.addresses = [\"10.0.0.2\"]\nfencing.pdu = { agent = \"fence_pdu\", nodes = [\"alpha\", \"beta\"] }\n\
             resources.web = { start = \"up\", stop = \"down\", check = \"check\", priority = 5 }\n"
                .to_owned()
                + quorum
        };
        let [alpha, beta] = ["alpha", "beta"].map(|name| NodeId::new(name).unwrap());
        let lose = |cib: &mut Cib, node: &NodeId, incarnation: u64| {
            cib.status.nodes.get_mut(node).unwrap().state = NodeState::Lost { incarnation: Incarnation(incarnation) };
        };
        let mut cib = cib_of(file("quorum.two-node = true\n"));
        cib.record_order(resource_agents::OrderId(1), &start("beta"), None, QUORATE).unwrap();
        assert_eq!(cib.fencing().fencing_delay(&beta), Duration::ZERO, "it is online and fenced for another reason");
        lose(&mut cib, &alpha, 1);
        lose(&mut cib, &beta, 2);
        assert_eq!(cib.fencing().fencing_delay(&alpha), Duration::ZERO, "beta has the web server");
        assert_eq!(cib.fencing().fencing_delay(&beta), Duration::from_millis(3500), "its device has not answered yet");
        let (target, by, device) = (alpha.clone(), beta.clone(), config::DeviceId::new("pdu").unwrap());
        let check = fencing::DeviceCheck {
            target,
            device,
            by,
            result: Ok(()),
            elapsed: Duration::from_millis(100),
            is_attempt: false,
        };
        cib.status.fencing.answers.push(api::DeviceAnswer { check, wall_ms: 0 });
        assert_eq!(cib.fencing().fencing_delay(&beta), Duration::from_millis(700));
        let mut alone = cib_of(file("quorum.auto-tie-breaker = \"lowest\"\n"));
        lose(&mut alone, &beta, 2);
        assert_eq!(alone.fencing().fencing_delay(&beta), Duration::ZERO, "only one of them has quorum");
    }
}
