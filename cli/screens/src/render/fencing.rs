//! `paceline fencing status` and `history`: pending requests first, then past fencing, newest first.

use crate::render::text::wrap;
use crate::render::time::Clock;
use api::format_span;
use api::join_names;
use api::{DeviceAnswer, DeviceReadiness, Readiness};
use client::{Paint, Style};
use fencing::{FencingRequest, HistoryEntry};

/// Formats the readiness of each node for fencing, with the replies of its devices.
pub fn format_readiness(nodes: &[Readiness], clock: &Clock, paint: Paint) -> String {
    let mut out = String::new();
    for Readiness { node, missing, proven, last_fenced_ms, levels, next_attempt_ms, on_failure, armed, .. } in nodes {
        let verdict = match missing {
            Some(missing) => format!("{}: {missing}", paint.text(Style::Bad, "cannot be fenced now")),
            None if *proven => paint.text(Style::Good, "can be fenced now"),
            None => paint.text(Style::Warn, "not known yet: its devices have not been checked"),
        };
        let last = last_fenced_ms.map(|at| format!("; last fenced {}", clock.ago(at))).unwrap_or_default();
        out += &wrap("", &format!("{node} {verdict}{last}"));
        out.extend(next_attempt_ms.map(|at| format!("  next attempt: {}\n", clock.moment(at))));
        out.extend(on_failure.as_ref().map(|why| wrap("  not switched on: ", why)));
        out.extend(armed.map(|timeout| format!("  watchdog: armed, {}\n", format_span(timeout))));
        for (number, level) in levels.iter().enumerate() {
            for DeviceReadiness { device, problem, uses_watchdog, answers } in level {
                out += &format!("  level {}: {device}\n", number + 1);
                let is_shown = answers.iter().any(|answer| answer.check.result.is_err());
                out.extend(problem.as_ref().filter(|_| !is_shown).map(|why| wrap("    problem: ", why)));
                for DeviceAnswer { check, wall_ms, .. } in answers {
                    // Members report a regular check only if its result has changed.
                    let (took, ago) = (format_span(check.elapsed), clock.ago(*wall_ms));
                    let when = if check.is_attempt {
                        format!("{ago} in {took}")
                    } else {
                        format!("in {took}; last change {ago}")
                    };
                    let words = match &check.result {
                        Ok(()) if *uses_watchdog => format!("armed, reset not checked ({when})"),
                        Ok(()) => format!("{} ({when})", paint.text(Style::Good, "works")),
                        Err(why) => format!("{} ({when}): {why}", paint.text(Style::Bad, "fails")),
                    };
                    let how = if check.is_attempt { "tried" } else { "checked" };
                    out += &wrap(&format!("    {how} by {}: ", check.by), &words);
                }
            }
        }
    }
    out
}

/// Formats pending requests and past fencing.
pub fn format_history(open: &[FencingRequest], history: &[HistoryEntry], clock: &Clock, paint: Paint) -> String {
    if open.is_empty() && history.is_empty() {
        return "No node was fenced yet.\n".to_owned();
    }
    let mut out = String::new();
    for request in open {
        let head = paint.text(Style::Bad, "NOT CONFIRMED");
        out.push_str(&format!(
            "{}  {head}  {} of {}\n",
            clock.moment(request.wall_ms),
            request.action.as_str(),
            request.target
        ));
        out.push_str(&wrap("    because ", &request.reason));
        out.extend(request.user.as_ref().map(|user| wrap("    user: ", user)));
        if let Some(attempt) = &request.last_failure {
            let failure = attempt.result.as_ref().err().map_or("no reason given", String::as_str);
            let text = format!("{} failed, the last by {}: {failure}", request.failed_attempts, attempt.by);
            out.push_str(&wrap("    attempts: ", &text));
        }
    }
    for entry in history.iter().rev() {
        // The node came back before it was fenced.
        let came_back = entry.by.is_none() && entry.result.is_err();
        let head = match entry.result {
            Ok(()) => paint.text(Style::Good, "confirmed"),
            Err(_) if came_back => paint.text(Style::Good, "closed"),
            Err(_) => paint.text(Style::Bad, "FAILED"),
        };
        let by = match &entry.by {
            Some(_) if entry.devices.is_empty() => {
                format!("by a stop of its resource in {}", format_span(entry.elapsed))
            }
            Some(node) if *node == entry.target => format!("by its own reset with {}", join_names(&entry.devices)),
            Some(node) => {
                format!("by {node} with {} in {}", join_names(&entry.devices), format_span(entry.elapsed))
            }
            None if came_back => String::new(),
            None => "by an operator".to_owned(),
        };
        let line =
            format!("{}  {head}  {} of {} {by}", clock.moment(entry.wall_ms), entry.action.as_str(), entry.target);
        out.push_str(&format!("{}\n", line.trim_end()));
        out.push_str(&wrap("    because ", &entry.reason));
        out.extend(entry.user.as_ref().map(|user| wrap("    user: ", user)));
        if let Err(failure) = &entry.result {
            out.push_str(&wrap(if came_back { "    " } else { "    error: " }, failure));
        }
    }
    out
}
