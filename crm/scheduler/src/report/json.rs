//! Simulation as one JSON object, schema `paceline-simulate/1`. Only one action at a time is a tree in memory, because
//! large transitions can have a million edges.

use crate::graph::Carrier;
use crate::outcome::Outcome;
use crate::rule::date;
use crate::schedule::{Change, ScheduledAction, ScheduledOperation, ScoreLine};
use crate::simulate::Simulation;
use config::Score;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

#[derive(Serialize)]
struct Report<'s> {
    format: &'static str,
    now: String,
    summary: List<'s, Change>,
    transition: Transition<'s>,
    r#final: &'s Outcome,
    scores: List<'s, ScoreLine>,
    warnings: &'s [String],
    #[serde(skip_serializing_if = "Option::is_none")]
    recheck: Option<String>,
}

#[derive(Serialize)]
struct Transition<'s> {
    actions: List<'s, ScheduledAction>,
}

/// Items, and the function that converts one to an object. Members that are `null` are omitted.
struct List<'s, T>(&'s [T], fn(&T) -> Value);

impl<T> Serialize for List<'_, T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(self.1).map(|mut object| {
            object.as_object_mut().expect("each item is an object").retain(|_, value| !value.is_null());
            object
        }))
    }
}

/// Returns a simulation as a JSON object, followed by a line break. `now_ms` is the simulated time.
#[must_use]
pub fn write(simulation: &Simulation, now_ms: i64) -> String {
    let schedule = &simulation.schedule;
    let format_time = |ms: i64| format!("{}Z", date::to_calendar(ms.div_euclid(1000)));
    let report = Report {
        format: "paceline-simulate/1",
        now: format_time(now_ms),
        summary: List(&schedule.summary, change_object),
        transition: Transition { actions: List(&schedule.actions, action_object) },
        r#final: &simulation.after,
        scores: List(&simulation.scores, score_object),
        warnings: &schedule.warnings,
        recheck: schedule.recheck_ms.map(format_time),
    };
    serde_json::to_string(&report).expect("all keys are strings") + "\n"
}

fn change_object(change: &Change) -> Value {
    json!({
        "action": change.kind.as_str(),
        "resource": change.resource,
        "op": change.kind.fencing(),
        "node": change.node,
        "from": change.from,
        "to": change.to,
        "blocked": change.blocked.then_some(true),
        "because": change.because.as_ref().map(ToString::to_string).unwrap_or_default(),
    })
}

fn action_object(action: &ScheduledAction) -> Value {
    let is_call = action.carrier == Carrier::Agent;
    let notification = match action.operation {
        ScheduledOperation::Notify(when, about) if is_call => Some((when, about)),
        _ => None,
    };
    json!({
        "id": action.id,
        "kind": action.carrier.as_str(),
        "op": action.operation.pacemaker_name(),
        "notify_type": notification.map(|(when, _)| when.as_str()),
        "notify_op": notification.map(|(_, about)| about.as_str()),
        "resource": action.resource,
        "node": action.node,
        "interval_ms": is_call.then_some(action.interval_ms),
        "timeout_ms": is_call.then_some(action.timeout_ms),
        "target_rc": is_call.then(|| action.expected.exit_code()),
        "key": (action.carrier == Carrier::Nobody).then(|| super::action_name(action)),
        "migrate_source": action.migration.as_ref().map(|(source, _)| source),
        "migrate_target": action.migration.as_ref().map(|(_, target)| target),
        "cause": action.cause.to_string(),
        "after": action.after,
    })
}

fn score_object(line: &ScoreLine) -> Value {
    let kind = if line.promotion { "promote" } else { "place" };
    json!({ "kind": kind, "resource": line.resource, "node": line.node, "score": format_score(line.score) })
}

/// Returns a score in Pacemaker's notation.
#[must_use]
pub fn format_score(score: Score) -> String {
    match score {
        score if score.is_mandatory() => "INFINITY".to_string(),
        score if score.is_never() => "-INFINITY".to_string(),
        score => score.value().to_string(),
    }
}
