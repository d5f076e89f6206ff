//! Network failures: a second link replaces a failed one, and a one-way failure leads to one stable view.

use crate::member::wall_clock_nanos;
use crate::members::{OutputLine, RingMembers};
use crate::scenarios::{ScenarioOptions, to_ms};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Returns the time limit for a stable view after a one-way failure.
fn bound(token: Duration) -> Duration {
    5 * token + Duration::from_millis(500)
}

/// Returns the newest view of each member.
fn newest_views(printed: &[OutputLine]) -> BTreeMap<&str, (u64, Vec<&str>)> {
    let mut sorted: Vec<&OutputLine> = printed.iter().collect();
    sorted.sort_by_key(|line| line.at);
    sorted.into_iter().filter_map(|line| Some((line.node.as_str(), line.view()?))).collect()
}

/// Blocks one direction between two nodes: one of the two must be excluded, and the others must keep one stable view.
/// When the direction works again, all nodes must form one view.
pub fn one_way_failure(setting: &ScenarioOptions) -> Result<String, String> {
    let mut cluster = RingMembers::with_common_view(setting.nodes, 1, setting.token)?;
    let names = cluster.names.clone();
    let mut report = String::new();
    let pairs = [(names[0], names[1]), (names[names.len() - 1], names[0])];
    for (from, to) in pairs {
        let cut = wall_clock_nanos();
        cluster.network.set_blocked(from, to, 0, true)?;
        cluster.collect_until(Instant::now() + bound(setting.token));
        let settled = wall_clock_nanos();
        // Long enough for any attempt to merge the views.
        cluster.collect_until(Instant::now() + 6 * setting.token);
        let restless = cluster.views_since(settled).len();
        let views = cluster.views_since(cut);
        let last = views.iter().map(|line| line.at).max().unwrap_or(cut);
        if restless > 0 {
            return Err(format!(
                "{restless} views after the limit, with {from} -> {to} blocked:\n{}",
                cluster.tail(60)
            ));
        }
        let (large, count) = (names.len() - 1, views.len());
        let together = newest_views(&cluster.printed).values().filter(|(_, members)| members.len() == large).count();
        if together != large {
            return Err(format!("no view of {large} after {from} -> {to} was blocked:\n{}", cluster.tail(60)));
        }
        report += &format!(
            "  {from} -> {to} blocked: one view of {large} after {:.0} ms, {count} views in all\n",
            to_ms(last - cut)
        );
        let healed = wall_clock_nanos();
        cluster.network.set_blocked(from, to, 0, false)?;
        let whole = cluster.wait_for_view(&names, healed)?;
        report += &format!("  healed: one view of all after {:.0} ms\n", to_ms(whole - healed));
    }
    Ok(format!("{} nodes, token {:?}:\n{report}", setting.nodes, setting.token))
}

/// Gives all nodes two links, then repeatedly fails one link of a node or one direction of it: the view must not
/// change. A node may be lost only when both links have failed.
pub fn redundant_links(setting: &ScenarioOptions) -> Result<String, String> {
    let mut cluster = RingMembers::with_common_view(setting.nodes, 2, setting.token)?;
    let names = cluster.names.clone();
    let (first, last) = (names[0], names[names.len() - 1]);
    // Wait until the second links are up too.
    cluster.collect_until(Instant::now() + setting.token);
    let since = wall_clock_nanos();
    let mut disturbances = 0;
    for name in &names {
        for link in [0, 1] {
            cluster.network.set_cable(name, link, false)?;
            cluster.collect_until(Instant::now() + 2 * setting.token);
            cluster.network.set_cable(name, link, true)?;
            cluster.network.wait_until_forwarding()?;
            cluster.collect_until(Instant::now() + 3 * setting.token);
            disturbances += 1;
        }
    }
    for (from, to) in [(first, last), (last, first)] {
        cluster.network.set_blocked(from, to, 0, true)?;
        cluster.collect_until(Instant::now() + 3 * setting.token);
        cluster.network.set_blocked(from, to, 0, false)?;
        cluster.collect_until(Instant::now() + 3 * setting.token);
        disturbances += 1;
    }
    let views = cluster.views_since(since).len();
    if views > 0 {
        return Err(format!("{views} views although one of two links always worked:\n{}", cluster.tail(80)));
    }
    let has_logged = |what: &str| cluster.printed.iter().filter(|l| l.at >= since && l.text.starts_with(what)).count();
    let (downs, ups) = (has_logged("said Down"), has_logged("said Up"));
    if downs == 0 || ups == 0 {
        return Err(format!("cables were unplugged, but no member reported it:\n{}", cluster.tail(40)));
    }
    let cut = wall_clock_nanos();
    cluster.network.set_cable(last, 0, false)?;
    cluster.network.set_cable(last, 1, false)?;
    let rest = &names[..names.len() - 1];
    let lost = cluster.wait_for_view(rest, cut)?;
    Ok(format!(
        "{} nodes with two links, token {:?}: no view change in {disturbances} disturbances ({downs} links down, {ups} up \
         again); a view without {last} {:.0} ms after its last cable\n",
        setting.nodes,
        setting.token,
        to_ms(lost - cut)
    ))
}

/// Adds a hop with a smaller packet size than the interfaces at both ends, before the start and later: without a
/// configured size, the links must find one that passes, and long messages must arrive.
pub fn narrow_hop(setting: &ScenarioOptions) -> Result<String, String> {
    let mut cluster = RingMembers::new(setting.nodes, 1, setting.token)?;
    cluster.mtu = 0;
    cluster.network.disable_segmentation()?;
    let names = cluster.names.clone();
    let (first, last) = (names[0], names[names.len() - 1]);
    cluster.network.limit_packet_size(last, 0, 1400)?;
    let begin = wall_clock_nanos();
    for name in &names {
        cluster.start(name)?;
    }
    let formed = cluster.wait_for_view(&names, begin)?;
    let mut report = format!("  a hop of 1400 bytes before {last}: one view after {:.0} ms\n", to_ms(formed - begin));
    // Other nodes are reached with the full size of the interfaces: 1500 bytes minus the headers of IPv6 and UDP.
    cluster.wait_for_packet_sizes(&[(first, last, 1200), (last, first, 1200)])?;
    if let [_, second, _, ..] = names[..] {
        cluster.wait_for_packet_sizes(&[(first, second, 1452)])?;
        let since = wall_clock_nanos();
        cluster.network.limit_packet_size(second, 0, 1400)?;
        cluster.wait_for_packet_sizes(&[(first, second, 1200), (second, first, 1200)])?;
        let found = to_ms(wall_clock_nanos() - since);
        cluster.wait_for_view(&names, begin)?;
        report += &format!("  another one before {second} later: smaller packets after {found:.0} ms\n");
    }
    let since = wall_clock_nanos();
    cluster.send_command(first, "long")?;
    cluster.wait_for("long message everywhere", |printed| {
        let heard =
            |name: &&&str| printed.iter().any(|l| l.node == **name && l.at >= since && l.text.starts_with("long "));
        (names.iter().filter(heard).count() == names.len()).then_some(())
    })?;
    Ok(format!(
        "{} nodes, token {:?}:\n{report}  a message of 100 kB is delivered everywhere\n",
        setting.nodes, setting.token
    ))
}
