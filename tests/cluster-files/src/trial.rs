//! Runs a scenario in an environment. After each step, the cluster must come to rest with the right services. Then it
//! is watched for some time, in which nothing may change. The environment performs the steps and reports its state.

use crate::call::{Call, Instance};
use crate::intent::Agent;
use crate::law::{self, Broken};
use crate::scenario::{Period, Scenario, Step};
use crate::write::{Site, write};
use fastrand::Rng;

/// Number of steps of one scenario.
const STEPS: u32 = 6;

/// Time after which the cluster has noticed a step, unless only a monitor can notice it.
const REACTION_MS: u64 = 1_500;

/// Time within which the cluster must come to rest after a step.
const REST_TIMEOUT_MS: u64 = 90_000;

/// Scenario in an environment.
#[derive(Debug)]
pub struct Trial {
    scenario: Scenario,
    /// Random numbers for the way in which files are written.
    rng: Rng,
    /// Seed of the way in which the active file is written.
    style: u64,
    site: Site,
    /// Text of the active file.
    text: String,
    phase: Phase,
    /// Time after the present step in which the cluster may report the state before it.
    reaction_ms: u64,
    steps_left: u32,
    /// Number of calls before the present step.
    first_call: usize,
}

/// Phase of a step, with the time at which it began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// The cluster may still start, stop and move services.
    Settling { since_ms: u64 },
    /// The cluster must not change anything. `first_call` is the number of calls before.
    Watching { since_ms: u64, first_call: usize },
}

/// State of the environment.
#[derive(Clone, Copy, Debug)]
pub struct Observation<'o> {
    /// Present time in milliseconds, as in [`Call`].
    pub now_ms: u64,
    /// Reason why the cluster is not at rest, if the environment knows one.
    pub busy: Option<&'o str>,
    /// Services that run.
    pub running: &'o [Instance],
    /// All calls since the scenario began.
    pub calls: &'o [Call],
    /// Maximum delay of a monitor in this environment, in milliseconds.
    pub delay_ms: u64,
}

/// Progress of the present step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The cluster is not at rest yet.
    Settling,
    /// The cluster has just come to rest.
    AtRest,
    /// The cluster is at rest, and still watched.
    Watching,
    /// All laws hold: the next step can begin.
    Passed,
}

impl Trial {
    /// Draws a scenario for a cluster with these nodes and kinds of agents. The cluster starts at `now_ms`.
    #[must_use]
    pub fn new(now_ms: u64, nodes: &[&str], agents: &[Agent], site: Site, mut rng: Rng) -> Trial {
        Trial {
            scenario: Scenario::new(nodes, agents, rng.fork()),
            rng,
            style: 0,
            site,
            text: String::new(),
            phase: Phase::Settling { since_ms: now_ms },
            reaction_ms: REACTION_MS,
            steps_left: STEPS,
            first_call: 0,
        }
    }

    /// Returns the scenario.
    #[must_use]
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the present period.
    #[must_use]
    pub fn period(&self) -> &Period {
        self.scenario.period()
    }

    /// Returns `true` until the cluster has come to rest after a step.
    #[must_use]
    pub fn is_settling(&self) -> bool {
        matches!(self.phase, Phase::Settling { .. })
    }

    /// Writes a new cluster file with the present intent.
    pub fn write_file(&mut self) -> &str {
        if !self.period().keeps_style {
            self.style = self.rng.u64(..);
        }
        self.text = write(&self.scenario.period().intent, &self.site, &mut Rng::with_seed(self.style));
        &self.text
    }

    /// Returns the text of the last file.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Begins the next step, which the environment must perform. Returns `None` after the last one.
    pub fn next_step(&mut self, now_ms: u64, calls: &[Call]) -> Option<Step> {
        self.steps_left = self.steps_left.checked_sub(1)?;
        (self.phase, self.first_call) = (Phase::Settling { since_ms: now_ms }, calls.len());
        let step = self.scenario.next_step();
        let until_monitor = match step {
            Step::Kill(_) => law::watch_time_ms(&self.period().intent, 0),
            _ => 0,
        };
        self.reaction_ms = REACTION_MS + until_monitor;
        Some(step)
    }

    /// Checks the cluster.
    ///
    /// # Errors
    /// Returns the first violation of a law.
    pub fn observe(&mut self, seen: Observation<'_>) -> Result<Progress, Broken> {
        let what = &self.period().what;
        let of_step = |broken: Broken| Broken { text: format!("{} (after: {what})", broken.text), ..broken };
        let now_ms = seen.now_ms;
        match self.phase {
            Phase::Settling { since_ms } if now_ms < since_ms + self.reaction_ms => Ok(Progress::Settling),
            Phase::Settling { since_ms } => match self.check_rest(seen) {
                Ok(()) => {
                    self.phase = Phase::Watching { since_ms: now_ms, first_call: seen.calls.len() };
                    Ok(Progress::AtRest)
                }
                Err(broken) if now_ms > since_ms + REST_TIMEOUT_MS => Err(of_step(broken)),
                Err(_) => Ok(Progress::Settling),
            },
            Phase::Watching { since_ms, first_call } => {
                let period = self.period();
                let change = seen.calls[first_call..].iter().find(|call| call.is_change());
                // A service may return to its preferred node when its failure there expires.
                let failed = |call: &&Call| {
                    let unit = period.intent.service(&call.place.service).map(|(unit, _)| &unit.name);
                    unit.is_some_and(|unit| period.failed.contains(unit))
                };
                if change.filter(failed).is_some() && period.intent.has_failures_that_expire() {
                    return Ok(Progress::Passed);
                }
                if let Some(call) = change {
                    let text = call.describe();
                    return Err(of_step(Broken { law: "an_idle_cluster_stays_at_rest", text }));
                }
                if now_ms <= since_ms + law::watch_time_ms(&self.period().intent, seen.delay_ms) {
                    return Ok(Progress::Watching);
                }
                self.check_laws(seen, since_ms, first_call).map_err(of_step)?;
                Ok(Progress::Passed)
            }
        }
    }

    fn check_rest(&self, seen: Observation<'_>) -> Result<(), Broken> {
        match seen.busy {
            Some(text) => Err(Broken { law: "the_cluster_comes_to_rest", text: text.to_owned() }),
            None => law::what_should_run_runs(self.period(), &self.scenario.nodes(), seen.running),
        }
    }

    /// Checks the calls of this step. The cluster has been at rest since `rest_ms` and the call `first_quiet`.
    fn check_laws(&self, seen: Observation<'_>, rest_ms: u64, first_quiet: usize) -> Result<(), Broken> {
        let (period, calls) = (self.period(), &seen.calls[self.first_call..]);
        law::others_are_not_interrupted(period, calls)?;
        law::live_migration_keeps_the_service(period, calls)?;
        law::a_roll_out_keeps_the_others(period, calls)?;
        // While a step takes effect, either file can be active.
        law::agents_get_what_the_file_sets(&[&period.before, &period.intent], calls)?;
        law::dependencies_are_kept(period, calls)?;
        let (quiet, time) = (&seen.calls[first_quiet..], (rest_ms, seen.now_ms));
        law::agents_get_what_the_file_sets(&[&period.intent], quiet)?;
        law::running_services_are_monitored(period, seen.running, quiet, time, seen.delay_ms)
    }
}
