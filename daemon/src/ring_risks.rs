//! Risks that the ring thread's status shows: links that are down, and nodes that only some members reach.

use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use config::NodeId;
use membership_io::{PeerStatus, RingThreadStatus};
use std::collections::BTreeMap;

/// Returns the present risks. `before` are the risks of links at the last check. Only those that last are reported: the
/// links to a node that has just started are not all up at once.
pub fn find_risks(me: &NodeId, status: &RingThreadStatus, before: &mut Vec<Risk>) -> Vec<Risk> {
    // A daemon with a link sends no ring frames while it waits for its disk.
    let is_silent = |peer: &NodeId| status.ring.silence.get(peer).is_some_and(|it| *it > status.token);
    let bad_disk = |peer: &NodeId| status.ring.lacks_reserve.then_some(me).or(is_silent(peer).then_some(peer)).cloned();
    let links = status.view.as_ref().map(|view| link_risks(me, &status.peers, |node| view.contains(node), bad_disk));
    let links = links.unwrap_or_default();
    let lasting = links.iter().filter(|risk| before.contains(risk)).cloned().collect::<Vec<_>>();
    *before = links;
    lasting
}

/// `bad_disk` returns the node whose disk keeps a peer out, if there is one.
fn link_risks(
    me: &NodeId,
    peers: &BTreeMap<NodeId, PeerStatus>,
    is_member: impl Fn(&NodeId) -> bool,
    bad_disk: impl Fn(&NodeId) -> Option<NodeId>,
) -> Vec<Risk> {
    let mut risks = Vec::new();
    for (peer, links) in peers {
        let is_up = links.links.iter().any(|link| link.up);
        if !is_member(peer) {
            if let Some(node) = bad_disk(peer).filter(|_| is_up) {
                let text = format!(
                    "{peer} is kept out of the cluster although {me} reaches it, because {node} has not stored a new \
                     ring number. Check whether the disk of {node} is read-only, full or hangs"
                );
                risks.push(Risk::new(ProblemKind::Disk, peer, text));
            } else if is_up {
                let text = format!(
                    "{peer} is kept out of the cluster although {me} reaches it, because another member does not. \
                     Check the network between {peer} and the other nodes"
                );
                risks.push(Risk::new(ProblemKind::Link, peer, text));
            }
            continue;
        }
        let down = links.links.iter().enumerate().filter(|(_, link)| !link.up && is_up);
        risks.extend(down.map(|(at, _)| {
            let (one, other) = if me < peer { (me, peer) } else { (peer, me) };
            let name = format!("link {} between {one} and {other}", at + 1);
            let text = format!("{name} is down: the loss of the other one separates them");
            Risk::new(ProblemKind::Link, Topic::label(name), text).with_remedy("See", "paceline link status")
        }));
    }
    risks
}

#[cfg(test)]
mod tests {
    use super::*;
    use membership_io::LinkStatus;

    #[test]
    fn a_broken_link_and_a_node_that_only_this_one_reaches_are_risks() {
        let node = |name: &str| NodeId::new(name).expect("a valid name");
        let link = |up: bool| LinkStatus { up, used: up, ..LinkStatus::default() };
        let peer = |links: &[bool]| PeerStatus {
            version: None,
            link: None,
            incarnation: None,
            round_trip: None,
            silence: None,
            links: links.iter().map(|up| link(*up)).collect(),
        };
        let found = |own: &str, name: &str, links: &[bool], is_member: bool| {
            let peers = [(node(name), peer(links))].into();
            link_risks(&node(own), &peers, |_| is_member, |_| None)
                .into_iter()
                .map(|risk| risk.subject.to_string())
                .collect::<Vec<_>>()
        };
        assert_eq!(found("alpha", "beta", &[true, true], true), [""; 0]);
        assert_eq!(found("alpha", "beta", &[true, false], true), ["link 2 between alpha and beta"]);
        assert_eq!(found("beta", "alpha", &[true, false], true), ["link 2 between alpha and beta"], "the same risk");
        assert_eq!(found("alpha", "beta", &[true, true], false), ["beta"]);
        assert_eq!(found("alpha", "beta", &[false, false], false), [""; 0], "it is off");
        let peers = [(node("beta"), peer(&[true]))].into();
        let [risk] = &link_risks(&node("alpha"), &peers, |_| false, |it| Some(it.clone()))[..] else { panic!() };
        assert!(risk.kind == ProblemKind::Disk && risk.text.contains("the disk of beta"), "{risk:?}");
    }
}
