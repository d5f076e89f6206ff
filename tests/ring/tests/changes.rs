//! Tests of options that change while rings run: at different times, and while nodes are offline.

use super::*;
use std::time::Duration;

const ALL: [usize; 3] = [N1, N2, N3];

#[test]
fn a_new_token_timeout_costs_no_view_and_rules_at_once() -> Verdict {
    for (old, new) in [(1000, 300), (300, 1000), (300, 10_000), (10_000, 300)] {
        for seed in 0..10 {
            let mut world = World::formed(
                &RingWorldOptions { token: Duration::from_millis(old), ..RingWorldOptions::new(3) },
                seed,
            )?;
            world.network.quality.loss = 0.02;
            world.run((seed * 37 + 1000) * MS)?;
            let views = world.checks.views;
            for at in ALL {
                world.configure(at, &ALL, new * MS);
                world.run(seed * 40 * MS)?;
            }
            world.run(old.max(new) * 2 * MS)?;
            assert_eq!(world.checks.views, views, "{old} to {new}, seed {seed}: unexpected new view");
            world.network.quality.loss = 0.0;
            world.crash(N2, false);
            let rest = [N1, N3];
            let limit = (new * 115 / 100 + 100) * MS;
            world.until_view(&rest, limit)?;
        }
    }
    Ok(())
}

#[test]
fn a_node_with_an_older_token_timeout_joins() -> Verdict {
    for (now, older) in [(300, 5000), (5000, 300)] {
        let mut world = World::of_three(7)?;
        world.leave(N3)?;
        let rest = [N1, N2];
        world.until_view(&rest, 1000 * MS)?;
        for index in [N1, N2] {
            world.configure(index, &ALL, now * MS);
        }
        world.configure(N3, &ALL, older * MS);
        world.run(1000 * MS)?;
        world.start(N3)?;
        world.until_view(&ALL, 600 * MS)?;
        let views = world.checks.views;
        world.run(20_000 * MS)?;
        assert_eq!(world.checks.views, views, "{older} next to {now}: unexpected new view");
        world.configure(N3, &ALL, now * MS);
        world.run(1000 * MS)?;
        assert_eq!(world.checks.views, views, "{older} to {now}: unexpected new view");
    }
    Ok(())
}

#[test]
fn a_node_is_added_without_a_view_before_it_comes() -> Verdict {
    let mut world = World::stopped(&RingWorldOptions::new(4), 3);
    let three = [N1, N2, N3];
    for at in three {
        world.configure(at, &three, 1000 * MS);
        world.start(at)?;
    }
    world.until_view(&three, 500 * MS)?;
    let views = world.checks.views;
    world.start(N4)?;
    world.run(5000 * MS)?;
    assert!(world.is_view_of(&three), "the node joined before it was configured");
    assert_eq!(world.checks.views, views + 1, "the new node's own view must be the only new one");
    let four = [N1, N2, N3, N4];
    for at in three {
        world.configure(at, &four, 1000 * MS);
        world.run(30 * MS)?;
    }
    world.until_view(&four, 1000 * MS)?;
    Ok(())
}

#[test]
fn only_the_removal_of_a_member_changes_the_view() -> Verdict {
    let mut world = World::formed(&RingWorldOptions::new(4), 3)?;
    world.leave(N4)?;
    let three = [N1, N2, N3];
    world.until_view(&three, 500 * MS)?;
    let views = world.checks.views;
    for at in three {
        world.configure(at, &three, 1000 * MS);
    }
    world.start(N4)?;
    world.run(5000 * MS)?;
    assert!(world.is_view_of(&three) && world.checks.views == views + 1, "the removed node must stay alone");
    let two = [N1, N2];
    for at in two {
        world.configure(at, &two, 1000 * MS);
    }
    world.until_view(&two, 1000 * MS)?;
    Ok(())
}
