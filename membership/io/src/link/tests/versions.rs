//! Links between two releases: they use the highest common version, or both log why there is none.

use super::*;

fn bed(alpha: (u8, u8), beta: (u8, u8)) -> TestCluster {
    let mut bed = TestCluster::new(&["alpha", "beta"]);
    let of = |(oldest, newest)| Versions { oldest, newest };
    bed.versions = [(node("alpha"), of(alpha)), (node("beta"), of(beta))].into();
    bed
}

#[test]
fn two_releases_speak_the_highest_version_that_both_know() {
    for (alpha, beta) in [((3, 3), (3, 9)), ((3, 9), (2, 3)), ((3, 3), (3, 3))] {
        let bed = bed(alpha, beta);
        let (mut a, mut b) = (bed.valid_node("alpha", 1), bed.valid_node("beta", 1));
        run(&mut [&mut a, &mut b], "links", both_up);
        let now = now();
        assert_eq!(a.links.peer_statuses(now)[&node("beta")].version, Some(3));
        assert_eq!(b.links.peer_statuses(now)[&node("alpha")].version, Some(3));
    }
}

#[test]
fn releases_that_have_no_version_in_common_are_apart_and_both_logs_name_both() {
    // Alpha dials, first as the older release and then as the newer one.
    for (alpha, beta) in [((3, 3), (4, 9)), ((4, 9), (3, 3))] {
        let bed = bed(alpha, beta);
        let (mut a, mut b) = (bed.valid_node("alpha", 1), bed.valid_node("beta", 1));
        let has_logged = |node: &Node| {
            node.seen.iter().any(|arrival| {
                let (Arrival::Event(LinkEvent::Refused { reason, .. })
                | Arrival::Event(LinkEvent::RefusedByPeer { reason, .. })) = arrival
                else {
                    return false;
                };
                reason.contains("version 3")
                    && reason.contains("versions 4 to 9")
                    && reason.contains(
                        "upgrade the \
                 older one",
                    )
            })
        };
        run(&mut [&mut a, &mut b], "both nodes log the reason", |nodes| nodes.iter().all(|node| has_logged(node)));
        assert!(!a.has_link("beta") && !b.has_link("alpha"), "nodes without a common version must not have a link");
    }
}
