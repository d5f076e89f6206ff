//! Tests of single situations.

use super::*;
use crate::world::NAME_SUFFIX;
use membership::MAX_MESSAGE;
use membership::frame::{Chunk, ChunkPart, Data, DataHeader, Frame};

#[test]
fn three_nodes_form_one_view_in_a_few_round_trips() -> Verdict {
    let mut world = World::stopped(&RingWorldOptions::new(3), 1);
    world.start_all()?;
    let took = world.until_view(&[N1, N2, N3], 3000 * MS)?;
    assert!(took < 20 * MS, "took {took} us");
    assert_eq!(world.checks.views, 3, "there must be no other view before it");
    Ok(())
}

#[test]
fn a_node_alone_tries_for_the_token_timeout() -> Verdict {
    let mut world = World::stopped(&RingWorldOptions::new(3), 1);
    world.start(N2)?;
    let took = world.until_view(&[N2], 3000 * MS)?;
    assert!((TOKEN..TOKEN + 50 * MS).contains(&took), "took {took} us");
    world.multicast(N2, 100)?;
    assert!(all_delivered(&world), "a view of one needs no network");
    // The others start later. Each must join at once.
    world.start(N3)?;
    assert!(world.until_view(&[N2, N3], 3000 * MS)? < 60 * MS);
    world.start(N1)?;
    assert!(world.until_view(&[N1, N2, N3], 3000 * MS)? < 60 * MS);
    Ok(())
}

#[test]
fn a_crash_costs_the_token_timeout_and_little_more() -> Verdict {
    for victim in 0..3 {
        for seed in 0..10 {
            let mut world = World::of_three(seed)?;
            world.run((seed * 37 + 1000) * MS)?;
            world.crash(victim, false);
            let rest: Vec<_> = (0..3).filter(|i| *i != victim).collect();
            let took = world.until_view(&rest, 5000 * MS)?;
            assert!(took <= TOKEN + 50 * MS, "took {took} us");
            assert_eq!(world.checks.views, 3 + 2, "there must be one new view only");
        }
    }
    Ok(())
}

#[test]
fn a_silent_member_is_reported_before_it_is_lost() -> Verdict {
    let mut world = World::of_three(1)?;
    world.run(1000 * MS)?;
    world.crash(N3, false);
    world.until_view(&[N1, N2], 5000 * MS)?;
    let on_time = Notice::Quiet { peer: node(N3), silence: std::time::Duration::from_micros(TOKEN * 3 / 4) };
    for host in [N1, N2] {
        assert!(world.notices.contains(&(host, on_time.clone())), "{:?}", world.notices);
    }
    Ok(())
}

#[test]
fn a_crash_that_the_kernel_tells_costs_round_trips() -> Verdict {
    let mut world = World::of_three(1)?;
    world.crash(N1, true);
    let took = world.until_view(&[N2, N3], 5000 * MS)?;
    assert!(took <= 20 * MS, "took {took} us");
    Ok(())
}

#[test]
fn a_message_takes_a_round_trip_although_the_ring_is_idle() -> Verdict {
    let mut world = World::of_three(1)?;
    world.run(5000 * MS)?;
    for i in 0..3 {
        let before = world.checks.deliveries;
        world.multicast(i, 100)?;
        let took = world.run_until(1000 * MS, |w| w.checks.deliveries == before + 3)?.expect("delivered");
        assert!(took < 2 * MS, "took {took} us from host {i}");
        world.run(777 * MS)?;
    }
    Ok(())
}

#[test]
fn an_idle_ring_is_quiet() -> Verdict {
    let mut world = World::of_three(1)?;
    let before = world.frames;
    world.run(10_000 * MS)?;
    let per_second = (world.frames - before) / 10;
    assert!(per_second <= 120, "{per_second} frames per second");
    Ok(())
}

#[test]
fn a_quick_restart_is_another_member() -> Verdict {
    let mut world = World::of_three(1)?;
    for round in 0..3 {
        for i in 0..3 {
            let old = world.hosts[i].daemon_id();
            world.multicast(i, 100)?;
            world.crash(i, false);
            world.run(20 * MS)?;
            world.start(i)?;
            let took = world.until_view(&[N1, N2, N3], 3000 * MS)?;
            assert!(took < 60 * MS, "round {round}: host {i} was back after {took} us");
            for j in 0..3 {
                let view = world.view(j).unwrap();
                assert_ne!(view.members[&node(i)], old.1);
                assert_eq!(view.came_along.contains(&node(i)), i == j);
            }
            world.run(300 * MS)?;
        }
    }
    Ok(())
}

#[test]
fn a_pause_shorter_than_the_token_changes_nothing() -> Verdict {
    let mut world = World::of_three(1)?;
    for i in 0..3 {
        world.pause_host(i, 700 * MS);
        world.run(100 * MS)?;
        world.multicast((i + 1) % 3, 100)?;
        world.run(2000 * MS)?;
        assert!(all_delivered(&world));
    }
    assert_eq!(world.checks.views, 3, "there must be no other view than the first");
    let paused = world.notices.iter().filter(|(_, n)| matches!(n, Notice::Paused { .. })).count();
    assert_eq!(paused, 3);
    Ok(())
}

#[test]
fn a_pause_longer_than_the_token_excludes_the_node() -> Verdict {
    let mut world = World::of_three(1)?;
    world.pause_host(N1, 3000 * MS);
    let took = world.until_view(&[N2, N3], 2000 * MS)?;
    assert!(took <= TOKEN + 50 * MS, "took {took} us");
    world.multicast(N2, 100)?;
    world.end_pauses()?;
    world.multicast(N1, 100)?;
    world.until_view(&[N1, N2, N3], 200 * MS)?;
    world.run(100 * MS)?;
    assert!(all_delivered(&world));
    let blamed = world.notices.iter().any(|(n, notice)| *n == N1 && matches!(notice, Notice::TokenLost { .. }));
    assert!(!blamed, "the paused node reported a lost token");
    assert_eq!(world.view(N1).unwrap().came_along, [node(N1)].into());
    Ok(())
}

#[test]
fn a_one_way_cut_ends_in_a_stable_view() -> Verdict {
    for (from, to) in [(N1, N2), (N2, N1), (N1, N3), (N3, N1), (N2, N3), (N3, N2)] {
        let mut world = World::of_three(7)?;
        world.run(500 * MS)?;
        world.network.set_open(from, to, false);
        world.run(TOKEN * 3)?;
        let views = world.checks.views;
        world.run(TOKEN * 10)?;
        assert_eq!(world.checks.views, views, "the view keeps changing, {from} to {to} cut");
        let both = (0..3).filter(|at| world.view(*at).unwrap().members.len() == 2).count();
        assert_eq!(both, 2, "two of the three must share a view");
        world.network.restore_all();
        world.until_view(&[N1, N2, N3], TOKEN * 5)?;
    }
    Ok(())
}

#[test]
fn members_that_do_not_all_hear_each_other_settle() -> Verdict {
    // n1 and n4 do not receive from each other. n2 and n3 receive from both.
    for seed in 0..20 {
        let mut world = World::formed(&RingWorldOptions::new(4), seed)?;
        world.run(seed * 31 * MS)?;
        world.network.set_open(N1, N4, false);
        world.network.set_open(N4, N1, false);
        world.run(TOKEN * 4)?;
        let views = world.checks.views;
        world.run(TOKEN * 10)?;
        assert_eq!(world.checks.views, views, "seed {seed}: the view keeps changing");
        assert!(world.is_view_of(&[N1, N2, N3]), "seed {seed}: the largest possible set must form a view");
        world.network.restore_all();
        world.until_view(&[N1, N2, N3, N4], TOKEN * 5)?;
    }
    Ok(())
}

#[test]
fn a_leave_is_waited_for_by_nobody() -> Verdict {
    for i in 0..3 {
        let mut world = World::of_three(1)?;
        world.multicast(i, 100)?;
        world.run(50 * MS)?;
        world.leave(i)?;
        let rest: Vec<_> = (0..3).filter(|j| *j != i).collect();
        let took = world.until_view(&rest, 3000 * MS)?;
        assert!(took < 20 * MS, "took {took} us");
        let notices = world.notices.iter().filter(|(_, n)| *n == Notice::PeerLeft { peer: node(i) }).count();
        assert_eq!(notices, 2);
        let gone = |notice: &Notice| matches!(notice, Notice::Gathering { reason } if reason.contains("lost contact"));
        assert!(!world.notices.iter().any(|(_, notice)| gone(notice)), "a node that left was also reported as lost");
    }
    Ok(())
}

#[test]
fn the_unsent_goes_out_in_the_next_view() -> Verdict {
    let mut world = World::of_three(3)?;
    // These messages are fragmented, and are not sent completely when the view ends.
    for i in [N1, N2] {
        (0..20).try_for_each(|_| world.multicast(i, 100_000))?;
    }
    world.run(2 * MS)?;
    assert!(!all_delivered(&world), "all messages were sent before the crash");
    world.crash(N3, true);
    world.until_view(&[N1, N2], 3000 * MS)?;
    world.run(500 * MS)?;
    assert!(all_delivered(&world));
    Ok(())
}

#[test]
fn the_longest_message_is_one_message() -> Verdict {
    let mut world = World::of_three(1)?;
    world.network.quality = NetworkQuality { loss: 0.01, ..WITHOUT_FAULTS };
    world.multicast(N2, MAX_MESSAGE)?;
    world.multicast(N2, 30)?;
    let took = world.run_until(10_000 * MS, |w| w.checks.deliveries == 6)?.expect("delivered");
    assert!(took < 5000 * MS, "took {took} us");
    assert_eq!(world.checks.views, 3);
    Ok(())
}

#[test]
fn the_window_limits_the_packets_after_the_token() -> Verdict {
    for window in [0, 5, 64, 128] {
        let mut world = World::formed(&RingWorldOptions { accelerated_window: window, ..RingWorldOptions::new(3) }, 1)?;
        world.detail = Detail::Frames;
        let gaps = |world: &World| (0..3).map(|at| world.ring(at).status().gaps).sum::<u64>();
        (0..400).try_for_each(|_| world.multicast(N2, 1000))?;
        world.run(90 * MS)?;
        assert!(all_delivered(&world));
        let sent: Vec<(&str, &str)> = world.lines().filter_map(|line| line.split_once("n02 to n03: Ok(")).collect();
        let trailing = sent.chunk_by(|(time, _), (next, _)| time == next).map(|frames| {
            let rest = frames.iter().skip_while(|(_, frame)| !frame.starts_with("Token"));
            rest.filter(|(_, frame)| frame.starts_with("Data")).count()
        });
        assert_eq!(trailing.max(), Some(usize::from(window)));
        assert_eq!(gaps(&world), 0, "a member has requested packets that were still in transit");
    }
    Ok(())
}

#[test]
fn all_get_their_share_of_the_ring() -> Verdict {
    for frame_limit in [1200, 60_000] {
        let mut world = World::formed(&RingWorldOptions { frame_limit, ..RingWorldOptions::new(3) }, 1)?;
        // The first and the last node start at once, the second when the others are sending at full rate.
        let rounds: u64 = if frame_limit == 1200 { 300 } else { 2000 };
        for at in [N1, N3] {
            (0..rounds * 3).try_for_each(|_| world.multicast(at, 8000))?;
        }
        world.run(MS)?;
        (0..rounds).try_for_each(|_| world.multicast(N2, 8000))?;
        let left = |w: &World, i: usize| w.checks.outstanding(&w.hosts[i].daemon_id());
        let before = left(&world, 0).min(left(&world, 2));
        world.run_until(10_000 * MS, |w| left(w, 1) == 0)?.expect("the second is not starved");
        let others = [0, 2].map(|i| before.saturating_sub(left(&world, i)));
        let fair = (rounds * 3 / 4)..=(rounds * 5 / 4);
        assert!(others.iter().all(|count| fair.contains(count)), "{others:?} while the second sent {rounds}");
    }
    Ok(())
}

#[test]
fn every_fifth_frame_lost_changes_no_view() -> Verdict {
    for seed in 0..5 {
        let mut world = World::of_three(seed)?;
        world.network.quality = NetworkQuality { loss: 0.2, twice: 0.02, late: 0.05, jitter: 420, ..WITHOUT_FAULTS };
        for second in 0..60 {
            for i in 0..3 {
                if second % 3 != 0 {
                    (0..10).try_for_each(|_| world.multicast(i, 500))?;
                }
            }
            world.run(1000 * MS)?;
        }
        assert_eq!(world.checks.views, 3, "seed {seed}");
        world.network.quality = WITHOUT_FAULTS;
        world.run(500 * MS)?;
        assert!(all_delivered(&world));
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn sixty_four_nodes_with_long_names_find_each_other() -> Verdict {
    let mut world = World::stopped(&RingWorldOptions { tail: NAME_SUFFIX, ..RingWorldOptions::new(64) }, 1);
    world.network.quality = NetworkQuality { loss: 0.002, ..WITHOUT_FAULTS };
    world.start_all()?;
    let took = world.run_until(TOKEN * 3, |w| w.checks.views == 64)?.expect("all nodes form one view");
    assert!(took < 300 * MS && world.is_one_view(), "took {took} us");
    world.multicast(7, 3000)?;
    world.run_until(100 * MS, |w| w.checks.deliveries == 64)?.expect("delivered");
    Ok(())
}

#[test]
fn twenty_nodes_with_long_names_survive_a_crash() -> Verdict {
    // Each lost frame may cost a timeout.
    let mut times = (1..=5).map(crash_one_of_twenty).collect::<Result<Vec<_>, _>>()?;
    times.sort_unstable();
    assert!(times[0] < TOKEN + 200 * MS && times[4] < TOKEN + 300 * MS, "took {times:?} us");
    Ok(())
}

fn crash_one_of_twenty(seed: u64) -> Result<u64, Violation> {
    let mut world = World::stopped(&RingWorldOptions { tail: NAME_SUFFIX, ..RingWorldOptions::new(20) }, seed);
    world.network.quality = NetworkQuality { loss: 0.01, ..WITHOUT_FAULTS };
    world.start_all()?;
    world.run_until(TOKEN * 3, World::is_one_view)?.expect("all nodes form one view");
    world.crash(7, false);
    let took = world.run_until(TOKEN * 3, World::is_one_view)?.expect("the remaining nodes form a view");
    world.running_hosts().into_iter().try_for_each(|node| world.multicast(node, 3000))?;
    world.run_until(1000 * MS, all_delivered)?.expect("delivered");
    Ok(took)
}

#[test]
fn a_slow_disk_delays_the_first_view_only() -> Verdict {
    let mut world = World::stopped(&RingWorldOptions::new(3), 1);
    world.disk_delay = 700 * MS..701 * MS;
    world.start_all()?;
    let took = world.until_view(&[N1, N2, N3], 3000 * MS)?;
    assert!((700 * MS..900 * MS).contains(&took), "took {took} us");
    world.run(2000 * MS)?;
    world.crash(N3, true);
    let took = world.until_view(&[N1, N2], 3000 * MS)?;
    assert!(took < 20 * MS, "took {took} us");
    Ok(())
}

#[test]
fn a_node_with_a_full_disk_disturbs_nobody_and_comes_in_when_there_is_room() -> Verdict {
    for i in 0..3 {
        let mut world = World::of_three(1)?;
        world.crash(i, true);
        let rest: Vec<_> = (0..3).filter(|j| *j != i).collect();
        world.until_view(&rest, 3000 * MS)?;
        world.run(1000 * MS)?;
        world.set_disk_full(i, true);
        world.start(i)?;
        let (views, notices) = (world.checks.views, world.notices.len());
        world.run(TOKEN * 60)?;
        assert_eq!(world.checks.views, views, "host {i} changed the view of the others");
        assert_eq!(world.notices[notices..], [], "there must be no notices");
        assert!(world.view(i).is_none(), "a node without a ring number must have no view");
        world.set_disk_full(i, false);
        let took = world.until_view(&[N1, N2, N3], TOKEN)?;
        assert!(took < 60 * MS, "took {took} us");
        assert_eq!(world.checks.views, views + 3, "there must be one new view only");
    }
    Ok(())
}

/// A peer returns with a ring number above all that n2 has reserved. The others exclude n2 once, and it stays silent.
#[test]
fn a_disk_that_stays_full_costs_its_node_the_membership_once() -> Verdict {
    let mut world = World::of_three(1)?;
    world.set_disk_full(N2, true);
    world.crash(N3, true);
    world.until_view(&[N1, N2], 3000 * MS)?;
    world.hosts[N3].floor = 100_000;
    world.start(N3)?;
    world.until_view(&[N1, N3], TOKEN * 3)?;
    let (views, notices) = (world.checks.views, world.notices.len());
    world.run(TOKEN * 60)?;
    assert_eq!(world.checks.views, views, "n2 changed the view of the others");
    assert_eq!(world.notices[notices..], [], "there must be no notices");
    world.set_disk_full(N2, false);
    let took = world.until_view(&[N1, N2, N3], TOKEN)?;
    assert!(took < 60 * MS, "took {took} us");
    assert_eq!(world.checks.views, views + 1 + 3, "there must be one view of n2 alone and one of all nodes");
    Ok(())
}

/// The disk of n3 is full, and n3 was alone when the ring numbers of the others increased. No view may change.
#[test]
fn a_single_node_with_a_full_disk_invites_no_peer() -> Verdict {
    let mut world = World::of_three(1)?;
    world.set_disk_full(N3, true);
    world.network.partition(&[0, 0, 1]);
    world.until_view(&[N1, N2], 3000 * MS)?;
    world.until_view(&[N3], 3000 * MS)?;
    world.crash(N2, true);
    world.until_view(&[N1], 3000 * MS)?;
    world.hosts[N2].floor = 100_000;
    world.start(N2)?;
    world.until_view(&[N1, N2], TOKEN * 3)?;
    let (views, notices) = (world.checks.views, world.notices.len());
    world.network.restore_all();
    world.run(TOKEN * 60)?;
    assert_eq!(world.checks.views, views, "n3 changed the view of the others");
    assert_eq!(world.notices[notices..], [], "there must be no notices");
    world.set_disk_full(N3, false);
    let took = world.until_view(&[N1, N2, N3], TOKEN)?;
    assert!(took < 60 * MS, "took {took} us");
    Ok(())
}

/// A faulty node reports an absurd ring number. The others must not store numbers that they would later refuse.
#[test]
fn an_absurd_ring_number_of_one_node_does_not_spread() -> Verdict {
    for absurd in [1 << 40, (1 << 60) - 5000, 1 << 60, u64::MAX - 5000] {
        let mut world = World::of_three(1)?;
        world.crash(N3, true);
        world.hosts[N3].floor = absurd;
        world.start(N3)?;
        world.run(TOKEN * 10)?;
        assert!(world.is_view_of(&[N1, N2]), "n3 must stay out with ring number {absurd}");
        for i in 0..3 {
            world.crash(i, true);
        }
        world.start(N1)?;
        world.start(N2)?;
        world.until_view(&[N1, N2], 3000 * MS)?;
        assert!(world.view(N1).unwrap().ring.number < 10_000, "the number of n3 has spread");
    }
    Ok(())
}

#[test]
fn what_comes_after_a_gap_that_nobody_fills_is_transitional() -> Verdict {
    // The packets of n3 have positions in the order but are lost. Those of n1 and n2 come after them.
    for seed in 0..20 {
        let mut world = World::of_three(seed)?;
        world.run(seed * 7 * MS)?;
        world.network.loses_data = Some(N3);
        (0..3).try_for_each(|_| world.multicast(N3, 900))?;
        world.run(2 * MS)?;
        (N1..=N2).try_for_each(|i| world.multicast(i, 900))?;
        world.run(2 * MS)?;
        assert!(!all_delivered(&world), "messages were delivered after a gap");
        world.crash(N3, true);
        world.until_view(&[N1, N2], 3000 * MS)?;
        assert!(all_delivered(&world), "the messages must be delivered before the new view");
        assert_eq!(world.checks.transitional, 4);
    }
    Ok(())
}

/// A late packet of a lost node reaches one of the remaining nodes while they compare their packets, or afterwards. If
/// that node accepted it, it would deliver a message that the other never gets.
#[test]
fn a_late_packet_of_a_lost_node_is_dropped_during_recovery() -> Verdict {
    let mut met = 0;
    for delay in (0..600).step_by(10) {
        let mut world = World::of_three(1)?;
        let ring = world.view(N1).unwrap().ring.number;
        let number = world.checks.record_sent(&world.hosts[N3].daemon_id());
        let message: Vec<u8> =
            [N3 as u64, world.hosts[N3].incarnation.0, number].into_iter().flat_map(u64::to_be_bytes).collect();
        let chunks = vec![Chunk { part: ChunkPart::Whole, len: u32::try_from(message.len()).unwrap() }];
        let head = DataHeader { ring, seq: 1, sender: 2, chunks };
        let late = Frame::Data(Data { head, payload: message.into() }).encode();
        world.crash(N3, true);
        let comparing = |world: &World| world.ring(N1).status().phase == "recover";
        world.run_until(100 * MS, comparing)?.expect("the two agree on a view");
        world.run(delay)?;
        met += usize::from(comparing(&world));
        world.receive(N1, N3, late)?;
        world.until_view(&[N1, N2], 3000 * MS)?;
    }
    assert!(met > 5, "only {met} packets arrived during Recover");
    Ok(())
}

#[test]
fn a_full_queue_is_reported() -> Verdict {
    let mut world = World::formed(&RingWorldOptions::new(2), 1)?;
    let big = MAX_MESSAGE;
    world.network.set_open(N1, N2, false);
    for _ in 0..4 {
        assert!(world.ring(N1).can_accept(big));
        world.multicast(N1, big)?;
    }
    assert!(!world.ring(N1).can_accept(big));
    assert!(!world.ring(N2).can_accept(big + 1), "the message is too long");
    world.step(N1, Input::Multicast(vec![0; big].into()))?;
    assert!(world.notices.iter().any(|(_, n)| matches!(n, Notice::Refused { len, .. } if *len == big)));
    Ok(())
}

#[test]
fn a_peer_called_gone_by_mistake_comes_back() -> Verdict {
    let mut world = World::of_three(1)?;
    world.step(N1, Input::LinkDown(node(N3)))?;
    world.run(50 * MS)?;
    assert!(!world.view(N1).unwrap().contains(&node(N3)));
    world.until_view(&[N1, N2, N3], TOKEN * 5)?;
    let views = world.checks.views;
    world.run(TOKEN * 5)?;
    assert_eq!(world.checks.views, views);
    Ok(())
}
