//! Tests with authenticated peers that send invalid frames.

use super::*;
use membership::frame::*;
use membership::{Incarnation, RingId};
use std::time::Duration;

/// Returns a number that is often wrong, in different ways.
fn number(rng: &mut fastrand::Rng, near: u64) -> u64 {
    match rng.u8(..8) {
        0 => 0,
        1 => u64::MAX,
        2 => u64::MAX - rng.u64(..3),
        3 => 1 << rng.u32(..64),
        4 => rng.u64(..),
        _ => near.saturating_add(rng.u64(..5)).saturating_sub(2),
    }
}

fn rank(rng: &mut fastrand::Rng) -> u16 {
    if rng.u8(..4) == 0 { rng.u16(..) } else { rng.u16(..4) }
}

/// Returns a frame of a random kind that is close enough to a valid one to pass the first checks.
fn nonsense(world: &World, rng: &mut fastrand::Rng) -> Frame {
    let ring = world.view(N2).map_or(1, |v| v.ring.number);
    let incarnations: Vec<_> = (0..3).map(|i| world.hosts[i].incarnation).collect();
    let incarnation = |rng: &mut fastrand::Rng| {
        if rng.u8(..4) == 0 { Incarnation(rng.u64(..)) } else { incarnations[rng.usize(..3)] }
    };
    let name = |rng: &mut fastrand::Rng| node(rng.usize(..5));
    let names =
        |rng: &mut fastrand::Rng| EncodedNames::from_nodes(&(0..rng.usize(..6)).map(|_| name(rng)).collect::<Vec<_>>());
    match rng.u8(..8) {
        0 => {
            let standings =
                [CandidateStatus::Alive, CandidateStatus::Alive, CandidateStatus::Silent, CandidateStatus::Gone];
            let candidates = (0..rng.usize(..6)).map(|_| Candidate {
                node: name(rng),
                incarnation: incarnation(rng),
                standing: standings[rng.usize(..4)],
            });
            let candidates = candidates.collect();
            let (serial, number) = (number(rng, 50), number(rng, ring));
            Frame::Join(Join {
                incarnation: incarnations[0],
                serial,
                number,
                fresh: rng.bool(),
                asks: rng.bool(),
                candidates,
                hears: names(rng),
                pace_ms: rng.u32(..),
            })
        }
        1 => {
            let members = (0..rng.usize(..5)).map(|i| {
                let past = rng.bool().then(|| RingId { number: number(rng, ring), representative: name(rng) });
                CommitMember { node: node(i), incarnation: incarnation(rng), past }
            });
            let members = members.collect();
            Frame::Commit(Commit { ring: number(rng, ring + 1), hop: rank(rng), members })
        }
        2 => Frame::Token(Token {
            ring,
            number: number(rng, 500),
            seq: number(rng, 10),
            aru: number(rng, 10),
            setter: rng.bool().then(|| rank(rng)),
            sent: rng.u32(..),
            idle: rng.u8(..),
            requests: (0..rng.usize(..100)).map(|_| SeqRange { start: number(rng, 10), len: rank(rng) }).collect(),
        }),
        3 => {
            let part = [ChunkPart::Whole, ChunkPart::First { total: rng.u32(..) }, ChunkPart::Middle, ChunkPart::Last]
                [rng.usize(..4)];
            let chunks = vec![Chunk { part, len: 3 }];
            let head = DataHeader { ring, seq: number(rng, 10), sender: rank(rng), chunks };
            Frame::Data(Data { head, payload: Bytes::from_static(b"bad") })
        }
        4 => Frame::Beat(Heartbeat {
            incarnation: incarnations[0],
            serial: number(rng, 50),
            number: number(rng, ring),
            token: number(rng, 500),
            members: names(rng),
            hears: names(rng),
            pace_ms: rng.u32(..),
        }),
        5 => Frame::Wanted(TokenRequest { ring }),
        6 => Frame::Leave(Leave { incarnation: incarnation(rng) }),
        _ => {
            let (aru, high) = (number(rng, 5), number(rng, 10));
            let bits = vec![rng.u8(..); rng.usize(..4)];
            Frame::Have(PacketReport {
                ring: ring + rng.u64(..2),
                aru,
                high,
                delivered: number(rng, 5),
                estranged: rng.bool(),
                asks: rng.bool(),
                bits,
            })
        }
    }
}

/// The rules are not checked, because a lying member can break them. But no node may panic or request its next step at
/// once.
#[test]
fn a_lying_member_makes_nobody_panic() -> Verdict {
    for seed in 0..60 {
        let mut world =
            World::formed(&RingWorldOptions { token: Duration::from_millis(300), ..RingWorldOptions::new(3) }, seed)?;
        world.has_false_frames = true;
        let mut rng = fastrand::Rng::with_seed(seed);
        for _ in 0..400 {
            let frame = nonsense(&world, &mut rng);
            let bytes = frame.encode();
            for to in [N2, N3] {
                world.receive(to, N1, bytes.clone())?;
            }
            world.run(rng.u64(..10) * MS)?;
        }
    }
    Ok(())
}

#[test]
fn invalid_frames_are_counted_and_reported_once() -> Verdict {
    let mut world = World::of_three(1)?;
    let good = Frame::Wanted(TokenRequest { ring: 1 }).encode();
    let mut rng = fastrand::Rng::with_seed(1);
    for _ in 0..5000 {
        let mut bytes: Vec<u8> = if rng.bool() { good.to_vec() } else { vec![0; rng.usize(..200)] };
        rng.fill(&mut bytes);
        world.receive(N1, N2, bytes.into())?;
    }
    world.receive(N1, 8, good.clone())?;
    assert_eq!(world.ring(N1).status().bad_frames, 5001);
    let notices = world.notices.iter().filter(|(_, n)| matches!(n, Notice::BadFrame { .. })).count();
    assert_eq!(notices, 1, "there must be one notice, not one per frame");
    world.run(TOKEN * 5)?;
    assert!(world.is_one_view());
    assert_eq!(world.checks.views, 3, "invalid frames have changed the view");
    Ok(())
}
