//! Tests of a node that was paused past the token timeout. When it returns, it must not split the other members.

use super::*;
use membership::frame::{Candidate, CandidateStatus, EncodedNames, Frame, Join};

/// Returns a world in which n1 is paused and the other two have formed a view without it.
fn form_without_n1() -> Result<World, Violation> {
    let mut world = World::of_three(1)?;
    world.run(300 * MS)?;
    world.pause_host(N1, 2500 * MS);
    world.until_view(&[N2, N3], 2000 * MS)?;
    Ok(world)
}

#[test]
fn a_paused_node_reads_its_socket_before_it_sends() -> Verdict {
    let mut world = form_without_n1()?;
    world.detail = Detail::Frames;
    let before = world.lines().count();
    world.end_pauses()?;
    world.run(5 * MS)?;
    // The sockets of n1 contain frames that exclude it. It would withdraw an invitation sent before reading them at
    // once, and its peers might act on different Joins.
    let invites = |line: &&str| line.contains("n01 to ") && line.contains("Join(");
    let early: Vec<&str> = world.lines().skip(before).filter(invites).collect();
    assert!(early.is_empty(), "n1 has sent a Join before it read its sockets: {early:#?}");
    world.run_until(3000 * MS, World::is_one_view)?.expect("all nodes form one view");
    let apart =
        |line: &&str| (line.contains("n02 installs") || line.contains("n03 installs")) && !line.contains("n02 n03;");
    assert_eq!(world.lines().skip(before).find(apart), None, "n2 and n3 were split");
    Ok(())
}

/// Returns a Join of n1 that proposes n1 and n3, and has `second` as the status of n2. n1 receives from both peers.
fn proposal(world: &World, serial: u64, second: CandidateStatus) -> Bytes {
    let standings = [(N1, CandidateStatus::Alive), (N2, second), (N3, CandidateStatus::Alive)];
    let candidate = |(index, standing): (usize, CandidateStatus)| {
        let (node, incarnation) = world.hosts[index].daemon_id();
        Candidate { node, incarnation, standing }
    };
    let join = Join {
        incarnation: world.hosts[N1].incarnation,
        serial,
        number: 1,
        fresh: false,
        asks: false,
        candidates: standings.map(candidate).to_vec(),
        hears: EncodedNames::from_nodes(&[node(N2), node(N3)]),
        pace_ms: 1000,
    };
    Frame::Join(join).encode()
}

#[test]
fn a_view_ignores_a_join_that_excludes_a_member() -> Verdict {
    // The first node that gets the Join reports that it receives from n1. Then only the Join prevents a merge.
    for order in [[N3, N2], [N2, N3]] {
        let mut world = form_without_n1()?;
        let views = world.checks.views;
        let bytes = proposal(&world, 1_000_000, CandidateStatus::Silent);
        for index in order {
            world.receive(index, N1, bytes.clone())?;
            world.run(150 * MS)?;
            assert_eq!(world.ring(index).status().phase, "operate", "host {index}");
        }
        world.run(300 * MS)?;
        assert_eq!(world.checks.views, views, "the view of n2 and n3 has changed");
    }
    Ok(())
}

#[test]
fn a_join_from_outside_does_not_split_the_members() -> Verdict {
    let mut world = form_without_n1()?;
    // n1 requests to join until both others know that they both receive from it. Then it excludes one of them.
    for (serial, second) in
        [(1_000_000, CandidateStatus::Alive), (1_000_001, CandidateStatus::Alive), (1_000_002, CandidateStatus::Gone)]
    {
        if second == CandidateStatus::Gone {
            assert_eq!(world.ring(N3).status().phase, "gather", "n3 must start to form a view with n1");
        }
        let bytes = proposal(&world, serial, second);
        for index in [N2, N3] {
            world.receive(index, N1, bytes.clone())?;
        }
        world.run(150 * MS)?;
    }
    world.run(100 * MS)?;
    let rest = [N2, N3];
    assert!(world.is_view_of(&rest), "n2 and n3 must be in one view");
    Ok(())
}

#[test]
fn an_excluded_node_does_not_report_its_peer_as_lost() -> Verdict {
    let mut world = World::of_three(1)?;
    world.run(300 * MS)?;
    world.detail = Detail::Frames;
    let before = world.lines().count();
    let bytes = proposal(&world, 1_000_000, CandidateStatus::Silent);
    world.receive(N2, N1, bytes)?;
    world.run(20 * MS)?;
    let proposes = |line: &&str| line.contains("n02 to n03") && line.contains("Join(");
    let line = world.lines().skip(before).find(proposes).expect("n2 sends its proposal");
    assert!(line.contains("Unwilling") && !line.contains("Silent"), "n3 would exclude n1 without a reason: {line}");
    Ok(())
}
