//! Scenarios: disturbances that must not change the view, and recovery times after pauses and crashes.

use crate::member::wall_clock_nanos;
use crate::members::{Burners, OutputLine, RingMembers};
use std::time::{Duration, Instant};

/// Parameters of a scenario.
#[derive(Clone, Debug)]
pub struct ScenarioOptions {
    pub nodes: usize,
    pub token: Duration,
    pub time: Duration,
    /// Percentage of incoming packets that each host drops.
    pub loss: u32,
    /// Set to keep all CPUs busy with other processes.
    pub saturated: bool,
}

impl ScenarioOptions {
    /// Returns the default parameters of a scenario.
    pub fn new() -> ScenarioOptions {
        let (token, time) = (Duration::from_secs(1), Duration::from_secs(20));
        ScenarioOptions { nodes: 3, token, time, loss: 0, saturated: false }
    }
}

/// Converts nanoseconds to milliseconds.
pub fn to_ms(nanos: u64) -> f64 {
    Duration::from_nanos(nanos).as_secs_f64() * 1000.0
}

fn count_events(cluster: &RingMembers, since: u64, what: &str) -> usize {
    let has_logged = |line: &&OutputLine| line.at >= since && line.text.starts_with(&format!("said {what}"));
    cluster.printed.iter().filter(has_logged).count()
}

/// Checks that packet loss and busy CPUs do not change the view.
pub fn stable_view(setting: &ScenarioOptions) -> Result<String, String> {
    let mut cluster = RingMembers::with_common_view(setting.nodes, 1, setting.token)?;
    let burners = if setting.saturated { Some(Burners::start()?) } else { None };
    if setting.loss > 0 {
        cluster.network.drop_packets(setting.loss)?;
    }
    let since = wall_clock_nanos();
    let end = Instant::now() + setting.time;
    while Instant::now() < end && cluster.views_since(since).is_empty() {
        cluster.collect_until(end.min(Instant::now() + Duration::from_secs(1)));
    }
    let views = cluster.views_since(since).len();
    let statuses = cluster.statuses()?;
    drop(burners);
    if views > 0 {
        return Err(format!(
            "{views} unexpected views with {} nodes, token {:?}, {} % loss{}:\n{}",
            setting.nodes,
            setting.token,
            setting.loss,
            if setting.saturated { ", CPUs saturated" } else { "" },
            cluster.tail(80)
        ));
    }
    let mut report = format!(
        "{} nodes, token {:?}, {} % loss{}, {:?}: no view change; {} warnings of silence, {} own pauses, {} link \
         losses\n",
        setting.nodes,
        setting.token,
        setting.loss,
        if setting.saturated { ", CPUs saturated" } else { "" },
        setting.time,
        count_events(&cluster, since, "Quiet"),
        count_events(&cluster, since, "Paused"),
        count_events(&cluster, since, "Down"),
    );
    for line in statuses {
        report += &format!("  {}: {}\n", line.node, line.text);
    }
    Ok(report)
}

/// Stops a member for less than the token timeout and checks that the view does not change. If the pause became too
/// long because the host is busy, tries again.
fn short_pause(cluster: &mut RingMembers, name: &str, time: Duration) -> Result<(), String> {
    for _ in 0..NAPS {
        let since = wall_clock_nanos();
        let (_, taken) = cluster.pause(name, time)?;
        cluster.collect_until(Instant::now() + 2 * cluster.token);
        let views = cluster.views_since(since).len();
        if views == 0 {
            return Ok(());
        }
        // After a longer pause, the view may change, since earlier delays count towards the timeout too.
        if taken < cluster.token * 8 / 10 {
            return Err(format!("{views} views after a pause of {taken:?}:\n{}", cluster.tail(60)));
        }
        let names = cluster.names.clone();
        cluster.wait_for_view(&names, since)?;
    }
    Err(format!("this host is too busy: {NAPS} pauses of {time:?} became longer than {:?}", cluster.token * 8 / 10))
}

/// Stops a member for less than the token timeout, which must not have any effect. Then stops it for longer: the others
/// must exclude it, and it must detect its own pause and rejoin at once.
pub fn pauses(setting: &ScenarioOptions) -> Result<String, String> {
    let mut cluster = RingMembers::with_common_view(setting.nodes, 1, setting.token)?;
    let _burners = if setting.saturated { Some(Burners::start()?) } else { None };
    let names = cluster.names.clone();
    let (first, sleeper) = (names[0], names[names.len() - 1]);
    // Pause the member that forms rings, then another one.
    for name in [first, sleeper] {
        short_pause(&mut cluster, name, setting.token * 6 / 10)?;
    }
    let since = wall_clock_nanos();
    let (woken, _) = cluster.pause(sleeper, 3 * setting.token)?;
    let others = &names[..names.len() - 1];
    let alone =
        |line: &&OutputLine| line.at >= since && line.at < woken && line.view().is_some_and(|(_, m)| m == others);
    cluster.collect_until(Instant::now());
    if cluster.printed.iter().filter(alone).count() < others.len() {
        return Err(format!("the others did not continue without {sleeper}:\n{}", cluster.tail(60)));
    }
    let back = cluster.wait_for_view(&names, woken)?;
    if count_events(&cluster, since, "Paused") == 0 {
        return Err(format!("{sleeper} did not notice that it was paused:\n{}", cluster.tail(60)));
    }
    // Rejoining must take one attempt, without waiting for earlier suspicions to expire.
    let limit = setting.token + Duration::from_millis(200);
    if u128::from(back - woken) > limit.as_nanos() {
        return Err(format!("{sleeper} was back only after {:.0} ms:\n{}", to_ms(back - woken), cluster.tail(60)));
    }
    let blamed = |line: &&OutputLine| line.node == sleeper && line.at >= woken && line.text.contains("TokenLost");
    if cluster.printed.iter().any(|line| blamed(&line)) {
        return Err(format!("{sleeper} blames its peers for its own pause:\n{}", cluster.tail(60)));
    }
    Ok(format!(
        "{} nodes, token {:?}: no view for pauses of 0.6 token; back {:.0} ms after a pause of 3 tokens\n",
        setting.nodes,
        setting.token,
        to_ms(back - woken)
    ))
}

/// Times measured by [`crash`], in nanoseconds.
#[derive(Debug, Default)]
pub struct RecoveryTimes {
    pub start: Vec<u64>,
    pub power_cut: Vec<u64>,
    pub killed: Vec<u64>,
    pub rejoin: Vec<u64>,
    /// Output of the members during slow recoveries.
    pub slow: String,
}

impl RecoveryTimes {
    /// Formats the median and the maximum of a series.
    fn line(name: &str, series: &[u64], token: Option<Duration>) -> String {
        let mut sorted = series.to_vec();
        sorted.sort_unstable();
        let (Some(worst), Some(median)) = (sorted.last(), sorted.get(sorted.len() / 2)) else { return String::new() };
        let goal = token.map_or(String::new(), |t| format!(" (bound {:.0} ms)", to_ms(detection_limit(t))));
        format!("  {name}: median {:.0} ms, worst {:.0} ms of {}{goal}\n", to_ms(*median), to_ms(*worst), sorted.len())
    }

    /// Formats all measured times as text.
    pub fn report(&self, setting: &ScenarioOptions) -> String {
        let mut text = format!("{} nodes, token {:?}:\n", setting.nodes, setting.token);
        text += &RecoveryTimes::line("start to one view", &self.start, None);
        text += &RecoveryTimes::line("power cut to new view", &self.power_cut, Some(setting.token));
        text += &RecoveryTimes::line("killed process to new view", &self.killed, None);
        text += &RecoveryTimes::line("start to being back", &self.rejoin, None);
        text + &self.slow
    }
}

/// Maximum number of attempts at a pause that is shorter than the timeout.
const NAPS: usize = 5;
/// Recovery time, in nanoseconds, above which the output of the members is added to the report.
const SLOW_RECOVERY: u64 = 300_000_000;

/// Returns the time limit for a new view after a crash, in nanoseconds: 1.15 times the token timeout plus 100 ms.
pub fn detection_limit(token: Duration) -> u64 {
    u64::try_from((token * 115 / 100 + Duration::from_millis(100)).as_nanos()).unwrap_or(u64::MAX)
}

/// Starts a ring. In each round, cuts the power of a member, later kills its process, and measures both recoveries.
pub fn crash(setting: &ScenarioOptions, rounds: usize) -> Result<RecoveryTimes, String> {
    let mut cluster = RingMembers::new(setting.nodes, 1, setting.token)?;
    let mut times = RecoveryTimes::default();
    let names = cluster.names.clone();
    let since = wall_clock_nanos();
    for name in &names {
        cluster.start(name)?;
    }
    times.start.push(cluster.wait_for_view(&names, since)? - since);
    for round in 0..rounds {
        let victim = names[round % names.len()];
        let others: Vec<&str> = names.iter().copied().filter(|name| *name != victim).collect();
        for power in [true, false] {
            let (since, at) = if power {
                cluster.power_off(victim, 1)?
            } else {
                let at = cluster.kill(victim)?;
                (at, at)
            };
            let seen = cluster.wait_for_view(&others, since)?.max(at);
            let (what, series, limit) = if power {
                ("without power", &mut times.power_cut, detection_limit(setting.token))
            } else {
                ("killed", &mut times.killed, SLOW_RECOVERY)
            };
            series.push(seen - at);
            if seen - at > limit {
                times.slow +=
                    &format!(" {victim} {what}: view in {:.0} ms:\n{}\n", to_ms(seen - at), cluster.tail_since(at));
            }
            let at = cluster.power_on(victim, 1)?;
            let back = cluster.wait_for_view(&names, at)?;
            times.rejoin.push(back - at);
            if back - at > SLOW_RECOVERY {
                times.slow += &format!(
                    " {victim}, which was {what}, rejoined after {:.0} ms:\n{}\n",
                    to_ms(back - at),
                    cluster.tail_since(at)
                );
            }
        }
    }
    Ok(times)
}
